//! Watches SchemaConsumers, even if their CRD or the permission to list them is missing.
//!
//! Without the CRD there are no consumers. With the CRD but without permission there may be some, so the planner
//! treats them as unknown.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::{StreamExt, stream};
use kube::runtime::watcher::{Error, Event};
use kube::{Api, Client, Resource};

use super::stores::{Events, Scope, empty_list, events};
use crate::api::SchemaConsumer;
use crate::reconcile::{CachedConsumer, Guarded};
use crate::sync::lock;

const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(10);

/// The delay between two lists while the CRD is missing, which may be permanent.
const NOT_INSTALLED_PAUSE: Duration = Duration::from_secs(3);

type WatchedConsumer = Guarded<CachedConsumer>;

/// The watched namespaces whose consumers may not be listed. The empty name stands for all namespaces.
#[derive(Debug, Default)]
pub struct HiddenConsumers(Mutex<BTreeSet<String>>);

impl HiddenConsumers {
    pub fn namespaces(&self) -> BTreeSet<String> {
        lock(&self.0).clone()
    }
}

/// Watches the consumers of a scope, and records in `hidden` whether the permission to list them is missing.
pub fn consumer_events(client: &Client, scope: &Scope, hidden: Arc<HiddenConsumers>) -> Events<WatchedConsumer> {
    let namespace = if let Scope::Namespace(name) = scope { name.clone() } else { String::new() };
    let api = scope.api(client);
    let watch = Watch { events: events(api.clone()), api, namespace, hidden, state: WatchState::Starting };
    let batches = stream::unfold(watch, |mut watch| async move { Some((stream::iter(watch.next().await?), watch)) });
    batches.flatten().boxed()
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum WatchState {
    Starting,
    Listed,
    NotInstalled,
    Forbidden,
}

struct Watch {
    events: Events<WatchedConsumer>,
    api: Api<WatchedConsumer>,
    namespace: String,
    hidden: Arc<HiddenConsumers>,
    state: WatchState,
}

impl Watch {
    /// Translates the next watch event into the events that the cache should see, which may be none.
    async fn next(&mut self) -> Option<Vec<Result<Event<WatchedConsumer>, Error>>> {
        Some(match self.events.next().await? {
            Err(Error::InitialListFailed(kube::Error::Api(status))) if matches!(status.code, 403 | 404) => {
                if self.state == WatchState::NotInstalled {
                    tokio::time::sleep(NOT_INSTALLED_PAUSE).await;
                }
                // Authorization is checked first, so under an older ClusterRole a missing CRD gives 403 instead of 404.
                let is_installed =
                    if status.code == 403 { is_installed(self.api.clone().into_client()).await } else { Some(false) };
                self.on_list_failed(is_installed)
            }
            // Restart the watch: only a new list shows whether the CRD or the permission is missing.
            Err(Error::WatchStartFailed(kube::Error::Api(status)) | Error::WatchError(status))
                if matches!(status.code, 403 | 404) =>
            {
                if status.code == 403 {
                    lock(&self.hidden.0).insert(self.namespace.clone());
                }
                tokio::time::sleep(Duration::from_secs(1)).await;
                self.events = events(self.api.clone());
                Vec::new()
            }
            Ok(Event::InitDone) => {
                self.state = WatchState::Listed;
                // No race: the cache receives this event before a reconcile can run on this task.
                lock(&self.hidden.0).remove(&self.namespace);
                vec![Ok(Event::InitDone)]
            }
            event => vec![event],
        })
    }

    /// Handles a failed list. `is_installed` is None if discovery failed; the CRD is then assumed to exist, unless it
    /// was missing before.
    fn on_list_failed(&mut self, is_installed: Option<bool>) -> Vec<Result<Event<WatchedConsumer>, Error>> {
        let is_installed = is_installed.unwrap_or(self.state != WatchState::NotInstalled);
        let before = self.state;
        self.state = if is_installed { WatchState::Forbidden } else { WatchState::NotInstalled };
        if before == self.state {
            return Vec::new();
        }
        if is_installed {
            lock(&self.hidden.0).insert(self.namespace.clone());
            tracing::warn!(
                namespace = self.namespace,
                "cannot list SchemaConsumers, so changes that could break one are held; install this release's ClusterRole"
            );
        } else {
            lock(&self.hidden.0).remove(&self.namespace);
            tracing::warn!(
                "the SchemaConsumer CRD is not installed, so consumers are unavailable; install this release's CRDs"
            );
        }
        // Consumers that were listed before stay cached while only the permission is missing.
        if before == WatchState::Listed && is_installed {
            return Vec::new();
        }
        empty_list()
    }
}

/// Whether the SchemaConsumer CRD exists, or None if the request fails. Uses discovery, which needs no permission.
async fn is_installed(client: Client) -> Option<bool> {
    let version = SchemaConsumer::api_version(&());
    match tokio::time::timeout(DISCOVERY_TIMEOUT, client.list_api_group_resources(&version)).await.ok()? {
        Ok(list) => Some(list.resources.iter().any(|resource| resource.name == SchemaConsumer::plural(&()))),
        Err(kube::Error::Api(status)) if status.code == 404 => Some(false),
        Err(_) => None,
    }
}
