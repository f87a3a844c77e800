//! Proves before a write that the registry will not give a known id to another schema.
//!
//! A registry issues ids in ascending order. If the highest known id is 40, and the registry still serves the same
//! schema under 40, its next id is above every known one. So one read is usually enough. All ids are compared only if
//! the answer differs from what the last comparison found.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::compare::{compare, compare_locked, compare_unless_suspended};
use super::evidence::{self, IdToCheck, KnownIdSources};
use super::read;
use super::respelled::SpecTexts;
use crate::api::{Reason, SchemaRegistry, condition, find_condition};
use crate::ids::account::IdAnswer;
use crate::ids::danger::ReissueRisk;
use crate::ids::known::{IdRecord, LastSeen, RecordSource};
use crate::ids::set::Id;
use crate::reconcile::connection::findings::Findings;
use crate::reconcile::connection::id_messages;
use crate::reconcile::connection::ledger::{Backups, LedgerState};
use crate::reconcile::connection::suspension::Suspension;
use crate::reconcile::{Connection, Env, Guarded, RegistryFailure, Result, is_paused, key_of};

/// How long writes wait for the first reading of the backups, before they count as unreadable.
const BACKUP_WAIT: Duration = Duration::from_secs(30);
/// The pause before an unexpected answer is read again. A registry node that lags by less causes no full comparison.
const NODE_LAG: Duration = Duration::from_millis(200);

/// Fails, and suspends the connection, if the registry is loading. Also fails while the connection is suspended.
pub async fn expect_ready(connection: &Connection) -> Result<()> {
    expect_readable(connection).await?;
    expect_not_suspended(connection)
}

/// Like [`expect_ready`], but passes during a loss that stops only writes.
pub async fn expect_readable(connection: &Connection) -> Result<()> {
    if connection.is_loading().await? {
        return Err(connection.suspend(Suspension::Loading));
    }
    match connection.ledger.suspension() {
        Some(suspension) if !suspension.allows_reads() => Err(suspension.error(&connection.resource)),
        _ => Ok(()),
    }
}

fn expect_not_suspended(connection: &Connection) -> Result<()> {
    match connection.ledger.suspension() {
        Some(suspension) => Err(suspension.error(&connection.resource)),
        None => Ok(()),
    }
}

/// Fails unless it is safe to write to a subject of this context.
pub async fn before_write(connection: &Connection, env: &Env, context: &str) -> Result<()> {
    let mut unread_backups_error = wait_for_backups(connection).await;
    let mut peers = Vec::new();
    for resource in peers_that_can_block(connection, env) {
        let Some(known) = resource.known_part() else { continue };
        let unread = match resource.0.as_ref().map(|decoded| env.connect(decoded)) {
            Ok(Ok(peer)) => {
                peers.push(peer.clone());
                check_peer(&peer, env, context).await?
            }
            // The peer has an invalid URL, or cannot be decoded.
            Ok(Err(_)) | Err(_) => check_peer_without_connection(known)?,
        };
        unread_backups_error = unread_backups_error.or(unread);
    }

    // In a cluster that was rebuilt from git, no status has an id, so only the backups could reveal a loss.
    let proof = check_highest(connection, env, context).await?;
    if proof == Proof::NothingIsKnown
        && let Some(unread) = unread_backups_error
    {
        return Err(unread);
    }

    for peer in &peers {
        expect_newest_backup_read(peer)?;
    }
    expect_newest_backup_read(connection)
}

/// The error for backups that have not been read. It stops a write only if nothing else proves the registry intact.
fn unread_backups(owner: &SchemaRegistry, why: &str) -> RegistryFailure {
    RegistryFailure::transient(Reason::WaitingForBackups, id_messages::unread_backups(owner, why))
}

/// Fails if the newest backup is unreadable, because it may hold higher ids than the known ones.
fn expect_newest_backup_read(connection: &Connection) -> Result<()> {
    let Some(why) = connection.ledger.state().unread_backup.clone() else { return Ok(()) };
    let message = id_messages::unread_newest_backup(&connection.resource, &why);
    Err(RegistryFailure::transient(Reason::WaitingForBackups, message))
}

