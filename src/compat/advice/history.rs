//! Advice on a subject's whole history.

use super::messages::{advice, listed};
use super::model::Advice;
use super::pairs::Pairs;
use crate::api::Level;
use crate::codes::Code;
use crate::compat::formats;
use crate::compat::model::direction::Direction;
use crate::compat::model::impact::Coverage;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::{Policy, Profile};
use crate::compat::verdicts::Past;
use crate::schema::Version;

/// The maximum number of versions examined, newest first.
const MAX_VERSIONS: usize = 1_000;

/// Returns `UncheckedHistory` and `NotTransitive` advice for the live versions, given in any order.
pub fn of_history(level: Level, history: &[Past], profile: &Profile, policy: Policy) -> Vec<Advice> {
    let mut pairs = Pairs::new(profile, policy);
    let mut versions: Vec<&Past> = history.iter().collect();
    versions.sort_by_key(|past| std::cmp::Reverse(past.version));
    versions.truncate(MAX_VERSIONS);
    let steps: Vec<Option<Breach>> =
        versions.windows(2).map(|pair| breach(level, &mut pairs, pair[0], pair[1])).collect();
    let mut collected: Vec<Advice> = unchecked(level, &steps).into_iter().collect();
    let checked = steps.iter().position(Option::is_some).unwrap_or(steps.len());
    if let Some((latest, older)) = versions.split_first().filter(|_| level != Level::None && !level.is_transitive()) {
        let passed = older.iter().take(checked).skip(1);
        let broken: Vec<Breach> = passed.filter_map(|past| breach(level, &mut pairs, latest, past)).collect();
        collected.extend(not_transitive(level, &broken));
    }
    collected
}

/// Describes the first violation of the latest version against an older one.
pub(crate) fn breach_by_latest(level: Level, history: &[Past], profile: &Profile, policy: Policy) -> Option<String> {
    let mut pairs = Pairs::new(profile, policy);
    let latest = history.iter().max_by_key(|past| past.version)?;
    let mut older = history.iter().filter(|past| past.version < latest.version);
    let Breach { newer, why, .. } = older.find_map(|past| breach(level, &mut pairs, latest, past))?;
    Some(format!("version {newer} already fails it: {why}"))
}

/// A violation between two versions.
struct Breach {
    newer: Version,
    older: Version,
    path: String,
    why: String,
}

/// The first violation between two versions. NONE is checked as BACKWARD.
fn breach(level: Level, pairs: &mut Pairs<'_>, newer: &Past, older: &Past) -> Option<Breach> {
    let (new, old) = (newer.schema.as_ref().ok()?, older.schema.as_ref().ok()?);
    let directions = if level == Level::None { &[Direction::Backward] } else { directions(level) };
    let (direction, difference) = directions.iter().find_map(|direction| {
        let (reader, writer) = match direction {
            Direction::Backward => (new, old),
            Direction::Forward => (old, new),
        };
        pairs.broken(reader, writer).next().map(|found| (*direction, found.with_coverage(Coverage::Unknown)))
    })?;
    let why = match std::mem::discriminant(new) == std::mem::discriminant(old) {
        true => formats::render(&difference, direction, older.version),
        false => "they have different schema types".to_owned(),
    };
    Some(Breach { newer: newer.version, older: older.version, path: difference.path, why })
}

fn unchecked(level: Level, steps: &[Option<Breach>]) -> Option<Advice> {
    let broken: Vec<&Breach> = steps.iter().flatten().collect();
    let first = broken.first()?;
    let reported: Vec<String> = broken.iter().map(|step| step.newer.to_string()).collect();
    let (steps, they) = match reported.len() {
        1 => (format!("version {}", listed(&reported)), "it was"),
        _ => (format!("versions {}", listed(&reported)), "they were"),
    };
    let has_gap = broken.iter().any(|step| step.newer.number() - step.older.number() > 1);
    let verb = if reported.len() == 1 { "breaks" } else { "break" };
    let message = match level {
        Level::None => format!("the level is NONE, and {steps} {verb} {}: {}", Level::Backward, first.why),
        _ => {
            let why = if has_gap { "or followed a version that has been deleted" } else { "or none" };
            format!("{steps} {verb} {level}, so {they} accepted under another level {why}: {}", first.why)
        }
    };
    let remedy = match level.is_transitive() {
        true => {
            "the next change may be rejected because of this; set the non-transitive level, or delete versions \
             that are no longer used"
        }
        false => "delete versions that are no longer used before you set a transitive level",
    };
    Some(advice(Code::UncheckedHistory, first.path.clone(), message, remedy))
}

fn not_transitive(level: Level, broken: &[Breach]) -> Option<Advice> {
    let first = broken.first()?;
    let reported: Vec<String> = broken.iter().map(|one| one.older.to_string()).collect();
    let message = format!(
        "each version passed {level} against its predecessor, but version {} violates it against version {}: {}",
        first.newer,
        listed(&reported),
        first.why
    );
    let remedy = format!(
        "fix that and set {level}_TRANSITIVE if old data is still read (long retention, compacted topics, \
         replays)"
    );
    Some(advice(Code::NotTransitive, first.path.clone(), message, remedy))
}
