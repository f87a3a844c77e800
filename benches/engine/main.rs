//! Benchmarks the compatibility engine: large and pathological schemas at two sizes to show scaling, and ordinary pairs
//! through `compare --batch`. Figures are CPU time, which excludes other load on the machine.

mod batch;
#[path = "../../tests/bombs/core_time.rs"]
mod core_time;
mod schemas;

use std::time::Duration;

use core_time::core_time;
use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::steps::{self, Past, evaluate_candidate};
use schema_registrar::compat::{Answer, CONFLUENT_8_3, CONFLUENT_8_4, Engine, Parsed, Policy, Profile, SchemaText};
use schema_registrar::schema::{Reading, Version};

/// Minimum CPU time per case; the clock's resolution is 10 ms.
const ENOUGH: Duration = Duration::from_millis(300);
/// Allowed slowdown when the size doubles: n·log n, plus 50% for cache misses.
const ORDINARY_GROWTH: f64 = 3.5;

fn main() {
    // `cargo test` runs this with --test, to see that it builds.
    if std::env::args().any(|argument| argument == "--test") {
        return;
    }
    println!("{:<58} {:>8} {:>10} {:>10} {:>8}", "parsing and comparing both ways", "size", "ms", "ms at 2n", "growth");
    for case in schemas::cases() {
        measure_pair(&case);
    }
    println!();
    for (format, history) in schemas::histories() {
        measure_history(format, history);
    }
    println!();
    batch::measure();
}

/// A schema change that can be generated at any size.
pub(crate) struct Case {
    pub name: &'static str,
    pub schema_type: SchemaType,
    /// The size of the schemas. The unit depends on the case.
    pub size: usize,
    /// The old and the new text.
    pub texts: fn(usize) -> (String, String),
    /// Realistic cases must scale as n·log n or better.
    pub is_ordinary: bool,
}

fn measure_pair(case: &Case) {
    for profile in [&CONFLUENT_8_4, &CONFLUENT_8_3] {
        let times = [case.size / 2, case.size].map(|size| {
            let (old, new) = (case.texts)(size);
            average(|| compare(case.schema_type, &old, &new, profile))
        });
        let name = format!("{} {} ({})", case.schema_type, case.name, profile.name);
        print_row(&name, case.size, times, case.is_ordinary);
    }
}

fn compare(schema_type: SchemaType, old: &str, new: &str, profile: &Profile) {
    let read = |text: &str, reading| Engine::new(profile).parse(SchemaText::new(schema_type, text), reading);
    let old = read(old, Reading::Stored).unwrap_or_else(|error| unreachable!("the old schema is read: {error}"));
    let new = read(new, Reading::New).unwrap_or_else(|error| unreachable!("the new schema is read: {error}"));
    let differences = |reader: &Parsed, writer: &Parsed| {
        let found = steps::differences(reader, writer, profile, Policy::Strict);
        found.unwrap_or_else(|failure| unreachable!("they are compared: {failure}")).len()
    };
    std::hint::black_box(differences(&new, &old) + differences(&old, &new));
}

/// A candidate against many versions, transitively.
fn measure_history(schema_type: SchemaType, text: fn(usize) -> String) {
    let profile = &CONFLUENT_8_4;
    const VERSIONS: usize = 1_000;
    let times = [VERSIONS / 2, VERSIONS].map(|versions| {
        let read =
            |number: usize, reading| Engine::new(profile).parse(SchemaText::new(schema_type, &text(number)), reading);
        let past = |number: usize| Past {
            version: Version::new(number as i64).unwrap_or(Version::FIRST),
            schema: read(number, Reading::Stored),
        };
        let history: Vec<Past> = (1..=versions).map(past).collect();
        let candidate = read(versions + 1, Reading::New);
        average(|| {
            let judged = evaluate_candidate(&candidate, &history, Level::BackwardTransitive, profile, Policy::Strict);
            assert_eq!(Answer::from(&judged.verdict), Answer::Compatible, "each version adds a field with a default");
        })
    });
    print_row(&format!("{schema_type} a transitive history, all seven levels"), VERSIONS, times, true);
}

fn average(mut run: impl FnMut()) -> Duration {
    run();
    let (start, mut runs) = (core_time(), 0);
    loop {
        run();
        runs += 1;
        let passed = core_time().saturating_sub(start);
        if passed >= ENOUGH {
            return passed / runs;
        }
    }
}

fn print_row(name: &str, size: usize, [half, whole]: [Duration; 2], is_ordinary: bool) {
    let milliseconds = |time: Duration| time.as_secs_f64() * 1000.0;
    let growth = whole.as_secs_f64() / half.as_secs_f64();
    let note = match is_ordinary {
        true if growth > ORDINARY_GROWTH => "  above n·log n",
        true => "",
        false => "  awkward",
    };
    println!("{name:<58} {size:>8} {:>10.2} {:>10.2} {growth:>7.1}×{note}", milliseconds(half), milliseconds(whole));
}
