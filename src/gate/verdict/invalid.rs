//! Why a Schema's text is invalid, and where. No IO.

use crate::api::SchemaType;
use crate::compat::formats::Unreadable;
use crate::compat::model::profile::{CONFLUENT_8_3, Profile};
use crate::compat::source::path::offset_of_path;
use crate::reconcile::common::input_error::InputError;
use crate::reconcile::history::references::borrowed;
use crate::repository::formats::json_links::Links;
use crate::repository::formats::pinpoint;
use crate::repository::formats::position::{Lines, Position};
use crate::repository::resources::catalog::Snapshot;
use crate::schema::json::uri;
use crate::schema::json_text::Json;
use crate::schema::{CanonicalForm, Reading, avro, comment_hides_definitions, is_plainly_another_type, json, protobuf};

/// The import prefixes of the Protobuf files that registries have built in.
const BUILT_IN: [&str; 3] = ["google/protobuf/", "google/type/", "confluent/"];

pub struct SchemaError {
    pub message: String,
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

/// Finds the first error. Unless `is_complete`, some references are missing and only the syntax is checked.
pub fn find_first_error(snapshot: &Snapshot, profile: &Profile, is_complete: bool) -> Option<SchemaError> {
    let (schema_type, text) = (snapshot.stored.schema_type, &*snapshot.stored.text);
    let invalid = |message: String, offset| SchemaError { message, offset, cause: SchemaErrorCause::Other };
    if schema_type == SchemaType::Protobuf && comment_hides_definitions(text) {
        return Some(invalid(InputError::FoldedComment.to_string(), None));
    }
    let profile = if profile.judges(schema_type) { profile } else { &CONFLUENT_8_3 };
    let error = snapshot.parse(Reading::New, profile).err()?;
    if let Some(other) = is_plainly_another_type(schema_type, text)
        .filter(|_| error.is_refusal() && (is_complete || CanonicalForm::read(schema_type, text).is_err()))
    {
        return Some(invalid(other.to_string(), None));
    }
    let is_undefined = matches!(error, Unreadable::Undefined(_) | Unreadable::Elsewhere(_));
    if let Some(missing) =
        (is_undefined && is_complete).then(|| missing_import(snapshot).or_else(|| missing_document(snapshot))).flatten()
    {
        return Some(missing);
    }
    let message = match error {
        Unreadable::Undefined(why) if is_complete => format!("{why}; define it, or add the schema that does"),
        Unreadable::Invalid(why) if is_complete => why,
        _ => CanonicalForm::read(schema_type, text).err()?.to_string(),
    };
    Some(invalid(message, error_offset(snapshot, profile)))
}

/// The imports that no reference provides. They are the likely cause of an unknown type.
fn missing_import(snapshot: &Snapshot) -> Option<SchemaError> {
    let text = Some(&*snapshot.stored.text).filter(|_| snapshot.stored.schema_type == SchemaType::Protobuf)?;
    let outline = protobuf::outline(text).ok()?;
    let is_missing = |path: &&str| {
        !BUILT_IN.iter().any(|prefix| path.starts_with(prefix))
            && snapshot.references.iter().all(|reference| reference.name != *path)
    };
    let missing: Vec<_> = outline.main().imports.iter().map(|import| &*import.path).filter(is_missing).collect();
    let offset = ['"', '\''].iter().find_map(|quote| text.find(&format!("{quote}{}{quote}", missing.first()?)))?;
    let protobuf::ParseError::Undefined { name, .. } =
        protobuf::parse(text, &borrowed(&snapshot.references), Reading::New).err()?
    else {
        return None;
    };
    let remedy = match snapshot.resource.source.plain {
        Some(_) => {
            "add the file, or list the directory that the import is relative to in registrar.yaml or in a valid buf.yaml"
        }
        None => "add it to spec.references",
    };
    let imports = missing.iter().map(|path| format!("{path:?}")).collect::<Vec<_>>().join(" or ");
    Some(SchemaError {
        message: format!("import {imports} was not found, so type {name:?} is unknown; {remedy}"),
        offset: Some(offset),
        cause: SchemaErrorCause::Other,
    })
}

/// The `$ref` that no reference provides.
fn missing_document(snapshot: &Snapshot) -> Option<SchemaError> {
    let text = Some(&*snapshot.stored.text).filter(|_| snapshot.stored.schema_type == SchemaType::Json)?;
    let (name, is_url) = match json::parse(text, &borrowed(&snapshot.references), Reading::New).err()? {
        json::ParseError::NotReferred { name, .. } => (name, false),
        json::ParseError::Elsewhere(name) if !name.contains("//json-schema.org/") => {
            (name.clone(), name.starts_with("http"))
        }
        _ => return None,
    };
    let (name, links) = (uri::without_fragment(&name), Links::of(&Json::read(text).ok()?));
    let link = links.all.iter().find(|link| name.ends_with(link.document.trim_start_matches(['.', '/'])));
    let host = |url: &str| url.split('/').nth(2).map(str::to_owned);
    // Among plain files, a `$ref` that is relative or names the file's own host refers to another local file.
    let is_foreign =
        link.is_none_or(|link| uri::is_absolute(&link.document)) && links.id.as_deref().and_then(host) != host(name);
    let is_plain = snapshot.resource.source.plain.is_some();
    let own_name = snapshot.resource.source.path.file_name().and_then(|name| name.to_str());
    let is_own = link.is_some_and(|link| {
        [own_name, links.id.as_deref(), Some("")].contains(&Some(link.document.trim_start_matches("./")))
    });
    let is_remote = is_url && (is_foreign || !is_plain);
    let written =
        link.map_or_else(|| format!("{name:?} in a referenced schema"), |link| format!("{:?}", link.document));
    let remedy = if is_plain { "add the file that it means" } else { "add it to spec.references" };
    let message = match is_remote {
        true => format!(
            "$ref {written} is not among the input, so the registry would fetch it and changes cannot be checked offline; {remedy}"
        ),
        false if is_own => {
            format!("$ref {written} means this file, which the registry does not resolve; write only the part from #")
        }
        false if is_plain => format!("$ref {written} matches no file or $id; correct it, or {remedy}"),
        false => format!("$ref {written} matches no reference; correct it, or {remedy}"),
    };
    let cause = match is_remote {
        true => SchemaErrorCause::RemoteReference,
        false if is_own => SchemaErrorCause::OwnFileReference,
        false => SchemaErrorCause::Other,
    };
    Some(SchemaError { message, offset: link.map(|link| link.offset), cause })
}

fn error_offset(snapshot: &Snapshot, profile: &Profile) -> Option<usize> {
    let (text, references) = (&*snapshot.stored.text, borrowed(&snapshot.references));
    let at = |line, column| Lines::of(text).offset_of(Position { line, column });
    match snapshot.stored.schema_type {
        SchemaType::Protobuf => match protobuf::parse(text, &references, Reading::New).err()? {
            protobuf::ParseError::Reference { name, .. } => text.find(&name),
            protobuf::ParseError::Invalid { line, column, .. }
            | protobuf::ParseError::Undefined { line, column, .. }
            | protobuf::ParseError::Unsupported { line, column, .. } => at(line, column),
        },
        SchemaType::Json => match json::parse(text, &references, Reading::New).err()? {
            json::ParseError::NotJson { line, column, .. } => at(line, column),
            json::ParseError::NotASchema { at, .. } | json::ParseError::NotReferred { at, .. } => {
                // The pointer may continue in another document.
                let ends = [at.len()].into_iter().chain(at.rmatch_indices('/').map(|slash| slash.0));
                ends.take(8).find_map(|end| offset_of_path(SchemaType::Json, text, &at[..end]))
            }
            _ => None,
        },
        SchemaType::Avro => match avro::parse(text, &references, Reading::New, &profile.avro?.parsing).err()? {
            avro::ParseError::NotJson { line, column, .. } => at(line, column),
            avro::ParseError::Undefined { name }
            | avro::ParseError::Misnamed { word: name, .. }
            | avro::ParseError::InReference { reference: name, .. } => {
                [&*name, name.rsplit('.').next()?].iter().find_map(|spelling| text.find(&format!("\"{spelling}\"")))
            }
            other => pinpoint::avro_offsets(text, &other).first().copied(),
        },
    }
}
