//! Reads everything that `check` needs from the working tree and from the base.
//!
//! Each rendered environment is checked separately, and so are the remaining files.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;
use std::time::Duration;

use super::environments::{EnvironmentSearch, Environments, RenderPurpose};
use super::gaps::{CoveragePass, Gaps};
use super::options::Options;
use super::platform::PlatformManifests;
use super::revisions::{Checkout, Revisions, open_revisions};
use super::units::{AllUnitResources, ReviewUnit, UnitBuilder};
use super::{cross_environment, unrendered};
use crate::gate::facts::unchecked::{ConditionalPart, UncheckedPart};
use crate::gate::facts::unit::Command;
use crate::repository::avro_forms::AvroForms;
use crate::repository::coverage::judged::JudgedTexts;
use crate::repository::coverage::other_rules::OtherRules;
use crate::repository::environments::discovery::DiscoveryOptions;
use crate::repository::environments::relevance::ChangedRevisions;
use crate::repository::environments::render::EnvironmentReader;
use crate::repository::error::CommandError;
use crate::repository::formats::source::display_name;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::loader::{LoadMode, Loader};
use crate::repository::past::origin::BaseOrigin;
use crate::repository::past::removed_schemas::{RemovedSchema, RemovedSchemas};
use crate::repository::past::revision::{PlacedSchema, Revision, require_registry};
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::outputs::Outputs;
use crate::repository::renderers::renderer::PlainResource;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::place::Place;
use crate::repository::resources::resource::{Resource, ResourceSource, Role, TypedResource};
use crate::repository::scope::{InputScope, Projects};
use crate::repository::tree::Tree;
use crate::repository::tree::changes::Changes;

pub struct CheckInput {
    pub units: Vec<ReviewUnit>,
    /// The environments that may not be deployed, each with the file that defines it.
    pub possible_units: Vec<(ReviewUnit, PathBuf)>,
    /// The environments that the change removes, each with its name.
    pub removed_environments: Vec<(String, Revision)>,
    /// The Schemas that have left an environment. A Schema that is new elsewhere may be one of them, moved.
    pub removed_schemas: RemovedSchemas,
    /// The files of the environments that only the base has.
    former_files: HashSet<PathBuf>,
    /// The Flux Kustomizations that enable force or have patches. They usually lie outside what they apply.
    pub flux_kustomizations: Vec<Rc<Resource>>,
    /// The names of the deployers whose patches were rendered.
    pub applied_deployers: HashSet<String>,
    /// Whether deployers are the only way in which manifests reach a cluster, as far as the files show.
    pub has_only_known_deployers: bool,
    /// The changes that get no verdict. None unless the base is a copy of the repository.
    pub gaps: Option<Gaps>,
    /// The files that differ from such a base.
    pub changes: Option<Changes>,
    pub other_rules: OtherRules,
    /// The project files of the working tree.
    pub projects: Rc<Projects>,
    pub unchecked_parts: Vec<UncheckedPart>,
    /// Shown only if the change updates a Schema that they concern.
    pub conditional_parts: Vec<ConditionalPart>,
    pub notes: Vec<String>,
}

