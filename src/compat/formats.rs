//! Parses and compares schemas of any format under a registry profile.

use super::explain::sides::Sides;
use super::explain::{avro, json, protobuf};
use super::model::budget::Budget;
use super::model::direction::Direction;
use super::model::element::Element;
use super::model::finding::{Failure, Finding};
use super::model::operands::Operands;
use super::model::profile::{self, Policy, Profile};
use super::model::rule::Rule;
use crate::api::SchemaType;
use crate::schema::{Reading, Reference, Version};

/// A schema, read as a registry would read it.
#[derive(Debug)]
pub enum Parsed {
    /// Apache Avro.
    Avro(crate::schema::avro::Schema),
    /// JSON Schema.
    Json(crate::schema::json::Schema),
    /// Protocol Buffers.
    Protobuf(crate::schema::protobuf::Schema),
}

impl Parsed {
    /// The format.
    pub fn schema_type(&self) -> SchemaType {
        match self {
            Parsed::Avro(_) => SchemaType::Avro,
            Parsed::Json(_) => SchemaType::Json,
            Parsed::Protobuf(_) => SchemaType::Protobuf,
        }
    }
}

/// Why a schema cannot be parsed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    /// The registry rejects it too (422).
    #[error("{0}")]
    Invalid(String),
    /// The schema uses a name that neither it nor its references define. The registry rejects it too.
    #[error("{0}")]
    Undefined(String),
    /// The schema references a URL that only the registry may be able to fetch.
    #[error("{0}")]
    Elsewhere(String),
    /// The engine does not support it, but the registry may.
    #[error("{0}")]
    Unsupported(String),
}

impl Unreadable {
    /// Whether the registry rejects the schema too.
    pub fn is_refusal(&self) -> bool {
        !matches!(self, Unreadable::Elsewhere(_) | Unreadable::Unsupported(_))
    }
}

