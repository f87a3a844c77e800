use rstest::rstest;

use super::*;
use crate::registry::StoredReference;
use crate::schema::SchemaId;

/// Each reference is `NAME=SUBJECT`.
fn file(subject: &str, text: &str, references: &str) -> Stored {
    let reference = |(name, subject): (&str, &str)| StoredReference {
        name: name.into(),
        subject: subject.into(),
        version: Some(Version::FIRST),
    };
    Stored {
        subject: subject.into(),
        version: Version::FIRST,
        id: SchemaId(1),
        schema_type: SchemaType::Protobuf,
        text: format!("syntax = 'proto3'; package p; {text}").into(),
        references: references.split(' ').filter_map(|pair| pair.split_once('=')).map(reference).collect(),
        properties: Default::default(),
    }
}

fn paths(obstacles: &[LookupProblem]) -> Vec<&str> {
    obstacles.iter().filter_map(LookupProblem::path).collect()
}

#[test]
fn each_import_is_asked_once_and_before_its_importers() {
    let named = |name: &str, text| NamedReference { name: name.into(), stored: file(name, text, "") };
    let referenced = [named("c", ""), named("b", "import 'c';"), named("unused", ""), named("a", "import 'c';")];
    let requests = Requests::of(&file("s", "import 'a'; import 'b';", "a=a b=b"), &referenced);
    assert_eq!(Vec::from_iter(requests.in_order().map(|request| &*request.name)), ["c", "b", "a", ""]);
    assert_eq!(requests.obstacles(), [LookupProblem::ImportWithoutReference { import: "c".into() }]);
}

#[rstest]
#[case::under_its_path("s", "import 'a';", "a=a", &[])]
#[case::in_a_context(":.x:s", "import 'a';", "a=:.x:a", &[])]
#[case::in_another_context(":.x:s", "import 'a';", "a=:.y:a", &["a"])]
#[case::other_subject("s", "import public 'a';", "a=fees-value", &["a"])]
#[case::built_in("s", "import 'google/protobuf/any.proto';", "", &[])]
#[case::not_built_in("s", "import 'google/api/http.proto';", "", &["google/api/http.proto"])]
#[case::surplus("s", "import 'a';", "a=a b=b", &["b"])]
#[case::only_surplus("s", "", "b=b", &[])]
fn references_must_be_the_imports_under_their_paths(
    #[case] subject: &str,
    #[case] text: &str,
    #[case] references: &str,
    #[case] expected: &[&str],
) {
    assert_eq!(paths(&Requests::of(&file(subject, text, references), &[]).obstacles()), expected);
}

#[rstest]
#[case::record("p.A", "message A {} message B {}", &["p.B"])]
#[case::topic_and_record("t-p.A", "message A {} message B { B next = 1; }", &["p.B"])]
#[case::topic("t-value", "message A {} message B {}", &[])]
#[case::part_of_the_first("p.A", "message A { map<string, p.B> all = 1; } message B {}", &[])]
#[case::first_is_the_part("p.A", "message A {} message B { A a = 1; }", &["p.B"])]
#[case::declared("p.A", "message A {} message Declared {}", &[])]
fn a_record_strategy_needs_a_subject_for_each_message(
    #[case] subject: &str,
    #[case] text: &str,
    #[case] expected: &[&str],
) {
    let requests = Requests::of(&file(subject, text, ""), &[]);
    assert_eq!(paths(&requests.messages_without_subject(|subject| subject == "p.Declared")), expected);
}
