//! Compares every known id with the registry, and suspends or resumes the connection.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::Arc;

use tokio::sync::MutexGuard;
use tokio::time::Instant;

use super::evidence::{self, Evidence, IdToCheck};
use super::read;
use crate::api::{Management, Mode, Reason};
use crate::ids::account::{Issued, Observation, Served, account};
use crate::ids::known::{Known, Source};
use crate::ids::set::{Id, IdSet};
use crate::ids::snapshot::{Snapshot, SnapshotBuilder};
use crate::reconcile::connection::findings::{self, Findings};
use crate::reconcile::connection::suspension::{IdComparison, Suspension};
use crate::reconcile::{Connection, Env, RegistryFailure, Result};
use crate::registry::archive::versions::{self, ReadError, Scan};
use crate::registry::products::IdWithoutVersion;

/// Up to this number of ids, reading each is cheaper than listing a registry that may mostly have other subjects.
const MAX_SINGLE_READS: usize = 200;
/// A listing may hide subjects, so what it lacks is read by id. After this many agreements in a row, it is believed.
const ENOUGH_CONFIRMATIONS: usize = 32;

/// All that a registry has, as the caller has just read it.
#[derive(Clone, Copy)]
pub struct Listing<'a> {
    pub snapshot: &'a Snapshot,
    /// The ids that statuses had when the read began.
    pub recorded_before: &'a IdSet,
}

impl Listing<'_> {
    /// Whether the id was registered too late for this listing. The next one accounts for it.
    fn predates(&self, known: &Known<'_>) -> bool {
        let is_new = !known.is_from_backup() && !self.recorded_before.contains(known.id);
        is_new && self.snapshot.serves(known) == Served::Nothing
    }
}

pub async fn compare(connection: &Connection, env: &Env, listing: Option<Listing<'_>>) -> Result<Arc<Findings>> {
    compare_in_turn(connection.ledger.comparison_turn.lock().await, connection, env, listing).await
}

/// Like [`compare`], for reconciles, of which many may find the same loss at once.
pub async fn compare_unless_suspended(connection: &Connection, env: &Env) -> Result<()> {
    let turn = connection.ledger.comparison_turn.lock().await;
    if connection.ledger.suspension().is_none() {
        compare_in_turn(turn, connection, env, None).await?;
    }
    Ok(())
}

/// Like [`compare`], for a caller that has waited for its turn.
pub(super) async fn compare_in_turn(
    _turn: MutexGuard<'_, ()>,
    connection: &Connection,
    env: &Env,
    listing: Option<Listing<'_>>,
) -> Result<Arc<Findings>> {
    connection.ledger.state().wants_comparison = false;
    let result = assess(connection, env, listing).await;
    connection.ledger.state().wants_comparison |= result.is_err();
    result
}

