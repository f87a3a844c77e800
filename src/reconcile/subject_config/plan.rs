//! Decides what to do about one `SubjectConfig`, without IO or clock. The first matching rule wins.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use crate::api::{Level, ManagedKind, RECONCILE_ANNOTATION, Reason};
use crate::findings::Field;
use crate::findings::Sentence;
use crate::findings::Term;
use crate::findings::sentence;
use crate::reconcile::common::messages::subject_conflict_message;
use crate::reconcile::common::missing_registry::Alternatives;
use crate::reconcile::common::rules::named_rules;
use crate::reconcile::settings::{Assessment, Decision, Step};
use crate::reconcile::{Claim, NoSession, RegistryFailure, Timings};
use crate::registry::LevelInForce;
use crate::registry::admin::{LEVEL, level_of};
use crate::registry::own_config::FILLED_LEVEL;
use crate::registry::settings::Settings;
use crate::schema::Subject;

/// The number of restores in an hour after which the resource is Stalled.
pub const PUT_BACKS_AN_HOUR: usize = 3;

/// The input of the planner.
#[derive(Clone, Debug)]
pub struct Observed {
    pub generation: i64,
    pub now: Time,
    pub timings: Timings,
    /// The paused object, if any: this resource or its registry resource.
    pub paused_by: Option<String>,
    pub claim: Claim,
    pub subject: Result<Subject, String>,
    pub registry_name: String,
    /// The registry resources that the namespace may use, if `spec.registryRef` does not resolve.
    pub other_registries: Alternatives,
    /// The declared settings, under the registry's names.
    pub declared: Settings,
    /// Whether the status is Ready at this generation.
    pub was_in_sync: bool,
    /// Whether this process has seen the settings in effect at this generation.
    pub was_held: bool,
    /// The times at which the level was restored, within the last hour.
    pub put_backs: Vec<Time>,
    pub registry: Result<Snapshot, NoSession>,
}

/// The subject's settings in the registry.
#[derive(Clone, Debug)]
pub struct Snapshot {
    pub settings: Assessment,
    /// The error to report for `settings.decision`, if any.
    pub obstacle: Option<RegistryFailure>,
    /// The level that applies to new versions, if it can be read. For an alias, that is its target's.
    pub level: Option<LevelInForce>,
    /// Whether the subject has versions. Read only where that matters, as for an alias or a lost config.
    pub has_versions: Option<bool>,
    /// Whether one of the operator's writes has not been read back.
    pub has_unread: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Plan {
    Paused,
    /// Leave the status unchanged. The registry resource reports any outage.
    Keep,
    InSync,
    Write(Step),
    /// The registry resource has been missing for this long.
    RegistryNotFound(Duration),
    /// Any other reason for not being Ready.
    Report(RegistryFailure),
}

impl Plan {
    /// The kind of plan, for a log.
    pub fn summary(&self) -> &'static str {
        match self {
            Plan::Paused => "paused",
            Plan::Keep => "keep the status",
            Plan::InSync => "in sync",
            Plan::Write(_) => "write",
            Plan::RegistryNotFound(_) => Reason::RegistryNotFound.as_str(),
            Plan::Report(failure) => failure.reason.as_str(),
        }
    }
}

impl Observed {
    fn alias(&self) -> Option<&str> {
        self.declared.get("alias")?.as_str()
    }

    /// The declared level of a subject that can have versions.
    pub fn wanted(&self) -> Option<Level> {
        level_of(&self.declared).filter(|_| self.alias().is_none())
    }

    pub fn snapshot(&self) -> Option<&Snapshot> {
        self.registry.as_ref().ok()
    }

    /// The subject's level, if the declared one has to replace it.
    pub fn replaced_level(&self) -> Option<Option<LevelInForce>> {
        let snapshot = self.snapshot().filter(|_| self.wanted().is_some())?;
        snapshot.settings.changes.requested.contains_key(LEVEL).then_some(snapshot.level)
    }

    /// Whether writing the level would undo another client's change. A config deleted with its subject does not count.
    pub fn is_put_back(&self) -> bool {
        let was_deleted = self.snapshot().is_some_and(|snapshot| snapshot.has_versions == Some(false));
        let is_own = self.snapshot().is_some_and(|snapshot| snapshot.settings.is_own_level);
        (self.was_in_sync || self.was_held || !self.put_backs.is_empty()) && !was_deleted && !is_own
    }

    /// The quoted subject.
    pub fn name(&self) -> String {
        self.subject.as_ref().map(|subject| format!("{:?}", subject.as_str())).unwrap_or_default()
    }
}

/// Returns the next step or the final result for a SubjectConfig, with the name of the rule that applied.
pub fn plan(observed: &Observed) -> (&'static str, Plan) {
    RULES.iter().find_map(|(name, rule)| Some((*name, rule(observed)?))).unwrap_or(("in_sync", Plan::InSync))
}

