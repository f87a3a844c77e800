//! What git knows about the working tree: which files it tracks, which look rendered, and which submodules are missing.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use crate::repository::error::CommandError;
use crate::repository::formats::document::{self, API_GROUP_PREFIX};
use crate::repository::inventory::Inventory;
use crate::repository::paths;
use crate::repository::tree::commit::{Commit, SUBMODULE_MODE};
use crate::repository::tree::{MAX_MIB, Omission, Tree, git};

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

    /// Records the submodules that are not checked out, and so look empty. Fails if one of them has changed its commit.
    pub fn report_missing_submodules(
        &self,
        base: &Commit,
        named: &[PathBuf],
        head: &mut Inventory,
    ) -> Result<(), CommandError> {
        let projects = head.projects.clone();
        let roots: Vec<_> = named.iter().chain(projects.active.iter().flat_map(|project| &project.include)).collect();
        for (path, id) in self.submodules.iter().filter(|(path, _)| !path.join(".git").exists()) {
            let Some(root) = roots.iter().find(|root| paths::one_contains_the_other(path, root)) else { continue };
            if base.submodules.get(path) != Some(id) && !projects.nearest_project(path).excludes(path, root) {
                let why = "this submodule changed, but is not checked out; run git submodule update --init, or list it under exclude in registrar.yaml";
                return Err(CommandError::for_file(paths::display(path), why));
            }
            head.record_omission(path, Omission::Submodule);
        }
        Ok(())
    }
}

/// Whether a commit has sources of resources that only another tool can read, or kustomize settings that change subjects.
pub fn has_templates(commit: &Commit, hash: &str) -> bool {
    let pattern = format!("{API_GROUP_PREFIX}|^name(Prefix|Suffix):|spec[./]subject");
    // Git grep also fails if nothing matches.
    let Ok(output) = git::run(&commit.top, &["grep", "-z", "-l", "-I", "-E", &pattern, hash]) else { return false };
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
