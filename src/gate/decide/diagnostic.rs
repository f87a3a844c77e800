//! A finding: an error or a warning about a place in a file. Only `decide` can create one.

use serde::Serialize;

use crate::compat::model::finding_id::FindingId;
use crate::repository::formats::pinpoint::Location;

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
    /// How to accept this advice, for the case that it fails the command.
    #[serde(skip)]
    pub acknowledgement: Option<String>,
    pub location: Location,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub environments: Vec<String>,
    /// Whether it is a warning that this change did not cause.
    #[serde(skip)]
    pub is_old: bool,
    /// Whether it may not apply to this user, so that `--fail-on` selects it only by its code.
    #[serde(skip)]
    pub(super) is_tentative: bool,
    /// Whether `--fail-on` does not select it even by its code.
    #[serde(skip)]
    pub(super) never_fails: bool,
    /// Whether the default output does not even count it.
    #[serde(skip)]
    pub is_only_verbose: bool,
    /// Whether it is a violation of the compatibility level.
    #[serde(skip)]
    pub is_violation: bool,
    /// The path by which an acknowledgement names it, if it is a loss of data.
    #[serde(skip)]
    pub loss: Option<String>,
    /// Which violation or loss it is, if the engine has found it.
    #[serde(skip)]
    pub(super) id: Option<FindingId>,
    /// The path by which an acknowledgement names it, if it is a break in a part of the input that got no verdict.
    #[serde(skip)]
    pub found_break: Option<FindingId>,
    /// Whether it fails `check` by default, although other warnings with its code do not.
    #[serde(skip)]
    pub(super) is_known_fault: bool,
    /// Whether it fails `check` by default, or `failOn` in its registrar.yaml selects it.
    #[serde(skip)]
    pub(super) fails_project: bool,
}

impl Severity {
    pub fn as_str(self) -> &'static str {
        if self == Severity::Error { "error" } else { "warning" }
    }
}

impl Diagnostic {
    pub(super) fn error(code: impl ToString, message: impl ToString, location: Location) -> Diagnostic {
        Diagnostic { severity: Severity::Error, ..Diagnostic::warning(code, message, location) }
    }

    pub(super) fn warning(code: impl ToString, message: impl ToString, location: Location) -> Diagnostic {
        Diagnostic {
            severity: Severity::Warning,
            code: code.to_string(),
            message: message.to_string(),
            hint: None,
            fix: Vec::new(),
            acknowledgement: None,
            location,
            environments: Vec::new(),
            is_old: false,
            is_tentative: false,
            never_fails: false,
            is_only_verbose: false,
            is_violation: false,
            loss: None,
            id: None,
            found_break: None,
            is_known_fault: false,
            fails_project: false,
        }
    }

    /// A warning that may not apply to this user.
    pub(super) fn tentative(code: &str, message: impl ToString, location: Location) -> Diagnostic {
        Diagnostic { is_tentative: true, ..Diagnostic::warning(code, message, location) }
    }

    pub(super) fn with_hint(self, hint: String) -> Diagnostic {
        Diagnostic { hint: Some(hint), ..self }
    }

    pub fn is_error(&self) -> bool {
        self.severity == Severity::Error
    }

    /// Marks a warning that reports this break. An acknowledgement names it, and so passes no later one.
    pub(super) fn with_break(self, id: FindingId) -> Diagnostic {
        Diagnostic { found_break: Some(id), ..self }
    }

    /// Whether it fails the command: it is an error, or `failOn` or a value of `--fail-on` selects it.
    pub fn fails(&self, fail_on: &[String]) -> bool {
        let selects = |value: &String| (value == "advice" && !self.is_tentative) || *value == self.code;
        self.is_error() || self.fails_project || (!self.never_fails && fail_on.iter().any(selects))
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

/// A suffix that names environments. Empty without any.
pub fn environments_suffix(names: &[String]) -> String {
    if names.is_empty() { String::new() } else { format!(" (in {})", names.join(", ")) }
}
