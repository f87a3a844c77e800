//! A change that breaks no consumer leaves its data intact: every record decodes, and its fields still arrive.
//!
//! The reader is the latest version without some fields, and the candidate is the latest version after random edits.

mod avro;
mod json;
mod protobuf;

use std::cell::RefCell;
use std::collections::BTreeMap;

use schema_registrar::api::SchemaType;
use schema_registrar::compat::{Effect, Parsed, steps};
use schema_registrar::schema::Reading;

use crate::soundness::verdict;

/// The texts of one generated case.
#[derive(Debug)]
struct Case {
    format: SchemaType,
    reader: String,
    latest: String,
    candidate: String,
}

/// What a real library did with sampled records of the candidate.
enum Outcome {
    /// This many records arrived intact.
    Intact(u32),
    Damaged(String),
    Untested(&'static str),
}

const HARMLESS: &str = "changes without a break";
const RECORDS: &str = "intact records";
const CONFIRMED: &str = "breaks confirmed by data";
const UNCONFIRMED: &str = "breaks that no sample showed";

#[derive(Default)]
struct Counts(RefCell<BTreeMap<&'static str, u32>>);

impl Case {
    fn parsed(&self) -> Option<[Parsed; 3]> {
        let parse = |text: &str| steps::parse_for_consumer(self.format, text, &[], Reading::Stored).ok();
        Some([parse(&self.reader)?, parse(&self.latest)?, parse(&self.candidate)?])
    }

    /// Compares the engine's answer with the outcome of real data.
    fn check(&self, counts: &Counts, sample: impl FnOnce() -> Outcome) -> Result<(), String> {
        let Some([reader, latest, candidate]) = self.parsed() else { return counts.add("unparsed", 1) };
        if steps::problems(&reader, &latest).iter().any(|problem| problem.effect != Effect::Unfilled) {
            return counts.add("the reader already has problems", 1);
        }
        match (steps::breaks(&reader, Some(&latest), &candidate).first().map(|worst| worst.effect), sample()) {
            (_, Outcome::Untested(why)) => counts.add(why, 1),
            (Some(Effect::Unknown), _) => counts.add("unknown", 1),
            (Some(_), Outcome::Damaged(_)) => counts.add(CONFIRMED, 1),
            (Some(_), Outcome::Intact(_)) => counts.add(UNCONFIRMED, 1),
            (None, Outcome::Damaged(why)) => Err(format!("{why}\n{self}")),
            (None, Outcome::Intact(_)) if self.latest == self.candidate => counts.add("unchanged", 1),
            (None, Outcome::Intact(records)) => counts.add(HARMLESS, 1).and(counts.add(RECORDS, records)),
        }
    }

    /// Requires that the change breaks nothing, without even a warning.
    fn check_harmless(&self, counts: &Counts) -> Result<(), String> {
        let Some([reader, latest, candidate]) = self.parsed() else { return counts.add("unparsed", 1) };
        match steps::breaks(&reader, Some(&latest), &candidate).first() {
            Some(problem) => Err(format!("{problem:?}\n{self}")),
            None => counts.add(if self.latest == self.candidate { "unchanged" } else { HARMLESS }, 1),
        }
    }
}

impl std::fmt::Display for Case {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "reader: {}\nlatest: {}\ncandidate: {}", self.reader, self.latest, self.candidate)
    }
}

impl Counts {
    fn add(&self, what: &'static str, count: u32) -> Result<(), String> {
        *self.0.borrow_mut().entry(what).or_default() += count;
        Ok(())
    }

    /// Prints the counts and asserts minimum coverage.
    fn report(&self, title: &str, minimums: &[(&str, u32)]) {
        let counts = self.0.borrow();
        println!("{title}: {counts:?}");
        for (what, least) in minimums {
            assert!(counts.get(what).is_some_and(|count| count >= least), "{title}: fewer than {least} {what}");
        }
    }
}

/// A consumer that declares the producer's own schema is ready, whatever constructs that schema uses.
#[test]
fn consumer_with_the_same_schema_as_the_producer_has_no_problems() {
    let (counts, mut failures) = (Counts::default(), Vec::new());
    for (name, format) in [("AVRO", SchemaType::Avro), ("JSON", SchemaType::Json), ("PROTOBUF", SchemaType::Protobuf)] {
        for (id, texts, _) in verdict::judged_pairs(name) {
            let Ok(schema) = steps::parse_for_consumer(format, &texts.text, &texts.referred(), Reading::Stored) else {
                continue;
            };
            let mut problems = steps::problems(&schema, &schema);
            // This keyword is a documented limit. It gives a warning, and the consumer is still Ready.
            problems
                .retain(|it| it.effect != Effect::Unknown || !it.describe("", false).contains("unevaluatedProperties"));

            failures.extend(problems.first().map(|problem| format!("{id}: {problem:?}\n{}", texts.text)));
            counts.add(name, 1).unwrap();
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    counts.report("schemas that read their own data", &[("AVRO", 100), ("JSON", 100), ("PROTOBUF", 100)]);
}
