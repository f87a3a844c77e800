//! Decides from the states of the known ids whether a registry is safe to write to.
//!
//! A write is unsafe if the registry could give a missing id to another schema. It cannot once its id counter has
//! reached that id.

use super::account::{AccountedId, HighestIssuedIds, IdState};

/// The risk of a write, in ascending order of severity. It has no default, because safety needs proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ReissueRisk {
    Safe,
    /// Ids are gone, but will not be issued again. Only their own messages and Schemas are affected.
    IdsMissing,
    /// An id could not be read, and nothing proves that it will not be issued again.
    Unknown,
    /// An id stands for another schema, or the next write may make one do so.
    Loss,
}

/// Returns the worst danger of any id.
pub fn danger(entries: &[AccountedId<'_>], issued: &HighestIssuedIds) -> ReissueRisk {
    entries.iter().map(|entry| danger_of(entry, issued)).max().unwrap_or(ReissueRisk::Safe)
}

pub fn danger_of(AccountedId { known, state }: &AccountedId<'_>, issued: &HighestIssuedIds) -> ReissueRisk {
    match state {
        IdState::Present | IdState::Deleted | IdState::Unlisted => ReissueRisk::Safe,
        _ if known.only_warns() => ReissueRisk::IdsMissing,
        IdState::Reissued => ReissueRisk::Loss,
        IdState::Missing if issued.covers(known.id) => ReissueRisk::IdsMissing,
        IdState::Missing => ReissueRisk::Loss,
        IdState::Unknown if issued.covers(known.id) => ReissueRisk::Safe,
        IdState::Unknown => ReissueRisk::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::ids::account::account;
    use crate::ids::test_data::{issued, observations};

    /// See [`observations`] for the notation.
    #[rstest]
    #[case::nothing_is_known("", 0, ReissueRisk::Safe)]
    #[case::intact("same same", 2, ReissueRisk::Safe)]
    #[case::wiped("nothing nothing", 0, ReissueRisk::Loss)]
    #[case::rolled_back_by_one_id("same same nothing", 2, ReissueRisk::Loss)]
    #[case::wiped_and_refilled("other other same", 9, ReissueRisk::Loss)]
    #[case::oldest_ids_are_gone("nothing nothing same", 3, ReissueRisk::IdsMissing)]
    #[case::newest_ids_are_purged("same nothing nothing", 3, ReissueRisk::IdsMissing)]
    #[case::counter_fell_after_compaction("same nothing,gone", 1, ReissueRisk::Loss)]
    #[case::newest_id_is_given_up("same nothing,given-up", 1, ReissueRisk::Safe)]
    #[case::newest_id_is_unreadable("same unreadable", 1, ReissueRisk::Unknown)]
    #[case::older_id_is_unreadable("unreadable same", 2, ReissueRisk::Safe)]
    #[case::loss_that_was_outlived("other,outlived nothing,outlived", 1, ReissueRisk::IdsMissing)]
    fn only_an_id_that_may_change_its_meaning_is_a_loss(
        #[case] ids: &str,
        #[case] highest_issued: i64,
        #[case] expected: ReissueRisk,
    ) {
        let issued = issued(highest_issued);
        assert_eq!(danger(&account(&observations(ids), &issued), &issued), expected);
    }
}
