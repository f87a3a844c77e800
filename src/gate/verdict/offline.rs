//! Judges a Schema without a registry, by treating its versions in the base as the subject's history.
//!
//! The operator's engine compares the texts, `rules` decides the verdict, and this module records it in the report.
//!
//! Lists of versions are oldest first.

use super::change::{Action, Change};
use super::details::EntryDetails;
use super::{consumer_impact, offer, preflight};
use crate::api::{Level, ReadyWhen, Reason, Schema, SchemaType};
use crate::codes;
use crate::compat::advice::{AddedNumbers, Loss};
use crate::compat::model::profile::Profile;
use crate::compat::verdicts::Answer;
use crate::gate::compare::drafts;
use crate::gate::compare::invalid;
use crate::gate::compare::locations::{location_in_text, location_of_reason};
use crate::gate::compare::reverts::{self, AcceptedTexts};
use crate::gate::compare::rules::{self, EarlierVersions, Facts, NoVerdictReason, OverrideEffect, Verdict};
use crate::gate::counterexample::SearchBudget;
use crate::reconcile::common::messages::advice_status;
use crate::reconcile::common::naming::is_key;
use crate::reconcile::consumer::impact::AffectedConsumer;
use crate::reconcile::history::{History, next_group};
use crate::reconcile::schema::Evaluation;
use crate::reconcile::schema::contract;
use crate::reconcile::schema::evaluate::ComparisonInput;
use crate::reconcile::schema::overrides::FOREIGN_LEVEL;
use crate::reconcile::schema::report::advice::{acknowledges, is_accepted};
use crate::registry::Comparison;
use crate::repository::past::levels;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_new_version, is_same_version};
use crate::repository::past::schema_past::{EarlierSubject, SchemaPast};
use crate::repository::resources::catalog::Snapshot;
use crate::schema::Reading;

/// What the registry is assumed to do.
#[derive(Clone, Copy)]
pub struct Assumptions {
    /// The value of `--level`.
    pub level: Option<Level>,
    /// The compatibility rules of one registry release.
    pub profile: &'static Profile,
    /// Whether any text may be registered already, so that the rules for new ones do not apply.
    pub may_be_registered: bool,
}

/// One Schema to evaluate. Without a base it has no earlier versions, and is only validated.
pub struct SchemaReview<'a> {
    placed: &'a PlacedSchema,
    schema: &'a Schema,
    snapshot: Snapshot,
    past: Option<&'a SchemaPast>,
    assumptions: Assumptions,
}

/// The result of a comparison that is made only to explain a warning.
pub enum Compatibility {
    Compatible,
    Incompatible { first_violation: String },
    Unknown,
}

/// One run of the engine.
struct EngineResult<'a> {
    latest: Option<&'a Version>,
    work: ComparisonInput,
    evaluation: Evaluation,
}

/// Judges a Schema, and records the result in `entry`.
pub fn review_schema(
    placed: &PlacedSchema,
    past: Option<&SchemaPast>,
    assumptions: Assumptions,
    entry: &mut Change,
    searches: &mut SearchBudget,
) {
    let PlacedSchema { catalog, resource, .. } = placed;
    let Some(schema) = resource.schema() else { return };
    match catalog.snapshot(resource, schema) {
        Ok(snapshot) => SchemaReview { placed, schema, snapshot, past, assumptions }.decide_and_record(entry, searches),
        Err(error) => {
            entry.reject(error.reason(), &error, location_of_reason(catalog, resource, error.reason().as_str()))
        }
    }
}

/// The result of a Schema after another past than its own.
pub fn result_of(placed: &PlacedSchema, past: &SchemaPast, assumptions: Assumptions) -> Change {
    let mut entry = preflight::empty_entry(&placed.catalog, &placed.resource);
    review_schema(placed, Some(past), assumptions, &mut entry, &mut SearchBudget::default());
    entry
}

