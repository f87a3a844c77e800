//! Splits a file into resources, and maps their fields back to lines and columns.

use std::cell::OnceCell;

use std::rc::Rc;

use serde_json::Value;
use serde_saphyr::DuplicateKeyPolicy;

use super::manifest;
use super::outline::Locator;
use super::outline::OriginalText;
use super::outline::{Outline, SchemaFile};
use super::pinpoint::Location;
use super::position::{LineIndex, Position};
use super::yaml_parser::{self, invalid_yaml};
use crate::repository::error::CommandError;

const GROUP: &str = "schemaregistrar.dev";

/// Every file with this operator's resources contains this text, even if the rest of the API group is misspelt.
pub const API_GROUP_PREFIX: &str = "schemaregistrar";

/// The start of the `apiVersion` of our resources.
pub const API_VERSION_PREFIX: &str = "schemaregistrar.dev/v1";

pub const KINDS: [&str; 5] = ["Schema", "SubjectConfig", "SchemaConsumer", "SchemaRegistry", "ClusterSchemaRegistry"];

/// The limit on objects and lists in one file. Each takes up to 1 KiB of memory.
const MAX_CONTAINERS: usize = 400_000;

/// The limit on values in one file.
const MAX_VALUES: usize = 4_000_000;

/// One resource and its origin.
#[derive(Clone)]
pub struct Document {
    pub value: Value,
    origin: Rc<DocumentOrigin>,
    /// Its JSON pointer within a List.
    prefix: String,
    /// The plain file that `spec.schema` comes from.
    schema_file: Option<Rc<SchemaFile>>,
}

/// One YAML document.
#[derive(Default)]
struct DocumentOrigin {
    file: String,
    text: Rc<str>,
    lines_before: usize,
    /// The positions of the document's keys. Built only when a location is reported.
    outline: OnceCell<Outline>,
}

/// Parses a file. An object of another kind may repeat a key, because Helm and Flux accept that.
pub fn parse(file: &str, text: &str) -> Result<Vec<Document>, CommandError> {
    parse_each_document(file, text, |part| {
        parse_values(part).or_else(|why| {
            let is_ours = |value: &Value| Document::without_file(value.clone(), String::new()).is_ours();
            let has_ours =
                |value: &Value| is_ours(value) || value["items"].as_array().into_iter().flatten().any(is_ours);
            parse_values_leniently(part).ok().filter(|values| !values.iter().any(has_ours)).ok_or(why)
        })
    })
}

/// Parses the documents of a rendering that contain one of these words. Only one with our resources has to be valid.
pub fn parse_selected(file: &str, text: &str, words: &[&str]) -> Result<Vec<Document>, CommandError> {
    parse_each_document(file, text, |part| match part.contains(API_GROUP_PREFIX) {
        true => parse_values_leniently(part),
        false if words.iter().any(|word| part.contains(word)) => Ok(parse_values_leniently(part).unwrap_or_default()),
        false => Ok(Vec::new()),
    })
}

/// The documents of a YAML stream, each with its marker.
pub fn split_documents(text: &str) -> impl Iterator<Item = &str> {
    let markers =
        text.match_indices("\n---").map(|(at, _)| at + 1).filter(|at| text[at + 3..].starts_with(char::is_whitespace));
    markers.chain([text.len()]).scan(0, |start, end| Some(&text[std::mem::replace(start, end)..end]))
}

/// Parses each document separately, so that the parser's limits apply per document and not per stream.
fn parse_each_document(
    file: &str,
    text: &str,
    parse_part: impl Fn(&str) -> Result<Vec<Value>, String>,
) -> Result<Vec<Document>, CommandError> {
    let (mut all, mut lines_before, mut size) = (Vec::new(), 0, (0, 0));
    for part in split_documents(text) {
        // On failure, parse again with blank lines in front, so that the error has the line number in the file.
        let values = parse_part(part)
            .or_else(|_| parse_part(&("\n".repeat(lines_before) + part)))
            .map_err(|why| CommandError::for_file(file, why))?;
        size.0 += usize::from(values.is_empty());
        values.iter().for_each(|value| count_values(value, &mut size));
        within_limits(size).map_err(|why| CommandError::for_file(file, why))?;
        let origin = Rc::new(DocumentOrigin {
            file: file.to_owned(),
            text: part.into(),
            lines_before,
            ..DocumentOrigin::default()
        });
        let document = |value, prefix| Document { value, prefix, origin: origin.clone(), schema_file: None };
        for mut value in values {
            let is_list = value["kind"].as_str().is_some_and(|kind| kind.ends_with("List"));
            match value.get_mut("items").and_then(Value::as_array_mut).filter(|_| is_list) {
                Some(items) => {
                    all.extend(items.drain(..).enumerate().map(|(at, item)| document(item, format!("/items/{at}"))))
                }
                None => all.push(document(value, String::new())),
            }
        }
        lines_before += part.matches('\n').count();
    }
    Ok(all)
}

