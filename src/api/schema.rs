//! `Schema`: the desired latest version of one subject.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::common::{RegistryRef, conditions_schema, times_schema};
use super::contract::{Metadata, RuleSet};
use super::enforcement::ConsumersStatus;
use super::levels::AppliedSettings;
use super::lifecycle::{DeletionPolicy, Override, OverrideStatus, SubjectNaming};
use super::recorded::ViolatedRule;
use super::references::{BrokenDependent, ReferenceStatus, SchemaReference, SchemaSource};
use super::unanswered::UnansweredWrite;
use super::vocabulary::{Level, SchemaType};
use crate::codes::Code;

/// The desired latest version of one subject.
#[derive(CustomResource, KubeSchema, Clone, Debug, PartialEq, Serialize, Deserialize)]
#[kube(
    group = "schemaregistrar.dev",
    version = "v1alpha1",
    kind = "Schema",
    namespaced,
    status = "SchemaStatus",
    shortname = "rschema",
    category = "registrar",
    // At the root, because an unset subject is the resource's name.
    validation = Rule::new("(has(self.spec.subject) ? self.spec.subject : self.metadata.name) == (has(oldSelf.spec.subject) ? oldSelf.spec.subject : oldSelf.metadata.name)")
        .message("subject is immutable; create another Schema for another subject")
        .field_path(".spec"),
    validation = super::registry_ref::rule("Schema", SchemaStatus::REGISTRY_RECORDS),
    doc = "The desired latest version of one subject in a Kafka schema registry.",
    printcolumn(name = "Ready", type_ = "string", json_path = ".status.conditions[?(@.type==\"Ready\")].status"),
    printcolumn(name = "Subject", type_ = "string", json_path = ".status.subject"),
    printcolumn(name = "Latest", type_ = "integer", json_path = ".status.latestVersion"),
    printcolumn(name = "Level", type_ = "string", json_path = ".status.compatibility.level"),
    printcolumn(
        name = "Compatible",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Compatible\")].status"
    ),
    printcolumn(name = "Reason", type_ = "string", json_path = ".status.conditions[?(@.type==\"Ready\")].reason"),
    printcolumn(name = "Advice", type_ = "string", json_path = ".status.advice[0].code"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Type", type_ = "string", json_path = ".spec.schemaType", priority = 1),
    printcolumn(name = "Id", type_ = "integer", json_path = ".status.ownId", priority = 1),
    printcolumn(name = "Registry", type_ = "string", json_path = ".spec.registryRef.name", priority = 1),
    printcolumn(name = "Plan", type_ = "string", json_path = ".status.plan", priority = 1),
    printcolumn(
        name = "Message",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].message",
        priority = 1
    )
)]
#[x_kube(
    validation = ("!has(self.subject) || !has(self.subjectNaming)", "set at most one of subject and subjectNaming"),
    validation = (
        "has(self.subjectNaming) == has(oldSelf.subjectNaming) && (!has(self.subjectNaming) || self.subjectNaming == oldSelf.subjectNaming)",
        "subjectNaming is immutable; create another Schema for another subject"
    ),
    validation = ("has(self.schema) != has(self.schemaFrom)", "set exactly one of schema and schemaFrom")
)]
#[serde(rename_all = "camelCase")]
pub struct SchemaSpec {
    /// The registry of the subject. Default: the SchemaRegistry named default in the same namespace. Immutable, except
    /// while the reason is RegistryNotFound and no registry has been used.
    #[serde(default)]
    pub registry_ref: RegistryRef,

    /// The subject, such as orders-value. Immutable. Unset: from subjectNaming, or else the name of this resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub subject: Option<String>,

    /// The format of the schema: AVRO, JSON or PROTOBUF. Default: AVRO.
    #[serde(default)]
    pub schema_type: SchemaType,

    /// The schema text, at most 524,288 characters. Changing only indentation, key order or Protobuf comments registers
    /// no version. Above 256 KiB, kubectl apply needs --server-side.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schemars(length(max = 524288))]
    pub schema: String,

    /// Reads the text from a ConfigMap. Set exactly one of schema and schemaFrom.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema_from: Option<SchemaSource>,

    /// Other schemas that the text uses, at most 100. List the direct ones; a JSON Schema may need indirect ones too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub references: Vec<SchemaReference>,

