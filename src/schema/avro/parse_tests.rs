//! The schemas that each release accepts, as measured on Confluent 8.3.1 or on the release's library.

use rstest::rstest;

use super::error::ParseError;
use super::graph::{Kind, Schema};
use super::parse;
use super::rules::{Checks, Library, ParsingRules};
use crate::schema::reference::{Reading, Reference};
use crate::schema::text::MAX_DEPTH;

fn new_rules() -> ParsingRules {
    ParsingRules {
        library: Library::Java1_12,
        unwraps_names: true,
        needs_finite_value: false,
        new: Checks::ALL,
        stored: Checks::FEWEST,
    }
}

fn old_rules() -> ParsingRules {
    let checks = Checks { aliases: true, ..Checks::FEWEST };
    ParsingRules {
        library: Library::Java1_11,
        unwraps_names: true,
        needs_finite_value: false,
        new: checks,
        stored: checks,
    }
}

fn read(text: &str, reading: Reading, rules: ParsingRules) -> Result<Schema, ParseError> {
    parse(text, &[], reading, &rules)
}

fn refused(text: &str, reading: Reading, rules: ParsingRules) -> bool {
    match read(text, reading, rules) {
        Ok(_) => false,
        Err(error) => {
            assert!(error.is_refusal(), "{error}");
            true
        }
    }
}

/// A record with one field.
fn field(written: &str) -> String {
    format!(r#"{{"type":"record","name":"Quay","fields":[{{"name":"a",{written}}}]}}"#)
}

#[rstest]
#[case::no_type("{}")]
#[case::type_is_a_type(r#"{"type":{"type":"string"}}"#)]
#[case::not_json("string")]
#[case::not_json_at_all("syntax = \"proto3\";")]
#[case::blank(" \n")]
#[case::comment_only("// x")]
#[case::null("null")]
#[case::number("5")]
#[case::unknown_name("\"varchar\"")]
#[case::unknown_type(r#"{"type":"object","properties":{}}"#)]
#[case::record_without_name(r#"{"type":"record","fields":[]}"#)]
#[case::record_without_fields(r#"{"type":"record","name":"A"}"#)]
#[case::fields_not_a_list(r#"{"type":"record","name":"A","fields":{}}"#)]
#[case::field_not_an_object(r#"{"type":"record","name":"A","fields":["x"]}"#)]
#[case::field_without_type(r#"{"type":"record","name":"A","fields":[{"name":"x"}]}"#)]
#[case::field_without_name(r#"{"type":"record","name":"A","fields":[{"type":"int"}]}"#)]
#[case::field_of_unknown_type(r#"{"type":"record","name":"A","fields":[{"name":"x","type":"Zed"}]}"#)]
#[case::two_fields_of_one_name(
    r#"{"type":"record","name":"A","fields":[{"name":"x","type":"int"},{"name":"x","type":"int"}]}"#
)]
#[case::digit_first(r#"{"type":"record","name":"1A","fields":[]}"#)]
#[case::hyphen(r#"{"type":"record","name":"A-B","fields":[]}"#)]
#[case::empty_name(r#"{"type":"record","name":"","fields":[]}"#)]
#[case::name_ends_in_a_dot(r#"{"type":"record","name":"a.","fields":[]}"#)]
#[case::dollar_in_field(r#"{"type":"record","name":"A","fields":[{"name":"x$","type":"int"}]}"#)]
#[case::aliases_not_a_list(r#"{"type":"record","name":"A","aliases":"B","fields":[]}"#)]
#[case::alias_not_a_string(r#"{"type":"record","name":"A","aliases":[1],"fields":[]}"#)]
#[case::named_as_a_primitive(r#"{"type":"record","name":"int","fields":[]}"#)]
#[case::enum_without_symbols(r#"{"type":"enum","name":"E"}"#)]
#[case::symbol_twice(r#"{"type":"enum","name":"E","symbols":["A","A"]}"#)]
#[case::symbol_with_hyphen(r#"{"type":"enum","name":"E","symbols":["a-b"]}"#)]
#[case::symbol_not_a_string(r#"{"type":"enum","name":"E","symbols":[1]}"#)]
#[case::enum_default_not_a_symbol(r#"{"type":"enum","name":"E","symbols":["A"],"default":"Z"}"#)]
#[case::fixed_without_size(r#"{"type":"fixed","name":"F"}"#)]
#[case::negative_size(r#"{"type":"fixed","name":"F","size":-1}"#)]
#[case::size_with_a_point(r#"{"type":"fixed","name":"F","size":4.0}"#)]
#[case::size_too_large(r#"{"type":"fixed","name":"F","size":2147483640}"#)]
#[case::array_without_items(r#"{"type":"array"}"#)]
#[case::map_without_values(r#"{"type":"map"}"#)]
#[case::branch_twice(r#"["int","int"]"#)]
#[case::unnamed_branch_twice(r#"[{"type":"array","items":"int"},{"type":"array","items":"string"}]"#)]
#[case::record_twice_by_name(r#"[{"type":"record","name":"A","fields":[]},"A"]"#)]
#[case::union_in_union(r#"["null",["int"]]"#)]
#[case::unknown_order(r#"{"type":"record","name":"A","fields":[{"name":"x","type":"int","order":"up"}]}"#)]
#[case::non_numeric_string_for_float(
    r#"{"type":"record","name":"A","fields":[{"name":"x","type":"float","default":"oops"}]}"#
)]
#[case::redefined(
    r#"[{"type":"fixed","name":"F","size":1},{"type":"array","items":{"type":"fixed","name":"F","size":2}}]"#
)]
#[case::trailing_comment("\"int\" // comment")]
fn invalid_schema_is_rejected_by_every_avro_release(#[case] text: &str) {
    for rules in [new_rules(), old_rules()] {
        assert!(refused(text, Reading::New, rules) && refused(text, Reading::Stored, rules), "{text}");
    }
}

