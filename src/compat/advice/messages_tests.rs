//! The full text of one example for each advice code.

use rstest::rstest;

use super::notation::{Case, read};
use super::*;
use crate::api::{Level, SchemaType};
use crate::compat::model::profile::{CONFLUENT_8_3, Policy};
use crate::compat::verdicts::Past;
use crate::schema::Version;

fn version(number: i64) -> Version {
    Version::new(number).unwrap()
}

fn record(fields: &str) -> String {
    format!(r#"{{"type":"record","name":"Order","fields":[{fields}]}}"#)
}

fn avro(old: &str, new: &str) -> Case {
    Case::of(SchemaType::Avro, &record(old), &record(new))
}

fn protobuf(old: &str, new: &str) -> Case {
    let text = |body: &str| format!("syntax = \"proto3\"; message Order {{ {body} }}");
    Case::of(SchemaType::Protobuf, &text(old), &text(new))
}

fn proto2(old: &str, new: &str) -> Case {
    let text = |body: &str| format!("syntax = \"proto2\"; message Order {{ {body} }}");
    Case::of(SchemaType::Protobuf, &text(old), &text(new))
}

fn json(old: &str, new: &str) -> Case {
    Case::of(SchemaType::Json, old, new)
}

fn history(versions: &[&str]) -> Vec<Past> {
    let past = |(index, fields): (usize, &&str)| Past {
        version: version(index as i64 + 1),
        schema: Ok(read(SchemaType::Avro, &record(fields))),
    };
    versions.iter().enumerate().map(past).collect()
}

const A: &str = r#"{"name":"id","type":"int"}"#;
const A_B_DEFAULT: &str = r#"{"name":"id","type":"int"},{"name":"total","type":"int","default":0}"#;
const A_B: &str = r#"{"name":"id","type":"int"},{"name":"total","type":"int"}"#;
const TEXT: &str = r#"{"name":"id","type":"string"}"#;

/// All advice for a code's example.
fn example(code: Code) -> Vec<Advice> {
    let symbols = |symbols: &str, default: &str| {
        let default = if default.is_empty() { String::new() } else { format!(r#","default":"{default}""#) };
        format!(r#"{{"name":"status","type":{{"type":"enum","name":"Status","symbols":[{symbols}]{default}}}}}"#)
    };
    let typed = |kind: &str| format!(r#"{{"name":"placed","type":{kind}}}"#);
    match code {
        Code::RenameWithoutAlias => {
            avro(r#"{"name":"currency","type":"string"}"#, r#"{"name":"curr","type":"string","default":"EUR"}"#)
                .collected()
        }
        Code::NeedsAlias => {
            let new = r#"{"name":"curr","type":"string","aliases":["currency"]}"#;
            avro(r#"{"name":"currency","type":"string"}"#, new).standing()
        }
        Code::FullNameChanged => {
            let of = |space: &str| format!(r#"{{"type":"record","namespace":"{space}","name":"Order","fields":[]}}"#);
            Case::of(SchemaType::Avro, &of("shop"), &of("store")).collected()
        }
        Code::EnumGrew => avro(&symbols(r#""NEW""#, ""), &symbols(r#""NEW","PAID""#, "")).collected(),
        Code::EnumDefaultHides => avro(&symbols(r#""NEW","PAID""#, ""), &symbols(r#""NEW""#, "NEW")).collected(),
        Code::DefaultChanged => {
            let of = |default: &str| format!(r#"{{"name":"total","type":"int","default":{default}}}"#);
            avro(&of("0"), &of("1")).collected()
        }
        Code::DefaultRemoved => {
            avro(r#"{"name":"total","type":"int","default":0}"#, r#"{"name":"total","type":"int"}"#).collected()
        }
        Code::LogicalTypeChanged => avro(
            &typed(r#"{"type":"long","logicalType":"timestamp-millis"}"#),
            &typed(r#"{"type":"long","logicalType":"timestamp-micros"}"#),
        )
        .collected(),
        Code::AmbiguousUnion => avro(
            &typed(r#"[{"type":"record","name":"Place","fields":[]}]"#),
            &typed(
                r#"[{"type":"record","name":"a.Place","fields":[]},{"type":"record","name":"b.Place","fields":[]}]"#,
            ),
        )
        .collected(),
        Code::AcceptedThoughUnreadable => {
            protobuf("oneof how { int32 a = 1; string b = 2; }", "oneof way { int32 a = 1; int32 b = 2; }").collected()
        }
        Code::PrecisionLost => avro(&typed(r#""long""#), &typed(r#""double""#)).standing(),
        Code::NumberNotReserved => protobuf("int32 id = 1; string note = 2;", "int32 id = 1;").collected(),
        Code::NumberReused => protobuf("int32 id = 1;", "int64 total = 1;").collected(),
        Code::NumberChanged => protobuf("int32 a = 1;", "int32 b = 1; int32 a = 3;").collected(),
        Code::ReservedReused => protobuf("reserved 2;", "string note = 2;").collected(),
        Code::ReservationDropped => protobuf("reserved 2, 5 to 7; reserved \"old\";", "").collected(),
        Code::CardinalityChanged => protobuf("int32 id = 1;", "repeated int32 id = 1;").collected(),
        Code::RequiredChanged => proto2("optional string id = 1;", "required string id = 1;").collected(),
        Code::PresenceDropped => protobuf("optional int32 id = 1;", "int32 id = 1;").collected(),
        Code::ValuesMayNotFit => protobuf("int64 id = 1;", "int32 id = 1;").collected(),
        Code::WireTypeChanged => protobuf("int32 id = 1;", "int64 id = 1;").standing(),
        Code::Renamed => protobuf("string user_name = 1;", "string username = 1;").collected(),
        Code::NotCompared => {
            let group = |kind: &str| format!("optional group Line = 1 {{ optional {kind} price = 1; }}");
            proto2(&group("int32"), &group("string")).collected()
        }
        Code::LevelRefusesAdditions => {
            protobuf("int32 id = 1;", "int32 id = 1; message Line {}").at(Level::Full).collected()
        }
        Code::OpenModel => json(
            r#"{"type":"object","properties":{"id":{}}}"#,
            r#"{"type":"object","properties":{"id":{},"note":{"type":"string"}}}"#,
        )
        .collected(),
        Code::IgnoredKeyword => json(
            r#"{"properties":{"mail":{"type":"string"}}}"#,
            r#"{"properties":{"mail":{"type":"string","format":"email"}}}"#,
        )
        .collected(),
        Code::RequiredWithDefault => {
            let of = |rest: &str| format!(r#"{{"properties":{{"total":{{"type":"integer","default":0}}}}{rest}}}"#);
            json(&of(""), &of(r#","required":["total"]"#)).collected()
        }
        Code::BranchesOverlap => {
            json(r#"{"oneOf":[{"type":"string"}]}"#, r#"{"oneOf":[{"type":"string"},{"type":"string","maxLength":3}]}"#)
                .collected()
        }
        Code::StreamsState | Code::UpgradeOrder => of_level(Level::Forward),
        Code::NotTransitive => {
            of_history(Level::Backward, &history(&[A, A_B_DEFAULT, A_B]), &CONFLUENT_8_3, Policy::Strict)
        }
        Code::UncheckedHistory => of_history(Level::Backward, &history(&[A, TEXT]), &CONFLUENT_8_3, Policy::Strict),
        Code::ReferenceBump => reference_bump(&["common.proto"]).into_iter().collect(),
        Code::PinnedReferenceNotPortable => vec![pinned_reference("common.proto", "common-value", version(2))],
        Code::RegistriesDiffer => {
            let theirs = Reply::Refuses { why: "FIELD_MOVED_TO_EXISTING_ONEOF".into(), path: "#/Order/c".into() };
            let (here, there) = (("confluent-8.3", &Reply::Takes), ("confluent-next", &theirs));
            divergence(Level::Backward, here, there).into_iter().collect()
        }
        Code::RegistryFails => {
            json(r#"{"type":"number","exclusiveMaximum":10}"#, r#"{"type":"number","exclusiveMaximum":5}"#).collected()
        }
        Code::RegistrySlow => {
            let text = crate::compat::advice::json::tests::mutual(4);
            json(&text, &text).collected()
        }
        Code::InvalidElsewhere => avro("", r#"{"name":"total","type":["null","int"],"default":0}"#).collected(),
        Code::KeySchemaChanged => Case { is_key: true, ..avro(A, A_B_DEFAULT) }.collected(),
        Code::FieldsShift => avro(A_B, r#"{"name":"total","type":"int"}"#).collected(),
        Code::LatestClients => avro(A_B, A).collected(),
        Code::SubjectFrozen => {
            frozen(Level::FullTransitive, &history(&[A, TEXT]), &CONFLUENT_8_3, Policy::Strict).into_iter().collect()
        }
    }
}

#[test]
fn every_code_has_the_expected_path_message_and_remedy() {
    for (code, path, message, remedy) in EXPECTED {
        let advice = example(code).into_iter().find(|advice| advice.code == code);
        let expected = Advice { code, path: path.into(), message: message.into(), remedy: Some(remedy.into()) };
        assert_eq!(advice, Some(expected));
    }
    assert_eq!(EXPECTED.map(|(code, ..)| code), Code::ALL);
}

/// Regenerate with `UPDATE_README=1 cargo test --lib advice`.
#[test]
fn the_advice_page_shows_the_example_of_every_code() {
    const HEADER: &str = "| code | for example | what to do |\n|---|---|---|\n";
    let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference/advice.md");
    let page = std::fs::read_to_string(&path).unwrap();
    let (head, rest) = page.split_once(HEADER).unwrap();
    let (_, tail) = rest.split_once("\n\n").unwrap();
    let rows = EXPECTED.map(|(code, _, message, remedy)| {
        let note = if code.is_standing() { " (only in `compare`)" } else { "" };
        format!("| `{code}`{note} | {} | {remedy} |\n", message.replace('|', "\\|"))
    });
    let wanted = format!("{head}{HEADER}{}\n{tail}", rows.concat());
    if std::env::var_os("UPDATE_README").is_some() {
        std::fs::write(&path, &wanted).unwrap();
    } else {
        assert!(page == wanted, "docs/reference/advice.md is outdated; regenerate it with UPDATE_README=1");
    }
}

/// An alias helps new readers only.
#[test]
fn a_renamed_field_needs_an_alias_under_backward_and_its_old_name_under_full() {
    let remedy = |level| {
        let of = |name: &str| format!(r#"{{"name":"{name}","type":"int","default":0}}"#);
        let case = avro(&of("order_id"), &of("orderId"));
        case.at(level).collected().into_iter().find(|one| one.code == Code::RenameWithoutAlias)?.remedy
    };
    let but = "or acknowledge this advice if the fields are unrelated";
    assert_eq!(remedy(Level::Backward), Some(format!("add alias \"order_id\" to field \"orderId\", {but}")));
    assert_eq!(remedy(Level::Full), Some(format!("keep the name \"order_id\", {but}")));
}

/// Aliases of fields count only where the record has its old name, or an alias for it.
#[test]
fn a_renamed_field_of_a_renamed_record_needs_two_aliases() {
    let of = |space: &str, field: &str| {
        format!(
            r#"{{"type":"record","namespace":"{space}","name":"P","fields":[{{"name":"{field}","type":"int","default":0}}]}}"#
        )
    };
    let collected = Case::of(SchemaType::Avro, &of("a", "order_id"), &of("b", "orderId")).collected();
    let remedy = collected.into_iter().find(|one| one.code == Code::RenameWithoutAlias).and_then(|one| one.remedy);
    assert_eq!(
        remedy.as_deref(),
        Some(
            r#"add alias "order_id" to field "orderId" and alias "a.P" to record "b.P", or acknowledge this advice if the fields are unrelated"#
        )
    );
}

/// With only an alias, the registry would reject it.
#[test]
fn the_remedy_for_a_renamed_and_retyped_field_also_restores_the_type() {
    let remedy = |level| {
        let old = r#"{"name":"amountCents","type":"long","default":0}"#;
        let collected = avro(old, r#"{"name":"amount_cents","type":"int","default":0}"#).at(level).collected();
        collected.into_iter().find(|one| one.code == Code::RenameWithoutAlias)?.remedy
    };
    let but = "and restore the field's type, or acknowledge this advice if the fields are unrelated";
    assert_eq!(remedy(Level::Backward), Some(format!("add alias \"amountCents\" to field \"amount_cents\" {but}")));
    assert_eq!(remedy(Level::Full), Some(format!("keep the name \"amountCents\" {but}")));
}

/// Effects on old readers are reported only if the level guarantees forward compatibility.
#[rstest]
#[case::double_to_long(
    r#"{"name":"a","type":"double"}"#,
    r#"{"name":"a","type":"long"}"#,
    "field \"a\" changed from double to long; readers using version 3 lose precision on large integers"
)]
#[case::removed_field_with_an_invalid_default(
    r#"{"name":"a","type":{"type":"enum","name":"E","symbols":["A"]},"default":"a"}"#,
    "",
    "field \"a\" was removed and its default \"a\" is invalid for its type; readers using version 3 may fail on new data"
)]
fn a_risk_to_old_readers_is_reported_under_forward_but_not_backward(
    #[case] old: &str,
    #[case] new: &str,
    #[case] message: &str,
) {
    let is_reported = |level| {
        let case = avro(old, new).at(level);
        case.collected().iter().chain(&case.standing()).any(|advice| advice.message == message)
    };
    assert_eq!([Level::Backward, Level::Forward].map(is_reported), [false, true]);
}

/// The violation's hint already names the alias or the old name.
#[test]
fn a_rename_that_the_level_rejects_gets_no_advice_besides_the_violation() {
    let of = |name: &str| format!(r#"{{"name":"{name}","type":"int"}}"#);
    let is_reported = |old: &str, new: &str, level| {
        let collected = avro(&of(old), &of(new)).at(level).collected();
        collected.iter().any(|advice| advice.code == Code::RenameWithoutAlias)
    };
    let rejected =
        [Level::Backward, Level::Forward, Level::Full].map(|level| is_reported("order_id", "orderId", level));
    assert_eq!(rejected, [false; 3]);
    assert!(is_reported("order_id", "orderId", Level::None), "NONE rejects nothing");
    assert!(is_reported("charge", "chargeback", Level::Backward), "the violation has no hint for so different a name");
}

#[test]
fn a_removed_default_gets_no_advice_under_a_transitive_level() {
    let case = avro(r#"{"name":"a","type":"int","default":0}"#, r#"{"name":"a","type":"int"}"#);
    assert_eq!(case.at(Level::BackwardTransitive).collected(), []);
}

#[rstest]
#[case::string_to_decimal(
    r#""string""#,
    DECIMAL,
    r#"field "a" changed from string to bytes decimal(10, 2); the registry ignores logical types, but values written with version 3 change meaning"#,
    r#"keep type string for field "a" and add a new field for bytes decimal(10, 2)"#
)]
#[case::higher_precision(
    DECIMAL,
    r#"{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}"#,
    r#"field "a" changed from bytes decimal(10, 2) to bytes decimal(12, 2); readers using version 3 may receive more digits than they expect"#,
    "upgrade all readers before writing values with more digits"
)]
#[case::lower_precision(
    DECIMAL,
    r#"{"type":"bytes","logicalType":"decimal","precision":8,"scale":2}"#,
    r#"field "a" changed from bytes decimal(10, 2) to bytes decimal(8, 2); readers using this schema may receive more digits than they expect"#,
    "keep bytes decimal(10, 2), unless all values written with version 3 fit"
)]
#[case::logical_type_added(
    r#""string""#,
    r#"{"type":"string","logicalType":"uuid"}"#,
    r#"field "a" changed from string to string uuid; all values written with version 3 are now read as string uuid"#,
    "check that all existing values are valid as string uuid"
)]
#[case::logical_type_removed(
    r#"{"type":"long","logicalType":"timestamp-millis"}"#,
    r#""long""#,
    r#"field "a" changed from long timestamp-millis to long; the values are unchanged, but the schema no longer states their meaning"#,
    "keep long timestamp-millis, unless all readers know how to interpret the values"
)]
#[case::array_items(
    r#"{"type":"array","items":"string"}"#,
    r#"{"type":"array","items":{"type":"string","logicalType":"uuid"}}"#,
    r#"items of field "a" changed from string to string uuid; all values written with version 3 are now read as string uuid"#,
    "check that all existing values are valid as string uuid"
)]
fn each_kind_of_logical_type_change_has_its_own_message(
    #[case] old: &str,
    #[case] new: &str,
    #[case] message: &str,
    #[case] remedy: &str,
) {
    let of = |kind: &str| format!(r#"{{"name":"a","type":{kind}}}"#);
    let collected = avro(&of(old), &of(new)).collected();
    let reported: Vec<_> = collected.iter().map(|advice| (&*advice.message, advice.remedy.as_deref())).collect();
    assert_eq!(reported, [(message, Some(remedy))]);
}

const DECIMAL: &str = r#"{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}"#;

#[rstest]
#[case::quoted_null_default(
    r#"{"name":"a","type":["null","string"],"default":"null"}"#,
    r#"the default of field "a" is the string "null" instead of null; reading data without the field returns that string or fails"#,
    "write null without quotes"
)]
#[case::an_empty_array_in_a_union(
    r#"{"name":"a","type":[{"type":"array","items":"int"},"null"],"default":[ ]},{"name":"b","type":{"type":"array","items":"int"},"default":[]}"#,
    r#"field "a" is a union with the default []; Java Avro 1.12.1 fails on data without the field"#,
    r#"make field "a" default to null, or use an array without a union"#
)]
#[case::type_defined_twice(
    r#"{"name":"a","type":{"type":"fixed","name":"x.F","size":1}},{"name":"b","type":{"type":"fixed","name":"x.F","size":1}}"#,
    r#"fixed "F" is defined more than once, which clients and registries before Avro 1.12 reject"#,
    r#"define it once and refer to it as "x.F" elsewhere"#)]
fn a_schema_that_some_avro_libraries_reject_or_misread_gets_advice(
    #[case] fields: &str,
    #[case] message: &str,
    #[case] remedy: &str,
) {
    let collected = of_schema(&read(SchemaType::Avro, &record(fields)));
    let reported: Vec<_> = collected.iter().map(|advice| (&*advice.message, advice.remedy.as_deref())).collect();
    assert_eq!(reported, [(message, Some(remedy))]);
}

/// Status truncates long lines, and the remedy comes last.
#[test]
fn status_shows_the_whole_message_and_remedy_of_every_code() {
    for code in Code::ALL {
        let advice = example(code).into_iter().find(|advice| advice.code == code).unwrap();
        let shown = crate::reconcile::common::messages::advice_status(&advice).message;
        assert_eq!(shown, format!("{}; {}", advice.message, advice.remedy.unwrap()));
    }
}

/// Protobuf has more specific messages for these codes.
#[rstest]
#[case(
    proto2("enum E { A = 0; B = 1; C = 2; }", "enum E { A = 0; }"),
    Code::EnumDefaultHides,
    r#"enum "Order.E" no longer has "B" and "C"; such values written with version 3 are silently read as unset"#,
    r#"keep "B" and "C" in enum "Order.E" while such data exists"#
)]
#[case(
    proto2("enum E { A = 0; }", "enum E { A = 0; B = 1; }").at(Level::Full),
    Code::EnumGrew,
    r#"enum "Order.E" gained "B", which readers using version 3 silently read as unset"#,
    r#"upgrade all readers before writing "B""#
)]
#[case(
    protobuf("string id = 1;", "repeated string id = 1;"),
    Code::CardinalityChanged,
    r#"field "Order.id" changed from singular to repeated; readers using version 3 see only the last of its values"#,
    "upgrade all readers before writing more than one value"
)]
#[case(
    protobuf("repeated Order id = 1;", "Order id = 1;"),
    Code::CardinalityChanged,
    r#"field "Order.id" changed from repeated to singular; new readers see the values written with version 3 merged into one"#,
    "keep it repeated and add a new field for the single value"
)]
#[case(
    protobuf("int32 a = 1; int32 b = 2; int32 c = 3;", "int32 a = 1; int32 x = 2; int32 b = 3; int32 c = 4;"),
    Code::NumberChanged,
    r#""b" and "c" of message "Order" were renumbered; their values written with version 3 are misread or lost"#,
    "keep the numbers from version 3 and give additions unused numbers"
)]
#[case(
    protobuf("enum E { X = 0; ACTIVE = 1; DELETED = 2; }", "enum E { X = 0; DELETED = 1; }"),
    Code::NumberChanged,
    r#"value "DELETED" of enum "Order.E" changed from number 2 to 1; its values written with version 3 are lost, and values of "ACTIVE" are read as "DELETED""#,
    r#"keep number 2 for "DELETED""#
)]
#[case(
    protobuf("string a = 1; string b = 2;", "string b = 1;"),
    Code::NumberChanged,
    r#"field "Order.b" changed from number 2 to 1; its values written with version 3 are lost, and values of "a" are read as "b""#,
    r#"keep number 2 for "b""#
)]
#[case(
    protobuf("int32 a = 1; string b = 2;", "string b = 1;"),
    Code::NumberChanged,
    r#"field "Order.b" changed from number 2 to 1; its values written with version 3 are lost"#,
    r#"keep number 2 for "b""#
)]
#[case(
    protobuf("int32 a = 1;", "string a = 2; reserved 1;"),
    Code::NumberChanged,
    r#"field "Order.a" changed from number 1 to 2; its values written with version 3 are lost"#,
    r#"rename the new field "a", or acknowledge this advice"#
)]
#[case(
    protobuf("int32 a = 1;", "int32 a_old = 1; string a = 2;"),
    Code::NumberChanged,
    r#"field "Order.a" changed from number 1 to 2; its values written with version 3 are read as "a_old""#,
    r#"rename the new field "a", or acknowledge this advice"#
)]
#[case(
    proto2("optional E e = 1; enum E { NEW = 1; PAID = 2; }", "optional E e = 1; enum E { PAID = 2; NEW = 1; }"),
    Code::DefaultChanged,
    r#"field "Order.e" had the default NEW in version 3 and now has the default PAID; data without the field is read differently"#,
    "keep the default NEW, unless data without the field should change"
)]
#[case(
    proto2("extensions 100 to 199;", "optional string note = 100;"),
    Code::ReservedReused,
    r#"field "Order.note" uses number 100, which is in an extension range of version 3; older data may be misread"#,
    r#"give "note" an unused number"#
)]
#[case(
    protobuf("string note = 1;", "int64 total = 1;"),
    Code::NumberReused,
    r#"number 1 of message "Order" changed from string "note" to int64 "total" since version 3; the wire formats differ"#,
    r#"give "total" an unused number, and reserve 1 and "note""#
)]
#[case(
    protobuf("string user = 1;", "string name = 1 [json_name = \"user\"];"),
    Code::Renamed,
    r#"field "Order.name" was renamed from "user" since version 3; the wire format is unchanged, but field masks and generated code depend on the name"#,
    r#"keep the name "user", or update the code with this schema"#
)]
fn protobuf_changes_get_messages_in_protobuf_terms(
    #[case] case: Case,
    #[case] code: Code,
    #[case] message: &str,
    #[case] remedy: &str,
) {
    let collected = case.collected();
    let advice = collected.iter().find(|advice| advice.code == code).expect("the advice is reported");
    assert_eq!((&*advice.message, advice.remedy.as_deref()), (message, Some(remedy)));
}

