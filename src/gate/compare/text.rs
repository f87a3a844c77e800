//! Predicts what a registry would say about a Schema's text, from its versions in the base.

use std::sync::Arc;

use super::consumers::ConsumerImpact;
use super::engine::{Assumptions, EngineResult, SchemaReview, compare, passes_after};
use super::fingerprints::{Fingerprints, fingerprints_of_change};
use super::invalid::{SchemaError, SchemaErrorCause};
use super::reverts::AcceptedTexts;
use super::rules::{EarlierVersions, Outcome, OverrideEffect, Situation};
use super::{consumers, drafts, invalid, reverts, rules};
use crate::api::Level;
use crate::compat::advice::Loss;
use crate::compat::model::finding_id::FindingId;
use crate::compat::verdicts::Answer;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::reconcile::InputError;
use crate::reconcile::interface::{ComparisonInput, Evaluation, ExpectedAction, Explained, is_accepted};
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_same_version};
use crate::repository::past::schema_past::{EarlierSubject, SchemaPast};
use crate::repository::resources::catalog::Snapshot;

pub struct TextComparison {
    /// None if the text is only validated, for lack of a base.
    pub expected: Option<ExpectedAction>,
    /// Whether the base declares the Schema under this subject, which implies that the registry has it.
    pub is_registered: bool,
    pub text: Text,
}

pub enum Text {
    Unresolved(InputError),
    Invalid(SchemaError),
    /// It is the latest one of the base.
    Same,
    Changed(Box<ChangedText>),
}

pub struct ChangedText {
    pub outcome: Outcome,
    /// The input of the engine's last run.
    pub work: Arc<ComparisonInput>,
    /// The latest version and this one.
    pub old: Option<Snapshot>,
    pub new: Snapshot,
    /// A `$ref` to a URL, which the registry may have fetched.
    pub remote_reference: Option<SchemaError>,
    /// The name of a reference whose text only the registry has.
    pub external_reference: Option<String>,
    /// The texts in git history that were left out.
    pub drafts: Vec<Draft>,
    pub violations: Vec<Explained>,
    /// Empty unless they are the reason for the outcome.
    pub losses: Vec<Loss>,
    /// Those of `losses` for which only `check` fails.
    pub questions: Vec<Loss>,
    /// Without that which is acknowledged, or is one of the losses.
    pub advice: Vec<Warning>,
    /// The subject's policy, if that lets no override pass the broken level.
    pub policy_without_override: Option<&'static str>,
    /// What an override has to name. None unless the change is incompatible.
    pub fingerprints: Option<Fingerprints>,
    pub revert: Option<Revert>,
    /// How a passing change breaks a text that was reverted.
    pub conflict_with_reverted: Option<Conflict>,
    pub consumers: ConsumerImpact,
}

/// An old text that the base's latest text breaks too, so that both cannot be registered.
pub struct Draft {
    pub violation: Sentence,
    /// Whether an override has permitted that break after a revert.
    pub is_overridden: bool,
}

/// A break of a text that was reverted. The registry may still have that text as its latest version.
pub struct Conflict {
    /// The first violation or loss.
    pub message: Sentence,
    /// It stands for all of them.
    pub id: FindingId,
    pub losses: Vec<Loss>,
    /// The broken level, and what an override has to name.
    pub override_for: Option<(Level, Fingerprints)>,
}

/// The return to a text that was accepted before.
pub struct Revert {
    /// The revision that had it.
    pub label: String,
    /// Whether every commit since then was rejected.
    pub undoes_rejected_commits: bool,
    /// What may have kept that text out of the registry.
    pub doubt: Option<&'static str>,
}

impl TextComparison {
    pub fn of(placed: &PlacedSchema, past: Option<&SchemaPast>, assumptions: Assumptions) -> Option<TextComparison> {
        let schema = placed.resource.schema()?;
        let (is_registered, text) = match placed.catalog.snapshot(&placed.resource, schema) {
            Ok(snapshot) => {
                let review = SchemaReview { placed, schema, snapshot, past, assumptions };
                (review.is_registered(), review.text())
            }
            Err(error) => (false, Text::Unresolved(error)),
        };
        Some(TextComparison { expected: text.expected(is_registered), is_registered, text })
    }

    pub fn changed(&self) -> Option<&ChangedText> {
        if let Text::Changed(changed) = &self.text { Some(changed) } else { None }
    }

    /// Whether its level, a loss or a consumer stops it.
    pub fn is_incompatible(&self) -> bool {
        self.expected == Some(ExpectedAction::Incompatible)
    }

    /// Whether it is known to break nothing.
    pub fn fits(&self) -> bool {
        !matches!(self.expected, Some(ExpectedAction::Incompatible | ExpectedAction::Unknown))
    }

    pub fn loses_data(&self) -> bool {
        self.changed().is_some_and(|changed| changed.outcome == Outcome::LosesData)
    }

