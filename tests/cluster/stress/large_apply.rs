//! A large apply on Confluent asks a listing whether a subject is new, and still writes to no existing subject.

use serde_json::json;
use test_support::fake::{Answer, Fault, Flavour};
use test_support::harness::workspace::record;

use crate::fixture::stage::Stage;

const NEW_SCHEMAS: usize = 100;

#[rstest::rstest]
#[case::complete_listing("large-apply", None)]
#[case::gateway_that_lists_nothing("large-apply-empty", Some(Answer::ok(json!([]))))]
#[case::forbidden_listing("large-apply-forbidden", Some(Answer::json(403, json!({"error_code": 40301, "message": "no"}))))]
#[tokio::test]
async fn existing_subjects_and_aliases_are_left_alone(#[case] namespace: &str, #[case] listing: Option<Answer>) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    let (foreign, alias) = (stage.subject("foreign"), stage.subject("alias"));
    fake.behind("POST", &format!("/subjects/{foreign}/versions"), json!({"schema": record("R", "id:int")}));
    fake.behind("PUT", &format!("/config/{alias}"), json!({"alias": foreign}));
    let is_listing_usable = listing.is_none();
    if let Some(answer) = listing {
        fake.fail("GET /subjects", usize::MAX, Fault::Reply(answer));
    }

    let compatible = record("R", "id:int note:int=0");
    let new: Vec<_> = (0..NEW_SCHEMAS).map(|number| stage.schema(&format!("s{number:03}"), &compatible)).collect();
    stage.apply_all(&new).await;
    stage.until_all_are_ready(NEW_SCHEMAS).await;
    stage.apply_all(&[stage.schema("foreign", &compatible), stage.schema("alias", &compatible)]).await;

    stage.until_schema_is("foreign", "False", "NotAdopted").await;
    stage.until_schema_is("alias", "False", "InvalidSubject").await;
    assert_eq!(fake.count("POST /subjects/{}/versions"), NEW_SCHEMAS);
    // Without a listing, each Schema reads its latest version before and after its write.
    let latest_reads = fake.count("GET /subjects/{}/versions/latest");
    assert_eq!(latest_reads < 2 * NEW_SCHEMAS, is_listing_usable, "{latest_reads} reads");
    stage.end_without_vetting().await;
}
