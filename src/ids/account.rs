//! Decides what became of each known id, given what the registry serves for it.
//!
//! An id that is gone counts as deleted on purpose only if something explains it. Otherwise it is missing.

use std::collections::BTreeMap;

use super::known::{IdRecord, LastSeen};
use super::set::Id;

/// What a registry answers for a known id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdAnswer {
    /// The recorded schema.
    Same,
    /// Karapace serves the schema of a permanently deleted version. It forgets the id when its topic is compacted.
    SameWithoutVersion,
    /// Apicurio keeps such a schema for a time in its native API. Its counter does not fall afterwards.
    Orphaned,
    OtherSchema,
    /// Another text, which may be the registry's spelling of the recorded one. [`super::respelled::settle`] decides.
    MayBeRespelled,
    /// The id is not found.
    Nothing,
    /// There is no answer, for example because the account may not read the subject.
    Unreadable,
}

/// What became of a known id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdState {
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
    /// It could not be read.
    Unknown,
}

impl IdState {
    pub fn is_gone(self) -> bool {
        matches!(self, IdState::Missing | IdState::Reissued)
    }

    pub fn is_accounted_for(self) -> bool {
        matches!(self, IdState::Present | IdState::Deleted | IdState::Unlisted)
    }
}

/// A known id and the registry's answer for it: the input of [`account`].
#[derive(Clone, Copy, Debug)]
pub struct Observation<'a> {
    pub known: IdRecord<'a>,
    pub served: IdAnswer,
    /// Whether a user or a deletion policy has declared the id deleted on purpose.
    pub is_given_up: bool,
    /// Whether `spec.transientSubjects` matches all subjects of the id.
    pub is_transient: bool,
}

/// A known id and its state: the output of [`account`].
#[derive(Clone, Copy, Debug)]
pub struct AccountedId<'a> {
    pub known: IdRecord<'a>,
    pub state: IdState,
}

/// The highest id that each context is proved to have issued. A registry's next id is above it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct HighestIssuedIds(pub BTreeMap<String, i64>);

impl HighestIssuedIds {
    /// Records that this id has been issued.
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

/// Returns the state of each id, in the order of the observations.
pub fn account<'a>(observations: &[Observation<'a>], issued: &HighestIssuedIds) -> Vec<AccountedId<'a>> {
    let has_live_id_gone = observations.iter().any(|observation| is_gone(observation, issued, LastSeen::Live));
    let has_missing_id = observations.iter().any(|observation| is_gone(observation, issued, LastSeen::Gone));
    let entry = |observation: &Observation<'a>| {
        // An application does not purge an ordinary id, so whatever took that one has taken the transient ones too.
        let went_with_others = has_live_id_gone || (has_missing_id && observation.known.last_seen == LastSeen::Gone);
        let observation = Observation { is_transient: observation.is_transient && !went_with_others, ..*observation };
        AccountedId { known: observation.known, state: state_of(&observation, issued, has_live_id_gone) }
    };
    observations.iter().map(entry).collect()
}

/// Whether an id that was `last_seen` in this state is gone or reissued, although nobody gave it up.
fn is_gone(observation: &Observation<'_>, issued: &HighestIssuedIds, last_seen: LastSeen) -> bool {
    let is_gone = matches!(observation.served, IdAnswer::Nothing | IdAnswer::OtherSchema);
    let may_go = observation.is_given_up || is_cleaned_up(observation, issued);
    is_gone && !may_go && observation.known.last_seen == last_seen
}

/// Whether an application has purged a transient subject. A wipe or a rollback would have lowered the counter too.
fn is_cleaned_up(observation: &Observation<'_>, issued: &HighestIssuedIds) -> bool {
    match observation.served {
        IdAnswer::Nothing => observation.is_transient && issued.covers(observation.known.id),
        IdAnswer::SameWithoutVersion => observation.is_transient,
        _ => false,
    }
}

fn state_of(observation: &Observation<'_>, issued: &HighestIssuedIds, has_live_id_gone: bool) -> IdState {
    match observation.served {
        IdAnswer::Same => IdState::Present,
        _ if observation.is_given_up || is_cleaned_up(observation, issued) => IdState::Deleted,
        IdAnswer::SameWithoutVersion => IdState::Unlisted,
        IdAnswer::Orphaned => IdState::Deleted,
        IdAnswer::OtherSchema => IdState::Reissued,
        IdAnswer::Nothing if is_purged(&observation.known, issued, has_live_id_gone) => IdState::Deleted,
        IdAnswer::Nothing => IdState::Missing,
        IdAnswer::Unreadable | IdAnswer::MayBeRespelled => IdState::Unknown,
    }
}

/// Whether a permanent delete explains why an id is gone. Unlike a data loss, such a delete follows a soft delete,
/// removes no live id, and does not lower the counter.
fn is_purged(known: &IdRecord<'_>, issued: &HighestIssuedIds, has_live_id_gone: bool) -> bool {
    match known.last_seen {
        LastSeen::SoftDeleted => !has_live_id_gone && !issued.fell_below(known.id),
        LastSeen::Unlisted => issued.covers(known.id),
        LastSeen::Live | LastSeen::Gone => false,
    }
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
    #[case::transient_is_purged("same nothing,transient unlisted,transient", 3, "Present Deleted Deleted")]
    #[case::transient_is_declared_afterwards("same nothing,gone,transient", 2, "Present Deleted")]
    #[case::transient_goes_with_a_live_id("nothing nothing,transient same", 3, "Missing Missing Present")]
    #[case::both_stay_missing("nothing,gone nothing,gone,transient same", 3, "Missing Missing Present")]
    #[case::transient_is_purged_after_another_loss("nothing,gone nothing,transient same", 3, "Missing Deleted Present")]
    #[case::transient_is_rolled_back("same nothing,transient", 1, "Present Missing")]
    #[case::transient_is_wiped("nothing,transient nothing,soft", 0, "Missing Missing")]
    #[case::transient_is_reissued("other,transient", 1, "Reissued")]
    fn an_id_is_deleted_only_with_a_reason(#[case] ids: &str, #[case] highest_issued: i64, #[case] expected: &str) {
        let entries = account(&observations(ids), &issued(highest_issued));
        let states: Vec<_> = entries.iter().map(|entry| format!("{:?}", entry.state)).collect();
        assert_eq!(states.join(" "), expected);
    }
}
