//! Manifests are planned against a registry without an API server, and without a write.

use schema_registrar::api::find_condition;
use schema_registrar::one_shot::{Manifests, plan};
use serde::de::DeserializeOwned;
use serde_json::{Value, from_value, json};

use crate::fake::{Fake, Flavour};
use crate::support::{BARGE, BARGE_STRICT, BARGE_TONS};

fn resource<K: DeserializeOwned>(name: &str, spec: Value) -> K {
    from_value(json!({"metadata": {"namespace": "shop", "name": name}, "spec": spec})).expect("a valid resource")
}

fn manifests(fake: &Fake) -> Manifests {
    crate::harness::install_crypto();
    let mut manifests = Manifests::default();
    manifests.registries.push(resource("default", json!({"urls": [fake.url()]})));
    manifests
}

#[tokio::test]
async fn every_manifest_gets_a_final_status_and_nothing_is_written() {
    let fake = Fake::start(Flavour::Confluent).await;
    for subject in ["same", "edited", "broken", "loosened", "from-file"] {
        fake.behind("POST", &format!("/subjects/{subject}/versions"), json!({"schema": BARGE}));
    }
    let fleet = r#"{"type": "array", "items": "Barge"}"#;
    let referring = |name| json!({"schema": fleet, "references": [{"name": "Barge", "schemaRef": {"name": name}}]});
    let cases = [
        ("before-its-reference", referring("same"), "Planned"),
        ("dangling", referring("nothing"), "ReferenceNotFound"),
        ("same", json!({"schema": BARGE}), "InSync"),
        ("new", json!({"schema": BARGE}), "Planned"),
        ("edited", json!({"schema": BARGE_TONS}), "Planned"),
        ("broken", json!({"schema": BARGE_STRICT}), "Incompatible"),
        ("loosened", json!({"schema": BARGE_STRICT}), "Planned"),
        ("from-file", json!({"schemaFrom": {"configMapKeyRef": {"name": "files", "key": "a"}}}), "InSync"),
        ("elsewhere", json!({"schema": BARGE, "registryRef": {"name": "other"}}), "RegistryNotFound"),
    ];
    let mut input = manifests(&fake);
    input.configs.push(resource("loosened", json!({"compatibility": "NONE"})));
    let files = json!({"metadata": {"namespace": "shop", "name": "files"}, "data": {"a": BARGE}});
    input.config_maps.push(from_value(files).unwrap());
    input.schemas.extend(cases.iter().map(|(name, spec, _)| resource(name, spec.clone())));

    let planned = plan(input).await.unwrap();
    assert!(planned.configs[0].status.as_ref().unwrap().plan.as_ref().unwrap().contains("NONE"));
    assert_eq!(planned.schemas.len(), cases.len());
    for (schema, (name, _, reason)) in planned.schemas.iter().zip(cases) {
        let conditions = &schema.status.as_ref().expect(name).conditions;
        assert_eq!(find_condition(conditions, "Ready").unwrap().reason, reason, "{name}: {conditions:?}");
        assert_eq!(find_condition(conditions, "Reconciling"), None, "{name}");
    }
    assert!(fake.log().iter().all(|it| !it.request.is_write()));
}

#[tokio::test]
async fn two_manifests_for_one_subject_are_both_named() {
    let fake = Fake::start(Flavour::Confluent).await;
    let mut input = manifests(&fake);
    input.schemas.extend(["a", "b"].map(|name| resource(name, json!({"subject": "orders", "schema": BARGE}))));
    assert!(plan(input).await.err().unwrap().to_string().contains(r#""shop/a" and "shop/b""#));
}

#[tokio::test]
async fn an_unavailable_registry_is_reported() {
    let fake = Fake::start(Flavour::Confluent).await;
    let mut input = manifests(&fake);
    input.schemas.push(resource("a", json!({"schema": BARGE})));
    fake.stop();
    let status = plan(input).await.unwrap().schemas.remove(0).status.unwrap();
    assert_eq!(status.conditions[0].reason, "RegistryUnavailable");
}

#[tokio::test]
async fn a_schema_whose_status_shows_no_applied_version_is_not_assumed_to_own_its_subject() {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.behind("POST", "/subjects/orders/versions", json!({"schema": BARGE}));
    let ready = json!({
        "type": "Ready", "status": "False", "reason": "NotAdopted", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z",
    });
    let mut input = manifests(&fake);
    input.schemas.push(resource("orders", json!({"schema": BARGE_TONS})));
    input.schemas[0].status = from_value(json!({"conditions": [ready]})).unwrap();

    let status = plan(input).await.unwrap().schemas.remove(0).status.unwrap();

    assert_eq!(find_condition(&status.conditions, "Ready").unwrap().reason, "NotAdopted");
}
