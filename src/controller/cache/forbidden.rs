//! Keeps one watched namespace from stopping the others. Deleting a namespace also deletes the operator's Role there.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::{StreamExt, stream};
use kube::runtime::watcher::{Error, Event};
use kube::{Api, Resource};
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use super::stores::{Events, empty_list, events};
use crate::sync::lock;

/// A restarted API server denies everything until it has loaded RBAC, which takes less than this.
const GRACE: Duration = Duration::from_secs(10);

/// The watched namespaces that cannot be listed.
#[derive(Debug)]
pub struct Forbidden {
    /// The number of watched namespaces.
    watched: usize,
    /// The lists that the API server denies.
    lists: Mutex<BTreeSet<ListKey>>,
}

/// Identifies the list of one kind in one namespace.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ListKey {
    namespace: String,
    kind: String,
}

impl Forbidden {
    pub fn among(watched: usize) -> Forbidden {
        Forbidden { watched, lists: Mutex::default() }
    }

    pub fn namespaces(&self) -> BTreeSet<String> {
        lock(&self.lists).iter().map(|list| list.namespace.clone()).collect()
    }

    pub fn contains(&self, namespace: &str) -> bool {
        lock(&self.lists).iter().any(|list| list.namespace == namespace)
    }

    /// Whether none of the watched namespaces can be listed.
    pub fn is_everything(&self) -> bool {
        self.watched > 0 && self.namespaces().len() == self.watched
    }
}

/// The events of one of several namespaces. While it cannot be listed, it counts as empty.
pub fn namespace_events<K>(api: Api<K>, namespace: &str, forbidden: Arc<Forbidden>) -> Events<K>
where
    K: Resource<DynamicType = ()> + Clone + Debug + DeserializeOwned + Send + 'static,
{
    let list = ListKey { namespace: namespace.to_owned(), kind: K::kind(&()).into_owned() };
    let watch = Watch { events: events(api.clone()), api, list, forbidden, denied_since: None };
    let batches = stream::unfold(watch, |mut watch| async move { Some((stream::iter(watch.next().await?), watch)) });
    batches.flatten().boxed()
}

struct Watch<K> {
    events: Events<K>,
    api: Api<K>,
    list: ListKey,
    forbidden: Arc<Forbidden>,
    denied_since: Option<Instant>,
}

impl<K: Resource + Clone + Debug + DeserializeOwned + Send + 'static> Watch<K> {
    /// Translates the next watch event into the events that the cache should see, which may be none.
    async fn next(&mut self) -> Option<Vec<Result<Event<K>, Error>>> {
        let ListKey { namespace, kind } = &self.list;
        Some(match self.events.next().await? {
            Err(Error::InitialListFailed(kube::Error::Api(status))) if status.code == 403 => {
                let denied_for = self.denied_since.get_or_insert_with(Instant::now).elapsed();
                if denied_for < GRACE {
                    return Some(Vec::new());
                }
                let is_new = lock(&self.forbidden.lists).insert(self.list.clone());
                if !is_new {
                    return Some(Vec::new());
                }
                tracing::warn!(
                    namespace,
                    kind,
                    "cannot list this watched namespace, so only the others are served; if it was deleted, remove it \
                     from watchNamespaces, and otherwise restore its Role and RoleBinding"
                );
                empty_list()
            }
            // The permission was lost during the watch. Start again with a list, so that the arm above handles the
            // denial, and the cache is refilled once the permission is back.
            Err(Error::WatchStartFailed(kube::Error::Api(status)) | Error::WatchError(status))
                if status.code == 403 =>
            {
                tokio::time::sleep(Duration::from_secs(1)).await;
                self.events = events(self.api.clone());
                Vec::new()
            }
            Ok(Event::InitDone) => {
                self.denied_since = None;
                if lock(&self.forbidden.lists).remove(&self.list) {
                    tracing::info!(namespace, kind, "this watched namespace can be listed again");
                }
                vec![Ok(Event::InitDone)]
            }
            event => vec![event],
        })
    }
}
