//! A violation of a policy, and its message.

use std::fmt;

use crate::api::{Enforcement, Requirement, ViolatedRule};
use crate::codes::Code;
use crate::compat::model::finding_id::FindingId;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::schema::sanitize::{Limit, one_line};

/// Keeps a status small.
const MAX_PATH: usize = 200;
/// Below the CRD's limit for the message of an advice.
const MAX_MESSAGE: usize = 900;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    MinimumLevel,
    SchemaTypes,
    FailOn(Code),
    Require(Requirement),
    FieldNames,
    Fields,
    Tags,
}

impl Rule {
    /// The name in messages and exceptions.
    pub fn name(self) -> &'static str {
        match self {
            Rule::FailOn(code) => code.as_str(),
            Rule::Require(requirement) => requirement.as_str(),
            other => other.field(),
        }
    }

    /// Whether it judges the text alone, and not what the change does to data.
    pub fn is_on_text(self) -> bool {
        !matches!(self, Rule::MinimumLevel | Rule::FailOn(_))
    }

    pub fn is_about_tables(self) -> bool {
        matches!(self, Rule::FailOn(code) if code.is_about_tables())
    }

    /// The field of a policy that declares it.
    pub(super) fn field(self) -> &'static str {
        match self {
            Rule::MinimumLevel => "minimumLevel",
            Rule::SchemaTypes => "schemaTypes",
            Rule::FailOn(_) => "failOn",
            Rule::Require(_) => "require",
            Rule::FieldNames => "fieldNames",
            Rule::Fields => "fields",
            Rule::Tags => "tags",
        }
    }
}

/// One place at which a rule is broken, whichever policy has that rule.
#[derive(Clone, Debug)]
pub struct Problem {
    /// The element, such as `shop.Order.total`. Empty for the whole schema.
    pub path: String,
    /// The byte offset in the judged text. None for an imported element.
    pub offset: Option<usize>,
    /// Tells it from other problems of the same rule at the same path.
    pub id: FindingId,
    pub message: Sentence,
    pub fix: Remedy,
    /// The subject from which the element is imported.
    pub import: Option<String>,
    /// Whether the rule could not be checked. That counts as a violation.
    pub is_unchecked: bool,
    /// Whether the change undoes an earlier one. That is often the repair, so it only warns.
    pub is_undo: bool,
}

impl Problem {
    /// A problem of the whole schema.
    pub fn new(id: FindingId, message: impl Into<Sentence>, fix: impl Into<Remedy>) -> Problem {
        let (message, fix) = (message.into(), fix.into());
        Problem {
            path: String::new(),
            offset: None,
            id,
            message,
            fix,
            import: None,
            is_unchecked: false,
            is_undo: false,
        }
    }

    pub(super) fn warning(&self, code: Code, cause: Sentence, fix: Remedy) -> Warning {
        Warning::new(code, cause).with_remedy(fix).at(one_line(&self.path, Limit::Bytes(MAX_PATH))).within(MAX_MESSAGE)
    }

    pub fn unchecked(why: impl fmt::Display) -> Problem {
        let message = sentence!("it cannot be checked, because {why}");
        Problem {
            is_unchecked: true,
            ..Problem::new(
                FindingId::of(&[&why]),
                message,
                "correct that if it is in your files, or ask for an exception",
            )
        }
    }
}

#[derive(Clone, Debug)]
pub struct Violation {
    pub policy: String,
    pub contact: Option<String>,
    pub enforcement: Enforcement,
    pub rule: Rule,
    pub problem: Problem,
    /// Whether only the policy as it was before the change finds it.
    pub is_of_former_policy: bool,
    /// Whether the policy's selector is only assumed to match.
    pub is_assumed: bool,
    /// Whether no policy has the rule, and `--fail-on` asked for it. It is then reported like any other advice.
    pub is_advice: bool,
}

impl Violation {
    pub fn blocks(&self) -> bool {
        self.enforcement == Enforcement::Block
    }

    /// The code of its warning or error. That of an undo must not be one that `--fail-on` has asked for.
    pub fn code(&self) -> Code {
        match self.rule {
            Rule::FailOn(code) if self.is_advice && !self.problem.is_undo => code,
            _ => Code::PolicyViolation,
        }
    }

    /// The policy, its contact, the rule and what is wrong.
    pub fn message(&self) -> Sentence {
        if self.is_advice {
            return self.problem.message.clone();
        }
        let contact = self.contact.as_ref().map(|contact| format!(" ({contact})")).unwrap_or_default();
        sentence!(
            "policy {}{contact}, rule {}: {}",
            format!("{:?}", self.policy),
            self.rule.name(),
            self.problem.message
        )
    }

    /// The same for the same violation of a policy and of its former version. One reason usually keeps several rules
    /// from being checked, so those count as one.
    pub(super) fn key(&self) -> (String, Option<Rule>, String, FindingId) {
        let Problem { path, id, is_unchecked, .. } = &self.problem;
        (self.policy.clone(), (!is_unchecked).then_some(self.rule), path.clone(), *id)
    }

    pub fn as_status(&self) -> ViolatedRule {
        let path: String = self.problem.path.chars().take(MAX_PATH).collect();
        ViolatedRule {
            policy: self.policy.clone(),
            rule: self.rule.name().to_owned(),
            path: (!path.is_empty()).then_some(path),
        }
    }

    /// What to do, and what else the author needs to know for that.
    pub fn fix(&self) -> Remedy {
        let mut notes = Vec::from_iter(
            self.problem.import.as_ref().map(|subject| format!("it is imported from subject {subject:?}")),
        );
        if self.is_of_former_policy {
            notes.push("the base has this policy, so a change that lifts it counts only once it is merged".to_owned());
        }
        if self.is_assumed {
            notes.push("the namespace's labels are not known, so the policy's selector is assumed to match".to_owned());
        }
        notes.iter().fold(self.problem.fix.clone(), |fix, note| Remedy::Edit(sentence!("{fix}; {note}", fix)))
    }

    /// As status and the commands report it.
    pub fn warning(&self) -> Warning {
        self.problem.warning(self.code(), self.message(), self.fix())
    }
}
