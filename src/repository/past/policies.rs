//! Finds the policies that a revision declares for each of its Schemas.

use std::cell::RefCell;
use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::revision::Revision;
use crate::policy::{PolicyOrigin, PolicySet};
use crate::reconcile::context_of;
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::project::{FILE_NAME, MAX_PROJECT_FILE_MIB, Project};
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::{Resource, ResourceId};
use crate::repository::tree::Tree;

pub struct DeclaredPolicies<'a> {
    pub revision: &'a Revision,
    tree: Option<&'a dyn Tree>,
    /// The project files with policies in each directory and above it.
    projects_by_directory: RefCell<HashMap<PathBuf, Vec<Rc<Project>>>>,
    /// Caches the policies of each registry resource.
    sets: RefCell<HashMap<ResourceId, PolicySet>>,
}

impl<'a> DeclaredPolicies<'a> {
    /// `tree` has the revision's files.
    pub fn new(revision: &'a Revision, tree: Option<&'a dyn Tree>) -> DeclaredPolicies<'a> {
        DeclaredPolicies { revision, tree, projects_by_directory: RefCell::default(), sets: RefCell::default() }
    }

    /// The policies of a Schema's project files, and of its registry in `catalog`.
    pub fn of_schema(&self, schema: &Resource, catalog: &Catalog) -> Result<Vec<PolicySet>, CommandError> {
        let own = schema.source.project.as_ref().map(|project| &*project.file);
        let context = catalog.registry_of(schema).and_then(|registry| context_of(&registry.spec));
        let projects = self.projects_of([&*schema.source.path].into_iter().chain(own))?;
        let of_projects = projects.iter().map(|project| project_set(project, context));
        let of_registries = catalog.registries_of(schema).flat_map(|registry| self.of_registry(registry, catalog));
        Ok(of_projects.chain(of_registries).collect())
    }

    /// The projects whose policies apply at these paths. A nearer project adds to the outer ones, and cannot lift them.
    pub fn projects_of<'p>(&self, paths: impl Iterator<Item = &'p Path>) -> Result<Vec<Rc<Project>>, CommandError> {
        let mut all: Vec<Rc<Project>> = Vec::new();
        for path in paths {
            let nearest = self.revision.inventory.projects.nearest_project(path);
            let mut found = self.projects_down_to(paths::parent(path))?;
            found.extend(self.projects_down_to(nearest.directory())?);
            // The first project with a file name wins below. `nearest` comes last, because for a rendered earlier
            // revision it is the working tree's version of the file.
            found.push(nearest.clone());

            for project in found.into_iter().filter(|project| !project.policies.is_empty()) {
                if all.iter().all(|known| known.file != project.file) {
                    all.push(project);
                }
            }
        }
        Ok(all)
    }

    /// Reads the project files that mention policies, from the top of the tree down to `directory`.
    fn projects_down_to(&self, directory: &Path) -> Result<Vec<Rc<Project>>, CommandError> {
        let Some(tree) = self.tree else { return Ok(Vec::new()) };
        if !directory.is_absolute() {
            return Ok(Vec::new());
        }
        if let Some(cached) = self.projects_by_directory.borrow().get(directory) {
            return Ok(cached.clone());
        }

        let mut projects = match directory.parent() {
            Some(parent) if !tree.is_top(directory) => self.projects_down_to(parent)?,
            _ => Vec::new(),
        };
        let file = directory.join(FILE_NAME);
        if let Some(text) = tree.text(&file, MAX_PROJECT_FILE_MIB).transpose()?
            && text.contains("policies")
        {
            let loaded = self.revision.inventory.projects.all();
            let project = match loaded.iter().find(|project| project.file == file && project.has_text(&text)) {
                Some(project) => project.clone(),
                None => Rc::new(Project::parse(&file, &text)?),
            };
            projects.push(project);
        }
        self.projects_by_directory.borrow_mut().insert(directory.to_owned(), projects.clone());
        Ok(projects)
    }

    /// Returns the policies of a registry resource, and those of the ClusterSchemaRegistries for the same registry.
    pub fn of_registry(&self, resource: &Resource, catalog: &Catalog) -> Vec<PolicySet> {
        let Some(bindings) = catalog.bindings(resource) else { return Vec::new() };
        let mut cache = self.sets.borrow_mut();
        let mut sets = Vec::new();
        for (source, origin) in bindings.sources().filter(|(source, _)| !source.object.spec.policies.is_empty()) {
            let id = catalog.origin_of(source).map_or(resource.id, |shared| shared.id);
            let cached = cache.entry(id).or_insert_with(|| source.policy_set(origin));
            sets.push(PolicySet { origin, ..cached.clone() });
        }
        sets
    }
}

pub fn project_set(project: &Project, context: Option<&str>) -> PolicySet {
    PolicySet { policies: project.policies.clone(), context: context.map(str::to_owned), origin: PolicyOrigin::Own }
}
