//! Resources written by earlier releases keep their state, and upgrading writes nothing to the registry.
//!
//! Each fixture has the registry's writes, then the resources. It was recorded with the binary of the commit in its
//! name, on the real server that its name has, if any.

mod respelled;

use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};
use test_support::changes::new_kinds_of_loss;
use test_support::fake::{Fake, Flavour};
use test_support::harness::{TIMEOUT, until};

use crate::fixture::judge::engine;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

#[rstest::rstest]
#[case::from_4642077("4642077", Flavour::Confluent, include_str!("4642077.json"))]
#[case::from_c4f5e0a_on_confluent("c4f5e0a-confluent", Flavour::Confluent, include_str!("c4f5e0a-confluent.json"))]
#[case::from_c4f5e0a_on_karapace("c4f5e0a-karapace", Flavour::Karapace, include_str!("c4f5e0a-karapace.json"))]
#[case::from_35b9275b_on_confluent("35b9275b-confluent", Flavour::Confluent, include_str!("35b9275b-confluent.json"))]
#[case::from_6ca64dc3_on_confluent("6ca64dc3-confluent", Flavour::Confluent, include_str!("6ca64dc3-confluent.json"))]
#[case::from_9d4dd571_on_confluent("9d4dd571-confluent", Flavour::Confluent, include_str!("9d4dd571-confluent.json"))]
#[case::from_0176c93d_on_confluent("0176c93d-confluent", Flavour::Confluent, include_str!("0176c93d-confluent.json"))]
#[case::from_2c68fc68_on_confluent("2c68fc68-confluent", Flavour::Confluent, include_str!("2c68fc68-confluent.json"))]
#[case::from_0d5abb22_on_confluent("0d5abb22-confluent", Flavour::Confluent, include_str!("0d5abb22-confluent.json"))]
#[tokio::test]
async fn an_upgrade_writes_nothing(#[case] name: &str, #[case] flavour: Flavour, #[case] fixture: &str) {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(flavour).await);
    let (stage, resources) = upgrade(&world, &fake, name, fixture).await;

    for (_, name) in resources.iter().map(names).filter(|(kind, _)| *kind == "Schema") {
        stage.until("Schema", name, "migrated", TIMEOUT, is_migrated).await;
    }
    for subject in resources.iter().filter_map(|old| old["status"]["subject"].as_str()) {
        let is_read = async || fake.log().iter().any(|logged| logged.request.subject() == Some(subject));
        until(&format!("a read of {subject}"), TIMEOUT, async || is_read().await.then_some(()).ok_or("none")).await;
    }
    let checks = 3 * resources.iter().filter(|resource| resource["kind"] == "SchemaRegistry").count();
    fake.until_count("GET /config", fake.count("GET /config") + checks).await;
    for old in &resources {
        let (kind, name) = names(old);
        // After a start, a pending change first waits for `spec.global`.
        let reason = reason_today(old);
        let now = until(&format!("the reason {reason}"), TIMEOUT, async || {
            let now = stage.record.newest(kind, name).expect("it was created");
            if now.object["status"]["conditions"][0]["reason"] == reason { Ok(now) } else { Err(now.to_string()) }
        })
        .await;
        assert_eq!(now.object["status"]["candidate"].is_null(), old["status"]["candidate"].is_null(), "{now}");
        for field in ["/latestVersion", "/id", "/lastApplied/version", "/compatibility/level", "/earlierVersion"] {
            assert_eq!(now.object["status"].pointer(field), old["status"].pointer(field), "{field} of {now}");
        }
        // Reverts and restores depend on these records, which only later releases have.
        for field in ["appliedSettings", "earlierSchema", "loosenedSubjects"] {
            if let Some(record) = old["status"].get(field) {
                assert_eq!(now.object["status"][field], *record, "{field} of {now}");
            }
        }
    }
    let log = fake.log();
    assert_eq!(log.iter().find(|it| it.request.is_write()).map(|it| &it.request.path), None);
    fake.judge(engine(flavour));
    for old in resources.iter().filter(|it| it["status"]["conditions"][0]["reason"] == "Incompatible") {
        use_the_old_override_block(&stage, old).await;
    }
    stage.end_without_vetting().await;
}

/// The recorded reason, apart from what those releases only warned about: a dropped rule, and a pending loss.
fn reason_today(old: &Value) -> &str {
    let recorded = old["status"]["conditions"][0]["reason"].as_str().expect("a reason");
    match recorded {
        "InSync" if old["spec"]["ruleSet"].is_object() => "NotHeld",
        "BreaksConsumers" if old["status"]["advice"][0]["code"] == "RenameWithoutAlias" => "LosesData",
        _ => recorded,
    }
}

