//! Reads the working tree, opens the base, and finds the files that differ.

use std::collections::HashMap;
use std::path::PathBuf;

use super::options::Options;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::past::origin::BaseOrigin;
use crate::repository::paths;
use crate::repository::scope::InputScope;
use crate::repository::tree::changes::Changes;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::merged::MergedTree;
use crate::repository::tree::{Omission, Tree, TreeEntry, git};

/// The working tree as it will be after the merge.
pub struct Checkout {
    pub files: MergedTree,
    /// The revision of `--against-git`.
    branch: Option<BaseOrigin>,
}

impl Checkout {
    /// The files as they are checked out. With `has_whole_commit`, also those outside a sparse checkout.
    pub fn unmerged(options: &Options, has_whole_commit: bool) -> Result<Checkout, CommandError> {
        let mut disk = Disk::excluding_path(options.against.as_deref().map(paths::absolute));
        if let Some(path) = options.paths.first().filter(|_| has_whole_commit) {
            disk = disk.with_absent_files(&paths::absolute(path))?;
        }
        Ok(Checkout { files: MergedTree::of_only(disk), branch: None })
    }

    pub fn open(options: &Options) -> Result<Checkout, CommandError> {
        let Some(revision) = &options.against_git else {
            return Checkout::unmerged(options, /* has_whole_commit */ false);
        };
        let checked = InputScope::new(&options.paths, None)?.paths;
        let disk = Disk::default();
        let branch = BaseOrigin::from_git_revision(revision, &checked, disk.unread())?;
        let disk = disk.with_absent_files(checked.first().map_or(paths::current_directory(), |path| path))?;
        Ok(Checkout { files: branch.merge(disk)?, branch: Some(branch) })
    }

    /// Replaces an `error` if a file that both sides have edited `is_its_cause`.
    pub fn ask_for_merge(&self, is_its_cause: impl Fn(&str) -> bool, error: &str) -> Option<CommandError> {
        let file = self.files.merged_files().map(|file| paths::display(file)).find(|file| is_its_cause(file))?;
        let base = self.branch.as_ref()?.label();
        let why =
            format!("{base} has edited it too, and the result is not valid ({error}); merge {base} into this branch");
        Some(CommandError::for_file(file, why))
    }
}

pub struct Revisions {
    /// The working tree.
    pub files: Inventory,
    /// The number of resources in each file of the working tree that contains only our kinds.
    pub only_ours: HashMap<PathBuf, usize>,
    /// Where the base is read from. None without `--against` or `--against-git`.
    pub origin: Option<BaseOrigin>,
    /// None unless the base is a copy of the repository.
    pub changes: Option<Changes>,
}

pub fn open_revisions(
    options: &Options,
    checkout: &Checkout,
    scope: &InputScope,
    classifier: &mut FileClassifier,
) -> Result<Revisions, CommandError> {
    let disk = &checkout.files;

    // Loading and git's comparison both read every file of a large change, so they run in parallel.
    let (files, changed_paths) = std::thread::scope(|threads| {
        let mut git_thread = None;
        if let Some(BaseOrigin::Git(branch)) = &checkout.branch {
            let repository_root = &branch.tip.top;
            let start_commit = branch.start.as_deref();
            git_thread = Some(threads.spawn(move || git::changed_paths(repository_root, start_commit)));
        }
        let files = Inventory::load(disk, classifier, scope);
        let changed_paths =
            git_thread.map(|thread| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        (files, changed_paths)
    });
    let mut files = files?;
    let only_ours = classifier.files_with_only_our_resources();

    let origin = match (checkout.branch.clone(), &options.against) {
        (Some(origin), _) => Ok(Some(origin)),
        (None, Some(directory)) => BaseOrigin::from_directory(directory, &files, &scope.paths, disk.unread()).map(Some),
        (None, None) => Ok(None),
    };
    let opened_origin = match &origin {
        Ok(origin) => origin.as_ref(),
        Err(_) => None,
    };
    require_named_paths(&mut files, opened_origin)?;
    let origin = origin?;

    let mut changes = None;
    if let Some(origin) = &origin
        && let Some((before, root)) = origin.tree_and_root()
    {
        let found = match changed_paths {
            Some(paths) => {
                Changes::of_paths(paths?.into_iter().chain(disk.merged_files().cloned()).collect(), [disk, before])?
            }
            None => Changes::by_content(root, [disk, before], &mut |path, [new, old]| {
                classifier.compare_resources(path, new, (before, old))
            })?,
        };
        // Avoids parsing the unchanged files again for the base.
        classifier.reuse_unchanged(before, &found);
        changes = Some(found);
    }
    Ok(Revisions { files, only_ours, origin, changes })
}

/// Fails with the errors of the working tree. A missing path is not an error if the change deletes it.
fn require_named_paths(files: &mut Inventory, origin: Option<&BaseOrigin>) -> Result<(), CommandError> {
    files.errors.retain(|error| !is_about_deleted_path(error, origin));
    if files.errors.is_empty() { Ok(()) } else { Err(CommandError::Several(files.take_errors())) }
}

fn is_about_deleted_path(error: &CommandError, origin: Option<&BaseOrigin>) -> bool {
    let CommandError::Missing(path) = error else { return false };
    let Some((before, _)) = origin.and_then(BaseOrigin::tree_and_root) else { return false };
    // If the base cannot list the path either, the error stands. A submodule that is not checked out has its own.
    let is_known = |entry: &TreeEntry| entry.omission.is_none_or(|why| why == Omission::Submodule);
    before.list(path).is_ok_and(|entries| entries.values().any(is_known))
}
