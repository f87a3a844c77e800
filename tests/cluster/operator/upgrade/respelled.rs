//! A status that 0.9.0 stored while a node lagged lacks the registry's spelling. It raises no alarm, and hides no loss.
//!
//! Version 2 of `orders`, `sized` and `noted` was recorded like that, and `orders` has the highest id. For the second
//! fixture, `orders` was then edited again. The restarted operator has repaired the other two, and reported a loss.

use std::sync::Arc;

use serde_json::{Value, json};
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::TIMEOUT;
use test_support::harness::workspace::Workspace;

use super::{load, names};
use crate::fixture::respelled::{Respelled, is_alarm};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const LAGGED: &str = include_str!("595eb239-lagged-confluent.json");
const ALARMED: &str = include_str!("595eb239-alarmed-confluent.json");
const LOSS: &str = "RegistryIdentityChanged";
const LOOKUP: &str = "POST /subjects/{}";

async fn edit(stage: &Stage<'_>, name: &str, kind: Respelled, version: usize) {
    stage.patch("Schema", name, json!({"spec": {"schema": kind.spec(version)["schema"]}})).await;
}

fn writes(fake: &Fake) -> Vec<String> {
    fake.log().iter().filter(|logged| logged.request.is_write()).map(|logged| logged.request.path.join("/")).collect()
}

/// Waits until every Schema is Ready with the registry's spelling, and the ids are intact.
async fn until_all_is_well(stage: &Stage<'_>, resources: &[Value]) {
    for (_, name) in resources.iter().map(names).filter(|(kind, _)| *kind == "Schema") {
        let is_well = |schema: &Snapshot| schema.is("Ready") && !schema.text("/status/lastApplied/stored").is_empty();
        let schema = stage.until("Schema", name, "recorded again", TIMEOUT, is_well).await;
        assert!(!is_alarm(&schema), "{schema}");
    }
    let is_intact = |registry: &Snapshot| registry.is("Ready") && registry.is("IdsIntact");
    let registry = stage.until("SchemaRegistry", "default", "intact", TIMEOUT, is_intact).await;
    assert!(!is_alarm(&registry), "{registry}");
}

fn assert_no_suspicion(stage: &Stage<'_>) {
    for snapshot in stage.record.all() {
        assert!(!is_alarm(&snapshot) && !snapshot.message().contains("versions that it had"), "{snapshot}");
    }
}

#[tokio::test]
async fn lagged_statuses_are_recorded_again_without_a_write() {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, resources) = load(&world, &fake, "lagged", LAGGED).await;
    world.start_operator_again().await;

    until_all_is_well(&stage, &resources).await;

    assert_no_suspicion(&stage);
    assert_eq!(writes(&fake), [""; 0]);
    for old in resources.iter().filter(|old| old["status"]["conditions"][0]["reason"] == "InSync") {
        let name = names(old).1;
        let is_new = |schema: &&Arc<Snapshot>| !schema.text("/status/lastApplied/stored").is_empty();
        let history = stage.record.history("Schema", name);
        let [written] = history.iter().filter(is_new).collect::<Vec<_>>()[..] else { panic!("{history:#?}") };
        assert_eq!(written.object["status"]["conditions"], old["status"]["conditions"], "{written}");
        assert_eq!(stage.events("Schema", name).await, [""; 0]);
    }
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn lagged_statuses_pass_although_their_texts_are_gone() {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, resources) = load(&world, &fake, "edited", LAGGED).await;
    let edited = [("noted", Respelled::Attribute), ("orders", Respelled::Import), ("sized", Respelled::Option)];
    for (name, kind) in edited {
        edit(&stage, name, kind, 3).await;
    }
    world.start_operator_again().await;

    until_all_is_well(&stage, &resources).await;

    assert_no_suspicion(&stage);
    let mut written = writes(&fake);
    written.sort();
    assert_eq!(written, edited.map(|(name, _)| format!("subjects/{name}/versions")));
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[case::edit_is_taken_back(2, &[])]
#[case::edit_is_pending(3, &["subjects/orders/versions"])]
#[tokio::test]
async fn false_alarm_ends_with_the_upgrade(#[case] version: usize, #[case] expected_writes: &[&str]) {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, resources) = load(&world, &fake, &format!("alarmed-{version}"), ALARMED).await;
    assert!(resources.iter().all(|old| old["status"]["conditions"][0]["reason"] == LOSS));
    edit(&stage, "orders", Respelled::Import, version).await;
    world.start_operator_again().await;

    until_all_is_well(&stage, &resources).await;

    assert_eq!(writes(&fake), expected_writes);
    stage.end_without_vetting().await;
}

