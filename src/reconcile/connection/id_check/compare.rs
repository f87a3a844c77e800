//! Compares every known id with the registry, and suspends or resumes the connection.
//!
//! A comparison reads what the registry serves for each id. If ids are gone, it also reads the id counters, which show
//! whether the registry would issue those ids again. The connection keeps the result in its `ledger`.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::Arc;

use tokio::sync::MutexGuard;
use tokio::time::Instant;

use super::evidence::{self, IdToCheck, KnownIdSources};
use super::respelled::SpecTexts;
use super::{read, transient};
use crate::api::{Management, Mode, Reason};
use crate::findings::Term;
use crate::findings::sentence;
use crate::ids::account::{AccountedId, HighestIssuedIds, IdAnswer, Observation, account};
use crate::ids::known::{IdRecord, RecordSource};
use crate::ids::loss::Loss;
use crate::ids::respelled::{self, KnownIds};
use crate::ids::set::{Id, IdSet};
use crate::ids::snapshot::{Snapshot, SnapshotBuilder};
use crate::reconcile::connection::findings::{self, Findings};
use crate::reconcile::connection::suspension::{IdComparison, Suspension};
use crate::reconcile::{Connection, Env, RegistryFailure, Result};
use crate::registry::archive::versions::{self, ReadError, Scan};
use crate::registry::products::IdWithoutVersion;

/// Up to this number of ids, reading each is cheaper than listing a registry that may mostly have other subjects.
const MAX_SINGLE_READS: usize = 200;
/// A listing may hide subjects, so an id that it lacks is read individually. Once this many reads in a row have
/// confirmed the listing, it is trusted.
const ENOUGH_CONFIRMATIONS: usize = 32;

/// A listing of the whole registry that the caller has just read, for a backup.
#[derive(Clone, Copy)]
pub struct BackupListing<'a> {
    pub snapshot: &'a Snapshot,
    /// The ids that statuses had when the read began.
    pub recorded_before: &'a IdSet,
}

impl BackupListing<'_> {
    /// Whether the id was registered too late for this listing. The next one accounts for it.
    fn predates(&self, known: &IdRecord<'_>) -> bool {
        let is_new = !known.is_from_backup() && !self.recorded_before.contains(known.id);
        is_new && self.snapshot.serves(known) == IdAnswer::Nothing
    }
}

/// Runs a comparison, after any that is in progress. A `listing` saves most of the requests.
pub async fn compare(connection: &Connection, env: &Env, listing: Option<BackupListing<'_>>) -> Result<Arc<Findings>> {
    compare_locked(connection.ledger.comparison_turn.lock().await, connection, env, listing).await
}

/// Like [`compare`], but does nothing once the connection is suspended. Many reconciles may find the same loss at once.
pub async fn compare_unless_suspended(connection: &Connection, env: &Env) -> Result<()> {
    let turn = connection.ledger.comparison_turn.lock().await;
    if connection.ledger.suspension().is_none() {
        compare_locked(turn, connection, env, None).await?;
    }
    Ok(())
}

/// Like [`compare`], for a caller that already holds the ledger's `comparison_turn` lock.
pub(super) async fn compare_locked(
    _turn: MutexGuard<'_, ()>,
    connection: &Connection,
    env: &Env,
    listing: Option<BackupListing<'_>>,
) -> Result<Arc<Findings>> {
    connection.ledger.state().wants_comparison = false;
    let result = compare_and_store(connection, env, listing).await;
    if result.is_err() {
        connection.ledger.state().wants_comparison = true;
    }
    result
}

