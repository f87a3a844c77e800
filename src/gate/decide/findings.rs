//! The rules that give one resource its errors and warnings, in the order in which those are shown.
//!
//! A rule reads its [`Case`], and never another rule's findings. Each has a row in `tests`.

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::warnings::{deployment, levels, subjects};
use super::{exceptions, reasons, written};

pub enum Rule {
    One(fn(&Case<'_>) -> Option<Diagnostic>),
    Many(fn(&Case<'_>) -> Vec<Diagnostic>),
}

pub const RULES: &[Rule] = &[
    Rule::Many(|case| case.assessed.problems.clone()),
    Rule::Many(levels::loosening_entries),
    Rule::One(levels::loosened_setting),
    Rule::Many(reasons::of_comparison),
    Rule::One(reasons::kept_break),
    Rule::Many(written::later_advice),
    Rule::One(levels::loosened_level),
    Rule::One(levels::retained_level),
    Rule::One(levels::retained_policy),
    Rule::One(levels::unknown_level),
    Rule::One(levels::assumed_level),
    Rule::One(deployment::substituted_text),
    Rule::One(subjects::changed_subject),
    Rule::One(subjects::edited_rename),
    Rule::One(deployment::large_manifest),
    Rule::One(subjects::unused_part),
    Rule::One(subjects::shared_subject),
    Rule::One(exceptions::error),
    Rule::Many(levels::loosenings_in_registry),
    Rule::One(deployment::powerless_consumer),
    Rule::One(deployment::forced_deletion),
    Rule::One(subjects::conflicting_copy),
    Rule::One(subjects::moved_subject),
    Rule::One(deployment::undeployed_schema),
];

impl Rule {
    pub fn apply(&self, case: &Case<'_>) -> Vec<Diagnostic> {
        match self {
            Rule::One(rule) => Vec::from_iter(rule(case)),
            Rule::Many(rule) => rule(case),
        }
    }
}

pub fn of(case: &Case<'_>) -> Vec<Diagnostic> {
    RULES.iter().flat_map(|rule| rule.apply(case)).collect()
}
