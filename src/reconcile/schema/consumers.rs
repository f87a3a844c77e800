//! Judges a Schema's change against the consumers of its subject. Reads only.
//!
//! It reads their specs, not their statuses, so the order in which the resources of one apply are reconciled does not
//! matter.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::holders::{self, Identification};
use super::observed::ConsumerVerdicts;
use super::{Observed, SchemaState, Target};
use crate::api::{Enforcement, Reason, Schema, SchemaConsumer, SchemaStatus};
use crate::reconcile::consumer::impact::{self, Affected, Change, Consumer, Predecessors};
use crate::reconcile::consumer::loader::{Loaded, Loader};
use crate::reconcile::consumer::source::Source;
use crate::reconcile::history::{self, Texts, references};
use crate::reconcile::index::consumer_index::stamp;
use crate::reconcile::index::consumers::Producer;
use crate::reconcile::{ObjectKey, Result, RunMode, Session, key_of};
use crate::registry::Stored;
use crate::schema::{Reading, Subject, Version};

/// The number of consumers that are loaded and judged together. Bounds memory.
const BATCH: usize = 32;

/// The consumers of a Schema's subject, each with a hash that changes when its verdict may change.
fn find(schema: &Schema, subject: &Subject, session: &Session) -> Vec<(Consumer, u64)> {
    let (env, producer) = (&session.env, producer(schema, subject, session));
    let describe = |key: ObjectKey| {
        let stamp = env.with_consumer(&key, stamp).unwrap_or_default();
        (as_seen_by(&producer, key, session), stamp)
    };
    env.consumers(&producer).into_iter().map(describe).collect()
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

fn as_seen_by(producer: &Producer<'_>, key: ObjectKey, session: &Session) -> Consumer {
    let enforcement = session.env.enforcement_of(&key, producer);
    let cached = session.env.resources.consumer(&key);
    let spec = cached.as_ref().and_then(|cached| cached.0.as_ref().ok()).map(|consumer| &consumer.spec);
    Consumer::new(key, spec, enforcement)
}

/// The consumers that a change is judged against.
#[derive(Default)]
struct Readers {
    present: Vec<Consumer>,
    /// The recorded holders that are gone, although nobody was seen to delete them.
    missing: Vec<Consumer>,
    /// When to look again, because no watch shows the change that a recorded holder waits for.
    recheck_in: Option<Duration>,
}

/// Judges the pending change. `before` is the Schema's status.
pub async fn of_candidate(
    (schema, before): (&Schema, &SchemaStatus),
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<ConsumerVerdicts> {
    let env = &target.session.env;
    let present = find(schema, &target.subject, &target.session).into_iter().map(|(consumer, _)| consumer).collect();
    let mut readers = Readers { present, ..Readers::default() };
    if env.mode == RunMode::Continuous {
        add_recorded_holders(&mut readers, (schema, before), observed, target, state);
    }
    // A consumer can be recreated during the judging, or deleted during it, so the wait is read on both sides.
    let earlier_wait = env.replacement_wait(&target.subject);
    let needs_risk = observed.may_be_tightened.is_some() || observed.consumers.are_hidden;
    let mut verdicts = ConsumerVerdicts::default();
    if needs_risk || !readers.present.is_empty() || !readers.missing.is_empty() {
        let applied = observed.last_applied.as_ref().map(|applied| applied.version);
        let predecessors = match observed.latest() {
            Some(latest) => {
                let mut found = predecessors(Some(latest.version), applied, target, &mut state.texts).await?;
                if applied.is_none_or(|applied| applied > latest.version) {
                    match highest_after(Some(latest.version), target).await? {
                        // The live versions alone do not show what producers write.
                        Some(None) => found = Predecessors::default(),
                        deleted => found.applied = deleted.flatten(),
                    }
                }
                Some(found)
            }
            None => deleted_predecessors(&mut readers, observed, target).await?,
        };
        if let Some(predecessors) = predecessors {
            verdicts = judge(readers, predecessors, Reading::New, target).await?;
        }
    }
    Ok(ConsumerVerdicts { replacement_wait: earlier_wait.max(env.replacement_wait(&target.subject)), ..verdicts })
}

/// Applies the record in status: a hold lasts until something releases it.
fn add_recorded_holders(
    readers: &mut Readers,
    (schema, before): (&Schema, &SchemaStatus),
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) {
    let (session, timings) = (&target.session, &observed.timings);
    let producer = producer(schema, &target.subject, session);
    let mut waits = Vec::new();
    for (key, contact) in holders::recorded(before) {
        if readers.present.iter().any(|consumer| consumer.key == key) {
            continue;
        }
        if session.env.resources.consumer(&key).is_none() {
            if !session.env.index().consumers.has_seen_deletion(&key) {
                let contact = contact.map(str::to_owned);
                readers.missing.push(Consumer { contact, ..Consumer::new(key, None, Enforcement::Block) });
            }
            continue;
        }
        let wait = match session.env.with_consumer(&key, holders::identification) {
            Some(Identification::Pending) => timings.hold_poll,
            Some(Identification::Failed) => 15 * timings.hold_poll,
            Some(Identification::Known) | None => continue,
        };
        let consumer = as_seen_by(&producer, key, session);
        if consumer.enforcement == Enforcement::Block {
            readers.present.push(consumer);
            waits.push(wait);
        }
    }
    if readers.missing.is_empty() {
        state.holder_missing_since = None;
    } else {
        let missing_for = state.holder_missing_since.get_or_insert_with(Instant::now).elapsed();
        match timings.missing_holder.checked_sub(missing_for) {
            Some(left) => waits.push(left),
            None => readers.missing.clear(),
        }
    }
    readers.recheck_in = waits.into_iter().min();
    // After an invalid edit, the status no longer says which change was held.
    let own = observed.spec.fingerprint.as_ref().ok().map(|own| own.as_str());
    let is_same_change = before.candidate.as_deref().is_none_or(|held| Some(held) == own);
    for consumer in readers.present.iter_mut().chain(&mut readers.missing) {
        consumer.has_held = is_same_change && holders::may_include(before, &consumer.key);
    }
}

/// What a first version is compared with. None if nothing shows that the subject has had versions.
async fn deleted_predecessors(
    readers: &mut Readers,
    observed: &Observed,
    target: &Target,
) -> Result<Option<Predecessors>> {
    if let Some(latest) = highest_after(None, target).await? {
        return Ok(Some(Predecessors { latest, applied: None }));
    }
    let (session, has_applied) = (&target.session, observed.last_applied.is_some());
    // The text that was lost is registered again, so nothing changes for its readers.
    if has_applied && !observed.is_pending() {
        return Ok(None);
    }
    // After a permanent delete, only the statuses know.
    let has_read = |own: &SchemaConsumer| own.status.as_ref().is_some_and(|status| status.latest_version.is_some());
    let counts = |consumer: &Consumer| {
        has_applied || consumer.has_held || session.env.with_consumer(&consumer.key, has_read) == Some(true)
    };
    readers.present.retain(counts);
    Ok((has_applied || !readers.present.is_empty() || !readers.missing.is_empty()).then(Predecessors::default))
}

/// The highest soft-deleted version after `latest`, which producers may still write. The inner None cannot be loaded.
async fn highest_after(latest: Option<Version>, target: &Target) -> Result<Option<Option<Source>>> {
    let (connection, subject) = (&target.session.connection, &target.subject);
    let highest = connection.highest_version(subject).await?;
    let Some(number) = highest.filter(|highest| Some(*highest) > latest.map(Version::number)) else { return Ok(None) };
    source(connection.version_even_if_deleted(subject, number).await?, target).await.map(Some)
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
    if let Some((_, known)) = state.consumers.as_deref().filter(|(known, _)| *known == key) {
        return Ok(known.clone());
    }
    let is_earlier = |version: &Version| latest.is_some_and(|(latest, _)| *version < latest);
    let Some(previous) = target.versions().await?.into_iter().rfind(is_earlier) else {
        return Ok(ConsumerVerdicts::default());
    };
    let predecessors = predecessors(Some(previous), state.applied_before, target, &mut Texts::default()).await?;
    let readers = Readers { present: all.into_iter().map(|(consumer, _)| consumer).collect(), ..Readers::default() };
    let verdicts = judge(readers, predecessors, Reading::Stored, target).await?;
    state.consumers = (!verdicts.affected.is_empty()).then(|| Box::new((key, verdicts.clone())));
    Ok(verdicts)
}

async fn predecessors(
    latest: Option<Version>,
    applied: Option<Version>,
    target: &Target,
    texts: &mut Texts,
) -> Result<Predecessors> {
    let applied = applied.filter(|applied| Some(*applied) < latest);
    Ok(Predecessors { latest: load(latest, target, texts).await?, applied: load(applied, target, texts).await? })
}

/// Loads a version with its references. None if any of them is gone.
async fn load(version: Option<Version>, target: &Target, texts: &mut Texts) -> Result<Option<Source>> {
    let (Some(version), connection) = (version, &target.session.connection) else { return Ok(None) };
    source(history::stored(connection, &target.subject, version, texts).await?, target).await
}

async fn source(stored: Option<Stored>, target: &Target) -> Result<Option<Source>> {
    let (Some(stored), connection) = (stored, &target.session.connection) else { return Ok(None) };
    let references = references::resolve(&stored.subject, &stored.references, connection, None).await?;
    Ok(references.ok().map(|references| Source::stored(&stored, references)))
}

async fn judge(
    Readers { present: all, missing, recheck_in }: Readers,
    predecessors: Predecessors,
    reading: Reading,
    target: &Target,
) -> Result<ConsumerVerdicts> {
    let Target { session, subject, candidate, .. } = target;
    let unanalysed = |batch: &[Consumer]| batch.iter().cloned().map(Affected::unanalysed).collect::<Vec<_>>();
    let mut verdicts = ConsumerVerdicts { is_risky: true, recheck_in, ..ConsumerVerdicts::default() };
    let Ok(references) = target.referenced().await? else {
        verdicts.affected = unanalysed(&[all, missing].concat());
        impact::sort(&mut verdicts.affected);
        return Ok(verdicts);
    };
    let new = Source { schema_type: candidate.schema_type, text: candidate.text.clone(), references, reading };
    let sources = Arc::new((predecessors, new));
    let shared = sources.clone();
    verdicts.is_risky = session.blocking(move || Change::new(&shared.0, &shared.1).is_risky()).await.unwrap_or(true);
    if !missing.is_empty() {
        let (shared, holders) = (sources.clone(), missing.clone());
        let work = move || {
            let change = Change::new(&shared.0, &shared.1);
            holders.into_iter().filter_map(|holder| change.judge_missing(holder)).collect::<Vec<_>>()
        };
        verdicts.affected = session.blocking(work).await.unwrap_or_else(|| unanalysed(&missing));
    }
    let mut loader = Loader::new(session, subject, sources.0.latest.as_ref(), reading == Reading::New);
    for batch in all.chunks(BATCH) {
        let (readers, shared) = (loader.load(batch).await?, sources.clone());
        verdicts.is_provisional |= readers.iter().any(|(_, reader)| match reader {
            Ok(reader) => reader.is_provisional,
            Err(gap) => gap.reason == Some(Reason::DependencyNotReady),
        });
        let work = move || {
            let change = Change::new(&shared.0, &shared.1);
            let judge = |(consumer, reader): Loaded| {
                change.judge(consumer, reader.as_ref().map(|reader| &reader.source).map_err(|gap| *gap))
            };
            readers.into_iter().filter_map(judge).collect::<Vec<_>>()
        };
        verdicts.affected.extend(session.blocking(work).await.unwrap_or_else(|| unanalysed(batch)));
    }
    impact::sort(&mut verdicts.affected);
    Ok(verdicts)
}
