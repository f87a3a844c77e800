//! Watches the ClusterSchemaRegistries, and knows whether an empty cache means that there are none.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use futures::{StreamExt, TryStreamExt, stream};
use kube::runtime::watcher::Event::{Apply, Delete, Init, InitApply, InitDone};
use kube::runtime::watcher::{self, Error};
use kube::{Api, Client, Resource};

use super::stores::{Events, events};
use crate::api::{ClusterSchemaRegistry, SchemaRegistry};
use crate::reconcile::Guarded;

type WatchedRegistry = Guarded<ClusterSchemaRegistry>;

/// ClusterSchemaRegistries, as SchemaRegistries without a namespace.
///
/// The operator also starts if it cannot list them. `is_hidden` is then set, unless the kind is not installed, as with
/// the CRDs of release 0.1.0.
pub fn cluster_registry_events(client: &Client, is_hidden: Arc<AtomicBool>) -> Events<Guarded<SchemaRegistry>> {
    let watch = Watch {
        events: events(Api::all(client.clone())),
        client: client.clone(),
        is_hidden,
        was_listed: false,
        was_skipped: false,
    };
    let convert = |object: WatchedRegistry| object.map(|decoded| decoded.0);
    stream::unfold(watch, |mut watch| async move { Some((watch.next().await?, watch)) })
        .map_ok(move |event| match event {
            Apply(object) => Apply(convert(object)),
            Delete(object) => Delete(convert(object)),
            InitApply(object) => InitApply(convert(object)),
            Init => Init,
            InitDone => InitDone,
        })
        .boxed()
}

struct Watch {
    events: Events<WatchedRegistry>,
    client: Client,
    is_hidden: Arc<AtomicBool>,
    was_listed: bool,
    /// Whether the cache was marked as synced without a list.
    was_skipped: bool,
}

impl Watch {
    async fn next(&mut self) -> Option<Result<watcher::Event<WatchedRegistry>, Error>> {
        // The cache has taken in the list by the time that the next event is asked for.
        if self.was_listed {
            self.is_hidden.store(false, Ordering::Relaxed);
        }
        loop {
            let code = match self.events.next().await? {
                Err(Error::InitialListFailed(kube::Error::Api(status)))
                    if !self.was_listed && matches!(status.code, 403 | 404) =>
                {
                    status.code
                }
                event => {
                    self.was_listed |= matches!(event, Ok(InitDone));
                    return Some(event);
                }
            };
            // RBAC denies a request even for a kind that does not exist.
            let is_hidden = code == 403 && !is_known_to_be_absent(&self.client).await;
            let was_hidden = self.is_hidden.swap(is_hidden, Ordering::Relaxed);
            if is_hidden && !was_hidden {
                tracing::warn!(
                    "cannot list ClusterSchemaRegistries, so nothing is written; install this release's ClusterRole"
                );
            }
            if !std::mem::replace(&mut self.was_skipped, true) {
                if !is_hidden {
                    tracing::warn!(
                        "the kind ClusterSchemaRegistry is not installed, so access rules are unavailable; install this \
                         release's CRDs and ClusterRole"
                    );
                }
                return Some(Ok(InitDone));
            }
        }
    }
}

/// False if discovery fails.
async fn is_known_to_be_absent(client: &Client) -> bool {
    let kinds = client.list_api_group_resources(&ClusterSchemaRegistry::api_version(&())).await;
    kinds.is_ok_and(|kinds| kinds.resources.iter().all(|kind| kind.kind != ClusterSchemaRegistry::kind(&())))
}
