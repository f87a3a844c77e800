//! Checks one consumer. It reads the registry only if the verdict in status may be outdated.

use std::sync::{Arc, Weak};

use tokio::time::Instant;

use super::fault::Fault;
use super::observed::{ConsumerCheck, Observed, ObservedRollout, SubjectReading};
use super::readability::Writer;
use super::reader::{self, IfPending, Resolver, Text};
use super::subject::CacheUse;
use super::{advice, owner, pods, readability, subject};
use crate::api::{Reason, SchemaConsumer, SchemaConsumerStatus};
use crate::reconcile::common::messages::without_values;
use crate::reconcile::common::missing_registry;
use crate::reconcile::connection::id_check::transient::is_transient;
use crate::reconcile::connection::id_check::{evidence, guard};
use crate::reconcile::{
    Connection, Env, ObjectState, RegistryFailure, Session, Timings, WrittenStatus, key_of, newest,
};
use crate::registry::Priority;
use crate::registry::archive::model::id_space;
use crate::schema::{Fingerprint, Subject};

/// The in-memory state of one consumer between reconciles.
#[derive(Debug, Default)]
pub struct ConsumerState {
    pub written: Option<WrittenStatus<SchemaConsumerStatus>>,
    /// When the verdict in status became outdated. Cleared once a new verdict is written.
    pub outdated_since: Option<Instant>,
    /// The connection that gave or confirmed the verdict.
    connection: Weak<Connection>,
    /// The reason of the current fault, and when it first occurred.
    fault: Option<(Reason, Instant)>,
}

/// Returns the status before this reconcile, and the observation.
pub async fn drive(
    consumer: &SchemaConsumer,
    env: &Arc<Env>,
    state: &mut ObjectState<ConsumerState>,
) -> (SchemaConsumerStatus, Observed) {
    let (key, spec, meta) = (key_of(consumer), &consumer.spec, &consumer.metadata);
    let before = newest(consumer.status.as_ref(), meta.resource_version.as_deref(), state.own.written.as_ref());
    let before = before.unwrap_or_default().into_owned();
    let outdated = env.index().consumers.take_outdated(&key);
    state.own.outdated_since = state.own.outdated_since.max(outdated).max(state.is_requested.then(Instant::now));
    let subject = env
        .consumer_subject(consumer)
        .map_err(|error| error.to_string())
        .and_then(|name| Subject::parse(&name).map_err(|error| error.to_string()));
    let generation = meta.generation.unwrap_or_default();
    state.generation_age(generation, before.observed_generation, Instant::now());

    let (mut fingerprint, paused_by) = (None, env.paused_by(consumer, &spec.registry_ref));
    let name = subject.as_ref().ok().map(ToString::to_string);
    let mut alias_of = before.alias_of.clone().filter(|_| before.subject == name);
    let is_followed = pods::are_followed(consumer, env);
    let mut rollout = if is_followed { ObservedRollout::Unassessed } else { ObservedRollout::NotFollowed };
    let result = async {
        if let Some(by) = paused_by {
            return Ok(ConsumerCheck::Paused(by));
        }
        let subject = subject.clone().map_err(Fault::InvalidSubject)?;
        let text = reader::text(consumer, env).await?;
        fingerprint = text.as_ref().map(|text| text.fingerprint.clone());
        if before.fingerprint.is_some()
            && before.fingerprint.as_deref() != fingerprint.as_ref().map(Fingerprint::as_str)
        {
            state.mark_edited(Instant::now());
        }
        if let Some(assessment) = pods::assess_rollout(consumer, text.as_ref(), Some(&before), env).await {
            rollout = ObservedRollout::Assessed(Box::new(assessment));
        }
        check(consumer, (&subject, text), (&before, &mut alias_of), env, state).await
    };
    let result = result.await;
    let fault = result.as_ref().err().map(Fault::reason);
    let since =
        state.own.fault.take().filter(|known| Some(known.0) == fault).map_or_else(Instant::now, |known| known.1);
    state.own.fault = fault.map(|reason| (reason, since));
    let lasted = env.run.waited(since.elapsed());
    let observed = Observed {
        generation,
        uid: meta.uid.clone(),
        now: env.now(),
        timings: Timings::of(meta),
        registry_name: spec.registry_ref.name.clone(),
        subject: name,
        is_subject_transient: subject.is_ok_and(|subject| is_subject_transient(consumer, &subject, env)),
        alias_of,
        rollout,
        fingerprint,
        enforcement: spec.enforcement,
        spec_advice: advice::of_spec(spec),
        owner: owner::find(consumer, &before, env),
        age: state
            .generation_age(generation, before.observed_generation, Instant::now())
            .filter(|_| env.run.watches_resources),
        result: result.unwrap_or_else(|fault| ConsumerCheck::Failed(fault, lasted)),
    };
    (before, observed)
}

