//! The result types of release 0.1.0, rendered from [`Finding`]s. The operator and the CLI do not use them.

pub mod facts;

use super::direction::Direction;
use super::finding::{Finding, Unlisted};
use super::impact::{Harm, Taken};
use super::levels;
use super::rule::Rule;
use crate::schema::Version;
use facts::Facts;

/// How a reader's schema differs from a writer's.
///
/// Checkers also name differences that break nothing; those are kept, since advice is made of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The rule that found it.
    pub rule: Rule,
    /// The registry's path to it.
    pub path: String,
    /// Whether the reader cannot read what the writer wrote because of it.
    pub breaks: bool,
    /// What a sentence about it is made of.
    pub facts: Facts,
    /// Why, where it is a whole that differs because of a part: the first such part, which has no reason itself.
    pub because: Option<Box<Difference>>,
    /// What it is a part of, where two types differ altogether: a person is told that instead.
    pub whole: Option<Box<Difference>>,
    /// What it does to data, where it breaks.
    pub harm: Harm,
    /// What the reader and the writer call the field, where it seems to be one under two names: it may be two.
    pub names: Option<Box<(String, String)>>,
    /// `path` in the reader's text, where that is another one: names that hold a slash are written as in JSON pointers.
    pub reader_path: Option<Box<str>>,
    /// The same in the writer's text: the two sides may number their branches each their way, too.
    pub writer_path: Option<Box<str>>,
    /// In how many places of the schema it is met. None where another difference of the comparison has the same cause: a
    /// person is told once.
    pub places: u32,
    /// The side that does not list the part (JSON Schema).
    pub unlisted: Option<Unlisted>,
    /// Whether what the writer has is one of several that it may write there: a branch of its union.
    pub is_one_of_several: bool,
    /// Whether what it says is true also where all data is read in spite of it: that two limits differ (JSON Schema).
    pub holds_without_harm: bool,
}

/// One difference that breaks a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The version that the candidate was compared with.
    pub version: Version,
    /// Who cannot read whose data.
    pub direction: Direction,
    /// What breaks it.
    pub difference: Difference,
}

/// What the registry would answer to a candidate under a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It would take it.
    Compatible,
    /// It would refuse it. All versions' violations, newest version first.
    Incompatible(Vec<Violation>),
    /// It would fail (HTTP 500).
    RegistryError(String),
    /// We cannot tell.
    Unsupported(String),
}

impl Difference {
    /// Whether another difference with the same cause is reported instead.
    pub fn is_told_elsewhere(&self) -> bool {
        self.places == 0
    }

    /// Adjusts the data impact to what is known about the whole schema.
    pub fn knowing(self, taken: Taken) -> Difference {
        Difference::of(self.finding().knowing(taken))
    }

    pub(crate) fn of(finding: Finding) -> Difference {
        let nested = |it: Box<Finding>| Box::new(Difference::of(*it));
        Difference {
            facts: facts::write(finding.facts),
            because: finding.because.map(nested),
            whole: finding.whole.map(nested),
            rule: finding.rule,
            breaks: finding.breaks,
            harm: finding.harm,
            places: finding.places,
            unlisted: finding.unlisted,
            is_one_of_several: finding.is_one_of_several,
            holds_without_harm: finding.holds_without_harm,
            path: finding.path,
            names: finding.names,
            reader_path: finding.reader_path,
            writer_path: finding.writer_path,
        }
    }

    pub(crate) fn of_all(findings: Vec<Finding>) -> Vec<Difference> {
        findings.into_iter().map(Difference::of).collect()
    }

    pub(crate) fn finding(&self) -> Finding {
        let nested = |it: &Difference| Box::new(it.finding());
        Finding {
            facts: facts::read(&self.facts, self.rule, self.reader_path.as_deref().unwrap_or(&self.path)),
            because: self.because.as_deref().map(nested),
            whole: self.whole.as_deref().map(nested),
            rule: self.rule,
            breaks: self.breaks,
            harm: self.harm,
            places: self.places,
            unlisted: self.unlisted,
            is_one_of_several: self.is_one_of_several,
            holds_without_harm: self.holds_without_harm,
            path: self.path.clone(),
            names: self.names.clone(),
            reader_path: self.reader_path.clone(),
            writer_path: self.writer_path.clone(),
        }
    }
}

impl Verdict {
    pub(crate) fn of(verdict: levels::Verdict) -> Verdict {
        let violation = |it: levels::Violation| Violation {
            version: it.version,
            direction: it.direction,
            difference: Difference::of(it.difference),
        };
        match verdict {
            levels::Verdict::Compatible => Verdict::Compatible,
            levels::Verdict::Incompatible(all) => Verdict::Incompatible(all.into_iter().map(violation).collect()),
            levels::Verdict::RegistryError(why) => Verdict::RegistryError(why),
            levels::Verdict::Unsupported(why) => Verdict::Unsupported(why),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compat::formats;
    use crate::compat::model::profile::{CONFLUENT_8_3, Policy};
    use crate::schema::Reading;

    #[test]
    fn recorded_findings_survive_the_round_trip() {
        let mut count = 0;
        for line in include_str!("../../../../tests/conformance/slice/confluent-verdicts.jsonl").lines() {
            let case: serde_json::Value = serde_json::from_str(line).unwrap();
            let schema_type = case["format"].as_str().unwrap().parse().unwrap();
            let parse = |key: &str| {
                formats::read(schema_type, case[key].as_str().unwrap(), &[], Reading::Stored, &CONFLUENT_8_3)
            };
            let (Ok(old), Ok(new)) = (parse("old"), parse("new")) else { continue };
            for finding in formats::differences(&new, &old, &CONFLUENT_8_3, Policy::Strict).unwrap_or_default() {
                let released = Difference::of(finding.clone());
                let message = |it: &Finding| formats::sentence_about(it, Direction::Backward, "version 1");
                assert_eq!(Difference::of(released.finding()), released);
                assert_eq!(
                    (message(&released.finding()), released.finding().facts.subject),
                    (message(&finding), finding.facts.subject)
                );
                count += 1;
            }
        }
        assert!(count > 500, "only {count} findings");
    }
}
