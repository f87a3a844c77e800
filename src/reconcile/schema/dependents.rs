//! Finds the Schemas that could not move to this Schema's new version. Reads only, and never blocks a change.

use super::observe::referents::share_registry;
use super::state::{Cache, Query};
use super::{Observed, Target, evaluate};
use crate::api::{BrokenDependent, Schema};
use crate::reconcile::history::{self, Texts, references};
use crate::reconcile::{Result, key_of, one_line, subject_of};
use crate::schema::Version;

/// Evaluates each direct dependent, at its own level, as if it referenced the schema in the spec.
pub async fn broken(
    schema: &Schema,
    observed: &Observed,
    target: &Target,
    cache: &mut Cache,
) -> Result<Vec<BrokenDependent>> {
    let env = &target.session.env;
    let dependents = env.index().dependencies.dependents(schema);
    let (mut previous, mut broken) = (std::mem::take(cache), Vec::new());
    for key in dependents {
        let query_for =
            |dependent: &Schema| query(dependent, observed, target).filter(|_| share_registry(schema, dependent, env));
        let Some(query) = env.with_schema(&key, query_for).flatten() else { continue };
        let violation = match previous.remove(&query) {
            Some(cached) => cached,
            None => evaluate(&query, target).await?,
        };
        broken.extend(violation.as_ref().map(|violation| BrokenDependent {
            message: one_line(&format!("would violate {}: {violation}", query.level), 300),
            name: (key.namespace == key_of(schema).namespace).then_some(key.name),
            subject: query.subject.to_string(),
        }));
        cache.insert(query, violation);
    }
    Ok(broken)
}

/// The cache key for one dependent. None if it is not registered, or already references the schema in the spec.
fn query(dependent: &Schema, observed: &Observed, target: &Target) -> Option<Query> {
    let (status, subject) = (dependent.status.as_ref()?, subject_of(dependent)?);
    let used =
        status.references.iter().find(|it| subject.qualify(&it.subject) == target.subject.without_default_context())?;
    if !observed.is_pending() && observed.last_applied.as_ref()?.version.number() <= used.version {
        return None;
    }
    Some(Query {
        candidate: observed.spec.fingerprint.clone().ok()?,
        subject,
        version: Version::new(status.latest_version?)?,
        level: status.compatibility.as_ref()?.level?,
    })
}

async fn evaluate(query: &Query, target: &Target) -> Result<Option<String>> {
    let session = &target.session;
    let history = if query.level.is_transitive() {
        history::read(session, &query.subject, Default::default(), &mut Texts::default()).await?
    } else {
        history::read_listed(session, &query.subject, Default::default(), &[query.version], &mut Texts::default())
            .await?
    };
    let Some(dependent) = history.stored(query.version).cloned() else { return Ok(None) };
    let candidate = target.as_stored();
    let referenced =
        references::resolve(&dependent.subject, &dependent.references, &session.connection, Some(&candidate));
    let Ok(referenced) = referenced.await? else { return Ok(None) };
    Ok(evaluate::first_violation(target, dependent, referenced, history, query.level).await)
}
