//! Makes the plan for one input and one registry.

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;

use super::hindrances::HindranceSearch;
use super::new_registry::{DataLoss, Subjects};
use super::old_levels::KeptLevel;
use super::ownership::Ownership;
use super::permissions::Permissions;
use super::planning::Planner;
use super::ref_proof::{RefCheck, RefProof};
use super::releases::ledger::Ledger;
use super::releases::{ReleasePlanner, Releases};
use super::{Plan, Steps, global, levels, new_registry, old_levels, stepwise};
use crate::gate::compare::engine::{Assumptions, Occasion};
use crate::gate::compare::policies::Policies;
use crate::gate::compare::precedents::content_of;
use crate::gate::decide::refusals;
use crate::gate::decide::refusals::{Refusal, RunProblem};
use crate::gate::decide::unchecked;
use crate::gate::decide::unit::{Decision, decide};
use crate::gate::facts::fail_on::Selector;
use crate::gate::facts::pipeline::{Pipeline, ReleaseFacts, Stage};
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::settings::Reset;
use crate::gate::facts::unit::{Command, Facts, UnitEnvironment};
use crate::gate::gather;
use crate::gate::gather::dry_run::add_predictions;
use crate::gate::gather::manifests::valid_manifests;
use crate::gate::gather::resets;
use crate::gate::gather::sources::Sources;
use crate::gate::history::applied::Applied;
use crate::gate::history::deployed::DeployedRefs;
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::history::tags::Tags;
use crate::gate::input::needed;
use crate::gate::input::units::ReviewUnit;
use crate::gate::remote::RegistryConnection;
use crate::policy::PolicySet;
use crate::reconcile::interface::{ExpectedAction, GivenPolicies, Manifests, Planned};
use crate::reconcile::key_of;
use crate::repository::error::CommandError;
use crate::repository::formats::validate::Validator;
use crate::repository::past::history::{HistoryDepth, never_enough};
use crate::repository::past::policies::DeclaredPolicies;
use crate::repository::past::removed_settings::RemovedSetting;
use crate::repository::resources::resource::Resource;

/// What a pipeline is asked to apply.
pub struct Request<'a> {
    pub permissions: Permissions,
    /// None without `--applied-ref`.
    pub ref_check: Option<RefCheck<'a>>,
    pub sources: &'a Sources<'a>,
    pub unit: &'a ReviewUnit,
    pub selection: &'a Selection,
    /// None for a rendered environment, which is applied whole.
    pub named_paths: Option<&'a [PathBuf]>,
    /// The history that shows what was applied before.
    pub earlier: &'a EarlierRuns<'a>,
    /// None for input from outside git, and for a disposable registry.
    pub deployed: Option<&'a DeployedRefs<'a>>,
    /// The flags that say which registry gets which subjects.
    pub lasting_flags: &'a [String],
    /// None if no project has `releases`.
    pub tags: Option<&'a Tags>,
}

/// The result of the dry runs.
struct Predicted<'a> {
    resources: Vec<ResourceFacts<'a>>,
    manifests: Manifests,
    planned: Planned,
    ownership: Ownership,
    releases: Releases,
    levels: levels::PlannedLevels,
    /// The global settings that differ from the registry's, and are not written.
    withheld: Vec<String>,
}

/// Removes a resource that fails alone from the steps of the run.
fn leave_out(resource: &Resource, manifests: &mut Manifests, planned: &mut Planned, releases: &mut Releases) {
    let key = &resource.key;
    if resource.schema().is_some() {
        planned.schemas.retain(|schema| key_of(schema) != *key);
        releases.rounds.iter_mut().for_each(|round| round.retain(|step| step.key() != *key));
    } else if resource.config().is_some() {
        planned.configs.retain(|config| key_of(config) != *key);
        manifests.configs.retain(|config| key_of(config) != *key);
    }
}

impl<'a> Request<'a> {
    /// `stage` says whether the plan is only shown.
    pub async fn plan(&self, stage: Stage) -> Result<Plan<'a>, CommandError> {
        let Request { permissions, selection, earlier, sources, .. } = *self;
        let head = &self.unit.head;
        let mut remote = sources.connect_for(head).await?;
        let resets = self.plan_resets(&mut remote).await?;

