//! Reads the change and its base as units that are judged separately.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;
use std::time::Duration;

use super::conditional_warning::ConditionalWarning;
use super::environments::{EnvironmentSearch, Environments, Purpose};
use super::gaps::{CoveragePass, Gaps};
use super::options::Options;
use super::revisions::{Revisions, open_revisions};
use super::units::{Neighbours, ReviewUnit, UnitBuilder};
use super::unread::{UnreadFile, unread_files};
use super::{cross_environment, unrendered};
use crate::gate::report::{Diagnostic, Entry};
use crate::repository::coverage::judged::JudgedTexts;
use crate::repository::environments::discovery::Search;
use crate::repository::environments::relevance::Change;
use crate::repository::environments::render::EnvironmentReader;
use crate::repository::error::CommandError;
use crate::repository::formats::source::display_name;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::loader::{Loader, Reading};
use crate::repository::past::origin::Origin;
use crate::repository::past::removed_schemas::{RemovedSchema, RemovedSchemas};
use crate::repository::past::revision::{PlacedSchema, Revision, require_registry};
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::outputs::Outputs;
use crate::repository::renderers::renderer::PlainResource;
use crate::repository::resources::place::Place;
use crate::repository::resources::resource::{Object, Resource, Role, Source};
use crate::repository::scope::Scope;
use crate::repository::tree::Tree;
use crate::repository::tree::disk::Disk;

pub struct CheckInput {
    pub units: Vec<ReviewUnit>,
    /// The environments that may not be deployed, each with the file that defines it.
    pub possible_units: Vec<(ReviewUnit, PathBuf)>,
    /// The environments that the change removes, each with its name.
    pub removed_environments: Vec<(String, Revision)>,
    pub removed_schemas: RemovedSchemas,
    /// The files of the environments that only the base has.
    former_files: HashSet<PathBuf>,
    /// The Flux Kustomizations that enable force or have patches. They usually lie outside what they apply.
    pub flux_kustomizations: Vec<Rc<Resource>>,
    /// The names of the deployers whose patches were rendered.
    pub applied_deployers: HashSet<String>,
    /// Whether deployers are the only way in which manifests reach a cluster, as far as the files show.
    pub has_only_known_deployers: bool,
    /// None unless the base is a copy of the repository.
    pub gaps: Option<Gaps>,
    /// The files in and around the checked paths that cannot be parsed.
    pub unread_files: Vec<UnreadFile>,
    pub warnings: Vec<Diagnostic>,
    pub conditional_warnings: Vec<ConditionalWarning>,
    pub notes: Vec<String>,
}

