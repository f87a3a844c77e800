//! Converts the checker's raw findings into typed ones, with the paths that Java's Avro library reports.

use std::collections::HashMap;

use super::element;
use super::renames::{Renamed, former_names, renamed};
use crate::compat::check::avro::findings::{Breach, Findings, Listed, Outcome, RawFinding, Step};
use crate::compat::check::avro::rules;
use crate::compat::model::budget::Budget;
use crate::compat::model::element::Element;
use crate::compat::model::finding::{Finding, MAX_REPORTED};
use crate::compat::model::lists;
use crate::compat::model::operands::{Operand, Operands};
use crate::compat::model::rule::avro::Rule;
use crate::schema::avro::{Kind, Schema, TypeId};

/// The limit on findings. Java's checker repeats findings for shared types, so its list can be exponentially long.
const MAX_FINDINGS: usize = 10_000;

/// The limit on findings that only repeat the cause of another. Further ones are counted, but not described.
const MAX_DUPLICATES: usize = 256;

/// The maximum number of branches or symbols named in one finding. Thousands of findings may each have a long list.
const MAX_LISTED: usize = 20;

/// Returns the findings of a comparison, in the order of Java's checker.
pub(crate) fn differences(
    reader: &Schema,
    writer: &Schema,
    findings: &Findings,
    outcome: Outcome,
    budget: &mut Budget,
) -> Vec<Finding> {
    let mut teller = Describer { reader, writer, findings, renamed: HashMap::new(), missing: HashMap::new(), budget };
    let mut reported = 0;
    let fits = |difference: &Finding| {
        let fits = reported < MAX_REPORTED;
        reported += difference.bytes();
        fits
    };
    let listed = findings.list(outcome, MAX_FINDINGS);
    let mut duplicates = 0;
    let is_described = |(_, places): &(_, u32)| {
        duplicates += usize::from(*places == 0);
        *places > 0 || duplicates <= MAX_DUPLICATES
    };
    let described = listed.iter().zip(count_places(findings, &listed)).filter(is_described);
    described.map(|(listed, places)| Finding { places, ..teller.describe_listed(listed) }).take_while(fits).collect()
}

/// Identifies the root cause of a finding.
type Cause = (Rule, Option<u32>, TypeId, TypeId);

fn cause(findings: &Findings, finding: &RawFinding) -> Cause {
    let part = match finding.breach {
        Breach::Branch { reason, .. } => findings.first(reason).unwrap_or(finding),
        _ => finding,
    };
    let field = match part.breach {
        Breach::Default { at } => Some(at),
        _ => None,
    };
    let writer = match part.breach {
        Breach::Branch { branch, .. } => branch,
        _ => part.writer,
    };
    (rule(part.breach), field, part.reader, writer)
}

/// Picks one finding per root cause, preferably a leaf, and counts its occurrences. The others get 0.
fn count_places(findings: &Findings, listed: &[Listed]) -> Vec<u32> {
    let is_leaf = |Listed { finding, whole }: &Listed| match finding.breach {
        Breach::Branch { reason, .. } => whole.is_some() || findings.first(reason).is_none(),
        _ => true,
    };
    let mut places = vec![0; listed.len()];
    let mut first = HashMap::new();
    for (at, Listed { finding, whole }) in listed.iter().enumerate() {
        let (root, own) = (cause(findings, whole.unwrap_or(finding)), cause(findings, finding));
        let (reported, counted) = *first.entry(root).or_insert((at, own));
        places[reported] += u32::from(own == counted);
        if !is_leaf(&listed[reported]) && is_leaf(&listed[at]) {
            places[at] = std::mem::take(&mut places[reported]);
            first.insert(root, (at, own));
        }
    }
    places
}

fn rule(breach: Breach) -> Rule {
    match breach {
        Breach::Name => Rule::NameMismatch,
        Breach::Size => Rule::SizeMismatch,
        Breach::Symbols => Rule::MissingSymbols,
        Breach::Type => Rule::TypeMismatch,
        Breach::Default { .. } => Rule::MissingDefault,
        Breach::Branch { .. } => Rule::MissingBranch,
    }
}

/// Describes a single finding.
pub(crate) fn difference(
    reader: &Schema,
    writer: &Schema,
    findings: &Findings,
    finding: &RawFinding,
    budget: &mut Budget,
) -> Finding {
    Describer { reader, writer, findings, renamed: HashMap::new(), missing: HashMap::new(), budget }
        .describe_one(finding)
}