        let mut predicted = self.predict(&[], &remote).await?;
        let is_recorded = self.ref_check.as_ref().is_some_and(|ref_check| ref_check.applied_ref.commit.is_some());
        let is_in_order = is_recorded && matches!(earlier.applied, Applied::Ancestor(_));
        let mut kept = Vec::new();
        if !permissions.is_disposable {
            let checkout = old_levels::Checkout { unit: self.unit, earlier, deployed: self.deployed, is_in_order };
            kept = checkout.kept_levels(&predicted.resources, &sources.options.first_file())?;
        }
        if !kept.is_empty() {
            predicted = self.predict(&kept, &remote).await?;
        }
        let Predicted { mut resources, mut manifests, mut planned, ownership, mut releases, levels, withheld } =
            predicted;
        // This comes first, because lost versions may be the cause of the other problems.
        let proof = match &self.ref_check {
            Some(ref_check) => ref_check.prove(&resources, &remote.session.connection).await?,
            None => RefProof::default(),
        };
        self.add_history(&mut resources, &ownership, &releases, &remote)?;
        let search = HindranceSearch {
            permissions,
            unit: self.unit,
            selection,
            earlier,
            is_in_order,
            lasting_flags: self.lasting_flags,
        };
        search.add_to(&mut resources, &ownership, &kept, &remote.session.connection).await?;

        let mut warnings: Vec<_> = ownership.warnings.iter().map(|(_, warning)| warning.clone()).collect();
        warnings.extend(kept.iter().filter_map(KeptLevel::warning));
        let mut unknown_releases = releases.gap.clone();
        // A disposable registry has no producers of earlier releases.
        if let Some(why) = unknown_releases.take_if(|_| permissions.is_disposable) {
            warnings.push(RunProblem::releases_may_be_skipped(&why));
        }

        // Without a readable history, nothing is known to be old or changed.
        let applied = earlier.applied_revision().ok().flatten();
        let mut facts =
            self.facts(Pipeline { applied, unknown_releases, ..self.pipeline(stage, releases.ledger.as_ref()) });
        (facts.resources, facts.resets) = (resources, resets);
        facts.notes = [&self.unit.notes[..], &sources.input.notes].concat();
        facts.notes.extend(
            global::note_on_withheld(&withheld).into_iter().chain(levels.notes.clone()).chain(earlier.note_on_resets()),
        );
        let gap = self.tags.and_then(|tags| tags.gap.as_ref()).filter(|_| releases.gap.is_none());
        facts.notes.extend(gap.map(|why| format!("some releases may not have been looked up, because {why}")));

        let mut decision = decide(&facts);
        let unneeded: HashSet<_> = decision.unneeded_parts.iter().map(|resource| resource.key.clone()).collect();
        planned.schemas.retain(|schema| !unneeded.contains(&key_of(schema)));
        for (resource, _) in decision.verdicts.iter().filter(|(_, verdict)| verdict.fails_alone) {
            leave_out(resource, &mut manifests, &mut planned, &mut releases);
        }
        let mut refusals = std::mem::take(&mut decision.refusals);
        if refusals.is_empty() {
            let unchecked = unchecked::findings(&gather::unchecked::facts(sources)?, std::slice::from_ref(&decision));
            let data_loss = match self.data_loss(&facts, &decision, &ownership, &proof, &remote).await? {
                DataLoss::NoSign => None,
                DataLoss::Possible(why) => Some(why),
                DataLoss::AssumedBehind(warning) => {
                    warnings.push(warning);
                    None
                }
            };
            refusals = refusals::before_writing(&unchecked, data_loss);
        }
        if refusals.is_empty() {
            refusals.extend(self.unknown_start(&facts, &decision).map(Refusal::Run));
        }

