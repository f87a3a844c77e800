//! Judges a Schema's change against the consumers of its subject. Reads only.
//!
//! It reads their specs, not their statuses, so the order in which the resources of one apply are reconciled does not
//! matter.

use std::collections::HashMap;
use std::sync::Arc;

use futures::{StreamExt, stream};

use super::observed::ConsumerVerdicts;
use super::{Observed, SchemaState, Target};
use crate::api::{Enforcement, Reason, Schema, SchemaConsumer};
use crate::reconcile::consumer::fault::Fault;
use crate::reconcile::consumer::impact::{self, Affected, Change, Consumer, Harm};
use crate::reconcile::consumer::readability::{parse_reader, versions_in_data};
use crate::reconcile::consumer::reader::{self, IfPending, Reader};
use crate::reconcile::consumer::source::Source;
use crate::reconcile::history::{self, Texts, references};
use crate::reconcile::index::consumer_index::stamp;
use crate::reconcile::{ObjectKey, RegistryFailure, Result, Session, key_of};
use crate::registry::Stored;
use crate::schema::{Reading, Subject, Version};

/// The number of consumers that are loaded and judged together. Bounds memory.
const BATCH: usize = 32;
/// The number of consumers whose ConfigMaps and references are read at once.
const CONCURRENCY: usize = 8;

/// The consumers of a Schema's subject, each with a hash that changes when its verdict may change.
pub fn find(schema: &Schema, subject: &Subject, session: &Session) -> Vec<(Consumer, u64)> {
    let all = session.env.consumers(subject.without_default_context(), &session.registry_id());
    as_seen_by(schema, subject, session, all)
}

/// The consumers with `enforcement: Block` that would become invalid, and stop blocking, if this subject were deleted.
pub fn referring(schema: &Schema, subject: &Subject, session: &Session) -> Vec<Consumer> {
    let all = session.env.referring_consumers(subject.without_default_context(), &session.registry_id());
    let all = as_seen_by(schema, subject, session, all).into_iter().map(|(consumer, _)| consumer);
    all.filter(|it| it.enforcement == Enforcement::Block).collect()
}

fn as_seen_by(schema: &Schema, subject: &Subject, session: &Session, all: Vec<ObjectKey>) -> Vec<(Consumer, u64)> {
    let (env, name) = (&session.env, subject.without_default_context());
    let producer = (&key_of(schema), &session.connection.resource);
    let describe = |key: ObjectKey| {
        env.with_consumer(&key, |it| {
            let enforcement = env.enforcement(it, name, producer);
            (Consumer { key: key.clone(), contact: it.spec.contact.clone(), enforcement }, stamp(it))
        })
    };
    all.into_iter().filter_map(describe).collect()
}

