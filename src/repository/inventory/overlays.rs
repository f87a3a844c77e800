//! Tells the manifests that can be checked as they are from those that only kustomize or Helm can complete.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::classify::FileContent;
use crate::repository::paths;
use crate::repository::renderers::chart;
use crate::repository::renderers::kustomization::{FILE_NAMES, Kustomization};
use crate::repository::tree::{MAX_MIB, Tree, TreeListing};

const PATCH: &str = "it is a kustomize patch";
const TEMPLATE: &str = "it is a Helm template";

/// What the kustomizations among or above some files do with them.
#[derive(Default)]
pub struct Overlays {
    /// The directory of the kustomization that lists each manifest.
    owners: HashMap<PathBuf, PathBuf>,
    patches: HashSet<PathBuf>,
}

impl Overlays {
    /// Reads the kustomizations in `listing`, and those in the directories above `roots`.
    pub fn read(tree: &dyn Tree, listing: &TreeListing, roots: &[PathBuf]) -> Overlays {
        let mut listed: Vec<_> =
            listing.iter().filter(|(file, _)| FILE_NAMES.contains(&paths::file_name(file))).collect();
        listed.sort_by_key(|(file, _)| paths::parent(file));
        let entries: Vec<_> = listed.iter().map(|(_, entry)| *entry).collect();
        tree.read_ahead(&entries);

        let above = roots.iter().filter(|root| root.is_absolute()).flat_map(|root| root.ancestors().skip(1));
        let directories: BTreeSet<_> = listed.into_iter().map(|(file, _)| paths::parent(file)).chain(above).collect();
        let mut overlays = Overlays::default();
        for directory in directories {
            // A kustomization that cannot be read counts as absent, so its files are checked as they are.
            let Ok(Some(kustomization)) = Kustomization::read(tree, directory) else { continue };
            for manifest in kustomization.resource_paths() {
                overlays.owners.entry(manifest).or_insert_with(|| kustomization.directory().to_owned());
            }
            overlays.patches.extend(kustomization.patch_paths());
        }
        overlays
    }

    /// Returns the directory of the kustomization or chart that deploys a manifest.
    pub fn deploying_file<'a>(&'a self, tree: &dyn Tree, manifest: &'a Path) -> Option<&'a Path> {
        self.owners.get(manifest).map(PathBuf::as_path).or_else(|| chart::chart_of_template(tree, manifest))
    }

    /// Why a file that concerns schemas means nothing until it is rendered.
    pub fn why_incomplete(&self, tree: &dyn Tree, path: &Path, content: &FileContent) -> Option<&'static str> {
        match content {
            FileContent::Patch => return Some(PATCH),
            FileContent::Resources { all, .. } if all.iter().any(|resource| resource.document.is_ours()) => {}
            FileContent::Invalid(_) | FileContent::InvalidSchema(_) | FileContent::Schema(_) => {}
            _ => return None,
        }
        if self.patches.contains(path) && !self.owners.contains_key(path) {
            return Some(PATCH);
        }
        if chart::chart_of_template(tree, path).is_some()
            && let Some(Ok(text)) = tree.text(path, MAX_MIB)
            && text.contains("{{")
        {
            return Some(TEMPLATE);
        }
        None
    }
}
