//! Tests which JSON Schema changes break a consumer, and the messages for them.

use rstest::rstest;

use super::notation::{broken, explained, listing, parsed, summary};
use super::{Parsed, breaks, fields_read, parse, problems};
use crate::api::SchemaType;
use crate::schema::{Reading, Reference};

/// Parses a schema that has `'` for `"`. `S`, `I` and `N` stand for a string, an integer and null, and `<…>` for the
/// type and properties of an object. Without braces, the text is the inside of the root.
fn json(text: &str) -> Parsed {
    let mut text = if text.starts_with('{') { text.to_owned() } else { format!("{{{text}}}") };
    for (short, name) in [("S", "string"), ("I", "integer"), ("N", "null")] {
        for before in [":", "[", ","] {
            text = text.replace(&format!("{before}{short}"), &format!("{before}{{'type':'{name}'}}"));
        }
    }
    let text = text.replace('<', "'type':'object','properties':{").replace('>', "}").replace('\'', "\"");
    parsed(SchemaType::Json, &text)
}

const EVENTS: &str =
    "'oneOf':[{<'k':{'const':'a'},'x':S>,'required':['k']},{<'k':{'const':'b'},'x':S>,'required':['k']}]";
const MORE_EVENTS: &str = "'oneOf':[{<'k':{'const':'c'}>,'required':['k']},
    {<'k':{'const':'a'},'x':S>,'required':['k']},{<'k':{'const':'b'},'x':S>,'required':['k']}]";
const POORER_EVENTS: &str =
    "'oneOf':[{<'k':{'const':'a'},'x':S>,'required':['k']},{<'k':{'const':'b'}>,'required':['k']}]";
const BY_REQUIRED: &str = "'oneOf':[{<'a':S>,'required':['a']},{<'b':S,'c':S>,'required':['b']}]";
const LATER: &str =
    "'$schema':'https://json-schema.org/draft/2020-12/schema','allOf':[{<'a':S>}],'unevaluatedProperties':false";

