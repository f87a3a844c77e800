//! The rules for a version that has to be registered. The first obstacle that applies wins.

use crate::api::{Level, LevelVerdicts, Management};
use crate::reconcile::common::rules::named_rules;
use crate::reconcile::consumer::fault::Gap;
use crate::reconcile::consumer::impact::AffectedConsumer;
use crate::reconcile::schema::{
    Answer, Blocked, Change, ConfigView, EngineAnswer, Observed, Plan, Refused, Step, Wait,
};
use crate::reconcile::{FAILURE_TRIES, FailedWrite, RegistryFailure};
use crate::registry::Rejection;

pub type ChangeRule = fn(&Observed, Change) -> Option<Plan>;

const CHANGE_RULES: &[(&str, ChangeRule)] = named_rules![
    waiting_for_config,
    violates_policy,
    read_only,
    level_first,
    type_is_fixed,
    times_out,
    failing,
    evaluate_first,
    level_not_held,
    check_if_engine_rejects,
    check_before_hold,
    held,
    observed_only,
    grace,
    verdict,
    awaits_replacement,
    may_be_tightened,
];

/// Returns the first obstacle to a change, or else the step that registers it.
pub fn plan_change(observed: &Observed, change: Change) -> Plan {
    plan_change_with_rule(observed, change).1
}

/// Like [`plan_change`], with the name of the rule that applied.
pub fn plan_change_with_rule(observed: &Observed, change: Change) -> (&'static str, Plan) {
    let obstacle = CHANGE_RULES.iter().find_map(|(name, rule)| Some((*name, rule(observed, change)?)));
    let (rule, plan) = obstacle.unwrap_or(("no_obstacle", Plan::Act(Step::Register(change))));
    let is_rejected = matches!(plan, Plan::Refused(Refused::Incompatible { .. } | Refused::ByEngine));
    if is_rejected && let Some(plan) = overridden(observed, change) {
        return ("overridden", plan);
    }
    (rule, plan)
}

/// Delays a rejection until the grace period is over, because the rest of the same apply may remove its cause.
pub fn after_grace(observed: &Observed, rejection: Plan) -> Plan {
    match observed.grace_left {
        Some(left) => Plan::Wait(Wait::Grace { left }),
        None => rejection,
    }
}

/// `spec.override` names exactly this change.
fn overridden(observed: &Observed, change: Change) -> Option<Plan> {
    let reading = observed.reading()?;
    let applies = (reading.level_is_known || observed.settings.required_by.is_some())
        && observed.is_overridden()
        && observed.is_pending()
        && !observed.settings.override_failed
        && observed.logical_policy().is_none()
        && !observed.changes_fixed_type();
    if !applies {
        return None;
    }
    Some(match (observed.override_denial(), reading.management) {
        (Some(denied), _) => Plan::Blocked(Blocked::RegistryTrouble(denied.clone())),
        (None, Management::Observe) => Plan::Planned(Step::Register(change)),
        // Status must record the override first, and a level that it lowers, so that a crash loses neither.
        (None, Management::Full) if observed.has_override_journal() => Plan::Override(change),
        (None, Management::Full) => Plan::RecordOverride,
    })
}

/// Waits if the failure is transient (`passes`), and stalls otherwise.
pub fn unavailable(failure: RegistryFailure) -> Plan {
    if failure.is_transient() {
        Plan::Wait(Wait::RegistryAway(failure))
    } else {
        Plan::Blocked(Blocked::RegistryTrouble(failure))
    }
}

