//! Loads the schema that a consumer reads with. The consumer's own reconcile and its producer's both use this.

use std::sync::Arc;

use super::fault::Fault;
use super::owner;
use super::pins::{self, VersionsInStatus};
use super::source::ConsumerSchema;
use crate::api::{
    ReferenceStatus, SchemaConsumer, SchemaConsumerSpec, SchemaConsumerStatus, SchemaReference, SchemaType,
};
use crate::reconcile::history::references::{self, NamedReference};
use crate::reconcile::schema::canonical::read_form;
use crate::reconcile::schema::observe::referents::referent;
use crate::reconcile::schema::observe::resolve::fetch_referenced;
use crate::reconcile::schema::references::{AvailableVersion, DeclaredReference, pinned_version};
use crate::reconcile::{Connection, Env, InputError, Session, key_of};
use crate::registry::{Stored, StoredReference};
use crate::schema::encoding::without_mark;
use crate::schema::{
    CanonicalForm, Fingerprint, Reading, Subject, Version, comment_hides_definitions, is_plainly_another_type,
};

/// A consumer's own schema text.
#[derive(Clone, Debug)]
pub struct Text {
    pub text: Arc<str>,
    pub fingerprint: Fingerprint,
}

/// A consumer's schema, and the versions that its references resolved to.
pub struct Reader {
    pub source: ConsumerSchema,
    pub references: Vec<(DeclaredReference, ReferenceStatus)>,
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
        None => without_mark(&spec.schema).into(),
    };
    if spec.schema_type == SchemaType::Protobuf && comment_hides_definitions(&text) {
        return Err(InputError::FoldedComment.into());
    }
    match read_form(spec.schema_type, &text, env).await {
        Ok(form) => Ok(Some(Text { fingerprint: with_imports(form, spec, env).await?.fingerprint(), text })),
        Err(error) => {
            Err(Fault::InvalidText(is_plainly_another_type(spec.schema_type, &text).unwrap_or(error).to_string()))
        }
    }
}

/// Makes the imports part of a form, and so of its fingerprint.
async fn with_imports(form: CanonicalForm, spec: &SchemaConsumerSpec, env: &Env) -> Result<CanonicalForm, Fault> {
    let mut fingerprints = serde_json::Map::new();
    for import in &spec.imports {
        let invalid = |error| Fault::InvalidText(format!("import {:?}: {error}", import.name));
        let text = without_mark(&import.schema);
        let fingerprint = read_form(spec.schema_type, text, env).await.map_err(invalid)?.fingerprint();
        fingerprints.insert(import.name.clone(), fingerprint.as_str().into());
    }
    Ok(form.with_contract(fingerprints))
}

/// Resolves the references of one subject's consumers.
#[derive(Clone, Copy)]
pub struct Resolver<'a> {
    pub session: &'a Session,
    pub subject: &'a Subject,
    /// The subject's latest version.
    pub latest: Option<&'a ConsumerSchema>,
    pub if_pending: IfPending,
}

