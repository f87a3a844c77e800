//! Watches one kind in one scope, and records whether it can be listed.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, stream};
use kube::runtime::WatchStreamExt;
use kube::runtime::watcher::{Config, Error, Event, watcher};
use kube::{Api, Resource};
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use super::forbidden::{Forbidden, denies_every_kind};
use super::stores::{Events, WATCH_SECONDS, WatchBackoff};
use super::unlisted::{FailedList, GRACE, ListKey, Obstacle, Unlisted};

/// What all watches have found that they cannot list.
#[derive(Debug)]
pub struct Listing {
    pub unlisted: Unlisted,
    pub forbidden: Forbidden,
}

/// The events of a kind. Its cache is never synced, or emptied, without a list, except in a [`Forbidden`] namespace.
pub fn events<K>(api: Api<K>, listing: Arc<Listing>) -> Events<K>
where
    K: Resource<DynamicType = ()> + Clone + Debug + DeserializeOwned + Send + 'static,
{
    let list = ListKey { namespace: api.namespace().map(str::to_owned), kind: K::kind(&()).into_owned() };
    let watch = Watch { events: list_and_watch(&api), api, list, listing, without_role_since: None, has_listed: false };
    let batches = stream::unfold(watch, |mut watch| async move { Some((stream::iter(watch.next().await?), watch)) });
    batches.flatten().boxed()
}

fn list_and_watch<K: Resource + Clone + Debug + DeserializeOwned + Send + 'static>(api: &Api<K>) -> Events<K> {
    let config = Config::default().timeout(WATCH_SECONDS).page_size(100);
    watcher(api.clone(), config).backoff(WatchBackoff::default()).boxed()
}

fn obstacle(code: u16) -> Option<Obstacle> {
    match code {
        403 => Some(Obstacle::NoRight),
        404 => Some(Obstacle::NoCrd),
        _ => None,
    }
}

struct Watch<K> {
    events: Events<K>,
    api: Api<K>,
    list: ListKey,
    listing: Arc<Listing>,
    without_role_since: Option<Instant>,
    /// Whether the last event ended a list.
    has_listed: bool,
}

impl<K: Resource + Clone + Debug + DeserializeOwned + Send + 'static> Watch<K> {
    /// Translates the next watch event into the events that the cache should see, which may be none.
    async fn next(&mut self) -> Option<Vec<Result<Event<K>, Error>>> {
        // The cache has taken in the list by the time that the next event is asked for.
        if std::mem::take(&mut self.has_listed) {
            self.on_listed();
        }
        Some(match self.events.next().await? {
            Err(Error::InitialListFailed(kube::Error::Api(status))) if let Some(obstacle) = obstacle(status.code) => {
                self.on_failed(obstacle).await
            }
            // Start again with a list, which refills the cache once the right or the CRD is back.
            Err(Error::WatchStartFailed(kube::Error::Api(status)) | Error::WatchError(status))
                if let Some(obstacle) = obstacle(status.code) =>
            {
                let events = self.on_failed(obstacle).await;
                tokio::time::sleep(Duration::from_secs(1)).await;
                self.events = list_and_watch(&self.api);
                events
            }
            event => {
                self.has_listed = matches!(event, Ok(Event::InitDone));
                vec![event]
            }
        })
    }

    fn on_listed(&mut self) {
        self.without_role_since = None;
        let was_unlisted = self.listing.unlisted.remove(&self.list);
        let was_forbidden = self.listing.forbidden.remove(&self.list);
        if was_unlisted || was_forbidden {
            tracing::info!(namespace = self.list.namespace, kind = self.list.kind, "this kind can be listed again");
        }
    }

    async fn on_failed(&mut self, obstacle: Obstacle) -> Vec<Result<Event<K>, Error>> {
        if obstacle == Obstacle::NoRight
            && self.listing.forbidden.has_others()
            && let Some(namespace) = &self.list.namespace
            && denies_every_kind(&self.api.clone().into_client(), namespace).await
        {
            return self.on_role_missing();
        }
        self.without_role_since = None;
        let failed = FailedList { list: self.list.clone(), obstacle };
        if self.listing.unlisted.insert(&failed) {
            tracing::warn!("{failed}");
        }
        Vec::new()
    }

    /// Empties the cache, and marks it as synced, once the Role has been missing for a while.
    fn on_role_missing(&mut self) -> Vec<Result<Event<K>, Error>> {
        if self.without_role_since.get_or_insert_with(Instant::now).elapsed() < GRACE {
            return Vec::new();
        }
        let is_new = self.listing.forbidden.insert(&self.list);
        self.listing.unlisted.remove(&self.list);
        if !is_new {
            return Vec::new();
        }
        tracing::warn!(
            namespace = self.list.namespace,
            kind = self.list.kind,
            "cannot list this watched namespace, so only the others are served; if it was deleted, remove it from \
             watchNamespaces, and otherwise restore its Role and RoleBinding"
        );
        vec![Ok(Event::Init), Ok(Event::InitDone)]
    }
}
