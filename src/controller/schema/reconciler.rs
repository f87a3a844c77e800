//! Reconciles one Schema and reports the outcome.

use std::sync::Arc;

use kube::runtime::controller::Action;

use super::report;
use crate::api::{Schema, SchemaStatus};
use crate::controller::context::Context;
use crate::reconcile::object::key_of;
use crate::reconcile::schema::decision::{InSync, Plan, Step, Wait};
use crate::reconcile::schema::observed::{ConfigSeen, Observed};
use crate::reconcile::schema::state::SchemaMemory;
use crate::reconcile::schema::{apply, dependents, evaluate, normalize, observe, plan, status, target};
use crate::reconcile::state::Memory;
use crate::reconcile::written::newest;
use crate::schema::Version;

/// Steps in one reconcile: the level, our own check, a question or a register, and what follows from its answer. More means that plan
/// and registry disagree about what a step did; then the next look decides.
const STEPS: usize = 4;

/// Looks at one Schema, does what is to be done, and reports.
pub async fn reconcile(schema: &Schema, context: &Arc<Context>) -> Action {
    if schema.metadata.deletion_timestamp.is_some() {
        return Action::await_change();
    }
    let key = key_of(schema);
    let mut memory = context.schema_memories.take(&key, &schema.metadata);
    let action = look(schema, context, &mut memory).await;
    context.schema_memories.put(key, memory, |key| context.schemas.get(key).is_some());
    action
}

/// What is in sync is compared with what came before it, once a generation, level, and list of versions: for a subject that
/// was taken over nobody did, and one that was in the way may be gone. Where that fails, the next look tries again.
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

/// What was edited, deleted or paused meanwhile is not written any more; its next look is on its way.
fn is_still_asked_for(schema: &Schema, context: &Arc<Context>, target: &target::Target) -> bool {
    context.is_still_asked_for(&context.schemas, schema, &schema.spec.registry_ref, &target.session.connection)
}

async fn look(schema: &Schema, context: &Arc<Context>, memory: &mut Memory<SchemaMemory>) -> Action {
    let version = schema.metadata.resource_version.as_deref();
    let before = newest(schema.status.as_ref(), version, memory.own.written.as_ref());
    let before = before.cloned().unwrap_or_default();
    memory.own.record_rejection(&before);
    let observe::Look { mut seen, target } = observe::observe(schema, &before, context, memory).await;
    seen.inputs.error_age = memory.own.input_error_age(seen.inputs.error.as_ref(), tokio::time::Instant::now());
    let mut effect = apply::Effect::None;
    let mut plan = plan::plan(&seen);
    for _ in 0..STEPS {
        let (Plan::Act(_) | Plan::SetLevel(_) | Plan::Normalize, Some(target)) = (&plan, &target) else { break };
        if !matches!(plan, Plan::Act(Step::Judge(_) | Step::Check(_))) && !is_still_asked_for(schema, context, target) {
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
    // It may not know yet that its level was changed, or went with the subject; and a new version is held to it.
    let is_overruled = seen.config == ConfigSeen::Overruled && plan == Plan::Wait(Wait::Config);
    if is_overruled || effect != apply::Effect::None {
        context.wake_configs.wake_all(context.config_of(&key_of(schema)));
    }
    // A write that shows only now is told of now.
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
    // Texts are kept only for a change that is looked at again and again.
    if seen.judged.is_none() {
        memory.own.texts.forget();
    }
    // The place in the connection is free for others while the API server is written to.
    drop(target);
    report::report(schema, &before, &seen, &plan, effect, context, memory).await
}
