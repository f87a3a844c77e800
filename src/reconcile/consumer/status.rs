//! Builds the status of a `SchemaConsumer` from the observation. Pure.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;

use super::advice::{OF_SPEC, reference_behind};
use super::fault::Fault;
use super::observed::{ConsumerCheck, Observed, ObservedRollout, SubjectReading};
use super::readability::{advice, describe_versions};
use super::rollout::{Assessment, PodsError, RolloutDelay};
use super::rollout_fields;
use super::rollout_messages::ROLLED_OUT;
use crate::api::{Enforcement, Reason, SchemaConsumerStatus, condition, find_condition};
use crate::codes::Code;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::findings::render;
use crate::reconcile::common::deadline::Deadline;
use crate::reconcile::common::messages::{paused_message, versions, waiting_for_registry};
use crate::reconcile::common::missing_registry;
use crate::reconcile::{ConditionStatus, Progress, Verdict, conditions, frozen, has_reason, one_line};

/// The codes of the advice on enforcement.
const OF_ENFORCEMENT: [Code; 4] =
    [Code::BlockNotAllowed, Code::SubjectNotManaged, Code::RegistryNotWritten, Code::SubjectTransient];

const OTHER_NAMESPACE: &str = "the subject's Schema is in another namespace; ask the registry's owner for an access \
    rule for this subject with resources: [SchemaConsumer] and allow.block: true";

const MAX_MESSAGE: usize = 1024;
const MAX_PROBLEMS: usize = 10;
const MAX_ADVICE: usize = 8;

/// The status to write, or None to keep the current one.
pub fn status(observed: &Observed, before: &SchemaConsumerStatus) -> Option<SchemaConsumerStatus> {
    let Some(verdict) = verdict(observed, before) else {
        // A rollout goes on while the registry is unavailable.
        let is_same_spec =
            before.observed_generation == Some(observed.generation) && before.observed_uid == observed.uid;
        let is_assessed = matches!(observed.rollout, ObservedRollout::Assessed(_));
        return (is_same_spec && is_assessed).then(|| with_rollout(before.clone(), observed, before));
    };
    let fingerprint = observed.fingerprint.as_ref().map(|fingerprint| fingerprint.as_str().to_owned());
    let mut next = match &observed.result {
        ConsumerCheck::Paused(_) => {
            let conditions = frozen(&verdict, &before.conditions, before.observed_generation, &observed.now);
            return Some(SchemaConsumerStatus { conditions, ..before.clone() });
        }
        ConsumerCheck::AsBefore => before.clone(),
        ConsumerCheck::Read(reading) => SchemaConsumerStatus { fingerprint, ..of_reading(reading) },
        // A fault keeps the referenced versions together with the text that they belong to. That way an edit still
        // counts as one afterwards, and a reverted edit does not.
        _ if fingerprint.is_none() || !before.references.is_empty() => SchemaConsumerStatus {
            fingerprint: before.fingerprint.clone(),
            references: before.references.clone(),
            ..SchemaConsumerStatus::default()
        },
        _ => SchemaConsumerStatus { fingerprint, ..SchemaConsumerStatus::default() },
    };
    // That the subject has had a version decides whether its next first version can be held.
    if next.latest_version.is_none() && before.subject == observed.subject {
        next.latest_version = before.latest_version;
        // This may be the only record of the id.
        if !is_subject_out_of_reach(&observed.result) {
            next.id = before.id;
            next.registry_epoch.clone_from(&before.registry_epoch);
        }
    }
    // A Schema records the ids of its subject itself, and its deletion policy may give them up.
    if observed.owner.is_some() {
        next.registry_epoch = None;
    }
    let is_derived = |code: Code| OF_ENFORCEMENT.contains(&code) || OF_SPEC.contains(&code);
    next.advice.retain(|known| !known.code().is_some_and(is_derived));
    next.advice.splice(0..0, enforcement_advice(observed).iter().map(render::advice));
    next.advice.extend(transient_advice(observed).iter().map(render::advice));
    next.advice.extend(observed.spec_advice.iter().map(render::advice));
    let next = SchemaConsumerStatus {
        observed_generation: Some(observed.generation),
        observed_uid: observed.uid.clone(),
        subject: observed.subject.clone(),
        alias_of: observed.alias_of.clone(),
        enforcement: observed
            .owner
            .as_ref()
            .map(|owner| owner.enforcement)
            .or(observed.enforcement)
            .or(Some(Enforcement::Block)),
        waiting_change: observed.owner.as_ref().and_then(|owner| owner.waiting_change.clone()),
        conditions: deadline(observed, before).record(conditions(
            &verdict,
            &before.conditions,
            observed.generation,
            &observed.now,
        )),
        ..next
    };
    let mut next = with_rollout(next, observed, before);
    // The fields alone cause no write, so that an upgrade of the operator changes no status.
    if next != *before {
        record_fields(&mut next, observed);
    }
    Some(next)
}

