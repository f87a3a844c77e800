//! Remembers the writes to one scope until they are read back.
//!
//! A registry may accept a write and show it late, or never.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use tokio::time::Instant;

use super::goal::Changes;
use super::plan::Attempt;
use super::{LevelChange, Step};
use crate::api::{AppliedSettings, Level, UnansweredWrite};
use crate::reconcile::unanswered::UnansweredWrites;
use crate::reconcile::{Connection, Failures};
use crate::registry::admin::{LEVEL, Section, level_of};

#[derive(Debug, Default)]
pub struct Tracker {
    accepted: Vec<AcceptedWrite>,
    failures: Failures<Step>,
    /// A change of the level that the last read has called for.
    planned_write: Option<LevelWrite>,
    /// One that was sent, and has not been read back.
    sent_write: Option<LevelWrite>,
    /// Those that were read back, and have not been reported.
    confirmed_writes: VecDeque<LevelWrite>,
    /// Includes the versions of a Schema, because each kind of write waits for the other.
    pub(crate) unanswered: UnansweredWrites,
    /// The pending level of an earlier process, which may have been sent, and when this one took over.
    interrupted: Option<(Level, Instant)>,
    has_resumed: bool,
    /// Whether the last accepted write of the level has set it, or removed it. Not every read shows that.
    has_set_level: Option<bool>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LevelWrite {
    pub change: LevelChange,
    pub cause: WriteCause,
}

impl LevelWrite {
    /// `applied` is the resource's record before the change. `replaces_own` is true if a late write of it is replaced.
    pub(super) fn of(change: LevelChange, applied: AppliedSettings, is_reset: bool, replaces_own: bool) -> LevelWrite {
        let cause = if is_reset && applied.earlier_level.is_none() {
            WriteCause::ResetWithoutRecord
        } else if is_reset {
            WriteCause::Reset { earlier: applied.earlier_own_level() }
        } else if applied.level == Some(change.to) && applied.pending_level.is_none() && !replaces_own {
            WriteCause::PutBack
        } else if replaces_own {
            WriteCause::AfterLateWrite
        } else {
            WriteCause::Declared
        };
        LevelWrite { change, cause }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteCause {
    Declared,
    /// Another client or resource had changed the declared level.
    PutBack,
    /// The declared level replaces one whose write got no answer.
    AfterLateWrite,
    /// The level is no longer declared. `earlier` is the recorded one from before its declaration.
    Reset {
        earlier: Option<Level>,
    },
    /// The level is no longer declared, and the one before it is unknown.
    ResetWithoutRecord,
}

/// A step that the registry has accepted, but that reads do not show yet.
#[derive(Debug)]
struct AcceptedWrite {
    step: Step,
    first_sent: Instant,
    last_sent: Instant,
}

impl Tracker {
    /// Starts afresh if the connection was replaced or a user requested a reconcile.
    pub fn begin(&mut self, connection: &Arc<Connection>, is_requested: bool) {
        self.failures.begin(connection, is_requested);
        if is_requested {
            self.accepted.clear();
        }
    }

    /// Continues from the records in a status, which an earlier process may have written.
    pub(crate) fn resume(&mut self, applied: Option<AppliedSettings>, unanswered: &[UnansweredWrite], now: &Time) {
        if !std::mem::replace(&mut self.has_resumed, true) {
            self.unanswered = UnansweredWrites::from_status(unanswered);
            self.sent_write = applied.and_then(pending_write);
            self.interrupted = applied.and_then(|applied| Some((applied.pending_level?, Instant::now())));
        }
        self.unanswered.forget_old(now);
    }

    /// A level that may still replace the scope's `own` one.
    pub(super) fn expected_level(&mut self, own: Option<Level>, window: Duration) -> Option<Level> {
        self.interrupted.take_if(|(level, since)| Some(*level) == own || since.elapsed() >= window);
        let interrupted = self.interrupted.map(|(level, _)| level);
        self.unanswered.levels().find(|level| Some(*level) != own).or(interrupted)
    }

    /// Forgets the writes that a read has confirmed, or that are no longer wanted.
    pub fn confirm(&mut self, pending: &Changes) {
        self.accepted.retain(|write| pending.config.iter().chain(&pending.mode).any(|step| covers(&write.step, step)));
        if pending.config.is_none() && pending.mode.is_none() {
            self.failures.forget();
        }
    }

    /// Takes in a read of the level, and the change that it calls for.
    pub fn observe_level(&mut self, in_force: Option<Level>, planned: Option<LevelWrite>) {
        if let Some(write) = self.sent_write.take_if(|write| Some(write.change.to) == in_force) {
            self.confirmed_writes.push_back(write);
        } else if planned.is_none() {
            self.sent_write.take_if(|write| self.unanswered.levels().all(|level| level != write.change.to));
        }
        self.planned_write = planned;
    }

    /// Notes that the config is being written. Even a request that fails may change the level.
    pub fn send_config(&mut self) {
        self.sent_write = self.planned_write.take().or(self.sent_write);
    }

    /// Removes the oldest change of the level that has been read back.
    pub fn take_level_write(&mut self) -> Option<LevelWrite> {
        self.confirmed_writes.pop_front()
    }

    pub(crate) fn last_level_write(&self) -> Option<LevelWrite> {
        self.confirmed_writes.back().copied()
    }

    pub fn has_unread(&self) -> bool {
        !self.accepted.is_empty()
    }

    /// Returns what became of the last attempt at a step, and so whether it may be sent now.
    pub fn attempt(&self, step: &Step, readback_timeout: Duration) -> Attempt {
        // `rest` is the remaining backoff.
        if let Some(failed) = self.failures.of(step, Instant::now()).filter(|failed| failed.rest.is_some()) {
            return Attempt::Failed(failed);
        }
        let Some(write) = self.accepted.iter().find(|write| covers(&write.step, step)) else { return Attempt::Due };
        if write.first_sent.elapsed() < readback_timeout {
            Attempt::Unread
        } else if may_be_resent(step) && write.last_sent.elapsed() >= readback_timeout {
            Attempt::Due
        } else {
            Attempt::Ignored
        }
    }

    pub(super) fn has_set_level(&self) -> Option<bool> {
        self.has_set_level
    }

    pub fn accept(&mut self, step: &Step) {
        self.failures.forget();
        match step {
            Step::Set(_, settings) if settings.contains_key(LEVEL) => {
                self.has_set_level = Some(level_of(settings).is_some())
            }
            Step::Remove(Section::Config) => self.has_set_level = Some(false),
            Step::Set(..) | Step::Remove(Section::Mode) => {}
        }
        let now = Instant::now();
        match self.accepted.iter_mut().find(|write| covers(&write.step, step)) {
            Some(write) => write.last_sent = now,
            None => self.accepted.push(AcceptedWrite { step: step.clone(), first_sent: now, last_sent: now }),
        }
    }

    pub fn fail(&mut self, step: &Step, message: String, is_outage: bool) {
        let jitter = fastrand::f64();
        self.failures.record(step.clone(), message, Instant::now(), jitter, is_outage);
    }
}

/// The write that a record announces.
fn pending_write(applied: AppliedSettings) -> Option<LevelWrite> {
    let was_inherited = applied.level.is_none() && applied.was_inherited == Some(true);
    let change =
        LevelChange { from: applied.level.or(applied.earlier_level)?, to: applied.pending_level?, was_inherited };
    Some(LevelWrite { change, cause: WriteCause::Declared })
}

/// Whether `sent` contained everything in `step`.
fn covers(sent: &Step, step: &Step) -> bool {
    match (sent, step) {
        (Step::Set(_, sent), Step::Set(_, step)) => step.iter().all(|(name, value)| sent.get(name) == Some(value)),
        _ => sent == step,
    }
}

/// Whether a step is sent again if the registry ignored it. A level protects data, so it is; other settings are not.
fn may_be_resent(step: &Step) -> bool {
    match step {
        Step::Set(_, settings) => settings.contains_key(LEVEL),
        Step::Remove(_) => true,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, from_value, json};
    use tokio::time::advance;

    use super::*;
    use crate::reconcile::Timings;
    use crate::registry::admin::Section;

    const READBACK_TIMEOUT: Duration = Timings::REAL.readback_timeout;

    fn step(settings: Value) -> Step {
        Step::Set(Section::Config, from_value(settings).unwrap())
    }

    #[tokio::test(start_paused = true)]
    async fn unconfirmed_write_is_awaited_for_ten_seconds_and_only_a_level_is_resent() {
        let mut tracker = Tracker::default();
        let level = step(json!({LEVEL: "FULL"}));
        let other = step(json!({"normalize": true}));
        tracker.accept(&step(json!({LEVEL: "FULL", "normalize": true})));
        advance(Duration::from_secs(9)).await;
        assert_eq!(
            [&level, &other].map(|step| tracker.attempt(step, READBACK_TIMEOUT)),
            [Attempt::Unread, Attempt::Unread]
        );
        assert_eq!(tracker.attempt(&step(json!({LEVEL: "NONE"})), READBACK_TIMEOUT), Attempt::Due);
        advance(Duration::from_secs(1)).await;
        assert_eq!(
            [&level, &other].map(|step| tracker.attempt(step, READBACK_TIMEOUT)),
            [Attempt::Due, Attempt::Ignored]
        );
        tracker.accept(&level);
        assert_eq!(tracker.attempt(&level, READBACK_TIMEOUT), Attempt::Ignored);
        tracker.confirm(&Changes::default());
        assert_eq!(
            tracker.attempt(&other, READBACK_TIMEOUT),
            Attempt::Due,
            "a later difference is another client's change"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn a_failed_write_is_due_again_after_its_backoff() {
        let mut tracker = Tracker::default();
        let level = step(json!({LEVEL: "FULL"}));
        for (times, seconds) in [(1, 1), (2, 2), (3, 4)] {
            tracker.fail(&level, "500".into(), false);
            advance(Duration::from_millis(seconds * 700)).await;
            assert!(
                matches!(tracker.attempt(&level, READBACK_TIMEOUT), Attempt::Failed(failed) if failed.times == times)
            );
            advance(Duration::from_millis(seconds * 300)).await;
            assert_eq!(tracker.attempt(&level, READBACK_TIMEOUT), Attempt::Due);
        }
    }
}
