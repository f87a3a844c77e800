//! Verdicts against a subject's history, under all seven levels. Each pair is compared once.

use std::borrow::Borrow;
use std::collections::HashMap;

use super::formats::{self, Parsed, Unreadable};
use super::model::budget::Budget;
use super::model::direction::Direction;
use super::model::finding::{Failure, Finding, MAX_REPORTED};
use super::model::levels::{self, Verdict, evaluate};
use super::model::profile::{Policy, Profile};
use crate::api::Level;
use crate::schema::Version;

/// One live version of a subject, read as a stored schema.
#[derive(Debug)]
pub struct Past {
    /// The version number.
    pub version: Version,
    /// The schema, or its parse error.
    pub schema: Result<Parsed, Unreadable>,
}

/// The verdicts on a candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evaluation {
    /// The verdict under the requested level.
    pub verdict: Verdict,
    /// The verdict under each level, in the order of [`Level::ALL`].
    pub levels: [Answer; 7],
    /// The remaining work budget, for hints.
    pub budget: Budget,
}

/// A verdict without its reasons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The registry accepts the schema.
    Compatible,
    /// The registry rejects the schema.
    Incompatible,
    /// The registry returns an internal error.
    RegistryError,
    /// The engine cannot determine the verdict.
    Unknown,
}

impl From<&Verdict> for Answer {
    fn from(verdict: &Verdict) -> Answer {
        match verdict {
            Verdict::Compatible => Answer::Compatible,
            Verdict::Incompatible(_) => Answer::Incompatible,
            Verdict::RegistryError(_) => Answer::RegistryError,
            Verdict::Unsupported(_) => Answer::Unknown,
        }
    }
}

/// Evaluates a candidate against the live versions, in any order.
pub fn evaluate_candidate(
    candidate: &Result<Parsed, Unreadable>,
    history: &[Past],
    level: Level,
    profile: &Profile,
    policy: Policy,
) -> Evaluation {
    let live: Vec<Version> = history.iter().map(|past| past.version).collect();
    let mut newest_first: Vec<&Past> = history.iter().collect();
    newest_first.sort_by_key(|past| std::cmp::Reverse(past.version));
    evaluate_lazily(candidate, &live, newest_first.into_iter(), level, profile, policy)
}

/// Evaluates a candidate against versions that are parsed on demand, newest first. At a limit, older versions are
/// skipped or their findings truncated.
pub fn evaluate_lazily<P: Borrow<Past>>(
    candidate: &Result<Parsed, Unreadable>,
    live: &[Version],
    past: impl Iterator<Item = P>,
    level: Level,
    profile: &Profile,
    policy: Policy,
) -> Evaluation {
    let mut budget = Budget::default();
    let compared = compare_all(candidate, past, &BOTH, profile, policy, &mut budget);
    let levels = Level::ALL.map(|level| Answer::from(&compared.under(level, live)));
    Evaluation { verdict: compared.under(level, live), levels, budget }
}

/// Like [`evaluate_lazily`], for one level, and so only in its directions.
pub(crate) fn evaluate_level<P: Borrow<Past>>(
    candidate: &Result<Parsed, Unreadable>,
    live: &[Version],
    past: impl Iterator<Item = P>,
    level: Level,
    profile: &Profile,
    policy: Policy,
) -> Verdict {
    compare_all(candidate, past, levels::directions(level), profile, policy, &mut Budget::default()).under(level, live)
}

/// Lists the versions that violate a level against their predecessors. `history` is in ascending order. At a limit, the
/// oldest are unknown.
pub fn evaluate_history(history: &[Past], level: Level, profile: &Profile, policy: Policy) -> Vec<(Version, Verdict)> {
    let live: Vec<Version> = history.iter().map(|past| past.version).collect();
    let mut budget = Budget::default();
    let newest_first = history.iter().enumerate().rev().map(|(at, past)| {
        let (before, live) = (&history[..at], &live[..at]);
        let asked = before.iter().rev().take(levels::compared(level, live).len());
        let directions = levels::directions(level);
        let compared = compare_all(&past.schema, asked, directions, profile, policy, &mut budget);
        (past.version, compared.under(level, live))
    });
    let mut broken: Vec<_> = newest_first.filter(|(_, verdict)| *verdict != Verdict::Compatible).collect();
    broken.reverse();
    broken
}

const BOTH: [Direction; 2] = [Direction::Backward, Direction::Forward];

/// The findings for each version that was compared.
struct Compared(HashMap<(Direction, Version), Result<Vec<Finding>, Failure>>);

impl Compared {
    fn under(&self, level: Level, live: &[Version]) -> Verdict {
        evaluate(level, live, |direction, version| match self.0.get(&(direction, version)) {
            Some(Ok(differences)) => Ok(differences.as_slice()),
            Some(Err(failure)) => Err(failure.clone()),
            None => Err(Failure::Unsupported(not_reached(version))),
        })
    }
}

