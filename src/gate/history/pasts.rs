//! Adds the versions before the base to the pasts of Schemas, as far as their verdicts need them.

use std::cell::LazyCell;

use super::rejections::is_transitive;
use super::suspects::LIMIT;
use crate::compat::advice::Additions;
use crate::gate::compare::drafts::has_todays_project;
use crate::gate::compare::reverts::MAX_VERSIONS;
use crate::repository::error::CommandError;
use crate::repository::past::base::Base;
use crate::repository::past::history::{GitHistory, HistoryDepth, HistorySearch, never_enough};
use crate::repository::past::lineage::Version;
use crate::repository::past::loader::Loader;
use crate::repository::past::returns::{ReturnSearch, ReturnSearches};
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::{EarlierSubject, SchemaPast};
use crate::repository::resources::resource::Role;
use crate::repository::tree::Tree;

pub const SHALLOW_CLONE_ERROR: &str =
    "this shallow clone lacks the earlier versions; run git fetch --unshallow, or check out with depth 0";

const SHALLOW_CLONE_NOTE: &str =
    "this shallow clone cannot show whether a new subject existed before; check out with depth 0";

const CLUSTER_NOTE: &str =
    "the cluster has only the latest version of a subject; check a transitive level with --registry or --against-git";

/// The versions that a verdict needs.
#[derive(Clone, Copy, PartialEq)]
pub enum Need {
    /// The base has that one, unless the Schema was deleted or broken there.
    Latest,
    /// The newest [`MAX_VERSIONS`], but only if the change is a revert or follows one.
    Reverts,
    All,
}

/// Extends the past of each Schema by what it needs. Returns a note if the history is incomplete.
pub fn extend(
    base: &Base,
    schemas: &[PlacedSchema],
    pasts: &mut [SchemaPast],
    mut needs: Vec<Need>,
    working_tree: &dyn Tree,
) -> Result<Option<String>, CommandError> {
    if base.is_cluster() {
        let lacks_versions =
            pasts.iter().zip(&needs).any(|(past, need)| !past.versions().is_empty() && *need == Need::All);
        return Ok(lacks_versions.then(|| CLUSTER_NOTE.to_owned()));
    }
    let Some(history) = base.history() else { return Ok(None) };
    rule_out_reverts(&history, schemas, pasts, &mut needs, working_tree)?;

    let is_shallow = LazyCell::new(|| history.commit.is_in_shallow_clone());
    let mut followed = Vec::new();
    for (index, (placed, past)) in schemas.iter().zip(&*pasts).enumerate() {
        // An invalid Schema is rejected anyway, and needs no history. But validating it (`declared_by`) costs more
        // than following a Schema that the base has, so only the others are validated first.
        let is_cheap_to_follow = || !past.versions().is_empty() && !*is_shallow;
        if lacks_versions(placed, past, needs[index])
            && (is_cheap_to_follow() || Version::declared_by(placed, placed, "").is_some())
        {
            followed.push(index);
        }
    }
    if followed.is_empty() {
        return Ok(None);
    }

    // A Schema that the base has certainly has a history, so a shallow clone is an error. A new one gets a note.
    let is_in_base =
        |&index: &usize| !pasts[index].predecessors.is_empty() || base.tip.inventory.has_failed(schemas[index].path());
    if *is_shallow && followed.iter().any(is_in_base) {
        return Err(CommandError::Git(SHALLOW_CLONE_ERROR.into()));
    }

    let search_of = |&index: &usize| {
        let depth = if needs[index] == Need::Latest { HistoryDepth::Latest } else { HistoryDepth::Subject };
        HistorySearch::new(&schemas[index], pasts[index].predecessors.first(), depth)
    };
    let mut searches: Vec<_> = followed.iter().map(search_of).collect();
    // Only an environment that is not new can have had its Flux or Argo CD object under another name.
    let was_deployed = pasts.iter().any(|past| !past.predecessors.is_empty());
    let loader = &Loader { follows_renamed_deployers: was_deployed, ..history.loader.clone() };
    GitHistory { loader, ..history }.extend(&mut searches, |search_id, versions| {
        needs[followed[search_id]] == Need::Reverts && versions.len() > MAX_VERSIONS
    })?;

    for (index, search) in followed.into_iter().zip(searches) {
        let mut versions = search.versions;
        if needs[index] == Need::Reverts {
            versions.truncate(MAX_VERSIONS);
        }
        set_versions(&mut pasts[index], versions);
    }
    Ok(is_shallow.then(|| SHALLOW_CLONE_NOTE.to_owned()))
}

/// Whether a past has only the base's text, or only as many as a search for reverts reads.
pub fn may_lack_versions(past: &SchemaPast) -> bool {
    match (past.versions(), past.predecessors.first()) {
        ([only], Some(in_base)) => only.placed.resource.id == in_base.resource.id,
        (versions, in_base) => versions.len() >= MAX_VERSIONS && in_base.is_some(),
    }
}

