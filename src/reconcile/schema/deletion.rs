//! Carries out a Schema's deletion policy: reads the subject, plans one delete at a time, and reads it back.

use std::sync::Arc;
use std::time::Duration;

use serde_json::json;
use tokio::time::Instant;

use super::state::Delete;
use super::{SchemaState, consumers};
use crate::api::{DeletionPolicy, LastApplied, ManagedKind, Mode, Reason, Role, Schema, SchemaRegistry};
use crate::ids::account::IdAnswer;
use crate::ids::known::in_status;
use crate::reconcile::common::deletion::{DeletionError, open_as_owner};
use crate::reconcile::common::force::ForceMark;
use crate::reconcile::common::messages::versions;
use crate::reconcile::connection::id_check::guard;
use crate::reconcile::consumer::impact::Consumer;
use crate::reconcile::{Env, ObjectState, RegistryFailure, Result, Session, Timings, Writer, subject_of};
use crate::registry::admin::WriteResult;
use crate::registry::referrers::Referrers;
use crate::schema::Subject;

/// A slow or paused backup delays a deletion by at most this.
const MAX_BACKUP_WAIT: Duration = Duration::from_secs(180);

const MAY_BE_SHARED: &str = "another Schema has the same id and text for it, so its registry resource may be this registry \
    under another name; set spec.identity on both, to one value for one registry and to different ones otherwise";

/// The input of the planner.
#[derive(Clone, Debug, Default)]
struct Observed {
    /// Whether the policy is `HardDelete`: a soft delete, followed by a permanent one.
    is_hard: bool,
    /// Whether the subject has live versions.
    is_live: bool,
    /// The latest live version. For a hard delete without one, the highest soft-deleted version.
    version: Option<i64>,
    /// Whether that version is the one that the resource applied.
    is_applied: bool,
    /// The schemas that reference the subject. None if the reads contradict each other.
    referrers: Option<Referrers>,
    /// The consumers with `enforcement: Block` that read or reference the subject.
    consumers: Vec<Consumer>,
    /// Whether a blocking consumer was deleted so recently that it may still be recreated.
    awaits_replacement: bool,
    /// Whether a Schema of another registry resource has applied the same version, so that both may be one registry.
    has_twin: bool,
    /// The mode, if it forbids deletes. It is read only after a refusal.
    frozen_by: Option<Mode>,
    /// The last delete that the registry accepted.
    accepted: Option<Delete>,
    /// For how long reads have not returned the subject.
    absent_for: Duration,
    /// Whether the backups still expect the subject. Until they do not, only this Schema explains why its ids are gone.
    is_purge_unrecorded: bool,
    timings: Timings,
}

#[derive(Debug, PartialEq)]
enum Plan {
    Deleted,
    AlreadyDeleted,
    Write(Delete),
    /// Read again later, because a node that is still loading its storage also reports the subject as missing.
    ConfirmAbsence,
    /// The latest version, which has this number, is not the one that the resource applied.
    Foreign(i64),
    /// The subject may belong to a Schema that reaches this registry under another name.
    MayBeShared,
    /// The registry refuses the delete in this mode.
    Frozen(Mode),
    /// Another schema references the subject.
    Referenced,
    /// A blocking consumer reads or references the subject.
    Consumed,
    /// A blocking consumer was just deleted, and may be created again.
    AwaitReplacement,
    /// The subject is purged, and the next backup will record that.
    AwaitBackup,
}

fn plan(observed: &Observed) -> Plan {
    match (next_step(observed), observed.frozen_by) {
        (Plan::Write(_), Some(mode)) => Plan::Frozen(mode),
        (plan, _) => plan,
    }
}

fn next_step(observed: &Observed) -> Plan {
    if let Some(version) = observed.version
        && !observed.is_applied
    {
        return Plan::Foreign(version);
    }
    if observed.has_twin && observed.version.is_some() && observed.accepted.is_none() {
        return Plan::MayBeShared;
    }
    let has_referrers = observed.referrers.as_ref().is_some_and(|referrers| *referrers != Referrers::default());
    if has_referrers {
        return Plan::Referenced;
    }
    if observed.is_live {
        return plan_soft_delete(observed);
    }
    // Only soft-deleted versions are left.
    if observed.version.is_some() {
        return Plan::Write(Delete::Permanent);
    }
    match observed.accepted {
        // Some registries do not list soft-deleted versions.
        Some(Delete::Soft) if observed.is_hard => Plan::Write(Delete::Permanent),
        None if observed.absent_for < observed.timings.readback_timeout => Plan::ConfirmAbsence,
        _ if observed.is_purge_unrecorded && observed.absent_for < MAX_BACKUP_WAIT => Plan::AwaitBackup,
        Some(_) => Plan::Deleted,
        None => Plan::AlreadyDeleted,
    }
}