#[rstest]
#[case::rename("<'user_id':S>", "=", "<'userId':S>", "Unfilled user_id")]
#[case::reader_is_ahead("<'userId':S>", "<'user_id':S>", "<'userId':S>", "")]
#[case::unread_removed_and_added("<'a':S>", "<'a':S,'b':S>", "<'a':S,'c':I>", "")]
#[case::explicitly_open(
    "<'a':S>",
    "<'a':S,'b':S>,'additionalProperties':true",
    "<'b':S>,'additionalProperties':true",
    "Unfilled a"
)]
#[case::added_for_closed_reader("<'a':S>,'additionalProperties':false", "<'a':S>", "<'a':S,'b':S>", "Undecodable b")]
#[case::added_for_unevaluated(LATER, "<'a':S>", "<'a':S,'b':S>", "Undecodable b")]
#[case::added_with_other_type("<'a':S,'b':I>", "<'a':S>", "<'a':S,'b':S>", "Undecodable b")]
#[case::required_removed("<'a':S>,'required':['a']", "=", "<>", "Undecodable a")]
#[case::no_longer_required("<'a':S>,'required':['a']", "=", "<'a':S>", "Undecodable a")]
#[case::type_is_implied("<'a':S>", "=", "'properties':{'a':S}", "")]
#[case::became_nullable("<'a':S>", "=", "<'a':{'type':['string','null']}>", "Undecodable a")]
#[case::no_longer_nullable("<'a':{'oneOf':[N,S]}>", "=", "<'a':S>", "")]
#[case::nullable_spelled_otherwise("<'a':{'oneOf':[N,S]}>", "=", "<'a':{'type':['string','null']}>", "")]
#[case::in_nullable_object("<'c':{'oneOf':[N,{<'z':S>}]}>", "=", "<'c':{'anyOf':[{<'y':S>},N]}>", "Unfilled c.z")]
#[case::in_items("<'c':{'items':{<'z':S>}}>", "=", "<'c':{'items':{<>}}>", "Unfilled c.z")]
#[case::moved_to_definition(
    "<'c':{<'z':S>}>",
    "=",
    "<'c':{'$ref':'#/definitions/c'}>,'definitions':{'c':{<'z':S>}}",
    ""
)]
#[case::split_by_all_of("<'a':S,'b':S>,'required':['a']", "=", "'allOf':[{<'a':S>},{<'b':S>,'required':['a']}]", "")]
#[case::became_conditional("<'a':S,'b':S>", "=", "<'a':S>,'if':{'required':['a']},'then':{<'b':S>}", "")]
#[case::recursive("<'n':{'$ref':'#'},'v':S>", "=", "<'n':{'$ref':'#'}>", "Unfilled v")]
#[case::integer_to_number("<'a':I>", "=", "<'a':{'type':'number'}>", "Undecodable a")]
#[case::number_to_integer("<'a':{'type':'number'}>", "=", "<'a':I>", "")]
#[case::value_added("<'e':{'enum':['a']}>", "=", "<'e':{'enum':['a','b']}>", "Undecodable e")]
#[case::value_was_unknown("<'e':{'enum':['a']}>", "<'e':{'enum':['b']}>", "<'e':{'enum':['a','b']}>", "")]
#[case::value_added_for_string("<'e':S>", "<'e':{'enum':['a']}>", "<'e':{'enum':['a','b']}>", "")]
#[case::values_as_constants("<'e':{'oneOf':[{'const':1},{'const':2}]}>", "=", "<'e':{'enum':[1,2]}>", "")]
#[case::enum_dropped("<'e':{'enum':['a']}>", "=", "<'e':S>", "Undecodable e")]
#[case::enum_introduced("<'e':{'enum':['a']}>", "<'e':S>", "<'e':{'enum':['a','b']}>", "")]
#[case::bound_relaxed("'type':'string','maxLength':5", "=", "'type':'string','maxLength':9", "Undecodable")]
#[case::bound_less_exceeded("'type':'string','maxLength':5", "S", "'type':'string','maxLength':9", "")]
#[case::pattern_dropped("'type':'string','pattern':'^a'", "=", "'type':'string'", "Undecodable")]
#[case::pattern_changed("'type':'string','pattern':'^a'", "=", "'type':'string','pattern':'^[ab]'", "Unknown")]
#[case::format_changed("'type':'string','format':'date'", "=", "'type':'string','format':'date-time'", "Reinterpreted")]
#[case::format_dropped("'type':'string','format':'date'", "=", "'type':'string'", "Unknown")]
#[case::map_values(
    "'type':'object','additionalProperties':S",
    "=",
    "'type':'object','additionalProperties':I",
    "Undecodable"
)]
#[case::map_freed(
    "'type':'object','additionalProperties':S",
    "=",
    "'type':'object','additionalProperties':true",
    "Undecodable"
)]
#[case::left_to_map("<'a':S>", "<'a':S>,'additionalProperties':S", "<>,'additionalProperties':S", "Unfilled a")]
#[case::event_added(EVENTS, "=", MORE_EVENTS, "Undecodable")]
#[case::event_added_for_flat_reader("<'x':S>", EVENTS, MORE_EVENTS, "")]
#[case::event_removed(MORE_EVENTS, "=", EVENTS, "")]
#[case::one_event_loses_field(EVENTS, "=", POORER_EVENTS, "Unfilled x")]
#[case::one_event_loses_field_for_flat_reader("<'x':S>", EVENTS, POORER_EVENTS, "Unfilled x")]
#[case::untagged_branch(
    BY_REQUIRED,
    "=",
    "'oneOf':[{<'b':S>,'required':['b']},{<'a':S>,'required':['a']}]",
    "Unfilled c"
)]
#[case::already_undecodable("<'a':I>", "<'a':S>", "<>", "")]
fn finds_the_json_schema_changes_that_break_a_consumer(
    #[case] reader: &str,
    #[case] latest: &str,
    #[case] candidate: &str,
    #[case] expected: &str,
) {
    let latest = match latest {
        "=" => reader,
        "S" => "'type':'string'",
        latest => latest,
    };
    assert_eq!(broken(json, [reader, latest, candidate]), expected);
}

