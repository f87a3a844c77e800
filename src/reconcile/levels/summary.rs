//! Counts the results of a sweep, and describes them. Pure.

use std::collections::BTreeMap;

use super::plan::{Cause, SubjectOutcome};
use crate::api::{LeftAlone, LevelEntry, LevelEntryStatus, Reason};
use crate::findings::Warning;
use crate::reconcile::{RegistryFailure, one_line};

const MAX_EXAMPLES: usize = 3;
/// Within the CRD's limit for an example.
const MAX_NAME: usize = 200;

#[derive(Clone, Debug)]
pub struct Summary {
    entries: Vec<Counts>,
    /// Whether a subject may succeed soon without anyone's help.
    pub needs_retry: bool,
    /// The next `status.inheritedSettings`.
    pub inherited_settings: Vec<String>,
    /// The warnings about subjects whose history fails their new level.
    pub warnings: Vec<Warning>,
}

#[derive(Clone, Debug)]
struct Counts {
    entry: LevelEntry,
    in_sync: i64,
    left_alone: BTreeMap<Cause, LeftAlone>,
    /// The error of the first subject that failed.
    failure: Option<RegistryFailure>,
    /// Why the first subject that waits does so.
    wait: Option<RegistryFailure>,
}

impl Counts {
    fn matched(&self) -> i64 {
        self.in_sync + self.left_alone.values().map(|group| group.count).sum::<i64>()
    }
}

impl Summary {
    pub fn new(entries: &[LevelEntry]) -> Summary {
        let counts = |entry: &LevelEntry| Counts {
            entry: entry.clone(),
            in_sync: 0,
            left_alone: BTreeMap::new(),
            failure: None,
            wait: None,
        };
        let entries = entries.iter().map(counts).collect();
        Summary { entries, needs_retry: false, inherited_settings: Vec::new(), warnings: Vec::new() }
    }

    /// Counts a subject of the entry at `index`.
    pub fn add(&mut self, index: usize, subject: &str, outcome: SubjectOutcome) {
        let Some(counts) = self.entries.get_mut(index) else { return };
        let cause = match outcome {
            SubjectOutcome::Absent => return,
            SubjectOutcome::InSync => {
                counts.in_sync += 1;
                return;
            }
            SubjectOutcome::Planned(_) => Cause::Planned,
            SubjectOutcome::Waiting(failure) => {
                self.needs_retry = true;
                counts.wait.get_or_insert(failure);
                Cause::Waiting
            }
            SubjectOutcome::LeftAlone(cause) => cause,
            SubjectOutcome::Failed(failure) => {
                self.needs_retry |= failure.is_transient();
                counts.failure.get_or_insert(failure);
                Cause::Failed
            }
        };
        let empty = || LeftAlone { cause: format!("{cause:?}"), count: 0, examples: Vec::new() };
        let group = counts.left_alone.entry(cause).or_insert_with(empty);
        group.count += 1;
        if group.examples.len() < MAX_EXAMPLES {
            group.examples.push(one_line(subject, MAX_NAME));
        }
    }

    /// Whether no write is left for a later sweep.
    pub fn is_complete(&self) -> bool {
        [Cause::Failed, Cause::Waiting, Cause::Planned, Cause::Override].into_iter().all(|cause| self.count(cause) == 0)
    }

    pub fn into_failure(self) -> Option<RegistryFailure> {
        self.entries.into_iter().find_map(|counts| counts.failure)
    }

    fn count(&self, cause: Cause) -> i64 {
        self.entries.iter().filter_map(|counts| counts.left_alone.get(&cause)).map(|group| group.count).sum()
    }

    pub fn status(&self) -> Vec<LevelEntryStatus> {
        let status = |counts: &Counts| LevelEntryStatus {
            subjects: counts.entry.subjects.clone(),
            matched: counts.matched(),
            in_sync: counts.in_sync,
            left_alone: counts.left_alone.values().cloned().collect(),
        };
        self.entries.iter().map(status).collect()
    }

    /// Everything that keeps the entries from being in effect, most urgent first.
    pub fn problems(&self) -> Vec<(Reason, String)> {
        let mut problems = Vec::new();
        for cause in [Cause::Failed, Cause::Waiting, Cause::Planned, Cause::Unreadable, Cause::WouldLoosen] {
            for (index, counts) in self.entries.iter().enumerate() {
                problems.extend(Self::problem(index, counts, cause));
            }
        }
        for (index, counts) in self.entries.iter().enumerate().filter(|(_, counts)| counts.matched() == 0) {
            let patterns = one_line(&format!("{:?}", counts.entry.subjects), MAX_NAME);
            let message = format!(
                "spec.levels[{index}] matches no subject yet; if that is unexpected, check its patterns {patterns}, \
                 and whether an earlier entry matches first"
            );
            problems.push((Reason::SubjectMissing, message));
        }
        problems
    }

    fn problem(index: usize, counts: &Counts, cause: Cause) -> Option<(Reason, String)> {
        let group = counts.left_alone.get(&cause)?;
        let first = group.examples.first()?;
        let subjects = match group.count {
            1 => format!("subject {first:?}"),
            count => format!("{count} subjects, such as {first:?}"),
        };
        let level = counts.entry.compatibility;
        let not_set = |why: &str| format!("spec.levels[{index}] does not set {level} on {subjects}: {why}");
        Some(match cause {
            Cause::Failed => {
                let failure = counts.failure.as_ref()?;
                (failure.reason, not_set(&failure.to_string()))
            }
            Cause::Waiting => {
                let wait = counts.wait.as_ref()?;
                let others = if group.count > 1 { format!(" ({} subjects wait)", group.count) } else { String::new() };
                (wait.reason, format!("spec.levels[{index}]{others}: {wait}"))
            }
            Cause::Planned => (Reason::Planned, format!("spec.levels[{index}] would set {level} on {subjects}")),
            Cause::Unreadable => {
                (Reason::NotHeld, not_set("the level in force cannot be read; let the registry account read /config"))
            }
            Cause::WouldLoosen => {
                let why = "it accepts changes that the level in force rejects; choose a level that includes both, \
                           such as FULL_TRANSITIVE, or give each exception a SubjectConfig, or set loosen: true";
                (Reason::NotHeld, not_set(why))
            }
            Cause::SubjectConfig | Cause::Stricter | Cause::Override => return None,
        })
    }

    /// Describes a sweep without problems.
    pub fn describe(&self) -> String {
        let matched: i64 = self.entries.iter().map(Counts::matched).sum();
        let in_sync: i64 = self.entries.iter().map(|counts| counts.in_sync).sum();
        let stricter = self.count(Cause::Stricter);
        if matched > 0 && stricter == matched {
            return format!("every matching subject ({matched}) is stricter than its entry, and keeps its level");
        }
        let mut parts = vec![format!("{in_sync} of {matched} matching subjects have their entry's level")];
        for (cause, words) in [
            (Cause::SubjectConfig, "have their level from a SubjectConfig"),
            (Cause::Override, "have an override in progress"),
            (Cause::Stricter, "keep a stricter level"),
        ] {
            let count = self.count(cause);
            if count > 0 {
                parts.push(format!("{count} {words}"));
            }
        }
        parts.join("; ")
    }
}
