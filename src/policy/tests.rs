//! A table for each rule and format.

use rstest::rstest;
use serde_json::{Value, json};

use super::*;
use crate::api::{Level, SchemaType};

pub(super) fn version(text: &str) -> Version {
    let schema_type = match text {
        _ if text.starts_with("syntax") => SchemaType::Protobuf,
        _ if text.contains("$schema") => SchemaType::Json,
        _ => SchemaType::Avro,
    };
    Version {
        name: "version 1".into(),
        schema_type,
        text: text.into(),
        is_from_idl: false,
        imports: Vec::new(),
        tags: FieldTags::new(),
    }
}

/// The record `shop.Order`, without `doc`.
pub(super) fn avro(fields: Value) -> Version {
    version(&json!({"type": "record", "name": "Order", "namespace": "shop", "fields": fields}).to_string())
}

/// An Avro record whose fields have these names, and defaults.
fn named(names: &[&str]) -> Version {
    avro(names.iter().map(|name| json!({"name": name, "type": "int", "default": 0})).collect())
}

/// A record with one field `a` of this type.
pub(super) fn typed(field_type: Value) -> Version {
    avro(json!([{"name": "a", "type": field_type}]))
}

pub(super) fn proto(body: &str) -> Version {
    version(&format!("syntax = \"proto3\";\npackage shop;\n{body}"))
}

pub(super) fn schema(mut document: Value) -> Version {
    document["$schema"] = json!("http://json-schema.org/draft-07/schema#");
    version(&document.to_string())
}

impl Version {
    fn tagged(self, pattern: &str, tag: &str) -> Version {
        Version { tags: [(pattern.to_owned(), vec![tag.to_owned()])].into(), ..self }
    }

    pub(super) fn importing(mut self, name: &str, subject: &str, text: Option<&str>) -> Version {
        self.imports.push(Import { name: name.into(), subject: subject.into(), text: text.map(Into::into) });
        self
    }
}

fn set(mut policy: Value) -> PolicySet {
    policy["name"] = json!("p");
    PolicySet { policies: [serde_json::from_value(policy).unwrap()].into(), context: None, origin: PolicyOrigin::Own }
}

fn scope(policy: Value) -> PolicyScope {
    PolicyScope { sets: vec![set(policy)], subjects: vec!["public.orders".into()], ..PolicyScope::default() }
}

fn after(previous: Version) -> PriorVersions {
    PriorVersions { previous: Some(previous), ..PriorVersions::default() }
}

/// The path of each violation, or `?` for a rule that could not be checked.
fn paths(policy: Value, candidate: &Version, past: &PriorVersions) -> Vec<String> {
    let path = |Violation { problem, .. }| if problem.is_unchecked { "?".to_owned() } else { problem.path };
    judge(&scope(policy), candidate, past).into_iter().map(path).collect()
}

fn first(policy: Value, candidate: &Version) -> Vec<String> {
    paths(policy, candidate, &PriorVersions::default())
}

fn enumeration(default: Option<&str>) -> Value {
    let mut all = json!({"type": "enum", "name": "State", "symbols": ["UNKNOWN", "NEW"]});
    default.into_iter().for_each(|symbol| all["default"] = json!(symbol));
    all
}

