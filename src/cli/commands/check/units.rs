//! Reads the change and its base as units that are judged separately.

use std::cell::RefCell;
use std::collections::HashSet;
use std::path::PathBuf;
use std::rc::Rc;
use std::time::Duration;

use super::environments::{Environments, RenderedEnvironment};
use super::flags::CheckArguments;
use crate::cli::connect::block_on;
use crate::cli::error::CliError;
use crate::cli::output::report::{Diagnostic, Entry};
use crate::cli::repository::environments::render::{Renderer, Rendering};
use crate::cli::repository::formats::source::display_name;
use crate::cli::repository::inventory::reader::FileClassifier;
use crate::cli::repository::inventory::{FileState, Inventory};
use crate::cli::repository::past::base::Base;
use crate::cli::repository::past::loader::{Loader, Reading};
use crate::cli::repository::past::merge;
use crate::cli::repository::past::origin::Origin;
use crate::cli::repository::past::revision::{PlacedSchema, Revision, require_registry};
use crate::cli::repository::past::search::Departures;
use crate::cli::repository::paths;
use crate::cli::repository::resources::context::{self, Group};
use crate::cli::repository::resources::resource::{Object, Resource, Role};
use crate::cli::repository::scope::Scope;
use crate::cli::repository::tree::disk::Disk;

pub struct CheckInput {
    pub units: Vec<ReviewUnit>,
    /// The Schemas of the base whose environment no longer has their subject. They may have moved to another unit.
    pub departures: Departures,
    /// The files of the environments that only the base has.
    former_files: HashSet<PathBuf>,
    /// The warnings about environments that are not rendered.
    pub unchecked: Vec<Diagnostic>,
}

/// One rendered environment, or the files outside all of them.
pub struct ReviewUnit {
    pub environment: Option<String>,
    /// The working tree as it will be after the merge.
    pub head: Revision,
    pub base: Option<Base>,
    /// The cluster, if the base is something else.
    pub deployed: Option<Base>,
    /// Notes on how it was read.
    pub notes: Vec<String>,
}

pub fn read_input(arguments: &CheckArguments, disk: &Disk) -> Result<CheckInput, CliError> {
    let mut scope = Scope::new(&arguments.paths, arguments.config.as_deref())?;
    let reader = Rc::new(RefCell::new(FileClassifier::default()));
    let mut files = Inventory::load(disk, &mut reader.borrow_mut(), &scope)?;
    if !files.errors.is_empty() {
        return Err(CliError::Several(files.take_errors()));
    }
    let origin = match (&arguments.against, &arguments.against_git) {
        (Some(directory), _) => Some(Origin::from_directory(directory, &files, &scope.paths)?),
        (_, Some(revision)) => Some(Origin::from_git_revision(revision, &scope.paths)?),
        _ => None,
    };
    let projects = files.projects.clone();
    let environments = Environments::find(arguments, disk, origin.as_ref(), &projects, &scope.paths);
    let renderer = Rc::new(Renderer {
        timeout: Duration::from_secs(arguments.render_timeout.into()),
        reader: reader.clone(),
        projects: projects.clone(),
        project_sources: files
            .resources
            .iter()
            .filter(|resource| resource.source.role == Role::Included)
            .cloned()
            .collect(),
    });
    let rendered = environments.render_change_and_base(&renderer)?;
    if rendered.is_empty() {
        require_schemas(arguments, &files)?;
    } else {
        scope.rendered = Rc::new(rendered.iter().flat_map(|one| one.head.files.keys()).cloned().collect());
        files = Inventory::load(disk, &mut reader.borrow_mut(), &scope)?;
    }
    origin.iter().try_for_each(|origin| origin.report_missing_submodules(&scope.paths, &mut files))?;
    let of_environments: Vec<_> =
        rendered.iter().map(|one| (one.environment.stage_name(), one.head.resources.clone())).collect();
    let all: Vec<_> =
        of_environments.iter().flat_map(|(_, resources)| resources).chain(&files.resources).cloned().collect();
    require_registry(&all, arguments.registry_name.as_deref())?;

    let outside = rest_of_projects(disk, &mut reader.borrow_mut(), &scope, &files);
    // A manifest in an overlay belongs to that overlay's environments alone.
    let shared = files.resources.iter().chain(&outside).filter(|resource| resource.source.overlay.is_none());
    let shared: Vec<_> = shared.cloned().collect();
    let loader = Loader { reader, registry: arguments.registry_name.clone(), ..Loader::default() };
    let loader = Loader { scope: Scope { later: Some(projects.clone()), ..scope }, ..loader };
    let builder = UnitBuilder { arguments, origin: origin.as_ref(), of_environments: &of_environments };
    let mut units = Vec::new();
    if arguments.environment.is_none() {
        units.push(builder.build_unit(files, None, loader.clone(), &outside)?);
    }
    for RenderedEnvironment { environment, head, base } in rendered {
        let scope = Scope { rendered: Rc::default(), ..loader.scope.clone() };
        let loader =
            Loader { scope, reading: Reading::Environment(Box::new(environment), renderer.clone()), ..loader.clone() };
        units.push(builder.build_unit(head, base, loader, &shared)?);
    }
    let (former, mut unchecked) = environments.render_removed_environments(&renderer);
    unchecked.extend(environments.unchecked_changes());
    let former: Vec<_> = former.into_iter().map(|rendering| loader.revision_of(rendering)).collect();
    let former_files = former.iter().flat_map(|revision| revision.inventory.files.keys()).cloned().collect();
    let former = former.into_iter().flat_map(|revision| revision.schemas);
    let schemas = units.iter().flat_map(ReviewUnit::schemas_that_left).chain(former).collect();
    Ok(CheckInput { units, departures: Departures { schemas, failure: None }, former_files, unchecked })
}

