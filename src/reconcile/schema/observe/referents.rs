//! Looks up the targets of a Schema's references among the watched Schemas. Makes no request.

use crate::api::{Follow, Reason, RegistryRef, Schema, SchemaReference, condition, find_condition};
use crate::reconcile::index::dependencies::config_map_of;
use crate::reconcile::schema::references::{Available, Declared, find_path, pinned_version};
use crate::reconcile::{Env, InputError, ObjectKey, has_reason, key_of, subject_of};
use crate::schema::Subject;

/// The references of a Schema. Fails if a `schemaRef` is missing or part of a cycle.
pub fn declared(schema: &Schema, subject: &Subject, env: &Env) -> Result<Vec<Declared>, InputError> {
    let key = key_of(schema);
    let edges = |name: &str| env.with_schema(&key.sibling(name), |it| targets(it, |_| true)).unwrap_or_default();
    if let Some(cycle) = find_path(&key.name, edges, |name| name == key.name) {
        return Err(InputError::Cycle(cycle));
    }
    let declare = |reference: &SchemaReference| {
        let (subject, available) = match &reference.schema_ref {
            Some(target) => referent((&key, &schema.spec.registry_ref), subject, &reference.name, &target.name, env)?,
            None => (
                reference.subject.clone().unwrap_or_default(),
                pinned_version(reference).map_or_else(|| latest(schema, reference, env), Available::Pinned),
            ),
        };
        let lookup_version = lookup_version(&key, reference, env);
        Ok(Declared { name: reference.name.clone(), subject, follow: reference.follow, available, lookup_version })
    };
    schema.spec.references.iter().map(declare).collect()
}

/// `status.lookupVersion` of the Schema that a `schemaRef` names.
fn lookup_version(from: &ObjectKey, reference: &SchemaReference, env: &Env) -> Option<i64> {
    let key = from.sibling(&reference.schema_ref.as_ref()?.name);
    env.with_schema(&key, |target| target.status.as_ref()?.lookup_version)?
}

/// The state of a `latest` reference. It waits for a Schema that is about to register a version of that subject, unless
/// that Schema depends on `from`.
fn latest(from: &Schema, reference: &SchemaReference, env: &Env) -> Available {
    let key = key_of(from);
    let Some(name) = owner(from, reference, env) else { return Available::Unknown };
    let owners = |it: &Schema| it.spec.references.iter().filter_map(|one| owner(it, one, env)).collect();
    let edges = |name: &str| env.with_schema(&key.sibling(name), owners).unwrap_or_default();
    match env.with_schema(&key.sibling(&name), |it| reported(it, env)) {
        Some(pending @ Available::Pending { .. }) if find_path(&name, edges, |it| it == key.name).is_none() => pending,
        _ => Available::Unknown,
    }
}

/// The name of the Schema in the same namespace that a reference points to, by name or by subject.
fn owner(from: &Schema, reference: &SchemaReference, env: &Env) -> Option<String> {
    if let Some(target) = &reference.schema_ref {
        return Some(target.name.clone());
    }
    // Use the subject from the claim, which includes the registry's context even before the first status is written.
    let claimed = env.index().schemas.claimant(&key_of(from)).and_then(|claim| Subject::parse(&claim.subject).ok());
    let subject = claimed.or_else(|| subject_of(from))?.qualify(reference.subject.as_ref()?);
    let (claimants, namespace) = (env.index().schemas.of_subject(&subject), key_of(from).namespace);
    let owns = |key: &ObjectKey| {
        key.namespace == namespace && env.with_schema(key, |it| share_registry(from, it, env)) == Some(true)
    };
    claimants.into_iter().find(owns).map(|key| key.name)
}

/// Whether two Schemas use the same registry, possibly through different SchemaRegistry resources.
pub fn share_registry(one: &Schema, other: &Schema, env: &Env) -> bool {
    let [one, other] = [one, other].map(|schema| key_of(schema).registry(&schema.spec.registry_ref));
    is_same_registry(&one, &other, env)
}

fn is_same_registry(one: &ObjectKey, other: &ObjectKey, env: &Env) -> bool {
    one == other
        || match (env.registry_id_at(one), env.registry_id_at(other)) {
            (Some(one), Some(other)) => one.is_same(&other),
            (one, other) => one == other,
        }
}

