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
            avro(r#"{"name":"currency","type":"string"}"#, r#"{"name":"curr","type":"string","default":"EUR"}"#).given()
        }
        Code::NeedsAlias => {
            let new = r#"{"name":"curr","type":"string","aliases":["currency"]}"#;
            avro(r#"{"name":"currency","type":"string"}"#, new).standing()
        }
        Code::FullNameChanged => {
            let of = |space: &str| format!(r#"{{"type":"record","namespace":"{space}","name":"Order","fields":[]}}"#);
            Case::of(SchemaType::Avro, &of("shop"), &of("store")).given()
        }
        Code::EnumGrew => avro(&symbols(r#""NEW""#, ""), &symbols(r#""NEW","PAID""#, "")).given(),
        Code::EnumDefaultHides => avro(&symbols(r#""NEW","PAID""#, ""), &symbols(r#""NEW""#, "NEW")).given(),
        Code::DefaultChanged => {
            let of = |default: &str| format!(r#"{{"name":"total","type":"int","default":{default}}}"#);
            avro(&of("0"), &of("1")).given()
        }
        Code::DefaultRemoved => {
            avro(r#"{"name":"total","type":"int","default":0}"#, r#"{"name":"total","type":"int"}"#).given()
        }
        Code::LogicalTypeChanged => avro(
            &typed(r#"{"type":"long","logicalType":"timestamp-millis"}"#),
            &typed(r#"{"type":"long","logicalType":"timestamp-micros"}"#),
        )
        .given(),
        Code::AmbiguousUnion => avro(
            &typed(r#"[{"type":"record","name":"Place","fields":[]}]"#),
            &typed(
                r#"[{"type":"record","name":"a.Place","fields":[]},{"type":"record","name":"b.Place","fields":[]}]"#,
            ),
        )
        .given(),
        Code::AcceptedThoughUnreadable => {
            protobuf("oneof how { int32 a = 1; string b = 2; }", "oneof way { int32 a = 1; int32 b = 2; }").given()
        }
        Code::PrecisionLost => avro(&typed(r#""long""#), &typed(r#""double""#)).standing(),
        Code::NumberNotReserved => protobuf("int32 id = 1; string note = 2;", "int32 id = 1;").given(),
        Code::NumberReused => protobuf("int32 id = 1;", "int64 total = 1;").given(),
        Code::NumberChanged => protobuf("int32 a = 1;", "int32 b = 1; int32 a = 3;").given(),
        Code::ReservedReused => protobuf("reserved 2;", "string note = 2;").given(),
        Code::ReservationDropped => protobuf("reserved 2, 5 to 7; reserved \"old\";", "").given(),
        Code::CardinalityChanged => protobuf("int32 id = 1;", "repeated int32 id = 1;").given(),
        Code::RequiredChanged => proto2("optional string id = 1;", "required string id = 1;").given(),
        Code::PresenceDropped => protobuf("optional int32 id = 1;", "int32 id = 1;").given(),
        Code::ValuesMayNotFit => protobuf("int64 id = 1;", "int32 id = 1;").given(),
        Code::WireTypeChanged => protobuf("int32 id = 1;", "int64 id = 1;").standing(),
        Code::Renamed => protobuf("string user_name = 1;", "string username = 1;").given(),
        Code::NotCompared => {
            let group = |kind: &str| format!("optional group Line = 1 {{ optional {kind} price = 1; }}");
            proto2(&group("int32"), &group("string")).given()
        }
        Code::LevelRefusesAdditions => {
            protobuf("int32 id = 1;", "int32 id = 1; message Line {}").at(Level::Full).given()
        }
        Code::OpenModel => json(
            r#"{"type":"object","properties":{"id":{}}}"#,
            r#"{"type":"object","properties":{"id":{},"note":{"type":"string"}}}"#,
        )
        .given(),
        Code::IgnoredKeyword => json(
            r#"{"properties":{"mail":{"type":"string"}}}"#,
            r#"{"properties":{"mail":{"type":"string","format":"email"}}}"#,
        )
        .given(),
        Code::RequiredWithDefault => {
            let of = |rest: &str| format!(r#"{{"properties":{{"total":{{"type":"integer","default":0}}}}{rest}}}"#);
            json(&of(""), &of(r#","required":["total"]"#)).given()
        }
        Code::BranchesOverlap => {
            json(r#"{"oneOf":[{"type":"string"}]}"#, r#"{"oneOf":[{"type":"string"},{"type":"string","maxLength":3}]}"#)
                .given()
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
            json(r#"{"type":"number","exclusiveMaximum":10}"#, r#"{"type":"number","exclusiveMaximum":5}"#).given()
        }
        Code::RegistrySlow => {
            let text = crate::compat::advice::json::tests::mutual(4);
            json(&text, &text).given()
        }
        Code::InvalidElsewhere => avro("", r#"{"name":"total","type":["null","int"],"default":0}"#).given(),
        Code::KeySchemaChanged => Case { is_key: true, ..avro(A, A_B_DEFAULT) }.given(),
        Code::LatestClients => avro(A_B, A).given(),
        Code::SubjectFrozen => {
            frozen(Level::FullTransitive, &history(&[A, TEXT]), &CONFLUENT_8_3, Policy::Strict).into_iter().collect()
        }
    }
}

#[test]
fn every_code_is_said_like_this() {
    for (code, path, message, remedy) in SAID {
        let advice = example(code).into_iter().find(|advice| advice.code == code);
        let said = Advice { code, path: path.into(), message: message.into(), remedy: Some(remedy.into()) };
        assert_eq!(advice, Some(said));
    }
    assert_eq!(SAID.map(|(code, ..)| code), Code::ALL);
}

/// Regenerate with `UPDATE_README=1 cargo test --lib advice`.
#[test]
fn the_page_of_advice_lists_every_code() {
    let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/advice.md");
    let mut page = PAGE_HEAD.to_owned();
    for (code, _, message, remedy) in SAID {
        let whose = if code.is_standing() { " (`compare` alone)" } else { "" };
        let message = message.replace('|', "\\|");
        page += &format!("| `{code}`{whose} | {message} | {remedy} |\n");
    }
    page += PAGE_END;
    if std::env::var_os("UPDATE_README").is_some() {
        std::fs::write(&path, &page).unwrap();
    }
    let written = std::fs::read_to_string(&path).unwrap();
    assert!(written == page, "docs/advice.md is not what advice says; UPDATE_README=1 writes it anew");
}

const PAGE_END: &str = "
On resources there is also what the registry makes of a change:

| code | what is the case | what to do |
|---|---|---|
| `RegistryIgnoredChange` | the registry takes its latest version for this schema, though the text differs: in doc, aliases or the default of an enum, for example | what has to be stored goes with another change, such as a new field |
| `VerdictsDiffer` | registry and operator disagree on the change, and the registry decided | read what the operator's own check says; `verdict` on the SchemaRegistry says who has to accept a change |
| `ReferenceBehind` | a referenced subject has a newer version | nothing, until this schema changes; or set `follow: Always` |
| `NotNormalized` | Confluent stores the version without normalization, so serializers may not find it | set `normalize: true`; see [clients](clients.md) |
| `NormalizeIgnored` | the registry's config overrides `normalize: false` | remove one of the two |
| `UndeclaredLevelNone` | the level is NONE and no resource declares it | set `spec.compatibility` |
| `UnsupportedDraft` | Apicurio cannot compare JSON Schema 2019-09 or 2020-12 | use draft 7 |
| `InheritedSettingsLost` | the subject's own config hides global settings | see [levels](levels.md#inherited-settings-on-confluent) |
| `UnknownCode` | `spec.acknowledge` names a code that there is none of | correct or remove it |
| `MoreAdvice` | there is more advice than status lists | see `schema-registrar compare` |
";

const PAGE_HEAD: &str = "\
# Advice

What no verdict says and somebody has to know: `status.advice` of a Schema and `compare` tell it, each with one of these codes. It never
keeps a change from being registered. Once it is read and accepted, `spec.acknowledge` with its code and a reason keeps it from being told
again.

It takes a registry's rules to know what they leave out. Known are those of Confluent, and for Avro those of Karapace 6 and Apicurio
Registry 3. On the resources of another registry or format, advice on Protobuf is what follows from the two schemas alone, and advice
on Avro and JSON Schema is limited; `compare` gives all of it by the rules of Confluent.

| code | for example | what to do |
|---|---|---|
";

/// An alias helps new readers only.
#[test]
fn what_old_readers_have_to_find_keeps_its_name() {
    let remedy = |level| {
        let of = |name: &str| format!(r#"{{"name":"{name}","type":"int","default":0}}"#);
        let case = avro(&of("order_id"), &of("orderId"));
        case.at(level).given().into_iter().find(|one| one.code == Code::RenameWithoutAlias)?.remedy
    };
    let but = "or acknowledge this if they are two things";
    assert_eq!(remedy(Level::Backward), Some(format!("give orderId the alias order_id, {but}")));
    assert_eq!(remedy(Level::Full), Some(format!("keep the name order_id, {but}")));
}

/// Aliases of fields count only where the record has its old name, or an alias for it.
#[test]
fn a_renamed_field_of_a_renamed_record_needs_two_aliases() {
    let of = |space: &str, field: &str| {
        format!(
            r#"{{"type":"record","namespace":"{space}","name":"P","fields":[{{"name":"{field}","type":"int","default":0}}]}}"#
        )
    };
    let given = Case::of(SchemaType::Avro, &of("a", "order_id"), &of("b", "orderId")).given();
    let remedy = given.into_iter().find(|one| one.code == Code::RenameWithoutAlias).and_then(|one| one.remedy);
    assert_eq!(
        remedy.as_deref(),
        Some(
            "give orderId the alias order_id and record b.P the alias a.P, or acknowledge this if they are two things"
        )
    );
}

/// With only an alias, the registry would reject it.
#[test]
fn what_was_renamed_with_another_type_needs_that_too() {
    let remedy = |level| {
        let old = r#"{"name":"amountCents","type":"long","default":0}"#;
        let given = avro(old, r#"{"name":"amount_cents","type":"int","default":0}"#).at(level).given();
        given.into_iter().find(|one| one.code == Code::RenameWithoutAlias)?.remedy
    };
    let but = "and the type that it had, or acknowledge this if they are two things";
    assert_eq!(remedy(Level::Backward), Some(format!("give amount_cents the alias amountCents {but}")));
    assert_eq!(remedy(Level::Full), Some(format!("keep the name amountCents {but}")));
}

/// Effects on old readers are reported only if the level guarantees forward compatibility.
#[rstest]
#[case::whole_numbers(
    r#"{"name":"a","type":"double"}"#,
    r#"{"name":"a","type":"long"}"#,
    "field a is long, and double in version 3: readers with version 3 lose digits of large whole numbers"
)]
#[case::a_default_that_does_not_fit(
    r#"{"name":"a","type":{"type":"enum","name":"E","symbols":["A"]},"default":"a"}"#,
    "",
    "field a is gone and has the default \"a\" in version 3, which does not fit its type: readers with version 3 may fail on data without the field"
)]
fn so_is_told_what_old_readers_meet(#[case] old: &str, #[case] new: &str, #[case] message: &str) {
    let is_told = |level| {
        let case = avro(old, new).at(level);
        case.given().iter().chain(&case.standing()).any(|advice| advice.message == message)
    };
    assert_eq!([Level::Backward, Level::Forward].map(is_told), [false, true]);
}

/// The violation's hint already names the alias or the old name.
#[test]
fn a_rename_that_is_refused_is_told_once() {
    let of = |name: &str| format!(r#"{{"name":"{name}","type":"int"}}"#);
    let is_told = |old: &str, new: &str, level| {
        let given = avro(&of(old), &of(new)).at(level).given();
        given.iter().any(|advice| advice.code == Code::RenameWithoutAlias)
    };
    let refused = [Level::Backward, Level::Forward, Level::Full].map(|level| is_told("order_id", "orderId", level));
    assert_eq!(refused, [false; 3]);
    assert!(is_told("order_id", "orderId", Level::None), "nothing is refused");
    assert!(is_told("charge", "chargeback", Level::Backward), "nobody can be sure");
}

#[test]
fn a_transitive_level_has_looked_at_the_versions_before() {
    let case = avro(r#"{"name":"a","type":"int","default":0}"#, r#"{"name":"a","type":"int"}"#);
    assert_eq!(case.at(Level::BackwardTransitive).given(), []);
}

#[rstest]
#[case::text_as_a_number(
    r#""string""#,
    DECIMAL,
    "field a is bytes decimal(10, 2), and string in version 3: the registry compares only the bytes, and readers of this schema give those of version 3 another meaning",
    "keep string of field a, and give what is bytes decimal(10, 2) a field of its own"
)]
#[case::longer_numbers(
    DECIMAL,
    r#"{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}"#,
    "field a is bytes decimal(12, 2), and bytes decimal(10, 2) in version 3: readers with version 3 may meet numbers with more digits than they expect",
    "upgrade every reader before longer numbers are written"
)]
#[case::shorter_numbers(
    DECIMAL,
    r#"{"type":"bytes","logicalType":"decimal","precision":8,"scale":2}"#,
    "field a is bytes decimal(8, 2), and bytes decimal(10, 2) in version 3: readers of this schema may meet numbers with more digits than they expect",
    "keep bytes decimal(10, 2), unless version 3 wrote no longer numbers"
)]
#[case::told_for_the_first_time(
    r#""string""#,
    r#"{"type":"string","logicalType":"uuid"}"#,
    "field a is string uuid, and string in version 3: readers of this schema take every value that version 3 wrote for a string uuid",
    "check that each of them is a string uuid"
)]
#[case::no_longer_told(
    r#"{"type":"long","logicalType":"timestamp-millis"}"#,
    r#""long""#,
    "field a is long, and long timestamp-millis in version 3: the values are the same, and this schema no longer says what they stand for",
    "keep long timestamp-millis, unless every reader knows"
)]
#[case::of_items(
    r#"{"type":"array","items":"string"}"#,
    r#"{"type":"array","items":{"type":"string","logicalType":"uuid"}}"#,
    "items of field a are string uuid, and string in version 3: readers of this schema take every value that version 3 wrote for a string uuid",
    "check that each of them is a string uuid"
)]
fn so_is_a_logical_type_told(#[case] old: &str, #[case] new: &str, #[case] message: &str, #[case] remedy: &str) {
    let of = |kind: &str| format!(r#"{{"name":"a","type":{kind}}}"#);
    let given = avro(&of(old), &of(new)).given();
    let said: Vec<_> = given.iter().map(|advice| (&*advice.message, advice.remedy.as_deref())).collect();
    assert_eq!(said, [(message, Some(remedy))]);
}

const DECIMAL: &str = r#"{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}"#;

#[rstest]
#[case::a_text_in_place_of_null(
    r#"{"name":"a","type":["null","string"],"default":"null"}"#,
    "field a has the text \"null\" as its default, and not null: data without the field reads as that text, or not at all",
    "write null without quotes"
)]
#[case::an_empty_array_in_a_union(
    r#"{"name":"a","type":[{"type":"array","items":"int"},"null"],"default":[ ]},{"name":"b","type":{"type":"array","items":"int"},"default":[]}"#,
    "field a is a union with the default [], over which Java's Avro 1.12.1 fails when it reads data without the field",
    "let a be null by default, or an array without a union"
)]
#[case::written_out_again(
    r#"{"name":"a","type":{"type":"fixed","name":"x.F","size":1}},{"name":"b","type":{"type":"fixed","name":"x.F","size":1}}"#,
    "fixed F is written out more than once, which clients and registries before Avro 1.12 refuse",
    "write it out once, and \"x.F\" in the other places")]
