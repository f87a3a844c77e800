//! The full text of JSON Schema advice.

use rstest::rstest;

use crate::api::{Level, SchemaType};
use crate::codes::Code;
use crate::compat::advice::notation::Case;
use crate::compat::model::profile::Policy;

/// The messages and remedies, except `LatestClients`.
fn said(case: &Case) -> Vec<(String, String)> {
    let collected = case.collected().into_iter().filter(|advice| advice.code != Code::LatestClients);
    collected
        .map(|advice| (advice.message.words(), advice.remedy.map(|remedy| remedy.words()).unwrap_or_default()))
        .collect()
}

fn json(old: &str, new: &str) -> Case {
    Case::of(SchemaType::Json, old, new)
}

fn contacts(branches: &str) -> String {
    let properties = r#""mail":{"type":"string"},"phone":{"type":"string"},"fax":{"type":"string"}"#;
    format!(r#"{{"type":"object","properties":{{{properties}}}{branches}}}"#)
}

#[test]
fn message_attributes_a_required_property_to_its_branch() {
    let of = |other: &str| contacts(&format!(r#","anyOf":[{{"required":["mail"]}},{{"required":["{other}"]}}]"#));
    let message = "a branch of the schema requires fax; the registry ignores required properties that a branch does not declare itself, but readers of this schema may reject data written with version 3";
    let remedy = "keep required of that branch as in version 3, unless all data written with version 3 is still valid";
    assert_eq!(said(&json(&of("phone"), &of("fax"))), [(message.to_owned(), remedy.to_owned())]);
}

#[test]
fn any_of_that_the_registry_rejects_gets_no_extra_advice() {
    let any_of = contacts(r#","anyOf":[{"required":["mail"]},{"required":["phone"]}]"#);
    assert_eq!(said(&json(&contacts(""), &any_of)), []);
    assert_eq!(said(&json(&any_of, &contacts("")).at(Level::Forward)), []);
}

#[rstest]
#[case::additional_properties(r#""additionalProperties":false"#, "additionalProperties from the schema")]
fn lenient_remedy_suggests_removing_a_keyword_absent_from_the_old_schema(#[case] new: &str, #[case] left_out: &str) {
    let case = json(r#"{"type":"object"}"#, &format!(r#"{{"type":"object",{new}}}"#));
    let remedies: Vec<String> =
        said(&Case { policy: Policy::Lenient, ..case }).into_iter().map(|said| said.1).collect();
    assert_eq!(remedies, [format!("test it on data written with version 3, or remove {left_out}")]);
}

#[rstest]
#[case::property_beside_patterns(
    r#""patternProperties":{"^x":{}}"#,
    r#""patternProperties":{"^x":{}},"properties":{"b":{"type":"integer"}}"#,
    "remove property \"b\""
)]
#[case::all_patterns(
    r#""minProperties":0"#,
    r#""patternProperties":{"^x":{"type":"integer"}}"#,
    "remove patternProperties from the schema"
)]
#[case::one_more_pattern(
    r#""patternProperties":{"^y":{}}"#,
    r#""patternProperties":{"^x":{"type":"integer"},"^y":{}}"#,
    "keep patternProperties of the schema as in version 3"
)]
fn remedy_suggests_removing_a_new_property_or_pattern(#[case] old: &str, #[case] new: &str, #[case] what: &str) {
    let of = |rest: &str| format!(r#"{{"type":"object",{rest}}}"#);
    let remedies: Vec<String> = said(&json(&of(old), &of(new))).into_iter().map(|said| said.1).collect();
    assert_eq!(remedies, [format!("{what}, unless all data written with version 3 is still valid")]);
}

#[rstest]
#[case::different_case_style("first_name", "firstName")]
#[case::suffix_dropped("phone_number", "phone")]
#[case::prefix_dropped("customer_mail", "mail")]
#[case::unrelated_names("note", "total")]
fn replaced_property_of_the_same_type_is_a_possible_rename(#[case] was: &str, #[case] is: &str) {
    let of = |name: &str| {
        format!(
            r#"{{"type":"object","properties":{{"{name}":{{"type":"string"}}}},"additionalProperties":{{"type":"string"}}}}"#
        )
    };
    let message = format!(
        "property {is:?} was added and property {was:?} of version 3 was removed; if this is a rename, readers of this schema do not \
         find the values that version 3 wrote as {was:?}"
    );
    let remedy = format!("keep the name {was:?}, or acknowledge this advice if the properties are unrelated");
    assert_eq!(said(&json(&of(was), &of(is)).at(Level::Full)), [(message, remedy)]);
}

#[test]
fn rename_under_the_lenient_policy_still_warns() {
    let of = |name: &str| format!(r#"{{"type":"object","properties":{{"{name}":{{"type":"string"}}}}}}"#);
    let collected = Case { policy: Policy::Lenient, ..json(&of("user_id"), &of("userId")) }.collected();
    assert!(collected.iter().any(|advice| advice.code == Code::RenameWithoutAlias), "{collected:?}");
}

#[test]
fn shared_definition_is_reported_at_its_first_use() {
    let of = |properties: &str| {
        let both = r##""a":{"$ref":"#/definitions/A"},"b":{"$ref":"#/definitions/A"}"##;
        format!(
            r#"{{"properties":{{{both}}},"definitions":{{"A":{{"type":"object","properties":{{{properties}}}}}}}}}"#
        )
    };
    let said = said(&json(&of(""), &of(r#""x":{"type":"string"}"#)));
    assert!(said[0].0.contains("such as property \"a.x\", because"), "{said:?}");
}

#[rstest]
#[case::keyword_starts_to_apply("07", "2020-12", Level::Backward, "remove a keyword beside $ref")]
#[case::keyword_stops_applying("2020-12", "07", Level::Forward, "move a keyword beside $ref into an allOf")]
fn draft_change_suggests_removing_or_moving_keywords_beside_a_ref(
    #[case] was: &str,
    #[case] is: &str,
    #[case] level: Level,
    #[case] otherwise: &str,
) {
    let of = |draft: &str| {
        let url = match draft {
            "07" => "http://json-schema.org/draft-07/schema#".to_owned(),
            later => format!("https://json-schema.org/draft/{later}/schema"),
        };
        let beside = r##""properties":{"a":{"$ref":"#/$defs/A","maxLength":3}},"$defs":{"A":{"type":"string"}}"##;
        format!(r#"{{"$schema":"{url}",{beside}}}"#)
    };
    let remedies: Vec<String> = said(&json(&of(was), &of(is)).at(level)).into_iter().map(|said| said.1).collect();
    assert_eq!(remedies, [format!("keep $schema as in version 3, or {otherwise}")]);
}

#[rstest]
#[case::declared_properties("properties", r#"{"x":VALUES}"#)]
#[case::patterns("patternProperties", r#"{"^x":VALUES}"#)]
#[case::names("propertyNames", "VALUES")]
fn warns_about_use_latest_version_even_for_keywords_the_registry_ignores(#[case] keyword: &str, #[case] value: &str) {
    let of = |values: &str| {
        let value = value.replace("VALUES", &format!(r#"{{"enum":{values}}}"#));
        format!(r#"{{"type":"object","{keyword}":{value}}}"#)
    };
    let collected = json(&of(r#"["x"]"#), &of(r#"["x","y"]"#)).collected();
    assert_eq!(collected.iter().map(|advice| advice.code).collect::<Vec<_>>(), [Code::LatestClients]);
}
