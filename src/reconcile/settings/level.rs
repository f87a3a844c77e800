//! Plans a change of a level, whichever resource asks for it. Pure.

use crate::api::Level;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LevelChange {
    pub from: Level,
    pub to: Level,
    /// Whether `from` is inherited, and not the scope's own.
    pub was_inherited: bool,
}

impl LevelChange {
    pub fn is_loosening(self) -> bool {
        !self.to.implies(self.from)
    }

    /// Whether it deserves a warning. A new subject has no readers to lose, so it may take another direction than the
    /// inherited one, such as FORWARD instead of BACKWARD.
    pub fn needs_warning(self, is_new_subject: bool) -> bool {
        let only_turns = is_new_subject && self.was_inherited && !self.from.implies(self.to);
        self.is_loosening() && !only_turns
    }

    /// The warning for a reset whose earlier level is unknown. None if that cannot have been stricter.
    pub(crate) fn warning_without_record(self, scope: &str) -> Option<String> {
        let LevelChange { from, to, .. } = self;
        (from != to && to != Level::FullTransitive).then(|| {
            format!(
                "the level {from} is no longer declared, so {scope} gets {to}; its level before {from} is not \
                 recorded, so declare that if it was stricter"
            )
        })
    }
}

/// What a dry run says about writing a level. `scope` is empty, or starts with " of".
pub fn describe_planned(level: Level, change: Option<LevelChange>, scope: &str) -> String {
    match change {
        Some(LevelChange { from, was_inherited: true, .. }) if from == level => {
            format!("would pin the level{scope} at {level}, which it only inherits so far")
        }
        _ => format!("would set the level{scope} to {level}{}", note_on_loosening(change)),
    }
}

/// What follows the name of a looser level. Empty for any other.
pub fn note_on_loosening(change: Option<LevelChange>) -> String {
    let looser = change.filter(|change| change.is_loosening());
    looser.map(|change| format!(", which accepts changes that {} rejects", change.from)).unwrap_or_default()
}

/// As in a diff.
impl std::fmt::Display for LevelChange {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match (self.from == self.to, self.was_inherited) {
            (false, _) => write!(f, "{} -> {}", self.from, self.to),
            (true, true) => write!(f, "inherited -> {}", self.to),
            (true, false) => f.write_str("the copies of inherited settings"),
        }
    }
}

/// How many subjects a message names. The note of an event has at most 1 kB.
const MAX_NAMED: usize = 5;

/// Lists subjects with their old and new levels. None if there are none.
pub fn list_changes(changes: &[(String, LevelChange)]) -> Option<String> {
    let describe =
        |(subject, change): &(String, LevelChange)| format!("{subject:?} from {} to {}", change.from, change.to);
    let named = changes.iter().take(MAX_NAMED).map(describe).collect::<Vec<_>>().join(", ");
    match changes.len() {
        0 => None,
        1 => Some(format!("subject {named}")),
        count @ ..=MAX_NAMED => Some(format!("{count} subjects: {named}")),
        count => Some(format!("{count} subjects, such as {named}")),
    }
}

/// Like [`list_changes`], for the loosenings of `spec.levels`, which records no subject's earlier level.
pub fn list_loosenings_by_entries(changes: &[(String, LevelChange)]) -> Option<String> {
    let loses_own_level = changes.iter().any(|(_, change)| !change.was_inherited);
    let caveat = if loses_own_level { "; removing the entry does not bring back a subject's own level" } else { "" };
    Some(list_changes(changes)? + caveat)
}

/// A reason not to loosen a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReasonToWait {
    /// The level that another resource may want. None if it could be any.
    pub level: Option<Level>,
    /// The cause, and what to do about it.
    pub message: String,
    /// Whether it is a grace period, which ends by itself.
    pub is_brief: bool,
}

impl ReasonToWait {
    pub fn unknown_level(message: String) -> ReasonToWait {
        ReasonToWait { level: None, message, is_brief: false }
    }

    fn concerns(&self, in_force: Option<Level>, wanted: Level) -> bool {
        let Some(level) = self.level else { return true };
        !wanted.implies(level) && in_force.is_none_or(|in_force| in_force.implies(level))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LevelPlan {
    Keep,
    Tighten,
    Loosen,
    Wait(ReasonToWait),
}

/// `in_force` is None if the level cannot be read, so that any write may loosen it.
pub fn plan_level(in_force: Option<Level>, wanted: Level, doubts: impl FnOnce() -> Vec<ReasonToWait>) -> LevelPlan {
    match in_force {
        Some(level) if level == wanted => LevelPlan::Keep,
        Some(level) if wanted.implies(level) => LevelPlan::Tighten,
        _ => {
            let doubt = doubts().into_iter().find(|doubt| doubt.concerns(in_force, wanted));
            doubt.map_or(LevelPlan::Loosen, LevelPlan::Wait)
        }
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::api::Level::{Backward, Forward, Full, FullTransitive};

    fn doubt(level: Option<Level>) -> ReasonToWait {
        ReasonToWait { level, message: String::new(), is_brief: false }
    }

    #[rstest]
    #[case::same(Some(Backward), Some(doubt(None)), LevelPlan::Keep)]
    #[case::no_doubt_delays_a_tightening(Some(Level::None), Some(doubt(None)), LevelPlan::Tighten)]
    #[case::weaker(Some(Full), None, LevelPlan::Loosen)]
    #[case::other_direction(Some(Forward), None, LevelPlan::Loosen)]
    #[case::unreadable_level(None, None, LevelPlan::Loosen)]
    #[case::unreadable_resource(Some(Full), Some(doubt(None)), LevelPlan::Wait(doubt(None)))]
    #[case::stricter_declaration(Some(Full), Some(doubt(Some(Full))), LevelPlan::Wait(doubt(Some(Full))))]
    #[case::declaration_is_satisfied(Some(Full), Some(doubt(Some(Backward))), LevelPlan::Loosen)]
    #[case::declaration_is_not_in_force(Some(Full), Some(doubt(Some(FullTransitive))), LevelPlan::Loosen)]
    fn change_to_backward(
        #[case] in_force: Option<Level>,
        #[case] given: Option<ReasonToWait>,
        #[case] expected: LevelPlan,
    ) {
        assert_eq!(plan_level(in_force, Backward, || Vec::from_iter(given)), expected);
    }

    #[rstest]
    #[case::existing_subject_turns(Forward, false, true)]
    #[case::new_subject_turns(Forward, true, false)]
    #[case::new_subject_is_unchecked(Level::None, true, true)]
    #[case::stricter(Full, false, false)]
    fn warning_for_a_subject_that_inherits_backward(#[case] to: Level, #[case] is_new: bool, #[case] warns: bool) {
        assert_eq!(LevelChange { from: Backward, to, was_inherited: true }.needs_warning(is_new), warns);
    }
}
