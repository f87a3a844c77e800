//! Gives each file its project and its role, and builds the resources.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::classify::FileContent;
use super::derive::{self, ProjectMember};
use super::overlays::Overlays;
use super::reader::FileClassifier;
use super::scan::{InventoryBuilder, is_listed};
use super::{FileState, Inventory, kustomize};
use crate::repository::error::CommandError;
use crate::repository::formats::pinpoint::{Located, Location};
use crate::repository::formats::plain::PlainFile;
use crate::repository::formats::source;
use crate::repository::paths;
use crate::repository::project::{Project, names_a_subject};
use crate::repository::references::buf::Modules;
use crate::repository::resources::resource::{Resource, Role, Source};
use crate::repository::scope::{Projects, Scope, is_selected_by};
use crate::repository::tree::{Listing, Tree};

/// A project that derives resources from a plain file.
pub struct OwningProject {
    project: Rc<Project>,
    root: PathBuf,
    role: Role,
}

impl Inventory {
    /// The resources and plain files below the scope's paths, and those of each project that the paths touch.
    pub fn load(tree: &dyn Tree, reader: &mut FileClassifier, scope: &Scope) -> Result<Inventory, CommandError> {
        let mut builder = InventoryBuilder {
            tree,
            reader,
            scope,
            only: None,
            overlays: Overlays::default(),
            found: BTreeMap::new(),
            result: Inventory::default(),
        };
        let mut listing = Listing::new();
        builder.list_files(&scope.paths, &mut listing)?;
        let projects = Rc::new(Projects::find(tree, scope, &listing)?);
        let includes: Vec<_> = projects
            .active
            .iter()
            .chain(scope.later.iter().flat_map(|later| &later.active))
            .flat_map(|project| project.include.clone())
            .collect();
        builder.list_files(&includes, &mut listing)?;
        let outputs: Vec<_> = projects.active.iter().flat_map(|project| project.output.clone()).collect();
        let roots = [&scope.paths[..], &includes].concat();
        for output in &outputs {
            if !is_listed(output, &listing) {
                listing.extend(tree.list(output)?);
            }
        }
        builder.result.projects = projects.clone();
        builder.read_listed_files(&listing, &roots, &outputs);
        for (project, output) in projects.active.iter().filter_map(|project| Some((project, project.output.as_ref()?)))
        {
            builder.retain_sources(project, output, &listing)?;
        }
        builder.skip_data();
        builder.skip_links();
        let (manifests, generated) = builder.manifest_resources();
        builder.result.resources = manifests;
        let (mut attached, errors) = kustomize::attach_files(tree, listing.keys(), &mut builder.result.resources);
        builder.result.errors.extend(errors);
        for project in &projects.active {
            attached.extend(builder.add_consumers(project));
        }
        builder.plain_files(&attached, &generated);
        builder.generated_files(generated);
        Ok(builder.result)
    }

    /// Only the plain files below the scope's paths, with the settings of one project.
    pub fn of_plain_files(tree: &dyn Tree, scope: &Scope, project: Rc<Project>) -> Result<Inventory, CommandError> {
        let (reader, mut listing) = (&mut FileClassifier::default(), Listing::new());
        let mut builder = InventoryBuilder {
            tree,
            reader,
            scope,
            only: Some(project.clone()),
            overlays: Overlays::default(),
            found: BTreeMap::new(),
            result: Inventory::default(),
        };
        builder.list_files(&scope.paths, &mut listing)?;
        builder.read_listed_files(&listing, &scope.paths, &[]);
        project.output.iter().try_for_each(|output| builder.retain_sources(&project, output, &listing))?;
        builder.skip_data();
        builder.skip_links();
        builder.plain_files(&HashSet::new(), &[]);
        builder.add_consumers(&project);
        Ok(builder.result)
    }
}

