//! All that is known about one `Schema` when it is decided what to do: plain data, gathered by `observe`.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use crate::api::{
    Acknowledgement, Adoption, AdviceStatus, BrokenDependent, DriftPolicy, Follow, Level, LevelVerdicts, Management,
    Mode, ReferenceStatus, SchemaType,
};
use crate::compat::advice::Advice;
use crate::compat::diff::Changes;
use crate::compat::model::direction::UpgradeOrder;
use crate::reconcile::error::Trouble;
use crate::reconcile::inheritance::Inheritance;
use crate::reconcile::input_error::InputError;
use crate::reconcile::object::ObjectKey;
use crate::reconcile::ownership::Claim;
use crate::reconcile::references::Declared;
use crate::reconcile::retry::Failed;
use crate::registry::{LevelInForce, LevelSource, Refusal};
use crate::schema::{Fingerprint, SchemaId, Subject, SubjectError, TextError, Version};

pub use crate::compat::verdicts::Answer as EngineAnswer;

/// What is known when a decision is made.
#[derive(Clone, Debug)]
pub struct Observed {
    /// The generation of the resource that all of this speaks of.
    pub generation: i64,
    /// The time of the look.
    pub now: Time,
    /// What asks for nothing to be done: this resource, or the registry resource.
    pub paused_by: Option<String>,
    /// Who owns the subject.
    pub claim: Claim,
    /// What the resource asks for.
    pub spec: Spec,
    /// What the resource last brought about.
    pub last_applied: Option<Applied>,
    /// Whether the status as it stands is not of this generation, says that nobody looks or what was wrong with the registry,
    /// or that work is under way: it must not stay.
    pub unsettled_before: bool,
    /// When a foreign version was last put aside (`driftPolicy: Revert`), within the last hour.
    pub reverts: Vec<Time>,
    /// The name of the registry resource.
    pub registry_name: String,
    /// What the registry showed.
    pub registry: RegistrySeen,
    /// What is left of the time in which a stricter level may follow a change of spec.
    pub may_be_tightened: Option<Duration>,
    /// Where that stands.
    pub config: ConfigSeen,
    /// What the spec names and does not define, where it is not in the registry.
    pub undefined: Option<String>,
    /// The state of its ConfigMap, references and dependents.
    pub inputs: Inputs,
    /// The declared levels and settings, and their state in the registry.
    pub settings: SettingsState,
    /// How far the stored status and the last read can be trusted.
    pub provenance: Provenance,
    /// A write was sent that no reading has shown yet.
    pub unread_write: Option<Unread>,
    /// The version last applied was there, and every reading since, for this long, has not shown it.
    pub missing: Option<Duration>,
    /// What is left of the time in which a refusal is not reported yet, because spec or level only just changed.
    pub grace_left: Option<Duration>,
    /// What the registry answered to the candidate, in this reconcile.
    pub answer: Option<Answer>,
    /// How the registry failed over this candidate, if it did the last time.
    pub failed: Option<Failed>,
    /// What our own check says to the candidate, in this reconcile; in sync, to the latest version after those before.
    pub judged: Option<Judged>,
    /// Advice that is silenced: its code, and the path where only one is meant.
    pub acknowledged: Vec<Acknowledgement>,
}

/// How far the stored status and the last read can be trusted.
#[derive(Clone, Debug, Default)]
pub struct Provenance {
    pub(crate) uid: Option<String>,
    /// Whether the operator did not write the stored status for this object.
    pub(crate) is_restored: bool,
    /// The registry's accept-identity annotation.
    pub(crate) epoch: Option<String>,
    /// The latest version according to the stored status.
    pub(crate) last_read: Option<Version>,
    /// For how long reads have returned an older latest version than that.
    pub(crate) regressed_for: Option<Duration>,
}

/// The declared levels and settings of a Schema's subject, and their state in the registry.
#[derive(Clone, Debug, Default)]
pub struct SettingsState {
    /// The resource that sets the subject's level.
    pub(crate) owner: Option<Declarer>,
    /// Declared levels that the registry does not enforce. The operator does.
    pub(crate) required: Vec<(Level, Declarer)>,
    /// The source of the required level that the change does not pass.
    pub(crate) required_by: Option<Declarer>,
    /// `spec.compatibility`, if it has to be written.
    pub(crate) level_due: Option<Level>,
    /// Why it could not be written.
    pub(crate) level_error: Option<Trouble>,
    pub(crate) inheritance: Option<Inheritance>,
    /// Whether the latest version has to be registered again, normalized.
    pub(crate) normalize_due: bool,
    pub(crate) advice: Vec<AdviceStatus>,
}

/// Where a level is declared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Declarer {
    Schema,
    Config(ObjectKey),
}

