//! Finds the Schemas that could not move to this Schema's new version. Reads only, and never blocks a change.
//!
//! A Schema cannot move if referencing the new version would violate the compatibility level of its own subject.

use super::observe::referents::share_registry;
use super::state::{DependentKey, DependentVerdicts};
use super::{Observed, Target, evaluate};
use crate::api::{BrokenDependent, Schema};
use crate::findings::Sentence;
use crate::findings::render;
use crate::reconcile::history::{self, references};
use crate::reconcile::{Result, key_of, one_line, subject_of};
use crate::schema::Version;

/// Evaluates each direct dependent, at its own level, as if it referenced the schema in the spec.
pub async fn broken(
    schema: &Schema,
    observed: &Observed,
    target: &Target,
    cache: &mut DependentVerdicts,
) -> Result<Vec<BrokenDependent>> {
    let env = &target.session.env;
    let dependents = env.index().dependencies.dependents(schema);
    // Refill the cache, so that it drops the entries that are no longer used.
    let mut previous = std::mem::take(cache);
    let mut broken = Vec::new();
    for key in dependents {
        let Some(cache_key) =
            env.with_schema(&key, |dependent| cache_key(dependent, schema, observed, target)).flatten()
        else {
            continue;
        };
        let violation = match previous.remove(&cache_key) {
            Some(cached) => cached,
            None => evaluate(&cache_key, target).await?,
        };
        if let Some(violation) = &violation {
            let is_same_namespace = key.namespace == key_of(schema).namespace;
            broken.push(BrokenDependent {
                message: one_line(
                    &format!("would violate {}: {}", cache_key.level, render::for_resource(violation)),
                    300,
                ),
                // Status does not reveal the names of resources in other namespaces.
                name: is_same_namespace.then_some(key.name),
                subject: cache_key.subject.to_string(),
            });
        }
        cache.insert(cache_key, violation);
    }
    Ok(broken)
}

/// Builds the cache key for one dependent. None if it is not registered in the same registry, or already references the
/// schema in the spec.
fn cache_key(dependent: &Schema, schema: &Schema, observed: &Observed, target: &Target) -> Option<DependentKey> {
    let status = dependent.status.as_ref()?;
    let subject = subject_of(dependent)?;
    let own_subject = target.subject.without_default_context();
    let used = status.references.iter().find(|reference| subject.qualify(&reference.subject) == own_subject)?;
    if !observed.is_pending() && observed.last_applied.as_ref()?.version.number() <= used.version {
        return None;
    }
    if !share_registry(schema, dependent, &target.session.env) {
        return None;
    }
    Some(DependentKey {
        candidate: observed.spec.fingerprint.clone().ok()?,
        subject,
        version: Version::new(status.latest_version?)?,
        level: status.compatibility.as_ref()?.level?,
    })
}

/// Returns the dependent's first violation. None if it has none, or if it or one of its references is gone.
async fn evaluate(cache_key: &DependentKey, target: &Target) -> Result<Option<Sentence>> {
    let session = &target.session;
    let live = if cache_key.level.is_transitive() {
        session.connection.versions(&cache_key.subject).await?
    } else {
        vec![cache_key.version]
    };
    let history = history::read_listed(&session.connection, &cache_key.subject, &live).await?;
    let Some(dependent) = history.stored(cache_key.version).cloned() else { return Ok(None) };
    let candidate = target.as_stored();
    let referenced =
        references::resolve(&dependent.subject, &dependent.references, &session.connection, Some(&candidate));
    let Ok(referenced) = referenced.await? else { return Ok(None) };
    Ok(evaluate::first_violation(target, dependent, referenced, history, cache_key.level).await)
}
