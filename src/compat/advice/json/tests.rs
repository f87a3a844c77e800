//! Advice for JSON Schema changes, one row per change. Draft 7 unless stated otherwise.

use rstest::rstest;

use crate::api::{Level, SchemaType};
use crate::codes::Code;
use crate::compat::advice::notation::{Case, places};
use crate::compat::advice::of_change;
use crate::compat::model::direction::UpgradeOrder::{self, AnyOrder, ConsumersFirst, ProducersFirst};
use crate::compat::model::profile::{CONFLUENT_7_9, CONFLUENT_8_3, Policy};

fn case(draft: &str, old: &str, new: &str) -> Case {
    Case::of(SchemaType::Json, &of_draft(draft, old), &of_draft(draft, new))
}

fn of_draft(draft: &str, body: &str) -> String {
    let url = match draft {
        "4" | "6" | "7" => format!("http://json-schema.org/draft-0{draft}/schema#"),
        later => format!("https://json-schema.org/draft/{later}/schema"),
    };
    let body = body.trim_start_matches('{');
    let comma = if body.trim_start().starts_with('}') { "" } else { "," };
    format!(r#"{{"$schema":"{url}"{comma}{body}"#)
}

/// Lists codes and paths, except `LatestClients`.
fn reported(case: &Case) -> String {
    let mut collected = case.collected();
    collected.retain(|advice| advice.code != Code::LatestClients);
    places(&collected)
}

const FORMAT: &str = r#"{"properties":{"a":{"type":"string"}}}"#;
const OF_FORMAT: &str = r#"{"properties":{"a":{"type":"string","format":"email"}}}"#;

#[rstest]
#[case::format_added(FORMAT, OF_FORMAT, Level::Backward, "IgnoredKeyword #/properties/a/format")]
#[case::format_added_is_forward(FORMAT, OF_FORMAT, Level::Forward, "")]
#[case::format_removed(OF_FORMAT, FORMAT, Level::Forward, "IgnoredKeyword #/properties/a/format")]
#[case::format_removed_is_backward(OF_FORMAT, FORMAT, Level::Backward, "")]
#[case::condition_changed(
    r#"{"if":{"required":["a"]},"then":{"required":["b"]}}"#,
    r#"{"if":{"required":["a"]},"then":{"required":["c"]}}"#,
    Level::Backward,
    "IgnoredKeyword #/then"
)]
#[case::condition_described(
    r#"{"if":{"required":["a"]},"then":{"minProperties":2}}"#,
    r#"{"if":{"required":["a"]},"then":{"description":"both","minProperties":2}}"#,
    Level::Backward,
    ""
)]
#[case::condition_moved_to_a_definition(
    r#"{"if":{"required":["a"]},"then":{"minProperties":2}}"#,
    r##"{"if":{"required":["a"]},"then":{"$ref":"#/definitions/two"},"definitions":{"two":{"minProperties":2}}}"##,
    Level::Backward,
    ""
)]
#[case::pattern_added_to_open(
    r#"{"type":"object"}"#,
    r#"{"type":"object","patternProperties":{"^x":{"type":"string"}}}"#,
    Level::Backward,
    "IgnoredKeyword #/patternProperties/^x"
)]
#[case::pattern_added_to_closed(
    r#"{"type":"object","additionalProperties":false}"#,
    r#"{"type":"object","additionalProperties":false,"patternProperties":{"^x":{"type":"string"}}}"#,
    Level::Backward,
    ""
)]
#[case::pattern_changed(
    r#"{"type":"object","patternProperties":{"^x":{"type":"string"}}}"#,
    r#"{"type":"object","patternProperties":{"^x":{"type":"integer"}}}"#,
    Level::Backward,
    "IgnoredKeyword #/patternProperties/^x"
)]
#[case::pattern_removed_from_closed(
    r#"{"type":"object","additionalProperties":false,"patternProperties":{"^x":{}}}"#,
    r#"{"type":"object","additionalProperties":false}"#,
    Level::Backward,
    "IgnoredKeyword #/patternProperties/^x"
)]
#[case::pattern_removed_from_open(
    r#"{"type":"object","patternProperties":{"^x":{"type":"string"}}}"#,
    r#"{"type":"object"}"#,
    Level::Backward,
    ""
)]
#[case::property_names(
    r#"{"type":"object"}"#,
    r#"{"type":"object","propertyNames":{"maxLength":3}}"#,
    Level::Backward,
    "IgnoredKeyword #/propertyNames"
)]
#[case::contains_added(
    r#"{"type":"array"}"#,
    r#"{"type":"array","contains":{"const":1}}"#,
    Level::Backward,
    "IgnoredKeyword #/contains"
)]
#[case::contains_changed(
    r#"{"type":"array","contains":{"const":1}}"#,
    r#"{"type":"array","contains":{"const":2}}"#,
    Level::Backward,
    "IgnoredKeyword #/contains"
)]
#[case::contains_loosened(
    r#"{"type":"array","contains":{"type":"integer"}}"#,
    r#"{"type":"array","contains":{"type":"number"}}"#,
    Level::Backward,
    ""
)]
#[case::contains_tightened(
    r#"{"type":"array","contains":{"type":"number"}}"#,
    r#"{"type":"array","contains":{"type":"integer"}}"#,
    Level::Backward,
    "IgnoredKeyword #/contains"
)]
#[case::required_undeclared(
    r#"{"properties":{"a":{}}}"#,
    r#"{"properties":{"a":{}},"required":["b"]}"#,
    Level::Backward,
    "AcceptedThoughUnreadable #/required/b"
)]
#[case::required_in_another_branch(
    r#"{"properties":{"a":{}},"allOf":[{"minProperties":0}]}"#,
    r#"{"properties":{"a":{}},"allOf":[{"minProperties":0,"required":["a"]}]}"#,
    Level::Backward,
    "AcceptedThoughUnreadable #/allOf/0/required/a"
)]
#[case::required_with_a_default(
    r#"{"properties":{"a":{"type":"integer","default":0}}}"#,
    r#"{"properties":{"a":{"type":"integer","default":0}},"required":["a"]}"#,
    Level::Backward,
    "RequiredWithDefault #/required/a"
)]
#[case::read_only(
    r#"{"properties":{"a":{"type":"string"}}}"#,
    r#"{"properties":{"a":{"type":"string","readOnly":true}}}"#,
    Level::Backward,
    "IgnoredKeyword #/properties/a/readOnly"
)]
#[case::type_added(
    r#"{"properties":{"a":{}}}"#,
    r#"{"type":"object","properties":{"a":{}}}"#,
    Level::Backward,
    "IgnoredKeyword #/type"
)]
#[case::type_added_to_empty_schema_is_rejected(r#"{}"#, r#"{"type":"object"}"#, Level::Backward, "")]
#[case::keyword_beside_a_ref(
    r##"{"properties":{"a":{"$ref":"#/definitions/d"}},"definitions":{"d":{"type":"string"}}}"##,
    r##"{"properties":{"a":{"$ref":"#/definitions/d","maxLength":3}},"definitions":{"d":{"type":"string"}}}"##,
    Level::Backward,
    "IgnoredKeyword #/properties/a/maxLength"
)]
#[case::title_beside_a_reference(
    r##"{"properties":{"a":{"$ref":"#/definitions/d"}},"definitions":{"d":{"type":"string"}}}"##,
    r##"{"properties":{"a":{"$ref":"#/definitions/d","title":"A"}},"definitions":{"d":{"type":"string"}}}"##,
    Level::Backward,
    ""
)]
#[case::exclusive_maximum_below_a_larger_maximum(
    r#"{"type":"number","exclusiveMaximum":10,"maximum":100}"#,
    r#"{"type":"number","exclusiveMaximum":5,"maximum":100}"#,
    Level::Backward,
    "IgnoredKeyword #/exclusiveMaximum"
)]
#[case::beyond_doubles(
    r#"{"type":"integer","maximum":9007199254740993}"#,
    r#"{"type":"integer","maximum":9007199254740992}"#,
    Level::Backward,
    "IgnoredKeyword #/maximum"
)]
#[case::beyond_doubles_loosened(
    r#"{"type":"integer","maximum":9007199254740992}"#,
    r#"{"type":"integer","maximum":9007199254740993}"#,
    Level::Backward,
    ""
)]
#[case::property_added_beside_patterns(
    r#"{"type":"object","patternProperties":{"^x":{}}}"#,
    r#"{"type":"object","patternProperties":{"^x":{}},"properties":{"b":{"type":"string"}}}"#,
    Level::Backward,
    "IgnoredKeyword #/properties/b"
)]
#[case::covered_by_a_pattern(
    r#"{"type":"object","additionalProperties":false,"patternProperties":{"^x":{"type":"string"}}}"#,
    r#"{"type":"object","additionalProperties":false,"patternProperties":{"^x":{"type":"string"}},"properties":{"xb":{"type":"string"}}}"#,
    Level::Full, ""
)]
#[case::additional_property_becomes_declared(
    r#"{"type":"object","additionalProperties":{"type":"string"}}"#,
    r#"{"type":"object","additionalProperties":{"type":"string"},"properties":{"b":{"type":"string","format":"date"}}}"#,
    Level::Backward,
    "IgnoredKeyword #/properties/b/format"
)]
#[case::declared_property_becomes_additional(
    r#"{"type":"object","additionalProperties":true,"properties":{"b":{"type":"string"}}}"#,
    r#"{"type":"object","additionalProperties":{"type":"string","format":"date"}}"#,
    Level::Backward,
    "IgnoredKeyword #/properties/b/format"
)]
#[case::property_matched_by_a_pattern(
    r#"{"type":"object","patternProperties":{"^d":{"type":"string","format":"date"}},"additionalProperties":{"type":"string"}}"#,
    r#"{"type":"object","patternProperties":{"^d":{"type":"string","format":"date"}},"additionalProperties":{"type":"string"},"properties":{"da":{"type":"string","format":"date"}}}"#,
    Level::Backward,
    ""
)]
#[case::first_branch_accepts_all_data(
    r#"{"type":"string"}"#,
    r#"{"anyOf":[{"type":"string","minLength":0},{"oneOf":[{"type":"string","format":"date"},{"type":"number"}]}]}"#,
    Level::Backward,
    ""
)]
#[case::a_branch_that_grew_into_another_behind_a_reference(
    r##"{"oneOf":[{"enum":[null]},{"oneOf":[{"$ref":"#/definitions/D"}]}],"definitions":{"D":{"type":"array"}}}"##,
    r##"{"oneOf":[{"enum":[null]},{"oneOf":[{"$ref":"#/definitions/D"}]}],"definitions":{"D":{"anyOf":[{"type":"array"},{"type":"null"}]}}}"##,
    Level::Backward,
    "BranchesOverlap #/oneOf/1"
)]
#[case::a_property_beside_patterns_in_a_branch(
    r#"{"type":"object","patternProperties":{"^a":{"type":"string"}}}"#,
    r#"{"anyOf":[{"type":"object","patternProperties":{"^a":{"type":"string"}},"additionalProperties":{"type":"null"}},{"type":"object","properties":{"b":{"type":"number"}}}]}"#,
    Level::Backward,
    "IgnoredKeyword #/properties/b"
)]
#[case::empty_schema_becomes_nested_combination(
    r#"{"properties":{"a":{}}}"#,
    r#"{"properties":{"a":{"anyOf":[{"oneOf":[{},{"not":{"type":"string"}}]},{"type":"null"}]}}}"#,
    Level::Backward,
    "BranchesOverlap #/properties/a/oneOf/1"
)]
#[case::zero_limit_branch_before_a_required_branch(
    r#"{"type":"object"}"#,
    r#"{"anyOf":[{"type":"object","maxProperties":0},{"type":"object","required":["c"]}]}"#,
    Level::Backward,
    "IgnoredKeyword #/required/c"
)]
#[case::values_beside_another_branch(
    r#"{"anyOf":[{"enum":["auto"]},{"type":"string","format":"uri","maxLength":50}]}"#,
    r#"{"anyOf":[{"type":"null"},{"enum":["auto","off"]},{"type":"string","format":"uri","maxLength":100}]}"#,
    Level::Backward,
    ""
)]
#[case::a_oneof_in_another_branch_than_the_first(
    r#"{"type":"object"}"#,
    r#"{"anyOf":[{"type":"object","maxProperties":1},{"oneOf":[{"type":"object","properties":{"a":{"type":"string"}}},{"type":"object"}]}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/0"
)]
#[case::closed_branch_before_a_required_branch(
    r#"{"type":"object"}"#,
    r#"{"anyOf":[{"type":"object","additionalProperties":false},{"type":"object","required":["c"]}]}"#,
    Level::Backward,
    "IgnoredKeyword #/required/c"
)]
#[case::values_in_a_branch_of_their_type(
    r#"{"enum":[null]}"#,
    r#"{"anyOf":[{"type":"array"},{"oneOf":[{"enum":[null]},{"type":["null","array"]}]}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/1"
)]
#[case::additional_items_without_a_tuple(
    r#"{"type":"array","additionalItems":false}"#,
    r#"{"type":"array","additionalItems":false,"items":[{"type":"string"}]}"#,
    Level::Backward,
    "IgnoredKeyword #/items"
)]
#[case::pattern_matches_a_declared_property(
    r#"{"type":"object","additionalProperties":false,"properties":{"a":{"type":"string"}}}"#,
    r#"{"type":"object","additionalProperties":false,"properties":{"a":{"type":"string"}},"patternProperties":{"^a":{"maxLength":0}}}"#,
    Level::Backward,
    "IgnoredKeyword #/patternProperties/^a"
)]
#[case::a_oneof_within_not(
    r#"{"not":{"oneOf":[{"type":"array"},{"maxItems":3}]}}"#,
    r#"{"not":{"type":"array"}}"#,
    Level::Backward,
    "BranchesOverlap #/not/oneOf/1"
)]
#[case::plain_within_a_oneof_within_a_oneof(
    r#"{"type":"string"}"#,
    r#"{"oneOf":[{"oneOf":[{"type":"string"},{"maxLength":3}]}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/1"
)]
#[case::bytes(
    r#"{"type":"string","connect.type":"bytes"}"#,
    r#"{"type":"number","connect.type":"bytes"}"#,
    Level::Backward,
    "IgnoredKeyword #/type"
)]
#[case::open_model(
    r#"{"type":"object","properties":{"a":{}}}"#,
    r#"{"type":"object","properties":{"a":{},"b":{"type":"string"},"c":{"type":"string"}}}"#,
    Level::Backward,
    "OpenModel #/properties/b"
)]
#[case::open_model_under_forward(
    r#"{"type":"object"}"#,
    r#"{"type":"object","properties":{"b":{"type":"string"}}}"#,
    Level::Forward,
    ""
)]
#[case::a_branch_that_overlaps(
    r#"{"oneOf":[{"type":"string"}]}"#,
    r#"{"oneOf":[{"type":"string"},{"type":"string","maxLength":3}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/1"
)]
#[case::a_branch_of_another_type(
    r#"{"oneOf":[{"type":"string"}]}"#,
    r#"{"oneOf":[{"type":"string"},{"type":"null"}]}"#,
    Level::Backward,
    ""
)]
#[case::branches_told_apart_by_a_constant(
    r#"{"oneOf":[{"type":"object","required":["k"],"properties":{"k":{"const":"a"}}}]}"#,
    r#"{"oneOf":[{"type":"object","required":["k"],"properties":{"k":{"const":"a"}}},{"type":"object","required":["k"],"properties":{"k":{"const":"b"}}}]}"#,
    Level::Backward, ""
)]
#[case::a_branch_that_grew_into_another(
    r#"{"oneOf":[{"type":"integer","maximum":5},{"type":"integer","minimum":6}]}"#,
    r#"{"oneOf":[{"type":"integer","maximum":9},{"type":"integer","minimum":6}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/0"
)]
#[case::branches_that_overlapped_less(
    r#"{"oneOf":[{"type":"integer","maximum":5},{"type":"integer","minimum":5}]}"#,
    r#"{"oneOf":[{"type":"integer","maximum":9},{"type":"integer","minimum":5}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/0"
)]
#[case::branches_that_overlap_no_more_than_before(
    r#"{"oneOf":[{"type":"integer","maximum":9},{"type":"integer","minimum":5}]}"#,
    r#"{"oneOf":[{"type":"integer","maximum":9},{"type":"integer","minimum":5,"description":"a"}]}"#,
    Level::Backward,
    ""
)]
#[case::an_integer_that_becomes_a_number(
    r#"{"oneOf":[{"type":"integer","minimum":0},{"type":"number","minimum":0.4,"maximum":0.5}]}"#,
    r#"{"oneOf":[{"type":"number","minimum":0},{"type":"number","minimum":0.4,"maximum":0.5}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/0"
)]
#[case::nullable_integer_becomes_a_number(
    r#"{"oneOf":[{"type":["integer","null"]},{"type":"number","minimum":0.4,"maximum":0.5}]}"#,
    r#"{"oneOf":[{"type":["number","null"]},{"type":"number","minimum":0.4,"maximum":0.5}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/0"
)]
#[case::integer_becomes_a_number_without_overlap(
    r#"{"oneOf":[{"type":"integer","minimum":1},{"type":"number","minimum":0.4,"maximum":0.5}]}"#,
    r#"{"oneOf":[{"type":"number","minimum":1},{"type":"number","minimum":0.4,"maximum":0.5}]}"#,
    Level::Backward,
    ""
)]
#[case::a_pattern_in_a_closed_branch(
    r#"{"oneOf":[{"type":"object","properties":{"a":{}},"additionalProperties":false},{"type":"object","required":["b"],"properties":{"b":{}}}]}"#,
    r#"{"oneOf":[{"type":"object","properties":{"a":{}},"additionalProperties":false,"patternProperties":{"^b":{}}},{"type":"object","required":["b"],"properties":{"b":{}}}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/0"
)]
#[case::the_first_property_of_a_closed_branch(
    r#"{"oneOf":[{"type":"object","additionalProperties":false},{"type":"object","required":["b"],"properties":{"b":{}}}]}"#,
    r#"{"oneOf":[{"type":"object","additionalProperties":false,"properties":{"b":{}}},{"type":"object","required":["b"],"properties":{"b":{}}}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/0"
)]
#[case::a_oneof_within_an_anyof_that_becomes_plain(
    r#"{"anyOf":[{"type":"null"},{"oneOf":[{"type":"string"},{"maxLength":3}]}]}"#,
    r#"{"type":"string"}"#,
    Level::Forward,
    "BranchesOverlap #/oneOf/1"
)]
#[case::a_oneof_within_an_anyof_that_was_plain(
    r#"{"type":"string"}"#,
    r#"{"anyOf":[{"type":"null"},{"oneOf":[{"type":"string"},{"maxLength":3}]}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/1"
)]
#[case::plain_becomes_a_branch(
    r#"{"type":"string"}"#,
    r#"{"oneOf":[{"type":"string"},{"maxLength":3}]}"#,
    Level::Backward,
    "BranchesOverlap #/oneOf/1"
)]
#[case::change_while_becoming_a_branch(
    r#"{"type":"string"}"#,
    r#"{"anyOf":[{"type":"null"},{"type":"string","format":"email"}]}"#,
    Level::Backward,
    "IgnoredKeyword #/format"
)]
#[case::plain_schema_becomes_an_untyped_branch(
    r#"{"not":{"not":{"type":"object"}}}"#,
    r#"{"anyOf":[{"type":"null"},{"not":{"not":{"type":"object","patternProperties":{"^a":{"type":"string"}}}}}]}"#,
    Level::Backward,
    "IgnoredKeyword #/not/not/patternProperties/^a"
)]
#[case::within_not(
    r#"{"not":{"type":"string","format":"email"}}"#,
    r#"{"not":{"type":"string"}}"#,
    Level::Backward,
    "IgnoredKeyword #/not/format"
)]
#[case::behind_a_chain_of_references(
    r##"{"properties":{"a":{"$ref":"#/definitions/b"}},"definitions":{"b":{"$ref":"#/definitions/c"},"c":{"type":"string"}}}"##,
    r##"{"properties":{"a":{"$ref":"#/definitions/b"}},"definitions":{"b":{"$ref":"#/definitions/c"},"c":{"type":"integer"}}}"##,
    Level::Backward, "AcceptedThoughUnreadable #/properties/a"
)]
#[case::constraint_inside_recursion(
    r##"{"properties":{"n":{"$ref":"#"}}}"##,
    r##"{"properties":{"n":{"properties":{"n":{"maxProperties":1}}}}}"##,
    Level::Backward,
    "AcceptedThoughUnreadable #/properties/n/properties/n/maxProperties"
)]
#[case::type_required_by_a_new_branch(
    r#"{"additionalProperties":{"type":"string"},"allOf":[{"type":"array"},{"type":"array","minItems":1}]}"#,
    r#"{"allOf":[{"type":"array"},{"type":"object"}]}"#,
    Level::Backward,
    "IgnoredKeyword #/type"
)]
#[case::type_required_by_the_remaining_branch(
    r#"{"additionalProperties":{"type":"string"},"oneOf":[{"type":"object"},{"type":"string"}]}"#,
    r#"{"oneOf":[{"type":"object"}]}"#,
    Level::Backward,
    "IgnoredKeyword #/type"
)]
#[case::remaining_branch_is_stricter(
    r#"{"additionalProperties":{"type":"string"},"oneOf":[{"type":"object","required":["c"]},{"type":"object"}]}"#,
    r#"{"oneOf":[{"type":"object","required":["c"]}]}"#,
    Level::Backward,
    "AcceptedThoughUnreadable #/oneOf/0/required/c"
)]
#[case::type_already_required_by_a_branch(
    r#"{"properties":{"a":{"type":"string"}},"allOf":[{"type":"object"},{"minProperties":1}]}"#,
    r#"{"type":"object","properties":{"a":{"type":"string"}},"allOf":[{"type":"object"},{"minProperties":1}]}"#,
    Level::Backward,
    ""
)]
#[case::fractional_multiple_of(
    r#"{"type":"number","multipleOf":3.5}"#,
    r#"{"type":"number","multipleOf":1.5}"#,
    Level::Backward,
    "AcceptedThoughUnreadable #/multipleOf"
)]
#[case::the_registry_fails(
    r#"{"type":"number","exclusiveMaximum":10}"#,
    r#"{"type":"number","exclusiveMaximum":5}"#,
    Level::Backward,
    "RegistryFails "
)]
fn draft_7_change_gets_the_expected_advice(
    #[case] old: &str,
    #[case] new: &str,
    #[case] level: Level,
    #[case] expected: &str,
) {
    assert_eq!(reported(&case("7", old, new).at(level)), expected);
}

