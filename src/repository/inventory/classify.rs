//! Decides what one file holds, from its name and its bytes. No IO.

use std::path::Path;
use std::rc::Rc;

use serde_json::Value;

use crate::api::SchemaType;
use crate::repository::error::CommandError;
use crate::repository::formats::document::{self, API_GROUP_PREFIX};
use crate::repository::formats::outline::OriginalText;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::formats::shape;
use crate::repository::formats::source::{self, decode_text, extension};
use crate::repository::paths;
use crate::repository::project;
use crate::repository::resources::flux;
use crate::repository::resources::resource::Resource;
use crate::repository::tree::MAX_MIB;
use crate::schema::json_text::Json;

/// Files of other tools that are shaped like a JSON Schema, or may be.
const OTHER_TOOLS_FILES: [&str; 3] = ["package.json", "package-lock.json", "values.schema.json"];

pub const NOT_A_SCHEMA: &str = "neither a schema nor a resource";

pub const OTHER_KINDS: &str = "only other kinds of resource";

pub enum FileContent {
    /// Our resources, ConfigMaps, Namespaces and the Flux Kustomizations that enable force.
    Resources {
        all: Vec<Rc<Resource>>,
        is_generated: bool,
        /// Whether every object in the file is one of our resources.
        is_only_ours: bool,
    },
    Schema(Rc<SchemaBody>),
    /// Avro IDL, which cannot be compiled without its imports.
    Idl,
    /// A schema file that cannot be decoded.
    InvalidSchema(String),
    /// A file that may hold our resources, and cannot be read.
    Invalid(String),
    /// A kustomize patch of a Schema's text.
    Patch,
    /// A schema in a notation that cannot be read, with the remedy.
    Unsupported(&'static str),
    /// Any other file, with the reason for skipping it.
    Other(String),
}

/// What is known about a file besides its content.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Hint {
    /// It was named on the command line, so it is never skipped as unrelated.
    pub is_named: bool,
    /// The format, if a project rule or a `$ref` to the file gives it.
    pub schema_type: Option<SchemaType>,
}

/// Classifies one file. `name` is for messages. `bytes` may be cut off after the size limit.
pub fn classify_file(path: &Path, name: &str, bytes: &[u8], hint: Hint) -> FileContent {
    let extension = extension(path);
    let declared = hint.schema_type.or(match &*extension {
        "avsc" | "avdl" => Some(SchemaType::Avro),
        "proto" => Some(SchemaType::Protobuf),
        "jsonschema" => Some(SchemaType::Json),
        _ => None,
    });
    let is_yaml = matches!(&*extension, "yaml" | "yml");
    let mib = if declared.is_some() { source::MAX_MIB } else { MAX_MIB };
    let text = match decode_text(name.to_owned(), bytes, mib) {
        Ok(text) => text,
        Err(error) if declared.is_some() => return FileContent::InvalidSchema(error.to_string()),
        Err(error) => {
            return classify_undecodable(
                &String::from_utf8_lossy(bytes),
                bytes.len() as u64 > mib << 20,
                error.to_string(),
                hint,
            );
        }
    };
    match declared {
        None if extension == "avpr" => {
            FileContent::Unsupported("an Avro protocol is not read; save each of its types as an .avsc file")
        }
        Some(_) if extension == "avdl" => FileContent::Idl,
        Some(_) if is_yaml => yaml_schema(name, &text, true),
        Some(schema_type) => schema_content(schema_type, &text),
        None if !hint.is_named && OTHER_TOOLS_FILES.contains(&paths::file_name(path)) => {
            FileContent::Other(NOT_A_SCHEMA.into())
        }
        None => classify_by_content(path, name, &text, is_yaml, hint.is_named),
    }
}

fn schema_content(schema_type: SchemaType, text: &str) -> FileContent {
    FileContent::Schema(Rc::new(SchemaBody::new(schema_type, text, None)))
}

fn classify_undecodable(lossy: &str, is_too_large: bool, error: String, hint: Hint) -> FileContent {
    if hint.is_named || lossy.contains(API_GROUP_PREFIX) {
        FileContent::Invalid(error)
    } else if !is_too_large && shape::intended_type(lossy).is_some() {
        FileContent::InvalidSchema(error)
    } else {
        FileContent::Other(if is_too_large { format!("larger than {MAX_MIB} MiB") } else { "not UTF-8 text".into() })
    }
}

