//! The step, work and memory limits of one comparison. Counted rather than timed, so results are deterministic.

#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The remaining number of node pairs to compare.
    pub steps: usize,
    /// The remaining work, in properties, values and name bytes examined. A unit takes tens of nanoseconds.
    pub work: usize,
}

/// The step limit while following the registry's traversal order. Real schemas need a few thousand steps. Beyond it,
/// the comparison restarts in the cheaper "frugal" mode.
const STEPS: usize = 150_000;

/// The step limit in "frugal" mode, which memoizes pairs and skips comparisons that cannot change the verdict.
const FRUGAL_STEPS: usize = 3_000_000;

/// The work limit. It allows many passes over a schema of the maximum size.
const WORK: usize = 12_000_000;

/// The step limit for root cause analysis.
const STEPS_OF_PARTS: usize = 10_000;

/// The work limit for root cause analysis.
const WORK_OF_PARTS: usize = 300_000;

/// The cost of one step, in units of the work budget.
const WORK_OF_STEP: usize = 4;

/// The memory limit for findings and memoized pairs, in bytes.
pub const MEMORY: usize = 28 << 20;

impl Limits {
    pub const PLAIN: Limits = Limits { steps: STEPS, work: WORK };

    pub const FRUGAL: Limits = Limits { steps: FRUGAL_STEPS, work: WORK };

    /// The limits for root cause analysis.
    pub const PARTS: Limits = Limits { steps: STEPS_OF_PARTS, work: WORK_OF_PARTS };

    /// The work spent so far.
    pub fn spent_of(self, whole: Limits) -> usize {
        (whole.steps - self.steps) * WORK_OF_STEP + (whole.work - self.work)
    }

    /// Subtracts work from the budget. Exhaustion is detected by the next call of `step`.
    pub fn work(&mut self, work: usize) {
        self.work = self.work.saturating_sub(work);
    }

    pub fn is_spent(&self) -> bool {
        self.steps == 0 || self.work == 0
    }

    /// Charges one step. Returns false if the budget is spent.
    pub fn step(&mut self) -> bool {
        if self.is_spent() {
            return false;
        }
        self.steps -= 1;
        true
    }
}
