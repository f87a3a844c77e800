//! What the differences are about, named as the person who wrote the schema would. Of what one side does not have,
//! the declaration is kept, since putting it back or out mends the difference.

use std::collections::HashMap;

use super::impact;
use super::node::{FieldNode, Node};
use crate::compat::model::finding::Facts;
use crate::compat::model::impact::Harm;
use crate::schema::protobuf::{Field, FieldType, Label, Oneof, Schema};

pub(crate) fn of(subject: impl Into<String>, reader: impl Into<String>, writer: impl Into<String>) -> Facts {
    Facts { subject: subject.into(), reader: reader.into(), writer: writer.into() }
}

pub(crate) fn message_added(node: Node<'_>) -> Facts {
    of(message(node), declaration(node), "")
}

pub(crate) fn message_removed(node: Node<'_>) -> Facts {
    of(message(node), "", declaration(node))
}

/// Places count from 1, among the messages around it.
pub(crate) fn message_moved(node: Node<'_>, before: usize, after: usize) -> Facts {
    of(message(node), (after + 1).to_string(), (before + 1).to_string())
}

pub(crate) fn enumeration(node: Node<'_>) -> Facts {
    of(format!("enum {}", node.definition.local_name), "", "")
}

/// The names of a number on both sides.
pub(crate) fn constant(node: Node<'_>, number: i32, reader: Option<&str>, writer: Option<&str>) -> Facts {
    let subject = format!("number {number} of enum {}", node.definition.local_name);
    of(subject, reader.unwrap_or_default(), writer.unwrap_or_default())
}

/// `before` is the field that the writer has in a oneof, if it does.
pub(crate) fn field_added(field: &FieldNode<'_>, before: Option<(&Field, &Oneof)>) -> Facts {
    let subject = match before {
        Some((was, _)) if was.name != field.field.name => number(field),
        _ => subject(field),
    };
    let before = before.map(|(_, oneof)| format!("in oneof {}", oneof.name)).unwrap_or_default();
    of(subject, field_declaration(field), before)
}

pub(crate) fn field_removed(field: &FieldNode<'_>) -> Facts {
    of(subject(field), "", field_declaration(field))
}

pub(crate) fn field_names(reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Facts {
    of(subject(reader), &*reader.field.name, &*writer.field.name)
}

pub(crate) fn field_types(reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Facts {
    let written = |of: &FieldNode<'_>| type_name(&of.field.field_type);
    let declared = |of: &FieldNode<'_>| declared_name(&of.field.field_type, of.message.node.schema);
    // One name may mean two types.
    let is_one_name = written(reader) == written(writer) && declared(reader) != declared(writer);
    let is_repeated = |of: &FieldNode<'_>| of.field.label == Some(Label::Repeated);
    let is_one_repeated = is_repeated(reader) != is_repeated(writer);
    let name = |of| {
        let label = if is_one_repeated && is_repeated(of) { "repeated " } else { "" };
        format!("{label}{}", if is_one_name { declared(of) } else { written(of) })
    };
    of(subject(reader), name(reader), name(writer))
}

pub(crate) fn labels(reader: &FieldNode<'_>, writer: &FieldNode<'_>) -> Facts {
    of(subject(reader), label(reader.field), label(writer.field))
}

pub(crate) fn oneof(node: Node<'_>, oneof: &Oneof) -> Facts {
    of(oneof_subject(node, oneof), "", "")
}

/// The fields that moved, with commas: by name or, where they have two, by number.
pub(crate) fn moved_fields<'a>(node: Node<'_>, oneof: &Oneof, moved: impl Iterator<Item = &'a Field>) -> Facts {
    let names: HashMap<i32, &str> = oneof.fields.iter().map(|field| (field.number, &*field.name)).collect();
    let name = |was: &Field| match names.get(&was.number) {
        Some(name) if **name == *was.name => was.name.to_string(),
        _ => format!("number {}", was.number),
    };
    of(oneof_subject(node, oneof), moved.map(name).collect::<Vec<_>>().join(", "), "")
}

pub(crate) fn member_added(field: &FieldNode<'_>, oneof: &Oneof) -> Facts {
    of(member(field, oneof), field_declaration(field), "")
}

/// Where the reader has a field that left its oneof.
pub(crate) fn whereabouts(was: &Field, is: &Field, oneof: Option<&Oneof>) -> String {
    match oneof {
        Some(oneof) => format!("in oneof {}", oneof.name),
        None if impact::of_leaving(was, is) == Harm::None => "outside of it".to_owned(),
        None => format!("outside of it as {}", format!("{} {}", label(is), type_name(&is.field_type)).trim_start()),
    }
}

/// `now` is the field that the reader has elsewhere, if it does, and says where.
pub(crate) fn member_removed(field: &FieldNode<'_>, oneof: &Oneof, now: Option<(&Field, String)>) -> Facts {
    let subject = match &now {
        Some((is, _)) if is.name != field.field.name => {
            format!("number {} of {}", field.field.number, oneof_subject(field.message.node, oneof))
        }
        _ => member(field, oneof),
    };
    of(subject, now.map(|(_, place)| place).unwrap_or_default(), field_declaration(field))
}

fn message(node: Node<'_>) -> String {
    format!("message {}", node.definition.local_name)
}

fn subject(field: &FieldNode<'_>) -> String {
    format!("field {} of {}", field.field.name, field.message.node.definition.local_name)
}

/// `number 4 of Order`, for a field that has two names.
pub(crate) fn number(field: &FieldNode<'_>) -> String {
    format!("number {} of {}", field.field.number, field.message.node.definition.local_name)
}

fn member(field: &FieldNode<'_>, oneof: &Oneof) -> String {
    let inside = &field.message.node.definition.local_name;
    format!("field {} of oneof {} of {inside}", field.field.name, oneof.name)
}

fn oneof_subject(node: Node<'_>, oneof: &Oneof) -> String {
    format!("oneof {} of {}", oneof.name, node.definition.local_name)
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

/// The same with the names under which types are declared, without the package.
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
