//! Tests hints that depend on the old schema.

use rstest::rstest;

use super::*;
use crate::api::Level;
use crate::api::SchemaType::{self, Avro, Json, Protobuf};
use crate::compat::formats;
use crate::compat::model::direction::Direction;
use crate::compat::model::levels::Verdict;
use crate::compat::model::profile::{CONFLUENT_8_3, Policy};
use crate::compat::verdicts::{Past, evaluate_candidate};
use crate::schema::{Reading, Version};

/// Returns the hint for each violation in one direction, in order, with `-` for none.
fn hints_one_way(schema_type: SchemaType, old: &str, new: &str, direction: Direction) -> String {
    let level = if direction == Direction::Backward { Level::Backward } else { Level::Forward };
    hints_at(schema_type, level, &[old], new)
}

/// Returns the hint for each violation of `level` against `versions` (oldest first).
fn hints_at(schema_type: SchemaType, level: Level, versions: &[&str], new: &str) -> String {
    let past = |(index, text): (usize, &&str)| Past {
        version: Version::new(index as i64 + 1).unwrap(),
        schema: formats::read(schema_type, text, &[], Reading::Stored, &CONFLUENT_8_3),
    };
    let history: Vec<Past> = versions.iter().enumerate().map(past).collect();
    let candidate = formats::read(schema_type, new, &[], Reading::New, &CONFLUENT_8_3);
    let evaluation = evaluate_candidate(&candidate, &history, level, &CONFLUENT_8_3, Policy::Strict);
    let Verdict::Incompatible(violations) = evaluation.verdict else { panic!("{evaluation:?}") };
    let names: Vec<String> = history.iter().map(|past| format!("version {}", past.version)).collect();
    let mut older = Vec::new();
    for ((Past { version, schema }, text), name) in history.iter().zip(versions).zip(&names) {
        older.push(Older { version: *version, schema: schema.as_ref().unwrap(), text, name });
    }
    let candidate = Candidate { schema_type, text: new, references: &[] };
    let terms = Terms { level, profile: &CONFLUENT_8_3, policy: Policy::Strict };
    let hints = suggest(&candidate, &older, &violations, 20, &terms, &mut Budget::default());
    hints
        .into_iter()
        .map(|fix| fix.map_or_else(|| "-".to_owned(), |fix| fix.hint.words()))
        .collect::<Vec<_>>()
        .join("; ")
}

