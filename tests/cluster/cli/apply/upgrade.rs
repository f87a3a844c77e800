//! A repository that an earlier release has applied without any optional key gets no write from this one,
//! apart from the reset of a NONE that it had removed.
//!
//! Each fixture has the commits, and the writes that the binary of 0d5abb22 sent for them to the real server in its name.

use rstest::rstest;

use super::*;
use crate::fixture::plain::Plain;
use crate::fixture::registries::EmptyRegistry;

const SUBJECTS: [&str; 5] = ["Money.avsc", "Region.avsc", "orders-key", "orders-value", "users-value"];

#[rstest]
#[case::confluent("confluent", Flavour::Confluent)]
#[case::karapace("karapace", Flavour::Karapace)]
#[tokio::test]
async fn upgrade_registers_nothing_and_keeps_the_references(#[case] name: &str, #[case] flavour: Flavour) {
    upgrade(name, &registry(flavour).await.url()).await;
}

#[tokio::test]
async fn upgrade_on_apicurio_registers_nothing_and_keeps_the_references() {
    let apicurio = EmptyRegistry::lease().await;
    upgrade("apicurio", &apicurio.url()).await;
}

async fn upgrade(name: &str, url: &str) {
    let (registry, workspace) = (Plain::new(url), replay_commits(name));
    for write in fixture(name)["writes"].as_array().expect("writes") {
        let [method, path] = [0, 1].map(|at| write[at].as_str().expect("a text"));
        registry.send(method.parse().expect("a method"), path, Some(write[2].clone())).await.ok();
    }
    let apply = format!("apply {} --catch-up", flags(url));
    let mut expected = state(&registry).await;

    workspace.expect("check --against-git HEAD~1", 0, "").await;
    workspace.expect(&apply, 0, "").await;
    // Apicurio shows an unset level as NONE, so the subject that had it is compared with one that never did.
    assert_eq!(registry.effective_config("users-value").await["compatibilityLevel"], "BACKWARD");
    expected[4].1 = expected[3].1.clone();
    assert_eq!(state(&registry).await, expected);

    workspace.write("schemas/Money.avsc", record("Money", "cents:long scale:int=2 unit:int=0"));
    workspace.commit();
    workspace.expect(&apply, 0, "").await;
    let latest = registry.version("orders-value", "latest").await.expect("a version");
    assert_eq!((&latest["version"], &latest["references"][0]["subject"]), (&3.into(), &"Money.avsc".into()));
    assert_eq!(registry.versions("orders-key").await, [1]);
}

fn fixture(name: &str) -> Value {
    let file = format!("{}/tests/cluster/cli/apply/upgrade/0d5abb22-{name}.json", test_support::ROOT);
    std::fs::read_to_string(file).expect(name).parse().expect("JSON")
}

fn replay_commits(name: &str) -> Workspace {
    let workspace = Workspace::new();
    for commit in fixture(name)["commits"].as_array().expect("commits") {
        for (path, text) in commit.as_object().expect("files") {
            workspace.write(path, text.as_str().expect("a text"));
        }
        workspace.commit();
    }
    workspace
}

/// The versions and the level of each subject.
async fn state(registry: &Plain) -> Vec<(Vec<i64>, Option<String>)> {
    let mut state = Vec::new();
    for subject in SUBJECTS {
        state.push((registry.versions(subject).await, registry.level(subject).await));
    }
    state
}
