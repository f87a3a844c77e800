//! A Schema is Ready at an earlier version, so the pods of a reverted release return.

use serde_json::{Value, json};
use test_support::fake::Flavour;
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::record;

use crate::behaviour::consumers::reading;
use crate::fixture::judge::engine;
use crate::fixture::orders::{LIST, V1, WITH_COUPON};
use crate::fixture::stage::{Stage, with_spec};

fn backward() -> Value {
    json!({"compatibility": "BACKWARD"})
}

async fn release(stage: &Stage<'_>, name: &str, text: &str, version: i64) {
    stage.apply_schema(name, text, backward()).await;
    stage.until_version(name, version).await;
}

/// Applies a text, and asserts that it is Ready as this earlier version.
async fn revert(stage: &Stage<'_>, name: &str, text: &str, version: i64) -> Value {
    stage.apply_schema(name, text, backward()).await;
    let reverted = stage.until_decided("Schema", name).await;
    assert_eq!((reverted.state("Ready"), reverted.reason()), ("True", "EarlierVersion"), "{reverted}");
    let id = &stage.registry.version(&stage.subject(name), version).await.expect("the version exists")["id"];
    assert_eq!(reverted.object["status"]["earlierVersion"], json!({"version": version, "id": id}));
    reverted.object["status"].clone()
}

fn status_enum(symbols: &[&str]) -> String {
    json!({"type": "enum", "name": "Status", "symbols": symbols}).to_string()
}

async fn confluent(namespace: &str) -> (Stage<'static>, test_support::fake::Fake) {
    let (stage, fake) = Stage::with_fake(namespace, Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    (stage, fake)
}

#[tokio::test]
async fn revert_is_ready_on_a_registry_that_cannot_promote() {
    let stage = Stage::new("revert-in-place").await;
    release(&stage, "orders", V1, 1).await;
    release(&stage, "orders", WITH_COUPON, 2).await;

    let status = revert(&stage, "orders", V1, 1).await;

    assert_eq!((&status["lastApplied"]["version"], &status["compatibility"]["compatible"]), (&json!(2), &json!(true)));
    stage.until_event("Schema", "orders", "Warning EarlierVersion: ").await;
    stage.apply_schema("orders", &record("Order", "id:string coupon:int=0"), backward()).await;
    let conflict = stage.until_schema_is("orders", "False", "Incompatible").await;
    assert!(conflict.message().contains("version 2 was reverted in git"), "{conflict}");
    release(&stage, "orders", &record("Order", "id:string note:int=0"), 3).await;
    assert!(stage.until_version("orders", 3).await.object["status"]["earlierVersion"].is_null());
    stage.end().await;
}

#[tokio::test]
async fn revert_of_an_enum_symbol_is_ready_and_stays_so_through_an_outage() {
    let (stage, fake) = confluent("revert-symbol").await;
    release(&stage, "status", &status_enum(&["PAID"]), 1).await;
    release(&stage, "status", &status_enum(&["PAID", "REFUNDED"]), 2).await;

    let status = revert(&stage, "status", &status_enum(&["PAID"]), 1).await;

    assert_eq!(status["compatibility"]["compatible"], false);
    let writes = stage.writes().await;
    fake.fail("POST /compatibility/subjects/{}/versions", usize::MAX, test_support::fake::Fault::Reset);
    stage.pass_drift_checks().await;
    fake.heal();
    fake.stop();
    stage.until_registry_is("default", "False", "RegistryUnavailable").await;
    fake.restart().await;
    stage.until_registry_is("default", "True", "Connected").await;
    stage.pass_drift_checks().await;
    assert_eq!(stage.until_decided("Schema", "status").await.object["status"], status);
    assert_eq!(stage.writes().await, writes);
    stage.end().await;
}

#[tokio::test]
async fn protobuf_field_is_reverted_although_apicurio_rejects_its_removal() {
    let stage = Stage::new("revert-protobuf").await;
    let message = |fields: &str| format!("syntax = \"proto3\";\nmessage Order {{ string id = 1; {fields} }}");
    let protobuf = json!({"schemaType": "PROTOBUF", "compatibility": "BACKWARD"});
    for (version, fields) in [(1, ""), (2, "string note = 2;")] {
        stage.apply_schema("orders", &message(fields), protobuf.clone()).await;
        stage.until_version("orders", version).await;
    }

    stage.apply_schema("orders", &message(""), protobuf).await;

    let reverted = stage.until_decided("Schema", "orders").await;
    assert_eq!(reverted.reason(), "EarlierVersion", "{reverted}");
    stage.end().await;
}

#[tokio::test]
async fn number_that_a_revert_has_dropped_is_not_reused() {
    let (stage, _fake) = Stage::with_fake("revert-number", Flavour::Karapace).await;
    let message = |fields: &str| format!("syntax = \"proto3\";\nmessage Order {{ string id = 1; {fields} }}");

    for (fields, reason) in
        [("", "InSync"), ("string note = 2;", "InSync"), ("", "EarlierVersion"), ("string extra = 2;", "LosesData")]
    {
        stage.apply_schema("orders", &message(fields), json!({"schemaType": "PROTOBUF"})).await;
        let orders = stage.until_decided("Schema", "orders").await;
        assert_eq!(orders.reason(), reason, "{orders}");
    }
    stage.end().await;
}

#[tokio::test]
async fn version_of_another_client_after_a_revert_ends_readiness() {
    let stage = Stage::new("revert-then-drift").await;
    for (text, version) in [(V1, 1), (WITH_COUPON, 2)] {
        release(&stage, "orders", text, version).await;
    }
    revert(&stage, "orders", V1, 1).await;

    stage.registry.register(&stage.subject("orders"), "AVRO", &record("Order", "id:string note:int=0")).await.ok();

    let drifted = stage.recheck("orders").await;
    assert_eq!((drifted.state("Ready"), drifted.reason()), ("False", "NotLatest"), "{drifted}");
    stage.end().await;
}

#[tokio::test]
async fn ready_when_latest_stalls_a_revert_that_cannot_become_the_latest() {
    let stage = Stage::new("revert-strict").await;
    for (text, version) in [(V1, 1), (WITH_COUPON, 2)] {
        release(&stage, "orders", text, version).await;
    }

    stage.apply_schema("orders", V1, json!({"compatibility": "BACKWARD", "readyWhen": "Latest"})).await;

    let stalled = stage.until_schema_is("orders", "False", "NotLatest").await;
    assert!(stalled.message().len() <= 300 && stalled.message().contains("set spec.readyWhen"), "{stalled}");
    stage.end().await;
}

#[tokio::test]
async fn blocking_consumer_holds_a_revert_until_it_no_longer_reads_the_field() {
    let stage = Stage::new("revert-held").await;
    release(&stage, "orders", V1, 1).await;
    release(&stage, "orders", &record("Order", "id:string note:int=0"), 2).await;
    stage.apply(&reading(&stage, "invoicing", "note:int=0", "Block")).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;

    stage.apply_schema("orders", V1, backward()).await;

    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "BreaksConsumers");
    stage.apply(&reading(&stage, "invoicing", "id:string", "Block")).await;
    stage.until_schema_is("orders", "True", "EarlierVersion").await;
    stage.end().await;
}

