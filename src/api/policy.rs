//! The policies of a registry: standards that a new version must meet.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::access::NamespaceSelector;
use super::enforcement::Enforcement;
use super::vocabulary::{Level, SchemaType};
use crate::codes;

/// The levels that `minimumLevel` accepts. NONE would make a rule that does nothing.
const LEVELS: [&str; 6] =
    ["BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"];

/// The fields of a policy that declare rules.
pub(crate) const RULE_FIELDS: [&str; 7] =
    ["minimumLevel", "schemaTypes", "failOn", "require", "fieldNames", "fields", "tags"];

fn rule_names() -> Vec<&'static str> {
    RULE_FIELDS.into_iter().chain(Requirement::ALL.map(Requirement::as_str)).chain(codes::for_policies()).collect()
}

/// The API server may drop a misspelt field, which would leave a policy that does nothing.
fn has_a_rule() -> serde_json::Value {
    let rule = RULE_FIELDS.map(|field| format!("has(self.{field})")).join(" || ");
    let message = format!("a policy needs a rule; add one of {}", RULE_FIELDS.join(", "));
    serde_json::json!([{"rule": rule, "message": message}])
}

/// Rules for the new versions of some subjects. A violation counts unless the previous version has it too.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-kubernetes-validations" = has_a_rule()))]
#[serde(rename_all = "camelCase")]
pub struct SchemaPolicy {
    /// The name by which messages refer to the policy.
    #[schemars(length(min = 1, max = 63))]
    pub name: String,
    /// Subject patterns, with an asterisk for any text and ? for one character. {namespace} stands for the Schema's
    /// namespace. They are relative to the registry's context; another context must be spelled out. Unset: all subjects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1, max = 64), inner(length(min = 1, max = 1024)))]
    pub subjects: Option<Vec<String>>,
    /// Patterns of subjects that the policy does not apply to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(min = 1, max = 1024)))]
    pub exclude_subjects: Vec<String>,
    /// Limits the policy to the Schemas of these namespaces. Unset: all namespaces.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub namespace_selector: Option<NamespaceSelector>,
    /// Warn (default): a violation is reported. Block: the change is not registered.
    #[serde(default)]
    pub enforcement: Enforcement,
    /// How to reach the policy's owners, such as a chat channel. It is shown with each violation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 128))]
    pub contact: Option<String>,
    /// A compatibility level that a change must pass too, whatever the subject's level is. No setting is written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String", extend("enum" = LEVELS))]
    pub minimum_level: Option<Level>,
    /// The permitted formats.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1, max = 3))]
    pub schema_types: Vec<SchemaType>,
    /// Advice codes that count as violations, such as RenameWithoutAlias.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1, max = 64), extend("items" = {"type": "string", "enum": codes::for_policies()}))]
    pub fail_on: Vec<String>,
    /// Documentation: types and fields have a description. EnumDefault: Avro enums have a default. NullableDefault:
    /// nullable Avro fields have a default. ExplicitAdditionalProperties: JSON objects state additionalProperties.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1, max = 16))]
    pub require: Vec<Requirement>,
    /// The style of field names: snake_case or camelCase.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub field_names: Option<NameStyle>,
    /// The fields that a schema must have at its top level.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1, max = 64), inner(length(min = 1, max = 256)))]
    pub fields: Vec<String>,
    /// The tags that fields with certain names must have, in the schema or in its metadata.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1, max = 64))]
    pub tags: Vec<RequiredTag>,
    /// The subjects that need not follow one of the rules.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 256))]
    pub exceptions: Vec<PolicyException>,
}

/// A rule that needs no settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum Requirement {
    /// Types and fields have a description.
    Documentation,
    /// Avro enums have a default.
    EnumDefault,
    /// Nullable Avro fields have a default.
    NullableDefault,
    /// JSON objects state `additionalProperties`.
    ExplicitAdditionalProperties,
}

impl Requirement {
    pub(crate) const ALL: [Requirement; 4] = [
        Requirement::Documentation,
        Requirement::EnumDefault,
        Requirement::NullableDefault,
        Requirement::ExplicitAdditionalProperties,
    ];

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Requirement::Documentation => "Documentation",
            Requirement::EnumDefault => "EnumDefault",
            Requirement::NullableDefault => "NullableDefault",
            Requirement::ExplicitAdditionalProperties => "ExplicitAdditionalProperties",
        }
    }
}

/// A style of field names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[schemars(transform = crate::api::vocabulary::leave_the_description_to_the_field)]
pub enum NameStyle {
    /// Such as `user_id`.
    #[serde(rename = "snake_case")]
    SnakeCase,
    /// Such as `userId`.
    #[serde(rename = "camelCase")]
    CamelCase,
}

/// A tag that some fields must have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
pub struct RequiredTag {
    /// Patterns of field names, with an asterisk for any text. Letter case is ignored.
    #[schemars(length(min = 1, max = 64), inner(length(min = 1, max = 256)))]
    pub fields: Vec<String>,
    /// The tag, such as PII.
    #[schemars(length(min = 1, max = 256))]
    pub tag: String,
}

/// Exempts some subjects from one rule.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct PolicyException {
    /// Subject patterns, as in the policy.
    #[schemars(length(min = 1, max = 64), inner(length(min = 1, max = 1024)))]
    pub subjects: Vec<String>,
    /// The rule, as a violation names it. The names failOn and require stand for all their entries.
    #[schemars(extend("enum" = rule_names()))]
    pub rule: String,
    /// Why the exception is needed.
    #[schemars(length(min = 1, max = 1024))]
    pub reason: String,
}