#[rstest]
#[case::avro_record_and_field(named(&["a"]), &["shop.Order", "shop.Order.a"])]
#[case::avro_blank(avro(json!([{"name": "a", "type": "int", "doc": " "}])), &["shop.Order", "shop.Order.a"])]
#[case::avro_enum(avro(json!([{"name": "a", "type": enumeration(None), "doc": "A"}])), &["shop.Order", "shop.State"])]
#[case::avro_primitive(version(r#""string""#), &[])]
#[case::protobuf_above(proto("// An order.\nmessage Order {\n  // One.\n  //\n  int32 a = 1;\n  /* Two. */ int32 b = 2;\n}"), &[])]
#[case::protobuf_behind_belongs_to_one_field(proto("// An order.\nmessage Order {\n  int32 a = 1; // One.\n  int32 b = 2;\n}"), &["shop.Order.b"])]
#[case::protobuf_detached(proto("// A licence.\n\nenum State { NEW = 0; }"), &["shop.State"])]
#[case::protobuf_behind_the_brace(proto("message Order { // An order.\n  int32 a = 1;\n}"), &["shop.Order.a"])]
#[case::protobuf_directive(proto("// buf:lint:ignore COMMENT_MESSAGE\nmessage Order {}"), &["shop.Order"])]
#[case::protobuf_import(proto("import \"c.proto\";\n// A.\nmessage A {\n  // A.\n  Card a = 1;\n}").importing("c.proto", "c.proto", Some(CARDS)), &[])]
#[case::json_constraint_in_a_branch(schema(json!({"description": "D", "properties": {"a": {"description": "A"}}, "anyOf": [{"properties": {"a": {"minLength": 1}}}]})), &[])]
#[case::json_parts_of_all_of(schema(json!({"description": "D", "allOf": [{"properties": {"a": {}}}, {"properties": {"a": {"description": "A"}}}]})), &[])]
#[case::json_other_alternative(schema(json!({"description": "D", "oneOf": [{"properties": {"a": {"description": "A"}}}, {"properties": {"a": {}}}]})), &["#/oneOf/1/properties/a"])]
#[case::protobuf_empty_comment(proto("//\nmessage Order {}"), &["shop.Order"])]
#[case::protobuf_slashes_in_a_string(proto("option go_package = \"a//b\";\nmessage Order {}"), &["shop.Order"])]
#[case::protobuf_option(proto("// An order.\nmessage Order {\n  int32 a = 1 [(confluent.field_meta).doc = \"One\"];\n}"), &[])]
#[case::json(schema(json!({"properties": {"a": {}, "b": {"description": "B"}}})), &["#", "#/properties/a"])]
#[case::json_through_a_reference(schema(json!({"description": "D", "properties": {"a": {"$ref": "#/definitions/a"}}, "definitions": {"a": {"description": "A"}}})), &[])]
#[case::json_condition_on_a_declared_property(schema(json!({"description": "D", "properties": {"a": {"description": "A"}}, "if": {"properties": {"x": {}}}, "then": {"properties": {"a": {}, "b": {}}}})), &["#/then/properties/b"])]
fn documentation(#[case] candidate: Version, #[case] expected: &[&str]) {
    let mut found = first(json!({"subjects": ["public.*"], "require": ["Documentation"]}), &candidate);
    found.sort();
    assert_eq!(found, expected);
}

#[rstest]
#[case::avro_without(typed(enumeration(None)), &["shop.State"])]
#[case::avro_with(typed(enumeration(Some("UNKNOWN"))), &[])]
#[case::avro_default_of_the_field(avro(json!([{"name": "a", "type": enumeration(None), "default": "NEW"}])), &["shop.State"])]
#[case::avro_deep(typed(json!(["null", {"type": "map", "values": {"type": "array", "items": enumeration(None)}}])), &["shop.State"])]
#[case::protobuf(proto("enum State { NEW = 0; }"), &[])]
#[case::json(schema(json!({"enum": ["NEW"]})), &[])]
fn enum_default(#[case] candidate: Version, #[case] expected: &[&str]) {
    assert_eq!(first(json!({"require": ["EnumDefault"]}), &candidate), expected);
}

#[rstest]
#[case::avro_without(typed(json!(["null", "int"])), &["shop.Order.a"])]
#[case::avro_null_last(typed(json!(["int", {"type": "null"}])), &["shop.Order.a"])]
#[case::avro_with(avro(json!([{"name": "a", "type": ["null", "int"], "default": null}])), &[])]
#[case::avro_nullable_items(typed(json!({"type": "array", "items": ["null", "int"]})), &[])]
#[case::protobuf(proto("message Order { optional int32 a = 1; }"), &[])]
#[case::json(schema(json!({"properties": {"a": {"type": ["null", "string"]}}})), &[])]
fn nullable_default(#[case] candidate: Version, #[case] expected: &[&str]) {
    assert_eq!(first(json!({"require": ["NullableDefault"]}), &candidate), expected);
}

#[rstest]
#[case::json_unstated(schema(json!({"type": "object"})), &["#"])]
#[case::json_open_on_purpose(schema(json!({"type": "object", "additionalProperties": true})), &[])]
#[case::json_nested(schema(json!({"additionalProperties": false, "properties": {"a": {"items": {"type": ["object", "null"]}}}})), &["#/properties/a/items"])]
#[case::json_unused_definition(schema(json!({"$defs": {"a": {"properties": {}}}})), &["#/$defs/a"])]
#[case::json_property_named_like_a_keyword(schema(json!({"additionalProperties": false, "properties": {"properties": {"type": "string"}}})), &[])]
#[case::json_closed_combination(schema(json!({"allOf": [{"properties": {"a": {}}}, {"properties": {"b": {}}}], "unevaluatedProperties": false})), &[])]
#[case::json_constraint_in_a_branch(schema(json!({"additionalProperties": false, "anyOf": [{"properties": {}}]})), &[])]
#[case::json_alternatives(schema(json!({"type": "object", "oneOf": [{"additionalProperties": false}, {"properties": {}}]})), &["#/oneOf/1"])]
#[case::json_data(schema(json!({"const": {"type": "object"}})), &[])]
#[case::json_recursive(schema(json!({"properties": {"next": {"$ref": "#"}}})), &["#"])]
#[case::avro(named(&["a"]), &[])]
#[case::protobuf(proto("message Order {}"), &[])]
fn explicit_additional_properties(#[case] candidate: Version, #[case] expected: &[&str]) {
    assert_eq!(first(json!({"require": ["ExplicitAdditionalProperties"]}), &candidate), expected);
}

