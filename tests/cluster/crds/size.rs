//! A schema's text may have 524,288 characters. The larger ones need server-side apply.

use serde_json::json;
use test_support::harness::Output;

use crate::fixture::control_planes::without_operator;

/// The maximum length of `spec.schema`.
const MOST: usize = 524_288;

/// Client-side apply copies the object into an annotation, and annotations are limited to 256 KiB in total.
const MOST_FOR_CLIENT_SIDE_APPLY: usize = 256 * 1024;

async fn apply(name: &str, text: String, arguments: &[&str]) -> Output {
    let schema = json!({
        "apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "Schema", "metadata": {"name": name, "namespace": "default"},
        "spec": {"schema": text},
    });
    without_operator().await.kubectl(&[&["apply", "-f", "-"], arguments].concat(), &schema.to_string()).await
}

async fn stored_length(name: &str) -> usize {
    let text =
        without_operator().await.kubectl(&["get", "rschema", name, "--output=jsonpath={.spec.schema}"], "").await.ok();
    text.chars().count()
}

#[tokio::test]
async fn server_side_apply_accepts_a_schema_at_the_size_limit() {
    apply("longest", "x".repeat(MOST), &["--server-side"]).await.ok();
    assert_eq!(stored_length("longest").await, MOST);
}

/// Each character here is two bytes.
#[tokio::test]
async fn size_limit_counts_characters_not_bytes() {
    apply("longest-umlauts", "ü".repeat(MOST), &["--server-side"]).await.ok();
    assert_eq!(stored_length("longest-umlauts").await, MOST);
}

#[tokio::test]
async fn schema_over_the_size_limit_is_rejected_on_create() {
    let rejection = apply("too-long", "x".repeat(MOST + 1), &["--server-side"]).await.rejected();
    assert!(rejection.contains("spec.schema: Too long: may not be more than 524288"), "{rejection}");
}

#[tokio::test]
async fn schema_over_the_size_limit_is_rejected_on_update() {
    apply("grown", "x".repeat(MOST), &["--server-side"]).await.ok();
    let rejection = apply("grown", "x".repeat(MOST + 1), &["--server-side"]).await.rejected();
    assert!(rejection.contains("spec.schema: Too long"), "{rejection}");
}

/// The field's description documents this limit.
#[tokio::test]
async fn client_side_apply_is_limited_to_256_kib() {
    let rejection = apply("client-side", "x".repeat(MOST_FOR_CLIENT_SIDE_APPLY), &[]).await.rejected();
    assert!(rejection.contains("metadata.annotations: Too long"), "{rejection}");
    apply("client-side", "x".repeat(MOST_FOR_CLIENT_SIDE_APPLY - 1024), &[]).await.ok();
}
