//! The upgrade order follows the effect on data, not only the verdict. One row per change.

use rstest::rstest;

use super::notation::Case;
use super::of_change;
use crate::api::{Level, SchemaType};
use crate::compat::model::direction::UpgradeOrder::{self, AnyOrder, ConsumersFirst, Coordinated, ProducersFirst};

/// Asserts that the change has this upgrade order under every level.
fn is_upgraded(mut case: Case, order: UpgradeOrder) {
    for level in Level::ALL {
        case.level = level;
        assert_eq!(of_change(&case.change()).order, Some(order), "{level}");
    }
}

#[rstest]
#[case::unchanged("int32 a = 1;", "int32 a = 1;", AnyOrder)]
#[case::a_field("int32 a = 1;", "int32 a = 1; int32 b = 2;", AnyOrder)]
#[case::field_renamed("int32 a = 1;", "int32 b = 1;", AnyOrder)]
#[case::made_repeated("int32 a = 1;", "repeated int32 a = 1;", ConsumersFirst)]
#[case::made_singular("repeated int32 a = 1;", "int32 a = 1;", ProducersFirst)]
#[case::wider("int32 a = 1;", "int64 a = 1;", ConsumersFirst)]
#[case::narrower("int64 a = 1;", "int32 a = 1;", ProducersFirst)]
#[case::field_renumbered("int32 a = 1;", "int32 a = 2;", Coordinated)]
#[case::a_new_field_of_a_known_name("int32 a = 1;", "string a = 2; reserved 1;", AnyOrder)]
#[case::oneof_rename_hides_a_type_change(
    "oneof k { int32 a = 1; string b = 2; }",
    "oneof l { int32 a = 1; int32 b = 2; }",
    Coordinated
)]
#[case::oneofs_merged(
    "oneof a { int32 x = 1; } oneof b { int32 y = 2; }",
    "oneof c { int32 x = 1; int32 y = 2; }",
    ProducersFirst
)]
#[case::a_oneof_joined_by_another(
    "oneof o { int32 a = 1; } oneof p { string c = 3; }",
    "oneof o { int32 a = 1; string c = 3; }",
    ProducersFirst
)]
#[case::a_oneof_split(
    "oneof o { int32 a = 1; string c = 3; }",
    "oneof o { int32 a = 1; } oneof p { string c = 3; }",
    ConsumersFirst
)]
#[case::a_member_exchanged_between_oneofs(
    "oneof o { int32 a = 1; string c = 3; } oneof p { int32 d = 4; }",
    "oneof o { int32 a = 1; } oneof p { string c = 3; int32 d = 4; }",
    Coordinated
)]
#[case::a_wrapped_number_that_is_wider(
    "google.protobuf.Int32Value a = 1;",
    "google.protobuf.Int64Value a = 1;",
    ConsumersFirst
)]
#[case::label_change_rejected_but_readable("optional int32 a = 1;", "repeated int32 a = 1;", ConsumersFirst)]
#[case::field_leaves_a_oneof(
    "oneof k { int32 a = 1; int32 b = 2; }",
    "oneof k { int32 a = 1; } int32 b = 2;",
    ConsumersFirst
)]
#[case::unreadable("int32 a = 1;", "string a = 1;", Coordinated)]
#[case::a_message_renamed("N a = 1; message N { int32 b = 1; }", "O a = 1; message O { int32 b = 1; }", AnyOrder)]
#[case::a_message_moved("N a = 1; message N { int32 b = 1; }", "N a = 1; } message N { int32 b = 1;", AnyOrder)]
#[case::a_message_moved_and_changed(
    "N a = 1; message N { int32 b = 1; }",
    "N a = 1; } message N { string b = 1;",
    Coordinated
)]
fn proto3_change_gets_the_expected_upgrade_order(#[case] old: &str, #[case] new: &str, #[case] order: UpgradeOrder) {
    let text = |body: &str| format!("syntax = \"proto3\"; message M {{ {body} }}");
    is_upgraded(Case::of(SchemaType::Protobuf, &text(old), &text(new)), order);
}

#[rstest]
#[case::package_added("", "package shop;")]
#[case::the_outermost_message("message M { int32 a = 1; }", "message Other { int32 a = 1; }")]
fn renamed_package_or_message_allows_any_upgrade_order(#[case] old: &str, #[case] new: &str) {
    let text = |rest: &str| format!("syntax = \"proto3\"; {rest}");
    is_upgraded(Case::of(SchemaType::Protobuf, &text(old), &text(new)), AnyOrder);
}

