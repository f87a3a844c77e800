//! Fetches versions and their transitive references.
//!
//! The functions return nested results. The outer error is transient, so the reconcile is retried. The inner one says
//! why a version cannot be read, which a retry would not change.

use std::collections::HashSet;

use crate::reconcile::{Connection, Result};
use crate::registry::{Stored, StoredReference};
use crate::schema::{Reference, Subject, Version};

/// The limit on references of one version. The largest known schema has 54.
pub const MAX_REFERENCES: usize = 256;

/// A directly or indirectly referenced version.
#[derive(Clone, Debug)]
pub struct NamedReference {
    /// The name that the referring text uses.
    pub name: String,
    pub stored: Stored,
}

/// References in the form that the schema parsers take.
pub fn borrowed(all: &[NamedReference]) -> Vec<Reference<'_>> {
    all.iter().map(|named| Reference { name: &named.name, text: &named.stored.text }).collect()
}

/// Why a version's references cannot be fetched.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unresolved {
    #[error("the version refers to {subject}, version {version}, which the registry does not have")]
    Missing {
        subject: String,
        /// The version: a number, or latest.
        version: String,
    },
    #[error("the version refers to another one: {why}")]
    Unreadable { why: String },
    #[error("the version refers to more than {MAX_REFERENCES} others")]
    TooMany,
}

/// Fetches all transitive references, dependencies first. As in registries, the first use of a name wins.
///
/// `replacement` stands in for every version of its subject, to evaluate a version before anything references it.
pub async fn resolve(
    subject: &str,
    references: &[StoredReference],
    connection: &Connection,
    replacement: Option<&Stored>,
) -> Result<Result<Vec<NamedReference>, Unresolved>> {
    let mut found = Vec::new();
    let mut seen_names = HashSet::new();
    let mut stack: Vec<Step> = read_steps(subject, references);
    while let Some(step) = stack.pop() {
        match step {
            Step::Emit(named) => found.push(named),
            Step::Read { parent, reference } => {
                if !seen_names.insert(reference.name.clone()) {
                    continue;
                }
                if seen_names.len() > MAX_REFERENCES {
                    return Ok(Err(Unresolved::TooMany));
                }
                let referenced = match read_referenced(&parent, &reference, connection, replacement).await? {
                    Ok(Some(referenced)) => referenced,
                    Ok(None) => return Ok(Err(missing(&reference))),
                    Err(why) => return Ok(Err(Unresolved::Unreadable { why })),
                };

                // Its own references are pushed last, so that they are emitted before it.
                let nested = read_steps(&referenced.subject, &referenced.references);
                stack.push(Step::Emit(NamedReference { name: reference.name, stored: referenced }));
                stack.extend(nested);
            }
        }
    }
    Ok(Ok(found))
}

/// A step of the depth-first traversal.
enum Step {
    /// Fetches a reference of a version in the subject `parent`.
    Read { parent: String, reference: StoredReference },
    /// Adds a fetched version to the result.
    Emit(NamedReference),
}

/// One read step per reference. Reversed, because the steps are popped from a stack.
fn read_steps(subject: &str, references: &[StoredReference]) -> Vec<Step> {
    let read = |reference: &StoredReference| Step::Read { parent: subject.to_owned(), reference: reference.clone() };
    references.iter().rev().map(read).collect()
}

/// Fetches the target of a reference, in the context of the subject `parent`. An invalid subject counts as not found.
async fn read_referenced(
    parent: &str,
    reference: &StoredReference,
    connection: &Connection,
    replacement: Option<&Stored>,
) -> Result<Result<Option<Stored>, String>> {
    let subject = Subject::parse(parent).and_then(|parent| Subject::parse(&parent.qualify(&reference.subject)));
    let Ok(subject) = subject else { return Ok(Ok(None)) };
    if let Some(replacement) = replacement
        && replacement.subject == subject.as_str()
    {
        return Ok(Ok(Some(replacement.clone())));
    }
    let Some(version) = reference.version else {
        let latest = connection.latest(&subject).await;
        return readable(latest, || format!("the latest version of subject {}", subject.shown()));
    };

    if let Some(stored) = connection.versions.get(&subject, version) {
        return Ok(Ok(Some(stored)));
    }
    let stored = version_of(connection, &subject, version).await?;
    if let Ok(Some(stored)) = &stored {
        connection.versions.insert(&subject, stored);
    }
    Ok(stored)
}

fn missing(reference: &StoredReference) -> Unresolved {
    let version = reference.version.map_or_else(|| "latest".to_owned(), |version| version.to_string());
    Unresolved::Missing { subject: reference.subject.clone(), version }
}

/// Fetches a version. A permanent error is the inner `Err`: it skips the comparison but does not block registering.
pub(crate) async fn version_of(
    connection: &Connection,
    subject: &Subject,
    version: Version,
) -> Result<Result<Option<Stored>, String>> {
    readable(connection.version(subject, version).await, || format!("version {version} of subject {}", subject.shown()))
}

/// Moves a permanent error into the inner `Result`. Transient errors stay outside and are retried.
pub(crate) fn readable<T>(result: Result<T>, what: impl Fn() -> String) -> Result<Result<T, String>> {
    match result {
        // `passes` means transient.
        Err(failure) if !failure.is_transient() => Ok(Err(format!("{} cannot be read: {}", what(), failure))),
        other => other.map(Ok),
    }
}
