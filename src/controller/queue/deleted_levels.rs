//! Follows up on the level and mode of a Schema or a SubjectConfig that has been deleted.

use tokio::time::Instant;

use crate::api::{AppliedSettings, Level, Schema, SubjectConfig, UnansweredWrite};
use crate::controller::context::Context;
use crate::reconcile::levels::records;
use crate::reconcile::levels::state::DeletedResource;
use crate::reconcile::other_levels::DeletedLevel;
use crate::reconcile::settings::{Record, Removal, Resets};
use crate::reconcile::{Managed, Timings, key_of};
use crate::schema::Subject;
use crate::sync::lock;

/// What the last status of a deleted resource says.
struct LastStatus<'a> {
    subject: Option<&'a str>,
    applied: Option<AppliedSettings>,
    unanswered: &'a [UnansweredWrite],
    copies: Option<&'a [String]>,
    /// The declared level, if it was in force.
    level: Option<Level>,
}

pub fn of_schema(context: &Context, schema: &Schema) {
    let Some(status) = &schema.status else { return };
    let in_force = status.compatibility.as_ref().and_then(|compatibility| compatibility.level);
    let last = LastStatus {
        subject: status.subject.as_deref(),
        applied: status.applied_settings,
        unanswered: &status.unanswered_writes,
        copies: status.inherited_settings.as_deref(),
        level: schema.spec.compatibility.filter(|level| status.last_applied.is_some() && in_force == Some(*level)),
    };
    let may_reset = true;
    follow_up(context, schema, last, may_reset);
}

pub fn of_config(context: &Context, config: &SubjectConfig) {
    let Some(status) = &config.status else { return };
    let in_force = status.compatibility.as_ref().map(|in_force| in_force.level);
    let last = LastStatus {
        subject: status.subject.as_deref(),
        applied: status.applied_settings,
        unanswered: &status.unanswered_writes,
        copies: status.inherited_settings.as_deref(),
        level: config.spec.compatibility.filter(|level| in_force == Some(*level)),
    };
    follow_up(context, config, last, config.spec.deletion_policy.is_none());
}

fn follow_up(context: &Context, object: &impl Managed, last: LastStatus<'_>, may_reset: bool) {
    let env = &context.env;
    let Some(Ok(subject)) = last.subject.map(Subject::parse) else { return };
    // A stored status may be from before this record.
    let applied = last.applied.unwrap_or(AppliedSettings { level: last.level, ..AppliedSettings::default() });
    let registry = key_of(object).registry(object.registry_ref());
    let grace_until = Instant::now() + Timings::of(object.meta()).grace;
    if let Some(level) = last.level {
        let subject = subject.without_default_context().to_owned();
        lock(&env.deleted_levels).add(DeletedLevel {
            subject,
            registry: registry.clone(),
            level,
            applied,
            may_reset,
            grace_until,
        });
    }
    if applied.for_status().is_none() || !context.is_leader() {
        return;
    }

    env.with_registry(&registry, |registry| {
        let Some(connection) = env.connections.existing(registry) else { return };
        let global = connection.cached_server().and_then(|server| server.global.level);
        // A level of another direction is only worth a look if a reset may follow.
        let is_looser = |level: Level, earlier: Level| {
            if may_reset { !level.implies(earlier) } else { level.is_weaker_than(earlier) }
        };
        let needs_look = |level: Level| {
            level == Level::None
                || applied.earlier_level.into_iter().chain(global).any(|earlier| is_looser(level, earlier))
        };
        // Most levels are no looser than before, and need no request.
        if applied.mode.is_none() && applied.lenient.is_none() && !applied.levels().any(needs_look) {
            return;
        }
        let record = records::for_removal(object, &subject, registry, applied, last.copies, env);
        let resets = if may_reset { record.resets } else { Resets::Nothing };
        let record = Record { removal: Removal::Deletion, resets, ..record };
        // The level is read only once, so that waits for a write which may still arrive.
        let window = Timings::of(object.meta()).late_write_window;
        let wait = last.unanswered.iter().map(|write| window.saturating_sub(write.age(&env.now()))).max();
        let grace_until = grace_until + wait.unwrap_or_default();
        connection.levels.report_deleted(DeletedResource { subject, record, grace_until });
    });
}
