//! The per-test fixture: a namespace, the recorded history of its resources, and a registry.

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Event, Namespace};
use kube::api::{DeleteParams, DynamicObject, ListParams, ObjectMeta, Patch, PatchParams, PostParams};
use kube::{Api, Client};
use serde_json::{Value, json};

use super::fake::{Fake, Flavour};
use super::features::Feature;
use super::plain::Plain;
use super::record::{KINDS, Record, api};
use super::snapshot::Snapshot;
use super::truth::Truth;
use super::world::{TIMEOUT, World, registry_url, shared};
use crate::harness::until;

/// The shortest interval between drift checks.
const DRIFT_CHECK: Duration = Duration::from_secs(5);

pub struct Stage<'world> {
    pub world: &'world World,
    pub namespace: String,
    /// Direct access to the registry.
    pub registry: Plain,
    /// Every version of every resource in it.
    pub record: Record,
    client: Client,
    truth: RefCell<Truth>,
    applied: RefCell<HashMap<(&'static str, String), u64>>,
    ended: Cell<bool>,
}

impl Stage<'static> {
    /// A namespace in the shared world with its own fake registry, checked for drift every five seconds.
    pub async fn with_fake(namespace: &str, flavour: Flavour) -> (Self, Fake) {
        let fake = Fake::start(flavour).await;
        let stage = Stage::bare(shared().await, namespace, &fake.url()).await;
        stage.connect(json!({"driftCheckSeconds": 5})).await;
        stage.until_registry_is("default", "True", "Connected").await;
        (stage, fake)
    }

    /// A namespace in the shared world, with the registry under test as its SchemaRegistry `default`.
    pub async fn new(namespace: &str) -> Self {
        let (world, url) = tokio::join!(shared(), registry_url());
        let stage = Stage::bare(world, namespace, &url).await;
        stage.apply(&stage.default_registry()).await;
        stage.until_registry_is("default", "True", "Connected").await;
        stage
    }

    /// Like [`new`](Self::new), or reports the test as skipped if the registry lacks the feature.
    pub async fn with(namespace: &str, feature: Feature) -> Option<Self> {
        if feature.skips().await { None } else { Some(Stage::new(namespace).await) }
    }

    /// Like [`with`](Self::with), connected by [`connect_in_context`](Self::connect_in_context).
    pub async fn in_context(namespace: &str) -> Option<Self> {
        if Feature::Contexts.skips().await {
            return None;
        }
        let stage = Stage::bare(shared().await, namespace, &registry_url().await).await;
        stage.connect_in_context(json!({})).await;
        stage.until_registry_is("default", "True", "Connected").await;
        Some(stage)
    }
}

impl<'world> Stage<'world> {
    /// An empty namespace. `registry` is the base URL for [`registry`](Self::registry).
    pub async fn bare(world: &'world World, namespace: &str, registry: &str) -> Self {
        let client = world.server.client().await;
        let metadata = ObjectMeta { name: Some(namespace.to_owned()), ..ObjectMeta::default() };
        let object = Namespace { metadata, ..Namespace::default() };
        let namespaces: Api<Namespace> = Api::all(client.clone());
        namespaces.create(&PostParams::default(), &object).await.expect("each test names another namespace");
        Stage {
            world,
            namespace: namespace.to_owned(),
            registry: Plain::new(registry),
            record: Record::begin(&client, namespace).await,
            client,
            truth: RefCell::default(),
            applied: RefCell::default(),
            ended: Cell::new(false),
        }
    }

    /// Verifies every recorded status and cleans up. Every test ends with this.
    pub async fn end(self) {
        self.vet().await;
        self.end_without_vetting().await;
    }

    /// For a test whose texts the registry's lookup cannot confirm.
    pub async fn end_without_vetting(self) {
        self.ended.set(true);
        self.world.assert_nothing_forbidden();
        // Clean up so that finished tests add no load.
        let client = self.world.server.client().await;
        for kind in KINDS {
            let api = api(&client, &self.namespace, kind);
            let delete = async || api.delete_collection(&DeleteParams::default(), &ListParams::default()).await;
            // The API server sometimes closes a connection just as it is reused.
            if delete().await.is_err() {
                delete().await.expect("the administrator may delete");
            }
        }
    }

