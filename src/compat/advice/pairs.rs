//! Compares versions of a history in pairs, with one bound of work for all of them together.

use crate::compat::formats::{self, Parsed};
use crate::compat::model::budget::Effort;
use crate::compat::model::finding::Finding;
use crate::compat::model::profile::{Policy, Profile};

/// By what pairs are compared, and what work is left.
pub(super) struct Pairs<'a> {
    profile: &'a Profile,
    policy: Policy,
    effort: Effort,
}

impl<'a> Pairs<'a> {
    pub(super) fn new(profile: &'a Profile, policy: Policy) -> Pairs<'a> {
        Pairs { profile, policy, effort: Effort::default() }
    }

    /// What breaks between two versions; nothing where that cannot be told.
    pub(super) fn broken(&mut self, reader: &Parsed, writer: &Parsed) -> impl Iterator<Item = Finding> + use<> {
        let all = match self.effort.is_spent() {
            true => Vec::new(),
            false => formats::differences_within(reader, writer, self.profile, self.policy, &mut self.effort)
                .unwrap_or_default(),
        };
        all.into_iter().filter(|one| one.breaks)
    }
}
