//! Observes, plans and applies the settings of one scope. Every write of a level, mode or other setting passes here.

use super::global::check_owner;
use super::goal::Changes;
use super::inheritance::is_unchanged_copy;
use super::level::{LevelPlan, ReasonToWait, describe_planned, note_on_loosening, plan_level};
use super::plan::plan;
use super::record::{SettingLeftBehind, is_read_only};
use super::record_plan::RecordPlan;
use super::tracker::LevelWrite;
use super::{
    Decision, FoundSettings, LevelChange, Record, Resets, SettingsGoal, Step, Tracker, doubts, found, logged,
    unanswered,
};
use crate::api::{AppliedSettings, Management, Mode, Reason};
use crate::findings::Sentence;
use crate::findings::Term;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::reconcile::bindings::floors::SettingsWrite;
use crate::reconcile::connection::writer::Guard;
use crate::reconcile::unanswered::{Content, MAY_ARRIVE, is_awaited};
use crate::reconcile::{FAILURE_TRIES, FailedWrite, RegistryFailure, Result, Session, Writer, context_of, one_line};
use crate::registry::admin::{LEVEL, Section, SettingsScope, WriteResult, level_of};
use crate::registry::own_config::{FILLED_LEVEL, OwnConfig};
use crate::registry::settings::Settings;
use crate::registry::{Comparison, LevelInForce};
use crate::schema::Subject;

/// The maximum number of writes in one reconcile: one for the mode, and two to remove a config on Apicurio.
pub const MAX_WRITES: usize = 3;

/// A goal for one scope.
pub struct Task<'a> {
    pub session: &'a Session,
    pub scope: SettingsScope<'a>,
    pub goal: SettingsGoal,
    /// The subject's own config, if the caller has just read it. Such a task cannot read a write back.
    pub known_config: Option<OwnConfig>,
    /// The effective mode, if the caller has just read it or has planned it.
    pub known_mode: Option<Mode>,
    /// What the resource has applied before. Without it, removed declarations are not noticed.
    pub record: Option<Record>,
}

/// A scope as read, and the decision about it.
#[derive(Clone, Debug)]
pub struct Assessment {
    pub found: FoundSettings,
    pub changes: Changes,
    pub decision: Decision,
    /// What the pending write of the config does to the level, if that is known.
    pub level_change: Option<LevelChange>,
    /// The next value of `status.appliedSettings`.
    pub applied: AppliedSettings,
    /// Whether status must have `applied` before the write.
    pub needs_record: bool,
    /// Whether one of the resource's unanswered writes explains the scope's level.
    pub is_own_level: bool,
    pub retained: Vec<RetainedSetting>,
}

/// The report on a setting that outlives its declaration.
#[derive(Clone, Debug)]
pub struct RetainedSetting {
    pub advice: Warning,
    /// False for a level that is only stricter than the earlier one.
    pub is_warning: bool,
}

