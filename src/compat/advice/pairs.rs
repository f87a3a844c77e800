//! Compares pairs of versions under one shared work budget.

use crate::compat::formats::{self, Parsed};
use crate::compat::model::budget::Budget;
use crate::compat::model::finding::Finding;
use crate::compat::model::profile::{Policy, Profile};

pub(super) struct Pairs<'a> {
    profile: &'a Profile,
    policy: Policy,
    budget: Budget,
}

impl<'a> Pairs<'a> {
    pub(super) fn new(profile: &'a Profile, policy: Policy) -> Pairs<'a> {
        Pairs { profile, policy, budget: Budget::default() }
    }

    /// The breaking findings between two versions. Empty if the comparison fails.
    pub(super) fn broken(&mut self, reader: &Parsed, writer: &Parsed) -> impl Iterator<Item = Finding> + use<> {
        let all = match self.budget.is_spent() {
            true => Vec::new(),
            false => formats::differences_within(reader, writer, self.profile, self.policy, &mut self.budget)
                .unwrap_or_default(),
        };
        all.into_iter().filter(|one| one.breaks)
    }
}