#[rstest]
#[case::avro_snake("snake_case", named(&["a_1", "aB", "_a", "a__b", "a_"]), &["shop.Order.aB", "shop.Order._a", "shop.Order.a__b", "shop.Order.a_"])]
#[case::avro_camel("camelCase", named(&["aB1", "a_b", "Ab"]), &["shop.Order.a_b", "shop.Order.Ab"])]
#[case::avro_nested("snake_case", typed(json!({"type": "record", "name": "bank.Card", "fields": [{"name": "aB", "type": "int"}]})), &["bank.Card.aB"])]
#[case::protobuf("snake_case", proto("message Order { message Line { oneof x { int32 aB = 1; } } map<string, Line> cD = 1; }"), &["shop.Order.Line.aB", "shop.Order.cD"])]
#[case::json("snake_case", schema(json!({"oneOf": [{"properties": {"a-b": {}}}], "required": ["cD"]})), &["#/oneOf/0/properties/a-b"])]
fn field_names(#[case] style: &str, #[case] candidate: Version, #[case] expected: &[&str]) {
    assert_eq!(first(json!({"fieldNames": style}), &candidate), expected);
}

#[rstest]
#[case::avro_present(named(&["id"]), &[])]
#[case::avro_only_nested(typed(json!({"type": "record", "name": "Line", "fields": [{"name": "id", "type": "int"}]})), &["shop.Order"])]
#[case::avro_primitive(version(r#""bytes""#), &[""])]
#[case::avro_branch(version(r#"["null", "shop.Order"]"#).importing("shop.Order", "public.order", Some(&named(&["a"]).text)), &["shop.Order"])]
#[case::protobuf_first_message(proto("message Order { int32 id = 1; } message Line {}"), &[])]
#[case::protobuf_later_message(proto("enum State { NEW = 0; } message Line {} message Order { int32 id = 1; }"), &["shop.Line"])]
#[case::json_through_all_of(schema(json!({"allOf": [{"$ref": "#/$defs/a"}], "$defs": {"a": {"properties": {"id": {}}}}})), &[])]
#[case::json_each_alternative(schema(json!({"oneOf": [{"type": "null"}, {"properties": {"id": {}}}, {"properties": {"id": {}}}]})), &[])]
#[case::json_one_alternative(schema(json!({"oneOf": [{"properties": {"id": {}}}, {"properties": {}}]})), &["#"])]
#[case::json_only_nested(schema(json!({"properties": {"a": {"properties": {"id": {}}}}})), &["#"])]
fn fields(#[case] candidate: Version, #[case] expected: &[&str]) {
    assert_eq!(first(json!({"fields": ["id"]}), &candidate), expected);
}

fn shared_person() -> Version {
    let person = json!({"$ref": "#/$defs/p"});
    schema(json!({"properties": {"a": person, "b": person}, "$defs": {"p": {"properties": {"email": {}}}}}))
}

