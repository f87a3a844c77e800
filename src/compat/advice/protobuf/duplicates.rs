//! Finds a message that has one number or name twice. Registries accept it, and then reject its correction.

use std::collections::{HashMap, HashSet};

use crate::schema::protobuf::{Body, Message, outline};

/// Returns the error, and the path of the second field.
pub(crate) fn duplicate_member(text: &str) -> Option<(String, String)> {
    let schema = outline(text).ok()?;
    schema.definitions().find_map(|definition| {
        let Body::Message(message) = &definition.body else { return None };
        let (problem, number) = first_duplicate(message)?;
        let name = &definition.local_name;
        Some((format!("message \"{name}\" {problem}"), format!("#/{}/{number}", name.replace('.', "/"))))
    })
}

fn first_duplicate(message: &Message) -> Option<(String, i32)> {
    let fields = message.all_fields().map(|field| (field.number, &*field.name));
    let groups = message.groups.iter().map(|group| (group.number, &*group.field_name));
    let (mut by_number, mut names) = (HashMap::new(), HashSet::new());
    fields.chain(groups).find_map(|(number, name)| {
        let problem = match (names.insert(name), by_number.insert(number, name)) {
            (false, _) => format!("has two fields \"{name}\", which no compiler accepts; rename or remove one of them"),
            (true, Some(first)) => format!(
                "has number {number} for both \"{first}\" and \"{name}\", which no compiler accepts; give the new field \
                 an unused number"
            ),
            (true, None) => return None,
        };
        Some((problem, number))
    })
}
