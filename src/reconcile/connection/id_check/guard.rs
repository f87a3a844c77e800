//! Proves before a write that the registry will not give a known id to another schema.
//!
//! A loss that can make it do so takes the highest known id, so reading that one is enough. All ids are compared only if
//! the answer is a surprise.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::compare::{compare, compare_in_turn};
use super::evidence::{self, Evidence, IdToCheck};
use super::read;
use crate::api::{Reason, SchemaRegistry, condition, find_condition};
use crate::ids::account::Served;
use crate::ids::danger::Danger;
use crate::ids::known::{LastSeen, Source};
use crate::ids::set::Id;
use crate::reconcile::connection::findings::Findings;
use crate::reconcile::connection::id_messages;
use crate::reconcile::connection::ledger::Backups;
use crate::reconcile::connection::suspension::Suspension;
use crate::reconcile::{Connection, Env, RegistryFailure, Result, is_paused, key_of};

/// How long writes wait for the first reading of the backups, before they count as unreadable.
const BACKUP_WAIT: Duration = Duration::from_secs(30);
/// A node that lags by less than this causes no comparison.
const LAG: Duration = Duration::from_millis(200);

/// Fails, and suspends the connection, if the registry is loading. Also fails while the connection is suspended.
pub async fn expect_ready(connection: &Connection) -> Result<()> {
    if connection.is_loading().await? {
        return Err(connection.suspend(Suspension::Loading));
    }
    expect_not_suspended(connection)
}

fn expect_not_suspended(connection: &Connection) -> Result<()> {
    connection.ledger.suspension().map_or(Ok(()), |suspension| Err(suspension.error(&connection.resource)))
}

/// The check before a write to a subject of this context.
pub async fn before_write(connection: &Connection, env: &Env, context: &str) -> Result<()> {
    let mut unread = why_backups_are_unread(connection).await.map(|why| (connection, why));
    let others = with_evidence_for(connection, env);
    for other in &others {
        let why = check_backups_of(other, env, context).await?;
        unread = unread.or(why.map(|why| (&**other, why)));
    }
    match (check_highest(connection, env, context).await?, unread) {
        (Proof::NothingIsKnown, Some((owner, why))) => {
            let message = id_messages::unread_backups(&owner.resource, &why);
            Err(RegistryFailure::transient(Reason::WaitingForBackups, message))
        }
        _ => others.iter().map(Arc::as_ref).chain([connection]).try_for_each(expect_newest_backup_read),
    }
}

/// No known id proves anything about the higher ones that an unreadable backup may hold.
fn expect_newest_backup_read(connection: &Connection) -> Result<()> {
    let Some(why) = connection.ledger.state().unread_backup.clone() else { return Ok(()) };
    let message = id_messages::unread_newest_backup(&connection.resource, &why);
    Err(RegistryFailure::transient(Reason::WaitingForBackups, message))
}

/// The other connections whose backups and losses bind this one: the ClusterSchemaRegistries that govern it, or else
/// those that back its registry up. So a tenant's backups never stop a shared registry.
fn with_evidence_for(connection: &Connection, env: &Env) -> Vec<Arc<Connection>> {
    let id = env.registry_id(&connection.resource);
    let follows_peers = !connection.registry.is_cluster_scoped()
        && evidence::annotations(connection, env).epoch.is_none()
        && !evidence::is_disposable(connection, env);
    let is_binding = |other: &&SchemaRegistry| {
        let is_candidate = match id.is_governed() {
            true => other.metadata.namespace.is_none() && id.governing().any(|key| *key == key_of(*other)),
            false => follows_peers && other.spec.backup.is_some() && key_of(*other) != connection.registry,
        };
        is_candidate && env.registry_id(other).shares_storage(&id)
    };
    let all = env.resources.registries();
    all.iter().flat_map(|other| &other.0).filter(is_binding).flat_map(|other| env.connect(other)).collect()
}

/// Fails if another connection knows of a loss. Returns why its backups say nothing, if they do not.
async fn check_backups_of(other: &Connection, env: &Env, context: &str) -> Result<Option<String>> {
    expect_not_suspended(other)?;
    if other.resource.spec.backup.is_none() {
        return Ok(None);
    }
    if env.resources.registry(&other.registry).is_some_and(|registry| is_paused(&*registry)) {
        return Ok(Some("that registry resource is paused".to_owned()));
    }
    if other.server().await.is_err() {
        return Ok(Some("that registry resource is not Ready".to_owned()));
    }
    let unread = why_backups_are_unread(other).await;
    check_highest(other, env, context).await?;
    Ok(unread)
}

async fn why_backups_are_unread(connection: &Connection) -> Option<String> {
    let deadline = *connection.ledger.backup_deadline.get_or_init(|| Instant::now() + BACKUP_WAIT);
    let mut backups = connection.ledger.backups.subscribe();
    let attempt = backups.wait_for(|backups| !matches!(backups, Backups::Unread));
    match tokio::time::timeout_at(deadline, attempt).await.ok().and_then(Result::ok).as_deref() {
        Some(Backups::Unreadable(why)) => Some(why.clone()),
        Some(_) => None,
        None => Some(format!("they are still being read after {} s", BACKUP_WAIT.as_secs())),
    }
}

