//! Collects the planner's input for one `Schema`. Reads only.

use std::sync::Arc;
use std::time::Duration;

use kube::ResourceExt;
use tokio::time::Instant;

use super::canonical::{form_of, with_references};
use super::observed::{ConfigSeen, Inputs, Observed, Provenance, Reading, RegistrySeen, Sameness, SettingsState, Spec};
use super::read_subject::{level, reading};
use super::resolve::{self, Unresolved};
use super::state::{ReadForm, SchemaMemory};
use super::status::{applied_from, is_unsettled as is_unsettled_status};
use super::target::Target;
use super::{advice, evaluate, levels, normalize, referents};
use crate::api::{Level, Management, Schema, SchemaSpec, SchemaStatus, SchemaType, SubjectConfig, VerdictChoice};
use crate::reconcile::env::{Env, RunMode};
use crate::reconcile::error::Trouble;
use crate::reconcile::identity;
use crate::reconcile::input_error::InputError;
use crate::reconcile::object::key_of;
use crate::reconcile::ownership::Claim;
use crate::reconcile::session::{self, NoSession};
use crate::reconcile::state::{Memory, within_the_hour};
use crate::reconcile::subject_config::readiness::{demanded_level, is_converged, is_unsettled, sets_its_level};
use crate::registry::{Candidate, LevelInForce, LevelSource, Priority};
use crate::schema::{Subject, Version, comment_hides_definitions};

/// A rejection is not reported for this long after a change of spec or level.
const GRACE: Duration = Duration::from_secs(5);
/// The planner's input, and the session for applying its plan.
pub struct Look {
    pub seen: Observed,
    /// Present if the registry was read.
    pub target: Option<Target>,
}

/// Reads a Schema's inputs and subject. `before` is its current status.
pub async fn observe(
    schema: &Schema,
    before: &SchemaStatus,
    env: &Arc<Env>,
    memory: &mut Memory<SchemaMemory>,
) -> Look {
    let key = key_of(schema);
    let generation = schema.metadata.generation.unwrap_or_default();
    let (text, mut inputs) = read_text(schema, env).await;
    if schema.spec.schema_type == SchemaType::Protobuf && comment_hides_definitions(&text) {
        inputs.error = Some(InputError::FoldedComment);
    }
    let form = form_of(schema.spec.schema_type, &text, generation, env, memory).await;
    let now = Instant::now();
    let age =
        memory.generation_age(generation, before.observed_generation, now).filter(|_| env.mode == RunMode::Continuous);
    let provenance = provenance(schema, before, env, &memory.own);
    memory.own.has_pending_edit |=
        before.last_applied.is_some() && before.observed_generation != Some(generation) && !provenance.is_restored;
    let mut seen = Observed {
        generation,
        now: env.now(),
        paused_by: env.paused_by(schema, &schema.spec.registry_ref),
        claim: env.schema_claim(&key),
        spec: spec(&schema.spec, &schema.name_any(), &form),
        last_applied: memory.own.unreported.clone().or_else(|| applied_from(before)),
        unsettled_before: provenance.is_restored
            || is_unsettled_status(before)
            || before.observed_generation != Some(generation),
        reverts: within_the_hour(before.reverts.iter().chain(&memory.own.reverts), &env.now()),
        registry_name: schema.spec.registry_ref.name.clone(),
        registry: RegistrySeen::NotLooked,
        may_be_tightened: age.and_then(|age| GRACE.checked_sub(age)),
        config: ConfigSeen::Settled,
        undefined: None,
        inputs,
        settings: SettingsState::default(),
        provenance,
        unread_write: None,
        missing: None,
        grace_left: age.and_then(|age| GRACE.checked_sub(age)),
        answer: None,
        failed: None,
        judged: None,
        acknowledged: schema.spec.acknowledge.clone(),
    };
    if seen.paused_by.is_some() || seen.claim != Claim::Owner {
        return Look { seen, target: None };
    }
    let namespace = schema.namespace().unwrap_or_default();
    if env.registry(&namespace, &schema.spec.registry_ref).is_none() {
        seen.registry = RegistrySeen::NotFound { missed_for: memory.missed_for(now, env.mode) };
        return Look { seen, target: None };
    }
    memory.missed_since = None;
    let (Ok((form, _)), Ok(subject), None) = (form, seen.spec.subject.clone(), &seen.inputs.error) else {
        return Look { seen, target: None };
    };
    // An unchanged spec must not look like a change because its fingerprint is from an earlier algorithm.
    if let Some(applied) = seen.last_applied.as_mut().filter(|it| !it.fingerprint.is_of_present_algorithm())
        && form.has_fingerprint(applied.fingerprint.as_str())
    {
        applied.fingerprint = form.fingerprint();
    }
    match referents::declared(schema, &subject, env) {
        Ok(declared) => seen.inputs.declared = declared,
        Err(error) => {
            seen.spec.fingerprint = Ok(with_references((*form).clone(), &subject, &before.references).fingerprint());
            seen.inputs.error = Some(error);
            return Look { seen, target: None };
        }
    }
    resolve::estimate_fingerprint(&mut seen, &subject, &form, &before.references);
    let priority = if seen.is_pending() { Priority::Change } else { Priority::Drift };
    let session = match session::begin(env, &namespace, &schema.spec.registry_ref, priority, memory).await {
        Ok(session) => session,
        Err(NoSession::NotFound { missed_for }) => {
            seen.registry = RegistrySeen::NotFound { missed_for };
            return Look { seen, target: None };
        }
        Err(NoSession::Away(trouble)) => {
            memory.own.nothing_was_read();
            seen.registry = RegistrySeen::Away(trouble);
            return Look { seen, target: None };
        }
    };
    memory.own.failures.begin(&session.connection, memory.is_asked_anew);
    memory.own.level_failures.begin(&session.connection, memory.is_asked_anew);
    memory.own.rejection.take_if(|_| memory.is_asked_anew);
    let turn = env.turns.take(&session.connection.identity(), &subject).await;
    // The resource may have changed while waiting for the permit and the lock.
    if !env.is_still_asked_for(
        env.resources.schema(&key_of(schema)),
        schema,
        &schema.spec.registry_ref,
        &session.connection,
    ) {
        return Look { seen, target: None };
    }
    // Ownership may have changed too: the first probe can reveal the registry's identity.
    seen.claim = env.schema_claim(&key);
    if seen.claim != Claim::Owner {
        return Look { seen, target: None };
    }
    let candidate = Candidate { schema_type: schema.spec.schema_type, text, normalize: schema.spec.normalize };
    let mut target = Target { session, subject, candidate, references: Vec::new(), form, _lock: turn };
    if let Err(unresolved) = resolve::resolve(&mut seen, &mut target, &before.references, age).await {
        match unresolved {
            Unresolved::Input(error) => seen.inputs.error = Some(error),
            Unresolved::Settling(left) => seen.inputs.settling = Some(left),
            Unresolved::Registry(error) => {
                seen.registry = RegistrySeen::Away(target.session.connection.as_shown(error).await)
            }
        }
        return Look { seen, target: None };
    }
    read(&mut seen, &target, memory).await;
    // Read last, to get the freshest status.
    let config = env.config_of(&key).and_then(|key| env.resources.config(&key));
    if let Some(config) = config.as_ref().and_then(|config| config.0.as_ref().ok()) {
        take_in_config(&mut seen, config, &target, memory).await;
    }
    if let Err(error) = observe_settings(schema, before, &mut seen, &target, &mut memory.own).await {
        seen.registry = RegistrySeen::Away(error);
    }
    Look { seen, target: Some(target) }
}

