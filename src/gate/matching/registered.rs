//! Finds a Schema of any commit among the versions of a registry, as `lookup` does. Reads only.

use super::comparison::{Match, VersionMatcher};
use super::local::local_schema;
use super::outcome::Mismatch;
use crate::api::Follow;
use crate::reconcile::interface::MAX_VERSIONS;
use crate::reconcile::interface::Texts;
use crate::reconcile::{Connection, Result};
use crate::registry::Stored;
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::PlacedSchema;
use crate::schema::Subject;

/// The newest [`MAX_VERSIONS`] versions of a subject, oldest first.
pub async fn live_versions(subject: &Subject, connection: &Connection) -> Result<Vec<Stored>> {
    let numbers = connection.versions(subject).await?;
    // A dry run has asked for the newest under this name, and shares its answer.
    let mut latest = if numbers.is_empty() { None } else { connection.latest(subject).await? };
    let (mut versions, mut texts) = (Vec::new(), Texts::default());
    for (position, number) in numbers.iter().enumerate().rev().take(MAX_VERSIONS) {
        if let Some(latest) = latest.take_if(|latest| latest.version == *number) {
            versions.push(latest);
            continue;
        }
        texts.list(connection, subject, &numbers[..=position], MAX_VERSIONS - versions.len()).await;
        match texts.get(*number) {
            Some(listed) => versions.push(listed.clone()),
            None => versions.extend(connection.version(subject, *number).await?),
        }
    }
    versions.reverse();
    Ok(versions)
}

/// The numbers of those `versions` of `subject` that have the text, the shared types and the contract of `placed`.
pub async fn matching_versions(
    placed: &PlacedSchema,
    subject: &Subject,
    versions: &[Stored],
    connection: &Connection,
) -> Result<Vec<i64>> {
    let Ok(local) = local_schema(placed, Some(subject), &Inventory::default()) else { return Ok(Vec::new()) };
    let mut matcher = VersionMatcher::new(connection, &local);
    let mut found = Vec::new();
    for stored in versions {
        if is_same(matcher.compare(stored).await?, placed) {
            found.push(stored.version.number());
        }
    }
    if found.is_empty() {
        matcher.confirm_mismatches()?;
    }
    Ok(found)
}

/// The newest of the [`matching_versions`]. The older ones are not compared.
pub async fn newest_match<'a>(
    placed: &PlacedSchema,
    subject: &Subject,
    versions: &'a [Stored],
    connection: &Connection,
) -> Result<Option<&'a Stored>> {
    let Ok(local) = local_schema(placed, Some(subject), &Inventory::default()) else { return Ok(None) };
    let mut matcher = VersionMatcher::new(connection, &local);
    for stored in versions.iter().rev() {
        if is_same(matcher.compare(stored).await?, placed) {
            return Ok(Some(stored));
        }
    }
    matcher.confirm_mismatches()?;
    Ok(None)
}

fn is_same(result: Match, placed: &PlacedSchema) -> bool {
    match result {
        Match::Found(_) => true,
        Match::Different(mismatch) => is_left_by_apply(&mismatch, placed),
    }
}

/// Whether a version can differ in this way from the commit that registered it.
pub fn is_left_by_apply(mismatch: &Mismatch, placed: &PlacedSchema) -> bool {
    match mismatch {
        // A reference without `follow: Always` stays at an older text of its target.
        Mismatch::SharedType { .. } => {
            let inputs = placed.catalog.dependency_closure(&placed.resource);
            let mut references =
                inputs.iter().filter_map(|input| input.schema()).flat_map(|schema| &schema.spec.references);
            references.any(|reference| reference.follow != Follow::Always)
        }
        // The registry drops rules, or has added entries of its own.
        Mismatch::Contract { changes, lacks_only_rules } => {
            *lacks_only_rules || (changes.added.is_empty() && changes.changed.is_empty())
        }
        Mismatch::Text(_) | Mismatch::Order | Mismatch::Unresolved => false,
    }
}
