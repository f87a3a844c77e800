//! Reads the working tree, opens the base, and finds the files that differ.

use std::collections::HashMap;
use std::path::PathBuf;

use super::options::Options;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::past::origin::BaseOrigin;
use crate::repository::scope::InputScope;
use crate::repository::tree::changes::Changes;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::{Omission, TreeEntry, git};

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
    disk: &Disk,
    scope: &InputScope,
    classifier: &mut FileClassifier,
) -> Result<Revisions, CommandError> {
    // An error in opening the base is kept until the errors of the working tree have been reported.
    let git_origin = options.against_git.as_ref().map(|revision| BaseOrigin::from_git_revision(revision, &scope.paths));

    // Loading and git's comparison both read every file of a large change, so they run in parallel.
    let (files, changed_paths) = std::thread::scope(|threads| {
        let mut git_thread = None;
        if let Some(Ok(BaseOrigin::Git(branch))) = &git_origin {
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

    let origin = match (git_origin, &options.against) {
        (Some(origin), _) => origin.map(Some),
        (None, Some(directory)) => BaseOrigin::from_directory(directory, &files, &scope.paths).map(Some),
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
        && let Some(before) = origin.files_before()
        && let Some((_, root)) = origin.tree_and_root()
    {
        let found = match changed_paths {
            Some(paths) => Changes::of_paths(paths?, [disk, before])?,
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
    let Some(before) = origin.and_then(BaseOrigin::files_before) else { return false };
    // If the base cannot list the path either, the error stands. A submodule that is not checked out has its own.
    let is_known = |entry: &TreeEntry| entry.omission.is_none_or(|why| why == Omission::Submodule);
    before.list(path).is_ok_and(|entries| entries.values().any(is_known))
}
