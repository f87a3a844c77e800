//! Applies `spec.transientSubjects`, the subjects that applications delete permanently by themselves.

use super::evidence::IdToCheck;
use crate::api::{ManagedKind, SchemaRegistry};
use crate::ids::known::RecordedSchema;
use crate::ids::set::IdSet;
use crate::matching;
use crate::reconcile::Env;

/// Whether a pattern matches the subject, and no Schema manages it.
pub fn is_transient(registry: &SchemaRegistry, subject: &str, env: &Env) -> bool {
    matching::is_transient(&registry.spec, subject)
        && env.claimants(ManagedKind::Schema, subject, &env.registry_id(registry)).is_empty()
}

/// Marks the ids of backups that only transient subjects have. An id that a Schema has applied, or that is among the
/// `lost` ones, still has to come back.
pub fn mark(records: &mut [IdToCheck<'_>], registry: &SchemaRegistry, lost: &IdSet, env: &Env) {
    let applied = records.iter().filter(|record| matches!(record.known.recorded, RecordedSchema::Fingerprint { .. }));
    let needed = applied.map(|record| record.known.id).collect::<IdSet>().union(lost);
    for record in records.iter_mut().filter(|record| record.known.is_from_backup()) {
        record.is_transient = !needed.contains(record.known.id)
            && record.known.subjects().all(|subject| is_transient(registry, subject, env));
    }
}

/// Gives up the transient ids that the last comparison found `deleted`. Until a backup has recorded that, a counter
/// that falls would otherwise make them look lost.
pub fn keep_deleted(records: &mut [IdToCheck<'_>], deleted: &IdSet) {
    for record in records {
        record.is_given_up |= record.is_transient && deleted.contains(record.known.id);
    }
}
