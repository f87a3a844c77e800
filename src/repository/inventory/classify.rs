//! Decides what one file holds, from its name and its bytes. No IO.

use std::path::Path;
use std::rc::Rc;

use serde_json::Value;

use crate::api::SchemaType;
use crate::repository::error::CommandError;
use crate::repository::formats::document::{self, API_GROUP_PREFIX};
use crate::repository::formats::file_names::is_schema_name;
use crate::repository::formats::outline::OriginalText;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::formats::source::{self, decode_text, extension};
use crate::repository::formats::{shape, yaml_parser};
use crate::repository::paths;
use crate::repository::project;
use crate::repository::resources::flux;
use crate::repository::resources::resource::Resource;
use crate::repository::tree::MAX_MIB;
use crate::schema::encoding::decode_lossy;
use crate::schema::json_text::Json;

/// The size limit for a schema. Other files, such as manifests, may have up to [`MAX_MIB`].
const MAX_SCHEMA_MIB: u64 = source::MAX_MIB;
const BYTES_PER_MIB: u64 = 1 << 20;

/// How much of an oversized file is read to guess its format.
const SAMPLE_BYTES: usize = 1_000;

/// Files of other tools that are shaped like a JSON Schema, or may be.
const OTHER_TOOLS_FILES: [&str; 3] = ["package.json", "package-lock.json", "values.schema.json"];

/// A file with one of these words may hold a resource that matters, even if it does not name our API group.
const RESOURCE_WORDS: [&str; 5] = ["ConfigMap", "Namespace", "Schema", "SubjectConfig", flux::GROUP];

/// A YAML file with one of these words may be a JSON Schema. `Of:` is the end of `allOf:`, `anyOf:` and `oneOf:`.
const JSON_SCHEMA_WORDS: [&str; 5] = ["$schema", "properties", "definitions", "$defs", "Of:"];

pub const NOT_A_SCHEMA: &str = "neither a schema nor a resource";

pub const OTHER_KINDS: &str = "only other kinds of resource";

