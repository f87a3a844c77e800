//! Verifies converged Schemas after a restart with a few bulk reads, instead of two requests each.

use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::Instant;

use super::report::consumers::names_consumers;
use super::report::status::is_converged;
use super::{references_of, with_references};
use crate::api::{Follow, ManagedKind, RECONCILE_ANNOTATION, Schema};
use crate::reconcile::connection::Listing;
use crate::reconcile::subject_config::readiness;
use crate::reconcile::{Claim, Connection, Env, key_of, subject_of};
use crate::registry::{Implementation, RegistryError, Stored};
use crate::schema::{CanonicalForm, Fingerprint, Subject};

/// Fewer Schemas are reconciled in full within seconds anyway.
const MIN_SCHEMAS: usize = 200;
const PAGE: usize = 256;
/// For how long a listing counts as current.
const MAX_AGE: Duration = Duration::from_secs(30);

/// Succeeds if the status is still true. A level changed on the subject itself is found by the first drift check.
pub async fn verify(schema: &Schema, env: &Env) -> Option<()> {
    let (key, subject) = (key_of(schema), subject_of(schema)?);
    let status = schema.status.as_ref().filter(|it| is_converged(schema) && it.observed_uid == schema.metadata.uid)?;
    let has_other_inputs = schema.spec.schema_from.is_some()
        || schema.spec.references.iter().any(|it| it.follow == Follow::Always)
        || status.last_override.is_some()
        || !status.broken_dependents.is_empty()
        || names_consumers(status)
        || schema.metadata.annotations.as_ref().is_some_and(|it| it.contains_key(RECONCILE_ANNOTATION))
        || env.paused_by(schema, &schema.spec.registry_ref).is_some();
    let registry = env.registry(&key.namespace, &schema.spec.registry_ref).filter(|_| !has_other_inputs)?;
    let connection = env.connect(registry.0.as_ref().ok()?).ok().filter(|it| !it.is_swept.load(Ordering::Relaxed))?;
    let server = connection.server().await.ok().filter(|it| it.implementation == Implementation::Confluent)?;
    let (time, listing) = connection.listing.get_or_init(|| list(&connection, env)).await;
    let (version, id, fingerprint) =
        listing.get(subject.without_default_context()).filter(|_| time.elapsed() < MAX_AGE)?;

    let (applied, reported) = (status.last_applied.as_ref()?, status.compatibility.as_ref()?);
    let has_version = (*version, *id, fingerprint.as_str())
        == (applied.version, applied.id, applied.stored.as_ref().unwrap_or(&applied.fingerprint));
    let has_level = match env.config_of(&key) {
        Some(config) => {
            env.with_config(&config, |it| readiness::is_converged(it) && it.spec.compatibility == reported.level)?
        }
        None => reported.level == schema.spec.compatibility.or(server.global.level),
    };
    let is_owner = env.claim(ManagedKind::Schema, &key) == Claim::Owner
        && env.authorize(&connection.resource, schema, &subject).is_ok();
    let consumers = env.consumers(subject.without_default_context(), &env.registry_id(&connection.resource)).len();
    let has_consumers = usize::try_from(status.consumers.as_ref().map_or(0, |it| it.count)) == Ok(consumers);
    (has_version && status.latest_version == Some(*version) && has_level && is_owner && has_consumers).then_some(())
}

/// Reads the latest version of every subject. After an error, the subjects that are not listed get a full reconcile.
async fn list(connection: &Connection, env: &Env) -> (Instant, Listing) {
    let count = env.index().schemas.of_registry(&connection.registry).count();
    let (mut all, mut offset, mut limit) = (Listing::new(), 0, PAGE);
    // Reading all of a registry that mostly has other subjects would cost more than it saves.
    while count >= MIN_SCHEMAS && offset < count * 10 {
        match connection.latest_page(offset, limit).await {
            Ok(page) if !page.is_empty() => {
                offset += page.len();
                all.extend(
                    tokio::task::spawn_blocking(|| page.into_iter().filter_map(entry).collect::<Vec<_>>())
                        .await
                        .unwrap_or_default(),
                );
            }
            Err(RegistryError::ReplyTooLarge { .. }) if limit > 4 => limit /= 4,
            _ => break,
        }
    }
    (Instant::now(), all)
}

fn entry(stored: Stored) -> Option<(String, (i64, i64, Fingerprint))> {
    let form = CanonicalForm::read(stored.schema_type, &stored.text).ok()?;
    let fingerprint =
        with_references(form, &Subject::parse(&stored.subject).ok()?, &references_of(&stored)).fingerprint();
    Some((stored.subject, (stored.version.number(), stored.id.0, fingerprint)))
}
