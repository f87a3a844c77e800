//! Turns the earlier texts of the subjects into Schemas that the operator's loop can plan and register. Reads only.

use std::collections::{BTreeMap, HashMap, HashSet};

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;

use super::order::{Candidate, HEAD, Role};
use super::overrides;
use super::timeline::Timeline;
use crate::api::{Adoption, DriftPolicy, Follow, Override, ReadyWhen, Schema, SchemaReference, SchemaSpec, SchemaType};
use crate::gate::compare::engine::Assumptions;
use crate::gate::history::commits::CommitGraph;
use crate::gate::matching::local::local_schema;
use crate::gate::matching::registered::{live_versions, matching_versions, newest_match};
use crate::gate::matching::search::is_soft_deleted;
use crate::gate::release_table::{Omission, name_of};
use crate::reconcile::interface::{AppliedRecord, Manifests, pinned_version};
use crate::reconcile::{Connection, ObjectKey, key_of};
use crate::registry::Stored;
use crate::repository::error::CommandError;
use crate::repository::past::levels::config_resources;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::kind::Kind;
use crate::schema::Subject;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct StepId {
    pub(super) timeline: usize,
    pub(super) text: usize,
}

/// One text to register before the rest of the plan.
#[derive(Clone)]
pub struct Step {
    pub id: StepId,
    /// Such as `release v1.2`.
    pub name: String,
    pub tags: Vec<String>,
    pub role: Role,
    pub subject: Subject,
    /// Today's Schema with that text, and with the status from which the subject's first step continues.
    pub schema: Schema,
    /// The references to the versions of other steps, by their index in the spec.
    pub needs: Vec<(usize, StepId)>,
    /// The text of the subject's latest version before the run.
    latest: Option<usize>,
    /// Its override for each other text that it may replace.
    other_overrides: HashMap<usize, Override>,
    /// The subject's SubjectConfigs and consumers.
    related: Vec<ObjectKey>,
    /// Set if it is left out whatever the other steps are.
    pub omission: Option<Omission>,
}

/// How far the steps have come, in a dry run or in the registry.
#[derive(Default)]
pub struct Progress {
    pub records: HashMap<ObjectKey, AppliedRecord>,
    pub versions: HashMap<StepId, i64>,
    /// By timeline.
    latest_texts: HashMap<usize, usize>,
}

impl Progress {
    pub fn add(&mut self, step: &Step, record: AppliedRecord) {
        self.versions.extend(record.version().map(|version| (step.id, version)));
        self.latest_texts.insert(step.id.timeline, step.id.text);
        self.records.insert(step.key(), record);
    }

    /// The input for these steps, which are of different subjects. `settings` has no Schemas.
    pub fn manifests(&self, steps: &[&Step], settings: &Manifests) -> Manifests {
        let related: HashSet<_> = steps.iter().flat_map(|step| &step.related).collect();
        let mut manifests = settings.clone();
        manifests.configs.retain(|config| related.contains(&key_of(config)));
        manifests.consumers.retain(|consumer| related.contains(&key_of(consumer)));
        for step in steps {
            let mut schema = step.schema.clone();
            if let Some(record) = self.records.get(&step.key()) {
                schema.status = Some(record.status());
            }
            let latest = self.latest_texts.get(&step.id.timeline).or(step.latest.as_ref());
            if let Some(request) = latest.and_then(|latest| step.other_overrides.get(latest)) {
                schema.spec.breaking_change = Some(request.clone());
            }
            for (index, needed) in &step.needs {
                if !step.is_pinned(*index) {
                    schema.spec.references[*index].version = self.versions.get(needed).copied().and_then(pin);
                }
            }
            manifests.earlier_releases.extend((!step.is_head()).then(|| step.key()));
            manifests.schemas.push(schema);
        }
        manifests
    }
}

impl Step {
    pub fn key(&self) -> ObjectKey {
        key_of(&self.schema)
    }

    /// A reference with a number of its own only waits for the step that it needs.
    pub(super) fn is_pinned(&self, reference: usize) -> bool {
        pinned_version(&self.schema.spec.references[reference]).is_some()
    }

    /// HEAD's text is a step if a release of another subject references it, or if its override is carried.
    pub fn is_head(&self) -> bool {
        self.id.text == HEAD
    }
}

fn pin(version: i64) -> Option<IntOrString> {
    version.try_into().ok().map(IntOrString::Int)
}

