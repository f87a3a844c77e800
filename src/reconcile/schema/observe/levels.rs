//! The levels declared for a Schema's subject: who sets the registry's level, and which others a change must pass.
//! Reads only.

use tokio::time::Instant;

use crate::api::{Level, Management, Reason, Schema, SchemaStatus, SubjectConfig};
use crate::reconcile::schema::observed::Levels;
use crate::reconcile::schema::{ConfigView, Declarer, Observed, SchemaState, Target, Update};
use crate::reconcile::settings::{Copying, Decision, Goal, Task, declared, only_level};
use crate::reconcile::subject_config::readiness::{declared_level, is_converged, is_unsettled, sets_its_level};
use crate::reconcile::{Result, RunMode, key_of};
use crate::registry::admin::mode_of;
use crate::registry::{LevelInForce, LevelSource};

/// Collects the declared levels, and checks whether `spec.compatibility` has to be written.
pub async fn observe(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<Update> {
    let (env, key, is_replica) = (&target.session.env, key_of(schema), observed.settings.is_replica);
    let mut level = observed.reading().filter(|it| it.level_is_known).map(|it| it.level);
    let (mut levels, mut view) = (Levels::default(), ConfigView::Settled);
    // Read last, to get the freshest status.
    let owner = env.config_of(&key);
    let config = owner.as_ref().filter(|_| !is_replica).and_then(|key| env.with_config(key, Clone::clone));
    if let Some(config) = &config {
        (view, level) = observe_config(config, observed, level, target).await?;
        levels.owner = config.spec.compatibility.map(|_| Declarer::Config(key_of(config)));
    }
    if let Some(declared_level) = schema.spec.compatibility.filter(|_| levels.owner.is_none() && !is_replica) {
        let known = observed.settings.levels.inheritance.as_ref();
        let copying = Copying {
            recorded: known.map_or(&before.inherited_settings, |it| &it.copies).clone(),
            is_new: known.is_none() && before.observed_generation != Some(observed.generation),
            reserved: config.map(|it| declared(&it.spec)).unwrap_or_default(),
        };
        let task = Task { planned_mode: mode_of(&target.planned), ..task(target, declared_level, Some(copying)) };
        match task.assess(&mut state.settings).await {
            Err(failure) if level.is_none() && failure.reason == Reason::RegistryUnauthorized => {}
            Err(failure) => return Err(failure),
            Ok(assessment) => {
                level = assessment.found.level();
                match &assessment.decision {
                    Decision::Write(step) => levels.step = Some(step.clone()),
                    Decision::Planned => level = planned(declared_level, level, observed),
                    _ => levels.error = task.obstacle(&assessment),
                }
                levels.due = Some(declared_level).filter(|_| !matches!(assessment.decision, Decision::InSync(_)));
                (levels.owner, levels.inheritance) = (Some(Declarer::Schema), assessment.changes.inheritance);
            }
        }
    }
    let own = schema.spec.compatibility.filter(|_| levels.owner != Some(Declarer::Schema));
    levels.required.extend(own.map(|level| (level, Declarer::Schema)));
    // A SubjectConfig in the Schema's namespace counts even if one elsewhere owns the subject.
    if owner.is_some_and(|owner| owner.namespace != key.namespace) {
        let rivals = env.index().configs.of_subject(target.subject.without_default_context());
        let declared = |config: &SubjectConfig| {
            let id = env.registry_id_at(&key.registry(&config.spec.registry_ref))?;
            declared_level(config, env).filter(|_| id.is_same(&target.session.registry_id()))
        };
        let rivals = rivals.into_iter().filter(|config| config.namespace == key.namespace);
        levels.required.extend(rivals.filter_map(|it| Some((env.with_config(&it, declared)??, Declarer::Config(it)))));
    }
    // Start the grace period when the level changes, because the same apply may also change the spec.
    let age =
        level.and_then(|it| state.level_age(it.level, Instant::now())).filter(|_| env.mode == RunMode::Continuous);
    Ok(Update::Levels(Box::new(levels), view, level, age.and_then(|age| observed.timings.grace.checked_sub(age))))
}

/// The task that sets the subject's level.
pub fn task(target: &Target, level: Level, copying: Option<Copying>) -> Task<'_> {
    Task::of(&target.session, &target.subject, Goal::Declared(only_level(level), copying))
}

/// The level to use in a dry run: the planned one for a pending change, otherwise the current one.
fn planned(level: Level, current: Option<LevelInForce>, observed: &Observed) -> Option<LevelInForce> {
    let is_current = current.is_some_and(|it| it.level == level) || observed.latest().is_some_and(|it| it.is_spec());
    let planned = LevelInForce { level, source: LevelSource::Planned, own: current.and_then(|it| it.own) };
    if is_current { current } else { Some(planned) }
}

/// Whether the SubjectConfig's level is in effect, and the level to evaluate at.
async fn observe_config(
    config: &SubjectConfig,
    observed: &Observed,
    level: Option<LevelInForce>,
    target: &Target,
) -> Result<(ConfigView, Option<LevelInForce>)> {
    let env = &target.session.env;
    if is_unsettled(config, env) {
        return Ok((ConfigView::Unsettled, level));
    }
    let Some(declared) = declared_level(config, env).filter(|declared| level.is_none_or(|it| it.level != *declared))
    else {
        return Ok((ConfigView::Settled, level));
    };
    if target.session.connection.management == Management::Observe && (level.is_some() || !is_converged(config)) {
        return Ok((ConfigView::Settled, planned(declared, level, observed)));
    }
    // Read the level again, because the SubjectConfig may have set it since the first read.
    let level = super::subject::level(target).await?;
    let view = match level.map(|it| it.level) {
        // A SubjectConfig that is in sync has read the level with its own account, and the registry enforces it.
        None if is_converged(config) => ConfigView::Settled,
        None => ConfigView::NotHeld { demanded: declared },
        Some(in_force) if in_force == declared || observed.latest().is_none() => ConfigView::Settled,
        Some(in_force) => unheld(declared, in_force, sets_its_level(config)),
    };
    Ok((view, level))
}

/// Classifies a difference between the declared and the effective level.
fn unheld(declared: Level, in_force: Level, is_set_next: bool) -> ConfigView {
    match is_set_next {
        true => ConfigView::Overruled,
        // The effective level is stricter.
        false if in_force.implies(declared) => ConfigView::Settled,
        false => ConfigView::NotHeld { demanded: declared },
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    const FULL: ConfigView = ConfigView::NotHeld { demanded: Level::Full };

    #[rstest]
    #[case::changed_externally_and_restored_next(Level::None, true, ConfigView::Overruled)]
    #[case::cannot_be_restored(Level::None, false, FULL)]
    #[case::effective_level_checks_only_one_direction(Level::BackwardTransitive, false, FULL)]
    #[case::effective_level_is_stricter(Level::FullTransitive, false, ConfigView::Settled)]
    fn effective_level_that_differs_from_the_declared_one_is_classified(
        #[case] in_force: Level,
        #[case] is_set_next: bool,
        #[case] expected: ConfigView,
    ) {
        assert_eq!(unheld(Level::Full, in_force, is_set_next), expected);
    }
}
