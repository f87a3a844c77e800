//! Looks up the targets of a Schema's references among the watched Schemas. Makes no request.

use crate::api::{Follow, Reason, Schema, SchemaReference, condition, find_condition};
use crate::controller::context::Context;
use crate::controller::dependencies::{config_map_of, subject_of};
use crate::controller::scope::key_of;
use crate::reconcile::input_error::InputError;
use crate::reconcile::references::{Available, Declared, find_path, pinned_version};
use crate::schema::Subject;

/// The references of a Schema. Fails if a `schemaRef` is missing or part of a cycle.
pub fn declared(schema: &Schema, subject: &Subject, context: &Context) -> Result<Vec<Declared>, InputError> {
    let key = key_of(schema);
    let edges = |name: &str| context.schemas.with(&key.sibling(name), |it| targets(it, |_| true)).unwrap_or_default();
    if let Some(cycle) = find_path(&key.name, edges, |name| name == key.name) {
        return Err(InputError::Cycle(cycle));
    }
    let declare = |reference: &SchemaReference| {
        let (subject, available) = match &reference.schema_ref {
            Some(target) => referent(schema, subject, &reference.name, &target.name, context)?,
            None => (
                reference.subject.clone().unwrap_or_default(),
                pinned_version(reference).map_or(Available::Unknown, Available::Pinned),
            ),
        };
        Ok(Declared { name: reference.name.clone(), subject, follow: reference.follow, available })
    };
    schema.spec.references.iter().map(declare).collect()
}

/// Whether two Schemas use the same registry, possibly through different SchemaRegistry resources.
pub fn share_registry(one: &Schema, other: &Schema, context: &Context) -> bool {
    let [one, other] = [one, other].map(|schema| key_of(schema).sibling(&schema.spec.registry_ref.name));
    one == other || context.identity(&one) == context.identity(&other)
}

/// The subject and the state of the Schema `name`.
fn referent(
    from: &Schema,
    from_subject: &Subject,
    reference: &str,
    name: &str,
    context: &Context,
) -> Result<(String, Available), InputError> {
    let (reference, schema) = (reference.to_owned(), name.to_owned());
    let found = context.schemas.get(&key_of(from).sibling(name));
    let Some(target) = found.as_ref().and_then(|found| found.0.as_ref().ok()) else {
        return Err(InputError::SchemaNotFound { reference, schema });
    };
    if !share_registry(from, target, context) {
        return Err(InputError::OtherRegistry { reference, schema });
    }
    let Some(subject) = subject_of(target) else {
        return Err(InputError::NotReady { reference, schema, reason: Some(Reason::InvalidSubject.to_string()) });
    };
    // Unqualified, it would be looked up in the context of the referring subject.
    let prefix = if from_subject.context().is_some() && subject.context().is_none() { ":.:" } else { "" };
    let available = match reported(target, context) {
        Available::Current(_) if is_about_to_follow(target, context) => Available::Pending { schema },
        available => available,
    };
    Ok((format!("{prefix}{}", subject.without_default_context()), available))
}

/// The state of a Schema according to its status.
fn reported(target: &Schema, context: &Context) -> Available {
    let schema = key_of(target).name;
    let Some(status) = &target.status else { return Available::Pending { schema } };
    let Some(ready) = find_condition(&status.conditions, condition::READY) else {
        return Available::Pending { schema };
    };
    let version = status.config_map_version.as_deref();
    let has_new_text =
        version.is_some() && config_map_of(target).is_some_and(|key| !context.config_maps.is_current(&key, version));
    let is_outdated = has_new_text || status.observed_generation != target.metadata.generation;
    let is_reconciling = find_condition(&status.conditions, condition::RECONCILING).is_some();
    match &status.last_applied {
        _ if (is_outdated || is_reconciling) && ready.reason != Reason::Paused.as_str() => {
            Available::Pending { schema }
        }
        Some(applied) if ready.status == "True" => Available::Current(applied.version),
        _ => Available::Stuck { schema, reason: ready.reason.clone() },
    }
}

/// Whether a change is still propagating to a Ready Schema through `follow: Always`.
fn is_about_to_follow(target: &Schema, context: &Context) -> bool {
    let key = key_of(target);
    let is_ready = |schema: &Schema| matches!(reported(schema, context), Available::Current(_));
    let followed = |schema: &Schema| targets(schema, |it| it.follow == Follow::Always && is_ready(schema));
    let edges = |name: &str| context.schemas.with(&key.sibling(name), followed).unwrap_or_default();
    let lags = |name: &str| context.schemas.with(&key.sibling(name), |it| is_ready(it) && lags_behind(it, context));
    lags_behind(target, context) || find_path(&key.name, edges, |name| lags(name) == Some(true)).is_some()
}

/// Whether a directly followed Schema has, or may soon have, a version that this one does not use.
fn lags_behind(schema: &Schema, context: &Context) -> bool {
    let used = schema.status.iter().flat_map(|status| &status.references);
    schema.spec.references.iter().filter(|reference| reference.follow == Follow::Always).any(|reference| {
        let key = reference.schema_ref.as_ref().map(|target| key_of(schema).sibling(&target.name));
        match key.and_then(|key| context.schemas.with(&key, |target| reported(target, context))) {
            Some(Available::Current(version)) => {
                used.clone().any(|it| it.name == reference.name && it.version < version)
            }
            other => matches!(other, Some(Available::Pending { .. })),
        }
    })
}

fn targets(schema: &Schema, include: impl Fn(&SchemaReference) -> bool) -> Vec<String> {
    let included = schema.spec.references.iter().filter(|reference| include(reference));
    included.filter_map(|reference| Some(reference.schema_ref.as_ref()?.name.clone())).collect()
}
