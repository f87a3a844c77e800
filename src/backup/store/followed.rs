//! Reads the backups of a prefix into the ledger's timeline, each of them once.

use std::collections::HashSet;
use std::sync::Arc;

use super::error::StoreError;
use super::series::{Name, Series};
use crate::backup::contents::{Scopes, Summary};
use crate::ids::account::HighestIssuedIds;
use crate::ids::meaning::DigestCache;
use crate::ids::timeline::{Facts, SeriesOwner, Timeline};
use crate::registry::archive::model::{IMPORT, is_subject};

/// How often a prefix is listed while backups vanish from it.
const MAX_LISTINGS: usize = 3;

/// A series, as far as it has been read.
pub struct SeriesSoFar {
    /// None for the command line.
    owner: Option<SeriesOwner>,
    pub timeline: Arc<Timeline>,
    /// The name of each backup in the timeline, by its position.
    pub names: Vec<Name>,
    /// The backups that are damaged, or that the store does not give out, as after they were archived.
    pub passed_over: Vec<(Name, StoreError)>,
    /// The newest backup that accounts for the ids of all earlier ones.
    accounted_until: Option<Name>,
    pub digests: Arc<DigestCache>,
}

impl SeriesSoFar {
    pub fn new(owner: Option<SeriesOwner>, digests: Arc<DigestCache>) -> SeriesSoFar {
        let timeline = owner.clone().map_or_else(Timeline::default, Timeline::for_operator);
        SeriesSoFar {
            owner,
            timeline: Arc::new(timeline),
            names: Vec::new(),
            passed_over: Vec::new(),
            accounted_until: None,
            digests,
        }
    }

    /// Reads the whole series for a command.
    pub async fn read(series: &Series) -> Result<SeriesSoFar, StoreError> {
        let mut followed = SeriesSoFar::new(None, Arc::default());
        followed.update(series).await?;
        Ok(followed)
    }

    /// Reads the backups that are new since the last call.
    pub async fn update(&mut self, series: &Series) -> Result<(), StoreError> {
        // An operator prunes a backup only after it has stored a newer one, which the list may lack.
        for _ in 0..MAX_LISTINGS {
            self.read_listed(series).await?;
            if !self.passed_over.iter().any(|(_, error)| error.is_not_found()) {
                break;
            }
        }
        Ok(())
    }

    async fn read_listed(&mut self, series: &Series) -> Result<(), StoreError> {
        let listed = series.names().await?;
        let holders: HashSet<_> = self.timeline.records().map(|record| record.seen_in).collect();
        let has_all_holders = holders.into_iter().all(|position| listed.binary_search(&self.names[position]).is_ok());
        if !has_all_holders || !self.append(series, &listed).await? {
            *self = SeriesSoFar::new(self.owner.clone(), self.digests.clone());
            self.append(series, &listed).await?;
        }
        Ok(())
    }

    /// Returns false if a backup has appeared among the older ones, so that all have to be read again.
    async fn append(&mut self, series: &Series, listed: &[Name]) -> Result<bool, StoreError> {
        self.passed_over.clear();
        let unread: Vec<_> = listed.iter().filter(|name| self.names.binary_search(name).is_err()).collect();
        for name in unread {
            let damaged = |source| StoreError::File { location: series.location(name), source };
            match series.outline(name, &self.digests).await.and_then(|outline| outline.map_err(damaged)) {
                Ok(_) if Some(name) < self.names.last() => return Ok(false),
                Ok(outline) => {
                    if outline.summary.accounts_for_earlier {
                        self.accounted_until = Some(name.clone());
                    }
                    let facts = facts(name, outline.summary, &outline.scopes);
                    Arc::make_mut(&mut self.timeline).push(facts, outline.snapshot);
                    self.names.push(name.clone());
                }
                Err(error) if error.is_of_one_object() => self.passed_over.push((name.clone(), error)),
                Err(error) => return Err(error),
            }
        }
        Ok(true)
    }

    /// Whether a newer, readable backup is known to account for every id of this one.
    pub fn is_superseded(&self, name: &Name) -> bool {
        self.accounted_until.as_ref().is_some_and(|newer| name < newer)
    }

    /// Whether the timeline has the ids of all backups, also of those that were passed over.
    pub fn knows_every_id(&self) -> bool {
        self.passed_over.iter().all(|(name, _)| self.is_superseded(name))
    }

    /// Why the newest backup was passed over, if it was. It may hold ids that no other one has.
    pub fn newest_error(&self) -> Option<&StoreError> {
        self.newest_passed_over().map(|(_, error)| error)
    }

    /// The newest backup, if the owner wrote it and it was passed over.
    pub fn unread_of_owner(&self) -> Option<&(Name, StoreError)> {
        let writer = &self.owner.as_ref()?.writer;
        self.newest_passed_over().filter(|(name, _)| name.resource() == Some(writer))
    }

    fn newest_passed_over(&self) -> Option<&(Name, StoreError)> {
        self.passed_over.last().filter(|(name, _)| Some(name) > self.names.last())
    }
}

fn facts(name: &Name, summary: Summary, scopes: &Scopes) -> Facts {
    let mut contexts = scopes.iter().filter(|(scope, _)| !is_subject(scope));
    Facts {
        taken_at: name.taken_at,
        writer: name.resource().map(str::to_owned),
        is_partial: summary.only.is_some(),
        is_importing: contexts.any(|(_, settings)| settings.mode.as_deref() == Some(IMPORT)),
        issued: HighestIssuedIds(summary.highest_ids),
        declarations: summary.ledger,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use object_store::ObjectStoreExt;
    use object_store::memory::InMemory;
    use object_store::throttle::{ThrottleConfig, ThrottledStore};

    use super::*;
    use crate::backup::file::Encoder;
    use crate::backup::store::connect::OpenedStore;

    const OLDER: &str = "20260101T000000.000Z-1-manual.jsonl.gz";
    const NEWER: &str = "20260101T000001.000Z-2-manual.jsonl.gz";

    #[tokio::test(start_paused = true)]
    async fn backup_that_is_pruned_after_the_listing_gives_way_to_its_successor() {
        let slow_reads = ThrottleConfig { wait_get_per_call: Duration::from_secs(2), ..ThrottleConfig::default() };
        let store = Arc::new(ThrottledStore::new(InMemory::new(), slow_reads));
        let bytes = Encoder::default().finish(&Scopes::new(), &Summary::default()).unwrap();
        store.put(&OLDER.into(), bytes.clone().into()).await.unwrap();
        let series = Series(OpenedStore::new(store.clone(), String::new(), Default::default()));
        let prune = async {
            tokio::time::sleep(Duration::from_secs(1)).await;
            store.put(&NEWER.into(), bytes.into()).await.unwrap();
            store.delete(&OLDER.into()).await.unwrap();
        };

        let followed = tokio::join!(SeriesSoFar::read(&series), prune).0.unwrap();

        assert!(followed.passed_over.is_empty());
        assert_eq!(followed.names, series.names().await.unwrap());
    }
}
