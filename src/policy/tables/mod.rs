//! Finds the changes that stop an Iceberg or Delta sink, or make it store wrong values.
//!
//! Each format is flattened into [`columns`], as Confluent's converters do it, and the [`rules`] see only those.

mod avro;
mod columns;
mod json;
mod messages;
mod protobuf;
mod rules;
#[cfg(test)]
mod tests;

use self::columns::{Budget, Column};
use self::rules::{Age, Rules};
use super::outline::outline;
use super::version::{PriorVersions, Version};
use super::violation::Problem;
use crate::codes::Code;
use crate::compat::formats::Parsed;

/// The harm that a candidate does to a table which has every earlier version. With `counts_old`, harm that the previous
/// version did too is included. What could not be compared is reported for both codes.
pub fn problems(candidate: &Version, past: &PriorVersions, counts_old: bool) -> Vec<(Code, Problem)> {
    let mut rules = Rules::new(counts_old);
    let unknown = apply(&mut rules, candidate, past).err().or_else(|| past.gap.clone());

    let mut problems: Vec<_> = rules.into_findings().map(|finding| messages::problem(finding, candidate)).collect();
    if let Some(why) = unknown {
        problems.extend([Code::BreaksTable, Code::ColumnWidened].map(|code| (code, Problem::unchecked(&why))));
    }
    if past.precedents.iter().any(|precedent| precedent.elsewhere.is_none()) {
        for (_, problem) in &mut problems {
            problem.is_undo = true;
            problem.fix = "this returns to a live version, so it passes; watch the sink".into();
        }
    }
    problems
}

fn apply(rules: &mut Rules, candidate: &Version, past: &PriorVersions) -> Result<(), String> {
    if let (None, Some(gap)) = (&past.previous, &past.gap) {
        return Err(gap.clone());
    }
    let mut budget = Budget::default();
    let in_version = |version: &Version, why| format!("in {}, {why}", version.name);
    let flatten_previous = |other: &[Column], budget: &mut Budget| match &past.previous {
        Some(version) => flatten(version, other, false, budget).map_err(|why| in_version(version, why)),
        None => Ok(Vec::new()),
    };
    let mut previous = flatten_previous(&[], &mut budget)?;
    let new = flatten(candidate, &previous, true, &mut budget)?;
    // A Protobuf message that is no longer used has become a root, but its columns are not new.
    if !new.iter().map(|root| &root.name).eq(previous.iter().map(|root| &root.name)) {
        previous = flatten_previous(&new, &mut budget)?;
    }

    rules.check_shapes(&new, &previous);
    if let Some(version) = &past.previous {
        rules.compare(&new, &previous, &version.name, &[], Age::Previous);
    }
    let mut unknown = None;
    let later = past.rivals.iter().map(|version| (version, Age::Later));
    for (version, age) in later.chain(past.older.iter().map(|version| (version, Age::Older))) {
        match flatten(version, &new, false, &mut budget) {
            Ok(old) => rules.compare(&new, &old, &version.name, &previous, age),
            Err(why) => _ = unknown.get_or_insert_with(|| in_version(version, why)),
        }
    }
    unknown.map_or(Ok(()), Err)
}

/// One root for each type that a record of the topic may have. `other` has the roots of a version to compare with.
fn flatten(
    version: &Version,
    other: &[Column],
    needs_places: bool,
    budget: &mut Budget,
) -> Result<Vec<Column>, String> {
    budget.start_version()?;
    match version.parse()? {
        Parsed::Avro(schema) => {
            let outline = if needs_places { outline(version)? } else { Default::default() };
            avro::roots(&schema, &outline, budget)
        }
        Parsed::Protobuf(schema) => protobuf::roots(&schema, version, other, budget),
        Parsed::Json(_) => json::roots(version, budget),
    }
}
