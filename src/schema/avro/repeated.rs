//! Type equality as in Java's Avro library, which ignores docs and aliases. Avro 1.12 allows an equal redefinition, and
//! equal schemas skip alias resolution.

use std::collections::{HashMap, HashSet};

use super::graph::{Field, Kind, Primitive, Property, Type, TypeId};
use crate::schema::json_text::{Json, Value, same_value};

/// Whether the library considers two definitions equal. An unresolved name equals nothing, so a recursive record can be
/// redefined only in another text.
pub(super) fn equal((types, one): (&[Type], TypeId), (others, other): (&[Type], TypeId)) -> bool {
    let is_one_schema = std::ptr::eq(types, others);
    let mut pairs = vec![(one, other)];
    let mut assumed = HashSet::new();
    while let Some((one, other)) = pairs.pop() {
        if is_one_schema && one == other || !assumed.insert((one, other)) {
            continue;
        }
        let (one, other) = (&types[one.index()], &others[other.index()]);
        if !properties_equal(&one.properties, &other.properties)
            || !kinds_equal((types, &one.kind), &other.kind, &mut pairs)
        {
            return false;
        }
    }
    true
}

/// Compares one level, and queues the children.
fn kinds_equal((types, one): (&[Type], &Kind), other: &Kind, pairs: &mut Vec<(TypeId, TypeId)>) -> bool {
    match (one, other) {
        (Kind::Primitive(one), Kind::Primitive(other)) => one == other,
        (Kind::Array(one), Kind::Array(other)) | (Kind::Map(one), Kind::Map(other)) => {
            pairs.push((*one, *other));
            true
        }
        (Kind::Union(one), Kind::Union(other)) => {
            pairs.extend(one.iter().copied().zip(other.iter().copied()));
            one.len() == other.len()
        }
        (Kind::Enum(one), Kind::Enum(other)) => one.name == other.name && one.symbols == other.symbols,
        (Kind::Fixed(one), Kind::Fixed(other)) => one.name == other.name && one.size == other.size,
        (Kind::Record(one), Kind::Record(other)) => {
            let fields = || one.fields.iter().zip(&other.fields);
            pairs.extend(fields().map(|(one, other)| (one.kind, other.kind)));
            one.name == other.name
                && one.fields.len() == other.fields.len()
                && fields().all(|(one, other)| fields_equal(types, one, other))
        }
        _ => false,
    }
}

fn fields_equal(types: &[Type], one: &Field, other: &Field) -> bool {
    let is_floating = matches!(types[one.kind.index()].kind, Kind::Primitive(Primitive::Float | Primitive::Double));
    let same_fraction = |one: &str, other: &str| fraction(one).is_some_and(|bits| fraction(other) == Some(bits));
    let defaults_equal = match (&one.default, &other.default) {
        (Some(one), Some(other)) => same_value(one, other) || (is_floating && same_fraction(one, other)),
        (one, other) => one.is_none() && other.is_none(),
    };
    one.name == other.name
        && one.order == other.order
        && defaults_equal
        && properties_equal(&one.properties, &other.properties)
}

/// Parses a float or double default, which may be a string, and returns its bits. `None` for an integer, which Java
/// never considers equal to a fraction, and for hexadecimal notation.
fn fraction(default: &str) -> Option<u64> {
    let json = Json::read(default).ok()?;
    let number = match &json.value {
        Value::Text(text) => text.trim().trim_end_matches(['f', 'F', 'd', 'D']),
        Value::Number(number) if json.as_whole_number().is_none() => number,
        _ => return None,
    };
    number.parse().map(f64::to_bits).ok()
}

fn properties_equal(one: &[Property], other: &[Property]) -> bool {
    let (one, other) = (by_key(one), by_key(other));
    one.len() == other.len()
        && one.iter().all(|(key, value)| other.get(key).is_some_and(|found| same_value(found, value)))
}

fn by_key(properties: &[Property]) -> HashMap<&str, &str> {
    properties.iter().map(|property| (&*property.key, &*property.value)).collect()
}
