//! BACKWARD verdicts in which Karapace and Apicurio differ from Confluent.

use rstest::rstest;

use super::notation::{aka, differences, kind, record, symbols, union};
use crate::compat::model::finding::Failure;
use crate::compat::model::profile::{APICURIO_3, CONFLUENT_8_3, KARAPACE_6, Profile};
use crate::schema::Reading;
use crate::schema::avro::{ParseError, Schema, parse};

fn read(text: &str, profile: &Profile, reading: Reading) -> Result<Schema, ParseError> {
    parse(&kind(text), &[], reading, &profile.avro.unwrap().parsing)
}

/// Lists the violated rules with their paths, or returns `fails` if the registry would return an error.
fn said(old: &str, new: &str, profile: &Profile) -> String {
    let (old, new) = (read(old, profile, Reading::Stored).unwrap(), read(new, profile, Reading::New).unwrap());
    match differences(&new, &old, &profile.avro.unwrap()) {
        Ok(all) => all.iter().map(|found| format!("{} {}", found.rule, found.path)).collect::<Vec<_>>().join(", "),
        Err(Failure::RegistryError(_)) => "fails".to_owned(),
        Err(Failure::Unsupported(why)) => panic!("{why}"),
    }
}

const OK: &str = "";

#[rstest]
#[case::ambiguous_alias(record("R", &["x: int", "y: int"]), record("R", &["y: int aka x"]), "EXCEPTION ", OK, "fails")]
#[case::karapace_uses_the_first_alias_match(
    record("R", &["x: int", "y: string"]),
    record("R", &["y: int aka x"]),
    "EXCEPTION ",
    "TYPE_MISMATCH /fields/0/type",
    "fails"
)]
#[case::alias_that_is_the_name(record("R", &["x: int"]), record("R", &["x: int aka x"]), "EXCEPTION ", OK, "fails")]
#[case::full_alias(record("n.R", &[]), aka(&record("m.S", &[]), "n.R"), OK, OK, OK)]
#[case::short_alias_in_a_namespace(record("n.R", &[]), aka(&record("n.S", &[]), "R"), OK, "NAME_MISMATCH /name", OK)]
#[case::short_alias_of_a_short_name(record("R", &[]), aka(&record("m.S", &[]), "R"), "NAME_MISMATCH /name", OK, "NAME_MISMATCH /name")]
#[case::to_one_type(union(&["null", "int"]), "int".into(), "TYPE_MISMATCH /0", "TYPE_MISMATCH /", "TYPE_MISMATCH /0")]
#[case::error_for_record(record("R", &[]), error("R"), OK, "fails", OK)]
#[case::record_for_error(error("R"), record("R", &[]), OK, "TYPE_MISMATCH /", OK)]
#[case::error_for_error(error("R"), error("R"), OK, "fails", OK)]
#[case::error_in_a_union(union(&["null", "int"]), union(&[&error("R"), "null", "int"]), OK, "fails", OK)]
#[case::error_after_the_matching_branch(union(&["null", "int"]), union(&["null", "int", &error("R")]), OK, OK, OK)]
#[case::error_never_compared(union(&[]), error("R"), OK, OK, OK)]
fn confluent_karapace_and_apicurio_each_get_their_own_verdict(
    #[case] old: String,
    #[case] new: String,
    #[case] confluent: &str,
    #[case] karapace: &str,
    #[case] apicurio: &str,
) {
    let all = [&CONFLUENT_8_3, &KARAPACE_6, &APICURIO_3].map(|profile| said(&old, &new, profile));
    assert_eq!(all, [confluent, karapace, apicurio], "{old}\n→ {new}");
}

fn error(name: &str) -> String {
    record(name, &[]).replace("\"record\"", "\"error\"")
}

#[test]
fn karapace_fails_on_an_error_type_only_if_it_precedes_the_matching_branch() {
    let records: Vec<String> = (0..20).map(|number| record(&format!("R{number}"), &["a: int"])).collect();
    let mut branches: Vec<&str> = records.iter().map(String::as_str).collect();
    let old = union(&branches);
    let error = error("E");
    branches.insert(0, &error);
    assert_eq!(said(&old, &union(&branches), &KARAPACE_6), "fails");
    branches.remove(0);
    branches.push(&error);
    assert_eq!(said(&old, &union(&branches), &KARAPACE_6), OK);
}

/// Confluent parses new schemas strictly and stored ones leniently; the others use one mode.
#[rstest]
#[case::bad_default(record("R", &[r#"a: int = "x""#]), (false, true), (true, true), (false, false))]
#[case::letters_of_other_scripts(record("é", &[]), (false, true), (false, false), (true, true))]
#[case::hyphen_in_namespace(record("a-b.R", &[]), (false, true), (false, false), (false, false))]
#[case::wrapped_name(record("R", &[r#"a: ["null",{"type":"R"}]"#]), (true, true), (false, false), (false, false))]
#[case::defined_later(record("R", &["a: E", &format!("b: {}", symbols("E", "A"))]), (true, true), (false, false), (true, true))]
fn each_registry_parses_new_and_stored_schemas_by_its_own_rules(
    #[case] text: String,
    #[case] confluent: (bool, bool),
    #[case] karapace: (bool, bool),
    #[case] apicurio: (bool, bool),
) {
    let all = [&CONFLUENT_8_3, &KARAPACE_6, &APICURIO_3].map(|profile| {
        [Reading::New, Reading::Stored].map(|reading| match read(&text, profile, reading) {
            Ok(_) => true,
            Err(error) => {
                assert!(error.is_refusal(), "{error}");
                false
            }
        })
    });
    assert_eq!(all, [confluent, karapace, apicurio].map(|(new, stored)| [new, stored]), "{text}");
}

#[test]
fn registry_failure_on_an_ambiguous_alias_names_the_field() {
    let profile = &APICURIO_3;
    let old = read(&record("R", &["x: int", "y: int"]), profile, Reading::Stored).unwrap();
    let new = read(&record("R", &["y: int aka x"]), profile, Reading::New).unwrap();
    let failure = differences(&new, &old, &profile.avro.unwrap()).unwrap_err();
    let describe =
        r#"the registry fails on this pair: field "y" matches more than one field by name or alias ("y", "x")"#;
    assert_eq!(failure.to_string(), describe);
}
