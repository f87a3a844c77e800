//! Finds the loosenings of a checkout that is behind.
//!
//! For example, main tightens BACKWARD to FULL, and then the pipeline of an older commit runs again. That commit's own
//! history cannot show the problem, so the later commits are read. `a.implies(b)` means that `a` is at least as strict.

use super::ownership::Ownership;
use crate::api::Level;
use crate::gate::facts::pipeline::{NewerState, OutdatedLevel};
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::history::applied::EarlierRuns;
use crate::reconcile::interface::ExpectedAction;
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::past::levels::declared_in;
use crate::repository::past::revision::Revision;

/// Records each level that would be loosened, although the registry's may be the newer one.
pub fn find(
    resources: &mut [ResourceFacts<'_>],
    head: &Revision,
    ownership: &Ownership,
    earlier: &EarlierRuns<'_>,
) -> Result<(), CommandError> {
    let may_update =
        |facts: &ResourceFacts<'_>| facts.expected().is_none_or(|expected| expected == ExpectedAction::Update);
    let loosening: Vec<_> =
        resources.iter_mut().filter(|facts| may_update(facts) && !facts.loosenings().is_empty()).collect();
    if loosening.is_empty() {
        return Ok(());
    }
    let later = LaterCommit::find(earlier)?;
    for facts in loosening {
        let behind = later.as_ref().map(|later| later.outdated_level(facts, head)).transpose()?;
        facts.history.outdated_level = match behind.flatten() {
            Some(outdated) => Some(outdated),
            None => beside_foreign_version(facts, head, ownership, earlier)?,
        };
    }
    Ok(())
}

/// A commit after HEAD, or an applied hotfix.
struct LaterCommit<'a> {
    ancestry: &'a Ancestry,
    name: String,
    hash: String,
    revision: Revision,
    /// Where a hotfix has left this branch.
    fork: Option<Revision>,
}

impl<'a> LaterCommit<'a> {
    fn find(earlier: &'a EarlierRuns<'_>) -> Result<Option<LaterCommit<'a>>, CommandError> {
        let (later, hotfix) = (earlier.later_commit()?, earlier.applied_side_commit()?);
        let Some(ancestry) = earlier.git_history() else { return Ok(None) };
        let (name, hash, fork) = match (later, hotfix) {
            (Some((name, hash)), _) => (name, hash, None),
            (None, Some(hash)) => {
                (format!("commit {hash:.8}"), hash.clone(), Some(ancestry.revision(&ancestry.merge_base(&hash)?)?))
            }
            (None, None) => return Ok(None),
        };
        Ok(Some(LaterCommit { ancestry, name, revision: ancestry.revision(&hash)?, hash, fork }))
    }

    /// The first loosening of a resource that this commit no longer has.
    fn outdated_level(
        &self,
        facts: &ResourceFacts<'_>,
        head: &Revision,
    ) -> Result<Option<OutdatedLevel>, CommandError> {
        // A pattern also reaches the subjects of files outside the paths.
        let whole = facts.resource.registry().map(|_| self.ancestry.whole_revision(&self.hash)).transpose()?;
        let outdated = facts.loosenings().into_iter().find(|(subject, change)| {
            let declared = |revision: &Revision| declared_in(revision, subject.as_deref());
            let is_in_force = |newer: Level| change.from.implies(newer) && !change.to.implies(newer);
            let is_edited_since_fork = self.fork.as_ref().is_some_and(|fork| declared(fork) != declared(head));
            let elsewhere = whole.as_ref().filter(|_| subject.is_some()).and_then(declared);
            !is_edited_since_fork
                && (declared(&self.revision).is_none_or(is_in_force) || elsewhere.is_some_and(is_in_force))
        });
        let name = self.name.clone();
        let newer = if self.fork.is_some() { NewerState::Hotfix(name) } else { NewerState::Commit(name) };
        Ok(outdated.map(|loosening| OutdatedLevel { loosening, newer }))
    }
}

/// A looser level for a subject whose latest version is not in history, unless this change has edited that level.
///
/// `driftPolicy` and `adoption` let such a subject through, but its version and its level may both be from a later commit.
fn beside_foreign_version(
    facts: &ResourceFacts<'_>,
    head: &Revision,
    ownership: &Ownership,
    earlier: &EarlierRuns<'_>,
) -> Result<Option<OutdatedLevel>, CommandError> {
    let (Some(subject), Some(loosening)) = (&facts.subject, facts.loosenings().into_iter().next()) else {
        return Ok(None);
    };
    let is_foreign = head.schemas_of_subject(subject).any(|placed| ownership.foreign.contains(&placed.resource.key));
    let is_outdated = is_foreign
        && !loosening.1.was_inherited
        && earlier.applied_revision()?.and_then(|revision| declared_in(revision, Some(subject)))
            != Some(loosening.1.from);
    Ok(is_outdated.then_some(OutdatedLevel { loosening, newer: NewerState::ForeignVersion }))
}
