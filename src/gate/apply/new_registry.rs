//! A wiped registry looks like a new one, and would give the ids in old messages to other schemas.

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

/// Why the registry may have lost data. The plan creates the subjects of `missing`, and has found those in `present`.
pub async fn doubt(
    missing: &[&PlacedSchema],
    present: &[&str],
    earlier: &Earlier<'_>,
    remote: &RegistryConnection,
) -> Result<Option<String>, CommandError> {
    let Some(first) = missing.first() else { return Ok(None) };
    if let Some(emptiness) = emptiness(missing, present, remote).await? {
        return Ok(Some(format!("{emptiness}; {IF_WIPED}; if it is new, add --new-registry")));
    }
    let has_status = |placed: &&&PlacedSchema| {
        placed.resource.schema().and_then(|schema| schema.status.as_ref()?.last_applied.as_ref()).is_some()
    };
    if let Some(placed) = missing.iter().find(has_status) {
        return Ok(Some(lacks(&placed.subject, "its status")));
    }
    match earlier.subjects(missing)? {
        EarlierSubjects::Unknown(why) => Ok(Some(format!(
            "the registry lacks subject {:?}, which may not be new: {why}, or add --new-registry if the registry has \
             lost no data",
            first.subject
        ))),
        EarlierSubjects::Known(mut subjects) => {
            present.iter().for_each(|subject| _ = subjects.remove(*subject));
            first_absent(subjects, remote).await
        }
    }
}

fn lacks(subject: &str, revision: &str) -> String {
    format!(
        "the registry lacks subject {subject:?}, which {revision} already had; {IF_WIPED}; if the subject was never \
         applied here, name the last applied commit with --against-git, or add --new-registry"
    )
}

/// `subjects` has the revision of each subject.
async fn first_absent(
    subjects: BTreeMap<String, String>,
    remote: &RegistryConnection,
) -> Result<Option<String>, CommandError> {
    for (name, revision) in subjects {
        let Ok(subject) = Subject::parse(&name) else { continue };
        if remote.session.connection.latest(&subject).await?.is_none() {
            return Ok(Some(lacks(&name, &revision)));
        }
    }
    Ok(None)
}

/// Says that the registry has no subject, or none in a context that gets one. Each context has its own ids.
async fn emptiness(
    missing: &[&PlacedSchema],
    present: &[&str],
    remote: &RegistryConnection,
) -> Result<Option<String>, CommandError> {
    let connection = &remote.session.connection;
    let space = |subject| id_space(subject, connection.has_contexts());
    let mut unproven: Vec<_> = missing.iter().map(|placed| space(&placed.subject)).collect();
    unproven.sort_unstable();
    unproven.dedup();
    unproven.retain(|wanted| present.iter().all(|subject| space(subject) != *wanted));
    if unproven.is_empty() {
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
    Ok(unproven.into_iter().find(|wanted| !has_subject(wanted)).map(|empty| match empty {
        _ if subjects.is_empty() => "the registry is empty".to_owned(),
        "" => "the registry's default context is empty".to_owned(),
        context => format!("the registry's context {context:?} is empty"),
    }))
}
