//! Reports the consumers that a Schema's change affects.

use super::details::{Details, MAX_LISTED, cut_off};
use crate::api::{BrokenConsumer, Reason};
use crate::codes::Code;
use crate::findings::Field;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::compare::consumers::UncheckedConsumer;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::reconcile::interface::AffectedConsumer;

/// A finding for each affected consumer. With `is_blocked`, the blocking ones are errors.
pub fn findings(details: Details<'_>, all: &[AffectedConsumer], is_blocked: bool) -> Vec<Diagnostic> {
    let finding = |affected: &AffectedConsumer| {
        let advice = affected.advice(/* is_registered */ false);
        if affected.blocks() && is_blocked {
            let reason = if affected.is_evaluated() { Reason::BreaksConsumers } else { Reason::WaitingForConsumers };
            return Some(Diagnostic::error(reason, advice.message(), details.at(None)));
        }
        (!details.is_acknowledged(&advice)).then(|| Diagnostic::from_warning(&advice, details.at(None)))
    };
    all.iter().take(MAX_LISTED).filter_map(finding).collect()
}

/// A change does not pass if it could break a blocking consumer that was not checked.
pub fn unchecked(details: Details<'_>, all: &[UncheckedConsumer]) -> Vec<Diagnostic> {
    let finding = |UncheckedConsumer { consumer, why, may_block }: &UncheckedConsumer| {
        let message = format!("{} was not checked: {why}", consumer.name());
        match may_block {
            true => Diagnostic::error(Code::NotChecked, message, details.at(None)),
            false => Diagnostic::warning(Code::ConsumerNotChecked, message, details.at(None)),
        }
    };
    all.iter().map(finding).collect()
}

/// The suffix of the Schema's summary. It names the blocking consumers, unless the summary `is_a_rejection` already.
pub fn summary(all: &[AffectedConsumer], is_a_rejection: bool, is_overridden: bool) -> Sentence {
    let blocking: Vec<_> = all.iter().filter(|affected| affected.blocks() && !is_a_rejection).collect();
    let effect = if blocking.iter().all(|affected| affected.is_broken()) { "breaks" } else { "may break" };
    let permitted = if is_overridden { sentence!(", which {} permits", Field::Override) } else { Sentence::default() };
    let of_blocking = match blocking.len() {
        0 => Sentence::default(),
        1 => sentence!("; it {effect} a blocking consumer{permitted}", permitted),
        count => sentence!("; it {effect} {count} blocking consumers{permitted}", permitted),
    };
    of_blocking + &cut_off(all.len(), "consumers")
}

pub fn broken(all: &[AffectedConsumer]) -> Vec<BrokenConsumer> {
    all.iter().filter(|affected| affected.is_listed()).map(AffectedConsumer::status).collect()
}