/// The registry was refilled in the same order, but with `new` instead of `old` in the last write that has `old`.
fn refilled(old: &str, new: &str) -> String {
    let mut fixture: Value = serde_json::from_str(LAGGED).expect("JSON");
    let writes = fixture["writes"].as_array_mut().expect("writes");
    let mut texts = writes.iter_mut().map(|write| &mut write[2]["schema"]);
    let text = texts.rfind(|text| text.as_str().is_some_and(|text| text.contains(old))).expect("a write has it");
    *text = text.as_str().unwrap().replace(old, new).into();
    fixture.to_string()
}

#[rstest::rstest]
#[case::lookup_misses_the_recorded_text("kept", refilled("field2", "other"), 2)]
#[case::id_stands_for_the_edit("edit", refilled("field2 = 2;", "field2 = 2; int32 field3 = 3;"), 3)]
#[case::another_id_is_reissued_too("other", refilled("Plain2", "Other"), 3)]
#[tokio::test]
async fn loss_under_a_lagged_status_is_found(#[case] name: &str, #[case] fixture: String, #[case] version: usize) {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, _) = load(&world, &fake, &format!("refilled-{name}"), &fixture).await;
    edit(&stage, "orders", Respelled::Import, version).await;
    world.start_operator_again().await;

    stage.until_registry_is("default", "False", LOSS).await;

    stage.until_schema_is("plain1", "False", LOSS).await;
    let orders = stage.record.newest("Schema", "orders").expect("it exists");
    assert_eq!((orders.text("/status/lastApplied/stored"), writes(&fake)), ("", Vec::new()));
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[tokio::test]
async fn failing_lookup_decides_nothing(#[values(403, 500, 503)] status: u16) {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, resources) = load(&world, &fake, &format!("lookup-{status}"), LAGGED).await;
    // The record of `orders` now needs all other ids, and that of `sized` needs the lookup.
    edit(&stage, "orders", Respelled::Import, 3).await;
    fake.fail(LOOKUP, usize::MAX, Fault::Reply(Answer::error(status, status.into(), "no")));
    world.start_operator_again().await;

    fake.until_count(LOOKUP, 4).await;
    assert_eq!(stage.record.newest("Schema", "sized").unwrap().text("/status/lastApplied/stored"), "");
    fake.heal();

    // After a denial, a Schema is not retried for minutes.
    for name in ["noted", "orders", "sized"] {
        stage.kubectl(&format!("annotate rschema {name} schemaregistrar.dev/reconcile-requested-at=1")).await;
    }
    until_all_is_well(&stage, &resources).await;
    for snapshot in stage.record.all() {
        let is_suspected = snapshot.reason() == LOSS || snapshot.message().contains("versions that it had");
        assert!(!is_suspected && snapshot.object["status"]["missingVersions"].is_null(), "{snapshot}");
    }
    stage.end_without_vetting().await;
}

#[rstest::rstest]
#[case::lagged("lagged", LAGGED)]
#[case::alarmed("alarmed", ALARMED)]
#[tokio::test]
async fn commands_raise_no_alarm_before_the_operator_is_upgraded(#[case] name: &str, #[case] fixture: &str) {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, resources) = load(&world, &fake, &format!("commands-{name}"), fixture).await;
    edit(&stage, "orders", Respelled::Import, 3).await;
    let workspace = Workspace::new();
    workspace.use_cluster(world.server.admin());
    let registry = format!("--registry {} --timeout 120", fake.url());

    workspace.expect(&format!("restore --cluster {registry}"), 0, "Nothing to restore").await;

    for (name, kind) in [("orders", Respelled::Import), ("sized", Respelled::Option)] {
        let mut spec = resources.iter().find(|old| old["name"] == name).unwrap()["spec"].clone();
        spec["schema"] = kind.spec(3)["schema"].take();
        workspace.write("schema.yaml", stage.resource("Schema", name, spec).to_string());
        workspace.expect(&format!("plan --cluster {registry}"), 3, "would register the version after 2").await;
    }
    assert_eq!(writes(&fake), [""; 0]);
    stage.end_without_vetting().await;
    world.start_operator_again().await;
}
