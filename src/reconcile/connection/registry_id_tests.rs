use rstest::rstest;
use serde_json::{Value, json};

use super::*;

const APICURIO: &str = "http://a:8080/apis/ccompat/v7";

/// Builds an address from a spec. The extra keys `clusterId`, `cloud` and `ignoresGroup` stand for probe results.
fn address(mut spec: Value) -> Address {
    spec.as_object_mut().unwrap().entry("urls").or_insert(json!(["http://a:8080"]));
    let reported = ReportedIdentity {
        cluster_id: spec["clusterId"].as_str().map(Into::into),
        ignores_group: spec["ignoresGroup"] == true,
        may_be_cloud: spec["cloud"] == true,
    };
    Address::of(&serde_json::from_value(spec).unwrap(), reported)
}

fn id(own: Value, shared: &[Value]) -> RegistryId {
    let role = serde_json::from_value(own["role"].clone()).unwrap();
    let named = |(at, spec): (usize, &Value)| {
        (ObjectKey { namespace: String::new(), name: at.to_string() }, address(spec.clone()))
    };
    RegistryId::new(address(own), role, shared.iter().enumerate().map(named))
}

fn at(urls: &[&str]) -> Value {
    json!({"urls": urls})
}

fn group(value: &str) -> Value {
    json!({"urls": [APICURIO], "headers": [{"name": "x-registry-groupid", "value": value}]})
}

fn environment(value: &str) -> Value {
    json!({"headers": [{"name": "target-sr-cluster", "value": value}]})
}

fn account(identity: Option<&str>) -> Value {
    json!({"cloud": true, "identity": identity, "auth": {"basic": {"secretRef": {"name": "key"}}}})
}

fn with(mut spec: Value, key: &str, value: Value) -> Value {
    spec[key] = value;
    spec
}

#[rstest]
#[case::same_url(json!({}), json!({}), true)]
#[case::other_server(json!({}), at(&["http://b:8080"]), false)]
#[case::other_root(json!({}), at(&["http://a:8080/other"]), false)]
#[case::dns_suffix(at(&["http://a.kafka"]), at(&["https://a.kafka.svc.cluster.local."]), true)]
#[case::path_parameter(at(&[APICURIO]), at(&["http://a:8080/apis;x/ccompat/v8"]), true)]
#[case::context_prefix(json!({}), at(&["http://a:8080//contexts/x"]), true)]
#[case::own_identity(json!({"identity": "prod"}), json!({"identity": "mine"}), true)]
#[case::cluster_id(json!({"clusterId": "k"}), with(at(&["http://b"]), "clusterId", json!("k")), true)]
#[case::default_group(at(&[APICURIO]), group(" DEFAULT"), true)]
#[case::internal_default_group(at(&[APICURIO]), group("__$GROUPID$__"), true)]
#[case::empty_group(at(&[APICURIO]), group(""), true)]
#[case::other_group(at(&[APICURIO]), group("shop"), false)]
#[case::ignored_group(at(&[APICURIO]), with(group("shop"), "ignoresGroup", json!(true)), true)]
#[case::group_on_another_product(json!({}), with(group("shop"), "urls", json!(["http://a:8080"])), true)]
#[case::only_the_namespaced_resource_names_an_environment(json!({}), environment("lsrc-b"), true)]
#[case::no_environment(environment("lsrc-a"), json!({}), true)]
#[case::same_environment(environment("lsrc-a"), environment("LSRC-A"), true)]
#[case::other_environment(environment("lsrc-a"), environment("lsrc-b"), false)]
#[case::only_the_namespaced_resource_names_an_identity(account(None), account(Some("b")), true)]
#[case::no_account(account(Some("a")), json!({"identity": "b"}), true)]
#[case::other_account_on_a_plain_server(with(account(Some("a")), "cloud", json!(false)), account(Some("b")), true)]
#[case::other_account(account(Some("a")), account(Some("b")), false)]
fn cluster_registry_rules_apply_to_resources_for_the_same_tenant(
    #[case] shared: Value,
    #[case] own: Value,
    #[case] expected: bool,
) {
    assert_eq!(id(own, &[shared]).is_governed(), expected);
}

/// Only the last shared registry permits the request.
#[rstest]
#[case::two_servers(&[at(&["http://a"]), at(&["http://b"])], true)]
#[case::two_servers_with_one_cluster_id(
    &[with(at(&["http://a"]), "clusterId", json!("k")), with(at(&["http://b"]), "clusterId", json!("k"))], true
)]
#[case::two_tenants(&[with(at(&["http://a"]), "identity", json!("x")), at(&["http://a"])], true)]
#[case::two_resources_for_one_server(&[at(&["http://a"]), at(&["http://a"])], false)]
fn every_registry_behind_the_urls_must_permit_the_request(#[case] shared: &[Value], #[case] is_denied: bool) {
    let own = id(at(&["http://a", "http://b"]), shared);
    assert_eq!(own.denied_by(|key| key.name == "1").is_some(), is_denied);
    assert_eq!(own.denied_by(|_| true), None);
}

/// `expected` holds the results of `is_same` and `shares_storage`.
#[rstest]
#[case::same_url(json!({}), json!({}), (true, true))]
#[case::one_common_node(at(&["http://a", "http://b"]), at(&["http://b"]), (true, true))]
#[case::not_probed_yet(json!({"clusterId": "k"}), json!({}), (true, true))]
#[case::other_cluster_id(json!({"clusterId": "k"}), json!({"clusterId": "l"}), (false, false))]
#[case::cluster_id_alone(json!({"clusterId": "k"}), with(at(&["http://b"]), "clusterId", json!("k")), (true, false))]
#[case::other_identity(json!({"identity": "a"}), json!({}), (false, false))]
#[case::other_environment(environment("lsrc-a"), environment("lsrc-b"), (false, false))]
#[case::default_group(at(&[APICURIO]), group("Default"), (true, true))]
#[case::other_group(at(&[APICURIO]), group("shop"), (false, false))]
#[case::replica(json!({"clusterId": "k"}), json!({"clusterId": "k", "role": "Replica"}), (false, false))]
fn two_specs_are_the_same_registry_or_share_storage_only_if_they_reach_the_same_subjects(
    #[case] one: Value,
    #[case] other: Value,
    #[case] expected: (bool, bool),
) {
    let (one, other) = (id(one, &[]), id(other, &[]));
    assert_eq!((one.is_same(&other), one.shares_storage(&other)), expected);
    assert_eq!((other.is_same(&one), other.shares_storage(&one)), expected);
    assert!(!expected.0 || !one.lock_keys().is_disjoint(&other.lock_keys()));
}

#[test]
fn resource_with_urls_of_two_registries_matches_both() {
    let shared = [at(&["http://a"]), at(&["http://b"])];
    let own = id(with(at(&["http://a", "http://b"]), "identity", json!("mine")), &shared);
    assert!(shared.iter().all(|spec| own.is_same(&id(spec.clone(), &[]))));
}
