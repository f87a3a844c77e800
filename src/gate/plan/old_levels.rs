//! Keeps a checkout that is behind from putting a looser level back.
//!
//! For example, main tightens BACKWARD to FULL, and then the pipeline of an older commit runs again. That commit's own
//! history cannot show the problem, so the later commits are read. `a.implies(b)` means that `a` is at least as strict.

use super::ownership::Ownership;
use crate::api::{Level, Reason};
use crate::gate::history::applied::EarlierRuns;
use crate::gate::verdict::change::{Action, Change};
use crate::gate::verdict::preflight::CheckedResources;
use crate::reconcile::settings::LevelChange;
use crate::repository::error::CommandError;
use crate::repository::past::levels::declared_in;
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::Resource;

fn with_loosenings(planned: &mut CheckedResources) -> impl Iterator<Item = (&Resource, &mut Change)> {
    let updates =
        planned.iter_mut().filter(|(_, entry)| entry.action == Action::Update && !entry.loosenings.is_empty());
    updates.map(|(resource, entry)| (&**resource, entry))
}

/// Rejects each change that would loosen a level which a later commit or an applied hotfix no longer loosens.
pub fn reject(planned: &mut CheckedResources, head: &Revision, earlier: &EarlierRuns<'_>) -> Result<(), CommandError> {
    if with_loosenings(planned).next().is_none() {
        return Ok(());
    }
    let (later, hotfix) = (earlier.later_commit()?, earlier.applied_side_commit()?);
    let Some(ancestry) = earlier.git_history() else { return Ok(()) };
    let (name, hash, fork) = match (later, hotfix) {
        (Some((name, hash)), _) => (name, hash, None),
        (None, Some(hash)) => {
            (format!("commit {hash:.8}"), hash.clone(), Some(ancestry.revision(&ancestry.merge_base(&hash)?)?))
        }
        (None, None) => return Ok(()),
    };
    let later = ancestry.revision(&hash)?;
    let remedy = if fork.is_some() { "merge or cherry-pick that commit" } else { "apply the newest commit" };
    for (resource, entry) in with_loosenings(planned) {
        // A pattern also reaches the subjects of files outside the paths.
        let whole = if resource.registry().is_some() { Some(ancestry.whole_revision(&hash)?) } else { None };
        let outdated = entry.loosenings.iter().find(|(subject, change)| {
            let declared = |revision: &Revision| declared_in(revision, subject.as_deref());
            let is_in_force = |newer: Level| change.from.implies(newer) && !change.to.implies(newer);
            let is_edited_since_fork = fork.as_ref().is_some_and(|fork| declared(fork) != declared(head));
            let elsewhere = whole.as_ref().filter(|_| subject.is_some()).and_then(declared);
            !is_edited_since_fork && (declared(&later).is_none_or(is_in_force) || elsewhere.is_some_and(is_in_force))
        });
        if let Some((subject, change)) = outdated.cloned() {
            let what = subject.map_or("the global level".to_owned(), |subject| format!("the level of {subject:?}"));
            reject_loosening(
                resource,
                entry,
                &format!("this checkout is behind {name}, and would loosen {what}"),
                change,
                remedy,
            );
        }
    }
    Ok(())
}

/// Rejects a looser level for a subject whose latest version is not in history, unless this change has edited that level.
///
/// `driftPolicy` and `adoption` let such a subject through, but its version and its level may both be from a later commit.
pub fn reject_beside_foreign_versions(
    planned: &mut CheckedResources,
    head: &Revision,
    ownership: &Ownership,
    earlier: &EarlierRuns<'_>,
) -> Result<(), CommandError> {
    for (resource, entry) in with_loosenings(planned) {
        let (Some(subject), Some((_, change))) = (entry.subject.clone(), entry.loosenings.first().cloned()) else {
            continue;
        };
        let is_foreign =
            head.schemas_of_subject(&subject).any(|placed| ownership.foreign.contains(&placed.resource.key));
        if is_foreign
            && !change.was_inherited
            && earlier.applied_revision()?.and_then(|revision| declared_in(revision, Some(&subject)))
                != Some(change.from)
        {
            let problem = "the subject's latest version is not in this checkout, which would loosen its level";
            reject_loosening(resource, entry, problem, change, "apply the newest commit");
        }
    }
    Ok(())
}

fn reject_loosening(resource: &Resource, entry: &mut Change, problem: &str, change: LevelChange, remedy: &str) {
    let LevelChange { from, to, .. } = change;
    let message = format!("{problem} from {from} to {to}; {remedy}, or add --adopt to loosen it all the same");
    entry.summary.clear();
    entry.loosenings.clear();
    entry.reject(Reason::NotLatest, message, resource.document.locate_field("/spec/compatibility"));
}
