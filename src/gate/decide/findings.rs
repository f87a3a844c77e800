//! The tables of the rules that give one resource its errors and warnings. Each rule has a row in `tests`.

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::rule::Rule;
use super::warnings::{deployment, levels, subjects};
use super::{exceptions, reasons, written};

/// In the order in which their findings are shown.
pub const TABLES: [&[Rule]; 7] = [
    &[Rule::Many(|case| case.assessed.problems.clone())],
    levels::RULES_FOR_SETTINGS,
    &[Rule::Many(reasons::of_comparison), Rule::One(reasons::kept_break), Rule::Many(written::later_advice)],
    levels::RULES,
    subjects::RULES,
    &[Rule::One(exceptions::error)],
    deployment::RULES,
];

pub fn of(case: &Case<'_>) -> Vec<Diagnostic> {
    TABLES.into_iter().flatten().flat_map(|rule| rule.apply(case)).collect()
}
