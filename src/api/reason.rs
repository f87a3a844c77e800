//! The closed set of reasons: one word in conditions, columns, events and metric labels.

use std::fmt;

/// Why a condition has its status.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reason {
    /// The registry matches the spec.
    InSync,
    /// A newer external version is accepted: with `driftPolicy: Ignore`, or if it differs only by Java properties.
    Superseded,
    /// The registry is reachable.
    Connected,
    /// The change violates the effective compatibility level.
    Incompatible,
    /// The registry would accept the change, but the operator finds that it violates the effective or a declared level.
    RefusedByEngine,
    /// The registry would accept the change, but readers would lose or misread data.
    LosesData,
    /// The schema text is invalid.
    InvalidSchema,
    /// The subject name is invalid.
    InvalidSubject,
    /// The resource cannot be decoded.
    InvalidResource,
    /// The URL cannot be used.
    InvalidUrl,
    /// The spec is an older version, and a rollback is not allowed or not supported.
    NotLatest,
    /// The subject has versions that this resource did not register.
    NotAdopted,
    /// The edited spec would undo the changes of an external version.
    OverwritesForeign,
    /// Another client registered a newer version.
    Drifted,
    /// The last applied version no longer exists, or a consumer names a version that does not exist.
    VersionMissing,
    /// Another resource owns the subject.
    SubjectConflict,
    /// The subject has no version yet, which a consumer needs, and some registries for a level.
    SubjectMissing,
    /// The subject's SubjectConfig has not been applied yet.
    WaitingForConfig,
    /// The registry's mode forbids writes.
    RegistryReadOnly,
    /// The registry resource does not exist or may not be used.
    RegistryNotFound,
    /// The registry cannot be reached or is overloaded.
    RegistryUnavailable,
    /// The registry rejected the credentials.
    RegistryUnauthorized,
    /// The registry returned an unexpected response.
    RegistryError,
    /// A write's outcome is not known yet.
    AwaitingReadback,
    /// A change is planned but not written, because of `management: Observe`.
    Planned,
    /// A declared setting is not in effect in the registry.
    NotHeld,
    /// A change is being applied.
    Progressing,
    /// Reconciling is paused by annotation.
    Paused,
    /// A Secret, certificate or header of the SchemaRegistry is missing or malformed.
    InvalidCredentials,
    /// The registry's certificate is not verified.
    InsecureSkipVerify,
    /// The ConfigMap or key of `schemaFrom` does not exist or cannot be read.
    ConfigMapNotFound,
    /// A referenced Schema, subject or version does not exist.
    ReferenceNotFound,
    /// A referenced Schema is not Ready, or the references reach two versions of one subject.
    DependencyNotReady,
    /// The Schema references itself, directly or through others.
    ReferenceCycle,
    /// The registry has lost known ids, and may issue them again: it was wiped, restored or replaced.
    RegistryIdentityChanged,
    /// The registry's access rules do not permit the subject or a declared value.
    AccessDenied,
    /// A replica does not have the version or setting yet.
    AwaitingReplication,
    /// The deletion policy cannot be carried out yet.
    DeletionBlocked,
    /// The consumer can read all its versions.
    Readable,
    /// The consumer cannot read the data of one of its versions.
    Unreadable,
    /// The consumer's schema has another format than the subject.
    SchemaTypeMismatch,
    /// The change breaks a consumer with `enforcement: Block`.
    BreaksConsumers,
    /// The change violates a policy with `enforcement: Block`.
    PolicyViolation,
    /// The subject's consumers cannot be read, so it is unknown whether the change breaks one.
    WaitingForConsumers,
    /// The newest backup equals the registry, as of the last attempt.
    BackedUp,
    /// The last attempt to back up the registry failed.
    BackupFailed,
    /// Every known id stands for its schema.
    IdsIntact,
    /// Known ids are gone, but will not be issued again.
    IdsMissing,
    /// The deleted-ids annotation names ids that are in use, so they are not checked.
    IdsExempt,
    /// Only the backups can show that the registry has lost no ids, and they cannot be read.
    WaitingForBackups,
    /// The consumer's pods read with its schema.
    RolledOut,
    /// Pods of another schema may still run, or the current ones have not been Ready for long enough.
    RolloutPending,
    /// No pod has run with the consumer's schema.
    NoPods,
    /// The consumer's pods cannot be listed.
    PodsUnknown,
    /// The spec is a live version that is not the latest.
    EarlierVersion,
}

impl Reason {
    /// The reason as it appears in conditions.
    pub fn as_str(self) -> &'static str {
        match self {
            Reason::InSync => "InSync",
            Reason::Superseded => "Superseded",
            Reason::EarlierVersion => "EarlierVersion",
            Reason::Connected => "Connected",
            Reason::Incompatible => "Incompatible",
            Reason::RefusedByEngine => "RefusedByEngine",
            Reason::LosesData => "LosesData",
            Reason::InvalidSchema => "InvalidSchema",
            Reason::InvalidSubject => "InvalidSubject",
            Reason::InvalidResource => "InvalidResource",
            Reason::InvalidUrl => "InvalidUrl",
            Reason::NotLatest => "NotLatest",
            Reason::NotAdopted => "NotAdopted",
            Reason::OverwritesForeign => "OverwritesForeign",
            Reason::Drifted => "Drifted",
            Reason::VersionMissing => "VersionMissing",
            Reason::SubjectConflict => "SubjectConflict",
            Reason::SubjectMissing => "SubjectMissing",
            Reason::WaitingForConfig => "WaitingForConfig",
            Reason::RegistryReadOnly => "RegistryReadOnly",
            Reason::RegistryNotFound => "RegistryNotFound",
            Reason::RegistryUnavailable => "RegistryUnavailable",
            Reason::RegistryUnauthorized => "RegistryUnauthorized",
            Reason::RegistryError => "RegistryError",
            Reason::AwaitingReadback => "AwaitingReadback",
            Reason::Planned => "Planned",
            Reason::NotHeld => "NotHeld",
            Reason::Progressing => "Progressing",
            Reason::Paused => "Paused",
            Reason::AccessDenied => "AccessDenied",
            Reason::AwaitingReplication => "AwaitingReplication",
            Reason::DeletionBlocked => "DeletionBlocked",
            Reason::RegistryIdentityChanged => "RegistryIdentityChanged",
            Reason::InvalidCredentials => "InvalidCredentials",
            Reason::InsecureSkipVerify => "InsecureSkipVerify",
            Reason::ConfigMapNotFound => "ConfigMapNotFound",
            Reason::ReferenceNotFound => "ReferenceNotFound",
            Reason::DependencyNotReady => "DependencyNotReady",
            Reason::ReferenceCycle => "ReferenceCycle",
            Reason::Readable => "Readable",
            Reason::Unreadable => "Unreadable",
            Reason::SchemaTypeMismatch => "SchemaTypeMismatch",
            Reason::BreaksConsumers => "BreaksConsumers",
            Reason::PolicyViolation => "PolicyViolation",
            Reason::WaitingForConsumers => "WaitingForConsumers",
            Reason::BackedUp => "BackedUp",
            Reason::BackupFailed => "BackupFailed",
            Reason::IdsIntact => "IdsIntact",
            Reason::IdsMissing => "IdsMissing",
            Reason::IdsExempt => "IdsExempt",
            Reason::WaitingForBackups => "WaitingForBackups",
            Reason::RolledOut => "RolledOut",
            Reason::RolloutPending => "RolloutPending",
            Reason::NoPods => "NoPods",
            Reason::PodsUnknown => "PodsUnknown",
        }
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}
