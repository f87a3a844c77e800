//! `SchemaConsumer`: the schema with which one application reads a subject.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use kube::{CustomResource, KubeSchema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::common::{RegistryRef, conditions_schema};
use super::enforcement::{Enforcement, WhenUnsure};
use super::references::{ReferenceStatus, SchemaReference, SchemaSource};
use super::rollout::{ConsumerPods, RolloutStatus};
use super::schema::AdviceStatus;
use super::vocabulary::{Level, SchemaType};

/// The schema with which one application reads a subject.
#[derive(CustomResource, KubeSchema, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[kube(
    group = "schemaregistrar.dev",
    version = "v1alpha1",
    kind = "SchemaConsumer",
    namespaced,
    status = "SchemaConsumerStatus",
    shortname = "rconsumer",
    category = "registrar",
    doc = "The schema with which one application reads a subject. It never writes to a registry.",
    printcolumn(name = "Ready", type_ = "string", json_path = ".status.conditions[?(@.type==\"Ready\")].status"),
    printcolumn(name = "Subject", type_ = "string", json_path = ".status.subject"),
    printcolumn(name = "Versions", type_ = "string", json_path = ".status.checkedVersions"),
    printcolumn(name = "Enforcement", type_ = "string", json_path = ".status.enforcement"),
    printcolumn(name = "Holds", type_ = "string", json_path = ".status.waitingChange.field"),
    printcolumn(name = "Reason", type_ = "string", json_path = ".status.conditions[?(@.type==\"Ready\")].reason"),
    printcolumn(name = "Age", type_ = "date", json_path = ".metadata.creationTimestamp"),
    printcolumn(name = "Rollout", type_ = "string", json_path = ".status.conditions[?(@.type==\"RolledOut\")].reason"),
    printcolumn(name = "Registry", type_ = "string", json_path = ".spec.registryRef.name", priority = 1),
    printcolumn(name = "Contact", type_ = "string", json_path = ".spec.contact", priority = 1),
    printcolumn(
        name = "Message",
        type_ = "string",
        json_path = ".status.conditions[?(@.type==\"Ready\")].message",
        priority = 1
    )
)]
#[x_kube(
    validation = (
        "(has(self.schema) ? 1 : 0) + (has(self.schemaFrom) ? 1 : 0) + (has(self.version) ? 1 : 0) == 1",
        "set exactly one of schema, schemaFrom and version"
    ),
    validation = (
        "!has(self.version) || !has(self.references) || size(self.references) == 0",
        "a registered version has its own references; remove references, or set schema instead of version"
    ),
    validation = (
        "!has(self.version) || !has(self.imports) || size(self.imports) == 0",
        "a registered version has its own references; remove imports, or set schema instead of version"
    )
)]
#[serde(rename_all = "camelCase")]
pub struct SchemaConsumerSpec {
    /// The registry of the subject. Default: the SchemaRegistry named default in the same namespace.
    #[serde(default)]
    pub registry_ref: RegistryRef,

    /// The subject that the application reads, such as orders-value. No Schema needs to own it. Unset: the name of this
    /// resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub subject: Option<String>,

    /// The format of the schema: AVRO, JSON or PROTOBUF. Default: AVRO. Not used with version.
    #[serde(default)]
    pub schema_type: SchemaType,

    /// The schema that the application reads with, at most 524,288 characters. It may hold only the fields that the
    /// application uses.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[schemars(length(max = 524288))]
    pub schema: String,

    /// Reads the text from a ConfigMap. Set exactly one of schema, schemaFrom and version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema_from: Option<SchemaSource>,

    /// The registered version of the subject that the application reads with. It then counts as using all its fields.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = i32::MAX))]
    pub version: Option<i32>,

    /// Other schemas that the text uses, at most 100, as on a Schema.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100), extend("x-kubernetes-list-type" = "map", "x-kubernetes-list-map-keys" = ["name"]))]
    pub references: Vec<SchemaReference>,

    /// The application's own copies of other schemas, at most 100. List all that the text uses, directly or not, and
    /// each after those that it uses. Unlike references, they need not be in the registry.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100))]
    pub imports: Vec<ImportedSchema>,

    /// The oldest version that is still in the application's data. Unset: the latest version, or all versions under a
    /// transitive level.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = i32::MAX))]
    pub oldest_version: Option<i32>,

