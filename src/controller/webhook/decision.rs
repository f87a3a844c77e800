//! Decides one admission request: denies it, or allows it with warnings.
//!
//! A request that cannot be checked, for example while the registry is unavailable, is allowed with a "not checked"
//! warning. The reconcile makes the same checks before it writes.

use std::sync::Arc;

use serde::Deserialize;
use serde_json::Value;

use crate::api::{
    AdviceStatus, Reason, Schema, SchemaConsumer, SchemaRegistry, SchemaSpec, SubjectConfig, condition, find_condition,
};
use crate::codes::Code;
use crate::findings::render;
use crate::reconcile::common::messages::registry_not_found;
use crate::reconcile::common::naming::{NamingError, config_subject, consumer_subject, schema_subject};
use crate::reconcile::consumer::reader;
use crate::reconcile::dry_run::prediction::{ExpectedAction, Prediction};
use crate::reconcile::dry_run::preview::{preview, preview_consumer};
use crate::reconcile::schema::canonical::form_of;
use crate::reconcile::{Env, Guarded, Managed, ObjectState, Progress, key_of, registry_name};
use crate::schema::Subject;

/// The fields of a Schema that decide whether its version is accepted.
const VERSION_FIELDS: [&str; 8] =
    ["schema", "schemaFrom", "schemaType", "references", "compatibility", "metadata", "ruleSet", "override"];

/// The number of violations that a denial lists. A denied edit gets no status that could list them.
const MAX_DENIED: usize = 8;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Request {
    pub uid: String,
    #[serde(default)]
    dry_run: bool,
    #[serde(default)]
    object: Value,
    #[serde(default)]
    old_object: Value,
}

impl Request {
    fn changes_any(&self, fields: &[&str]) -> bool {
        fields.iter().any(|field| self.object["spec"][field] != self.old_object["spec"][field])
    }
}

pub enum Decision {
    /// Allow the request, with these warnings.
    Allow(Vec<String>),
    Deny(String),
}

impl Decision {
    pub fn unchecked(why: &str) -> Decision {
        Decision::Allow(vec![format!("not checked: {why}")])
    }
}

/// The warnings of a completed check. `Err` ends the check early, with a decision that may also be to allow.
type CheckResult = Result<Vec<String>, Decision>;

fn deny(why: impl ToString) -> Decision {
    Decision::Deny(why.to_string())
}

/// Decides a request. Without `denies_incompatible`, an incompatible change or a policy violation only gets a warning.
pub async fn decide(request: &Request, env: &Env, denies_incompatible: bool) -> Decision {
    let object = &request.object;
    // Labels, finalizers and the periodic dry runs of GitOps tools must never depend on the registry.
    let is_exempt = object["spec"] == request.old_object["spec"] || !object["metadata"]["deletionTimestamp"].is_null();
    if is_exempt {
        return Decision::Allow(Vec::new());
    }

    let checked = match object["kind"].as_str() {
        Some("Schema") => decide_schema(request, env, denies_incompatible).await,
        Some("SubjectConfig") => decide_config(object, env),
        Some("SchemaConsumer") => decide_consumer(request, env).await,
        _ => Ok(Vec::new()),
    };
    match checked {
        Ok(warnings) => Decision::Allow(warnings),
        Err(decision) => decision,
    }
}

fn decide_config(object: &Value, env: &Env) -> CheckResult {
    let config = SubjectConfig::deserialize(object).map_err(deny)?;
    let context = env.context(&key_of(&config), &config.spec.registry_ref);
    let name = config_subject(&config, context.as_deref()).map_err(deny)?;
    authorize(&config, &name, env)?;
    Ok(Vec::new())
}

/// Decides on a SchemaConsumer. Denies only errors that no other resource of the same apply can fix.
async fn decide_consumer(request: &Request, env: &Env) -> CheckResult {
    let consumer = SchemaConsumer::deserialize(&request.object).map_err(deny)?;
    let key = key_of(&consumer);
    let spec = &consumer.spec;
    let name = consumer_subject(&consumer, env.context(&key, &spec.registry_ref).as_deref()).map_err(deny)?;
    Subject::parse(&name).map_err(deny)?;

    // Deny only an edit of the schema: a team must be able to set `enforcement: Warn` even if its schema is invalid.
    let may_deny = spec.schema_from.is_none() && request.changes_any(&["schema", "schemaType", "references"]);
    if may_deny && let Err(error) = reader::text(&consumer, env).await {
        return Err(deny(format!("spec.schema is invalid: {error}")));
    }

    let Some(registry) = decoded(env.registry(&key.namespace, &spec.registry_ref)) else {
        return Err(Decision::unchecked(&registry_not_found(&spec.registry_ref.name)));
    };
    if let Err(denied) = env.admit_consumer(&registry, &key) {
        return Ok(vec![format!("{}: {}", denied.reason, denied)]);
    }
    let status = match Box::pin(preview_consumer(&consumer, &registry, env)).await {
        Ok(status) => status.unwrap_or_default(),
        Err(failure) => return Err(Decision::unchecked(&failure.to_string())),
    };

    let mut warnings = Vec::new();
    if let Some(ready) = find_condition(&status.conditions, condition::READY)
        && ready.status == "False"
    {
        if may_deny && spec.references.is_empty() && ready.reason == Reason::InvalidSchema.as_str() {
            return Err(deny(format!("spec.schema is invalid: {}", ready.message)));
        }
        warnings.push(format!("{}: {}", ready.reason, ready.message));
    }
    warnings.extend(status.advice.iter().map(advice_warning));
    Ok(warnings)
}

