//! Decides whether `apply` writes a registry's global settings.
//!
//! `spec.global` also affects subjects that are not in the input, so it is withheld unless `--global` is given.

use std::collections::HashSet;

use super::selection::Selection;
use crate::api::SchemaRegistry;
use crate::gate::remote::RegistryConnection;
use crate::gate::verdict::change::Action;
use crate::gate::verdict::live::{plan_resources, report_global_settings};
use crate::gate::verdict::preflight::{CheckedResources, empty_entry};
use crate::reconcile::dry_run::manifests::Manifests;
use crate::reconcile::dry_run::one_shot::Planned;
use crate::reconcile::dry_run::prediction::ExpectedAction;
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
    checked: &mut CheckedResources,
    manifests: &mut Manifests,
    remote: &RegistryConnection,
) -> Result<UnwrittenSettings, CommandError> {
    let declared = manifests.registries.clone();
    let used: HashSet<_> = declared.iter().map(key_of).collect();
    let mut written = HashSet::new();
    let mut changes = Vec::new();
    for (resource, entry) in checked.iter_mut() {
        if resource.registry().is_none() || entry.action != Action::Valid || !used.contains(&resource.key) {
            continue;
        }
        if has_global_flag && selection.writes(resource) {
            report_global_settings(&selection.catalog, resource, entry, remote).await?;
            written.insert(resource.key.clone());
        } else {
            // Plan into a scratch entry, only to get its diff lines, such as "~ compatibility: FULL".
            let mut unwritten = empty_entry(&selection.catalog, resource);
            report_global_settings(&selection.catalog, resource, &mut unwritten, remote).await?;
            changes.extend(unwritten.changes.iter().map(|change| change.trim_start_matches("~ ").to_owned()));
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
