//! `BreaksTable` and `ColumnWidened` flag the changes that harmed a real Iceberg or Delta sink, and few others.

use std::collections::BTreeMap;

use serde::Deserialize;
use test_support::harness::workspace::Workspace;

use super::vectors;

/// The changes on which the rules and the sinks disagree.
const EXCEPTIONS: [(&str, &str); 2] = [
    ("a-to-nullable", "only delta-rs stops, and this is the first step of a safe removal from an Iceberg table"),
    ("a-map-record-add", "only delta-rs stops, because it cannot merge a struct inside a map"),
];

#[derive(Deserialize)]
struct Change {
    id: String,
    format: String,
    old: String,
    between: Option<String>,
    new: String,
    sinks: BTreeMap<String, Sink>,
}

#[derive(Deserialize)]
struct Sink {
    outcome: String,
}

impl Change {
    fn harms(&self, sink: &str) -> bool {
        self.sinks.get(sink).is_some_and(|sink| ["stops", "wrong", "split", "clash"].contains(&&*sink.outcome))
    }

    fn file(&self) -> String {
        let extension = match &*self.format {
            "AVRO" => "avsc",
            "PROTOBUF" => "proto",
            _ => "json",
        };
        format!("{0}/{0}-value.{extension}", self.id)
    }
}

#[tokio::test]
async fn rules_agree_with_the_recorded_sinks() {
    let text = std::fs::read_to_string(vectors::folder().0.join("table-sinks.jsonl")).expect("the changes");
    let changes: Vec<Change> = text.lines().map(|line| serde_json::from_str(line).expect("a change")).collect();
    let workspace = Workspace::new();
    for change in &changes {
        workspace.write(&format!("{}/registrar.yaml", change.id), "include: [.]\ncompatibility: NONE");
        workspace.write(&change.file(), &change.old);
    }
    workspace.commit();
    for change in &changes {
        workspace.write(&change.file(), change.between.as_ref().unwrap_or(&change.old));
    }
    workspace.commit();
    for change in &changes {
        workspace.write(&change.file(), &change.new);
    }

    let report = workspace.report("check --against-git HEAD --fail-on BreaksTable,ColumnWidened").await;

    let (mut disagreements, mut harmful, mut caught, mut false_alarms) = (Vec::new(), 0, 0, 0);
    for change in &changes {
        let mut resources = report["resources"].as_array().expect("resources").iter();
        let entry = resources.find(|entry| entry["file"] == change.file()).expect(&change.id);
        let has = |code| entry["findings"].as_array().expect("findings").iter().any(|finding| finding["code"] == code);
        let is_flagged = has("BreaksTable") || has("ColumnWidened");
        let is_harmful = ["iceberg", "deltaRs", "deltaSpark"].iter().any(|sink| change.harms(sink));
        assert!(!entry.to_string().contains("cannot be checked"), "{entry}");
        assert!(has("BreaksTable") || !change.harms("iceberg"), "{} harms Iceberg: {entry}", change.id);
        harmful += usize::from(is_harmful);
        caught += usize::from(is_harmful && is_flagged);
        false_alarms += usize::from(!is_harmful && is_flagged);
        if is_flagged != is_harmful {
            disagreements.push(&change.id);
        }
    }
    let harmless = changes.len() - harmful;
    println!("caught {caught} of {harmful} harmful changes, and flagged {false_alarms} of {harmless} others");
    assert_eq!(disagreements, EXCEPTIONS.map(|(id, _)| id));
    assert!(caught * 10 >= harmful * 9 && false_alarms * 20 <= harmless);
}