/// Reads the files, renders the environments and builds the units.
pub fn read_input(
    options: &Options,
    avro_forms: Rc<AvroForms>,
    checkout: &Checkout,
) -> Result<CheckInput, CommandError> {
    let is_live = options.asks_a_registry();
    let mut scope = InputScope { avro_forms, ..InputScope::new(&options.paths, options.config.as_deref())? };
    let classifier = Rc::new(RefCell::new(FileClassifier::default()));
    let Revisions { mut files, only_ours, origin, changes } =
        open_revisions(options, checkout, &scope, &mut classifier.borrow_mut())?;
    let disk = &checkout.files;
    let head = CachedTree::new(disk).knowing(only_ours);
    let tip = origin.as_ref().and_then(BaseOrigin::tree_and_root).map(|(tree, _)| CachedTree::new(tree));
    let change = match (&changes, &tip) {
        (Some(changes), Some(before)) => Some(ChangedRevisions { changes, head: &head, before }),
        _ => None,
    };

    let reader = Rc::new(environment_reader(options, disk, &scope, &files, classifier.clone()));
    let mut environments = EnvironmentSearch {
        options,
        reader: &reader,
        head: &head,
        tip: tip.as_ref(),
        change: change.as_ref(),
        is_live: is_live || options.cluster.is_some(),
    }
    .find_and_render(&files)?;
    let mut flux_kustomizations = flux_kustomizations_in(&files);
    flux_kustomizations.extend(judged_renderings(&environments).flat_map(flux_kustomizations_in));

    // Load the files again, now that it is known which of them belong to an environment.
    let rendered_files = judged_renderings(&environments).flat_map(|rendering| rendering.files.keys());
    scope.rendered = Rc::new(rendered_files.chain(&environments.untouched_files).cloned().collect());
    let has_environments = judged_renderings(&environments).next().is_some() || !scope.rendered.is_empty();
    let has_nothing_to_check = !has_environments && !has_schemas(&files);
    if has_environments {
        files = Inventory::load(disk, &mut classifier.borrow_mut(), &scope)?;
        // `open_revisions` has already failed for any missing path that the change does not delete.
        files.errors.retain(|error| !matches!(error, CommandError::Missing(_)));
    }

    if let Some(origin) = &origin {
        origin.report_missing_submodules(&scope.paths, &mut files)?;
    }
    let rendered_resources = judged_renderings(&environments).flat_map(|rendering| &rendering.resources);
    let judged_resources: Vec<_> = rendered_resources.chain(&files.resources).cloned().collect();
    if has_nothing_to_check {
        require_reason_for_empty_input(options, &files, &scope, origin.as_ref(), &classifier)?;
    }
    require_registry(&judged_resources, options.registry_name.as_deref())?;

    let outside = rest_of_projects(disk, &mut classifier.borrow_mut(), &scope, &files)?;
    let neighbours = AllUnitResources::new(&environments.rendered, &files.resources, &outside.resources);
    let mut of_texts = Vec::new();
    let mut gaps = None;
    if let Some(change) = &change {
        let mut texts = JudgedTexts::default();
        for (resources, context) in neighbours.judged_with_context(&environments.rendered, &files.resources) {
            texts.add_unit(&[resources, &context[..]].concat(), change.changes);
            let is_environment = !std::ptr::eq(resources, &files.resources[..]);
            if is_environment {
                of_texts.extend(cross_environment::texts_from_outside(resources, &context, &files.resources));
            }
        }
        let plain_files = files.plain_files().map(|plain| &*plain.path).collect();
        let coverage = CoveragePass {
            options,
            change,
            plain_files,
            paths: &scope.paths,
            files: &files,
            environments: &environments,
        };
        let found = gaps.insert(coverage.find_gaps(&texts));
        let levels = cross_environment::levels_of_possible_registries(&environments.rendered, &judged_resources, &head);
        found.unread_levels.extend(levels);
    }
    let of_settings =
        cross_environment::settings_of_possible_environments(&environments.rendered, &judged_resources, &head);
    environments.conditional_parts.extend(of_settings.into_iter().chain(of_texts));

    let scope = InputScope { working_tree_projects: Some(files.projects.clone()), ..scope };
    let loader = Loader {
        reader: classifier,
        scope,
        registry: options.registry_name.clone(),
        unread: disk.unread().clone(),
        ..Loader::default()
    };
    let top = loader.scope.paths.first().and_then(|path| disk.top_of(path));
    // `apply` writes what a registry resource declares, so it has to know every field.
    let platform = (options.command == Command::Check).then_some(PlatformManifests {
        disk,
        top,
        origin: origin.as_ref(),
        changes: changes.as_ref(),
    });
    let builder = UnitBuilder { options, origin: origin.as_ref(), neighbours: &neighbours, platform };
    let mut input = CheckInput::of_environments(options, &mut environments, &loader, flux_kustomizations, gaps);
    let rendered: Vec<_> = environments.rendered.iter().map(|rendered| &rendered.head).collect();
    let listing = if is_live || change.is_some() { Some(&environments.found.listing[..]) } else { None };
    input.other_rules = OtherRules::gather([&files, &outside], &rendered, &loader.scope, listing, &head);
    for (path, error) in head.errors().into_iter().filter(|(path, _)| !files.has_failed(path)) {
        let message = format!("it may have levels or environments, which are not checked; correct {error}");
        input.unchecked_parts.push(UncheckedPart::file(&path, message));
    }
    if options.environment.is_none() {
        input.units.push(builder.unit_of_files(files, loader.clone())?);
    }

    for (position, rendered) in environments.rendered.into_iter().enumerate() {
        let purpose = rendered.purpose;
        if purpose == RenderPurpose::Context {
            continue;
        }
        let file = unrendered::defining_file(&rendered.environment, &head);
        let reading = LoadMode::Environment(Box::new(rendered.environment.clone()), reader.clone());
        let scope = InputScope { rendered: Rc::default(), ..loader.scope.clone() };
        let unit = builder.unit_of_environment(position, rendered, Loader { scope, reading, ..loader.clone() })?;
        match purpose {
            RenderPurpose::Possible => input.possible_units.push((unit, file)),
            _ => input.units.push(unit),
        }
    }
    // Put the Schemas that left an existing environment before those of the former environments.
    input.removed_schemas.schemas.splice(0..0, input.units.iter().flat_map(ReviewUnit::schemas_that_left));
    Ok(CheckInput { changes, ..input })
}

