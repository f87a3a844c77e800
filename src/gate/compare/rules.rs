//! Says what the engine's answer means for one changed text.
//!
//! The first rule that applies wins.

use crate::api::Level;
use crate::compat::verdicts::Answer;

/// What is known about a valid Schema whose text is not that of the base.
#[derive(Clone, Copy)]
pub struct Situation {
    pub earlier: EarlierVersions,
    /// The level that the change failed, or else the subject's.
    pub level: Level,
    /// The engine's answer at that level.
    pub answer: Answer,
    /// Whether it needs a reference whose text only the registry has.
    pub lacks_a_reference: bool,
    pub permission: OverrideEffect,
    /// Whether the text is accepted as an earlier version.
    pub is_accepted_revert: bool,
    /// Whether it has a loss that is not acknowledged.
    pub loses_data: bool,
}

/// What the base has of the subject.
#[derive(Clone, Copy, PartialEq)]
pub enum EarlierVersions {
    NoBase,
    /// The base is incomplete, so the subject may have versions.
    Unknown,
    Nothing,
    InvalidText,
    /// At least one valid version.
    Version,
}

/// The effect of `spec.override` on this change.
#[derive(Clone, Copy, PartialEq)]
pub enum OverrideEffect {
    /// There is no override, or it names another change.
    Absent,
    Granted,
    /// It names this change, but may not bypass another namespace's level.
    Denied,
    /// It names this change, but the subject's policy lets nothing bypass the level.
    OnlyWithinLevel,
    /// Its fingerprints include version numbers, which only the registry has.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Outcome {
    OnlyValidated,
    New,
    /// Its text in the base was invalid, so this is the first version.
    Repaired,
    AcceptedAtNone,
    Compatible,
    /// The level rejects it, but it is registered already.
    EarlierVersion,
    Overridden,
    OverrideDenied,
    Incompatible,
    LosesData,
    NotChecked(NoVerdictReason),
}

/// Why there is no verdict.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum NoVerdictReason {
    IncompleteBase,
    ExternalReference,
    OverrideFingerprints,
    /// The engine does not know how this registry judges the change.
    UnknownRules,
}

type Rule = fn(&Situation) -> Option<Outcome>;

const RULES: [Rule; 6] = [
    nothing_to_compare,
    level_is_none,
    reference_is_external,
    change_loses_data,
    change_is_compatible,
    change_is_incompatible,
];

pub fn outcome(situation: &Situation) -> Outcome {
    RULES.iter().find_map(|rule| rule(situation)).unwrap_or(Outcome::NotChecked(NoVerdictReason::UnknownRules))
}

/// A first version passes, unless the base may be hiding an earlier one.
fn nothing_to_compare(situation: &Situation) -> Option<Outcome> {
    match situation.earlier {
        EarlierVersions::NoBase => Some(Outcome::OnlyValidated),
        EarlierVersions::Unknown => Some(Outcome::NotChecked(NoVerdictReason::IncompleteBase)),
        EarlierVersions::Nothing => Some(Outcome::New),
        EarlierVersions::InvalidText => Some(Outcome::Repaired),
        EarlierVersions::Version => None,
    }
}

/// NONE accepts every change, so it needs no referenced text.
fn level_is_none(situation: &Situation) -> Option<Outcome> {
    (situation.level == Level::None).then_some(Outcome::AcceptedAtNone)
}

/// The engine compared an incomplete schema, so its answer does not count.
fn reference_is_external(situation: &Situation) -> Option<Outcome> {
    situation.lacks_a_reference.then_some(Outcome::NotChecked(NoVerdictReason::ExternalReference))
}

/// A violation of the level is reported first. An override passes a loss without lowering a level, so it is not denied.
fn change_loses_data(situation: &Situation) -> Option<Outcome> {
    match situation.permission {
        _ if !situation.loses_data || situation.answer == Answer::Incompatible => None,
        OverrideEffect::Absent => Some(Outcome::LosesData),
        OverrideEffect::Granted | OverrideEffect::Denied | OverrideEffect::OnlyWithinLevel => None,
        OverrideEffect::Unknown => Some(Outcome::NotChecked(NoVerdictReason::OverrideFingerprints)),
    }
}

