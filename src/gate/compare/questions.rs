//! What `check` asks the author of a change, although the operator would register it.
//!
//! Only a change's own base shows that a removal and an addition belong together, and which lines were written for it.

use super::engine::{Occasion, SchemaReview};
use crate::api::Acknowledgement;
use crate::compat::advice::Loss;
use crate::reconcile::interface::Evaluation;

impl SchemaReview<'_> {
    pub(super) fn asks_questions(&self) -> bool {
        self.assumptions.occasion == Occasion::Review && self.is_registered() && !self.is_disposable()
    }

    /// The replaced fields that no line answers, and the losses that only a line for an earlier loss would pass.
    pub(super) fn open_questions(&self, evaluation: &Evaluation) -> Vec<Loss> {
        if !self.asks_questions() {
            return Vec::new();
        }
        let in_base = self.predecessor().and_then(|old| old.resource.schema()).map(|old| &old.spec.acknowledge[..]);
        let lines = Lines { now: &self.schema.spec.acknowledge, in_base: in_base.unwrap_or_default() };
        let accepted = evaluation.losses.iter().filter(|loss| lines.passing(loss).next().is_some());
        accepted.chain(&evaluation.questions).filter(|loss| !lines.answer(loss)).cloned().collect()
    }
}

struct Lines<'a> {
    now: &'a [Acknowledgement],
    in_base: &'a [Acknowledgement],
}

impl Lines<'_> {
    fn passing(&self, loss: &Loss) -> impl Iterator<Item = &Acknowledgement> {
        self.now.iter().filter(|line| loss.is_passed_by(line.code(), line.path.as_deref()))
    }

    /// A line without a hash accepts every loss of its field. If the base has it, it was written for another one.
    fn answer(&self, loss: &Loss) -> bool {
        let is_in_base =
            |line: &Acknowledgement| self.in_base.iter().any(|old| old.code == line.code && old.path == line.path);
        self.passing(loss).any(|line| !(loss.is_named_without_hash(line.path.as_deref()) && is_in_base(line)))
    }
}
