//! Builds the [`Element`] for a position in an Avro schema.

use crate::compat::check::avro::findings::Step;
use crate::compat::model::element::{Element, Segment};
use crate::schema::avro::{Field, Kind, Record, Schema};

/// The element at a path: the innermost field, or its items or values.
pub(crate) fn at(schema: &Schema, steps: &[Step]) -> Element {
    let mut parts = Vec::new();
    for step in steps.iter().rev() {
        match step {
            Step::Items => parts.push(Segment::Items),
            Step::Values => parts.push(Segment::Values),
            Step::Field { record, at } => {
                if let Kind::Record(record) = schema.kind(*record) {
                    let mut field = of_field(schema, &record.fields[*at as usize], record);
                    field.0.splice(..0, parts);
                    return field;
                }
            }
            Step::Start | Step::Branch(_) | Step::Restart => {}
        }
    }
    Element(parts)
}

/// A field, qualified by its record unless that is the root.
pub(crate) fn of_field(schema: &Schema, field: &Field, record: &Record) -> Element {
    match schema.kind(schema.root()) {
        Kind::Record(root) if root.name == record.name => Element::field(&field.name, None),
        _ => Element::field(&field.name, Some(schema.called(&record.name))),
    }
}

/// Names a type for a message, such as `record Order`.
pub(crate) fn of_type(schema: &Schema, kind: &Kind) -> Element {
    let word = match kind {
        Kind::Record(record) if record.is_error => "error",
        _ => kind.word(),
    };
    kind.names().map(|(name, _)| Element::named_type(word, schema.called(name))).unwrap_or_default()
}
