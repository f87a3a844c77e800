//! Decides from the states of the known ids whether a registry is safe to write to.
//!
//! A schema id is *known* if a Schema's status or a backup records it. A write is unsafe if the registry could give
//! such an id to another schema. It cannot if `issued` *covers* the id: its id counter has already reached it.

use super::account::{Entry, Issued, State};

/// The risk of a write, in ascending order of severity. It has no default, because safety needs proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Danger {
    Safe,
    /// Ids are gone, but will not be issued again. Only their own messages and Schemas are affected.
    IdsMissing,
    /// An id could not be read, and nothing proves that it will not be issued again.
    Unknown,
    /// An id stands for another schema, or the next write may make one do so.
    Loss,
}

/// Returns the worst danger of any id.
pub fn danger(entries: &[Entry<'_>], issued: &Issued) -> Danger {
    entries.iter().map(|entry| danger_of(entry, issued)).max().unwrap_or(Danger::Safe)
}

pub fn danger_of(Entry { known, state }: &Entry<'_>, issued: &Issued) -> Danger {
    match state {
        State::Present | State::Deleted | State::Unlisted => Danger::Safe,
        _ if known.only_warns() => Danger::IdsMissing,
        State::Reissued => Danger::Loss,
        State::Missing if issued.covers(known.id) => Danger::IdsMissing,
        State::Missing => Danger::Loss,
        State::Unknown if issued.covers(known.id) => Danger::Safe,
        State::Unknown => Danger::Unknown,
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
    #[case::nothing_is_known("", 0, Danger::Safe)]
    #[case::intact("same same", 2, Danger::Safe)]
    #[case::wiped("nothing nothing", 0, Danger::Loss)]
    #[case::rolled_back_by_one_id("same same nothing", 2, Danger::Loss)]
    #[case::wiped_and_refilled("other other same", 9, Danger::Loss)]
    #[case::oldest_ids_are_gone("nothing nothing same", 3, Danger::IdsMissing)]
    #[case::newest_ids_are_purged("same nothing nothing", 3, Danger::IdsMissing)]
    #[case::counter_fell_after_compaction("same nothing,gone", 1, Danger::Loss)]
    #[case::newest_id_is_given_up("same nothing,given-up", 1, Danger::Safe)]
    #[case::newest_id_is_unreadable("same unreadable", 1, Danger::Unknown)]
    #[case::older_id_is_unreadable("unreadable same", 2, Danger::Safe)]
    #[case::loss_that_was_outlived("other,outlived nothing,outlived", 1, Danger::IdsMissing)]
    fn only_an_id_that_may_change_its_meaning_is_a_loss(
        #[case] ids: &str,
        #[case] highest_issued: i64,
        #[case] expected: Danger,
    ) {
        let issued = issued(highest_issued);
        assert_eq!(danger(&account(&observations(ids), &issued), &issued), expected);
    }
}