impl<'a> Task<'a> {
    pub fn new(session: &'a Session, scope: SettingsScope<'a>, goal: SettingsGoal) -> Task<'a> {
        Task { session, scope, goal, known_config: None, known_mode: None, record: None }
    }

    pub fn of(session: &'a Session, subject: &'a Subject, goal: SettingsGoal) -> Task<'a> {
        Task::new(session, SettingsScope::Subject(subject), goal)
    }

    /// The task for a scope of which the resource declares nothing any more.
    pub fn of_removal(session: &'a Session, scope: SettingsScope<'a>, record: Record) -> Task<'a> {
        Task { record: Some(record), ..Task::new(session, scope, SettingsGoal::Declared(Settings::new(), None)) }
    }

    /// Reads the scope and plans. This is also the read-back of earlier writes.
    pub async fn assess(&self, tracker: &mut Tracker) -> Result<Assessment> {
        let connection = &self.session.connection;
        let found = self.read(tracker).await?;
        unanswered::mark_seen(&mut tracker.unanswered, &found);
        let own_level = found.own.as_ref().and_then(level_of);
        let is_own_level = tracker.unanswered.mark_seen(Content::Level(own_level));
        let late = own_level.filter(|_| is_own_level).and_then(|level| self.record.as_ref()?.with_late_level(level));
        let record = late.as_ref().or(self.record.as_ref());
        let late_mode = unanswered::late_mode(&tracker.unanswered, &found);
        let with_late_mode = record.zip(late_mode).map(|(record, mode)| record.with_late_mode(mode));
        let record = with_late_mode.as_ref().or(record);
        let (mut changes, of_record) = self.changes(&found, record);
        tracker.confirm(&changes);
        let attempt = |step: &Step| tracker.attempt(step, connection.timings.readback_timeout);
        let mut decision = plan(&changes, &found, connection.management, attempt);
        if let Decision::InSync(not_copied) = &decision
            && let Some(inheritance) = &mut changes.inheritance
        {
            inheritance.lost.extend(not_copied.iter().cloned());
        }

        if let Some(inheritance) = changes.inheritance.as_mut().filter(|inheritance| !inheritance.lost.is_empty()) {
            // Some releases merge only these settings, and a hidden release may merge all.
            let effective = connection.inherited(Section::Config, self.scope).await?.unwrap_or_default();
            let is_merged =
                |name: &str| effective.contains_key(name) && found.own.iter().all(|own| !own.contains_key(name));
            inheritance.lost.retain(|name| !is_merged(name));
        }

        let in_force = level_of(&found.effective());
        let next_level = changes.next_level(&found);
        let is_reset = of_record.resets.config.is_some();
        let level_plan =
            next_level.map_or(LevelPlan::Keep, |next| plan_level(in_force, next, || self.doubts(is_reset)));
        if let LevelPlan::Wait(doubt) = &level_plan
            && matches!(decision, Decision::Write(_) | Decision::Planned)
        {
            decision = Decision::Wait(doubt.clone());
        }
        if matches!(decision, Decision::Write(_) | Decision::Planned | Decision::Wait(_))
            && let Some(why) = self.denial(&changes, &found)
        {
            decision = Decision::Denied(why);
        }
        if matches!(&decision, Decision::Write(step) if self.has_to_wait(step, tracker)) {
            decision = Decision::Unanswered;
        }
        tracing::debug!(scope = %self.scope, rule = decision.name(), "plan: settings");
        let was_inherited = own_level.is_none();
        let level_change = in_force.zip(next_level).map(|(from, to)| LevelChange { from, to, was_inherited });
        // An override has an event of its own.
        if !self.goal.is_of_override() {
            let change = level_change.filter(|change| change.from != change.to);
            let applied = record.map(|record| record.applied).unwrap_or_default();
            tracker
                .observe_level(in_force, change.map(|change| LevelWrite::of(change, applied, is_reset, is_own_level)));
        }

        let mut applied = of_record.applied;
        let mut needs_record = false;
        if let Some(record) = record {
            if connection.management == Management::Observe || matches!(decision, Decision::Denied(_)) {
                applied = record.applied;
            } else if is_reset && matches!(decision, Decision::InSync(_)) {
                // The registry shows an unset level like the inherited one.
                applied =
                    AppliedSettings { mode: applied.mode, lenient: applied.lenient, ..AppliedSettings::default() };
            }
            let has_new_level = (record.resets == Resets::All || level_plan == LevelPlan::Loosen)
                && late.is_none()
                && applied.pending_level.is_some_and(|level| record.applied.pending_level != Some(level));
            needs_record = self.session.env.run.stores_statuses
                && matches!(decision, Decision::Write(_))
                && (has_new_level || (applied.lenient == Some(true) && record.applied.lenient != Some(true)));
            if let Some(level) = tracker.expected_level(own_level, connection.timings.late_write_window) {
                applied = record.expecting(level, applied);
            }
        }
        let retained = of_record.retained.iter().map(|retained| self.report(*retained)).collect();
        Ok(Assessment { found, changes, decision, level_change, applied, needs_record, is_own_level, retained })
    }

    /// Why the access rules forbid these changes.
    fn denial(&self, changes: &Changes, found: &FoundSettings) -> Option<String> {
        let floors = self.record.as_ref()?.floors.as_ref()?;
        let effective = found.effective();
        let group = Comparison::of(&changes.requested).group;
        let write = SettingsWrite {
            from: level_of(&effective),
            to: level_of(&changes.requested),
            adds_group: group.is_some() && group != Comparison::of(&effective).group,
        };
        floors.denial(write, level_of(&found.next_parent()))
    }

    /// Whether another write may still arrive. The level that an override has replaced returns regardless.
    fn has_to_wait(&self, step: &Step, tracker: &Tracker) -> bool {
        let Session { connection, env, .. } = self.session;
        let now = env.now();
        !matches!(self.goal, SettingsGoal::Restored { .. })
            && is_awaited(tracker.unanswered.all(), Some(step.as_entry(&now).content()), &connection.timings, &now)
    }

    /// Whether to take a level for the scope's own, if the registry does not show that.
    fn assumes_own_level(&self, found: &FoundSettings, tracker: &Tracker) -> bool {
        if let Some(has_set_level) = tracker.has_set_level() {
            return has_set_level;
        }
        let is_recorded = self.record.as_ref().is_some_and(|record| record.applied.level == Some(FILLED_LEVEL));
        if is_recorded || is_unchanged_copy(self.goal.copies(), LEVEL, &FILLED_LEVEL.to_string().into()) {
            return true;
        }
        // A declared level is written once. Without a status, it would be written in each run, so that waits for a reason.
        let Session { connection, env, .. } = self.session;
        let is_remembered =
            self.record.is_some() && env.run.stores_statuses && connection.management == Management::Full;
        let is_parent_changing = level_of(&found.planned).is_some_and(|planned| planned != FILLED_LEVEL);
        self.goal.names_level(FILLED_LEVEL) && !is_remembered && !is_parent_changing
    }

    async fn read(&self, tracker: &Tracker) -> Result<FoundSettings> {
        let mut found = found::read(self.session, self.scope, self.known_config.clone()).await?;
        found.planned =
            planned_parent(self.session, self.scope).into_iter().filter(|(name, _)| found.supports(name)).collect();
        let mut as_reported = None;
        if found.is_own_level_unknown && !self.assumes_own_level(&found, tracker) {
            as_reported = Some((found.own.clone(), found.parent.clone()));
            found.assume_inherited_level();
        }
        let manages_mode = self.goal.has_mode()
            || unanswered::has_sent_a_mode(&tracker.unanswered)
            || self.record.as_ref().is_some_and(|record| record.applied.mode.is_some());
        // A read-only mode would forbid a write of the config.
        let needs_mode = self.known_mode.is_none() && self.changes(&found, self.record.as_ref()).0.config.is_some();
        if found.has_modes && (manages_mode || needs_mode) {
            found = found::with_modes(&self.session.connection, self.scope, found, manages_mode).await?;
        }
        found.mode = self.known_mode.or(found.mode);
        // A write that may be needless is no reason to stop at a read-only mode.
        let is_frozen = found.mode.is_some_and(is_read_only) && self.goal.names_level(FILLED_LEVEL);
        if is_frozen && let Some(reported) = as_reported {
            (found.own, found.parent) = reported;
        }
        Ok(found)
    }

    /// The writes for the goal, after those that reset removed declarations.
    fn changes(&self, found: &FoundSettings, record: Option<&Record>) -> (Changes, RecordPlan) {
        let mut changes = self.goal.changes(found);
        let (Some(record), SettingsGoal::Declared(declared, copying)) = (record, &self.goal) else {
            return (changes, RecordPlan::default());
        };
        let mut of_record = record.plan(declared, found);
        if record.has_unwritten_level(declared, found) {
            if !record.is_edited && found.level().is_some_and(|in_force| in_force.level.implies(FILLED_LEVEL)) {
                // An upgrade alone loosens no level.
                let mut others = declared.clone();
                others.remove(LEVEL);
                changes = SettingsGoal::Declared(others, copying.clone()).changes(found);
            } else {
                let applied = AppliedSettings { level: None, ..record.applied };
                of_record = Record { applied, ..record.clone() }.plan(declared, found);
            }
        }
        let resets = of_record.resets.clone();
        if let Some(inheritance) = &mut changes.inheritance
            && (resets.config.is_some() || !of_record.retained.is_empty())
        {
            // Unless scopes are merged, a config that has other settings gets a copy of the parent's level.
            let keeps_config = matches!(resets.config, Some(Step::Set(..)));
            inheritance.release_level(if of_record.inherits && keeps_config && !found.merges {
                resets.requested.get(LEVEL)
            } else {
                None
            });
        }
        changes.config = resets.config.or(changes.config);
        changes.mode = resets.mode.or(changes.mode);
        changes.requested.extend(resets.requested);
        (changes, of_record)
    }

    fn doubts(&self, is_reset: bool) -> Vec<ReasonToWait> {
        // The level that an override has replaced always returns.
        if matches!(self.goal, SettingsGoal::Restored { .. }) {
            return Vec::new();
        }
        let mut doubts = doubts::about(self.scope, self.session);
        if is_reset && self.record.as_ref().is_some_and(|record| record.is_in_grace) {
            let message = "its declaration was just removed, and may only be moved".to_owned();
            doubts.push(ReasonToWait { level: None, message, is_brief: true });
        }
        doubts
    }

    fn report(&self, retained: SettingLeftBehind) -> RetainedSetting {
        let record = self.record.clone().unwrap_or_default();
        let mut advice = retained.advice(&self.scope.to_string(), record.removal);
        if matches!(retained, SettingLeftBehind::Level { instead_of, .. } if record.denied_levels.contains(&instead_of))
        {
            advice.cause += ", once an access rule allows that level";
        }
        RetainedSetting { advice, is_warning: retained.is_warning() }
    }

    /// Sends a step that [`Task::assess`] returned for the settings `found`. Returns whether the registry accepted it.
    pub async fn apply(
        &self,
        step: &Step,
        found: &FoundSettings,
        writer: &mut Writer,
        tracker: &mut Tracker,
    ) -> Result<bool> {
        let (section, settings) = match step {
            Step::Set(section, settings) => (*section, Some(settings)),
            Step::Remove(section) => (*section, None),
        };
        // The guard blocks writes to a registry that may have lost data. Restoring a lowered level must never be
        // blocked.
        let guard = if matches!(self.goal, SettingsGoal::Restored { .. }) { Guard::Waived } else { Guard::Required };
        let registry = &self.session.connection.registry.name;
        let scope = self.scope;
        if section == Section::Config && !self.goal.is_of_override() {
            tracker.send_config();
        }
        let env = &self.session.env;
        tracker.unanswered.send(step.as_entry(&env.now()).content());
        match writer.settings((section, scope), settings, logged::change(step, found), guard).await? {
            WriteResult::Absent if settings.is_some() => {
                let message = sentence!(
                    "{registry} accepts no level before the first version of {scope}; it is set as soon as there is one",
                    registry = Term::registry(registry)
                );
                Err(RegistryFailure::transient(Reason::SubjectMissing, message))
            }
            // Removing something that is absent succeeds. The read-back shows whether the step had its effect.
            WriteResult::Done | WriteResult::Absent | WriteResult::Referenced => {
                tracker.accept(step);
                Ok(true)
            }
            WriteResult::Failed(why) => {
                tracker.fail(step, why, /* is_outage */ false);
                Ok(false)
            }
            WriteResult::Unanswered(why) => {
                tracker.unanswered.add(step.as_entry(&env.now()));
                // A command cannot outlast an outage.
                let is_outage = env.run.watches_resources;
                tracker.fail(step, format!("{why}; the write may still arrive"), is_outage);
                Ok(false)
            }
            WriteResult::ReadOnly(why) => Err(self.read_only(&one_line(&why, 300))),
            WriteResult::Rejected(why) => {
                let what = if section == Section::Mode { "mode" } else { "configuration" };
                let message = sentence!(
                    "{registry} rejected the {what} of {scope}: {}",
                    one_line(&why, 300),
                    registry = Term::registry(registry)
                );
                Err(RegistryFailure::permanent(Reason::RegistryError, message))
            }
        }
    }

    /// Writes until the goal is reached and read back, or there is an obstacle. Returns the last assessment.
    pub async fn write_all(
        &self,
        mut assessment: Assessment,
        writer: &mut Writer,
        tracker: &mut Tracker,
    ) -> Result<Assessment> {
        for _ in 0..MAX_WRITES {
            let Decision::Write(step) = &assessment.decision else { break };
            self.apply(step, &assessment.found, writer, tracker).await?;
            assessment = self.assess(tracker).await?;
        }
        Ok(assessment)
    }

    /// Like [`write_all`](Self::write_all), but fails at an obstacle.
    pub async fn converge(&self, assessment: Assessment, writer: &mut Writer, tracker: &mut Tracker) -> Result<()> {
        let last = self.write_all(assessment, writer, tracker).await?;
        self.obstacle(&last).map_or(Ok(()), Err)
    }

    /// The error to report for any decision except `InSync`.
    pub fn obstacle(&self, assessment: &Assessment) -> Option<RegistryFailure> {
        let Assessment { found, changes, decision, level_change, .. } = assessment;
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
            Decision::Wait(doubt) => {
                let levels = level_change.map(|change| format!(" from {} to {}", change.from, change.to));
                let message = format!(
                    "the level of {scope} is not loosened{}, because {}",
                    levels.unwrap_or_default(),
                    doubt.message
                );
                let reason = if doubt.is_brief { Reason::Progressing } else { Reason::WaitingForConfig };
                RegistryFailure::transient(reason, message)
            }
            Decision::Denied(why) => RegistryFailure::permanent(Reason::AccessDenied, why.clone()),
            Decision::Unanswered => {
                let message = format!("waiting to set {what} of {scope}, because {MAY_ARRIVE}");
                RegistryFailure::transient(Reason::AwaitingReadback, message)
            }
            Decision::ReadOnly(mode) => self.read_only(&format!("the mode is {mode}")),
            Decision::Planned => {
                let message = match level_of(&changes.requested) {
                    Some(level) if changes.requested.len() == 1 => {
                        describe_planned(level, *level_change, &format!(" of {scope}"))
                    }
                    Some(level) => {
                        format!(
                            "would set {what} of {scope}, with the level {level}{}",
                            note_on_loosening(*level_change)
                        )
                    }
                    None => format!("would set {what} of {scope}"),
                };
                RegistryFailure::permanent(Reason::Planned, message)
            }
            Decision::Readback => {
                let message = sentence!(
                    "{registry} accepted {what} for {scope} but does not return it yet",
                    registry = Term::registry(registry)
                );
                RegistryFailure::transient(Reason::AwaitingReadback, message)
            }
            Decision::Failing(FailedWrite { times, message, .. }) if *times < FAILURE_TRIES => {
                let message = sentence!(
                    "{registry} did not confirm {what} of {scope} ({message})",
                    registry = Term::registry(registry)
                );
                RegistryFailure::transient(Reason::RegistryError, message)
            }
            Decision::Failing(FailedWrite { message, .. }) => {
                let message = sentence!(
                    "{registry} repeatedly fails to set {what} of {scope} ({message}); see the registry's log",
                    registry = Term::registry(registry)
                );
                RegistryFailure::permanent(Reason::RegistryError, message)
            }
            Decision::NotHeld(names) => {
                RegistryFailure::permanent(Reason::NotHeld, self.not_held_message(names, found))
            }
        })
    }

    /// Explains that the registry does not apply the settings with these names.
    fn not_held_message(&self, names: &[String], found: &FoundSettings) -> Sentence {
        let registry = &self.session.connection.registry.name;
        let product = self.session.server.implementation;
        let scope = self.scope;
        let listed = names.join(", ");
        if matches!(self.goal, SettingsGoal::Reset(..)) {
            return sentence!(
                "{registry} accepted the reset but kept {listed}, as Confluent does before 7.7.4, 7.8.3 and \
                 7.9.2; to finish it, delete the subject's config in the registry and set its other settings again",
                registry = Term::registry(registry)
            );
        }

        let enforced_instead = if names.iter().any(|name| name == LEVEL) { found.level() } else { None };
        match enforced_instead {
            Some(LevelInForce { own: None, .. }) if self.session.quirks().hides_level_of_deleted_subject => sentence!(
                "{registry} accepted the level for {scope} but does not return it; {product} hides the \
                 level of a soft-deleted subject until it has a new version",
                registry = Term::registry(registry)
            ),
            Some(LevelInForce { level, .. }) => sentence!(
                "{registry} accepted the level for {scope} but still enforces {level}; change the global \
                 level or this spec",
                registry = Term::registry(registry)
            ),
            None => sentence!(
                "{registry} ({product}) ignores {listed}, so do not declare that; it takes the other \
                 settings",
                registry = Term::registry(registry)
            ),
        }
    }

    fn read_only(&self, why: &str) -> RegistryFailure {
        let registry = &self.session.connection.registry.name;
        let scope = self.scope;
        let place = if matches!(scope, SettingsScope::Subject(_)) { "its SubjectConfig" } else { "spec.global" };
        let remedy = format!(
            ", or set mode: READWRITE in {place} and afterwards READONLY (removing the field would leave READWRITE)"
        );
        let remedy = if matches!(self.goal, SettingsGoal::Declared(..)) { &remedy } else { "" };
        let message = sentence!(
            "{registry} is read-only for {scope} ({why}); wait until the mode is READWRITE{remedy}",
            registry = Term::registry(registry)
        );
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
pub fn planned_parent(Session { connection, env, .. }: &Session, scope: SettingsScope<'_>) -> Settings {
    let SettingsScope::Subject(subject) = scope else { return Settings::new() };
    let spec = &connection.resource.spec;
    let is_planned = spec.management == Management::Observe && !connection.is_replica();
    let inherits = !connection.has_contexts() || subject.context() == context_of(spec);
    if !is_planned || !inherits {
        return Settings::new();
    }
    let mut planned = env.repository_levels.resets.get(&None).cloned().unwrap_or_default();
    if spec.global.is_some() && check_owner(&connection.resource, env).is_ok() {
        planned.extend(found::declared(&spec.global));
    } else {
        // Another registry resource in the same dry run may declare them.
        planned.extend(found::declared(&env.planned_globals.get(&connection.registry)));
    }
    planned
}
