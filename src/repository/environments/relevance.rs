//! Decides, without rendering, whether a change can affect any environment.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::discovery::FoundEnvironments;
use crate::repository::deployers::object::may_have_deployer;
use crate::repository::formats::embedded;
use crate::repository::formats::file_names::{PROJECT_FILE, is_schema_name, is_yaml};
use crate::repository::formats::source::extension;
use crate::repository::inventory::Inventory;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::kustomization::{FILE_NAMES, may_patch_our_resources};
use crate::repository::renderers::selection::inputs_of;
use crate::repository::tree::changes::Changes;
use crate::repository::tree::disk::is_hidden;

/// The working tree, and the revision that the change starts from.
pub struct ChangedRevisions<'a> {
    pub changes: &'a Changes,
    pub head: &'a CachedTree<'a>,
    pub before: &'a CachedTree<'a>,
}

impl ChangedRevisions<'_> {
    /// Whether the change may affect any environment. `found` and `files` describe the working tree.
    pub fn may_affect_any(&self, found: &FoundEnvironments, files: &Inventory) -> bool {
        let mut environments = found.selected.iter().chain(&found.possible).chain(&found.deployed.parent_environments);
        let mut deployers = found.selected.iter().flat_map(|environment| &environment.deployer);
        environments.any(|environment| self.touches(&inputs_of(environment, self.head), &[]))
            || deployers.any(|deployer| deployer.sources.iter().any(|file| self.changes.has(file)))
            || files.plain_files().any(|plain| self.changes.has(&plain.path))
            || self.changes.files().any(|file| self.concerns_schemas(file) || self.may_feed_a_deployer(file, found))
    }

    /// Whether a file looks like values or a patch. Only rendering shows if a patched or templated deployer uses it.
    fn may_feed_a_deployer(&self, file: &Path, found: &FoundEnvironments) -> bool {
        if found.deployed.parent_environments.is_empty() {
            return false;
        }
        if is_hidden(file, &found.top) {
            return [".sourceignore", ".argocd-source"].iter().any(|name| paths::file_name(file).starts_with(name));
        }
        if extension(file) == "json" {
            let may_name_it = |text: &str| {
                text.contains(paths::file_name(file)) || text.contains("*.json") || text.contains("}}.json")
            };
            let mut texts = found.listing.iter().filter(|other| is_yaml(other)).map(|other| self.head.text(other));
            return texts.any(|text| text.contains("argoproj.io") && may_name_it(&text));
        }
        let text = || self.head.text(file);
        let is_values = matches!(&*extension(file), "yaml" | "yml" | "env" | "properties")
            && !FILE_NAMES.contains(&paths::file_name(file))
            && !text().contains("apiVersion:");
        is_values || (is_yaml(file) && text().contains("kustomize.config") && may_patch_our_resources(&text()))
    }

    /// Whether a plain file changed, or a file that concerns schemas and is not among `inputs`.
    pub fn has_schemas_outside(&self, inputs: &HashSet<PathBuf>, files: &Inventory) -> bool {
        if files.plain_files().any(|plain| self.changes.has(&plain.path)) {
            return true;
        }
        self.changes.files().filter(|file| !inputs.contains(*file)).any(|file| {
            is_schema_name(file)
                || self.head.mentions_our_group(file)
                || self.before.mentions_our_group(file)
                || self.concerns_schemas(file)
        })
    }

    /// Whether an input may have changed, apart from documentation and the files in `except`. Git reports no change
    /// to a file that it ignores, so an input that the earlier revision lacks counts as changed.
    pub fn touches(&self, inputs: &RenderInputs, except: &[&Path]) -> bool {
        let matters = |file: &Path| !matches!(&*extension(file), "md" | "rst" | "adoc") && !except.contains(&file);
        // Helm creates packaged dependencies and Chart.lock itself, so their absence from git is no change.
        let may_be_ignored =
            |file: &Path| !self.before.has_file(file) && extension(file) != "tgz" && !file.ends_with("Chart.lock");
        inputs.changed_files(self.changes).any(matters)
            || inputs.files.iter().any(|file| matters(file) && may_be_ignored(file))
    }

    /// Whether a changed file has or had schemas, our resources or project settings, or used to deploy them.
    fn concerns_schemas(&self, file: &Path) -> bool {
        let name = paths::file_name(file);
        if name == PROJECT_FILE || is_schema_name(file) {
            return true;
        }
        if !matches!(&*extension(file), "yaml" | "yml" | "json" | "tpl") && !FILE_NAMES.contains(&name) {
            return false;
        }
        self.had_resources_or_deployers(file)
            || self.head.mentions_our_group(file)
            || !embedded::find_texts(file, &self.head.text(file)).is_empty()
            || self.defined_relevant_environment(file)
    }

    fn had_resources_or_deployers(&self, file: &Path) -> bool {
        self.before.mentions_our_group(file) || may_have_deployer(&self.before.text(file))
    }

    /// Whether a file is a Chart.yaml or a kustomization that included our resources or deployers before the change.
    fn defined_relevant_environment(&self, file: &Path) -> bool {
        let name = paths::file_name(file);
        let directory = Some(paths::parent(file).to_owned());
        let environment = if name == chart::FILE_NAME {
            Environment { chart: directory, ..Environment::default() }
        } else if FILE_NAMES.contains(&name) {
            Environment { kustomize: directory, ..Environment::default() }
        } else {
            return false;
        };
        let inputs = inputs_of(&environment, self.before);
        inputs.has_our_resources() || inputs.files.iter().any(|input| self.had_resources_or_deployers(input))
    }
}
