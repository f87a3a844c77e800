//! Warns in a pull request of what `apply` would refuse after the merge. No IO.
//!
//! The operator accepts all of it. So there is no warning where the files show that the operator deploys them.

use std::cell::LazyCell;

use super::remedies::{ask_for_commit_of_foreign_version, ask_for_levels_of_overrides};
use super::selection::Selection;
use super::{refusals, unnamed};
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::verdict::entry::{Action, ReportEntry};
use crate::gate::verdict::preflight::CheckedResources;
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::Role;

/// Adds the warnings to the changed Schemas, and returns a note on new subjects that are only a path.
pub fn add_warnings(
    head: &Revision,
    base: Option<&Revision>,
    checked: &mut CheckedResources,
    is_live: bool,
) -> Option<String> {
    if head.has_generated_files() {
        return None;
    }
    ask_for_levels_of_overrides(head, checked, is_live);
    ask_for_commit_of_foreign_version(checked);
    if !checked.iter().any(|(resource, entry)| is_written(entry) && resource.source.plain.is_some()) {
        return None;
    }

    let selection = Selection::of(head, None);
    let referenced = unnamed::reference_names(&selection);
    // If `apply` would refuse the base too, the repository does not use it.
    let is_old = LazyCell::new(|| base.is_some_and(unnamed::has_refused_file));
    // Only for schema files outside any project. In a project, a file without a subject has a warning already.
    for (resource, entry) in checked.iter_mut().filter(|(resource, _)| resource.source.role == Role::Loose) {
        if let Some(why) = unnamed::refusal(&selection, &referenced, resource, entry) {
            let message = format!("apply would refuse this file: {why}");
            let location = resource.document.locate_field("/spec/subject");
            let warning = Diagnostic::warning(codes::APPLY_WOULD_REFUSE, message, location);
            entry.findings.push(Diagnostic { is_old: *is_old, ..warning });
        }
    }

    let mut reasons = refusals::of_resources(&selection);
    if let Some(base) = base
        && !reasons.is_empty()
    {
        let old = refusals::of_resources(&Selection::of(base, None));
        reasons.retain(|reason| !old.contains(reason));
    }
    // These reasons concern the whole input, so they go on the first Schema that is written.
    let (resource, entry) =
        checked.iter_mut().find(|(resource, entry)| is_written(entry) && selection.writes(resource))?;
    for why in reasons {
        let message = format!("apply would refuse this change: {why}");
        entry.warn(codes::APPLY_WOULD_REFUSE, message, resource.document.locate_field("/spec"));
    }
    unnamed::note(&selection, checked)
}

fn is_written(entry: &ReportEntry) -> bool {
    entry.kind == "Schema" && matches!(entry.action, Action::Create | Action::Update)
}
