//! Checks periodically that a registry still has the schema ids that statuses and backups record.
//!
//! Normally only the highest ids are read. While the registry is loading or has lost ids, nothing is written. This task
//! notices when that is over, for example after a restore, and enqueues the resources again.

use std::mem::{Discriminant, discriminant};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::controller::context::Context;
use crate::ids::account::IdAnswer;
use crate::ids::known::LastSeen;
use crate::ids::set::IdSet;
use crate::reconcile::connection::findings::Findings;
use crate::reconcile::connection::id_check::compare::compare;
use crate::reconcile::connection::id_check::evidence::{self, KnownIdSources};
use crate::reconcile::connection::id_check::respelled::SpecTexts;
use crate::reconcile::connection::id_check::{guard, read};
use crate::reconcile::connection::ledger::Backups;
use crate::reconcile::connection::suspension::Suspension;
use crate::reconcile::{Connection, Env};

/// A comparison is followed by a pause this many times as long, so that comparisons do not slow down a running restore.
const PAUSE_FACTOR: u32 = 4;
const MAX_PAUSE: Duration = Duration::from_secs(300);

/// Runs for as long as the connection exists.
pub async fn run(connection: &Connection, context: &Context) {
    let env = &context.env;
    let mut schedule = Schedule::new();
    let mut announced = ReportedState::of(connection, env);
    loop {
        sleep(connection.timings.hold_poll).await;
        // Take in the registry resource's annotations, and any loss that its status records.
        env.follow_ledger(connection);
        if !context.is_leader() {
            connection.ledger.state().forget_unrecorded_loss();
        } else if can_check(connection, context) {
            schedule.check(connection, env).await;
        }
        let current = ReportedState::of(connection, env);
        announce(&announced, &current, connection, context).await;
        announced = current;
    }
}

/// Whether the registry is reachable and not paused, the Schemas are listed, and the first read of the backups has
/// ended.
pub fn can_check(connection: &Connection, context: &Context) -> bool {
    let is_reachable =
        connection.cached_server().is_some() && !connection.is_breaker_open() && !connection.lacks_credentials();
    let is_reading_backups = matches!(*connection.ledger.backups.borrow(), Backups::Unread);
    is_reachable && !is_reading_backups && context.is_listed() && !context.is_registry_paused(connection)
}

/// Decides when the next check or comparison is due.
struct Schedule {
    /// When the highest ids were last read.
    checked_at: Instant,
    /// When all ids were last compared.
    compared_at: Instant,
    /// The earliest time of the next comparison.
    paused_until: Instant,
}

impl Schedule {
    fn new() -> Schedule {
        let now = Instant::now();
        Schedule { checked_at: now, compared_at: now, paused_until: now }
    }

    /// Runs the check or the comparison that is due, if any.
    async fn check(&mut self, connection: &Connection, env: &Env) {
        let suspension = connection.ledger.suspension();
        let findings = connection.ledger.findings();
        if suspension == Some(Suspension::Loading) {
            if connection.is_loading().await == Ok(false) {
                connection.ledger.state().suspension.take_if(|suspension| *suspension == Suspension::Loading);
                // `announce` misses a suspension that began after the last poll, but the status may show it.
                connection.status_changed.notify_one();
            }
            return;
        }

        // While ids are gone or unreadable, poll for their return.
        let unresolved = findings.as_ref().filter(|findings| !findings.has_nothing_to_follow());
        let interval = if unresolved.is_some() { connection.timings.backup_poll } else { connection.drift_check };
        let is_due = findings.is_none() || self.checked_at.elapsed() >= interval;
        let is_outdated = match unresolved {
            Some(findings) if is_due && suspension.is_none() => {
                self.compared_at.elapsed() >= connection.drift_check || has_changed(findings, connection, env).await
            }
            _ => false,
        };

        if suspension.is_some() || is_outdated || connection.ledger.state().wants_comparison {
            self.compare(connection, env).await;
        } else if connection.watches_ids() && is_due {
            if let Err(failure) = guard::check_all_contexts(connection, env).await {
                tracing::debug!(registry = %connection.registry.name, error = %failure, "cannot confirm the ids");
            }
            self.checked_at = Instant::now();
        }
    }