#[rstest]
#[case::property_removed_from_closed(
    r#"{"properties":{"a":{"type":"string"},"b":{"type":"object"}},"required":["b"],"additionalProperties":false}"#,
    r#"{"properties":{"a":{"type":"string"}},"additionalProperties":false}"#,
    r#"if no reader validates old records against this schema, set compatibilityPolicy: LENIENT in a SubjectConfig; otherwise keep property "b""#
)]
#[case::removed_property_conflicts_with_additional(
    r#"{"properties":{"a":{"type":"integer"}},"additionalProperties":{"type":"string"}}"#,
    r#"{"properties":{},"additionalProperties":{"type":"string"}}"#,
    r#"keep property "a"; keep property "a""#
)]
#[case::added_property_conflicts_with_additional(
    r#"{"additionalProperties":{"type":"string"}}"#,
    r#"{"properties":{"a":{"type":"integer"}},"additionalProperties":{"type":"string"}}"#,
    r#"set type string on property "a"; remove property "a""#
)]
#[case::type_of_several(
    r#"{"properties":{"a":{"type":["string","null"]}}}"#,
    r#"{"properties":{"a":{"type":"string"}}}"#,
    r#"revert type of property "a" to version 1"#
)]
#[case::type_that_became_a_constant(
    r#"{"properties":{"a":{"type":"string"}}}"#,
    r#"{"properties":{"a":{"const":1}}}"#,
    r#"revert type of property "a" to version 1, and remove const"#
)]
#[case::plain_that_became_a_combination(
    r#"{"properties":{"a":{"type":"string"}}}"#,
    r#"{"properties":{"a":{"oneOf":[{"type":"integer"},{"type":"boolean"}]}}}"#,
    r#"revert type of property "a" to version 1, and remove oneOf"#
)]
#[case::branch_removed(
    r#"{"oneOf":[{"type":"string"},{"type":"integer"},{"type":"null"}]}"#,
    r#"{"oneOf":[{"type":"string"},{"type":"integer"}]}"#,
    "revert oneOf of the schema to version 1"
)]
#[case::branch_changed_and_its_definition_removed(
    r##"{"properties":{"a":{"anyOf":[{"$ref":"#/definitions/N"},{"type":"string"}]}},"definitions":{"N":{"type":"number"}}}"##,
    r#"{"properties":{"a":{"anyOf":[{"type":"boolean"},{"type":"string"}]}}}"#,
    r#"revert anyOf of property "a" to version 1"#
)]
#[case::branch_of_all_added(
    r#"{"properties":{"a":{"allOf":[{"type":"string"},{"minLength":1}]}}}"#,
    r#"{"properties":{"a":{"allOf":[{"type":"string"},{"minLength":1},{"maxLength":9}]}}}"#,
    r#"revert allOf of property "a" to version 1"#
)]
#[case::one_object_that_became_several(
    r#"{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"}},"required":["a","b"]}"#,
    r##"{"allOf":[{"$ref":"#/definitions/Base"},{"properties":{"b":{"type":"string"}},"required":["b"]}],"definitions":{"Base":{"type":"object","properties":{"a":{"type":"string"}},"required":["a"]}}}"##,
    "keep the properties of the schema in one object, without allOf"
)]
#[case::one_closed_object_that_became_several(
    CLOSED,
    CLOSED_IN_PARTS,
    "keep the properties of the schema in one object, without allOf, and use additionalProperties instead of unevaluatedProperties"
)]
#[case::required_in_a_branch(
    r#"{"type":"object","properties":{"a":{"type":"string"}},"required":["a"]}"#,
    r#"{"type":"object","properties":{"a":{"type":"string"}},"allOf":[{"required":["a"]}]}"#,
    "keep the properties of the schema in one object, without allOf"
)]
#[case::limit_in_a_branch(
    r#"{"type":"string","minLength":1}"#,
    r#"{"type":"string","allOf":[{"minLength":1}]}"#,
    "define the schema without allOf"
)]
#[case::one_object_that_became_a_choice(
    r#"{"type":"object","properties":{"a":{"type":"string"}}}"#,
    r##"{"oneOf":[{"$ref":"#/definitions/A"},{"$ref":"#/definitions/B"}],"definitions":{"A":{"type":"string"},"B":{"type":"number"}}}"##,
    "-"
)]
#[case::more_is_forbidden(
    r#"{"properties":{"a":{"not":{"type":"string"}}}}"#,
    r#"{"properties":{"a":{"not":{"type":["string","null"]}}}}"#,
    r#"revert not of property "a" to version 1"#
)]
#[case::dependency_added(
    r#"{"properties":{"a":{},"b":{}}}"#,
    r#"{"properties":{"a":{},"b":{}},"dependencies":{"a":["b"]}}"#,
    "remove dependencies from the schema"
)]
#[case::further_items_forbidden(
    r#"{"items":[{"type":"string"}]}"#,
    r#"{"items":[{"type":"string"}],"additionalItems":false}"#,
    "remove additionalItems from the schema"
)]
#[case::tuple_item_added(
    r#"{"properties":{"a":{"items":[{"type":"string"}]}}}"#,
    r#"{"properties":{"a":{"items":[{"type":"string"},{"type":"string"}]}}}"#,
    r#"revert items of property "a" to version 1"#
)]
#[case::values_changed(
    r#"{"properties":{"a":{"enum":["A","B"]}}}"#,
    r#"{"properties":{"a":{"enum":["C","D"]}}}"#,
    r#"keep "A", "B" in property "a""#
)]
#[case::two_changes_in_a_branch_that_is_a_definition(
    r##"{"oneOf":[{"$ref":"#/definitions/A"},{"type":"null"}],"definitions":{"A":{"properties":{"x":{"type":"string"},"y":{"type":"string"}}}}}"##,
    r##"{"oneOf":[{"$ref":"#/definitions/A"},{"type":"null"}],"definitions":{"A":{"properties":{"x":{"type":"number"},"y":{"type":"number"}}}}}"##,
    r#"keep type string for property "x" and keep type string for property "y""#
)]
#[case::same_change_in_two_branches(
    r##"{"oneOf":[{"$ref":"#/definitions/A"},{"$ref":"#/definitions/B"}],"definitions":{"A":{"properties":{"t":{"const":"a"}}},"B":{"properties":{"t":{"const":"b"}}}}}"##,
    r##"{"oneOf":[{"$ref":"#/definitions/A"},{"$ref":"#/definitions/B"}],"definitions":{"A":{"properties":{"t":{"const":"a"},"x":{"type":"null"}}},"B":{"properties":{"t":{"const":"b"},"x":{"type":"null"}}}}}"##,
    r#"set compatibilityPolicy: LENIENT in a SubjectConfig, so that Confluent accepts new optional properties"#
)]
#[case::the_same_limit_by_the_other_keyword(
    r#"{"properties":{"a":{"type":"integer","exclusiveMinimum":0,"maximum":10}}}"#,
    r#"{"properties":{"a":{"type":"integer","minimum":1,"exclusiveMaximum":11}}}"#,
    r#"revert exclusiveMinimum of property "a" to version 1, and remove minimum; revert maximum of property "a" to version 1, and remove exclusiveMaximum"#
)]
#[case::limits_that_became_a_list(
    r#"{"type":"integer","minimum":1,"maximum":3}"#,
    r#"{"enum":[1,2,3]}"#,
    "revert type, minimum and maximum of the schema to version 1, and remove enum"
)]
#[case::the_same_limit_by_both_keywords(
    r#"{"type":"integer","minimum":1}"#,
    r#"{"type":"integer","minimum":1,"exclusiveMinimum":0}"#,
    "remove exclusiveMinimum from the schema"
)]
#[case::the_same_limit_of_a_branch(
    r#"{"oneOf":[{"type":"integer","exclusiveMinimum":0},{"type":"integer","maximum":0}]}"#,
    r#"{"oneOf":[{"type":"integer","minimum":1},{"type":"integer","maximum":0}]}"#,
    "revert exclusiveMinimum of the schema of branch 1 to version 1, and remove minimum"
)]
#[case::tuple_in_property_named_items(
    r#"{"$schema":"https://json-schema.org/draft/2020-12/schema","properties":{"items":{"type":"array","prefixItems":[{"type":"number"}]}}}"#,
    r#"{"$schema":"https://json-schema.org/draft/2020-12/schema","properties":{"items":{"type":"array","prefixItems":[{"type":"number","minimum":1}]}}}"#,
    r#"remove minimum from item 1 of property "items""#
)]
fn json_schema_backward_violation_gets_the_expected_hint(#[case] old: &str, #[case] new: &str, #[case] hint: &str) {
    assert_eq!(hints_one_way(Json, old, new, Direction::Backward), hint);
}

