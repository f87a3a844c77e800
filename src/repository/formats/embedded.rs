//! Finds schema texts in a file of any tool, without knowing what the file is for. No IO.

use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;
use serde_json::Value;

use super::document::{self, API_VERSION_PREFIX};
use super::shape;
use super::source::extension;
use crate::api::{Level, SchemaType};
use crate::schema::json_text::Json;

/// The limit on YAML in a string of YAML, such as a patch in a deployer in a values file.
const MAX_NESTING: usize = 3;

/// The limit on the schemas and on the invalid JSON objects in a text that is not YAML. Each may cost a read of the whole text.
pub const MAX_JSON_FINDS: usize = 200;

pub struct EmbeddedText {
    /// Identifies it in another revision of the file.
    pub place: String,
    pub schema_type: SchemaType,
    pub text: String,
    pub owner: EnclosingResource,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum EnclosingResource {
    /// Nothing shows whose it is, or at which level it would be judged.
    Unknown,
    /// A Schema inside another object, with the level that it declares.
    NestedSchema(Option<Level>),
    /// A Schema in a template, with the level that it declares.
    TemplatedSchema(Option<Level>),
}

pub struct EmbeddedTexts {
    pub texts: Vec<EmbeddedText>,
    /// False if [`MAX_JSON_FINDS`] ended it early.
    pub is_complete: bool,
}

/// The schemas in a file's strings and literal blocks. A YAML or JSON file that is itself a schema has none.
pub fn find_texts(path: &Path, text: &str) -> Vec<EmbeddedText> {
    search(path, text).texts
}

pub fn search(path: &Path, text: &str) -> EmbeddedTexts {
    let (mut found, mut is_complete) = (Vec::new(), true);
    let is_data = matches!(&*extension(path), "yaml" | "yml" | "json");
    for (number, part) in document::split_documents(text).enumerate() {
        // A template may happen to be valid YAML, but its conditions then hide some of its blocks.
        let is_template = part.lines().any(|line| line.trim_start().starts_with("{{"));
        match document::parse_values_leniently(part).ok().filter(|_| is_data && !is_template) {
            Some(values) => values.iter().for_each(|value| visit_document(value, number, &mut found)),
            None => is_complete &= scan_text(part, text, &mut found),
        }
    }
    // Their order distinguishes blocks with the same name and key.
    let mut counts = std::collections::HashMap::new();
    for embedded in &mut found {
        let count = counts.entry(embedded.place.clone()).or_insert(0);
        *count += 1;
        embedded.place += &format!(" {count}");
    }
    EmbeddedTexts { texts: found, is_complete }
}

fn visit_document(value: &Value, number: usize, found: &mut Vec<EmbeddedText>) {
    if structured_type(value).is_none() {
        let place = identity(value).unwrap_or_else(|| number.to_string());
        visit(
            value,
            &ValuePosition { place, key: "", owner: EnclosingResource::Unknown, is_top: true, nesting: 0 },
            found,
        );
    }
}

struct ValuePosition<'a> {
    place: String,
    key: &'a str,
    owner: EnclosingResource,
    is_top: bool,
    nesting: usize,
}

impl ValuePosition<'_> {
    fn below<'a>(&self, step: &str, key: &'a str, owner: EnclosingResource) -> ValuePosition<'a> {
        ValuePosition { place: format!("{}/{step}", self.place), key, owner, is_top: false, nesting: self.nesting }
    }
}

fn visit(value: &Value, at: &ValuePosition<'_>, found: &mut Vec<EmbeddedText>) {
    let mut add = |schema_type, text| {
        let owner = if at.key == "schema" { at.owner } else { EnclosingResource::Unknown };
        found.push(EmbeddedText { place: at.place.clone(), schema_type, text, owner });
    };
    match value {
        Value::String(text) => match type_of_text(text, at.key) {
            Some(schema_type) => add(schema_type, text.clone()),
            None if at.nesting < MAX_NESTING
                && text.contains(':')
                && (text.contains('\n') || text.starts_with(['[', '{'])) =>
            {
                let inner = document::parse_values_leniently(text).unwrap_or_default();
                let at = ValuePosition { nesting: at.nesting + 1, ..at.below("", "", EnclosingResource::Unknown) };
                inner.iter().filter(|value| !value.is_string()).for_each(|value| visit(value, &at, found));
            }
            None => {}
        },
        Value::Object(members) => match structured_type(value) {
            Some(schema_type) => add(schema_type, value.to_string()),
            // A definition of a resource is no schema for a registry.
            None if value["kind"] == "CustomResourceDefinition" => {}
            None => {
                let owner = if at.key == "spec" { at.owner } else { owner_of_object(value, at) };
                members.iter().for_each(|(key, member)| visit(member, &at.below(key, key, owner), found));
            }
        },
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                visit(
                    item,
                    &at.below(&identity(item).unwrap_or_else(|| index.to_string()), at.key, EnclosingResource::Unknown),
                    found,
                );
            }
        }
        _ => {}
    }
}

