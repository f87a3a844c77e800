//! Runs one step of a plan, and records the result in `Observed` for the next call of `plan`.

use tokio::time::Instant;

use super::decision::{Change, Plan, Step};
use super::observe::{self, levels, normalize};
use super::observed::{Answer, Applied, ConfigView, EngineAnswer, Evaluation, Observed, RegistryView, Sameness};
use super::rejection::CachedRejection;
use super::state::{SchemaState, UnreadWrite};
use super::target::Target;
use super::{contract, evaluate};
use crate::api::{Level, OverrideStatus, SchemaType};
use crate::reconcile::common::conditions::one_line;
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::failure::RegistryFailure;
use crate::registry::contract::Contract;
use crate::registry::{
    Candidate, Cause, Check, Implementation, Placement, Register, RegistryError, Rejection, Stored, Submission, Unknown,
};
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
pub async fn apply(
    plan: &Plan,
    observed: &mut Observed,
    target: &Target,
    state: &mut ObjectState<SchemaState>,
) -> Effect {
    match *plan {
        Plan::Act(step) => return apply_step(step, observed, target, state).await,
        Plan::SetLevel(level) => levels::apply(level, observed, target, &mut state.own).await,
        Plan::Override(change) => return register_unchecked(change, observed, target, state).await,
        Plan::Normalize => {
            observed.settings.normalize_due = false;
            match normalize::apply(target).await {
                Ok(true) => {
                    observe::read(observed, target, state).await;
                    return Effect::Registered(Change::Next);
                }
                Ok(false) => {}
                Err(error) => observed.registry = RegistryView::Away(error),
            }
        }
        _ => {}
    }
    Effect::None
}

/// Lowers the level, registers, and restores the level. The caller has checked that the record is in status.
async fn register_unchecked(
    change: Change,
    observed: &mut Observed,
    target: &Target,
    state: &mut ObjectState<SchemaState>,
) -> Effect {
    let Some(record) = observed.settings.override_record.clone() else { return Effect::None };
    (state.own.rejection, observed.answer) = (None, None);
    let lowered = crate::reconcile::schema::overrides::lower(target, &record).await;
    let effect = if lowered.is_ok() { register(change, observed, target, state).await } else { Effect::None };
    if matches!(observed.answer, Some(Answer::Incompatible { .. } | Answer::Invalid { .. } | Answer::Refused { .. })) {
        (state.own.override_failed, observed.settings.override_failed) = (Some(observed.generation), true);
    }
    // The engine's rejection is expected, and not a disagreement with the registry.
    observed.judged.iter_mut().for_each(|it| it.is_of_candidate = false);
    match crate::reconcile::schema::overrides::restore(&target.session, &target.subject, &record).await.and(lowered) {
        Ok(()) => {
            observed.settings.override_record = Some(OverrideStatus { restore_level: None, inherited: None, ..record })
        }
        Err(failure) => {
            observed.registry = RegistryView::Away(RegistryFailure { passes: true, is_of_subject: true, ..failure })
        }
    }
    effect
}

/// Evaluates the declared levels that the registry does not enforce, up to the first that fails; then the registry's.
async fn evaluate_all_levels(
    observed: &mut Observed,
    target: &Target,
    state: &mut ObjectState<SchemaState>,
) -> Result<Evaluation, RegistryFailure> {
    let (config, enforced) = (observed.config, observed.known_level().unwrap_or(Level::None));
    for (declared, declarer) in observed.settings.required.clone().into_iter().filter(|it| !enforced.implies(it.0)) {
        (observed.config, observed.settings.required_by) = (ConfigView::NotHeld { demanded: declared }, Some(declarer));
        let evaluation = evaluate::evaluate(observed, target, state).await?;
        if evaluation.answer != EngineAnswer::Compatible {
            return Ok(evaluation);
        }
    }
    (observed.config, observed.settings.required_by) = (config, None);
    evaluate::evaluate(observed, target, state).await
}

async fn apply_step(
    step: Step,
    observed: &mut Observed,
    target: &Target,
    state: &mut ObjectState<SchemaState>,
) -> Effect {
    match step {
        Step::Judge(_) => {
            match evaluate_all_levels(observed, target, state).await {
                Ok(evaluation) => observed.judged = Some(evaluation),
                Err(failure) => record_answer(observed, state, Answer::Away(failure)),
            }
            Effect::None
        }
        Step::Check(change) => {
            let answer =
                if change == Change::First { Ok(read_text(target).await) } else { check(observed, target).await };
            match answer {
                Ok(answer) => record_answer(observed, state, answer),
                Err(Failure(message)) => fail(observed, state, message),
            }
            refresh_level_on_disagreement(observed, target);
            Effect::None
        }
        Step::Register(change) => {
            let effect = register(change, observed, target, state).await;
            refresh_level_on_disagreement(observed, target);
            effect
        }
    }
}

