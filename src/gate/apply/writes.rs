//! Carries out the steps of a plan, and lists each write as it happens.

use crate::gate::plan::Steps;
use crate::gate::plan::request::Request;
use crate::gate::progress::progress_bar;
use crate::gate::report::{Action, Report};
use crate::gate::verdict::resets::Resets;
use crate::reconcile::apply::{ApplyResult, JobOutcome, Run};
use crate::reconcile::settings::LevelChange;
use crate::repository::error::CommandError;
use crate::repository::resources::resource::{Resource, ResourceId};
use crate::signals;

/// What a run has written, even if it has then failed.
#[derive(Default)]
pub struct Writes {
    pub global_levels: Vec<LevelChange>,
    pub has_global_settings: bool,
    pub resets: Resets,
    /// The levels of `spec.levels`, each with its registry resource and its subject.
    pub entry_levels: Vec<(ResourceId, String, LevelChange)>,
    /// Whether the settings are written, so that the Schemas and SubjectConfigs could begin.
    pub has_all_settings: bool,
    pub resources: Vec<ApplyResult>,
}

impl Writes {
    /// Stops at the first error. `plan` is the report on `steps`.
    pub async fn carry_out(&mut self, steps: Steps, plan: &Report, request: &Request<'_>) -> Result<(), CommandError> {
        let Steps { remote, resets, levels, manifests, planned } = steps;
        let new_subjects = plan.count_with_action(Action::Create);
        let changes = new_subjects + plan.count_with_action(Action::Update);
        if changes == 0 {
            self.resets = resets;
            return Ok(());
        }

        let run = Run::prepare(manifests, planned, remote.secrets.clone()).await;
        let run = run.map_err(|error| CommandError::Usage(error.to_string()))?;
        let mut record = |registry: &Resource, subject, change| self.entry_levels.push((registry.id, subject, change));
        if request.permissions.global {
            run.write_global_settings(&mut self.global_levels).await?;
            self.has_global_settings = true;
        }
        resets.write(&request.unit.head, &remote, &mut self.resets).await?;
        if request.permissions.global {
            run.read_global_settings().await?;
            levels.write(&remote, &mut record).await?;
        }
        self.has_all_settings = true;

        let bar = progress_bar("writing", changes);
        self.resources = run.converge(&|| bar.inc(1), signals::stop_requested()?).await;
        let is_finished = self.resources.iter().all(|result| matches!(result.ending, JobOutcome::InSync(_)));
        if is_finished && new_subjects > 0 {
            // A subject gets its level only once it has a version.
            levels.write(&remote, &mut record).await?;
        }
        Ok(())
    }
}
