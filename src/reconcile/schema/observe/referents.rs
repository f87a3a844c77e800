//! Looks up the targets of a Schema's references among the watched Schemas. Makes no request.
//!
//! A reference names a subject, or with `schemaRef` a Schema in the same namespace: its *referent*. That Schema's state
//! is `Current` if it is Ready, `Pending` if it may get a new version soon, and `Stuck` otherwise. `Unknown` means that
//! the version has to be read from the registry. A reference with `follow: Always` is updated whenever its target has a
//! new version.

use crate::api::{Follow, ReadyWhen, Reason, RegistryRef, Schema, SchemaReference, condition, find_condition};
use crate::reconcile::common::deadline::is_waiting;
use crate::reconcile::common::naming::is_key;
use crate::reconcile::index::dependencies::config_map_of;
use crate::reconcile::schema::references::{AvailableVersion, DeclaredReference, find_path, pinned_version};
use crate::reconcile::schema::report::consumers::is_held;
use crate::reconcile::{Env, InputError, ObjectKey, has_reason, key_of, subject_of};
use crate::schema::Subject;

/// The references of a Schema. Fails if a `schemaRef` is missing or part of a cycle.
pub fn declared(schema: &Schema, subject: &Subject, env: &Env) -> Result<Vec<DeclaredReference>, InputError> {
    let key = key_of(schema);
    if let Some(cycle) = find_schema_path(&key, env, schema_refs, |name| name == key.name) {
        return Err(InputError::Cycle(cycle));
    }

    let is_key = is_key(schema, subject.as_str());
    let mut all = Vec::new();
    for reference in &schema.spec.references {
        let (subject, available) = match &reference.schema_ref {
            Some(target) => referent((&key, &schema.spec.registry_ref), subject, &reference.name, &target.name, env)?,
            None => (reference.subject.clone().unwrap_or_default(), state_by_subject(schema, reference, env)),
        };
        let lookup_version = lookup_version(&key, reference, env);
        all.push(DeclaredReference {
            name: reference.name.clone(),
            subject,
            follow: reference.follow,
            available,
            lookup_version,
            // Under `readyWhen: Latest`, the return to its own earlier version would stall this Schema.
            follows_revert: ReadyWhen::accepts_earlier_versions(schema.spec.ready_when, is_key)
                && is_reverted(schema, reference, env),
        });
    }
    Ok(all)
}

/// Returns a Schema that this one follows with `follow: Always`, and whose edit is not decided yet.
pub fn followed_edit(schema: &Schema, declared: &[DeclaredReference], env: &Env) -> Option<String> {
    let key = key_of(schema);
    let mut awaited = declared.iter().filter(|reference| reference.is_awaited());
    awaited.find_map(|reference| {
        let AvailableVersion::Pending { schema: name } = &reference.available else { return None };
        let is_undecided = env.with_schema(&key.sibling(name), has_undecided_edit)?;
        is_undecided.then(|| name.clone())
    })
}

/// Whether a Schema may get a new version without anyone's help. A change that consumers hold is decided.
fn has_undecided_edit(schema: &Schema) -> bool {
    let Some(status) = &schema.status else { return true };
    if status.observed_generation != schema.metadata.generation {
        return schema.metadata.deletion_timestamp.is_none() && !has_reason(&status.conditions, Reason::Paused);
    }
    let has_edit = status.candidate.is_some() || has_reason(&status.conditions, Reason::Progressing);
    has_edit && find_condition(&status.conditions, condition::RECONCILING).is_some() && !is_held(status)
}

/// Finds a path among the Schemas in the namespace of `start`. `successors` names the Schemas that one leads to.
fn find_schema_path(
    start: &ObjectKey,
    env: &Env,
    successors: impl Fn(&Schema) -> Vec<String>,
    is_goal: impl Fn(&str) -> bool,
) -> Option<Vec<String>> {
    let edges = |name: &str| env.with_schema(&start.sibling(name), &successors).unwrap_or_default();
    find_path(&start.name, edges, is_goal)
}

/// `status.lookupVersion` of the Schema that a `schemaRef` names: an older version with the same text as its latest,
/// which Kafka producers find instead.
fn lookup_version(from: &ObjectKey, reference: &SchemaReference, env: &Env) -> Option<i64> {
    let key = from.sibling(&reference.schema_ref.as_ref()?.name);
    env.with_schema(&key, |target| target.status.as_ref()?.lookup_version)?
}

