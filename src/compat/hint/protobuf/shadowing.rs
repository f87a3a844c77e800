//! Checks name resolution after a type is removed, since its name may then resolve to a type that it shadowed.

use std::collections::{HashMap, HashSet};

use crate::schema::Reading;
use crate::schema::protobuf::{Body, Definition, Message, Schema, Target, TypeId, parse};

/// Whether, once `left_out` is removed, the fields that used it resolve to the same types as in the old schema.
pub(crate) fn resolves_as_before(old: &str, new: &str, without: &str, left_out: &Definition) -> bool {
    let read = |text| parse(text, &[], Reading::Stored);
    let (Ok(before), Ok(now), Ok(then)) = (read(old), read(new), read(without)) else { return false };
    let Some(left_out) = now.ids().find(|id| now.get(*id).local_name == left_out.local_name) else { return false };
    let (messages_before, messages_then) = (messages(&before), messages(&then));
    // Deduplicate by id first: many fields share few types, and names may be long.
    let mut type_pairs = HashSet::new();
    for (name, message) in messages(&now) {
        let users: Vec<i32> = field_types(message)
            .filter(|(_, field_types)| *field_types == left_out)
            .map(|(number, _)| number)
            .collect();
        if !users.is_empty() {
            let by_number = |messages: &HashMap<&str, &Message>| -> HashMap<i32, TypeId> {
                messages.get(name).into_iter().flat_map(|message| field_types(message)).collect()
            };
            let (was, is) = (by_number(&messages_before), by_number(&messages_then));
            type_pairs.extend(users.iter().map(|number| (was.get(number).copied(), is.get(number).copied())));
        }
    }
    type_pairs.into_iter().all(|(was, is)| name(&before, was) == name(&then, is))
}

fn name(schema: &Schema, id: Option<TypeId>) -> Option<&str> {
    id.map(|id| &*schema.get(id).local_name)
}

fn messages(schema: &Schema) -> HashMap<&str, &Message> {
    let of_name = schema.definitions().filter_map(|definition| match &definition.body {
        Body::Message(message) => Some((&*definition.local_name, message)),
        Body::Enum(_) => None,
    });
    of_name.collect()
}

/// Returns the number and type of each field that has a user-declared type.
fn field_types(message: &Message) -> impl Iterator<Item = (i32, TypeId)> {
    message.all_fields().filter_map(|field| match field.field_type.target()? {
        Target::Declared(id) => Some((field.number, id)),
        Target::WellKnown(_) => None,
    })
}
