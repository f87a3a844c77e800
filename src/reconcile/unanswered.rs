//! The writes of one resource that have got no answer, as `status.unansweredWrites` records them. Pure.
//!
//! While Kafka is down, Confluent queues writes, and stores them later in any order. So another write waits until such a
//! one is seen or unlikely to arrive, and whatever still arrives within an hour is the resource's own.
//!
//! A killed process cannot note that an answer is missing. So status also gets an edit's write before it is sent. That
//! entry is never in memory, so the next status drops it, unless its answer is missing too. An accepted version keeps
//! an entry until it is read back.

use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use k8s_openapi::jiff::Timestamp;

use super::Timings;
use crate::api::{Level, UnansweredWrite};
use crate::schema::{SchemaId, Version};

pub const KEPT_FOR: Duration = Duration::from_secs(3600);
/// The CRDs' limit.
const MAX_WRITES: usize = 8;
/// An entry stands for a request that is sent up to this much later. The wait of 90 s then still covers Confluent's queue.
const ENTRY_COVERS: Duration = Duration::from_secs(30);

/// The value of a setting that a write removes.
pub const UNSET: &str = "unset";

/// The end of a message while a write is awaited.
pub const MAY_ARRIVE: &str = "an earlier write got no answer, and may still arrive";

/// What a request writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content<'a> {
    /// The schema with this fingerprint.
    Version(&'a str),
    /// The scope's own level. None removes it.
    Level(Option<Level>),
    /// The scope's mode, or other settings.
    Settings(&'a BTreeMap<String, String>),
}

impl UnansweredWrite {
    pub(crate) fn of_level(level: Option<Level>, now: &Time) -> UnansweredWrite {
        // A status has whole seconds, and must equal the record in memory.
        let failed_at = Time(Timestamp::from_second(now.0.as_second()).unwrap_or(now.0));
        UnansweredWrite { failed_at, fingerprint: None, level, seen: false, settings: None, text_fingerprint: None }
    }

    pub(crate) fn of_settings(settings: BTreeMap<String, String>, now: &Time) -> UnansweredWrite {
        UnansweredWrite { settings: Some(settings), ..UnansweredWrite::of_level(None, now) }
    }

    pub(crate) fn of_version(fingerprint: &str, text_fingerprint: &str, now: &Time) -> UnansweredWrite {
        UnansweredWrite {
            fingerprint: Some(fingerprint.to_owned()),
            text_fingerprint: (text_fingerprint != fingerprint).then(|| text_fingerprint.to_owned()),
            ..UnansweredWrite::of_level(None, now)
        }
    }

    pub(crate) fn content(&self) -> Content<'_> {
        match (&self.fingerprint, &self.settings) {
            (Some(fingerprint), _) => Content::Version(fingerprint),
            (None, Some(settings)) => Content::Settings(settings),
            (None, None) => Content::Level(self.level),
        }
    }

    pub(crate) fn age(&self, now: &Time) -> Duration {
        now.0.duration_since(self.failed_at.0).try_into().unwrap_or_default()
    }
}

/// Whether a write has to wait for one of `writes`. `repeated` is its content, if a second copy of it does no harm.
pub fn is_awaited(writes: &[UnansweredWrite], repeated: Option<Content<'_>>, timings: &Timings, now: &Time) -> bool {
    let is_open = |write: &&UnansweredWrite| !write.seen && write.age(now) < timings.late_write_window;
    writes.iter().filter(is_open).any(|write| Some(write.content()) != repeated)
}

/// A write of an earlier process that a read has shown.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrival {
    pub write: UnansweredWrite,
    /// What a schema has become.
    pub version: Option<(SchemaId, Version)>,
}

/// The record, oldest first.
#[derive(Clone, Debug, Default)]
pub struct UnansweredWrites {
    writes: Vec<UnansweredWrite>,
    /// Those of an earlier process, which may have been killed before it could log them.
    inherited: Vec<UnansweredWrite>,
    arrivals: Vec<Arrival>,
}

impl UnansweredWrites {
    pub fn from_status(recorded: &[UnansweredWrite]) -> UnansweredWrites {
        let inherited = recorded.iter().filter(|write| !write.seen).cloned().collect();
        UnansweredWrites { writes: recorded.to_vec(), inherited, arrivals: Vec::new() }
    }

    pub fn all(&self) -> &[UnansweredWrite] {
        &self.writes
    }

    pub fn forget_old(&mut self, now: &Time) {
        self.writes.retain(|write| write.age(now) < KEPT_FOR);
        self.inherited.retain(|write| write.age(now) < KEPT_FOR);
    }

    pub fn add(&mut self, write: UnansweredWrite) {
        self.writes.retain(|earlier| earlier.content() != write.content());
        self.writes.push(write);
        self.writes.drain(..self.writes.len().saturating_sub(MAX_WRITES));
    }

    /// Removes an entry, unless a later request with its content has replaced it.
    pub fn remove(&mut self, entry: &UnansweredWrite) {
        self.writes.retain(|write| (write.content(), &write.failed_at) != (entry.content(), &entry.failed_at));
    }

    /// The record that status needs before the first of the `planned` writes is sent. None if the `stored` one has it.
    /// The other planned writes are included, so that one status write serves a whole edit.
    pub fn before_sending(
        &self,
        planned: &[UnansweredWrite],
        stored: &[UnansweredWrite],
    ) -> Option<Vec<UnansweredWrite>> {
        let next = planned.first()?;
        let covers_next = |entry: &UnansweredWrite| {
            entry.content() == next.content() && !entry.seen && entry.age(&next.failed_at) < ENTRY_COVERS
        };
        if stored.iter().any(covers_next) {
            return None;
        }
        let mut record = self.clone();
        planned.iter().for_each(|write| record.add(write.clone()));
        Some(record.writes)
    }

