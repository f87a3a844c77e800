//! The directions in which a change affects data, regardless of the verdict.

use crate::compat::model::direction::Direction;

/// The readers that may fail on or misread the other schema's data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Breaks {
    /// Readers of the new schema.
    pub(crate) backward: bool,
    /// Readers of the old schema.
    pub(crate) forward: bool,
}

impl Breaks {
    pub(crate) const BOTH: Breaks = Breaks { backward: true, forward: true };
    pub(crate) const NOBODY: Breaks = Breaks { backward: false, forward: false };
    /// Adding a constraint can break readers of the new schema.
    pub(crate) const ADDED: Breaks = Breaks { backward: true, forward: false };
    /// Removing a constraint can break readers of the old schema.
    pub(crate) const REMOVED: Breaks = Breaks { backward: false, forward: true };

    pub(crate) fn has(self, direction: Direction) -> bool {
        match direction {
            Direction::Backward => self.backward,
            Direction::Forward => self.forward,
        }
    }

    pub(crate) fn without(self, others: Breaks) -> Breaks {
        Breaks { backward: self.backward && !others.backward, forward: self.forward && !others.forward }
    }

    pub(crate) fn add(&mut self, others: Breaks) {
        self.backward |= others.backward;
        self.forward |= others.forward;
    }
}

impl From<Direction> for Breaks {
    fn from(direction: Direction) -> Breaks {
        Breaks { backward: direction == Direction::Backward, forward: direction == Direction::Forward }
    }
}
