//! The report as data. It is built last, and no decision reads it. `json` has the JSON form of a resource's result.

mod combine;
pub mod coverage;
pub mod entry;
pub mod json;
pub mod words;

use std::collections::HashSet;

use self::coverage::Coverage;
use self::entry::Entry;
use crate::api::Reason;
use crate::gate::counterexample::SearchBudget;
use crate::gate::decide::diagnostic::{Diagnostic, Severity};
use crate::gate::decide::files::entry::{FileEntry, Status};
use crate::gate::decide::unit::Decision;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::fail_on::FailOn;
use crate::gate::release_table::ReleaseTable;
use crate::repository::error::CommandError;
use crate::repository::resources::kind::Kind;

/// The result of `check`, `plan` or `apply`.
#[derive(Default)]
pub struct Report {
    pub entries: Vec<Entry>,
    /// The resources that only the base has.
    pub removed: Vec<Entry>,
    pub files: Vec<FileEntry>,
    /// None unless `plan` or `apply` has looked the releases up.
    pub releases: Option<ReleaseTable>,
    /// Assumptions behind the result.
    pub notes: Vec<String>,
    /// Says that the run wrote nothing, or not everything.
    pub closing_notes: Vec<String>,
    /// The files whose positions are those in the merge with the base, and not those on disk.
    pub merged_files: Vec<String>,
    /// Warnings about the run itself. They have no code, and change no exit code.
    pub warnings: Vec<String>,
    /// What has ended `apply` after it began to write, or after it had looked the releases up.
    pub error: Option<CommandError>,
    /// None without a base.
    pub coverage: Option<Coverage>,
    pub is_verbose: bool,
}

impl Report {
    /// Combines the decisions on a command's units. `unchecked` has the findings about the rest of the input.
    pub fn of(decisions: Vec<Decision>, unchecked: Vec<Diagnostic>, fail_on: FailOn<'_>, is_verbose: bool) -> Report {
        let mut report = Report { is_verbose, ..Report::default() };
        let has_several = decisions.len() > 1;
        let mut files = Vec::new();
        for decision in decisions {
            let mut searches = SearchBudget::default();
            let mut entry = |verdict| Entry::of(verdict, decision.environment.as_ref(), &mut searches);
            report.entries.extend(decision.verdicts.into_iter().map(|(_, verdict)| entry(verdict)));
            report.removed.extend(decision.removed.into_iter().map(entry));
            report.releases = report.releases.or(decision.releases);
            combine::extend_without_repeats(&mut report.notes, decision.notes);
            files.extend(decision.files);
        }
        if has_several {
            report.entries = combine::merge_entries(report.entries);
            report.removed = combine::merge_entries(report.removed);
            files = combine::merge_files(files);
        }
        report.files = crate::gate::decide::files::of_command(files, unchecked, fail_on);
        let of_resources = report.entries.iter_mut().chain(&mut report.removed).flat_map(|entry| &mut entry.findings);
        let of_files = report.files.iter_mut().flat_map(|file| &mut file.findings);
        of_resources.chain(of_files).for_each(|finding| finding.select(fail_on.flags));
        let of_overrides = report.entries.iter().filter_map(warning_of_transitive_override).collect();
        combine::extend_without_repeats(&mut report.warnings, of_overrides);
        report
    }

    /// The entries, and then the removed resources.
    pub fn all_entries(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().chain(&self.removed)
    }

    pub fn count_with_action(&self, action: Action) -> usize {
        self.all_entries().filter(|entry| entry.action == action).count()
    }

