//! Decides what to do about one `Schema`.
//!
//! A total function of [`Observed`], without IO or clock. The first matching rule wins. [`CHANGE_RULES`] apply only
//! when a change is pending.

use super::decision::{Blocked, Change, InSync, Plan, Refused, RevertHindrance, Step, Wait};
use super::observed::{Answer, ConfigSeen, EngineAnswer, Latest, Observed, Reading, RegistrySeen, Sameness, Unread};
use crate::api::{Adoption, DriftPolicy, Level, LevelVerdicts, Management};
use crate::compat::diff::Changes;
use crate::reconcile::error::Trouble;
use crate::reconcile::ownership::Claim;
use crate::reconcile::retry::{FAILURE_TRIES, Failed};
use crate::reconcile::timeouts::{MISSING_PATIENCE, READBACK_PATIENCE};
use crate::registry::Refusal;
use crate::schema::Version;

/// The number of reverts in an hour after which the resource is Stalled.
pub const REVERTS_AN_HOUR: usize = 3;

/// Returns the next step or the final result for a Schema.
pub fn plan(seen: &Observed) -> Plan {
    match first(RULES, seen).unwrap_or_else(|| make(seen, next_version(seen))) {
        plan @ Plan::InSync(_) => first(SETTINGS_RULES, seen).unwrap_or(plan),
        plan => plan,
    }
}

type Rule = fn(&Observed) -> Option<Plan>;
type ChangeRule = fn(&Observed, Change) -> Option<Plan>;

const RULES: &[Rule] = &[
    paused,
    subject_conflict,
    registry_missing,
    input_unavailable,
    invalid_text,
    registry_away,
    awaiting_readback,
    went_backwards,
    in_sync,
    version_missing,
    drifted,
    undefined,
    not_adopted,
    overwrites_foreign,
    rollback,
];

const CHANGE_RULES: &[ChangeRule] = &[
    waiting_for_config,
    read_only,
    level_first,
    type_is_fixed,
    failing,
    judge_first,
    level_not_held,
    ask_first,
    observed_only,
    grace,
    verdict,
    may_be_tightened,
];

/// Settings are written only for a subject that this resource has adopted.
const SETTINGS_RULES: &[Rule] = &[set_level, normalize];

fn first(rules: &[Rule], seen: &Observed) -> Option<Plan> {
    rules.iter().find_map(|rule| rule(seen))
}

/// Returns the first obstacle to a change, or else the step that registers it.
fn make(seen: &Observed, change: Change) -> Plan {
    CHANGE_RULES.iter().find_map(|rule| rule(seen, change)).unwrap_or(Plan::Act(Step::Register(change)))
}

/// Paused by annotation: nothing is read or written.
fn paused(seen: &Observed) -> Option<Plan> {
    seen.paused_by.is_some().then_some(Plan::Paused)
}

/// Two resources for one subject: the oldest owns it.
fn subject_conflict(seen: &Observed) -> Option<Plan> {
    match &seen.claim {
        Claim::Owner => None,
        Claim::Conflict { owner } => Some(Plan::Blocked(Blocked::Conflict { owner: owner.clone() })),
    }
}

/// The registry resource is missing: wait, then stall.
fn registry_missing(seen: &Observed) -> Option<Plan> {
    match seen.registry {
        RegistrySeen::NotFound { missed_for } if missed_for < MISSING_PATIENCE => {
            Some(Plan::Wait(Wait::RegistryNotFound))
        }
        RegistrySeen::NotFound { .. } => Some(Plan::Blocked(Blocked::RegistryNotFound)),
        _ => None,
    }
}

/// The ConfigMap or a reference is missing or not ready, or a referenced Schema may be about to change.
fn input_unavailable(seen: &Observed) -> Option<Plan> {
    let inputs = &seen.inputs;
    match inputs.error.clone() {
        Some(error) if error.is_stalled(inputs.error_age >= MISSING_PATIENCE) => {
            Some(Plan::Blocked(Blocked::Input(error)))
        }
        Some(error) => Some(Plan::Wait(Wait::Input(error))),
        None => inputs.settling.map(|left| Plan::Wait(Wait::Grace { left })),
    }
}

/// The subject name or the schema text is invalid.
fn invalid_text(seen: &Observed) -> Option<Plan> {
    let subject = seen.spec.subject.as_ref().err().map(|error| Refused::Subject(error.to_string()));
    let text = seen.spec.fingerprint.as_ref().err().map(|error| Refused::Text(error.to_string()));
    subject.or(text).map(Plan::Refused)
}

