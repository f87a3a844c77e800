//! Opens what the working tree is compared with: a directory or a git revision.
//!
//! In this file `head` is the working tree, and `checked` are the paths on the command line.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::checkout;
use crate::repository::error::CommandError;
use crate::repository::formats::source::{display_name, is_standard_input};
use crate::repository::inventory::classify::OTHER_KINDS;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::paths;
use crate::repository::renderers::kustomization;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::merged::MergedTree;
use crate::repository::tree::unread::UnreadLog;
use crate::repository::tree::{Omission, Tree, git};

/// How many earlier states of an environment are tried if the base cannot be rendered.
const MAX_EARLIER_STATES: usize = 10;

#[derive(Clone)]
pub enum BaseOrigin {
    Directory(Directory),
    Git(Branch),
    Cluster,
}

/// The value of `--against`.
#[derive(Clone)]
pub struct Directory {
    /// The path as the user wrote it.
    named: PathBuf,
    path: PathBuf,
    /// The directory of the working tree that it is a copy of. None for rendered manifests.
    pub original: Option<PathBuf>,
    /// Its files, presented under the paths of `original` so that both revisions use the same paths.
    pub tree: Disk,
}

/// The value of `--against-git`.
#[derive(Clone)]
pub struct Branch {
    name: String,
    /// The files of the commit that `name` resolves to.
    pub tip: Commit,
    /// The hash of `tip`. None before the first commit.
    pub hash: Option<String>,
    /// The merge base, if that is an earlier commit.
    pub fork: Option<Commit>,
    /// The commit that the change starts from: the merge base, or else the tip.
    pub start: Option<String>,
    pub index: Rc<git::Index>,
}

impl BaseOrigin {
    pub fn from_directory(
        named: &Path,
        head: &Inventory,
        checked: &[PathBuf],
        unread: &UnreadLog,
    ) -> Result<BaseOrigin, CommandError> {
        let path = if is_standard_input(named) { named.to_owned() } else { paths::absolute(named) };
        let has_only_plain_files =
            !head.resources.is_empty() && head.resources.iter().all(|resource| resource.is_outside_project());
        let has_templates = head.files.values().any(|file| matches!(file.state, FileState::Incomplete(_)));
        if !path.exists() && !is_standard_input(named) {
            return Err(CommandError::for_file(
                named,
                "no such file or directory; for a branch or a commit, use --against-git",
            ));
        }
        if !path.is_dir() && has_only_plain_files && !has_templates {
            return Err(CommandError::Usage(
                "plain files are matched by name, so --against needs a directory; use compare for two files".into(),
            ));
        }
        let original = directory_copied_from(&path, head, checked);
        let tree = Disk::mounted(original.clone().unwrap_or_else(|| path.clone()), path.clone()).logging_to(unread);
        Ok(BaseOrigin::Directory(Directory { named: named.to_owned(), path, original, tree }))
    }

    pub fn from_git_revision(
        revision: &str,
        checked: &[PathBuf],
        unread: &UnreadLog,
    ) -> Result<BaseOrigin, CommandError> {
        if checked.iter().any(|path| is_standard_input(path)) {
            return Err(CommandError::Usage(
                "standard input has no git history; render the base revision too, and use --against".into(),
            ));
        }
        let top = git::repository_root(checked.first().map_or(paths::current_directory(), |path| path))?;
        let hash = git::resolve_revision(&top, revision)?;

        // A shallow clone may lack the merge base. Then every difference from the revision counts as a change.
        let fork_hash = match hash.as_ref().zip(git::resolve_revision(&top, "HEAD")?) {
            Some((hash, head)) if *hash != head => {
                git::ask(&top, &["merge-base", &head, hash])?.filter(|fork| fork != hash)
            }
            _ => None,
        };
        let fork = fork_hash.as_ref().map(|fork| Commit::open(&top, Some(fork), unread)).transpose()?;
        let start = fork_hash.or(hash.clone());

        let tip = Commit::open(&top, hash.as_deref(), unread)?;
        let index = Rc::new(git::Index::read(&top)?);
        let name =
            if hash.as_deref() == Some(revision) { format!("commit {revision:.8}") } else { revision.to_owned() };
        Ok(BaseOrigin::Git(Branch { name, tip, hash, fork, start, index }))
    }

    /// Its name in messages.
    pub fn label(&self) -> String {
        match self {
            BaseOrigin::Directory(directory) => display_name(&directory.named),
            BaseOrigin::Git(branch) => branch.name.clone(),
            BaseOrigin::Cluster => "the cluster".to_owned(),
        }
    }

    /// Returns the base's files and their root directory. None for the cluster and for rendered manifests.
    pub fn tree_and_root(&self) -> Option<(&dyn Tree, &Path)> {
        match self {
            BaseOrigin::Directory(directory) => Some((&directory.tree, directory.original.as_deref()?)),
            BaseOrigin::Git(branch) => Some((&branch.tip, &branch.tip.top)),
            BaseOrigin::Cluster => None,
        }
    }

