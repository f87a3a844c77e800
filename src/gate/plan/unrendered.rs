//! Finds the files of an input that `apply` cannot take as they are, because a deployer would render them.

use std::path::PathBuf;

use crate::gate::facts::selection::Selection;
use crate::gate::facts::unchecked::UnrenderedFile;
use crate::repository::environments::discovery::DiscoveryOptions;
use crate::repository::environments::unchecked::transforming_files;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::tree::Tree;

/// The templates and patches in the input, or else the files that change it on deployment.
pub fn find(
    inventory: &Inventory,
    selection: &Selection,
    argument_paths: &[PathBuf],
    disk: &dyn Tree,
) -> Vec<UnrenderedFile> {
    let incomplete = inventory.files.values().filter_map(|file| match file.state {
        FileState::Incomplete(why) => Some(UnrenderedFile::TemplateOrPatch { file: file.name.clone(), why }),
        _ => None,
    });
    let mut unrendered: Vec<_> = incomplete.collect();
    if unrendered.is_empty() && selection.written().any(|resource| resource.source.overlay.is_some()) {
        let files = CachedTree::new(disk);
        let is_earlier_revision = false;
        let found =
            DiscoveryOptions::new(disk, argument_paths, Vec::new(), Vec::new()).find(&files, None, is_earlier_revision);
        for environment in found.selected.iter().chain(&found.possible) {
            let is_named = argument_paths.iter().any(|path| paths::one_contains_the_other(path, environment.root()));
            let transforming = transforming_files(environment, &inputs_of(environment, &files), &files);
            if is_named && let Some(file) = transforming.first() {
                unrendered.push(UnrenderedFile::ChangesResources(paths::display(file)));
            }
        }
    }
    unrendered
}
