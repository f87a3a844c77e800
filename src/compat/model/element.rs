//! Identifies the element of a schema that a finding is about.

use std::fmt;

/// A path of segments, innermost first: the items, of a field, of a record. Empty for the schema's root.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Element(pub Vec<Segment>);

/// One step of an [`Element`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Segment {
    Package,
    /// A named type, with the keyword that declares it: `record`, `enum`, `message`.
    Type(&'static str, Box<str>),
    Field(Box<str>),
    /// A Protobuf field or enum value, where its name differs between the two schemas.
    Number(i32),
    Oneof(Box<str>),
    /// A symbol of an Avro enum.
    Symbol,
    /// The record or message that contains the previous segment.
    Parent(Box<str>),
    Items,
    Values,
    /// A position in a JSON tuple, from 0.
    Item(usize),
    OtherItems,
    OtherProperties,
    /// A JSON property, as a dotted path.
    Property(Box<str>),
    /// A branch of an allOf, anyOf or oneOf, with its description for messages.
    Branch(Box<str>),
    /// The root of a JSON Schema, before a `Branch` or an `IfSet`.
    Schema,
    /// A dependent schema, which applies only if this JSON property is present.
    IfSet(Box<str>),
}

impl Element {
    /// A field, and its record or message unless that is the root.
    pub fn field(name: &str, parent: Option<&str>) -> Element {
        Element(
            std::iter::once(Segment::Field(name.into())).chain(parent.map(|it| Segment::Parent(it.into()))).collect(),
        )
    }

    pub fn named_type(keyword: &'static str, name: &str) -> Element {
        Element(vec![Segment::Type(keyword, name.into())])
    }

    /// This element inside an outer one.
    pub fn within(mut self, outer: Segment) -> Element {
        self.0.extend(self.is_root().then_some(Segment::Schema));
        self.0.push(outer);
        self
    }

    pub fn is_root(&self) -> bool {
        self.0.is_empty()
    }

    pub fn field_name(&self) -> Option<&str> {
        if let Some(Segment::Field(name)) = self.0.first() { Some(name) } else { None }
    }

    /// The keyword and the name of the outermost segment, if it is a named type.
    pub fn as_type(&self) -> Option<(&'static str, &str)> {
        if let Some(Segment::Type(keyword, name)) = self.0.last() { Some((keyword, name)) } else { None }
    }

    /// The keyword that declares this type.
    pub fn keyword(&self) -> &'static str {
        self.as_type().map_or("type", |(keyword, _)| keyword)
    }

    pub fn parent(&self) -> Option<&str> {
        if let Some(Segment::Parent(name)) = self.0.last() { Some(name) } else { None }
    }

    /// The element that these items or values belong to.
    pub fn container(&self) -> Element {
        Element(self.0.iter().skip_while(|it| matches!(it, Segment::Items | Segment::Values)).cloned().collect())
    }

    pub fn is_plural(&self) -> bool {
        matches!(
            self.0.first(),
            Some(Segment::Items | Segment::Values | Segment::OtherItems | Segment::OtherProperties)
        )
    }

    /// Its names from the outside in, such as `Order.id`.
    pub fn dotted(&self) -> String {
        let name = |segment: &Segment| match (segment, segment.label()) {
            (Segment::Number(number), _) => Some(number.to_string()),
            (_, (_, name)) => name.map(str::to_owned),
        };
        let names: Vec<_> = self.0.iter().rev().filter_map(name).collect();
        if names.is_empty() { "$".to_owned() } else { names.join(".") }
    }

    /// The approximate size when rendered, for output limits.
    pub fn bytes(&self) -> usize {
        self.0.iter().map(Segment::label).map(|(noun, name)| noun.len() + 1 + name.map_or(3, str::len)).sum()
    }
}

impl Segment {
    /// The noun and the user-supplied name.
    pub fn label(&self) -> (&str, Option<&str>) {
        match self {
            Segment::Package => ("the package", None),
            Segment::Type(keyword, name) => (keyword, Some(name)),
            Segment::Field(name) => ("field", Some(name)),
            Segment::Number(_) => ("number", None),
            Segment::Oneof(name) => ("oneof", Some(name)),
            Segment::Parent(name) | Segment::IfSet(name) => ("", Some(name)),
            Segment::Symbol => ("a symbol", None),
            Segment::Items => ("items", None),
            Segment::Values => ("values", None),
            Segment::Item(_) => ("item", None),
            Segment::OtherItems => ("other items", None),
            Segment::OtherProperties => ("other properties", None),
            Segment::Property(name) => ("property", Some(name)),
            Segment::Branch(description) => (description, None),
            Segment::Schema => ("the schema", None),
        }
    }
}

impl fmt::Display for Element {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_root() {
            return f.write_str("the schema");
        }
        let (mut rest, mut of) = (&self.0[..], "");
        while let [segment, outer @ ..] = rest {
            rest = outer;
            match (segment, segment.label(), outer) {
                (Segment::Field(name) | Segment::Oneof(name), (noun, _), [Segment::Parent(parent)]) => {
                    return write!(f, "{of}{noun} \"{parent}.{name}\"");
                }
                (Segment::Number(number), _, [Segment::Type(..)]) => write!(f, "{of}value {number}"),
                (Segment::Number(number), ..) => write!(f, "{of}field number {number}"),
                (Segment::Item(index), ..) => write!(f, "{of}item {}", index + 1),
                (Segment::Parent(name), ..) => write!(f, "{of}\"{name}\""),
                (Segment::IfSet(name), ..) => write!(f, " (when \"{name}\" is set)"),
                (_, (noun, Some(name)), _) => write!(f, "{of}{noun} \"{name}\""),
                (_, (noun, None), _) => write!(f, "{of}{noun}"),
            }?;
            of = " of ";
        }
        Ok(())
    }
}
