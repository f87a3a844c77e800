//! Validates the files in `examples/` and the YAML in the docs.

mod consumer_chart;
mod platform;
mod producer;
mod readme;

use std::fs;
use std::path::{Path, PathBuf};

use test_support::harness::docs;

use crate::fixture::control_planes::without_operator;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Name and text of each example.
fn examples() -> Vec<(String, String)> {
    let entries = fs::read_dir(root().join("examples")).expect("there is a folder examples");
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.expect("the folder is readable").path()).collect();
    files.retain(|file| file.is_file());
    files.sort();
    let read = |file: PathBuf| (file.display().to_string(), fs::read_to_string(&file).expect("examples are text"));
    files.into_iter().map(read).collect()
}

const DRY_RUN: [&str; 5] = ["apply", "--server-side", "--dry-run=server", "--validate=strict", "--filename=-"];

#[test]
fn each_example_starts_with_a_two_line_comment() {
    for (file, text) in examples() {
        let comments = text.lines().take_while(|line| line.starts_with("# ")).count();
        assert_eq!(comments, 2, "{file} opens with {comments} lines of comment");
    }
}

#[tokio::test]
async fn each_example_passes_crd_validation() {
    let platform = format!("--filename={}/examples/platform", root().display());
    without_operator().await.kubectl(&[&DRY_RUN[..4], &[&platform]].concat(), "").await.ok();
    for (_, text) in examples() {
        without_operator().await.kubectl(&DRY_RUN, &text).await.ok();
    }
    let (_, registry) =
        examples().into_iter().find(|(_, text)| text.contains("driftCheckSeconds")).expect("one sets it");
    let misspelt = registry.replace("driftCheckSeconds", "driftCheckSecond");
    let rejection = without_operator().await.kubectl(&DRY_RUN, &misspelt).await.rejected();
    assert!(rejection.contains("spec.driftCheckSecond"), "a field that is none is refused: {rejection}");
}

#[tokio::test]
async fn each_manifest_in_the_docs_passes_crd_validation() {
    let all = docs::manifests();
    assert!(all.iter().any(|block| block.contains("kind: Schema\n")), "a first Schema is shown");
    for block in all.into_iter().chain(docs::excerpts()) {
        without_operator().await.kubectl(&DRY_RUN, &block).await.ok();
    }
}
