//! Finds the file and line of advice, of Avro errors, and of differences inside references.

use std::fmt;

use serde::Serialize;

use super::position::{LineIndex, Position};
use super::source::LoadedSchema;
use crate::api::SchemaType;
use crate::compat::explain::locate::{Side, locate_all};
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::profile::Profile;
use crate::compat::source::path::{offset_in_json, offset_in_protobuf};
use crate::schema::avro::{self, ParseError};
use crate::schema::json_text::{Json, Value};
use crate::schema::protobuf::outline;
use crate::schema::{Reading, sanitize};

/// An error at a place in a file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{location}: {why}")]
pub struct Located {
    pub location: Location,
    pub why: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Location {
    pub file: String,
    #[serde(flatten)]
    pub position: Position,
}

impl Location {
    pub fn start_of(file: &str) -> Location {
        Location { file: file.to_owned(), position: Position { line: 1, column: 1 } }
    }

    /// `at` is a byte offset in the schema text.
    fn new(source: &LoadedSchema, lines: &LineIndex, at: usize) -> Location {
        Location { file: source.name.clone(), position: lines.position_of(source.span_in_file(at..at).start) }
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}", sanitize::name(&self.file), self.position.line, self.position.column)
    }
}

/// Adds the location in the new schema to the advice whose path leads to one.
pub fn locate_paths<T>(source: &LoadedSchema, all: Vec<T>, path_of: fn(&T) -> &str) -> Vec<(T, Option<Location>)> {
    if all.is_empty() {
        return Vec::new();
    }
    let (json, lines) = (Json::read(&source.text).ok(), LineIndex::of(source.file_text()));
    let protobuf = (source.schema_type == SchemaType::Protobuf).then(|| outline(&source.text).ok()).flatten();
    let locate = |path: &str| {
        let steps: Vec<&str> = path.split('/').skip(1).collect();
        steps.first()?;
        protobuf
            .as_ref()
            .map_or_else(|| offset_in_json(json.as_ref()?, &steps), |schema| offset_in_protobuf(schema, &steps))
    };
    all.into_iter()
        .map(|finding| {
            let location = locate(path_of(&finding)).map(|at| Location::new(source, &lines, at));
            (finding, location)
        })
        .collect()
}

/// Searches the references that changed. A reference's own paths are suffixes of the path from the root.
pub fn locate_in_changed_references(
    old: &LoadedSchema,
    new: &LoadedSchema,
    direction: Direction,
    difference: &Finding,
) -> Option<Location> {
    let path = &difference.path;
    let root = if path.starts_with('#') { "#" } else { "" };
    let suffixes = path.match_indices('/').map(|(at, _)| format!("{root}{}", &path[at..]));
    let candidates: Vec<_> = suffixes.take(32).map(|path| Finding { path, ..difference.clone() }).collect();
    let candidates: Vec<_> = candidates.iter().map(|candidate| (direction, candidate)).collect();
    let mut found = new.referenced.iter().filter_map(|(name, after)| {
        let (_, before) = old.referenced.iter().find(|(other, before)| other == name && before.text != after.text)?;
        let place = locate_all(new.schema_type, &before.text, &after.text, &candidates).into_iter().flatten().next()?;
        let source = if place.side == Side::New { after } else { before };
        Some(Location::new(source, &LineIndex::of(source.file_text()), place.span.start))
    });
    // Return a location only if it is unique, instead of guessing between two files.
    found.next().filter(|_| found.next().is_none())
}

/// ` (at file:line:column)` for the field or type that an Avro error names. Lists up to three if the name is not unique.
pub fn avro_error(mut source: &LoadedSchema, profile: &Profile) -> Option<String> {
    use ParseError as E;
    let rules = profile.avro.filter(|_| source.schema_type == SchemaType::Avro)?;
    let mut error = avro::parse(&source.text, &source.references(), Reading::New, &rules.parsing).err()?;
    if let E::InReference { reference, error: inner } = error {
        (source, error) = (&source.referenced.iter().find(|(name, _)| *name == reference)?.1, *inner);
    }
    let offsets = avro_offsets(&source.text, &error);
    let lines = LineIndex::of(source.file_text());
    let all: Vec<_> = offsets.iter().take(3).map(|at| Location::new(source, &lines, *at).to_string()).collect();
    (1..=3).contains(&offsets.len()).then(|| format!(" (at {})", all.join(" or ")))
}

/// The offsets of the fields or types that have the name in an Avro error.
pub fn avro_offsets(text: &str, error: &ParseError) -> Vec<usize> {
    use ParseError as E;
    let name = match error {
        E::InField { field, .. }
        | E::BadDefault { field, .. }
        | E::QuotedDefault { field, .. }
        | E::NoFieldType { field }
        | E::DuplicateField { field, .. }
        | E::BadOrder { field }
        | E::Endless { field, .. }
        | E::DefaultWithinItself { field } => field,
        E::Redefined { name }
        | E::BadName { name, .. }
        | E::Missing { name, .. }
        | E::DuplicateSymbol { name, .. }
        | E::BadEnumDefault { name, .. }
        | E::BadSize { name, .. } => name,
        _ => return Vec::new(),
    };
    let mut offsets = Vec::new();
    Json::read(text).iter().for_each(|root| find_named(root, name.rsplit('.').next().unwrap_or(name), &mut offsets));
    offsets
}

fn find_named(json: &Json, name: &str, offsets: &mut Vec<usize>) {
    if json.get_text("name").and_then(|full| full.rsplit('.').next()) == Some(name) {
        offsets.push(json.span().start);
    }
    match &json.value {
        Value::List(items) => items.iter().for_each(|item| find_named(item, name, offsets)),
        Value::Object(members) => members.iter().for_each(|member| find_named(&member.json, name, offsets)),
        _ => {}
    }
}