fn so_is_told_what_others_refuse(#[case] fields: &str, #[case] message: &str, #[case] remedy: &str) {
    let given = of_schema(&read(SchemaType::Avro, &record(fields)));
    let said: Vec<_> = given.iter().map(|advice| (&*advice.message, advice.remedy.as_deref())).collect();
    assert_eq!(said, [(message, Some(remedy))]);
}

/// Status shows message and remedy in one line of at most 500 characters.
#[test]
fn what_is_said_fits_its_place() {
    for (code, _, message, remedy) in SAID {
        assert!(message.len() + remedy.len() < 450, "{code}");
        assert!(!message.contains('\n') && !message.ends_with('.'), "{code}: {message}");
    }
}

/// Protobuf has more specific messages for these codes.
#[rstest]
#[case(
    proto2("enum E { A = 0; B = 1; C = 2; }", "enum E { A = 0; }"),
    Code::EnumDefaultHides,
    "enum Order.E no longer has B and C: where version 3 wrote that, readers of this schema see no value, without an error",
    "keep B and C in enum Order.E for as long as there is such data"
)]
#[case(
    proto2("enum E { A = 0; }", "enum E { A = 0; B = 1; }").at(Level::Full),
    Code::EnumGrew,
    "enum Order.E has the new B: where that is written, readers with version 3 see no value, without an error",
    "upgrade every reader before B is written"
)]
#[case(
    protobuf("string id = 1;", "repeated string id = 1;"),
    Code::CardinalityChanged,
    "field id of Order is repeated, and single in version 3: readers with version 3 see only the last of its values",
    "upgrade every reader before more than one value is written"
)]
#[case(
    protobuf("repeated Order id = 1;", "Order id = 1;"),
    Code::CardinalityChanged,
    "field id of Order is single, and repeated in version 3: readers of this schema see the values that version 3 wrote merged into one",
    "keep it repeated, and give the single value a number of its own"
)]
#[case(
    protobuf("int32 a = 1; int32 b = 2; int32 c = 3;", "int32 a = 1; int32 x = 2; int32 b = 3; int32 c = 4;"),
    Code::NumberChanged,
    "b and c of Order have other numbers than in version 3: readers of this schema take what version 3 wrote there for something else, or do not find it",
    "keep the numbers of version 3, and give what is new numbers that were never used"
)]
#[case(
    protobuf("enum E { X = 0; ACTIVE = 1; DELETED = 2; }", "enum E { X = 0; DELETED = 1; }"),
    Code::NumberChanged,
    "constant DELETED of enum Order.E has number 1, and 2 in version 3: readers of this schema do not find what version 3 wrote as DELETED, and take what it wrote as ACTIVE for DELETED",
    "keep number 2 for DELETED"
)]
#[case(
    protobuf("string a = 1; string b = 2;", "string b = 1;"),
    Code::NumberChanged,
    "field b of Order has number 1, and 2 in version 3: readers of this schema do not find what version 3 wrote as b, and take what it wrote as a for b",
    "keep number 2 for b"
)]
#[case(
    protobuf("int32 a = 1; string b = 2;", "string b = 1;"),
    Code::NumberChanged,
    "field b of Order has number 1, and 2 in version 3: readers of this schema do not find what version 3 wrote as b",
    "keep number 2 for b"
)]
#[case(
    protobuf("int32 a = 1;", "string a = 2; reserved 1;"),
    Code::NumberChanged,
    "field a of Order has number 2, and 1 in version 3: readers of this schema do not find what version 3 wrote as a",
    "give the new field a another name, or acknowledge this"
)]
#[case(
    protobuf("int32 a = 1;", "int32 a_old = 1; string a = 2;"),
    Code::NumberChanged,
    "field a of Order has number 2, and 1 in version 3: readers of this schema take what version 3 wrote as a for a_old",
    "give the new field a another name, or acknowledge this"
)]
#[case(
    proto2("optional E e = 1; enum E { NEW = 1; PAID = 2; }", "optional E e = 1; enum E { PAID = 2; NEW = 1; }"),
    Code::DefaultChanged,
    "field e of Order has the default PAID, and the default NEW in version 3: data without the field reads as another value than before",
    "keep the default NEW, unless data that lacks the field is meant to change"
)]
#[case(
    proto2("extensions 100 to 199;", "optional string note = 100;"),
    Code::ReservedReused,
    "field note of Order has number 100, which version 3 left to extensions: data of earlier versions may hold one there",
    "give note a number that was never used"
)]
#[case(
    protobuf("string note = 1;", "int64 total = 1;"),
    Code::NumberReused,
    "number 1 of Order is int64 total now, and string note in version 3: what is written as one cannot be read as the other",
    "give total a number that was never used, and reserve 1 and \"note\""
)]
#[case(
    protobuf("string user = 1;", "string name = 1 [json_name = \"user\"];"),
    Code::Renamed,
    "field name of Order is named user in version 3: the bytes are the same, but field masks and generated code follow the name",
    "keep the name user, or change code together with this schema"
)]
fn so_says_protobuf(#[case] case: Case, #[case] code: Code, #[case] message: &str, #[case] remedy: &str) {
    let given = case.given();
    let said = given.iter().find(|advice| advice.code == code).expect("it is told");
    assert_eq!((&*said.message, said.remedy.as_deref()), (message, Some(remedy)));
}