/// If the registry and the engine disagree, the cached global level may be stale.
fn refresh_level_on_disagreement(observed: &Observed, target: &Target) {
    let evaluation = observed.judged_like_registry().map(|evaluation| evaluation.answer);
    let disagree = match (&observed.answer, evaluation) {
        (Some(Answer::Incompatible { .. }), evaluation) => evaluation == Some(EngineAnswer::Compatible),
        (Some(Answer::WouldTake), evaluation) => evaluation == Some(EngineAnswer::Incompatible),
        _ => false,
    };
    if disagree && observed.reading().is_some_and(|reading| reading.level.own.is_none()) {
        target.session.connection.global_stale.notify_one();
    }
}

async fn register(
    change: Change,
    observed: &mut Observed,
    target: &Target,
    state: &mut ObjectState<SchemaState>,
) -> Effect {
    // The read-back timed out, so the write counts as failed and is retried with backoff.
    if let Some(write) = state.own.unread_write.take() {
        if write.timed_out {
            target.timed_out.set();
        }
        let message = match write.said {
            Some(said) => format!("{said}; the version was not stored"),
            None => "it accepts the schema but does not return it".to_owned(),
        };
        fail(observed, state, message);
        return Effect::None;
    }
    if let Some(rejection) = &state.own.rejection
        && let Some(answer) = rejection.answer(observed, target).await
    {
        record_answer(observed, state, answer);
        return Effect::None;
    }
    let latest = observed.reading().and_then(|it| it.latest.as_ref()).map(|it| it.version);
    let prepared = async {
        target.session.check_writable().await?;
        contract_to_send(observed, target, latest).await
    };
    let contract = match prepared.await {
        Ok(contract) => contract,
        Err(error) => {
            record_answer(observed, state, Answer::Away(error));
            return Effect::None;
        }
    };
    let (connection, submission) =
        (&target.session.connection, Submission { contract: Some(&contract), ..target.submission() });
    let result = connection.client.register_submission(&target.subject, submission, change.placement()).await;
    connection.record(&result);
    let answer = match result {
        Ok(Register::Accepted { id }) if ignored_make_latest(change, id, target).await => {
            connection.disable_make_latest();
            observe::read(observed, target, state).await;
            return Effect::None;
        }
        Ok(Register::Accepted { id }) => {
            accepted(change, id, observed, target, state).await;
            return Effect::Registered(change);
        }
        Err(RegistryError::OutcomeUnknown { why, .. }) => {
            record_write(change, Err(why), observed, state);
            observe::read(observed, target, state).await;
            return Effect::None;
        }
        Ok(Register::Incompatible(refusal)) => incompatible(refusal, observed, target).await,
        Ok(Register::Invalid { message }) => invalid(message, target).await,
        Ok(Register::ReadOnly { message }) => Answer::ReadOnly { message },
        Ok(Register::Refused { message }) => Answer::Refused { message },
        Ok(Register::CandidateFailed { message }) => {
            fail(observed, state, failure(message, target));
            return Effect::None;
        }
        Err(error) => Answer::Away(connection.describe(&error)),
    };
    state.own.rejection = CachedRejection::of(&answer, observed, target).await.map(Box::new);
    record_answer(observed, state, answer);
    Effect::None
}

/// The contract for a register request. Empty for registries without contracts, some of which reject the keys.
async fn contract_to_send(
    observed: &Observed,
    target: &Target,
    latest: Option<Version>,
) -> Result<Contract, RegistryFailure> {
    let kept = &observed.contract.undeclared;
    Ok(match latest {
        _ if target.contract.is_empty() || !target.session.connection.client.has_settings() => Contract::new(),
        Some(latest) => contract::completed(&target.contract, &target.stored_contract(latest).await?, kept),
        None => target.contract.clone(),
    })
}

/// Whether the registry ignored a request to make an old version the latest. Confluent Cloud and Confluent up to 7.1.1
/// both hide their release. Only the latter answers with the old version's id.
async fn ignored_make_latest(change: Change, id: SchemaId, target: &Target) -> bool {
    let (Change::Rollback(version) | Change::Revert(version)) = change else { return false };
    let has_id = |stored: Option<Stored>| stored.is_some_and(|stored| stored.id == id);
    target.session.server.version.is_none()
        && target.version(version).await.is_ok_and(has_id)
        && target.session.connection.client.latest(&target.subject).await.is_ok_and(|latest| !has_id(latest))
}

/// Reads the subject back after an accepted write. Status reports only what was read.
async fn accepted(
    change: Change,
    id: SchemaId,
    observed: &mut Observed,
    target: &Target,
    state: &mut ObjectState<SchemaState>,
) {
    record_write(change, Ok(id), observed, state);
    state.own.taken_as = observed.spec.fingerprint.as_ref().ok().map(|fingerprint| (fingerprint.clone(), id));
    observe::read(observed, target, state).await;
    if observed.unread_write.is_none() {
        state.own.failures.forget();
    }
    if let Some(applied) = applied_version(change, id, observed) {
        state.own.unreported = Some(applied.clone());
        observed.last_applied = Some(applied);
    }
}