/// Returns the resources whose backups and losses can block this one's writes: the ClusterSchemaRegistries that
/// govern it, or else the peers that back its registry up. So a tenant's backups never stop a shared registry.
fn peers_that_can_block(connection: &Connection, env: &Env) -> Vec<Arc<Guarded<SchemaRegistry>>> {
    let registry_id = env.registry_id(&connection.resource);
    // `epoch` is set once a user has accepted a loss. A peer's backups may still hold the ids from before it.
    let uses_peer_backups = !connection.registry.is_cluster_scoped()
        && evidence::annotations(connection, env).epoch.is_none()
        && !evidence::is_disposable(connection, env);

    let can_block = |other: &SchemaRegistry| {
        let is_candidate = if registry_id.is_governed() {
            other.metadata.namespace.is_none() && registry_id.governing().any(|key| *key == key_of(other))
        } else {
            uses_peer_backups && other.spec.backup.is_some() && key_of(other) != connection.registry
        };
        // After an edit of its URL, a governing ClusterSchemaRegistry counts as the same storage until a probe
        // succeeds.
        let may_not_have_moved = || registry_id.is_governed() && env.reported_by(other).is_none();
        is_candidate && (env.registry_id(other).shares_storage(&registry_id) || may_not_have_moved())
    };
    let mut peers = env.resources.registries();
    peers.retain(|other| other.known_part().is_some_and(can_block));
    peers
}

/// Like [`check_peer`], by the status of a resource that cannot be decoded or has an invalid URL.
fn check_peer_without_connection(peer: &SchemaRegistry) -> Result<Option<RegistryFailure>> {
    let mut ledger = LedgerState::default();
    ledger.follow(peer);
    if let Some(suspension) = ledger.suspension {
        return Err(suspension.error(peer));
    }
    Ok(peer.spec.backup.is_some().then(|| unread_backups(peer, "that registry resource is invalid")))
}

/// Fails if a peer is suspended, or its ids show a loss. Returns Some if it has backups that have not been read.
async fn check_peer(peer: &Connection, env: &Env, context: &str) -> Result<Option<RegistryFailure>> {
    expect_not_suspended(peer)?;
    if peer.resource.spec.backup.is_none() {
        return Ok(None);
    }
    if env.resources.registry(&peer.registry).is_some_and(|registry| is_paused(&*registry)) {
        return Ok(Some(unread_backups(&peer.resource, "that registry resource is paused")));
    }
    if peer.server().await.is_err() {
        return Ok(Some(unread_backups(&peer.resource, "that registry resource is not Ready")));
    }

    let unread = wait_for_backups(peer).await;
    check_highest(peer, env, context).await?;
    Ok(unread)
}

/// Waits for the first attempt to read the backups. Returns None if they were read, or are not configured.
async fn wait_for_backups(connection: &Connection) -> Option<RegistryFailure> {
    let deadline = *connection.ledger.backup_deadline.get_or_init(|| Instant::now() + BACKUP_WAIT);
    let mut receiver = connection.ledger.backups.subscribe();
    let first_attempt = receiver.wait_for(|backups| !matches!(backups, Backups::Unread));

    // The ledger owns the sender, so the timeout is the only possible error.
    let Ok(Ok(backups)) = tokio::time::timeout_at(deadline, first_attempt).await else {
        let why = format!("they are still being read after {} s", BACKUP_WAIT.as_secs());
        return Some(unread_backups(&connection.resource, &why));
    };
    match &*backups {
        Backups::Unreadable(why) => Some(unread_backups(&connection.resource, why)),
        _ => None,
    }
}

/// Why a context counts as safe to write to.
#[derive(Clone, Copy, PartialEq)]
pub enum Proof {
    /// The registry has the highest known id, or is past it.
    Counter,
    /// There was no id to check.
    NothingIsKnown,
}

/// Fails unless the context is safe to write to. After a loss, it also suspends the connection.
pub async fn check_highest(connection: &Connection, env: &Env, context: &str) -> Result<Proof> {
    if let Some(proof) = confirm_findings(connection, env, context).await? {
        return Ok(proof);
    }

    tokio::time::sleep(NODE_LAG).await;
    // Another write may have caused a comparison meanwhile.
    let turn = connection.ledger.comparison_turn.lock().await;
    expect_not_suspended(connection)?;
    if let Some(proof) = confirm_findings(connection, env, context).await? {
        return Ok(proof);
    }

    let findings = compare_locked(turn, connection, env, None).await?;
    expect_not_suspended(connection)?;
    if findings.danger == ReissueRisk::Unknown {
        Err(unreadable_ids_error(connection, &findings))
    } else {
        Ok(Proof::Counter)
    }
}

