//! Chooses the findings of a comparison that apply to this change, and the hint that each violation gets.

use super::assessment::Correction;
use super::case::Case;
use super::diagnostic::Diagnostic;
use super::{producers, resets, wording};
use crate::codes;
use crate::compat::advice::Code;
use crate::gate::facts::pipeline::FirstStep;

pub fn of_comparison(case: &Case<'_>) -> Vec<Diagnostic> {
    let assessed = case.assessed;
    let first_violation = assessed.findings.iter().position(|finding| finding.is_violation);
    let first_loss = assessed.findings.iter().position(|finding| finding.loss.is_some());
    let with_remedy = |(position, finding): (usize, &Diagnostic)| match &assessed.correction {
        // The earlier loss may be registered, so the line of this one comes first.
        Some(Correction::Passes(offer)) if Some(position) == first_loss => {
            finding.clone().with_hint(finding.hint.iter().chain([offer]).cloned().collect::<Vec<_>>().join("; "))
        }
        _ if finding.is_violation => {
            let (hint, fix) = remedy(case, finding, Some(position) == first_violation);
            Diagnostic { hint, fix, ..finding.clone() }
        }
        _ => finding.clone(),
    };
    assessed.findings.iter().enumerate().filter(|(_, finding)| applies(case, &finding.code)).map(with_remedy).collect()
}

fn applies(case: &Case<'_>, code: &str) -> bool {
    // The engine's advice would lead back to a rejected text.
    let is_misleading = case.assessed.offered_correction().is_some() && code.parse::<Code>().is_ok();
    let is_outdated = code == codes::LEVEL_RETAINED && resets::is_known_from_registry(case);
    !is_misleading && !is_outdated && !producers::is_irrelevant(case, code)
}

/// The hint and the diff of a violation.
fn remedy(case: &Case<'_>, violation: &Diagnostic, is_first: bool) -> (Option<String>, Vec<String>) {
    // The engine's edit would undo a change that has passed its own check.
    if let Some(FirstStep { commit, has_override }) = &case.facts.history.first_step {
        let which = if *has_override { ", which has an override," } else { "" };
        return (
            Some(format!("the commits pass one after the other, so apply commit {commit:.8}{which} first")),
            Vec::new(),
        );
    }
    if let Some(offer) = case.assessed.offered_correction() {
        return (is_first.then(|| offer.clone()), Vec::new());
    }
    let is_in_vain =
        case.assessed.is_blocked_by_policy && violation.hint.as_deref().is_some_and(wording::advises_lenient);
    let own = (!is_in_vain).then_some(violation);
    let chosen = match &case.assessed.correction {
        // A hint that leads back to the suspect's text gives way to the one for the text before it, if there is one.
        Some(Correction::Breaks(earlier))
            if earlier.iter().all(|other| other.hint.as_ref() != own.and_then(|own| own.hint.as_ref())) =>
        {
            earlier.iter().find(|other| other.location == violation.location)
        }
        _ => own,
    };
    chosen.map(|chosen| (chosen.hint.clone(), chosen.fix.clone())).unwrap_or_default()
}

/// Warns of a change that keeps the break of a commit which the registry may have rejected.
pub fn kept_break(case: &Case<'_>) -> Option<Diagnostic> {
    let Some(Correction::Breaks(violations)) = &case.assessed.correction else { return None };
    let (suspect, violation) = case.with_past()?.1.suspects.first().zip(violations.first())?;
    // A revert to one of the doubtful texts has a warning that says the same.
    if suspect.is_undone || case.assessed.has_finding(codes::EARLIER_VERSION) {
        return None;
    }
    let message = format!(
        "commit {:.8} was incompatible, and if the registry rejected it, it rejects this change too: {}",
        suspect.hash, violation.message
    );
    let hint = format!(
        "{}; if that commit is registered, acknowledge {} instead; to keep its break, add the override that check \
         --registry prints",
        violation.hint.as_deref().unwrap_or("revert that commit"),
        codes::DRAFT_IN_HISTORY
    );
    Some(Diagnostic::tentative(codes::DRAFT_IN_HISTORY, message, violation.location.clone()).with_hint(hint))
}
