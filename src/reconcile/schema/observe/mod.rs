//! Collects the planner's input for one `Schema`. Reads only.

pub mod equality;
pub mod identify;
pub mod levels;
pub mod migrate;
pub mod normalize;
pub mod referents;
pub mod resolve;
pub mod subject;
pub mod type_clash;

use std::sync::Arc;
use std::time::Duration;

use kube::ResourceExt;
use tokio::time::Instant;

use self::resolve::Unresolved;
use self::subject::{level, reading};
use super::canonical::{form_of, with_references};
use super::decision::Plan;
use super::observed::{
    ConfigView, ContractState, Inputs, Observed, Provenance, RegistryView, Sameness, SettingsState, Spec,
    SubjectSnapshot,
};
use super::report::advice;
use super::report::status::{applied_from, is_unsettled as is_unsettled_status};
use super::state::{ReadForm, SchemaState};
use super::target::Target;
use super::{contract, evaluate, timeouts};
use crate::api::{
    DeletionPolicy, DriftPolicy, Level, ManagedKind, Management, RecordRole, Schema, SchemaSpec, SchemaStatus,
    SchemaType, SubjectConfig, VerdictChoice, condition, find_condition,
};
use crate::reconcile::common::input_error::InputError;
use crate::reconcile::common::naming::{NamingError, schema_subject};
use crate::reconcile::common::object::key_of;
use crate::reconcile::common::state::{ObjectState, within_the_hour};
use crate::reconcile::connection::data_loss;
use crate::reconcile::connection::session::{self, NoSession};
use crate::reconcile::env::{Env, RunMode};
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::index::ownership::{Claim, claimant};
use crate::reconcile::subject_config::readiness::{declared_level, is_converged, is_unsettled, sets_its_level};
use crate::registry::{Candidate, LevelInForce, LevelSource, Priority};
use crate::schema::{Fingerprint, Subject, Version, comment_hides_definitions};

/// A rejection is not reported for this long after a change of spec or level.
const GRACE: Duration = Duration::from_secs(5);
/// The planner's input, and the session for applying its plan.
pub struct Observation {
    pub observed: Observed,
    /// Present if the registry was read.
    pub target: Option<Target>,
}