/// `is_live` says whether the input is compared with a registry.
pub fn read_input(options: &Options, disk: &Disk, is_live: bool) -> Result<CheckInput, CommandError> {
    let mut scope = Scope::new(&options.paths, options.config.as_deref())?;
    let classifier = Rc::new(RefCell::new(FileClassifier::default()));
    let Revisions { mut files, only_ours, origin, changes } =
        open_revisions(options, disk, &scope, &mut classifier.borrow_mut())?;
    let head = CachedTree::new(disk).knowing(only_ours);
    let tip = origin.as_ref().and_then(Origin::tree_and_root).map(|(tree, _)| CachedTree::new(tree));
    let fork = origin.as_ref().and_then(Origin::merge_base).map(CachedTree::new);
    let change = changes.as_ref().zip(fork.as_ref().or(tip.as_ref())).map(|(changes, before)| Change {
        changes,
        head: &head,
        before,
    });

    let reader = Rc::new(environment_reader(options, disk, &scope, &files, classifier.clone()));
    let (tip, fork, change) = (tip.as_ref(), fork.as_ref(), change.as_ref());
    let is_live = is_live || options.cluster.is_some();
    let mut environments = EnvironmentSearch { options, reader: &reader, head: &head, tip, fork, change, is_live }
        .find_and_render(&files)?;
    let mut flux_kustomizations = flux_kustomizations_in(&files);
    let judged = || environments.rendered.iter().filter(|one| one.purpose == Purpose::Judged);
    flux_kustomizations.extend(judged().flat_map(|one| flux_kustomizations_in(&one.head)));
    let rendered_files = judged().flat_map(|one| one.head.files.keys()).chain(&environments.untouched_files);
    scope.rendered = Rc::new(rendered_files.cloned().collect());
    let has_environments = judged().next().is_some() || !scope.rendered.is_empty();
    let expects_schemas = !has_environments && !has_schemas(&files);
    if has_environments {
        files = Inventory::load(disk, &mut classifier.borrow_mut(), &scope)?;
        files.errors.retain(|error| !matches!(error, CommandError::Missing(_)));
    }
    origin.iter().try_for_each(|origin| origin.report_missing_submodules(&scope.paths, &mut files))?;
    let all: Vec<_> = judged().flat_map(|one| &one.head.resources).chain(&files.resources).cloned().collect();
    if expects_schemas {
        require_a_purpose(options, &files, &scope, origin.as_ref(), &classifier)?;
    }
    require_registry(&all, options.registry_name.as_deref())?;

    let outside = rest_of_projects(disk, &mut classifier.borrow_mut(), &scope, &files)?;
    let neighbours = Neighbours::new(&environments.rendered, &files.resources, &outside.resources);
    let mut text_warnings = Vec::new();
    let gaps = change.map(|change| {
        let mut texts = JudgedTexts::default();
        for (resources, context) in neighbours.judged_with_context(&environments.rendered, &files.resources) {
            texts.add_unit(&[resources, &context[..]].concat(), change.changes);
            if !std::ptr::eq(resources, &files.resources[..]) {
                text_warnings.extend(cross_environment::texts_from_outside(resources, &context, &files.resources));
            }
        }
        let plain_files = files.plain_files().map(|plain| &*plain.path).collect();
        CoveragePass { options, change, plain_files, paths: &scope.paths, files: &files, environments: &environments }
            .find_gaps(&texts)
    });
    let setting_warnings = cross_environment::settings_of_possible_environments(&environments.rendered, &all, &head);
    environments.conditional_warnings.extend(setting_warnings.into_iter().chain(text_warnings));

    let scope = Scope { working_tree_projects: Some(files.projects.clone()), ..scope };
    let loader = Loader { reader: classifier, scope, registry: options.registry_name.clone(), ..Loader::default() };
    let builder = UnitBuilder { options, origin: origin.as_ref(), neighbours: &neighbours };
    let mut input = CheckInput::of_environments(options, &mut environments, &loader, flux_kustomizations, gaps);
    input.unread_files = unread_files(&files, disk);
    input.unread_files.extend(unread_files(&outside, disk));
    if options.environment.is_none() {
        input.units.push(builder.unit_of_files(files, loader.clone())?);
    }
    for (position, rendered) in
        environments.rendered.into_iter().enumerate().filter(|(_, one)| one.purpose != Purpose::Context)
    {
        let (purpose, file) = (rendered.purpose, unrendered::defining_file(&rendered.environment, &head));
        let reading = Reading::Environment(Box::new(rendered.environment.clone()), reader.clone());
        let scope = Scope { rendered: Rc::default(), ..loader.scope.clone() };
        let unit = builder.unit_of_environment(position, rendered, Loader { scope, reading, ..loader.clone() })?;
        match purpose {
            Purpose::Possible => input.possible_units.push((unit, file)),
            _ => input.units.push(unit),
        }
    }
    input.removed_schemas.schemas.splice(0..0, input.units.iter().flat_map(ReviewUnit::schemas_that_left));
    Ok(input)
}

