//! Both forms of the producer example give the Schema and the pods the text of one file.

use serde_json::Value;
use test_support::harness::workspace::Workspace;

use crate::examples::root;
use crate::fixture::control_planes::without_operator;
use crate::fixture::shell::{bash, commit_copy};

#[tokio::test]
async fn kustomization_renders_the_same_text_for_the_schema_and_the_pods() {
    let folder = root().join("examples/producer/kustomize");

    let rendered = without_operator().await.kubectl(&["kustomize", folder.to_str().unwrap()], "").await.ok();

    let objects: Vec<Value> = serde_saphyr::from_multiple(&rendered).unwrap();
    let of_kind = |kind: &str| objects.iter().find(|object| object["kind"] == kind).expect(kind);
    let (schema, config_map) = (&of_kind("Schema")["spec"], of_kind("ConfigMap"));
    let (source, pod) = (&schema["schemaFrom"]["configMapKeyRef"], &of_kind("Deployment")["spec"]["template"]);
    let text = std::fs::read_to_string(folder.join("receipt.avsc")).unwrap();
    assert_eq!(source["name"], config_map["metadata"]["name"]);
    assert_eq!(config_map["data"][source["key"].as_str().unwrap()], text);
    assert_eq!(pod["metadata"]["annotations"]["schema"], text);
    let file = format!("{}.avsc", schema["subject"].as_str().unwrap());
    assert_eq!(pod["spec"]["volumes"][0]["downwardAPI"]["items"][0]["path"], file);
}

#[rstest::rstest]
#[tokio::test]
async fn check_accepts_the_example_without_a_warning(#[values("chart", "kustomize")] form: &str) {
    let workspace = Workspace::new();
    commit_copy(&workspace, &root().join("examples/producer").join(form)).await;

    let ran = bash(&workspace, "schema-registrar check --render", &[]).await;

    assert!(ran.code == 0 && ran.stdout.contains("1 valid") && ran.stdout.contains("0 warnings"), "{}", ran.stdout);
}
