//! Asks a registry what one known id stands for, and how far its counter has come.

use std::sync::Arc;

use crate::ids::account::Served;
use crate::ids::known::{Known, Recorded};
use crate::ids::meaning::Expected;
use crate::ids::set::Id;
use crate::reconcile::{Connection, Result};
use crate::registry::Stored;
use crate::registry::archive::model::{Archived, ArchivedReference};
use crate::schema::{Subject, Version};

/// An error that concerns only the id's subject is the answer [`Served::Unreadable`].
pub async fn served(connection: &Connection, known: &Known<'_>) -> Result<Served> {
    match served_or_error(connection, known).await {
        Err(failure) if failure.is_of_subject => Ok(Served::Unreadable),
        result => result,
    }
}

/// Like [`served`], but returns every error.
pub async fn served_or_error(connection: &Connection, known: &Known<'_>) -> Result<Served> {
    let like = Archived {
        subject: known.subject.to_owned(),
        version: known.version,
        id: known.id.number,
        schema_type: known.schema_type,
        ..Archived::default()
    };
    let found = match known.recorded {
        Recorded::Meaning(_) => by_id(connection, like).await?,
        _ => as_a_schema_sees_it(connection, like).await?,
    };
    let Some(mut found) = found else { return Ok(Served::Nothing) };
    let Some(expected) = known.expected().map(Arc::new) else { return Ok(Served::Same) };
    if is_met(&expected, &found).await {
        return Ok(Served::Same);
    }
    for position in 0..found.references.len() {
        let key = found.target_of(&found.references[position]);
        found.references[position].id = connection.id_of_version(&key).await?;
    }
    let is_same = !found.references.is_empty() && is_met(&expected, &found).await;
    Ok(if is_same { Served::Same } else { Served::OtherSchema })
}

async fn is_met(expected: &Arc<Expected>, found: &Archived) -> bool {
    let (expected, found) = (expected.clone(), found.clone());
    tokio::task::spawn_blocking(move || expected.is_met_by(&found)).await.unwrap_or(false)
}

/// Reads the id as a backup does.
async fn by_id(connection: &Connection, like: Archived) -> Result<Option<Archived>> {
    match connection.reader().dialect().has_native_api() {
        true => connection.content_by_id(like).await,
        false => connection.schema_by_id(&like).await,
    }
}

/// Reads the version first, because an account may be allowed to read its subjects and nothing else.
async fn as_a_schema_sees_it(connection: &Connection, like: Archived) -> Result<Option<Archived>> {
    let subject_error = match version(connection, &like).await {
        Ok(Some(stored)) if stored.id.0 == like.id => return Ok(Some(archived(stored, like))),
        Ok(_) => None,
        Err(failure) if failure.is_of_subject => Some(failure),
        Err(failure) => return Err(failure),
    };
    let mut found = connection.schema_by_id(&like).await?;
    if found.is_none() && connection.reader().dialect().has_native_api() {
        // Only the native API serves the schema of a deleted version, and a gateway may hide that API.
        found = connection
            .content_by_id(like)
            .await
            .or_else(|failure| if failure.passes { Err(failure) } else { Ok(None) })?;
    }
    match (found, subject_error) {
        (None, Some(failure)) => Err(failure),
        (found, _) => Ok(found),
    }
}

async fn version(connection: &Connection, like: &Archived) -> Result<Option<Stored>> {
    match Subject::parse(&like.subject).ok().zip(Version::new(like.version)) {
        Some((subject, version)) => connection.version(&subject, version).await,
        None => Ok(None),
    }
}

fn archived(stored: Stored, like: Archived) -> Archived {
    let references = stored.references.into_iter().map(|reference| ArchivedReference {
        name: reference.name,
        subject: reference.subject,
        version: reference.version.map_or(-1, Version::number),
        id: None,
    });
    Archived {
        schema_type: stored.schema_type,
        schema: stored.text.to_string(),
        references: references.collect(),
        ..like
    }
}

/// The highest id that the witness's context has issued. None if the registry does not have the witness.
pub async fn highest_issued(connection: &Connection, witness: Id<'_>) -> Result<Option<i64>> {
    if let Some(reported) = connection.reported_highest_id(witness).await? {
        return Ok(Some(reported.max(witness.number)));
    }
    let like = Archived { subject: witness.context.to_owned(), id: witness.number, ..Archived::default() };
    let exists = connection.schema_by_id(&like).await?.is_some()
        || (connection.reader().dialect().has_native_api() && connection.content_by_id(like).await?.is_some());
    Ok(exists.then_some(witness.number))
}
