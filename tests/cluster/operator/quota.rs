//! Confluent Cloud's quota of schemas is not a fault of the schema.

use test_support::fake::{Answer, Fault, Flavour};

use crate::fixture::orders::V1;
use crate::fixture::stage::Stage;

#[tokio::test]
async fn a_schema_over_the_quota_is_registered_once_there_is_room() {
    let (stage, fake) = Stage::with_fake("schema-quota", Flavour::Confluent).await;
    let full = Answer::error(422, 403, "Schema Limit Exceeded");
    fake.fail("POST /subjects/{}/versions", usize::MAX, Fault::Reply(full));

    stage.apply(&stage.schema("orders", V1)).await;

    let blocked = stage.until_decided("Schema", "orders").await;
    assert!(blocked.reason() == "RegistryError" && blocked.message().contains("quota of schemas"), "{blocked}");
    assert!(!blocked.message().contains("delete"), "deleting versions can make messages unreadable: {blocked}");
    fake.heal();
    stage.until_version("orders", 1).await;
    stage.end().await;
}