/// Reads the id of one Schema's record. Where only the other known ids can tell, it asks them, so the answer is never
/// [`IdAnswer::MayBeRespelled`].
pub async fn served(connection: &Connection, env: &Env, known: &IdRecord<'_>) -> Result<IdAnswer> {
    let served = read::served_or_error(connection, known, SpecTexts::Cached(env)).await?;
    if served != IdAnswer::MayBeRespelled {
        return Ok(served);
    }
    if connection.ledger.findings().is_some_and(|findings| findings.respelled.contains(known.id)) {
        Box::pin(check_highest(connection, env, known.id.context)).await?;
    } else {
        Box::pin(compare_unless_suspended(connection, env)).await?;
    }
    expect_readable(connection).await?;

    match connection.ledger.findings() {
        Some(findings) if findings.respelled.contains(known.id) => Ok(IdAnswer::Same),
        Some(findings) if findings.unreadable.contains(known.id) => {
            let message = id_messages::undecided(&connection.resource, known.id);
            Err(RegistryFailure::transient(Reason::RegistryError, message))
        }
        _ => Ok(IdAnswer::OtherSchema),
    }
}

fn unreadable_ids_error(connection: &Connection, findings: &Findings) -> RegistryFailure {
    RegistryFailure::transient(Reason::RegistryError, id_messages::unreadable(&connection.resource, &findings.blocking))
}

/// Reads the highest ids of a context. Returns None if they are not as the last comparison found them.
///
/// It reads the highest id that should exist. If a higher one was lacking, it also reads that one and the counter.
async fn confirm_findings(connection: &Connection, env: &Env, context: &str) -> Result<Option<Proof>> {
    let (few, bound) = KnownIdSources::collect_highest(connection, env, context);
    let findings = connection.ledger.findings().unwrap_or_else(|| Arc::new(Findings::intact()));
    let highest = take_highest(&mut records_to_confirm(few.records(), context, &findings));
    // Reading every status before each write would make the first registration of a large fleet quadratic.
    let all;
    let mut records = match highest.filter(|record| is_enough(&record.known, context, bound, &findings)) {
        Some(record) => vec![record],
        None => {
            all = KnownIdSources::collect(connection, env);
            records_to_confirm(all.records(), context, &findings)
        }
    };

    let mut proof = Proof::NothingIsKnown;
    let mut highest_lacking = None;
    while let Some(IdToCheck { known, via, .. }) = take_highest(&mut records) {
        let served = match read::served_via(via, connection, &known, SpecTexts::Cached(env)).await {
            Err(failure) if failure.is_transient() => return Err(failure),
            // Another account's error must neither block this connection nor replace its check.
            Ok(IdAnswer::Unreadable) | Err(_) if matches!(known.source, RecordSource::OtherStatus) => {
                records.retain(|record| record.via.registry != via.registry);
                continue;
            }
            result => result?,
        };

        let was_lacking = findings.lacks(known.id);
        let is_unchanged = match served {
            IdAnswer::MayBeRespelled => findings.respelled.contains(known.id) || findings.unreadable.contains(known.id),
            IdAnswer::Nothing | IdAnswer::Unreadable => was_lacking,
            IdAnswer::Same => !was_lacking,
            _ => false,
        };
        if !is_unchanged {
            return Ok(None);
        }
        proof = Proof::Counter;

        if was_lacking {
            highest_lacking = Some(known.id);
            records.retain(|record| !findings.lacks(record.known.id));
        } else if known.has_schema() && served == IdAnswer::Same {
            break;
        } else {
            // The id exists, but only a matching schema can show that the registry was not wiped and refilled.
            records.retain(|record| record.known.has_schema());
        }
    }

    let Some(lacking) = highest_lacking else { return Ok(Some(proof)) };
    if has_counter_reached(connection, lacking).await? {
        return Ok(Some(proof));
    }
    // Another comparison would find the same. The monitor repeats it with each drift check.
    if findings.danger == ReissueRisk::Unknown && findings.blocking.contains(lacking) {
        return Err(unreadable_ids_error(connection, &findings));
    }
    Ok(None)
}

