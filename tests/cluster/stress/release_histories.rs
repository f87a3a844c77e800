//! In random histories of releases and reverts, the operator, `check`, `plan` and `apply` need no person, and agree.
//!
//! `HISTORY_SEED` selects another history. With `REGISTRY_URL`, that empty registry replaces the fake Confluent.

use fastrand::Rng;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::Workspace;

use super::histories::{number, variable};
use super::size;
use crate::fixture::backend::default_url;
use crate::fixture::judge::engine;
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Event {
    AddField,
    /// The level rejects the revert of this one.
    AddSymbol,
    /// A rejected change is merged, and then reverted.
    Mistake,
    RevertLast,
    /// Like `helm rollback` to any earlier release.
    RollBack,
    /// A commit that leaves the schema alone.
    Hotfix,
}

const EVENTS: [Event; 7] = {
    use Event::*;
    [AddField, AddSymbol, Mistake, RevertLast, RevertLast, RollBack, Hotfix]
};

#[derive(Clone, Debug, Default)]
struct Text {
    fields: Vec<usize>,
    symbols: usize,
    has_required_field: bool,
}

impl Text {
    fn json(&self) -> Value {
        let symbols: Vec<_> = (0..=self.symbols).map(|symbol| format!("S{symbol}")).collect();
        let mut fields =
            vec![json!({"name": "status", "type": {"type": "enum", "name": "Status", "symbols": symbols}})];
        fields
            .extend(self.fields.iter().map(|field| json!({"name": format!("f{field}"), "type": "int", "default": 0})));
        fields.extend(self.has_required_field.then(|| json!({"name": "required", "type": "int"})));
        json!({"type": "record", "name": "Order", "fields": fields})
    }
}

/// The operator manages the subject `operator`, and `apply` the subject `pipeline`.
struct History<'a> {
    stage: Stage<'a>,
    repository: Workspace,
    released: Vec<Text>,
}

impl History<'_> {
    /// Commits a text. Asserts that everything accepts it, or that everything rejects it.
    async fn commit(&self, text: &Text, label: &str) {
        let History { stage, repository, .. } = self;
        let is_accepted = !text.has_required_field;
        let subject = stage.subject("pipeline");
        let rule = format!("rules: [{{files: order.avsc, subject: {subject}}}]");
        repository.write("registrar.yaml", format!("compatibility: BACKWARD\n{rule}\n"));
        repository.write("order.avsc", text.json().to_string());
        repository.write("image", label);
        repository.commit();

        let registry = format!("--registry {}", stage.registry.url());
        let code = i32::from(!is_accepted);
        if self.released.is_empty() {
            repository.expect(&format!("apply {registry} --new-registry"), 0, "").await;
        } else {
            repository.expect("check --against-git HEAD~1", code, "").await;
            repository.expect(&format!("check --against-git HEAD~1 {registry}"), code, "").await;
            let plan = repository.report(&format!("plan --against-git HEAD~1 {registry}")).await;
            let before = stage.registry.versions(&subject).await;
            let applied = repository.report(&format!("apply --catch-up {registry}")).await;
            let is_written = stage.registry.versions(&subject).await != before;
            assert_eq!(plan["resources"][0]["action"] == "update", is_written, "{label}: {plan}\n{applied}");
            assert_eq!(applied["resources"][0]["action"] != "rejected", is_accepted, "{label}: {applied}");
            if is_accepted {
                self.assert_version_has(&subject, &applied["resources"][0]["version"], text).await;
            }
        }

        stage.apply_schema("operator", &text.json().to_string(), json!({"compatibility": "BACKWARD"})).await;
        let decided = stage.until_decided("Schema", "operator").await;
        assert_eq!(decided.is("Ready"), is_accepted, "{label}: {decided}");
        if is_accepted {
            let status = &decided.object["status"];
            let in_use = if decided.reason() == "EarlierVersion" { "earlierVersion" } else { "lastApplied" };
            self.assert_version_has(&stage.subject("operator"), &status[in_use]["version"], text).await;
        }
        let of_operator = stage.registry.texts(&stage.subject("operator")).await;
        assert_eq!(of_operator, stage.registry.texts(&subject).await, "{label}");
    }

    async fn assert_version_has(&self, subject: &str, version: &Value, text: &Text) {
        let stored = self.stage.registry.version(subject, version).await.expect("a live version");
        assert_eq!(stored["schema"].as_str().and_then(|schema| schema.parse::<Value>().ok()), Some(text.json()));
    }

    /// The next text that an event releases. An edit keeps every symbol, because reverted data may have it.
    fn next(&self, event: Event, random: &mut Rng) -> Text {
        let mut text = self.released.last().expect("a first release").clone();
        let symbols = self.released.iter().map(|text| text.symbols).max().unwrap_or_default();
        match event {
            Event::AddField => {
                text.symbols = symbols;
                text.fields.push(self.released.len());
            }
            Event::AddSymbol => text.symbols = symbols + 1,
            Event::RevertLast => text = self.released[self.released.len().saturating_sub(2)].clone(),
            Event::RollBack => text = random.choice(&self.released).expect("a release").clone(),
            Event::Mistake | Event::Hotfix => {}
        }
        text
    }
}

async fn play(namespace: &str, url: &str) {
    let seed = number("HISTORY_SEED", 1);
    println!("HISTORY_SEED={seed}");
    let mut random = Rng::with_seed(seed);
    let stage = Stage::bare(shared().await, namespace, url).await;
    stage.connect_and_wait(json!({})).await;
    let mut history = History { stage, repository: Workspace::new(), released: Vec::new() };
    history.commit(&Text::default(), "first").await;
    history.released.push(Text::default());

    let mut events = EVENTS.repeat(size(1, 3));
    random.shuffle(&mut events);
    for (step, event) in events.into_iter().enumerate() {
        let text = history.next(event, &mut random);
        let label = format!("step {step}, {event:?}: {text:?}");
        println!("{label}");
        if event == Event::Mistake {
            history.commit(&Text { has_required_field: true, ..text.clone() }, &format!("before {label}")).await;
        }
        history.commit(&text, &label).await;
        history.released.push(text);
    }
    history.stage.end().await;
}

#[tokio::test]
async fn random_releases_on_a_registry_that_can_promote() {
    let fake = Fake::start(Flavour::Confluent).await;
    fake.judge(engine(Flavour::Confluent));
    fake.set_cluster_id("releases");
    play("releases-confluent", &variable("REGISTRY_URL").unwrap_or_else(|| fake.url())).await;
}

#[tokio::test]
async fn random_releases_on_a_registry_that_cannot_promote() {
    play("releases-apicurio", &default_url().await).await;
}
