//! After a wipe, following the operator's messages never gives an old id to another schema.

use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour, Store};
use test_support::harness::workspace::{Workspace, record};

use super::guided::*;
use super::support::*;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

/// Registers `money` in two versions, and `orders` with a reference to this one of them. Returns the empty store.
async fn register_money_and_orders(
    stage: &Stage<'_>,
    fake: &Fake,
    referenced: i64,
    fields: serde_json::Value,
) -> Store {
    let empty = fake.backup();
    for (version, money) in [(1, "cents:long"), (2, r#"cents:long unit:string="""#)] {
        stage.apply_schema("money", &record("Money", money), fields.clone()).await;
        stage.until_version("money", version).await;
        if version == referenced {
            let mut fields = fields.clone();
            fields["references"] = json!([{"name": "Money", "schemaRef": {"name": "money"}}]);
            stage.apply_schema("orders", &record("Order", "total:Money"), fields).await;
            stage.until_version("orders", 1).await;
        }
    }
    empty
}

#[tokio::test]
async fn ids_in_the_statuses_come_back_and_no_other_old_id_is_issued_again() {
    // The command reads every namespace, so no other test may share the cluster.
    let (world, fake) = (World::lease("restore-cluster").await, Fake::start(Flavour::Confluent).await);
    fake.set_cluster_id("restore-cluster");
    let stage = Stage::bare(&world, "restore-cluster", &fake.url()).await;
    stage.connect(json!({})).await;
    let workspace = Workspace::new();
    workspace.use_cluster(world.server.admin());
    stage.register("edited", &record("Edited", "id:int"), 1).await;
    stage.apply(&stage.schema("edited", &record("Edited", "id:int name:string"))).await;
    stage.until_schema_is("edited", "False", "Incompatible").await;
    let empty = register_money_and_orders(&stage, &fake, 2, json!({})).await;
    stage.apply_config_map("users", json!({"user.avsc": record("User", "mail:string age:int")})).await;
    let from = json!({"configMapKeyRef": {"name": "users", "key": "user.avsc"}});
    let users =
        json!({"subject": stage.subject("users"), "schemaFrom": from, "metadata": {"properties": {"owner": "crm"}}});
    stage.apply(&stage.resource("Schema", "users", users)).await;
    stage.until_version("users", 1).await;
    let by_id = async |id: i64| stage.registry.send(reqwest::Method::GET, &format!("/schemas/ids/{id}"), None).await;
    let mut before = Vec::new();
    for id in 3..=5 {
        before.push(by_id(id).await.ok()["guid"].clone());
    }

    fake.restore(Store { subjects: Default::default(), next_id: 1, ..empty });
    stage.apply(&stage.schema("keys", r#""string""#)).await;
    let line = advised(&*stage.until_registry_is("default", "False", "RegistryIdentityChanged").await);
    workspace.expect(&line, 3, "(id 1) of Schema restore-cluster/edited: its spec has changed").await;
    let output = workspace.expect(&format!("{line} --apply"), 1, "Restored 3 versions").await;
    assert!(output.contains("1 version cannot be restored"), "{output}");

    workspace.expect(&format!("{line} --id 5"), 0, "Nothing to restore").await;
    workspace.expect(&format!("{line} --id 1"), 1, "its spec has changed").await;
    give_up(&stage, &*until_lost(&stage, "has lost id 1 (Schema restore-cluster/edited)").await).await;
    assert_eq!(stage.until_version("keys", 1).await.object["status"]["id"], 1006);
    for (id, guid) in (3..=5).zip(before) {
        assert_eq!(by_id(id).await.ok()["guid"], guid, "id {id}");
    }
    assert_eq!((by_id(1).await.status, by_id(2).await.status), (404, 404));
    for (name, version) in [("money", 2), ("orders", 1), ("users", 1)] {
        stage.until_version(name, version).await;
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn operator_writes_nothing_until_the_restore_has_left_import_mode() {
    let (stage, fake) = Stage::with_fake("restore-running", Flavour::Confluent).await;
    let empty = register_money_and_orders(&stage, &fake, 1, json!({"driftPolicy": "Revert"})).await;
    let workspace = back_up(&fake.url()).await;
    fake.restore(empty);
    stage.apply(&stage.schema("keys", r#""string""#)).await;
    stage.until_registry_is("default", "False", "RegistryIdentityChanged").await;
    stage.apply(&stage.config("money", "FULL")).await;
    fake.fail("PUT /mode", 1, Fault::Delay(Default::default()));
    fake.fail("PUT /mode", 1, Fault::Hold);
    let watch = async {
        fake.until_count("PUT /mode", 2).await;
        let (written, polls) = (writes(&fake), fake.count("GET /subjects/{}/versions/{}"));
        fake.until_count("GET /subjects/{}/versions/{}", polls + 6).await;
        until_lost(&stage, "is still in IMPORT mode").await;
        assert_eq!((writes(&fake), fake.count("PUT /config/{}")), (written, 0));
        fake.release();
    };
    let line = restore(&fake.url(), "--apply");

    tokio::join!(workspace.expect(&line, 0, "Restored 3 versions"), watch);

    assert_eq!(stage.until_version("keys", 1).await.object["status"]["id"], 1004);
    stage.until_config_is("money", "True", "InSync").await;
    stage.until_version("orders", 1).await;
    workspace.expect(&verify(&fake.url()), 0, "Every id").await;
    stage.end_without_vetting().await;
}

/// Wipes the registry, and restores a backup that was taken in IMPORT mode. Returns the message about that mode.
async fn restore_into_import_mode(stage: &Stage<'_>, fake: &Fake) -> String {
    let empty = register_money_and_orders(stage, fake, 1, json!({})).await;
    stage.registry.put("/mode?force=true", json!({"mode": "IMPORT"})).await;
    let workspace = back_up(&fake.url()).await;
    fake.restore(empty);
    stage.apply(&stage.schema("keys", r#""string""#)).await;
    stage.until_registry_is("default", "False", "RegistryIdentityChanged").await;
    workspace.expect(&restore(&fake.url(), "--apply"), 0, "the registry stays in IMPORT mode").await;
    until_lost(stage, "is still in IMPORT mode").await.message().to_owned()
}

#[tokio::test]
async fn loss_ends_when_the_import_mode_of_a_backup_is_left_as_advised() {
    let (stage, fake) = Stage::with_fake("restore-leaves-import", Flavour::Confluent).await;
    let message = restore_into_import_mode(&stage, &fake).await;
    assert!(message.contains("set the mode to READWRITE with PUT /mode"), "{message}");

    stage.registry.put("/mode", json!({"mode": "READWRITE"})).await;

    assert_eq!(stage.until_version("keys", 1).await.object["status"]["id"], 1004);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn loss_ends_when_the_import_mode_of_a_backup_is_declared_as_advised() {
    let (stage, fake) = Stage::with_fake("restore-keeps-import", Flavour::Confluent).await;
    let message = restore_into_import_mode(&stage, &fake).await;
    assert!(message.contains("declare spec.global.mode: IMPORT"), "{message}");

    stage.connect(json!({"global": {"mode": "IMPORT"}})).await;

    stage.until_registry_is("default", "True", "Connected").await;
    stage.until_schema_is("keys", "False", "RegistryReadOnly").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn version_that_is_newer_than_the_backup_keeps_its_id_under_revert() {
    let (world, fake) = (World::lease("restore-newer").await, Fake::start(Flavour::Confluent).await);
    fake.set_cluster_id("restore-newer");
    let stage = Stage::bare(&world, "restore-newer", &fake.url()).await;
    stage.connect(json!({})).await;
    let (empty, revert) = (fake.backup(), json!({"driftPolicy": "Revert"}));
    stage.register("users", &record("User", "mail:string"), 1).await;
    let workspace = back_up(&fake.url()).await;
    workspace.use_cluster(world.server.admin());
    stage.apply_schema("orders", &record("Order", "id:string"), revert).await;
    stage.until_version("orders", 1).await;
    fake.restore(empty);
    stage.apply(&stage.schema("keys", r#""string""#)).await;
    stage.until_registry_is("default", "False", "RegistryIdentityChanged").await;

    workspace.expect(&restore(&fake.url(), "--apply"), 0, "Restored 1 version").await;
    fake.until_count("GET /schemas/ids/{}", fake.count("GET /schemas/ids/{}") + 3).await;

    assert!(stage.registry.versions(&stage.subject("keys")).await.is_empty(), "the operator has resumed");
    workspace.expect(&format!("restore --cluster --apply {}", flags(&fake.url())), 0, "Restored 1 version").await;
    stage.until_version("keys", 1).await;
    assert_eq!(stage.until_version("orders", 1).await.object["status"]["id"], 2);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn newest_id_that_cannot_be_read_keeps_the_hold() {
    let (stage, fake) = Stage::with_fake("restore-unreadable", Flavour::Confluent).await;
    let empty = fake.backup();
    stage.register("users", &record("User", "mail:string"), 1).await;
    let older = fake.backup();
    stage.register("orders", &record("Order", "id:string"), 1).await;
    fake.restore(empty);
    stage.apply(&stage.schema("keys", r#""string""#)).await;
    stage.until_registry_is("default", "False", "RegistryIdentityChanged").await;
    // Only a version that its subject lacks is read by id.
    let by_id = "GET /schemas/ids/{}";
    fake.fail(by_id, usize::MAX, Fault::Reply(Answer::ok(json!({}))));

    fake.restore(older);

    fake.until_count(by_id, fake.count(by_id) + 5).await;
    assert!(stage.registry.versions(&stage.subject("keys")).await.is_empty(), "the operator has resumed");
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[tokio::test]
async fn lost_schema_is_registered_again_after_its_lost_reference(#[values(1, 2)] referenced: i64) {
    let (stage, fake) = Stage::with_fake(&format!("lost-reference-{referenced}"), Flavour::Confluent).await;
    let empty = register_money_and_orders(&stage, &fake, referenced, json!({})).await;
    fake.restore(empty);
    stage.apply(&stage.schema("keys", r#""string""#)).await;
    stage.until_registry_is("default", "False", "RegistryIdentityChanged").await;
    stage.kubectl("annotate rregistry default schemaregistrar.dev/accept-identity=1").await;
    for name in ["money", "orders"] {
        stage.until_schema_is(name, "False", "VersionMissing").await;
    }
    let revert = json!({"spec": {"driftPolicy": "Revert"}});

    stage.patch("Schema", "orders", revert.clone()).await;
    stage.until_schema_is("orders", "False", "DependencyNotReady").await;
    stage.patch("Schema", "money", revert).await;

    let orders = stage.until_schema_is("orders", "True", "InSync").await;
    let money = stage.until_version("money", 1).await;
    let reference = &orders.object["status"]["references"][0];
    assert_eq!((&reference["version"], &reference["id"]), (&json!(1), &money.object["status"]["id"]));
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn first_version_of_a_read_only_subject_names_the_way_out() {
    let (stage, _fake) = Stage::with_fake("exported-read-only", Flavour::Confluent).await;
    stage.apply_config("orders", json!({"mode": "READONLY"})).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.apply(&stage.schema("orders", &record("Order", "id:int"))).await;
    let blocked = stage.until_schema_is("orders", "False", "RegistryReadOnly").await;
    assert!(blocked.message().contains("change it to READWRITE until the first version exists"), "{blocked}");

    stage.apply_config("orders", json!({"mode": "READWRITE"})).await;

    stage.until_version("orders", 1).await;
    stage.end_without_vetting().await;
}
