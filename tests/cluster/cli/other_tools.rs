//! `check` agrees with what Flux itself builds, and the guide's commands for helmfile work.

use rstest::rstest;
use serde_json::Value;
use test_support::harness::programs;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::fixture::shell::bash;

/// Flux rewrites the files that it builds, so it gets a copy of each revision.
const FLUX_BUILD: &str = r#"
build() {
  (cd "$1" && "$FLUX" build kustomization apps --path apps --kustomization-file cluster/apps.yaml --dry-run)
}
mkdir .git/old .git/new
git archive HEAD | tar -x -C .git/old
cp -R apps cluster strict .git/new
build .git/old >.git/old.yaml
build .git/new >.git/new.yaml
schema-registrar check .git/new.yaml --against .git/old.yaml -o json
"#;

const STRICT: &str =
    "patches: [{target: {kind: Schema, name: a}, patch: '- {op: add, path: /spec/compatibility, value: FULL}'}]";

/// The namespace, name, subject and verdict of each resource.
fn verdicts(report: &str) -> Vec<String> {
    let report: Value = report.parse().unwrap_or_else(|_| panic!("{report}"));
    let verdict = |entry: &Value| {
        ["namespace", "name", "subject", "action", "summary"].map(|key| entry[key].to_string()).join(" ")
    };
    let mut all: Vec<_> = report["resources"].as_array().into_iter().flatten().map(verdict).collect();
    all.sort();
    all
}

#[rstest]
#[case::patches(STRICT, "")]
#[case::components("components: [../strict]", "")]
#[case::patches_come_after_components(
    "components: [../strict], patches: [{target: {kind: Schema}, patch: '- {op: add, path: /spec/compatibility, value: NONE}'}]",
    ""
)]
#[case::names("targetNamespace: shop, namePrefix: eu-, nameSuffix: -value", "")]
#[case::variables(
    "postBuild: {substitute: {LEVEL: FULL, REGION: eu}}",
    "compatibility: ${LEVEL}\n  subject: ${REGION:=us}.${TOPIC:-a}"
)]
#[tokio::test]
async fn a_flux_kustomization_gets_the_verdicts_of_what_flux_builds(
    #[case] spec: &str,
    #[case] fields: &str,
    #[values(None, Some("resources: [a.yaml, more/b]\nnamespace: own\nnamePrefix: own-\n"))] kustomization: Option<
        &str,
    >,
) {
    let Some(flux) = programs::optional("flux", "flux", "2.8.8") else { return };
    let workspace = Workspace::new();
    let write_schemas = |schema: &str| {
        workspace.write("apps/a.yaml", manifest("a", fields, &record("A", schema)));
        workspace.write("apps/more/b/b.yaml", manifest("b", "", &record("B", schema)));
        workspace.write("apps/more/c.yaml", manifest("c", "", &record("C", "id:string")));
    };
    write_schemas("id:string note:string");
    workspace.write("apps/more/b/kustomization.yaml", "resources: [b.yaml]\n");
    kustomization.into_iter().for_each(|text| workspace.write("apps/kustomization.yaml", text));
    workspace.write(
        "strict/kustomization.yaml",
        format!("apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n{STRICT}\n"),
    );
    let header = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps, namespace: flux-system}";
    let source = "interval: 1m, prune: true, sourceRef: {kind: GitRepository, name: own}, path: ./apps";
    workspace.write("cluster/apps.yaml", format!("{header}\nspec: {{{source}, {spec}}}\n"));
    workspace.commit();
    write_schemas("id:string");

    let ours =
        bash(&workspace, "schema-registrar check --render --environment apps --against-git HEAD -o json", &[]).await;
    let theirs = bash(&workspace, FLUX_BUILD, &[("FLUX", &flux.to_string_lossy())]).await;

    assert_eq!(verdicts(&ours.stdout), verdicts(&theirs.stdout));
    assert_eq!(verdicts(&ours.stdout).len(), if kustomization.is_some() { 2 } else { 3 });
}

#[rstest]
#[case::production("production", 1, "not FULL compatible")]
#[case::staging("staging", 0, "BACKWARD compatible")]
#[tokio::test]
async fn the_guide_checks_what_helmfile_renders(#[case] environment: &str, #[case] code: i32, #[case] verdict: &str) {
    let Some(helmfile) = programs::optional("helmfile", "helmfile", "1.5.2") else { return };
    let workspace = Workspace::new();
    let releases = "environments: {staging: {values: [{level: BACKWARD}]}, production: {values: [{level: FULL}]}}\n---\n\
        releases: [{name: orders, chart: ./chart, values: [{level: '{{ .Values.level }}'}]}]\n";
    let write_template = |fields| {
        workspace
            .write("chart/templates/a.yaml", manifest("a", "compatibility: {{ .Values.level }}", &record("A", fields)));
    };
    workspace.write("helmfile.yaml.gotmpl", releases);
    workspace.write("chart/Chart.yaml", "apiVersion: v2\nname: orders\nversion: 1.0.0\n");
    write_template("id:string note:string");
    workspace.commit();
    workspace.git("update-ref refs/remotes/origin/main HEAD");
    write_template("id:string");
    let guide = include_str!("../../../docs/guides/gitops.md");
    let commands = guide
        .split("```sh\n")
        .filter_map(|block| block.split("```").next())
        .find(|block| block.contains("helmfile --"));
    let set_up = r#"ln -s "$HELMFILE" .git/programs/helmfile; export HOME=$PWD/.git TMPDIR=$PWD/.git"#;
    let script = format!("{set_up}\n{}", commands.unwrap().replace("production", environment));

    let ran = bash(&workspace, &script, &[("HELMFILE", &helmfile.to_string_lossy())]).await;

    assert!(ran.code == code && ran.stdout.contains(verdict), "{}", ran.stdout);
}
