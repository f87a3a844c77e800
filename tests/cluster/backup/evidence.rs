//! The backups of a connection prove a loss, also where no status does.

use serde_json::json;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::Workspace;
use test_support::harness::{S3, TIMEOUT, s3};

use super::guided::*;
use super::operator::{backed_up, spec, until_backup_has, until_failed};
use super::support::*;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::shared;

/// Deletes the resources with their statuses, and creates the registry resource again.
async fn rebuild_cluster(stage: &Stage<'_>, store: &S3) {
    stage.kubectl("delete rschema,rregistry --all").await;
    stage.connect(spec(store, 30)).await;
}

fn prefix(store: &S3) -> String {
    format!("s3://backups/prod --endpoint {}", store.endpoint())
}

#[tokio::test]
async fn rollback_by_one_id_is_a_loss() {
    let Some(store) = S3::start("s3-rollback").await else { return };
    let (stage, fake) = backed_up(shared().await, "evidence-rollback", &store, 30).await;
    register_all(&stage, &["a", "b"]).await;
    let older = fake.backup();
    register_all(&stage, &["cards"]).await;
    until_backup_has(&stage, 3, 3).await;

    fake.restore(older);

    expect_stopped(&stage, "users").await;
    let lost = until_lost(&stage, "has lost id 3 (Schema evidence-rollback/cards)").await;
    let event = stage
        .until_event(
            "SchemaRegistry",
            "default",
            r#"Warning RegistryIdentityChanged: registry "default" has lost id 3"#,
        )
        .await;
    assert!(
        event.contains("run: schema-registrar restore")
            && event.matches("run: ").count() == 1
            && !event.contains("annotate"),
        "{event}"
    );
    restore_as_advised(&Workspace::new(), &lost).await;
    assert_eq!(stage.until_version("users", 1).await.object["status"]["id"], 1004);
    until_intact(&stage).await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn cluster_that_is_rebuilt_from_git_knows_the_ids_of_its_prefix() {
    let Some(store) = S3::start("s3-rebuilt").await else { return };
    let (stage, fake) = backed_up(shared().await, "evidence-rebuilt", &store, 30).await;
    let empty = fake.backup();
    register_all(&stage, &["a", "b"]).await;
    until_backup_has(&stage, 2, 2).await;
    stage.kubectl("delete rschema,rregistry --all").await;
    fake.restore(empty);

    stage.connect(spec(&store, 30)).await;

    expect_stopped(&stage, "b").await;
    restore_as_advised(&Workspace::new(), &*until_lost(&stage, "has lost ids 1-2").await).await;
    assert_eq!(stage.until_version("b", 1).await.object["status"]["id"], 2);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn wipe_without_any_schema_uploads_nothing_until_it_is_accepted() {
    let Some(store) = S3::start("s3-no-schemas").await else { return };
    let (stage, fake) = backed_up(shared().await, "evidence-no-schemas", &store, 30).await;
    let empty = fake.backup();
    add(&stage.registry, "producer", "Producer", "id:int").await;
    stage.connect(spec(&store, 29)).await;
    until_backup_has(&stage, 1, 1).await;
    let objects = store.objects("prod");

    fake.restore(empty);

    expect_stopped(&stage, "a").await;
    until_failed(&stage, "no backup is taken").await;
    assert_eq!(store.objects("prod"), objects);
    accept(&stage, &*until_lost(&stage, "has lost id 1").await).await;
    stage.until_version("a", 1).await;
    until_backup_has(&stage, 1, 1).await;
    // The annotation is not in git, so only the prefix knows of the acceptance.
    rebuild_cluster(&stage, &store).await;
    register_all(&stage, &["b"]).await;
    until_intact(&stage).await;
    Workspace::new().expect(&format!("verify {} {}", prefix(&store), flags(&fake.url())), 0, "Every id").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn first_write_waits_for_a_store_that_cannot_be_read() {
    let Some(mut store) = S3::start("s3-unreadable").await else { return };
    store.stop();
    let (stage, fake) = backed_up(shared().await, "evidence-unreadable", &store, 30).await;

    stage.apply(&stage.schema("a", &text("a"))).await;

    let has_answer = |found: &Snapshot| found.is("Ready") || found.reason() == "WaitingForBackups";
    let waiting = stage.until("Schema", "a", "waiting", TIMEOUT, has_answer).await;
    assert!(waiting.message().contains("repair the store or its Secret, or remove spec.backup"), "{waiting}");
    assert_eq!(fake.count(REGISTER), 0);
    store.restart(&[]).await;
    stage.until_version("a", 1).await;
    // Now a status proves the registry.
    store.stop();
    stage.connect(spec(&store, 29)).await;
    register_all(&stage, &["b"]).await;
    stage.end().await;
}

#[tokio::test]
async fn second_registry_with_the_same_prefix_is_told_and_uploads_nothing() {
    let Some(store) = S3::start("s3-two-writers").await else { return };
    let (production, _fake) = backed_up(shared().await, "evidence-production", &store, 30).await;
    register_all(&production, &["a", "b"]).await;
    until_backup_has(&production, 2, 2).await;
    let objects = store.objects("prod");

    let (staging, _other) = backed_up(shared().await, "evidence-staging", &store, 30).await;

    expect_stopped(&staging, "c").await;
    until_lost(&staging, "explain RegistryIdentityChanged").await;
    Workspace::new()
        .expect("explain RegistryIdentityChanged", 0, "prefix of another registry, correct that first")
        .await;
    assert_eq!(store.objects("prod"), objects);
    staging.patch("SchemaRegistry", "default", json!({"spec": {"backup": {"url": "s3://backups/staging"}}})).await;
    accept(&staging, &*until_lost(&staging, "has lost id 2").await).await;
    staging.until_version("c", 1).await;
    register_all(&production, &["d"]).await;
    tokio::join!(production.end(), staging.end());
}

#[tokio::test]
async fn connection_without_backups_follows_those_of_another_one_to_its_registry() {
    let Some(store) = S3::start("s3-sibling").await else { return };
    let (platform, fake) = backed_up(shared().await, "evidence-platform", &store, 30).await;
    let empty = fake.backup();
    add(&platform.registry, "producer", "Producer", "id:int").await;
    platform.connect(spec(&store, 29)).await;
    until_backup_has(&platform, 1, 1).await;
    platform.kubectl("annotate rregistry default schemaregistrar.dev/paused=true").await;
    platform.until_registry_is("default", "Unknown", "Paused").await;
    fake.restore(empty);
    let team = Stage::bare(shared().await, "evidence-team", &fake.url()).await;
    team.connect(json!({})).await;

    team.apply(&team.schema("a", &text("a"))).await;

    let is_decided = |found: &Snapshot| found.is("Ready") || found.reason() == "WaitingForBackups";
    assert!(!team.until("Schema", "a", "waiting", TIMEOUT, is_decided).await.is("Ready"));
    platform.kubectl("annotate rregistry default schemaregistrar.dev/paused-").await;
    team.until_schema_is("a", "False", "RegistryIdentityChanged").await;
    restore_as_advised(&Workspace::new(), &*until_lost(&platform, "has lost id 1").await).await;
    assert_eq!(team.until_version("a", 1).await.object["status"]["id"], 1002);
    tokio::join!(platform.end(), team.end());
}

#[tokio::test]
async fn damaged_backup_is_no_proof_that_an_empty_registry_is_new() {
    let Some(store) = S3::start("s3-damaged").await else { return };
    std::fs::create_dir(store.path("prod")).unwrap();
    let damaged = store.path("prod/20260101T000000.000Z-0-manual.jsonl.gz");
    std::fs::write(&damaged, b"\x1f\x8b").unwrap();
    let (stage, _fake) = backed_up(shared().await, "evidence-damaged", &store, 30).await;

    stage.apply(&stage.schema("a", &text("a"))).await;

    until_failed(&stage, "if the registry is new, delete that object").await;
    stage.until_schema_is("a", "False", "WaitingForBackups").await;
    std::fs::remove_file(damaged).unwrap();
    stage.until_version("a", 1).await;
    stage.end().await;
}

#[rstest::rstest]
#[tokio::test]
async fn damaged_newest_backup_lets_writes_go_on_only_past_its_ids(
    #[values(true, false)] is_rolled_back: bool,
    #[values(0, 2)] ids_in_another_context: i64,
) {
    let name = format!("damaged-newest-{is_rolled_back}-{ids_in_another_context}");
    let Some(store) = S3::start(&format!("s3-{name}")).await else { return };
    let (stage, fake) = backed_up(shared().await, &name, &store, 30).await;
    for number in 0..ids_in_another_context {
        add(&stage.registry, &format!(":.eu:other{number}"), &format!("Other{number}"), "id:int").await;
    }
    register_all(&stage, &["a"]).await;
    let until_stored = async |ids: i64| {
        until_backup_has(&stage, ids + ids_in_another_context, ids.max(ids_in_another_context)).await;
    };
    until_stored(1).await;
    let before = fake.backup();
    add(&stage.registry, "produced", "Produced", "id:int").await;
    // Each edit makes a new connection, which reads the prefix and takes a backup.
    stage.connect(spec(&store, 31)).await;
    until_stored(2).await;
    let newest = store.objects("prod").pop().unwrap();
    std::fs::write(store.path("prod").join(newest), b"\x1f\x8b").unwrap();
    let mut without_keys = spec(&store, 32);
    without_keys["backup"]["secretRef"]["name"] = json!("absent");
    stage.connect(without_keys).await;
    until_failed(&stage, "absent").await;
    if is_rolled_back {
        fake.restore(before);
    }

    stage.connect(spec(&store, 33)).await;

    if is_rolled_back {
        let waiting = until_failed(&stage, "nothing shows that the registry still has the ids").await;
        stage.apply(&stage.schema("b", &text("b"))).await;
        stage.until_schema_is("b", "False", "WaitingForBackups").await;
        let message = waiting.condition("BackedUp").unwrap()["message"].as_str().unwrap();
        let restore = message.split_once("run: schema-registrar ").unwrap().1;
        Workspace::new().expect(&format!("{restore} --apply"), 0, "New schemas get ids above 1001").await;
    } else {
        until_stored(2).await;
        stage.apply(&stage.schema("b", &text("b"))).await;
    }
    assert_eq!(stage.until_version("b", 1).await.object["status"]["id"], if is_rolled_back { 1002 } else { 3 });
    stage.end_without_vetting().await;
}

/// Release 0.3.0 wrote this prefix for the SchemaRegistry `old-prefix/default`, on Confluent 8.3.1. One of its four ids
/// was purged. Then the registry was wiped, and the loss accepted. X, Y and Z were registered, and X and Z purged.
const OLD_PREFIX: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/backup/prefix-0.3.0");

#[tokio::test]
async fn prefix_of_release_0_3_0_stops_no_healthy_connection() {
    let Some(store) = S3::start("s3-old-prefix").await else { return };
    std::fs::create_dir(store.path("prod")).unwrap();
    for file in std::fs::read_dir(OLD_PREFIX).unwrap().flatten() {
        std::fs::copy(file.path(), store.path("prod").join(file.file_name())).unwrap();
        Workspace::new().expect(&format!("verify {}", file.path().display()), 0, "intact").await;
    }
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "old-prefix", &fake.url()).await;
    for name in ["X", "Y", "Z"] {
        add(&stage.registry, name, name, "id:int").await;
    }
    hard_delete(&stage.registry, "X", 1).await;
    hard_delete(&stage.registry, "Z", 1).await;
    fake.compact();
    stage.apply_secret("store", json!(std::collections::BTreeMap::from(s3::KEYS))).await;
    let mut registry = with_spec(stage.default_registry(), spec(&store, 30));
    registry["metadata"]["annotations"] = json!({"schemaregistrar.dev/accept-identity": "1767000000"});

    stage.apply(&registry).await;

    let warned = until_ids_are_missing(&stage, "no longer has ids 1,3").await;
    until_backup_has(&stage, 1, 2).await;
    assert_eq!(fake.count(REGISTER), 3, "the upgrade has registered a version");
    give_up(&stage, &warned).await;
    until_intact(&stage).await;
    let verify = format!("verify {} {}", prefix(&store), flags(&fake.url()));
    test_support::harness::until("a backup that records it", TIMEOUT, async || {
        let ran = Workspace::new().pipe(&verify, "").await;
        if ran.code == 0 { Ok(()) } else { Err(ran.stdout + &ran.stderr) }
    })
    .await;
    register_all(&stage, &["a"]).await;
    assert!(stage.record.all().iter().all(|found| found.reason() != "RegistryIdentityChanged"));
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[tokio::test]
async fn rollback_of_an_id_that_only_a_consumer_has_is_a_loss(#[values("write", "consumer")] noticed_by: &str) {
    let (stage, fake, workspace) = connected(shared().await, &format!("consumer-id-{noticed_by}"), json!({})).await;
    register_all(&stage, &["a"]).await;
    let older = fake.backup();
    add(&stage.registry, "prices", "PRICES", "id:int").await;
    stage.apply(&stage.resource("SchemaConsumer", "app", json!({"subject": "prices", "schema": text("prices")}))).await;
    stage.until_consumer_is("app", "True", "Readable").await;
    // The operator sees this edit only after it has seen the status. An invalid one must not erase the id.
    let edit = if noticed_by == "write" { json!({"schema": "not a schema"}) } else { json!({"oldestVersion": 1}) };
    stage.patch("SchemaConsumer", "app", json!({"spec": edit})).await;
    stage.until_decided("SchemaConsumer", "app").await;

    fake.restore(older);

    if noticed_by == "consumer" {
        stage.kubectl("annotate rconsumer app schemaregistrar.dev/reconcile-requested-at=1").await;
        stage.until("SchemaConsumer", "app", "not Ready", TIMEOUT, |found| !found.is("Ready")).await;
    }
    expect_stopped(&stage, "b").await;
    let restore = advised(&*until_lost(&stage, r#"has lost id 2 of subject "prices""#).await);
    workspace.expect(&format!("{restore} --apply"), 0, "").await;
    assert_eq!(stage.until_version("b", 1).await.object["status"]["id"], 1003);
    stage.end_without_vetting().await;
}
