//! Subject naming, deletion policies and overrides.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::vocabulary::Level;

/// Derives the subject as a Kafka serializer does.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(extend("x-kubernetes-validations" = [{
    "rule": "has(self.topic) == (self.strategy != 'RECORD_NAME')",
    "message": "topic is required for TOPIC_NAME and TOPIC_RECORD_NAME, and not allowed for RECORD_NAME",
}]))]
pub struct SubjectNaming {
    #[serde(default)]
    /// TOPIC_NAME (default) gives topic-value or topic-key. RECORD_NAME gives the record name, and TOPIC_RECORD_NAME
    /// gives topic-record.
    pub strategy: NamingStrategy,
    /// The Kafka topic.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 249), regex(pattern = crate::api::common::DATA_KEY))]
    pub topic: Option<String>,
    #[serde(default)]
    /// VALUE (default) or KEY.
    pub role: RecordRole,
    /// The full record name. Unset: the name of the Avro type, of the first Protobuf message, or the JSON Schema title.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 512))]
    pub record: Option<String>,
}

/// A subject name strategy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum NamingStrategy {
    /// The topic and the role.
    #[default]
    TopicName,
    /// The full record name.
    RecordName,
    /// The topic and the full record name.
    TopicRecordName,
}

/// The part of a Kafka record that a schema describes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum RecordRole {
    /// The key.
    Key,
    /// The value.
    #[default]
    Value,
}

/// The effect of deleting a Schema.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum DeletionPolicy {
    /// The subject is kept.
    #[default]
    Retain,
    /// The subject is deleted, but its ids still resolve.
    SoftDelete,
    /// The subject and its ids are deleted permanently.
    HardDelete,
}

/// The effect of deleting a SubjectConfig.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum ConfigDeletionPolicy {
    /// The settings are kept.
    #[default]
    Retain,
    /// The subject inherits its settings again.
    Reset,
}

/// Permission for one breaking change.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Override {
    /// The fingerprint of the new schema.
    #[schemars(length(min = 1, max = 128))]
    pub fingerprint: String,
    /// The fingerprint of the latest version.
    #[schemars(length(min = 1, max = 128))]
    pub replaces_fingerprint: String,
    /// Why the change is safe. Recorded in status and in an event.
    #[schemars(length(min = 1, max = 512))]
    pub reason: String,
}

/// The record of an override.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OverrideStatus {
    /// The override as declared.
    #[serde(flatten)]
    pub request: Override,
    /// The version that it registered. Absent while it is in progress.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<i64>,
    /// The level to restore. Present only while the subject's level may be NONE.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub restore_level: Option<Level>,
    /// Whether that level was inherited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inherited: Option<bool>,
    /// The blocking consumers that the change broke, as namespace/name. The first 10.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10), extend("items" = {"description": "A SchemaConsumer.", "type": "string", "maxLength": 317}))]
    pub consumers: Vec<String>,
    /// The number of those consumers, including those that are not listed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub consumer_count: Option<i64>,
}
