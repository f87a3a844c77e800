//! The observe, plan and apply loop for one Schema.

use std::sync::Arc;
use std::time::Duration;

use super::decision::{InSync, Plan, Step};
use super::observe::{self, normalize};
use super::observed::{Observed, RegistryView};
use super::report::status;
use super::state::SchemaState;
use super::{apply, dependents, evaluate, overrides, plan, target, timeouts};
use crate::api::{Reason, Schema, SchemaStatus};
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::common::written::newest;
use crate::reconcile::env::{Env, RunMode};
use crate::reconcile::failure::RegistryFailure;
use crate::registry::Stored;
use crate::schema::Version;

/// The step limit of one reconcile: set the level, evaluate, check, register. Anything further is requeued.
const STEPS: usize = 4;

/// Evaluates an in-sync schema against its predecessors, once per generation, level and version list. This covers
/// adopted subjects and deleted versions. After an error, the next reconcile retries.
async fn evaluate_in_sync(
    why: InSync,
    observed: &mut Observed,
    before: &SchemaStatus,
    target: &target::Target,
    state: &mut ObjectState<SchemaState>,
) {
    let Some(reading) = observed.reading() else { return };
    let Some(latest) = reading.latest.as_ref().filter(|_| why != InSync::Superseded) else { return };
    let previous = before.compatibility.as_ref();
    let is_reported = before.observed_generation == Some(observed.generation)
        && status::has_applied(before, observed)
        && before.latest_version == Some(latest.version.number())
        && previous.is_some_and(|previous| previous.level == Some(reading.level.level))
        && (latest.version == Version::FIRST || previous.is_some_and(|previous| previous.levels.is_some()));
    let live = if latest.version == Version::FIRST { Ok(Vec::new()) } else { target.versions().await };
    let Ok(live) = live else { return };
    let is_same = state.own.came_after.replace(live.clone()).is_none_or(|before| before == live);
    if observed.judged.is_none() && !(is_reported && is_same) {
        observed.judged = evaluate::evaluate_latest(observed, target, state, latest.version).await.ok();
    }
}

/// False if the Schema was edited, deleted, paused or denied during this reconcile.
fn is_current(schema: &Schema, env: &Arc<Env>, target: &target::Target) -> bool {
    env.is_current(schema, &target.session.connection)
        && env.authorize(&target.session.connection.resource, schema, &target.subject).is_ok()
}

/// The result of one reconcile, ready to be reported.
pub struct Outcome {
    /// The status before this reconcile.
    pub before: SchemaStatus,
    pub observed: Observed,
    pub plan: Plan,
    pub effect: apply::Effect,
    /// The inputs of the comparison, in a dry run.
    pub compared: Option<Arc<evaluate::Work>>,
}

/// Brings the subject in line with the resource. Releases the subject lock and the connection permit on return.
pub async fn drive(schema: &Schema, env: &Arc<Env>, state: &mut ObjectState<SchemaState>) -> Outcome {
    let version = schema.metadata.resource_version.as_deref();
    let before = newest(schema.status.as_ref(), version, state.own.written.as_ref());
    let before = before.cloned().unwrap_or_default();
    state.own.record_rejection(&before);
    let recovered = if env.mode == RunMode::OneShot { Ok(()) } else { overrides::recover(schema, &before, env).await };
    let observe::Observation { mut observed, target } = observe::observe(schema, &before, env, state).await;
    observed.inputs.error_age = state.own.input_error_age(observed.inputs.error.as_ref(), tokio::time::Instant::now());
    if env.mode == RunMode::OneShot {
        observed.inputs.error_age = Duration::MAX;
        (observed.missing, observed.grace_left) = (None, None);
    }
    match (recovered, &mut observed.settings.override_record) {
        (Err(obstacle), _) => {
            let message = format!("cannot restore the level after spec.override: {obstacle}");
            observed.registry = RegistryView::Away(RegistryFailure::transient(Reason::NotHeld, message));
        }
        (Ok(()), Some(record)) => (record.restore_level, record.inherited) = (None, None),
        (Ok(()), None) => {}
    }
    let mut effect = apply::Effect::None;
    let mut plan = plan::plan(&observed);
    for _ in 0..STEPS {
        let (Plan::Override(_) | Plan::Act(_) | Plan::SetLevel(_) | Plan::Normalize, Some(target)) = (&plan, &target)
        else {
            break;
        };
        if !matches!(plan, Plan::Act(Step::Judge(_) | Step::Check(_))) && !is_current(schema, env, target) {
            plan = Plan::Keep;
            break;
        }
        if let Plan::Override(_) = plan {
            if let Err(denied) = overrides::check_allowed(schema, &target.session) {
                plan = Plan::Blocked(crate::reconcile::schema::decision::Blocked::RegistryTrouble(denied));
                break;
            }
            observed.settings.override_record = overrides::journal(&observed);
            if observed.settings.override_record != before.last_override {
                break;
            }
        }
        let done = apply::apply(&plan, &mut observed, target, state).await;
        if done != apply::Effect::None {
            effect = done;
        }
        plan = plan::plan(&observed);
        if effect != apply::Effect::None && matches!(plan, Plan::Act(Step::Register(_)) | Plan::Override(_)) {
            break;
        }
    }
    if let Some(target) = &target {
        timeouts::count(&target.timed_out, &observed, &plan, &mut state.own);
    }
    // Emit the event once the read-back confirms the write.
    if let (apply::Effect::None, Some(change)) = (effect, state.own.shown.take()) {
        effect = apply::Effect::Registered(change);
    }
    if let (Plan::InSync(why), Some(target)) = (&plan, &target) {
        state.own.has_pending_edit = false;
        evaluate_in_sync(*why, &mut observed, &before, target, state).await;
        if effect != apply::Effect::None {
            // Only advice is at stake, and the next reconcile derives it again.
            let _ = normalize::observe(&mut observed, target, false).await;
        }
    }
    if let (Plan::InSync(_) | Plan::Planned(_) | Plan::Refused(_), Some(target)) = (&plan, &target) {
        observed.inputs.broken_dependents =
            dependents::broken(schema, &observed, target, &mut state.own.dependents).await.ok();
    }
    // The form is as large as the text. For a ConfigMap it also shows whether the text changed.
    if matches!(plan, Plan::InSync(_)) && schema.spec.schema_from.is_none() {
        state.own.form = None;
    }
    // Versions stay cached only while a change is pending.
    if observed.judged.is_none() {
        state.own.texts.forget();
    }
    let target = target.filter(|_| env.mode == RunMode::OneShot);
    if let (Plan::Planned(_), Some(target)) = (&plan, &target) {
        publish_planned(&observed, target);
    }
    Outcome { before, observed, plan, effect, compared: target.and_then(|it| it.compared.into_inner()) }
}

/// The number that a pending change is expected to get.
pub fn next_version(observed: &Observed) -> Version {
    observed.reading().and_then(|it| Version::new(it.latest.as_ref()?.version.number() + 1)).unwrap_or(Version::FIRST)
}

/// Lets the other Schemas of a dry run reference this one's next version.
fn publish_planned(observed: &Observed, target: &target::Target) {
    let stored = Stored { version: next_version(observed), ..target.as_stored() };
    let (env, id) = (&target.session.env, target.session.registry_id());
    let all = env.connections.all();
    all.iter().filter(|it| env.registry_id(&it.resource).is_same(&id)).for_each(|it| it.versions.plan(stored.clone()));
}
