//! The declarations of the resources.
//!
//! The operator may act on any spec that a resource has had since the fleet last converged, so all of those are kept.

use std::collections::BTreeMap;

use serde_json::Value;
use test_support::harness::Preset;

use super::registry::{Content, Entries, LEVEL, MODE, SETTINGS, Settings, State, entries};
use super::subjects::{Context, Resource, Scope, Subject};
use super::texts::{Fields, Text};

pub struct Model {
    seed: u64,
    /// Never empty; the current declaration is the last.
    recent: BTreeMap<Resource, Vec<Declaration>>,
    /// Every spec that was ever applied.
    past: BTreeMap<Resource, Vec<Value>>,
}

#[derive(Clone, Debug)]
pub struct Declaration {
    /// Null if the resource was already gone when the fleet last converged.
    pub spec: Value,
    pub is_deleted: bool,
    /// Whether the Schema was created with the text of an older version of its subject, and still has that text.
    pub is_stale: bool,
    /// The text in the ConfigMap that a consumer names, if that exists.
    pub config_map: Option<String>,
    /// A consumer's last earlier declaration that could be evaluated.
    pub last_valid: Option<Box<Declaration>>,
}

/// The name of a resource that never exists.
pub const ABSENT_NAME: &str = "absent";
/// A text that is invalid in every format.
pub const CORRUPT_TEXT: &str = "{ corrupt";

const ABSENT: Declaration =
    Declaration { spec: Value::Null, is_deleted: true, is_stale: false, config_map: None, last_valid: None };

impl Model {
    pub fn new(seed: u64) -> Model {
        Model { seed, recent: Resource::all().map(|it| (it, vec![ABSENT])).collect(), past: BTreeMap::new() }
    }

    /// One context has the optional keys and the other the defaults. The seed decides which.
    pub fn preset(&self, context: Context) -> Preset {
        Preset::alternating(self.seed + context as u64)
    }

    /// The values of a setting that a removal may undo: a resource has declared them, and then removed it.
    pub fn resettable(&self, scope: Scope, name: &str) -> Vec<&Value> {
        let context = match scope {
            Scope::Root => return Vec::new(),
            Scope::Context(context) => context,
            Scope::Subject(subject) => subject.context,
        };
        if name != LEVEL && (name != MODE || self.preset(context) == Preset::Defaults) {
            return Vec::new();
        }
        // A deletion resets nothing, because every SubjectConfig of a history has a deletion policy.
        let lacks_setting =
            |declared: &Declaration| declared.spec.is_object() && !declared.settings().contains_key(name);
        Resource::all()
            .filter(|resource| resource.scope() == scope && self.recent(*resource).iter().any(lacks_setting))
            .flat_map(|resource| self.past(resource))
            .filter_map(|spec| spec.get("global").unwrap_or(spec).get(name))
            .collect()
    }

    pub fn recent(&self, resource: Resource) -> &[Declaration] {
        &self.recent[&resource]
    }

    pub fn last(&self, resource: Resource) -> &Declaration {
        self.recent(resource).last().expect("it is never empty")
    }

    pub fn current(&self, resource: Resource) -> Option<&Declaration> {
        Some(self.last(resource)).filter(|it| !it.is_deleted)
    }

    pub fn past(&self, resource: Resource) -> &[Value] {
        self.past.get(&resource).map_or(&[], Vec::as_slice)
    }

    /// The level that a resource declares now.
    pub fn level(&self, resource: Resource) -> Option<&str> {
        self.current(resource)?.level()
    }

    /// The recent declarations that may have set something in a scope.
    pub fn setters(&self, scope: Scope) -> Vec<&Declaration> {
        match scope {
            Scope::Root => Vec::new(),
            Scope::Context(context) => self.recent(Resource::Registry(context)).iter().collect(),
            Scope::Subject(subject) => {
                let configs = self.recent(Resource::Config(subject));
                let leaves_level = configs.iter().any(|it| it.is_deleted || it.level().is_none());
                configs.iter().chain(self.recent(Resource::Schema(subject)).iter().filter(|_| leaves_level)).collect()
            }
        }
    }

    pub fn apply(&mut self, resource: Resource, spec: Value, state: &State) {
        let mut new = Declaration { spec: spec.clone(), is_deleted: false, ..ABSENT };
        new.is_stale = match self.current(resource) {
            Some(old) => old.is_stale && old.text() == new.text(),
            None => new.text().is_some_and(|text| state.at(resource.scope()).has_superseded(text)),
        };
        if resource.is_consumer() {
            new.config_map = self.last(resource).config_map_for(&spec);
            new.last_valid = self.last_valid(resource, state);
        }
        self.recent.entry(resource).or_default().push(new);
        self.past.entry(resource).or_default().push(spec);
    }

    pub fn set_config_map(&mut self, consumer: Resource, config_map: Option<String>, state: &State) {
        let last_valid = self.last_valid(consumer, state);
        let new = Declaration { config_map, last_valid, ..self.last(consumer).clone() };
        self.recent.entry(consumer).or_default().push(new);
    }