/// Fails if the paths have nothing that concerns schemas, because that is usually a wrong path.
fn require_schemas(arguments: &CheckArguments, files: &Inventory) -> Result<(), CliError> {
    let is_reported = |state: &FileState| {
        matches!(state, FileState::Invalid { is_declared: true, .. } | FileState::Failed(_) | FileState::Incomplete(_))
    };
    if files.resources.iter().any(|resource| resource.is_reported())
        || files.files.values().any(|file| is_reported(&file.state))
    {
        return Ok(());
    }
    let names: Vec<_> = arguments.paths.iter().map(|path| display_name(path)).collect();
    let skipped = files.files.values().find_map(|file| match &file.state {
        FileState::Skipped(why) => Some(format!("; skipped {}: {why}", file.name)),
        _ => None,
    });
    let why = "found no schemaregistrar.dev resource and no Avro, Protobuf or JSON Schema file";
    Err(CliError::for_file(names.join(", "), format!("{why}{}", skipped.unwrap_or_default())))
}

/// The resources of the projects around the checked paths that those paths leave out.
fn rest_of_projects(disk: &Disk, reader: &mut FileClassifier, scope: &Scope, checked: &Inventory) -> Vec<Rc<Resource>> {
    let around = scope.paths.iter().map(|path| (path, checked.projects.nearest_project(path)));
    let around = around.filter(|(path, project)| project.file.is_absolute() && path.starts_with(project.directory()));
    let mut directories: Vec<_> = around.map(|(_, project)| project.directory().to_owned()).collect();
    directories.retain(|directory| !scope.paths.iter().any(|path| directory.starts_with(path)));
    if directories.is_empty() {
        return Vec::new();
    }
    // An error outside the checked paths is reported by the check that names it.
    let mut all =
        Inventory::load(disk, reader, &Scope { paths: directories, ..scope.clone() }).unwrap_or_default().resources;
    all.retain(|resource| !checked.files.contains_key(&resource.source.path));
    all
}

/// Completes a unit with its context, its base and the cluster.
struct UnitBuilder<'a> {
    arguments: &'a CheckArguments,
    origin: Option<&'a Origin>,
    /// The stage and the resources of each rendered environment.
    of_environments: &'a [(String, Vec<Rc<Resource>>)],
}