pub struct StepBuilder<'a> {
    pub timelines: &'a [Timeline<'a>],
    /// Today's Schema of each timeline, with the status of a plan without steps.
    pub schemas: &'a [Schema],
    pub working_tree: &'a Revision,
    pub connection: &'a Connection,
    /// The versions of the referenced subjects that have been read.
    pub registered: HashMap<Subject, Vec<Stored>>,
}

impl StepBuilder<'_> {
    /// The steps of each timeline, in their order.
    pub async fn build(
        mut self,
        graph: &CommitGraph,
        assumptions: Assumptions,
    ) -> Result<BTreeMap<usize, Vec<Step>>, CommandError> {
        let mut wanted = Vec::new();
        let mut carried = Vec::new();
        for (index, timeline) in self.timelines.iter().enumerate() {
            let mut candidates = timeline.history.candidates(graph);
            carried.push(overrides::carry(timeline, &mut candidates, graph, assumptions));
            wanted.extend(candidates.into_iter().map(|candidate| (index, candidate)));
        }
        let mut ids: HashSet<_> =
            wanted.iter().map(|(timeline, own)| StepId { timeline: *timeline, text: own.text }).collect();
        let mut steps = BTreeMap::<_, Vec<_>>::new();
        while !wanted.is_empty() {
            for (timeline, candidate) in std::mem::take(&mut wanted) {
                let Some(mut step) = self.step(timeline, candidate, &ids).await? else { continue };
                step.other_overrides = carried[timeline].remove(&step.id.text).unwrap_or_default();
                for (_, needed) in step.needs.iter().filter(|(_, needed)| ids.insert(*needed)) {
                    wanted.push((needed.timeline, Candidate::head()));
                }
                steps.entry(timeline).or_default().push(step);
            }
        }
        Ok(steps)
    }

    async fn step(
        &mut self,
        index: usize,
        candidate: Candidate,
        ids: &HashSet<StepId>,
    ) -> Result<Option<Step>, CommandError> {
        let Candidate { text, tags, role } = candidate;
        let timeline = &self.timelines[index];
        let version = &timeline.texts[text];
        let Some(schema) = earlier_schema(&self.schemas[index], timeline, text) else { return Ok(None) };
        let consumers = timeline.head.catalog.of_subject(Kind::SchemaConsumer, &timeline.head.subject);
        let mut step = Step {
            id: StepId { timeline: index, text },
            name: match (tags.is_empty(), timeline.has_own_override(text)) {
                (true, _) => format!("{} (for an override)", version.label),
                (false, true) => format!("{} (with its override)", name_of(&tags)),
                (false, false) => name_of(&tags),
            },
            tags,
            role,
            subject: timeline.subject.clone(),
            schema,
            needs: Vec::new(),
            latest: timeline.history.latest,
            other_overrides: HashMap::new(),
            related: config_resources(timeline.head).chain(consumers).map(|resource| resource.key.clone()).collect(),
            omission: None,
        };
        step.omission = if text != HEAD && self.was_deleted(timeline, version).await? {
            Some(Omission::Deleted)
        } else {
            self.pin_references(&mut step, version, ids).await?
        };
        Ok(Some(step))
    }

    async fn was_deleted(&self, timeline: &Timeline<'_>, version: &Version) -> Result<bool, CommandError> {
        if !timeline.history.has_versions {
            return Ok(false);
        }
        // Only its own text is compared with the deleted versions, and that may be live with other shared types.
        if timeline.history.live.iter().any(|live| timeline.texts[*live].snapshot.has_same_text(&version.snapshot)) {
            return Ok(false);
        }
        let local = local_schema(&version.placed, Some(&timeline.subject), &self.working_tree.inventory);
        let Ok(local) = local else { return Ok(false) };
        match is_soft_deleted(self.connection, &local).await {
            Err(failure) if failure.is_denial() => Ok(false),
            result => Ok(result?),
        }
    }

    /// Points each reference at the text that the step's own commit has.
    async fn pin_references(
        &mut self,
        step: &mut Step,
        version: &Version,
        ids: &HashSet<StepId>,
    ) -> Result<Option<Omission>, CommandError> {
        for (index, reference) in step.schema.spec.references.iter_mut().enumerate() {
            // Only the registry has the text of any other reference.
            let Some(target) = referenced_schema(&version.placed, &version.snapshot, reference) else { continue };
            // A Protobuf serializer looks for an import under its path, so today's subject would not help it.
            let is_import =
                step.schema.spec.schema_type == SchemaType::Protobuf && target.subject.ends_with(&reference.name);
            // Nor would it help if the shared type's own subject has its text.
            let keeps_subject = is_import
                || (self.working_tree.schemas_of_subject(&target.subject).next().is_none()
                    && self.live_version(&target, &target.subject).await?.is_some());
            let subject = if keeps_subject { &target.subject } else { todays_subject(&target, self.working_tree) };
            let timeline = self.timelines.iter().position(|timeline| timeline.head.subject == subject);
            reference.schema_ref = None;
            reference.subject = Some(subject.to_owned());
            reference.follow = Follow::OnOwnChange;

            let id_in = |timeline: usize| {
                Some(StepId { timeline, text: self.timelines[timeline].number_of(&target.snapshot()?)? })
            };
            if let Some(id) = timeline.and_then(id_in).filter(|id| id.text == HEAD || ids.contains(id)) {
                step.needs.push((index, id));
            } else if pinned_version(reference).is_none() {
                let Some(number) = self.live_version(&target, subject).await? else {
                    return Ok(Some(Omission::SharedType(reference.name.clone())));
                };
                reference.version = pin(number);
            }
        }
        Ok(None)
    }

    async fn live_version(&mut self, target: &PlacedSchema, subject: &str) -> Result<Option<i64>, CommandError> {
        let Ok(subject) = Subject::parse(subject) else { return Ok(None) };
        if !self.registered.contains_key(&subject) {
            self.registered.insert(subject.clone(), live_versions(&subject, self.connection).await?);
        }
        let versions = &self.registered[&subject];
        let Some(newest) = newest_match(target, &subject, versions, self.connection).await? else { return Ok(None) };
        // After a revert, two versions have the text. A Protobuf serializer finds the first, and sends that number.
        let is_import = target.resource.schema().is_some_and(|schema| schema.spec.schema_type == SchemaType::Protobuf);
        if !is_import {
            return Ok(Some(newest.version.number()));
        }
        let with_text: Vec<_> = versions.iter().filter(|version| version.text == newest.text).cloned().collect();
        Ok(matching_versions(target, &subject, &with_text, self.connection).await?.first().copied())
    }
}

