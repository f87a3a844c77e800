//! Locates a Protobuf finding in both texts. The target must match the finding's operand, because the path may mean an
//! imported type of the same name.

use std::ops::Range;

use crate::compat::check::protobuf::operands::{label, type_name};
use crate::compat::model::element::Segment;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operands;
use crate::compat::model::rule::protobuf::Rule;
use crate::compat::source::protobuf::{Place, last_word};
use crate::compat::source::spans::Spans;
use crate::schema::protobuf::{Body, Definition, Field, Oneof, Schema};

/// The spans of a finding in both texts.
pub(crate) fn spans(reader: &Schema, writer: &Schema, difference: &Finding) -> Spans {
    let Operands { reader: reader_value, writer: writer_value, .. } = &difference.facts;
    Spans {
        reader: part(reader, difference, reader_value.literal()),
        writer: part(writer, difference, writer_value.literal()),
    }
}

/// The span on one side, given the finding's operand for that side.
fn part(schema: &Schema, difference: &Finding, reported: &str) -> Option<Range<usize>> {
    let Finding { path, facts: operands, .. } = difference;
    let place = Place::find(schema, path);
    let is_inside = |kind: &str, inside: &Definition| operands.subject.as_type() == Some((kind, &inside.local_name));
    match difference.rule.of_protobuf()? {
        Rule::PackageChanged => {
            let file = schema.main();
            (*file.package == *reported).then(|| file.package_span.clone()).filter(|span| !span.is_empty())
        }
        Rule::MessageAdded | Rule::MessageRemoved | Rule::MessageMoved | Rule::EnumAdded | Rule::EnumRemoved => {
            let found = place.definition.filter(|_| place.rest.is_empty())?;
            let kind = if matches!(found.body, Body::Enum(_)) { "enum" } else { "message" };
            is_inside(kind, found).then(|| heading(schema, &found.span))
        }
        Rule::EnumConstAdded | Rule::EnumConstRemoved | Rule::EnumConstChanged => {
            let found = place.definition.filter(|found| is_inside("enum", found))?;
            let (Body::Enum(enumeration), number) = (&found.body, place.number()?) else { return None };
            let mut named = enumeration.constants.iter().filter(|constant| *constant.name == *reported);
            named.find(|constant| constant.number == number).map(|constant| constant.span.clone())
        }
        rule => {
            place.definition.filter(|found| operands.subject.parent() == Some(&found.local_name))?;
            match rule {
                Rule::OneofAdded | Rule::OneofRemoved => place.oneof().map(|oneof| heading(schema, &oneof.span)),
                Rule::MultipleFieldsMovedToOneof | Rule::FieldMovedToExistingOneof => moved(schema, &place, operands),
                rule => place.field().and_then(|field| part_of_field(schema, rule, field, reported)),
            }
        }
    }
}

/// Returns the span of the first moved field if this schema has it outside the oneof, and otherwise that of the oneof.
fn moved(schema: &Schema, place: &Place<'_>, operands: &Operands) -> Option<Range<usize>> {
    let first = match operands.reader.fields() {
        [Segment::Field(name), ..] => Some(&**name),
        _ => None,
    };
    let outside = place.message()?.fields.iter().find(|field| Some(&*field.name) == first);
    let oneof = || place.oneof().map(|oneof: &Oneof| heading(schema, &oneof.span));
    outside.map(|field| field.span.clone()).or_else(oneof)
}

fn part_of_field(schema: &Schema, rule: Rule, field: &Field, reported: &str) -> Option<Range<usize>> {
    match rule {
        Rule::FieldKindChanged | Rule::FieldScalarKindChanged | Rule::FieldNamedTypeChanged => {
            (last_word(&type_name(&field.field_type)) == last_word(reported)).then(|| field.type_span.clone())
        }
        Rule::FieldNumericLabelChanged | Rule::FieldStringOrBytesLabelChanged => {
            (label(field) == reported).then(|| trimmed(schema, field.span.start..field.type_span.start))
        }
        Rule::FieldNameChanged => (*field.name == *reported).then(|| field.span.clone()),
        _ => Some(field.span.clone()),
    }
}

/// A declaration up to its brace.
fn heading(schema: &Schema, span: &Range<usize>) -> Range<usize> {
    let text = schema.main().text.get(span.clone()).unwrap_or_default();
    trimmed(schema, span.start..span.start + text.find('{').unwrap_or(text.len()))
}

fn trimmed(schema: &Schema, span: Range<usize>) -> Range<usize> {
    let text = schema.main().text.get(span.clone()).unwrap_or_default();
    span.start..span.start + text.trim_end().len()
}
