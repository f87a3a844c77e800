//! Looks for a missing schema in the registry's other contexts, to explain why it is missing.

use super::input::LocalSchema;
use super::outcome::Missing;
use super::search::VersionSearch;
use crate::reconcile::Connection;
use crate::schema::Subject;

/// A registry may have a context for each pull request.
const MAX_CONTEXTS: usize = 20;

/// The subjects of all contexts. Empty if they cannot be listed, because the account only needs to read its own.
pub async fn all_subjects(connection: &Connection) -> Vec<Subject> {
    let names = connection.subjects().await.unwrap_or(None).unwrap_or_default();
    names.iter().filter_map(|name| Subject::parse(name).ok()).collect()
}

/// Finds a subject with the same name in another context that has the schema. An error counts as no match.
pub async fn find_elsewhere<'s>(
    connection: &Connection,
    schema: &LocalSchema,
    subjects: &'s [Subject],
) -> Option<&'s Subject> {
    let is_namesake = |other: &&Subject| {
        other.without_context() == schema.subject.without_context() && other.context() != schema.subject.context()
    };
    for subject in subjects.iter().filter(is_namesake).take(MAX_CONTEXTS) {
        let moved = LocalSchema { subject: subject.clone(), ..schema.clone() };
        if matches!(VersionSearch::default().run(connection, &moved).await, Ok(Ok(_))) {
            return Some(subject);
        }
    }
    None
}

pub fn explain(missing: Missing, elsewhere: Option<&Subject>) -> Missing {
    match elsewhere {
        Some(subject) => {
            Missing::InOtherContext { context: subject.context().map(str::to_owned), here: missing.into() }
        }
        None => missing,
    }
}
