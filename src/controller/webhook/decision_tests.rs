//! The webhook's decisions that need no registry.

use std::sync::Arc;

use rstest::rstest;
use serde_json::json;

use super::*;
use crate::reconcile::dry_run::loaded::environment;
use crate::reconcile::dry_run::manifests::{MemoryStore, store};
use crate::reconcile::{ConditionStatus, RunSettings, Verdict};

const INT: &str = r#""int""#;
const NO_REGISTRY: &str = "allow: not checked: SchemaRegistry";

fn object(kind: &str, spec: Value) -> Value {
    let metadata = json!({"name": "a", "namespace": "shop"});
    json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec})
}

fn request(kind: &str, old: Value, new: Value) -> Request {
    Request { uid: String::new(), dry_run: false, object: object(kind, new), old_object: object(kind, old) }
}

fn created(kind: &str, spec: Value) -> Request {
    Request { old_object: Value::Null, ..request(kind, Value::Null, spec) }
}

fn deleting(mut request: Request) -> Request {
    request.object["metadata"]["deletionTimestamp"] = json!("2026-01-01T00:00:00Z");
    request
}

fn config_map() -> Value {
    json!({"configMapKeyRef": {"name": "schemas", "key": "a"}})
}

fn shown(decision: Decision) -> String {
    match decision {
        Decision::Allow(warnings) => format!("allow: {}.", warnings.join(" | ")),
        Decision::Deny(why) => format!("deny: {why}."),
    }
}

#[rstest]
#[case::unchanged_spec(request("Schema", json!({"schema": "{"}), json!({"schema": "{"})), "allow: .")]
#[case::being_deleted(deleting(created("Schema", json!({"schema": "{"}))), "allow: .")]
#[case::other_kind(created("SchemaRegistry", json!({})), "allow: .")]
#[case::invalid_text(created("Schema", json!({"schema": "{"})), "deny: spec.schema is invalid")]
#[case::byte_order_mark(created("Schema", json!({"schema": format!("\u{feff}{INT}")})), NO_REGISTRY)]
#[case::policy_beside_invalid_text(request("Schema", json!({"schema": "{"}), json!({"schema": "{", "deletionPolicy": "Retain"})), NO_REGISTRY)]
#[case::text_in_a_config_map(created("Schema", json!({"schemaFrom": config_map()})), NO_REGISTRY)]
#[case::record_name_in_a_config_map(
    created("Schema", json!({"schemaFrom": config_map(), "subjectNaming": {"strategy": "RECORD_NAME"}})),
    "allow: not checked: the subject depends on a ConfigMap"
)]
#[case::no_record_name(created("Schema", json!({"schema": INT, "subjectNaming": {"strategy": "RECORD_NAME"}})), "deny: ")]
#[case::invalid_subject(created("SubjectConfig", json!({"subject": "a\u{7}"})), "deny: ")]
#[case::config_before_its_registry(created("SubjectConfig", json!({})), NO_REGISTRY)]
#[case::invalid_consumer(created("SchemaConsumer", json!({"subject": "a", "schema": "{"})), "deny: spec.schema is invalid")]
#[case::invalid_consumer_switches_to_warn(
    request("SchemaConsumer", json!({"subject": "a", "schema": "{"}), json!({"subject": "a", "schema": "{", "enforcement": "Warn"})),
    "allow: not checked: "
)]
#[case::consumer_before_its_config_map(created("SchemaConsumer", json!({"subject": "a", "schemaFrom": config_map()})), "allow: not checked: ")]
#[tokio::test]
async fn without_a_registry_only_errors_in_the_edit_are_denied(#[case] request: Request, #[case] start: &str) {
    let env = environment(Arc::default(), Default::default(), None);
    let decision = shown(decide(&request, &env, true).await);
    assert!(decision.starts_with(start), "{decision}");
}

/// The namespace may have been created by the same apply, and not be in the cache yet.
#[rstest]
#[case("SubjectConfig", json!({}), "allow: not checked: the namespace is not known yet")]
#[case("Schema", json!({"schema": INT}), "allow: not checked: the namespace is not known yet")]
#[case("SchemaConsumer", json!({"subject": "a", "schema": INT}), "allow: AccessDenied: ")]
#[tokio::test]
async fn access_rules_deny_nothing_in_an_unknown_namespace(
    #[case] kind: &str,
    #[case] spec: Value,
    #[case] start: &str,
) {
    let objects = Arc::new(MemoryStore::default());
    let mut registry = object("SchemaRegistry", json!({"urls": [], "access": [{"namespaceSelector": {}}]}));
    registry["metadata"]["name"] = json!("default");
    store(&objects.registries, SchemaRegistry::deserialize(registry).unwrap());
    let env = Env { run: RunSettings::OPERATOR, ..environment(objects, Default::default(), None) };

    let decision = shown(decide(&created(kind, spec), &env, true).await);

    assert!(decision.starts_with(start), "{decision}");
}