    /// Notes that this process sends a write, and so logs it.
    pub fn send(&mut self, content: Content<'_>) {
        self.inherited.retain(|write| write.content() != content);
    }

    /// Takes in what a read has shown. Returns whether one of these writes explains it.
    pub fn mark_seen(&mut self, content: Content<'_>) -> bool {
        let Some(write) = self.writes.iter_mut().find(|write| write.content() == content) else { return false };
        write.seen = true;
        if !matches!(content, Content::Version(_)) {
            self.note_arrival(content, None);
        }
        true
    }

    /// Takes in that a read has shown a write which status does not record as applied.
    pub fn note_arrival(&mut self, content: Content<'_>, version: Option<(SchemaId, Version)>) {
        let arrived = self.inherited.extract_if(.., |write| write.content() == content);
        self.arrivals.extend(arrived.map(|write| Arrival { write, version }));
    }

    /// Removes the arrivals that still have to be logged.
    pub fn take_arrivals(&mut self) -> Vec<Arrival> {
        std::mem::take(&mut self.arrivals)
    }

    /// The levels that were sent, newest first.
    pub fn levels(&self) -> impl Iterator<Item = Level> {
        self.writes.iter().rev().filter_map(|write| write.level)
    }

    /// The modes and other settings that were sent.
    pub fn settings(&self) -> impl Iterator<Item = &BTreeMap<String, String>> {
        self.writes.iter().filter_map(|write| write.settings.as_ref())
    }

    pub fn has_version(&self, fingerprint: &str) -> bool {
        self.writes.iter().any(|write| write.content() == Content::Version(fingerprint))
    }

    /// The fingerprints of the schemas that were sent with this text and these references, newest first.
    pub fn sent_with(&self, text_fingerprint: &str) -> Vec<&str> {
        let has_text = |write: &&UnansweredWrite| {
            write.text_fingerprint.as_deref().or(write.fingerprint.as_deref()) == Some(text_fingerprint)
        };
        self.writes.iter().rev().filter(has_text).filter_map(|write| write.fingerprint.as_deref()).collect()
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    const NONE: Content<'_> = Content::Level(Some(Level::None));

    fn at(second: i64) -> Time {
        Time(Timestamp::from_second(second).unwrap())
    }

    fn level(level: Level, second: i64) -> UnansweredWrite {
        UnansweredWrite::of_level(Some(level), &at(second))
    }

    #[rstest]
    #[case::nothing_is_stored(None, true)]
    #[case::another_write_is_stored(Some(level(Level::None, 100)), true)]
    #[case::stored_with_the_previous_write(Some(level(Level::Full, 71)), false)]
    #[case::stored_long_ago(Some(level(Level::Full, 70)), true)]
    #[case::an_earlier_copy_has_arrived(Some(UnansweredWrite { seen: true, ..level(Level::Full, 100) }), true)]
    fn write_is_recorded_unless_status_has_a_recent_entry_for_it(
        #[case] stored: Option<UnansweredWrite>,
        #[case] needs_record: bool,
    ) {
        let unanswered = level(Level::Forward, 0);
        let planned = [level(Level::Full, 100), UnansweredWrite::of_version("a", "a", &at(100))];
        let writes = UnansweredWrites::from_status(std::slice::from_ref(&unanswered));

        let record = writes.before_sending(&planned, stored.as_slice());

        assert_eq!(record, needs_record.then(|| [&[unanswered], &planned[..]].concat()));
    }

    #[test]
    fn only_a_write_that_no_process_may_have_logged_is_an_arrival() {
        let recorded =
            [level(Level::None, 0), level(Level::Full, 0), UnansweredWrite { seen: true, ..level(Level::Forward, 0) }];
        let mut writes = UnansweredWrites::from_status(&recorded);
        writes.send(Content::Level(Some(Level::Full)));
        writes.add(level(Level::Backward, 1));

        for read in [Level::None, Level::None, Level::Full, Level::Forward, Level::Backward] {
            assert!(writes.mark_seen(Content::Level(Some(read))));
        }

        assert_eq!(writes.take_arrivals(), [Arrival { write: level(Level::None, 0), version: None }]);
    }

    #[rstest]
    #[case::same_level(Some(NONE), Content::Level(None), 0, false)]
    #[case::reset(Some(Content::Level(None)), Content::Level(None), 0, true)]
    #[case::version(Some(Content::Version("a")), Content::Level(None), 89, true)]
    #[case::after_the_window(None, Content::Level(None), 90, false)]
    #[case::once_it_is_seen(None, NONE, 0, false)]
    fn another_write_waits_for_an_unanswered_one(
        #[case] next: Option<Content<'_>>,
        #[case] read: Content<'_>,
        #[case] second: i64,
        #[case] waits: bool,
    ) {
        let mut writes = UnansweredWrites::default();
        writes.add(level(Level::None, 0));
        writes.mark_seen(read);
        assert_eq!(is_awaited(writes.all(), next, &Timings::REAL, &at(second)), waits);
    }

    #[test]
    fn record_keeps_the_newest_writes_for_an_hour() {
        let mut writes = UnansweredWrites::default();
        for second in 0..20 {
            let number = second / 2;
            writes.add(UnansweredWrite::of_version(&format!("spec {number}"), &format!("text {number}"), &at(second)));
        }
        assert_eq!((writes.sent_with("text 1"), writes.sent_with("text 2")), (vec![], vec!["spec 2"]));

        writes.forget_old(&at(3617));
        assert_eq!(writes.all().len(), 1);
    }
}
