//! The message and the verified hint for one example of each rule.

use rstest::rstest;

use super::differences;
use super::messages::render;
use crate::compat::explain::sides::Sides;
use crate::compat::hint::model::Fix;
use crate::compat::hint::protobuf::fix::fixes;
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction::{self, Backward, Forward};
use crate::compat::model::finding::Finding;
use crate::compat::model::profile::{CONFLUENT_8_3, CONFLUENT_8_4, ProtobufRules};
use crate::schema::Reading;
use crate::schema::protobuf::parse;

fn all(old: &str, new: &str, direction: Direction, rules: ProtobufRules) -> Vec<Finding> {
    // The added semicolon lets a case use an empty schema, which the parser would reject as blank.
    let read = |text: &str, reading| parse(&format!("{text};"), &[], reading).unwrap();
    let (old, new) = (read(old, Reading::Stored), read(new, Reading::New));
    let (reader, writer) = match direction {
        Backward => (new, old),
        Forward => (old, new),
    };
    differences(&reader, &writer, &rules, &mut Budget::default()).unwrap()
}

fn reported(old: &str, new: &str, direction: Direction, rule: &str) -> (Finding, String) {
    let rules = [CONFLUENT_8_3, CONFLUENT_8_4].map(|profile| profile.protobuf.unwrap());
    let found = rules.into_iter().flat_map(|rules| all(old, new, direction, rules));
    let difference = found.into_iter().find(|difference| difference.rule.name() == rule).expect("the rule speaks");
    let render = render(&difference, Sides::new(direction, "version 3"));
    (difference, render)
}

