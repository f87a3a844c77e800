//! Advice about what a schema makes the registry do.

use serde_json::json;
use test_support::harness::workspace::manifest;

use crate::operations::site::Site;

#[tokio::test]
async fn a_ref_that_the_registry_would_fetch_is_reported_until_it_is_acknowledged() {
    let site = Site::new("remote-reference", &[]).await;
    let _operator = site.start(&[]).await;
    let text = json!({"$ref": site.fake.url() + "/size.json"}).to_string();
    // The fake fetches nothing, and so would reject this text.
    site.fake.store_verbatim("a", "JSON", &text);
    let advice_with = async |field: &str| {
        site.kubectl("apply -f-", &manifest("a", &format!("schemaType: JSON\n  {field}"), &text)).await.ok();
        site.until("a", "InSync").await["status"]["advice"][0]["code"].clone()
    };

    assert_eq!(advice_with("").await, "RemoteReference");
    assert_eq!(advice_with("driftPolicy: Ignore").await, "RemoteReference");
    assert!(advice_with("acknowledge: [{code: RemoteReference, reason: ours}]").await.is_null());
}
