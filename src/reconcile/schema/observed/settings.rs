//! The levels, settings and data contract of a Schema's subject.

use crate::api::{AppliedSettings, Level, Management, Override, OverrideStatus};
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::reconcile::RegistryFailure;
use crate::reconcile::bindings::levels::Declarer;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::schema::contract::{ContractEntry, Difference};
use crate::reconcile::settings::Inheritance;
use crate::reconcile::settings::LevelChange;
use crate::reconcile::settings::task::RetainedSetting;
use crate::registry::LevelInForce;
use crate::schema::Version;

/// Why `spec.override` may not be used.
#[derive(Clone, Debug)]
pub enum OverrideDenial {
    /// The level could not be restored after a crash. That matters only if the override lowers it.
    UndeclaredLevel(RegistryFailure),
    Always(RegistryFailure),
}

/// How `spec.override` gets a change past the level.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Bypass {
    /// The level is NONE for one request.
    #[default]
    LowerLevel,
    /// The request has `force=true`, and no level is written.
    Force,
    /// The same is tried on a hidden release, which may ignore it.
    TryForce,
    /// The level cannot be read, so the override passes only the operator's check, and the registry still decides.
    OwnCheckOnly,
    /// The subject has this logical policy. That refuses the level NONE, and its checks must not be skipped.
    Impossible(&'static str),
}

/// A Schema's declared data contract, relative to the latest version of its subject.
#[derive(Clone, Debug, Default)]
pub struct ContractState {
    pub(crate) difference: Difference,
    /// The part of the difference that another client caused.
    pub(crate) lost: Difference,
    /// `status.declaredEntries`. None if the applied spec had no contract, or the status is from before that field.
    pub(crate) recorded: Option<String>,
    /// The value that `status.declaredEntries` would have for the current spec.
    pub(crate) declared: Option<String>,
    /// The entries of the latest version that the next one keeps without declaring them.
    pub(crate) undeclared: Vec<ContractEntry>,
}

/// The declared levels and settings of a Schema's subject, and their state in the registry.
#[derive(Clone, Debug, Default)]
pub struct SettingsState {
    pub(crate) levels: Levels,
    /// Set if only the level was read, because the text or a reference is unusable.
    pub(crate) level_alone: Option<LevelRead>,
    /// The resource that declares the level which the change violates.
    pub(crate) required_by: Option<Declarer>,
    /// Whether the latest version has to be registered again, normalized.
    pub(crate) normalize_due: bool,
    pub(crate) normalize_advice: Vec<Warning>,
    /// Set if the subject's history fails the level that would be written.
    pub(crate) new_level_advice: Option<Warning>,
    /// None if the registry was not asked, or did not answer.
    pub(crate) findability: Option<Findability>,
    pub(crate) is_replica: bool,
    /// Whether the registry's data does not matter.
    pub(crate) is_disposable: bool,
    /// Whether the spec has the text of an earlier release, which `apply` replays.
    pub(crate) is_earlier_release: bool,
    pub(crate) requested_override: Option<Override>,
    /// How an override would pass the level. Read only for a change that has one, or is rejected.
    pub(crate) bypass: Bypass,
    /// Whether the registry rejected this generation even at NONE.
    pub(crate) override_failed: bool,
    /// Why `spec.override` may not be used.
    pub(crate) override_denied: Option<OverrideDenial>,
    /// Why a rejected change is not offered an override.
    pub(crate) override_unavailable: Option<Sentence>,
    /// The current `status.override`.
    pub(crate) override_record: Option<OverrideStatus>,
    /// Why the level that an override lowered is not known to be restored.
    pub(crate) restoring: Option<RegistryFailure>,
    /// Why a dry run cannot predict the registry's answer.
    pub(crate) caveat: Option<&'static str>,
    /// Whether the engine decides, because the account may not use the registry's check.
    pub(crate) is_check_denied: bool,
    /// Whether "not found" may mean that the account has no access.
    pub(crate) may_hide_subjects: bool,
    pub(crate) advice: Vec<Warning>,
}

/// The level of a subject as it was read.
#[derive(Clone, Copy, Debug)]
pub struct LevelRead {
    /// None if the account may not read it.
    pub in_force: Option<LevelInForce>,
    pub management: Management,
}

/// Whether Kafka producers find the spec, and the versions before it, when they look their schema up by its text.
#[derive(Clone, Debug, Default)]
pub struct Findability {
    pub(crate) obstacles: Vec<LookupProblem>,
    /// The version that their lookup returns instead of the latest, if importers should reference that.
    pub(crate) older_version: Option<Version>,
}

/// The declared levels of a subject.
#[derive(Clone, Debug, Default)]
pub struct Levels {
    /// The resource that sets the subject's level.
    pub owner: Option<Declarer>,
    /// The declared global level.
    pub global: Option<Level>,
    /// Whether the access rules would not let a resource declare the NONE that is in force.
    pub(crate) is_none_denied: bool,
    /// The declared global level, if the subject has a weaker one that no resource declares.
    pub(crate) bypassed_global: Option<Level>,
    /// Whether the subject's SubjectConfig has set `compatibilityPolicy: LENIENT`.
    pub(crate) is_lenient: bool,
    /// Declared levels that the registry does not enforce. The operator does.
    pub required: Vec<(Level, Declarer)>,
    /// The level that still has to be written: `spec.compatibility`, or the one that returns after its removal.
    pub due: Option<Level>,
    /// What that write does to the level in force.
    pub change: Option<LevelChange>,
    /// The next `status.appliedSettings`. None if the level was not read.
    pub applied: Option<AppliedSettings>,
    /// Whether status must have that record before the write.
    pub needs_record: bool,
    /// Whether `due` returns because its declaration was removed.
    pub(crate) is_reset: bool,
    /// Whether the subject had neither a version nor a config when its level was read.
    pub(crate) is_subject_new: bool,
    pub retained: Vec<RetainedSetting>,
    /// The request that writes `due`.
    pub step: Option<crate::reconcile::settings::Step>,
    /// The settings from which `step` was planned.
    pub(crate) found: crate::reconcile::settings::FoundSettings,
    /// The level that is not written, because the account may not read or change the subject's settings.
    pub(crate) denied: Option<Level>,
    /// Why `due` cannot be written.
    pub error: Option<RegistryFailure>,
    /// The inherited settings that are copied to the subject, because one with its own level may inherit nothing.
    pub inheritance: Option<Inheritance>,
}

/// The state of the subject's SubjectConfig.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfigView {
    /// There is none, or its level is in effect.
    Settled,
    /// It has not been applied yet.
    Unsettled,
    /// Its level was changed externally, and must be restored first.
    Overruled,
    /// Its level cannot be applied, so the registry would accept violations of it.
    NotHeld { demanded: Level },
}
