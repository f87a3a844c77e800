//! Warns of the levels that a verdict has not considered, if they could reject an update that passed.

use crate::codes::Code;
use crate::findings::sentence;
use crate::gate::compare::engine::{Break, Compatibility};
use crate::gate::decide::case::Case;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::resource::Deployment;
use crate::repository::coverage::levels::{UnreadCause, UnreadLevel};
use crate::repository::past::levels;

pub(super) fn warnings(case: &Case<'_>) -> Vec<Diagnostic> {
    let Some((placed, _)) = case.with_past().filter(|_| case.action() == Action::Update) else { return Vec::new() };
    let Deployment { unread_levels, overlay_breaks, .. } = &case.facts.deployment;
    let of_overlays = overlay_breaks.iter().map(|(overlay, Break { id, message: violation })| {
        let (level, subject) = (overlay.level, &placed.subject);
        let message = sentence!(
            "this level {level} rejects the change of subject {subject:?}: {violation}; add --render for a verdict",
            violation
        );
        Diagnostic::warning(Code::FileSkipped, message, overlay.location.clone()).with_break(*id)
    });
    unread_levels.iter().filter_map(|level| stricter_level(case, level)).chain(of_overlays).collect()
}

fn stricter_level(case: &Case<'_>, UnreadLevel { level, location, cause }: &UnreadLevel) -> Option<Diagnostic> {
    let (placed, past) = case.with_past()?;
    let passed_levels = levels::levels_to_pass(placed, case.predecessor(), case.unit.assumptions.level);
    if passed_levels.iter().any(|passed| passed.implies(*level)) {
        return None;
    }
    // Without a transitive level, `past` may hold only the latest version.
    let has_history = passed_levels.iter().any(|level| level.is_transitive());
    let subject = &placed.subject;
    let result = match case.review()?.compatibility_with(past.versions(), Some(*level)) {
        Compatibility::Incompatible(first) => {
            sentence!("it would reject the change of subject {subject:?}: {}", first.message)
        }
        Compatibility::Compatible if has_history || !level.is_transitive() => return None,
        Compatibility::Compatible | Compatibility::Unknown => {
            sentence!("the change of subject {subject:?} was not checked at it")
        }
    };
    let (why, remedy) = match cause {
        UnreadCause::NoEnvironment => ("no environment reads", "list its environment in registrar.yaml"),
        UnreadCause::OutsideThePaths => ("the paths do not include", "add this file to the command's paths"),
        UnreadCause::UnknownNamespace => {
            ("only its namespace gets", "give this resource and the Schema the same namespace")
        }
    };
    let message = sentence!(
        "{why} this level {level}, and {result}; if it applies, {remedy}, and otherwise exclude this file",
        result
    );
    Some(Diagnostic::warning(Code::FileSkipped, message, location.clone()))
}
