//! `--cluster` shows a producer's repository the consumers that other teams declare.

use serde_json::{Value, json};
use test_support::harness::workspace::{Workspace, consumer, manifest, record};
use test_support::harness::{ApiServer, TIMEOUT, apiserver, docs, until};
use tokio::sync::OnceCell;

use crate::fixture::record::api_of_cluster;
use crate::fixture::registries::shared_registry;
use crate::fixture::world::World;

const ORIGINAL: &str = r#"id:string user_id:string="" note:int=0"#;
/// The names are unlike, so only a consumer stops this change.
const RENAMED: &str = "id:string customer:long=0 note:int=0";
const SHARED: &str = "registryRef: {kind: ClusterSchemaRegistry, name: main}";
const ROLE: &str = "schema-registrar-check";

/// Namespace `shop` produces `orders`. `billing` may block it, and `analytics` asks to, but may not.
async fn cluster() -> &'static ApiServer {
    static CLUSTER: OnceCell<World> = OnceCell::const_new();
    let start = async || {
        let (world, real) = tokio::join!(World::start("commands-cluster"), shared_registry());
        let server = &world.server;
        let rule = |team: &str, block: bool| {
            let resources = ["Schema", "SubjectConfig", "SchemaConsumer"];
            json!({"namespaceSelector": {"matchLabels": {"team": team}}, "resources": resources, "allow": {"block": block}})
        };
        let spec = json!({"urls": [real.url()], "access": [rule("shop", false), rule("billing", true), rule("analytics", false)]});
        let registry = json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "ClusterSchemaRegistry", "metadata": {"name": "main"}, "spec": spec});
        let role = docs::manifests().into_iter().find(|it| it.contains(ROLE)).expect("the guide has the role");
        server.kubectl(&["apply", "-f-"], &format!("{role}---\n{registry}")).await.ok();
        for (namespace, resource) in [
            ("shop", orders(ORIGINAL)),
            ("billing", reader("invoicing", r#"user_id:string="""#)),
            ("analytics", reader("reports", "note:int=0")),
        ] {
            kubectl(server, &format!("create namespace {namespace}")).await;
            kubectl(server, &format!("label namespace {namespace} team={namespace}")).await;
            for verb in [&["apply"][..], &["wait", "--for=condition=Ready", "--timeout=150s"]] {
                server.kubectl(&[verb, &["-n", namespace, "-f-"]].concat(), &resource).await.ok();
            }
        }
        world
    };
    &CLUSTER.get_or_init(start).await.server
}

async fn kubectl(server: &ApiServer, line: &str) {
    server.kubectl(&line.split(' ').collect::<Vec<_>>(), "").await.ok();
}

fn orders(fields: &str) -> String {
    manifest("orders", SHARED, &record("Order", fields))
}

fn reader(name: &str, fields: &str) -> String {
    consumer(name, "orders", &format!("{SHARED}, enforcement: Block"), &record("Order", fields))
}

/// A repository with the producer's Schema, and an account of this name with a ClusterRole.
async fn repository(account: &str, role: &str) -> Workspace {
    let (it, server) = (Workspace::new(), cluster().await);
    kubectl(server, &format!("create serviceaccount {account}")).await;
    kubectl(
        server,
        &format!("create clusterrolebinding {account} --clusterrole={role} --serviceaccount=default:{account}"),
    )
    .await;
    let kubeconfig = server.service_account("default", account).await;
    let schemas = api_of_cluster(&apiserver::client(&kubeconfig).await, "Schema");
    until("the role to take effect", TIMEOUT, async || schemas.list_metadata(&Default::default()).await).await;
    it.use_cluster(&kubeconfig);
    it.write("orders.yaml", orders(ORIGINAL));
    it.commit();
    it
}

