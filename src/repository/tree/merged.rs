//! The files that merging a branch into its base would give.
//!
//! As in git, *ours* is the working tree, *theirs* is the base's latest commit, and the *fork* is their merge base.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::io;
use std::path::{Path, PathBuf};

use super::commit::Commit;
use super::disk::Disk;
use super::unread::UnreadLog;
use super::{MAX_MIB, Tree, TreeEntry, TreeListing, git};
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::{PROJECT_FILE, is_candidate};
use crate::repository::formats::source::{InputError, extension};
use crate::repository::paths;

pub struct MergedTree {
    ours: Disk,
    theirs: Option<Commit>,
    /// The paths at which the merge differs from the working tree.
    outcomes: BTreeMap<PathBuf, Outcome>,
}

enum Outcome {
    Deleted,
    Theirs,
    /// Both sides have edited it. Lines that conflict are ours.
    Merged(String),
}

impl MergedTree {
    /// For a base that has no commits of its own.
    pub fn of_only(ours: Disk) -> MergedTree {
        MergedTree { ours, theirs: None, outcomes: BTreeMap::new() }
    }

    /// Each commit comes with its hash.
    pub fn new(ours: Disk, fork: (&Commit, &str), theirs: (&Commit, &str)) -> Result<MergedTree, CommandError> {
        let ((fork, fork_hash), (theirs, their_hash)) = (fork, theirs);
        let top = &theirs.top;
        let edited: HashSet<_> = git::changed_paths(top, Some(fork_hash))?.into_iter().collect();
        let is_edited = |path: &Path| path.ancestors().any(|above| edited.contains(above));
        let their_edits = fork.paths_that_differ_in(theirs);
        let submodules = their_edits.iter().filter(|path| theirs.submodules.contains_key(*path));
        for unread in submodules.filter_map(|path| theirs.unread_submodule(path)) {
            ours.unread().add(unread);
        }

        // Finding a moved file costs reads, and matters only if both sides have touched it.
        let (mut our_moves, mut their_moves) = Default::default();
        let contested = || their_edits.iter().filter(|path| is_edited(path) && fork.has_file(path));
        if contested().any(|path| !ours.has_file(path)) {
            our_moves = git::renames(top, &[fork_hash])?;
        }
        if contested().any(|path| !theirs.has_file(path)) {
            their_moves = git::renames(top, &[fork_hash, their_hash])?;
            their_moves.retain(|old, _| is_edited(old));
        }

        let mut outcomes = BTreeMap::new();
        let is_moved_there = |path: &PathBuf| their_moves.values().any(|new| new == path);
        for path in their_edits.iter().filter(|path| !is_moved_there(path)) {
            let is_own = || ours.has_file(path) || fork.has_file(path);
            if !is_edited(path) || !is_own() {
                outcomes.insert(path.clone(), if theirs.has_path(path) { Outcome::Theirs } else { Outcome::Deleted });
                continue;
            }
            // No verdict depends on the lines of other files.
            if !(is_candidate(path) || paths::file_name(path) == PROJECT_FILE || extension(path) == "tpl") {
                continue;
            }
            let (our_path, their_path) = (our_moves.get(path).unwrap_or(path), their_moves.get(path).unwrap_or(path));
            let Some(our_text) = text_in(&ours, our_path) else { continue };
            let common = text_in(fork, path).unwrap_or_default();
            let merged = match text_in(theirs, their_path) {
                None if our_text == common && !theirs.has_path(their_path) => {
                    outcomes.insert(our_path.clone(), Outcome::Deleted);
                    continue;
                }
                None => continue,
                Some(their_text) if our_text == common || our_text == their_text => their_text,
                Some(their_text) => git::merge_text(&our_text, &common, &their_text)?,
            };
            if our_path == path && their_path != path {
                outcomes.insert(path.clone(), Outcome::Deleted);
                outcomes.insert(their_path.clone(), Outcome::Merged(merged));
            } else if merged != our_text {
                outcomes.insert(our_path.clone(), Outcome::Merged(merged));
            }
        }
        Ok(MergedTree { ours, theirs: Some(theirs.clone()), outcomes })
    }

    /// The files that both sides have edited.
    pub fn merged_files(&self) -> impl Iterator<Item = &PathBuf> {
        self.outcomes.iter().filter(|(_, outcome)| matches!(outcome, Outcome::Merged(_))).map(|(path, _)| path)
    }

    /// The entry after the merge, of a path at which the working tree has `own`.
    fn merge_entry(&self, path: &Path, own: Option<TreeEntry>) -> Option<TreeEntry> {
        if self.outcomes.is_empty() {
            return own;
        }
        let of_link =
            || self.outcomes.get_key_value(&own.as_ref().map(|own| own.real.clone()).or_else(|| real_path(path))?);
        let Some((real, outcome)) = self.outcomes.get_key_value(path).or_else(of_link) else { return own };
        let is_link = real != path && own.is_some_and(|own| own.is_link);
        match outcome {
            Outcome::Deleted => None,
            Outcome::Theirs => {
                let entry = self.with_merged_target(real, self.theirs.as_ref()?.file(real)?)?;
                Some(TreeEntry { is_link: is_link || entry.is_link, ..entry })
            }
            Outcome::Merged(_) => Some(TreeEntry { real: real.clone(), is_link, id: None, omission: None }),
        }
    }

