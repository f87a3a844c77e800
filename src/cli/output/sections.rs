//! Arranges a report for a person: what passed, what has warnings, and what failed. No IO.

use super::causes::{Cause, Causes};
use crate::compat::diff::listed;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::{Action, Edit, OverrideOffer};
use crate::gate::report::Report;
use crate::gate::report::entry::Entry;

/// A resource or a file, with the findings that are printed below it.
pub struct Block<'a> {
    /// The resource's line. None if the findings stand alone.
    pub heading: Option<String>,
    /// The resource whose examples and changes follow the findings.
    pub entry: Option<&'a Entry>,
    pub causes: Vec<&'a Cause<'a>>,
}

#[derive(Default)]
pub struct Sections<'a> {
    pub passed: Vec<Block<'a>>,
    pub warnings: Vec<Block<'a>>,
    pub errors: Vec<Block<'a>>,
}

impl<'a> Sections<'a> {
    pub fn of(report: &'a Report, causes: &'a Causes<'a>) -> Sections<'a> {
        let mut sections = Sections::default();
        let mut remaining = causes.printed.iter().peekable();
        let mut followers = Vec::new();
        for entry in report.all_entries() {
            let is_own = |cause: &&Cause<'_>| cause.entry.is_some_and(|own| std::ptr::eq(own, entry));
            let (errors, warnings): (Vec<_>, Vec<_>) =
                std::iter::from_fn(|| remaining.next_if(is_own)).partition(is_error);
            let has_error = entry.has_error() || entry.findings.iter().any(Diagnostic::is_failing);
            let has_failed = has_error || matches!(entry.action, Action::Rejected | Action::Unknown);
            let is_changed = !matches!(entry.action, Action::Unchanged | Action::Valid) || !entry.writes.is_empty();
            if has_failed {
                sections.warnings.extend(Block::without_heading(warnings));
                // If its errors have their cause in another Schema, that one names it.
                if !errors.is_empty() || !has_error || !entry.writes.is_empty() {
                    sections.errors.push(Block::of(entry, errors));
                }
            } else if !warnings.is_empty() {
                sections.warnings.push(Block::of(entry, warnings));
            } else if is_changed
                && entry.has_same_text
                && entry.applied.is_none()
                && entry.writes.is_empty()
                && !report.is_verbose
            {
                followers.push(entry);
            } else if is_changed || (entry.applied.is_some() && report.is_verbose) {
                sections.passed.push(Block::of(entry, Vec::new()));
            }
        }
        sections.add_followers(followers);

        let (errors, warnings): (Vec<_>, Vec<_>) = remaining.partition(is_error);
        sections.warnings.extend(Block::without_heading(warnings));
        sections.errors.extend(Block::without_heading(errors));
        sections
    }

    /// Gives the Schemas that change only through a reference one line for each verdict.
    fn add_followers(&mut self, mut followers: Vec<&'a Entry>) {
        followers.sort_by_key(|entry| &entry.summary);
        for group in followers.chunk_by(|one, other| one.summary == other.summary) {
            if let [only] = group {
                self.passed.push(Block::of(only, Vec::new()));
                continue;
            }
            let names: Vec<_> = group.iter().map(|entry| entry.name_with_environments()).collect();
            let heading = format!(
                "{} Schemas change with their references ({}): {}",
                names.len(),
                listed(&names),
                group[0].summary
            );
            self.passed.push(Block { heading: Some(heading), entry: None, causes: Vec::new() });
        }
    }
}

fn is_error(cause: &&Cause<'_>) -> bool {
    cause.finding.is_failing()
}

impl<'a> Block<'a> {
    fn of(entry: &'a Entry, causes: Vec<&'a Cause<'a>>) -> Block<'a> {
        Block { heading: Some(entry.heading()), entry: Some(entry), causes }
    }

    fn without_heading(causes: Vec<&'a Cause<'a>>) -> Option<Block<'a>> {
        (!causes.is_empty()).then_some(Block { heading: None, entry: None, causes })
    }

    /// The environments of a finding, unless the heading names the same.
    pub fn environments_of(&self, cause: &Cause<'_>) -> String {
        cause.finding.environments_unless(self.entry.map_or(&[], |entry| &entry.environments))
    }

    /// The lines of the overrides, each under its instruction. Each Schema that a finding stands for needs its own.
    pub fn overrides(&self) -> Vec<(String, Vec<String>)> {
        let Some(own) = self.entry else { return Vec::new() };
        let others = self.causes.iter().flat_map(|cause| cause.other_entries());
        let mut all = Vec::<(String, Vec<String>)>::new();
        for entry in [own].into_iter().chain(others) {
            for Edit { instruction, block } in entry.offer.iter().flat_map(OverrideOffer::edits) {
                let is_clear = entry.is_plain || std::ptr::eq(entry, own);
                let instruction = if is_clear { instruction } else { format!("{}: {instruction}", entry.place()) };
                match all.iter_mut().find(|(known, _)| *known == instruction) {
                    Some((_, lines)) => lines.extend((!lines.contains(&block)).then_some(block)),
                    None => all.push((instruction, vec![block])),
                }
            }
        }
        all
    }

    /// The settings that the resource would write.
    pub fn planned_settings(&self) -> &'a [String] {
        self.entry.map_or(&[], |entry| entry.further_writes())
    }

    /// The records that demonstrate a printed finding.
    pub fn examples(&self) -> &'a [String] {
        self.entry.filter(|_| !self.causes.is_empty()).map_or(&[], |entry| &entry.counterexamples)
    }
}