/// The registry is unavailable. A converged resource keeps its status, unless the error is specific to its subject.
fn registry_away(seen: &Observed) -> Option<Plan> {
    let trouble = match &seen.registry {
        RegistrySeen::Read(_) | RegistrySeen::NotFound { .. } => return None,
        RegistrySeen::NotLooked => return Some(Plan::Keep),
        RegistrySeen::Away(trouble) => trouble,
    };
    let is_work_pending = seen.is_pending() || seen.unread_write.is_some() || seen.unsettled_before;
    let is_to_be_told = is_work_pending || trouble.affects_converged();
    Some(if is_to_be_told { away(trouble.clone()) } else { Plan::Keep })
}

fn away(trouble: Trouble) -> Plan {
    if trouble.passes {
        Plan::Wait(Wait::RegistryAway(trouble))
    } else {
        Plan::Blocked(Blocked::RegistryTrouble(trouble))
    }
}

/// A write has not been read back, or reads contradict each other: never write twice.
fn awaiting_readback(seen: &Observed) -> Option<Plan> {
    let lags = reading(seen).is_some_and(|reading| reading.lags);
    let is_looked_for = |unread: &Unread| !latest_is_spec(seen) && unread.lasted < READBACK_PATIENCE;
    let unread = seen.unread_write.as_ref().is_some_and(is_looked_for);
    // A retry keeps reporting the earlier failure until it is read back.
    let failed = seen.failed.as_ref().filter(|_| unread && !lags).map(|before| failed(seen, before));
    failed.or_else(|| (lags || unread).then_some(Plan::Wait(Wait::Readback)))
}

/// The latest version is older than at the last read. A node that lags looks the same, so nothing is done yet.
fn went_backwards(seen: &Observed) -> Option<Plan> {
    (seen.provenance.regressed_for? < READBACK_PATIENCE).then_some(Plan::Wait(Wait::Confirmation))
}

/// `spec.compatibility` is not the subject's level yet. A looser level waits for a SubjectConfig in the same apply.
fn set_level(seen: &Observed) -> Option<Plan> {
    let (level, reading) = (seen.settings.level_due?, reading(seen)?);
    Some(match (&seen.settings.level_error, seen.may_be_tightened) {
        _ if reading.management == Management::Observe => Plan::PlannedLevel(level),
        (Some(error), _) => away(error.clone()),
        (None, Some(left)) if !level.implies(reading.level.level) => Plan::Wait(Wait::Grace { left }),
        _ => Plan::SetLevel(level),
    })
}

/// `normalize` was turned on after the latest version was registered.
fn normalize(seen: &Observed) -> Option<Plan> {
    (seen.settings.normalize_due && reading(seen)?.management == Management::Full).then_some(Plan::Normalize)
}

/// The level is set before a change, but after a first version: some registries accept no level before that.
fn level_first(seen: &Observed, change: Change) -> Option<Plan> {
    set_level(seen).filter(|plan| change != Change::First && !matches!(plan, Plan::PlannedLevel(_)))
}

/// The latest version is the spec.
fn in_sync(seen: &Observed) -> Option<Plan> {
    match latest(seen)?.sameness {
        Sameness::Same => Some(Plan::InSync(InSync::Latest)),
        Sameness::SameToRegistry => Some(Plan::InSync(InSync::LatestToRegistry)),
        Sameness::Other => None,
    }
}

/// The last applied version was deleted. Waits first, because a lagging node looks the same.
fn version_missing(seen: &Observed) -> Option<Plan> {
    let applied = seen.last_applied.as_ref()?;
    if reading(seen)?.applied_is_there {
        return None;
    }
    if seen.missing.is_some_and(|missing| missing < READBACK_PATIENCE) {
        return Some(Plan::Wait(Wait::Readback));
    }
    Some(Plan::Blocked(Blocked::VersionMissing { applied: applied.version }))
}

/// The spec is unchanged, and another client registered a newer version.
fn drifted(seen: &Observed) -> Option<Plan> {
    let applied = seen.last_applied.as_ref().filter(|_| !seen.is_pending())?.version;
    let latest = latest(seen).map(|latest| latest.version).filter(|latest| *latest > applied)?;
    let hindrance = match seen.spec.drift_policy {
        DriftPolicy::Ignore => return Some(Plan::InSync(InSync::Superseded)),
        DriftPolicy::Report => RevertHindrance::NotAsked,
        DriftPolicy::Revert if !reading(seen)?.can_make_latest => RevertHindrance::CannotMakeLatest,
        DriftPolicy::Revert if seen.reverts.len() >= REVERTS_AN_HOUR => RevertHindrance::TooOften,
        DriftPolicy::Revert => return Some(make(seen, Change::Revert(applied))),
    };
    Some(Plan::Blocked(Blocked::Drifted { latest, revert: hindrance }))
}

