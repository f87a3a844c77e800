//! Assesses each resource by itself: it is invalid, or else the registry or the base gives the answer.

mod affected;
pub mod consumers;
mod corrections;
pub mod details;
mod live;
pub mod numbered_files;
mod offline;
mod policies;
mod problems;
mod settings;

use std::collections::HashSet;

use self::numbered_files::NumberedFiles;
use super::assessment::Assessment;
use super::diagnostic::Diagnostic;
use super::verdict::Action;
use crate::api::{Level, Reason};
use crate::codes::Code;
use crate::gate::facts::removals::keeps_subject;
use crate::gate::facts::resource::{ResourceFacts, Unregistered};
use crate::gate::facts::unit::{Command, Facts};
use crate::reconcile::interface::{CHECK_ACCESS, ExpectedAction};

/// Returns an assessment for each of `unit.resources`.
pub fn all(unit: &Facts<'_>) -> Vec<Assessment> {
    let numbered = NumberedFiles::new(&unit.head.schemas);
    // A consumer is compared with the text that its Schema will have, so the Schemas come first.
    let is_read_offline = |facts: &ResourceFacts<'_>| {
        facts.resource.consumer().is_some() && facts.resource.is_reported() && facts.is_valid() && !unit.is_live
    };
    let others: Vec<_> =
        unit.resources.iter().map(|facts| (!is_read_offline(facts)).then(|| one(unit, facts, &numbered))).collect();
    let mut rejected = HashSet::new();
    for (facts, assessed) in unit.resources.iter().zip(&others) {
        // The rejection of a part is not shown, and so must not excuse a consumer.
        if let Some(assessed) = assessed
            && assessed.action == Action::Rejected
            && !unit.is_judged_in_its_users(&facts.resource, assessed.is_incompatible)
        {
            rejected.insert(facts.resource.id);
        }
    }
    let of_consumer =
        |facts| Assessment { problems: problems::findings(facts), ..consumers::offline(unit, facts, &rejected) };
    unit.resources.iter().zip(others).map(|(facts, assessed)| assessed.unwrap_or_else(|| of_consumer(facts))).collect()
}

fn one<'a>(unit: &Facts<'a>, facts: &ResourceFacts<'_>, numbered: &NumberedFiles<'a>) -> Assessment {
    let answer = answer(unit, facts);
    let denial = facts.denied_setting.as_ref().filter(|_| answer.action != Action::Rejected);
    let denial =
        denial.map(|why| Diagnostic::error(Reason::AccessDenied, why, facts.resource.document.locate_field("/spec")));
    let action = if denial.is_some() { Action::Rejected } else { answer.action };

    // The registry would accept any text for a new subject, but its name may simply be wrong. `check` rejects an
    // incompatible change. `plan` shows what the operator would do, and only warns.
    let unregistered = facts.unregistered.as_ref().filter(|_| action == Action::Create);
    let (answer, action) = match unregistered {
        Some(Unregistered { comparison, .. }) if comparison.is_incompatible() && unit.command == Command::Check => {
            (offline::assess(unit, facts, comparison), Action::Rejected)
        }
        _ => (answer, action),
    };
    let (of_series, breaks_lower) =
        if action == Action::Create { numbered.compare(unit, facts) } else { Default::default() };
    let further = denial
        .into_iter()
        .chain(unregistered.and_then(|unregistered| subject_not_registered(facts, unregistered)))
        .chain(breaks_lower);
    Assessment {
        action,
        summary: answer.summary
            + &of_series
            + &break_after_move(unit, facts, answer.is_incompatible).unwrap_or_default(),
        problems: problems::findings(facts),
        findings: answer.findings.into_iter().chain(further).collect(),
        ..answer
    }
}

/// The first source that has an answer gives it.
fn answer(unit: &Facts<'_>, facts: &ResourceFacts<'_>) -> Assessment {
    if let Some(action) = problems::action(&facts.problems) {
        return Assessment { action, ..Assessment::default() };
    }
    let of_registry = live::prediction_of(unit, facts).map(|prediction| live::assess(unit, facts, prediction));
    match (of_registry, &facts.comparison) {
        (Some(of_registry), None) => of_registry,
        // A file that is not deployed has both answers, and the registry can only add a rejection.
        (Some(of_registry), Some(comparison))
            if of_registry.is_incompatible && comparison.expected != Some(ExpectedAction::Unchanged) =>
        {
            of_registry
        }
        (_, Some(comparison)) => offline::assess(unit, facts, comparison),
        (None, None) => settings::assess(facts),
    }
}

fn subject_not_registered(facts: &ResourceFacts<'_>, unregistered: &Unregistered) -> Option<Diagnostic> {
    let Unregistered { comparison, may_be_hidden } = unregistered;
    let problem = if comparison.loses_data() {
        "loses data of the base".to_owned()
    } else {
        format!("is not {} compatible with the base", comparison.broken_level().unwrap_or(Level::Backward))
    };
    let doubt = match comparison.is_incompatible() {
        true => {
            format!("and the change {problem}; if the registry has this schema under another subject, use that one")
        }
        false if *may_be_hidden => "although the base has this schema".to_owned(),
        false => return None,
    };
    let access = if *may_be_hidden { format!("; {CHECK_ACCESS}") } else { String::new() };
    let message = format!("the registry has no subject {:?}, {doubt}{access}", facts.subject.as_ref()?);
    Some(Diagnostic::warning(
        Code::SubjectNotRegistered,
        message,
        facts.resource.document.locate_field("/spec/subject"),
    ))
}

/// A moved file is compared with its old text, although the registry would accept anything for its new subject.
fn break_after_move(unit: &Facts<'_>, facts: &ResourceFacts<'_>, is_incompatible: bool) -> Option<String> {
    let (placed, past) = unit.placed(&facts.resource).zip(unit.past_of(&facts.resource))?;
    let old = past.predecessors.first()?;
    (is_incompatible && !keeps_subject(placed, past) && !past.has_returned && old.path() != placed.path()).then(|| {
        let file = old.resource.document.file_name();
        format!(" with {file}; if it is for a new topic, keep that file in this change, and delete it in the next")
    })
}
