//! Generated manifests reach an environment, and are current after a merge.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, record};

use crate::cli::repository::{CHECK, committed};

const LIST: &str = "manifests/kustomization.yaml";
const REFUNDS: &str = "schemas/refunds-value.avsc";
const STRICT: &str = "check --against-git main --fail-on StaleOutput";

async fn project(generate: &str) -> Workspace {
    let workspace = committed(&[
        ("registrar.yaml", "include: [schemas]\noutput: manifests\navroTypes: Inline\n"),
        ("schemas/Address.avsc", &record("Address", "city:string")),
        ("schemas/orders-value.avsc", &record("Order", "id:string to:Address")),
    ]);
    workspace.expect(generate, 0, "").await;
    workspace.git("branch --move main");
    workspace.commit();
    workspace
}

#[tokio::test]
async fn kustomization_is_written_on_request_and_then_kept_current() {
    let workspace = project("generate").await;
    assert!(!workspace.0.join(LIST).exists());
    workspace.expect("generate --kustomization --check", 1, "Run schema-registrar generate --kustomization.").await;
    workspace.expect("generate --kustomization", 0, "kustomization.yaml: written").await;

    workspace.write(REFUNDS, record("Refund", "to:Address"));
    workspace.remove("schemas/orders-value.avsc");
    workspace.expect("generate --check", 1, "kustomization.yaml: out of date").await;
    workspace.expect("generate", 0, "up to date: 1.").await;

    assert!(workspace.read(LIST).ends_with("resources:\n- refunds-value.yaml\n"), "{}", workspace.read(LIST));
    workspace.expect(CHECK, 0, "; 0 warnings").await;
}

#[tokio::test]
async fn handwritten_kustomization_is_never_changed() {
    let workspace = project("generate").await;
    workspace.write(LIST, "resources: [orders-value.yaml]\n");
    workspace.write(REFUNDS, record("Refund", "id:string"));

    workspace.expect("generate --kustomization", 2, "was not generated").await;
    workspace.expect("generate", 0, "it does not list refunds-value.yaml").await;

    assert_eq!(workspace.read(LIST), "resources: [orders-value.yaml]\n");
}

#[rstest]
#[case::list_in_the_output(LIST, "")]
#[case::list_at_the_top("kustomization.yaml", "manifests/")]
#[case::list_in_an_overlay("overlay/kustomization.yaml", "../manifests/")]
#[tokio::test]
async fn generated_schema_that_a_handwritten_list_lacks_is_not_deployed(#[case] list: &str, #[case] folder: &str) {
    let workspace = project("generate").await;
    workspace.write(list, format!("resources:\n- {folder}orders-value.yaml\n"));
    workspace.commit();
    workspace.write(REFUNDS, record("Refund", "id:string"));
    workspace.expect("generate", 0, "").await;

    workspace.expect(CHECK, 1, "error[NotDeployed]: no kustomization lists manifests/refunds-value.yaml").await;

    workspace.write(list, format!("{}- {folder}refunds-value.yaml\n", workspace.read(list)));
    workspace.expect(CHECK, 0, "; 0 warnings").await;
}

/// Commits the first edit on `main`, and the second on a branch that left it before. Each runs `generate`.
async fn diverged(edits: [(&str, String); 2]) -> Workspace {
    let workspace = project("generate").await;
    workspace.git("branch change");
    for (branch, (file, text)) in ["main", "change"].into_iter().zip(edits) {
        workspace.git(&format!("checkout --quiet {branch}"));
        workspace.write(file, text);
        workspace.expect("generate", 0, "").await;
        workspace.commit();
    }
    workspace
}

fn edit_of_the_shared_type() -> (&'static str, String) {
    ("schemas/Address.avsc", record("Address", "city:string floor:int=0"))
}

fn new_user() -> (&'static str, String) {
    (REFUNDS, record("Refund", "to:Address"))
}

fn new_level() -> (&'static str, String) {
    ("registrar.yaml", "include: [schemas]\noutput: manifests\navroTypes: Inline\ncompatibility: FULL\n".into())
}

#[rstest]
#[case::type_then_user([edit_of_the_shared_type(), new_user()])]
#[case::user_then_type([new_user(), edit_of_the_shared_type()])]
#[case::setting_then_user([new_level(), new_user()])]
#[tokio::test]
async fn manifest_that_the_merge_makes_stale_fails_until_it_is_generated_again(#[case] edits: [(&str, String); 2]) {
    let workspace = diverged(edits).await;

    workspace.expect(STRICT, 1, "manifests/refunds-value.yaml:1:1: error[StaleOutput]: after the merge").await;

    workspace.git("merge --quiet --no-edit main");
    workspace.expect("generate", 0, "").await;
    workspace.expect(STRICT, 0, "; 0 warnings").await;
}

#[rstest]
#[case::other_schema([new_user(), ("schemas/carts-value.avsc", record("Cart", "id:string"))])]
#[case::type_and_its_user([
    edit_of_the_shared_type(),
    ("schemas/orders-value.avsc", record("Order", "n:int=0 id:string to:Address")),
])]
#[tokio::test]
async fn branch_that_is_only_behind_passes(#[case] edits: [(&str, String); 2]) {
    diverged(edits).await.expect(STRICT, 0, "").await;
}

#[rstest]
#[case::on_the_base("main", true)]
#[case::on_the_branch("change", false)]
#[tokio::test]
async fn advice_names_the_merge_only_if_the_branch_alone_is_current(#[case] forgetful: &str, #[case] expected: bool) {
    let workspace =
        diverged([("schemas/carts-value.avsc", record("Cart", "id:string")), ("README.md", String::new())]).await;
    workspace.git(&format!("checkout --quiet {forgetful}"));
    workspace.write(REFUNDS, record("Refund", "id:string"));
    workspace.commit();
    workspace.git("checkout --quiet change");

    let output = workspace.expect(STRICT, 1, "no resource has been generated").await;

    assert_eq!(output.contains("once this branch is up to date with main"), expected, "{output}");
}
