//! Each directory in tests/cases is a small repository with a script, which exits and prints as its comments say. If
//! it ends with a `check` that fails, the lines that this prints are pasted, and have to work.
//!
//! To turn a report about `check`, `init` or `generate` into a test, add a directory. Its subdirectories `v1`, `v2` and
//! so on are copied over each other as the commits of a repository, in which its script `cmd` then runs. Afterwards,
//! run `touch tests/cluster/cli/cases.rs`, and then `cargo test --test cluster cli::cases`.

use std::path::{Path, PathBuf};

use test_support::fake::{Fake, Flavour};
use test_support::harness::Output;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::fixture::paste::{paste_all, printed_lines};
use crate::fixture::shell::{bash, commit_copy};

#[rstest::rstest]
#[tokio::test]
async fn case(
    #[base_dir = "tests/cases"]
    #[files("*/cmd")]
    file: PathBuf,
) {
    let script = std::fs::read_to_string(&file).expect("a script");
    let comments = |label: &'static str| script.lines().filter_map(move |line| line.strip_prefix(label));
    let workspace = Workspace::new();
    workspace.git("checkout --quiet -b main");
    for commit in (1..).map(|number| file.with_file_name(format!("v{number}"))).take_while(|folder| folder.is_dir()) {
        commit_copy(&workspace, &commit).await;
    }

    let registry = match script.contains("$EMPTY_REGISTRY") {
        true => Some(Fake::start(Flavour::Confluent).await),
        false => None,
    };
    let url = registry.as_ref().map(|registry| registry.url()).unwrap_or_default();
    let folder = file.with_file_name("");

    let Output { code, stdout, .. } =
        bash(&workspace, &script, &[("CASE", &folder.to_string_lossy()), ("EMPTY_REGISTRY", &url)]).await;

    assert_eq!(comments("# expected exit code: ").collect::<Vec<_>>(), [code.to_string()], "{stdout}");
    for text in comments("# prints: ") {
        assert!(stdout.contains(text), "missing {text:?} in:\n{stdout}");
    }
    for text in comments("# does not print: ") {
        assert!(!stdout.contains(text), "found {text:?} in:\n{stdout}");
    }
    let check =
        script.lines().last().filter(|line| line.starts_with("schema-registrar check") && !line.contains("-o "));
    if let Some(check) = check.filter(|_| code == 1 && (stdout.contains("acknowledge") || stdout.contains("override")))
    {
        assert_printed_lines_work(&workspace, &check.replace("$EMPTY_REGISTRY", &url)).await;
    }
}

/// The lines also have to satisfy a registry that has the base, if `apply` can register that.
async fn assert_printed_lines_work(workspace: &Workspace, check: &str) {
    let registry = crate::cli::apply::registry(Flavour::Confluent).await;
    let flags = crate::backup::support::flags(&registry.url());
    let apply_base = format!(
        "git clone --quiet . .git/base && cd .git/base && git checkout --quiet HEAD~1 && \
         schema-registrar apply --render --disposable {flags}"
    );
    let live = format!("{check} {flags}");
    // A registry belongs to one environment, and some cases have several.
    let has_registry = check.contains("--against-git HEAD~1")
        && !check.contains("--registry")
        && bash(workspace, &apply_base, &[]).await.code == 0
        && !bash(workspace, &live, &[]).await.stdout.contains("add --environment");

    paste_all(workspace, check).await;

    if has_registry {
        assert_eq!(printed_lines(workspace, &live).await, []);
    }
}

