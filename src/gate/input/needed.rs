//! Stops a command if its verdicts or its writes need a file that it has not read.

use std::path::{Path, PathBuf};

use crate::repository::error::CommandError;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::resources::resource::Role;
use crate::repository::scope::{InputScope, Projects};
use crate::repository::tree::changes::Changes;
use crate::repository::tree::disk::{Disk, is_hidden};
use crate::repository::tree::{Tree, TreeListing, git, unread};

/// Fails if git has not delivered a file that may matter. `only_changed` is for a change without any verdict, which
/// needs only the schemas that it may have touched.
pub fn require_read(
    projects: &Projects,
    named: &[PathBuf],
    only_changed: Option<&Changes>,
) -> Result<(), CommandError> {
    let includes: Vec<_> = projects.active.iter().flat_map(|project| &project.include).collect();
    let named: Vec<_> = named.iter().map(|path| paths::absolute(path)).collect();
    unread::require(|file| {
        let project = projects.nearest_project(file);
        let root = includes.iter().copied().chain(&named).filter(|root| file.starts_with(root)).max();
        let is_skipped = root.is_some_and(|root| root != file && is_hidden(file, root))
            || project.excludes(file, root.map_or(project.directory(), |root| root));
        let is_included = includes.is_empty()
            || includes.iter().any(|root| file.starts_with(root))
            || paths::file_name(file) == FILE_NAME;
        !is_skipped && only_changed.is_none_or(|changes| is_included && changes.has(file))
    })
}

/// Fails if a file that `before` has registered still exists, but outside `include`. Its edits would be left out.
///
/// `commit` has the repository and the hash of `before`, with which git finds a file that has moved.
pub fn require_included(
    before: &Inventory,
    head: &Revision,
    commit: Option<(&Path, &str)>,
) -> Result<(), CommandError> {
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
        if let Some((top, hash)) = commit.filter(|_| !file.exists()) {
            let renames = match &mut renames {
                Some(known) => known,
                unknown => unknown.insert(git::renames(top, &[hash])?),
            };
            file = renames.get(file).unwrap_or(file);
        }
        let mut projects = head.inventory.projects.active.iter();
        let Some(project) = projects.find(|project| project.file == old_project.file) else { continue };
        if Disk::WHOLE.has_file(file)
            && !project.include.is_empty()
            && !is_read(file, &head.inventory)
            && !project.excludes(file, project.directory())
            && !is_included_by_its_project(file)?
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
fn is_included_by_its_project(file: &Path) -> Result<bool, CommandError> {
    let scope = InputScope { paths: vec![file.to_owned()], ..InputScope::default() };
    let projects = Projects::find(Disk::WHOLE, &scope, &TreeListing::new())?;
    Ok(projects.nearest_project(file).include_directory_of(file).is_some())
}
