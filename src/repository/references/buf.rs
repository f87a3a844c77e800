//! The import roots and the files that buf's configuration declares.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::repository::formats::document;
use crate::repository::paths;
use crate::repository::tree::Tree;

#[derive(Default)]
pub struct Modules {
    pub roots: Vec<PathBuf>,
    filters: Vec<ModuleFilter>,
}

/// The files of one module.
struct ModuleFilter {
    root: PathBuf,
    /// Empty if the module has all the files below its root.
    includes: Vec<PathBuf>,
    excludes: Vec<PathBuf>,
}

impl ModuleFilter {
    /// The outermost directory or file through which the module leaves a file out.
    fn left_out<'a>(&self, file: &'a Path) -> Option<&'a Path> {
        let is_left_out = |part: &&Path| {
            let is_included =
                self.includes.is_empty() || self.includes.iter().any(|path| paths::one_contains_the_other(path, part));
            !is_included || self.excludes.iter().any(|path| path == part)
        };
        file.ancestors().take_while(|part| *part != self.root).filter(is_left_out).last()
    }
}

impl Modules {
    /// Reads the configuration in every directory above these Protobuf files. A file that buf would reject is left out.
    pub fn read_above<'a>(tree: &dyn Tree, files: impl Iterator<Item = &'a Path>) -> Modules {
        let mut directories = std::collections::BTreeSet::new();
        for directory in files.flat_map(|file| file.ancestors().skip(1)) {
            directories.insert(directory);
        }
        let mut modules = Modules::default();
        for (directory, name) in
            directories.into_iter().flat_map(|directory| [(directory, "buf.work.yaml"), (directory, "buf.yaml")])
        {
            let text = tree.text(&directory.join(name), 1).and_then(Result::ok);
            if let Some(config) = text.and_then(|text| document::parse_values(&text).ok()?.pop()) {
                modules.add_configuration(directory, &config);
            }
        }
        modules
    }

    /// The directory or file through which a file is left out of every module that it lies in.
    pub fn left_out<'a>(&self, file: &'a Path) -> Option<&'a Path> {
        let around = self.filters.iter().filter(|filter| file.starts_with(&filter.root));
        let parts: Option<Vec<_>> = around.map(|filter| filter.left_out(file)).collect();
        parts?.into_iter().max_by_key(|part| part.as_os_str().len())
    }

    fn add_configuration(&mut self, directory: &Path, config: &Value) {
        let path = |name: &Value| Some(paths::normalize(&directory.join(name.as_str()?)));
        let list = |names: &Value| names.as_array().into_iter().flatten().filter_map(path).collect::<Vec<_>>();
        let mut roots = [list(&config["directories"]), list(&config["build"]["roots"])].concat();
        let excludes = list(&config["build"]["excludes"]);
        if !excludes.is_empty() {
            self.filters.push(ModuleFilter { root: directory.to_owned(), includes: Vec::new(), excludes });
        }
        for module in config["modules"].as_array().into_iter().flatten() {
            let Some(root) = path(&module["path"]) else { continue };
            roots.push(root.clone());
            self.filters.push(ModuleFilter {
                root,
                includes: list(&module["includes"]),
                excludes: list(&module["excludes"]),
            });
        }
        self.roots.extend(if roots.is_empty() { vec![directory.to_owned()] } else { roots });
    }
}
