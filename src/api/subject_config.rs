//! `SubjectConfig`: the configuration of one subject.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::common::{RegistryRef, conditions_schema, times_schema};
use super::contract::{Metadata, RuleSet};
use super::levels::AppliedSettings;
use super::lifecycle::ConfigDeletionPolicy;
use super::schema::AdviceStatus;
use super::unanswered::UnansweredWrite;
use super::vocabulary::{Level, Mode};

/// The configuration of one subject.
#[derive(CustomResource, KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[kube(
    group = "schemaregistrar.dev",
    version = "v1alpha1",
    kind = "SubjectConfig",
    namespaced,
    status = "SubjectConfigStatus",
    shortname = "rsubject",
    category = "registrar",
    // At the root, because an unset subject is the resource's name.
    validation = Rule::new("(has(self.spec.subject) ? self.spec.subject : self.metadata.name) == (has(oldSelf.spec.subject) ? oldSelf.spec.subject : oldSelf.metadata.name)")
        .message("subject is immutable; create another SubjectConfig for another subject")
        .field_path(".spec"),
    validation = super::registry_ref::rule("SubjectConfig", SubjectConfigStatus::REGISTRY_RECORDS),
    doc = "The configuration of one subject in a Kafka schema registry.",
    printcolumn(name = "Ready", type_ = "string", json_path = ".status.conditions[?(@.type==\"Ready\")].status"),
    printcolumn(name = "Subject", type_ = "string", json_path = ".status.subject"),
    printcolumn(name = "Level", type_ = "string", json_path = ".spec.compatibility"),
    printcolumn(name = "In-Force", type_ = "string", json_path = ".status.compatibility.level"),
    printcolumn(name = "Reason", type_ = "string", json_path = ".status.conditions[?(@.type==\"Ready\")].reason"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Registry", type_ = "string", json_path = ".spec.registryRef.name", priority = 1),
    printcolumn(name = "Plan", type_ = "string", json_path = ".status.plan", priority = 1),
    printcolumn(
        name = "Message",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].message",
        priority = 1
    )
)]
#[serde(rename_all = "camelCase")]
pub struct SubjectConfigSpec {
    /// The registry of the subject. Default: the SchemaRegistry named default in the same namespace. Immutable, except
    /// while the reason is RegistryNotFound and no registry has been used.
    #[serde(default)]
    pub registry_ref: RegistryRef,

    /// The subject, such as orders-value. Immutable. Unset: the name of this resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub subject: Option<String>,

    /// The compatibility level. BACKWARD: the new version can read data written with the latest. FORWARD: the latest
    /// can read data written with the new version. FULL: both. BACKWARD_TRANSITIVE, FORWARD_TRANSITIVE,
    /// FULL_TRANSITIVE: the same against every version. NONE: no check. Unset: not managed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compatibility: Option<Level>,
    /// READWRITE, READONLY, READONLY_OVERRIDE or IMPORT. Like all settings, it is not managed if unset. IMPORT is set with
    /// force=true, so it also applies to a subject that has versions, and deletes none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<Mode>,
    /// Whether schemas are normalized on registration and lookup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub normalize: Option<bool>,
    /// Makes this subject another name for the given one. An empty string removes the alias.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub alias: Option<String>,
    /// A metadata property; only versions with the same value are compared. An empty string removes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub compatibility_group: Option<String>,
    /// STRICT, LENIENT, LOGICAL or LOGICAL_V3. LENIENT accepts new optional properties in an open JSON Schema. LOGICAL
    /// adds the registry's checks for Flink and Iceberg v2 to that, and LOGICAL_V3 those for Iceberg v3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("enum" = ["STRICT", "LENIENT", "LOGICAL", "LOGICAL_V3"]))]
    pub compatibility_policy: Option<String>,
    /// Whether the registry rejects the use of reserved fields.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub validate_fields: Option<bool>,
    /// Whether the registry validates data contract rules.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub validate_rules: Option<bool>,
    /// Metadata that a new version gets unless it sets its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub default_metadata: Option<Metadata>,
    /// Metadata that takes precedence over a new version's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub override_metadata: Option<Metadata>,
    /// Rules that a new version gets unless it sets its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub default_rule_set: Option<RuleSet>,
    /// Rules that take precedence over a new version's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub override_rule_set: Option<RuleSet>,
    /// The effect of deleting this resource. Retain keeps the settings. Reset restores the inherited value of each
    /// setting that still has the declared one. Unset: like Retain, but a level that this resource has
    /// loosened, or a policy other than STRICT that it has set, is put back. Warning: with force enabled, Flux deletes this resource whenever an edit of it
    /// is invalid, so a typo runs this policy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deletion_policy: Option<ConfigDeletionPolicy>,
}

