//! Replays recordings of real servers against the fake and compares full responses.
//!
//! tests/support/fake/recordings has a subset; `CONFORMANCE_VECTORS` can name a directory with the full set. [`scope`] selects
//! the scenarios, and skipped ones are listed.

pub mod format;
mod placeholders;
mod scope;
mod verdicts;

use std::collections::BTreeMap;

use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness;

use format::{Answered, Asked, Scenario, Step, load, repeated};
use placeholders::Placeholders;
use verdicts::Verdicts;

/// Minimum number of replayed scenarios, for the subset and the full set.
const CONFLUENT: (usize, usize) = (41, 156);
const KARAPACE: (usize, usize) = (46, 57);

#[tokio::test]
async fn the_fake_answers_as_confluent_did() {
    replay(Flavour::Confluent, CONFLUENT).await;
}

#[tokio::test]
async fn the_fake_answers_as_karapace_did() {
    replay(Flavour::Karapace, KARAPACE).await;
}

#[tokio::test]
async fn the_fake_applies_settings_as_confluent_did() {
    let file: format::File =
        serde_json::from_str(include_str!("../../support/fake/recordings/confluent-settings.json")).unwrap();
    assert_eq!(file.scenarios.len(), 5);
    for scenario in &file.scenarios {
        assert_eq!(run(Flavour::Confluent, scenario, &Verdicts::default()).await, Ok(()), "{}", scenario.name);
    }
}

/// Scenarios that the fake follows only up to a step, because it does not model something.
const PARTIAL: [(&str, usize); 11] = [
    ("cfg-metadata-rules", 22),  // Unknown keys in metadata.
    ("mode-import-subject", 16), // Ids after an import.
    ("mode-import-existing", 15),
    ("cfg-bad-subject", 0), // Reserved subject names.
    ("cfg-policy", 3),      // Verdicts that depend on a setting.
    ("cfg-reserved", 3),
    ("cfg-validate-fields", 16),
    ("meta-group", 10),
    ("meta-shape", 0),   // The sorting of tags.
    ("mode-forward", 0), // The mode FORWARD.
    ("ctx-names", 4),    // Malformed context names.
];

/// Unsupported reads are skipped, and a scenario ends at its first unsupported write.
#[rstest::rstest]
#[case("cfg-", 100)]
#[case("mode-", 100)]
#[case("del-", 100)]
#[case("ctx-", 50)]
#[case("meta-", 50)]
#[tokio::test]
async fn fake_answers_config_mode_and_delete_requests_as_confluent_did(#[case] family: &str, #[case] least: usize) {
    let (mut scenarios, _) = load(Flavour::Confluent);
    scenarios.retain(|it| it.name.starts_with(family));
    let verdicts = Verdicts::collect(&scenarios);
    let (mut steps, mut all, mut wrong) = (0, 0, Vec::new());
    for mut scenario in scenarios {
        all += scenario.steps.len();
        scenario.steps.retain(|it| scope::is_administration(it) || it.is_write() && it.answered().status == 200);
        scenario.steps.truncate(scenario.steps.iter().take_while(|it| scope::is_administration(it)).count());
        scenario.steps.truncate(PARTIAL.iter().find(|it| it.0 == scenario.name).map_or(usize::MAX, |it| it.1));
        steps += scenario.steps.len();
        wrong.extend(
            run(Flavour::Confluent, &scenario, &verdicts).await.err().map(|it| format!("{}: {it}", scenario.name)),
        );
    }
    println!("{family}: {steps} of {all} steps replayed");
    assert!(wrong.is_empty() && steps >= least, "{}", wrong.join("\n"));
}

/// The proof that a replay can fail.
#[tokio::test]
async fn replay_fails_if_a_recorded_response_is_altered() {
    let (mut scenarios, _) = load(Flavour::Confluent);
    scenarios.retain(|scenario| !scenario.has_references() && reason(Flavour::Confluent, scenario).is_none());
    let verdicts = Verdicts::collect(&scenarios);
    let mut altered = 0;
    for (at, mut scenario) in scenarios.into_iter().enumerate().step_by(3) {
        let count = scenario.steps.len();
        let step = &mut scenario.steps[at % count];
        let was = step.answered().clone();
        step.alter(match (&was.body, at % 2) {
            (Some(body), 0) => Answered { body: Some(alter(body)), ..was },
            _ => Answered { status: was.status + 1, ..was },
        });
        assert!(run(Flavour::Confluent, &scenario, &verdicts).await.is_err(), "{}: not noticed", scenario.name);
        altered += 1;
    }
    assert!(altered >= 10, "only {altered} altered");
}