/// Reads a Schema's inputs and subject. `before` is its current status.
pub async fn observe(
    schema: &Schema,
    before: &SchemaStatus,
    env: &Arc<Env>,
    state: &mut ObjectState<SchemaState>,
) -> Observation {
    let key = key_of(schema);
    let generation = schema.metadata.generation.unwrap_or_default();
    let (text, mut inputs) = read_text(schema, env).await;
    if schema.spec.schema_type == SchemaType::Protobuf && comment_hides_definitions(&text) {
        inputs.error = Some(InputError::FoldedComment);
    }
    let form = form_of(&schema.spec, &text, generation, env, state).await;
    let now = Instant::now();
    let age =
        state.generation_age(generation, before.observed_generation, now).filter(|_| env.mode == RunMode::Continuous);
    let provenance = provenance(schema, before, env, &state.own);
    state.own.has_pending_edit |=
        before.last_applied.is_some() && before.observed_generation != Some(generation) && !provenance.is_restored;
    let (name, error) = subject_name(schema, before, &text, env);
    // A syntax error explains a missing record name better.
    inputs.error = inputs.error.or(error.filter(|_| form.is_ok()).map(InputError::Naming));
    state.own.override_failed.take_if(|failed| state.is_requested || *failed != generation);
    let has_deletion_policy = schema.spec.deletion_policy.unwrap_or_default() != DeletionPolicy::Retain;
    let mut observed = Observed {
        generation,
        now: env.now(),
        paused_by: env.paused_by(schema, &schema.spec.registry_ref),
        claim: env.claim(ManagedKind::Schema, &key),
        spec: spec(&schema.spec, &name, &form),
        last_applied: state.own.unreported.clone().or_else(|| applied_from(before)),
        unsettled_before: provenance.is_restored
            || is_unsettled_status(before)
            || before.observed_generation != Some(generation),
        reverts: within_the_hour(before.reverts.iter().chain(&state.own.reverts), &env.now()),
        registry_name: schema.spec.registry_ref.name.clone(),
        registry: RegistryView::NotLooked,
        may_be_tightened: age.and_then(|age| GRACE.checked_sub(age)),
        config: ConfigView::Settled,
        undefined: None,
        inputs,
        settings: SettingsState {
            requested_override: schema.spec.breaking_change.clone(),
            override_failed: state.own.override_failed.is_some(),
            advice: env.installation.finalizer_advice().filter(|_| has_deletion_policy).into_iter().collect(),
            override_record: before.last_override.clone(),
            ..SettingsState::default()
        },
        contract: ContractState {
            recorded: before.declared_entries.clone().or(before.last_applied.is_none().then(String::new)),
            declared: contract::record(&contract::declared(&schema.spec)),
            ..ContractState::default()
        },
        provenance,
        unread_write: None,
        missing: None,
        grace_left: age.and_then(|age| GRACE.checked_sub(age)),
        answer: None,
        failed: None,
        judged: None,
        acknowledged: schema.spec.acknowledge.clone(),
    };
    if observed.paused_by.is_some() || observed.claim != Claim::Owner {
        return Observation { observed, target: None };
    }
    let namespace = schema.namespace().unwrap_or_default();
    if env.registry(&namespace, &schema.spec.registry_ref).is_none() {
        observed.registry = RegistryView::NotFound { missed_for: state.missed_for(now, env.mode) };
        return Observation { observed, target: None };
    }
    state.missed_since = None;
    let (Ok((form, _)), Ok(subject), None) = (form, observed.spec.subject.clone(), &observed.inputs.error) else {
        return Observation { observed, target: None };
    };
    migrate::by_spec(&mut observed, || with_references((*form).clone(), &subject, &before.references));
    match referents::declared(schema, &subject, env) {
        Ok(declared) => observed.inputs.declared = declared,
        Err(error) => {
            observed.spec.fingerprint =
                Ok(with_references((*form).clone(), &subject, &before.references).fingerprint());
            observed.inputs.error = Some(error);
            return Observation { observed, target: None };
        }
    }
    resolve::estimate_fingerprint(&mut observed, &subject, &form, &before.references);
    let priority = if observed.is_pending() { Priority::Change } else { Priority::Drift };
    let session = match session::begin(env, &namespace, &schema.spec.registry_ref, priority, state).await {
        Ok(session) => session,
        Err(NoSession::NotFound { missed_for }) => {
            observed.registry = RegistryView::NotFound { missed_for };
            return Observation { observed, target: None };
        }
        Err(NoSession::Unavailable(failure)) => {
            state.own.nothing_was_read();
            observed.registry = RegistryView::Away(failure);
            return Observation { observed, target: None };
        }
    };
    state.own.failures.begin(&session.connection, state.is_requested);
    state.own.level_failures.begin(&session.connection, state.is_requested);
    state.own.timeouts.begin(&session.connection, state.is_requested);
    state.own.rejection.take_if(|_| state.is_requested);
    let guard = session.lock(&subject).await;
    // The resource may have changed while waiting for the permit and the lock.
    if !env.is_current(schema, &session.connection) {
        return Observation { observed, target: None };
    }
    // Ownership may have changed too: the first probe can reveal the registry's identity.
    observed.claim = env.claim(ManagedKind::Schema, &key);
    if observed.claim != Claim::Owner {
        return Observation { observed, target: None };
    }
    if let Err(denied) = env.authorize(&session.connection.resource, schema, &subject) {
        observed.registry = RegistryView::Away(denied);
        return Observation { observed, target: None };
    }
    if session.connection.is_replica() {
        // The version is looked up in every reconcile, as for a new resource.
        (observed.settings.is_replica, observed.spec.drift_policy, observed.last_applied) =
            (true, DriftPolicy::Ignore, None);
    }
    timeouts::observe(&mut observed, session.server.implementation, &state.own);
    let is_key = crate::compat::advice::names_a_key(subject.as_str())
        || schema.spec.subject_naming.as_ref().is_some_and(|it| it.role == RecordRole::Key);
    let contract = contract::declared(&schema.spec);
    let candidate = Candidate { schema_type: schema.spec.schema_type, text, normalize: schema.spec.normalize };
    let mut target = Target {
        session,
        contract,
        is_key,
        subject,
        candidate,
        references: Vec::new(),
        form,
        compared: Default::default(),
        may_send: !observed.inputs.times_out,
        timed_out: Default::default(),
        _lock: guard,
    };
    if let Err(unresolved) = resolve::resolve(&mut observed, &mut target, &before.references, age).await {
        match unresolved {
            Unresolved::Input(error) => observed.inputs.error = Some(error),
            Unresolved::Settling(left) => observed.inputs.settling = Some(left),
            Unresolved::Registry(error) => {
                observed.registry = RegistryView::Away(target.session.connection.classify(error).await)
            }
        }
        timeouts::count(&target.timed_out, &observed, &Plan::Keep, &mut state.own);
        return Observation { observed, target: None };
    }
    read(&mut observed, &target, state).await;
    if env.mode == RunMode::OneShot {
        assume_planned_settings(&mut observed, &target).await;
    }
    // Read last, to get the freshest status.
    let config = env.config_of(&key).and_then(|key| env.resources.config(&key));
    if let Some(config) = config.as_ref().and_then(|config| config.0.as_ref().ok()) {
        observe_config(&mut observed, config, &target, state).await;
    }
    if let Err(error) = observe_settings(schema, before, &mut observed, &target, &mut state.own).await {
        observed.registry = RegistryView::Away(error);
    }
    Observation { observed, target: Some(target) }
}

