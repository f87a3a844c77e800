//! The files of an audit, and the policies that they declare.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::report::{Declaration, STARTER_POLICY};
use crate::api::{Requirement, SchemaPolicy};
use crate::gate::compare::policies::Policies;
use crate::policy::{self, PolicyOrigin, PolicySet};
use crate::repository::error::CommandError;
use crate::repository::formats::validate::Validator;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::past::policies::{DeclaredPolicies, project_set};
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::project::{FILE_NAME, Project};
use crate::repository::resources::resource::Resource;
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;

pub struct Input<'a> {
    disk: &'a Disk,
    pub scope: InputScope,
    pub revision: Revision,
    /// The value of `--registry-name`.
    pub registry_name: Option<String>,
    /// The projects with policies at the named paths and above them.
    projects: Vec<Rc<Project>>,
}

impl<'a> Input<'a> {
    pub fn read(
        disk: &'a Disk,
        paths: &[PathBuf],
        config: Option<&Path>,
        registry_name: Option<String>,
    ) -> Result<Input<'a>, CommandError> {
        let scope = InputScope::new(paths, config)?;
        let inventory = Inventory::load(disk, &mut FileClassifier::default(), &scope)?.require_complete()?;
        validate_registries(&inventory.resources)?;
        let revision = Revision::new(inventory, registry_name.as_deref());
        let places: Vec<_> =
            scope.paths.iter().map(|path| if path.is_dir() { path.join(FILE_NAME) } else { path.clone() }).collect();
        let projects = DeclaredPolicies::new(&revision, Some(disk)).projects_of(places.iter().map(PathBuf::as_path))?;
        Ok(Input { disk, scope, revision, registry_name, projects })
    }

    fn registries(&self) -> impl Iterator<Item = &Rc<Resource>> {
        let is_selected = |resource: &&Rc<Resource>| {
            resource.registry().is_some() && self.registry_name.as_ref().is_none_or(|name| *name == resource.key.name)
        };
        self.revision.inventory.resources.iter().filter(is_selected)
    }

    /// Each policy of the input with its file.
    pub fn declarations(&self) -> Vec<Declaration> {
        let projects = self.projects.iter().chain(self.revision.inventory.projects.all());
        let of_projects = projects.map(|project| (&project.policies[..], paths::display(&project.file)));
        let of_registries = self.registries().filter_map(|resource| {
            Some((&resource.registry()?.spec.policies[..], resource.document.file_name().to_owned()))
        });
        let mut all: Vec<Declaration> = Vec::new();
        for (policies, file) in of_projects.chain(of_registries) {
            for SchemaPolicy { name, enforcement, .. } in policies {
                let declaration = Declaration { policy: name.clone(), enforcement: *enforcement, file: file.clone() };
                all.extend((!all.contains(&declaration)).then_some(declaration));
            }
        }
        all
    }

    /// The rules that need no settings, if the input declares no policy.
    pub fn starter_set(&self) -> Option<PolicySet> {
        let policy =
            SchemaPolicy { name: STARTER_POLICY.into(), require: Requirement::ALL.into(), ..Default::default() };
        self.declarations().is_empty().then(|| PolicySet {
            policies: [policy].into(),
            context: None,
            origin: PolicyOrigin::Own,
        })
    }

    /// The policies of each Schema of the revision.
    pub fn scopes(&self) -> Result<Vec<policy::PolicyScope>, CommandError> {
        let policies = Policies::new(DeclaredPolicies::new(&self.revision, Some(self.disk)), None);
        let starter = self.starter_set();
        self.revision.schemas.iter().map(|placed| policies.scope_with(placed, None, starter.clone())).collect()
    }

    /// The policies of a subject that has no Schema in the input.
    pub fn sets_of_other_subjects(&self) -> Result<Vec<PolicySet>, CommandError> {
        let declared = DeclaredPolicies::new(&self.revision, None);
        let of_registry = |resource: &Rc<Resource>| {
            let sets = declared.of_registry(resource, &self.revision.sets.first()?.catalog);
            (!sets.is_empty()).then(|| (format!("{:?} in {}", resource.key.name, resource.document.file_name()), sets))
        };
        let mut registries = self.registries().filter_map(of_registry);
        let first = registries.next();
        if let Some(((one, _), (other, _))) = first.as_ref().zip(registries.next()) {
            return Err(CommandError::Usage(format!(
                "several registry resources have policies ({one} and {other}); select one with --registry-name or by path"
            )));
        }
        // The registry has the subjects of other contexts too.
        let of_registry =
            first.into_iter().flat_map(|(_, sets)| sets).map(|set| PolicySet { origin: PolicyOrigin::Shared, ..set });
        let of_projects = self.projects.iter().map(|project| project_set(project, None));
        Ok(of_projects.chain(of_registry).chain(self.starter_set()).collect())
    }
}

/// Rejects invalid registry resources, because a misspelt rule would look like one without violations.
fn validate_registries(resources: &[Rc<Resource>]) -> Result<(), CommandError> {
    let mut validator = Validator::new();
    resources
        .iter()
        .filter(|resource| resource.is_reported() && resource.document.value["spec"].get("urls").is_some())
        .try_for_each(|resource| validator.require_valid(&resource.document))
}