async fn decide_schema(request: &Request, env: &Env, denies_incompatible: bool) -> CheckResult {
    let schema = Schema::deserialize(&request.object).map_err(deny)?;
    let spec = &schema.spec;
    let text = spec.schema.as_str();

    // An edit of a policy, such as to deletionPolicy: Retain, must be possible while a change is rejected.
    if spec.schema_from.is_none() && request.changes_any(&VERSION_FIELDS) {
        // Parse the text. The generation only keys a cache in the state, which is discarded here.
        let generation = 0;
        form_of(spec, text, generation, env, &mut ObjectState::default())
            .await
            .map_err(|error| deny(format!("spec.schema is invalid: {error}")))?;
    }

    let name = match schema_subject(&schema, text, env.context(&key_of(&schema), &spec.registry_ref).as_deref()) {
        Err(NamingError::NoRecordName) if spec.schema_from.is_some() => {
            return Err(Decision::unchecked("the subject depends on a ConfigMap"));
        }
        other => other.map_err(deny)?,
    };
    let (registry, subject) = authorize(&schema, &name, env)?;
    let prediction = Box::pin(preview(&schema, &subject, &registry, env))
        .await
        .map_err(|failure| Decision::unchecked(&failure.to_string()))?;
    verdict(prediction, may_deny_schema(request, spec), denies_incompatible, request.dry_run)
}

/// False if the edit leaves the version alone, or if a ConfigMap or a referenced Schema may change later in the same apply.
fn may_deny_schema(request: &Request, spec: &SchemaSpec) -> bool {
    spec.references.is_empty() && spec.schema_from.is_none() && request.changes_any(&VERSION_FIELDS)
}

/// Returns the registry resource. One that cannot be decoded counts as missing.
fn decoded(cached: Option<Arc<Guarded<SchemaRegistry>>>) -> Option<SchemaRegistry> {
    cached?.0.as_ref().ok().cloned()
}

/// Checks that the access rules let the object manage the subject.
fn authorize(object: &impl Managed, subject: &str, env: &Env) -> Result<(SchemaRegistry, Subject), Decision> {
    let key = key_of(object);
    let subject = Subject::parse(subject).map_err(deny)?;
    let registry_key = key.registry(object.registry_ref());
    let Some(registry) = decoded(env.resources.registry(&registry_key)) else {
        return Err(Decision::unchecked(&format!("{} does not exist", registry_name(&registry_key))));
    };

    match env.authorize(&registry, object, &subject) {
        Ok(()) => Ok((registry, subject)),
        Err(_) if env.resources.namespace(&key.namespace).is_none() => {
            Err(Decision::unchecked("the namespace is not known yet"))
        }
        Err(unknown) if unknown.reason != Reason::AccessDenied => Err(Decision::unchecked(&unknown.to_string())),
        Err(denied) => Err(deny(denied.to_string())),
    }
}

/// Turns the predicted outcome of a reconcile into a denial or warnings.
fn verdict(prediction: Prediction, may_deny: bool, denies_incompatible: bool, is_dry_run: bool) -> CheckResult {
    let message = format!("{}: {}", prediction.verdict.reason, render::for_resource(&prediction.verdict.message));
    if may_deny && denies_incompatible {
        if matches!(prediction.expected, ExpectedAction::Incompatible) {
            // A denied edit gets no status, so add the Compatible message, which suggests a `spec.override`.
            let compatible = prediction
                .verdict
                .compatible
                .as_ref()
                .map(|(.., message)| render::for_resource(message))
                .unwrap_or_default();
            return Err(deny(format!("{message} ({compatible})")));
        }
        if prediction.verdict.reason == Reason::PolicyViolation {
            return Err(deny_for_policies(&prediction));
        }
    }
    if may_deny && matches!(prediction.expected, ExpectedAction::Invalid) {
        return Err(deny(message));
    }
    if prediction.verdict.progress == Progress::Reconciling {
        return Err(Decision::unchecked(&render::for_resource(&prediction.verdict.message)));
    }

    let mut warnings = Vec::new();
    let is_accepted =
        matches!(prediction.expected, ExpectedAction::Unchanged | ExpectedAction::Create | ExpectedAction::Update);
    if !is_accepted {
        warnings.push(message);
    } else if is_dry_run || prediction.caveat.is_some() {
        warnings.extend(prediction.plan.as_ref().map(render::for_resource));
    }
    warnings.extend(
        prediction
            .earlier_version
            .map(|warning| format!("{}: {}", Reason::EarlierVersion, render::for_resource(&warning))),
    );
    // The message of these rejections has the first such advice already.
    let repeated = match prediction.verdict.reason {
        Reason::LosesData => prediction.losses.first().map(|loss| loss.code),
        Reason::PolicyViolation => Some(Code::PolicyViolation),
        _ => None,
    };
    let mut advice = prediction.advice.unwrap_or_default();
    if let Some(at) = advice.iter().position(|advice| Some(advice.code) == repeated) {
        advice.remove(at);
    }
    warnings.extend(advice.iter().map(|advice| advice_warning(&render::advice(advice))));
    Ok(warnings)
}

fn deny_for_policies(prediction: &Prediction) -> Decision {
    let blocking = prediction.policies.violations.iter().filter(|violation| violation.blocks());
    let messages: Vec<_> =
        blocking.take(MAX_DENIED).map(|violation| render::advice(&violation.warning()).message).collect();
    deny(format!("{}: rejected by {}", Reason::PolicyViolation, messages.join("; and by ")))
}

fn advice_warning(advice: &AdviceStatus) -> String {
    format!("{}: {}", advice.code, advice.message)
}

#[cfg(test)]
#[path = "decision_tests.rs"]
mod tests;