fn classify_by_content(path: &Path, name: &str, text: &str, is_yaml: bool, is_named: bool) -> FileContent {
    let is_small = text.len() as u64 <= source::MAX_MIB << 20;
    let may_be_plain = !is_yaml && !source::is_standard_input(path);
    let json = (may_be_plain && is_small).then(|| Json::read(text).ok()).flatten();
    if let Some(schema_type) = json.as_ref().and_then(shape::schema_type) {
        return schema_content(schema_type, text);
    }
    let is_ours = text.contains(API_GROUP_PREFIX);
    if may_be_plain && json.is_none() && !is_ours {
        let stem = path.file_stem().unwrap_or_default().to_string_lossy();
        let is_json_schema = extension(path) == "json"
            && is_small
            && (is_named || ["-value", "-key", ".schema"].iter().any(|suffix| stem.ends_with(suffix)));
        let is_protobuf =
            || is_named && text.lines().any(|line| line.starts_with("syntax") || line.starts_with("message "));
        let start = if is_small { text } else { text.get(..1_000).unwrap_or_default() };
        match shape::intended_type(start).or(is_json_schema.then_some(SchemaType::Json)) {
            Some(_) if !is_small => {
                return FileContent::InvalidSchema(format!("{name}: larger than the limit of {} MiB", source::MAX_MIB));
            }
            Some(schema_type) => return schema_content(schema_type, text),
            None if is_protobuf() => return schema_content(SchemaType::Protobuf, text),
            None => {}
        }
    }
    let (is_wanted, mut why) = (is_named || is_ours, NOT_A_SCHEMA);
    if is_wanted
        || ["ConfigMap", "Namespace", "Schema", "SubjectConfig", flux::GROUP].iter().any(|word| text.contains(word))
    {
        match document::parse(name, text) {
            Ok(documents) => {
                why =
                    if documents.iter().all(|document| document.text("/kind").is_empty()) { why } else { OTHER_KINDS };
                let is_only_ours = documents.iter().all(|document| document.is_ours());
                let all: Vec<_> =
                    documents.into_iter().filter_map(|document| Resource::of_manifest(document, path)).collect();
                if !all.is_empty() {
                    return FileContent::Resources { all, is_only_ours, is_generated: project::is_generated(text) };
                }
            }
            Err(error) if is_wanted => return FileContent::Invalid(error.to_string()),
            Err(_) => {}
        }
    }
    let is_pointer = text.match_indices("/spec/schema").any(|(at, found)| {
        text[..at].trim_end_matches([' ', ':', '"', '\'']).ends_with("path")
            && !text[at + found.len()..].starts_with(char::is_alphanumeric)
    });
    let is_inline = paths::file_name(path).starts_with("kustomization.") && is_ours && text.contains(" schema:");
    if is_small && (is_pointer || is_inline) {
        return FileContent::Patch;
    }
    let has_keyword =
        || ["$schema", "properties", "definitions", "$defs", "Of:"].iter().any(|keyword| text.contains(keyword));
    if is_yaml && is_small && why == NOT_A_SCHEMA && has_keyword() {
        yaml_schema(name, text, false)
    } else {
        FileContent::Other(why.into())
    }
}

/// Classifies YAML that may be a JSON Schema. Converts it, because registries accept only JSON.
fn yaml_schema(name: &str, text: &str, is_certain: bool) -> FileContent {
    // Unlike Kubernetes, JSON Schema tools read YAML 1.2, in which `NO` is a string.
    let documents = serde_saphyr::from_multiple_with_options(text, serde_saphyr::options! { strict_booleans: true });
    let json = match documents.map_err(|error| document::invalid_yaml(&error)).as_deref() {
        Ok([one @ Value::Object(_)]) => format!("{one:#}\n"),
        Err(why)
            if is_certain
                || text.lines().any(|line| line.starts_with("$schema:") && line.contains("//json-schema.org/")) =>
        {
            return FileContent::InvalidSchema(CommandError::for_file(name, why).to_string());
        }
        _ => return FileContent::Other(NOT_A_SCHEMA.into()),
    };
    let is_openapi = json.contains("\"#/components/");
    if !is_certain && (is_openapi || !Json::read(&json).is_ok_and(|parsed| shape::is_clearly_json_schema(&parsed))) {
        return FileContent::Other(NOT_A_SCHEMA.into());
    }
    FileContent::Schema(Rc::new(SchemaBody::new(SchemaType::Json, &json, Some(OriginalText::Yaml(text.into())))))
}
