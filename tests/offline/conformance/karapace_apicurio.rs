//! Karapace and Apicurio verdicts, in both directions, for the formats that their profiles support.

use std::collections::BTreeMap;

use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::{APICURIO_3, Answer, Engine, KARAPACE_6, Profile, SchemaText};
use schema_registrar::schema::{Reference, Version};
use serde::Deserialize;
use serde_json::Value;

use crate::conformance::vectors::{self, Case};

/// Apicurio deduplicates schemas that differ only in an enum default. It never created the version that this candidate
/// references, so it rejected the candidate.
const NOT_REPRODUCED: &[(&str, &str)] = &[("gen-avro-01022", "apicurio-3.3.3")];

const REGISTRIES: [(&str, &Profile); 2] = [("karapace-6.2.0", &KARAPACE_6), ("apicurio-3.3.3", &APICURIO_3)];

const FORMATS: [(&str, SchemaType); 3] =
    [("AVRO", SchemaType::Avro), ("JSON", SchemaType::Json), ("PROTOBUF", SchemaType::Protobuf)];

/// The recorded verdicts for one pair.
#[derive(Deserialize)]
struct Answers {
    id: String,
    #[serde(flatten)]
    by_registry: BTreeMap<String, Recorded>,
}

/// One registry's verdict in each direction: true, false or "error".
#[derive(Deserialize)]
struct Recorded {
    backward: Value,
    forward: Value,
}

#[test]
fn avro_verdicts_match_karapace_and_apicurio() {
    let (folder, which) = vectors::folder();
    let text = std::fs::read_to_string(folder.join("other-registries.jsonl")).expect("the answers can be read");
    let answers = text.lines().map(|line| serde_json::from_str::<Answers>(line).expect("a line is an answer"));
    let answers: BTreeMap<String, Answers> = answers.map(|answers| (answers.id.clone(), answers)).collect();
    let mut misses = Vec::new();
    let (mut ran, mut known) = (0, 0);
    let mut covered = Vec::new();
    for (name, schema_type) in FORMATS {
        let (cases, _) = vectors::pairs(name);
        for (registry, profile) in REGISTRIES {
            if !is_judged(schema_type, profile) {
                println!("{name} of {registry} is left to the registry");
                continue;
            }
            ran += cases.len();
            covered.push((name, registry));
            for case in &cases {
                let answer = answers.get(&case.id).and_then(|answers| answers.by_registry.get(registry));
                let miss = miss(case, schema_type, answer.expect("the registry was asked"), profile);
                match (miss, NOT_REPRODUCED.contains(&(&case.id, registry))) {
                    (None, false) => {}
                    (Some(_), true) => known += 1,
                    (Some(miss), false) => misses.push(format!("{} at {registry}: {miss}", case.id)),
                    (None, true) => misses.push(format!("{} at {registry} agrees, and is listed as if not", case.id)),
                }
            }
        }
    }
    let agreed = ran - misses.len() - known;
    println!("{ran} pairs judged both ways as by other registries, {agreed} agree; {which}");
    println!("{known} are known not to be reproduced");
    assert!(misses.is_empty(), "{} of {ran} differ:\n{}", misses.len(), misses.join("\n"));
    assert_eq!(covered, [("AVRO", "karapace-6.2.0"), ("AVRO", "apicurio-3.3.3")]);
    assert!(ran > 0, "there are no cases");
}

/// Whether a profile supports a format.
fn is_judged(schema_type: SchemaType, profile: &Profile) -> bool {
    match schema_type {
        SchemaType::Avro => profile.avro.is_some(),
        SchemaType::Json => profile.json.is_some(),
        SchemaType::Protobuf => profile.protobuf.is_some(),
    }
}

/// Describes any mismatch with the recorded result.
fn miss(case: &Case, schema_type: SchemaType, answer: &Recorded, profile: &Profile) -> Option<String> {
    let old_references = references(&case.old_references);
    let new_references = references(&case.new_references);
    let old = SchemaText::new(schema_type, &case.old).with_references(&old_references);
    let new = SchemaText::new(schema_type, &case.new).with_references(&new_references);
    let report = Engine::new(profile).check(new, &[(Version::FIRST, old)], Level::None);
    let ours = [Level::Backward, Level::Forward].map(|level| match report.as_ref().map(|report| report.under(level)) {
        Ok(Answer::Compatible) => Value::Bool(true),
        Ok(Answer::Incompatible) => Value::Bool(false),
        Ok(Answer::RegistryError) | Err(_) => Value::from("error"),
        Ok(Answer::Unknown) => Value::from("unsupported"),
    });
    let theirs = [answer.backward.clone(), answer.forward.clone()];
    (ours != theirs).then(|| format!("{ours:?} instead of {theirs:?}"))
}

fn references(named: &[vectors::Reference]) -> Vec<Reference<'_>> {
    named.iter().map(|reference| Reference { name: &reference.name, text: &reference.schema }).collect()
}
