//! Makes the plan for one input and one registry.

use std::collections::HashMap;
use std::path::PathBuf;

use super::new_registry::{self, DataLoss, Subjects};
use super::ownership::Ownership;
use super::permissions::Permissions;
use super::planning::Planner;
use super::ref_proof::{RefCheck, RefProof};
use super::refusals::{DryRun, Facts, RunProblem, Verdicts, refusals};
use super::releases::{ReleasePlanner, Releases};
use super::selection::Selection;
use super::{Plan, Steps, global, levels, old_levels, remedies, stepwise, unnamed};
use crate::gate::history::applied::EarlierRuns;
use crate::gate::history::tags::Tags;
use crate::gate::input::needed;
use crate::gate::input::options::Command;
use crate::gate::input::units::ReviewUnit;
use crate::gate::remote::RegistryConnection;
use crate::gate::verdict::change::Action;
use crate::gate::verdict::manifests::valid_manifests;
use crate::gate::verdict::offline::Assumptions;
use crate::gate::verdict::policies::Policies;
use crate::gate::verdict::precedents::content_of;
use crate::gate::verdict::preflight::{CheckedResources, check_resources};
use crate::gate::verdict::resets::Resets;
use crate::gate::verdict::review::Review;
use crate::gate::verdict::unchecked::unchecked_parts;
use crate::gate::verdict::unread::withhold_verdicts;
use crate::gate::verdict::{live, moved_files};
use crate::policy::PolicySet;
use crate::reconcile::dry_run::manifests::Manifests;
use crate::reconcile::dry_run::one_shot::Planned;
use crate::reconcile::env::GivenPolicies;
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
    pub review: &'a Review<'a>,
    pub unit: &'a ReviewUnit,
    pub selection: &'a Selection,
    /// None for a rendered environment, which is applied whole.
    pub named_paths: Option<&'a [PathBuf]>,
    /// The history that shows what was applied before.
    pub earlier: &'a EarlierRuns<'a>,
    /// None if no project has `releases`.
    pub tags: Option<&'a Tags>,
}

