//! The actions that scenarios are made of.

use kube::api::DeleteParams;
use serde_json::{Value, json};
use test_support::harness::TIMEOUT;

use crate::behaviour::overrides::offered;
use crate::fixture::orders::{V1, WITH_COUPON, WITH_CURRENCY};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::{Stage, with_spec};

/// The name of a case's Schema and SubjectConfig.
pub const NAME: &str = "orders";

#[derive(Clone, Debug)]
pub enum Step {
    /// Applies the Schema's first version, with these fields in its spec.
    Schema(Value),
    /// Applies the SubjectConfig with this spec.
    Config(Value),
    /// Sets `spec.global` of the SchemaRegistry.
    Global(Value),
    /// Sets `spec.levels` to one entry for the subject.
    Levels { level: &'static str, loosen: bool },
    /// Sets `spec.resetRemovedSettings` of the SchemaRegistry.
    ResetRemovedSettings,
    /// Removes this field from the SchemaRegistry's spec.
    RemoveField(&'static str),
    /// Applies a compatible version with a stricter level.
    Edit,
    /// Applies an incompatible version, which is rejected.
    Incompatible,
    /// Adds the override that the rejection offers.
    Override,
    /// Deletes the resource of this kind.
    Delete(&'static str),
    /// Another client changes the subject's config.
    PutSubjectConfig(Value),
    /// Another client changes the global config.
    PutGlobalConfig(Value),
    /// Another client changes the global mode.
    PutGlobalMode(&'static str),
}

impl Step {
    pub fn is_global(&self) -> bool {
        matches!(self, Step::Global(_) | Step::PutGlobalConfig(_) | Step::PutGlobalMode(_))
    }

    /// Takes the step without waiting for the operator.
    pub async fn begin(&self, stage: &Stage<'_>) {
        let subject = stage.subject(NAME);
        match self.clone() {
            Step::Schema(fields) => stage.apply_schema(NAME, V1, fields).await,
            Step::Config(spec) => {
                stage.apply(&with_spec(stage.resource("SubjectConfig", NAME, spec), json!({"subject": subject}))).await;
            }
            Step::Global(global) => stage.patch("SchemaRegistry", "default", json!({"spec": {"global": global}})).await,
            Step::Levels { level, loosen } => {
                let entry = json!({"subjects": [stage.subject("*")], "compatibility": level, "loosen": loosen});
                stage.patch("SchemaRegistry", "default", json!({"spec": {"levels": [entry]}})).await;
            }
            Step::ResetRemovedSettings => {
                stage.patch("SchemaRegistry", "default", json!({"spec": {"resetRemovedSettings": true}})).await;
            }
            Step::RemoveField(field) => stage.patch("SchemaRegistry", "default", json!({"spec": {field: null}})).await,
            Step::Edit => stage.apply_schema(NAME, WITH_COUPON, json!({"compatibility": "FULL"})).await,
            Step::Incompatible => stage.apply(&stage.schema(NAME, WITH_CURRENCY)).await,
            Step::Override => stage.apply_schema(NAME, WITH_CURRENCY, offered(stage).await).await,
            Step::Delete(kind) => {
                drop(stage.api(kind).delete(NAME, &DeleteParams::default()).await.expect("it exists"))
            }
            Step::PutSubjectConfig(config) => stage.registry.put(&format!("/config/{subject}"), config).await,
            Step::PutGlobalConfig(config) => stage.registry.put("/config", config).await,
            Step::PutGlobalMode(mode) => stage.registry.put("/mode", json!({"mode": mode})).await,
        }
    }

    /// Takes the step, and waits until the operator has reported it.
    pub async fn complete(&self, stage: &Stage<'_>) {
        self.begin(stage).await;
        match self {
            Step::Schema(_) => drop(stage.until("Schema", NAME, "Ready", TIMEOUT, is_ready).await),
            Step::Config(_) => drop(stage.until("SubjectConfig", NAME, "Ready", TIMEOUT, is_ready).await),
            Step::Global(_) | Step::ResetRemovedSettings => {
                drop(stage.until("SchemaRegistry", "default", "Ready", TIMEOUT, is_ready).await)
            }
            Step::Levels { .. } => {
                stage.until("SchemaRegistry", "default", "applied", TIMEOUT, |it| it.is("LevelsApplied")).await;
            }
            Step::Incompatible => drop(stage.until_schema_is(NAME, "False", "Incompatible").await),
            _ => {}
        }
    }
}

/// Ready, and with the finalizer that its deletion policy needs.
fn is_ready(it: &Snapshot) -> bool {
    let needs_finalizer = !["", "Retain"].contains(&it.text("/spec/deletionPolicy"));
    it.is("Ready") && (!needs_finalizer || it.object["metadata"]["finalizers"].is_array())
}