/// Today's Schema with the text, the references, the contract, the override and the acknowledgements of an earlier commit.
fn earlier_schema(today: &Schema, timeline: &Timeline<'_>, text: usize) -> Option<Schema> {
    let version = &timeline.texts[text];
    let old = &version.placed.resource.schema()?.spec;
    // A version that git does not have may be newer than this text, unless the text only adds to it.
    let may_be_older = today.spec.adoption == Adoption::Update && timeline.history.latest.is_none() && text != HEAD;
    let of_commits =
        version.revisions().filter_map(|placed| placed.resource.schema()).flat_map(|old| &old.spec.acknowledge);
    let spec = SchemaSpec {
        subject: Some(timeline.head.subject.clone()),
        subject_naming: None,
        schema_type: old.schema_type,
        schema: version.snapshot.stored.text.to_string(),
        schema_from: None,
        references: old.references.clone(),
        metadata: old.metadata.clone(),
        rule_set: old.rule_set.clone(),
        breaking_change: timeline.override_of(text),
        acknowledge: of_commits.chain(&today.spec.acknowledge).cloned().collect(),
        adoption: if may_be_older { Adoption::IfAdditive } else { today.spec.adoption },
        drift_policy: DriftPolicy::Report,
        ready_when: Some(ReadyWhen::Latest),
        ..today.spec.clone()
    };
    Some(Schema { metadata: today.metadata.clone(), spec, status: today.status.clone() })
}

/// `snapshot` is that of `placed`.
pub fn referenced_schema(
    placed: &PlacedSchema,
    snapshot: &Snapshot,
    reference: &SchemaReference,
) -> Option<PlacedSchema> {
    let subject = &snapshot.references.iter().find(|named| named.name == reference.name)?.stored.subject;
    let resource = placed.catalog.of_subject(Kind::Schema, subject).next()?.clone();
    Some(PlacedSchema { resource, subject: subject.clone(), ..placed.clone() })
}

fn todays_subject<'a>(old: &'a PlacedSchema, working_tree: &'a Revision) -> &'a str {
    let in_same_file =
        working_tree.schemas.iter().filter(|own| own.resource.source.plain.is_some() && own.path() == old.path());
    &working_tree.schemas_of_subject(&old.subject).chain(in_same_file).next().unwrap_or(old).subject
}