#[rstest]
#[case::exclusive(
    "4",
    r#"{"type":"number","maximum":5}"#,
    r#"{"type":"number","maximum":5,"exclusiveMaximum":true}"#,
    "IgnoredKeyword #/exclusiveMaximum"
)]
#[case::contains_is_unknown_to_draft_4("4", r#"{"type":"array"}"#, r#"{"type":"array","contains":{}}"#, "")]
#[case::contains_is_counted("2020-12", r#"{"type":"array"}"#, r#"{"type":"array","contains":{"const":1}}"#, "")]
#[case::contains_changed(
    "2020-12",
    r#"{"type":"array","contains":{"const":1}}"#,
    r#"{"type":"array","contains":{"const":2}}"#,
    "IgnoredKeyword #/contains"
)]
#[case::format_beside_a_ref_applies(
    "2020-12",
    r##"{"properties":{"a":{"$ref":"#/$defs/d","format":"email"}},"$defs":{"d":{"type":"string"}}}"##,
    r##"{"properties":{"a":{"$ref":"#/$defs/d","format":"date"}},"$defs":{"d":{"type":"string"}}}"##,
    "IgnoredKeyword #/properties/a/format"
)]
#[case::unevaluated_properties_over_all_of(
    "2020-12",
    r#"{"allOf":[{"properties":{"a":{},"b":{}}}],"unevaluatedProperties":false}"#,
    r#"{"allOf":[{"properties":{"a":{}}}],"unevaluatedProperties":false}"#,
    "IgnoredKeyword #/properties/b"
)]
#[case::items_become_a_recursive_ref(
    "2019-09",
    r#"{"properties":{"kids":{"items":{"type":"string"}}}}"#,
    r##"{"$recursiveAnchor":true,"properties":{"kids":{"items":{"$recursiveRef":"#"}}}}"##,
    "AcceptedThoughUnreadable #/properties/kids/items/$recursiveRef"
)]
#[case::unchanged_recursive_ref(
    "2019-09",
    r##"{"$recursiveAnchor":true,"properties":{"a":{"type":"string"},"kids":{"items":{"$recursiveRef":"#"}}}}"##,
    r##"{"$recursiveAnchor":true,"properties":{"a":{"type":["string","null"]},"kids":{"items":{"$recursiveRef":"#"}}}}"##,
    ""
)]
fn advice_follows_the_keywords_of_the_declared_draft(
    #[case] draft: &str,
    #[case] old: &str,
    #[case] new: &str,
    #[case] expected: &str,
) {
    assert_eq!(reported(&case(draft, old, new)), expected);
}

