//! Tells the author of a change what it means if the registry has rejected a suspect commit of the base.

use super::details::Details;
use crate::codes::Code;
use crate::findings::Line;
use crate::findings::Remedy;
use crate::gate::compare::suspects::without_suspects;
use crate::gate::compare::text::TextComparison;
use crate::gate::decide::assessment::Correction;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::unit::Facts;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SuspectCommit;
use crate::repository::paths;

/// `action` and `is_incompatible` are the result of the comparison with the base as it is.
pub fn find(unit: &Facts<'_>, facts: &ResourceFacts<'_>, action: Action, is_incompatible: bool) -> Option<Correction> {
    let (placed, past) = unit.placed(&facts.resource).zip(unit.past_of(&facts.resource))?;
    let suspect = past.suspects.first().filter(|_| action == Action::Update || is_incompatible)?;
    let without = TextComparison::of(placed, Some(&without_suspects(past)), unit.assumptions)?;
    if is_incompatible && without.fits() {
        let offers = past.suspects.iter().map(|suspect| offer_of_acknowledgement(suspect, placed, unit.head));
        return Some(Correction::Passes(offers.collect()));
    }
    let is_clear = !suspect.predates_project && (suspect.is_undone || suspect.texts.len() == 1);
    let changed = without.changed().filter(|_| without.is_incompatible() && is_clear)?;
    let (violations, _) = Details { facts, work: Some(&changed.work) }.violations(&changed.violations);
    Some(Correction::Breaks(violations))
}

fn offer_of_acknowledgement(suspect: &SuspectCommit, placed: &PlacedSchema, head: &Revision) -> Remedy {
    let SuspectCommit { hash, is_shared, is_undone, .. } = suspect;
    let subject = if *is_shared { Line::ANY_SUBJECT } else { &placed.subject };
    let project = &head.inventory.project_of(&placed.resource).file;
    Remedy::AcknowledgeCommit {
        line: Line { subject: Some(subject.to_owned()), code: Code::DraftInHistory, path: Some(hash.to_string()) },
        is_undone: *is_undone,
        file: (!project.as_os_str().is_empty()).then(|| paths::display(project)),
    }
}
