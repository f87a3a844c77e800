//! The connection pool. A connection opens on first use, and is replaced when its resource's spec changes,
//! unless only the policies change.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use futures::future::BoxFuture;
use kube::ResourceExt;
use tokio::time::Instant;

use crate::api::{SchemaRegistry, SchemaRegistrySpec};
use crate::reconcile::{Connection, ObjectKey, Result, key_of};
use crate::sync::lock;

pub struct Connections {
    open: Mutex<HashMap<ObjectKey, PoolEntry>>,
    /// The connections of recently deleted registry resources, which finalizers may still use.
    retired: Arc<Mutex<HashMap<ObjectKey, RetiredConnection>>>,
    allow_link_local: bool,
    monitor: Box<Monitor>,
}

/// The connection of a deleted resource, and the time of that deletion.
type RetiredConnection = (Arc<Connection>, Instant);

/// Creates a connection's background task. It must probe the registry, and is aborted when the connection closes.
type Monitor = dyn Fn(Arc<Connection>, SchemaRegistrySpec) -> BoxFuture<'static, ()> + Send + Sync;

/// A connection with its spec revision and monitor task.
struct PoolEntry {
    uid: Option<String>,
    generation: Option<i64>,
    connection: Arc<Connection>,
    task: Option<tokio::task::AbortHandle>,
}

impl Drop for PoolEntry {
    fn drop(&mut self) {
        if let Some(task) = &self.task {
            task.abort();
        }
        self.connection.close();
    }
}

impl Connections {
    pub fn new(
        allow_link_local: bool,
        monitor: impl Fn(Arc<Connection>, SchemaRegistrySpec) -> BoxFuture<'static, ()> + Send + Sync + 'static,
    ) -> Connections {
        Connections { open: Mutex::default(), retired: Arc::default(), allow_link_local, monitor: Box::new(monitor) }
    }

    /// Creates a pool of one existing connection. Any other connection is closed as it opens, so its users get an
    /// error.
    pub fn only(connection: Connection) -> Connections {
        let pool = Connections::new(false, |other, _| Box::pin(async move { other.close() }));
        let key = connection.registry.clone();
        let entry = PoolEntry {
            uid: connection.resource.uid(),
            // No edit of the spec replaces it.
            generation: Some(i64::MAX),
            connection: Arc::new(connection),
            task: None,
        };
        pool.lock().insert(key, entry);
        pool
    }

    /// Closes all connections and stops their monitors.
    pub fn clear(&self) {
        self.lock().clear();
    }

    /// Returns the resource's connection. A caller with an older generation gets the newer connection.
    pub fn get(&self, resource: &SchemaRegistry) -> Result<Arc<Connection>> {
        let key = key_of(resource);
        let uid = resource.uid();
        let generation = resource.metadata.generation;

        let mut open = self.lock();
        if let Some(entry) = open.get_mut(&key)
            && entry.uid == uid
            && (entry.generation >= generation || entry.connection.serves(resource))
        {
            entry.generation = entry.generation.max(generation);
            return Ok(entry.connection.clone());
        }

        // The ledger survives an edit of the spec, but not a new resource of the same name.
        let replaced = open.remove(&key).filter(|entry| entry.uid == uid);
        let connection = Arc::new(Connection::new(resource, self.allow_link_local)?);
        if let Some(replaced) = replaced {
            connection.ledger.inherit(&replaced.connection.ledger);
            connection.levels.inherit(&replaced.connection.levels);
        }

        let monitor = (self.monitor)(connection.clone(), resource.spec.clone());
        let task = tokio::spawn(monitor).abort_handle();
        open.insert(key, PoolEntry { uid, generation, connection: connection.clone(), task: Some(task) });

        Ok(connection)
    }

    /// Keeps a deleted resource's connection briefly for finalizers, because `kubectl delete -f` and namespace deletion
    /// remove resources in any order.
    pub fn retire(&self, key: ObjectKey) {
        let Some(entry) = self.lock().remove(&key) else { return };
        lock(&self.retired).insert(key.clone(), (entry.connection.clone(), Instant::now()));
        let retired = self.retired.clone();
        let kept_for = entry.connection.timings.retired_connection;
        tokio::spawn(async move {
            tokio::time::sleep(kept_for).await;
            lock(&retired).remove(&key);
        });
    }

    pub fn retired(&self, key: &ObjectKey) -> Option<RetiredConnection> {
        lock(&self.retired).get(key).cloned()
    }

    /// Closes the connection of a deleted resource.
    pub fn remove(&self, key: &ObjectKey) {
        self.lock().remove(key);
    }

    /// The open or retired connection of a resource, without opening one.
    pub fn existing(&self, resource: &SchemaRegistry) -> Option<Arc<Connection>> {
        let key = key_of(resource);
        let open = self.lock().get(&key).map(|entry| entry.connection.clone());
        if let Some(open) = open
            && open.resource.uid() == resource.uid()
        {
            return Some(open);
        }
        let (retired, _deleted_at) = self.retired(&key)?;
        if retired.resource.uid() == resource.uid() { Some(retired) } else { None }
    }

    /// Every open connection.
    pub fn all(&self) -> Vec<Arc<Connection>> {
        self.lock().values().map(|entry| entry.connection.clone()).collect()
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, HashMap<ObjectKey, PoolEntry>> {
        lock(&self.open)
    }
}
