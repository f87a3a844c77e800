//! Runs the operator's reconcile against a registry, without its writes.

use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::settings::GlobalPlan;
use crate::gate::progress::progress_bar;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{Manifests, Planned, Prediction, Predictions, Tracker, global, new_level, one_shot};
use crate::repository::coverage::other_rules::declarations_for;
use crate::repository::error::CommandError;

/// Runs the operator's dry run. `assumes_ownership` lets a Schema without a status own its subject's latest version.
pub async fn plan_resources(
    input: Manifests,
    remote: &RegistryConnection,
    assumes_ownership: bool,
) -> Result<Planned, CommandError> {
    plan_unsettled(input, Planned::default(), remote, assumes_ownership).await
}

/// Like [`plan_resources`], but keeps the results in `settled`.
pub async fn plan_unsettled(
    mut input: Manifests,
    settled: Planned,
    remote: &RegistryConnection,
    assumes_ownership: bool,
) -> Result<Planned, CommandError> {
    input.hides_statuses = true;
    input.answers = remote.answers.clone();
    let total = input.schemas.len() + input.configs.len() + input.consumers.len();
    let bar = progress_bar("planning", total - settled.schemas.len() - settled.configs.len());
    one_shot::plan(input, settled, remote.secrets.clone(), assumes_ownership, &|| bar.inc(1))
        .await
        .map_err(|error| CommandError::Usage(error.to_string()))
}

/// Gives each valid resource its prediction.
pub fn add_predictions(resources: &mut [ResourceFacts<'_>], predictions: &Predictions) {
    for facts in resources.iter_mut().filter(|facts| facts.is_valid()) {
        facts.prediction = facts.key().and_then(|key| predictions.get(&key)).cloned().map(Box::new);
    }
}

/// Compares `spec.global` of a registry resource with the registry's settings. None if it has no such field.
pub async fn plan_global_settings(
    facts: &ResourceFacts<'_>,
    remote: &RegistryConnection,
) -> Result<Option<GlobalPlan>, CommandError> {
    let ResourceFacts { resource, catalog, .. } = facts;
    let Some(registry) = resource.registry().filter(|registry| registry.spec.global.is_some()) else { return Ok(None) };
    if let Some(bindings) = catalog.bindings(resource)
        && let Some(shared) = bindings
            .global_managers()
            .filter_map(|manager| catalog.origin_of(manager))
            .find(|manager| manager.certainly_binds(resource))
    {
        return Ok(Some(GlobalPlan::Denied(global::managed_by(&shared.key))));
    }

    // In a dry run, a pending write is an obstacle too, and becomes the prediction of an update.
    let (changes, level_change, obstacle) = match global::task(&remote.session, &registry.spec) {
        Ok(task) => {
            let assessment = task.assess(&mut Tracker::default()).await?;
            let changes = assessment.changes.requested.iter().map(|(name, value)| format!("{name}: {value}")).collect();
            (changes, assessment.level_change, task.obstacle(&assessment))
        }
        Err(failure) => (Vec::new(), None, Some(failure)),
    };
    let prediction = obstacle.map(|failure| Box::new(Prediction::of(crate::reconcile::Verdict::of(&failure), None)));
    let mut warnings = Vec::new();
    if let Some(change) = level_change {
        let declared = declarations_for(resource, catalog);
        let is_declared = |subject: &str| declared.contains_key(subject);
        warnings = Box::pin(new_level::of_global(&remote.session, registry, change, is_declared)).await;
    }
    let loosening = level_change.filter(|change| change.is_loosening());
    Ok(Some(GlobalPlan::Compared { changes, loosening, prediction, warnings }))
}