    /// Verifies every status recorded so far. Call it before deleting anything from the registry.
    pub async fn vet(&self) {
        let mut truth = self.truth.take();
        truth.vet(&self.record.all(), &self.registry).await;
        self.truth.replace(truth);
    }

    /// The subject of a Schema or SubjectConfig of that name.
    pub fn subject(&self, name: &str) -> String {
        format!("{}.{name}", self.namespace)
    }

    /// The SchemaRegistry `default` for this test's registry, with a high rate limit.
    pub fn default_registry(&self) -> Value {
        self.registry_resource("default", self.registry.url())
    }

    /// A SchemaRegistry for any URL.
    pub fn registry_resource(&self, name: &str, url: &str) -> Value {
        self.resource("SchemaRegistry", name, json!({"urls": [url], "limits": {"requestsPerSecond": 1000}}))
    }

    /// Sets the drift check interval to its minimum of five seconds.
    pub async fn watch_for_drift(&self) {
        self.patch("SchemaRegistry", "default", json!({"spec": {"driftCheckSeconds": 5}})).await;
        self.until_registry_is("default", "True", "Connected").await;
    }

    /// Lets two drift checks pass, to show that something does not happen. Needs the shortest interval.
    pub async fn pass_drift_checks(&self) {
        let reads = async || self.world.calls(&self.namespace, "GET", "/").await;
        for _ in 0..2 {
            let before = reads().await;
            tokio::time::sleep(DRIFT_CHECK).await;
            until("a drift check", TIMEOUT, async || (reads().await > before).then_some(()).ok_or("no read")).await;
        }
    }

    /// The scope of the context that is named after the namespace. It is also the prefix of that context's subjects.
    pub fn context(&self) -> String {
        format!(":.{}:", self.namespace)
    }

    /// Like [`connect`](Self::connect), in [`context`](Self::context) and with the shortest drift check interval.
    pub async fn connect_in_context(&self, fields: Value) {
        let own = json!({"context": self.namespace, "driftCheckSeconds": DRIFT_CHECK.as_secs()});
        self.apply(&with_spec(with_spec(self.default_registry(), own), fields)).await;
    }

    /// An AVRO Schema, of the registry `default`.
    pub fn schema(&self, name: &str, text: &str) -> Value {
        self.resource("Schema", name, json!({"subject": self.subject(name), "schema": text}))
    }

    /// A SubjectConfig for the subject of the Schema of that name.
    pub fn config(&self, name: &str, level: &str) -> Value {
        self.resource("SubjectConfig", name, json!({"subject": self.subject(name), "compatibility": level}))
    }

    /// A SchemaConsumer of the subject of the Schema `orders`, with these fields.
    pub fn consumer(&self, name: &str, fields: Value) -> Value {
        with_spec(self.resource("SchemaConsumer", name, json!({"subject": self.subject("orders")})), fields)
    }

    pub fn resource(&self, kind: &str, name: &str, spec: Value) -> Value {
        json!({
            "apiVersion": "schemaregistrar.dev/v1alpha1",
            "kind": kind,
            "metadata": {"name": name, "namespace": self.namespace},
            "spec": spec,
        })
    }

    /// Applies a resource with server-side apply.
    pub async fn apply(&self, resource: &Value) {
        let name = resource["metadata"]["name"].as_str().expect("a resource has a name");
        let params = PatchParams::apply("user").force();
        let answer = self.api(kind_of(resource)).patch(name, &params, &Patch::Apply(resource)).await;
        self.note(answer.unwrap_or_else(|error| panic!("cannot apply {name}: {error}")));
    }