/// Columns: old, new, direction, rule, message.
#[rstest]
#[case(
    "package a;",
    "package b;",
    Backward,
    "PACKAGE_CHANGED",
    r#"the package changed from "a" to "b"; the data is the same, but every message has a new full name"#
)]
#[case(
    "package a;",
    "",
    Forward,
    "PACKAGE_CHANGED",
    r#"the package changed from "a" to none; the data is the same, but every message has a new full name"#
)]
#[case("", "message A {}", Backward, "MESSAGE_ADDED", r#"message "A" was added"#)]
#[case(
    "message A { message B {} }",
    "message A {}",
    Backward,
    "MESSAGE_REMOVED",
    r#"message "A.B" was removed, so readers with this schema cannot read records of that type"#
)]
#[case(
    "",
    "message A {}",
    Forward,
    "MESSAGE_REMOVED",
    r#"message "A" was added, so readers with version 3 cannot read records of that type"#
)]
#[case(
    "message A { message B { optional int32 a = 1; optional B b = 2; } }",
    "message A { message C { /* the same */ optional int32 a = 1; optional C b = 2; } }",
    Backward,
    "MESSAGE_REMOVED",
    r#"message "A.B" appears to be renamed to "A.C"; the fields are the same, but the registry compares messages by name"#
)]
#[case(
    "message A {} message Deleted {}",
    "message A {} message Created {}",
    Backward,
    "MESSAGE_REMOVED",
    r#"message "Deleted" was removed, so readers with this schema cannot read records of that type"#
)]
#[case(
    "message A { optional B b = 1; } message B { optional int32 a = 1; }",
    "message A { optional B b = 1; message B { optional int32 a = 1; } }",
    Backward,
    "MESSAGE_REMOVED",
    r#"message "B" was moved to "A.B"; the data is the same, but the registry compares messages by name"#
)]
#[case(
    "message A {}",
    "message A { optional B b = 1; message B { optional int32 a = 1; } }",
    Forward,
    "MESSAGE_REMOVED",
    r#"message "A.B" was added; it is only used inside other messages, but the registry rejects this"#
)]
#[case(
    "message A {} message Events { message Created { optional Events all = 1; } }",
    "message A {}",
    Backward,
    "MESSAGE_REMOVED",
    r#"message "Events" was removed, so readers with this schema cannot read records of that type"#
)]
#[case(
    "message A { optional Customer b = 1; } message Customer { optional string name = 1; }",
    "message A { optional Company b = 1; } message Company { optional string vat = 1; }",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.b" changed from Customer to Company; the messages differ, so data written with version 3 is misread"#
)]
#[case(
    "message A { optional google.protobuf.Duration b = 1; }",
    "message A { optional google.protobuf.Timestamp b = 1; }",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.b" changed from google.protobuf.Duration to google.protobuf.Timestamp; the messages differ, so data written with version 3 is misread"#
)]
#[case(
    "message A { optional B b = 1; } message B { optional int32 a = 1; }",
    "message A { optional B b = 1; message B { optional int32 a = 1; } }",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.b" changed from B to A.B; the data is the same, but the registry compares messages by name"#
)]
#[case(
    "message A { map<string, B> b = 1; } message B { optional int32 a = 1; }",
    "message A { map<string, B> b = 1; message B { optional string a = 1; } }",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.b" changed from map<string, B> to map<string, A.B>; the registry compares messages by name, and only fields that match can be read"#
)]
#[case(
    "message A {} message B {}",
    "message B {} message A {}",
    Backward,
    "MESSAGE_MOVED",
    r#"message "A" changed position from 1 to 2, which changes its index in the wire format"#
)]
#[case("", "enum E { X = 0; }", Backward, "ENUM_ADDED", r#"enum "E" was added"#)]
#[case("enum E { X = 0; }", "", Backward, "ENUM_REMOVED", r#"enum "E" was removed"#)]
#[case(
    "enum E { X = 0; }",
    "enum E { X = 0; Y = 1; }",
    Backward,
    "ENUM_CONST_ADDED",
    r#"value 1 of enum "E" ("Y") was added"#
)]
#[case(
    "enum E { X = 0; Y = 1; }",
    "enum E { X = 0; }",
    Backward,
    "ENUM_CONST_REMOVED",
    r#"value 1 of enum "E" ("Y") was removed"#
)]
#[case(
    "enum E { X = 0; }",
    "enum E { Y = 0; }",
    Backward,
    "ENUM_CONST_CHANGED",
    r#"value 0 of enum "E" was renamed from "X" to "Y""#
)]
#[case(
    "message A {}",
    "message A { optional int32 a = 1; }",
    Backward,
    "FIELD_ADDED",
    r#"field "A.a" was added, so it is unset in data written with version 3"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A {}",
    Backward,
    "FIELD_REMOVED",
    r#"field "A.a" was removed, so readers with this schema skip it"#
)]
#[case(
    "message A {}",
    "message A { required int32 a = 1; }",
    Backward,
    "REQUIRED_FIELD_ADDED",
    r#"required field "A.a" was added, so data written with version 3 cannot be read"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { required int32 a = 1; oneof o { int32 b = 2; } }",
    Backward,
    "REQUIRED_FIELD_ADDED",
    r#"field "A.a" is required in this schema but in oneof "o" in version 3, so data without it cannot be read"#
)]
#[case(
    "message A { required int32 a = 1; }",
    "message A { oneof o { int32 b = 1; } }",
    Forward,
    "REQUIRED_FIELD_ADDED",
    r#"field number 1 of "A" is required in version 3 but in oneof "o" in this schema, so data without it cannot be read"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 b = 2; } optional int32 a = 1; }",
    Backward,
    "FIELD_ADDED",
    r#"field "A.a" is in oneof "o" in version 3, but not in this schema"#
)]
#[case(
    "message A { required int32 a = 1; }",
    "message A {}",
    Backward,
    "REQUIRED_FIELD_REMOVED",
    r#"required field "A.a" was removed; the data is still readable, but the registry rejects this"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { optional int32 b = 1; }",
    Backward,
    "FIELD_NAME_CHANGED",
    r#"field "A.b" was renamed from "a" to "b""#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { map<string, A> a = 1; }",
    Backward,
    "FIELD_KIND_CHANGED",
    r#"field "A.a" changed from int32 to map<string, A>; the wire formats differ, so data written with version 3 cannot be read"#
)]
#[case(
    "message A { map<string, int32> a = 1; }",
    "message A { repeated B a = 1; } message B { optional string key = 1; optional int32 value = 2; }",
    Backward,
    "FIELD_KIND_CHANGED",
    r#"field "A.a" changed from map<string, int32> to repeated B; the registry rejects this even if the wire formats match"#
)]
#[case(
    "message A { map<string, A> a = 1; }",
    "message A { map<string, int32> a = 1; }",
    Backward,
    "FIELD_KIND_CHANGED",
    r#"field "A.a" changed from map<string, A> to map<string, int32>; the wire formats differ, so data written with version 3 cannot be read"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { optional string a = 1; }",
    Forward,
    "FIELD_SCALAR_KIND_CHANGED",
    r#"field "A.a" changed from int32 to string; the wire formats differ, so readers with version 3 cannot read new data"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { optional string b = 1; optional int32 a = 2; }",
    Backward,
    "FIELD_SCALAR_KIND_CHANGED",
    r#"field number 1 of "A" changed from int32 "a" to string "b"; the wire formats differ, so data written with version 3 cannot be read"#
)]
#[case(
    "message A { repeated B a = 1; } message B { optional int32 x = 1; }",
    "message A { optional C a = 1; } message C { optional int32 x = 1; }",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.a" changed from repeated B to C; the registry compares messages by name, and only fields that match can be read"#
)]
#[case(
    "message A { oneof e { Ping a = 1; Ping b = 2; } } message Ping {}",
    "message A { oneof e { Pong a = 1; Pong b = 2; } } message Pong {}",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.a" changed from Ping to Pong; the data is the same, but the registry compares messages by name"#
)]
#[case(
    "message A { optional A a = 1; } message B {}",
    "message A { optional B a = 1; } message B {}",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.a" changed from A to B; the registry compares messages by name, and only fields that match can be read"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { repeated int32 a = 1; }",
    Backward,
    "FIELD_NUMERIC_LABEL_CHANGED",
    r#"field "A.a" changed from optional to repeated; the data is still readable, but the registry rejects this"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { repeated int32 a = 1; }",
    Forward,
    "FIELD_NUMERIC_LABEL_CHANGED",
    r#"field "A.a" changed from optional to repeated, so readers with version 3 get only the last value, or none if the values are packed"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { required int32 a = 1; }",
    Backward,
    "FIELD_NUMERIC_LABEL_CHANGED",
    r#"field "A.a" changed from optional to required, so data without it cannot be read"#
)]
#[case(
    "message A { required int32 a = 1; }",
    "message A { optional int32 a = 1; }",
    Backward,
    "FIELD_NUMERIC_LABEL_CHANGED",
    r#"field "A.a" changed from required to optional; the data is still readable, but the registry rejects this"#
)]
#[case(
    "message A { optional string a = 1; }",
    "message A { required string a = 1; }",
    Backward,
    "FIELD_STRING_OR_BYTES_LABEL_CHANGED",
    r#"field "A.a" changed from optional to required"#
)]
#[case("message A {}", "message A { oneof o { int32 a = 1; } }", Backward, "ONEOF_ADDED", r#"oneof "A.o" was added"#)]
#[case(
    "message A { oneof o { int32 a = 1; } }",
    "message A {}",
    Backward,
    "ONEOF_REMOVED",
    r#"oneof "A.o" was removed"#
)]
#[case(
    "message A { oneof o { int32 a = 1; } }",
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    Backward,
    "ONEOF_FIELD_ADDED",
    r#"field "b" of oneof "A.o" was added"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; } }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"field "b" of oneof "A.o" was removed, so readers with this schema see the oneof as unset when that field is set"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; } optional int32 b = 2; }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"field "b" of oneof "A.o" is outside the oneof in this schema; the data is still readable, but the registry rejects this"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; } optional string c = 2; }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"field number 2 of oneof "A.o" is outside the oneof, as optional string, in this schema; the registry does not let a field change its oneof"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; } repeated int32 b = 2; }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"field "b" of oneof "A.o" is outside the oneof, as repeated int32, in this schema; the registry does not let a field change its oneof"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } oneof p { int32 c = 3; } }",
    "message A { oneof o { int32 a = 1; } oneof p { int32 b = 2; int32 c = 3; } }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"field "b" of oneof "A.o" is in oneof "p" in this schema; the registry does not let a field change its oneof"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; } oneof p { int32 b = 2; int32 c = 3; } }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"field "b" of oneof "A.o" is in oneof "p" in this schema; the data is still readable, but the registry rejects this"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; int32 b = 3; } }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"field "b" of oneof "A.o" was renumbered from 2 to 3, so readers with this schema see the oneof as unset when that field is set"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; } optional int32 b = 3; }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"field "b" of oneof "A.o" was renumbered from 2 to 3, so readers with this schema see the oneof as unset when that field is set"#
)]
#[case(
    "import \"google/protobuf/wrappers.proto\"; message A { optional google.protobuf.Int32Value a = 1; }",
    "import \"google/protobuf/wrappers.proto\"; message A { optional google.protobuf.Int64Value a = 1; }",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.a" changed from google.protobuf.Int32Value to google.protobuf.Int64Value; the data is the same, but the registry compares messages by name"#
)]
#[case(
    "import \"google/protobuf/wrappers.proto\"; message A { optional google.protobuf.Int32Value a = 1; }",
    "import \"google/protobuf/wrappers.proto\"; message A { optional google.protobuf.Int64Value a = 1; }",
    Forward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"field "A.a" changed from google.protobuf.Int32Value to google.protobuf.Int64Value; the registry compares messages by name, and only fields that match can be read"#
)]
#[case(
    "message A { oneof o { int32 a = 1; } }",
    "message A { optional int32 a = 1; }",
    Backward,
    "ONEOF_FIELD_MOVED_TO_TOP_LEVEL",
    r#"field "a" of oneof "A.o" was moved out of the oneof"#
)]
#[case(
    "message A { optional int32 a = 1; optional int32 b = 2; }",
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    Backward,
    "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
    r#"field "a", field "b" moved into oneof "A.o", so if data written with version 3 sets several of its fields, all but one are lost"#
)]
#[case(
    "message A { optional int32 a = 1; optional int32 b = 2; }",
    "message A { oneof o { int32 a = 1; int32 c = 2; } }",
    Backward,
    "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
    r#"field "a", field number 2 moved into oneof "A.o", so if data written with version 3 sets several of its fields, all but one are lost"#
)]
#[case(
    "message A { oneof o { int32 a = 1; } optional int32 b = 2; }",
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    Backward,
    "FIELD_MOVED_TO_EXISTING_ONEOF",
    r#"field "b" moved into oneof "A.o", so if data written with version 3 sets several of its fields, all but one are lost"#
)]
#[case(
    "message A { oneof o { int32 a = 1; } oneof p { int32 b = 2; } }",
    "message A { oneof q { int32 a = 1; int32 b = 2; } }",
    Backward,
    "FIELD_MOVED_TO_EXISTING_ONEOF",
    r#"fields of several oneofs moved into oneof "A.q", so if data written with version 3 sets several of its fields, all but one are lost"#
)]
fn every_rule_has_the_expected_message(
    #[case] old: &str,
    #[case] new: &str,
    #[case] direction: Direction,
    #[case] rule: &str,
    #[case] expected: &str,
) {
    assert_eq!(reported(old, new, direction, rule).1, expected);
}