    /// Whether the registry normalizes the text before it stores it. Unset: the registry's configuration decides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub normalize: Option<bool>,

    /// The compatibility level for changes of this schema. Without a SubjectConfig it is set as the subject's level. With
    /// one, a change must pass both. Unset: not managed. Removing it puts a stricter earlier level back.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compatibility: Option<Level>,

    /// How to treat a subject that already has versions. IfLatest (default): adopt it only if this schema is its latest
    /// version. IfAdditive: also register this schema as the next version, if it only adds to the latest one and that
    /// version can read its data. Update: adopt it and register this schema as the next version.
    #[serde(default)]
    pub adoption: Adoption,

    /// What to do when another client registers a newer version. Report (default): report it and write nothing. Revert:
    /// make this schema the latest version again, if it is compatible and the registry supports that (Confluent 7.6.4
    /// or newer, except 7.7.0, 7.7.1, 7.8.0 and 7.8.1). Ignore: accept the newer version. Revert
    /// also registers a deleted version again.
    #[serde(default)]
    pub drift_policy: DriftPolicy,

    /// When the Schema is Ready. Unset: while this schema is the latest version, or an earlier one as after a git revert.
    /// Registered: also after another client has registered a newer version. Latest: only while it is the latest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ready_when: Option<ReadyWhen>,

    /// Entries of status.advice to silence, and losses of data to accept. A rejection prints the entry for its loss.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub acknowledge: Vec<Acknowledgement>,
    /// Derives the subject from a topic or the record name. Immutable.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject_naming: Option<SubjectNaming>,
    /// Data contract metadata (Confluent; only properties on Redpanda 26.1 or newer). Unset parts are inherited from the
    /// latest version; {} clears all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub metadata: Option<Metadata>,
    /// Data contract rules (Confluent Enterprise and Cloud). Unset parts are inherited from the latest version; {}
    /// clears all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule_set: Option<RuleSet>,
    /// The effect of deleting this resource. Retain (default) keeps the subject. SoftDelete deletes it, but existing
    /// records can still be decoded. HardDelete deletes it permanently. Warning: with force enabled, Flux deletes this
    /// resource whenever an edit of it is invalid, so a typo runs this policy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deletion_policy: Option<DeletionPolicy>,
    #[serde(rename = "override")]
    /// Permits one change that is incompatible, loses data or breaks consumers. The Compatible condition of a rejected Schema
    /// has the block to paste.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub breaking_change: Option<Override>,
}

/// Advice to silence, or a loss to accept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Acknowledgement {
    /// The code of the advice, such as RenameWithoutAlias.
    #[schemars(length(min = 1, max = 64), regex(pattern = "^[A-Z][A-Za-z]*$"))]
    pub code: String,

    /// The path of the advice, as its message prints it. An asterisk: any path. Unset: any path, but no loss.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512))]
    pub path: Option<String>,

    /// Why the risk is acceptable.
    #[schemars(length(min = 1, max = 512))]
    pub reason: String,
}

/// The policy for a subject that already has versions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Adoption {
    /// Adopt it only if the schema is its latest version.
    #[default]
    IfLatest,
    /// Register the schema as its next version.
    Update,
    /// Register the schema as its next version only if it adds to the latest one, and that version can read its data.
    IfAdditive,
}

/// The policy for a newer version registered by another client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum DriftPolicy {
    /// Report it and write nothing.
    #[default]
    Report,
    /// The schema is made the latest again.
    Revert,
    /// The newer version is accepted.
    Ignore,
}

/// What the registry must have for a Schema to be Ready.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum ReadyWhen {
    /// The schema is the latest version.
    Latest,
    /// The schema is any live version.
    Registered,
}

impl SchemaSpec {
    /// The declared metadata and rule set, as a register request has them.
    pub(crate) fn contract(&self) -> serde_json::Map<String, serde_json::Value> {
        let all = [("metadata", serde_json::json!(self.metadata)), ("ruleSet", serde_json::json!(self.rule_set))];
        all.into_iter().filter(|(_, value)| !value.is_null()).map(|(key, value)| (key.to_owned(), value)).collect()
    }
}

