//! Registers the candidate, and records the write until it is read back.

use tokio::time::Instant;

use super::check::{explain_failure, incompatible, invalid};
use super::{Application, ReadBack, record};
use crate::api::UnansweredWrite;
use crate::reconcile::Result;
use crate::reconcile::schema::rejection::CachedRejection;
use crate::reconcile::schema::state::{SentSchema, UnreadWrite};
use crate::reconcile::schema::{Answer, Change, Target, Update, timeouts};
use crate::reconcile::unanswered::Content;
use crate::registry::contract::Contract;
use crate::registry::{Cause, Checks, Register, RegistryError, Stored, Submission, Unknown};
use crate::schema::SchemaId;

impl Application<'_, '_> {
    /// Registers the candidate. Returns whether the subject has to be read back.
    pub(super) async fn register(
        &mut self,
        change: Change,
        checks: Checks,
        updates: &mut Vec<Update>,
    ) -> Result<ReadBack> {
        let Self { observed, target, .. } = *self;
        let connection = &target.session.connection;

        // With an unconfirmed write, the planner chooses this step only after the read-back has timed out. That write
        // counts as failed, and is retried with backoff.
        if let Some(write) = self.state.writes.unread_write.take() {
            if write.timed_out && timeouts::may_freeze(observed, target.session.quirks()) {
                target.timed_out.set();
            } else if write.timed_out {
                // The check needs no Kafka, so it times out only if the text is the cause.
                Box::pin(self.check(change, &mut Vec::new())).await?;
            }
            // A command cannot outlast an outage.
            let is_outage = write.said.is_some() && target.session.env.run.watches_resources;
            let message = write.said.unwrap_or_else(|| "it accepts the schema but does not return it".to_owned());
            self.state.timers.record_failure(observed, message, Instant::now(), is_outage);
            return Ok(ReadBack::NotNeeded);
        }
        if let Some(rejection) = &self.state.rejection
            && let Some(answer) = rejection.answer(observed, target).await
        {
            updates.push(self.answered(answer));
            return Ok(ReadBack::NotNeeded);
        }

        let contract = target.contract_to_send(observed).await?;
        // A first version is recorded only if it is not read back, so that a large first apply stays cheap.
        let entry = record::version_entry(observed, target).await?;
        if change != Change::First {
            self.record(entry.as_slice()).await?;
        }
        if let Ok(fingerprint) = &observed.spec.fingerprint {
            self.state.writes.settings.unanswered.send(Content::Version(fingerprint.as_str()));
        }
        let submission = Submission { contract: Some(&contract), ..target.submission() };
        let answer = match self.writer.register(&target.subject, submission, change.placement(), checks).await? {
            Ok(Register::Accepted { id }) if ignored_make_latest(change, id, target).await => {
                connection.disable_make_latest();
                return Ok(ReadBack::Needed);
            }
            Ok(Register::Accepted { id }) => {
                self.record_write(change, Ok(id), updates);
                self.record_until_read_back(entry, contract);
                return Ok(ReadBack::Needed);
            }
            Err(RegistryError::OutcomeUnknown { why, .. }) => {
                self.record_write(change, Err(why), updates);
                self.record_unanswered(entry, contract);
                return Ok(ReadBack::Needed);
            }
            Ok(Register::Incompatible(rejection)) => incompatible(rejection, observed, target).await,
            Ok(Register::Invalid { message }) => invalid(message, target).await,
            Ok(Register::ReadOnly { message }) => match connection.mode(&target.subject).await {
                Ok(mode) if !mode.takes_writes() => Answer::ReadOnly { message: format!("the mode is {mode}") },
                // Confluent has the same error code for a reference that it does not permit.
                Ok(_) if !is_about_mode(&message) => Answer::Refused { message },
                _ => Answer::ReadOnly { message },
            },
            Ok(Register::Refused { message }) => Answer::Refused { message },
            Ok(Register::CandidateFailed { message }) => {
                self.state.timers.fail(observed, explain_failure(message, target), Instant::now());
                return Ok(ReadBack::NotNeeded);
            }
            Err(error) => return Err(connection.describe(&error)),
        };

        self.state.rejection = CachedRejection::of(&answer, observed, target).await.map(Box::new);
        updates.push(self.answered(answer));
        Ok(ReadBack::NotNeeded)
    }

