//! Object names derive from the release and fit Kubernetes' length limits.

use rstest::rstest;
use serde_json::Value;
use test_support::harness;

use crate::chart::{chart, documents, the};

/// The maximum length of Service names and label values.
const LIMIT: usize = 63;

async fn of_release(release: &str, namespace: &str, arguments: &[&str]) -> Vec<Value> {
    let folder = chart();
    let command = ["template", release, &folder, "--namespace", namespace, "--set=crds.enabled=false"];
    documents(&harness::helm_offline(&[&command, arguments].concat()).await.ok())
}

#[rstest]
#[case::release_and_chart("demo", &[], "demo-schema-registrar")]
#[case::release_contains_the_chart_name("schema-registrar-eu", &[], "schema-registrar-eu")]
#[case::name_override("demo", &["--set=nameOverride=registrar"], "demo-registrar")]
#[case::fullname_override("demo", &["--set=fullnameOverride=owner"], "owner")]
#[case::truncated_to_63_characters(
    "a-release-with-the-longest-name-that-helm-takes-of-53", &[], "a-release-with-the-longest-name-that-helm-takes-of-53-schema-re"
)]
#[case::truncated_without_two_trailing_hyphens(
    "demo", &["--set=fullnameOverride=a-name-whose-two-last-characters-of-those-that-are-kept-are-h--more"],
    "a-name-whose-two-last-characters-of-those-that-are-kept-are-h"
)]
#[case::release_looks_like_an_integer("123", &[], "r123-schema-registrar")]
#[case::release_looks_like_a_float("1e3", &[], "r1e3-schema-registrar")]
#[case::a_release_with_dots("v1.2", &[], "v1-2-schema-registrar")]
#[case::yaml_keywords("true", &["--set-string=fullnameOverride=null"], "null")]
#[case::truncated_without_a_trailing_hyphen(
    "demo", &["--set=fullnameOverride=a-name-whose-sixty-third-character-is-a-hyphen-and-no-letter-1-is-cut"],
    "a-name-whose-sixty-third-character-is-a-hyphen-and-no-letter-1"
)]
#[tokio::test]
async fn object_names_derive_from_the_release_and_overrides(
    #[case] release: &str,
    #[case] arguments: &[&str],
    #[case] name: &str,
) {
    let documents = of_release(release, "kafka", arguments).await;
    for kind in ["Deployment", "Service", "ServiceAccount"] {
        assert_eq!(the(kind, &documents)["metadata"]["name"], name);
        assert_eq!(the(kind, &documents)["metadata"]["namespace"], "kafka");
    }
}

#[rstest]
#[tokio::test]
async fn labels_and_names_render_as_strings_even_if_they_look_like_numbers(
    #[values("123", "1e3", "true", "1.2")] release: &str,
) {
    let overrides = ["--set-string=nameOverride=12", "--set-string=priorityClassName=7"];
    let documents = of_release(release, "456", &overrides).await;
    for document in &documents {
        let metadata = &document["metadata"];
        assert!(metadata["name"].is_string(), "{metadata}");
        assert_eq!(metadata["labels"]["app.kubernetes.io/instance"], release);
        assert!(metadata["labels"].as_object().unwrap().values().all(Value::is_string), "{metadata}");
    }
    let spec = &the("Deployment", &documents)["spec"];
    assert_eq!(spec["selector"]["matchLabels"]["app.kubernetes.io/name"], "12");
    assert_eq!(spec["template"]["spec"]["priorityClassName"], "7");
    assert_eq!(the("Service", &documents)["metadata"]["namespace"], "456");
    assert_eq!(the("ClusterRoleBinding", &documents)["subjects"][0]["namespace"], "456");
}

#[tokio::test]
async fn names_and_labels_are_never_too_long() {
    let (name, namespace) = ("n".repeat(80), "n".repeat(LIMIT));
    let release = "a-release-with-the-longest-name-that-helm-takes-of-53";
    let documents = of_release(release, &namespace, &[&format!("--set=nameOverride={name}")]).await;
    for document in &documents {
        let metadata = &document["metadata"];
        // Other names may have 253 characters.
        let limit = if document["kind"].as_str().unwrap().starts_with("Cluster") { 253 } else { LIMIT };
        assert!(metadata["name"].as_str().unwrap().len() <= limit, "{metadata}");
        for label in metadata["labels"].as_object().unwrap().values() {
            assert!(label.as_str().unwrap().len() <= LIMIT, "{metadata}");
        }
    }
}

/// Cluster-scoped objects would otherwise collide.
#[tokio::test]
async fn same_release_name_in_two_namespaces_gets_distinct_cluster_roles() {
    let [here, there] = [of_release("demo", "here", &[]).await, of_release("demo", "there", &[]).await];
    for kind in ["ClusterRole", "ClusterRoleBinding"] {
        assert_ne!(the(kind, &here)["metadata"]["name"], the(kind, &there)["metadata"]["name"]);
    }
}
