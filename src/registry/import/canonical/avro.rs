//! Avro as Apicurio's `EnhancedAvroContentCanonicalizer` has Java write it: references are inlined, docs are empty, and
//! aliases and the defaults of enums are dropped.

use std::collections::{HashMap, HashSet};

use super::json::{Keys, MAX_DEPTH, java_double, list, object, print, quoted};
use crate::schema::Reference;
use crate::schema::json_text::{Json, Value};

const PRIMITIVES: [&str; 8] = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];
/// The keys that are no custom properties.
const TYPE_KEYS: [&str; 10] =
    ["doc", "fields", "items", "name", "namespace", "size", "symbols", "values", "type", "aliases"];
const FIELD_KEYS: [&str; 6] = ["default", "doc", "name", "order", "type", "aliases"];

type Members<'a> = Vec<(&'a str, String)>;

pub(super) fn canonical(text: &str, referenced: &[Reference<'_>]) -> Option<String> {
    let texts = std::iter::once(text).chain(referenced.iter().map(|reference| reference.text));
    let documents = texts.map(|text| Json::read(text).ok()).collect::<Option<Vec<_>>>()?;
    let mut printer = Printer::default();
    documents.iter().for_each(|document| printer.collect_definitions(document, ""));
    printer.schema(documents.first()?, "", 0)
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Name<'a> {
    namespace: &'a str,
    simple: &'a str,
}

impl<'a> Name<'a> {
    fn parse(name: &'a str, enclosing: &'a str) -> Name<'a> {
        let (namespace, simple) = name.rsplit_once('.').unwrap_or((enclosing, name));
        Name { namespace, simple }
    }

    /// None unless the schema defines a named type.
    fn defined_by(schema: &'a Json<'a>, enclosing: &'a str) -> Option<Name<'a>> {
        let is_named = matches!(schema.get_text("type")?, "record" | "error" | "enum" | "fixed");
        let name = schema.get_text("name").filter(|_| is_named)?;
        Some(Name::parse(name, schema.get_text("namespace").unwrap_or(enclosing)))
    }

    fn relative_to(self, enclosing: &str) -> String {
        match self.namespace.is_empty() || self.namespace == enclosing {
            true => self.simple.to_owned(),
            false => format!("{}.{}", self.namespace, self.simple),
        }
    }
}

#[derive(Default)]
struct Printer<'a> {
    definitions: HashMap<Name<'a>, &'a Json<'a>>,
    printed: HashSet<Name<'a>>,
}

impl<'a> Printer<'a> {
    fn collect_definitions(&mut self, schema: &'a Json<'a>, enclosing: &'a str) {
        let name = Name::defined_by(schema, enclosing);
        if let Some(name) = name {
            self.definitions.entry(name).or_insert(schema);
        }
        let branches = schema.as_list().unwrap_or_default();
        let fields = schema.get("fields").and_then(Json::as_list).unwrap_or_default();
        let field_types = fields.iter().filter_map(|field| field.get("type"));
        for inner in branches.iter().chain(field_types).chain(schema.get("items")).chain(schema.get("values")) {
            self.collect_definitions(inner, name.map_or(enclosing, |name| name.namespace));
        }
    }

    fn schema(&mut self, schema: &'a Json<'a>, enclosing: &'a str, depth: usize) -> Option<String> {
        if depth > MAX_DEPTH {
            return None;
        }
        if let Some(branches) = schema.as_list() {
            let branches = branches.iter().map(|branch| self.schema(branch, enclosing, depth + 1));
            return branches.collect::<Option<_>>().map(list);
        }
        if let Some(name) = Name::defined_by(schema, enclosing) {
            return self.named(name, enclosing, depth);
        }
        let kind = schema.as_text().or(schema.get_text("type"))?;
        let mut members = vec![("type", quoted(kind))];
        match kind {
            "array" => members.push(("items", self.schema(schema.get("items")?, enclosing, depth + 1)?)),
            "map" => members.push(("values", self.schema(schema.get("values")?, enclosing, depth + 1)?)),
            _ if PRIMITIVES.contains(&kind) => {}
            _ => {
                let mut candidates = [Name::parse(kind, enclosing), Name::parse(kind, "")].into_iter();
                let name = candidates.find(|name| self.definitions.contains_key(name))?;
                return self.named(name, enclosing, depth);
            }
        }
        members.extend(properties(schema, &TYPE_KEYS));
        Some(if members.len() == 1 { quoted(kind) } else { object(members) })
    }