/// Lists the rendered contents of the environments whose verdicts can fail the check.
fn judged_renderings(environments: &Environments) -> impl Iterator<Item = &Inventory> {
    environments
        .rendered
        .iter()
        .filter(|rendered| rendered.purpose == RenderPurpose::Judged)
        .map(|rendered| &rendered.head)
}

fn environment_reader(
    options: &Options,
    disk: &dyn Tree,
    scope: &InputScope,
    files: &Inventory,
    classifier: Rc<RefCell<FileClassifier>>,
) -> EnvironmentReader {
    let projects = files.projects.clone();
    let outputs = projects.active.iter().filter_map(|project| project.output.clone());
    let paths: Vec<_> = scope.paths.iter().cloned().chain(outputs).collect();
    let project_files = projects.all().iter().map(|project| project.file.clone()).collect();
    EnvironmentReader {
        search: DiscoveryOptions::new(disk, &paths, project_files, repeated_resources(files)),
        outputs: Outputs::new(Duration::from_secs(options.render_timeout.into())),
        classifier,
        projects,
        project_sources: files
            .resources
            .iter()
            .filter(|resource| resource.source.role == Role::Included)
            .cloned()
            .collect(),
    }
}

/// Lists the manifests outside kustomizations and charts that share their kind, namespace and name with another.
fn repeated_resources(files: &Inventory) -> Vec<PlainResource> {
    let mut by_name: HashMap<_, Vec<_>> = HashMap::new();
    for resource in files.resources.iter().filter(|resource| resource.is_reported()) {
        if resource.source.role == Role::Manifest && resource.source.overlay.is_none() {
            by_name.entry((&resource.kind, &resource.key)).or_default().push(&resource.source.path);
        }
    }

    let mut repeated = Vec::new();
    for (name, files) in by_name.into_iter().filter(|(_, files)| files.len() > 1) {
        for file in files {
            repeated.push(PlainResource { file: file.clone(), identity: format!("{name:?}") });
        }
    }
    repeated
}

fn flux_kustomizations_in(inventory: &Inventory) -> Vec<Rc<Resource>> {
    inventory
        .resources
        .iter()
        .filter(|resource| matches!(resource.object, TypedResource::FluxKustomization))
        .cloned()
        .collect()
}

