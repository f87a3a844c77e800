//! Finds the spec and the last applied schema among a subject's versions, without relying on the registry's lookup.

use super::canonical::form_in;
use super::observed::{Applied, Observed};
use super::state::SchemaState;
use super::target::Target;
use crate::api::DriftPolicy;
use crate::reconcile::error::RegistryFailure;
use crate::reconcile::history::{self, MAX_VERSIONS};
use crate::registry::Stored;
use crate::schema::Version;

/// The newest older version that equals the spec. Lookups miss versions with other metadata or comments.
pub async fn find_in_history(
    target: &Target,
    latest: &Stored,
    state: &mut SchemaState,
) -> Result<Option<Version>, RegistryFailure> {
    if latest.version == Version::FIRST {
        return Ok(None);
    }
    let inputs = (target.form.fingerprint(), latest.id, target.versions().await?);
    if let Some((_, found)) = state.search.as_ref().filter(|(known, _)| *known == inputs) {
        return Ok(*found);
    }
    let mut found = None;
    for &version in inputs.2.iter().rev().take(MAX_VERSIONS).filter(|version| **version < latest.version) {
        if let Some(stored) =
            history::stored(&target.session.connection, &target.subject, version, &mut state.texts).await?
            && form_in(target, &stored).await.as_ref() == Some(&*target.form)
            && crate::reconcile::schema::contract::compare(target, version).await?
                != crate::reconcile::schema::contract::Match::Different
        {
            found = Some(version);
            break;
        }
    }
    state.search = Some((inputs, found));
    Ok(found)
}

/// Corrects `last_applied` for a resource whose status was restored or lost, and whose spec is not the latest version.
pub async fn recover_applied(
    observed: &mut Observed,
    target: &Target,
    latest: Version,
    spec_at: Option<Version>,
) -> Result<(), RegistryFailure> {
    // Newer versions may be this resource's own, so a restored status must not justify a rollback or revert.
    if observed.provenance.is_restored {
        observed.last_applied.take_if(|applied| spec_at.is_some() || latest > applied.version);
    }
    if let (None, DriftPolicy::Ignore, Some(version)) = (&observed.last_applied, observed.spec.drift_policy, spec_at)
        && let Some(stored) = target.version(version).await?
    {
        let fingerprint = target.form.fingerprint();
        let other = form_in(target, &stored).await.map(|form| form.fingerprint()).filter(|it| *it != fingerprint);
        observed.last_applied = Some(Applied { fingerprint, version, id: stored.id, stored: other });
    }
    // A manifest has no status. Without this assumption, every edit would be reported as NotAdopted.
    if observed.last_applied.is_none()
        && target.session.env.assumes_ownership
        && let Some(stored) = target.version(latest).await?
        && let Some(form) = form_in(target, &stored).await
    {
        observed.last_applied =
            Some(Applied { fingerprint: form.fingerprint(), version: latest, id: stored.id, stored: None });
    }
    Ok(())
}

/// Migrates `status.lastApplied` to the current fingerprint algorithm by fetching and hashing the version that it names.
pub async fn migrate_applied(observed: &mut Observed, target: &Target) -> Result<(), RegistryFailure> {
    let Some(applied) = &mut observed.last_applied else { return Ok(()) };
    let recorded = applied.stored.as_ref().unwrap_or(&applied.fingerprint);
    if recorded.is_of_present_algorithm() {
        return Ok(());
    }
    let Some(stored) = target.version(applied.version).await?.filter(|stored| stored.id == applied.id) else {
        return Ok(());
    };
    // Algorithm 1 can be verified. For one from a later release the id has to do.
    let is_legacy = recorded.as_str().starts_with("1:");
    if let Some(form) =
        form_in(target, &stored).await.filter(|form| !is_legacy || form.has_fingerprint(recorded.as_str()))
    {
        if !applied.fingerprint.is_of_present_algorithm() {
            applied.fingerprint = form.fingerprint();
        }
        applied.stored = Some(form.fingerprint()).filter(|stored| *stored != applied.fingerprint);
    }
    Ok(())
}
