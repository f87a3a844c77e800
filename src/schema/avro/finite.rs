//! Checks that a schema has a value of finite size.
//!
//! Source: <https://github.com/confluentinc/schema-registry/blob/v8.4.2/client/src/main/java/io/confluent/kafka/schemaregistry/avro/AvroSchema.java#L398>

use super::error::ParseError;
use super::graph::{Kind, Schema, TypeId};

/// Only the root needs a value. A type without one may be in an array, a map, or a union with another branch.
pub(super) fn check(schema: &Schema) -> Result<(), ParseError> {
    let has_value = types_with_value(schema);
    if has_value[schema.root.index()] { Ok(()) } else { Err(cause(schema, &has_value)) }
}

/// Marks the types that have a finite value, from the leaves upwards and in linear time.
fn types_with_value(schema: &Schema) -> Vec<bool> {
    let mut users = vec![Vec::new(); schema.types.len()];
    // How many more of its parts must have a value before a type has one.
    let mut missing = Vec::with_capacity(schema.types.len());
    for (at, node) in schema.types.iter().enumerate() {
        missing.push(match &node.kind {
            Kind::Record(record) => {
                record.fields.iter().for_each(|field| users[field.kind.index()].push(at));
                record.fields.len()
            }
            Kind::Union(branches) => {
                branches.iter().for_each(|branch| users[branch.index()].push(at));
                1
            }
            Kind::Enum(enumeration) => usize::from(enumeration.symbols.is_empty()),
            _ => 0,
        });
    }
    let mut found: Vec<usize> = (0..missing.len()).filter(|at| missing[*at] == 0).collect();
    while let Some(part) = found.pop() {
        for &user in &users[part] {
            if missing[user] == 1 {
                found.push(user);
            }
            missing[user] = missing[user].saturating_sub(1);
        }
    }
    missing.into_iter().map(|count| count == 0).collect()
}

/// Follows the first part without a value, until a record repeats or a type is empty.
fn cause(schema: &Schema, has_value: &[bool]) -> ParseError {
    let mut is_visited = vec![false; schema.types.len()];
    let (mut at, mut field_name): (TypeId, Option<&str>) = (schema.root, None);
    let (kind, member) = loop {
        match schema.kind(at) {
            Kind::Record(record)
                if let Some(field) = record.fields.iter().find(|field| !has_value[field.kind.index()]) =>
            {
                if std::mem::replace(&mut is_visited[at.index()], true) {
                    return ParseError::Endless { record: record.name.to_string(), field: field.name.to_string() };
                }
                (at, field_name) = (field.kind, Some(&*field.name));
            }
            Kind::Union(branches) if !branches.is_empty() => at = branches[0],
            Kind::Enum(enumeration) => break (format!("enum \"{}\"", enumeration.name), "symbol"),
            _ => break ("a union".to_owned(), "branch"),
        }
    };
    let error = ParseError::NoValue { kind, member };
    match field_name {
        Some(field) => error.in_field(field),
        None => error,
    }
}
