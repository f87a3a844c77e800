//! Decides, without rendering, whether a change can affect any environment.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::discovery::Found;
use crate::repository::deployers::object::may_have_deployer;
use crate::repository::formats::embedded;
use crate::repository::formats::file_names::{PROJECT_FILE, is_schema_name, is_yaml};
use crate::repository::formats::source::extension;
use crate::repository::inventory::Inventory;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::Inputs;
use crate::repository::renderers::kustomization::{FILE_NAMES, may_patch_our_resources};
use crate::repository::renderers::selection::inputs_of;
use crate::repository::tree::changes::Changes;
use crate::repository::tree::disk::is_hidden;

/// The working tree, and the revision that the change starts from.
pub struct Change<'a> {
    pub changes: &'a Changes,
    pub head: &'a CachedTree<'a>,
    pub before: &'a CachedTree<'a>,
}

impl Change<'_> {
    /// `found` are the environments of the working tree, and `files` is its inventory.
    pub fn may_affect_any(&self, found: &Found, files: &Inventory) -> bool {
        let mut environments = found.selected.iter().chain(&found.possible).chain(&found.deployed.holders);
        let mut deployers = found.selected.iter().flat_map(|environment| &environment.deployer);
        // Only rendering shows the files that patched or printed deployers name, and the ConfigMaps that they read.
        let may_feed_a_deployer = |file: &Path| {
            let text = || self.head.text(file);
            let is_values = matches!(&*extension(file), "yaml" | "yml" | "env" | "properties")
                && !FILE_NAMES.contains(&paths::file_name(file))
                && !text().contains("apiVersion:");
            !found.deployed.holders.is_empty()
                && !is_hidden(file, &found.top)
                && (is_values
                    || (is_yaml(file) && text().contains("kustomize.config") && may_patch_our_resources(&text())))
        };
        environments.any(|environment| self.touches(&inputs_of(environment, self.head), &[]))
            || deployers.any(|deployer| deployer.sources.iter().any(|file| self.changes.has(file)))
            || files.plain_files().any(|plain| self.changes.has(&plain.path))
            || self.changes.files().any(|file| self.concerns_schemas(file) || may_feed_a_deployer(file))
    }

    /// Whether a schema or one of our resources changed that is not among these files.
    pub fn has_schemas_outside(&self, inputs: &HashSet<PathBuf>, files: &Inventory) -> bool {
        let has_ours = |file: &Path| {
            is_schema_name(file) || [self.head, self.before].iter().any(|tree| tree.mentions_our_group(file))
        };
        files.plain_files().any(|plain| self.changes.has(&plain.path))
            || self
                .changes
                .files()
                .any(|file| !inputs.contains(file) && (has_ours(file) || self.concerns_schemas(file)))
    }

    /// Whether an input changed, apart from documents and the files of `others`. One that git ignores may have.
    pub fn touches(&self, inputs: &Inputs, others: &[&Path]) -> bool {
        let is_read = |file: &Path| !matches!(&*extension(file), "md" | "rst" | "adoc") && !others.contains(&file);
        let may_be_ignored =
            |file: &Path| !self.before.has_file(file) && extension(file) != "tgz" && !file.ends_with("Chart.lock");
        inputs.changed_files(self.changes).any(is_read)
            || inputs.files.iter().any(|file| is_read(file) && may_be_ignored(file))
    }

    /// Whether a changed file has, or had, something that environments consist of.
    fn concerns_schemas(&self, file: &Path) -> bool {
        let name = paths::file_name(file);
        if name == PROJECT_FILE || is_schema_name(file) {
            return true;
        } else if !matches!(&*extension(file), "yaml" | "yml" | "json" | "tpl") && !FILE_NAMES.contains(&name) {
            return false;
        }
        let directory = Some(paths::parent(file).to_owned());
        let former = match name {
            chart::FILE_NAME => Some(Environment { chart: directory, ..Environment::default() }),
            _ => FILE_NAMES.contains(&name).then(|| Environment { kustomize: directory, ..Environment::default() }),
        };
        let was_relevant =
            |file: &Path| self.before.mentions_our_group(file) || may_have_deployer(&self.before.text(file));
        was_relevant(file)
            || self.head.mentions_our_group(file)
            || !embedded::find_texts(file, &self.head.text(file)).is_empty()
            || former.is_some_and(|former| {
                let inputs = inputs_of(&former, self.before);
                inputs.has_our_resources() || inputs.files.iter().any(|file| was_relevant(file))
            })
    }
}
