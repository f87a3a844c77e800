//! The consumers in a Schema's status and messages. Pure.

use crate::api::AdviceStatus;
use crate::api::{ConsumersStatus, Reason, SchemaStatus};
use crate::codes::Code;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::reconcile::consumer::impact::AffectedConsumer;
use crate::reconcile::has_reason;
use crate::reconcile::schema::{Observed, Plan};

const MAX_LISTED: usize = 10;
const MAX_ADVICE: usize = 3;
/// The status size limit in bytes. Broken consumers are listed only as far as they fit.
const MAX_STATUS_BYTES: usize = 16 << 10;

/// Builds `status.consumers`. `before` is the status from before this reconcile. `previous` is the same status, but
/// None if it describes another change.
pub fn summary(
    observed: &Observed,
    plan: &Plan,
    before: &SchemaStatus,
    previous: Option<&SchemaStatus>,
) -> Option<ConsumersStatus> {
    let is_registered = matches!(plan, Plan::InSync(_));
    let count = match observed.consumers.count {
        Some(count) => i64::try_from(count).ok()?,
        None => before.consumers.as_ref()?.count,
    };
    let summary = match &observed.consumers.verdicts {
        Some(verdicts) => {
            let broken = || verdicts.affected.iter().filter(|affected| affected.is_listed());
            ConsumersStatus {
                broken: broken().take(MAX_LISTED).map(AffectedConsumer::status).collect(),
                broken_count: i64::try_from(broken().count()).ok().filter(|count| *count > 0),
                count,
            }
        }
        None => {
            // The consumers were not checked, as during an outage or after an invalid edit. Those that hold the change
            // stay listed until a check clears them.
            let keeps_hold = observed.consumers.has_recorded_hold && !is_registered;
            let describes_change = previous.is_some() && count > 0;
            let kept = if keeps_hold || describes_change { before.consumers.clone() } else { None };
            ConsumersStatus { count, ..kept.unwrap_or_default() }
        }
    };
    Some(summary).filter(|summary| *summary != ConsumersStatus::default())
}

/// Drops listed consumers until the status fits its size limit. The count is unchanged.
pub fn within_limit(mut status: SchemaStatus) -> SchemaStatus {
    while status.consumers.as_ref().is_some_and(|consumers| !consumers.broken.is_empty()) && is_too_large(&status) {
        if let Some(consumers) = &mut status.consumers {
            consumers.broken.pop();
        }
    }
    status
}

fn is_too_large(status: &SchemaStatus) -> bool {
    serde_json::to_vec(status).is_ok_and(|json| json.len() > MAX_STATUS_BYTES)
}

/// The advice on affected consumers that do not block the change. `is_unacknowledged` is false for acknowledged advice.
pub fn advice(
    observed: &Observed,
    plan: &Plan,
    previous: Option<&SchemaStatus>,
    is_unacknowledged: impl Fn(&Warning) -> bool,
) -> Vec<Warning> {
    if observed.consumers.count == Some(0) {
        return Vec::new();
    }
    let Some(verdicts) = &observed.consumers.verdicts else {
        // The consumers were not checked again, so the previous advice still applies.
        let earlier = previous.iter().flat_map(|status| Warning::recorded(&status.advice));
        return earlier.filter(|advice| advice.code.is_about_consumers() && is_unacknowledged(advice)).collect();
    };

    let is_registered = matches!(plan, Plan::InSync(_));
    let not_blocking = verdicts.affected.iter().filter(|affected| is_registered || !affected.blocks());
    not_blocking.map(|affected| affected.advice(is_registered)).filter(is_unacknowledged).take(MAX_ADVICE).collect()
}

/// Whether a status reports that consumers hold a change.
pub fn is_held(status: &SchemaStatus) -> bool {
    has_reason(&status.conditions, Reason::BreaksConsumers)
        || has_reason(&status.conditions, Reason::WaitingForConsumers)
}

/// Whether a status mentions a particular consumer, and so may be outdated when that consumer changes.
pub fn names_consumers(status: &SchemaStatus) -> bool {
    status.consumers.as_ref().is_some_and(|consumers| consumers.broken_count.is_some())
        || status.advice.iter().filter_map(AdviceStatus::code).any(Code::is_about_consumers)
}

/// The first of these consumers with the remedy, and the number of others.
pub fn first_of<'a>(mut all: impl Iterator<Item = &'a AffectedConsumer>, is_registered: bool) -> Option<Sentence> {
    let first = all.next()?.message(is_registered);
    Some(match all.count() {
        0 => first,
        1 => sentence!("{first} (and 1 more consumer; see status.consumers)", first),
        more => sentence!("{first} (and {more} more consumers; see status.consumers)", first),
    })
}
