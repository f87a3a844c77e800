//! The work limit for one candidate, across all versions and hints. Counted rather than timed, so results are
//! deterministic.

/// The remaining work budget. A unit is tens of nanoseconds in an optimised build.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Budget {
    left: usize,
}

/// A fraction of a second. A comparison has its own limit, and may overrun this once.
const UNITS: usize = 10_000_000;

impl Default for Budget {
    fn default() -> Budget {
        Budget { left: UNITS }
    }
}

impl Budget {
    /// Charges work.
    pub fn spend(&mut self, units: usize) {
        self.left = self.left.saturating_sub(units);
    }

    /// Whether the budget is exhausted.
    pub fn is_spent(&self) -> bool {
        self.left == 0
    }
}
