//! The invariants, the steps of the current episode, which a failure prints, and the counts of actions and checks.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Instant;

use super::steps::{Action, Script};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Invariant {
    /// The operator never gives a known id to another schema.
    KnownIdIsNotReissued,
    /// An id that a status or a backup once had can still be restored, unless a person gave it up.
    KnownIdIsRestorable,
    /// `verify` and `restore` exit 0 only if every id of their source is accounted for.
    SuccessAccountsForEveryId,
    /// Removed ids stop no connection whose registry can show that they will not be issued again.
    CleanUpStopsNothing,
    /// Following the messages ends with a registry resource that is Ready, and with Schemas that can register.
    MessagesLeadToReady,
    /// While the registry is intact, no stale read makes a status report a loss, blame another client or stall.
    LagRaisesNoAlarm,
    /// No process sends an accepted version again because of stale reads.
    LagRepeatsNoWrite,
}

impl Invariant {
    const ALL: [Invariant; 7] = [
        Invariant::KnownIdIsNotReissued,
        Invariant::KnownIdIsRestorable,
        Invariant::SuccessAccountsForEveryId,
        Invariant::CleanUpStopsNothing,
        Invariant::MessagesLeadToReady,
        Invariant::LagRaisesNoAlarm,
        Invariant::LagRepeatsNoWrite,
    ];
}

pub struct Journal {
    seed: u64,
    episode: u64,
    start: Instant,
    lines: Vec<String>,
    actions: BTreeMap<Action, usize>,
    checks: BTreeMap<Invariant, usize>,
}

impl Journal {
    pub fn new(seed: u64) -> Journal {
        let (episode, lines, actions, checks) = Default::default();
        Journal { seed, episode, start: Instant::now(), lines, actions, checks }
    }

    pub fn begin(&mut self, script: &Script) {
        self.episode = script.number;
        self.lines.clear();
        self.note(format_args!("preset: {:?}", script.preset));
        self.note(format_args!("a connection {} spec.backup", if script.has_backup { "with" } else { "without" }));
    }

    pub fn note(&mut self, line: impl Display) {
        let indented = line.to_string().trim_end().replace('\n', "\n             | ");
        self.lines.push(format!("{:7.1}s {indented}", self.start.elapsed().as_secs_f64()));
    }

    pub fn count(&mut self, action: Action) {
        *self.actions.entry(action).or_default() += 1;
    }

    /// Counts a case that could have violated the invariant, and fails the test if it did.
    pub fn check(&mut self, invariant: Invariant, holds: bool, values: impl FnOnce() -> String) {
        *self.checks.entry(invariant).or_default() += 1;
        assert!(holds, "{} violates {invariant:?}: {}", self.variables(), values());
    }

    pub fn unexercised(&self) -> Vec<String> {
        let actions = Action::all().filter(|it| !self.actions.contains_key(it)).map(|it| format!("{it:?}"));
        let invariants = Invariant::ALL.iter().filter(|it| !self.checks.contains_key(it)).map(|it| format!("{it:?}"));
        actions.chain(invariants).collect()
    }

    pub fn counts(&self) -> String {
        let Journal { episode, start, actions, checks, .. } = self;
        format!("{episode} episodes in {:.0?}\nactions: {actions:#?}\nchecks: {checks:#?}", start.elapsed())
    }

    /// The settings that repeat the current episode.
    fn variables(&self) -> String {
        format!("HISTORY_SEED={} HISTORY_EPISODE={}", self.seed, self.episode)
    }
}

/// Also covers failures outside [`Journal::check`], such as a timeout.
impl Drop for Journal {
    fn drop(&mut self) {
        if std::thread::panicking() {
            println!("the steps of {}:\n{}", self.variables(), self.lines.join("\n"));
        }
    }
}