/// Code, path, message, remedy.
const EXPECTED: [(Code, &str, &str, &str); 42] = [
    (
        Code::RenameWithoutAlias,
        "/fields/0",
        r#"field "curr" was added and field "currency" was removed; if this is a rename, values of "currency" written with version 3 are lost"#,
        r#"if it was renamed, add alias "currency" to field "curr"; otherwise acknowledge this advice"#,
    ),
    (
        Code::NeedsAlias,
        "/fields/0",
        r#"field "curr" matches "currency" in version 3 only by alias; C++, Rust and some Go libraries ignore aliases"#,
        r#"keep the name "currency", or test every reader's library first"#,
    ),
    (
        Code::FullNameChanged,
        "/",
        r#"record "shop.Order" of version 3 was renamed to "store.Order"; generated classes and record-named subjects depend on the full name"#,
        r#"keep the name "shop.Order", or migrate those classes and subjects with this schema"#,
    ),
    (
        Code::EnumGrew,
        "/fields/0/type",
        r#"enum "Status" gained "PAID", which readers using version 3 cannot read because their enum has no default"#,
        r#"upgrade all readers before "PAID" is written; a default on enum "Status" only covers later additions"#,
    ),
    (
        Code::EnumDefaultHides,
        "/fields/0/type",
        r#"enum "Status" no longer has "PAID"; such values written with version 3 are silently read as the default "NEW""#,
        r#"keep "PAID" in enum "Status" while such data exists"#,
    ),
    (
        Code::DefaultChanged,
        "/fields/0",
        r#"the default of field "total" changed from 0 to 1 since version 3; data without the field is now read differently"#,
        r#"keep the default 0, unless data without field "total" should change"#,
    ),
    (
        Code::DefaultRemoved,
        "/fields/0",
        r#"the default 0 of field "total" was removed since version 3; data that predates the field cannot be read, which BACKWARD does not check"#,
        r#"add a default to field "total""#,
    ),
    (
        Code::LogicalTypeChanged,
        "/fields/0/type",
        r#"field "placed" changed from long timestamp-millis to long timestamp-micros; the registry ignores logical types, but values written with version 3 change meaning"#,
        r#"keep type long timestamp-millis for field "placed" and add a new field for long timestamp-micros"#,
    ),
    (
        Code::AmbiguousUnion,
        "/fields/0/type",
        r#"record "Place" of version 3 matches several branches of field "placed"; decoders may select the wrong one"#,
        r#"keep only one branch that matches record "Place""#,
    ),
    (
        Code::AcceptedThoughUnreadable,
        "#/Order/way/2",
        r#"the registry accepts this schema because its check misses this case, but field "Order.b" changed from string to int32; the wire formats differ, so data written with version 3 cannot be read"#,
        r#"keep field "Order.b" as it is in version 3"#,
    ),
    (
        Code::PrecisionLost,
        "/fields/0/type",
        r#"field "placed" changed from long to double; large integers written with version 3 lose precision"#,
        r#"keep type long if field "placed" contains large integers"#,
    ),
    (
        Code::NumberNotReserved,
        "#/Order/2",
        r#"field "Order.note" was removed since version 3 without reserving number 2; reusing the number would misread old data"#,
        r#"add reserved 2; and reserved "note"; to message "Order""#,
    ),
    (
        Code::NumberReused,
        "#/Order/1",
        r#"number 1 of message "Order" changed from int32 "id" to int64 "total" since version 3; if they are unrelated, data is misread in either upgrade order"#,
        r#"if they are unrelated, give "total" an unused number and reserve 1 and "id"; otherwise keep the name "id" or update the code with this schema"#,
    ),
    (
        Code::NumberChanged,
        "#/Order/3",
        r#"field "Order.a" changed from number 1 to 3; its values written with version 3 are read as "b""#,
        r#"if "a" means the same as in version 3, keep number 1 for it and give "b" an unused number; otherwise rename it"#,
    ),
    (
        Code::ReservedReused,
        "#/Order/2",
        r#"field "Order.note" uses number 2, which version 3 reserved; older data may be misread"#,
        r#"reserve number 2 again and give "note" an unused number"#,
    ),
    (
        Code::ReservationDropped,
        "#/Order",
        r#"version 3 reserves number 2, 5 to 7 and "old" in message "Order", but this schema does not; reuse would misread older data"#,
        "keep the reservations from version 3",
    ),
    (
        Code::CardinalityChanged,
        "#/Order/1",
        r#"field "Order.id" changed from singular to repeated; readers using version 3 see none of its values, because they are packed"#,
        "upgrade all readers before writing any value",
    ),
    (
        Code::RequiredChanged,
        "#/Order/1",
        r#"field "Order.id" became required; new readers reject data written with version 3 that omits it"#,
        "do not make it required; that cannot be undone safely",
    ),
    (
        Code::PresenceDropped,
        "#/Order/1",
        r#"field "Order.id" no longer distinguishes unset from 0, false or empty, as it did in version 3"#,
        "mark it optional if its absence is meaningful",
    ),
    (
        Code::ValuesMayNotFit,
        "#/Order/1",
        r#"field "Order.id" changed from int64 to int32; when reading data written with version 3, values wider than 32 bits are truncated"#,
        "keep type int64 and add a new field for int32",
    ),
    (
        Code::WireTypeChanged,
        "#/Order/1",
        r#"field "Order.id" changed from int32 to int64 since version 3; the wire format is the same, but generated code and possibly JSON differ"#,
        "update the code with this schema",
    ),
    (
        Code::Renamed,
        "#/Order/1",
        r#"field "Order.username" was renamed from "user_name" since version 3; the wire format is unchanged, but JSON, field masks and generated code depend on the name"#,
        r#"keep the name "user_name", or set json_name = "userName" and update the code with this schema"#,
    ),
    (
        Code::NotCompared,
        "#/Order/1/1",
        r#"field "price" of group "Order.Line" changed from int32 to string, which the registry does not check; data written with version 3 is misread"#,
        "keep type int32 and add a field with an unused number for the new type",
    ),
    (
        Code::LevelRefusesAdditions,
        "#/Order/Line",
        r#"FULL rejects all new messages and oneof fields, here message "Order.Line", because readers using version 3 do not know them"#,
        "set BACKWARD_TRANSITIVE for Protobuf",
    ),
    (
        Code::OpenModel,
        "#/properties/note",
        r#"BACKWARD rejects every new typed property, such as property "note", because version 3 allows undeclared properties (an open content model)"#,
        "set compatibilityPolicy: LENIENT in a SubjectConfig, or declare such properties under patternProperties with an unused prefix; in a new subject, set additionalProperties: false from the start",
    ),
    (
        Code::IgnoredKeyword,
        "#/properties/mail/format",
        r#"property "mail" has format email, but had none in version 3; the registry ignores format, but readers of this schema may reject data written with version 3"#,
        r#"remove format from property "mail", unless all data written with version 3 is still valid"#,
    ),
    (
        Code::RequiredWithDefault,
        "#/required/total",
        r#"the registry accepts required property "total" because it has a default, but validators do not fill defaults in: readers of this schema reject data written with version 3 that lacks it"#,
        "keep it optional, and let readers apply the default",
    ),
    (
        Code::BranchesOverlap,
        "#/oneOf/1",
        "data written with version 3 that matches branch 1 of the oneOf in the schema may now also match branch 2, which makes it invalid",
        "use anyOf; in a new subject, distinguish the branches by a required property with a const",
    ),
    (
        Code::StreamsState,
        "",
        "level FORWARD does not guarantee that new code reads old records, which Kafka Streams and ksqlDB keep in state stores and changelogs",
        "set BACKWARD or FULL, or their transitive forms, if such an application reads the topic",
    ),
    (
        Code::UpgradeOrder,
        "",
        "under level FORWARD readers of the old version read data of a new one, not the other way round",
        "upgrade producers first, and consumers once the old data is read or has expired",
    ),
    (
        Code::NotTransitive,
        "/fields/1",
        r#"each version passed BACKWARD against its predecessor, but version 3 violates it against version 1: field "total" was added without a default, so data written with version 1 cannot be read"#,
        "fix that and set BACKWARD_TRANSITIVE if old data is still read (long retention, compacted topics, replays)",
    ),
    (
        Code::UncheckedHistory,
        "/fields/0/type",
        r#"version 2 breaks BACKWARD, so it was accepted under another level or none: field "id" changed from int to string, so data written with version 1 cannot be read"#,
        "delete versions that are no longer used before you set a transitive level",
    ),
    (
        Code::ReferenceBump,
        "",
        "the text is unchanged, but its reference common.proto changed, which creates a new version with a new id",
        "check that a new version is intended",
    ),
    (
        Code::RegistriesDiffer,
        "#/Order/c",
        "confluent-8.3 accepts this change under BACKWARD, and confluent-next would reject it (FIELD_MOVED_TO_EXISTING_ONEOF)",
        "make only changes that both accept if this schema is registered in confluent-next too",
    ),
    (
        Code::RegistryFails,
        "",
        "the registry fails (HTTP 500) when it compares this schema with version 3: its checker fails if exclusiveMaximum changes and there is no maximum",
        "undo that change, express it differently, or upgrade the registry if a newer release handles it",
    ),
    (
        Code::RegistrySlow,
        "",
        "the registry may need seconds, or never finish, to compare this schema's mutually recursive subschemas with version 3",
        "reference them from fewer branches, or raise the registry's request timeout",
    ),
    (
        Code::InvalidElsewhere,
        "/fields/0",
        r#"the default 0 of field "total" does not match the first union branch; clients before Avro 1.12 reject the schema or misread old data"#,
        "put the branch that matches 0 first",
    ),
    (
        Code::KeySchemaChanged,
        "",
        "the schema id is part of each key's bytes, so a key written with this schema differs from the same key written with version 3; it may go to another partition, and compaction does not replace the old record",
        "keep the key schema, or move to a new topic",
    ),
    (
        Code::LatestClients,
        "",
        "producers with use.latest.version switch to this schema as soon as it is registered, and readers with version 3 cannot read all of their data",
        "upgrade all consumers first if producers use the latest version",
    ),
    (
        Code::SubjectFrozen,
        "",
        r#"no schema can pass FULL_TRANSITIVE, because it would have to be compatible with both version 1 and version 2: field "id" is int in version 1 and string in version 2"#,
        "set FULL, delete a version that is no longer used, or move to a new subject",
    ),
    (
        Code::PinnedReferenceNotPortable,
        "",
        r#"reference "common.proto" is pinned to version 2 of subject "common-value", which may be a different schema in another registry or context"#,
        "use schemaRef or version: latest before you apply this elsewhere",
    ),
    (
        Code::FieldsShift,
        "/fields/0",
        r#"field "total" has the position that "id" had in version 3; older Java producers with use.latest.version write "id" into it, or fail"#,
        "keep the positions, or first replace that setting with use.schema.id and the id of their own version",
    ),
];