#[rstest]
#[case::avro_any_case(named(&["workEMail", "name"]), &["shop.Order.workEMail"])]
#[case::avro_inline(avro(json!([{"name": "email", "type": "string", "confluent:tags": ["PII"]}])), &[])]
#[case::avro_other_tag(named(&["email"]).tagged("**.email", "pii"), &["shop.Order.email"])]
#[case::avro_metadata(named(&["email"]).tagged("shop.*.email", "PII"), &[])]
#[case::avro_star_is_one_step(named(&["email"]).tagged("*.email", "PII"), &["shop.Order.email"])]
#[case::protobuf_option(proto(r#"message Order { string email = 1 [(confluent.field_meta).tags = "A", (confluent.field_meta).tags = "PII"]; }"#), &[])]
#[case::protobuf_aggregate(proto(r#"message Order { string email = 1 [(confluent.field_meta) = {doc: "x", tags: ["A", "PII"]}]; }"#), &[])]
#[case::protobuf_other_option(proto(r#"message Order { string email = 1 [(confluent.field_meta).doc = "PII", (other).tags = "PII"]; }"#), &["shop.Order.email"])]
#[case::protobuf_metadata(proto("message Order { string email = 1; }").tagged("shop.Order.email", "PII"), &[])]
#[case::json_inline(schema(json!({"properties": {"email": {"confluent:tags": ["PII"]}}})), &[])]
#[case::json_metadata(schema(json!({"properties": {"a": {"properties": {"email": {}}}}})).tagged("$.a.email", "PII"), &[])]
#[case::json_contains(schema(json!({"contains": {"properties": {"email": {}}}})), &["#/contains/properties/email"])]
#[case::json_one_of_two_places(shared_person().tagged("$.a.email", "PII"), &["#/$defs/p/properties/email"])]
#[case::json_all_places(shared_person().tagged("**.email", "PII"), &[])]
fn tags(#[case] candidate: Version, #[case] expected: &[&str]) {
    assert_eq!(first(json!({"tags": [{"fields": ["*email*"], "tag": "PII"}]}), &candidate), expected);
}

#[rstest]
#[case::permitted(named(&["a"]), None, 0)]
#[case::other(schema(json!({})), None, 1)]
#[case::as_before(schema(json!({})), Some(schema(json!({}))), 0)]
#[case::changed(proto(""), Some(schema(json!({}))), 1)]
fn schema_types(#[case] candidate: Version, #[case] previous: Option<Version>, #[case] count: usize) {
    assert_eq!(
        paths(json!({"schemaTypes": ["AVRO"]}), &candidate, &PriorVersions { previous, ..PriorVersions::default() })
            .len(),
        count
    );
}

fn with_b(field_type: &str, default: Value) -> Version {
    avro(json!([{"name": "b", "type": field_type, "default": default}]))
}

fn symbols(all: &[&str]) -> Version {
    typed(json!({"type": "enum", "name": "State", "symbols": all}))
}

fn history(previous: Version, older: Version) -> PriorVersions {
    PriorVersions { older: vec![older], ..after(previous) }
}

#[rstest]
#[case::first_version("FULL", typed(json!("int")), PriorVersions::default(), 0)]
#[case::avro_backward("BACKWARD", named(&[]), after(typed(json!("int"))), 0)]
#[case::avro_forward("FULL", named(&[]), after(typed(json!("int"))), 1)]
#[case::protobuf("BACKWARD", proto("message A { string a = 1; }"), after(proto("message A { int32 a = 1; }")), 1)]
#[case::json_is_strict("BACKWARD", schema(json!({"properties": {"a": {"type": "string"}}})), after(schema(json!({"properties": {}}))), 1)]
#[case::another_format("BACKWARD", proto("message A {}"), after(named(&[])), 1)]
#[case::older_version_is_ignored("FULL", with_b("string", json!("")), history(named(&[]), named(&["b"])), 0)]
#[case::older_version("BACKWARD_TRANSITIVE", with_b("string", json!("")), history(named(&[]), named(&["b"])), 1)]
#[case::older_break_that_the_previous_version_has(
    "FULL_TRANSITIVE", named(&["a", "b"]), history(named(&["b"]), with_b("string", json!(""))), 0
)]
#[case::older_break_that_is_partly_repaired("BACKWARD_TRANSITIVE", symbols(&["A", "B"]), history(symbols(&["A"]), symbols(&["A", "B", "C"])), 0)]
#[case::older_version_with_an_unread_import("FULL_TRANSITIVE", named(&[]), history(named(&[]), typed(json!("Card")).importing("Card", "c", None)), 1)]
#[case::older_version_that_does_not_parse("FULL_TRANSITIVE", named(&[]), history(named(&[]), typed(json!("Card"))), 1)]
#[case::deleted_version_that_does_not_parse("BACKWARD", named(&[]), PriorVersions { rivals: vec![typed(json!("Card"))], ..after(named(&[])) }, 1)]
#[case::deleted_version("BACKWARD", with_b("string", json!("")), PriorVersions { rivals: vec![named(&["b"])], ..after(named(&[])) }, 1)]
#[case::unknown_version("BACKWARD", named(&[]), PriorVersions { gap: Some("why".into()), ..PriorVersions::default() }, 1)]
fn minimum_level(#[case] level: &str, #[case] candidate: Version, #[case] past: PriorVersions, #[case] count: usize) {
    assert_eq!(paths(json!({"minimumLevel": level}), &candidate, &past).len(), count);
}

