//! Watches and their caches, one per kind and scope.
//!
//! Objects are cached as [`Guarded`]: either the decoded object or its decoding error. So one object that cannot be
//! decoded does not affect the others.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::BoxStream;
use futures::{StreamExt, TryStreamExt};
use kube::runtime::WatchStreamExt;
use kube::runtime::reflector::{self, ObjectRef, Store};
use kube::runtime::watcher;
use kube::{Api, Client, Resource, ResourceExt};
use tokio::sync::watch;

use crate::backoff::Backoff;
use crate::controller::api_failures::log_failure;
use crate::reconcile::{Guarded, ObjectKey, key_of};

/// The namespaces that an installation watches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Every namespace.
    Cluster,
    /// One namespace.
    Namespace(String),
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Scope::Cluster => f.write_str("all namespaces"),
            Scope::Namespace(namespace) => write!(f, "namespace {namespace}"),
        }
    }
}

impl Scope {
    /// Whether an object of this namespace is in the scope.
    pub fn holds(&self, namespace: &str) -> bool {
        match self {
            Scope::Cluster => true,
            Scope::Namespace(own) => own == namespace,
        }
    }

    pub(in crate::controller) fn api<K>(&self, client: &Client) -> Api<K>
    where
        K: Resource<DynamicType = (), Scope = kube::core::NamespaceResourceScope>,
    {
        match self {
            Scope::Cluster => Api::all(client.clone()),
            Scope::Namespace(namespace) => Api::namespaced(client.clone(), namespace),
        }
    }
}

/// The watch caches of one kind, one per scope.
pub struct Stores<K: Resource<DynamicType = ()> + 'static> {
    stores: Vec<Store<Guarded<K>>>,
    synced: Vec<watch::Receiver<bool>>,
}

impl<K: Resource<DynamicType = ()> + Clone + 'static> Stores<K> {
    pub fn new(stores: Vec<Store<Guarded<K>>>, synced: Vec<watch::Receiver<bool>>) -> Self {
        Stores { stores, synced }
    }

    pub fn get(&self, key: &ObjectKey) -> Option<Arc<Guarded<K>>> {
        let object = object_ref(key);
        // kube's `Store::get` falls back to a cluster-scoped object of the same name, which is not wanted here.
        let is_in_namespace = |found: &Arc<Guarded<K>>| found.meta().namespace == object.namespace;
        self.stores.iter().find_map(|store| store.get(&object).filter(is_in_namespace))
    }

    /// Whether the object is marked for deletion, and waits for its finalizers.
    pub fn is_deleting(&self, key: &ObjectKey) -> bool {
        self.get(key).is_some_and(|object| object.meta().deletion_timestamp.is_some())
    }

    pub fn all(&self) -> Vec<Arc<Guarded<K>>> {
        self.stores.iter().flat_map(Store::state).collect()
    }

    /// Returns the keys of all objects, including those that cannot be decoded.
    pub fn keys(&self) -> Vec<ObjectKey> {
        self.all().iter().map(|object| key_of(&**object)).collect()
    }

    /// Returns the keys of the objects that can be decoded and match `predicate`.
    pub fn keys_where(&self, predicate: impl Fn(&K) -> bool) -> Vec<ObjectKey> {
        let mut keys = Vec::new();
        for object in self.stores.iter().flat_map(Store::state) {
            if let Ok(decoded) = &object.0
                && predicate(decoded)
            {
                keys.push(key_of(decoded));
            }
        }
        keys
    }

    /// Returns the keys of the objects in a namespace that can be decoded.
    pub fn keys_in(&self, namespace: &str) -> Vec<ObjectKey> {
        self.keys_where(|object| object.meta().namespace.as_deref() == Some(namespace))
    }

    /// Whether every initial list has finished.
    pub fn is_synced(&self) -> bool {
        self.synced.iter().all(|synced| *synced.borrow())
    }

    /// Waits for every initial list; false if a watch ends first. It avoids `Store::wait_until_ready`, which wakes only
    /// its last caller.
    pub async fn synced(&self) -> bool {
        for synced in &self.synced {
            if synced.clone().wait_for(|synced| *synced).await.is_err() {
                return false;
            }
        }
        true
    }
}

pub fn object_ref<K: Resource<DynamicType = ()>>(key: &ObjectKey) -> ObjectRef<K> {
    if key.is_cluster_scoped() { ObjectRef::new(&key.name) } else { ObjectRef::new(&key.name).within(&key.namespace) }
}

/// Watches are renewed this often, so that a connection that silently died is replaced within a minute.
pub const WATCH_SECONDS: u32 = 20;