/// Applies the first commit of a case, and gives the last one to all three commands.
#[rstest::rstest]
#[ignore = "scripts/compare-binaries.sh"]
#[tokio::test]
async fn each_command_gives_a_report_or_an_error(
    #[base_dir = "tests/cases"]
    #[files("*/v1")]
    #[dirs]
    first: PathBuf,
) {
    let (workspace, registry) = (Workspace::new(), crate::cli::apply::registry(Flavour::Confluent).await);
    let run = async |line: String| {
        let Output { code, stdout, stderr, .. } = workspace.pipe(&format!("{line} -o json"), "").await;
        let has_report = stdout.parse::<serde_json::Value>().is_ok();
        assert!(
            has_report || (code == 2 && stderr.starts_with("schema-registrar: ")),
            "{line}: {code}\n{stdout}{stderr}"
        );
    };
    let flags = crate::backup::support::flags(&registry.url());

    commit_copy(&workspace, &first).await;
    run(format!("apply --new-registry {flags}")).await;
    for commit in (2..).map(|number| first.with_file_name(format!("v{number}"))).take_while(|folder| folder.is_dir()) {
        commit_copy(&workspace, &commit).await;
    }
    run("check --against-git HEAD~1".to_owned()).await;
    run(format!("plan --against-git HEAD~1 {flags}")).await;
    run(format!("apply --catch-up {flags}")).await;
}

/// The Action renders unless it is told not to, or has a registry without an environment.
#[rstest::rstest]
#[case::action("action.yml", "/runs/steps/4/run", ("RENDER", "true"), 1)]
#[case::action_without_rendering("action.yml", "/runs/steps/4/run", ("RENDER", "false"), 1)]
#[case::action_for_one_environment("action.yml", "/runs/steps/4/run", ("ENVIRONMENT", "staging"), 0)]
#[case::gitlab("examples/ci/gitlab-ci.yml", "/schemas/script/0", ("CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "target"), 1)]
#[tokio::test]
async fn ci_definitions_render(
    #[case] file: &str,
    #[case] pointer: &str,
    #[case] variable: (&str, &str),
    #[case] code: i32,
) {
    let (root, workspace) = (Path::new(test_support::ROOT), Workspace::new());
    for commit in ["v1", "v2"] {
        commit_copy(&workspace, &root.join("tests/cases/overlay-sets-the-level").join(commit)).await;
    }
    workspace.git("branch target HEAD~1");
    workspace.git("remote add origin .");
    // The bash of macOS has no mapfile.
    let script = format!("enable -n mapfile readarray\n{}", script_in(file, pointer));
    let variables = [("PATHS", "base\n\nproduction\n"), ("BASE", "HEAD~1"), ("FAIL_ON", "error"), variable];

    let ran = bash(&workspace, &script, &variables).await;

    assert_eq!(ran.code, code, "{}", ran.stdout);
    assert_eq!(ran.stdout.contains("(in production)"), code == 1 && variable.1 != "false", "{}", ran.stdout);
}

pub fn script_in(file: &str, pointer: &str) -> String {
    let text = std::fs::read_to_string(Path::new(test_support::ROOT).join(file)).expect(file);
    let definition: serde_json::Value = serde_saphyr::from_str(&text).expect(file);
    definition.pointer(pointer).and_then(|script| script.as_str()).expect(pointer).to_owned()
}

#[tokio::test]
async fn the_gitlab_job_applies_a_level_that_the_target_branch_has_gained() {
    let workspace = Workspace::new();
    let commit = |level: &str, fields: &str| {
        workspace.write("a.yaml", manifest("a", &format!("compatibility: {level}"), &record("A", fields)));
        workspace.commit();
    };
    commit("BACKWARD", "id:string note:string");
    workspace.git("checkout --quiet -b target");
    commit("FULL", "id:string note:string");
    workspace.git("checkout --quiet -b change HEAD~1");
    commit("BACKWARD", "id:string");
    workspace.git("remote add origin .");
    let variables = [("CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "target"), ("CI_MERGE_REQUEST_DIFF_BASE_SHA", "HEAD~1")];

    let ran = bash(&workspace, &script_in("examples/ci/gitlab-ci.yml", "/schemas/script/0"), &variables).await;

    assert!(ran.code == 1 && ran.stdout.contains("READER_FIELD_MISSING_DEFAULT_VALUE"), "{}", ran.stdout);
}
