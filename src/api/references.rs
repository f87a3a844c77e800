//! The inputs of a `Schema` that live elsewhere: referenced schemas, and text in a ConfigMap.

use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Serialize};

use super::common::{KeyRef, LocalRef};

/// The location of the schema text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct SchemaSource {
    /// The ConfigMap key with the text. Editing it has the same effect as editing spec.schema.
    pub config_map_key_ref: KeyRef,
}

/// Another schema that this schema uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [
    {"rule": "has(self.schemaRef) != has(self.subject)", "message": "set exactly one of schemaRef and subject"},
    {
        "rule": "has(self.version) == has(self.subject)",
        "message": "subject needs a version (a number or latest); schemaRef must not have one",
    },
]))]
pub struct SchemaReference {
    /// The name used in the schema text. It is the full type name (Avro), import path (Protobuf) or $ref (JSON Schema).
    #[schemars(length(min = 1, max = 1024))]
    pub name: String,
    /// A Schema in the same namespace and registry. This Schema waits until that one is Ready.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schema_ref: Option<LocalRef>,
    /// A subject in the registry, as an alternative to schemaRef.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 1024))]
    pub subject: Option<String>,
    /// The version of the subject: a number without quotes, or latest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "version_schema")]
    pub version: Option<IntOrString>,
    /// When to use a newer version of a schemaRef or latest reference. OnOwnChange (default): the next time this schema
    /// changes. Always: immediately. A Schema then registers a new version, if that is compatible. A SchemaConsumer no
    /// longer protects that type.
    #[serde(default)]
    pub follow: Follow,
}

/// The schema of a reference's version. Not a CEL rule: its estimated cost on an int-or-string in a list exceeds the
/// API server's budget.
fn version_schema(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "x-kubernetes-int-or-string": true,
        "minimum": 1,
        "maximum": i32::MAX,
        "pattern": "^latest$",
    })
}

/// When a reference moves to a newer version.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Follow {
    /// The next time the referring schema changes.
    #[default]
    OnOwnChange,
    /// As soon as the newer version exists.
    Always,
}

/// A reference, resolved to a version.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ReferenceStatus {
    /// The name used in the schema text.
    #[schemars(length(max = 1024))]
    pub name: String,
    /// The referenced subject.
    #[schemars(length(max = 2048))]
    pub subject: String,
    /// The referenced version.
    pub version: i64,
    /// The registry's id of that version.
    pub id: i64,
}

/// A Schema that this schema's new version would break.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BrokenDependent {
    /// The first violation.
    #[schemars(length(max = 1024))]
    pub message: String,
    /// The name of the Schema. Absent if it is in another namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 253))]
    pub name: Option<String>,
    /// The subject of the Schema.
    #[schemars(length(max = 1024))]
    pub subject: String,
}
