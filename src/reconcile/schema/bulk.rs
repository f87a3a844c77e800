//! Verifies converged Schemas after a restart with a few bulk reads, instead of two requests each.

use std::collections::HashMap;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::Instant;

use super::report::consumers::names_consumers;
use super::report::status::is_converged;
use super::{references_of, with_references};
use crate::api::{Follow, Level, ManagedKind, RECONCILE_ANNOTATION, Schema, SchemaStatus};
use crate::ids::known::Annotations;
use crate::reconcile::connection::LatestVersions;
use crate::reconcile::levels::owner::entry_for;
use crate::reconcile::subject_config::readiness;
use crate::reconcile::{Claim, Connection, Env, key_of, subject_of};
use crate::registry::bulk::{Pager, VERSIONS_PER_READ};
use crate::registry::{RegistryError, Stored};
use crate::schema::{CanonicalForm, Fingerprint, Subject};

/// Below this number of Schemas, a full reconcile of each takes only seconds, so no bulk read is made.
const MIN_SCHEMAS: usize = 200;
/// The listing stops after this many subjects for each Schema.
const MAX_SUBJECTS_PER_SCHEMA: usize = 10;
/// The pause before each page of a drift check.
const PAGE_PAUSE: Duration = Duration::from_millis(100);
/// For how long a listing counts as current.
const MAX_AGE: Duration = Duration::from_secs(30);

/// Returns Some if the bulk read confirms the status. If not, and after any error, the Schema needs a full reconcile.
/// A changed subject level is left to the first drift check.
pub async fn verify(schema: &Schema, env: &Env) -> Option<()> {
    let key = key_of(schema);
    let subject = subject_of(schema)?;
    let status = verifiable_status(schema)?;
    if env.paused_by(schema, &schema.spec.registry_ref).is_some() {
        return None;
    }

    let cached_registry = env.registry(&key.namespace, &schema.spec.registry_ref)?;
    // The cache holds an error for a resource that cannot be decoded.
    let registry = cached_registry.0.as_ref().ok()?;
    // A user has accepted a replaced or wiped registry since this status was written. A full reconcile records that.
    if !Annotations::of(registry).counts(status) {
        return None;
    }
    let connection = env.connect(registry).ok()?;
    // Once the first drift check has begun, reconciles must read the registry itself.
    if connection.is_swept.load(Ordering::Relaxed) {
        return None;
    }
    let server = connection.server().await.ok()?;
    if !server.dialect().listing.lists_latest_versions {
        return None;
    }

    let (read_at, listing) = connection.listing.get_or_init(|| read_listing(&connection, env)).await;
    let (version, id, fingerprint) = listing.get(subject.without_default_context())?;
    let current = ListedSubject {
        latest: (*version, *id, fingerprint.as_str()),
        age: read_at.elapsed(),
        level: match env.config_of(&key) {
            Some(config_key) => {
                let cached_config = env.resources.config(&config_key)?;
                let config = cached_config.0.as_ref().ok()?;
                if !readiness::is_converged(config) {
                    return None;
                }
                config.spec.compatibility
            }
            None => {
                let of_entry = entry_for(registry, &subject, env).map(|entry| entry.level);
                of_entry.or(schema.spec.compatibility).or(server.global.level)
            }
        },
        is_owner: env.claim(ManagedKind::Schema, &key) == Claim::Owner
            && env.authorize(&connection.resource, schema, &subject).is_ok(),
        consumers: env.with_producer(&key, |producer| env.consumers(producer).len())?,
    };
    current.confirms(status).then_some(())
}

/// Reads the listing that all Schemas of a connection share, and notes when it was read.
async fn read_listing(connection: &Connection, env: &Env) -> (Instant, LatestVersions) {
    let count = env.index().schemas.of_registry(&connection.registry).count();
    let listing = list(count, entry, |offset, limit| connection.latest_page(offset, limit)).await;
    (Instant::now(), listing)
}

/// The number and id of each subject's latest version. Empty if that costs more than the `count` requests that it saves.
/// `registry_size` is the number of versions that the last listing has shown the registry to have.
pub async fn latest_versions(
    connection: &Connection,
    count: usize,
    registry_size: &mut usize,
) -> HashMap<String, (i64, i64)> {
    let can_list = connection.cached_server().is_some_and(|server| server.dialect().listing.lists_latest_versions);
    if !can_list || *registry_size > count * VERSIONS_PER_READ {
        return HashMap::new();
    }
    let entry = |stored: Stored| Some((stored.subject, (stored.version.number(), stored.id.0)));
    let paced_page = |offset, limit| async move {
        tokio::time::sleep(PAGE_PAUSE).await;
        connection.latest_page(offset, limit).await
    };
    let listing = list(count, entry, paced_page).await;
    let versions = listing.values().filter_map(|(latest, _)| usize::try_from(*latest).ok());
    *registry_size = versions.fold(0, usize::saturating_add);
    listing
}