    pub fn action_totals(&self) -> [(&'static str, usize); 7] {
        use Action::{Create, Rejected, Remove, Unchanged, Unknown, Update, Valid};
        [
            ("new", Create),
            ("changed", Update),
            ("removed", Remove),
            ("unchanged", Unchanged),
            ("valid", Valid),
            ("rejected", Rejected),
            ("unknown", Unknown),
        ]
        .map(|(word, action)| (word, self.count_with_action(action)))
    }

    /// Counts the changed schema texts by result.
    pub fn coverage_of_entries(&self) -> Coverage {
        Coverage {
            compared: self.count_schema_changes(&[Action::Update, Action::Rejected]),
            new: self.count_schema_changes(&[Action::Create]),
            not_checked: self.count_schema_changes(&[Action::Unknown]),
        }
    }

    /// Counts the changes that have one of these actions. The same change in several environments counts once.
    fn count_schema_changes(&self, actions: &[Action]) -> usize {
        let schemas = self.entries.iter().filter(|entry| entry.kind == Kind::Schema && actions.contains(&entry.action));
        let distinct: HashSet<_> = schemas.map(|entry| (&entry.file, &entry.subject, &entry.changes)).collect();
        distinct.len()
    }

    pub fn file_totals(&self) -> [(&'static str, usize); 5] {
        Status::ALL.map(|(status, word)| (word, self.files.iter().filter(|file| file.status == status).count()))
    }

    /// The files for a format that programs read. A large repository has thousands of unrelated ones.
    pub fn related_files(&self) -> impl Iterator<Item = &FileEntry> {
        self.files.iter().filter(|file| self.is_verbose || !file.is_unrelated)
    }

    /// Each finding, with the resource that it concerns.
    pub fn findings(&self) -> impl Iterator<Item = (Option<&Entry>, &Diagnostic)> {
        let of_resources =
            self.all_entries().flat_map(|entry| entry.findings.iter().map(move |finding| (Some(entry), finding)));
        of_resources.chain(self.files.iter().flat_map(|file| &file.findings).map(|finding| (None, finding)))
    }

    pub fn invalid_texts(&self) -> impl Iterator<Item = &Diagnostic> {
        let is_invalid =
            |finding: &&Diagnostic| finding.severity == Severity::Error && finding.code == Reason::InvalidSchema;
        self.findings().map(|(_, finding)| finding).filter(is_invalid)
    }

    /// Returns 2 if a verdict is unknown, else 1 if something fails, and else 0.
    pub fn exit_code(&self) -> u8 {
        let has_action = |action| self.count_with_action(action) > 0;
        if has_action(Action::Unknown) || self.error.is_some() {
            return 2;
        }
        let fails = has_action(Action::Rejected) || self.findings().any(|(_, finding)| finding.is_failing());
        fails.into()
    }

    /// Whether nothing fails but the resources that fail alone.
    pub fn fails_only_alone(&self) -> bool {
        let mut findings = self.findings().filter(|(entry, _)| !entry.is_some_and(|entry| entry.fails_alone));
        self.error.is_none()
            && self.all_entries().all(|entry| entry.fails_alone || !entry.action.stops())
            && !findings.any(|(_, finding)| finding.is_failing())
    }

    /// Whether a subject would be created, changed or deleted.
    pub fn has_changes(&self) -> bool {
        // A removed resource has a finding if its subject will be deleted.
        let deletes_subject = self.removed.iter().any(|entry| !entry.findings.is_empty());
        deletes_subject || self.count_with_action(Action::Create) > 0 || self.count_with_action(Action::Update) > 0
    }
}

/// A finding's text for a format that shows it away from its resource.
pub fn finding_with_resource_name(entry: Option<&Entry>, finding: &Diagnostic) -> String {
    let message = words::message_with_hint(finding);
    match entry {
        Some(entry) => format!("{}: {message}", entry.title_with_environments(&finding.environments)),
        None => message,
    }
}

fn warning_of_transitive_override(entry: &Entry) -> Option<String> {
    let level = entry.broken_level.filter(|level| level.is_transitive() && entry.writes_a_version())?;
    Some(format!(
        "after this override, {level} rejects each later change of {:?} for the same difference; give each its own \
         override, declare {} for that subject, or delete the older versions once no record needs them",
        entry.subject.as_ref()?,
        level.of_latest()
    ))
}
