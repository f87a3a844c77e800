//! Finds the schema files that need no subject: those of gRPC services, copies of another owner's options, and in a
//! repository whose Kafka schemas already have resources, the other JSON Schemas.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::survey::{ExistingResources, File};
use crate::api::SchemaType;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::schema::protobuf::{self, Body, FieldType, Message};

const GRPC: &str = "it belongs to a gRPC service; remove it from exclude if it is also sent to Kafka";
const OPTIONS: &str = "only its options are used, and teams with other versions of it would share its subject";
const NO_SUBJECT: &str = "nothing ties this JSON Schema to a subject; remove it from exclude if it has one";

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
            SchemaType::Protobuf if has_foreign_options(body, importers().map(|(_, user)| *user)) => Some(OPTIONS),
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
    body.schema_type == SchemaType::Protobuf && body.text.lines().any(|line| line.trim_start().starts_with("service "))
}

/// Whether a file defines options for files of another top-level package, none of which uses one of its types.
fn has_foreign_options<'a>(body: &SchemaBody, importers: impl Iterator<Item = &'a SchemaBody>) -> bool {
    let Some(file) = body.text.contains("extend").then(|| protobuf::outline(&body.text).ok()).flatten() else {
        return false;
    };
    let package = &*file.main().package;
    let owner = |package: &str| package.split('.').next().map(str::to_owned);
    let is_own_type = |field_type: &FieldType| {
        let value = if let FieldType::Map(entry) = field_type { &entry.1 } else { field_type };
        matches!(value, FieldType::Named(named) if named.written.trim_start_matches('.').starts_with(&format!("{package}.")))
    };
    let uses_only_options = |user: &protobuf::Schema| {
        let has_type = |message: &Message| message.all_fields().any(|field| is_own_type(&field.field_type));
        owner(&user.main().package) != owner(package)
            && !user
                .definitions()
                .any(|definition| matches!(&definition.body, Body::Message(message) if has_type(message)))
    };
    let users: Option<Vec<_>> = importers.map(|user| protobuf::outline(&user.text).ok()).collect();
    !package.is_empty()
        && file.main().extensions.iter().any(|extension| extension.extended.ends_with("Options"))
        && users.is_some_and(|users| !users.is_empty() && users.iter().all(uses_only_options))
}