/// A closed object. `CLOSED_IN_PARTS` is its equivalent using `allOf`.
const CLOSED: &str = r#"{"$schema":"https://json-schema.org/draft/2020-12/schema","type":"object","properties":{"a":{"type":"string"},"b":{"type":"integer"}},"additionalProperties":false}"#;
const CLOSED_IN_PARTS: &str = r##"{"$schema":"https://json-schema.org/draft/2020-12/schema","type":"object","allOf":[{"$ref":"#/$defs/A"},{"properties":{"b":{"type":"integer"}}}],"unevaluatedProperties":false,"$defs":{"A":{"type":"object","properties":{"a":{"type":"string"}}}}}"##;

/// Builds a schema with two fixed definitions, in which property `next` refers to the given one.
fn next_is(definition: &str) -> String {
    let next = format!(r##"{{"anyOf":[{{"type":"null"}},{{"$ref":"#/definitions/{definition}"}}]}}"##);
    let a = r##"{"type":"object","properties":{"x":{"type":"string"},"n":{"$ref":"#/definitions/B"}},"additionalProperties":false}"##;
    let b = r#"{"type":"object","properties":{"y":{"type":"string"}}}"#;
    format!(r#"{{"type":"object","properties":{{"next":{next}}},"definitions":{{"A":{a},"B":{b}}}}}"#)
}

#[rstest]
#[case::one_closed_object_that_became_several(
    CLOSED,
    CLOSED_IN_PARTS,
    "keep the properties of the schema in one object, without allOf, and use additionalProperties instead of unevaluatedProperties"
)]
#[case::property_removed(r#"{"properties":{"a":{"type":"string"}}}"#, r#"{"properties":{}}"#, r#"keep property "a""#)]
#[case::the_same_limit_by_the_other_keyword(
    r#"{"type":"integer","exclusiveMinimum":0}"#,
    r#"{"type":"integer","minimum":1}"#,
    "revert exclusiveMinimum of the schema to version 1, and remove minimum"
)]
#[case::property_new_to_closed(
    r#"{"properties":{"a":{}},"additionalProperties":false}"#,
    r#"{"properties":{"a":{},"b":{"type":"string"}},"required":["b"],"additionalProperties":false}"#,
    r#"remove property "b""#
)]
#[case::object_became_one_of(
    r#"{"properties":{"a":{"properties":{"t":{"const":"x"},"n":{"type":"null"}},"required":["t","n"]}}}"#,
    r#"{"properties":{"a":{"oneOf":[{"properties":{"t":{"const":"x"},"n":{"type":"null"}},"required":["t","n"]},{"properties":{"t":{"const":"y"}},"required":["t"]}]}}}"#,
    r#"revert property "a" to version 1"#
)]
#[case::additional_properties_removed(
    r#"{"type":"object","additionalProperties":{"type":"string"}}"#,
    r#"{"type":"object"}"#,
    "revert additionalProperties of the schema to version 1"
)]
#[case::branch_refers_to_another_definition(
    &next_is("A"),
    &next_is("B"),
    r#"revert anyOf of property "next" to version 1"#
)]
fn json_schema_forward_violation_gets_the_expected_hint(#[case] old: &str, #[case] new: &str, #[case] hint: &str) {
    assert_eq!(hints_one_way(Json, old, new, Direction::Forward), hint);
}

