//! A size-limited list of advice. Losses have a limit of their own, so that warnings cannot displace one.

use super::model::{Advice, Found};
use crate::findings::Remedy;

const MAX_ADVICE: usize = 1_000;
/// The limit on the total size of the advice. Messages repeat user-supplied names, which may be very long.
const MAX_BYTES: usize = 1 << 20;
/// The limit on the warnings that are built and dropped while the search for losses goes on.
const MAX_DROPPED_BYTES: usize = 64 << 20;

/// Whether a list may lack entries. Some that a collector counted are filtered out later, so half a limit is suspect.
pub(crate) fn may_be_truncated(all: &[Advice]) -> bool {
    2 * all.len() >= MAX_ADVICE || 2 * all.iter().map(Measured::bytes).sum::<usize>() >= MAX_BYTES
}

/// An entry with a known rendered size.
pub(in crate::compat) trait Measured {
    fn bytes(&self) -> usize;
    fn may_be_loss(&self) -> bool;
}

/// A list that drops entries once it reaches its limits.
pub(in crate::compat) struct Collector<T> {
    all: Vec<T>,
    warnings: Usage,
    losses: Usage,
    dropped_bytes: usize,
}

#[derive(Default)]
struct Usage {
    count: usize,
    bytes: usize,
}

impl Usage {
    fn is_full(&self) -> bool {
        self.count >= MAX_ADVICE || self.bytes >= MAX_BYTES
    }
}

impl<T: Measured> Collector<T> {
    pub(in crate::compat) fn new() -> Collector<T> {
        Collector { all: Vec::new(), warnings: Usage::default(), losses: Usage::default(), dropped_bytes: 0 }
    }

    pub(in crate::compat) fn of(all: impl IntoIterator<Item = T>) -> Collector<T> {
        let mut collected = Collector::new();
        let mut all = all.into_iter();
        while !collected.is_exhausted()
            && let Some(one) = all.next()
        {
            collected.push(one);
        }
        collected
    }

    /// Whether no more warnings fit.
    pub(in crate::compat) fn is_full(&self) -> bool {
        self.warnings.is_full()
    }

    /// Whether a search for losses has to end, and so may miss one.
    pub(in crate::compat) fn is_exhausted(&self) -> bool {
        self.losses.is_full() || self.dropped_bytes >= MAX_DROPPED_BYTES
    }

    pub(in crate::compat) fn push(&mut self, one: T) {
        let usage = if one.may_be_loss() { &mut self.losses } else { &mut self.warnings };
        if usage.is_full() {
            self.dropped_bytes += one.bytes();
            return;
        }
        usage.count += 1;
        usage.bytes += one.bytes();
        self.all.push(one);
    }

    pub(in crate::compat) fn iter(&self) -> impl Iterator<Item = &T> {
        self.all.iter()
    }

    pub(in crate::compat) fn into_vec(self) -> Vec<T> {
        self.all
    }
}

impl Collector<Advice> {
    /// `is_cut` says whether the search has reached another limit.
    pub(in crate::compat) fn into_found(self, is_cut: bool) -> Found {
        Found { is_cut: is_cut || self.is_exhausted(), advice: self.all }
    }
}

impl Measured for Advice {
    fn bytes(&self) -> usize {
        let fields: usize = self.misread.iter().flat_map(|misread| &misread.fields).map(String::len).sum();
        self.path.len() + self.message.size() + self.remedy.as_ref().map_or(0, Remedy::size) + fields
    }

    fn may_be_loss(&self) -> bool {
        self.misreads()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codes::Code;
    use crate::compat::advice::messages::advice;

    fn reported(count: usize, bytes: usize) -> usize {
        Collector::of((0..count).map(|_| advice(Code::Renamed, "", "m".repeat(bytes), ""))).into_vec().len()
    }

    #[test]
    fn collector_limits_both_the_count_and_the_total_size() {
        assert_eq!((reported(999, 100), reported(2_000, 100)), (999, 1_000));
        assert_eq!((reported(4, 200_000), reported(1_000, 200_000)), (4, 6));
    }
}
