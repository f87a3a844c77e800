//! Finds constructs that the registry's Avro library accepts, but clients reject (`Code::InvalidElsewhere`) or ignore.

use std::collections::HashSet;

use super::ignored_types::{self, IgnoredType};
use crate::codes::Code;
use crate::compat::advice::collector::Collector;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::Advice;
use crate::compat::check::avro::findings::{Findings, Path, PathId, Step};
use crate::compat::explain::avro::{describe, element};
use crate::compat::model::element::{Element, Segment};
use crate::compat::model::finding_id::FindingId;
use crate::schema::avro::{DefaultFit, Kind, Name, Record, Schema, TypeId, is_plain};
use crate::schema::json_text::same_value;

/// A portability problem in a schema element.
#[derive(Clone, Copy, Debug)]
enum LintProblem {
    /// A name that other clients reject.
    Name,
    /// A type is defined more than once.
    Repeated,
    /// A default that may be invalid for its type.
    Default(DefaultFit),
    /// An empty array as the default of a union.
    EmptyArray,
}

/// Maximum number of values to validate, across all defaults.
pub(super) const MAX_STEPS: u32 = 1_000_000;

/// Reports constructs that other clients reject.
pub(super) fn lint(schema: &Schema) -> Vec<Advice> {
    let (paths, collector, defined) = (Findings::default(), Collector::new(), HashSet::new());
    let mut linter = Linter { schema, paths, collector, defined, steps_left: MAX_STEPS };
    let mut seen = HashSet::new();
    let mut next = vec![(schema.root(), Path::START)];
    while let Some((id, place)) = next.pop() {
        if linter.collector.is_full() {
            break;
        }
        if seen.insert(id) {
            let found = next.len();
            linter.visit(id, place, &mut next);
            next[found..].reverse();
        }
    }
    linter.collector.into_vec()
}

struct Linter<'s> {
    schema: &'s Schema,
    /// Full names of the types visited so far.
    defined: HashSet<&'s str>,
    paths: Findings,
    collector: Collector<Advice>,
    steps_left: u32,
}

impl<'s> Linter<'s> {
    fn visit(&mut self, id: TypeId, place: Path, next: &mut Vec<(TypeId, Path)>) {
        let here = self.paths.keep(place);
        let kind = self.schema.kind(id);
        if let Some((name, _)) = kind.names() {
            if !is_portable_name(name) {
                self.report(here, None, element::of_type(self.schema, kind), name.full(), LintProblem::Name);
            }
            if !self.defined.insert(name.full()) {
                self.report(here, None, element::of_type(self.schema, kind), name.full(), LintProblem::Repeated);
            }
        }
        if let Some(ignored) = ignored_types::of_type(self.schema, id) {
            self.report_ignored(here, None, &element::at(self.schema, &self.paths.steps(here)), ignored);
        }
        match kind {
            Kind::Array(part) => next.push((*part, here.then(Step::Items))),
            Kind::Map(part) => next.push((*part, here.then(Step::Values))),
            Kind::Union(branches) => {
                next.extend((0..).zip(branches).map(|(at, branch)| (*branch, here.then(Step::Branch(at)))));
            }
            Kind::Enum(symbols) => {
                if let Some(symbol) = symbols.symbols.iter().find(|symbol| !is_plain(symbol)) {
                    self.report(
                        here,
                        None,
                        Element([vec![Segment::Symbol], element::of_type(self.schema, kind).0].concat()),
                        symbol,
                        LintProblem::Name,
                    );
                }
            }
            Kind::Record(record) => self.fields(id, record, here, next),
            _ => {}
        }
    }

