//! The record of a write that the registry may still store.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::rollout::time_schema;
use super::vocabulary::Level;

/// A write that has got no answer. Without a fingerprint, a level and settings, it removed the level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct UnansweredWrite {
    /// When its last request failed, or was about to be sent.
    #[schemars(schema_with = "time_schema")]
    pub failed_at: Time,
    /// The fingerprint of the schema that was sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub fingerprint: Option<String>,
    /// The level that was sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,
    /// Whether a read has shown it since. Another copy may still follow.
    pub seen: bool,
    /// The mode or the other settings that were sent without a level. A long value is replaced by its hash.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("maxProperties" = 32, "additionalProperties" = {"type": "string", "maxLength": 128}))]
    pub settings: Option<BTreeMap<String, String>>,
    /// The fingerprint of the text alone, if that differs. It has imported type names in full, and no metadata or rules.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub text_fingerprint: Option<String>,
}
