//! Tests advice for Protobuf changes. Schemas are proto3 unless stated otherwise.

use rstest::rstest;

use crate::api::{Level, SchemaType};
use crate::codes::Code;
use crate::compat::advice::notation::{Case, places};
use crate::compat::advice::of_schema;
use crate::compat::formats;
use crate::compat::model::profile::CONFLUENT_8_3;
use crate::schema::{Reading, Reference};

fn case(syntax: &str, old: &str, new: &str) -> Case {
    let text = |body: &str| format!("syntax = \"{syntax}\"; {body}");
    Case::of(SchemaType::Protobuf, &text(old), &text(new))
}

fn message(body: &str) -> String {
    format!("message M {{ {body} }}")
}

/// Lists codes and paths. Every one-way compatible change gets `LatestClients`, and `positions` has `MessagesShift`.
fn codes_and_paths(case: &Case) -> String {
    let mut collected = case.collected();
    collected.retain(|advice| !matches!(advice.code, Code::LatestClients | Code::MessagesShift));
    places(&collected)
}

#[rstest]
#[case::removed("int32 a = 1; int32 b = 2;", "int32 a = 1;", "NumberNotReserved #/M/2")]
#[case::removed_and_reserved("int32 a = 1; int32 b = 2;", "reserved 2; int32 a = 1;", "")]
#[case::removed_and_reserved_in_a_range("int32 a = 1; int32 b = 5;", "reserved 2 to 9, 12 to max; int32 a = 1;", "")]
#[case::reserved_number_used("reserved 2; int32 a = 1;", "int32 a = 1; int32 b = 2;", "ReservedReused #/M/2")]
#[case::reserved_name_used("reserved \"b\"; int32 a = 1;", "int32 a = 1; int32 b = 2;", "ReservedReused #/M/2")]
#[case::reservation_dropped("reserved 2, 5 to 7; int32 a = 1;", "reserved 6; int32 a = 1;", "ReservationDropped #/M")]
#[case::reservation_widened("reserved 2 to 3; int32 a = 1;", "reserved 2 to 5; int32 a = 1;", "")]
#[case::renumbered("int32 a = 1;", "int32 a = 2;", "NumberChanged #/M/2")]
#[case::swapped("int32 a = 1; int32 b = 2;", "int32 b = 1; int32 a = 2;", "NumberChanged #/M")]
#[case::retyped_and_renumbered(
    "int32 a = 1; int32 b = 2;",
    "string a = 3; int32 b = 4; reserved 1, 2;",
    "NumberChanged #/M/3, NumberChanged #/M/4"
)]
#[case::reused("string email = 1;", "bytes hash = 1;", "NumberReused #/M/1")]
#[case::number_reused_for_an_unrelated_name("string password = 1;", "string display_name = 1;", "NumberReused #/M/1")]
#[case::perhaps_renamed("int32 qty = 1;", "int64 quantity = 1;", "NumberReused #/M/1")]
#[case::renamed("string order_id = 1;", "string orderId = 1;", "Renamed #/M/1")]
#[case::renamed_and_widened("int32 order_id = 1;", "int64 orderId = 1;", "Renamed #/M/1")]
#[case::renamed_and_unreadable("int32 order_id = 1;", "string orderId = 1;", "NumberReused #/M/1")]
#[case::renamed_with_another_message(
    "N n_n = 1; message N {} message O {}",
    "O nN = 1; message N {} message O {}",
    "NumberReused #/M/1"
)]
#[case::renamed_but_not_in_json("string user = 1;", "string name = 1 [json_name = \"user\"];", "Renamed #/M/1")]
#[case::moved_up("string street = 1; string city = 2;", "string city = 1; reserved 2;", "NumberChanged #/M/1")]
#[case::json_name("string a = 1;", "string a = 1 [json_name = \"b\"];", "Renamed #/M/1")]
#[case::json_name_of_protoc("string a_b = 1;", "string a_b = 1 [json_name = \"aB\"];", "")]
#[case::oneof_renamed(
    "oneof o { int32 a = 1; int32 b = 2; }",
    "oneof p { int32 a = 1; int32 b = 2; }",
    "Renamed #/M/p"
)]
#[case::repeated("int32 a = 1;", "repeated int32 a = 1;", "CardinalityChanged #/M/1")]
#[case::single("repeated string a = 1;", "string a = 1;", "CardinalityChanged #/M/1")]
#[case::repeated_message("N a = 1; message N {}", "repeated N a = 1; message N {}", "CardinalityChanged #/M/1")]
#[case::repeated_and_unreadable("optional int32 a = 1;", "repeated string a = 1;", "")]
#[case::presence("optional int32 a = 1;", "int32 a = 1;", "PresenceDropped #/M/1")]
#[case::presence_gained("int32 a = 1;", "optional int32 a = 1;", "")]
#[case::narrowed("int64 a = 1;", "int32 a = 1;", "ValuesMayNotFit #/M/1")]
#[case::widened("int32 a = 1;", "int64 a = 1;", "")]
#[case::bytes_to_string("bytes a = 1;", "string a = 1;", "ValuesMayNotFit #/M/1")]
#[case::string_to_bytes("string a = 1;", "bytes a = 1;", "")]
#[case::number_as_bool("uint32 a = 1;", "bool a = 1;", "ValuesMayNotFit #/M/1")]
#[case::number_as_enum("int32 a = 1; enum E { X = 0; }", "E a = 1; enum E { X = 0; }", "ValuesMayNotFit #/M/1")]
#[case::enum_as_number("E a = 1; enum E { X = 0; }", "int32 a = 1; enum E { X = 0; }", "")]
#[case::other_enum(
    "E a = 1; enum E { X = 0; } enum F { Y = 0; }",
    "F a = 1; enum E { X = 0; } enum F { Y = 0; }",
    "ValuesMayNotFit #/M/1"
)]
#[case::enum_of_the_same_constants(
    "E a = 1; enum E { option allow_alias = true; X = 0; }",
    "F a = 1; enum F { X = 0; }",
    ""
)]
#[case::values_of_maps("map<int32, int64> a = 1;", "map<int32, int32> a = 1;", "ValuesMayNotFit #/M/1")]
#[case::constant_removed("enum E { X = 0; Y = 1; }", "enum E { X = 0; }", "NumberNotReserved #/M/E/1")]
#[case::constant_reserved("enum E { X = 0; Y = 1; }", "enum E { reserved 1; X = 0; }", "")]
#[case::constant_replaced("enum E { X = 0; PAID = 1; }", "enum E { X = 0; LOST = 1; }", "NumberReused #/M/E/1")]
#[case::constant_renamed(
    "enum OrderState { X = 0; PAID = 1; }",
    "enum OrderState { X = 0; ORDER_STATE_PAID = 1; }",
    "Renamed #/M/OrderState/1"
)]
#[case::constant_moved_up(
    "enum E { X = 0; Y = 1; Z = 2; }",
    "enum E { X = 0; Z = 1; reserved 2; }",
    "NumberChanged #/M/E/1"
)]
#[case::constant_renumbered("enum E { X = 0; Y = 1; }", "enum E { X = 0; Y = 2; }", "NumberChanged #/M/E/2")]
#[case::constant_reused("enum E { reserved 1; X = 0; }", "enum E { X = 0; Y = 1; }", "ReservedReused #/M/E/1")]
#[case::constant_aliased(
    "enum E { option allow_alias = true; X = 0; Y = 1; }",
    "enum E { option allow_alias = true; X = 0; Y = 1; Z = 1; }",
    ""
)]
fn proto3_change_gets_the_expected_advice(#[case] old: &str, #[case] new: &str, #[case] expected: &str) {
    assert_eq!(codes_and_paths(&case("proto3", &message(old), &message(new))), expected);
}

