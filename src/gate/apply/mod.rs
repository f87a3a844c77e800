//! `apply`: plans the input against a registry, and carries the plan out unless any part of it is rejected.
//!
//! `apply` takes exactly one rendered environment, or the files outside all environments.

mod outcome;

use std::collections::HashMap;

use super::check::input::read_input;
use super::check::options::Options;
use super::check::review::Review;
use super::check::unchecked_parts;
use super::check::units::ReviewUnit;
use super::check::unread::withhold_verdicts;
use crate::gate::history::applied::AppliedHistory;
use crate::gate::history::applied_ref::AppliedRef;
use crate::gate::plan::levels::PlannedLevels;
use crate::gate::plan::new_registry::{DataLoss, Subjects};
use crate::gate::plan::ownership::Ownership;
use crate::gate::plan::permissions::Permissions;
use crate::gate::plan::planning::Planner;
use crate::gate::plan::ref_proof::{RefCheck, RefProof};
use crate::gate::plan::refusals::refuse;
use crate::gate::plan::reporting::Reporter;
use crate::gate::plan::selection::Selection;
use crate::gate::plan::{global, levels, new_registry, old_levels, predicted, refusals, unnamed};
use crate::gate::progress::progress_bar;
use crate::gate::remote::{Connect, RegistryConnection, block_on};
use crate::gate::report::{Action, Report};
use crate::gate::verdict::manifests::valid_manifests;
use crate::gate::verdict::policies::Policies;
use crate::gate::verdict::precedents::content_of;
use crate::gate::verdict::preflight::{CheckedResources, check_resources};
use crate::gate::verdict::resets::Resets;
use crate::gate::verdict::{live, moved_files};
use crate::policy::PolicySet;
use crate::reconcile::apply::{ApplyResult, Run};
use crate::reconcile::dry_run::manifests::Manifests;
use crate::reconcile::dry_run::one_shot::Planned;
use crate::reconcile::env::GivenPolicies;
use crate::repository::error::CommandError;
use crate::repository::formats::validate::Validator;
use crate::repository::past::lineage::HistoryDepth;
use crate::repository::past::policies::DeclaredPolicies;
use crate::repository::past::removed_settings::RemovedSetting;
use crate::repository::paths;
use crate::repository::resources::resource::Resource;
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;
use crate::signals;

const UNFINISHED: &str = "not everything was applied; correct the cause, and the same command continues";

/// Runs `apply`. An ambiguous or incomplete input is refused before the registry is contacted.
pub fn run(
    mut options: Options,
    permissions: Permissions,
    applied_ref: Option<&AppliedRef>,
    connect: &dyn Connect,
) -> Result<Report, CommandError> {
    // For `apply`, `--against-git` names the last applied commit. Take it out of the options, because `read_input`
    // would merge the working tree with it, as for a pull request.
    let mut applied_revision = options.against_git.take();
    // CI services pass an empty value or zeros if there is no previous commit.
    applied_revision.take_if(|name| name.chars().all(|character| character == '0'));
    let applied_revision = applied_ref.and_then(|applied_ref| applied_ref.commit.clone()).or(applied_revision);
    let disk = Disk::excluding_path(options.against.as_deref().map(paths::absolute));
    let asks_a_registry = true;
    let input = read_input(&options, &disk, asks_a_registry)?;
    let unit = refusals::only_unit(&input.units)?;
    let argument_paths = InputScope::new(&options.paths, None)?.paths;
    let named_paths = unit.environment.is_none().then_some(&argument_paths[..]);
    let selection = Selection::of(&unit.head, named_paths);
    let earlier = AppliedHistory::new(unit, &options, applied_revision);
    let review = Review { options: &options, is_plan: true, connect, disk: &disk, input: &input };

    let is_waived = permissions.new_registry;
    let ref_check = applied_ref.map(|applied_ref| RefCheck {
        applied_ref,
        is_waived,
        head: &unit.head,
        named_paths,
        selection: &selection,
        earlier: &earlier,
    });
    if let Some(ref_check) = &ref_check
        && let Some(commit) = block_on(ref_check.later_applied_commit(async || review.connect_for(&unit.head).await))?
    {
        let note = format!("a later commit, {commit:.8}, is applied already, so nothing was written");
        return Ok(Report { closing_notes: vec![note], ..Report::default() });
    }

    let mut reasons = refusals::of_resources(&selection);
    if unit.environment.is_none() {
        reasons.extend(refusals::of_unrendered_files(&unit.head.inventory, &selection, &argument_paths, &disk));
    }
    refuse(reasons)?;

    earlier.require_named_revision()?;
    ref_check.iter().try_for_each(RefCheck::require_committed)?;
    block_on(async {
        let mut remote = review.connect_for(&unit.head).await?;
        let mut removed = earlier.removed_settings(&remote.levels)?;
        let is_in_input = |resource: &Resource| unit.head.inventory.resources.iter().any(|own| own.id == resource.id);
        removed.retain(|setting| selection.writes(&setting.resource) || !is_in_input(&setting.resource));
        removed.iter_mut().filter(|_| !permissions.global).for_each(RemovedSetting::withhold_global);
        let is_apply = true;
        let resets = Resets::plan(removed, &unit.head, &mut remote, is_apply).await?;
        Apply {
            permissions,
            ref_check,
            review: &review,
            unit,
            selection: &selection,
            earlier: &earlier,
            resets,
            remote: &remote,
        }
        .run()
        .await
    })
}