#[rstest]
#[case::avro("RenameWithoutAlias", named(&["user"]), named(&["user_name"]), 1)]
#[case::avro_that_only_an_override_passes("RenameWithoutAlias", typed(json!("int")), avro(json!([{"name": "b", "type": "int"}])), 1)]
#[case::avro_with_alias("RenameWithoutAlias", named(&["a"]), avro(json!([{"name": "b", "type": "int", "aliases": ["a"]}])), 0)]
#[case::avro_other_code("DefaultChanged", named(&["user"]), named(&["user_name"]), 0)]
#[case::avro_informational("PrecisionLost", typed(json!("long")), typed(json!("double")), 1)]
#[case::protobuf("NumberNotReserved", proto("message A { int32 a = 1; }"), proto("message A {}"), 1)]
#[case::protobuf_reserved(
    "NumberNotReserved",
    proto("message A { int32 a = 1; }"),
    proto(r#"message A { reserved 1; reserved "a"; }"#),
    0
)]
#[case::json("RenameWithoutAlias", schema(json!({"properties": {"user_id": {"type": "string"}}})), schema(json!({"properties": {"userId": {"type": "string"}}})), 1)]
fn fail_on(#[case] code: &str, #[case] previous: Version, #[case] candidate: Version, #[case] count: usize) {
    let found = judge(&scope(json!({"failOn": [code]})), &candidate, &after(previous));
    assert_eq!(found.len(), count, "{found:?}");
    assert!(found.iter().all(|violation| !violation.fix().words().contains("acknowledge")), "{found:?}");
}

#[rstest]
#[case::other_type("int64 c = 2;", 1)]
#[case::same_type("string c = 2;", 1)]
#[case::same_field("string b = 2;", 0)]
#[case::other_number("string c = 3;", 0)]
fn number_of_an_older_version_is_not_reused(#[case] field: &str, #[case] count: usize) {
    let message = |field: &str| proto(&format!("message A {{ string a = 1; {field} }}"));
    let past = history(message(""), message("string b = 2;"));
    assert_eq!(paths(json!({"failOn": ["NumberReused"]}), &message(field), &past).len(), count);
}

#[rstest]
#[case::transitive("BACKWARD_TRANSITIVE", 1)]
#[case::latest_only("BACKWARD", 0)]
fn loss_since_an_older_version_counts_at_a_transitive_level(#[case] level: &str, #[case] count: usize) {
    let past = history(named(&["id"]), named(&["id", "user_id"]));
    let policy = json!({"minimumLevel": level, "failOn": ["RenameWithoutAlias"]});
    assert_eq!(paths(policy, &named(&["id", "userId"]), &past).len(), count);
}

#[test]
fn advice_beyond_the_limit_is_not_passed() {
    let message = |prefix: &str, count| {
        let fields: String = (1..=count).map(|number| format!("int32 {prefix}{number} = {number};")).collect();
        proto(&format!("message A {{ {fields} }}"))
    };
    assert_eq!(paths(json!({"failOn": ["NumberNotReserved"]}), &message("b", 1100), &after(message("a", 1101))), ["?"]);
}

#[test]
fn outline_of_long_names_is_refused() {
    let (long, numbers) = ("a".repeat(40_000), 0..6_000);
    let properties: Value = numbers.clone().map(|number| (format!("p{number}"), json!({}))).collect();
    let fields: Value = numbers.clone().map(|number| json!({"name": format!("f{number}"), "type": "int"})).collect();
    let lines: String = numbers.map(|number| format!("int32 f{number} = {};", number + 1)).collect();
    for candidate in [
        schema(json!({"properties": {&long: {"properties": properties}}})),
        version(&json!({"type": "record", "name": "R", "namespace": long, "fields": fields}).to_string()),
        proto(&format!("message {long} {{ {lines} }}")),
    ] {
        assert_eq!(first(json!({"fieldNames": "snake_case"}), &candidate), ["?"]);
    }
}

#[test]
fn violation_without_its_previous_version_gets_no_advice_to_rename() {
    let past = PriorVersions { gap: Some("the version is gone".into()), ..PriorVersions::default() };
    assert_eq!(paths(json!({"fieldNames": "snake_case"}), &named(&["userId"]), &past), ["?"]);
}

fn inline_address() -> Version {
    schema(json!({"properties": {"a": {"properties": {"zipCode": {}}}}}))
}

/// A `oneOf` with a branch for each of these `email` properties.
fn alternatives(emails: &[&Value]) -> Version {
    schema(json!({"oneOf": Vec::from_iter(emails.iter().map(|email| json!({"properties": {"email": email}})))}))
}

