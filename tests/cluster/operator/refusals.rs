//! Refusals whose error code usually means something else.

use rstest::rstest;
use test_support::fake::{Answer, Fault, Flavour};

use crate::fixture::orders::V1;
use crate::fixture::stage::Stage;

#[rstest]
#[case::rules_on_cloud(403, 403, "Upgrade to Stream Governance Advanced package to use schema rules", "InvalidSchema")]
#[case::associated_reference(422, 42205, "Cannot reference a strongly associated subject", "InvalidSchema")]
#[case::tag_that_the_catalog_lacks(422, 42250, "The schema has embedded tags that do not exist", "InvalidSchema")]
#[case::mode_that_has_just_ended(422, 42205, "Subject orders is in read-only mode", "RegistryReadOnly")]
#[tokio::test]
async fn refusal_is_reported_as_what_it_is(
    #[case] status: u16,
    #[case] code: i64,
    #[case] message: &str,
    #[case] reason: &str,
) {
    let (stage, fake) = Stage::with_fake(&format!("refusal-{code}-{reason}").to_lowercase(), Flavour::Confluent).await;
    fake.fail("POST /subjects/{}/versions", usize::MAX, Fault::Reply(Answer::error(status, code, message)));

    stage.apply(&stage.schema("orders", V1)).await;

    let refused = stage.until_message("Schema", "orders", message).await;
    assert_eq!(refused.reason(), reason, "{refused}");
    stage.end().await;
}
