//! Decides what to do about one `Schema`.
//!
//! A total function of [`Observed`], without IO or clock. A rule returns None if it does not apply, and the first one
//! that applies wins. [`RULES`] compare the spec with the subject. If a version has to be registered, the rules in [`change`]
//! look for an obstacle. Whichever rule applies, [`duties`] keeps the level in force, and the writes in order.
//!
//! "The same apply" is one `kubectl apply` or GitOps sync, whose resources arrive in any order.

mod change;
mod duties;
pub(super) mod earlier_version;

use self::change::{failed, plan_change, plan_change_with_rule, read_only, unavailable, waiting_for_config};
use super::adoption::{check_additive, rejected_by};
use super::decision::RevertHindrance;
use super::observed::{Alternation, Latest, Sameness, SubjectSnapshot};
use super::{Answer, Blocked, Change, InSync, Observed, Plan, Refused, RegistryView, Step, Wait};
use crate::api::{Adoption, DriftPolicy, Management, ReadyWhen, Reason};
use crate::compat::diff::Changes;
use crate::reconcile::Claim;
use crate::reconcile::InputError;
use crate::reconcile::common::rules::named_rules;
use crate::schema::{SubjectError, Version};

/// The number of reverts in an hour after which the resource is Stalled.
pub const REVERTS_AN_HOUR: usize = 3;

/// Returns the next step or the final result for a Schema.
pub fn plan(observed: &Observed) -> Plan {
    plan_with_rule(observed).1
}

/// Like [`plan`], with the name of the rule that applied.
pub(super) fn plan_with_rule(observed: &Observed) -> (&'static str, Plan) {
    let (rule, for_text) = first_match(PRECONDITIONS, observed)
        .or_else(|| first_match(RULES, observed))
        .unwrap_or_else(|| plan_edit(observed));
    if let Some(for_level) = duties::hold_level(observed, &for_text) {
        return ("hold_level", for_level);
    }
    let (rule, plan) = match normalize(observed) {
        Some(plan) if matches!(for_text, Plan::InSync(_)) => ("normalize", plan),
        _ => (rule, for_text),
    };
    if duties::has_to_wait(observed, &plan) {
        ("awaits_unanswered_write", Plan::Wait(Wait::Unanswered))
    } else {
        (rule, plan)
    }
}

/// Whether the level has to be read by itself, because the text or a reference keeps the versions from being read.
pub(super) fn needs_level_alone(observed: &Observed) -> bool {
    let is_unusable = matches!(
        first_match(PRECONDITIONS, observed),
        Some((
            _,
            Plan::Refused(Refused::Text(_) | Refused::Unusable(_))
                | Plan::Blocked(Blocked::Input(_))
                | Plan::Wait(Wait::Input(_))
        ))
    );
    is_unusable && observed.has_version() && !observed.provenance.is_restored
}

