//! The ids of a prefix that are gone without an evident loss. Only a person knows whether they should come back.

use std::sync::Arc;

use serde::Serialize;

use super::shared::TextReport;
use crate::backup::store::followed::SeriesSoFar;
use crate::backup::store::series::Series;
use crate::ids::account::{HighestIssuedIds, account};
use crate::ids::set::IdSet;
use crate::ids::timeline::{IdHistory, Record};
use crate::reconcile::Connection;
use crate::reconcile::connection::id_check::compare::observe_known;
use crate::registry::archive::model::matches_any;
use crate::repository::error::CommandError;

/// The value of `--missing`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Decision {
    /// They were lost, and count as part of the backup.
    Restore,
    /// They were deleted on purpose, and are left out.
    Skip,
}

/// The flags that decide about the ids that the newest backup lacks.
#[derive(Clone, Copy, Default)]
pub struct Selection<'a> {
    pub decision: Option<Decision>,
    /// The values of `--id`. Naming an id decides it.
    pub ids: &'a [i64],
    /// The values of `--subject`.
    pub patterns: &'a [String],
}

impl Selection<'_> {
    pub fn includes(&self, record: &Record) -> bool {
        let is_missing = matches!(record.fate, IdHistory::Missing { .. });
        self.ids.contains(&record.held.id().number) || (is_missing && self.decision == Some(Decision::Restore))
    }

    fn is_undecided(&self, record: &Record) -> bool {
        let is_whole = self.ids.is_empty() && self.patterns.is_empty();
        matches!(record.fate, IdHistory::Missing { .. })
            && self.decision.is_none()
            && !self.includes(record)
            && (is_whole || matches_any(self.patterns, &record.held.subject))
    }
}

/// An id that an older backup holds, and a newer one lacks.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct MissingId {
    pub id: i64,
    pub subject: String,
    version: i64,
    /// The newest backup that holds it.
    backup: String,
    last_seen: String,
    gone_by: String,
    #[serde(skip)]
    record: Arc<Record>,
}

/// The ids that `--missing` has to decide, unless the registry has them again.
#[derive(Default, Serialize)]
pub struct UndecidedIds(pub Vec<MissingId>);

impl UndecidedIds {
    pub fn of(series: &Series, followed: &SeriesSoFar, selection: Selection<'_>) -> UndecidedIds {
        let time = |position| format!("{:.0}", followed.timeline.backup(position).taken_at);
        let describe = |record: &Record| {
            Some(MissingId {
                id: record.held.id().number,
                subject: record.held.subject.to_string(),
                version: record.held.version,
                backup: series.location(&followed.names[record.seen_in]),
                last_seen: time(record.seen_in),
                gone_by: time(record.gone_at()?),
                record: Arc::new(record.clone()),
            })
        };
        let records = followed.timeline.records().filter(|record| selection.is_undecided(record));
        let mut all: Vec<_> = records.filter_map(describe).collect();
        all.sort_by(|one, other| one.record.held.id().cmp(&other.record.held.id()));
        UndecidedIds(all)
    }

    /// Keeps the ids that the registry does not account for.
    pub async fn unaccounted_in(mut self, connection: &Connection) -> Result<UndecidedIds, CommandError> {
        let records = self.0.iter().map(|missing| &*missing.record);
        let open = unaccounted_ids(connection, records, &HighestIssuedIds::default()).await?;
        self.0.retain(|missing| open.contains(missing.record.held.id()));
        Ok(self)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Lists the ids, and asks.
    pub fn describe(&self, text: &mut TextReport) {
        text.add_list("Only in older backups, and nothing says why", &self.0, |text, missing| {
            let MissingId { id, subject, version, last_seen, gone_by, .. } = missing;
            text.add_line(format_args!(
                "  id {id}: {subject:?} version {version}, gone between {last_seen} and {gone_by}"
            ));
        });
        if !self.is_empty() {
            let ids: IdSet = self.0.iter().map(|missing| missing.record.held.id()).collect();
            text.add_line(
                "Add --missing restore if they were lost, or --missing skip if they were deleted on purpose.",
            );
            text.add_line(format_args!("To record a deletion for good, take a backup with --deleted-ids {ids}."));
        }
    }
}

/// The ids of these records that the registry does not account for.
pub async fn unaccounted_ids(
    connection: &Connection,
    records: impl Iterator<Item = &Record>,
    issued: &HighestIssuedIds,
) -> Result<IdSet, CommandError> {
    let known = records.map(Record::known).collect();
    let entries = account(&observe_known(connection, known, None).await?, issued);
    Ok(entries.iter().filter(|entry| !entry.state.is_accounted_for()).map(|entry| entry.known.id).collect())
}
