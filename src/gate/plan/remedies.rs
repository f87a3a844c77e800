//! Adapts the operator's remedies to `apply`, which keeps no status. No IO.

use crate::api::Reason;
use crate::codes;
use crate::gate::verdict::entry::{Action, Edit};
use crate::gate::verdict::offer::level_to_declare;
use crate::gate::verdict::preflight::CheckedResources;
use crate::reconcile::dry_run::one_shot::Predictions;
use crate::reconcile::dry_run::prediction::Prediction;
use crate::repository::past::levels;
use crate::repository::past::revision::Revision;

/// Replaces the operator's remedies, which name `spec.adoption` and new resources, with those of the command line.
pub fn reword_adoption_problems(predictions: &mut Predictions, remedy: impl Fn(Reason) -> String) {
    for Prediction { verdict, adoption_problem, .. } in predictions.values_mut() {
        if let Some(problem) = adoption_problem {
            verdict.message = format!("{}; {}{}", problem.cause, remedy(verdict.reason), problem.command);
        }
    }
}

/// The operator accepts an edit that includes another client's changes. `apply` needs that client's text in history.
pub fn ask_for_commit_of_foreign_version(checked: &mut CheckedResources) {
    for (_, entry) in checked.iter_mut().filter(|(resource, _)| resource.source.plain.is_some()) {
        for finding in entry.findings.iter_mut().filter(|finding| finding.code == Reason::OverwritesForeign.as_str()) {
            finding.hint = Some("for apply, merge that version's text first, in a pull request of its own".to_owned());
        }
    }
}

/// Asks for a declared level wherever an override is used or offered.
///
/// An override lowers the level for a moment. After a crash, `apply` can restore only a level that is declared.
/// `is_live` says whether a registry has given the verdicts.
pub fn ask_for_levels_of_overrides(head: &Revision, checked: &mut CheckedResources, is_live: bool) {
    for (resource, entry) in checked {
        let (Some(level), Some(subject)) = (entry.broken_level, &entry.subject) else { continue };
        if head.schemas_of_subject(subject).any(|placed| levels::declared_level(placed).is_some()) {
            continue;
        }
        let Edit { instruction, block } = level_to_declare(resource, is_live.then_some(level));
        if let Some(offer) = &mut entry.offer {
            offer.level = Some(Edit { instruction: format!("for apply, {instruction}"), block });
        } else if entry.action == Action::Update {
            let message = format!("apply would refuse this override; {instruction} {block}");
            entry.warn(codes::APPLY_WOULD_REFUSE, message, resource.document.locate_field("/spec/override"));
        }
    }
}