/// Without optional keys, that release has kept removed settings, behind two of which a change waits.
#[rstest::rstest]
#[case::confluent("confluent", Flavour::Confluent)]
#[case::karapace("karapace", Flavour::Karapace)]
#[case::apicurio("apicurio", Flavour::Apicurio)]
#[tokio::test]
async fn new_defaults_only_put_back_a_level_that_was_loosened(#[case] name: &str, #[case] flavour: Flavour) {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(flavour).await);
    fake.judge(engine(flavour));
    let name = format!("0d5abb22-defaults-{name}");
    let file = format!("{}/tests/cluster/operator/upgrade/{name}.json", test_support::ROOT);
    let (stage, resources) = upgrade(&world, &fake, &name, &std::fs::read_to_string(file).unwrap()).await;

    let is_reset = async || stage.registry.effective_config("retained-none").await["compatibilityLevel"] == "BACKWARD";
    until("the reset", TIMEOUT, async || is_reset().await.then_some(()).ok_or("NONE")).await;
    for old in resources.iter().filter(|old| old["kind"] == "Schema") {
        let expected = match old["status"]["conditions"][0]["reason"].as_str().unwrap() {
            "NotLatest" => "EarlierVersion",
            reason => reason,
        };
        let now = stage.recheck(names(old).1).await;
        assert_eq!(now.reason(), expected, "{now}");
    }
    let log = fake.log();
    let mut written = log.iter().filter(|logged| logged.request.is_write()).map(|logged| &logged.request.path);
    assert_eq!(written.find(|path| !path.ends_with(&["config", "retained-none"].map(String::from))), None);

    // The stored consumer still only warns.
    let without_field = json!({"type": "record", "name": "R", "fields": [{"name": "id", "type": "string"}]});
    stage.patch("Schema", "read", json!({"spec": {"schema": without_field.to_string()}})).await;
    stage.until_version("read", 2).await;
    stage.end_without_vetting().await;
}

/// That release has registered each kind of loss, at transitive levels.
#[tokio::test]
async fn registered_losses_stay_ready_and_do_not_stop_the_next_edit() {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, resources) = upgrade(&world, &fake, "0d5abb22-losses", include_str!("0d5abb22-losses.json")).await;
    let schemas: Vec<_> = resources.iter().filter(|old| old["kind"] == "Schema").collect();
    for old in &schemas {
        assert_eq!(stage.recheck(names(old).1).await.reason(), "InSync");
    }
    assert_eq!(fake.log().iter().find(|it| it.request.is_write()).map(|it| &it.request.path), None);

    // No edit of a key is harmless.
    for old in schemas.iter().filter(|old| old["name"] != "orders-key") {
        let text = old["spec"]["schema"].as_str().unwrap();
        let edited = match old["spec"]["schemaType"].as_str().unwrap() {
            "AVRO" => text.replace(r#""fields":["#, r#""fields":[{"name":"extra","type":"int","default":0},"#),
            "JSON" => text.replace(r#""properties":{"#, r#""properties":{"extra":{"type":"string"},"#),
            _ => text.replace("\n}", " string extra = 9;\n}"),
        };
        stage.patch("Schema", names(old).1, json!({"spec": {"schema": edited}})).await;
        stage.until_version(names(old).1, old["status"]["latestVersion"].as_i64().unwrap() + 1).await;
    }
    stage.end_without_vetting().await;
}

/// That release has registered each kind of loss that only later ones reject.
#[tokio::test]
async fn newer_kinds_of_loss_stay_ready_and_do_not_stop_the_next_edit() {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, _) = upgrade(&world, &fake, "595eb239-losses", include_str!("595eb239-losses.json")).await;
    fake.judge(engine(Flavour::Confluent));
    let all = new_kinds_of_loss();
    for history in &all {
        assert_eq!(stage.recheck(history.name).await.reason(), "InSync");
    }
    assert_eq!(fake.log().iter().find(|it| it.request.is_write()).map(|it| &it.request.path), None);

    for history in &all {
        stage.patch("Schema", history.name, json!({"spec": {"schema": history.harmless_edit()}})).await;
    }
    for history in &all {
        stage.until_version(history.name, history.texts.len() as i64 + 1).await;
    }
    stage.end_without_vetting().await;
}

/// That release has registered breaks under a global NONE and a subject's own, which nothing declares.
#[tokio::test]
async fn fleet_with_undeclared_nones_stays_ready() {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    let (stage, resources) = upgrade(&world, &fake, "595eb239-nones", include_str!("595eb239-nones.json")).await;
    fake.judge(engine(Flavour::Confluent));

    for old in resources.iter().filter(|old| old["kind"] == "Schema") {
        let now = stage.recheck(names(old).1).await;
        assert!(now.is("Ready") && now.reason() == old["status"]["conditions"][0]["reason"], "{now}");
    }

    assert_eq!(fake.log().iter().find(|it| it.request.is_write()).map(|it| &it.request.path), None);
    stage.end_without_vetting().await;
}

