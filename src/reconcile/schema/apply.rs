//! Runs one step of a plan, and records the result in `Observed` for the next call of `plan`.

use tokio::time::Instant;

use super::decision::{Change, Plan, Step};
use super::observed::{Answer, Applied, ConfigSeen, EngineAnswer, Judged, Observed, RegistrySeen, Sameness};
use super::rejection::Rejection;
use super::state::{SchemaMemory, UnreadWrite};
use super::target::Target;
use super::{evaluate, levels, normalize, observe};
use crate::api::{Level, SchemaType};
use crate::reconcile::conditions::one_line;
use crate::reconcile::error::Trouble;
use crate::reconcile::state::Memory;
use crate::registry::{Candidate, Check, Implementation, Placement, Refusal, Register, RegistryError, Stored};
use crate::schema::{SchemaId, Version};

/// The effect of a step on the registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Nothing was written.
    None,
    /// The registry accepted a schema.
    Registered(Change),
}

/// Carries out a plan that needs a request.
pub async fn apply(plan: &Plan, seen: &mut Observed, target: &Target, memory: &mut Memory<SchemaMemory>) -> Effect {
    match *plan {
        Plan::Act(step) => return apply_step(step, seen, target, memory).await,
        Plan::SetLevel(level) => levels::apply(level, seen, target, &mut memory.own).await,
        Plan::Normalize => {
            seen.settings.normalize_due = false;
            match normalize::apply(target).await {
                Ok(true) => {
                    observe::read(seen, target, memory).await;
                    return Effect::Registered(Change::Next);
                }
                Ok(false) => {}
                Err(error) => seen.registry = RegistrySeen::Away(error),
            }
        }
        _ => {}
    }
    Effect::None
}

/// Evaluates the declared levels that the registry does not enforce, up to the first that fails; then the registry's.
async fn judge_all_levels(
    seen: &mut Observed,
    target: &Target,
    memory: &mut Memory<SchemaMemory>,
) -> Result<Judged, Trouble> {
    let (config, enforced) = (seen.config, seen.known_level().unwrap_or(Level::None));
    for (demanded, declarer) in seen.settings.required.clone().into_iter().filter(|it| !enforced.implies(it.0)) {
        (seen.config, seen.settings.required_by) = (ConfigSeen::NotHeld { demanded }, Some(declarer));
        let judged = evaluate::judge(seen, target, memory).await?;
        if judged.answer != EngineAnswer::Compatible {
            return Ok(judged);
        }
    }
    (seen.config, seen.settings.required_by) = (config, None);
    evaluate::judge(seen, target, memory).await
}

async fn apply_step(step: Step, seen: &mut Observed, target: &Target, memory: &mut Memory<SchemaMemory>) -> Effect {
    match step {
        Step::Judge(_) => {
            match judge_all_levels(seen, target, memory).await {
                Ok(judged) => seen.judged = Some(judged),
                Err(trouble) => settle(seen, memory, Answer::Away(trouble)),
            }
            Effect::None
        }
        Step::Check(change) => {
            let answer = if change == Change::First { Ok(read_text(target).await) } else { check(seen, target).await };
            match answer {
                Ok(answer) => settle(seen, memory, answer),
                Err(Failure(message)) => fail(seen, memory, message),
            }
            doubt_level(seen, target);
            Effect::None
        }
        Step::Register(change) => {
            let effect = register(change, seen, target, memory).await;
            doubt_level(seen, target);
            effect
        }
    }
}

/// If the registry and the engine disagree, the cached global level may be stale.
fn doubt_level(seen: &Observed, target: &Target) {
    let judged = seen.judged_like_registry().map(|judged| judged.answer);
    let disagree = match (&seen.answer, judged) {
        (Some(Answer::Incompatible { .. }), judged) => judged == Some(EngineAnswer::Compatible),
        (Some(Answer::WouldTake), judged) => judged == Some(EngineAnswer::Incompatible),
        _ => false,
    };
    if disagree && seen.reading().is_some_and(|reading| reading.level.own.is_none()) {
        target.session.connection.doubted.notify_one();
    }
}

