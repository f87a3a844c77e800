//! Assesses a Schema by its comparison with the base.

use super::details::{Details, cut_off, need_an_override, summary_of_losses};
use super::policies::PolicyResult;
use super::{affected, corrections};
use crate::api::{Level, Reason};
use crate::codes::Code;
use crate::findings::Field;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::compare::diff;
use crate::gate::compare::invalid::SchemaError;
use crate::gate::compare::rules::{NoVerdictReason, Outcome};
use crate::gate::compare::text::{ChangedText, Conflict, Draft, Revert, Text, TextComparison};
use crate::gate::decide::assessment::Assessment;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::{Action, WantedExample};
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::unit::Facts;
use crate::reconcile::interface::{foreign_level, latest_producers, under_logical_policy};
use crate::repository::formats::pinpoint::Location;
use crate::repository::past::levels;
use crate::repository::past::schema_past::SchemaPast;

pub fn assess(unit: &Facts<'_>, facts: &ResourceFacts<'_>, comparison: &TextComparison) -> Assessment {
    let past = unit.past_of(&facts.resource);
    let changed = comparison.changed();
    let details = Details { facts, work: changed.map(|changed| &changed.work) };
    let is_incompatible = comparison.is_incompatible();
    let summary = summary(comparison, past);
    let policies = facts
        .policies
        .as_ref()
        .map(|answer| PolicyResult { review: &answer.review, needs_registry: answer.needs_registry });
    let block = policies.and_then(|policies| policies.block(is_incompatible.then_some(&summary)));
    let is_blocked_by_policy = block.is_some();
    let (action, summary) = block.unwrap_or((comparison.expected.map_or(Action::Valid, Action::of), summary));

    let (of_text, examples) = match &comparison.text {
        Text::Unresolved(error) => (vec![details.error(error.reason(), error.message())], Vec::new()),
        Text::Invalid(error) => {
            (vec![Diagnostic::error(Reason::InvalidSchema, &error.message, details.at(error.offset))], Vec::new())
        }
        Text::Same => Default::default(),
        Text::Changed(changed) => findings_and_examples(details, changed, past),
    };
    let versions = changed.and_then(|changed| Some((changed.old.as_ref()?, &changed.new)));
    let can_be_overridden = |changed: &&ChangedText| changed.consumers.blocks() || need_an_override(&changed.losses);
    Assessment {
        action,
        summary,
        findings: of_text
            .into_iter()
            .chain(policies.into_iter().flat_map(|policies| policies.findings(details)))
            .collect(),
        changes: versions.and_then(|(old, new)| diff::between_snapshots(old, new)).unwrap_or_default(),
        has_same_text: versions.is_some_and(|(old, new)| old.has_same_text(new) && !old.has_same_references(new)),
        examples,
        override_for: changed.filter(can_be_overridden).and_then(|changed| changed.fingerprints.clone()),
        override_of_reverted: changed.and_then(|changed| changed.conflict_with_reverted.as_ref()?.override_for.clone()),
        broken_consumers: changed.map(|changed| affected::broken(&changed.consumers.affected)).unwrap_or_default(),
        is_incompatible,
        is_blocked_by_policy,
        broken_level: comparison.broken_level(),
        is_level_assumed: changed.is_some_and(|changed| is_level_assumed(unit, facts, changed)),
        is_union: details.is_union(),
        correction: corrections::find(unit, facts, action, is_incompatible),
        ..Assessment::default()
    }
}

fn summary(comparison: &TextComparison, past: Option<&SchemaPast>) -> Sentence {
    // Says what a new subject was compared with.
    let passing = |result: Sentence| match past.filter(|_| !comparison.is_registered) {
        None => result,
        Some(past) => match (past.predecessors.first(), past.latest()) {
            (Some(old), _) => sentence!("new; compared with {}: {result}", old.resource.document.file_name(), result),
            (None, latest) => {
                sentence!("added again; compared with {}: {result}", latest.map_or("", |latest| &latest.label), result)
            }
        },
    };
    let ChangedText { outcome, work, violations, losses, consumers, policy_without_override, .. } =
        match &comparison.text {
            Text::Changed(changed) => &**changed,
            Text::Same if !comparison.is_registered => return passing("the same text".into()),
            Text::Same | Text::Unresolved(_) | Text::Invalid(_) => return Sentence::default(),
        };
    let level = work.level;
    let of_text = match outcome {
        Outcome::OnlyValidated | Outcome::OverrideDenied => Sentence::default(),
        Outcome::New => "new".into(),
        Outcome::Repaired => "new; its text in the base is not valid".into(),
        Outcome::AcceptedAtNone => passing("changed; the level is NONE".into()),
        Outcome::Compatible => passing(sentence!("{level} compatible")),
        Outcome::EarlierVersion => passing("returns to an earlier version".into()),
        Outcome::Overridden => passing(sentence!("not {level} compatible, but permitted by {}", Field::Override)),
        Outcome::Incompatible => sentence!("not {level} compatible{}", cut_off(violations.len(), "violations")),
        Outcome::LosesData => summary_of_losses(losses),
        Outcome::NotChecked(_) => sentence!("not checked at {level}"),
    };
    let is_a_rejection = matches!(outcome, Outcome::Incompatible | Outcome::LosesData);
    let of_policy =
        policy_without_override.map(|policy| format!("; {}", under_logical_policy(policy))).unwrap_or_default();
    of_text + &affected::summary(&consumers.affected, is_a_rejection, consumers.is_overridden) + &of_policy
}

