//! One line of `compare --batch`. `new` is parsed as a new schema, `old` as a stored one.

use std::borrow::Cow;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::object::JsonObject;
use super::verdict::{self, VerdictName};
use crate::api::SchemaType;
use crate::compat::formats::{self, Parsed, Unreadable};
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::impact::Coverage;
use crate::compat::model::profile::{Policy, Profile};
use crate::schema::{Reading, Reference, Version};

/// The version number of the old schema in messages.
const OLD_VERSION: Version = Version::FIRST;

/// Unknown keys are rejected: ignoring a misspelt `schema_type` would run the wrong comparison.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct PairInput<'a> {
    #[serde(borrow)]
    id: Option<&'a RawValue>,
    schema_type: Option<SchemaType>,
    #[serde(borrow)]
    old: Cow<'a, str>,
    #[serde(borrow)]
    new: Cow<'a, str>,
    #[serde(borrow, default)]
    old_references: Option<Vec<JsonObject<ReferenceInput<'a>>>>,
    #[serde(borrow, default)]
    new_references: Option<Vec<JsonObject<ReferenceInput<'a>>>>,
    policy: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ReferenceInput<'a> {
    #[serde(borrow)]
    name: Cow<'a, str>,
    #[serde(borrow)]
    schema: Cow<'a, str>,
    /// Accepted because registry responses contain them.
    #[serde(default, rename = "subject")]
    _subject: IgnoredAny,
    #[serde(default, rename = "version")]
    _version: IgnoredAny,
}

#[derive(Serialize)]
pub struct OutputLine<'a> {
    /// Echoed verbatim.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<&'a RawValue>,
    backward: VerdictName,
    forward: VerdictName,
    differences: Vec<DifferenceEntry>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

/// One difference. `breaks` is false for those that the registry lists but accepts.
#[derive(Serialize)]
struct DifferenceEntry {
    direction: &'static str,
    rule: &'static str,
    path: String,
    message: String,
    breaks: bool,
}

/// Compares the pair in one input line.
pub fn compare_input_line<'a>(line: &'a [u8], profile: &Profile) -> OutputLine<'a> {
    let pair = match serde_json::from_slice::<JsonObject<PairInput>>(line) {
        Ok(JsonObject(pair)) => pair,
        Err(error) => {
            return malformed_line_output(id_of_malformed_pair(line), format!("the line is not a valid pair: {error}"));
        }
    };
    let policy = pair.policy.as_deref().unwrap_or(Policy::Strict.spelling());
    let Some(policy) = Policy::named(policy) else {
        return malformed_line_output(pair.id, format!("unknown policy {policy:?}; expected STRICT or LENIENT"));
    };
    let schema_type = pair.schema_type.unwrap_or_default();
    let listed = |references| Option::as_deref(references).unwrap_or_default();
    let (own, candidates) =
        (borrow_references(listed(&pair.old_references)), borrow_references(listed(&pair.new_references)));
    let old = formats::read_stored(schema_type, &pair.old, &own, &candidates, profile);
    let new = formats::read(schema_type, &pair.new, &candidates, Reading::New, profile);
    match (old, new) {
        (Ok(old), Ok(new)) => {
            let mut answer = comparison_output(pair.id, &old, &new, profile, policy);
            // The verdict stays the registry's, which does not check a stored schema's imports.
            if schema_type == SchemaType::Protobuf
                && pair.old.contains("import")
                && let Err(Unreadable::Undefined(why)) =
                    formats::read(schema_type, &pair.old, &own, Reading::New, profile)
            {
                answer.reason.get_or_insert(format!("old: {why}; changes to that type were not compared"));
            }
            answer
        }
        (Err(error), _) => parse_failure_output(pair.id, "old", error),
        (_, Err(error)) => parse_failure_output(pair.id, "new", error),
    }
}

