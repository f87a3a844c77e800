//! Compares pairs of types in the same order as Java's Avro library.
//!
//! The library memoizes each pair, assumes that a recursive pair is compatible, and keeps results found under that
//! assumption even if it fails. A repeated pair reports its first path. So the order matters for every pair that can
//! recur. Pairs that cannot recur and have a known result are skipped, which makes large unions cheap.

use std::collections::HashMap;
use std::hash::BuildHasherDefault;

use super::fast_path;
use super::findings::{Breach, Findings, Outcome, Path, PathId, RawFinding, Step};
use super::hash::PairHasher;
use super::rules::{self, Source};
use crate::compat::model::budget::Budget;
use crate::compat::model::profile::{AmbiguousField, AvroRules};
use crate::schema::MAX_DEPTH;
use crate::schema::avro::{Kind, Record, Schema, TypeId};

/// The limit on pairs: under a second of work and about 20 MiB.
const MAX_PAIRS: u32 = 900_000;
/// The cost of comparing one pair of types, in units of the work budget.
const WORK_OF_PAIR: usize = 16;
/// Unions up to this size are searched branch by branch.
const SMALL_UNION: usize = 8;

/// Checks whether the reader's schema can read the writer's data.
pub fn check(
    reader: &Schema,
    writer: &Schema,
    rules: &AvroRules,
    budget: &mut Budget,
) -> Result<(Findings, Outcome), Stop> {
    if fast_path::reads(reader, writer, rules, budget) {
        return Ok((Findings::default(), Outcome::COMPATIBLE));
    }
    let mut checker = Checker {
        reader,
        writer,
        rules,
        kept: Kept::default(),
        findings: Findings::default(),
        unions: HashMap::new(),
        pairs: 0,
        depth: 0,
    };
    let outcome = checker.compare(reader.root(), writer.root(), Path::START);
    budget.spend(checker.pairs as usize * WORK_OF_PAIR);
    Ok((checker.findings, outcome?))
}

/// Why a comparison ends early.
pub enum Stop {
    /// Java's Avro library throws if a reader's field matches several of the writer's fields.
    Throws { record: TypeId, at: usize, writer: TypeId },
    /// Python's library throws if the reader's type is an Avro `error` record.
    ErrorReads,
    /// The types nest deeper than [`MAX_DEPTH`]. The real library may still succeed.
    TooDeep,
    /// More than [`MAX_PAIRS`] pairs were compared.
    TooMany,
}

/// The memoized state of a pair.
#[derive(Clone, Copy)]
enum Memoized {
    InProgress,
    Result(Outcome),
}

type Kept = HashMap<(TypeId, TypeId), Memoized, BuildHasherDefault<PairHasher>>;

struct Checker<'s> {
    reader: &'s Schema,
    writer: &'s Schema,
    rules: &'s AvroRules,
    kept: Kept,
    findings: Findings,
    unions: HashMap<TypeId, Branches<'s>>,
    pairs: u32,
    depth: usize,
}

impl<'s> Checker<'s> {
    fn compare(&mut self, reader: TypeId, writer: TypeId, place: Path) -> Result<Outcome, Stop> {
        self.spend()?;
        // Memoize only pairs that can occur again, which requires a type that is used more than once.
        if !self.reader.is_shared(reader) && !self.writer.is_shared(writer) {
            return self.calculate(reader, writer, place);
        }
        match self.kept.get(&(reader, writer)) {
            Some(Memoized::InProgress) => return Ok(Outcome::COMPATIBLE),
            Some(Memoized::Result(outcome)) => return Ok(*outcome),
            None => {}
        }
        self.kept.insert((reader, writer), Memoized::InProgress);
        let outcome = self.calculate(reader, writer, place)?;
        self.kept.insert((reader, writer), Memoized::Result(outcome));
        Ok(outcome)
    }

    fn calculate(&mut self, reader: TypeId, writer: TypeId, place: Path) -> Result<Outcome, Stop> {
        let before = self.findings.mark();
        let outcome = self.visit_pair(reader, writer, place)?;
        self.findings.forget_unused(before);
        Ok(outcome)
    }

