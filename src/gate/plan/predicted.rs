//! Warns in a pull request of what `apply` would refuse after the merge. No IO.
//!
//! The operator accepts all of it. So there is no warning where the files show that the operator deploys them.

use std::cell::LazyCell;

use super::selection::Selection;
use super::{refusals, unnamed};
use crate::api::Reason;
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::verdict::entry::{Action, Edit, ReportEntry};
use crate::gate::verdict::offer::level_to_declare;
use crate::gate::verdict::preflight::CheckedResources;
use crate::repository::past::levels;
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

/// The operator accepts an edit that includes another client's changes. `apply` needs that client's text in history.
fn ask_for_commit_of_foreign_version(checked: &mut CheckedResources) {
    for (_, entry) in checked.iter_mut().filter(|(resource, _)| resource.source.plain.is_some()) {
        for finding in entry.findings.iter_mut().filter(|finding| finding.code == Reason::OverwritesForeign.as_str()) {
            finding.hint = Some("for apply, merge that version's text first, in a pull request of its own".to_owned());
        }
    }
}

fn is_written(entry: &ReportEntry) -> bool {
    entry.kind == "Schema" && matches!(entry.action, Action::Create | Action::Update)
}

/// Asks for a declared level wherever an override is used or offered.
///
/// An override lowers the level for a moment. After a crash, `apply` can restore only a level that is declared.
/// `is_live` says whether a registry has given the verdicts.
pub fn ask_for_levels_of_overrides(head: &Revision, checked: &mut CheckedResources, is_live: bool) {
    for (resource, entry) in checked {
        let (Some(level), Some(subject)) = (entry.broken_level, &entry.subject) else { continue };
        if head.schemas_of_subject(subject).any(|placed| levels::declared_level(placed).is_some()) {
            continue;
        }
        let Edit { instruction, block } = level_to_declare(resource, is_live.then_some(level));
        if let Some(offer) = &mut entry.offer {
            offer.level = Some(Edit { instruction: format!("for apply, {instruction}"), block });
        } else if entry.action == Action::Update {
            let message = format!("apply would refuse this override; {instruction} {block}");
            entry.warn(codes::APPLY_WOULD_REFUSE, message, resource.document.locate_field("/spec/override"));
        }
    }
}
