//! The report as data. Its JSON form is stable: keys may be added.

pub mod combine;
pub mod coverage;
mod finish;

use std::collections::HashSet;

use serde::Serialize;

use self::coverage::Coverage;
use crate::api::{BrokenConsumer, Level};
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::settings::LevelChange;
use crate::repository::error::CommandError;
use crate::repository::formats::pinpoint::Location;

/// The note on a rejection that no registry has confirmed.
pub const BASE_IS_ASSUMED: &str = "the base's versions are assumed to be registered; if one was rejected, check with --registry, or against the last applied commit";

/// The result of `check`, `plan` or `apply`.
#[derive(Default)]
pub struct Report {
    pub entries: Vec<ReportEntry>,
    /// The resources that only the base has.
    pub removed: Vec<ReportEntry>,
    pub files: Vec<FileEntry>,
    /// Assumptions behind the result.
    pub notes: Vec<String>,
    /// Says that the run wrote nothing, or not everything.
    pub closing_notes: Vec<String>,
    /// Warnings about the run itself. They have no code, and change no exit code.
    pub warnings: Vec<String>,
    /// What has ended `apply` after it began to write.
    pub error: Option<CommandError>,
    /// None without a base.
    pub coverage: Option<Coverage>,
    /// The values of `--fail-on`: `error`, `advice`, or codes.
    pub fail_on: Vec<String>,
    pub is_verbose: bool,
}

/// The outcome of one file that may hold a schema.
#[derive(Serialize)]
pub struct FileEntry {
    pub file: String,
    pub status: Status,
    /// Why it was skipped, or the original that is checked in place of this copy.
    pub reason: Option<String>,
    /// The findings that concern the file as a whole.
    pub findings: Vec<Diagnostic>,
    /// Whether it has nothing to do with schemas.
    #[serde(skip)]
    pub is_unrelated: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    Checked,
    Unchanged,
    New,
    Removed,
    Skipped,
}

/// The override that would permit a rejected change.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct OverrideOffer {
    pub fingerprint: String,
    pub replaces_fingerprint: String,
    /// Where the block belongs.
    pub instruction: String,
    /// One line of YAML.
    pub block: String,
    /// The level that `apply` needs beside the override, if none is declared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub level: Option<Edit>,
}

/// One line of YAML, and where it belongs.
#[derive(Clone, Serialize)]
pub struct Edit {
    pub instruction: String,
    pub block: String,
}

impl OverrideOffer {
    /// Everything that has to be pasted.
    pub fn edits(&self) -> impl Iterator<Item = Edit> {
        let own = Edit { instruction: self.instruction.clone(), block: self.block.clone() };
        [own].into_iter().chain(self.level.clone())
    }
}

/// What the registry holds for a resource after `apply`.
#[derive(Clone, Copy, Serialize)]
pub struct AppliedState {
    /// Whether the resource differed from the registry before.
    pub written: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<i64>,
}

/// The result for one resource.
#[derive(Clone, Default, Serialize)]
pub struct ReportEntry {
    pub kind: String,
    pub namespace: String,
    pub name: String,
    pub file: String,
    pub subject: Option<String>,
    /// The environments in which it has this result.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub environments: Vec<String>,
    pub action: Action,
    /// What the operator would do, or why it would not.
    pub summary: String,
    /// The structural diff; each line starts with +, - or ~.
    pub changes: Vec<String>,
    pub findings: Vec<Diagnostic>,
    /// Descriptions of sample records that demonstrate a break.
    pub counterexamples: Vec<String>,
    #[serde(rename = "override")]
    pub offer: Option<OverrideOffer>,
    #[serde(rename = "brokenConsumers", skip_serializing_if = "Vec::is_empty")]
    pub broken_consumers: Vec<BrokenConsumer>,
    /// Set by `apply` for a resource that is in sync at its end.
    #[serde(flatten)]
    pub applied: Option<AppliedState>,
    /// Whether it stands for a plain file, whose subject says more than its derived name.
    #[serde(skip)]
    pub is_plain: bool,
    /// Whether its own text is that of the latest version, so that only its references change it.
    #[serde(skip)]
    pub has_same_text: bool,
    /// The subjects that it references, directly or not. Set only if it has findings.
    #[serde(skip)]
    pub referenced_subjects: Vec<String>,
    /// Whether a comparison rejected it, as opposed to validation.
    #[serde(skip)]
    pub is_incompatible: bool,
    /// The level that the change breaks, whether or not an override permits that.
    #[serde(skip)]
    pub broken_level: Option<Level>,
    /// Names the commit after which a rejected change would pass.
    #[serde(skip)]
    pub first_step: Option<String>,
    /// Whether it was compared at BACKWARD only because nothing names a level.
    #[serde(skip)]
    pub is_level_assumed: bool,
    /// The lines of `changes` that are writes of their own, such as a reset.
    #[serde(skip)]
    pub writes: Vec<String>,
    /// The levels that it would loosen in the registry, by subject. None stands for the global scope.
    #[serde(skip)]
    pub loosenings: Vec<(Option<String>, LevelChange)>,
    /// Whether it is a valid consumer that would not be Ready.
    #[serde(skip)]
    pub is_unready: bool,
    /// Whether its schema is an Avro union, whose producers often use the latest version.
    #[serde(skip)]
    pub is_union: bool,
    /// Why producers may not find their version, if a registry has shown that. Each becomes a finding at the end.
    #[serde(skip)]
    pub obstacles: Option<Vec<LookupProblem>>,
}

