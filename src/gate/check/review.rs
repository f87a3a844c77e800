//! Judges one unit of the input.

use std::collections::{HashMap, HashSet};
use std::path::Path;
use std::rc::Rc;

use super::input::CheckInput;
use super::options::Options;
use super::units::ReviewUnit;
use crate::gate::remote::{Connect, block_on};
use crate::gate::report::combine;
use crate::gate::report::{Action, Diagnostic, Entry, Report};
use crate::gate::verdict::judge::Judge;
use crate::gate::verdict::offline::{Assumptions, SchemaReview};
use crate::gate::verdict::policies::{self, Policies};
use crate::gate::verdict::preflight::CheckedResources;
use crate::gate::verdict::{already_invalid, deployment, file_outcomes, undeclared, warnings};
use crate::policy::Scope;
use crate::repository::codes;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::past::base::Base;
use crate::repository::past::policies::DeclaredPolicies;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::renderers::kustomization::Kustomization;
use crate::repository::resources::resource::{Resource, ResourceId, Role, Source};
use crate::repository::tree::Tree;
use crate::repository::tree::disk::Disk;

const POLICIES_ONLY_WARN: &str =
    "policies only warn here, because a violation blocks only if it is new; add --registry, --against or --against-git";

pub struct Review<'a> {
    pub options: &'a Options,
    pub is_plan: bool,
    pub connect: &'a dyn Connect,
    pub disk: &'a Disk,
    pub input: &'a CheckInput,
}

