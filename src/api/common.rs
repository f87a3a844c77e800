//! Types shared by all kinds: object references, conditions and annotation names.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Condition;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

/// The API group of every kind.
pub const GROUP: &str = "schemaregistrar.dev";

/// Pauses reconciling of a resource, with any value except `false`.
pub const PAUSED_ANNOTATION: &str = "schemaregistrar.dev/paused";

/// A new value triggers an immediate reconcile.
pub const RECONCILE_ANNOTATION: &str = "schemaregistrar.dev/reconcile-requested-at";

/// A new value accepts the current content of a registry that was wiped, restored or replaced.
pub(crate) const ACCEPT_IDENTITY_ANNOTATION: &str = "schemaregistrar.dev/accept-identity";

/// Lists the ids that are gone on purpose.
pub(crate) const DELETED_IDS_ANNOTATION: &str = "schemaregistrar.dev/deleted-ids";

/// A Secret is used as a credential only if it has this label with the value `true`.
pub(crate) const CREDENTIALS_LABEL: &str = "schemaregistrar.dev/credentials";

/// A Kubernetes object name. It has no slash, so it cannot address another namespace.
pub(super) const OBJECT_NAME: &str = r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$";

/// A key of a Secret or ConfigMap.
pub(super) const DATA_KEY: &str = r"^[-._a-zA-Z0-9]+$";

/// An object in the same namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LocalRef {
    /// The name of the object, in the namespace of this resource.
    #[schemars(length(min = 1, max = 253), regex(pattern = OBJECT_NAME))]
    pub name: String,
}

/// One key of a Secret or ConfigMap in the same namespace.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct KeyRef {
    /// The name of the object, in the namespace of this resource.
    #[schemars(length(min = 1, max = 253), regex(pattern = OBJECT_NAME))]
    pub name: String,
    /// The key that holds the value.
    #[schemars(length(min = 1, max = 253), regex(pattern = DATA_KEY))]
    pub key: String,
}

/// A reference to a registry resource.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct RegistryRef {
    /// SchemaRegistry (default) or ClusterSchemaRegistry.
    #[serde(default)]
    pub kind: RegistryKind,
    /// The name of the registry resource. Default: default.
    #[serde(default = "default_registry_name")]
    #[schemars(length(min = 1, max = 253), regex(pattern = OBJECT_NAME))]
    pub name: String,
}

/// The kinds of registry resource.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
pub enum RegistryKind {
    /// A registry of the same namespace.
    #[default]
    SchemaRegistry,
    /// A registry that is shared between namespaces.
    ClusterSchemaRegistry,
}

impl Default for RegistryRef {
    fn default() -> Self {
        RegistryRef { kind: RegistryKind::default(), name: default_registry_name() }
    }
}

fn default_registry_name() -> String {
    "default".to_owned()
}

/// The OpenAPI schema of a list of metav1 conditions, keyed by type.
pub fn conditions_schema(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "array",
        "maxItems": 16,
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": ["type"],
        "items": {
            "description": "One aspect of the resource's state.",
            "type": "object",
            "required": ["type", "status", "lastTransitionTime", "reason", "message"],
            "properties": {
                "type": {
                    "description": "The condition type, such as Ready, Compatible, Stalled, Reconciling or Drifted.",
                    "type": "string",
                    "maxLength": 316,
                },
                "status": {
                    "description": "True, False or Unknown.",
                    "type": "string",
                    "enum": ["True", "False", "Unknown"],
                },
                "reason": {
                    "description": "The machine-readable reason for the status.",
                    "type": "string",
                    "minLength": 1,
                    "maxLength": 1024,
                    "pattern": "^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$",
                },
                "message": {
                    "description": "A one-line explanation, with the action to take.",
                    "type": "string",
                    "maxLength": 32768,
                },
                "observedGeneration": {
                    "description": "The generation of the resource that the condition describes.",
                    "type": "integer",
                    "format": "int64",
                    "minimum": 0,
                },
                "lastTransitionTime": {
                    "description": "When the status last changed.",
                    "type": "string",
                    "format": "date-time",
                    "maxLength": 64,
                },
            },
        },
    })
}

/// The OpenAPI schema of a list of RFC 3339 timestamps.
pub fn times_schema(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "array",
        "maxItems": 8,
        "items": {
            "description": "A timestamp.",
            "type": "string",
            "format": "date-time",
            "maxLength": 64,
        },
    })
}

/// The condition types.
pub mod condition {
    /// Whether the registry matches the spec.
    pub const READY: &str = "Ready";
    /// Whether the spec passes the effective level.
    pub const COMPATIBLE: &str = "Compatible";
    /// A user has to act. Present only while true.
    pub const STALLED: &str = "Stalled";
    /// The operator is working or retrying. Present only while true.
    pub const RECONCILING: &str = "Reconciling";
    /// Another client registered a newer version. Present only while true.
    pub const DRIFTED: &str = "Drifted";
    /// The resource is Stalled only because a wait has lasted too long. Present only while true.
    pub(crate) const DEADLINE_EXCEEDED: &str = "DeadlineExceeded";
    /// Whether a consumer's pods read with its schema. Present only with `spec.pods`.
    pub(crate) const ROLLED_OUT: &str = "RolledOut";
    /// Whether the last attempt to back up the registry succeeded. Present only with `spec.backup`.
    pub(crate) const BACKED_UP: &str = "BackedUp";
    /// Whether the matching subjects have their levels. Present only with `spec.levels`.
    pub(crate) const LEVELS_APPLIED: &str = "LevelsApplied";
    /// Whether every known id still stands for its schema.
    pub(crate) const IDS_INTACT: &str = "IdsIntact";
    /// Holds the record of a loss as JSON. Present only while true.
    pub(crate) const LOSS_RECORDED: &str = "LossRecorded";
    /// The registry's certificate is not verified. Present only while true.
    pub(crate) const INSECURE: &str = "Insecure";
}

/// Finds a condition by type.
pub fn find_condition<'a>(conditions: &'a [Condition], condition_type: &str) -> Option<&'a Condition> {
    conditions.iter().find(|condition| condition.type_ == condition_type)
}
