//! The per-kind hooks of the generic controller.

use std::fmt::Debug;
use std::sync::Arc;

use kube::Resource;
use kube::core::NamespaceResourceScope;
use kube::runtime::controller::Action;
use kube::runtime::watcher::Event;
use serde::de::DeserializeOwned;

use super::lanes::Lane;
use super::watches;
use crate::api::{SchemaRegistry, SubjectConfig};
use crate::controller::context::Context;
use crate::controller::{schema, schema_registry, subject_config};
use crate::reconcile::cached::CachedSchema;
use crate::reconcile::common::object::{ObjectKey, key_of};
use crate::reconcile::resources::Guarded;
use crate::reconcile::schema::report::status::is_converged;
use crate::reconcile::subject_config::readiness;

/// A kind that is reconciled.
pub trait Kind:
    Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + Debug + DeserializeOwned + Send + Sync + 'static
{
    /// None if its reconciles are not limited.
    fn lane(&self, context: &Context) -> Option<Lane>;

    /// Enqueues an object if it exists.
    fn enqueue(context: &Context, key: &ObjectKey) -> bool;

    /// Updates indexes and enqueues related objects.
    fn on_event(context: &Context, event: &Event<Guarded<Self>>);

    /// Enqueues objects after a relist: their triggers fired before the store contained them.
    fn on_relist(context: &Context);

    fn reconcile(&self, context: &Arc<Context>) -> impl Future<Output = Action> + Send;
}

impl Kind for SchemaRegistry {
    fn lane(&self, _: &Context) -> Option<Lane> {
        None
    }

    fn enqueue(context: &Context, key: &ObjectKey) -> bool {
        context.cluster.registries.get(key).inspect(|_| context.queues.registries.enqueue(key.clone())).is_some()
    }

    fn on_event(context: &Context, event: &Event<Guarded<Self>>) {
        watches::on_registry(context, event);
    }

    fn on_relist(context: &Context) {
        context.queues.registries.enqueue_all(context.cluster.registries.keys_where(|_| true));
    }

    async fn reconcile(&self, context: &Arc<Context>) -> Action {
        schema_registry::reconcile(self, context).await
    }
}

impl Kind for SubjectConfig {
    fn lane(&self, context: &Context) -> Option<Lane> {
        lane(context, key_of(self).registry(&self.spec.registry_ref), readiness::is_converged(self))
    }

    fn enqueue(context: &Context, key: &ObjectKey) -> bool {
        context.cluster.configs.get(key).inspect(|_| context.queues.configs.enqueue(key.clone())).is_some()
    }

    fn on_event(context: &Context, event: &Event<Guarded<Self>>) {
        watches::on_config(context, event);
    }

    fn on_relist(context: &Context) {
        context
            .queues
            .configs
            .enqueue_all(context.cluster.configs.keys_where(|config| !readiness::is_converged(config)));
        // They may have waited for one that is gone.
        context.queues.schemas.enqueue_all(context.cluster.schemas.keys_where(|schema| !is_converged(schema)));
    }

    async fn reconcile(&self, context: &Arc<Context>) -> Action {
        subject_config::reconcile(self, context).await
    }
}

impl Kind for CachedSchema {
    fn lane(&self, context: &Context) -> Option<Lane> {
        lane(context, key_of(self).registry(&self.spec.registry_ref), is_converged(self))
    }

    fn enqueue(context: &Context, key: &ObjectKey) -> bool {
        context.cluster.schemas.get(key).inspect(|_| context.queues.schemas.enqueue(key.clone())).is_some()
    }

    fn on_event(context: &Context, event: &Event<Guarded<Self>>) {
        watches::on_schema(context, event);
    }

    fn on_relist(context: &Context) {
        context.queues.schemas.enqueue_all(context.cluster.schemas.keys_where(|schema| !is_converged(schema)));
    }

    async fn reconcile(&self, context: &Arc<Context>) -> Action {
        schema::reconcile(&self.unpack(), context).await
    }
}

/// The lane of a registry. It is wider than the registry's limit, so that status writes overlap with registry requests.
fn lane(context: &Context, registry: ObjectKey, is_converged: bool) -> Option<Lane> {
    let width =
        context.cluster.registries.with(&registry, |it| it.spec.limits.max_in_flight.unsigned_abs() as usize + 32)?;
    Some(Lane { registry, is_converged, width })
}
