//! Says how to fix a producer's failing lookup.
//!
//! The operator's advice names fields of a Schema's spec. A plain file has no spec, so its advice names registrar.yaml.
//!
//! An `LookupProblem` is the reason why a serializer does not find its schema in the registry.

use crate::api::{AdviceStatus, SchemaType};
use crate::reconcile::interface::LookupProblem;
use crate::repository::formats::plain::PlainFile;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::paths;
use crate::repository::project::{AvroTypes, Normalize, Project};
use crate::repository::resources::kind::Kind;

pub fn advice(obstacle: &LookupProblem, placed: &PlacedSchema) -> AdviceStatus {
    match remedy_in_project(obstacle, placed) {
        Some(remedy) => AdviceStatus { message: format!("{}; {remedy}", obstacle.cause()), ..obstacle.advice() },
        None => obstacle.advice(),
    }
}

/// Returns the edit of registrar.yaml that removes an obstacle. None if the operator's advice applies.
fn remedy_in_project(obstacle: &LookupProblem, placed: &PlacedSchema) -> Option<String> {
    let file = placed.resource.source.plain.as_ref()?;
    let project = placed.resource.source.project.as_ref()?;
    let format = file.body.schema_type;
    Some(match obstacle {
        LookupProblem::ImportUnderOtherSubject { import, subject } => {
            let imported =
                placed.catalog.of_subject(Kind::Schema, subject).find_map(|schema| schema.source.plain.as_ref());
            let is_declared = project.references_of(file).iter().any(|reference| reference.name == *import);
            if let Some(other) = imported.and_then(|imported| other_file_at(import, imported, placed)) {
                format!(
                    "that path is taken by {} too, and one subject cannot serve both; move one of them to a folder \
                     named after its package",
                    paths::display(&other.path)
                )
            } else if !is_declared && let Some(imported) = imported {
                let others = subjects_of(imported, project).into_iter().filter(|subject| subject != import);
                suggest_rules(imported, project, [import.clone()].into_iter().chain(others))
            } else {
                format!("in registrar.yaml, give that file and its reference the subject {import:?}")
            }
        }
        LookupProblem::MessageWithoutSubject { subject, .. } => {
            let subjects = subjects_of(file, project).into_iter().chain([subject.clone()]);
            format!("if it is sent, {}", suggest_rules(file, project, subjects))
        }
        LookupProblem::AvroReferencesMissed { .. } if keeps_references_despite_inlining(placed) => {
            "set use.schema.id in those producers to the id of their own version".to_owned()
        }
        LookupProblem::SurplusReference { name } => {
            format!("in registrar.yaml, add {name:?} to exclude, or remove it from the references of its rule")
        }
        LookupProblem::NeedsNormalization | LookupProblem::Respelled { normalizing_helps: true, .. } => format!(
            "set normalize: [{}] in registrar.yaml, and then {}",
            formats_with(format, project),
            obstacle.setting_for_normalized_text()
        ),
        LookupProblem::StoredNormalized => format!(
            "if normalize: true is meant only for Protobuf, write normalize: [PROTOBUF] in registrar.yaml before this \
             text is registered; otherwise add {format} to that list, and set normalize.schemas=true in the producers"
        ),
        LookupProblem::StoredUnnormalized(SchemaType::Json | SchemaType::Protobuf)
        | LookupProblem::ImportNotFound { .. } => {
            format!(
                "with {format} under normalize in registrar.yaml, apply registers a normalized version; the operator does so \
             at the next edit of that file"
            )
        }
        _ => return None,
    })
}

/// Finds a different file that has the subject `import`, or that has this path in another module.
fn other_file_at<'a>(import: &str, imported: &PlainFile, placed: &'a PlacedSchema) -> Option<&'a PlainFile> {
    placed.catalog.of_kind(Kind::Schema).find_map(|schema| {
        let other = schema.source.plain.as_deref().filter(|other| other.path != imported.path)?;
        (other.name == import || schema.document.text("/spec/subject") == import).then_some(other)
    })
}

/// Whether an Avro Schema has references although its project inlines types, as the events of a union do.
pub fn keeps_references_despite_inlining(placed: &PlacedSchema) -> bool {
    let inlines =
        placed.resource.source.project.as_ref().is_some_and(|project| project.avro_types == Some(AvroTypes::Inline));
    let spec = placed.resource.schema().map(|schema| &schema.spec);
    inlines
        && placed.resource.source.plain.is_some()
        && spec.is_some_and(|spec| spec.schema_type == SchemaType::Avro && !spec.references.is_empty())
}

fn subjects_of(file: &PlainFile, project: &Project) -> Vec<String> {
    project.placements(file).into_iter().filter_map(|placement| placement.subject).collect()
}

/// Suggests the rules that register a file under each of `subjects`.
fn suggest_rules(file: &PlainFile, project: &Project, subjects: impl Iterator<Item = String>) -> String {
    let files = project.name_in_rules(file);
    let rules: Vec<_> = subjects.map(|subject| format!("{{files: {files:?}, subject: {subject:?}}}")).collect();
    format!("start the rules in registrar.yaml with these, in this order: {}", rules.join(", "))
}

/// The formats that are normalized already, and this one.
fn formats_with(format: SchemaType, project: &Project) -> String {
    let mut formats = match &project.normalize {
        Some(Normalize::Formats(formats)) => formats.clone(),
        _ => Vec::new(),
    };
    formats.push(format);
    formats.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}
