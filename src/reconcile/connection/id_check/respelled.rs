//! Reads what [`crate::ids::respelled`] needs to judge a record without the registry's spelling, and asks the lookup.

use std::sync::Arc;

use crate::api::{Reason, ReferenceStatus, Schema, SchemaType};
use crate::findings::Term;
use crate::findings::sentence;
use crate::ids::account::IdAnswer;
use crate::ids::known::{IdRecord, RecordedSchema};
use crate::ids::respelled::{Explanation, Mismatch};
use crate::reconcile::{Connection, Env, InputError, RegistryFailure, Result, key_of};
use crate::registry::archive::model::ArchivedVersion;
use crate::registry::{Candidate, Lookup, Submission};
use crate::schema::encoding::without_mark;
use crate::schema::{Subject, Version};

/// Where to find the text of the Schema that has a record.
#[derive(Clone, Copy)]
pub enum SpecTexts<'a> {
    Cached(&'a Env),
    /// The Schemas were read with their `spec.schema`.
    Inline,
}

/// The answer for a record that lacks the registry's spelling, and differs from what the registry serves for its id.
pub async fn examine(connection: &Connection, known: &IdRecord<'_>, texts: SpecTexts<'_>) -> Result<IdAnswer> {
    let Some(mismatch) = read_mismatch(connection, known, texts).await? else { return Ok(IdAnswer::OtherSchema) };
    let mismatch = Arc::new(mismatch);
    let shared = mismatch.clone();
    match tokio::task::spawn_blocking(move || shared.explain()).await.unwrap_or(Explanation::OtherSchema) {
        Explanation::SameSchema => Ok(IdAnswer::Same),
        Explanation::NeedsLookup => look_up(connection, &mismatch).await,
        Explanation::MayBeRespelled => Ok(IdAnswer::MayBeRespelled),
        Explanation::OtherSchema => Ok(IdAnswer::OtherSchema),
    }
}

/// None unless the recorded subject and version still have the recorded id.
async fn read_mismatch(
    connection: &Connection,
    known: &IdRecord<'_>,
    texts: SpecTexts<'_>,
) -> Result<Option<Mismatch>> {
    let (RecordedSchema::Fingerprint { schema, .. }, Some(recorded), Ok(subject)) =
        (known.recorded, known.status_record(), Subject::parse(known.subject))
    else {
        return Ok(None);
    };
    let served = connection.archived(&subject, known.version).await?;
    let Some(served) = served.filter(|served| served.id == known.id.number) else { return Ok(None) };
    Ok(Some(Mismatch {
        imports: read_imports(connection, &served).await?,
        text: texts.of(schema).await?,
        schema_type: schema.spec.schema_type,
        contract: schema.spec.contract(),
        recorded,
        subject,
        served,
    }))
}

async fn read_imports(connection: &Connection, version: &ArchivedVersion) -> Result<Vec<(String, String)>> {
    let mut imports = Vec::new();
    if version.schema_type != SchemaType::Protobuf {
        return Ok(imports);
    }
    for reference in version.references.iter().filter(|reference| reference.version > 0) {
        let target = version.target_of(reference);
        let Ok(subject) = Subject::parse(&target.subject) else { continue };
        let imported = connection.archived(&subject, target.version).await?;
        imports.extend(imported.map(|imported| (reference.name.clone(), imported.schema)));
    }
    Ok(imports)
}

impl SpecTexts<'_> {
    /// None if the text no longer exists.
    async fn of(self, schema: &Schema) -> Result<Option<String>> {
        let key = key_of(schema);
        let text = match (self, &schema.spec.schema_from) {
            (SpecTexts::Inline, None) => Some(schema.spec.schema.clone()),
            (SpecTexts::Inline, Some(_)) => None,
            (SpecTexts::Cached(env), None) => {
                env.resources.schema(&key).and_then(|cached| Some(cached.0.as_ref().ok()?.text()))
            }
            (SpecTexts::Cached(env), Some(source)) => {
                match env.resources.schema_text(&key.namespace, &source.config_map_key_ref).await {
                    Ok((text, _)) => Some(text),
                    Err(error @ InputError::ConfigMapUnreadable { .. }) => {
                        return Err(RegistryFailure::transient(error.reason(), error.message()));
                    }
                    Err(_) => None,
                }
            }
        };
        Ok(text.map(|text| without_mark(&text).to_owned()))
    }
}

/// Asks the registry whether the recorded text, which the Schema still has, is the served version.
async fn look_up(connection: &Connection, mismatch: &Mismatch) -> Result<IdAnswer> {
    let Mismatch { subject, served, schema_type, text, .. } = mismatch;
    let (Some(text), Some(version)) = (text, Version::new(served.version)) else { return Ok(IdAnswer::OtherSchema) };
    let candidate = Candidate { schema_type: *schema_type, text: text.as_str().into(), normalize: None };
    let references = references_of(served);
    let contract = mismatch.served_contract();
    let submission = Submission { candidate: &candidate, references: &references, contract: Some(&contract) };

    // The subject's config may have had either setting.
    for normalize in [true, false] {
        match connection.lookup(subject, submission, normalize).await.map_err(|error| connection.describe(&error))? {
            Lookup::Found(found) if found == version => return Ok(IdAnswer::Same),
            // After a rollback, two versions have one text.
            Lookup::Found(found) => {
                let twin = connection.archived(subject, found.number()).await?;
                if twin.is_some_and(|twin| twin.content_digest() == served.content_digest()) {
                    return Ok(IdAnswer::Same);
                }
            }
            Lookup::Absent => {}
            Lookup::Invalid(why) => {
                let (registry, subject) = (&connection.registry.name, subject.shown());
                let message = sentence!(
                    "{registry} cannot look up version {version} of {subject:?}: {why}",
                    registry = Term::registry(registry)
                );
                return Err(RegistryFailure::transient(Reason::RegistryError, message));
            }
        }
    }
    // A lookup finds no soft-deleted version.
    let is_live = connection.version(subject, version).await?.is_some();
    Ok(if is_live { IdAnswer::OtherSchema } else { IdAnswer::MayBeRespelled })
}

/// A lookup sends no ids.
fn references_of(version: &ArchivedVersion) -> Vec<ReferenceStatus> {
    let all = version.references.iter().cloned();
    all.map(|own| ReferenceStatus { name: own.name, subject: own.subject, version: own.version, id: 0 }).collect()
}