#[tokio::test]
async fn ready_when_registered_leaves_a_drifted_schema_ready_for_a_hotfix() {
    let (stage, _fake) = confluent("revert-drift").await;
    stage.apply_schema("orders", V1, json!({"readyWhen": "Registered"})).await;
    stage.until_version("orders", 1).await;

    stage.registry.register(&stage.subject("orders"), "AVRO", WITH_COUPON).await.ok();

    let drifted = stage.until_message("Schema", "orders", "another client registered version 2").await;
    assert!(drifted.is("Ready") && drifted.is("Drifted") && !drifted.is("Stalled"), "{drifted}");
    stage.until_event("Schema", "orders", "Warning Drifted: ").await;
    stage.end().await;
}

#[tokio::test]
async fn new_resource_at_an_earlier_version_can_be_edited() {
    let (stage, _fake) = confluent("revert-recreated").await;
    for fields in ["id:string", "id:string a:int=0"] {
        stage.registry.register(&stage.subject("orders"), "AVRO", &record("Order", fields)).await.ok();
    }

    revert(&stage, "orders", V1, 1).await;

    assert_eq!(stage.registry.level(&stage.subject("orders")).await, None);
    release(&stage, "orders", &record("Order", "id:string a:int=0 b:int=0"), 3).await;
    stage.end().await;
}

#[tokio::test]
async fn references_resolve_to_the_reverted_version_and_followers_return() {
    let (stage, _fake) = confluent("revert-shared").await;
    let user = |name: &str, follow: &str| {
        let references = json!([{"name": "Status", "schemaRef": {"name": "status"}, "follow": follow}]);
        let schema = stage.schema(name, &record(name, "status:Status"));
        with_spec(schema, json!({"references": references}))
    };
    release(&stage, "status", &status_enum(&["PAID"]), 1).await;
    stage.apply(&user("follower", "Always")).await;
    stage.until_version("follower", 1).await;
    release(&stage, "status", &status_enum(&["PAID", "REFUNDED"]), 2).await;
    stage.until_version("follower", 2).await;

    revert(&stage, "status", &status_enum(&["PAID"]), 1).await;

    stage.until_schema_is("follower", "True", "EarlierVersion").await;
    stage.apply(&user("newcomer", "OnOwnChange")).await;
    assert_eq!(stage.until_version("newcomer", 1).await.object["status"]["references"][0]["version"], 1);
    stage.end().await;
}

