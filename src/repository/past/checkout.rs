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
    submodules: Vec<(PathBuf, String)>,
}

impl GitIndex {
    /// Also true below a link or a submodule.
    pub fn tracks(&self, path: &Path) -> bool {
        path.ancestors().any(|ancestor| self.files.contains(ancestor))
    }

    pub fn read(top: &Path) -> Result<GitIndex, CommandError> {
        let mut index = GitIndex { files: HashSet::new(), submodules: Vec::new() };
        for (entry, name) in
            git::run(top, &["ls-files", "--stage", "-z"])?.split('\0').filter_map(|line| line.split_once('\t'))
        {
            index.files.insert(top.join(name));
            if let [SUBMODULE_MODE, id, _] = entry.split(' ').collect::<Vec<_>>()[..] {
                index.submodules.push((top.join(name), id.to_owned()));
            }
        }
        Ok(index)
    }

    /// A submodule that is not checked out is an empty directory. That is only harmless while its commit stays the same.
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
    let found = git::run(&commit.top, &["grep", "-z", "-l", "-I", "-E", &pattern, hash]);
    let is_template = |path: PathBuf| {
        let text = commit.text(&path, MAX_MIB).and_then(Result::ok).unwrap_or_default();
        let is_resource = document::parse("", &text).is_ok_and(|all| all.iter().any(|document| document.is_ours()))
            && !text.contains("{{")
            && !text.contains("${");
        let is_setting =
            ["namePrefix:", "nameSuffix:", "spec/subject", "spec.subject"].iter().any(|setting| text.contains(setting));
        path.extension().is_none_or(|extension| extension != "md")
            && !is_resource
            && (is_setting || text.contains("Schema"))
    };
    found
        .iter()
        .flat_map(|output| output.split('\0'))
        .filter_map(|line| Some(commit.top.join(line.split_once(':')?.1)))
        .any(is_template)
}
