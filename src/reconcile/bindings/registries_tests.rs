use rstest::rstest;
use serde_json::{Value, json};

use super::*;
use crate::api::Level;

/// A name with a slash is namespaced. The URL is `http://a` unless the spec has one.
fn registry(name: &str, mut spec: Value) -> SchemaRegistry {
    let (namespace, name) = name.split_once('/').unwrap_or(("", name));
    spec.as_object_mut().unwrap().entry("urls").or_insert(json!(["http://a"]));
    serde_json::from_value(json!({"metadata": {"namespace": namespace, "name": name}, "spec": spec})).unwrap()
}

fn tenant() -> SchemaRegistry {
    registry("shop/own", json!({}))
}

fn allowing(name: &str, allow: Value) -> SchemaRegistry {
    let rule = json!({"namespaceSelector": {}, "resources": ["Schema", "SchemaConsumer"], "allow": allow});
    registry(name, json!({"access": [rule]}))
}

fn selecting(labels: Value) -> SchemaRegistry {
    registry("main", json!({"access": [{"namespaceSelector": {"matchLabels": labels}}]}))
}

fn with_global(name: &str, mut spec: Value) -> SchemaRegistry {
    spec["global"] = json!({"compatibility": "FULL"});
    registry(name, spec)
}

fn elsewhere(mut registry: SchemaRegistry) -> SchemaRegistry {
    registry.spec.urls = vec!["http://b".into()];
    registry
}

fn last_connected_to(url: &str, mut registry: SchemaRegistry) -> SchemaRegistry {
    registry.status = serde_json::from_value(json!({"identity": url})).unwrap();
    registry
}

/// The bindings of the first resource. One with the name "broken" cannot be decoded.
fn bindings(all: &[SchemaRegistry]) -> Bindings<'_> {
    let resource = |object| RegistryResource {
        is_complete: key_of(object).name != "broken",
        ..RegistryResource::unprobed(object)
    };
    Bindings::new(resource(&all[0]), all.iter().map(resource))
}

fn shop() -> Namespace {
    Namespace { name: Some("shop".into()), labels: None }
}

#[rstest]
#[case::alone(vec![tenant()], "granted")]
#[case::shared_without_rules(vec![registry("main", json!({}))], "denied by main")]
#[case::governed(vec![tenant(), allowing("main", json!({"levels": ["FULL"]}))], "denied by main")]
#[case::own_rules_apply_too(vec![allowing("shop/own", json!({"levels": []})), allowing("main", json!({}))], "denied by own")]
#[case::one_of_two_permits(vec![tenant(), registry("closed", json!({})), allowing("open", json!({}))], "granted")]
#[case::another_registry(vec![tenant(), elsewhere(registry("main", json!({})))], "granted")]
#[case::refused_url(vec![tenant(), registry("main", json!({"urls": ["http://a/contexts/.eu"]}))], "denied by main")]
#[case::new_url_never_answered(vec![tenant(), last_connected_to("http://a:80", elsewhere(registry("main", json!({}))))], "denied by main")]
#[case::unknown_label(vec![selecting(json!({"team": "x"}))], "granted")]
#[case::another_name(vec![selecting(json!({"team": "x", "kubernetes.io/metadata.name": "bank"}))], "denied by main")]
#[case::undecodable(vec![tenant(), allowing("open", json!({})), registry("broken", json!({}))], "unknown: broken")]
#[case::undecodable_elsewhere(vec![tenant(), elsewhere(registry("broken", json!({})))], "granted")]
#[case::tenant_cannot_stop_others(vec![tenant(), registry("bank/broken", json!({}))], "granted")]
fn access_to_the_level_none(#[case] all: Vec<SchemaRegistry>, #[case] expected: &str) {
    let request = Request { subjects: vec!["orders".into()], level: Some(Level::None), ..Request::default() };
    let outcome = match bindings(&all).access(Some(&shop()), &request) {
        Access::Granted => "granted".to_owned(),
        Access::Denied { by, .. } => format!("denied by {}", by.name),
        Access::Unknown(UnknownRules(key)) => format!("unknown: {}", key.name),
    };
    assert_eq!(outcome, expected);
}

#[rstest]
#[case::own(vec![with_global("shop/own", json!({}))], "own")]
#[case::shared_replaces_own(vec![with_global("shop/own", json!({})), with_global("main", json!({}))], "main")]
#[case::shared_declares_none(vec![with_global("shop/own", json!({})), registry("main", json!({}))], "")]
#[case::another_namespace(vec![tenant(), with_global("bank/peer", json!({}))], "peer")]
#[case::tenant_of_the_own_registry(vec![registry("main", json!({})), with_global("bank/peer", json!({}))], "")]
#[case::only_observed(vec![tenant(), with_global("main", json!({"management": "Observe"}))], "")]
#[case::another_context(vec![tenant(), with_global("main", json!({"context": "eu"}))], "")]
#[case::another_registry(vec![tenant(), elsewhere(with_global("main", json!({})))], "")]
fn sources_of_the_global_settings(#[case] all: Vec<SchemaRegistry>, #[case] expected: &str) {
    let names: Vec<_> = bindings(&all).global_sources().iter().map(|source| source.key.name.clone()).collect();
    assert_eq!(names.join(" "), expected);
}

