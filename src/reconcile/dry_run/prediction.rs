//! The result of a dry run, as the command line and the webhook use it. Pure.

use std::sync::Arc;

use crate::api::{Level, Reason, ReferenceStatus, SchemaConsumerStatus, SchemaStatus, SubjectConfigStatus};
use crate::codes::Code;
use crate::compat::advice::Loss;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::policy::PolicyReview;
use crate::reconcile::consumer::impact::AffectedConsumer;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::schema::evaluate::ComparisonInput;
use crate::reconcile::schema::report::{compatibility, earlier_version, external, status, verdicts};
use crate::reconcile::schema::{self, Answer, Change, Declarer, Explained, InSync, Plan, Refused, Step};
use crate::reconcile::settings::LevelChange;
use crate::reconcile::{ConditionStatus, Progress, Verdict, consumer, subject_config};

/// What the operator would do with a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExpectedAction {
    Unchanged,
    /// It would register a subject's first version.
    Create,
    Update,
    Incompatible,
    /// The text or the subject is invalid.
    Invalid,
    /// Something else prevents the change.
    Blocked,
    /// The registry gave no answer about this resource.
    Unknown,
}

#[derive(Clone, Copy)]
pub(crate) struct DeniedCheck {
    /// Whether the account may not read the level either, and nothing declares one.
    pub assumes_level: bool,
}

#[derive(Clone)]
pub struct Prediction {
    pub expected: ExpectedAction,
    /// The conditions that the resource would get.
    pub verdict: Verdict,
    /// The writes, in one line.
    pub plan: Option<Sentence>,
    pub violations: Vec<Explained>,
    /// The losses for which the change is rejected.
    pub losses: Vec<Loss>,
    /// The advice on a version that is not registered yet. None if there is no such version.
    pub advice: Option<Vec<Warning>>,
    /// Why the registry may still reject the change.
    pub caveat: Option<&'static str>,
    /// Set if the account may not use the registry's check.
    pub(crate) denied_check: Option<DeniedCheck>,
    /// Whether neither the registry nor the engine gave a verdict.
    pub is_unverified: bool,
    /// Whether `spec.override` names this change, and not an earlier one.
    pub(crate) is_overridden: bool,
    /// Whether an override would write no level, and so needs none to be declared.
    pub(crate) is_override_forced: bool,
    /// Whether an older version would become the latest again.
    pub is_rollback: bool,
    /// Whether the spec is the latest version, and only the subject's settings would be written.
    pub only_sets_level: bool,
    /// The warning that the Schema would be Ready at a version that is not the latest.
    pub earlier_version: Option<Sentence>,
    /// Why the subject is not adopted, without the operator's remedy.
    pub adoption_problem: Option<external::AdoptionProblem>,
    /// The versions that the references have resolved to.
    pub(crate) references: Vec<ReferenceStatus>,
    /// The inputs of the comparison.
    pub compared: Option<Arc<ComparisonInput>>,
    /// The level that the change breaks, whether or not an override permits that.
    pub broken_level: Option<Level>,
    /// From the level in force to the declared one.
    pub(crate) level_change: Option<LevelChange>,
    /// The planned change of the level, if it is a loosening that deserves a warning.
    pub(crate) loosening: Option<LevelChange>,
    /// The verdict on compatibility, in one line.
    pub compatibility: Sentence,
    /// The new and the replaced fingerprint, if an override would permit the change.
    pub offer: Option<(String, String)>,
    /// The advice that the registry differs from the spec although there is nothing to write, as when it ignores an
    /// edit, and that on a level which would be set.
    pub gaps: Vec<Warning>,
    /// Why producers may not find their version. None if that is not known.
    pub(crate) obstacles: Option<Vec<LookupProblem>>,
    /// The consumers that a pending change affects.
    pub consumers: Vec<AffectedConsumer>,
    /// What the policies say about a pending change. `advice` has a part of it too.
    pub policies: PolicyReview,
}

