//! The files of a git commit, with symbolic links and submodules followed.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::git::filters::{self, Filters};
use super::git::{self, BlobReader, ChangedPath, Index};
use super::unread::{Cause, Unread, UnreadLog};
use super::{Omission, Tree, TreeEntry, TreeListing};
use crate::repository::error::CommandError;
use crate::repository::formats::source::InputError;
use crate::repository::paths;

const LINK_MODE: &str = "120000";

/// The limit on symbolic links in one path, as on Linux.
const MAX_LINKS: usize = 40;

/// An entry of git's tree. A file or link has the id of its blob.
#[derive(Clone, PartialEq)]
enum Node {
    File(Rc<str>),
    Link(Rc<str>),
    /// A submodule whose commit cannot be read here.
    Unavailable,
}

#[derive(Clone)]
pub struct Commit {
    pub top: PathBuf,
    nodes: BTreeMap<PathBuf, Node>,
    /// The commit of each submodule.
    pub submodules: BTreeMap<PathBuf, String>,
    /// The repository that has the commit of each submodule. For one that has moved or gone, that is at another path.
    repositories: HashMap<PathBuf, PathBuf>,
    /// Read only for a submodule that is not checked out at its path.
    index: Rc<OnceCell<Index>>,
    /// The object readers of the repository and its submodules.
    readers: Rc<RefCell<HashMap<PathBuf, BlobReader>>>,
    filters: Rc<RefCell<HashMap<PathBuf, Filters>>>,
    unread: UnreadLog,
}

impl Commit {
    /// Opens a commit. Without a hash, the result has no files.
    pub fn open(top: &Path, hash: Option<&str>, unread: &UnreadLog) -> Result<Commit, CommandError> {
        let (nodes, submodules, repositories, index, readers, filters) = Default::default();
        let unread = unread.clone();
        let mut commit =
            Commit { top: top.to_owned(), nodes, submodules, repositories, index, readers, filters, unread };
        if let Some(hash) = hash {
            commit.add_repository(top, top, hash)?;
        }
        Ok(commit)
    }

    pub fn with_only(mut self, files: &HashSet<PathBuf>) -> Commit {
        self.nodes.retain(|path, _| files.contains(path));
        self
    }

