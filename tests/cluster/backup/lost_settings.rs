//! `verify` fails if a registry lost metadata or a config that it can hold.

use test_support::fake::{Flavour, Store};

use super::support::*;

#[rstest::rstest]
#[case::level(|store: &mut Store| _ = store.configs.remove("users"), r#"subject "users" had compatibility "FULL", and has none"#)]
#[case::global_level(|store: &mut Store| _ = store.configs.remove(""), r#"the registry had compatibility "FORWARD""#)]
#[case::other_config(|store: &mut Store| _ = store.configs.remove("prices"), "had normalize true")]
#[case::metadata(forget_metadata, r#""contracts" version 1 lacks metadata"#)]
#[tokio::test]
async fn verify_names_the_loss(#[case] lose: fn(&mut Store), #[case] message: &str) {
    let (fake, registry) = started(Flavour::Confluent).await;
    fill_confluent(&registry).await;
    let workspace = back_up(registry.url()).await;
    let mut store = fake.backup();
    lose(&mut store);
    fake.restore(store);

    workspace.expect(&verify(registry.url()), 1, message).await;

    assert_eq!(workspace.report(&verify(registry.url())).await["verified"], false);
}

fn forget_metadata(store: &mut Store) {
    store.subjects.values_mut().flat_map(|versions| versions.values_mut()).for_each(|entry| entry.metadata = None);
}
