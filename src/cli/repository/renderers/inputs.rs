//! The files that rendering an environment reads.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::chart;
use super::definition::Environment;
use super::kustomization::{Kustomization, may_patch_our_resources};
use crate::cli::repository::formats::document::{self, API_GROUP_PREFIX};
use crate::cli::repository::tree::{Listing, MAX_MIB, Tree};

pub struct Inputs<'a> {
    tree: &'a dyn Tree,
    /// It may have files that the program does not read.
    pub files: Listing,
    /// The environment's own first. Empty for a chart.
    pub kustomizations: Vec<Kustomization>,
    is_chart: bool,
    texts: RefCell<HashMap<PathBuf, Rc<str>>>,
}

impl<'a> Inputs<'a> {
    /// A missing or invalid file is left for the program to report.
    pub fn of_environment(environment: &Environment, tree: &'a dyn Tree) -> Inputs<'a> {
        let is_chart = environment.chart.is_some();
        let mut inputs =
            Inputs { tree, files: Listing::new(), kustomizations: Vec::new(), is_chart, texts: RefCell::default() };
        if is_chart {
            inputs.add_chart(environment.directory());
            inputs.add_files(environment.values.iter().cloned());
        } else {
            inputs.add_kustomizations(environment.directory());
        }
        inputs
    }

    fn add_files(&mut self, candidates: impl IntoIterator<Item = PathBuf>) {
        let tree = self.tree;
        self.files.extend(candidates.into_iter().filter_map(|path| tree.file(&path).map(|entry| (path, entry))));
    }

    fn add_chart(&mut self, directory: &Path) {
        let local = chart::dependencies(self.tree, directory).into_iter().filter_map(|dependency| dependency.directory);
        // Packaged dependencies are usually ignored by git, so their folder is named.
        for folder in [directory.to_owned(), directory.join("charts")].into_iter().chain(local) {
            let listing = self.tree.list(&folder).unwrap_or_default();
            self.files.extend(listing.into_iter().filter(|(_, entry)| entry.omission.is_none()));
        }
    }

    fn add_kustomizations(&mut self, root: &Path) {
        let mut pending = vec![root.to_owned()];
        let mut seen = HashSet::new();
        while let Some(directory) = pending.pop() {
            let Some(file) = Kustomization::file_in(self.tree, &directory) else { continue };
            // A link may lead back to a directory under another path.
            let is_new = self.tree.file(&file).is_some_and(|entry| seen.insert(entry.real));
            self.add_files([file]);
            let Some(kustomization) = Kustomization::read(self.tree, &directory).ok().flatten().filter(|_| is_new)
            else {
                continue;
            };
            self.add_files(kustomization.possible_paths());
            for configuration in kustomization.plugin_configurations() {
                let documents = document::parse_values(&self.file_text(&configuration)).unwrap_or_default();
                self.add_files(documents.iter().flat_map(|value| kustomization.possible_paths_in(value)));
            }
            let included = kustomization.resource_paths().into_iter().chain(kustomization.plugin_configurations());
            pending.extend(included.filter(|path| !self.files.contains_key(path)));
            self.kustomizations.push(kustomization);
        }
    }

    /// Empty if the file is not text.
    pub fn file_text(&self, path: &Path) -> Rc<str> {
        let read = || self.tree.text(path, MAX_MIB).and_then(Result::ok).unwrap_or_default().into();
        self.texts.borrow_mut().entry(path.to_owned()).or_insert_with(read).clone()
    }

    /// The files that declare or name one of our resources.
    pub fn files_with_our_resources(&self) -> impl Iterator<Item = &PathBuf> {
        let found = self.files.iter().filter(|(path, entry)| match self.is_chart {
            true => chart::has_our_resources(self.tree, entry),
            false => self.file_text(path).contains(API_GROUP_PREFIX),
        });
        found.map(|(path, _)| path)
    }

    /// The templates, patches and kustomizations whose effect on our resources only rendering shows.
    pub fn transforming_files(&self) -> Vec<PathBuf> {
        if self.is_chart {
            let is_static = |path: &Path| {
                chart::chart_of_template(self.tree, path).is_some() && !self.file_text(path).contains("{{")
            };
            return self.files_with_our_resources().filter(|path| !is_static(path)).cloned().collect();
        }
        let patches = self.kustomizations.iter().flat_map(Kustomization::patch_paths);
        let patches = patches.filter(|path| may_patch_our_resources(&self.file_text(path)));
        let inline = self.kustomizations.iter().filter(|kustomization| kustomization.may_change_our_resources());
        patches.chain(inline.map(|kustomization| kustomization.file.clone())).collect()
    }
}