fn borrow_references<'a>(named: &'a [JsonObject<ReferenceInput<'_>>]) -> Vec<Reference<'a>> {
    named.iter().map(|JsonObject(one)| Reference { name: &one.name, text: &one.schema }).collect()
}

fn comparison_output<'a>(
    id: Option<&'a RawValue>,
    old: &Parsed,
    new: &Parsed,
    profile: &Profile,
    policy: Policy,
) -> OutputLine<'a> {
    let (mut differences, mut reason) = (Vec::new(), None);
    let mut word = |direction: Direction, reader: &Parsed, writer: &Parsed| match formats::differences(
        reader, writer, profile, policy,
    ) {
        Ok(all) => {
            let word = VerdictName::for_direction(&Ok(all.as_slice()));
            differences.extend(all.into_iter().map(|difference| difference_entry(direction, difference)));
            word
        }
        Err(failure) => {
            reason = Some(failure.to_string());
            VerdictName::for_direction(&Err(&failure))
        }
    };
    let backward = word(Direction::Backward, new, old);
    let forward = word(Direction::Forward, old, new);
    OutputLine { id, backward, forward, differences, reason }
}

/// Leaves the data impact unknown, which is too expensive to compute in a batch.
fn difference_entry(direction: Direction, difference: Finding) -> DifferenceEntry {
    let difference = difference.with_coverage(Coverage::Unknown);
    let message = formats::render(&difference, direction, OLD_VERSION);
    DifferenceEntry {
        direction: verdict::direction_name(direction),
        rule: difference.rule.name(),
        path: difference.path,
        message,
        breaks: difference.breaks,
    }
}

fn parse_failure_output<'a>(id: Option<&'a RawValue>, which: &str, error: Unreadable) -> OutputLine<'a> {
    // The registry returns an error for a schema that it cannot parse.
    let word = if error.is_refusal() { VerdictName::RegistryError } else { VerdictName::Unsupported };
    OutputLine { id, backward: word, forward: word, differences: Vec::new(), reason: Some(format!("{which}: {error}")) }
}

pub fn malformed_line_output(id: Option<&RawValue>, reason: String) -> OutputLine<'_> {
    let word = VerdictName::Unsupported;
    OutputLine { id, backward: word, forward: word, differences: Vec::new(), reason: Some(reason) }
}

/// The id of a line that is valid JSON but not a valid pair.
fn id_of_malformed_pair(line: &[u8]) -> Option<&RawValue> {
    #[derive(Deserialize)]
    struct Named<'a> {
        #[serde(borrow)]
        id: Option<&'a RawValue>,
    }
    serde_json::from_slice::<JsonObject<Named>>(line).ok()?.0.id
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compat::model::profile::CONFLUENT_8_3;

    #[test]
    fn batch_reason_names_a_missing_import_of_the_old_schema() {
        let old = r#"import "m.proto"; message A { optional Money a = 1; }"#;
        let line = serde_json::json!({"schemaType": "PROTOBUF", "old": old, "new": "message A {}"}).to_string();
        assert!(compare_input_line(line.as_bytes(), &CONFLUENT_8_3).reason.unwrap().contains("Money"));
    }

    /// All old data has property `c`, so a full `compare` finds that no data is affected.
    #[test]
    fn batch_message_does_not_claim_data_loss_that_it_did_not_compute() {
        let old = r#"{"properties":{"b":{},"c":{}},"required":["c"]}"#;
        let new = r#"{"properties":{"b":{},"c":{}},"required":["c"],"dependencies":{"b":["c"]}}"#;
        let line = serde_json::json!({"schemaType": "JSON", "old": old, "new": new}).to_string();
        let answer = compare_input_line(line.as_bytes(), &CONFLUENT_8_3);
        let entry: Vec<&str> = answer.differences.iter().filter(|one| one.breaks).map(|one| &*one.message).collect();
        let expected = r#"property "b" requires "c" in this schema but not in version 1, so this schema may reject data that version 1 allows"#;
        assert_eq!(entry, [expected]);
    }
}
