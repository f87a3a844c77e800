//! The work limit for one candidate, across all versions and hints. Counted rather than timed, so results are
//! deterministic.

use super::work;

/// The remaining work budget. A unit is tens of nanoseconds in an optimised build.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Budget {
    left: usize,
}

/// The initial budget, worth a fraction of a second. It is checked between comparisons, which have their own limits, so
/// the last one may overrun it.
const UNITS: usize = 10_000_000;

impl Default for Budget {
    fn default() -> Budget {
        Budget { left: UNITS }
    }
}

impl Budget {
    /// Subtracts work from the budget.
    pub fn spend(&mut self, units: usize) {
        work::count(units);
        self.left = self.left.saturating_sub(units);
    }

    /// Leaves nothing for further comparisons.
    pub(crate) fn exhaust(&mut self) {
        self.left = 0;
    }

    /// Whether the budget is exhausted.
    pub fn is_spent(&self) -> bool {
        self.left == 0
    }
}
