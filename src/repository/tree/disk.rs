//! The files on disk, walked as git sees them.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};

use super::{Entry, Listing, Omission, Tree, git};
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::source::{InputError, decode_text, display_name, is_standard_input, read_bytes};
use crate::repository::paths;

#[derive(Clone, Default)]
pub struct Disk {
    /// A directory of the working tree, and the copy of it that is read instead.
    mount: Option<(PathBuf, PathBuf)>,
    /// A base directory to skip, because it lies among the checked files.
    without: Option<PathBuf>,
}

impl Disk {
    /// All files, under their own paths.
    pub const WHOLE: Disk = Disk { mount: None, without: None };

    /// Shows the files of `copy` under the paths of `original`, and nothing else.
    pub fn mounted(original: PathBuf, copy: PathBuf) -> Disk {
        Disk { mount: Some((original, copy)), without: None }
    }

    pub fn excluding_path(base: Option<PathBuf>) -> Disk {
        Disk { mount: None, without: base }
    }

    fn path_on_disk(&self, path: &Path) -> Option<PathBuf> {
        let Some((original, copy)) = &self.mount else { return Some(path.to_owned()) };
        Some(paths::normalize(&copy.join(path.strip_prefix(original).ok()?)))
    }

    fn path_in_working_tree(&self, actual: &Path) -> PathBuf {
        let moved = |(original, copy): &(PathBuf, PathBuf)| Some(original.join(actual.strip_prefix(copy).ok()?));
        self.mount.as_ref().and_then(moved).unwrap_or_else(|| actual.to_owned())
    }

    fn walk(&self, root: &Path, honours_ignores: bool) -> Result<Listing, InputError> {
        let without = self.without.clone();
        let is_walked = move |entry: &ignore::DirEntry| is_walked(entry, without.as_deref());
        let walk = ignore::WalkBuilder::new(root)
            .standard_filters(honours_ignores)
            .hidden(false)
            .ignore(false)
            .require_git(root.ancestors().any(|directory| directory.join(".git").exists()))
            .follow_links(true)
            .filter_entry(is_walked)
            .build();
        let (mut files, mut directories) = (Vec::new(), HashSet::new());
        let mut followed = 0;
        // Resolving the links in every path is slow, and most directories have none.
        let real_root = dunce::canonicalize(root).unwrap_or_else(|_| root.to_owned());
        let mut linked_directory: Option<PathBuf> = None;
        // Ignore walk errors here; those entries are listed below.
        for found in walk.flatten() {
            followed += usize::from(found.path_is_symlink());
            super::within_limit(followed, root)?;
            let path = found.path();
            let is_below_a_link = linked_directory.as_ref().is_some_and(|link| path.starts_with(link));
            match (found.file_type(), path.strip_prefix(root)) {
                (Some(kind), _) if kind.is_dir() => {
                    let is_outermost_link = found.path_is_symlink() && found.depth() > 0 && !is_below_a_link;
                    linked_directory = is_outermost_link.then(|| path.to_owned()).or(linked_directory);
                    directories.insert(found.into_path());
                }
                (Some(kind), Ok(rest)) if kind.is_file() && !found.path_is_symlink() && !is_below_a_link => {
                    files.push((
                        path.to_owned(),
                        Entry { real: real_root.join(rest), is_link: false, id: None, omission: None },
                    ));
                }
                _ => files.push((path.to_owned(), file_entry(path))),
            }
        }
        let mut listing = Listing::from_iter(files);
        for directory in &directories {
            let children = match std::fs::read_dir(directory) {
                Err(_) if is_hidden(directory, root) => continue,
                other => other.map_err(|error| InputError::Unreadable { file: paths::display(directory), error })?,
            };
            for path in children.flatten().map(|child| child.path()).filter(|path| !directories.contains(path)) {
                if let Some(why) =
                    Some(&path).filter(|path| !listing.contains_key(*path)).and_then(|path| self.why_omitted(path))
                {
                    listing.insert(path.clone(), Entry::omitted(&path, why));
                }
            }
        }
        if listing.values().any(|entry| entry.omission == Some(Omission::Ignored)) {
            // An ignore rule has no effect on a file that is committed.
            let tracked = git::run(root, &["ls-files", "-z", "--cached", "--ignored", "--exclude-standard"]);
            let tracked = tracked.iter().flat_map(|output| output.split_terminator('\0')).map(|name| root.join(name));
            listing.extend(tracked.filter(|path| path.is_file()).map(|path| (path.clone(), file_entry(&path))));
        }
        Ok(listing)
    }

