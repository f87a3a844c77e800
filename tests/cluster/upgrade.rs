//! Resources written by release 0.1.0 keep their state, and upgrading writes nothing to the registry.
//!
//! `upgrade-0.1.0.json` was recorded with the binary of commit 4642077: the registry's writes, then the resources.

use kube::api::{Patch, PatchParams};
use serde_json::{Value, json};

use super::fake::{Fake, Flavour};
use super::stage::Stage;
use super::world::{TIMEOUT, World};
use crate::harness::until;

#[tokio::test]
async fn an_upgrade_writes_nothing() {
    let (world, fake) = (World::start("upgrade").await, Fake::start(Flavour::Confluent).await);
    world.kill_operator().await;
    let recorded = include_str!("upgrade-0.1.0.json").replace("http://registry", &fake.url());
    let recorded: Value = serde_json::from_str(&recorded).unwrap();
    for write in recorded["writes"].as_array().unwrap() {
        assert_eq!(fake.behind(write[0].as_str().unwrap(), write[1].as_str().unwrap(), write[2].clone()).status, 200);
    }
    let stage = Stage::bare(&world, "upgrade", &fake.url()).await;
    let resources = recorded["resources"].as_array().unwrap();
    let names = |it: &Value| ["kind", "name"].map(|key| it[key].as_str().unwrap().to_owned());
    for old in resources {
        let [kind, name] = names(old);
        // One edit brings the generation to the recorded one.
        if old["status"]["observedGeneration"] == 2 {
            stage.apply(&stage.schema(&name, "placeholder")).await;
        }
        let mut resource = stage.resource(&kind, &name, old["spec"].clone());
        stage.apply(&resource).await;
        resource["status"] = old["status"].clone();
        let manager = PatchParams::apply("schema-registrar").force();
        let stored = stage.api(&kind).patch_status(&name, &manager, &Patch::Apply(resource)).await.unwrap();
        assert_eq!(stored.data, json!({"spec": old["spec"], "status": old["status"]}), "{name} is stored whole");
    }

    world.start_operator_again().await;
    until("three drift checks", TIMEOUT, async || (fake.count("GET /mode") > 3).then_some(()).ok_or("fewer")).await;
    let log = fake.log();
    assert_eq!(log.iter().find(|it| it.request.is_write()).map(|it| &it.request.path), None);
    for old in resources {
        let [kind, name] = names(old);
        let now = stage.record.newest(&kind, &name).unwrap();
        assert!(log.iter().any(|it| it.request.subject() == old["spec"]["subject"].as_str()), "{name} was reconciled");
        let applied = now.text("/status/lastApplied/fingerprint");
        assert!(applied.is_empty() || applied.starts_with("2:"), "not migrated: {now}");
        assert_eq!(now.object["status"]["candidate"].is_null(), old["status"]["candidate"].is_null(), "{now}");
        for field in ["/conditions/0/reason", "/latestVersion", "/id", "/lastApplied/version", "/compatibility/level"] {
            assert_eq!(now.object["status"].pointer(field), old["status"].pointer(field), "{field} of {now}");
        }
    }
    stage.end().await;
}
