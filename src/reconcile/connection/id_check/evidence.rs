//! Collects the ids that a connection knows: those of its backups, and those in the statuses of Schemas.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use crate::api::{DeletionPolicy, RegistryKind, Schema};
use crate::ids::known::{Annotations, Known, Source, in_status};
use crate::ids::set::IdSet;
use crate::ids::snapshot::Snapshot;
use crate::ids::timeline::Timeline;
use crate::reconcile::connection::ledger::Backups;
use crate::reconcile::{CachedSchema, Connection, Env, Guarded, is_paused};

/// A known id, and the connection through which it is read.
#[derive(Clone, Copy)]
pub struct IdToCheck<'a> {
    pub known: Known<'a>,
    pub via: &'a Connection,
    pub is_given_up: bool,
}

pub struct Evidence<'a> {
    connection: &'a Connection,
    pub annotations: Annotations,
    /// The other connections to the same storage.
    peers: Vec<(Arc<Connection>, Annotations)>,
    schemas: Vec<Arc<Guarded<CachedSchema>>>,
    timeline: Option<Arc<Timeline>>,
    purged_subjects: HashSet<String>,
}

/// Whether the registry's data does not matter. A tenant cannot say that of a shared registry.
pub fn is_disposable(connection: &Connection, env: &Env) -> bool {
    let id = env.registry_id(&connection.resource);
    match id.is_governed() {
        true => id.governing().all(|key| env.with_registry(key, |shared| shared.spec.disposable) == Some(Some(true))),
        false => connection.resource.spec.disposable == Some(true),
    }
}

pub fn annotations(connection: &Connection, env: &Env) -> Annotations {
    env.with_registry(&connection.registry, Annotations::of).unwrap_or_else(|| Annotations::of(&connection.resource))
}

/// The other connections whose registry has the same data.
pub fn peers(connection: &Connection, env: &Env) -> Vec<Arc<Connection>> {
    let id = env.registry_id(&connection.resource);
    let mut all = env.connections.all();
    all.retain(|other| other.registry != connection.registry && env.registry_id(&other.resource).shares_storage(&id));
    all
}

impl<'a> Evidence<'a> {
    pub fn collect(connection: &'a Connection, env: &Env) -> Evidence<'a> {
        env.follow_ledger(connection);
        let annotations = annotations(connection, env);
        let mut evidence = Evidence {
            connection,
            annotations,
            peers: Vec::new(),
            schemas: Vec::new(),
            timeline: None,
            purged_subjects: connection.ledger.state().purged_subjects.keys().cloned().collect(),
        };
        if is_disposable(connection, env) {
            return evidence;
        }
        evidence.schemas = env.resources.schemas();
        evidence.timeline = evidence.current_timeline();
        // The statuses of other connections do not say whether they are from before this one's accepted loss.
        if evidence.annotations.epoch.is_none() {
            let is_usable = |peer: &Arc<Connection>| {
                let is_active = env.resources.registry(&peer.registry).is_some_and(|registry| !is_paused(&*registry));
                is_active && !peer.is_open() && !is_disposable(peer, env)
            };
            let with_annotations = |peer: Arc<Connection>| {
                let annotations = self::annotations(&peer, env);
                (peer, annotations)
            };
            evidence.peers = peers(connection, env).into_iter().filter(is_usable).map(with_annotations).collect();
        }
        evidence
    }

    /// The backups, unless a person has accepted their loss since.
    fn current_timeline(&self) -> Option<Arc<Timeline>> {
        let Backups::Read(timeline) = self.connection.ledger.backups.borrow().clone() else { return None };
        let epoch = &self.annotations.epoch;
        let was_set_now = self.connection.ledger.state().newly_accepted == *epoch;
        Some(timeline)
            .filter(|timeline| !epoch.as_ref().is_some_and(|name| timeline.is_superseded_by(name, was_set_now)))
    }

    /// Whether somebody has restored the registry since its last backup.
    pub fn was_restored_since(&self, listing: &Snapshot) -> bool {
        self.timeline.as_ref().is_some_and(|timeline| timeline.was_restored_since(listing))
    }

    pub fn records(&self) -> Vec<IdToCheck<'_>> {
        let mut records = self.in_statuses();
        records.extend(self.timeline.iter().flat_map(|timeline| timeline.known()).map(|known| IdToCheck {
            known,
            via: self.connection,
            is_given_up: self.annotations.deleted_ids.contains(known.id)
                || self.purged_subjects.contains(known.subject),
        }));
        records
    }

    pub fn ids_in_statuses(&self) -> IdSet {
        self.in_statuses().iter().map(|record| record.known.id).collect()
    }

    fn in_statuses(&self) -> Vec<IdToCheck<'_>> {
        let peers = self.peers.iter().map(|(peer, annotations)| (&**peer, annotations));
        let connections: HashMap<_, _> = (peers.chain([(self.connection, &self.annotations)]))
            .map(|(via, annotations)| ((&*via.registry.namespace, &*via.registry.name), (via, annotations)))
            .collect();
        let has_contexts = self.connection.reader().has_contexts();
        let mut records = Vec::new();
        for schema in self.schemas.iter().flat_map(|schema| &schema.0) {
            let Some((via, annotations)) = connections.get(&registry_of(schema)).copied() else { continue };
            let Some(status) = schema.status.as_ref().filter(|status| annotations.counts(status)) else { continue };
            let is_own = via.registry == self.connection.registry;
            records.extend(in_status(schema, status, has_contexts).map(|known| IdToCheck {
                known: if is_own { known } else { Known { source: Source::OtherStatus, ..known } },
                via,
                is_given_up: is_being_purged(schema)
                    || annotations.deleted_ids.contains(known.id)
                    || self.annotations.deleted_ids.contains(known.id),
            }));
        }
        records
    }
}

/// The namespace and name of a Schema's registry resource, without allocating.
fn registry_of(schema: &Schema) -> (&str, &str) {
    let reference = &schema.spec.registry_ref;
    match reference.kind {
        RegistryKind::ClusterSchemaRegistry => ("", &reference.name),
        RegistryKind::SchemaRegistry => (schema.metadata.namespace.as_deref().unwrap_or_default(), &reference.name),
    }
}

fn is_being_purged(schema: &Schema) -> bool {
    schema.metadata.deletion_timestamp.is_some() && schema.spec.deletion_policy == Some(DeletionPolicy::HardDelete)
}