#[rstest]
#[case::comments("/* a */ \"int\"")]
#[case::error_is_a_record(r#"{"type":"error","name":"A","fields":[]}"#)]
#[case::name_begins_with_a_dot(r#"{"type":"record","name":".A","fields":[]}"#)]
#[case::empty_namespace(r#"{"type":"record","name":"A","namespace":"","fields":[]}"#)]
#[case::namespace_not_a_string(r#"{"type":"record","name":"A","namespace":5,"fields":[]}"#)]
#[case::recursive_record(r#"{"type":"record","name":"A","fields":[{"name":"a","type":["null","A"],"default":null}]}"#)]
#[case::wrapped_name(r#"{"type":"record","name":"A","fields":[{"name":"a","type":["null",{"type":"A"}]}]}"#)]
#[case::empty_union("[]")]
#[case::aliases_of_a_primitive(r#"{"type":"int","aliases":5}"#)]
#[case::any_field_alias(r#"{"type":"record","name":"A","fields":[{"name":"x","type":"int","aliases":["x-y"]}]}"#)]
#[case::order(r#"{"type":"record","name":"A","fields":[{"name":"x","type":"int","order":"Ignore"}]}"#)]
#[case::huge_number_of_a_primitive(r#"{"type":"int","p":99999999999999999999}"#)]
#[case::key_twice(r#"{"type":"nonsense","type":"int"}"#)]
#[case::not_a_number(r#"{"type":"record","name":"A","fields":[{"name":"x","type":"float","default":"NaN"}]}"#)]
fn unusual_valid_schema_is_accepted_by_every_avro_release(#[case] text: &str) {
    for rules in [new_rules(), old_rules()] {
        for reading in [Reading::New, Reading::Stored] {
            read(text, reading, rules).unwrap();
        }
    }
}

