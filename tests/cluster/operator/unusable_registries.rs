//! A resource that cannot be decoded or connected still binds others with its rules, its ids and its recorded loss.

use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::{TIMEOUT, until};

use super::bad_input::loosen;
use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const SHARED: &str = "ClusterSchemaRegistry";

async fn share(stage: &Stage<'_>, fake: &Fake) {
    let spec = json!({"urls": [fake.url()], "access": [{"namespaceSelector": {}}], "driftCheckSeconds": 5});
    stage.apply(&stage.resource(SHARED, "main", spec)).await;
    until_shared_is(stage, "Connected").await;
}

async fn until_shared_is(stage: &Stage<'_>, reason: &str) {
    let condition = format!(r#"jsonpath={{.status.conditions[?(@.type=="Ready")].reason}}={reason}"#);
    stage.kubectl(&format!("wait --for={condition} rcregistry/main --timeout=150s")).await;
}

/// Sets a field to a value that this release's CRD would refuse.
async fn damage(stage: &Stage<'_>, kind: &str, name: &str, field: &str, value: Value) {
    let plural = if kind == SHARED { "clusterschemaregistries" } else { "schemas" };
    loosen(stage.world, plural, &format!("/{field}"), json!({"x-kubernetes-preserve-unknown-fields": true})).await;
    let patch = Patch::Merge(json!({"spec": {field: value}}));
    until("the loosened definition to hold", TIMEOUT, async || {
        stage.api(kind).patch(name, &PatchParams::default(), &patch).await.map_err(|error| error.to_string())
    })
    .await;
}

/// Applies a new Schema, and returns the message with which it is stopped.
async fn expect_stopped(stage: &Stage<'_>, name: &str, reason: &str) -> String {
    stage.apply(&stage.schema(name, WITH_COUPON)).await;
    let is_decided = |schema: &Snapshot| schema.is("Ready") || schema.reason() == reason;
    let schema = stage.until("Schema", name, "decided", TIMEOUT, is_decided).await;
    assert_eq!(schema.reason(), reason, "{schema}");
    assert!(stage.registry.versions(&stage.subject(name)).await.is_empty());
    schema.message().to_owned()
}

#[tokio::test]
async fn undecodable_resources_keep_their_rules_and_ids() {
    let world = World::lease_and_discard("unknown-rules").await;
    let fake = Fake::start(Flavour::Confluent).await;
    let other_fake = Fake::start(Flavour::Confluent).await;
    other_fake.set_cluster_id("other");
    let empty = other_fake.backup();
    let tenant = Stage::bare(&world, "unknown-rules", &fake.url()).await;
    let other = Stage::bare(&world, "unknown-rules-other", &other_fake.url()).await;
    share(&tenant, &fake).await;
    tenant.connect_and_wait(json!({})).await;
    other.connect_and_wait(json!({})).await;
    tenant.register("kept", V1, 1).await;

    damage(&tenant, SHARED, "main", "driftCheckSeconds", json!("often")).await;
    until_shared_is(&tenant, "InvalidResource").await;
    world.restart_operator_with(&[], &[]).await;

    let message = expect_stopped(&tenant, "new", "InvalidResource").await;
    assert!(message.contains(r#"ClusterSchemaRegistry "main""#), "{message}");
    other.register("unaffected", V1, 1).await;
    assert!(tenant.record.newest("Schema", "kept").unwrap().is("Ready"));
    share(&tenant, &fake).await;
    tenant.until_version("new", 1).await;

    damage(&other, "Schema", "unaffected", "driftPolicy", json!("Sometimes")).await;
    other.until_schema_is("unaffected", "False", "InvalidResource").await;
    other_fake.restore(empty);
    expect_stopped(&other, "after-the-wipe", "RegistryIdentityChanged").await;
    tokio::join!(tenant.end(), other.end_without_vetting());
}

#[tokio::test]
async fn recorded_loss_of_an_unusable_shared_registry_still_stops_its_tenants() {
    let world = World::lease_and_discard("unusable-loss").await;
    let fake = Fake::start(Flavour::Confluent).await;
    let empty = fake.backup();
    let tenant = Stage::bare(&world, "unusable-loss", &fake.url()).await;
    share(&tenant, &fake).await;
    tenant.apply_schema("lost", V1, json!({"registryRef": {"kind": SHARED, "name": "main"}})).await;
    tenant.until_version("lost", 1).await;
    fake.restore(empty);
    tenant.kubectl("wait --for=condition=LossRecorded rcregistry/main --timeout=150s").await;
    tenant.delete("Schema", "lost").await;

    damage(&tenant, SHARED, "main", "driftCheckSeconds", json!("often")).await;
    until_shared_is(&tenant, "InvalidResource").await;
    world.restart_operator_with(&[], &[]).await;
    damage(&tenant, SHARED, "main", "urls", json!([fake.url() + "/contexts/.eu"])).await;
    tenant.patch(SHARED, "main", json!({"spec": {"driftCheckSeconds": 5}})).await;
    tenant.kubectl("wait --for=jsonpath={.status.observedGeneration}=4 rcregistry/main --timeout=150s").await;
    tenant.connect(json!({})).await;

    let message = expect_stopped(&tenant, "new", "RegistryIdentityChanged").await;
    assert!(message.contains("main"), "{message}");
    tenant.end_without_vetting().await;
}
