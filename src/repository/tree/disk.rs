//! The files on disk, walked as git sees them.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};

use super::commit::Commit;
use super::git::filters;
use super::unread::UnreadLog;
use super::{Omission, Tree, TreeEntry, TreeListing, git, sparse};
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::source::{InputError, decode_text, display_name, is_standard_input, read_bytes};
use crate::repository::paths;

#[derive(Clone, Default)]
pub struct Disk {
    /// A directory of the working tree, and the copy of it that is read instead.
    mount: Option<(PathBuf, PathBuf)>,
    /// A base directory to skip, because it lies among the checked files.
    excluded: Option<PathBuf>,
    /// The files outside a sparse checkout.
    absent: Option<Commit>,
    unread: UnreadLog,
}

/// What a walk does with the files that git ignores.
#[derive(Clone, Copy, PartialEq, Eq)]
enum IgnoredFiles {
    Omit,
    Include,
}

impl Disk {
    /// All files, under their own paths.
    pub const WHOLE: &'static Disk = &Disk { mount: None, excluded: None, absent: None, unread: UnreadLog::UNKEPT };

    /// Shows the files of `copy` under the paths of `original`, and nothing else.
    pub fn mounted(original: PathBuf, copy: PathBuf) -> Disk {
        Disk { mount: Some((original, copy)), ..Disk::default() }
    }

    pub fn excluding_path(base: Option<PathBuf>) -> Disk {
        Disk { excluded: base, ..Disk::default() }
    }

    pub fn logging_to(self, unread: &UnreadLog) -> Disk {
        Disk { unread: unread.clone(), ..self }
    }

    /// Also shows the files that a sparse checkout of the repository at `path` leaves out.
    pub fn with_absent_files(self, path: &Path) -> Result<Disk, CommandError> {
        Ok(Disk { absent: sparse::absent_files(path, &self.unread)?, ..self })
    }

    fn list_on_disk(&self, path: &Path) -> Result<TreeListing, InputError> {
        let Some(root) = self.path_on_disk(path).filter(|actual| actual.exists() || is_standard_input(actual)) else {
            return Ok(TreeListing::new());
        };
        if is_standard_input(&root) || !root.is_dir() {
            // A named pipe is read too, as in `<(kustomize build)`.
            let named =
                if is_standard_input(&root) { TreeEntry::omitted(&root, Omission::Special) } else { file_entry(&root) };
            return Ok([(path.to_owned(), TreeEntry { omission: None, ..named })].into());
        }
        let mut listing = self.walk(&root, IgnoredFiles::Omit)?;
        // If git ignores every candidate, the user named a build output directory on purpose, so list it anyway.
        if !listing.iter().any(|(path, entry)| entry.omission.is_none() && is_candidate(path)) {
            listing = self.walk(&root, IgnoredFiles::Include)?;
        }
        Ok(listing.into_iter().map(|(path, entry)| (self.path_in_working_tree(&path), entry)).collect())
    }

    fn path_on_disk(&self, path: &Path) -> Option<PathBuf> {
        let Some((original, copy)) = &self.mount else { return Some(path.to_owned()) };
        Some(paths::normalize(&copy.join(path.strip_prefix(original).ok()?)))
    }

    fn path_in_working_tree(&self, actual: &Path) -> PathBuf {
        if let Some((original, copy)) = &self.mount
            && let Ok(relative) = actual.strip_prefix(copy)
        {
            return original.join(relative);
        }
        actual.to_owned()
    }

    /// Lists the files below `root`, and the entries that are omitted, each with its reason.
    fn walk(&self, root: &Path, ignored_files: IgnoredFiles) -> Result<TreeListing, InputError> {
        let excluded = self.excluded.clone();
        let walk = ignore::WalkBuilder::new(root)
            .standard_filters(ignored_files == IgnoredFiles::Omit)
            .hidden(false)
            .ignore(false)
            .require_git(root.ancestors().any(|directory| directory.join(".git").exists()))
            .follow_links(true)
            .filter_entry(move |entry| is_walked(entry, excluded.as_deref()))
            .build();

        let (mut listing, directories) = files_and_directories(walk, root)?;
        self.add_omitted_entries(&mut listing, &directories, root)?;
        if listing.values().any(|entry| entry.omission == Some(Omission::Ignored)) {
            self.unread.answer(add_tracked_ignored_files(&mut listing, root));
        }
        Ok(listing)
    }

