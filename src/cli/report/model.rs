//! The report as data. Its JSON form is stable: keys may be added.

use serde::Serialize;

use crate::cli::input::pinpoint::Location;

#[derive(Default)]
pub struct Report {
    pub entries: Vec<Entry>,
    /// Assumptions behind the result.
    pub notes: Vec<String>,
    pub fails_on_advice: bool,
}

/// The result for one resource.
#[derive(Default, Serialize)]
pub struct Entry {
    pub kind: String,
    pub namespace: String,
    pub name: String,
    pub file: String,
    pub subject: Option<String>,
    pub action: Action,
    /// What the operator would do, or why it would not.
    pub summary: String,
    /// The structural diff; each line starts with +, - or ~.
    pub changes: Vec<String>,
    pub findings: Vec<Diagnostic>,
    pub counterexamples: Vec<String>,
}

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
    /// No verdict was possible.
    Unknown,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    Error,
    Warning,
}

#[derive(Serialize)]
pub struct Diagnostic {
    pub severity: Severity,
    /// A rule, an advice code or a reason.
    pub code: String,
    pub message: String,
    pub hint: Option<String>,
    pub location: Location,
}

impl Severity {
    pub fn as_str(self) -> &'static str {
        if self == Severity::Error { "error" } else { "warning" }
    }
}

impl Diagnostic {
    /// The message with its hint.
    pub fn text(&self) -> String {
        self.hint.as_ref().map_or_else(|| self.message.clone(), |hint| format!("{}; {hint}", self.message))
    }
}

impl Entry {
    pub fn title(&self) -> String {
        let namespace =
            if matches!(&*self.namespace, "" | "default") { String::new() } else { format!("{}/", self.namespace) };
        format!("{} {namespace}{}", self.kind, self.name)
    }

    pub fn reject(&mut self, code: impl ToString, message: impl ToString, location: Location) {
        self.action = Action::Rejected;
        self.findings.push(Diagnostic {
            severity: Severity::Error,
            code: code.to_string(),
            message: message.to_string(),
            hint: None,
            location,
        });
    }
}

impl Report {
    pub fn count(&self, action: Action) -> usize {
        self.entries.iter().filter(|it| it.action == action).count()
    }

    pub fn totals(&self) -> [(&'static str, usize); 6] {
        use Action::{Create, Rejected, Unchanged, Unknown, Update, Valid};
        [
            ("new", Create),
            ("changed", Update),
            ("unchanged", Unchanged),
            ("valid", Valid),
            ("rejected", Rejected),
            ("unknown", Unknown),
        ]
        .map(|(word, it)| (word, self.count(it)))
    }

    pub fn findings(&self) -> impl Iterator<Item = (&Entry, &Diagnostic)> {
        self.entries.iter().flat_map(|entry| entry.findings.iter().map(move |it| (entry, it)))
    }

    pub fn fails(&self, finding: &Diagnostic) -> bool {
        finding.severity == Severity::Error || self.fails_on_advice
    }

    pub fn exit_code(&self, is_plan: bool) -> u8 {
        if self.count(Action::Unknown) > 0 {
            2
        } else if self.count(Action::Rejected) > 0 || self.findings().any(|it| self.fails(it.1)) {
            1
        } else if is_plan && self.count(Action::Create) + self.count(Action::Update) > 0 {
            3
        } else {
            0
        }
    }
}
