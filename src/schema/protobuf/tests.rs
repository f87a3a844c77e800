//! The parser follows Confluent's grammar, not protoc's.

use rstest::rstest;

use super::elements::{Body, Definition, Field, FieldType, Label, Message};
use super::error::ParseError;
use super::{Schema, parse};
use crate::schema::reference::{Reading, Reference};
use crate::schema::text::MAX_DEPTH;

fn read(text: &str) -> Schema {
    parse(text, &[], Reading::New).unwrap()
}

fn refused(text: &str) -> String {
    let error = parse(text, &[], Reading::New).unwrap_err();
    assert!(error.is_refusal(), "{error}");
    error.to_string()
}

fn proto3(body: &str) -> String {
    format!("syntax = \"proto3\";\n{body}")
}

fn first_message(schema: &Schema) -> &Message {
    match &schema.get(schema.main().types[0]).body {
        Body::Message(message) => message,
        Body::Enum(_) => panic!("the first type is an enum"),
    }
}

#[rstest]
#[case::number_used_twice("message A { string a = 1; string b = 1; }")]
#[case::name_used_twice("message A { string a = 1; string a = 2; }")]
#[case::number_zero("message A { string a = 0; }")]
#[case::reserved_by_the_language("message A { string a = 19001; }")]
#[case::hexadecimal_number("message A { string a = 0x1F; }")]
#[case::reserved_and_used("message A { reserved 1; reserved \"b\", 'c'; reserved 5 to 7, 9 to max; string a = 1; }")]
#[case::enum_without_zero("enum E { A = 1; }")]
#[case::enum_numbers_twice("enum E { A = 0; B = 0; option allow_alias = true; reserved 3; }")]
#[case::unused_import(
    "import \"nowhere.proto\"; import public 'elsewhere.proto'; import weak 'gone.proto'; message A {}"
)]
#[case::service_named_like_a_message("service A {} message A {}")]
#[case::nested_type_declared_twice("message A { enum E { X = 0; } enum E { Y = 0; } }")]
#[case::names_that_start_with_digits("message 1A { oneof 2b { int32 c = 1; } }")]
#[case::reserved_outside_messages("reserved 5; service S { reserved 'a'; }")]
#[case::service_before_its_message("service S { rpc M (stream A) returns (A) { option x = 1; }; } message A {}")]
#[case::no_syntax("")]
#[case::semicolons("message A { ; }; ;")]
#[case::strings_in_a_row("option x = \"a\" 'b';")]
#[case::options_of_all_forms(
    "option (a.b).c = { x: [1, -2.5, \"s\"], y { z: TRUE; }, [ext.n]: nan }; message A { int32 a = 1 [deprecated = true, (o) = {}]; }"
)]
#[case::option_names_in_several_parts(
    "option (a).(b).c = 1; message A { repeated int32 a = 1 [(v.rules).repeated .min_items = 1]; }"
)]
#[case::known_types(
    "message A { google.protobuf.Timestamp at = 1; .google.type.Money m = 2; confluent.type.Decimal d = 3; }"
)]
#[case::extension_of_a_known_type("extend google.protobuf.FieldOptions { string o = 50000; }")]
#[case::comments("/* a */ message A { // b\n int32 a = 1; // c\n int32 b = /* d */ 2; /* e */\n }")]
#[case::comment_of_several_lines_behind_a_field("message A { int32 a = 1; /* b\n c */ \n }")]
fn accepts_proto3_files_that_the_registry_accepts(#[case] text: &str) {
    read(&proto3(text));
}

#[rstest]
#[case::labels("message A { required int32 a = 1; optional string b = 2; repeated bytes c = 3; }")]
#[case::map_without_label("message A { map<string, int32> m = 1; }")]
#[case::groups(
    "message A { optional group G = 1 { optional int32 x = 1; } oneof o { group H = 2 { repeated A a = 1; } } }"
)]
#[case::extensions("message A { extensions 100 to 199, 500, 1000 to max; extend A { optional int32 x = 100; } }")]
#[case::options_of_extension_ranges("message A { extensions 4, 1000 to max [declaration = { number: 1000 }]; }")]
fn accepts_proto2_files_with_or_without_a_syntax_statement(#[case] text: &str) {
    read(text);
    read(&format!("syntax = 'proto2'; {text}"));
}

#[rstest]
#[case::in_two_strings(r#""pro" 'to3'"#)]
#[case::with_escapes(r#""\x70ro\164o3""#)]
fn syntax_value_may_use_escapes_and_concatenated_strings(#[case] syntax: &str) {
    assert!(read(&format!("syntax = {syntax};")).main().proto3);
}

