//! Recognises a latest version that this resource has registered without recording it as applied. Reads only.

use super::equality::{self, Baseline};
use crate::api::Follow;
use crate::reconcile::Result;
use crate::reconcile::schema::references::satisfies;
use crate::reconcile::schema::{Applied, references_of};
use crate::reconcile::unanswered::UnansweredWrites;
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Fingerprint};

/// The record of `latest`, which has this `form`, if an earlier state of the spec has registered it.
pub async fn recognise(
    baseline: &Baseline<'_>,
    latest: &Stored,
    form: &CanonicalForm,
    unanswered: &UnansweredWrites,
) -> Result<Option<Applied>> {
    if baseline.applied.as_ref().is_some_and(|applied| latest.version <= applied.version) {
        return Ok(None);
    }
    let stored = form.fingerprint();
    let sent = match unanswered.sent_with(stored.as_str()) {
        Some(sent) => Some(Fingerprint::from_status(sent)),
        None => sent_before_a_crash(baseline, latest, form).await?,
    };
    // The comparison with the spec finds a version of the present one.
    let Some(fingerprint) = sent.filter(|sent| baseline.observed.spec.fingerprint.as_ref() != Ok(sent)) else {
        return Ok(None);
    };
    let stored = Some(stored).filter(|stored| *stored != fingerprint);
    Ok(Some(Applied { fingerprint, version: latest.version, id: latest.id, stored }))
}

/// A process that is killed during a request records nothing about it.
async fn sent_before_a_crash(
    baseline: &Baseline<'_>,
    latest: &Stored,
    form: &CanonicalForm,
) -> Result<Option<Fingerprint>> {
    let Baseline { observed, target, .. } = baseline;
    let as_sent = || form.clone().with_contract(target.contract.clone());
    let is_earlier_spec = |candidate: &Fingerprint| observed.spec.fingerprint.as_ref() != Ok(candidate);
    let fingerprint = match &observed.provenance.interrupted {
        Some(candidate) if is_earlier_spec(candidate) && as_sent().has_fingerprint(candidate.as_str()) => {
            candidate.clone()
        }
        _ if form.has_same_text(&target.form) && has_followed_less_far(baseline, latest) => as_sent().fingerprint(),
        _ => return Ok(None),
    };
    Ok(equality::compare_contract(baseline, latest.version).await?.holds().then_some(fingerprint))
}

/// Whether the references of a version are those of the spec, apart from older versions of the ones that it follows.
fn has_followed_less_far(Baseline { observed, target, applied }: &Baseline<'_>, stored: &Stored) -> bool {
    let declared = &observed.inputs.declared;
    let references = references_of(stored);
    if applied.is_none() || observed.provenance.is_restored || !satisfies(&target.subject, declared, &references) {
        return false;
    }
    let mut is_behind = false;
    for (declared, chosen) in declared.iter().zip(&target.references) {
        match references.iter().find(|reference| reference.name == chosen.name) {
            Some(used) if used.version == chosen.version => {}
            Some(used) if used.version < chosen.version && declared.follow == Follow::Always => is_behind = true,
            _ => return false,
        }
    }
    is_behind
}
