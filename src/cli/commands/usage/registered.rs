//! Reads the schemas that only the registry has.

use std::rc::Rc;

use crate::reconcile::Session;
use crate::reconcile::consumer::source::ConsumerSchema;
use crate::reconcile::history::references;
use crate::reconcile::schema::references::pinned_version;
use crate::registry::{Stored, StoredReference};
use crate::repository::error::CommandError;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;
use crate::schema::{CanonicalForm, Reading, Subject, Version};

/// The subject's latest version, and its name.
pub async fn fetch_latest_version(
    subject: &Subject,
    session: &Session,
) -> Result<(ConsumerSchema, String), CommandError> {
    let missing = || CommandError::Usage(format!("the registry has no subject {:?}", subject.as_str()));
    let stored = session.connection.latest(subject).await?.ok_or_else(missing)?;
    Ok((
        source_with_registered_references(&stored, session).await?.map_err(CommandError::Usage)?,
        format!("version {}", stored.version),
    ))
}

/// The schema of a consumer that names a version or has references, or why it has none.
pub async fn fetch_reader_schema(
    catalog: &Catalog,
    resource: &Rc<Resource>,
    subject: &Subject,
    session: &Session,
) -> Result<Result<ConsumerSchema, String>, CommandError> {
    if let Some(number) = resource.consumer().and_then(|consumer| consumer.spec.version) {
        return match session.connection.version(subject, Version::new(number.into()).unwrap_or(Version::FIRST)).await? {
            Some(stored) => source_with_registered_references(&stored, session).await,
            None => Ok(Err(format!("the registry has no version {number} of this subject"))),
        };
    }
    match consumer_with_references(catalog, resource) {
        Ok(stored) => Ok(source_with_registered_references(&stored, session)
            .await?
            .map(|source| ConsumerSchema { reading: Reading::New, ..source })),
        Err(why) => Ok(Err(why)),
    }
}

/// A consumer's text with the versions that it references: those in its status, or else the declared or latest ones.
fn consumer_with_references(catalog: &Catalog, resource: &Rc<Resource>) -> Result<Stored, String> {
    let (consumer, body) = resource.consumer().zip(resource.text_and_references()).ok_or("it is invalid")?;
    let stored = catalog.as_stored_version(resource, body).map_err(|error| error.to_string())?;
    let form = CanonicalForm::read(stored.schema_type, &stored.text).map_err(|error| error.to_string())?;
    let status =
        consumer.status.as_ref().filter(|status| status.fingerprint.as_deref() == Some(form.fingerprint().as_str()));
    let mut references = Vec::new();
    for reference in &consumer.spec.references {
        let recorded = status.and_then(|status| status.references.iter().find(|used| used.name == reference.name));
        let of_schema = || {
            catalog
                .subject_of(
                    catalog
                        .resources_named(Kind::Schema, resource.key.sibling(&reference.schema_ref.as_ref()?.name))
                        .next()?,
                )?
                .ok()
        };
        let subject = reference.subject.clone().or_else(of_schema).or(recorded.map(|used| used.subject.clone()));
        references.push(StoredReference {
            name: reference.name.clone(),
            subject: subject.ok_or_else(|| {
                format!("the Schema of its reference {:?} is not in the input; add it, or --cluster", reference.name)
            })?,
            version: pinned_version(reference).or(recorded.map(|used| used.version)).and_then(Version::new),
        });
    }
    Ok(Stored { references, ..stored })
}

async fn source_with_registered_references(
    stored: &Stored,
    session: &Session,
) -> Result<Result<ConsumerSchema, String>, CommandError> {
    let all = references::resolve(&stored.subject, &stored.references, &session.connection, None).await?;
    Ok(all.map(|references| ConsumerSchema::stored(stored, references)).map_err(|why| why.to_string()))
}
