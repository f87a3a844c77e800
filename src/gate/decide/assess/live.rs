//! Assesses a resource by the operator's dry run against the registry.

use super::details::{Details, cut_off, has_own_report, need_an_override, summary_of_losses};
use super::policies::PolicyResult;
use super::{affected, consumers};
use crate::api::{Level, Reason};
use crate::codes::Code;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::gate::compare::diff;
use crate::gate::compare::fingerprints::fingerprints_with_references;
use crate::gate::decide::assessment::Assessment;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::resource::{ResourceFacts, estimated_violations};
use crate::gate::facts::unit::Facts;
use crate::reconcile::interface::{AffectedConsumer, Explained, JobOutcome, Prediction};

/// The prediction of the plan, unless the write has failed with another one.
pub fn prediction_of<'a>(unit: &'a Facts<'_>, facts: &'a ResourceFacts<'_>) -> Option<&'a Prediction> {
    match unit.write_of(facts).map(|write| &write.ending) {
        Some(JobOutcome::Failed(prediction)) => Some(prediction),
        _ => facts.prediction.as_deref(),
    }
}

pub fn assess(unit: &Facts<'_>, facts: &ResourceFacts<'_>, prediction: &Prediction) -> Assessment {
    if facts.resource.consumer().is_some() {
        return consumers::live(unit, facts, prediction);
    }
    let details = Details { facts, work: prediction.compared.as_ref() };
    let expected = if facts.questions.is_empty() { Action::of(prediction.expected) } else { Action::Rejected };
    let reason = prediction.verdict.reason;
    let is_rejected = expected == Action::Rejected;
    let losses = &[&prediction.losses[..], &facts.questions].concat();
    let violations = if losses.is_empty() { &prediction.violations[..] } else { &[] };
    let is_comparison_failed = !violations.is_empty()
        || !losses.is_empty()
        || (is_rejected && matches!(reason, Reason::BreaksConsumers | Reason::WaitingForConsumers));
    let has_other_cause = !is_comparison_failed && expected.stops() && reason != Reason::PolicyViolation;
    let consumers = if expected == Action::Unknown { &[][..] } else { &prediction.consumers };
    let is_incompatible = is_comparison_failed || (is_rejected && consumers.iter().any(AffectedConsumer::blocks));

    let of_text = match is_comparison_failed {
        true if losses.is_empty() => prediction.compatibility.clone() + &cut_off(violations.len(), "violations"),
        true => summary_of_losses(losses),
        false if has_other_cause || expected == Action::Unchanged => Sentence::default(),
        false => prediction.plan.clone().unwrap_or_else(|| prediction.verdict.message.clone()),
    };
    // A change that breaks a blocking consumer passes only with an override.
    let summary = of_text + &affected::summary(consumers, is_rejected, /* is_overridden */ !is_rejected);
    // If something else stops the change, such as drift, the policies may have compared the wrong version.
    let policies = (expected.writes() || reason == Reason::PolicyViolation)
        .then_some(PolicyResult { review: &prediction.policies, needs_registry: false });
    let block = policies.and_then(|policies| policies.block(is_incompatible.then_some(&summary)));
    let is_blocked_by_policy = block.is_some();
    let estimate = estimated_violations(prediction);
    let (action, summary) = match details.work.filter(|_| !estimate.is_empty()) {
        Some(work) => (Action::Rejected, summary_of_estimate(work.level, &estimate)),
        None => block.unwrap_or((expected, summary)),
    };

    let advice = current_advice(unit, facts, prediction);
    let (mut findings, mut examples) = details.violations(violations);
    let (estimated, estimated_examples) = details.violations(&estimate);
    findings.extend(details.losses(losses));
    findings.extend(has_other_cause.then(|| details.error(reason, cause_of(facts, prediction))));
    findings.extend(
        prediction
            .earlier_version
            .iter()
            .map(|message| Diagnostic::warning(Code::EarlierVersion, message, details.at(None))),
    );
    findings.extend(affected::findings(details, consumers, is_rejected));
    findings.extend(policies.into_iter().flat_map(|policies| policies.findings(details)));
    findings.extend(details.advice(&advice, violations));
    findings.extend(estimated);
    examples.extend(details.lost_value(losses, &advice).into_iter().chain(estimated_examples));

    let new_version = details.work.filter(|_| prediction.advice.is_some());
    let offered = prediction.offer.as_ref().filter(|_| is_comparison_failed && need_an_override(losses));
    Assessment {
        action,
        summary,
        findings,
        changes: new_version.and_then(|work| diff::of_comparison(work)).unwrap_or_default(),
        has_same_text: new_version.and_then(|work| diff::changes_only_references(work)) == Some(true),
        examples,
        override_for: offered
            .map(|own| details.work.and_then(|work| fingerprints_with_references(work)).unwrap_or(own.clone())),
        broken_consumers: affected::broken(consumers),
        is_incompatible: is_incompatible || !estimate.is_empty(),
        is_blocked_by_policy,
        broken_level: prediction.broken_level,
        is_override_forced: prediction.is_override_forced,
        is_union: details.is_union(),
        loosenings: facts.loosenings(),
        obstacles: prediction.obstacles.clone(),
        ..Assessment::default()
    }
}

/// The operator's remedies for a subject that is not adopted name `spec.adoption`. A pipeline looks in git instead.
fn cause_of(facts: &ResourceFacts<'_>, prediction: &Prediction) -> Sentence {
    let Some((problem, gap)) = prediction.adoption_problem.as_ref().zip(facts.history.gap.clone()) else {
        return prediction.verdict.message.clone();
    };
    let remedy = match prediction.verdict.reason {
        Reason::NotAdopted if problem.is_java_variant => Remedy::AddAfterJavaVariant,
        Reason::NotAdopted => Remedy::Adopt(gap),
        _ => Remedy::ReachLatest(gap),
    };
    sentence!("{}; {remedy}{}", problem.cause, problem.command, remedy)
}

fn summary_of_estimate(level: Level, violations: &[Explained]) -> Sentence {
    let cut_off = cut_off(violations.len(), "violations");
    sentence!(
        "not {level} compatible by the closest known rules; this registry cannot check the change in advance{cut_off}"
    )
}

/// The advice that is reported nowhere else. After a write, that write shows how the registry differs from the files.
fn current_advice(unit: &Facts<'_>, facts: &ResourceFacts<'_>, prediction: &Prediction) -> Vec<Warning> {
    let is_loss = |advice: &Warning| {
        let is_guess = advice.code == Code::RenameWithoutAlias && !facts.questions.is_empty();
        is_guess || prediction.losses.iter().any(|loss| advice.path.as_ref() == Some(&loss.path))
    };
    let on_version =
        prediction.advice.iter().flatten().filter(|advice| !has_own_report(advice.code) && !is_loss(advice));
    let is_written = unit.registration_of(facts).is_some();
    prediction
        .gaps
        .iter()
        .chain(on_version)
        .filter(|advice| !(is_written && advice.code.is_about_a_gap()))
        .cloned()
        .collect()
}
