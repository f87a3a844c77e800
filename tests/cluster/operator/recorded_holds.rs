//! A hold lasts until something releases it: no rollback, restore, deletion or earlier override ends it by accident.

use kube::api::Patch;
use reqwest::Method;
use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::{Workspace, record};

use crate::behaviour::consumers::{
    ORIGINAL, READS_USER_ID, RENAMED, hold_rename, offered, order, reading, register_with_consumer, until_consumer,
    until_held,
};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::{BRIEF, NEVER};

async fn stage(namespace: &str) -> (Stage<'static>, Fake) {
    Stage::with_fake(namespace, Flavour::Confluent).await
}

/// Waits until the Schema names this cause of a hold. A registered version fails the test without a timeout.
async fn until_waiting(stage: &Stage<'_>, part: &str) {
    let is_decided = |orders: &Snapshot| orders.is("Ready") || orders.message().contains(part);
    let orders = stage.until("Schema", "orders", part, TIMEOUT, is_decided).await;
    assert_eq!(orders.reason(), "WaitingForConsumers", "{orders}");
}

#[tokio::test]
async fn rollback_of_a_consumer_does_not_move_its_reference_past_the_subject() {
    let (stage, _fake) = stage("hold-rollback").await;
    let references = |follow: &str| json!([{"name": "Money", "schemaRef": {"name": "money"}, "follow": follow}]);
    let invoicing = |fields: &str| {
        with_spec(reading(&stage, "invoicing", fields, "Block"), json!({"references": references("OnOwnChange")}))
    };
    stage.register("money", &record("Money", "cents:long=0"), 1).await;
    stage.apply_schema("orders", &order("id:string total:Money"), json!({"references": references("Always")})).await;
    stage.until_version("orders", 1).await;
    stage.apply(&invoicing("id:string total:Money")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.register("money", &record("Money", "units:long=0"), 2).await;
    stage.until_schema_is("orders", "False", "BreaksConsumers").await;

    stage.apply(&invoicing("total:Money")).await;

    let consumer = stage.until_consumer_is("invoicing", "True", "Readable").await;
    assert_eq!(consumer.object["status"]["references"][0]["version"], 1, "{consumer}");
    stage.pass_drift_checks().await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn rollback_of_a_pin_returns_to_the_shared_type_of_the_subject() {
    let (stage, _fake) = stage("hold-unpinned").await;
    let consumer = |name: &str, reference: Value| {
        with_spec(reading(&stage, name, "total:Money", "Block"), json!({"references": [reference]}))
    };
    let by_name = json!({"name": "Money", "schemaRef": {"name": "money"}});
    let following = json!([{"name": "Money", "schemaRef": {"name": "money"}, "follow": "Always"}]);
    stage.register("money", &record("Money", "cents:long=0"), 1).await;
    stage.apply_schema("orders", &order("total:Money"), json!({"references": following})).await;
    stage.until_version("orders", 1).await;
    // The second consumer keeps the change held, as the pods of a failed rollout would.
    for name in ["invoicing", "shipping"] {
        stage.apply(&consumer(name, by_name.clone())).await;
        stage.until_consumer_is(name, "True", "Readable").await;
    }
    stage.register("money", &record("Money", "units:long=0"), 2).await;
    stage.until_schema_is("orders", "False", "BreaksConsumers").await;
    stage
        .apply(&consumer("invoicing", json!({"name": "Money", "subject": stage.subject("money"), "version": 2})))
        .await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;

    stage.apply(&consumer("invoicing", by_name)).await;

    let rolled_back = stage.until_consumer_is("invoicing", "True", "Readable").await;
    assert_eq!(rolled_back.object["status"]["references"][0]["version"], 1, "{rolled_back}");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_whose_connection_is_not_identified_keeps_holding() {
    let (stage, fake) = stage("hold-unidentified").await;
    fake.set_cluster_id("hold-unidentified");
    stage.connect_and_wait(json!({"driftCheckSeconds": 5, "limits": {"requestsPerSecond": 999}})).await;
    let other_name = fake.another_node().await;
    let header = json!({"headers": [{"name": "X-Key", "secretKeyRef": {"name": "key", "key": "key"}}]});
    stage.apply(&with_spec(stage.registry_resource("own", &other_name.url()), header)).await;
    stage.until_registry_is("own", "False", "InvalidCredentials").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    let consumer = reading(&stage, "invoicing", READS_USER_ID, "Block");
    stage.apply(&with_spec(consumer, json!({"registryRef": {"name": "own"}}))).await;
    stage.until_consumer_is("invoicing", "False", "InvalidCredentials").await;

    stage.apply(&stage.schema("orders", &order(RENAMED))).await;

    until_waiting(&stage, "cannot be evaluated").await;
    stage.apply_secret("key", json!({"key": "value"})).await;
    stage.until_schema_is("orders", "False", "BreaksConsumers").await;
    stage.end().await;
}

#[tokio::test]
async fn consumer_of_an_alias_holds_the_changes_of_its_target() {
    let (stage, _fake) = stage("hold-alias").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.registry.put("/config/purchases", json!({"alias": stage.subject("orders")})).await;
    stage
        .apply(&with_spec(reading(&stage, "invoicing", READS_USER_ID, "Block"), json!({"subject": "purchases"})))
        .await;
    let consumer = stage.until_decided("SchemaConsumer", "invoicing").await;
    assert_eq!((consumer.reason(), consumer.text("/status/aliasOf")), ("Readable", &*stage.subject("orders")));

    hold_rename(&stage).await;

    until_consumer(&stage, "invoicing", "holding", |own| own.text("/status/waitingChange/field") == "user_id").await;
    stage.end().await;
}

#[rstest]
#[tokio::test]
async fn restored_schema_waits_for_the_holder_that_its_status_names(#[values(true, false)] comes_back: bool) {
    let (stage, fake) = stage(&format!("hold-restored-{comes_back}")).await;
    register_with_consumer(&stage, "Block").await;
    let mut status = hold_rename(&stage).await.object["status"].clone();
    // The operator sees this consumer being deleted, so the restored status names another one.
    status["consumers"]["broken"][0]["consumer"] = json!(format!("{}/restored", stage.namespace));
    stage.delete("Schema", "orders").await;
    stage.delete("SchemaConsumer", "invoicing").await;
    stage.set_timings(|timings| timings.missing_holder = NEVER);
    // The pause stands for the moment between the creation of an object and the restore of its status.
    let mut paused = stage.schema("orders", &order(RENAMED));
    paused["metadata"]["annotations"] = json!({"schemaregistrar.dev/paused": "true"});
    stage.apply(&paused).await;
    test_support::harness::until("the pause", TIMEOUT, async || {
        stage.record.newest("Schema", "orders").filter(|orders| orders.reason() == "Paused").ok_or("not yet")
    })
    .await;

    let patch = Patch::Merge(json!({"status": status}));
    stage.api("Schema").patch_status("orders", &Default::default(), &patch).await.unwrap();
    stage.apply(&stage.schema("orders", &order(RENAMED))).await;

    until_waiting(&stage, "is missing although its deletion was not seen").await;
    assert_eq!(fake.count("POST /subjects/{}/versions"), 1);
    if comes_back {
        stage.apply(&reading(&stage, "restored", READS_USER_ID, "Block")).await;
        stage.until_schema_is("orders", "False", "BreaksConsumers").await;
    } else {
        stage.retime(&[("Schema", "orders")], |timings| timings.missing_holder = BRIEF).await;
        stage.until_version("orders", 2).await;
    }
    stage.end_without_vetting().await;
}

#[rstest]
#[tokio::test]
async fn first_version_after_a_deletion_is_held(#[values(true, false)] is_permanent: bool) {
    let (stage, _fake) = stage(&format!("hold-recreated-{is_permanent}")).await;
    // An empty registry would look wiped.
    stage.registry.register("other", "AVRO", r#""string""#).await.ok();
    register_with_consumer(&stage, "Block").await;
    stage.vet().await;
    stage.delete("Schema", "orders").await;
    stage.registry.delete(&stage.subject("orders")).await;
    if is_permanent {
        stage
            .registry
            .send(Method::DELETE, &format!("/subjects/{}?permanent=true", stage.subject("orders")), None)
            .await
            .ok();
    }
    stage.until_consumer_is("invoicing", "False", "SubjectMissing").await;

    hold_rename(&stage).await;

    stage.apply(&stage.schema("orders", &order(ORIGINAL))).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.end_without_vetting().await;
}

#[rstest]
#[case::it_has_read_the_subject("orders", 1, "error[BreaksConsumers]")]
#[case::it_has_read_another_subject("refunds", 3, "would register the first version")]
#[tokio::test]
async fn plan_predicts_the_hold_of_a_first_version_from_the_status_of_a_consumer(
    #[case] read_before: &str,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let (stage, fake) = stage(&format!("hold-planned-{read_before}")).await;
    let mut consumer = reading(&stage, "invoicing", READS_USER_ID, "Block");
    consumer["status"] = json!({"subject": stage.subject(read_before), "latestVersion": 1});
    let input = format!("{consumer}\n---\n{}\n", stage.schema("orders", &order(RENAMED)));

    let output = Workspace::new().pipe(&format!("plan - --registry {}", fake.url()), &input).await;

    assert!(output.code == code && output.stdout.contains(expected), "{output:?}");
    stage.end_without_vetting().await;
}

#[rstest]
#[tokio::test]
async fn soft_deleted_latest_version_still_counts_as_what_producers_write(#[values(true, false)] is_recreated: bool) {
    let (stage, _fake) = stage(&format!("hold-deleted-latest-{is_recreated}")).await;
    stage.watch_for_drift().await;
    stage.register("orders", &order("id:string"), 1).await;
    stage.register("orders", &order(&format!("id:string {READS_USER_ID}")), 2).await;
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.vet().await;
    stage.registry.send(Method::DELETE, &format!("/subjects/{}/versions/2", stage.subject("orders")), None).await.ok();
    stage.until_schema_is("orders", "False", "VersionMissing").await;
    if is_recreated {
        stage.delete("Schema", "orders").await;
    }

    let renamed = order(r#"id:string buyerId:string="""#);
    stage.apply_schema("orders", &renamed, json!({"adoption": "Update"})).await;

    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "BreaksConsumers");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn soft_deleted_latest_version_that_cannot_be_loaded_releases_nothing() {
    let (stage, _fake) = stage("hold-deleted-reference").await;
    let (orders, money) = (stage.subject("orders"), stage.subject("money"));
    stage.registry.register(&money, "AVRO", &record("Money", "cents:long")).await.ok();
    stage.registry.register(&orders, "AVRO", &order("id:string")).await.ok();
    stage.registry.set_level(&orders, "NONE").await;
    let references = json!([{"name": "Money", "subject": money, "version": 1}]);
    let with_total = order(&format!("{READS_USER_ID} total:Money"));
    stage.registry.register_referring(&orders, "AVRO", &with_total, references).await.ok();
    stage.registry.send(Method::DELETE, &format!("/subjects/{orders}/versions/2"), None).await.ok();
    stage.registry.delete(&money).await;
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;

    stage.apply_schema("orders", &order(r#"id:string buyerId:string="""#), json!({"adoption": "Update"})).await;

    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "BreaksConsumers");
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn holder_whose_alias_is_unresolved_for_lack_of_its_config_map_keeps_holding() {
    let (stage, _fake) = stage("hold-alias-unresolved").await;
    stage.watch_for_drift().await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.registry.put("/config/receipts", json!({"alias": stage.subject("orders")})).await;
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    hold_rename(&stage).await;
    let schema_from = json!({"configMapKeyRef": {"name": "absent", "key": "order.avsc"}});

    let spec = json!({"subject": "receipts", "schemaFrom": schema_from, "enforcement": "Block"});
    stage.apply(&stage.consumer("invoicing", spec)).await;

    until_waiting(&stage, "cannot be evaluated").await;
    stage.pass_drift_checks().await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_of_a_registered_version_does_not_hold_the_return_of_the_unchanged_text() {
    let (stage, _fake) = stage("hold-returning").await;
    stage.connect_and_wait(json!({"disposable": true})).await;
    stage.watch_for_drift().await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    let spec = json!({"subject": stage.subject("orders"), "version": 1, "enforcement": "Block"});
    stage.apply(&stage.consumer("invoicing", spec)).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.vet().await;
    let paused = |value: &str| json!({"metadata": {"annotations": {"schemaregistrar.dev/paused": value}}});
    stage.patch("Schema", "orders", paused("true")).await;
    stage.until_schema_is("orders", "Unknown", "Paused").await;
    stage.registry.delete(&stage.subject("orders")).await;
    let purge = format!("/subjects/{}?permanent=true", stage.subject("orders"));
    stage.registry.send(Method::DELETE, &purge, None).await.ok();
    stage.until_consumer_is("invoicing", "False", "SubjectMissing").await;

    stage.patch("Schema", "orders", paused("false")).await;

    stage.until_schema_is("orders", "True", "InSync").await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn first_version_of_a_new_subject_is_not_held() {
    let (stage, _fake) = stage("hold-new-subject").await;
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;
    stage.until_consumer_is("invoicing", "False", "SubjectMissing").await;
    stage.register("orders", &order(RENAMED), 1).await;
    stage.end().await;
}

#[tokio::test]
async fn override_that_was_used_does_not_pass_a_new_consumer() {
    let (stage, _fake) = stage("hold-spent").await;
    register_with_consumer(&stage, "Block").await;
    let mut permit = offered(&*hold_rename(&stage).await);
    stage.apply_schema("orders", &order(RENAMED), permit.clone()).await;
    stage.until_version("orders", 2).await;
    stage.register("orders", &order(ORIGINAL), 3).await;
    stage.apply(&reading(&stage, "shipping", READS_USER_ID, "Block")).await;
    stage.until_consumer_is("shipping", "True", "Readable").await;

    stage.apply_schema("orders", &order(RENAMED), permit.clone()).await;

    let held = until_held(&stage, "orders").await;
    let verdict = held.condition("Compatible").unwrap()["message"].as_str().unwrap();
    assert!(
        verdict.ends_with(r#"consumer "hold-spent/shipping" then; to pass it now, give the override a new reason"#),
        "{held}"
    );
    permit["override"]["reason"] = json!("shipping has agreed too");
    stage.apply_schema("orders", &order(RENAMED), permit).await;
    stage.until_version("orders", 4).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn when_unsure_holds_a_protobuf_field_that_gets_another_name() {
    let (stage, _fake) = stage("hold-unsure").await;
    let text = |name: &str| format!(r#"syntax = "proto3"; message Order {{ string id = 1; string {name} = 2; }}"#);
    let invoicing = |name: &str| {
        let spec =
            json!({"schemaType": "PROTOBUF", "schema": text(name), "enforcement": "Block", "whenUnsure": "Hold"});
        stage.consumer("invoicing", spec)
    };
    stage.apply_schema("orders", &text("email"), json!({"schemaType": "PROTOBUF"})).await;
    stage.apply(&invoicing("email")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;

    stage.apply_schema("orders", &text("coupon"), json!({"schemaType": "PROTOBUF"})).await;

    assert!(until_held(&stage, "orders").await.message().contains("whenUnsure: Hold"));
    stage.apply(&invoicing("coupon")).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn consumer_in_a_cluster_that_only_observes_says_that_it_cannot_hold() {
    let (stage, _fake) = stage("hold-observed").await;
    register_with_consumer(&stage, "Block").await;

    stage.connect_and_wait(json!({"management": "Observe"})).await;
    hold_rename(&stage).await;

    let has_advice = |consumer: &Snapshot| consumer.advice("RegistryNotWritten").is_some();
    let consumer = until_consumer(&stage, "invoicing", "advised", has_advice).await;
    assert_eq!((consumer.text("/status/enforcement"), consumer.text("/status/waitingChange/field")), ("Warn", ""));
    stage.end().await;
}

#[tokio::test]
async fn rollback_after_the_change_is_reported_to_both_teams() {
    let (stage, _fake) = stage("hold-too-late").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.register("orders", &order(RENAMED), 2).await;
    stage.register("orders", &order(&format!("{RENAMED} note:int=0")), 3).await;

    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;

    for (kind, name) in [("SchemaConsumer", "invoicing"), ("Schema", "orders")] {
        let event = stage.until_event(kind, name, "Warning FieldNoLongerWritten").await;
        assert!(event.contains(r#"field "user_id", which version 1 wrote and version 3 does not"#), "{event}");
    }
    stage.end().await;
}

#[tokio::test]
async fn consumer_reads_with_its_own_copy_of_a_shared_type() {
    let (stage, _fake) = stage("hold-imports").await;
    let invoicing = |fields: &str| {
        let imports = json!([{"name": "Money", "schema": record("Money", fields)}]);
        with_spec(reading(&stage, "invoicing", "total:Money", "Block"), json!({"imports": imports}))
    };
    let references = json!([{"name": "Money", "schemaRef": {"name": "money"}, "follow": "Always"}]);
    stage.register("money", &record("Money", "cents:long=0"), 1).await;
    stage.apply_schema("orders", &order("total:Money"), json!({"references": references})).await;
    stage.apply(&invoicing("cents:long=0")).await;
    let before = stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.register("money", &record("Money", "units:long=0"), 2).await;
    stage.until_schema_is("orders", "False", "BreaksConsumers").await;

    stage.apply(&invoicing("units:long=0")).await;

    stage.until_version("orders", 2).await;
    let after = stage.until_consumer_is("invoicing", "True", "Readable").await;
    assert_ne!(before.text("/status/fingerprint"), after.text("/status/fingerprint"));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn id_in_a_consumer_does_not_make_a_hard_delete_a_loss() {
    let (stage, _fake) = stage("consumer-hard-delete").await;
    register_with_consumer(&stage, "Warn").await;
    stage.patch("Schema", "orders", json!({"spec": {"deletionPolicy": "HardDelete"}})).await;
    stage.until_decided("Schema", "orders").await;

    stage.delete("Schema", "orders").await;

    stage.apply(&stage.schema("next", &order(ORIGINAL))).await;
    let next = stage.until_decided("Schema", "next").await;
    assert!(next.is("Ready"), "{next}");
    stage.end_without_vetting().await;
}
