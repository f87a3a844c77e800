//! The levels declared for a Schema's subject: who sets the registry's level, and which others a change must pass.
//! Reads only.
//!
//! A Schema and several SubjectConfigs may each declare a compatibility level. One of them is written to the registry,
//! and the operator enforces the others itself. A *rival* is a SubjectConfig in another namespace than the one that
//! owns the subject.

use tokio::time::Instant;

use crate::api::{AppliedSettings, Level, Management, Mode, Reason, Schema, SchemaStatus, SubjectConfig};
use crate::reconcile::bindings::entries::MatchedEntry;
use crate::reconcile::bindings::levels::{ConfigLevel, ConfigRole, LevelContext, RegistryLevel, declared_levels};
use crate::reconcile::levels::owner::{bypassed_global, declared_global, entry_for, request_level};
use crate::reconcile::levels::records;
use crate::reconcile::schema::observed::Levels;
use crate::reconcile::schema::{ConfigView, Declarer, LevelTarget, Observed, SchemaState, Update, overrides};
use crate::reconcile::settings::inheritance::is_unchanged_copy;
use crate::reconcile::settings::task::Assessment;
use crate::reconcile::settings::{CopyRecord, Decision, Record, SettingsGoal, Task, declared, only_level};
use crate::reconcile::subject_config::readiness::{
    declared_level, is_converged, is_denied, is_unsettled, sets_its_level,
};
use crate::reconcile::unanswered::is_awaited;
use crate::reconcile::{ObjectKey, RegistryFailure, Result, Session, key_of};
use crate::registry::Comparison;
use crate::registry::admin::{LEVEL, SettingsScope, mode_of};
use crate::registry::own_config::{OwnConfig, OwnLevel};
use crate::registry::products::Merging;
use crate::registry::{LevelInForce, LevelSource};
use crate::sync::lock;

/// The effective level; None if the account may not read it.
pub async fn in_force(target: LevelTarget<'_>) -> Result<Option<LevelInForce>> {
    read_level(target, target.declared_level).await
}

/// Like [`in_force`], for a subject that is unlikely to have its declared level yet.
pub async fn of_new_subject(target: LevelTarget<'_>) -> Result<Option<LevelInForce>> {
    read_level(target, None).await
}

async fn read_level(target: LevelTarget<'_>, expected: Option<Level>) -> Result<Option<LevelInForce>> {
    let Session { connection, server, .. } = target.session;
    match connection.level_and_config(target.subject, &server.global, expected).await {
        Err(failure) if failure.reason == Reason::RegistryUnauthorized && failure.is_of_subject => Ok(None),
        Err(failure) => Err(failure),
        Ok((level, config)) => {
            let is_unknown = config.as_ref().is_some_and(|config| config.level == OwnLevel::Unknown);
            *lock(target.own_config) = config;
            Ok(level.map(|level| match level {
                // Its resource has written it.
                _ if is_unknown && level.own == target.declared_level => {
                    LevelInForce { source: LevelSource::Subject, ..level }
                }
                _ => level,
            }))
        }
    }
}