impl std::fmt::Display for Declarer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Declarer::Schema => f.write_str("spec.compatibility"),
            Declarer::Config(key) => write!(f, "SubjectConfig \"{}/{}\"", key.namespace, key.name),
        }
    }
}

/// The state of a Schema's ConfigMap, references and dependents.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    /// Why the text or a reference is unavailable.
    pub(crate) error: Option<InputError>,
    /// How long that error has lasted.
    pub(crate) error_age: Duration,
    /// The time left for referenced Schemas of the same apply to arrive.
    pub(crate) settling: Option<Duration>,
    pub(crate) config_map_version: Option<String>,
    pub(crate) declared: Vec<Declared>,
    /// The version chosen for each entry of `declared`.
    pub(crate) resolved: Option<Vec<ReferenceStatus>>,
    /// None if the dependents were not evaluated.
    pub(crate) broken_dependents: Option<Vec<BrokenDependent>>,
}

/// What our own check says to the candidate.
#[derive(Clone, Debug, PartialEq)]
pub struct Judged {
    /// Under the level in force.
    pub answer: EngineAnswer,
    /// What breaks the level in force.
    pub violations: Vec<Explained>,
    /// Under each of the seven levels; none where there is nothing to compare with.
    pub levels: Option<LevelVerdicts>,
    /// Who is upgraded first, where that can be told.
    pub order: Option<UpgradeOrder>,
    /// The versions that the level in force names.
    pub compared: Vec<Version>,
    /// What is worth knowing about the change from the newest version.
    pub advice: Vec<Advice>,
    /// Whether a candidate was compared; else the latest version, which is the spec.
    pub is_of_candidate: bool,
}

/// One thing that breaks, explained.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Explained {
    /// The registry's name of the rule, where there is one.
    pub rule: Option<String>,
    /// Where in the schema.
    pub path: Option<String>,
    /// The version compared with.
    pub version: Option<Version>,
    /// What breaks, in one sentence.
    pub message: String,
    /// What would mend it.
    pub hint: Option<String>,
}

/// What the resource asks for.
#[derive(Clone, Debug)]
pub struct Spec {
    /// The subject.
    pub subject: Result<Subject, SubjectError>,
    /// The format of the schema.
    pub schema_type: SchemaType,
    /// What identifies the schema, where its text can be read.
    pub fingerprint: Result<Fingerprint, TextError>,
    /// How versions of unknown making are met.
    pub adoption: Adoption,
    /// How a newer version by someone else is met.
    pub drift_policy: DriftPolicy,
}

/// What the resource last brought about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Applied {
    /// What identifies the schema.
    pub fingerprint: Fingerprint,
    /// Its version.
    pub version: Version,
    /// Its id.
    pub id: SchemaId,
    /// What the registry keeps for it, where that is another text that it takes for the same schema.
    pub stored: Option<Fingerprint>,
}

/// What the registry showed.
#[derive(Clone, Debug)]
pub enum RegistrySeen {
    /// Not at all: something earlier decides.
    NotLooked,
    /// There is no such registry resource that the resource may use.
    NotFound {
        /// Since it was first missed.
        missed_for: Duration,
    },
    /// The registry did not answer, or not usefully.
    Away(Trouble),
    /// The subject was read.
    Read(Box<Reading>),
}

/// The subject, as the registry showed it.
#[derive(Clone, Debug)]
pub struct Reading {
    /// Whether the registry may be written to.
    pub management: Management,
    /// The latest live version; none where the subject is unknown.
    pub latest: Option<Latest>,
    /// The version that the registry says is the spec, where that is not the latest.
    pub spec_at: Option<Version>,
    /// Whether the latest version was read from a node that lags: the registry knows the spec as a newer one.
    pub lags: bool,
    /// Whether the version last applied is still there, with what was applied.
    pub applied_is_there: bool,
    /// The level in force.
    pub level: LevelInForce,
    /// False if the account may not read the level. `level` is then a placeholder, and the registry decides alone.
    pub level_is_known: bool,
    /// Whether the registry's compatibility endpoint works for this candidate. Apicurio's fails on any reference.
    pub can_check: bool,
    /// The mode in force.
    pub mode: Mode,
    /// Whether the registry can make an older version the latest.
    pub can_make_latest: bool,
    /// Whether a subject keeps the format of its first version, whatever the level.
    pub one_type_a_subject: bool,
    /// Whether our own check can refuse a change, or only explain.
    pub engine_binds: bool,
    /// How the spec differs from the latest version, where that is for a person to look at.
    pub from_latest: Option<Changes>,
    /// What someone else's newer version changed and the spec does not have; none where that cannot be told.
    pub lost: Option<Changes>,
}