#[rstest]
#[case::hyphen_in_namespace(r#"{"type":"record","name":"A","namespace":"a-b","fields":[]}"#)]
#[case::dollar_in_namespace(r#"{"type":"record","name":"A","namespace":"a.$b","fields":[]}"#)]
#[case::namespace_within_the_name(r#"{"type":"record","name":"a-b.C","fields":[]}"#)]
#[case::digit_in_namespace(r#"{"type":"record","name":"A","namespace":"a.1b","fields":[]}"#)]
#[case::empty_namespace_part(r#"{"type":"record","name":"A","namespace":"a..b","fields":[]}"#)]
#[case::trailing_dot(r#"{"type":"record","name":"A","namespace":"a.b.","fields":[]}"#)]
#[case::other_letters(r#"{"type":"record","name":"é","fields":[]}"#)]
#[case::string_for_int(&field(r#""type":"int","default":"x""#))]
#[case::fraction_for_int(&field(r#""type":"int","default":1.5"#))]
#[case::too_large_for_int(&field(r#""type":"int","default":2147483648"#))]
#[case::too_large_for_long(&field(r#""type":"long","default":99999999999999999999"#))]
#[case::null_for_string(&field(r#""type":"string","default":null"#))]
#[case::null_for_array(&field(r#""type":{"type":"array","items":"int"},"default":null"#))]
#[case::null_for_enum(&field(r#""type":{"type":"enum","name":"K","symbols":["A"]},"default":null"#))]
#[case::number_for_fixed(&field(r#""type":{"type":"fixed","name":"F","size":2},"default":1"#))]
#[case::item_of_another_type(&field(r#""type":{"type":"array","items":"int"},"default":["x"]"#))]
#[case::incomplete_record(
    &field(r#""type":{"type":"record","name":"In","fields":[{"name":"x","type":"int"}]},"default":{}"#)
)]
#[case::default_matches_no_branch(&field(r#""type":["null","int"],"default":"x""#))]
#[case::nan_string_in_a_union(&field(r#""type":["null","float"],"default":"NaN""#))]
#[case::recursive_record(&field(r#""type":"Quay","default":{}"#))]
fn avro_1_12_validates_names_and_defaults_only_in_new_schemas(#[case] text: &str) {
    assert!(refused(text, Reading::New, new_rules()), "{text}");
    read(text, Reading::Stored, new_rules()).unwrap();
    // Confluent 7.9 validates neither namespaces nor defaults, and allows letters of any script.
    read(text, Reading::New, old_rules()).unwrap();
}

#[rstest]
#[case::record(r#"{"type":"record","name":"A","fields":[],"p":9223372036854775808}"#)]
#[case::array(r#"{"type":"array","items":"int","p":[{"q":-99999999999999999999}]}"#)]
#[case::map(r#"{"type":"map","values":"int","p":99999999999999999999}"#)]
fn avro_1_12_rejects_custom_attributes_with_integers_beyond_64_bits(#[case] text: &str) {
    for reading in [Reading::New, Reading::Stored] {
        assert!(refused(text, reading, new_rules()));
        read(text, reading, old_rules()).unwrap();
    }
}

#[rstest]
#[case::any_branch(&field(r#""type":["int","null"],"default":null"#))]
#[case::first_branch(&field(r#""type":["null","int"],"default":null"#))]
#[case::enum_value_is_not_looked_up(&field(r#""type":{"type":"enum","name":"K","symbols":["A"]},"default":"Z""#))]
#[case::fixed_length_is_not_counted(&field(r#""type":{"type":"fixed","name":"F","size":2},"default":"abc""#))]
#[case::field_default_completes(
    &field(r#""type":{"type":"record","name":"In","fields":[{"name":"x","type":"int","default":1}]},"default":{}"#)
)]
#[case::whole_number_for_double(&field(r#""type":"double","default":1"#))]
#[case::last_of_a_repeated_key(&field(r#""type":{"type":"map","values":"int"},"default":{"a":"x","a":1}"#))]
#[case::record_that_refers_to_itself(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":{"type":"record","name":"In","fields":[
        {"name":"n","type":["null","In"]}]},"default":{"n":{"n":null}}}]}"#
)]
#[case::forward_referenced_record(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":"In","default":{"n":null}},
        {"name":"b","type":{"type":"record","name":"In","fields":[{"name":"n","type":["null","R"]}]}}]}"#
)]
fn valid_defaults_are_accepted(#[case] text: &str) {
    read(text, Reading::New, new_rules()).unwrap();
}

#[test]
fn default_containing_its_enclosing_record_is_rejected_once_another_type_is_defined() {
    let around = r#"{"type":"record","name":"R","fields":[{"name":"a","type":{"type":"record","name":"In","fields":[
        {"name":"n","type":["null","R"]}]},"default":{"n":null}}]}"#;
    let references = [Reference { name: "R", text: around }];
    read(around, Reading::New, new_rules()).unwrap();
    parse(r#"["null","R"]"#, &references, Reading::New, &new_rules()).unwrap();
    let other = r#"{"type":"fixed","name":"F","size":1}"#;
    let error = parse(other, &references, Reading::New, &new_rules()).unwrap_err();
    assert_eq!((error.is_refusal(), error), (true, ParseError::DefaultWithinItself { field: "a".to_owned() }));
    parse(other, &references, Reading::Stored, &new_rules()).unwrap();
}