#[rstest]
#[case::required("", "required int32 a = 1;", ProducersFirst)]
#[case::no_longer_required("required string a = 1;", "optional string a = 1;", ConsumersFirst)]
#[case::constant_removed("enum E { A = 0; B = 1; }", "enum E { A = 0; reserved 1; }", ProducersFirst)]
#[case::constant_new("enum E { A = 0; }", "enum E { A = 0; B = 1; }", ConsumersFirst)]
fn proto2_change_gets_the_expected_upgrade_order(#[case] old: &str, #[case] new: &str, #[case] order: UpgradeOrder) {
    let text = |body: &str| format!("syntax = \"proto2\"; message M {{ {body} }}");
    is_upgraded(Case::of(SchemaType::Protobuf, &text(old), &text(new)), order);
}

#[rstest]
#[case::a_default_dropped(r#"{"name":"a","type":"int","default":0}"#, r#"{"name":"a","type":"int"}"#, AnyOrder)]
#[case::a_field_without_a_default("", r#"{"name":"a","type":"int"}"#, ProducersFirst)]
#[case::field_with_an_invalid_default_added(
    "",
    r#"{"name":"a","type":{"type":"enum","name":"E","symbols":["A"]},"default":"a"}"#,
    ProducersFirst
)]
#[case::field_with_an_invalid_default_removed(
    r#"{"name":"a","type":{"type":"enum","name":"E","symbols":["A"]},"default":"a"}"#,
    "",
    ConsumersFirst
)]
#[case::string_removed_beside_bytes(
    r#"{"name":"a","type":["null","string","bytes"]}"#,
    r#"{"name":"a","type":["null","bytes"]}"#,
    AnyOrder
)]
#[case::a_symbol_that_a_default_hides(
    r#"{"name":"a","type":{"type":"enum","name":"E","symbols":["A"],"default":"A"}}"#,
    r#"{"name":"a","type":{"type":"enum","name":"E","symbols":["A","B"],"default":"A"}}"#,
    ConsumersFirst
)]
#[case::logical_type_changed(
    r#"{"name":"a","type":{"type":"long","logicalType":"timestamp-millis"}}"#,
    r#"{"name":"a","type":{"type":"long","logicalType":"timestamp-micros"}}"#,
    Coordinated
)]
#[case::string_to_decimal(
    r#"{"name":"a","type":"string"}"#,
    r#"{"name":"a","type":{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}}"#,
    Coordinated
)]
#[case::longer_numbers(
    r#"{"name":"a","type":{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}}"#,
    r#"{"name":"a","type":{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}}"#,
    ConsumersFirst
)]
#[case::branch_with_the_same_short_name_added(
    r#"{"name":"a","type":["null",{"type":"record","name":"n.A","fields":[]}]}"#,
    r#"{"name":"a","type":["null",{"type":"record","name":"n.A","fields":[]},{"type":"record","name":"m.A","fields":[]}]}"#,
    ConsumersFirst
)]
#[case::branch_with_the_same_short_name_removed(
    r#"{"name":"a","type":["null",{"type":"record","name":"n.A","fields":[]},{"type":"record","name":"m.A","fields":[]}]}"#,
    r#"{"name":"a","type":["null",{"type":"record","name":"n.A","fields":[]}]}"#,
    ProducersFirst
)]
#[case::logical_type_added(
    r#"{"name":"a","type":"long"}"#,
    r#"{"name":"a","type":{"type":"long","logicalType":"timestamp-micros"}}"#,
    AnyOrder
)]
fn avro_change_gets_the_expected_upgrade_order(#[case] old: &str, #[case] new: &str, #[case] order: UpgradeOrder) {
    let text = |fields: &str| format!(r#"{{"type":"record","name":"R","fields":[{fields}]}}"#);
    is_upgraded(Case::of(SchemaType::Avro, &text(old), &text(new)), order);
}

#[rstest]
#[case::a_format(r#"{"type":"string"}"#, r#"{"type":"string","format":"email"}"#, ProducersFirst)]
#[case::format_removed(r#"{"type":"string","format":"email"}"#, r#"{"type":"string"}"#, ConsumersFirst)]
#[case::a_title(r#"{"type":"string"}"#, r#"{"type":"string","title":"t"}"#, AnyOrder)]
#[case::required_with_a_default(
    r#"{"properties":{"a":{"type":"integer","default":0}}}"#,
    r#"{"properties":{"a":{"type":"integer","default":0}},"required":["a"]}"#,
    ProducersFirst
)]
#[case::more_of_a_map(
    r#"{"patternProperties":{"^x":{"type":"string"}},"additionalProperties":false}"#,
    r#"{"patternProperties":{"^x":{"type":["string","null"]}},"additionalProperties":false}"#,
    ConsumersFirst
)]
#[case::longer_names(r#"{"propertyNames":{"maxLength":10}}"#, r#"{"propertyNames":{"maxLength":20}}"#, ConsumersFirst)]
#[case::a_property_beside_patterns(
    r#"{"type":"object","patternProperties":{"^x":{}}}"#,
    r#"{"type":"object","patternProperties":{"^x":{}},"properties":{"a":{"type":"string"}}}"#,
    ProducersFirst
)]
#[case::one_of_becomes_any_of(
    r#"{"oneOf":[{"type":"string"},{"type":"object"}]}"#,
    r#"{"anyOf":[{"type":"string"},{"type":"object"}]}"#,
    AnyOrder
)]
#[case::integer_as_multiple_of_one(r#"{"type":"integer"}"#, r#"{"type":"number","multipleOf":1}"#, AnyOrder)]
#[case::equivalent_integer_limits(
    r#"{"type":"integer","exclusiveMinimum":0,"maximum":9.5}"#,
    r#"{"type":"integer","minimum":1,"exclusiveMaximum":10}"#,
    AnyOrder
)]
#[case::integer_minimum_lowered(
    r#"{"type":"integer","minimum":1}"#,
    r#"{"type":"integer","exclusiveMinimum":-1}"#,
    ConsumersFirst
)]
#[case::a_limit_of_fractions(
    r#"{"type":"number","exclusiveMinimum":0}"#,
    r#"{"type":"number","minimum":1}"#,
    ProducersFirst
)]
#[case::range_becomes_an_equal_enum(r#"{"type":"integer","minimum":1,"maximum":3}"#, r#"{"enum":[1,2,3]}"#, AnyOrder)]
#[case::range_becomes_a_smaller_enum(
    r#"{"type":"integer","minimum":1,"exclusiveMaximum":5}"#,
    r#"{"enum":[1,2,3]}"#,
    ProducersFirst
)]
#[case::range_becomes_a_larger_enum(
    r#"{"type":"integer","minimum":1,"maximum":3}"#,
    r#"{"enum":[1,2,3,4]}"#,
    ConsumersFirst
)]
#[case::boolean_becomes_an_enum(r#"{"type":"boolean"}"#, r#"{"enum":[true,false]}"#, AnyOrder)]
#[case::pattern_becomes_an_enum(
    r#"{"type":"string","maxLength":2,"pattern":"^[A-Z]+$"}"#,
    r#"{"enum":["DE","FR"]}"#,
    ProducersFirst
)]
#[case::a_value_that_the_type_forbids(
    r#"{"type":"string","enum":["a",1]}"#,
    r#"{"type":"string","enum":["a"]}"#,
    AnyOrder
)]
#[case::const_contradicts_enum(r#"{"const":"a"}"#, r#"{"const":"a","enum":["b"]}"#, ProducersFirst)]
#[case::redundant_max_properties(
    r#"{"type":"object","properties":{"a":{},"b":{}},"additionalProperties":false}"#,
    r#"{"type":"object","properties":{"a":{},"b":{}},"additionalProperties":false,"maxProperties":2}"#,
    AnyOrder
)]
#[case::restrictive_max_properties(
    r#"{"type":"object","properties":{"a":{},"b":{}},"additionalProperties":false}"#,
    r#"{"type":"object","properties":{"a":{},"b":{}},"additionalProperties":false,"maxProperties":1}"#,
    ProducersFirst
)]
#[case::redundant_max_items(
    r#"{"type":"array","items":[{},{}],"additionalItems":false}"#,
    r#"{"type":"array","items":[{},{}],"additionalItems":false,"maxItems":2}"#,
    AnyOrder
)]
#[case::read_only_added(r#"{"type":"string"}"#, r#"{"type":"string","readOnly":true}"#, AnyOrder)]
fn json_schema_change_gets_the_expected_upgrade_order(
    #[case] old: &str,
    #[case] new: &str,
    #[case] order: UpgradeOrder,
) {
    is_upgraded(Case::of(SchemaType::Json, old, new), order);
}

