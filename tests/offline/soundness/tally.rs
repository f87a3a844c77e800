//! Coverage counters for the soundness tests.

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::soundness::verdict::Spot;

/// Counts over all pairs of one format.
#[derive(Default)]
pub struct Tally {
    counts: RefCell<Counts>,
}

#[derive(Default)]
struct Counts {
    /// Pairs with a compatible verdict.
    readable: u32,
    /// The number of values that were written and read back.
    values: u32,
    /// Known cases of wrongly accepted changes, counted by name.
    excused: BTreeMap<&'static str, u32>,
    /// Skipped pairs, by reason.
    unused: BTreeMap<&'static str, u32>,
}

impl Tally {
    /// Counts a compatible pair and its decoded values.
    pub fn readable(&self, values: u32) {
        let mut counts = self.counts.borrow_mut();
        counts.readable += 1;
        counts.values += values;
    }

    /// Counts a wrongly accepted change that has a known cause and is covered by advice.
    pub fn excused(&self, spot: Spot) {
        *self.counts.borrow_mut().excused.entry(spot.name).or_default() += 1;
    }

    /// Counts a skipped pair.
    pub fn skip(&self, why: &'static str) -> Result<(), String> {
        *self.counts.borrow_mut().unused.entry(why).or_default() += 1;
        Ok(())
    }

    /// Prints the counts and asserts minimum coverage.
    pub fn report(&self, what: &str, at_least: u32) {
        let counts = self.counts.borrow();
        let Counts { readable, values, excused, unused } = &*counts;
        println!("{what}: {readable} compatible pairs, {values} values; known registry gaps: {excused:?}");
        println!("{what}: skipped pairs: {unused:?}");
        // Most skipped pairs are simply incompatible, as are about three quarters of the recorded Avro cases.
        let skipped: u32 = unused.values().sum();
        assert!(skipped <= 4 * *readable, "{what}: {skipped} pairs were skipped and only {readable} tested");
        assert!(*values >= at_least, "{what}: only {values} values were tried");
    }
}
