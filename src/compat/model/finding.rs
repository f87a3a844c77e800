//! One difference between two schemas, as a registry's checker sees it.

use super::impact::{Coverage, Impact};
use super::json_path::is_in_branch;
use super::operands::Operands;
use super::rule::{Rule, json};

/// A difference between a reader's and a writer's schema. Non-breaking ones are kept for advice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The rule that found it.
    pub rule: Rule,
    /// The registry's path to it.
    pub path: String,
    /// Whether the registry rejects it.
    pub breaks: bool,
    /// The arguments of its message.
    pub facts: Operands,
    /// The root cause, if this is a mismatch in a union, allOf, anyOf or oneOf.
    pub because: Option<Box<Finding>>,
    /// If this finding results from replacing a type with an unrelated one, the finding for that replacement, which is
    /// reported instead.
    pub whole: Option<Box<Finding>>,
    /// The effect on data, if it is breaking.
    pub harm: Impact,
    /// The reader's and the writer's name for a field that may have been renamed.
    pub names: Option<Box<(String, String)>>,
    /// The JSON pointer in the reader's text, if it differs from `path`.
    pub reader_path: Option<Box<str>>,
    /// The JSON pointer in the writer's text, if it differs from `path`.
    pub writer_path: Option<Box<str>>,
    /// The number of occurrences. Zero if another finding with the same cause is reported instead.
    pub places: u32,
    /// JSON Schema: the side that does not declare the property or item.
    pub unlisted: Option<Unlisted>,
    /// Whether the writer's type is one branch of a union.
    pub is_one_of_several: bool,
    /// JSON Schema: whether the message is accurate even if no data is affected.
    pub holds_without_harm: bool,
}

/// The reader's or the writer's schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whose {
    /// The reader's schema.
    Reader,
    /// The writer's schema.
    Writer,
}

/// A property or item that one side does not declare, and that was compared with that side's schema for undeclared
/// ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unlisted {
    /// The side that does not declare it.
    pub by: Whose,
    /// The kind of member.
    pub others: Others,
}

/// The kind of undeclared member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Others {
    /// Properties of an object.
    Properties,
    /// Items of an array.
    Items,
}

/// The approximate size limit for the findings of one comparison, whose number can be exponential.
pub(crate) const MAX_REPORTED: usize = 8 << 20;

impl Finding {
    /// A finding without a cause. If it is breaking, it certainly affects data.
    pub(crate) fn new(rule: impl Into<Rule>, path: String, breaks: bool, operands: Operands) -> Finding {
        Finding {
            rule: rule.into(),
            path,
            breaks,
            facts: operands,
            because: None,
            whole: None,
            harm: Impact::Certain,
            names: None,
            reader_path: None,
            writer_path: None,
            places: 1,
            unlisted: None,
            is_one_of_several: false,
            holds_without_harm: false,
        }
    }

    /// Whether another finding with the same cause is reported instead.
    pub fn is_duplicate(&self) -> bool {
        self.places == 0
    }

    /// The finding to report in place of this one.
    pub(crate) fn reported(&self) -> &Finding {
        self.whole.as_deref().unwrap_or(self)
    }

    /// The root cause to report. A harmless mismatch cannot have a harmful cause.
    pub(crate) fn reason(&self) -> Option<&Finding> {
        self.because.as_deref().filter(|reason| self.harm != Impact::None || reason.harm == Impact::None)
    }

    pub(crate) fn path_in_reader(&self) -> &str {
        self.reader_path.as_deref().unwrap_or(&self.path)
    }

    /// Adjusts the data impact to what is known about the whole schema.
    pub fn with_coverage(self, taken: Coverage) -> Finding {
        match (taken, self.rule) {
            (Coverage::All, _) => self.without_impact(),
            (Coverage::Unknown, Rule::Json(_)) => with_uncertain_impact(self),
            (Coverage::NotAll | Coverage::Unknown, _) => self,
        }
    }

    /// Marks a breaking finding as harmless to data.
    pub(crate) fn without_impact(self) -> Finding {
        if !self.breaks {
            return self;
        }
        let cause = self.because.map(|reason| Box::new(reason.within_harmless()));
        Finding { harm: Impact::None, because: cause, ..self }
    }

    /// Marks a root cause as harmless because the mismatch that contains it is, unless its message would then be wrong.
    pub(crate) fn within_harmless(self) -> Finding {
        let impact = if self.holds_without_harm { Impact::None } else { self.harm };
        Finding { harm: impact, ..self }
    }

    pub(crate) fn path_in_writer(&self) -> &str {
        self.writer_path.as_deref().unwrap_or(&self.path)
    }

    /// The approximate rendered size.
    pub(crate) fn bytes(&self) -> usize {
        let others = self.because.iter().chain(&self.whole);
        self.path.len() + self.facts.bytes() + others.map(|other| other.bytes()).sum::<usize>()
    }
}

/// Why two schemas could not be compared as the registry would.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// The real registry fails here (HTTP 500).
    #[error("the registry fails on this pair: {0}")]
    RegistryError(String),
    /// The engine cannot determine the verdict; the registry decides alone.
    #[error("cannot determine compatibility: {0}")]
    Unsupported(String),
}

/// Downgrades the impact to "possible" if a sibling keyword of the writer may already exclude the data.
pub fn with_uncertain_impact(difference: Finding) -> Finding {
    let is_in_branch = is_in_branch(difference.path_in_reader()) || is_in_branch(difference.path_in_writer());
    let is_in_doubt = is_in_branch || difference.rule.of_json().is_some_and(json::Rule::hangs_on_neighbours);
    let impact = if is_in_doubt { difference.harm.max(Impact::Possible) } else { difference.harm };
    let cause = difference.because.map(|reason| Box::new(with_uncertain_impact(*reason)));
    Finding { harm: impact, because: cause, ..difference }
}