#[rstest]
#[case::record_that_became_another_type(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":{"type":"record","name":"A","fields":[]}}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":"string"}]}"#,
    Direction::Backward,
    r#"revert field "a" to version 1"#
)]
#[case::field_renamed_and_changed(
    r#"{"type":"record","name":"R","fields":[{"name":"status","type":{"type":"enum","name":"E","symbols":["A"]}}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"state","type":{"type":"enum","name":"E","symbols":["A","B"]}}]}"#,
    Direction::Forward,
    r#"replace field "state" with field "status" from version 1"#
)]
#[case::two_branches_that_changed(
    r#"[{"type":"record","name":"A","fields":[{"name":"i","type":"int"}]},{"type":"record","name":"B","fields":[{"name":"i","type":"int"}]}]"#,
    r#"[{"type":"record","name":"A","fields":[{"name":"i","type":"string"}]},{"type":"record","name":"B2","fields":[{"name":"i","type":"int"}]}]"#,
    Direction::Backward,
    r#"keep type int for field "A.i"; add alias "B" to record "B2", unless it is a different record"#
)]
#[case::field_renamed_by_an_alias(
    r#"{"type":"record","name":"R","fields":[{"name":"status","type":{"type":"enum","name":"E","symbols":["A"]}}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"state","type":"string","aliases":["status"]}]}"#,
    Direction::Backward,
    r#"revert field "status" to version 1"#
)]
#[case::record_that_left_a_union(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":["null",{"type":"record","name":"A","fields":[]}]}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":["null","string"]}]}"#,
    Direction::Backward,
    r#"keep record "A" in field "a""#
)]
#[case::same_short_name_removed_from_union(
    r#"{"type":"record","name":"R","fields":[{"name":"ev","type":[
        {"type":"record","name":"order.Created","fields":[{"name":"id","type":"int"}]},
        {"type":"record","name":"account.Created","fields":[{"name":"user","type":"int"}]}]}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"ev","type":[
        {"type":"record","name":"order.Created","fields":[{"name":"id","type":"int"}]}]}]}"#,
    Direction::Backward,
    r#"keep record "account.Created" in field "ev""#
)]
#[case::same_short_name_added_to_union(
    r#"{"type":"record","name":"R","fields":[{"name":"ev","type":[
        {"type":"record","name":"order.Created","fields":[{"name":"id","type":"int"}]}]}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"ev","type":[
        {"type":"record","name":"order.Created","fields":[{"name":"id","type":"int"}]},
        {"type":"record","name":"account.Created","fields":[{"name":"user","type":"int"}]}]}]}"#,
    Direction::Forward,
    r#"remove record "account.Created" from field "ev""#
)]
#[case::record_field_removed(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":{"type":"record","name":"A","fields":[]}}]}"#,
    r#"{"type":"record","name":"R","fields":[]}"#,
    Direction::Forward,
    r#"keep field "a""#
)]
#[case::date_to_string(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":{"type":"int","logicalType":"date"}}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":"string"}]}"#,
    Direction::Backward,
    r#"keep type int date for field "a""#
)]
#[case::date_to_string_in_a_union(
    r#"{"type":"record","name":"R","fields":[{"name":"u","type":["null",{"type":"int","logicalType":"date"}]}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"u","type":["null","string"]}]}"#,
    Direction::Backward,
    r#"keep int date in field "u""#
)]
#[case::decimal_that_left_a_union(
    r#"{"type":"record","name":"R","fields":[{"name":"u","type":["null",{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}]}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"u","type":["null","int"]}]}"#,
    Direction::Backward,
    r#"keep bytes decimal(10, 2) in field "u""#
)]
#[case::date_added_to_union(
    r#"{"type":"record","name":"R","fields":[{"name":"u","type":["null","string"]}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"u","type":["null","string",{"type":"int","logicalType":"date"}]}]}"#,
    Direction::Forward,
    r#"remove int date from field "u""#
)]
#[case::map_of_dates_to_string(
    r#"{"type":"record","name":"R","fields":[{"name":"u","type":{"type":"map","values":["null",{"type":"int","logicalType":"date"}]}}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"u","type":"string"}]}"#,
    Direction::Backward,
    r#"keep type map of (null or int date) for field "u""#
)]
#[case::array_added_to_union(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":["null","string"]}]}"#,
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":["null","string",{"type":"array","items":"string"}]}]}"#,
    Direction::Forward,
    r#"remove array of string from field "a""#
)]
#[case::root_type_changed(r#"{"type":"record","name":"R","fields":[]}"#, r#""string""#, Direction::Backward, "-")]
fn avro_violation_gets_the_expected_hint(
    #[case] old: &str,
    #[case] new: &str,
    #[case] to: Direction,
    #[case] hint: &str,
) {
    assert_eq!(hints_one_way(Avro, old, new, to), hint);
}

