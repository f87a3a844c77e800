//! Asks a registry which schema it has under one known id, and which is the highest id that it has issued.

use std::sync::Arc;

use super::respelled::{self, SpecTexts};
use crate::ids::account::IdAnswer;
use crate::ids::known::{IdRecord, RecordedSchema};
use crate::ids::meaning::ExpectedSchema;
use crate::ids::set::Id;
use crate::reconcile::{Connection, RegistryFailure, Result};
use crate::registry::Stored;
use crate::registry::archive::model::{ArchivedReference, ArchivedVersion};
use crate::schema::{Subject, Version};

/// Reads a known id, and compares the registry's schema with the recorded one.
///
/// An error that concerns only the id's subject becomes [`IdAnswer::Unreadable`].
pub async fn served(connection: &Connection, known: &IdRecord<'_>, texts: SpecTexts<'_>) -> Result<IdAnswer> {
    match served_or_error(connection, known, texts).await {
        Err(failure) => tolerate(connection, failure).await.map(|()| IdAnswer::Unreadable),
        answer => answer,
    }
}

/// Succeeds if the error concerns only one subject or route, which must not stop the others.
pub async fn tolerate(connection: &Connection, failure: RegistryFailure) -> Result<()> {
    // A gateway gives the same answer whether it rejects this request or all of them.
    let failure = if failure.is_transient() { Box::pin(connection.classify(failure)).await } else { failure };
    if failure.is_of_subject { Ok(()) } else { Err(failure) }
}

/// Like [`served`], through the connection `via` that knows the id. If that is an unavailable peer, `own` reads the id.
pub async fn served_via(
    via: &Connection,
    own: &Connection,
    known: &IdRecord<'_>,
    texts: SpecTexts<'_>,
) -> Result<IdAnswer> {
    match served_or_error(via, known, texts).await {
        Err(failure) if failure.is_transient() && via.registry != own.registry => served(own, known, texts).await,
        Err(failure) => tolerate(via, failure).await.map(|()| IdAnswer::Unreadable),
        answer => answer,
    }
}

/// Like [`served`], but returns every error.
pub async fn served_or_error(connection: &Connection, known: &IdRecord<'_>, texts: SpecTexts<'_>) -> Result<IdAnswer> {
    let wanted = ArchivedVersion {
        subject: known.subject.to_owned(),
        version: known.version,
        id: known.id.number,
        schema_type: known.schema_type,
        ..ArchivedVersion::default()
    };
    let found = match known.recorded {
        RecordedSchema::Meaning(_) => by_id(connection, wanted).await?,
        RecordedSchema::Fingerprint { .. } | RecordedSchema::Nothing => by_version_or_id(connection, wanted).await?,
    };
    let Some(mut found) = found else { return Ok(IdAnswer::Nothing) };

    // A record that has only the id accepts any schema.
    let Some(expected) = known.expected().map(Arc::new) else { return Ok(IdAnswer::Same) };
    if is_expected_schema(&expected, &found).await {
        return Ok(IdAnswer::Same);
    }

    // A restore may have given a referenced version another number, so compare the references by id as well.
    if !found.references.is_empty() {
        read_reference_ids(connection, &mut found).await?;
        if is_expected_schema(&expected, &found).await {
            return Ok(IdAnswer::Same);
        }
    }
    if known.lacks_spelling() {
        return Box::pin(respelled::examine(connection, known, texts)).await;
    }
    Ok(IdAnswer::OtherSchema)
}

async fn read_reference_ids(connection: &Connection, version: &mut ArchivedVersion) -> Result<()> {
    for position in 0..version.references.len() {
        let target = version.target_of(&version.references[position]);
        version.references[position].id = connection.id_of_version(&target).await?;
    }
    Ok(())
}