/// The version that the accepted schema became, if the read-back shows it.
fn applied_version(change: Change, id: SchemaId, observed: &Observed) -> Option<Applied> {
    let fingerprint = observed.spec.fingerprint.as_ref().ok()?.clone();
    let reading = observed.reading()?;
    let latest = reading.latest.as_ref().filter(|latest| latest.sameness != Sameness::Other);
    if let Some(latest) = latest {
        return Some(latest.applied(fingerprint));
    }
    // Another client may have registered a newer version immediately after ours.
    let version = reading.spec_at.filter(|_| change.placement() == Placement::Append)?;
    Some(Applied { fingerprint, version, id, stored: None })
}

/// Records a write that was or may have been accepted. Both count towards the revert limit.
fn record_write(
    change: Change,
    answer: Result<SchemaId, Unknown>,
    observed: &mut Observed,
    state: &mut ObjectState<SchemaState>,
) {
    if matches!(change, Change::Revert(_)) || observed.reading().is_some_and(|it| !it.applied_is_there) {
        state.own.reverts.push(observed.now.clone());
        observed.reverts.push(observed.now.clone());
    }
    let Ok(fingerprint) = observed.spec.fingerprint.clone() else { return };
    let timed_out = answer == Err(Unknown::NoAnswer(Cause::Timeout));
    let (id, said) = (answer.as_ref().ok().copied(), answer.err().map(|why| why.to_string()));
    state.own.unread_write = Some(UnreadWrite { fingerprint, id, said, timed_out, change, absent_since: None });
}

/// Records an answer. Any verdict on the candidate resets its failure count.
fn record_answer(observed: &mut Observed, state: &mut ObjectState<SchemaState>, answer: Answer) {
    if !matches!(answer, Answer::Away(_)) {
        state.own.failures.forget();
        observed.failed = None;
    }
    observed.answer = Some(answer);
}

/// Records a registry error for the candidate.
fn fail(observed: &mut Observed, state: &mut ObjectState<SchemaState>, message: String) {
    let now = Instant::now();
    state.own.fail(observed, message, now);
    observed.failed = state.own.failed(observed, now);
    observed.unread_write = None;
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
async fn check(observed: &mut Observed, target: &Target) -> Result<Answer, Failure> {
    let connection = &target.session.connection;
    let Some(level) = observed.reading().map(|reading| reading.level.level) else { return Ok(Answer::WouldTake) };
    // Unlike register, Confluent's check does not inherit metadata, and so compares with the wrong group.
    if let RegistryView::Read(reading) = &mut observed.registry {
        reading.can_check &= !connection.client.comparison(&target.subject).await.is_ok_and(|it| it.group.is_some());
    }
    if observed.reading().is_some_and(|reading| !reading.can_check) {
        if !observed.engine_refuses() {
            return Ok(Answer::WouldTake);
        }
        let rejection = Rejection { message: String::new(), violations: Vec::new() };
        return Ok(Answer::Incompatible { refusal: rejection, compared: compared(observed, target).await });
    }
    let result = connection.client.check_submission(&target.subject, target.submission(), level).await;
    target.timed_out.record(&result);
    Ok(match connection.track(result) {
        // Without that endpoint, the register call decides.
        Ok(Check::Compatible | Check::Unavailable) => Answer::WouldTake,
        Ok(Check::Incompatible(rejection)) => {
            Answer::Incompatible { refusal: rejection, compared: compared(observed, target).await }
        }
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

/// Whether the registry fails to detect the format. Apicurio detects the format itself and ignores `schemaType`.
fn is_unrecognised(target: &Target) -> bool {
    let Candidate { schema_type, text, .. } = &target.candidate;
    let finds_out = target.session.server.implementation == Implementation::Apicurio;
    finds_out && *schema_type == SchemaType::Json && !text.contains("\"$schema\"")
}

/// If a rejection has no details, gets them from a verbose check.
async fn incompatible(mut rejection: Rejection, observed: &Observed, target: &Target) -> Answer {
    let client = &target.session.connection.client;
    let level = observed.reading().map(|reading| reading.level.level);
    if let (true, true, Some(level)) =
        (rejection.violations.is_empty(), client.capabilities().check_gives_reasons, level)
        && let Ok(Check::Incompatible(explained)) =
            client.check_submission(&target.subject, target.submission(), level).await
        && !explained.violations.is_empty()
    {
        rejection.violations = explained.violations;
    }
    Answer::Incompatible { refusal: rejection, compared: compared(observed, target).await }
}

/// The versions that the level compares with.
async fn compared(observed: &Observed, target: &Target) -> Vec<Version> {
    if let Some(evaluation) = observed.judged_like_registry().filter(|evaluation| !evaluation.compared.is_empty()) {
        return evaluation.compared.clone();
    }
    let Some(reading) = observed.reading() else { return Vec::new() };
    let latest = || reading.latest.iter().map(|latest| latest.version).collect();
    if !reading.level.level.is_transitive() {
        return latest();
    }
    target.versions().await.unwrap_or_else(|_| latest())
}