async fn register(change: Change, seen: &mut Observed, target: &Target, memory: &mut Memory<SchemaMemory>) -> Effect {
    // The read-back timed out, so the write counts as failed and is retried with backoff.
    if let Some(write) = memory.own.unread_write.take() {
        let message = match write.said {
            Some(said) => format!("{said}; the version was not stored"),
            None => "it accepts the schema but does not return it".to_owned(),
        };
        fail(seen, memory, message);
        return Effect::None;
    }
    if let Some(rejection) = &memory.own.rejection
        && let Some(answer) = rejection.answer(seen, target).await
    {
        settle(seen, memory, answer);
        return Effect::None;
    }
    if let Err(error) = target.session.check_writable().await {
        settle(seen, memory, Answer::Away(error));
        return Effect::None;
    }
    let connection = &target.session.connection;
    let result = connection.client.register_submission(&target.subject, target.submission(), change.placement()).await;
    connection.note(&result);
    let answer = match result {
        Ok(Register::Accepted { id }) if ignored_make_latest(change, id, target).await => {
            connection.disable_make_latest();
            observe::read(seen, target, memory).await;
            return Effect::None;
        }
        Ok(Register::Accepted { id }) => {
            accepted(change, id, seen, target, memory).await;
            return Effect::Registered(change);
        }
        Err(RegistryError::OutcomeUnknown { why, .. }) => {
            sent(change, Err(why.to_string()), seen, memory);
            observe::read(seen, target, memory).await;
            return Effect::None;
        }
        Ok(Register::Incompatible(refusal)) => incompatible(refusal, seen, target).await,
        Ok(Register::Invalid { message }) => invalid(message, target).await,
        Ok(Register::ReadOnly { message }) => Answer::ReadOnly { message },
        Ok(Register::Refused { message }) => Answer::Refused { message },
        Ok(Register::CandidateFailed { message }) => {
            fail(seen, memory, failure(message, target));
            return Effect::None;
        }
        Err(error) => Answer::Away(connection.words(&error)),
    };
    memory.own.rejection = Rejection::of(&answer, seen, target).await;
    settle(seen, memory, answer);
    Effect::None
}

/// Confluent Cloud and Confluent up to 7.1.1 both hide their release. Only the latter answers with the old version's id.
async fn ignored_make_latest(change: Change, id: SchemaId, target: &Target) -> bool {
    let (Change::Rollback(version) | Change::Revert(version)) = change else { return false };
    let has_id = |stored: Option<Stored>| stored.is_some_and(|stored| stored.id == id);
    target.session.facts.version.is_none()
        && target.version(version).await.is_ok_and(has_id)
        && target.session.connection.client.latest(&target.subject).await.is_ok_and(|latest| !has_id(latest))
}

/// Reads the subject back after an accepted write. Status reports only what was read.
async fn accepted(
    change: Change,
    id: SchemaId,
    seen: &mut Observed,
    target: &Target,
    memory: &mut Memory<SchemaMemory>,
) {
    sent(change, Ok(id), seen, memory);
    memory.own.taken_as = seen.spec.fingerprint.as_ref().ok().map(|fingerprint| (fingerprint.clone(), id));
    observe::read(seen, target, memory).await;
    if seen.unread_write.is_none() {
        memory.own.failures.forget();
    }
    if let Some(applied) = brought_about(change, id, seen) {
        memory.own.unreported = Some(applied.clone());
        seen.last_applied = Some(applied);
    }
}

/// The version that the accepted schema became, if the read-back shows it.
fn brought_about(change: Change, id: SchemaId, seen: &Observed) -> Option<Applied> {
    let fingerprint = seen.spec.fingerprint.as_ref().ok()?.clone();
    let reading = seen.reading()?;
    let latest = reading.latest.as_ref().filter(|latest| latest.sameness != Sameness::Other);
    if let Some(latest) = latest {
        return Some(latest.applied(fingerprint));
    }
    // Another client may have registered a newer version immediately after ours.
    let version = reading.spec_at.filter(|_| change.placement() == Placement::Append)?;
    Some(Applied { fingerprint, version, id, stored: None })
}

/// Records a write that was or may have been accepted. Both count towards the revert limit.
fn sent(change: Change, answer: Result<SchemaId, String>, seen: &mut Observed, memory: &mut Memory<SchemaMemory>) {
    if matches!(change, Change::Revert(_)) {
        memory.own.reverts.push(seen.now.clone());
        seen.reverts.push(seen.now.clone());
    }
    let Ok(fingerprint) = seen.spec.fingerprint.clone() else { return };
    let (id, said) = (answer.as_ref().ok().copied(), answer.err());
    memory.own.unread_write = Some(UnreadWrite { fingerprint, id, said, change, absent_since: None });
}

