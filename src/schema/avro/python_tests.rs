//! Differences between Python's and Java's parser, as measured on Karapace 6.2.0 or on its library.

use rstest::rstest;

use super::error::ParseError;
use super::graph::{Kind, Schema};
use super::parse;
use super::python::MAX_LEVELS;
use super::rules::{Checks, Library, ParsingRules};
use crate::schema::reference::{Reading, Reference};

fn read(text: &str, references: &[Reference]) -> Result<Schema, ParseError> {
    let checks = Checks { defaults: false, ..Checks::ALL };
    let rules = ParsingRules {
        library: Library::Python1_12,
        unwraps_names: false,
        needs_finite_value: false,
        new: checks,
        stored: checks,
    };
    parse(text, references, Reading::New, &rules)
}

/// A record in namespace n with these fields, without their names and braces.
fn fields(written: &[&str]) -> String {
    let named = written.iter().enumerate().map(|(at, field)| format!(r#"{{"name":"f{at}",{field}}}"#));
    format!(r#"{{"type":"record","name":"n.R","fields":[{}]}}"#, named.collect::<Vec<_>>().join(","))
}

#[rstest]
#[case::comment("/* a */ \"int\"")]
#[case::root_is_a_bare_name("\"n.R\"")]
#[case::wrapped_name(&fields(&[r#""type":["null",{"type":"n.R"}]"#]))]
#[case::leading_dot(r#"{"type":"record","name":".A","fields":[]}"#)]
#[case::namespace_not_a_string(r#"{"type":"record","name":"A","namespace":5,"fields":[]}"#)]
#[case::hyphen_in_namespace(r#"{"type":"record","name":"A","namespace":"a-b","fields":[]}"#)]
#[case::letters_of_other_scripts(r#"{"type":"record","name":"é","fields":[]}"#)]
#[case::field_without_a_name(r#"{"type":"record","name":"A","fields":[{"name":"","type":"int"}]}"#)]
#[case::order_in_capitals(&fields(&[r#""type":"int","order":"Ignore""#]))]
#[case::defined_later(&fields(&[r#""type":"n.F""#, r#""type":{"type":"fixed","name":"F","size":1}"#]))]
#[case::defined_twice_alike(&fields(
    &[r#""type":{"type":"fixed","name":"F","size":1}"#, r#""type":{"type":"fixed","name":"F","size":1}"#]
))]
#[case::enum_default_null(r#"{"type":"enum","name":"E","symbols":["A"],"default":null}"#)]
#[case::symbol_with_a_hyphen(r#"{"type":"enum","name":"E","symbols":["a-b"]}"#)]
#[case::branch_twice(r#"["int","int"]"#)]
fn python_parser_rejects_invalid_schemas(#[case] text: &str) {
    let error = read(text, &[]).unwrap_err();
    assert!(error.is_refusal(), "{error}");
}

#[rstest]
#[case::namespace_null(r#"{"type":"record","name":"A","namespace":null,"fields":[]}"#)]
#[case::order_null(&fields(&[r#""type":"int","order":null"#]))]
#[case::any_default(&fields(&[r#""type":"int","default":"oops""#, r#""type":"float","default":"oops""#]))]
#[case::any_name_of_a_field(r#"{"type":"record","name":"A","fields":[{"name":"a-b","type":"int"}]}"#)]
#[case::any_aliases(r#"{"type":"record","name":"A","aliases":[5,"x-y"],"fields":[]}"#)]
#[case::aliases_not_a_list(&fields(&[r#""type":"int","aliases":5"#]))]
#[case::record_twice_in_a_union(&fields(&[r#""type":["n.R","n.R"]"#]))]
#[case::dotted_symbol(r#"{"type":"enum","name":"E","symbols":["a-b.C"]}"#)]
fn python_parser_accepts_schemas_that_it_does_not_validate(#[case] text: &str) {
    read(text, &[]).unwrap();
}

/// Accepted with an effect that is not reproduced, so the registry decides alone.
#[rstest]
#[case::aliases_as_one_string(r#"{"type":"record","name":"A","aliases":"B","fields":[]}"#)]
#[case::aliases_not_strings(&fields(&[r#""type":"int","aliases":[["a"]]"#]))]
#[case::symbols_as_one_string(r#"{"type":"enum","name":"E","symbols":"AB"}"#)]
#[case::size_true(r#"{"type":"fixed","name":"F","size":true}"#)]
#[case::size_beyond_32_bits(r#"{"type":"fixed","name":"F","size":2147483648}"#)]
#[case::union_of_errors(r#"{"type":"error_union","declared_errors":[]}"#)]
#[case::deep(&format!("{}\"int\"{}", r#"{"type":"array","items":"#.repeat(MAX_LEVELS + 1), "}".repeat(MAX_LEVELS + 1)))]
fn python_quirks_that_are_not_emulated_are_unsupported(#[case] text: &str) {
    let error = read(text, &[]).unwrap_err();
    assert!(!error.is_refusal(), "{error}");
}

/// The full names of the types of a record's fields.
fn full_names(text: &str) -> Vec<String> {
    let schema = read(text, &[]).unwrap();
    let Kind::Record(record) = schema.kind(schema.root()) else { panic!("a record") };
    let kinds = record.fields.iter().map(|field| schema.kind(field.kind));
    kinds.map(|kind| kind.names().map_or(kind.word().to_owned(), |(name, _)| name.to_string())).collect()
}

#[test]
fn empty_namespace_applies_to_nested_types_but_not_to_the_type_itself() {
    let inner = r#"{"type":"record","name":"T","namespace":"","fields":[{"name":"x","type":"n.R"}]}"#;
    assert_eq!(full_names(&fields(&[&format!(r#""type":{inner}"#), r#""type":"T""#])), ["n.T", "n.T"]);
    // Inside the record with the empty namespace, `R` does not resolve to `n.R`.
    let inner = inner.replace("\"n.R\"", "\"R\"");
    assert!(read(&fields(&[&format!(r#""type":{inner}"#)]), &[]).is_err());
}

#[test]
fn name_lookup_does_not_fall_back_to_the_null_namespace() {
    let outer = |name: &str| {
        format!(
            r#"{{"type":"record","name":"F","fields":[{{"name":"a","type":{{"type":"record","name":"n.R","fields":[
                {{"name":"b","type":["null","{name}"]}}]}}}}]}}"#
        )
    };
    read(&outer("R"), &[]).unwrap();
    assert!(read(&outer("F"), &[]).is_err());
}

#[test]
fn fields_of_an_error_type_do_not_inherit_its_namespace() {
    let error =
        |name: &str| format!(r#"{{"type":"error","name":"n.E","fields":[{{"name":"e","type":["null","{name}"]}}]}}"#);
    read(&error("n.E"), &[]).unwrap();
    assert!(read(&error("E"), &[]).is_err());
}

#[test]
fn namespaced_type_may_shadow_a_primitive() {
    let text = fields(&[r#""type":{"type":"fixed","name":"int","size":4}"#, r#""type":"int""#]);
    assert_eq!(full_names(&text), ["n.int", "n.int"]);
}

#[test]
fn aliases_are_kept_as_written() {
    let schema = read(r#"{"type":"record","name":"n.R","aliases":["A","m.B"],"fields":[]}"#, &[]).unwrap();
    let (_, aliases) = schema.kind(schema.root()).names().unwrap();
    assert_eq!(aliases.iter().collect::<Vec<_>>(), ["A", "m.B"]);
}

#[test]
fn types_from_references_are_resolved() {
    let inner = r#"{"type":"record","name":"k.In","fields":[{"name":"x","type":"int","default":"oops"}]}"#;
    let outer = r#"{"type":"record","name":"k.Out","fields":[{"name":"i","type":"In"}]}"#;
    read(outer, &[Reference { name: "k.In", text: inner }]).unwrap();
    assert!(read(outer, &[]).is_err());
}