#[test]
fn invalid_alias_is_accepted_only_in_stored_schemas_under_avro_1_12() {
    let text = r#"{"type":"record","name":"A","aliases":["old-name"],"fields":[]}"#;
    read(text, Reading::Stored, new_rules()).unwrap();
    assert!(refused(text, Reading::New, new_rules()) && refused(text, Reading::Stored, old_rules()));
}

#[test]
fn avro_1_11_requires_a_union_default_to_match_the_first_branch() {
    let rules = ParsingRules { new: Checks { defaults: true, ..Checks::FEWEST }, ..old_rules() };
    let second = field(r#""type":["int","null"],"default":null"#);
    assert!(refused(&second, Reading::New, rules));
    read(&field(r#""type":["null","int"],"default":null"#), Reading::New, rules).unwrap();
    read(&second, Reading::Stored, rules).unwrap();
}

#[rstest]
#[case::defined_later(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":"In"},
        {"name":"b","type":{"type":"fixed","name":"In","size":1}}]}"#
)]
#[case::defined_twice_alike(
    r#"{"type":"record","name":"R","fields":[{"name":"a","type":{"type":"fixed","name":"In","size":1}},
        {"name":"b","type":{"type":"fixed","name":"In","size":1,"doc":"again"}}]}"#
)]
#[case::defined_again_with_a_number_in_quotes(
    r#"[{"type":"array","items":{"type":"record","name":"In","fields":[{"name":"x","type":"float","default":"1"}]}},
        {"type":"map","values":{"type":"record","name":"In","fields":[{"name":"x","type":"float","default":1.0}]}}]"#
)]
fn avro_1_12_accepts_forward_references_and_identical_redefinitions(#[case] text: &str) {
    read(text, Reading::New, new_rules()).unwrap();
    assert!(refused(text, Reading::New, old_rules()));
}

#[rstest]
#[case::fields(
    r#"{"type":"record","name":"In","fields":[{"name":"x","type":"int"}]}"#,
    r#"{"type":"record","name":"In","fields":[]}"#
)]
#[case::property(r#"{"type":"fixed","name":"In","size":1,"p":1}"#, r#"{"type":"fixed","name":"In","size":1,"p":2}"#)]
#[case::sign_of_zero(
    r#"{"type":"record","name":"In","fields":[{"name":"x","type":"float","default":0.0}]}"#,
    r#"{"type":"record","name":"In","fields":[{"name":"x","type":"float","default":-0.0}]}"#
)]
#[case::recursive_record(
    r#"{"type":"record","name":"In","fields":[{"name":"n","type":["null","In"]}]}"#,
    r#"{"type":"record","name":"In","fields":[{"name":"n","type":["null","In"]}]}"#
)]
fn conflicting_redefinition_of_a_name_is_rejected(#[case] one: &str, #[case] other: &str) {
    let text = format!(r#"[{{"type":"array","items":{one}}},{{"type":"map","values":{other}}}]"#);
    assert!(matches!(read(&text, Reading::Stored, new_rules()), Err(ParseError::Redefined { .. })));
}

#[test]
fn name_lookup_falls_back_to_the_null_namespace() {
    let text = r#"{"type":"record","name":"n.R","fields":[
        {"name":"a","type":{"type":"fixed","name":"F","namespace":"","size":1}},
        {"name":"b","type":"F"},
        {"name":"c","type":{"type":"fixed","name":"F","size":2}},
        {"name":"d","type":"F"}]}"#;
    let schema = read(text, Reading::New, new_rules()).unwrap();
    let Kind::Record(record) = schema.kind(schema.root()) else { panic!("a record") };
    let sizes = record.fields.iter().map(|field| match schema.kind(field.kind) {
        Kind::Fixed(fixed) => fixed.size,
        _ => 0,
    });
    assert_eq!(sizes.collect::<Vec<_>>(), [1, 1, 2, 2]);
}

#[test]
fn references_are_validated_by_the_same_rules_as_the_schema() {
    let inner = r#"{"type":"record","name":"k.In","fields":[{"name":"x","type":"int","default":"oops"}]}"#;
    let outer = r#"{"type":"record","name":"k.Out","fields":[{"name":"i","type":"In"}]}"#;
    let references = [Reference { name: "k.In", text: inner }];
    let error = parse(outer, &references, Reading::New, &new_rules()).unwrap_err();
    assert_eq!(
        error.to_string(),
        r#"in the referenced schema "k.In": the default "oops" of field "x" is not a valid int"#
    );
    assert!(error.is_refusal());
    parse(outer, &references, Reading::Stored, &new_rules()).unwrap();
    assert!(parse(outer, &[], Reading::Stored, &new_rules()).is_err());
}