impl InventoryBuilder<'_> {
    /// The hand-written resources, and the generated ones if their sources may be among the files.
    fn manifest_resources(&self) -> (Vec<Rc<Resource>>, Vec<Rc<Resource>>) {
        let (mut written, mut generated) = (Vec::new(), Vec::new());
        for (path, found) in &self.found {
            let FileContent::Resources { all, is_generated, .. } = &found.read.content else { continue };
            let has_sources = *is_generated && !self.result.projects.active.is_empty();
            let list = if has_sources { &mut generated } else { &mut written };
            let link_target = Some(&found.entry.real).filter(|real| *real != path);
            let overlay = self.overlays.deploying_file(self.tree, path);
            if link_target.is_none() && overlay.is_none() {
                list.extend(all.iter().cloned());
                continue;
            }
            list.extend(all.iter().map(|resource| {
                let inputs = link_target.into_iter().cloned().collect();
                let source = Source { inputs, overlay: overlay.map(Path::to_owned), ..resource.source.clone() };
                Resource::new(resource.document.clone(), source)
            }));
        }
        (written, generated)
    }

    /// The projects that derive a resource from a file. Empty if its project does not include it.
    pub fn owning_projects(&self, path: &Path, found_in: &Path) -> Vec<OwningProject> {
        let (nearest, named) = (self.project_of(path), self.scope.paths.iter().find(|named| path.starts_with(named)));
        let owner = |project: &Rc<Project>, root: &Path, role| OwningProject {
            project: project.clone(),
            root: if root == path { paths::parent(path) } else { root }.to_owned(),
            role,
        };
        if self.only.is_some() {
            return vec![owner(
                nearest,
                nearest.include_directory_of(path).or(named.map(|named| &**named)).unwrap_or(found_in),
                Role::Included,
            )];
        }
        let is_claimed = path.starts_with(nearest.directory()) && nearest.include_directory_of(path).is_some();
        let including = self.result.projects.active.iter().filter_map(|project| {
            let root = project.include_directory_of(path).filter(|root| !project.excludes(path, root))?;
            let is_outer =
                nearest.directory() != project.directory() && nearest.directory().starts_with(project.directory());
            let is_shadowed = is_outer && (is_claimed || nearest.include.is_empty());
            Some(owner(project, root, if is_shadowed { Role::Shadowed } else { Role::Included }))
        });
        let mut all: Vec<_> = including.collect();
        // If only the working tree's project includes the file, load it in the base too, so that it can be compared.
        let later = self
            .scope
            .later
            .iter()
            .flat_map(|later| &later.active)
            .filter(|project| all.is_empty() && project.file == nearest.file);
        all.extend(
            later
                .filter_map(|project| project.include_directory_of(path))
                .next()
                .map(|root| owner(nearest, root, Role::Loose)),
        );
        let is_left_out = is_selected_by(nearest, found_in) && path.starts_with(nearest.directory());
        if all.iter().all(|owner| owner.role == Role::Shadowed) && !is_left_out {
            let root = named.map_or(found_in, |named| named);
            let is_nested = path.starts_with(nearest.directory())
                && nearest.directory().starts_with(root)
                && !nearest.file.as_os_str().is_empty();
            all.push(owner(nearest, if is_nested { nearest.directory() } else { root }, Role::Loose));
        }
        all
    }

    /// Builds the resources for plain schema files. `attached` are the files of consumers and of generated ConfigMaps.
    fn plain_files(&mut self, attached: &HashSet<PathBuf>, generated: &[Rc<Resource>]) {
        let files = self.found.iter().filter(|(_, found)| !matches!(found.read.content, FileContent::Resources { .. }));
        let mut files: Vec<_> =
            files.map(|(path, found)| (path.clone(), self.owning_projects(path, &found.root))).collect();
        files.retain(|(path, owners)| {
            !attached.contains(path) || owners.iter().any(|owner| owner.role == Role::Included)
        });
        for path in attached {
            self.set_state(path, FileState::Used);
        }
        self.skip_fragments(&mut files);
        let modules = Modules::read_above(
            self.tree,
            files.iter().map(|(path, _)| path.as_path()).filter(|path| source::extension(path) == "proto"),
        );
        self.skip_outside_modules(&mut files, &modules);
        self.skip_links_to_owned(&mut files);

        let resources = self
            .result
            .resources
            .iter()
            .chain(generated)
            .filter(|resource| resource.document.is_ours())
            .map(|resource| &resource.source.path);
        let included = files
            .iter()
            .filter(|(_, owners)| owners.iter().any(|owner| owner.role == Role::Included))
            .map(|(path, _)| path);
        let with_resources: HashSet<PathBuf> = resources
            .chain(included)
            .flat_map(|path| path.ancestors())
            .collect::<HashSet<_>>()
            .into_iter()
            .map(Path::to_owned)
            .collect();

        let mut groups: BTreeMap<(bool, PathBuf), (Rc<Project>, Vec<ProjectMember>)> = BTreeMap::new();
        for (path, owners) in files {
            if owners.is_empty() {
                let why = format!(
                    "it is outside include in {}; add its directory there, or to exclude",
                    paths::display(&self.project_of(&path).file)
                );
                self.set_final_state(&path, FileState::Skipped(why));
            }
            for mut owner in owners {
                if owner.role == Role::Loose
                    && with_resources.contains(&owner.root)
                    && !self.scope.paths.contains(&path)
                {
                    owner.role = Role::Incidental;
                }
                let members = self.project_members(&path, &owner);
                let key = (owner.role >= Role::Loose, owner.project.file.clone());
                groups.entry(key).or_insert_with(|| (owner.project, Vec::new())).1.extend(members);
            }
        }
        for (project, members) in groups.values() {
            self.result.resources.extend(derive::derive_resources(project, members, &modules.roots));
        }
    }

    /// Skips the Protobuf files that buf leaves out, unless they are named or a project includes them.
    fn skip_outside_modules(&mut self, files: &mut Vec<(PathBuf, Vec<OwningProject>)>, modules: &Modules) {
        let is_left_out = |path: &Path| {
            let is_named = |part: &Path| self.scope.paths.iter().any(|named| named.starts_with(part));
            source::extension(path) == "proto"
                && self.project_of(path).include_directory_of(path).is_none()
                && modules.left_out(path).is_some_and(|part| !is_named(part))
        };
        for (path, _) in files.extract_if(.., |(path, _)| is_left_out(path)).collect::<Vec<_>>() {
            self.set_final_state(&path, FileState::Excluded("buf.yaml"));
        }
    }

    /// A file outside `include` is still checked if it is only a link to a file inside.
    fn skip_links_to_owned(&mut self, files: &mut Vec<(PathBuf, Vec<OwningProject>)>) {
        let real = |path: &Path| self.found[path].entry.real.clone();
        let owned = files.iter().filter(|(_, owners)| !owners.is_empty());
        let owned: HashMap<_, _> = owned.map(|(path, _)| (real(path), path.clone())).collect();
        let links = files.extract_if(.., |(path, owners)| owners.is_empty() && owned.contains_key(&real(path)));
        for (link, target) in links.map(|(path, _)| (path.clone(), owned[&real(&path)].clone())).collect::<Vec<_>>() {
            self.set_final_state(&link, FileState::Covered(target));
        }
    }

    /// Skips YAML files that may be fragments of an API description, which look like JSON Schema. If there are other
    /// schemas, a file needs `$schema`, a subject as its name, or an explicit path.
    fn skip_fragments(&mut self, files: &mut Vec<(PathBuf, Vec<OwningProject>)>) {
        let is_vague = |(path, _): &(PathBuf, Vec<OwningProject>)| {
            let FileContent::Schema(body) = &self.found[path].read.content else { return false };
            let is_declared =
                body.links.draft.is_some() || names_a_subject(&path.file_stem().unwrap_or_default().to_string_lossy());
            body.original.is_some()
                && !is_declared
                && !self.scope.paths.contains(path)
                && self.project_of(path).include_directory_of(path).is_none()
        };
        if self.result.resources.iter().any(|resource| resource.document.is_ours()) || !files.iter().all(is_vague) {
            for (path, _) in files.extract_if(.., |file| is_vague(file)).collect::<Vec<_>>() {
                self.set_final_state(
                    &path,
                    FileState::Skipped(
                        "it may be part of an API description; if it is a JSON Schema, add $schema".into(),
                    ),
                );
            }
        }
    }

    fn project_members(&mut self, path: &Path, owner: &OwningProject) -> Vec<ProjectMember> {
        let Some((read, real)) = self.found.get(path).map(|found| (found.read.clone(), found.entry.real.clone()))
        else {
            return Vec::new();
        };
        let bodies = match &read.content {
            FileContent::Schema(body) => Ok((vec![(None, body.clone())], Vec::new())),
            FileContent::InvalidSchema(why) if owner.role != Role::Incidental => {
                self.record_error(path, why);
                return Vec::new();
            }
            FileContent::InvalidSchema(why) => {
                Err(Located { location: Location::start_of(&self.tree.name(path)), why: why.clone() })
            }
            _ => self.reader.compile_idl_file(
                self.tree,
                path,
                &[std::slice::from_ref(&owner.root), &owner.project.include].concat(),
            ),
        };
        let (bodies, mut inputs) = match bodies {
            Ok(found) if !found.0.is_empty() => found,
            other => {
                match other {
                    Ok(_) => self.set_final_state(
                        path,
                        FileState::Unrelated("it declares no record, so it is checked where it is imported".into()),
                    ),
                    Err(error) if self.only.is_some() => self.record_error(path, &error.to_string()),
                    Err(error) => self.set_final_state(
                        path,
                        FileState::Invalid { error, is_declared: owner.role != Role::Incidental },
                    ),
                }
                return Vec::new();
            }
        };
        inputs.push(real);
        let name = paths::with_slashes(path.strip_prefix(&owner.root).unwrap_or(path));
        let member = |(part, body)| ProjectMember {
            plain: Rc::new(PlainFile { path: path.to_owned(), name: name.clone(), part, body }),
            shown: self.tree.name(path),
            role: owner.role,
            inputs: inputs.clone(),
        };
        bodies.into_iter().map(member).collect()
    }

    /// A generated file that equals what its source generates needs no check of its own.
    fn generated_files(&mut self, generated: Vec<Rc<Resource>>) {
        let mut sources: HashMap<_, Vec<Rc<Resource>>> = HashMap::new();
        for resource in self.result.resources.iter().filter(|resource| resource.deployment_group().0 == Role::Included)
        {
            sources.entry(resource.key.name.clone()).or_default().push(resource.clone());
        }
        let projects = self.result.projects.clone();
        let mut counts: HashMap<&Path, usize> = HashMap::new();
        generated.iter().for_each(|resource| *counts.entry(&resource.source.path).or_default() += 1);
        for resource in &generated {
            let path = &resource.source.path;
            let writer = projects.active.iter().find(|project| project.output.as_deref() == Some(paths::parent(path)));
            let is_source = |candidate: &&Rc<Resource>| {
                candidate.source.role == Role::Included
                    && writer.is_none_or(|writer| candidate.deployment_group().1 == writer.file)
            };
            let same_name: Vec<_> = sources.get(&resource.key.name).into_iter().flatten().filter(is_source).collect();
            match same_name.iter().find(|source| source.document.value == resource.document.value) {
                Some(source) if counts[&**path] == 1 => {
                    self.set_state(path, FileState::Covered(source.source.path.clone()))
                }
                _ => {
                    let project =
                        writer.or(same_name.first().and_then(|source| source.source.project.as_ref())).cloned();
                    let source = Source { role: Role::Generated, project, ..resource.source.clone() };
                    self.result.resources.push(Resource::new(resource.document.clone(), source));
                }
            }
        }
    }
}
