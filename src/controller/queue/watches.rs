//! Handles watch events: updates the ownership and dependency indexes, and enqueues affected objects.

use std::sync::Mutex;

use kube::runtime::watcher::Event;
use kube::{Resource, ResourceExt};

use crate::api::{ReferenceStatus, Schema, SchemaRegistry, SchemaStatus, SubjectConfig};
use crate::controller::context::Context;
use crate::reconcile::common::object::{ObjectKey, is_paused, key_of};
use crate::reconcile::index::dependencies::Dependency;
use crate::reconcile::index::ownership::Ownership;
use crate::reconcile::resources::Guarded;
use crate::reconcile::subject_config::readiness::{is_unsettled, waits_for_history, waits_for_schema};
use crate::sync::lock;

pub fn on_schema(context: &Context, event: &Event<Guarded<Schema>>) {
    match event {
        Event::Apply(object) | Event::InitApply(object) => {
            let key = key_of(object);
            let rivals = match &object.0 {
                Ok(schema) => {
                    let claim = context.env.schema_claimant(schema);
                    lock(&context.env.schema_claims).set(claim)
                }
                Err(_) => lock(&context.env.schema_claims).remove(&key),
            };
            context.queues.schemas.enqueue_all(rivals);
            match &object.0 {
                Ok(schema) => {
                    update_dependencies(context, schema);
                    // Status changes do not trigger a reconcile, but one from a backup must be checked immediately.
                    if schema
                        .status
                        .as_ref()
                        .is_some_and(|it| !it.conditions.is_empty() && it.observed_uid != schema.uid())
                    {
                        context.queues.schemas.enqueue(key.clone());
                    }
                }
                Err(_) => remove_dependencies(context, &key),
            }
            enqueue_waiting_config(context, &key, object.0.as_ref().is_ok_and(has_version));
        }
        Event::Delete(object) => {
            let key = key_of(object);
            let rivals = lock(&context.env.schema_claims).remove(&key);
            context.queues.schemas.enqueue_all(rivals);
            context.states.schemas.forget(&key);
            remove_dependencies(context, &key);
            forget_unreadable::<Schema>(context, |known| *known != key);
        }
        Event::Init => {}
        Event::InitDone => {
            let exists = |key: &ObjectKey| context.cluster.schemas.get(key).is_some();
            let rivals = lock(&context.env.schema_claims).retain(exists);
            context.states.schemas.retain(exists);
            refresh_claims(context, |_| true);
            let indexed = lock(&context.env.dependencies).keys();
            indexed.iter().filter(|key| !exists(key)).for_each(|key| remove_dependencies(context, key));
            // The end of another namespace's list may have removed those of this one, which were not cached yet.
            for schema in context.cluster.schemas.all().iter().flat_map(|it| &it.0) {
                lock(&context.env.dependencies).set(schema);
            }
            forget_unreadable::<Schema>(context, exists);
            context.queues.schemas.enqueue_all(rivals);
        }
    }
}

fn update_dependencies(context: &Context, schema: &Schema) {
    let used = lock(&context.env.dependencies).set(schema);
    if context.is_listed() {
        context.queues.schemas.enqueue_all(lock(&context.env.dependencies).dependents(schema));
        enqueue_referenced(context, used, schema.status.as_ref().map_or(&[], |status| &status.references));
    }
}

fn remove_dependencies(context: &Context, key: &ObjectKey) {
    let used = lock(&context.env.dependencies).remove(key);
    context.queues.schemas.enqueue_all(lock(&context.env.dependencies).users(&Dependency::Schema(key.clone())));
    enqueue_referenced(context, used, &[]);
}

/// Enqueues the Schemas whose `brokenDependents` may change because a dependent with these `references` did.
fn enqueue_referenced(context: &Context, used: Vec<Dependency>, references: &[ReferenceStatus]) {
    let keys = used.into_iter().flat_map(|dependency| match dependency {
        Dependency::Schema(key) => vec![key],
        Dependency::Subject(subject) => lock(&context.env.schema_claims).of_subject(&subject),
        Dependency::ConfigMap(_) => Vec::new(),
    });
    let is_affected = |status: &SchemaStatus| {
        let is_current = status.candidate.is_none() && references.iter().any(|it| Some(it.id) == status.id);
        !status.broken_dependents.is_empty() || !(is_current || references.is_empty())
    };
    let affected =
        |key: &ObjectKey| context.cluster.schemas.with(key, |schema| schema.status.as_ref().is_some_and(is_affected));
    context.queues.schemas.enqueue_all(keys.filter(|key| affected(key) == Some(true)));
}

