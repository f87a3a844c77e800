//! The resources as users write them: types, CEL rules, columns and conditions. No logic, no IO.

#![allow(clippy::duplicated_attributes, reason = "each printer column repeats its type")]

mod access;
mod backup;
mod cluster_registry;
mod common;
mod consumer;
mod contract;
mod crds;
mod credentials;
mod enforcement;
mod levels;
mod lifecycle;
mod policy;
mod reason;
pub(crate) mod recorded;
mod references;
mod registry_ref;
mod rollout;
mod schema;
mod schema_registry;
mod subject_config;
mod unanswered;
mod vocabulary;

pub use access::{
    AccessRule, Allow, AnyDeletionPolicy, LabelOperator, LabelRequirement, ManagedKind, NamespaceSelector,
};
pub use backup::{BackupSpec, BackupStatus};
pub(crate) use cluster_registry::ClusterSchemaRegistry;
pub(crate) use common::{ACCEPT_IDENTITY_ANNOTATION, CREDENTIALS_LABEL, DELETED_IDS_ANNOTATION};
pub use common::{
    GROUP, KeyRef, LocalRef, PAUSED_ANNOTATION, RECONCILE_ANNOTATION, RegistryKind, RegistryRef, condition,
    find_condition,
};
pub use consumer::{
    ImportedSchema, ReadProblemStatus, SchemaConsumer, SchemaConsumerSpec, SchemaConsumerStatus, WaitingChange,
};
pub use contract::{ContractRule, Metadata, RuleSet};
pub use crds::{crds, to_yaml};
pub(crate) use crds::{kind_names, spec_schema};
pub use credentials::{
    Auth, BasicAuth, BearerAuth, CaRef, ClientAuthentication, ClientCertificateRef, DataKind, Header, OAuth2, Tls,
};
pub use enforcement::{BrokenConsumer, ConsumersStatus, Enforcement, WhenUnsure};
pub use levels::{AppliedSettings, LeftAlone, LevelEntry, LevelEntryStatus, LoosenedSubject};
pub use lifecycle::{
    ConfigDeletionPolicy, DeletionPolicy, NamingStrategy, Override, OverrideStatus, RecordRole, SubjectNaming,
};
#[cfg(test)]
pub(crate) use policy::RULE_FIELDS;
pub use policy::{NameStyle, PolicyException, RequiredTag, Requirement, SchemaPolicy};
pub use reason::Reason;
pub use recorded::{LossStatus, ViolatedRule};
pub use references::{BrokenDependent, Follow, ReferenceStatus, SchemaReference, SchemaSource};
pub use rollout::{ConsumerPods, DeclaredSchema, EarlierPods, PodDeclaration, PodSelector, RolloutStatus};
pub use schema::{
    Acknowledgement, Adoption, AdviceStatus, CompatibilityStatus, DriftPolicy, EarlierSchema, EarlierVersion,
    LastApplied, LevelVerdict, LevelVerdicts, MissingVersion, ReadyWhen, Schema, SchemaSpec, SchemaStatus,
    ViolationStatus,
};
pub use schema_registry::{
    GlobalConfig, ImplementationChoice, ImplementationStatus, Limits, Management, Role, SchemaRegistry,
    SchemaRegistrySpec, SchemaRegistryStatus, VerdictChoice,
};
pub use subject_config::{
    HistoryStatus, HistoryViolation, LevelStatus, SubjectConfig, SubjectConfigSpec, SubjectConfigStatus,
};
pub use unanswered::UnansweredWrite;
pub use vocabulary::{Level, Mode, SchemaType, UnknownWord};