#[test]
fn only_avro_1_12_accepts_an_inline_copy_of_a_referenced_type() {
    let inner = r#"{"type":"record","name":"In","fields":[{"name":"n","type":["null","In"]}]}"#;
    let outer = format!(r#"{{"type":"record","name":"Out","fields":[{{"name":"i","type":{inner}}}]}}"#);
    let references = [Reference { name: "In", text: inner }];
    parse(&outer, &references, Reading::New, &new_rules()).unwrap();
    assert!(parse(&outer, &references, Reading::New, &old_rules()).is_err());
}

fn nested(levels: usize) -> String {
    format!("{}\"int\"{}", r#"{"type":"array","items":"#.repeat(levels), "}".repeat(levels))
}

#[test]
fn excessive_nesting_is_unsupported_rather_than_invalid() {
    // The stack size of an operator thread.
    let thread = std::thread::Builder::new().stack_size(2 << 20);
    let parse_all = || {
        read(&nested(MAX_DEPTH), Reading::New, new_rules()).unwrap();
        let error = read(&nested(MAX_DEPTH + 1), Reading::New, new_rules()).unwrap_err();
        assert_eq!((error.is_refusal(), error), (false, ParseError::TooDeep { levels: MAX_DEPTH }));
        assert!(matches!(read(&nested(200_000), Reading::New, new_rules()), Err(ParseError::TooDeep { .. })));
    };
    thread.spawn(parse_all).unwrap().join().unwrap();
}

#[test]
fn default_that_is_too_costly_to_validate_is_unsupported() {
    let default = (0..200).fold(r#"{"x":5}"#.to_owned(), |inner, _| format!(r#"{{"x":{inner}}}"#));
    let record =
        |name: &str| format!(r#"{{"type":"record","name":"{name}","fields":[{{"name":"x","type":["A","B"]}}]}}"#);
    let text = format!(
        r#"{{"type":"record","name":"R","fields":[{{"name":"u","type":[{},{}]}},
            {{"name":"v","type":["A","B"],"default":{default}}}]}}"#,
        record("A"),
        record("B")
    );
    let error = read(&text, Reading::New, new_rules()).unwrap_err();
    assert_eq!((error.is_refusal(), error), (false, ParseError::TooCostly));
}

#[test]
fn syntax_error_gives_the_line_and_column() {
    let error = read("{\"type\": \"record\",\n \"name\": Order}", Reading::New, new_rules()).unwrap_err();
    assert_eq!(error.to_string(), "the schema is not JSON: expected a value at line 2, column 10");
}

#[rstest]
#[case::enum_not_nested_in_type(
    r#""type":"enum","symbols":["A"]"#,
    r#"in field "a", "enum" is not a type name; write {"type": "enum", "name": …, "symbols": […]} instead"#
)]
#[case::array_not_nested_in_type(
    r#""type":"array","items":"int""#,
    r#"in field "a", "array" is not a type name; write {"type": "array", "items": …} instead"#
)]
#[case::a_logical_type(r#""type":"timestamp-millis""#,
    r#"in field "a", "timestamp-millis" is not a type name; write {"type": "long", "logicalType": "timestamp-millis"} instead"#)]
