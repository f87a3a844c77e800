//! The declared properties of an object, and its rule for undeclared ones.

use super::access::members;
use super::vocabulary::is_anything;
use crate::schema::json::{Object, Value};

/// Whether an object lists a property.
pub(crate) fn declares(object: &Object<'_>, property: &str) -> bool {
    members(object, "properties").is_some_and(|properties| properties.has(property))
}

/// An object's rule for undeclared properties.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Rest {
    Free,
    Refused,
    Covered,
}

impl Rest {
    pub(crate) fn of(object: &Object<'_>) -> Rest {
        let rest = object.get("additionalProperties").or_else(|| object.get("unevaluatedProperties"));
        match rest {
            None => Rest::Free,
            Some(Value::Bool(false)) => Rest::Refused,
            Some(value) if is_anything(value) => Rest::Free,
            Some(_) => Rest::Covered,
        }
    }
}