impl Resolver<'_> {
    /// A consumer's text with its references. `status` has the versions that they resolved to before.
    pub async fn with_references(
        &self,
        consumer: &SchemaConsumer,
        text: &Text,
        status: Option<&SchemaConsumerStatus>,
    ) -> Result<Reader, Fault> {
        let (declared, is_provisional) = self.declare_all(consumer).await?;
        let recorded = VersionsInStatus {
            references: status.map_or(&[], |status| &status.references),
            is_same_text: status.and_then(|status| status.fingerprint.as_deref()) == Some(text.fingerprint.as_str()),
            is_same_spec: status.is_some_and(|status| owner::has_verdict(consumer, status)),
        };
        let choose = |latest| pins::choose(self.subject, &declared, recorded, latest);
        let (versions, newest) = (choose(self.latest)?, choose(None));
        let mut reader = self.load(consumer, text, &declared, &versions).await?;
        // A text that needs a newer type was not built with the versions that the subject uses.
        if let Some(newest) = newest.ok().filter(|newest| *newest != versions) {
            let source = reader.source.clone();
            if self.session.blocking(move || source.parse().is_err()).await == Some(true) {
                reader = self.load(consumer, text, &declared, &newest).await?;
            }
        }
        Ok(Reader { is_provisional, ..reader })
    }

    /// The references of a consumer, and whether one of their Schemas is about to change.
    async fn declare_all(&self, consumer: &SchemaConsumer) -> Result<(Vec<DeclaredReference>, bool), Fault> {
        let (mut declared, mut is_provisional) = (Vec::new(), false);
        for reference in &consumer.spec.references {
            let mut one = declare(consumer, reference, self.subject, self.session).await?;
            let is_pending = matches!(one.available, AvailableVersion::Pending { .. });
            let may_fall_back = matches!(one.available, AvailableVersion::Stuck { .. })
                || (is_pending && self.if_pending == IfPending::UseLastApplied);
            if let Some(version) = last_applied(consumer, reference, &self.session.env).filter(|_| may_fall_back) {
                one.available = AvailableVersion::Current(version);
            }
            is_provisional |= is_pending;
            declared.push(one);
        }
        Ok((declared, is_provisional))
    }

    async fn load(
        &self,
        consumer: &SchemaConsumer,
        text: &Text,
        declared: &[DeclaredReference],
        versions: &[i64],
    ) -> Result<Reader, Fault> {
        let (connection, schema_type) = (&self.session.connection, consumer.spec.schema_type);
        let mut resolved = Vec::new();
        for (one, &version) in declared.iter().zip(versions) {
            let id = fetch_referenced(connection, (self.subject, schema_type), one, Some(version)).await??.id.0;
            let used = ReferenceStatus { name: one.name.clone(), subject: one.subject.clone(), version, id };
            resolved.push((one.clone(), used));
        }
        let direct = resolved.iter().map(|(_, used)| StoredReference {
            name: used.name.clone(),
            subject: used.subject.clone(),
            version: Version::new(used.version),
        });
        let references = transitive(self.subject.as_str(), &direct.collect::<Vec<_>>(), connection).await?;
        let source = ConsumerSchema { schema_type, text: text.text.clone(), references, reading: Reading::New };
        let source = source.with_imports(&consumer.spec.imports);
        Ok(Reader { source, references: resolved, is_provisional: false })
    }
}

/// The reader of a consumer that uses a registered version.
pub async fn of_version(stored: &Stored, connection: &Connection) -> Result<Reader, Fault> {
    let references = transitive(&stored.subject, &stored.references, connection).await?;
    Ok(Reader { source: ConsumerSchema::stored(stored, references), references: Vec::new(), is_provisional: false })
}

async fn declare(
    consumer: &SchemaConsumer,
    reference: &SchemaReference,
    subject: &Subject,
    session: &Session,
) -> Result<DeclaredReference, Fault> {
    let from = (&key_of(consumer), &consumer.spec.registry_ref);
    let (target, available) = match &reference.schema_ref {
        Some(schema) => referent(from, subject, &reference.name, &schema.name, &session.env)?,
        None => (
            reference.subject.clone().unwrap_or_default(),
            pinned_version(reference).map_or(AvailableVersion::Unknown, AvailableVersion::Pinned),
        ),
    };
    let mut declared = DeclaredReference {
        name: reference.name.clone(),
        subject: target,
        follow: reference.follow,
        available,
        lookup_version: None,
        follows_revert: false,
    };
    if declared.available == AvailableVersion::Unknown {
        let latest =
            fetch_referenced(&session.connection, (subject, consumer.spec.schema_type), &declared, None).await??;
        declared.available = AvailableVersion::Current(latest.version.number());
    }
    Ok(declared)
}

fn last_applied(consumer: &SchemaConsumer, reference: &SchemaReference, env: &Env) -> Option<i64> {
    let key = key_of(consumer).sibling(&reference.schema_ref.as_ref()?.name);
    env.with_schema(&key, |schema| Some(schema.status.as_ref()?.version_in_use()?.0))?
}

async fn transitive(
    subject: &str,
    direct: &[StoredReference],
    connection: &Connection,
) -> Result<Vec<NamedReference>, Fault> {
    let all = references::resolve(subject, direct, connection, None).await?;
    all.map_err(|why| Fault::InvalidText(format!("cannot load the references of this consumer's schema: {why}")))
}