#[case::a_logical_type_of_items(
    r#""type":["null",{"type":"array","items":{"type":"date"}}]"#,
    r#"in field "a", "date" is not a type name; write {"type": "int", "logicalType": "date"} instead"#
)]
#[case::in_capitals(r#""type":"String""#, r#"in field "a", "String" is not a type name; write "string" instead"#)]
#[case::type_name_from_another_language(
    r#""type":"integer""#,
    r#"in field "a", "integer" is not a type name; write "int" instead"#
)]
#[case::with_a_question_mark(
    r#""type":"long?""#,
    r#"in field "a", "long?" is not a type name; write ["null", "long"] instead"#
)]
#[case::undefined_type(r#""type":{"type":"map","values":"Money"}"#, r#"in field "a", unknown type "Money""#)]
#[case::a_branch_twice(r#""type":["string","string"]"#, r#"in field "a", a union contains string twice"#)]
#[case::a_branch_twice_by_name(r#""type":["Quay","Quay"]"#, r#"in field "a", a union contains Quay twice"#)]
#[case::a_symbol(
    r#""type":{"type":"enum","name":"E","symbols":["A-B"]}"#,
    r#"in field "a", invalid symbol "A-B"; use letters, digits and underscores, and do not start with a digit"#
)]
#[case::a_type_without_a_name(r#""type":{"type":"record","fields":[]}"#, r#"in field "a", a record without a name"#)]
#[case::aliases(r#""type":"int","aliases":"b""#, r#"in field "a", aliases must be a list of names, found "b""#)]
#[case::on_several_lines(
    "\"type\":\"int\",\"default\":{\n  \"a\": [\n    1 // one\n  ]\n}",
    r#"the default {"a":[1]} of field "a" is not a valid int"#
)]
#[case::misspelt_type(
    r#""type":"strng","default":"""#,
    r#"the default "" of field "a" is not a valid value of "strng", which is an unknown type here"#
)]
#[case::a_number_in_quotes(
    r#""type":"int","default":"0""#,
    r#"the default of field "a" is the string "0"; write 0 without quotes"#
)]
#[case::default_matches_no_branch(
    r#""type":["null","int"],"default":"x""#,
    r#"the default "x" of field "a" is not a valid value of its union"#
)]
fn field_error_suggests_a_correction(#[case] written: &str, #[case] said: &str) {
    assert_eq!(read(&field(written), Reading::New, new_rules()).unwrap_err().to_string(), said);
}

#[test]
fn avro_1_11_and_1_12_suggest_the_same_correction() {
    let text = field(r#""type":"date""#);
    let said = |rules| read(&text, Reading::New, rules).unwrap_err().to_string();
    assert_eq!(said(old_rules()), said(new_rules()));
}

/// Builds a record with `fields` fields, in a namespace that is `bytes` long.
fn in_namespace(bytes: usize, fields: usize, kind: impl Fn(usize) -> String) -> String {
    let fields: Vec<String> = (0..fields).map(|at| format!(r#"{{"name":"f{at}","type":{}}}"#, kind(at))).collect();
    let namespace = format!("{}b", "a.".repeat(bytes / 2));
    format!(r#"{{"type":"record","name":"R","namespace":"{namespace}","fields":[{}]}}"#, fields.join(","))
}

#[rstest]
#[case::definitions(in_namespace(20_000, 500, |at| format!(r#"{{"type":"fixed","name":"F{at}","size":1}}"#)))]
#[case::aliases(
    in_namespace(20_000, 1, |_| {
        let aliases: Vec<String> = (0..500).map(|at| format!("\"A{at}\"")).collect();
        format!(r#"{{"type":"fixed","name":"F","size":1,"aliases":[{}]}}"#, aliases.join(","))
    })
)]
#[case::forward_references(in_namespace(20_000, 500, |_| "\"R\"".to_owned()))]
#[case::uses(in_namespace(200_000, 500, |at| match at {
    0 => r#"{"type":"fixed","name":"F","size":1}"#.to_owned(),
    _ => "\"F\"".to_owned(),
}))]
fn many_names_in_a_huge_namespace_are_unsupported(#[case] text: String) {
    let error = read(&text, Reading::New, new_rules()).unwrap_err();
    assert_eq!((error.is_refusal(), error), (false, ParseError::NamesTooLong));
}

#[test]
fn ten_thousand_types_in_one_namespace_are_accepted() {
    let fixed = |at| format!(r#"{{"type":"fixed","name":"Fingerprint{at}","size":1}}"#);
    read(&in_namespace(100, 10_000, fixed), Reading::New, new_rules()).unwrap();
}

#[test]
fn large_type_copied_for_many_forward_references_is_too_costly() {
    let integers: String = (0..2_000).map(|at| format!(r#",{{"name":"n{at}","type":"int"}}"#)).collect();
    let default = r#"{"name":"d","type":{"type":"record","name":"D","fields":[]},"default":{}}"#;
    let fields = |at| match at {
        0 => format!("{default}{integers}"),
        _ => format!(r#"{{"name":"all","type":"T0"}},{{"name":"later","type":"T{}"}}"#, at % 599 + 1),
    };
    let text = in_namespace(0, 600, |at| format!(r#"{{"type":"record","name":"T{at}","fields":[{}]}}"#, fields(at)));
    assert_eq!(read(&text, Reading::New, new_rules()).unwrap_err(), ParseError::TooCostly);
}