/// At the top of a file or in a patch, a Schema that got no verdict may be incomplete, so its level is not known.
fn owner_of_object(object: &Value, at: &ValuePosition<'_>) -> EnclosingResource {
    let spec = &object["spec"];
    let is_ours = object["kind"] == "Schema"
        && object["apiVersion"].as_str().is_some_and(|version| version.starts_with(API_VERSION_PREFIX));
    let is_patch = at.is_top || at.place.to_lowercase().contains("patch");
    if !is_ours || is_patch || !spec["override"].is_null() {
        return EnclosingResource::Unknown;
    }
    match spec["compatibility"].as_str() {
        Some(word) => {
            word.parse().map_or(EnclosingResource::Unknown, |level| EnclosingResource::NestedSchema(Some(level)))
        }
        None => EnclosingResource::NestedSchema(None),
    }
}

/// What tells an object from the others in its list or its file.
fn identity(value: &Value) -> Option<String> {
    let names = [&value["metadata"]["name"], &value["name"], &value["subject"], &value["topic"], &value["path"]];
    let name = names.into_iter().find_map(Value::as_str)?;
    Some(format!("{} {name}", value["kind"].as_str().unwrap_or_default()))
}

/// The type of a schema that is written as YAML instead of as a string.
fn structured_type(value: &Value) -> Option<SchemaType> {
    let is_avro = value["name"].is_string()
        && (value["type"] == "record" && value["fields"].is_array()
            || value["type"] == "enum" && value["symbols"].is_array());
    let is_json = value["$schema"].as_str().is_some_and(|draft| draft.contains("//json-schema.org/"));
    is_avro.then_some(SchemaType::Avro).or(is_json.then_some(SchemaType::Json))
}

