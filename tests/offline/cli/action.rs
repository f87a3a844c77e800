//! How the GitHub Action gets its binary. A directory stands in for the release page.

use std::process::Command;

use rstest::rstest;
use serde_json::Value;
use test_support::harness::workspace::Workspace;
use test_support::harness::{Output, tools};

const RELEASE: &str = "server/shop/registrar/releases/download/v1.2.3";
const ARCHIVE: &str = "schema-registrar-1.2.3-linux-amd64.tar.gz";
const INSTALLED: &str = "temp/schema-registrar/bin/schema-registrar";

fn steps() -> Vec<Value> {
    let action: Value = serde_saphyr::from_str(include_str!("../../../action.yml")).expect("the action is YAML");
    action["runs"]["steps"].as_array().expect("it has steps").clone()
}

async fn bash(it: &Workspace, script: &str, variables: &[(&str, &str)]) -> Output {
    let mut shell = Command::new("bash");
    shell.current_dir(it.0.path()).args(["-eo", "pipefail", "-c", script]);
    for (name, path) in [
        ("GITHUB_ACTION_PATH", "action"),
        ("RUNNER_TEMP", "temp"),
        ("GITHUB_PATH", "path"),
        ("GITHUB_OUTPUT", "output"),
    ] {
        shell.env(name, it.0.join(path));
    }
    shell.env("GITHUB_SERVER_URL", format!("file://{}", it.0.join("server").display()));
    shell.envs([("ACTION_REPOSITORY", "shop/registrar"), ("ACTION_REF", "v1.2.3")]);
    shell.envs([("RUNNER_OS", "Linux"), ("RUNNER_ARCH", "X64")]).envs(variables.iter().copied());
    tools::run("bash", shell, "").await
}

/// The action's files, and a release with the names that `make dist` and the release workflow give it. `program` is its binary.
async fn released(program: &str) -> Workspace {
    let it = Workspace::new();
    it.write("action/Cargo.toml", "[package]\nversion = \"1.2.3\"\n[dependencies.other]\nversion = \"9\"\n");
    it.write("action/scripts/action-setup.sh", include_str!("../../../scripts/action-setup.sh"));
    it.write("schema-registrar", format!("#!/bin/sh\n{program}\n"));
    let name_in_script = ARCHIVE.replace("1.2.3", "$version").replace("amd64.tar.gz", "$(architecture)");
    assert!(include_str!("../../../scripts/dist.sh").contains(&name_in_script));
    let workflow = include_str!("../../../.github/workflows/release.yaml");
    let sum = workflow.lines().find(|line| line.trim().starts_with("sha256sum ")).expect("it writes checksums");
    let pack = r#"tar czf "$ARCHIVE" schema-registrar LICENSE README.md"#;
    let script = format!(
        "mkdir -p temp {RELEASE}; touch LICENSE README.md; chmod +x schema-registrar; {pack}; cd {RELEASE}; {sum}"
    );
    bash(&it, &script, &[("ARCHIVE", &format!("{RELEASE}/{ARCHIVE}"))]).await.ok();
    it
}

/// Runs the first step. Returns its result and its outputs.
async fn set_up(it: &Workspace, variables: &[(&str, &str)]) -> (Output, String) {
    it.write("output", "");
    (bash(it, steps()[0]["run"].as_str().expect("a script"), variables).await, it.read("output"))
}

#[tokio::test]
async fn a_release_tag_installs_the_release_binary_and_builds_nothing() {
    let it = released("echo released").await;
    let (ran, outputs) = set_up(&it, &[]).await;
    ran.ok();
    assert_eq!(outputs, "");
    assert_eq!(bash(&it, "PATH=$(cat path) schema-registrar", &[]).await.ok().trim(), "released");
}

#[rstest]
#[case::other_archive(ARCHIVE)]
#[case::not_listed("SHA256SUMS")]
#[tokio::test]
async fn a_download_that_does_not_match_its_checksum_fails_the_step(#[case] replaced: &str) {
    let it = released("true").await;
    it.write(&format!("{RELEASE}/{replaced}"), "");
    let (ran, _) = set_up(&it, &[]).await;
    assert!(ran.code == 1 && ran.stdout.contains("does not match the release's SHA256SUMS"), "{}", ran.stdout);
    assert!(!it.0.join(INSTALLED).exists());
}

#[rstest]
#[case::branch(("ACTION_REF", "main"), "true", "is not the release tag")]
#[case::other_system(("RUNNER_OS", "macOS"), "true", "no binary for macOS")]
#[case::fork_without_releases(("ACTION_REPOSITORY", "fork/registrar"), "true", "cannot be downloaded")]
#[case::binary_cannot_start(("RUNNER_OS", "Linux"), "false", "does not start")]
#[tokio::test]
async fn the_action_builds_from_source_without_a_usable_release(
    #[case] variable: (&str, &str),
    #[case] program: &str,
    #[case] why: &str,
) {
    let it = released(program).await;
    let (ran, outputs) = set_up(&it, &[variable]).await;
    assert!(ran.ok().contains(why));
    assert!(outputs.starts_with("build-key=schema-registrar-") && !it.0.join(INSTALLED).exists(), "{outputs}");
}

#[tokio::test]
async fn the_cache_key_changes_with_the_source_but_not_with_build_output() {
    let it = released("true").await;
    let key = async || set_up(&it, &[("ACTION_REF", "main")]).await.1;
    let first = key().await;
    it.write("action/target/program", "built");
    assert_eq!(key().await, first);
    it.write("action/src/main.rs", "fn main() {}");
    assert_ne!(key().await, first);
}

#[test]
fn the_build_is_saved_before_the_check_can_fail() {
    let steps = steps();
    let position = |part| steps.iter().position(|it| it.to_string().contains(part)).expect(part);
    let order = ["cache/restore@", "cargo install", "cache/save@", "schema-registrar check"].map(position);
    assert!(order.is_sorted(), "{order:?}");
    assert_eq!(steps[order[0]]["with"], steps[order[2]]["with"]);
}

/// An organisation can demand that, also of the steps inside an action.
#[test]
fn other_actions_are_pinned_to_a_commit() {
    let steps = steps();
    let used: Vec<_> = steps.iter().filter_map(|step| step["uses"].as_str()?.split_once('@')).collect();
    let is_commit = |revision: &str| revision.len() == 40 && revision.bytes().all(|digit| digit.is_ascii_hexdigit());
    assert!(used.len() == 2 && used.iter().all(|(_, revision)| is_commit(revision)), "{used:?}");
}
