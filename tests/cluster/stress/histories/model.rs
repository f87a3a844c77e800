//! The declarations of the resources.
//!
//! The operator may act on any spec that a resource has had since the fleet last converged, so all of those are kept.

use std::collections::BTreeMap;

use serde_json::Value;

use super::registry::{Entries, LEVEL, SETTINGS, Settings, State, entries};
use super::subjects::{Resource, Scope, Subject};
use super::texts::{Fields, Text};

pub struct Model {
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
}

const ABSENT: Declaration = Declaration { spec: Value::Null, is_deleted: true, is_stale: false };

impl Model {
    pub fn new() -> Model {
        Model { recent: Resource::all().map(|it| (it, vec![ABSENT])).collect(), past: BTreeMap::new() }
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
        let mut new = Declaration { spec: spec.clone(), is_deleted: false, is_stale: false };
        new.is_stale = match self.current(resource) {
            Some(old) => old.is_stale && old.text() == new.text(),
            None => new.text().is_some_and(|text| state.at(resource.scope()).has_superseded(text)),
        };
        self.recent.entry(resource).or_default().push(new);
        self.past.entry(resource).or_default().push(spec);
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
        Fields::find(self.spec["schema"].as_str()?)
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