    fn last_valid(&self, consumer: Resource, state: &State) -> Option<Box<Declaration>> {
        let current = self.current(consumer)?;
        match current.faults(state.at(consumer.scope())).is_empty() {
            true => Some(Box::new(Declaration { last_valid: None, ..current.clone() })),
            false => current.last_valid.clone(),
        }
    }

    /// Treats a resource that was just created again as if it had never been deleted.
    pub fn forget_deletion(&mut self, resource: Resource) {
        let all = self.recent.entry(resource).or_default();
        let Some(created) = all.pop() else { return };
        let last_valid = all.pop().and_then(|deleted| deleted.last_valid);
        all.push(Declaration { last_valid, ..created });
    }

    pub fn delete(&mut self, resource: Resource) {
        let deleted = Declaration { is_deleted: true, ..self.last(resource).clone() };
        self.recent.entry(resource).or_default().push(deleted);
    }

    /// Clears `is_stale` once the text is the latest version, which can be correct, for example after the subject was
    /// deleted.
    pub fn note_latest(&mut self, subject: Subject, latest: Text) {
        let all = self.recent.entry(Resource::Schema(subject)).or_default();
        all.iter_mut().filter(|it| it.text() == Some(latest)).for_each(|it| it.is_stale = false);
    }

    /// Forgets the declarations that the operator has finished with.
    pub fn converge(&mut self, exists: impl Fn(Resource) -> bool) {
        for (resource, all) in &mut self.recent {
            *all = vec![all.pop().filter(|_| exists(*resource)).unwrap_or(ABSENT)];
        }
    }
}

impl Declaration {
    pub fn text(&self) -> Option<Text> {
        Text::find(self.spec["schema"].as_str()?)
    }

    /// The fields in a consumer's own text.
    pub fn fields_read(&self) -> Option<Fields> {
        Fields::find(self.consumer_text()?)
    }

    pub fn consumer_text(&self) -> Option<&str> {
        self.spec["schema"].as_str().or(self.config_map.as_deref())
    }

    /// The text in the ConfigMap that the consumer's next spec names.
    pub fn config_map_for(&self, next: &Value) -> Option<String> {
        self.config_map.clone().filter(|_| self.spec["schemaFrom"] == next["schemaFrom"])
    }

    pub fn lacks_registry(&self) -> bool {
        self.spec["registryRef"]["name"] == ABSENT_NAME
    }

    /// The reasons why a consumer of this subject cannot be evaluated.
    pub fn faults(&self, subject: &Content) -> Vec<&'static str> {
        let lacks_version = |field: &str| self.spec[field].as_i64().is_some_and(|own| subject.version(own).is_none());
        let all = [
            ("InvalidSchema", self.consumer_text() == Some(CORRUPT_TEXT)),
            ("ConfigMapNotFound", self.spec["schemaFrom"].is_object() && self.config_map.is_none()),
            ("RegistryNotFound", self.lacks_registry()),
            ("ReferenceNotFound", self.spec["references"].is_array()),
            ("SubjectMissing", subject.live.is_empty()),
            (
                "VersionMissing",
                !subject.live.is_empty() && (lacks_version("version") || lacks_version("oldestVersion")),
            ),
        ];
        all.into_iter().filter_map(|(reason, applies)| applies.then_some(reason)).collect()
    }

    /// Whether a change can be checked against this consumer. Its own text needs no version of the subject for that.
    pub fn can_be_evaluated(&self, subject: &Content) -> bool {
        let names_version = !self.spec["version"].is_null() || !self.spec["oldestVersion"].is_null();
        self.faults(subject).iter().all(|fault| *fault == "SubjectMissing" && !names_version)
    }

    pub fn accepts_earlier_version(&self) -> bool {
        self.spec["readyWhen"] != "Latest"
    }

    pub fn accepts_drift(&self) -> bool {
        self.spec["readyWhen"] == "Registered"
    }

    pub fn is_blocking(&self) -> bool {
        !self.is_deleted && self.spec["enforcement"] == "Block"
    }

    pub fn level(&self) -> Option<&str> {
        self.spec[LEVEL].as_str()
    }

    pub fn entries(&self) -> Entries {
        entries(&self.spec["metadata"])
    }

    pub fn settings(&self) -> Settings {
        let fields = self.spec.get("global").unwrap_or(&self.spec).as_object().into_iter().flatten();
        fields.filter(|(name, _)| SETTINGS.contains(&name.as_str())).map(|(k, v)| (k.clone(), v.clone())).collect()
    }

    pub fn is_deleted_with(&self, policy: &str) -> bool {
        self.is_deleted && self.spec["deletionPolicy"] == policy
    }

    /// The text that an override lets this one replace. The reason names the pair for which the block was offered.
    pub fn may_replace(&self) -> Option<Text> {
        let (new, old) = self.spec["override"]["reason"].as_str()?.split_once(" replaces ")?;
        Text::find(old).filter(|_| Text::find(new) == self.text())
    }
}
