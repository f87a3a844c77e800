//! The table of validation keywords.

use crate::schema::json;
use crate::schema::json::Dialect::{self, Four, Later, Seven, Six};
use Holds::{Named, Schemas, Set, Value};

pub(crate) struct Keyword {
    /// The type that the keyword constrains. `None` if it applies to all types.
    pub of: Option<&'static str>,
    /// The first draft that has the keyword.
    pub since: Dialect,
    pub holds: Holds,
    /// Whether the registry notices that the keyword was added.
    pub is_seen: bool,
}

/// The shape of a keyword's value.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Holds {
    /// A schema, or a list of them.
    Schemas,
    /// Schemas by name, or lists of names by name.
    Named,
    /// A list in any order.
    Set,
    /// Any other JSON value.
    Value,
}

pub(crate) fn keyword(name: &str) -> Option<Keyword> {
    let (of, since, holds, is_seen) = match name {
        "type" => (None, Four, Set, false),
        "enum" => (None, Four, Set, true),
        "const" => (None, Six, Value, true),
        "allOf" | "anyOf" | "oneOf" | "not" => (None, Four, Schemas, false),
        "if" | "then" | "else" => (None, Seven, Schemas, false),
        // The target of these references depends on the evaluation path, so they are compared as text.
        "$recursiveRef" | "$dynamicRef" => (None, Later, Value, false),

        "properties" | "patternProperties" | "dependencies" => (Some("object"), Four, Named, false),
        "dependentRequired" | "dependentSchemas" => (Some("object"), Later, Named, false),
        "additionalProperties" => (Some("object"), Four, Schemas, false),
        "propertyNames" => (Some("object"), Six, Schemas, false),
        "unevaluatedProperties" => (Some("object"), Later, Schemas, false),
        "required" => (Some("object"), Four, Set, false),
        "minProperties" | "maxProperties" => (Some("object"), Four, Value, true),

        "items" | "additionalItems" => (Some("array"), Four, Schemas, false),
        "contains" => (Some("array"), Six, Schemas, false),
        "prefixItems" | "unevaluatedItems" => (Some("array"), Later, Schemas, false),
        "minItems" | "maxItems" | "uniqueItems" => (Some("array"), Four, Value, true),
        // These keywords have no effect without `contains`.
        "minContains" | "maxContains" => (None, Later, Value, false),

        "minimum" | "maximum" | "exclusiveMinimum" | "exclusiveMaximum" | "multipleOf" => {
            (Some("number"), Four, Value, true)
        }
        "minLength" | "maxLength" | "pattern" => (Some("string"), Four, Value, true),
        "format" => (Some("string"), Four, Value, false),
        _ => return None,
    };
    Some(Keyword { of, since, holds, is_seen })
}

pub(crate) fn constrains(name: &str) -> bool {
    keyword(name).is_some()
}

/// Whether a schema accepts every value: `true` or `{}`.
pub(crate) fn is_anything(value: &json::Value<'_>) -> bool {
    match value {
        json::Value::Bool(is) => *is,
        json::Value::Object(object) => !object.iter().any(|(name, _)| constrains(name) || name == "$ref"),
        _ => false,
    }
}
