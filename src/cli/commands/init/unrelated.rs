//! Finds the schema files that are not meant for Kafka, in a repository whose Kafka schemas already have resources.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::survey::{ExistingResources, File};
use crate::api::SchemaType;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::paths;
use crate::repository::project::names_a_subject;

const GRPC: &str = "it belongs to a gRPC service; remove it from exclude if it is also sent to Kafka";
const NO_SUBJECT: &str = "nothing ties this JSON Schema to a subject; remove it from exclude if it has one";

/// Each file with the reason. Avro has hardly any other use, so it is never among them.
pub fn unrelated_files(files: &[File], existing: &ExistingResources) -> HashMap<PathBuf, &'static str> {
    if !existing.has_written_schemas {
        return HashMap::new();
    }
    let all: Vec<_> = files.iter().filter_map(|file| Some((&*file.path, &**file.body.as_ref()?))).collect();
    let has_subject = |path: &Path| {
        names_a_subject(&path.file_stem().unwrap_or_default().to_string_lossy())
            || existing.declared.contains(path)
            || existing.subjects.contains_key(path)
    };
    let (for_kafka, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|(path, _)| has_subject(path));
    let kafka_folders: HashSet<_> = for_kafka.iter().map(|(path, _)| paths::parent(path)).collect();
    let services: Vec<_> = others.iter().filter(|(_, body)| declares_a_service(body)).collect();
    let uses = |body: &SchemaBody, path: &Path| match body.schema_type {
        SchemaType::Protobuf => body.uses.iter().any(|import| path.ends_with(import)),
        _ => body.links.all.iter().any(|link| link.document.ends_with(paths::file_name(path))),
    };
    let reason = |path: &Path, body: &SchemaBody| {
        let is_of_service =
            || services.iter().any(|(file, service)| paths::parent(file) == paths::parent(path) || uses(service, path));
        match body.schema_type {
            _ if for_kafka.iter().any(|(_, user)| uses(user, path)) => None,
            _ if declares_a_service(body) => Some(GRPC),
            _ if kafka_folders.contains(paths::parent(path)) => None,
            SchemaType::Protobuf => is_of_service().then_some(GRPC),
            SchemaType::Json => Some(NO_SUBJECT),
            SchemaType::Avro => None,
        }
    };
    others.iter().filter_map(|(path, body)| Some((path.to_path_buf(), reason(path, body)?))).collect()
}

fn declares_a_service(body: &SchemaBody) -> bool {
    body.schema_type == SchemaType::Protobuf && body.text.lines().any(|line| line.trim_start().starts_with("service "))
}