fn with_levels(name: &str, mut spec: Value) -> SchemaRegistry {
    spec["levels"] = json!([{"subjects": ["*"], "compatibility": "FULL"}]);
    registry(name, spec)
}

#[rstest]
#[case::own(vec![with_levels("shop/own", json!({}))], "own")]
#[case::shared_replaces_own(vec![with_levels("shop/own", json!({})), with_levels("main", json!({}))], "main")]
#[case::shared_declares_none(vec![with_levels("shop/own", json!({})), registry("main", json!({}))], "")]
#[case::another_namespace(vec![tenant(), with_levels("bank/peer", json!({}))], "peer")]
#[case::tenant_of_the_own_registry(vec![registry("main", json!({})), with_levels("bank/peer", json!({}))], "")]
#[case::only_observed(vec![tenant(), with_levels("main", json!({"management": "Observe"}))], "")]
#[case::another_registry(vec![tenant(), elsewhere(with_levels("main", json!({})))], "")]
fn sources_of_the_levels(#[case] all: Vec<SchemaRegistry>, #[case] expected: &str) {
    let bindings = bindings(&all);
    let sources = bindings.level_sources(|other| other.writes());
    assert_eq!(sources.iter().map(|source| source.key.name.as_str()).collect::<String>(), expected);
}

#[rstest]
#[case::nobody_grants(allowing("main", json!({})), false)]
#[case::shared_grants(allowing("main", json!({"block": true})), true)]
#[case::another_registry_grants(elsewhere(allowing("main", json!({"block": true}))), false)]
#[case::consumer_grants_itself(allowing("bank/peer", json!({"block": true})), false)]
#[case::undecodable(registry("broken", json!({})), true)]
fn right_to_block(#[case] other: SchemaRegistry, #[case] expected: bool) {
    assert_eq!(bindings(&[tenant(), other]).lets_block(&Namespace::default(), "orders"), expected);
}

#[rstest]
#[case::own_namespace("shop", vec![tenant()], true)]
#[case::another_namespace("platform", vec![tenant()], false)]
#[case::shared("platform", vec![registry("main", json!({}))], true)]
#[case::governed("platform", vec![tenant(), registry("main", json!({}))], true)]
#[case::unrelated_shared_registry("platform", vec![tenant(), elsewhere(registry("main", json!({})))], false)]
fn right_to_override_a_level(#[case] of_config: &str, #[case] all: Vec<SchemaRegistry>, #[case] expected: bool) {
    let orders = |namespace: &str| ObjectKey { namespace: namespace.into(), name: "orders".into() };
    let id = bindings(&all).id;
    assert_eq!(may_override(&orders("shop"), &orders(of_config), &key_of(&all[0]), Some(&id)), expected);
}

const APICURIO: &str = "http://a/apis/ccompat/v7";

fn main_of(product: &str) -> SchemaRegistry {
    let status = serde_json::from_value(json!({"implementation": {"name": product}})).unwrap();
    SchemaRegistry { status, ..registry("main", json!({})) }
}

fn previews(mut spec: Value) -> SchemaRegistry {
    spec["access"] = json!([{"namespaceSelector": {}, "subjects": [":.{namespace}:*", "orders"]}]);
    spec.as_object_mut().unwrap().entry("disposable").or_insert(json!(true));
    registry("previews", spec)
}

#[rstest]
#[case::same_url(previews(json!({})), registry("main", json!({})), ":.shop:orders", true)]
#[case::default_context(previews(json!({})), registry("main", json!({})), "orders", false)]
#[case::own_server(previews(json!({})), elsewhere(registry("main", json!({}))), ":.shop:orders", false)]
#[case::not_disposable(previews(json!({"disposable": false})), registry("main", json!({})), ":.shop:orders", false)]
#[case::all_disposable(previews(json!({})), registry("main", json!({"disposable": true})), ":.shop:orders", false)]
#[case::other_has_a_context(previews(json!({})), registry("main", json!({"context": "eu"})), ":.shop:orders", false)]
#[case::confluent(previews(json!({})), main_of("Confluent"), ":.shop:orders", true)]
#[case::redpanda(previews(json!({})), main_of("Redpanda"), ":.shop:orders", false)]
#[case::apicurio(previews(json!({"urls": [APICURIO]})), registry("main", json!({"urls": [APICURIO]})), ":.shop:orders", false)]
#[case::tenant_cannot_stop_previews(previews(json!({})), tenant(), ":.shop:orders", false)]
fn disposable_context_on_productions_server_is_denied(
    #[case] own: SchemaRegistry,
    #[case] other: SchemaRegistry,
    #[case] subject: &str,
    #[case] is_denied: bool,
) {
    let request = Request { subjects: vec![subject.into()], ..Request::default() };
    assert_eq!(bindings(&[own, other]).access(Some(&shop()), &request).is_denied(), is_denied);
}
