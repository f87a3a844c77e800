//! The reasons for which a resource gets another action than its assessment. The first rule that applies wins.

use std::cell::RefCell;
use std::collections::HashSet;

use super::assess::consumers;
use super::case::{Case, Exception};
use super::diagnostic::Diagnostic;
use super::unread;
use super::verdict::Action;
use super::{already_invalid, moved_files, written};
use crate::api::Reason;
use crate::codes::Code;
use crate::gate::facts::pipeline::Hindrance;
use crate::gate::facts::unit::Command;
use crate::reconcile::interface::LevelChange;
use crate::repository::formats::validate::Validator;
use crate::repository::resources::resource::{ResourceId, Role};

type Rule = fn(&Case<'_>, &Others) -> Option<Exception>;

pub const RULES: [Rule; 7] = [
    |case, _| case.facts.history.hindrance.is_some().then_some(Exception::Hindered),
    |case, _| written::of(case).map(|written| Exception::Written(Box::new(written))),
    |case, _| moved_files::left_rule(case),
    expected_unready,
    undeclared,
    |case, others| others.already_invalid.contains(&case.resource().id).then_some(Exception::AlreadyInvalid),
    unread_rules,
];

/// What the rules need to know about the other resources of the unit.
pub struct Others {
    /// The consumers whose break a Schema reports.
    broken_consumers: HashSet<String>,
    already_invalid: HashSet<ResourceId>,
    /// The resources that are known to be valid, or that fail the check themselves.
    settled: HashSet<ResourceId>,
    validator: RefCell<Validator>,
}

/// Returns an entry for each case.
pub fn of_all(cases: &[Case<'_>]) -> Vec<Option<Exception>> {
    let already_invalid = already_invalid::find(cases);
    let reported = || cases.iter().filter(|case| case.resource().is_reported());
    let others = Others {
        broken_consumers: reported()
            .filter(|case| !case.unit.is_judged_in_its_users(case.resource(), case.assessed.is_incompatible))
            .flat_map(|case| &case.assessed.broken_consumers)
            .map(|broken| broken.consumer.clone())
            .collect(),
        settled: reported().map(|case| case.resource().id).filter(|id| !already_invalid.contains(id)).collect(),
        already_invalid,
        validator: RefCell::new(Validator::new()),
    };
    cases.iter().map(|case| RULES.iter().find_map(|rule| rule(case, &others))).collect()
}

/// A consumer does not fail a change that leaves it alone, or whose Schema reports the break: its enforcement then
/// decides. It causes no write, so it never stops `apply` by itself.
fn expected_unready(case: &Case<'_>, others: &Others) -> Option<Exception> {
    let is_expected = || {
        case.unit.pipeline.is_some()
            || others.broken_consumers.contains(&case.resource().key.qualified())
            || consumers::is_unchanged(case.unit, case.resource())
    };
    (case.assessed.is_unready && case.action() == Action::Rejected && is_expected())
        .then_some(Exception::ExpectedUnready)
}

/// `plan` shows what the operator would do.
fn undeclared(case: &Case<'_>, _: &Others) -> Option<Exception> {
    let shows_the_operator = case.unit.command != Command::Check && case.unit.pipeline.is_none();
    (shows_the_operator && case.resource().source.role == Role::Incidental && case.action().writes())
        .then_some(Exception::Undeclared)
}

fn unread_rules(case: &Case<'_>, others: &Others) -> Option<Exception> {
    let placed = case.placed().filter(|_| case.action() == Action::Update)?;
    let unreadable = case.unit.surroundings.unreadable;
    unread::error_in_rules(placed, unreadable, &others.settled, &mut others.validator.borrow_mut())
        .map(Exception::UnreadRules)
}

/// The error of an exception that stops a change.
pub fn error(case: &Case<'_>) -> Option<Diagnostic> {
    match case.exception? {
        Exception::LeftItsRule { files, subject } => moved_files::error(case.placed()?, files, subject),
        Exception::Hindered => Some(error_of_hindrance(case, case.facts.history.hindrance.as_ref()?)),
        Exception::UnreadRules(error) => {
            let message = format!("a file that may have rules for this subject cannot be read; correct {error}");
            Some(Diagnostic::error(Code::NotChecked, message, case.at("/spec/subject")))
        }
        Exception::Written(_) | Exception::ExpectedUnready | Exception::Undeclared | Exception::AlreadyInvalid => None,
    }
}

fn error_of_hindrance(case: &Case<'_>, hindrance: &Hindrance) -> Diagnostic {
    let of_level = |message: String| Diagnostic::error(Reason::NotLatest, message, case.at("/spec/compatibility"));
    match hindrance {
        Hindrance::ForeignVersion(LevelChange { from, to, .. }) => of_level(format!(
            "the subject's latest version is not in this checkout, which would loosen its level from {from} to {to}; \
             apply the newest commit, or add --adopt to loosen it all the same"
        )),
        Hindrance::UnknownLaterCommits { change: LevelChange { from, to, .. }, why } => of_level(format!(
            "this would loosen the level from {from} to {to}, which a later commit may have undone, and {why}"
        )),
        Hindrance::DeletedText { version, remedy } => {
            let message = format!("this text was deleted in the registry as version {version}; {remedy}");
            Diagnostic::error(Reason::VersionMissing, message, case.at_text())
        }
    }
}

/// The resources that fail without keeping `apply` from writing the others, because none of those needs them.
pub fn failing_alone(cases: &[Case<'_>]) -> HashSet<ResourceId> {
    let is_limited =
        |case: &&Case<'_>| case.facts.history.hindrance.as_ref().is_some_and(Hindrance::concerns_only_its_subject);
    let mut alone: HashSet<_> = cases.iter().filter(is_limited).map(|case| case.resource().id).collect();
    if alone.is_empty() {
        return alone;
    }
    for case in cases.iter().filter(|case| case.writes_a_version()) {
        for needed in case.facts.catalog.dependency_closure(case.resource()) {
            alone.remove(&needed.id);
        }
    }
    alone
}
