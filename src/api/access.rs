//! The access rules of a shared registry.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::vocabulary::{Level, Mode};

/// Grants some namespaces the right to manage some subjects.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AccessRule {
    /// The namespaces that the rule applies to. An empty selector matches all.
    pub namespace_selector: NamespaceSelector,
    /// Subject patterns, with an asterisk for any text and ? for one character. {namespace} stands for the resource's
    /// namespace; separate it with a dot, slash, colon or underscore, and put no wildcard before it. Patterns are relative
    /// to spec.context; another context must be spelled out. Unset: all subjects of that context.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 1024)))]
    pub subjects: Option<Vec<String>>,
    /// The kinds that the rule grants: Schema, SubjectConfig, SchemaConsumer. Unset: Schema and SubjectConfig. A
    /// SchemaConsumer needs a rule only for allow.block.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 3))]
    pub resources: Option<Vec<ManagedKind>>,
    /// The values that those resources may declare.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow: Option<Allow>,
}

/// The values that an access rule permits.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Allow {
    /// The permitted compatibility levels. compatibilityGroup weakens the check, and needs NONE here. Unset: all,
    /// but no write may loosen a subject to below spec.global, or below the level of a Schema in another namespace.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 7))]
    pub levels: Option<Vec<Level>>,
    /// The permitted values of compatibilityPolicy besides STRICT. LENIENT also permits LOGICAL and LOGICAL_V3, which
    /// include it. Unset: these three are permitted only if the level NONE is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 4), extend("items" = {"type": "string", "enum": ["STRICT", "LENIENT", "LOGICAL", "LOGICAL_V3"]}))]
    pub compatibility_policies: Option<Vec<String>>,
    /// The permitted subject modes. Unset: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 5))]
    pub modes: Option<Vec<Mode>>,
    /// The permitted deletion policies besides Retain. Unset: SoftDelete and Reset.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 4))]
    pub deletion_policies: Option<Vec<AnyDeletionPolicy>>,
    #[serde(rename = "override")]
    /// Whether a Schema may use spec.override. Unset: no.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub overrides: Option<bool>,
    /// Whether a SchemaConsumer may block the changes of a Schema in another namespace. The rule must list SchemaConsumer
    /// in resources. Unset: no.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub block: Option<bool>,
}

/// A kind of resource that names a subject.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum ManagedKind {
    /// A Schema.
    #[default]
    Schema,
    /// A SubjectConfig.
    SubjectConfig,
    /// A SchemaConsumer.
    SchemaConsumer,
}

/// A deletion policy of either kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum AnyDeletionPolicy {
    /// Leaves the registry unchanged.
    #[default]
    Retain,
    /// Soft-deletes the subject.
    SoftDelete,
    /// Permanently deletes the subject.
    HardDelete,
    /// Restores the inherited settings.
    Reset,
}

/// A Kubernetes label selector.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct NamespaceSelector {
    /// Labels that the namespace must have. Use kubernetes.io/metadata.name to select by name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(extend("maxProperties" = 256, "additionalProperties" = {"type": "string", "maxLength": 4096}))]
    pub match_labels: Option<BTreeMap<String, String>>,
    /// Further requirements, all of which must hold.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16))]
    pub match_expressions: Option<Vec<LabelRequirement>>,
}

/// A requirement on one label.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LabelRequirement {
    /// The label key.
    #[schemars(length(max = 317))]
    pub key: String,
    /// In, NotIn, Exists or DoesNotExist.
    pub operator: LabelOperator,
    /// The values for In and NotIn.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 256), inner(length(min = 1, max = 63)))]
    pub values: Option<Vec<String>>,
}

/// The operator of a label requirement.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum LabelOperator {
    /// The label has one of the values.
    #[default]
    In,
    /// The label is absent or has another value.
    NotIn,
    /// The label is present.
    Exists,
    /// The label is absent.
    DoesNotExist,
}