    /// Applies a Secret with the credentials label.
    pub async fn apply_secret(&self, name: &str, data: Value) {
        let labels = json!({"schemaregistrar.dev/credentials": "true"});
        let metadata = json!({"name": name, "namespace": self.namespace, "labels": labels});
        self.kubectl_apply(&[json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data})])
            .await;
    }

    pub async fn apply_config_map(&self, name: &str, data: Value) {
        let metadata = json!({"name": name, "namespace": self.namespace});
        self.kubectl_apply(&[json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})])
            .await;
    }

    /// Applies the SchemaRegistry `default` with these fields added to its spec.
    pub async fn connect(&self, fields: Value) {
        self.apply(&with_spec(self.default_registry(), fields)).await;
    }

    /// Waits until the Ready message of an object contains `part`.
    pub async fn until_message(&self, kind: &'static str, name: &str, part: &str) -> Arc<Snapshot> {
        self.until(kind, name, part, TIMEOUT, |it| it.message().contains(part)).await
    }

    /// Waits until an object is Ready or Stalled, so that a wrong outcome fails a test without a timeout.
    pub async fn until_decided(&self, kind: &'static str, name: &str) -> Arc<Snapshot> {
        self.until(kind, name, "Ready or Stalled", TIMEOUT, |it| it.is("Ready") || it.is("Stalled")).await
    }

    /// Applies a SubjectConfig for the subject of the Schema of that name, with these fields.
    pub async fn apply_config(&self, name: &str, fields: Value) {
        let config = self.resource("SubjectConfig", name, json!({"subject": self.subject(name)}));
        self.apply(&with_spec(config, fields)).await;
    }

    /// Waits until a Schema is Ready at this version.
    pub async fn until_version(&self, name: &str, version: i64) -> Arc<Snapshot> {
        let is = |it: &Snapshot| it.is("Ready") && it.latest() == Some(version);
        self.until("Schema", name, &format!("Ready at version {version}"), TIMEOUT, is).await
    }

    /// Applies a Schema with these fields added to its spec.
    pub async fn apply_schema(&self, name: &str, text: &str, fields: Value) {
        self.apply(&with_spec(self.schema(name, text), fields)).await;
    }

    /// Applies a Schema and waits until it is Ready at this version.
    pub async fn register(&self, name: &str, text: &str, version: i64) -> Arc<Snapshot> {
        self.apply(&self.schema(name, text)).await;
        self.until_version(name, version).await
    }

    /// The number of writes that the operator has sent through this namespace's registry resources.
    pub async fn writes(&self) -> u64 {
        let calls = async |method, route| self.world.calls(&self.namespace, method, route).await;
        calls("POST", "/subjects/{subject}/versions").await + calls("PUT", "/").await + calls("DELETE", "/").await
    }

    /// Makes the operator check a Schema in full, through an edit that changes nothing. Returns the new status.
    pub async fn recheck(&self, name: &str) -> Arc<Snapshot> {
        let text = self.record.newest("Schema", name).expect("it exists").text("/spec/schema").to_owned();
        self.patch("Schema", name, json!({"spec": {"schema": text + "\n"}})).await;
        self.until("Schema", name, "checked again", TIMEOUT, |it| !it.is("Reconciling")).await
    }

    /// Waits until this many Schemas and SubjectConfigs are Ready.
    pub async fn until_all_are_ready(&self, count: usize) {
        until(&format!("{count} resources to be Ready"), TIMEOUT * 2, async || {
            let all = self.record.all().into_iter().filter(|it| it.kind != "SchemaRegistry");
            let newest: HashMap<_, _> = all.map(|it| (it.uid().to_owned(), it)).collect();
            let waiting = newest.values().find(|it| !it.is("Ready")).cloned();
            if waiting.is_none() && newest.len() == count { Ok(()) } else { Err(NotYet(waiting)) }
        })
        .await;
    }

    /// Runs kubectl in this namespace.
    pub async fn kubectl(&self, line: &str) -> String {
        let arguments: Vec<_> = ["--namespace", &self.namespace].into_iter().chain(line.split(' ')).collect();
        self.world.server.kubectl(&arguments, "").await.ok()
    }

    /// Changes parts of an object by a merge patch.
    pub async fn patch(&self, kind: &str, name: &str, patch: Value) {
        let answer = self.api(kind).patch(name, &PatchParams::default(), &Patch::Merge(patch)).await;
        self.note(answer.unwrap_or_else(|error| panic!("cannot patch {name}: {error}")));
    }

    /// Applies several resources at once, by kubectl.
    pub async fn kubectl_apply(&self, resources: &[Value]) {
        let list = json!({"apiVersion": "v1", "kind": "List", "items": resources}).to_string();
        let args = ["apply", "--server-side", "--force-conflicts", "--field-manager=user", "-f", "-", "--output=json"];
        let answer: Value = serde_json::from_str(&self.world.server.kubectl(&args, &list).await.ok()).expect("JSON");
        let single = std::slice::from_ref(&answer);
        for item in answer["items"].as_array().map_or(single, Vec::as_slice) {
            self.note(serde_json::from_value(item.clone()).expect("kubectl prints objects"));
        }
    }

    /// Deletes an object, and waits until that is recorded.
    pub async fn delete(&self, kind: &str, name: &str) {
        self.start_deleting(kind, name).await;
        self.until_gone(kind, name).await;
    }

    /// Deletes an object. Returns its status if it reports DeletionBlocked, or none once it is gone.
    pub async fn try_delete(&self, kind: &str, name: &str) -> Option<Arc<Snapshot>> {
        self.start_deleting(kind, name).await;
        until(&format!("{kind} {name} to be gone or blocked"), TIMEOUT, async || match self.record.newest(kind, name) {
            Some(left) if left.reason() != "DeletionBlocked" => Err(NotYet(Some(left))),
            outcome => Ok(outcome),
        })
        .await
    }

    /// Deletes an object without waiting for its finalizer.
    pub async fn start_deleting(&self, kind: &str, name: &str) {
        self.api(kind).delete(name, &DeleteParams::default()).await.unwrap_or_else(|error| panic!("{name}: {error}"));
    }

    pub async fn until_gone(&self, kind: &str, name: &str) {
        until(&format!("{kind} {name} to be gone"), TIMEOUT, async || {
            self.record.newest(kind, name).map_or(Ok(()), |left| Err(NotYet(Some(left))))
        })
        .await;
    }

    /// Waits until a Schema's status is current and Ready has this status and reason.
    pub async fn until_schema_is(&self, name: &str, ready: &str, reason: &str) -> Arc<Snapshot> {
        self.until_is("Schema", name, ready, reason).await
    }

    /// Waits until a SubjectConfig's status is current and Ready has this status and reason.
    pub async fn until_config_is(&self, name: &str, ready: &str, reason: &str) -> Arc<Snapshot> {
        self.until_is("SubjectConfig", name, ready, reason).await
    }

    /// Waits until a SchemaConsumer's status is current and Ready has this status and reason.
    pub async fn until_consumer_is(&self, name: &str, ready: &str, reason: &str) -> Arc<Snapshot> {
        self.until_is("SchemaConsumer", name, ready, reason).await
    }

    /// Waits until a SubjectConfig is in sync and its history audit has finished.
    pub async fn until_config_is_at_rest(&self, name: &str) {
        let is = |it: &Snapshot| it.is("Ready") && !it.text("/status/history/summary").is_empty();
        self.until("SubjectConfig", name, "held to the versions", TIMEOUT, is).await;
    }

    /// Waits until a SchemaRegistry's status is current and Ready has this status and reason.
    pub async fn until_registry_is(&self, name: &str, ready: &str, reason: &str) -> Arc<Snapshot> {
        self.until_is("SchemaRegistry", name, ready, reason).await
    }

    async fn until_is(&self, kind: &'static str, name: &str, ready: &str, reason: &str) -> Arc<Snapshot> {
        let is = |it: &Snapshot| it.state("Ready") == ready && it.reason() == reason;
        self.until(kind, name, &format!("{ready} {reason}"), TIMEOUT, is).await
    }

    /// Waits until an object's status is current and satisfies the predicate.
    pub async fn until(
        &self,
        kind: &'static str,
        name: &str,
        what: &str,
        limit: Duration,
        is: impl Fn(&Snapshot) -> bool,
    ) -> Arc<Snapshot> {
        until(&format!("{kind} {}/{name} to be {what}", self.namespace), limit, async || {
            self.world.assert_operator_runs().await;
            self.settled(kind, name, &is)
        })
        .await
    }

    /// The object, if its status is current and satisfies the predicate.
    pub fn settled(
        &self,
        kind: &'static str,
        name: &str,
        is: impl Fn(&Snapshot) -> bool,
    ) -> Result<Arc<Snapshot>, NotYet> {
        let newest = self.record.newest(kind, name).ok_or(NotYet(None))?;
        let applied = self.applied.borrow().get(&(kind, name.to_owned())).copied().unwrap_or_default();
        let is_new = newest.resource_version() >= applied && newest.is_observed();
        if is_new && is(&newest) { Ok(newest) } else { Err(NotYet(Some(newest))) }
    }

    /// The events about a resource, as `Type Reason: note`, without their order.
    pub async fn events(&self, kind: &str, name: &str) -> Vec<String> {
        self.list_events(&format!("involvedObject.kind={kind},involvedObject.name={name}")).await
    }

    /// All events of the namespace.
    pub async fn all_events(&self) -> Vec<String> {
        self.list_events("").await
    }

    async fn list_events(&self, fields: &str) -> Vec<String> {
        let events: Api<Event> = Api::namespaced(self.client.clone(), &self.namespace);
        let events = events.list(&ListParams::default().fields(fields)).await.expect("events can be listed");
        let text = |part: Option<String>| part.unwrap_or_default();
        let line = |it: Event| format!("{} {}: {}", text(it.type_), text(it.reason), text(it.message));
        events.into_iter().map(line).collect()
    }

    /// Waits for an event with this prefix and returns it.
    pub async fn until_event(&self, kind: &str, name: &str, beginning: &str) -> String {
        until(&format!("an event of {kind} {name}: {beginning}"), TIMEOUT, async || {
            let events = self.events(kind, name).await;
            events.iter().find(|it| it.starts_with(beginning)).cloned().ok_or_else(|| format!("there are {events:#?}"))
        })
        .await
    }

    /// The API for one of our kinds in this namespace, for the administrator.
    pub fn api(&self, kind: &str) -> Api<DynamicObject> {
        api(&self.client, &self.namespace, kind)
    }

    /// Records a write so that waits ignore older statuses.
    fn note(&self, object: DynamicObject) {
        let kind = object.types.as_ref().map(|types| types.kind.as_str()).unwrap_or_default();
        let Some(kind) = KINDS.into_iter().find(|it| *it == kind) else { return };
        let version = object.metadata.resource_version.and_then(|version| version.parse().ok());
        let key = (kind, object.metadata.name.unwrap_or_default());
        self.applied.borrow_mut().insert(key, version.expect("resource versions are numbers"));
    }
}

/// The last observed state, formatted only if the wait times out.
pub struct NotYet(Option<Arc<Snapshot>>);

impl fmt::Display for NotYet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Some(snapshot) => snapshot.fmt(f),
            None => f.write_str("it is not there"),
        }
    }
}

impl Drop for Stage<'_> {
    fn drop(&mut self) {
        assert!(self.ended.get() || std::thread::panicking(), "the test in {} does not end its stage", self.namespace);
    }
}

/// A resource with these fields added to its spec.
pub fn with_spec(mut resource: Value, fields: Value) -> Value {
    for (key, value) in fields.as_object().expect("fields are an object") {
        resource["spec"][key] = value.clone();
    }
    resource
}

fn kind_of(resource: &Value) -> &str {
    resource["kind"].as_str().expect("a resource has a kind")
}
