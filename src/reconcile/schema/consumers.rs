//! Judges a Schema's change against the consumers of its subject. Reads only.
//!
//! This reads the consumers' specs, not their statuses, so the order in which the resources of one apply are reconciled
//! does not matter.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::blocking_consumers::{self, Identification};
use super::observed::ConsumerVerdicts;
use super::{Observed, SchemaState, Target};
use crate::api::{Enforcement, Reason, Schema, SchemaConsumer, SchemaStatus};
use crate::reconcile::consumer::impact::{self, AffectedConsumer, Consumer, ParsedChange, Predecessors};
use crate::reconcile::consumer::loader::{LoadedConsumer, Loader};
use crate::reconcile::consumer::source::ConsumerSchema;
use crate::reconcile::history::{self, Texts, references};
use crate::reconcile::index::consumer_index::stamp;
use crate::reconcile::index::consumers::Producer;
use crate::reconcile::{ObjectKey, Result, Session, key_of};
use crate::registry::Stored;
use crate::schema::{Reading, Subject, Version};

/// The number of consumers that are loaded and judged together. Bounds memory.
const BATCH: usize = 32;
/// A consumer whose reconcile failed is polled this many times less often than one that awaits its reconcile.
const FAILED_POLL_FACTOR: u32 = 15;

/// The consumers of a Schema's subject, each with a hash that changes when its verdict may change.
fn find(schema: &Schema, subject: &Subject, session: &Session) -> Vec<(Consumer, u64)> {
    let producer = producer(schema, subject, session);
    let mut found = Vec::new();
    for key in session.env.consumers(&producer) {
        let stamp = session.env.with_consumer(&key, stamp).unwrap_or_default();
        found.push((as_seen_by(&producer, key, session), stamp));
    }
    found
}

/// The consumers with `enforcement: Block` that read or reference a subject, whether or not they can be evaluated.
pub fn blocking(schema: &Schema, subject: &Subject, session: &Session) -> Vec<Consumer> {
    let producer = producer(schema, subject, session);
    let all = [session.env.consumers(&producer), session.env.referring_consumers(&producer)].concat();
    let all = all.into_iter().map(|key| as_seen_by(&producer, key, session));
    all.filter(|consumer| consumer.enforcement == Enforcement::Block).collect()
}

pub fn producer<'a>(schema: &Schema, subject: &'a Subject, session: &'a Session) -> Producer<'a> {
    Producer { key: key_of(schema), registry: &session.connection.resource, subject: subject.without_default_context() }
}

/// Describes a consumer, with the enforcement that it has for this producer.
fn as_seen_by(producer: &Producer<'_>, key: ObjectKey, session: &Session) -> Consumer {
    let enforcement = session.env.enforcement_of(&key, producer);
    let cached = session.env.resources.consumer(&key);
    let spec = cached.as_ref().and_then(|cached| cached.0.as_ref().ok()).map(|consumer| &consumer.spec);
    Consumer::new(key, spec, enforcement)
}

/// The consumers that a change is judged against.
#[derive(Default)]
struct SubjectConsumers {
    present: Vec<Consumer>,
    /// The consumers that block the change according to status, and are gone although no deletion was observed.
    missing: Vec<Consumer>,
    /// When to look again, because no watch shows the change that a blocking consumer waits for.
    recheck_in: Option<Duration>,
}