/// A dry run evaluates a change under the settings that the same apply would write first.
async fn assume_planned_settings(observed: &mut Observed, target: &Target) {
    let RegistryView::Read(reading) = &mut observed.registry else { return };
    let mut planned = target.session.planned_settings(&target.subject);
    reading.mode = planned.remove("mode").and_then(|it| serde_json::from_value(it).ok()).unwrap_or(reading.mode);
    if !planned.is_empty()
        && let Ok(current) = target.session.connection.client.effective_settings(&target.subject).await
    {
        planned.retain(|name, value| current.get(name) != Some(value) && *value != "");
    }
    // The registry would check under its current settings, so the engine decides alone.
    reading.can_check &= planned.is_empty();
    reading.engine_binds |= !planned.is_empty() && target.session.verdict != VerdictChoice::Registry;
    let global = target.session.connection.resource.spec.global.as_ref().and_then(|it| it.compatibility);
    if let Some(level) = global.filter(|it| reading.level.own.is_none() && *it != reading.level.level) {
        reading.level = LevelInForce { level, source: LevelSource::Planned, own: None };
    }
}

/// The subject to report, and the error if the spec names none or another one.
fn subject_name(schema: &Schema, before: &SchemaStatus, text: &str, env: &Env) -> (String, Option<NamingError>) {
    let (key, reference) = (key_of(schema), &schema.spec.registry_ref);
    let registered = before.subject.clone().filter(|_| before.last_applied.is_some());
    match (schema_subject(schema, text, env.context(&key, reference).as_deref()), registered) {
        (Ok(to), Some(from)) if to != from => (from.clone(), Some(NamingError::Moved { from, to })),
        (Ok(name), _) => {
            // The watch cannot read a record name from a ConfigMap.
            let claims = &mut env.index().schemas;
            if schema.spec.schema_from.is_some()
                && claims.claimant(&key).is_some_and(|it| it.uid == schema.uid().unwrap_or_default())
            {
                claims.set(claimant(schema, reference, &name));
            }
            (name, None)
        }
        (Err(error), registered) => (registered.unwrap_or_default(), Some(error)),
    }
}

