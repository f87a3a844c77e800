//! An ApplicationSet is checked as the Applications that it generates.

use rstest::rstest;

use super::Expected::{Passed, Rejected, Skipped};
use super::*;

const LIST: &str = "list: {elements: [{env: dev}, {env: prod}]}";
const DIRECTORIES: &str = "git: {directories: [{path: 'envs/*'}]}";
const FILES: &str = "git: {files: [{path: 'envs/**/config.json'}]}";
const CLUSTERS: &str = "clusters: {}";

fn application_set(generator: &str, source: &str) -> String {
    let is_go = ["{{ .", "{{ index", "{{-"].iter().any(|start| source.contains(start));
    let template = format!("metadata: {{name: orders}}, spec: {{source: {{path: chart, {source}}}}}");
    let spec = format!("goTemplate: {is_go}, generators: [{{{generator}}}], template: {{{template}}}");
    object("argoproj.io/v1alpha1", "ApplicationSet", "all", &spec)
}

#[rstest]
#[case::list(LIST, "envs/{{env}}", Rejected)]
#[case::default(LIST, r#"envs/{{ .stage | default "prod" }}"#, Rejected)]
#[case::lower("list: {elements: [{env: DEV}]}", "envs/{{ .env | lower }}", Skipped("is not checked"))]
#[case::either_branch(CLUSTERS, "envs/{{- if .a }}dev{{ else }}prod{{ end }}", Rejected)]
#[case::neither_branch(CLUSTERS, "envs/{{- if .a }}dev{{ else }}test{{ end }}", Skipped("is not checked"))]
#[case::branch_with_a_slash(CLUSTERS, "{{- if .a }}envs/dev{{ else }}envs/prod{{ end }}", Rejected)]
#[case::directories(DIRECTORIES, "{{path}}", Rejected)]
#[case::segment(DIRECTORIES, "envs/{{ index .path.segments 1 }}", Rejected)]
#[case::files(FILES, "envs/{{ .cluster.stage }}", Rejected)]
#[case::clusters(CLUSTERS, "envs/{{metadata.labels.env}}", Rejected)]
#[case::matrix(
    "matrix: {generators: [{clusters: {}}, {git: {files: [{path: 'envs/{{name}}/config.json'}]}}]}",
    "envs/{{name}}",
    Rejected
)]
#[case::not_listed("list: {elements: [{env: dev}]}", "envs/{{env}}", Skipped("is not checked"))]
#[case::not_selected(
    "list: {elements: [{env: dev}, {env: prod}]}, selector: {matchLabels: {env: dev}}",
    "envs/{{env}}",
    Skipped("is not checked")
)]
#[case::excluded(
    "git: {directories: [{path: envs/prod, exclude: true}, {path: 'envs/*'}]}",
    "{{path}}",
    Skipped("is not checked")
)]
#[case::two_asterisks_are_one_directory(
    "git: {directories: [{path: 'envs/**/prod', exclude: true}, {path: 'envs/*'}]}",
    "{{path}}",
    Rejected
)]
#[tokio::test]
async fn generator_selects_the_values(#[case] generator: &str, #[case] folder: &str, #[case] expected: Expected) {
    let workspace = repository();
    add_values_files(&workspace);
    workspace.write("envs/prod/config.json", "\u{feff}{\"cluster\": {\"stage\": \"prod\"}}\r\n");
    workspace
        .write("set.yaml", application_set(generator, &format!("helm: {{valueFiles: ['/{folder}/values.yaml']}}")));
    assert_removal(&workspace, expected).await;
}