#[rstest]
#[case::message_added("message A {}", "message A {} message B {}", Direction::Forward, r#"remove message "B""#)]
#[case::a_message_that_moved(
    "syntax = \"proto3\"; message A { B b = 1; message B { sfixed64 x = 1; } }",
    "syntax = \"proto3\"; message A { B b = 1; } message B { sfixed64 x = 1; }",
    Direction::Backward,
    r#"move message "B" into "A"; move message "B" into "A""#
)]
#[case::an_event_added(
    "syntax = \"proto3\"; message E { oneof e { A a = 1; } } message A { string id = 1; }",
    "syntax = \"proto3\"; message E { oneof e { A a = 1; B b = 2; } } message A { string id = 1; } message B { string id = 1; }",
    Direction::Forward,
    "-; -"
)]
#[case::a_member_of_a_oneof_with_another_number(
    "syntax = \"proto3\"; message M { oneof o { int32 a = 1; string c = 3; } }",
    "syntax = \"proto3\"; message M { oneof o { int32 a = 1; string c = 4; } }",
    Direction::Backward,
    r#"keep number 3 for field "c""#
)]
#[case::a_member_that_left_its_oneof_with_another_number(
    "syntax = \"proto3\"; message M { oneof o { int32 a = 1; string c = 3; } }",
    "syntax = \"proto3\"; message M { oneof o { int32 a = 1; } string c = 4; }",
    Direction::Backward,
    r#"revert message "M" to version 1"#
)]
#[case::fields_that_left_a_oneof(
    "syntax = \"proto3\"; message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "syntax = \"proto3\"; message A { int32 a = 1; int32 b = 2; }",
    Direction::Forward,
    r#"revert message "A" to version 1"#
)]
#[case::a_message_and_its_uses_renamed(
    "syntax = \"proto3\"; message O { N a = 1; map<string, N> b = 2; } message N { int32 x = 1; }",
    "syntax = \"proto3\"; message O { M a = 1; map<string, M> b = 2; } message M { int32 x = 1; }",
    Direction::Backward,
    r#"rename message "M" to "N"; rename message "M" to "N"; rename message "M" to "N""#
)]
#[case::a_message_renamed_and_changed(
    "syntax = \"proto3\"; message O { N a = 1; } message N { int32 x = 1; }",
    "syntax = \"proto3\"; message O { M a = 1; } message M { int32 x = 1; int32 y = 2; }",
    Direction::Backward,
    r#"keep message "N"; rename message "M" to "N""#
)]
#[case::a_field_put_before_another(
    "message O { optional int32 a = 1; optional int32 b = 2; }",
    "message O { optional int32 a = 1; optional string x = 2; optional int32 b = 3; }",
    Direction::Backward,
    r#"keep number 2 for field "b", and give field "x" an unused number"#
)]
#[case::a_field_put_before_many(
    "message O { optional int32 a = 1; optional string b = 2; optional int32 c = 3; }",
    "message O { optional int32 x = 1; optional int32 a = 2; optional string b = 3; optional int32 c = 4; }",
    Direction::Backward,
    r#"keep the field numbers from version 1, and give field "x" an unused number; keep the field numbers from version 1, and give field "x" an unused number"#
)]
#[case::a_field_in_the_place_of_another(
    "message O { optional int32 a = 1; }",
    "message O { optional string x = 1; }",
    Direction::Forward,
    r#"give field "x" an unused number"#
)]
#[case::a_nested_message_renamed(
    "syntax = \"proto3\"; message O { message N { int32 x = 1; } N a = 1; int32 b = 2; }",
    "syntax = \"proto3\"; message O { message M { int32 x = 1; } M a = 1; int64 b = 2; }",
    Direction::Backward,
    r#"rename message "O.M" to "N"; rename message "O.M" to "N""#
)]
#[case::a_nested_message_renamed_as_another_one(
    "syntax = \"proto3\"; message P { Part c = 1; message Part { int32 x = 1; } } message Meta { string s = 1; }",
    "syntax = \"proto3\"; message P { Meta c = 1; message Meta { int32 x = 1; } } message Meta { string s = 1; }",
    Direction::Forward,
    r#"rename message "P.Meta" to "Part"; rename message "P.Meta" to "Part""#
)]
#[case::a_new_message_that_hides_another_one(
    "syntax = \"proto3\"; message P { A a = 1; } message A { int32 x = 1; }",
    "syntax = \"proto3\"; message P { A a = 1; message A { int64 y = 1; } } message A { int32 x = 1; }",
    Direction::Forward,
    r#"revert message "P" to version 1; remove message "P.A""#
)]
#[case::two_names_with_their_numbers_exchanged(
    "syntax = \"proto3\"; message M { string name = 1; int32 age = 2; }",
    "syntax = \"proto3\"; message M { int32 age = 1; string name = 2; }",
    Direction::Forward,
    "keep the field numbers from version 1; keep the field numbers from version 1"
)]
#[case::a_field_of_another_type_moved_into_a_oneof(
    "syntax = \"proto3\"; message M { fixed64 a = 1; oneof o { string b = 2; } }",
    "syntax = \"proto3\"; message M { oneof o { string b = 2; string a = 1; } }",
    Direction::Backward,
    r#"revert field "a" of message "M" to version 1"#
)]
#[case::fields_of_other_types_moved_into_a_oneof(
    "syntax = \"proto3\"; message M { fixed64 a = 1; int32 c = 3; oneof o { string b = 2; } }",
    "syntax = \"proto3\"; message M { oneof o { string b = 2; string a = 1; int32 c = 3; } }",
    Direction::Backward,
    r#"revert fields "a", "c" of message "M" to version 1"#
)]
#[case::fields_of_other_names_moved_into_a_oneof(
    "syntax = \"proto3\"; message M { int32 a = 1; int32 b = 2; }",
    "syntax = \"proto3\"; message M { oneof o { int32 a = 1; int32 c = 2; } }",
    Direction::Backward,
    r#"give field "c" an unused number"#
)]
#[case::a_required_field_moved_into_a_oneof(
    "message M { required int32 q = 1; }",
    "message M { oneof o { int32 q = 1; } }",
    Direction::Forward,
    r#"revert field "q" of message "M" to version 1"#
)]
#[case::a_field_that_left_its_oneof_with_another_type(
    "syntax = \"proto3\"; message M { oneof o { int32 a = 1; int32 b = 2; } }",
    "syntax = \"proto3\"; message M { oneof o { int32 a = 1; } string b = 2; }",
    Direction::Backward,
    r#"revert field "b" of message "M" to version 1"#
)]
#[case::field_switches_to_an_existing_message(
    "syntax = \"proto3\"; message O { N a = 1; } message N { int32 x = 1; } message M { int32 x = 1; }",
    "syntax = \"proto3\"; message O { M a = 1; } message N { int32 x = 1; } message M { int32 x = 1; }",
    Direction::Backward,
    r#"keep type N for field "O.a", and add a new field for the new type"#
)]
fn protobuf_violation_gets_the_expected_hint(
    #[case] old: &str,
    #[case] new: &str,
    #[case] to: Direction,
    #[case] hint: &str,
) {
    assert_eq!(hints_one_way(Protobuf, old, new, to), hint);
}

