//! Tracks one resource during an apply: reconciles it, and decides whether it needs another reconcile.

use std::sync::Arc;

use crate::api::{LastApplied, ManagedKind, Reason, ReferenceStatus, Schema, SchemaStatus, SubjectConfig};
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::reconcile::dry_run::manifests::{MemoryStore, store};
use crate::reconcile::dry_run::prediction::{ExpectedAction, Prediction};
use crate::reconcile::history::Texts;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::schema::drive::SchemaOutcome;
use crate::reconcile::schema::report::status::{applied_from, status};
use crate::reconcile::schema::{self, Answer, InSync, Plan, SchemaState};
use crate::reconcile::settings::{LevelChange, Tracker};
use crate::reconcile::subject_config::state::ConfigState;
use crate::reconcile::{
    ConditionStatus, Env, Managed, ObjectKey, ObjectState, Progress, RegistryFailure, Result, Verdict, key_of,
    subject_config,
};
use crate::schema::Version;

/// What became of one resource that the plan would change.
pub struct ApplyResult {
    pub kind: ManagedKind,
    pub key: ObjectKey,
    pub ending: JobOutcome,
    /// The levels that were read back, whatever the ending is.
    pub levels: Vec<LevelChange>,
    /// The number and id of the version that was read back.
    pub registered: Option<(i64, i64)>,
}

/// What the last reconcile of a Schema says about its registered version. It is empty for other kinds.
#[derive(Clone, Default)]
pub struct Registration {
    pub version_and_id: Option<(i64, i64)>,
    pub record: AppliedRecord,
    pub advice: Vec<Warning>,
    /// Why producers may not find the version. None if that is not known.
    pub(crate) obstacles: Option<Vec<LookupProblem>>,
    /// Whether the account may not set the declared level.
    pub(crate) is_level_denied: bool,
}

/// The part of a status from which the next change of a Schema continues.
#[derive(Clone, Default)]
pub struct AppliedRecord {
    pub last_applied: Option<LastApplied>,
    pub references: Vec<ReferenceStatus>,
    pub declared_entries: Option<String>,
}

impl AppliedRecord {
    pub fn of(status: &SchemaStatus) -> AppliedRecord {
        AppliedRecord {
            last_applied: status.last_applied.clone(),
            references: status.references.clone(),
            declared_entries: status.declared_entries.clone(),
        }
    }

    pub fn version(&self) -> Option<i64> {
        self.last_applied.as_ref().map(|applied| applied.version)
    }

    pub fn status(&self) -> SchemaStatus {
        let AppliedRecord { last_applied, references, declared_entries } = self.clone();
        SchemaStatus {
            latest_version: self.version(),
            last_applied,
            references,
            declared_entries,
            ..Default::default()
        }
    }
}

pub enum JobOutcome {
    InSync(Box<Registration>),
    /// The registry rejected it, or kept failing.
    Failed(Box<Prediction>),
    /// The run ended first. It has the reason if the resource was waiting for another one, or was under way.
    Left(Option<Sentence>),
}

/// How far a resource has come in this run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    New,
    /// A SubjectConfig that was in sync, until a Schema found that another client had changed the level.
    Woken,
    /// It waits for another resource of this run.
    Waiting,
    /// It waits for the registry, or has a further step.
    Retrying,
    InSync,
    Failed,
}

impl Stage {
    fn of(verdict: &Verdict) -> Stage {
        if verdict.ready == ConditionStatus::True {
            return Stage::InSync;
        }
        match verdict.reason {
            Reason::DependencyNotReady | Reason::WaitingForConfig | Reason::SubjectMissing => Stage::Waiting,
            _ if matches!(verdict.progress, Progress::Reconciling | Progress::Overdue) => Stage::Retrying,
            _ => Stage::Failed,
        }
    }

    /// Whether the next pass reconciles the resource. After a failure, only those that may have begun to write go on.
    pub fn is_due(self, has_failure: bool) -> bool {
        match self {
            Stage::Retrying => true,
            Stage::New | Stage::Woken | Stage::Waiting => !has_failure,
            Stage::InSync | Stage::Failed => false,
        }
    }
}