/// Plans for a subject with live versions. A hard delete starts with a soft delete too.
fn plan_soft_delete(observed: &Observed) -> Plan {
    if !observed.consumers.is_empty() {
        Plan::Consumed
    } else if observed.awaits_replacement {
        Plan::AwaitReplacement
    } else if observed.referrers.is_none() {
        // The reads contradict each other, so read again before deleting.
        Plan::ConfirmAbsence
    } else {
        Plan::Write(Delete::Soft)
    }
}

/// Deletes the subject of a Schema that was read from the API server. Returns the event message.
pub async fn drive(
    schema: &Schema,
    env: &Arc<Env>,
    state: &mut ObjectState<SchemaState>,
) -> Result<String, DeletionError> {
    // A status with another UID was copied or restored, and does not prove that this resource owns the subject.
    let status = schema.status.as_ref().filter(|status| status.observed_uid == schema.metadata.uid);
    let applied = status.and_then(|status| status.last_applied.as_ref());
    let (Some(applied), Some(subject)) = (applied, subject_of(schema)) else {
        return Err(DeletionError::Keep("this resource has no record of registering or adopting it".into()));
    };
    if let Some(mark) = ForceMark::find(&json!(schema.metadata)) {
        return Err(DeletionError::Keep(format!(
            "this Schema has {mark}, so {} may only be recreating it; to delete the subject, apply the Schema without that setting, and delete it again",
            mark.tool()
        )));
    }
    let (session, mut writer, _guard) = open_as_owner(env, schema, &subject, state.deleting_since).await?;
    let mut sent = Vec::new();
    loop {
        let observed = observe(schema, applied, &subject, &session, &writer, &mut state.own).await?;
        let how = if observed.is_hard { "permanently deleted" } else { "soft-deleted" };
        let plan = plan(&observed);
        tracing::debug!(kind = "Schema", subject = subject.as_str(), rule = ?plan, "plan: delete the subject");
        let step = match plan {
            // Karapace answers "not found" to an account that may not delete.
            Plan::Write(step) if sent.contains(&step) => {
                return Err(DeletionError::waiting("the registry still returns it; check the account's permissions"));
            }
            Plan::Write(step) => step,
            Plan::Deleted => return Ok(format!("{how} subject {:?}", subject.as_str())),
            Plan::AwaitBackup => {
                return Err(DeletionError::Unrecorded(format!("{how} subject {:?}", subject.as_str())));
            }
            Plan::AlreadyDeleted => {
                let or_hidden =
                    if session.connection.absence_may_be_a_denial() { ", or hidden from this account" } else { "" };
                return Ok(format!("subject {:?} is already deleted{or_hidden}", subject.as_str()));
            }
            Plan::ConfirmAbsence => {
                return Err(DeletionError::waiting("the registry does not return it; confirming that it is deleted"));
            }
            Plan::Foreign(version) => {
                return Err(DeletionError::Keep(format!(
                    "its latest version ({version}) is not the one that this resource applied"
                )));
            }
            Plan::MayBeShared => return Err(DeletionError::Keep(MAY_BE_SHARED.to_owned())),
            Plan::Frozen(mode) => return Err(DeletionError::Blocked(frozen_message(mode, &subject))),
            Plan::Consumed => return Err(DeletionError::Blocked(consumed_message(&observed.consumers))),
            Plan::AwaitReplacement => {
                return Err(DeletionError::Blocked(
                    "a blocking consumer was just deleted; waiting a few seconds in case it is created again".into(),
                ));
            }
            Plan::Referenced => {
                return Err(DeletionError::Blocked(referenced_message(&observed.referrers.unwrap_or_default())));
            }
        };
        match writer.delete(&subject, step == Delete::Permanent).await? {
            // The next round reads the mode.
            WriteResult::ReadOnly(_) if !state.own.was_read_only => state.own.was_read_only = true,
            result => {
                sent.push(step);
                state.own.writes.deleted = accepted(step, result, &session)?;
            }
        }
    }
}

/// Returns the delete if the registry accepted it, and None if the registry does not know the subject.
fn accepted(step: Delete, result: WriteResult, session: &Session) -> Result<Option<Delete>, DeletionError> {
    let action = if step == Delete::Permanent { "permanently delete the soft-deleted subject" } else { "delete it" };
    let cannot = |why: &str| format!("registry {:?} cannot {action}: {why}", session.connection.registry.name);
    match result {
        WriteResult::Done => Ok(Some(step)),
        WriteResult::Absent => Ok(None),
        WriteResult::Referenced => {
            Err(DeletionError::Unable(cannot("another schema references it, possibly a soft-deleted one")))
        }
        WriteResult::ReadOnly(why)
        | WriteResult::Rejected(why)
        | WriteResult::Failed(why)
        | WriteResult::Unanswered(why) => Err(RegistryFailure::transient(Reason::RegistryError, cannot(&why)).into()),
    }
}

