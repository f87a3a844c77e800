//! The example of a service: both forms deploy the same, and its pull request check finds what the guide says.

use rstest::rstest;
use serde_json::Value;
use test_support::harness::workspace::{Workspace, consumer, record};

use crate::cli::cases::script_in;
use crate::examples::{platform, root};
use crate::fixture::shell::{bash, commit_copy};

const PREVIEW: &str = "kustomize/preview/kustomization.yaml";
const WORKFLOW: &str = "examples/producer/.github/workflows/schemas.yaml";

/// The example as a pull request's job has it.
pub async fn example() -> Workspace {
    let workspace = Workspace::new();
    commit_copy(&workspace, &root().join("examples/producer")).await;
    workspace.git("branch --move main");
    check_out_platform(&workspace, &platform::manifest("BACKWARD")).await;
    workspace
}

/// The example with the chart, as the guide sets it up.
async fn example_with_chart() -> Workspace {
    let workspace = example().await;
    let chart = root().join("examples/producer-chart");
    bash(&workspace, r#"cp -R "$CHART" chart"#, &[("CHART", &chart.to_string_lossy())]).await.ok();
    workspace.git("rm --quiet -r manifests kustomize argocd");
    workspace.write("registrar.yaml", workspace.read("registrar.yaml").replace("output: ", "output: chart/"));
    workspace.expect("generate", 0, "").await;
    workspace
}

/// Does what the workflow's second checkout does.
pub async fn check_out_platform(workspace: &Workspace, manifest: &str) {
    let [folder, file] =
        ["path", "sparse-checkout"].map(|input| script_in(WORKFLOW, &format!("/jobs/check/steps/1/with/{input}")));
    workspace.write(&format!("{folder}{file}"), manifest);
    workspace.git(&format!("init --quiet {folder}"));
}

/// Commits the service's files. The platform's checkout is none of them.
pub fn commit(workspace: &Workspace) {
    workspace.git("add --all -- :!.platform");
    workspace.git("commit --quiet --allow-empty --message=change");
}

pub async fn render_all(workspace: &Workspace, command: &str) -> Vec<Value> {
    let rendered = bash(workspace, &format!("{command} 2>/dev/null"), &[]).await.ok();
    serde_saphyr::from_multiple(&rendered).expect("YAML")
}

async fn render(workspace: &Workspace, command: &str, kind: &str) -> Value {
    let objects = render_all(workspace, command).await;
    objects.into_iter().find(|object| object["kind"] == kind).expect(kind)["spec"].clone()
}

/// The check of the example's workflow.
pub async fn check(workspace: &Workspace) -> (i32, String) {
    let paths = script_in(WORKFLOW, "/jobs/check/steps/2/with/paths");
    let line = format!("schema-registrar check --render --against-git main {}", paths.replace('\n', " "));
    let ran = bash(workspace, &line, &[]).await;
    (ran.code, ran.stdout)
}

#[rstest]
#[case("base", "")]
#[case("preview", "--namespace preview --set preview=true")]
#[tokio::test]
async fn chart_and_kustomization_deploy_the_same(#[case] overlay: &str, #[case] flags: &str) {
    let (workspace, with_chart) = tokio::join!(example(), example_with_chart());
    workspace.expect("generate --check", 0, "up to date: 1.").await;
    let forms = [format!("kubectl kustomize kustomize/{overlay}"), format!("helm template checkout chart {flags}")];

    for kind in ["Schema", "Deployment"] {
        let mut specs = [render(&workspace, &forms[0], kind).await, render(&with_chart, &forms[1], kind).await];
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
    let volumes = ["name: ids", "name: registry-ca", "name: tmp"];
    let for_ids = after.lines().filter(|line| volumes.iter().any(|volume| line.contains(volume))).count();

    assert!((1..=20).contains(&(init_container + for_ids)), "{init_container} + {for_ids}");
}

/// OpenShift assigns the user, and refuses a pod that names one.
#[rstest]
fn no_pod_names_a_user(
    #[values(
        "kustomize/base/deployment.yaml",
        "../producer-chart/templates/deployment.yaml",
        "argocd/lookup-job.yaml",
        "flux/lookup-job.yaml"
    )]
    file: &str,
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
    commit(&workspace);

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
        commit(&workspace);
    }
}

#[rstest]
#[case::alone("")]
#[case::with_an_edit(" vat:long=0")]
#[tokio::test]
async fn check_fails_a_change_that_drops_the_manifests_from_the_base(#[case] new_field: &str) {
    let workspace = example().await;
    workspace.write("schemas/Money.avsc", record("shop.Money", "cents:long"));
    workspace.expect("generate", 0, "").await;
    commit(&workspace);

    let base = "kustomize/base/kustomization.yaml";
    workspace.write(base, workspace.read(base).replace("  - ../../manifests\n", ""));
    workspace.write("schemas/Money.avsc", record("shop.Money", &format!("cents:long{new_field}")));
    workspace.expect("generate", 0, "").await;

    let (code, output) = check(&workspace).await;
    assert!(code == 1 && output.contains("include manifests again"), "{output}");
}