/// One run of `apply`, from the moment that the registry is connected.
struct Apply<'a> {
    permissions: Permissions,
    /// None without `--applied-ref`.
    ref_check: Option<RefCheck<'a>>,
    review: &'a Review<'a>,
    unit: &'a ReviewUnit,
    selection: &'a Selection,
    /// The history that shows what was applied before.
    earlier: &'a AppliedHistory<'a>,
    resets: Resets,
    remote: &'a RegistryConnection,
}

impl Apply<'_> {
    /// Plans, checks that the whole plan may be carried out, and only then writes.
    async fn run(&self) -> Result<Report, CommandError> {
        let catalog = &self.selection.catalog;
        let remote = self.remote;
        let mut checked = check_resources(&mut Validator::new(), catalog, &catalog.resources);
        let mut manifests = valid_manifests(catalog, &checked, remote);
        levels::add_unused_registry(&checked, &mut manifests, remote);
        let withheld = global::withhold_unless_asked(
            self.permissions.global,
            self.selection,
            &mut checked,
            &mut manifests,
            remote,
        )
        .await?;
        let levels = levels::plan(
            self.permissions.global,
            &self.unit.head,
            self.selection,
            &mut checked,
            &mut manifests,
            remote,
        )
        .await?;

        let (mut planned, ownership) = self.plan(&mut manifests).await?;
        withheld.add_rejections(&manifests, &mut planned, remote).await?;
        outcome::reword_adoption_problems(&mut planned.predictions, |reason| self.earlier.remedy(reason));
        live::report_predictions(catalog, &mut checked, &planned.predictions);
        // This comes first, because lost versions may be the cause of the other problems.
        let proof = match &self.ref_check {
            Some(ref_check) => ref_check.prove(&checked, &remote.session.connection).await?,
            None => RefProof::default(),
        };
        self.reject_moved_files(&mut checked)?;
        let is_live = true;
        predicted::ask_for_levels_of_overrides(&self.unit.head, &mut checked, is_live);
        unnamed::leave_out_inlined_records(&mut checked, &mut planned);
        if !self.permissions.adopt {
            old_levels::reject(&mut checked, &self.unit.head, self.earlier)?;
            old_levels::reject_beside_foreign_versions(&mut checked, &self.unit.head, &ownership, self.earlier)?;
        }

        // Refuse before reporting rejections, because a dependency that is left out may be their cause.
        let mut reasons = refusals::of_unwritten(self.selection, &checked);
        reasons.extend(unnamed::refusals(self.selection, &checked));
        refuse(reasons)?;

        withhold_verdicts(&self.review.input.other_rules.unreadable, &self.unit.head, &mut checked);
        let mut notes = Vec::from_iter(withheld.note());
        notes.extend_from_slice(&levels.notes);
        notes.extend(unnamed::note(self.selection, &checked));
        notes.extend(self.earlier.note_on_resets());
        let Apply { review, unit, selection, earlier, ref resets, .. } = *self;
        let reporter = Reporter { review, unit, selection, earlier, resets };
        let mut plan = reporter.report(&checked, &notes, /* is_written */ false);
        let changes_count_as_failure = false;
        if plan.exit_code(changes_count_as_failure) != 0 {
            plan.closing_notes.push("nothing was written".to_owned());
            plan.notes.extend(self.resets.note_if_not_written());
            return Ok(plan);
        }
        let mut reasons = refusals::of_unchecked_parts(&unchecked_parts(self.review, &plan)?);
        let mut warnings: Vec<_> = ownership.warnings.iter().map(|(_, warning)| warning.clone()).collect();
        warnings.extend(proof.warnings());
        if !self.permissions.new_registry {
            match self.data_loss(&checked, &ownership, &proof).await? {
                DataLoss::NoSign => {}
                DataLoss::Possible(reason) => reasons.push(reason),
                DataLoss::AssumedBehind(warning) => warnings.push(warning),
            }
        }
        refuse(reasons)?;

        let changes = plan.count_with_action(Action::Create) + plan.count_with_action(Action::Update);
        let before = outcome::seen_by_plan(&planned.schemas);
        let applied = if changes == 0 { Vec::new() } else { self.write(manifests, planned, &levels, changes).await? };
        global::mark_applied(&mut checked);
        outcome::report_outcome(catalog, &mut checked, &before, applied);
        let is_unfinished = checked.iter().any(|(resource, entry)| {
            resource.consumer().is_none() && matches!(entry.action, Action::Rejected | Action::Unknown)
        });
        if !is_unfinished && plan.count_with_action(Action::Create) > 0 {
            // A subject gets its level only once it has a version.
            levels.write(remote).await?;
        }
        let closing_notes = Vec::from_iter(is_unfinished.then(|| UNFINISHED.to_owned()));
        Ok(Report { closing_notes, warnings, ..reporter.report(&checked, &notes, /* is_written */ true) })
    }

    /// Adds the policies of each Schema to `manifests`, and runs the dry run.
    async fn plan(&self, manifests: &mut Manifests) -> Result<(Planned, Ownership), CommandError> {
        let schemas = self.selection.schemas(&self.unit.head);
        let policies = Policies::new(DeclaredPolicies::new(&self.unit.head, Some(self.review.disk)), None);
        let of_flag = PolicySet::of_flag(&self.review.options.fail_on);
        for placed in &schemas {
            let scope = policies.scope_with(placed, None, of_flag.clone())?;
            let given = GivenPolicies { content: content_of(placed, &scope), scope, previous_version_in_git: None };
            manifests.policies.insert(placed.resource.key.clone(), given);
        }

        let planner =
            Planner { permissions: self.permissions, schemas: &schemas, earlier: self.earlier, remote: self.remote };
        planner.plan(manifests).await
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
        for (placed, versions) in schemas.iter().zip(self.earlier.last_applied(&schemas, HistoryDepth::File)?) {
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
        new_registry::data_loss(&subjects, self.permissions.catch_up, self.earlier, self.remote).await
    }

    async fn write(
        &self,
        manifests: Manifests,
        planned: Planned,
        levels: &PlannedLevels,
        changes: usize,
    ) -> Result<Vec<ApplyResult>, CommandError> {
        let run = Run::prepare(manifests, planned, self.remote.secrets.clone()).await;
        let run = run.map_err(|error| CommandError::Usage(error.to_string()))?;
        if self.permissions.global {
            run.write_global_settings().await?;
        }
        self.resets.write(&self.unit.head, self.remote).await?;
        if self.permissions.global {
            run.read_global_settings().await?;
            levels.write(self.remote).await?;
        }
        let bar = progress_bar("writing", changes);
        Ok(run.converge(&|| bar.inc(1), signals::stop_requested()?).await)
    }
}
