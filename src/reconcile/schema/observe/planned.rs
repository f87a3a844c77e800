//! A dry run evaluates a change under the settings that the same apply would write first. Reads only.

use crate::api::{Level, ManagedKind, Management, SubjectConfig, VerdictChoice};
use crate::reconcile::schema::update::Assumed;
use crate::reconcile::schema::{Observed, Target};
use crate::reconcile::settings::task::planned_parent;
use crate::reconcile::settings::{Assessment, Copying, Decision, Goal, Step, Task, Tracker, declared, differing};
use crate::reconcile::{Result, Session};
use crate::registry::admin::{LEVEL, MODE, Scope, level_of, mode_of};
use crate::registry::settings::Settings;
use crate::schema::Subject;

/// Returns the subject's effective settings that would change, and their consequences.
pub async fn observe(observed: &Observed, target: &Target) -> Result<(Settings, Assumed)> {
    let (session, connection) = (&target.session, &target.session.connection);
    if connection.management == Management::Full
        || connection.is_replica()
        || observed.latest().is_some_and(|it| it.is_spec())
    {
        return Ok(Default::default());
    }
    let planned = match changes(session, &target.subject).await {
        // The SubjectConfig or registry resource reports that its account cannot read the settings.
        Err(failure) if failure.is_of_subject => Settings::new(),
        result => result?,
    };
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
        caveat: has_reserved.then_some("the registry checks this version's reserved fields only when it is registered"),
    };
    Ok((planned, assumed))
}

async fn changes(session: &Session, subject: &Subject) -> Result<Settings> {
    let (env, scope) = (&session.env, Scope::Subject(subject));
    let owners = env.claimants(ManagedKind::SubjectConfig, subject.without_default_context(), &session.registry_id());
    let read = |config: &SubjectConfig| {
        (declared(&config.spec), config.status.as_ref().and_then(|it| it.inherited_settings.clone()))
    };
    let (declared, recorded) = owners.first().and_then(|key| env.with_config(key, read)).unwrap_or_default();
    let parent = planned_parent(&session.connection, scope);
    if declared.is_empty() && parent.is_empty() {
        return Ok(Settings::new());
    }
    let task = Task {
        session,
        scope,
        goal: Goal::Declared(declared, Some(Copying { recorded, is_new: true, ..Copying::default() })),
    };
    let Assessment { mut found, changes, decision } = task.assess(&mut Tracker::default()).await?;
    if found.mode.is_none() && found.planned.contains_key(MODE) {
        found = crate::reconcile::settings::found::with_modes(&session.connection, scope, found, false).await?;
    }
    let mut next = found.effective();
    next.extend(found.mode.map(|mode| (MODE.to_owned(), mode.to_string().into())));
    for step in changes.config.into_iter().chain(changes.mode).filter(|_| decision == Decision::Planned) {
        if let Step::Set(_, settings) = step {
            next.extend(settings);
        }
    }
    Ok(differing(&next, &found.own.or(found.parent).unwrap_or_default()))
}
