//! Reports the parts of the input that the verdicts do not cover.

use std::path::Path;

use super::change::{Action, Change};
use super::result::UnitResult;
use super::review::Review;
use super::{possible, warnings};
use crate::gate::diagnostic::Diagnostic;
use crate::gate::input::conditional_warning::{AffectedSchemas, ConditionalWarning};
use crate::repository::error::CommandError;
use crate::repository::resources::kind::Kind;

/// Collects the findings about everything that the verdicts in `judged` do not cover.
///
/// The most specific ones come last, because a later finding replaces an earlier `FileSkipped` for the same place.
pub fn unchecked_parts(review: &Review<'_>, judged: &[UnitResult]) -> Result<Vec<Diagnostic>, CommandError> {
    let input = review.input;
    let mut findings = relevant_findings(&input.conditional_warnings, judged);
    if let Some(gaps) = &input.gaps {
        findings.extend(relevant_findings(&gaps.conditional_warnings, judged));
    }
    findings.extend(input.warnings.iter().cloned());
    if judged.iter().any(|result| result.count_with_action(Action::Update) > 0) {
        findings.extend(warnings::flux_patch_warnings(&input.flux_kustomizations, &input.applied_deployers));
    }

    // These environments may not be deployed, so their problems become warnings.
    for (unit, file) in &input.possible_units {
        let name = unit.environment.as_deref().unwrap_or_default();
        let own = review.complete(review.judge(unit)?)?;
        findings.extend(possible::unreported_problem(name, file, &own, judged));
    }
    if let Some(gaps) = &input.gaps {
        // A text that returns to an earlier one is probably registered, so it is not known to be a break.
        let base = input.units.iter().find_map(|unit| unit.base.as_ref());
        for mut finding in gaps.findings.iter().cloned() {
            let is_reverted = || base.is_some_and(|base| base.is_reverted(Path::new(&finding.location.file)));
            if finding.found_break.is_some() && is_reverted() {
                finding.found_break = None;
                finding.message += "; this is a revert, which passes if the earlier text is registered";
            }
            findings.push(finding);
        }
    }
    Ok(findings)
}

impl AffectedSchemas {
    fn includes(&self, entry: &Change, environment: Option<&String>) -> bool {
        match self {
            AffectedSchemas::Any => true,
            AffectedSchemas::PlainFiles => entry.is_plain,
            AffectedSchemas::InEnvironment(name) => environment == Some(name),
            AffectedSchemas::NamedIn(text) => {
                entry.subject.as_ref().is_some_and(|subject| text.contains(topic_of(subject)))
            }
        }
    }
}

/// Strips a subject's context and suffix: `:.shop:orders-value` becomes `orders`.
fn topic_of(subject: &str) -> &str {
    let topic = subject.strip_suffix("-value").or(subject.strip_suffix("-key")).unwrap_or(subject);
    topic.rsplit(':').next().unwrap_or(topic)
}

/// Returns the warnings that concern an updated Schema in `judged`.
fn relevant_findings(warnings: &[ConditionalWarning], judged: &[UnitResult]) -> Vec<Diagnostic> {
    let is_updated_schema = |entry: &Change| entry.kind == Kind::Schema && entry.action == Action::Update;
    let mut findings = Vec::new();
    for warning in warnings {
        let is_concerned = |result: &UnitResult| {
            let mut updated = result.all_entries().filter(|entry| is_updated_schema(entry));
            updated.any(|entry| warning.concern.includes(entry, result.environment.as_ref()))
        };
        if judged.iter().any(is_concerned) {
            findings.push(warning.finding.clone());
        }
    }
    findings
}
