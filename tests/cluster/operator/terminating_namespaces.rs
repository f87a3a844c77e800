//! Deleting a namespace causes no writes to its remaining resources.

use std::time::{Duration, Instant};

use futures::future::join_all;
use k8s_openapi::api::core::v1::Namespace;
use kube::Api;
use kube::api::DeleteParams;
use test_support::harness::until;

use crate::fixture::stage::Stage;
use crate::fixture::world::TIMEOUT;

const SCHEMAS: usize = 50;
const CONFIGS: usize = 10;

/// Grace period before a missing SchemaRegistry is reported.
const GRACE: Duration = Duration::from_secs(5);

#[tokio::test]
async fn deleting_a_namespace_causes_no_status_writes_to_its_resources() {
    let stage = Stage::new("going").await;
    let names: Vec<String> = (0..SCHEMAS).map(|number| format!("going-{number:02}")).collect();
    join_all(names[..CONFIGS].iter().map(async |name| stage.apply(&stage.config(name, "FULL")).await)).await;
    join_all(names.iter().map(async |name| stage.apply(&stage.schema(name, "\"string\"")).await)).await;
    for name in &names {
        stage.until_schema_is(name, "True", "InSync").await;
    }
    for name in &names[..CONFIGS] {
        stage.until_config_is_at_rest(name).await;
    }
    let (before, deleted_at) = (stage.record.all().len(), Instant::now());

    let namespaces: Api<Namespace> = Api::all(stage.world.server.client().await);
    namespaces.delete("going", &DeleteParams::default()).await.expect("the administrator may delete");
    until("the namespace to be gone", TIMEOUT, async || match namespaces.get_opt("going").await {
        Ok(None) => Ok(()),
        Ok(Some(left)) => Err(format!("{:?}", left.status)),
        Err(error) => Err(error.to_string()),
    })
    .await;
    let went_within = deleted_at.elapsed();
    println!("the namespace went within {went_within:?}");

    // All resources, including the SchemaRegistry.
    until("all that went to be recorded", TIMEOUT, async || {
        let gone = stage.record.all()[before..].iter().filter(|snapshot| snapshot.gone).count();
        if gone == SCHEMAS + CONFIGS + 1 { Ok(()) } else { Err(format!("{gone} went")) }
    })
    .await;
    let left = stage.record.all().split_off(before);
    let changed: Vec<_> = left.iter().filter(|snapshot| !snapshot.gone).collect();
    // On a slow machine the grace period expires, and each resource reports that once.
    let most = if went_within < GRACE { 0 } else { SCHEMAS + CONFIGS };
    assert!(changed.len() <= most, "{} writes, the first {}", changed.len(), changed[0]);
    assert!(changed.iter().all(|it| it.reason() == "RegistryNotFound"), "something else was written: {}", changed[0]);
    stage.end().await;
}
