//! Runs the steps that build an [`Inventory`], and adds the resources of manifests.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::Path;
use std::rc::Rc;

use super::classify::FileContent;
use super::overlays::Overlays;
use super::reader::FileClassifier;
use super::scan::{InventoryBuilder, is_listed};
use super::{FileState, Inventory, kustomize};
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::resource::{Resource, ResourceSource, Role};
use crate::repository::scope::{InputScope, Projects};
use crate::repository::tree::{Tree, TreeListing};

impl Inventory {
    /// Loads the resources and plain files below the scope's paths, and those of each project that the paths touch.
    pub fn load(tree: &dyn Tree, reader: &mut FileClassifier, scope: &InputScope) -> Result<Inventory, CommandError> {
        let mut builder = InventoryBuilder::new(tree, reader, scope);

        // List the named paths, then the sources and outputs of their projects.
        let mut listing = TreeListing::new();
        builder.list_files(&scope.paths, &mut listing)?;
        let projects = Rc::new(Projects::find(tree, scope, &listing)?);
        // When loading an earlier revision, also list what the working tree includes, so that both can be compared.
        let working_tree_projects = scope.working_tree_projects.iter().flat_map(|projects| &projects.active);
        let includes: Vec<_> =
            projects.active.iter().chain(working_tree_projects).flat_map(|project| project.include.clone()).collect();
        builder.list_files(&includes, &mut listing)?;
        let outputs: Vec<_> = projects.active.iter().filter_map(|project| project.output.clone()).collect();
        for output in &outputs {
            if !is_listed(output, &listing) {
                listing.extend(tree.list(output)?);
            }
        }

        // Read the files, and keep those with schemas or resources.
        builder.result.projects = projects.clone();
        let roots = [&scope.paths[..], &includes].concat();
        builder.read_listed_files(&listing, &roots, &outputs);
        for project in &projects.active {
            if let Some(output) = &project.output {
                builder.retain_sources(project, output, &listing)?;
            }
        }
        builder.skip_data();
        builder.skip_links();

        // Build the resources. Generated ones come last, because they are compared with those of the plain files.
        let (manifests, generated) = builder.manifest_resources();
        builder.result.resources = manifests;
        // `attached` are the plain files that provide the text of a manifest or of a consumer.
        let (mut attached, errors) = kustomize::attach_files(tree, listing.keys(), &mut builder.result.resources);
        builder.result.errors.extend(errors);
        for project in &projects.active {
            attached.extend(builder.add_consumers(project));
        }
        builder.add_plain_files(&attached, &generated);
        builder.add_generated_resources(&generated);
        Ok(builder.result)
    }

    /// Loads only the plain files below the scope's paths, with the settings of one project.
    pub fn of_plain_files(
        tree: &dyn Tree,
        scope: &InputScope,
        project: Rc<Project>,
    ) -> Result<Inventory, CommandError> {
        let mut reader = FileClassifier::default();
        let mut builder = InventoryBuilder::new(tree, &mut reader, scope);
        builder.only_project = Some(project.clone());

        let mut listing = TreeListing::new();
        builder.list_files(&scope.paths, &mut listing)?;
        builder.read_listed_files(&listing, &scope.paths, &[]);
        if let Some(output) = &project.output {
            builder.retain_sources(&project, output, &listing)?;
        }
        builder.skip_data();
        builder.skip_links();

        builder.add_plain_files(&HashSet::new(), &[]);
        builder.add_consumers(&project);
        Ok(builder.result)
    }
}

impl<'a> InventoryBuilder<'a> {
    fn new(tree: &'a dyn Tree, reader: &'a mut FileClassifier, scope: &'a InputScope) -> Self {
        InventoryBuilder {
            tree,
            reader,
            scope,
            only_project: None,
            overlays: Overlays::default(),
            found: BTreeMap::new(),
            result: Inventory::default(),
        }
    }

    /// Returns the hand-written resources and the generated ones. If no project is read, there are no sources to
    /// compare with, and all count as hand-written.
    fn manifest_resources(&self) -> (Vec<Rc<Resource>>, Vec<Rc<Resource>>) {
        let mut written = Vec::new();
        let mut generated = Vec::new();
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
                let source = ResourceSource { inputs, overlay: overlay.map(Path::to_owned), ..resource.source.clone() };
                Resource::new(resource.document.clone(), source)
            }));
        }
        (written, generated)
    }

    /// Adds the generated resources that differ from what their sources generate. The others need no check.
    fn add_generated_resources(&mut self, generated: &[Rc<Resource>]) {
        let mut derived_by_name: HashMap<_, Vec<Rc<Resource>>> = HashMap::new();
        for resource in self.result.resources.iter().filter(|resource| resource.source.role == Role::Included) {
            derived_by_name.entry(resource.key.name.clone()).or_default().push(resource.clone());
        }
        let mut resources_per_file: HashMap<&Path, usize> = HashMap::new();
        for resource in generated {
            *resources_per_file.entry(&resource.source.path).or_default() += 1;
        }

        let projects = self.result.projects.clone();
        for resource in generated {
            let path = resource.source.path.as_path();
            let generating_project =
                projects.active.iter().find(|project| project.output.as_deref() == Some(paths::parent(path)));
            let mut same_name: Vec<_> = derived_by_name.get(&resource.key.name).into_iter().flatten().collect();
            if let Some(project) = generating_project {
                same_name.retain(|derived| {
                    let (_role, project_file) = derived.deployment_group();
                    project_file == project.file
                });
            }

            // Checking the source covers a generated file that has exactly its resource and nothing else.
            let equal = same_name.iter().find(|derived| derived.document.value == resource.document.value);
            if let Some(derived) = equal
                && resources_per_file[path] == 1
            {
                self.set_state(path, FileState::Covered(derived.source.path.clone()));
                continue;
            }

            let project = generating_project.or(same_name.first().and_then(|derived| derived.source.project.as_ref()));
            let source = ResourceSource { role: Role::Generated, project: project.cloned(), ..resource.source.clone() };
            self.result.resources.push(Resource::new(resource.document.clone(), source));
        }
    }
}
