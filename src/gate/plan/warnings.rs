//! Warns in `check` and `plan` of each refusal that they can know. No IO.

use std::cell::LazyCell;
use std::collections::HashMap;

use super::refusals::{ChangeProblem, Facts, Refusal, Verdicts, refusals};
use super::selection::Selection;
use super::{remedies, unnamed};
use crate::codes::APPLY_WOULD_REFUSE;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::verdict::preflight::CheckedResources;
use crate::gate::verdict::review::{JudgedUnit, Review};
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::Role;

/// Warns of the refusals that follow from the files and from the operator's verdicts.
pub fn of_verdicts(review: &Review<'_>, judged: &mut JudgedUnit<'_>) {
    let JudgedUnit { unit, checked, notes, .. } = judged;
    let head = &unit.head;
    let base = unit.base.as_ref().map(|base| &base.tip);
    let is_live = review.asks_a_registry();
    let may_use_apply = unit.environment.is_none() && review.options.cluster.is_none() && !head.has_generated_files();
    if may_use_apply {
        remedies::add_levels_to_offers(head, checked, is_live);
        remedies::ask_for_commit_of_foreign_version(checked);
    }
    if !checked.iter().any(|(_, entry)| entry.writes_a_version()) {
        return;
    }

    let selection = may_use_apply.then(|| Selection::of(head, None));
    let selection = selection.as_ref();
    let verdicts = Verdicts::OfOperator { checked, is_live };
    let found = refusals(&Facts { head, selection, unrendered_files: &[], verdicts });
    add_changes(&found, base, checked);
    if let Some(selection) = selection {
        add_input(&found, base, selection, checked);
        notes.extend(unnamed::note(selection, checked));
    }
}

fn add_changes(found: &[Refusal], base: Option<&Revision>, checked: &mut CheckedResources) {
    // If `apply` would refuse the base too, the repository does not use it.
    let has_refused_base = LazyCell::new(|| base.is_some_and(unnamed::has_refused_file));
    let positions: HashMap<_, _> = checked.iter().map(|(resource, _)| resource.id).zip(0..).collect();
    for refusal in found {
        let Refusal::Change(resource, problem) = refusal else { continue };
        let is_old = match problem {
            // In a project, a file without a subject has a warning already.
            ChangeProblem::UnnamedSubject(_) if resource.source.role != Role::Loose => continue,
            ChangeProblem::UnnamedSubject(_) => *has_refused_base,
            // Like the other warnings about a Schema's settings, this one needs a base.
            ChangeProblem::ReadOnly { .. } if base.is_none() => continue,
            _ => false,
        };
        let (message, location) = problem.warning(resource);
        let position: usize = positions[&resource.id];
        let (_, entry) = &mut checked[position];
        entry.findings.push(Diagnostic { is_old, ..Diagnostic::warning(APPLY_WOULD_REFUSE, message, location) });
    }
}

/// Warns of the problems of the whole input that the base does not have, on the first Schema that is written.
fn add_input(found: &[Refusal], base: Option<&Revision>, selection: &Selection, checked: &mut CheckedResources) {
    // Nothing shows that manifests are meant for `apply`.
    if !checked.iter().any(|(resource, entry)| entry.writes_a_version() && resource.source.plain.is_some()) {
        return;
    }
    let first = checked.iter_mut().find(|(resource, entry)| entry.writes_a_version() && selection.writes(resource));
    let Some((resource, entry)) = first else { return };
    let of_base = LazyCell::new(|| match base {
        Some(base) => refusals(&Facts::of_files(base, &Selection::of(base, None))),
        None => Vec::new(),
    });
    for refusal in found {
        if let Refusal::Input(problem) = refusal
            && !of_base.iter().any(|old| matches!(old, Refusal::Input(old) if old == problem))
        {
            let message = format!("apply would refuse this change: {problem}");
            entry.warn(APPLY_WOULD_REFUSE, message, resource.document.locate_field("/spec"));
        }
    }
}