    /// A link of the base may lead to a file that the branch has edited.
    fn with_merged_target(&self, path: &Path, theirs: TreeEntry) -> Option<TreeEntry> {
        if theirs.real == path {
            return Some(theirs);
        }
        Some(TreeEntry { is_link: theirs.is_link, ..self.file(&theirs.real)? })
    }

    fn outcomes_below<'a>(&'a self, path: &'a Path) -> impl Iterator<Item = (&'a PathBuf, &'a Outcome)> {
        self.outcomes.range(path.to_owned()..).take_while(move |(file, _)| file.starts_with(path))
    }

    /// A blob is the same in any commit.
    fn holder_of(&self, entry: &TreeEntry) -> &dyn Tree {
        match &self.theirs {
            Some(theirs) if entry.id.is_some() => theirs,
            _ => &self.ours,
        }
    }
}

/// A path with the links among its directories resolved. It need not exist on disk.
fn real_path(path: &Path) -> Option<PathBuf> {
    let resolve = |above: &Path| Some(dunce::canonicalize(above).ok()?.join(path.strip_prefix(above).ok()?));
    path.ancestors().find_map(resolve).map(|real| paths::normalize(&real))
}

/// None unless it is a text. A checkout may have other line endings than git.
fn text_in(tree: &dyn Tree, path: &Path) -> Option<String> {
    Some(tree.text(path, MAX_MIB)?.ok().filter(|text| !text.contains('\0'))?.replace("\r\n", "\n"))
}

impl Tree for MergedTree {
    fn list(&self, path: &Path) -> Result<TreeListing, InputError> {
        let own = self.ours.list(path)?;
        let Some(theirs) = &self.theirs else { return Ok(own) };
        // Git knows the files behind a link to a directory only by their real paths.
        let behind_links =
            own.iter().filter(|(file, entry)| entry.real != **file).flat_map(|(file, _)| file.ancestors().skip(1));
        let directories: BTreeSet<_> =
            behind_links.filter(|directory| directory.starts_with(path)).chain([path]).collect();
        let mut listing = TreeListing::new();
        for directory in directories {
            let real = real_path(directory).unwrap_or_else(|| directory.to_owned());
            for (file, outcome) in self.outcomes_below(&real) {
                let rest = file.strip_prefix(&real).unwrap_or(file);
                let listed = paths::normalize(&directory.join(rest));
                match outcome {
                    _ if rest.iter().any(|part| part == "node_modules") => {}
                    // It may be a link to a directory.
                    Outcome::Theirs => {
                        for (found, entry) in theirs.list(file)? {
                            let name = paths::normalize(&listed.join(found.strip_prefix(file).unwrap_or(&found)));
                            listing.extend(self.with_merged_target(&found, entry).map(|entry| (name, entry)));
                        }
                    }
                    _ => listing.extend(self.merge_entry(file, None).map(|entry| (listed, entry))),
                }
            }
        }
        for (file, entry) in &own {
            if !listing.contains_key(file) {
                listing.extend(self.merge_entry(file, Some(entry.clone())).map(|entry| (file.clone(), entry)));
            }
        }
        Ok(listing)
    }

    fn file(&self, path: &Path) -> Option<TreeEntry> {
        self.merge_entry(path, self.ours.file(path))
    }

    fn has_file(&self, path: &Path) -> bool {
        if self.outcomes.is_empty() { self.ours.has_file(path) } else { self.file(path).is_some() }
    }

    fn read(&self, entry: &TreeEntry, limit: u64) -> io::Result<Vec<u8>> {
        match self.outcomes.get(&entry.real) {
            Some(Outcome::Merged(text)) => {
                Ok(text.bytes().take(usize::try_from(limit).unwrap_or(usize::MAX)).collect())
            }
            _ => self.holder_of(entry).read(entry, limit),
        }
    }

    fn is_filtered(&self, entry: &TreeEntry, stored: &[u8]) -> bool {
        self.holder_of(entry).is_filtered(entry, stored)
    }

    fn read_filtered(&self, entry: &TreeEntry) -> io::Result<Vec<u8>> {
        self.holder_of(entry).read_filtered(entry)
    }

    fn unread(&self) -> &UnreadLog {
        self.ours.unread()
    }

    fn text(&self, path: &Path, mib: u64) -> Option<Result<String, InputError>> {
        if self.outcomes.is_empty() { self.ours.text(path, mib) } else { super::read_text(self, path, mib) }
    }

    fn on_disk(&self, path: &Path) -> Option<PathBuf> {
        self.ours.on_disk(path).filter(|_| self.outcomes.is_empty())
    }

    fn name(&self, path: &Path) -> String {
        self.ours.name(path)
    }

    fn is_top(&self, directory: &Path) -> bool {
        self.ours.is_top(directory)
    }

    fn walk_files(&self, directory: &Path) -> Vec<PathBuf> {
        let own = self.ours.walk_files(directory).into_iter();
        let mut files: BTreeSet<_> = own.chain(self.outcomes_below(directory).map(|(file, _)| file.clone())).collect();
        files.retain(|file| !matches!(self.outcomes.get(file), Some(Outcome::Deleted)));
        Vec::from_iter(files)
    }
}
