//! What the recorded sinks do not show: histories, references, places and limits.

use rstest::rstest;
use serde_json::{Value, json};

use super::*;
use crate::codes::Code;
use crate::policy::tests::{avro, proto, schema, typed, version};

/// The last version is the candidate.
fn problems_of(mut versions: Vec<Version>, counts_old: bool) -> Vec<(Code, Problem)> {
    for (position, version) in versions.iter_mut().enumerate() {
        version.name = format!("version {}", position + 1);
    }
    let candidate = versions.pop().unwrap();
    let past = PriorVersions {
        previous: versions.pop(),
        older: versions.into_iter().rev().collect(),
        ..PriorVersions::default()
    };
    problems(&candidate, &past, counts_old)
}

fn assert_messages(versions: Vec<Version>, expected: &[&str]) {
    let found: Vec<_> = problems_of(versions, false).into_iter().map(|(_, problem)| problem.message.words()).collect();
    let is_same = found.len() == expected.len() && found.iter().zip(expected).all(|(one, part)| one.contains(part));
    assert!(is_same, "{found:#?}");
}

/// A record with the field `id`, and these nullable ones.
fn nullable(fields: &[(&str, &str)]) -> Version {
    let field = |(name, kind): &(&str, &str)| json!({"name": name, "type": ["null", kind], "default": null});
    avro([json!({"name": "id", "type": "string"})].into_iter().chain(fields.iter().map(field)).collect())
}

fn nested(fields: Value) -> Value {
    json!({"type": "record", "name": "Nested", "fields": fields})
}

fn order(fields: &str) -> Version {
    proto(&format!("message Order {{ string id = 1; {fields} }}"))
}

fn object(property: Value) -> Version {
    schema(json!({"type": "object", "properties": {"id": {"type": "string"}, "a": property}}))
}

#[rstest]
#[case::breaks("double", Code::BreaksTable)]
#[case::widens("long", Code::ColumnWidened)]
fn code_gives_the_example_and_the_remedy_of_its_row(#[case] new: &str, #[case] code: Code) {
    let versions = ["int", "int", "int", new].map(|kind| nullable(&[("total", kind)]));
    let found: Vec<_> = problems_of(versions.into(), false)
        .into_iter()
        .map(|(code, one)| (code, one.message.words(), one.fix.words()))
        .collect();
    assert_eq!(found, [(code, code.row().example.unwrap().to_owned(), code.row().remedy.to_owned())]);
}

#[rstest]
#[case::returns_with_another_type(vec![nullable(&[("a", "int")]), nullable(&[]), nullable(&[("a", "string")])], &["is int in version 1, and now string"])]
#[case::returns_wider(vec![nullable(&[("a", "int")]), nullable(&[]), nullable(&[("a", "long")])], &["is int in version 1, and now widened"])]
#[case::returns_in_another_case(vec![nullable(&[("ab", "int")]), nullable(&[]), nullable(&[("aB", "int")])], &[r#"only in case from "ab" in version 1"#])]
#[case::added_later_and_then_changed(vec![nullable(&[]), nullable(&[("a", "int")]), nullable(&[("a", "double")])], &["stores 19.99 as 19"])]
#[case::old_change_does_not_count_again(vec![nullable(&[("a", "int")]), nullable(&[("a", "double")]), nullable(&[("a", "double"), ("b", "int")])], &[])]
#[case::reported_once_for_all_versions(vec![nullable(&[("a", "int")]), nullable(&[("a", "int"), ("b", "int")]), nullable(&[("a", "double"), ("b", "int")])], &["in version 2"])]
#[case::removal_in_two_steps(vec![avro(json!([{"name": "id", "type": "string"}, {"name": "a", "type": "int"}])), nullable(&[("a", "int")]), nullable(&[])], &[])]
#[case::replacement_in_two_steps(vec![nullable(&[("a", "int")]), nullable(&[]), nullable(&[("b", "int")])], &[])]
#[case::replacement_with_another_type(vec![nullable(&[("a", "int")]), nullable(&[("b", "string")])], &[])]
#[case::two_renames(vec![nullable(&[("a", "int"), ("b", "int")]), nullable(&[("c", "int"), ("d", "int")])], &[r#""a" of version 1 seems to be renamed to "c""#, r#"to "d""#])]
#[case::struct_returns_without_a_required_field(
    vec![typed(json!(["null", nested(json!([{"name": "x", "type": "int"}]))])), nullable(&[]), avro(json!([{"name": "id", "type": "string"}, {"name": "a", "type": ["null", nested(json!([{"name": "y", "type": "long"}]))]}]))],
    &[r#""a.x" is removed, but cannot be null in version 1"#],
)]
#[case::old_recursion(vec![order("Order a = 2;"), order("Order a = 2; int32 b = 3;")], &[])]
#[case::recursion_is_repaired(vec![order("Order a = 2;"), order("string a = 2;")], &[])]
#[case::another_format(vec![nullable(&[("a", "int")]), order("double a = 2;")], &["is int in version 1, and now double"])]
fn table_keeps_the_columns_of_every_version(#[case] versions: Vec<Version>, #[case] expected: &[&str]) {
    assert_messages(versions, expected);
}