async fn observe(
    schema: &Schema,
    applied: &LastApplied,
    subject: &Subject,
    session: &Session,
    writer: &Writer,
    state: &mut SchemaState,
) -> Result<Observed> {
    let connection = &session.connection;
    let is_hard = schema.spec.deletion_policy == Some(DeletionPolicy::HardDelete);
    // Taken, so that a failed read restarts the timer.
    let absent_since = state.timers.absent_since.take();
    // This read also fails for an alias, whose deletion would delete its target.
    let latest = connection.latest(subject).await?;
    let version = match &latest {
        Some(latest) => Some(latest.version.number()),
        None if is_hard => connection.highest_version(subject).await?,
        None => None,
    };

    let was_deleted_by_us = latest.is_none() && state.writes.deleted.is_some();
    // A wiped registry reuses numbers and ids, so the schema behind the id is compared too.
    let is_applied = version == Some(applied.version)
        && latest.as_ref().is_none_or(|latest| latest.id.0 == applied.id)
        && (was_deleted_by_us || has_applied_schema(schema, applied, session).await?);
    let referrers = match &latest {
        Some(latest) => connection.referrers(subject, latest.version).await?,
        None => None,
    };
    let consumers = consumers::blocking(schema, subject, session);
    let mode = if state.was_read_only { connection.mode(subject).await? } else { Mode::Readwrite };

    if version.is_none() {
        state.timers.absent_since = Some(absent_since.unwrap_or_else(Instant::now));
    }
    let absent_for = state.timers.absent_since.map(|since| since.elapsed()).unwrap_or_default();
    Ok(Observed {
        is_hard,
        is_live: latest.is_some(),
        version,
        is_applied,
        referrers,
        consumers,
        awaits_replacement: session.env.replacement_wait(subject).is_some(),
        has_twin: has_twin(applied, subject, session),
        frozen_by: Some(mode).filter(|mode| matches!(mode, Mode::Readonly | Mode::ReadonlyOverride)),
        accepted: state.writes.deleted,
        absent_for,
        is_purge_unrecorded: is_hard && writer.is_purge_unrecorded(subject),
        timings: Timings::of(&schema.metadata),
    })
}

/// Whether the id of the last applied version still stands for its schema.
async fn has_applied_schema(schema: &Schema, applied: &LastApplied, session: &Session) -> Result<bool> {
    let has_contexts = session.connection.reader().has_contexts();
    let records: Vec<_> = schema.status.iter().flat_map(|status| in_status(schema, status, has_contexts)).collect();
    match records.into_iter().rfind(|known| known.id.number == applied.id) {
        Some(known) => Ok(guard::served(&session.connection, &session.env, &known).await? == IdAnswer::Same),
        None => Ok(false),
    }
}

/// Without a cluster id, one registry under two names looks like two, and each can have an owner of the subject.
fn has_twin(applied: &LastApplied, subject: &Subject, session: &Session) -> bool {
    let env = &session.env;
    let own_address = env.address(&session.connection.resource);
    let may_be_this_registry = |registry: &SchemaRegistry| {
        registry.spec.role != Some(Role::Replica) && own_address.may_be_same(&env.address(registry))
    };
    let has_same_version = |other: &Schema| {
        let theirs = other.status.as_ref().and_then(|status| status.last_applied.as_ref());
        other.metadata.deletion_timestamp.is_none()
            && theirs.is_some_and(|theirs| theirs.id == applied.id && theirs.fingerprint == applied.fingerprint)
    };
    let claims = env.index().claims(ManagedKind::Schema).claims_on(subject.without_default_context());
    claims.iter().any(|claim| {
        env.with_schema(&claim.object, has_same_version) == Some(true)
            && env.with_registry(&claim.registry, may_be_this_registry) == Some(true)
    })
}

fn frozen_message(mode: Mode, subject: &Subject) -> String {
    let until = format!("the mode is {mode}, and the subject is deleted once that ends");
    if mode == Mode::ReadonlyOverride {
        return until;
    }
    format!(
        "{until}; to end it, set the mode in its SubjectConfig, or add one with {{subject: {:?}, mode: READWRITE}}",
        subject.as_str()
    )
}

fn consumed_message(all: &[Consumer]) -> String {
    const LISTED: usize = 3;
    let names: Vec<_> = all.iter().take(LISTED).map(Consumer::name).collect();
    let more = if all.len() > LISTED { format!(" and {} more", all.len() - LISTED) } else { String::new() };
    format!("it is read by {}{more}, and is deleted once no consumer with enforcement: Block remains", names.join(", "))
}

