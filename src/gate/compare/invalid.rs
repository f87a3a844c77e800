//! Explains why a Schema's text is invalid, and finds the position of the error. No IO.

use crate::api::SchemaType;
use crate::compat::formats::Unreadable;
use crate::compat::model::profile::{Profile, TOLERANT_PROFILE};
use crate::compat::source::path::offset_of_path;
use crate::findings::Phrase;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::reconcile::InputError;
use crate::reconcile::interface::{UnusableText, borrowed, unusable_text};
use crate::registry::Stored;
use crate::repository::formats::json_links::{Link, Links};
use crate::repository::formats::pinpoint;
use crate::repository::formats::position::{LineIndex, Position};
use crate::repository::resources::catalog::Snapshot;
use crate::schema::json::{self, uri};
use crate::schema::json_text::Json;
use crate::schema::{CanonicalForm, Reading, avro, comment_hides_definitions, is_plainly_another_type, protobuf};

/// The import prefixes of the Protobuf files that registries have built in.
const BUILT_IN: [&str; 3] = ["google/protobuf/", "google/type/", "confluent/"];

/// How many prefixes of a JSON pointer are tried to locate an error.
const MAX_POINTER_PREFIXES: usize = 8;

pub struct SchemaError {
    pub message: Sentence,
    /// The byte offset of the error in the schema's text.
    pub offset: Option<usize>,
    pub cause: SchemaErrorCause,
}

#[derive(Clone, Copy, PartialEq)]
pub enum SchemaErrorCause {
    /// A `$ref` to a URL, which the registry may be able to fetch.
    RemoteReference,
    /// A `$ref` that names its own file. That is valid JSON Schema, but a registry knows no file names.
    OwnFileReference,
    Other,
}

/// Finds the first error. Without `has_all_references`, only the syntax is checked.
pub fn find_first_error(snapshot: &Snapshot, profile: &Profile, has_all_references: bool) -> Option<SchemaError> {
    let schema_type = snapshot.stored.schema_type;
    let text = &*snapshot.stored.text;
    let invalid = |message: Sentence, offset| SchemaError { message, offset, cause: SchemaErrorCause::Other };
    if schema_type == SchemaType::Protobuf && comment_hides_definitions(text) {
        return Some(invalid(InputError::FoldedComment.message(), None));
    }

    // Fall back to Confluent's parser if the profile has no rules for this format.
    let profile = if profile.judges(schema_type) { profile } else { TOLERANT_PROFILE };
    let Err(error) = snapshot.parse(Reading::New, profile) else { return None };

    // A likely cause is more useful than the parser's message.
    if let Some(wrong_type) = is_plainly_another_type(schema_type, text)
        && error.is_refusal()
        && (has_all_references || CanonicalForm::read(schema_type, text).is_err())
    {
        return Some(invalid(wrong_type.to_sentence(), None));
    }
    if has_all_references
        && matches!(error, Unreadable::Undefined(_) | Unreadable::Elsewhere(_))
        && let Some(missing) = missing_reference(snapshot)
    {
        return Some(missing);
    }

    let message = match error {
        Unreadable::Undefined(why) if has_all_references => {
            let remedy = snapshot.resource.source.import_remedy.as_deref();
            format!("{why}; {}", remedy.unwrap_or("define it, or add the schema that does"))
        }
        Unreadable::Invalid(why) if has_all_references => why,
        // The registry may still accept this text, so only a syntax error counts.
        _ => match CanonicalForm::read(schema_type, text) {
            Ok(_) => return None,
            Err(syntax_error) => syntax_error.to_string(),
        },
    };
    Some(invalid(message.into(), error_offset(snapshot, profile)))
}

