//! The observe, plan and apply loop for one Schema.

use std::sync::Arc;
use std::time::Duration;

use super::decision::{InSync, Plan, Step};
use super::observed::Observed;
use super::state::SchemaMemory;
use super::{apply, dependents, evaluate, normalize, observe, plan, status, target};
use crate::api::{Schema, SchemaStatus};
use crate::reconcile::env::{Env, RunMode};
use crate::reconcile::object::key_of;
use crate::reconcile::state::Memory;
use crate::reconcile::written::newest;
use crate::schema::Version;

/// The step limit of one reconcile: set the level, evaluate, check, register. Anything further is requeued.
const STEPS: usize = 4;

/// Evaluates an in-sync schema against its predecessors, once per generation, level and version list. This covers
/// adopted subjects and deleted versions. After an error, the next reconcile retries.
async fn look_back(
    why: InSync,
    seen: &mut Observed,
    before: &SchemaStatus,
    target: &target::Target,
    memory: &mut Memory<SchemaMemory>,
) {
    let Some(reading) = seen.reading() else { return };
    let Some(latest) = reading.latest.as_ref().filter(|_| why != InSync::Superseded) else { return };
    let told = before.compatibility.as_ref();
    let is_told = before.observed_generation == Some(seen.generation)
        && status::applied_from(before) == seen.last_applied
        && before.latest_version == Some(latest.version.number())
        && told.is_some_and(|told| told.level == Some(reading.level.level))
        && (latest.version == Version::FIRST || told.is_some_and(|told| told.levels.is_some()));
    let live = if latest.version == Version::FIRST { Ok(Vec::new()) } else { target.versions().await };
    let Ok(live) = live else { return };
    let is_same = memory.own.came_after.replace(live.clone()).is_none_or(|before| before == live);
    if seen.judged.is_none() && !(is_told && is_same) {
        seen.judged = evaluate::judge_latest(seen, target, memory, latest.version).await.ok();
    }
}

/// False if the Schema was edited, deleted or paused during this reconcile.
fn is_still_asked_for(schema: &Schema, env: &Arc<Env>, target: &target::Target) -> bool {
    env.is_still_asked_for(
        env.resources.schema(&key_of(schema)),
        schema,
        &schema.spec.registry_ref,
        &target.session.connection,
    )
}

/// The result of one reconcile, ready to be reported.
pub struct Outcome {
    /// The status before this reconcile.
    pub before: SchemaStatus,
    pub seen: Observed,
    pub plan: Plan,
    pub effect: apply::Effect,
}

/// Brings the subject in line with the resource. Releases the subject lock and the connection permit on return.
pub async fn drive(schema: &Schema, env: &Arc<Env>, memory: &mut Memory<SchemaMemory>) -> Outcome {
    let version = schema.metadata.resource_version.as_deref();
    let before = newest(schema.status.as_ref(), version, memory.own.written.as_ref());
    let before = before.cloned().unwrap_or_default();
    memory.own.record_rejection(&before);
    let observe::Look { mut seen, target } = observe::observe(schema, &before, env, memory).await;
    seen.inputs.error_age = memory.own.input_error_age(seen.inputs.error.as_ref(), tokio::time::Instant::now());
    if env.mode == RunMode::OneShot {
        seen.inputs.error_age = Duration::MAX;
        (seen.missing, seen.grace_left) = (None, None);
    }
    let mut effect = apply::Effect::None;
    let mut plan = plan::plan(&seen);
    for _ in 0..STEPS {
        let (Plan::Act(_) | Plan::SetLevel(_) | Plan::Normalize, Some(target)) = (&plan, &target) else { break };
        if !matches!(plan, Plan::Act(Step::Judge(_) | Step::Check(_))) && !is_still_asked_for(schema, env, target) {
            plan = Plan::Keep;
            break;
        }
        let done = apply::apply(&plan, &mut seen, target, memory).await;
        if done != apply::Effect::None {
            effect = done;
        }
        plan = plan::plan(&seen);
        if effect != apply::Effect::None && matches!(plan, Plan::Act(Step::Register(_))) {
            break;
        }
    }
    // Emit the event once the read-back confirms the write.
    if let (apply::Effect::None, Some(change)) = (effect, memory.own.shown.take()) {
        effect = apply::Effect::Registered(change);
    }
    if let (Plan::InSync(why), Some(target)) = (&plan, &target) {
        memory.own.has_pending_edit = false;
        look_back(*why, &mut seen, &before, target, memory).await;
        if effect != apply::Effect::None {
            // Only advice is at stake, and the next reconcile derives it again.
            let _ = normalize::observe(&mut seen, target, false).await;
        }
    }
    if let (Plan::InSync(_) | Plan::Planned(_) | Plan::Refused(_), Some(target)) = (&plan, &target) {
        seen.inputs.broken_dependents =
            dependents::broken(schema, &seen, target, &mut memory.own.dependents).await.ok();
    }
    // Versions stay cached only while a change is pending.
    if seen.judged.is_none() {
        memory.own.texts.forget();
    }
    Outcome { before, seen, plan, effect }
}
