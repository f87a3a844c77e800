//! Recognises a latest version that this resource has registered without recording it as applied. Reads only.

use super::equality::{self, Baseline};
use crate::api::{Follow, Reason};
use crate::reconcile::Result;
use crate::reconcile::schema::references::satisfies;
use crate::reconcile::schema::state::SentSchema;
use crate::reconcile::schema::{Applied, SchemaState, references_of};
use crate::registry::{Lookup, Stored, Submission};
use crate::schema::{CanonicalForm, Fingerprint};

/// The record of `latest`, which has this `form`, if an earlier state of the spec has registered it.
pub async fn recognise(
    baseline: &Baseline<'_>,
    latest: &Stored,
    form: &CanonicalForm,
    state: &mut SchemaState,
) -> Result<Option<Applied>> {
    let unanswered = &state.writes.settings.unanswered;
    state.writes.unanswered_requests.retain(|sent| unanswered.has_version(sent.fingerprint.as_str()));
    let is_read_back = state.writes.unread_write.as_ref().is_some_and(|write| write.id == Some(latest.id));
    if is_read_back || baseline.applied.as_ref().is_some_and(|applied| latest.version <= applied.version) {
        return Ok(None);
    }
    let stored = form.fingerprint();
    let is_spec = |sent: &str| baseline.observed.spec.fingerprint.as_ref().is_ok_and(|spec| spec.as_str() == sent);
    let mut sent_with_this_text = unanswered.sent_with(stored.as_str());
    if sent_with_this_text.is_empty() && !unanswered.all().is_empty() {
        let linked = equality::linked(baseline.target, form.clone(), latest).await?.fingerprint();
        sent_with_this_text = unanswered.sent_with(linked.as_str());
    }
    let (of_spec, earlier): (Vec<_>, Vec<_>) = sent_with_this_text.into_iter().partition(|sent| is_spec(sent));
    // The comparison with the spec finds a version of the present one.
    if !of_spec.is_empty() && equality::compare_contract(baseline, latest.version).await?.holds() {
        return Ok(None);
    }
    let mut sent = earlier.first().copied().map(Fingerprint::from_status);
    if sent.is_none() {
        sent = sent_in_another_spelling(baseline, latest, &state.writes.unanswered_requests).await?;
    }
    if sent.is_none() {
        sent = sent_before_a_crash(baseline, latest, form).await?;
    }
    let Some(fingerprint) = sent.filter(|sent| !is_spec(sent.as_str())) else { return Ok(None) };
    Ok(Some(Applied::of(fingerprint, latest, Some(form))))
}

/// Only Confluent's lookup knows how it rewrites a text, such as the imported type names of Protobuf.
async fn sent_in_another_spelling(
    Baseline { target, .. }: &Baseline<'_>,
    latest: &Stored,
    requests: &[SentSchema],
) -> Result<Option<Fingerprint>> {
    if !target.may_send || !target.session.quirks().normalizes_like_confluent {
        return Ok(None);
    }
    let connection = &target.session.connection;
    for SentSchema { fingerprint, candidate, references, contract } in requests.iter().rev() {
        let submission = Submission { candidate, references, contract: Some(contract) };
        match connection.lookup(&target.subject, submission, candidate.normalize == Some(true)).await {
            Ok(Lookup::Found(version)) if version == latest.version => return Ok(Some(fingerprint.clone())),
            Err(error) if error.hits_breaker() || error.is_unknown_answer() => return Err(connection.describe(&error)),
            _ => {}
        }
    }
    Ok(None)
}

/// Status has no entry for a version if its answer arrived, or if the status is from before that record.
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
    // An earlier release has stopped here, and an upgrade alone registers nothing.
    if observed.is_stalled_for(Reason::OverwritesForeign) {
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
