//! A finding: an error or a warning about a place in a file. Only `decide` can create one.

use std::fmt;

use crate::api::Reason;
use crate::codes::{Audience, Code, Weight};
use crate::compat::model::finding_id::FindingId;
use crate::findings::{Phrase, Reader, Remedy, Sentence, Warning};
use crate::gate::facts::fail_on::Selector;
use crate::repository::formats::pinpoint::Location;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Severity {
    Error,
    Warning,
}

/// What kind of finding it is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum FindingCode {
    /// A row of the table of codes.
    Listed(Code),
    /// Why the operator would not be Ready.
    Reason(Reason),
    /// A violation of the compatibility level, with the registry's name of the rule if there is one.
    Violation(Option<String>),
}

/// An error or a warning, with its place in a file.
#[derive(Clone)]
pub struct Diagnostic {
    pub severity: Severity,
    pub code: FindingCode,
    pub message: Sentence,
    /// In the order in which to try them.
    pub remedies: Vec<Remedy>,
    /// The first remedy as lines of a diff, if it is short.
    pub fix: Vec<String>,
    /// A digest of the text to which that remedy leads.
    pub(super) fixed_text: Option<FindingId>,
    /// How to accept this advice, for the case that it fails the command.
    pub acknowledgement: Option<Remedy>,
    pub location: Location,
    pub environments: Vec<String>,
    pub reader: Reader,
    /// Its code's audience, unless this one concerns others.
    pub audience: Audience,
    /// Its code's weight, unless this one is more or less certain.
    pub(super) weight: Weight,
    /// The path by which an acknowledgement names it, if it is a loss of data.
    pub loss: Option<String>,
    /// Which violation or loss it is, if the engine has found it.
    pub(super) id: Option<FindingId>,
    /// The path by which an acknowledgement names it, if it is a break in a part of the input that got no verdict.
    pub found_break: Option<FindingId>,
    /// Whether it fails the command as a warning: by default, by `failOn` or, in a report, by `--fail-on`.
    pub(super) is_selected: bool,
}

impl Severity {
    pub fn as_str(self) -> &'static str {
        if self == Severity::Error { "error" } else { "warning" }
    }
}

impl FindingCode {
    pub fn listed(&self) -> Option<Code> {
        if let FindingCode::Listed(code) = self { Some(*code) } else { None }
    }

    pub fn is_violation(&self) -> bool {
        matches!(self, FindingCode::Violation(_))
    }

    /// Whether it is the engine's advice about a schema or a change.
    pub fn is_engine_advice(&self) -> bool {
        self.listed().is_some_and(Code::is_from_engine)
    }
}

impl From<Code> for FindingCode {
    fn from(code: Code) -> FindingCode {
        FindingCode::Listed(code)
    }
}

impl From<Reason> for FindingCode {
    fn from(reason: Reason) -> FindingCode {
        match reason {
            // These two are reasons and codes alike.
            Reason::EarlierVersion => Code::EarlierVersion.into(),
            Reason::PolicyViolation => Code::PolicyViolation.into(),
            reason => FindingCode::Reason(reason),
        }
    }
}

impl PartialEq<Code> for FindingCode {
    fn eq(&self, code: &Code) -> bool {
        self.listed() == Some(*code)
    }
}

impl PartialEq<Reason> for FindingCode {
    fn eq(&self, reason: &Reason) -> bool {
        let code = FindingCode::from(*reason);
        *self == code
    }
}

impl fmt::Display for FindingCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            FindingCode::Listed(code) => code.as_str(),
            FindingCode::Reason(reason) => reason.as_str(),
            FindingCode::Violation(rule) => rule.as_deref().unwrap_or(Reason::Incompatible.as_str()),
        })
    }
}

impl Diagnostic {
    pub(super) fn error(code: impl Into<FindingCode>, message: impl Phrase, location: Location) -> Diagnostic {
        Diagnostic { severity: Severity::Error, ..Diagnostic::warning(code, message, location) }
    }

