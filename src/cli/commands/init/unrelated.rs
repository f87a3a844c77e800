//! Finds the schema files that need no subject: those of gRPC services, copies of another owner's options, and in a
//! repository whose Kafka schemas already have resources, the other JSON Schemas.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use regex::Regex;

use super::survey::{ExistingResources, File};
use crate::api::SchemaType;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::paths;
use crate::repository::project::names_a_subject;

const GRPC: &str = "it belongs to a gRPC service; remove it from exclude if it is also sent to Kafka";
const OPTIONS: &str =
    "it has another owner's options, whose subject all teams share; remove it from exclude if you use its types";
const NO_SUBJECT: &str = "nothing ties this JSON Schema to a subject; remove it from exclude if it has one";

const FOREIGN_OPTIONS: [&str; 2] = ["validate/validate.proto", "gogoproto/gogo.proto"];

/// Each file with the reason. Avro has hardly any other use, so it is never among them.
pub fn unrelated_files(files: &[File], existing: &ExistingResources) -> HashMap<PathBuf, &'static str> {
    let all: Vec<_> = files.iter().filter_map(|file| Some((&*file.path, &**file.body.as_ref()?))).collect();
    let has_subject = |path: &Path| {
        names_a_subject(&path.file_stem().unwrap_or_default().to_string_lossy())
            || existing.declared.contains(path)
            || existing.subjects.contains_key(path)
    };
    let (for_kafka, others): (Vec<_>, Vec<_>) = all.iter().copied().partition(|(path, _)| has_subject(path));
    let kafka_folders: HashSet<_> = for_kafka.iter().map(|(path, _)| paths::parent(path)).collect();
    let services: Vec<_> = others.iter().filter(|(_, body)| declares_a_service(body)).collect();
    let uses = |body: &SchemaBody, path: &Path| match body.schema_type {
        SchemaType::Protobuf => body.uses.iter().any(|import| path.ends_with(import)),
        _ => body.links.all.iter().any(|link| link.document.ends_with(paths::file_name(path))),
    };
    let reason = |path: &Path, body: &SchemaBody| {
        let is_of_service =
            || services.iter().any(|(file, service)| paths::parent(file) == paths::parent(path) || uses(service, path));
        let importers = || all.iter().filter(|(_, user)| uses(user, path));
        match body.schema_type {
            _ if FOREIGN_OPTIONS.iter().any(|known| path.ends_with(known)) => Some(OPTIONS),
            _ if !existing.has_written_schemas => {
                (declares_a_service(body) && importers().count() == 0).then_some(GRPC)
            }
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
    static SERVICE: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"(?m)^\s*service\s+\w+\s*\{").ok());
    body.schema_type == SchemaType::Protobuf && SERVICE.as_ref().is_some_and(|service| service.is_match(&body.text))
}