impl Review<'_> {
    /// The report on all units that are judged.
    pub fn report_on_all(&self) -> Result<Report, CommandError> {
        let mut continued = HashSet::new();
        let mut reports = Vec::new();
        for unit in &self.input.units {
            reports.push(self.report_on(unit, &mut continued)?);
        }
        let removed = self.input.removed_environments.iter();
        reports.extend(removed.map(|(name, revision)| self.report_on_removed_environment(name, revision, &continued)));
        Ok(combine::combine_reports(reports))
    }

    /// The Schemas of an environment that no longer exists, unless they have moved.
    fn report_on_removed_environment(&self, name: &str, former: &Revision, continued: &HashSet<ResourceId>) -> Report {
        let (mut removed, _) = warnings::removed_resources(former, &Revision::new(Inventory::default(), None), &[]);
        let plain_files =
            self.input.units.iter().filter(|unit| unit.environment.is_none()).flat_map(|unit| &unit.head.schemas);
        let is_plain_now = |old: &Resource| {
            !self.needs_to_be_listed(&old.source.path)
                && plain_files.clone().any(|placed| placed.path() == old.source.path)
        };
        removed.retain(|(old, _)| old.kind == "Schema" && !continued.contains(&old.id) && !is_plain_now(old));
        let removed = removed.into_iter().map(|(old, entry)| without_acknowledged(former, &old, entry)).collect();
        let mut report = Report { removed, ..Report::default() };
        combine::label_with_environment(&mut report, name);
        report
    }

    /// Adds the Schemas of the base that the unit continues to `continued`.
    pub fn report_on(&self, unit: &ReviewUnit, continued: &mut HashSet<ResourceId>) -> Result<Report, CommandError> {
        let (head, base) = (&unit.head, unit.base.as_ref());
        let mut notes = unit.notes.clone();
        let (pasts, scopes) = self.pasts_and_policies(unit, &mut notes)?;
        continued.extend(pasts.iter().flat_map(|past| &past.predecessors).map(|old| old.resource.id));
        let mut judge =
            Judge::new(head, base.map(|base| (&base.tip, &pasts[..])), self.assumptions()).with_policies(&scopes);
        let (mut checked, of_verdicts) = match self.is_live() {
            true => block_on(async { judge.check_against_registry(&self.connect.open().await?, self.is_plan).await })?,
            false => judge.check_offline(),
        };
        let before = base.and_then(Base::inventory_before_change);
        let skipped = undeclared::drop_invalid_undeclared_files(head, before, &judge, &mut checked, self.is_plan);
        if let Some(base) = base.filter(|_| before.is_some()) {
            already_invalid::excuse_unchanged_failures(&mut checked, head, &base.tip, self.assumptions());
        }
        warnings::warn_of_forced_deletions(&self.input.flux_kustomizations, &mut checked);
        let (mut removed, renamed) =
            base.map(|base| warnings::removed_resources(&base.tip, head, &pasts)).unwrap_or_default();
        removed
            .retain(|(resource, entry)| unit.environment.is_some() || !self.input.is_in_environment(resource, entry));
        match unit.environment {
            Some(_) if unit.is_guessed_from_copies => deployment::warn_of_conflicting_copies(&mut checked),
            Some(_) => deployment::warn_of_moved_subjects(&mut checked, &removed),
            None => self.warn_of_undeployed_schemas(&mut checked),
        }
        notes.extend(of_verdicts.into_iter().chain(renamed));
        if !self.is_live() {
            notes.extend(note_on_assumptions(unit, &checked).map(str::to_owned));
            notes
                .extend((base.is_none() && scopes.iter().any(Scope::may_block)).then(|| POLICIES_ONLY_WARN.to_owned()));
            notes.extend(head.inventory.projects.all().iter().filter_map(|project| self.level_note(project)));
        }

        let mut files = file_outcomes::file_entries(head, before, &checked, &removed, &skipped);
        file_outcomes::attach_findings(&mut files, self.unread_level_warnings(head, &pasts, &checked));
        if unit.environment.is_none() {
            file_outcomes::attach_findings(
                &mut files,
                file_outcomes::project_warnings(head, &self.input.rendered_subjects()),
            );
        }
        let entries = |all: CheckedResources| {
            all.into_iter().map(|(resource, entry)| without_acknowledged(head, &resource, entry)).collect()
        };
        let mut report =
            Report { entries: entries(checked), removed: entries(removed), files, notes, ..Report::default() };
        unit.environment.iter().for_each(|name| combine::label_with_environment(&mut report, name));
        Ok(report)
    }

    /// Whether a manifest needs a kustomization or a deployer that names it, to reach a cluster.
    fn needs_to_be_listed(&self, file: &Path) -> bool {
        let top = self.disk.top_of(file).unwrap_or(paths::current_directory());
        let mut folders = file.ancestors().skip(1).take_while(|folder| folder.starts_with(top));
        self.input.has_only_known_deployers || folders.any(|folder| Kustomization::file_in(self.disk, folder).is_some())
    }

    fn warn_of_undeployed_schemas(&self, checked: &mut CheckedResources) {
        let Some(gaps) = &self.input.gaps else { return };
        for (resource, entry) in
            checked.iter_mut().filter(|(resource, entry)| resource.kind == "Schema" && entry.action == Action::Create)
        {
            let Source { role, overlay, path, .. } = &resource.source;
            let is_unlisted = *role == Role::Manifest && overlay.is_none() && !gaps.deployed_files.contains(path);
            if is_unlisted && self.needs_to_be_listed(path) {
                deployment::warn_of_undeployed_schema(resource, entry);
            }
        }
    }

    /// A registry knows the real level, so there are none with `--registry`.
    fn unread_level_warnings(
        &self,
        head: &Revision,
        pasts: &[SchemaPast],
        checked: &CheckedResources,
    ) -> Vec<Diagnostic> {
        let Some(gaps) = self.input.gaps.as_ref().filter(|gaps| !gaps.unread_levels.is_empty() && !self.is_live())
        else {
            return Vec::new();
        };
        let updated = checked
            .iter()
            .filter(|(resource, entry)| entry.action == Action::Update && resource.source.role == Role::Manifest);
        let updated: HashSet<_> = updated.map(|(resource, _)| resource.id).collect();
        let schemas = head.schemas.iter().zip(pasts).filter(|(placed, _)| updated.contains(&placed.resource.id));
        schemas
            .flat_map(|(placed, past)| {
                deployment::stricter_unread_levels(placed, past, self.assumptions(), &gaps.unread_levels)
            })
            .collect()
    }

    fn assumptions(&self) -> Assumptions {
        Assumptions { level: self.options.level, profile: self.options.profile }
    }

    fn is_live(&self) -> bool {
        self.options.asks_a_registry(self.is_plan)
    }

    /// What the base knows about each Schema, which is nothing without a base, and the policies of each.
    fn pasts_and_policies(
        &self,
        unit: &ReviewUnit,
        notes: &mut Vec<String>,
    ) -> Result<(Vec<SchemaPast>, Vec<Scope>), CommandError> {
        let (head, base) = (&unit.head, unit.base.as_ref());
        let read =
            |base: &Base| base.schema_pasts(head, self.disk, &self.input.departures, self.options.allow_empty_base);
        let mut pasts = base.map(read).transpose()?.unwrap_or_default();
        let former = base.map(|base| DeclaredPolicies::new(&base.tip, base.tree()));
        let declared = Policies::new(DeclaredPolicies::new(head, Some(self.disk)), former);
        let scopes = head.schemas.iter().enumerate().map(|(at, placed)| declared.scope_of(placed, pasts.get(at)));
        let mut scopes: Vec<_> = scopes.collect::<Result<_, _>>()?;
        let Some(base) = base else { return Ok((pasts, scopes)) };
        notes.extend(base.note.clone());
        if !self.is_live() {
            notes.extend(add_rejections(head, &unit.deployed.as_ref().unwrap_or(base).tip, &mut scopes));
            let by_id: HashMap<_, _> = head.schemas.iter().map(|placed| placed.resource.id).zip(&scopes).collect();
            let is_transitive = |placed: &PlacedSchema, past: &SchemaPast| {
                let for_policies =
                    || by_id.get(&placed.resource.id).is_some_and(|it| policies::needs_history(placed, it));
                SchemaReview::new(placed, past, self.assumptions()).is_some_and(|case| case.needs_history(for_policies))
            };
            notes.extend(base.add_history(head, &mut pasts, is_transitive)?);
        }
        if let Some(deployed) = &unit.deployed {
            deployed.fill_missing_pasts(&unit.head, self.disk, &mut pasts)?;
        }
        Ok((pasts, scopes))
    }

    /// Says which level applies where `--level` and registrar.yaml differ.
    fn level_note(&self, project: &Rc<Project>) -> Option<String> {
        let (flag, level) = self.options.level.zip(project.compatibility).filter(|(flag, level)| flag != level)?;
        Some(format!(
            "{} sets {level} for its plain files; --level {flag} applies only to resources that declare no level",
            paths::display(&project.file)
        ))
    }
}