fn compare_all<P: Borrow<Past>>(
    candidate: &Result<Parsed, Unreadable>,
    past: impl Iterator<Item = P>,
    directions: &[Direction],
    profile: &Profile,
    policy: Policy,
    budget: &mut Budget,
) -> Compared {
    let (mut compared, mut room) = (HashMap::new(), MAX_REPORTED);
    for past in past {
        if budget.is_spent() {
            break;
        }
        let past = past.borrow();
        for &direction in directions {
            let mut found = compare(candidate, past, direction, profile, policy, budget);
            if let Ok(differences) = &mut found {
                cut(differences, &mut room);
            }
            compared.insert((direction, past.version), found);
        }
    }
    Compared(compared)
}

fn not_reached(version: Version) -> String {
    format!("comparing with version {version}, or with those after it, takes too long")
}

/// Truncates the findings, but keeps a breaking one.
fn cut(differences: &mut Vec<Finding>, room: &mut usize) {
    let mut breaks = false;
    differences.retain(|difference| {
        let is_reported = *room > 0 || difference.breaks && !breaks;
        breaks |= difference.breaks;
        if is_reported {
            *room = room.saturating_sub(size_of::<Finding>() + difference.bytes());
        }
        is_reported
    });
    differences.shrink_to_fit();
}