fn order(fields: &str) -> String {
    format!(r#"{{"type":"record","name":"Order","fields":[{fields}]}}"#)
}

/// A hint must be valid for every version and direction that the level checks.
#[rstest]
#[case::rename(Level::Backward, &[r#"{"name":"order_id","type":"int"}"#], r#"{"name":"orderId","type":"int"}"#,
    r#"add alias "order_id" to field "orderId""#)]
#[case::two_renames_of_one_type(Level::Backward, &[r#"{"name":"tel","type":"string"},{"name":"nm","type":"string"}"#],
    r#"{"name":"phone","type":"string"},{"name":"name","type":"string"}"#,
    r#"add a default to field "phone", unless it was renamed from tel or nm; add a default to field "name", unless it was renamed from tel or nm"#)]
#[case::rename_that_old_readers_have_to_read(Level::Full, &[r#"{"name":"order_id","type":"int"}"#], r#"{"name":"orderId","type":"int"}"#,
    r#"keep the name "order_id"; keep the name "order_id""#)]
#[case::rename_of_later_field(
    Level::BackwardTransitive, &["", r#"{"name":"order_id","type":"int","default":0}"#], r#"{"name":"orderId","type":"int"}"#,
    r#"add alias "order_id" to field "orderId"; add a default to field "orderId""#)]
#[case::two_fields_that_became_one(Level::Backward, &[r#"{"name":"a","type":"int"},{"name":"b","type":"int"}"#],
    r#"{"name":"c","type":"int","default":0,"aliases":["a","b"]}"#, r#"remove alias "b" from field "c""#)]
#[case::alias_names_a_sibling_field(Level::Backward, &[r#"{"name":"a","type":"int"},{"name":"b","type":"int"}"#],
    r#"{"name":"b","type":"int"},{"name":"c","type":"int","aliases":["b","a","x"]}"#, r#"remove alias "b" from field "c""#)]
#[case::alias_and_name_both_match(Level::Backward, &[r#"{"name":"a","type":"int"},{"name":"c","type":"int"}"#],
    r#"{"name":"c","type":"int","aliases":["a"]}"#, r#"remove alias "a" from field "c""#)]
#[case::aliases_of_which_none_is_needed(Level::Backward, &[r#"{"name":"a","type":"int"},{"name":"b","type":"int"}"#],
    r#"{"name":"a","type":"int"},{"name":"b","type":"int"},{"name":"c","type":"int","default":0,"aliases":["a","b"]}"#,
    r#"remove aliases "a", "b" from field "c""#)]
#[case::fix_must_suit_all_versions(
    Level::BackwardTransitive, &[r#"{"name":"a","type":"int"}"#, r#"{"name":"a","type":"long"}"#], r#"{"name":"a","type":"string"}"#,
    r#"keep type long for field "a"; keep type long for field "a""#)]
#[case::nothing_suits_all_versions(
    Level::BackwardTransitive, &[r#"{"name":"a","type":"int"}"#, r#"{"name":"a","type":"string"}"#], r#"{"name":"a","type":"boolean"}"#,
    "-; -")]
#[case::each_version_lacks_another_branch(
    Level::BackwardTransitive, &[r#"{"name":"a","type":["int","string"]}"#, r#"{"name":"a","type":["int","boolean"]}"#], r#"{"name":"a","type":["int"]}"#,
    r#"keep boolean in field "a"; keep string in field "a""#)]
fn hint_satisfies_every_version_and_direction_of_the_level(
    #[case] level: Level,
    #[case] versions: &[&str],
    #[case] new: &str,
    #[case] hints: &str,
) {
    let versions: Vec<String> = versions.iter().map(|fields| order(fields)).collect();
    let versions: Vec<&str> = versions.iter().map(String::as_str).collect();
    assert_eq!(hints_at(Avro, level, &versions, &order(new)), hints);
}

#[rstest]
#[case(Level::Backward, r#"add alias "Order" to record "Purchase", unless it is a different record"#)]
#[case(Level::Forward, r#"keep the name "Order", unless it is a different record"#)]
#[case(
    Level::Full,
    r#"keep the name "Order", unless it is a different record; keep the name "Order", unless it is a different record"#
)]
fn renamed_record_gets_an_alias_or_its_old_name_depending_on_the_level(#[case] level: Level, #[case] hints: &str) {
    let old = order("");
    assert_eq!(hints_at(Avro, level, &[&old], &old.replace("Order", "Purchase")), hints);
}

/// Restoring the name also updates all references to the record.
#[rstest]
#[case::once("")]
#[case::by_its_short_name(r#",{"name":"y","type":"Line"}"#)]
#[case::by_its_full_name(
    r#",{"name":"y","type":["null","shop.Line"]},{"name":"z","type":{"type":"array","items":"Line"}}"#
)]
fn restoring_a_record_name_also_updates_its_uses(#[case] uses: &str) {
    let line = r#"{"name":"x","type":{"type":"record","name":"Line","fields":[]}}"#;
    let old = format!(r#"{{"type":"record","name":"shop.Order","fields":[{line}{uses}]}}"#);
    let hints = hints_at(Avro, Level::Full, &[&old], &old.replace("Line", "Item"));
    assert!(
        hints.split("; ").all(|hint| hint == "keep the name \"shop.Line\", unless it is a different record"),
        "{hints}"
    );
}

/// Unrelated records get a revert rather than an alias.
#[test]
fn unrelated_replacement_record_gets_a_revert_instead_of_an_alias() {
    let place =
        |name: &str, fields: &str| order(&format!(r#"{{"name":"e","type":{}}}"#, order(fields).replace("Order", name)));
    let old = place("Address", r#"{"name":"street","type":"string"}"#);
    let new = place("GeoPoint", r#"{"name":"lat","type":"double"},{"name":"lon","type":"double"}"#);
    let hints = hints_at(Avro, Level::Backward, &[&old], &new);
    assert_eq!(hints, ["revert field \"e\" to version 1"; 3].join("; "));
}

/// Each removed or renamed branch gets its own hint.
#[rstest]
#[case::unchanged_branch("Card", r#"keep record "Cash" in the schema; keep record "Cheque" in the schema"#)]
#[case::renamed(
    "Payment",
    r#"add alias "Card" to record "Payment", unless it is a different record; add alias "Cash" to record "Payment", unless it is a different record; add alias "Cheque" to record "Payment", unless it is a different record"#
)]
fn each_removed_union_branch_gets_its_own_hint(#[case] left: &str, #[case] hints: &str) {
    let named = |name: &str| order("").replace("Order", name);
    let old = format!("[{}]", ["Card", "Cash", "Cheque"].map(named).join(","));
    assert_eq!(hints_at(Avro, Level::Backward, &[&old], &named(left)), hints);
}

/// Field findings include the record name, which the fix changes.
#[test]
fn renamed_record_with_a_changed_field_gets_a_hint_for_each_change() {
    let (old, new) = (order(r#"{"name":"a","type":"int"}"#), order(r#"{"name":"a","type":"string"}"#));
    let outer = |inner: &str| format!(r#"{{"type":"record","name":"R","fields":[{{"name":"r","type":{inner}}}]}}"#);
    let hints = hints_at(Avro, Level::Full, &[&outer(&old)], &outer(&new.replace("Order", "Purchase")));
    assert_eq!(
        hints,
        r#"keep the name "Order", unless it is a different record; keep type int for field "Purchase.a"; keep the name "Order", unless it is a different record; keep type int for field "Purchase.a""#
    );
}

#[test]
fn one_hint_fixes_all_causes_in_a_branch() {
    let union = |fields: &str| format!(r#"["null",{}]"#, order(fields));
    let new = r#"{"name":"a","type":"int"},{"name":"b","type":"int"},{"name":"c","type":"int"}"#;
    let hint =
        r#"add a default to field "Order.a" and add a default to field "Order.b" and add a default to field "Order.c""#;
    assert_eq!(hints_at(Avro, Level::Backward, &[&union("")], &union(new)), hint);
}

/// Thousands of violations with one cause get a hint. With thousands of causes, the search is skipped.
#[test]
fn hints_are_skipped_with_too_many_causes() {
    let uses = |kind: &str, first: &str| {
        let field = |at: usize| format!(r#","type":{}}}"#, if at == 0 { first } else { kind });
        order(&(0..6_000).map(|at| format!(r#"{{"name":"f{at}"{}"#, field(at))).collect::<Vec<_>>().join(","))
    };
    let shared = |symbols: &str| uses(r#""E""#, &format!(r#"{{"type":"enum","name":"E","symbols":[{symbols}]}}"#));
    let one_cause = hints_at(Avro, Level::Backward, &[&shared(r#""A","B""#)], &shared(r#""A""#));
    assert!(one_cause.starts_with("keep \"B\" in enum \"E\"; "), "{one_cause}");
    let (int, string) = (uses(r#""int""#, r#""int""#), uses(r#""string""#, r#""string""#));
    let own_causes = hints_at(Avro, Level::Backward, &[&int], &string);
    assert!(own_causes.split("; ").all(|hint| hint == "-"), "{own_causes}");
}
