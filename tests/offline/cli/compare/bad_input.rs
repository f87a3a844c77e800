//! Invalid input produces one line on stderr and exit code 2.

use rstest::rstest;

use super::command::{Scratch, compare, compare_with};

/// Returns the error without the program name, and asserts that stdout is empty.
fn rejected(arguments: &[&str]) -> String {
    let ran = compare_with(arguments, b"");
    assert_eq!((ran.code, ran.stdout.as_str()), (2, ""), "{arguments:?}: {}", ran.stderr);
    let line = ran.stderr.strip_suffix('\n').expect("a line ends");
    assert!(!line.contains('\n'), "one line: {line}");
    line.strip_prefix("schema-registrar: ").expect("the program says who it is").to_owned()
}

#[rstest]
#[case::missing("nowhere.avsc", "nowhere.avsc: no such file")]
#[case::directory(".", ".: is a directory; name a file in it")]
#[case::avro_in_json_is_not_guessed(
    "avro.json",
    "avro.json: named as JSON, but it contains an Avro record; add --type AVRO, or --type JSON if that is intended"
)]
#[case::endless("/dev/zero", "/dev/zero: larger than the limit of 8 MiB")]
fn unusable_file_is_a_one_line_error(#[case] file: &str, #[case] message: &str) {
    assert_eq!(rejected(&["orders-1.avsc", file]), message);
    assert_eq!(rejected(&["-o", "json", "orders-1.avsc", file]), message, "in JSON as well");
}

#[rstest]
#[case::not_utf8("a.avsc", b"\"ab\n\"\xff".to_vec(), "not UTF-8 at line 2, column 2; save it as UTF-8")]
#[case::empty("a.avsc", Vec::new(), "the file is blank; add the schema text")]
#[case::blank("a.proto", b" \n\t\n".to_vec(), "the file is blank; add the schema text")]
#[case::too_large("a.avsc", vec![b' '; (8 << 20) + 1], "larger than the limit of 8 MiB")]
#[case::not_json("a.avsc", b"{\n \"type\": record}".to_vec(), "the schema is not JSON: expected a value at line 2, column 10")]
#[case::not_json_schema("a.json", b"{\n \"type\": string}".to_vec(), "the schema is not JSON: expected a value at line 2, column 10")]
#[case::not_protobuf("a.proto", b"syntax = \"proto3\";\nmessage A {\n  1 = a;\n}".to_vec(), "expected a word at line 3, column 5")]
#[case::unknown_name("a.avsc", br#"{"type":"record","name":"R","fields":[{"name":"a","type":"strng"}]}"#.to_vec(), "in field \"a\", unknown type \"strng\" (at PATH:1:39); if another file defines it, add --reference NAME=FILE")]
#[case::unknown_name_in_protobuf(
    "a.proto",
    b"syntax = \"proto3\";\nmessage A {\n  strng a = 1;\n}".to_vec(),
    "unknown type \"strng\" at line 3, column 3; if another file defines it, add --reference NAME=FILE"
)]
#[case::nested_deeply_in_avro(
    "a.avsc",
    "[".repeat(100_000).into_bytes(),
    "the schema nests deeper than 500 levels; flatten it or name its parts"
)]
#[case::nested_deeply_in_json("a.json", r#"{"a":"#.repeat(100_000).into_bytes(), "the schema nests deeper than 500 levels")]
#[case::nested_deeply_in_protobuf(
    "a.proto",
    "message A{".repeat(50_000).into_bytes(),
    "messages nest deeper than 500 levels at line 1, column 5001"
)]
fn invalid_schema_text_is_a_one_line_error(#[case] name: &str, #[case] content: Vec<u8>, #[case] message: &str) {
    let scratch = Scratch::new();
    let file = scratch.file(name, content);
    let reported = rejected(&["orders-1.avsc", &file]);
    assert_eq!(reported, format!("{file}: {}", message.replace("PATH", &file)));
}

#[test]
fn standard_input_cannot_be_both_old_and_new() {
    let message = "only one of OLD and NEW can be standard input; name a file for the other";
    assert_eq!(rejected(&["-", "-"]), message);
}

#[test]
fn old_schema_is_parsed_more_leniently_than_the_new_one() {
    let scratch = Scratch::new();
    let old =
        scratch.file("a.avsc", r#"{"type":"record","name":"R","fields":[{"name":"a","type":"int","default":"x"}]}"#);
    let new =
        scratch.file("b.avsc", r#"{"type":"record","name":"R","fields":[{"name":"a","type":"int","default":0}]}"#);
    assert_eq!(compare_with(&[&old, &new], b"").code, 0);
    assert!(rejected(&[&new, &old]).contains("the default \"x\" of field \"a\" is not a valid int"));
}

#[rstest]
#[case::one_file("orders-1.avsc", "<NEW>")]
#[case::unknown_level(
    "--level SIDEWAYS orders-1.avsc orders-2.avsc",
    "unknown level \"SIDEWAYS\"; expected one of NONE, BACKWARD,"
)]
#[case::unknown_type(
    "--type THRIFT orders-1.avsc orders-2.avsc",
    "unknown type \"THRIFT\"; expected AVRO, JSON or PROTOBUF"
)]
#[case::unknown_profile(
    "--profile confluent-1 orders-1.avsc orders-2.avsc",
    "unknown profile \"confluent-1\"; expected one of"
)]
#[case::unknown_policy(
    "--policy LAX orders-1.avsc orders-2.avsc",
    "unknown policy \"LAX\"; expected one of STRICT, LENIENT"
)]
#[case::a_policy_that_the_release_lacks(
    "--policy LENIENT --profile confluent-7.9 customers-1.json customers-2.json",
    "confluent-7.9 does not support the policy LENIENT; omit --policy"
)]
#[case::files_with_batch("--batch orders-1.avsc orders-2.avsc", "cannot be used with")]
fn invalid_arguments_exit_with_2_and_a_message(#[case] arguments: &str, #[case] message: &str) {
    let ran = compare(arguments);
    assert_eq!((ran.code, ran.stdout.as_str()), (2, ""));
    assert!(ran.stderr.contains(message), "{}", ran.stderr);
}

#[test]
fn profile_without_rules_for_the_format_is_an_error() {
    let reported = rejected(&["--profile", "karapace-6", "customers-1.json", "customers-2.json"]);
    let known = "they are known for confluent-8.4, confluent-8.3, confluent-7.9, confluent-next";
    assert_eq!(reported, format!("customers-1.json: the JSON rules of karapace-6 are not known; {known}"));
}