#[derive(Clone, Copy, PartialEq)]
pub enum Proof {
    /// The registry has the highest known id, or is past it.
    Counter,
    NothingIsKnown,
}

/// Fails unless the context is safe to write to. After a loss, it also suspends the connection.
pub async fn check_highest(connection: &Connection, env: &Env, context: &str) -> Result<Proof> {
    if let Some(proof) = confirm_findings(connection, env, context).await? {
        return Ok(proof);
    }
    tokio::time::sleep(LAG).await;
    // Another write may have caused a comparison meanwhile.
    let turn = connection.ledger.comparison_turn.lock().await;
    expect_not_suspended(connection)?;
    if let Some(proof) = confirm_findings(connection, env, context).await? {
        return Ok(proof);
    }
    let findings = compare_in_turn(turn, connection, env, None).await?;
    expect_not_suspended(connection)?;
    if findings.danger == Danger::Unknown { Err(unreadable(connection, &findings)) } else { Ok(Proof::Counter) }
}

fn unreadable(connection: &Connection, findings: &Findings) -> RegistryFailure {
    RegistryFailure::transient(Reason::RegistryError, id_messages::unreadable(&connection.resource, &findings.blocking))
}

/// Reads the highest ids of a context. None if they are not as the last comparison found them.
async fn confirm_findings(connection: &Connection, env: &Env, context: &str) -> Result<Option<Proof>> {
    let evidence = Evidence::collect(connection, env);
    let findings = connection.ledger.findings().unwrap_or_else(|| Arc::new(Findings::intact()));
    let mut records = deciding_records(evidence.records(), context, &findings);
    let mut proof = Proof::NothingIsKnown;
    let mut highest_lacking = None;
    while let Some(IdToCheck { known, via, .. }) = take_highest(&mut records) {
        let is_lacking = findings.lacks(known.id);
        match (read::served(via, &known).await, is_lacking) {
            // Another account's error must neither block this connection nor replace its check.
            (Ok(Served::Unreadable) | Err(_), _) if matches!(known.source, Source::OtherStatus) => {
                records.retain(|other| other.via.registry != via.registry);
                continue;
            }
            (Err(failure), _) => return Err(failure),
            (Ok(Served::Same), false) if known.has_schema() => records.clear(),
            (Ok(Served::Same), false) => records.retain(|other| other.known.has_schema()),
            (Ok(Served::Nothing | Served::Unreadable), true) => {
                highest_lacking = Some(known.id);
                records.retain(|other| !findings.lacks(other.known.id));
            }
            _ => return Ok(None),
        }
        proof = Proof::Counter;
    }
    match highest_lacking {
        None => Ok(Some(proof)),
        Some(id) if is_covered(connection, id).await? => Ok(Some(proof)),
        // Another comparison would find the same. The monitor repeats it with each drift check.
        Some(id) if findings.danger == Danger::Unknown && findings.blocking.contains(id) => {
            Err(unreadable(connection, &findings))
        }
        Some(_) => Ok(None),
    }
}

/// The records of a context. For a context without any, those of another one show a wipe as well.
fn deciding_records<'a>(mut records: Vec<IdToCheck<'a>>, context: &str, findings: &Findings) -> Vec<IdToCheck<'a>> {
    records.retain(|record| {
        let is_deleted = record.known.is_from_backup() && findings.deleted.contains(record.known.id);
        !(record.is_given_up || record.known.only_warns() || is_deleted)
    });
    let by_preference = |record: &&IdToCheck<'_>| (record.known.id.context == context, record.known.id.number);
    let chosen = records.iter().max_by_key(by_preference).map(|record| record.known.id.context);
    records.retain(|record| Some(record.known.id.context) == chosen);
    records
}

/// Among records of one id, it prefers one that has the schema, and then one from a status.
fn take_highest<'a>(records: &mut Vec<IdToCheck<'a>>) -> Option<IdToCheck<'a>> {
    let rank = |IdToCheck { known, .. }: &IdToCheck<'_>| {
        (known.id.number, known.has_schema(), Reverse(known.is_from_backup()))
    };
    let position = (0..records.len()).max_by_key(|position| rank(&records[*position]))?;
    Some(records.swap_remove(position))
}

/// The counter is read again each time, because it falls when the registry's topic is compacted.
async fn is_covered(connection: &Connection, id: Id<'_>) -> Result<bool> {
    let witness = connection.ledger.state().witnesses.get(id.context).copied();
    let Some(number) = witness else { return Ok(false) };
    Ok(read::highest_issued(connection, Id { number, ..id }).await? >= Some(id.number))
}

/// Checks the highest id of every context, or all ids if some were missing when they were last checked.
pub async fn check_all_contexts(connection: &Connection, env: &Env) -> Result<()> {
    let evidence = Evidence::collect(connection, env);
    let records = evidence.records();
    let was_missing = records.iter().any(|record| record.known.last_seen == LastSeen::Gone)
        || reports_missing_ids(connection)
        || !evidence.annotations.deleted_ids.is_empty();
    if was_missing && connection.ledger.findings().is_none() {
        return compare(connection, env, None).await.map(drop);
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
    let conditions = connection.resource.status.as_ref().map_or(&[][..], |status| &status.conditions);
    find_condition(conditions, condition::IDS_INTACT).is_some_and(|found| found.status == "False")
}
