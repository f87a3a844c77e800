//! All writes to a registry.
//!
//! Opening a session also creates one [`Writer`], which a reconcile passes only to its apply step. The observe step
//! gets only the session, which cannot write. Before a write, the writer checks that the registry still has the known
//! ids, because a wiped registry would give them to other schemas.

use std::sync::Arc;

use tokio::time::Instant;

use super::id_check::{evidence, guard};
use super::previews;
use super::shared_check::SharedCheck;
use super::write_log::{Action, Author, SettingsChange, WriteLog};
use crate::api::{Management, Reason};
use crate::findings::Term;
use crate::findings::sentence;
use crate::reconcile::unanswered::Arrival;
use crate::reconcile::{Connection, Env, RegistryFailure, Result};
use crate::registry::admin::{Section, SettingsScope, WriteResult};
use crate::registry::archive::model::{GLOBAL, id_space};
use crate::registry::import::write::{Answer, Write};
use crate::registry::settings::Settings;
use crate::registry::{Checks, Client, Placement, Register, RegistryError, Submission, Unknown};
use crate::schema::{SchemaId, Subject, Version};
use crate::sync::lock;

pub struct Writer {
    connection: Arc<Connection>,
    env: Arc<Env>,
    check: Option<Arc<SharedCheck>>,
    log: WriteLog,
}

/// Whether a write needs proof that the registry still has the known ids.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Guard {
    Required,
    /// No proof is needed: the write undoes a temporary write of the operator, and must not be blocked.
    Waived,
}

impl Writer {
    pub(super) fn new(connection: Arc<Connection>, env: Arc<Env>) -> Writer {
        Writer { log: WriteLog::new(&connection.resource), connection, env, check: None }
    }

    /// Names the resource that asks for the writes in the log, in place of the registry resource.
    pub fn on_behalf_of(mut self, object: &impl kube::Resource<DynamicType = ()>) -> Writer {
        self.log.author = Author::of(object);
        self
    }

    /// Gives the log the subject's latest version, as read after a registration.
    pub fn note_read_back(&mut self, latest: Option<(SchemaId, Version)>) {
        self.log.read_back(latest);
    }

    /// Logs the writes of an earlier process that have turned up in a scope.
    pub(crate) fn log_arrivals(&self, scope: SettingsScope<'_>, arrivals: Vec<Arrival>) {
        for arrival in arrivals {
            let subject = match scope {
                SettingsScope::Subject(subject) => subject.to_string(),
                SettingsScope::Context(context) => Subject::context_prefix(context),
                SettingsScope::Global => String::new(),
            };
            self.log.arrival(&subject, &arrival);
        }
    }

    /// The client for one write, whose requests the log then knows.
    fn client_for(&mut self, action: Action) -> Client {
        self.connection.client.recording(self.log.begin(action))
    }

    /// The last data-loss check. Other writes may share it for as long as it is held.
    pub fn into_check(self) -> Option<Arc<SharedCheck>> {
        self.check
    }

    fn read_only_error(&self) -> RegistryFailure {
        let message =
            sentence!("{} is only observed, so nothing is written", Term::registry(&self.connection.registry.name));
        RegistryFailure::permanent(Reason::RegistryReadOnly, message)
    }

    /// Fails if the connection is read-only, or a required data-loss check fails. `subject` is None for a write to the
    /// settings of the registry or a context.
    async fn check_write(&mut self, guard: Guard, subject: Option<&Subject>) -> Result<()> {
        let connection = &self.connection;
        if connection.management == Management::Observe || !self.env.run.carries_out_plans {
            return Err(self.read_only_error());
        }
        if guard == Guard::Waived {
            return Ok(());
        }

        guard::expect_ready(connection).await?;
        let has_contexts = connection.reader().has_contexts();
        // Each context numbers its own ids, so each has its own check.
        let context = subject.map_or(GLOBAL, |subject| id_space(subject.as_str(), has_contexts));

        // Release the previous write's check first, so that it is reused only if another writer still holds it.
        self.check = None;
        let shared = SharedCheck::join(lock(&connection.shared_checks).entry(context.to_owned()).or_default());
        let check = self.check.insert(shared);
        let run = async || {
            Box::pin(previews::expect_own_server(connection, &self.env)).await?;
            guard::before_write(connection, &self.env, context).await
        };
        check.result.get_or_init(run).await.clone()
    }

