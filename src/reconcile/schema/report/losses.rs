//! The messages about a change that loses data. Pure.

use super::verdicts::how_to_override;
use crate::compat::advice::Loss;
use crate::findings::Phrase;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::render;
use crate::findings::sentence;
use crate::reconcile::common::conditions::{MAX_CAUSE_AND_REMEDY, MAX_MESSAGE, brief};
use crate::reconcile::schema::Observed;

/// With more losses than this, one override is offered for all of them.
pub const MAX_ACKNOWLEDGED: usize = 5;

/// The message of Ready: the first loss, the edit that avoids it, and the line that accepts all of them.
pub fn rejection(observed: &Observed) -> Sentence {
    let mut losses = observed.losses();
    let Some(first) = losses.next() else { return Sentence::default() };
    let remedy =
        first.remedy.as_ref().map(|remedy| sentence!("; {}", remedy.to_sentence().shortened(MAX_CAUSE_AND_REMEDY / 2)));
    let more = match losses.count() {
        0 => String::new(),
        count => format!(" (and {count} more in status.advice)"),
    };
    brief(sentence!("rejected: {}", first.message), remedy.unwrap_or_default() + more) + way_through(observed)
}

fn way_through(observed: &Observed) -> Sentence {
    let mut lines = Vec::new();
    let mut room = MAX_MESSAGE - MAX_CAUSE_AND_REMEDY - 100;
    for line in observed.losses().take(MAX_ACKNOWLEDGED).map(Loss::acknowledgement) {
        let Some(left) = room.checked_sub(render::acknowledgement(&line).len() + 2) else { break };
        room = left;
        lines.push(line);
    }
    if observed.losses().count() > lines.len() && observed.settings.override_unavailable.is_none() {
        return how_to_override(observed);
    }
    sentence!("; {}", Remedy::AcknowledgeLosses { lines, has_list: !observed.acknowledged.is_empty() })
}

/// The event for each entry of `spec.acknowledge` that has let the registered version pass.
pub fn accepted(observed: &Observed) -> Vec<String> {
    let (Some(evaluation), Some(latest)) = (&observed.judged, observed.latest()) else { return Vec::new() };
    let mut notes = Vec::new();
    for entry in &observed.acknowledged {
        let path = entry.path.as_deref();
        // If the version was read back in a later reconcile, its findings are only advice.
        let is_used = evaluation.losses.iter().any(|loss| loss.is_passed_by(entry.code(), path))
            || evaluation.advice.iter().any(|advice| advice.is_named_by(entry.code(), path));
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