async fn assess(connection: &Connection, env: &Env, listing: Option<Listing<'_>>) -> Result<Arc<Findings>> {
    let evidence = Evidence::collect(connection, env);
    let suspension = connection.ledger.suspension();
    // A person may declare the registry disposable during a loss.
    let binding = suspension.as_ref().filter(|_| !evidence::is_disposable(connection, env));
    let loss = binding.and_then(Suspension::loss);
    let mut records = evidence.records();
    // To end a loss, every id needs an answer.
    if let Some(listing) = listing.filter(|_| suspension.is_none()) {
        records.retain(|record| !listing.predates(&record.known));
    }
    expect_loaded(connection).await?;
    let own_listing = match listing.is_none() && is_worth_listing(connection, &records) {
        true => list(connection).await.ok(),
        false => None,
    };
    let listing = listing.map(|listing| listing.snapshot).or(own_listing.as_ref());
    let earlier = connection.ledger.findings();
    let is_after_loss = suspension.is_some() || listing.is_some_and(|listing| evidence.was_restored_since(listing));
    for IdToCheck { known, .. } in &mut records {
        if is_after_loss || earlier.as_ref().is_some_and(|earlier| earlier.lacks(known.id)) {
            *known = known.after_loss();
        }
    }
    let observations = observe(connection, records, listing).await?;
    // Read last, so that a wipe during the other reads is not taken for missing ids.
    let lost_before = loss.map(|loss| loss.highest_ids.clone()).unwrap_or_default();
    let counters = read_counters(connection, &observations, &lost_before, listing).await?;
    expect_loaded(connection).await?;

    let entries = account(&observations, &counters.issued);
    let mut findings = Findings::of(&entries, &counters.issued);
    findings.exempt_in_use = findings::exempt_in_use(&entries, &evidence.annotations.deleted_ids);
    if let Some(loss) = loss {
        let outstanding = loss.outstanding(&entries, &counters.issued, &evidence.annotations.deleted_ids);
        findings.blocking = findings.blocking.union(&outstanding);
    }
    findings.is_restoring = binding.is_some() && findings.blocking.is_empty() && is_importing(connection).await?;
    let comparison =
        IdComparison { entries: &entries, findings: &findings, epoch: evidence.annotations.epoch.as_deref() };
    let next = Suspension::next(binding, &comparison, Instant::now(), &connection.timings);

    env.follow_ledger(connection);
    let mut state = connection.ledger.state();
    let is_outdated = state.suspension != suspension || !state.has_epoch(&evidence.annotations.epoch);
    if is_outdated {
        return Err(retry(connection, "changed while its ids were compared"));
    }
    let findings = Arc::new(findings);
    let earlier = earlier.unwrap_or_else(|| findings.clone());
    let is_new_loss = loss.is_none() && matches!(next, Some(Suspension::Lost(_)));
    // After a loss the attempt fails, which the condition BackedUp then says.
    state.wants_backup |= is_new_loss
        || earlier.in_backups != findings.in_backups
        || earlier.deleted != findings.deleted
        || earlier.unlisted != findings.unlisted;
    state.witnesses = counters.witnesses;
    state.findings = Some(findings.clone());
    if std::mem::replace(&mut state.suspension, next) != state.suspension {
        connection.status_changed.notify_one();
    }
    Ok(findings)
}

/// A registry that is loading its storage lacks ids that it has.
async fn expect_loaded(connection: &Connection) -> Result<()> {
    if connection.is_loading().await? { Err(connection.suspend(Suspension::Loading)) } else { Ok(()) }
}

fn retry(connection: &Connection, problem: &str) -> RegistryFailure {
    RegistryFailure::transient(Reason::RegistryError, format!("registry {:?} {problem}", connection.registry.name))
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

/// The registry's answer for each of these ids from backups. For the command line.
pub async fn observe_backups<'a>(
    connection: &'a Connection,
    known: Vec<Known<'a>>,
    listing: Option<&Snapshot>,
) -> Result<Vec<Observation<'a>>> {
    let own_listing = match listing.is_none() && known.len() > MAX_SINGLE_READS {
        true => list(connection).await.ok(),
        false => None,
    };
    let records = known.into_iter().map(|known| IdToCheck { known, via: connection, is_given_up: false }).collect();
    observe(connection, records, listing.or(own_listing.as_ref())).await
}