fn referenced_message(referrers: &Referrers) -> String {
    let mut names = Vec::new();
    for (subject, numbers) in &referrers.live {
        let numbers: Vec<_> = numbers.iter().copied().collect();
        let noun = if numbers.len() > 1 { "versions" } else { "version" };
        names.push(format!("{noun} {} of subject {subject:?}", versions(&numbers)));
    }
    for id in &referrers.hidden {
        names.push(format!("the schema with id {id}, which this account cannot read"));
    }
    format!("it is referenced by {}, and is deleted once no live version references it", names.join(" and "))
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    fn live() -> Observed {
        Observed {
            is_live: true,
            version: Some(2),
            is_applied: true,
            referrers: Some(Referrers::default()),
            ..Observed::default()
        }
    }

    fn soft_deleted() -> Observed {
        Observed { is_hard: true, is_live: false, ..live() }
    }

    fn absent(seconds: u64, is_hard: bool, accepted: Option<Delete>) -> Observed {
        Observed { absent_for: Duration::from_secs(seconds), is_hard, accepted, ..Observed::default() }
    }

    fn read_by_a_consumer(observed: Observed) -> Observed {
        let key = crate::reconcile::ObjectKey { namespace: "billing".into(), name: "invoicing".into() };
        Observed { consumers: vec![Consumer::new(key, None, crate::api::Enforcement::Block)], ..observed }
    }

    fn referenced_by(live: &[&str], hidden: &[i64]) -> Observed {
        let live = live.iter().map(|name| (name.to_string(), [crate::schema::Version::FIRST].into())).collect();
        Observed { referrers: Some(Referrers { live, hidden: hidden.iter().copied().collect() }), ..self::live() }
    }

    #[rstest]
    #[case::soft(live(), Plan::Write(Delete::Soft))]
    #[case::hard_starts_soft(Observed { is_hard: true, ..live() }, Plan::Write(Delete::Soft))]
    #[case::hard_continues_after_a_restart(soft_deleted(), Plan::Write(Delete::Permanent))]
    #[case::hard_continues_where_deleted_versions_are_not_listed(
        absent(0, true, Some(Delete::Soft)),
        Plan::Write(Delete::Permanent)
    )]
    #[case::soft_read_back(absent(0, false, Some(Delete::Soft)), Plan::Deleted)]
    #[case::hard_read_back(absent(0, true, Some(Delete::Permanent)), Plan::Deleted)]
    #[case::accepted_but_still_live(Observed { accepted: Some(Delete::Soft), ..live() }, Plan::Write(Delete::Soft))]
    #[case::absent_for_a_moment(absent(9, true, None), Plan::ConfirmAbsence)]
    #[case::absent_from_a_later_read(Observed { referrers: None, ..live() }, Plan::ConfirmAbsence)]
    #[case::absent_for_long(absent(10, true, None), Plan::AlreadyDeleted)]
    #[case::foreign_version(Observed { is_applied: false, ..live() }, Plan::Foreign(2))]
    #[case::foreign_soft_deleted_version(Observed { is_applied: false, ..soft_deleted() }, Plan::Foreign(2))]
    #[case::twin(Observed { has_twin: true, ..live() }, Plan::MayBeShared)]
    #[case::twin_of_a_soft_deleted_subject(Observed { has_twin: true, ..soft_deleted() }, Plan::MayBeShared)]
    #[case::frozen(Observed { frozen_by: Some(Mode::Readonly), ..live() }, Plan::Frozen(Mode::Readonly))]
    #[case::frozen_and_gone(Observed { frozen_by: Some(Mode::Readonly), ..absent(10, true, None) }, Plan::AlreadyDeleted)]
    #[case::live_referrer(referenced_by(&["user"], &[]), Plan::Referenced)]
    #[case::hidden_referrer(referenced_by(&[], &[7]), Plan::Referenced)]
    #[case::blocking_consumer(read_by_a_consumer(live()), Plan::Consumed)]
    #[case::consumer_of_a_foreign_version(read_by_a_consumer(Observed { is_applied: false, ..live() }), Plan::Foreign(2))]
    #[case::blocking_consumer_of_a_hard_delete(read_by_a_consumer(Observed { is_hard: true, ..live() }), Plan::Consumed)]
    #[case::referrer_is_reported_before_a_consumer(read_by_a_consumer(referenced_by(&["user"], &[])), Plan::Referenced)]
    #[case::consumer_does_not_stop_a_started_hard_delete(
        read_by_a_consumer(soft_deleted()),
        Plan::Write(Delete::Permanent)
    )]
    fn deletion_is_planned_by_the_first_matching_guard(#[case] observed: Observed, #[case] expected: Plan) {
        assert_eq!(plan(&observed), expected);
    }
}