    /// The level that the change breaks, whether or not an override permits that.
    pub fn broken_level(&self) -> Option<Level> {
        let changed = self.changed()?;
        matches!(changed.outcome, Outcome::Incompatible | Outcome::Overridden).then_some(changed.work.level)
    }
}

impl Text {
    fn expected(&self, is_registered: bool) -> Option<ExpectedAction> {
        let changed = match self {
            Text::Unresolved(_) | Text::Invalid(_) => return Some(ExpectedAction::Invalid),
            Text::Same if is_registered => return Some(ExpectedAction::Unchanged),
            Text::Same => return Some(ExpectedAction::Create),
            Text::Changed(changed) => changed,
        };
        Some(match changed.outcome {
            Outcome::OverrideDenied => ExpectedAction::Blocked,
            Outcome::Incompatible | Outcome::LosesData => ExpectedAction::Incompatible,
            _ if changed.consumers.blocks() => ExpectedAction::Incompatible,
            Outcome::NotChecked(_) => ExpectedAction::Unknown,
            _ if changed.consumers.may_block() => ExpectedAction::Unknown,
            Outcome::OnlyValidated => return None,
            _ if is_registered => ExpectedAction::Update,
            _ => ExpectedAction::Create,
        })
    }
}

impl SchemaReview<'_> {
    fn text(&self) -> Text {
        if self.is_unchanged() {
            return Text::Same;
        }
        let external_reference = self.needed_external_reference();
        let has_all_references = external_reference.is_none();
        let may_be_registered = self.assumptions.may_be_registered || self.is_in_history();
        let error = invalid::find_first_error(&self.snapshot, self.assumptions.profile, has_all_references)
            .or_else(|| (!may_be_registered).then(|| invalid::find_unusable(&self.snapshot, has_all_references))?);
        match error {
            Some(error) if !may_be_registered || error.cause != SchemaErrorCause::RemoteReference => {
                Text::Invalid(error)
            }
            remote_reference => Text::Changed(Box::new(self.changed_text(remote_reference, external_reference))),
        }
    }

    fn changed_text(&self, remote_reference: Option<SchemaError>, external_reference: Option<String>) -> ChangedText {
        let with_drafts = self.evaluate_against_base(self.earlier_versions());
        let (drafts, other_versions) = self.split_off_drafts(&with_drafts);
        let EngineResult { latest, work, evaluation } =
            if drafts.is_empty() { with_drafts } else { self.evaluate_against_base(&other_versions) };

        let accepted = self.accepted_texts();
        let reverted = accepted.as_ref().and_then(AcceptedTexts::reverted);
        let replaced = reverted.filter(|reverted| self.stays_latest(reverted)).or(latest);
        // Some registries make no revert their latest version, so an override may name the reverted text in any case.
        let permission = match self.override_effect(replaced, &work) {
            OverrideEffect::Absent => self.override_effect(reverted, &work),
            effect => effect,
        };
        let reverted_to = accepted.as_ref().and_then(|accepted| accepted.readable_revert(&self.snapshot));
        let mut questions = self.open_questions(&evaluation);
        let losses = self.losses(&evaluation, &questions);
        let mut outcome = rules::outcome(&Situation {
            earlier: self.what_the_base_has(),
            level: work.level,
            answer: evaluation.answer,
            lacks_a_reference: external_reference.is_some(),
            permission,
            is_accepted_revert: reverted_to.is_some(),
            loses_data: !losses.is_empty(),
        });

        let revert = accepted.as_ref().zip(reverted_to).map(|(accepted, earlier)| Revert {
            label: earlier.label.clone(),
            undoes_rejected_commits: accepted.ends_with(&self.snapshot),
            doubt: accepted.doubt_about(earlier, outcome == Outcome::EarlierVersion),
        });
        let mut conflict = match reverted {
            Some(reverted) if outcome == Outcome::Compatible && revert.is_none() => self.conflict_with(reverted),
            _ => None,
        };
        if let Some(permitted) = conflict.take_if(|_| permission == OverrideEffect::Granted)
            && permitted.override_for.is_some()
            && self.override_effect(reverted, &work) == OverrideEffect::Granted
        {
            outcome = Outcome::Overridden;
        }
        let losses = if outcome == Outcome::LosesData { losses } else { Vec::new() };
        questions.retain(|_| !losses.is_empty());
        // The advice on a change does not apply if no version is registered.
        let gets_advice = !matches!(outcome, Outcome::EarlierVersion | Outcome::OverrideDenied)
            && revert.as_ref().is_none_or(|revert| !revert.undoes_rejected_commits);
        let consumers = self.consumer_impact(latest, outcome, permission);
        let is_incompatible = matches!(outcome, Outcome::Incompatible | Outcome::LosesData) || consumers.blocks();
        let policy_without_override = if outcome == Outcome::Incompatible { self.logical_policy() } else { None };
        let can_be_overridden = is_incompatible && policy_without_override.is_none() && !self.lacks_fingerprints();
        let replaced = if can_be_overridden { replaced } else { None };
        ChangedText {
            outcome,
            old: latest.map(|old| old.snapshot.clone()),
            new: self.snapshot.clone(),
            remote_reference,
            external_reference,
            drafts,
            advice: if gets_advice { self.open_advice(&evaluation, &losses) } else { Vec::new() },
            violations: if outcome == Outcome::Incompatible { evaluation.violations } else { Vec::new() },
            losses,
            questions,
            fingerprints: replaced.and_then(|old| fingerprints_of_change(&self.snapshot, &old.snapshot, &work)),
            policy_without_override,
            revert,
            conflict_with_reverted: conflict,
            consumers,
            work: Arc::new(work),
        }
    }

    /// Whether an earlier commit had this text.
    fn is_in_history(&self) -> bool {
        self.earlier_versions().iter().any(|old| is_same_version(&old.snapshot, &self.snapshot))
    }

    /// The first reference without a text here that the comparison needs, for this text or an earlier one.
    fn needed_external_reference(&self) -> Option<String> {
        let catalog = &self.placed.catalog;
        catalog.external_references(&self.snapshot).next()?;
        let of_earlier = |old: &Version| old.placed.catalog.external_reference(&old.snapshot);
        catalog.external_reference(&self.snapshot).or_else(|| self.earlier_versions().iter().find_map(of_earlier))
    }

    fn what_the_base_has(&self) -> EarlierVersions {
        let Some(SchemaPast { past, predecessors, .. }) = self.past else { return EarlierVersions::NoBase };
        match past {
            EarlierSubject::Versions(_) => EarlierVersions::Version,
            EarlierSubject::Unknown(_) => EarlierVersions::Unknown,
            EarlierSubject::Absent if predecessors.is_empty() => EarlierVersions::Nothing,
            EarlierSubject::Absent => EarlierVersions::InvalidText,
        }
    }

    /// Evaluates against each possible latest version, and stops at the first that the change does not pass.
    ///
    /// There are several if the base declares the subject more than once.
    fn evaluate_against_base<'v>(&'v self, versions: &'v [Version]) -> EngineResult<'v> {
        let mut result = self.evaluate_levels(versions, self.levels_to_pass());
        let Some(past) = self.past else { return result };
        for alternative in &past.other_latest_versions {
            if result.evaluation.answer != Answer::Compatible || !self.losses_after(&[], &result.evaluation).is_empty()
            {
                break;
            }
            result = self.evaluate_levels(std::slice::from_ref(alternative), self.levels_to_pass());
        }
        result
    }

    /// Like [`losses_after`](Self::losses_after) for the texts in git history, not all of which were registered.
    fn losses(&self, evaluation: &Evaluation, questions: &[Loss]) -> Vec<Loss> {
        let open = [&self.losses_after(&[], evaluation), questions].concat();
        if !open.is_empty() && self.is_in_history() && self.replay_history().has(&self.snapshot) {
            Vec::new()
        } else {
            open
        }
    }

    fn open_advice(&self, evaluation: &Evaluation, losses: &[Loss]) -> Vec<Warning> {
        let acknowledged = &self.schema.spec.acknowledge;
        let open = evaluation
            .advice
            .iter()
            .filter(|advice| !is_accepted(advice, acknowledged) && !losses.iter().any(|loss| loss.is_from(advice)));
        let is_revert = losses.is_empty() && !evaluation.losses.is_empty() && self.is_in_history();
        let open = open.map(|advice| if is_revert { advice.clone().on_a_revert().warning() } else { advice.warning() });
        let PlacedSchema { catalog, resource, subject, .. } = self.placed;
        let is_settled = |advice: &Warning| {
            advice.code.asks_for_consumers() && catalog.consumers_of(resource, subject).next().is_some()
        };
        open.filter(|advice| !advice.is_acknowledged_by(acknowledged) && !is_settled(advice)).collect()
    }

    fn consumer_impact(
        &self,
        latest: Option<&Version>,
        outcome: Outcome,
        permission: OverrideEffect,
    ) -> ConsumerImpact {
        let latest = latest.filter(|old| self.placed.has_subject_of(&old.snapshot));
        let mut impact = ConsumerImpact::default();
        if matches!(outcome, Outcome::OverrideDenied | Outcome::NotChecked(_) | Outcome::OnlyValidated) {
            return impact;
        }
        if let Some(old) = latest {
            let verdicts = consumers::judge_change(self.placed, self.predecessor(), &old.snapshot, &self.snapshot);
            // `Denied` only forbids lowering another namespace's level. Bypassing a consumer lowers no level.
            impact = verdicts.impact(matches!(
                permission,
                OverrideEffect::Granted | OverrideEffect::Denied | OverrideEffect::OnlyWithinLevel
            ));
        }
        let passes =
            !matches!(outcome, Outcome::Incompatible | Outcome::LosesData) && !impact.blocks() && !impact.may_block();
        if passes && let Some(verdicts) = consumers::judge_without_latest(self.placed, latest.is_some(), &self.snapshot)
        {
            // An override names the version that it replaces, which is unknown here.
            impact.unchecked.extend(verdicts.impact(/* is_overridden */ false).unchecked);
        }
        impact
    }

    /// Replays git history, if the change or its base is a revert.
    fn accepted_texts(&self) -> Option<AcceptedTexts> {
        let is_needed = || self.is_in_history() || reverts::ends_with_a_revert(self.earlier_versions());
        (self.may_involve_revert() && is_needed()).then(|| self.replay_history())
    }

    /// Whether the level has kept the base, which reverts this text, from becoming the latest version.
    fn stays_latest(&self, reverted: &Version) -> bool {
        let Some(base) = self.earlier_versions().last() else { return false };
        let may_be_overridden = base.placed.resource.schema().is_some_and(|it| it.spec.breaking_change.is_some());
        !may_be_overridden
            && compare(&base.placed, &base.snapshot, reverted, self.assumptions)
                .is_some_and(|(_, going_back)| going_back.answer == Answer::Incompatible)
    }

    fn replay_history(&self) -> AcceptedTexts {
        AcceptedTexts::of(self.earlier_versions(), &self.snapshot, |version, before| {
            // A later commit may have changed the override, the level or the consumer that kept the text out.
            version
                .revisions()
                .any(|placed| passes_after(placed, &version.snapshot, before, self.assumptions.for_replay()))
        })
    }

    /// The violations against a reverted text, or the losses that the revert did not have itself.
    fn conflict_with(&self, reverted: &Version) -> Option<Conflict> {
        let versions = std::slice::from_ref(reverted);
        let EngineResult { work, evaluation, .. } = self.evaluate_levels(versions, self.levels_to_pass());
        if evaluation.answer == Answer::Incompatible {
            let can_be_overridden = self.logical_policy().is_none() && !self.lacks_fingerprints();
            let fingerprints = fingerprints_of_change(&self.snapshot, &reverted.snapshot, &work);
            return Some(Conflict {
                id: FindingId::of_all(evaluation.violations.iter().filter_map(|violation| violation.id)),
                message: evaluation.violations.first()?.message.clone(),
                losses: Vec::new(),
                override_for: fingerprints.filter(|_| can_be_overridden).map(|names| (work.level, names)),
            });
        }
        let (_, of_revert) =
            compare(self.placed, &self.earlier_versions().last()?.snapshot, reverted, self.assumptions)?;
        let mut losses = self.losses_after(versions, &evaluation);
        losses.retain(|loss| !loss.is_among(of_revert.losses.iter()));
        let id = FindingId::of_all(losses.iter().map(|loss| &loss.path));
        Some(Conflict { message: losses.first()?.message.clone(), id, losses, override_for: None })
    }

    /// Finds the [drafts] that a rejected change breaks. Also returns the other versions.
    fn split_off_drafts(&self, result: &EngineResult<'_>) -> (Vec<Draft>, Vec<Version>) {
        let (level, versions) = (result.work.level, self.earlier_versions());
        if result.evaluation.answer == Answer::Incompatible
            && level.is_transitive()
            && let Some((latest, older)) = versions.split_last()
            && let Some(base) = SchemaReview::of_text(&latest.placed, &latest.snapshot, self.assumptions)
        {
            let (mut found, mut kept) = (Vec::new(), Vec::new());
            for (position, old) in older.iter().enumerate() {
                let is_enforced = drafts::was_enforced_since(versions, position, level, self.placed);
                if (is_enforced || drafts::was_reverted_and_overridden(versions, position))
                    && let Some(violation) = self.violation_shared_with(&base, old, level)
                {
                    found.push(Draft { violation, is_overridden: !is_enforced });
                } else {
                    kept.push(old.clone());
                }
            }
            kept.push(latest.clone());
            return (found, kept);
        }
        Default::default()
    }

    /// The first violation against `old`, if `base` has all of them too.
    fn violation_shared_with(&self, base: &SchemaReview<'_>, old: &Version, level: Level) -> Option<Sentence> {
        let violations = |review: &SchemaReview<'_>| {
            review.evaluate_levels(std::slice::from_ref(old), vec![level]).evaluation.violations
        };
        let own = violations(self);
        let first = own.first()?;
        let of_base = violations(base);
        let are_all_old = own.iter().all(|new| of_base.iter().any(|known| known.id == new.id));
        are_all_old.then(|| first.message.clone())
    }
}
