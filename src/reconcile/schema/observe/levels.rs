//! The levels declared for a Schema's subject: who sets the registry's level, and which others a change must pass.

use tokio::time::Instant;

use super::subject as read_subject;
use crate::api::{Level, Management, Reason, Schema, SchemaStatus, SubjectConfig};
use crate::reconcile::common::object::key_of;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::retry::{FAILURE_TRIES, Failed};
use crate::reconcile::schema::observed::{Declarer, Observed, RegistryView};
use crate::reconcile::schema::state::SchemaState;
use crate::reconcile::schema::target::Target;
use crate::reconcile::settings::inheritance::Inheritance;
use crate::reconcile::subject_config::readiness::declared_level;
use crate::registry::{LevelSource, SetLevel};

/// Collects the declared levels, and checks whether `spec.compatibility` has to be written.
pub async fn observe(
    schema: &Schema,
    before: &SchemaStatus,
    observed: &mut Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<(), RegistryFailure> {
    let (env, key) = (&target.session.env, key_of(schema));
    let (RegistryView::Read(reading), settings) = (&mut observed.registry, &mut observed.settings) else {
        return Ok(());
    };
    let sets_level = |config: &_| env.with_config(config, |config| config.spec.compatibility.is_some()) == Some(true);
    let owner = env.config_of(&key);
    settings.owner = owner.clone().filter(sets_level).map(Declarer::Config);
    match schema.spec.compatibility {
        Some(level) if settings.owner.is_none() && reading.level_is_known => {
            let is_new = before.observed_generation != Some(observed.generation);
            let copies = before.inherited_settings.as_deref();
            let inheritance = target
                .session
                .inheritance(&target.subject, copies, is_new, &mut state.sent_settings, &Default::default())
                .await?;
            if reading.level.own == Some(level) && inheritance.changes.is_empty() {
                state.level_failures.forget();
            } else {
                settings.level_due = Some(level);
                settings.level_error =
                    state.level_failures.of(&level, Instant::now()).filter(|it| it.rest.is_some()).map(not_set);
            }
            if reading.management == Management::Observe && reading.level.level != level {
                (reading.level.level, reading.level.source) = (level, LevelSource::Planned);
            }
            settings.advice.extend(inheritance.advice());
            (settings.owner, settings.inheritance) = (Some(Declarer::Schema), Some(inheritance));
        }
        level => settings.required.extend(level.map(|level| (level, Declarer::Schema))),
    }
    // A SubjectConfig in the Schema's namespace counts even if one elsewhere owns the subject.
    let owner = owner.filter(|owner| owner.namespace != key.namespace);
    let mut rivals = env.index().configs.of_subject(target.subject.without_default_context());
    rivals.retain(|config| owner.is_some() && config.namespace == key.namespace);
    let declared = |config: &SubjectConfig| {
        let id = env.registry_id_at(&key.registry(&config.spec.registry_ref))?;
        declared_level(config, env).filter(|_| id.is_same(&target.session.registry_id()))
    };
    settings
        .required
        .extend(rivals.into_iter().filter_map(|it| Some((env.with_config(&it, declared)??, Declarer::Config(it)))));
    Ok(())
}

/// Writes `spec.compatibility` and reads it back.
pub async fn apply(level: Level, observed: &mut Observed, target: &Target, state: &mut SchemaState) {
    match write(level, observed, target, state).await {
        Ok(None) => observed.settings.level_due = None,
        Ok(Some(why)) => {
            let (message, now) = (format!("cannot set the subject's level to {level}: {why}"), Instant::now());
            state.level_failures.add(level, message, now, fastrand::f64());
            observed.settings.level_error = state.level_failures.of(&level, now).map(not_set);
        }
        Err(error) => observed.settings.level_error = Some(error),
    }
}

/// Returns the reason if the registry responds but does not apply the level.
async fn write(
    level: Level,
    observed: &mut Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<Option<String>, RegistryFailure> {
    let (session, connection) = (&target.session, &target.session.connection);
    session.check_writable().await?;
    let Inheritance { copies, changes, .. } = observed.settings.inheritance.clone().unwrap_or_default();
    match connection.track(connection.client.set_config(&target.subject, level, &changes).await)? {
        SetLevel::Stored => state.sent_settings = changes,
        SetLevel::SubjectMissing => return Ok(Some("the registry does not find the subject".to_owned())),
        SetLevel::ReadOnly { message } | SetLevel::Refused { message } => return Ok(Some(message)),
    }
    observed.settings.inheritance = Some(
        session
            .inheritance(&target.subject, copies.as_deref(), false, &mut state.sent_settings, &Default::default())
            .await?,
    );
    if let (Some(read), RegistryView::Read(reading)) = (read_subject::level(target).await?, &mut observed.registry) {
        reading.level = read;
    }
    let other = observed.known_level().filter(|effective| *effective != level);
    Ok(other.map(|other| format!("the registry still enforces {other}; change the global level or spec.compatibility")))
}

fn not_set(failed: Failed) -> RegistryFailure {
    RegistryFailure {
        reason: Reason::NotHeld,
        message: failed.message,
        passes: failed.times < FAILURE_TRIES,
        is_of_subject: true,
    }
}