/// Parses and compares the schema on a blocking thread. A panic there counts as a mismatch.
async fn is_expected_schema(expected: &Arc<ExpectedSchema>, found: &ArchivedVersion) -> bool {
    let expected = expected.clone();
    let found = found.clone();
    tokio::task::spawn_blocking(move || expected.is_met_by(&found)).await.unwrap_or(false)
}

/// Reads an id that a backup recorded, through the same API as the backup.
async fn by_id(connection: &Connection, wanted: ArchivedVersion) -> Result<Option<ArchivedVersion>> {
    let dialect = connection.reader().dialect();
    if dialect.has_native_api() {
        return connection.content_by_id(wanted).await;
    }
    let found = connection.schema_by_id(&wanted).await?;
    // Redpanda answers 403 for an absent id, and for one that the account may not read. The subject tells which.
    if found.is_none() && dialect.listing.unknown_id_may_be_forbidden {
        by_version(connection, &wanted).await?;
    }
    Ok(found)
}

/// Reads an id that a status recorded. Tries its subject and version first, because an account may be allowed to read
/// its subjects and nothing else.
async fn by_version_or_id(connection: &Connection, wanted: ArchivedVersion) -> Result<Option<ArchivedVersion>> {
    let subject_error = match by_version(connection, &wanted).await {
        Ok(Some(stored)) if stored.id.0 == wanted.id => return Ok(Some(to_archived(stored, wanted))),
        Ok(_) => None,
        Err(failure) if failure.is_of_subject => Some(failure),
        Err(failure) => return Err(failure),
    };

    if let Some(found) = connection.schema_by_id(&wanted).await? {
        return Ok(Some(found));
    }

    // Apicurio serves the schema of a deleted version only through its native API.
    if connection.reader().dialect().has_native_api() {
        match connection.content_by_id(wanted).await {
            Ok(Some(found)) => return Ok(Some(found)),
            // A gateway may hide that API, so any error but an outage counts as not found.
            Err(failure) if failure.is_transient() => tolerate(connection, failure).await?,
            Ok(None) | Err(_) => {}
        }
    }

    match subject_error {
        Some(failure) => Err(failure),
        None => Ok(None),
    }
}

/// Reads the recorded version. An invalid subject or version number counts as not found.
async fn by_version(connection: &Connection, wanted: &ArchivedVersion) -> Result<Option<Stored>> {
    let Ok(subject) = Subject::parse(&wanted.subject) else { return Ok(None) };
    let Some(version) = Version::new(wanted.version) else { return Ok(None) };
    connection.version(&subject, version).await
}

fn to_archived(stored: Stored, wanted: ArchivedVersion) -> ArchivedVersion {
    let references = stored.references.into_iter().map(|reference| ArchivedReference {
        name: reference.name,
        subject: reference.subject,
        // -1 is the registry's number for "latest".
        version: reference.version.map_or(-1, Version::number),
        id: None,
    });
    ArchivedVersion {
        schema_type: stored.schema_type,
        schema: stored.text.to_string(),
        references: references.collect(),
        ..wanted
    }
}

/// Returns the highest id that the context of `witness` has provably issued, or None if the registry lacks `witness`.
///
/// A witness is an id that is believed to exist. Some registries report their highest id when an existing id is read.
/// With the others, the witness itself is the only proof.
pub async fn highest_issued(connection: &Connection, witness: Id<'_>) -> Result<Option<i64>> {
    if let Some(reported) = connection.reported_highest_id(witness).await? {
        return Ok(Some(reported.max(witness.number)));
    }

    // In a read by id, the subject only selects the context.
    let wanted =
        ArchivedVersion { subject: witness.context.to_owned(), id: witness.number, ..ArchivedVersion::default() };
    let mut found = connection.schema_by_id(&wanted).await?;
    if found.is_none() && connection.reader().dialect().has_native_api() {
        found = connection.content_by_id(wanted).await?;
    }
    if found.is_some() { Ok(Some(witness.number)) } else { Ok(None) }
}
