//! Decides which writes of a Schema go into its status before they are sent, and puts them there.

use crate::api::{SchemaStatus, UnansweredWrite};
use crate::reconcile::Result;
use crate::reconcile::recorder::{Recorder, not_recorded};
use crate::reconcile::schema::observe::equality::linked;
use crate::reconcile::schema::{Observed, SchemaState, Target};
use crate::reconcile::settings::unanswered::is_known_to_status;
use crate::registry::contract::Contract;

/// The entry for a registration of the spec.
pub async fn version_entry(observed: &Observed, target: &Target) -> Result<Option<UnansweredWrite>> {
    let Ok(fingerprint) = &observed.spec.fingerprint else { return Ok(None) };
    // Confluent drops Avro attributes and writes imported type names in full, and a later process no longer has the text.
    let mut form = target.spelling.get().unwrap_or(&target.form).clone().with_contract(Contract::new());
    if target.session.quirks().normalizes_like_confluent {
        form = form.without_dropped_attributes();
    }
    let text = linked(target, form, &target.as_stored()).await?.fingerprint();
    Ok(Some(UnansweredWrite::of_version(fingerprint.as_str(), text.as_str(), &target.session.env.now())))
}

/// The entry for the pending write of the level. None for a new subject, so that a large first apply stays cheap.
pub fn level_entry(before: &SchemaStatus, observed: &Observed, state: &SchemaState) -> Option<UnansweredWrite> {
    let levels = &observed.settings.levels;
    let is_known =
        is_known_to_status(&before.conditions, Some(observed.generation), before.applied_settings, levels.applied?);
    if is_known || levels.is_subject_new || state.is_subject_new {
        return None;
    }
    Some(levels.step.as_ref()?.as_entry(&observed.now))
}

/// Succeeds once status has the first of the `planned` writes.
pub async fn before_sending(
    planned: &[UnansweredWrite],
    before: &SchemaStatus,
    observed: &Observed,
    recorder: &mut Recorder<'_, SchemaStatus>,
    state: &mut SchemaState,
) -> Result<()> {
    // A later process would not trust an entry in a restored status. This reconcile's report replaces that status.
    if recorder.is_active() && observed.provenance.is_restored && !planned.is_empty() {
        return Err(not_recorded());
    }
    let observed_uid = observed.provenance.uid.clone();
    let status_with = |unanswered_writes| SchemaStatus { unanswered_writes, observed_uid, ..before.clone() };
    recorder.record(planned, &state.writes.settings.unanswered, &mut state.written, status_with).await
}
