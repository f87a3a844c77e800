//! The warnings about what environments take from elsewhere, where that is not compared. No IO.

use std::rc::Rc;

use super::doubt::{Concern, Doubt};
use super::environments::{Purpose, RenderedEnvironment};
use super::{possible, unrendered};
use crate::api::Follow;
use crate::gate::report::Diagnostic;
use crate::repository::codes;
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::Revision;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::Resource;

/// The Schemas of an environment whose text depends on a file that no environment has. `files` are such resources.
pub fn texts_from_outside(own: &[Rc<Resource>], context: &[Rc<Resource>], files: &[Rc<Resource>]) -> Vec<Doubt> {
    let schemas = own.iter().filter_map(|resource| Some((resource, &resource.schema()?.spec)));
    let schemas: Vec<_> =
        schemas.filter(|(_, spec)| spec.schema_from.is_some() || !spec.references.is_empty()).collect();
    let catalog = Catalog::new(if schemas.is_empty() { Vec::new() } else { [own, context].concat() });
    let mut doubts = Vec::new();
    for (resource, spec) in schemas {
        let mut add = |field, message: String, concern| {
            doubts.push(Doubt {
                finding: Diagnostic::warning(codes::FILE_SKIPPED, message, resource.document.locate_field(field)),
                concern,
            });
        };
        let config_map = spec.schema_from.as_ref().map(|from| &from.config_map_key_ref.name);
        if let Some(name) =
            config_map.filter(|name| catalog.resources_named("ConfigMap", resource.key.sibling(name)).next().is_none())
        {
            let message = format!(
                "a schema file changed, and this Schema is not checked, because its environment lacks the ConfigMap {name:?}; deploy both from one kustomization"
            );
            add("/spec/schemaFrom", message, Concern::PlainFiles);
        }
        let followed = spec.references.iter().filter(|reference| reference.follow == Follow::Always);
        let targets = followed.filter_map(|reference| {
            catalog.resources_named("Schema", resource.key.sibling(&reference.schema_ref.as_ref()?.name)).next()
        });
        for target in targets.filter(|target| files.iter().any(|file| file.source.path == target.source.path)) {
            let Some(Ok(subject)) = catalog.subject_of(target).filter(|_| !target.is_reported()) else { continue };
            let message = format!(
                "this Schema follows {subject:?}, which changed in no environment, so it is not checked again; list that directory under environments in registrar.yaml"
            );
            add("/spec/references", message, Concern::NamedIn(subject));
        }
    }
    doubts
}

/// The levels and consumers that only a possible environment has. They are not applied to the other environments.
pub fn settings_of_possible_environments(
    rendered: &[RenderedEnvironment],
    judged: &[Rc<Resource>],
    head: &CachedTree<'_>,
) -> Vec<Doubt> {
    let mut doubts = Vec::new();
    for one in rendered.iter().filter(|one| one.purpose == Purpose::Possible) {
        let own = Revision::new(Inventory { resources: one.head.resources.clone(), ..Inventory::default() }, None);
        let catalogs = own.catalogs_by_resource();
        for setting in
            one.head.resources.iter().filter(|resource| resource.consumer().is_some() || resource.config().is_some())
        {
            let is_judged = |other: &Rc<Resource>| {
                other.kind == setting.kind && other.document.value["spec"] == setting.document.value["spec"]
            };
            let Some(Ok(subject)) = catalogs.get(&setting.id).and_then(|catalog| catalog.subject_of(setting)) else {
                continue;
            };
            if !judged.iter().any(is_judged) && own.schemas_of_subject(&subject).next().is_none() {
                let file = unrendered::defining_file(&one.environment, head);
                let finding = possible::unused_setting(&one.environment.name, &file, setting);
                doubts.push(Doubt { finding, concern: Concern::NamedIn(subject) });
            }
        }
    }
    doubts
}
