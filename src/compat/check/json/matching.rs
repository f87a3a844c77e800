//! Maximum bipartite matching of old and new branches, with lazily computed edges.

use std::collections::VecDeque;

/// Returns the new partner of each old branch. Starts from a valid partial matching, and calls the costly `fits` only
/// as needed.
pub fn largest<E>(
    known: Vec<Option<usize>>,
    new_count: usize,
    mut fits: impl FnMut(usize, usize) -> Result<bool, E>,
) -> Result<Vec<Option<usize>>, E> {
    let mut pairs = Pairs { of_new: vec![None; new_count], of_old: known };
    for (old, new) in pairs.of_old.iter().enumerate() {
        if let Some(new) = new {
            pairs.of_new[*new] = Some(old);
        }
    }
    loop {
        // A branch without an augmenting path needs no second visit until the matching changes.
        let mut seen = vec![false; pairs.of_old.len()];
        let mut grew = false;
        for old in 0..pairs.of_old.len() {
            if pairs.of_old[old].is_none() && pairs.of_new.contains(&None) {
                grew |= pairs.add(old, &mut seen, &mut fits)?;
            }
        }
        if !grew {
            return Ok(pairs.of_old);
        }
    }
}

struct Pairs {
    of_old: Vec<Option<usize>>,
    of_new: Vec<Option<usize>>,
}

impl Pairs {
    /// Searches for an augmenting path from an unmatched old branch.
    fn add<E>(
        &mut self,
        start: usize,
        seen: &mut [bool],
        fits: &mut impl FnMut(usize, usize) -> Result<bool, E>,
    ) -> Result<bool, E> {
        // The old branch from which each new one was reached.
        let mut taker = vec![start; self.of_new.len()];
        let mut queue = VecDeque::from([start]);
        seen[start] = true;
        while let Some(old) = queue.pop_front() {
            for new in 0..self.of_new.len() {
                if self.of_new[new].is_none() && fits(old, new)? {
                    self.take(old, new, &taker);
                    return Ok(true);
                }
            }
            for (new, partner) in self.of_new.iter().enumerate() {
                if let Some(partner) = *partner
                    && !seen[partner]
                    && fits(old, new)?
                {
                    seen[partner] = true;
                    taker[new] = old;
                    queue.push_back(partner);
                }
            }
        }
        Ok(false)
    }

    /// Flips the edges along an augmenting path.
    fn take(&mut self, mut old: usize, mut new: usize, taker: &[usize]) {
        loop {
            self.of_new[new] = Some(old);
            match self.of_old[old].replace(new) {
                Some(left) => (old, new) = (taker[left], left),
                None => return,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use super::*;

    /// Compares with brute force on small graphs.
    #[test]
    fn matching_is_as_large_as_brute_force_finds() {
        fn most(rows: &[u32], taken: u32) -> usize {
            let Some((row, rest)) = rows.split_first() else { return 0 };
            let pairs = (0..5).filter(|new| row & !taken & 1 << new != 0).map(|new| 1 + most(rest, taken | 1 << new));
            pairs.chain([most(rest, taken)]).max().unwrap_or_default()
        }
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..2_000 {
            let rows: Vec<u32> = (0..5).map(|_| random.u32(0..32) & random.u32(0..32)).collect();
            let fits = |old: usize, new: usize| Ok::<_, Infallible>(rows[old] & 1 << new != 0);
            let Ok(pairs) = largest(vec![None; 5], 5, fits);
            let mut taken: Vec<usize> = pairs.iter().flatten().copied().collect();
            assert_eq!(taken.len(), most(&rows, 0), "{rows:?}");
            assert!(pairs.iter().zip(&rows).all(|(new, row)| new.is_none_or(|new| row & 1 << new != 0)));
            taken.sort_unstable();
            taken.dedup();
            assert_eq!(taken.len(), most(&rows, 0), "{rows:?}: one is taken twice");
        }
    }

    #[test]
    fn complete_initial_matching_needs_no_comparisons() {
        let fits = |_: usize, _: usize| -> Result<bool, ()> { unreachable!("nothing is free") };
        assert_eq!(largest(vec![Some(1), Some(0)], 2, fits), Ok(vec![Some(1), Some(0)]));
    }
}