/// That release was killed after it had lowered the level, and before it registered the version.
#[tokio::test]
async fn interrupted_override_of_an_earlier_release_ends_at_its_level() {
    let (world, fake) = (World::lease("upgrade").await, Fake::start(Flavour::Confluent).await);
    // The recorded registry had given its first 20 ids to other subjects.
    for size in 1..=20 {
        let schema = json!({"type": "fixed", "name": "Other", "size": size}).to_string();
        fake.behind("POST", &format!("/subjects/other-{size}/versions"), json!({"schema": schema}));
    }
    fake.judge(engine(Flavour::Confluent));
    let (stage, _) = upgrade(&world, &fake, "0d5abb22-override", include_str!("0d5abb22-override.json")).await;

    let orders = stage.until_version("orders", 2).await;

    assert_eq!(orders.object["status"]["override"]["version"], 2, "{orders}");
    assert_eq!(stage.registry.level("orders").await.unwrap(), "FULL");
    stage.end_without_vetting().await;
}

/// Starts the operator on a fixture's registry and resources, and returns those resources.
async fn upgrade<'w>(world: &'w World, fake: &Fake, name: &str, fixture: &str) -> (Stage<'w>, Vec<Value>) {
    let loaded = load(world, fake, name, fixture).await;
    world.start_operator_again().await;
    loaded
}

/// Like [`upgrade`], but leaves the operator down.
async fn load<'w>(world: &'w World, fake: &Fake, name: &str, fixture: &str) -> (Stage<'w>, Vec<Value>) {
    world.kill_operator().await;
    let recorded: Value = serde_json::from_str(&fixture.replace("http://registry", &fake.url())).expect("JSON");
    for write in recorded["writes"].as_array().expect("writes") {
        assert_eq!(
            fake.behind(write[0].as_str().expect("a method"), write[1].as_str().expect("a path"), write[2].clone())
                .status,
            200
        );
    }
    let stage = Stage::bare(world, &format!("upgrade-{name}"), &fake.url()).await;
    let resources = recorded["resources"].as_array().expect("resources").clone();
    for old in &resources {
        restore(&stage, old).await;
    }
    (stage, resources)
}

fn is_migrated(schema: &Snapshot) -> bool {
    let applied = schema.text("/status/lastApplied/fingerprint");
    // The old fingerprint stays where it is needed to verify an `override` block.
    let may_stay = !schema.object["spec"]["references"].is_null() && applied.starts_with("2:");
    applied.is_empty() || applied.starts_with("3:") || may_stay
}

fn names(old: &Value) -> (&str, &str) {
    (old["kind"].as_str().expect("a kind"), old["name"].as_str().expect("a name"))
}

/// Creates a recorded resource with its generation and status.
async fn restore(stage: &Stage<'_>, old: &Value) {
    let (kind, name) = names(old);
    let mut resource = stage.resource(kind, name, old["spec"].clone());
    for generation in 1..old["status"]["observedGeneration"].as_i64().expect("a generation") {
        let mut earlier = resource.clone();
        earlier["spec"][if kind == "Schema" { "schema" } else { "compatibilityGroup" }] = json!(generation.to_string());
        stage.apply(&earlier).await;
    }
    stage.apply(&resource).await;
    resource["status"] = old["status"].clone();
    if let Some(uid) = resource["status"].get_mut("observedUid") {
        *uid = json!(stage.api(kind).get(name).await.expect("it exists").metadata.uid);
    }
    let manager = PatchParams::apply("schema-registrar").force();
    let stored = stage.api(kind).patch_status(name, &manager, &Patch::Apply(&resource)).await.expect("it is valid");
    assert_eq!(stored.data, json!({"spec": old["spec"], "status": resource["status"]}), "{name} is stored whole");
}

/// Applies the override block that the old release offered. Release 0.1.0 offered none.
async fn use_the_old_override_block(stage: &Stage<'_>, old: &Value) {
    let messages = old["status"]["conditions"].as_array().into_iter().flatten().flat_map(|it| it["message"].as_str());
    for (_, block) in messages.filter_map(|message| message.split_once("add to spec: ")) {
        let block: Value = serde_saphyr::from_str(block).expect("YAML");
        stage.patch("Schema", names(old).1, json!({"spec": block})).await;
        assert_eq!(stage.until_version(names(old).1, 2).await.object["status"]["override"]["version"], 2);
    }
}