fn change_is_compatible(situation: &Situation) -> Option<Outcome> {
    (situation.answer == Answer::Compatible).then_some(Outcome::Compatible)
}

/// Only an override for exactly this change lets it pass, or a return to an earlier version.
fn change_is_incompatible(situation: &Situation) -> Option<Outcome> {
    (situation.answer == Answer::Incompatible).then_some(match situation.permission {
        OverrideEffect::Absent | OverrideEffect::OnlyWithinLevel if situation.is_accepted_revert => {
            Outcome::EarlierVersion
        }
        OverrideEffect::Absent | OverrideEffect::OnlyWithinLevel => Outcome::Incompatible,
        OverrideEffect::Granted => Outcome::Overridden,
        OverrideEffect::Denied => Outcome::OverrideDenied,
        OverrideEffect::Unknown => Outcome::NotChecked(NoVerdictReason::OverrideFingerprints),
    })
}

#[cfg(test)]
mod tests {
    use super::NoVerdictReason::*;
    use super::Outcome::*;
    use super::*;

    const HARMLESS: Situation = Situation {
        earlier: EarlierVersions::Version,
        level: Level::Backward,
        answer: Answer::Compatible,
        lacks_a_reference: false,
        permission: OverrideEffect::Absent,
        is_accepted_revert: false,
        loses_data: false,
    };
    const BREAK: Situation = Situation { answer: Answer::Incompatible, ..HARMLESS };
    const PINNED: Situation = Situation { lacks_a_reference: true, ..HARMLESS };

    #[rstest::rstest]
    #[case::no_base(Situation { earlier: EarlierVersions::NoBase, ..PINNED }, OnlyValidated)]
    #[case::incomplete_base(Situation { earlier: EarlierVersions::Unknown, level: Level::None, ..HARMLESS }, NotChecked(IncompleteBase))]
    #[case::first_version(Situation { earlier: EarlierVersions::Nothing, ..PINNED }, New)]
    #[case::first_valid_version(Situation { earlier: EarlierVersions::InvalidText, ..HARMLESS }, Repaired)]
    #[case::none_needs_no_reference(Situation { level: Level::None, ..PINNED }, AcceptedAtNone)]
    #[case::pinned_reference(PINNED, NotChecked(ExternalReference))]
    #[case::override_cannot_replace_a_reference(Situation { answer: Answer::Incompatible, permission: OverrideEffect::Granted, ..PINNED }, NotChecked(ExternalReference))]
    #[case::harmless(HARMLESS, Compatible)]
    #[case::unused_override(Situation { permission: OverrideEffect::Unknown, ..HARMLESS }, Compatible)]
    #[case::loss(Situation { loses_data: true, ..HARMLESS }, LosesData)]
    #[case::loss_under_unknown_rules(Situation { loses_data: true, answer: Answer::Unknown, ..HARMLESS }, LosesData)]
    #[case::overridden_loss(Situation { loses_data: true, permission: OverrideEffect::Granted, ..HARMLESS }, Compatible)]
    #[case::loss_and_break(Situation { loses_data: true, ..BREAK }, Incompatible)]
    #[case::breaking(BREAK, Incompatible)]
    #[case::revert(Situation { is_accepted_revert: true, ..BREAK }, EarlierVersion)]
    #[case::overridden(Situation { permission: OverrideEffect::Granted, ..BREAK }, Overridden)]
    #[case::logical_policy(Situation { permission: OverrideEffect::OnlyWithinLevel, ..BREAK }, Incompatible)]
    #[case::foreign_level(Situation { permission: OverrideEffect::Denied, ..BREAK }, OverrideDenied)]
    #[case::override_with_versions(Situation { permission: OverrideEffect::Unknown, ..BREAK }, NotChecked(OverrideFingerprints))]
    #[case::no_answer(Situation { answer: Answer::Unknown, permission: OverrideEffect::Granted, ..HARMLESS }, NotChecked(UnknownRules))]
    fn the_first_rule_that_applies_decides(#[case] situation: Situation, #[case] expected: Outcome) {
        assert_eq!(outcome(&situation), expected);
    }
}