fn has_schemas(files: &Inventory) -> bool {
    let may_hold_a_schema = |state: &FileState| {
        matches!(state, FileState::Invalid { is_declared: true, .. } | FileState::Failed(_) | FileState::Incomplete(_))
    };
    files.resources.iter().any(|resource| resource.is_reported())
        || files.files.values().any(|file| may_hold_a_schema(&file.state))
}

/// Fails for paths without any schema, because those are usually a mistake. The exceptions are a project's directory,
/// a whole repository that is compared with its history, and a change that removes the last schema.
fn require_reason_for_empty_input(
    options: &Options,
    files: &Inventory,
    scope: &InputScope,
    origin: Option<&BaseOrigin>,
    classifier: &RefCell<FileClassifier>,
) -> Result<(), CommandError> {
    let is_project = |path: &PathBuf| files.projects.all().iter().any(|project| project.directory() == path);
    let is_repository = |path: &PathBuf| matches!(origin, Some(BaseOrigin::Git(branch)) if branch.tip.top == *path);
    let had_schemas = |tree: &dyn Tree| {
        let scope = InputScope { working_tree_projects: Some(files.projects.clone()), ..scope.clone() };
        Inventory::load(tree, &mut classifier.borrow_mut(), &scope).is_ok_and(|earlier| has_schemas(&earlier))
    };
    if scope.paths.iter().any(|path| is_project(path) || is_repository(path))
        || matches!(origin, Some(BaseOrigin::Git(branch)) if had_schemas(&branch.tip))
    {
        return Ok(());
    }
    let names: Vec<_> = options.paths.iter().map(|path| display_name(path)).collect();
    let is_idl = |path: &PathBuf| path.extension().is_some_and(|extension| extension == "avdl");
    for (_, file) in files.files.iter().filter(|(path, _)| is_idl(path)) {
        if let FileState::Unrelated(why) = &file.state {
            return Err(CommandError::for_file(
                &file.name,
                format!("{why}; name a directory that also has the importing files"),
            ));
        }
    }
    let skipped = files.files.values().find_map(|file| match &file.state {
        FileState::Skipped(why) => Some(format!("; skipped {}: {why}", file.name)),
        _ => None,
    });
    let why = "found no schemaregistrar.dev resource and no Avro, Protobuf or JSON Schema file";
    Err(CommandError::for_file(names.join(", "), format!("{why}{}", skipped.unwrap_or_default())))
}

/// Loads the unchecked parts of the projects that contain the checked paths. They may have consumers or levels.
fn rest_of_projects(
    disk: &dyn Tree,
    reader: &mut FileClassifier,
    scope: &InputScope,
    checked: &Inventory,
) -> Result<Inventory, CommandError> {
    let mut directories = Vec::new();
    for path in &scope.paths {
        let project = checked.projects.nearest_project(path);
        // Without a registrar.yaml, the nearest project is a default one that has no path.
        if project.file.is_absolute() && path.starts_with(project.directory()) {
            directories.push(project.directory().to_owned());
        }
    }
    directories.retain(|directory| !scope.paths.iter().any(|path| directory.starts_with(path)));
    if directories.is_empty() {
        return Ok(Inventory::default());
    }
    // With `working_tree_projects`, a project file that cannot be parsed is left out, and the rest is still read.
    let lenient =
        InputScope { paths: directories, working_tree_projects: Some(checked.projects.clone()), ..scope.clone() };
    let mut rest = Inventory::load(disk, reader, &lenient)?;
    rest.files.retain(|path, _| !checked.files.contains_key(path));
    rest.resources.retain(|resource| !checked.files.contains_key(&resource.source.path));
    for resource in &mut rest.resources {
        // A project file that cannot be parsed may exclude the resource.
        if rest.projects.unreadable.keys().any(|file| resource.source.path.starts_with(paths::parent(file))) {
            *resource = Resource::new(
                resource.document.clone(),
                ResourceSource { may_not_apply: true, ..resource.source.clone() },
            );
        }
    }
    Ok(rest)
}

