//! Reports the consumers that a Schema's change affects.

use super::details::{Details, MAX_LISTED, cut_off};
use crate::api::{BrokenConsumer, Reason};
use crate::codes;
use crate::codes::CONSUMER_NOT_CHECKED;
use crate::gate::compare::consumers::UncheckedConsumer;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::reconcile::interface::AffectedConsumer;

/// A finding for each affected consumer. With `is_blocked`, the blocking ones are errors.
pub fn findings(details: Details<'_>, all: &[AffectedConsumer], is_blocked: bool) -> Vec<Diagnostic> {
    let finding = |affected: &AffectedConsumer| {
        let advice = affected.advice(/* is_registered */ false);
        if affected.blocks() && is_blocked {
            let reason = if affected.is_evaluated() { Reason::BreaksConsumers } else { Reason::WaitingForConsumers };
            return Some(Diagnostic::error(reason, advice.message, details.at(None)));
        }
        (!details.is_acknowledged(&advice)).then(|| Diagnostic::warning(advice.code, advice.message, details.at(None)))
    };
    all.iter().take(MAX_LISTED).filter_map(finding).collect()
}

/// A change does not pass if it could break a blocking consumer that was not checked.
pub fn unchecked(details: Details<'_>, all: &[UncheckedConsumer]) -> Vec<Diagnostic> {
    let finding = |UncheckedConsumer { consumer, why, may_block }: &UncheckedConsumer| {
        let message = format!("{} was not checked: {why}", consumer.name());
        match may_block {
            true => Diagnostic::error(codes::NOT_CHECKED, message, details.at(None)),
            false => Diagnostic::warning(CONSUMER_NOT_CHECKED, message, details.at(None)),
        }
    };
    all.iter().map(finding).collect()
}

/// The suffix of the Schema's summary. It names the blocking consumers, unless the summary `is_a_rejection` already.
pub fn summary(all: &[AffectedConsumer], is_a_rejection: bool, is_overridden: bool) -> String {
    let blocking: Vec<_> = all.iter().filter(|affected| affected.blocks() && !is_a_rejection).collect();
    let effect = if blocking.iter().all(|affected| affected.is_broken()) { "breaks" } else { "may break" };
    let permitted = if is_overridden { ", which spec.override permits" } else { "" };
    let of_blocking = match blocking.len() {
        0 => String::new(),
        1 => format!("; it {effect} a blocking consumer{permitted}"),
        count => format!("; it {effect} {count} blocking consumers{permitted}"),
    };
    of_blocking + &cut_off(all.len(), "consumers")
}

pub fn broken(all: &[AffectedConsumer]) -> Vec<BrokenConsumer> {
    all.iter().filter(|affected| affected.is_listed()).map(AffectedConsumer::status).collect()
}
