//! Reads the two schemas and what they refer to from files. The only part that reads them; bounded before it does.

use std::fs::File;
use std::io::{self, Read};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use super::manifest::{self, Declared, ManifestError};
use super::unwrap::unwrap;
use crate::api::SchemaType;
use crate::schema::Reference;
use crate::schema::encoding::decode;

/// The largest schema that is read, in MiB. A Schema resource takes less, a registry may hold more than that.
const MAX_MIB: u64 = 8;

/// `NAME=FILE`: a schema that others refer to by this name.
#[derive(Clone, Debug)]
pub struct NamedFile {
    name: String,
    file: PathBuf,
}

/// A schema as it was given.
#[derive(Debug)]
pub struct Source {
    /// What messages call it: its file as it was named.
    pub name: String,
    /// Its type.
    pub schema_type: SchemaType,
    /// Its text.
    pub text: String,
    /// The schemas that it references, by name.
    pub referenced: Vec<(String, Source)>,
    pub declared: Declared,
    /// The file around it, where the text is part of a resource.
    around: Option<(String, manifest::Lines)>,
}

/// Which files to read.
#[derive(Debug)]
pub struct Files<'a> {
    /// The file of each schema; `-` is standard input.
    pub schemas: [&'a Path; 2],
    /// What each refers to, in the order in which they are read.
    pub references: [Vec<&'a NamedFile>; 2],
    /// The type of both; unset: by their names.
    pub schema_type: Option<SchemaType>,
}

/// Why a schema was not read.
#[derive(Debug, thiserror::Error)]
pub enum InputError {
    /// Standard input cannot be read twice.
    #[error("only one of OLD and NEW can be standard input; name a file for the other")]
    StandardInputTwice,
    /// The system does not give it.
    #[error("{file}: {}", why(.error))]
    Unreadable {
        /// As it was named.
        file: String,
        /// What the system says.
        error: io::Error,
    },
    /// Schemas are UTF-8.
    #[error("{file}: not UTF-8 at line {line}, column {column}; save it as UTF-8")]
    NotUtf8 {
        /// As it was named.
        file: String,
        /// From 1.
        line: usize,
        /// From 1, in characters.
        column: usize,
    },
    /// See [`MAX_MIB`].
    #[error("{file}: larger than {MAX_MIB} MiB, the most that is compared")]
    TooLarge {
        /// As it was named.
        file: String,
    },
    /// Nothing but white space.
    #[error("{file}: blank; write the schema's text")]
    Blank {
        /// As it was named.
        file: String,
    },
    /// Neither `--type` nor the name says.
    #[error("{file}: the name does not tell the type; add --type AVRO, --type JSON or --type PROTOBUF")]
    UnknownType {
        /// As it was named.
        file: String,
    },
    /// A `.json` that holds what no JSON Schema does.
    #[error("{file}: named as JSON, but it holds an Avro {what}; add --type AVRO, or --type JSON if that is meant")]
    AvroInJson {
        /// As it was named.
        file: String,
        /// `record`, `enum`, `fixed` or `union`.
        what: &'static str,
    },
    /// It was to be a resource.
    #[error("{file}: {error}")]
    NoSchema {
        /// As it was named.
        file: String,
        /// What is wrong with it.
        error: ManifestError,
    },
    /// One name can mean one schema.
    #[error("reference {name} is given twice for {file}; give each name once")]
    ReferenceTwice {
        /// The reference.
        name: String,
        /// The schema that refers to it.
        file: String,
    },
}

fn why(error: &io::Error) -> String {
    match error.kind() {
        io::ErrorKind::NotFound => "there is no such file".to_owned(),
        io::ErrorKind::IsADirectory => "a directory; name a file in it".to_owned(),
        io::ErrorKind::PermissionDenied => "it may not be read; see to its permissions".to_owned(),
        _ => format!("it cannot be read: {error}"),
    }
}

impl FromStr for NamedFile {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<NamedFile, &'static str> {
        match text.split_once('=') {
            Some((name, file)) if !name.is_empty() && !file.is_empty() => {
                Ok(NamedFile { name: name.to_owned(), file: file.into() })
            }
            _ => Err("write NAME=FILE, such as common/money.proto=protos/common/money.proto"),
        }
    }
}

impl Source {
    /// What it refers to.
    pub fn references(&self) -> Vec<Reference<'_>> {
        self.referenced.iter().map(|(name, source)| Reference { name, text: &source.text }).collect()
    }

    /// What a person has open to see the schema.
    pub fn file(&self) -> &str {
        self.around.as_ref().map_or(&self.text, |(file, _)| file)
    }

    /// Where a part of the text stands in that.
    pub fn in_file(&self, span: Range<usize>) -> Range<usize> {
        self.around.as_ref().map_or(span.clone(), |(_, lines)| lines.in_file(&span))
    }
}

