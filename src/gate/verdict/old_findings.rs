//! Recognises the findings that a change did not cause. No IO.
//!
//! Such an error becomes a warning, so that one bad file does not fail every pull request. Such a warning is marked, and
//! the default output only counts it.
//!
//! `head` is the working tree, and the *base* is the revision that it is compared with.

use std::collections::{BTreeSet, HashMap};
use std::rc::Rc;

use super::judge::Judge;
use super::offline::Assumptions;
use super::preflight::CheckedResources;
use super::warnings;
use crate::codes;
use crate::gate::report::{Action, Entry, Severity};
use crate::reconcile::schema::report::advice::{is_about_a_gap, is_about_lookups};
use crate::repository::past::levels::config_resources;
use crate::repository::past::merge::Counterparts;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::resources::resource::{Object, Resource, ResourceId};

/// Downgrades the errors of each resource that fails validation in the base in the same way, with the same inputs.
pub fn excuse_unchanged_failures(
    checked: &mut CheckedResources,
    head: &Revision,
    base: &Revision,
    assumptions: Assumptions,
) {
    let invalid: Vec<_> = checked.iter_mut().filter(|(_, entry)| is_invalid(entry)).collect();
    if invalid.is_empty() {
        return;
    }

    let counterparts = Counterparts::new(&base.inventory.resources);
    let head_catalogs = head.catalogs_by_resource();
    let base_catalogs = base.catalogs_by_resource();
    let mut unchanged = Vec::new();
    for (new, entry) in invalid {
        let Some(old) = counterparts.counterpart_of(new) else { continue };
        let Some(new_catalog) = head_catalogs.get(&new.id) else { continue };
        let Some(old_catalog) = base_catalogs.get(&old.id) else { continue };
        if have_same_documents(&new_catalog.dependency_closure(new), &old_catalog.dependency_closure(old)) {
            unchanged.push((old.id, entry));
        }
    }

    let old_ids = unchanged.iter().map(|(old_id, _)| *old_id).collect();
    let checked_base = Judge::new(base, None, assumptions).validate_only(&old_ids);
    let errors_in_base: HashMap<ResourceId, _> =
        checked_base.iter().map(|(old, entry)| (old.id, error_codes(entry))).collect();
    for (old_id, entry) in unchanged {
        if errors_in_base.get(&old_id) == Some(&error_codes(entry)) {
            downgrade_errors_to_warnings(entry);
        }
    }
}

/// Marks the advice on the registry's state, if the change touches neither the Schema nor its references or settings.
pub fn mark_advice_on_untouched_schema(old: &PlacedSchema, new: &PlacedSchema, entry: &mut Entry) {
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
    let is_forced = |entry: &Entry| entry.findings.iter().any(|finding| finding.code == codes::FORCED_DELETION);
    if !checked.iter().any(|(_, entry)| is_forced(entry)) {
        return;
    }
    let mut kustomizations = base.inventory.resources.clone();
    kustomizations.retain(|resource| matches!(resource.object, Object::FluxKustomization));
    let counterparts = Counterparts::new(&base.inventory.resources);
    for (resource, entry) in checked.iter_mut().filter(|(_, entry)| is_forced(entry)) {
        let Some(old) = counterparts.counterpart_of(resource) else { continue };
        let mut in_base = vec![(old.clone(), Entry::default())];
        warnings::warn_of_forced_deletions(&kustomizations, &mut in_base);
        let is_old = old.document.value == resource.document.value && is_forced(&in_base[0].1);
        for finding in entry.findings.iter_mut().filter(|finding| finding.code == codes::FORCED_DELETION) {
            finding.is_old = is_old;
        }
    }
}

/// Whether a resource failed by itself, and not in a comparison with an earlier version.
fn is_invalid(entry: &Entry) -> bool {
    matches!(entry.action, Action::Rejected | Action::Unknown) && !entry.is_incompatible
}

fn error_codes(entry: &Entry) -> BTreeSet<String> {
    let errors = entry.findings.iter().filter(|finding| finding.severity == Severity::Error);
    errors.map(|error| error.code.clone()).collect()
}

fn have_same_documents(new: &[Rc<Resource>], old: &[Rc<Resource>]) -> bool {
    new.iter().map(|resource| &resource.document.value).eq(old.iter().map(|resource| &resource.document.value))
}

fn downgrade_errors_to_warnings(entry: &mut Entry) {
    entry.action = Action::Unchanged;
    entry.summary = "unchanged, and not valid in the base either".to_owned();
    for error in entry.findings.iter_mut().filter(|finding| finding.severity == Severity::Error) {
        error.severity = Severity::Warning;
        error.code = codes::ALREADY_INVALID.to_owned();
    }
}
