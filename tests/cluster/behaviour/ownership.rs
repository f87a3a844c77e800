//! Conflicting writers to one subject: an external client or a second resource.

use serde_json::json;
use test_support::harness::until_next_second;

use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY_FIXED};
use crate::fixture::stage::Stage;

/// Reads the version that the command at the end of a message prints.
async fn printed_text(stage: &Stage<'_>, message: &str) -> String {
    let url = message.split("curl -fsS ").nth(1).and_then(|rest| rest.strip_suffix(" | jq -r .schema")).expect(message);
    let path = url.strip_prefix(stage.registry.url()).expect(url);
    stage.registry.get(path).await["schema"].as_str().expect("a text").to_owned()
}

#[tokio::test]
async fn external_version_is_reported_as_drift_until_it_is_ignored_or_adopted() {
    let stage = Stage::new("foreign").await;
    stage.watch_for_drift().await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;

    stage.registry.register(&stage.subject("orders"), "AVRO", WITH_COUPON).await.ok();
    let orders = stage.until_schema_is("orders", "False", "Drifted").await;
    assert!(orders.is("Drifted") && orders.is("Stalled"));
    assert!(orders.message().contains(r#"(version 2 adds field "coupon")"#), "{}", orders.message());
    let external_text = printed_text(&stage, orders.message()).await;
    assert_eq!((orders.latest(), orders.applied()), (Some(2), Some(1)));

    stage.patch("Schema", "orders", json!({"spec": {"driftPolicy": "Ignore"}})).await;
    let orders = stage.until_schema_is("orders", "True", "Superseded").await;
    assert_eq!((orders.latest(), orders.applied(), orders.is("Drifted")), (Some(2), Some(1), false));

    // Adopt the external version by copying it into the spec.
    stage.apply(&stage.schema("orders", &external_text)).await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(orders.applied(), Some(2));
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2]);
    stage.end().await;
}

#[tokio::test]
async fn change_that_overwrites_an_external_version_needs_adoption_update() {
    let stage = Stage::new("overwrites").await;
    stage.watch_for_drift().await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.registry.register(&stage.subject("orders"), "AVRO", WITH_COUPON).await.ok();

    stage.apply(&stage.schema("orders", WITH_CURRENCY_FIXED)).await;
    let orders = stage.until_schema_is("orders", "False", "OverwritesForeign").await;
    assert!(orders.is("Stalled") && orders.message().contains("version 2"), "{orders}");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2]);

    stage.patch("Schema", "orders", json!({"spec": {"adoption": "Update"}})).await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(orders.latest(), Some(3));
    stage.end().await;
}

#[tokio::test]
async fn subject_with_a_different_schema_is_adopted_only_with_adoption_update() {
    let stage = Stage::new("not-adopted").await;
    stage.registry.register(&stage.subject("orders"), "AVRO", V1).await.ok();

    stage.apply(&stage.schema("orders", WITH_COUPON)).await;
    let orders = stage.until_schema_is("orders", "False", "NotAdopted").await;
    assert!(orders.is("Stalled") && orders.message().contains("version 1"), "{orders}");
    assert!(!printed_text(&stage, orders.message()).await.contains("coupon"));
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);

    stage.patch("Schema", "orders", json!({"spec": {"adoption": "Update"}})).await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(orders.latest(), Some(2));
    stage.end().await;
}

/// A registry may accept the text without its references, leaving it unreadable.
#[tokio::test]
async fn version_with_references_is_not_replaced_by_a_spec_that_omits_them() {
    const MONEY: &str = "syntax = \"proto3\"; package common; message Money { int64 units = 1; }";
    const BILL: &str = "syntax = \"proto3\"; import \"common/money.proto\"; message Bill { common.Money amount = 1; }";
    let stage = Stage::new("referring").await;
    let (money, bills) = (stage.subject("money"), stage.subject("bills"));
    stage.registry.register(&money, "PROTOBUF", MONEY).await.ok();
    let references = json!([{"name": "common/money.proto", "subject": money, "version": 1}]);
    stage.registry.register_referring(&bills, "PROTOBUF", BILL, references).await.ok();
    let schema = |name: &str, adoption: &str, text: &str| {
        let subject = stage.subject(name);
        let spec = json!({"subject": subject, "schemaType": "PROTOBUF", "adoption": adoption, "schema": text});
        stage.resource("Schema", name, spec)
    };

    for (name, versions) in [("bills", vec![1]), ("new-bills", vec![])] {
        stage.apply(&schema(name, "Update", BILL)).await;
        let rejected = stage.until_schema_is(name, "False", "InvalidSchema").await;
        let message = rejected.message();
        assert!(message.contains("common.Money") && message.contains("add it to spec.references"), "{message}");
        assert_eq!(stage.registry.versions(&stage.subject(name)).await, versions, "{name}");
    }

    let whole = MONEY.replace("package common; ", "") + " message Bill { Money amount = 1; }";
    stage.apply(&schema("bills", "IfLatest", &whole)).await;
    let waiting = stage.until_schema_is("bills", "False", "NotAdopted").await;
    assert!(waiting.message().contains("its references in spec.references"), "{waiting}");
    stage.end().await;
}

