//! With the role or the CRDs of another release, the operator writes nothing that it cannot judge or record, and says why.

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::{TIMEOUT, chart, until};

use crate::behaviour::consumers::{ORIGINAL, RENAMED, order, register_with_consumer};
use crate::fixture::judge::engine;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const KINDS: [&str; 5] =
    ["clusterschemaregistries", "schemaconsumers", "schemaregistries", "schemas", "subjectconfigs"];

async fn connected<'a>(world: &'a World, namespace: &str) -> (Stage<'a>, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    let stage = Stage::bare(world, namespace, &fake.url()).await;
    stage.connect(json!({})).await;
    (stage, fake)
}

async fn patch(world: &World, kind: &str, name: &str, operation: Value) {
    world
        .server
        .kubectl(&["patch", kind, name, "--type=json", &format!("--patch={}", json!([operation]))], "")
        .await
        .ok();
}

async fn allow_all_kinds_but(world: &World, denied: &str) {
    let kinds: Vec<_> = KINDS.into_iter().filter(|kind| *kind != denied).collect();
    let roles = world.server.kubectl(&["get", "clusterrole", "--output=name"], "").await.ok();
    let role = roles.lines().find(|it| it.contains(chart::NAME) && !it.ends_with("-view") && !it.ends_with("-edit"));
    let (kind, name) = role.and_then(|role| role.split_once('/')).expect("the chart has a ClusterRole");
    patch(world, kind, name, json!({"op": "replace", "path": "/rules/0/resources", "value": kinds})).await;
}

async fn apply_crds(world: &World) {
    let crds = concat!(env!("CARGO_MANIFEST_DIR"), "/crds");
    world.server.kubectl(&["apply", "--server-side", "--force-conflicts", "-f", crds], "").await.ok();
    chart::definitions_are_served(&world.server).await;
}

async fn until_logged(world: &World, text: &str) {
    until(&format!("the log to have {text:?}"), TIMEOUT, async || world.log().contains(text).then_some(()).ok_or("no"))
        .await;
}

async fn is_ready(world: &World) -> bool {
    let url = world.operator().await.url() + "/readyz";
    test_support::harness::http().get(url).send().await.expect("an answer").status().is_success()
}

#[rstest::rstest]
#[case::consumers_at_the_start("schemaconsumers", "SchemaConsumer", true)]
#[case::consumers_while_running("schemaconsumers", "SchemaConsumer", false)]
#[case::access_rules_at_the_start("clusterschemaregistries", "ClusterSchemaRegistry", true)]
#[case::levels_while_running("subjectconfigs", "SubjectConfig", false)]
#[tokio::test]
async fn nothing_is_written_until_every_kind_may_be_listed(
    #[case] plural: &str,
    #[case] kind: &str,
    #[case] restarts: bool,
) {
    let name = format!("unlisted-{plural}-{restarts}");
    let world = World::lease_and_discard(&name).await;
    let (stage, fake) = connected(&world, &name).await;
    register_with_consumer(&stage, "Block").await;
    allow_all_kinds_but(&world, plural).await;
    if restarts {
        world.kill_operator().await;
        world.start_operator_again().await;
    }
    let why = format!("may not list the kind {kind}, so it writes nothing; apply this release's ClusterRole");
    until_logged(&world, &why).await;
    fake.clear_log();

    stage.apply(&stage.schema("orders", &order(RENAMED))).await;
    stage.apply(&stage.schema("new", &order(ORIGINAL))).await;

    for schema in ["orders", "new"] {
        let event = stage.until_event("Schema", schema, "Warning WaitingForConfig").await;
        assert!(event.ends_with(&why), "{event}");
    }
    assert!(!is_ready(&world).await);
    assert!(fake.log().iter().all(|logged| !logged.request.is_write()), "{:?}", fake.routes());

    allow_all_kinds_but(&world, "").await;

    stage.until_schema_is("orders", "False", "BreaksConsumers").await;
    stage.until_version("new", 1).await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    let warnings = stage.events("Schema", "new").await.into_iter().filter(|event| event.starts_with("Warning"));
    assert_eq!(warnings.count(), 1);
    assert!(is_ready(&world).await);
    world.excuse_forbidden();
    stage.end().await;
}

#[tokio::test]
async fn missing_crd_stops_every_write_except_a_deletion_policy() {
    let world = World::lease_and_discard("missing-crd").await;
    let (stage, _fake) = connected(&world, "missing-crd").await;
    stage.apply_schema("deleted", &order(ORIGINAL), json!({"deletionPolicy": "SoftDelete"})).await;
    stage.until_version("deleted", 1).await;
    world.server.kubectl(&["delete", "crd", "clusterschemaregistries.schemaregistrar.dev"], "").await.ok();
    let why = "no CRD for the kind ClusterSchemaRegistry, so the operator writes nothing; apply this release's CRDs";
    until_logged(&world, why).await;

    stage.apply(&stage.schema("new", &order(ORIGINAL))).await;
    // Otherwise the deletion of all CRDs would never end.
    stage.delete("Schema", "deleted").await;

    assert!(stage.until_event("Schema", "new", "Warning WaitingForConfig").await.ends_with(why));
    for subject in ["new", "deleted"] {
        assert!(stage.registry.versions(&stage.subject(subject)).await.is_empty(), "{subject}");
    }
    apply_crds(&world).await;
    stage.until_version("new", 1).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn edit_is_not_sent_while_the_crd_lacks_the_field_of_its_record() {
    let world = World::lease_and_discard("outdated-crd").await;
    let (stage, _fake) = connected(&world, "outdated-crd").await;
    stage.register("orders", &order(ORIGINAL), 1).await;
    // The rules name that field, so they go first.
    for part in ["x-kubernetes-validations", "properties/status/properties/unansweredWrites"] {
        let path = format!("/spec/versions/0/schema/openAPIV3Schema/{part}");
        patch(&world, "crd", "schemas.schemaregistrar.dev", json!({"op": "remove", "path": path})).await;
    }
    let probe = r#"--patch={"status":{"unansweredWrites":[]}}"#;
    let probe = [
        "patch",
        "rschema/orders",
        "-noutdated-crd",
        "--subresource=status",
        "--type=merge",
        probe,
        "--dry-run=server",
    ];
    until("the API server to drop the field", TIMEOUT, async || {
        world.server.kubectl(&probe, "").await.stderr.contains("unknown field").then_some(()).ok_or("it has it")
    })
    .await;

    stage.apply(&stage.schema("orders", &order(&format!("{ORIGINAL} total:int=0")))).await;

    let event = stage.until_event("Schema", "orders", "Warning InvalidResource").await;
    assert!(event.contains("apply this release's CRDs") && event.contains(".status.unansweredWrites"), "{event}");
    until_logged(&world, "apply this release's CRDs").await;
    assert_eq!(stage.registry.versions(&stage.subject("orders")).await, [1]);
    apply_crds(&world).await;
    stage.until_version("orders", 2).await;
    stage.end_without_vetting().await;
}
