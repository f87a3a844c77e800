//! Since when a Schema has been waiting for something, and when it may try again.

use std::time::Duration;

use tokio::time::Instant;

use crate::api::Level;
use crate::reconcile::schema::Observed;
use crate::reconcile::schema::level_denial::LevelDenial;
use crate::reconcile::schema::observed::SubjectSnapshot;
use crate::reconcile::schema::override_pause::OverridePause;
use crate::reconcile::{FailedWrite, Failures, InputError, RunSettings};
use crate::schema::{Fingerprint, Version};

#[derive(Debug, Default)]
pub struct Timers {
    /// The current input error, and when it first occurred.
    pub(crate) input_error: Option<(InputError, Instant)>,
    /// Since when a consumer that blocks the change, according to status, has been missing.
    pub(crate) blocker_missing_since: Option<Instant>,
    /// Since when reads have returned an older latest version than the status has.
    regressed_since: Option<Instant>,
    /// Since when a subject that is to be deleted has been absent.
    pub(crate) absent_since: Option<Instant>,
    /// Since when the last applied version has been missing.
    missing_since: Option<Instant>,
    /// Since when an id has been gone that status does not list as missing.
    pub(crate) id_gone_since: Option<Instant>,
    /// The last observed level, and when it changed.
    level: Option<(Level, Option<Instant>)>,
    /// The registry's errors for a candidate at a level.
    pub failures: Failures<(Fingerprint, Level)>,
    /// The requests that timed out for a text digest and generation, since its last result.
    pub(crate) timeouts: Failures<([u8; 32], i64)>,
    /// Set while `spec.override` is not retried after a permanent error.
    pub(crate) override_pause: Option<Box<OverridePause>>,
    /// The last write of `spec.compatibility`, if the account was not allowed to make it.
    pub(crate) level_denial: Option<LevelDenial>,
}

impl Timers {
    /// For how long the latest version has been older than `last_read`.
    pub(crate) fn regressed_for(
        &mut self,
        reading: &SubjectSnapshot,
        last_read: Option<Version>,
        now: Instant,
    ) -> Option<Duration> {
        // None sorts first, so a subject that has lost all versions counts as older.
        let is_older = reading.latest.as_ref().map(|latest| latest.version) < last_read;
        if !is_older {
            self.regressed_since = None;
            return None;
        }
        Some(now.duration_since(*self.regressed_since.get_or_insert(now)))
    }

    /// How long the same input error has been observed.
    pub(crate) fn input_error_age(&mut self, error: &InputError, run: RunSettings) -> Duration {
        let now = Instant::now();
        let since = match &self.input_error {
            Some((previous, since)) if previous == error => *since,
            _ => now,
        };
        self.input_error = Some((error.clone(), since));
        run.waited(now.duration_since(since))
    }

    /// The registry's last error for the current spec.
    pub fn failed(&self, observed: &Observed, now: Instant) -> Option<FailedWrite> {
        self.failures.of(&failure_key(observed)?, now)
    }

    /// Records a registry error for the current spec.
    pub fn fail(&mut self, observed: &Observed, message: String, now: Instant) {
        self.record_failure(observed, message, now, /* is_outage */ false);
    }

    pub(crate) fn record_failure(&mut self, observed: &Observed, message: String, now: Instant, is_outage: bool) {
        if let Some(key) = failure_key(observed) {
            let jitter = fastrand::f64();
            self.failures.record(key, message, now, jitter, is_outage);
        }
    }

    /// Whether the last read lacked the last applied version.
    pub fn misses_applied(&self) -> bool {
        self.missing_since.is_some()
    }

    /// For how long the last applied version has been missing.
    pub fn missing_for(&mut self, reading: &SubjectSnapshot, now: Instant) -> Option<Duration> {
        if !reading.lacks_own_version() {
            self.missing_since = None;
            return None;
        }
        Some(now.duration_since(*self.missing_since.get_or_insert(now)))
    }

    /// The time since this process saw the level change.
    pub fn level_age(&mut self, level: Level, now: Instant) -> Option<Duration> {
        match &mut self.level {
            Some((known, since)) if *known == level => since.map(|since| now.duration_since(since)),
            Some(known) => {
                *known = (level, Some(now));
                Some(Duration::ZERO)
            }
            None => {
                // The first observation is not a change.
                self.level = Some((level, None));
                None
            }
        }
    }

    /// Stops the timers that need an unbroken series of reads.
    pub(super) fn forget_absences(&mut self) {
        self.regressed_since = None;
        self.missing_since = None;
        self.id_gone_since = None;
    }
}

/// The key under which failures are counted. Includes the level, because the same schema may succeed under another one.
fn failure_key(observed: &Observed) -> Option<(Fingerprint, Level)> {
    Some((observed.spec.fingerprint.as_ref().ok()?.clone(), observed.reading()?.level.level))
}