    fn visit_pair(&mut self, reader: TypeId, writer: TypeId, place: Path) -> Result<Outcome, Stop> {
        let here = Visit { reader, writer, place };
        match (self.reader.kind(reader), self.writer.kind(writer)) {
            (Kind::Primitive(one), Kind::Primitive(other)) if rules::reads_primitive(*one, *other) => {
                Ok(Outcome::COMPATIBLE)
            }
            (Kind::Array(one), Kind::Array(other)) => self.part(here, *one, *other, Step::Items),
            (Kind::Map(one), Kind::Map(other)) => self.part(here, *one, *other, Step::Values),
            (Kind::Union(_), Kind::Union(branches)) => self.union_by_union(here, branches),
            (_, Kind::Union(branches)) => self.any_by_union(here, branches),
            (Kind::Union(_), _) => self.union_by_any(here),
            (one @ Kind::Fixed(fixed), other @ Kind::Fixed(other_fixed)) => {
                let names = self.breach_unless(rules::names_match(one, other), here, Breach::Name);
                let sizes = self.breach_unless(rules::sizes_match(fixed, other_fixed), here, Breach::Size);
                Ok(self.findings.both(names, sizes))
            }
            (one @ Kind::Enum(symbols), other @ Kind::Enum(other_symbols)) => {
                let names = self.breach_unless(rules::names_match(one, other), here, Breach::Name);
                let reads = rules::reads_symbols(symbols, other_symbols);
                let symbols = self.breach_unless(reads, here, Breach::Symbols);
                let found = self.findings.both(names, symbols);
                Ok(self.group_if_unrelated(here, found))
            }
            (Kind::Record(record), _) if record.is_error && !self.rules.errors_are_records => Err(Stop::ErrorReads),
            (Kind::Record(_), Kind::Record(record)) if record.is_error && !self.rules.errors_are_records => {
                Ok(self.breach(here, Breach::Type))
            }
            (one @ Kind::Record(record), other @ Kind::Record(other_record)) => {
                let names = self.breach_unless(rules::names_match(one, other), here, Breach::Name);
                let fields = self.fields(here, record, other_record)?;
                let found = self.findings.both(names, fields);
                Ok(self.group_if_unrelated(here, found))
            }
            _ => Ok(self.breach(here, Breach::Type)),
        }
    }

    /// For unrelated types, reports the replacement instead of each missing member.
    fn group_if_unrelated(&mut self, here: Visit, found: Outcome) -> Outcome {
        let are_unrelated = || rules::are_unrelated(self.reader.kind(here.reader), self.writer.kind(here.writer));
        if found.is_compatible() || !are_unrelated() {
            return found;
        }
        let place = self.findings.keep(here.place);
        let whole = RawFinding { breach: Breach::Type, place, reader: here.reader, writer: here.writer };
        self.findings.parts(whole, found)
    }

    /// Compares the items of two arrays or the values of two maps.
    fn part(&mut self, here: Visit, reader: TypeId, writer: TypeId, step: Step) -> Result<Outcome, Stop> {
        let place = self.findings.keep(here.place).then(step);
        self.deeper(|checker| checker.compare(reader, writer, place))
    }

    fn fields(&mut self, here: Visit, reader: &'s Record, writer: &'s Record) -> Result<Outcome, Stop> {
        let place = self.findings.keep(here.place);
        self.deeper(|checker| {
            let mut outcome = Outcome::COMPATIBLE;
            for at in 0..reader.fields.len() {
                let field = checker.field(here, (reader, writer), at, place)?;
                outcome = checker.findings.both(outcome, field);
            }
            Ok(outcome)
        })
    }

    fn field(
        &mut self,
        here: Visit,
        (reader, writer): (&'s Record, &'s Record),
        at: usize,
        place: PathId,
    ) -> Result<Outcome, Stop> {
        let field = &reader.fields[at];
        let step = Step::Field { record: here.reader, at: at as u32 };
        match rules::source(field, writer, at) {
            Source::Ambiguous(_) if self.rules.ambiguous_field != AmbiguousField::TakesFirst => {
                Err(Stop::Throws { record: here.reader, at, writer: here.writer })
            }
            Source::At(found) | Source::Ambiguous(found) => {
                self.compare(field.kind, writer.fields[found].kind, place.then(step))
            }
            Source::Missing if rules::can_be_missing(field) => Ok(Outcome::COMPATIBLE),
            Source::Missing if rules::falls_back_on_enum(self.reader.kind(field.kind)) => {
                self.compare(field.kind, here.writer, place.then(step))
            }
            Source::Missing => {
                self.spend()?;
                let breach = Breach::Default { at: at as u32 };
                Ok(self.findings.one(RawFinding { breach, place, reader: here.reader, writer: here.writer }))
            }
        }
    }

