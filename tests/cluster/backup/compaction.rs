//! A registry forgets its permanently deleted ids when its topic is compacted, and a restore keeps them from being reused.

use reqwest::Method;
use test_support::fake::Flavour;

use super::support::*;
use crate::fixture::plain::Plain;

/// Registers five ids, and permanently deletes the two newest.
async fn purge_two_of_five(registry: &Plain) {
    for id in 1..=5 {
        add(registry, &format!("s{id}"), &format!("Event{id}"), "id:int").await;
    }
    hard_delete(registry, "s4", 1).await;
    hard_delete(registry, "s5", 1).await;
}

#[rstest::rstest]
#[case::confluent(Flavour::Confluent, 404)]
#[case::karapace(Flavour::Karapace, 200)]
#[tokio::test]
async fn highest_id_falls_to_the_highest_that_has_a_version(#[case] flavour: Flavour, #[case] purged_status: u16) {
    let (fake, registry) = started(flavour).await;
    purge_two_of_five(&registry).await;
    let observe = async || {
        let highest = registry.get("/schemas/ids/1?fetchMaxId=true").await["maxId"].as_i64();
        (highest, registry.send(Method::GET, "/schemas/ids/5", None).await.status)
    };
    assert_eq!(observe().await, (Some(5), purged_status));

    fake.compact();

    assert_eq!(observe().await, (Some(3), 404));
    assert_eq!(add(&registry, "new", "New", "id:int").await, 4);
}

#[tokio::test]
async fn ids_that_a_restore_reserves_survive_a_compaction() {
    let (fake, registry) = started(Flavour::Confluent).await;
    purge_two_of_five(&registry).await;
    let workspace = back_up(registry.url()).await;
    fake.compact();

    workspace.expect(&restore(registry.url(), "--apply"), 0, "New schemas get ids above 1005").await;
    fake.compact();

    assert_eq!(add(&registry, "new", "New", "id:int").await, 1006);
}
