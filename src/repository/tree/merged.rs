//! The files of a branch, together with the edits that its base has gained since.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use super::{MAX_MIB, Tree, TreeEntry, TreeListing, git};
use crate::repository::formats::source::InputError;

pub struct MergedTree<'a> {
    branch: &'a dyn Tree,
    /// The merged text of each file that the base has changed, by its real path. None if it is deleted.
    texts: BTreeMap<PathBuf, Option<String>>,
}

impl<'a> MergedTree<'a> {
    /// `changed` are the files that may differ between `fork` and `tip`. Only lines that conflict are the branch's.
    pub fn new<'p>(
        branch: &'a dyn Tree,
        fork: &dyn Tree,
        tip: &dyn Tree,
        changed: impl Iterator<Item = &'p PathBuf>,
    ) -> MergedTree<'a> {
        let mut texts = BTreeMap::new();
        for path in changed {
            let [ours, original, theirs] = [branch, fork, tip].map(|tree| text_in(tree, path));
            let merged = match (&ours, &original, &theirs) {
                _ if original == theirs || ours == theirs => continue,
                _ if ours == original => theirs,
                (Some(ours), Some(original), Some(theirs)) => match git::merge_text(ours, original, theirs) {
                    Ok(merged) => Some(merged),
                    Err(_) => continue,
                },
                _ => continue,
            };
            texts.insert(branch.file(path).map_or_else(|| path.clone(), |entry| entry.real), merged);
        }
        MergedTree { branch, texts }
    }

    fn is_deleted(&self, entry: &TreeEntry) -> bool {
        matches!(self.texts.get(&entry.real), Some(None))
    }
}

/// The commands report an unreadable file by themselves.
fn text_in(tree: &dyn Tree, path: &Path) -> Option<String> {
    tree.text(path, MAX_MIB)?.ok()
}

fn added_entry(path: &Path) -> TreeEntry {
    TreeEntry { real: path.to_owned(), is_link: false, id: None, omission: None }
}

impl Tree for MergedTree<'_> {
    fn list(&self, path: &Path) -> Result<TreeListing, InputError> {
        let mut listing = self.branch.list(path)?;
        for file in self.texts.keys().filter(|file| file.starts_with(path)) {
            listing.entry(file.clone()).or_insert_with(|| added_entry(file));
        }
        listing.retain(|_, entry| !self.is_deleted(entry));
        Ok(listing)
    }

    fn file(&self, path: &Path) -> Option<TreeEntry> {
        let entry = self.branch.file(path).or_else(|| self.texts.contains_key(path).then(|| added_entry(path)))?;
        (!self.is_deleted(&entry)).then_some(entry)
    }

    fn read(&self, entry: &TreeEntry, limit: u64) -> io::Result<Vec<u8>> {
        match self.texts.get(&entry.real) {
            Some(Some(text)) => Ok(text.bytes().take(usize::try_from(limit).unwrap_or(usize::MAX)).collect()),
            _ => self.branch.read(entry, limit),
        }
    }

    fn read_filtered(&self, entry: &TreeEntry) -> io::Result<Vec<u8>> {
        self.branch.read_filtered(entry)
    }

    fn name(&self, path: &Path) -> String {
        self.branch.name(path)
    }

    fn is_top(&self, directory: &Path) -> bool {
        self.branch.is_top(directory)
    }

    fn walk_files(&self, directory: &Path) -> Vec<PathBuf> {
        self.list(directory).map(|listing| listing.into_keys().collect()).unwrap_or_default()
    }
}