    async fn compare(&mut self, connection: &Connection, env: &Env) {
        let started = Instant::now();
        if started < self.paused_until {
            return;
        }
        if let Err(failure) = compare(connection, env, None).await {
            tracing::debug!(registry = %connection.registry.name, error = %failure, "cannot compare the ids");
        }
        self.compared_at = Instant::now();
        self.paused_until = self.compared_at + (started.elapsed() * PAUSE_FACTOR).min(MAX_PAUSE);
    }
}

/// Whether the Schema of a missing id has been deleted, or a restore has brought the highest missing id back.
async fn has_changed(findings: &Findings, connection: &Connection, env: &Env) -> bool {
    let evidence = KnownIdSources::collect(connection, env);
    let mut records = evidence.records();
    let in_statuses = records.iter().filter(|record| !record.known.is_from_backup());
    let in_statuses: IdSet = in_statuses.map(|record| record.known.id).collect();
    if findings.in_statuses.iter().any(|id| !in_statuses.contains(id)) {
        return true;
    }

    records.retain(|record| {
        let known = &record.known;
        if known.is_from_backup() {
            findings.in_backups.contains(known.id) && known.last_seen == LastSeen::Gone
        } else {
            findings.in_statuses.contains(known.id)
        }
    });
    match records.into_iter().max_by_key(|record| record.known.id.number) {
        Some(highest) => read::served(highest.via, &highest.known, SpecTexts::Cached(env)).await == Ok(IdAnswer::Same),
        None => false,
    }
}

/// The state that was last reported to the resources.
#[derive(PartialEq)]
struct ReportedState {
    /// Its kind, and whether it allows reads.
    suspension: Option<(Discriminant<Suspension>, bool)>,
    /// The value of the accept-identity annotation, with which a user accepts a loss.
    epoch: Option<String>,
    has_unreadable_backups: bool,
    findings: Option<Arc<Findings>>,
}

impl ReportedState {
    fn of(connection: &Connection, env: &Env) -> ReportedState {
        ReportedState {
            suspension: connection
                .ledger
                .suspension()
                .map(|suspension| (discriminant(&suspension), suspension.allows_reads())),
            epoch: evidence::annotations(connection, env).epoch,
            has_unreadable_backups: connection.ledger.has_unreadable_backups(),
            findings: connection.ledger.findings(),
        }
    }

    /// The missing or reissued ids that Schema statuses record.
    fn gone_ids(&self) -> IdSet {
        self.findings.as_ref().map(|findings| findings.in_statuses.clone()).unwrap_or_default()
    }
}

/// Enqueues the resources that a change of state affects.
async fn announce(before: &ReportedState, now: &ReportedState, connection: &Connection, context: &Context) {
    if before == now {
        return;
    }
    let registry = &connection.registry;
    let has_resumed = before.suspension.is_some() && now.suspension.is_none();
    // The cached global level may have been read while the registry was incomplete.
    if has_resumed && let Ok(global) = connection.global().await {
        connection.set_global(global);
    }
    context.queues.registries.enqueue(registry.clone());

    let have_ids_changed = now.suspension.is_none() && before.gone_ids() != now.gone_ids();
    let have_backups_appeared = before.has_unreadable_backups && !now.has_unreadable_backups;
    if before.suspension != now.suspension || before.epoch != now.epoch || have_backups_appeared || have_ids_changed {
        context.enqueue_dependents(registry);
        if registry.is_cluster_scoped() {
            context.enqueue_governed();
        }
        // Writes through other connections to this registry may have waited for this one's backups.
        if connection.resource.spec.backup.is_some() {
            for peer in evidence::peers(connection, &context.env) {
                context.enqueue_dependents(&peer.registry);
            }
        }
    }
}
