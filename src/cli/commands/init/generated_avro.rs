//! Matches Avro files with what their generated Java classes have registered. No IO.
//!
//! Such a text has every named type inlined, and with `stringType=String` a property on each string.

use std::collections::{BTreeMap, HashMap};

use serde_json::{Map, Value};

use crate::api::SchemaType;
use crate::reconcile::producer::java_strings::JAVA_STRING;
use crate::schema::CanonicalForm;
use crate::schema::avro::{Name, Primitive};

/// The files by their top-level type, and every definition that they have for each name.
#[derive(Default)]
pub struct AvroFiles {
    by_root: HashMap<Value, Vec<(usize, Definitions)>>,
    by_name: HashMap<String, Vec<Value>>,
}

/// The named types by their full names. Inside a definition, other types are only named.
type Definitions = BTreeMap<String, Value>;

impl AvroFiles {
    pub fn add(&mut self, position: usize, text: &str) {
        let Some((root, definitions)) = flatten(text) else { return };
        for (name, definition) in &definitions {
            self.by_name.entry(name.clone()).or_default().push(definition.clone());
        }
        self.by_root.entry(root).or_default().push((position, definitions));
    }

    /// The positions of the files whose classes have this schema.
    pub fn sources_of(&self, text: &str) -> Vec<usize> {
        let Some((root, registered)) = flatten(text) else { return Vec::new() };
        let is_source = |own: &Definitions| {
            let is_in_some_file = |(name, wanted)| self.by_name.get(name).is_some_and(|all| all.contains(wanted));
            own.iter().all(|(name, definition)| registered.get(name) == Some(definition))
                && registered.iter().all(is_in_some_file)
        };
        let candidates = self.by_root.get(&root).into_iter().flatten();
        candidates.filter(|(_, own)| is_source(own)).map(|(position, _)| *position).collect()
    }
}

fn flatten(text: &str) -> Option<(Value, Definitions)> {
    let form = CanonicalForm::read(SchemaType::Avro, text).ok()?;
    let mut definitions = Definitions::new();
    let root = flatten_type(serde_json::from_str(form.canonical()).ok()?, "", &mut definitions);
    Some((root, definitions))
}

fn flatten_type(node: Value, namespace: &str, definitions: &mut Definitions) -> Value {
    let mut members = match node {
        Value::String(name) if Primitive::from_word(&name).is_none() => {
            return Name::resolve(&name, namespace).full().into();
        }
        Value::Array(union) => {
            return union.into_iter().map(|branch| flatten_type(branch, namespace, definitions)).collect();
        }
        Value::Object(members) => members,
        primitive => return primitive,
    };
    members.remove(JAVA_STRING);
    if matches!(text_of(&members, "type"), Some("record" | "error" | "enum" | "fixed")) {
        return define(members, namespace, definitions).into();
    }
    if members.len() == 1
        && let Some(inner) = members.remove("type")
    {
        return flatten_type(inner, namespace, definitions);
    }
    for key in ["items", "values"] {
        if let Some(inner) = members.get_mut(key) {
            *inner = flatten_type(inner.take(), namespace, definitions);
        }
    }
    members.into()
}

/// Adds a named type to `definitions`, and returns its full name.
fn define(mut members: Map<String, Value>, outer_namespace: &str, definitions: &mut Definitions) -> String {
    let namespace = text_of(&members, "namespace").unwrap_or(outer_namespace);
    let name = Name::resolve(text_of(&members, "name").unwrap_or_default(), namespace);
    members.remove("name");
    members.remove("namespace");
    for field in members.get_mut("fields").and_then(Value::as_array_mut).into_iter().flatten() {
        if let Some(field_type) = field.get_mut("type") {
            *field_type = flatten_type(field_type.take(), name.namespace(), definitions);
        }
    }
    definitions.insert(name.to_string(), members.into());
    name.to_string()
}

fn text_of<'a>(members: &'a Map<String, Value>, key: &str) -> Option<&'a str> {
    members.get(key)?.as_str()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(name: &str, field_type: &str) -> String {
        format!(r#"{{"type": "record", "name": "{name}", "fields": [{{"name": "a", "type": {field_type}}}]}}"#)
    }

    #[rstest::rstest]
    #[case::inlined(r#""string""#, &[0])]
    #[case::java_string(r#"{"type": "string", "avro.java.string": "String"}"#, &[0])]
    #[case::other_inlined_type(r#""long""#, &[])]
    #[case::other_property(r#"{"type": "string", "logicalType": "uuid"}"#, &[])]
    fn only_inlining_and_java_strings_are_ignored(#[case] innermost: &str, #[case] expected: &[usize]) {
        let mut files = AvroFiles::default();
        files.add(0, &record("post.Parcel", r#"["null", "Fee"]"#));
        files.add(1, &record("post.Fee", r#""string""#));
        let registered = record("post.Parcel", &format!(r#"["null", {}]"#, record("Fee", innermost)));
        assert_eq!(files.sources_of(&registered), expected);
    }
}
