//! Confluent's and Karapace's canonical forms, for the syntax that the tests use.
//!
//! Derived from recordings and independent of the product's canonical form, so that it can serve as an oracle.

mod avro;
pub mod redpanda;

use std::fmt;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::Number;

/// A JSON value that keeps the order of its keys.
#[derive(Clone, Debug, PartialEq)]
pub enum Json {
    Null,
    Bool(bool),
    Number(Number),
    String(String),
    List(Vec<Json>),
    Object(Vec<(String, Json)>),
}

impl Json {
    pub fn parse(text: &str) -> Option<Json> {
        serde_json::from_str(text).ok()
    }

    fn get(&self, key: &str) -> Option<&Json> {
        match self {
            Json::Object(fields) => fields.iter().rev().find(|(name, _)| name == key).map(|(_, value)| value),
            _ => None,
        }
    }

    fn str(&self, key: &str) -> Option<&str> {
        match self.get(key) {
            Some(Json::String(text)) => Some(text),
            _ => None,
        }
    }

    /// With the keys of every object in order.
    fn sorted(self) -> Json {
        match self {
            Json::List(items) => Json::List(items.into_iter().map(Json::sorted).collect()),
            Json::Object(fields) => {
                let mut fields: Vec<_> = fields.into_iter().map(|(name, value)| (name, value.sorted())).collect();
                fields.sort_by(|(one, _), (other, _)| one.cmp(other));
                Json::Object(fields)
            }
            plain => plain,
        }
    }
}

/// Prints compact JSON, without white space.
impl fmt::Display for Json {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let quoted = |text: &str| serde_json::to_string(text).unwrap_or_default();
        match self {
            Json::Null => f.write_str("null"),
            Json::Bool(truth) => write!(f, "{truth}"),
            Json::Number(number) => write!(f, "{number}"),
            Json::String(text) => f.write_str(&quoted(text)),
            Json::List(items) => {
                f.write_str("[")?;
                for (at, item) in items.iter().enumerate() {
                    write!(f, "{}{item}", if at == 0 { "" } else { "," })?;
                }
                f.write_str("]")
            }
            Json::Object(fields) => {
                f.write_str("{")?;
                for (at, (name, value)) in fields.iter().enumerate() {
                    write!(f, "{}{}:{value}", if at == 0 { "" } else { "," }, quoted(name))?;
                }
                f.write_str("}")
            }
        }
    }
}

impl<'de> Deserialize<'de> for Json {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Json, D::Error> {
        deserializer.deserialize_any(JsonVisitor)
    }
}

struct JsonVisitor;

impl<'de> Visitor<'de> for JsonVisitor {
    type Value = Json;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<Json, E> {
        Ok(Json::Null)
    }