/// The documents of a YAML or JSON text, within limits on their depth and size.
pub fn parse_values(text: &str) -> Result<Vec<Value>, String> {
    parse_values_with(text, DuplicateKeyPolicy::Error)
}

/// Like [`parse_values`], but the last value of a repeated key wins.
pub fn parse_values_leniently(text: &str) -> Result<Vec<Value>, String> {
    parse_values_with(text, DuplicateKeyPolicy::LastWins)
}

fn parse_values_with(text: &str, duplicate_keys: DuplicateKeyPolicy) -> Result<Vec<Value>, String> {
    if text.trim_start().starts_with(['{', '[']) {
        within_limits(measure_json(text))?;
    }
    let mut options = yaml_parser::options();
    options.duplicate_keys = duplicate_keys;
    let as_yaml = |_| serde_saphyr::from_multiple_with_options(text, options);
    serde_json::from_str(text).map(|value| vec![value]).or_else(as_yaml).map_err(|error| invalid_yaml(&error))
}

fn within_limits((containers, values): (usize, usize)) -> Result<(), String> {
    let is_within = containers <= MAX_CONTAINERS && values <= MAX_VALUES;
    is_within
        .then_some(())
        .ok_or_else(|| format!("has more than {MAX_CONTAINERS} objects or {MAX_VALUES} values; split it"))
}

fn count_values(value: &Value, size: &mut (usize, usize)) {
    *size = (size.0 + usize::from(value.is_object() || value.is_array()), size.1 + 1);
    let members = value.as_object().into_iter().flat_map(|object| object.values());
    members.chain(value.as_array().into_iter().flatten()).for_each(|member| count_values(member, size));
}

/// Counts containers and values before any memory is spent on them.
fn measure_json(text: &str) -> (usize, usize) {
    let (mut bytes, mut is_quoted, mut size) = (text.bytes(), false, (0, 0));
    while let Some(byte) = bytes.next() {
        match byte {
            b'"' => is_quoted = !is_quoted,
            b'\\' => drop(bytes.next()),
            b'{' | b'[' if !is_quoted => size.0 += 1,
            b',' if !is_quoted => size.1 += 1,
            _ => {}
        }
    }
    size
}

impl Document {
    /// The resource that stands for a plain schema file.
    pub fn for_plain_file(value: Value, file: SchemaFile) -> Document {
        let origin =
            DocumentOrigin { file: file.name.clone(), outline: Outline::default().into(), ..DocumentOrigin::default() };
        Document { value, origin: Rc::new(origin), prefix: String::new(), schema_file: Some(Rc::new(file)) }
    }

    /// A resource that is in no file. `name` stands for it in messages.
    pub fn without_file(value: Value, name: String) -> Document {
        let origin = DocumentOrigin { file: name, outline: Outline::default().into(), ..DocumentOrigin::default() };
        Document { value, origin: Rc::new(origin), prefix: String::new(), schema_file: None }
    }

    /// A copy with another value. Positions in a plain schema file then refer to the new text.
    pub fn with_value(&self, value: Value) -> Document {
        let text = || value["spec"]["schema"].as_str().unwrap_or_default().into();
        let schema_file = self
            .schema_file
            .as_ref()
            .map(|file| Rc::new(SchemaFile { name: file.name.clone(), text: text(), original: file.original.clone() }));
        Document { value, origin: self.origin.clone(), prefix: self.prefix.clone(), schema_file }
    }