    fn fields(&mut self, id: TypeId, record: &'s Record, here: PathId, next: &mut Vec<(TypeId, Path)>) {
        let schema = self.schema;
        for (at, field) in (0..).zip(&record.fields) {
            if self.collector.is_full() {
                return;
            }
            let subject = || element::of_field(schema, field, record);
            let fit = self.schema.default_fit(field, &mut self.steps_left);
            if let Some(fit) = fit {
                let default = field.default.as_deref().unwrap_or_default();
                let is_of_union = matches!(schema.kind(field.kind), Kind::Union(_));
                let problem = match fit {
                    DefaultFit::Fits if is_of_union && same_value(default, "[]") => LintProblem::EmptyArray,
                    fit => LintProblem::Default(fit),
                };
                if !matches!(problem, LintProblem::Default(DefaultFit::Fits)) {
                    self.report(here, Some(at), subject(), default, problem);
                }
            }
            if let Some(ignored) = ignored_types::of_field(schema, field) {
                self.report_ignored(here, Some(at), &subject(), ignored);
            }
            if !is_plain(&field.name) {
                self.report(here, Some(at), subject(), &field.name, LintProblem::Name);
            }
            next.push((field.kind, here.then(Step::Field { record: id, at })));
        }
    }

    fn path(&self, here: PathId, field: Option<u32>) -> String {
        describe::path(&self.paths.steps(here), field.map(|at| format!("fields/{at}")))
    }

    fn report_ignored(&mut self, here: PathId, field: Option<u32>, subject: &Element, ignored: IgnoredType) {
        let IgnoredType { problem, remedy } = ignored;
        let id = FindingId::of(&[subject, &problem]);
        let message = format!("{subject} {problem}, which Avro readers ignore");
        self.collector.push(advice(Code::IgnoredKeyword, self.path(here, field), message, remedy).about(id));
    }

    fn report(&mut self, here: PathId, field: Option<u32>, subject: Element, what: &str, problem: LintProblem) {
        let path = self.path(here, field);
        if let Some((message, remedy)) = message_and_remedy(problem, &subject, what) {
            let id = FindingId::of(&[&format_args!("{problem:?}"), &subject, &what]);
            self.collector.push(advice(Code::InvalidElsewhere, path, message, remedy).about(id));
        }
    }
}

/// Returns the message and remedy for a problem. `what` is the offending name or default.
fn message_and_remedy(problem: LintProblem, subject: &Element, what: &str) -> Option<(String, String)> {
    Some(match problem {
        LintProblem::Name => (
            format!("{subject} has the name \"{what}\", which other Avro clients reject"),
            "use only letters, digits and underscores, and do not start with a digit".to_owned(),
        ),
        LintProblem::Repeated => (
            format!("{subject} is defined more than once, which clients and registries before Avro 1.12 reject"),
            format!("define it once and refer to it as \"{what}\" elsewhere"),
        ),
        LintProblem::EmptyArray => (
            format!("{subject} is a union with the default {what}; Java Avro 1.12.1 fails on data without the field"),
            format!("make {} default to null, or use an array without a union", subject),
        ),
        LintProblem::Default(DefaultFit::Fits) => return None,
        LintProblem::Default(DefaultFit::OtherBranch) => (
            format!(
                "the default {what} of {subject} does not match the first union branch; clients before Avro 1.12 \
                 reject the schema or misread old data"
            ),
            format!("put the branch that matches {what} first"),
        ),
        LintProblem::Default(DefaultFit::Quoted) => {
            let value = what.trim_matches('"');
            (
                format!(
                    "the default of {subject} is the string {what} instead of {value}; reading data without the \
                     field returns that string or fails"
                ),
                format!("write {value} without quotes"),
            )
        }
        LintProblem::Default(DefaultFit::NoSymbol) => (
            format!(
                "the default {what} of {subject} is not a symbol of its enum; data without the field cannot be read"
            ),
            format!("set the default of {} to an existing symbol, or add {what} to the enum", subject),
        ),
        LintProblem::Default(DefaultFit::Misfit) => (
            format!("the default {what} of {subject} is invalid for its type; data without the field cannot be read"),
            format!("set the default of {} to a value of its type", subject),
        ),
    })
}

fn is_portable_name(name: &Name) -> bool {
    name.full().split('.').all(is_plain)
}
