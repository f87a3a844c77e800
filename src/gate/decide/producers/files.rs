//! Predicts from the files of one revision why a producer's lookup of its schema would fail.
//!
//! A serializer with `auto.register.schemas=false` looks up its own text.

use crate::api::{Schema, SchemaType};
use crate::reconcile::interface::{LookupProblem, NamedReference, Requests, declared, has_java_strings, normalizes};
use crate::registry::settings::Settings;
use crate::registry::{Stored, StoredReference};
use crate::repository::past::levels;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::project::Normalize;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Role;
use crate::schema::spelling::depends_on_normalization;

/// Compares the lookups that a serializer would send with what the resources would register. `is_new` says
/// that the change adds the subject.
pub fn predicted_obstacles(
    placed: &PlacedSchema,
    snapshot: &Snapshot,
    is_on_confluent: bool,
    is_new: bool,
) -> Vec<LookupProblem> {
    let schema_is_normalized = placed.resource.schema().is_some_and(is_normalized);
    // Most Avro and JSON texts can have no obstacle, and are not parsed again.
    let is_self_contained = snapshot.stored.schema_type != SchemaType::Protobuf && snapshot.references.is_empty();
    if is_self_contained && !schema_is_normalized && !has_java_strings(&snapshot.stored.text) {
        return Vec::new();
    }

    let schema_of =
        |subject: &str| placed.catalog.of_subject(Kind::Schema, subject).find_map(|resource| resource.schema());
    let mut referenced = Vec::new();
    for NamedReference { name, stored } in &snapshot.references {
        let stored = with_references(stored, schema_of(&stored.subject), snapshot);
        referenced.push(NamedReference { name: name.clone(), stored });
    }
    let requests = Requests::of(&with_references(&snapshot.stored, placed.resource.schema(), snapshot), &referenced);

    let needs_id = !is_on_confluent && snapshot.stored.schema_type == SchemaType::Protobuf;
    let mut obstacles =
        if needs_id { requests.obstacles_outside_confluent(None, is_new) } else { requests.obstacles() };
    // If the subject's settings normalize every request, the producer's spelling does not matter.
    if is_on_confluent && normalizes(&declared_settings(placed, None)) != Some(true) {
        obstacles.extend(requests.normalization_obstacle(schema_is_normalized));
        // A producer that normalizes its schema also normalizes the imports that it looks up.
        for import in requests.imports.iter().filter(|import| import.depends_on_normalization()) {
            if schema_is_normalized && !schema_of(&import.expected.subject).is_some_and(is_normalized) {
                obstacles.push(LookupProblem::ImportNotFound { import: import.name.clone() });
            }
        }
    }
    obstacles.extend(requests.messages_without_subject(|subject| schema_of(subject).is_some()));
    obstacles
}

fn is_normalized(schema: &Schema) -> bool {
    schema.spec.normalize == Some(true)
}

/// Copies a text, and adds the references that its Schema declares. Only a registry knows their versions.
fn with_references(stored: &Stored, schema: Option<&Schema>, snapshot: &Snapshot) -> Stored {
    let mut references = Vec::new();
    for reference in schema.iter().flat_map(|schema| &schema.spec.references) {
        let target = snapshot.references.iter().find(|named| named.name == reference.name);
        let subject = reference.subject.as_ref().or(target.map(|named| &named.stored.subject));
        let subject = subject.unwrap_or(&reference.name).clone();
        references.push(StoredReference { name: reference.name.clone(), subject, version: None });
    }
    Stored { references, ..stored.clone() }
}

/// The settings that the registry resource and the SubjectConfig give a subject.
pub fn declared_settings(placed: &PlacedSchema, predecessor: Option<&PlacedSchema>) -> Settings {
    let registry = placed.catalog.registry_of(&placed.resource);
    let mut all = registry.map(|registry| declared(&registry.spec.global)).unwrap_or_default();
    all.extend(levels::subject_settings(placed, predecessor));
    all
}

/// Adds the obstacles that only a plain file has, and removes those that its registrar.yaml shows to be intended.
pub fn adjust_for_plain_file(placed: &PlacedSchema, obstacles: &mut Vec<LookupProblem>, is_new_on_confluent: bool) {
    let source = &placed.resource.source;
    let (Some(plain), Some(project)) = (&source.plain, &source.project) else { return };
    if plain.body.had_crlf_in_doc {
        obstacles.push(LookupProblem::CrlfInComment);
    }
    match project.normalize {
        // An explicit list of formats shows that normalization is intended.
        Some(Normalize::Formats(_)) => obstacles.retain(|obstacle| *obstacle != LookupProblem::StoredNormalized),
        Some(Normalize::All(true)) if is_new_on_confluent && plain.body.schema_type == SchemaType::Json => {
            let mut schemas = placed.catalog.of_kind(Kind::Schema).filter_map(|resource| resource.schema());
            let may_be_meant_for_protobuf = schemas.any(|schema| schema.spec.schema_type == SchemaType::Protobuf);
            if may_be_meant_for_protobuf && depends_on_normalization(SchemaType::Json, &plain.body.text) {
                obstacles.push(LookupProblem::StoredNormalized);
            }
        }
        _ => {}
    }
}

/// Whether some Schema references this one, so that its subject need not be that of a topic.
pub fn is_referenced(placed: &PlacedSchema) -> bool {
    let schemas = placed.catalog.of_kind(Kind::Schema).filter_map(|resource| resource.schema());
    let mut targets = schemas.flat_map(|schema| &schema.spec.references).flat_map(|reference| &reference.schema_ref);
    targets.any(|target| target.name == placed.resource.key.name)
}

/// Reports a project's file whose subject defaults to its path, unless another Schema references it.
pub fn unnamed_subject(placed: &PlacedSchema) -> Option<LookupProblem> {
    let source = &placed.resource.source;
    let is_unnamed = source.role == Role::Included && source.is_unnamed() && !source.is_only_inlined();
    if is_unnamed && !is_referenced(placed) { Some(LookupProblem::UnnamedSubject) } else { None }
}