#[rstest]
#[case::blank(" \n", "the schema is blank at line 1, column 1")]
#[case::not_protobuf("hull", "unexpected \"hull\" at line 1, column 1")]
#[case::json("{\"type\":\"string\"}", "expected a word at line 1, column 1")]
#[case::byte_order_mark("\u{feff}syntax = \"proto3\";", "a byte order mark; save it without one at line 1, column 1")]
#[case::unknown_syntax("syntax = \"proto4\";", "unexpected syntax \"proto4\" at line 1, column 1")]
#[case::edition(
    "edition = \"2023\";",
    "editions are not supported by the registry, so write syntax = \"proto3\" in place of the edition at line 1, column 1"
)]
#[case::syntax_late("package a; syntax = \"proto3\";", "syntax must be declared first at line 1, column 12")]
#[case::no_name("message {", "expected a word at line 1, column 9")]
#[case::not_ended("message A {", "the text ends too early at line 1, column 12")]
#[case::defined_twice("message A {}\nenum A {}", "A is already defined at line 2, column 1")]
#[case::service_defined_twice("service S {} service S {}", "S is already defined at line 1, column 14")]
#[case::field_named_with_a_digit(
    "message A { optional int32 2b = 2; }",
    "the name 2b cannot start with a digit at line 1, column 13"
)]
#[case::constant_named_with_a_digit("enum E { 1A = 0; }", "the name 1A cannot start with a digit at line 1, column 10")]
#[case::import_of_another_kind("import option 'a';", "expected a string, not \"option\" at line 1, column 8")]
#[case::form_feed("message A {}\n\x0c", "expected a word at line 2, column 1")]
#[case::escape_without_digits(
    r#"option a = "b\x";"#,
    "a string with \\x and no hexadecimal digit after it at line 1, column 12"
)]
#[case::angle_brackets("option (a) = { b: <c: 1> };", "expected a word at line 1, column 19")]
#[case::text_after_a_trailing_comment(
    "message A { optional int32 a = 1; /* b */ optional int32 c = 2; }",
    "expected a line feed after the comment at line 1, column 43"
)]
#[case::carriage_return_after_a_trailing_comment(
    "enum E { A = 0; /* b */\r\n }",
    "expected a line feed after the comment at line 1, column 24"
)]
#[case::text_after_a_comment_after_reserved(
    "message A { reserved 1; /* b */ }",
    "expected a line feed after the comment at line 1, column 33"
)]
#[case::file_ends_after_reserved("reserved 1;", "the text ends too early at line 1, column 12")]
#[case::required_in_proto3(
    "syntax = \"proto3\";\nmessage A { required string a = 1; }",
    "required is not allowed in proto3 at line 2, column 13"
)]
#[case::no_label_in_proto2(
    "message A { google.protobuf.Duration d = 1; }",
    "google.protobuf.Duration is not a label; proto2 needs one before the type at line 1, column 13"
)]
#[case::map_with_label(
    "message A { optional map<string, int32> m = 1; }",
    "a map cannot have a label at line 1, column 13"
)]
#[case::no_number("message A { optional int32 a = x; }", "expected a whole number, not \"x\" at line 1, column 32")]
#[case::string_not_ended("option a = \"b;", "an unterminated string at line 1, column 12")]
#[case::comment_not_ended("message A {}\n/* b", "an unterminated comment at line 2, column 1")]
#[case::unknown_type("message A { optional strng a = 1; }", "unknown type \"strng\" at line 1, column 13")]
#[case::unknown_in_a_map("message A { map<string, B> a = 1; }", "unknown type \"B\" at line 1, column 13")]
#[case::unknown_in_a_group(
    "message A { optional group G = 1 { optional B b = 1; } }",
    "unknown type \"B\" at line 1, column 36"
)]
#[case::unknown_in_a_service("service S { rpc M (B) returns (B); }", "unknown type \"B\" at line 1, column 20")]
#[case::unknown_extended("extend B { optional int32 a = 1; }", "unknown type \"B\" at line 1, column 8")]
#[case::not_ascii("message Größe {}", "the registry's parser expected { at line 1, column 11")]
#[case::empty_extension_range("message A { extensions ; }", "expected a word at line 1, column 24")]
fn invalid_file_is_rejected_with_a_reason_and_position(#[case] text: &str, #[case] why: &str) {
    assert_eq!(refused(text), why);
}

/// Unsupported constructs, which the registry may accept.
#[rstest]
#[case::map_in_a_map("message A { map<string, map<string, int32>> m = 1; }")]
fn nested_map_is_unsupported_rather_than_invalid(#[case] text: &str) {
    let error = parse(text, &[], Reading::New).unwrap_err();
    assert!(!error.is_refusal(), "{error}");
}

#[test]
fn undefined_type_is_allowed_only_in_a_stored_schema() {
    let text = "message A { optional Missing a = 1; }";
    assert!(parse(text, &[], Reading::Stored).is_ok());
    assert!(parse(text, &[], Reading::New).is_err());
}