/// Whether [`confirm_findings`] would read only this record, whatever the other statuses have. None has an id above `bound`.
fn is_enough(known: &IdRecord<'_>, context: &str, bound: Option<i64>, findings: &Findings) -> bool {
    let is_highest = known.id.context == context && bound.is_some_and(|bound| known.id.number >= bound);
    let is_proof = known.has_schema() && !findings.lacks(known.id) && !findings.respelled.contains(known.id);
    is_highest && is_proof && matches!(known.source, RecordSource::Status(_))
}

/// Keeps the records of `context` that can block a write. If it has none, it keeps those of the context with the
/// highest id, which reveal a wipe just as well.
fn records_to_confirm<'a>(mut records: Vec<IdToCheck<'a>>, context: &str, findings: &Findings) -> Vec<IdToCheck<'a>> {
    records.retain(|record| {
        let is_deleted = record.known.is_from_backup() && findings.deleted.contains(record.known.id);
        !(record.is_given_up || record.known.only_warns() || is_deleted)
    });

    let ids = records.iter().map(|record| record.known.id);
    if let Some(highest) = ids.max_by_key(|id| (id.context == context, id.number)) {
        records.retain(|record| record.known.id.context == highest.context);
    }
    records
}

/// Removes the record with the highest id. Among records of one id, it prefers one that has the schema, and then one
/// from a status.
fn take_highest<'a>(records: &mut Vec<IdToCheck<'a>>) -> Option<IdToCheck<'a>> {
    let rank = |known: &IdRecord<'_>| (known.id.number, known.has_schema(), !known.is_from_backup());
    let (position, _) = records.iter().enumerate().max_by_key(|(_, record)| rank(&record.known))?;
    Some(records.swap_remove(position))
}

/// Whether the registry will not issue this id again. The counter is read each time, because it can fall when the
/// registry's topic is compacted.
async fn has_counter_reached(connection: &Connection, id: Id<'_>) -> Result<bool> {
    // An id that existed at the last comparison. Reading it reveals the counter.
    let witness = connection.ledger.state().witnesses.get(id.context).copied();
    let Some(number) = witness else { return Ok(false) };
    let highest = read::highest_issued(connection, Id { number, ..id }).await?;
    Ok(highest.is_some_and(|highest| highest >= id.number))
}

/// Checks the highest id of every context, or all ids if some were missing when they were last checked.
pub async fn check_all_contexts(connection: &Connection, env: &Env) -> Result<()> {
    let evidence = KnownIdSources::collect(connection, env);
    let records = evidence.records();
    let was_missing = records.iter().any(|record| record.known.last_seen == LastSeen::Gone)
        || reports_missing_ids(connection)
        || !evidence.annotations.deleted_ids.is_empty();
    if was_missing && connection.ledger.findings().is_none() {
        compare(connection, env, None).await?;
        return Ok(());
    }

    let mut contexts: Vec<_> = records.into_iter().map(|record| record.known.id.context).collect();
    contexts.sort_unstable();
    contexts.dedup();
    for context in contexts {
        check_highest(connection, env, context).await?;
    }
    connection.ledger.state().findings.get_or_insert_with(|| Arc::new(Findings::intact()));
    Ok(())
}

fn reports_missing_ids(connection: &Connection) -> bool {
    let Some(status) = &connection.resource.status else { return false };
    find_condition(&status.conditions, condition::IDS_INTACT).is_some_and(|found| found.status == "False")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::api::Schema;
    use crate::ids::known::in_status;

    fn applied() -> Value {
        json!({"lastApplied": {"id": 7, "version": 1, "fingerprint": "3:sha256:00"}})
    }

    #[rstest::rstest]
    #[case::highest(applied(), "", Some(7), true)]
    #[case::another_status_may_be_higher(applied(), "", Some(8), false)]
    #[case::no_bound_is_known(applied(), "", None, false)]
    #[case::of_another_context(applied(), ":.eu:", Some(7), false)]
    #[case::only_the_id_is_recorded(json!({"id": 7, "latestVersion": 1}), "", Some(7), false)]
    fn one_status_is_enough_only_with_the_highest_id_and_its_schema(
        #[case] status: Value,
        #[case] context: &str,
        #[case] bound: Option<i64>,
        #[case] expected: bool,
    ) {
        let schema: Schema =
            serde_json::from_value(json!({"metadata": {"name": "orders"}, "spec": {}, "status": status})).unwrap();
        let known = in_status(&schema, schema.status.as_ref().unwrap(), true).next().unwrap();

        assert_eq!(is_enough(&known, context, bound, &Findings::intact()), expected);
    }
}
