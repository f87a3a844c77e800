//! Reads from a Schema's status which consumers block its pending change. Pure.
//!
//! A consumer with `enforcement: Block` holds back a change that would break it. Status lists those consumers, so the
//! change stays blocked after a restart, even before the operator has seen them again.

use super::report::status::is_ready;
use crate::api::{BrokenConsumer, Enforcement, Reason, SchemaConsumer, SchemaStatus};
use crate::reconcile::{ObjectKey, has_reason};

/// Lists the entries of the consumers that block the change in this status.
fn entries(status: &SchemaStatus) -> impl Iterator<Item = &BrokenConsumer> {
    // In a status that is Ready, the list describes a change that is registered.
    let broken = match &status.consumers {
        Some(consumers) if !is_ready(status) => consumers.broken.as_slice(),
        _ => &[],
    };
    broken.iter().filter(|entry| entry.enforcement == Enforcement::Block)
}

/// Lists the key and the contact of each blocking consumer.
pub fn recorded(status: &SchemaStatus) -> impl Iterator<Item = (ObjectKey, Option<&str>)> {
    entries(status).filter_map(|entry| {
        let (namespace, name) = entry.consumer.split_once('/')?;
        Some((ObjectKey { namespace: namespace.to_owned(), name: name.to_owned() }, entry.contact.as_deref()))
    })
}

/// Whether this consumer may block the change: status lists it, or omits some blocking consumers.
pub fn may_include(status: &SchemaStatus, consumer: &ObjectKey) -> bool {
    may_omit_blockers(status) || recorded(status).any(|(key, _)| key == *consumer)
}

/// Whether the list is truncated, and has only blocking consumers. Those are listed first, so there may be more.
fn may_omit_blockers(status: &SchemaStatus) -> bool {
    let Some(consumers) = &status.consumers else { return false };
    let listed = consumers.broken.len();
    // `broken_count` is the total, including the consumers that are not listed.
    let is_truncated = consumers.broken_count > i64::try_from(listed).ok();
    is_truncated && entries(status).count() == listed
}

/// Whether a consumer's own status shows which subject it reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Identification {
    Known,
    /// It has not been reconciled since it was created or edited.
    Pending,
    /// Its reconcile failed early, so a registry context or an alias may still lead it to another subject. Or its
    /// subject does not exist, which may be a typo.
    Failed,
}

pub fn identification(consumer: &SchemaConsumer) -> Identification {
    /// The reasons that prove that the consumer's subject was found, or that the consumer may not access it.
    const KNOWN: [Reason; 4] = [Reason::Readable, Reason::Unreadable, Reason::VersionMissing, Reason::AccessDenied];
    match consumer.status.as_ref().filter(|status| status.observed_generation == consumer.metadata.generation) {
        None => Identification::Pending,
        Some(status) if KNOWN.iter().any(|reason| has_reason(&status.conditions, *reason)) => Identification::Known,
        Some(_) => Identification::Failed,
    }
}
