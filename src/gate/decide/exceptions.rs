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
use crate::codes;
use crate::gate::facts::pipeline::{NewerState, OutdatedLevel};
use crate::gate::facts::unit::Command;
use crate::reconcile::interface::LevelChange;
use crate::repository::formats::validate::Validator;
use crate::repository::resources::resource::{ResourceId, Role};

type Rule = fn(&Case<'_>, &Others) -> Option<Exception>;

pub const RULES: [Rule; 7] = [
    |case, _| written::of(case).map(|written| Exception::Written(Box::new(written))),
    |case, _| moved_files::left_rule(case),
    outdated_level,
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

fn outdated_level(case: &Case<'_>, _: &Others) -> Option<Exception> {
    (case.action() == Action::Update && case.facts.history.outdated_level.is_some()).then_some(Exception::OutdatedLevel)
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
        Exception::OutdatedLevel => Some(error_of_outdated_level(case, case.facts.history.outdated_level.as_ref()?)),
        Exception::UnreadRules(error) => {
            let message = format!("a file that may have rules for this subject cannot be read; correct {error}");
            Some(Diagnostic::error(codes::NOT_CHECKED, message, case.at("/spec/subject")))
        }
        Exception::Written(_) | Exception::ExpectedUnready | Exception::Undeclared | Exception::AlreadyInvalid => None,
    }
}

fn error_of_outdated_level(case: &Case<'_>, outdated: &OutdatedLevel) -> Diagnostic {
    let (subject, LevelChange { from, to, .. }) = &outdated.loosening;
    let what = subject.as_ref().map_or("the global level".to_owned(), |subject| format!("the level of {subject:?}"));
    let problem = match &outdated.newer {
        NewerState::Commit(name) | NewerState::Hotfix(name) => {
            format!("this checkout is behind {name}, and would loosen {what}")
        }
        NewerState::ForeignVersion => {
            "the subject's latest version is not in this checkout, which would loosen its level".to_owned()
        }
    };
    let remedy = match outdated.newer {
        NewerState::Hotfix(_) => "merge or cherry-pick that commit",
        NewerState::Commit(_) | NewerState::ForeignVersion => "apply the newest commit",
    };
    let message = format!("{problem} from {from} to {to}; {remedy}, or add --adopt to loosen it all the same");
    Diagnostic::error(Reason::NotLatest, message, case.at("/spec/compatibility"))
}
