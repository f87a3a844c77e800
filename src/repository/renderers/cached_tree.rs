//! A tree that reads each file once, because environments share most of their files.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::chart;
use super::kustomization::Kustomization;
use crate::repository::formats::document::{self, API_GROUP_PREFIX};
use crate::repository::formats::source::InputError;
use crate::repository::tree::{MAX_MIB, Tree, TreeListing};

pub struct CachedTree<'a> {
    pub tree: &'a dyn Tree,
    only_ours: HashMap<PathBuf, usize>,
    /// The files and directories that the system refused to read, each with its error.
    errors: RefCell<BTreeMap<PathBuf, String>>,
    files: Memo<bool>,
    texts: Memo<Rc<str>>,
    listings: Memo<Rc<TreeListing>>,
    mentions: Memo<bool>,
    chart_files: Memo<bool>,
    kustomizations: Memo<Option<Rc<ReadKustomization>>>,
}

/// A kustomization with the paths that it names itself.
pub struct ReadKustomization {
    pub kustomization: Kustomization,
    /// The files that it may read, starting with its own.
    pub files: Vec<PathBuf>,
    pub manifests: Vec<PathBuf>,
    /// The resources and plugins that are no file: other kustomizations, or missing paths.
    pub directories: Vec<PathBuf>,
}

struct Memo<T>(RefCell<HashMap<OsString, T>>);

impl<T: Clone> Memo<T> {
    fn new() -> Memo<T> {
        Memo(RefCell::default())
    }

    fn get(&self, path: &Path, compute: impl FnOnce() -> T) -> T {
        if let Some(known) = self.0.borrow().get(path.as_os_str()) {
            return known.clone();
        }
        let value = compute();
        self.0.borrow_mut().insert(path.into(), value.clone());
        value
    }
}

impl<'a> CachedTree<'a> {
    pub fn new(tree: &'a dyn Tree) -> CachedTree<'a> {
        CachedTree {
            tree,
            only_ours: HashMap::new(),
            errors: RefCell::default(),
            files: Memo::new(),
            texts: Memo::new(),
            listings: Memo::new(),
            mentions: Memo::new(),
            chart_files: Memo::new(),
            kustomizations: Memo::new(),
        }
    }

    /// Takes the number of resources in the files that have only ours. Those need not be searched for anything else.
    pub fn knowing(self, only_ours: HashMap<PathBuf, usize>) -> CachedTree<'a> {
        CachedTree { only_ours, ..self }
    }

    /// None unless a file is known to have only our resources.
    pub fn count_if_only_ours(&self, path: &Path) -> Option<usize> {
        self.only_ours.get(path).copied()
    }

    pub fn has_file(&self, path: &Path) -> bool {
        self.files.get(path, || self.tree.has_file(path))
    }

    /// Empty if there is no such file, or if it is not text. See [`errors`](Self::errors).
    pub fn text(&self, path: &Path) -> Rc<str> {
        let read = || self.tree.text(path, MAX_MIB).map(|result| self.or_empty(path, result)).unwrap_or_default();
        self.texts.get(path, || read().into())
    }

    /// Empty if the directory cannot be read. See [`errors`](Self::errors).
    pub fn list(&self, directory: &Path) -> Rc<TreeListing> {
        self.listings.get(directory, || Rc::new(self.or_empty(directory, self.tree.list(directory))))
    }

    fn or_empty<T: Default>(&self, path: &Path, result: Result<T, InputError>) -> T {
        if let Err(error @ (InputError::Unreadable { .. } | InputError::TooManyLinks { .. })) = &result {
            self.errors.borrow_mut().insert(path.to_owned(), error.to_string());
        }
        result.unwrap_or_default()
    }

    /// The paths that were taken for empty although they may not be, each with its error.
    pub fn errors(&self) -> BTreeMap<PathBuf, String> {
        self.errors.borrow().clone()
    }

    /// The regular files below a directory.
    pub fn files_below(&self, directory: &Path) -> Vec<PathBuf> {
        self.list(directory)
            .iter()
            .filter(|(_, entry)| entry.omission.is_none())
            .map(|(path, _)| path.clone())
            .collect()
    }

    /// Whether a manifest or a patch names our API group.
    pub fn mentions_our_group(&self, path: &Path) -> bool {
        self.mentions.get(path, || self.text(path).contains(API_GROUP_PREFIX))
    }

    /// Whether a template, a values file or a packaged dependency has our API version.
    pub fn is_chart_file_with_our_resources(&self, path: &Path) -> bool {
        self.chart_files.get(path, || chart::has_our_resources(self.tree, path))
    }

    /// None if the directory has no kustomization.
    pub fn kustomization(&self, directory: &Path) -> Option<Rc<ReadKustomization>> {
        self.kustomizations.get(directory, || {
            let file = Kustomization::file_in(self.tree, directory)?;
            Some(Rc::new(self.find_named_paths(Kustomization::of_any_text(&file, &self.text(&file)))))
        })
    }

    pub fn find_named_paths(&self, kustomization: Kustomization) -> ReadKustomization {
        let plugins = kustomization.plugin_configurations();
        let mut files = vec![kustomization.file.clone()];
        files.extend(kustomization.possible_paths());
        for configuration in &plugins {
            let documents = document::parse_values(&self.text(configuration)).unwrap_or_default();
            files.extend(documents.iter().flat_map(|value| kustomization.possible_paths_in(value)));
        }
        files.retain(|path| self.has_file(path));
        let (manifests, mut directories): (Vec<_>, Vec<_>) =
            kustomization.resource_paths().into_iter().partition(|path| self.has_file(path));
        directories.extend(plugins.into_iter().chain(kustomization.patch_paths()).filter(|path| !self.has_file(path)));
        ReadKustomization { kustomization, files, manifests, directories }
    }
}
