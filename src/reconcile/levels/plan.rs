//! Decides whether an entry of `spec.levels` may replace a subject's level. Pure.

use crate::api::Level;
use crate::reconcile::RegistryFailure;
use crate::reconcile::bindings::entries::MatchedEntry;
use crate::reconcile::settings::LevelChange;
use crate::reconcile::settings::level::{LevelPlan, plan_level};

/// Why a subject did not get its entry's level. Status shows the variant's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    /// A SubjectConfig sets its level.
    SubjectConfig,
    /// Its level implies the entry's.
    Stricter,
    /// Each of the two levels rejects changes that the other accepts.
    WouldLoosen,
    Unreadable,
    /// An override has not restored its level yet.
    Override,
    /// Another resource may want a stricter level.
    Waiting,
    /// The connection does not write.
    Planned,
    Failed,
}

/// The result for one subject.
#[derive(Clone, Debug, PartialEq)]
pub enum SubjectOutcome {
    /// It has no versions, and so does not count.
    Absent,
    InSync,
    Planned(LevelChange),
    Waiting(RegistryFailure),
    LeftAlone(Cause),
    Failed(RegistryFailure),
}

/// Returns the level that the entry may replace, or why the subject is left alone.
pub fn replaceable(entry: &MatchedEntry, in_force: Option<Level>) -> Result<Level, Cause> {
    let in_force = in_force.ok_or(Cause::Unreadable)?;
    match plan_level(Some(in_force), entry.level, Vec::new) {
        LevelPlan::Keep | LevelPlan::Tighten => Ok(in_force),
        _ if entry.may_loosen => Ok(in_force),
        _ if in_force.implies(entry.level) => Err(Cause::Stricter),
        _ => Err(Cause::WouldLoosen),
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::api::Level::{Backward, BackwardTransitive, Forward, Full, FullTransitive};
    use crate::reconcile::ObjectKey;

    #[rstest]
    #[case::tightens(Some(Backward), false, None)]
    #[case::same(Some(BackwardTransitive), false, None)]
    #[case::stricter(Some(FullTransitive), false, Some(Cause::Stricter))]
    #[case::other_direction(Some(Forward), false, Some(Cause::WouldLoosen))]
    #[case::would_drop_a_direction(Some(Full), false, Some(Cause::WouldLoosen))]
    #[case::loosens_if_asked(Some(FullTransitive), true, None)]
    #[case::unreadable_even_with_loosen(None, true, Some(Cause::Unreadable))]
    fn entry_with_backward_transitive(
        #[case] in_force: Option<Level>,
        #[case] may_loosen: bool,
        #[case] left_alone: Option<Cause>,
    ) {
        let registry = ObjectKey { namespace: String::new(), name: "main".into() };
        let entry = MatchedEntry { registry, index: 0, level: BackwardTransitive, may_loosen };
        assert_eq!(replaceable(&entry, in_force).err(), left_alone);
    }
}
