//! Every chart value takes effect, and invalid values are rejected.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use rstest::rstest;
use serde_json::{Value, json};
use test_support::harness::{self, Output, Scratch};

use crate::chart::{chart, documents, the};

/// Renders the chart with custom values.
async fn with(values: &Value) -> Output {
    let scratch = Scratch::new("values");
    let file = scratch.write("values.yaml", &values.to_string()).display().to_string();
    harness::helm_offline(&["template", "demo", &chart(), "--namespace", "kafka", "--values", &file]).await
}

#[rstest]
#[case::image_of_a_registry_with_a_port(json!({"image": {"repository": "[::1]:5000/a/b-c_d", "tag": "2"}}), "[::1]:5000/a/b-c_d:2")]
#[case::image(json!({"image": {"repository": "reg.example/own", "tag": "2"}}), "reg.example/own:2")]
#[case::digest_outranks_tag(json!({"image": {"tag": "2", "digest": digest()}}), &format!("schema-registrar@{}", digest()))]
#[tokio::test]
async fn image_reference_is_built_from_repository_tag_and_digest(#[case] values: Value, #[case] image: &str) {
    let documents = documents(&with(&values).await.ok());
    assert_eq!(crate::chart::container(&documents)["image"], image);
}

fn digest() -> String {
    format!("sha256:{}", harness::cache::sha256(b""))
}

const CONTAINER: &str = "/spec/template/spec/containers/0";

