//! A change that makes a real client fail or lose a value is a break, a warning, or a documented client setting.
//!
//! `slice/clients.jsonl` is a recording. For each change, Confluent's Java serializer wrote one record with the new
//! schema, and each client read it with code that was generated from the consumer's schema. docs/guides/consumers.md
//! names the releases.

use std::collections::BTreeMap;

use schema_registrar::api::SchemaType;
use schema_registrar::compat::{Effect, steps};
use schema_registrar::schema::{Reading, Reference};
use serde::Deserialize;

const GUIDE: &str = include_str!("../../../docs/guides/consumers.md");

/// The failures that no schema can show, because they depend on a setting.
const DOCUMENTED: [Setting; 5] = [
    Setting { client: "java-specific-latest", change: "", guide: "`use.latest.version=true` without a value type" },
    Setting { client: "java-generic", change: "the new name as an alias", guide: "Aliases have no effect" },
    Setting { client: "python-writer-schema", change: "the new name as an alias", guide: "Aliases have no effect" },
    Setting { client: "java-dynamic", change: "changes its style", guide: "Look up fields by number" },
    Setting { client: "java-class", change: "a property is added", guide: "`json.fail.unknown.properties=false`" },
];

struct Setting {
    client: &'static str,
    /// The end of the names of the changes that it explains.
    change: &'static str,
    /// The words of the guide.
    guide: &'static str,
}

#[derive(Deserialize)]
struct Recorded {
    format: SchemaType,
    change: String,
    latest: String,
    candidate: String,
    /// The consumer's schema, if it is not the latest version.
    consumer: Option<String>,
    reference: Option<ReferencedFile>,
    /// The outcome for each client: `ok`, `fails: …` or `wrong: …`.
    clients: BTreeMap<String, String>,
}

#[derive(Deserialize)]
struct ReferencedFile {
    name: String,
    latest: String,
    candidate: String,
}

impl Recorded {
    fn all() -> Vec<Recorded> {
        let lines = include_str!("slice/clients.jsonl").lines();
        lines.map(|line| serde_json::from_str(line).expect("a recorded change")).collect()
    }

    fn worst_effect(&self) -> Option<Effect> {
        let parse = |text: &str, referenced: fn(&ReferencedFile) -> &str| {
            let references = self.reference.iter().map(|file| Reference { name: &file.name, text: referenced(file) });
            steps::parse_for_consumer(self.format, text, &references.collect::<Vec<_>>(), Reading::New)
                .expect("a valid schema")
        };
        let reader = parse(self.consumer.as_ref().unwrap_or(&self.latest), |file| &file.latest);
        let latest = parse(&self.latest, |file| &file.latest);
        let candidate = parse(&self.candidate, |file| &file.candidate);
        steps::breaks(&reader, Some(&latest), &candidate).first().map(|worst| worst.effect)
    }

    fn harmed_clients(&self) -> impl Iterator<Item = &str> {
        self.clients.iter().filter(|(_, outcome)| *outcome != "ok").map(|(client, _)| client.as_str())
    }

    fn is_documented(&self, client: &str) -> bool {
        DOCUMENTED.iter().any(|setting| setting.client == client && self.change.ends_with(setting.change))
    }

    fn name(&self) -> String {
        format!("{}: {}", self.format, self.change)
    }
}

#[test]
fn change_that_harms_a_real_client_is_reported_or_documented() {
    let all = Recorded::all();
    let missed: Vec<_> = all
        .iter()
        .filter(|case| case.worst_effect().is_none())
        .filter(|case| case.harmed_clients().any(|client| !case.is_documented(client)))
        .map(Recorded::name)
        .collect();
    assert!(all.len() >= 40 && missed.is_empty(), "{missed:#?}");
}

#[test]
fn change_is_a_break_only_if_it_harms_a_real_client() {
    let false_breaks: Vec<_> = Recorded::all()
        .iter()
        .filter(|case| case.worst_effect().is_some_and(|effect| effect != Effect::Unknown))
        .filter(|case| case.harmed_clients().all(|client| case.is_documented(client)))
        .map(Recorded::name)
        .collect();
    assert!(false_breaks.is_empty(), "{false_breaks:#?}");
}

#[test]
fn guide_has_each_setting_that_explains_a_failure() {
    for setting in DOCUMENTED {
        assert!(GUIDE.contains(setting.guide), "{}", setting.guide);
    }
}