async fn observe_settings(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &mut Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<(), RegistryFailure> {
    if observed.settings.is_replica {
        return Ok(());
    }
    if target.has_unsupported_draft() {
        let message = "Apicurio compares JSON Schema only up to draft 7, so any change fails unless the level is NONE; use draft-07 in $schema";
        observed.settings.advice.push(advice::plain(advice::UNSUPPORTED_DRAFT, message.to_owned()));
    }
    levels::observe(schema, before, observed, target, state).await?;
    normalize::observe(observed, target, state.has_pending_edit).await
}

/// A status of release 0.1.0 has no UID. It is trusted, unless it replaced one that this process wrote.
fn provenance(schema: &Schema, before: &SchemaStatus, env: &Env, state: &SchemaState) -> Provenance {
    let is_replaced = state.unreported.is_none()
        && state.written.as_ref().is_some_and(|it| it.status().last_applied != before.last_applied);
    let has_other_uid = before.observed_uid.is_some() && before.observed_uid != schema.uid();
    Provenance {
        uid: schema.uid(),
        is_restored: is_replaced || has_other_uid || before.observed_generation > schema.metadata.generation,
        epoch: data_loss::epoch(env, &key_of(schema).registry(&schema.spec.registry_ref)),
        last_read: before.latest_version.and_then(Version::new),
        regressed_for: None,
        interrupted: (before.candidate.as_deref().map(Fingerprint::from_status))
            .filter(|_| find_condition(&before.conditions, condition::RECONCILING).is_some()),
        former: Default::default(),
    }
}

/// The schema text, inline or from the ConfigMap. Empty if the ConfigMap cannot be read.
async fn read_text(schema: &Schema, env: &Env) -> (Arc<str>, Inputs) {
    let Some(source) = &schema.spec.schema_from else {
        return (schema.spec.schema.trim_start_matches('\u{feff}').into(), Inputs::default());
    };
    match env.resources.schema_text(&key_of(schema).namespace, &source.config_map_key_ref).await {
        Ok((text, config_map_version)) => (text.into(), Inputs { config_map_version, ..Inputs::default() }),
        Err(error) => ("".into(), Inputs { error: Some(error), ..Inputs::default() }),
    }
}

/// Records whether the SubjectConfig's level is in effect. Under `management: Observe`, substitutes the planned level.
async fn observe_config(
    observed: &mut Observed,
    config: &SubjectConfig,
    target: &Target,
    state: &mut ObjectState<SchemaState>,
) {
    let env = &target.session.env;
    if is_unsettled(config, env) {
        observed.config = ConfigView::Unsettled;
        return;
    }
    let Some(declared) = declared_level(config, env) else { return };
    if observed.reading().is_some_and(|reading| !reading.level_is_known) {
        // A SubjectConfig that is in sync has read the level with its own account, and the registry enforces it.
        if !is_converged(config) {
            observed.config = ConfigView::NotHeld { demanded: declared };
        }
        return;
    }
    let differs = |observed: &Observed| observed.reading().is_some_and(|reading| reading.level.level != declared);
    // It may have been set since it was read.
    if differs(observed) {
        read_level(observed, target, state).await;
    }
    if !differs(observed) {
        return;
    }
    let RegistryView::Read(reading) = &mut observed.registry else { return };
    if reading.management == Management::Observe {
        reading.level = LevelInForce { level: declared, source: LevelSource::Planned, ..reading.level };
    } else if reading.latest.is_some() {
        observed.config = unheld(declared, reading.level.level, sets_its_level(config));
    }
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

async fn read_level(observed: &mut Observed, target: &Target, state: &mut ObjectState<SchemaState>) {
    match level(target).await {
        Ok(None) => {}
        Ok(Some(level)) => {
            extend_grace(observed, level.level, state);
            if let RegistryView::Read(reading) = &mut observed.registry {
                reading.level = level;
            }
            observed.failed = state.own.failed(observed, Instant::now());
        }
        Err(failure) => observed.registry = RegistryView::Away(target.session.connection.classify(failure).await),
    }
}

/// Extends the grace period after a level change, because a spec change may follow.
fn extend_grace(observed: &mut Observed, level: Level, state: &mut ObjectState<SchemaState>) {
    let age = state.own.level_age(level, Instant::now());
    observed.grace_left = observed.grace_left.max(age.and_then(|age| GRACE.checked_sub(age)));
}

/// Reads the subject, and updates the state of pending writes and timers.
pub async fn read(observed: &mut Observed, target: &Target, state: &mut ObjectState<SchemaState>) {
    let reading = match reading(observed, target, &mut state.own).await {
        Ok(reading) => state.own.as_taken(observed, reading),
        Err(failure) => {
            state.own.nothing_was_read();
            observed.unread_write = state.own.still_unread();
            observed.registry = RegistryView::Away(target.session.connection.classify(failure).await);
            return;
        }
    };
    let now = Instant::now();
    observed.unread_write = state.own.unread(observed, &reading, now);
    observed.provenance.regressed_for = state.own.regressed_for(&reading, observed.provenance.last_read, now);
    observed.missing = state.own.missing_for(&reading, now);
    extend_grace(observed, reading.level.level, state);
    (observed.undefined, observed.registry) = match undefined(observed, &reading, target).await {
        Ok(undefined) => (undefined, RegistryView::Read(Box::new(reading))),
        Err(error) => (None, RegistryView::Away(error)),
    };
    observed.failed = state.own.failed(observed, now);
}

/// Finds undefined names. Some registries accept them, but no client could use such a version.
async fn undefined(
    observed: &Observed,
    reading: &SubjectSnapshot,
    target: &Target,
) -> Result<Option<String>, RegistryFailure> {
    let latest = reading.latest.as_ref();
    let is_known = reading.spec_at.is_some() || latest.is_some_and(|latest| latest.sameness != Sameness::Other);
    if !observed.is_pending() || is_known {
        return Ok(None);
    }
    let referring = latest.filter(|latest| latest.refers && target.references.is_empty());
    if referring.is_none() && target.session.verdict == VerdictChoice::Registry {
        return Ok(None);
    }
    let undefined = evaluate::undefined(target, referring.is_some()).await?;
    // Registering the same text again would only drop its references.
    let again = referring.filter(|latest| latest.has_same_text);
    Ok(undefined
        .or_else(|| again.map(|latest| format!("version {} has the same text with references", latest.version))))
}

fn spec(spec: &SchemaSpec, name: &str, form: &ReadForm) -> Spec {
    Spec {
        subject: Subject::parse(name),
        schema_type: spec.schema_type,
        fingerprint: form.as_ref().map(|(_, fingerprint)| fingerprint.clone()).map_err(Clone::clone),
        adoption: spec.adoption,
        drift_policy: spec.drift_policy,
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    const FULL: ConfigView = ConfigView::NotHeld { demanded: Level::Full };

    #[rstest]
    #[case::someone_else_changed_it_and_it_is_put_back_first(Level::None, true, ConfigView::Overruled)]
    #[case::it_cannot_be_put_back(Level::None, false, FULL)]
    #[case::half_of_it_is_in_force(Level::BackwardTransitive, false, FULL)]
    #[case::a_stricter_one_is_in_force(Level::FullTransitive, false, ConfigView::Settled)]
    fn another_level_than_full_is_in_force(
        #[case] in_force: Level,
        #[case] is_set_next: bool,
        #[case] expected: ConfigView,
    ) {
        assert_eq!(unheld(Level::Full, in_force, is_set_next), expected);
    }
}
