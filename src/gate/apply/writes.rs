//! Carries out the steps of a plan, and lists each write as it happens.

use std::collections::HashMap;

use futures::FutureExt;

use crate::api::ManagedKind;
use crate::gate::decide::unit::Decision;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::pipeline::{SubjectInPlan, Writes};
use crate::gate::facts::settings::Reset;
use crate::gate::gather::resets;
use crate::gate::plan::Steps;
use crate::gate::plan::releases::Releases;
use crate::gate::plan::releases::ledger::Write;
use crate::gate::plan::releases::steps::{Progress, Step, StepId};
use crate::gate::plan::request::Request;
use crate::gate::progress::progress_bar;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{ApplyResult, JobOutcome, Manifests, Planned, Run};
use crate::reconcile::key_of;
use crate::repository::error::CommandError;
use crate::signals;

/// What a run has written so far.
pub struct Journal {
    pub writes: Writes,
    pub resets: Vec<Reset>,
    /// The version that each step has registered or found.
    step_versions: HashMap<StepId, i64>,
}

impl Journal {
    pub fn new(planned: &Planned) -> Journal {
        let before =
            planned.schemas.iter().filter_map(|schema| Some((key_of(schema), SubjectInPlan::of(schema)?))).collect();
        Journal { writes: Writes { before, ..Writes::default() }, resets: Vec::new(), step_versions: HashMap::new() }
    }

    /// Stops at the first error. `plan` is the decision that led to these writes.
    pub async fn carry_out(
        &mut self,
        steps: Steps,
        planned_resets: Vec<Reset>,
        plan: &Decision,
        request: &Request<'_>,
    ) -> Result<(), CommandError> {
        let Steps { remote, levels, releases, manifests, planned } = steps;
        let new_subjects = plan.count_with_action(Action::Create);
        let changes = new_subjects + plan.count_with_action(Action::Update);
        if changes == 0 {
            self.resets = planned_resets;
            return Ok(());
        }

        let mut run = prepare(manifests, planned, &remote).await?;
        if request.permissions.global {
            run.write_global_settings(&mut self.writes.global_levels).await?;
            self.writes.has_global_settings = true;
        }
        resets::write(planned_resets, &request.unit.head, &remote, &mut self.resets).await?;
        if request.permissions.global {
            run.read_global_settings().await?;
            levels.write(&remote, &mut self.writes.entry_levels).await?;
        }
        self.writes.has_all_settings = true;

        let interrupt = signals::stop_requested()?.shared();
        let Some(progress) = self.register_releases(&releases, &remote, interrupt.clone()).await? else {
            return Ok(());
        };
        run.continue_from(&progress.records);

        let bar = progress_bar("writing", changes);
        let results = run.converge(&|| bar.inc(1), interrupt).await;
        let is_finished = results.iter().all(is_in_sync);
        results.into_iter().for_each(|result| self.add(result));
        if is_finished && new_subjects > 0 {
            // A subject gets its level only once it has a version.
            levels.write(&remote, &mut self.writes.entry_levels).await?;
        }
        Ok(())
    }

    /// The version that the registry has named for a write. None if that has not happened.
    pub fn version_of(&self, write: &Write) -> Option<i64> {
        match write {
            Write::Step(id) => self.step_versions.get(id).copied(),
            Write::Head(key) => match &self.writes.resources.get(&(ManagedKind::Schema, key.clone()))?.ending {
                JobOutcome::InSync(registration) => registration.record.version(),
                JobOutcome::Failed(_) | JobOutcome::Left(_) => None,
            },
        }
    }

    /// Returns None unless all of them were registered. A later text must then wait, or it would skip one for good.
    async fn register_releases(
        &mut self,
        releases: &Releases,
        remote: &RegistryConnection,
        interrupt: impl Future<Output = ()> + Clone,
    ) -> Result<Option<Progress>, CommandError> {
        let bar = progress_bar("writing releases", releases.rounds.iter().map(Vec::len).sum());
        let mut progress = Progress::default();
        for round in &releases.rounds {
            let manifests = progress.manifests(&Vec::from_iter(round), &releases.settings);
            let planned = Planned {
                configs: manifests.configs.clone(),
                schemas: manifests.schemas.clone(),
                ..Planned::default()
            };
            let results = prepare(manifests, planned, remote).await?.converge(&|| bar.inc(1), interrupt.clone()).await;
            let is_finished = results.iter().all(is_in_sync);

            let steps: HashMap<_, _> = round.iter().map(|step| ((ManagedKind::Schema, step.key()), step)).collect();
            for mut result in results {
                if let Some(step) = steps.get(&(result.kind, result.key.clone())) {
                    self.add_step(step, &mut result, &mut progress);
                }
                self.add(result);
            }
            if !is_finished {
                return Ok(None);
            }
        }
        Ok(Some(progress))
    }

    /// Lists a step, and turns its `result` into that of today's Schema.
    fn add_step(&mut self, step: &Step, result: &mut ApplyResult, progress: &mut Progress) {
        if let JobOutcome::InSync(registration) = &result.ending {
            progress.add(step, registration.record.clone());
            self.step_versions.extend(registration.record.version().map(|version| (step.id, version)));
        }
        // The advice is about an earlier text, and about references that only the step has pinned.
        if let JobOutcome::Failed(prediction) = &mut result.ending {
            prediction.advice = None;
        }
        if step.is_head() {
            return;
        }
        let lines = self.writes.releases.entry(step.key()).or_default();
        if let Some((version, id)) = result.registered.take() {
            lines.push(format!("+ {}: version {version}, id {id}", step.name));
        }
        match result.ending {
            JobOutcome::Failed(_) | JobOutcome::Left(Some(_)) => {
                lines.push(format!("- {}: the run has stopped at this text", step.name))
            }
            JobOutcome::InSync(_) => result.ending = JobOutcome::Left(None),
            JobOutcome::Left(None) => {}
        }
    }

    /// Replaces the ending of a resource, and keeps its earlier writes.
    fn add(&mut self, mut result: ApplyResult) {
        let key = (result.kind, result.key.clone());
        if let Some(earlier) = self.writes.resources.remove(&key) {
            result.levels = [earlier.levels, result.levels].concat();
            result.registered = result.registered.or(earlier.registered);
        }
        self.writes.resources.insert(key, result);
    }
}

async fn prepare(mut manifests: Manifests, planned: Planned, remote: &RegistryConnection) -> Result<Run, CommandError> {
    manifests.answers = remote.answers.clone();
    Run::prepare(manifests, planned, remote.secrets.clone())
        .await
        .map_err(|error| CommandError::Usage(error.to_string()))
}

fn is_in_sync(result: &ApplyResult) -> bool {
    matches!(result.ending, JobOutcome::InSync(_))
}
