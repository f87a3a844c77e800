//! Recursive, exponential, deep and wide schemas stay within the limits.

use rstest::rstest;
use serde_json::{Map, Value, json};

use super::notation::parsed;
use super::{Effect, Parsed, breaks, fields, fields_read, problems};
use crate::api::SchemaType::{self, Avro, Json, Protobuf};
use crate::schema::{Reading, Reference};

/// Builds a schema of `types` types. `members(at)` gives the fields of type `at`, each as a name and the index of its
/// type, or `None` for an integer. In Avro, a type can use only itself and later ones.
fn schema(format: SchemaType, types: usize, members: impl Fn(usize) -> Vec<(String, Option<usize>)>) -> Parsed {
    let text = match format {
        Avro => {
            let field = |(name, to): (String, Option<usize>)| {
                let kind = to.map_or("int".to_owned(), |to| format!("T{to}"));
                json!({"name": name, "type": ["null", kind], "default": null})
            };
            let record = |at| {
                let fields = Value::from_iter(members(at).into_iter().map(field));
                json!({"type": "record", "name": format!("T{at}"), "fields": fields})
            };
            // References define the types without nesting them.
            let texts: Vec<(String, String)> =
                (0..types).rev().map(|at| (format!("T{at}"), record(at).to_string())).collect();
            let references: Vec<_> = texts.iter().map(|(name, text)| Reference { name, text }).collect();
            let (root, references) = references.split_last().unwrap();
            return super::parse(Avro, root.text, references, Reading::Stored).unwrap();
        }
        Protobuf => {
            let field = |(number, (name, to)): (usize, (String, Option<usize>))| {
                format!("{} {name} = {number};", to.map_or("int32".to_owned(), |to| format!("T{to}")))
            };
            let message =
                |at| format!("message T{at} {{ {} }}", (20_000..).zip(members(at)).map(field).collect::<String>());
            format!("syntax = \"proto3\"; {}", (0..types).map(message).collect::<String>())
        }
        Json => {
            let property = |(name, to): (String, Option<usize>)| {
                (name, to.map_or(json!({"type": "integer"}), |to| json!({"$ref": format!("#/definitions/T{to}")})))
            };
            let object =
                |at| json!({"type": "object", "properties": Map::from_iter(members(at).into_iter().map(property))});
            let definitions: Map<String, Value> = (0..types).map(|at| (format!("T{at}"), object(at))).collect();
            json!({"allOf": [{"$ref": "#/definitions/T0"}], "definitions": definitions}).to_string()
        }
    };
    parsed(format, &text)
}

/// Builds a schema in which each type uses itself once and the next type twice. With `has_leaf`, the last type has a
/// field `leaf`.
fn doubling(format: SchemaType, types: usize, has_leaf: bool) -> Parsed {
    schema(format, types, |at| match at + 1 < types {
        true => vec![("a".to_owned(), Some(at + 1)), ("b".to_owned(), Some(at + 1)), ("c".to_owned(), Some(at))],
        false => has_leaf.then(|| ("leaf".to_owned(), None)).into_iter().collect(),
    })
}

#[rstest]
fn a_break_is_found_among_exponentially_many_paths(#[values(Avro, Protobuf, Json)] format: SchemaType) {
    let (latest, candidate) = (doubling(format, 50, true), doubling(format, 50, false));
    assert_eq!(problems(&latest, &latest), []);
    let found = breaks(&latest, Some(&latest), &candidate);
    assert!((1..=4).contains(&found.len()), "{found:?}");
    assert_eq!((found[0].effect, &found[0].field), (Effect::Unfilled, &format!("{}leaf", "a.".repeat(49))));
    let listed = fields(&latest);
    assert_eq!((listed.all.len(), listed.is_truncated), (2_000, true));
    assert_eq!(fields_read(&latest, &latest).len(), 2_000);
}

#[rstest]
#[case::avro(Avro, 400, Effect::Unknown)]
#[case::protobuf(Protobuf, 5_000, Effect::Unfilled)]
#[case::json(Json, 100, Effect::Unfilled)]
fn deeply_nested_break_is_found_or_reported_as_unknown(
    #[case] format: SchemaType,
    #[case] types: usize,
    #[case] effect: Effect,
) {
    let (latest, candidate) = (doubling(format, types, true), doubling(format, types, false));
    let found = breaks(&latest, Some(&latest), &candidate);
    assert_eq!(found[0].effect, effect);
    assert!(found[0].field.len() < 1_100 && found[0].describe("this version", true).len() < 300);
    assert!(fields(&latest).is_truncated);
}

#[rstest]
fn old_problems_do_not_hide_a_new_one(#[values(Avro, Protobuf, Json)] format: SchemaType) {
    let wide = |count: usize| schema(format, 1, |_| (0..count).map(|at| (format!("f{at}"), None)).collect());
    let (reader, latest) = (wide(5_000), wide(2_500));
    assert_eq!(problems(&reader, &latest).len(), 100);
    let found = breaks(&reader, Some(&latest), &wide(2_499));
    assert_eq!(Vec::from_iter(found.iter().map(|it| &it.field)), ["f2499"]);
}

/// Cycles of coprime lengths pair every type of the reader with every type of the writer.
#[test]
fn result_is_unknown_if_there_are_too_many_type_pairs() {
    let cycle = |types| schema(Protobuf, types, |at| vec![("next".to_owned(), Some((at + 1) % types))]);
    let found = breaks(&cycle(1_000), Some(&cycle(1_000)), &cycle(1_001));
    assert_eq!(Vec::from_iter(found.iter().map(|it| it.effect)), [Effect::Unknown]);
}

fn minimums(count: usize) -> Value {
    (0..count).map(|at| json!({"minimum": at})).collect()
}

#[rstest]
#[case::many_branches(json!({"oneOf": minimums(3_000)}))]
#[case::many_types_in_each_branch(json!({"oneOf": minimums(1_000)}))]
#[case::multiplied_branches(json!({"allOf": vec![json!({"anyOf": minimums(30)}); 8]}))]
fn result_is_unknown_if_there_are_too_many_json_branches(#[case] writer: Value) {
    let found = problems(&parsed(Json, r#"{"maximum": 5}"#), &parsed(Json, &writer.to_string()));
    assert_eq!(Vec::from_iter(found.iter().map(|it| it.effect)), [Effect::Unknown]);
}

#[test]
fn a_large_union_of_constants_is_compared_exactly() {
    let constants = |count| json!({"oneOf": Value::from_iter((0..count).map(|at| json!({"const": at})))}).to_string();
    let (latest, candidate) = (parsed(Json, &constants(3_000)), parsed(Json, &constants(3_001)));
    assert_eq!(breaks(&latest, Some(&latest), &candidate)[0].producer_fix(), "leave out 3000");
}