        self.require_read()?;
        Ok(Plan { facts, decision, refusals, warnings, steps: Steps { remote, levels, releases, manifests, planned } })
    }

    /// Asks the registry what each resource would do if the `kept` levels stay.
    async fn predict(&self, kept: &[KeptLevel], remote: &RegistryConnection) -> Result<Predicted<'a>, CommandError> {
        let Request { permissions, selection, earlier, .. } = *self;
        let catalog = &selection.catalog;
        let mut resources =
            ResourceFacts::of_all(&mut Validator::new(), catalog, &catalog.resources, /* is_for_operator */ false);
        let mut manifests = valid_manifests(catalog, &resources, remote);
        levels::add_unused_registry(&resources, &mut manifests, remote);
        for registry in manifests.registries.iter_mut().filter(|_| permissions.is_disposable) {
            registry.spec.disposable = Some(true);
        }
        kept.iter().for_each(|level| level.keep_in(&mut manifests));
        // The settings of a registry resource are written as a whole.
        let writes_global = permissions.global && kept.iter().all(|level| level.resource.registry().is_none());
        let mut withheld =
            global::withhold_unless_asked(writes_global, selection, &mut resources, &mut manifests, remote).await?;
        let mut levels =
            levels::plan(writes_global, &self.unit.head, selection, &mut resources, &mut manifests, remote).await?;
        if writes_global != permissions.global {
            // These notes would ask for the flag that was given.
            withheld.clear();
            levels.notes.clear();
        }

        let (planned, ownership, releases) = self.dry_run(&mut manifests, remote).await?;
        add_predictions(&mut resources, &planned.predictions);
        for facts in &mut resources {
            let unadopted = facts.prediction.as_ref().filter(|prediction| prediction.adoption_problem.is_some());
            facts.history.gap = unadopted.map(|prediction| earlier.gap(prediction.verdict.reason));
        }
        Ok(Predicted { resources, manifests, planned, ownership, releases, levels, withheld })
    }

    /// A ref that does not exist yet may be created only if nothing is registered, or a flag says what was applied.
    fn unknown_start(&self, facts: &Facts<'_>, decision: &Decision) -> Option<RunProblem> {
        let applied_ref = self.ref_check.as_ref()?.applied_ref.name.clone();
        if self.earlier.applied != Applied::Unknown || self.permissions.new_registry {
            return None;
        }
        let only_sets_level = |resource: &Resource| {
            let own = facts.resources.iter().find(|facts| facts.resource.id == resource.id);
            own.and_then(|facts| facts.prediction.as_ref()).is_some_and(|prediction| prediction.only_sets_level)
        };
        let mut written = decision.verdicts.iter().filter(|(_, verdict)| verdict.writes_a_version());
        let (_, verdict) = written.find(|(resource, _)| !only_sets_level(resource))?;
        Some(RunProblem::UnknownStart { applied_ref, subject: verdict.subject.clone()? })
    }

    /// The facts about the run itself, without its resources.
    pub fn facts(&self, pipeline: Pipeline<'a>) -> Facts<'a> {
        let mut facts = self.sources.facts_about(&self.unit.head);
        facts.environment =
            self.unit.environment.as_deref().map(|name| UnitEnvironment { name, is_guessed_from_copies: false });
        facts.pipeline = Some(pipeline);
        facts
    }

    /// What is known of a run without reading git history.
    pub fn pipeline(&self, stage: Stage, ledger: Option<&Ledger>) -> Pipeline<'a> {
        let releases = self.release_facts(ledger);
        Pipeline { selection: self.selection, applied: None, stage, releases, unknown_releases: None }
    }

    pub fn release_facts(&self, ledger: Option<&Ledger>) -> Option<ReleaseFacts> {
        let table = ledger?.table();
        let projects = self.unit.head.inventory.projects.all();
        let ignored =
            self.tags.zip(self.earlier.git_history()).map(|(tags, ancestry)| tags.ignored(projects, &ancestry.head));
        Some(ReleaseFacts { table, ignored_tags: ignored.unwrap_or_default() })
    }

    /// Fails if git has not delivered something on which the writes may depend.
    pub fn require_read(&self) -> Result<(), CommandError> {
        let options = self.sources.options;
        // A directory may stand in for git, and a disposable registry needs no history.
        let needs_git = self.tags.is_some() || options.against.is_none();
        if !needs_git || (self.permissions.is_disposable && self.earlier.git_history().is_none()) {
            return Ok(());
        }
        needed::require_read(&self.unit.loader.unread, &self.sources.input.projects, &options.paths, None)
    }

    async fn plan_resets(&self, remote: &mut RegistryConnection) -> Result<Vec<Reset>, CommandError> {
        let head = &self.unit.head;
        let mut removed = self.earlier.removed_settings(&remote.levels)?;
        let is_in_input = |resource: &Resource| head.inventory.resources.iter().any(|own| own.id == resource.id);
        removed.retain(|setting| self.selection.writes(&setting.resource) || !is_in_input(&setting.resource));
        if !self.permissions.global {
            removed.iter_mut().for_each(RemovedSetting::withhold_global);
        }
        Ok(resets::plan(removed, head, remote, Command::Apply).await?)
    }

    /// Adds what git history says about the plan of each resource.
    fn add_history(
        &self,
        resources: &mut [ResourceFacts<'_>],
        ownership: &Ownership,
        releases: &Releases,
        remote: &RegistryConnection,
    ) -> Result<(), CommandError> {
        let head = &self.unit.head;
        self.add_earlier_places(resources)?;
        let (profile, can_make_latest) =
            (self.sources.options.profile, remote.session.connection.capabilities().make_latest);
        stepwise::find_first_steps(
            self.selection.schemas(head),
            self.earlier,
            profile,
            can_make_latest,
            ownership,
            resources,
        )?;
        for facts in resources.iter_mut().filter(|facts| facts.resource.schema().is_some()) {
            facts.history.release_steps = releases.new_versions.get(&facts.resource.key).cloned().unwrap_or_default();
        }
        Ok(())
    }

    /// Adds the policies of each Schema to `manifests`, and runs the dry run.
    async fn dry_run(
        &self,
        manifests: &mut Manifests,
        remote: &RegistryConnection,
    ) -> Result<(Planned, Ownership, Releases), CommandError> {
        let schemas = self.selection.schemas(&self.unit.head);
        let policies = Policies::new(DeclaredPolicies::new(&self.unit.head, Some(self.sources.disk)), None);
        let of_flag = PolicySet::of_flag(self.sources.options.fail_on.iter().filter_map(Selector::code));
        for placed in &schemas {
            let scope = policies.scope_with(placed, None, of_flag.clone())?;
            let given = GivenPolicies { content: content_of(placed, &scope), scope, previous_version_in_git: None };
            manifests.policies.insert(placed.resource.key.clone(), given);
        }

        let planner = Planner { permissions: self.permissions, schemas: &schemas, earlier: self.earlier, remote };
        let (mut planned, ownership) = planner.plan(manifests).await?;
        let Some(tags) = self.tags else { return Ok((planned, ownership, Releases::default())) };
        let working_tree = &self.unit.head;
        let assumptions = Assumptions {
            level: None,
            profile: self.sources.options.profile,
            may_be_registered: false,
            occasion: Occasion::Deployment,
        };
        let named_paths = self.named_paths;
        let of_releases =
            ReleasePlanner { planner: &planner, assumptions, tags, working_tree, named_paths, ownership: &ownership };
        let releases = of_releases.plan(manifests, &mut planned).await?;
        Ok((planned, ownership, releases))
    }

    /// Reads the past of each new subject that may only come from moving a file away from its rule.
    fn add_earlier_places(&self, resources: &mut [ResourceFacts<'_>]) -> Result<(), CommandError> {
        let may_have_moved = |facts: &&mut ResourceFacts<'_>| {
            let source = &facts.resource.source;
            facts.expected() == Some(ExpectedAction::Create)
                && source
                    .project
                    .as_ref()
                    .zip(source.plain.as_ref())
                    .is_some_and(|(project, file)| project.may_lack_its_rule(file))
        };
        let mut moved: HashMap<_, _> =
            resources.iter_mut().filter(may_have_moved).map(|facts| (facts.resource.id, facts)).collect();
        let mut schemas = self.selection.schemas(&self.unit.head);
        schemas.retain(|placed| moved.contains_key(&placed.resource.id));
        if schemas.is_empty() {
            return Ok(());
        }
        for (placed, versions) in
            schemas.iter().zip(self.earlier.last_applied(&schemas, HistoryDepth::File, never_enough)?)
        {
            let Some(facts) = moved.get_mut(&placed.resource.id) else { continue };
            facts.history.earlier_places =
                versions.into_iter().flat_map(|version| [version.placed, version.as_first_committed]).collect();
        }
        Ok(())
    }

    /// Finds out whether the subjects that the plan creates may have been lost instead of being new.
    async fn data_loss(
        &self,
        facts: &Facts<'_>,
        decision: &Decision,
        ownership: &Ownership,
        proof: &RefProof,
        remote: &RegistryConnection,
    ) -> Result<DataLoss, CommandError> {
        if self.permissions.new_registry {
            return Ok(DataLoss::NoSign);
        }
        let unneeded: HashSet<_> = decision.unneeded_parts.iter().map(|resource| resource.id).collect();
        let schemas = || {
            facts
                .resources
                .iter()
                .filter(|schema| schema.resource.schema().is_some() && !unneeded.contains(&schema.resource.id))
        };
        let is_created = |schema: &ResourceFacts<'_>| {
            schema.expected() == Some(ExpectedAction::Create) && schema.history.hindrance.is_none()
        };
        let created: HashMap<_, _> = schemas().map(|schema| (schema.resource.id, is_created(schema))).collect();
        let mut subjects = Subjects {
            missing: Vec::new(),
            // These include the soft-deleted subjects, whose ids the registry has kept.
            present: proof.found.iter().map(String::as_str).collect(),
            registered: Vec::new(),
            has_recorded_commit: !proof.found.is_empty(),
        };
        subjects
            .present
            .extend(schemas().filter(|schema| !is_created(schema)).filter_map(|schema| schema.subject.as_deref()));
        for placed in &self.unit.head.schemas {
            match (created.get(&placed.resource.id), ownership.records.get(&placed.resource.key)) {
                (Some(true), _) => subjects.missing.push(placed),
                // The registry's latest version is an earlier text from git.
                (Some(_), Some(record)) => subjects.registered.push((placed, record.registered.clone())),
                // No other client wrote the latest version, so it is the current text.
                (Some(_), None) if !ownership.foreign.contains(&placed.resource.key) => {
                    subjects.registered.extend(placed.snapshot().map(|text| (placed, text)));
                }
                _ => {}
            }
        }
        new_registry::data_loss(&subjects, self.permissions.catch_up, self.earlier, remote).await
    }
}
