//! Splits an Avro schema into types, fields and symbols. Types defined inline are separate elements.

use serde_json::{Map, Value};

use super::{Content, JAVA_STRING};

/// Adds the elements of a schema to `content`.
pub(crate) fn collect_elements(mut schema: Value, content: &mut Content) {
    let text = |key| schema.get(key).and_then(Value::as_str).map(str::to_owned);
    let (root, root_namespace) = (text("name"), text("namespace").unwrap_or_default());
    let mut collector = ElementCollector { content, root, root_namespace: &root_namespace };
    collector.definitions(&mut schema, &root_namespace);
    collector.content.add("the type of the schema".to_owned(), schema.to_string());
}

struct ElementCollector<'c> {
    content: &'c mut Content,
    /// The name of the root record, if any. Its fields are not qualified.
    root: Option<String>,
    /// The root namespace. Types in other namespaces use full names to avoid collisions.
    root_namespace: &'c str,
}

impl ElementCollector<'_> {
    /// Extracts each nested definition and replaces it with its name. Recursion is bounded by the JSON depth.
    fn definitions(&mut self, schema: &mut Value, enclosing: &str) {
        match schema {
            // Shorten a type reference like its definition, so that moving the definition is no difference.
            Value::String(name) => {
                if let Some((_, short)) = name.rsplit_once('.').filter(|(own, _)| *own == self.root_namespace) {
                    *name = short.to_owned();
                }
            }
            Value::Array(branches) => branches.iter_mut().for_each(|branch| self.definitions(branch, enclosing)),
            Value::Object(object) => {
                if let Some(class) = object.remove("avro.java.string") {
                    self.content.add(JAVA_STRING, class);
                    if let (1, Some(plain)) = (object.len(), object.get("type")) {
                        *schema = plain.clone();
                        return;
                    }
                }
                let own = object.get("namespace").and_then(Value::as_str).map(str::to_owned);
                let namespace = own.as_deref().unwrap_or(enclosing);
                for key in ["type", "items", "values"] {
                    if let Some(inner) = object.get_mut(key) {
                        self.definitions(inner, namespace);
                    }
                }
                if let Some(name) = object.get("name").and_then(Value::as_str) {
                    let name =
                        if namespace == self.root_namespace { name.to_owned() } else { format!("{namespace}.{name}") };
                    self.definition(&name, std::mem::take(object), namespace);
                    *schema = Value::String(name);
                }
            }
            _ => {}
        }
    }

    fn definition(&mut self, name: &str, mut object: Map<String, Value>, namespace: &str) {
        if let Some(Value::Array(fields)) = object.remove("fields") {
            fields.into_iter().for_each(|field| self.field(name, field, namespace));
        }
        if let Some(Value::Array(symbols)) = object.remove("symbols") {
            for symbol in symbols.iter().filter_map(Value::as_str) {
                self.content.add(format_args!("symbol \"{symbol}\" of enum \"{name}\""), String::new());
            }
        }
        self.content.add(format_args!("type \"{name}\""), Value::Object(object).to_string());
    }

    fn field(&mut self, record: &str, mut field: Value, namespace: &str) {
        let name = field.get("name").and_then(Value::as_str).unwrap_or_default().to_owned();
        if let Some(kind) = field.get_mut("type") {
            self.definitions(kind, namespace);
        }
        match self.root.as_deref() == Some(record) {
            true => self.content.add(format_args!("field \"{name}\""), field),
            false => self.content.add(format_args!("field \"{record}.{name}\""), field),
        }
    }
}
