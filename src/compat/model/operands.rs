//! The typed arguments of a finding: the element, and what each schema has there.

use std::fmt;
use std::sync::Arc;

use super::element::{Element, Segment};

/// The arguments of a finding's message. Names and values come from the user and are not truncated here.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Operands {
    pub subject: Element,
    pub reader: Operand,
    pub writer: Operand,
}

/// What one schema has at an element.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Operand {
    #[default]
    None,
    /// Schema syntax: a name, a number, a pattern, a Protobuf type or declaration.
    Literal(String),
    /// A type in prose, for display only.
    Described(Description),
    /// An Avro named type, or the field that this one seems to be renamed from.
    Element(Element),
    /// Symbols or names, and how many more were left out.
    Names(Arc<[String]>, usize),
    /// JSON values, each as JSON text.
    Values(Vec<String>),
    /// Protobuf fields, by name or by number.
    Fields(Vec<Segment>),
    /// The Protobuf field is in this oneof instead.
    InOneof(String),
    /// The Protobuf field is outside the oneof, with its type if that changed too.
    OutsideOneof(Option<String>),
    /// The Protobuf field has this number instead.
    Renumbered(i32),
}

/// A type in prose. The variants are the cases that callers need to distinguish.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Description {
    /// One of JSON Schema's seven types.
    JsonType(&'static str),
    Anything,
    /// A subschema without a type, described by its constraints.
    AnythingWith(String),
    AnythingBut(String),
    /// A single value.
    Only(String),
    /// Alternatives.
    Choice(Vec<String>),
    Other(String),
}

impl Operands {
    pub fn new(subject: Element, reader: impl Into<Operand>, writer: impl Into<Operand>) -> Operands {
        Operands { subject, reader: reader.into(), writer: writer.into() }
    }

    /// The approximate size when rendered, for output limits.
    pub fn bytes(&self) -> usize {
        self.subject.bytes() + self.reader.bytes() + self.writer.bytes()
    }
}

impl Operand {
    /// Text for display only.
    pub fn prose(text: impl Into<String>) -> Operand {
        Some(text.into()).filter(|it| !it.is_empty()).map_or(Operand::None, |it| Description::Other(it).into())
    }

    /// Keeps the first `limit` names and counts the rest.
    pub fn of_names(names: &[&str], limit: usize) -> Operand {
        match names {
            [] => Operand::None,
            _ => Operand::Names(
                names.iter().take(limit).map(|it| (*it).to_owned()).collect(),
                names.len().saturating_sub(limit),
            ),
        }
    }

    pub fn is_none(&self) -> bool {
        matches!(self, Operand::None)
    }

    /// The schema syntax, or an empty string.
    pub fn literal(&self) -> &str {
        if let Operand::Literal(text) = self { text } else { "" }
    }

    pub fn names(&self) -> &[String] {
        if let Operand::Names(names, _) = self { names } else { &[] }
    }

    pub fn fields(&self) -> &[Segment] {
        if let Operand::Fields(fields) = self { fields } else { &[] }
    }

    pub fn element(&self) -> Option<&Element> {
        if let Operand::Element(element) = self { Some(element) } else { None }
    }

    pub fn json_type(&self) -> Option<&'static str> {
        if let Operand::Described(Description::JsonType(name)) = self { Some(name) } else { None }
    }

    pub fn is_anything(&self) -> bool {
        matches!(self, Operand::Described(Description::Anything))
    }

    fn bytes(&self) -> usize {
        let of_list = |items: &[String]| items.iter().map(|it| size_of::<String>() + it.len()).sum();
        match self {
            Operand::None => 0,
            Operand::Literal(text)
            | Operand::InOneof(text)
            | Operand::OutsideOneof(Some(text))
            | Operand::Described(
                Description::AnythingWith(text)
                | Description::AnythingBut(text)
                | Description::Only(text)
                | Description::Other(text),
            ) => text.len(),
            Operand::Element(element) => element.bytes(),
            Operand::Names(names, _) => names.iter().map(|it| it.len() + 2).sum(),
            Operand::Values(items) | Operand::Described(Description::Choice(items)) => of_list(items),
            Operand::Fields(fields) => fields.iter().map(|it| it.label().1.map_or(8, str::len) + 2).sum(),
            Operand::Described(_) | Operand::OutsideOneof(None) | Operand::Renumbered(_) => 8,
        }
    }
}

impl From<String> for Operand {
    fn from(text: String) -> Operand {
        if text.is_empty() { Operand::None } else { Operand::Literal(text) }
    }
}

impl From<&str> for Operand {
    fn from(text: &str) -> Operand {
        text.to_owned().into()
    }
}

impl From<Description> for Operand {
    fn from(description: Description) -> Operand {
        Operand::Described(description)
    }
}

impl fmt::Display for Operand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operand::None => Ok(()),
            Operand::Literal(text) => f.write_str(text),
            Operand::Described(description) => description.fmt(f),
            Operand::Element(element) => element.fmt(f),
            Operand::Names(names, 0) => write!(f, "\"{}\"", names.join("\", \"")),
            Operand::Names(names, more) => write!(f, "\"{}\" and {more} more", names.join("\", \"")),
            Operand::Values(values) => f.write_str(&values.join(", ")),
            Operand::Fields(fields) => f.write_str(
                &fields.iter().map(|it| Element(vec![it.clone()]).to_string()).collect::<Vec<_>>().join(", "),
            ),
            Operand::InOneof(name) => write!(f, "in oneof \"{name}\""),
            Operand::OutsideOneof(None) => f.write_str("outside the oneof"),
            Operand::OutsideOneof(Some(field_type)) => write!(f, "outside the oneof, as {field_type},"),
            Operand::Renumbered(number) => write!(f, "number {number}"),
        }
    }
}

impl fmt::Display for Description {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Description::JsonType(name) => f.write_str(name),
            Description::Anything => f.write_str("anything"),
            Description::AnythingWith(constraints) => write!(f, "anything with {constraints}"),
            Description::AnythingBut(excluded) => write!(f, "anything but {excluded}"),
            Description::Only(value) => write!(f, "only {value}"),
            Description::Choice(branches) => f.write_str(&branches.join(" or ")),
            Description::Other(text) => f.write_str(text),
        }
    }
}