impl Request<'_> {
    pub async fn plan(&self) -> Result<Plan, CommandError> {
        let Request { permissions, selection, earlier, .. } = *self;
        let head = &self.unit.head;
        let catalog = &selection.catalog;
        let mut remote = self.review.connect_for(head).await?;
        let resets = self.plan_resets(&mut remote).await?;

        let mut checked = check_resources(&mut Validator::new(), catalog, &catalog.resources);
        let mut manifests = valid_manifests(catalog, &checked, &remote);
        levels::add_unused_registry(&checked, &mut manifests, &remote);
        for registry in manifests.registries.iter_mut().filter(|_| permissions.is_disposable) {
            registry.spec.disposable = Some(true);
        }
        let withheld =
            global::withhold_unless_asked(permissions.global, selection, &mut checked, &mut manifests, &remote).await?;
        let levels = levels::plan(permissions.global, head, selection, &mut checked, &mut manifests, &remote).await?;

        let (mut planned, ownership, releases) = self.dry_run(&mut manifests, &withheld, &remote).await?;
        withheld.add_rejections(&manifests, &mut planned, &remote).await?;
        remedies::reword_adoption_problems(&mut planned.predictions, |reason| earlier.remedy(reason));
        live::report_predictions(catalog, &mut checked, &planned.predictions);
        // This comes first, because lost versions may be the cause of the other problems.
        let proof = match &self.ref_check {
            Some(ref_check) => ref_check.prove(&checked, &remote.session.connection).await?,
            None => RefProof::default(),
        };
        self.add_guards(&mut checked, &mut planned, &ownership)?;
        stepwise::name_first_commits(
            selection.schemas(head),
            earlier,
            self.review.options.profile,
            remote.session.connection.capabilities().make_latest,
            &ownership,
            &mut checked,
        )?;
        // The violations may name their versions.
        for (resource, entry) in checked.iter_mut().filter(|(_, entry)| entry.action == Action::Rejected) {
            releases.report.list_steps(resource, entry);
        }
        withhold_verdicts(&self.review.input.other_rules.unreadable, head, &mut checked);

        let mut notes = Vec::from_iter(withheld.note());
        notes.extend_from_slice(&levels.notes);
        notes.extend(unnamed::note(selection, &checked));
        notes.extend(earlier.note_on_resets());
        let gap = self.tags.and_then(|tags| tags.gap.as_ref()).filter(|_| releases.gap.is_none());
        notes.extend(gap.map(|why| format!("some releases may not have been looked up, because {why}")));
        let mut result = self.result(&checked, &resets, &notes, /* is_written */ false);
        self.add_releases(releases.ledger.as_ref(), &mut result);

        let mut warnings: Vec<_> = ownership.warnings.iter().map(|(_, warning)| warning.clone()).collect();
        warnings.extend(proof.warnings());
        let mut unknown_releases = releases.gap.clone();
        // A disposable registry has no producers of earlier releases.
        if let Some(why) = unknown_releases.take_if(|_| permissions.is_disposable) {
            warnings.push(RunProblem::UnknownReleases(why).to_string());
        }
        let mut run = DryRun {
            checked: &checked,
            result: &result,
            fail_on: &self.review.options.fail_on,
            unknown_releases,
            unchecked_parts: Vec::new(),
            data_loss: None,
        };
        let refusals_of = |run: &DryRun<'_>| {
            refusals(&Facts { verdicts: Verdicts::OfApply(run), ..Facts::of_files(head, selection) })
        };
        // These facts cost further requests, and matter only to a run that would write.
        if refusals_of(&run).is_empty() {
            run.unchecked_parts = unchecked_parts(self.review, std::slice::from_ref(&result))?;
            if !permissions.new_registry {
                match self.data_loss(&checked, &ownership, &proof, &remote).await? {
                    DataLoss::NoSign => {}
                    DataLoss::Possible(why) => run.data_loss = Some(why),
                    DataLoss::AssumedBehind(warning) => warnings.push(warning),
                }
            }
        }
        let refusals = refusals_of(&run);
        self.require_read()?;
        let steps = Steps { remote, resets, levels, releases, manifests, planned };
        Ok(Plan { refusals, warnings, result, checked, notes, steps })
    }

    /// Fails if git has not delivered something on which the writes may depend.
    pub fn require_read(&self) -> Result<(), CommandError> {
        let options = self.review.options;
        // A directory may stand in for git, and a disposable registry needs no history.
        let needs_git = self.tags.is_some() || options.against.is_none();
        if !needs_git || (self.permissions.is_disposable && self.earlier.git_history().is_none()) {
            return Ok(());
        }
        needed::require_read(&self.review.input.projects, &options.paths, None)
    }

    async fn plan_resets(&self, remote: &mut RegistryConnection) -> Result<Resets, CommandError> {
        let head = &self.unit.head;
        let mut removed = self.earlier.removed_settings(&remote.levels)?;
        let is_in_input = |resource: &Resource| head.inventory.resources.iter().any(|own| own.id == resource.id);
        removed.retain(|setting| self.selection.writes(&setting.resource) || !is_in_input(&setting.resource));
        if !self.permissions.global {
            removed.iter_mut().for_each(RemovedSetting::withhold_global);
        }
        Ok(Resets::plan(removed, head, remote, Command::Apply).await?)
    }

    /// Applies the rules that the operator does not have.
    fn add_guards(
        &self,
        checked: &mut CheckedResources,
        planned: &mut Planned,
        ownership: &Ownership,
    ) -> Result<(), CommandError> {
        let head = &self.unit.head;
        self.reject_moved_files(checked)?;
        remedies::add_levels_to_offers(head, checked, /* is_live */ true);
        unnamed::leave_out_inlined_records(checked, planned);
        if !self.permissions.adopt {
            old_levels::reject(checked, head, self.earlier)?;
            old_levels::reject_beside_foreign_versions(checked, head, ownership, self.earlier)?;
        }
        Ok(())
    }

    /// Adds the policies of each Schema to `manifests`, and runs the dry run.
    async fn dry_run(
        &self,
        manifests: &mut Manifests,
        withheld: &global::UnwrittenSettings,
        remote: &RegistryConnection,
    ) -> Result<(Planned, Ownership, Releases), CommandError> {
        let schemas = self.selection.schemas(&self.unit.head);
        let policies = Policies::new(DeclaredPolicies::new(&self.unit.head, Some(self.review.disk)), None);
        let of_flag = PolicySet::of_flag(&self.review.options.fail_on);
        for placed in &schemas {
            let scope = policies.scope_with(placed, None, of_flag.clone())?;
            let given = GivenPolicies { content: content_of(placed, &scope), scope, previous_version_in_git: None };
            manifests.policies.insert(placed.resource.key.clone(), given);
        }

        let planner = Planner { permissions: self.permissions, schemas: &schemas, earlier: self.earlier, remote };
        let (mut planned, ownership) = planner.plan(manifests).await?;
        let Some(tags) = self.tags else { return Ok((planned, ownership, Releases::default())) };
        let working_tree = &self.unit.head;
        let assumptions = Assumptions { level: None, profile: self.review.options.profile, may_be_registered: false };
        let named_paths = self.named_paths;
        let of_releases = ReleasePlanner {
            planner: &planner,
            assumptions,
            tags,
            working_tree,
            named_paths,
            ownership: &ownership,
            withheld,
        };
        let releases = of_releases.plan(manifests, &mut planned).await?;
        Ok((planned, ownership, releases))
    }

    /// Rejects each new subject that only comes from moving a file away from its rule.
    fn reject_moved_files(&self, checked: &mut CheckedResources) -> Result<(), CommandError> {
        let head = &self.unit.head;
        let created = checked.iter_mut().filter(|(_, entry)| entry.action == Action::Create);
        let mut created: HashMap<_, _> = created.map(|(resource, entry)| (resource.id, entry)).collect();
        let mut schemas = self.selection.schemas(head);
        schemas.retain(|placed| created.contains_key(&placed.resource.id) && moved_files::may_have_left_a_rule(placed));
        if schemas.is_empty() {
            return Ok(());
        }
        for (placed, versions) in
            schemas.iter().zip(self.earlier.last_applied(&schemas, HistoryDepth::File, never_enough)?)
        {
            let Some(entry) = created.get_mut(&placed.resource.id) else { continue };
            for old in versions.iter().flat_map(|version| [&version.placed, &version.as_first_committed]) {
                moved_files::reject_if_it_left_its_rule(old, placed, head, entry);
            }
        }
        Ok(())
    }

    /// Finds out whether the subjects that the plan creates may have been lost instead of being new.
    async fn data_loss(
        &self,
        checked: &CheckedResources,
        ownership: &Ownership,
        proof: &RefProof,
        remote: &RegistryConnection,
    ) -> Result<DataLoss, CommandError> {
        let actions: HashMap<_, _> = checked.iter().map(|(resource, entry)| (resource.id, entry.action)).collect();
        let mut subjects = Subjects {
            missing: Vec::new(),
            // These include the soft-deleted subjects, whose ids the registry has kept.
            present: proof.found.iter().map(String::as_str).collect(),
            registered: Vec::new(),
            has_recorded_commit: !proof.found.is_empty(),
        };
        for (resource, entry) in checked {
            if resource.schema().is_some() && entry.action != Action::Create {
                subjects.present.extend(entry.subject.as_deref());
            }
        }
        for placed in &self.unit.head.schemas {
            match (actions.get(&placed.resource.id), ownership.records.get(&placed.resource.key)) {
                (Some(Action::Create), _) => subjects.missing.push(placed),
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