/// No client could use a schema with an undefined name, even if the registry accepts it.
fn undefined(seen: &Observed) -> Option<Plan> {
    seen.undefined.clone().map(|why| Plan::Refused(Refused::Undefined(why)))
}

/// A new resource whose spec is an older version, or not in the history: stale YAML never moves a subject backwards.
fn not_adopted(seen: &Observed) -> Option<Plan> {
    if seen.last_applied.is_some() {
        return None;
    }
    let latest = latest(seen)?.version;
    match (reading(seen)?.spec_at, seen.spec.adoption) {
        (Some(spec_at), _) => Some(not_latest(seen, spec_at, latest)),
        (None, Adoption::IfLatest) => Some(Plan::Blocked(Blocked::NotAdopted { latest })),
        (None, Adoption::Update) => None,
    }
}

/// The edited spec would undo changes of an external latest version. An older version that could never become the
/// latest is left to [`rollback`].
fn overwrites_foreign(seen: &Observed) -> Option<Plan> {
    let applied = seen.last_applied.as_ref()?.version;
    let latest = latest(seen)?.version;
    let Reading { lost, spec_at, can_make_latest, .. } = reading(seen)?;
    let keeps_all = lost.as_ref().is_some_and(Changes::is_empty);
    let may_go_over = spec_at.is_none_or(|spec_at| spec_at <= applied && *can_make_latest);
    let foreign = latest > applied && seen.spec.adoption != Adoption::Update && !keeps_all && may_go_over;
    foreign.then_some(Plan::Blocked(Blocked::OverwritesForeign { latest }))
}

/// The spec is an older version than the last applied one: make it the latest, if the registry can.
fn rollback(seen: &Observed) -> Option<Plan> {
    let spec_at = reading(seen)?.spec_at?;
    let latest = latest(seen)?.version;
    let was_ours = seen.last_applied.as_ref().is_some_and(|applied| spec_at < applied.version);
    Some(if was_ours && reading(seen)?.can_make_latest {
        make(seen, Change::Rollback(spec_at))
    } else {
        not_latest(seen, spec_at, latest)
    })
}

fn not_latest(seen: &Observed, spec_at: Version, latest: Version) -> Plan {
    let can_make_latest = reading(seen).is_some_and(|reading| reading.can_make_latest);
    Plan::Blocked(Blocked::NotLatest { spec_at, latest, can_make_latest })
}

/// The SubjectConfig is applied first, because one commit may change both level and schema.
fn waiting_for_config(seen: &Observed, _: Change) -> Option<Plan> {
    matches!(seen.config, ConfigSeen::Unsettled | ConfigSeen::Overruled).then_some(Plan::Wait(Wait::Config))
}

/// Only READWRITE accepts an ordinary new version.
fn read_only(seen: &Observed, _: Change) -> Option<Plan> {
    if let Some(Answer::ReadOnly { message }) = &seen.answer {
        return Some(Plan::Blocked(Blocked::ReadOnly(message.clone())));
    }
    let mode = reading(seen)?.mode;
    (!mode.takes_writes()).then(|| Plan::Blocked(Blocked::ReadOnly(format!("the mode is {mode}"))))
}

/// Under NONE, some registries store a version of another format but serve it as the subject's first format.
fn type_is_fixed(seen: &Observed, _: Change) -> Option<Plan> {
    let (reading, latest) = (reading(seen)?, latest(seen)?);
    let (from, to) = (latest.schema_type, seen.spec.schema_type);
    let changes = reading.one_type_a_subject && reading.level.level == Level::None && from != to;
    changes.then(|| {
        Plan::Refused(Refused::NotTaken(format!(
            "the schema type changes from {from} to {to}, and this registry keeps one type for a subject, whatever the level; register it as another subject"
        )))
    })
}

/// The registry returned an error for this candidate, and the backoff has not expired.
fn failing(seen: &Observed, _: Change) -> Option<Plan> {
    let resting = seen.failed.as_ref().filter(|failed| failed.rest.is_some())?;
    Some(failed(seen, resting))
}

/// The engine runs before any write, unless this is the first version.
fn judge_first(seen: &Observed, change: Change) -> Option<Plan> {
    let nothing_known = change != Change::First && seen.judged.is_none() && seen.answer.is_none();
    nothing_known.then_some(Plan::Act(Step::Judge(change)))
}

/// The registry does not enforce the declared level. The engine decides; if it cannot, nothing is registered.
fn level_not_held(seen: &Observed, change: Change) -> Option<Plan> {
    let demanded = seen.unheld_level().filter(|_| change != Change::First)?;
    let answer = seen.judged.as_ref()?.answer;
    let can_tell = reading(seen)?.engine_binds || seen.settings.required_by.is_some();
    let hindrance = match answer {
        EngineAnswer::Compatible if can_tell => return None,
        EngineAnswer::Incompatible if can_tell => Plan::Refused(Refused::ByEngine),
        _ => Plan::Blocked(Blocked::LevelNotHeld { demanded }),
    };
    Some(seen.grace_left.map_or(hindrance, |left| Plan::Wait(Wait::Grace { left })))
}

