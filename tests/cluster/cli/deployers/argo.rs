//! The options of an Argo CD Application.

use rstest::rstest;
use test_support::harness::workspace::manifest;

use super::Expected::{Passed, Rejected, Skipped};
use super::*;

fn application(source: &str) -> String {
    let spec = format!("destination: {{namespace: prod}}, source: {{{source}}}");
    object("argoproj.io/v1alpha1", "Application", "orders", &spec)
}

#[rstest]
#[case::glob_in_lexical_order("valueFiles: ['../envs/*/values.yaml']", Rejected)]
#[case::listed_file_keeps_its_position("valueFiles: [../envs/prod/values.yaml, '../envs/**/*.yaml']", Passed)]
#[case::namespace_variable("valueFiles: ['../envs/${ARGOCD_APP_NAMESPACE}/values.yaml']", Rejected)]
#[case::secrets_that_are_not_encrypted("valueFiles: ['secrets://../envs/prod/values.yaml']", Rejected)]
#[tokio::test]
async fn values_files(#[case] helm: &str, #[case] expected: Expected) {
    let workspace = repository();
    add_values_files(&workspace);
    workspace.write("app.yaml", application(&format!("path: chart, helm: {{{helm}}}")));
    assert_removal(&workspace, expected).await;
}

#[rstest]
#[case::unknown_option("mergeLists: true", ("README", ""), Skipped("helm.mergeLists"))]
#[case::source_file("", (".argocd-source.yaml", "helm: {valuesObject: {level: FULL}}"), Rejected)]
#[case::broken_source_file("", (".argocd-source.yaml", "helm: {"), Skipped(".argocd-source.yaml"))]
#[case::no_validation("skipSchemaValidation: true", ("values.schema.json", r#"{"required": ["x"]}"#), Passed)]
#[case::other_secret("valueFiles: ['secrets://secret.yaml']", ("secret.yaml", "token: ENC[a]\nsops: {}"), Passed)]
#[case::secret_level(
    "valueFiles: ['secrets://secret.yaml']",
    ("secret.yaml", "level: ENC[a]\nsops: {}"),
    Skipped(".Values.level")
)]
#[tokio::test]
async fn chart_with_a_file(#[case] helm: &str, #[case] file: (&str, &str), #[case] expected: Expected) {
    let workspace = repository();
    workspace.write(&format!("chart/{}", file.0), file.1);
    workspace.write("app.yaml", application(&format!("path: chart, helm: {{{helm}}}")));
    assert_removal(&workspace, expected).await;
}

#[tokio::test]
async fn helm_has_a_namespace_of_its_own() {
    let workspace = repository();
    let level = r#"ternary "FULL" "NONE" (eq .Release.Namespace "strict")"#;
    workspace.write("chart/templates/schema.yaml", TEMPLATE.replace(".Values.level", level));
    workspace.write("app.yaml", application("path: chart, helm: {namespace: strict}"));
    assert_removal(&workspace, Rejected).await;
}

#[tokio::test]
async fn include_may_have_braces_inside() {
    let workspace = Workspace::new();
    workspace.write("plain/a.yml", manifest("a", "", &record("A", "id:int")));
    workspace.write("app.yaml", application("path: plain, directory: {include: '*.{yaml,yml}'}"));

    let printed = bash(&workspace, "schema-registrar check --render --environment plain", &[]).await.ok();

    assert!(printed.contains("1 resource"), "{printed}");
}