/// Records an answer. Any verdict on the candidate resets its failure count.
fn settle(seen: &mut Observed, memory: &mut Memory<SchemaMemory>, answer: Answer) {
    if !matches!(answer, Answer::Away(_)) {
        memory.own.failures.forget();
        seen.failed = None;
    }
    seen.answer = Some(answer);
}

/// Records a registry error for the candidate.
fn fail(seen: &mut Observed, memory: &mut Memory<SchemaMemory>, message: String) {
    let now = Instant::now();
    memory.own.fail(seen, message, now);
    seen.failed = memory.own.failed(seen, now);
    seen.unread_write = None;
}

/// The registry's error message for the candidate.
struct Failure(String);

/// Registries cannot check a first version, so only its text is validated.
async fn read_text(target: &Target) -> Answer {
    match evaluate::why_invalid(target).await {
        Some(message) => Answer::Invalid { message },
        None => Answer::WouldTake,
    }
}

/// Calls the registry's compatibility endpoint.
async fn check(seen: &mut Observed, target: &Target) -> Result<Answer, Failure> {
    let connection = &target.session.connection;
    let Some(level) = seen.reading().map(|reading| reading.level.level) else { return Ok(Answer::WouldTake) };
    // Unlike register, Confluent's check does not inherit metadata, and so compares with the wrong group.
    if let RegistrySeen::Read(reading) = &mut seen.registry {
        reading.can_check &= !connection.client.comparison(&target.subject).await.is_ok_and(|it| it.group.is_some());
    }
    if seen.reading().is_some_and(|reading| !reading.can_check) {
        if !seen.engine_refuses() {
            return Ok(Answer::WouldTake);
        }
        let refusal = Refusal { message: String::new(), violations: Vec::new() };
        return Ok(Answer::Incompatible { refusal, compared: compared(seen, target).await });
    }
    Ok(match connection.track(connection.client.check_submission(&target.subject, target.submission(), level).await) {
        // Without that endpoint, the register call decides.
        Ok(Check::Compatible | Check::Unavailable) => Answer::WouldTake,
        Ok(Check::Incompatible(refusal)) => Answer::Incompatible { refusal, compared: compared(seen, target).await },
        Ok(Check::Invalid { message }) => invalid(message, target).await,
        Ok(Check::CandidateFailed { message }) => return Err(Failure(failure(message, target))),
        Err(trouble) => Answer::Away(trouble),
    })
}

/// Prefers our parser's error, because the registry's is often unclear.
async fn invalid(message: String, target: &Target) -> Answer {
    let message = match evaluate::why_invalid(target).await {
        Some(ours) => format!("{}; registry message: {message}", one_line(&ours, 400)),
        None if is_unrecognised(target) => {
            format!("it detects JSON Schema by \"$schema\", so add that keyword; registry message: {message}")
        }
        None => message,
    };
    Answer::Invalid { message }
}

/// Adds a known cause to the registry's error message.
fn failure(message: String, target: &Target) -> String {
    match target.has_unsupported_draft() {
        true => format!("it compares JSON Schema only up to draft 7; registry message: {message}"),
        false => message,
    }
}

/// Apicurio detects the format itself and ignores `schemaType`.
fn is_unrecognised(target: &Target) -> bool {
    let Candidate { schema_type, text, .. } = &target.candidate;
    let finds_out = target.session.facts.implementation == Implementation::Apicurio;
    finds_out && *schema_type == SchemaType::Json && !text.contains("\"$schema\"")
}

/// If a rejection has no details, gets them from a verbose check.
async fn incompatible(mut refusal: Refusal, seen: &Observed, target: &Target) -> Answer {
    let client = &target.session.connection.client;
    let level = seen.reading().map(|reading| reading.level.level);
    if let (true, true, Some(level)) = (refusal.violations.is_empty(), client.capabilities().check_gives_reasons, level)
        && let Ok(Check::Incompatible(explained)) =
            client.check_submission(&target.subject, target.submission(), level).await
        && !explained.violations.is_empty()
    {
        refusal.violations = explained.violations;
    }
    Answer::Incompatible { refusal, compared: compared(seen, target).await }
}

/// The versions that the level compares with.
async fn compared(seen: &Observed, target: &Target) -> Vec<Version> {
    if let Some(judged) = seen.judged_like_registry().filter(|judged| !judged.compared.is_empty()) {
        return judged.compared.clone();
    }
    let Some(reading) = seen.reading() else { return Vec::new() };
    let latest = || reading.latest.iter().map(|latest| latest.version).collect();
    if !reading.level.level.is_transitive() {
        return latest();
    }
    target.versions().await.unwrap_or_else(|_| latest())
}
