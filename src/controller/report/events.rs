//! Publishes Kubernetes events, best effort.

use std::collections::HashSet;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use k8s_openapi::api::core::v1::ObjectReference;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{MicroTime, ObjectMeta};
use kube::core::PartialObjectMetaExt;
use kube::runtime::events::{Event, EventType, Recorder, Reporter};
use kube::{Api, Client, Resource};
use tokio::sync::Semaphore;

use crate::api::{ClusterSchemaRegistry, Reason};
use crate::reconcile::one_line;
use crate::sync::lock;

/// The API server limits an event's note to 1 kB.
const MAX_NOTE: usize = 1000;

/// kube's recorder appends 17 characters to the object's name, and an event's name may have 253.
const MAX_RECORDER_NAME: usize = 236;

/// Bounds concurrent publishes: each needs its own connection.
const MAX_CONCURRENT: usize = 8;

/// The longest that publishing may delay a reconcile.
const TIMEOUT: Duration = Duration::from_secs(10);

/// The API server drops an event after an hour, so one about a lasting fault is repeated after this time.
const REPEAT_AFTER: Duration = Duration::from_secs(30 * 60);

pub struct Events {
    recorder: Recorder,
    client: Client,
    reporter: Reporter,
    permits: Semaphore,
    published: Mutex<Published>,
}

/// The events of [`Events::publish_once`].
struct Published {
    since: Instant,
    /// The UID and the generation of the object, and the note.
    events: HashSet<(Option<String>, Option<i64>, String)>,
}

impl Published {
    fn none() -> Published {
        Published { since: Instant::now(), events: HashSet::new() }
    }

    /// Returns whether the event is new.
    fn insert(&mut self, object: &ObjectMeta, note: &str) -> bool {
        if self.since.elapsed() >= REPEAT_AFTER {
            *self = Published::none();
        }
        self.events.insert((object.uid.clone(), object.generation, note.to_owned()))
    }
}

/// The content of one event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transition {
    pub warning: bool,
    pub reason: &'static str,
    pub note: String,
}

impl Transition {
    pub fn normal(reason: &'static str, note: String) -> Transition {
        Transition { warning: false, reason, note }
    }

    pub fn warning(reason: Reason, note: String) -> Transition {
        Transition { warning: true, reason: reason.as_str(), note }
    }
}

/// The reference to an object. A registry resource without a namespace is a ClusterSchemaRegistry.
pub fn event_target(object: &impl Resource<DynamicType = ()>) -> ObjectReference {
    let mut target = object.object_ref(&());
    if object.meta().namespace.is_none() {
        target.kind = Some(ClusterSchemaRegistry::kind(&()).into_owned());
    }
    target
}

impl Events {
    pub fn new(client: Client) -> Events {
        let reporter = Reporter { controller: "schema-registrar".to_owned(), instance: std::env::var("POD_NAME").ok() };
        Events {
            recorder: Recorder::new(client.clone(), reporter.clone()),
            client,
            reporter,
            permits: Semaphore::new(MAX_CONCURRENT),
            published: Mutex::new(Published::none()),
        }
    }

    /// Creates an event with a generated name.
    async fn create(&self, event: Event, object: &ObjectReference) -> kube::Result<()> {
        let Reporter { controller, instance } = self.reporter.clone();
        let event = k8s_openapi::api::events::v1::Event {
            metadata: ObjectMeta { generate_name: Some(format!("{controller}-")), ..ObjectMeta::default() },
            type_: Some(if event.type_ == EventType::Warning { "Warning" } else { "Normal" }.to_owned()),
            reason: Some(event.reason),
            action: Some(event.action),
            note: event.note,
            event_time: Some(MicroTime(k8s_openapi::jiff::Timestamp::now())),
            regarding: Some(object.clone()),
            reporting_instance: instance.or_else(|| Some(controller.clone())),
            reporting_controller: Some(controller),
            ..Default::default()
        };
        let api = Api::namespaced(self.client.clone(), object.namespace.as_deref().unwrap_or_default());
        api.create(&Default::default(), &event).await.map(drop)
    }

    /// Publishes an event about a fault that status cannot record, unless this spec of the object has had it recently.
    pub async fn publish_once<K: Resource<DynamicType = ()>>(&self, transition: &Transition, object: &ObjectMeta) {
        if lock(&self.published).insert(object, &transition.note) {
            self.publish(transition, &event_target(&object.clone().into_response_partial::<K>())).await;
        }
    }

    /// Publishes an event about `object`. A failure is only logged.
    pub async fn publish(&self, transition: &Transition, object: &ObjectReference) {
        // The recorder merges events with the same action. `kubectl describe` lists a merged event where it first
        // occurred, so a state that returns would not be the last.
        let action = format!("Reconcile/{:08x}", fastrand::u32(..));
        let note = one_line(&transition.note, MAX_NOTE);
        let event = Event {
            type_: if transition.warning { EventType::Warning } else { EventType::Normal },
            reason: transition.reason.to_owned(),
            action,
            note: Some(note),
            secondary: None,
        };
        let publish = async {
            let _permit = self.permits.acquire().await;
            if object.name.as_ref().is_some_and(|name| name.len() > MAX_RECORDER_NAME) {
                return self.create(event, object).await;
            }
            self.recorder.publish(&event, object).await
        };
        match tokio::time::timeout(TIMEOUT, publish).await {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::debug!(%error, "failed to publish an event"),
            Err(_) => tracing::debug!("timed out publishing an event"),
        }
    }
}