impl CheckInput {
    /// Builds an input without units. Takes the former environments, unchecked parts and notes out of `environments`.
    fn of_environments(
        options: &Options,
        environments: &mut Environments,
        loader: &Loader,
        flux_kustomizations: Vec<Rc<Resource>>,
        gaps: Option<Gaps>,
    ) -> CheckInput {
        let mut removed_schemas = RemovedSchemas::default();
        let mut removed_environments = Vec::new();
        let mut former_files = HashSet::new();
        for former in environments.former.drain(..) {
            if former.is_removed && removed_schemas.failure.is_none() {
                removed_schemas.failure = former.rendering.failure().map(ToString::to_string);
            }
            let revision = loader.revision_of(former.rendering);
            let place = Place::of_paths(former.environment.places());
            let removed_schema = |schema: &PlacedSchema| RemovedSchema {
                schema: schema.clone(),
                place: place.clone(),
                successor: former.successor.clone(),
            };
            removed_schemas.schemas.extend(revision.schemas.iter().map(removed_schema));
            former_files.extend(revision.inventory.files.keys().cloned());
            if former.is_removed && options.environment.is_none() {
                removed_environments.push((former.environment.name, revision));
            }
        }

        let found = &environments.found;
        let applied_deployers =
            if options.render { found.deployed.resolved_names.iter().cloned().collect() } else { HashSet::new() };
        let is_all_deployed = found.selected.iter().all(|environment| environment.deployer.is_some());
        CheckInput {
            units: Vec::new(),
            possible_units: Vec::new(),
            removed_environments,
            removed_schemas,
            former_files,
            flux_kustomizations,
            applied_deployers,
            has_only_known_deployers: options.render
                && !found.selected.is_empty()
                && is_all_deployed
                && !found.other_tools.deploys_anything(),
            gaps,
            changes: None,
            other_rules: OtherRules::default(),
            projects: loader.scope.working_tree_projects.clone().unwrap_or_default(),
            unchecked_parts: std::mem::take(&mut environments.unchecked_parts),
            conditional_parts: std::mem::take(&mut environments.conditional_parts),
            notes: std::mem::take(&mut environments.notes),
        }
    }

    fn environment_units(&self) -> impl Iterator<Item = &ReviewUnit> {
        self.units.iter().filter(|unit| unit.environment.is_some())
    }

    pub fn rendered_subjects(&self) -> Vec<String> {
        let schemas = self.environment_units().flat_map(|unit| &unit.head.schemas);
        schemas.map(|placed| placed.subject.clone()).collect::<HashSet<_>>().into_iter().collect()
    }

    /// Whether an environment reports on a resource that has disappeared from the remaining files.
    pub fn is_in_environment(&self, old: &Resource, subject: Option<&str>) -> bool {
        let was_schema_file_of_former_environment =
            old.is_outside_project() && self.former_files.contains(&old.source.path);
        let mut removed = self.removed_environments.iter().flat_map(|(_, revision)| &revision.schemas);
        was_schema_file_of_former_environment
            || (old.kind == Kind::Schema && removed.any(|placed| placed.path() == old.source.path))
            || self.environment_units().any(|unit| unit_reports_on(unit, old, subject))
    }
}

/// Whether a unit had the file of `old` in the base, or now has a resource with its name or a Schema with its subject.
fn unit_reports_on(unit: &ReviewUnit, old: &Resource, subject: Option<&str>) -> bool {
    let had_file = unit.base.iter().any(|base| base.tip.inventory.files.contains_key(&old.source.path));
    let has_same_name = |new: &Rc<Resource>| new.is_reported() && new.kind == old.kind && new.key.name == old.key.name;
    if had_file || unit.head.inventory.resources.iter().any(has_same_name) {
        return true;
    }
    let Some(subject) = subject else { return false };
    old.schema().is_some() && unit.head.schemas_of_subject(subject).next().is_some()
}