fn findings_and_examples(
    details: Details<'_>,
    changed: &ChangedText,
    past: Option<&SchemaPast>,
) -> (Vec<Diagnostic>, Vec<WantedExample>) {
    let (violations, mut examples) = details.violations(&changed.violations);
    examples.extend(details.lost_value(&changed.losses, &changed.advice));

    let mut findings = Vec::new();
    if let Some(SchemaError { message, offset, .. }) = &changed.remote_reference {
        findings.push(Diagnostic::warning(Code::RemoteReference, message, details.at(*offset)));
    }
    findings.extend(changed.drafts.iter().map(|draft| draft_in_history(draft, details.at(None))));
    findings.extend(error_without_violations(details, changed, past));
    findings.extend(violations);
    findings.extend(details.losses(&changed.losses));
    findings.extend(changed.conflict_with_reverted.as_ref().map(|conflict| breaks_reverted(details, conflict)));
    findings.extend(earlier_version(details, changed));
    findings.extend(affected::findings(details, &changed.consumers.affected, changed.consumers.blocks()));
    findings.extend(affected::unchecked(details, &changed.consumers.unchecked));
    findings.extend(details.advice(&changed.advice, &changed.violations));
    (findings, examples)
}

/// Its lines are those that the registry needs too. An acknowledgement of this code would only silence `check`.
fn breaks_reverted(details: Details<'_>, Conflict { message, id, losses, override_for }: &Conflict) -> Diagnostic {
    let message = sentence!("{message}; that version was reverted in git, but its data may exist", message);
    let edit = Remedy::edit("make this change compatible with it too");
    let lines = details.losses(losses).into_iter().flat_map(|loss| loss.remedies).filter(Remedy::is_acknowledgement);
    let mut remedies = Vec::from_iter([edit].into_iter().chain(lines));
    if losses.is_empty() && override_for.is_none() {
        remedies.push(Remedy::CheckWithRegistry);
    }
    let warning = Diagnostic::warning(Code::BreaksRevertedVersion, message, details.at(None));
    Diagnostic { id: Some(*id), ..warning.with_remedies(remedies) }
}

fn draft_in_history(Draft { violation, is_overridden }: &Draft, location: Location) -> Diagnostic {
    let explanation = if *is_overridden {
        "that text was reverted, and an override has since permitted this; if the registry still has it as a version, it \
         rejects this change, so check with --registry"
    } else {
        "the base has this violation too, so one of those two texts was never registered; to be sure, check with --registry"
    };
    let warning =
        Diagnostic::warning(Code::DraftInHistory, sentence!("{violation}; {explanation}", violation), location);
    warning.tentative_if(*is_overridden)
}

fn error_without_violations(
    details: Details<'_>,
    changed: &ChangedText,
    past: Option<&SchemaPast>,
) -> Option<Diagnostic> {
    let ask_registry = |cause: Sentence| cause + "; " + Remedy::CheckWithRegistry;
    let message = match changed.outcome {
        Outcome::OverrideDenied => {
            let location = details.facts.resource.document.locate_field("/spec/override");
            return Some(Diagnostic::error(Reason::AccessDenied, foreign_level(), location));
        }
        Outcome::NotChecked(NoVerdictReason::IncompleteBase) => past?.past.why_unknown()?.into(),
        Outcome::NotChecked(NoVerdictReason::ExternalReference) => {
            let name = changed.external_reference.as_ref()?;
            ask_registry(sentence!("only the registry has the text of reference {name:?}"))
        }
        Outcome::NotChecked(NoVerdictReason::OverrideFingerprints) => {
            ask_registry(sentence!("the fingerprints in {} depend on referenced version numbers", Field::Override))
        }
        Outcome::NotChecked(NoVerdictReason::UnknownRules) => {
            ask_registry(sentence!("the rules of {} give no verdict for this change", changed.work.profile.name))
        }
        _ => return None,
    };
    Some(Diagnostic::error(Code::NotChecked, message, details.at(None)))
}

/// Warns of a revert that leaves a newer version as the latest, or whose text may never have been registered.
fn earlier_version(details: Details<'_>, changed: &ChangedText) -> Option<Diagnostic> {
    let Revert { label, undoes_rejected_commits, doubt } =
        changed.revert.as_ref().filter(|_| changed.outcome != Outcome::OverrideDenied)?;
    let doubt = doubt.map(|cause| {
        format!("; {cause} may have rejected that text, and git cannot know whether it is registered, so check with --registry")
    });
    if changed.outcome == Outcome::EarlierVersion && !undoes_rejected_commits {
        let message = sentence!(
            "this returns to the version in {label}, but going back is not {} compatible; the newer version stays the \
             latest, and the next edit must be compatible with it; {}{}",
            changed.work.level,
            latest_producers(None),
            doubt.unwrap_or_default()
        );
        return Some(Diagnostic::warning(Code::EarlierVersion, message, details.at(None)));
    }
    let message = format!("this returns to the text in {label}{}", doubt?);
    Some(Diagnostic::warning(Code::EarlierVersion, message, details.at(None)).tentative_if(true))
}

fn is_level_assumed(unit: &Facts<'_>, facts: &ResourceFacts<'_>, changed: &ChangedText) -> bool {
    let predecessor = unit.past_of(&facts.resource).and_then(|past| past.predecessors.first());
    changed.work.level == Level::Backward
        && matches!(changed.outcome, Outcome::Compatible | Outcome::Incompatible | Outcome::LosesData)
        && unit
            .placed(&facts.resource)
            .is_some_and(|placed| levels::is_level_assumed(placed, predecessor, unit.assumptions.level))
}