/// What would happen to a resource.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Action {
    Create,
    Update,
    Unchanged,
    /// Validated, but not compared with anything.
    #[default]
    Valid,
    Rejected,
    /// No verdict could be determined.
    Unknown,
    /// Only in the list of removed resources.
    Remove,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    Error,
    Warning,
}

/// An error or a warning, with its place in a file.
#[derive(Clone, Serialize)]
pub struct Diagnostic {
    pub severity: Severity,
    /// A rule, an advice code or a reason.
    pub code: String,
    pub message: String,
    pub hint: Option<String>,
    /// The hint as lines of a diff, if it is short.
    #[serde(skip)]
    pub fix: Vec<String>,
    pub location: Location,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub environments: Vec<String>,
    /// Whether it is a warning that this change did not cause.
    #[serde(skip)]
    pub is_old: bool,
    /// Whether it may not apply to this user, so that `--fail-on` selects it only by its code.
    #[serde(skip)]
    pub is_tentative: bool,
    /// Whether it is a violation of the compatibility level.
    #[serde(skip)]
    pub is_violation: bool,
}

impl Severity {
    pub fn as_str(self) -> &'static str {
        if self == Severity::Error { "error" } else { "warning" }
    }
}

impl Status {
    pub const ALL: [(Status, &str); 5] = [
        (Status::Checked, "checked"),
        (Status::Unchanged, "unchanged"),
        (Status::New, "new"),
        (Status::Removed, "removed"),
        (Status::Skipped, "skipped"),
    ];
}

impl FileEntry {
    pub fn new(file: &str, status: Status) -> FileEntry {
        FileEntry { file: file.to_owned(), status, reason: None, findings: Vec::new(), is_unrelated: false }
    }

    /// Formats the status, as in `skipped (cannot be read)`.
    pub fn status_with_reason(&self) -> String {
        let word = Status::ALL.iter().find(|(status, _)| *status == self.status).map_or("", |(_, word)| word);
        match &self.reason {
            Some(reason) => format!("{word} ({reason})"),
            None => word.to_owned(),
        }
    }
}

impl Diagnostic {
    pub fn error(code: impl ToString, message: impl ToString, location: Location) -> Diagnostic {
        Diagnostic { severity: Severity::Error, ..Diagnostic::warning(code, message, location) }
    }

    pub fn warning(code: impl ToString, message: impl ToString, location: Location) -> Diagnostic {
        Diagnostic {
            severity: Severity::Warning,
            code: code.to_string(),
            message: message.to_string(),
            hint: None,
            fix: Vec::new(),
            location,
            environments: Vec::new(),
            is_old: false,
            is_tentative: false,
            is_violation: false,
        }
    }

    /// A suffix that names its environments, unless they are the `known` ones.
    pub fn environments_unless(&self, known: &[String]) -> String {
        if self.environments == known { String::new() } else { environments_suffix(&self.environments) }
    }

    pub fn message_with_hint(&self) -> String {
        match &self.hint {
            Some(hint) => format!("{}; {hint}", self.message),
            None => self.message.clone(),
        }
    }
}

impl ReportEntry {
    pub fn title(&self) -> String {
        self.title_with_environments(&self.environments)
    }

    /// Its file, title and summary. The title is left out if it would only repeat the file's name.
    pub fn heading(&self) -> String {
        let is_named_by_file =
            self.is_plain && self.environments.is_empty() && self.subject.as_ref() == Some(&self.file);
        let title = if is_named_by_file { String::new() } else { self.title() };
        let parts: Vec<_> = [&*self.file, &title, &self.summary].into_iter().filter(|part| !part.is_empty()).collect();
        parts.join(": ")
    }

