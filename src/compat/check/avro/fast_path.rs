//! A fast path that proves most schemas compatible without reproducing the Java library's traversal.
//!
//! The library's bugs only ever turn "incompatible" into "compatible". So if every required pair of types is
//! compatible, with one branch chosen per union, the library agrees.

use std::collections::{HashMap, HashSet};
use std::hash::BuildHasherDefault;

use super::hash::PairHasher;
use super::rules::{self, Source};
use crate::compat::model::budget::Budget;
use crate::compat::model::profile::AvroRules;
use crate::schema::avro::{Kind, Schema, TypeId};

/// Unions up to this size are searched branch by branch.
const SMALL_UNION: usize = 8;

const MAX_PAIRS: u32 = 1_000_000;

/// The cost of comparing one pair of types, in units of the work budget.
const WORK_OF_PAIR: usize = 8;

/// True if the schemas are certainly compatible. False is inconclusive.
pub(crate) fn reads(reader: &Schema, writer: &Schema, rules: &AvroRules, budget: &mut Budget) -> bool {
    // With aliases or `error` records, the library may throw on a pair that this fast path would skip.
    let has_errors = (reader.has_errors() || writer.has_errors()) && !rules.errors_are_records;
    if reader.has_field_aliases() || has_errors {
        return false;
    }
    reads_type((reader, reader.root()), (writer, writer.root()), budget)
}

/// True if two types are certainly compatible. False is inconclusive.
pub(crate) fn reads_type(reader: (&Schema, TypeId), writer: (&Schema, TypeId), budget: &mut Budget) -> bool {
    reads_if(reader, writer, true, budget)
}

/// Like [`reads_type`], ignoring type names.
pub(crate) fn reads_under_other_names(
    reader: (&Schema, TypeId),
    writer: (&Schema, TypeId),
    budget: &mut Budget,
) -> bool {
    reads_if(reader, writer, false, budget)
}

fn reads_if(
    (reader, one): (&Schema, TypeId),
    (writer, other): (&Schema, TypeId),
    names_count: bool,
    budget: &mut Budget,
) -> bool {
    let (next, seen, unions) = (Vec::new(), HashSet::default(), HashMap::new());
    let mut plain = Plain { reader, writer, names_count, next, seen, unions };
    plain.ask(one, other);
    for _ in 0..MAX_PAIRS {
        budget.spend(WORK_OF_PAIR);
        match plain.next.pop() {
            Some((reader, writer)) if plain.pair_holds(reader, writer) => {}
            Some(_) => return false,
            None => return true,
        }
    }
    false
}

struct Plain<'s> {
    reader: &'s Schema,
    writer: &'s Schema,
    /// Whether types have to match by name.
    names_count: bool,
    next: Vec<(TypeId, TypeId)>,
    seen: HashSet<(TypeId, TypeId), BuildHasherDefault<PairHasher>>,
    /// The branches of large unions of the reader, by kind and name.
    unions: HashMap<TypeId, HashMap<&'s str, TypeId>>,
}

impl Plain<'_> {
    fn ask(&mut self, reader: TypeId, writer: TypeId) {
        let shared = self.reader.is_shared(reader) || self.writer.is_shared(writer);
        if !shared || self.seen.insert((reader, writer)) {
            self.next.push((reader, writer));
        }
    }

    fn pair_holds(&mut self, reader: TypeId, writer: TypeId) -> bool {
        let (one, other) = (self.reader.kind(reader), self.writer.kind(writer));
        match (one, other) {
            (Kind::Primitive(one), Kind::Primitive(other)) => rules::reads_primitive(*one, *other),
            (Kind::Array(one), Kind::Array(other)) | (Kind::Map(one), Kind::Map(other)) => {
                self.ask(*one, *other);
                true
            }
            (_, Kind::Union(branches)) => {
                branches.iter().for_each(|&branch| self.ask(reader, branch));
                true
            }
            (Kind::Union(branches), _) => match self.choose(reader, branches, other) {
                Some(branch) => {
                    self.ask(branch, writer);
                    true
                }
                None => false,
            },
            (Kind::Fixed(fixed), Kind::Fixed(other_fixed)) => {
                self.names_match(one, other) && rules::sizes_match(fixed, other_fixed)
            }
            (Kind::Enum(symbols), Kind::Enum(other_symbols)) => {
                self.names_match(one, other) && rules::reads_symbols(symbols, other_symbols)
            }
            (Kind::Record(_), Kind::Record(_)) => self.names_match(one, other) && self.fields_hold(reader, writer),
            _ => false,
        }
    }

    fn names_match(&self, reader: &Kind, writer: &Kind) -> bool {
        !self.names_count || rules::names_match(reader, writer)
    }

    fn fields_hold(&mut self, reader: TypeId, writer: TypeId) -> bool {
        let (Kind::Record(reader), Kind::Record(writer)) = (self.reader.kind(reader), self.writer.kind(writer)) else {
            return false;
        };
        for (at, field) in reader.fields.iter().enumerate() {
            match rules::source(field, writer, at) {
                Source::At(found) => self.ask(field.kind, writer.fields[found].kind),
                Source::Missing if rules::can_be_missing(field) => {}
                Source::Missing | Source::Ambiguous(_) => return false,
            }
        }
        true
    }

    /// The branch that is most likely to read a type.
    fn choose(&mut self, union: TypeId, branches: &[TypeId], writer: &Kind) -> Option<TypeId> {
        if branches.len() > SMALL_UNION {
            let reader = self.reader;
            let index = self
                .unions
                .entry(union)
                .or_insert_with(|| branches.iter().rev().map(|&branch| (key(reader.kind(branch)), branch)).collect());
            return index.get(key(writer)).copied();
        }
        let find =
            |fits: &dyn Fn(&Kind) -> bool| branches.iter().copied().find(|&branch| fits(self.reader.kind(branch)));
        let exact = |kind: &Kind| key(kind) == key(writer) && kind.word() == writer.word();
        let promoted = |kind: &Kind| match (kind, writer) {
            (Kind::Primitive(one), Kind::Primitive(other)) => rules::reads_primitive(*one, *other),
            _ => false,
        };
        let renamed =
            |kind: &Kind| kind.word() == writer.word() && kind.names().is_some() && self.names_match(kind, writer);
        find(&exact).or_else(|| find(&renamed)).or_else(|| find(&promoted))
    }
}

/// A key for pairing union branches. Equal for types that usually read each other.
fn key(kind: &Kind) -> &str {
    kind.names().map_or_else(|| kind.word(), |(name, _)| name.short())
}
