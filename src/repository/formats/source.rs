//! Reads the two schemas and their references from files, with a size limit.

use std::fs::File;
use std::io::{self, Read};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use super::manifest::{self, DeclaredSettings, ManifestError};
use super::unwrap::extract_embedded_schema;
use crate::api::SchemaType;
use crate::schema::Reference;
use crate::schema::encoding::decode;

/// The size limit of a schema file, in MiB.
pub const MAX_MIB: u64 = 8;

/// `NAME=FILE`: a schema that others refer to by this name.
#[derive(Clone, Debug)]
pub struct NamedFile {
    name: String,
    file: PathBuf,
}

/// A schema and the file that it came from.
#[derive(Debug)]
pub struct LoadedSchema {
    /// The file name for messages.
    pub name: String,
    pub schema_type: SchemaType,
    pub text: String,
    /// The schemas that it references, by name.
    pub referenced: Vec<(String, LoadedSchema)>,
    pub declared: DeclaredSettings,
    /// The whole file, if the schema is embedded in a manifest.
    manifest_file: Option<(String, manifest::LineStarts)>,
}

/// Which files to read.
#[derive(Debug)]
pub struct ComparedFiles<'a> {
    /// The file of each schema; `-` is standard input.
    pub schemas: [&'a Path; 2],
    /// The references of each schema, dependencies first.
    pub references: [Vec<&'a NamedFile>; 2],
    /// The type of both. Unset: inferred from the file names.
    pub schema_type: Option<SchemaType>,
}

/// Why a schema file cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum InputError {
    #[error("only one of OLD and NEW can be standard input; name a file for the other")]
    StandardInputTwice,
    #[error("{file}: {}", describe_io_error(.error))]
    Unreadable { file: String, error: io::Error },
    #[error("{file}: not UTF-8 at line {line}, column {column}; save it as UTF-8")]
    NotUtf8 {
        file: String,
        /// The line number, starting at 1.
        line: usize,
        /// The column in characters, starting at 1.
        column: usize,
    },
    #[error("{file}: larger than the limit of {mib} MiB")]
    TooLarge { file: String, mib: u64 },
    #[error(
        "{directory}: leads through more than {limit} symbolic links; remove some, or name a directory without them"
    )]
    TooManyLinks { directory: String, limit: usize },
    #[error("{file}: the file is blank; add the schema text")]
    Blank { file: String },
    #[error("{file}: cannot infer the type from the name; add --type AVRO, --type JSON or --type PROTOBUF")]
    UnknownType { file: String },
    #[error(
        "{file}: named as JSON, but it contains an Avro {what}; add --type AVRO, or --type JSON if that is intended"
    )]
    AvroInJson {
        file: String,
        /// `record`, `enum`, `fixed` or `union`.
        what: &'static str,
    },
    #[error("{file}: {error}")]
    NoSchema { file: String, error: ManifestError },
    #[error("reference {name} is given twice for {file}; give each name once")]
    ReferenceTwice {
        name: String,
        /// The schema that refers to it.
        file: String,
    },
}

impl InputError {
    /// The file whose content is at fault.
    pub fn file(&self) -> Option<&str> {
        use InputError::{AvroInJson, Blank, NoSchema, NotUtf8, TooLarge, UnknownType, Unreadable};
        match self {
            Unreadable { file, .. }
            | NotUtf8 { file, .. }
            | TooLarge { file, .. }
            | Blank { file }
            | UnknownType { file }
            | AvroInJson { file, .. }
            | NoSchema { file, .. } => Some(file),
            _ => None,
        }
    }
}