#[rstest]
#[case::key(version(r#""string""#), &[])]
#[case::twins(nullable(&[("ab", "int"), ("aB", "int")]), &[r#""aB" differs only in case from "ab""#])]
#[case::avro_recursion_in_a_list(typed(json!({"type": "array", "items": "Order"})), &[r#""a.element" has a recursive type"#])]
#[case::avro_type_used_twice(avro(json!([{"name": "a", "type": nested(json!([{"name": "x", "type": "int"}]))}, {"name": "b", "type": "Nested"}])), &[])]
#[case::well_known_types(order("google.protobuf.Timestamp a = 2; google.protobuf.StringValue b = 3; google.protobuf.Any c = 4;"), &[])]
#[case::well_known_empty(order("google.protobuf.Empty a = 2;"), &[r#""a" declares no fields"#])]
#[case::unused_empty_message(proto("message Order { int32 a = 1; } message Ping {}"), &[])]
#[case::json_map_without_its_connect_type(object(json!({"type": "object", "additionalProperties": {"type": "string"}})), &["declares no fields"])]
#[case::json_map(object(json!({"type": "object", "connect.type": "map", "additionalProperties": {"type": "string"}})), &[])]
#[case::json_list_without_items(object(json!({"type": "array"})), &["has no type that a table can hold"])]
#[case::json_base_of_two_objects(
    schema(json!({"allOf": [{"$ref": "#/definitions/base"}], "properties": {"a": {"$ref": "#/definitions/base"}}, "definitions": {"base": {"properties": {"id": {"type": "string"}}}}})),
    &[],
)]
#[case::json_nullable_recursion(object(json!({"oneOf": [{"type": "null"}, {"$ref": "#"}]})), &[r#""a" has a recursive type"#])]
#[case::only_definitions(schema(json!({"definitions": {"id": {"type": "string"}}})), &[])]
#[case::json_tuple(object(json!({"type": "array", "items": [{"type": "string"}]})), &["has no type that a table can hold"])]
#[case::json_recursive_map(object(json!({"type": "object", "connect.type": "map", "additionalProperties": {"$ref": "#/properties/a"}})), &["recursive"])]
fn first_version_must_fit_into_a_table(#[case] candidate: Version, #[case] expected: &[&str]) {
    assert_messages(vec![candidate], expected);
}

const DECIMAL: &str = r#"confluent.type.Decimal a = 2 [(confluent.field_meta) = {params: [{value: "8", key: "precision"}, {key: "scale", value: "2"}]}];"#;

