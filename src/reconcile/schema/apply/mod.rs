//! Runs one step of a plan, and returns the resulting updates to the observation.

mod check;
pub(super) mod level;
pub(super) mod record;
mod register;

use super::observe::{self, normalize, subject};
use super::observed::Bypass;
use super::override_pause::OverridePause;
use super::state::Journal;
use super::{Answer, Change, Observed, Plan, SchemaState, Step, Target, Update, consumers, evaluate, overrides};
use crate::api::{Level, Schema, SchemaStatus, UnansweredWrite};
use crate::reconcile::recorder::Recorder;
use crate::reconcile::{RegistryFailure, Result, Writer};
use crate::registry::contract::Contract;
use crate::registry::{Checks, Placement, Register, RegistryError};
use crate::sync::lock;

/// The context in which one step runs.
pub struct Application<'a, 'store> {
    pub schema: &'a Schema,
    /// The status before this reconcile.
    pub before: &'a SchemaStatus,
    pub observed: &'a Observed,
    pub target: &'a Target,
    pub writer: &'a mut Writer,
    pub recorder: &'a mut Recorder<'store, SchemaStatus>,
    pub state: &'a mut SchemaState,
}

/// Whether the subject has to be read again, because the registry may have accepted a write.
enum ReadBack {
    Needed,
    NotNeeded,
}

impl Application<'_, '_> {
    /// Runs the step. A failed request becomes an update too, so that the planner decides how to report it.
    pub async fn apply(mut self, plan: &Plan) -> Vec<Update> {
        let mut updates = Vec::new();
        if let Err(failure) = self.run(plan, &mut updates).await {
            updates.push(Update::Answer(Answer::Away(failure)));
        }
        // A subject with a level of its own no longer inherits the other settings.
        if matches!(plan, Plan::SetLevel(_) | Plan::Override(_)) {
            *lock(&self.target.known_settings) = None;
        }
        updates
    }

    async fn run(&mut self, plan: &Plan, updates: &mut Vec<Update>) -> Result<()> {
        match *plan {
            Plan::Act(Step::Judge(_)) => updates.extend(self.judge().await?),
            Plan::Act(Step::Check(change)) => self.check(change, updates).await?,
            Plan::Act(Step::Register(change)) => match self.register(change, Checks::Enforced, updates).await? {
                ReadBack::Needed => updates.push(self.read_back().await),
                ReadBack::NotNeeded => {}
            },
            Plan::Override(change) if self.observed.is_override_direct() => {
                self.register_directly(change, updates).await?
            }
            Plan::Override(change) => {
                self.record_override().await?;
                updates.extend(self.register_with_override(change).await);
            }
            Plan::SetLevel(_) => updates.push(self.set_level().await.unwrap_or_else(Update::LevelFailed)),
            Plan::Normalize => self.normalize(updates).await?,
            // The other plans need no request.
            _ => {}
        }
        Ok(())
    }

    /// Evaluates the level and the consumers. Returns all results or none, so that consumers cannot be skipped.
    async fn judge(&mut self) -> Result<[Update; 2]> {
        let consumers =
            consumers::of_candidate(self.schema, self.before, self.observed, self.target, self.state).await?;
        let evaluation = evaluate::evaluate(self.observed, self.target, self.state).await?;
        Ok([evaluation, Update::Consumers(consumers)])
    }

    /// Succeeds once status has the first of the `planned` writes.
    async fn record(&mut self, planned: &[UnansweredWrite]) -> Result<()> {
        record::before_sending(planned, self.before, self.observed, self.recorder, self.state).await
    }

    async fn set_level(&mut self) -> Result<Update> {
        let Self { schema, before, observed, target, .. } = *self;
        let mut planned = Vec::from_iter(record::level_entry(before, observed, self.state));
        // The same edit may have a new text, which then needs no record of its own.
        if !planned.is_empty() && observed.is_pending() && observed.latest().is_some_and(|latest| !latest.is_spec()) {
            planned.extend(record::version_entry(observed, target).await?);
        }
        self.record(&planned).await?;
        Ok(level::write(schema, before, observed, target.for_level(), self.writer, self.state).await)
    }

    /// Records the level NONE and the version, so that no status write is needed while the level is lowered.
    async fn record_override(&mut self) -> Result<()> {
        let Self { observed, target, .. } = *self;
        let mut planned = Vec::new();
        if observed.known_level() != Some(Level::None) {
            planned.push(UnansweredWrite::of_level(Some(Level::None), &observed.now));
        }
        planned.extend(record::version_entry(observed, target).await?);
        self.record(&planned).await
    }