fn record_fields(next: &mut SchemaConsumerStatus, observed: &Observed) {
    if let ConsumerCheck::Read(reading) = &observed.result
        && let ObservedRollout::Assessed(assessment) = &observed.rollout
        && let Some(record) = &mut next.rollout
    {
        rollout_fields::set(record, reading.fields.as_ref(), assessment.awaited.is_none());
    }
}

/// Sets `status.rollout` and the condition RolledOut. Ready does not depend on them, because rollouts wait for Ready.
fn with_rollout(
    mut next: SchemaConsumerStatus,
    observed: &Observed,
    before: &SchemaConsumerStatus,
) -> SchemaConsumerStatus {
    next.conditions.retain(|known| known.type_ != condition::ROLLED_OUT);
    next.advice.retain(|known| known.code() != Some(Code::PodsNotSelected));
    if let Some(kept) = kept_rollout_condition(observed, before) {
        next.advice.extend(before.advice.iter().find(|known| known.code() == Some(Code::PodsNotSelected)).cloned());
        next.conditions.push(kept.clone());
        return SchemaConsumerStatus { rollout: before.rollout.clone(), ..next };
    }
    let (record, status, reason, message) = match &observed.rollout {
        ObservedRollout::NotFollowed => return SchemaConsumerStatus { rollout: None, ..next },
        ObservedRollout::Unassessed => {
            let message = "the pods are not checked until the schema can be read; see Ready".to_owned();
            (before.rollout.clone(), "Unknown", Reason::RolloutPending, message)
        }
        ObservedRollout::Assessed(assessment) => {
            next.advice.extend(assessment.advice.iter().map(render::advice));
            let record = Some(assessment.record.clone());
            match &assessment.awaited {
                Some(awaited) => (record, "False", awaited.reason(), awaited.to_string()),
                None => (record, "True", Reason::RolledOut, ROLLED_OUT.to_owned()),
            }
        }
    };
    let previous = find_condition(&before.conditions, condition::ROLLED_OUT).filter(|known| known.status == status);
    next.conditions.push(Condition {
        type_: condition::ROLLED_OUT.to_owned(),
        status: status.to_owned(),
        reason: reason.to_string(),
        message: one_line(&message, MAX_MESSAGE),
        observed_generation: Some(observed.generation),
        last_transition_time: previous.map_or(&observed.now, |known| &known.last_transition_time).clone(),
    });
    SchemaConsumerStatus { rollout: record, ..next }
}

/// One failed list changes no condition. A producer lists the pods itself before it registers a change.
fn kept_rollout_condition<'a>(observed: &Observed, before: &'a SchemaConsumerStatus) -> Option<&'a Condition> {
    let ObservedRollout::Assessed(assessment) = &observed.rollout else { return None };
    let Assessment { record, awaited, .. } = &**assessment;
    let is_kept =
        *awaited == Some(RolloutDelay::Unknown(PodsError::Unavailable)) && before.rollout.as_ref() == Some(record);
    find_condition(&before.conditions, condition::ROLLED_OUT)
        .filter(|known| is_kept && known.observed_generation == Some(observed.generation))
}

/// Whether the subject was deleted, or may no longer be read. Its id could then never be confirmed again.
fn is_subject_out_of_reach(result: &ConsumerCheck) -> bool {
    match result {
        ConsumerCheck::Failed(Fault::SubjectMissing(_), _) => true,
        ConsumerCheck::Failed(Fault::Registry(failure), _) => failure.is_of_subject && !failure.is_transient(),
        _ => false,
    }
}

