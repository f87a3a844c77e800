//! Leaves the files that are only inlined in others out of a command's results. No IO.
//!
//! A change of such a file is judged in the files that use it. Access rules and policies must not judge a subject that
//! will never exist.

use super::change::{Action, Change};
use crate::api::Reason;
use crate::reconcile::ObjectKey;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Usage};

/// Whether a resource needs no verdict of its own. A file that has just lost its subject does.
pub fn is_judged_in_its_users(resource: &Resource, past: Option<&SchemaPast>) -> bool {
    let mut predecessors = past.into_iter().flat_map(|past| &past.predecessors);
    resource.source.usage == Usage::Part && predecessors.all(|old| old.resource.source.has_default_subject)
}

/// Whether a change breaks a level that a rule gives to this very file, which may have a subject from earlier.
pub fn breaks_own_level(resource: &Resource, entry: &Change) -> bool {
    let of_project = resource.source.project.as_ref().and_then(|project| project.compatibility);
    entry.is_incompatible && resource.level() != of_project
}

/// Rejects a manifest whose `schemaRef` names a Schema that `generate` does not write.
pub fn reject_reference_to_part(catalog: &Catalog, resource: &Resource, entry: &mut Change) {
    let references = resource.text_and_references().into_iter().flat_map(|body| &body.spec.references);
    for target in references.filter_map(|reference| reference.schema_ref.as_ref()) {
        let key = ObjectKey { namespace: resource.key.namespace.clone(), name: target.name.clone() };
        if let Some(part) = catalog.resources_named(Kind::Schema, key).find(|schema| schema.source.usage == Usage::Part)
        {
            let message = format!(
                "Schema {:?} is not generated, because {} is only inlined in other files; give that file a subject in \
                 registrar.yaml",
                target.name,
                part.document.file_name()
            );
            entry.reject(Reason::ReferenceNotFound, message, resource.document.locate_field("/spec/references"));
        }
    }
}

/// Whether a verdict against a registry shows that a part has a subject already, which is then kept current. One that
/// is denied or not adopted belongs to someone else.
pub fn has_own_subject(entry: &Change) -> bool {
    let has_left_its_rule = entry.findings.iter().any(|finding| finding.code == Reason::InvalidSubject.as_str());
    matches!(entry.action, Action::Update | Action::Unchanged) || entry.is_incompatible || has_left_its_rule
}
