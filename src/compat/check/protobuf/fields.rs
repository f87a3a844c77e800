//! Compares two fields with the same number: their names, types and labels.

use super::checker::{Checker, Stop};
use super::node::{FieldNode, MessageNode, Node, Origin, ScalarKind, scalar_kind};
use super::{impact, operands};
use crate::compat::model::impact::Impact;
use crate::compat::model::operands::Operands;
use crate::compat::model::rule::protobuf::Rule;
use crate::schema::protobuf::{Body, FieldType, Message, Named, Schema};

/// The reader's and the writer's field.
type Fields<'a> = (&'a FieldNode<'a>, &'a FieldNode<'a>);

/// A rule and its data impact.
type Found = (Rule, Impact);

/// The kind of a field's value. Enums count as scalars, and map entry messages as maps.
enum Kind<'a> {
    Scalar(ScalarKind),
    Message(&'a Named, Option<MessageNode<'a>>),
    Map(Entry<'a>),
}

/// A map's key and value types, and their schema.
struct Entry<'a> {
    key: &'a FieldType,
    value: &'a FieldType,
    schema: &'a Schema,
}

impl Checker {
    pub(crate) fn compare_fields(&mut self, reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Result<(), Stop> {
        self.compare_names_and_labels(reader, writer)?;
        self.compare_kinds(&reader.kind(), &writer.kind(), (reader, writer))
    }

    /// Detects FIELD_NAME_CHANGED and changed labels.
    fn compare_names_and_labels(&mut self, reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Result<(), Stop> {
        if reader.field.name != writer.field.name {
            self.add(Rule::FieldNameChanged, operands::field_names(reader, writer))?;
        }
        match label_rule(reader, writer) {
            Some(found) => self.add_of_fields(found, operands::labels(reader, writer), (reader, writer)),
            None => Ok(()),
        }
    }

    /// Compares field types; for maps, the key and then the value.
    fn compare_kinds(&mut self, reader: &Kind<'_>, writer: &Kind<'_>, of: Fields<'_>) -> Result<(), Stop> {
        if let (Kind::Map(after), Kind::Map(before)) = (reader, writer) {
            self.compare_kinds(&after.key(), &before.key(), of)?;
            return self.compare_kinds(&after.value(), &before.value(), of);
        }
        match self.type_rule(reader, writer, of)? {
            Some(found) => self.add_of_fields(found, operands::field_types(of.0, of.1), of),
            None => Ok(()),
        }
    }

    /// Records a difference between two fields that may be unrelated.
    fn add_of_fields(
        &mut self,
        (rule, impact): Found,
        facts: Operands,
        (reader, writer): Fields<'_>,
    ) -> Result<(), Stop> {
        let (is, was) = (&reader.field.name, &writer.field.name);
        if is == was {
            return self.add_with(impact, rule, facts);
        }
        self.add_with(impact, rule, Operands { subject: operands::number(reader), ..facts })?;
        if let Some(difference) = self.differences.last_mut() {
            difference.names = Some(Box::new((is.to_string(), was.to_string())));
        }
        Ok(())
    }

    /// Detects FIELD_KIND_CHANGED, FIELD_SCALAR_KIND_CHANGED, FIELD_NAMED_TYPE_CHANGED.
    fn type_rule(&mut self, reader: &Kind<'_>, writer: &Kind<'_>, of: Fields<'_>) -> Result<Option<Found>, Stop> {
        let found = match (reader, writer) {
            (Kind::Scalar(after), Kind::Scalar(before)) if after == before => None,
            (Kind::Scalar(_), Kind::Scalar(_)) => Some((Rule::FieldScalarKindChanged, Impact::Certain)),
            (Kind::Message(_, Some(after)), Kind::Message(_, Some(before))) => {
                let merging = impact::of_merging(of.0.field, of.1.field);
                self.differs(after, before)?.map(|harm| (Rule::FieldNamedTypeChanged, harm.min(merging)))
            }
            (Kind::Message(after, _), Kind::Message(before, _)) => {
                (after.written != before.written).then_some((Rule::FieldNamedTypeChanged, Impact::Possible))
            }
            _ => {
                let harm = impact::of_kinds(&of.0.field.field_type, &of.1.field.field_type);
                Some((Rule::FieldKindChanged, harm))
            }
        };
        Ok(found)
    }

    /// Compares message types by local name or, if one is imported, by content. Returns the data impact if they differ.
    fn differs(&mut self, reader: &MessageNode<'_>, writer: &MessageNode<'_>) -> Result<Option<Impact>, Stop> {
        if reader.node.definition.local_name != writer.node.definition.local_name {
            return Ok(Some(match (reader.node.origin(), writer.node.origin()) {
                (Origin::WellKnown(_), Origin::WellKnown(_)) => impact::of_well_known(reader.message, writer.message),
                _ if self.same.is_same(*reader, *writer) => Impact::None,
                _ if self.same.may_be_one(*reader, *writer) => Impact::Possible,
                _ => Impact::Certain,
            }));
        }
        let same = match (reader.node.origin(), writer.node.origin()) {
            (Origin::Own, Origin::Own) => true,
            (Origin::Reference, Origin::Reference) => {
                self.same_references && reader.node.definition.file == writer.node.definition.file
            }
            (Origin::WellKnown(id), Origin::WellKnown(other)) => id == other,
            _ => false,
        };
        if same {
            return Ok(None);
        }
        self.compare_referenced(reader, writer)
    }
}

impl<'a> FieldNode<'a> {
    fn kind(&self) -> Kind<'a> {
        kind(&self.field.field_type, self.message.node.schema)
    }
}

impl<'a> Entry<'a> {
    fn key(&self) -> Kind<'a> {
        kind(self.key, self.schema)
    }

    fn value(&self) -> Kind<'a> {
        kind(self.value, self.schema)
    }
}

/// Detects FIELD_NUMERIC_LABEL_CHANGED and FIELD_STRING_OR_BYTES_LABEL_CHANGED. The registry compares labels only if
/// both fields have an explicit one and are wire-compatible scalars.
fn label_rule(reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Option<Found> {
    if reader.field.label? == writer.field.label? {
        return None;
    }
    match (reader.kind(), writer.kind()) {
        (Kind::Scalar(kind), Kind::Scalar(other)) if kind == other => Some(match kind {
            ScalarKind::Text => (Rule::FieldStringOrBytesLabelChanged, Impact::Certain),
            _ => (Rule::FieldNumericLabelChanged, impact::of_labels(reader.field, writer.field)),
        }),
        _ => None,
    }
}

fn kind<'a>(field_type: &'a FieldType, schema: &'a Schema) -> Kind<'a> {
    match field_type {
        FieldType::Scalar(scalar) => Kind::Scalar(scalar_kind(*scalar)),
        FieldType::Map(entry) => Kind::Map(Entry { key: &entry.0, value: &entry.1, schema }),
        FieldType::Named(named) => {
            let Some(target) = named.target else { return Kind::Message(named, None) };
            let node = Node::new(schema, target);
            match &node.definition.body {
                Body::Enum(_) => Kind::Scalar(ScalarKind::Varint),
                Body::Message(message) => match entry(message) {
                    Some((key, value)) => Kind::Map(Entry { key, value, schema: node.schema }),
                    None => Kind::Message(named, Some(MessageNode { node, message })),
                },
            }
        }
    }
}

/// The key and value of a map entry message.
fn entry(message: &Message) -> Option<(&FieldType, &FieldType)> {
    let field = |name| message.fields.iter().find(|field| &*field.name == name).map(|field| &field.field_type);
    if message.map_entry { field("key").zip(field("value")) } else { None }
}
