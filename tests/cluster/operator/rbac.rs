//! The chart's RBAC is exact: no request is forbidden, and every granted verb is used.

use std::collections::BTreeSet;

use k8s_openapi::api::rbac::v1::{ClusterRole, ClusterRoleBinding, Subject};
use kube::Api;
use kube::api::ListParams;
use serde_json::json;
use test_support::harness::{AuditEntry, BlackHole, TIMEOUT, chart, until};

use crate::fixture::registries::shared_registry;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const V1: &str = r#"{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "string"}]}"#;
const BROKEN: &str = r#"{"type": "record", "name": "Order", "fields": [{"name": "number", "type": "long"}]}"#;

#[tokio::test]
async fn chart_grants_exactly_the_permissions_that_the_operator_uses() {
    let world = World::lease("rights").await;
    let stage = Stage::bare(&world, "rights", &shared_registry().await.url()).await;
    stage.apply_secret("key", json!({"key": "value"})).await;
    stage.connect(json!({"headers": [{"name": "X-Key", "secretKeyRef": {"name": "key", "key": "key"}}]})).await;
    stage.apply_config_map("schemas", json!({"file": V1})).await;
    stage.apply(&super::config_maps::schema(&stage, "file")).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.apply(&stage.schema("orders", V1)).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    for text in [BROKEN, V1] {
        stage.apply(&stage.schema("orders", text)).await;
        let (ready, reason) = if text == V1 { ("True", "InSync") } else { ("False", "Incompatible") };
        stage.until_schema_is("orders", ready, reason).await;
    }
    stage.patch("Schema", "orders", json!({"spec": {"deletionPolicy": "SoftDelete"}})).await;
    stage.patch("SubjectConfig", "orders", json!({"spec": {"deletionPolicy": "Reset"}})).await;
    stage.apply(&stage.consumer("with-pods", json!({"schema": V1, "pods": {"selector": {}}}))).await;
    provoke_status_conflicts(&stage).await;

    let granted = granted(&world).await;
    until("every right to be used", TIMEOUT, async || {
        let used: BTreeSet<_> = world.asked_by_operator().iter().map(right).collect();
        let unused: Vec<_> = granted.difference(&used).cloned().collect();
        if unused.is_empty() { Ok(()) } else { Err(format!("never used: {unused:#?}")) }
    })
    .await;
    stage.end().await;
}

/// Provokes status write conflicts, which make the operator read the live object.
async fn provoke_status_conflicts(stage: &Stage<'_>) {
    let hole = BlackHole::open().await;
    let registry = stage.registry_resource("hole", &hole.url());
    let mut shared = stage.resource("ClusterSchemaRegistry", "hole", registry["spec"].clone());
    shared["spec"]["access"] = json!([{"namespaceSelector": {}}]);
    stage.apply_all(&[shared]).await;
    let reference = json!({"name": "hole"});
    let looked_at = [
        registry,
        stage.resource("Schema", "held", json!({"registryRef": reference, "subject": "held", "schema": V1})),
        stage.resource(
            "SubjectConfig",
            "held",
            json!({"registryRef": reference, "subject": "held", "compatibility": "FULL"}),
        ),
        stage.resource("SchemaConsumer", "held", json!({"registryRef": reference, "schema": V1})),
    ];
    for resource in &looked_at {
        stage.apply(resource).await;
    }
    until("both registry resources to ask the black hole", TIMEOUT, async || match hole.connections() {
        2.. => Ok(()),
        fewer => Err(fewer),
    })
    .await;
    // Each kind is reconciled in order, so a report on a later resource shows that the earlier reconcile has begun.
    stage.apply(&stage.registry_resource("later", stage.registry.url())).await;
    stage.apply(&stage.config("later", "FULL")).await;
    stage.apply(&stage.consumer("later", json!({"schema": V1}))).await;
    stage.register("later", V1, 1).await;
    for kind in ["SchemaRegistry", "SubjectConfig", "SchemaConsumer"] {
        stage.until_decided(kind, "later").await;
    }
    for resource in &looked_at {
        let text = |part: &serde_json::Value| part.as_str().expect("a resource has kind and name").to_owned();
        let (kind, name) = (text(&resource["kind"]), text(&resource["metadata"]["name"]));
        stage.patch(&kind, &name, json!({"metadata": {"labels": {"changed": "meanwhile"}}})).await;
    }
    stage.kubectl("label rcregistry hole changed=meanwhile").await;
    drop(hole);
    stage.until_registry_is("hole", "False", "RegistryUnavailable").await;
    stage.until_schema_is("held", "False", "RegistryUnavailable").await;
    stage.until_config_is("held", "False", "RegistryUnavailable").await;
    stage.until_consumer_is("held", "False", "RegistryUnavailable").await;
}

/// A verb on a resource of a group; a subresource is part of the resource.
type Right = (String, String, String);

fn right(entry: &AuditEntry) -> Right {
    let resource = match entry.subresource.as_str() {
        "" => entry.resource.clone(),
        subresource => format!("{}/{subresource}", entry.resource),
    };
    (entry.group.clone(), resource, entry.verb.clone())
}

/// Every permission granted to the operator's ServiceAccount.
async fn granted(world: &World) -> BTreeSet<Right> {
    let client = world.server.client().await;
    let bindings: Api<ClusterRoleBinding> = Api::all(client.clone());
    let bindings = bindings.list(&ListParams::default()).await.expect("the administrator may list bindings");
    let is_operator = |it: &Subject| it.kind == "ServiceAccount" && it.namespace.as_deref() == Some(chart::NAME);
    let ours = bindings.into_iter().filter(|it| it.subjects.iter().flatten().any(is_operator));
    let roles: Api<ClusterRole> = Api::all(client);
    let mut rules = Vec::new();
    for binding in ours {
        let role = roles.get(&binding.role_ref.name).await.expect("the role of a binding is there");
        rules.extend(role.rules.unwrap_or_default());
    }
    let mut granted = BTreeSet::new();
    for rule in rules {
        assert!(rule.non_resource_urls.is_none(), "a right that the audit log does not show: {rule:?}");
        for group in rule.api_groups.iter().flatten() {
            for resource in rule.resources.iter().flatten() {
                granted.extend(rule.verbs.iter().map(|verb| (group.clone(), resource.clone(), verb.clone())));
            }
        }
    }
    assert!(
        granted.iter().all(|(group, resource, verb)| [group, resource, verb].iter().all(|it| *it != "*")),
        "{granted:?}"
    );
    assert!(!granted.is_empty(), "nothing is bound to the operator");
    granted
}
