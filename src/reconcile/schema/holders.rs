//! The recorded hold: the consumers that a Schema's status names as holding its change. Pure.

use super::report::status::is_ready;
use crate::api::{BrokenConsumer, Enforcement, Reason, SchemaConsumer, SchemaStatus};
use crate::reconcile::{ObjectKey, has_reason};

/// The entries of the consumers that hold the change in this status.
fn entries(status: &SchemaStatus) -> impl Iterator<Item = &BrokenConsumer> {
    // In a status that is Ready, the list describes a change that is registered.
    let all = status.consumers.iter().filter(|_| !is_ready(status)).flat_map(|consumers| &consumers.broken);
    all.filter(|entry| entry.enforcement == Enforcement::Block)
}

/// Each holder with its contact.
pub fn recorded(status: &SchemaStatus) -> impl Iterator<Item = (ObjectKey, Option<&str>)> {
    entries(status).filter_map(|entry| {
        let (namespace, name) = entry.consumer.split_once('/')?;
        Some((ObjectKey { namespace: namespace.to_owned(), name: name.to_owned() }, entry.contact.as_deref()))
    })
}

/// Whether the status says that this consumer holds its change. If the list is cut among the holders, any may be one.
pub fn may_include(status: &SchemaStatus, consumer: &ObjectKey) -> bool {
    let is_cut = status.consumers.as_ref().is_some_and(|consumers| {
        let listed = consumers.broken.len();
        entries(status).count() == listed && consumers.broken_count > i64::try_from(listed).ok()
    });
    is_cut || recorded(status).any(|(key, _)| key == *consumer)
}

/// What a holder's own status says about the subject that it reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Identification {
    Known,
    /// It has not been reconciled since it was created or edited.
    Pending,
    /// It has not read its subject, so a context or an alias may be unknown.
    Failed,
}

pub fn identification(consumer: &SchemaConsumer) -> Identification {
    /// The reasons that prove that its subject was looked up, or that it has no right to it.
    const KNOWN: [Reason; 5] =
        [Reason::Readable, Reason::Unreadable, Reason::SubjectMissing, Reason::VersionMissing, Reason::AccessDenied];
    match consumer.status.as_ref().filter(|status| status.observed_generation == consumer.metadata.generation) {
        None => Identification::Pending,
        Some(status) if KNOWN.iter().any(|reason| has_reason(&status.conditions, *reason)) => Identification::Known,
        Some(_) => Identification::Failed,
    }
}