/// JSON parsers accept both the field name and its JSON name.
#[rstest]
#[case::json_name_added(
    "string note = 1;",
    "string note = 1 [json_name = \"remark\"];",
    r#"the JSON name of field "M.note" changed from "note" to "remark"; readers using version 3 do not find it in new JSON data; remove json_name"#
)]
#[case::dropped(
    "string note = 1 [json_name = \"remark\"];",
    "string note = 1;",
    r#"the JSON name of field "M.note" changed from "remark" to "note"; new readers do not find it in JSON written with version 3; keep json_name = "remark""#
)]
#[case::json_name_replaces_a_camel_case_default(
    "string a_b = 1;",
    "string a_b = 1 [json_name = \"c\"];",
    r#"the JSON name of field "M.a_b" changed from "aB" to "c"; neither version finds it in the other's JSON; remove json_name"#
)]
fn warns_about_a_changed_json_name(#[case] old: &str, #[case] new: &str, #[case] expected: &str) {
    let collected = case("proto3", &message(old), &message(new)).collected();
    let messages: Vec<String> = collected.iter().map(|one| one.warning().message().words()).collect();
    assert_eq!(messages, [expected]);
}

#[rstest]
#[case::string_required("optional string a = 1;", "required string a = 1;", "RequiredChanged #/M/1")]
#[case::no_longer_required("required string a = 1;", "optional string a = 1;", "RequiredChanged #/M/1")]
#[case::required_message("optional N a = 1; message N {}", "required N a = 1; message N {}", "RequiredChanged #/M/1")]
#[case::required_number_is_rejected("optional int32 a = 1;", "required int32 a = 1;", "")]
#[case::repeated_number_is_rejected("optional int32 a = 1;", "repeated int32 a = 1;", "")]
#[case::default_changed(
    "optional int32 a = 1 [default = 3];",
    "optional int32 a = 1 [default = 4];",
    "DefaultChanged #/M/1"
)]
#[case::default_dropped("optional string a = 1 [default = \"x\"];", "optional string a = 1;", "DefaultChanged #/M/1")]
#[case::explicit_zero_default("optional int32 a = 1;", "optional int32 a = 1 [default = 0];", "")]
#[case::equivalent_default_notation(
    "optional int32 a = 1 [default = 0x10];",
    "optional int32 a = 1 [default = 16];",
    ""
)]
#[case::default_with_a_point("optional double a = 1 [default = 1];", "optional double a = 1 [default = 1.0];", "")]
#[case::string_default_is_not_normalized(
    "optional string a = 1 [default = \"0x10\"];",
    "optional string a = 1 [default = \"16\"];",
    "DefaultChanged #/M/1"
)]
#[case::another_constant_first(
    "optional E e = 1; enum E { A = 1; B = 2; }",
    "optional E e = 1; enum E { B = 2; A = 1; }",
    "DefaultChanged #/M/1"
)]
#[case::a_new_constant_first(
    "optional E e = 1; enum E { A = 1; }",
    "optional E e = 1; enum E { UNKNOWN = 0; A = 1; }",
    "DefaultChanged #/M/1"
)]
#[case::another_constant_first_and_a_default_that_keeps_it(
    "optional E e = 1; enum E { A = 1; B = 2; }",
    "optional E e = 1 [default = A]; enum E { B = 2; A = 1; }",
    ""
)]
#[case::another_constant_first_and_the_default_dropped(
    "optional E e = 1 [default = A]; enum E { A = 1; B = 2; }",
    "optional E e = 1; enum E { B = 2; A = 1; }",
    "DefaultChanged #/M/1"
)]
#[case::reordered_enum_in_repeated_and_required_fields(
    "repeated E e = 1; required E f = 2; enum E { A = 1; B = 2; }",
    "repeated E e = 1; required E f = 2; enum E { B = 2; A = 1; }",
    ""
)]
#[case::the_first_constant_renamed(
    "optional E e = 1; enum E { E_A = 1; }",
    "optional E e = 1; enum E { A = 1; }",
    "Renamed #/M/E/1"
)]
#[case::the_first_constant_renumbered(
    "optional E e = 1; enum E { A = 1; }",
    "optional E e = 1; enum E { A = 2; }",
    "NumberChanged #/M/E/2"
)]
#[case::constant_removed("enum E { A = 0; B = 1; }", "enum E { reserved 1; A = 0; }", "EnumDefaultHides #/M/E")]
#[case::constant_renumbered("enum E { A = 0; B = 1; }", "enum E { A = 0; B = 2; }", "NumberChanged #/M/E/2")]
#[case::constant_added("enum E { A = 0; }", "enum E { A = 0; B = 1; }", "")]
#[case::number_of_an_extension_used(
    "extensions 100 to 199;",
    "optional int32 a = 100; optional int32 b = 200; extensions 101 to 199;",
    "ReservedReused #/M/100"
)]
#[case::group_removed("optional group G = 1 { optional int32 a = 1; }", "", "NumberNotReserved #/M/1")]
#[case::group_removed_and_reserved(
    "repeated group Result = 1 { optional int32 a = 1; }",
    "reserved 1; reserved \"result\";",
    ""
)]
#[case::group_as_field("optional group G = 1 { optional int32 a = 1; }", "optional int32 g = 1;", "NotCompared #/M/1")]
#[case::group_retyped(
    "optional group G = 1 { optional int32 a = 1; }",
    "optional group G = 1 { optional string a = 1; }",
    "NotCompared #/M/1/1"
)]
#[case::group_repeated(
    "optional group G = 1 { optional int32 a = 1; }",
    "repeated group G = 1 { optional int32 a = 1; }",
    "NotCompared #/M/1"
)]
#[case::group_untouched(
    "optional group G = 1 { optional int32 a = 1; }",
    "optional group G = 1 { optional int32 a = 1; optional int32 b = 2; }",
    ""
)]
fn proto2_change_gets_the_expected_advice(#[case] old: &str, #[case] new: &str, #[case] expected: &str) {
    assert_eq!(codes_and_paths(&case("proto2", &message(old), &message(new))), expected);
}

