//! Runs the passes that give one unit of the input its results.

use std::cell::LazyCell;
use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::change::Action;
use super::judge::Judge;
use super::offline::Assumptions;
use super::preflight::CheckedResources;
use super::resets::Resets;
use super::result::{UnitResult, without_acknowledged};
use super::unread::withhold_verdicts;
use super::{already_invalid, deployment, file_outcomes, generated_files, old_warnings, undeclared, warnings};
use crate::gate::diagnostic::Diagnostic;
use crate::gate::history::applied::EarlierRuns;
use crate::gate::input::options::{Command, Options};
use crate::gate::input::read::CheckInput;
use crate::gate::input::units::ReviewUnit;
use crate::gate::remote::{Connect, RegistryConnection, block_on};
use crate::policy::PolicyScope;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::past::base::Base;
use crate::repository::past::removed_settings::{RemovedSetting, removed_settings};
use crate::repository::past::revision::Revision;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::renderers::kustomization::Kustomization;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{ResourceId, ResourceSource, Role};
use crate::repository::tree::Tree;
use crate::repository::tree::disk::Disk;

/// The note on a rejection that no registry has confirmed.
pub const BASE_IS_ASSUMED: &str = "the base's versions are assumed to be registered; if one was rejected, check with --registry, or against the last applied commit";

const POLICIES_ONLY_WARN: &str =
    "policies only warn here, because a violation blocks only if it is new; add --registry, --against or --against-git";

pub struct Review<'a> {
    pub options: &'a Options,
    pub connect: &'a dyn Connect,
    pub disk: &'a dyn Tree,
    pub input: &'a CheckInput,
}

/// A unit whose resources have their verdicts. [`Review::complete`] adds what follows from those.
pub struct JudgedUnit<'a> {
    pub unit: &'a ReviewUnit,
    pub checked: CheckedResources,
    pub notes: Vec<String>,
    removed: CheckedResources,
    /// In the order of the unit's Schemas. Empty without a base.
    pasts: Vec<SchemaPast>,
    policy_scopes: Vec<PolicyScope>,
    resets: Resets,
    /// The files whose resources got no verdict, each with the reason.
    skipped: HashMap<PathBuf, String>,
}

impl JudgedUnit<'_> {
    /// The base's Schemas that have a successor here, and so were not removed.
    pub fn continued_schemas(&self) -> impl Iterator<Item = ResourceId> {
        self.pasts.iter().flat_map(|past| &past.predecessors).map(|old| old.resource.id)
    }
}