/// Whether a text certainly breaks the level that `placed` has after `versions`, and has no override for that.
pub fn breaks_level(placed: &PlacedSchema, text: &Snapshot, versions: &[Version], assumptions: Assumptions) -> bool {
    let Some(schema) = placed.resource.schema() else { return false };
    let review = SchemaReview { placed, schema, snapshot: text.clone(), past: None, assumptions };
    let (levels, mut work) = (review.levels_to_pass(), review.comparison_with(versions));
    let may_break = |level: &Level| {
        work.level = *level;
        work.may_be_incompatible()
    };
    if !levels.iter().any(may_break) {
        return false;
    }
    let EngineResult { latest, work, evaluation } = review.evaluate_levels(versions, levels);
    evaluation.answer == Answer::Incompatible
        && review.override_effect(latest, &work) == OverrideEffect::Absent
        && placed.catalog.external_reference(text).is_none()
}

/// Whether a text has a loss after `versions` that `placed` neither acknowledges nor overrides.
pub fn loses_data(placed: &PlacedSchema, text: &Snapshot, versions: &[Version], assumptions: Assumptions) -> bool {
    let Some(schema) = placed.resource.schema() else { return false };
    let review = SchemaReview { placed, schema, snapshot: text.clone(), past: None, assumptions };
    let EngineResult { latest, work, evaluation } = review.evaluate_levels(versions, review.levels_to_pass());
    !review.losses_after(versions, &evaluation).is_empty()
        && review.override_effect(latest, &work) == OverrideEffect::Absent
}

/// Whether a text passes after `versions`, with the settings that `placed` has.
pub fn passes_after(placed: &PlacedSchema, text: &Snapshot, versions: &[Version], assumptions: Assumptions) -> bool {
    let Some(schema) = placed.resource.schema() else { return false };
    SchemaReview { placed, schema, snapshot: text.clone(), past: None, assumptions }.passes_after(versions)
}

/// Compares a text with one `old` version, at the levels that `placed` has.
pub fn compare(
    placed: &PlacedSchema,
    text: &Snapshot,
    old: &Version,
    assumptions: Assumptions,
) -> Option<(ComparisonInput, Evaluation)> {
    let review =
        SchemaReview { placed, schema: placed.resource.schema()?, snapshot: text.clone(), past: None, assumptions };
    let result = review.evaluate_levels(std::slice::from_ref(old), review.levels_to_pass());
    Some((result.work, result.evaluation))
}