#[rstest]
#[case::retyped("optional int32 a = 100;", "optional string a = 100;", "NotCompared #/M/100")]
#[case::repeated("optional int32 a = 100;", "repeated int32 a = 100;", "NotCompared #/M/100")]
#[case::added("optional int32 a = 100;", "optional int32 a = 100; optional int32 b = 101;", "")]
fn warns_about_changed_but_not_added_extensions(#[case] old: &str, #[case] new: &str, #[case] expected: &str) {
    let text = |fields: &str| format!("message M {{ extensions 100 to 199; }} extend M {{ {fields} }}");
    assert_eq!(codes_and_paths(&case("proto2", &text(old), &text(new))), expected);
}

#[test]
fn move_to_proto3_reports_lost_presence_once_per_file() {
    let old = "syntax = \"proto2\"; message M { optional int32 a = 1; optional string b = 2; optional N c = 3; } message N {}";
    let new = "syntax = \"proto3\"; message M { int32 a = 1; string b = 2; N c = 3; } message N {}";
    assert_eq!(codes_and_paths(&Case::of(SchemaType::Protobuf, old, new)), "PresenceDropped #/");
}

#[rstest]
#[case::narrowed_for_old_readers("int32 a = 1;", "int64 a = 1;", Level::Forward, "ValuesMayNotFit #/M/1")]
#[case::narrowed_for_both("int64 a = 1;", "int32 a = 1;", Level::Full, "ValuesMayNotFit #/M/1")]
#[case::direction_not_guaranteed("int64 a = 1;", "int32 a = 1;", Level::Forward, "")]
#[case::a_new_member(
    "oneof o { int32 a = 1; }",
    "oneof o { int32 a = 1; int32 b = 2; }",
    Level::Full,
    "LevelRefusesAdditions #/M/o/2"
)]
#[case::a_new_name_of_a_message("message N { int32 a = 1; }", "message O { int32 a = 1; }", Level::Full, "")]
#[case::a_move_into_a_oneof(
    "oneof o { int32 a = 1; } int32 b = 2;",
    "oneof o { int32 a = 1; int32 b = 2; }",
    Level::Full,
    ""
)]
#[case::a_new_message("int32 a = 1;", "int32 a = 1; message N {}", Level::Forward, "LevelRefusesAdditions #/M/N")]
#[case::new_message_under_backward("int32 a = 1;", "int32 a = 1; message N {}", Level::Backward, "")]
fn advice_depends_on_the_compatibility_level(
    #[case] old: &str,
    #[case] new: &str,
    #[case] level: Level,
    #[case] expected: &str,
) {
    assert_eq!(codes_and_paths(&case("proto3", &message(old), &message(new)).at(level)), expected);
}

