//! Loads keywords that contain no subschema.

use crate::schema::json::error::{ParseError, wrong};
use crate::schema::json::keys::key;
use crate::schema::json::model::{Annotations, ArrayNode, Default_, Kind, NumberNode, ObjectNode, StringNode, Text};
use crate::schema::json::number::Number;
use crate::schema::json::pieces::{array, number, object_piece, string, untyped_object};
use crate::schema::json::translation::Translation;
use crate::schema::json::value::{Object, Value};

pub(super) fn of_type(name: &str) -> Result<Kind, ParseError> {
    Ok(match name {
        "string" => string(StringNode { requires_string: true, ..StringNode::default() }),
        "integer" => number(NumberNode { requires_number: true, requires_integer: true, ..NumberNode::default() }),
        "number" => number(NumberNode { requires_number: true, ..NumberNode::default() }),
        "boolean" => Kind::Boolean,
        "null" => Kind::Null,
        "array" => array(ArrayNode::open()),
        "object" => object_piece(ObjectNode::open()),
        _ => return Err(wrong(&format!("unknown type {name}"))),
    })
}

pub(super) fn dependent_required(value: &Value) -> Result<Kind, ParseError> {
    let mut node = untyped_object();
    for (name, needed) in map(value)?.iter() {
        let mut needed = names(needed)?;
        needed.sort();
        needed.dedup();
        if !needed.is_empty() {
            node.property_dependencies.push((name.into(), needed));
        }
    }
    Ok(object_piece(node))
}

/// Loads a schema's annotations. They omit `$id`.
pub(super) fn annotations(object: &Object, kind: &Kind, translation: Translation) -> Option<Box<Annotations>> {
    let mut annotations = Annotations::default();
    let mut any = false;
    for (name, value) in object.iter() {
        match name {
            "title" => annotations.title = value.as_str().map(Text::from),
            "description" => annotations.description = value.as_str().map(Text::from),
            "default" => {
                let is_dropped = matches!(value, Value::Null) && !translation.keeps_null_default
                    || matches!(kind, Kind::Reference(_)) && !translation.keeps_default_of_reference;
                annotations.default = (!is_dropped).then(|| Default_ { key: Some(key(value, Number::skema)) });
            }
            _ => continue,
        }
        any = true;
    }
    any.then(|| Box::new(annotations))
}

pub(super) fn text(value: &Value) -> Result<Text, ParseError> {
    value.as_str().map(Text::from).ok_or_else(|| wrong("expected a string"))
}

pub(super) fn list<'a, 'v>(value: &'a Value<'v>) -> Result<&'a [Value<'v>], ParseError> {
    match value {
        Value::Array(items) => Ok(items),
        _ => Err(wrong("expected a list")),
    }
}

pub(super) fn map<'a, 'v>(value: &'a Value<'v>) -> Result<&'a Object<'v>, ParseError> {
    value.as_object().ok_or_else(|| wrong("expected an object"))
}

pub(super) fn names(value: &Value) -> Result<Vec<Text>, ParseError> {
    list(value)?.iter().map(text).collect()
}

pub(super) fn boolean(value: &Value) -> Result<bool, ParseError> {
    match value {
        Value::Bool(is) => Ok(*is),
        _ => Err(wrong("expected a boolean")),
    }
}

pub(super) fn any_number(value: &Value) -> Result<Number, ParseError> {
    match value {
        Value::Number(text) => Ok(Number::skema(text)),
        _ => Err(wrong("expected a number")),
    }
}

/// Converts a number as Java's `Number.intValue()` does, truncating fractions.
pub(super) fn int(value: &Value) -> Result<i32, ParseError> {
    any_number(value).map(|number| number.int())
}
