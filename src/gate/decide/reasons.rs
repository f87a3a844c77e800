//! Chooses the findings of a comparison that apply to this change, and the hint that each violation gets.

use super::assessment::Correction;
use super::case::Case;
use super::diagnostic::Diagnostic;
use super::{producers, resets};
use crate::codes::Code;
use crate::findings::Remedy;
use crate::findings::sentence;
use crate::gate::facts::pipeline::FirstStep;

pub fn of_comparison(case: &Case<'_>) -> Vec<Diagnostic> {
    let assessed = case.assessed;
    let first_violation = assessed.findings.iter().position(|finding| finding.code.is_violation());
    let first_loss = assessed.findings.iter().position(|finding| finding.loss.is_some());
    let with_remedy = |(position, finding): (usize, &Diagnostic)| match &assessed.correction {
        // Its own edit leads back to the text of that commit.
        Some(Correction::Passes(offer)) if finding.loss.is_some() => {
            let offer = offer.iter().filter(|_| Some(position) == first_loss).cloned();
            finding.clone().with_remedies(offer.chain([Remedy::IfRegistered(finding.remedies.clone())]))
        }
        _ if finding.code.is_violation() => {
            let (remedies, fix) = remedy(case, finding, Some(position) == first_violation);
            Diagnostic { remedies, fix, ..finding.clone() }
        }
        _ => finding.clone(),
    };
    assessed
        .findings
        .iter()
        .enumerate()
        .filter(|(_, finding)| finding.code.listed().is_none_or(|code| applies(case, code)))
        .map(with_remedy)
        .collect()
}

fn applies(case: &Case<'_>, code: Code) -> bool {
    // The engine's advice would lead back to a rejected text.
    let is_misleading = case.assessed.offered_correction().is_some() && code.is_from_engine();
    let is_outdated = code == Code::LevelRetained && resets::is_known_from_registry(case);
    !is_misleading && !is_outdated && !producers::is_irrelevant(case, code)
}

/// The remedies and the diff of a violation.
fn remedy(case: &Case<'_>, violation: &Diagnostic, is_first: bool) -> (Vec<Remedy>, Vec<String>) {
    // The engine's edit would undo a change that has passed its own check.
    if let Some(FirstStep { commit, has_override }) = &case.facts.history.first_step {
        return (vec![Remedy::ApplyFirst { commit: commit.clone(), has_override: *has_override }], Vec::new());
    }
    if let Some(offer) = case.assessed.offered_correction() {
        return (if is_first { offer.to_vec() } else { Vec::new() }, Vec::new());
    }
    let is_in_vain = case.assessed.is_blocked_by_policy && violation.remedies.iter().any(Remedy::sets_lenient);
    let own = (!is_in_vain).then_some(violation);
    let outcome = |fixed: &Diagnostic| (!fixed.remedies.is_empty()).then_some(fixed.fixed_text);
    let chosen = match &case.assessed.correction {
        // A fix that leads back to the suspect's text gives way to the one for the text before it, if there is one.
        Some(Correction::Breaks(earlier)) if earlier.iter().all(|other| outcome(other) != own.and_then(outcome)) => {
            earlier.iter().find(|other| other.location == violation.location)
        }
        _ => own,
    };
    chosen.map(|chosen| (chosen.remedies.clone(), chosen.fix.clone())).unwrap_or_default()
}

/// Warns of a change that keeps the break of a commit which the registry may have rejected.
pub fn kept_break(case: &Case<'_>) -> Option<Diagnostic> {
    let Some(Correction::Breaks(violations)) = &case.assessed.correction else { return None };
    let (suspect, violation) = case.with_past()?.1.suspects.first().zip(violations.first())?;
    // A revert to one of the doubtful texts has a warning that says the same.
    if suspect.is_undone || case.assessed.has_finding(Code::EarlierVersion) {
        return None;
    }
    let commit = &suspect.hash;
    let message = sentence!(
        "commit {commit:.8} was incompatible, and if the registry rejected it, it rejects this change too: {}",
        violation.message
    );
    let warning = Diagnostic::warning(Code::DraftInHistory, message, violation.location.clone());
    // Without a project file, another tool registers these files, if any does, and at a level that is only a guess.
    let is_unmanaged = case.resource().source.project.as_ref().is_some_and(|it| it.file.as_os_str().is_empty());
    let warning = warning.tentative_if(true).old_if(is_unmanaged && case.assessed.is_level_assumed);
    Some(warning.with_remedies([Remedy::SettleKeptBreak(violation.remedies.clone())]))
}