/// New values of a closed enum are reported only if the level guarantees forward compatibility.
#[rstest]
#[case(Level::Backward, "")]
#[case(Level::Forward, "EnumGrew #/E")]
#[case(Level::Full, "EnumGrew #/E")]
fn new_value_in_a_closed_enum_warns_only_if_the_level_protects_old_readers(
    #[case] level: Level,
    #[case] expected: &str,
) {
    let case = case("proto2", "enum E { A = 0; }", "enum E { A = 0; B = 1; }").at(level);
    assert_eq!(codes_and_paths(&case), expected);
}

#[test]
fn new_message_or_oneof_member_gets_no_advice() {
    let new = "oneof o { int32 a = 1; int32 b = 2; } message N {}";
    assert_eq!(places(&case("proto3", &message("oneof o { int32 a = 1; }"), &message(new)).collected()), "");
}

#[rstest]
#[case::widened("int32 a = 1;", "int64 a = 1;", "WireTypeChanged #/M/1")]
#[case::text("string a = 1;", "bytes a = 1;", "WireTypeChanged #/M/1")]
#[case::unchanged("string a = 1;", "string a = 1;", "")]
fn wire_compatible_type_change_is_informational_advice(#[case] old: &str, #[case] new: &str, #[case] expected: &str) {
    let mut collected = case("proto3", &message(old), &message(new)).standing();
    collected.retain(|advice| advice.code != Code::UpgradeOrder);
    assert_eq!(places(&collected), expected);
}

