//! Plans or writes the `spec.levels` of a registry resource, with the operator's sweep.

use crate::api::{Reason, SchemaRegistry};
use crate::gate::facts::settings::LevelsPlan;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{LevelChange, SubjectOutcome, Summary, Sweep, connect_only};
use crate::reconcile::{RegistryFailure, RunSettings, key_of};
use crate::repository::coverage::other_rules::declarations_for;
use crate::repository::error::CommandError;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::Resource;

/// The inputs of a sweep on the command line.
pub struct LevelEntries<'a> {
    pub catalog: &'a Catalog,
    /// The registry resources, connected by the command's flags.
    pub registries: &'a [SchemaRegistry],
    pub remote: &'a RegistryConnection,
}

impl LevelEntries<'_> {
    /// Finds the levels that would change. The inner error is a denial or a conflict, which only rejects the resource.
    pub async fn plan(&self, resource: &Resource) -> Result<Result<LevelsPlan, RegistryFailure>, CommandError> {
        let mut changes = Vec::new();
        match self.sweep(resource, Vec::new(), RunSettings::DRY_RUN, &mut changes).await {
            Ok(summary) => {
                let problems = summary.problems().into_iter().filter(|(reason, _)| *reason != Reason::Planned);
                let problems = problems.map(|(_, why)| why).collect();
                Ok(Ok(LevelsPlan {
                    changes,
                    problems,
                    warnings: summary.warnings,
                    inherited: summary.inherited_settings,
                }))
            }
            Err(failure) if matches!(failure.reason, Reason::AccessDenied | Reason::SubjectConflict) => {
                Ok(Err(failure))
            }
            Err(failure) => Err(failure.into()),
        }
    }

    /// Writes the levels of a registry resource, and updates the copies of the `inherited` settings that the plan saw.
    pub async fn write(
        &self,
        resource: &Resource,
        inherited: Vec<String>,
        written: &mut Vec<(String, LevelChange)>,
    ) -> Result<(), RegistryFailure> {
        let summary = self.sweep(resource, inherited, RunSettings::APPLY, written).await?;
        summary.into_failure().map_or(Ok(()), Err)
    }

    /// Returns the counts, and adds the planned or written levels to `changes`.
    async fn sweep(
        &self,
        resource: &Resource,
        inherited: Vec<String>,
        run: RunSettings,
        changes: &mut Vec<(String, LevelChange)>,
    ) -> Result<Summary, RegistryFailure> {
        let key = &resource.key;
        if !self.registries.iter().any(|registry| key_of(registry) == *key && !registry.spec.levels.is_empty()) {
            return Ok(Summary::new(&[]));
        }
        let RegistryConnection { secrets, levels, answers, .. } = self.remote;
        let (connection, env) = connect_only(key, self.registries, secrets, levels, answers.clone(), run).await?;
        let mut sweep = Sweep::new(connection, env);
        sweep.declared = declarations_for(resource, self.catalog);
        let swept = sweep.run(inherited, |subject, outcome| {
            if let SubjectOutcome::Planned(change) = outcome {
                changes.push((subject.to_owned(), *change));
            }
        });
        let summary = swept.await;
        changes.extend(sweep.take_written());
        summary
    }
}