    /// Compares two unions. The reader's union must read every branch of the writer's.
    fn union_by_union(&mut self, here: Visit, branches: &'s [TypeId]) -> Result<Outcome, Stop> {
        let place = self.findings.keep(here.place);
        let (mut outcome, mut meant) = (Outcome::COMPATIBLE, Meant::new());
        for (index, &branch) in (0..).zip(branches) {
            let read = self.deeper(|checker| checker.compare(here.reader, branch, Path::START))?;
            if let Some(reason) = self.reason(read) {
                let reason = if self.is_taken(Visit { writer: branch, ..here }, reason, branches, &mut meant) {
                    Outcome::COMPATIBLE
                } else {
                    reason
                };
                let place = self.findings.keep(place.then(Step::Branch(index)));
                let breach = Breach::Branch { branch, reason };
                let one = self.findings.one(RawFinding { breach, place, reader: here.reader, writer: here.writer });
                outcome = self.findings.both(outcome, one);
            }
        }
        Ok(outcome)
    }

    /// Returns the cause of a failure to read a type with a union, or `None` if there was no failure.
    fn reason(&self, read: Outcome) -> Option<Outcome> {
        match self.findings.first(read)?.breach {
            Breach::Branch { reason, .. } => Some(reason),
            _ => Some(Outcome::COMPATIBLE),
        }
    }

    /// Whether the reader branch that is closest to this writer branch really corresponds to a different one.
    fn is_taken(&mut self, here: Visit, reason: Outcome, branches: &[TypeId], meant: &mut Meant) -> bool {
        let candidates = self.candidates(here);
        let mut is_meant = |reader: TypeId, in_full: bool| {
            let fits = if in_full { Kind::is_same_branch } else { is_like };
            let any = || branches.iter().any(|&branch| fits(self.reader.kind(reader), self.writer.kind(branch)));
            *meant.entry((reader, in_full)).or_insert_with(any)
        };
        if let Some(RawFinding { breach: Breach::Name, reader, .. }) = self.findings.first(reason) {
            return is_meant(*reader, false);
        }
        let own = self.writer.kind(here.writer);
        let find = |fits: fn(&Kind, &Kind) -> bool| candidates.iter().find(|&&one| fits(self.reader.kind(one), own));
        find(Kind::is_same_branch).is_none() && find(is_like).is_some_and(|&namesake| is_meant(namesake, true))
    }

    /// Compares a writer's union with a reader that is not a union. The reader must read every branch.
    fn any_by_union(&mut self, here: Visit, branches: &'s [TypeId]) -> Result<Outcome, Stop> {
        let place = self.findings.keep(here.place);
        let mut all = Vec::with_capacity(branches.len());
        for (index, &branch) in (0..).zip(branches) {
            let step = if self.rules.paths_tell_branches { Step::Branch(index) } else { Step::Restart };
            all.push(self.deeper(|checker| checker.compare(here.reader, branch, place.then(step)))?);
        }
        let (reader, writer) = (self.reader.kind(here.reader), self.writer);
        let is_there =
            |fits: fn(&Kind, &Kind) -> bool| branches.iter().any(|&branch| fits(reader, writer.kind(branch)));
        let is_kept = if is_there(Kind::is_same_branch) { Kind::is_same_branch } else { is_like };
        let is_one_kept = is_there(is_kept) || all.iter().any(|read| read.is_compatible());
        let mut outcome = Outcome::COMPATIBLE;
        for ((index, &branch), mut read) in (0..).zip(branches).zip(all) {
            if is_one_kept && !read.is_compatible() && !is_kept(reader, writer.kind(branch)) {
                // The reader's type matches a different branch, so report this branch as removed.
                let place = self.findings.keep(place.then(Step::Branch(index)));
                let breach = Breach::Branch { branch, reason: Outcome::COMPATIBLE };
                let removed = RawFinding { breach, place, reader: here.reader, writer: here.writer };
                read = self.findings.parts(removed, read);
            }
            outcome = self.findings.both(outcome, read);
        }
        Ok(outcome)
    }

    /// Compares a reader's union with a writer that is not a union. The first branch that reads the writer's type ends
    /// the search.
    fn union_by_any(&mut self, here: Visit) -> Result<Outcome, Stop> {
        let mut reason = Outcome::COMPATIBLE;
        let mut but_for_its_name = Vec::new();
        for branch in self.candidates(here) {
            let read = self.deeper(|checker| checker.compare(branch, here.writer, Path::START))?;
            if read.is_compatible() {
                return Ok(read);
            }
            let (kind, written) = (self.reader.kind(branch), self.writer.kind(here.writer));
            if is_like(kind, written) && (reason.is_compatible() || kind.is_same_branch(written)) {
                reason = self.findings.reason(read);
            }
            if self.findings.only(read).is_some_and(|only| matches!(only.breach, Breach::Name) && only.reader == branch)
            {
                but_for_its_name.push(read);
            }
        }
        if let (true, [renamed]) = (reason.is_compatible(), &*but_for_its_name) {
            reason = *renamed;
        }
        Ok(self.breach(here, Breach::Branch { branch: here.writer, reason }))
    }