    pub fn name_with_environments(&self) -> String {
        self.shown_name() + &environments_suffix(&self.environments)
    }

    fn title_with_environments(&self, environments: &[String]) -> String {
        format!("{} {}{}", self.kind, self.shown_name(), environments_suffix(environments))
    }

    fn shown_name(&self) -> String {
        let namespace =
            if matches!(&*self.namespace, "" | "default") { String::new() } else { format!("{}/", self.namespace) };
        let name = match &self.subject {
            Some(subject) if self.is_plain => subject,
            _ => &self.name,
        };
        format!("{namespace}{name}")
    }

    pub fn reject(&mut self, code: impl ToString, message: impl ToString, location: Location) {
        self.action = Action::Rejected;
        self.findings.push(Diagnostic::error(code, message, location));
    }

    pub fn has_error(&self) -> bool {
        self.findings.iter().any(|finding| finding.severity == Severity::Error)
    }

    pub fn warn(&mut self, code: &str, message: String, location: Location) {
        self.findings.push(Diagnostic::warning(code, message, location));
    }

    pub fn warn_tentatively(&mut self, code: &str, message: String, location: Location) {
        self.findings.push(Diagnostic { is_tentative: true, ..Diagnostic::warning(code, message, location) });
    }

    /// Replaces the hints of the violations, whose edits would undo a change that has passed its own check.
    pub fn set_first_step(&mut self, advice: String) {
        for violation in self.findings.iter_mut().filter(|finding| finding.is_violation) {
            violation.hint = Some(advice.clone());
            violation.fix.clear();
        }
        self.first_step = Some(advice);
    }

    /// The writes that the summary does not name. A Schema's other changes only retell the diff.
    pub fn further_writes(&self) -> &[String] {
        if self.kind == "Schema" { &self.writes } else { &self.changes }
    }

    /// Lists a write that the summary does not name.
    pub fn add_write(&mut self, line: String) {
        self.changes.push(line.clone());
        self.writes.push(line);
    }
}

impl Report {
    /// The entries, and then the removed resources.
    pub fn all_entries(&self) -> impl Iterator<Item = &ReportEntry> {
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
        let schemas = self.entries.iter().filter(|entry| entry.kind == "Schema" && actions.contains(&entry.action));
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
    pub fn findings(&self) -> impl Iterator<Item = (Option<&ReportEntry>, &Diagnostic)> {
        let of_resources =
            self.all_entries().flat_map(|entry| entry.findings.iter().map(move |finding| (Some(entry), finding)));
        of_resources.chain(self.files.iter().flat_map(|file| &file.findings).map(|finding| (None, finding)))
    }

    /// Whether this finding fails the command: it is an error, or `--fail-on` selects it.
    pub fn has_failing_findings(&self, finding: &Diagnostic) -> bool {
        finding.severity == Severity::Error
            || self
                .fail_on
                .iter()
                .any(|selected| (selected == "advice" && !finding.is_tentative) || *selected == finding.code)
    }

    /// Returns 2 if a verdict is unknown, else 1 if something fails, else 3 if `plan` has changes, and else 0.
    pub fn exit_code(&self, is_plan: bool) -> u8 {
        let has_action = |action| self.count_with_action(action) > 0;
        if has_action(Action::Unknown) || self.error.is_some() {
            return 2;
        }
        if has_action(Action::Rejected) || self.findings().any(|(_, finding)| self.has_failing_findings(finding)) {
            return 1;
        }
        // A removed resource has a finding if its subject will be deleted.
        let deletes_subject = self.removed.iter().any(|entry| !entry.findings.is_empty());
        let has_changes = deletes_subject || has_action(Action::Create) || has_action(Action::Update);
        if is_plan && has_changes { 3 } else { 0 }
    }
}

/// A finding's text for a format that shows it away from its resource.
pub fn finding_with_resource_name(entry: Option<&ReportEntry>, finding: &Diagnostic) -> String {
    let message = finding.message_with_hint();
    match entry {
        Some(entry) => format!("{}: {message}", entry.title_with_environments(&finding.environments)),
        None => message,
    }
}

/// A suffix that names environments. Empty without any.
fn environments_suffix(names: &[String]) -> String {
    if names.is_empty() { String::new() } else { format!(" (in {})", names.join(", ")) }
}