#[rstest]
#[case::a_property(
    r#""properties":{"a":{}},"unevaluatedProperties":false"#,
    r#""properties":{"a":{},"b":{}},"unevaluatedProperties":false"#,
    ConsumersFirst
)]
#[case::property_added_in_all_of(
    r#""allOf":[{"properties":{"a":{}}}],"unevaluatedProperties":false"#,
    r#""allOf":[{"properties":{"a":{},"b":{}}}],"unevaluatedProperties":false"#,
    ConsumersFirst
)]
#[case::property_removed_behind_a_ref(
    r##""$ref":"#/$defs/B","unevaluatedProperties":false,"$defs":{"B":{"properties":{"a":{},"b":{}}}}"##,
    r##""$ref":"#/$defs/B","unevaluatedProperties":false,"$defs":{"B":{"properties":{"a":{}}}}"##,
    ProducersFirst
)]
#[case::additional_becomes_unevaluated(
    r#""properties":{"a":{}},"additionalProperties":false"#,
    r#""properties":{"a":{}},"unevaluatedProperties":false"#,
    AnyOrder
)]
#[case::a_property_of_one_branch(
    r#""oneOf":[{"type":"object","properties":{"a":{}}},{"type":"string"}],"unevaluatedProperties":false"#,
    r#""oneOf":[{"type":"object","properties":{"a":{},"b":{}}},{"type":"string"}],"unevaluatedProperties":false"#,
    ConsumersFirst
)]
#[case::required_removed_beside_a_ref(
    r##""$ref":"#/$defs/B","required":["a"],"$defs":{"B":{"type":"object","properties":{"a":{}}}}"##,
    r##""$ref":"#/$defs/B","$defs":{"B":{"type":"object","properties":{"a":{}}}}"##,
    ConsumersFirst
)]
#[case::min_contains_raised(
    r#""type":"array","contains":{"type":"string"}"#,
    r#""type":"array","contains":{"type":"string"},"minContains":2"#,
    ProducersFirst
)]
#[case::max_contains_raised(
    r#""type":"array","contains":{"type":"string"},"minContains":1,"maxContains":3"#,
    r#""type":"array","contains":{"type":"string"},"maxContains":4"#,
    ConsumersFirst
)]
#[case::tuple_item_retyped_in_all_of(
    r#""allOf":[{"prefixItems":[{"type":"string"}]}],"unevaluatedItems":false"#,
    r#""allOf":[{"prefixItems":[{"type":"integer"}]}],"unevaluatedItems":false"#,
    Coordinated
)]
#[case::tuple_item_widened_in_all_of(
    r#""allOf":[{"prefixItems":[{"type":"string"}]}],"unevaluatedItems":false"#,
    r#""allOf":[{"prefixItems":[{"type":["string","null"]}]}],"unevaluatedItems":false"#,
    ConsumersFirst
)]
#[case::one_more_item(
    r#""prefixItems":[{}],"unevaluatedItems":false"#,
    r#""prefixItems":[{},{}],"unevaluatedItems":false"#,
    ConsumersFirst
)]
#[case::redundant_max_items_over_all_of(
    r#""allOf":[{"prefixItems":[{},{}]}],"unevaluatedItems":false"#,
    r#""allOf":[{"prefixItems":[{},{}]}],"unevaluatedItems":false,"maxItems":2"#,
    AnyOrder
)]
#[case::redundant_min_properties(r#""required":["a"]"#, r#""required":["a"],"minProperties":1"#, AnyOrder)]
fn draft_2020_12_change_gets_the_expected_upgrade_order(
    #[case] old: &str,
    #[case] new: &str,
    #[case] order: UpgradeOrder,
) {
    let text = |body: &str| format!(r#"{{"$schema":"https://json-schema.org/draft/2020-12/schema",{body}}}"#);
    is_upgraded(Case::of(SchemaType::Json, &text(old), &text(new)), order);
}

#[test]
fn upgrade_order_is_unknown_if_the_registry_fails_on_the_change() {
    let of = |limit: u8| format!(r#"{{"type":"number","exclusiveMaximum":{limit}}}"#);
    let case = Case::of(SchemaType::Json, &of(10), &of(5));
    assert_eq!(of_change(&case.change()).order, None);
}