#[rstest]
#[case::number_twice("int32 a = 1; int32 b = 1;", "InvalidElsewhere #/M/1")]
#[case::name_twice("int32 a = 1; int32 a = 2;", "InvalidElsewhere #/M/2")]
#[case::zero("int32 a = 0;", "InvalidElsewhere #/M/0")]
#[case::number_reserved_by_protobuf("int32 a = 19000;", "InvalidElsewhere #/M/19000")]
#[case::reserved("reserved 1; int32 a = 1;", "InvalidElsewhere #/M/1")]
#[case::enum_without_zero("enum E { X = 1; }", "InvalidElsewhere #/M/E")]
#[case::valid("reserved 2; int32 a = 1; oneof o { string b = 3; } enum E { X = 0; }", "")]
fn reports_protoc_errors(#[case] body: &str, #[case] expected: &str) {
    let text = format!("syntax = \"proto3\"; {}", message(body));
    let schema = crate::compat::advice::notation::read(SchemaType::Protobuf, &text);
    assert_eq!(places(&of_schema(&schema)), expected);
}

/// Only newer registry releases detect these breaks.
#[rstest]
#[case::oneof_renamed_and_a_member_retyped(
    "oneof o { int32 a = 1; string b = 2; }",
    "oneof p { int32 a = 1; int32 b = 2; }",
    "AcceptedThoughUnreadable #/M/p/2, Renamed #/M/p"
)]
#[case::oneofs_merged(
    "oneof a { int32 x = 1; } oneof b { int32 y = 2; }",
    "oneof c { int32 x = 1; int32 y = 2; }",
    "AcceptedThoughUnreadable #/M/c"
)]
fn reports_breaks_hidden_by_oneof_rename(#[case] old: &str, #[case] new: &str, #[case] expected: &str) {
    assert_eq!(codes_and_paths(&case("proto3", &message(old), &message(new))), expected);
}

/// Columns: the old local declaration, the imported replacement, the expected advice.
#[rstest]
#[case::renumbered("message N { string a = 4; }", "message N { string a = 5; }", "NumberChanged #/N/5")]
#[case::narrowed("message N { int64 a = 1; }", "message N { int32 a = 1; }", "ValuesMayNotFit #/N/1")]
#[case::repeated("message N { int32 a = 1; }", "message N { repeated int32 a = 1; }", "CardinalityChanged #/N/1")]
#[case::constants("enum N { Z = 0; A = 1; B = 2; }", "enum N { Z = 0; B = 1; A = 2; }", "NumberChanged #/N")]
#[case::of_another_package(
    "message N { int64 a = 1; }",
    "package c; message N { int32 a = 1; }",
    "ValuesMayNotFit #/N/1"
)]
#[case::unchanged("enum N { Z = 0; A = 1; }", "enum N { Z = 0; A = 1; }", "")]
fn type_moved_to_import_is_compared(#[case] old: &str, #[case] imported: &str, #[case] expected: &str) {
    let text = |body: &str| format!("syntax = \"proto3\"; {body}");
    let package = if imported.starts_with("package") { "c." } else { "" };
    let old = text(&format!("message M {{ N n = 1; }} {old}"));
    let new = text(&format!("import \"n.proto\"; message M {{ {package}N n = 1; }}"));
    let imported = [Reference { name: "n.proto", text: &text(imported) }];
    let new = formats::read(SchemaType::Protobuf, &new, &imported, Reading::Stored, &CONFLUENT_8_3).unwrap();
    let mut collected = Case { new, ..Case::of(SchemaType::Protobuf, &old, &old) }.collected();
    collected.retain(|advice| !matches!(advice.code, Code::LatestClients | Code::FullNameChanged));
    assert_eq!(places(&collected), expected);
}

