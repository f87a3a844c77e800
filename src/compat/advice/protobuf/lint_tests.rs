//! Checks that the linter reports exactly the schemas that protoc rejects, using protox in place of protoc.

use std::path::Path;

use protox::file::{ChainFileResolver, File, FileResolver, GoogleFileResolver};
use rstest::rstest;

use crate::compat::advice::of_schema;
use crate::compat::formats::Parsed;
use crate::schema::protobuf::parse;
use crate::schema::{Reading, Reference};

const OTHER: &str = "syntax = 'proto3'; package other; message Money { int32 a = 1; }";
const PUBLIC: &str = "syntax = 'proto3'; import public 'other.proto'; import public 'google/protobuf/timestamp.proto';";

struct Main(String);

impl FileResolver for Main {
    fn open_file(&self, name: &str) -> Result<File, protox::Error> {
        match name {
            "main.proto" => File::from_source(name, &self.0),
            "other.proto" => File::from_source(name, OTHER),
            "public.proto" => File::from_source(name, PUBLIC),
            _ => Err(protox::Error::file_not_found(name)),
        }
    }
}

fn is_rejected(text: &str) -> bool {
    let mut resolver = ChainFileResolver::new();
    resolver.add(Main(text.to_owned()));
    resolver.add(GoogleFileResolver::new());
    protox::Compiler::with_file_resolver(resolver).open_file(Path::new("main.proto")).is_err()
}

/// Returns the lint messages without their common phrase.
fn messages(text: &str) -> String {
    let references = [("other.proto", OTHER), ("public.proto", PUBLIC)].map(|(name, text)| Reference { name, text });
    let schema = parse(text, &references, Reading::New).expect("the registry accepts it");
    let messages = of_schema(&Parsed::Protobuf(schema));
    messages.iter().map(|one| one.message.words().replace(" is rejected by protoc", "")).collect::<Vec<_>>().join("; ")
}

/// Columns: proto3 source, expected message.
#[rstest]
#[case::no_import(
    "message M { google.protobuf.Timestamp a = 1; }",
    r#"field "M.a": "google.protobuf.Timestamp" is declared in "google/protobuf/timestamp.proto", which is not imported"#
)]
#[case::wrong_import(
    "import 'google/protobuf/struct.proto'; message M { map<string, google.protobuf.Int64Value> a = 1; }",
    r#"field "M.a": "google.protobuf.Int64Value" is declared in "google/protobuf/wrappers.proto", which is not imported"#
)]
#[case::a_reference_without_its_import(
    "message M { other.Money a = 1; }",
    r#"field "M.a": "other.Money" is declared in "other.proto", which is not imported"#
)]
#[case::imported("import 'other.proto'; message M { other.Money a = 1; }", "")]
#[case::public_import("import 'public.proto'; message M { other.Money a = 1; google.protobuf.Timestamp b = 2; }", "")]
#[case::constants_of_two_enums(
    "enum A { X = 0; } enum B { X = 0; }",
    r#"value "X" of enum "B": value "X" of enum "A" has the same name in the same scope"#
)]
#[case::constants_of_two_scopes("enum A { X = 0; } message M { enum B { X = 0; } }", "")]
#[case::a_constant_and_a_message(
    "enum A { M = 0; } message M {}",
    r#"message "M": value "M" of enum "A" has the same name in the same scope"#
)]
#[case::field_and_type_share_a_name(
    "message M { int32 N = 1; message N {} }",
    r#"message "M.N": field "M.N" has the same name in the same scope"#
)]
#[case::field_and_oneof_share_a_name(
    "message M { oneof a { int32 a = 1; } }",
    r#"oneof "M.a": field "M.a" has the same name in the same scope"#
)]
#[case::nested_types(
    "message M { message N {} enum N { X = 0; } }",
    r#"enum "M.N": message "M.N" has the same name in the same scope"#
)]
#[case::names_in_json(
    "message M { int32 user_id = 1; int32 userId = 2; }",
    r#"field "M.userId": field "user_id" has the same JSON name"#
)]
#[case::a_default("message M { int32 a = 1 [default = 3]; }", r#"field "M.a": proto3 does not support defaults"#)]
#[case::a_group(
    "message M { optional group G = 1 { int32 a = 1; } }",
    r#"group "M.G": proto3 does not support groups"#
)]
#[case::a_map_in_a_oneof(
    "message M { oneof o { map<int32, int32> a = 1; } }",
    r#"field "M.a": a oneof cannot contain a map"#
)]
#[case::an_empty_oneof("message M { oneof o {} }", r#"oneof "M.o": it has no fields"#)]
#[case::an_empty_enum("enum E {}", r#"enum "E": it has no values"#)]
#[case::a_number_twice("enum E { A = 0; B = 0; }", r#"value "B" of enum "E": number 0 is already used by "A""#)]
#[case::an_alias("enum E { option allow_alias = true; A = 0; B = 0; }", "")]
#[case::a_reserved_constant("enum E { reserved 1; A = 0; B = 1; }", r#"value "B" of enum "E": number 1 is reserved"#)]
fn lint_agrees_with_protoc(#[case] text: &str, #[case] expected: &str) {
    let text = format!("syntax = 'proto3'; {text}");
    assert_eq!(messages(&text), expected);
    assert_eq!(is_rejected(&text), !expected.is_empty());
}
