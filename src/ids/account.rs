//! Decides what became of each known id.

use std::collections::BTreeMap;

use super::known::{Known, LastSeen};
use super::set::Id;

/// What a registry answers for a known id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Served {
    Same,
    /// Karapace serves the schema of a permanently deleted version. It forgets the id when its topic is compacted.
    SameWithoutVersion,
    /// Apicurio keeps such a schema for a time in its native API. Its counter does not fall afterwards.
    Orphaned,
    OtherSchema,
    Nothing,
    Unreadable,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// It stands for the same schema.
    Present,
    /// It stands for another schema.
    Reissued,
    /// It is gone on purpose, and is forgotten.
    Deleted,
    /// Its versions were deleted permanently, but the registry still serves it.
    Unlisted,
    /// It is gone, and nothing says why.
    Missing,
    /// The registry would not say.
    Unknown,
}

impl State {
    pub fn is_gone(self) -> bool {
        matches!(self, State::Missing | State::Reissued)
    }

    pub fn is_accounted_for(self) -> bool {
        matches!(self, State::Present | State::Deleted | State::Unlisted)
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Observation<'a> {
    pub known: Known<'a>,
    pub served: Served,
    /// Whether a person or a deletion policy has given the id up.
    pub is_given_up: bool,
}

#[derive(Clone, Copy, Debug)]
pub struct Entry<'a> {
    pub known: Known<'a>,
    pub state: State,
}

/// The highest id that each context is proved to have issued. A registry's next id is above it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Issued(pub BTreeMap<String, i64>);

impl Issued {
    pub fn raise(&mut self, id: Id<'_>) {
        let highest = self.0.entry(id.context.to_owned()).or_default();
        *highest = id.number.max(*highest);
    }

    /// Whether the registry will not issue this id again.
    pub fn covers(&self, id: Id<'_>) -> bool {
        self.0.get(id.context).is_some_and(|highest| *highest >= id.number)
    }

    /// Whether the context shows a counter below this id. An empty context shows none.
    pub fn fell_below(&self, id: Id<'_>) -> bool {
        self.0.get(id.context).is_some_and(|highest| *highest < id.number)
    }
}

/// The state of each id, in the order of the observations.
pub fn account<'a>(observations: &[Observation<'a>], issued: &Issued) -> Vec<Entry<'a>> {
    let is_unexplained = |observation: &Observation<'_>| {
        matches!(observation.served, Served::Nothing | Served::OtherSchema) && !observation.is_given_up
    };
    let has_live_id_gone = observations
        .iter()
        .any(|observation| is_unexplained(observation) && observation.known.last_seen == LastSeen::Live);
    // A purge follows a soft delete, takes no live id, and does not lower the counter.
    let is_purged = |known: &Known<'_>| match known.last_seen {
        LastSeen::SoftDeleted => !has_live_id_gone && !issued.fell_below(known.id),
        LastSeen::Unlisted => issued.covers(known.id),
        LastSeen::Live | LastSeen::Gone => false,
    };
    let state = |Observation { known, served, is_given_up }: &Observation<'_>| match served {
        Served::Same => State::Present,
        _ if *is_given_up => State::Deleted,
        Served::SameWithoutVersion => State::Unlisted,
        Served::Orphaned => State::Deleted,
        Served::OtherSchema => State::Reissued,
        Served::Nothing if is_purged(known) => State::Deleted,
        Served::Nothing => State::Missing,
        Served::Unreadable => State::Unknown,
    };
    observations.iter().map(|observation| Entry { known: observation.known, state: state(observation) }).collect()
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::ids::test_data::{issued, observations};

    /// See [`observations`] for the notation.
    #[rstest]
    #[case::present("same", 1, "Present")]
    #[case::reissued("other", 1, "Reissued")]
    #[case::missing("nothing same", 2, "Missing Present")]
    #[case::unreadable("unreadable", 1, "Unknown")]
    #[case::served_without_a_version("unlisted", 1, "Unlisted")]
    #[case::left_behind_by_a_purge("orphaned", 1, "Deleted")]
    #[case::unlisted_id_is_compacted_away("nothing,was-unlisted same", 2, "Deleted Present")]
    #[case::unlisted_id_takes_the_counter_with_it("same nothing,was-unlisted", 1, "Present Missing")]
    #[case::given_up("nothing,given-up other,given-up same,given-up", 3, "Deleted Deleted Present")]
    #[case::purged_after_a_soft_delete("same nothing,soft", 2, "Present Deleted")]
    #[case::purge_that_empties_the_context("nothing,soft", 0, "Deleted")]
    #[case::soft_deleted_id_goes_with_a_live_one("nothing nothing,soft same", 3, "Missing Missing Present")]
    #[case::live_id_had_gone_earlier("nothing,gone nothing,soft same", 3, "Missing Deleted Present")]
    #[case::live_id_was_given_up("nothing,given-up nothing,soft same", 3, "Deleted Deleted Present")]
    #[case::soft_deleted_id_is_rolled_back("same nothing,soft", 1, "Present Missing")]
    #[case::soft_deleted_id_is_reissued("other,soft", 1, "Reissued")]
    fn an_id_is_deleted_only_with_a_reason(#[case] ids: &str, #[case] highest_issued: i64, #[case] expected: &str) {
        let entries = account(&observations(ids), &issued(highest_issued));
        let states: Vec<_> = entries.iter().map(|entry| format!("{:?}", entry.state)).collect();
        assert_eq!(states.join(" "), expected);
    }
}