async fn compare_and_store(
    connection: &Connection,
    env: &Env,
    listing: Option<BackupListing<'_>>,
) -> Result<Arc<Findings>> {
    let evidence = KnownIdSources::collect(connection, env);
    let annotations = &evidence.annotations;
    let initial_suspension = connection.ledger.suspension();
    let active_suspension = match &initial_suspension {
        // Setting `spec.disposable` says that the data does not matter, which ends a suspension.
        Some(_) if evidence::is_disposable(connection, env) => None,
        suspension => suspension.as_ref(),
    };
    let loss = active_suspension.and_then(Suspension::loss);

    let mut records = evidence.records();
    // No id is skipped during a suspension: to end it, every id needs an answer.
    if let Some(listing) = listing
        && initial_suspension.is_none()
    {
        records.retain(|record| !listing.predates(&record.known));
    }

    suspend_if_loading(connection).await?;
    let needs_listing = listing.is_none() && is_worth_listing(connection, &records);
    let own_snapshot = if needs_listing { try_list(connection).await } else { None };
    let snapshot = listing.map(|listing| listing.snapshot).or(own_snapshot.as_ref());

    let previous_findings = connection.ledger.findings();
    let is_after_loss =
        initial_suspension.is_some() || snapshot.is_some_and(|snapshot| evidence.was_restored_since(snapshot));
    transient::mark(&mut records, &connection.resource, &evidence.lost_ids(), env);
    if let Some(previous) = &previous_findings {
        transient::keep_deleted(&mut records, &previous.deleted);
    }
    rule_out_purges(&mut records, previous_findings.as_deref(), is_after_loss);

    let mut observations = observe(connection, records, snapshot, SpecTexts::Cached(env)).await?;
    let known_ids = if env.run.carries_out_plans { KnownIds::All } else { KnownIds::OfDryRun };
    let respelled = respelled::settle(&mut observations, known_ids);
    // The counters are read last, so that a wipe during the other reads is not mistaken for a few missing ids.
    let lost_before = loss.map(|loss| loss.highest_ids.clone()).unwrap_or_default();
    let counters = read_counters(connection, &observations, &lost_before, snapshot).await?;
    suspend_if_loading(connection).await?;

    let entries = account(&observations, &counters.issued);
    let mut findings = summarize(&entries, &counters.issued, loss, &annotations.deleted_ids);
    findings.respelled = respelled;
    if loss.is_none() {
        let confirmation = connection.timings.data_loss_confirmation;
        findings.unconfirmed_since =
            findings::unconfirmed_since(&entries, previous_findings.as_deref(), Instant::now(), confirmation);
    }
    if active_suspension.is_some() && findings.blocking.is_empty() {
        findings.is_restoring = is_restore_unfinished(connection).await?;
    }
    let comparison = IdComparison { entries: &entries, findings: &findings, epoch: annotations.epoch.as_deref() };
    let next_suspension = Suspension::next(active_suspension, &comparison, Instant::now(), &connection.timings);

    // During the reads, a user may have accepted the loss, or another task may have suspended the connection.
    env.follow_ledger(connection);
    let mut state = connection.ledger.state();
    if state.suspension != initial_suspension || !state.has_epoch(&annotations.epoch) {
        return Err(transient_error(connection, "changed while its ids were compared"));
    }

    // A new loss triggers a backup attempt, so that its failure shows in the condition BackedUp.
    let is_new_loss = loss.is_none() && matches!(next_suspension, Some(Suspension::Lost(_)));
    if is_new_loss || previous_findings.is_some_and(|previous| changes_next_backup(&previous, &findings)) {
        state.wants_backup = true;
    }

    state.wants_comparison |= findings.unconfirmed_since.is_some();
    let findings = Arc::new(findings);
    state.witnesses = counters.witnesses;
    state.findings = Some(findings.clone());
    if state.suspension != next_suspension {
        state.suspension = next_suspension;
        connection.status_changed.notify_one();
    }
    Ok(findings)
}

