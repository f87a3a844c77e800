//! Decides, without rendering, whether a change can affect any environment.

use std::path::Path;

use super::discovery::Found;
use crate::cli::repository::deployers::object::may_have_deployer;
use crate::cli::repository::formats::embedded;
use crate::cli::repository::formats::file_names::{PROJECT_FILE, is_schema_name};
use crate::cli::repository::formats::source::extension;
use crate::cli::repository::inventory::Inventory;
use crate::cli::repository::paths;
use crate::cli::repository::renderers::cached_tree::CachedTree;
use crate::cli::repository::renderers::chart;
use crate::cli::repository::renderers::definition::Environment;
use crate::cli::repository::renderers::inputs::Inputs;
use crate::cli::repository::renderers::kustomization::FILE_NAMES;
use crate::cli::repository::renderers::selection::inputs_of;
use crate::cli::repository::tree::changes::Changes;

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
        // The deployers that a chart prints may name any values file.
        let has_printed_deployers = found.deployed.holders.iter().any(|holder| holder.chart.is_some());
        let may_be_values =
            |file: &Path| matches!(&*extension(file), "yaml" | "yml") && !self.head.text(file).contains("apiVersion:");
        environments.any(|environment| self.touches(&inputs_of(environment, self.head), &[]))
            || files.plain_files().any(|plain| self.changes.has(&plain.path))
            || self
                .changes
                .files()
                .any(|file| self.concerns_schemas(file) || (has_printed_deployers && may_be_values(file)))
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