impl Prediction {
    /// Builds a prediction that has only the verdict and the plan.
    pub fn of(verdict: Verdict, plan: Option<String>) -> Prediction {
        let expected = match verdict.reason {
            _ if verdict.ready == ConditionStatus::True => ExpectedAction::Unchanged,
            Reason::Planned | Reason::SubjectMissing | Reason::AwaitingReplication => ExpectedAction::Update,
            Reason::Incompatible | Reason::RefusedByEngine | Reason::LosesData => ExpectedAction::Incompatible,
            Reason::InvalidSchema | Reason::InvalidSubject => ExpectedAction::Invalid,
            Reason::WaitingForConsumers if verdict.progress == Progress::Stalled => ExpectedAction::Blocked,
            Reason::RegistryUnavailable
            | Reason::RegistryUnauthorized
            | Reason::RegistryError
            | Reason::AwaitingReadback
            | Reason::WaitingForConfig
            | Reason::WaitingForConsumers => ExpectedAction::Unknown,
            _ => ExpectedAction::Blocked,
        };
        Prediction {
            expected,
            verdict,
            plan: plan.map(Sentence::from),
            violations: Vec::new(),
            losses: Vec::new(),
            advice: None,
            gaps: Vec::new(),
            obstacles: None,
            caveat: None,
            denied_check: None,
            is_unverified: false,
            is_overridden: false,
            is_override_forced: false,
            is_rollback: false,
            only_sets_level: false,
            earlier_version: None,
            adoption_problem: None,
            references: Vec::new(),
            compared: None,
            broken_level: None,
            level_change: None,
            loosening: None,
            compatibility: Sentence::default(),
            offer: None,
            consumers: Vec::new(),
            policies: PolicyReview::default(),
        }
    }

    fn registry_unreadable() -> Prediction {
        let message = "the registry could not be read".to_owned();
        Prediction::of(
            Verdict::new(ConditionStatus::False, Progress::Reconciling, Reason::RegistryUnavailable, message),
            None,
        )
    }

    /// The prediction for a Schema. `status` is the status that `outcome` would produce.
    pub fn of_schema(outcome: &schema::drive::SchemaOutcome, status: Option<&SchemaStatus>) -> Prediction {
        let Some(status) = status else { return Prediction::registry_unreadable() };
        let observed = &outcome.observed;
        let plan = &outcome.plan;
        let mut prediction = Prediction {
            obstacles: observed.settings.findability.as_ref().map(|found| found.obstacles.clone()),
            is_overridden: observed.is_overridden(),
            is_override_forced: observed.is_force_certain(),
            is_rollback: matches!(plan, Plan::Planned(Step::Register(Change::Rollback(_)))),
            only_sets_level: matches!(plan, Plan::PlannedLevel(_)) && observed.latest().is_some_and(|it| it.is_spec()),
            adoption_problem: external::adoption_problem(observed, plan),
            references: observed.inputs.resolved.clone().unwrap_or_default(),
            compared: outcome.compared.clone(),
            denied_check: observed.settings.is_check_denied.then(|| DeniedCheck {
                assumes_level: observed.reported_level().is_none()
                    && observed.settings.levels.required.iter().any(|(_, by)| *by == Declarer::Assumed),
            }),
            level_change: observed.settings.levels.change,
            loosening: observed
                .settings
                .levels
                .change
                .filter(|change| change.needs_warning(observed.latest().is_none())),
            policies: observed.policies.clone().unwrap_or_default(),
            ..Prediction::of(status::verdict(observed, plan), status.plan.clone())
        };

        let mut warnings = status::warnings(observed, plan, &outcome.before);
        if let Plan::InSync(InSync::EarlierVersion | InSync::Drifted(_)) = plan {
            prediction.earlier_version = earlier_version::warning(observed, status);
            // That warning names the producers.
            warnings.retain(|warning| warning.code != Code::LatestClients);
            prediction.advice = Some(warnings);
            prediction.consumers = observed.consumers.verdicts.clone().unwrap_or_default().affected;
            return prediction;
        }
        if matches!(plan, Plan::Planned(_)) {
            prediction.caveat = observed.settings.caveat;
            prediction.is_unverified = observed.is_unverified();
            if observed.latest().is_none() {
                prediction.expected = ExpectedAction::Create;
            }
        }
        if observed.engine_refuses() || matches!(observed.answer, Some(Answer::Incompatible { .. })) {
            prediction.broken_level = observed.known_level();
        }
        prediction.violations = compatibility::violations(observed, plan);
        if *plan == Plan::Refused(Refused::LosesData) {
            prediction.losses = observed.losses().cloned().collect();
        }
        // The candidate is the text that would become the next version.
        if status.candidate.is_some() {
            prediction.advice = Some(warnings);
        } else {
            warnings.retain(|warning| warning.code.is_about_a_gap() || warning.code == Code::HistoryFailsLevel);
            prediction.gaps = warnings;
        }
        if let Some(verdicts) = &observed.consumers.verdicts
            && !matches!(plan, Plan::InSync(_))
        {
            prediction.consumers = verdicts.affected.clone();
        }
        if let Some((new, old)) = observed.override_pair()
            && observed.is_pending()
            && !observed.is_overridden()
            && !observed.changes_fixed_type()
            && observed.settings.override_unavailable.is_none()
            && verdicts::can_be_overridden(plan)
        {
            prediction.offer = Some((new.to_owned(), old.to_owned()));
            // Append no offer to the sentence, because callers present `offer` themselves.
            prediction.compatibility = verdicts::compatible_with_offer(observed, plan, Sentence::default());
        } else {
            prediction.compatibility = verdicts::compatible(observed, plan);
        }
        if prediction.expected == ExpectedAction::Incompatible {
            prediction.compatibility += &earlier_version::note_on_rejection(observed);
        }
        prediction
    }

