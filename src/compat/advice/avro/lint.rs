//! What the library takes in a schema and other clients do not: compat.md §7, A24.

use std::collections::HashSet;

use crate::compat::advice::code::Code;
use crate::compat::advice::collector::Given;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::Advice;
use crate::compat::check::avro::findings::{Findings, Place, PlaceId, Step};
use crate::compat::explain::avro::{describe, element};
use crate::compat::model::element::{Element, Segment};
use crate::schema::avro::{DefaultFit, Kind, Name, Record, Schema, TypeId, is_plain};
use crate::schema::json_text::same_value;

/// What is wrong with a part of a schema.
#[derive(Clone, Copy)]
enum Fault {
    /// A name that others refuse.
    Name,
    /// A type is written out again.
    Repeated,
    /// A default that does not fit.
    Default(DefaultFit),
    /// An empty array as the default of a union.
    EmptyArray,
}

/// How many values are held against types for all defaults.
pub(super) const MAX_STEPS: u32 = 1_000_000;

/// What other clients refuse.
pub(super) fn lint(schema: &Schema) -> Vec<Advice> {
    let (places, given, defined) = (Findings::default(), Given::new(), HashSet::new());
    let mut linter = Linter { schema, places, given, defined, steps_left: MAX_STEPS };
    let mut seen = HashSet::new();
    let mut next = vec![(schema.root(), Place::START)];
    while let Some((id, place)) = next.pop() {
        if linter.given.is_full() {
            break;
        }
        if seen.insert(id) {
            let found = next.len();
            linter.look(id, place, &mut next);
            next[found..].reverse();
        }
    }
    linter.given.into_vec()
}

struct Linter<'s> {
    schema: &'s Schema,
    /// The full names of the types so far.
    defined: HashSet<&'s str>,
    places: Findings,
    given: Given<Advice>,
    steps_left: u32,
}

impl<'s> Linter<'s> {
    fn look(&mut self, id: TypeId, place: Place, next: &mut Vec<(TypeId, Place)>) {
        let here = self.places.keep(place);
        let kind = self.schema.kind(id);
        if let Some((name, _)) = kind.names() {
            if !all_plain(name) {
                self.note(here, None, element::of_type(self.schema, kind), name.full(), Fault::Name);
            }
            if !self.defined.insert(name.full()) {
                self.note(here, None, element::of_type(self.schema, kind), name.full(), Fault::Repeated);
            }
        }
        match kind {
            Kind::Array(part) => next.push((*part, here.then(Step::Items))),
            Kind::Map(part) => next.push((*part, here.then(Step::Values))),
            Kind::Union(branches) => {
                next.extend((0..).zip(branches).map(|(at, branch)| (*branch, here.then(Step::Branch(at)))));
            }
            Kind::Enum(symbols) => {
                if let Some(symbol) = symbols.symbols.iter().find(|symbol| !is_plain(symbol)) {
                    self.note(
                        here,
                        None,
                        Element([vec![Segment::Symbol], element::of_type(self.schema, kind).0].concat()),
                        symbol,
                        Fault::Name,
                    );
                }
            }
            Kind::Record(record) => self.fields(id, record, here, next),
            _ => {}
        }
    }

    fn fields(&mut self, id: TypeId, record: &'s Record, here: PlaceId, next: &mut Vec<(TypeId, Place)>) {
        let schema = self.schema;
        for (at, field) in (0..).zip(&record.fields) {
            if self.given.is_full() {
                return;
            }
            let subject = || element::of_field(schema, field, record);
            let fit = self.schema.default_fit(field, &mut self.steps_left);
            if let Some(fit) = fit {
                let default = field.default.as_deref().unwrap_or_default();
                let is_of_union = matches!(schema.kind(field.kind), Kind::Union(_));
                let fault = match fit {
                    DefaultFit::Fits if is_of_union && same_value(default, "[]") => Fault::EmptyArray,
                    fit => Fault::Default(fit),
                };
                self.note(here, Some(at), subject(), default, fault);
            }
            if !is_plain(&field.name) {
                self.note(here, Some(at), subject(), &field.name, Fault::Name);
            }
            next.push((field.kind, here.then(Step::Field { record: id, at })));
        }
    }

    fn note(&mut self, here: PlaceId, field: Option<u32>, subject: Element, what: &str, fault: Fault) {
        let path = describe::path(&self.places.steps(here), field.map(|at| format!("fields/{at}")));
        if let Some((message, remedy)) = sentence(fault, &subject, what) {
            self.given.push(advice(Code::InvalidElsewhere, path, message, remedy));
        }
    }
}

/// What is the case with a name or a default, and what to do.
fn sentence(fault: Fault, subject: &Element, what: &str) -> Option<(String, String)> {
    Some(match fault {
        Fault::Name => (
            format!("{subject} is named {what}, which other clients of Avro refuse as a name"),
            "use letters, digits and underscores, and begin with none of the digits".to_owned(),
        ),
        Fault::Repeated => (
            format!("{subject} is written out more than once, which clients and registries before Avro 1.12 refuse"),
            format!("write it out once, and \"{what}\" in the other places"),
        ),
        Fault::EmptyArray => (
            format!(
                "{subject} is a union with the default {what}, over which Java's Avro 1.12.1 fails when it reads data \
                 without the field"
            ),
            format!("let {} be null by default, or an array without a union", subject),
        ),
        Fault::Default(DefaultFit::Fits) => return None,
        Fault::Default(DefaultFit::OtherBranch) => (
            format!(
                "{subject} has the default {what}, which is not of the first branch of its union: clients before \
                 Avro 1.12 refuse the schema or misread old data"
            ),
            format!("put the branch of {what} first"),
        ),
        Fault::Default(DefaultFit::Quoted) => {
            let value = what.trim_matches('"');
            (
                format!(
                    "{subject} has the text {what} as its default, and not {value}: data without the field reads as \
                     that text, or not at all"
                ),
                format!("write {value} without quotes"),
            )
        }
        Fault::Default(DefaultFit::NoSymbol) => (
            format!("{subject} has the default {what}, which its enum lacks: reading data without the field fails"),
            format!("give {} a default that is a symbol, or add {what} to the enum", subject),
        ),
        Fault::Default(DefaultFit::Misfit) => (
            format!(
                "{subject} has the default {what}, which is no value of its type: reading data without the field fails"
            ),
            format!("give {} a default of its own type", subject),
        ),
    })
}

fn all_plain(name: &Name) -> bool {
    name.full().split('.').all(is_plain)
}