/// Keeps lost ids from counting as deleted on purpose.
///
/// A soft-deleted id that disappears normally counts as purged. It does not after a loss, or if the previous comparison
/// already reported it. Nor does a transient id after a loss.
fn rule_out_purges(records: &mut [IdToCheck<'_>], previous: Option<&Findings>, is_after_loss: bool) {
    for record in records {
        record.is_transient &= !is_after_loss;
        if is_after_loss || previous.is_some_and(|previous| previous.lacks(record.known.id)) {
            record.known = record.known.after_loss();
        }
    }
}

/// Builds the findings. The ids that a recorded loss still waits for also block writes.
fn summarize(
    entries: &[AccountedId<'_>],
    issued: &HighestIssuedIds,
    loss: Option<&Loss>,
    deleted_ids: &IdSet,
) -> Findings {
    let mut findings = Findings::of(entries, issued);
    findings.exempt_in_use = findings::exempt_in_use(entries, deleted_ids);
    if let Some(loss) = loss {
        let outstanding = loss.outstanding(entries, issued, deleted_ids);
        findings.blocking = findings.blocking.union(&outstanding);
    }
    findings
}

/// Whether the findings differ in anything that a backup records.
fn changes_next_backup(previous: &Findings, current: &Findings) -> bool {
    previous.in_backups != current.in_backups
        || previous.deleted != current.deleted
        || previous.unlisted != current.unlisted
}

/// Fails, and suspends the connection, while the registry loads its storage. Its ids would look lost.
async fn suspend_if_loading(connection: &Connection) -> Result<()> {
    if connection.is_loading().await? { Err(connection.suspend(Suspension::Loading)) } else { Ok(()) }
}

fn transient_error(connection: &Connection, problem: &str) -> RegistryFailure {
    RegistryFailure::transient(
        Reason::RegistryError,
        sentence!("{} {problem}", Term::registry(&connection.registry.name)),
    )
}

fn is_worth_listing(connection: &Connection, records: &[IdToCheck<'_>]) -> bool {
    let lists_in_bulk = connection.reader().dialect().listing.is_cheap;
    records.iter().any(|record| record.known.is_from_backup()) || (lists_in_bulk && records.len() > MAX_SINGLE_READS)
}

async fn list(connection: &Connection) -> Result<Snapshot, ReadError> {
    let reader = connection.reader();
    let scan = Scan { reader: &reader, only: None, lanes: 1, progress: &|_, _| {} };
    let (builder, _) = versions::read_into(scan, || SnapshotBuilder::new(&connection.ledger.digests)).await?;
    Ok(builder.finish(reader.has_contexts()))
}

/// Lists the registry to save requests. An error is dropped, because the caller then reads each id individually.
async fn try_list(connection: &Connection) -> Option<Snapshot> {
    list(connection).await.ok()
}

/// Reads what the registry serves for each of these ids. For the command line.
pub async fn observe_known<'a>(
    connection: &'a Connection,
    known: Vec<IdRecord<'a>>,
    listing: Option<&Snapshot>,
) -> Result<Vec<Observation<'a>>> {
    let needs_listing = listing.is_none() && known.len() > MAX_SINGLE_READS;
    let own_listing = if needs_listing { try_list(connection).await } else { None };
    let records = known
        .into_iter()
        .map(|known| IdToCheck { known, via: connection, is_given_up: false, is_transient: false })
        .collect();
    let mut observations = observe(connection, records, listing.or(own_listing.as_ref()), SpecTexts::Inline).await?;
    respelled::settle(&mut observations, KnownIds::All);
    Ok(observations)
}

/// Finds out what the registry serves for each record, the highest id first.
///
/// A peer's id is left out if the peer's account may not read it, so that its error does not block this connection.
async fn observe<'a>(
    connection: &Connection,
    mut records: Vec<IdToCheck<'a>>,
    listing: Option<&Snapshot>,
    texts: SpecTexts<'_>,
) -> Result<Vec<Observation<'a>>> {
    records.sort_by_key(|record| Reverse(record.known.id.number));
    let served_but_unlisted = meaning_of_unlisted_id(connection);
    let mut observations = Vec::with_capacity(records.len());
    let mut failed_peers = Vec::new();
    // How many reads in a row have confirmed that an id which the listing lacks is really gone.
    let mut confirmations = 0;

    for record in records {
        let IdToCheck { known, via, is_given_up, is_transient } = record;
        let is_from_peer = matches!(known.source, RecordSource::OtherStatus);
        let listed = listing.and_then(|listing| look_up(listing, &known));

        let mut served = match listed {
            Some(listed) if is_conclusive(listed, &record, confirmations) => listed,
            _ if failed_peers.contains(&&via.registry) => continue,
            _ => match read::served_via(via, connection, &known, texts).await {
                Ok(IdAnswer::Unreadable) if is_from_peer => continue,
                Err(failure) if is_from_peer && !failure.is_transient() => {
                    failed_peers.push(&via.registry);
                    continue;
                }
                result => result?,
            },
        };

        let is_unlisted = listed == Some(IdAnswer::Nothing);
        if is_unlisted && !is_given_up {
            confirmations = if served == IdAnswer::Nothing { confirmations + 1 } else { 0 };
        }
        if is_unlisted && served == IdAnswer::Same && known.is_from_backup() {
            served = served_but_unlisted;
        }
        observations.push(Observation { known, served, is_given_up, is_transient });
    }
    Ok(observations)
}

/// Returns the listing's answer for an id, or None if it has several schemas under that id.
fn look_up(listing: &Snapshot, known: &IdRecord<'_>) -> Option<IdAnswer> {
    if listing.is_ambiguous(known.id) { None } else { Some(listing.serves(known)) }
}

