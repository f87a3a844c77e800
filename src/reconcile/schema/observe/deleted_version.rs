//! Compares a subject's only live version with the soft-deleted one before it. Reads only.
//!
//! The registry checks nothing after a soft delete, although the topic may still have records of the deleted version.

use crate::api::Level;
use crate::codes::Code;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::reconcile::Result;
use crate::reconcile::history::{History, references};
use crate::reconcile::schema::{Observed, Target, evaluate};
use crate::schema::Version;

/// Returns the advice if the spec, which is the latest of the `live` versions, breaks the deleted one.
pub async fn advice(live: &[Version], observed: &Observed, target: &Target) -> Result<Option<Warning>> {
    // Numbers continue after a soft delete, so a new subject needs no request.
    let only = match live {
        [only] if *only != Version::FIRST => only.number(),
        _ => return Ok(None),
    };
    let connection = &target.session.connection;
    let Some(deleted) = connection.version_even_if_deleted(&target.subject, only - 1).await? else { return Ok(None) };
    let Ok(old_references) = references::resolve(&deleted.subject, &deleted.references, connection, None).await? else {
        return Ok(None);
    };
    let Ok(new_references) = target.referenced().await? else { return Ok(None) };

    // The delete also removes the subject's level, so NONE may not be anyone's choice.
    let level = match observed.known_level() {
        None | Some(Level::None) => Level::Backward,
        Some(level) => level,
    };
    let name = format!("version {}", deleted.version);
    let history = History::from_versions([(name.clone(), deleted, old_references)].into_iter());
    let Some(violation) = evaluate::first_violation(target, target.as_stored(), new_references, history, level).await
    else {
        return Ok(None);
    };
    let message = sentence!(
        "version {only} is registered, but is not {level} compatible with the soft-deleted {name}: {}; if the topic \
         still has such records, do not deploy this schema",
        violation.shortened(200)
    );
    Ok(Some(Warning::new(Code::BreaksDeletedVersion, message)))
}