/// Builds the finding for an exception in Java's checker. It replaces all others, and has no path.
pub(crate) fn exception(reader: &Schema, writer: &Schema, record: TypeId, at: usize, found: TypeId) -> Finding {
    let mut operands = Operands::default();
    if let (Kind::Record(record_kind), Kind::Record(writer)) = (reader.kind(record), writer.kind(found)) {
        let field = &record_kind.fields[at];
        let names = std::iter::once(&field.name).chain(&field.aliases);
        let matched: Vec<&str> = names.map(|name| &**name).filter(|name| writer.position(name).is_some()).collect();
        operands.subject = element::of_field(reader, field, record_kind);
        operands.writer = Operand::of_names(&matched, usize::MAX);
    }
    Finding::new(Rule::Exception, String::new(), true, operands)
}

struct Describer<'s> {
    reader: &'s Schema,
    writer: &'s Schema,
    findings: &'s Findings,
    /// Cached rename candidates, by the reader's and the writer's record.
    renamed: HashMap<(TypeId, TypeId), Vec<Renamed>>,
    /// Cached missing symbols, by pair of enums.
    missing: HashMap<(TypeId, TypeId), Operand>,
    budget: &'s mut Budget,
}

impl Describer<'_> {
    fn describe_listed(&mut self, Listed { finding, whole }: &Listed) -> Finding {
        match whole {
            // For a replaced type, report the replacement instead of the underlying cause.
            Some(whole) => {
                Finding { because: None, whole: Some(Box::new(self.describe_one(whole))), ..self.describe_one(finding) }
            }
            None => self.describe_one(finding),
        }
    }

    fn describe_one(&mut self, finding: &RawFinding) -> Finding {
        let steps = self.findings.steps(finding.place);
        let last = match finding.breach {
            Breach::Name => Some("name".to_owned()),
            Breach::Size => Some("size".to_owned()),
            Breach::Symbols => Some("symbols".to_owned()),
            Breach::Default { at } => Some(format!("fields/{at}")),
            Breach::Type | Breach::Branch { .. } => None,
        };
        let operands = self.operands(finding, &steps);
        let cause = match finding.breach {
            // The reason is already the innermost cause, so this recurses only once.
            Breach::Branch { reason, .. } => {
                self.findings.first(reason).map(|reason| Box::new(self.describe_one(reason)))
            }
            _ => None,
        };
        let (is_one_of_several, names) = (is_of_union(&steps), self.perhaps(finding));
        Finding {
            because: cause,
            is_one_of_several,
            names,
            ..Finding::new(rule(finding.breach), path(&steps, last), true, operands)
        }
    }

    fn operands(&mut self, finding: &RawFinding, steps: &[Step]) -> Operands {
        let (reader, writer) = (self.reader.kind(finding.reader), self.writer.kind(finding.writer));
        let (reader_words, writer_words) = (operand(self.reader, finding.reader), operand(self.writer, finding.writer));
        match (finding.breach, reader, writer) {
            (Breach::Name, one, other) => {
                Operands::new(element::of_type(self.reader, one), full_name(one), full_name(other))
            }
            (Breach::Size, Kind::Fixed(one), Kind::Fixed(other)) => {
                Operands::new(element::of_type(self.reader, reader), one.size.to_string(), other.size.to_string())
            }
            (Breach::Symbols, Kind::Enum(one), Kind::Enum(other)) => {
                // Cache the list: thousands of fields may share one enum with thousands of symbols.
                let missing = self.missing.entry((finding.reader, finding.writer));
                let missing = missing.or_insert_with(|| listed_symbols(rules::missing_symbols(one, other)));
                Operands::new(element::of_type(self.reader, reader), Operand::None, missing.clone())
            }
            (Breach::Default { at }, Kind::Record(record), _) => {
                let field = &record.fields[at as usize];
                let subject = element::of_field(self.reader, field, record);
                let writer = self.former(finding.reader, finding.writer, at);
                Operands::new(subject, operand(self.reader, field.kind), writer)
            }
            (Breach::Branch { branch, .. }, _, _) => {
                let writer = operand(self.writer, branch);
                Operands::new(element::at(self.reader, steps), reader_words, writer)
            }
            _ => {
                let writer = match self.field_of_enum(finding, steps) {
                    Some((record, at)) => self.former(record, finding.writer, at),
                    None => writer_words,
                };
                Operands::new(element::at(self.reader, steps), reader_words, writer)
            }
        }
    }

    /// Returns the missing field that made Java's checker compare an enum with a record (see
    /// [`rules::falls_back_on_enum`]).
    fn field_of_enum(&self, finding: &RawFinding, steps: &[Step]) -> Option<(TypeId, u32)> {
        let (Kind::Enum(_), Kind::Record(writer)) =
            (self.reader.kind(finding.reader), self.writer.kind(finding.writer))
        else {
            return None;
        };
        let Some(&Step::Field { record, at }) = steps.last() else { return None };
        let Kind::Record(fields) = self.reader.kind(record) else { return None };
        let source = rules::source(&fields.fields[at as usize], writer, at as usize);
        matches!(source, rules::Source::Missing).then_some((record, at))
    }

    /// The writer's name for a field that was evidently renamed.
    fn former(&mut self, reader: TypeId, writer: TypeId, at: u32) -> Operand {
        let found = self.renamed(reader, writer, at).filter(|(_, is_sure)| *is_sure);
        found.map(|(name, _)| Operand::Element(Element::field(&name, None))).unwrap_or_default()
    }

    /// The reader's and the writer's name for a field that may have been renamed.
    fn perhaps(&mut self, finding: &RawFinding) -> Option<Box<(String, String)>> {
        let (Breach::Default { at }, Kind::Record(record)) = (finding.breach, self.reader.kind(finding.reader)) else {
            return None;
        };
        let (names, _) = self.renamed(finding.reader, finding.writer, at).filter(|(_, is_sure)| !is_sure)?;
        Some(Box::new((record.fields[at as usize].name.to_string(), names)))
    }

    /// The candidate old names, such as `tel or mobile`, and whether the rename is certain and needs only an alias.
    fn renamed(&mut self, reader: TypeId, writer: TypeId, at: u32) -> Option<(String, bool)> {
        let (Kind::Record(record), Kind::Record(written)) = (self.reader.kind(reader), self.writer.kind(writer)) else {
            return None;
        };
        let all = self
            .renamed
            .entry((reader, writer))
            .or_insert_with(|| renamed((self.reader, record), (self.writer, written), self.budget));
        let found = &all[all.partition_point(|renamed| renamed.at < at as usize)..];
        let found = found.chunk_by(|one, next| one.at == next.at).next().filter(|found| found[0].at == at as usize)?;
        Some((former_names(found, written), found[0].by_name && found[0].is_readable))
    }
}

