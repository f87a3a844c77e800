//! Collects the planner's input for one `Schema`, in stages: inputs, references, subject, ids, levels, policies.
//! Reads only.
//!
//! `restoring` is set if `spec.override` lowered the subject's level, and it could not be restored yet.

mod alternation;
pub mod deleted_version;
mod earlier;
pub mod equality;
pub mod findable;
mod hidden_versions;
pub mod identify;
pub mod inputs;
pub mod levels;
pub mod migrate;
pub mod normalize;
mod own_versions;
pub mod planned;
mod policies;
mod precedents;
mod recorded_ids;
pub mod referents;
pub mod resolve;
pub mod review;
mod spelling;
pub mod subject;
mod takeover;
pub mod type_clash;
pub(super) mod version_in_use;

use std::sync::Arc;
use std::time::Duration;

use self::inputs::ValidSpec;
use super::observed::OverrideDenial;
use super::update::SessionFacts;
use super::{Observed, SchemaState, Target, Update, consumers, contract, overrides, timeouts};
use crate::api::{ManagedKind, Reason, Schema, SchemaStatus};
use crate::reconcile::common::object::key_of;
use crate::reconcile::connection::id_check::evidence::is_disposable;
use crate::reconcile::connection::session;
use crate::reconcile::{Env, NoSession, ObjectState, RegistryFailure, Result, Writer, has_reason};
use crate::registry::settings::Settings;
use crate::registry::{Candidate, Priority};

/// Reads a Schema's inputs and subject. If a session was opened, also returns the target and writer for the apply step.
pub async fn observe(
    schema: &Schema,
    before: &SchemaStatus,
    restoring: Option<RegistryFailure>,
    env: &Arc<Env>,
    state: &mut ObjectState<SchemaState>,
) -> (Observed, Option<(Target, Writer)>) {
    let (mut observed, valid_spec) = inputs::observe(schema, before, restoring, env, state).await;
    let Some(ValidSpec { subject, text, form, age }) = valid_spec else { return (observed, None) };

    let priority = if observed.is_pending() { Priority::Change } else { Priority::Drift };
    let (session, writer, guard) =
        match session::begin(env, schema, &before.conditions, &subject, priority, state).await {
            Ok(opened) => opened,
            Err(why) => {
                if matches!(why, NoSession::Unavailable(_)) {
                    state.own.nothing_was_read();
                }
                observed.update(Update::NoSession(why));
                return (observed, None);
            }
        };

    // A user can request a reconcile with an annotation. That clears every backoff and the cached rejection.
    let is_requested = state.is_requested;
    let state = &mut state.own;
    if !session.connection.timings.keeps_caches {
        state.caches = Default::default();
    }
    state.timers.failures.begin(&session.connection, is_requested);
    state.writes.settings.begin(&session.connection, is_requested);
    state.timers.timeouts.begin(&session.connection, is_requested);
    if is_requested {
        state.rejection = None;
        env.import_lookups.forget(None);
    }
    state.timers.override_pause.take_if(|pause| is_requested || pause.is_over(observed.generation));

    let (times_out, timeout_pause) = timeouts::observe(&observed, session.quirks(), state);
    let mut target = Target {
        session,
        contract: contract::declared(&schema.spec),
        is_key: observed.spec.is_key,
        is_assumed_owner: env.assumed_owners.contains(&(ManagedKind::Schema, key_of(schema))),
        planned: Settings::new(),
        subject,
        candidate: Candidate { schema_type: schema.spec.schema_type, text, normalize: schema.spec.normalize },
        references: Vec::new(),
        form,
        own_config: Default::default(),
        declared_level: super::target::declared_level_of(schema, env),
        known_settings: Default::default(),
        known_versions: Default::default(),
        spelling: Default::default(),
        compared: Default::default(),
        may_send: !times_out,
        timed_out: Default::default(),
        _lock: guard,
    };

    let is_replica = target.session.connection.is_replica();
    observed.update(Update::Session(SessionFacts {
        is_replica,
        is_disposable: is_disposable(&target.session.connection, env),
        is_earlier_release: env.earlier_releases.contains(&key_of(schema)),
        times_out,
        timeout_pause,
        has_unsupported_draft: !is_replica && target.has_unsupported_draft(),
        override_denied: overrides::denial(schema, &target.session)
            .or_else(|| Some(OverrideDenial::Always(state.timers.override_pause.as_ref()?.failure()))),
        consumer_count: env.consumers(&consumers::producer(schema, &target.subject, &target.session)).len(),
        may_hide_subjects: target.session.connection.absence_may_be_a_denial(),
    }));

    if let Err(failure) = read_registry(schema, before, age, &mut observed, &mut target, state).await {
        observed.update(unavailable(failure, &target, state).await);
    }
    (observed, Some((target, writer)))
}

/// Runs the stages that read the registry. Each one uses the results of those before it.
async fn read_registry(
    schema: &Schema,
    before: &SchemaStatus,
    since_edit: Option<Duration>,
    observed: &mut Observed,
    target: &mut Target,
    state: &mut SchemaState,
) -> Result<()> {
    let resolution = resolve::resolve(observed, target, &before.references, since_edit, state).await?;
    let is_resolved = resolution.error.is_none() && resolution.settling.is_none();
    observed.update(Update::References(resolution));
    if !is_resolved {
        return Ok(());
    }

    let was_read_only = has_reason(&before.conditions, Reason::RegistryReadOnly);
    observed.update(subject::read(observed, target, was_read_only, state).await?);
    if let Some(applied) = Box::pin(migrate::add_spelling(schema, before, observed, target)).await? {
        observed.update(Update::Spelled(applied));
        // Without its spelling, the version was not recognised.
        if observed.reading().is_some_and(|reading| !reading.applied_is_there) {
            observed.update(Box::pin(subject::read(observed, target, was_read_only, state)).await?);
        }
    }
    observed.update(recorded_ids::observe(schema, before, observed, target, state).await?);

    let (planned, assumed) = planned::observe(schema, observed, target).await?;
    target.planned = planned;
    observed.update(Update::Assumed(assumed));
    observed.update(levels::observe(schema, before, observed, target.for_level(), state).await?);

    // On the command line, no stored status shows whether the spec was edited.
    let may_be_edited = state.has_pending_edit || target.session.env.has_volatile_statuses;
    // If a `follow: Always` reference is about to be updated, that registers a normalized version anyway.
    let may_register = may_be_edited && !observed.inputs.is_following();
    observed.update(normalize::observe(observed, target, may_register).await?);

    let has_lowered = state.force_ignored == Some(observed.generation) || overrides::in_progress(before).is_some();
    if schema.spec.breaking_change.is_some() && observed.is_pending() && !has_lowered {
        observed.update(Update::Bypass(super::bypass::observe(observed, target).await?));
    }
    if let Some(alternation) = alternation::observe(observed, target, state).await? {
        observed.update(alternation);
    }
    if let Some(review) = policies::observe(schema, observed, target, state).await? {
        observed.update(review);
    }
    if let Some(takeover) = takeover::observe(observed, target, state).await? {
        observed.update(takeover);
    }
    Ok(())
}

/// Records a failed read, and returns the update that reports it.
pub async fn unavailable(failure: RegistryFailure, target: &Target, state: &mut SchemaState) -> Update {
    state.nothing_was_read();
    let failure = target.session.connection.classify(failure).await;
    Update::Unavailable { failure, unread_write: state.writes.still_unread() }
}
