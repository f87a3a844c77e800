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
        Code::FieldReplaced => {
            let of = |name: &str| format!(r#"{{"name":"{name}","type":"string","default":""}}"#);
            of_change(&avro(&of("note"), &of("comment")).change()).questions
        }
        Code::LossesUnknown => vec![losses_unknown("")],
        Code::NeedsAlias => {
            let new = r#"{"name":"curr","type":"string","aliases":["currency"]}"#;
            avro(r#"{"name":"currency","type":"string"}"#, new).standing()
        }
        Code::OldReadersLoseField => {
            let new = r#"{"name":"curr","type":"string","default":"EUR","aliases":["currency"]}"#;
            avro(r#"{"name":"currency","type":"string","default":"EUR"}"#, new).collected()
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
        Code::PrecisionLost => avro(&typed(r#""long""#), &typed(r#""double""#)).collected(),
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
        Code::SharedTypeChanged => shared_type_changed(&["shop.Money"], "version 3", false).into_iter().collect(),
        Code::PinnedReferenceNotPortable => vec![pinned_reference("common.proto", "common-value", version(2))],
        Code::RegistriesDiffer => {
            let theirs = Reply::Refuses { why: "FIELD_MOVED_TO_EXISTING_ONEOF".into(), path: "#/Order/c".into() };
            let (here, there) = (("confluent-8.3", &Reply::Takes), ("confluent-8.4", &theirs));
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
        Code::MessagesShift => {
            let text = |first: &str| format!("syntax = \"proto3\"; {first} message Order {{}}");
            Case::of(SchemaType::Protobuf, &text(""), &text("message Line {}")).collected()
        }
        Code::LatestClients => avro(A_B, A).collected(),
        Code::SubjectFrozen => {
            frozen(Level::FullTransitive, &history(&[A, TEXT]), &CONFLUENT_8_3, Policy::Strict).into_iter().collect()
        }
        _ => Vec::new(),
    }
}

/// The policies find the advice about tables.
fn engine_codes() -> impl Iterator<Item = Code> {
    crate::codes::all().map(|row| row.code).filter(|code| code.is_from_engine() && !code.is_about_tables())
}

/// The message and the remedy.
fn words(advice: &Advice) -> (String, String) {
    (advice.message.words(), advice.remedy.as_ref().unwrap().words())
}

#[test]
fn every_code_gives_the_example_and_the_remedy_of_its_row() {
    for code in engine_codes() {
        let (row, advice) = (code.row(), example(code).into_iter().find(|advice| advice.code == code).unwrap());
        assert_eq!(advice.path, expected_path(code));
        assert_eq!(words(&advice), (row.example.unwrap().to_owned(), row.remedy.to_owned()));
    }
}

/// An alias helps new readers only.
#[test]
fn a_renamed_field_needs_an_alias_under_backward_and_its_old_name_under_full() {
    let remedy = |level| {
        let of = |name: &str| format!(r#"{{"name":"{name}","type":"int","default":0}}"#);
        let case = avro(&of("order_id"), &of("orderId"));
        case.at(level).collected().into_iter().find(|one| one.code == Code::RenameWithoutAlias).map(|one| words(&one).1)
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
    let remedy = collected.into_iter().find(|one| one.code == Code::RenameWithoutAlias).map(|one| words(&one).1);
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
        collected.into_iter().find(|one| one.code == Code::RenameWithoutAlias).map(|one| words(&one).1)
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
        case.collected().iter().chain(&case.standing()).any(|advice| advice.message.words() == message)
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
    assert!(case.at(Level::BackwardTransitive).collected().is_empty());
}

#[rstest]
#[case::string_to_decimal(
    r#""string""#,
    DECIMAL,
    r#"field "a" changed from string to bytes decimal(10, 2); the registry ignores logical types, but values written with version 3 change meaning"#,
    r#"keep type string for field "a" and add an optional field for bytes decimal(10, 2)"#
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
    let reported: Vec<_> = collected.iter().map(words).collect();
    assert_eq!(reported, [(message.to_owned(), remedy.to_owned())]);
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
    let reported: Vec<_> = collected.iter().map(words).collect();
    assert_eq!(reported, [(message.to_owned(), remedy.to_owned())]);
}

/// Status truncates long lines, and the remedy comes last.
#[test]
fn status_shows_the_whole_message_and_remedy_of_every_code() {
    for code in engine_codes() {
        let advice = example(code).into_iter().find(|advice| advice.code == code).unwrap();
        let (message, remedy) = words(&advice);
        assert_eq!(advice.warning().message().words(), format!("{message}; {remedy}"));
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
    assert_eq!(words(advice), (message.to_owned(), remedy.to_owned()));
}

/// The path of the advice for a code's example.
fn expected_path(code: Code) -> &'static str {
    match code {
        Code::RenameWithoutAlias
        | Code::FieldReplaced
        | Code::NeedsAlias
        | Code::OldReadersLoseField
        | Code::DefaultChanged
        | Code::DefaultRemoved
        | Code::InvalidElsewhere
        | Code::FieldsShift => "/fields/0",
        Code::FullNameChanged => "/",
        Code::EnumGrew
        | Code::EnumDefaultHides
        | Code::LogicalTypeChanged
        | Code::AmbiguousUnion
        | Code::PrecisionLost
        | Code::UncheckedHistory => "/fields/0/type",
        Code::AcceptedThoughUnreadable => "#/Order/way/2",
        Code::NumberNotReserved | Code::ReservedReused => "#/Order/2",
        Code::NumberReused
        | Code::CardinalityChanged
        | Code::RequiredChanged
        | Code::PresenceDropped
        | Code::ValuesMayNotFit
        | Code::WireTypeChanged
        | Code::Renamed => "#/Order/1",
        Code::NumberChanged => "#/Order/3",
        Code::ReservationDropped | Code::MessagesShift => "#/Order",
        Code::NotCompared => "#/Order/1/1",
        Code::LevelRefusesAdditions => "#/Order/Line",
        Code::OpenModel => "#/properties/note",
        Code::IgnoredKeyword => "#/properties/mail/format",
        Code::RequiredWithDefault => "#/required/total",
        Code::BranchesOverlap => "#/oneOf/1",
        Code::NotTransitive => "/fields/1",
        Code::RegistriesDiffer => "#/Order/c",
        _ => "",
    }
}

#[rstest]
#[case::suffix_added("{}", "{}_cents")]
#[case::prefix_removed("order_{}", "{}")]
#[case::suffix_replaced("{}_euros", "{}_cents")]
fn many_fields_that_are_renamed_alike_get_one_warning(#[case] old: &str, #[case] new: &str) {
    let name = |pattern: &str, number: usize| pattern.replace("{}", &format!("price{number}"));
    let fields = |pattern| {
        let field = |number| format!(r#"{{"name":"{}","type":["null","long"],"default":null}}"#, name(pattern, number));
        (0..12).map(field).collect::<Vec<_>>().join(",")
    };

    let mut collected = avro(&fields(old), &fields(new)).collected();

    collected.retain(|advice| advice.code == Code::RenameWithoutAlias);
    let [advice] = &collected[..] else { panic!("{collected:?}") };
    assert!(
        advice.message.words().contains(&name(old, 0)) && advice.message.words().ends_with("11 more fields"),
        "{advice:?}"
    );
}

#[test]
fn grown_enum_with_a_default_names_both_kinds_of_reader() {
    let field =
        |symbols| format!(r#"{{"name":"e","type":{{"type":"enum","name":"E","symbols":[{symbols}],"default":"A"}}}}"#);

    let collected = avro(&field(r#""A""#), &field(r#""A","B""#)).at(Level::Full).collected();

    let advice = collected.iter().find(|advice| advice.code == Code::EnumGrew).unwrap();
    assert!(
        advice.message.words().ends_with(r#"the default "A"; readers without a schema of their own get "B""#),
        "{advice:?}"
    );
}

#[test]
fn one_shared_word_among_many_replaced_fields_is_no_rename() {
    let fields = |last: &str, others: &str| {
        let names = (0..11).map(|number| format!("{others}{number}")).chain([last.to_owned()]);
        names.map(|name| format!(r#"{{"name":"{name}","type":"int","default":0}}"#)).collect::<Vec<_>>().join(",")
    };

    let collected = avro(&fields("order_note", "a"), &fields("order_channel", "b")).collected();

    assert!(collected.iter().all(|advice| advice.code != Code::RenameWithoutAlias), "{collected:?}");
}
