//! Lists the field numbers of a schema.

use std::collections::HashSet;

use super::slots::{Container, Value};
use crate::compat::decoding::protobuf::types::ResolvedType;
use crate::schema::protobuf::Schema;

pub(in crate::compat::consumer) struct NumberedField<'s> {
    pub name: &'s str,
    pub number: i32,
    /// The name of its type, if that is an enum.
    pub enum_name: Option<&'s str>,
}

/// The fields of all messages, and of the groups, map entries and well-known types that they use.
pub(in crate::compat::consumer) fn numbered_fields(schema: &Schema) -> Vec<NumberedField<'_>> {
    let mut next: Vec<_> = schema.ids().filter_map(|id| Container::of(schema, schema.get(id))).collect();
    let mut seen = HashSet::new();
    let mut fields = Vec::new();
    while let Some(container) = next.pop() {
        if !seen.insert(container.address()) {
            continue;
        }
        for slot in container.slots() {
            let mut enum_name = None;
            match slot.value {
                Value::Nested { container, .. } => next.push(container),
                Value::Enum { resolved: ResolvedType::Enum(name, _), .. } => enum_name = Some(name),
                _ => {}
            }
            fields.push(NumberedField { name: slot.name, number: slot.number, enum_name });
        }
    }
    fields
}