    /// The effect on a change that breaks this consumer. Unset or Block: it is not registered until this consumer is
    /// updated or deleted. Warn: it is registered and reported.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub enforcement: Option<Enforcement>,

    /// With Block, the effect on a change that may break this consumer. An example is a Protobuf field that gets another
    /// name. Unset or Warn: it is registered with the advice MayBreakConsumer. Hold: it is not registered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub when_unsure: Option<WhenUnsure>,

    /// The application's pods. With Block, an edit of the schema then releases a change only once it is rolled out.
    /// Unset: an edit takes effect at once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pods: Option<ConsumerPods>,

    /// How to reach the application's team, such as a chat channel. It is shown to the producer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 128))]
    pub contact: Option<String>,
}

impl SchemaConsumerSpec {
    /// The enforcement that the consumer has where it may block.
    pub(crate) fn enforcement(&self) -> Enforcement {
        self.enforcement.unwrap_or(Enforcement::Block)
    }
}

/// A schema that a consumer's text uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ImportedSchema {
    /// The name by which it is used. That is the full name of an Avro type, the path of a Protobuf import, or a JSON $ref.
    #[schemars(length(min = 1, max = 1024))]
    pub name: String,
    /// Its text, in the consumer's format.
    #[schemars(length(min = 1, max = 524288))]
    pub schema: String,
}

/// Whether the consumer can read the subject.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SchemaConsumerStatus {
    /// The generation that the status describes; -1 before the first reconcile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub observed_generation: Option<i64>,

    /// The UID of the object that this status was written for. It differs if the status was restored from a backup.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub observed_uid: Option<String>,

    /// The resolved subject.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub subject: Option<String>,

    /// The subject that the consumer reads, if its own is an alias.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1024))]
    pub alias_of: Option<String>,

    /// The latest version of the subject when last read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub latest_version: Option<i64>,

    /// The registry's id of the latest version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<i64>,

    /// The registry's accept-identity annotation when that id was read, or empty if it had none. With this field, the
    /// operator keeps the id from being issued again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub registry_epoch: Option<String>,

    /// The subject's level. Present only if it selects the checked versions, because spec.oldestVersion is unset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,

    /// The versions whose data the consumer was checked against, such as 3, or 1, 2, 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256))]
    pub checked_versions: Option<String>,

    /// A hash of the consumer's schema text that ignores formatting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub fingerprint: Option<String>,

    /// The versions that the references of that text resolve to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 100))]
    pub references: Vec<ReferenceStatus>,

    /// The enforcement in effect. It is also Warn if no access rule lets the consumer block, or if
    /// this cluster does not write to the registry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub enforcement: Option<Enforcement>,

    /// The data that the consumer cannot read, newest version first. The first 10.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub problems: Vec<ReadProblemStatus>,

    /// The change to the subject that is not registered, because it would break this consumer. Also set if this
    /// consumer holds a change because it cannot be evaluated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting_change: Option<WaitingChange>,

    /// What the operator has seen of the pods. Present only with spec.pods.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rollout: Option<RolloutStatus>,

    /// Warnings, such as fields that the consumer would never receive. A long list is truncated.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32))]
    pub advice: Vec<AdviceStatus>,

    /// Ready is always present after the first reconcile. Stalled (a user has to act), DeadlineExceeded (a wait has lasted
    /// too long) and Reconciling (in progress) are present while true. RolledOut is present with spec.pods.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "conditions_schema")]
    pub conditions: Vec<Condition>,
}

/// Data of one version that a consumer cannot read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReadProblemStatus {
    /// The field in the consumer's schema, such as customer.id. Absent for the schema as a whole.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512))]
    pub field: Option<String>,
    /// How to change the consumer.
    #[schemars(length(max = 512))]
    pub fix: String,
    /// What goes wrong.
    #[schemars(length(max = 1024))]
    pub message: String,
    /// The newest version with this problem.
    pub version: i64,
}

/// A change that waits for a consumer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct WaitingChange {
    /// The first affected field in the consumer's schema, or (root).
    #[schemars(length(max = 512))]
    pub field: String,
    /// The fingerprint of the waiting schema, as in status.candidate of its Schema.
    #[schemars(length(max = 128))]
    pub fingerprint: String,
    /// How the change would break the consumer, and what to do.
    #[schemars(length(max = 1024))]
    pub message: String,
}