    /// The definition where a type is first used, and its name afterwards.
    fn named(&mut self, name: Name<'a>, enclosing: &str, depth: usize) -> Option<String> {
        if !self.printed.insert(name) {
            return Some(quoted(&name.relative_to(enclosing)));
        }
        let schema = *self.definitions.get(&name)?;
        let kind = schema.get_text("type").map(|kind| if kind == "error" { "record" } else { kind })?;
        let mut members = vec![("type", quoted(kind)), ("name", quoted(name.simple))];
        if name.namespace != enclosing {
            members.push(("namespace", quoted(name.namespace)));
        }
        members.push(("doc", quoted("")));
        members.push(match kind {
            "enum" => ("symbols", print(schema.get("symbols")?, Keys::AsWritten)),
            "fixed" => ("size", print(schema.get("size")?, Keys::AsWritten)),
            _ => {
                let fields = schema.get("fields")?.as_list()?.iter();
                let fields = fields.map(|field| self.field(field, name.namespace, depth + 1));
                ("fields", list(fields.collect::<Option<_>>()?))
            }
        });
        members
            .extend(properties(schema, &TYPE_KEYS).into_iter().filter(|(key, _)| kind != "enum" || *key != "default"));
        Some(object(members))
    }

    fn field(&mut self, field: &'a Json<'a>, enclosing: &'a str, depth: usize) -> Option<String> {
        let schema = field.get("type")?;
        let mut members = vec![
            ("name", quoted(field.get_text("name")?)),
            ("type", self.schema(schema, enclosing, depth)?),
            ("doc", quoted("")),
        ];
        let is_nullable = schema.as_list().is_some() && first_kind(schema) == Some("null");
        match field.get("default") {
            Some(default) => members.push(("default", self.default_value(default, schema, enclosing))),
            None if is_nullable => members.push(("default", "null".to_owned())),
            None => {}
        }
        let order = field.get_text("order").map(str::to_lowercase).filter(|order| order != "ascending");
        members.extend(order.map(|order| ("order", quoted(&order))));
        members.extend(properties(field, &FIELD_KEYS));
        Some(object(members))
    }

    /// Java converts a default to its type and back, so a whole number of a floating-point type gets a fraction.
    fn default_value(&self, value: &'a Json<'a>, schema: &'a Json<'a>, enclosing: &'a str) -> String {
        let schema = schema.as_list().and_then(<[_]>::first).unwrap_or(schema);
        let name = Name::defined_by(schema, enclosing).or(schema.as_text().map(|name| Name::parse(name, enclosing)));
        let schema = name.and_then(|name| self.definitions.get(&name).copied()).unwrap_or(schema);
        let enclosing = name.map_or(enclosing, |name| name.namespace);
        let inner = |value: &'a Json<'a>, schema: Option<&'a Json<'a>>| match schema {
            Some(schema) => self.default_value(value, schema, enclosing),
            None => print(value, Keys::AsWritten),
        };
        let member_type = |key: &str| {
            let mut fields = schema.get("fields").and_then(Json::as_list).unwrap_or_default().iter();
            let field = fields.find(|field| field.get_text("name") == Some(key));
            field.and_then(|field| field.get("type")).or(schema.get("values"))
        };
        match &value.value {
            Value::Number(number) if matches!(first_kind(schema), Some("float" | "double")) => java_double(number),
            Value::List(items) => list(items.iter().map(|item| inner(item, schema.get("items"))).collect()),
            Value::Object(members) => object(
                members.iter().map(|member| (&*member.key, inner(&member.json, member_type(&member.key)))).collect(),
            ),
            _ => print(value, Keys::AsWritten),
        }
    }
}

/// The name of a type, or of a union's first branch.
fn first_kind<'a>(schema: &'a Json<'a>) -> Option<&'a str> {
    let schema = schema.as_list().and_then(<[_]>::first).unwrap_or(schema);
    schema.as_text().or(schema.get_text("type"))
}

fn properties<'a>(json: &'a Json<'a>, reserved: &[&str]) -> Members<'a> {
    let Value::Object(members) = &json.value else { return Vec::new() };
    let custom = members.iter().filter(|member| !reserved.contains(&&*member.key));
    custom.map(|member| (&*member.key, print(&member.json, Keys::AsWritten))).collect()
}
