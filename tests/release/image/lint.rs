//! Static checks of shell scripts and GitHub workflows.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use test_support::harness::{programs, tools};

use crate::image::source;

fn shellcheck() -> Option<PathBuf> {
    programs::optional("shellcheck", "shellcheck", "0.11.0")
}

fn files(directory: &str) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(source(directory)).expect("the directory exists").map(|entry| entry.expect("it is readable").path())
}

#[tokio::test]
async fn scripts_pass_shellcheck() {
    let Some(shellcheck) = shellcheck() else { return };
    let mut command = Command::new(shellcheck);
    command
        .args([source(".ci/run"), source("examples/ci/apply.sh"), source("examples/producer/checkout.sh")])
        .args(files("scripts").filter(|file| file.is_file()));
    command.args(files("tests/pod/node").filter(|file| file.extension().is_some_and(|extension| extension == "sh")));
    tools::run("shellcheck", command, "").await.ok();
}

#[tokio::test]
async fn workflows_pass_actionlint() {
    let Some(actionlint) = programs::optional("actionlint", "actionlint", "1.7.12") else { return };
    let Some(shellcheck) = shellcheck() else { return };
    let mut command = Command::new(actionlint);
    command.arg("-shellcheck").arg(shellcheck).args(files(".github/workflows"));
    command.args(files("examples/producer/.github/workflows"));
    tools::run("actionlint", command, "").await.ok();
}

/// A tag can be moved to other code. Dependabot updates a commit together with the version in its comment.
#[test]
fn workflows_name_each_action_by_its_commit() {
    for file in files(".github/workflows").chain([source("action.yml")]) {
        let text = fs::read_to_string(&file).unwrap();
        let actions = text.lines().filter_map(|line| line.split_once("uses: ")?.1.split_once('@'));
        for (action, revision) in actions {
            let is_pinned = revision.split_once(" # v").is_some_and(|(commit, _)| commit.len() == 40);
            assert!(is_pinned, "{}: {action}@{revision}", file.display());
        }
    }
}