impl ReadyWhen {
    /// Whether a Schema with this setting may be Ready at a version that is not the latest. A key always may, because
    /// it would get another id as a new version.
    pub(crate) fn accepts_earlier_versions(setting: Option<ReadyWhen>, is_key: bool) -> bool {
        setting != Some(ReadyWhen::Latest) || is_key
    }
}

/// The observed state of the subject, and the verdict on the schema.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SchemaStatus {
    /// The generation that the status describes; -1 before the first reconcile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,

    /// The UID of the object that this status was written for. It differs if the status was restored from a backup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub observed_uid: Option<String>,

    /// The registry's accept-identity annotation when lastApplied was last confirmed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub registry_epoch: Option<String>,

    /// The level that this resource has applied, and the level before it.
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

    /// Digests of the names of the metadata entries and rules that were last applied. An entry that is removed from the
    /// spec is removed from the next version, and all others are kept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 65536))]
    pub declared_entries: Option<String>,

    /// The resolved subject.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub subject: Option<String>,

    /// The latest version of the subject when last read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub latest_version: Option<i64>,

    /// The older version that a lookup of this Protobuf text returns. That happens after a rollback, and new versions of
    /// its importers then reference it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lookup_version: Option<i64>,

    /// The registry's id of the latest version. After a rollback, a producer that looks up its schema writes the id of the
    /// first version with that text instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<i64>,

    /// The id of this schema's own text, which need not be the latest version. Absent while it is not registered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub own_id: Option<i64>,

    /// The version that this resource last registered or adopted. It is kept while a change is rejected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_applied: Option<LastApplied>,

    /// The earlier version at which the Schema is Ready. It is the one that schema-registrar lookup returns,
    /// and is kept while a later edit is not registered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_version: Option<EarlierVersion>,

    /// What earlierVersion stands for, so that its id can be checked and restored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_schema: Option<Box<EarlierSchema>>,

    /// The versions that this resource applied, and whose ids the registry has lost. schema-registrar restore --cluster
    /// brings them back. An entry is removed once its id is back or given up.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub missing_versions: Vec<MissingVersion>,

    /// The references of the version in lastApplied.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100))]
    pub references: Vec<ReferenceStatus>,

    /// Schemas that the schema in spec would break if they moved their reference to it. The first 10.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub broken_dependents: Vec<BrokenDependent>,

    /// The number of broken dependents, including those that are not listed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub broken_dependent_count: Option<i64>,

    /// The SchemaConsumers of the subject. Absent if there are none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consumers: Option<ConsumersStatus>,

    /// The resourceVersion of the schemaFrom ConfigMap that this status describes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub config_map_version: Option<String>,

    /// The fingerprint of the schema in spec, while it is not the one last applied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub candidate: Option<String>,

    /// The compatibility verdict.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compatibility: Option<CompatibilityStatus>,

    /// The pending change, if the registry has management: Observe.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub plan: Option<String>,

    /// The times at which an external version was reverted, within the last hour.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "times_schema")]
    pub reverts: Vec<Time>,
    #[serde(rename = "override")]
    /// The override that is in progress or was last used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_override: Option<OverrideStatus>,

    /// Warnings about the schema or its last change, the most serious first. With the reason LosesData, the losses come
    /// before them. A long list is truncated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub advice: Vec<AdviceStatus>,

    /// During a SubjectConflict: whether the subject's owner is in another namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owned_elsewhere: Option<bool>,

    /// During a PolicyViolation: the first rules that reject the spec.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8))]
    pub violated_rules: Vec<ViolatedRule>,

    /// Ready and Compatible are always present after the first reconcile. Stalled (a user has to act), Reconciling (in
    /// progress), DeadlineExceeded (a wait has lasted too long) and Drifted (another client registered a version) are
    /// present while true.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "conditions_schema")]
    pub conditions: Vec<Condition>,
}

impl SchemaStatus {
    /// The fields that [`has_used_registry`](Self::has_used_registry) reads, for the CRD's rule.
    const REGISTRY_RECORDS: &[&str] =
        &["lastApplied", "latestVersion", "earlierVersion", "appliedSettings", "unansweredWrites"];

    /// Whether it records anything of a registry. If so, `spec.registryRef` can no longer be corrected.
    pub(crate) fn has_used_registry(&self) -> bool {
        self.last_applied.is_some()
            || self.latest_version.is_some()
            || self.earlier_version.is_some()
            || self.applied_settings.is_some()
            || !self.unanswered_writes.is_empty()
    }