#[rstest]
#[case::text(json!({"schema": r#""long""#}), true)]
#[case::format(json!({"schema": INT, "schemaType": "JSON"}), true)]
#[case::level(json!({"schema": INT, "compatibility": "FULL"}), true)]
#[case::metadata(json!({"schema": INT, "metadata": {}}), true)]
#[case::rule_set(json!({"schema": INT, "ruleSet": {}}), true)]
#[case::breaking_change(json!({"schema": INT, "override": {"fingerprint": "a", "replacesFingerprint": "b", "reason": "c"}}), true)]
#[case::only_a_policy(json!({"schema": INT, "deletionPolicy": "Retain"}), false)]
#[case::with_a_reference(json!({"schema": r#""B""#, "references": [{"name": "B", "schemaRef": {"name": "b"}}]}), false)]
#[case::from_a_config_map(json!({"schemaFrom": config_map()}), false)]
fn only_a_self_contained_change_of_the_version_may_be_denied(#[case] spec: Value, #[case] expected: bool) {
    let request = request("Schema", json!({"schema": INT}), spec.clone());
    assert_eq!(may_deny_schema(&request, &SchemaSpec::deserialize(spec).unwrap()), expected);
}

fn predicted(reason: Reason) -> Prediction {
    let mut verdict = Verdict::new(ConditionStatus::False, Progress::Stalled, reason, "why".to_owned());
    verdict.compatible = Some((ConditionStatus::False, reason, "the override block".into()));
    Prediction::of(verdict, Some("the plan".to_owned()))
}

fn in_progress(reason: Reason) -> Prediction {
    Prediction::of(Verdict::new(ConditionStatus::False, Progress::Reconciling, reason, "why".to_owned()), None)
}

fn with_advice(prediction: Prediction) -> Prediction {
    let advice = crate::findings::Warning::new(Code::EnumGrew, "careful");
    Prediction { advice: Some(vec![advice]), ..prediction }
}

/// `given` lists which of "final" (the edit may be denied), "strict" (denyIncompatible) and "dry" apply.
#[rstest]
#[case::break_denied(predicted(Reason::Incompatible), "final strict", "deny: Incompatible: why (the override block).")]
#[case::break_by_default(predicted(Reason::Incompatible), "final", "allow: Incompatible: why.")]
#[case::break_that_the_apply_may_fix(predicted(Reason::Incompatible), "strict", "allow: Incompatible: why.")]
#[case::invalid(predicted(Reason::InvalidSchema), "final", "deny: InvalidSchema: why.")]
#[case::invalid_that_the_apply_may_fix(predicted(Reason::InvalidSchema), "strict", "allow: InvalidSchema: why.")]
#[case::held_by_a_consumer(predicted(Reason::BreaksConsumers), "final strict", "allow: BreaksConsumers: why.")]
#[case::outage(in_progress(Reason::RegistryUnavailable), "final strict", "allow: not checked: why.")]
#[case::accepted(predicted(Reason::Planned), "final strict", "allow: .")]
#[case::accepted_in_a_dry_run(predicted(Reason::Planned), "dry", "allow: the plan.")]
#[case::accepted_with_a_caveat(Prediction { caveat: Some("unsure"), ..predicted(Reason::Planned) }, "", "allow: the plan.")]
#[case::earlier_version(
    Prediction { earlier_version: Some("it is version 1".into()), ..predicted(Reason::Planned) }, "final strict", "allow: EarlierVersion: it is version 1."
)]
#[case::advice(with_advice(predicted(Reason::Planned)), "dry", "allow: the plan | EnumGrew: careful.")]
fn a_prediction_becomes_a_denial_or_warnings(
    #[case] prediction: Prediction,
    #[case] given: &str,
    #[case] expected: &str,
) {
    let decided = verdict(prediction, given.contains("final"), given.contains("strict"), given.contains("dry"));
    assert_eq!(shown(decided.map_or_else(|early| early, Decision::Allow)), expected);
}
