//! One Schema in one state, which meets one event.

use reqwest::Method;
use schema_registrar::api::Reason;
use serde_json::{Value, json};
use test_support::harness::{TIMEOUT, until};

use super::table::{Event, State, reasons_after, row_of};
use crate::fixture::stage::{Stage, with_spec};

const LEVEL: &str = "BACKWARD_TRANSITIVE";

pub struct Cell<'a> {
    pub stage: &'a Stage<'a>,
    pub name: String,
    pub state: State,
    pub reason: Reason,
    pub event: Event,
}

impl Cell<'_> {
    fn subject(&self) -> String {
        self.stage.subject(&self.name)
    }

    /// An enum with one symbol for each letter. Its name gives it ids of its own.
    fn text(&self, letters: &str) -> String {
        json!({"type": "enum", "name": self.name, "symbols": Vec::from_iter(letters.chars())}).to_string()
    }

    fn schema(&self, text: &str) -> Value {
        let policy = if self.state == State::Superseded { "Ignore" } else { "Report" };
        with_spec(self.stage.schema(&self.name, text), json!({"compatibility": LEVEL, "driftPolicy": policy}))
    }

    fn manifest(&self) -> Value {
        let mut applied = self.schema(&self.text("AB"));
        match self.state {
            State::InSync | State::Superseded | State::Drifted => applied,
            State::EarlierVersion | State::CreatedAtEarlierVersion => self.schema(&self.text("A")),
            State::Rejected => self.schema(&self.text("Z")),
            State::Held => self.schema(&self.text("ABC")),
            State::Invalid => self.schema("{"),
            State::WithoutConfigMap => {
                applied["spec"].as_object_mut().expect("a spec").remove("schema");
                with_spec(applied, json!({"schemaFrom": {"configMapKeyRef": {"name": "absent", "key": "text"}}}))
            }
            State::WithoutReference => {
                with_spec(applied, json!({"references": [{"name": "Absent", "subject": "absent", "version": 1}]}))
            }
        }
    }

    async fn register(&self, letters: &str) -> Value {
        self.stage.registry.register(&self.subject(), "AVRO", &self.text(letters)).await.ok()["id"].take()
    }

    fn title(&self) -> String {
        format!("{:?} after {:?}", self.state, self.event)
    }

    async fn until_one_of(&self, reasons: &[Reason], latest: Option<Option<i64>>) {
        let what = format!("{reasons:?} ({})", self.title());
        self.stage
            .until("Schema", &self.name, &what, TIMEOUT, |snapshot| {
                let has_read = latest.is_none_or(|latest| snapshot.latest() == latest);
                has_read
                    && !snapshot.is("Reconciling")
                    && reasons.iter().any(|reason| snapshot.reason() == reason.as_str())
            })
            .await;
    }

    /// Returns the id that producers use.
    pub async fn enter_state(&self) -> Value {
        let Cell { stage, name, .. } = self;
        let (first, second) = (self.register("A").await, self.register("AB").await);
        stage.registry.set_level(&self.subject(), LEVEL).await;
        if self.state != State::CreatedAtEarlierVersion {
            stage.apply(&self.schema(&self.text("AB"))).await;
            stage.until_version(name, 2).await;
        }
        match self.state {
            State::Superseded | State::Drifted => drop(self.register("ABX").await),
            State::Held => {
                let spec = json!({"subject": self.subject(), "schema": self.text("AB"), "enforcement": "Block"});
                stage.apply(&stage.consumer(name, spec)).await;
                stage.until_consumer_is(name, "True", "Readable").await;
            }
            _ => {}
        }
        stage.apply(&self.manifest()).await;
        self.until_one_of(&[self.reason], None).await;
        if self.state.version_in_use() == 1 { first } else { second }
    }

    async fn delete(&self, path: &str, permanently: bool) {
        for query in std::iter::once("").chain(permanently.then_some("?permanent=true")) {
            let path = format!("/subjects/{}{path}{query}", self.subject());
            self.stage.registry.send(Method::DELETE, &path, None).await.ok();
        }
    }

    /// Returns the versions that the event leaves.
    pub async fn meet_event(&self) -> Vec<i64> {
        match self.event {
            Event::Nothing => {}
            Event::VersionDeleted { permanently } => {
                self.delete(&format!("/versions/{}", self.state.version_in_use()), permanently).await;
            }
            Event::SubjectDeleted { permanently } => self.delete("", permanently).await,
            Event::ForeignVersion => drop(self.register("ABXY").await),
            Event::LostStatus => {
                self.stage.delete("Schema", &self.name).await;
                self.stage.apply(&self.manifest()).await;
            }
        }
        self.stage.registry.versions(&self.subject()).await
    }

    /// Its verdict is about the `versions` that the event has left, and it adds none.
    pub async fn watches_its_version(&self, versions: &[i64]) {
        let reasons = reasons_after(self.state, self.event, self.reason);
        let may_register = self.state == State::Rejected && reasons.contains(&Reason::InSync);
        let reads_versions = self.state.is_ready() || matches!(self.state, State::Rejected | State::Held);
        self.until_one_of(&reasons, (reads_versions && !may_register).then(|| versions.last().copied())).await;
        if matches!(self.event, Event::VersionDeleted { .. } | Event::SubjectDeleted { .. }) && !may_register {
            let what = format!("aware of its deleted version ({})", self.title());
            self.stage
                .until("Schema", &self.name, &what, TIMEOUT, |snapshot| {
                    snapshot.reason() == "VersionMissing"
                        || snapshot.message().contains("was deleted, so its producers")
                })
                .await;
        }
        assert!(may_register || self.stage.registry.versions(&self.subject()).await == versions, "{}", self.title());
    }

    pub async fn knows_its_id(&self, id: &Value) {
        let is_lost = self.stage.registry.send(Method::GET, &format!("/schemas/ids/{id}"), None).await.status == 404;
        let what = format!("aware of id {id} ({})", self.title());
        self.stage
            .until("Schema", &self.name, &what, TIMEOUT, |snapshot| {
                let status = &snapshot.object["status"];
                let is_reported =
                    status["missingVersions"].as_array().into_iter().flatten().any(|missing| missing["id"] == *id);
                // Without a usable text, only the registry resource reports the id in lastApplied.
                let is_recorded = !self.state.is_ready() && status["lastApplied"]["id"] == *id;
                // A rejected edit may have been registered between the soft and the permanent delete.
                !is_lost || is_reported || is_recorded || (self.state == State::Rejected && snapshot.is("Ready"))
            })
            .await;
    }

    /// Another client sets NONE.
    pub async fn holds_its_level(&self) {
        let is_adopted = self.state.is_ready() || self.event != Event::LostStatus;
        let has_row =
            reasons_after(self.state, self.event, self.reason).into_iter().all(|reason| row_of(reason).is_some());
        if !is_adopted || !has_row || matches!(self.event, Event::SubjectDeleted { .. }) {
            return;
        }
        let registry = &self.stage.registry;
        registry.set_level(&self.subject(), "NONE").await;
        until(&format!("the level of {}", self.title()), TIMEOUT, async || {
            registry.level(&self.subject()).await.filter(|level| level == LEVEL).ok_or("it is not put back")
        })
        .await;
        self.stage
            .until("Schema", &self.name, LEVEL, TIMEOUT, |snapshot| {
                snapshot.text("/status/compatibility/level") == LEVEL
            })
            .await;
    }
}