#[rstest]
#[case("Deployment", "/spec/template/spec/imagePullSecrets", json!({"imagePullSecrets": [{"name": "mine"}]}), json!([{"name": "mine"}]))]
#[case("Deployment", "/spec/template/spec/securityContext/runAsUser", json!({"runAsUser": 1000}), json!(1000))]
#[case("Deployment", "/spec/template/spec/securityContext/runAsGroup", json!({"runAsUser": 1000}), json!(1000))]
#[case("Deployment", "/spec/template/spec/securityContext/runAsUser", json!({"runAsUser": null}), Value::Null)]
#[case::openshift_assigns_the_user("Deployment", "/spec/template/spec/securityContext/runAsUser", json!({}), Value::Null)]
#[case("Deployment", "/spec/template/spec/securityContext/runAsUser", json!({"runAsUser": 1000680000}), json!(1000680000))]
#[case("Deployment", "/spec/template/spec/dnsPolicy", json!({"hostNetwork": true}), json!("ClusterFirstWithHostNet"))]
#[case("Deployment", "/spec/template/spec/hostNetwork", json!({"hostNetwork": true}), json!(true))]
#[case("Deployment", "/spec/strategy/rollingUpdate", json!({"hostNetwork": true}), json!({"maxSurge": 0, "maxUnavailable": 1}))]
#[case("Deployment", &format!("{CONTAINER}/args/1"), json!({"metricsPort": 18080}), json!("--listen=[::]:18080"))]
#[case("Deployment", &format!("{CONTAINER}/ports/0/containerPort"), json!({"metricsPort": 18080}), json!(18080))]
#[case("Deployment", &format!("{CONTAINER}/args/7"), json!({"webhook": {"enabled": true, "port": 10250}}), json!("--webhook-listen=[::]:10250"))]
#[case("Deployment", &format!("{CONTAINER}/ports/1/containerPort"), json!({"webhook": {"enabled": true, "port": 10250}}), json!(10250))]
#[case("ValidatingWebhookConfiguration", "/metadata/annotations/admissions.enforcer~1disabled", json!({"webhook": {"enabled": true}}), json!("true"))]
#[case("Deployment", "/spec/template/spec/nodeSelector", json!({"nodeSelector": {"disk": "fast"}}), json!({"disk": "fast"}))]
#[case("Deployment", "/spec/template/spec/tolerations", json!({"tolerations": [{"operator": "Exists"}]}), json!([{"operator": "Exists"}]))]
#[case("Deployment", "/spec/template/spec/affinity", json!({"affinity": {"podAffinity": {}}}), json!({"podAffinity": {}}))]
#[case("Deployment", "/spec/template/spec/dnsConfig/searches", json!({"dnsConfig": {"searches": ["corp"]}}), json!(["corp"]))]
#[case("Deployment", "/spec/template/spec/priorityClassName", json!({"priorityClassName": "high"}), json!("high"))]
#[case("Deployment", "/spec/template/metadata/annotations", json!({"podAnnotations": {"a": "1"}}), json!({"a": "1"}))]
#[case("Deployment", "/spec/template/metadata/labels/team", json!({"podLabels": {"team": "data"}}), json!("data"))]
#[case("Deployment", &format!("{CONTAINER}/imagePullPolicy"), json!({"image": {"pullPolicy": "Always"}}), json!("Always"))]
#[case("Deployment", &format!("{CONTAINER}/args/4"), json!({"denyNamespacedRegistries": true}), json!("--deny-namespaced-registries"))]
#[case("Deployment", &format!("{CONTAINER}/args/2"), json!({"log": {"format": "text"}}), json!("--log-format=text"))]
#[case("Deployment", &format!("{CONTAINER}/args/3"), json!({"log": {"filter": "info,kube=warn"}}), json!("--log=info,kube=warn"))]
#[case("Deployment", &format!("{CONTAINER}/resources/limits"), json!({"resources": {"limits": {"cpu": 1}}}), json!({"cpu": 1, "memory": "512Mi"}))]
#[case("Deployment", &format!("{CONTAINER}/resources/requests"), json!({"resources": {"requests": {"memory": "1Gi"}}}), json!({"cpu": "50m", "memory": "1Gi"}))]
#[case("Deployment", "/spec/replicas", json!({"replicaCount": 0}), json!(0))]
#[case("Deployment", "/spec/replicas", json!({"webhook": null, "monitoring": null, "networkPolicy": null, "watchNamespaces": null}), json!(2))]
#[case("Deployment", &format!("{CONTAINER}/args/6"), json!({"extraArgs": ["--x"]}), json!("--x"))]
#[case("Deployment", &format!("{CONTAINER}/volumeMounts/0/name"), json!({"extraVolumeMounts": [{"name": "a"}]}), json!("a"))]
#[case("Deployment", "/spec/template/spec/volumes/1/secret/secretName", json!({"extraVolumes": [{"name": "a"}], "webhook": {"enabled": true}}), json!("demo-schema-registrar-webhook"))]
#[case("Deployment", "/spec/template/spec/topologySpreadConstraints/0/labelSelector/matchLabels/app.kubernetes.io~1instance", json!({}), json!("demo"))]
#[case("Certificate", "/spec/dnsNames/0", json!({"webhook": {"enabled": true}}), json!("demo-schema-registrar.kafka.svc"))]
#[case("NetworkPolicy", "/spec/policyTypes", json!({"networkPolicy": {"enabled": true, "egress": [{}]}}), json!(["Ingress", "Egress"]))]
#[case("ServiceMonitor", "/metadata/labels/a", json!({"monitoring": {"serviceMonitor": true, "labels": {"a": "b"}}}), json!("b"))]
#[case("PrometheusRule", "/spec/groups/0/rules/0/expr", json!({"monitoring": {"alerts": true}}), json!(r#"absent(schema_registrar_leader{job="demo-schema-registrar"} == 1)"#))]
#[case("Service", "/spec/ports/0/port", json!({"service": {"port": 9090}}), json!(9090))]
#[case("Service", "/metadata/annotations", json!({"service": {"annotations": {"a": "1"}}}), json!({"a": "1"}))]
#[case("ServiceAccount", "/metadata/annotations", json!({"serviceAccount": {"annotations": {"a": "1"}}}), json!({"a": "1"}))]
#[case("Deployment", "/metadata/name", json!({"fullnameOverride": "own"}), json!("own"))]
#[case("Deployment", "/metadata/name", json!({"nameOverride": "own"}), json!("demo-own"))]
#[tokio::test]
async fn each_value_reaches_its_field_in_the_rendered_manifest(
    #[case] kind: &str,
    #[case] pointer: &str,
    #[case] values: Value,
    #[case] wanted: Value,
) {
    let documents = documents(&with(&values).await.ok());
    assert_eq!(the(kind, &documents).pointer(pointer).unwrap_or(&Value::Null), &wanted);
}

#[tokio::test]
async fn crds_can_be_disabled() {
    let documents = documents(&with(&json!({"crds": {"enabled": false}})).await.ok());
    assert!(documents.iter().all(|document| document["kind"] != "CustomResourceDefinition"));
    the("Deployment", &documents);
}

/// In Helm, null removes the default.
#[rstest]
#[tokio::test]
async fn optional_values_may_be_null(
    #[values(
        "nameOverride",
        "fullnameOverride",
        "resources",
        "runAsUser",
        "podAnnotations",
        "podLabels",
        "nodeSelector",
        "tolerations",
        "affinity",
        "priorityClassName",
        "dnsConfig",
        "imagePullSecrets"
    )]
    name: &str,
) {
    let documents = documents(&with(&json!({name: null})).await.ok());
    assert_eq!(the("Deployment", &documents)["metadata"]["name"], "demo-schema-registrar");
}

