//! One version of a subject, as a revision declares it. No IO.

use std::path::PathBuf;

use super::dangling;
use super::revision::PlacedSchema;
use crate::api::{Override, SchemaType};
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::parsed::{self, Validity};

/// A version of a subject: one text, and the settings that it has had. `history` alone fills in its commits.
///
/// Suppose that commit 1 adds the text, commit 2 edits its level, and commit 3 edits another file. Then
/// `as_first_committed` is the Schema of commit 1, `after_settings_edits` has that of commit 2, and `placed` that of commit 3.
#[derive(Clone)]
pub struct Version {
    /// The revision that introduced it.
    pub label: String,
    /// The hash of that commit. Empty outside git.
    pub commit: String,
    /// The date and subject line of that commit.
    pub description: String,
    pub snapshot: Snapshot,
    /// The Schema in the newest revision with this text.
    pub placed: PlacedSchema,
    /// The Schema before any later edit of its settings.
    pub as_first_committed: PlacedSchema,
    /// The Schema after each edit of its level or override that kept this text, with its commit. Newest first.
    pub(super) after_settings_edits: Vec<(String, PlacedSchema)>,
}

impl Version {
    /// The Schema with each level and override that it has had, and the commit that set them. Newest first.
    pub fn commits(&self) -> impl DoubleEndedIterator<Item = (&str, &PlacedSchema)> {
        let edits = self.after_settings_edits.iter().map(|(commit, placed)| (commit.as_str(), placed));
        edits.chain([(self.commit.as_str(), &self.as_first_committed)])
    }

    /// The same without the commits, and with the other resources of its newest revision too.
    pub fn revisions(&self) -> impl Iterator<Item = &PlacedSchema> {
        self.commits().map(|(_, placed)| placed).chain([&self.placed])
    }

    /// The override that came with this text. A used one may stay in the file for later texts.
    pub fn own_override(&self, previous: &Version) -> Option<&Override> {
        let earlier = previous.placed.declared_override();
        self.commits().filter_map(|(_, placed)| placed.declared_override()).find(|own| Some(*own) != earlier)
    }

    /// The version that a Schema declares, without a commit. None if no registry would accept its text. References that its revision
    /// lacks are taken from `later`.
    pub fn declared_by(placed: &PlacedSchema, later: &PlacedSchema, label: &str) -> Option<Version> {
        let is_valid = |snapshot: &Snapshot| may_be_accepted(snapshot, placed);
        let mut snapshot = match placed.snapshot().filter(is_valid) {
            Some(snapshot) => snapshot,
            None => snapshot_with_later_references(placed, later).filter(is_valid)?,
        };
        // A `$ref` that led nowhere is read as the later revision has it, so that its repair can be compared.
        if snapshot.stored.schema_type == SchemaType::Json
            && let Some(later) = later.snapshot()
            && let Some(repaired) = dangling::repair_references(&snapshot, &later)
        {
            snapshot = repaired;
        }
        Some(Version {
            label: label.to_owned(),
            commit: String::new(),
            description: String::new(),
            snapshot,
            placed: placed.clone(),
            as_first_committed: placed.clone(),
            after_settings_edits: Vec::new(),
        })
    }
}

/// Whether some registry may have accepted a snapshot of `placed`.
fn may_be_accepted(snapshot: &Snapshot, placed: &PlacedSchema) -> bool {
    match parsed::validity(&snapshot.stored, &snapshot.references) {
        Validity::MayBeAccepted => true,
        // The type may come from a reference whose text only the registry has.
        Validity::LacksType => placed.catalog.external_reference(snapshot).is_some(),
        Validity::Rejected => false,
    }
}

fn snapshot_with_later_references(placed: &PlacedSchema, later: &PlacedSchema) -> Option<Snapshot> {
    let references = later.snapshot()?.references;
    if references.is_empty() {
        return None;
    }
    let snapshot = placed.catalog.snapshot_without_references(&placed.resource)?;
    Some(Snapshot::new(snapshot.resource, snapshot.stored, references))
}

/// Lists the files that a Schema and its references are read from.
pub fn input_files(placed: &PlacedSchema) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for resource in placed.catalog.dependency_closure(&placed.resource) {
        files.extend_from_slice(&resource.source.inputs);
        files.push(resource.source.path.clone());
    }
    files
}