/// The subject and the state of the Schema `name`, for the resource `from` that uses `registry`.
pub fn referent(
    (from, registry): (&ObjectKey, &RegistryRef),
    from_subject: &Subject,
    reference: &str,
    name: &str,
    env: &Env,
) -> Result<(String, Available), InputError> {
    let (reference, schema) = (reference.to_owned(), name.to_owned());
    let found = env.resources.schema(&from.sibling(name));
    let Some(target) = found.as_ref().and_then(|found| found.0.as_ref().ok()) else {
        return Err(InputError::SchemaNotFound { reference, schema });
    };
    if !is_same_registry(&from.registry(registry), &key_of(target).registry(&target.spec.registry_ref), env) {
        return Err(InputError::OtherRegistry { reference, schema });
    }
    let Some(subject) = subject_of(target) else {
        return Err(InputError::NotReady { reference, schema, reason: Some(Reason::InvalidSubject.to_string()) });
    };
    // Without the `:.:` prefix, the registry would look the subject up in the context of the referring subject.
    let prefix = if from_subject.context().is_some() && subject.context().is_none() { ":.:" } else { "" };
    let available = match reported(target, env) {
        Available::Current(_) if is_about_to_follow(target, env) => Available::Pending { schema },
        available => available,
    };
    Ok((format!("{prefix}{}", subject.without_default_context()), available))
}

/// The state of a Schema according to status. One that waits for a stuck Schema is stuck too.
fn reported(target: &Schema, env: &Env) -> Available {
    let (key, reason) = (key_of(target), Reason::DependencyNotReady);
    let waits = |it: &Schema| {
        let status = it.status.as_ref().filter(|status| status.observed_generation == it.metadata.generation);
        status.is_some_and(|status| has_reason(&status.conditions, reason))
    };
    let awaited = |it: &Schema| targets(it, |_| waits(it));
    let edges = |name: &str| env.with_schema(&key.sibling(name), awaited).unwrap_or_default();
    let state = |name: &str| env.with_schema(&key.sibling(name), |it| own_state(it, env));
    match find_path(&key.name, edges, |name| matches!(state(name), Some(Available::Stuck { .. }))) {
        Some(_) => Available::Stuck { schema: key.name, reason: reason.to_string() },
        None => own_state(target, env),
    }
}

fn own_state(target: &Schema, env: &Env) -> Available {
    let schema = key_of(target).name;
    let Some(status) = &target.status else { return Available::Pending { schema } };
    let Some(ready) = find_condition(&status.conditions, condition::READY) else {
        return Available::Pending { schema };
    };
    let version = status.config_map_version.as_deref();
    let has_new_text = version.is_some()
        && config_map_of(target).is_some_and(|key| !env.resources.is_config_map_current(&key, version));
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
fn is_about_to_follow(target: &Schema, env: &Env) -> bool {
    let key = key_of(target);
    let is_ready = |schema: &Schema| matches!(reported(schema, env), Available::Current(_));
    let followed = |schema: &Schema| targets(schema, |it| it.follow == Follow::Always && is_ready(schema));
    let edges = |name: &str| env.with_schema(&key.sibling(name), followed).unwrap_or_default();
    let lags = |name: &str| env.with_schema(&key.sibling(name), |it| is_ready(it) && lags_behind(it, env));
    lags_behind(target, env) || find_path(&key.name, edges, |name| lags(name) == Some(true)).is_some()
}

/// Whether a directly followed Schema has, or may soon have, a version that this one does not use.
fn lags_behind(schema: &Schema, env: &Env) -> bool {
    let used = schema.status.iter().flat_map(|status| &status.references);
    schema.spec.references.iter().filter(|reference| reference.follow == Follow::Always).any(|reference| {
        let key = reference.schema_ref.as_ref().map(|target| key_of(schema).sibling(&target.name));
        match key.and_then(|key| env.with_schema(&key, |target| reported(target, env))) {
            Some(Available::Current(version)) => {
                let same_text = lookup_version(&key_of(schema), reference, env);
                let is_behind = |used: i64| used < version && Some(used) != same_text;
                used.clone().any(|used| used.name == reference.name && is_behind(used.version))
            }
            other => matches!(other, Some(Available::Pending { .. })),
        }
    })
}

fn targets(schema: &Schema, include: impl Fn(&SchemaReference) -> bool) -> Vec<String> {
    let included = schema.spec.references.iter().filter(|reference| include(reference));
    included.filter_map(|reference| Some(reference.schema_ref.as_ref()?.name.clone())).collect()
}
