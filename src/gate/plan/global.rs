//! Decides whether `apply` writes a registry's global settings.
//!
//! `spec.global` also affects subjects that are not in the input, so it is withheld unless `--global` is given.

use std::collections::HashSet;

use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::settings::GlobalPlan;
use crate::gate::gather::dry_run::plan_global_settings;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::Manifests;
use crate::reconcile::key_of;
use crate::repository::error::CommandError;

/// Plans the global settings. Unless they are to be written, removes them from `manifests`, and returns those that
/// differ from the registry's.
pub async fn withhold_unless_asked(
    has_global_flag: bool,
    selection: &Selection,
    resources: &mut [ResourceFacts<'_>],
    manifests: &mut Manifests,
    remote: &RegistryConnection,
) -> Result<Vec<String>, CommandError> {
    let used: HashSet<_> = manifests.registries.iter().map(key_of).collect();
    let mut written = HashSet::new();
    let mut changes = Vec::new();
    for facts in resources
        .iter_mut()
        .filter(|facts| facts.resource.registry().is_some() && facts.is_valid() && used.contains(&facts.resource.key))
    {
        let plan = plan_global_settings(facts, remote).await?;
        if has_global_flag && selection.writes(&facts.resource) {
            facts.settings.global = plan;
            written.insert(facts.resource.key.clone());
        } else if let Some(GlobalPlan::Compared { changes: unwritten, .. }) = plan {
            changes.extend(unwritten);
        }
    }

    manifests.withhold_global_settings(&written);
    Ok(changes)
}

pub fn note_on_withheld(changes: &[String]) -> Option<String> {
    if changes.is_empty() {
        return None;
    }
    Some(format!("the registry lacks the declared global settings ({}); only --global writes them", changes.join(", ")))
}
