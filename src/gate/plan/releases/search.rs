//! Finds the steps that pass, and after which HEAD passes too. Reads only.
//!
//! Each step gets the operator's dry run, which takes the steps before it for registered. A *round* has at most one step
//! of each subject, and its steps reference only earlier rounds.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use super::order::Role;
use super::steps::{Progress, Step, StepId};
use crate::api::{LastApplied, ManagedKind, Reason, Schema};
use crate::codes::Code;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::facts::resource::estimated_violations;
use crate::gate::gather::dry_run::plan_resources;
use crate::gate::plan::planning::{Planner, prediction_of};
use crate::gate::release_table::Omission;
use crate::gate::release_table::Rejection;
use crate::reconcile::interface::{
    AppliedRecord, AssumedVersion, AssumedVersions, ExpectedAction, Manifests, PLANNED_ID, Planned, Prediction,
    contract,
};
use crate::reconcile::key_of;
use crate::registry::{Stored, StoredReference};
use crate::repository::error::CommandError;
use crate::repository::past::revision::PlacedSchema;
use crate::schema::Version;

type Omissions = HashMap<StepId, Omission>;

/// For each step, why it is left out. None if it is written.
pub type StepResults = HashMap<StepId, Option<Omission>>;

/// The dry run of a step that passes.
#[derive(Clone)]
pub struct Passed {
    pub prediction: Prediction,
    record: AppliedRecord,
    /// None if the registry takes the text for its latest version.
    version: Option<AssumedVersion>,
}

/// The result of trying all steps in order.
#[derive(Default)]
pub struct Attempt<'a> {
    pub rounds: Vec<Vec<&'a Step>>,
    /// By timeline.
    pub passed: BTreeMap<usize, Vec<(&'a Step, Passed)>>,
    pub omissions: Omissions,
    pub progress: Progress,
    assumed: Arc<AssumedVersions>,
}

/// A step, the steps of its subject before it, and the numbers that it references.
type Situation = (StepId, Vec<StepId>, Vec<Option<i64>>);

pub struct Search<'a> {
    pub planner: &'a Planner<'a>,
    /// By timeline.
    pub heads: &'a [&'a PlacedSchema],
    pub steps: &'a BTreeMap<usize, Vec<Step>>,
    pub settings: &'a Manifests,
    pub results: HashMap<Situation, Result<Passed, Sentence>>,
}