/// Reads both schemas, the older one first.
pub fn read(files: &Files<'_>) -> Result<[Source; 2], InputError> {
    if files.schemas.iter().all(|file| is_standard_input(file)) {
        return Err(InputError::StandardInputTwice);
    }
    let [old, new] = files.schemas;
    let texts = [Text::read(old, false)?, Text::read(new, false)?];
    let of_old = schema_type(files, old, &texts[0])?;
    let of_new = schema_type(files, new, &texts[1])?;
    let unknown = |file| InputError::UnknownType { file: shown(file) };
    // What does not tell is taken for what the other one is: `git show HEAD:a.avsc | … - a.avsc`.
    let types = [of_old.or(of_new).ok_or_else(|| unknown(old))?, of_new.or(of_old).ok_or_else(|| unknown(new))?];
    let [old_text, new_text] = texts;
    Ok([source(old, types[0], old_text, &files.references[0])?, source(new, types[1], new_text, &files.references[1])?])
}

/// What a file has of a schema.
struct Text {
    schema: String,
    /// If it says.
    schema_type: Option<SchemaType>,
    around: Option<(String, manifest::Lines)>,
    /// What to call the schema if its lines are not those of the file.
    part: Option<&'static str>,
    declared: Declared,
}

impl Text {
    fn read(file: &Path, is_reference: bool) -> Result<Text, InputError> {
        let text = text(file)?;
        let unwrapped = match unwrap(&text, &extension(file)) {
            // A referenced file may be a plain map of definitions.
            Err(ManifestError::NotASchema) if is_reference => None,
            other => other.map_err(|error| InputError::NoSchema { file: shown(file), error })?,
        };
        let Some((read, part)) = unwrapped else {
            return Ok(Text {
                schema: text,
                schema_type: None,
                around: None,
                part: None,
                declared: Declared::default(),
            });
        };
        let part = read.lines.is_none().then_some(part);
        let around = read.lines.map(|lines| (text, lines));
        Ok(Text { schema: read.schema, schema_type: Some(read.schema_type), around, part, declared: read.declared })
    }
}

fn source(file: &Path, schema_type: SchemaType, text: Text, references: &[&NamedFile]) -> Result<Source, InputError> {
    if schema_type == SchemaType::Protobuf && crate::schema::comment_hides_definitions(&text.schema) {
        return Err(InputError::NoSchema { file: shown(file), error: ManifestError::FoldedComment });
    }
    let mut read: Vec<(String, Source)> = Vec::with_capacity(references.len());
    for NamedFile { name, file: path } in references {
        if read.iter().any(|(known, _)| known == name) {
            return Err(InputError::ReferenceTwice { name: name.clone(), file: shown(file) });
        }
        read.push((name.clone(), source(path, schema_type, Text::read(path, true)?, &[])?));
    }
    let name = text.part.map_or_else(|| shown(file), |part| format!("{} ({part})", shown(file)));
    Ok(Source { name, schema_type, text: text.schema, referenced: read, declared: text.declared, around: text.around })
}

fn extension(file: &Path) -> String {
    file.extension().unwrap_or_default().to_string_lossy().to_ascii_lowercase()
}

fn is_standard_input(file: &Path) -> bool {
    file.as_os_str() == "-"
}

fn shown(file: &Path) -> String {
    if is_standard_input(file) { "<stdin>".to_owned() } else { file.display().to_string() }
}

/// No more is read than the largest schema has.
fn text(file: &Path) -> Result<String, InputError> {
    const MAX_BYTES: u64 = MAX_MIB << 20;
    let name = || shown(file);
    let mut bytes = Vec::new();
    let read = if is_standard_input(file) {
        io::stdin().lock().take(MAX_BYTES + 1).read_to_end(&mut bytes)
    } else {
        File::open(file).and_then(|file| file.take(MAX_BYTES + 1).read_to_end(&mut bytes))
    };
    read.map_err(|error| InputError::Unreadable { file: name(), error })?;
    if bytes.len() as u64 > MAX_BYTES {
        return Err(InputError::TooLarge { file: name() });
    }
    let text = decode(&bytes).ok_or_else(|| not_utf8(name(), &bytes))?;
    if text.trim().is_empty() {
        return Err(InputError::Blank { file: name() });
    }
    Ok(text)
}

fn not_utf8(file: String, bytes: &[u8]) -> InputError {
    let before = bytes.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let line_start = before.rfind('\n').map_or(0, |end| end + 1);
    let line = 1 + before.matches('\n').count();
    InputError::NotUtf8 { file, line, column: 1 + before[line_start..].chars().count() }
}

/// By `--type`, else by the file's extension; none where neither tells.
fn schema_type(files: &Files<'_>, file: &Path, text: &Text) -> Result<Option<SchemaType>, InputError> {
    if let Some(known) = files.schema_type.or(text.schema_type) {
        return Ok(Some(known));
    }
    let extension = file.extension().map(|extension| extension.to_string_lossy().to_ascii_lowercase());
    Ok(match extension.as_deref() {
        Some("avsc") => Some(SchemaType::Avro),
        Some("proto") => Some(SchemaType::Protobuf),
        Some("json" | "jsonschema") => match crate::schema::avro::looks_like(&text.schema) {
            Some(what) => return Err(InputError::AvroInJson { file: shown(file), what }),
            None => Some(SchemaType::Json),
        },
        _ => None,
    })
}
