//! The profile `confluent-8.4` gives the verdicts of Confluent 8.4.2.

use std::collections::HashMap;

use schema_registrar::compat::{CONFLUENT_8_4, Direction, Engine, Failure, Policy, SchemaText, Unreadable};
use schema_registrar::schema::{Reading, Reference};
use serde_json::{Value, json};

use crate::conformance::vectors::{self, Case};

#[test]
fn verdicts_on_the_recorded_pairs_match_confluent_8_4() {
    let (folder, which) = vectors::folder();
    let text = std::fs::read_to_string(folder.join("confluent-8.4.2.json")).expect("the verdicts can be read");
    let recorded: HashMap<String, Value> = serde_json::from_str(&text).expect("the verdicts are by id");
    let cases: Vec<Case> =
        ["AVRO", "JSON", "PROTOBUF"].into_iter().flat_map(|format| vectors::pairs(format).0).collect();
    let mut misses = Vec::new();
    for case in &cases {
        let [backward, forward] = verdicts(case, Policy::Strict);
        let ours = json!({"backward": backward, "forward": forward});
        if ours != recorded[&case.id] {
            misses.push(format!("{}: {ours}, not {}", case.id, recorded[&case.id]));
        }
    }
    println!("{} verdicts, from {which}", cases.len() * 2);
    assert_eq!(cases.len(), recorded.len());
    assert!(misses.is_empty(), "{} pairs differ:\n{}", misses.len(), misses.join("\n"));
}

/// Variants of each rule that changed since 8.3.1, as the classes of 8.4.2 judged them.
#[test]
fn verdicts_on_the_changed_rules_match_confluent_8_4_under_both_policies() {
    let text = std::fs::read_to_string(vectors::slice().join("confluent-8.4.2-rules.jsonl")).expect("it can be read");
    let cases: Vec<Case> = text.lines().map(|line| serde_json::from_str(line).expect("a line is a case")).collect();
    let mut misses = Vec::new();
    for case in &cases {
        let said = &case.verdicts["8.4.2"];
        let theirs = json!([[said.backward, said.forward], [said.backward_lenient, said.forward_lenient]]);
        let ours = json!(Policy::ALL.map(|policy| verdicts(case, policy)));
        if ours != theirs {
            misses.push(format!("{}: {ours}, not {theirs}", case.id));
        }
    }
    assert!(!cases.is_empty());
    assert!(misses.is_empty(), "{} of {} pairs differ:\n{}", misses.len(), cases.len(), misses.join("\n"));
}

/// The verdicts under BACKWARD and FORWARD: true, false or "error".
fn verdicts(case: &Case, policy: Policy) -> [Value; 2] {
    let engine = Engine::new(&CONFLUENT_8_4).with_policy(policy);
    let schema_type = case.format.parse().expect("the case is of a schema type");
    let parse = |text: &str, references: &[vectors::Reference], reading| {
        let references: Vec<_> =
            references.iter().map(|one| Reference { name: &one.name, text: &one.schema }).collect();
        engine.parse(SchemaText::new(schema_type, text).with_references(&references), reading)
    };
    let old = parse(&case.old, &case.old_references, Reading::Stored);
    let new = parse(&case.new, &case.new_references, Reading::New);
    let unreadable = |error: &Unreadable| if error.is_refusal() { json!("error") } else { json!(error.to_string()) };
    [Direction::Backward, Direction::Forward].map(|direction| match (&old, &new) {
        (Ok(old), Ok(new)) => match engine.diff(old, new, direction) {
            Ok(diff) => json!(diff.is_compatible()),
            Err(Failure::RegistryError(_)) => json!("error"),
            Err(Failure::Unsupported(why)) => json!(why),
        },
        (Err(error), _) | (_, Err(error)) => unreadable(error),
    })
}
