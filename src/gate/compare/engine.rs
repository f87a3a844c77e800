//! Runs the operator's engine on one Schema, with its versions in the base as the subject's history.
//!
//! Lists of versions are oldest first.

use super::consumers;
use super::fingerprints::override_names_change;
use super::rules::OverrideEffect;
use crate::api::{Level, ReadyWhen, Schema};
use crate::compat::advice::{Additions, Loss};
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::profile::{Policy, Profile};
use crate::compat::verdicts::Answer;
use crate::findings::Sentence;
use crate::reconcile::interface::{
    AffectedConsumer, ComparisonInput, Evaluation, Explained, History, ParsedTexts, borrowed, contract, is_key,
    may_override, next_group,
};
use crate::registry::Comparison;
use crate::repository::past::levels;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_new_version, is_same_version};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;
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
    pub occasion: Occasion,
}

/// Why a text is compared, which decides the losses that count.
#[derive(Clone, Copy, PartialEq)]
pub enum Occasion {
    /// `check` compares one change with its own base, so it can ask its author.
    Review,
    /// The text is about to be registered, perhaps as several changes in one.
    Deployment,
    /// The text is from git history, where the rules for new changes did not apply.
    Replay,
}

impl Assumptions {
    pub fn for_replay(self) -> Assumptions {
        Assumptions { occasion: Occasion::Replay, ..self }
    }
}

/// One Schema to evaluate. Without a base it has no earlier versions, and is only validated.
pub struct SchemaReview<'a> {
    pub(super) placed: &'a PlacedSchema,
    pub(super) schema: &'a Schema,
    pub(super) snapshot: Snapshot,
    pub(super) past: Option<&'a SchemaPast>,
    pub(super) assumptions: Assumptions,
}

/// The result of a comparison that is made only to explain a warning.
pub enum Compatibility {
    Compatible,
    Incompatible(Break),
    Unknown,
}

/// The first violation of a change, or else its first loss.
pub struct Break {
    pub id: FindingId,
    pub message: Sentence,
}

impl Break {
    pub fn first_of(violations: &[Explained], losses: &[Loss]) -> Option<Break> {
        match violations.first() {
            Some(violation) => Some(Break { id: violation.id?, message: violation.message.clone() }),
            None => losses.first().map(|loss| Break { id: loss.id(), message: loss.message.clone() }),
        }
    }
}

/// One run of the engine.
pub(super) struct EngineResult<'a> {
    pub latest: Option<&'a Version>,
    pub work: ComparisonInput,
    pub evaluation: Evaluation,
}

/// Whether a text certainly breaks the level that `placed` has after `versions`, and has no override for that.
pub fn breaks_level(
    placed: &PlacedSchema,
    text: &Snapshot,
    versions: &[Version],
    assumptions: Assumptions,
    parsed: &mut ParsedTexts,
) -> bool {
    let Some(review) = SchemaReview::of_text(placed, text, assumptions) else { return false };
    review.rejected_by_level(versions, parsed).is_some_and(|work| {
        review.override_effect(versions.last(), &work) == OverrideEffect::Absent
            && placed.catalog.external_reference(text).is_none()
    })
}

/// Whether a text has a loss after `versions` that `placed` neither acknowledges nor overrides.
pub fn loses_data(placed: &PlacedSchema, text: &Snapshot, versions: &[Version], assumptions: Assumptions) -> bool {
    let Some(review) = SchemaReview::of_text(placed, text, assumptions) else { return false };
    let EngineResult { latest, work, evaluation } = review.evaluate_levels(versions, review.levels_to_pass());
    !review.losses_after(versions, &evaluation).is_empty()
        && review.override_effect(latest, &work) == OverrideEffect::Absent
}

/// Whether a text passes after `versions`, with the settings that `placed` has.
pub fn passes_after(placed: &PlacedSchema, text: &Snapshot, versions: &[Version], assumptions: Assumptions) -> bool {
    let Some(review) = SchemaReview::of_text(placed, text, assumptions) else { return false };
    // Nobody would read the hints.
    if let Some(work) = review.rejected_by_level(versions, &mut ParsedTexts::default()) {
        return review.override_effect(versions.last(), &work) == OverrideEffect::Granted;
    }
    let EngineResult { latest, work, evaluation } = review.evaluate_levels(versions, review.levels_to_pass());
    let is_held = |old: &Version| {
        consumers::judge_change(placed, None, &old.snapshot, text).affected.iter().any(AffectedConsumer::blocks)
    };
    (evaluation.answer == Answer::Compatible
        && review.losses_after(versions, &evaluation).is_empty()
        && !latest.is_some_and(is_held))
        || review.override_effect(latest, &work) == OverrideEffect::Granted
}

/// Compares a text with one `old` version, at the levels that `placed` has.
pub fn compare(
    placed: &PlacedSchema,
    text: &Snapshot,
    old: &Version,
    assumptions: Assumptions,
) -> Option<(ComparisonInput, Evaluation)> {
    let review = SchemaReview::of_text(placed, text, assumptions)?;
    let result = review.evaluate_levels(std::slice::from_ref(old), review.levels_to_pass());
    Some((result.work, result.evaluation))
}