/// What `status.advice` lists after a first reconcile.
pub fn warnings(observed: &Observed) -> Vec<Warning> {
    let mut all = Vec::from_iter(enforcement_advice(observed));
    match &observed.result {
        ConsumerCheck::Paused(_) => return Vec::new(),
        ConsumerCheck::Read(reading) => all.extend(warnings_of_reading(reading)),
        _ => {}
    }
    all.extend(transient_advice(observed).into_iter().chain(observed.spec_advice.iter().cloned()));
    if let ObservedRollout::Assessed(assessment) = &observed.rollout {
        all.extend(assessment.advice.clone());
    }
    all
}

fn warnings_of_reading(reading: &SubjectReading) -> Vec<Warning> {
    let behind = reading.references.iter().filter_map(|(declared, used)| reference_behind(declared, used));
    let mut all: Vec<_> = reading.readability.advice.iter().cloned().chain(behind).collect();
    if all.len() > MAX_ADVICE {
        let more = all.drain(MAX_ADVICE..).count();
        all.push(advice(Code::MoreAdvice, format!("and {more} more warnings, which are not listed"), ""));
    }
    all
}

fn of_reading(reading: &SubjectReading) -> SchemaConsumerStatus {
    SchemaConsumerStatus {
        latest_version: Some(reading.latest.0.number()),
        id: Some(reading.latest.1.0),
        registry_epoch: Some(reading.epoch.clone()),
        level: reading.level,
        checked_versions: Some(versions(&reading.versions)),
        references: reading.references.iter().map(|(_, used)| used.clone()).collect(),
        problems: reading.readability.problems.iter().take(MAX_PROBLEMS).cloned().collect(),
        advice: warnings_of_reading(reading).iter().map(render::advice).collect(),
        ..SchemaConsumerStatus::default()
    }
}

pub fn block_not_allowed() -> Warning {
    advice(Code::BlockNotAllowed, format!("enforcement: Block acts as Warn, because {OTHER_NAMESPACE}"), "")
}

fn only_warns() -> Warning {
    let message = format!("this consumer only warns, because {OTHER_NAMESPACE}, or set enforcement: Warn");
    advice(Code::BlockNotAllowed, message, "")
}

fn enforcement_advice(observed: &Observed) -> Option<Warning> {
    let has_verdict = matches!(observed.result, ConsumerCheck::AsBefore | ConsumerCheck::Read(_));
    match &observed.owner {
        Some(owner) if observed.enforcement.is_none() && owner.is_written_here => {
            (owner.enforcement != Enforcement::Block).then(only_warns)
        }
        // The other causes are reported only to a consumer that asks to block.
        _ if observed.enforcement != Some(Enforcement::Block) => None,
        Some(owner) if !owner.is_written_here => {
            let message = "enforcement: Block cannot hold changes, because this cluster does not write to the \
                           registry; declare this consumer in the cluster that does";
            Some(advice(Code::RegistryNotWritten, message, ""))
        }
        Some(owner) => (owner.enforcement != Enforcement::Block).then(block_not_allowed),
        None => has_verdict.then(|| {
            let message = "enforcement: Block cannot hold changes, because no Schema manages this subject; versions \
                           that other clients register are checked only afterwards";
            advice(Code::SubjectNotManaged, message, "")
        }),
    }
}

/// An edit starts a new wait.
fn deadline(observed: &Observed, before: &SchemaConsumerStatus) -> Deadline {
    let is_edited = before.observed_generation != Some(observed.generation);
    Deadline::of(if is_edited { &[] } else { &before.conditions }, observed.timings.wait_deadline, &observed.now)
}

