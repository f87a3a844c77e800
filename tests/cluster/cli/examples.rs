//! `check` accepts the examples as they are, and rejects a break in each of them.

use std::path::Path;

use serde_json::Value;
use test_support::harness::workspace::Workspace;

use crate::fixture::shell::{bash, commit_copy};

async fn report(workspace: &Workspace, flags: &str) -> Value {
    let output = bash(workspace, &format!("schema-registrar check {flags} -o json"), &[]).await.stdout;
    output.parse().unwrap_or_else(|_| panic!("{output}"))
}

/// Gives each string, integer and amount in a text a type that no reader of it accepts.
fn with_a_break(text: &str) -> String {
    let edits = [
        (r#""type": "string""#, r#""type": "boolean""#),
        (r#""type": "long""#, r#""type": "boolean""#),
        (" string ", " double "),
        (" int64 ", " double "),
        (" Money ", " double "),
    ];
    edits.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new))
}

#[rstest::rstest]
#[tokio::test]
async fn every_schema_of_the_examples_is_checked(#[values("", "--render")] flag: &str) {
    let workspace = Workspace::new();
    commit_copy(&workspace, &Path::new(test_support::ROOT).join("examples")).await;
    let valid = bash(&workspace, &format!("schema-registrar check {flag} --against-git HEAD"), &[]).await;
    assert_eq!(valid.code, 0, "{}", valid.stdout);
    let before = report(&workspace, flag).await;
    for file in before["files"].as_array().unwrap().iter().filter_map(|file| file["file"].as_str()) {
        workspace.write(file, with_a_break(&workspace.read(file)));
    }

    let after = report(&workspace, &format!("{flag} --against-git HEAD")).await;

    let schemas: Vec<_> =
        after["resources"].as_array().unwrap().iter().filter(|entry| entry["kind"] == "Schema").collect();
    // A preview accepts any text.
    let passed: Vec<_> =
        schemas.iter().filter(|entry| entry["action"] != "rejected" && entry["namespace"] != "preview").collect();
    assert!(schemas.len() >= 15 && passed.is_empty(), "{} Schemas, of which these pass: {passed:#?}", schemas.len());
}

#[tokio::test]
async fn the_guide_shows_the_real_output_for_a_change_that_fails_only_production() {
    let workspace = Workspace::new();
    commit_copy(&workspace, &Path::new(test_support::ROOT).join("examples/gitops")).await;
    workspace.git("update-ref refs/remotes/origin/main HEAD");
    let orders = workspace.read("base/orders.yaml");
    workspace.write("base/orders.yaml", orders.replace(r#"[{"name": "id", "type": "string"}]"#, "[]"));
    let command = "schema-registrar check --render --against-git origin/main";

    let ran = bash(&workspace, command, &[]).await;

    let guide = include_str!("../../../docs/guides/gitops.md");
    let shown = guide.split_once(&format!("$ {command}\n")).and_then(|(_, rest)| rest.split("```").next()).unwrap();
    let pattern = regex::escape(shown).replace('…', ".*");
    assert!(
        ran.code == 1 && regex::Regex::new(&format!("^{pattern}$")).unwrap().is_match(&ran.stdout),
        "{}",
        ran.stdout
    );
}
