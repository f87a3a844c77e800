//! Builds minimal fixes for Protobuf findings by editing the schema text.
//!
//! Callers must verify a fix before suggesting it, because it may be rejected for another reason.

use std::collections::HashSet;
use std::ops::Range;

use super::edits::{Edit, apply_edits, remove_fields};
use super::messages::hint;
use super::{rename, renumber};
use crate::compat::hint::model::Fix;
use crate::compat::model::direction::Direction;
use crate::compat::model::element::{Element, Segment};
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operands;
use crate::compat::model::rule::protobuf::Rule;
use crate::compat::source::protobuf::{Place, before_brace};
use crate::schema::protobuf::{Field, FieldType, Schema, outline};

/// Returns the candidate fixes for a finding, best first.
pub fn fixes(text: &str, difference: &Finding, direction: Direction) -> Vec<Fix> {
    let change = hint(difference, direction).zip(apply_fix(text, difference, direction));
    let change = change.map(|(hint, text)| Fix { hint, text });
    let undone = match difference.rule.of_protobuf() {
        Some(Rule::OneofFieldRemoved) => renumber::undo(text, difference, direction),
        _ => rename::undo(text, difference, direction),
    };
    undone.into_iter().chain(change).collect()
}

/// Whether a message has moved to an import. Declaring it again would not compile.
pub fn is_moved_to_import(difference: &Finding) -> bool {
    difference.rule.of_protobuf() == Some(Rule::MessageRemoved) && difference.facts.reader.literal().starts_with('.')
}

/// Applies the edit that [`hint`] describes.
fn apply_fix(text: &str, difference: &Finding, direction: Direction) -> Option<String> {
    let schema = outline(text).ok()?;
    let location = Place::find(&schema, &difference.path);
    let edits = edits(&schema, &location, difference, direction)?;
    Some(apply_edits(text, edits))
}

fn edits(schema: &Schema, location: &Place<'_>, difference: &Finding, direction: Direction) -> Option<Vec<Edit>> {
    use Direction::{Backward, Forward};
    let Operands { subject, reader, writer } = &difference.facts;
    let old = match direction {
        Backward => writer.literal(),
        Forward => reader.literal(),
    };
    let edit = match (difference.rule.of_protobuf()?, direction) {
        (Rule::PackageChanged, _) => (schema.main().package_span.clone(), package(old)),
        (Rule::RequiredFieldAdded, Backward) | (Rule::RequiredFieldRemoved, Forward) => {
            replace_label(location.field()?, "optional")
        }
        (Rule::MessageRemoved | Rule::RequiredFieldRemoved, Backward) | (Rule::RequiredFieldAdded, Forward) => {
            return restore_declaration(location, location.end(schema), old);
        }
        (Rule::OneofFieldRemoved, Backward) if !reader.is_none() => return move_into_oneof(schema, location, subject),
        (Rule::OneofFieldRemoved, Backward) => {
            return restore_declaration(location, before_brace(&location.oneof()?.span), old);
        }
        // Move only scalars. Messages in a oneof are usually mutually exclusive events.
        (Rule::OneofFieldRemoved, Forward) => {
            let member = location.field().filter(|field| matches!(field.field_type, FieldType::Scalar(_)))?;
            return move_out_of_oneof(schema, location, &[member]);
        }
        (Rule::FieldKindChanged | Rule::FieldScalarKindChanged | Rule::FieldNamedTypeChanged, _) => {
            let field = location.field()?;
            match [reader, writer].iter().any(|name| name.literal().starts_with("repeated ")) {
                true => (field.span.start..field.type_span.end, with_label(old, schema.main().proto3)),
                false => (field.type_span.clone(), old.to_owned()),
            }
        }
        (Rule::FieldNumericLabelChanged, _) => replace_label(location.field()?, old),
        (Rule::MultipleFieldsMovedToOneof | Rule::FieldMovedToExistingOneof, Backward) => {
            let names: HashSet<&Segment> = reader.fields().iter().collect();
            let members =
                location.oneof()?.fields.iter().filter(|field| names.contains(&Segment::Field((*field.name).into())));
            let members: Vec<_> = members.collect();
            return move_out_of_oneof(schema, location, &members).filter(|_| members.len() == names.len());
        }
        _ => return None,
    };
    Some(vec![edit])
}

/// Inserts a removed declaration, unless a field already uses its number.
fn restore_declaration(location: &Place<'_>, at: Range<usize>, declaration: &str) -> Option<Vec<Edit>> {
    location.field().is_none().then(|| vec![(at, format!("{declaration}\n"))])
}

/// Moves a field back into its former oneof, provided that its name is unchanged.
fn move_into_oneof(schema: &Schema, location: &Place<'_>, subject: &Element) -> Option<Vec<Edit>> {
    let (message, oneof, field) = (location.message()?, location.oneof()?, location.field()?);
    let declaration = schema.main().text.get(field.type_span.start..field.span.end)?;
    let mut edits = vec![(before_brace(&oneof.span), format!("{declaration}\n"))];
    edits.extend(remove_fields(message, &HashSet::from([field.number])));
    (subject.field_name() == Some(&field.name)).then_some(edits)
}

fn package(name: &str) -> String {
    if name.is_empty() { String::new() } else { format!("package {name};") }
}

/// Replaces a field's label.
fn replace_label(field: &Field, label: &str) -> Edit {
    (field.span.start..field.type_span.start, format!("{label} "))
}

/// Prefixes a type with `optional` if proto2 requires a label.
fn with_label(type_name: &str, is_proto3: bool) -> String {
    let needs_none = is_proto3 || type_name.starts_with("repeated ") || type_name.starts_with("map<");
    if needs_none { type_name.to_owned() } else { format!("optional {type_name}") }
}

/// Moves fields out of a oneof to just before it, adding `optional` in proto2.
fn move_out_of_oneof(schema: &Schema, location: &Place<'_>, members: &[&Field]) -> Option<Vec<Edit>> {
    let file = schema.main();
    let label = if file.proto3 { "" } else { "optional " };
    let outside = members.iter().filter_map(|field| Some(format!("{label}{}\n", file.text.get(field.span.clone())?)));
    let before = location.oneof()?.span.start;
    let mut edits = vec![(before..before, outside.collect())];
    edits.extend(remove_fields(location.message()?, &members.iter().map(|field| field.number).collect()));
    Some(edits)
}
