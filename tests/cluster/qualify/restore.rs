//! Restores a backup into an empty registry of any product. `make test-restore` starts it, and `RECORD` names
//! a file for its recording.

use serde_json::json;
use test_support::fake::{Deployment, Flavour};

use super::cleanup::Initial;
use super::proxy::Proxy;
use crate::backup::support::{add, back_up, fill_portable, restore, started, verify};
use crate::fixture::plain::Plain;

/// Above the ids that the behaviour suite leaves behind in a registry that keeps them.
const FIRST_ID: i64 = 100_000;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make test-restore"]
async fn any_registry() {
    let url = std::env::var("REGISTRY_URL").expect("set REGISTRY_URL to the URL of an empty registry");
    let recording = restore_into(&url).await;
    if let Some(path) = std::env::var_os("RECORD").filter(|path| !path.is_empty()) {
        std::fs::write(path, recording).expect("the recording is written");
    }
}

#[tokio::test]
async fn the_fake_of_karapace_passes() {
    let (fake, registry) = started(Flavour::Karapace).await;
    fake.deploy(Deployment::of_release([6, 2, 4]));
    restore_into(registry.url()).await;
}

/// Returns the recording.
async fn restore_into(url: &str) -> String {
    let proxy = Proxy::start(url, true).await.expect("a URL");
    let target = Plain::new(&proxy.url());
    Initial::of_empty(&target).await.expect("an empty registry");
    let (fake, source) = started(Flavour::Confluent).await;
    fake.ids_from(FIRST_ID);
    fill_portable(&source).await;
    let workspace = back_up(source.url()).await;

    workspace.expect(&restore(target.url(), "--apply --accept-loss"), 0, "Restored 10 versions").await;

    workspace.expect(&verify(target.url()), 0, "Every id").await;
    assert_eq!(
        target.version("users", 4).await.expect("it is restored")["id"],
        source.version("users", 4).await.expect("it exists")["id"]
    );
    assert_eq!(target.get("/subjects/users/versions").await, json!([1, 4]));
    assert!(add(&target, "new", "New", "id:int").await > FIRST_ID + 1000, "old ids are not issued again");
    proxy.recording().await
}
