//! Opens what the working tree is compared with: a directory or a git revision.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::checkout::GitIndex;
use crate::repository::error::CommandError;
use crate::repository::formats::source::{display_name, is_standard_input};
use crate::repository::inventory::classify::OTHER_KINDS;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::paths;
use crate::repository::renderers::kustomization;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::{Tree, git};

/// How many earlier states of an environment are tried if the base cannot be rendered.
const MAX_EARLIER_STATES: usize = 10;

#[derive(Clone)]
pub enum Origin {
    Directory(Directory),
    Git(Branch),
    Cluster,
}

/// The value of `--against`.
#[derive(Clone)]
pub struct Directory {
    named: PathBuf,
    path: PathBuf,
    /// The directory of the working tree that it is a copy of. None for rendered manifests.
    pub original: Option<PathBuf>,
    pub tree: Disk,
}

/// The value of `--against-git`.
#[derive(Clone)]
pub struct Branch {
    name: String,
    pub tip: Commit,
    /// None before the first commit.
    pub hash: Option<String>,
    /// The merge base, if that is an earlier commit.
    pub fork: Option<Commit>,
    /// The commit that the change starts from: the merge base, or else the tip.
    pub start: Option<String>,
    pub index: Rc<GitIndex>,
}

impl Origin {
    pub fn from_directory(named: &Path, head: &Inventory, checked: &[PathBuf]) -> Result<Origin, CommandError> {
        let path = if is_standard_input(named) { named.to_owned() } else { paths::absolute(named) };
        let has_only_plain_files =
            !head.resources.is_empty() && head.resources.iter().all(|resource| resource.is_outside_project());
        let has_templates = head.files.values().any(|file| matches!(file.state, FileState::Incomplete(_)));
        if !path.exists() && !is_standard_input(named) {
            return Err(CommandError::for_file(named, "no such file or directory"));
        } else if !path.is_dir() && has_only_plain_files && !has_templates {
            return Err(CommandError::Usage(
                "plain files are matched by name, so --against needs a directory; use compare for two files".into(),
            ));
        }
        let original = directory_copied_from(&path, head, checked);
        let tree = Disk::mounted(original.clone().unwrap_or_else(|| path.clone()), path.clone());
        Ok(Origin::Directory(Directory { named: named.to_owned(), path, original, tree }))
    }

    pub fn from_git_revision(revision: &str, checked: &[PathBuf]) -> Result<Origin, CommandError> {
        if checked.iter().any(|path| is_standard_input(path)) {
            return Err(CommandError::Usage(
                "standard input has no git history; render the base revision too, and use --against".into(),
            ));
        }
        let top = git::repository_root(checked.first().map_or(paths::current_directory(), |path| path))?;
        let hash = git::resolve_revision(&top, revision)?;
        // A shallow clone may lack the merge base. Then every difference from the revision counts as a change.
        let merge_base = |hash: &String| git::run(&top, &["merge-base", "HEAD", hash]).ok().filter(|fork| fork != hash);
        let fork_hash = hash.as_ref().and_then(merge_base);
        let fork = fork_hash.as_ref().map(|fork| Commit::open(&top, Some(fork))).transpose()?;
        let start = fork_hash.or(hash.clone());
        let tip = Commit::open(&top, hash.as_deref())?;
        let index = Rc::new(GitIndex::read(&top)?);
        Ok(Origin::Git(Branch { name: revision.to_owned(), tip, hash, fork, start, index }))
    }

    /// Its name in messages.
    pub fn label(&self) -> String {
        match self {
            Origin::Directory(directory) => display_name(&directory.named),
            Origin::Git(branch) => branch.name.clone(),
            Origin::Cluster => "the cluster".to_owned(),
        }
    }

    /// Its files under the working tree's paths, and the directory that has them all. None if it is no copy of that tree.
    pub fn tree_and_root(&self) -> Option<(&dyn Tree, &Path)> {
        match self {
            Origin::Directory(directory) => Some((&directory.tree, directory.original.as_deref()?)),
            Origin::Git(branch) => Some((&branch.tip, &branch.tip.top)),
            Origin::Cluster => None,
        }
    }

    /// The merge base, if the revision has moved on since.
    pub fn merge_base(&self) -> Option<&dyn Tree> {
        match self {
            Origin::Git(Branch { fork: Some(fork), .. }) => Some(fork),
            _ => None,
        }
    }