impl<'a> Search<'a> {
    /// Leaves `manifests` and `planned` as they are after the steps that it returns.
    pub async fn run(mut self, manifests: &mut Manifests, planned: &mut Planned) -> Result<Attempt<'a>, CommandError> {
        let all = || self.steps.values().flatten();
        let mut omitted: Omissions = all().filter_map(|step| Some((step.id, step.omission.clone()?))).collect();
        omitted.extend(self.needless_commits(&omitted, manifests, planned).await?);
        let parallel: Omissions =
            all().filter(|step| step.role != Role::Successor).map(|step| (step.id, Omission::BlocksHead)).collect();
        // A hotfix or an optional text may lack some fields, so a break of those would pass after it. The verdicts without it
        // come first.
        let mut required = HashSet::new();
        if !parallel.is_empty() {
            let without = parallel.clone().into_iter().chain(omitted.clone()).collect();
            let attempt = self.until_head_passes(without, &required, manifests, planned).await?;
            required = attempt.passed.values().flatten().map(|(step, _)| step.id).collect();
            for (id, omission) in &attempt.omissions {
                let stands = if parallel.contains_key(id) {
                    self.fails(id.timeline, &attempt, planned)
                } else {
                    !matches!(omission, Omission::SharedType(_))
                };
                if stands {
                    omitted.insert(*id, omission.clone());
                }
            }
        }
        let attempt = self.until_head_passes(omitted, &required, manifests, planned).await?;
        *manifests = attempt.continued(manifests);
        Ok(attempt)
    }

    /// The untagged texts of the subjects whose releases and present text pass without them.
    async fn needless_commits(
        &mut self,
        omitted: &Omissions,
        manifests: &Manifests,
        planned: &mut Planned,
    ) -> Result<Omissions, CommandError> {
        let all = self.steps.values().flatten();
        let untagged = all.clone().filter(|step| step.tags.is_empty() && !step.is_head());
        // No tag has them, so the cause is never shown.
        let mut needless: Omissions = untagged.map(|step| (step.id, Omission::BlocksHead)).collect();
        if needless.is_empty() {
            return Ok(needless);
        }
        let mut without = omitted.clone();
        without.extend(needless.clone());
        without.extend(
            all.clone().filter(|step| step.role != Role::Successor).map(|step| (step.id, Omission::BlocksHead)),
        );
        let attempt = self.attempt(without.clone()).await?;
        self.plan_head(&attempt, manifests, planned).await?;

        let mut stuck: HashSet<_> =
            attempt.omissions.keys().filter(|id| !without.contains_key(id)).map(|id| id.timeline).collect();
        stuck.extend((0..self.heads.len()).filter(|timeline| self.fails(*timeline, &attempt, planned)));
        // A Schema seems to pass while its shared type is stuck, and needs that type's texts if it is stuck itself.
        let links: Vec<_> =
            all.flat_map(|step| step.needs.iter().map(|(_, needed)| [step.id.timeline, needed.timeline])).collect();
        while let Some(link) = links.iter().find(|[one, other]| stuck.contains(one) != stuck.contains(other)) {
            stuck.extend(link);
        }
        needless.retain(|id, _| !stuck.contains(&id.timeline));
        Ok(needless)
    }

    /// Leaves out one step after the other. If that does not help a subject, its rejection is the one after all steps.
    /// An optional text also gives way to the `required` steps.
    async fn until_head_passes(
        &mut self,
        omitted: Omissions,
        required: &HashSet<StepId>,
        manifests: &Manifests,
        planned: &mut Planned,
    ) -> Result<Attempt<'a>, CommandError> {
        let mut blocking = Omissions::new();
        let mut given_up = HashSet::new();
        loop {
            let attempt = self.attempt(blocking.clone().into_iter().chain(omitted.clone()).collect()).await?;
            let mut lost = self.steps.values().flatten().filter(|step| required.contains(&step.id));
            if let Some((cause, step)) = lost.find_map(|step| Some((attempt.optional_cause_of(step)?, step)))
                && !given_up.contains(&cause.timeline)
            {
                blocking.insert(cause, Omission::BlocksRelease(step.name.clone()));
                continue;
            }
            self.plan_head(&attempt, manifests, planned).await?;

            let failing: Vec<_> =
                (0..self.heads.len()).filter(|timeline| self.fails(*timeline, &attempt, planned)).collect();
            let subjects: HashSet<_> = failing.iter().map(|timeline| &self.heads[*timeline].subject).collect();
            let mut is_final = true;
            for timeline in failing {
                let head = self.heads[timeline];
                // A shared type that fails may be the cause.
                if given_up.contains(&timeline) || head.referenced_subjects().iter().any(|own| subjects.contains(own)) {
                    continue;
                }
                if let Some(id) = attempt.likely_cause(timeline, prediction_of(planned, &head.resource.key)) {
                    blocking.insert(id, Omission::BlocksHead);
                    is_final = false;
                } else {
                    given_up.insert(timeline);
                    is_final &= blocking.extract_if(|id, _| id.timeline == timeline).count() == 0;
                }
            }
            if is_final {
                return Ok(attempt);
            }
        }
    }

    async fn plan_head(
        &self,
        attempt: &Attempt<'_>,
        manifests: &Manifests,
        planned: &mut Planned,
    ) -> Result<(), CommandError> {
        *planned = self.planner.plan_again(&attempt.continued(manifests), std::mem::take(planned), self.heads).await?;
        for head in self.heads {
            if let Some(prediction) = prediction_of(planned, &head.resource.key) {
                require_verdict(prediction, &head.subject)?;
            }
        }
        Ok(())
    }

    /// Whether HEAD's text would not become the latest version.
    fn fails(&self, timeline: usize, attempt: &Attempt<'_>, planned: &Planned) -> bool {
        let head = self.heads[timeline];
        let Some(prediction) = prediction_of(planned, &head.resource.key) else { return false };
        let is_behind = matches!(prediction.verdict.reason, Reason::EarlierVersion | Reason::Superseded);
        rejection(prediction).is_some() || (is_behind && attempt.passed.contains_key(&timeline))
    }

    async fn attempt(&mut self, omissions: Omissions) -> Result<Attempt<'a>, CommandError> {
        let mut attempt = Attempt { omissions, ..Attempt::default() };
        loop {
            let next: Vec<_> = self
                .steps
                .values()
                .filter_map(|steps| steps.iter().find(|step| !attempt.has_decided(step.id)))
                .collect();
            let Some(&first) = next.first() else { return Ok(attempt) };
            let mut round = next;
            round.retain(|step| step.needs.iter().all(|(_, needed)| attempt.has_decided(*needed)));
            // Two subjects wait for each other, because their reference has changed its direction.
            if round.is_empty() {
                round.push(first);
            }
            round.retain(|step| !attempt.omit_without_shared_types(step));

            self.plan_round(&round, &attempt).await?;
            round.retain(|step| {
                let result = self.results.get(&attempt.situation(step)).cloned();
                attempt.add(step, result.unwrap_or_else(|| Err("it has no verdict".into())))
            });
            attempt.rounds.extend((!round.is_empty()).then_some(round));
        }
    }

    /// Runs the dry run for those steps that an earlier attempt has not met in the same situation.
    async fn plan_round(&mut self, round: &[&Step], attempt: &Attempt<'_>) -> Result<(), CommandError> {
        let mut steps = round.to_vec();
        steps.retain(|step| !self.results.contains_key(&attempt.situation(step)));
        if steps.is_empty() {
            return Ok(());
        }
        let remote = self.planner.remote;
        let manifests = Manifests {
            assumed_versions: attempt.assumed.clone(),
            ..attempt.progress.manifests(&steps, self.settings)
        };
        let mut planned = plan_resources(manifests, remote, /* assumes_ownership */ false).await?;
        for (step, schema) in steps.iter().zip(&planned.schemas) {
            let Some(prediction) = planned.predictions.remove(&(ManagedKind::Schema, step.key())) else { continue };
            require_verdict(&prediction, step.subject.as_str())?;
            let result = match rejection(&prediction) {
                Some(why) => Err(why),
                None if prediction.is_rollback => Err("the registry takes it for an earlier version".into()),
                None => Ok(Passed::of(step, schema, prediction)),
            };
            self.results.insert(attempt.situation(step), result);
        }
        Ok(())
    }
}

