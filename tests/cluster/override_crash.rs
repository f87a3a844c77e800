//! An override that is interrupted leaves no level behind.

use serde_json::json;

use super::behaviour::overrides::offered;
use super::fake::{Fake, Fault, Flavour};
use super::orders::{V1, WITH_CURRENCY};
use super::stage::Stage;
use super::world::{TIMEOUT, World};
use crate::harness::until;

#[tokio::test]
async fn the_level_is_restored_after_a_crash() {
    const REGISTER: &str = "POST /subjects/{}/versions";
    let world = World::start("cluster-override").await;
    for (namespace, fault, is_deleted) in [
        ("before", Fault::NeverAnswer, false),
        ("after", Fault::DoneNeverAnswer, false),
        ("deleted", Fault::NeverAnswer, true),
    ] {
        let fake = Fake::start(Flavour::Confluent).await;
        let stage = Stage::bare(&world, namespace, &fake.url()).await;
        stage.connect(json!({})).await;
        stage.register("orders", V1, 1).await;
        let block = offered(&stage).await;
        fake.fail(REGISTER, 1, fault);
        stage.apply_schema("orders", WITH_CURRENCY, block).await;
        until("the register call", TIMEOUT, async || (fake.count(REGISTER) == 2).then_some(()).ok_or("not sent")).await;
        world.kill_operator().await;
        assert_eq!(stage.registry.level(&stage.subject("orders")).await.unwrap(), "NONE");
        if is_deleted {
            stage.kubectl("delete rschema orders --wait=false").await;
        }
        world.start_operator_again().await;
        if is_deleted {
            stage.kubectl("wait --for=delete rschema/orders --timeout=90s").await;
        } else {
            assert_eq!(stage.until_version("orders", 2).await.object["status"]["override"]["version"], 2);
        }
        assert_eq!(stage.registry.level(&stage.subject("orders")).await, None, "{namespace}");
        stage.end().await;
    }
}
