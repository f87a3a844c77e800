//! Runs tables of schema changes and expected verdicts through the engine.

use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::{
    CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_8_4, Engine, Policy, SchemaText, Verdict, Violation,
};
use schema_registrar::schema::{Reference, Version};

/// A change and its expected verdicts.
pub struct Row {
    /// The number of the report that it comes from.
    pub number: u32,
    pub about: &'static str,
    /// The live versions, oldest first.
    pub old: &'static [&'static str],
    /// The candidate.
    pub new: &'static str,
    /// The old versions' references, as name and text.
    pub old_references: &'static [(&'static str, &'static str)],
    /// The candidate's references.
    pub new_references: &'static [(&'static str, &'static str)],
    /// Pairs of settings (`BACKWARD`, `FULL LENIENT`, `BACKWARD 8.4`) and expected result: `ok`, `500`, `42201`, or
    /// `RULE path, RULE path`, prefixed with the version if there are several.
    pub says: &'static [(&'static str, &'static str)],
}

/// A change of one version without references.
pub const fn row(
    number: u32,
    about: &'static str,
    old: &'static [&'static str],
    new: &'static str,
    says: &'static [(&'static str, &'static str)],
) -> Row {
    Row { number, about, old, new, old_references: &[], new_references: &[], says }
}

/// Checks every row and prints the number of checks.
pub fn check(schema_type: SchemaType, rows: &[Row]) {
    let mut wrong = Vec::new();
    let mut asked = 0;
    for row in rows {
        assert!(!row.says.is_empty(), "report {} asks nothing", row.number);
        for (question, expected) in row.says {
            asked += 1;
            let answer = row.ask(schema_type, question);
            if answer != *expected {
                wrong.push(format!("{} ({}) {question}: {answer}, not {expected}", row.number, row.about));
            }
        }
    }
    println!("{schema_type}: {} rows, {asked} questions, {} answered otherwise", rows.len(), wrong.len());
    assert!(wrong.is_empty(), "{} of {asked}:\n{}", wrong.len(), wrong.join("\n"));
}

impl Row {
    fn ask(&self, schema_type: SchemaType, question: &str) -> String {
        let (level, engine) = understand(question);
        let old_references = references(self.old_references);
        let new_references = references(self.new_references);
        let stored = |(number, text): (i64, &&'static str)| {
            let version = Version::new(number).expect("versions count from 1");
            (version, SchemaText::new(schema_type, text).with_references(&old_references))
        };
        let versions: Vec<_> = (1..).zip(self.old).map(stored).collect();
        let candidate = SchemaText::new(schema_type, self.new).with_references(&new_references);
        match engine.check(candidate, &versions, level) {
            Ok(report) => reported(&report.verdict, versions.len() > 1),
            Err(_) => "42201".to_owned(),
        }
    }
}

fn references<'a>(named: &[(&'a str, &'a str)]) -> Vec<Reference<'a>> {
    named.iter().map(|&(name, text)| Reference { name, text }).collect()
}

fn understand(question: &str) -> (Level, Engine) {
    let (mut profile, mut policy) = (&CONFLUENT_8_3, Policy::Strict);
    let mut words = question.split(' ');
    let level = words.next().and_then(|word| word.parse().ok()).unwrap_or_else(|| unreachable!("{question}"));
    for word in words {
        match word {
            "8.4" => profile = &CONFLUENT_8_4,
            "7.9" => profile = &CONFLUENT_7_9,
            "LENIENT" => policy = Policy::Lenient,
            _ => unreachable!("{question}"),
        }
    }
    (level, Engine::new(profile).with_policy(policy))
}

fn reported(verdict: &Verdict, names_versions: bool) -> String {
    let line = |violation: &Violation| {
        let version = if names_versions { format!("v{} ", violation.version) } else { String::new() };
        format!("{version}{} {}", violation.finding.rule(), violation.finding.path())
    };
    match verdict {
        Verdict::Compatible => "ok".to_owned(),
        Verdict::Incompatible(violations) => violations.iter().map(line).collect::<Vec<_>>().join(", "),
        Verdict::RegistryError(_) => "500".to_owned(),
        other => format!("cannot be told: {other:?}"),
    }
}
