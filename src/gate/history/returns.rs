//! Counts how often a subject has returned to a version, in git history and in the registry.
//!
//! Suppose that this checkout's history is A, B, and the registry has A, B, A. Its latest version is in our history,
//! but a newer commit has reverted B. Only the counts show that B must not be registered again.
//!
//! A `line` is one Schema's versions in git, newest first.

use crate::api::SchemaSpec;
use crate::gate::matching::registered::live_versions;
use crate::reconcile::Connection;
use crate::reconcile::interface::pinned_version;
use crate::registry::StoredReference;
use crate::registry::contract::Contract;
use crate::repository::error::CommandError;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, has_same_declaration};
use crate::repository::resources::catalog::Snapshot;
use crate::schema::{CanonicalForm, Subject};

/// How often a version became the latest one. In A, A, B, A that is twice for A, and once for B.
#[derive(Clone, Copy)]
pub struct TimesLatest {
    /// By its text alone.
    to_text: usize,
    /// By its text, referenced subjects, pins and data contract.
    to_version: usize,
}

impl TimesLatest {
    pub fn are_within(self, other: TimesLatest) -> bool {
        self.to_text <= other.to_text && self.to_version <= other.to_version
    }

    pub fn in_history(line: &[Version], wanted: &Snapshot) -> TimesLatest {
        TimesLatest {
            to_text: count_runs(line.iter().map(|version| version.snapshot.has_same_text(wanted))),
            to_version: count_runs(line.iter().map(|version| has_same_declaration(&version.snapshot, wanted))),
        }
    }

    /// Counts the returns to the latest version of a Schema's subject. `whole_line` reads the Schema's history.
    pub async fn in_registry(
        placed: &PlacedSchema,
        whole_line: impl FnOnce() -> Result<Vec<Version>, CommandError>,
        connection: &Connection,
    ) -> Result<TimesLatest, CommandError> {
        let mut versions = registered_versions(placed, connection).await?;
        let Some(RegisteredVersion { form: Some(latest_form), references, .. }) = versions.first() else {
            // Without a latest text that can be compared, assume that it was registered once.
            return Ok(TimesLatest { to_text: 1, to_version: 1 });
        };
        let latest_form = &latest_form.clone();
        // Only then do the pins of earlier commits change the count.
        if versions.iter().any(|version| version.has_text(latest_form) && version.references != *references) {
            forget_unpinned_numbers(&mut versions, placed, &whole_line()?);
        }
        let latest = &versions[0];
        Ok(TimesLatest {
            to_text: count_runs(versions.iter().map(|version| version.has_text(latest_form))),
            to_version: count_runs(versions.iter().map(|version| {
                version.has_text(latest_form)
                    && version.references == latest.references
                    && version.contract == latest.contract
            })),
        })
    }
}

/// The parts of a version in the registry that are compared.
struct RegisteredVersion {
    /// None if the text cannot be parsed. It then equals no other text.
    form: Option<CanonicalForm>,
    references: Vec<StoredReference>,
    contract: Contract,
}

impl RegisteredVersion {
    fn has_text(&self, other: &CanonicalForm) -> bool {
        self.form.as_ref().is_some_and(|form| form.has_same_text(other))
    }
}

/// Reads the versions of a Schema's subject, newest first.
async fn registered_versions(
    placed: &PlacedSchema,
    connection: &Connection,
) -> Result<Vec<RegisteredVersion>, CommandError> {
    let subject = Subject::parse(&placed.subject).map_err(|error| CommandError::Usage(error.to_string()))?;
    let has_contract = placed.resource.schema().is_some_and(|schema| has_contract(&schema.spec));

    let mut versions = Vec::new();
    for mut stored in live_versions(&subject, connection).await?.into_iter().rev() {
        for reference in &mut stored.references {
            reference.subject = subject.qualify(&reference.subject);
        }
        let contract =
            if has_contract { connection.contract(&subject, stored.version).await? } else { Default::default() };
        let form = CanonicalForm::read(stored.schema_type, &stored.text).ok();
        versions.push(RegisteredVersion { form, references: stored.references, contract });
    }
    Ok(versions)
}

/// An unpinned reference moves when the referenced file is reverted, which this Schema's history does not show.
fn forget_unpinned_numbers(versions: &mut [RegisteredVersion], placed: &PlacedSchema, line: &[Version]) {
    let revisions = line.iter().map(|version| &version.placed).chain([placed]);
    let declared = revisions.filter_map(|placed| placed.resource.schema()).flat_map(|schema| &schema.spec.references);
    let pinned: Vec<_> = declared.filter(|reference| pinned_version(reference).is_some()).collect();
    for reference in versions.iter_mut().flat_map(|version| &mut version.references) {
        if pinned.iter().all(|pin| pin.name != reference.name) {
            reference.version = None;
        }
    }
}

pub fn has_contract(spec: &SchemaSpec) -> bool {
    spec.metadata.is_some() || spec.rule_set.is_some()
}

/// The number of unbroken sequences of `true`.
fn count_runs(flags: impl Iterator<Item = bool>) -> usize {
    flags.collect::<Vec<_>>().chunk_by(|one, next| one == next).filter(|run| run[0]).count()
}