fn describe_io_error(error: &io::Error) -> String {
    match error.kind() {
        io::ErrorKind::NotFound => "no such file".to_owned(),
        io::ErrorKind::IsADirectory => "is a directory; name a file in it".to_owned(),
        io::ErrorKind::PermissionDenied => "permission denied".to_owned(),
        _ => format!("cannot read it: {error}"),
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

impl LoadedSchema {
    pub fn from_whole_file(name: String, schema_type: SchemaType, text: String) -> LoadedSchema {
        LoadedSchema {
            name,
            schema_type,
            text,
            referenced: Vec::new(),
            declared: DeclaredSettings::default(),
            manifest_file: None,
        }
    }

    pub fn references(&self) -> Vec<Reference<'_>> {
        self.referenced.iter().map(|(name, source)| Reference { name, text: &source.text }).collect()
    }

    /// The text of the whole file.
    pub fn file_text(&self) -> &str {
        self.manifest_file.as_ref().map_or(&self.text, |(file, _)| file)
    }

    /// Maps a span in the schema to a span in the file.
    pub fn span_in_file(&self, span: Range<usize>) -> Range<usize> {
        self.manifest_file.as_ref().map_or(span.clone(), |(_, lines)| lines.span_in_file(&span))
    }
}

/// Reads both schemas, the older one first.
pub fn read_old_and_new(files: &ComparedFiles<'_>) -> Result<[LoadedSchema; 2], InputError> {
    if files.schemas.iter().all(|file| is_standard_input(file)) {
        return Err(InputError::StandardInputTwice);
    }
    let [old, new] = files.schemas;
    let texts = [SchemaText::read(old, false)?, SchemaText::read(new, false)?];
    let of_old = schema_type(files, old, &texts[0])?;
    let of_new = schema_type(files, new, &texts[1])?;
    let unknown = |file| InputError::UnknownType { file: display_name(file) };
    // A schema of unknown type gets the other's, as in `git show HEAD:a.avsc | … - a.avsc`.
    let types = [of_old.or(of_new).ok_or_else(|| unknown(old))?, of_new.or(of_old).ok_or_else(|| unknown(new))?];
    let [old_text, new_text] = texts;
    Ok([
        source_from_text(old, types[0], old_text, &files.references[0])?,
        source_from_text(new, types[1], new_text, &files.references[1])?,
    ])
}

/// The schema extracted from a file.
struct SchemaText {
    schema: String,
    /// The type, if the file declares it.
    schema_type: Option<SchemaType>,
    manifest_file: Option<(String, manifest::LineStarts)>,
    /// What to call the schema if its lines are not those of the file.
    part: Option<&'static str>,
    declared: DeclaredSettings,
}

impl SchemaText {
    fn read(file: &Path, is_reference: bool) -> Result<SchemaText, InputError> {
        let text = read_non_blank_file(file)?;
        let unwrapped = match extract_embedded_schema(&text, &extension(file)) {
            // A referenced file may be a plain map of definitions.
            Err(ManifestError::NotASchema) if is_reference => None,
            other => other.map_err(|error| InputError::NoSchema { file: display_name(file), error })?,
        };
        let Some((read, part)) = unwrapped else {
            return Ok(SchemaText {
                schema: text,
                schema_type: None,
                manifest_file: None,
                part: None,
                declared: DeclaredSettings::default(),
            });
        };
        let part = read.lines.is_none().then_some(part);
        let manifest_file = read.lines.map(|lines| (text, lines));
        Ok(SchemaText {
            schema: read.schema,
            schema_type: Some(read.schema_type),
            manifest_file,
            part,
            declared: read.declared,
        })
    }
}

fn source_from_text(
    file: &Path,
    schema_type: SchemaType,
    text: SchemaText,
    references: &[&NamedFile],
) -> Result<LoadedSchema, InputError> {
    if schema_type == SchemaType::Protobuf && crate::schema::comment_hides_definitions(&text.schema) {
        return Err(InputError::NoSchema { file: display_name(file), error: ManifestError::FoldedComment });
    }
    let mut read: Vec<(String, LoadedSchema)> = Vec::with_capacity(references.len());
    for NamedFile { name, file: path } in references {
        if read.iter().any(|(known, _)| known == name) {
            return Err(InputError::ReferenceTwice { name: name.clone(), file: display_name(file) });
        }
        read.push((name.clone(), source_from_text(path, schema_type, SchemaText::read(path, true)?, &[])?));
    }
    let name = text.part.map_or_else(|| display_name(file), |part| format!("{} ({part})", display_name(file)));
    Ok(LoadedSchema {
        name,
        schema_type,
        text: text.schema,
        referenced: read,
        declared: text.declared,
        manifest_file: text.manifest_file,
    })
}

pub fn extension(file: &Path) -> String {
    file.extension().unwrap_or_default().to_string_lossy().to_ascii_lowercase()
}

pub fn is_standard_input(file: &Path) -> bool {
    file.as_os_str() == "-"
}

/// The name of standard input in messages.
pub const STANDARD_INPUT: &str = "<stdin>";

pub fn display_name(file: &Path) -> String {
    if is_standard_input(file) { STANDARD_INPUT.to_owned() } else { file.display().to_string() }
}

fn read_non_blank_file(file: &Path) -> Result<String, InputError> {
    Some(read_text(file, MAX_MIB)?)
        .filter(|text| !text.trim().is_empty())
        .ok_or_else(|| InputError::Blank { file: display_name(file) })
}

/// Reads and decodes a file, stopping at the size limit.
pub fn read_text(file: &Path, mib: u64) -> Result<String, InputError> {
    let bytes = read_bytes(file, (mib << 20) + 1)
        .map_err(|error| InputError::Unreadable { file: display_name(file), error })?;
    decode_text(display_name(file), &bytes, mib)
}

/// Reads at most `limit` bytes of a file or of standard input.
pub fn read_bytes(file: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if is_standard_input(file) {
        io::stdin().lock().take(limit).read_to_end(&mut bytes)?;
    } else {
        let file = File::open(file)?;
        bytes.reserve(file.metadata().map_or(0, |metadata| metadata.len().min(limit)) as usize + 1);
        file.take(limit).read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

pub fn decode_text(file: String, bytes: &[u8], mib: u64) -> Result<String, InputError> {
    if bytes.len() as u64 > mib << 20 {
        return Err(InputError::TooLarge { file, mib });
    }
    decode(bytes).ok_or_else(|| not_utf8(file, bytes))
}

fn not_utf8(file: String, bytes: &[u8]) -> InputError {
    let before = bytes.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let line_start = before.rfind('\n').map_or(0, |end| end + 1);
    let line = 1 + before.matches('\n').count();
    InputError::NotUtf8 { file, line, column: 1 + before[line_start..].chars().count() }
}

/// The type from `--type`, the manifest or the file extension.
fn schema_type(files: &ComparedFiles<'_>, file: &Path, text: &SchemaText) -> Result<Option<SchemaType>, InputError> {
    if let Some(known) = files.schema_type.or(text.schema_type) {
        return Ok(Some(known));
    }
    let extension = file.extension().map(|extension| extension.to_string_lossy().to_ascii_lowercase());
    Ok(match extension.as_deref() {
        Some("avsc") => Some(SchemaType::Avro),
        Some("proto") => Some(SchemaType::Protobuf),
        Some("json" | "jsonschema") => match crate::schema::avro::looks_like(&text.schema) {
            Some(what) => return Err(InputError::AvroInJson { file: display_name(file), what }),
            None => Some(SchemaType::Json),
        },
        _ => None,
    })
}