/// The content of the conditions, or None to keep the current status.
pub fn verdict(observed: &Observed, before: &SchemaConsumerStatus) -> Option<Verdict> {
    let not_ready = |is_stalled, reason, message: Sentence| {
        let progress = if is_stalled { Progress::Stalled } else { Progress::Reconciling };
        Verdict::new(ConditionStatus::False, progress, reason, message)
    };
    let is_same_spec = before.observed_generation == Some(observed.generation) && before.observed_uid == observed.uid;
    let is_same = is_same_spec
        && observed
            .fingerprint
            .as_ref()
            .is_none_or(|fingerprint| before.fingerprint.as_deref() == Some(fingerprint.as_str()));
    // A restart or a new wait must not turn a reported problem back into work in progress.
    let was_stalled = |reason: Reason| {
        is_same_spec
            && find_condition(&before.conditions, condition::STALLED)
                .is_some_and(|stalled| stalled.reason == reason.as_str())
    };
    let unreadable = |message: String| {
        let may_recover =
            grace_left(observed).is_some() || observed.owner.as_ref().is_some_and(|owner| owner.is_changing);
        not_ready((is_same && was_stalled(Reason::Unreadable)) || !may_recover, Reason::Unreadable, message.into())
    };
    let after_deadline = |verdict| deadline(observed, before).apply(verdict, Duration::ZERO, &observed.now);
    let readable = |message: String| Verdict::new(ConditionStatus::True, Progress::Settled, Reason::Readable, message);
    let has_verdict =
        is_same && [Reason::Readable, Reason::Unreadable].iter().any(|reason| has_reason(&before.conditions, *reason));
    Some(match &observed.result {
        ConsumerCheck::Paused(by) => {
            Verdict::new(ConditionStatus::Unknown, Progress::Settled, Reason::Paused, paused_message(Some(by)))
        }
        ConsumerCheck::AsBefore => {
            let message = find_condition(&before.conditions, condition::READY)?.message.clone();
            if has_reason(&before.conditions, Reason::Readable) { readable(message) } else { unreadable(message) }
        }
        ConsumerCheck::RegistryNotFound { missed_for, .. } if *missed_for < observed.timings.missing_registry_grace => {
            return None;
        }
        ConsumerCheck::RegistryNotFound { missed_for, alternatives } => {
            let is_stalled = *missed_for >= observed.timings.missing_timeout || was_stalled(Reason::RegistryNotFound);
            let message = if is_stalled || !alternatives.is_empty() {
                missing_registry::message(&observed.registry_name, alternatives, false)
            } else {
                waiting_for_registry(&observed.registry_name)
            };
            not_ready(is_stalled, Reason::RegistryNotFound, message.into())
        }
        // Keep the verdict during an outage, which the registry resource reports.
        ConsumerCheck::Failed(Fault::Registry(failure), _) if has_verdict && !failure.affects_converged() => {
            return None;
        }
        ConsumerCheck::Failed(fault, _)
            if has_verdict && fault.is_transient() && !matches!(fault, Fault::Registry(_)) =>
        {
            return None;
        }
        ConsumerCheck::Failed(Fault::Registry(failure), _) => after_deadline(Verdict::of(failure)),
        ConsumerCheck::Failed(Fault::SubjectMissing(subject), _) if observed.is_subject_transient => {
            let message = format!("the transient subject {subject:?} has no version, so there is nothing to read yet");
            Verdict::new(ConditionStatus::True, Progress::Settled, Reason::SubjectMissing, message)
        }
        ConsumerCheck::Failed(fault, lasted) => {
            let timed_out = *lasted >= observed.timings.missing_timeout || was_stalled(fault.reason());
            after_deadline(not_ready(fault.is_stalled(timed_out), fault.reason(), fault.message()))
        }
        ConsumerCheck::Read(reading) => match reading.readability.first_problem() {
            Some(message) => unreadable(message),
            None => readable(readable_message(reading, observed.subject.as_deref().unwrap_or_default())),
        },
    })
}

fn transient_advice(observed: &Observed) -> Option<Warning> {
    let ConsumerCheck::Failed(Fault::SubjectMissing(subject), _) = &observed.result else { return None };
    if !observed.is_subject_transient || observed.enforcement == Some(Enforcement::Warn) {
        return None;
    }
    let message = format!(
        "subject {subject:?} has no version, and spec.transientSubjects gives up its ids, so nothing protects this \
         consumer; if it needs old messages, narrow that pattern in the registry resource"
    );
    Some(Warning::new(Code::SubjectTransient, message).within(MAX_MESSAGE))
}

fn readable_message(reading: &SubjectReading, subject: &str) -> String {
    let (all, advice) = (describe_versions(&reading.versions), &reading.readability.advice);
    match advice.iter().any(|advice| advice.code == Code::MayBeUnreadable) {
        true => format!(
            "no known problem with {all} of subject {subject:?}, but the check is incomplete; see status.advice"
        ),
        false if advice.is_empty() => format!("can read {all} of subject {subject:?}"),
        false => format!("can read {all} of subject {subject:?}, but some fields receive no value; see status.advice"),
    }
}

/// The time left for a Schema of the same apply to arrive.
pub fn grace_left(observed: &Observed) -> Option<Duration> {
    observed.timings.grace.checked_sub(observed.age?)
}
