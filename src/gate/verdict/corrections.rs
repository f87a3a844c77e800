//! Gives the correction of a rejected commit a way through a check without a registry.
//!
//! A change is still compared with the base, unless an entry of `acknowledge` names the [suspect](suspects) commit.

use std::cell::LazyCell;
use std::collections::HashSet;

use super::change::{Action, Change};
use super::offline::{self, Assumptions, SchemaReview};
use crate::api::Acknowledgement;
use crate::codes::{self, Code};
use crate::gate::diagnostic::Diagnostic;
use crate::gate::history::rejections::{self, Breaks};
use crate::gate::history::suspects;
use crate::repository::past::base::Base;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::{EarlierSubject, SchemaPast, SuspectCommit};
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::ResourceId;
use crate::repository::tree::{git, unread};

/// The length of git's shortest usual abbreviation.
const MIN_HASH_LENGTH: usize = 7;

/// The hash of the commit that an entry declares to be rejected.
pub fn rejected_commit(entry: &Acknowledgement) -> Option<&str> {
    let is_hash = |path: &&str| path.len() >= MIN_HASH_LENGTH && path.bytes().all(|digit| digit.is_ascii_hexdigit());
    entry.path.as_deref().filter(is_hash).filter(|_| entry.code == codes::DRAFT_IN_HISTORY)
}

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
    let breaks = |placed: &PlacedSchema, text: &Snapshot, versions: &[Version]| {
        offline::breaks_level(placed, text, versions, assumptions)
            || (losing_subjects.contains(&placed.subject) && offline::loses_data(placed, text, versions, assumptions))
    };
    let is_acknowledged = |placed: &PlacedSchema, hash: &str| {
        let mut entries = head.inventory.project_of(&placed.resource).acknowledgements_of(&placed.subject);
        entries.any(|entry| rejected_commit(&entry).is_some_and(|start| hash.starts_with(start)))
    };

    // A partial clone fetches each old commit separately, which is too slow for a change that passes.
    let is_partial = LazyCell::new(|| git::is_partial(&history.commit.top));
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
    let find = || suspects::find(&history, &changed, &breaks).unwrap_or_default();
    let found = if changed.iter().any(has_acknowledgement) { find() } else { unread::may_fail(find) };

    let mut notes = Vec::new();
    for (index, suspects) in indexes.into_iter().zip(found) {
        let (placed, past) = (&head.schemas[index], &mut pasts[index]);
        past.suspects = suspects;
        if let [suspect] = &past.suspects[..]
            && is_acknowledged(placed, &suspect.hash)
            && fits(&offline::result_of(placed, &without_suspects(past), assumptions))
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

/// The past that a Schema has if the registry rejected its suspects.
fn without_suspects(past: &SchemaPast) -> SchemaPast {
    let is_rejected = |version: &Version| {
        past.suspects.iter().flat_map(|suspect| &suspect.texts).any(|text| text.commit == version.commit)
    };
    let versions = match &past.suspects[..] {
        [suspect] if !suspect.is_undone => suspect.before.clone(),
        _ => past.versions().iter().filter(|version| !is_rejected(version)).cloned().collect(),
    };
    SchemaPast { past: EarlierSubject::Versions(versions), suspects: Vec::new(), ..past.clone() }
}

fn fits(result: &Change) -> bool {
    !result.is_incompatible && result.action != Action::Unknown
}

/// Tells the author of a change what it means if the registry has rejected the suspects.
pub fn explain(
    placed: &PlacedSchema,
    past: &SchemaPast,
    head: &Revision,
    assumptions: Assumptions,
    entry: &mut Change,
) {
    let Some(suspect) = past.suspects.first() else { return };
    if entry.action != Action::Update && !entry.is_incompatible {
        return;
    }
    let without_suspect = offline::result_of(placed, &without_suspects(past), assumptions);
    if entry.is_incompatible && fits(&without_suspect) {
        let offers: Vec<_> =
            past.suspects.iter().map(|suspect| offer_of_acknowledgement(suspect, placed, head)).collect();
        let mut hint = Some(offers.join("; "));
        // The earlier loss may be registered, so the line of this one comes first.
        if let Some(own) = entry.findings.iter_mut().find(|finding| finding.loss.is_some()) {
            own.hint = Some(Vec::from_iter(own.hint.take().into_iter().chain(hint)).join("; "));
            return;
        }
        // An override would name the rejected text.
        if let Some(offer) = &mut entry.offer {
            offer.instruction.insert_str(0, "only if that commit is registered: ");
        }
        // The hints and the advice would all lead back to a rejected text.
        entry.findings.retain(|finding| finding.code.parse::<Code>().is_err());
        for violation in entry.findings.iter_mut().filter(|finding| finding.is_violation) {
            violation.hint = hint.take();
            violation.fix.clear();
        }
    } else if without_suspect.is_incompatible
        && !suspect.predates_project
        && (suspect.is_undone || suspect.texts.len() == 1)
    {
        take_hints(&without_suspect, entry);
        if !suspect.is_undone {
            warn_of_kept_break(suspect, without_suspect, entry);
        }
    }
}

fn offer_of_acknowledgement(suspect: &SuspectCommit, placed: &PlacedSchema, head: &Revision) -> String {
    let SuspectCommit { hash, is_shared, is_undone, .. } = suspect;
    let subject = serde_json::Value::from(if *is_shared { "*" } else { &placed.subject });
    let project = &head.inventory.project_of(&placed.resource).file;
    let file = match project.as_os_str().is_empty() {
        true => format!("a new {FILE_NAME} in the repository's root"),
        false => paths::display(project),
    };
    let evidence = if *is_undone { "was undone later" } else { "this change fits the text before it" };
    format!(
        "commit {hash:.8} was incompatible itself, and {evidence}; if the registry rejected that commit, add {{subject: \
         {subject}, code: {}, path: {hash:?}, reason: never registered}} to the list \"acknowledge\" in {file}",
        codes::DRAFT_IN_HISTORY
    )
}

/// Replaces each hint that leads back to the suspect's text with the one for the text before it, if there is one.
fn take_hints(without_suspect: &Change, entry: &mut Change) {
    let earlier = || without_suspect.findings.iter().filter(|finding| finding.is_violation);
    for violation in entry.findings.iter_mut().filter(|finding| finding.is_violation) {
        if earlier().all(|other| other.hint != violation.hint) {
            let counterpart = earlier().find(|other| other.location == violation.location);
            (violation.hint, violation.fix) =
                counterpart.map(|other| (other.hint.clone(), other.fix.clone())).unwrap_or_default();
        }
    }
}

fn warn_of_kept_break(suspect: &SuspectCommit, without_suspect: Change, entry: &mut Change) {
    // A revert to one of the doubtful texts has a warning that says the same.
    if entry.findings.iter().any(|finding| finding.code == codes::EARLIER_VERSION) {
        return;
    }
    let Some(violation) = without_suspect.findings.into_iter().find(|finding| finding.is_violation) else { return };
    let message = format!(
        "commit {:.8} was incompatible, and if the registry rejected it, it rejects this change too: {}",
        suspect.hash, violation.message
    );
    let remedy = violation.hint.unwrap_or_else(|| "revert that commit".to_owned());
    let hint = format!(
        "{remedy}; if that commit is registered, acknowledge {} instead; to keep its break, add the override that check \
         --registry prints",
        codes::DRAFT_IN_HISTORY
    );
    let warning = Diagnostic::warning(codes::DRAFT_IN_HISTORY, message, violation.location);
    entry.findings.push(Diagnostic { hint: Some(hint), is_tentative: true, ..warning });
}