#[tokio::test]
async fn a_change_fails_for_a_consumer_that_only_the_cluster_has() {
    let it = repository("producer", ROLE).await;
    it.expect("check --cluster", 0, "1 unchanged").await;
    it.expect("plan --cluster", 0, r#"are taken to be in "shop""#).await;
    it.write("orders.yaml", orders(RENAMED));

    it.expect("check --against-git HEAD", 0, "BACKWARD compatible").await;
    let registry = format!("plan --registry {}", shared_registry().await.url());
    for command in ["check", "check --against-git HEAD", "check -n shop", "plan", &registry] {
        let error = r#"error[BreaksConsumers]: consumer "billing/invoicing" reads field "user_id""#;
        it.expect(&format!("{command} --cluster"), 1, error).await;
    }
    let requests = cluster().await.audit_of("system:serviceaccount:default:producer");
    assert!(!requests.is_empty() && requests.iter().all(|it| it.verb == "list"), "{requests:?}");
}

#[tokio::test]
async fn a_consumer_without_the_grant_to_block_gives_a_warning() {
    let it = repository("warned", ROLE).await;
    it.write("orders.yaml", orders(r#"id:string user_id:string="""#));
    let warning = r#"warning[BreaksConsumer]: consumer "analytics/reports" reads field "note""#;
    it.expect("check --cluster", 0, warning).await;
    it.expect("plan --cluster", 3, warning).await;
}

#[tokio::test]
async fn a_consumers_repository_is_checked_against_the_schema_in_the_cluster() {
    let it = repository("consumer", ROLE).await;
    it.remove("orders.yaml");
    it.write("reports.yaml", reader("reports", "id:string"));
    it.expect("check --cluster", 0, "warning[BlockNotAllowed]").await;
    it.write("reports.yaml", reader("reports", "currency:string"));
    it.expect("check --cluster", 1, r#"error[Unreadable]: this consumer reads field "currency""#).await;
}

#[tokio::test]
async fn usage_with_cluster_needs_no_files() {
    let it = repository("usage", ROLE).await;
    it.remove("orders.yaml");
    let table = it.report("usage orders --cluster").await;
    let column =
        |list: &str, key: &str| table[list].as_array().unwrap().iter().map(|it| it[key].clone()).collect::<Value>();
    assert_eq!(column("fields", "readBy"), json!([[], ["billing/invoicing"], ["analytics/reports"]]));
    assert_eq!(column("consumers", "enforcement"), json!(["Warn", "Block"]));
}

#[rstest::rstest]
#[tokio::test]
async fn missing_list_permission_is_an_error_and_not_an_empty_consumer_list(
    #[values("schemaconsumers", "namespaces")] missing: &str,
) {
    let all =
        ["schemas", "subjectconfigs", "schemaconsumers", "schemaregistries", "clusterschemaregistries", "namespaces"];
    let (name, others) =
        (format!("without-{missing}"), all.into_iter().filter(|it| *it != missing).collect::<Vec<_>>());
    kubectl(cluster().await, &format!("create clusterrole {name} --verb=list --resource={}", others.join(","))).await;
    let it = repository(&name, &name).await;
    it.write("orders.yaml", orders(RENAMED));
    for command in ["check", "plan", "usage orders"] {
        it.expect(&format!("{command} --cluster"), 2, &format!("this account may not list {missing}")).await;
    }
}

#[tokio::test]
async fn a_schema_that_git_lacks_is_compared_with_the_cluster() {
    let it = repository("moved-in", ROLE).await;
    it.git("update-ref -d HEAD");
    it.git("rm --quiet --cached orders.yaml");
    it.git("commit --quiet --allow-empty --message=empty");
    it.write("orders.yaml", orders(RENAMED));
    it.expect("check --against-git HEAD --cluster", 1, "error[BreaksConsumers]").await;
}

#[tokio::test]
async fn deployed_consumer_counts_until_it_is_removed_from_the_whole_repository() {
    let it = repository("moved-out", ROLE).await;
    let in_namespace =
        |text: String, name: &str| text.replace("metadata: {", &format!("metadata: {{namespace: {name}, "));
    it.remove("orders.yaml");
    it.write("schemas/orders.yaml", in_namespace(orders(ORIGINAL), "shop"));
    it.write("schemas/invoicing.yaml", in_namespace(reader("invoicing", r#"user_id:string="""#), "billing"));
    it.commit();
    it.git("mv schemas/invoicing.yaml invoicing.yaml");
    it.write("schemas/orders.yaml", in_namespace(orders(RENAMED), "shop"));
    it.expect("check schemas --against-git HEAD --cluster", 1, "error[BreaksConsumers]").await;
    it.remove("invoicing.yaml");
    it.expect("check --against-git HEAD --cluster", 0, "BACKWARD compatible").await;

    // Another team's consumer of the same name is not replaced on a guess.
    it.write("own.yaml", reader("invoicing", "id:string"));
    it.expect("check --cluster", 2, "could belong to billing or shop").await;
    it.expect("check --cluster -n shop", 1, "error[BreaksConsumers]").await;
}

#[tokio::test]
async fn a_namespace_in_the_input_keeps_its_labels_from_the_cluster() {
    let it = repository("labels", ROLE).await;
    it.write("billing.yaml", "apiVersion: v1\nkind: Namespace\nmetadata: {name: billing}\n");
    it.write("orders.yaml", orders(RENAMED));
    it.expect("check --cluster", 1, "error[BreaksConsumers]").await;
}

#[tokio::test]
async fn plain_file_counts_as_the_producer_schema_unless_it_equals_a_consumer_schema() {
    let it = repository("plain", ROLE).await;
    it.remove("orders.yaml");
    let reader = |name: &str, fields: &str| {
        consumer(name, "plain-value", &format!("{SHARED}, enforcement: Block"), &record("Plain", fields))
    };
    deploy("shop", &manifest("plain-value", SHARED, &record("Plain", ORIGINAL)), "Ready").await;
    deploy("billing", &reader("plain", "user_id:string"), "Ready").await;
    deploy("analytics", &reader("plain", "note:int"), "Ready").await;
    it.write("plain-value.avsc", record("Plain", r#"id:string user_id:string="""#));
    it.expect("check --cluster", 0, r#"warning[BreaksConsumer]: consumer "analytics/plain""#).await;
    it.write("plain-value.avsc", record("Plain", "id:string"));
    it.expect("check --cluster", 1, "error[BreaksConsumers]").await;
    it.write("audit.yaml", reader("audit", "id:string"));
    assert!(!it.expect("check --cluster -n billing", 0, "").await.contains("BreaksConsumer"));
}

/// Applies resources, and waits for a condition of each.
async fn deploy(namespace: &str, text: &str, condition: &str) {
    for verb in [&["apply"][..], &["wait", &format!("--for=condition={condition}"), "--timeout=150s"]] {
        cluster().await.kubectl(&[verb, &["-n", namespace, "-f-"]].concat(), text).await.ok();
    }
}

#[tokio::test]
async fn blocked_change_in_the_cluster_is_not_treated_as_the_latest_version() {
    let it = repository("held", ROLE).await;
    let schema = |fields: &str| manifest("held", SHARED, &record("Held", fields));
    let holder =
        |fields: &str| consumer("holder", "held", &format!("{SHARED}, enforcement: Block"), &record("Held", fields));
    deploy("shop", &schema(ORIGINAL), "Ready").await;
    deploy("billing", &holder("user_id:string"), "Ready").await;
    deploy("shop", &schema(RENAMED), "Stalled").await;
    it.write("orders.yaml", schema(RENAMED));
    it.commit();

    it.write("orders.yaml", schema(&format!("{RENAMED} total:int=0")));
    it.expect("check --against-git HEAD --cluster", 2, r#"consumer "billing/holder" was not checked"#).await;
    it.write("orders.yaml", schema(&format!(r#"{RENAMED} user_id:string="""#)));
    it.expect("check --against-git HEAD --cluster", 0, "BACKWARD compatible").await;

    it.write("orders.yaml", holder("id:string user_id:string"));
    assert!(!it.expect("check --cluster", 0, "add --registry").await.contains("does not write"));
}

#[tokio::test]
async fn consumed_subject_without_a_schema_resource_is_not_treated_as_new() {
    let it = repository("adopting", ROLE).await;
    deploy("shop", &manifest("legacy", SHARED, &record("Legacy", ORIGINAL)), "Ready").await;
    kubectl(cluster().await, "delete -n shop rschema/legacy").await;
    let spec = format!("{SHARED}, enforcement: Block");
    deploy("billing", &consumer("legacy", "legacy", &spec, &record("Legacy", "user_id:string")), "Ready").await;
    it.write("orders.yaml", manifest("legacy", SHARED, &record("Legacy", RENAMED)));
    it.expect("check --cluster -n shop", 2, r#"consumer "billing/legacy" was not checked"#).await;
    it.write("orders.yaml", manifest("legacy", SHARED, &record("Legacy", ORIGINAL)));
    it.expect("check --cluster -n shop", 0, "1 new").await;
}

#[tokio::test]
async fn a_config_map_that_the_account_may_not_read_fails_only_for_a_blocking_consumer() {
    let it = repository("config-map", ROLE).await;
    let schema = |fields: &str| manifest("mapped", SHARED, &record("Mapped", fields));
    let spec = format!("{SHARED}, enforcement: Block, schemaFrom: {{configMapKeyRef: {{name: reader, key: text}}}}");
    deploy("shop", &schema(ORIGINAL), "Ready").await;
    it.write("orders.yaml", schema(RENAMED));
    for (namespace, code) in [("analytics", 0), ("billing", 2)] {
        let text = format!("--from-literal=text={}", record("Mapped", "id:string"));
        cluster().await.kubectl(&["create", "configmap", "reader", "-n", namespace, &text], "").await.ok();
        deploy(namespace, &consumer("mapped", "mapped", &spec, ""), "Ready").await;
        it.expect("check --cluster", code, &format!(r#"may not get configmap "{namespace}/reader""#)).await;
    }
}

#[tokio::test]
async fn the_level_in_the_cluster_applies_if_no_resource_declares_one() {
    let it = repository("level", ROLE).await;
    let schema = |fields: &str| manifest("unchecked", SHARED, &record("Unchecked", fields));
    let strict = schema("id:string").replace("spec:", "spec:\n  compatibility: FULL");
    deploy("shop", &strict, "Ready").await;
    // A stricter level stays in the registry.
    deploy("shop", &schema("id:string"), "Ready").await;
    it.write("orders.yaml", schema("note:int=0"));
    it.expect("check --cluster", 1, "not FULL compatible").await;
}

#[tokio::test]
async fn a_missing_kubeconfig_is_an_error() {
    let it = Workspace::new();
    it.write("orders.yaml", orders(ORIGINAL));
    it.expect("check --cluster", 2, "found no kubeconfig").await;
}

#[rstest::rstest]
#[tokio::test]
async fn denial_fails_the_commit_that_first_deploys_a_file(#[values(false, true)] had_project_file: bool) {
    let workspace = repository(&format!("first-{had_project_file}"), ROLE).await;
    workspace.write("schemas/refunds-value.avsc", record("Refund", "id:string"));
    workspace.commit();
    workspace.write("registrar.yaml", format!("include: [schemas]\noutput: manifests\nnamespace: default\n{SHARED}"));
    if had_project_file {
        workspace.commit();
    }
    workspace.expect("generate", 0, "").await;

    workspace.expect("check --cluster --against-git HEAD", 1, "AccessDenied").await;

    workspace.commit();
    workspace.expect("check --cluster --against-git HEAD", 0, "AlreadyInvalid").await;
}
