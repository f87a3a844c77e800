//! The obstacles that the files of one revision show.

use crate::api::{Schema, SchemaType};
use crate::gate::verdict::levels;
use crate::reconcile::history::references::Named;
use crate::reconcile::producer::java_strings::has_java_strings;
use crate::reconcile::producer::obstacle::Obstacle;
use crate::reconcile::producer::requests::Requests;
use crate::reconcile::producer::running_builds::normalizes;
use crate::reconcile::settings;
use crate::registry::settings::Settings;
use crate::registry::{Stored, StoredReference};
use crate::repository::past::revision::PlacedSchema;
use crate::repository::project::Normalize;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::Role;
use crate::schema::spelling::depends_on_normalization;

pub fn predicted_obstacles(placed: &PlacedSchema, snapshot: &Snapshot, is_on_confluent: bool) -> Vec<Obstacle> {
    let is_normalized = |schema: &Schema| schema.spec.normalize == Some(true);
    let own_is_normalized = placed.resource.schema().is_some_and(is_normalized);
    // Most Avro and JSON texts can have no obstacle, and are not parsed again.
    let is_alone = snapshot.stored.schema_type != SchemaType::Protobuf && snapshot.references.is_empty();
    if is_alone && !own_is_normalized && !has_java_strings(&snapshot.stored.text) {
        return Vec::new();
    }
    let schema_of = |subject: &str| placed.catalog.of_subject("Schema", subject).find_map(|resource| resource.schema());
    let linked = |Named { name, stored }: &Named| Named {
        name: name.clone(),
        stored: with_references(stored, schema_of(&stored.subject), snapshot),
    };
    let referenced: Vec<_> = snapshot.references.iter().map(linked).collect();
    let requests = Requests::of(&with_references(&snapshot.stored, placed.resource.schema(), snapshot), &referenced);

    let mut all = requests.obstacles();
    if is_on_confluent && normalizes(&declared_settings(placed, None)) != Some(true) {
        all.extend(requests.normalization_obstacle(own_is_normalized));
        for import in requests.imports.iter().filter(|import| import.depends_on_normalization) {
            if own_is_normalized && !schema_of(&import.expected.subject).is_some_and(is_normalized) {
                all.push(Obstacle::ImportNotFound { import: import.name.clone() });
            }
        }
    }
    all.extend(requests.messages_without_subject(|subject| schema_of(subject).is_some()));
    all
}

/// A text with the references that its Schema declares. Only a registry knows their versions.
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
    let mut all = registry.map(|registry| settings::declared(&registry.spec.global)).unwrap_or_default();
    all.extend(levels::subject_settings(placed, predecessor));
    all
}

/// Adds what only a plain file and its registrar.yaml show, and removes what they show to be intended.
pub fn adjust_for_plain_file(placed: &PlacedSchema, obstacles: &mut Vec<Obstacle>, is_new_on_confluent: bool) {
    let source = &placed.resource.source;
    let (Some(plain), Some(project)) = (&source.plain, &source.project) else { return };
    if plain.body.had_crlf_in_doc {
        obstacles.push(Obstacle::CrlfInComment);
    }
    match project.normalize {
        Some(Normalize::Formats(_)) => obstacles.retain(|obstacle| *obstacle != Obstacle::StoredNormalized),
        Some(Normalize::All(true)) if is_new_on_confluent && plain.body.schema_type == SchemaType::Json => {
            let mut schemas = placed.catalog.of_kind("Schema").filter_map(|resource| resource.schema());
            let may_be_meant_for_protobuf = schemas.any(|schema| schema.spec.schema_type == SchemaType::Protobuf);
            if may_be_meant_for_protobuf && depends_on_normalization(SchemaType::Json, &plain.body.text) {
                obstacles.push(Obstacle::StoredNormalized);
            }
        }
        _ => {}
    }
}

/// Whether some Schema references this one, so that its subject need not be that of a topic.
pub fn is_referenced(placed: &PlacedSchema) -> bool {
    let schemas = placed.catalog.of_kind("Schema").filter_map(|resource| resource.schema());
    let mut targets = schemas.flat_map(|schema| &schema.spec.references).flat_map(|reference| &reference.schema_ref);
    targets.any(|target| target.name == placed.resource.key.name)
}

/// The obstacle of a project's file whose subject is only its path.
pub fn unnamed_subject(placed: &PlacedSchema) -> Option<Obstacle> {
    let source = &placed.resource.source;
    let is_unnamed = source.role == Role::Included && source.has_default_subject && !source.is_only_inlined;
    (is_unnamed && !is_referenced(placed)).then_some(Obstacle::UnnamedSubject)
}