    fn visit_bool<E>(self, truth: bool) -> Result<Json, E> {
        Ok(Json::Bool(truth))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Json, E> {
        Ok(Json::Number(number.into()))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Json, E> {
        Ok(Json::Number(number.into()))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Json, E> {
        Ok(Number::from_f64(number).map_or(Json::Null, Json::Number))
    }

    fn visit_str<E>(self, text: &str) -> Result<Json, E> {
        Ok(Json::String(text.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Json, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element()? {
            list.push(item);
        }
        Ok(Json::List(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Json, A::Error> {
        let mut object: Vec<(String, Json)> = Vec::new();
        while let Some((name, value)) = fields.next_entry()? {
            object.retain(|(known, _)| *known != name);
            object.push((name, value));
        }
        Ok(Json::Object(object))
    }
}

/// A schema in the registry's stored form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Canonical {
    /// The text that the registry returns.
    pub text: String,
    /// Equal for schemas that the registry considers semantically equal.
    pub identity: String,
}

/// Confluent's stored form, or the parser error that follows `details: `.
///
/// Normalizing sorts JSON Schema keys, and Avro aliases and unknown properties. In Protobuf it only qualifies type
/// names, and writes hexadecimal values as decimals.
pub fn confluent(
    schema_type: &str,
    text: &str,
    normalize: bool,
    references: &[(String, String)],
) -> Result<Canonical, String> {
    match schema_type {
        "AVRO" => {
            let json = Json::parse(text).or_else(|| Json::parse(&without_comments(text))).ok_or("it is not JSON")?;
            let identity = avro::canonical(&json, avro::Form::Meaning, references)?.to_string();
            let text = if normalize && references.is_empty() {
                identity.clone()
            } else {
                avro::canonical(&json, avro::Form::Text, references)?.to_string()
            };
            Ok(Canonical { text, identity })
        }
        "JSON" => {
            let json = Json::parse(text).ok_or("Invalid JSON")?;
            if !matches!(json, Json::Object(_) | Json::Bool(_)) {
                return Err("Invalid JSON".to_owned());
            }
            let text = if normalize { json.sorted() } else { json }.to_string();

            Ok(Canonical { identity: text.clone(), text })
        }
        _ => {
            let text = protobuf(text).ok_or("it is not Protobuf that this fake can read")?;
            let text = if normalize { with_decimals(&qualified(&text, references)) } else { text };
            let is_missing = |line: &str| {
                line.starts_with("import ") && !line.contains("\"google/") && !line.contains("\"confluent/")
            };
            if references.is_empty() && text.lines().any(is_missing) {
                return Err("an import cannot be resolved".to_owned());
            }
            Ok(Canonical { identity: text.clone(), text })
        }
    }
}

/// Karapace's stored form: JSON with sorted keys. Only lookups compare Avro semantically.
pub fn karapace(schema_type: &str, text: &str, references: &[(String, String)]) -> Result<Canonical, String> {
    match schema_type {
        "PROTOBUF" => {
            let text = with_comments(confluent(schema_type, text, false, references)?.text, text);
            text.map(|text| Canonical { identity: text.clone(), text }).ok_or("it has other comments".to_owned())
        }
        _ => {
            let json = Json::parse(text).ok_or("it is not JSON")?;
            let identity = match schema_type {
                "AVRO" => avro::canonical(&json, avro::Form::KarapaceMeaning, references)?.to_string(),
                _ if matches!(json, Json::Object(_) | Json::Bool(_)) => json.clone().sorted().to_string(),
                _ => return Err("Invalid JSON".to_owned()),
            };
            Ok(Canonical { text: json.sorted().to_string(), identity })
        }
    }
}

/// Karapace keeps comments. The fake knows only those after a field, which move above it, and those above a message.
fn with_comments(stored: String, source: &str) -> Option<String> {
    let lines: Vec<_> = source.lines().collect();
    let mut comments = lines.iter().enumerate().filter_map(|(at, line)| Some((at, line.split_once("//")?)));
    comments
        .try_fold(stored, |stored, (at, (field, comment))| {
            let (indent, line) = match field.trim() {
                "" => ("", format!("\n{}{{", lines.get(at + 1)?.split_once('{')?.0)),
                field => ("  ", format!("\n  {field}\n")),
            };
            stored.contains(&line).then(|| stored.replace(&line, &format!("\n{indent}//{comment}{line}")))
        })
        .filter(|_| !source.contains("/*"))
}

/// Formats Protobuf as the Wire library does. Supports a package, imports, options and messages of scalar fields.
fn protobuf(text: &str) -> Option<String> {
    let mut head = Vec::new();
    let (mut imports, mut options) = (Vec::new(), Vec::new());
    let mut messages = String::new();
    if text.contains('\\') {
        return None;
    }
    if has_nested_types(text) {
        return Some(text.to_owned());
    }
    let mut rest = without_comments(text).replace('=', " = ");
    loop {
        rest = rest.trim_start().to_owned();
        if rest.is_empty() {
            break;
        }
        if rest.starts_with("message ") {
            let (name, body) = rest.strip_prefix("message ")?.split_once('{')?;
            let (body, after) = body.split_once('}')?;
            messages.push_str(&message(name.trim(), body)?);
            rest = after.to_owned();
            continue;
        }
        let (statement, after) = rest.split_once(';')?;
        let statement = statement.split_whitespace().collect::<Vec<_>>().join(" ");
        match statement.split(' ').next()? {
            "syntax" | "package" => head.push(format!("{statement};\n")),
            "import" => imports.push(format!("{statement};\n")),
            "option" => options.push(format!("{statement};\n")),
            _ => return None,
        }
        rest = after.to_owned();
    }
    if head.is_empty() {
        return None;
    }
    let sections = [head, imports, options].into_iter().filter(|lines| !lines.is_empty());
    Some(sections.map(|lines| lines.concat() + "\n").chain([messages]).collect())
}

/// Whether a message declares a type. The fake stores such a text as it is, and a real server does not.
pub fn has_nested_types(text: &str) -> bool {
    let is_nested = |start: &str| {
        let body = start.split_once('{').map_or("", |(_, body)| body);
        body.contains('{') && (body.contains("enum ") || body.contains("message "))
    };
    without_comments(text).split('}').any(|part| part.split_once("message ").is_some_and(|(_, start)| is_nested(start)))
}

/// Writes the message types of the file and of its references with their full names.
fn qualified(text: &str, references: &[(String, String)]) -> String {
    let files = [text].into_iter().chain(references.iter().map(|(_, file)| file.as_str()));
    files.fold(text.to_owned(), |text, file| {
        let after = |keyword: &'static str| {
            file.lines().filter_map(move |line| line.strip_prefix(keyword)?.split([' ', ';']).next())
        };
        let package: String = after("package ").map(|package| format!(".{package}")).collect();
        after("message ").fold(text, |text, name| {
            let full = format!("{package}.{name}");
            [name, &full[1..]]
                .iter()
                .fold(text, |text, used| text.replace(&format!("\n  {used} "), &format!("\n  {full} ")))
        })
    })
}

fn with_decimals(text: &str) -> String {
    let rewritten = |line: &str| {
        let (start, digits) = line.strip_suffix(";\n")?.split_once("= 0x")?;
        Some(format!("{start}= {};\n", u64::from_str_radix(digits, 16).ok()?))
    };
    text.split_inclusive('\n').map(|line| rewritten(line).unwrap_or_else(|| line.to_owned())).collect()
}

fn message(name: &str, body: &str) -> Option<String> {
    let (mut reserved, mut fields) = (String::new(), String::new());
    for field in body.split(';').map(str::trim).filter(|field| !field.is_empty()) {
        let words: Vec<&str> = field.split_whitespace().collect();
        if matches!(words[..], ["reserved", number] if number.parse::<u32>().is_ok()) {
            reserved.push_str(&format!("  {};\n", words.join(" ")));
            continue;
        }
        let fits = words.len() >= 4 && words[words.len() - 2] == "=" && words.iter().all(|word| !word.contains('{'));
        let other = matches!(words[0], "oneof" | "enum" | "message" | "reserved" | "option" | "map" | "extensions");
        if !fits || other {
            return None;
        }
        fields.push_str(&format!("  {};\n", words.join(" ")));
    }
    let fields = [reserved, fields].into_iter().filter(|it| !it.is_empty()).collect::<Vec<_>>().join("\n");
    Some(if fields.is_empty() { format!("message {name} {{}}\n") } else { format!("message {name} {{\n{fields}}}\n") })
}

fn without_comments(text: &str) -> String {
    let mut left = text;
    let mut kept = String::new();
    while let Some(at) = left.find("//").into_iter().chain(left.find("/*")).min() {
        kept.push_str(&left[..at]);
        let end = if left[at..].starts_with("//") { "\n" } else { "*/" };
        left = left[at..].split_once(end).map_or("", |(_, after)| after);
        kept.push(' ');
    }
    kept + left
}
