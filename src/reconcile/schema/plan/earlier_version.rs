//! The rules for an edited or new spec that is a live version, but not the latest.
//!
//! Its producers can start without any write. But they then write that version's data again, so it is judged like a
//! change, with one difference: the level may reject it, as long as the latest version can read its data.

use super::change::{
    ChangeRule, after_grace, awaits_replacement, evaluate_first, hold, level_first, may_be_tightened, unavailable,
    violates_policy, waiting_for_config,
};
use crate::api::{EarlierVersion, Level};
use crate::reconcile::schema::{Answer, Change, EngineAnswer, InSync, Observed, Plan, Refused, Step, Wait};
use crate::schema::Version;

/// The steps that find the level's verdict without a write.
const CHECKS: &[ChangeRule] = &[evaluate_first, ask_registry];

/// What keeps an earlier version from being accepted, before and after [`unreadable_by_latest`].
const BEFORE_VERDICT: &[ChangeRule] =
    &[waiting_for_config, violates_policy, level_of_own_subject, evaluate_first, evaluation_failed, ask_registry];
const AFTER_VERDICT: &[ChangeRule] = &[breaks_consumers, awaits_replacement, may_be_tightened];

/// `promotion` is the plan for making `version` the latest.
pub fn plan(observed: &Observed, version: EarlierVersion, promotion: Plan) -> Option<Plan> {
    // Its producers run already, so a later consumer or policy must not stall it.
    let is_accepted = observed.provenance.accepted_earlier == Some(version);
    // An outage that begins during a reconcile says nothing new about the schema.
    if let Some(Answer::Away(failure)) = &observed.answer
        && is_accepted
        && observed.provenance.is_ready_at_earlier
        && !(observed.unsettled_before || failure.affects_converged())
    {
        return Some(Plan::Keep);
    }
    match promotion {
        Plan::Refused(_) | Plan::Blocked(_) => {}
        Plan::Wait(Wait::Consumers) if is_accepted => {}
        // It is on its way to becoming the latest version.
        _ => return Some(promotion),
    }

    let change = Change::Rollback(Version::new(version.version)?);
    let first_match = |rules: &[ChangeRule]| rules.iter().find_map(|rule| rule(observed, change));
    let obstacle = if is_accepted {
        first_match(CHECKS)
    } else {
        first_match(BEFORE_VERDICT)
            .or_else(|| unreadable_by_latest(observed, promotion))
            .or_else(|| first_match(AFTER_VERDICT))
    };
    Some(obstacle.unwrap_or(Plan::InSync(InSync::EarlierVersion)))
}

/// What the level says about the step from the latest version to the spec.
pub enum LevelResult {
    Passes,
    Rejects(Refused),
    Unknown,
}

pub fn level_result(observed: &Observed) -> LevelResult {
    let engine = observed.judged.as_ref().map(|evaluation| evaluation.answer);
    // The registry's check uses the level in force, which may not be the one that counts.
    let registry_decides = observed.unheld_level().is_none() && !observed.has_planned_level();
    let can_check = observed.reading().is_some_and(|reading| reading.can_check);
    match (&observed.answer, engine) {
        (Some(Answer::Incompatible { refusal, compared }), _) => {
            LevelResult::Rejects(Refused::Incompatible { refusal: refusal.clone(), compared: compared.clone() })
        }
        (_, Some(EngineAnswer::Incompatible)) if observed.engine_refuses() || !(registry_decides && can_check) => {
            LevelResult::Rejects(Refused::ByEngine)
        }
        (_, Some(EngineAnswer::Compatible)) if observed.judged_level().is_some() => LevelResult::Passes,
        (Some(Answer::WouldTake), _) if registry_decides && can_check => LevelResult::Passes,
        _ if observed.judged_level() == Some(Level::None) => LevelResult::Passes,
        _ => LevelResult::Unknown,
    }
}

/// The reverted commit may have changed the level too. A new resource writes nothing.
fn level_of_own_subject(observed: &Observed, change: Change) -> Option<Plan> {
    observed.last_applied.as_ref()?;
    level_first(observed, change)
}

/// A read failed, so the consumers have not been checked.
fn evaluation_failed(observed: &Observed, _: Change) -> Option<Plan> {
    match (&observed.judged, &observed.answer) {
        (None, Some(Answer::Away(failure))) => Some(unavailable(failure.clone())),
        _ => None,
    }
}

/// No register call will give the registry's verdict, so its check is asked.
fn ask_registry(observed: &Observed, change: Change) -> Option<Plan> {
    let has_level = observed.known_level() != Some(Level::None) && !observed.has_planned_level();
    let has_failed = observed.failed.is_some() || observed.inputs.times_out;
    (has_level && !has_failed && observed.answer.is_none()).then_some(Plan::Act(Step::Check(change)))
}

/// The level does not pass it, and consumers of the latest version may fail on its data.
fn unreadable_by_latest(observed: &Observed, promotion: Plan) -> Option<Plan> {
    if observed.earlier_match()?.is_readable_by_latest || is_overridden(observed) {
        return None;
    }
    let obstacle = match level_result(observed) {
        LevelResult::Passes => return None,
        LevelResult::Rejects(rejection) => Plan::Refused(rejection),
        LevelResult::Unknown => promotion,
    };
    Some(after_grace(observed, obstacle))
}

fn breaks_consumers(observed: &Observed, _: Change) -> Option<Plan> {
    let is_held = observed.consumers.holds_change() && !is_overridden(observed);
    is_held.then(|| after_grace(observed, hold(observed)))
}

/// Nothing is registered, so the override needs no lower level. It needs the same right, though.
fn is_overridden(observed: &Observed) -> bool {
    observed.is_overridden() && observed.override_denial().is_none()
}