#[test]
fn remedy_suggests_the_lenient_policy_only_if_the_registry_supports_it() {
    let remedy = |profile| {
        let case = case("7", r#"{"type":"object"}"#, r#"{"type":"object","properties":{"b":{"type":"string"}}}"#);
        let collected = Case { profile, ..case }.collected();
        let open = collected.into_iter().find(|advice| advice.code == Code::OpenModel).expect("the model is open");
        open.remedy.expect("there is something to do").words()
    };
    assert!(remedy(&CONFLUENT_8_3).contains("LENIENT"));
    assert!(!remedy(&CONFLUENT_7_9).contains("LENIENT"));
}

/// Under LENIENT, advice appears where data can become invalid, and not where all data is proven valid.
#[rstest]
#[case::branch_narrowed(
    r#"{"anyOf":[{"type":"string"},{"type":"object","additionalProperties":{"type":"string"}}]}"#,
    r#"{"anyOf":[{"type":"string"},{"type":"object","additionalProperties":false}]}"#,
    "AcceptedThoughUnreadable #/anyOf"
)]
#[case::a_closed_model(
    r#"{"type":"object"}"#,
    r#"{"type":"object","additionalProperties":false}"#,
    "AcceptedThoughUnreadable #/additionalProperties"
)]
#[case::a_property_in_an_open_model(
    r#"{"type":"object"}"#,
    r#"{"type":"object","properties":{"a":{"type":"string"},"b":{}}}"#,
    ""
)]
#[case::a_property_in_an_open_branch(
    r#"{"anyOf":[{"type":"null"},{"type":"object"}]}"#,
    r#"{"anyOf":[{"type":"null"},{"type":"object","properties":{"a":{"type":"string"}}}]}"#,
    ""
)]
#[case::a_property_with_a_default(
    r#"{"type":"object"}"#,
    r#"{"type":"object","properties":{"a":{"default":1}},"required":["a"]}"#,
    "IgnoredKeyword #/required/a"
)]
#[case::a_property_in_a_closed_model(
    r#"{"type":"object","additionalProperties":false}"#,
    r#"{"type":"object","properties":{"a":{"type":"string"}},"additionalProperties":false}"#,
    ""
)]
#[case::null_allowed(
    r#"{"properties":{"a":{"type":"string"}}}"#,
    r#"{"properties":{"a":{"type":["string","null"]}}}"#,
    ""
)]
fn warns_about_breaks_that_the_lenient_policy_accepts(#[case] old: &str, #[case] new: &str, #[case] expected: &str) {
    assert_eq!(reported(&Case { policy: Policy::Lenient, ..case("7", old, new) }), expected);
}

