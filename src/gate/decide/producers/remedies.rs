//! Says how to fix a producer's failing lookup.
//!
//! The operator's advice names fields of a Schema's spec. A plain file has no spec, so its advice names registrar.yaml.
//!
//! An `LookupProblem` is the reason why a serializer does not find its schema in the registry.

use crate::api::SchemaType;
use crate::findings::ProjectEdit;
use crate::reconcile::interface::LookupProblem;
use crate::repository::formats::plain::PlainFile;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::paths;
use crate::repository::project::{Normalize, Project};
use crate::repository::resources::kind::Kind;

/// The edit of registrar.yaml that removes an obstacle. None if the operator's advice applies.
pub fn in_project(obstacle: &LookupProblem, placed: &PlacedSchema) -> Option<ProjectEdit> {
    let file = placed.resource.source.plain.as_ref()?;
    let project = placed.resource.source.project.as_ref()?;
    let format = file.body.schema_type;
    Some(match obstacle {
        LookupProblem::ImportUnderOtherSubject { import, subject } => {
            let imported =
                placed.catalog.of_subject(Kind::Schema, subject).find_map(|schema| schema.source.plain.as_ref());
            let is_declared = project.references_of(file).iter().any(|reference| reference.name == *import);
            if let Some(other) = imported.and_then(|imported| other_file_at(import, imported, placed)) {
                ProjectEdit::MoveImport(paths::display(&other.path))
            } else if !is_declared && let Some(imported) = imported {
                let others = subjects_of(imported, project).into_iter().filter(|subject| subject != import);
                let subjects = [import.clone()].into_iter().chain(others).collect();
                ProjectEdit::StartRules {
                    files: project.name_in_rules(imported).to_owned(),
                    subjects,
                    is_conditional: false,
                }
            } else {
                ProjectEdit::NameImport(import.clone())
            }
        }
        LookupProblem::MessageWithoutSubject { subject, .. } => {
            let subjects = subjects_of(file, project).into_iter().chain([subject.clone()]).collect();
            ProjectEdit::StartRules { files: project.name_in_rules(file).to_owned(), subjects, is_conditional: true }
        }
        LookupProblem::AvroReferencesMissed { .. } if placed.resource.keeps_references_despite_inlining() => {
            ProjectEdit::UseSchemaId
        }
        LookupProblem::SurplusReference { name } => ProjectEdit::ExcludeImport(name.clone()),
        LookupProblem::NeedsNormalization | LookupProblem::Respelled { normalizing_helps: true, .. } => {
            ProjectEdit::Normalize(formats_with(format, project), obstacle.setting_for_normalized_text())
        }
        LookupProblem::StoredNormalized => ProjectEdit::AlignNormalization(format),
        LookupProblem::StoredUnnormalized(SchemaType::Json | SchemaType::Protobuf)
        | LookupProblem::ImportNotFound { .. } => ProjectEdit::RegisterNormalized(format),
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

fn subjects_of(file: &PlainFile, project: &Project) -> Vec<String> {
    project.placements(file).into_iter().filter_map(|placement| placement.subject).collect()
}

/// The formats that are normalized already, and this one.
fn formats_with(format: SchemaType, project: &Project) -> Vec<SchemaType> {
    let mut formats = match &project.normalize {
        Some(Normalize::Formats(formats)) => formats.clone(),
        _ => Vec::new(),
    };
    formats.push(format);
    formats
}