    /// Like [`with_only`](Self::with_only), for a few files of a large commit.
    pub fn copy_of<'a>(&self, files: impl Iterator<Item = &'a PathBuf>) -> Commit {
        let nodes = files.filter_map(|path| Some((path.clone(), self.nodes.get(path)?.clone()))).collect();
        Commit {
            top: self.top.clone(),
            nodes,
            submodules: self.submodules.clone(),
            repositories: self.repositories.clone(),
            index: self.index.clone(),
            readers: self.readers.clone(),
            filters: self.filters.clone(),
            unread: self.unread.clone(),
        }
    }

    pub fn paths(&self) -> impl Iterator<Item = &PathBuf> {
        self.nodes.keys()
    }

    /// Whether the commits before it may be missing.
    pub fn is_in_shallow_clone(&self) -> bool {
        self.unread.answer(git::is_shallow(&self.top)).unwrap_or(true)
    }

    /// Whether it has a file, a link or an unavailable submodule at this very path.
    pub fn has_path(&self, path: &Path) -> bool {
        self.nodes.contains_key(path)
    }

    pub fn paths_that_differ_in(&self, other: &Commit) -> Vec<PathBuf> {
        let edited = self.nodes.iter().filter(|(path, node)| other.nodes.get(*path) != Some(node));
        let added = other.nodes.iter().filter(|(path, _)| !self.has_path(path));
        edited.chain(added).map(|(path, _)| path.clone()).collect()
    }

    /// Says how to get the submodule that holds a path, if its commit is not available.
    pub fn unread_submodule(&self, path: &Path) -> Option<Unread> {
        let real = self.follow_links(path).ok()?;
        let submodule = self.unavailable_above(&real)?;
        let id = self.submodules.get(submodule)?.clone();
        let cause = if self.is_gone(submodule) { Cause::FormerSubmodule(id) } else { Cause::SubmoduleCommit(id) };
        Some(Unread::of_file(submodule, cause))
    }

    /// The submodules of the working tree.
    fn todays_submodules(&self) -> impl Iterator<Item = &PathBuf> {
        self.index.get_or_init(|| self.unread.answer(Index::read(&self.top)).unwrap_or_default()).submodules.keys()
    }

    fn is_gone(&self, submodule: &Path) -> bool {
        !submodule.join(".git").exists() && !self.todays_submodules().any(|today| submodule.starts_with(today))
    }

    /// Adds the files of a commit of `repository` below `path`.
    fn add_repository(&mut self, path: &Path, repository: &Path, hash: &str) -> Result<(), CommandError> {
        // Each line is `<mode> <type> <id>\t<name>`.
        let output = git::run(repository, &["ls-tree", "-r", "-z", hash])?;
        for (entry, name) in output.split('\0').filter_map(|line| line.split_once('\t')) {
            match entry.split(' ').collect::<Vec<_>>()[..] {
                [git::SUBMODULE_MODE, _, id] => self.add_submodule(path.join(name), &repository.join(name), id),
                [mode, _, id] => self.add_blob(path.join(name), mode, id),
                _ => {}
            }
        }
        Ok(())
    }

    fn add_blob(&mut self, path: PathBuf, mode: &str, id: &str) {
        self.nodes.insert(path, if mode == LINK_MODE { Node::Link(id.into()) } else { Node::File(id.into()) });
    }

    /// `checkout` is where the submodule is, unless it has moved or gone.
    fn add_submodule(&mut self, path: PathBuf, checkout: &Path, id: &str) {
        let mut candidates = vec![checkout.to_owned()];
        if self.is_gone(checkout) {
            // `git rm` keeps its repository there.
            let removed = self.top.join(git::MODULES).join(path.strip_prefix(&self.top).unwrap_or(&path));
            candidates = self.todays_submodules().chain([&self.top, &removed]).cloned().collect();
        }
        candidates.retain(|repository| repository.join(".git").exists() || git::is_kept_submodule(repository));
        // A shallow submodule lacks its earlier commits. Any other failure is logged.
        let unread = self.unread.clone();
        let found = candidates.into_iter().find(|repository| {
            (repository == checkout && self.add_repository(&path, repository, id).is_ok())
                || (unread.answer(git::has_commit(repository, id)) == Some(true)
                    && unread.answer(self.add_repository(&path, repository, id)).is_some())
        });
        if let Some(repository) = found {
            self.repositories.insert(path.clone(), repository);
        } else {
            self.nodes.insert(path.clone(), Node::Unavailable);
        }
        self.submodules.insert(path, id.to_owned());
    }

    /// Turns the commit into its parent.
    pub fn revert_to_parent(&mut self, changes: &[ChangedPath]) {
        for ChangedPath { path, .. } in changes {
            self.nodes.remove(path);
            if self.submodules.remove(path).is_some() {
                self.nodes.retain(|known, _| !known.starts_with(path));
                self.submodules.retain(|known, _| !known.starts_with(path));
                self.repositories.retain(|known, _| !known.starts_with(path));
            }
        }
        for ChangedPath { path, before, .. } in changes {
            match before {
                Some((mode, id)) if mode == git::SUBMODULE_MODE => self.add_submodule(path.clone(), path, id),
                Some((mode, id)) => self.add_blob(path.clone(), mode, id),
                None => {}
            }
        }
    }

    fn read_blob(&self, path: &Path, id: &str, limit: u64) -> io::Result<Vec<u8>> {
        let bytes = self.with_blob_reader(self.locate(path).0, |blobs| blobs.read(id, limit));
        bytes.flatten().map_err(|_| self.unread.add(Unread::of_file(path, Cause::Blob)))
    }

    /// The repository that has a file, and the file's path in its working tree.
    fn locate(&self, path: &Path) -> (&Path, PathBuf) {
        let in_submodule = |above: &Path| Some((self.repositories.get(above)?, path.strip_prefix(above).ok()?));
        match path.ancestors().find_map(in_submodule) {
            Some((repository, name)) if *repository != self.top => (repository, repository.join(name)),
            _ => (&self.top, path.to_owned()),
        }
    }

    fn with_blob_reader<T>(&self, top: &Path, action: impl FnOnce(&mut BlobReader) -> T) -> io::Result<T> {
        let mut readers = self.readers.borrow_mut();
        if !readers.contains_key(top) {
            readers.insert(top.to_owned(), BlobReader::open(top)?);
        }
        readers.get_mut(top).map(action).ok_or(io::ErrorKind::NotFound.into())
    }

    /// Maps a working tree path into the repository, following a symbolic link that leads into it from outside.
    pub fn resolve_into_repository(&self, path: &Path) -> Option<PathBuf> {
        if path.starts_with(&self.top) {
            return Some(path.to_owned());
        }
        let resolve_through = |ancestor: &Path| {
            let real = dunce::canonicalize(ancestor).ok().filter(|real| real.starts_with(&self.top))?;
            Some(paths::normalize(&real.join(path.strip_prefix(ancestor).ok()?)))
        };
        path.ancestors().filter_map(resolve_through).last()
    }

    fn resolve_links(&self, path: &Path) -> Result<PathBuf, Omission> {
        let real = self.follow_links(path)?;
        if self.unavailable_above(&real).is_some() { Err(Omission::Submodule) } else { Ok(real) }
    }

    fn unavailable_above<'a>(&self, real: &'a Path) -> Option<&'a Path> {
        let mut submodules = real.ancestors().filter(|above| self.submodules.contains_key(*above));
        submodules.find(|submodule| self.has_path(submodule))
    }

    fn follow_links(&self, path: &Path) -> Result<PathBuf, Omission> {
        let mut path = path.to_owned();
        for _ in 0..MAX_LINKS {
            path = self.resolve_into_repository(&path).ok_or(Omission::Outside)?;
            match path.ancestors().find_map(|ancestor| self.nodes.get_key_value(ancestor)) {
                Some((link, Node::Link(id))) => {
                    let target = self.read_blob(link, id, 4096).map_err(|_| Omission::BrokenLink)?;
                    let target = paths::parent(link).join(&*String::from_utf8_lossy(&target));
                    path = paths::normalize(&target.join(path.strip_prefix(link).unwrap_or(&path)));
                }
                _ => return Ok(path),
            }
        }
        Err(Omission::BrokenLink)
    }

    /// Adds the files at or below `path`. `links` are the real paths of the links that were followed to get here, and
    /// `followed` counts the links of the whole listing.
    fn add_to_listing(&self, listing: &mut TreeListing, path: &Path, links: &mut Vec<PathBuf>, followed: &mut usize) {
        let real = match self.resolve_links(path) {
            Ok(real) => real,
            Err(why) => {
                listing.insert(path.to_owned(), TreeEntry::omitted(path, why));
                return;
            }
        };
        let is_cycle = links.iter().any(|link| link.starts_with(&real));
        if is_cycle {
            listing.insert(path.to_owned(), TreeEntry::omitted(path, Omission::BrokenLink));
            return;
        }

        let below = self.nodes.range(real.clone()..).take_while(|(node_path, _)| node_path.starts_with(&real));
        for (node_path, node) in below {
            let relative = node_path.strip_prefix(&real).unwrap_or(node_path);
            if relative.iter().any(|part| part == "node_modules") {
                continue;
            }
            let listed_path = paths::normalize(&path.join(relative));
            match node {
                Node::File(id) => {
                    let is_link = *node_path == real && real != path;
                    let entry = TreeEntry { real: node_path.clone(), is_link, id: Some(id.clone()), omission: None };
                    listing.insert(listed_path, entry);
                }
                Node::Link(_) | Node::Unavailable => {
                    if *followed > super::MAX_FOLLOWED_LINKS {
                        return;
                    }
                    *followed += 1;
                    links.push(node_path.clone());
                    self.add_to_listing(listing, &listed_path, links, followed);
                    links.pop();
                }
            }
        }
    }
}