    /// Reads the subject again, to confirm a write.
    async fn read_back(&mut self) -> Update {
        let was_read_only = false;
        let update = match subject::read(self.observed, self.target, was_read_only, self.state).await {
            Ok(update) => update,
            Err(failure) => observe::unavailable(failure, self.target, self.state).await,
        };
        let latest = if let Update::Subject(read) = &update { read.snapshot.latest.as_ref() } else { None };
        self.writer.note_read_back(latest.map(|latest| (latest.id, latest.version)));
        // `shown` is set if this read confirmed the write.
        if self.state.writes.shown.is_some() {
            self.state.timers.failures.forget();
        }
        update
    }

    /// Carries out `spec.override` in one request. If the registry ignores `force=true`, the level is lowered next.
    async fn register_directly(&mut self, change: Change, updates: &mut Vec<Update>) -> Result<()> {
        self.state.rejection = None;
        let mut answers = Vec::new();
        let is_forced = self.observed.settings.bypass != Bypass::OwnCheckOnly;
        let checks = if is_forced { Checks::Skipped } else { Checks::Enforced };
        let read_back = self.register(change, checks, &mut answers).await?;
        if is_forced && answers.iter().any(|update| matches!(update, Update::Answer(Answer::Incompatible { .. }))) {
            self.state.force_ignored = Some(self.observed.generation);
            updates.push(Update::Bypass(Bypass::LowerLevel));
        } else {
            updates.push(self.overridden(&answers, None));
        }
        updates.extend(answers);
        if matches!(read_back, ReadBack::Needed) {
            updates.push(self.read_back().await);
        }
        Ok(())
    }

    /// The outcome of an override. It clears the previous answer, so it has to precede the new `answers`.
    fn overridden(&mut self, answers: &[Update], restore_error: Option<RegistryFailure>) -> Update {
        let was_rejected =
            answers.iter().any(|update| matches!(update, Update::Answer(answer) if answer.is_rejection()));
        self.state.override_failed = was_rejected.then_some(self.observed.generation);
        Update::Overridden { was_rejected, restore_error }
    }

    /// Carries out `spec.override` without `force=true`: lowers the level to NONE, registers, restores the level, and reads the version
    /// back.
    async fn register_with_override(&mut self, change: Change) -> Vec<Update> {
        let Target { session, subject, .. } = self.target;
        let mut updates = Vec::new();
        let Some(record) = &self.observed.settings.override_record else { return updates };
        let _delays_shutdown = session.env.lowered.read().await;
        self.state.rejection = None;
        *lock(&self.target.own_config) = None;
        // From here on, a later reconcile has to restore the level if this one does not.
        self.state.writes.journal = Journal::Open;

        let lowered = overrides::lower(session, subject, record, self.writer, &mut self.state.writes.settings).await;
        let is_lowered = matches!(lowered, Ok(true));
        let sent = match lowered {
            Ok(_) => self.register(change, Checks::Enforced, &mut updates).await,
            Err(failure) => Err(failure),
        };
        let restore_error =
            overrides::restore(session, subject, record, is_lowered, self.writer, self.state).await.err();

        updates.insert(0, self.overridden(&updates, restore_error));

        match sent {
            Ok(ReadBack::Needed) => updates.push(self.read_back().await),
            Ok(ReadBack::NotNeeded) => {}
            Err(failure) => {
                // Each retry would lower the level again, so pause after an error that is likely to last.
                let passes = failure.is_transient() && !(is_lowered && failure.is_unknown_answer());
                let mut failure = RegistryFailure { is_of_subject: true, passes, ..failure };
                if is_lowered && !failure.is_transient() && self.target.session.env.run.watches_resources {
                    let pause = OverridePause::after(failure, self.observed.generation);
                    failure = pause.failure();
                    self.state.timers.override_pause = Some(Box::new(pause));
                }
                updates.push(Update::Answer(Answer::Away(failure)));
            }
        }
        updates
    }

    /// Registers the latest version again, normalized. A rejection is not an error; the advice then stays in status.
    async fn normalize(&mut self, updates: &mut Vec<Update>) -> Result<()> {
        let Self { observed, target, .. } = *self;
        let entry = record::version_entry(observed, target).await?;
        self.record(entry.as_slice()).await?;
        let result =
            self.writer.register(&target.subject, target.submission(), Placement::Append, Checks::Enforced).await?;
        if let Err(RegistryError::OutcomeUnknown { .. }) = &result {
            self.record_unanswered(entry, Contract::new());
        }
        match result.map_err(|error| target.session.connection.describe(&error))? {
            Register::ReadOnly { message } => updates.push(Update::Answer(Answer::ReadOnly { message })),
            Register::Accepted { id } => {
                let may_register = false;
                updates.push(normalize::observe(observed, target, may_register).await?);
                self.record_write(Change::Next, Ok(id), updates);
                updates.push(self.read_back().await);
            }
            _ => updates
                .push(Update::Normalization { advice: observed.settings.normalize_advice.clone(), is_due: false }),
        }
        Ok(())
    }
}
