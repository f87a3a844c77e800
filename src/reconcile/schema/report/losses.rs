//! The messages about a change that loses data. Pure.

use super::verdicts::how_to_override;
use crate::api::AdviceStatus;
use crate::compat::advice::Loss;
use crate::reconcile::common::conditions::{MAX_CAUSE_AND_REMEDY, MAX_MESSAGE, brief};
use crate::reconcile::one_line;
use crate::reconcile::schema::Observed;

/// With more losses than this, one override is offered for all of them.
pub const MAX_ACKNOWLEDGED: usize = 5;

/// The message of Ready: the first loss, the edit that avoids it, and the line that accepts all of them.
pub fn rejection(observed: &Observed) -> String {
    let mut losses = observed.losses();
    let Some(first) = losses.next() else { return String::new() };
    let remedy = first.remedy.as_ref().map(|remedy| format!("; {}", one_line(remedy, MAX_CAUSE_AND_REMEDY / 2)));
    let more = match losses.count() {
        0 => String::new(),
        count => format!(" (and {count} more in status.advice)"),
    };
    brief(&format!("rejected: {}", first.message), &(remedy.unwrap_or_default() + &more)) + &way_through(observed)
}

fn way_through(observed: &Observed) -> String {
    let mut entries = Vec::new();
    let mut room = MAX_MESSAGE - MAX_CAUSE_AND_REMEDY - 100;
    for entry in observed.losses().take(MAX_ACKNOWLEDGED).map(|loss| format!("{{{}}}", loss.acknowledgement())) {
        let Some(left) = room.checked_sub(entry.len() + 2) else { break };
        room = left;
        entries.push(entry);
    }
    if observed.losses().count() > entries.len() && observed.settings.override_unavailable.is_none() {
        return how_to_override(observed);
    }
    let entries = entries.join(", ");
    if observed.acknowledged.is_empty() {
        format!("; to register it anyway, add to spec: acknowledge: [{entries}]")
    } else {
        format!("; to register it anyway, add to the list spec.acknowledge: {entries}")
    }
}

/// A loss as an entry of `status.advice`.
pub fn status_of(loss: &Loss) -> AdviceStatus {
    AdviceStatus { code: loss.code.to_string(), message: one_line(&loss.line(), 500), path: Some(loss.path.clone()) }
}

/// The event for each entry of `spec.acknowledge` that has let the registered version pass.
pub fn accepted(observed: &Observed) -> Vec<String> {
    let (Some(evaluation), Some(latest)) = (&observed.judged, observed.latest()) else { return Vec::new() };
    let mut notes = Vec::new();
    for entry in &observed.acknowledged {
        let path = entry.path.as_deref();
        // If the version was read back in a later reconcile, its findings are only advice.
        let is_used = evaluation.losses.iter().any(|loss| loss.is_passed_by(&entry.code, path))
            || evaluation.advice.iter().any(|advice| advice.is_named_by(&entry.code, path));
        if is_used {
            let (version, path) = (latest.version, path.unwrap_or_default());
            notes.push(format!(
                "registered version {version} with the acknowledged loss {} of {path}: {}",
                entry.code, entry.reason
            ));
        }
    }
    notes
}
