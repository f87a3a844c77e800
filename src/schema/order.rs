//! Detects another order of Avro fields, symbols and union branches, or of Protobuf messages. Pure.
//!
//! The data has their positions, but a registry's lookup may sort them before it compares.

use std::collections::{HashMap, HashSet};

use serde_json::Value;

use super::CanonicalForm;
use super::protobuf::{self, Body, TypeId};
use crate::api::SchemaType;

/// The names of the members of each type, in their order.
type Members = HashMap<String, Vec<String>>;

/// Whether the members that both texts declare are in the same order. False if a text does not parse.
pub fn has_same_order(schema_type: SchemaType, one: &str, other: &str) -> bool {
    let (Some(one), Some(other)) = (members(schema_type, one), members(schema_type, other)) else { return false };
    // A registry may inline a shared type, or write a map as a message, so that only one text declares it.
    one.iter().all(|(parent, own)| other.get(parent).is_none_or(|others| common(own, others) == common(others, own)))
}

fn common<'a>(names: &'a [String], others: &[String]) -> Vec<&'a String> {
    let others: HashSet<_> = others.iter().collect();
    names.iter().filter(|name| others.contains(name)).collect()
}

fn members(schema_type: SchemaType, text: &str) -> Option<Members> {
    let mut members = Members::new();
    match schema_type {
        SchemaType::Avro => {
            collect_avro(&CanonicalForm::read(schema_type, text).ok()?.canonical_json()?, "", "", &mut members);
        }
        SchemaType::Protobuf => collect_protobuf(&protobuf::outline(text).ok()?, &mut members),
        SchemaType::Json => {}
    }
    Some(members)
}

/// `place` identifies a union, which has no name.
fn collect_avro(node: &Value, namespace: &str, place: &str, members: &mut Members) {
    if let Value::Array(branches) = node {
        members.insert(place.to_owned(), branches.iter().map(|branch| avro_name(branch, namespace)).collect());
        branches.iter().for_each(|branch| collect_avro(branch, namespace, place, members));
        return;
    }
    for key in ["type", "items", "values"] {
        if let Some(inner) = node.get(key) {
            collect_avro(inner, namespace, &format!("{place}/{key}"), members);
        }
    }
    let Some(list) = node.get("fields").or(node.get("symbols")).and_then(Value::as_array) else { return };
    let name = avro_name(node, namespace);
    let namespace = node["namespace"].as_str().unwrap_or(namespace);
    let mut names = Vec::new();
    for member in list {
        let member_name = member.get("name").unwrap_or(member).as_str().unwrap_or_default();
        collect_avro(&member["type"], namespace, &format!("{name}/{member_name}"), members);
        names.push(member_name.to_owned());
    }
    members.insert(name, names);
}

/// The full name of a named type, or else its kind.
fn avro_name(node: &Value, enclosing: &str) -> String {
    match (node["name"].as_str(), node["namespace"].as_str().unwrap_or(enclosing)) {
        (Some(name), "") => name.to_owned(),
        (Some(name), namespace) => format!("{namespace}.{name}"),
        (None, _) => node.get("type").unwrap_or(node).as_str().unwrap_or_default().to_owned(),
    }
}

fn collect_protobuf(schema: &protobuf::Schema, members: &mut Members) {
    let messages = |types: &[TypeId]| {
        let definitions = types.iter().map(|id| schema.get(*id));
        let messages = definitions.filter(|definition| matches!(definition.body, Body::Message(_)));
        messages.map(|message| message.name.to_string()).collect()
    };
    members.insert(String::new(), messages(&schema.main().types));
    for definition in schema.definitions() {
        if let Body::Message(message) = &definition.body {
            members.insert(definition.local_name.to_string(), messages(&message.nested));
        }
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    const AB: &str = r#"{"type": "enum", "name": "E", "symbols": ["A", "B"]}"#;
    const BA: &str = r#"{"type": "enum", "name": "E", "symbols": ["B", "A"]}"#;
    const AB_OR_NULL: &str = r#"["null", {"type": "enum", "name": "E", "symbols": ["A", "B"]}]"#;
    const BA_OR_NULL: &str = r#"["null", {"type": "enum", "name": "E", "symbols": ["B", "A"]}]"#;
    const INT: &str = r#""int""#;

    fn record(fields: &[(&str, &str)]) -> String {
        let fields: Vec<_> = fields.iter().map(|(name, of)| format!(r#"{{"name": "{name}", "type": {of}}}"#)).collect();
        format!(r#"{{"type": "record", "name": "shop.R", "fields": [{}]}}"#, fields.join(","))
    }

    #[rstest]
    #[case::same(&[("a", INT), ("b", AB)], &[("a", INT), ("b", AB)], true)]
    #[case::fields(&[("a", INT), ("b", INT)], &[("b", INT), ("a", INT)], false)]
    #[case::symbols(&[("a", AB)], &[("a", BA)], false)]
    #[case::symbols_in_a_union(&[("a", AB_OR_NULL)], &[("a", BA_OR_NULL)], false)]
    #[case::branches(&[("a", r#"["null", "int"]"#)], &[("a", r#"["int", "null"]"#)], false)]
    #[case::inlined_type(&[("a", r#"["null", "E"]"#)], &[("a", AB_OR_NULL)], true)]
    fn avro_order(#[case] one: &[(&str, &str)], #[case] other: &[(&str, &str)], #[case] expected: bool) {
        assert_eq!(has_same_order(SchemaType::Avro, &record(one), &record(other)), expected);
    }

    #[rstest]
    #[case::messages("message A {} message B {}", "message B {} message A {}", false)]
    #[case::nested("message A { message B {} message C {} }", "message A { message C {} message B {} }", false)]
    #[case::enums_have_no_index("message A {} enum E { X = 0; }", "enum E { X = 0; } message A {}", true)]
    #[case::fields_have_numbers(
        "message A { optional bool a = 1; optional bool b = 2; }",
        "message A { optional bool b = 2; optional bool a = 1; }",
        true
    )]
    #[case::unreadable("message A {}", "message A {", false)]
    fn protobuf_order(#[case] one: &str, #[case] other: &str, #[case] expected: bool) {
        assert_eq!(has_same_order(SchemaType::Protobuf, one, other), expected);
    }
}
