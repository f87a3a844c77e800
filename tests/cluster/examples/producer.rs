//! The example of a service: both forms deploy the same, and its pull request check finds what the guide says.

use rstest::rstest;
use serde_json::Value;
use test_support::harness::workspace::{Workspace, record};

use crate::cli::cases::script_in;
use crate::examples::root;
use crate::fixture::shell::{bash, commit_copy};

const PREVIEW: &str = "kustomize/preview/kustomization.yaml";

async fn example() -> Workspace {
    let workspace = Workspace::new();
    commit_copy(&workspace, &root().join("examples/producer")).await;
    workspace.git("branch --move main");
    workspace
}

async fn render(workspace: &Workspace, command: &str, kind: &str) -> Value {
    let rendered = bash(workspace, &format!("{command} 2>/dev/null"), &[]).await.ok();
    let objects: Vec<Value> = serde_saphyr::from_multiple(&rendered).expect("YAML");
    objects.into_iter().find(|object| object["kind"] == kind).expect(kind)["spec"].clone()
}

/// The check of the example's workflow.
async fn check(workspace: &Workspace) -> (i32, String) {
    let fail_on = script_in("examples/producer/.github/workflows/schemas.yaml", "/jobs/check/steps/1/with/fail-on");
    let ran =
        bash(workspace, &format!("schema-registrar check --render --against-git main --fail-on {fail_on}"), &[]).await;
    (ran.code, ran.stdout)
}

#[rstest]
#[case("base", "")]
#[case("preview", "--namespace preview --set preview=true")]
#[tokio::test]
async fn chart_and_kustomization_deploy_the_same(#[case] overlay: &str, #[case] flags: &str) {
    let workspace = example().await;
    workspace.expect("generate --check", 0, "up to date: 1.").await;
    let forms = [format!("kubectl kustomize kustomize/{overlay}"), format!("helm template checkout chart {flags}")];

    for kind in ["Schema", "Deployment"] {
        let mut specs = [render(&workspace, &forms[0], kind).await, render(&workspace, &forms[1], kind).await];
        // One form takes the context from the downward API.
        for variable in specs.iter_mut().filter_map(|spec| spec.pointer_mut("/template/spec/initContainers/0/env/0")) {
            *variable = variable["name"].clone();
        }
        assert_eq!(specs[0], specs[1]);
    }
}

#[tokio::test]
async fn check_passes_a_new_subject_once_it_is_generated_and_fails_a_break() {
    let workspace = example().await;
    workspace.write("schemas/shop.refunds-value.avsc", record("shop.Refund", "total:Money"));
    let (code, output) = check(&workspace).await;
    assert!(code == 1 && output.contains("StaleOutput"), "{output}");

    workspace.expect("generate", 0, "").await;
    let (code, output) = check(&workspace).await;
    assert!(code == 0 && output.contains("; 0 warnings"), "{output}");

    workspace.write("schemas/Money.avsc", record("shop.Money", "cents:long currency:string vat:long"));
    workspace.expect("generate", 0, "").await;
    let (code, output) = check(&workspace).await;
    assert!(code == 1 && output.contains("was added without a default"), "{output}");
}

#[test]
fn lookup_adds_at_most_twenty_lines_to_the_pod_template() {
    let deployment = std::fs::read_to_string(root().join("examples/producer/kustomize/base/deployment.yaml")).unwrap();
    let (before, after) = deployment.split_once("      containers:\n").unwrap();

    let init_container = before.lines().skip_while(|line| !line.contains("initContainers:")).count();
    let for_ids = after.lines().filter(|line| line.contains("name: ids")).count();

    assert!((1..=20).contains(&(init_container + for_ids)), "{init_container} + {for_ids}");
}

/// OpenShift assigns the user, and refuses a pod that names one.
#[rstest]
fn no_pod_names_a_user(
    #[values("kustomize/base/deployment.yaml", "chart/templates/deployment.yaml", "argocd/lookup-job.yaml")] file: &str,
) {
    let text = std::fs::read_to_string(root().join("examples/producer").join(file)).unwrap();
    assert!(text.contains("runAsNonRoot: true") && !text.contains("runAsUser"), "{text}");
}

#[tokio::test]
async fn preview_overlay_can_be_added_to_a_service_with_imports() {
    let workspace = example().await;
    let header = "syntax = \"proto3\";\npackage shop;\n";
    workspace.write("schemas/shop/tip.proto", format!("{header}message Tip {{ int64 cents = 1; }}\n"));
    let visit = format!("{header}import \"shop/tip.proto\";\nmessage Visit {{ Tip tip = 1; }}\n");
    workspace.write("schemas/shop.visits-value.proto", visit);
    workspace.expect("generate", 0, "").await;
    let overlay = workspace.read(PREVIEW);
    workspace.remove(PREVIEW);
    workspace.commit();

    workspace.write(PREVIEW, overlay);

    let (code, output) = check(&workspace).await;
    assert!(code == 0 && output.contains("3 new") && output.contains("; 0 warnings"), "{output}");
}

#[tokio::test]
async fn check_fails_a_reverted_field_that_returns_with_another_type() {
    let workspace = example().await;
    for (is_last, field) in [(false, " vat:long=0"), (false, ""), (true, " vat:boolean=true")] {
        workspace.write("schemas/Money.avsc", record("shop.Money", &format!("cents:long currency:string{field}")));
        workspace.expect("generate", 0, "").await;
        let (code, output) = check(&workspace).await;
        assert_eq!(code, i32::from(is_last), "{output}");
        workspace.commit();
    }
}

#[rstest]
#[case::alone("")]
#[case::with_an_edit(" vat:long=0")]
#[tokio::test]
async fn check_fails_a_change_that_drops_the_manifests_from_the_base(#[case] new_field: &str) {
    let workspace = example().await;
    workspace.git("rm --quiet -r chart");
    workspace.write("schemas/Money.avsc", record("shop.Money", "cents:long"));
    workspace.expect("generate", 0, "").await;
    workspace.commit();

    let base = "kustomize/base/kustomization.yaml";
    workspace.write(base, workspace.read(base).replace("  - ../../manifests\n", ""));
    workspace.write("schemas/Money.avsc", record("shop.Money", &format!("cents:long{new_field}")));
    workspace.expect("generate", 0, "").await;

    let (code, output) = check(&workspace).await;
    assert!(code == 1 && output.contains("include manifests again"), "{output}");
}

#[rstest]
#[case::preview("kustomize/preview")]
#[case::all_but_the_chart("kustomize argocd")]
#[tokio::test]
async fn check_passes_the_removal_of_some_environments(#[case] folders: &str) {
    let workspace = example().await;

    workspace.git(&format!("rm --quiet -r {folders}"));

    let (code, output) = check(&workspace).await;
    assert_eq!(code, 0, "{output}");
}

#[tokio::test]
async fn check_fails_two_protobuf_fields_with_one_number() {
    let workspace = example().await;
    let merged = "syntax = \"proto3\";\nmessage Visit { string a = 1; string b = 1; }\n";
    workspace.write("schemas/shop.visits-value.proto", merged);
    workspace.expect("generate", 0, "").await;

    let (code, output) = check(&workspace).await;
    assert!(code == 1 && output.contains("InvalidElsewhere"), "{output}");
}