type Rule = (&'static str, fn(&Observed) -> Option<Plan>);

const RULES: &[Rule] = named_rules![
    paused,
    subject_conflict,
    not_read,
    undeclared_alias,
    alias_hides_versions,
    contested,
    settings,
    level_of_alias,
    unwritten_level
];

fn stalled(reason: Reason, message: impl Into<Sentence>) -> Option<Plan> {
    Some(Plan::Report(RegistryFailure::permanent(reason, message)))
}

fn paused(observed: &Observed) -> Option<Plan> {
    observed.paused_by.is_some().then_some(Plan::Paused)
}

/// Another resource owns the subject.
fn subject_conflict(observed: &Observed) -> Option<Plan> {
    let claim = if let Err(NoSession::Conflict(claim)) = &observed.registry { claim } else { &observed.claim };
    let Claim::Conflict { owner } = claim else { return None };
    stalled(
        Reason::SubjectConflict,
        subject_conflict_message(
            ManagedKind::SubjectConfig,
            observed.subject.as_ref().map_or("", Subject::as_str),
            owner,
        ),
    )
}

/// The subject is invalid, or the registry is missing or unavailable. A converged resource keeps its status in an outage.
fn not_read(observed: &Observed) -> Option<Plan> {
    match (observed.registry.as_ref().err()?, &observed.subject) {
        (_, Err(invalid)) => stalled(Reason::InvalidSubject, invalid.clone()),
        (NoSession::NotFound { missed_for }, _) => Some(Plan::RegistryNotFound(*missed_for)),
        (NoSession::Unavailable(failure), _) if !observed.was_in_sync || failure.affects_converged() => {
            Some(Plan::Report(failure.clone()))
        }
        _ => Some(Plan::Keep),
    }
}

/// The subject is an alias that the spec does not declare. Its own settings would have no effect.
fn undeclared_alias(observed: &Observed) -> Option<Plan> {
    let target = observed.snapshot()?.settings.found.alias().filter(|_| !observed.declared.contains_key("alias"))?;
    let message =
        format!("subject {} is an alias of {target:?}; use that subject instead, or remove the alias", observed.name());
    stalled(Reason::InvalidSubject, message)
}

/// An alias takes precedence over a subject's own versions, and would hide them from every client.
fn alias_hides_versions(observed: &Observed) -> Option<Plan> {
    let target =
        observed.alias().filter(|_| observed.snapshot().is_some_and(|snapshot| snapshot.has_versions == Some(true)))?;
    let message = format!(
        "subject {} has versions, which an alias of {target:?} would hide; delete the subject first, or remove spec.alias",
        observed.name()
    );
    stalled(Reason::InvalidSubject, message)
}

/// Another client keeps changing the level. It may be this operator, reaching the registry under another identity.
fn contested(observed: &Observed) -> Option<Plan> {
    let (snapshot, own) = (observed.snapshot()?, observed.replaced_level()?.and_then(|level| level.own));
    let is_due = matches!(snapshot.settings.decision, Decision::Write(_)) && !snapshot.has_unread;
    if observed.put_backs.len() < PUT_BACKS_AN_HOUR || !is_due || !observed.is_put_back() {
        return None;
    }
    let change = describe_change(observed, own);
    let remedy = match own {
        Some(own) => sentence!("put {own} in {}", Field::Compatibility),
        None => sentence!("leave {} unset", Field::Compatibility),
    };
    let message = sentence!(
        "another client {change} after {} was restored {PUT_BACKS_AN_HOUR} times within an hour; stop it (it may be a \
         SubjectConfig that reaches {} by another URL) and set the annotation {RECONCILE_ANNOTATION}, or {remedy}",
        observed.wanted()?,
        Term::registry(&observed.registry_name),
        remedy
    );
    stalled(Reason::NotHeld, message)
}

/// Describes another client's change for messages. `own` is the subject's level after that change.
pub fn describe_change(observed: &Observed, own: Option<Level>) -> String {
    match own {
        Some(own) => format!("changed the level of subject {} to {own}", observed.name()),
        None => format!("removed the level of subject {}", observed.name()),
    }
}

fn settings(observed: &Observed) -> Option<Plan> {
    match observed.snapshot()? {
        Snapshot { settings: Assessment { decision: Decision::Write(step), .. }, .. } => {
            Some(Plan::Write(step.clone()))
        }
        snapshot => snapshot.obstacle.clone().map(Plan::Report),
    }
}

/// The registry checks a version that is sent to an alias at the level of its target.
fn level_of_alias(observed: &Observed) -> Option<Plan> {
    let (target, declared) = (observed.alias()?, level_of(&observed.declared)?);
    let enforced = observed.snapshot()?.level.filter(|in_force| in_force.level != declared)?.level;
    let message = sentence!(
        "subject {} is an alias, so the level of {target:?} applies, which is {enforced}; move {} to a SubjectConfig for \
         {target:?}",
        observed.name(),
        Field::Compatibility
    );
    stalled(Reason::NotHeld, message)
}

/// Release 0.9.0 has recorded a level without writing it, and an upgrade alone loosens none.
fn unwritten_level(observed: &Observed) -> Option<Plan> {
    let snapshot = observed.snapshot()?;
    let inherited = snapshot.level?.level;
    if !snapshot.settings.found.has_config_without_level()
        || level_of(&observed.declared) != Some(FILLED_LEVEL)
        || inherited == FILLED_LEVEL
    {
        return None;
    }
    let message = sentence!(
        "subject {} inherits the level {inherited}, because {FILLED_LEVEL} was never written; put {inherited} in \
         {}, and change it back afterwards if you want to loosen the level",
        observed.name(),
        Field::Compatibility
    );
    stalled(Reason::NotHeld, message)
}

#[cfg(test)]
#[path = "plan_tests.rs"]
pub(crate) mod tests;