async fn check(
    consumer: &SchemaConsumer,
    (subject, text): (&Subject, Option<Text>),
    (before, alias_of): (&SchemaConsumerStatus, &mut Option<String>),
    env: &Arc<Env>,
    state: &mut ObjectState<ConsumerState>,
) -> Result<ConsumerCheck, Fault> {
    let (key, reference) = (key_of(consumer), &consumer.spec.registry_ref);
    let Some(registry) = env.registry(&key.namespace, reference) else {
        let missed_for = state.missed_for(Instant::now(), env.run);
        let alternatives = missing_registry::alternatives(&key.namespace, reference, env);
        return Ok(ConsumerCheck::RegistryNotFound { missed_for, alternatives });
    };
    state.missed_since = None;
    let registry = registry.0.as_ref().map_err(|invalid| {
        let message = format!("cannot decode SchemaRegistry {:?}: {}", reference.name, without_values(&invalid.error));
        RegistryFailure::permanent(Reason::InvalidResource, message)
    })?;
    env.admit_consumer(registry, &key)?;
    let is_new = before.conditions.is_empty() && !state.is_requested;
    let (connection, state) = (env.connect(registry)?, &mut state.own);
    let is_same = owner::has_verdict(consumer, before)
        && before.subject.as_deref() == Some(subject.as_str())
        && before.fingerprint.as_deref() == text.as_ref().map(|text| text.fingerprint.as_str());
    // Ownership depends on the registry's identity, which the first probe reveals.
    let is_confirmed = async || {
        state.connection.ptr_eq(&Arc::downgrade(&connection))
            || (connection.server().await.is_ok()
                && owner::find(consumer, before, env).is_some_and(|owner| owner.confirms))
    };
    if is_same && state.outdated_since.is_none() && is_confirmed().await {
        state.connection = Arc::downgrade(&connection);
        return Ok(ConsumerCheck::AsBefore);
    }
    let priority = if is_same { Priority::Drift } else { Priority::Change };
    let (session, _) = Session::open(env, connection.clone(), priority).await?;
    // The Schema's status says nothing about older versions.
    let may_rely_on_owner = is_new && consumer.spec.version.or(consumer.spec.oldest_version).is_none();
    let reported = may_rely_on_owner.then(|| owner::find(consumer, before, env)?.reported).flatten();
    let reuse = CacheUse { since: state.outdated_since, reported };
    let result = async {
        // Reading an alias fails, so only then is the subject's config read.
        if alias_of.is_none() {
            match read(consumer, (subject, text.clone()), before, &session, reuse).await {
                Err(fault) if fault.reason() == Reason::InvalidSubject => {
                    let target = connection.alias_target(subject).await?.ok_or(fault)?;
                    *alias_of = Some(target.to_string());
                    return read(consumer, (&target, text), before, &session, reuse).await;
                }
                result => return result,
            }
        }
        let target = connection.alias_target(subject).await?;
        *alias_of = target.as_ref().map(ToString::to_string);
        read(consumer, (target.as_ref().unwrap_or(subject), text), before, &session, reuse).await
    };
    match result.await {
        Ok(reading) => {
            state.connection = Arc::downgrade(&connection);
            // `outdated_since` is cleared once the verdict is written to status.
            state.outdated_since.get_or_insert_with(Instant::now);
            Ok(ConsumerCheck::Read(Box::new(reading)))
        }
        Err(fault) => {
            // The retry must read the registry again instead of reusing the cached read that has just failed.
            state.outdated_since = Some(Instant::now());
            Err(if let Fault::Registry(failure) = fault { connection.classify(failure).await.into() } else { fault })
        }
    }
}

