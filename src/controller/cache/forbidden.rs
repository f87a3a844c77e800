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

use super::stores::{Events, events};
use crate::sync::lock;

/// A restarted API server denies everything until it has loaded RBAC, which takes less than this.
const GRACE: Duration = Duration::from_secs(10);

/// The watched namespaces that cannot be listed.
#[derive(Debug)]
pub struct Forbidden {
    watched: usize,
    /// The namespace and kind of each list that is denied.
    lists: Mutex<BTreeSet<(String, String)>>,
}

impl Forbidden {
    pub fn among(watched: usize) -> Forbidden {
        Forbidden { watched, lists: Mutex::default() }
    }

    pub fn namespaces(&self) -> BTreeSet<String> {
        lock(&self.lists).iter().map(|(namespace, _)| namespace.clone()).collect()
    }

    pub fn contains(&self, namespace: &str) -> bool {
        lock(&self.lists).iter().any(|(forbidden, _)| forbidden == namespace)
    }

    pub fn is_everything(&self) -> bool {
        self.watched > 0 && self.namespaces().len() == self.watched
    }
}

/// The events of one of several namespaces. While it cannot be listed, it counts as empty.
pub fn namespace_events<K>(api: Api<K>, namespace: &str, forbidden: Arc<Forbidden>) -> Events<K>
where
    K: Resource<DynamicType = ()> + Clone + Debug + DeserializeOwned + Send + 'static,
{
    let list = (namespace.to_owned(), K::kind(&()).into_owned());
    let watch = Watch { events: events(api.clone()), api, list, forbidden, denied_since: None };
    let batches = stream::unfold(watch, |mut watch| async move { Some((stream::iter(watch.next().await?), watch)) });
    batches.flatten().boxed()
}

struct Watch<K> {
    events: Events<K>,
    api: Api<K>,
    list: (String, String),
    forbidden: Arc<Forbidden>,
    denied_since: Option<Instant>,
}

impl<K: Resource + Clone + Debug + DeserializeOwned + Send + 'static> Watch<K> {
    async fn next(&mut self) -> Option<Vec<Result<Event<K>, Error>>> {
        let (namespace, kind) = &self.list;
        Some(match self.events.next().await? {
            Err(Error::InitialListFailed(kube::Error::Api(status))) if status.code == 403 => {
                let is_lasting = self.denied_since.get_or_insert_with(Instant::now).elapsed() >= GRACE;
                if !is_lasting || !lock(&self.forbidden.lists).insert(self.list.clone()) {
                    return Some(Vec::new());
                }
                tracing::warn!(
                    namespace,
                    kind,
                    "cannot list this watched namespace, so only the others are served; if it was deleted, remove it \
                     from watchNamespaces, and otherwise restore its Role and RoleBinding"
                );
                vec![Ok(Event::Init), Ok(Event::InitDone)]
            }
            // Only a new list can fill the cache again once it has been emptied.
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
