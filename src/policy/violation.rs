//! A violation of a policy, and its message.

use std::fmt;

use crate::api::{Enforcement, Requirement, ViolatedRule};
use crate::codes::POLICY_VIOLATION;
use crate::compat::advice::Code;

/// Keeps a status small.
const MAX_PATH: usize = 200;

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
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Problem {
    /// The element, such as `shop.Order.total`. Empty for the whole schema.
    pub path: String,
    /// The byte offset in the judged text. None for an imported element.
    pub offset: Option<usize>,
    pub message: String,
    pub fix: String,
    /// The subject from which the element is imported.
    pub import: Option<String>,
    /// Whether the rule could not be checked. That counts as a violation.
    pub is_unchecked: bool,
    /// Whether the change undoes an earlier one. That is often the repair, so it only warns.
    pub is_undo: bool,
}

impl Problem {
    pub fn unchecked(why: impl fmt::Display) -> Problem {
        let fix = "correct that if it is in your files, or ask for an exception".to_owned();
        Problem {
            message: format!("it cannot be checked, because {why}"),
            fix,
            is_unchecked: true,
            ..Problem::default()
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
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
    pub fn code(&self) -> &'static str {
        if self.is_advice && !self.problem.is_undo { self.rule.name() } else { POLICY_VIOLATION }
    }

    /// The policy, its contact, the rule and what is wrong.
    pub fn message(&self) -> String {
        if self.is_advice {
            return self.problem.message.clone();
        }
        let contact = self.contact.as_ref().map(|contact| format!(" ({contact})")).unwrap_or_default();
        format!("policy {:?}{contact}, rule {}: {}", self.policy, self.rule.name(), self.problem.message)
    }

    pub fn as_status(&self) -> ViolatedRule {
        let path: String = self.problem.path.chars().take(MAX_PATH).collect();
        ViolatedRule {
            policy: self.policy.clone(),
            rule: self.rule.name().to_owned(),
            path: (!path.is_empty()).then_some(path),
        }
    }

    /// What to do.
    pub fn fix(&self) -> String {
        let mut parts = vec![self.problem.fix.clone()];
        parts.extend(self.problem.import.as_ref().map(|subject| format!("it is imported from subject {subject:?}")));
        if self.is_of_former_policy {
            parts.push("the base has this policy, so a change that lifts it counts only once it is merged".to_owned());
        }
        if self.is_assumed {
            parts.push("the namespace's labels are not known, so the policy's selector is assumed to match".to_owned());
        }
        parts.join("; ")
    }
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; {}", self.message(), self.fix())
    }
}
