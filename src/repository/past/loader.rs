//! Loads earlier revisions in the same way as the working tree: from the same paths, or by rendering the same
//! environment.

use std::cell::RefCell;
use std::path::Path;
use std::rc::Rc;

use super::revision::Revision;
use crate::repository::cluster::Cluster;
use crate::repository::environments::render::{EnvironmentReader, Rendering};
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::renderers::definition::Environment;
use crate::repository::resources::resource::Resource;
use crate::repository::scope::InputScope;
use crate::repository::tree::Tree;
use crate::repository::tree::unread::UnreadLog;

#[derive(Clone, Default)]
pub struct Loader {
    pub reader: Rc<RefCell<FileClassifier>>,
    /// The paths to read.
    pub scope: InputScope,
    /// The value of `--registry-name`.
    pub registry: Option<String>,
    /// The resources that `--cluster` has read.
    pub cluster: Option<Rc<Cluster>>,
    /// The resources from outside the scope that the change depends on.
    pub context: Vec<Rc<Resource>>,
    pub reading: LoadMode,
    /// Whether to look for the environment's Flux or Argo CD object under other names in a commit that lacks it.
    pub follows_renamed_deployers: bool,
    /// The log of the working tree, for the commits that are opened beside it.
    pub unread: UnreadLog,
}

/// How a tree becomes resources.
#[derive(Clone, Default)]
pub enum LoadMode {
    /// The scope's files are read as they are.
    #[default]
    Files,
    Environment(Box<Environment>, Rc<EnvironmentReader>),
}

impl LoadMode {
    pub fn environment(&self) -> Option<&Environment> {
        if let LoadMode::Environment(environment, _) = self { Some(environment) } else { None }
    }
}

impl Loader {
    pub fn read(&self, tree: &dyn Tree) -> Result<Rendering, CommandError> {
        Ok(match &self.reading {
            LoadMode::Files => Rendering::Complete(Inventory::load(tree, &mut self.reader.borrow_mut(), &self.scope)?),
            LoadMode::Environment(environment, reader) => {
                reader.render_in_history(environment, tree, self.follows_renamed_deployers)
            }
        })
    }

    /// Loads a commit of the history. One that cannot be rendered has no resources, and a gap that says why.
    pub fn load(&self, tree: &dyn Tree) -> Result<Revision, CommandError> {
        let rendering = self.read(tree)?;
        let failure = rendering.failure().map(ToString::to_string);
        let mut revision = self.revision_of(rendering);
        revision.inventory.gaps.extend(failure);
        Ok(revision)
    }

    /// Builds a revision from a rendering. Only a complete one contributes resources.
    pub fn revision_of(&self, rendering: Rendering) -> Revision {
        self.revision_of_inventory(match rendering {
            Rendering::Complete(inventory) => inventory,
            Rendering::DidNotExist | Rendering::Failed(_) => Inventory::default(),
        })
    }

    /// Loads all the files below `top`, whatever the scope is, and without rendering.
    pub fn load_all(&self, tree: &dyn Tree, top: &Path) -> Result<Revision, CommandError> {
        let scope = InputScope { paths: vec![top.to_owned()], ..self.scope.clone() };
        let inventory = Inventory::load(tree, &mut self.reader.borrow_mut(), &scope)?;
        Ok(self.revision_of_inventory(inventory))
    }

    /// Builds a revision from an inventory, completed with the resources of `context` and of the cluster.
    pub fn revision_of_inventory(&self, mut inventory: Inventory) -> Revision {
        let is_missing = |other: &&Rc<Resource>| {
            !inventory.resources.iter().any(|own| own.kind == other.kind && own.key == other.key)
        };
        let context: Vec<_> = self.context.iter().filter(is_missing).cloned().collect();
        inventory.resources.extend(context);
        if let Some(cluster) = &self.cluster {
            inventory.resources = cluster.apply_cluster_state(&inventory.resources);
            cluster.add_cluster_resources(&mut inventory.resources, &[]);
        }
        Revision::new(inventory, self.registry.as_deref())
    }

    /// Whether [`load`](Self::load) reads everything at a path.
    pub fn loads_everything_at(&self, path: &Path) -> bool {
        let projects = self.scope.working_tree_projects.iter().flat_map(|projects| &projects.active);
        let mut roots = self.scope.paths.iter().chain(projects.flat_map(|project| &project.include));
        matches!(self.reading, LoadMode::Files) && roots.any(|root| path.starts_with(root))
    }
}
