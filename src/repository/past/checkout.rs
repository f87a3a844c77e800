//! What git knows about the working tree: which files it tracks, which look rendered, and which submodules are missing.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use crate::repository::error::CommandError;
use crate::repository::formats::document::{self, API_GROUP_PREFIX};
use crate::repository::paths;
use crate::repository::scope::Projects;
use crate::repository::tree::commit::{Commit, SUBMODULE_MODE};
use crate::repository::tree::unread::{self, Cause, Unread};
use crate::repository::tree::{MAX_MIB, Tree, git};

/// The paths in git's index.
pub struct GitIndex {
    files: HashSet<PathBuf>,
    /// The path and the commit of each submodule.
    submodules: Vec<(PathBuf, String)>,
}

impl GitIndex {
    /// Whether git tracks a path, or a link or submodule above it.
    pub fn tracks(&self, path: &Path) -> bool {
        path.ancestors().any(|ancestor| self.files.contains(ancestor))
    }

    pub fn read(top: &Path) -> Result<GitIndex, CommandError> {
        let mut index = GitIndex { files: HashSet::new(), submodules: Vec::new() };
        // Each line is `<mode> <id> <stage>\t<name>`.
        let output = git::run(top, &["ls-files", "--stage", "-z"])?;
        for (entry, name) in output.split('\0').filter_map(|line| line.split_once('\t')) {
            index.files.insert(top.join(name));
            if let [SUBMODULE_MODE, id, _] = entry.split(' ').collect::<Vec<_>>()[..] {
                index.submodules.push((top.join(name), id.to_owned()));
            }
        }
        Ok(index)
    }

    /// Returns the submodules that are not checked out, and records the needed ones, also if they are stale.
    ///
    /// With `include`, only one that overlaps it is
    /// needed, and otherwise one that has changed since `base`. Fails for a needed one that has changed.
    pub fn missing_submodules(
        &self,
        base: Option<&Commit>,
        named: &[PathBuf],
        projects: &Projects,
    ) -> Result<Vec<&Path>, CommandError> {
        let includes: Vec<_> = projects.active.iter().flat_map(|project| &project.include).collect();
        let mut missing = Vec::new();
        for (path, id) in &self.submodules {
            let overlaps = |root: &&PathBuf| paths::one_contains_the_other(path, root);
            let included = includes.iter().copied().find(overlaps);
            let Some(root) = included.or(named.iter().find(overlaps)) else { continue };
            let is_checked_out = path.join(".git").exists();
            missing.extend((!is_checked_out).then_some(path.as_path()));

            let is_changed = base.is_some_and(|base| base.submodules.get(path) != Some(id));
            let project = projects.nearest_project(path);
            let is_needed = (included.is_some()
                || (includes.is_empty() && is_changed && !project.excludes(path, root)))
                && !project.excludes_directory(path, root);
            // A later commit is an edit that is not staged yet.
            let has_commit = || unread::may_fail(|| git::affirms(path, &["merge-base", "--is-ancestor", id, "HEAD"]));
            if is_needed && !(is_checked_out && has_commit()) {
                let unread =
                    Unread::of_file(path, if is_checked_out { Cause::StaleSubmodule } else { Cause::Submodule });
                if is_changed {
                    return Err(unread.error());
                }
                unread.record();
            }
        }
        Ok(missing)
    }
}

/// Whether a commit has sources of resources that only another tool can read, or kustomize settings that change subjects.
pub fn has_templates(commit: &Commit, hash: &str) -> bool {
    let pattern = format!("{API_GROUP_PREFIX}|^name(Prefix|Suffix):|spec[./]subject");
    let Ok(Some(output)) = git::ask(&commit.top, &["grep", "-z", "-l", "-I", "-E", &pattern, hash]) else {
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
