//! Finds the spec and the last applied schema among a subject's versions, without relying on the registry's lookup.

use super::earlier;
use super::equality::{self, Baseline};
use crate::api::DriftPolicy;
use crate::reconcile::Result;
use crate::reconcile::history::{self, MAX_VERSIONS};
use crate::reconcile::schema::canonical::references_of;
use crate::reconcile::schema::observed::Latest;
use crate::reconcile::schema::references::satisfies;
use crate::reconcile::schema::state::{MatchingVersions, SearchKey};
use crate::reconcile::schema::{Applied, SchemaState, Target, form_in};
use crate::registry::Stored;
use crate::schema::Version;
use crate::sync::lock;

/// Searches the versions before the latest for the spec. Lookups miss versions with other metadata or comments.
pub async fn find_in_history(
    baseline: &Baseline<'_>,
    latest: &Stored,
    state: &mut SchemaState,
) -> Result<MatchingVersions> {
    let target = baseline.target;
    let mut found = MatchingVersions::default();
    if latest.version == Version::FIRST {
        return Ok(found);
    }

    let compares_content = baseline.observed.accepts_earlier_versions();
    let versions = target.versions().await?;
    // A command has the texts from its plan. The operator may search for long, and so lists the versions again.
    if !target.session.env.run.watches_resources {
        *lock(&target.known_versions) = Some(versions.clone());
    }
    let key = SearchKey { spec: target.form.fingerprint(), latest_id: latest.id, versions, compares_content };
    if let Some((cached_key, found)) = &state.caches.search
        && *cached_key == key
    {
        return Ok(*found);
    }

    let connection = &target.session.connection;
    // Newest first, so the newest match wins.
    let newest = key.versions.iter().enumerate().rev().take(MAX_VERSIONS);
    for (position, &version) in newest.filter(|(_, version)| **version < latest.version) {
        state.caches.texts.list(connection, &target.subject, &key.versions[..=position], MAX_VERSIONS).await;
        let Some(stored) = history::stored(connection, &target.subject, version, &mut state.caches.texts).await? else {
            continue;
        };
        let equality = equality::compare(baseline, &stored).await?;
        // An older version's text does not count as a new schema just because its references now have newer versions.
        let is_older_text = satisfies(&target.subject, &baseline.observed.inputs.declared, &references_of(&stored))
            && form_in(target, &stored).await.is_some_and(|form| form.has_same_text(&target.form));
        if found.schema.is_none() && (equality.has_schema || is_older_text) {
            found.schema = Some(version);
        }
        // Some registries drop rules, so a version that lacks only those counts as the spec.
        if equality.holds() || (equality.has_schema && equality.contract.lacks_only_rules()) {
            found.spec = Some(version);
            break;
        }
        // The revert of a shared type gave its old text a new number, which the spec now references.
        if compares_content
            && is_older_text
            && found.content.is_none()
            && earlier::has_same_content(target, &stored).await?
            && equality::compare_contract(baseline, version).await?.holds()
        {
            found.content = Some(version);
        }
    }
    state.caches.search = Some((key, found));
    Ok(found)
}

/// Determines the last applied version if status may be lost or restored from a backup. Called if the spec is not the
/// latest version. `spec_at` is the older version that equals the spec.
pub async fn recover_applied(
    baseline: &Baseline<'_>,
    latest: &Latest,
    spec_at: Option<Version>,
) -> Result<Option<Applied>> {
    let target = baseline.target;
    if let Some(applied) = &baseline.applied {
        // Newer versions may be this resource's own, so a restored status must not justify a rollback or revert.
        let is_outdated =
            baseline.observed.provenance.is_restored && (spec_at.is_some() || latest.version > applied.version);
        if !is_outdated {
            return Ok(Some(applied.clone()));
        }
    }

    // The newer version is no drift, so an older one that equals the spec can be adopted.
    if (baseline.observed.spec.drift_policy == DriftPolicy::Ignore || latest.is_java_variant)
        && let Some(version) = spec_at
        && let Some(stored) = target.version(version).await?
    {
        let form = form_in(target, &stored).await;
        return Ok(Some(Applied::of(target.form.fingerprint(), &stored, form.as_ref())));
    }

    // A manifest has no status. Without this assumption, every edit would be reported as NotAdopted.
    if target.is_assumed_owner {
        return as_applied(target, latest.version).await;
    }

    // The resource was created at an earlier version, and this is its first edit.
    if spec_at.is_none()
        && let Some(accepted) = baseline.observed.provenance.accepted_earlier
        && let Some(version) = Version::new(accepted.version)
    {
        return Ok(as_applied(target, version).await?.filter(|applied| applied.id.0 == accepted.id));
    }
    Ok(None)
}

/// The record that the resource would have if it had registered this version.
async fn as_applied(target: &Target, version: Version) -> Result<Option<Applied>> {
    let Some(stored) = target.version(version).await? else { return Ok(None) };
    let form = form_in(target, &stored).await;
    Ok(form.map(|form| Applied::of(form.fingerprint(), &stored, Some(&form))))
}
