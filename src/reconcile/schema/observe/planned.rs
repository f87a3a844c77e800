//! A dry run evaluates a change under the settings that the same apply would write first. Reads only.

use crate::api::{Level, ManagedKind, Management, Schema, VerdictChoice};
use crate::reconcile::common::object::key_of;
use crate::reconcile::schema::update::Assumed;
use crate::reconcile::schema::{Observed, Target};
use crate::reconcile::settings::found::{only_level, with_modes};
use crate::reconcile::settings::task::planned_parent;
use crate::reconcile::settings::{Assessment, Copying, Decision, Goal, Step, Task, Tracker, declared, differing};
use crate::reconcile::subject_config::readiness::is_active;
use crate::reconcile::{Result, Session};
use crate::registry::admin::{LEVEL, MODE, Scope, level_of, mode_of};
use crate::registry::settings::Settings;
use crate::schema::Subject;

const RESERVED: &str = "the registry checks this version's reserved fields only when it is registered";
const COPY: &str = "only the SubjectConfig's status shows whether the subject's level follows the global one";

/// Returns the subject's effective settings that the same apply would change, and their effect on the check.
pub async fn observe(schema: &Schema, observed: &Observed, target: &Target) -> Result<(Settings, Assumed)> {
    let (session, connection) = (&target.session, &target.session.connection);
    let is_registered = observed.latest().is_some_and(|it| it.is_spec());
    let may_write = !is_registered || schema.spec.compatibility.is_some();
    if connection.management == Management::Full || connection.is_replica() || !may_write {
        return Ok(Default::default());
    }
    let (planned, is_guess) = match changes(session, &target.subject).await {
        // The SubjectConfig or registry resource reports that its account cannot read the settings.
        Err(failure) if failure.is_of_subject => Default::default(),
        result => result?,
    };
    // The schema is registered, so only the level may still be written. Only the mode affects that write.
    if is_registered {
        return Ok((planned.into_iter().filter(|(name, _)| name == MODE).collect(), Assumed::default()));
    }
    let level = level_of(&planned);
    let changes_check = planned.keys().any(|name| name != LEVEL && name != MODE);
    let is_checked =
        !changes_check && level.is_none() && observed.latest().is_some() && observed.known_level() != Some(Level::None);
    let has_reserved = !is_checked && target.reserved_fields(observed, &planned).await?.is_some();
    let assumed = Assumed {
        level,
        mode: mode_of(&planned),
        changes_check,
        engine_binds: changes_check && session.verdict != VerdictChoice::Registry,
        caveat: has_reserved.then_some(RESERVED).or(is_guess.then_some(COPY)),
    };
    Ok((planned, assumed))
}

/// The settings that would change, and whether the resulting level is a guess.
async fn changes(session: &Session, subject: &Subject) -> Result<(Settings, bool)> {
    let (env, scope, kind) = (&session.env, Scope::Subject(subject), ManagedKind::SubjectConfig);
    let owner = env.claimants(kind, subject.without_default_context(), &session.registry_id()).into_iter().next();
    let config = owner.and_then(|key| env.with_config(&key, Clone::clone)).filter(|it| is_active(it, env));
    let is_new = config.as_ref().is_some_and(|it| env.assumed_owners.contains(&(kind, key_of(it))));
    let declared = config.as_ref().map(|it| declared(&it.spec)).unwrap_or_default();
    if declared.is_empty() && planned_parent(session, scope).is_empty() {
        return Ok(Default::default());
    }
    let (recorded, may_be_copy) =
        (config.and_then(|it| it.status?.inherited_settings), is_new && !declared.contains_key(LEVEL));
    let task =
        Task::of(session, subject, Goal::Declared(declared, Some(Copying { recorded, is_new, ..Copying::default() })));
    let Assessment { mut found, changes, decision } = task.assess(&mut Tracker::default()).await?;
    if found.mode.is_none() && found.planned.contains_key(MODE) {
        found = with_modes(&session.connection, scope, found, false).await?;
    }
    let mut next = found.effective();
    next.extend(found.mode.map(|mode| (MODE.to_owned(), mode.to_string().into())));
    for step in changes.config.into_iter().chain(changes.mode).filter(|_| decision == Decision::Planned) {
        if let Step::Set(_, settings) = step {
            next.extend(settings);
        }
    }
    // Without a status, it is unknown whether a level equal to its parent's is a copy that follows the parent. Use the
    // parent's next level only if it is stricter, so that a guess never lets a change pass.
    let [own, parent] = [&found.own, &found.parent].map(|it| level_of(it.as_ref()?));
    let guess = level_of(&found.planned).zip(own).filter(|(next, level)| may_be_copy && own == parent && next != level);
    next.extend(guess.filter(|(next, own)| !own.implies(*next)).map(|(next, _)| only_level(next)).unwrap_or_default());
    Ok((differing(&next, &found.own.or(found.parent).unwrap_or_default()), guess.is_some()))
}