    /// Like [`tree_and_root`](Self::tree_and_root), as they were before the change.
    pub fn files_before(&self) -> Option<&dyn Tree> {
        self.merge_base().or(self.tree_and_root().map(|(tree, _)| tree))
    }

    pub fn report_missing_submodules(&self, checked: &[PathBuf], head: &mut Inventory) -> Result<(), CommandError> {
        let Origin::Git(Branch { tip, fork, index, .. }) = self else { return Ok(()) };
        index.report_missing_submodules(fork.as_ref().unwrap_or(tip), checked, head)
    }
}

impl Branch {
    /// The commits before the latest changes of these paths, newest first.
    pub fn earlier_states(&self, changed: &[&Path]) -> impl Iterator<Item = Branch> {
        let top = &self.tip.top;
        let limit = format!("--max-count={MAX_EARLIER_STATES}");
        let mut arguments = vec!["--literal-pathspecs", "rev-list", "--first-parent", &limit];
        arguments.extend(self.hash.as_deref().into_iter().chain(["--"]));
        arguments.extend(changed.iter().filter(|path| path.starts_with(top)).filter_map(|path| path.to_str()));
        let commits: Vec<_> = git::run(top, &arguments).unwrap_or_default().lines().map(str::to_owned).collect();
        commits.into_iter().filter_map(move |commit| {
            let hash = git::resolve_revision(top, &format!("{commit}^")).ok()??;
            let tip = Commit::open(top, Some(&hash)).ok()?;
            Some(Branch {
                name: format!("commit {hash:.8}"),
                tip,
                start: Some(hash.clone()),
                hash: Some(hash),
                fork: None,
                index: self.index.clone(),
            })
        })
    }
}

impl Directory {
    /// The paths in it that correspond to the checked ones.
    pub fn corresponding_paths(&self, checked: &[PathBuf]) -> Vec<PathBuf> {
        let Some(original) = &self.original else { return vec![self.path.clone()] };
        checked.iter().map(|path| if original.starts_with(path) { original } else { path }).cloned().collect()
    }

    /// Fails if it holds nothing at all, as after a failed render. One that only lacks Schemas is not empty.
    pub fn require_content(&self, inventory: &Inventory) -> Result<(), CommandError> {
        let is_empty = match self.path.is_dir() {
            _ if !inventory.resources.is_empty() => false,
            true => {
                Disk::default().list(&self.path)?.keys().all(|file| file.metadata().is_ok_and(|file| file.len() == 0))
            }
            false => inventory.state_of_file(&self.path) != Some(&FileState::Unrelated(OTHER_KINDS.into())),
        };
        let why =
            "the base is empty, so every Schema would pass as new; check how it was made, or add --allow-empty-base";
        if is_empty { Err(CommandError::for_file(&self.named, why)) } else { Ok(()) }
    }
}

/// The directory of the working tree that `copy` is a copy of: the one that has the most files in common with it.
fn directory_copied_from(copy: &Path, head: &Inventory, named: &[PathBuf]) -> Option<PathBuf> {
    if !copy.is_dir() || named.iter().any(|path| is_standard_input(path)) {
        return None;
    }
    let roots = head.projects.active.iter().flat_map(|project| &project.include).chain(named).map(PathBuf::as_path);
    let candidates: Vec<_> =
        [paths::current_directory()].into_iter().chain(roots).filter(|path| path.is_dir()).collect();
    let is_read =
        |state: &FileState| matches!(state, FileState::Used | FileState::Covered(_) | FileState::Incomplete(_));
    let is_kustomization = |path: &Path| kustomization::FILE_NAMES.contains(&paths::file_name(path));
    let used: Vec<_> = head
        .files
        .iter()
        .filter(|(path, file)| is_read(&file.state) || is_kustomization(path))
        .map(|(path, _)| path)
        .collect();
    let is_copied =
        |original: &Path, path: &Path| path.strip_prefix(original).is_ok_and(|rest| copy.join(rest).exists());
    let common = |original: &&Path| used.iter().filter(|path| is_copied(original, path)).count();
    let best = paths::highest_scoring(candidates, common)
        .first()
        .copied()
        .filter(|original| used.iter().any(|path| is_copied(original, path)));
    let has_paths = named.iter().any(|path| is_copied(paths::current_directory(), path));
    best.or(has_paths.then(paths::current_directory)).map(Path::to_owned)
}