/// `spec.compatibility` is not the subject's level yet. A looser level waits for a SubjectConfig in the same apply.
pub fn set_level(observed: &Observed) -> Option<Plan> {
    let levels = &observed.settings.levels;
    let level = levels.due?;
    let read = observed.level_read()?;
    match &levels.error {
        Some(error) if error.is_transient() => return Some(Plan::Wait(Wait::Level(error.clone()))),
        Some(error) => return Some(Plan::Blocked(Blocked::RegistryTrouble(error.clone()))),
        None => {}
    }
    if read.management == Management::Observe {
        return Some(Plan::PlannedLevel(level));
    }
    // A new subject gets another direction at once. After a restart it would look adopted, and cause a warning.
    let is_looser = match levels.change {
        Some(change) if levels.is_subject_new => change.needs_warning(levels.is_subject_new),
        _ => !level.implies(read.in_force.map_or(Level::Backward, |in_force| in_force.level)),
    };
    if is_looser && let Some(left) = observed.may_be_tightened {
        return Some(Plan::Wait(Wait::Grace { left }));
    }
    Some(if levels.needs_record { Plan::RecordLevel(level) } else { Plan::SetLevel(level) })
}

/// The level is set before a change, but after a first version: some registries accept no level before that.
pub fn level_first(observed: &Observed, change: Change) -> Option<Plan> {
    if change == Change::First {
        return None;
    }
    // With `management: Observe`, go on, so that status describes the change and not only the level.
    set_level(observed).filter(|plan| !matches!(plan, Plan::PlannedLevel(_)))
}

/// The SubjectConfig is applied first, because one commit may change both level and schema.
pub fn waiting_for_config(observed: &Observed, _: Change) -> Option<Plan> {
    matches!(observed.config, ConfigView::Unsettled | ConfigView::Overruled).then_some(Plan::Wait(Wait::Config))
}

/// A blocking policy rejects the change. This comes before the level, because no override passes it.
pub fn violates_policy(observed: &Observed, _: Change) -> Option<Plan> {
    let _first_violation = observed.blocking_violations().next()?;
    // The same apply may add an exception.
    Some(after_grace(observed, Plan::Blocked(Blocked::ByPolicy)))
}

/// Only READWRITE accepts an ordinary new version.
pub fn read_only(observed: &Observed, _: Change) -> Option<Plan> {
    if let Some(Answer::ReadOnly { message }) = &observed.answer {
        return Some(Plan::Blocked(Blocked::ReadOnly(message.clone())));
    }
    let mode = observed.reading()?.mode;
    if mode.takes_writes() {
        return None;
    }
    Some(Plan::Blocked(Blocked::ReadOnly(format!("the mode is {mode}"))))
}

/// Even under NONE, some registries reject another format, or serve it as the first format.
fn type_is_fixed(observed: &Observed, _: Change) -> Option<Plan> {
    if !observed.changes_fixed_type() || observed.reading()?.level.level != Level::None {
        return None;
    }
    let from = observed.latest()?.schema_type;
    let to = observed.spec.schema_type;
    Some(Plan::Refused(Refused::NotTaken(format!(
        "the schema type changes from {from} to {to}, and this registry keeps one type for a subject, whatever the level; register it as another subject"
    ))))
}

/// Requests with this candidate timed out twice, and may block the registry for everyone.
fn times_out(observed: &Observed, _: Change) -> Option<Plan> {
    observed.inputs.times_out.then_some(Plan::Blocked(Blocked::TimesOut))
}

/// The registry returned an error for this candidate, and the backoff has not expired.
fn failing(observed: &Observed, _: Change) -> Option<Plan> {
    let failure = observed.failed.as_ref()?;
    let is_in_backoff = failure.rest.is_some();
    if is_in_backoff { Some(failed(observed, failure)) } else { None }
}

/// The engine runs before any write. A first version skips it, unless consumers may still read deleted versions.
pub fn evaluate_first(observed: &Observed, change: Change) -> Option<Plan> {
    let consumers = &observed.consumers;
    let may_have_consumers = consumers.count > Some(0) || consumers.has_recorded_hold;
    let is_needed = change != Change::First || (observed.is_pending() && may_have_consumers);
    let is_due = is_needed && observed.judged.is_none() && observed.answer.is_none();
    is_due.then_some(Plan::Act(Step::Judge(change)))
}

