//! The ancestry of HEAD's commits. Pure.
//!
//! A commit's *position* is its index in the order of merging: the commits of a branch come just before their merge.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};

pub struct CommitGraph {
    positions: HashMap<String, usize>,
    parents: Vec<Vec<usize>>,
    first_parents: HashSet<usize>,
    /// For each commit that was asked about, whether it contains each earlier position.
    contained: RefCell<HashMap<usize, Vec<bool>>>,
}

impl CommitGraph {
    /// Parses the output of `git rev-list --parents HEAD`.
    pub fn parse(listing: &str) -> CommitGraph {
        let parents_of: HashMap<_, _> = listing.lines().filter_map(|line| line.split_once(' ')).collect();
        let mut positions = HashMap::new();
        let mut parents: Vec<Vec<usize>> = Vec::new();
        let mut path = Vec::from_iter(listing.split_whitespace().next());
        while let Some(&commit) = path.last() {
            let own = parents_of.get(commit).copied().unwrap_or_default().split_whitespace();
            if let Some(unvisited) = own.clone().find(|parent| !positions.contains_key(*parent)) {
                path.push(unvisited);
            } else {
                positions.insert(commit.to_owned(), parents.len());
                parents.push(own.map(|parent| positions[parent]).collect());
                path.pop();
            }
        }
        let first_parents =
            std::iter::successors(parents.len().checked_sub(1), |commit| parents[*commit].first().copied()).collect();
        CommitGraph { positions, parents, first_parents, contained: RefCell::default() }
    }

    /// None if HEAD does not contain the commit.
    pub fn position(&self, hash: &str) -> Option<usize> {
        self.positions.get(hash).copied()
    }

    pub fn is_first_parent(&self, commit: usize) -> bool {
        self.first_parents.contains(&commit)
    }

    /// Whether `commit` is `tip` or one of its ancestors.
    pub fn contains(&self, tip: usize, commit: usize) -> bool {
        if commit > tip || self.is_first_parent(tip) {
            return commit <= tip;
        }
        self.contained.borrow_mut().entry(tip).or_insert_with(|| self.ancestors(tip))[commit]
    }

    fn ancestors(&self, tip: usize) -> Vec<bool> {
        let mut contained = vec![false; tip];
        contained.push(true);
        for commit in (0..=tip).rev() {
            if contained[commit] {
                self.parents[commit].iter().for_each(|parent| contained[*parent] = true);
            }
        }
        contained
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn branch_comes_just_before_its_merge_whatever_its_age() {
        let graph = CommitGraph::parse("merge main fix\nmain root\nfix root\nroot");
        assert_eq!(["root", "main", "fix", "merge"].map(|hash| graph.position(hash)), [0, 1, 2, 3].map(Some));
        assert_eq!([0, 1, 2, 3].map(|commit| graph.contains(2, commit)), [true, false, true, false]);
        assert!(graph.contains(3, 2) && !graph.is_first_parent(2));
    }
}
