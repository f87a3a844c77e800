//! Pathological schemas get a verdict or an error within 64 MiB, on an ordinary thread's stack, and without hanging.
//! `--nocapture` prints the CPU time of each.

mod avro;
mod core_time;
mod json;
mod protobuf;

use std::time::{Duration, Instant};

use core_time::core_time;
use peak_alloc::PeakAlloc;
use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::steps::{
    Candidate, Change, Older, Past, Terms, Verdict, evaluate_candidate, frozen, of_change, render, suggest,
};
use schema_registrar::compat::{CONFLUENT_8_3, CONFLUENT_8_4, Engine, Parsed, Policy, Profile, SchemaText, Unreadable};
use schema_registrar::findings::render::for_resource;
use schema_registrar::schema::{CanonicalForm, Reading, Reference, Version};

#[global_allocator]
static MEMORY: PeakAlloc = PeakAlloc;

/// The stack size of the operator's threads.
const STACK: usize = 2 << 20;
/// Excludes the input texts.
const MAX_MEMORY: usize = 64 << 20;
/// Detects work that escapes the counted budget. It is not a speed target: spending the whole budget takes about a
/// second of CPU time on a slow machine.
const MAX_TIME: Duration = Duration::from_secs(60);

/// Two versions of a schema.
pub(crate) struct Bomb {
    pub name: &'static str,
    pub old: String,
    pub new: String,
    /// The references, which both versions share.
    pub references: Vec<(String, String)>,
}

/// A schema that is compared with itself.
pub(crate) fn alone(name: &'static str, text: String) -> Bomb {
    pair(name, text.clone(), text)
}

pub(crate) fn pair(name: &'static str, old: String, new: String) -> Bomb {
    Bomb { name, old, new, references: Vec::new() }
}

/// The maximum number of hints, equal to the number of violations that a status lists.
const MAX_HINTS: usize = 20;

const PROFILES: [&Profile; 2] = [&CONFLUENT_8_4, &CONFLUENT_8_3];

#[test]
fn pathological_schemas_stay_within_time_and_memory_limits() {
    let formats = [
        (SchemaType::Avro, avro::bombs as fn() -> Vec<Bomb>),
        (SchemaType::Json, json::bombs),
        (SchemaType::Protobuf, protobuf::bombs),
    ];
    let mut wrong = Vec::new();
    // Check each expected outcome. Otherwise a broken fixture would pass with a quick parse error.
    let mut outcomes = include_str!("outcomes.txt").lines();
    for (schema_type, bombs) in formats {
        for bomb in bombs() {
            // Both profiles compare Avro alike.
            for profile in PROFILES.into_iter().take(if schema_type == SchemaType::Avro { 1 } else { 2 }) {
                let name = format!("{schema_type} {} ({})", bomb.name, profile.name);
                let expected = outcomes.next().and_then(|line| line.strip_prefix(&format!("{name}: "))).expect(&name);
                wrong.extend(measure(&name, expected, &|| bomb.judge(schema_type, profile)));
                // These repeat that comparison, so one profile shows their own cost.
                if profile != PROFILES[0] {
                    continue;
                }
                wrong.extend(measure(&format!("{name}, hints"), "", &|| bomb.fix(schema_type, profile)));
                wrong.extend(measure(&format!("{name}, frozen"), "", &|| bomb.freeze(schema_type, profile)));
            }
        }
    }
    assert!(wrong.is_empty(), "{} are out of bounds:\n{}", wrong.len(), wrong.join("\n"));
}

/// Runs one case. Returns its report if it exceeds a limit or its result does not start with `expected`.
fn measure(name: &str, expected: &str, with: &(impl Fn() -> String + Sync)) -> Option<String> {
    MEMORY.reset_peak_usage();
    let (before, start) = (MEMORY.current_usage(), core_time());
    let thread = std::thread::Builder::new().stack_size(STACK);
    let answer = std::thread::scope(|scope| thread.spawn_scoped(scope, with).expect("a thread starts").join());
    let (time, memory) = (core_time().saturating_sub(start), MEMORY.peak_usage().saturating_sub(before));
    let answer = answer.unwrap_or_else(|_| "panicked".to_owned());
    let mebibytes = memory as f64 / f64::from(1 << 20);
    let reported = format!("{name}: {} ms, {mebibytes:.1} MiB: {answer}", time.as_millis());
    println!("{reported}");
    (time > MAX_TIME || memory > MAX_MEMORY || answer == "panicked" || !answer.starts_with(expected))
        .then_some(reported)
}

