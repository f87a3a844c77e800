//! Decides whether a missing subject is new, or the registry may have lost it.
//!
//! A wiped registry looks like a new one. Filling it again would give other schemas the ids that old Kafka messages
//! still carry.

use std::collections::BTreeMap;

use super::earlier::{Earlier, EarlierSubjects};
use crate::api::Reason;
use crate::gate::remote::RegistryConnection;
use crate::registry::archive::model::id_space;
use crate::repository::error::CommandError;
use crate::repository::past::revision::PlacedSchema;
use crate::schema::Subject;

const IF_WIPED: &str =
    "if it has lost data, restore that first, because new versions would get the ids in old messages";

/// Returns a message if the registry may have lost data.
/// The plan creates the subjects of `missing`, and has found those in `present`.
pub async fn possible_data_loss(
    missing: &[&PlacedSchema],
    present: &[&str],
    earlier: &Earlier<'_>,
    remote: &RegistryConnection,
) -> Result<Option<String>, CommandError> {
    let Some(first) = missing.first() else { return Ok(None) };
    if let Some(emptiness) = describe_empty_context(missing, present, remote).await? {
        return Ok(Some(format!("{emptiness}; {IF_WIPED}; if it is new, add --new-registry")));
    }
    if let Some(placed) = missing.iter().find(|placed| has_last_applied(placed)) {
        return Ok(Some(lost_subject_message(&placed.subject, "its status")));
    }
    match earlier.subjects(missing)? {
        EarlierSubjects::Unknown(why) => Ok(Some(format!(
            "the registry lacks subject {:?}, which may not be new: {why}, or add --new-registry if the registry has \
             lost no data",
            first.subject
        ))),
        EarlierSubjects::Known(mut subjects) => {
            for subject in present {
                subjects.remove(*subject);
            }
            first_absent(subjects, remote).await
        }
    }
}

fn has_last_applied(placed: &PlacedSchema) -> bool {
    let status = placed.resource.schema().and_then(|schema| schema.status.as_ref());
    status.is_some_and(|status| status.last_applied.is_some())
}

fn lost_subject_message(subject: &str, revision: &str) -> String {
    format!(
        "the registry lacks subject {subject:?}, which {revision} already had; {IF_WIPED}; if the subject was never \
         applied here, name the last applied commit with --against-git, or add --new-registry"
    )
}

/// Returns a message on the first subject that the registry lacks. `subjects` maps each to the revision that had it.
async fn first_absent(
    subjects: BTreeMap<String, String>,
    remote: &RegistryConnection,
) -> Result<Option<String>, CommandError> {
    for (name, revision) in subjects {
        let Ok(subject) = Subject::parse(&name) else { continue };
        if remote.session.connection.latest(&subject).await?.is_none() {
            return Ok(Some(lost_subject_message(&name, &revision)));
        }
    }
    Ok(None)
}

/// Returns a message if the registry is empty, or a context that would get a subject is. Each context has its own ids.
async fn describe_empty_context(
    missing: &[&PlacedSchema],
    present: &[&str],
    remote: &RegistryConnection,
) -> Result<Option<String>, CommandError> {
    let connection = &remote.session.connection;
    let space = |subject| id_space(subject, connection.has_contexts());
    let mut maybe_empty: Vec<_> = missing.iter().map(|placed| space(&placed.subject)).collect();
    maybe_empty.sort_unstable();
    maybe_empty.dedup();
    maybe_empty.retain(|wanted| present.iter().all(|subject| space(subject) != *wanted));
    if maybe_empty.is_empty() {
        return Ok(None);
    }
    let subjects = match connection.subjects().await {
        Ok(Some(subjects)) => subjects,
        // Only a long list is truncated.
        Ok(None) => return Ok(None),
        Err(failure) if failure.reason == Reason::RegistryUnauthorized => {
            return Ok(Some("this account may not list the subjects, so the registry may be empty".to_owned()));
        }
        Err(failure) => return Err(failure.into()),
    };
    let has_subject =
        |wanted: &str| subjects.iter().any(|subject| id_space(subject, connection.has_contexts()) == wanted);
    let Some(context) = maybe_empty.into_iter().find(|wanted| !has_subject(wanted)) else { return Ok(None) };

    let message = if subjects.is_empty() {
        "the registry is empty".to_owned()
    } else if context.is_empty() {
        "the registry's default context is empty".to_owned()
    } else {
        format!("the registry's context {context:?} is empty")
    };
    Ok(Some(message))
}
