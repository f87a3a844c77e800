//! Watches the version that producers still write while an edit cannot be registered. Reads only.

use crate::api::SchemaStatus;
use crate::reconcile::Connection;
use crate::reconcile::schema::{Observed, SchemaState};
use crate::schema::{Subject, Version};

/// Notes in `state` whether that version was deleted. After an error, the last result stays.
pub async fn watch(
    before: &SchemaStatus,
    observed: &Observed,
    connection: &Connection,
    subject: &Subject,
    state: &mut SchemaState,
) {
    let Some((version, id)) = of(before) else { return };
    let is_confirmed =
        before.earlier_version.is_none() && observed.reading().is_some_and(|reading| reading.applied_is_there);
    if is_confirmed {
        state.deleted_in_use = None;
    } else if let Ok(found) = connection.version(subject, version).await {
        state.deleted_in_use = found.is_none_or(|stored| stored.id.0 != id).then_some((version, id));
    }
}

/// The version in use, if the last look did not find it.
pub fn deleted(before: &SchemaStatus, state: &SchemaState) -> Option<Version> {
    state.deleted_in_use.filter(|deleted| Some(*deleted) == of(before)).map(|(version, _)| version)
}

fn of(status: &SchemaStatus) -> Option<(Version, i64)> {
    let (version, id) = status.version_in_use()?;
    Some((Version::new(version)?, id))
}