    /// The version and id that the Schema's producers write.
    pub(crate) fn version_in_use(&self) -> Option<(i64, i64)> {
        match self.earlier_version {
            Some(EarlierVersion { version, id }) => Some((version, id)),
            None => self.last_applied.as_ref().map(|applied| (applied.version, applied.id)),
        }
    }
}

/// A live version that is not the latest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EarlierVersion {
    /// The registry's id of the version.
    pub id: i64,
    /// The version of the subject.
    pub version: i64,
}

/// The schema of an accepted earlier version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EarlierSchema {
    /// A hash of the schema that ignores formatting.
    #[schemars(length(max = 128))]
    pub fingerprint: String,
    /// The generation at which it was accepted. Only a later one may make it the latest version.
    pub generation: i64,
    /// Its references.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100))]
    pub references: Vec<ReferenceStatus>,
    /// The fingerprint of the text that the registry stored, if that differs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub stored: Option<String>,
}

/// A version that this resource registered or adopted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LastApplied {
    /// A hash of the schema that ignores formatting.
    #[schemars(length(max = 128))]
    pub fingerprint: String,
    /// The version of the subject.
    pub version: i64,
    /// The registry's id of the version.
    pub id: i64,
    /// The fingerprint of the text that the registry returned for this version. The status of an earlier release may
    /// lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub stored: Option<String>,
}

impl LastApplied {
    /// Whether both record one version, whether or not they have the registry's spelling.
    pub(crate) fn is_same_version(&self, other: &LastApplied) -> bool {
        (&self.fingerprint, self.version, self.id) == (&other.fingerprint, other.version, other.id)
    }
}

/// A version whose id the registry has lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MissingVersion {
    /// A hash of the schema that ignores formatting.
    #[schemars(length(max = 128))]
    pub fingerprint: String,
    /// The id that messages carry.
    pub id: i64,
    /// Its references.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100))]
    pub references: Vec<ReferenceStatus>,
    /// The fingerprint of the text that the registry returned for this version. The status of an earlier release may
    /// lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub stored: Option<String>,
    /// The version of the subject that had the id.
    pub version: i64,
}

/// The compatibility verdict.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct CompatibilityStatus {
    /// Whether the schema passes the level against the earlier versions. False also for a registered version that
    /// violates a level set later. Absent until it is checked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compatible: Option<bool>,

    /// The versions that the schema was compared with, such as 3, or 1, 2, 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub compared_versions: Option<String>,

    /// The level that the schema must pass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,

    /// The source of the level: Subject, Global or RegistryDefault. Assumed: only the operator enforces it, because the
    /// subject has no level to rely on. Planned: it would be set, but management is Observe.
    /// SubjectConfig: declared there, but not enforced by the registry. Schema: spec.compatibility is stricter
    /// than the registry. RegistryLevels: spec.levels of a registry resource. Unknown: the account may not read the
    /// level.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub level_source: Option<String>,

    /// The verdict on the last change under each of the seven levels.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub levels: Option<LevelVerdicts>,

    /// The verdict in one line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub summary: Option<String>,

    /// The rollout order for the last change. One of ConsumersFirst, ProducersFirst, AnyOrder or Coordinated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub upgrade_order: Option<String>,

    /// The violations of the level. A long list is truncated; the summary has the count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 20))]
    pub violations: Vec<ViolationStatus>,
}

/// The verdict on a change under each level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub struct LevelVerdicts {
    /// Readers of the new version read data of the latest.
    pub backward: LevelVerdict,
    /// Readers of the new version read data of every version.
    pub backward_transitive: LevelVerdict,
    /// Readers of the latest version read data of the new one.
    pub forward: LevelVerdict,
    /// Readers of every version read data of the new one.
    pub forward_transitive: LevelVerdict,
    /// Both ways, against the latest version.
    pub full: LevelVerdict,
    /// Both ways, against every version.
    pub full_transitive: LevelVerdict,
    /// Nothing is compared.
    pub none: LevelVerdict,
}