/// As a rejection, an error of the registry would skip a release. As a pass, it would let a hotfix hide a break.
fn require_verdict(prediction: &Prediction, subject: &str) -> Result<(), CommandError> {
    if prediction.expected != ExpectedAction::Unknown {
        return Ok(());
    }
    Err(CommandError::Stopped(sentence!(
        "the releases of {subject:?} cannot be planned: {}",
        prediction.verdict.message
    )))
}

pub fn rejection(prediction: &Prediction) -> Option<Sentence> {
    use ExpectedAction::{Blocked, Incompatible, Invalid};
    if matches!(prediction.expected, Blocked | Incompatible | Invalid) {
        let violation = prediction.violations.first().map(|violation| &violation.message);
        let cause = violation.or(prediction.adoption_problem.as_ref().map(|problem| &problem.cause));
        return Some(cause.unwrap_or(&prediction.verdict.message).clone());
    }
    estimated_violations(prediction).into_iter().next().map(|violation| violation.message)
}

impl Passed {
    /// `planned` is the step's Schema with the status of its dry run.
    fn of(step: &Step, planned: &Schema, mut prediction: Prediction) -> Passed {
        // Only the step has pinned its references, and not the user.
        if let Some(advice) = &mut prediction.advice {
            advice.retain(|advice| advice.code != Code::PinnedReferenceNotPortable);
        }
        let status = planned.status.clone().unwrap_or_default();
        let next = Version::new(status.latest_version.unwrap_or(0) + 1);
        let (Some(fingerprint), Some(version)) = (status.candidate.clone(), next) else {
            return Passed { prediction, record: AppliedRecord::of(&status), version: None };
        };
        let contract = contract::declared(&planned.spec);
        let properties = contract.get("metadata").map(|metadata| metadata["properties"].clone());
        let references = prediction.references.iter().cloned();
        let stored = Stored {
            subject: step.subject.without_default_context().to_owned(),
            version,
            id: PLANNED_ID,
            schema_type: planned.spec.schema_type,
            text: planned.spec.schema.as_str().into(),
            references: references
                .map(|to| StoredReference { name: to.name, subject: to.subject, version: Version::new(to.version) })
                .collect(),
            properties: properties.and_then(|all| serde_json::from_value(all).ok()).unwrap_or_default(),
        };
        let record = AppliedRecord {
            last_applied: Some(LastApplied { fingerprint, version: version.number(), id: PLANNED_ID.0, stored: None }),
            references: prediction.references.clone(),
            declared_entries: contract::record(&contract),
        };
        Passed { prediction, record, version: Some(AssumedVersion { stored, contract }) }
    }