/// Adds what the operator has rejected to the scope of each Schema. Returns a note for each such Schema.
fn add_rejections(head: &Revision, deployed: &Revision, scopes: &mut [Scope]) -> Vec<String> {
    let rejected = deployed.schemas.iter().map(|old| (&old.resource.key, policies::rejections(&old.resource)));
    let rejected: HashMap<_, _> = rejected.filter(|(_, messages)| !messages.is_empty()).collect();
    let mut notes = Vec::new();
    for (placed, scope) in head.schemas.iter().zip(scopes) {
        let Some(messages) = rejected.get(&placed.resource.key) else { continue };
        scope.rejections = messages.clone();
        notes.push(format!(
            "a policy rejects the cluster's text of {:?}; to compare with the registered version, check with --registry",
            placed.subject
        ));
    }
    notes
}

fn note_on_assumptions(unit: &ReviewUnit, checked: &CheckedResources) -> Option<&'static str> {
    let are_all_new = !checked.is_empty() && checked.iter().all(|(_, entry)| entry.action == Action::Create);
    match &unit.base {
        None => Some("compatibility was not checked; add --registry, --against or --against-git"),
        Some(base) if base.inventory_before_change().is_none() => None,
        Some(_) if checked.iter().any(|(_, entry)| entry.is_incompatible) => Some(
            "the base's versions are assumed to be registered; if the operator rejected one, check with --registry",
        ),
        Some(base) if base.tip.schemas.is_empty() && are_all_new => Some(match unit.environment {
            Some(_) => "an environment has no Schemas in the base, so each of its Schemas counts as new",
            None => "the base has no resources at these paths, so every Schema counts as new",
        }),
        Some(_) => None,
    }
}

/// Applies `acknowledge` from registrar.yaml to the warnings that only the command line reports.
pub fn without_acknowledged(head: &Revision, resource: &Resource, mut entry: Entry) -> Entry {
    let nearest = || head.inventory.projects.nearest_project(&resource.source.path);
    let project = resource.source.project.as_ref().unwrap_or_else(nearest);
    let subject = entry.subject.clone().unwrap_or_else(|| entry.name.clone());
    let is_acknowledged = |code: &str| project.acknowledgements_of(&subject).any(|known| known.code == code);
    entry
        .findings
        .retain(|finding| !codes::COMMAND_LINE_WARNINGS.contains(&&*finding.code) || !is_acknowledged(&finding.code));
    entry
}