impl UnitBuilder<'_> {
    fn build_unit(
        &self,
        mut head: Inventory,
        rendered_base: Option<Rendering>,
        mut loader: Loader,
        files_beside: &[Rc<Resource>],
    ) -> Result<ReviewUnit, CliError> {
        let (environment, stage) = match &loader.reading {
            Reading::Files => (None, None),
            Reading::Environment(environment, _) => (Some(environment.name.clone()), Some(environment.stage_name())),
        };
        let environments =
            self.of_environments.iter().map(|(stage, resources)| Group { resources, stage: Some(stage) });
        let neighbours: Vec<_> = environments.chain([Group { resources: files_beside, stage: None }]).collect();
        loader.context =
            context::related_resources(Group { resources: &head.resources, stage: stage.as_deref() }, &neighbours);
        head.resources.extend(loader.context.iter().cloned());
        if self.arguments.cluster.cluster {
            let cluster = block_on(self.arguments.cluster.read(&head.resources, None))?;
            head.resources = cluster.apply_cluster_state(&head.resources);
            loader.cluster = Some(Rc::new(cluster));
        }
        let mut deployed = loader.cluster.as_ref().map(|cluster| Base::of_cluster(cluster, &head, loader.clone()));
        let mut base = match (self.origin.cloned(), rendered_base) {
            (Some(origin), Some(rendered)) => {
                let fork = origin.merge_base().map(|fork| loader.read(fork)).transpose()?;
                Some(Base::of_environment(origin, loader.clone(), (rendered, fork), &head)?)
            }
            (Some(origin), None) => Some(Base::of_files(origin, loader.clone())?),
            (None, _) => deployed.take(),
        };
        if let Some(before) = base.as_ref().and_then(Base::inventory_before_change) {
            head.excuse_failures(|path, file| {
                before.has_failed(path) && before.files[path].digest == file.digest && file.digest != 0
            });
        }
        let mut head = head.require_complete()?;
        base.iter_mut().try_for_each(|base| base.require_complete(&head, self.arguments.allow_empty_base))?;
        if let Some(Base { fork: Some(fork), tip, .. }) = &base {
            head.resources = merge::merge_three_way(&head.resources, &fork.resources, &tip.inventory.resources);
        }
        if let Some(cluster) = &loader.cluster {
            // A consumer that is no longer under the named paths may only have moved, so it does not count as removed.
            let is_whole = loader.scope.paths.iter().any(|path| paths::current_directory().starts_with(path));
            let before = base.iter().flat_map(|base| &base.tip.inventory.resources);
            let removed: Vec<_> = before.filter(|old| is_whole || old.consumer().is_none()).cloned().collect();
            cluster.add_cluster_resources(&mut head.resources, &removed);
        }
        let notes = loader.cluster.map(|cluster| cluster.notes.clone()).unwrap_or_default();
        Ok(ReviewUnit { environment, head: Revision::new(head, loader.registry.as_deref()), base, deployed, notes })
    }
}

impl ReviewUnit {
    fn schemas_that_left(&self) -> impl Iterator<Item = PlacedSchema> {
        let base =
            self.base.iter().filter(|base| self.environment.is_some() && base.inventory_before_change().is_some());
        base.flat_map(|base| &base.tip.schemas)
            .filter(|old| self.head.schemas_of_subject(&old.subject).next().is_none())
            .cloned()
    }
}

impl CheckInput {
    fn environment_units(&self) -> impl Iterator<Item = &ReviewUnit> {
        self.units.iter().filter(|unit| unit.environment.is_some())
    }

    pub fn rendered_subjects(&self) -> Vec<String> {
        let schemas = self.environment_units().flat_map(|unit| &unit.head.schemas);
        schemas.map(|placed| placed.subject.clone()).collect::<HashSet<_>>().into_iter().collect()
    }

    /// The Flux Kustomizations that enable force or have patches. They usually lie outside what they apply.
    pub fn forcing_or_patching_kustomizations(&self) -> Vec<Rc<Resource>> {
        let all = self.units.iter().flat_map(|unit| &unit.head.inventory.resources);
        all.filter(|resource| matches!(resource.object, Object::FluxKustomization)).cloned().collect()
    }

    /// Whether an environment reports on a resource that has disappeared from the remaining files.
    pub fn is_in_environment(&self, old: &Resource, entry: &Entry) -> bool {
        let was_only_a_text = old.is_outside_project() && self.former_files.contains(&old.source.path);
        was_only_a_text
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
