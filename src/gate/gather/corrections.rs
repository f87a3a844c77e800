//! Gives the correction of a rejected commit a way through a check without a registry.
//!
//! A change is still compared with the base, unless an entry of `acknowledge` names the [suspect](suspects) commit.

use std::cell::{LazyCell, RefCell};
use std::collections::HashSet;

use crate::gate::compare::engine;
use crate::gate::compare::engine::{Assumptions, SchemaReview};
use crate::gate::compare::suspects::{rejected_commit, without_suspects};
use crate::gate::compare::text::TextComparison;
use crate::gate::history::rejections::Breaks;
use crate::gate::history::{rejections, suspects};
use crate::repository::past::base::Base;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::{EarlierSubject, SchemaPast};
use crate::repository::project::FILE_NAME;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::ResourceId;
use crate::repository::tree::git;

/// Records the suspects of each changed Schema, and leaves the acknowledged commits out of its past. Returns notes on those.
///
/// An earlier loss counts as a break only for the `losing` Schemas. It may well be registered, so keeping it is fine.
pub fn prepare(
    base: &Base,
    head: &Revision,
    pasts: &mut [SchemaPast],
    losing: &HashSet<ResourceId>,
    assumptions: Assumptions,
) -> Vec<String> {
    let Some(history) = base.history() else { return Vec::new() };
    let with_losses = head.schemas.iter().filter(|placed| losing.contains(&placed.resource.id));
    let losing_subjects: HashSet<_> = with_losses.map(|placed| &placed.subject).collect();
    let parsed = RefCell::default();
    let breaks = |placed: &PlacedSchema, text: &Snapshot, versions: &[Version]| {
        engine::breaks_level(placed, text, versions, assumptions, &mut parsed.borrow_mut())
            || (losing_subjects.contains(&placed.subject) && engine::loses_data(placed, text, versions, assumptions))
    };
    let is_acknowledged = |placed: &PlacedSchema, hash: &str| {
        let mut entries = head.inventory.project_of(&placed.resource).acknowledgements_of(&placed.subject);
        entries.any(|entry| rejected_commit(&entry).is_some_and(|start| hash.starts_with(start)))
    };

    // A partial clone fetches each old commit separately, which is too slow for a change that passes.
    let unread = &history.loader.unread;
    let is_partial = LazyCell::new(|| unread.answer(git::is_partial(&history.commit.top)) == Some(true));
    let breaks_base = |placed: &PlacedSchema, past: &SchemaPast| {
        placed.snapshot().is_some_and(|text| breaks(placed, &text, past.versions()))
    };

    let mut indexes = Vec::new();
    for (index, (placed, past)) in head.schemas.iter().zip(&mut *pasts).enumerate() {
        if SchemaReview::new(placed, past, assumptions).is_some_and(|review| review.may_follow_a_rejection()) {
            leave_out_corrected(past, |hash| is_acknowledged(placed, hash), &breaks);
            indexes.extend((!*is_partial || breaks_base(placed, past)).then_some(index));
        }
    }
    let changed: Vec<_> = indexes.iter().map(|index| (&head.schemas[*index], &pasts[*index])).collect();
    // Unless a commit is acknowledged, the search only adds hints to the comparison with the base.
    let has_acknowledgement = |(placed, _): &(&PlacedSchema, _)| {
        let mut entries = head.inventory.project_of(&placed.resource).acknowledgements_of(&placed.subject);
        entries.any(|entry| rejected_commit(&entry).is_some())
    };
    let find = || unread.answer(suspects::find(&history, &changed, &breaks)).unwrap_or_default();
    let found = if changed.iter().any(has_acknowledgement) { find() } else { unread.may_fail(find) };

    let mut notes = Vec::new();
    for (index, suspects) in indexes.into_iter().zip(found) {
        let (placed, past) = (&head.schemas[index], &mut pasts[index]);
        past.suspects = suspects;
        if let [suspect] = &past.suspects[..]
            && is_acknowledged(placed, &suspect.hash)
            && TextComparison::of(placed, Some(&without_suspects(past)), assumptions)
                .is_none_or(|comparison| comparison.fits())
        {
            let note = format!("commit {:.8} counts as rejected, as {FILE_NAME} acknowledges", suspect.hash);
            notes.extend((!notes.contains(&note)).then_some(note));
            *past = without_suspects(past);
        }
    }
    notes
}

/// Removes the texts of the acknowledged commits that an earlier change has corrected already.
fn leave_out_corrected(past: &mut SchemaPast, is_acknowledged: impl Fn(&str) -> bool, breaks: Breaks<'_>) {
    let EarlierSubject::Versions(versions) = &mut past.past else { return };
    let mut position = 1;
    while position < versions.len() {
        if is_acknowledged(&versions[position].commit)
            && let Some(rejected) = rejections::rejected_from(versions, position, breaks)
            && rejected.end < versions.len()
        {
            versions.drain(rejected);
        }
        position += 1;
    }
}
