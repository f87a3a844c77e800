//! The steps in which some of the operator's reads go to a node that lags, while the registry is intact.

use fastrand::Rng;
use test_support::fake::Request;
use test_support::harness::{TIMEOUT, until};

use super::super::advice::Advice;
use super::super::journal::Invariant;
use super::super::texts::Spelling;
use super::{Episode, Outcome};
use crate::fixture::follower::reads_latest;
use crate::fixture::respelled::is_alarm;
use crate::fixture::timings::{outlast_stale_reads, quick};

/// The operator gets this many stale answers after each event of a lag.
const STALE_READS: usize = 4;
/// Or this many polls pass, because an operator that suspects a loss reads no latest version.
const POLLS: usize = 4;

/// The reads that go to the follower.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum StaleReads {
    Latest,
    All,
    /// Every second one, of whatever kind.
    Random,
}

impl Episode<'_> {
    /// Edits a Schema that the registry respells during a lag. A second edit and a restart may follow, in either order.
    pub(super) async fn lag(&mut self, reads: StaleReads) -> Outcome {
        if self.oracle.may_be_stopped || Advice::of(&self.registry_resource()).is_some() {
            return Outcome::Skipped;
        }
        // The follower is a copy of the fake's store.
        if self.storage.copy().is_none() {
            return Outcome::Done;
        }
        // No timer may decide how the lag ends.
        self.stage.set_timings(outlast_stale_reads);
        self.apply_everything().await;
        let name = self.add_respelled_schema().await;
        let first_snapshot = self.stage.record.all().len();
        let first_write = self.gateway.registrations(&name);

        let earlier = self.storage.copy().expect("it is a fake");
        // A node can also fall behind unnoticed, so that the write is read back before its first stale answer.
        let starts_late = reads != StaleReads::Latest && self.rng.u8(..3) == 0;
        if starts_late {
            self.edit_to_next_text(&name).await;
            self.settle().await;
        }
        self.journal.note(format_args!("  {reads:?} reads of {name} lag"));
        let mut rng = Rng::with_seed(self.rng.u64(..));
        self.gateway.follower().lag(earlier, move |request: &Request| match reads {
            StaleReads::Latest => reads_latest(request),
            StaleReads::All => true,
            StaleReads::Random => rng.bool(),
        });
        if !starts_late {
            self.edit_to_next_text(&name).await;
            let is_sent = async || (self.gateway.registrations(&name) > first_write).then_some(()).ok_or("not yet");
            until("the edit to be sent", TIMEOUT, is_sent).await;
        }
        self.until_lag_is_met().await;

        let mut edits = 1;
        let mut events = [Event::Edit, Event::Restart];
        self.rng.shuffle(&mut events);
        let count = if reads == StaleReads::Latest { events.len() } else { self.rng.usize(1..=events.len()) };
        for event in &events[..count] {
            match event {
                Event::Edit => {
                    self.edit_to_next_text(&name).await;
                    edits += 1;
                }
                Event::Restart => {
                    self.journal.note("  restart");
                    self.stage.world.kill_operator().await;
                    self.start_operator().await;
                }
            }
            self.until_lag_is_met().await;
        }

        self.journal.note("  the follower catches up");
        self.gateway.follower().catch_up();
        self.stage.set_timings(|timings| *timings = quick());
        self.apply_everything().await;
        self.settle().await;

        let schema = self.stage.record.newest("Schema", &name).expect("it exists");
        let snapshots = self.stage.record.all().split_off(first_snapshot);
        let is_concerned = |kind: &str, found: &str| kind == "SchemaRegistry" || found == name;
        let alarm =
            snapshots.iter().find(|snapshot| is_concerned(snapshot.kind, snapshot.name()) && is_alarm(snapshot));
        self.journal.check(Invariant::LagRaisesNoAlarm, alarm.is_none() && schema.is("Ready"), || {
            alarm.unwrap_or(&schema).to_string()
        });
        // A new process cannot know that the request of the last one was answered.
        let restarts = events[..count].iter().filter(|event| **event == Event::Restart).count();
        let writes = self.gateway.registrations(&name) - first_write;
        self.journal.check(Invariant::LagRepeatsNoWrite, writes <= edits + restarts, || {
            format!("{writes} writes for {edits} edits and {restarts} restarts")
        });
        Outcome::Done
    }

    async fn until_lag_is_met(&self) {
        let (reads, polls) = (self.gateway.follower().stale_reads(), self.gateway.polls());
        until("the operator to get stale answers", TIMEOUT, async || {
            let has_read = self.gateway.follower().stale_reads() >= reads + STALE_READS;
            (has_read || self.gateway.polls() >= polls + POLLS).then_some(()).ok_or("it has not")
        })
        .await;
    }

    /// Returns its name once it is registered.
    async fn add_respelled_schema(&mut self) -> String {
        let name = if self.rng.bool() {
            self.add_schema_in(Spelling::AvroWithDroppedDoc, false, None).await
        } else {
            let imported = self.add_schema_in(Spelling::Protobuf, false, None).await;
            self.add_schema_in(Spelling::Protobuf, false, Some(imported)).await
        };
        self.stage.until_version(&name, 1).await;
        self.settle().await;
        name
    }

    async fn edit_to_next_text(&mut self, name: &str) {
        self.take_snapshot().await;
        let text = self.next_serial();
        self.set_text(name, text).await;
    }

    /// Gives every resource the current timings.
    async fn apply_everything(&mut self) {
        self.apply_registry().await;
        for name in self.manifests.keys().cloned().collect::<Vec<_>>() {
            self.apply_schema(&name).await;
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Event {
    Edit,
    Restart,
}
