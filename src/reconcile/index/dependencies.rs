//! An index from each Schema, subject and ConfigMap to the Schemas that use it. Pure: fed by the Schema watch.

use std::collections::{BTreeSet, HashMap};

use crate::api::Schema;
use crate::reconcile::{ObjectKey, key_of};
use crate::schema::Subject;

/// Something that a Schema uses.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Dependency {
    Schema(ObjectKey),
    ConfigMap(ObjectKey),
    /// A qualified subject, in any registry.
    Subject(String),
}

#[derive(Default)]
pub struct Dependencies {
    by_user: HashMap<ObjectKey, Vec<Dependency>>,
    users: HashMap<Dependency, BTreeSet<ObjectKey>>,
}

impl Dependencies {
    /// Indexes the current spec of a Schema. Returns what it used before.
    pub fn set(&mut self, schema: &Schema) -> Vec<Dependency> {
        self.set_used(key_of(schema), used_by(schema))
    }

    pub(super) fn set_used(&mut self, key: ObjectKey, used: Vec<Dependency>) -> Vec<Dependency> {
        let before = self.remove(&key);
        for dependency in &used {
            self.users.entry(dependency.clone()).or_default().insert(key.clone());
        }
        self.by_user.insert(key, used);
        before
    }

    /// Removes a Schema. Returns what it used.
    pub fn remove(&mut self, key: &ObjectKey) -> Vec<Dependency> {
        let used = self.by_user.remove(key).unwrap_or_default();
        for dependency in &used {
            let Some(users) = self.users.get_mut(dependency) else { continue };
            let was_user = users.remove(key);
            if was_user && users.is_empty() {
                self.users.remove(dependency);
            }
        }
        used
    }

    /// All indexed Schemas.
    pub fn keys(&self) -> Vec<ObjectKey> {
        self.by_user.keys().cloned().collect()
    }

    pub fn users(&self, dependency: &Dependency) -> BTreeSet<ObjectKey> {
        self.users.get(dependency).cloned().unwrap_or_default()
    }

    /// The Schemas that reference this one, by name or by subject.
    pub fn dependents(&self, schema: &Schema) -> BTreeSet<ObjectKey> {
        let mut all = self.users(&Dependency::Schema(key_of(schema)));
        if let Some(subject) = subject_of(schema) {
            all.extend(self.users(&Dependency::Subject(subject.without_default_context().to_owned())));
        }
        all.remove(&key_of(schema));
        all
    }
}

/// The subject of a Schema. A derived name or a context is known only after the first reconcile.
pub fn subject_of(schema: &Schema) -> Option<Subject> {
    let in_status = schema.status.as_ref().and_then(|status| status.subject.as_ref());
    let name = in_status.or(schema.spec.subject.as_ref()).or(schema.metadata.name.as_ref())?;
    Subject::parse(name).ok()
}

/// The ConfigMap that holds a Schema's text.
pub fn config_map_of(schema: &Schema) -> Option<ObjectKey> {
    Some(key_of(schema).sibling(&schema.spec.schema_from.as_ref()?.config_map_key_ref.name))
}

fn used_by(schema: &Schema) -> Vec<Dependency> {
    let references = schema.spec.references.iter().filter_map(|reference| match &reference.schema_ref {
        Some(target) => Some(Dependency::Schema(key_of(schema).sibling(&target.name))),
        None => Some(Dependency::Subject(subject_of(schema)?.qualify(reference.subject.as_ref()?))),
    });
    references.chain(config_map_of(schema).map(Dependency::ConfigMap)).collect()
}
