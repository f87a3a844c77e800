//! The text that Redpanda stores for a schema.

use super::{Canonical, Json, avro, protobuf, without_comments};

const SCALARS: [&str; 15] = [
    "double", "float", "int32", "int64", "uint32", "uint64", "sint32", "sint64", "fixed32", "fixed64", "sfixed32",
    "sfixed64", "bool", "string", "bytes",
];

/// Why Redpanda cannot use a text, with its message.
pub enum Defect {
    /// An Avro or JSON Schema is not JSON.
    Syntax(String),
    /// An Avro schema is JSON, but does not compile.
    Avro(String),
    Protobuf(String),
}

pub fn canonical(
    schema_type: &str,
    text: &str,
    normalize: bool,
    references: &[(String, String)],
) -> Result<Canonical, Defect> {
    let text = match schema_type {
        "AVRO" => {
            let json = Json::parse(text).ok_or(Defect::Syntax("Invalid schema: Invalid value. at offset 0".into()))?;
            if has_empty_union(&json) {
                return Err(Defect::Avro("Invalid schema Schema is invalid, due to bad node of type union".into()));
            }
            let identity = avro::canonical(&json, avro::Form::Meaning, references);
            let identity = identity.map_err(|why| Defect::Avro(format!("Invalid schema {why}")))?.to_string();
            return Ok(Canonical { text: rewritten_avro(json, "", false).to_string(), identity });
        }
        "JSON" => {
            let json = Json::parse(text).filter(|json| matches!(json, Json::Object(_) | Json::Bool(_)));
            let json = json.ok_or(Defect::Syntax("Malformed json schema: Invalid document at line 1".into()))?;
            if normalize { json.sorted() } else { json }.to_string()
        }
        _ => printed_protobuf(text, normalize, references).map_err(Defect::Protobuf)?,
    };
    Ok(Canonical { identity: text.clone(), text })
}

/// Redpanda compiles Avro with the C++ library, which needs a branch in each union.
fn has_empty_union(schema: &Json) -> bool {
    match (schema, schema.get("fields")) {
        (Json::List(branches), _) => branches.is_empty() || branches.iter().any(has_empty_union),
        (_, Some(Json::List(fields))) => fields.iter().any(has_empty_union),
        _ => ["type", "items", "values"].iter().filter_map(|key| schema.get(key)).any(has_empty_union),
    }
}

/// Orders the keys, splits full names, and drops a namespace that equals the enclosing one.
fn rewritten_avro(json: Json, space: &str, is_field: bool) -> Json {
    let name = json.str("name").filter(|_| !is_field).map(|name| match name.rsplit_once('.') {
        Some((own, last)) => (own.to_owned(), last.to_owned()),
        None => (json.str("namespace").unwrap_or(space).to_owned(), name.to_owned()),
    });
    let mut members = match json {
        Json::List(all) => return Json::List(all.into_iter().map(|it| rewritten_avro(it, space, is_field)).collect()),
        Json::Object(members) => members,
        plain => return plain,
    };
    if let Some((own, last)) = &name {
        members.retain(|(key, _)| key != "name" && key != "namespace");
        members.push(("name".to_owned(), Json::String(last.clone())));
        members.extend((own != space).then(|| ("namespace".to_owned(), Json::String(own.clone()))));
    }
    let space = name.as_ref().map_or(space, |(own, _)| own);
    for (key, value) in &mut members {
        if ["type", "items", "values", "fields"].contains(&key.as_str()) {
            *value = rewritten_avro(value.clone(), space, key == "fields");
        }
    }
    let order: &[&str] = match is_field {
        true => &["name", "type", "doc", "default", "order", "aliases"],
        false => &["type", "name", "namespace", "doc", "fields", "symbols", "items", "values", "default", "size"],
    };
    members.sort_by_key(|(key, _)| order.iter().position(|known| known == key).unwrap_or(order.len()));
    Json::Object(members)
}

/// The file without comments, with an explicit syntax, and with every type name absolute.
fn printed_protobuf(text: &str, normalize: bool, references: &[(String, String)]) -> Result<String, String> {
    let has_syntax = without_comments(text).trim_start().starts_with("syntax");
    let text = if has_syntax { text.to_owned() } else { format!("syntax = \"proto2\";\n{text}") };
    let text = protobuf(&text).ok_or("Expected top-level statement")?;
    let is_known = |file: &str| file.starts_with("google/") || references.iter().any(|(name, _)| name == file);
    if let Some(file) = statements(&text, "import ").map(|it| it.trim_matches('"')).find(|file| !is_known(file)) {
        return Err(format!("Import \"{file}\" was not found or had errors."));
    }
    let files = references.iter().map(|(_, file)| file.as_str()).chain([text.as_str()]);
    let types: Vec<_> = files
        .flat_map(|file| statements(file, "message ").map(move |name| format!("{}.{name}", package(file))))
        .collect();
    let mut lines = text.lines().map(|line| absolute(line, &package(&text), &types)).collect::<Result<Vec<_>, _>>()?;
    if normalize {
        lines.chunk_by_mut(|a, b| a.starts_with("import ") && b.starts_with("import ")).for_each(<[_]>::sort);
        let fields = lines.chunk_by_mut(|a, b| field_number(a).is_some() && field_number(b).is_some());
        fields.for_each(|fields| fields.sort_by_key(|line| field_number(line)));
    }
    Ok(lines.join("\n") + "\n")
}

/// The first word after `keyword`, in each top-level statement of a printed file.
fn statements<'a>(file: &'a str, keyword: &'static str) -> impl Iterator<Item = &'a str> {
    file.lines().filter_map(move |line| line.strip_prefix(keyword)?.split([' ', ';']).next())
}

/// The package with a leading dot, or nothing.
fn package(file: &str) -> String {
    statements(file, "package ").map(|name| format!(".{name}")).collect()
}

fn field_number(line: &str) -> Option<u32> {
    line.strip_prefix("  ")?.rsplit_once(" = ")?.1.trim_end_matches(';').parse().ok()
}

/// Resolves the type of a field, from the innermost package outwards. Other lines stay as they are.
fn absolute(line: &str, package: &str, types: &[String]) -> Result<String, String> {
    let used = field_number(line).and_then(|_| line.split_whitespace().rev().nth(3));
    let Some(used) = used.filter(|used| !SCALARS.contains(used) && !used.ends_with('>')) else {
        return Ok(line.to_owned());
    };
    let scopes = std::iter::successors(Some(package), |scope| Some(scope.rsplit_once('.')?.0));
    let mut candidates = scopes.map(|scope| format!("{scope}.{used}")).chain([used.to_owned()]);
    let full = candidates.find(|name| types.contains(name) || name.starts_with(".google.protobuf."));
    let full = full.ok_or_else(|| format!("\"{used}\" is not defined."))?;
    Ok(line.replacen(&format!(" {used} "), &format!(" {full} "), 1))
}
