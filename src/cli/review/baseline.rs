//! The earlier versions of each subject, according to earlier manifests.

use std::collections::{BTreeMap, HashMap};

use crate::api::{DeletionPolicy, Follow};
use crate::cli::input::catalog::{Catalog, Resource, Snapshot};
use crate::compat::model::profile::CONFLUENT_8_3;
use crate::reconcile::common::object::ObjectKey;
use crate::schema::Reading;

/// A version, and the revision that introduced it.
pub type Labelled = (String, Snapshot);

#[derive(Default)]
pub struct Baseline {
    pub latest: Catalog,
    /// Whether a Schema was invalid, so that its registered version is an earlier one.
    pub has_gaps: bool,
    /// By subject and registry resource, oldest first.
    versions: HashMap<String, BTreeMap<Option<ObjectKey>, Vec<Labelled>>>,
}

/// Whether the operator would register `new` after `old`.
pub fn is_new_version(old: &Snapshot, new: &Snapshot) -> bool {
    let [before, after] =
        [old, new].map(|it| it.resource.schema().map(|it| (&it.spec.references, &it.spec.metadata, &it.spec.rule_set)));
    let follows = after.is_some_and(|it| it.0.iter().any(|it| it.follow == Follow::Always));
    before != after || !old.has_same_text(new) || follows && !old.has_same_references(new)
}

impl Baseline {
    pub fn of(label: String, catalog: Catalog) -> Baseline {
        let mut baseline = Baseline::default();
        baseline.add(&label, catalog);
        baseline
    }

    /// Adds the next revision.
    pub fn add(&mut self, label: &str, catalog: Catalog) {
        for resource in catalog.resources.iter().filter(|it| it.kind == "Schema") {
            let Some(Ok(snapshot)) = resource.schema().map(|it| catalog.snapshot(resource, it)) else {
                self.has_gaps = true;
                continue;
            };
            let versions = self
                .versions
                .entry(snapshot.stored.subject.clone())
                .or_default()
                .entry(resource.registry())
                .or_default();
            if versions.last().is_none_or(|it| is_new_version(&it.1, &snapshot)) {
                match snapshot.parse(Reading::Stored, &CONFLUENT_8_3) {
                    Err(error) if error.is_refusal() && catalog.external_reference(&snapshot).is_none() => {
                        self.has_gaps = true
                    }
                    _ => versions.push((label.to_owned(), snapshot)),
                }
            }
        }
        self.latest = catalog;
    }

    /// The versions of a resource's subject. They follow a Schema that has moved to another namespace or registry resource.
    pub fn versions(&self, catalog: &Catalog, resource: &Resource, subject: &str) -> &[Labelled] {
        let Some(all) = self.versions.get(subject) else { return &[] };
        let moved = || {
            all.iter()
                .find(|(key, _)| catalog.of_subject("Schema", subject).all(|it| it.registry() != **key))
                .map(|it| it.1)
        };
        all.get(&resource.registry()).or_else(moved).map_or(&[], Vec::as_slice)
    }

    /// A note for each subject that has lost its Schema.
    pub fn removed(&self, catalog: &Catalog) -> Vec<String> {
        let note = |old: &Resource| {
            let (policy, subject) =
                (old.schema()?.spec.deletion_policy.unwrap_or_default(), self.latest.subject(old)?.ok()?);
            let effect = if policy == DeletionPolicy::Retain {
                "stays in the registry".to_owned()
            } else {
                format!("will be deleted ({policy:?})")
            };
            if policy != DeletionPolicy::Retain
                && catalog.named("Schema", old.key.clone()).next().is_none()
                && catalog.of_subject("Schema", &subject).next().is_some()
            {
                return Some(format!(
                    "Schema {:?} is renamed; if it is pruned first, subject {subject:?} {effect}, so set Retain in an earlier commit",
                    old.key.name
                ));
            }
            let is_gone =
                catalog.of_subject("Schema", &subject).chain(catalog.named("Schema", old.key.clone())).next().is_none();
            is_gone.then(|| {
                format!("Schema {:?} is only in the base; if it is removed, subject {subject:?} {effect}", old.key.name)
            })
        };
        self.latest.resources.iter().filter_map(|it| note(it)).collect()
    }
}