#[test]
fn labels_are_kept_as_written() {
    let schema =
        read(&proto3("message A { int32 a = 1; optional int32 b = 2; repeated int32 c = 3; oneof o { A d = 4; } }"));
    let message = first_message(&schema);
    let labels: Vec<_> = message.fields.iter().map(|field| field.label).collect();
    assert_eq!(labels, [None, Some(Label::Optional), Some(Label::Repeated)]);
    assert_eq!(message.oneofs[0].fields[0].label, None);
}

fn means(schema: &Schema, field: &Field) -> Option<String> {
    let FieldType::Named(named) = &field.field_type else { return None };
    let (declaring, id) = schema.target(named.target?);
    let definition: &Definition = declaring.get(id);
    Some(format!("{}:{}", declaring.file(definition).package, definition.local_name))
}

#[rstest]
#[case::in_the_same_message("Inner", "a.b:Outer.Inner")]
#[case::around_the_message("Top", "a.b:Top")]
#[case::through_a_message("Outer.Inner", "a.b:Outer.Inner")]
#[case::from_the_package("b.Top", "a.b:Top")]
#[case::by_full_name("a.b.Top", "a.b:Top")]
#[case::from_the_root(".a.b.Outer", "a.b:Outer")]
#[case::nearest_first("Both", "a.b:Outer.Both")]
#[case::from_a_reference("Far", "a:Far")]
#[case::well_known("google.protobuf.Any", "google.protobuf:Any")]
fn type_name_resolves_in_the_innermost_scope(#[case] written: &str, #[case] target_of: &str) {
    let text = format!(
        "syntax = 'proto3'; package a.b; message Outer {{ {written} f = 1; message Inner {{}} message Both {{}} }}
         message Top {{}} message Both {{}}"
    );
    let reference = Reference { name: "far.proto", text: "package a; message Far {}" };
    let schema = parse(&text, &[reference], Reading::New).unwrap();
    assert_eq!(means(&schema, &first_message(&schema).fields[0]).unwrap(), target_of);
}

#[test]
fn syntax_error_in_a_reference_names_the_reference() {
    let error = parse("message A {}", &[Reference { name: "b.proto", text: "mesage B {}" }], Reading::New).unwrap_err();
    assert!(error.is_refusal());
    assert_eq!(error.to_string(), "reference b.proto: unexpected \"mesage\" at line 1, column 1");
}

#[rstest]
#[case::imported(
    "import \"b.proto\"; message A { optional B b = 1; }",
    Some("reference b.proto: unknown type \"C\" at line 1, column 13")
)]
#[case::not_imported("message A {}", None)]
fn undefined_type_in_a_reference_is_an_error_only_if_it_is_imported(
    #[case] text: &str,
    #[case] expected: Option<&str>,
) {
    let reference = Reference { name: "b.proto", text: "message B { optional C c = 1; }" };
    let error = parse(text, &[reference], Reading::New).err();
    assert!(error.as_ref().is_none_or(|error| error.is_refusal() && error.is_undefined()));
    assert_eq!(error.map(|error| error.to_string()).as_deref(), expected);
    assert!(parse(text, &[reference], Reading::Stored).is_ok());
}

#[test]
fn nesting_is_bounded() {
    let nested = |levels: usize| format!("{}{}", "message A {".repeat(levels), "}".repeat(levels));
    assert!(parse(&nested(MAX_DEPTH), &[], Reading::New).is_ok());
    let error = parse(&nested(MAX_DEPTH + 1), &[], Reading::New).unwrap_err();
    assert_eq!(error.to_string(), "messages nest deeper than 500 levels at line 1, column 5501");
    let value = format!("option a = {}", "{a:[".repeat(100_000));
    assert!(matches!(parse(&value, &[], Reading::New), Err(ParseError::Invalid { .. })));
}

/// Nested names and scopes multiply, so excessive ones are rejected.
#[rstest]
#[case::long_names(format!("{}{}", format!("message {} {{", "A".repeat(1_000)).repeat(499), "}".repeat(499)))]
#[case::long_package(format!("package {}; {}", "a".repeat(100_000), (0..1_000).map(|n| format!("message A{n} {{}}")).collect::<String>()))]
#[case::many_names_in_many_scopes(format!(
    "syntax = 'proto3'; {}{}{}",
    "message A {".repeat(499),
    (0..20_000).map(|n| format!("B{n} b = {n};")).collect::<String>(),
    "}".repeat(499)
))]
fn input_past_a_name_or_nesting_limit_is_unsupported_instead_of_invalid(#[case] text: String) {
    let error = parse(&text, &[], Reading::Stored).unwrap_err();
    assert!(!error.is_refusal(), "{error}");
}
