//! Protobuf verdicts equal those of Confluent.

use std::collections::BTreeMap;

use schema_registrar::api::SchemaType;
use schema_registrar::compat::{CONFLUENT_8_3, CONFLUENT_8_4, Diff, Direction, Engine, Profile, SchemaText};
use schema_registrar::schema::{Reading, Reference};
use serde::Deserialize;

use crate::conformance::vectors::{self, Recorded};

const RELEASES: [(&str, &Profile); 2] = [("8.3.1", &CONFLUENT_8_3), ("head", &CONFLUENT_8_4)];

/// The engine's differences in each direction; absent if a text is invalid.
struct Ours {
    backward: Diff,
    forward: Diff,
}

type Texts<'a> = (&'a str, Vec<Reference<'a>>);

fn compare(profile: &Profile, old: &Texts<'_>, new: &Texts<'_>) -> Result<Option<Ours>, String> {
    let engine = Engine::new(profile);
    let read = |(text, references): &Texts<'_>, reading| match engine
        .parse(SchemaText::new(SchemaType::Protobuf, text).with_references(references), reading)
    {
        Ok(schema) => Ok(Some(schema)),
        Err(error) if error.is_refusal() => Ok(None),
        Err(error) => Err(format!("not read: {error}")),
    };
    let (Some(old), Some(new)) = (read(old, Reading::Stored)?, read(new, Reading::New)?) else { return Ok(None) };
    let diff = |direction| engine.diff(&old, &new, direction).map_err(|failure| failure.to_string());
    Ok(Some(Ours { backward: diff(Direction::Backward)?, forward: diff(Direction::Forward)? }))
}

fn listed(diff: &Diff) -> Vec<String> {
    diff.findings.iter().map(|finding| format!("{} {}", finding.rule(), finding.path())).collect()
}

/// Describes any mismatch with the recorded result.
fn miss(answer: &Recorded, ours: Result<Option<Ours>, String>) -> Option<String> {
    let ours = match ours {
        Ok(ours) => ours,
        Err(why) => return Some(why),
    };
    let rejected = answer.backward == "error" || answer.forward == "error";
    let Some(ours) = ours else {
        return (!rejected).then(|| "we call it invalid, the registry takes it".to_owned());
    };
    if rejected {
        return Some(format!("we take it, the registry says {}", answer.errors));
    }
    let mut wrong = Vec::new();
    for (direction, diff, verdict, list) in [
        ("backward", &ours.backward, &answer.backward, &answer.backward_diffs),
        ("forward", &ours.forward, &answer.forward, &answer.forward_diffs),
    ] {
        if *verdict != diff.is_compatible() {
            wrong.push(format!("{direction} is {verdict}"));
        }
        let expected = list.clone().unwrap_or_default();
        let ours = listed(diff);
        if ours != expected {
            wrong.push(format!("{direction}: {ours:?}, not {expected:?}"));
        }
    }
    let mut types: Vec<&str> = ours.backward.findings.iter().map(|finding| finding.rule().name()).collect();
    types.sort_unstable();
    types.dedup();
    if answer.types.as_ref().is_some_and(|answer| *answer != types) {
        wrong.push(format!("types {types:?}, not {:?}", answer.types));
    }
    (!wrong.is_empty()).then(|| wrong.join("; "))
}

fn report(what: &str, which: &str, ran: usize, misses: &[String]) {
    println!("{what}: {ran} judged, {} agreed, from {which}", ran - misses.len());
    assert!(misses.is_empty(), "{} of {ran} disagree:\n{}", misses.len(), misses.join("\n"));
    assert!(ran > 0, "there are no cases");
}

#[test]
fn protobuf_verdicts_match_confluent() {
    let (cases, which) = vectors::pairs("protobuf");
    let mut misses = Vec::new();
    for case in &cases {
        let old = (&*case.old, referred(&case.old_references));
        let new = (&*case.new, referred(&case.new_references));
        for (release, profile) in RELEASES {
            let answer = case.verdicts.get(release).expect("both releases judged the case");
            if let Some(miss) = miss(answer, compare(profile, &old, &new)) {
                misses.push(format!("{} at {release}: {miss}", case.id));
            }
        }
    }
    report("Protobuf pairs", which, cases.len() * RELEASES.len(), &misses);
}

fn referred(references: &[vectors::Reference]) -> Vec<Reference<'_>> {
    references.iter().map(|reference| Reference { name: &reference.name, text: &reference.schema }).collect()
}

/// A recorded pair, checked in one direction.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Listed {
    id: String,
    old: String,
    new: String,
    level: String,
    #[serde(default)]
    old_refs: Vec<ListedReference>,
    #[serde(default)]
    new_refs: Vec<ListedReference>,
    verdicts: BTreeMap<String, ListedVerdict>,
}

#[derive(Deserialize)]
struct ListedReference {
    name: String,
    subject: String,
    version: i64,
    schema: String,
}

#[derive(Deserialize)]
struct ListedVerdict {
    compatible: bool,
    differences: Vec<ListedDifference>,
}

#[derive(Deserialize)]
struct ListedDifference {
    r#type: String,
    path: String,
    ok: bool,
}

/// The registry assumes that references to the same subject and version are equal. If a synthetic case gives one
/// version two texts, the earlier is used.
fn text_of<'a>(reference: &'a ListedReference, earlier: &'a [ListedReference]) -> Reference<'a> {
    let same = |other: &&ListedReference| (&other.subject, other.version) == (&reference.subject, reference.version);
    let text = &earlier.iter().find(same).unwrap_or(reference).schema;
    Reference { name: &reference.name, text }
}

impl Listed {
    fn miss(&self, release: &str, profile: &Profile) -> Option<String> {
        let old = (&*self.old, self.old_refs.iter().map(|reference| text_of(reference, &[])).collect());
        let new = (&*self.new, self.new_refs.iter().map(|reference| text_of(reference, &self.old_refs)).collect());
        let ours = match compare(profile, &old, &new) {
            Ok(Some(ours)) => ours,
            Ok(None) => return Some("we call it invalid".to_owned()),
            Err(why) => return Some(why),
        };
        let ours = if self.level == "FORWARD" { ours.forward } else { ours.backward };
        let answer = self.verdicts.get(release)?;
        let expected: Vec<_> =
            answer.differences.iter().map(|answer| (&*answer.r#type, &*answer.path, answer.ok)).collect();
        let listed: Vec<_> = ours
            .findings
            .iter()
            .map(|finding| (finding.rule().name(), finding.path(), !finding.is_breaking()))
            .collect();
        let agrees = listed == expected && ours.is_compatible() == answer.compatible;
        (!agrees).then(|| format!("{listed:?}, not {expected:?}"))
    }
}

#[test]
fn named_protobuf_cases_match_confluent() {
    let (folder, which) = vectors::folder();
    let text = std::fs::read_to_string(folder.join("protobuf-cases.jsonl")).expect("the cases can be read");
    let cases: Vec<Listed> = text.lines().map(|line| serde_json::from_str(line).expect("a line is a case")).collect();
    let mut misses = Vec::new();
    for case in &cases {
        for (release, profile) in [("v8.3.1", &CONFLUENT_8_3), ("HEAD", &CONFLUENT_8_4)] {
            assert!(case.verdicts.contains_key(release), "{} has a verdict of {release}", case.id);
            if let Some(miss) = case.miss(release, profile) {
                misses.push(format!("{} at {release}: {miss}", case.id));
            }
        }
    }
    report("listed Protobuf cases", which, cases.len() * 2, &misses);
}
