//! Plans the texts of earlier releases, which `apply` registers before HEAD's so that their producers find them.
//!
//! `texts` looks up what the tags have. For a subject that changes, `timeline` reads its history, `order` chooses the
//! texts, `steps` turns them into Schemas, and `search` finds those that pass. `outcomes` enters the result in the `ledger`.
//!
//! A *step* registers one earlier text. A *round* has at most one step of each subject. A release is *new* if this run
//! answers for it: it is at HEAD, has a step, or came after the last applied commit.

pub mod ledger;
mod order;
mod outcomes;
mod overrides;
mod search;
pub mod steps;
pub mod texts;
mod timeline;

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;

use self::ledger::{Ledger, Outcome, Write};
use self::outcomes::SubjectPlans;
use self::search::{Search, StepResults};
use self::steps::{Step, StepBuilder};
use self::texts::TextReader;
use self::timeline::{Release, Timeline, TimelineReader};
use super::ownership::Ownership;
use super::planning::{Planner, prediction_of};
use crate::api::{Adoption, ManagedKind, Schema};
use crate::compat::diff::listed;
use crate::gate::compare::engine::Assumptions;
use crate::gate::history::commits::CommitGraph;
use crate::gate::history::tags::{Place, Tags};
use crate::gate::release_table::Omission;
use crate::reconcile::interface::{ExpectedAction, Manifests, Planned, Prediction};
use crate::reconcile::{ObjectKey, key_of};
use crate::repository::error::CommandError;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::tree::git;
use crate::repository::tree::unread::{Cause, Unread};

#[derive(Default)]
pub struct Releases {
    /// The steps of a round are written at once.
    pub rounds: Vec<Vec<Step>>,
    /// The input of the run without its Schemas.
    pub settings: Manifests,
    /// For each Schema, the name of each step and the version that it would become.
    pub new_versions: HashMap<ObjectKey, Vec<(String, i64)>>,
    /// Why a new version might skip a release, and what to do. Of several causes, a missing history counts first, then a
    /// project file outside the repository, then tags that were not fetched, and then tags that were not pushed.
    pub gap: Option<String>,
    /// None without the key, without git history, or if the registry has given no verdict.
    pub ledger: Option<Ledger>,
}

pub struct ReleasePlanner<'a> {
    pub planner: &'a Planner<'a>,
    pub assumptions: Assumptions,
    pub tags: &'a Tags,
    pub working_tree: &'a Revision,
    /// None for a rendered environment.
    pub named_paths: Option<&'a [PathBuf]>,
    pub ownership: &'a Ownership,
}

impl TextReader<'_> {
    /// Looks up the texts of every matching tag. With `counts_unpushed`, a tag needs no remote.
    pub async fn ledger(&self, tags: &Tags, counts_unpushed: bool) -> Result<(Ledger, CommitGraph), CommandError> {
        let TextReader { ancestry, working_tree, .. } = *self;
        let graph = CommitGraph::parse(&git::run(&ancestry.top, &["rev-list", "--parents", "HEAD", "--"])?);
        let mut matching = tags.matching(working_tree.inventory.projects.all(), ancestry, &graph)?;
        matching.iter_mut().for_each(|tag| tag.is_unpushed &= !counts_unpushed);
        let texts = self.read(&matching).await?;
        let has_file = |subject: &str| working_tree.schemas_of_subject(subject).next().is_some();
        Ok((Ledger::new(matching, texts, &ancestry.head, has_file), graph))
    }
}