pub type Events<K> = BoxStream<'static, Result<watcher::Event<K>, watcher::Error>>;

/// The events of a kind that is not watched: an empty list.
pub fn no_events<K: Send + 'static>() -> Events<K> {
    futures::stream::iter([Ok(watcher::Event::InitDone)]).chain(futures::stream::pending()).boxed()
}

/// Whether the API server rejected our credentials.
pub fn is_rejection(error: &watcher::Error) -> bool {
    use watcher::Error::{InitialListFailed, WatchError, WatchFailed, WatchStartFailed};
    match error {
        InitialListFailed(kube::Error::Api(status))
        | WatchStartFailed(kube::Error::Api(status))
        | WatchFailed(kube::Error::Api(status))
        | WatchError(status) => status.code == 401,
        _ => false,
    }
}

/// Feeds a cache from a watch. Calls `on_event` after the cache is updated. Logs and retries errors with its own
/// backoff.
pub fn watch_kind<K>(
    events: Events<Guarded<K>>,
    writer: reflector::store::Writer<Guarded<K>>,
    on_event: impl Fn(&watcher::Event<Guarded<K>>) + Send + 'static,
) -> BoxStream<'static, Result<Guarded<K>, watcher::Error>>
where
    K: Resource<DynamicType = ()> + Clone + Send + Sync + 'static,
{
    let watched = events
        .modify(|object| {
            // Saves memory: the annotation contains a copy of the schema.
            object.meta_mut().managed_fields = None;
            object.annotations_mut().remove("kubectl.kubernetes.io/last-applied-configuration");
            object.meta_mut().annotations.take_if(|all| all.is_empty());
        })
        .reflect(writer)
        .inspect_ok(move |event| on_event(event))
        .touched_objects()
        .filter_map(|result| match result {
            Ok(object) => std::future::ready(Some(Ok(object))),
            Err(error) => {
                log_failure!(error, kind = %K::kind(&()), "watch failed; retrying");
                std::future::ready(None)
            }
        });
    watched.boxed()
}

/// Doubles from 0.8 s to at most 5 s, so that a watch recovers quickly after a long outage.
#[derive(Default)]
pub struct WatchBackoff {
    failures: u32,
}

impl Iterator for WatchBackoff {
    type Item = Duration;

    fn next(&mut self) -> Option<Duration> {
        const DELAY: Backoff =
            Backoff { first: Duration::from_millis(800), longest: Duration::from_secs(5), jitter: 0.35 };
        self.failures = self.failures.saturating_add(1);
        Some(DELAY.delay(self.failures - 1, fastrand::f64()))
    }
}

impl kube::runtime::utils::Backoff for WatchBackoff {
    fn reset(&mut self) {
        self.failures = 0;
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;
    use futures::stream::FuturesUnordered;

    use super::*;
    use crate::api::{Schema, SchemaRegistry};

    #[test]
    fn all_waiters_are_woken_when_the_stores_sync() {
        let (synced, is_synced) = watch::channel(false);
        let stores = Stores::<Schema>::new(Vec::new(), vec![is_synced]);
        let mut waiting: FuturesUnordered<_> = (0..3).map(|_| stores.synced()).collect();
        assert_eq!(waiting.next().now_or_never(), None);

        synced.send_replace(true);
        assert_eq!(waiting.collect::<Vec<_>>().now_or_never(), Some(vec![true; 3]));
    }

    #[test]
    fn store_is_not_synced_if_its_watch_ends_first() {
        let (synced, is_synced) = watch::channel(false);
        let stores = Stores::<Schema>::new(Vec::new(), vec![is_synced]);
        drop(synced);
        assert_eq!(stores.synced().now_or_never(), Some(false));
    }

    #[test]
    fn a_cluster_scoped_object_does_not_hide_a_namespaced_one_of_its_name() {
        let store_with = |namespace: Option<&str>| {
            let mut registry = SchemaRegistry::new("default", serde_json::from_str(r#"{"urls": []}"#).unwrap());
            registry.metadata.namespace = namespace.map(str::to_owned);
            let (store, mut writer) = reflector::store();
            writer.apply_watcher_event(&watcher::Event::Apply(Guarded(Ok(registry))));
            store
        };
        let stores = Stores::new(vec![store_with(None), store_with(Some("shop"))], Vec::new());
        let namespace_found_for = |namespace: &str| {
            let found = stores.get(&ObjectKey { namespace: namespace.into(), name: "default".into() });
            found.map(|found| found.namespace().unwrap_or_default())
        };

        assert_eq!(["", "shop", "other"].map(namespace_found_for), [Some(String::new()), Some("shop".into()), None]);
    }
}