fn compare(
    candidate: &Result<Parsed, Unreadable>,
    past: &Past,
    direction: Direction,
    profile: &Profile,
    policy: Policy,
    budget: &mut Budget,
) -> Result<Vec<Finding>, Failure> {
    let new = candidate.as_ref().map_err(|error| Failure::Unsupported(error.to_string()))?;
    let old = past.schema.as_ref().map_err(|error| match error {
        // The registry stored that version, but would fail to compare with it.
        Unreadable::Invalid(why) | Unreadable::Undefined(why) => {
            Failure::RegistryError(format!("version {}: {why}", past.version))
        }
        Unreadable::Elsewhere(why) | Unreadable::Unsupported(why) => Failure::Unsupported(why.clone()),
    })?;
    if budget.is_spent() {
        return Err(Failure::Unsupported(not_reached(past.version)));
    }
    match direction {
        Direction::Backward => formats::differences_within(new, old, profile, policy, budget),
        Direction::Forward => formats::differences_within(old, new, profile, policy, budget),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::SchemaType;
    use crate::compat::model::profile::CONFLUENT_8_3;
    use crate::schema::Reading;

    fn read(fields: &str, reading: Reading) -> Result<Parsed, Unreadable> {
        let text = format!(r#"{{"type":"record","name":"R","fields":[{fields}]}}"#);
        formats::read(SchemaType::Avro, &text, &[], reading, &CONFLUENT_8_3)
    }

    fn past(versions: &[&str]) -> Vec<Past> {
        let stored = |(index, fields): (usize, &&str)| Past {
            version: Version::new(index as i64 + 1).unwrap(),
            schema: read(fields, Reading::Stored),
        };
        versions.iter().enumerate().map(stored).collect()
    }

    const A: &str = r#"{"name":"a","type":"int"}"#;
    const A_B_DEFAULT: &str = r#"{"name":"a","type":"int"},{"name":"b","type":"int","default":0}"#;
    const A_B: &str = r#"{"name":"a","type":"int"},{"name":"b","type":"int"}"#;

    /// Each step passes BACKWARD, but the last version cannot read the first.
    #[test]
    fn dropped_default_passes_backward_but_fails_backward_transitive() {
        let evaluation = evaluate_candidate(
            &read(A_B, Reading::New),
            &past(&[A, A_B_DEFAULT]),
            Level::Backward,
            &CONFLUENT_8_3,
            Policy::Strict,
        );
        assert_eq!(evaluation.verdict, Verdict::Compatible);
        let at = |level| evaluation.levels[Level::ALL.iter().position(|one| *one == level).unwrap()];
        assert_eq!(at(Level::BackwardTransitive), Answer::Incompatible);
        assert_eq!(at(Level::FullTransitive), Answer::Incompatible);
        assert_eq!(at(Level::ForwardTransitive), Answer::Compatible);
        assert_eq!(at(Level::None), Answer::Compatible);
    }

    /// Unions whose branches all reference each other.
    fn unions(count: usize) -> String {
        let branch = |i: usize, j: usize| {
            format!(r##"{{"properties":{{"k{i}_{j}":{{}},"next":{{"$ref":"#/definitions/T{j}"}}}}}}"##)
        };
        let union = |i: usize| (0..count).map(|j| branch(i, j)).collect::<Vec<_>>().join(",");
        let all: Vec<String> = (0..count).map(|i| format!(r#""T{i}":{{"oneOf":[{}]}}"#, union(i))).collect();
        format!(r##"{{"definitions":{{{}}},"$ref":"#/definitions/T0"}}"##, all.join(","))
    }

    #[test]
    fn comparison_of_versions_stops_when_the_budget_is_spent() {
        let text = unions(40);
        let read = |reading| formats::read(SchemaType::Json, &text, &[], reading, &CONFLUENT_8_3);
        let live: Vec<Version> = (1..=50).filter_map(Version::new).collect();
        let mut compared = Vec::new();
        let newest_first = live.iter().rev().map(|version| {
            compared.push(version.number());
            Past { version: *version, schema: read(Reading::Stored) }
        });
        let level = Level::BackwardTransitive;
        let new = read(Reading::New);
        let evaluation = evaluate_lazily(&new, &live, newest_first, level, &CONFLUENT_8_3, Policy::Strict);
        assert!(matches!(evaluation.verdict, Verdict::Unsupported(_)), "{evaluation:?}");
        assert!(evaluation.budget.is_spent());
        assert_eq!(compared.first(), Some(&50), "the newest first");
        assert!(compared.len() < 5, "{compared:?} are more than there is time for");
    }

    #[test]
    fn history_check_compares_each_version_with_its_predecessors() {
        let history = past(&[A, A_B_DEFAULT, A_B]);
        let broken = |level| -> Vec<i64> {
            let found = evaluate_history(&history, level, &CONFLUENT_8_3, Policy::Strict);
            found.iter().map(|(version, _)| version.number()).collect()
        };
        assert_eq!(broken(Level::Backward), [0; 0]);
        assert_eq!(broken(Level::BackwardTransitive), [3], "against version 1");
        assert_eq!(broken(Level::None), [0; 0]);
    }

    #[test]
    fn long_history_of_wide_records_fits_in_the_budget() {
        let field = |at: usize| format!(r#"{{"name":"f{at}","type":["null","string"],"default":null}}"#);
        let fields = |count: usize| (0..count).map(field).collect::<Vec<_>>().join(",");
        let versions: Vec<String> = (0..50).map(|version| fields(120 + version)).collect();
        let history = past(&versions.iter().map(String::as_str).collect::<Vec<_>>());
        assert_eq!(evaluate_history(&history, Level::Backward, &CONFLUENT_8_3, Policy::Strict), []);
    }

    #[test]
    fn a_violation_names_its_version() {
        let evaluation = evaluate_candidate(
            &read(A_B, Reading::New),
            &past(&[A, A_B_DEFAULT]),
            Level::BackwardTransitive,
            &CONFLUENT_8_3,
            Policy::Strict,
        );
        let Verdict::Incompatible(violations) = evaluation.verdict else { panic!("{evaluation:?}") };
        assert_eq!((violations.len(), violations[0].version.number()), (1, 1));
        assert_eq!(violations[0].difference.rule.name(), "READER_FIELD_MISSING_DEFAULT_VALUE");
    }

    #[test]
    fn unparsable_stored_version_is_a_registry_error() {
        let schema = Err(Unreadable::Invalid("unknown type In".into()));
        let history = [Past { version: Version::FIRST, schema }];
        let evaluation =
            evaluate_candidate(&read(A, Reading::New), &history, Level::Backward, &CONFLUENT_8_3, Policy::Strict);
        assert_eq!(evaluation.verdict, Verdict::RegistryError("version 1: unknown type In".into()));
    }

    #[test]
    fn changed_schema_type_is_a_violation_that_names_both_types() {
        let json = formats::read(SchemaType::Json, "{}", &[], Reading::New, &CONFLUENT_8_3);
        let evaluation = evaluate_candidate(&json, &past(&[A]), Level::Full, &CONFLUENT_8_3, Policy::Strict);
        let Verdict::Incompatible(violations) = evaluation.verdict else { panic!("{evaluation:?}") };
        let reported = violations
            .iter()
            .map(|one| formats::render(&one.difference, one.direction, one.version))
            .collect::<Vec<_>>();
        assert_eq!(
            reported,
            [
                "the schema type changed from AVRO to JSON, so it cannot be compared with version 1",
                "the schema type changed from AVRO to JSON, so it cannot be compared with version 1",
            ]
        );
    }

    #[test]
    fn unsupported_candidate_gets_an_unknown_verdict() {
        let unreadable = Err(Unreadable::Unsupported("editions".into()));
        let evaluation = evaluate_candidate(&unreadable, &past(&[A]), Level::Backward, &CONFLUENT_8_3, Policy::Strict);
        assert_eq!(evaluation.verdict, Verdict::Unsupported("editions".into()));
        assert_eq!((evaluation.levels[0], evaluation.levels[1]), (Answer::Compatible, Answer::Unknown));
    }
}