/// Puts the older versions before those of each past, if they may have a number or a name that the change adds.
pub fn add_versions_with_additions(
    base: &Base,
    schemas: &[PlacedSchema],
    pasts: &mut [SchemaPast],
    added: Vec<(usize, Additions)>,
    working_tree: &dyn Tree,
) -> Result<(), CommandError> {
    let Some(history) = base.history().filter(|_| !added.is_empty()) else { return Ok(()) };
    let quick_search_of = |(index, additions): (usize, Additions)| {
        (index, ReturnSearch::of_additions(&[&schemas[index], &pasts[index].predecessors[0]], additions))
    };
    let (indexes, searches): (Vec<_>, _) = added.into_iter().map(quick_search_of).unzip();
    let answers = history.may_have_returned(ReturnSearches::new(searches, working_tree))?;
    let indexes: Vec<_> = indexes.into_iter().zip(answers).filter_map(|(index, may)| may.then_some(index)).collect();

    let search_of =
        |&index: &usize| HistorySearch::new(&schemas[index], pasts[index].predecessors.first(), HistoryDepth::Subject);
    let mut searches: Vec<_> = indexes.iter().map(search_of).collect();
    let loader = &Loader { follows_renamed_deployers: true, ..history.loader.clone() };
    GitHistory { loader, ..history }.extend(&mut searches, never_enough)?;
    for (index, search) in indexes.into_iter().zip(searches) {
        let mut versions = search.versions;
        // The newest ones may have lost a rejected commit since they were read.
        if let known @ [oldest, _, ..] = pasts[index].versions()
            && let Some(position) = versions.iter().position(|version| version.commit == oldest.commit)
        {
            versions.splice(..=position, known.iter().rev().cloned());
        }
        set_versions(&mut pasts[index], versions);
    }
    Ok(())
}

/// Gives each file that returns to a former subject the versions that it had there. The registry still has those, and
/// none of the texts in between.
pub fn restore_former_subjects(base: &Base, schemas: &[PlacedSchema], pasts: &mut [SchemaPast]) {
    let Some(history) = base.history() else { return };
    let mut renamed: Vec<_> = schemas.iter().zip(pasts).collect();
    renamed.retain(|(placed, past)| {
        let is_declared = |schema: &PlacedSchema| !schema.resource.is_outside_project();
        is_declared(placed)
            && past.predecessors.first().is_some_and(|old| old.subject != placed.subject && is_declared(old))
    });
    let under_subject_of = |placed: &PlacedSchema, version: &Version| {
        let own = version.revisions().find(|old| old.subject == placed.subject && !has_todays_project(old, placed))?;
        Version::declared_by(own, placed, &version.label)
    };
    let search_of = |(placed, past): &(&PlacedSchema, &mut SchemaPast)| {
        HistorySearch::new(placed, past.predecessors.first(), HistoryDepth::File)
    };
    let mut searches: Vec<_> = renamed.iter().map(search_of).collect();
    let is_enough = |search_id: usize, versions: &[Version]| {
        let placed = renamed[search_id].0;
        // The last version has no label yet.
        !is_transitive(placed) && versions.iter().rev().skip(1).any(|old| under_subject_of(placed, old).is_some())
    };
    // Without a readable history, the comparison with the base stands.
    if history.loader.unread.answer(history.extend_within(LIMIT, &mut searches, is_enough)).is_none() {
        return;
    }
    for ((placed, past), search) in renamed.into_iter().zip(searches) {
        let labelled = search.versions.iter().rev().filter(|old| !old.label.is_empty());
        let own: Vec<_> = labelled.filter_map(|old| under_subject_of(placed, old)).collect();
        if !own.is_empty() {
            past.past = EarlierSubject::Versions(own);
            past.has_returned = true;
        }
    }
}

/// The past of a Schema that the base has, with all its versions in git. A shallow clone adds none.
pub fn whole_past(base: &Base, placed: &PlacedSchema, past: &SchemaPast) -> Result<SchemaPast, CommandError> {
    let mut whole = past.clone();
    if let Some(history) = base.history()
        && base.has_full_history()
    {
        let mut search = HistorySearch::new(placed, past.predecessors.first(), HistoryDepth::Subject);
        let loader = &Loader { follows_renamed_deployers: true, ..history.loader.clone() };
        GitHistory { loader, ..history }.extend(std::slice::from_mut(&mut search), never_enough)?;
        set_versions(&mut whole, search.versions);
    }
    Ok(whole)
}

fn set_versions(past: &mut SchemaPast, mut newest_first: Vec<Version>) {
    // The base's text keeps its name, so that a finding reads the same whether or not history was needed.
    if let (Some(in_base), Some(newest)) = (past.latest(), newest_first.first_mut()) {
        newest.label.clone_from(&in_base.label);
    }
    if !newest_first.is_empty() {
        past.past = EarlierSubject::Versions(newest_first.into_iter().rev().collect());
    }
}

/// Lowers the need of each Schema whose files show that neither the change nor the base is a revert.
fn rule_out_reverts(
    history: &GitHistory<'_>,
    schemas: &[PlacedSchema],
    pasts: &[SchemaPast],
    needs: &mut [Need],
    working_tree: &dyn Tree,
) -> Result<(), CommandError> {
    let mut indexes = Vec::new();
    let mut searches = Vec::new();
    for (index, (placed, past)) in schemas.iter().zip(pasts).enumerate() {
        let Some(latest) = past.latest().filter(|_| needs[index] == Need::Reverts) else { continue };
        let search = ReturnSearch::new(&[placed, &latest.placed], None, MAX_VERSIONS);
        // Otherwise registrar.yaml has changed the Schema, and that edit may be the revert.
        if search.has_edited_file(history.commit, working_tree) {
            indexes.push(index);
            searches.push(search);
        }
    }
    let answers = history.may_have_returned(ReturnSearches::new(searches, working_tree))?;
    for (index, may_have_returned) in indexes.into_iter().zip(answers) {
        if !may_have_returned {
            needs[index] = Need::Latest;
        }
    }
    Ok(())
}

/// Whether git history has to be searched for more versions than the base has.
fn lacks_versions(placed: &PlacedSchema, past: &SchemaPast, need: Need) -> bool {
    if !past.versions().is_empty() {
        return need != Need::Latest;
    }
    // The Schema may have been valid before it was deleted or broken. The exception is a stray schema file beside
    // manifests that is invalid in the base, and may never have been meant for a registry.
    placed.resource.source.role != Role::Incidental || past.predecessors.is_empty()
}