/// The advice and upgrade order for a changed `$schema`, which the registry ignores.
#[rstest]
#[case::no_keyword_changes_meaning("4", r#"{"type":"string"}"#, "7", r#"{"type":"string"}"#, "", AnyOrder)]
#[case::conditions("6", CONDITION, "7", CONDITION, "IgnoredKeyword #/$schema", ProducersFirst)]
#[case::conditions_stop_applying("7", CONDITION, "6", CONDITION, "", ConsumersFirst)]
#[case::a_format_that_draft_4_does_not_have("4", DATE, "7", DATE, "IgnoredKeyword #/$schema", ProducersFirst)]
#[case::format_inside_an_ignored_keyword("4", OF_DATES, "7", OF_DATES, "IgnoredKeyword #/$schema", ProducersFirst)]
#[case::a_format_of_names("6", NAMED_BY_DATE, "7", NAMED_BY_DATE, "IgnoredKeyword #/$schema", ProducersFirst)]
#[case::a_format_that_both_have("6", OF_FORMAT, "7", OF_FORMAT, "", AnyOrder)]
#[case::a_constant("4", CONSTANT, "7", CONSTANT, "IgnoredKeyword #/$schema", ProducersFirst)]
#[case::a_constant_that_gives_a_type(
    "4",
    CONSTANT,
    "7",
    r#"{"properties":{"k":{"type":"string"}}}"#,
    "",
    ProducersFirst
)]
#[case::tuple_becomes_prefix_items("7", r#"{"items":[{"type":"string"}]}"#, "2020-12", PREFIX_ITEMS, "", AnyOrder)]
#[case::prefix_items_starts_to_apply(
    "7",
    PREFIX_ITEMS,
    "2020-12",
    PREFIX_ITEMS,
    "IgnoredKeyword #/$schema",
    ProducersFirst
)]
#[case::dependencies_become_dependent_required(
    "7",
    NEEDED,
    "2020-12",
    r#"{"properties":{"a":{"type":"string"}},"dependentRequired":{"a":["b"]}}"#,
    "",
    AnyOrder
)]
#[case::dependencies_stop_applying("7", NEEDED, "2020-12", NEEDED, "", ConsumersFirst)]
#[case::an_exclusive_limit(
    "4",
    r#"{"type":"number","maximum":5,"exclusiveMaximum":true}"#,
    "7",
    r#"{"type":"number","exclusiveMaximum":5}"#,
    "",
    AnyOrder
)]
#[case::keyword_beside_a_ref("7", BESIDE, "2020-12", BESIDE, "IgnoredKeyword #/$schema", ProducersFirst)]
fn changing_the_draft_warns_about_keywords_that_change_meaning(
    #[case] was: &str,
    #[case] old: &str,
    #[case] is: &str,
    #[case] new: &str,
    #[case] expected: &str,
    #[case] order: UpgradeOrder,
) {
    let case = Case::of(SchemaType::Json, &of_draft(was, old), &of_draft(is, new));
    assert_eq!((&*reported(&case), of_change(&case.change()).order), (expected, Some(order)));
}