    pub fn new_version(&self) -> Option<i64> {
        self.version.as_ref().map(|version| version.stored.version.number())
    }
}

impl<'a> Attempt<'a> {
    fn has_decided(&self, id: StepId) -> bool {
        self.omissions.contains_key(&id) || self.passed_of(id.timeline).iter().any(|(step, _)| step.id == id)
    }

    fn passed_of(&self, timeline: usize) -> &[(&'a Step, Passed)] {
        self.passed.get(&timeline).map_or(&[], Vec::as_slice)
    }

    fn situation(&self, step: &Step) -> Situation {
        let before = self.passed_of(step.id.timeline).iter().map(|(earlier, _)| earlier.id);
        let references = step.needs.iter().map(|(_, needed)| self.progress.versions.get(needed).copied());
        (step.id, before.collect(), references.collect())
    }

    /// Returns whether the step lacks one.
    fn omit_without_shared_types(&mut self, step: &Step) -> bool {
        let missing = step
            .needs
            .iter()
            .find(|(index, needed)| !step.is_pinned(*index) && !self.progress.versions.contains_key(needed));
        if let Some((index, _)) = missing {
            self.omissions.insert(step.id, Omission::SharedType(step.schema.spec.references[*index].name.clone()));
        }
        missing.is_some()
    }

    /// Returns whether the step has passed.
    fn add(&mut self, step: &'a Step, result: Result<Passed, Sentence>) -> bool {
        let passed = match result {
            Ok(passed) => passed,
            Err(why) => {
                self.omissions.insert(step.id, Omission::Rejected(Rejection(why)));
                return false;
            }
        };
        self.progress.add(step, passed.record.clone());
        if let Some(version) = &passed.version {
            Arc::make_mut(&mut self.assumed).add(version.clone());
        }
        self.passed.entry(step.id.timeline).or_default().push((step, passed));
        true
    }

    /// HEAD's input after these steps.
    fn continued(&self, manifests: &Manifests) -> Manifests {
        let mut manifests = Manifests { assumed_versions: self.assumed.clone(), ..manifests.clone() };
        for schema in &mut manifests.schemas {
            if let Some(record) = self.progress.records.get(&key_of(schema)) {
                schema.status = Some(record.status());
            }
        }
        manifests
    }

    /// The last optional text that has passed in the subject of a rejected step.
    fn optional_cause_of(&self, step: &Step) -> Option<StepId> {
        let is_rejected = matches!(self.omissions.get(&step.id), Some(Omission::Rejected(_)));
        let mut passed = self.passed_of(step.id.timeline).iter().map(|(earlier, _)| earlier);
        passed.rfind(|earlier| is_rejected && earlier.role == Role::Optional).map(|cause| cause.id)
    }

    pub fn results(&self) -> StepResults {
        let omitted = self.omissions.iter().map(|(id, reason)| (*id, Some(reason.clone())));
        omitted.chain(self.passed.values().flatten().map(|(step, _)| (step.id, None))).collect()
    }

    /// The step to leave out next: a parallel one, one that a violation names, or else the last.
    fn likely_cause(&self, timeline: usize, of_head: Option<&Prediction>) -> Option<StepId> {
        let violations = of_head.map_or(&[][..], |prediction| &prediction.violations);
        let steps = self.passed_of(timeline).iter().filter(|(step, _)| !step.is_head());
        let cause = steps.max_by_key(|(step, passed)| {
            (
                step.role != Role::Successor,
                violations.iter().any(|violation| violation.version.map(Version::number) == passed.new_version()),
            )
        });
        cause.map(|(step, _)| step.id)
    }
}
