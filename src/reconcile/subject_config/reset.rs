//! Carries out a SubjectConfig's deletion policy.

use std::sync::Arc;

use tokio::time::Instant;

use super::state::ConfigState;
use crate::api::{Reason, SubjectConfig, condition, find_condition};
use crate::reconcile::common::deletion::{Obstacle, open_as_owner};
use crate::reconcile::settings::{Goal, Step, Task, declared};
use crate::reconcile::{Env, ObjectState, Timings};
use crate::schema::Subject;

/// Restores the inherited value of each setting that still has the declared one. Returns the event message.
pub async fn drive(
    config: &SubjectConfig,
    env: &Arc<Env>,
    state: &mut ObjectState<ConfigState>,
) -> Result<String, Obstacle> {
    let status = config.status.clone().unwrap_or_default();
    let was_applied = status.compatibility.is_some()
        || find_condition(&status.conditions, condition::READY).is_some_and(|it| it.status == "True");
    let Some(subject) =
        status.subject.filter(|_| was_applied || state.own.resetting.is_some()).and_then(|it| Subject::parse(&it).ok())
    else {
        return Err(Obstacle::Keep("this resource was never applied".into()));
    };
    let (session, mut writer, _guard) = open_as_owner(env, config, &subject, state.deleting_since).await?;
    let goal = Goal::Reset(declared(&config.spec), status.inherited_settings.unwrap_or_default());
    let (task, state) = (Task::of(&session, &subject, goal), &mut state.own);
    let assessment = task.assess(&mut state.settings).await?;
    let names = assessment.changes.requested.keys().cloned().collect::<Vec<_>>().join(", ");
    state.resetting = state.resetting.take().or(Some(names).filter(|names| !names.is_empty()));
    // A node that is still loading its storage also reports no config, so wait before trusting that.
    let readback_timeout = Timings::of(&config.metadata).readback_timeout;
    state.absent_since = assessment.found.own.is_none().then(|| state.absent_since.unwrap_or_else(Instant::now));
    let may_be_stale = state.absent_since.is_some_and(|since| since.elapsed() < readback_timeout);
    let names = match state.resetting.clone() {
        Some(names) => names,
        None if may_be_stale => return Err(Obstacle::waiting("the registry has no config for it; confirming that")),
        None => return Err(Obstacle::Keep("no setting has the declared value".into())),
    };
    if assessment.found.parent.is_none() && matches!(assessment.changes.config, Some(Step::Set(..))) {
        return Err(Obstacle::Keep("the account cannot read the settings that it would inherit".into()));
    }
    match task.converge(assessment, &mut writer, &mut state.settings).await {
        Ok(()) => Ok(format!("reset {names} of subject {:?}", subject.as_str())),
        // The registry would ignore the same request again, so waiting would only delay the deletion.
        Err(failure) if failure.reason == Reason::NotHeld => Err(Obstacle::Keep(failure.message)),
        Err(failure) => Err(failure.into()),
    }
}