#[tokio::test]
async fn latest_version_of_a_reverted_subject_is_the_one_in_git() {
    let (stage, _fake) = confluent("revert-latest-in-git").await;
    release(&stage, "status", &status_enum(&["PAID"]), 1).await;
    release(&stage, "status", &status_enum(&["PAID", "REFUNDED"]), 2).await;
    revert(&stage, "status", &status_enum(&["PAID"]), 1).await;

    let references = json!([{"name": "Status", "subject": stage.subject("status"), "version": "latest"}]);
    stage.apply_schema("orders", &record("Order", "status:Status"), json!({"references": references})).await;

    assert_eq!(stage.until_version("orders", 1).await.object["status"]["references"][0]["version"], 1);
    stage.end().await;
}

#[tokio::test]
async fn reverted_follower_stays_where_it_is_while_its_shared_type_is_rejected() {
    let (stage, _fake) = confluent("revert-follower-stays").await;
    let references = json!([{"name": "Status", "schemaRef": {"name": "status"}, "follow": "Always"}]);
    release(&stage, "status", &status_enum(&["PAID"]), 1).await;
    let follower = json!({"references": references});
    stage.apply_schema("orders", &record("Order", "status:Status"), follower).await;
    stage.until_version("orders", 1).await;
    release(&stage, "status", &status_enum(&["PAID", "REFUNDED"]), 2).await;
    stage.until_version("orders", 2).await;
    revert(&stage, "status", &status_enum(&["PAID"]), 1).await;
    stage.until_schema_is("orders", "True", "EarlierVersion").await;

    let rejected_edit = async || {
        stage.apply_schema("status", &status_enum(&["OPEN"]), backward()).await;
        stage.until_schema_is("orders", "False", "Progressing").await;
    };
    stage.as_one_apply(rejected_edit).await;

    stage.until_schema_is("status", "False", "Incompatible").await;
    assert_eq!(stage.until_decided("Schema", "orders").await.reason(), "EarlierVersion");
    stage.end().await;
}