/// Whether a reference leads to a Schema that is at an earlier version.
fn is_reverted(from: &Schema, reference: &SchemaReference, env: &Env) -> bool {
    let Some(name) = owner(from, reference, env) else { return false };
    let earlier_version = |target: &Schema| target.status.as_ref()?.earlier_version;
    env.with_schema(&key_of(from).sibling(&name), earlier_version).flatten().is_some()
}

/// Returns the state of a reference that names a subject. `latest` waits for a Schema that is about to register a
/// version of that subject, unless that Schema depends on `from`.
fn state_by_subject(from: &Schema, reference: &SchemaReference, env: &Env) -> AvailableVersion {
    if let Some(version) = pinned_version(reference) {
        return AvailableVersion::Pinned(version);
    }
    let key = key_of(from);
    let Some(owner_name) = owner(from, reference, env) else { return AvailableVersion::Unknown };
    let owner_key = key.sibling(&owner_name);
    let owner_state = env.with_schema(&owner_key, |owner| state_from_status(owner, env));
    let pending = match owner_state {
        Some(pending @ AvailableVersion::Pending { .. }) => pending,
        // The registry's latest version was reverted in git.
        Some(earlier @ AvailableVersion::Current(_)) if is_reverted(from, reference, env) => return earlier,
        _ => return AvailableVersion::Unknown,
    };

    // Two Schemas that depend on each other would wait forever.
    let path_back = find_schema_path(&owner_key, env, |schema| dependencies(schema, env), |name| name == key.name);
    if path_back.is_some() { AvailableVersion::Unknown } else { pending }
}

/// Lists the Schemas that this one references, by name or by subject.
pub fn dependencies(schema: &Schema, env: &Env) -> Vec<String> {
    schema.spec.references.iter().filter_map(|reference| owner(schema, reference, env)).collect()
}

/// The name of the Schema in the same namespace that a reference points to, by name or by subject.
fn owner(from: &Schema, reference: &SchemaReference, env: &Env) -> Option<String> {
    if let Some(target) = &reference.schema_ref {
        return Some(target.name.clone());
    }
    // Prefer the subject in the ownership index, which includes the registry's context even before the first status.
    let claimed = env.index().schemas.claimant(&key_of(from)).and_then(|claim| Subject::parse(&claim.subject).ok());
    let subject = claimed.or_else(|| subject_of(from))?.qualify(reference.subject.as_ref()?);
    let claimants = env.index().schemas.of_subject(&subject);
    let namespace = key_of(from).namespace;
    let owns = |key: &ObjectKey| {
        key.namespace == namespace && env.with_schema(key, |claimant| share_registry(from, claimant, env)) == Some(true)
    };
    claimants.into_iter().find(owns).map(|key| key.name)
}

/// Whether two Schemas use the same registry, possibly through different SchemaRegistry resources.
pub fn share_registry(one: &Schema, other: &Schema, env: &Env) -> bool {
    let one = key_of(one).registry(&one.spec.registry_ref);
    let other = key_of(other).registry(&other.spec.registry_ref);
    is_same_registry(&one, &other, env)
}