fn pii() -> Value {
    json!({"confluent:tags": ["PII"]})
}

fn replaced(version: Version, from: &str, to: &str) -> Version {
    Version { text: version.text.replace(from, to).into(), ..version }
}

#[rstest]
#[case::other_namespace(named(&["userId"]), replaced(named(&["userId"]), "shop", "bank"), &[])]
#[case::other_record_name(named(&["userId"]), replaced(named(&["userId"]), "Order", "Sale"), &[])]
#[case::other_package(proto("message A { int32 aB = 1; }"), replaced(proto("message A { int32 aB = 1; }"), "shop", "bank"), &[])]
#[case::json_other_branch(alternatives(&[&json!({}), &pii()]), alternatives(&[&json!({}), &json!({})]), &["#/oneOf/1/properties/email"])]
#[case::json_branches_swapped(alternatives(&[&json!({}), &pii()]), alternatives(&[&pii(), &json!({})]), &[])]
#[case::json_definition_is_now_used(schema(json!({"$defs": {"p": {"properties": {"email": {}}}}})), shared_person(), &["#/$defs/p/properties/email"])]
#[case::kept(named(&["userId"]), named(&["first", "userId"]), &[])]
#[case::added(named(&["userId"]), named(&["userId", "lastName"]), &["shop.Order.lastName"])]
#[case::same_name_in_another_type(proto("message A { int32 aB = 1; }"), proto("message A { int32 aB = 1; } message B { int32 aB = 1; }"), &["shop.B.aB"])]
#[case::json_moved_into_a_definition(inline_address(), schema(json!({"properties": {"a": {"$ref": "#/$defs/a"}}, "$defs": {"a": {"properties": {"zipCode": {}}}}})), &[])]
#[case::tag_removed(named(&["email"]).tagged("**.email", "PII"), named(&["email"]), &["shop.Order.email"])]
fn violation_counts_unless_the_previous_version_has_it(
    #[case] previous: Version,
    #[case] candidate: Version,
    #[case] expected: &[&str],
) {
    let policy = json!({"fieldNames": "snake_case", "tags": [{"fields": ["email"], "tag": "PII"}]});
    assert_eq!(paths(policy, &candidate, &after(previous)), expected);
}

#[test]
fn audit_counts_old_violations_too() {
    let (scope, kept) = (scope(json!({"fieldNames": "snake_case"})), named(&["userId"]));
    assert_eq!(audit(&scope, &kept, &after(kept.clone())).len(), 1);
}

const CARD: &str = r#"{"type": "record", "name": "Card", "fields": [{"name": "cardId", "type": "int"}]}"#;
const CARDS: &str = "syntax = \"proto3\"; message Card { int32 cardId = 1; } message Unused { int32 aB = 1; }";

#[rstest]
#[case::avro(typed(json!("Card")).importing("Card", "common.card", Some(CARD)), &["Card.cardId"])]
#[case::avro_covered(typed(json!("Card")).importing("Card", "public.card", Some(CARD)), &[])]
#[case::avro_unread(typed(json!("Card")).importing("Card", "common.card", None), &["?"])]
#[case::avro_unread_but_covered(typed(json!("Card")).importing("Card", "public.card", None), &[])]
#[case::protobuf_used_types(proto("import \"c.proto\"; message A { Card a = 1; }").importing("c.proto", "c.proto", Some(CARDS)), &["Card.cardId"])]
#[case::json(schema(json!({"properties": {"a": {"$ref": "./c.json#/properties/a"}}})).importing("c.json", "c", Some(&inline_address().text)), &["c.json#/properties/a/properties/zipCode"])]
fn imported_types_count_unless_their_subject_is_covered(#[case] candidate: Version, #[case] expected: &[&str]) {
    assert_eq!(first(json!({"subjects": ["public.*"], "fieldNames": "snake_case"}), &candidate), expected);
}

fn exception(subject: &str, rule: &str) -> Value {
    json!({"exceptions": [{"subjects": [subject], "rule": rule, "reason": "old"}]})
}

fn team(name: &str) -> Value {
    json!({"namespaceSelector": {"matchLabels": {"team": name}}})
}