    /// A copy that has this namespace, unless it names its own or its kind has none.
    pub fn in_namespace(&self, namespace: &str) -> Document {
        let mut copy = self.clone();
        let is_namespaced = !matches!(self.text("/kind"), "ClusterSchemaRegistry" | "Namespace");
        let needs_one = is_namespaced && !namespace.is_empty() && self.text("/metadata/namespace").is_empty();
        if needs_one && self.value["metadata"].is_object() {
            copy.value["metadata"]["namespace"] = namespace.into();
        }
        copy
    }

    /// The same Schema with the text of a file instead of `schemaFrom`.
    pub fn with_schema_file(&self, file: SchemaFile) -> Document {
        let mut value = self.value.clone();
        value["spec"]["schemaFrom"] = Value::Null;
        value["spec"]["schema"] = (*file.text).into();
        Document { value, origin: self.origin.clone(), prefix: self.prefix.clone(), schema_file: Some(Rc::new(file)) }
    }

    pub fn text(&self, pointer: &str) -> &str {
        self.value.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    /// Whether it is one of our resources, or would be without a typo in its `apiVersion`.
    pub fn is_ours(&self) -> bool {
        let is_near = |version: &str| {
            let group = version.split('/').next().unwrap_or_default().to_lowercase();
            group.starts_with(API_GROUP_PREFIX) || (group.len() < 30 && strsim::damerau_levenshtein(&group, GROUP) <= 3)
        };
        let version = self.text("/apiVersion");
        // ns4kafka has a Schema of its own in `v1`.
        let lacks_group = version != "v1"
            && !version.contains(['.', '/'])
            && self.value["spec"].is_object()
            && self.value["metadata"].is_object();
        version.starts_with(GROUP) || (KINDS.contains(&self.text("/kind")) && (lacks_group || is_near(version)))
    }

    /// The YAML document that it was read from.
    pub fn source_yaml(&self) -> &str {
        &self.origin.text
    }

    pub fn file_name(&self) -> &str {
        &self.origin.file
    }

    /// The location of a field, or of its nearest existing parent.
    pub fn locate_field(&self, pointer: &str) -> Location {
        let outline = self.origin.outline.get_or_init(|| serde_saphyr::from_str(&self.origin.text).unwrap_or_default());
        match &self.schema_file {
            Some(file) if pointer == "/spec/schema" => {
                Location { file: file.name.clone(), position: file.start_position() }
            }
            _ => self.location_at(outline.position_of_path(format!("{}{pointer}", self.prefix).split('/').skip(1))),
        }
    }

    /// The location of a byte of a string field. Exact in a literal block or a plain file; otherwise that of the field.
    pub fn locate_within(&self, pointer: &str, offset: usize) -> Location {
        self.locator(pointer)(offset)
    }

    /// [`locate_within`](Self::locate_within) for many bytes of one field.
    pub fn locator(&self, pointer: &str) -> Box<dyn Fn(usize) -> Location + '_> {
        if let Some(file) = &self.schema_file {
            let locator = Locator::new(file);
            return Box::new(move |offset| {
                let (name, position) = locator.file_and_position(offset);
                Location { file: name.to_owned(), position }
            });
        }
        let (field, DocumentOrigin { text, lines_before, .. }) = (self.locate_field(pointer), &*self.origin);
        let start: usize = text.split_inclusive('\n').take(field.position.line - lines_before - 1).map(str::len).sum();
        let Some(lines) = manifest::LineStarts::find(&text[start..], self.text(pointer)) else {
            return Box::new(move |_| field.clone());
        };
        let index = LineIndex::of(text);
        Box::new(move |offset| self.location_at(index.position_of(start + lines.span_in_file(&(offset..offset)).start)))
    }

    /// Whether its schema was converted from Avro IDL.
    pub fn is_from_idl(&self) -> bool {
        self.schema_file.as_ref().is_some_and(|file| matches!(file.original, Some(OriginalText::Idl(_))))
    }

    fn location_at(&self, Position { line, column }: Position) -> Location {
        Location {
            file: self.origin.file.clone(),
            position: Position { line: self.origin.lines_before + line, column },
        }
    }
}
