//! The default values render one operator with least privilege.

use clap::Parser;
use schema_registrar::api::crds;
use schema_registrar::cli::Arguments;
use serde_json::{Value, json};
use test_support::harness;

use crate::chart::{chart, container, documents, rendered, the};

#[tokio::test]
async fn chart_passes_helm_lint() {
    let report = harness::helm_offline(&["lint", "--strict", "--quiet", &chart()]).await.ok();
    assert_eq!(report.trim(), "");
}

#[tokio::test]
async fn chart_and_image_have_the_crate_version() {
    let about = documents(&harness::helm_offline(&["show", "chart", &chart()]).await.ok());
    assert_eq!(about[0]["version"], env!("CARGO_PKG_VERSION"));
    assert_eq!(about[0]["appVersion"], env!("CARGO_PKG_VERSION"));
    let image = format!("schema-registrar:{}", env!("CARGO_PKG_VERSION"));
    assert_eq!(container(&rendered(&[]).await)["image"], image);
}

#[tokio::test]
async fn default_values_render_only_the_expected_kinds() {
    let mut kinds: Vec<_> = rendered(&[]).await.iter().map(|it| it["kind"].as_str().unwrap().to_owned()).collect();
    kinds.sort();
    let definition = "CustomResourceDefinition";
    let others = ["ClusterRole", "ClusterRoleBinding", definition, definition, definition, definition, definition];
    assert_eq!(
        kinds,
        [&others[..], &["Deployment", "PodDisruptionBudget", "Role", "RoleBinding", "Service", "ServiceAccount"]]
            .concat()
    );
}

#[tokio::test]
async fn chart_crds_match_the_rust_types_and_are_kept_on_uninstall() {
    let mut found: Vec<Value> =
        rendered(&[]).await.into_iter().filter(|it| it["kind"] == "CustomResourceDefinition").collect();
    found.sort_by_key(|definition| definition["metadata"]["name"].as_str().unwrap().to_owned());
    assert_eq!(found.len(), crds().len());
    for (found, wanted) in found.iter_mut().zip(crds()) {
        let annotations = found["metadata"]["annotations"].as_object_mut().unwrap();
        assert_eq!(annotations.remove("helm.sh/resource-policy"), Some(json!("keep")));
        assert_eq!(annotations["argocd.argoproj.io/sync-options"], "Prune=false,Delete=false");
        assert_eq!(as_numbers(found.take()), as_numbers(serde_json::to_value(wanted).unwrap()));
    }
}

/// Converts every number to a float, so that 5 equals 5.0.
fn as_numbers(value: Value) -> Value {
    match value {
        Value::Number(number) => json!(number.as_f64()),
        Value::Array(items) => items.into_iter().map(as_numbers).collect(),
        Value::Object(entries) => entries.into_iter().map(|(key, value)| (key, as_numbers(value))).collect(),
        other => other,
    }
}

#[tokio::test]
async fn cluster_role_has_exactly_the_expected_rules() {
    let documents = rendered(&[]).await;
    let rules = json!([
        {
            "apiGroups": ["schemaregistrar.dev"],
            "resources": ["clusterschemaregistries", "schemaconsumers", "schemaregistries", "schemas", "subjectconfigs"],
            "verbs": ["get", "list", "watch"],
        },
        {
            "apiGroups": ["schemaregistrar.dev"],
            "resources": ["clusterschemaregistries/status", "schemaconsumers/status",  "schemaregistries/status", "schemas/status", "subjectconfigs/status"],
            "verbs": ["patch"],
        },
        {"apiGroups": ["schemaregistrar.dev"], "resources": ["schemas", "subjectconfigs"], "verbs": ["patch"]},
        {"apiGroups": [""], "resources": ["namespaces"], "verbs": ["list", "watch"]},
        {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]},
        {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "list", "watch"]},
        {"apiGroups": [""], "resources": ["pods"], "verbs": ["list"]},
        {"apiGroups": ["events.k8s.io"], "resources": ["events"], "verbs": ["create"]},
    ]);
    assert_eq!(the("ClusterRole", &documents)["rules"], rules);

    let binding = the("ClusterRoleBinding", &documents);
    assert_eq!(binding["roleRef"]["name"], the("ClusterRole", &documents)["metadata"]["name"]);
    let account = &the("ServiceAccount", &documents)["metadata"];
    let subject = json!({"kind": "ServiceAccount", "name": account["name"], "namespace": account["namespace"]});
    assert_eq!(binding["subjects"], json!([subject]));
    assert_eq!(the("Deployment", &documents)["spec"]["template"]["spec"]["serviceAccountName"], account["name"]);
}

#[tokio::test]
async fn value_takes_away_the_right_to_list_pods() {
    let documents = rendered(&["--set", "rbac.readPods=false"]).await;
    let rules = the("ClusterRole", &documents)["rules"].as_array().unwrap();
    assert!(rules.iter().all(|rule| rule["resources"] != json!(["pods"])), "{rules:?}");
}

#[tokio::test]
async fn replicas_elect_a_leader_and_are_replaced_one_at_a_time() {
    let documents = rendered(&[]).await;
    let spec = &the("Deployment", &documents)["spec"];
    assert_eq!((&spec["replicas"], &container(&documents)["args"][4]), (&json!(2), &json!("--leader-elect")));
    assert_eq!(spec["strategy"]["type"], "RollingUpdate");
}

#[tokio::test]
async fn operator_accepts_the_arguments_that_the_chart_renders() {
    let documents = rendered(&[]).await;
    let arguments = container(&documents)["args"].as_array().unwrap().iter().map(|it| it.as_str().unwrap());
    let arguments: Vec<&str> = ["schema-registrar"].into_iter().chain(arguments).collect();
    assert_eq!(arguments[1..3], ["run", "--listen=[::]:8080"]);
    let filter = format!("--log={}", schema_registrar::telemetry::DEFAULT_FILTER);
    assert!(arguments.contains(&filter.as_str()), "the chart's filter differs from the default: {arguments:?}");
    if let Err(error) = Arguments::try_parse_from(arguments) {
        panic!("{error}");
    }
}

#[tokio::test]
async fn service_and_probes_target_the_metrics_port() {
    let documents = rendered(&[]).await;
    let container = container(&documents);
    assert_eq!(container["ports"], json!([{"name": "metrics", "containerPort": 8080}]));
    assert_eq!(container["livenessProbe"]["httpGet"], json!({"path": "/healthz", "port": "metrics"}));
    assert_eq!(container["readinessProbe"]["httpGet"], json!({"path": "/readyz", "port": "metrics"}));

    let service = &the("Service", &documents)["spec"];
    assert_eq!(service["ports"], json!([{"name": "metrics", "port": 8080, "targetPort": "metrics"}]));
    let deployment = &the("Deployment", &documents)["spec"];
    assert_eq!(service["selector"], deployment["selector"]["matchLabels"]);
    let labels = deployment["template"]["metadata"]["labels"].as_object().unwrap();
    for (key, value) in service["selector"].as_object().unwrap() {
        assert_eq!(labels.get(key), Some(value));
    }
}

#[tokio::test]
async fn container_has_a_read_only_root_file_system_and_its_pod_name() {
    let documents = rendered(&[]).await;
    let container = container(&documents);
    assert_eq!(container["securityContext"]["readOnlyRootFilesystem"], true);
    let field = json!({"fieldRef": {"fieldPath": "metadata.name"}});
    assert_eq!(container["env"][0], json!({"name": "POD_NAME", "valueFrom": field}));
}