impl Tree for Commit {
    fn list(&self, path: &Path) -> Result<TreeListing, InputError> {
        let mut listing = TreeListing::new();
        let mut followed = 0;
        self.add_to_listing(&mut listing, path, &mut Vec::new(), &mut followed);
        super::check_link_limit(followed, path)?;
        Ok(listing)
    }

    fn file(&self, path: &Path) -> Option<TreeEntry> {
        // No link or submodule has entries below it, so a path that is there leads through none.
        if let Some(Node::File(id)) = self.nodes.get(path) {
            return Some(TreeEntry { real: path.to_owned(), is_link: false, id: Some(id.clone()), omission: None });
        }
        let real = self.resolve_links(path).ok()?;
        let Node::File(id) = self.nodes.get(&real)? else { return None };
        Some(TreeEntry { is_link: real != path, id: Some(id.clone()), real, omission: None })
    }

    fn read(&self, entry: &TreeEntry, limit: u64) -> io::Result<Vec<u8>> {
        self.read_blob(&entry.real, entry.id.as_deref().unwrap_or_default(), limit)
    }

    fn is_filtered(&self, entry: &TreeEntry, stored: &[u8]) -> bool {
        let (top, file) = self.locate(&entry.real);
        filters::is_pointer(stored) || self.filters.borrow_mut().entry(top.to_owned()).or_default().apply_to(top, &file)
    }

    fn read_filtered(&self, entry: &TreeEntry) -> io::Result<Vec<u8>> {
        let (top, file) = self.locate(&entry.real);
        filters::filtered_text(top, &file, entry.id.as_deref()).map_err(|unread| self.unread.add(unread))
    }

    fn unread(&self) -> &UnreadLog {
        &self.unread
    }

    fn walk_files(&self, directory: &Path) -> Vec<PathBuf> {
        let below = self.nodes.range(directory.to_owned()..).map(|(path, _)| path);
        below.take_while(|path| path.starts_with(directory)).cloned().collect()
    }

    fn read_ahead(&self, entries: &[&TreeEntry]) {
        let own = entries.iter().filter(|entry| self.locate(&entry.real).0 == self.top);
        let ids = own.filter_map(|entry| entry.id.clone()).collect();
        // The reads themselves report a failure.
        let _ = self.with_blob_reader(&self.top, |blobs| blobs.set_upcoming_objects(ids));
    }

    fn name(&self, path: &Path) -> String {
        paths::display(path)
    }

    fn is_top(&self, directory: &Path) -> bool {
        directory == self.top || self.submodules.contains_key(directory)
    }
}