/// The type of a string that is a schema, or was meant as one.
fn type_of_text(text: &str, key: &str) -> Option<SchemaType> {
    static PROTOBUF: LazyLock<Option<Regex>> =
        LazyLock::new(|| Regex::new(r#"(?m)^\s*(syntax\s*=\s*["']proto[23]|message\s+\w+\s*\{)"#).ok());
    let text = text.trim();
    if !text.starts_with(['{', '[', '"']) {
        return PROTOBUF.as_ref().filter(|pattern| pattern.is_match(text)).map(|_| SchemaType::Protobuf);
    }
    let Ok(json) = Json::read(text) else { return shape::intended_type(text) };
    let is_primitive = |name: &str| shape::AVRO_PRIMITIVES.contains(&name);
    match shape::schema_type(&json) {
        Some(SchemaType::Avro) if text.contains('{') => Some(SchemaType::Avro),
        Some(SchemaType::Json) if shape::is_clearly_json_schema(&json) => Some(SchemaType::Json),
        // A short schema, such as that of a key, looks like any other setting.
        _ if !key.to_lowercase().contains("schema") || text == "{}" => None,
        _ if json.as_text().or(json.get_text("type")).is_some_and(is_primitive) => Some(SchemaType::Avro),
        other => other,
    }
}

/// Finds the literal blocks of a text that is not YAML, and the JSON objects outside them. Returns whether it has
/// reached the end.
fn scan_text(part: &str, file: &str, found: &mut Vec<EmbeddedText>) -> bool {
    let indentation = |line: &str| line.len() - line.trim_start_matches([' ', '-']).len();
    let (mut lines, mut name, mut rest) = (part.lines().peekable(), "", String::new());
    while let Some(line) = lines.next() {
        let (key, value) = line.trim_start_matches([' ', '-']).split_once(':').unwrap_or_default();
        if key == "name" && (name.is_empty() || line.trim_start().starts_with('-')) {
            name = value.trim();
        }
        if !matches!(value.trim(), "|" | "|-" | "|+" | ">" | ">-") {
            rest.extend([line, "\n"]);
            continue;
        }
        let is_in_block =
            |next: &&str| next.trim().is_empty() || next.len() - next.trim_start().len() > indentation(line);
        let block: String = std::iter::from_fn(|| lines.next_if(is_in_block)).flat_map(|line| [line, "\n"]).collect();
        match type_of_text(&block, key) {
            Some(schema_type) => {
                let owner = if key == "schema" { owner_of_template(part, file) } else { EnclosingResource::Unknown };
                found.push(EmbeddedText { place: format!("{name}/{key}"), schema_type, text: block, owner });
            }
            None => rest += &block,
        }
    }
    let unescaped = rest.replace("\\\"", "\"").replace("\\n", " ");
    scan_json(&rest, name, found) & scan_json(&unescaped, name, found)
}

fn scan_json(text: &str, name: &str, found: &mut Vec<EmbeddedText>) -> bool {
    static START: LazyLock<Option<Regex>> = LazyLock::new(|| {
        Regex::new(r#"\{\s*"(type|name|namespace|doc|\$schema|\$id|title|properties|fields)"\s*:"#).ok()
    });
    let (mut from, mut finds) = (0, 0);
    while finds <= MAX_JSON_FINDS {
        let Some(start) = START.as_ref().and_then(|pattern| pattern.find_at(text, from)).map(|found| found.start())
        else {
            return true;
        };
        let mut values = serde_json::Deserializer::from_str(&text[start..]).into_iter::<Value>();
        let length = values.next().and_then(Result::ok).map_or(1, |_| values.byte_offset());
        let object = &text[start..start + length];
        let schema_type = type_of_text(object, "");
        finds += usize::from(length == 1 || schema_type.is_some());
        let schema_type = schema_type.filter(|_| found.iter().all(|known| known.text != object));
        let place = format!("{name}/object");
        found.extend(schema_type.map(|schema_type| EmbeddedText {
            place,
            schema_type,
            text: object.to_owned(),
            owner: EnclosingResource::Unknown,
        }));
        from = start + length;
    }
    false
}

fn owner_of_template(part: &str, file: &str) -> EnclosingResource {
    let has_line = |wanted: &str| part.lines().any(|line| line.trim() == wanted);
    if !part.contains(API_VERSION_PREFIX) || !has_line("kind: Schema") || part.contains("override") {
        return EnclosingResource::Unknown;
    }
    let mut declared = part.lines().filter_map(|line| line.trim().strip_prefix("compatibility:"));
    match (declared.next(), declared.next()) {
        (Some(word), None) => word
            .trim()
            .parse()
            .map_or(EnclosingResource::Unknown, |level| EnclosingResource::TemplatedSchema(Some(level))),
        (None, _) if !file.contains("compatibility") => EnclosingResource::TemplatedSchema(None),
        _ => EnclosingResource::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    const RECORD: &str = r#"{"type": "record", "name": "A", "fields": []}"#;
    const SCHEMA: &str = "apiVersion: schemaregistrar.dev/v1alpha1, kind: Schema";

    #[rstest]
    #[case::string("a.yaml", format!("a: {{b: '{RECORD}'}}"), &[EnclosingResource::Unknown])]
    #[case::json("a.json", serde_json::json!({"schema": RECORD}).to_string(), &[EnclosingResource::Unknown])]
    #[case::written_as_yaml("a.yaml", format!("a: {RECORD}"), &[EnclosingResource::Unknown])]
    #[case::protobuf("a.yaml", "a: |\n  syntax = \"proto3\";\n  message A {}\n".into(), &[EnclosingResource::Unknown])]
    #[case::key_schema("a.yaml", "keySchema: '\"long\"'".into(), &[EnclosingResource::Unknown])]
    #[case::no_longer_valid("a.yaml", format!("a: '{RECORD},'"), &[EnclosingResource::Unknown])]
    #[case::in_a_patch("a.yaml", format!("patch: |\n  - {{op: add, value: '{RECORD}'}}\n"), &[EnclosingResource::Unknown])]
    #[case::nested("a.yaml", format!("a: [{{{SCHEMA}, spec: {{schema: '{RECORD}'}}}}]"), &[EnclosingResource::NestedSchema(None)])]
    #[case::nested_with_a_level(
        "a.yaml",
        format!("a: [{{{SCHEMA}, spec: {{compatibility: FULL, schema: '{RECORD}'}}}}]"),
        &[EnclosingResource::NestedSchema(Some(Level::Full))]
    )]
    #[case::template(
        "a.yaml",
        format!("{{{{ if .A }}}}\n{}\nspec:\n  schema: |\n    {RECORD}\n{{{{ end }}}}", SCHEMA.replace(", ", "\n")),
        &[EnclosingResource::TemplatedSchema(None)]
    )]
    #[case::jsonnet("a.jsonnet", format!("{{ schema: |||\n {RECORD}\n||| }}"), &[EnclosingResource::Unknown])]
    #[case::escaped("a.tf", format!("schema = {RECORD:?}"), &[EnclosingResource::Unknown])]
    #[case::the_file_itself("a.json", RECORD.into(), &[])]
    #[case::other_json("a.yaml", r#"a: '{"type": "graph", "title": "CPU"}'"#.into(), &[])]
    #[case::list_of_words("a.yaml", r#"a: '["null", "string"]'"#.into(), &[])]
    fn texts_are_found_with_their_owner(
        #[case] name: &str,
        #[case] file: String,
        #[case] owners: &[EnclosingResource],
    ) {
        let found: Vec<_> = find_texts(Path::new(name), &file).iter().map(|text| text.owner).collect();
        assert_eq!(found, owners);
    }
}