/// Collects the declared levels, and checks whether `spec.compatibility` has to be written.
pub async fn observe(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &Observed,
    target: LevelTarget<'_>,
    state: &mut SchemaState,
) -> Result<Update> {
    let env = &target.session.env;
    let key = key_of(schema);
    let mut level = observed.level_read().and_then(|read| read.in_force);
    let mut view = ConfigView::Settled;

    // The SubjectConfig is read from the cache only now, after the registry requests, to get its freshest status.
    let owner = env.config_of(&key);
    let config = match &owner {
        Some(owner) if !observed.settings.is_replica => env.with_config(owner, Clone::clone),
        _ => None,
    };
    let mut config_levels = Vec::new();
    if let Some(config) = &config {
        (view, level) = observe_config(config, observed, level, target).await?;
        // A denied edit changes nothing, so the level from before it still counts.
        let applied = || config.status.as_ref()?.applied_settings?.level;
        if let Some(level) = if is_denied(config) { applied() } else { config.spec.compatibility } {
            config_levels.push(ConfigLevel { key: key_of(config), level, standing: ConfigRole::Owner });
        }
    }
    if let Some(owner) = &owner {
        // The level of a SubjectConfig that cannot be decoded is unknown, so the Schema must not write its own.
        if env.resources.config(owner).is_some_and(|cached| cached.0.is_err()) {
            let message = "the SubjectConfig of this subject cannot be decoded; ask its owner to correct it";
            let is_transient = true;
            return Err(RegistryFailure::of_registry(Reason::InvalidResource, message.to_owned(), is_transient));
        }
        config_levels.extend(levels_of_rivals(owner, target));
    }

    let mut declarations = declared_levels(&key, schema.spec.compatibility, &config_levels);
    let registry = &target.session.connection.resource;
    let entry = if observed.settings.is_replica { None } else { entry_for(registry, target.subject, env) };
    if let Some(entry) = &entry {
        entry.add_to(&mut declarations);
    }
    let subject = target.subject.without_default_context();
    declarations.required.extend(env.repository_levels.unwritten.get(subject).cloned());
    // From the cache, because a connection outlives an edit of its resource.
    let global = env.with_registry(&key_of(registry), |registry| declared_global(registry, target.subject, env));
    let mut levels = Levels { required: declarations.required.clone(), global: global.flatten(), ..Levels::default() };
    levels.is_lenient = config
        .as_ref()
        .is_some_and(|config| is_converged(config) && Comparison::of(&declared(&config.spec)).is_lenient);
    // After a write, the status no longer has the newest record.
    let applied = observed.settings.levels.applied.or(before.applied_settings);
    let applied = applied.or_else(|| overrides::late_level_record(before, &state.writes.settings));
    let is_undeclared = declarations.written.is_none() && entry.is_none();
    let applied = applied.or_else(|| records::left_by_deleted(target.subject, registry, env).filter(|_| is_undeclared));
    // The level that a first declaration replaces may be a copy that the SubjectConfig keeps.
    let copies_of_config = || config.as_ref()?.status.as_ref()?.inherited_settings.as_deref();
    let has_written = applied.is_some_and(|applied| applied.level.is_some());
    let copies = copies_of_config().filter(|_| !has_written).or(before.inherited_settings.as_deref());
    let is_edited = observed.provenance.is_edited;
    let record =
        || Record { is_edited, ..records::of_resource(schema, target.subject, registry, applied, copies, env) };
    let own_task = match declarations.written {
        _ if observed.settings.is_replica => None,
        Some((own_level, Declarer::Schema)) => {
            let copying = copied_settings(before, observed, config.as_ref());
            Some(Task { record: Some(record()), ..task(target, own_level, Some(copying)) })
        }
        _ if schema.spec.compatibility.is_none() && applied.is_some() => {
            Some(Task::of_removal(target.session, SettingsScope::Subject(target.subject), record()))
        }
        _ => None,
    };
    let mut is_assessed = false;
    if let Some(own_task) = own_task {
        let known_config = lock(target.own_config).clone().or_else(|| settled_config(&own_task, level, state));
        let own_task = Task { known_config, known_mode: known_mode(observed, target), ..own_task };
        match own_task.assess(&mut state.writes.settings).await {
            Ok(assessment) => {
                level = record_assessment(&mut levels, schema.spec.compatibility, &own_task, assessment, observed);
                is_assessed = true;
                let drift_check = target.session.connection.drift_check;
                state.timers.level_denial.take_if(|denial| !denial.stands(schema, drift_check));
                if state.timers.level_denial.is_some() && levels.step.is_some() {
                    (levels.step, levels.change, is_assessed) = (None, None, false);
                    levels.denied = levels.due.take();
                }
            }
            // An account that may not read levels can still register.
            Err(failure) if level.is_none() && failure.is_denial() => {
                let writes = target.session.connection.management == Management::Full;
                levels.denied = schema.spec.compatibility.filter(|_| writes);
            }
            Err(failure) => return Err(failure),
        }
    }

    match (declarations.written.clone(), &entry) {
        (Some((_, Declarer::Schema)), _) if is_assessed => levels.owner = Some(Declarer::Schema),
        // The operator itself enforces a level that it cannot write.
        (Some(own @ (_, Declarer::Schema)), _) => levels.required.insert(0, own),
        // The earlier level returns first, because the entry may be looser than that.
        (_, Some(_)) if levels.due.is_some() => {}
        (_, Some(entry)) => {
            level = observe_entry(entry, observed, level, target);
            if level.is_some_and(|in_force| in_force.level == entry.level) {
                levels.owner = Some(entry.declarer());
            }
        }
        (written, None) => levels.owner = written.map(|(_, config)| config),
    }

    if is_undeclared && levels.due.is_none() {
        let of_config = config.as_ref().and_then(|config| config.status.as_ref()?.applied_settings);
        let in_force = level.and_then(|in_force| in_force.own);
        let mut retained = levels.applied.into_iter().chain(of_config).filter(|record| record.level == in_force);
        let earlier = retained.find_map(AppliedSettings::level_of_other_direction);
        levels.required.extend(earlier.map(|earlier| (earlier, Declarer::Earlier)));
    }

    let none_access = match (&declarations.written, &config) {
        (Some((Level::None, Declarer::Config(_))), Some(config)) => env.none_access(config, target.subject),
        (Some((Level::None, Declarer::Schema)), _) => env.none_access(schema, target.subject),
        (None, _) if level.is_some_and(|in_force| in_force.level == Level::None) => {
            env.none_access(schema, target.subject)
        }
        _ => Default::default(),
    };
    levels.is_none_denied = none_access.is_denied;
    let all_copies = [copies_of_config(), before.inherited_settings.as_deref()];
    levels.required.extend(declarations.further_levels(&LevelContext {
        in_registry: registry_level(level, &all_copies),
        global: levels.global,
        floors: &none_access.floors,
        is_disposable: observed.settings.is_disposable,
    }));

    levels.bypassed_global = level
        .filter(|in_force| in_force.source == LevelSource::Subject)
        .and_then(|in_force| bypassed_global(schema, target.subject, in_force.level, env));

    // Start the grace period when the level changes, because the same apply may also change the spec.
    let age = level.and_then(|in_force| state.timers.level_age(in_force.level, Instant::now()));
    let grace_left = age.and_then(|age| observed.timings.grace.checked_sub(env.run.waited(age)));
    Ok(Update::Levels(Box::new(levels), view, level, grace_left))
}