#[rstest]
#[case::all_subjects(json!({}), |_: &mut PolicyScope| {}, true)]
#[case::other_subjects(json!({"subjects": ["cdc.*"]}), |_: &mut PolicyScope| {}, false)]
#[case::excluded(json!({"excludeSubjects": ["*.orders"]}), |_: &mut PolicyScope| {}, false)]
#[case::alias(json!({"subjects": ["cdc.*"]}), |it: &mut PolicyScope| it.subjects.push("cdc.a".into()), true)]
#[case::context(json!({"subjects": ["a"]}), |it: &mut PolicyScope| (it.subjects[0], it.sets[0].context) = (":.eu:a".into(), Some("eu".into())), true)]
#[case::other_context(json!({}), |it: &mut PolicyScope| it.subjects[0] = ":.eu:a".into(), true)]
#[case::other_context_than_a_shared_registry(json!({}), |it: &mut PolicyScope| (it.sets[0].context, it.sets[0].origin) = (Some("eu".into()), PolicyOrigin::Shared), false)]
#[case::shared_registry_without_a_context(json!({}), |it: &mut PolicyScope| (it.subjects[0], it.sets[0].origin) = (":.eu:a".into(), PolicyOrigin::Shared), true)]
#[case::other_labels(team("bank"), |it: &mut PolicyScope| it.namespace.labels = Some([("team".into(), "shop".into())].into()), false)]
#[case::unknown_labels(team("bank"), |it: &mut PolicyScope| it.namespace.name = Some("shop".into()), true)]
#[case::other_name(json!({"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "bank"}}}), |it: &mut PolicyScope| it.namespace.name = Some("shop".into()), false)]
#[case::only_in_the_base(json!({}), |it: &mut PolicyScope| it.former_sets = std::mem::take(&mut it.sets), true)]
#[case::exception(exception("public.*", "EnumDefault"), |_: &mut PolicyScope| {}, false)]
#[case::exception_for_all_entries(exception("public.*", "require"), |_: &mut PolicyScope| {}, false)]
#[case::exception_for_another_rule(exception("public.*", "Documentation"), |_: &mut PolicyScope| {}, true)]
#[case::exception_for_another_subject(exception("cdc.*", "EnumDefault"), |_: &mut PolicyScope| {}, true)]
fn policy_applies(#[case] mut policy: Value, #[case] edit: fn(&mut PolicyScope), #[case] expected: bool) {
    policy["require"] = json!(["EnumDefault"]);
    let mut scope = scope(policy);
    edit(&mut scope);
    assert_eq!(judge(&scope, &typed(enumeration(None)), &PriorVersions::default()).len(), usize::from(expected));
}