impl ReleasePlanner<'_> {
    /// `planned` is the dry run of `manifests` without any release. Both are changed to follow the returned steps.
    pub async fn plan(&self, manifests: &mut Manifests, planned: &mut Planned) -> Result<Releases, CommandError> {
        let project_of = |placed: &PlacedSchema| self.working_tree.inventory.project_of(&placed.resource).clone();
        let mut schemas = self.planner.schemas.to_vec();
        schemas.retain(|placed| project_of(placed).releases.is_some() && self.may_get_versions(placed, planned));
        let changed = changed_subjects(&schemas, planned);
        let mut releases = Releases::default();
        // The run fails anyway, and a second dry run must not hide that.
        let mut written = planned.predictions.iter().filter(|((kind, _), _)| *kind != ManagedKind::SchemaConsumer);
        if written.any(|(_, prediction)| prediction.expected == ExpectedAction::Unknown) {
            return Ok(releases);
        }
        let Some(ancestry) = self.planner.earlier.git_history() else {
            let gap = "git history is not available; run it in a clone, without --against or standard input";
            return Ok(Releases { gap: (!changed.is_empty()).then(|| gap.to_owned()), ..releases });
        };
        if !changed.is_empty() {
            releases.gap = self.tags.gap.clone();
            if schemas.iter().any(|placed| !project_of(placed).file.starts_with(&ancestry.top)) {
                releases.gap =
                    Some("the project file is outside the repository, so no tag has it; commit it there".to_owned());
            }
        }

        let ReleasePlanner { planner, working_tree, named_paths, .. } = *self;
        let connection = &planner.remote.session.connection;
        let counts_unpushed = planner.permissions.is_disposable;
        let (mut ledger, graph) =
            TextReader { ancestry, working_tree, named_paths, connection }.ledger(self.tags, counts_unpushed).await?;
        let graph = &graph;

        let reader = TimelineReader { ancestry, graph, working_tree, connection };
        // These are the subjects whose present text the registry lacks.
        let mut timelines = reader.read(with_releases(&schemas, &changed, &ledger), /* is_live */ false).await?;
        let steps = &self.plan_steps(&timelines, graph, manifests, planned, &mut releases).await?;
        let record = |timelines: &[Timeline<'_>], ledger: &mut Ledger| {
            SubjectPlans { schemas: planner.schemas, planned, timelines, steps, graph }.record_in(ledger)
        };
        let passed_over = Vec::from_iter(record(&timelines, &mut ledger));
        if !passed_over.is_empty() {
            let tags = listed(&passed_over);
            releases
                .gap
                .get_or_insert(format!("only this clone has {tags}; push each such tag, or delete it with git tag -d"));
        }
        self.mark_new_releases(&mut ledger, &timelines, steps, graph)?;
        // An earlier release that cannot be read is only missing.
        for (tag, _) in ledger.tags.iter().zip(&ledger.is_new).filter(|(_, is_new)| **is_new) {
            for unread in ledger.texts.by_commit.get(&tag.hash).into_iter().flat_map(|commit| &commit.unread) {
                let cause = Cause::OfRelease(tag.name.clone(), Box::new(unread.cause.clone()));
                ancestry.unread().add(Unread { cause, ..unread.clone() });
            }
        }

        // History also says why a new release is missing from a subject that does not change.
        let mut unexplained = subjects_with_late_texts(&ledger);
        unexplained.retain(|subject| timelines.iter().all(|timeline| timeline.head.subject != *subject));
        if !unexplained.is_empty() {
            timelines.extend(reader.read(with_releases(&schemas, &unexplained, &ledger), /* is_live */ true).await?);
            record(&timelines, &mut ledger);
        }
        Ok(Releases { ledger: Some(ledger), ..releases })
    }

    fn may_get_versions(&self, placed: &PlacedSchema, planned: &Planned) -> bool {
        let key = &placed.resource.key;
        let Some(prediction) = prediction_of(planned, key) else { return false };
        let has_no_subject = placed.resource.source.is_only_inlined() && prediction.expected == ExpectedAction::Create;
        let is_invalid = prediction.expected == ExpectedAction::Invalid;
        // A later commit may have returned to the latest version, which HEAD's own history has too.
        let is_behind = self.ownership.outdated.contains(key) && !self.ownership.records.contains_key(key);
        !has_no_subject && !is_invalid && !is_behind
    }

    /// Unless the last applied commit is named, the steps show where the registry stands.
    fn mark_new_releases(
        &self,
        ledger: &mut Ledger,
        timelines: &[Timeline<'_>],
        steps: &StepResults,
        graph: &CommitGraph,
    ) -> Result<(), CommandError> {
        let earlier = self.planner.earlier;
        let mut with_steps = HashSet::new();
        for id in steps.keys().filter(|id| !earlier.applied.is_named() && id.text != order::HEAD) {
            let released = timelines[id.timeline].history.released.iter();
            with_steps.extend(released.filter(|(edit, _)| edit.text == id.text).map(|(_, tag)| tag));
        }
        let mut follows_a_write = false;
        for (index, tag) in ledger.tags.iter().enumerate().filter(|(_, tag)| !tag.is_unpushed) {
            let Place::Merged(position) = tag.place else { continue };
            let has_step = with_steps.contains(&tag.name);
            let is_written = |(text, _)| matches!(ledger.outcomes[text], Outcome::Planned(Write::Step(_)));
            follows_a_write |= has_step && ledger.texts_of(tag).any(is_written);
            ledger.is_new[index] |= has_step || follows_a_write || earlier.is_new(position, graph)?;
        }
        Ok(())
    }

    async fn plan_steps(
        &self,
        timelines: &[Timeline<'_>],
        graph: &CommitGraph,
        manifests: &mut Manifests,
        planned: &mut Planned,
        releases: &mut Releases,
    ) -> Result<StepResults, CommandError> {
        let ReleasePlanner { planner, working_tree, .. } = *self;
        // A dry run returns the Schemas in the order of its input.
        let positions: HashMap<_, _> = manifests.schemas.iter().map(key_of).zip(0..).collect();
        let heads: Vec<_> = timelines.iter().map(|timeline| timeline.head).collect();
        let mut schemas = Vec::new();
        let mut is_edited = false;
        for timeline in timelines {
            let position: usize = positions[&timeline.head.resource.key];
            let schema = &mut manifests.schemas[position];
            is_edited |= complete_from_history(schema, timeline);
            schemas.push(Schema { status: planned.schemas[position].status.clone(), ..schema.clone() });
        }
        let connection = &planner.remote.session.connection;
        let builder =
            StepBuilder { timelines, schemas: &schemas, working_tree, connection, registered: HashMap::new() };
        let steps = builder.build(graph, self.assumptions).await?;
        if steps.is_empty() && !is_edited {
            return Ok(StepResults::new());
        }

        releases.settings = without_schemas(manifests, working_tree);
        let settings = &releases.settings;
        let search = Search { planner, heads: &heads, steps: &steps, settings, results: HashMap::new() };
        let attempt = search.run(manifests, planned).await?;
        for (timeline, schema) in schemas.into_iter().enumerate().filter(|(at, _)| attempt.passed.contains_key(at)) {
            // The report compares with the subject as it is now.
            let key = key_of(&schema);
            planned.schemas[positions[&key]].status = schema.status;
            let steps = attempt.passed[&timeline].iter().filter(|(_, passed)| passed.new_version().is_some());
            if let Some(head) = planned.predictions.get(&(ManagedKind::Schema, key.clone())) {
                let of_run = Prediction::of_run(steps.map(|(_, passed)| &passed.prediction), head);
                planned.predictions.insert((ManagedKind::Schema, key), of_run);
            }
        }
        for (step, passed) in attempt.passed.values().flatten().filter(|(step, _)| !step.is_head()) {
            releases
                .new_versions
                .entry(step.key())
                .or_default()
                .extend(passed.new_version().map(|version| (step.name.clone(), version)));
        }
        releases.rounds = attempt.rounds.iter().map(|round| round.iter().copied().cloned().collect()).collect();
        Ok(attempt.results())
    }
}

/// The Schemas of these subjects, each with its releases.
fn with_releases<'a>(
    schemas: &[&'a PlacedSchema],
    subjects: &HashSet<String>,
    ledger: &Ledger,
) -> Vec<(&'a PlacedSchema, Vec<Release>)> {
    let releases = ledger.releases_by_subject(|subject| subjects.contains(subject));
    let wanted = schemas.iter().filter(|placed| subjects.contains(&placed.subject));
    wanted.map(|placed| (*placed, releases.get(&*placed.subject).cloned().unwrap_or_default())).collect()
}

/// The subjects that have a later text than one which a new release lacks.
fn subjects_with_late_texts(ledger: &Ledger) -> HashSet<String> {
    let new = ledger.tags.iter().zip(&ledger.is_new).filter(|(_, is_new)| **is_new);
    let is_late = |text: usize| matches!(ledger.outcomes[text], Outcome::Missing { reason: Omission::Superseded, .. });
    let texts = new.flat_map(|(tag, _)| ledger.texts_of(tag));
    texts.filter(|(position, _)| is_late(*position)).map(|(_, text)| text.subject.clone()).collect()
}

/// The subjects that are not in sync, and those that reference one of them.
fn changed_subjects(schemas: &[&PlacedSchema], planned: &Planned) -> HashSet<String> {
    let differs = |placed: &&&PlacedSchema| {
        prediction_of(planned, &placed.resource.key).is_some_and(|own| own.expected != ExpectedAction::Unchanged)
    };
    let mut changed: HashSet<_> = schemas.iter().filter(differs).map(|placed| placed.subject.clone()).collect();
    for placed in schemas {
        if !changed.is_empty() && placed.referenced_subjects().iter().any(|subject| changed.contains(subject)) {
            changed.insert(placed.subject.clone());
        }
    }
    changed
}

/// Gives today's Schema what only the releases show. Returns whether that has changed it.
fn complete_from_history(schema: &mut Schema, timeline: &Timeline<'_>) -> bool {
    let request = timeline.override_of(order::HEAD);
    // The search for the owner reads only the newest merged branches.
    let is_ours = timeline.is_at_merged_release && schema.status.is_none();
    let is_changed = is_ours || request != schema.spec.breaking_change;
    schema.spec.breaking_change = request;
    if is_ours {
        schema.spec.adoption = Adoption::Update;
    }
    is_changed
}

/// A consumer that references a Schema gets that Schema's subject instead.
fn without_schemas(manifests: &Manifests, working_tree: &Revision) -> Manifests {
    let mut settings = Manifests { schemas: Vec::new(), ..manifests.clone() };
    for consumer in &mut settings.consumers {
        let namespace = key_of(consumer).namespace;
        for reference in &mut consumer.spec.references {
            let Some(target) = &reference.schema_ref else { continue };
            let is_target = |placed: &&PlacedSchema| {
                placed.resource.key.namespace == namespace && placed.resource.key.name == target.name
            };
            if let Some(placed) = working_tree.schemas.iter().find(is_target) {
                reference.subject = Some(placed.subject.clone());
                reference.schema_ref = None;
            }
        }
    }
    settings
}
