//! Marks the warnings that a change did not cause, which the default output only counts. No IO.

use std::rc::Rc;

use super::change::{Action, Change};
use super::preflight::CheckedResources;
use super::warnings;
use crate::codes;
use crate::reconcile::schema::report::advice::{is_about_a_gap, is_about_lookups};
use crate::repository::past::levels::config_resources;
use crate::repository::past::matcher::ResourceMatcher;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::resources::resource::{Resource, TypedResource};

/// Marks the advice on the registry's state, if the change touches neither the Schema nor its references or settings.
pub fn mark_advice_on_untouched_schema(old: &PlacedSchema, new: &PlacedSchema, entry: &mut Change) {
    let inputs = |placed: &PlacedSchema| {
        let mut inputs = placed.catalog.dependency_closure(&placed.resource);
        inputs.extend(config_resources(placed).cloned());
        inputs
    };
    if entry.action != Action::Unchanged || !have_same_documents(&inputs(new), &inputs(old)) {
        return;
    }
    for finding in &mut entry.findings {
        finding.is_old |=
            is_about_a_gap(&finding.code) || is_about_lookups(&finding.code) || finding.code == codes::EARLIER_VERSION;
    }
}

/// Marks each warning of a forced deletion that the base has too, on a resource that is the same there.
pub fn mark_forced_deletions(checked: &mut CheckedResources, base: &Revision) {
    let is_forced = |entry: &Change| entry.findings.iter().any(|finding| finding.code == codes::FORCED_DELETION);
    if !checked.iter().any(|(_, entry)| is_forced(entry)) {
        return;
    }
    let mut kustomizations = base.inventory.resources.clone();
    kustomizations.retain(|resource| matches!(resource.object, TypedResource::FluxKustomization));
    let counterparts = ResourceMatcher::new(&base.inventory.resources);
    for (resource, entry) in checked.iter_mut().filter(|(_, entry)| is_forced(entry)) {
        let Some(old) = counterparts.counterpart_of(resource) else { continue };
        let mut in_base = vec![(old.clone(), Change::default())];
        warnings::warn_of_forced_deletions(&kustomizations, &mut in_base);
        let is_old = old.document.value == resource.document.value && is_forced(&in_base[0].1);
        for finding in entry.findings.iter_mut().filter(|finding| finding.code == codes::FORCED_DELETION) {
            finding.is_old = is_old;
        }
    }
}

pub fn have_same_documents(new: &[Rc<Resource>], old: &[Rc<Resource>]) -> bool {
    new.iter().map(|resource| &resource.document.value).eq(old.iter().map(|resource| &resource.document.value))
}