const CONDITION: &str = r#"{"if":{"type":"string"},"then":{"maxLength":1}}"#;
const DATE: &str = r#"{"properties":{"a":{"type":"string","format":"date"},"b":{"type":"string","format":"time"}}}"#;
const OF_DATES: &str = r#"{"patternProperties":{"^d":{"format":"date"},"^e":{"items":{"format":"date"}}}}"#;
const NAMED_BY_DATE: &str = r#"{"propertyNames":{"format":"date"}}"#;
const CONSTANT: &str = r#"{"properties":{"k":{"const":"x"}}}"#;
const PREFIX_ITEMS: &str = r#"{"prefixItems":[{"type":"string"}]}"#;
const NEEDED: &str = r#"{"properties":{"a":{"type":"string"}},"dependencies":{"a":["b"]}}"#;
const BESIDE: &str = r##"{"properties":{"a":{"$ref":"#/$defs/A","maxLength":3}},"$defs":{"A":{"type":"string"}}}"##;

/// Unions of objects that all reference each other.
pub(in crate::compat::advice) fn mutual(types: usize) -> String {
    let one_of = |_| {
        let objects = (0..types).map(|at| {
            let refs = (0..types).map(|to| format!(r##""p{to}":{{"$ref":"#/definitions/t{to}"}}"##));
            format!(
                r#"{{"type":"object","properties":{{"k":{{"const":{at}}},{}}}}}"#,
                refs.collect::<Vec<_>>().join(",")
            )
        });
        format!(r#"{{"oneOf":[{}]}}"#, objects.collect::<Vec<_>>().join(","))
    };
    let definitions: Vec<String> = (0..types).map(|at| format!(r#""t{at}":{}"#, one_of(at))).collect();
    format!(r##"{{"$ref":"#/definitions/t0","definitions":{{{}}}}}"##, definitions.join(","))
}

#[test]
fn warns_about_recursion_that_makes_the_registry_slow() {
    let (quick, slow) = (mutual(3), mutual(4));
    assert_eq!(reported(&case("7", &quick, &quick)), "");
    assert_eq!(reported(&case("7", &slow, &slow)), "RegistrySlow ");
    let memoized = Case { profile: &crate::compat::model::profile::CONFLUENT_8_4, ..case("7", &slow, &slow) };
    assert_eq!(reported(&memoized), "");
}
