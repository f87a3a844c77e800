//! Finds who sets a subject's level: a SubjectConfig, or the `spec.levels` of which registry resource. No IO.

use std::sync::Arc;

use crate::api::{Level, ManagedKind, Reason, Schema, SchemaRegistry};
use crate::reconcile::bindings::entries::{MatchedEntry, is_in_context};
use crate::reconcile::bindings::registries::{Bindings, RegistryResource};
use crate::reconcile::settings::declared;
use crate::reconcile::settings::global::rank;
use crate::reconcile::settings::record::OtherDeclarations;
use crate::reconcile::{Env, Guarded, ObjectKey, RegistryFailure, Result, context_of, key_of, registry_name};
use crate::schema::Subject;

/// The entry that applies to a subject for the users of `registry`. None if a SubjectConfig sets its level.
pub fn entry_for(registry: &SchemaRegistry, subject: &Subject, env: &Env) -> Option<MatchedEntry> {
    let entry = matching_entry(registry, subject, env)?;
    let has_config = config_of(registry, subject, env).is_some_and(|config| sets_level(&config, subject, env));
    if has_config { None } else { Some(entry) }
}

fn matching_entry(registry: &SchemaRegistry, subject: &Subject, env: &Env) -> Option<MatchedEntry> {
    let all = relevant_registries(env);
    if !all.iter().any(|other| has_levels(other)) {
        return None;
    }
    let name = subject.without_default_context();
    let bindings = env.bindings(registry, &all);
    let source = oldest_source(&bindings, env, |source| is_in_context(source, name))?;
    Some(MatchedEntry::find(source, name)?.beside_schema(level_of_schema(registry, subject, env)))
}

/// What is declared for a subject, apart from the resources that are being deleted.
pub fn declarations(registry: &SchemaRegistry, subject: &Subject, env: &Env) -> OtherDeclarations {
    let config = live_owner(ManagedKind::SubjectConfig, registry, subject, env);
    let entry = matching_entry(registry, subject, env);
    OtherDeclarations {
        sets_level: config.as_ref().is_some_and(|config| sets_level(config, subject, env))
            || level_of_schema(registry, subject, env).is_some()
            || entry.as_ref().is_some_and(|entry| entry.may_loosen),
        minimum: entry.map(|entry| entry.level),
        settings: config.and_then(|key| env.with_config(&key, |config| declared(&config.spec))).unwrap_or_default(),
    }
}

/// The global level that is declared for a subject of `registry`, whether or not it has been written.
pub fn declared_global(registry: &SchemaRegistry, subject: &Subject, env: &Env) -> Option<Level> {
    if !is_in_context(registry, subject.without_default_context()) {
        return None;
    }
    let key = key_of(registry);
    let planned = env.planned_globals.get(&key).and_then(|global| global.compatibility);
    let of_resources = || {
        let mut others = env.resources.registries();
        others.retain(|other| has_global(other) || key_of(&**other).is_cluster_scoped());
        let bindings = env.bindings(registry, &others);
        let source = bindings.global_sources().into_iter().min_by_key(|source| rank(source.object))?;
        source.object.spec.global.as_ref()?.compatibility
    };
    planned.or_else(of_resources).or_else(|| env.repository_levels.globals.get(&key).copied())
}

/// The declared global level, if the `own` level of a Schema's subject accepts more, and no resource declares it.
pub fn bypassed_global(schema: &Schema, subject: &Subject, own: Level, env: &Env) -> Option<Level> {
    if schema.spec.compatibility == Some(own) {
        return None;
    }
    let resource = env.resources.registry(&key_of(schema).registry(&schema.spec.registry_ref))?;
    let registry = resource.known_part()?;
    let global = declared_global(registry, subject, env).filter(|global| !own.implies(*global))?;

    let config = config_of(registry, subject, env).filter(|config| sets_level(config, subject, env));
    let declared = match config {
        Some(config) => env.with_config(&config, |config| config.spec.compatibility).flatten(),
        None => matching_entry(registry, subject, env).map(|entry| entry.level),
    };
    (declared != Some(own)).then_some(global)
}

/// Asks the registry resource whose entry matches a subject to set its level now.
pub fn request_level(registry: &SchemaRegistry, subject: &Subject, env: &Env) {
    if let Some(entry) = matching_entry(registry, subject, env)
        && let Some(Ok(source)) = env.with_registry(&entry.registry, |source| env.connect(source))
    {
        source.levels.request(subject);
    }
}

