//! Edge cases of verdicts and advice.

use super::command::{Scratch, compare_with};

/// Under FULL, registries check both directions first, so an error in either prevents a verdict.
#[test]
fn registry_error_in_one_direction_gives_no_verdict_under_full() {
    let scratch = Scratch::new();
    let object = |a: &str, more: &str| {
        format!(
            r#"{{"$schema":"http://json-schema.org/draft-07/schema#","type":"object","properties":{{"a":{a}{more}}}}}"#
        )
    };
    let old =
        scratch.file("old.json", object(r#"{"type":"number","exclusiveMaximum":10}"#, r#","b":{"type":"string"}"#));
    let new = scratch.file("new.json", object(r#"{"exclusiveMaximum":5,"type":"number"}"#, ""));
    let code = |level: &str| compare_with(&["--profile", "confluent-8.3", "--level", level, &old, &new], b"").code;
    assert_eq!(["BACKWARD", "FORWARD", "FULL"].map(code), [2, 1, 2]);
}

#[rstest::rstest]
#[case::oneof_loses_a_member(
    "proto",
    "message M { oneof k { int32 a = 1; int32 b = 2; } }",
    "message M { int32 a = 1; }",
    1
)]
#[case::constant_becomes_a_wider_enum("json", r#"{"const":"a"}"#, r#"{"enum":["a","b"]}"#, 0)]
fn default_verdict_is_that_of_confluent_8_4(
    #[case] extension: &str,
    #[case] old: &str,
    #[case] new: &str,
    #[case] code: i32,
) {
    let scratch = Scratch::new();
    let syntax = if extension == "proto" { "syntax = \"proto3\"; " } else { "" };
    let file = |name: &str, text: &str| scratch.file(&format!("{name}.{extension}"), format!("{syntax}{text}"));
    let ran = compare_with(&[&file("old", old), &file("new", new)], b"");
    assert_eq!(ran.code, code, "{}{}", ran.stdout, ran.stderr);
}

#[test]
fn record_without_a_finite_value_is_invalid_only_as_the_new_schema() {
    let scratch = Scratch::new();
    let record = |next: &str| format!(r#"{{"type":"record","name":"R","fields":[{{"name":"next","type":{next}}}]}}"#);
    let (endless, finite) =
        (scratch.file("a.avsc", record(r#""R""#)), scratch.file("b.avsc", record(r#"["null","R"]"#)));

    let refused = compare_with(&[&finite, &endless], b"");

    let cause = r#"record "R" always contains itself through field "next"; make that field a union with null"#;
    assert!(refused.code == 2 && refused.stderr.contains(cause), "{}{}", refused.stdout, refused.stderr);
    assert_eq!(compare_with(&[&endless, &finite], b"").code, 0);
    assert_eq!(compare_with(&["--profile", "confluent-8.3", &endless, &endless], b"").code, 0);
}

#[test]
fn change_of_a_key_is_a_loss_but_reformatting_is_none() {
    let scratch = Scratch::new();
    let is_loss = |old: &str, new: &str| {
        let (old, new) = (scratch.file("old.avsc", old), scratch.file("new.avsc", new));
        let ran = compare_with(&["--key", &old, &new], b"");
        let is_lost = ran.stdout.contains("error[KeySchemaChanged]");
        assert_eq!(ran.code, i32::from(is_lost), "{}{}", ran.stdout, ran.stderr);
        is_lost
    };
    assert!(!is_loss(r#"{"type":"int"}"#, r#"{ "type" : "int" }"#), "formatting makes no version");
    assert!(is_loss(r#"{"type":"int"}"#, r#"{"type":"long"}"#));
}

#[test]
fn batch_accepts_null_for_reference_lists() {
    let line = br#"{"schemaType":"AVRO","old":"\"int\"","new":"\"int\"","oldReferences":null,"newReferences":null}"#;
    let ran = compare_with(&["--batch"], line);
    assert_eq!(ran.stdout.trim(), r#"{"backward":"compatible","forward":"compatible","differences":[]}"#);
}

#[test]
fn also_flag_warns_about_profiles_with_a_different_verdict() {
    let scratch = Scratch::new();
    let file = |name: &str, body: &str| scratch.file(name, format!("syntax = \"proto3\"; message Pay {{ {body} }}"));
    let old = file("old.proto", "oneof card { int32 visa = 1; } oneof cash { int32 coins = 2; }");
    let new = file("new.proto", "oneof by { int32 visa = 1; int32 coins = 2; }");
    let ran = compare_with(
        &["--profile", "confluent-8.3", "--also", "confluent-7.9,confluent-next,redpanda-25", &old, &new],
        b"",
    );
    let reported: Vec<&str> = ran.stdout.lines().filter(|line| line.contains("RegistriesDiffer")).collect();
    let next = "warning[RegistriesDiffer]: confluent-8.3 accepts this change under BACKWARD, and confluent-next would reject it (FIELD_MOVED_TO_EXISTING_ONEOF)";
    let redpanda = "warning[RegistriesDiffer]: redpanda-25 may give a different verdict: the PROTOBUF rules of redpanda-25 are not known; they are known for confluent-8.4, confluent-8.3, confluent-7.9, confluent-next";
    // The merged oneofs lose one of their values.
    assert_eq!((ran.code, reported), (1, vec![next, redpanda]));
}