/// Whether the listing's answer stands without a read of the id.
fn is_conclusive(listed: IdAnswer, record: &IdToCheck<'_>, confirmations: usize) -> bool {
    if record.is_given_up {
        return true;
    }
    match listed {
        IdAnswer::Same => true,
        // The fingerprint in a status may be of an earlier algorithm, or lack the registry's spelling.
        IdAnswer::OtherSchema => record.known.is_from_backup(),
        IdAnswer::Nothing => confirmations >= ENOUGH_CONFIRMATIONS,
        _ => false,
    }
}

/// Says what it means when this product serves an id that its listing lacks.
fn meaning_of_unlisted_id(connection: &Connection) -> IdAnswer {
    match connection.reader().dialect().listing.id_without_version {
        // It serves no id without a version, so the listing has hidden the version.
        IdWithoutVersion::Forgotten => IdAnswer::Same,
        IdWithoutVersion::Orphaned => IdAnswer::Orphaned,
        IdWithoutVersion::Served => IdAnswer::SameWithoutVersion,
    }
}

#[derive(Default)]
struct Counters {
    issued: HighestIssuedIds,
    /// For each context, the existing id that was read to learn its counter.
    witnesses: HashMap<String, i64>,
}

/// Reads the counter of each context that lacks ids. `lost_before` has the highest ids of a recorded loss.
async fn read_counters(
    connection: &Connection,
    observations: &[Observation<'_>],
    lost_before: &IdSet,
    listing: Option<&Snapshot>,
) -> Result<Counters> {
    let lacking_now = highest_ids(observations, |observation| !exists(observation) && !observation.is_given_up);
    let lacking = lacking_now.union(lost_before).highest_of_each_context();

    let mut counters = Counters::default();
    let highest_existing = highest_ids(observations, exists);
    counters.read_witnesses(connection, &highest_existing, &lacking).await?;
    if lacking.iter().all(|id| counters.issued.covers(id)) {
        return Ok(counters);
    }

    // The known ids are not proof enough, but other clients may have registered higher ones.
    let highest_listed = match listing {
        Some(listing) => listing.highest_ids(),
        None => list_highest_ids(connection).await?,
    };
    counters.read_witnesses(connection, &highest_listed, &lacking).await?;
    Ok(counters)
}

/// Whether the registry returned any schema for the id.
fn exists(observation: &Observation<'_>) -> bool {
    !matches!(observation.served, IdAnswer::Nothing | IdAnswer::Unreadable)
}

/// Returns the highest id of each context, among the selected observations.
fn highest_ids(observations: &[Observation<'_>], select: fn(&Observation<'_>) -> bool) -> IdSet {
    let selected = observations.iter().filter(|observation| select(observation));
    let ids: IdSet = selected.map(|observation| observation.known.id).collect();
    ids.highest_of_each_context()
}

async fn list_highest_ids(connection: &Connection) -> Result<IdSet> {
    match list(connection).await {
        Ok(listing) => Ok(listing.highest_ids()),
        Err(ReadError::Registry(error)) if error.is_transient() => {
            read::tolerate(connection, connection.describe(&error)).await.map(|()| IdSet::default())
        }
        Err(ReadError::Loading | ReadError::Unstable) => Err(transient_error(connection, "is changing")),
        // An account that may not list the registry gets no proof.
        Err(_) => Ok(IdSet::default()),
    }
}

impl Counters {
    /// Reads the witness of each context whose counter is not yet known to have reached its `lacking` id.
    async fn read_witnesses(&mut self, connection: &Connection, witnesses: &IdSet, lacking: &IdSet) -> Result<()> {
        let needed: Vec<_> = witnesses.iter().filter(|witness| self.needs_proof(witness.context, lacking)).collect();
        for witness in needed {
            match read::highest_issued(connection, witness).await {
                Ok(Some(number)) => {
                    self.issued.raise(Id { number, ..witness });
                    self.witnesses.insert(witness.context.to_owned(), witness.number);
                }
                // A witness that is gone, or that this account may not read, proves nothing.
                Ok(None) => {}
                Err(failure) => read::tolerate(connection, failure).await?,
            }
        }
        Ok(())
    }

    fn needs_proof(&self, context: &str, lacking: &IdSet) -> bool {
        lacking.iter().any(|id| id.context == context && !self.issued.covers(id))
    }
}

/// Whether the registry is still in the IMPORT mode that a restore sets, and that mode is not meant to stay.
async fn is_restore_unfinished(connection: &Connection) -> Result<bool> {
    let declared = connection.resource.spec.global.as_ref().and_then(|global| global.mode);
    let may_write = connection.management == Management::Full && declared != Some(Mode::Import);
    Ok(may_write && connection.global().await?.mode == Mode::Import)
}
