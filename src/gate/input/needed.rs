//! Stops a command if its verdicts or its writes need a file that it has not read.

use std::path::{Path, PathBuf};

use crate::repository::error::CommandError;
use crate::repository::formats::file_names::{is_candidate, is_schema_name};
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::checkout;
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::resources::resource::Role;
use crate::repository::scope::{InputScope, Projects};
use crate::repository::tree::changes::Changes;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::disk::is_hidden;
use crate::repository::tree::unread::UnreadLog;
use crate::repository::tree::{Tree, TreeListing, git};

/// Fails if git has not delivered a file that may matter. `only_changed` is for a change without any verdict, which
/// needs only the schemas that it may have touched.
pub fn require_read(
    unread: &UnreadLog,
    projects: &Projects,
    named: &[PathBuf],
    only_changed: Option<&Changes>,
) -> Result<(), CommandError> {
    let includes: Vec<_> = projects.active.iter().flat_map(|project| &project.include).collect();
    let named: Vec<_> = named.iter().map(|path| paths::absolute(path)).collect();
    let is_schema = |file: &PathBuf| {
        is_schema_name(file) || (is_candidate(file) && includes.iter().any(|root| file.starts_with(root)))
    };
    let is_used =
        |file: &PathBuf| includes.is_empty() || includes.iter().any(|root| paths::one_contains_the_other(file, root));
    // A deleted type has no verdict of its own.
    let only_changed = only_changed.filter(|changes| !changes.files().any(|file| is_schema(file) && is_used(file)));
    unread.require(|file| {
        let project = projects.nearest_project(file);
        let root = includes.iter().copied().chain(&named).filter(|root| file.starts_with(root)).max();
        let pattern_root = root.map_or(project.directory(), |root| root);
        let is_excluded = if file.is_dir() {
            project.excludes_directory(file, pattern_root)
        } else {
            project.excludes(file, pattern_root)
        };
        let is_skipped = is_excluded || root.is_some_and(|root| root != file && is_hidden(file, root));
        let is_included = is_used(&file.to_owned()) || paths::file_name(file) == FILE_NAME;
        let may_be_input = is_candidate(file) || paths::file_name(file) == FILE_NAME;
        let is_other_submodule = file.is_dir() && !is_included;
        !is_skipped
            && !is_other_submodule
            && only_changed.is_none_or(|changes| is_included && may_be_input && changes.has(file))
    })
}

/// Fails if a file that `before` has registered still exists, but outside `include`. Its edits would be left out.
///
/// `commit` has the repository and the hash of `before`, with which git finds a file that has moved.
pub fn require_included(
    before: &Inventory,
    head: &Revision,
    files: &dyn Tree,
    commit: Option<(&Path, &str)>,
) -> Result<(), CommandError> {
    if let Some((top, hash)) = commit.filter(|_| before.lacks_a_submodule()) {
        let (index, base) = (git::Index::read(top)?, Commit::open(top, Some(hash), files.unread())?);
        if let Some(unread) = checkout::unread_successor(&index, &base, [&before.projects, &head.inventory.projects]) {
            return Err(unread.error());
        }
    }
    let has_subject = |subject: &str| {
        let mut resources = head.inventory.resources.iter().filter(|resource| resource.source.role != Role::Incidental);
        head.schemas_of_subject(subject).any(|placed| placed.resource.source.role != Role::Incidental)
            || resources.any(|resource| resource.document.text("/spec/subject") == subject)
    };
    let mut renames = None;
    for old in before.resources.iter().filter(|old| old.source.role == Role::Included && !old.source.is_only_inlined())
    {
        let (Some(_), Some(old_project)) = (old.schema(), &old.source.project) else { continue };
        let (mut file, subject) = (&old.source.path, old.document.text("/spec/subject"));
        if is_read(file, &head.inventory) || has_subject(subject) {
            continue;
        }
        if let Some((top, hash)) = commit.filter(|_| !files.has_file(file)) {
            let renames = match &mut renames {
                Some(known) => known,
                unknown => unknown.insert(git::renames(top, &[hash])?),
            };
            // Git finds no move that is not staged.
            let is_namesake = |new: &&PathBuf| new.file_name() == file.file_name() && !before.files.contains_key(*new);
            file = renames.get(file).or_else(|| head.inventory.files.keys().find(is_namesake)).unwrap_or(file);
        }
        let mut projects = head.inventory.projects.active.iter();
        let Some(project) = projects.find(|project| project.file == old_project.file) else { continue };
        if files.has_file(file)
            && !project.include.is_empty()
            && !is_read(file, &head.inventory)
            && !project.excludes(file, project.directory())
            && !is_included_by_its_project(file, files)?
        {
            let why = format!(
                "it has left include, so subject {subject:?} would get none of its edits; list it under include in {}, \
                 or under exclude if that is meant",
                paths::display(&project.file)
            );
            return Err(CommandError::for_file(paths::display(file), why));
        }
    }
    Ok(())
}

fn is_read(file: &Path, inventory: &Inventory) -> bool {
    matches!(inventory.state_of_file(file), Some(FileState::Used | FileState::Covered(_) | FileState::Rendered))
}

/// Its project may lie outside the paths of the command.
fn is_included_by_its_project(file: &Path, files: &dyn Tree) -> Result<bool, CommandError> {
    let scope = InputScope { paths: vec![file.to_owned()], ..InputScope::default() };
    let projects = Projects::find(files, &scope, &TreeListing::new())?;
    Ok(projects.nearest_project(file).include_directory_of(file).is_some())
}