#[rstest]
#[case::known("list: {elements: [{level: FULL}]}", "parameters: [{name: level, value: '{{level}}'}]", Rejected)]
#[case::values_of_clusters("clusters: {values: {level: FULL}}", "values: 'level: {{values.level}}'", Rejected)]
#[case::unknown(CLUSTERS, "parameters: [{name: level, value: '{{metadata.labels.level}}'}]", Skipped(".Values.level"))]
#[case::unknown_label(CLUSTERS, "valuesObject: {cluster: '{{name}}', image: '{{server}}'}", Passed)]
#[case::function(LIST, "valuesObject: {level: '{{ .env | upper }}'}", Skipped(".Values.level"))]
#[case::conditional_level(LIST, r#"values: "a: 1\n{{- if .a }}\nlevel: FULL\n{{- end }}""#, Skipped(".Values.level"))]
#[case::between_conditions(
    LIST,
    r#"values: "a: {{- if .a }} 1{{ end }}\nlevel: FULL\n{{- if .b }}\nb: 1\n{{- end }}""#,
    Rejected
)]
#[case::computed_keys(LIST, r#"values: "a: 1\n{{- toYaml .more | nindent 0 }}""#, Skipped(".Values "))]
#[case::never_rendered(LIST, "valueFiles: [absent.yaml]", Skipped("absent.yaml"))]
#[tokio::test]
async fn generator_sets_a_value(#[case] generator: &str, #[case] helm: &str, #[case] expected: Expected) {
    let workspace = repository();
    workspace.write("set.yaml", application_set(generator, &format!("helm: {{{helm}}}")));
    assert_removal(&workspace, expected).await;
}

#[tokio::test]
async fn cluster_without_a_values_file_gets_the_defaults() {
    let workspace = repository();
    workspace.write("chart/values.yaml", "level: FULL\n");
    workspace.write("chart/values-dev.yaml", "level: NONE\n");
    let helm = "helm: {ignoreMissingValueFiles: true, valueFiles: ['values-{{name}}.yaml']}";
    workspace.write("set.yaml", application_set(CLUSTERS, helm));
    assert_removal(&workspace, Rejected).await;
}

