//! Reads the backups of a prefix into the ledger's timeline, each of them once.

use std::collections::HashSet;
use std::sync::Arc;

use super::series::{Name, Series, StoreError};
use crate::backup::contents::Scopes;
use crate::backup::contents::Summary;
use crate::backup::file::FileError;
use crate::ids::account::Issued;
use crate::ids::meaning::DigestCache;
use crate::ids::timeline::{Facts, Owner, Timeline};
use crate::registry::archive::model::{IMPORT, is_subject};

/// A series, as far as it has been read.
pub struct Followed {
    /// None for the command line.
    owner: Option<Owner>,
    pub timeline: Arc<Timeline>,
    /// The name of each backup in the timeline, by its position.
    pub names: Vec<Name>,
    pub damaged: Vec<(Name, FileError)>,
    pub digests: Arc<DigestCache>,
}

impl Followed {
    pub fn new(owner: Option<Owner>) -> Followed {
        let timeline = owner.clone().map_or_else(Timeline::default, Timeline::for_operator);
        Followed {
            owner,
            timeline: Arc::new(timeline),
            names: Vec::new(),
            damaged: Vec::new(),
            digests: Arc::default(),
        }
    }

    /// Reads the whole series for a command.
    pub async fn read(series: &Series) -> Result<Followed, StoreError> {
        let mut followed = Followed::new(None);
        followed.update(series).await?;
        Ok(followed)
    }

    /// Reads the backups that are new since the last call.
    pub async fn update(&mut self, series: &Series) -> Result<(), StoreError> {
        let listed = series.names().await?;
        if !self.is_continued_by(&listed) {
            *self = Followed { digests: self.digests.clone(), ..Followed::new(self.owner.clone()) };
        }
        for name in self.unread(&listed) {
            match series.outline(&name, &self.digests).await? {
                Ok(outline) => {
                    let facts = facts(&name, outline.summary, &outline.scopes);
                    Arc::make_mut(&mut self.timeline).push(facts, outline.snapshot);
                    self.names.push(name);
                }
                // It may hold any id, so nothing can be said without it.
                Err(source @ FileError::Newer(_)) => {
                    return Err(StoreError::File { location: series.location(&name), source });
                }
                Err(error) => self.damaged.push((name, error)),
            }
        }
        Ok(())
    }

    fn unread(&self, listed: &[Name]) -> Vec<Name> {
        let read: HashSet<_> = self.names.iter().chain(self.damaged.iter().map(|(name, _)| name)).collect();
        listed.iter().filter(|name| !read.contains(name)).cloned().collect()
    }

    /// False if a backup has appeared among the older ones, or the last one with some id has been removed.
    fn is_continued_by(&self, listed: &[Name]) -> bool {
        let holders: HashSet<_> = self.timeline.records().map(|record| record.seen_in).collect();
        holders.into_iter().all(|position| listed.binary_search(&self.names[position]).is_ok())
            && self.unread(listed).iter().all(|name| Some(name) > self.names.last())
    }
}

fn facts(name: &Name, summary: Summary, scopes: &Scopes) -> Facts {
    let mut contexts = scopes.iter().filter(|(scope, _)| !is_subject(scope));
    Facts {
        taken_at: name.taken_at,
        writer: name.resource().map(str::to_owned),
        is_partial: summary.only.is_some(),
        is_importing: contexts.any(|(_, settings)| settings.mode.as_deref() == Some(IMPORT)),
        issued: Issued(summary.highest_ids),
        declarations: summary.ledger,
    }
}