async fn read(
    consumer: &SchemaConsumer,
    (subject, text): (&Subject, Option<Text>),
    before: &SchemaConsumerStatus,
    session: &Session,
    reuse: CacheUse,
) -> Result<SubjectReading, Fault> {
    let epoch = evidence::annotations(&session.connection, &session.env).epoch.unwrap_or_default();
    let read = match subject::read(&consumer.spec, subject, session, reuse).await {
        Err(fault @ Fault::Registry(_)) => return Err(fault),
        read => read,
    };
    // The status is about to forget a higher id, which a rollback may have taken.
    if read.as_ref().ok().map(|read| read.latest.1.0) < before.id && session.connection.watches_ids() {
        let context = id_space(subject.as_str(), session.connection.reader().has_contexts());
        guard::check_highest(&session.connection, &session.env, context).await?;
    }
    let latest = read.as_ref().ok().and_then(|read| read.writers.last()?.source.as_ref().ok());
    let resolver = Resolver { session, subject, latest, if_pending: IfPending::Wait };
    let own = match &text {
        Some(text) => Some(resolver.with_references(consumer, text, Some(before)).await?),
        None => None,
    };
    let subject::SubjectRead { latest, level, writers, reader: registered } = match (read, &own) {
        // An invalid text is reported first, because waiting for the subject would not help.
        (Err(fault @ Fault::SubjectMissing(_)), Some(own)) => {
            let source = own.source.clone();
            let invalid = session.blocking(move || readability::parse_reader(&source, None).err()).await;
            return Err(invalid.flatten().unwrap_or(fault));
        }
        (read, _) => read?,
    };
    let reader::Reader { source, references, .. } = match (own, registered) {
        (Some(own), _) => own,
        (None, Some(stored)) => reader::of_version(&stored, &session.connection).await?,
        (None, None) => return Err(Fault::InvalidText("spec.version must be at least 1".to_owned())),
    };
    let versions = writers.iter().map(|writer| writer.version).collect();
    let inputs = Arc::new((source, writers));
    let check = async |earlier: Vec<Writer>| {
        let inputs = inputs.clone();
        let checked = session.blocking(move || readability::check(&inputs.0, &inputs.1, &earlier)).await;
        checked.unwrap_or_else(|| {
            Err(Fault::InvalidText("the check of this schema failed, which is a bug in the operator".to_owned()))
        })
    };
    let mut readability = check(Vec::new()).await?;
    // The versions before the latest show whether a field was taken away, or has not been added yet.
    if readability.lacks_field {
        let earlier = subject::before(latest.0, subject, session).await?;
        if !earlier.is_empty() {
            readability = check(earlier).await?;
        }
    }
    let mut fields = None;
    if pods::are_followed(consumer, &session.env) {
        fields = session.blocking(move || inputs.0.declared_fields()).await.flatten();
    }
    Ok(SubjectReading { latest, epoch, level, versions, references, readability, fields })
}

fn is_subject_transient(consumer: &SchemaConsumer, subject: &Subject, env: &Env) -> bool {
    let registry = key_of(consumer).registry(&consumer.spec.registry_ref);
    env.with_registry(&registry, |registry| is_transient(registry, subject.without_default_context(), env))
        == Some(true)
}
