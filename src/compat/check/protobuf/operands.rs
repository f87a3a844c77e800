//! Builds the operands (message arguments) of Protobuf findings. For an added or removed element they include its
//! declaration, which hints need.

use std::collections::HashMap;

use super::impact;
use super::node::{FieldNode, Node};
use crate::compat::model::element::{Element, Segment};
use crate::compat::model::impact::Impact;
use crate::compat::model::operands::{Operand, Operands};
use crate::schema::protobuf::{Field, FieldType, Label, Oneof, Schema};

pub(crate) fn message_added(node: Node<'_>) -> Operands {
    Operands::new(message(node), declaration(node), "")
}

pub(crate) fn message_removed(node: Node<'_>) -> Operands {
    Operands::new(message(node), "", declaration(node))
}

/// Builds the operands for a message that changed its position among its siblings. Positions count from 1.
pub(crate) fn message_moved(node: Node<'_>, before: usize, after: usize) -> Operands {
    Operands::new(message(node), (after + 1).to_string(), (before + 1).to_string())
}

pub(crate) fn enumeration(node: Node<'_>) -> Operands {
    Operands::new(Element::named_type("enum", &node.definition.local_name), "", "")
}

/// Builds the operands for an enum value: its name in each schema.
pub(crate) fn constant(node: Node<'_>, number: i32, reader: Option<&str>, writer: Option<&str>) -> Operands {
    let subject = Element(vec![Segment::Number(number), Segment::Type("enum", (*node.definition.local_name).into())]);
    Operands::new(subject, reader.unwrap_or_default(), writer.unwrap_or_default())
}

/// The message operands for an added field. `before` is the writer's oneof member with that number, if any.
pub(crate) fn field_added(field: &FieldNode<'_>, before: Option<(&Field, &Oneof)>) -> Operands {
    let subject = match before {
        Some((was, _)) if was.name != field.field.name => number(field),
        _ => subject(field),
    };
    let before = before.map(|(_, oneof)| Operand::InOneof(oneof.name.to_string())).unwrap_or_default();
    Operands::new(subject, field_declaration(field), before)
}

pub(crate) fn field_removed(field: &FieldNode<'_>) -> Operands {
    Operands::new(subject(field), "", field_declaration(field))
}