#[rstest]
#[case::escaped(
    [r"<'a\nb':S>", "<>", "<>"],
    r#"reads field "a\nb", which this version no longer writes"#,
    ["keep the field", "remove the field"]
)]
#[case::types(
    ["<'a':S>", "<'a':{'type':['string','number','null']}>", "<'a':{'type':['string','number','null']}>"],
    r#"reads field "a" as string, but this version can write null or number"#,
    ["do not allow null or number", "also accept null and number"]
)]
#[case::fraction(
    ["<'a':I>", "<'a':{'type':'number'}>", "<'a':{'type':'number'}>"],
    r#"reads field "a" as integer, but this version writes number"#,
    ["write it as integer", "change the type to number"]
)]
#[case::forbidden(
    ["<>,'additionalProperties':false", "<'a':S>", "<'a':S>,'additionalProperties':false"],
    r#"does not allow field "a", which this version writes"#,
    ["leave out the field", "declare the field, or remove additionalProperties: false if the code ignores unknown fields, as zod does"]
)]
#[case::map(
    ["<>,'additionalProperties':false", "<>,'additionalProperties':S", "<>"],
    r#"allows only declared properties in the top-level value, but this version writes a map"#,
    ["declare each property instead of a map", "allow additional properties"]
)]
#[case::branch(
    [EVENTS, MORE_EVENTS, MORE_EVENTS],
    r#"has no branch in the top-level value for an object with "k": "c", which this version can write"#,
    ["leave out that branch", "add that branch"]
)]
#[case::overlap(
    ["'oneOf':[{<'a':S>},{<>}]", "<'a':S>", "'anyOf':[{<'a':S>},{<>}]"],
    r#"has a oneOf in the top-level value, and data of this version matches several branches"#,
    ["keep the properties that tell the branches apart", "use anyOf instead of oneOf"]
)]
#[case::bound(
    ["<'a':{'type':'integer','maximum':9}>", "<'a':I>", "<'a':I>"],
    r#"checks "maximum": 9 on field "a", which this version does not guarantee"#,
    [r#"add the constraint "maximum": 9"#, r#"remove the constraint "maximum""#]
)]
#[case::unproven(
    ["<'a':{'type':'string','format':'email'}>", "<'a':S>", "<'a':S>"],
    r#"checks "format": "email" on field "a", which cannot be verified for this version"#,
    [r#"add the constraint "format": "email""#, r#"remove the constraint "format""#]
)]
fn each_json_schema_problem_has_a_description_and_fixes_for_both_sides(
    #[case] schemas: [&str; 3],
    #[case] description: &str,
    #[case] fixes: [&str; 2],
) {
    assert_eq!(explained(json, schemas), [description, fixes[0], fixes[1]]);
}

#[test]
fn field_written_by_any_branch_is_not_reported_as_missing() {
    assert_eq!(summary(&problems(&json("<'x':S,'y':S>"), &json(POORER_EVENTS))), "Unfilled y");
}

#[test]
fn change_in_a_referenced_schema_breaks_the_consumer() {
    let with = |text| {
        let root = r#"{"properties": {"total": {"$ref": "money.json"}}}"#;
        parse(SchemaType::Json, root, &[Reference { name: "money.json", text }], Reading::New).unwrap()
    };
    let (latest, candidate) =
        (with(r#"{"properties": {"cents": {"type": "integer"}}}"#), with(r#"{"properties": {}}"#));
    assert_eq!(summary(&breaks(&json("<'total':{<'cents':I>}>"), Some(&latest), &candidate)), "Unfilled total.cents");
}

#[test]
fn fields_are_listed_across_branches() {
    let writer = json("<'id':{'oneOf':[N,S]},'e':{'items':{'oneOf':[{<'a':S,'k':S>},{<'k':I>}]}},'n':{'$ref':'#'}>");
    assert_eq!(listing(&writer), "id: string or null, e: array, e.a: string, e.k: string or integer, n: object");
    assert_eq!(Vec::from_iter(fields_read(&json("<'e':{'items':{<'a':S>}},'z':S>"), &writer)), ["e", "e.a"]);
}
