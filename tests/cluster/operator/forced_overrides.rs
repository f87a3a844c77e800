//! An override writes no level where `force=true` works, and skips no other check.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fake, Fault};

use super::merged_settings::{normalizing_under, stored_config};
use crate::behaviour::overrides::offered;
use crate::fixture::orders::{V1, WITH_CURRENCY};

/// The writes since the log was cleared.
fn writes(fake: &Fake) -> Vec<String> {
    let writes = fake.log().into_iter().filter(|logged| logged.request.is_write());
    let is_forced = |query: &[(String, String)]| query.iter().any(|(name, _)| name == "force");
    writes.map(|logged| if is_forced(&logged.request.query) { "forced".to_owned() } else { logged.route }).collect()
}

#[tokio::test]
async fn override_is_one_request_and_is_recorded() {
    let (stage, fake) = normalizing_under("forced", "FULL_TRANSITIVE").await;
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    fake.clear_log();

    stage.apply_schema("orders", WITH_CURRENCY, block.clone()).await;

    let orders = stage.until_version("orders", 2).await;
    assert_eq!(writes(&fake), ["forced"]);
    assert_eq!(orders.object["status"]["override"]["version"], 2, "{orders}");
    stage.until_event("Schema", "orders", "Warning CompatibilityOverridden").await;
    stage.apply_schema("orders", &WITH_CURRENCY.replace("currency", "unit"), block).await;
    stage.until_schema_is("orders", "False", "Incompatible").await;
    assert_eq!(writes(&fake), ["forced"], "it admits no other change");
    stage.end().await;
}

#[rstest]
#[case::stricter_than_the_default("forced-fields-full", "FULL_TRANSITIVE")]
#[case::the_default("forced-fields-default", "BACKWARD")]
#[tokio::test]
async fn level_is_lowered_under_validate_fields_and_then_inherited_again(
    #[case] namespace: &str,
    #[case] global: &str,
) {
    let (stage, fake) = normalizing_under(namespace, global).await;
    fake.behind("PUT", "/config", json!({"validateFields": true}));
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    fake.clear_log();

    stage.apply_schema("orders", WITH_CURRENCY, block).await;

    stage.until_version("orders", 2).await;
    assert_eq!(writes(&fake), ["PUT /config/{}", "POST /subjects/{}/versions", "PUT /config/{}"]);
    assert_eq!(stored_config(&stage, &fake), json!({"normalize": true}));
    stage.end().await;
}

#[tokio::test]
async fn level_is_lowered_if_the_registry_ignores_the_parameter() {
    let (stage, fake) = normalizing_under("forced-ignored", "FULL").await;
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    fake.clear_log();
    fake.fail("POST /subjects/{}/versions", 1, Fault::Reply(Answer::error(409, 409, "incompatible")));

    stage.apply_schema("orders", WITH_CURRENCY, block).await;

    stage.until_version("orders", 2).await;
    assert_eq!(writes(&fake), ["forced", "PUT /config/{}", "POST /subjects/{}/versions", "PUT /config/{}"]);
    assert_eq!(stored_config(&stage, &fake), json!({"normalize": true}));
    stage.end().await;
}

#[tokio::test]
async fn forced_request_without_an_answer_is_not_repeated() {
    let (stage, fake) = normalizing_under("forced-unanswered", "FULL").await;
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    fake.clear_log();
    fake.fail("POST /subjects/{}/versions", 1, Fault::DoneReset);

    stage.apply_schema("orders", WITH_CURRENCY, block).await;

    assert_eq!(stage.until_version("orders", 2).await.object["status"]["override"]["version"], 2);
    assert_eq!(writes(&fake), ["forced"]);
    stage.end().await;
}

/// The server's default may turn `validateFields` on, which no config shows.
#[tokio::test]
async fn subject_that_reserves_fields_is_not_forced() {
    let (stage, fake) = normalizing_under("forced-reserved", "FULL").await;
    fake.behind("PUT", "/config", json!({"defaultMetadata": {"properties": {"confluent:reserved": "note"}}}));
    stage.register("orders", V1, 1).await;
    let block = offered(&stage).await;
    fake.clear_log();

    stage.apply_schema("orders", WITH_CURRENCY, block).await;

    stage.until_version("orders", 2).await;
    assert_eq!(writes(&fake), ["PUT /config/{}", "POST /subjects/{}/versions", "PUT /config/{}"]);
    stage.end().await;
}