#[tokio::test]
async fn new_resource_with_an_older_version_does_not_roll_the_subject_back() {
    let stage = Stage::new("not-latest").await;
    stage.registry.register(&stage.subject("orders"), "AVRO", V1).await.ok();
    stage.registry.register(&stage.subject("orders"), "AVRO", WITH_COUPON).await.ok();

    let stale = stage.schema("orders", V1);
    for adoption in ["IfLatest", "Update"] {
        stage.apply(&stale).await;
        stage.patch("Schema", "orders", json!({"spec": {"adoption": adoption, "readyWhen": "Latest"}})).await;
        let orders = stage.until_schema_is("orders", "False", "NotLatest").await;
        assert!(orders.is("Stalled"), "{orders}");
        assert!(
            orders.message().contains("version 1") && orders.message().contains(r#"2 adds field "coupon""#),
            "{orders}"
        );
        assert!(printed_text(&stage, orders.message()).await.contains("coupon"));
    }
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1, 2]);
    stage.end().await;
}

#[tokio::test]
async fn externally_deleted_subject_is_reported_and_not_registered_again() {
    let stage = Stage::new("missing").await;
    stage.watch_for_drift().await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.vet().await;

    stage.registry.delete(&stage.subject("orders")).await;
    let orders = stage.until_schema_is("orders", "False", "VersionMissing").await;
    assert!(orders.is("Stalled"), "{orders}");
    assert_eq!((orders.latest(), orders.applied()), (None, Some(1)));
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, Vec::<i64>::new());

    assert!(orders.message().contains("by accident, set driftPolicy: Revert"), "{orders}");
    stage.patch("Schema", "orders", json!({"spec": {"driftPolicy": "Revert"}})).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.end().await;
}

#[tokio::test]
async fn a_subject_whose_latest_version_is_the_spec_is_adopted_without_a_write() {
    let stage = Stage::new("adopted").await;
    stage.registry.register(&stage.subject("orders"), "AVRO", V1).await.ok();
    stage.apply(&stage.schema("orders", V1)).await;
    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!((orders.latest(), orders.applied()), (Some(1), Some(1)));
    assert_eq!(stage.writes().await, 0);
    stage.end().await;
}

#[tokio::test]
async fn older_schema_owns_the_subject_and_the_newer_takes_over_after_its_deletion() {
    let stage = Stage::new("conflict").await;
    let shared = stage.subject("orders");
    let claim = |name: &str, text: &str| stage.resource("Schema", name, json!({"subject": shared, "schema": text}));
    stage.apply(&claim("older", V1)).await;
    stage.until_schema_is("older", "True", "InSync").await;
    until_next_second().await;

    stage.apply(&claim("younger", WITH_COUPON)).await;
    let younger = stage.until_schema_is("younger", "False", "SubjectConflict").await;
    assert!(younger.is("Stalled") && younger.message().contains(r#"by Schema "older" in this namespace"#), "{younger}");
    assert_eq!(stage.registry.versions(&shared).await, [1]);
    assert!(stage.record.newest("Schema", "older").unwrap().is("Ready"));

    stage.delete("Schema", "older").await;
    let younger = stage.until_schema_is("younger", "False", "NotAdopted").await;
    assert!(younger.message().contains("version 1"), "{younger}");
    stage.patch("Schema", "younger", json!({"spec": {"adoption": "Update"}})).await;
    stage.until_schema_is("younger", "True", "InSync").await;
    assert_eq!(stage.registry.versions(&shared).await, [1, 2]);
    stage.end().await;
}

#[tokio::test]
async fn the_owner_of_a_subject_in_another_namespace_is_not_named() {
    let (ours, theirs) = tokio::join!(Stage::new("conflict-ours"), Stage::new("conflict-theirs"));
    let spec = json!({"subject": "conflict-of-two-namespaces", "schema": V1});
    ours.apply(&ours.resource("Schema", "secret-name", spec.clone())).await;
    ours.until_schema_is("secret-name", "True", "InSync").await;
    until_next_second().await;

    theirs.apply(&theirs.resource("Schema", "orders", spec)).await;
    let loser = theirs.until_schema_is("orders", "False", "SubjectConflict").await;
    assert_eq!(loser.object["status"]["ownedElsewhere"], true);
    assert!(loser.message().contains("another namespace"), "{loser}");
    assert!(!loser.object["status"].to_string().contains("secret-name"), "{loser}");
    ours.end().await;
    theirs.end().await;
}

#[tokio::test]
async fn older_of_two_subject_configs_sets_the_level() {
    let stage = Stage::new("config-conflict").await;
    let subject = stage.subject("orders");
    let config = |name, level| {
        stage.resource("SubjectConfig", name, json!({"subject": stage.subject("orders"), "compatibility": level}))
    };
    stage.apply(&config("older", "FULL")).await;
    stage.until_config_is("older", "True", "InSync").await;
    until_next_second().await;
    stage.apply(&config("younger", "NONE")).await;
    let younger = stage.until_config_is("younger", "False", "SubjectConflict").await;
    assert_eq!(younger.object["status"]["ownedElsewhere"], false);
    assert!(younger.is("Stalled") && younger.message().contains(r#"by SubjectConfig "older""#), "{younger}");
    assert_eq!(stage.registry.level(&subject).await.as_deref(), Some("FULL"));

    stage.delete("SubjectConfig", "older").await;
    stage.until_config_is("younger", "True", "InSync").await;
    assert_eq!(stage.registry.level(&subject).await.as_deref(), Some("NONE"));
    stage.end().await;
}