pub fn on_config(context: &Context, event: &Event<Guarded<SubjectConfig>>) {
    match event {
        Event::Apply(object) | Event::InitApply(object) => {
            let key = key_of(object);
            let rivals = match &object.0 {
                Ok(config) => {
                    let claim = context.env.config_claimant(config);
                    lock(&context.env.config_claims).set(claim)
                }
                Err(_) => lock(&context.env.config_claims).remove(&key),
            };
            context.queues.configs.enqueue_all(rivals);
            let settled = object.0.as_ref().is_ok_and(|config| !is_unsettled(config, &context.env));
            if settled {
                context.queues.schemas.enqueue_all(context.env.schema_of(&key));
            }
        }
        Event::Delete(object) => {
            let key = key_of(object);
            let subject = lock(&context.env.config_claims).claimant(&key).map(|claim| claim.subject.clone());
            lock(&context.env.config_claims).remove(&key);
            context.enqueue_claimants(subject);
            context.states.configs.forget(&key);
            forget_unreadable::<SubjectConfig>(context, |known| *known != key);
        }
        Event::Init => {}
        Event::InitDone => {
            let exists = |key: &ObjectKey| context.cluster.configs.get(key).is_some();
            let rivals = lock(&context.env.config_claims).retain(exists);
            context.states.configs.retain(exists);
            refresh_claims(context, |_| true);
            forget_unreadable::<SubjectConfig>(context, exists);
            context.queues.configs.enqueue_all(rivals);
        }
    }
}

/// Enqueues a registry's resources when its spec changes. Ignores status writes.
pub fn on_registry(context: &Context, event: &Event<Guarded<SchemaRegistry>>) {
    match event {
        Event::Apply(object) => registry_applied(context, object),
        Event::Delete(object) => {
            if !is_paused(object) {
                context.env.connections.retire(key_of(object));
            }
            registry_deleted(context, &key_of(object));
        }
        // The cache is replaced only at `InitDone`.
        Event::Init | Event::InitApply(_) => {}
        Event::InitDone => {
            context.cluster.registries.all().iter().for_each(|object| registry_applied(context, object));
            let known: Vec<_> = lock(&context.states.registry_specs).keys().cloned().collect();
            known
                .iter()
                .filter(|key| context.cluster.registries.get(key).is_none())
                .for_each(|key| registry_deleted(context, key));
        }
    }
}

fn registry_applied(context: &Context, registry: &Guarded<SchemaRegistry>) {
    let (key, stamp) = (key_of(registry), ((registry.uid(), registry.meta().generation), is_paused(registry)));
    let before = lock(&context.states.registry_specs).insert(key.clone(), stamp.clone());
    if before.as_ref().is_none_or(|it| it.0.0 != registry.uid()) {
        refresh_claims(context, |it| *it == key);
    }
    // Reconciles wait for the initial lists anyway.
    if before.as_ref() != Some(&stamp) && context.is_listed() {
        context.enqueue_dependents(&key);
        if key.is_cluster_scoped() {
            context.enqueue_governed();
        }
        // spec.identity may have changed.
        if before.is_some() {
            context.enqueue_contested();
        }
    }
}

fn registry_deleted(context: &Context, registry: &ObjectKey) {
    lock(&context.states.registry_specs).remove(registry);
    context.env.connections.remove(registry);
    context.states.registries.forget(registry);
    context.metrics.forget_registry(&registry.namespace, &registry.name);
    forget_unreadable::<SchemaRegistry>(context, |known| known != registry);
    // Its resources no longer own their subjects, which affects those of other registry resources too.
    let subjects = |claims: &Mutex<Ownership>| {
        lock(claims).of_registry(registry).map(|claim| claim.subject.clone()).collect::<Vec<_>>()
    };
    context.enqueue_claimants([&context.env.config_claims, &context.env.schema_claims].map(subjects).concat());
    if registry.is_cluster_scoped() {
        context.enqueue_governed();
    }
}

/// Rebuilds the claims on some registries. They depend on `spec.context`, which may arrive after the resources.
fn refresh_claims(context: &Context, is_affected: impl Fn(&ObjectKey) -> bool) {
    let (cluster, env) = (&context.cluster, &context.env);
    for schema in cluster
        .schemas
        .all()
        .iter()
        .flat_map(|it| &it.0)
        .filter(|it| is_affected(&key_of(*it).registry(&it.spec.registry_ref)))
    {
        let claim = env.schema_claimant(schema);
        context.queues.schemas.enqueue_all(lock(&env.schema_claims).set(claim));
    }
    for config in cluster
        .configs
        .all()
        .iter()
        .flat_map(|it| &it.0)
        .filter(|it| is_affected(&key_of(*it).registry(&it.spec.registry_ref)))
    {
        let claim = env.config_claimant(config);
        context.queues.configs.enqueue_all(lock(&env.config_claims).set(claim));
    }
}

/// Drops the records of undecodable objects, except those to `keep`.
fn forget_unreadable<K: Resource<DynamicType = ()>>(context: &Context, keep: impl Fn(&ObjectKey) -> bool) {
    let kind = K::kind(&());
    lock(&context.states.unreadable).retain(|(known, key), _| *known != kind || keep(key));
}

fn has_version(schema: &Schema) -> bool {
    schema.status.as_ref().is_some_and(|status| status.latest_version.is_some())
}

/// Enqueues a SubjectConfig that needs the subject's first version, to set or to audit its level.
fn enqueue_waiting_config(context: &Context, schema: &ObjectKey, has_version: bool) {
    let Some(key) = context.env.config_of(schema) else { return };
    let Some(config) = context.cluster.configs.get(&key) else { return };
    if config.0.as_ref().is_ok_and(|config| waits_for_schema(config) || (has_version && waits_for_history(config))) {
        context.queues.configs.enqueue(key);
    }
}