/// The status, if it is the Schema's own, is Ready, and depends on nothing that a listing cannot show.
fn verifiable_status(schema: &Schema) -> Option<&SchemaStatus> {
    let status = schema.status.as_ref()?;
    if !is_converged(schema) || status.observed_uid != schema.metadata.uid {
        return None;
    }
    let has_other_inputs = schema.spec.schema_from.is_some()
        || schema.spec.references.iter().any(|reference| reference.follow == Follow::Always)
        || status.last_override.is_some()
        || status.earlier_version.is_some()
        || !status.unanswered_writes.is_empty()
        || !status.missing_versions.is_empty()
        || !status.broken_dependents.is_empty()
        || names_consumers(status)
        || schema
            .metadata
            .annotations
            .as_ref()
            .is_some_and(|annotations| annotations.contains_key(RECONCILE_ANNOTATION));
    if has_other_inputs { None } else { Some(status) }
}

/// What the listing and the caches say about a Schema's subject.
struct ListedSubject<'a> {
    /// The number, id and fingerprint of the latest version.
    latest: (i64, i64, &'a str),
    /// The age of the listing.
    age: Duration,
    /// The declared level, or else the global one.
    level: Option<Level>,
    /// Whether the Schema owns the subject and has access to it.
    is_owner: bool,
    /// The number of SchemaConsumers that read the subject.
    consumers: usize,
}

impl ListedSubject<'_> {
    fn confirms(&self, status: &SchemaStatus) -> bool {
        let (Some(applied), Some(reported)) = (&status.last_applied, &status.compatibility) else { return false };
        let consumers = status.consumers.as_ref().map_or(0, |consumers| consumers.count);
        // Earlier releases left `applied.stored` out if it was equal.
        self.age < MAX_AGE
            && self.latest == (applied.version, applied.id, applied.stored.as_ref().unwrap_or(&applied.fingerprint))
            && status.latest_version == Some(applied.version)
            && self.level == reported.level
            && self.is_owner
            && usize::try_from(consumers) == Ok(self.consumers)
    }
}

/// Reads the latest version of every subject, for `count` Schemas. `page` takes an offset and a limit. After an error,
/// the subjects that are not listed get a full reconcile.
async fn list<T: Send + 'static, F>(
    count: usize,
    entry: fn(Stored) -> Option<(String, T)>,
    mut page: impl FnMut(usize, usize) -> F,
) -> HashMap<String, T>
where
    F: Future<Output = Result<Vec<Stored>, RegistryError>>,
{
    let mut all = HashMap::new();
    let mut pager = Pager::default();
    // Reading all of a registry that mostly has other subjects would cost more than it saves.
    while count >= MIN_SCHEMAS
        && pager.offset < count * MAX_SUBJECTS_PER_SCHEMA
        && let Some(page) = pager.next(&mut page).await
    {
        let parse = move || page.into_iter().filter_map(entry).collect::<Vec<_>>();
        // If the parser panics, the subjects of this page stay unlisted.
        if let Ok(entries) = tokio::task::spawn_blocking(parse).await {
            all.extend(entries);
        }
    }
    all
}

