//! The commands feel like one tool: the same words for formats, short help, and a suggestion for a common mistake.

use rstest::rstest;
use serde_json::Value;
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::committed;

#[tokio::test]
async fn every_command_knows_both_words_for_its_default_format() {
    let workspace = Workspace::new();
    for command in "compare check plan apply backup verify restore history usage audit".split(' ') {
        for word in ["human", "text"] {
            workspace.expect(&format!("{command} -o {word} --help"), 0, "Usage:").await;
        }
    }
}

#[tokio::test]
async fn history_prints_json() {
    let workspace = committed(&[("a.avsc", &record("A", "id:int"))]);
    workspace.write("a.avsc", record("A", "id:long"));
    workspace.commit();

    let history: Value = workspace.expect("history a.avsc -o json", 0, "").await.parse().unwrap();

    assert_eq!(history["levels"]["BACKWARD"], true);
    assert_eq!(history["levels"]["FULL"], false);
    assert_eq!(history["versions"][0]["writers"][1]["readable"], false);
}