/// In the order of [`Level::ALL`].
impl From<[LevelVerdict; 7]> for LevelVerdicts {
    fn from(all: [LevelVerdict; 7]) -> LevelVerdicts {
        let [none, backward, backward_transitive, forward, forward_transitive, full, full_transitive] = all;
        LevelVerdicts { backward, backward_transitive, forward, forward_transitive, full, full_transitive, none }
    }
}

impl LevelVerdicts {
    /// The verdict under one level.
    pub fn of(mut self, level: Level) -> LevelVerdict {
        *self.slot(level)
    }

    /// Whether the change passes every level.
    pub fn pass_all(self) -> bool {
        Level::ALL.into_iter().all(|level| self.of(level) == LevelVerdict::Compatible)
    }

    /// Fills unknown verdicts from the known verdict for one level and the levels that it implies.
    pub fn or(mut self, level: Level, known: LevelVerdict) -> LevelVerdicts {
        let follows = |other: Level| match known {
            LevelVerdict::Compatible => level.implies(other),
            LevelVerdict::Incompatible => other.implies(level),
            LevelVerdict::RegistryError | LevelVerdict::Unknown => other == level,
        };
        for other in Level::ALL.into_iter().filter(|other| follows(*other)) {
            let slot = self.slot(other);
            if *slot == LevelVerdict::Unknown {
                *slot = known;
            }
        }
        self
    }

    fn slot(&mut self, level: Level) -> &mut LevelVerdict {
        match level {
            Level::None => &mut self.none,
            Level::Backward => &mut self.backward,
            Level::BackwardTransitive => &mut self.backward_transitive,
            Level::Forward => &mut self.forward,
            Level::ForwardTransitive => &mut self.forward_transitive,
            Level::Full => &mut self.full,
            Level::FullTransitive => &mut self.full_transitive,
        }
    }
}

/// The verdict on a change under one level.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum LevelVerdict {
    /// The change passes.
    Compatible,
    /// The change is rejected.
    Incompatible,
    /// The registry would return an internal error.
    RegistryError,
    /// The operator cannot determine the verdict; the registry decides.
    Unknown,
}

/// One violation of the compatibility level.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ViolationStatus {
    /// A verified edit that fixes the violation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512))]
    pub hint: Option<String>,

    /// The change and its consequence, as found by the operator or quoted from the registry.
    #[schemars(length(max = 1024))]
    pub message: String,

    /// The location in the schema, such as /fields/2.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512))]
    pub path: Option<String>,

    /// The rule, as the registry names it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub rule: Option<String>,

    /// The version that the schema was compared with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<i64>,
}

/// A warning that blocks nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AdviceStatus {
    /// The advice code, such as RegistryIgnoredChange.
    #[schemars(length(max = 64))]
    pub code: String,

    /// The risk and the suggested action.
    #[schemars(length(max = 1024))]
    pub message: String,

    /// The location in the schema, such as /fields/1. Absent for the schema as a whole.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512))]
    pub path: Option<String>,
}

impl AdviceStatus {
    /// None for a code of another release.
    pub(crate) fn code(&self) -> Option<Code> {
        self.code.parse().ok()
    }
}

impl Acknowledgement {
    /// The path that stands for every path.
    pub(crate) const ANY_PATH: &str = "*";

    /// None for a misspelt code.
    pub(crate) fn code(&self) -> Option<Code> {
        self.code.parse().ok()
    }

    /// Whether it silences the warning with this code and path.
    pub(crate) fn covers(&self, code: Code, path: Option<&str>) -> bool {
        self.code() == Some(code) && self.path.as_deref().is_none_or(|own| own == Self::ANY_PATH || Some(own) == path)
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::incompatible(LevelVerdict::Incompatible, [Level::Full, Level::FullTransitive])]
    #[case::compatible(LevelVerdict::Compatible, [Level::Backward, Level::Forward])]
    fn verdict_at_one_level_determines_the_implied_levels(#[case] known: LevelVerdict, #[case] others: [Level; 2]) {
        let told = LevelVerdicts::from([LevelVerdict::Unknown; 7]).or(Level::Full, known);
        let known_levels = Level::ALL.into_iter().filter(|level| told.of(*level) == known && *level != Level::None);
        let expected = Level::ALL.into_iter().filter(|level| *level == Level::Full || others.contains(level));
        assert!(known_levels.eq(expected), "{told:?}");
    }
}