impl<'a> SchemaReview<'a> {
    /// Returns None if the Schema's text or references cannot be resolved.
    pub fn new(placed: &'a PlacedSchema, past: &'a SchemaPast, assumptions: Assumptions) -> Option<SchemaReview<'a>> {
        Some(SchemaReview {
            placed,
            schema: placed.resource.schema()?,
            snapshot: placed.snapshot()?,
            past: Some(past),
            assumptions,
        })
    }

    fn earlier_versions(&self) -> &'a [Version] {
        self.past.map_or(&[], SchemaPast::versions)
    }

    fn predecessor(&self) -> Option<&'a PlacedSchema> {
        self.past?.predecessors.first()
    }

    fn levels_to_pass(&self) -> Vec<Level> {
        levels::levels_to_pass(self.placed, self.predecessor(), self.assumptions.level)
    }

    pub fn is_unchanged(&self) -> bool {
        self.earlier_versions().last().is_some_and(|latest| !is_new_version(&latest.snapshot, &self.snapshot))
    }

    /// Whether its level, the one that it had, or a policy compares the change with all versions.
    pub fn needs_history(&self, for_policies: impl FnOnce() -> bool) -> bool {
        let former =
            levels::loosened_level(self.placed, self.predecessor(), self.assumptions.level).map(|(old, _)| old);
        let is_transitive = self.levels_to_pass().into_iter().chain(former).any(Level::is_transitive);
        (is_transitive || for_policies()) && !self.is_unchanged()
    }

    /// Whether git history may show that this change is a revert, or follows one.
    pub fn may_involve_revert(&self) -> bool {
        self.accepts_earlier_versions() && !self.is_unchanged()
    }

    pub fn accepts_earlier_versions(&self) -> bool {
        let is_key = is_key(self.schema, &self.snapshot.stored.subject);
        ReadyWhen::accepts_earlier_versions(self.schema.spec.ready_when, is_key)
    }

    /// Whether an earlier commit had this text.
    fn is_in_history(&self) -> bool {
        self.earlier_versions().iter().any(|old| is_same_version(&old.snapshot, &self.snapshot))
    }

    /// The Protobuf numbers that the change adds, which an earlier version may have used for something else.
    pub fn added_numbers(&self) -> Option<AddedNumbers> {
        let (own, latest) = (&self.snapshot.stored, self.earlier_versions().last()?);
        if own.schema_type != SchemaType::Protobuf || self.is_unchanged() {
            return None;
        }
        AddedNumbers::of(&own.text, &latest.snapshot.stored.text).filter(|_| self.levels_to_pass() != [Level::None])
    }

    /// The losses that are not acknowledged. There are none if the text returns to one of the `live` versions.
    fn losses_after(&self, live: &[Version], evaluation: &Evaluation) -> Vec<Loss> {
        let open: Vec<_> = evaluation.open_losses(&self.schema.spec.acknowledge).cloned().collect();
        let registry = || self.placed.catalog.registry_of(&self.placed.resource);
        let is_excused = || {
            live.iter().any(|version| is_same_version(&version.snapshot, &self.snapshot))
                || registry().is_some_and(|registry| registry.spec.disposable == Some(true))
        };
        if open.is_empty() || is_excused() { Vec::new() } else { open }
    }

    /// Like [`losses_after`](Self::losses_after) for the texts in git history, not all of which were registered.
    fn losses(&self, evaluation: &Evaluation) -> Vec<Loss> {
        let open = self.losses_after(&[], evaluation);
        if !open.is_empty() && self.is_in_history() && self.replay_history().has(&self.snapshot) {
            Vec::new()
        } else {
            open
        }
    }

    /// Whether this changes the one text that the base has for its subject, at a level that can reject a text.
    pub fn may_follow_a_rejection(&self) -> bool {
        self.is_registered()
            && !self.is_unchanged()
            && self.past.is_some_and(|past| past.other_latest_versions.is_empty())
            && self.levels_to_pass() != [Level::None]
    }

    /// Compares the Schema with `versions`, at the given level or else at its own.
    pub fn compatibility_with(&self, versions: &[Version], level: Option<Level>) -> Compatibility {
        let levels = match level {
            Some(level) => vec![level],
            None => self.levels_to_pass(),
        };
        let evaluation = self.evaluate_levels(versions, levels).evaluation;
        if !matches!(evaluation.answer, Answer::Compatible | Answer::Incompatible) {
            return Compatibility::Unknown;
        }
        let loss = self.losses_after(versions, &evaluation).into_iter().next().map(|loss| loss.message);
        match evaluation.violations.into_iter().next().map(|violation| violation.message).or(loss) {
            Some(first_violation) => Compatibility::Incompatible { first_violation },
            None => Compatibility::Compatible,
        }
    }

    /// Whether the base declares the Schema under this subject, which implies that the registry has it.
    fn is_registered(&self) -> bool {
        let Some(old) = self.predecessor() else { return false };
        let Some(latest) = self.earlier_versions().last() else { return false };
        // A schema file that registrar.yaml only now includes has not been deployed before.
        let is_newly_declared = old.resource.is_outside_project() && !self.placed.resource.is_outside_project();
        !is_newly_declared && self.placed.has_subject_of(&latest.snapshot)
    }

    fn decide_and_record(&self, entry: &mut Change, searches: &mut SearchBudget) {
        let PlacedSchema { catalog, resource, .. } = self.placed;
        if self.is_unchanged() {
            (entry.action, entry.summary) = if self.is_registered() {
                (Action::Unchanged, String::new())
            } else {
                self.passing_action_and_summary("the same text")
            };
            return;
        }

        // The name of a reference whose text only the registry has.
        let external_reference = self.needed_external_reference();
        if !self.validate(external_reference.is_none(), entry) {
            return;
        }

        let mut result = self.evaluate_against_base(self.earlier_versions());
        let without_drafts = self.leave_out_drafts(&result, entry);
        if let Some(versions) = &without_drafts {
            result = self.evaluate_against_base(versions);
        }
        let EngineResult { latest, work, evaluation } = result;
        let override_effect = self.override_effect(latest, &work);
        let accepted = self.accepted_texts(evaluation.answer);
        let undoes_rejected_commits = accepted.as_ref().is_some_and(|accepted| accepted.ends_with(&self.snapshot));
        let reverted_to = accepted.as_ref().and_then(|accepted| accepted.readable_revert(&self.snapshot));
        let mut losses = self.losses(&evaluation);
        let verdict = rules::decide(&Facts {
            earlier: self.earlier_version_facts(),
            level: work.level,
            answer: evaluation.answer,
            external_reference: external_reference.as_deref(),
            permission: override_effect,
            is_accepted_revert: reverted_to.is_some(),
            loses_data: !losses.is_empty(),
        });
        losses.retain(|_| verdict == Verdict::LosesData);

        let mut details = EntryDetails { catalog, resource, work: Some(&work), entry, searches };
        if let Some(old) = latest {
            details.add_changes_between(&old.snapshot, &self.snapshot);
        }
        self.record_verdict(verdict, &work, details.entry);
        match verdict {
            Verdict::OverrideDenied => return,
            Verdict::Incompatible => {
                self.offer_override(latest, &work, details.entry);
                details.add_violations(evaluation.violations);
            }
            Verdict::LosesData => {
                self.offer_override(latest, &work, details.entry);
                details.add_losses(&losses);
            }
            Verdict::EarlierVersion if !undoes_rejected_commits => {
                self.warn_of_earlier_version(reverted_to, work.level, details.entry)
            }
            Verdict::Compatible if reverted_to.is_none() => {
                self.warn_of_reverted_text(accepted.as_ref(), details.entry)
            }
            _ => {}
        }
        if let Some((accepted, earlier)) = accepted.as_ref().zip(reverted_to)
            && let Some(cause) = accepted.doubt_about(earlier, verdict == Verdict::EarlierVersion)
        {
            let doubt = format!(
                "{cause} may have rejected that text, and git cannot know whether it is registered, so check with --registry"
            );
            match details.entry.findings.iter_mut().find(|finding| finding.code == codes::EARLIER_VERSION) {
                Some(warning) => warning.message += &format!("; {doubt}"),
                None => {
                    let message = format!("this returns to the text in {}; {doubt}", earlier.label);
                    let location = location_in_text(catalog, resource, None);
                    details.entry.warn_tentatively(codes::EARLIER_VERSION, message, location);
                }
            }
        }
        self.review_consumers(latest, override_effect, &work, &mut details);
        // No version is registered, so the advice on a change does not apply.
        if verdict == Verdict::EarlierVersion || undoes_rejected_commits {
            return;
        }

        let acknowledged = &self.schema.spec.acknowledge;
        let mut warnings = evaluation.advice;
        warnings.retain(|advice| !is_accepted(advice, acknowledged) && !losses.iter().any(|loss| loss.is_from(advice)));
        let mut advice: Vec<_> = warnings.iter().map(advice_status).collect();
        advice.retain(|advice| !acknowledged.iter().any(|known| acknowledges(known, advice)));
        details.add_advice(advice);
    }

    /// Returns whether the text is valid, and otherwise rejects it.
    fn validate(&self, has_all_references: bool, entry: &mut Change) -> bool {
        let PlacedSchema { catalog, resource, .. } = self.placed;
        let profile = self.assumptions.profile;
        let may_be_registered = self.assumptions.may_be_registered || self.is_in_history();
        let invalid = invalid::find_first_error(&self.snapshot, profile, has_all_references)
            .or_else(|| (!may_be_registered).then(|| invalid::find_unusable(&self.snapshot, has_all_references))?);
        let Some(invalid) = invalid else { return true };
        let location = location_in_text(catalog, resource, invalid.offset);
        if may_be_registered && invalid.cause == invalid::SchemaErrorCause::RemoteReference {
            entry.warn(codes::REMOTE_REFERENCE, invalid.message, location);
            return true;
        }
        entry.reject(Reason::InvalidSchema, invalid.message, location);
        false
    }

    /// The first reference without a text here that the comparison needs, for this text or an earlier one.
    fn needed_external_reference(&self) -> Option<String> {
        let catalog = &self.placed.catalog;
        catalog.external_references(&self.snapshot).next()?;
        let of_earlier = |old: &Version| old.placed.catalog.external_reference(&old.snapshot);
        catalog.external_reference(&self.snapshot).or_else(|| self.earlier_versions().iter().find_map(of_earlier))
    }

    /// Whether the fingerprints of a change depend on a reference that only the registry has.
    fn lacks_fingerprints(&self) -> bool {
        self.placed.catalog.external_references(&self.snapshot).next().is_some()
    }

    /// Replays git history, if the change is a revert, or passes although it conflicts with a reverted text.
    fn accepted_texts(&self, answer: Answer) -> Option<AcceptedTexts> {
        let history = self.earlier_versions();
        let conflicts_with = |undone: &Version| {
            matches!(self.compatibility_with(std::slice::from_ref(undone), None), Compatibility::Incompatible { .. })
        };
        let is_needed = || {
            self.is_in_history()
                || (answer == Answer::Compatible && reverts::undone_versions(history).iter().any(conflicts_with))
        };
        (self.may_involve_revert() && is_needed()).then(|| self.replay_history())
    }

    fn replay_history(&self) -> AcceptedTexts {
        AcceptedTexts::of(self.earlier_versions(), &self.snapshot, |version, before| {
            // A later commit may have changed the override, the level or the consumer that kept the text out.
            version.revisions().any(|placed| passes_after(placed, &version.snapshot, before, self.assumptions))
        })
    }

    /// The review of an earlier text, with the settings that `placed` has.
    fn as_committed<'v>(&self, placed: &'v PlacedSchema, version: &Version) -> Option<SchemaReview<'v>> {
        let schema = placed.resource.schema()?;
        Some(SchemaReview {
            placed,
            schema,
            snapshot: version.snapshot.clone(),
            past: None,
            assumptions: self.assumptions,
        })
    }

    fn passes_after(&self, versions: &[Version]) -> bool {
        let EngineResult { latest, work, evaluation } = self.evaluate_levels(versions, self.levels_to_pass());
        let is_held = |old: &Version| {
            let verdicts =
                consumer_impact::judge_change_for_consumers(self.placed, None, &old.snapshot, &self.snapshot);
            verdicts.affected.iter().any(AffectedConsumer::blocks)
        };
        (evaluation.answer == Answer::Compatible
            && self.losses_after(versions, &evaluation).is_empty()
            && !latest.is_some_and(is_held))
            || self.override_effect(latest, &work) == OverrideEffect::Granted
    }

    fn warn_of_earlier_version(&self, earlier: Option<&Version>, level: Level, entry: &mut Change) {
        let Some(Version { label, .. }) = earlier else { return };
        let message = format!(
            "this returns to the version in {label}, but going back is not {level} compatible; the newer version \
             stays the latest, and the next edit must be compatible with it"
        );
        entry.warn(
            codes::EARLIER_VERSION,
            message,
            location_in_text(&self.placed.catalog, &self.placed.resource, None),
        );
    }

    /// Warns if the change conflicts with a reverted text.
    fn warn_of_reverted_text(&self, accepted: Option<&AcceptedTexts>, entry: &mut Change) {
        let Some(reverted) = accepted.and_then(AcceptedTexts::reverted) else { return };
        let Some(conflict) = self.conflict_with_reverted(reverted) else { return };
        let message = format!(
            "{conflict}; that version was reverted in git, but its data may exist, so make this change compatible with it too"
        );
        let location = location_in_text(&self.placed.catalog, &self.placed.resource, None);
        entry.warn(codes::BREAKS_REVERTED_VERSION, message, location);
    }

    /// The first violation against a reverted text, or the first loss that the revert did not have itself.
    fn conflict_with_reverted(&self, reverted: &Version) -> Option<String> {
        let versions = std::slice::from_ref(reverted);
        let evaluation = self.evaluate_levels(versions, self.levels_to_pass()).evaluation;
        if evaluation.answer == Answer::Incompatible {
            return evaluation.violations.into_iter().next().map(|violation| violation.message);
        }
        let (_, of_revert) =
            compare(self.placed, &self.earlier_versions().last()?.snapshot, reverted, self.assumptions)?;
        let mut losses = self.losses_after(versions, &evaluation).into_iter();
        losses.find(|loss| !loss.is_among(of_revert.losses.iter())).map(|loss| loss.message)
    }

    fn earlier_version_facts(&self) -> EarlierVersions<'a> {
        let Some(SchemaPast { past, predecessors, .. }) = self.past else { return EarlierVersions::NoBase };
        match past {
            EarlierSubject::Versions(_) => EarlierVersions::Version,
            EarlierSubject::Unknown(why) => EarlierVersions::Unknown(why),
            EarlierSubject::Absent if predecessors.is_empty() => EarlierVersions::Nothing,
            EarlierSubject::Absent => EarlierVersions::InvalidText,
        }
    }

    fn override_effect(&self, latest: Option<&Version>, work: &ComparisonInput) -> OverrideEffect {
        let PlacedSchema { catalog, resource, subject, .. } = self.placed;
        let Some(request) = &self.schema.spec.breaking_change else { return OverrideEffect::Absent };
        let Some(old) = latest else { return OverrideEffect::Absent };
        if self.lacks_fingerprints() {
            return OverrideEffect::Unknown;
        }
        match offer::override_names_change(request, &self.snapshot, &old.snapshot, work) {
            None => OverrideEffect::Unknown,
            Some(false) => OverrideEffect::Absent,
            Some(true) if preflight::overrides_foreign_level(catalog, resource, subject) => OverrideEffect::Denied,
            Some(true) => OverrideEffect::Granted,
        }
    }

    /// Sets an entry's action and summary, and adds the error of a verdict that has no violations.
    fn record_verdict(&self, verdict: Verdict<'_>, work: &ComparisonInput, entry: &mut Change) {
        let PlacedSchema { catalog, resource, .. } = self.placed;
        let level = work.level;
        if matches!(verdict, Verdict::Incompatible | Verdict::Overridden) {
            entry.broken_level = Some(level);
        }
        (entry.action, entry.summary) = match verdict {
            Verdict::OnlyValidated => (Action::Valid, String::new()),
            Verdict::New => (Action::Create, "new".to_owned()),
            Verdict::Repaired => (Action::Create, "new; its text in the base is not valid".to_owned()),
            Verdict::AcceptedAtNone => self.passing_action_and_summary("changed; the level is NONE"),
            Verdict::Compatible => self.passing_action_and_summary(&format!("{level} compatible")),
            Verdict::EarlierVersion => self.passing_action_and_summary("returns to an earlier version"),
            Verdict::Overridden => {
                self.passing_action_and_summary(&format!("not {level} compatible, but permitted by spec.override"))
            }
            Verdict::Incompatible => (Action::Rejected, format!("not {level} compatible")),
            Verdict::LosesData => (Action::Rejected, String::new()),
            Verdict::OverrideDenied => {
                entry.reject(Reason::AccessDenied, FOREIGN_LEVEL, resource.document.locate_field("/spec/override"));
                return;
            }
            Verdict::NotChecked(obstacle) => {
                entry.reject(
                    codes::NOT_CHECKED,
                    describe_obstacle(obstacle, work.profile),
                    location_in_text(catalog, resource, None),
                );
                (Action::Unknown, format!("not checked at {level}"))
            }
        };
        let is_at_default = level == Level::Backward
            && matches!(verdict, Verdict::Compatible | Verdict::Incompatible | Verdict::LosesData);
        entry.is_level_assumed =
            is_at_default && levels::is_level_assumed(self.placed, self.predecessor(), self.assumptions.level);
    }

    /// The action and summary of a Schema that passed a comparison.
    fn passing_action_and_summary(&self, verdict: &str) -> (Action, String) {
        if self.is_registered() {
            return (Action::Update, verdict.to_owned());
        }
        let label = self.earlier_versions().last().map_or("", |latest| &latest.label);
        let summary = match self.predecessor() {
            Some(old) => format!("new; compared with {}: {verdict}", old.resource.document.file_name()),
            None => format!("added again; compared with {label}: {verdict}"),
        };
        (Action::Create, summary)
    }

    fn offer_override(&self, latest: Option<&Version>, work: &ComparisonInput, entry: &mut Change) {
        let Some(old) = latest else { return };
        let fingerprints =
            offer::fingerprints_of_change(&self.snapshot, &old.snapshot, work).filter(|_| !self.lacks_fingerprints());
        entry.offer = fingerprints
            .and_then(|pair| offer::build_override_offer(&self.placed.resource, &self.placed.subject, pair));
    }

    /// Reports the consumers that the change affects, and those that cannot be checked.
    fn review_consumers(
        &self,
        latest: Option<&Version>,
        override_effect: OverrideEffect,
        work: &ComparisonInput,
        details: &mut EntryDetails<'_>,
    ) {
        let latest = latest.filter(|old| self.placed.has_subject_of(&old.snapshot));
        if let Some(old) = latest
            && details.entry.action != Action::Unknown
        {
            let verdicts = consumer_impact::judge_change_for_consumers(
                self.placed,
                self.predecessor(),
                &old.snapshot,
                &self.snapshot,
            );
            // `Denied` only forbids lowering another namespace's level. Bypassing a consumer lowers no level.
            let is_overridden = matches!(override_effect, OverrideEffect::Granted | OverrideEffect::Denied);
            let is_blocked = details.add_consumers(&verdicts.affected, is_overridden);
            if is_blocked {
                self.offer_override(latest, work, details.entry);
            }
            details.add_unknown_consumers(&verdicts, is_overridden);
        }
        if matches!(details.entry.action, Action::Create | Action::Update)
            && let Some(verdicts) = consumer_impact::judge_without_latest(self.placed, latest.is_some(), &self.snapshot)
        {
            // An override names the version that it replaces, which is unknown here.
            let is_overridden = false;
            details.add_unknown_consumers(&verdicts, is_overridden);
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

    /// Warns of each draft that a rejected change breaks, and returns the other versions. None without such a draft.
    ///
    /// A [draft](drafts) is an old text in git that the base's latest text breaks too, so both cannot be registered.
    fn leave_out_drafts(&self, result: &EngineResult<'_>, entry: &mut Change) -> Option<Vec<Version>> {
        let level = result.work.level;
        if result.evaluation.answer != Answer::Incompatible || !level.is_transitive() {
            return None;
        }
        let versions = self.earlier_versions();
        let (latest, older) = versions.split_last()?;
        let base = self.as_committed(&latest.placed, latest)?;

        let mut kept = Vec::new();
        for (position, old) in older.iter().enumerate() {
            let is_enforced = drafts::was_enforced_since(versions, position, level, self.placed);
            if is_enforced && let Some(violation) = self.violation_shared_with(&base, old, level) {
                let message = format!(
                    "{violation}; the base has this violation too, so one of those two texts was never registered; to \
                     be sure, check with --registry"
                );
                entry.warn(
                    codes::DRAFT_IN_HISTORY,
                    message,
                    location_in_text(&self.placed.catalog, &self.placed.resource, None),
                );
            } else if drafts::was_reverted_and_overridden(versions, position)
                && let Some(violation) = self.violation_shared_with(&base, old, level)
            {
                let message = format!(
                    "{violation}; that text was reverted, and an override has since permitted this; if the registry \
                     still has it as a version, it rejects this change, so check with --registry"
                );
                let location = location_in_text(&self.placed.catalog, &self.placed.resource, None);
                entry.warn_tentatively(codes::DRAFT_IN_HISTORY, message, location);
            } else {
                kept.push(old.clone());
            }
        }
        kept.push(latest.clone());
        (kept.len() < versions.len()).then_some(kept)
    }

    /// The first violation against `old`, if `base` has all of them too.
    fn violation_shared_with(&self, base: &SchemaReview<'_>, old: &Version, level: Level) -> Option<String> {
        let violations = |review: &SchemaReview<'_>| {
            review.evaluate_levels(std::slice::from_ref(old), vec![level]).evaluation.violations
        };
        let own = violations(self);
        let first = own.first()?;
        let of_base = violations(base);
        // Compare messages, which name the field. Paths such as /fields/2 shift when an unrelated field is added.
        let are_all_old =
            own.iter().all(|new| of_base.iter().any(|known| known.rule == new.rule && known.message == new.message));
        are_all_old.then(|| first.message.clone())
    }

    /// The engine's input, without a level.
    fn comparison_with(&self, versions: &[Version]) -> ComparisonInput {
        let Snapshot { stored, references, .. } = self.snapshot.clone();
        ComparisonInput {
            is_key: is_key(self.schema, &stored.subject),
            schema_type: stored.schema_type,
            text: stored.text,
            references,
            reading: Reading::New,
            history: self.registry_history(versions),
            level: Level::None,
            profile: self.assumptions.profile,
        }
    }

    /// Evaluates at each level, and stops at the first that the change does not pass.
    fn evaluate_levels<'v>(&self, versions: &'v [Version], levels: Vec<Level>) -> EngineResult<'v> {
        let mut work = self.comparison_with(versions);
        // If every level is NONE, the engine still runs once, for its advice.
        let mut levels = levels.into_iter().filter(|level| *level != Level::None).peekable();
        let mut losses = Vec::new();
        loop {
            work.level = levels.next().unwrap_or(Level::None);
            let mut evaluation = work.evaluate();
            if let Some(declared) = self.snapshot.resource.schema().filter(|_| work.is_key) {
                evaluation.name_contract_of_key(&contract::declared(&declared.spec));
            }
            evaluation.add_losses(losses);
            if levels.peek().is_none() || evaluation.answer != Answer::Compatible {
                return EngineResult { latest: versions.last(), work, evaluation };
            }
            losses = evaluation.losses;
        }
    }

    /// Builds the history that the registry would compare this Schema with, including its compatibility groups.
    fn registry_history(&self, versions: &[Version]) -> History {
        let settings = levels::subject_settings(self.placed, self.predecessor());
        // With `compatibilityGroup`, only versions with the same value of this metadata property are compared.
        let property = Comparison::of(&settings).group;
        let mut group = None;
        let registered = versions.iter().map(|version| {
            let Snapshot { mut stored, references, .. } = version.snapshot.clone();
            // A version has the group that the settings of its own revision gave it.
            if let Some(property) = &property {
                let settings = levels::subject_settings(&version.placed, None);
                let metadata = version.placed.resource.schema().and_then(declared_metadata);
                group = next_group(&settings, property, metadata.as_ref(), group.take());
                stored.properties.remove(property);
                if let Some(group) = &group {
                    stored.properties.insert(property.clone(), group.clone());
                }
            }
            (format!("the version in {}", version.label), stored, references)
        });
        History::from_versions(registered).compared_under(&settings, declared_metadata(self.schema).as_ref())
    }
}

fn declared_metadata(schema: &Schema) -> Option<serde_json::Value> {
    contract::declared(&schema.spec).remove("metadata")
}

fn describe_obstacle(obstacle: NoVerdictReason<'_>, profile: &Profile) -> String {
    let cause = match obstacle {
        NoVerdictReason::IncompleteBase(why) => return why.to_owned(),
        NoVerdictReason::ExternalReference(name) => format!("only the registry has the text of reference {name:?}"),
        NoVerdictReason::OverrideFingerprints => {
            "the fingerprints in spec.override depend on referenced version numbers".to_owned()
        }
        NoVerdictReason::UnknownRules => format!("the rules of {} give no verdict for this change", profile.name),
    };
    format!("{cause}; check it with --registry")
}
