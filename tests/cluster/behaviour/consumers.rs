//! How consumers block or warn about changes to their subject's Schema.

use std::sync::Arc;

use serde_json::{Value, json};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::record;

use crate::fixture::backend::default_url;
use crate::fixture::features::Feature;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::timings::BRIEF;
use crate::fixture::world::shared;

/// Every level accepts the change from this to [`RENAMED`]. The names are not alike, so it is no loss.
pub const ORIGINAL: &str = r#"id:string user_id:string="""#;
pub const RENAMED: &str = r#"id:string buyerId:string="""#;
pub const READS_USER_ID: &str = r#"user_id:string="""#;

pub fn order(fields: &str) -> String {
    record("Order", fields)
}

/// A consumer of `orders` that reads these fields.
pub fn reading(stage: &Stage<'_>, name: &str, fields: &str, enforcement: &str) -> Value {
    stage.consumer(name, json!({"schema": order(fields), "enforcement": enforcement, "contact": "#team-billing"}))
}

/// Registers `orders`, and adds the consumer `invoicing` of its field `user_id`.
pub async fn register_with_consumer(stage: &Stage<'_>, enforcement: &str) {
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.apply(&reading(stage, "invoicing", READS_USER_ID, enforcement)).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
}

/// Applies the rename, and waits until a consumer blocks it.
pub async fn hold_rename(stage: &Stage<'_>) -> Arc<Snapshot> {
    stage.apply(&stage.schema("orders", &order(RENAMED))).await;
    until_held(stage, "orders").await
}

pub async fn until_held(stage: &Stage<'_>, name: &str) -> Arc<Snapshot> {
    let held = stage.until_decided("Schema", name).await;
    assert_eq!(held.reason(), "BreaksConsumers", "{held}");
    held
}

pub async fn until_consumer(
    stage: &Stage<'_>,
    name: &str,
    what: &str,
    is: impl Fn(&Snapshot) -> bool,
) -> Arc<Snapshot> {
    stage.until("SchemaConsumer", name, what, TIMEOUT, is).await
}

pub fn offered(rejected: &Snapshot) -> Value {
    let message = rejected.condition("Compatible").and_then(|it| it["message"].as_str()).expect("a message");
    serde_saphyr::from_str(message.split_once("add to spec: ").expect("an offer").1).expect("YAML")
}

