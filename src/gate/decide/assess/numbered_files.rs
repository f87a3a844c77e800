//! Compares a new schema file with the one before it, in a repository that keeps one file for each version.
//!
//! `v2` often means a new topic, so a break is only a warning, and each file keeps its own subject.

use std::cell::OnceCell;
use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;

use regex::Regex;

use super::details::Details;
use crate::api::SchemaType;
use crate::codes::Code;
use crate::findings::Remedy;
use crate::gate::compare::text::{ChangedText, TextComparison};
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::unit::Facts;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::{EarlierSubject, SchemaPast};

/// A JSON Schema has no name that would show a false match, so its number must look like a version: `v3`, `OrderV3`,
/// `order-3` or `1.2.0`, but not `sha256` or `error-404`.
const JSON_NUMBER: &str = r"(?:(?:\b|_)(?:v|version)|V|Version)\d+|(?:\b|_)0*\d{1,2}\b";

/// What the files of one schema's versions have in common.
#[derive(PartialEq, Eq, Hash)]
struct Series<'a> {
    /// The parts of the path around its numbers.
    path: Vec<String>,
    schema_type: SchemaType,
    /// The same of an Avro type's full name.
    avro_name: Vec<&'a str>,
}

/// The files of each series, by the numbers in their paths.
type SeriesIndex<'a> = HashMap<Series<'a>, BTreeMap<Vec<u64>, Vec<&'a PlacedSchema>>>;

pub struct NumberedFiles<'a> {
    schemas: &'a [PlacedSchema],
    /// Built for the first new file.
    index: OnceCell<SeriesIndex<'a>>,
}

impl<'a> NumberedFiles<'a> {
    pub fn new(schemas: &'a [PlacedSchema]) -> NumberedFiles<'a> {
        NumberedFiles { schemas, index: OnceCell::new() }
    }

    /// The files of the same series with lower numbers, highest first.
    fn lower_than(&self, placed: &'a PlacedSchema) -> Option<impl Iterator<Item = &'a PlacedSchema> + Clone> {
        let (series, numbers) = series_of(placed)?;
        let index = self.index.get_or_init(|| {
            let mut index = SeriesIndex::new();
            for (placed, (series, numbers)) in
                self.schemas.iter().filter_map(|placed| Some((placed, series_of(placed)?)))
            {
                index.entry(series).or_default().entry(numbers).or_default().push(placed);
            }
            index
        });
        Some(index.get(&series)?.range(..numbers).rev().flat_map(|(_, lower)| lower.iter().copied()))
    }

    /// Compares a new file with the highest lower one of its series. Returns the suffix of its summary, and a warning.
    pub fn compare(&self, unit: &Facts<'a>, facts: &ResourceFacts<'_>) -> (String, Option<Diagnostic>) {
        let is_first = unit
            .past_of(&facts.resource)
            .is_some_and(|past| past.predecessors.is_empty() && past.versions().is_empty());
        let Some(placed) = unit.placed(&facts.resource).filter(|_| is_first) else { return Default::default() };
        let Some(mut lower_ones) = self.lower_than(placed) else { return Default::default() };
        let mut namesakes = lower_ones.clone().filter(|lower| avro_name_of(lower) == avro_name_of(placed));
        let Some(lower) =
            namesakes.find_map(|lower| Version::declared_by(lower, lower, lower.resource.document.file_name()))
        else {
            let other = lower_ones.find(|lower| avro_name_of(lower) != avro_name_of(placed));
            let suffix = other.map(|other| {
                format!("; not compared with {}, whose full name differs", other.resource.document.file_name())
            });
            return (suffix.unwrap_or_default(), None);
        };

        let file = lower.label.clone();
        let past = SchemaPast::without_relatives(EarlierSubject::Versions(vec![lower]));
        let Some(compared) = TextComparison::of(placed, Some(&past), unit.assumptions) else {
            return Default::default();
        };
        match (compared.broken_level().filter(|_| compared.is_incompatible()), compared.changed()) {
            (Some(level), Some(changed)) => {
                (format!("; not {level} compatible with {file}"), breaks_lower_version(facts, changed))
            }
            _ if compared.expected.map(Action::of).is_some_and(Action::writes) => {
                (format!("; it does not break {file}"), None)
            }
            _ => Default::default(),
        }
    }
}

fn breaks_lower_version(facts: &ResourceFacts<'_>, changed: &ChangedText) -> Option<Diagnostic> {
    let (violations, _) = Details { facts, work: Some(&changed.work) }.violations(&changed.violations);
    let (first, others) = violations.split_first()?;
    let more = if others.is_empty() { String::new() } else { format!(" (and {} more)", others.len()) };
    let fix = first.remedies.first().cloned().unwrap_or_else(|| "keep them compatible".into());
    let warning = Diagnostic::warning(Code::BreaksLowerVersion, first.message.clone() + &more, first.location.clone());
    Some(warning.with_remedies([Remedy::FixIfOneTopic(Box::new(fix))]))
}

/// The series of an Avro or JSON Schema file, and the numbers in its path.
fn series_of(placed: &PlacedSchema) -> Option<(Series<'_>, Vec<u64>)> {
    let plain = placed.resource.source.plain.as_deref()?;
    let schema_type = plain.body.schema_type;
    let avro_name = match schema_type {
        SchemaType::Avro => avro_name_of(placed)?.split(char::is_numeric).filter(|part| !part.is_empty()).collect(),
        SchemaType::Json => Vec::new(),
        SchemaType::Protobuf => return None,
    };
    let (path, numbers) = split_at_numbers(&plain.path.to_string_lossy(), schema_type)?;
    Some((Series { path, schema_type, avro_name }, numbers))
}

fn avro_name_of(placed: &PlacedSchema) -> Option<&str> {
    let body = &placed.resource.source.plain.as_deref()?.body;
    body.record.as_deref().filter(|_| body.schema_type == SchemaType::Avro)
}

fn split_at_numbers(path: &str, schema_type: SchemaType) -> Option<(Vec<String>, Vec<u64>)> {
    static OF_JSON: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(JSON_NUMBER).ok());
    static OF_AVRO: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"\d+").ok());
    let pattern = if schema_type == SchemaType::Json { OF_JSON.as_ref() } else { OF_AVRO.as_ref() }?;
    let number =
        |found: regex::Match<'_>| found.as_str().trim_start_matches(|c: char| !c.is_ascii_digit()).parse().ok();
    let numbers = pattern.find_iter(path).map(number).collect::<Option<_>>()?;
    Some((pattern.split(path).map(str::to_owned).collect(), numbers))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::folder("order/v9/a.json", "order/v10/a.json", true)]
    #[case::suffix("order_v1.json", "order_v2.json", true)]
    #[case::camel_case("OrderV1.json", "OrderV2.json", true)]
    #[case::semantic("order/1-0-9", "order/1-1-0", true)]
    #[case::minor_after_an_underscore("order_v1_9.json", "order_v2_0.json", true)]
    #[case::leading_zeros("order.009.json", "order.010.json", true)]
    #[case::part_of_a_word("sha256.json", "sha512.json", false)]
    #[case::word_that_ends_in_v("ipv4.json", "ipv6.json", false)]
    #[case::status_code("error-404.json", "error-500.json", false)]
    #[case::other_name("v1/order.json", "v2/refund.json", false)]
    fn json_schema_follows_another(#[case] lower: &str, #[case] higher: &str, #[case] expected: bool) {
        let [lower, higher] = [lower, higher].map(|path| split_at_numbers(path, SchemaType::Json).unwrap());
        assert_eq!(lower.0 == higher.0 && lower.1 < higher.1, expected);
    }
}