async fn observe_settings(
    schema: &Schema,
    before: &SchemaStatus,
    seen: &mut Observed,
    target: &Target,
    memory: &mut SchemaMemory,
) -> Result<(), Trouble> {
    if target.has_unsupported_draft() {
        let message = "Apicurio compares JSON Schema only up to draft 7, so any change fails unless the level is NONE; use draft-07 in $schema";
        seen.settings.advice.push(advice::plain(advice::UNSUPPORTED_DRAFT, message.to_owned()));
    }
    levels::observe(schema, before, seen, target, memory).await?;
    normalize::observe(seen, target, memory.has_pending_edit).await
}

/// A status of release 0.1.0 has no UID. It is trusted, unless it replaced one that this process wrote.
fn provenance(schema: &Schema, before: &SchemaStatus, env: &Env, memory: &SchemaMemory) -> Provenance {
    let is_replaced = memory.unreported.is_none()
        && memory.written.as_ref().is_some_and(|it| it.status().last_applied != before.last_applied);
    let has_other_uid = before.observed_uid.is_some() && before.observed_uid != schema.uid();
    Provenance {
        uid: schema.uid(),
        is_restored: is_replaced || has_other_uid || before.observed_generation > schema.metadata.generation,
        epoch: identity::epoch(env, &key_of(schema).sibling(&schema.spec.registry_ref.name)),
        last_read: before.latest_version.and_then(Version::new),
        regressed_for: None,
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
async fn take_in_config(
    seen: &mut Observed,
    config: &SubjectConfig,
    target: &Target,
    memory: &mut Memory<SchemaMemory>,
) {
    let env = &target.session.env;
    if is_unsettled(config, env) {
        seen.config = ConfigSeen::Unsettled;
        return;
    }
    let Some(demanded) = demanded_level(config, env) else { return };
    if seen.reading().is_some_and(|reading| !reading.level_is_known) {
        // A SubjectConfig that is in sync has read the level with its own account, and the registry enforces it.
        if !is_converged(config) {
            seen.config = ConfigSeen::NotHeld { demanded };
        }
        return;
    }
    let differs = |seen: &Observed| seen.reading().is_some_and(|reading| reading.level.level != demanded);
    // It may have been set since it was read.
    if differs(seen) {
        read_level(seen, target, memory).await;
    }
    if !differs(seen) {
        return;
    }
    let RegistrySeen::Read(reading) = &mut seen.registry else { return };
    if reading.management == Management::Observe {
        reading.level = LevelInForce { level: demanded, source: LevelSource::Planned, ..reading.level };
    } else if reading.latest.is_some() {
        seen.config = unheld(demanded, reading.level.level, sets_its_level(config));
    }
}

/// Classifies a difference between the declared and the effective level.
fn unheld(demanded: Level, in_force: Level, is_set_next: bool) -> ConfigSeen {
    match is_set_next {
        true => ConfigSeen::Overruled,
        // The effective level is stricter.
        false if in_force.implies(demanded) => ConfigSeen::Settled,
        false => ConfigSeen::NotHeld { demanded },
    }
}

async fn read_level(seen: &mut Observed, target: &Target, memory: &mut Memory<SchemaMemory>) {
    match level(target).await {
        Ok(None) => {}
        Ok(Some(level)) => {
            take_in_age(seen, level.level, memory);
            if let RegistrySeen::Read(reading) = &mut seen.registry {
                reading.level = level;
            }
            seen.failed = memory.own.failed(seen, Instant::now());
        }
        Err(trouble) => seen.registry = RegistrySeen::Away(target.session.connection.as_shown(trouble).await),
    }
}

/// Extends the grace period after a level change, because a spec change may follow.
fn take_in_age(seen: &mut Observed, level: Level, memory: &mut Memory<SchemaMemory>) {
    let age = memory.own.level_age(level, Instant::now());
    seen.grace_left = seen.grace_left.max(age.and_then(|age| GRACE.checked_sub(age)));
}

/// Reads the subject, and updates the state of pending writes and timers.
pub async fn read(seen: &mut Observed, target: &Target, memory: &mut Memory<SchemaMemory>) {
    let reading = match reading(seen, target, &mut memory.own).await {
        Ok(reading) => memory.own.as_taken(seen, reading),
        Err(trouble) => {
            memory.own.nothing_was_read();
            seen.unread_write = memory.own.still_unread();
            seen.registry = RegistrySeen::Away(target.session.connection.as_shown(trouble).await);
            return;
        }
    };
    let now = Instant::now();
    seen.unread_write = memory.own.unread(seen, &reading, now);
    seen.provenance.regressed_for = memory.own.regressed_for(&reading, seen.provenance.last_read, now);
    seen.missing = memory.own.missing_for(&reading, now);
    take_in_age(seen, reading.level.level, memory);
    (seen.undefined, seen.registry) = match undefined(seen, &reading, target).await {
        Ok(undefined) => (undefined, RegistrySeen::Read(Box::new(reading))),
        Err(error) => (None, RegistrySeen::Away(error)),
    };
    seen.failed = memory.own.failed(seen, now);
}

/// Finds undefined names. Some registries accept them, but no client could use such a version.
async fn undefined(seen: &Observed, reading: &Reading, target: &Target) -> Result<Option<String>, Trouble> {
    let latest = reading.latest.as_ref();
    let is_known = reading.spec_at.is_some() || latest.is_some_and(|latest| latest.sameness != Sameness::Other);
    if !seen.is_pending() || is_known {
        return Ok(None);
    }
    let referring = latest.filter(|latest| latest.refers && target.references.is_empty());
    if referring.is_none() && target.session.connection.verdict == VerdictChoice::Registry {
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
        subject: Subject::parse(spec.subject.as_deref().unwrap_or(name)),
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

    const FULL: ConfigSeen = ConfigSeen::NotHeld { demanded: Level::Full };

    #[rstest]
    #[case::someone_else_changed_it_and_it_is_put_back_first(Level::None, true, ConfigSeen::Overruled)]
    #[case::it_cannot_be_put_back(Level::None, false, FULL)]
    #[case::half_of_it_is_in_force(Level::BackwardTransitive, false, FULL)]
    #[case::a_stricter_one_is_in_force(Level::FullTransitive, false, ConfigSeen::Settled)]
    fn another_level_than_full_is_in_force(
        #[case] in_force: Level,
        #[case] is_set_next: bool,
        #[case] expected: ConfigSeen,
    ) {
        assert_eq!(unheld(Level::Full, in_force, is_set_next), expected);
    }
}
