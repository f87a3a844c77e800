//! Finds the spec and the last applied schema among a subject's versions, without relying on the registry's lookup.

use super::equality::{self, Baseline};
use crate::api::DriftPolicy;
use crate::reconcile::Result;
use crate::reconcile::history::{self, MAX_VERSIONS};
use crate::reconcile::schema::canonical::references_of;
use crate::reconcile::schema::references::satisfies;
use crate::reconcile::schema::state::Found;
use crate::reconcile::schema::{Applied, SchemaState, form_in};
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Version};

/// Searches the versions before the latest for the spec. Lookups miss versions with other metadata or comments.
pub async fn find_in_history(baseline: &Baseline<'_>, latest: &Stored, state: &mut SchemaState) -> Result<Found> {
    let target = baseline.target;
    let mut found = Found::default();
    if latest.version == Version::FIRST {
        return Ok(found);
    }
    let inputs = (target.form.fingerprint(), latest.id, target.versions().await?);
    if let Some((_, found)) = state.search.as_ref().filter(|(known, _)| *known == inputs) {
        return Ok(*found);
    }
    let connection = &target.session.connection;
    for &version in inputs.2.iter().rev().take(MAX_VERSIONS).filter(|version| **version < latest.version) {
        let Some(stored) = history::stored(connection, &target.subject, version, &mut state.texts).await? else {
            continue;
        };
        let equality = equality::compare(baseline, &stored).await?;
        // An older version's text does not count as a new schema just because its references now have newer versions.
        let is_older_text = satisfies(&target.subject, &baseline.observed.inputs.declared, &references_of(&stored))
            && form_in(target, &stored).await.is_some_and(|form| form.has_same_text(&target.form));
        found.schema = found.schema.or((equality.has_schema || is_older_text).then_some(version));
        if equality.holds() || (equality.has_schema && equality.contract.lacks_only_rules()) {
            found.spec = Some(version);
            break;
        }
    }
    state.search = Some((inputs, found));
    Ok(found)
}

/// Recognises a version that an earlier process registered, but did not record, before the spec was edited again.
pub async fn recover_interrupted(
    baseline: &Baseline<'_>,
    latest: &Stored,
    form: &CanonicalForm,
) -> Result<Option<Applied>> {
    let is_newer = baseline.applied.as_ref().is_none_or(|applied| latest.version > applied.version);
    let is_earlier_spec = |candidate: &_| is_newer && baseline.observed.spec.fingerprint.as_ref() != Ok(candidate);
    let Some(fingerprint) = baseline.observed.provenance.interrupted.clone().filter(is_earlier_spec) else {
        return Ok(None);
    };
    let is_ours = form.clone().with_contract(baseline.target.contract.clone()).has_fingerprint(fingerprint.as_str())
        && equality::compare_contract(baseline, latest.version).await?.holds();
    let stored = Some(form.fingerprint()).filter(|stored| *stored != fingerprint);
    Ok(is_ours.then_some(Applied { fingerprint, version: latest.version, id: latest.id, stored }))
}

/// Determines the last applied version if status may be lost or restored from a backup, and the spec is not the latest
/// version.
pub async fn recover_applied(
    baseline: &Baseline<'_>,
    latest: Version,
    spec_at: Option<Version>,
) -> Result<Option<Applied>> {
    let target = baseline.target;
    // Newer versions may be this resource's own, so a restored status must not justify a rollback or revert.
    let is_outdated =
        |applied: &Applied| baseline.observed.provenance.is_restored && (spec_at.is_some() || latest > applied.version);
    if let Some(applied) = baseline.applied.clone().filter(|applied| !is_outdated(applied)) {
        return Ok(Some(applied));
    }
    if let (DriftPolicy::Ignore, Some(version)) = (baseline.observed.spec.drift_policy, spec_at)
        && let Some(stored) = target.version(version).await?
    {
        let fingerprint = target.form.fingerprint();
        let other = form_in(target, &stored).await.map(|form| form.fingerprint()).filter(|it| *it != fingerprint);
        return Ok(Some(Applied { fingerprint, version, id: stored.id, stored: other }));
    }
    // A manifest has no status. Without this assumption, every edit would be reported as NotAdopted.
    if target.is_assumed_owner
        && let Some(stored) = target.version(latest).await?
    {
        let form = form_in(target, &stored).await;
        return Ok(form.map(|form| Applied {
            fingerprint: form.fingerprint(),
            version: latest,
            id: stored.id,
            stored: None,
        }));
    }
    Ok(None)
}
