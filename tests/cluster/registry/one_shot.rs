//! Manifests are planned against a registry without an API server, and without a write.

use schema_registrar::api::find_condition;
use schema_registrar::one_shot::{self, Duplicate, Manifests, Planned};
use serde::de::DeserializeOwned;
use serde_json::{Value, from_value, json};
use test_support::fake::{Fake, Flavour};

use crate::registry::support::{BARGE, BARGE_STRICT, BARGE_TONS};

fn resource<K: DeserializeOwned>(name: &str, spec: Value) -> K {
    from_value(json!({"metadata": {"namespace": "shop", "name": name}, "spec": spec})).expect("a valid resource")
}

async fn plan(manifests: Manifests) -> Result<Planned, Duplicate> {
    let assumes_ownership = true;
    one_shot::plan(manifests, Planned::default(), Default::default(), assumes_ownership, &|| {}).await
}

fn manifests(fake: &Fake) -> Manifests {
    test_support::harness::install_crypto();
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
async fn duplicate_subject_error_names_both_manifests() {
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

/// The reason and the message for a change that breaks FULL, in a subject whose own level equals the global one.
async fn planned_break(level: &str, global: Value, config: Value) -> (String, String) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(crate::fixture::judge::engine(Flavour::Confluent));
    fake.behind("POST", "/subjects/orders/versions", json!({"schema": BARGE}));
    fake.behind("PUT", "/config", json!({"compatibility": level}));
    fake.behind("PUT", "/config/orders", json!({"compatibility": level, "normalize": true}));
    let mut input = manifests(&fake);
    input.registries[0].spec.global = from_value(global).expect("global settings");
    input.configs.push(from_value(config).expect("a SubjectConfig"));
    input.schemas.push(resource("orders", json!({"schema": BARGE_STRICT})));
    let status = plan(input).await.expect("no duplicates").schemas.remove(0).status.expect("a status");
    let ready = find_condition(&status.conditions, "Ready").expect("Ready");
    (ready.reason.clone(), ready.message.clone())
}

#[rstest::rstest]
#[case::loosened("FULL", "NONE", "Incompatible")]
#[case::tightened("NONE", "FULL", "RefusedByEngine")]
#[tokio::test]
async fn dry_run_uses_the_stricter_level_if_the_subject_level_may_be_a_copy(
    #[case] now: &str,
    #[case] next: &str,
    #[case] expected: &str,
) {
    let config = json!({"metadata": {"namespace": "shop", "name": "orders"}, "spec": {"normalize": true}});
    let (reason, message) = planned_break(now, json!({"compatibility": next}), config).await;
    assert_eq!(reason, expected, "{message}");
}

#[rstest::rstest]
#[case::stricter("NONE", "FULL", "Planned")]
#[case::looser("FULL", "NONE", "Incompatible")]
#[tokio::test]
async fn dry_run_ignores_the_level_of_a_paused_subject_config(
    #[case] now: &str,
    #[case] declared: &str,
    #[case] expected: &str,
) {
    let metadata =
        json!({"namespace": "shop", "name": "orders", "annotations": {"schemaregistrar.dev/paused": "true"}});
    let config = json!({"metadata": metadata, "spec": {"compatibility": declared}});
    let (reason, message) = planned_break(now, Value::Null, config).await;
    assert_eq!(reason, expected, "{message}");
}

#[rstest::rstest]
#[case::lifted_with_an_edit("READONLY", "READWRITE", BARGE_TONS, "Planned")]
#[case::lifted_without_an_edit("READONLY", "READWRITE", BARGE, "Planned")]
#[case::set_with_an_edit("READWRITE", "READONLY", BARGE_TONS, "RegistryReadOnly")]
#[case::set_without_an_edit("READWRITE", "READONLY", BARGE, "RegistryReadOnly")]
#[tokio::test]
async fn the_level_of_a_schema_is_planned_under_the_mode_that_its_config_sets_first(
    #[case] now: &str,
    #[case] declared: &str,
    #[case] text: &str,
    #[case] expected: &str,
) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.behind("POST", "/subjects/orders/versions", json!({"schema": BARGE}));
    fake.behind("PUT", "/mode/orders", json!({"mode": now}));
    let mut input = manifests(&fake);
    input.configs.push(resource("orders", json!({"mode": declared})));
    input.schemas.push(resource("orders", json!({"schema": text, "compatibility": "FULL"})));

    let status = plan(input).await.expect("no duplicates").schemas.remove(0).status.expect("a status");

    let ready = find_condition(&status.conditions, "Ready").expect("Ready");
    assert_eq!(ready.reason, expected, "{}", ready.message);
}

#[rstest::rstest]
#[case::default_context(None, "")]
#[case::context_of_the_registry(Some("staging"), ":.staging:")]
#[tokio::test]
async fn a_reference_to_latest_uses_the_version_that_the_same_input_would_register(
    #[case] context: Option<&str>,
    #[case] prefix: &str,
) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.behind("POST", &format!("/subjects/{prefix}barge/versions"), json!({"schema": BARGE}));
    let mut input = manifests(&fake);
    input.registries[0].spec.context = context.map(str::to_owned);
    let reference = json!({"name": "Barge", "subject": "barge", "version": "latest"});
    let fleet = json!({"schema": r#"{"type": "array", "items": "Barge"}"#, "references": [reference]});
    input.schemas.extend([resource("fleet", fleet), resource("barge", json!({"schema": BARGE_TONS}))]);
    let mut pinned = Manifests::default();
    (pinned.registries, pinned.schemas) = (input.registries.clone(), input.schemas.clone());
    pinned.schemas[0].spec.references[0].version = from_value(json!(2)).expect("a version");

    let mut candidates = Vec::new();
    for input in [input, pinned] {
        let status = plan(input).await.expect("no duplicates").schemas.remove(0).status.expect("a status");
        assert_eq!(find_condition(&status.conditions, "Ready").expect("Ready").reason, "Planned", "{status:?}");
        candidates.push(status.candidate.expect("a fingerprint"));
    }

    assert_eq!(candidates[0], candidates[1], "latest means the planned version 2");
}
