//! Loads the schema that a consumer reads with. The consumer's own reconcile and its producer's both use this.

use std::sync::Arc;

use super::fault::Fault;
use super::source::Source;
use crate::api::{ReferenceStatus, SchemaConsumer, SchemaConsumerStatus, SchemaReference, SchemaType};
use crate::reconcile::history::references::{self, Named};
use crate::reconcile::schema::canonical::read_form;
use crate::reconcile::schema::observe::referents::referent;
use crate::reconcile::schema::observe::resolve::fetch_referenced;
use crate::reconcile::schema::references::{Available, Declared, choose, pinned_version, satisfies};
use crate::reconcile::{Connection, Env, InputError, Session, key_of};
use crate::registry::{Stored, StoredReference};
use crate::schema::{Fingerprint, Reading, Subject, Version, comment_hides_definitions, is_plainly_another_type};

/// A consumer's own schema text.
#[derive(Clone, Debug)]
pub struct Text {
    pub text: Arc<str>,
    pub fingerprint: Fingerprint,
}

/// A consumer's schema, and the versions that its references resolved to.
pub struct Reader {
    pub source: Source,
    pub references: Vec<(Declared, ReferenceStatus)>,
    /// Whether a referenced Schema is about to change, so that its last applied version was used.
    pub is_provisional: bool,
}

/// What to do about a new reference to a Schema that is being reconciled.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum IfPending {
    /// Wait for that Schema. The consumer's status pins the version, so it must be the one from the same apply.
    Wait,
    /// Use that Schema's last applied version, so that a producer does not ignore the consumer in the meantime.
    UseLastApplied,
}

/// The text in the spec or in its ConfigMap. None if the consumer reads with a registered version.
pub async fn text(consumer: &SchemaConsumer, env: &Env) -> Result<Option<Text>, Fault> {
    let spec = &consumer.spec;
    let text: Arc<str> = match &spec.schema_from {
        _ if spec.version.is_some() => return Ok(None),
        Some(source) => {
            env.resources.schema_text(&key_of(consumer).namespace, &source.config_map_key_ref).await?.0.into()
        }
        None => spec.schema.trim_start_matches('\u{feff}').into(),
    };
    if spec.schema_type == SchemaType::Protobuf && comment_hides_definitions(&text) {
        return Err(InputError::FoldedComment.into());
    }
    match read_form(spec.schema_type, &text, env).await {
        Ok(form) => Ok(Some(Text { fingerprint: form.fingerprint(), text })),
        Err(error) => {
            Err(Fault::InvalidText(is_plainly_another_type(spec.schema_type, &text).unwrap_or(error).to_string()))
        }
    }
}

/// Resolves the references of a consumer's text. They keep the versions in `status` for as long as the text is the same,
/// because the application was built with those.
pub async fn with_references(
    consumer: &SchemaConsumer,
    (text, status): (&Text, Option<&SchemaConsumerStatus>),
    subject: &Subject,
    session: &Session,
    if_pending: IfPending,
) -> Result<Reader, Fault> {
    let (spec, connection) = (&consumer.spec, &session.connection);
    let (mut declared, mut is_provisional) = (Vec::new(), false);
    for reference in &spec.references {
        let mut one = declare(consumer, reference, subject, session).await?;
        let is_pending = matches!(one.available, Available::Pending { .. });
        let may_fall_back =
            matches!(one.available, Available::Stuck { .. }) || (is_pending && if_pending == IfPending::UseLastApplied);
        if let Some(version) = last_applied(consumer, reference, &session.env).filter(|_| may_fall_back) {
            one.available = Available::Current(version);
        }
        is_provisional |= is_pending;
        declared.push(one);
    }
    let is_unchanged = |it: &&SchemaConsumerStatus| {
        it.fingerprint.as_deref() == Some(text.fingerprint.as_str()) && satisfies(subject, &declared, &it.references)
    };
    let versions = choose(&declared, status.filter(is_unchanged).map(|it| it.references.as_slice()))?;
    let mut resolved = Vec::new();
    for (one, version) in declared.into_iter().zip(versions) {
        let id = fetch_referenced(connection, (subject, spec.schema_type), &one, Some(version)).await??.id.0;
        let used = ReferenceStatus { name: one.name.clone(), subject: one.subject.clone(), version, id };
        resolved.push((one, used));
    }
    let direct = resolved.iter().map(|(_, it)| StoredReference {
        name: it.name.clone(),
        subject: it.subject.clone(),
        version: Version::new(it.version),
    });
    let references = transitive(subject.as_str(), &direct.collect::<Vec<_>>(), connection).await?;
    let source = Source { schema_type: spec.schema_type, text: text.text.clone(), references, reading: Reading::New };
    Ok(Reader { source, references: resolved, is_provisional })
}

/// The reader of a consumer that uses a registered version.
pub async fn of_version(stored: &Stored, connection: &Connection) -> Result<Reader, Fault> {
    let references = transitive(&stored.subject, &stored.references, connection).await?;
    Ok(Reader { source: Source::stored(stored, references), references: Vec::new(), is_provisional: false })
}

async fn declare(
    consumer: &SchemaConsumer,
    reference: &SchemaReference,
    subject: &Subject,
    session: &Session,
) -> Result<Declared, Fault> {
    let from = (&key_of(consumer), &consumer.spec.registry_ref);
    let (target, available) = match &reference.schema_ref {
        Some(schema) => referent(from, subject, &reference.name, &schema.name, &session.env)?,
        None => (
            reference.subject.clone().unwrap_or_default(),
            pinned_version(reference).map_or(Available::Unknown, Available::Pinned),
        ),
    };
    let mut declared = Declared { name: reference.name.clone(), subject: target, follow: reference.follow, available };
    if declared.available == Available::Unknown {
        let latest =
            fetch_referenced(&session.connection, (subject, consumer.spec.schema_type), &declared, None).await??;
        declared.available = Available::Current(latest.version.number());
    }
    Ok(declared)
}

fn last_applied(consumer: &SchemaConsumer, reference: &SchemaReference, env: &Env) -> Option<i64> {
    let key = key_of(consumer).sibling(&reference.schema_ref.as_ref()?.name);
    env.with_schema(&key, |schema| Some(schema.status.as_ref()?.last_applied.as_ref()?.version))?
}

async fn transitive(subject: &str, direct: &[StoredReference], connection: &Connection) -> Result<Vec<Named>, Fault> {
    let all = references::resolve(subject, direct, connection, None).await?;
    all.map_err(|why| Fault::InvalidText(format!("cannot load the references of this consumer's schema: {why}")))
}