#[tokio::test]
async fn earlier_version_that_lacks_a_new_rule_is_not_the_spec() {
    let (stage, _fake) = confluent("revert-rule").await;
    release(&stage, "status", &status_enum(&["PAID"]), 1).await;
    release(&stage, "status", &status_enum(&["PAID", "REFUNDED"]), 2).await;
    let rule = json!({"name": "encrypt", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT"});

    let fields = json!({"readyWhen": "Registered", "ruleSet": {"domainRules": [rule]}});
    stage.apply_schema("status", &status_enum(&["PAID"]), fields).await;

    assert_eq!(stage.until_decided("Schema", "status").await.reason(), "Incompatible");
    stage.end().await;
}

#[tokio::test]
async fn rejected_edit_does_not_let_a_new_resource_roll_its_subject_back() {
    let (stage, _fake) = confluent("revert-never-backwards").await;
    for text in [V1, WITH_COUPON] {
        stage.registry.register(&stage.subject("orders"), "AVRO", text).await.ok();
    }

    let edit = record("Order", "id:int");
    for (text, reason) in [(V1, "EarlierVersion"), (&edit, "OverwritesForeign"), (V1, "EarlierVersion")] {
        stage.apply_schema("orders", text, json!({"readyWhen": "Registered", "driftPolicy": "Revert"})).await;
        let decided = stage.until_decided("Schema", "orders").await;
        assert!(decided.reason() == reason && !decided.message().contains("another client"), "{decided}");
    }
    assert_eq!(stage.writes().await, 0);
    stage.end().await;
}

#[tokio::test]
async fn accepted_version_becomes_the_latest_only_through_an_edit() {
    let (stage, _fake) = confluent("revert-settled").await;
    for symbols in [&["PAID"][..], &["PAID", "REFUNDED"], &["PAID"]] {
        stage.apply_schema("status", &status_enum(symbols), json!({"readyWhen": "Registered"})).await;
        stage.until_decided("Schema", "status").await;
    }

    stage.apply(&stage.config("status", "NONE")).await;

    let read =
        stage.until("Schema", "status", "at NONE", TIMEOUT, |it| it.text("/status/compatibility/level") == "NONE");
    assert_eq!(read.await.reason(), "EarlierVersion");
    assert_eq!(stage.recheck("status").await.latest(), Some(3));
    stage.end().await;
}

#[tokio::test]
async fn deleted_earlier_version_returns_as_its_message_says() {
    let (stage, _fake) = confluent("earlier-version-deleted").await;
    release(&stage, "status", &status_enum(&["PAID"]), 1).await;
    release(&stage, "status", &status_enum(&["PAID", "REFUNDED"]), 2).await;
    let id = revert(&stage, "status", &status_enum(&["PAID"]), 1).await["earlierVersion"]["id"].take();
    stage.registry.delete(&stage.subject("status")).await;
    stage.until_message("Schema", "status", "set driftPolicy: Revert").await;

    stage.patch("Schema", "status", json!({"spec": {"driftPolicy": "Revert"}})).await;

    assert_eq!(stage.until_version("status", 3).await.object["status"]["id"], id);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn shared_type_that_is_promoted_does_not_hide_the_earlier_version() {
    let (stage, _fake) = confluent("revert-promoted-type").await;
    let commit = |money: &str, symbols: &[&str]| {
        let status: Value = status_enum(symbols).parse().unwrap();
        let fields = json!([{"name": "total", "type": "Money"}, {"name": "status", "type": status}]);
        let order = json!({"type": "record", "name": "Order", "fields": fields}).to_string();
        let references = json!({"references": [{"name": "Money", "schemaRef": {"name": "money"}, "follow": "Always"}]});
        // The follower comes first. Otherwise it may follow the new shared type before its own edit has arrived.
        [with_spec(stage.schema("orders", &order), references), stage.schema("money", &record("Money", money))]
            .map(|schema| with_spec(schema, backward()))
    };
    stage.apply_together(&commit("cents:long", &["PAID"])).await;
    stage.until_version("orders", 1).await;
    stage.apply_together(&commit("cents:long tax:long=0", &["PAID", "REFUNDED"])).await;
    stage.until_version("orders", 2).await;

    stage.apply_together(&commit("cents:long", &["PAID"])).await;

    stage.until_version("money", 3).await;
    let orders = stage.until_decided("Schema", "orders").await;
    assert_eq!(orders.object["status"]["earlierVersion"]["version"], 1, "{orders}");
    stage.apply_schema("list", LIST, json!({"references": [{"name": "Order", "schemaRef": {"name": "orders"}}]})).await;
    assert_eq!(stage.until_version("list", 1).await.object["status"]["references"][0]["version"], 1);
    stage.end().await;
}

/// The text that a class sends which was generated with `stringType=String`.
fn as_java_sends_it(text: &str) -> String {
    text.replace(r#""string""#, r#"{"type": "string", "avro.java.string": "String"}"#)
}

#[tokio::test]
async fn java_producer_that_registers_its_own_variant_is_no_drift() {
    let (stage, _fake) = confluent("java-variant").await;
    let subject = stage.subject("orders");
    for (version, text) in [(1, V1), (3, WITH_COUPON)] {
        stage.register("orders", text, version).await;

        stage.registry.register(&subject, "AVRO", &as_java_sends_it(text)).await.ok();

        let orders = stage.until_message("Schema", "orders", "another client").await;
        assert!(orders.is("Ready") && !orders.is("Drifted"), "{orders}");
    }
    stage.register("orders", V1, 5).await;
    stage.end().await;
}

#[tokio::test]
async fn subject_of_a_java_producer_is_adopted_with_the_step_that_its_message_names() {
    let (stage, _fake) = confluent("java-onboarding").await;
    stage.registry.register(&stage.subject("orders"), "AVRO", &as_java_sends_it(V1)).await.ok();

    stage.apply(&stage.schema("orders", V1)).await;

    let unadopted = stage.until_schema_is("orders", "False", "NotAdopted").await;
    assert!(unadopted.message().contains("avro.java") && unadopted.message().contains("IfAdditive"), "{unadopted}");
    stage.apply_schema("orders", V1, json!({"adoption": "IfAdditive"})).await;
    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn earlier_version_is_the_newest_one_with_the_text() {
    let (stage, _fake) = confluent("revert-twice").await;
    let narrow = record("Order", "id:int");
    release(&stage, "orders", &narrow, 1).await;
    release(&stage, "orders", &record("Order", "id:int a:int=0"), 2).await;
    release(&stage, "orders", &narrow, 3).await;
    release(&stage, "orders", &record("Order", "id:long"), 4).await;

    revert(&stage, "orders", &narrow, 3).await;

    stage.end().await;
}