/// A resource of kind `K`, with the state `S` that its reconciler keeps between reconciles.
pub struct Job<K, S> {
    pub object: K,
    pub stage: Stage,
    /// Only a resource that is under way has one, because a run may have thousands.
    state: Option<Box<ObjectState<S>>>,
    /// The result of the last reconcile, unless it is in sync.
    problem: Option<Box<Prediction>>,
    registration: Registration,
    levels: Vec<LevelChange>,
    registered: Option<(i64, i64)>,
}

impl<K: Managed, S: Default> Job<K, S> {
    pub fn new(object: K, stage: Stage) -> Self {
        Job {
            object,
            stage,
            state: None,
            problem: None,
            registration: Registration::default(),
            levels: Vec::new(),
            registered: None,
        }
    }

    pub fn reason(&self) -> Option<Reason> {
        self.problem.as_ref().map(|problem| problem.verdict.reason)
    }

    /// `tracker_of` leads to the level writes of a reconcile that has failed or was interrupted.
    pub fn into_applied(mut self, tracker_of: fn(&mut S) -> &mut Tracker) -> ApplyResult {
        self.release_state(tracker_of);
        let ending = match (self.stage, self.problem) {
            (Stage::InSync, _) => JobOutcome::InSync(Box::new(self.registration)),
            (Stage::Failed, Some(problem)) => JobOutcome::Failed(problem),
            (Stage::Retrying, Some(problem)) => {
                JobOutcome::Failed(Box::new(Prediction { expected: ExpectedAction::Unknown, ..*problem }))
            }
            (Stage::Retrying, None) => JobOutcome::Left(Some("it was interrupted, and its write may be stored".into())),
            (_, problem) => JobOutcome::Left(problem.map(|problem| problem.verdict.message)),
        };
        ApplyResult {
            kind: K::KIND,
            key: key_of(&self.object),
            ending,
            levels: self.levels,
            registered: self.registered,
        }
    }

    fn release_state(&mut self, tracker_of: fn(&mut S) -> &mut Tracker) {
        let Some(mut state) = self.state.take() else { return };
        while let Some(write) = tracker_of(&mut state.own).take_level_write() {
            self.levels.push(write.change);
        }
    }

    fn record(&mut self, result: Prediction) {
        self.stage = Stage::of(&result.verdict);
        self.problem = if self.stage == Stage::InSync { None } else { Some(Box::new(result)) };
    }
}

impl Job<SubjectConfig, ConfigState> {
    pub async fn reconcile(&mut self, env: &Arc<Env>, objects: &MemoryStore) {
        let outcome = subject_config::drive::drive(&self.object, env, self.state.get_or_insert_default(), None).await;
        let status = subject_config::status::status(&outcome);
        self.record(Prediction::of_config(&outcome, status.as_ref()));
        if status.is_some() {
            self.object.status = status;
            store(&objects.configs, self.object.clone());
        }
    }
}

impl Job<Schema, SchemaState> {
    /// Starts with versions that are already read. A reconcile drops them if the latest version contradicts them.
    pub fn with_texts(mut self, texts: Texts) -> Self {
        if !texts.is_empty() {
            self.state.get_or_insert_default().own.caches.texts = texts;
        }
        self
    }

    /// Status carries a warning over only in its words for a resource, so the original takes its place.
    fn warnings_after(&self, SchemaOutcome { observed, plan, before, .. }: &SchemaOutcome) -> Vec<Warning> {
        let mut earlier = self.registration.advice.clone();
        let original = |warning: Warning| {
            let is_same =
                |known: &Warning| warning.is_recorded && (known.code, &known.path) == (warning.code, &warning.path);
            earlier.iter().position(is_same).map_or(warning, |at| earlier.remove(at))
        };
        schema::report::status::warnings(observed, plan, before).into_iter().map(original).collect()
    }

