//! A resource that has applied something owns its subject before an older one that never has.

use std::time::Duration;

use serde_json::json;
use test_support::fake::{Fake, Flavour};

use crate::fixture::orders::{V1, WITH_COUPON};
use crate::fixture::stage::{Stage, with_spec};
use crate::fixture::world::shared;

#[tokio::test]
async fn correcting_a_forgotten_resource_does_not_take_the_subject_from_its_owner() {
    let fake = Fake::start(Flavour::Confluent).await;
    let stage = Stage::bare(shared().await, "forgotten-rival", &fake.url()).await;
    stage.connect_and_wait(json!({})).await;
    let subject = stage.subject("orders");
    let forgotten = [stage.schema("forgotten", V1), stage.config("forgotten", "BACKWARD_TRANSITIVE")]
        .map(|resource| with_spec(resource, json!({"subject": subject})));
    let misspelt = json!({"registryRef": {"kind": "SchemaRegistry", "name": "defualt"}});
    stage.apply_all(&forgotten.clone().map(|resource| with_spec(resource, misspelt.clone()))).await;
    stage.until_schema_is("forgotten", "False", "RegistryNotFound").await;
    // Creation times have whole seconds.
    tokio::time::sleep(Duration::from_secs(1)).await;
    stage.apply(&stage.config("orders", "FULL")).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.register("orders", V1, 1).await;
    stage.register("orders", WITH_COUPON, 2).await;

    stage.apply_all(&forgotten).await;

    for kind in ["Schema", "SubjectConfig"] {
        let rival = stage.until_decided(kind, "forgotten").await;
        assert_eq!(rival.reason(), "SubjectConflict", "{rival}");
        assert!(rival.message().contains(&format!("owned by {kind} \"orders\"")), "{rival}");
    }
    assert_eq!(stage.recheck("orders").await.reason(), "InSync");
    assert_eq!(stage.registry.level(&subject).await.as_deref(), Some("FULL"));

    stage.delete("Schema", "orders").await;
    stage.until_schema_is("forgotten", "True", "EarlierVersion").await;
    stage.end().await;
}

#[rstest::rstest]
#[case::one_registry_under_two_names("two-names", true, "")]
#[case::one_url_with_an_identity_on_one_side("one-identity", true, "a")]
#[case::two_registries_with_identities("two-identities", false, "ab")]
#[tokio::test]
async fn subject_is_kept_while_another_schema_may_have_it_in_the_same_registry(
    #[case] name: &str,
    #[case] is_one: bool,
    #[case] with_identity: &str,
) {
    let fake = Fake::start(Flavour::Karapace).await;
    let other = if is_one { fake.another_node().await } else { Fake::start(Flavour::Karapace).await };
    let first = Stage::bare(shared().await, &format!("{name}-a"), &fake.url()).await;
    let url = if with_identity == "a" { fake.url() } else { other.url() };
    let second = Stage::bare(shared().await, &format!("{name}-b"), &url).await;
    for (stage, identity) in [(&first, "a"), (&second, "b")] {
        let identity = with_identity.contains(identity).then(|| format!("{name}-{identity}"));
        stage.connect_and_wait(identity.map_or(json!({}), |identity| json!({"identity": identity}))).await;
    }
    let subject = first.subject("orders");
    first.register("orders", V1, 1).await;
    second.apply_schema("copy", V1, json!({"subject": subject, "deletionPolicy": "HardDelete"})).await;
    second.until_version("copy", 1).await;

    second.delete("Schema", "copy").await;

    if is_one {
        let event = second.until_event("Schema", "copy", "Warning LeftInRegistry").await;
        assert!(event.contains("spec.identity"), "{event}");
    } else {
        assert!(second.registry.versions(&subject).await.is_empty());
    }
    assert_eq!(first.registry.versions(&subject).await, [1]);
    second.end_without_vetting().await;
    first.end_without_vetting().await;
}