fn environment_reader(
    options: &Options,
    disk: &Disk,
    scope: &Scope,
    files: &Inventory,
    classifier: Rc<RefCell<FileClassifier>>,
) -> EnvironmentReader {
    let projects = files.projects.clone();
    let outputs = projects.active.iter().filter_map(|project| project.output.clone());
    let paths: Vec<_> = scope.paths.iter().cloned().chain(outputs).collect();
    let project_files = projects.all().iter().map(|project| project.file.clone()).collect();
    EnvironmentReader {
        search: Search::new(disk, &paths, project_files, repeated_resources(files)),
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

/// Our resources outside kustomizations and charts that have the name of another.
fn repeated_resources(files: &Inventory) -> Vec<PlainResource> {
    let mut by_name: HashMap<_, Vec<_>> = HashMap::new();
    for resource in files.resources.iter().filter(|resource| resource.is_reported()) {
        if resource.source.role == Role::Manifest && resource.source.overlay.is_none() {
            by_name.entry((&resource.kind, &resource.key)).or_default().push(&resource.source.path);
        }
    }
    let repeated = by_name.into_iter().filter(|(_, files)| files.len() > 1);
    let all = repeated.flat_map(|(name, files)| files.into_iter().map(move |file| (name, file)));
    all.map(|(name, file)| PlainResource { file: file.clone(), identity: format!("{name:?}") }).collect()
}

fn flux_kustomizations_in(inventory: &Inventory) -> Vec<Rc<Resource>> {
    inventory
        .resources
        .iter()
        .filter(|resource| matches!(resource.object, Object::FluxKustomization))
        .cloned()
        .collect()
}

fn has_schemas(files: &Inventory) -> bool {
    let is_reported = |state: &FileState| {
        matches!(state, FileState::Invalid { is_declared: true, .. } | FileState::Failed(_) | FileState::Incomplete(_))
    };
    files.resources.iter().any(|resource| resource.is_reported())
        || files.files.values().any(|file| is_reported(&file.state))
}

/// Paths without any schema are usually wrong. They are right for a project, for a whole repository that is compared
/// with its history, and after the last schema was removed.
fn require_a_purpose(
    options: &Options,
    files: &Inventory,
    scope: &Scope,
    origin: Option<&Origin>,
    classifier: &RefCell<FileClassifier>,
) -> Result<(), CommandError> {
    let is_project = |path: &PathBuf| files.projects.all().iter().any(|project| project.directory() == path);
    let is_repository = |path: &PathBuf| matches!(origin, Some(Origin::Git(branch)) if branch.tip.top == *path);
    let had_schemas = |tree: &dyn Tree| {
        let scope = Scope { working_tree_projects: Some(files.projects.clone()), ..scope.clone() };
        Inventory::load(tree, &mut classifier.borrow_mut(), &scope).is_ok_and(|earlier| has_schemas(&earlier))
    };
    if scope.paths.iter().any(|path| is_project(path) || is_repository(path))
        || matches!(origin, Some(Origin::Git(branch)) if had_schemas(&branch.tip))
    {
        return Ok(());
    }
    let names: Vec<_> = options.paths.iter().map(|path| display_name(path)).collect();
    let skipped = files.files.values().find_map(|file| match &file.state {
        FileState::Skipped(why) => Some(format!("; skipped {}: {why}", file.name)),
        _ => None,
    });
    let why = "found no schemaregistrar.dev resource and no Avro, Protobuf or JSON Schema file";
    Err(CommandError::for_file(names.join(", "), format!("{why}{}", skipped.unwrap_or_default())))
}

/// The resources of the projects around the checked paths that those paths leave out.
fn rest_of_projects(
    disk: &Disk,
    reader: &mut FileClassifier,
    scope: &Scope,
    checked: &Inventory,
) -> Result<Inventory, CommandError> {
    let around = scope.paths.iter().map(|path| (path, checked.projects.nearest_project(path)));
    let around = around.filter(|(path, project)| project.file.is_absolute() && path.starts_with(project.directory()));
    let mut directories: Vec<_> = around.map(|(_, project)| project.directory().to_owned()).collect();
    directories.retain(|directory| !scope.paths.iter().any(|path| directory.starts_with(path)));
    if directories.is_empty() {
        return Ok(Inventory::default());
    }
    // With `working_tree_projects`, a project file that cannot be parsed is left out, and the rest is still read.
    let lenient = Scope { paths: directories, working_tree_projects: Some(checked.projects.clone()), ..scope.clone() };
    let mut rest = Inventory::load(disk, reader, &lenient)?;
    rest.files.retain(|path, _| !checked.files.contains_key(path));
    rest.resources.retain(|resource| !checked.files.contains_key(&resource.source.path));
    for resource in &mut rest.resources {
        // That project file may exclude the resource.
        if rest.projects.unreadable.keys().any(|file| resource.source.path.starts_with(paths::parent(file))) {
            *resource =
                Resource::new(resource.document.clone(), Source { may_not_apply: true, ..resource.source.clone() });
        }
    }
    Ok(rest)
}

impl CheckInput {
    /// An input that has no units yet.
    fn of_environments(
        options: &Options,
        environments: &mut Environments,
        loader: &Loader,
        flux_kustomizations: Vec<Rc<Resource>>,
        gaps: Option<Gaps>,
    ) -> CheckInput {
        let (mut removed_schemas, mut removed_environments, mut former_files) =
            (RemovedSchemas::default(), Vec::new(), HashSet::new());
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
            removed_environments.extend(
                (former.is_removed && options.environment.is_none()).then_some((former.environment.name, revision)),
            );
        }
        let found = &environments.found;
        let is_all_deployed = found.selected.iter().all(|environment| environment.deployer.is_some());
        CheckInput {
            units: Vec::new(),
            possible_units: Vec::new(),
            removed_environments,
            removed_schemas,
            former_files,
            flux_kustomizations,
            applied_deployers: found.deployed.resolved_names.iter().filter(|_| options.render).cloned().collect(),
            has_only_known_deployers: options.render
                && !found.selected.is_empty()
                && is_all_deployed
                && !found.other_tools.deploys_anything(),
            gaps,
            unread_files: Vec::new(),
            warnings: std::mem::take(&mut environments.warnings),
            conditional_warnings: std::mem::take(&mut environments.conditional_warnings),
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
    pub fn is_in_environment(&self, old: &Resource, entry: &Entry) -> bool {
        let was_only_a_text = old.is_outside_project() && self.former_files.contains(&old.source.path);
        let mut removed = self.removed_environments.iter().flat_map(|(_, revision)| &revision.schemas);
        was_only_a_text
            || (old.kind == "Schema" && removed.any(|placed| placed.path() == old.source.path))
            || self.environment_units().any(|unit| {
                let is_continued =
                    |new: &Rc<Resource>| new.is_reported() && new.kind == old.kind && new.key.name == old.key.name;
                unit.base.iter().any(|base| base.tip.inventory.files.contains_key(&old.source.path))
                    || unit.head.inventory.resources.iter().any(is_continued)
                    || entry.subject.as_ref().is_some_and(|subject| {
                        old.schema().is_some() && unit.head.schemas_of_subject(subject).next().is_some()
                    })
            })
    }
}
