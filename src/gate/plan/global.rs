//! Decides whether `apply` writes a registry's global settings.
//!
//! `spec.global` also affects subjects that are not in the input, so it is withheld unless `--global` is given.

use std::collections::HashSet;

use crate::api::SchemaRegistry;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::settings::GlobalPlan;
use crate::gate::gather::dry_run::{plan_global_settings, plan_resources};
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{ExpectedAction, Manifests, Planned};
use crate::reconcile::key_of;
use crate::repository::error::CommandError;

/// The global settings that differ from the registry's, and are not written.
#[derive(Default)]
pub struct UnwrittenSettings {
    /// The registry resources as they are declared. Empty if nothing differs.
    declared: Vec<SchemaRegistry>,
    changes: Vec<String>,
}

/// Plans the global settings. Unless they are to be written, removes them from `manifests`.
pub async fn withhold_unless_asked(
    has_global_flag: bool,
    selection: &Selection,
    resources: &mut [ResourceFacts<'_>],
    manifests: &mut Manifests,
    remote: &RegistryConnection,
) -> Result<UnwrittenSettings, CommandError> {
    let declared = manifests.registries.clone();
    let used: HashSet<_> = declared.iter().map(key_of).collect();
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

    for registry in manifests.registries.iter_mut().filter(|registry| !written.contains(&key_of(*registry))) {
        registry.spec.global = None;
    }
    Ok(if changes.is_empty() { UnwrittenSettings::default() } else { UnwrittenSettings { declared, changes } })
}

impl UnwrittenSettings {
    /// Rejects the changes that do not pass the declared global level, because the operator would set that first.
    pub async fn add_rejections(
        &self,
        manifests: &Manifests,
        planned: &mut Planned,
        remote: &RegistryConnection,
    ) -> Result<(), CommandError> {
        if self.declared.is_empty() {
            return Ok(());
        }
        let as_declared = Manifests { registries: self.declared.clone(), ..manifests.clone() };
        let assumes_ownership = false;
        for (key, prediction) in plan_resources(as_declared, remote, assumes_ownership).await?.predictions {
            let is_change = planned.predictions.get(&key).is_some_and(|own| own.expected == ExpectedAction::Update);
            if is_change && matches!(prediction.expected, ExpectedAction::Incompatible | ExpectedAction::Unknown) {
                planned.predictions.insert(key, prediction);
            }
        }
        Ok(())
    }

    pub fn note(&self) -> Option<String> {
        let changes = self.changes.join(", ");
        if changes.is_empty() {
            return None;
        }
        Some(format!("the registry lacks the declared global settings ({changes}); only --global writes them"))
    }
}