impl Bomb {
    fn read(
        &self,
        text: &str,
        reading: Reading,
        schema_type: SchemaType,
        profile: &Profile,
    ) -> Result<Parsed, Unreadable> {
        let references: Vec<Reference<'_>> =
            self.references.iter().map(|(name, text)| Reference { name, text }).collect();
        Engine::new(profile).parse(SchemaText::new(schema_type, text).with_references(&references), reading)
    }

    /// Checks whether the history blocks all future versions.
    fn freeze(&self, schema_type: SchemaType, profile: &Profile) -> String {
        let past = |(number, text)| Past {
            version: Version::new(number).expect("it is positive"),
            schema: self.read(text, Reading::Stored, schema_type, profile),
        };
        let history = [(1, &*self.old), (2, &*self.new)].map(past);
        let advice = frozen(Level::FullTransitive, &history, profile, Policy::Strict);
        advice.map_or_else(|| "not frozen".to_owned(), |advice| short(&for_resource(&advice.message)))
    }

    /// Counts the listed violations that have a hint.
    fn fix(&self, schema_type: SchemaType, profile: &Profile) -> String {
        let new = self.read(&self.new, Reading::New, schema_type, profile);
        let schema = self.read(&self.old, Reading::Stored, schema_type, profile);
        let history = [Past { version: Version::FIRST, schema }];
        let judgement = evaluate_candidate(&new, &history, Level::FullTransitive, profile, Policy::Strict);
        let (Verdict::Incompatible(violations), Ok(old)) = (&judgement.verdict, &history[0].schema) else {
            return "no violations".to_owned();
        };
        let references: Vec<Reference<'_>> =
            self.references.iter().map(|(name, text)| Reference { name, text }).collect();
        let candidate = Candidate { schema_type, text: &self.new, references: &references };
        let older = Older { version: Version::FIRST, schema: old, text: &self.old, name: "version 1" };
        let terms = Terms { level: Level::FullTransitive, profile, policy: Policy::Strict };
        let mut budget = judgement.budget;
        let found = suggest(&candidate, &[older], violations, MAX_HINTS, &terms, &mut budget);
        format!("{} hints", found.iter().flatten().count())
    }

    /// Runs the full assessment of a change.
    fn judge(&self, schema_type: SchemaType, profile: &Profile) -> String {
        let mut clock = Clock(Instant::now(), String::new());
        // The operator compares canonical forms first.
        let _same =
            CanonicalForm::read(schema_type, &self.old).ok() == CanonicalForm::read(schema_type, &self.new).ok();
        clock.tick("form");
        let new = self.read(&self.new, Reading::New, schema_type, profile);
        let old = self.read(&self.old, Reading::Stored, schema_type, profile);
        let history = [Past { version: Version::FIRST, schema: old }];
        clock.tick("read");
        let verdict = evaluate_candidate(&new, &history, Level::FullTransitive, profile, Policy::Strict).verdict;
        clock.tick("judge");
        let advice = match (&new, &history[0].schema) {
            (Ok(new), Ok(old)) => format!(", {} advice", advice(old, new, profile)),
            (Err(why), _) => format!(", new: {}", short(&why.to_string())),
            (_, Err(why)) => format!(", old: {}", short(&why.to_string())),
        };
        clock.tick("advice");
        let advice = format!("{advice} [{}]", clock.1);
        match verdict {
            Verdict::Compatible => format!("compatible{advice}"),
            Verdict::Incompatible(violations) => {
                let first = &violations[0];
                let reported = render(&first.difference, first.direction, first.version);
                format!("incompatible, {} violations{advice}: {}", violations.len(), short(&reported))
            }
            Verdict::RegistryError(why) => format!("registry error: {}", short(&why)),
            Verdict::Unsupported(why) => format!("unknown: {}{advice}", short(&why)),
        }
    }
}

/// Records the duration of each phase in milliseconds.
struct Clock(Instant, String);

impl Clock {
    fn tick(&mut self, what: &str) {
        let passed = self.0.elapsed().as_millis();
        if passed > 0 {
            self.1.push_str(&format!("{what} {passed} "));
        }
        self.0 = Instant::now();
    }
}

fn advice(old: &Parsed, new: &Parsed, profile: &Profile) -> usize {
    let (level, policy) = (Level::FullTransitive, Policy::Strict);
    let change = Change { old, new, old_name: "version 1", level, profile, policy, is_key: false };
    of_change(&change).advice.len()
}

fn short(text: &str) -> String {
    let start: String = text.chars().take(70).collect();
    if start.len() < text.len() { format!("{start}…") } else { start }
}
