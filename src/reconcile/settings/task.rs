//! Observes, plans and applies the settings of one scope. Every write of a level, mode or other setting passes here.
//!
//! A *scope* is a subject, a context or the whole registry. A write is *read back* once a read returns it, and the
//! `Tracker` remembers it until then.

use super::global::check_owner;
use super::goal::Changes;
use super::plan::plan;
use super::{Decision, Found, Goal, Step, Tracker, found};
use crate::api::{Management, Mode, Reason};
use crate::reconcile::connection::writer::Guard;
use crate::reconcile::{FAILURE_TRIES, Failed, RegistryFailure, Result, Session, Writer, context_of, one_line};
use crate::registry::LevelInForce;
use crate::registry::admin::{LEVEL, Scope, Section, Written, level_of};
use crate::registry::settings::Settings;
use crate::schema::Subject;

/// The maximum number of writes in one reconcile: one for the mode, and two to remove a config on Apicurio.
pub const MAX_WRITES: usize = 3;

/// A goal for one scope.
pub struct Task<'a> {
    pub session: &'a Session,
    pub scope: Scope<'a>,
    pub goal: Goal,
    /// The subject's own config, if the caller has just read it. Such a task cannot read a write back.
    pub known_config: Option<Settings>,
    /// The effective mode, if the caller has just read it or has planned it.
    pub known_mode: Option<Mode>,
}

/// A scope as read, and the decision about it.
#[derive(Clone, Debug)]
pub struct Assessment {
    pub found: Found,
    pub changes: Changes,
    pub decision: Decision,
}