    /// While reads lag, this entry is all that tells a later process that the version is its own.
    fn record_until_read_back(&mut self, entry: Option<UnansweredWrite>, contract: Contract) {
        let Ok(fingerprint) = &self.observed.spec.fingerprint else { return };
        if !self.state.writes.settings.unanswered.has_version(fingerprint.as_str()) {
            self.record_unanswered(entry, contract);
            self.state.writes.unread_entry = self.state.writes.settings.unanswered.all().last().cloned();
        }
    }

    /// `recorded` is the entry that status got before the request, if any.
    pub(super) fn record_unanswered(&mut self, recorded: Option<UnansweredWrite>, contract: Contract) {
        let Ok(fingerprint) = self.observed.spec.fingerprint.clone() else { return };
        let Target { form, spelling, session, candidate, references, .. } = self.target;
        let text = recorded.and_then(|entry| entry.text_fingerprint).unwrap_or_else(|| {
            let form = spelling.get().unwrap_or(form).clone().with_contract(Contract::new());
            form.fingerprint().as_str().to_owned()
        });
        let entry = UnansweredWrite::of_version(fingerprint.as_str(), &text, &session.env.now());
        self.state.writes.settings.unanswered.add(entry);

        let requests = &mut self.state.writes.unanswered_requests;
        requests.retain(|sent| sent.fingerprint != fingerprint);
        requests.push(SentSchema {
            fingerprint,
            candidate: candidate.clone(),
            references: references.clone(),
            contract,
        });
    }

    /// Records a write that was accepted (`Ok`) or whose outcome is unknown (`Err`). If it undoes an external change,
    /// it counts towards the hourly limit on reverts in both cases.
    pub(super) fn record_write(
        &mut self,
        change: Change,
        answer: Result<SchemaId, Unknown>,
        updates: &mut Vec<Update>,
    ) {
        let replaces_missing_version = self.observed.reading().is_some_and(|snapshot| snapshot.lacks_own_version());
        if matches!(change, Change::Revert(_)) || replaces_missing_version {
            self.state.writes.reverts.push(self.observed.now.clone());
            updates.push(Update::Reverted);
        }
        let Ok(fingerprint) = self.observed.spec.fingerprint.clone() else { return };
        let timed_out = answer == Err(Unknown::NoAnswer(Cause::Timeout));
        let id = answer.as_ref().ok().copied();
        let said = answer.err().map(|why| why.to_string());
        if let Some(id) = id {
            self.state.writes.taken_as = Some((fingerprint.clone(), id));
        }
        self.state.writes.unread_write =
            Some(UnreadWrite { fingerprint, id, said, timed_out, change, absent_since: None });
    }
}

/// The mode may have changed since the write, and Apicurio's read-only storage has none.
fn is_about_mode(message: &str) -> bool {
    message.split([' ', '.', ',']).any(|word| ["mode", "read-only"].contains(&word))
}

/// Whether the registry ignored a request to make an old version the latest. Confluent Cloud supports that request and
/// Confluent up to 7.1.1 does not, but neither reports its release. The latter returns the old version's id.
async fn ignored_make_latest(change: Change, id: SchemaId, target: &Target) -> bool {
    let (Change::Rollback(version) | Change::Revert(version)) = change else { return false };
    let has_id = |stored: Option<Stored>| stored.is_some_and(|stored| stored.id == id);
    target.session.server.version.is_none()
        && target.version(version).await.is_ok_and(has_id)
        && target.session.connection.latest(&target.subject).await.is_ok_and(|latest| !has_id(latest))
}