    /// The files that merging the working tree into this base would give.
    pub fn merge(&self, working_tree: Disk) -> Result<MergedTree, CommandError> {
        match self {
            BaseOrigin::Git(Branch { tip, hash: Some(hash), fork: Some(fork), start: Some(start), .. }) => {
                MergedTree::new(working_tree, (fork, start), (tip, hash))
            }
            _ => Ok(MergedTree::of_only(working_tree)),
        }
    }

    pub fn report_missing_submodules(&self, checked: &[PathBuf], head: &mut Inventory) -> Result<(), CommandError> {
        let BaseOrigin::Git(Branch { tip, fork, index, .. }) = self else { return Ok(()) };
        let start = fork.as_ref().unwrap_or(tip);
        for path in checkout::missing_submodules(index, Some(start), checked, &head.projects, tip.unread())? {
            head.record_omission(path, Omission::Submodule);
        }
        Ok(())
    }
}

impl Branch {
    /// Returns the parent of each recent commit that changed these paths, newest first.
    pub fn earlier_states(&self, changed: &[&Path]) -> impl Iterator<Item = Branch> {
        let top = &self.tip.top;
        let limit = format!("--max-count={MAX_EARLIER_STATES}");
        let mut arguments = vec!["--literal-pathspecs", "rev-list", "--first-parent", &limit];
        arguments.extend(self.hash.as_deref());
        arguments.push("--");
        arguments.extend(changed.iter().filter(|path| path.starts_with(top)).filter_map(|path| path.to_str()));

        let commits: Vec<_> = self
            .tip
            .unread()
            .answer(git::run(top, &arguments))
            .unwrap_or_default()
            .lines()
            .map(str::to_owned)
            .collect();
        commits.into_iter().filter_map(move |commit| self.state_before(&commit))
    }

    /// Opens the parent of a commit. None if it has none, or if this clone lacks it.
    fn state_before(&self, commit: &str) -> Option<Branch> {
        let (top, unread) = (&self.tip.top, self.tip.unread());
        let hash = unread.answer(git::resolve_revision(top, &format!("{commit}^")))??;
        let tip = unread.answer(Commit::open(top, Some(&hash), unread))?;
        Some(Branch {
            name: format!("commit {hash:.8}"),
            tip,
            start: Some(hash.clone()),
            hash: Some(hash),
            fork: None,
            index: self.index.clone(),
        })
    }
}

impl Directory {
    /// The paths in it that correspond to the checked ones.
    pub fn corresponding_paths(&self, checked: &[PathBuf]) -> Vec<PathBuf> {
        let Some(original) = &self.original else { return vec![self.path.clone()] };
        // The copy has nothing above `original`, so a wider path is narrowed to it.
        checked.iter().map(|path| if original.starts_with(path) { original } else { path }).cloned().collect()
    }

    /// Fails if it holds nothing at all, as after a failed render. One that only lacks Schemas is not empty.
    pub fn require_content(&self, inventory: &Inventory) -> Result<(), CommandError> {
        if !inventory.resources.is_empty() {
            return Ok(());
        }
        let is_empty = if self.path.is_dir() {
            let listing = Disk::default().list(&self.path)?;
            // It has no files, or only empty ones.
            listing.keys().all(|file| file.metadata().is_ok_and(|metadata| metadata.len() == 0))
        } else {
            let has_other_kinds =
                inventory.state_of_file(&self.path) == Some(&FileState::Unrelated(OTHER_KINDS.into()));
            !has_other_kinds
        };
        let why =
            "the base is empty, so every Schema would pass as new; check how it was made, or add --allow-empty-base";
        if is_empty { Err(CommandError::for_file(&self.named, why)) } else { Ok(()) }
    }
}

/// The directory of the working tree that `copy` is a copy of: the one that has the most files in common with it.
fn directory_copied_from(copy: &Path, head: &Inventory, checked: &[PathBuf]) -> Option<PathBuf> {
    if !copy.is_dir() || checked.iter().any(|path| is_standard_input(path)) {
        return None;
    }
    let current_directory = paths::current_directory();
    let roots = head.projects.active.iter().flat_map(|project| &project.include).chain(checked).map(PathBuf::as_path);
    let candidates: Vec<_> = [current_directory].into_iter().chain(roots).filter(|path| path.is_dir()).collect();

    let files = relevant_files(head);
    let is_copied =
        |original: &Path, path: &Path| path.strip_prefix(original).is_ok_and(|rest| copy.join(rest).exists());
    let copied_count = |original: &&Path| files.iter().filter(|file| is_copied(original, file)).count();
    if let Some(best) = paths::highest_scoring(candidates, copied_count).first()
        && files.iter().any(|file| is_copied(best, file))
    {
        return Some(best.to_path_buf());
    }

    // All the files may be new, in directories that the copy already has.
    if checked.iter().any(|path| is_copied(current_directory, path)) {
        return Some(current_directory.to_owned());
    }
    None
}

/// Lists the files that were read for resources or schemas, and the kustomizations.
fn relevant_files(inventory: &Inventory) -> Vec<&Path> {
    let mut relevant = Vec::new();
    for (path, file) in &inventory.files {
        let is_read = matches!(file.state, FileState::Used | FileState::Covered(_) | FileState::Incomplete(_));
        if is_read || kustomization::FILE_NAMES.contains(&paths::file_name(path)) {
            relevant.push(path.as_path());
        }
    }
    relevant
}
