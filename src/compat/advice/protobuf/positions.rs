//! Detects a message that has another index in its file. Each record names its message by that index.

use std::collections::HashMap;

use crate::codes::Code;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::Advice;
use crate::schema::protobuf::{Body, Schema};

/// Reports the first top-level message that has moved. Nested ones are rarely sent as records.
pub(super) fn first_moved_message(new: &Schema, old: &Schema, old_name: &str) -> Option<Advice> {
    let now = message_names(new);
    let indexes: HashMap<_, _> = now.iter().enumerate().map(|(index, name)| (*name, index)).collect();
    let mut before = message_names(old).into_iter().enumerate();
    let (index, moved) = before.find(|(index, name)| indexes.get(name).is_some_and(|now| now != index))?;
    let effect = now.get(index).map_or("cannot be read".to_owned(), |other| format!("are read as \"{other}\""));
    let message = format!(
        "message \"{moved}\" has another position in the file than in {old_name}; its records from older Python, Go and \
         Node producers with use.latest.version {effect}"
    );
    Some(advice(Code::MessagesShift, format!("#/{moved}"), message, Code::MessagesShift.row().remedy))
}

fn message_names(schema: &Schema) -> Vec<&str> {
    let types = schema.main().types.iter().map(|id| schema.get(*id));
    types.filter(|defined| matches!(defined.body, Body::Message(_))).map(|defined| &*defined.name).collect()
}

#[cfg(test)]
mod tests {
    use crate::codes::Code;
    use rstest::rstest;

    use crate::api::SchemaType;
    use crate::compat::advice::notation::Case;

    #[rstest]
    #[case::added_above("message A {}", "message B {} message A {}", Some("are read as \"B\""))]
    #[case::swapped("message A {} message B {}", "message B {} message A {}", Some("are read as \"B\""))]
    #[case::removed_above("message A {} message B {}", "message B {}", Some("cannot be read"))]
    #[case::added_at_the_end("message A {}", "message A {} message B {}", None)]
    #[case::enum_added_above("message A {}", "enum E { X = 0; } message A {}", None)]
    fn message_that_moves_gets_advice(#[case] old: &str, #[case] new: &str, #[case] effect: Option<&str>) {
        let text = |body: &str| format!("syntax = \"proto3\"; {body}");
        let all = Case::of(SchemaType::Protobuf, &text(old), &text(new)).collected();
        let message =
            all.into_iter().find(|advice| advice.code == Code::MessagesShift).map(|advice| advice.message.words());
        assert_eq!(message.as_deref().and_then(|text| text.split("use.latest.version ").nth(1)), effect);
    }
}
