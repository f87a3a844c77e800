//! The writes of one resource that got no answer, as `status.unansweredWrites` records them. Pure.
//!
//! While Kafka is down, Confluent queues writes, and stores them later in any order. So another write waits until such a
//! one is seen or unlikely to arrive, and whatever still arrives within an hour is the resource's own.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use k8s_openapi::jiff::Timestamp;

use super::Timings;
use crate::api::{Level, UnansweredWrite};

pub const KEPT_FOR: Duration = Duration::from_secs(3600);
/// The CRDs' limit.
const MAX_WRITES: usize = 8;

/// The end of a message while a write is awaited.
pub const MAY_ARRIVE: &str = "an earlier write got no answer, and may still arrive";

/// What a request writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content<'a> {
    /// The schema with this fingerprint.
    Version(&'a str),
    /// The scope's own level. None removes it.
    Level(Option<Level>),
}

impl UnansweredWrite {
    pub(crate) fn content(&self) -> Content<'_> {
        self.fingerprint.as_deref().map_or(Content::Level(self.level), Content::Version)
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

/// The record, oldest first.
#[derive(Clone, Debug, Default)]
pub struct UnansweredWrites(Vec<UnansweredWrite>);

impl UnansweredWrites {
    pub fn from_status(recorded: &[UnansweredWrite]) -> UnansweredWrites {
        UnansweredWrites(recorded.to_vec())
    }

    pub fn all(&self) -> &[UnansweredWrite] {
        &self.0
    }

    pub fn forget_old(&mut self, now: &Time) {
        self.0.retain(|write| write.age(now) < KEPT_FOR);
    }

    pub fn add_level(&mut self, level: Option<Level>, now: &Time) {
        self.add(UnansweredWrite { level, ..failed_at(now) });
    }

    pub fn add_version(&mut self, fingerprint: &str, text_fingerprint: &str, now: &Time) {
        let text_fingerprint = (text_fingerprint != fingerprint).then(|| text_fingerprint.to_owned());
        self.add(UnansweredWrite { fingerprint: Some(fingerprint.to_owned()), text_fingerprint, ..failed_at(now) });
    }

    fn add(&mut self, write: UnansweredWrite) {
        self.0.retain(|earlier| earlier.content() != write.content());
        self.0.push(write);
        self.0.drain(..self.0.len().saturating_sub(MAX_WRITES));
    }

    /// Takes in what a read has shown. Returns whether one of these writes explains it.
    pub fn mark_seen(&mut self, content: Content<'_>) -> bool {
        let Some(write) = self.0.iter_mut().find(|write| write.content() == content) else { return false };
        write.seen = true;
        true
    }

    /// The levels that were sent, newest first.
    pub fn levels(&self) -> impl Iterator<Item = Level> {
        self.0.iter().rev().filter_map(|write| write.level)
    }

    pub fn has_version(&self, fingerprint: &str) -> bool {
        self.0.iter().any(|write| write.content() == Content::Version(fingerprint))
    }

    /// The fingerprints of the schemas that were sent with this text and these references, newest first.
    pub fn sent_with(&self, text_fingerprint: &str) -> impl Iterator<Item = &str> {
        self.0.iter().rev().filter_map(move |write| {
            let sent = write.fingerprint.as_deref()?;
            (write.text_fingerprint.as_deref().unwrap_or(sent) == text_fingerprint).then_some(sent)
        })
    }
}

/// A status has whole seconds, and must equal the record in memory.
fn failed_at(now: &Time) -> UnansweredWrite {
    let failed_at = Time(Timestamp::from_second(now.0.as_second()).unwrap_or(now.0));
    UnansweredWrite { failed_at, fingerprint: None, level: None, seen: false, text_fingerprint: None }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    const NONE: Content<'_> = Content::Level(Some(Level::None));

    fn at(second: i64) -> Time {
        Time(Timestamp::from_second(second).unwrap())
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
        writes.add_level(Some(Level::None), &at(0));
        writes.mark_seen(read);
        assert_eq!(is_awaited(writes.all(), next, &Timings::REAL, &at(second)), waits);
    }

    #[test]
    fn record_keeps_the_newest_writes_for_an_hour() {
        let mut writes = UnansweredWrites::default();
        for second in 0..20 {
            let number = second / 2;
            writes.add_version(&format!("spec {number}"), &format!("text {number}"), &at(second));
        }
        assert_eq!((writes.sent_with("text 1").next(), writes.sent_with("text 2").next()), (None, Some("spec 2")));

        writes.forget_old(&at(3617));
        assert_eq!(writes.all().len(), 1);
    }
}