    /// The prediction for a run that registers the texts of `earlier` before that of `head`.
    pub(crate) fn of_run<'a>(
        mut earlier: impl DoubleEndedIterator<Item = &'a Prediction>,
        head: &'a Prediction,
    ) -> Prediction {
        let Some(first) = earlier.next() else { return head.clone() };
        let last = match head.expected {
            ExpectedAction::Update if head.advice.is_some() => head,
            // HEAD's text is no new version, so the run ends with an earlier one.
            ExpectedAction::Unchanged | ExpectedAction::Update => earlier.next_back().unwrap_or(first),
            _ => return head.clone(),
        };
        Prediction { expected: first.expected, loosening: first.loosening, ..last.clone() }
    }

    pub fn of_config(
        outcome: &subject_config::drive::ConfigOutcome,
        status: Option<&SubjectConfigStatus>,
    ) -> Prediction {
        let Some(status) = status else { return Prediction::registry_unreadable() };
        let prediction = Prediction::of(subject_config::status::verdict(outcome), status.plan.clone());
        let change = outcome.observed.snapshot().and_then(|snapshot| snapshot.settings.level_change);
        let loosening = change.filter(|change| change.needs_warning(outcome.is_for_new_subject()));
        let gaps = Vec::from_iter(outcome.new_level_advice.clone());
        Prediction { obstacles: outcome.obstacles.clone(), gaps, level_change: change, loosening, ..prediction }
    }

    /// The prediction for a consumer. `status` is the status that `observed` would produce.
    pub fn of_consumer(observed: &consumer::observed::Observed, status: Option<&SchemaConsumerStatus>) -> Prediction {
        let Some(verdict) = status.and_then(|_| consumer::status::verdict(observed, &Default::default())) else {
            return Prediction::registry_unreadable();
        };
        let prediction = Prediction::of(verdict, None);
        // A consumer causes no write, not even for a subject that is missing.
        let expected =
            if prediction.expected == ExpectedAction::Update { ExpectedAction::Blocked } else { prediction.expected };
        Prediction { expected, advice: Some(consumer::status::warnings(observed)), ..prediction }
    }
}
