//! What a Schema does for its subject, whatever the plan for its text is.
//!
//! [`level_right`] names every kind of plan and wait, so a new one does not compile until it says what becomes of the
//! level.

use super::change::set_level;
use crate::reconcile::schema::{Blocked, InSync, Observed, Plan, Step, Wait};
use crate::reconcile::unanswered::Content;
use crate::registry::Placement;

/// How far a Schema may change its subject's level.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LevelRight {
    /// It sets any level, and is not Ready until then.
    Required,
    /// It sets any level, and status stays about the text.
    Any,
    /// The spec may be outdated, so it only tightens the level, or carries out a recorded reset.
    Tighten,
    Nothing,
}

fn level_right(observed: &Observed, for_text: &Plan) -> LevelRight {
    match for_text {
        Plan::InSync(InSync::EarlierVersion) if observed.last_applied.is_none() => LevelRight::Tighten,
        Plan::InSync(_) => LevelRight::Required,
        _ if !observed.has_version() => LevelRight::Nothing,
        Plan::Blocked(Blocked::Drifted { .. }) if observed.last_applied.is_some() => LevelRight::Any,
        // A later commit may have set the level.
        Plan::Blocked(Blocked::ChangedSincePlan { .. }) => LevelRight::Nothing,
        Plan::Blocked(_) | Plan::Refused(_) | Plan::Wait(Wait::Input(_) | Wait::Consumers | Wait::Config) => {
            LevelRight::Tighten
        }
        // The registry may not be written to, or its answers cannot be trusted yet.
        Plan::Paused
        | Plan::Keep
        | Plan::Planned(_)
        | Plan::PlannedLevel(_)
        | Plan::Wait(
            Wait::RegistryNotFound | Wait::RegistryAway(_) | Wait::Replication | Wait::Confirmation | Wait::Readback,
        ) => LevelRight::Nothing,
        // A change is under way, which sets the level first.
        Plan::Act(_)
        | Plan::RecordLevel(_)
        | Plan::SetLevel(_)
        | Plan::Normalize
        | Plan::RecordOverride
        | Plan::RecordConsumers
        | Plan::Override(_)
        | Plan::Wait(
            Wait::Level(_)
            | Wait::Grace { .. }
            | Wait::NewText
            | Wait::Unanswered
            | Wait::FollowedEdit { .. }
            | Wait::RegistryFailed { .. },
        ) => LevelRight::Nothing,
    }
}

/// The step for the level that comes before the plan `for_text` is reported.
pub fn hold_level(observed: &Observed, for_text: &Plan) -> Option<Plan> {
    let for_level = set_level(observed)?;
    let is_step = matches!(for_level, Plan::RecordLevel(_) | Plan::SetLevel(_) | Plan::Wait(Wait::Grace { .. }));
    let applies = match level_right(observed, for_text) {
        LevelRight::Required => true,
        LevelRight::Any => is_step,
        LevelRight::Tighten => is_step && (is_requested_reset(observed) || is_tightening(observed)),
        LevelRight::Nothing => false,
    };
    applies.then_some(for_level)
}

/// A removal that status has seen before may be from an earlier release, and an upgrade alone loosens nothing.
fn is_requested_reset(Observed { settings, provenance, .. }: &Observed) -> bool {
    settings.levels.is_reset && (provenance.is_edited || !provenance.unanswered_writes.is_empty())
}

fn is_tightening(observed: &Observed) -> bool {
    let Some(change) = observed.settings.levels.change else { return false };
    // Pinning an inherited level protects nothing today, so only a resource whose own version was read does that.
    let may_pin =
        observed.reading().is_some() && observed.last_applied.is_some() && !observed.has_only_earlier_version();
    !change.is_loosening() && (may_pin || observed.settings.levels.is_reset || change.from != change.to)
}

/// Whether `plan` writes a version that a write without an answer could overtake.
pub fn has_to_wait(observed: &Observed, plan: &Plan) -> bool {
    let repeated = match plan {
        // A second copy of this request adds no version.
        Plan::Act(Step::Register(change)) if change.placement() == Placement::Append => {
            observed.spec.fingerprint.as_ref().ok().map(|fingerprint| Content::Version(fingerprint.as_str()))
        }
        Plan::Act(Step::Register(_)) | Plan::RecordOverride | Plan::Override(_) | Plan::Normalize => None,
        _ => return false,
    };
    observed.awaits_write(repeated)
}
