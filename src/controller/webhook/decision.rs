//! Decides one admission request.

use serde::Deserialize;
use serde_json::Value;

use crate::api::{Reason, Schema, SchemaRegistry, SchemaStatus, SubjectConfig, condition, find_condition};
use crate::reconcile::common::naming::{NamingError, config_subject, schema_subject};
use crate::reconcile::common::object::{key_of, registry_name};
use crate::reconcile::common::state::ObjectState;
use crate::reconcile::dry_run::preview::preview;
use crate::reconcile::env::Env;
use crate::reconcile::index::authorize::Managed;
use crate::reconcile::schema::canonical::form_of;
use crate::schema::Subject;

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

pub enum Decision {
    /// With warnings.
    Allow(Vec<String>),
    Deny(String),
}

impl Decision {
    pub fn unchecked(why: &str) -> Decision {
        Decision::Allow(vec![format!("not checked: {why}")])
    }
}

fn deny(why: impl ToString) -> Decision {
    Decision::Deny(why.to_string())
}

pub async fn decide(request: &Request, env: &Env, denies_incompatible: bool) -> Decision {
    let object = &request.object;
    // Labels, finalizers and the periodic dry runs of GitOps tools must never depend on the registry.
    let is_exempt = object["spec"] == request.old_object["spec"] || !object["metadata"]["deletionTimestamp"].is_null();
    let decided = match object["kind"].as_str().filter(|_| !is_exempt) {
        Some("Schema") => decide_schema(request, env, denies_incompatible).await,
        Some("SubjectConfig") => decide_config(object, env),
        _ => Ok(Vec::new()),
    };
    decided.map_or_else(|early| early, Decision::Allow)
}

fn decide_config(object: &Value, env: &Env) -> Result<Vec<String>, Decision> {
    let config = SubjectConfig::deserialize(object).map_err(deny)?;
    let name =
        config_subject(&config, env.context(&key_of(&config), &config.spec.registry_ref).as_deref()).map_err(deny)?;
    authorize(&config, &name, env).map(|_| Vec::new())
}

async fn decide_schema(request: &Request, env: &Env, denies_incompatible: bool) -> Result<Vec<String>, Decision> {
    let schema = Schema::deserialize(&request.object).map_err(deny)?;
    let (spec, text) = (&schema.spec, schema.spec.schema.trim_start_matches('\u{feff}'));
    if spec.schema_from.is_none() {
        form_of(spec, text, 0, env, &mut ObjectState::default())
            .await
            .map_err(|it| deny(format!("spec.schema is invalid: {it}")))?;
    }
    let name = match schema_subject(&schema, text, env.context(&key_of(&schema), &spec.registry_ref).as_deref()) {
        Err(NamingError::NoRecordName) if spec.schema_from.is_some() => {
            return Err(Decision::unchecked("the subject depends on a ConfigMap"));
        }
        other => other.map_err(deny)?,
    };
    let (registry, subject) = authorize(&schema, &name, env)?;
    let status =
        Box::pin(preview(&schema, &subject, &registry, env)).await.map_err(|it| Decision::unchecked(&it.message))?;
    // A ConfigMap or a referenced Schema may change later in the same apply.
    verdict(status, spec.references.is_empty() && spec.schema_from.is_none(), denies_incompatible, request.dry_run)
}

fn authorize(object: &impl Managed, subject: &str, env: &Env) -> Result<(SchemaRegistry, Subject), Decision> {
    let (key, subject) = (key_of(object), Subject::parse(subject).map_err(deny)?);
    let wanted = key.registry(object.registry_ref());
    let registry = env.resources.registry(&wanted).and_then(|it| it.0.as_ref().ok().cloned());
    let registry =
        registry.ok_or_else(|| Decision::unchecked(&format!("{} does not exist", registry_name(&wanted))))?;
    match env.authorize(&registry, object, &subject) {
        Ok(()) => Ok((registry, subject)),
        Err(_) if env.resources.namespace(&key.namespace).is_none() => {
            Err(Decision::unchecked("the namespace is not known yet"))
        }
        Err(denied) => Err(deny(denied.message)),
    }
}

fn verdict(
    status: SchemaStatus,
    is_self_contained: bool,
    denies_incompatible: bool,
    is_dry_run: bool,
) -> Result<Vec<String>, Decision> {
    let ready = find_condition(&status.conditions, condition::READY)
        .ok_or_else(|| Decision::unchecked("the registry could not be read"))?;
    let is = |reasons: &[Reason]| reasons.iter().any(|it| it.as_str() == ready.reason);
    let message = format!("{}: {}", ready.reason, ready.message);
    if denies_incompatible && is_self_contained && is(&[Reason::Incompatible, Reason::RefusedByEngine]) {
        // A denied edit gets no status, so this is the only place that offers the override block.
        return Err(deny(format!(
            "{message} ({})",
            find_condition(&status.conditions, condition::COMPATIBLE).map_or("", |it| &it.message)
        )));
    }
    if is_self_contained && is(&[Reason::InvalidSchema, Reason::InvalidSubject]) {
        return Err(deny(message));
    }
    if find_condition(&status.conditions, condition::RECONCILING).is_some() && status.plan.is_none() {
        return Err(Decision::unchecked(&ready.message));
    }
    let first = if ready.status == "True" || status.plan.is_some() {
        status.plan.filter(|_| is_dry_run)
    } else {
        Some(message)
    };
    let advice =
        status.advice.iter().filter(|_| status.candidate.is_some()).map(|it| format!("{}: {}", it.code, it.message));
    Ok(first.into_iter().chain(advice).collect())
}
