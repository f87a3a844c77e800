//! Replays whole runs of the behaviour suite and of the backup tests, recorded on real servers, against the fake.

use serde_json::Value;
use test_support::fake::session::{Exchange, LOGIN, essence};
use test_support::fake::{Deployment, Fake, Flavour};

use crate::fixture::judge::engine;
use crate::roles::accounts::add_accounts;

const OLDER: Option<[u32; 3]> = Some([7, 6, 1]);
const WITH_MODES: Option<[u32; 3]> = Some([6, 2, 4]);

#[rstest::rstest]
#[case::confluent(Flavour::Confluent, None, "suite-confluent-8.3.1")]
#[case::newer_confluent(Flavour::Confluent84, None, "suite-confluent-8.4.2")]
#[case::newer_confluent_settings(Flavour::Confluent84, None, "settings-confluent-8.4.2")]
#[case::older_confluent(Flavour::Confluent, OLDER, "suite-confluent-7.6.1")]
#[case::karapace(Flavour::Karapace, None, "suite-karapace-6.2.0")]
#[case::newer_karapace(Flavour::Karapace, WITH_MODES, "suite-karapace-6.2.4")]
#[case::newer_karapace_modes(Flavour::Karapace, WITH_MODES, "modes-karapace-6.2.4")]
#[case::newer_karapace_restore(Flavour::Karapace, WITH_MODES, "restore-karapace-6.2.4")]
#[case::confluent_contexts(Flavour::Confluent, None, "contexts-confluent-8.3.1")]
#[case::confluent_backup(Flavour::Confluent, None, "backup-confluent-8.3.1")]
#[case::confluent_restore(Flavour::Confluent, None, "restore-confluent-8.3.1")]
#[case::older_confluent_backup(Flavour::Confluent, OLDER, "backup-confluent-7.6.1")]
#[case::older_confluent_restore(Flavour::Confluent, OLDER, "restore-confluent-7.6.1")]
#[case::karapace_backup(Flavour::Karapace, None, "backup-karapace-6.2.0")]
#[case::karapace_roles(Flavour::Karapace, None, "roles-karapace-6.2.0")]
#[tokio::test]
async fn the_fake_gives_every_recorded_response(
    #[case] flavour: Flavour,
    #[case] release: Option<[u32; 3]>,
    #[case] name: &str,
) {
    let wrong = differences(flavour, release, name).await;
    assert!(wrong.is_empty(), "{} responses differ:\n{}", wrong.len(), wrong[..wrong.len().min(40)].join("\n"));
}

#[tokio::test]
async fn another_registrys_recording_does_not_match() {
    assert!(differences(Flavour::Karapace, None, "suite-confluent-8.3.1").await.len() > 100);
}

async fn differences(flavour: Flavour, release: Option<[u32; 3]>, name: &str) -> Vec<String> {
    let path = format!("{}/tests/support/fake/recordings/{name}.jsonl", env!("CARGO_MANIFEST_DIR"));
    let recording = std::fs::read_to_string(&path).expect(&path);
    let fake = Fake::start(flavour).await;
    fake.deploy(Deployment { release, ..Deployment::default() });
    fake.judge(engine(flavour));
    add_accounts(&fake);
    let mut user = None;
    let mut wrong = Vec::new();
    for (line, text) in (1..).zip(recording.lines()) {
        let Exchange(method, path, body, status, recorded) = serde_json::from_str(text).expect("an exchange");
        if method == LOGIN {
            user = Some(path);
            continue;
        }
        let answer = fake.behind_as(user.as_deref(), &method, &path, body);
        let given = essence(answer.status, &answer.body);
        let (given, recorded) = (comparable(&path, given), comparable(&path, recorded));
        if (answer.status, &given) != (status, &recorded) {
            let (given, recorded) = (without(&given, &recorded), without(&recorded, &given));
            wrong.push(format!(
                "line {line}, {method} {path}:\n  {} {given:.500}\n  {status} {recorded:.500}",
                answer.status
            ));
        }
    }
    wrong
}

/// Removes what depends on a registry's hash order: the order of a list, and which subject is returned for an id.
fn comparable(path: &str, mut response: Value) -> Value {
    match &mut response {
        Value::Array(items) if !path.starts_with("/subjects/") || path.contains("/referencedby") => {
            items.sort_by_key(Value::to_string);
        }
        Value::Object(fields) if path.starts_with("/schemas/ids/") => {
            fields.retain(|name, _| !["subject", "version", "deleted"].contains(&name.as_str()));
        }
        _ => {}
    }
    response
}

/// A response without the list items that the other one has too.
fn without(response: &Value, other: &Value) -> String {
    match (response, other) {
        (Value::Array(own), Value::Array(other)) => own.iter().filter(|it| !other.contains(it)).cloned().collect(),
        _ => response.clone(),
    }
    .to_string()
}
