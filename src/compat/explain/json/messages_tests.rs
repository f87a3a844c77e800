//! The message and hint for one example of each rule.

use std::collections::HashSet;

use rstest::rstest;

use crate::api::Level;
use crate::api::SchemaType::Json;
use crate::codes::Code;
use crate::compat::advice::{Change, of_change};
use crate::compat::formats::{self, differences};
use crate::compat::hint;
use crate::compat::hint::model::{Candidate, Older, Terms};
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::impact::Coverage;
use crate::compat::model::levels::Violation;
use crate::compat::model::profile::{CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_8_4, Policy, Profile};
use crate::schema::{Reading, Version};

const FIRST_DRAFT: &str = "http://json-schema.org/draft-07/schema#";
const LATER: &str = "https://json-schema.org/draft/2020-12/schema";

/// Builds an object schema whose property `a` has the given schema.
fn of_a(schema: &str, draft: &str) -> String {
    format!(r#"{{"$schema":"{draft}","properties":{{"a":{schema}}}}}"#)
}

/// The message and hint for a rule, from the first draft and release that report it.
fn reported(rule: &str, old: &str, new: &str) -> (String, String) {
    for (draft, profile) in [FIRST_DRAFT, LATER]
        .into_iter()
        .flat_map(|draft| [(draft, &CONFLUENT_8_4), (draft, &CONFLUENT_8_3), (draft, &CONFLUENT_7_9)])
    {
        if let Some(reported) = rendered_by(profile, rule, &of_a(old, draft), &of_a(new, draft)) {
            return reported;
        }
    }
    panic!("nobody tells {rule} between {old} and {new}");
}

fn rendered_by(profile: &Profile, rule: &str, old: &str, new: &str) -> Option<(String, String)> {
    let read = |text, reading| formats::read(Json, text, &[], reading, profile).ok();
    let (old_schema, new_schema) = (read(old, Reading::Stored)?, read(new, Reading::New)?);
    let all = differences(&new_schema, &old_schema, profile, Policy::Strict).ok()?;
    let version = Version::new(3)?;
    let violation = |difference| Violation { version, direction: Direction::Backward, difference };
    let difference = all.iter().find(|one| one.rule.name() == rule)?.clone();
    let mut violations: Vec<Violation> = all.into_iter().filter(|one| one.breaks).map(violation).collect();
    violations.sort_by_key(|one| one.difference.rule.name() != rule);
    let render = formats::render(&difference, Direction::Backward, version);
    let hint = difference.breaks.then(|| {
        let candidate = Candidate { schema_type: Json, text: new, references: &[] };
        let older = Older { version, schema: &old_schema, text: old, name: "version 3" };
        let terms = Terms { level: Level::Backward, profile, policy: Policy::Strict };
        hint::suggest(&candidate, &[older], &violations, 1, &terms, &mut Budget::default())
            .remove(0)
            .map(|fix| fix.hint.words())
    });
    Some((render, hint.flatten().unwrap_or_default()))
}

/// Breaking changes: rule, old and new schema of property `a`, message, hint.
#[rustfmt::skip]
const BREAKING: &[[&str; 5]] = &[
    ["INVALID_REFERENCE",
        r#"{"type":"string"}"#, r##"{"$ref":"#/properties/a"}"##,
        r##"the $ref "#/properties/a" in this schema leads only to $refs, in a cycle, so the registry cannot compare it"##,
        r##"revert "#/properties/a" to version 3"##],
    ["REQUIRED_ATTRIBUTE_ADDED",
        r#"{"type":"object"}"#, r#"{"type":"object","required":["b"]}"#,
        r#"property "a.b" is optional in version 3 but required in this schema, so data written with version 3 may lack it"#,
        r#"make property "a.b" optional"#],
    ["REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"type":"object"}"#, r#"{"type":"object","properties":{"b":{}},"required":["b"]}"#,
        r#"property "a.b" is undeclared in version 3 but required in this schema, so data written with version 3 may lack it"#,
        r#"make property "a.b" optional"#],
    ["EXCLUSIVE_MAXIMUM_DECREASED",
        r#"{"exclusiveMaximum":9}"#, r#"{"exclusiveMaximum":5}"#,
        r#"exclusiveMaximum of property "a" is 9 in version 3 but 5 in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep exclusiveMaximum 9 for property "a""#],
    ["ENUM_ARRAY_NARROWED",
        r#"{"enum":["x","y"]}"#, r#"{"const":"x"}"#,
        r#"property "a" allows "y" in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"revert enum of property "a" to version 3, and remove const"#],
    ["TYPE_CHANGED",
        r#"{"type":"string"}"#, r#"{"type":"number"}"#,
        r#"property "a" changed from string to number, so this schema rejects data that version 3 allows"#,
        r#"keep type string for property "a""#],
    ["TYPE_CHANGED",
        r#"{"type":["string","null"]}"#, r#"{"type":"string"}"#,
        r#"property "a" changed from string or null to string, so this schema rejects data that version 3 allows"#,
        r#"revert type of property "a" to version 3"#],
    ["TYPE_CHANGED",
        r#"{"type":"string"}"#, r#"{"type":"string","enum":["x","y"]}"#,
        r#"property "a" changed from string to one of "x", "y", so this schema rejects data that version 3 allows"#,
        r#"remove enum from property "a""#],
    ["TYPE_CHANGED",
        r#"{"oneOf":[{"type":"null"},{"properties":{"x":{"type":"string"}}}]}"#, r#"{"properties":{"x":{"type":"number"}}}"#,
        r#"property "a.x" changed from string to number, so this schema rejects data that version 3 allows"#,
        r#"revert property "a" to version 3"#],
    ["TYPE_CHANGED",
        r#"{"enum":["x","y"]}"#, r#"{"type":"string"}"#,
        r#"property "a" changed from one of "x", "y" to string, which the registry rejects although all data stays valid"#,
        r#"revert enum of property "a" to version 3, and remove type"#],
    ["TYPE_CHANGED",
        r#"{"type":"integer","minimum":1,"maximum":3}"#, r#"{"enum":[1,2,3]}"#,
        r#"property "a" changed from integer to one of 1, 2, 3, which the registry rejects although all data stays valid"#,
        r#"revert type, minimum and maximum of property "a" to version 3, and remove enum"#],
    ["TYPE_CHANGED",
        r#"{"enum":[1,2,3]}"#, r#"{"type":"integer","minimum":1,"maximum":3}"#,
        r#"property "a" changed from one of 1, 2, 3 to integer, which the registry rejects although all data stays valid"#,
        r#"revert enum of property "a" to version 3, and remove type, minimum and maximum"#],
    ["TYPE_CHANGED",
        r#"{"anyOf":[{"type":"integer"},{"type":"number"}]}"#, r#"{"type":"number"}"#,
        r#"property "a" changed from integer or number to number, which the registry rejects although all data stays valid"#,
        r#"revert anyOf of property "a" to version 3, and remove type"#],
    ["TYPE_NARROWED",
        r#"{"type":"number"}"#, r#"{"type":"integer"}"#,
        r#"property "a" changed from number to integer, so this schema rejects data that version 3 allows"#,
        r#"keep type number for property "a""#],
    ["SCHEMA_ADDED",
        r#"{"type":"array"}"#, r#"{"type":"array","items":{"type":"string"}}"#,
        r#"items of property "a" must be string in this schema but may be anything in version 3, so this schema rejects data that version 3 allows"#,
        r#"remove items from property "a""#],
    ["SCHEMA_ADDED",
        r#"{"type":"array"}"#, r#"{"type":"array","items":{}}"#,
        r#"items of property "a" have an empty schema in this schema but none in version 3, which the registry rejects although all data stays valid"#,
        r#"remove items from property "a""#],
    ["MIN_LENGTH_ADDED",
        r#"{"type":"string"}"#, r#"{"type":"string","minLength":0}"#,
        r#"property "a" has minLength 0 in this schema but none in version 3, which the registry rejects although all data stays valid"#,
        r#"remove minLength from property "a""#],
    ["MIN_CONTAINS_ADDED",
        r#"{"type":"array"}"#, r#"{"type":"array","contains":{"type":"string"}}"#,
        r#"property "a" must have an item that matches "contains" in this schema but not in version 3, so this schema rejects data that version 3 allows"#,
        r#"remove contains from property "a""#],
    ["MIN_CONTAINS_INCREASED",
        r#"{"type":"array","contains":{}}"#, r#"{"type":"array","contains":{},"minContains":2}"#,
        r#"minContains of property "a" is 1 in version 3 but 2 in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep minContains 1 for property "a""#],
    ["MULTIPLE_OF_ADDED",
        r#"{"type":"integer"}"#, r#"{"type":"integer","multipleOf":2}"#,
        r#"property "a" has multipleOf 2 in this schema but none in version 3, so this schema rejects data that version 3 allows"#,
        r#"remove multipleOf from property "a""#],
    ["MULTIPLE_OF_EXPANDED",
        r#"{"type":"integer","multipleOf":2}"#, r#"{"type":"integer","multipleOf":4}"#,
        r#"multipleOf of property "a" is 2 in version 3 but 4 in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep multipleOf 2 for property "a""#],
    ["MULTIPLE_OF_CHANGED",
        r#"{"type":"integer","multipleOf":2}"#, r#"{"type":"integer","multipleOf":3}"#,
        r#"multipleOf of property "a" is 2 in version 3 but 3 in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep multipleOf 2 for property "a""#],
    ["EXCLUSIVE_MAXIMUM_ADDED",
        r#"{"type":"number"}"#, r#"{"type":"number","exclusiveMaximum":3}"#,
        r#"property "a" has exclusiveMaximum 3 in this schema but none in version 3, so this schema rejects data that version 3 allows"#,
        r#"remove exclusiveMaximum from property "a""#],
    ["EXCLUSIVE_MAXIMUM_DECREASED",
        r#"{"type":"number","exclusiveMaximum":9,"maximum":5}"#, r#"{"type":"number","exclusiveMaximum":3,"maximum":5}"#,
        r#"exclusiveMaximum of property "a" is 9 in version 3 but 3 in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep exclusiveMaximum 9 for property "a""#],
    ["PATTERN_ADDED",
        r#"{"type":"string"}"#, r#"{"type":"string","pattern":"^a"}"#,
        r#"property "a" has no pattern in version 3 but must match ^a in this schema, so this schema rejects data that version 3 allows"#,
        r#"remove pattern from property "a""#],
    ["PATTERN_CHANGED",
        r#"{"type":"string","pattern":"^a"}"#, r#"{"type":"string","pattern":"^b"}"#,
        r#"property "a" must match ^a in version 3 but ^b in this schema; the registry rejects any pattern change, even a wider one"#,
        r#"keep pattern ^a for property "a""#],
    ["ENUM_ARRAY_NARROWED",
        r#"{"enum":["x","y"]}"#, r#"{"enum":["x"]}"#,
        r#"property "a" allows "y" in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep "y" in property "a""#],
    ["ENUM_ARRAY_CHANGED",
        r#"{"enum":["x","y"]}"#, r#"{"enum":["x","z"]}"#,
        r#"property "a" allows "y" in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep "y" in property "a""#],
    ["ENUM_ARRAY_CHANGED",
        r#"{"enum":["x",1]}"#, r#"{"enum":["x",1.0]}"#,
        r#"property "a" spells the number 1 of version 3 differently in this schema, which the registry rejects although all data stays valid"#,
        r#"keep 1 in property "a""#],
    ["ENUM_ARRAY_CHANGED",
        r#"{"const":"x"}"#, r#"{"const":"y"}"#,
        r#"property "a" allows "x" in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"revert const of property "a" to version 3"#],
    ["UNIQUE_ITEMS_ADDED",
        r#"{"type":"array"}"#, r#"{"type":"array","uniqueItems":true}"#,
        r#"property "a" allows duplicate items in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"remove uniqueItems from property "a""#],
    ["COMBINED_TYPE_CHANGED",
        r#"{"type":["string","null"]}"#, r#"{"allOf":[{"type":["string","null"]}]}"#,
        r#"property "a" changed from string or null (type) to string or null (allOf), which the registry rejects although all data stays valid"#,
        r#"define property "a" without allOf"#],
    ["NOT_TYPE_EXTENDED",
        r#"{"not":{"type":"string"}}"#, r#"{"not":{"type":["string","null"]}}"#,
        r#"property "a" changed from anything but string to anything but string or null, so this schema rejects data that version 3 allows"#,
        r#"revert not of property "a" to version 3"#],
    ["REQUIRED_ATTRIBUTE_ADDED",
        r#"{"properties":{"b":{}}}"#, r#"{"properties":{"b":{}},"required":["b"]}"#,
        r#"property "a.b" is optional in version 3 but required in this schema, so data written with version 3 may lack it"#,
        r#"make property "a.b" optional"#],
    ["DEPENDENCY_ARRAY_ADDED",
        r#"{"type":"object"}"#, r#"{"type":"object","dependencies":{"b":["c"]}}"#,
        r#"property "a.b" requires "c" in this schema but not in version 3, so this schema rejects data that version 3 allows"#,
        r#"remove dependencies from property "a""#],
    ["DEPENDENCY_ARRAY_EXTENDED",
        r#"{"dependencies":{"b":["c"]}}"#, r#"{"dependencies":{"b":["c","d"]}}"#,
        r#"property "a.b" requires "d" in this schema but not in version 3, so this schema rejects data that version 3 allows"#,
        r#"revert dependencies of property "a" to version 3"#],
    ["DEPENDENCY_ARRAY_CHANGED",
        r#"{"dependencies":{"b":["c"]}}"#, r#"{"dependencies":{"b":["d"]}}"#,
        r#"property "a.b" requires "d" in this schema but not in version 3, so this schema rejects data that version 3 allows"#,
        r#"revert dependencies of property "a" to version 3"#],
    ["DEPENDENCY_SCHEMA_ADDED",
        r#"{"type":"object"}"#, r#"{"type":"object","dependencies":{"b":{"required":["c"]}}}"#,
        r#"when property "a.b" is set, this schema has more constraints than version 3, so this schema rejects data that version 3 allows"#,
        r#"remove dependencies from property "a""#],
    ["OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"type":"object"}"#, r#"{"type":"object","properties":{"b":{"type":"string"}}}"#,
        r#"property "a.b" is declared in this schema but not in version 3, which allows undeclared properties, so data written with version 3 may have any value there"#,
        r#"set compatibilityPolicy: LENIENT in a SubjectConfig, so that Confluent accepts new optional properties"#],
    ["REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"type":"object"}"#, r#"{"type":"object","properties":{"b":{"type":"string"}},"required":["b"]}"#,
        r#"property "a.b" is undeclared in version 3 but required in this schema, so data written with version 3 may lack it or have any value there"#,
        r#"make property "a.b" optional, and set compatibilityPolicy: LENIENT in a SubjectConfig, so that Confluent accepts new optional properties"#],
    ["REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"type":"object"}"#, r#"{"type":"object","properties":{"b":{"type":"string","default":""}},"required":["b"]}"#,
        r#"property "a.b" is declared in this schema but not in version 3, which allows undeclared properties, so data written with version 3 may have any value there"#,
        r#"set compatibilityPolicy: LENIENT in a SubjectConfig, so that Confluent accepts new optional properties"#],
    ["PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"type":"object"}"#, r#"{"type":"object","properties":{"b":{"type":"string"}}}"#,
        r#"property "a.b" is declared in this schema but not in version 3, which allows undeclared properties, so data written with version 3 may have any value there"#,
        r#"declare property "a.b" as {}, without a type"#],
    ["REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL",
        r#"{"additionalProperties":false}"#, r#"{"properties":{"b":{}},"required":["b"],"additionalProperties":false}"#,
        r#"property "a.b" is undeclared in version 3 but required in this schema, so data written with version 3 may lack it"#,
        r#"make property "a.b" optional"#],
    ["PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        r#"{"additionalProperties":{"type":"string"}}"#, r#"{"properties":{"b":{"type":"number"}},"additionalProperties":{"type":"string"}}"#,
        r#"property "a.b" is declared in this schema and is stricter than version 3 at that position, so this schema rejects data that version 3 allows"#,
        r#"remove property "a.b""#],
    ["PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL",
        r#"{"properties":{"b":{}},"additionalProperties":false}"#, r#"{"additionalProperties":false}"#,
        r#"property "a.b" of version 3 is missing in this schema, which allows no undeclared properties, so this schema rejects data that version 3 allows"#,
        r#"if no reader validates old records against this schema, set compatibilityPolicy: LENIENT in a SubjectConfig; otherwise keep property "a.b""#],
    ["PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL",
        r#"{"properties":{"b":{}},"patternProperties":{"^x":{}}}"#, r#"{"patternProperties":{"^x":{}}}"#,
        r#"property "a.b" is declared in version 3 but not in this schema, which the registry rejects although all data stays valid"#,
        r#"if no reader validates old records against this schema, set compatibilityPolicy: LENIENT in a SubjectConfig; otherwise keep property "a.b""#],
    ["PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        r#"{"properties":{"b":{"type":"number"}},"additionalProperties":{"type":"string"}}"#, r#"{"additionalProperties":{"type":"string"}}"#,
        r#"property "a.b" of version 3 is missing in this schema, which does not accept all of its values as an undeclared property, so this schema rejects data that version 3 allows"#,
        r#"keep property "a.b""#],
    ["ITEM_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"items":[{}]}"#, r#"{"items":[{},{"type":"string"}]}"#,
        r#"item 2 of property "a" is declared in this schema but not in version 3, which allows additional items, so data written with version 3 may have any value there"#,
        r#"revert items of property "a" to version 3"#],
    ["ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        r#"{"items":[{}],"additionalItems":{"type":"string"}}"#, r#"{"items":[{},{"type":"number"}],"additionalItems":{"type":"string"}}"#,
        r#"item 2 of property "a" is declared in this schema and is stricter than version 3 at that position, so this schema rejects data that version 3 allows"#,
        r#"revert items of property "a" to version 3"#],
    ["ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL",
        r#"{"items":[{},{}],"additionalItems":false}"#, r#"{"items":[{}],"additionalItems":false}"#,
        r#"item 2 of property "a" is declared in version 3 but missing in this schema, which allows no additional items, so this schema rejects data that version 3 allows"#,
        r#"revert items of property "a" to version 3"#],
    ["ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        r#"{"items":[{},{"type":"number"}],"additionalItems":{"type":"string"}}"#, r#"{"items":[{}],"additionalItems":{"type":"string"}}"#,
        r#"item 2 of property "a" is declared in version 3 but missing in this schema, which does not accept all of its values as an additional item, so this schema rejects data that version 3 allows"#,
        r#"revert items of property "a" to version 3"#],
    ["COMBINED_TYPE_CHANGED",
        r#"{"oneOf":[{"type":"string"},{"type":"number"}]}"#, r#"{"allOf":[{"type":"string"},{"type":"number"}]}"#,
        r#"property "a" changed from string or number to string and number, so this schema rejects data that version 3 allows"#,
        r#"revert oneOf of property "a" to version 3, and remove allOf"#],
    ["COMBINED_TYPE_CHANGED",
        r#"{"anyOf":[{"type":"string"},{"type":"null"}]}"#, r#"{"oneOf":[{"type":"string"},{"type":"null"}]}"#,
        r#"property "a" changed from string or null (anyOf) to string or null (oneOf), which the registry rejects although all data stays valid"#,
        r#"revert anyOf of property "a" to version 3, and remove oneOf"#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"oneOf":[{"type":"null"},{"properties":{"x":{"type":"string"}}}]}"#, r#"{"oneOf":[{"type":"null"},{"properties":{"x":{"type":"number"}}}]}"#,
        r#"property "a.x" changed from string to number, so this schema rejects data that version 3 allows"#,
        r#"keep type string for property "a.x""#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"type":["string","null"],"maxLength":5}"#, r#"{"type":["string","null"],"maxLength":3}"#,
        r#"maxLength of property "a" is 5 in version 3 but 3 in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep maxLength 5 for property "a""#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"type":"string","enum":["x","y"]}"#, r#"{"type":"string","enum":["x"]}"#,
        r#"property "a" allows "y" in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep "y" in property "a""#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"oneOf":[{"type":"string"},{"type":"null"}]}"#, r#"{"oneOf":[{"type":"string"},{"type":"boolean"}]}"#,
        r#"property "a" changed from string or null to string or boolean, so this schema rejects data that version 3 allows"#,
        r#"revert oneOf of property "a" to version 3"#],
    ["TYPE_CHANGED",
        r#"{"oneOf":[{"properties":{"t":{"const":"card"},"x":{}},"required":["t","x"]},{"properties":{"t":{"const":"iban"}},"required":["t"]}]}"#,
        r#"{"properties":{"t":{"const":"card"},"x":{}},"required":["t","x"]}"#,
        r#"property "a" may be object whose t is "iban" in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"revert property "a" to version 3"#],
    ["TYPE_CHANGED",
        r#"{"anyOf":[{"title":"Card","properties":{"x":{"type":"null"}}},{"title":"Iban","properties":{"y":{}}}]}"#,
        r#"{"title":"Card","properties":{"x":{"type":"null"}}}"#,
        r#"property "a" lists Iban in version 3 but not in this schema, so this schema may reject data that version 3 allows"#,
        r#"revert property "a" to version 3"#],
    ["TYPE_CHANGED",
        r#"{"type":"object"}"#, r#"{"type":"object","if":{"required":["x"]},"then":{"required":["y"]}}"#,
        r#"property "a" changed from object to object with if, so this schema may reject data that version 3 allows"#,
        r#"remove if and then from property "a""#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"oneOf":[{"properties":{"t":{"const":"e1"},"x":{"type":"string"}}},{"properties":{"t":{"const":"e2"},"x":{"type":"string"}}}]}"#,
        r#"{"oneOf":[{"properties":{"t":{"const":"e1"},"x":{"type":"string"}}},{"properties":{"t":{"const":"e2"},"x":{"type":"null"}}}]}"#,
        r#"property "a.x" of the object whose t is "e2" changed from string to null, so this schema may reject data that version 3 allows"#,
        r#"keep type string for property "a.x" of the object whose t is "e2""#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"oneOf":[{"properties":{"x":{"type":"string"}}},{"properties":{"y":{"type":"string"}}}]}"#,
        r#"{"oneOf":[{"properties":{"x":{"type":"string"}}},{"properties":{"y":{"type":"null"}}}]}"#,
        r#"property "a.y" of branch 2 changed from string to null, so this schema may reject data that version 3 allows"#,
        r#"keep type string for property "a.y" of branch 2"#],
    ["ENUM_ARRAY_CHANGED",
        r#"{"enum":["1.0","x, y",""]}"#, r#"{"enum":[1.0,""]}"#,
        r#"property "a" allows "1.0", "x, y" in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep "1.0", "x, y" in property "a""#],
    ["ENUM_ARRAY_NARROWED",
        r#"{"items":{"enum":["x","y"]}}"#, r#"{"items":{"enum":["x"]}}"#,
        r#"items of property "a" allow "y" in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"keep "y" in items of property "a""#],
    ["MAX_LENGTH_ADDED",
        r#"{"properties":{"x/y~1":{"type":"string"}}}"#, r#"{"properties":{"x/y~1":{"type":"string","maxLength":5}}}"#,
        r#"property "a.x/y~1" has maxLength 5 in this schema but none in version 3, so this schema rejects data that version 3 allows"#,
        r#"remove maxLength from property "a.x/y~1""#],
    ["REQUIRED_ATTRIBUTE_ADDED",
        r#"{"additionalProperties":{"properties":{"x":{}}}}"#, r#"{"additionalProperties":{"properties":{"x":{}},"required":["x"]}}"#,
        r#"property "a.*.x" is optional in version 3 but required in this schema, so data written with version 3 may lack it"#,
        r#"make property "a.*.x" optional"#],
    ["UNEVALUATED_PROPERTIES_REMOVED",
        r#"{"type":"object","additionalProperties":false}"#, r#"{"type":"object","unevaluatedProperties":false}"#,
        r#"unevaluatedProperties limits other properties of property "a" in this schema but not in version 3, which the registry rejects although all data stays valid"#,
        r#"revert additionalProperties of property "a" to version 3, and remove unevaluatedProperties"#],
    ["PRODUCT_TYPE_EXTENDED",
        r#"{"allOf":[{"type":"string"}]}"#, r#"{"allOf":[{"type":"string"},{"maxLength":9}]}"#,
        r#"property "a" must match maxLength 9 in this schema but not in version 3, so this schema may reject data that version 3 allows"#,
        r#"revert allOf of property "a" to version 3"#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"type":"string","enum":["x","y",1]}"#, r#"{"type":"string","enum":["x","y"]}"#,
        r#"property "a" changed from one of "x", "y", 1 to one of "x", "y", which the registry rejects although all data stays valid"#,
        r#"revert enum of property "a" to version 3"#],
    ["TYPE_CHANGED",
        r#"{"const":"x"}"#, r#"{"const":"x","enum":["y"]}"#,
        r#"property "a" changed from only "x" to only "x" with enum, so this schema rejects data that version 3 allows"#,
        r#"remove enum from property "a""#],
    ["MAX_ITEMS_ADDED",
        r#"{"type":"array","items":[{}],"additionalItems":false}"#, r#"{"type":"array","items":[{}],"additionalItems":false,"maxItems":1}"#,
        r#"property "a" has maxItems 1 in this schema but none in version 3, which the registry rejects although all data stays valid"#,
        r#"remove maxItems from property "a""#],
    ["TYPE_CHANGED",
        r#"{"anyOf":[{"type":"string"},{"type":"string","minLength":3}]}"#, r#"{"type":"string"}"#,
        r#"property "a" changed from string (anyOf) to string (type), which the registry rejects although all data stays valid"#,
        r#"revert anyOf of property "a" to version 3, and remove type"#],
    ["TYPE_CHANGED",
        r#"{"oneOf":[{"type":"string","maxLength":3},{"type":"string","minLength":5}]}"#, r#"{"type":"string","maxLength":3}"#,
        r#"property "a" lists string (branch 2) in version 3 but not in this schema, so this schema may reject data that version 3 allows"#,
        r#"revert property "a" to version 3"#],
    ["TYPE_CHANGED",
        r#"{"enum":["x","y"]}"#, r#"{"type":"string","enum":["x","y"]}"#,
        r#"property "a" changed from one of "x", "y" (enum) to one of "x", "y" (enum and type), which the registry rejects although all data stays valid"#,
        r#"remove type from property "a""#],
    ["COMBINED_TYPE_CHANGED",
        r#"{"oneOf":[{"type":["string","null"]},{"type":"string","minLength":3}]}"#, r#"{"allOf":[{"type":["string","null"]},{"type":"string"}]}"#,
        r#"property "a" changed from string or null to (string or null) and string, so this schema rejects data that version 3 allows"#,
        r#"revert oneOf of property "a" to version 3, and remove allOf"#],
    ["ITEM_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"items":{"type":"string"}}"#, r#"{"items":[{"type":"integer"}]}"#,
        r#"item 1 of property "a" is integer in this schema, but every item is string in version 3, so this schema rejects data that version 3 allows"#,
        r#"revert items of property "a" to version 3"#],
    ["ITEM_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"items":{"type":"string"}}"#, r#"{"items":[{"type":"string"}]}"#,
        r#"item 1 of property "a" is string in this schema, but every item is string in version 3, which the registry rejects although all data stays valid"#,
        r#"revert items of property "a" to version 3"#],
    ["ITEM_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"items":{}}"#, r#"{"items":[{"type":"string"}]}"#,
        r#"item 1 of property "a" is declared in this schema but not in version 3, which allows additional items, so data written with version 3 may have any value there"#,
        r#"revert items of property "a" to version 3"#],
    ["SCHEMA_ADDED",
        r#"{"items":[{"type":"integer"}]}"#, r#"{"items":{"type":"string"}}"#,
        r#"items of property "a" must be string in this schema and are listed one by one in version 3, so this schema rejects data that version 3 allows"#,
        r#"revert items of property "a" to version 3"#],
    ["SCHEMA_ADDED",
        r#"{"items":[{"type":"string"}],"additionalItems":false}"#, r#"{"items":{"type":"string"}}"#,
        r#"items of property "a" must be string in this schema and are listed one by one in version 3, which the registry rejects although all data stays valid"#,
        r#"revert items of property "a" to version 3"#],
    ["ADDITIONAL_ITEMS_NARROWED",
        r#"{"items":{"type":"string"}}"#, r#"{"items":[{"type":"integer"}],"additionalItems":{"type":"string"}}"#,
        r#"other items of property "a" are string in this schema, but every item is string in version 3, which the registry rejects although all data stays valid"#,
        r#"revert items of property "a" to version 3, and remove additionalItems"#],
    ["MAX_ITEMS_ADDED",
        r#"{"type":"array","additionalItems":false}"#, r#"{"type":"array","additionalItems":false,"maxItems":3}"#,
        r#"property "a" has maxItems 3 in this schema but none in version 3, so this schema rejects data that version 3 allows"#,
        r#"remove maxItems from property "a""#],
    ["MAX_LENGTH_ADDED",
        r#"{"type":"string","pattern":"^[A-Z]{3}$"}"#, r#"{"type":"string","pattern":"^[A-Z]{3}$","maxLength":3}"#,
        r#"property "a" has maxLength 3 in this schema but none in version 3, so this schema may reject data that version 3 allows"#,
        r#"remove maxLength from property "a""#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"type":"string","enum":["EUR","USD"]}"#, r#"{"type":"string","enum":["EUR","USD"],"pattern":"^[A-Z]{3}$"}"#,
        r#"property "a" has no pattern in version 3 but must match ^[A-Z]{3}$ in this schema, so this schema may reject data that version 3 allows"#,
        r#"remove pattern from property "a""#],
    ["COMBINED_TYPE_SUBSCHEMAS_CHANGED",
        r#"{"type":"string","enum":["x","y"]}"#, r#"{"type":"string","enum":["x","y"],"maxLength":3}"#,
        r#"property "a" has maxLength 3 in this schema but none in version 3, which the registry rejects although all data stays valid"#,
        r#"remove maxLength from property "a""#],
    ["COMBINED_TYPE_CHANGED",
        r#"{"type":["string","null"]}"#, r#"{"oneOf":[{"type":"null"},{"type":"string"}]}"#,
        r#"property "a" changed from string or null (type) to null or string (oneOf), which the registry rejects although all data stays valid"#,
        r#"revert type of property "a" to version 3, and remove oneOf"#],
    ["NOT_TYPE_EXTENDED",
        r#"{"not":{"const":"x"}}"#, r#"{"not":{"enum":["x","y"]}}"#,
        r#"property "a" changed from anything but "x" to anything but one of "x", "y", so this schema rejects data that version 3 allows"#,
        r#"revert not of property "a" to version 3"#],
    ["TYPE_CHANGED",
        r#"{"additionalProperties":{"type":"string"}}"#, r#"{"properties":{"b":{"type":"integer"}},"additionalProperties":{"type":"string"}}"#,
        r#"property "a.b" is integer in this schema, but version 3 allows only string for undeclared properties, so this schema rejects data that version 3 allows"#,
        r#"set type string on property "a.b""#],
    ["TYPE_CHANGED",
        r#"{"properties":{"b":{"type":"integer"}},"additionalProperties":{"type":"string"}}"#, r#"{"additionalProperties":{"type":"string"}}"#,
        r#"property "a.b" is integer in version 3, but this schema allows only string for undeclared properties, so this schema rejects data that version 3 allows"#,
        r#"keep property "a.b""#],
    ["TYPE_CHANGED",
        r#"{"type":"string"}"#, r#"{"oneOf":[{"title":"Yes or no","type":"boolean"},{"title":"no","type":"null"}]}"#,
        r#"property "a" changed from string to Yes or no or no, so this schema rejects data that version 3 allows"#,
        r#"revert type of property "a" to version 3, and remove oneOf"#],
    ["NOT_TYPE_EXTENDED",
        r#"{"not":{"type":"string","minLength":3}}"#, r#"{"not":{"type":"string"}}"#,
        r#""not" of property "a" differs between version 3 and this schema, so this schema may reject data that version 3 allows"#,
        r#"revert not of property "a" to version 3"#],
    ["SUM_TYPE_NARROWED",
        r#"{"type":["string","null","integer"]}"#, r#"{"type":["string","null"]}"#,
        r#"property "a" may be integer in version 3 but not in this schema, so this schema rejects data that version 3 allows"#,
        r#"revert type of property "a" to version 3"#],
    ["SUM_TYPE_NARROWED",
        r#"{"anyOf":[{"type":"integer"},{"type":"number"}]}"#, r#"{"anyOf":[{"type":"number"}]}"#,
        r#"property "a" lists integer in version 3 but not in this schema, which the registry rejects although all data stays valid"#,
        r#"revert anyOf of property "a" to version 3"#],
];

/// Compatible changes, which have no hint.
#[rustfmt::skip]
const HARMLESS: &[[&str; 4]] = &[
    ["ID_CHANGED",
        r#"{"$id":"http://x/a"}"#, r#"{"$id":"http://x/b"}"#,
        r#"property "a" has a different $id in this schema than in version 3"#],
    ["TITLE_CHANGED",
        r#"{"title":"x"}"#, r#"{"title":"y"}"#,
        r#"property "a" has a different title in this schema than in version 3"#],
    ["DESCRIPTION_CHANGED",
        r#"{"description":"x"}"#, r#"{"description":"y"}"#,
        r#"property "a" has a different description in this schema than in version 3"#],
    ["DEFAULT_CHANGED",
        r#"{"default":1}"#, r#"{"default":2}"#,
        r#"property "a" has a different default in this schema than in version 3"#],
    ["TYPE_EXTENDED",
        r#"{"type":"integer"}"#, r#"{"type":"number"}"#,
        r#"property "a" changed from integer to number"#],
    ["SCHEMA_REMOVED",
        r#"{"type":"array","items":{"type":"string"}}"#, r#"{"type":"array"}"#,
        r#"items of property "a" must be string in version 3 but may be anything in this schema"#],
    ["MIN_CONTAINS_REMOVED",
        r#"{"type":"array","contains":{"type":"string"}}"#, r#"{"type":"array"}"#,
        r#"property "a" must have an item that matches "contains" in version 3 but not in this schema"#],
    ["MIN_CONTAINS_DECREASED",
        r#"{"type":"array","contains":{},"minContains":2}"#, r#"{"type":"array","contains":{}}"#,
        r#"minContains of property "a" is 2 in version 3 but 1 in this schema"#],
    ["MULTIPLE_OF_REMOVED",
        r#"{"type":"integer","multipleOf":2}"#, r#"{"type":"integer"}"#,
        r#"property "a" has multipleOf 2 in version 3 but none in this schema"#],
    ["MULTIPLE_OF_REDUCED",
        r#"{"type":"integer","multipleOf":4}"#, r#"{"type":"integer","multipleOf":2}"#,
        r#"multipleOf of property "a" is 4 in version 3 but 2 in this schema"#],
    ["EXCLUSIVE_MAXIMUM_REMOVED",
        r#"{"type":"number","exclusiveMaximum":3}"#, r#"{"type":"number"}"#,
        r#"property "a" has exclusiveMaximum 3 in version 3 but none in this schema"#],
    ["EXCLUSIVE_MAXIMUM_INCREASED",
        r#"{"type":"number","exclusiveMaximum":3}"#, r#"{"type":"number","exclusiveMaximum":9}"#,
        r#"exclusiveMaximum of property "a" is 3 in version 3 but 9 in this schema"#],
    ["PATTERN_REMOVED",
        r#"{"type":"string","pattern":"^a"}"#, r#"{"type":"string"}"#,
        r#"property "a" must match ^a in version 3 but has no pattern in this schema"#],
    ["ENUM_ARRAY_EXTENDED",
        r#"{"enum":["x"]}"#, r#"{"enum":["x","y"]}"#,
        r#"property "a" allows "y" in this schema but not in version 3"#],
    ["UNIQUE_ITEMS_REMOVED",
        r#"{"type":"array","uniqueItems":true}"#, r#"{"type":"array"}"#,
        r#"property "a" allows duplicate items in this schema but not in version 3"#],
    ["NOT_TYPE_NARROWED",
        r#"{"not":{"type":["string","null"]}}"#, r#"{"not":{"type":"string"}}"#,
        r#"property "a" changed from anything but string or null to anything but string"#],
    ["REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED",
        r#"{"properties":{"b":{"default":1}}}"#, r#"{"properties":{"b":{"default":1}},"required":["b"]}"#,
        r#"property "a.b" is optional in version 3 but required in this schema, with a default"#],
    ["REQUIRED_ATTRIBUTE_REMOVED",
        r#"{"properties":{"b":{}},"required":["b"]}"#, r#"{"properties":{"b":{}}}"#,
        r#"property "a.b" is required in version 3 but optional in this schema"#],
    ["DEPENDENCY_ARRAY_REMOVED",
        r#"{"type":"object","dependencies":{"b":["c"]}}"#, r#"{"type":"object"}"#,
        r#"property "a.b" requires "c" in version 3 but not in this schema"#],
    ["DEPENDENCY_ARRAY_NARROWED",
        r#"{"dependencies":{"b":["c","d"]}}"#, r#"{"dependencies":{"b":["c"]}}"#,
        r#"property "a.b" requires "d" in version 3 but not in this schema"#],
    ["DEPENDENCY_SCHEMA_REMOVED",
        r#"{"type":"object","dependencies":{"b":{"required":["c"]}}}"#, r#"{"type":"object"}"#,
        r#"when property "a.b" is set, version 3 has more constraints than this schema"#],
    ["PROPERTY_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"type":"object"}"#, r#"{"type":"object","properties":{"b":{}}}"#,
        r#"property "a.b" is declared in this schema but not in version 3"#],
    ["REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_UNOPEN_CONTENT_MODEL",
        r#"{"additionalProperties":false}"#, r#"{"properties":{"b":{"default":1}},"required":["b"],"additionalProperties":false}"#,
        r#"property "a.b" is undeclared in version 3 but required in this schema, with a default"#],
    ["OPTIONAL_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL",
        r#"{"additionalProperties":false}"#, r#"{"properties":{"b":{}},"additionalProperties":false}"#,
        r#"property "a.b" is declared in this schema but not in version 3"#],
    ["PROPERTY_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        r#"{"additionalProperties":{"type":"string"}}"#, r#"{"properties":{"b":{"type":"string"}},"additionalProperties":{"type":"string"}}"#,
        r#"property "a.b" is declared in this schema but not in version 3"#],
    ["PROPERTY_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL",
        r#"{"properties":{"b":false},"additionalProperties":false}"#, r#"{"additionalProperties":false}"#,
        r#"property "a.b" is declared in version 3 but not in this schema"#],
    ["PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL",
        r#"{"type":"object","properties":{"b":{}}}"#, r#"{"type":"object"}"#,
        r#"property "a.b" is declared in version 3 but not in this schema"#],
    ["PROPERTY_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        r#"{"properties":{"b":{"type":"string"}},"additionalProperties":{"type":"string"}}"#, r#"{"additionalProperties":{"type":"string"}}"#,
        r#"property "a.b" is declared in version 3 but not in this schema"#],
    ["ITEM_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL",
        r#"{"items":[{}]}"#, r#"{"items":[{},{}]}"#,
        r#"item 2 of property "a" is declared in this schema but not in version 3"#],
    ["ITEM_ADDED_TO_CLOSED_CONTENT_MODEL",
        r#"{"items":[{}],"additionalItems":false}"#, r#"{"items":[{},{}],"additionalItems":false}"#,
        r#"item 2 of property "a" is declared in this schema but not in version 3"#],
    ["ITEM_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        r#"{"items":[{}],"additionalItems":{"type":"string"}}"#, r#"{"items":[{},{"type":"string"}],"additionalItems":{"type":"string"}}"#,
        r#"item 2 of property "a" is declared in this schema but not in version 3"#],
    ["ITEM_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL",
        r#"{"items":[{},false],"additionalItems":false}"#, r#"{"items":[{}],"additionalItems":false}"#,
        r#"item 2 of property "a" is declared in version 3 but not in this schema"#],
    ["ITEM_REMOVED_FROM_OPEN_CONTENT_MODEL",
        r#"{"items":[{},{}]}"#, r#"{"items":[{}]}"#,
        r#"item 2 of property "a" is declared in version 3 but not in this schema"#],
    ["ITEM_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        r#"{"items":[{},{"type":"string"}],"additionalItems":{"type":"string"}}"#, r#"{"items":[{}],"additionalItems":{"type":"string"}}"#,
        r#"item 2 of property "a" is declared in version 3 but not in this schema"#],
    ["COMBINED_TYPE_EXTENDED",
        r#"{"oneOf":[{"type":"string"},{"type":"null"}]}"#, r#"{"anyOf":[{"type":"string"},{"type":"null"}]}"#,
        r#"property "a" changed from string or null (oneOf) to string or null (anyOf)"#],
    ["PRODUCT_TYPE_NARROWED",
        r#"{"allOf":[{"type":"string"},{"maxLength":9}]}"#, r#"{"allOf":[{"type":"string"}]}"#,
        r#"property "a" must match maxLength 9 in version 3 but not in this schema"#],
    ["SUM_TYPE_EXTENDED",
        r#"{"type":"string"}"#, r#"{"type":["string","null"]}"#,
        r#"property "a" lists null in this schema but not in version 3"#],
];
/// Bounds: keyword, rule prefix, sibling keywords, a loose and a strict value.
const BOUNDS: [[&str; 5]; 10] = [
    ["maxLength", "MAX_LENGTH", r#""type":"string""#, "5", "3"],
    ["minLength", "MIN_LENGTH", r#""type":"string""#, "3", "5"],
    ["maximum", "MAXIMUM", r#""type":"number""#, "5", "3"],
    ["minimum", "MINIMUM", r#""type":"number""#, "3", "5"],
    ["exclusiveMinimum", "EXCLUSIVE_MINIMUM", r#""type":"number""#, "3", "5"],
    ["maxProperties", "MAX_PROPERTIES", r#""type":"object""#, "5", "3"],
    ["minProperties", "MIN_PROPERTIES", r#""type":"object""#, "3", "5"],
    ["maxItems", "MAX_ITEMS", r#""type":"array""#, "5", "3"],
    ["minItems", "MIN_ITEMS", r#""type":"array""#, "3", "5"],
    ["maxContains", "MAX_CONTAINS", r#""type":"array","contains":{}"#, "5", "3"],
];

/// Keywords for undeclared members. Columns: keyword, rule prefix, sibling keywords, element.
const RESTS: [[&str; 4]; 4] = [
    ["additionalProperties", "ADDITIONAL_PROPERTIES", r#""type":"object""#, "properties"],
    ["unevaluatedProperties", "UNEVALUATED_PROPERTIES", r#""type":"object""#, "properties"],
    ["additionalItems", "ADDITIONAL_ITEMS", r#""items":[{}]"#, "items"],
    ["unevaluatedItems", "UNEVALUATED_ITEMS", r#""type":"array""#, "items"],
];

const REFUSED: &str = "so this schema rejects data that version 3 allows";

fn check(rule: &str, old: &str, new: &str, render: &str, hint: &str) {
    assert_eq!(reported(rule, old, new), (render.to_owned(), hint.to_owned()), "{rule} {old} {new}");
}

#[test]
fn every_rule_has_the_expected_message_and_hint() {
    for [rule, old, new, render, hint] in BREAKING {
        check(rule, old, new, render, hint);
    }
    for [rule, old, new, render] in HARMLESS {
        check(rule, old, new, render, "");
    }
}

#[test]
fn every_min_and_max_keyword_has_the_expected_message_and_hint() {
    for [keyword, rule, beside, loose, tight] in BOUNDS {
        let (tighter, looser) =
            if keyword.starts_with("max") { ("DECREASED", "INCREASED") } else { ("INCREASED", "DECREASED") };
        let (with, without) = (|value| format!(r#"{{{beside},"{keyword}":{value}}}"#), format!("{{{beside}}}"));
        let added = format!("property \"a\" has {keyword} {tight} in this schema but none in version 3, {REFUSED}");
        check(
            &format!("{rule}_ADDED"),
            &without,
            &with(tight),
            &added,
            &format!("remove {keyword} from property \"a\""),
        );
        let removed = format!("property \"a\" has {keyword} {tight} in version 3 but none in this schema");
        check(&format!("{rule}_REMOVED"), &with(tight), &without, &removed, "");
        let tightened =
            format!("{keyword} of property \"a\" is {loose} in version 3 but {tight} in this schema, {REFUSED}");
        let hint = format!("keep {keyword} {loose} for property \"a\"");
        check(&format!("{rule}_{tighter}"), &with(loose), &with(tight), &tightened, &hint);
        let loosened = format!("{keyword} of property \"a\" is {tight} in version 3 but {loose} in this schema");
        check(&format!("{rule}_{looser}"), &with(tight), &with(loose), &loosened, "");
    }
}

#[test]
fn additional_and_unevaluated_keywords_have_the_expected_message_and_hint() {
    for [keyword, rule, beside, rest] in RESTS {
        let (with, without) = (|value| format!(r#"{{{beside},"{keyword}":{value}}}"#), format!("{{{beside}}}"));
        let (nothing, texts) = (with("false"), with(r#"{"type":"string"}"#));
        let (others, hint) =
            (format!("other {rest} of property \"a\""), format!("remove {keyword} from property \"a\""));
        let removed = format!("{others} are allowed in version 3 but forbidden in this schema, {REFUSED}");
        check(&format!("{rule}_REMOVED"), &without, &nothing, &removed, &hint);
        let added = format!("{others} are forbidden in version 3 but allowed in this schema");
        check(&format!("{rule}_ADDED"), &nothing, &without, &added, "");
        let narrowed = format!("{others} must be string in this schema but may be anything in version 3, {REFUSED}");
        check(&format!("{rule}_NARROWED"), &without, &texts, &narrowed, &hint);
        let extended = format!("{others} must be string in version 3 but may be anything in this schema");
        check(&format!("{rule}_EXTENDED"), &texts, &without, &extended, "");
    }
}

#[test]
fn message_tables_cover_every_rule() {
    let of_tables = BREAKING.iter().map(|row| row[0].to_owned()).chain(HARMLESS.iter().map(|row| row[0].to_owned()));
    let of_bounds = BOUNDS
        .iter()
        .flat_map(|row| ["ADDED", "REMOVED", "INCREASED", "DECREASED"].map(|change| format!("{}_{change}", row[1])));
    let of_rests = RESTS
        .iter()
        .flat_map(|row| ["ADDED", "REMOVED", "EXTENDED", "NARROWED"].map(|change| format!("{}_{change}", row[1])));
    let reported: HashSet<String> = of_tables.chain(of_bounds).chain(of_rests).collect();
    let quoted = include_str!("../../model/rule/json/mod.rs").split('"').skip(1).step_by(2);
    let missing: Vec<&str> = quoted.filter(|name| *name == name.to_uppercase() && !reported.contains(*name)).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn schema_without_a_type_is_described_by_its_keywords() {
    for (keywords, reported) in [
        (r#""required":["x"]"#, "limits for objects"),
        (r#""properties":{"x":{"type":"string"}}"#, "properties"),
        (r#""minItems":1"#, "limits for arrays"),
        (r#""items":{"type":"string"}"#, "items"),
    ] {
        let render = rendered_by(
            &CONFLUENT_8_3,
            "TYPE_CHANGED",
            &of_a(r#"{"type":"null"}"#, FIRST_DRAFT),
            &of_a(&format!("{{{keywords}}}"), FIRST_DRAFT),
        );
        let expected = format!(
            "property \"a\" changed from null to anything with {reported}, which the registry rejects although all data stays valid"
        );
        assert_eq!(render.unwrap().0, expected);
    }
}

#[test]
fn new_string_format_may_reject_data_in_every_draft() {
    let so = |draft, old, new| {
        let reported = rendered_by(&CONFLUENT_8_3, "TYPE_CHANGED", &of_a(old, draft), &of_a(new, draft));
        reported.unwrap().0.rsplit_once(", ").unwrap().1.to_owned()
    };
    let may_reject = "so this schema may reject data that version 3 allows";
    let harmless = "which the registry rejects although all data stays valid";
    for draft in [FIRST_DRAFT, LATER] {
        let values = r#"{"enum":["n/a","none"]}"#;
        assert_eq!(so(draft, values, r#"{"type":"string","format":"date"}"#), may_reject);
        assert_eq!(so(draft, values, r#"{"type":"string"}"#), harmless);
    }
    assert_eq!(so(LATER, r#"{"enum":[1,2]}"#, r#"{"type":"integer","format":"int32"}"#), harmless);
}

/// A weaker branch is not the cause if all branches together are as strict as before.
#[test]
fn constraint_moved_into_all_of_is_described_as_harmless() {
    let whole = r#"{"properties":{"b":{"type":"string"}},"required":["b"]}"#;
    let in_parts = r#"{"properties":{"b":{"type":"string"}},"allOf":[{"required":["b"]}]}"#;
    let read =
        |text: &str| formats::read(Json, &of_a(text, FIRST_DRAFT), &[], Reading::Stored, &CONFLUENT_8_3).unwrap();
    let found = differences(&read(whole), &read(in_parts), &CONFLUENT_8_3, Policy::Strict).unwrap();
    let difference = found.into_iter().find(|one| one.breaks).unwrap().without_impact();
    let reported = formats::render(&difference, Direction::Forward, Version::new(3).unwrap());
    let expected = r#"property "a" changed from object with b to object with allOf, which the registry rejects although all data stays valid"#;
    assert_eq!(reported, expected);
}

#[test]
fn applying_a_hint_causes_no_new_advice() {
    for [rule, old, new, _, hint] in BREAKING {
        let (old, new) = (of_a(old, FIRST_DRAFT), of_a(new, FIRST_DRAFT));
        let read = |text: &str| formats::read(Json, text, &[], Reading::New, &CONFLUENT_8_4);
        let (Ok(old), Ok(parsed)) = (read(&old), read(&new)) else { continue };
        let all = differences(&parsed, &old, &CONFLUENT_8_4, Policy::Strict).unwrap();
        let Some(difference) = all.iter().find(|one| one.rule.name() == *rule) else { continue };
        let Some(fixed) = crate::compat::hint::json::fix::fix(&new, difference, Direction::Backward, Policy::Strict)
        else {
            continue;
        };
        let change = Change {
            old: &old,
            new: &read(&fixed.text).unwrap(),
            old_name: "version 3",
            level: Level::Backward,
            profile: &CONFLUENT_8_4,
            policy: Policy::Strict,
            is_key: false,
        };
        let mut collected = of_change(&change).advice;
        collected.retain(|advice| advice.code != Code::LatestClients);
        assert!(collected.is_empty(), "{hint}: {}: {collected:?}", fixed.text);
    }
}

/// The data impact needs the whole schema, not only the difference.
#[rstest]
#[case::dependency_on_a_required_property(
    r#"{"properties":{"b":{},"c":{}},"required":["c"]}"#,
    r#"{"properties":{"b":{},"c":{}},"required":["c"],"dependencies":{"b":["c"]}}"#
)]
#[case::required_without_being_declared(
    r#"{"required":["b"],"additionalProperties":false,"patternProperties":{"^b":{}}}"#,
    r#"{"required":["b"],"additionalProperties":false,"patternProperties":{"^b":{}},"properties":{"b":{}}}"#
)]
#[case::another_branch_requires_it(
    r#"{"allOf":[{"properties":{"b":{"type":"string"}}},{"required":["b"]}]}"#,
    r#"{"allOf":[{"properties":{"b":{"type":"string"}},"required":["b"]},{"required":["b"]}]}"#
)]
fn message_says_may_reject_if_the_data_impact_is_unknown(#[case] old: &str, #[case] new: &str) {
    let read = |text: &str| formats::read(Json, &of_a(text, FIRST_DRAFT), &[], Reading::New, &CONFLUENT_8_3).unwrap();
    let all = differences(&read(new), &read(old), &CONFLUENT_8_3, Policy::Strict).unwrap();
    let breaking = all.into_iter().find(|one| one.breaks).unwrap();
    let so = |taken| {
        let reported = breaking.clone().with_coverage(taken);
        formats::render(&reported, Direction::Backward, Version::FIRST).rsplit_once(", ").unwrap().1.to_owned()
    };
    assert_eq!(so(Coverage::Unknown), "so this schema may reject data that version 1 allows");
    assert_eq!(so(Coverage::All), "which the registry rejects although all data stays valid");
}
