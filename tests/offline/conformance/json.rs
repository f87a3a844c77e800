//! JSON Schema: verdicts, differences and their order, on Confluent 8.3.1, STRICT and LENIENT.

use std::collections::{BTreeSet, HashSet};

use schema_registrar::api::SchemaType;
use schema_registrar::compat::{
    CONFLUENT_8_3, Diff, Direction, Engine, Failure, Parsed, Policy, SchemaText, Unreadable,
};
use schema_registrar::schema::{Reading, Reference};
use serde_json::Value;

use crate::conformance::vectors::{Case, Recorded, pairs};

/// The exact deviations on mutually recursive 2020-12 schemas, one case per line. The registry's translation duplicates
/// some subschemas by an unknown rule, so its checker detects the cycle one level earlier or later than ours.
const DEVIATIONS: &str = include_str!("slice/json-deviations.txt");

#[test]
fn json_schema_verdicts_match_confluent() {
    let (cases, which) = pairs("JSON");
    let mut misses = Vec::new();
    let harmless = harmless_rules(&cases);
    let (mut checked, mut unsettled, mut differ, mut known) = (0, 0, 0, 0);
    for case in &cases {
        let (answer, engine) = (&case.verdicts["8.3.1"], Engine::new(&CONFLUENT_8_3));
        checked += 1;
        let mut tally = Tally::default();
        judge(case, answer, &engine, &harmless, &mut tally);
        unsettled += usize::from(tally.is_unsettled);
        differ += usize::from(tally.differs);
        let prefix = format!("{} 8.3.1: ", case.id);
        let expected = DEVIATIONS.lines().find_map(|line| line.strip_prefix(&prefix));
        let actual = tally.wrong.join("; ");
        if actual == expected.unwrap_or_default() {
            known += usize::from(expected.is_some());
        } else {
            misses.push(prefix + &actual);
        }
    }
    let agreed = checked - misses.len() - known;
    println!("JSON Schema: {} pairs, {agreed} of {checked} agree; {which}", cases.len());
    println!("{known} are known not to be reproduced");
    println!(
        "in {unsettled} the list hangs on how branches were matched: {differ} of them list other harmless differences"
    );
    assert!(checked > 0, "there are no cases");
    assert!(misses.is_empty(), "{} disagree:\n{}", misses.len(), misses.join("\n"));
}

#[derive(Default)]
struct Tally {
    wrong: Vec<String>,
    is_unsettled: bool,
    /// Whether the findings differ from the recording in a case where the registry's branch matching is
    /// nondeterministic.
    differs: bool,
}

/// Rules that the registry lists for changes that it accepts.
fn harmless_rules(cases: &[Case]) -> HashSet<&str> {
    let listed = cases.iter().flat_map(|case| case.verdicts.values()).flat_map(|answer| {
        let accepted = |verdict: &Value, list| if verdict == &Value::Bool(true) { Option::as_ref(list) } else { None };
        [accepted(&answer.backward, &answer.backward_diffs), accepted(&answer.forward, &answer.forward_diffs)]
    });
    listed.flatten().flatten().map(|line| rule(line)).collect()
}

fn judge(case: &Case, answer: &Recorded, engine: &Engine, harmless: &HashSet<&str>, tally: &mut Tally) {
    let (old, new) = match (read(engine, case, true), read(engine, case, false)) {
        (Ok(old), Ok(new)) => (old, new),
        (old, new) => {
            let errors: Vec<Unreadable> = [old.err(), new.err()].into_iter().flatten().collect();
            if !errors.iter().all(Unreadable::is_refusal) || !answer.errors.to_string().contains("parse-") {
                tally.wrong.push(format!("cannot be read: {errors:?}, said {}", answer.errors));
            }
            return;
        }
    };
    let none = Vec::new();
    let backward = answer.backward_diffs.as_ref().unwrap_or(&none);
    let forward = answer.forward_diffs.as_ref().unwrap_or(&none);
    for (direction, compared, verdict, lenient, list) in [
        ("backward", Direction::Backward, &answer.backward, &answer.backward_lenient, backward),
        ("forward", Direction::Forward, &answer.forward, &answer.forward_lenient, forward),
    ] {
        let ours = engine.with_policy(Policy::Strict).diff(&old, &new, compared);
        if &verdict_of(&ours) != verdict {
            tally.wrong.push(format!("{direction} {} instead of {verdict}", verdict_of(&ours)));
        }
        let ours_lenient = engine.with_policy(Policy::Lenient).diff(&old, &new, compared);
        if &verdict_of(&ours_lenient) != lenient {
            tally.wrong.push(format!("{direction} LENIENT {} instead of {lenient}", verdict_of(&ours_lenient)));
        }
        let Ok(ours) = ours else { continue };
        tally.is_unsettled |= ours.is_nondeterministic;
        let listed: Vec<String> =
            ours.findings.iter().map(|finding| format!("{} {}", finding.rule(), finding.path())).collect();
        if ours.is_nondeterministic || answer.diff_paths_unstable {
            // Compare only rules if the paths are non-deterministic.
            let reported = |line: &str| if answer.diff_paths_unstable { rule(line) } else { line }.to_owned();
            let breaking = |list: &[String]| {
                let mut all: Vec<String> =
                    list.iter().filter(|line| !harmless.contains(rule(line))).map(|line| reported(line)).collect();
                all.sort();
                if answer.diff_paths_unstable {
                    all.dedup();
                }
                all
            };
            let agrees = breaking(&listed) == breaking(list);
            tally.differs |= &listed != list;
            if !agrees {
                tally.wrong.push(format!("{direction} what breaks of {listed:?} instead of {list:?}"));
            }
            continue;
        }
        if &listed != list {
            tally.wrong.push(format!("{direction} {listed:?} instead of {list:?}"));
        }
        let types: BTreeSet<&str> = listed.iter().map(|line| rule(line)).collect();
        let said_types: BTreeSet<&str> = answer.types.iter().flatten().map(String::as_str).collect();
        if direction == "backward" && types != said_types {
            tally.wrong.push(format!("types {types:?} instead of {said_types:?}"));
        }
    }
}

fn rule(line: &str) -> &str {
    line.split(' ').next().unwrap_or_default()
}

fn read(engine: &Engine, case: &Case, old: bool) -> Result<Parsed, Unreadable> {
    let (text, references, reading) = match old {
        true => (&case.old, &case.old_references, Reading::Stored),
        false => (&case.new, &case.new_references, Reading::New),
    };
    let references: Vec<Reference> =
        references.iter().map(|reference| Reference { name: &reference.name, text: &reference.schema }).collect();
    engine.parse(SchemaText::new(SchemaType::Json, text).with_references(&references), reading)
}

fn verdict_of(diff: &Result<Diff, Failure>) -> Value {
    match diff {
        Ok(diff) => Value::Bool(diff.is_compatible()),
        Err(Failure::RegistryError(_)) => Value::String("error".to_owned()),
        Err(Failure::Unsupported(why)) => Value::String(format!("unsupported: {why}")),
    }
}