#[test]
fn message_names_the_policy_its_contact_the_field_and_the_fix() {
    let found = judge(
        &scope(json!({"contact": "#x", "fieldNames": "snake_case"})),
        &named(&["userID"]),
        &PriorVersions::default(),
    );
    let expected = r#"policy "p" (#x), rule fieldNames: field "Order.userID" is not snake_case; name it "user_id""#;
    assert_eq!(found[0].warning().message().words(), expected);
    let found = judge(
        &scope(json!({"fieldNames": "snake_case"})),
        &schema(json!({"properties": {"$a": {}}})),
        &PriorVersions::default(),
    );
    assert_eq!(found[0].problem.message.words(), r#"property "$a" is not snake_case"#);
}

#[rstest]
#[case::enum_under_full(typed(enumeration(None)), Level::Full, Some("EnumWithoutDefault"))]
#[case::enum_under_backward(typed(enumeration(None)), Level::BackwardTransitive, None)]
#[case::enum_with_default(typed(enumeration(Some("UNKNOWN"))), Level::Forward, None)]
#[case::open_under_backward(schema(json!({"properties": {}})), Level::Backward, Some("ModelLeftOpen"))]
#[case::open_under_forward(schema(json!({"properties": {}})), Level::Forward, None)]
#[case::open_on_purpose(schema(json!({"properties": {}, "additionalProperties": true})), Level::Backward, None)]
#[case::protobuf(proto("enum State { NEW = 0; }"), Level::Full, None)]
fn first_version_gets_advice_only_under_a_level_that_will_refuse(
    #[case] candidate: Version,
    #[case] level: Level,
    #[case] expected: Option<&str>,
) {
    assert_eq!(
        first_version_advice(&candidate, &[level]).map(|first_version_advice| first_version_advice.code.as_str()),
        expected
    );
}

fn reverted() -> PriorVersions {
    PriorVersions {
        precedents: vec![Precedent { tags: FieldTags::new(), elsewhere: None }],
        ..after(named(&["user_id"]))
    }
}

#[rstest]
#[case::field_names(json!({"fieldNames": "snake_case"}), named(&["userId"]), true)]
#[case::fields(json!({"fields": ["user_id"]}), named(&["userId"]), true)]
#[case::require(json!({"require": ["Documentation"]}), named(&["userId"]), true)]
#[case::schema_types(json!({"schemaTypes": ["AVRO"]}), proto("message A {}"), true)]
#[case::minimum_level(json!({"minimumLevel": "BACKWARD"}), typed(json!("int")), false)]
#[case::fail_on(json!({"failOn": ["RenameWithoutAlias"]}), named(&["userId"]), false)]
fn revert_is_excused_only_from_rules_on_the_text(
    #[case] policy: Value,
    #[case] candidate: Version,
    #[case] is_excused: bool,
) {
    assert!(!paths(policy.clone(), &candidate, &PriorVersions { precedents: Vec::new(), ..reverted() }).is_empty());
    assert_eq!(paths(policy, &candidate, &reverted()).is_empty(), is_excused);
}

#[test]
fn revert_may_not_remove_a_tag() {
    let policy = json!({"tags": [{"fields": ["email"], "tag": "PII"}]});
    let candidate = named(&["email"]);
    let past =
        PriorVersions { precedents: reverted().precedents, ..after(candidate.clone().tagged("**.email", "PII")) };
    assert_eq!(paths(policy, &candidate, &past), ["shop.Order.email"]);
}

#[test]
fn copy_of_another_subject_may_not_drop_its_tags() {
    let policy = json!({"tags": [{"fields": ["email"], "tag": "PII"}]});
    let candidate = named(&["email"]);
    let original = Precedent { tags: FieldTags::new(), elsewhere: Some(scope(policy.clone())) };
    let mut past = PriorVersions { precedents: vec![original], ..PriorVersions::default() };
    assert!(paths(policy.clone(), &candidate, &past).is_empty());

    past.precedents[0].tags = candidate.clone().tagged("**.email", "PII").tags;
    assert_eq!(paths(policy, &candidate, &past), ["shop.Order.email"]);
}

#[rstest]
#[case::same_policy(json!({}), PriorVersions::default(), true)]
#[case::not_a_first_version(json!({}), after(named(&[])), false)]
#[case::unknown_past(json!({}), PriorVersions { gap: Some("why".into()), ..PriorVersions::default() }, false)]
#[case::outside_the_policy(json!({"excludeSubjects": ["other"]}), PriorVersions::default(), false)]
#[case::selector_is_assumed(json!({"namespaceSelector": {"matchLabels": {"a": "b"}}}), PriorVersions::default(), false)]
#[case::exception(json!({"exceptions": [{"subjects": ["other"], "rule": "fieldNames", "reason": "old"}]}), PriorVersions::default(), false)]
fn copy_of_another_subject_is_excused_under_the_same_policy(
    #[case] mut policy: Value,
    #[case] mut past: PriorVersions,
    #[case] is_excused: bool,
) {
    policy["fieldNames"] = json!("snake_case");
    let mut other = PolicyScope { subjects: vec!["other".into()], ..scope(policy.clone()) };
    other.namespace.name = Some("billing".into());
    past.precedents.push(Precedent { tags: FieldTags::new(), elsewhere: Some(other) });

    assert_eq!(paths(policy, &named(&["userId"]), &past).is_empty(), is_excused);
}

#[rstest]
#[case::own(json!({"subjects": ["{namespace}.*"]}), Some("public"), true)]
#[case::other(json!({"subjects": ["{namespace}.*"]}), Some("shop"), false)]
#[case::unknown_name(json!({"subjects": ["{namespace}.*"]}), None, true)]
#[case::beside_a_wildcard(json!({"subjects": ["{namespace}*"]}), Some("pub"), true)]
#[case::excluded(json!({"excludeSubjects": ["{namespace}.orders"]}), Some("public"), false)]
#[case::other_is_excluded(json!({"excludeSubjects": ["{namespace}.orders"]}), Some("shop"), true)]
#[case::exception(json!({"exceptions": [{"subjects": ["{namespace}.o*"], "rule": "fieldNames", "reason": "old"}]}), Some("public"), false)]
#[case::exception_of_another(json!({"exceptions": [{"subjects": ["{namespace}.o*"], "rule": "fieldNames", "reason": "old"}]}), Some("shop"), true)]
fn placeholder_stands_for_the_schemas_namespace(
    #[case] mut policy: Value,
    #[case] name: Option<&str>,
    #[case] applies: bool,
) {
    policy["fieldNames"] = json!("snake_case");
    let mut scope = scope(policy);
    scope.namespace.name = name.map(str::to_owned);

    assert_eq!(judge(&scope, &named(&["userId"]), &PriorVersions::default()).len(), usize::from(applies));
}
