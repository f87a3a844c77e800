//! Confluent data contracts: metadata and rule sets, in the registry's spelling.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The metadata of a data contract.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
// Server-side apply turns a granular object that loses all its keys into null, so `{}` could not clear it.
#[schemars(extend("x-kubernetes-map-type" = "atomic"))]
#[serde(rename_all = "camelCase")]
pub struct Metadata {
    /// Free-form properties, such as owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("maxProperties" = 256, "additionalProperties" = {"type": "string", "maxLength": 4096}))]
    pub properties: Option<BTreeMap<String, String>>,
    /// Tags by field path.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("maxProperties" = 256, "additionalProperties" = {"type": "array", "maxItems": 64, "items": {"type": "string", "maxLength": 256}}))]
    pub tags: Option<BTreeMap<String, Vec<String>>>,
    /// The names of sensitive properties.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256), inner(length(min = 1, max = 1024)))]
    pub sensitive: Option<Vec<String>>,
}

/// The rules of a data contract.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-kubernetes-map-type" = "atomic"))]
#[serde(rename_all = "camelCase")]
pub struct RuleSet {
    /// Rules that validate or transform records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub domain_rules: Option<Vec<ContractRule>>,
    /// Rules that convert records between versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub migration_rules: Option<Vec<ContractRule>>,
    /// Rules that apply to the serialized payload.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub encoding_rules: Option<Vec<ContractRule>>,
}

/// One rule of a data contract.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ContractRule {
    /// The unique name of the rule.
    #[schemars(length(min = 1, max = 64))]
    pub name: String,
    /// A description.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 4096))]
    pub doc: Option<String>,
    /// CONDITION or TRANSFORM.
    #[schemars(extend("enum" = ["CONDITION", "TRANSFORM"]))]
    pub kind: String,
    /// WRITE, READ or WRITEREAD; for a migration, UPGRADE, DOWNGRADE or UPDOWN.
    #[schemars(extend("enum" = ["UPGRADE", "DOWNGRADE", "UPDOWN", "WRITE", "READ", "WRITEREAD"]))]
    pub mode: String,
    #[serde(rename = "type")]
    /// The executor, such as CEL, CEL_FIELD, JSONATA or ENCRYPT.
    #[schemars(length(min = 1, max = 64))]
    pub executor: String,
    /// The field tags that the rule applies to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 256)))]
    pub tags: Option<Vec<String>>,
    /// Parameters of the executor.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("maxProperties" = 256, "additionalProperties" = {"type": "string", "maxLength": 4096}))]
    pub params: Option<BTreeMap<String, String>>,
    /// The expression.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16384))]
    pub expr: Option<String>,
    /// The action on success.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub on_success: Option<String>,
    /// The action on failure, such as ERROR or DLQ.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub on_failure: Option<String>,
    /// Whether clients skip the rule.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disabled: Option<bool>,
}
