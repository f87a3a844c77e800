//! The files that rendering an environment reads.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::cached_tree::ReadKustomization;
use crate::repository::tree::changes::Changes;

#[derive(Default)]
pub struct RenderInputs {
    /// Its kustomization file, its Chart.yaml, or its directory.
    pub main_file: PathBuf,
    /// It may have files that the program does not read.
    pub files: BTreeSet<PathBuf>,
    /// The paths at or below which a deleted file was an input.
    pub watched: Vec<PathBuf>,
    /// The files whose objects are taken as they are written, before any patch.
    pub manifests: Vec<PathBuf>,
    /// The files that declare or name one of our resources.
    pub with_our_resources: Vec<PathBuf>,
    /// The templates, patches and kustomizations whose effect on our resources only rendering shows.
    pub transforming: Vec<PathBuf>,
    /// The environment's own first.
    pub kustomizations: Vec<Rc<ReadKustomization>>,
}

impl RenderInputs {
    pub fn has_our_resources(&self) -> bool {
        !self.with_our_resources.is_empty()
    }

    pub fn changed_files<'a>(&'a self, changes: &'a Changes) -> impl Iterator<Item = &'a Path> {
        let deleted = self.watched.iter().flat_map(|path| changes.below(path)).filter(|file| !file.exists());
        self.files.iter().filter(|file| changes.has(file)).chain(deleted).map(PathBuf::as_path)
    }
}