impl<'a> Task<'a> {
    pub fn of(session: &'a Session, subject: &'a Subject, goal: Goal) -> Task<'a> {
        Task { session, scope: Scope::Subject(subject), goal, known_config: None, known_mode: None }
    }

    /// Reads the scope and plans. This is also the read-back of earlier writes.
    pub async fn assess(&self, tracker: &mut Tracker) -> Result<Assessment> {
        let connection = &self.session.connection;
        let mut found = found::read(self.session, self.scope, self.known_config.clone()).await?;
        found.planned =
            planned_parent(self.session, self.scope).into_iter().filter(|(name, _)| found.supports(name)).collect();
        // A read-only mode would forbid a write of the config.
        let needs_mode = self.known_mode.is_none() && self.goal.changes(&found).config.is_some();
        if found.has_modes && (self.goal.has_mode() || needs_mode) {
            found = found::with_modes(connection, self.scope, found, self.goal.has_mode()).await?;
        }
        found.mode = self.known_mode.or(found.mode);

        let mut changes = self.goal.changes(&found);
        tracker.confirm(&changes);
        let attempt = |step: &Step| tracker.attempt(step, connection.timings.readback_timeout);
        let decision = plan(&changes, &found, connection.management, attempt);
        if let Decision::InSync(not_copied) = &decision
            && let Some(inheritance) = &mut changes.inheritance
        {
            inheritance.lost.extend(not_copied.iter().cloned());
        }
        Ok(Assessment { found, changes, decision })
    }

    /// Sends a step that [`Task::assess`] returned. Returns whether the registry accepted it.
    pub async fn apply(&self, step: &Step, writer: &mut Writer, tracker: &mut Tracker) -> Result<bool> {
        let (section, settings) = match step {
            Step::Set(section, settings) => (*section, Some(settings)),
            Step::Remove(section) => (*section, None),
        };
        // The guard blocks writes to a registry that may have lost data. Restoring a lowered level must never be
        // blocked.
        let guard = if matches!(self.goal, Goal::Restored { .. }) { Guard::Waived } else { Guard::Required };
        let registry = &self.session.connection.registry.name;
        let scope = self.scope;
        match writer.settings((section, scope), settings, guard).await? {
            Written::Absent if settings.is_some() => {
                let message = format!(
                    "registry {registry:?} accepts no level before the first version of {scope}; it is set as soon as there is one"
                );
                Err(RegistryFailure::transient(Reason::SubjectMissing, message))
            }
            // Removing something that is absent succeeds. The read-back shows whether the step had its effect.
            Written::Done | Written::Absent | Written::Referenced => {
                tracker.accept(step);
                Ok(true)
            }
            Written::Failed(why) => {
                tracker.fail(step, why);
                Ok(false)
            }
            Written::ReadOnly(why) => Err(self.read_only(&one_line(&why, 300))),
            Written::Rejected(why) => {
                let what = if section == Section::Mode { "mode" } else { "configuration" };
                let message = format!("registry {registry:?} rejected the {what} of {scope}: {}", one_line(&why, 300));
                Err(RegistryFailure::permanent(Reason::RegistryError, message))
            }
        }
    }

    /// Writes until the goal is reached and read back, or there is an obstacle.
    pub async fn converge(&self, mut assessment: Assessment, writer: &mut Writer, tracker: &mut Tracker) -> Result<()> {
        for _ in 0..MAX_WRITES {
            let Decision::Write(step) = &assessment.decision else { break };
            self.apply(step, writer, tracker).await?;
            assessment = self.assess(tracker).await?;
        }
        match self.obstacle(&assessment) {
            Some(failure) => Err(failure),
            None => Ok(()),
        }
    }

    /// The error to report for any decision except `InSync`.
    pub fn obstacle(&self, Assessment { found, changes, decision }: &Assessment) -> Option<RegistryFailure> {
        let registry = &self.session.connection.registry.name;
        let scope = self.scope;
        let what = describe(&changes.requested);
        Some(match decision {
            Decision::InSync(_) => return None,
            Decision::Write(_) => RegistryFailure::transient(Reason::Progressing, format!("setting {what} of {scope}")),
            Decision::Planned | Decision::ReadOnly(_) if self.session.connection.is_replica() => {
                let message = format!("waiting for {what} of {scope} to be replicated");
                RegistryFailure::transient(Reason::AwaitingReplication, message)
            }
            Decision::ReadOnly(mode) => self.read_only(&format!("the mode is {mode}")),
            Decision::Planned => {
                let message = match level_of(&changes.requested) {
                    Some(level) if changes.requested.len() == 1 => format!("would set the level of {scope} to {level}"),
                    Some(level) => format!("would set {what} of {scope}, with the level {level}"),
                    None => format!("would set {what} of {scope}"),
                };
                RegistryFailure::permanent(Reason::Planned, message)
            }
            Decision::Readback => {
                let message = format!("registry {registry:?} accepted {what} for {scope} but does not return it yet");
                RegistryFailure::transient(Reason::AwaitingReadback, message)
            }
            Decision::Failing(Failed { times, message, .. }) if *times < FAILURE_TRIES => {
                let message = format!("registry {registry:?} did not confirm {what} of {scope} ({message})");
                RegistryFailure::transient(Reason::RegistryError, message)
            }
            Decision::Failing(Failed { message, .. }) => {
                let message = format!(
                    "registry {registry:?} repeatedly fails to set {what} of {scope} ({message}); see the registry's log"
                );
                RegistryFailure::permanent(Reason::RegistryError, message)
            }
            Decision::NotHeld(names) => {
                RegistryFailure::permanent(Reason::NotHeld, self.not_held_message(names, found))
            }
        })
    }

    /// Explains that the registry does not apply the settings with these names.
    fn not_held_message(&self, names: &[String], found: &Found) -> String {
        let registry = &self.session.connection.registry.name;
        let product = self.session.server.implementation;
        let scope = self.scope;
        let listed = names.join(", ");
        if matches!(self.goal, Goal::Reset(..)) {
            return format!(
                "registry {registry:?} accepted the reset but kept {listed}, as Confluent does before 7.7.4, 7.8.3 and \
                 7.9.2; to finish it, delete the subject's config in the registry and set its other settings again"
            );
        }

        let enforced_instead = if names.iter().any(|name| name == LEVEL) { found.level() } else { None };
        match enforced_instead {
            Some(LevelInForce { own: None, .. }) if self.session.quirks().hides_level_of_deleted_subject => format!(
                "registry {registry:?} accepted the level for {scope} but does not return it; {product} hides the \
                 level of a soft-deleted subject until it has a new version"
            ),
            Some(LevelInForce { level, .. }) => format!(
                "registry {registry:?} accepted the level for {scope} but still enforces {level}; change the global \
                 level or this spec"
            ),
            None => format!(
                "registry {registry:?} ({product}) ignores {listed}; the other settings are applied, so remove these \
                 from the spec"
            ),
        }
    }

    fn read_only(&self, why: &str) -> RegistryFailure {
        let registry = &self.session.connection.registry.name;
        let scope = self.scope;
        let place = if matches!(scope, Scope::Subject(_)) { "its SubjectConfig" } else { "spec.global" };
        let remedy = format!(
            ", or set mode: READWRITE in {place} and afterwards READONLY (removing the field would leave READWRITE)"
        );
        let remedy = if matches!(self.goal, Goal::Declared(..)) { &remedy } else { "" };
        let message =
            format!("registry {registry:?} is read-only for {scope} ({why}); wait until the mode is READWRITE{remedy}");
        RegistryFailure::permanent(Reason::RegistryReadOnly, message)
    }
}

/// Names the requested settings in a message.
fn describe(requested: &Settings) -> String {
    let names: Vec<_> = requested.keys().map(String::as_str).collect();
    match names[..] {
        [] => "the inherited settings".to_owned(),
        [LEVEL] => "the level".to_owned(),
        _ => names.join(", "),
    }
}

/// Returns the `spec.global` settings that a dry run would write, if the scope is a subject that inherits from them.
pub fn planned_parent(Session { connection, env, .. }: &Session, scope: Scope<'_>) -> Settings {
    let Scope::Subject(subject) = scope else { return Settings::new() };
    let spec = &connection.resource.spec;
    let is_planned = spec.management == Management::Observe && !connection.is_replica();
    let inherits = !connection.has_contexts() || subject.context() == context_of(spec);
    if !is_planned || !inherits {
        return Settings::new();
    }
    if spec.global.is_some() && check_owner(&connection.resource, env).is_ok() {
        return found::declared(&spec.global);
    }
    // Another registry resource in the same dry run may declare them.
    found::declared(&env.planned_globals.get(&connection.registry))
}