/// Judges the pending change against the latest version.
pub async fn of_candidate(
    schema: &Schema,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<ConsumerVerdicts> {
    let all = find(schema, &target.subject, &target.session);
    let awaits_replacement = target.session.env.replacement_wait(&target.subject).is_some();
    let needs_risk = awaits_replacement || observed.may_be_tightened.is_some() || observed.consumers.are_hidden;
    match observed.latest().filter(|_| needs_risk || !all.is_empty()) {
        Some(latest) => judge(all, (latest.version, Reading::New), target, &mut state.texts).await,
        None => Ok(ConsumerVerdicts::default()),
    }
}

/// Checks the latest version, which equals the spec, against its predecessor. Cached until an input changes.
pub async fn of_latest(
    schema: &Schema,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<ConsumerVerdicts> {
    let (all, latest) =
        (find(schema, &target.subject, &target.session), observed.latest().map(|it| (it.version, it.id)));
    let key = (latest, all.clone());
    if let Some((_, known)) = state.consumers.as_deref().filter(|(known, _)| *known == key) {
        return Ok(known.clone());
    }
    let before = target.versions().await?.into_iter().rev().find(|it| Some(*it) < latest.map(|latest| latest.0));
    let verdicts = match before {
        Some(before) => judge(all, (before, Reading::Stored), target, &mut Texts::default()).await?,
        None => ConsumerVerdicts::default(),
    };
    state.consumers = (!verdicts.affected.is_empty()).then(|| Box::new((key, verdicts.clone())));
    Ok(verdicts)
}

async fn judge(
    all: Vec<(Consumer, u64)>,
    (old, reading): (Version, Reading),
    target: &Target,
    texts: &mut Texts,
) -> Result<ConsumerVerdicts> {
    let (Target { session, subject, candidate, .. }, mut verdicts) = (target, ConsumerVerdicts::default());
    let unsupported = |consumer| Affected { consumer, harm: Harm::Unsupported };
    let all: Vec<_> = all.into_iter().map(|(consumer, _)| consumer).collect();
    let (Some(old), Ok(references)) = (version(session, subject, old, texts).await?, target.referenced().await?) else {
        return Ok(ConsumerVerdicts { affected: all.into_iter().map(unsupported).collect(), ..verdicts });
    };
    let new = Source { schema_type: candidate.schema_type, text: candidate.text.clone(), references, reading };
    let (pair, mut loader) = (Arc::new((old, new)), Loader::new(session, subject));
    let shared = pair.clone();
    verdicts.is_risky = session.blocking(move || Change::new(&shared.0, &shared.1).is_risky()).await.unwrap_or(true);
    for batch in all.chunks(BATCH) {
        let (readers, pair) = (loader.load(batch).await?, pair.clone());
        verdicts.is_provisional |= readers.iter().any(|(_, it)| match it {
            Ok(reader) => reader.is_provisional,
            Err(reason) => *reason == Reason::DependencyNotReady,
        });
        let work = move || {
            let change = Change::new(&pair.0, &pair.1);
            let judge = |(consumer, reader): Loaded| {
                change.judge(consumer, reader.as_ref().map(|it| &it.source).map_err(|it| *it))
            };
            readers.into_iter().filter_map(judge).collect::<Vec<_>>()
        };
        let affected = session.blocking(work).await;
        verdicts.affected.extend(affected.unwrap_or_else(|| batch.iter().cloned().map(unsupported).collect()));
    }
    impact::sort(&mut verdicts.affected);
    Ok(verdicts)
}

/// The valid consumers with `enforcement: Block` of a subject whose latest version is `latest`.
pub async fn blocking(schema: &Schema, subject: &Subject, latest: Version, session: &Session) -> Result<Vec<Consumer>> {
    let all = find(schema, subject, session).into_iter().map(|(consumer, _)| consumer);
    let all: Vec<_> = all.filter(|it| it.enforcement == Enforcement::Block).collect();
    if all.is_empty() {
        return Ok(all);
    }
    let latest = version(session, subject, latest, &mut Texts::default()).await?;
    let (mut loader, mut valid) = (Loader::new(session, subject), Vec::new());
    for batch in all.chunks(BATCH) {
        let (readers, latest) = (loader.load(batch).await?, latest.clone());
        let is_valid = move |(_, reader): &Loaded| {
            reader.as_ref().is_ok_and(|it| parse_reader(&it.source, latest.as_ref()).is_ok())
        };
        let work = move || readers.into_iter().filter(is_valid).map(|(consumer, _)| consumer).collect::<Vec<_>>();
        valid.extend(session.blocking(work).await.unwrap_or_else(|| batch.to_vec()));
    }
    Ok(valid)
}

/// Loads a version with its references. None if any of them cannot be read.
async fn version(session: &Session, subject: &Subject, version: Version, texts: &mut Texts) -> Result<Option<Source>> {
    let Some(stored) = history::stored(&session.connection, subject, version, texts).await? else { return Ok(None) };
    let references = references::resolve(&stored.subject, &stored.references, &session.connection, None).await?;
    Ok(references.ok().map(|references| Source::stored(&stored, references)))
}

/// A consumer with its schema, or the reason why it has none.
type Loaded = (Consumer, std::result::Result<Reader, Reason>);

struct Loader<'a> {
    session: &'a Session,
    subject: &'a Subject,
    /// The subject's live versions. Read only once a consumer names a version number.
    live: Option<Vec<Version>>,
    /// The versions that consumers read with.
    registered: HashMap<i32, Stored>,
}

impl<'a> Loader<'a> {
    fn new(session: &'a Session, subject: &'a Subject) -> Loader<'a> {
        Loader { session, subject, live: None, registered: HashMap::new() }
    }

    /// Loads a batch of consumers. Fails if a blocking one is temporarily unreadable, so that the change cannot bypass
    /// it.
    async fn load(&mut self, batch: &[Consumer]) -> Result<Vec<Loaded>> {
        let unpack =
            |it: &Consumer| Some((it.clone(), self.session.env.resources.consumer(&it.key)?.0.as_ref().ok()?.unpack()));
        let all: Vec<_> = batch.iter().filter_map(unpack).collect();
        if self.live.is_none() && all.iter().any(|(_, it)| names_version(it)) {
            self.live = Some(self.session.connection.versions(self.subject).await?);
        }
        for number in all.iter().filter_map(|(_, it)| it.spec.version) {
            let version = self.live.iter().flatten().find(|it| it.number() == i64::from(number));
            if let Some(version) = version.filter(|_| !self.registered.contains_key(&number)) {
                let stored = self.session.connection.version(self.subject, *version).await?;
                self.registered.extend(stored.map(|stored| (number, stored)));
            }
        }
        let this = &*self;
        let load =
            |(consumer, resource): (Consumer, SchemaConsumer)| async move { (consumer, this.reader(&resource).await) };
        let results: Vec<_> = stream::iter(all).map(load).buffered(CONCURRENCY).collect().await;
        let decide = |(consumer, result): (Consumer, std::result::Result<Reader, Fault>)| match result {
            Err(fault) if fault.is_transient() && consumer.enforcement == Enforcement::Block => {
                let message = format!("cannot load the schema of {}: {fault}", consumer.name());
                Err(RegistryFailure::transient(Reason::WaitingForConsumers, message))
            }
            result => Ok((consumer, result.map_err(|fault| fault.reason()))),
        };
        results.into_iter().map(decide).collect()
    }

    async fn reader(&self, consumer: &SchemaConsumer) -> std::result::Result<Reader, Fault> {
        let (Loader { session, subject, live, registered }, spec) = (self, &consumer.spec);
        if let Some(live) = live.as_ref().filter(|_| names_version(consumer)) {
            versions_in_data(spec, subject.as_str(), live, None)?;
        }
        if let Some(text) = reader::text(consumer, &session.env).await? {
            let own = (&text, consumer.status.as_ref());
            return reader::with_references(consumer, own, subject, session, IfPending::UseLastApplied).await;
        }
        let stored = spec
            .version
            .and_then(|it| registered.get(&it))
            .ok_or_else(|| Fault::SubjectMissing(subject.to_string()))?;
        reader::of_version(stored, &session.connection).await
    }
}

fn names_version(consumer: &SchemaConsumer) -> bool {
    consumer.spec.version.or(consumer.spec.oldest_version).is_some()
}