/// The level that a subject's Schema declares.
pub(super) fn level_of_schema(registry: &SchemaRegistry, subject: &Subject, env: &Env) -> Option<Level> {
    let key = live_owner(ManagedKind::Schema, registry, subject, env)?;
    env.with_schema(&key, |schema| schema.spec.compatibility)?
}

fn live_owner(kind: ManagedKind, registry: &SchemaRegistry, subject: &Subject, env: &Env) -> Option<ObjectKey> {
    let claimants = env.claimants(kind, subject.without_default_context(), &env.registry_id(registry));
    claimants.into_iter().find(|key| env.metadata(kind, key).is_some_and(|meta| meta.deletion_timestamp.is_none()))
}

/// Fails unless this resource may apply its `spec.levels`. That needs the same right as `spec.global`.
pub fn check(registry: &SchemaRegistry, env: &Env) -> Result<()> {
    let all = relevant_registries(env);
    let bindings = env.bindings(registry, &all);
    if let Some(shared) = bindings.level_managers().map(|shared| &shared.key).min() {
        let shared = registry_name(shared);
        let message = format!("this registry is managed by {shared}; ask its owner to take over spec.levels");
        return Err(RegistryFailure::permanent(Reason::AccessDenied, message));
    }
    if is_outranked(registry, env) {
        let message = "an older resource in another namespace declares spec.global for this registry; ask its owner to take over spec.levels";
        return Err(RegistryFailure::permanent(Reason::SubjectConflict, message.to_owned()));
    }
    let oldest = oldest_source(&bindings, env, |source| context_of(&source.spec) == context_of(&registry.spec));
    if !registry.spec.levels.is_empty() && oldest.is_some_and(|oldest| oldest.spec.levels != registry.spec.levels) {
        let message =
            "an older resource declares other levels for this registry; move these entries to its spec.levels";
        return Err(RegistryFailure::permanent(Reason::SubjectConflict, message.to_owned()));
    }
    Ok(())
}

/// The SubjectConfig that owns a subject.
pub(super) fn config_of(registry: &SchemaRegistry, subject: &Subject, env: &Env) -> Option<ObjectKey> {
    let id = env.registry_id(registry);
    env.claimants(ManagedKind::SubjectConfig, subject.without_default_context(), &id).into_iter().next()
}

/// Whether a SubjectConfig declares a level that the access rules allow. One that cannot be decoded may.
pub(super) fn sets_level(key: &ObjectKey, subject: &Subject, env: &Env) -> bool {
    let Some(config) = env.with_config(key, Clone::clone) else { return true };
    let is_denied = |registry: &SchemaRegistry| {
        env.authorize(registry, &config, subject).is_err_and(|failure| failure.reason == Reason::AccessDenied)
    };
    let registry = key.registry(&config.spec.registry_ref);
    config.spec.compatibility.is_some() && env.with_registry(&registry, is_denied) != Some(true)
}

/// Whether an older resource in another namespace has the right to the registry's settings.
fn is_outranked(registry: &SchemaRegistry, env: &Env) -> bool {
    let mut with_global = env.resources.registries();
    with_global.retain(|other| has_global(other));
    env.bindings(registry, &with_global).global_sources().iter().any(|other| {
        other.object.metadata.namespace != registry.metadata.namespace && rank(other.object) < rank(registry)
    })
}

fn has_global(registry: &Guarded<SchemaRegistry>) -> bool {
    registry.known_part().is_some_and(|registry| registry.spec.global.is_some())
}

fn has_levels(registry: &Guarded<SchemaRegistry>) -> bool {
    registry.0.as_ref().is_ok_and(|registry| !registry.spec.levels.is_empty())
}

fn relevant_registries(env: &Env) -> Vec<Arc<Guarded<SchemaRegistry>>> {
    let mut all = env.resources.registries();
    all.retain(|registry| has_levels(registry) || key_of(&**registry).is_cluster_scoped());
    all
}

fn oldest_source<'a>(
    bindings: &Bindings<'a>,
    env: &Env,
    has_context: impl Fn(&SchemaRegistry) -> bool,
) -> Option<&'a SchemaRegistry> {
    let writes = |other: &RegistryResource<'_>| {
        (other.writes() || env.planned_writers.contains(&other.key)) && env.installation.allows(&other.key).is_ok()
    };
    let sources = bindings.level_sources(writes).into_iter().map(|source| source.object);
    sources.filter(|source| has_context(source) && !is_outranked(source, env)).min_by_key(|source| rank(source))
}