    pub(super) fn warning(code: impl Into<FindingCode>, message: impl Phrase, location: Location) -> Diagnostic {
        let code = code.into();
        let row = code.listed().map(Code::row);
        Diagnostic {
            severity: Severity::Warning,
            code,
            message: message.to_sentence(),
            remedies: Vec::new(),
            fix: Vec::new(),
            fixed_text: None,
            acknowledgement: None,
            location,
            environments: Vec::new(),
            reader: Reader::Resource,
            audience: row.map_or(Audience::Author, |row| row.audience),
            weight: row.map_or(Weight::Warns, |row| row.weight),
            loss: None,
            id: None,
            found_break: None,
            is_selected: false,
        }
    }

    /// A warning of the engine or the operator.
    pub(super) fn from_warning(warning: &Warning, location: Location) -> Diagnostic {
        Diagnostic { audience: warning.audience, ..Diagnostic::warning(warning.code, warning.message(), location) }
    }

    pub(super) fn with_remedies(self, remedies: impl IntoIterator<Item = Remedy>) -> Diagnostic {
        Diagnostic { remedies: remedies.into_iter().collect(), ..self }
    }

    /// Marks a warning that may not apply to this user, although others with its code do.
    pub(super) fn tentative_if(self, is_tentative: bool) -> Diagnostic {
        if is_tentative { Diagnostic { weight: Weight::Tentative, ..self } } else { self }
    }

    /// Marks a warning that this change did not cause. The default output only counts those.
    pub(super) fn old_if(self, is_old: bool) -> Diagnostic {
        if is_old && !self.is_old() { Diagnostic { audience: Audience::UntouchedFile, ..self } } else { self }
    }

    pub(super) fn is_old(&self) -> bool {
        matches!(self.audience, Audience::UntouchedFile | Audience::Verbose)
    }

    pub fn is_error(&self) -> bool {
        self.severity == Severity::Error
    }

    /// Marks a warning that reports this break. An acknowledgement names it, and so passes no later one.
    pub(super) fn with_break(self, id: FindingId) -> Diagnostic {
        Diagnostic { found_break: Some(id), ..self }
    }

    /// Whether it fails the command: it is an error, or `failOn` or a value of `--fail-on` selects it.
    pub fn fails(&self, fail_on: &[Selector]) -> bool {
        let selects = |selector: &Selector| match selector {
            Selector::Errors => false,
            Selector::Advice => matches!(self.weight, Weight::Fails | Weight::Warns),
            Selector::Code(code) => self.code == *code && self.weight != Weight::NeverFails,
        };
        self.is_failing() || fail_on.iter().any(selects)
    }

    /// Applies the values of `--fail-on`.
    pub fn select(&mut self, fail_on: &[Selector]) {
        self.is_selected = !self.is_error() && self.fails(fail_on);
    }

    pub fn is_failing(&self) -> bool {
        self.is_error() || self.is_selected
    }

    /// Whatever fails the command is shown as an error.
    pub fn shown_severity(&self) -> Severity {
        if self.is_failing() { Severity::Error } else { Severity::Warning }
    }

    /// Its remedies, or else the line that keeps a warning from failing the command.
    pub fn offered_remedies(&self) -> &[Remedy] {
        if self.remedies.is_empty() && self.is_selected { self.acknowledgement.as_slice() } else { &self.remedies }
    }

    /// A suffix that names its environments, unless they are the `known` ones.
    pub fn environments_unless(&self, known: &[String]) -> String {
        if self.environments == known { String::new() } else { environments_suffix(&self.environments) }
    }

    pub fn message_with_remedies(&self) -> Sentence {
        self.offered_remedies().iter().fold(self.message.clone(), |message, remedy| message + "; " + remedy)
    }
}

/// A suffix that names environments. Empty without any.
pub fn environments_suffix(names: &[String]) -> String {
    if names.is_empty() { String::new() } else { format!(" (in {})", names.join(", ")) }
}
