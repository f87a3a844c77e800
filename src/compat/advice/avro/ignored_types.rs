//! Finds logical types that Avro readers ignore without an error (`Code::IgnoredKeyword`).

use crate::compat::decoding::avro::logical::{KNOWN, applied_type, known_type};
use crate::schema::avro::{Field, Kind, Property, Schema, TypeId};

const KEY: &str = "logicalType";

/// What is wrong, to follow the name of a field, and the edit that corrects it.
pub(super) struct IgnoredType {
    pub problem: String,
    pub remedy: String,
}

/// A logical type that stands beside a field's type.
pub(super) fn of_field(schema: &Schema, field: &Field) -> Option<IgnoredType> {
    let logical = &field.properties.iter().find(|property| is_key(property))?.value;
    let branches = match schema.kind(field.kind) {
        Kind::Union(branches) => branches,
        _ => std::slice::from_ref(&field.kind),
    };
    if branches.iter().any(|branch| schema.property(*branch, KEY).is_some()) {
        return None;
    }
    let word = branches.iter().map(|branch| schema.kind(*branch).word()).find(|word| *word != "null")?;
    Some(IgnoredType {
        problem: format!("has the logical type {logical} beside its type"),
        remedy: format!(r#"write {{"type": "{word}", "{KEY}": {logical}}} in place of "{word}""#),
    })
}

/// A logical type that is misspelt, or stands on the wrong type.
pub(super) fn of_type(schema: &Schema, id: TypeId) -> Option<IgnoredType> {
    let Some(logical) = schema.property(id, KEY) else {
        let key = &schema.properties(id).iter().find(|property| is_key(property))?.key;
        return Some(IgnoredType { problem: format!("has the key {key:?}"), remedy: format!("write {KEY:?}") });
    };
    if known_type((schema, id)).is_none() {
        let meant = meant_type(logical.trim_matches('"'))?;
        let problem = format!("has the unknown logical type {logical}");
        return Some(IgnoredType { problem, remedy: format!("write {meant:?} if that is its meaning") });
    }
    let word = schema.kind(id).word();
    applied_type((schema, id)).is_none().then(|| IgnoredType {
        problem: format!("has the logical type {logical} on {word}"),
        remedy: format!("choose a logical type that applies to {word}, or remove it"),
    })
}

fn is_key(property: &Property) -> bool {
    property.key.replace(['_', '-'], "").eq_ignore_ascii_case(KEY)
}

/// The known type that a name misspells. Any other name is a team's own annotation.
fn meant_type(written: &str) -> Option<&'static str> {
    let letters = |name: &str| name.replace(['_', '-', ' '], "").to_lowercase();
    let written = letters(&written[..written.floor_char_boundary(64)]);
    let distances = KNOWN.iter().map(|(known, _)| (strsim::osa_distance(&written, &letters(known)), *known));
    let (distance, known) = distances.min_by_key(|(distance, _)| *distance)?;
    (distance <= known.len() / 7).then_some(known)
}