/// Whether a path enters a branch of a writer's union after its last field.
fn is_of_union(steps: &[Step]) -> bool {
    let of_field = steps.iter().rev().take_while(|step| !matches!(step, Step::Field { .. }));
    of_field.into_iter().any(|step| matches!(step, Step::Branch(_) | Step::Restart))
}

/// The Avro library's path of a finding: a pointer into the reader's schema, or `/` for its root.
pub(crate) fn path(steps: &[Step], last: Option<String>) -> String {
    let mut path = String::new();
    for step in steps {
        match step {
            Step::Start => {}
            Step::Restart => path.clear(),
            Step::Items => path.push_str("/items"),
            Step::Values => path.push_str("/values"),
            Step::Field { at, .. } => {
                path.push_str("/fields/");
                path.push_str(&at.to_string());
                path.push_str("/type");
            }
            Step::Branch(index) => {
                path.push('/');
                path.push_str(&index.to_string());
            }
        }
    }
    if let Some(last) = last {
        path.push('/');
        path.push_str(&last);
    }
    if path.is_empty() { "/".to_owned() } else { path }
}

/// Builds the operand for a type. A named type becomes an [`Element`], so that a hint can find its definition.
fn operand(schema: &Schema, id: TypeId) -> Operand {
    match schema.kind(id) {
        kind if kind.names().is_some() => Operand::Element(element::of_type(schema, kind)),
        _ => Operand::prose(describe(schema, id)),
    }
}

fn full_name(kind: &Kind) -> String {
    kind.names().map(|(name, _)| name.to_string()).unwrap_or_default()
}

/// Describes a type: `int`, `array of string`, `record Address`, `null or string`.
pub(crate) fn describe(schema: &Schema, id: TypeId) -> String {
    let mut id = id;
    let mut describe = String::new();
    loop {
        match schema.kind(id) {
            kind @ (Kind::Array(part) | Kind::Map(part)) => {
                describe.push_str(kind.word());
                describe.push_str(" of ");
                id = *part;
            }
            Kind::Union(branches) if branches.is_empty() => return describe + "an empty union",
            Kind::Union(branches) => {
                let union =
                    lists::first(MAX_LISTED, branches.iter().map(|&branch| describe_branch(schema, branch)), " or ");
                return if describe.is_empty() { union } else { format!("{describe}({union})") };
            }
            kind => return describe + &simple(schema, kind),
        }
    }
}

/// Lists the first few symbols, in alphabetical order as Java's checker does.
pub(crate) fn listed_symbols<'s>(symbols: impl Iterator<Item = &'s str>) -> Operand {
    let mut symbols: Vec<&str> = symbols.collect();
    symbols.sort_unstable();
    Operand::of_names(&symbols, MAX_LISTED)
}

/// Describes a branch without its nested types.
fn describe_branch(schema: &Schema, id: TypeId) -> String {
    match schema.kind(id) {
        kind @ (Kind::Array(part) | Kind::Map(part)) => {
            format!("{} of {}", kind.word(), simple(schema, schema.kind(*part)))
        }
        kind => simple(schema, kind),
    }
}

fn simple(schema: &Schema, kind: &Kind) -> String {
    if kind.names().is_some() { element::of_type(schema, kind).to_string() } else { kind.word().to_owned() }
}