/// The registry's answer for each record, the highest id first. An id that another account cannot read is left out.
async fn observe<'a>(
    connection: &Connection,
    mut records: Vec<IdToCheck<'a>>,
    listing: Option<&Snapshot>,
) -> Result<Vec<Observation<'a>>> {
    records.sort_by_key(|record| Reverse(record.known.id.number));
    let without_version = match connection.reader().dialect().listing.id_without_version {
        // So the id has a version that the listing has hidden.
        IdWithoutVersion::Forgotten => Served::Same,
        IdWithoutVersion::Orphaned => Served::Orphaned,
        IdWithoutVersion::Served => Served::SameWithoutVersion,
    };
    let mut observations = Vec::with_capacity(records.len());
    let mut failed_peers = Vec::new();
    let mut confirmations = 0;
    for IdToCheck { known, via, is_given_up } in records {
        let listed = listing.filter(|listing| !listing.is_ambiguous(known.id)).map(|listing| listing.serves(&known));
        let served = match listed {
            Some(Served::Same) => Served::Same,
            Some(Served::OtherSchema) if known.is_from_backup() => Served::OtherSchema,
            Some(listed) if is_given_up => listed,
            Some(Served::Nothing) if confirmations >= ENOUGH_CONFIRMATIONS => Served::Nothing,
            _ if failed_peers.contains(&&via.registry) => continue,
            _ => match (read::served(via, &known).await, known.source) {
                (Ok(Served::Unreadable), Source::OtherStatus) => continue,
                (Err(_), Source::OtherStatus) => {
                    failed_peers.push(&via.registry);
                    continue;
                }
                (result, _) => result?,
            },
        };
        let is_unlisted = listed == Some(Served::Nothing);
        if is_unlisted && !is_given_up {
            confirmations = if served == Served::Nothing { confirmations + 1 } else { 0 };
        }
        let has_no_version = is_unlisted && served == Served::Same && known.is_from_backup();
        let served = if has_no_version { without_version } else { served };
        observations.push(Observation { known, served, is_given_up });
    }
    Ok(observations)
}

#[derive(Default)]
struct Counters {
    issued: Issued,
    witnesses: HashMap<String, i64>,
}

/// Finds out how far the counters have come, in the contexts that lack ids.
async fn read_counters(
    connection: &Connection,
    observations: &[Observation<'_>],
    lost_before: &IdSet,
    listing: Option<&Snapshot>,
) -> Result<Counters> {
    let highest = |select: fn(&Observation<'_>) -> bool| {
        let ids = observations.iter().filter(|observation| select(observation)).map(|observation| observation.known.id);
        ids.collect::<IdSet>().highest_of_each_context()
    };
    let lacking = highest(|found| matches!(found.served, Served::Nothing | Served::Unreadable) && !found.is_given_up);
    let lacking = lacking.union(lost_before).highest_of_each_context();
    let served = highest(|found| !matches!(found.served, Served::Nothing | Served::Unreadable));

    let mut counters = Counters::default();
    counters.ask(connection, &served, &lacking).await?;
    if lacking.iter().all(|id| counters.issued.covers(id)) {
        return Ok(counters);
    }
    let listed = match listing {
        Some(listing) => listing.highest_ids(),
        None => match list(connection).await {
            Ok(listing) => listing.highest_ids(),
            Err(ReadError::Registry(error)) if error.is_transient() => return Err(connection.describe(&error)),
            Err(ReadError::Loading | ReadError::Unstable) => return Err(retry(connection, "is changing")),
            // An account that may not list the registry gets no proof.
            Err(_) => IdSet::default(),
        },
    };
    counters.ask(connection, &listed, &lacking).await?;
    Ok(counters)
}

impl Counters {
    /// Reads the witness of each context in which a lacking id is not covered yet.
    async fn ask(&mut self, connection: &Connection, witnesses: &IdSet, lacking: &IdSet) -> Result<()> {
        let is_needed =
            |witness: &Id<'_>| lacking.iter().any(|id| id.context == witness.context && !self.issued.covers(id));
        let needed: Vec<_> = witnesses.iter().filter(is_needed).collect();
        for witness in needed {
            let highest = match read::highest_issued(connection, witness).await {
                Err(failure) if failure.is_of_subject && !failure.passes => None,
                result => result?,
            };
            if let Some(number) = highest {
                self.issued.raise(Id { number, ..witness });
                self.witnesses.insert(witness.context.to_owned(), witness.number);
            }
        }
        Ok(())
    }
}

/// A restore has not ended until the registry has left IMPORT mode, unless that mode is meant to stay.
async fn is_importing(connection: &Connection) -> Result<bool> {
    let declared = connection.resource.spec.global.as_ref().and_then(|global| global.mode);
    let may_write = connection.management == Management::Full && declared != Some(Mode::Import);
    Ok(may_write && connection.global().await?.mode == Mode::Import)
}
