//! Counts how often a subject has returned to a version, in git history and in the registry.

use crate::api::SchemaSpec;
use crate::reconcile::Connection;
use crate::reconcile::history::MAX_VERSIONS;
use crate::reconcile::schema::references::pinned_version;
use crate::repository::error::CommandError;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::catalog::Snapshot;
use crate::schema::{CanonicalForm, Subject};

/// How often a version was the first, or followed another one.
#[derive(Clone, Copy)]
pub struct Returns {
    /// By its text alone.
    to_text: usize,
    /// By its text, referenced subjects, pins and data contract.
    to_version: usize,
}

impl Returns {
    pub fn are_within(self, other: Returns) -> bool {
        self.to_text <= other.to_text && self.to_version <= other.to_version
    }

    pub fn in_history(line: &[Version], wanted: &Snapshot) -> Returns {
        Returns {
            to_text: count_runs(line.iter().map(|version| version.snapshot.has_same_text(wanted))),
            to_version: count_runs(line.iter().map(|version| is_same_version(&version.snapshot, wanted))),
        }
    }

    /// The returns to the latest version of a Schema's subject. `line` is the Schema's history.
    pub async fn in_registry(
        placed: &PlacedSchema,
        line: &[Version],
        connection: &Connection,
    ) -> Result<Returns, CommandError> {
        let subject = Subject::parse(&placed.subject).map_err(|error| CommandError::Usage(error.to_string()))?;
        let has_contract = placed.resource.schema().is_some_and(|schema| has_contract(&schema.spec));
        let revisions = line.iter().map(|version| &version.placed).chain([placed]);
        let declared =
            revisions.filter_map(|placed| placed.resource.schema()).flat_map(|schema| &schema.spec.references);
        let pinned: Vec<_> = declared.filter(|reference| pinned_version(reference).is_some()).collect();
        let mut versions = Vec::new();
        for version in connection.versions(&subject).await?.into_iter().rev().take(MAX_VERSIONS) {
            let Some(mut stored) = connection.version(&subject, version).await? else { continue };
            // A followed import returns to an older version when its own file is reverted, which is no commit of this one.
            for reference in &mut stored.references {
                reference.subject = subject.qualify(&reference.subject);
                if pinned.iter().all(|pin| pin.name != reference.name) {
                    reference.version = None;
                }
            }
            let contract =
                if has_contract { connection.contract(&subject, version).await? } else { Default::default() };
            versions.push((CanonicalForm::read(stored.schema_type, &stored.text).ok(), (stored.references, contract)));
        }
        let Some((Some(latest), latest_rest)) = versions.first() else {
            return Ok(Returns { to_text: 1, to_version: 1 });
        };
        let has_text = |form: &Option<CanonicalForm>| form.as_ref().is_some_and(|form| form.has_same_text(latest));
        Ok(Returns {
            to_text: count_runs(versions.iter().map(|(form, _)| has_text(form))),
            to_version: count_runs(versions.iter().map(|(form, rest)| has_text(form) && rest == latest_rest)),
        })
    }
}

pub fn has_contract(spec: &SchemaSpec) -> bool {
    spec.metadata.is_some() || spec.rule_set.is_some()
}

/// Whether two Schemas declare the same text, pinned references and data contract.
pub fn is_same_version(one: &Snapshot, other: &Snapshot) -> bool {
    let [own, others] = [one, other].map(|snapshot| {
        let spec = &snapshot.resource.schema()?.spec;
        let pins: Vec<_> = spec.references.iter().filter_map(|it| Some((&it.name, pinned_version(it)?))).collect();
        Some((pins, &spec.metadata, &spec.rule_set))
    });
    own == others && one.has_same_text(other)
}

/// The number of unbroken sequences of `true`.
fn count_runs(flags: impl Iterator<Item = bool>) -> usize {
    flags.collect::<Vec<_>>().chunk_by(|one, next| one == next).filter(|run| run[0]).count()
}