/// `copies` are the records of the inherited settings that were copied to the subject.
fn registry_level(in_force: Option<LevelInForce>, copies: &[Option<&[String]>]) -> RegistryLevel {
    let Some(LevelInForce { level, source, .. }) = in_force else { return RegistryLevel::Unknown };
    let is_copy = || copies.iter().flatten().any(|copies| is_unchanged_copy(copies, LEVEL, &level.to_string().into()));
    match source {
        LevelSource::Subject if !is_copy() => RegistryLevel::Own(level),
        LevelSource::Subject | LevelSource::Global | LevelSource::Planned => RegistryLevel::Inherited(level),
        LevelSource::RegistryDefault => RegistryLevel::Unknown,
    }
}

/// Stands in for the subject's config, if the task has nothing to write whatever else that holds.
fn settled_config(task: &Task<'_>, in_force: Option<LevelInForce>, state: &SchemaState) -> Option<OwnConfig> {
    let own = in_force.filter(|in_force| in_force.source == LevelSource::Subject)?.level;
    let is_settled = task.session.quirks().merging == Merging::Always
        && task.goal.names_level(own)
        && task.goal.copies().is_empty()
        && !state.writes.settings.has_unread();
    is_settled.then(|| OwnConfig::with_level(own))
}

/// The subject's mode, if a dry run has planned it or this reconcile has it. It is usually not read for a Schema that
/// is in sync.
fn known_mode(observed: &Observed, target: LevelTarget<'_>) -> Option<Mode> {
    let planned = mode_of(target.planned);
    if planned.is_some() || observed.latest().is_some_and(|latest| latest.is_spec()) {
        return planned;
    }
    Some(observed.reading()?.mode)
}

/// The levels of the SubjectConfigs in other namespaces that claim the same subject as `owner`.
fn levels_of_rivals(owner: &ObjectKey, target: LevelTarget<'_>) -> Vec<ConfigLevel> {
    let env = &target.session.env;
    let claimants = env.index().configs.of_subject(target.subject.without_default_context());
    let mut levels = Vec::new();
    for key in claimants.into_iter().filter(|key| key.namespace != owner.namespace) {
        let Some(config) = env.with_config(&key, Clone::clone) else { continue };
        let Some(level) = declared_level(&config, env) else { continue };
        let registry = env.registry_id_at(&key.registry(&config.spec.registry_ref));
        if registry.is_some_and(|registry| registry.is_same(&target.session.registry_id())) {
            levels.push(ConfigLevel { key, level, standing: ConfigRole::Rival });
        }
    }
    levels
}

/// The inherited settings that were copied to the subject, because a subject with its own level stops inheriting them.
fn copied_settings(before: &SchemaStatus, observed: &Observed, config: Option<&SubjectConfig>) -> CopyRecord {
    let of_this_reconcile = observed.settings.levels.inheritance.as_ref();
    CopyRecord {
        recorded: of_this_reconcile.map_or(&before.inherited_settings, |inheritance| &inheritance.copies).clone(),
        is_new: of_this_reconcile.is_none() && before.observed_generation != Some(observed.generation),
        reserved: config.map(|config| declared(&config.spec)).unwrap_or_default(),
    }
}