    /// Why the walk left out a path. None if that is not worth reporting.
    fn why_omitted(&self, path: &Path) -> Option<Omission> {
        let is_loop = |target: PathBuf| {
            path.ancestors().skip(1).flat_map(dunce::canonicalize).any(|ancestor| ancestor.starts_with(&target))
        };
        match paths::file_name(path) {
            ".git" => None,
            "node_modules" => Some(Omission::Packages),
            _ if self.without.as_deref() == Some(path) => None,
            _ if path.is_symlink() && dunce::canonicalize(path).map_or(true, is_loop) => Some(Omission::BrokenLink),
            _ => Some(Omission::Ignored),
        }
    }
}

/// Whether a file or directory between `root` and `path` starts with a dot.
pub fn is_hidden(path: &Path, root: &Path) -> bool {
    path.strip_prefix(root).is_ok_and(|rest| rest.iter().any(|part| part.as_encoded_bytes().starts_with(b".")))
}

fn is_walked(entry: &ignore::DirEntry, without: Option<&Path>) -> bool {
    let path = entry.path();
    let leads_up = entry.path_is_symlink()
        && dunce::canonicalize(path).is_ok_and(|target| paths::parent(path).starts_with(target));
    entry.file_name() != ".git" && entry.file_name() != "node_modules" && !leads_up && Some(path) != without
}

fn file_entry(path: &Path) -> Entry {
    if !path.is_file() {
        return Entry::omitted(path, Omission::Special);
    }
    let real = dunce::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    Entry { is_link: real != path && path.is_symlink(), real, id: None, omission: None }
}

impl Tree for Disk {
    fn list(&self, path: &Path) -> Result<Listing, InputError> {
        let Some(root) = self.path_on_disk(path).filter(|actual| actual.exists() || is_standard_input(actual)) else {
            return Ok(Listing::new());
        };
        if is_standard_input(&root) || !root.is_dir() {
            // A named pipe is read too, as in `<(kustomize build)`.
            let named =
                if is_standard_input(&root) { Entry::omitted(&root, Omission::Special) } else { file_entry(&root) };
            return Ok([(path.to_owned(), Entry { omission: None, ..named })].into());
        }
        let mut listing = self.walk(&root, true)?;
        // If git ignores every candidate, the user named a build output directory on purpose, so list it anyway.
        if !listing.iter().any(|(path, entry)| entry.omission.is_none() && is_candidate(path)) {
            listing = self.walk(&root, false)?;
        }
        Ok(listing.into_iter().map(|(path, entry)| (self.path_in_working_tree(&path), entry)).collect())
    }

    fn file(&self, path: &Path) -> Option<Entry> {
        Some(file_entry(&self.path_on_disk(path)?)).filter(|entry| entry.omission.is_none())
    }

    fn has_file(&self, path: &Path) -> bool {
        self.path_on_disk(path).is_some_and(|actual| actual.is_file())
    }

    fn read(&self, entry: &Entry, limit: u64) -> io::Result<Vec<u8>> {
        read_bytes(&entry.real, limit)
    }

    fn text(&self, path: &Path, mib: u64) -> Option<Result<String, InputError>> {
        let actual = self.path_on_disk(path).filter(|actual| actual.is_file())?;
        let bytes = read_bytes(&actual, (mib << 20) + 1)
            .map_err(|error| InputError::Unreadable { file: self.name(path), error });
        Some(bytes.and_then(|bytes| decode_text(self.name(path), &bytes, mib)))
    }

    fn on_disk(&self, path: &Path) -> Option<PathBuf> {
        self.path_on_disk(path)
    }

    fn walk_files(&self, directory: &Path) -> Vec<PathBuf> {
        let Some(root) = self.path_on_disk(directory) else { return Vec::new() };
        let without = self.without.clone();
        let is_walked = move |entry: &ignore::DirEntry| is_walked(entry, without.as_deref());
        let walk = ignore::WalkBuilder::new(root).hidden(false).ignore(false).filter_entry(is_walked).build();
        let files = walk.flatten().filter(|entry| entry.file_type().is_some_and(|kind| !kind.is_dir()));
        files.map(|entry| self.path_in_working_tree(entry.path())).collect()
    }

    fn name(&self, path: &Path) -> String {
        if is_standard_input(path) {
            display_name(path)
        } else {
            paths::display(&self.path_on_disk(path).unwrap_or_else(|| path.to_owned()))
        }
    }

    fn is_top(&self, directory: &Path) -> bool {
        self.path_on_disk(directory).is_some_and(|actual| actual.join(".git").exists())
    }
}