/// Columns: old, new, direction, rule, expected hint.
#[rstest]
#[case(
    "package a; message A {}",
    "syntax = 'proto3'; package b; message A {}",
    Backward,
    "PACKAGE_CHANGED",
    r#"keep package "a""#
)]
#[case("package a; message A {}", "syntax = 'proto3'; message A {}", Forward, "PACKAGE_CHANGED", r#"keep package "a""#)]
#[case("message A {}", "package b; message A {}", Backward, "PACKAGE_CHANGED", "remove the package declaration")]
#[case(
    "message A { message B { optional int32 a = 1; } }",
    "message A {\n}",
    Backward,
    "MESSAGE_REMOVED",
    r#"keep message "A.B""#
)]
#[case("message A {} message B {}", "message B {}", Backward, "MESSAGE_REMOVED", r#"keep message "A""#)]
#[case(
    "message A { optional B b = 1; } message B { optional int32 a = 1; }",
    "message A { optional B b = 1; message B { optional int32 a = 1; } }",
    Backward,
    "MESSAGE_REMOVED",
    r#"move message "B" out of "A""#
)]
#[case(
    "message A { optional B b = 1; message B { optional int32 a = 1; } }",
    "message A { optional B b = 1; } message B { optional int32 a = 1; }",
    Forward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"move message "B" into "A""#
)]
#[case(
    "message A { optional B a = 1; } message B { map<string, B> b = 1; }",
    "message A { optional C a = 1; } message C { map<string, C> b = 1; }",
    Backward,
    "MESSAGE_REMOVED",
    r#"rename message "C" to "B""#
)]
#[case(
    "message A { optional B a = 1; message B { optional int32 a = 1; } }",
    "message A { optional C a = 1; message C { optional int32 a = 1; } }",
    Forward,
    "MESSAGE_REMOVED",
    r#"rename message "A.C" to "B""#
)]
#[case(
    "message A {}",
    "message A { required int32 a = 1; }",
    Backward,
    "REQUIRED_FIELD_ADDED",
    r#"make field "A.a" optional"#
)]
#[case(
    "message A {}",
    "message A { required int32 a = 1; }",
    Forward,
    "REQUIRED_FIELD_REMOVED",
    r#"make field "A.a" optional"#
)]
#[case(
    "message A { required int32 a = 1; }",
    "message A {}",
    Backward,
    "REQUIRED_FIELD_REMOVED",
    r#"keep field "A.a""#
)]
#[case(
    "message A { optional google.protobuf.Any a = 1; }",
    "message A { optional B a = 1; } message B { optional string kind = 1; optional bytes body = 2; }",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"keep type google.protobuf.Any for field "A.a", and add a new field for the new type"#
)]
#[case("message A { required int32 a = 1; }", "message A {}", Forward, "REQUIRED_FIELD_ADDED", r#"keep field "A.a""#)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { optional string a = 1; }",
    Backward,
    "FIELD_SCALAR_KIND_CHANGED",
    r#"keep type int32 for field "A.a", and add a new field for the new type"#
)]
#[case(
    "message A { repeated int32 a = 1; }",
    "message A { optional string a = 1; }",
    Backward,
    "FIELD_SCALAR_KIND_CHANGED",
    r#"keep type repeated int32 for field "A.a", and add a new field for the new type"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { repeated string a = 1; }",
    Forward,
    "FIELD_SCALAR_KIND_CHANGED",
    r#"keep type int32 for field "A.a", and add a new field for the new type"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { optional A a = 1; }",
    Forward,
    "FIELD_KIND_CHANGED",
    r#"keep type int32 for field "A.a", and add a new field for the new type"#
)]
#[case(
    "message A { optional A a = 1; } message B {}",
    "message A { optional B a = 1; } message B {}",
    Backward,
    "FIELD_NAMED_TYPE_CHANGED",
    r#"keep type A for field "A.a", and add a new field for the new type"#
)]
#[case(
    "message A { optional int32 a = 1; }",
    "message A { repeated int32 a = 1 [packed = true]; }",
    Backward,
    "FIELD_NUMERIC_LABEL_CHANGED",
    r#"keep field "A.a" optional"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; } }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"keep field "b" of oneof "A.o""#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; } optional int32 b = 2; }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"move field "b" of oneof "A.o" back into the oneof"#
)]
#[case(
    "message A { oneof o { int32 a = 1; } }",
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    Forward,
    "ONEOF_FIELD_REMOVED",
    r#"move field "b" of oneof "A.o" out of the oneof"#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; int32 b = 3; } }",
    Backward,
    "ONEOF_FIELD_REMOVED",
    r#"keep number 2 for field "b""#
)]
#[case(
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    "message A { oneof o { int32 a = 1; int32 b = 3; } }",
    Forward,
    "ONEOF_FIELD_REMOVED",
    r#"keep number 2 for field "b""#
)]
#[case(
    "message A { optional int32 a = 1; optional int32 b = 2; }",
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    Backward,
    "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
    r#"move field "a", field "b" out of oneof "A.o""#
)]
#[case(
    "message A { oneof o { int32 a = 1; } optional int32 b = 2; }",
    "message A { oneof o { int32 a = 1; int32 b = 2; } }",
    Backward,
    "FIELD_MOVED_TO_EXISTING_ONEOF",
    r#"move field "b" out of oneof "A.o""#
)]
fn applying_the_hint_makes_the_schema_compatible(
    #[case] old: &str,
    #[case] new: &str,
    #[case] direction: Direction,
    #[case] rule: &str,
    #[case] expected: &str,
) {
    let (difference, _) = reported(old, new, direction, rule);
    let Fix { hint, text: fixed } = fixes(new, &difference, direction).swap_remove(0);
    assert_eq!(hint, expected);
    for rules in [CONFLUENT_8_3, CONFLUENT_8_4].map(|profile| profile.protobuf.unwrap()) {
        let left: Vec<_> = all(old, &fixed, direction, rules).into_iter().filter(|left| left.breaks).collect();
        assert_eq!(left, [], "{fixed}");
    }
}

/// No hint suggests undoing an addition or editing a referenced schema.
#[rstest]
#[case("", "message A {}", Forward, "MESSAGE_REMOVED")]
#[case(
    "message A { oneof o { B b = 1; } } message B {}",
    "message A { oneof o { B b = 1; C c = 2; } } message B {} message C {}",
    Forward,
    "ONEOF_FIELD_REMOVED"
)]
#[case(
    "message A { oneof o { int32 a = 1; } oneof p { int32 b = 2; } }",
    "message A { oneof q { int32 a = 1; int32 b = 2; } }",
    Backward,
    "FIELD_MOVED_TO_EXISTING_ONEOF"
)]
fn no_hint_suggests_undoing_an_addition(
    #[case] old: &str,
    #[case] new: &str,
    #[case] direction: Direction,
    #[case] rule: &str,
) {
    let (difference, _) = reported(old, new, direction, rule);
    assert_eq!(fixes(new, &difference, direction), []);
}