/// Finds what makes a new text invalid, although registries accept it.
pub fn find_unusable(snapshot: &Snapshot, has_all_references: bool) -> Option<SchemaError> {
    let Stored { schema_type, text, .. } = &snapshot.stored;
    if *schema_type == SchemaType::Json && !has_all_references {
        return None;
    }
    let unusable = unusable_text(*schema_type, text, &borrowed(&snapshot.references))?;
    let offset = match &unusable {
        UnusableText::DuplicateMember { path, .. } => offset_of_path(*schema_type, text, path),
        UnusableText::RemoteReference(_) => None,
    };
    Some(SchemaError { message: unusable.message(), offset, cause: SchemaErrorCause::Other })
}

fn missing_reference(snapshot: &Snapshot) -> Option<SchemaError> {
    match snapshot.stored.schema_type {
        SchemaType::Protobuf => missing_import(snapshot),
        SchemaType::Json => missing_document(snapshot),
        SchemaType::Avro => None,
    }
}

/// Whether an import is built into the registry, or is one of the schema's references.
fn is_import_available(path: &str, snapshot: &Snapshot) -> bool {
    BUILT_IN.iter().any(|prefix| path.starts_with(prefix))
        || snapshot.references.iter().any(|reference| reference.name == path)
}

/// Reports the Protobuf imports that no reference provides. They are the likely cause of an unknown type.
fn missing_import(snapshot: &Snapshot) -> Option<SchemaError> {
    let text = &*snapshot.stored.text;
    let outline = protobuf::outline(text).ok()?;
    let import_paths = outline.main().imports.iter().map(|import| &*import.path);
    let missing: Vec<_> = import_paths.filter(|path| !is_import_available(path, snapshot)).collect();
    let first = missing.first()?;
    let offset = text.find(&format!("\"{first}\"")).or_else(|| text.find(&format!("'{first}'")))?;

    let error = protobuf::parse(text, &borrowed(&snapshot.references), Reading::New).err()?;
    let protobuf::ParseError::Undefined { name, .. } = error else { return None };

    let is_plain = snapshot.resource.source.plain.is_some();
    // The subject of that path is shared, and may hold only a stub.
    let remedy = if is_plain && missing.iter().all(|path| path.ends_with("validate/validate.proto")) {
        Remedy::edit("copy the file below a directory of include, and give it a subject of your own in a rule")
    } else if let Some(remedy) = &snapshot.resource.source.import_remedy {
        Remedy::edit(&**remedy)
    } else if is_plain {
        Remedy::edit(
            "add the file, or list the directory that the import is relative to in registrar.yaml or in a valid buf.yaml; \
         if only the registry has it, list it under references in a rule",
        )
    } else {
        Remedy::AddReference
    };
    let imports = missing.iter().map(|path| format!("{path:?}")).collect::<Vec<_>>().join(" or ");
    Some(SchemaError {
        message: sentence!("import {imports} was not found, so type {name:?} is unknown; {remedy}", remedy),
        offset: Some(offset),
        cause: SchemaErrorCause::Other,
    })
}