#[rstest::rstest]
#[tokio::test]
async fn breaking_change_waits_until_its_blocking_consumer_is_updated_or_deleted(
    #[values("updated", "deleted")] how: &str,
) {
    let stage = Stage::new(&format!("consumer-{how}")).await;
    register_with_consumer(&stage, "Block").await;

    let held = hold_rename(&stage).await;

    let name = format!("{}/invoicing", stage.namespace);
    let expected = format!(
        r#"consumer "{name}" (#team-billing) reads field "user_id", which this version no longer writes; keep the field, or update that consumer first"#
    );
    assert_eq!(held.message(), expected);
    let consumers = &held.object["status"]["consumers"];
    assert_eq!([&consumers["count"], &consumers["brokenCount"]], [1, 1], "{held}");
    assert_eq!([&consumers["broken"][0]["consumer"], &consumers["broken"][0]["field"]], [&name, "user_id"]);
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    stage.until_event("Schema", "orders", "Warning BreaksConsumers").await;
    stage.until_event("SchemaConsumer", "invoicing", "Warning ChangeWaiting").await;
    let waiting =
        until_consumer(&stage, "invoicing", "holding", |it| it.text("/status/waitingChange/field") == "user_id").await;
    assert!(waiting.is("Ready") && waiting.text("/status/waitingChange/fingerprint") == held.text("/status/candidate"));

    if how == "updated" {
        stage.apply(&reading(&stage, "invoicing", r#"buyerId:string="""#, "Block")).await;
    } else {
        stage.delete("SchemaConsumer", "invoicing").await;
    }

    // The drift check runs only every ten minutes, so a watch must have triggered this.
    let registered = stage.until_version("orders", 2).await;
    if how == "updated" {
        assert_eq!(registered.object["status"]["consumers"], json!({"count": 1}));
        let is_clear =
            |it: &Snapshot| ["waitingChange", "advice"].iter().all(|field| it.object["status"][field].is_null());
        until_consumer(&stage, "invoicing", "at version 2", |it| {
            it.is("Ready") && it.latest() == Some(2) && is_clear(it)
        })
        .await;
    } else {
        assert!(registered.object["status"]["consumers"].is_null(), "{registered}");
    }
    stage.end().await;
}

#[tokio::test]
async fn change_that_breaks_a_warn_consumer_is_registered_and_reported_to_both_teams() {
    let stage = Stage::new("consumer-warn").await;
    register_with_consumer(&stage, "Warn").await;

    let orders = stage.register("orders", &order(RENAMED), 2).await;

    assert!(
        orders.advice("BreaksConsumer").is_some_and(|it| it.contains(r#"(#team-billing) reads field "user_id""#)),
        "{orders}"
    );
    assert_eq!(orders.text("/status/consumers/broken/0/enforcement"), "Warn");
    assert!(stage.until_event("Schema", "orders", "Warning BreaksConsumer:").await.contains("invoicing"));
    assert!(stage.until_event("SchemaConsumer", "invoicing", "Warning BreakingChange").await.contains("user_id"));

    stage.apply(&reading(&stage, "invoicing", r#"buyerId:string="""#, "Warn")).await;
    let is_clear = |it: &Snapshot| {
        it.advice("BreaksConsumer").is_none() && it.object["status"]["consumers"] == json!({"count": 1})
    };
    stage.until("Schema", "orders", "without a broken consumer", TIMEOUT, is_clear).await;
    stage.end().await;
}

#[tokio::test]
async fn consumer_does_not_block_adding_a_field_or_removing_one_that_it_does_not_read() {
    let stage = Stage::new("consumer-unread").await;
    register_with_consumer(&stage, "Block").await;

    stage.register("orders", &order(&format!("{ORIGINAL} total:int=0")), 2).await;
    let orders = stage.register("orders", &order(READS_USER_ID), 3).await;

    assert_eq!(orders.object["status"]["consumers"], json!({"count": 1}));
    until_consumer(&stage, "invoicing", "at version 3", |it| it.is("Ready") && it.latest() == Some(3)).await;
    stage.end().await;
}

#[rstest::rstest]
#[tokio::test]
async fn order_of_a_schema_and_its_consumer_within_one_apply_does_not_matter(
    #[values("schema", "consumer")] first: &str,
) {
    let stage = Stage::new(&format!("consumer-order-{first}")).await;
    register_with_consumer(&stage, "Block").await;
    let apply_both = async |schema: &str, consumer: Value| {
        let mut both = [stage.schema("orders", &order(schema)), consumer];
        both.rotate_left(usize::from(first == "consumer"));
        stage.apply_together(&both).await;
    };

    // Neither side works with the other's old state: the consumer needs the new field.
    apply_both(RENAMED, reading(&stage, "invoicing", "buyerId:string", "Block")).await;

    stage.until_version("orders", 2).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    let stalled = stage.record.all().into_iter().find(|it| it.is("Stalled"));
    assert!(stalled.is_none(), "{}", stalled.unwrap());

    // A consumer that is applied together with the change blocks it.
    apply_both(r#"buyerId:string="""#, reading(&stage, "shipping", "id:string", "Block")).await;

    assert!(until_held(&stage, "orders").await.message().contains("/shipping\""));
    stage.end().await;
}

#[rstest::rstest]
#[case::compatible("compatible", RENAMED, "BreaksConsumers")]
#[case::incompatible("incompatible", "id:string buyerId:string", "Incompatible")]
#[tokio::test]
async fn override_bypasses_blocking_consumers_and_records_them(
    #[case] case: &str,
    #[case] fields: &str,
    #[case] reason: &str,
) {
    let stage = Stage::new(&format!("consumer-override-{case}")).await;
    register_with_consumer(&stage, "Block").await;
    stage.apply(&stage.schema("orders", &order(fields))).await;
    let rejected = stage.until_schema_is("orders", "False", reason).await;
    assert!(
        rejected.condition("Compatible").unwrap()["message"].to_string().contains("breaks consumers"),
        "{rejected}"
    );

    stage.apply_schema("orders", &order(fields), offered(&rejected)).await;

    let orders = stage.until_version("orders", 2).await;
    let (record, name) = (&orders.object["status"]["override"], format!("{}/invoicing", stage.namespace));
    assert_eq!((&record["version"], &record["consumers"]), (&json!(2), &json!([name])), "{orders}");
    assert!(stage.until_event("Schema", "orders", "Warning CompatibilityOverridden").await.contains(&name));
    stage.until_event("SchemaConsumer", "invoicing", "Warning BreakingChange").await;
    // The level is lowered only for a change that violates it, and that cannot be forced.
    let is_lowered = case == "incompatible" && stage.has(Feature::UnmergedScopes).await;
    assert_eq!(stage.world.calls(&stage.namespace, "PUT", "/config").await > 0, is_lowered);
    stage.end().await;
}

#[rstest::rstest]
#[tokio::test]
async fn a_deletion_policy_waits_for_blocking_consumers(#[values("SoftDelete", "HardDelete")] policy: &str) {
    let stage = Stage::new(&format!("consumer-{}", policy.to_lowercase())).await;
    let text = order(&format!("{ORIGINAL} {policy}:int"));
    stage.apply_schema("orders", &text, json!({"deletionPolicy": policy})).await;
    stage.until_version("orders", 1).await;
    let warns = reading(&stage, "analytics", READS_USER_ID, "Warn");
    stage.apply_all(&[reading(&stage, "invoicing", READS_USER_ID, "Block"), warns]).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    stage.vet().await;

    let blocked = stage.try_delete("Schema", "orders").await.expect("the Schema stays");

    let expected = format!(r#"it is read by consumer "{}/invoicing" (#team-billing), and"#, stage.namespace);
    assert!(blocked.message().contains(&expected), "{blocked}");
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);

    stage.delete("SchemaConsumer", "invoicing").await;

    stage.until_gone("Schema", "orders").await;
    assert!(stage.registry.versions(&stage.subject("orders")).await.is_empty());
    stage.until_consumer_is("analytics", "False", "SubjectMissing").await;
    stage.end_without_vetting().await;
}

/// The producer's namespace, and another one whose consumer `invoicing` asks to block its `orders`.
async fn two_teams(name: &str) -> (Stage<'static>, Stage<'static>) {
    let (shop, billing) =
        (Stage::new(name).await, Stage::bare(shared().await, &format!("{name}-billing"), &default_url().await).await);
    billing.connect(json!({})).await;
    let mut consumer = reading(&billing, "invoicing", READS_USER_ID, "Block");
    consumer["spec"]["subject"] = shop.subject("orders").into();
    billing.apply(&consumer).await;
    (shop, billing)
}

/// Access rules that admit `shop`, and let `billing` block if `may_block`.
fn rules(shop: &Stage<'_>, billing: &Stage<'_>, may_block: bool) -> Value {
    let selector = |it: &Stage<'_>| json!({"matchLabels": {"kubernetes.io/metadata.name": it.namespace}});
    let of_billing = match may_block {
        true => {
            json!({"namespaceSelector": selector(billing), "subjects": [shop.subject("*")], "resources": ["SchemaConsumer"], "allow": {"block": true}})
        }
        false => json!({"namespaceSelector": selector(billing), "allow": {"override": true}}),
    };
    json!({"access": [{"namespaceSelector": selector(shop)}, of_billing]})
}

#[tokio::test]
async fn blocking_from_another_namespace_needs_an_access_rule() {
    let (shop, billing) = two_teams("consumer-access").await;
    // Blocking is granted neither by a rule without `allow.block` nor by one on the consumer's own registry resource.
    shop.connect_and_wait(rules(&shop, &billing, false)).await;
    billing.connect(rules(&shop, &billing, true)).await;
    shop.register("orders", &order(&format!("{ORIGINAL} note:int=0")), 1).await;
    let acts_as = async |enforcement: &str| {
        until_consumer(&billing, "invoicing", enforcement, |it| {
            it.is("Ready") && it.text("/status/enforcement") == enforcement
        })
        .await
    };
    assert!(acts_as("Warn").await.advice("BlockNotAllowed").is_some_and(|it| it.contains("allow.block: true")));
    assert!(shop.register("orders", &order(RENAMED), 2).await.advice("BreaksConsumer").is_some());
    shop.register("orders", &order(ORIGINAL), 3).await;

    shop.connect(rules(&shop, &billing, true)).await;

    assert_eq!(acts_as("Block").await.advice("BlockNotAllowed"), None);
    shop.apply(&shop.schema("orders", &order("id:string"))).await;
    assert!(until_held(&shop, "orders").await.message().contains("\"consumer-access-billing/invoicing\""));

    shop.connect(rules(&shop, &billing, false)).await;

    shop.until_version("orders", 4).await;
    acts_as("Warn").await;
    shop.until_event("Schema", "orders", "Warning HoldRevoked").await;
    billing.until_event("SchemaConsumer", "invoicing", "Warning HoldRevoked").await;
    tokio::join!(shop.end(), billing.end());
}

#[tokio::test]
async fn a_blocking_consumer_does_not_keep_a_namespace_from_being_deleted() {
    let (shop, billing) = two_teams("delete-consumed").await;
    shop.set_timings(|timings| timings.deletion_short_wait = BRIEF);
    shop.connect_and_wait(rules(&shop, &billing, true)).await;
    shop.apply_schema("orders", &order(ORIGINAL), json!({"deletionPolicy": "SoftDelete"})).await;
    shop.until_version("orders", 1).await;
    billing.until_consumer_is("invoicing", "True", "Readable").await;

    shop.delete_namespace().await;

    assert_eq!(shop.registry.versions(&shop.subject("orders")).await, [1]);
    let events = shop.kubectl("get events -A --field-selector=involvedObject.name=delete-consumed").await;
    assert!(events.contains("LeftInRegistry") && events.contains("delete-consumed-billing/invoicing"), "{events}");
    tokio::join!(shop.end_without_vetting(), billing.end());
}

fn proto(fields: &str) -> String {
    format!("syntax = \"proto3\";\nmessage Order {{ {fields} }}\n")
}

fn json_schema(names: &[&str]) -> String {
    let properties: serde_json::Map<_, _> =
        names.iter().map(|it| ((*it).to_owned(), json!({"type": "string"}))).collect();
    json!({"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "properties": properties})
        .to_string()
}

#[rstest::rstest]
#[case::protobuf(
    "PROTOBUF",
    proto("string id = 1; string user_id = 2;"),
    proto("string id = 1; reserved 2;"),
    proto("string user_id = 2;")
)]
#[case::json("JSON", json_schema(&["id", "user_id"]), json_schema(&["id"]), json_schema(&["user_id"]))]
#[tokio::test]
async fn consumer_blocks_a_field_removal_in_protobuf_and_json_schema(
    #[case] format: &str,
    #[case] old: String,
    #[case] new: String,
    #[case] reader: String,
) {
    let stage = Stage::new(&format!("consumer-{}", format.to_lowercase())).await;
    let fields = json!({"schemaType": format, "compatibility": "NONE"});
    stage.apply_schema("orders", &old, fields.clone()).await;
    stage.until_version("orders", 1).await;
    stage
        .apply(&stage.consumer("invoicing", json!({"schemaType": format, "schema": reader, "enforcement": "Block"})))
        .await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;

    stage.apply_schema("orders", &new, fields).await;

    assert!(until_held(&stage, "orders").await.message().contains("user_id"));
    stage.patch("SchemaConsumer", "invoicing", json!({"spec": {"enforcement": "Warn"}})).await;
    stage.until_version("orders", 2).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_with_a_version_number_releases_a_change_by_declaring_the_new_text() {
    let stage = Stage::new("consumer-version").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.apply(&stage.consumer("invoicing", json!({"version": 1, "enforcement": "Block"}))).await;
    let consumer = stage.until_consumer_is("invoicing", "True", "Readable").await;
    assert!(consumer.advice("PinnedVersionNotPortable").is_some(), "{consumer}");
    hold_rename(&stage).await;
    let advises_text = |own: &Snapshot| own.text("/status/waitingChange/message").contains("spec.schema instead");
    until_consumer(&stage, "invoicing", "holding", advises_text).await;

    stage.apply(&reading(&stage, "invoicing", RENAMED, "Block")).await;

    stage.until_version("orders", 2).await;
    let consumer = stage.until_consumer_is("invoicing", "True", "Readable").await;
    assert_eq!(consumer.advice("PinnedVersionNotPortable"), None);
    stage.end().await;
}

#[tokio::test]
async fn editing_a_consumers_config_map_unblocks_the_change() {
    let stage = Stage::new("consumer-config-map").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.apply_config_map("reader", json!({"order.avsc": format!("\u{feff}{}", order(READS_USER_ID))})).await;
    let source = json!({"configMapKeyRef": {"name": "reader", "key": "order.avsc"}});
    stage.apply(&stage.consumer("invoicing", json!({"schemaFrom": source, "enforcement": "Block"}))).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;
    hold_rename(&stage).await;

    stage.apply_config_map("reader", json!({"order.avsc": order("id:string")})).await;

    stage.until_version("orders", 2).await;
    stage.end().await;
}

#[tokio::test]
async fn change_is_also_compared_with_the_last_applied_version_after_drift() {
    let stage = Stage::new("consumer-drifted").await;
    stage.watch_for_drift().await;
    let ignoring_drift = json!({"driftPolicy": "Ignore"});
    stage.apply_schema("orders", &order(ORIGINAL), ignoring_drift.clone()).await;
    stage.until_version("orders", 1).await;
    stage.apply(&reading(&stage, "invoicing", READS_USER_ID, "Block")).await;
    stage.registry.register(&stage.subject("orders"), "AVRO", &order("id:string")).await.ok();
    let consumer = until_consumer(&stage, "invoicing", "at version 2", |own| own.latest() == Some(2)).await;
    assert!(consumer.advice("FieldNotWritten").is_some_and(|advice| advice.contains("version 1 still wrote it")));

    stage.apply_schema("orders", &order(RENAMED), ignoring_drift).await;

    assert!(until_held(&stage, "orders").await.message().contains("user_id"));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn consumer_in_a_context_blocks_only_the_subject_of_that_context() {
    let Some(stage) = Stage::with("consumer-context", Feature::Contexts).await else { return };
    let in_context = json!({"registryRef": {"name": "staging"}});
    let mut staging = stage.registry_resource("staging", stage.registry.url());
    staging["spec"]["context"] = stage.namespace.clone().into();
    stage.apply(&staging).await;
    let schema = |fields| {
        with_spec(
            stage.resource("Schema", "staged", stage.schema("orders", &order(fields))["spec"].take()),
            in_context.clone(),
        )
    };
    stage.apply(&schema(ORIGINAL)).await;
    stage.until_version("staged", 1).await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    stage.apply(&with_spec(reading(&stage, "invoicing", READS_USER_ID, "Block"), in_context.clone())).await;
    stage.until_consumer_is("invoicing", "True", "Readable").await;

    stage.apply(&schema(RENAMED)).await;

    until_held(&stage, "staged").await;
    stage.register("orders", &order(RENAMED), 2).await;
    stage.end_without_vetting().await;
}
