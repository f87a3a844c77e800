//! How the GitHub Action and the pre-commit hook get their binary. A directory stands in for the release page.

use std::process::Command;

use rstest::rstest;
use serde_json::Value;
use test_support::harness::workspace::Workspace;
use test_support::harness::{Output, tools};

const REPOSITORY: &str = "server/shop/registrar";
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
    shell.env("PATH", format!("{}:{}", it.0.join("tools").display(), std::env::var("PATH").expect("a PATH")));
    tools::run("bash", shell, "").await
}

/// Programs that stand in for the machine. `cargo` installs a program that prints "compiled".
const TOOLS: [(&str, &str); 2] = [
    ("uname", r#"if [ "$1" = -s ]; then echo "${SYSTEM:-Linux}"; else echo "${MACHINE:-x86_64}"; fi"#),
    ("cargo", r#"mkdir -p "$6/bin"; echo 'echo compiled' >"$6/bin/schema-registrar"; chmod +x "$6"/bin/*"#),
];

/// The action's files, and a release with the names that `make dist` and the release workflow give it. `program` is its binary.
async fn released(program: &str) -> Workspace {
    let it = Workspace::new();
    it.write("action/Cargo.toml", "[package]\nversion = \"1.2.3\"\n[dependencies.other]\nversion = \"9\"\n");
    it.write("schema-registrar", format!("#!/bin/sh\n{program}\n"));
    TOOLS.iter().for_each(|(name, script)| it.write(&format!("tools/{name}"), format!("#!/bin/sh\n{script}\n")));
    let workflow = include_str!("../../../.github/workflows/release.yaml");
    let sum = workflow.lines().find(|line| line.trim().starts_with("sha256sum ")).expect("it writes checksums");
    let script = format!(
        r#"cp -R "$SOURCE/scripts" "$SOURCE/LICENSE" "$SOURCE/README.md" "$SOURCE/THIRD-PARTY-NOTICES.txt" action
        chmod +x schema-registrar tools/*
        mkdir temp
        git() {{ GIT_CONFIG_GLOBAL=/dev/null command git -C action -c user.name=a -c user.email=a@example.com "$@"; }}
        git init --quiet; git add --all; git commit --quiet --message=release; git tag --annotate --message=release v1.2.3
        git clone --quiet --bare . "$PWD/{REPOSITORY}"
        git remote add origin "file://$PWD/{REPOSITORY}"
        for platform in linux-amd64 darwin-arm64 windows-amd64; do action/scripts/tarball.sh schema-registrar $platform {RELEASE}; done
        cd {RELEASE}; {sum}"#
    );
    bash(&it, &script, &[("SOURCE", test_support::ROOT)]).await.ok();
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
#[case::macos("Darwin", "arm64", "")]
#[case::windows("MINGW64_NT-10.0", "x86_64", ".exe")]
#[tokio::test]
async fn other_systems_get_their_own_binary(#[case] system: &str, #[case] machine: &str, #[case] extension: &str) {
    let it = released("true").await;
    it.remove(&format!("{RELEASE}/{ARCHIVE}"));
    set_up(&it, &[("SYSTEM", system), ("MACHINE", machine)]).await.0.ok();
    assert!(it.0.join(&format!("{INSTALLED}{extension}")).exists());
}

#[tokio::test]
async fn the_commit_of_a_release_tag_counts_as_that_release() {
    let it = released("true").await;
    let commit = bash(&it, "git -C action rev-parse HEAD", &[]).await.ok();
    assert!(set_up(&it, &[("ACTION_REF", &"0".repeat(40))]).await.1.starts_with("build-key="));
    assert_eq!(set_up(&it, &[("ACTION_REF", commit.trim())]).await.1, "");
    assert!(it.0.join(INSTALLED).exists());
}

/// Runs the hook as git and pre-commit would.
async fn hook(it: &Workspace) -> Output {
    let hooks: Value = serde_saphyr::from_str(include_str!("../../../.pre-commit-hooks.yaml")).expect("it is YAML");
    let entry = hooks[0]["entry"].as_str().expect("an entry");
    bash(it, &format!("GIT_DIR=$PWD/.git action/{entry} schemas"), &[]).await
}

#[tokio::test]
async fn the_hook_downloads_its_release_once() {
    let it = released(r#"echo "released $*""#).await;
    let expected = "released check --against-git HEAD schemas\n";
    assert_eq!(hook(&it).await.ok(), expected);
    it.remove(&format!("{RELEASE}/{ARCHIVE}"));
    assert_eq!(hook(&it).await.ok(), expected);
}

#[tokio::test]
async fn the_hook_compiles_a_later_commit() {
    let it = released("echo released").await;
    it.git("-C action commit --quiet --allow-empty --message=later");
    assert_eq!(hook(&it).await.ok(), "compiled\n");
}

#[rstest]
#[case::other_archive(ARCHIVE)]
#[case::not_listed("SHA256SUMS")]
#[tokio::test]
async fn a_download_that_does_not_match_its_checksum_is_not_used(#[case] replaced: &str) {
    let it = released("true").await;
    it.write(&format!("{RELEASE}/{replaced}"), "");
    let (ran, _) = set_up(&it, &[]).await;
    for ran in [ran, hook(&it).await] {
        assert!(ran.code == 1 && ran.stderr.contains("does not match the release's SHA256SUMS"), "{}", ran.stderr);
    }
    assert!(!it.0.join(INSTALLED).exists());
}

#[rstest]
#[case::branch(("ACTION_REF", "main"), "true", "is not the release tag")]
#[case::other_system(("SYSTEM", "FreeBSD"), "true", "no binary for FreeBSD")]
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