pub(crate) fn field_names(reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Operands {
    Operands::new(subject(reader), &*reader.field.name, &*writer.field.name)
}

pub(crate) fn field_types(reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Operands {
    let written = |of: &FieldNode<'_>| type_name(&of.field.field_type);
    let declared = |of: &FieldNode<'_>| declared_name(&of.field.field_type, of.message.node.schema);
    // The same type name may resolve to different types. Then the message needs the declared names.
    let is_one_name = !matches!(reader.field.field_type, FieldType::Scalar(_))
        && written(reader) == written(writer)
        && declared(reader) != declared(writer);
    let is_repeated = |of: &FieldNode<'_>| of.field.label == Some(Label::Repeated);
    let is_one_repeated = is_repeated(reader) != is_repeated(writer);
    let name = |of| {
        let label = if is_one_repeated && is_repeated(of) { "repeated " } else { "" };
        let name = if is_one_name { declared(of) } else { written(of) };
        if label.is_empty() { name } else { format!("{label}{name}") }
    };
    Operands::new(subject(reader), name(reader), name(writer))
}

pub(crate) fn labels(reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Operands {
    Operands::new(subject(reader), label(reader.field), label(writer.field))
}

pub(crate) fn oneof(node: Node<'_>, oneof: &Oneof) -> Operands {
    Operands::new(oneof_subject(node, oneof), "", "")
}

/// Builds the operands for fields that moved into a oneof. A field that was also renamed is identified by its number.
pub(crate) fn moved_fields<'a>(node: Node<'_>, oneof: &Oneof, moved: impl Iterator<Item = &'a Field>) -> Operands {
    let names: HashMap<i32, &str> = oneof.fields.iter().map(|field| (field.number, &*field.name)).collect();
    let name = |was: &Field| match names.get(&was.number) {
        Some(name) if **name == *was.name => Segment::Field((*was.name).into()),
        _ => Segment::Number(was.number),
    };
    let moved: Vec<_> = moved.map(name).collect();
    Operands::new(oneof_subject(node, oneof), if moved.is_empty() { Operand::None } else { Operand::Fields(moved) }, "")
}

pub(crate) fn member_added(field: &FieldNode<'_>, oneof: &Oneof) -> Operands {
    Operands::new(member(field, oneof), field_declaration(field), "")
}

/// Describes where the reader has a field that left its oneof: in another oneof, or outside any.
pub(crate) fn whereabouts(was: &Field, is: &Field, oneof: Option<&Oneof>) -> Operand {
    match oneof {
        Some(oneof) => Operand::InOneof(oneof.name.to_string()),
        None if impact::of_leaving(was, is) == Impact::None => Operand::OutsideOneof(None),
        None => {
            Operand::OutsideOneof(Some(format!("{} {}", label(is), type_name(&is.field_type)).trim_start().to_owned()))
        }
    }
}

/// The message operands for a removed oneof member. `now` is its new place in the reader, if any.
pub(crate) fn member_removed(field: &FieldNode<'_>, oneof: &Oneof, now: Option<(&Field, Operand)>) -> Operands {
    let subject = match &now {
        Some((is, _)) if is.name != field.field.name => {
            inside(field.message.node, [Segment::Number(field.field.number), Segment::Oneof((*oneof.name).into())])
        }
        _ => member(field, oneof),
    };
    Operands::new(subject, now.map(|(_, place)| place).unwrap_or_default(), field_declaration(field))
}

fn inside<const N: usize>(message: Node<'_>, segments: [Segment; N]) -> Element {
    Element(segments.into_iter().chain([Segment::Parent((*message.definition.local_name).into())]).collect())
}

fn message(node: Node<'_>) -> Element {
    Element::named_type("message", &node.definition.local_name)
}

fn subject(field: &FieldNode<'_>) -> Element {
    inside(field.message.node, [Segment::Field((*field.field.name).into())])
}

/// Identifies a field whose name differs between the two schemas.
pub(crate) fn number(field: &FieldNode<'_>) -> Element {
    inside(field.message.node, [Segment::Number(field.field.number)])
}

fn member(field: &FieldNode<'_>, oneof: &Oneof) -> Element {
    inside(field.message.node, [Segment::Field((*field.field.name).into()), Segment::Oneof((*oneof.name).into())])
}

fn oneof_subject(node: Node<'_>, oneof: &Oneof) -> Element {
    inside(node, [Segment::Oneof((*oneof.name).into())])
}

fn declaration(node: Node<'_>) -> &str {
    let text = &node.schema.file(node.definition).text;
    text.get(node.definition.span.clone()).unwrap_or_default()
}

fn field_declaration<'a>(field: &FieldNode<'a>) -> &'a str {
    let node = field.message.node;
    node.schema.file(node.definition).text.get(field.field.span.clone()).unwrap_or_default()
}

pub(crate) fn label(field: &Field) -> &'static str {
    field.label.map(Label::spelling).unwrap_or_default()
}

pub(crate) fn type_name(field_type: &FieldType) -> String {
    match field_type {
        FieldType::Scalar(scalar) => scalar.keyword().to_owned(),
        FieldType::Named(named) => named.written.to_string(),
        FieldType::Map(entry) => format!("map<{}, {}>", type_name(&entry.0), type_name(&entry.1)),
    }
}

/// A field type by its declared name, without the package.
fn declared_name(field_type: &FieldType, schema: &Schema) -> String {
    let target = match field_type {
        FieldType::Map(entry) => {
            return format!("map<{}, {}>", type_name(&entry.0), declared_name(&entry.1, schema));
        }
        FieldType::Named(named) => named.target,
        FieldType::Scalar(_) => None,
    };
    target.map_or_else(|| type_name(field_type), |target| Node::new(schema, target).definition.local_name.to_string())
}