/// The registry does not enforce the declared level. The engine decides; if it cannot, nothing is registered.
fn level_not_held(observed: &Observed, change: Change) -> Option<Plan> {
    if change == Change::First {
        return None;
    }
    let declared = observed.unheld_level()?;
    let answer = observed.judged.as_ref()?.answer;
    // The engine decides if it may reject changes for this registry, or if only the operator enforces this level.
    let can_decide = observed.reading()?.engine_binds || observed.settings.required_by.is_some();
    let obstacle = match answer {
        EngineAnswer::Compatible if can_decide => return None,
        EngineAnswer::Incompatible if can_decide => Plan::Refused(Refused::ByEngine),
        _ => Plan::Blocked(Blocked::LevelNotHeld { demanded: declared }),
    };
    Some(after_grace(observed, obstacle))
}

/// The engine rejects the change. The registry's check is called too, so that both verdicts are reported.
fn check_if_engine_rejects(observed: &Observed, change: Change) -> Option<Plan> {
    let needs_check = observed.engine_refuses() && observed.answer.is_none() && !observed.has_planned_level();
    needs_check.then_some(Plan::Act(Step::Check(change)))
}

/// Whether neither the engine nor the registry has rejected the change. A violation of the level is reported first.
fn passes_so_far(observed: &Observed) -> bool {
    !observed.engine_refuses() && observed.answer.as_ref().is_none_or(|answer| matches!(answer, Answer::WouldTake))
}

/// Whether an edit that writes a new text has a loss that is not acknowledged. A return to a live version has none.
fn loses_data(observed: &Observed, change: Change) -> bool {
    change == Change::Next && observed.is_pending() && observed.losses().next().is_some()
}

/// A loss or a consumer holds the change, and the engine cannot confirm that it is compatible: ask the registry first.
/// Status may offer an override, which would also bypass a violation of the level that nobody has seen.
fn check_before_hold(observed: &Observed, change: Change) -> Option<Plan> {
    // `Gap::OF_CHANGE` means that the change itself could not be analysed.
    let is_unanalysed = observed.consumers.blocking().any(|affected| affected.gap() == Some(Gap::OF_CHANGE));
    let is_undecided = is_unanalysed || observed.judged.as_ref()?.answer != EngineAnswer::Compatible;
    let is_held = observed.consumers.holds_change() || loses_data(observed, change);
    let needs_check = is_held && is_undecided && observed.answer.is_none() && !observed.has_planned_level();
    needs_check.then_some(Plan::Act(Step::Check(change)))
}

/// The change loses data, breaks a blocking consumer, or may break one that is not evaluated. `spec.override` bypasses
/// all three, once status records that.
fn held(observed: &Observed, change: Change) -> Option<Plan> {
    let loses_data = loses_data(observed, change);
    if !((loses_data || observed.consumers.holds_change()) && passes_so_far(observed)) {
        return None;
    }
    if !(observed.is_overridden() && observed.is_pending()) {
        // The same apply may update the consumer, or change the level.
        let obstacle = if loses_data { Plan::Refused(Refused::LosesData) } else { hold(observed) };
        return Some(after_grace(observed, obstacle));
    }
    // A record with a version is from an earlier use of the override.
    let is_recorded = observed.settings.override_record.as_ref().is_some_and(|record| {
        record.version.is_none() && Some(&record.request) == observed.settings.requested_override.as_ref()
    });
    (!is_recorded && observed.reading()?.management == Management::Full).then_some(Plan::RecordConsumers)
}

/// Chooses how to report a change that consumers block. A proven break takes precedence over a possible one.
pub fn hold(observed: &Observed) -> Plan {
    let mut blocking = observed.consumers.blocking();
    if blocking.clone().any(AffectedConsumer::is_evaluated) {
        Plan::Blocked(Blocked::BreaksConsumers)
    } else if blocking.any(AffectedConsumer::is_stalled) {
        Plan::Blocked(Blocked::UnevaluatedConsumers)
    } else {
        Plan::Wait(Wait::Consumers)
    }
}

