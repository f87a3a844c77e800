//! Every recorded rejection parses completely into rules, paths and versions, without the old schema's text.

use schema_registrar::api::Level;
use schema_registrar::registry::{Check, Client, Placement, Register, Rejection};
use serde_json::Value;
use test_support::fake::{Answer, Fake, Fault, Flavour};

use crate::registry::recordings::format::{Scenario, load};
use crate::registry::support::*;

/// Minimum number of rejections in the bundled Confluent recordings.
const AT_LEAST: usize = 50;

#[tokio::test]
async fn recorded_confluent_rejections_parse_into_rules_paths_and_versions() {
    let (scenarios, _) = load(Flavour::Confluent);
    let fake = Fake::start(Flavour::Confluent).await;
    let client = client(&fake);
    let mut read = 0;
    for body in refusals(&scenarios) {
        let rejection = parsed_rejection(&fake, &client, &body).await;
        let text = body.to_string().replace("\\\"", "\"");
        let named = text.matches("{errorType:").count().min(100);
        let with_rule = rejection.violations.iter().filter(|violation| violation.rule.is_some()).count();
        assert_eq!(with_rule, named, "{text}\n{rejection:?}");
        for violation in &rejection.violations {
            assert_eq!(violation.path.is_some(), violation.rule.is_some(), "{violation:?}");
            assert_eq!(violation.version.is_some(), text.contains("{oldSchemaVersion:"), "{violation:?}");
            assert!(!violation.message.is_empty(), "{violation:?}");
            is_fit_for_a_message(&violation.message);
        }
        is_fit_for_a_message(&rejection.message);
        read += 1;
    }
    assert!(read >= AT_LEAST, "only {read} refusals");
}

#[tokio::test]
async fn recorded_karapace_rejections_parse_into_one_violation_per_message() {
    let (scenarios, _) = load(Flavour::Karapace);
    let fake = Fake::start(Flavour::Karapace).await;
    let client = client(&fake);
    let mut read = 0;
    for body in refusals(&scenarios) {
        let rejection = parsed_rejection(&fake, &client, &body).await;
        let messages = body["messages"].as_array().map_or(0, Vec::len);
        assert_eq!(rejection.violations.len(), messages, "{body}\n{rejection:?}");
        assert!(rejection.violations.iter().all(|violation| !violation.message.is_empty()), "{rejection:?}");
        is_fit_for_a_message(&rejection.message);
        read += 1;
    }
    assert!(read >= 8, "only {read} refusals");
}

/// The bodies of rejected registrations and failed checks, excluding parse errors.
fn refusals(scenarios: &[Scenario]) -> Vec<Value> {
    let answers = scenarios.iter().flat_map(|scenario| scenario.steps.iter().map(|step| step.answered()));
    let bodies = answers.filter_map(|answer| answer.body.as_ref());
    let says_no = |body: &&Value| {
        let first = body["messages"][0].as_str();
        let register = body["error_code"] == 40901 || body["error_code"] == 409;
        register
            || first.is_some_and(|first| !first.starts_with("Invalid schema") && !first.starts_with("Empty schema"))
    };
    bodies.filter(says_no).cloned().collect()
}

/// The rejection as parsed by the client.
async fn parsed_rejection(fake: &Fake, client: &Client, body: &Value) -> Rejection {
    let (orders, candidate) = (subject("orders"), avro(BARGE));
    let status = if body["error_code"].is_null() { 200 } else { 409 };
    fake.heal();
    fake.fail("*", 2, Fault::Reply(Answer::json(status, body.clone())));
    if status == 409 {
        match client.register(&orders, &candidate, Placement::Append).await {
            Ok(Register::Incompatible(rejection)) => rejection,
            other => panic!("{body}: {other:?}"),
        }
    } else {
        match client.check(&orders, &candidate, Level::Backward).await {
            Ok(Check::Incompatible(rejection)) => rejection,
            other => panic!("{body}: {other:?}"),
        }
    }
}

fn is_fit_for_a_message(text: &str) {
    assert!(text.chars().count() <= 300, "{text}");
    assert!(!text.chars().any(char::is_control), "{text}");
    assert!(!text.contains("oldSchema") && !text.contains("\"fields\"") && !text.contains("syntax ="), "{text}");
}
