//! What git knows about the working tree: which files look rendered, and which submodules are missing.

use std::path::{Path, PathBuf};

use crate::repository::error::CommandError;
use crate::repository::formats::document::{self, API_GROUP_PREFIX};
use crate::repository::paths;
use crate::repository::scope::Projects;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::unread::{Cause, Unread, UnreadLog};
use crate::repository::tree::{MAX_MIB, Tree, git};

/// Returns the submodules that are not checked out, and records the needed ones, also if they are stale.
///
/// With `include`, only one that overlaps it is needed, and otherwise one that has changed since `base`. Fails for a
/// needed one that has changed.
pub fn missing_submodules<'a>(
    index: &'a git::Index,
    base: Option<&Commit>,
    named: &[PathBuf],
    projects: &Projects,
    log: &UnreadLog,
) -> Result<Vec<&'a Path>, CommandError> {
    let mut missing = Vec::new();
    for (path, id) in &index.submodules {
        let Some(root) = root_of_submodule(path, named, projects) else { continue };
        let is_checked_out = path.join(".git").exists();
        missing.extend((!is_checked_out).then_some(path.as_path()));

        let is_changed = base.is_some_and(|base| base.submodules.get(path) != Some(id));
        // A later commit is an edit that is not staged yet.
        let has_commit = || git::contains(path, "HEAD", id).unwrap_or(false);
        let is_needed = if is_changed { is_needed_if_changed } else { is_needed_even_if_unchanged };
        if is_needed(path, root, projects) && !(is_checked_out && has_commit()) {
            let unread = Unread::of_file(path, if is_checked_out { Cause::StaleSubmodule } else { Cause::Submodule });
            if is_changed {
                return Err(unread.error());
            }
            log.add(unread);
        }
    }
    Ok(missing)
}

/// A submodule of `base` that has changed or gone since, and whose files of that time cannot be read.
pub fn unread_former_state(index: &git::Index, base: &Commit, projects: &Projects) -> Option<Unread> {
    changed_submodules(index, base, projects).find_map(|path| base.unread_submodule(path))
}

/// A new submodule that is not checked out, if one that `before` has needed is gone. It may be that one, moved.
pub fn unread_successor(index: &git::Index, base: &Commit, [before, now]: [&Projects; 2]) -> Option<Unread> {
    changed_submodules(index, base, before).find(|path| !index.submodules.contains_key(*path))?;
    let mut added = index.submodules.keys().filter(|path| !base.submodules.contains_key(*path));
    let is_unread = |path: &&PathBuf| {
        let project = now.nearest_project(path);
        !path.join(".git").exists() && !project.excludes_directory(path, project.directory())
    };
    added.find(is_unread).map(|path| Unread::of_file(path, Cause::Submodule))
}

/// The submodules that the `projects` of `base` need, and that have changed or gone since.
fn changed_submodules<'a>(
    index: &'a git::Index,
    base: &'a Commit,
    projects: &'a Projects,
) -> impl Iterator<Item = &'a PathBuf> {
    let top = std::slice::from_ref(&base.top);
    let changed = base.submodules.iter().filter(|(path, id)| index.submodules.get(*path) != Some(id));
    changed.map(|(path, _)| path).filter(move |path| {
        root_of_submodule(path, top, projects).is_some_and(|root| is_needed_if_changed(path, root, projects))
    })
}

fn includes(projects: &Projects) -> impl Iterator<Item = &PathBuf> {
    projects.active.iter().flat_map(|project| &project.include)
}

/// The directory of the input that overlaps a submodule.
#[derive(Clone, Copy)]
enum Root<'a> {
    /// From `include` in registrar.yaml.
    Included(&'a Path),
    /// From the command line.
    Named(&'a Path),
}

fn root_of_submodule<'a>(path: &Path, named: &'a [PathBuf], projects: &'a Projects) -> Option<Root<'a>> {
    let overlaps = |root: &&PathBuf| paths::one_contains_the_other(path, root);
    let included = includes(projects).find(overlaps).map(|root| Root::Included(root));
    included.or_else(|| named.iter().find(overlaps).map(|root| Root::Named(root)))
}

/// Whether a submodule holds schemas by the project's own word, unless all its files are excluded.
fn is_needed_even_if_unchanged(path: &Path, root: Root<'_>, projects: &Projects) -> bool {
    matches!(root, Root::Included(root) if !projects.nearest_project(path).excludes_directory(path, root))
}

/// Without any `include`, a submodule only might hold schemas. So it is enough to exclude its path.
fn is_needed_if_changed(path: &Path, root: Root<'_>, projects: &Projects) -> bool {
    let Root::Named(named) = root else { return is_needed_even_if_unchanged(path, root, projects) };
    let project = projects.nearest_project(path);
    includes(projects).next().is_none() && !project.excludes(path, named) && !project.excludes_directory(path, named)
}

/// Whether a commit has sources of resources that only another tool can read, or kustomize settings that change subjects.
pub fn has_templates(commit: &Commit, hash: &str) -> bool {
    let pattern = format!("{API_GROUP_PREFIX}|^name(Prefix|Suffix):|spec[./]subject");
    let found = git::ask(&commit.top, &["grep", "-z", "-l", "-I", "-E", &pattern, hash]);
    let Some(output) = commit.unread().answer(found).flatten() else {
        return false;
    };
    let mut matches = output.split('\0').filter_map(|line| line.split_once(':'));
    matches.any(|(_hash, name)| is_template(commit, &commit.top.join(name)))
}

fn is_template(commit: &Commit, file: &Path) -> bool {
    let Some(Ok(text)) = commit.text(file, MAX_MIB) else { return false };
    let is_documentation = file.extension().is_some_and(|extension| extension == "md");
    let has_our_resources = document::parse("", &text).is_ok_and(|all| all.iter().any(|document| document.is_ours()));
    let is_plain_manifest = has_our_resources && !text.contains("{{") && !text.contains("${");
    if is_documentation || is_plain_manifest {
        return false;
    }
    ["Schema", "namePrefix:", "nameSuffix:", "spec/subject", "spec.subject"].iter().any(|word| text.contains(word))
}
