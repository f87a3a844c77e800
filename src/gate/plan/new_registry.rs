//! Decides whether a missing subject is new, or the registry may have lost it.
//!
//! A wiped registry looks like a new one. Filling it again would give other schemas the ids that old Kafka messages
//! still carry.

use std::collections::{BTreeMap, BTreeSet};

use super::catch_up::{self, RegistryPosition};
use crate::api::Reason;
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::history::earlier_subjects::EarlierSubjects;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::CHECK_ACCESS;
use crate::registry::archive::model::id_space;
use crate::repository::error::CommandError;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::catalog::Snapshot;
use crate::schema::Subject;

const IF_WIPED: &str =
    "if it has lost data, restore that first, because new versions would get the ids in old messages";
const IF_NEVER_APPLIED: &str =
    "if the subject was never applied here, name the last applied commit with --against-git, or add --new-registry";

/// What the plan has found in the registry.
pub struct Subjects<'a> {
    /// The Schemas whose subject the plan creates.
    pub missing: Vec<&'a PlacedSchema>,
    /// The input's other subjects, which the plan does not create.
    pub present: Vec<&'a str>,
    /// The Schemas whose subject's latest version is in git, each with that version.
    pub registered: Vec<(&'a PlacedSchema, Snapshot)>,
    /// Whether the registry is proven to have the commit of `--applied-ref`, so that each missing subject is newer.
    pub has_recorded_commit: bool,
}

pub enum DataLoss {
    NoSign,
    /// The message that stops the run.
    Possible(String),
    /// The warning that `--catch-up` takes the registry for one that has missed runs.
    AssumedBehind(String),
}

/// Looks for signs of lost data. `catches_up` accepts a registry that only seems to have missed runs.
pub async fn data_loss(
    subjects: &Subjects<'_>,
    catches_up: bool,
    earlier: &EarlierRuns<'_>,
    remote: &RegistryConnection,
) -> Result<DataLoss, CommandError> {
    Ok(match find_signs(subjects, catches_up, earlier, remote).await? {
        DataLoss::Possible(why) if remote.session.connection.may_hide_subjects() => {
            DataLoss::Possible(format!("{why}; {CHECK_ACCESS}"))
        }
        other => other,
    })
}

async fn find_signs(
    subjects: &Subjects<'_>,
    catches_up: bool,
    earlier: &EarlierRuns<'_>,
    remote: &RegistryConnection,
) -> Result<DataLoss, CommandError> {
    use DataLoss::{AssumedBehind, NoSign, Possible};
    let Subjects { missing, present, .. } = subjects;
    let Some(first) = missing.first() else { return Ok(NoSign) };
    if let Some(emptiness) = describe_empty_context(missing, present, remote).await? {
        if remote.session.connection.may_filter_lists() {
            return Ok(Possible(format!(
                "{emptiness}, as far as this account may see; if it is new, or this is the first run of these files here, \
                 add --new-registry; {IF_WIPED}"
            )));
        }
        return Ok(Possible(format!("{emptiness}; {IF_WIPED}; if it is new, add --new-registry")));
    }
    if let Some(placed) = missing.iter().find(|placed| has_last_applied(placed)) {
        return Ok(Possible(format!("{}; {IF_WIPED}; {IF_NEVER_APPLIED}", lacks(&placed.subject, "its status"))));
    }
    if subjects.has_recorded_commit {
        return Ok(NoSign);
    }
    let expected = match earlier.subjects(missing)? {
        EarlierSubjects::Known(expected) => expected,
        EarlierSubjects::Unknown(why) => {
            return Ok(Possible(format!(
                "the registry lacks subject {:?}, which may not be new: {why}, or add --new-registry if the registry \
                 has lost no data",
                first.subject
            )));
        }
    };
    let Some(problem) = first_absent(expected, present, remote).await? else { return Ok(NoSign) };

    // A context has only other clients' subjects, so nothing shows which commit was last applied to it.
    if !contexts_without_our_subjects(missing, present, remote).is_empty() {
        return Ok(Possible(if earlier.applied.is_named() {
            format!("{problem}; {IF_WIPED}; {IF_NEVER_APPLIED}")
        } else {
            format!(
                "if this is the first run of these files here, add --new-registry once: {problem}, and has none of the others; {IF_WIPED}"
            )
        }));
    }
    let has_subjects = async |expected| Ok(first_absent(expected, present, remote).await?.is_none());
    let position = catch_up::position(missing, &subjects.registered, earlier, has_subjects).await?;
    Ok(match position {
        // A record of the last applied commit outranks a guess.
        RegistryPosition::Behind { ancestor: Some(commit), .. } if earlier.applied.is_named() => Possible(format!(
            "{problem}; if the revision of --against-git was applied here, the registry has lost data, so restore that \
             first; only if it never was, continue with --against-git {commit:.8}"
        )),
        RegistryPosition::Behind { distance, .. } if catches_up && !earlier.applied.is_named() => {
            AssumedBehind(format!(
                "{problem}, so --catch-up assumed that the last {distance} commits were never applied here; if they were, \
             the registry has lost data, and old messages may now have the ids of other schemas; compare it with a \
             backup, using schema-registrar verify"
            ))
        }
        RegistryPosition::Behind { ancestor: Some(commit), .. } => Possible(format!(
            "{problem}; {IF_WIPED}; if the commits after {commit:.8} were never applied here, continue with \
             --against-git {commit:.8}"
        )),
        RegistryPosition::HasLaterText { subject } => Possible(format!(
            "{problem}, although it has a later commit's text of {subject:?}; {IF_WIPED}; {IF_NEVER_APPLIED}"
        )),
        RegistryPosition::Behind { ancestor: None, .. } | RegistryPosition::Unknown => {
            Possible(format!("{problem}; {IF_WIPED}; {IF_NEVER_APPLIED}"))
        }
    })
}

fn has_last_applied(placed: &PlacedSchema) -> bool {
    let status = placed.resource.schema().and_then(|schema| schema.status.as_ref());
    status.is_some_and(|status| status.last_applied.is_some())
}

fn lacks(subject: &str, revision: &str) -> String {
    format!("the registry lacks subject {subject:?}, which {revision} already had")
}

/// Returns a message on the first subject that the registry lacks. `subjects` maps each to the revision that had it.
async fn first_absent(
    mut subjects: BTreeMap<String, String>,
    present: &[&str],
    remote: &RegistryConnection,
) -> Result<Option<String>, CommandError> {
    for subject in present {
        subjects.remove(*subject);
    }
    for (name, revision) in subjects {
        let Ok(subject) = Subject::parse(&name) else { continue };
        if remote.session.connection.latest(&subject).await?.is_none() {
            return Ok(Some(lacks(&name, &revision)));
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
    let maybe_empty = contexts_without_our_subjects(missing, present, remote);
    if maybe_empty.is_empty() {
        return Ok(None);
    }
    let subjects = match connection.subjects().await {
        Ok(Some(subjects)) => subjects,
        // The list is too long to be read, so the registry is not empty.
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

/// The contexts that would get a subject, and that have none of the `present` ones.
fn contexts_without_our_subjects<'a>(
    missing: &[&'a PlacedSchema],
    present: &[&str],
    remote: &RegistryConnection,
) -> BTreeSet<&'a str> {
    let has_contexts = remote.session.connection.has_contexts();
    let mut contexts: BTreeSet<_> = missing.iter().map(|placed| id_space(&placed.subject, has_contexts)).collect();
    for subject in present {
        contexts.remove(id_space(subject, has_contexts));
    }
    contexts
}