/// Parses a schema with its references. See [`read_stored`] for the old side of a comparison.
pub fn read(
    schema_type: SchemaType,
    text: &str,
    references: &[Reference<'_>],
    reading: Reading,
    profile: &Profile,
) -> Result<Parsed, Unreadable> {
    match schema_type {
        SchemaType::Avro => {
            let rules = profile.avro.ok_or_else(|| not_reproduced(schema_type, profile))?;
            let parsed = crate::schema::avro::parse(text, references, reading, &rules.parsing);
            parsed.map(Parsed::Avro).map_err(|error| unreadable(error.is_refusal(), error.is_undefined(), &error))
        }
        SchemaType::Protobuf => {
            let rules = profile.protobuf.ok_or_else(|| not_reproduced(schema_type, profile))?;
            let mut parsed = crate::schema::protobuf::parse(text, references, reading);
            if reading == Reading::New && rules.validates_root {
                parsed = parsed.and_then(|schema| schema.validate_root().map(|()| schema));
            }
            parsed.map(Parsed::Protobuf).map_err(|error| unreadable(error.is_refusal(), error.is_undefined(), &error))
        }
        SchemaType::Json => {
            let rules = profile.json.ok_or_else(|| not_reproduced(schema_type, profile))?;
            let parsed = crate::schema::json::parse(text, references, rules.translation);
            parsed.map(Parsed::Json).map_err(|error| unreadable(error.is_refusal(), error.is_undefined(), &error))
        }
    }
}

/// Parses a stored schema with its `own` references or, if the registry does so, with the candidate's.
pub fn read_stored(
    schema_type: SchemaType,
    text: &str,
    own: &[Reference<'_>],
    candidates: &[Reference<'_>],
    profile: &Profile,
) -> Result<Parsed, Unreadable> {
    let is_lent = schema_type == SchemaType::Avro && profile.avro.is_some_and(|rules| rules.lends_references);
    read(schema_type, text, if is_lent { candidates } else { own }, Reading::Stored, profile)
}

fn unreadable(is_refusal: bool, is_undefined: bool, error: &impl std::fmt::Display) -> Unreadable {
    let why = error.to_string();
    match (is_refusal, is_undefined) {
        (true, true) => Unreadable::Undefined(why),
        (true, false) => Unreadable::Invalid(why),
        (false, true) => Unreadable::Elsewhere(why),
        (false, false) => Unreadable::Unsupported(why),
    }
}

/// Returns the error for a format whose rules the engine does not reproduce for this registry.
fn not_reproduced(schema_type: SchemaType, profile: &Profile) -> Unreadable {
    let known = profile::ALL.into_iter().filter(|other| other.judges(schema_type)).map(|other| other.name);
    Unreadable::Unsupported(format!(
        "the {schema_type} rules of {} are not known; they are known for {}",
        profile.name,
        known.collect::<Vec<_>>().join(", ")
    ))
}

/// All differences of a reader's schema from a writer's, also those that break nothing.
pub fn differences(
    reader: &Parsed,
    writer: &Parsed,
    profile: &Profile,
    policy: Policy,
) -> Result<Vec<Finding>, Failure> {
    differences_within(reader, writer, profile, policy, &mut Budget::default())
}

/// Like [`differences`], and charges the work to a budget.
pub fn differences_within(
    reader: &Parsed,
    writer: &Parsed,
    profile: &Profile,
    policy: Policy,
    budget: &mut Budget,
) -> Result<Vec<Finding>, Failure> {
    compare(reader, writer, profile, policy, budget).map(|comparison| comparison.differences)
}

/// The result of comparing a reader's schema with a writer's.
pub struct Comparison {
    pub differences: Vec<Finding>,
    /// Whether the registry's non-breaking differences vary between runs.
    pub is_nondeterministic: bool,
}

/// Runs the checker of the schemas' format.
pub fn compare(
    reader: &Parsed,
    writer: &Parsed,
    profile: &Profile,
    policy: Policy,
    budget: &mut Budget,
) -> Result<Comparison, Failure> {
    let without_rules = || Failure::Unsupported(format!("{} has no rules for this format", profile.name));
    let deterministic = |differences| Comparison { differences, is_nondeterministic: false };
    match (reader, writer) {
        (Parsed::Avro(reader), Parsed::Avro(writer)) => {
            avro::differences(reader, writer, &profile.avro.ok_or_else(without_rules)?, budget).map(deterministic)
        }
        (Parsed::Json(reader), Parsed::Json(writer)) => {
            let rules = profile.json.ok_or_else(without_rules)?;
            let json::Compared { differences, is_nondeterministic, .. } =
                json::compare(reader, writer, &rules, policy, budget)?;
            Ok(Comparison { differences, is_nondeterministic })
        }
        (Parsed::Protobuf(reader), Parsed::Protobuf(writer)) => {
            protobuf::differences(reader, writer, &profile.protobuf.ok_or_else(without_rules)?, budget)
                .map(deterministic)
        }
        _ => Ok(deterministic(vec![another_type(reader, writer)])),
    }
}

/// Builds the finding for a changed schema type, which only the level NONE allows.
fn another_type(reader: &Parsed, writer: &Parsed) -> Finding {
    let spelled = |schema: &Parsed| schema.schema_type().to_string();
    let operands = Operands::new(Element::default(), spelled(reader), spelled(writer));
    Finding::new(Rule::SchemaTypeChanged, String::new(), true, operands)
}

/// Renders a finding's message. `version` is the old schema's.
pub fn render(difference: &Finding, direction: Direction, version: Version) -> String {
    render_against(difference, direction, &format!("version {version}"))
}

/// Like [`render`], with a name for the old schema.
pub fn render_against(difference: &Finding, direction: Direction, old: &str) -> String {
    let sides = Sides::new(direction, old);
    match difference.rule {
        Rule::SchemaTypeChanged => {
            let Operands { reader, writer, .. } = &difference.facts;
            format!("the schema type changed {}, so it cannot be compared with {old}", sides.change(reader, writer))
        }
        Rule::Avro(_) => avro::render(difference, direction, old),
        Rule::Protobuf(_) => protobuf::render(difference, sides),
        Rule::Json(_) => json::render(difference, sides),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compat::model::profile::{APICURIO_3, CONFLUENT_8_3, KARAPACE_6, REDPANDA_25};

    const OUTER: &str = r#"{"type":"record","name":"Out","fields":[{"name":"i","type":"In"}]}"#;

    fn inner(kind: &str) -> String {
        format!(r#"{{"type":"record","name":"In","fields":[{{"name":"x","type":"{kind}"}}]}}"#)
    }

    /// Counts the violations when only the referenced type changes.
    fn broken_by_a_reference(profile: &Profile) -> usize {
        let (old, new) = (inner("int"), inner("string"));
        let own = [Reference { name: "In", text: &old }];
        let candidates = [Reference { name: "In", text: &new }];
        let old = read_stored(SchemaType::Avro, OUTER, &own, &candidates, profile).unwrap();
        let new = read(SchemaType::Avro, OUTER, &candidates, Reading::New, profile).unwrap();
        differences(&new, &old, profile, Policy::Strict).unwrap().len()
    }

    #[test]
    fn apicurio_reads_the_old_schema_with_the_references_of_the_new_one() {
        assert_eq!(broken_by_a_reference(&CONFLUENT_8_3), 1);
        assert_eq!(broken_by_a_reference(&KARAPACE_6), 1);
        assert_eq!(broken_by_a_reference(&APICURIO_3), 0);
    }

    #[test]
    fn apicurio_cannot_parse_the_old_schema_if_the_new_one_drops_its_references() {
        let inner = inner("int");
        let own = [Reference { name: "In", text: &inner }];
        let read_alone = |profile| read_stored(SchemaType::Avro, OUTER, &own, &[], profile);
        assert!(read_alone(&CONFLUENT_8_3).is_ok());
        assert!(matches!(read_alone(&APICURIO_3), Err(Unreadable::Undefined(_))));
    }

    #[test]
    fn format_without_rules_for_the_registry_is_reported_as_unsupported() {
        let read = |schema_type, profile| read(schema_type, "{}", &[], Reading::New, profile).unwrap_err();
        for schema_type in [SchemaType::Json, SchemaType::Protobuf] {
            for profile in [&KARAPACE_6, &APICURIO_3, &REDPANDA_25] {
                assert!(matches!(read(schema_type, profile), Unreadable::Unsupported(_)));
            }
        }
        assert!(matches!(read(SchemaType::Avro, &REDPANDA_25), Unreadable::Unsupported(_)));
    }
}