async fn replay(flavour: Flavour, (of_slice, of_all): (usize, usize)) {
    let (mut scenarios, all) = load(flavour);
    let mut skipped = 0;
    for scenario in scenarios.iter_mut().filter(|scenario| scenario.has_references()) {
        // An unsupported step that changed nothing does not affect the rest of the scenario.
        let is_skipped = |step: &mut Step| {
            scope::beyond_references(step).is_some() && !(step.is_write() && step.answered().status == 200)
        };
        skipped += scenario.steps.extract_if(.., is_skipped).count();
    }
    let with_references = scenarios.iter().filter(|it| it.has_references() && reason(flavour, it).is_none()).count();
    println!("{flavour:?}: {with_references} scenarios with references; {skipped} steps without effect skipped");
    assert!(with_references >= 10, "only {with_references} scenarios with references are replayed");
    let verdicts = Verdicts::collect(&scenarios);
    let mut left_out: BTreeMap<&str, usize> = BTreeMap::new();
    let (mut replayed, mut steps, mut wrong) = (0, 0, Vec::new());
    for scenario in &scenarios {
        if let Some(why) = reason(flavour, scenario) {
            *left_out.entry(why).or_default() += 1;
            continue;
        }
        replayed += 1;
        steps += scenario.steps.len();
        if let Err(difference) = run(flavour, scenario, &verdicts).await {
            wrong.push(format!("{}: {difference}", scenario.name));
        }
    }
    println!(
        "{flavour:?}: {replayed} of {} scenarios replayed ({steps} steps); left out, by their first step of the kind:",
        scenarios.len()
    );
    for (why, count) in left_out {
        println!("  {count:>4}  {why}");
    }
    assert!(wrong.is_empty(), "the fake differs from the real server:\n{}", wrong.join("\n"));
    let least = if all { of_all } else { of_slice };
    assert!(replayed >= least, "only {replayed} scenarios were replayed, of at least {least}");
}

/// Why a scenario is not replayed.
fn reason(flavour: Flavour, scenario: &Scenario) -> Option<&'static str> {
    if scenario.has_references() {
        return scenario.steps.iter().find_map(scope::beyond_references);
    }
    scenario.steps.iter().find_map(|step| scope::beyond(flavour, step))
}

async fn run(flavour: Flavour, scenario: &Scenario, verdicts: &Verdicts) -> Result<(), String> {
    let fake = Fake::start(flavour).await;
    fake.ids_from(if scenario.isolated { 1 } else { 1000 });
    let verdicts = verdicts.clone();
    fake.judge(move |comparison| verdicts.differences(comparison));
    let client = harness::http();
    let mut known = Placeholders::default();
    for (at, step) in scenario.steps.iter().enumerate() {
        let times = step.times.unwrap_or(1);
        for time in 1..=times {
            let answer = ask(&client, &fake, &step.request, &known, time).await;
            if time == times && !step.unstable && !is_recorded(step, &answer, &mut known) {
                let (method, path) = (&step.request.method, &step.request.path);
                let recorded = step.answered();
                return Err(format!(
                    "step {at}, {method} {path}: answered {} {:.400}, recorded {} {:.400}",
                    answer.status,
                    answer.body,
                    recorded.status,
                    recorded.body.as_ref().map(Value::to_string).unwrap_or_default()
                ));
            }
        }
    }
    Ok(())
}

struct Given {
    status: u16,
    content_type: Option<String>,
    body: String,
}

async fn ask(client: &reqwest::Client, fake: &Fake, asked: &Asked, known: &Placeholders, time: usize) -> Given {
    let fill = |text: &str| repeated(&known.fill(text)).replace("<i>", &time.to_string());
    let method = asked.method.parse().expect("a method");
    let mut request = client.request(method, format!("{}{}", fake.url(), fill(&asked.path)));
    if let Some(body) = &asked.body {
        let body = fill(&body.to_string());
        request = request.header("content-type", "application/vnd.schemaregistry.v1+json").body(body);
    }
    let response = request.send().await.expect("the fake answers");
    let content_type = response.headers().get("content-type").and_then(|value| value.to_str().ok()).map(str::to_owned);
    let status = response.status().as_u16();
    Given { status, content_type, body: response.text().await.expect("the fake answers to the end") }
}

fn is_recorded(step: &Step, given: &Given, known: &mut Placeholders) -> bool {
    let recorded = step.answered();
    if given.status != recorded.status || given.content_type != recorded.content_type {
        return false;
    }
    let Some(body) = &recorded.body else {
        return given.body == recorded.text.as_deref().unwrap_or_default();
    };
    let Ok(mut actual) = serde_json::from_str::<Value>(&given.body) else {
        return false;
    };
    if scope::parsers(step).is_some() {
        return ["error_code", "is_compatible"].iter().all(|key| actual[key] == body[key]);
    }
    // If several versions share an id, hash order decides which is returned.
    if step.request.path.starts_with("/schemas/ids/") && body["subject"].is_string() {
        actual["subject"] = body["subject"].clone();
        actual["version"] = body["version"].clone();
    }
    if step.unordered { known.matches_unordered(body, &actual) } else { known.matches(body, &actual) }
}

/// Another body of the same shape.
fn alter(body: &Value) -> Value {
    match body {
        Value::Object(fields) => {
            let mut fields = fields.clone();
            fields.insert("altered".to_owned(), json!(true));
            Value::Object(fields)
        }
        Value::Array(items) => Value::Array([items.as_slice(), &[json!(999)]].concat()),
        _ => json!([body]),
    }
}
