//! The directions in which a change affects data, regardless of the verdict.

use crate::compat::model::direction::Direction;

/// The readers that may fail on or misread the other schema's data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::compat) struct Breaks {
    /// Readers of the new schema.
    pub(in crate::compat) backward: bool,
    /// Readers of the old schema.
    pub(in crate::compat) forward: bool,
}

impl Breaks {
    pub(in crate::compat) const BOTH: Breaks = Breaks { backward: true, forward: true };
    pub(in crate::compat) const NOBODY: Breaks = Breaks { backward: false, forward: false };
    /// Adding a constraint can break readers of the new schema.
    pub(in crate::compat) const ADDED: Breaks = Breaks { backward: true, forward: false };
    /// Removing a constraint can break readers of the old schema.
    pub(in crate::compat) const REMOVED: Breaks = Breaks { backward: false, forward: true };

    pub(in crate::compat) fn has(self, direction: Direction) -> bool {
        match direction {
            Direction::Backward => self.backward,
            Direction::Forward => self.forward,
        }
    }

    pub(super) fn without(self, others: Breaks) -> Breaks {
        Breaks { backward: self.backward && !others.backward, forward: self.forward && !others.forward }
    }

    pub(in crate::compat) fn add(&mut self, others: Breaks) {
        self.backward |= others.backward;
        self.forward |= others.forward;
    }
}

impl From<Direction> for Breaks {
    fn from(direction: Direction) -> Breaks {
        Breaks { backward: direction == Direction::Backward, forward: direction == Direction::Forward }
    }
}
