//! The result types of release 0.1.0, rendered from [`Finding`]s. The operator and the CLI do not use them.

pub mod facts;

use crate::compat::model::direction::Direction;
use crate::compat::model::finding::{Finding, Unlisted};
use crate::compat::model::impact::{Coverage, Impact};
use crate::compat::model::levels;
use crate::compat::model::rule::Rule;
use crate::schema::Version;
use facts::Facts;

/// A difference between a reader's and a writer's schema, breaking or not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The rule that found it.
    pub rule: Rule,
    /// The registry's path to it.
    pub path: String,
    /// Whether the registry rejects it.
    pub breaks: bool,
    /// The arguments of its message.
    pub facts: Facts,
    /// The root cause, if this is a mismatch in a union, allOf, anyOf or oneOf.
    pub because: Option<Box<Difference>>,
    /// If this difference results from replacing a type with an unrelated one, the difference for that replacement,
    /// which is reported instead.
    pub whole: Option<Box<Difference>>,
    /// The effect on data, if it is breaking.
    pub harm: Impact,
    /// The reader's and the writer's name for a field that may have been renamed.
    pub names: Option<Box<(String, String)>>,
    /// The JSON pointer in the reader's text, if it differs from `path`.
    pub reader_path: Option<Box<str>>,
    /// The JSON pointer in the writer's text, if it differs from `path`.
    pub writer_path: Option<Box<str>>,
    /// The number of occurrences. Zero if another difference with the same cause is reported instead.
    pub places: u32,
    /// JSON Schema: the side that does not declare the property or item.
    pub unlisted: Option<Unlisted>,
    /// Whether the writer's type is one branch of a union.
    pub is_one_of_several: bool,
    /// JSON Schema: whether the message is accurate even if no data is affected.
    pub holds_without_harm: bool,
}

/// One difference that breaks a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The version that the candidate was compared with.
    pub version: Version,
    /// The direction that fails.
    pub direction: Direction,
    /// The breaking difference.
    pub difference: Difference,
}

/// The registry's verdict on a candidate under a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Accepted.
    Compatible,
    /// Rejected, with the violations against all versions, newest first.
    Incompatible(Vec<Violation>),
    /// The registry would fail with HTTP 500.
    RegistryError(String),
    /// The engine cannot determine the verdict.
    Unsupported(String),
}

impl Difference {
    /// Whether another difference with the same cause is reported instead.
    pub fn is_told_elsewhere(&self) -> bool {
        self.places == 0
    }

    /// Adjusts the data impact to what is known about the whole schema.
    pub fn knowing(self, taken: Coverage) -> Difference {
        Difference::of(self.finding().with_coverage(taken))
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
    fn findings_round_trip_through_the_released_difference_type() {
        let mut count = 0;
        for line in include_str!("../../../tests/offline/conformance/slice/confluent-verdicts.jsonl").lines() {
            let case: serde_json::Value = serde_json::from_str(line).unwrap();
            let schema_type = case["format"].as_str().unwrap().parse().unwrap();
            let parse = |key: &str| {
                formats::read(schema_type, case[key].as_str().unwrap(), &[], Reading::Stored, &CONFLUENT_8_3)
            };
            let (Ok(old), Ok(new)) = (parse("old"), parse("new")) else { continue };
            for finding in formats::differences(&new, &old, &CONFLUENT_8_3, Policy::Strict).unwrap_or_default() {
                let released = Difference::of(finding.clone());
                let message = |it: &Finding| formats::render_against(it, Direction::Backward, "version 1");
                assert_eq!(Difference::of(released.finding()), released);
                assert_eq!(
                    (message(&released.finding()), released.finding().facts.subject),
                    (message(&finding), finding.facts.subject)
                );
                count += 1;
            }
        }
        assert!(count > 300, "only {count} findings");
    }
}
