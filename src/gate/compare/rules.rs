//! Decides the verdict on one changed Schema, without a registry. Pure.
//!
//! The first rule that applies wins.

use crate::api::Level;
use crate::compat::verdicts::Answer;

/// What is known about a valid Schema whose text is not that of the base.
#[derive(Clone, Copy)]
pub struct Facts<'a> {
    pub earlier: EarlierVersions<'a>,
    /// The level that the change failed, or else the subject's.
    pub level: Level,
    /// The engine's answer at that level.
    pub answer: Answer,
    /// A reference whose text only the registry has.
    pub external_reference: Option<&'a str>,
    pub permission: OverrideEffect,
    /// Whether the text is accepted as an earlier version.
    pub is_accepted_revert: bool,
    /// Whether it has a loss that is not acknowledged.
    pub loses_data: bool,
}

/// What the base has of the subject.
#[derive(Clone, Copy, PartialEq)]
pub enum EarlierVersions<'a> {
    NoBase,
    /// The base is incomplete for this reason, so the subject may have versions.
    Unknown(&'a str),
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
    /// Its fingerprints include version numbers, which only the registry has.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Verdict<'a> {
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
    NotChecked(NoVerdictReason<'a>),
}

/// Why there is no verdict.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum NoVerdictReason<'a> {
    IncompleteBase(&'a str),
    ExternalReference(&'a str),
    OverrideFingerprints,
    /// The engine does not know how this registry judges the change.
    UnknownRules,
}

type Rule = for<'a> fn(&Facts<'a>) -> Option<Verdict<'a>>;

const RULES: [Rule; 6] = [
    nothing_to_compare,
    level_is_none,
    reference_is_external,
    change_loses_data,
    change_is_compatible,
    change_is_incompatible,
];

pub fn decide<'a>(facts: &Facts<'a>) -> Verdict<'a> {
    RULES.iter().find_map(|rule| rule(facts)).unwrap_or(Verdict::NotChecked(NoVerdictReason::UnknownRules))
}

/// A first version passes, unless the base may be hiding an earlier one.
fn nothing_to_compare<'a>(facts: &Facts<'a>) -> Option<Verdict<'a>> {
    match facts.earlier {
        EarlierVersions::NoBase => Some(Verdict::OnlyValidated),
        EarlierVersions::Unknown(why) => Some(Verdict::NotChecked(NoVerdictReason::IncompleteBase(why))),
        EarlierVersions::Nothing => Some(Verdict::New),
        EarlierVersions::InvalidText => Some(Verdict::Repaired),
        EarlierVersions::Version => None,
    }
}

/// NONE accepts every change, so it needs no referenced text.
fn level_is_none<'a>(facts: &Facts<'a>) -> Option<Verdict<'a>> {
    (facts.level == Level::None).then_some(Verdict::AcceptedAtNone)
}

/// The engine compared an incomplete schema, so its answer does not count.
fn reference_is_external<'a>(facts: &Facts<'a>) -> Option<Verdict<'a>> {
    facts.external_reference.map(|name| Verdict::NotChecked(NoVerdictReason::ExternalReference(name)))
}

/// A violation of the level is reported first. An override passes a loss without lowering a level, so it is not denied.
fn change_loses_data<'a>(facts: &Facts<'a>) -> Option<Verdict<'a>> {
    match facts.permission {
        _ if !facts.loses_data || facts.answer == Answer::Incompatible => None,
        OverrideEffect::Absent => Some(Verdict::LosesData),
        OverrideEffect::Granted | OverrideEffect::Denied => None,
        OverrideEffect::Unknown => Some(Verdict::NotChecked(NoVerdictReason::OverrideFingerprints)),
    }
}

fn change_is_compatible<'a>(facts: &Facts<'a>) -> Option<Verdict<'a>> {
    (facts.answer == Answer::Compatible).then_some(Verdict::Compatible)
}

/// Only an override for exactly this change lets it pass, or a return to an earlier version.
fn change_is_incompatible<'a>(facts: &Facts<'a>) -> Option<Verdict<'a>> {
    (facts.answer == Answer::Incompatible).then_some(match facts.permission {
        OverrideEffect::Absent if facts.is_accepted_revert => Verdict::EarlierVersion,
        OverrideEffect::Absent => Verdict::Incompatible,
        OverrideEffect::Granted => Verdict::Overridden,
        OverrideEffect::Denied => Verdict::OverrideDenied,
        OverrideEffect::Unknown => Verdict::NotChecked(NoVerdictReason::OverrideFingerprints),
    })
}

#[cfg(test)]
mod tests {
    use super::NoVerdictReason::*;
    use super::Verdict::*;
    use super::*;

    const HARMLESS: Facts = Facts {
        earlier: EarlierVersions::Version,
        level: Level::Backward,
        answer: Answer::Compatible,
        external_reference: None,
        permission: OverrideEffect::Absent,
        is_accepted_revert: false,
        loses_data: false,
    };
    const BREAK: Facts = Facts { answer: Answer::Incompatible, ..HARMLESS };
    const PINNED: Facts = Facts { external_reference: Some("Money"), ..HARMLESS };

    #[rstest::rstest]
    #[case::no_base(Facts { earlier: EarlierVersions::NoBase, ..PINNED }, OnlyValidated)]
    #[case::incomplete_base(Facts { earlier: EarlierVersions::Unknown("why"), level: Level::None, ..HARMLESS }, NotChecked(IncompleteBase("why")))]
    #[case::first_version(Facts { earlier: EarlierVersions::Nothing, ..PINNED }, New)]
    #[case::first_valid_version(Facts { earlier: EarlierVersions::InvalidText, ..HARMLESS }, Repaired)]
    #[case::none_needs_no_reference(Facts { level: Level::None, ..PINNED }, AcceptedAtNone)]
    #[case::pinned_reference(PINNED, NotChecked(ExternalReference("Money")))]
    #[case::override_cannot_replace_a_reference(Facts { answer: Answer::Incompatible, permission: OverrideEffect::Granted, ..PINNED }, NotChecked(ExternalReference("Money")))]
    #[case::harmless(HARMLESS, Compatible)]
    #[case::unused_override(Facts { permission: OverrideEffect::Unknown, ..HARMLESS }, Compatible)]
    #[case::loss(Facts { loses_data: true, ..HARMLESS }, LosesData)]
    #[case::loss_under_unknown_rules(Facts { loses_data: true, answer: Answer::Unknown, ..HARMLESS }, LosesData)]
    #[case::overridden_loss(Facts { loses_data: true, permission: OverrideEffect::Granted, ..HARMLESS }, Compatible)]
    #[case::loss_and_break(Facts { loses_data: true, ..BREAK }, Incompatible)]
    #[case::breaking(BREAK, Incompatible)]
    #[case::revert(Facts { is_accepted_revert: true, ..BREAK }, EarlierVersion)]
    #[case::overridden(Facts { permission: OverrideEffect::Granted, ..BREAK }, Overridden)]
    #[case::foreign_level(Facts { permission: OverrideEffect::Denied, ..BREAK }, OverrideDenied)]
    #[case::override_with_versions(Facts { permission: OverrideEffect::Unknown, ..BREAK }, NotChecked(OverrideFingerprints))]
    #[case::no_answer(Facts { answer: Answer::Unknown, permission: OverrideEffect::Granted, ..HARMLESS }, NotChecked(UnknownRules))]
    fn the_first_rule_that_applies_decides(#[case] facts: Facts<'static>, #[case] expected: Verdict<'static>) {
        assert_eq!(decide(&facts), expected);
    }
}