/// Records whether a level still has to be written: the `declared` one, or else the one that returns. Returns the level
/// to evaluate at.
fn record_assessment(
    levels: &mut Levels,
    declared: Option<Level>,
    task: &Task<'_>,
    assessment: Assessment,
    observed: &Observed,
) -> Option<LevelInForce> {
    let mut level = assessment.found.level();
    let wanted = declared.or_else(|| assessment.changes.next_level(&assessment.found));
    match (&assessment.decision, wanted) {
        (Decision::Write(step), _) => {
            levels.step = Some(step.clone());
            levels.found = assessment.found.clone();
        }
        (Decision::Planned, Some(wanted)) => level = planned(wanted, level, observed),
        _ => levels.error = task.obstacle(&assessment),
    }
    if !matches!(assessment.decision, Decision::InSync(_)) {
        levels.due = wanted;
        levels.change = assessment.level_change;
    }
    // A new subject that inherits has no level to lose, which saves a status write for most new Schemas.
    levels.is_subject_new = observed.is_subject_empty() && assessment.found.own.is_none();
    levels.needs_record = assessment.needs_record && !levels.is_subject_new;
    levels.is_reset = declared.is_none();
    levels.applied = Some(assessment.applied);
    levels.retained = assessment.retained;
    levels.inheritance = assessment.changes.inheritance;
    level
}

/// The task that sets the subject's level.
pub fn task(target: LevelTarget<'_>, level: Level, copying: Option<CopyRecord>) -> Task<'_> {
    Task::of(target.session, target.subject, SettingsGoal::Declared(only_level(level), copying))
}

/// The level to use in a dry run: the planned one for a pending change, otherwise the current one.
fn planned(level: Level, current: Option<LevelInForce>, observed: &Observed) -> Option<LevelInForce> {
    let is_current = current.is_some_and(|in_force| in_force.level == level)
        || observed.latest().is_some_and(|latest| latest.is_spec());
    let planned = LevelInForce { level, source: LevelSource::Planned, own: current.and_then(|in_force| in_force.own) };
    if is_current { current } else { Some(planned) }
}

/// Asks the entry's registry resource to set its level, if that is due. Returns the level to evaluate at.
fn observe_entry(
    entry: &MatchedEntry,
    observed: &Observed,
    level: Option<LevelInForce>,
    target: LevelTarget<'_>,
) -> Option<LevelInForce> {
    if target.session.connection.management == Management::Observe {
        let would_loosen = entry.may_loosen && level.is_some();
        return if would_loosen { planned(entry.level, level, observed) } else { level };
    }
    // The account of the entry's resource may be able to read a level that this one cannot.
    let is_due = level.is_none_or(|in_force| in_force.own != Some(entry.level) && entry.may_replace(in_force.level));
    if is_due {
        request_level(&target.session.connection.resource, target.subject, &target.session.env);
    }
    level
}

/// Whether the SubjectConfig's level is in effect, and the level to evaluate at.
async fn observe_config(
    config: &SubjectConfig,
    observed: &Observed,
    level: Option<LevelInForce>,
    target: LevelTarget<'_>,
) -> Result<(ConfigView, Option<LevelInForce>)> {
    let env = &target.session.env;
    let unanswered = config.status.as_ref().map_or(&[][..], |status| &status.unanswered_writes);
    if is_unsettled(config, env) || is_awaited(unanswered, None, &observed.timings, &observed.now) {
        return Ok((ConfigView::Unsettled, level));
    }
    let Some(declared) =
        declared_level(config, env).filter(|declared| level.is_none_or(|in_force| in_force.level != *declared))
    else {
        return Ok((ConfigView::Settled, level));
    };
    // Nothing is written, so evaluate as if the declared level had been set.
    if target.session.connection.management == Management::Observe && (level.is_some() || !is_converged(config)) {
        return Ok((ConfigView::Settled, planned(declared, level, observed)));
    }
    // Read the level again, because the SubjectConfig may have set it since the first read.
    let level = in_force(target).await?;
    let view = match level.map(|in_force| in_force.level) {
        // A SubjectConfig that is in sync has read the level with its own account, and the registry enforces it.
        None if is_converged(config) => ConfigView::Settled,
        None => ConfigView::NotHeld { demanded: declared },
        Some(in_force) if in_force == declared || observed.is_subject_empty() => ConfigView::Settled,
        Some(in_force) => unheld(declared, in_force, sets_its_level(config)),
    };
    Ok((view, level))
}

/// Classifies a difference between the declared and the effective level.
fn unheld(declared: Level, in_force: Level, config_will_restore_it: bool) -> ConfigView {
    if config_will_restore_it {
        ConfigView::Overruled
    } else if in_force.implies(declared) {
        ConfigView::Settled
    } else {
        ConfigView::NotHeld { demanded: declared }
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
        #[case] config_will_restore_it: bool,
        #[case] expected: ConfigView,
    ) {
        assert_eq!(unheld(Level::Full, in_force, config_will_restore_it), expected);
    }
}
