//! Adapts the operator's remedies to `apply`, which keeps no status. No IO.

use crate::api::Reason;
use crate::gate::verdict::change::Edit;
use crate::gate::verdict::offer::missing_level;
use crate::gate::verdict::preflight::CheckedResources;
use crate::reconcile::dry_run::one_shot::Predictions;
use crate::reconcile::dry_run::prediction::Prediction;
use crate::repository::past::revision::Revision;

const FOR_JAVA_VARIANT: &str =
    "to add this text after it, set adoption: IfAdditive, and give that producer auto.register.schemas=false";

/// Replaces the operator's remedies, which name `spec.adoption` and new resources, with those of the command line.
pub fn reword_adoption_problems(predictions: &mut Predictions, remedy: impl Fn(Reason) -> String) {
    for Prediction { verdict, adoption_problem, .. } in predictions.values_mut() {
        if let Some(problem) = adoption_problem {
            let remedy = match verdict.reason {
                Reason::NotAdopted if problem.is_java_variant => FOR_JAVA_VARIANT.to_owned(),
                reason => remedy(reason),
            };
            verdict.message = format!("{}; {remedy}{}", problem.cause, problem.command);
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

/// Adds the level that has to be declared to each override that is offered. `is_live` says whether a registry has given
/// the verdicts.
pub fn add_levels_to_offers(head: &Revision, checked: &mut CheckedResources, is_live: bool) {
    for (resource, entry) in checked {
        if let Some(Edit { instruction, block }) = missing_level(head, resource, entry, is_live)
            && let Some(offer) = &mut entry.offer
        {
            offer.level = Some(Edit { instruction: format!("for apply, {instruction}"), block });
        }
    }
}