impl<'a> SchemaReview<'a> {
    /// Returns None if the Schema's text or references cannot be resolved.
    pub fn new(placed: &'a PlacedSchema, past: &'a SchemaPast, assumptions: Assumptions) -> Option<SchemaReview<'a>> {
        let (schema, snapshot) = placed.resource.schema().zip(placed.snapshot())?;
        Some(SchemaReview { placed, schema, snapshot, past: Some(past), assumptions })
    }

    /// The review of any text, with the settings that `placed` has.
    pub(super) fn of_text(
        placed: &'a PlacedSchema,
        text: &Snapshot,
        assumptions: Assumptions,
    ) -> Option<SchemaReview<'a>> {
        Some(SchemaReview {
            placed,
            schema: placed.resource.schema()?,
            snapshot: text.clone(),
            past: None,
            assumptions,
        })
    }

    pub(super) fn earlier_versions(&self) -> &'a [Version] {
        self.past.map_or(&[], SchemaPast::versions)
    }

    pub(super) fn predecessor(&self) -> Option<&'a PlacedSchema> {
        self.past?.predecessors.first()
    }

    pub(super) fn levels_to_pass(&self) -> Vec<Level> {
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

    /// What the change adds that an earlier version may have used for something else.
    pub fn additions(&self) -> Option<Additions> {
        let (own, latest) = (&self.snapshot, &self.earlier_versions().last()?.snapshot);
        if self.is_unchanged() || own.stored.schema_type != latest.stored.schema_type {
            return None;
        }
        let (references, old_references) = (borrowed(&own.references), borrowed(&latest.references));
        Additions::of(own.stored.schema_type, (&own.stored.text, &references), (&latest.stored.text, &old_references))
            .filter(|_| self.levels_to_pass() != [Level::None])
    }

    /// The losses that are not acknowledged. There are none if the text returns to one of the `live` versions.
    pub(super) fn losses_after(&self, live: &[Version], evaluation: &Evaluation) -> Vec<Loss> {
        let is_replay = self.assumptions.occasion == Occasion::Replay;
        let open: Vec<_> = evaluation.open_losses(&self.schema.spec.acknowledge, is_replay).cloned().collect();
        let is_excused =
            || live.iter().any(|version| is_same_version(&version.snapshot, &self.snapshot)) || self.is_disposable();
        if open.is_empty() || is_excused() { Vec::new() } else { open }
    }

    pub(super) fn is_disposable(&self) -> bool {
        self.placed.catalog.registry_of(&self.placed.resource).is_some_and(|it| it.spec.disposable == Some(true))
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
        let losses = self.losses_after(versions, &evaluation);
        Break::first_of(&evaluation.violations, &losses).map_or(Compatibility::Compatible, Compatibility::Incompatible)
    }

    /// Whether the base declares the Schema under this subject, which implies that the registry has it.
    pub(super) fn is_registered(&self) -> bool {
        let Some(old) = self.predecessor() else { return false };
        let Some(latest) = self.earlier_versions().last() else { return false };
        // A schema file that registrar.yaml only now includes has not been deployed before.
        let is_newly_declared = old.resource.is_outside_project() && !self.placed.resource.is_outside_project();
        !is_newly_declared && self.placed.has_subject_of(&latest.snapshot)
    }

    /// Whether the fingerprints of a change depend on a reference that only the registry has.
    pub(super) fn lacks_fingerprints(&self) -> bool {
        self.placed.catalog.external_references(&self.snapshot).next().is_some()
    }

    pub(super) fn override_effect(&self, latest: Option<&Version>, work: &ComparisonInput) -> OverrideEffect {
        let PlacedSchema { catalog, resource, subject, .. } = self.placed;
        let Some(request) = &self.schema.spec.breaking_change else { return OverrideEffect::Absent };
        let Some(old) = latest else { return OverrideEffect::Absent };
        if self.lacks_fingerprints() {
            return OverrideEffect::Unknown;
        }
        match override_names_change(request, &self.snapshot, &old.snapshot, work) {
            None => OverrideEffect::Unknown,
            Some(false) => OverrideEffect::Absent,
            Some(true) if self.logical_policy().is_some() => OverrideEffect::OnlyWithinLevel,
            Some(true) if overrides_foreign_level(catalog, resource, subject) => OverrideEffect::Denied,
            Some(true) => OverrideEffect::Granted,
        }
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

    /// The engine's input at the first level that the change does not pass, if that certainly rejects it.
    pub(super) fn rejected_by_level(&self, versions: &[Version], parsed: &mut ParsedTexts) -> Option<ComparisonInput> {
        let mut work = self.comparison_with(versions);
        for level in self.levels_to_pass().into_iter().filter(|level| *level != Level::None) {
            work.level = level;
            match work.answer(parsed) {
                Answer::Compatible => {}
                Answer::Incompatible => return Some(work),
                Answer::RegistryError | Answer::Unknown => return None,
            }
        }
        None
    }

    /// Evaluates at each level, and stops at the first that the change does not pass.
    pub(super) fn evaluate_levels<'v>(&self, versions: &'v [Version], levels: Vec<Level>) -> EngineResult<'v> {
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
        let of_logical = self.assumptions.profile.json.map_or(Policy::Lenient, |rules| rules.policy_of_logical);
        History::from_versions(registered).compared_under(
            &settings,
            declared_metadata(self.schema).as_ref(),
            of_logical,
        )
    }

    /// The subject's policy, if it is one under which no override passes the level.
    pub(super) fn logical_policy(&self) -> Option<&'static str> {
        Comparison::of(&levels::subject_settings(self.placed, self.predecessor())).logical_policy
    }
}

fn declared_metadata(schema: &Schema) -> Option<serde_json::Value> {
    contract::declared(&schema.spec).remove("metadata")
}

/// Whether the subject has a SubjectConfig that the Schema's override may not bypass.
pub fn overrides_foreign_level(catalog: &Catalog, schema: &Resource, subject: &str) -> bool {
    let Some(registry) = schema.registry_key() else { return false };
    let id = catalog.registry_id(schema);
    catalog
        .of_subject(Kind::SubjectConfig, subject)
        .filter(|config| catalog.reach_same_registry(schema, config) == Some(true))
        .any(|config| !may_override(&schema.key, &config.key, &registry, id.as_ref()))
}