type Rule = (&'static str, fn(&Observed) -> Option<Plan>);

/// What keeps the subject's versions from being read, or from being trusted.
const PRECONDITIONS: &[Rule] = named_rules![
    paused,
    restoring_level,
    subject_conflict,
    registry_missing,
    input_unavailable,
    invalid_text,
    changes_without_generation,
    registry_unavailable,
    awaiting_readback,
    went_backwards,
    id_just_went,
];

/// Every rule that accepts a version which is not the latest comes after `version_missing`, apart from a replica's.
const RULES: &[Rule] = named_rules![
    in_sync,
    replica,
    unusable,
    changed_since_plan,
    version_missing,
    drifted,
    undefined,
    type_clash,
    accepts_earlier_version,
];

/// What may keep a text that is not the latest version from becoming it.
const EDIT_RULES: &[Rule] = named_rules![not_adopted, overwrites_foreign, rollback];

fn first_match(rules: &[Rule], observed: &Observed) -> Option<(&'static str, Plan)> {
    rules.iter().find_map(|(name, rule)| Some((*name, rule(observed)?)))
}

/// Plans making the spec the latest version.
fn plan_edit(observed: &Observed) -> (&'static str, Plan) {
    first_match(EDIT_RULES, observed).unwrap_or_else(|| plan_change_with_rule(observed, first_or_next(observed)))
}

/// Nothing else happens until the level that an override lowered is known to be restored.
fn restoring_level(observed: &Observed) -> Option<Plan> {
    observed.settings.restoring.clone().map(|failure| Plan::Wait(Wait::Level(failure)))
}

/// A replica is in sync once it has the version, even if newer ones have arrived too.
fn replica(observed: &Observed) -> Option<Plan> {
    if !observed.settings.is_replica {
        return None;
    }
    let has_version = observed.reading()?.spec_at.is_some();
    Some(if has_version { Plan::InSync(InSync::Superseded) } else { Plan::Wait(Wait::Replication) })
}

/// Paused by annotation: nothing is read or written.
fn paused(observed: &Observed) -> Option<Plan> {
    observed.paused_by.is_some().then_some(Plan::Paused)
}

/// Another resource owns the subject.
fn subject_conflict(observed: &Observed) -> Option<Plan> {
    match &observed.claim {
        Claim::Owner => None,
        Claim::Conflict { owner } => Some(Plan::Blocked(Blocked::Conflict { owner: owner.clone() })),
    }
}

/// The registry resource is missing: wait, then stall.
fn registry_missing(observed: &Observed) -> Option<Plan> {
    match observed.registry {
        RegistryView::NotFound { missed_for }
            if missed_for < observed.timings.missing_timeout && !observed.is_stalled_for(Reason::RegistryNotFound) =>
        {
            Some(Plan::Wait(Wait::RegistryNotFound))
        }
        RegistryView::NotFound { .. } => Some(Plan::Blocked(Blocked::RegistryNotFound)),
        _ => None,
    }
}

/// The ConfigMap or a reference is missing or not ready, or a referenced Schema may be about to change.
fn input_unavailable(observed: &Observed) -> Option<Plan> {
    let inputs = &observed.inputs;
    let grace = observed.timings.grace;
    let is_settled = observed.last_applied.is_some() && !observed.unsettled_before;
    let has_waited = inputs.error_age >= observed.timings.missing_timeout;
    match inputs.error.clone() {
        Some(error) if error.is_stalled(has_waited || observed.is_stalled_for(error.reason())) => {
            Some(Plan::Blocked(Blocked::Input(error)))
        }
        // Argo CD prunes a ConfigMap with a hashed name just before it gives the Schema the new name.
        Some(InputError::ConfigMapNotFound(_)) if is_settled && inputs.error_age < grace => {
            Some(Plan::Wait(Wait::Grace { left: grace - inputs.error_age }))
        }
        Some(error) => Some(Plan::Wait(Wait::Input(error))),
        None => inputs.settling.map(|left| Plan::Wait(Wait::Grace { left })),
    }
}

/// The subject name or the schema text is invalid.
fn invalid_text(observed: &Observed) -> Option<Plan> {
    let rejection = match (&observed.spec.subject, &observed.spec.fingerprint) {
        (Ok(_), Ok(_)) => return None,
        // An unparsable text leaves a derived subject empty, so the text is the cause.
        (Ok(_) | Err(SubjectError::Empty), Err(error)) => Refused::Text(error.to_string()),
        (Err(error), _) => Refused::Subject(error.to_string()),
    };
    Some(Plan::Refused(rejection))
}

/// An input changed, but the generation did not. Deployers would take the old status for the new input's.
fn changes_without_generation(observed: &Observed) -> Option<Plan> {
    if observed.inputs.has_unreported_text {
        return Some(Plan::Wait(Wait::NewText));
    }
    observed.inputs.followed_edit.clone().map(|schema| Plan::Wait(Wait::FollowedEdit { schema }))
}

/// The registry is unavailable. A converged resource keeps its status, unless the error is specific to its subject.
fn registry_unavailable(observed: &Observed) -> Option<Plan> {
    let failure = match &observed.registry {
        RegistryView::Read(_) | RegistryView::NotFound { .. } => return None,
        // The registry was not read, so there is nothing new to report.
        RegistryView::NotLooked => return Some(Plan::Keep),
        RegistryView::Away(failure) => failure,
    };
    let has_edit = observed.is_pending() && !observed.provenance.is_ready_at_earlier;
    let is_work_pending = has_edit || observed.unread_write.is_some() || observed.unsettled_before;
    let must_report = is_work_pending || failure.affects_converged();
    Some(if must_report { unavailable(failure.clone()) } else { Plan::Keep })
}

/// A write has not been read back, or reads contradict each other: never write twice.
fn awaiting_readback(observed: &Observed) -> Option<Plan> {
    if observed.reading().is_some_and(|reading| reading.lags) {
        return Some(Plan::Wait(Wait::Readback));
    }
    let unread = observed.unread_write.as_ref()?;
    // An accepted write will replace the latest version, even if the spec has been reverted to that one since.
    let is_overtaken = unread.said.is_none() && observed.has_applied_latest();
    let is_in_sync = observed.latest().is_some_and(Latest::is_spec) && !is_overtaken;
    if is_in_sync || unread.lasted >= observed.timings.readback_timeout {
        return None;
    }
    // A retry keeps reporting the earlier failure until it is read back.
    match &observed.failed {
        Some(earlier) => Some(failed(observed, earlier)),
        None => Some(Plan::Wait(Wait::Readback)),
    }
}

/// The latest version is older than at the last read. Wait, because a lagging node gives the same result.
fn went_backwards(observed: &Observed) -> Option<Plan> {
    let is_recent = observed.provenance.regressed_for? < observed.timings.readback_timeout;
    is_recent.then_some(Plan::Wait(Wait::Confirmation))
}

/// A recorded id is gone. Wait before status lists it as missing, because a lagging node gives the same result.
fn id_just_went(observed: &Observed) -> Option<Plan> {
    observed.provenance.has_unconfirmed_gone_id().then_some(Plan::Wait(Wait::Confirmation))
}

/// `normalize` was turned on after the latest version was registered.
fn normalize(observed: &Observed) -> Option<Plan> {
    if !observed.settings.normalize_due {
        return None;
    }
    let management = observed.reading()?.management;
    if let Some(obstacle) = waiting_for_config(observed, Change::Next).or_else(|| read_only(observed, Change::Next)) {
        return Some(obstacle);
    }
    if let Some(Answer::Away(failure)) = &observed.answer {
        return Some(unavailable(failure.clone()));
    }
    match management {
        Management::Full => Some(Plan::Normalize),
        Management::Observe => Some(Plan::Planned(Step::Register(Change::Next))),
    }
}

/// The latest version is the spec.
fn in_sync(observed: &Observed) -> Option<Plan> {
    match observed.latest()?.sameness {
        Sameness::Same => Some(Plan::InSync(InSync::Latest)),
        Sameness::SameToRegistry if observed.contract.difference.lacks_rules() && !observed.settings.is_disposable => {
            Some(Plan::Blocked(Blocked::RulesDropped))
        }
        Sameness::SameToRegistry => Some(Plan::InSync(InSync::LatestToRegistry)),
        Sameness::Other => None,
    }
}

/// The `apply` command plans first, and writes only on top of the version that it saw then. A later version may come
/// from a newer commit.
fn changed_since_plan(observed: &Observed) -> Option<Plan> {
    let planned_on = observed.provenance.planned_on?;
    let latest = observed.latest()?.version;
    let is_own = observed.last_applied.as_ref().is_some_and(|applied| applied.version == latest);
    (latest.number() > planned_on && !is_own).then_some(Plan::Blocked(Blocked::ChangedSincePlan { latest }))
}

/// The accepted earlier version or the last applied one was deleted; `driftPolicy: Revert` or a disposable registry
/// registers it again. Waits first, because a lagging node gives the same result.
fn version_missing(observed: &Observed) -> Option<Plan> {
    if !observed.reading()?.lacks_own_version() {
        return None;
    }
    let deleted = observed.missing_earlier().or_else(|| Some(observed.last_applied.as_ref()?.version))?;
    let is_recent = observed.missing.is_some_and(|missing| missing < observed.timings.readback_timeout);
    if is_recent && !has_verdict_on_these_versions(observed) {
        return Some(Plan::Wait(Wait::Readback));
    }

    let may_replace = observed.replaces_missing_version() && observed.reverts.len() < REVERTS_AN_HOUR;
    if may_replace && let Some(change) = replacement(observed, deleted) {
        return Some(plan_change(observed, change));
    }
    if corrects_deleted_version(observed, deleted) {
        return None;
    }
    Some(Plan::Blocked(Blocked::VersionMissing { applied: deleted }))
}

/// Whether status has a result for this latest version that does not rest on the missing one, as after a restart.
fn has_verdict_on_these_versions(observed: &Observed) -> bool {
    let provenance = &observed.provenance;
    let is_ready_without_it = provenance.is_ready_at_earlier && observed.missing_earlier().is_none();
    !observed.unsettled_before
        && (provenance.stalled_for.is_some() || is_ready_without_it)
        && provenance.last_read == observed.latest().map(|latest| latest.version)
}

/// Returns the change that would replace the deleted version, if there is one.
fn replacement(observed: &Observed, deleted: Version) -> Option<Change> {
    let reading = observed.reading()?;
    if let Some(version) = reading.spec_at {
        return reading.can_make_latest.then_some(Change::Revert(version));
    }
    if reading.missing_earlier.is_some() {
        return (reading.latest.is_none() || observed.has_applied_latest()).then(|| first_or_next(observed));
    }
    // Another client has registered a version since. An edited spec must not overwrite it without a user's review.
    if observed.is_pending() && observed.latest().is_some_and(|latest| latest.version >= deleted) {
        return None;
    }
    Some(first_or_next(observed))
}

/// Whether a user deleted a bad version and corrected the spec. The registry still serves the deleted version's id, so
/// records with it stay readable, and the edit can proceed like any other.
fn corrects_deleted_version(observed: &Observed, deleted: Version) -> bool {
    observed.is_pending()
        && observed.missing_earlier().is_none()
        && !observed.settings.is_disposable
        && observed.is_applied_version_soft_deleted()
        && observed.latest().is_none_or(|latest| latest.version != deleted)
}

/// The spec is unchanged, and another client registered a newer version.
fn drifted(observed: &Observed) -> Option<Plan> {
    let applied = observed.last_applied.as_ref()?.version;
    let Latest { version: latest, is_java_variant, .. } = *observed.latest()?;
    if observed.is_pending() || latest <= applied {
        return None;
    }
    if is_java_variant {
        return Some(Plan::InSync(InSync::JavaVariant));
    }
    let stays_ready = observed.spec.ready_when == Some(ReadyWhen::Registered);
    let obstacle = match observed.spec.drift_policy {
        DriftPolicy::Ignore => return Some(Plan::InSync(InSync::Superseded)),
        DriftPolicy::Report => RevertHindrance::NotAsked,
        DriftPolicy::Revert if !observed.reading()?.can_make_latest => RevertHindrance::CannotMakeLatest,
        DriftPolicy::Revert if observed.reverts.len() >= REVERTS_AN_HOUR => RevertHindrance::TooOften,
        DriftPolicy::Revert => match plan_change(observed, Change::Revert(applied)) {
            Plan::Refused(_) | Plan::Blocked(_) | Plan::Wait(Wait::Consumers) if stays_ready => {
                RevertHindrance::Rejected
            }
            revert => return Some(revert),
        },
    };
    if stays_ready {
        return Some(Plan::InSync(InSync::Drifted(obstacle)));
    }
    Some(Plan::Blocked(Blocked::Drifted { latest, revert: obstacle }))
}

/// A registry would accept the text, and harm would follow.
fn unusable(observed: &Observed) -> Option<Plan> {
    observed.inputs.unusable.clone().map(|why| Plan::Refused(Refused::Unusable(why)))
}

/// No client could use a schema with an undefined name, even if the registry accepts it.
fn undefined(observed: &Observed) -> Option<Plan> {
    observed.undefined.clone().map(|why| Plan::Refused(Refused::Undefined(why)))
}

/// The registry would serve the text as another format.
fn type_clash(observed: &Observed) -> Option<Plan> {
    observed.inputs.type_clash.map(|other| Plan::Refused(Refused::TypeClash(other)))
}

/// The spec is a live version that is not the latest.
fn accepts_earlier_version(observed: &Observed) -> Option<Plan> {
    let earlier = observed.earlier_match()?;
    if !observed.accepts_earlier_versions() {
        return None;
    }
    // It becomes the latest version only through an edit, and no sooner than the referenced schema does, whose manifest
    // may be outdated.
    let is_settled = observed.spec.fingerprint.as_ref().is_ok_and(|spec| observed.provenance.settled_as.contains(spec));
    if is_drifted_at_earlier_version(observed) {
        let drifted = Blocked::Drifted { latest: observed.latest()?.version, revert: RevertHindrance::NotAsked };
        let is_edit = !is_settled && !observed.spec.is_key && observed.last_applied.is_some();
        return if is_edit { None } else { Some(Plan::Blocked(drifted)) };
    }
    let is_requested = observed.provenance.alternation == Some(Alternation::Permitted);
    let promotion = if (is_settled && !is_requested) || observed.spec.is_key || observed.only_follows_earlier_version()
    {
        not_latest(observed, Version::new(earlier.version.version)?, observed.latest()?.version)
    } else {
        plan_edit(observed).1
    };
    earlier_version::plan(observed, earlier.version, promotion)
}

/// Whether another client's version follows those that the Schema knows. A revert or an adoption must not hide that.
fn is_drifted_at_earlier_version(observed: &Observed) -> bool {
    let accepts_drift =
        observed.spec.ready_when == Some(ReadyWhen::Registered) || observed.spec.drift_policy == DriftPolicy::Ignore;
    let follows_own_version = observed.has_external_version() && !observed.has_only_earlier_version();
    !accepts_drift && (follows_own_version || observed.has_version_since_adoption())
}

/// A new resource whose spec is an older version, or not in the history: stale YAML never moves a subject backwards.
fn not_adopted(observed: &Observed) -> Option<Plan> {
    if observed.last_applied.is_some() {
        return None;
    }
    let latest = observed.latest()?.version;
    match (observed.reading()?.spec_at, observed.spec.adoption) {
        (Some(spec_at), _) => Some(not_latest(observed, spec_at, latest)),
        (None, Adoption::Update) => None,
        (None, Adoption::IfAdditive) if may_take_over(observed) => None,
        (None, Adoption::IfAdditive | Adoption::IfLatest) => Some(Plan::Blocked(Blocked::NotAdopted { latest })),
    }
}

/// An addition is judged like any other change. But a rejected one must not set the level of a foreign subject first.
fn may_take_over(observed: &Observed) -> bool {
    let would_only_set_level = observed.settings.levels.due.is_some() && rejected_by(observed).is_some();
    check_additive(observed).is_ok() && !would_only_set_level
}

/// The edited spec would undo changes in a latest version from another client. If the spec is an older version that
/// cannot become the latest, [`rollback`] reports that instead.
fn overwrites_foreign(observed: &Observed) -> Option<Plan> {
    let applied = observed.last_applied.as_ref()?.version;
    let latest = observed.latest()?.version;
    // `lost` lists the external changes that the spec would undo. `spec_at` is the older version that equals the spec.
    let SubjectSnapshot { lost, spec_at, can_make_latest, .. } = observed.reading()?;
    if latest <= applied || observed.spec.adoption == Adoption::Update {
        return None;
    }
    let keeps_external_changes = lost.as_ref().is_some_and(Changes::is_empty) && observed.contract.lost.is_empty();
    let can_become_latest = spec_at.is_none_or(|spec_at| spec_at <= applied && *can_make_latest);
    let would_overwrite = can_become_latest && !keeps_external_changes;
    would_overwrite.then_some(Plan::Blocked(Blocked::OverwritesForeign { latest }))
}

/// The spec is an older version than the last applied one: make it the latest, if the registry can and the spec does not
/// alternate.
fn rollback(observed: &Observed) -> Option<Plan> {
    let spec_at = observed.reading()?.spec_at?;
    let latest = observed.latest()?.version;
    let was_ours = observed.last_applied.as_ref().is_some_and(|applied| spec_at < applied.version);
    Some(if was_ours && observed.reading()?.can_make_latest && !observed.is_alternation_stopped() {
        plan_change(observed, Change::Rollback(spec_at))
    } else {
        not_latest(observed, spec_at, latest)
    })
}

fn not_latest(observed: &Observed, spec_at: Version, latest: Version) -> Plan {
    let can_make_latest = observed.reading().is_some_and(|reading| reading.can_make_latest);
    Plan::Blocked(Blocked::NotLatest { spec_at, latest, can_make_latest })
}

fn first_or_next(observed: &Observed) -> Change {
    if observed.latest().is_some() { Change::Next } else { Change::First }
}

#[cfg(test)]
#[path = "plan_tests.rs"]
pub(super) mod tests;
