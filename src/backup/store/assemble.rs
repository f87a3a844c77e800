//! Puts together what a prefix stands for: the backup to return to, and the ids that only other backups hold.

use std::collections::BTreeMap;

use super::error::StoreError;
use super::followed::SeriesSoFar;
use super::series::Series;
use crate::backup::contents::Contents;
use crate::backup::file::FileError;
use crate::ids::set::{Id, IdSet};
use crate::ids::timeline::{IdHistory, Record};
use crate::registry::archive::model::id_space;

pub struct MergedBackup {
    /// The backup to return to.
    pub location: String,
    pub contents: Contents,
    /// What the user should know about the other backups.
    pub notes: Vec<String>,
}

/// `is_asked_for` selects among the ids that are gone without an evident loss. `skips_unknown_ids` gives up those that
/// only an older, archived backup may hold.
pub async fn assemble(
    series: &Series,
    followed: &SeriesSoFar,
    is_asked_for: impl Fn(&Record) -> bool,
    skips_unknown_ids: bool,
) -> Result<MergedBackup, StoreError> {
    let timeline = &followed.timeline;
    let location = |position: usize| series.location(&followed.names[position]);
    let is_damaged =
        |error: &StoreError| matches!(error, StoreError::File { source, .. } if !matches!(source, FileError::Newer(_)));
    for (name, error) in followed.passed_over.iter().filter(|(_, error)| !is_damaged(error)) {
        let is_older = timeline.base().is_some_and(|base| *name < followed.names[base]);
        if !(error.is_archived() && is_older) {
            return Err(StoreError::Incomplete(error.to_string()));
        }
        if !(followed.is_superseded(name) || skips_unknown_ids) {
            return Err(StoreError::Archived(error.to_string()));
        }
    }
    let base = timeline.base().ok_or_else(|| StoreError::NoBackup(series.prefix()))?;
    if let Some(rival) = timeline.contested_by() {
        return Err(StoreError::Ambiguous { one: location(base), other: location(rival) });
    }
    let is_wanted =
        |record: &&Record| matches!(record.fate, IdHistory::Held | IdHistory::Lost { .. }) || is_asked_for(record);
    let wanted: IdSet = timeline.records().filter(is_wanted).map(|record| record.held.id()).collect();
    let unwanted: IdSet =
        timeline.records().map(|record| record.held.id()).filter(|id| !wanted.contains(*id)).collect();

    let mut contents = series.contents(&followed.names[base]).await?;
    contents.leave_out(&unwanted);
    let in_base = contents.ids();
    let mut by_holder = BTreeMap::<_, Vec<_>>::new();
    for record in timeline.records().filter(is_wanted).filter(|record| !in_base.contains(record.held.id())) {
        by_holder.entry(record.seen_in).or_default().push(record.held.id());
    }
    let mut notes = notes(series, followed, base);
    let deleted: IdSet = timeline.deleted_ids().iter().filter(|id| !wanted.contains(*id)).collect();
    if !deleted.is_empty() {
        notes.push(format!(
            "left out {} as deleted permanently; if messages still carry such an id, restore it with --id",
            deleted.describe()
        ));
    }
    // The newer version has the first right to its number.
    for (position, ids) in by_holder.into_iter().rev() {
        let ids: IdSet = ids.into_iter().collect();
        notes.push(format!("took {} from {}", ids.describe(), location(position)));
        let other = series.contents(&followed.names[position]).await?;
        let has_contexts = other.summary.has_contexts;
        contents.add_from(other, |version| {
            ids.contains(Id { context: id_space(&version.subject, has_contexts), number: version.id })
        });
    }
    contents.summary.highest_ids = timeline.issued().0;
    Ok(MergedBackup { location: location(base), contents, notes })
}

fn notes(series: &Series, followed: &SeriesSoFar, base: usize) -> Vec<String> {
    let mut notes: Vec<_> = followed
        .passed_over
        .iter()
        .map(|(name, error)| match followed.is_superseded(name) {
            true => format!("passed over, because a newer backup accounts for its ids: {error}"),
            false => format!("passed over, with any ids that only it has: {error}"),
        })
        .collect();
    let newer = &followed.names[base + 1..];
    if let Some(newest) = newer.last() {
        notes.push(format!(
            "passed over the newer backups ({}), which are partial, or from during a loss or a restore; to use the \
             newest anyway, name {}",
            newer.len(),
            series.location(newest)
        ));
    }
    notes
}