/// The latest version of the subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Latest {
    /// Its number.
    pub version: Version,
    /// Its id.
    pub id: SchemaId,
    /// Its format.
    pub schema_type: SchemaType,
    /// Whether it is what the spec says.
    pub sameness: Sameness,
    /// Whether it refers to versions of other subjects.
    pub refers: bool,
    /// Whether its text is that of the spec, whatever the references.
    pub has_same_text: bool,
    /// What identifies its text, where that can be read and is not the spec's.
    pub stored: Option<Fingerprint>,
}

/// Whether a version is what the spec says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sameness {
    /// Equal form.
    Same,
    /// Another form, but the registry takes the two for one schema and would not store the spec's.
    SameToRegistry,
    /// Another schema.
    Other,
}

/// Where the SubjectConfig of the subject stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfigSeen {
    /// There is none, or what it demands is in force.
    Settled,
    /// It is there, owns the subject, and was not looked at yet or is being worked on.
    Unsettled,
    /// Its level is not in force, as where someone else changed that: it is looked at before the change is judged.
    Overruled,
    /// Its level cannot be brought into force, and a person has to see to that. The registry would take what breaks it.
    NotHeld {
        /// The level that it demands.
        demanded: Level,
    },
}

/// A write that does not show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unread {
    /// For how long every reading has not shown it.
    pub lasted: Duration,
    /// What is known in place of an answer; none where the registry took it.
    pub said: Option<String>,
}

/// What the registry answered to the candidate.
#[derive(Clone, Debug)]
pub enum Answer {
    /// It would take it (only asked, nothing was written).
    WouldTake,
    /// It breaks the level in force.
    Incompatible {
        /// The registry's reasons.
        refusal: Refusal,
        /// The versions that it was compared with.
        compared: Vec<Version>,
    },
    /// It is not a schema.
    Invalid {
        /// The registry's words.
        message: String,
    },
    /// The mode takes no writes.
    ReadOnly {
        /// The registry's words.
        message: String,
    },
    /// It cannot be taken, whatever the level: too large, or a name that is not allowed.
    Refused {
        /// The registry's words.
        message: String,
    },
    /// The registry went away meanwhile.
    Away(Trouble),
}

impl Inputs {
    /// Whether a `follow: Always` reference has yet to move.
    pub(crate) fn is_following(&self) -> bool {
        self.declared.iter().zip(self.resolved.iter().flatten()).any(|(declared, used)| {
            let is_behind = declared.current().is_ok_and(|current| current > used.version);
            declared.is_awaited() || (declared.follow == Follow::Always && is_behind)
        })
    }
}

impl Latest {
    /// The spec, as brought about by this version.
    pub fn applied(&self, fingerprint: Fingerprint) -> Applied {
        Applied { fingerprint, version: self.version, id: self.id, stored: self.stored.clone() }
    }
}

impl Observed {
    /// The subject as read, where it was read.
    pub fn reading(&self) -> Option<&Reading> {
        match &self.registry {
            RegistrySeen::Read(reading) => Some(reading),
            _ => None,
        }
    }

    /// Whether our own check finds that the candidate breaks the level in force, and may refuse it.
    pub fn engine_refuses(&self) -> bool {
        let breaks = self.judged.as_ref().is_some_and(|judged| judged.answer == EngineAnswer::Incompatible);
        breaks && self.reading().is_some_and(|reading| reading.engine_binds)
    }

    /// The level that the SubjectConfig demands and the registry does not hold the subject to.
    pub fn unheld_level(&self) -> Option<Level> {
        match self.config {
            ConfigSeen::NotHeld { demanded } => Some(demanded),
            _ => None,
        }
    }

    /// The level that our own check holds the change to.
    pub fn judged_level(&self) -> Option<Level> {
        self.unheld_level().or_else(|| self.known_level())
    }

    /// The level in force, if it could be read.
    pub(crate) fn known_level(&self) -> Option<Level> {
        self.reading().filter(|reading| reading.level_is_known).map(|reading| reading.level.level)
    }

    /// What our own check says to the candidate, where it went by the level that the registry goes by.
    pub fn judged_like_registry(&self) -> Option<&Judged> {
        let is_same_level = self.unheld_level().is_none() && self.known_level().is_some();
        self.judged.as_ref().filter(|judged| judged.is_of_candidate && is_same_level)
    }

    /// Whether the level is one that `management: Observe` keeps from being set.
    pub fn has_planned_level(&self) -> bool {
        self.reading().is_some_and(|reading| reading.level.source == LevelSource::Planned)
    }

    /// Whether the spec is something else than what was last applied.
    pub fn is_pending(&self) -> bool {
        let applied = self.last_applied.as_ref().map(|applied| &applied.fingerprint);
        applied != self.spec.fingerprint.as_ref().ok()
    }
}
