//! Finds dependencies that cross the boundary of an environment, and that the check does not follow. No IO.
//!
//! For example, a Schema in an overlay references a Schema whose file is in no environment. When that file changes, the
//! first Schema is not checked again. Each is a [`ConditionalPart`], shown only if a Schema that it
//! concerns changes.

use std::rc::Rc;

use super::environments::{RenderPurpose, RenderedEnvironment};
use super::{possible, unrendered};
use crate::api::Follow;
use crate::gate::facts::unchecked::{AffectedSchemas, ConditionalPart, UncheckedPart};
use crate::repository::coverage::levels::UnreadLevel;
use crate::repository::formats::pinpoint::Location;
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;

/// Finds each Schema in an environment whose text depends on a file outside all environments.
///
/// `own` are the environment's resources, `context` the related ones from elsewhere, and `files` those in no
/// environment.
pub fn texts_from_outside(
    own: &[Rc<Resource>],
    context: &[Rc<Resource>],
    files: &[Rc<Resource>],
) -> Vec<ConditionalPart> {
    let schemas: Vec<_> = own.iter().filter(|resource| is_schema_with_dependencies(resource)).collect();
    if schemas.is_empty() {
        return Vec::new();
    }

    let catalog = Catalog::new([own, context].concat());
    let mut parts = Vec::new();
    for resource in schemas {
        parts.extend(missing_config_map(resource, &catalog));
        parts.extend(references_to_outside_files(resource, &catalog, files));
    }
    parts
}

fn is_schema_with_dependencies(resource: &Resource) -> bool {
    resource.schema().is_some_and(|schema| schema.spec.schema_from.is_some() || !schema.spec.references.is_empty())
}

/// A Schema that takes its text from a ConfigMap that `catalog` lacks. Any plain file could be that text.
fn missing_config_map(resource: &Resource, catalog: &Catalog) -> Option<ConditionalPart> {
    let name = &resource.schema()?.spec.schema_from.as_ref()?.config_map_key_ref.name;
    if catalog.resources_named(Kind::ConfigMap, resource.key.sibling(name)).next().is_some() {
        return None;
    }
    let message = format!(
        "a schema file changed, and this Schema is not checked, because its environment lacks the ConfigMap {name:?}; deploy both from one kustomization"
    );
    let location = resource.document.locate_field("/spec/schemaFrom");
    Some(ConditionalPart { part: UncheckedPart::at(location, message), concern: AffectedSchemas::PlainFiles })
}

/// Finds each reference with `follow: Always` whose target is among `files`.
fn references_to_outside_files(resource: &Resource, catalog: &Catalog, files: &[Rc<Resource>]) -> Vec<ConditionalPart> {
    let Some(schema) = resource.schema() else { return Vec::new() };
    let mut parts = Vec::new();
    for reference in schema.spec.references.iter().filter(|reference| reference.follow == Follow::Always) {
        let Some(schema_ref) = &reference.schema_ref else { continue };
        let target_key = resource.key.sibling(&schema_ref.name);
        let Some(target) = catalog.resources_named(Kind::Schema, target_key).next() else { continue };
        let is_outside = files.iter().any(|file| file.source.path == target.source.path);
        if !is_outside || target.is_reported() {
            continue;
        }
        // A Schema without a valid subject gets no new version to follow.
        let Some(Ok(subject)) = catalog.subject_of(target) else { continue };

        let message = format!(
            "this Schema follows {subject:?}, which changed in no environment, so it is not checked again; list that directory under environments in registrar.yaml"
        );
        let location = resource.document.locate_field("/spec/references");
        let part = UncheckedPart::at(location, message);
        parts.push(ConditionalPart { part, concern: AffectedSchemas::NamedIn(subject) });
    }
    parts
}

/// Finds the SubjectConfigs and consumers that exist only in an environment that may not be deployed, and whose
/// Schema is elsewhere. The check does not apply them to that Schema.
pub fn settings_of_possible_environments(
    rendered: &[RenderedEnvironment],
    judged: &[Rc<Resource>],
    head: &CachedTree<'_>,
) -> Vec<ConditionalPart> {
    let mut parts = Vec::new();
    for candidate in rendered.iter().filter(|candidate| candidate.purpose == RenderPurpose::Possible) {
        let resources = &candidate.head.resources;
        let revision = Revision::new(Inventory { resources: resources.clone(), ..Inventory::default() }, None);
        let catalogs = revision.catalogs_by_resource();

        let settings = resources.iter().filter(|resource| resource.consumer().is_some() || resource.config().is_some());
        for setting in settings {
            let Some(catalog) = catalogs.get(&setting.id) else { continue };
            // Without a valid subject, it applies to no Schema.
            let Some(Ok(subject)) = catalog.subject_of(setting) else { continue };
            let is_judged_elsewhere = judged.iter().any(|other| has_same_kind_and_spec(other, setting));
            if is_judged_elsewhere || revision.schemas_of_subject(&subject).next().is_some() {
                continue;
            }

            let file = unrendered::defining_file(&candidate.environment, head);
            let part = possible::unused_setting(&candidate.environment.name, &file, setting);
            parts.push(ConditionalPart { part, concern: AffectedSchemas::NamedIn(subject) });
        }
    }
    parts
}

/// The levels that registry resources declare only in an environment that may not be deployed.
pub fn levels_of_possible_registries(
    rendered: &[RenderedEnvironment],
    judged: &[Rc<Resource>],
    head: &CachedTree<'_>,
) -> Vec<UnreadLevel> {
    let mut levels = Vec::new();
    for candidate in rendered.iter().filter(|candidate| candidate.purpose == RenderPurpose::Possible) {
        for resource in &candidate.head.resources {
            let Some(registry) = resource.registry() else { continue };
            if judged.iter().any(|other| has_same_kind_and_spec(other, resource)) {
                continue;
            }
            let location =
                Location::start_of(&paths::display(&unrendered::defining_file(&candidate.environment, head)));
            let global = registry.spec.global.as_ref().and_then(|global| global.compatibility);
            let declared = registry.spec.levels.iter().map(|entry| entry.compatibility).chain(global);
            levels.extend(declared.map(|level| UnreadLevel::outside_environments(level, location.clone())));
        }
    }
    levels
}

fn has_same_kind_and_spec(left: &Resource, right: &Resource) -> bool {
    left.kind == right.kind && left.document.value["spec"] == right.document.value["spec"]
}