/// Reports the JSON Schema `$ref` that no reference provides.
fn missing_document(snapshot: &Snapshot) -> Option<SchemaError> {
    let text = &*snapshot.stored.text;
    let (target, is_url) = match json::parse(text, &borrowed(&snapshot.references), json::Translation::NEWER).err()? {
        json::ParseError::NotReferred { name, .. } => (name, false),
        // A `$ref` to a meta-schema is not a missing reference.
        json::ParseError::Elsewhere(name) if !name.contains("//json-schema.org/") => {
            (name.clone(), name.starts_with("http"))
        }
        _ => return None,
    };
    let target = uri::without_fragment(&target);
    let links = Links::of(&Json::read(text).ok()?);
    // None if the `$ref` is in a referenced schema.
    let link = links.all.iter().find(|link| target.ends_with(link.document.trim_start_matches(['.', '/'])));

    // Among plain files, a `$ref` that is relative or names the file's own host refers to another local file.
    let is_plain = snapshot.resource.source.plain.is_some();
    let is_relative = link.is_some_and(|link| !uri::is_absolute(&link.document));
    let has_own_host = links.id.as_deref().and_then(host_of) == host_of(target);
    let is_local_file = is_plain && (is_relative || has_own_host);
    let cause = if is_url && !is_local_file {
        SchemaErrorCause::RemoteReference
    } else if link.is_some_and(|link| refers_to_own_file(link, &links, snapshot)) {
        SchemaErrorCause::OwnFileReference
    } else {
        SchemaErrorCause::Other
    };

    let written = match link {
        Some(link) => format!("{:?}", link.document),
        None => format!("{target:?} in a referenced schema"),
    };
    let remedy = if is_plain { Remedy::edit("add the file that it means") } else { Remedy::AddReference };
    let message = match cause {
        SchemaErrorCause::RemoteReference => sentence!(
            "$ref {written} is not among the input, and a registry would fetch it; {}",
            match is_plain {
                true => Remedy::edit(format!("add that schema as a file, with the $id {target:?}")),
                false => Remedy::RegisterAndReference(target.to_owned()),
            }
        ),
        SchemaErrorCause::OwnFileReference => {
            sentence!("$ref {written} means this file, which the registry does not resolve; write only the part from #")
        }
        SchemaErrorCause::Other if is_plain => {
            sentence!("$ref {written} matches no file or $id; correct it, or {remedy}", remedy)
        }
        SchemaErrorCause::Other => sentence!("$ref {written} matches no reference; correct it, or {remedy}", remedy),
    };
    Some(SchemaError { message, offset: link.map(|link| link.offset), cause })
}

/// Returns the `host` of `scheme://host/path`.
fn host_of(url: &str) -> Option<&str> {
    url.split('/').nth(2)
}

/// Whether a `$ref` names the file that contains it, by file name or by `$id`.
fn refers_to_own_file(link: &Link, links: &Links, snapshot: &Snapshot) -> bool {
    let target = link.document.trim_start_matches("./");
    let file_name = snapshot.resource.source.path.file_name().and_then(|name| name.to_str());
    target.is_empty() || file_name == Some(target) || links.id.as_deref() == Some(target)
}

/// Parses the text again with its format's own parser, to find the byte offset of the error.
fn error_offset(snapshot: &Snapshot, profile: &Profile) -> Option<usize> {
    let text = &*snapshot.stored.text;
    let references = borrowed(&snapshot.references);
    let offset_at = |line, column| LineIndex::of(text).offset_of(Position { line, column });
    match snapshot.stored.schema_type {
        SchemaType::Protobuf => match protobuf::parse(text, &references, Reading::New).err()? {
            protobuf::ParseError::Reference { name, .. } => text.find(&name),
            protobuf::ParseError::Invalid { line, column, .. }
            | protobuf::ParseError::Undefined { line, column, .. }
            | protobuf::ParseError::Unsupported { line, column, .. } => offset_at(line, column),
        },
        SchemaType::Json => match json::parse(text, &references, json::Translation::NEWER).err()? {
            json::ParseError::NotJson { line, column, .. } => offset_at(line, column),
            json::ParseError::NotASchema { at: pointer, .. } | json::ParseError::NotReferred { at: pointer, .. } => {
                // The pointer may continue in another document, so try its parents too.
                let ends = [pointer.len()].into_iter().chain(pointer.rmatch_indices('/').map(|(index, _)| index));
                ends.take(MAX_POINTER_PREFIXES).find_map(|end| offset_of_path(SchemaType::Json, text, &pointer[..end]))
            }
            _ => None,
        },
        SchemaType::Avro => match avro::parse(text, &references, Reading::New, &profile.avro?.parsing).err()? {
            avro::ParseError::NotJson { line, column, .. } => offset_at(line, column),
            avro::ParseError::Undefined { name }
            | avro::ParseError::Misnamed { word: name, .. }
            | avro::ParseError::InReference { reference: name, .. } => {
                let short_name = name.rsplit('.').next()?;
                text.find(&format!("\"{name}\"")).or_else(|| text.find(&format!("\"{short_name}\"")))
            }
            other => pinpoint::avro_offsets(text, &other).first().copied(),
        },
    }
}