    /// Registers a schema. The outer error means that no request was sent.
    pub async fn register(
        &mut self,
        subject: &Subject,
        submission: Submission<'_>,
        placement: Placement,
        checks: Checks,
    ) -> Result<Result<Register, RegistryError>> {
        self.check_write(Guard::Required, Some(subject)).await?;
        let client = self.client_for(Action::Register { id: None, version: None });
        let result = client.register_submission(subject, submission, placement, checks).await;
        self.log.end(if let Ok(Register::Accepted { id }) = &result { Some(*id) } else { None });
        self.env.import_lookups.forget(Some(subject));
        self.connection.record(&result);
        Ok(result.map_err(unknown_if_forwarded))
    }

    /// Merges `settings` into a section, or removes the section if there are none.
    pub async fn settings(
        &mut self,
        (section, scope): (Section, SettingsScope<'_>),
        settings: Option<&Settings>,
        change: SettingsChange,
        guard: Guard,
    ) -> Result<WriteResult> {
        let subject = if let SettingsScope::Subject(subject) = scope { Some(subject) } else { None };
        self.check_write(guard, subject).await?;
        let result = match settings {
            Some(settings) => {
                self.client_for(Action::Set(section, change)).put_settings(section, scope, settings).await
            }
            None => self.client_for(Action::Remove(section, change)).delete_settings(section, scope).await,
        };
        self.log.end(None);
        self.record_outcome(subject, result)
    }

    pub async fn delete(&mut self, subject: &Subject, is_permanent: bool) -> Result<WriteResult> {
        self.check_write(Guard::Required, Some(subject)).await?;
        if is_permanent {
            self.announce_purge(subject);
        }
        let client = self.client_for(if is_permanent { Action::HardDelete } else { Action::SoftDelete });
        let result = client.delete_subject(subject, is_permanent).await;
        self.log.end(None);
        if is_permanent {
            self.announce_purge(subject);
        }
        self.record_outcome(Some(subject), result)
    }

    /// Tells the connections that back this registry up that the subject's ids are deleted on purpose. A backup may be
    /// running on either side of the request, so this is called before and after it.
    fn announce_purge(&self, subject: &Subject) {
        for connection in self.backing_up() {
            let mut state = connection.ledger.state();
            state.purged_subjects.insert(subject.without_default_context().to_owned(), Instant::now());
            state.wants_backup = true;
        }
    }

    /// Whether a backup that works has yet to record the purge of a subject.
    pub(crate) fn is_purge_unrecorded(&self, subject: &Subject) -> bool {
        self.backing_up().iter().any(|connection| {
            let is_failing = lock(&connection.backup).failure.is_some();
            !is_failing && connection.ledger.may_expect(subject.without_default_context())
        })
    }

    /// The connections that back this registry up.
    fn backing_up(&self) -> Vec<Arc<Connection>> {
        // Peers are the other connections to the same storage. An edit of the spec may also have replaced this one.
        let mut connections = evidence::peers(&self.connection, &self.env);
        connections.extend(self.env.connections.existing(&self.connection.resource));
        connections.retain(|connection| connection.resource.spec.backup.is_some());
        connections
    }

    /// Sends one write of a restore. Only the command line restores, and it needs no proof that the data is intact.
    pub(crate) async fn restore(&self, write: &Write) -> Result<Answer> {
        if self.connection.management == Management::Observe || !self.env.run.restores_backups {
            return Err(self.read_only_error());
        }
        // A restore sends several writes at once, so each has a log of its own.
        let mut log = WriteLog::new(&self.connection.resource);
        let client = self.connection.client.recording(log.begin(Action::Restore));
        client.send_write(write).await.map_err(|error| self.connection.describe(&error))
    }

    /// Records a write's result in the breaker. A write that failed or got no answer may still be applied later.
    fn record_outcome(
        &self,
        subject: Option<&Subject>,
        result: Result<WriteResult, RegistryError>,
    ) -> Result<WriteResult> {
        self.env.import_lookups.forget(subject);
        self.connection.record(&result);
        let written = match result.map_err(unknown_if_forwarded) {
            Err(RegistryError::OutcomeUnknown { why, .. }) => WriteResult::Unanswered(why.to_string()),
            result => result.map_err(|error| self.connection.describe(&error))?,
        };
        if let (WriteResult::Failed(_) | WriteResult::Unanswered(_), Some(subject)) = (&written, subject) {
            self.env.late_writes.expect(subject.as_str(), self.connection.timings.late_write_window);
        }
        Ok(written)
    }
}

/// A Confluent node answers 50003 if it cannot reach the leader, but also if the leader took the write and never answered.
fn unknown_if_forwarded(error: RegistryError) -> RegistryError {
    match error {
        RegistryError::Failing { host, status, code: code @ Some(50003), message } => {
            RegistryError::OutcomeUnknown { host, why: Unknown::Failed { status, code, message } }
        }
        other => other,
    }
}