    /// Adds the children of `directories` that the walk left out. Fails if a directory is unreadable and not hidden.
    fn add_omitted_entries(
        &self,
        listing: &mut TreeListing,
        directories: &HashSet<PathBuf>,
        root: &Path,
    ) -> Result<(), InputError> {
        for directory in directories {
            let children = match std::fs::read_dir(directory) {
                Ok(children) => children,
                Err(_) if is_hidden(directory, root) => continue,
                Err(error) => return Err(InputError::Unreadable { file: paths::display(directory), error }),
            };
            for child in children {
                // An entry that cannot be read has no name to list.
                let Ok(child) = child else { continue };
                let path = child.path();
                if directories.contains(&path) || listing.contains_key(&path) {
                    continue;
                }
                if let Some(why) = self.why_omitted(&path) {
                    listing.insert(path.clone(), TreeEntry::omitted(&path, why));
                }
            }
        }
        Ok(())
    }

    /// Why the walk left out a path. None if that is not worth reporting.
    fn why_omitted(&self, path: &Path) -> Option<Omission> {
        match paths::file_name(path) {
            ".git" => None,
            "node_modules" => Some(Omission::Packages),
            _ if self.excluded.as_deref() == Some(path) => None,
            _ if path.is_symlink() && is_dangling_or_cyclic(path) => Some(Omission::BrokenLink),
            _ => Some(Omission::Ignored),
        }
    }
}

/// Runs a walk of `root`, and returns the files and the directories that it visits.
fn files_and_directories(walk: ignore::Walk, root: &Path) -> Result<(TreeListing, HashSet<PathBuf>), InputError> {
    let real_root = dunce::canonicalize(root).unwrap_or_else(|_| root.to_owned());
    let mut files = Vec::new();
    let mut directories = HashSet::new();
    let mut followed = 0;
    let mut outermost_link: Option<PathBuf> = None;
    for found in walk {
        // `add_omitted_entries` accounts for the entries that fail here.
        let Ok(found) = found else { continue };
        let path = found.path();
        let is_link = found.path_is_symlink();
        let is_below_link = outermost_link.as_ref().is_some_and(|link| path.starts_with(link));
        if is_link {
            followed += 1;
            super::check_link_limit(followed, root)?;
        }

        if found.file_type().is_some_and(|kind| kind.is_dir()) {
            if is_link && found.depth() > 0 && !is_below_link {
                outermost_link = Some(path.to_owned());
            }
            directories.insert(found.into_path());
            continue;
        }

        // Resolving the links in every path is slow, and most paths have none.
        let is_regular_file = found.file_type().is_some_and(|kind| kind.is_file());
        let entry = match path.strip_prefix(root) {
            Ok(relative) if is_regular_file && !is_link && !is_below_link => {
                TreeEntry { real: real_root.join(relative), is_link: false, id: None, omission: None }
            }
            _ => file_entry(path),
        };
        files.push((path.to_owned(), entry));
    }
    Ok((TreeListing::from_iter(files), directories))
}

/// Adds the committed files that match an ignore rule, because the rule has no effect on them.
/// Outside a repository it fails, and nothing is tracked there.
fn add_tracked_ignored_files(listing: &mut TreeListing, root: &Path) -> Result<(), CommandError> {
    let output = git::run(root, &["ls-files", "-z", "--cached", "--ignored", "--exclude-standard"])?;
    for name in output.split_terminator('\0') {
        let path = root.join(name);
        if path.is_file() {
            listing.insert(path.clone(), file_entry(&path));
        }
    }
    Ok(())
}

fn is_dangling_or_cyclic(link: &Path) -> bool {
    let Ok(target) = dunce::canonicalize(link) else { return true };
    link.ancestors().skip(1).any(|ancestor| dunce::canonicalize(ancestor).is_ok_and(|real| real.starts_with(&target)))
}

/// Whether a file or directory between `root` and `path` starts with a dot.
pub fn is_hidden(path: &Path, root: &Path) -> bool {
    path.strip_prefix(root).is_ok_and(|rest| rest.iter().any(|part| part.as_encoded_bytes().starts_with(b".")))
}