#[rstest]
#[case::revision(
    r#"{"tag": "v2", "file": "order.avsc"}"#,
    Skipped("config.json:1:1: warning[FileSkipped]: this revision")
)]
#[case::text(r#"{"tag": "v1", "file": "short.avsc"}"#, Rejected)]
#[case::unrelated(r#"{"tag": "v1", "file": "order.avsc", "owner": "sales"}"#, Passed)]
#[tokio::test]
async fn only_the_generators_file_changes(#[case] config: &str, #[case] expected: Expected) {
    let workspace = repository();
    workspace.write("chart/templates/schema.yaml", TEMPLATE.replace(r#""order.avsc""#, ".Values.file"));
    workspace.write("chart/short.avsc", record("Order", "id:string"));
    workspace.write("envs/prod/config.json", r#"{"tag": "v1", "file": "order.avsc"}"#);
    let source = "targetRevision: '{{tag}}', helm: {valuesObject: {level: FULL, file: '{{file}}'}}";
    workspace.write("set.yaml", application_set(FILES, source));
    workspace.commit();

    workspace.write("envs/prod/config.json", config);

    assert_result(&check(&workspace).await, expected);
}

#[rstest]
#[case::deployed(true, Rejected)]
#[case::maybe_deployed(false, Skipped("no environment reads this level FULL"))]
#[tokio::test]
async fn values_of_another_chart_set_the_global_level(#[case] has_set: bool, #[case] expected: Expected) {
    let workspace = repository();
    workspace.write("chart/templates/schema.yaml", TEMPLATE.replace("compatibility: {{ .Values.level }}", ""));
    workspace.write("platform/Chart.yaml", "apiVersion: v2\nname: platform\nversion: 1.0.0\n");
    workspace.write("platform/values.yaml", "level: BACKWARD\n");
    workspace.write("platform/values-prod.yaml", "level: FULL\n");
    let spec = "urls: ['http://registry.test'], global: {compatibility: '{{ .Values.level }}'}";
    let registry = object("schemaregistrar.dev/v1alpha1", "SchemaRegistry", "default", spec);
    workspace.write("platform/templates/registry.yaml", registry);
    if has_set {
        let set = application_set(CLUSTERS, "helm: {valueFiles: ['values-{{name}}.yaml']}");
        workspace.write("set.yaml", set.replace("path: chart", "path: platform"));
    }
    assert_removal(&workspace, expected).await;
}

#[tokio::test]
async fn apply_refuses_an_unknown_value() {
    let workspace = repository();
    workspace.write("set.yaml", application_set(CLUSTERS, "helm: {valuesObject: {level: '{{name}}'}}"));
    workspace.commit();
    let fake = test_support::fake::Fake::start(test_support::fake::Flavour::Confluent).await;

    let ran =
        bash(&workspace, "schema-registrar apply --render --new-registry --registry $URL", &[("URL", &fake.url())])
            .await;

    assert!(ran.code == 2 && ran.stdout.contains("a variable without a value"), "{}", ran.stdout);
}

#[tokio::test]
async fn unknown_value_without_a_default_renders() {
    let workspace = repository();
    let template = r#"{kind: Service, spec: {region: {{ required "a region" .Values.region }} }}"#;
    workspace.write("chart/templates/other.yaml", template);
    workspace.write("set.yaml", application_set(CLUSTERS, "helm: {valuesObject: {region: '{{name}}'}}"));
    assert_removal(&workspace, Passed).await;
}

#[rstest]
#[case::computed_patch(
    "goTemplate: false",
    "goTemplate: true, templatePatch: '{{ toYaml .patch }}'",
    Skipped("templatePatch")
)]
#[case::source_file("name: orders", "name: 'orders-{{name}}'", Rejected)]
#[case::shared_file("helm: {}", "helm: {valueFiles: [/envs/prod/values.yaml, '/envs/{{name}}/values.yaml']}", Passed)]
#[tokio::test]
async fn variant_of_a_cluster_generator(#[case] from: &str, #[case] to: &str, #[case] expected: Expected) {
    let workspace = repository();
    add_values_files(&workspace);
    if to.contains("orders-") {
        workspace.write("chart/.argocd-source-orders-prod.yaml", "helm: {valueFiles: [/envs/prod/values.yaml]}");
    }
    workspace.write("set.yaml", application_set(CLUSTERS, "helm: {}").replace(from, to));
    assert_removal(&workspace, expected).await;
}

#[tokio::test]
async fn level_of_an_application_with_an_unknown_path_is_reported() {
    let workspace = repository();
    let generators = "list: {elements: [{folder: chart}]}}, {plugin: {values: {level: FULL}}";
    workspace.write("set.yaml", application_set(generators, "").replace("path: chart", "path: '{{folder}}'"));
    assert_removal(&workspace, Skipped("no environment reads this level FULL")).await;
}

#[rstest]
#[tokio::test]
async fn new_syntax_error_is_reported(#[values("set.yaml", "envs/prod/config.json")] file: &str) {
    let workspace = repository();
    workspace.write("envs/prod/config.json", "{}");
    workspace.write("set.yaml", application_set(FILES, ""));
    workspace.commit();
    workspace.write(file, workspace.read(file).replacen('}', "", 1));

    let ran = check(&workspace).await;

    assert!(ran.code == 2 && ran.stdout.contains(&format!("{file}: invalid YAML")), "{}", ran.stdout);
}

/// A set whose Applications have their folder in `envs` as their name and their namespace.
fn set_of_folders() -> String {
    application_set(DIRECTORIES, "helm: {valueFiles: ['/{{path}}/values.yaml']}").replace(
        "{name: orders}, spec: {",
        "{name: '{{path.basename}}'}, spec: {destination: {namespace: '{{path.basename}}'}, ",
    )
}

#[tokio::test]
async fn renamed_environment_keeps_its_history() {
    let workspace = repository();
    workspace.write("envs/prod/values.yaml", "level: FULL_TRANSITIVE");
    workspace.write("set.yaml", set_of_folders());
    workspace.commit();
    workspace.write("chart/order.avsc", record("Order", r#"id:string note:string="""#));
    workspace.commit();
    workspace.git("mv envs/prod envs/live");
    workspace.commit();
    workspace.write("chart/order.avsc", record("Order", "id:string"));

    let ran = check(&workspace).await;

    assert!(ran.code == 1 && ran.stdout.contains("not FULL_TRANSITIVE compatible"), "{}", ran.stdout);
}

#[tokio::test]
async fn replacing_an_application_with_a_set_warns_of_nothing() {
    let workspace = repository();
    add_values_files(&workspace);
    let spec = "destination: {namespace: prod}, source: {path: chart, helm: {valueFiles: [/envs/prod/values.yaml]}}";
    workspace.write("set.yaml", object("argoproj.io/v1alpha1", "Application", "prod", spec));
    workspace.commit();
    workspace.write("set.yaml", set_of_folders());

    let printed = check(&workspace).await.ok();

    assert!(printed.contains("0 warnings"), "{printed}");
}

#[tokio::test]
async fn generated_directory_may_be_deleted() {
    let workspace = repository();
    workspace.write("set.yaml", application_set("git: {directories: [{path: chart}]}", ""));
    workspace.commit();
    workspace.git("rm -r --quiet chart");
    assert_result(&check(&workspace).await, Passed);
}
