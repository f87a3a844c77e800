//! Saves the work for HelmReleases of remote charts. A large Flux repository has hundreds, and `check` reads none.

use serde_json::Value;

use super::deployed::DeployerSearch;
use crate::repository::deployers::object::may_name_local_chart;
use crate::repository::paths;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::RenderInputs;

impl DeployerSearch<'_> {
    /// Whether a HelmRelease in an environment may have a chart of this repository.
    pub(super) fn may_release_local_chart(&self, environment: &Environment, inputs: &RenderInputs) -> bool {
        let is_local = |path: &str| {
            let directory = paths::normalize(&self.top.join(path.trim_start_matches('/')));
            self.files.has_file(&directory.join(chart::FILE_NAME))
        };
        let patches = environment.settings.kustomization.get("patches");
        environment.chart.is_some()
            || inputs.files.iter().any(|file| may_name_local_chart(&self.files.text(file), is_local))
            || patches.is_some_and(|patches| may_name_local_chart(&patches.to_string(), is_local))
    }

    /// Without those patches, clusters that differ only in them share one run of kustomize.
    pub(super) fn drop_patches_of_remote_releases(&self, environment: &mut Environment, inputs: &RenderInputs) {
        // A replacement can copy a patched value into any resource.
        let has_replacements = self.files.text(&inputs.main_file).contains("replacements");
        if has_replacements || self.may_release_local_chart(environment, inputs) {
            return;
        }
        let fields = &mut environment.settings.kustomization;
        let Some(Value::Array(patches)) = fields.get_mut("patches") else { return };
        patches.retain(|patch| patch["target"]["kind"] != "HelmRelease");
        if patches.is_empty() {
            fields.remove("patches");
        }
    }
}