/// Code, path, message, remedy.
const SAID: [(Code, &str, &str, &str); 41] = [
    (
        Code::RenameWithoutAlias,
        "/fields/0",
        "field curr is new and field currency of version 3 is gone: if that is a rename, readers of this schema do not \
         find what version 3 wrote as currency",
        "if it was renamed, give curr the alias currency; if they are two things, acknowledge this",
    ),
    (
        Code::NeedsAlias,
        "/fields/0",
        "field curr is found in data of version 3 as currency by its alias alone, which readers in C++, Rust and some \
         in Go do not know",
        "keep the name currency, or try the library of every reader first",
    ),
    (
        Code::FullNameChanged,
        "/",
        "record shop.Order of version 3 is called store.Order now: generated classes and subjects named after records \
         follow the full name",
        "keep the name shop.Order, or move those classes and subjects together with this schema",
    ),
    (
        Code::EnumGrew,
        "/fields/0/type",
        "enum Status has the new PAID, which readers with version 3 cannot read: they have no default for it",
        "upgrade every reader before PAID is written: a default of enum Status helps from the next new symbol on",
    ),
    (
        Code::EnumDefaultHides,
        "/fields/0/type",
        "enum Status no longer has PAID: where version 3 wrote it, readers of this schema see the default NEW, \
         without an error",
        "keep PAID in enum Status for as long as there is data with it",
    ),
    (
        Code::DefaultChanged,
        "/fields/0",
        "field total has the default 1, and 0 in version 3: data without the field reads as another value than \
         before",
        "keep the default 0, unless data that lacks total is meant to change",
    ),
    (
        Code::DefaultRemoved,
        "/fields/0",
        "field total has lost the default 0 of version 3: data of versions before the field came cannot be read any \
         more, and level BACKWARD does not look at that",
        "give total a default again",
    ),
    (
        Code::LogicalTypeChanged,
        "/fields/0/type",
        "field placed is long timestamp-micros, and long timestamp-millis in version 3: the registry compares only \
         the bytes, and readers of this schema give those of version 3 another meaning",
        "keep long timestamp-millis of field placed, and give what is long timestamp-micros a field of its own",
    ),
    (
        Code::AmbiguousUnion,
        "/fields/0/type",
        "record Place of version 3 is meant by more than one branch of field placed, and decoders choose by what fits: \
         data may land in the other one",
        "keep one branch with the name of record Place",
    ),
    (
        Code::AcceptedThoughUnreadable,
        "#/Order/way/2",
        "the registry takes this schema, because its checker does not look here, but field b of Order is int32 in \
         this schema and string in version 3, which have other bytes, so data written with version 3 cannot be read",
        "keep field b of Order as it is in version 3",
    ),
    (
        Code::PrecisionLost,
        "/fields/0/type",
        "field placed is double, and long in version 3: large whole numbers of old data lose digits",
        "keep long, where placed holds such numbers",
    ),
    (
        Code::NumberNotReserved,
        "#/Order/2",
        "field note of Order is gone since version 3, and number 2 is not reserved: whoever gives it to something \
         else misreads data that still has note",
        "add reserved 2; and reserved \"note\"; to Order",
    ),
    (
        Code::NumberReused,
        "#/Order/1",
        "number 1 of Order is int64 total now, and int32 id in version 3: if they are two things, what is written as one \
         is read as the other, whoever is upgraded first",
        "if they are two things, give total a number that was never used and reserve 1 and \"id\"; if they are one, \
         keep the name id or change code together with this schema",
    ),
    (
        Code::NumberChanged,
        "#/Order/3",
        "field a of Order has number 3, and 1 in version 3: readers of this schema take what version 3 wrote as a for \
         b",
        "if a is that of version 3, keep number 1 for it and give b a number that was never used; if it is new, give it \
         another name",
    ),
    (
        Code::ReservedReused,
        "#/Order/2",
        "field note of Order has number 2, which version 3 reserved: data of earlier versions may hold something else \
         there",
        "reserve number 2 again and give note one that was never used",
    ),
    (
        Code::ReservationDropped,
        "#/Order",
        "version 3 reserves number 2, 5 to 7 and \"old\" of Order, and this schema does not: whoever uses that for \
         something else misreads data of earlier versions",
        "keep that reserved, as in version 3",
    ),
    (
        Code::CardinalityChanged,
        "#/Order/1",
        "field id of Order is repeated, and single in version 3: readers with version 3 see none of its values, not even \
         a single one, since they are packed",
        "upgrade every reader before any value is written",
    ),
    (
        Code::RequiredChanged,
        "#/Order/1",
        "field id of Order is required, and not in version 3: readers of this schema refuse data of version 3 that \
         lacks it",
        "do not make it required: that can never be taken back",
    ),
    (
        Code::PresenceDropped,
        "#/Order/1",
        "field id of Order no longer tells unset from 0, false or empty, as it does in version 3",
        "write optional before it, if its absence means something",
    ),
    (
        Code::ValuesMayNotFit,
        "#/Order/1",
        "field id of Order is int32, and int64 in version 3: when this schema reads data of version 3, numbers beyond \
         32 bits are cut off",
        "keep int64, and give int32 a number of its own",
    ),
    (
        Code::WireTypeChanged,
        "#/Order/1",
        "field id of Order is int64, and int32 in version 3: the bytes are the same, but generated code is not, and \
         JSON may not be",
        "change code together with this schema",
    ),
    (
        Code::Renamed,
        "#/Order/1",
        "field username of Order is named user_name in version 3: the bytes are the same, but JSON, field masks and \
         generated code follow the name",
        "keep the name user_name, or set json_name = \"userName\" and change code together with this schema",
    ),
    (
        Code::NotCompared,
        "#/Order/1/1",
        "field price of group Line of Order is string, and int32 in version 3, which the registry does not compare: \
         what version 3 wrote there is misread",
        "keep int32, and give what is new a number that was never used",
    ),
    (
        Code::LevelRefusesAdditions,
        "#/Order/Line",
        "level FULL refuses every new message and every new member of a oneof, here message Order.Line: readers with \
         version 3 do not know them",
        "set BACKWARD_TRANSITIVE for Protobuf",
    ),
    (
        Code::OpenModel,
        "#/properties/note",
        "BACKWARD refuses every property that is added with a type, such as property note, since version 3 leaves \
         undeclared properties free (an open content model)",
        "set the policy LENIENT for the subject, or keep such properties under patternProperties with a prefix that \
         no data has yet; in a new subject, close the model from the start (additionalProperties: false)",
    ),
    (
        Code::IgnoredKeyword,
        "#/properties/mail/format",
        "property mail has format email, and none in version 3: the registry does not look at format, and readers of \
         this schema may refuse data of version 3",
        "leave format out of property mail, unless all data of version 3 fits",
    ),
    (
        Code::RequiredWithDefault,
        "#/required/total",
        "property total is required and has a default, which the registry takes for an answer, but validators fill no \
         default in: readers of this schema refuse data of version 3 that lacks it",
        "leave it optional, and let readers take the default",
    ),
    (
        Code::BranchesOverlap,
        "#/oneOf/1",
        "data of version 3 that fits branch 1 of the oneOf of the schema may now fit branch 2 as well, and a oneOf \
         refuses what fits two",
        "use anyOf; in a new subject, tell the branches apart by a required property with a const for each",
    ),
    (
        Code::StreamsState,
        "",
        "level FORWARD does not see to it that new code reads old records, and Kafka Streams and ksqlDB keep those in \
         state stores and changelogs",
        "set BACKWARD or FULL, or their transitive forms, where such an application reads the topic",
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
        "every step passed BACKWARD, which compares with one version only, but version 3 breaks it against version 1: \
         field total is new and has no default, so data written with version 1 cannot be read",
        "mend that and set BACKWARD_TRANSITIVE, where old data stays: long retention, compacted topics, replays",
    ),
    (
        Code::UncheckedHistory,
        "/fields/0/type",
        "the step to version 2 breaks BACKWARD, so it was taken under another level or none: field id is now string, \
         which cannot be read from int, so data written with version 1 cannot be read",
        "set no transitive level before the versions that nobody needs are deleted: it compares with all of them",
    ),
    (
        Code::ReferenceBump,
        "",
        "the text did not change, but what it refers to as common.proto did: that makes a new version with an id of its \
         own, and what is compared is what it refers to",
        "see that a new version is meant",
    ),
    (
        Code::RegistriesDiffer,
        "#/Order/c",
        "confluent-8.3 takes this change under BACKWARD, and confluent-next would refuse it \
         (FIELD_MOVED_TO_EXISTING_ONEOF)",
        "keep to what both take, if this schema is to go to confluent-next as well",
    ),
    (
        Code::RegistryFails,
        "",
        "the registry fails (HTTP 500) when it compares this schema with version 3: exclusiveMaximum was changed \
         without a maximum, which its checker then looks for",
        "undo that change, write that part in another way, or upgrade the registry if a newer release compares it",
    ),
    (
        Code::RegistrySlow,
        "",
        "the registry compares parts of this schema that refer to each other again and again against version 3, for \
         seconds or without an end",
        "refer to parts from fewer branches, or raise the registry's request timeout and expect a retry",
    ),
    (
        Code::InvalidElsewhere,
        "/fields/0",
        "field total has the default 0, which is not of the first branch of its union: clients before Avro 1.12 \
         refuse the schema or misread old data",
        "put the branch of 0 first",
    ),
    (
        Code::KeySchemaChanged,
        "",
        "this is the schema of keys, and its id is part of their bytes: a key written with it is another one than the \
         same key written with version 3, goes to another partition and does not replace it in a compacted topic",
        "keep the schema of keys, or move to a new topic",
    ),
    (
        Code::LatestClients,
        "",
        "producers with use.latest.version write with this schema as soon as it is registered, and readers with \
         version 3 cannot read all of that",
        "see that every consumer has this schema, where producers use the latest version",
    ),
    (
        Code::SubjectFrozen,
        "",
        "no schema passes FULL_TRANSITIVE any more, since it would have to suit version 1 and version 2: field id is \
         int in version 1 and string in version 2",
        "set FULL, delete the version that nobody needs, or move to a new subject",
    ),
    (
        Code::PinnedReferenceNotPortable,
        "",
        "reference common.proto is pinned to version 2 of subject common-value, a number that another registry or \
         context may give to another schema",
        "refer to a Schema resource by schemaRef, or to the latest version, before this is applied elsewhere",
    ),
];
