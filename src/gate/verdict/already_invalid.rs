//! Turns errors that a change did not cause into warnings, so that one bad file does not fail every pull request. No IO.

use std::collections::{BTreeSet, HashMap};
use std::rc::Rc;

use super::judge::Judge;
use super::offline::Assumptions;
use super::preflight::CheckedResources;
use crate::gate::report::{Action, Entry, Severity};
use crate::repository::codes;
use crate::repository::past::merge::Counterparts;
use crate::repository::past::revision::Revision;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::{Resource, ResourceId};

/// Excuses each resource that fails validation in the base in the same way, with the same inputs.
pub fn excuse_unchanged_failures(
    checked: &mut CheckedResources,
    head: &Revision,
    base: &Revision,
    assumptions: Assumptions,
) {
    let mut invalid: Vec<_> = checked.iter_mut().filter(|(_, entry)| is_invalid(entry)).collect();
    if invalid.is_empty() {
        return;
    }
    let counterparts = Counterparts::new(&base.inventory.resources);
    let (head_catalogs, base_catalogs) = (head.catalogs_by_resource(), base.catalogs_by_resource());
    let unchanged = |resource: &Rc<Resource>| {
        let old = counterparts.counterpart_of(resource)?;
        let (now, before) = (head_catalogs.get(&resource.id)?, base_catalogs.get(&old.id)?);
        has_same_inputs((now, resource), (before, old)).then_some(old.id)
    };
    let old_ids: HashMap<_, _> = invalid.iter().filter_map(|(new, _)| Some((new.id, unchanged(new)?))).collect();
    let earlier = Judge::new(base, None, assumptions).validate_only(&old_ids.values().copied().collect());
    let earlier: HashMap<ResourceId, _> = earlier.iter().map(|(old, entry)| (old.id, error_codes(entry))).collect();
    for (resource, entry) in &mut invalid {
        if old_ids.get(&resource.id).and_then(|old| earlier.get(old)) == Some(&error_codes(entry)) {
            downgrade_errors_to_warnings(entry);
        }
    }
}

fn is_invalid(entry: &Entry) -> bool {
    matches!(entry.action, Action::Rejected | Action::Unknown) && !entry.is_incompatible
}

fn error_codes(entry: &Entry) -> BTreeSet<String> {
    let errors = entry.findings.iter().filter(|finding| finding.severity == Severity::Error);
    errors.map(|error| error.code.clone()).collect()
}

fn has_same_inputs((now, new): (&Catalog, &Rc<Resource>), (before, old): (&Catalog, &Rc<Resource>)) -> bool {
    let (new, old) = (now.dependency_closure(new), before.dependency_closure(old));
    new.iter().map(|input| &input.document.value).eq(old.iter().map(|input| &input.document.value))
}

fn downgrade_errors_to_warnings(entry: &mut Entry) {
    entry.action = Action::Unchanged;
    entry.summary = "unchanged, and not valid in the base either".to_owned();
    for error in entry.findings.iter_mut().filter(|finding| finding.severity == Severity::Error) {
        error.severity = Severity::Warning;
        error.code = codes::ALREADY_INVALID.to_owned();
    }
}