#[rstest]
#[case::first_grows("string sku = 1; string note = 2;", "int64 count = 1;", "")]
#[case::second_grows("string sku = 1;", "int64 count = 1; string note = 2;", "")]
#[case::first_reuses_a_number("bytes image = 1;", "int64 count = 1;", "NumberReused #/Item/1")]
fn imported_types_of_one_name_are_paired_by_package(#[case] a: &str, #[case] b: &str, #[case] expected: &str) {
    let read = |a: &str, b: &str| {
        let item = |package, body| format!("syntax = \"proto3\"; package {package}; message Item {{ {body} }}");
        let (a, b) = (item("a", a), item("b", b));
        let imports = [Reference { name: "a.proto", text: &a }, Reference { name: "b.proto", text: &b }];
        let text =
            r#"syntax = "proto3"; import "a.proto"; import "b.proto"; message M { a.Item a = 1; b.Item b = 2; }"#;
        formats::read(SchemaType::Protobuf, text, &imports, Reading::Stored, &CONFLUENT_8_3).unwrap()
    };
    let (old, new) = (read("string sku = 1;", "int64 count = 1;"), read(a, b));

    assert_eq!(codes_and_paths(&Case { old, new, ..case("proto3", &message(""), &message("")) }), expected);
}

/// The registry treats both types as the same, so the advice is reported on the field.
#[rstest]
#[case::well_known_type_replaced_by_a_local_one(
    "google.protobuf.Timestamp at = 1;",
    "Timestamp at = 1; } message Timestamp { int64 millis = 1;",
    r#"field "M.at" changed from "google.protobuf.Timestamp" to "Timestamp" since version 3; number 1 changed from "seconds" to "millis", so data is misread in both directions"#
)]
#[case::without_a_number_in_common(
    "google.protobuf.Timestamp at = 1;",
    "Timestamp at = 1; } message Timestamp { string iso = 3;",
    r#"field "M.at" changed from "google.protobuf.Timestamp" to "Timestamp" since version 3; they share no field numbers, so data is misread in both directions"#
)]
#[case::that_grew(
    "google.protobuf.Timestamp at = 1;",
    "Timestamp at = 1; } message Timestamp { int64 seconds = 1; int32 nanos = 2; string zone = 3;",
    ""
)]
fn warns_if_a_field_switches_to_a_different_message_with_the_same_name(
    #[case] old: &str,
    #[case] new: &str,
    #[case] expected: &str,
) {
    let collected = case("proto3", &message(old), &message(new)).collected();
    let reused = collected.iter().find(|advice| advice.code == Code::NumberReused);
    assert_eq!(reused.map(|advice| advice.message.words()).unwrap_or_default(), expected);
}

#[rstest]
#[case::the_only_new_field("string remark = 2;", ", or keep number 1 for \"remark\" if this is a rename")]
#[case::of_another_type("int32 remark = 2;", "")]
#[case::one_of_two("string remark = 2; string title = 3;", "")]
fn remedy_mentions_possible_rename(#[case] new: &str, #[case] expected: &str) {
    let collected = case("proto3", &message("string note = 1;"), &message(new)).collected();
    let remedy = collected[0].remedy.as_ref().unwrap().words();
    assert_eq!(remedy, format!("add reserved 1; and reserved \"note\"; to message \"M\"{expected}"));
}