#[tokio::test]
async fn check_passes_the_repair_of_a_forgotten_generate() {
    let workspace = example().await;
    workspace.write("schemas/Money.avsc", record("shop.Money", "cents:long currency:string vat:long=0"));
    commit(&workspace);
    // Otherwise that would be a changed file too.
    workspace.remove(".platform/shared-registry.yaml");

    workspace.expect("generate", 0, "").await;

    let ran = bash(&workspace, "schema-registrar check --render --against-git main --fail-on NotDeployed", &[]).await;
    assert!(ran.code == 0 && ran.stdout.contains("; 0 warnings"), "{}", ran.stdout);
}

#[tokio::test]
async fn check_passes_the_removal_of_the_preview_and_the_move_to_the_chart() {
    let without_preview = example().await;
    without_preview.git("rm --quiet -r kustomize/preview");

    for workspace in [without_preview, example_with_chart().await] {
        let (code, output) = check(&workspace).await;
        assert_eq!(code, 0, "{output}");
    }
}

#[tokio::test]
async fn check_fails_two_protobuf_fields_with_one_number() {
    let workspace = example().await;
    let merged = "syntax = \"proto3\";\nmessage Visit { string a = 1; string b = 1; }\n";
    workspace.write("schemas/shop.visits-value.proto", merged);
    workspace.expect("generate", 0, "").await;

    let (code, output) = check(&workspace).await;
    assert!(code == 1 && output.contains("error[InvalidSchema]"), "{output}");
}

/// Flux leaves symbolic links out of what it deploys.
#[tokio::test]
async fn chart_needs_no_link_and_fails_without_a_schema() {
    let workspace = example_with_chart().await;
    assert_eq!(bash(&workspace, "find chart -type l", &[]).await.ok(), "");
    commit(&workspace);
    workspace.write("schemas/Money.avsc", record("shop.Money", "cents:long"));
    workspace.expect("generate", 0, "").await;
    let (code, output) = check(&workspace).await;
    assert!(
        code == 0 && output.contains("(in chart): BACKWARD compatible") && output.contains("; 0 warnings"),
        "{output}"
    );

    workspace.remove("chart/manifests/shop.receipts-value.yaml");

    let ran = bash(&workspace, "helm template checkout chart", &[]).await;
    assert!(ran.code != 0 && ran.stdout.contains("output: chart/manifests"), "{}", ran.stdout);
}

#[rstest]
#[case::production("", true)]
#[case::preview("--set preview=true", false)]
#[tokio::test]
async fn chart_deploys_a_consumer_only_to_production(#[case] flags: &str, #[case] is_deployed: bool) {
    let workspace = example_with_chart().await;
    workspace
        .write("chart/manifests/reader.yaml", consumer("reader", "billing.invoices-value", "", &record("A", "id:int")));

    let objects = render_all(&workspace, &format!("helm template checkout chart {flags}")).await;

    assert_eq!(objects.iter().any(|object| object["kind"] == "SchemaConsumer"), is_deployed);
}

#[tokio::test]
async fn removing_a_schema_causes_no_warning_about_the_preview() {
    let workspace = example().await;
    workspace.write("schemas/shop.refunds-value.avsc", record("shop.Refund", "id:int"));
    workspace.expect("generate", 0, "").await;
    commit(&workspace);

    workspace.remove("schemas/shop.refunds-value.avsc");
    workspace.expect("generate", 0, "").await;

    let (code, output) = check(&workspace).await;
    assert!(code == 0 && output.contains("(in preview): removed") && output.contains("; 0 warnings"), "{output}");
}

/// OpenShift assigns the user, and refuses a pod that names one. Elsewhere, an image that names none would run as root.
#[rstest]
#[case::openshift("--api-versions security.openshift.io/v1", false)]
#[case::elsewhere("", true)]
#[tokio::test]
async fn consumer_chart_names_a_user_except_on_openshift(#[case] flags: &str, #[case] has_user: bool) {
    let chart = root().join("examples/consumers/invoicing");

    let rendered = render_all(&Workspace::new(), &format!("helm template a {} {flags}", chart.display())).await;

    assert_eq!(Value::from(rendered).to_string().contains("runAsUser"), has_user);
}

#[tokio::test]
async fn check_prints_a_break_once() {
    let workspace = example().await;
    for field in [" a:int=0", " a:int=0 b:int=0", " vat:long"] {
        commit(&workspace);
        workspace.write("schemas/Money.avsc", record("shop.Money", &format!("cents:long currency:string{field}")));
        workspace.expect("generate", 0, "").await;
    }

    let (code, output) = check(&workspace).await;

    assert!(code == 1 && output.matches("error[").count() == 1, "{output}");
}

#[tokio::test]
async fn check_passes_both_commits_of_a_move_to_another_registry() {
    let workspace = example().await;
    let on_shared = workspace.read("registrar.yaml");
    let on_own = on_shared.replace("registryRef:", "# registryRef:");
    let excluded = format!("{on_own}exclude: ['schemas/*']\n");
    for (position, project) in [on_own, excluded, on_shared].into_iter().enumerate() {
        workspace.write("registrar.yaml", project);
        workspace.expect("generate", 0, "").await;
        let (code, output) = check(&workspace).await;
        assert!(code == 0 || position == 0, "{output}");
        commit(&workspace);
    }
}