impl Review<'_> {
    /// Lists the Schemas of a deleted environment as removed, unless they have moved.
    pub fn removed_environment(&self, name: &str, former: &Revision, continued: &HashSet<ResourceId>) -> UnitResult {
        let empty_revision = Revision::new(Inventory::default(), None);
        let (mut removed, _) = warnings::removed_resources(former, &empty_revision, &[]);
        removed.retain(|(old, _)| {
            old.kind == Kind::Schema
                && !continued.contains(&old.id)
                && !self.is_standalone_schema_file(&old.source.path)
        });
        let removed = without_acknowledged(former, removed);
        UnitResult { environment: Some(name.to_owned()), removed, ..UnitResult::default() }
    }

    /// Whether a file has a Schema that is in no environment, and that can reach a cluster without one.
    fn is_standalone_schema_file(&self, file: &Path) -> bool {
        if self.needs_to_be_listed(file) {
            return false;
        }
        let outside_environments = self.input.units.iter().filter(|unit| unit.environment.is_none());
        outside_environments.flat_map(|unit| &unit.head.schemas).any(|placed| placed.path() == file)
    }

    pub fn judge<'a>(&self, unit: &'a ReviewUnit) -> Result<JudgedUnit<'a>, CommandError> {
        let judged = self.judge_once(unit, &HashSet::new())?;
        // Only history shows whether a loss is a revert or a correction. Losses are rare, so it is read only then.
        let with_losses = judged.checked.iter().filter(|(_, entry)| entry.loses_data());
        let losing: HashSet<_> = with_losses.map(|(resource, _)| resource.id).collect();
        let has_history = unit.base.as_ref().is_some_and(|base| base.history().is_some());
        if losing.is_empty() || self.asks_a_registry() || !has_history {
            return Ok(judged);
        }
        self.judge_once(unit, &losing)
    }

    fn judge_once<'a>(
        &self,
        unit: &'a ReviewUnit,
        losing: &HashSet<ResourceId>,
    ) -> Result<JudgedUnit<'a>, CommandError> {
        let head = &unit.head;
        let base = unit.base.as_ref();
        let mut notes = unit.notes.clone();
        let (pasts, policy_scopes) = self.pasts_and_policies(unit, losing, &mut notes)?;

        let command = self.options.command;
        let base_with_pasts = base.map(|base| (base, pasts.as_slice()));
        let mut judge = Judge::new(head, base_with_pasts, self.assumptions()).with_policies(&policy_scopes);
        let (resets, (mut checked, verdict_notes)) = if self.asks_a_registry() {
            block_on(async {
                let mut remote = self.connect_for(head).await?;
                let resets = Resets::plan(self.removed_settings(unit)?, head, &mut remote, command).await?;
                Ok((resets, judge.check_against_registry(&remote, command).await?))
            })?
        } else {
            (Resets::predict(self.removed_settings(unit)?), judge.check_offline())
        };
        notes.extend(verdict_notes);

        // Files that are not deployed, or that were invalid before, should not fail this change.
        let before = base.and_then(Base::inventory_before_change);
        let skipped = undeclared::drop_invalid_undeclared_files(head, before, &judge, &mut checked, command);
        // `before` is None if the base is a cluster, which has no files.
        if before.is_some()
            && let Some(base) = base
        {
            already_invalid::excuse_unchanged_failures(&mut checked, head, &base.tip, self.assumptions());
        }
        withhold_verdicts(&self.input.other_rules.unreadable, head, &mut checked);

        let removed = self.removed_resources(unit, &pasts, &mut notes);
        Ok(JudgedUnit { unit, checked, notes, removed, pasts, policy_scopes, resets, skipped })
    }

    /// Adds the warnings about deployment, the resets and the outcome of each file.
    pub fn complete(&self, judged: JudgedUnit<'_>) -> Result<UnitResult, CommandError> {
        let JudgedUnit { unit, mut checked, mut notes, mut removed, pasts, policy_scopes, resets, skipped } = judged;
        let head = &unit.head;
        let base = unit.base.as_ref();
        let before = base.and_then(Base::inventory_before_change);
        self.add_deployment_warnings(unit, &pasts, &mut checked, &removed);
        if !self.asks_a_registry() {
            notes.extend(self.offline_notes(unit, &checked, &policy_scopes));
        }

        let mut files = file_outcomes::file_entries(head, before, &checked, &removed, &skipped);
        file_outcomes::attach_findings(&mut files, self.unread_level_warnings(unit, &pasts, &checked));
        if unit.environment.is_none() {
            let rendered_subjects = self.input.rendered_subjects();
            let mut project_warnings = file_outcomes::project_warnings(head, &rendered_subjects);
            if let Some(base) = base {
                file_outcomes::mark_old_warnings(&mut project_warnings, head, &base.tip, &rendered_subjects);
            }
            file_outcomes::attach_findings(&mut files, self.stale_output(unit)?);
            file_outcomes::attach_findings(&mut files, project_warnings);
        }

        let is_written = false;
        resets.report(head, &mut checked, &mut removed, is_written);
        Ok(UnitResult {
            environment: unit.environment.clone(),
            checked: without_acknowledged(head, checked),
            removed: without_acknowledged(head, removed),
            files,
            notes,
            releases: None,
        })
    }

    /// Two changes may each have current manifests, while their merge does not.
    fn stale_output(&self, unit: &ReviewUnit) -> Result<Vec<Diagnostic>, CommandError> {
        let (head, base) = (&unit.head, unit.base.as_ref());
        let mut warnings = generated_files::warnings(&head.inventory, || Some(&base?.tip.inventory));
        if let Some(base) = base.filter(|base| base.is_ahead() && !warnings.is_empty()) {
            let branch = Inventory::load(Disk::WHOLE, &mut FileClassifier::default(), &unit.loader.scope)?;
            generated_files::ask_for_merge(&mut warnings, &branch, &base.label);
        }
        Ok(warnings)
    }

    pub async fn connect_for(&self, head: &Revision) -> Result<RegistryConnection, CommandError> {
        let levels = self.input.other_rules.repository_levels(head).into();
        Ok(RegistryConnection { levels, ..self.connect.open().await? })
    }

    /// With `--cluster`, the statuses show what was removed, and the operator's own plan deals with it.
    fn removed_settings(&self, unit: &ReviewUnit) -> Result<Vec<RemovedSetting>, CommandError> {
        let others = LazyCell::new(|| self.input.other_rules.repository_levels(&unit.head));
        if self.options.cluster.is_some() {
            return Ok(Vec::new());
        }
        if self.options.command != Command::Check {
            return EarlierRuns::new(unit, self.options, self.options.against_git.clone()).removed_settings(&others);
        }
        let base = Vec::from_iter(unit.base.as_ref().map(|base| &base.tip));
        let removed = removed_settings(&base, &[], &unit.head, &|subject| others.may_declare_level_of(subject));
        Ok(removed.into_iter().filter_map(RemovedSetting::for_operator).collect())
    }

    /// Lists the resources that the change removes from a unit, and adds the notes on renamed Schemas.
    fn removed_resources(&self, unit: &ReviewUnit, pasts: &[SchemaPast], notes: &mut Vec<String>) -> CheckedResources {
        let Some(base) = &unit.base else { return CheckedResources::new() };
        let (mut removed, rename_notes) = warnings::removed_resources(&base.tip, &unit.head, pasts);
        notes.extend(rename_notes);
        if unit.environment.is_none() {
            removed.retain(|(resource, entry)| !self.input.is_in_environment(resource, entry.subject.as_deref()));
        }
        removed
    }

    fn add_deployment_warnings(
        &self,
        unit: &ReviewUnit,
        pasts: &[SchemaPast],
        checked: &mut CheckedResources,
        removed: &CheckedResources,
    ) {
        warnings::warn_of_forced_deletions(&self.input.flux_kustomizations, checked);
        if let Some(base) = &unit.base {
            old_warnings::mark_forced_deletions(checked, &base.tip);
        }
        match unit.environment {
            Some(_) if unit.is_guessed_from_copies => deployment::warn_of_conflicting_copies(checked),
            Some(_) => {
                let with_past = unit.head.schemas.iter().zip(pasts).filter(|(placed, past)| {
                    past.versions().last().is_some_and(|latest| placed.has_subject_of(&latest.snapshot))
                });
                let returning: HashSet<_> = with_past.map(|(placed, _)| placed.resource.id).collect();
                deployment::warn_of_moved_subjects(checked, removed, |resource| returning.contains(&resource.id));
            }
            None => self.warn_of_undeployed_schemas(unit, checked),
        }
    }

    /// Lists what a check without a registry had to assume or leave out.
    fn offline_notes(
        &self,
        unit: &ReviewUnit,
        checked: &CheckedResources,
        policy_scopes: &[PolicyScope],
    ) -> Vec<String> {
        let mut notes = Vec::new();
        if let Some(note) = note_on_assumptions(unit, checked) {
            notes.push(note.to_owned());
        }
        if unit.base.is_none() && policy_scopes.iter().any(PolicyScope::may_block) {
            notes.push(POLICIES_ONLY_WARN.to_owned());
        }
        notes.extend(unit.head.inventory.projects.all().iter().filter_map(|project| self.level_note(project)));
        notes
    }

    /// Whether a manifest needs a kustomization or a deployer that names it, to reach a cluster.
    fn needs_to_be_listed(&self, file: &Path) -> bool {
        let repository_root = self.disk.top_of(file).unwrap_or(paths::current_directory());
        let mut folders = file.ancestors().skip(1).take_while(|folder| folder.starts_with(repository_root));
        self.input.has_only_known_deployers || folders.any(|folder| Kustomization::file_in(self.disk, folder).is_some())
    }

    fn warn_of_undeployed_schemas(&self, unit: &ReviewUnit, checked: &mut CheckedResources) {
        let Some(gaps) = &self.input.gaps else { return };
        let before = unit.base.as_ref().and_then(Base::inventory_before_change);
        let deployed_folders: HashSet<_> = gaps.deployed_files.iter().map(|file| paths::parent(file)).collect();
        for (resource, entry) in checked.iter_mut().filter(|(resource, _)| resource.kind == Kind::Schema) {
            let ResourceSource { role, overlay, path, .. } = &resource.source;
            if *role == Role::Manifest {
                let is_unlisted = overlay.is_none() && !gaps.deployed_files.contains(path);
                if entry.action == Action::Create && is_unlisted && self.needs_to_be_listed(path) {
                    deployment::warn_of_undeployed_schema(resource, entry, None);
                }
            } else if *role == Role::Included
                && let Some(manifest) = unit.head.generated_file(resource)
            {
                let is_new = before.is_some_and(|before| before.state_of_file(&manifest).is_none());
                let is_unlisted =
                    (is_new || entry.action == Action::Update) && !gaps.deployed_files.contains(&manifest);
                let are_others_listed = deployed_folders.contains(paths::parent(&manifest));
                if is_unlisted && (are_others_listed || self.needs_to_be_listed(&manifest)) {
                    deployment::warn_of_undeployed_schema(resource, entry, Some(&manifest));
                }
            }
        }
    }

    /// Warns of the levels that the verdicts have not considered, if they could reject an update that passed.
    fn unread_level_warnings(
        &self,
        unit: &ReviewUnit,
        pasts: &[SchemaPast],
        checked: &CheckedResources,
    ) -> Vec<Diagnostic> {
        // A registry knows the real level.
        if self.asks_a_registry() {
            return Vec::new();
        }
        let head = &unit.head;
        let updated = checked.iter().filter(|(_, entry)| entry.action == Action::Update);
        let updated: HashSet<_> = updated.map(|(resource, _)| resource.id).collect();
        let mut findings = Vec::new();
        for (placed, past) in head.schemas.iter().zip(pasts).filter(|(placed, _)| updated.contains(&placed.resource.id))
        {
            let of_resources = self.input.other_rules.levels_for(placed);
            let of_tools = self.input.gaps.iter().flat_map(|gaps| &gaps.unread_levels);
            let unread = of_resources.iter().chain(of_tools.filter(|_| placed.resource.source.role == Role::Manifest));
            findings.extend(deployment::stricter_unread_levels(placed, past, self.assumptions(), unread.collect()));

            let manifest = head.generated_file(&placed.resource).unwrap_or_else(|| placed.path().to_owned());
            let overlays = self.input.gaps.iter().flat_map(|gaps| &gaps.overlay_levels);
            let overlays = overlays.filter(|overlay| overlay.reads(&manifest));
            let breaks =
                overlays.filter_map(|overlay| deployment::break_at_overlay(placed, past, self.assumptions(), overlay));
            // An earlier version passes any level.
            findings.extend(breaks.filter(|_| !unit.base.as_ref().is_some_and(|base| base.is_reverted(placed.path()))));
        }
        findings
    }

    pub(super) fn assumptions(&self) -> Assumptions {
        Assumptions { level: self.options.level, profile: self.options.profile, may_be_registered: false }
    }

    pub fn asks_a_registry(&self) -> bool {
        self.options.asks_a_registry()
    }

    /// Says which level applies where `--level` and registrar.yaml differ.
    fn level_note(&self, project: &Rc<Project>) -> Option<String> {
        let flag = self.options.level?;
        let level = project.compatibility?;
        if flag == level {
            return None;
        }
        Some(format!(
            "{} sets {level} for its plain files; --level {flag} applies only to resources that declare no level",
            paths::display(&project.file)
        ))
    }
}

fn note_on_assumptions(unit: &ReviewUnit, checked: &CheckedResources) -> Option<&'static str> {
    let Some(base) = &unit.base else {
        return Some("compatibility was not checked; add --registry, --against or --against-git");
    };
    let base_is_cluster = base.inventory_before_change().is_none();
    if base_is_cluster {
        return None;
    }
    if let Some((_, rejected)) = checked.iter().find(|(_, entry)| entry.is_incompatible) {
        if rejected.findings.first().is_some_and(|finding| base.is_reverted(Path::new(&finding.location.file))) {
            return Some(
                "this is a revert; if the reverted text was never registered, check with --registry, or against the last applied commit",
            );
        }
        return Some(BASE_IS_ASSUMED);
    }

    let are_all_new = !checked.is_empty() && checked.iter().all(|(_, entry)| entry.action == Action::Create);
    if !are_all_new || !base.tip.schemas.is_empty() {
        return None;
    }
    match unit.environment {
        Some(_) => Some("an environment has no Schemas in the base, so each of its Schemas counts as new"),
        None => Some("the base has no resources at these paths, so every Schema counts as new"),
    }
}