/// Judges the pending change. `before` is the Schema's status.
pub async fn of_candidate(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<ConsumerVerdicts> {
    let env = &target.session.env;
    let present = find(schema, &target.subject, &target.session).into_iter().map(|(consumer, _)| consumer).collect();
    let mut consumers = SubjectConsumers { present, ..SubjectConsumers::default() };
    if env.run.stores_statuses {
        add_recorded_blockers(&mut consumers, schema, before, observed, target, state);
    }

    // A change waits briefly after a blocking consumer is deleted, in case it is recreated. If that happens while we
    // judge, the wait ends although the consumer was not judged. If one is deleted meanwhile, a wait starts. So read
    // the wait before and after, and keep the longer one.
    let wait_before_judging = env.replacement_wait(&target.subject);
    // The planner needs `is_risky` even without known consumers, if some may be about to appear.
    let needs_risk = observed.may_be_tightened.is_some();
    let mut verdicts = ConsumerVerdicts::default();
    if needs_risk || !consumers.present.is_empty() || !consumers.missing.is_empty() {
        let predecessors = match observed.latest() {
            Some(latest) => Some(live_predecessors(latest.version, observed, target, &mut state.caches.texts).await?),
            None => deleted_predecessors(&mut consumers, observed, target).await?,
        };
        if let Some(predecessors) = predecessors {
            verdicts = judge(consumers, predecessors, Reading::New, target).await?;
        }
    }
    Ok(ConsumerVerdicts {
        replacement_wait: wait_before_judging.max(env.replacement_wait(&target.subject)),
        ..verdicts
    })
}

/// Adds the consumers that block the change according to status, but that the index does not list for the subject.
///
/// For example, a restore of the cluster may create the Schema before its consumers. The change must stay blocked.
fn add_recorded_blockers(
    consumers: &mut SubjectConsumers,
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) {
    let session = &target.session;
    let timings = &observed.timings;
    let producer = producer(schema, &target.subject, session);
    let mut waits = Vec::new();
    for (key, contact) in blocking_consumers::recorded(before) {
        if consumers.present.iter().any(|consumer| consumer.key == key) {
            continue;
        }
        if session.env.resources.consumer(&key).is_none() {
            if !session.env.index().consumers.has_seen_deletion(&key) {
                let contact = contact.map(str::to_owned);
                consumers.missing.push(Consumer { contact, ..Consumer::new(key, None, Enforcement::Block) });
            }
            continue;
        }
        // The consumer exists. It keeps blocking until its own status shows which subject it reads.
        let wait = match session.env.with_consumer(&key, blocking_consumers::identification) {
            Some(Identification::Pending) => timings.hold_poll,
            Some(Identification::Failed) => FAILED_POLL_FACTOR * timings.hold_poll,
            Some(Identification::Known) | None => continue,
        };
        let consumer = as_seen_by(&producer, key, session);
        if consumer.enforcement == Enforcement::Block {
            consumers.present.push(consumer);
            waits.push(wait);
        }
    }

    // A missing consumer blocks only for a limited time.
    if consumers.missing.is_empty() {
        state.timers.blocker_missing_since = None;
    } else {
        let missing_for = state.timers.blocker_missing_since.get_or_insert_with(Instant::now).elapsed();
        match timings.missing_holder.checked_sub(missing_for) {
            Some(left) => waits.push(left),
            None => consumers.missing.clear(),
        }
    }
    consumers.recheck_in = waits.into_iter().min();

    // After an invalid edit, the status no longer says which change was held.
    let own = observed.spec.fingerprint.as_ref().ok().map(|own| own.as_str());
    let is_same_change = before.candidate.as_deref().is_none_or(|held| Some(held) == own);
    for consumer in consumers.present.iter_mut().chain(&mut consumers.missing) {
        consumer.has_held = is_same_change && blocking_consumers::may_include(before, &consumer.key);
    }
}

/// Whether the pending change could break a consumer that is not declared yet.
pub async fn may_break_unknown_reader(
    latest: Version,
    observed: &Observed,
    target: &Target,
    texts: &mut Texts,
) -> Result<bool> {
    let predecessors = live_predecessors(latest, observed, target, texts).await?;
    Ok(judge(SubjectConsumers::default(), predecessors, Reading::New, target).await?.is_risky)
}

/// Loads the versions that a change is compared with, for a subject that has live versions.
async fn live_predecessors(
    latest: Version,
    observed: &Observed,
    target: &Target,
    texts: &mut Texts,
) -> Result<Predecessors> {
    let applied = observed.last_applied.as_ref().map(|applied| applied.version);
    // After a revert, the producers write the earlier version again.
    let reverted_to = observed.provenance.accepted_earlier.and_then(|accepted| Version::new(accepted.version));
    let live = predecessors(latest, reverted_to.or(applied), target, texts).await?;
    if applied.is_some_and(|applied| applied <= latest) {
        return Ok(live);
    }

    // The applied version is unknown or was deleted, so the newest soft-deleted version takes its place.
    let Some(number) = highest_deleted_after(Some(latest), target).await? else { return Ok(live) };
    match load_deleted(number, target).await? {
        Some(deleted) => Ok(Predecessors { applied: Some(deleted), ..live }),
        // Applications may write a version that cannot be read, so the predecessors are unknown.
        None => Ok(Predecessors::default()),
    }
}

/// Loads the deleted version that a first version is compared with. None if nothing shows that the subject has had
/// versions. After a permanent delete, drops the consumers that cannot have read any.
async fn deleted_predecessors(
    consumers: &mut SubjectConsumers,
    observed: &Observed,
    target: &Target,
) -> Result<Option<Predecessors>> {
    if let Some(number) = highest_deleted_after(None, target).await? {
        return Ok(Some(Predecessors { latest: load_deleted(number, target).await?, applied: None }));
    }

    let has_applied = observed.last_applied.is_some();
    // The text that was lost is registered again, so nothing changes for its consumers.
    if has_applied && !observed.is_pending() {
        return Ok(None);
    }

    if !has_applied {
        // After a permanent delete, only the consumers' statuses show that there were versions.
        let env = &target.session.env;
        consumers
            .present
            .retain(|consumer| consumer.has_held || env.with_consumer(&consumer.key, has_read_a_version) == Some(true));
        if consumers.present.is_empty() && consumers.missing.is_empty() {
            return Ok(None);
        }
    }
    // There were versions, but their texts are unknown.
    Ok(Some(Predecessors::default()))
}

fn has_read_a_version(consumer: &SchemaConsumer) -> bool {
    consumer.status.as_ref().is_some_and(|status| status.latest_version.is_some())
}

/// Returns the number of the highest soft-deleted version after `latest`, which producers may still write.
async fn highest_deleted_after(latest: Option<Version>, target: &Target) -> Result<Option<i64>> {
    let highest = target.session.connection.highest_version(&target.subject).await?;
    Ok(highest.filter(|highest| latest.is_none_or(|latest| *highest > latest.number())))
}

/// Checks the latest version, which equals the spec, against its predecessors. Cached until an input changes.
pub async fn of_latest(
    schema: &Schema,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<ConsumerVerdicts> {
    let all = find(schema, &target.subject, &target.session);
    let latest = observed.latest().map(|latest| (latest.version, latest.id));
    let key = (latest, all.clone());
    if let Some((cached_key, known)) = state.caches.consumers.as_deref()
        && *cached_key == key
    {
        return Ok(known.clone());
    }

    let is_earlier = |version: &Version| latest.is_some_and(|(latest, _)| *version < latest);
    let Some(previous) = target.versions().await?.into_iter().rfind(is_earlier) else {
        return Ok(ConsumerVerdicts::default());
    };
    let predecessors = predecessors(previous, state.applied_before, target, &mut Texts::default()).await?;
    let consumers = SubjectConsumers {
        present: all.into_iter().map(|(consumer, _)| consumer).collect(),
        ..SubjectConsumers::default()
    };
    let verdicts = judge(consumers, predecessors, Reading::Stored, target).await?;
    state.caches.consumers = if verdicts.affected.is_empty() { None } else { Some(Box::new((key, verdicts.clone()))) };
    Ok(verdicts)
}

/// Loads the version `latest`, and the last applied one if that is older.
async fn predecessors(
    latest: Version,
    applied: Option<Version>,
    target: &Target,
    texts: &mut Texts,
) -> Result<Predecessors> {
    let mut found = Predecessors { latest: load(latest, target, texts).await?, applied: None };
    if let Some(applied) = applied
        && applied < latest
    {
        found.applied = load(applied, target, texts).await?;
    }
    Ok(found)
}

/// Loads a version with its references. None if any of them is gone.
async fn load(version: Version, target: &Target, texts: &mut Texts) -> Result<Option<ConsumerSchema>> {
    let stored = history::stored(&target.session.connection, &target.subject, version, texts).await?;
    load_references(stored, target).await
}

/// Like [`load`], for a soft-deleted version.
async fn load_deleted(number: i64, target: &Target) -> Result<Option<ConsumerSchema>> {
    let stored = target.session.connection.version_even_if_deleted(&target.subject, number).await?;
    load_references(stored, target).await
}

async fn load_references(stored: Option<Stored>, target: &Target) -> Result<Option<ConsumerSchema>> {
    let Some(stored) = stored else { return Ok(None) };
    let connection = &target.session.connection;
    let references = references::resolve(&stored.subject, &stored.references, connection, None).await?;
    Ok(references.ok().map(|references| ConsumerSchema::stored(&stored, references)))
}

/// Judges the change from `predecessors` to the spec for each consumer. If a comparison fails, the change counts as
/// risky and its consumers as not analysed.
async fn judge(
    consumers: SubjectConsumers,
    predecessors: Predecessors,
    reading: Reading,
    target: &Target,
) -> Result<ConsumerVerdicts> {
    let SubjectConsumers { present, missing, recheck_in } = consumers;
    let Target { session, subject, candidate, .. } = target;
    let mut verdicts = ConsumerVerdicts { is_risky: true, recheck_in, ..ConsumerVerdicts::default() };
    let Ok(references) = target.referenced().await? else {
        verdicts.affected = unanalysed(&[present, missing].concat());
        impact::sort(&mut verdicts.affected);
        return Ok(verdicts);
    };

    let new = ConsumerSchema { schema_type: candidate.schema_type, text: candidate.text.clone(), references, reading };
    let schemas = Arc::new(ComparedSchemas { predecessors, new });
    let shared = schemas.clone();
    verdicts.is_risky = session.blocking(move || shared.is_risky()).await.unwrap_or(true);

    if !missing.is_empty() {
        let shared = schemas.clone();
        let consumers = missing.clone();
        let affected = session.blocking(move || shared.judge_missing(consumers)).await;
        verdicts.affected = affected.unwrap_or_else(|| unanalysed(&missing));
    }

    let is_pending_change = reading == Reading::New;
    let mut loader = Loader::new(session, subject, schemas.predecessors.latest.as_ref(), is_pending_change);
    for batch in present.chunks(BATCH) {
        let loaded = loader.load(batch).await?;
        verdicts.is_provisional |= loaded.iter().any(is_provisional);
        let shared = schemas.clone();
        let affected = session.blocking(move || shared.judge_loaded(loaded)).await;
        verdicts.affected.extend(affected.unwrap_or_else(|| unanalysed(batch)));
    }
    impact::sort(&mut verdicts.affected);
    Ok(verdicts)
}

fn unanalysed(consumers: &[Consumer]) -> Vec<AffectedConsumer> {
    consumers.iter().cloned().map(AffectedConsumer::unanalysed).collect()
}

/// Whether a Schema that the consumer references may be about to change.
fn is_provisional((_, reader): &LoadedConsumer) -> bool {
    match reader {
        Ok(reader) => reader.is_provisional,
        Err(gap) => gap.reason == Some(Reason::DependencyNotReady),
    }
}

/// Both sides of a change, owned so that blocking threads can share them.
struct ComparedSchemas {
    predecessors: Predecessors,
    new: ConsumerSchema,
}

impl ComparedSchemas {
    fn is_risky(&self) -> bool {
        ParsedChange::new(&self.predecessors, &self.new).is_risky()
    }

    fn judge_missing(&self, consumers: Vec<Consumer>) -> Vec<AffectedConsumer> {
        let change = ParsedChange::new(&self.predecessors, &self.new);
        consumers.into_iter().filter_map(|consumer| change.judge_missing(consumer)).collect()
    }

    fn judge_loaded(&self, loaded: Vec<LoadedConsumer>) -> Vec<AffectedConsumer> {
        let change = ParsedChange::new(&self.predecessors, &self.new);
        let mut affected = Vec::new();
        for (consumer, reader) in loaded {
            let source = reader.as_ref().map(|reader| &reader.source).map_err(|gap| *gap);
            affected.extend(change.judge(consumer, source));
        }
        affected
    }
}
