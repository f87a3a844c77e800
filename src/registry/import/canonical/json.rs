//! JSON as Java's Jackson writes it.

use crate::schema::json_text::{Json, Value};

/// Bounds the recursion, which follows references too.
pub(super) const MAX_DEPTH: usize = 200;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Keys {
    Sorted,
    AsWritten,
}

pub(super) fn canonical(text: &str) -> Option<String> {
    Some(print(&Json::read_strictly(text, MAX_DEPTH).ok()?, Keys::Sorted))
}

pub(super) fn print(json: &Json<'_>, keys: Keys) -> String {
    match &json.value {
        Value::Null => "null".to_owned(),
        Value::Bool(value) => value.to_string(),
        Value::Number(number) if json.as_whole_number().is_some() => (*number).to_owned(),
        Value::Number(number) => java_double(number),
        Value::Text(text) => quoted(text),
        Value::List(items) => list(items.iter().map(|item| print(item, keys)).collect()),
        Value::Object(members) => {
            let mut members: Vec<_> = members.iter().map(|member| (&*member.key, print(&member.json, keys))).collect();
            if keys == Keys::Sorted {
                members.sort();
            }
            object(members)
        }
    }
}

pub(super) fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

pub(super) fn list(items: Vec<String>) -> String {
    format!("[{}]", items.join(","))
}

pub(super) fn object(members: Vec<(&str, String)>) -> String {
    let members: Vec<_> = members.into_iter().map(|(key, value)| format!("{}:{value}", quoted(key))).collect();
    format!("{{{}}}", members.join(","))
}

/// As `Double.toString` writes a number.
pub(super) fn java_double(number: &str) -> String {
    let Ok(value) = number.parse::<f64>() else { return number.to_owned() };
    if value == 0.0 || (1e-3..1e7).contains(&value.abs()) {
        return format!("{value:?}");
    }
    let scientific = format!("{value:E}");
    if scientific.contains('.') { scientific } else { scientific.replace('E', ".0E") }
}