/// Converts a version to an entry of the [`LatestVersions`]. None if its text or subject does not parse.
fn entry(stored: Stored) -> Option<(String, (i64, i64, Fingerprint))> {
    let form = CanonicalForm::read(stored.schema_type, &stored.text).ok()?;
    let fingerprint =
        with_references(form, &Subject::parse(&stored.subject).ok()?, &references_of(&stored)).fingerprint();
    Some((stored.subject, (stored.version.number(), stored.id.0, fingerprint)))
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{Value, json};

    use super::*;
    use crate::api::SchemaType;
    use crate::registry::Route;
    use crate::registry::bulk::PAGE;
    use crate::schema::{SchemaId, Version};

    /// A Schema that is in sync at version 2, with one field of one of its sections replaced.
    fn schema(section: &str, field: &str, value: Value) -> Schema {
        let time = "2026-01-01T00:00:00Z";
        let mut schema = json!({
            "metadata": {"name": "a", "uid": "own", "generation": 1},
            "spec": {"schema": "\"int\""},
            "status": {
                "observedGeneration": 1, "observedUid": "own", "latestVersion": 2,
                "lastApplied": {"version": 2, "id": 7, "fingerprint": "sent"},
                "compatibility": {"level": "FULL"},
                "conditions": [{"type": "Ready", "status": "True", "reason": "InSync", "message": "", "lastTransitionTime": time}],
            },
        });
        schema[section][field] = value;
        serde_json::from_value(schema).unwrap()
    }

    #[rstest]
    #[case::in_sync("metadata", "labels", json!({}), true)]
    #[case::pinned_reference("spec", "references", json!([{"name": "b", "subject": "b", "version": 1}]), true)]
    #[case::unaffected_consumers("status", "consumers", json!({"count": 1}), true)]
    #[case::edited("metadata", "generation", json!(2), false)]
    #[case::restored_from_a_backup("metadata", "uid", json!("other"), false)]
    #[case::not_ready("status", "conditions", json!([]), false)]
    #[case::config_map("spec", "schemaFrom", json!({"configMapKeyRef": {"name": "a", "key": "b"}}), false)]
    #[case::followed_reference("spec", "references", json!([{"name": "b", "schemaRef": {"name": "b"}, "follow": "Always"}]), false)]
    #[case::breaking_change("status", "override", json!({"fingerprint": "a", "replacesFingerprint": "b", "reason": "c"}), false)]
    #[case::broken_dependent("status", "brokenDependents", json!([{"subject": "b", "message": "c"}]), false)]
    #[case::broken_consumer("status", "consumers", json!({"count": 1, "brokenCount": 1}), false)]
    #[case::reconcile_requested("metadata", "annotations", json!({RECONCILE_ANNOTATION: "1"}), false)]
    fn a_status_with_other_inputs_needs_a_full_reconcile(
        #[case] section: &str,
        #[case] field: &str,
        #[case] value: Value,
        #[case] is_verifiable: bool,
    ) {
        assert_eq!(verifiable_status(&schema(section, field, value)).is_some(), is_verifiable);
    }

    const SAME: ListedSubject<'static> = ListedSubject {
        latest: (2, 7, "sent"),
        age: Duration::ZERO,
        level: Some(Level::Full),
        is_owner: true,
        consumers: 0,
    };

    fn respelt() -> (&'static str, Value) {
        ("lastApplied", json!({"version": 2, "id": 7, "fingerprint": "sent", "stored": "respelt"}))
    }

    fn as_is() -> (&'static str, Value) {
        ("latestVersion", json!(2))
    }

    #[rstest]
    #[case::unchanged(SAME, as_is(), true)]
    #[case::stored_in_another_spelling(ListedSubject { latest: (2, 7, "respelt"), ..SAME }, respelt(), true)]
    #[case::newer_version(ListedSubject { latest: (3, 7, "sent"), ..SAME }, as_is(), false)]
    #[case::other_id(ListedSubject { latest: (2, 8, "sent"), ..SAME }, as_is(), false)]
    #[case::other_text(ListedSubject { latest: (2, 7, "other"), ..SAME }, as_is(), false)]
    #[case::reported_newer_version_is_gone(SAME, ("latestVersion", json!(3)), false)]
    #[case::outdated_listing(ListedSubject { age: MAX_AGE, ..SAME }, as_is(), false)]
    #[case::other_level(ListedSubject { level: Some(Level::None), ..SAME }, as_is(), false)]
    #[case::lost_the_subject(ListedSubject { is_owner: false, ..SAME }, as_is(), false)]
    #[case::new_consumer(ListedSubject { consumers: 1, ..SAME }, as_is(), false)]
    #[case::removed_consumer(SAME, ("consumers", json!({"count": 1})), false)]
    fn a_listing_confirms_a_status_only_if_nothing_differs(
        #[case] current: ListedSubject<'_>,
        #[case] field: (&str, Value),
        #[case] expected: bool,
    ) {
        assert_eq!(current.confirms(&schema("status", field.0, field.1).status.unwrap()), expected);
    }

    fn stored(index: usize) -> Stored {
        Stored {
            subject: format!("s{index}"),
            version: Version::FIRST,
            id: SchemaId(1),
            schema_type: SchemaType::Avro,
            text: "\"int\"".into(),
            references: Vec::new(),
            properties: Default::default(),
        }
    }

    /// The registry has `subjects`. A response with more than `largest` of them is too large.
    #[rstest]
    #[case::few_schemas(MIN_SCHEMAS - 1, 300, PAGE, (0, 0))]
    #[case::until_an_empty_page(MIN_SCHEMAS, 1300, PAGE, (1300, 3))]
    #[case::mostly_other_subjects(MIN_SCHEMAS, 100_000, PAGE, (2 * PAGE, 2))]
    #[case::smaller_pages_for_large_schemas(MIN_SCHEMAS, 100, 64, (100, 5))]
    #[case::no_page_is_small_enough(MIN_SCHEMAS, 100, 1, (0, 5))]
    #[tokio::test]
    async fn bulk_listing_adapts_to_the_number_and_size_of_schemas(
        #[case] schemas: usize,
        #[case] subjects: usize,
        #[case] largest: usize,
        #[case] listed_and_requests: (usize, usize),
    ) {
        let mut requests = 0;
        let page = |offset: usize, limit: usize| {
            requests += 1;
            std::future::ready(match limit > largest {
                true => Err(RegistryError::ReplyTooLarge { host: String::new(), route: Route::VERSIONS, limit }),
                false => Ok((offset..subjects).take(limit).map(stored).collect()),
            })
        };
        let listed = list(schemas, entry, page).await.len();
        assert_eq!((listed, requests), listed_and_requests);
    }
}
