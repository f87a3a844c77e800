//! Avro verdicts, differences and their order, on Confluent 8.3.1 in both directions.

use schema_registrar::api::SchemaType;
use schema_registrar::compat::{CONFLUENT_8_3, Direction, Engine, Finding, Parsed, SchemaText, Unreadable};
use schema_registrar::schema::{Reading, Reference};
use serde_json::{Value, json};

use crate::conformance::vectors::{self, Case, Recorded};

#[test]
fn avro_verdicts_match_confluent() {
    let (cases, which) = vectors::pairs("AVRO");
    let mut misses = Vec::new();
    let (ran, engine) = (cases.len(), Engine::new(&CONFLUENT_8_3));
    for case in &cases {
        misses.extend(miss(case, &case.verdicts["8.3.1"], &engine));
    }
    println!("{ran} verdicts on {} Avro pairs ({which}), {} agree", cases.len(), ran - misses.len());
    assert!(ran > 0, "no case was found");
    assert!(misses.is_empty(), "{} of {ran} differ:\n{}", misses.len(), misses.join("\n"));
}

/// Describes any mismatch with the recorded result.
fn miss(case: &Case, said: &Recorded, engine: &Engine) -> Option<String> {
    let ours = answer(case, engine);
    let theirs = json!({
        "backward": said.backward,
        "backward_diffs": said.backward_diffs,
        "forward": said.forward,
        "forward_diffs": said.forward_diffs,
        "types": said.types,
    });
    (ours != theirs).then(|| format!("{:?}\n  ours:   {ours}\n  theirs: {theirs}\n  said: {}", case.id, said.errors))
}

fn answer(case: &Case, engine: &Engine) -> Value {
    let pair = read(&case.new, &case.new_references, Reading::New, engine)
        .and_then(|new| Ok((new, read(&case.old, &case.old_references, Reading::Stored, engine)?)));
    match pair {
        Ok((new, old)) => {
            let backward = reported(&old, &new, Direction::Backward, engine);
            let forward = reported(&old, &new, Direction::Forward, engine);
            let mut types: Vec<&str> = backward.iter().filter_map(|line| line.split(' ').next()).collect();
            types.sort_unstable();
            types.dedup();
            json!({
                "backward": backward.is_empty(),
                "backward_diffs": backward,
                "forward": forward.is_empty(),
                "forward_diffs": forward,
                "types": types,
            })
        }
        Err(error) if error.is_refusal() => json!({
            "backward": "error", "backward_diffs": [], "forward": "error", "forward_diffs": [], "types": [],
        }),
        Err(error) => json!({ "cannot be told": error.to_string() }),
    }
}

fn read(
    text: &str,
    references: &[vectors::Reference],
    reading: Reading,
    engine: &Engine,
) -> Result<Parsed, Unreadable> {
    let references: Vec<Reference> =
        references.iter().map(|reference| Reference { name: &reference.name, text: &reference.schema }).collect();
    engine.parse(SchemaText::new(SchemaType::Avro, text).with_references(&references), reading)
}

fn reported(old: &Parsed, new: &Parsed, direction: Direction, engine: &Engine) -> Vec<String> {
    let findings = engine.diff(old, new, direction).expect("the pair can be compared").findings;
    assert!(findings.iter().all(Finding::is_breaking), "the library tells only what breaks");
    findings.iter().map(|finding| format!("{} {}", finding.rule(), finding.path())).collect()
}
