//! Turns errors that a change did not cause into warnings, so that one bad file does not fail every pull request. No IO.

use std::collections::{BTreeSet, HashMap};
use std::rc::Rc;

use super::change::{Action, Change};
use super::judge::Judge;
use super::offline::Assumptions;
use super::old_warnings::have_same_documents;
use super::preflight::CheckedResources;
use crate::api::Reason;
use crate::codes;
use crate::gate::diagnostic::Severity;
use crate::repository::past::matcher::ResourceMatcher;
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::{Resource, ResourceId};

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

    let counterparts = ResourceMatcher::new(&base.inventory.resources);
    let head_catalogs = head.catalogs_by_resource();
    let base_catalogs = base.catalogs_by_resource();
    let mut unchanged = Vec::new();
    for (new, entry) in invalid {
        let Some(old) = counterparts.counterpart_of(new) else { continue };
        let Some(new_catalog) = head_catalogs.get(&new.id) else { continue };
        let Some(old_catalog) = base_catalogs.get(&old.id) else { continue };
        // Access rules concern a deployed resource, so an unchanged schema file can be denied for the first time.
        if error_codes(entry).contains(Reason::AccessDenied.as_str()) && is_first_deployed((new, head), (old, base)) {
            continue;
        }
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

/// Whether the change adds the manifest or the registrar.yaml that deploys a resource.
fn is_first_deployed((new, head): (&Resource, &Revision), (old, base): (&Resource, &Revision)) -> bool {
    // A base without registrar.yaml is read with today's.
    let is_new_project = new.source.project.iter().zip(&old.source.project).any(|(new, old)| Rc::ptr_eq(new, old));
    is_new_project
        || old.source.role != new.source.role
        || (head.generated_file(new).is_some() && base.generated_file(old).is_none())
}

/// Whether a resource failed by itself, and not in a comparison with an earlier version.
fn is_invalid(entry: &Change) -> bool {
    matches!(entry.action, Action::Rejected | Action::Unknown) && !entry.is_incompatible
}

fn error_codes(entry: &Change) -> BTreeSet<String> {
    let errors = entry.findings.iter().filter(|finding| finding.severity == Severity::Error);
    errors.map(|error| error.code.clone()).collect()
}

fn downgrade_errors_to_warnings(entry: &mut Change) {
    entry.action = Action::Unchanged;
    entry.summary = "unchanged, and not valid in the base either".to_owned();
    for error in entry.findings.iter_mut().filter(|finding| finding.severity == Severity::Error) {
        error.severity = Severity::Warning;
        error.code = codes::ALREADY_INVALID.to_owned();
    }
}