#[rstest]
#[case::unsigned(order("uint32 a = 2;"), order("int64 a = 2;"), &[])]
#[case::map_value(order("map<string, int32> a = 2;"), order("map<string, int64> a = 2;"), &[r#""a.value" is int"#])]
#[case::normalized_map(order("repeated AEntry a = 2; message AEntry { option map_entry = true; string key = 1; int32 value = 2; }"), order("map<string, int32> a = 2;"), &[])]
#[case::scale(order(DECIMAL), order(&DECIMAL.replace(r#""2""#, r#""4""#)), &["is decimal(8,2) in version 1, and now decimal(8,4)"])]
#[case::out_of_a_oneof(order("oneof pick { string a = 2; string b = 3; }"), order("string a = 2; oneof pick { string b = 3; }"), &[r#""pick.a" of version 1 moves out of its oneof"#])]
#[case::oneof_renamed(order("oneof pick { string a = 2; string b = 3; }"), order("oneof take { string a = 2; string b = 3; }"), &[r#""pick" of version 1 is renamed to "take""#])]
#[case::oneof_in_front(order("oneof pick { string a = 2; }"), order("oneof take { string b = 3; } oneof pick { string a = 2; }"), &["is oneof 1 in version 1, and now oneof 2"])]
#[case::field_is_replaced(order("string a = 2;"), order("reserved 2; string b = 3;"), &[])]
#[case::message_renamed(order("int32 a = 2;"), proto("message Sale { string id = 1; double a = 2; }"), &[r#""a" is int"#])]
#[case::message_added_in_front(order(""), proto("message Money { double id = 1; } message Order { string id = 1; Money a = 2; }"), &[])]
#[case::second_message(proto("message A { int32 a = 1; } message B { int32 b = 1; }"), proto("message A { int32 a = 1; } message B { double b = 1; }"), &[r#""B.b" is int"#])]
#[case::avro_branch_widened(typed(json!(["int", "string"])), typed(json!(["long", "string"])), &[r#""a.int" of version 1 is replaced by branch "long""#])]
#[case::avro_null_moves(typed(json!(["int", "string", "null"])), typed(json!(["null", "int", "string"])), &[])]
#[case::avro_enum_to_string(typed(json!({"type": "enum", "name": "E", "symbols": ["A"]})), typed(json!("string")), &[])]
#[case::json_null_is_spelt_otherwise(object(json!({"type": ["string", "null"]})), object(json!({"anyOf": [{"type": "null"}, {"type": "string"}]})), &[])]
#[case::json_connect_type(object(json!({"type": "integer", "connect.type": "int32"})), object(json!({"type": "integer"})), &["now widened to long"])]
#[case::json_default_behind_a_reference(
    object(json!({"type": "string", "default": "x"})),
    schema(json!({"properties": {"id": {"type": "string"}, "a": {"$ref": "#/definitions/a"}}, "definitions": {"a": {"type": "string", "default": "x"}}})),
    &[],
)]
#[case::avro_connect_name(typed(json!("long")), typed(json!({"type": "long", "connect.name": "org.apache.kafka.connect.data.Timestamp"})), &["now timestamp-millis"])]
#[case::avro_branches_with_one_short_name(same_short_names(), same_short_names(), &[])]
#[case::message_starts_being_used(
    proto("message A { int32 a = 1; } message B { int32 b = 1; }"),
    proto("message A { int32 a = 1; } message B { double b = 1; } message Batch { repeated B all = 1; }"),
    &[r#""B.b" is int"#],
)]
#[case::recursive_message_stops_being_used(
    proto("message A { int32 a = 1; B b = 2; } message B { B next = 1; }"),
    proto("message A { int32 a = 1; } message B { B next = 1; }"),
    &[],
)]
#[case::json_refined_property(envelope("integer"), envelope("number"), &[r#""data.total" is long"#])]
fn change_is_judged_by_its_columns(#[case] old: Version, #[case] new: Version, #[case] expected: &[&str]) {
    assert_messages(vec![old, new], expected);
}

fn envelope(kind: &str) -> Version {
    let refinement = json!({"properties": {"data": {"properties": {"total": {"type": kind}}}}});
    schema(json!({"allOf": [{"properties": {"data": {"type": "object"}}}, refinement]}))
}

fn same_short_names() -> Version {
    let event =
        |name: &str, kind: &str| json!({"type": "record", "name": name, "fields": [{"name": "n", "type": kind}]});
    typed(json!([event("v1.Event", "int"), event("v2.Event", "string")]))
}

#[rstest]
#[case::first_type(&["int", "double", "int"], true)]
#[case::second_type(&["int", "double", "int", "double"], false)]
fn only_the_return_to_the_first_type_is_an_undo(#[case] types: &[&str], #[case] is_undo: bool) {
    let found = problems_of(types.iter().map(|kind| nullable(&[("a", kind)])).collect(), false);
    assert_eq!(Vec::from_iter(found.iter().map(|(_, problem)| problem.is_undo)), [is_undo]);
}

#[test]
fn type_of_a_deleted_later_version_is_not_the_first_type() {
    let double = || nullable(&[("a", "double")]);
    let past =
        PriorVersions { previous: Some(nullable(&[("a", "int")])), rivals: vec![double()], ..PriorVersions::default() };
    assert_eq!(Vec::from_iter(problems(&double(), &past, false).iter().map(|(_, problem)| problem.is_undo)), [false]);
}

