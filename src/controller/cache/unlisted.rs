//! The kinds that cannot be listed. Any of their resources could hold a write, so nothing is written meanwhile.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Mutex;
use std::time::Duration;

use tokio::time::Instant;

use crate::sync::lock;

/// A restarted API server denies everything until it has loaded RBAC, which takes less than this.
pub const GRACE: Duration = Duration::from_secs(10);

/// Identifies the list of one kind in one scope.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ListKey {
    /// None for the whole cluster.
    pub namespace: Option<String>,
    pub kind: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// HTTP 403. Rights are checked first, so the CRD may be missing too.
    NoRight,
    /// HTTP 404.
    NoCrd,
}

/// One list that fails. Its text is the message for the log and for events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailedList {
    pub list: ListKey,
    pub obstacle: Obstacle,
}

impl fmt::Display for FailedList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = &self.list.kind;
        match (self.obstacle, &self.list.namespace) {
            (Obstacle::NoCrd, _) => {
                write!(
                    f,
                    "the cluster has no CRD for the kind {kind}, so the operator writes nothing; apply this release's CRDs"
                )
            }
            (Obstacle::NoRight, None) => {
                write!(
                    f,
                    "the operator may not list the kind {kind}, so it writes nothing; apply this release's ClusterRole"
                )
            }
            (Obstacle::NoRight, Some(namespace)) => write!(
                f,
                "the operator may not list the kind {kind} in namespace {namespace:?}, so it writes nothing; apply this release's roles"
            ),
        }
    }
}

/// Each list that fails, with the time since when it does.
#[derive(Debug, Default)]
pub struct Unlisted(Mutex<BTreeMap<ListKey, (Obstacle, Instant)>>);

impl Unlisted {
    /// Returns whether that is news.
    pub fn insert(&self, failed: &FailedList) -> bool {
        let mut lists = lock(&self.0);
        let known = lists.get(&failed.list).copied();
        lists.insert(failed.list.clone(), (failed.obstacle, known.map_or_else(Instant::now, |(_, since)| since)));
        known.is_none_or(|(obstacle, _)| obstacle != failed.obstacle)
    }

    /// Returns whether the list had failed.
    pub fn remove(&self, list: &ListKey) -> bool {
        lock(&self.0).remove(list).is_some()
    }

    pub fn is_empty(&self) -> bool {
        lock(&self.0).is_empty()
    }

    /// Whether resources may exist that the operator cannot see. A kind without a CRD has none.
    pub fn may_hide_resources(&self) -> bool {
        lock(&self.0).values().any(|(obstacle, _)| *obstacle == Obstacle::NoRight)
    }

    /// The first list that has failed for longer than [`GRACE`].
    pub fn lasting(&self) -> Option<FailedList> {
        let lists = lock(&self.0);
        let (list, (obstacle, _)) = lists.iter().find(|(_, (_, since))| since.elapsed() >= GRACE)?;
        Some(FailedList { list: list.clone(), obstacle: *obstacle })
    }
}