    /// Returns the branches of the reader's union to try for the writer's type, in order.
    fn candidates(&mut self, here: Visit) -> Vec<TypeId> {
        let (reader, schema) = (here.reader, self.reader);
        let Kind::Union(branches) = schema.kind(reader) else { return Vec::new() };
        if branches.len() <= SMALL_UNION {
            return branches.to_vec();
        }
        let index = self.unions.entry(reader).or_insert_with(|| Branches::of(schema, branches));
        index.candidates(branches, self.writer.kind(here.writer))
    }

    fn spend(&mut self) -> Result<(), Stop> {
        self.pairs += 1;
        if self.pairs > MAX_PAIRS { Err(Stop::TooMany) } else { Ok(()) }
    }

    fn deeper<T>(&mut self, walk: impl FnOnce(&mut Self) -> Result<T, Stop>) -> Result<T, Stop> {
        if self.depth == MAX_DEPTH {
            return Err(Stop::TooDeep);
        }
        self.depth += 1;
        let walked = walk(self);
        self.depth -= 1;
        walked
    }

    fn breach_unless(&mut self, holds: bool, here: Visit, breach: Breach) -> Outcome {
        if holds { Outcome::COMPATIBLE } else { self.breach(here, breach) }
    }

    fn breach(&mut self, here: Visit, breach: Breach) -> Outcome {
        let place = self.findings.keep(here.place);
        self.findings.one(RawFinding { breach, place, reader: here.reader, writer: here.writer })
    }
}

/// Whether a reader branch corresponds to a writer branch, ignoring its members.
fn is_like(reader: &Kind, writer: &Kind) -> bool {
    std::mem::discriminant(reader) == std::mem::discriminant(writer)
        && !matches!(reader, Kind::Primitive(_))
        && rules::names_match(reader, writer)
}

/// Caches whether a reader branch corresponds to any writer branch. The flag in the key requires equal full names.
type Meant = HashMap<(TypeId, bool), bool>;

/// A pair of types and its path.
#[derive(Clone, Copy)]
struct Visit {
    reader: TypeId,
    writer: TypeId,
    place: Path,
}

/// An index of a large union's branches.
struct Branches<'s> {
    by_name: HashMap<&'s str, Vec<u32>>,
    by_alias: HashMap<&'s str, Vec<u32>>,
    /// Branches that are always tried: unnamed ones, and those whose comparison can throw or affect the memo table.
    always: Vec<u32>,
}

impl<'s> Branches<'s> {
    fn of(schema: &'s Schema, branches: &[TypeId]) -> Branches<'s> {
        let mut index = Branches { by_name: HashMap::new(), by_alias: HashMap::new(), always: Vec::new() };
        for (at, &branch) in (0..).zip(branches) {
            match schema.kind(branch).names() {
                Some((name, aliases)) if has_no_side_effects(schema, branch) => {
                    index.by_name.entry(name.short()).or_default().push(at);
                    for alias in aliases.iter() {
                        index.by_alias.entry(alias).or_default().push(at);
                    }
                }
                _ => index.always.push(at),
            }
        }
        index
    }

    fn candidates(&self, branches: &[TypeId], writer: &Kind) -> Vec<TypeId> {
        let mut found = self.always.clone();
        if let Some((name, _)) = writer.names() {
            found.extend(self.by_name.get(name.short()).into_iter().flatten());
            found.extend(self.by_alias.get(name.full()).into_iter().flatten());
            found.sort_unstable();
            found.dedup();
        }
        found.into_iter().map(|at| branches[at as usize]).collect()
    }
}

/// Whether comparing this type has no side effects: no shared node, no ambiguous field, and no error type.
fn has_no_side_effects(schema: &Schema, id: TypeId) -> bool {
    let mut next = vec![id];
    while let Some(id) = next.pop() {
        if schema.is_shared(id) {
            return false;
        }
        match schema.kind(id) {
            Kind::Array(part) | Kind::Map(part) => next.push(*part),
            Kind::Union(branches) => next.extend(branches),
            Kind::Record(record) => {
                if record.is_error || record.fields.iter().any(|field| !field.aliases.is_empty()) {
                    return false;
                }
                next.extend(record.fields.iter().map(|field| field.kind));
            }
            _ => {}
        }
    }
    true
}
