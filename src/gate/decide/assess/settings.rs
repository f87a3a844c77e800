//! Assesses a registry resource by the plans for its `spec.global` and `spec.levels`.

use super::details::Details;
use crate::codes::Code;
use crate::gate::decide::assessment::Assessment;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::settings::GlobalPlan;

/// A resource without such a plan is merely valid.
pub fn assess(facts: &ResourceFacts<'_>) -> Assessment {
    let settings = &facts.settings;
    let at = |pointer| facts.resource.document.locate_field(pointer);
    let of_global = settings.expected_of_global().map_or(Action::Valid, Action::of);
    let (mut findings, mut changes) = (Vec::new(), Vec::new());
    let mut global_summary = None;
    match &settings.global {
        None => {}
        Some(GlobalPlan::Denied(denial)) => {
            findings.push(Diagnostic::error(denial.reason, &denial.message, at("/spec/global")))
        }
        Some(GlobalPlan::Compared { changes: differences, prediction, warnings, .. }) => {
            findings.extend(warnings.iter().map(|warning| Diagnostic::from_warning(warning, at("/spec/global"))));
            changes.extend(differences.iter().map(|difference| format!("~ {difference}")));
            let verdict = prediction.as_ref().map(|prediction| &prediction.verdict).filter(|_| of_global.stops());
            findings
                .extend(verdict.map(|verdict| Details { facts, work: None }.error(verdict.reason, &verdict.message)));
            global_summary = (of_global == Action::Update).then_some("would apply spec.global");
        }
    }
    match &settings.levels {
        None => {}
        Some(Err(denial)) => findings.push(Diagnostic::error(denial.reason, &denial.message, at("/spec/levels"))),
        Some(Ok(plan)) => {
            findings.extend(
                plan.problems.iter().map(|why| Diagnostic::warning(Code::LevelsNotApplied, why, at("/spec/levels"))),
            );
            findings.extend(plan.warnings.iter().map(|warning| Diagnostic::from_warning(warning, at("/spec/levels"))));
        }
    }
    changes.extend(settings.level_changes().iter().map(|(subject, change)| format!("~ {subject}: {change}")));

    let (action, summary) = match (&settings.levels, settings.level_changes(), global_summary) {
        (Some(Err(_)), _, global) => (Action::Rejected, global.unwrap_or_default().to_owned()),
        (_, [], global) => (of_global, global.unwrap_or_default().to_owned()),
        (_, _, Some(global)) => (Action::Update, format!("{global} and spec.levels")),
        (_, _, None) => (Action::Update, "would apply spec.levels".to_owned()),
    };
    Assessment {
        action,
        summary: summary.into(),
        findings,
        changes,
        loosenings: facts.loosenings(),
        ..Assessment::default()
    }
}
