//! Combines pairwise comparisons into the verdict for a level.
//!
//! The registry compares with live versions, newest first: the latest, or all under a transitive level. FULL checks
//! forward first. See docs/reference/compatibility-rules.md.

use super::direction::Direction;
use super::finding::{Failure, Finding};
use crate::api::Level;
use crate::schema::Version;

/// One difference that breaks a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The version that the candidate was compared with.
    pub version: Version,
    pub direction: Direction,
    pub difference: Finding,
}

/// The registry's verdict on a candidate under a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The registry accepts it.
    Compatible,
    /// The violations against all versions, newest first.
    Incompatible(Vec<Violation>),
    /// The registry would fail with HTTP 500.
    RegistryError(String),
    /// The engine cannot determine the verdict.
    Unsupported(String),
}

/// The live versions that a level compares with, newest first.
pub fn compared(level: Level, live: &[Version]) -> Vec<Version> {
    let mut newest_first = live.to_vec();
    newest_first.sort_by(|a, b| b.cmp(a));
    match level {
        Level::None => newest_first.clear(),
        level if !level.is_transitive() => newest_first.truncate(1),
        _ => {}
    }
    newest_first
}

/// The directions that a level checks, in the registry's order.
pub fn directions(level: Level) -> &'static [Direction] {
    match level {
        Level::None => &[],
        Level::Backward | Level::BackwardTransitive => &[Direction::Backward],
        Level::Forward | Level::ForwardTransitive => &[Direction::Forward],
        Level::Full | Level::FullTransitive => &[Direction::Forward, Direction::Backward],
    }
}

/// Computes the verdict for one level. `differences` compares the candidate with one version.
pub fn evaluate<F: AsRef<[Finding]>>(
    level: Level,
    live: &[Version],
    mut differences: impl FnMut(Direction, Version) -> Result<F, Failure>,
) -> Verdict {
    let mut violations = Vec::new();
    let mut unsupported = None;
    for version in compared(level, live) {
        // The registry stops at the first incompatible version, so it reaches this one only if all newer ones pass.
        let comes_here = violations.is_empty() && unsupported.is_none();
        for &direction in directions(level) {
            match differences(direction, version) {
                Ok(all) => violations.extend(broken(all.as_ref(), version, direction)),
                // The registry checks both directions before it responds, so an error outranks a violation of the same
                // version.
                Err(Failure::RegistryError(why)) if comes_here => return Verdict::RegistryError(why),
                Err(Failure::RegistryError(_)) => {}
                Err(Failure::Unsupported(why)) => unsupported = unsupported.or(Some(why)),
            }
        }
    }
    match unsupported {
        _ if !violations.is_empty() => Verdict::Incompatible(violations),
        Some(why) => Verdict::Unsupported(why),
        None => Verdict::Compatible,
    }
}