pub enum FileContent {
    /// Our resources, ConfigMaps, Namespaces and the Flux Kustomizations that enable force.
    Resources {
        all: Vec<Rc<Resource>>,
        /// Whether the `generate` command wrote the file.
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
    let declared_type = hint.schema_type.or(match &*extension {
        "avsc" | "avdl" => Some(SchemaType::Avro),
        "proto" => Some(SchemaType::Protobuf),
        "jsonschema" => Some(SchemaType::Json),
        _ => None,
    });
    let limit_mib = if declared_type.is_some() { MAX_SCHEMA_MIB } else { MAX_MIB };
    let text = match decode_text(name.to_owned(), bytes, limit_mib) {
        Ok(text) => text,
        Err(error) if declared_type.is_some() => return FileContent::InvalidSchema(error.to_string()),
        Err(error) => {
            let is_too_large = bytes.len() as u64 > limit_mib * BYTES_PER_MIB;
            return classify_undecodable(&decode_lossy(bytes), is_too_large, error.to_string(), hint);
        }
    };
    match declared_type {
        None if extension == "avpr" => {
            FileContent::Unsupported("an Avro protocol is not read; save each of its types as an .avsc file")
        }
        Some(_) if extension == "avdl" => FileContent::Idl,
        Some(_) if is_yaml(path) => yaml_schema(name, &text, Format::Declared),
        Some(schema_type) => schema_content(schema_type, &text),
        None if !hint.is_named && OTHER_TOOLS_FILES.contains(&paths::file_name(path)) => {
            FileContent::Other(NOT_A_SCHEMA.into())
        }
        None => classify_by_content(path, name, &text, hint),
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

/// Classifies a file whose format neither its extension nor a rule gives.
fn classify_by_content(path: &Path, name: &str, text: &str, hint: Hint) -> FileContent {
    if let Some(content) = as_plain_schema(path, name, text, hint) {
        return content;
    }

    let must_parse = hint.is_named || text.contains(API_GROUP_PREFIX);
    let mut has_other_kinds = false;
    if must_parse || RESOURCE_WORDS.iter().any(|word| text.contains(word)) {
        match document::parse(name, text) {
            Ok(documents) => {
                has_other_kinds = documents.iter().any(|document| !document.text("/kind").is_empty());
                let is_only_ours = documents.iter().all(|document| document.is_ours());
                let all: Vec<_> =
                    documents.into_iter().filter_map(|document| Resource::of_manifest(document, path)).collect();
                if !all.is_empty() {
                    return FileContent::Resources { all, is_only_ours, is_generated: project::is_generated(text) };
                }
            }
            Err(error) if must_parse => return FileContent::Invalid(error.to_string()),
            // The file does not mention our API group, so it may be another tool's template.
            Err(_) => {}
        }
    }

    if fits_schema_limit(text) && patches_schema_text(path, text) {
        FileContent::Patch
    } else if has_other_kinds {
        FileContent::Other(OTHER_KINDS.into())
    } else if is_yaml(path) && fits_schema_limit(text) && JSON_SCHEMA_WORDS.iter().any(|word| text.contains(word)) {
        yaml_schema(name, text, Format::Guessed)
    } else {
        FileContent::Other(NOT_A_SCHEMA.into())
    }
}

fn is_yaml(path: &Path) -> bool {
    matches!(&*extension(path), "yaml" | "yml")
}

fn fits_schema_limit(text: &str) -> bool {
    text.len() as u64 <= MAX_SCHEMA_MIB * BYTES_PER_MIB
}

/// Recognises a schema in JSON or Protobuf, even one that is broken or too large. Returns None for any other file.
fn as_plain_schema(path: &Path, name: &str, text: &str, hint: Hint) -> Option<FileContent> {
    if is_yaml(path) || source::is_standard_input(path) {
        return None;
    }
    let is_small = fits_schema_limit(text);
    if is_small && let Ok(json) = Json::read(text) {
        return shape::schema_type(&json).map(|schema_type| schema_content(schema_type, text));
    }
    if text.contains(API_GROUP_PREFIX) {
        return None;
    }

    // The text is invalid JSON or too large to parse, so guess what it is meant to be.
    let start = if is_small { text } else { text.get(..SAMPLE_BYTES).unwrap_or_default() };
    let schema_type = match shape::intended_type(start) {
        Some(_) if !is_small => {
            let why = format!("{name}: larger than the limit of {MAX_SCHEMA_MIB} MiB");
            return Some(FileContent::InvalidSchema(why));
        }
        Some(schema_type) => schema_type,
        None if is_small && is_json_schema_path(path, hint) => SchemaType::Json,
        None if hint.is_named && looks_like_protobuf(text) => SchemaType::Protobuf,
        None => return None,
    };
    Some(schema_content(schema_type, text))
}

/// Whether a file is to be checked, whatever it holds.
pub fn is_input_by_name(path: &Path, hint: Hint) -> bool {
    hint.is_named || hint.schema_type.is_some() || is_schema_name(path) || is_json_schema_path(path, hint)
}

fn is_json_schema_path(path: &Path, hint: Hint) -> bool {
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let has_schema_suffix = ["-value", "-key", ".schema"].iter().any(|suffix| stem.ends_with(suffix));
    extension(path) == "json" && (hint.is_named || has_schema_suffix)
}

fn looks_like_protobuf(text: &str) -> bool {
    text.lines().any(|line| line.starts_with("syntax") || line.starts_with("message "))
}

/// Whether a file has a JSON patch with `path: /spec/schema`, or is a kustomization that patches that field inline.
fn patches_schema_text(path: &Path, text: &str) -> bool {
    let has_json_patch = text.match_indices("/spec/schema").any(|(at, pointer)| {
        let before = text[..at].trim_end_matches([' ', ':', '"', '\'']);
        let after = &text[at + pointer.len()..];
        // Not a longer field name, such as `/spec/schemaType`.
        before.ends_with("path") && !after.starts_with(char::is_alphanumeric)
    });
    let is_kustomization = paths::file_name(path).starts_with("kustomization.");
    has_json_patch || (is_kustomization && text.contains(API_GROUP_PREFIX) && text.contains(" schema:"))
}

/// Why a YAML file is read as a JSON Schema.
#[derive(Clone, Copy, PartialEq)]
enum Format {
    /// A project rule or a `$ref` says so.
    Declared,
    /// It has one of [`JSON_SCHEMA_WORDS`].
    Guessed,
}

/// Classifies YAML that may be a JSON Schema. Converts it, because registries accept only JSON.
fn yaml_schema(name: &str, text: &str, format: Format) -> FileContent {
    // Unlike Kubernetes, JSON Schema tools read YAML 1.2, in which `NO` is a string.
    let mut options = yaml_parser::options();
    options.strict_booleans = true;
    let documents = serde_saphyr::from_multiple_with_options(text, options);
    let json = match documents.map_err(|error| yaml_parser::invalid_yaml(&error)).as_deref() {
        Ok([one @ Value::Object(_)]) => format!("{one:#}\n"),
        Err(why) if format == Format::Declared || names_json_schema_draft(text) => {
            return FileContent::InvalidSchema(CommandError::for_file(name, why).to_string());
        }
        _ => return FileContent::Other(NOT_A_SCHEMA.into()),
    };
    if format == Format::Guessed && !is_standalone_json_schema(&json) {
        return FileContent::Other(NOT_A_SCHEMA.into());
    }
    FileContent::Schema(Rc::new(SchemaBody::new(SchemaType::Json, &json, Some(OriginalText::Yaml(text.into())))))
}

fn names_json_schema_draft(yaml: &str) -> bool {
    yaml.lines().any(|line| line.starts_with("$schema:") && line.contains("//json-schema.org/"))
}

fn is_standalone_json_schema(json: &str) -> bool {
    let is_openapi = json.contains("\"#/components/");
    !is_openapi && Json::read(json).is_ok_and(|parsed| shape::is_clearly_json_schema(&parsed))
}