/// The observed configuration of the subject.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SubjectConfigStatus {
    /// The generation that the status describes; -1 before the first reconcile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,

    /// The resolved subject.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub subject: Option<String>,

    /// The effective compatibility level when last read; for an alias, its target's. Absent if the account cannot read it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compatibility: Option<LevelStatus>,

    /// The result of checking the existing versions against the level.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub history: Option<HistoryStatus>,

    /// The level and mode that this resource has applied, and the level before it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub applied_settings: Option<AppliedSettings>,

    /// The writes of the last hour that have got no answer yet. If one arrives late, it is this resource's own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub unanswered_writes: Vec<UnansweredWrite>,

    /// Settings copied from the global or context config. Confluent stops inheriting them once a subject has its own level,
    /// so the operator keeps the copies equal to their source. Absent if it does not maintain copies for this subject.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16), extend("items" = {"description": "A setting and a digest of its value: name@digest.", "type": "string", "maxLength": 64}))]
    pub inherited_settings: Option<Vec<String>>,

    /// Warnings about the subject's configuration.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub advice: Vec<AdviceStatus>,

    /// The pending change, if the registry has management: Observe.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub plan: Option<String>,

    /// The times at which an external change was reverted, within the last hour.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "times_schema")]
    pub put_backs: Vec<Time>,

    /// During a SubjectConflict: whether the subject's owner is in another namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owned_elsewhere: Option<bool>,

    /// Ready is always present after the first reconcile. Stalled (a user has to act), DeadlineExceeded (a wait has lasted
    /// too long) and Reconciling (in progress) are present while true.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "conditions_schema")]
    pub conditions: Vec<Condition>,
}

impl SubjectConfigStatus {
    /// The fields that [`has_used_registry`](Self::has_used_registry) reads, for the CRD's rule.
    const REGISTRY_RECORDS: &[&str] = &["compatibility", "appliedSettings", "unansweredWrites"];

    /// Whether it records anything of a registry. If so, `spec.registryRef` can no longer be corrected.
    pub(crate) fn has_used_registry(&self) -> bool {
        self.compatibility.is_some() || self.applied_settings.is_some() || !self.unanswered_writes.is_empty()
    }
}

/// The result of checking existing versions against a level. The level is applied regardless.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HistoryStatus {
    /// Warnings about the history. SubjectFrozen: no new version could pass the level.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub advice: Vec<AdviceStatus>,

    /// The versions that were checked, such as 1, 2, 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub compared_versions: Option<String>,

    /// The level that they were checked against.
    pub level: Level,

    /// The finding in one line.
    #[schemars(length(max = 1024))]
    pub summary: String,

    /// The violations of the level. A long list is truncated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub violations: Vec<HistoryViolation>,
}

/// A violation between two existing versions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct HistoryViolation {
    /// The earlier version.
    pub against: i64,

    /// The change and its consequence.
    #[schemars(length(max = 1024))]
    pub message: String,

    /// The location in the schema, such as /fields/2.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512))]
    pub path: Option<String>,

    /// The rule, as the registry names it.
    #[schemars(length(max = 128))]
    pub rule: String,

    /// The later version.
    pub version: i64,
}

/// A level, and where it comes from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LevelStatus {
    /// The effective level.
    pub level: Level,
    /// Where the level comes from: Subject, Global or RegistryDefault.
    #[schemars(length(max = 64))]
    pub level_source: String,
}