/// `management: Observe`: call the registry's check if it could reject, and write nothing.
fn observed_only(observed: &Observed, change: Change) -> Option<Plan> {
    let reading = observed.reading()?;
    if reading.management == Management::Full {
        return None;
    }
    // For a first version, the check only validates the text.
    let nothing_to_ask = change != Change::First && reading.level.level == Level::None;
    if observed.has_planned_level() && change != Change::First {
        // The registry cannot check at a level that is not set yet.
        if observed.engine_refuses() {
            return Some(after_grace(observed, Plan::Refused(Refused::ByEngine)));
        }
        return Some(Plan::Planned(Step::Register(change)));
    }
    match &observed.answer {
        None if nothing_to_ask => Some(Plan::Planned(Step::Register(change))),
        None => Some(Plan::Act(Step::Check(change))),
        Some(Answer::WouldTake) if !observed.engine_refuses() => Some(Plan::Planned(Step::Register(change))),
        // `grace` and `verdict` handle rejections and errors.
        Some(_) => None,
    }
}

/// A rejection right after a change of spec or level is checked again before it is reported.
fn grace(observed: &Observed, _: Change) -> Option<Plan> {
    let is_rejected = match observed.answer {
        Some(Answer::Incompatible { .. }) => true,
        Some(Answer::WouldTake) => observed.engine_refuses(),
        _ => false,
    };
    if !is_rejected {
        return None;
    }
    let left = observed.grace_left?;
    Some(Plan::Wait(Wait::Grace { left }))
}

/// The registry's answer decides.
fn verdict(observed: &Observed, _: Change) -> Option<Plan> {
    Some(match observed.answer.as_ref()? {
        Answer::Incompatible { refusal: rejection, compared } => {
            Plan::Refused(Refused::Incompatible { refusal: rejection.clone(), compared: compared.clone() })
        }
        Answer::Invalid { message } => {
            rejected_type_change(observed).unwrap_or_else(|| Plan::Refused(Refused::Invalid(message.clone())))
        }
        Answer::Refused { message } | Answer::ReadOnly { message } => Plan::Refused(Refused::NotTaken(message.clone())),
        Answer::Away(failure) => unavailable(failure.clone()),
        Answer::WouldTake if observed.engine_refuses() => Plan::Refused(Refused::ByEngine),
        Answer::WouldTake => return None,
    })
}

/// A blocking consumer was just deleted, and may be created again. What it reads is unknown, so every change waits.
pub fn awaits_replacement(observed: &Observed, _: Change) -> Option<Plan> {
    let left = observed.consumers.verdicts.as_ref()?.replacement_wait?;
    Some(Plan::Wait(Wait::Grace { left }))
}

/// A change that some level would reject, or that could break a consumer, waits briefly. The same commit may tighten the
/// level or add that consumer.
pub fn may_be_tightened(observed: &Observed, change: Change) -> Option<Plan> {
    if change == Change::First {
        return None;
    }
    let left = observed.may_be_tightened?;
    let passes_all = observed.judged.as_ref()?.levels.is_some_and(LevelVerdicts::pass_all);
    (!passes_all || observed.consumers.is_risky()).then_some(Plan::Wait(Wait::Grace { left }))
}

/// A registry error for this candidate is retried, then stalls. If the schema type changed, that is reported instead.
pub fn failed(observed: &Observed, failed: &FailedWrite) -> Plan {
    if let Some(refused) = rejected_type_change(observed) {
        return refused;
    }
    let message = failed.message.clone();
    if failed.times < FAILURE_TRIES {
        Plan::Wait(Wait::RegistryFailed { message })
    } else {
        Plan::Blocked(Blocked::RegistryFails { message })
    }
}

/// Only NONE allows another schema type. Apicurio returns 500 or 422 for it instead of a verdict.
fn rejected_type_change(observed: &Observed) -> Option<Plan> {
    let latest = observed.latest()?;
    let level = observed.reading()?.level.level;
    if latest.schema_type == observed.spec.schema_type || level == Level::None {
        return None;
    }
    let message = format!("the schema type changes from {} to {}", latest.schema_type, observed.spec.schema_type);
    let rejection = Rejection { message, violations: Vec::new() };
    Some(Plan::Refused(Refused::Incompatible { refusal: rejection, compared: vec![latest.version] }))
}