fn avro_importer(kind: &str) -> Version {
    let money = json!({"type": "record", "name": "Money", "fields": [{"name": "amount", "type": kind}]});
    let fields = json!([{"name": "a", "type": "Money"}, {"name": "b", "type": "Money"}]);
    avro(fields).importing("Money", "money", Some(&money.to_string()))
}

fn protobuf_importer(kind: &str) -> Version {
    let money = format!("syntax = \"proto3\"; message Money {{ {kind} amount = 1; }}");
    proto("import \"m.proto\"; message Order { Money a = 1; Money b = 2; }").importing("m.proto", "money", Some(&money))
}

fn json_importer(kind: &str) -> Version {
    let money = json!({"properties": {"amount": {"type": kind}}});
    let properties = json!({"a": {"$ref": "m.json"}, "b": {"$ref": "m.json"}});
    schema(json!({"properties": properties})).importing("m.json", "money", Some(&money.to_string()))
}

#[rstest]
#[case::avro(["long", "double"].map(avro_importer))]
#[case::protobuf(["int64", "double"].map(protobuf_importer))]
#[case::json(["integer", "number"].map(json_importer))]
fn change_in_a_referenced_type_is_reported_once_with_its_subject(#[case] versions: [Version; 2]) {
    let found = problems_of(versions.into(), false);
    let places: Vec<_> = found.iter().map(|(_, one)| (&*one.path, one.import.as_deref(), one.offset)).collect();
    assert_eq!(places, [("a.amount", Some("money"), None)]);
}

#[rstest]
#[case::avro(nullable(&[("a", "int")]), nullable(&[("a", "double")]), r#""name":"a""#)]
#[case::protobuf(order("int32 a = 2;"), order("double a = 2;"), "double a")]
#[case::json(object(json!({"type": "integer"})), object(json!({"type": "number"})), "number")]
fn problem_points_at_the_declaration(#[case] old: Version, #[case] new: Version, #[case] declaration: &str) {
    let text = new.text.clone();
    let offset = problems_of(vec![old, new], false)[0].1.offset.unwrap();
    assert!(text[offset..].split('}').next().unwrap().contains(declaration), "{}", &text[offset..]);
}

#[test]
fn audit_counts_an_old_change_but_not_a_safe_removal() {
    let first = avro(
        json!([{"name": "id", "type": "string"}, {"name": "a", "type": ["null", "int"]}, {"name": "b", "type": "int"}]),
    );
    let versions = vec![first, nullable(&[("a", "double"), ("b", "int")]), nullable(&[("a", "double")])];
    assert_eq!(Vec::from_iter(problems_of(versions, true).into_iter().map(|(_, one)| one.path)), ["a"]);
}

/// Messages that each have `uses` fields of the next one.
fn chain(length: usize, uses: usize) -> Version {
    let fields = |at: usize| String::from_iter((1..=uses).map(|number| format!("M{} f{number} = {number};", at + 1)));
    let messages = String::from_iter((0..length).map(|at| format!("message M{at} {{ {} }}", fields(at))));
    proto(&format!("{messages} message M{length} {{ int32 a = 1; }}"))
}

#[rstest]
#[case::deep(vec![chain(100, 1)], "nested more than 64 deep")]
#[case::much_reused(vec![chain(40, 2)], "it has too many columns")]
#[case::long_history(vec![chain(14, 2); 60], "the versions up to it have too many columns")]
#[case::unread_reference(vec![avro_importer("int").importing("Other", "other", None)], r#"reference "Other" is not known"#)]
fn result_is_unknown_beyond_the_limits(#[case] versions: Vec<Version>, #[case] why: &str) {
    assert_messages(versions, &[why, why]);
}

#[test]
fn result_is_unknown_if_a_version_is_missing() {
    let gap = Some("version 1 cannot be read".to_owned());
    let past = PriorVersions { previous: Some(nullable(&[])), gap, ..PriorVersions::default() };
    let found = problems(&nullable(&[("a", "int")]), &past, false);
    assert!(found.len() == 2 && found.iter().all(|(_, problem)| problem.is_unchecked), "{found:?}");
}