/// The engine rejects the change. The registry's check is called too, so that both verdicts are reported.
fn ask_first(seen: &Observed, change: Change) -> Option<Plan> {
    let asks = seen.engine_refuses() && seen.answer.is_none() && !seen.has_planned_level();
    asks.then_some(Plan::Act(Step::Check(change)))
}

/// `management: Observe`: call the registry's check if it could reject, and write nothing.
fn observed_only(seen: &Observed, change: Change) -> Option<Plan> {
    let reading = reading(seen)?;
    if reading.management == Management::Full {
        return None;
    }
    // For a first version, the check only validates the text.
    let nothing_to_ask = change != Change::First && reading.level.level == Level::None;
    if seen.has_planned_level() && change != Change::First {
        // The registry cannot check at a level that is not set yet.
        return Some(match (seen.engine_refuses(), seen.grace_left) {
            (true, Some(left)) => Plan::Wait(Wait::Grace { left }),
            (true, None) => Plan::Refused(Refused::ByEngine),
            (false, _) => Plan::Planned(Step::Register(change)),
        });
    }
    match &seen.answer {
        None if nothing_to_ask => Some(Plan::Planned(Step::Register(change))),
        None => Some(Plan::Act(Step::Check(change))),
        Some(Answer::WouldTake) if !seen.engine_refuses() => Some(Plan::Planned(Step::Register(change))),
        Some(_) => None,
    }
}

/// A rejection right after a change of spec or level is checked again before it is reported.
fn grace(seen: &Observed, _: Change) -> Option<Plan> {
    let is_refused = match seen.answer {
        Some(Answer::Incompatible { .. }) => true,
        Some(Answer::WouldTake) => seen.engine_refuses(),
        _ => false,
    };
    let left = seen.grace_left.filter(|_| is_refused)?;
    Some(Plan::Wait(Wait::Grace { left }))
}

/// The registry's answer decides.
fn verdict(seen: &Observed, _: Change) -> Option<Plan> {
    Some(match seen.answer.as_ref()? {
        Answer::Incompatible { refusal, compared } => {
            Plan::Refused(Refused::Incompatible { refusal: refusal.clone(), compared: compared.clone() })
        }
        Answer::Invalid { message } => {
            another_type(seen).unwrap_or_else(|| Plan::Refused(Refused::Invalid(message.clone())))
        }
        Answer::Refused { message } | Answer::ReadOnly { message } => Plan::Refused(Refused::NotTaken(message.clone())),
        Answer::Away(trouble) => away(trouble.clone()),
        Answer::WouldTake if seen.engine_refuses() => Plan::Refused(Refused::ByEngine),
        Answer::WouldTake => return None,
    })
}

/// A change that some level would reject waits briefly, because the same commit may tighten the level.
fn may_be_tightened(seen: &Observed, change: Change) -> Option<Plan> {
    let left = seen.may_be_tightened.filter(|_| change != Change::First)?;
    let passes_all = seen.judged.as_ref()?.levels.is_some_and(LevelVerdicts::pass_all);
    (!passes_all).then_some(Plan::Wait(Wait::Grace { left }))
}

/// An error for this candidate is retried, then stalls. A changed schema type is a known cause.
fn failed(seen: &Observed, failed: &Failed) -> Plan {
    if let Some(refused) = another_type(seen) {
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
fn another_type(seen: &Observed) -> Option<Plan> {
    let (latest, level) = (latest(seen)?, reading(seen)?.level.level);
    if latest.schema_type == seen.spec.schema_type || level == Level::None {
        return None;
    }
    let message = format!("the schema type changes from {} to {}", latest.schema_type, seen.spec.schema_type);
    let refusal = Refusal { message, violations: Vec::new() };
    Some(Plan::Refused(Refused::Incompatible { refusal, compared: vec![latest.version] }))
}

fn next_version(seen: &Observed) -> Change {
    if latest(seen).is_some() { Change::Next } else { Change::First }
}

fn reading(seen: &Observed) -> Option<&Reading> {
    seen.reading()
}

fn latest(seen: &Observed) -> Option<&Latest> {
    reading(seen)?.latest.as_ref()
}

fn latest_is_spec(seen: &Observed) -> bool {
    latest(seen).is_some_and(|latest| latest.sameness != Sameness::Other)
}

#[cfg(test)]
#[path = "plan_tests.rs"]
mod tests;
