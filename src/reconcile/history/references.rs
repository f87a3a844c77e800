//! Reads what a version refers to, and what that refers to, so that it can be compared as a whole. Reads only.

use std::collections::HashSet;

use super::fetch::{readable, version_of};
use crate::reconcile::connection::Connection;
use crate::reconcile::error::Trouble;
use crate::registry::{Stored, StoredReference};
use crate::schema::{Reference, Subject};

/// So many versions at most are read for one; the largest known schema refers to 54.
const MAX_REFERENCES: usize = 256;

/// A directly or indirectly referenced version.
#[derive(Clone, Debug)]
pub struct Named {
    /// The name that the referring text uses.
    pub name: String,
    pub stored: Stored,
}

/// References in the form that the engine reads.
pub fn borrowed(all: &[Named]) -> Vec<Reference<'_>> {
    all.iter().map(|named| Reference { name: &named.name, text: &named.stored.text }).collect()
}

/// Why a version cannot be compared as a whole.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unresolved {
    /// The registry does not have it.
    #[error("the version refers to {subject}, version {version}, which the registry does not have")]
    Missing {
        /// The subject, as it is referred to.
        subject: String,
        /// The version: a number, or latest.
        version: String,
    },
    /// The registry does not let it be read.
    #[error("the version refers to another one: {why}")]
    Unreadable {
        /// Which, and why.
        why: String,
    },
    /// More than is read for one.
    #[error("the version refers to more than {MAX_REFERENCES} others")]
    TooMany,
}

/// Everything that a version refers to, what others need first. A name counts once, as registries take it.
/// `replacement` stands in for every version of its subject, to evaluate a version before anything references it.
pub async fn resolve(
    subject: &str,
    references: &[StoredReference],
    connection: &Connection,
    replacement: Option<&Stored>,
) -> Result<Result<Vec<Named>, Unresolved>, Trouble> {
    let (mut found, mut names) = (Vec::new(), HashSet::new());
    let mut next: Vec<Step> = steps(subject, references);
    while let Some(step) = next.pop() {
        match step {
            Step::Give(named) => found.push(named),
            Step::Read { parent, reference } => {
                if !names.insert(reference.name.clone()) {
                    continue;
                }
                if names.len() > MAX_REFERENCES {
                    return Ok(Err(Unresolved::TooMany));
                }
                let referent = match referent(&parent, &reference, connection, replacement).await? {
                    Ok(Some(referent)) => referent,
                    Ok(None) => return Ok(Err(missing(&reference))),
                    Err(why) => return Ok(Err(Unresolved::Unreadable { why })),
                };
                let nested = steps(&referent.subject, &referent.references);
                next.push(Step::Give(Named { name: reference.name, stored: referent }));
                next.extend(nested);
            }
        }
    }
    Ok(Ok(found))
}

enum Step {
    Read { parent: String, reference: StoredReference },
    Give(Named),
}

/// The last one is taken first.
fn steps(subject: &str, references: &[StoredReference]) -> Vec<Step> {
    let read = |reference: &StoredReference| Step::Read { parent: subject.to_owned(), reference: reference.clone() };
    references.iter().rev().map(read).collect()
}

async fn referent(
    parent: &str,
    reference: &StoredReference,
    connection: &Connection,
    replacement: Option<&Stored>,
) -> Result<Result<Option<Stored>, String>, Trouble> {
    let subject = Subject::parse(parent).and_then(|parent| Subject::parse(&parent.qualify(&reference.subject)));
    let Ok(subject) = subject else { return Ok(Ok(None)) };
    if let Some(replacement) = replacement.filter(|it| it.subject == subject.as_str()) {
        return Ok(Ok(Some(replacement.clone())));
    }
    let Some(version) = reference.version else {
        let latest = connection.client.latest(&subject).await;
        return readable(connection.track(latest), || format!("the latest version of subject {}", subject.shown()));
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