fn is_walked(entry: &ignore::DirEntry, excluded: Option<&Path>) -> bool {
    let path = entry.path();
    let leads_up = entry.path_is_symlink()
        && dunce::canonicalize(path).is_ok_and(|target| paths::parent(path).starts_with(target));
    entry.file_name() != ".git" && entry.file_name() != "node_modules" && !leads_up && Some(path) != excluded
}

fn file_entry(path: &Path) -> TreeEntry {
    if !path.is_file() {
        return TreeEntry::omitted(path, Omission::Special);
    }
    let real = dunce::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    TreeEntry { is_link: real != path && path.is_symlink(), real, id: None, omission: None }
}

impl Tree for Disk {
    fn list(&self, path: &Path) -> Result<TreeListing, InputError> {
        let mut listing = self.list_on_disk(path)?;
        if let Some(absent) = &self.absent {
            listing.extend(absent.list(path)?.into_iter().filter(|(_, entry)| entry.omission.is_none()));
        }
        Ok(listing)
    }

    fn file(&self, path: &Path) -> Option<TreeEntry> {
        let on_disk = Some(file_entry(&self.path_on_disk(path)?)).filter(|entry| entry.omission.is_none());
        on_disk.or_else(|| self.absent.as_ref()?.file(path))
    }

    fn has_file(&self, path: &Path) -> bool {
        self.path_on_disk(path).is_some_and(|actual| actual.is_file())
            || self.absent.iter().any(|absent| absent.has_file(path))
    }

    fn read(&self, entry: &TreeEntry, limit: u64) -> io::Result<Vec<u8>> {
        match &self.absent {
            Some(absent) if entry.id.is_some() => absent.read(entry, limit),
            _ => read_bytes(&entry.real, limit),
        }
    }

    fn is_filtered(&self, entry: &TreeEntry, stored: &[u8]) -> bool {
        match &self.absent {
            Some(absent) if entry.id.is_some() => absent.is_filtered(entry, stored),
            _ => filters::is_pointer(stored),
        }
    }

    fn read_filtered(&self, entry: &TreeEntry) -> io::Result<Vec<u8>> {
        match &self.absent {
            Some(absent) if entry.id.is_some() => absent.read_filtered(entry),
            // A CI job often checks out only the pointers.
            _ => filters::filtered_text(
                Disk::WHOLE.top_of(&entry.real).unwrap_or(paths::parent(&entry.real)),
                &entry.real,
                None,
            )
            .map_err(|unread| self.unread.add(unread)),
        }
    }

    fn unread(&self) -> &UnreadLog {
        &self.unread
    }

    fn text(&self, path: &Path, mib: u64) -> Option<Result<String, InputError>> {
        let Some(actual) = self.path_on_disk(path).filter(|actual| actual.is_file()) else {
            return self.absent.as_ref()?.text(path, mib);
        };
        let bytes = match read_bytes(&actual, (mib << 20) + 1) {
            Ok(stored) if filters::is_pointer(&stored) && super::is_always_input(path) => {
                self.read_filtered(&file_entry(&actual))
            }
            other => other,
        };
        let bytes = bytes.map_err(|error| InputError::Unreadable { file: self.name(path), error });
        Some(bytes.and_then(|bytes| decode_text(self.name(path), &bytes, mib)))
    }

    fn on_disk(&self, path: &Path) -> Option<PathBuf> {
        if self.absent.is_some() { None } else { self.path_on_disk(path) }
    }

    fn walk_files(&self, directory: &Path) -> Vec<PathBuf> {
        let Some(root) = self.path_on_disk(directory) else { return Vec::new() };
        let excluded = self.excluded.clone();
        let is_walked = move |entry: &ignore::DirEntry| is_walked(entry, excluded.as_deref());
        let walk = ignore::WalkBuilder::new(root).hidden(false).ignore(false).filter_entry(is_walked).build();
        // Unlike `list`, this skips an unreadable directory without an error.
        let files = walk.filter_map(Result::ok).filter(|entry| entry.file_type().is_some_and(|kind| !kind.is_dir()));
        let absent = self.absent.iter().flat_map(|absent| absent.walk_files(directory));
        files.map(|entry| self.path_in_working_tree(entry.path())).chain(absent).collect()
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
