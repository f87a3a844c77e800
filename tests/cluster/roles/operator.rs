//! A namespace whose account gains one role after the other.

use serde_json::{Value, json};
use test_support::fake::Flavour;
use test_support::fake::Role::{self, Owner, Reader, Writer};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::record;

use super::accounts::SecuredRegistry;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::shared;

async fn connect(stage: &Stage<'_>, registry: &SecuredRegistry, role: Role, fields: Value) {
    let (user, password) = registry.login(role);
    stage.apply_secret(user, json!({"username": user, "password": password})).await;
    let mut login = json!({"auth": {"basic": {"secretRef": {"name": user}}}});
    if let Some(ca) = registry.ca {
        stage.apply_config_map("ca", json!({"ca.crt": ca})).await;
        login["tls"] = json!({"caRef": {"kind": "ConfigMap", "name": "ca"}});
    }
    stage.apply(&with_spec(with_spec(stage.default_registry(), login), fields)).await;
    stage.until_registry_is("default", "True", "Connected").await;
}

pub async fn play(registry: &SecuredRegistry) {
    let namespace = format!("team-{:?}", registry.product).to_lowercase();
    let stage = Stage::bare(shared().await, &namespace, &registry.url).await;
    let subject = stage.subject("orders");
    let apply = async |fields| {
        stage.apply_schema("orders", &record("Order", fields), json!({"deletionPolicy": "SoftDelete"})).await;
    };
    registry.administrator.register(&subject, "AVRO", &record("Order", "id:string")).await.ok();
    registry.administrator.set_level(&subject, "BACKWARD").await;

    connect(&stage, registry, Reader, json!({"management": "Observe"})).await;
    apply("id:string").await;
    stage.until_version("orders", 1).await;
    apply("id:string total:int").await;
    // The reason depends on whether this role may read the level.
    stage.until_message("Schema", "orders", r#"field "total" was added without a default"#).await;
    apply("id:string total:int=0").await;
    stage.until_schema_is("orders", "False", "Planned").await;

    connect(&stage, registry, Reader, json!({})).await;
    stage.until_message("Schema", "orders", &format!("needs the right to write subject {subject:?}")).await;

    connect(&stage, registry, Writer, json!({})).await;
    stage.until_version("orders", 2).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    if !registry.writers_are_owners() {
        stage.until_message("SubjectConfig", "orders", &format!("the settings of subject {subject:?}")).await;
    }

    let levels = json!([{"subjects": [stage.subject("legacy*"), "other-*"], "compatibility": "FULL"}]);
    let legacy = stage.subject("legacy");
    registry.administrator.register(&legacy, "AVRO", &record("Legacy", "id:string")).await.ok();
    connect(&stage, registry, Owner, json!({})).await;
    stage.until_config_is("orders", "True", "InSync").await;
    assert_eq!(registry.administrator.level(&subject).await.as_deref(), Some("FULL"));
    stage.delete("SubjectConfig", "orders").await;
    stage.delete("Schema", "orders").await;
    assert_eq!(registry.administrator.versions(&subject).await, [0; 0]);

    connect(&stage, registry, Owner, json!({"levels": levels})).await;
    let is_decided = |found: &Snapshot| ["True", "False"].contains(&found.state("LevelsApplied"));
    let decided = stage.until("SchemaRegistry", "default", "decided", TIMEOUT, is_decided).await;
    // The fake Confluent lists a subject whose settings the account may not read.
    let limit = match registry.product {
        Flavour::Confluent => "needs the right to read the settings",
        _ => "the subjects that this account sees",
    };
    assert!(decided.condition("LevelsApplied").is_some_and(|found| found.to_string().contains(limit)), "{decided}");
    assert_eq!(registry.administrator.level(&legacy).await.as_deref(), Some("FULL"));
    stage.end_without_vetting().await;
}