fn broken(all: &[Finding], version: Version, direction: Direction) -> impl Iterator<Item = Violation> {
    let breaking = all.iter().filter(|difference| difference.breaks);
    breaking.map(move |difference| Violation { version, direction, difference: difference.clone() })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compat::model::direction::{UpgradeOrder, upgrade_order};
    use crate::compat::model::operands::Operands;
    use crate::compat::model::rule;
    use rstest::rstest;

    fn v(number: i64) -> Version {
        Version::new(number).unwrap()
    }

    fn breaks() -> Vec<Finding> {
        vec![Finding::new(rule::avro::Rule::TypeMismatch, "/".into(), true, Operands::default())]
    }

    /// The verdict for three versions, given the breaking (direction, version) pairs.
    fn verdict(level: Level, broken: &[(Direction, i64)]) -> Verdict {
        let found = breaks();
        evaluate::<&[Finding]>(level, &[v(1), v(2), v(3)], |direction, version| {
            Ok(if broken.contains(&(direction, version.number())) { &found } else { &[] })
        })
    }

    fn versions_told(verdict: &Verdict) -> Vec<(Direction, i64)> {
        match verdict {
            Verdict::Incompatible(all) => all.iter().map(|one| (one.direction, one.version.number())).collect(),
            _ => Vec::new(),
        }
    }

    use Direction::{Backward, Forward};

    #[rstest]
    #[case::none_compares_nothing(Level::None, &[(Backward, 3), (Forward, 3)], &[])]
    #[case::backward_compares_with_the_latest(Level::Backward, &[(Backward, 3), (Backward, 1)], &[(Backward, 3)])]
    #[case::backward_ignores_older_versions(Level::Backward, &[(Backward, 1)], &[])]
    #[case::backward_transitive_compares_with_all(
        Level::BackwardTransitive, &[(Backward, 1), (Backward, 3)], &[(Backward, 3), (Backward, 1)]
    )]
    #[case::backward_ignores_forward_breaks(Level::BackwardTransitive, &[(Forward, 1)], &[])]
    #[case::forward(Level::Forward, &[(Forward, 3), (Backward, 3)], &[(Forward, 3)])]
    #[case::forward_transitive(Level::ForwardTransitive, &[(Forward, 2)], &[(Forward, 2)])]
    #[case::full_checks_forward_then_backward(
        Level::Full, &[(Backward, 3), (Forward, 3)], &[(Forward, 3), (Backward, 3)]
    )]
    #[case::full_transitive(Level::FullTransitive, &[(Backward, 1)], &[(Backward, 1)])]
    fn level_selects_the_versions_and_directions_to_compare(
        #[case] level: Level,
        #[case] broken: &[(Direction, i64)],
        #[case] reported: &[(Direction, i64)],
    ) {
        let verdict = verdict(level, broken);
        assert_eq!(versions_told(&verdict), reported);
        assert_eq!(verdict == Verdict::Compatible, reported.is_empty());
    }

    #[test]
    fn subject_without_live_versions_accepts_any_schema() {
        assert_eq!(
            evaluate::<&[Finding]>(Level::FullTransitive, &[], |_, _| panic!("nothing to compare with")),
            Verdict::Compatible
        );
    }

    #[test]
    fn break_in_a_newer_version_outranks_a_registry_error_in_an_older_one() {
        let found = breaks();
        let with = |failing: i64| {
            evaluate::<&[Finding]>(Level::BackwardTransitive, &[v(1), v(2)], |_, version| match version.number() {
                number if number == failing => Err(Failure::RegistryError("500".into())),
                _ => Ok(&found),
            })
        };
        assert!(matches!(with(1), Verdict::Incompatible(_)));
        assert_eq!(with(2), Verdict::RegistryError("500".into()));
    }

    #[test]
    fn registry_error_in_one_direction_outranks_a_break_in_the_other() {
        let found = breaks();
        let failing = |which: Direction| {
            evaluate::<&[Finding]>(Level::Full, &[v(1)], |direction, _| {
                if direction == which { Err(Failure::RegistryError("500".into())) } else { Ok(&found) }
            })
        };
        assert_eq!(failing(Forward), Verdict::RegistryError("500".into()));
        assert_eq!(failing(Backward), Verdict::RegistryError("500".into()));
    }

    #[test]
    fn unsupported_newer_version_outranks_a_registry_error_in_an_older_one() {
        let verdict =
            evaluate::<&[Finding]>(Level::BackwardTransitive, &[v(1), v(2)], |_, version| match version.number() {
                2 => Err(Failure::Unsupported("editions".into())),
                _ => Err(Failure::RegistryError("500".into())),
            });
        assert_eq!(verdict, Verdict::Unsupported("editions".into()));
    }

    #[test]
    fn break_in_one_version_outranks_an_unsupported_version() {
        let found = breaks();
        let unsupported = || Failure::Unsupported("editions".into());
        let one_breaks = evaluate::<&[Finding]>(Level::BackwardTransitive, &[v(1), v(2)], |_, version| {
            if version == v(2) { Err(unsupported()) } else { Ok(&found) }
        });
        assert!(matches!(one_breaks, Verdict::Incompatible(_)));
        let none_breaks = evaluate::<&[Finding]>(Level::Backward, &[v(1)], |_, _| Err(unsupported()));
        assert_eq!(none_breaks, Verdict::Unsupported("editions".into()));
    }

    #[rstest]
    #[case(true, true, UpgradeOrder::AnyOrder)]
    #[case(true, false, UpgradeOrder::ConsumersFirst)]
    #[case(false, true, UpgradeOrder::ProducersFirst)]
    #[case(false, false, UpgradeOrder::Coordinated)]
    fn upgrade_order_follows_from_the_compatible_directions(
        #[case] backward: bool,
        #[case] forward: bool,
        #[case] order: UpgradeOrder,
    ) {
        assert_eq!(upgrade_order(backward, forward), order);
    }
}
