//! A size-limited list of advice.

use super::model::Advice;

const MAX_ADVICE: usize = 1_000;
/// The limit on the total size of the advice. Messages repeat user-supplied names, which may be very long.
const MAX_BYTES: usize = 1 << 20;

/// Whether a list may lack entries. Some that a collector counted are filtered out later, so half a limit is suspect.
pub(crate) fn may_be_truncated(all: &[Advice]) -> bool {
    2 * all.len() >= MAX_ADVICE || 2 * all.iter().map(Measured::bytes).sum::<usize>() >= MAX_BYTES
}

/// An entry with a known rendered size.
pub(in crate::compat) trait Measured {
    fn bytes(&self) -> usize;
}

/// A list that drops entries once it reaches its limits.
pub(in crate::compat) struct Collector<T> {
    all: Vec<T>,
    bytes: usize,
}

impl<T: Measured> Collector<T> {
    pub(in crate::compat) fn new() -> Collector<T> {
        Collector { all: Vec::new(), bytes: 0 }
    }

    pub(in crate::compat) fn of(all: impl IntoIterator<Item = T>) -> Collector<T> {
        let mut collected = Collector::new();
        let mut all = all.into_iter();
        while !collected.is_full() {
            match all.next() {
                Some(one) => collected.push(one),
                None => break,
            }
        }
        collected
    }

    pub(in crate::compat) fn is_full(&self) -> bool {
        self.all.len() >= MAX_ADVICE || self.bytes >= MAX_BYTES
    }

    pub(in crate::compat) fn push(&mut self, one: T) {
        if !self.is_full() {
            self.bytes += one.bytes();
            self.all.push(one);
        }
    }

    pub(in crate::compat) fn iter(&self) -> impl Iterator<Item = &T> {
        self.all.iter()
    }

    pub(in crate::compat) fn into_vec(self) -> Vec<T> {
        self.all
    }
}

impl Measured for Advice {
    fn bytes(&self) -> usize {
        let fields: usize = self.misread.iter().flat_map(|misread| &misread.fields).map(String::len).sum();
        self.path.len() + self.message.len() + self.remedy.as_ref().map_or(0, String::len) + fields
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compat::advice::code::Code;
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
