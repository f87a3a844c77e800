//! What consumers mean for a producer: their enforcement, and their summary in a Schema's status.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The effect of a consumer on a change that breaks it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum Enforcement {
    /// The change is registered, and reported to both sides.
    #[default]
    Warn,
    /// The change is not registered.
    Block,
}

/// The effect of a blocking consumer on a change that may break it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum WhenUnsure {
    /// The change is registered, with advice.
    #[default]
    Warn,
    /// The change is not registered.
    Hold,
}

/// The declared consumers of a subject.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ConsumersStatus {
    /// The consumers that the pending or the last change breaks, blocking ones first. Includes those that hold the
    /// change because they cannot be evaluated, are not rolled out or are missing. At most 10.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 10))]
    pub broken: Vec<BrokenConsumer>,
    /// The number of broken consumers, including those that are not listed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub broken_count: Option<i64>,
    /// The number of SchemaConsumers of the subject.
    pub count: i64,
}

/// A consumer that a change breaks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct BrokenConsumer {
    /// The SchemaConsumer, as namespace/name.
    #[schemars(length(max = 317))]
    pub consumer: String,
    /// How to reach its team.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub contact: Option<String>,
    /// Block if it holds the change, and otherwise Warn.
    pub enforcement: Enforcement,
    /// The first affected field in the consumer's schema. Absent for the schema as a whole.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 512))]
    pub field: Option<String>,
    /// How the change breaks it.
    #[schemars(length(max = 1024))]
    pub message: String,
}
