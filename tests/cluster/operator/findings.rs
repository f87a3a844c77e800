//! Status says what a planned write would change.

use serde_json::json;
use test_support::changes::avro;
use test_support::fake::Flavour;

use crate::fixture::stage::Stage;

/// The subject was exported at NONE, and tightened by hand since.
#[tokio::test]
async fn review_of_the_adoption_guide_shows_a_level_that_would_be_loosened() {
    let (stage, fake) = Stage::with_fake("finding-adopt", Flavour::Confluent).await;
    let subject = stage.subject("orders");
    fake.behind("POST", &format!("/subjects/{subject}/versions"), json!({"schema": avro(&[])}));
    fake.behind("PUT", &format!("/config/{subject}"), json!({"compatibility": "FULL"}));
    stage.connect_and_wait(json!({"management": "Observe"})).await;
    stage.apply_all(&[stage.schema("orders", &avro(&[])), stage.config("orders", "NONE")]).await;
    stage.until_config_is("orders", "False", "Planned").await;

    let guide = std::fs::read_to_string(format!("{}/docs/guides/adopt.md", test_support::ROOT)).expect("the guide");
    let review = guide.lines().find_map(|line| line.strip_prefix("$ kubectl ").filter(|line| line.contains("PLAN:")));
    let output = stage.kubectl(review.expect("a command")).await;

    assert!(output.contains("to NONE, which accepts changes that FULL rejects"), "{output}");
    stage.end_without_vetting().await;
}