    pub async fn reconcile(&mut self, env: &Arc<Env>, objects: &MemoryStore) {
        // An interrupt may cancel this future after its write. The job then ends as `Left`, without an outdated error.
        self.stage = Stage::Retrying;
        self.problem = None;

        let outcome = schema::drive::drive(&self.object, env, self.state.get_or_insert_default(), None).await;
        let status = status(&outcome.observed, &outcome.plan, &outcome.before);
        self.record(Prediction::of_schema(&outcome, status.as_ref()));
        if outcome.registered.is_some() {
            self.registered = outcome.observed.latest().map(|latest| (latest.version.number(), latest.id.0));
        }
        if let Some(status) = status {
            self.registration = Registration {
                version_and_id: status.version_in_use(),
                record: AppliedRecord::of(&status),
                advice: self.warnings_after(&outcome),
                is_level_denied: outcome.observed.settings.levels.denied.is_some(),
                obstacles: outcome.observed.settings.findability.as_ref().map(|found| found.obstacles.clone()),
            };
            // The status now records the write, so the reconciler's state no longer has to.
            self.state.get_or_insert_default().own.writes.confirm_reported(applied_from(&status).as_ref());
            self.object.status = Some(status);
            // Hide a version that is about to be replaced from the Schemas that reference this one.
            if !outcome.is_provisional() {
                store(&objects.schemas, self.object.clone().into());
            }
        }

        let is_alone = expect_no_version_between(&self.object, &outcome, env).await;
        if let Err(failure) = is_alone.and_then(|()| expect_no_failed_rollback(&outcome)) {
            // Mark the failure as not transient (`passes`), so that the job is not retried.
            self.record(Prediction::of(Verdict::of(&RegistryFailure { passes: false, ..failure }), None));
        } else if self.stage == Stage::InSync && outcome.observed.inputs.is_following() {
            // A reference with `follow: Always` has yet to move to its target's new version.
            self.stage = Stage::Waiting;
        } else if self.stage == Stage::InSync {
            self.release_state(|state| &mut state.writes.settings);
        }
    }
}

/// A revert is Ready even if its write has failed. But the plan has promised that write.
fn expect_no_failed_rollback(SchemaOutcome { observed, plan, .. }: &SchemaOutcome) -> Result<()> {
    if *plan != Plan::InSync(InSync::EarlierVersion) {
        return Ok(());
    }
    match (&observed.answer, &observed.failed) {
        (Some(Answer::Away(failure)), _) => Err(failure.clone()),
        (_, Some(failed)) => {
            let message = format!("the revert was not registered: {}; check the registry's log", failed.message);
            Err(RegistryFailure::permanent(Reason::RegistryError, message))
        }
        _ => Ok(()),
    }
}

/// Fails if another client registered a different schema between the version that was planned on and ours.
///
/// For example, the plan saw version 3 and our write became version 5, so we have replaced a version 4 unseen.
/// No registry can make a write depend on the latest version, so this race can only be detected afterwards.
async fn expect_no_version_between(schema: &Schema, outcome: &SchemaOutcome, env: &Env) -> Result<()> {
    let observed = &outcome.observed;
    if outcome.registered.is_none() {
        return Ok(());
    }
    let Some(own) = observed.latest().filter(|latest| latest.is_spec()) else { return Ok(()) };
    let Ok(subject) = &observed.spec.subject else { return Ok(()) };

    let registry_key = key_of(schema).registry(&schema.spec.registry_ref);
    let Some(connection) = env.with_registry(&registry_key, |registry| env.connect(registry)) else { return Ok(()) };
    let applied = outcome.before.last_applied.as_ref().map(|applied| applied.version);
    // Versions start at 1, so 0 stands for an empty subject.
    let last_known = observed.provenance.planned_on.max(applied).unwrap_or(0);
    if own.version.number() <= last_known + 1 {
        return Ok(());
    }

    let connection = connection?;
    let is_between = |version: &Version| version.number() > last_known && *version < own.version;
    let Some(other) = connection.versions(subject).await?.into_iter().rfind(is_between) else { return Ok(()) };

    // The same content is harmless: two concurrent runs of one commit may each have registered it.
    let other_content = connection.version(subject, other).await?.map(|stored| (stored.text, stored.references));
    let own_content = connection.version(subject, own.version).await?.map(|stored| (stored.text, stored.references));
    if other_content == own_content {
        return Ok(());
    }
    let message = format!(
        "registered version {} of subject {:?}, but another client registered version {other} in the same moment; if that \
         came from a newer commit, soft-delete version {} or commit a further change, and let only one apply run at a time",
        own.version,
        subject.as_str(),
        own.version
    );
    Err(RegistryFailure::permanent(Reason::Drifted, message))
}
