//! Loads the base: the revision that a change is compared with.

use std::collections::BTreeSet;
use std::path::Path;

use super::loader::{LoadMode, Loader};
use super::origin::{BaseOrigin, Branch};
use super::revision::Revision;
use crate::repository::cluster::Cluster;
use crate::repository::environments::render::Rendering;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::paths;
use crate::repository::tree::{Tree, git};

pub struct Base {
    /// Its name in messages.
    pub label: String,
    /// The files that the paths select, or the rendered environment.
    pub tip: Revision,
    /// Why `tip` is empty, if its environment cannot be rendered.
    pub(super) failure: Option<String>,
    /// Says that an earlier commit stands in for one that cannot be rendered.
    pub note: Option<String>,
    pub(super) loader: Loader,
    pub(super) origin: BaseOrigin,
}

impl Base {
    /// Reads the files that the loader's scope selects.
    pub fn of_files(origin: BaseOrigin, mut loader: Loader) -> Result<Base, CommandError> {
        loader.reading = LoadMode::Files;
        let tip = match &origin {
            BaseOrigin::Directory(directory) => {
                loader.scope.paths = directory.corresponding_paths(&loader.scope.paths);
                loader.read(&directory.tree)?
            }
            BaseOrigin::Git(branch) => loader.read(&branch.tip)?,
            BaseOrigin::Cluster => Rendering::DidNotExist,
        };
        Ok(Base::new(origin, loader, tip))
    }

    /// Builds a base from an environment's rendering. A tip that fails to render deployed nothing, so the last earlier
    /// commit in which the environment renders takes its place.
    pub fn of_environment(
        origin: BaseOrigin,
        loader: Loader,
        tip: Rendering,
        head: &Inventory,
    ) -> Result<Base, CommandError> {
        if let Some(error) = tip.failure()
            && let Some(base) = Base::of_last_renderable_commit(&origin, &loader, head)?
        {
            let note = format!("{}: {error}; compared with {} instead", origin.label(), base.label);
            return Ok(Base { note: Some(note), ..base });
        }
        Ok(Base::new(origin, loader, tip))
    }

    fn of_last_renderable_commit(
        origin: &BaseOrigin,
        loader: &Loader,
        head: &Inventory,
    ) -> Result<Option<Base>, CommandError> {
        let BaseOrigin::Git(branch) = origin else { return Ok(None) };
        let Some(environment) = loader.reading.environment() else { return Ok(None) };

        let deployer_file = environment.deployer.as_ref().map(|deployer| &deployer.file);
        let files = head.files.keys().chain(&environment.values).chain(deployer_file);
        let mut folders: BTreeSet<_> = files.map(|file| paths::parent(file)).collect();
        folders.insert(environment.root());

        for earlier in branch.earlier_states(&Vec::from_iter(folders)) {
            let rendering = loader.read(&earlier.tip)?;
            if matches!(rendering, Rendering::Complete(_)) {
                return Ok(Some(Base::new(BaseOrigin::Git(earlier), loader.clone(), rendering)));
            }
        }
        Ok(None)
    }

    fn new(origin: BaseOrigin, loader: Loader, tip: Rendering) -> Base {
        let failure = tip.failure().map(ToString::to_string);
        Base { label: origin.label(), tip: loader.revision_of(tip), failure, note: None, loader, origin }
    }

    /// The counterparts of `head` in the cluster.
    pub fn of_cluster(cluster: &Cluster, head: &Inventory, loader: Loader) -> Base {
        let resources = cluster.as_base(&head.resources);
        let tip = Revision::new(Inventory { resources, projects: head.projects.clone(), ..Inventory::default() }, None);
        let origin = BaseOrigin::Cluster;
        Base { label: origin.label(), tip, failure: None, note: None, loader, origin }
    }

    /// Fails if a base directory is empty, or has an unreadable file that the change does not have.
    pub fn require_complete(&mut self, head: &Inventory, allows_empty: bool) -> Result<(), CommandError> {
        let (BaseOrigin::Directory(directory), LoadMode::Files) = (&self.origin, &self.loader.reading) else {
            return Ok(());
        };
        // A change must be able to fix a file that is unreadable in the base.
        self.tip.inventory.excuse_failures(|path, _| head.files.contains_key(path));
        let errors = self.tip.inventory.take_errors();
        if !errors.is_empty() {
            return Err(CommandError::Several(errors));
        }
        if allows_empty { Ok(()) } else { directory.require_content(&self.tip.inventory) }
    }

    /// The files of the base, if it has any.
    pub fn tree(&self) -> Option<&dyn Tree> {
        Some(self.origin.tree_and_root()?.0)
    }

    /// Whether it has commits that the working tree lacks, so that the two are merged.
    pub fn is_ahead(&self) -> bool {
        matches!(self.origin, BaseOrigin::Git(Branch { fork: Some(_), .. }))
    }

    /// The repository and the commit that the change starts from, if the base is in git.
    pub fn start_commit(&self) -> Option<(&Path, &str)> {
        let BaseOrigin::Git(branch) = &self.origin else { return None };
        Some((&branch.tip.top, branch.start.as_deref()?))
    }

    /// Whether the working tree undoes the base's last change of this file.
    pub fn is_reverted(&self, file: &Path) -> bool {
        let BaseOrigin::Git(Branch { tip, hash: Some(hash), .. }) = &self.origin else { return false };
        tip.unread().answer(git::is_reverted(&tip.top, hash, &paths::absolute(file))) == Some(true)
    }

    /// The files as they were before the change. A cluster has none.
    pub fn inventory_before_change(&self) -> Option<&Inventory> {
        (!self.is_cluster()).then_some(&self.tip.inventory)
    }
}
