//! Tests which consumers hold a change.

use rstest::rstest;

use super::*;
use crate::api::{Reason, SchemaType};

const ORIGINAL: &str = "id user_id";
const MISSING: Gap = Gap { reason: Some(Reason::ConfigMapNotFound), is_stalled: false };
const PROTO: &str = r#"syntax = "proto3"; message Order { string id = 1; }"#;
const TWO_MESSAGES: &str = r#"syntax = "proto3"; message Order { string id = 1; } message Refund { string id = 1; }"#;
const PAID: &str = r#"{"type": "enum", "name": "State", "symbols": ["UNKNOWN", "PAID"], "default": "UNKNOWN"}"#;
const SETTLED: &str = r#"{"type": "enum", "name": "State", "symbols": ["UNKNOWN", "SETTLED"], "default": "UNKNOWN"}"#;

/// An Avro record with these optional fields. Text with a brace is taken as it is.
fn source(fields: &str) -> ConsumerSchema {
    let field = |name| format!(r#"{{"name": "{name}", "type": "string", "default": ""}}"#);
    let all: Vec<_> = fields.split(' ').map(field).collect();
    let record = format!(r#"{{"type": "record", "name": "Order", "fields": [{}]}}"#, all.join(", "));
    let text = if fields.contains('{') { fields } else { &record };
    let schema_type = if fields.starts_with("syntax") { SchemaType::Protobuf } else { SchemaType::Avro };
    ConsumerSchema { schema_type, text: text.into(), references: Vec::new(), reading: Reading::New }
}

/// `versions` are the latest one and the last applied one.
fn judged(
    versions: &[&str],
    candidate: &str,
    reader: Result<&str, Gap>,
    enforcement: Enforcement,
) -> Option<AffectedConsumer> {
    let mut versions = versions.iter().copied().map(source);
    let predecessors = Predecessors { latest: versions.next(), applied: versions.next() };
    let key = ObjectKey { namespace: "billing".into(), name: "invoicing".into() };
    let consumer = Consumer { contact: Some("#billing".into()), ..Consumer::new(key, None, enforcement) };
    ParsedChange::new(&predecessors, &source(candidate))
        .judge(consumer, reader.map(source).as_ref().map_err(|gap| *gap))
}

#[rstest]
#[case::read_field_removed(&[ORIGINAL], "id", Ok("user_id"), true)]
#[case::other_field_removed(&[ORIGINAL], "user_id", Ok("user_id"), false)]
#[case::missing_input(&[ORIGINAL], "user_id", Err(MISSING), true)]
#[case::invalid_text(&[ORIGINAL], "user_id", Ok("{"), true)]
#[case::other_format(&[ORIGINAL], "user_id", Ok(PROTO), true)]
#[case::missing_input_and_added_field(&[ORIGINAL], "id user_id note", Err(MISSING), false)]
#[case::missing_input_and_removed_message(&[TWO_MESSAGES], PROTO, Err(MISSING), true)]
#[case::missing_input_and_added_message(&[PROTO], TWO_MESSAGES, Err(MISSING), false)]
#[case::missing_input_and_renamed_symbol(&[PAID], SETTLED, Err(MISSING), true)]
#[case::consumer_is_ready_for_the_new_format(&[ORIGINAL], PROTO, Ok(PROTO), false)]
#[case::change_cannot_be_analysed(&[ORIGINAL], "{", Ok("user_id"), true)]
#[case::field_of_the_applied_version(&["id", ORIGINAL], "id userId", Ok("user_id"), true)]
#[case::missing_input_and_field_of_the_applied_version(&["id", ORIGINAL], "id userId", Err(MISSING), true)]
#[case::no_predecessor_and_unfilled_field(&[], "id userId", Ok("user_id"), true)]
#[case::no_predecessor_and_matching_text(&[], "id userId", Ok("userId"), false)]
#[case::no_predecessor_and_missing_input(&[], ORIGINAL, Err(MISSING), true)]
fn only_a_blocking_consumer_holds_a_change_that_may_break_it(
    #[case] versions: &[&str],
    #[case] candidate: &str,
    #[case] reader: Result<&str, Gap>,
    #[case] is_held: bool,
) {
    let blocks = |enforcement| judged(versions, candidate, reader, enforcement).is_some_and(|found| found.blocks());
    assert_eq!([blocks(Enforcement::Block), blocks(Enforcement::Warn)], [is_held, false]);
}

#[test]
fn hold_of_an_unevaluated_consumer_names_its_contact_and_the_cause() {
    let held = judged(&[ORIGINAL], "id", Err(MISSING), Enforcement::Block).unwrap();
    assert_eq!(
        held.message(false).words(),
        r#"consumer "billing/invoicing" (#billing) cannot be evaluated (ConfigMapNotFound), so it counts as a reader of everything, and reads field "user_id", which this version no longer writes; keep the field, or ask its team to correct that consumer"#
    );
}

const REFUNDED: &str =
    r#"{"type": "enum", "name": "State", "symbols": ["UNKNOWN", "PAID", "REFUNDED"], "default": "UNKNOWN"}"#;
const OPEN_ENUM: &str = r#"syntax = "proto3"; message Order { State state = 1; } enum State { NEW = 0; }"#;
const LONGER_ENUM: &str = r#"syntax = "proto3"; message Order { State state = 1; } enum State { NEW = 0; PAID = 1; }"#;
const OPEN_OBJECT: &str = r#"{"type": "object", "properties": {"id": {}}}"#;
const LONGER_OBJECT: &str = r#"{"type": "object", "properties": {"id": {}, "note": {}}}"#;

/// The consumer declares the candidate's own text, so only its pods can be harmed.
#[rstest]
#[case::removed_field(ORIGINAL, "id", false, Some("may run code that reads field \"user_id\""))]
#[case::added_field("id", ORIGINAL, false, None)]
#[case::added_field_that_it_held("id", ORIGINAL, true, Some("its earlier schema held this version"))]
#[case::symbol_of_an_enum_with_a_default(PAID, REFUNDED, false, Some("adds the value \"REFUNDED\" to enum \"State\""))]
#[case::value_of_an_open_enum(OPEN_ENUM, LONGER_ENUM, false, Some("adds the value \"PAID\""))]
#[case::property_of_an_open_object(OPEN_OBJECT, LONGER_OBJECT, false, Some("adds property \"note\""))]
fn consumer_that_is_not_rolled_out_holds_what_could_break_an_unknown_reader(
    #[case] latest: &str,
    #[case] candidate: &str,
    #[case] has_held: bool,
    #[case] expected: Option<&str>,
) {
    let source = |text: &str| match text.contains("properties") {
        true => ConsumerSchema { schema_type: SchemaType::Json, ..source(text) },
        false => source(text),
    };
    let (predecessors, candidate) = (Predecessors { latest: Some(source(latest)), applied: None }, source(candidate));
    let key = ObjectKey { namespace: "billing".into(), name: "invoicing".into() };
    let hold = |pods: Pods| {
        let consumer = Consumer { pods, has_held, ..Consumer::new(key.clone(), None, Enforcement::Block) };
        ParsedChange::new(&predecessors, &candidate).judge(consumer, Ok(&candidate)).filter(AffectedConsumer::blocks)
    };

    assert_eq!(hold(Pods::AsDeclared), None);
    let message = hold(Pods::Awaited(RolloutDelay::NoPods)).map(|held| held.message(false).words());
    assert_eq!(message.is_some(), expected.is_some(), "{message:?}");
    assert!(message.iter().zip(expected).all(|(message, part)| message.contains(part)), "{message:?}");
}

/// A record with the field `id`, and the field `inner` of this type.
fn nesting(inner: &str) -> ConsumerSchema {
    let inner = source(inner).text.replace("Order", "Inner");
    let fields = format!(r#"{{"name": "id", "type": "string"}}, {{"name": "inner", "type": {inner}}}"#);
    source(&format!(r#"{{"type": "record", "name": "Order", "fields": [{fields}]}}"#))
}

fn proto(body: &str) -> ConsumerSchema {
    source(&format!(r#"syntax = "proto3"; message Order {{ {body} }}"#))
}

/// A JSON object with these string properties, and further keywords.
fn object(names: &str, keywords: &str) -> ConsumerSchema {
    let all: Vec<_> = names.split(' ').map(|name| format!(r#""{name}": {{"type": "string"}}"#)).collect();
    let text = format!(r#"{{{keywords} "type": "object", "properties": {{{}}}}}"#, all.join(", "));
    ConsumerSchema { schema_type: SchemaType::Json, ..source(&text) }
}

/// A record with `id` and more fields than the engine lists problems. `user_id` comes last.
fn wide() -> ConsumerSchema {
    let names: Vec<_> = (0..200).map(|number| format!("f{number}")).collect();
    source(&format!("id {} user_id", names.join(" ")))
}

const ALIASED: &str =
    r#"{"type": "record", "name": "Order", "fields": [{"name": "user", "aliases": ["user_id"], "type": "string"}]}"#;
const CLOSED: &str = r#""additionalProperties": false,"#;
const A: &str = "string a = 1;";
const A_AND_B: &str = "string a = 1; string b = 2;";
const ONE_VALUE: &str = "string a = 1; E e = 2; enum E { X = 0; }";
const TWO_VALUES: &str = "string a = 1; E e = 2; enum E { X = 0; Y = 1; }";

/// Whether a consumer that declares `candidate` holds it for pods that read with `earlier`.
fn holds_for(earlier: &ConsumerSchema, latest: &ConsumerSchema, candidate: &ConsumerSchema, has_held: bool) -> bool {
    let key = ObjectKey { namespace: "billing".into(), name: "invoicing".into() };
    let consumer = Consumer {
        pods: Pods::Awaited(RolloutDelay::NoPods),
        earlier_fields: earlier.declared_fields(),
        has_held,
        ..Consumer::new(key, None, Enforcement::Block)
    };
    let predecessors = Predecessors { latest: Some(latest.clone()), applied: None };
    ParsedChange::new(&predecessors, candidate).judge(consumer, Ok(candidate)).is_some_and(|found| found.blocks())
}

#[rstest]
#[case::unread_field(source("id"), source(ORIGINAL), source("id"), false)]
#[case::read_field(source("user_id"), source(ORIGINAL), source("id"), true)]
#[case::read_through_an_alias(source(ALIASED), source(ORIGINAL), source("id"), true)]
#[case::read_field_after_many_others(source("user_id"), wide(), source("id"), true)]
#[case::unread_nested_field(nesting("a"), nesting("a b"), nesting("a"), false)]
#[case::read_nested_field(nesting("b"), nesting("a b"), nesting("a"), true)]
#[case::same_name_in_an_unread_record(source("id"), nesting("a id"), nesting("a"), false)]
#[case::symbol_of_an_unread_enum(source("id"), nesting(PAID), nesting(REFUNDED), false)]
#[case::symbol_of_a_read_enum(nesting(PAID), nesting(PAID), nesting(REFUNDED), true)]
#[case::other_format(source("id"), source(ORIGINAL), source(PROTO), true)]
#[case::unread_number(proto(A), proto(A_AND_B), proto(A), false)]
#[case::number_read_under_another_name(proto("string c = 2;"), proto(A_AND_B), proto(A), true)]
#[case::value_of_an_unread_enum(proto(A), proto(ONE_VALUE), proto(TWO_VALUES), false)]
#[case::value_of_a_read_enum(proto(ONE_VALUE), proto(ONE_VALUE), proto(TWO_VALUES), true)]
#[case::unread_property(object("a", ""), object("a b", ""), object("a", ""), false)]
#[case::read_property(object("b", ""), object("a b", ""), object("a", ""), true)]
#[case::required_property(object("a", r#""required": ["b"],"#), object("a b", ""), object("a", ""), true)]
#[case::counted_property(object("a", r#""minProperties": 2,"#), object("a b", ""), object("a", ""), true)]
#[case::new_property_for_an_open_reader(object("a", ""), object("a", CLOSED), object("a b", CLOSED), false)]
#[case::new_property_for_a_closed_reader(object("a", CLOSED), object("a", ""), object("a b", ""), true)]
#[case::new_property_that_was_declared(object("a b", ""), object("a", ""), object("a b", ""), true)]
fn consumer_with_a_record_holds_only_changes_to_the_fields_of_its_earlier_text(
    #[case] earlier: ConsumerSchema,
    #[case] latest: ConsumerSchema,
    #[case] candidate: ConsumerSchema,
    #[case] is_held: bool,
) {
    assert_eq!([false, true].map(|has_held| holds_for(&earlier, &latest, &candidate, has_held)), [is_held; 2]);
}

#[test]
fn added_field_that_the_earlier_text_declares_stays_held() {
    let holds = |has_held| holds_for(&source(ORIGINAL), &source("id"), &source(ORIGINAL), has_held);
    assert_eq!([holds(false), holds(true)], [false, true]);
}