fn is_same_registry(one: &ObjectKey, other: &ObjectKey, env: &Env) -> bool {
    if one == other {
        return true;
    }
    match (env.registry_id_at(one), env.registry_id_at(other)) {
        (Some(one), Some(other)) => one.is_same(&other),
        // Two unknown registries count as the same; a known and an unknown one do not.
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
) -> Result<(String, AvailableVersion), InputError> {
    let reference = reference.to_owned();
    let schema = name.to_owned();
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
    let prefix =
        if from_subject.context().is_some() && subject.context().is_none() { Subject::DEFAULT_CONTEXT } else { "" };
    let available = match state_from_status(target, env) {
        AvailableVersion::Current(_) if is_about_to_follow(target, env) => AvailableVersion::Pending { schema },
        available => available,
    };
    Ok((format!("{prefix}{}", subject.without_default_context()), available))
}

/// The state of a Schema according to status. One that waits for a stuck Schema is stuck too.
fn state_from_status(target: &Schema, env: &Env) -> AvailableVersion {
    let key = key_of(target);
    let state_of = |name: &str| env.with_schema(&key.sibling(name), |schema| own_state(schema, env));
    let is_stuck = |name: &str| matches!(state_of(name), Some(AvailableVersion::Stuck { .. }));
    if find_schema_path(&key, env, awaited_schemas, is_stuck).is_some() {
        return AvailableVersion::Stuck { schema: key.name, reason: Reason::DependencyNotReady.to_string() };
    }
    own_state(target, env)
}

/// Lists the `schemaRef` targets of a Schema whose current status says that it waits for a dependency.
fn awaited_schemas(schema: &Schema) -> Vec<String> {
    let Some(status) = &schema.status else { return Vec::new() };
    let is_waiting = status.observed_generation == schema.metadata.generation
        && has_reason(&status.conditions, Reason::DependencyNotReady);
    if is_waiting { schema_refs(schema) } else { Vec::new() }
}

/// Returns the state of a Schema according to its own status, ignoring the Schemas that it waits for.
fn own_state(target: &Schema, env: &Env) -> AvailableVersion {
    let schema = key_of(target).name;
    let Some(status) = &target.status else { return AvailableVersion::Pending { schema } };
    let Some(ready) = find_condition(&status.conditions, condition::READY) else {
        return AvailableVersion::Pending { schema };
    };
    let version = status.config_map_version.as_deref();
    let has_new_text = version.is_some()
        && config_map_of(target).is_some_and(|key| !env.resources.is_config_map_current(&key, version));
    let is_outdated = has_new_text || status.observed_generation != target.metadata.generation;
    let is_reconciling = is_waiting(&status.conditions);
    if (is_outdated || is_reconciling) && ready.reason != Reason::Paused.as_str() {
        return AvailableVersion::Pending { schema };
    }

    match status.version_in_use() {
        Some((version, _)) if ready.status == "True" => AvailableVersion::Current(version),
        _ => AvailableVersion::Stuck { schema, reason: ready.reason.clone() },
    }
}

/// Whether a change is still propagating to a Ready Schema through `follow: Always`.
fn is_about_to_follow(target: &Schema, env: &Env) -> bool {
    if lags_behind(target, env) {
        return true;
    }
    let key = key_of(target);
    let is_ready_but_behind = |schema: &Schema| is_ready(schema, env) && lags_behind(schema, env);
    let will_change = |name: &str| env.with_schema(&key.sibling(name), is_ready_but_behind) == Some(true);
    find_schema_path(&key, env, |schema| followed_schemas(schema, env), will_change).is_some()
}

fn is_ready(schema: &Schema, env: &Env) -> bool {
    matches!(state_from_status(schema, env), AvailableVersion::Current(_))
}

/// Lists the `schemaRef` targets with `follow: Always`, if the Schema is Ready.
fn followed_schemas(schema: &Schema, env: &Env) -> Vec<String> {
    let names: Vec<_> = follow_always_references(schema).filter_map(schema_ref_name).collect();
    if names.is_empty() || is_ready(schema, env) { names } else { Vec::new() }
}

/// Whether a directly followed Schema has, or may soon have, a version that this one does not use.
fn lags_behind(schema: &Schema, env: &Env) -> bool {
    follow_always_references(schema).any(|reference| is_reference_behind(schema, reference, env))
}

fn is_reference_behind(schema: &Schema, reference: &SchemaReference, env: &Env) -> bool {
    let Some(target) = &reference.schema_ref else { return false };
    let key = key_of(schema);
    let current = match env.with_schema(&key.sibling(&target.name), |target| state_from_status(target, env)) {
        Some(AvailableVersion::Current(version)) => version,
        Some(AvailableVersion::Pending { .. }) => return true,
        _ => return false,
    };

    let Some(status) = &schema.status else { return false };
    // The references in status are those of the reverted version.
    if has_reason(&status.conditions, Reason::EarlierVersion) {
        return false;
    }
    let same_text = lookup_version(&key, reference, env);
    let is_behind = |used: i64| used < current && Some(used) != same_text;
    status.references.iter().any(|used| used.name == reference.name && is_behind(used.version))
}

fn follow_always_references(schema: &Schema) -> impl Iterator<Item = &SchemaReference> {
    schema.spec.references.iter().filter(|reference| reference.follow == Follow::Always)
}

fn schema_refs(schema: &Schema) -> Vec<String> {
    schema.spec.references.iter().filter_map(schema_ref_name).collect()
}

fn schema_ref_name(reference: &SchemaReference) -> Option<String> {
    reference.schema_ref.as_ref().map(|target| target.name.clone())
}
