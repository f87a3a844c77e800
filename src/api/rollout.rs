//! The pods of a consumer, and the record of which text they read with.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use super::access::LabelRequirement;

/// The pods of the application.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ConsumerPods {
    /// Selects every pod of the application in this namespace, whatever its version.
    pub selector: PodSelector,
    /// Selects those of them that read with this schema, for example by a version label. If the schema changes and this
    /// selector does not, only pods that are created afterwards from a new pod template count. Unset: all of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub current: Option<PodSelector>,
    /// For how long one current pod must have been Ready, or have succeeded. That counts once the last old pod has
    /// gone. Set it to the time in which a rollout may still be undone. Default: 300.
    #[serde(default = "default_min_ready_seconds")]
    #[schemars(range(min = 0, max = 604_800))]
    pub min_ready_seconds: i32,
}

fn default_min_ready_seconds() -> i32 {
    300
}

/// A Kubernetes label selector.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PodSelector {
    /// Labels that the pod must have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("maxProperties" = 16, "additionalProperties" = {"type": "string", "maxLength": 63}))]
    pub match_labels: Option<BTreeMap<String, String>>,
    /// Further requirements, all of which must hold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16))]
    pub match_expressions: Option<Vec<LabelRequirement>>,
}

/// What the operator has seen of a consumer's rollouts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RolloutStatus {
    /// The last 10 combinations of schema and spec.pods.current, oldest first. The newest one that matches a pod says
    /// which schema that pod reads with.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub declarations: Vec<PodDeclaration>,
    /// Present if a pod of another schema was seen since the last rollout.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_pods: Option<EarlierPods>,
    /// The fingerprint of the schema that was last rolled out. It is removed when a pod of another schema runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub rolled_out: Option<String>,
    /// The schema that was last rolled out, and those declared since, at most 10. A change to other fields than theirs
    /// does not wait for the rollout.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub schemas: Vec<DeclaredSchema>,
    /// When the first current pod succeeded. Present only while the rollout is awaited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "time_schema")]
    pub succeeded_at: Option<Time>,
}

/// A schema that the application may read with.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DeclaredSchema {
    /// The names and aliases of its fields at any depth, or their numbers in Protobuf. Absent if they are unknown or too
    /// many.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 1000), inner(length(max = 128)))]
    pub fields: Option<Vec<String>>,
    /// A hash of the schema, its imports and its references.
    #[schemars(length(max = 128))]
    pub fingerprint: String,
    /// Whether it was rolled out, and no pod of an older or unknown schema has run since.
    pub rolled_out: bool,
}

/// The pods of other schemas than the declared one.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct EarlierPods {
    /// When the operator saw that none is left. Absent while one can run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "time_schema")]
    pub gone_at: Option<Time>,
    /// Whether one of them can still run.
    pub running: bool,
}

/// The schema that some pods read with.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PodDeclaration {
    /// Only pods that were created after this time match.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "time_schema")]
    pub created_after: Option<Time>,
    /// The revisions of the pod template that ran an earlier schema. Their pods do not match, however new they are.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), inner(length(max = 63)))]
    pub earlier_templates: Vec<String>,
    /// The selector of those pods.
    pub current: PodSelector,
    /// A hash of the schema, its imports and its references.
    #[schemars(length(max = 128))]
    pub fingerprint: String,
    /// The last revisions of the pod template that were seen to run this schema.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 8), inner(length(max = 63)))]
    pub templates: Vec<String>,
}

pub(super) fn time_schema(_: &mut SchemaGenerator) -> Schema {
    json_schema!({"type": "string", "format": "date-time", "maxLength": 64})
}
