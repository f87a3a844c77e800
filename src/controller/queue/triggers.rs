//! Queues for reconciles that are not triggered by the object's own watch.

use futures::Stream;
use kube::Resource;
use kube::runtime::reflector::ObjectRef;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use crate::controller::cache::stores::Scope;
use crate::reconcile::{Guarded, ObjectKey};

/// The reconcile queue of one kind, with one channel per scope. The controller deduplicates entries.
#[derive(Default)]
pub struct Queue(Vec<(Scope, UnboundedSender<ObjectKey>)>);

impl Queue {
    /// Adds a channel for the objects of a scope, and returns its receiver.
    pub fn add_scope(&mut self, scope: Scope) -> UnboundedReceiver<ObjectKey> {
        let (sender, receiver) = unbounded_channel();
        self.0.push((scope, sender));
        receiver
    }

    pub fn enqueue(&self, object: ObjectKey) {
        if let Some((_, sender)) = self.0.iter().find(|(scope, _)| scope.holds(&object.namespace)) {
            // Fails only during shutdown.
            let _ = sender.send(object);
        }
    }

    pub fn enqueue_all(&self, objects: impl IntoIterator<Item = ObjectKey>) {
        objects.into_iter().for_each(|object| self.enqueue(object));
    }
}

/// Converts a queue into the controller's trigger stream.
pub fn as_triggers<K>(receiver: UnboundedReceiver<ObjectKey>) -> impl Stream<Item = ObjectRef<Guarded<K>>> + Send
where
    K: Resource<DynamicType = ()>,
{
    futures::stream::unfold(receiver, |mut receiver| async move {
        let key = receiver.recv().await?;
        Some((crate::controller::cache::stores::object_ref(&key), receiver))
    })
}
