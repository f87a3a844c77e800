//! The per-kind hooks of the generic controller.
//!
//! `CachedSchema` and `CachedConsumer` are a Schema and a SchemaConsumer whose text is compressed; `unpack` restores
//! it.

use std::fmt::Debug;
use std::sync::Arc;

use kube::Resource;
use kube::core::NamespaceResourceScope;
use kube::runtime::controller::Action;
use kube::runtime::watcher::Event;
use serde::de::DeserializeOwned;

use super::triggers::Queue;
use super::{consumer_triggers, watches};
use crate::api::{ConfigDeletionPolicy, DeletionPolicy, SchemaRegistry, SubjectConfig};
use crate::controller::cache::stores::Stores;
use crate::controller::context::Context;
use crate::controller::report::finalizer;
use crate::controller::{consumer, schema, schema_registry, subject_config};
use crate::reconcile::consumer::owner;
use crate::reconcile::schema::report::status::is_converged;
use crate::reconcile::subject_config::readiness;
use crate::reconcile::{CachedConsumer, CachedSchema, Guarded, ObjectKey, key_of};

/// The properties of an object that select its [lane](super::lanes).
pub struct Scheduling {
    pub registry: ObjectKey,
    /// Whether the status shows that there is nothing left to do for the current spec.
    pub is_converged: bool,
}

/// A kind that is reconciled.
pub trait Kind:
    Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + Debug + DeserializeOwned + Send + Sync + 'static
{
    /// Returns what selects the object's lane. None if the kind's reconciles are not limited.
    fn scheduling(&self) -> Option<Scheduling>;

    /// Whether the finalizer is missing although the current spec, which needs it, has been reconciled.
    fn has_lost_finalizer(&self) -> bool {
        false
    }

    fn cache_and_queue(context: &Context) -> (&Stores<Self>, &Queue);

    /// Updates indexes and enqueues related objects.
    fn on_event(context: &Context, event: &Event<Guarded<Self>>);

    fn reconcile(&self, context: &Arc<Context>) -> impl Future<Output = Action> + Send;
}

impl Kind for SchemaRegistry {
    fn scheduling(&self) -> Option<Scheduling> {
        None
    }

    fn cache_and_queue(context: &Context) -> (&Stores<Self>, &Queue) {
        (&context.cluster.registries, &context.queues.registries)
    }

    fn on_event(context: &Context, event: &Event<Guarded<Self>>) {
        watches::on_registry(context, event);
    }

    async fn reconcile(&self, context: &Arc<Context>) -> Action {
        schema_registry::reconcile(self, context).await
    }
}

impl Kind for SubjectConfig {
    fn scheduling(&self) -> Option<Scheduling> {
        let registry = key_of(self).registry(&self.spec.registry_ref);
        Some(Scheduling { registry, is_converged: readiness::is_converged(self) })
    }

    fn has_lost_finalizer(&self) -> bool {
        let observed = self.status.as_ref().and_then(|status| status.observed_generation);
        self.spec.deletion_policy == Some(ConfigDeletionPolicy::Reset) && finalizer::is_missing_at(self, observed)
    }

    fn cache_and_queue(context: &Context) -> (&Stores<Self>, &Queue) {
        (&context.cluster.configs, &context.queues.configs)
    }

    fn on_event(context: &Context, event: &Event<Guarded<Self>>) {
        watches::on_config(context, event);
    }

    async fn reconcile(&self, context: &Arc<Context>) -> Action {
        subject_config::reconcile(self, context).await
    }
}

impl Kind for CachedSchema {
    fn scheduling(&self) -> Option<Scheduling> {
        let registry = key_of(self).registry(&self.spec.registry_ref);
        Some(Scheduling { registry, is_converged: is_converged(self) })
    }

    fn has_lost_finalizer(&self) -> bool {
        let observed = self.status.as_ref().and_then(|status| status.observed_generation);
        self.spec.deletion_policy.unwrap_or_default() != DeletionPolicy::Retain
            && finalizer::is_missing_at(self, observed)
    }

    fn cache_and_queue(context: &Context) -> (&Stores<Self>, &Queue) {
        (&context.cluster.schemas, &context.queues.schemas)
    }

    fn on_event(context: &Context, event: &Event<Guarded<Self>>) {
        watches::on_schema(context, event);
    }

    async fn reconcile(&self, context: &Arc<Context>) -> Action {
        schema::reconcile(&self.unpack(), context).await
    }
}

impl Kind for CachedConsumer {
    fn scheduling(&self) -> Option<Scheduling> {
        let has_verdict = self.status.as_ref().is_some_and(|status| owner::has_verdict(self, status));
        let registry = key_of(self).registry(&self.spec.registry_ref);
        Some(Scheduling { registry, is_converged: has_verdict })
    }

    fn cache_and_queue(context: &Context) -> (&Stores<Self>, &Queue) {
        (&context.cluster.consumers, &context.queues.consumers)
    }

    fn on_event(context: &Context, event: &Event<Guarded<Self>>) {
        consumer_triggers::on_consumer(context, event);
    }

    async fn reconcile(&self, context: &Arc<Context>) -> Action {
        consumer::reconcile(&self.unpack(), context).await
    }
}
