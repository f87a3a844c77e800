//! Plans or writes the `spec.levels` of a registry resource, with the operator's sweep.

use super::change::{Action, Change};
use crate::api::{Reason, SchemaRegistry};
use crate::codes;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::dry_run::loaded::connect_only;
use crate::reconcile::levels::plan::SubjectOutcome;
use crate::reconcile::levels::summary::Summary;
use crate::reconcile::levels::sweep::Sweep;
use crate::reconcile::settings::LevelChange;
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
    /// Lists in a registry resource's `entry` the levels that would change, and warns of those that would not. Returns
    /// the digests of the settings that the subjects have inherited so far.
    pub async fn plan(&self, resource: &Resource, entry: &mut Change) -> Result<Vec<String>, CommandError> {
        let location = || resource.document.locate_field("/spec/levels");
        let mut changes = Vec::new();
        let summary = match self.sweep(resource, Vec::new(), RunSettings::DRY_RUN, &mut changes).await {
            Ok(swept) => swept,
            Err(failure) if matches!(failure.reason, Reason::AccessDenied | Reason::SubjectConflict) => {
                entry.reject(failure.reason, failure.message, location());
                return Ok(Vec::new());
            }
            Err(failure) => return Err(failure.into()),
        };
        for (_, message) in summary.problems().into_iter().filter(|(reason, _)| *reason != Reason::Planned) {
            entry.warn(codes::LEVELS_NOT_APPLIED, message, location());
        }
        if changes.is_empty() || matches!(entry.action, Action::Rejected | Action::Unknown) {
            return Ok(summary.inherited_settings);
        }
        entry.summary = if entry.action == Action::Update {
            format!("{} and spec.levels", entry.summary)
        } else {
            "would apply spec.levels".to_owned()
        };
        entry.action = Action::Update;
        for (subject, change) in changes {
            entry.changes.push(format!("~ {subject}: {change}"));
            entry.loosenings.extend(change.is_loosening().then_some((Some(subject), change)));
        }
        Ok(summary.inherited_settings)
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
