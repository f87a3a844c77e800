//! Predicts the settings under which a dry run evaluates a change. Reads only.
//!
//! One commit may set a SubjectConfig to FULL and edit the Schema. A real apply writes the level first, so a dry run
//! has to assume FULL although the registry does not have it yet.

use crate::api::{Level, ManagedKind, Management, Schema, VerdictChoice};
use crate::reconcile::common::object::key_of;
use crate::reconcile::schema::update::PlannedEffect;
use crate::reconcile::schema::{Observed, Target};
use crate::reconcile::settings::found::{FoundSettings, only_level, with_modes};
use crate::reconcile::settings::task::planned_parent;
use crate::reconcile::settings::{
    Assessment, CopyRecord, Decision, SettingsGoal, Step, Task, Tracker, declared, differing,
};
use crate::reconcile::subject_config::observe::record_of;
use crate::reconcile::subject_config::readiness::is_active;
use crate::reconcile::{Result, Session};
use crate::registry::admin::{LEVEL, MODE, SettingsScope, level_of, mode_of};
use crate::registry::own_config::FILLED_LEVEL;
use crate::registry::settings::Settings;
use crate::schema::Subject;

const RESERVED_FIELDS_CAVEAT: &str = "the registry checks this version's reserved fields only when it is registered";
const GUESSED_LEVEL_CAVEAT: &str =
    "only the SubjectConfig's status shows whether the subject's level follows the global one";

/// Returns the subject's effective settings that the same apply would change, and their effect on the check.
pub async fn observe(schema: &Schema, observed: &Observed, target: &Target) -> Result<(Settings, PlannedEffect)> {
    let session = &target.session;
    let connection = &session.connection;
    let is_registered = observed.latest().is_some_and(|latest| latest.is_spec());
    let may_write = !is_registered || schema.spec.compatibility.is_some();
    if connection.management == Management::Full || connection.is_replica() || !may_write {
        return Ok(Default::default());
    }

    let Prediction { changed: planned, is_level_guessed } = match predict(session, &target.subject).await {
        // A permanent error for this subject, such as a denied read. The SubjectConfig or registry resource reports it.
        Err(failure) if failure.is_of_subject && !failure.is_transient() => Default::default(),
        result => result?,
    };
    // The schema is registered, so only the level may still be written. Only the mode affects that write.
    if is_registered {
        return Ok((planned.into_iter().filter(|(name, _)| name == MODE).collect(), PlannedEffect::default()));
    }

    let level = level_of(&planned);
    let changes_check = planned.keys().any(|name| name != LEVEL && name != MODE);
    let registry_can_check =
        !changes_check && level.is_none() && observed.latest().is_some() && observed.known_level() != Some(Level::None);
    let has_reserved = !registry_can_check && target.reserved_fields(observed, &planned).await?.is_some();
    let caveat = if has_reserved {
        Some(RESERVED_FIELDS_CAVEAT)
    } else if is_level_guessed {
        Some(GUESSED_LEVEL_CAVEAT)
    } else {
        None
    };
    let assumed = PlannedEffect {
        level,
        mode: mode_of(&planned),
        changes_check,
        // The operator's own checker then decides, unless the user has left verdicts to the registry.
        engine_binds: changes_check && session.verdict != VerdictChoice::Registry,
        caveat,
    };
    Ok((planned, assumed))
}

/// The effect of the same apply on a subject's effective settings.
#[derive(Default)]
struct Prediction {
    changed: Settings,
    /// Whether the parent's level changes, and it is unknown whether the subject's level will follow.
    is_level_guessed: bool,
}

/// Plans the subject's SubjectConfig on top of the planned settings of its parent.
async fn predict(session: &Session, subject: &Subject) -> Result<Prediction> {
    let env = &session.env;
    let scope = SettingsScope::Subject(subject);
    let kind = ManagedKind::SubjectConfig;
    let owner = env.claimants(kind, subject.without_default_context(), &session.registry_id()).into_iter().next();
    let config = owner.and_then(|key| env.with_config(&key, Clone::clone)).filter(|config| is_active(config, env));
    // `assumed_owners` has the resources without a status.
    let is_new = config.as_ref().is_some_and(|config| env.assumed_owners.contains(&(kind, key_of(config))));
    let declared = config.as_ref().map(|config| declared(&config.spec)).unwrap_or_default();
    let resets = env.repository_levels.resets.get(&Some(subject.without_default_context().to_owned()));
    let has_record = config.as_ref().and_then(|config| config.status.as_ref()?.applied_settings).is_some();
    if declared.is_empty() && planned_parent(session, scope).is_empty() && resets.is_none() && !has_record {
        return Ok(Prediction::default());
    }

    let declares_level = declared.contains_key(LEVEL);
    let record = config.as_ref().map(|config| record_of(config, config.status.as_ref(), subject, session));
    let recorded = config.and_then(|config| config.status?.inherited_settings);
    let copying = CopyRecord { recorded, is_new, ..CopyRecord::default() };
    let task = Task { record, ..Task::of(session, subject, SettingsGoal::Declared(declared, Some(copying))) };
    let Assessment { mut found, changes, decision, .. } = task.assess(&mut Tracker::default()).await?;
    if found.mode.is_none() && found.planned.contains_key(MODE) {
        let manages_mode = false;
        found = with_modes(&session.connection, scope, found, manages_mode).await?;
    }

    let mut next = found.effective();
    if let Some(mode) = found.mode {
        next.insert(MODE.to_owned(), mode.to_string().into());
    }
    next.extend(resets.cloned().unwrap_or_default());
    if decision == Decision::Planned {
        // A reset removes settings, and requests the values that follow from that.
        next.extend(changes.requested);
        for step in changes.config.into_iter().chain(changes.mode) {
            if let Step::Set(_, settings) = step {
                // Where scopes are merged, `requested` has the value that follows from a removal.
                next.extend(settings.into_iter().filter(|(_, value)| !(found.merges && value.is_null())));
            }
        }
    }

    // It may be unknown whether a level equal to its parent's follows the parent: without a status it may be a copy, and
    // not every registry shows it. Use the parent's next level only if it is stricter, so that a guess lets no change pass.
    let mut is_level_guessed = false;
    let doubtful_level = if found.is_own_level_unknown && !declares_level {
        Some(FILLED_LEVEL)
    } else if is_new && !declares_level && !found.merges {
        level_shared_with_parent(&found)
    } else {
        None
    };
    if let Some(own) = doubtful_level
        && let Some(parents_next) = level_of(&found.planned)
        && parents_next != own
    {
        is_level_guessed = true;
        next.extend(only_level(if own.implies(parents_next) { own } else { parents_next }));
    }

    let current = found.over(found.parent.clone().unwrap_or_default());
    Ok(Prediction { changed: differing(&next, &current), is_level_guessed })
}

/// Returns the subject's own level, if its parent has the same one.
fn level_shared_with_parent(found: &FoundSettings) -> Option<Level> {
    let own = level_of(found.own.as_ref()?)?;
    let parent = level_of(found.parent.as_ref()?)?;
    if own == parent { Some(own) } else { None }
}