#[rstest]
#[case::misspelt_key(json!({"imgae": {}}), "'imgae' not allowed")]
#[case::misspelt_nested_key(json!({"image": {"tga": "2"}}), "'tga' not allowed")]
#[case::misspelt_key_in_resources(json!({"resources": {"limit": {}}}), "'limit' not allowed")]
#[case::key_of_other_charts(json!({"ingress": {}}), "'ingress' not allowed")]
#[case::a_tag_that_yaml_makes_a_number(json!({"image": {"tag": 1.0}}), "got number, want string")]
#[case::no_image(json!({"image": {"repository": ""}}), "/image/repository")]
#[case::image_with_a_blank(json!({"image": {"repository": "own image"}}), "/image/repository")]
#[case::image_with_a_tag_in_the_wrong_place(json!({"image": {"repository": "own:2"}}), "/image/repository")]
#[case::image_in_upper_case(json!({"image": {"repository": "reg.example/Own"}}), "/image/repository")]
#[case::no_image_at_all(json!({"image": null}), "missing property 'image'")]
#[case::log_is_null(json!({"log": null}), "missing property 'log'")]
#[case::no_filter(json!({"log": {"filter": null}}), "missing property 'filter'")]
#[case::service_is_null(json!({"service": null}), "missing property 'service'")]
#[case::no_port(json!({"service": {"port": null}}), "missing property 'port'")]
#[case::crds_is_null(json!({"crds": null}), "missing property 'crds'")]
#[case::name_in_upper_case(json!({"nameOverride": "Own"}), "/nameOverride")]
#[case::name_that_is_a_number(json!({"nameOverride": 123}), "got number, want null or string")]
#[case::full_name_that_begins_with_a_digit(json!({"fullnameOverride": "1-own"}), "/fullnameOverride")]
#[case::full_name_with_a_dot(json!({"fullnameOverride": "own.2"}), "/fullnameOverride")]
#[case::full_name_that_ends_with_a_hyphen(json!({"fullnameOverride": "own-"}), "/fullnameOverride")]
#[case::priority_class_in_two_words(json!({"priorityClassName": "very high"}), "/priorityClassName")]
#[case::half_a_digest(json!({"image": {"digest": "sha256:12"}}), "/image/digest")]
#[case::no_such_policy(json!({"image": {"pullPolicy": "Sometimes"}}), "/image/pullPolicy")]
#[case::no_such_format(json!({"log": {"format": "xml"}}), "/log/format")]
#[case::no_such_port(json!({"service": {"port": 70000}}), "/service/port")]
#[case::one_port_for_both(json!({"webhook": {"enabled": true, "port": 8080}}), "change one of them")]
#[case::root(json!({"runAsUser": 0}), "/runAsUser")]
#[case::string_for_a_boolean(json!({"crds": {"enabled": "no"}}), "/crds/enabled")]
#[case::label_that_is_not_a_string(json!({"podLabels": {"a": true}}), "/podLabels/a")]
#[tokio::test]
async fn invalid_values_are_rejected(#[case] values: Value, #[case] why: &str) {
    let rejection = with(&values).await.rejected();
    assert!(rejection.contains(why), "{rejection}");
}

#[test]
fn values_schema_and_default_values_have_the_same_keys() {
    let read = |name: &str| fs::read_to_string(Path::new(&chart()).join(name)).unwrap();
    let schema: Value = serde_json::from_str(&read("values.schema.json")).unwrap();
    let defaults: Value = serde_saphyr::from_str(&read("values.yaml")).unwrap();
    let mut allowed = BTreeSet::new();
    gather_properties("", &schema, &mut allowed);
    for of_parent_charts in ["/enabled", "/global"] {
        assert!(allowed.remove(of_parent_charts), "{of_parent_charts} is for charts that depend on this one");
    }
    let mut given = BTreeSet::new();
    gather_values("", &defaults, &schema, &mut given);
    assert_eq!(given, allowed);
}

/// Collects property paths. Every object that declares properties must reject unknown ones.
fn gather_properties(path: &str, schema: &Value, all: &mut BTreeSet<String>) {
    let Some(properties) = schema["properties"].as_object() else { return };
    assert_eq!(schema["additionalProperties"], false, "{path}");
    for (name, property) in properties {
        all.insert(format!("{path}/{name}"));
        gather_properties(&format!("{path}/{name}"), property, all);
    }
}

/// Collects value paths, without descending into free-form maps.
fn gather_values(path: &str, values: &Value, schema: &Value, all: &mut BTreeSet<String>) {
    for (name, value) in values.as_object().into_iter().flatten() {
        if !path.is_empty() && schema["properties"].is_null() {
            return;
        }
        all.insert(format!("{path}/{name}"));
        gather_values(&format!("{path}/{name}"), value, &schema["properties"][name], all);
    }
}
