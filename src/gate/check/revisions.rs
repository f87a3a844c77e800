//! Reads the working tree, opens the base, and finds the files that differ.

use std::collections::HashMap;
use std::path::PathBuf;

use super::options::Options;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::past::origin::Origin;
use crate::repository::scope::Scope;
use crate::repository::tree::changes::Changes;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::git;

pub struct Revisions {
    pub files: Inventory,
    /// The number of resources in each file of the working tree that has only ours.
    pub only_ours: HashMap<PathBuf, usize>,
    pub origin: Option<Origin>,
    /// None unless the base is a copy of the repository.
    pub changes: Option<Changes>,
}

pub fn open_revisions(
    options: &Options,
    disk: &Disk,
    scope: &Scope,
    classifier: &mut FileClassifier,
) -> Result<Revisions, CommandError> {
    let of_git = options.against_git.as_ref().map(|revision| Origin::from_git_revision(revision, &scope.paths));
    let start = match &of_git {
        Some(Ok(Origin::Git(branch))) => Some((&branch.tip.top, branch.start.as_deref())),
        _ => None,
    };
    // Both read every file of a large change, so git runs meanwhile.
    let (files, changed_paths) = std::thread::scope(|threads| {
        let search = start.map(|(top, hash)| threads.spawn(move || git::changed_paths(top, hash)));
        let files = Inventory::load(disk, classifier, scope);
        (files, search.map(|search| search.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))))
    });
    let mut files = files?;
    let only_ours = classifier.files_with_only_our_resources();
    let of_directory = || Some(Origin::from_directory(options.against.as_ref()?, &files, &scope.paths));
    let origin = of_git.or_else(of_directory).transpose();
    require_named_paths(&mut files, origin.as_ref().ok().and_then(Option::as_ref))?;
    let origin = origin?;
    let mut changes = None;
    if let Some((before, (_, root))) =
        origin.as_ref().and_then(|origin| origin.files_before().zip(origin.tree_and_root()))
    {
        let found = match changed_paths.transpose()? {
            Some(paths) => Changes::of_paths(paths, [disk, before])?,
            None => Changes::by_content(root, [disk, before], &mut |path, [own, old]| {
                classifier.compare_resources(path, own, (before, old))
            })?,
        };
        classifier.reuse_unchanged(before, &found);
        changes = Some(found);
    }
    Ok(Revisions { files, only_ours, origin, changes })
}

/// Fails with the errors of the working tree. A missing path is none if the change has deleted it.
fn require_named_paths(files: &mut Inventory, origin: Option<&Origin>) -> Result<(), CommandError> {
    let was_deleted = |error: &CommandError| match (error, origin.and_then(Origin::files_before)) {
        (CommandError::Missing(path), Some(before)) => {
            before.list(path).is_ok_and(|all| all.values().any(|entry| entry.omission.is_none()))
        }
        _ => false,
    };
    files.errors.retain(|error| !was_deleted(error));
    if files.errors.is_empty() { Ok(()) } else { Err(CommandError::Several(files.take_errors())) }
}
