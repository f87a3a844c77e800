//! What the verdict does not say about a change, and somebody has to know: compat.md §7, A1 to A8 and A11. Nothing here
//! changes a verdict. Plain facts; [`super`] makes sentences of them.

use std::collections::{HashMap, HashSet};

use super::lint::MAX_STEPS;
use super::logical::{Relabelled, logical_words, relabelled};
use crate::compat::advice::breaks::Breaks;
use crate::compat::advice::code::Code;
use crate::compat::advice::collector::{Given, Told};
use crate::compat::check::avro::fast_path;
use crate::compat::check::avro::findings::{Findings, Place, PlaceId, Step};
use crate::compat::check::avro::rules::{self, Source};
use crate::compat::explain::avro::renames::{Renamed, renamed};
use crate::compat::explain::avro::{describe, element};
use crate::compat::model::budget::Effort;
use crate::compat::model::direction::Direction;
use crate::compat::model::operands::{Operand, Operands};
use crate::schema::avro::{DefaultFit, Enum, Field, Kind, Name, Primitive, Record, Schema, TypeId};
use crate::schema::json_text::equal_value;

/// One thing to know, before it is put in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Noted {
    /// What it is.
    pub(super) code: Code,
    /// Where in the new schema, as the library writes paths.
    pub(super) path: String,
    /// What it is about, what the new schema has (`reader`), and what the old one has (`writer`): the name of the field
    /// that went, the symbols that came or went, defaults, types.
    pub(super) facts: Operands,
    /// What its words depend on besides.
    pub(super) detail: Detail,
}

/// What the facts of a note leave open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Detail {
    /// Nothing.
    Plain,
    /// So many other types moved to the same namespace, from the same one.
    Moved(usize),
    /// A field was renamed with an alias, and readers of the old schema have none for the new name: they see their
    /// default, the `reader` of the facts.
    NameUnknown,
    /// What became of a logical type.
    LogicalType(Relabelled),
    /// A primitive is read as another one, and who reads it that way may lose something.
    Loss(Direction),
    /// One side lacks a field, and who reads its data has a default for it that is no value of its type.
    DefaultFails(Direction),
    /// Whether a field was renamed.
    Rename {
        /// By its name, that is so.
        by_name: bool,
        /// An alias is all that it lacks.
        is_readable: bool,
        /// For whom the registry misses the field under its own name.
        refused: Breaks,
    },
}

impl Told for Noted {
    fn bytes(&self) -> usize {
        self.path.len() + self.facts.bytes()
    }
}

/// How many pairs are looked at.
const MAX_PAIRS: usize = 100_000;
/// How many branches of unions are held against each other.
const MAX_BRANCH_PAIRS: usize = 1_000_000;
/// In unions of so many branches one is looked for under another name.
const MAX_RENAMED: usize = 8;

/// What is to know about a change from the old schema to the new one, in the order of the new one.
pub(super) fn noted(new: &Schema, old: &Schema) -> Vec<Noted> {
    let (places, seen, given) = (Findings::default(), HashSet::new(), Given::new());
    // Where that fails nothing is read, which is told elsewhere.
    let renamed = old.seen_by(new, true).ok().flatten();
    let (old_as_read, names, old_names) = (renamed.as_ref().unwrap_or(old), new.full_names(), old.full_names());
    let (branch_pairs, effort, steps_left) = (0, Effort::default(), MAX_STEPS);
    let mut adviser =
        Adviser { new, old, old_as_read, names, old_names, places, seen, branch_pairs, effort, steps_left, given };
    let mut next = vec![(new.root(), old.root(), Place::START, Breaks::BOTH)];
    while let Some((new, old, place, readers)) = next.pop() {
        if adviser.seen.len() == MAX_PAIRS || adviser.given.is_full() {
            break;
        }
        if adviser.seen.insert((new, old)) {
            let found = next.len();
            adviser.look((new, old), place, readers, &mut next);
            next[found..].reverse();
        }
    }
    moved_together(adviser.given.into_vec())
}

/// Types that went from one namespace to another are told by the first of them.
fn moved_together(all: Vec<Noted>) -> Vec<Noted> {
    let mut first = HashMap::new();
    let mut told: Vec<Noted> = Vec::new();
    for noted in all {
        let moved = (noted.code == Code::FullNameChanged).then(|| namespaces(&noted.facts)).flatten();
        let Some(&at) = moved.as_ref().and_then(|moved| first.get(moved)) else {
            first.extend(moved.map(|moved| (moved, told.len())));
            told.push(noted);
            continue;
        };
        let Noted { detail, .. } = &mut told[at];
        *detail = Detail::Moved(if let Detail::Moved(others) = *detail { others + 1 } else { 1 });
    }
    told
}

/// The namespaces of a type now and before, where that is all that changed of its name.
fn namespaces(Operands { reader, writer, .. }: &Operands) -> Option<(String, String)> {
    let (now, before) = (Name::resolve(reader.literal(), ""), Name::resolve(writer.literal(), ""));
    (now.short() == before.short()).then(|| (now.namespace().to_owned(), before.namespace().to_owned()))
}

struct Adviser<'s> {
    new: &'s Schema,
    old: &'s Schema,
    /// The old schema under the names that the new one has for them.
    old_as_read: &'s Schema,
    /// Of the types of the new schema, and of the old one.
    names: HashSet<&'s str>,
    old_names: HashSet<&'s str>,
    places: Findings,
    seen: HashSet<(TypeId, TypeId)>,
    branch_pairs: usize,
    /// For what fields were called before.
    effort: Effort,
    /// For defaults that are held against their types.
    steps_left: u32,
    given: Given<Noted>,
}

/// Two types, where they are, and whose readers read the one as the other.
type Next = Vec<(TypeId, TypeId, Place, Breaks)>;

impl<'s> Adviser<'s> {
    fn look(&mut self, (new, old): (TypeId, TypeId), place: Place, readers: Breaks, next: &mut Next) {
        let here = self.places.keep(place);
        self.logical_type(new, old, here);
        match (self.new.kind(new), self.old.kind(old)) {
            (kind, other) if rules::are_strangers(kind, other) => {}
            (Kind::Primitive(reader), Kind::Primitive(writer)) => self.promotion(*reader, *writer, readers, here),
            (Kind::Array(new), Kind::Array(old)) => next.push((*new, *old, here.then(Step::Items), Breaks::BOTH)),
            (Kind::Map(new), Kind::Map(old)) => next.push((*new, *old, here.then(Step::Values), Breaks::BOTH)),
            (Kind::Union(_), _) | (_, Kind::Union(_)) => self.union(new, old, here, next),
            (kind @ Kind::Record(record), other @ Kind::Record(old_record)) => {
                self.names(kind, other, here);
                self.fields((new, record), (old, old_record), here, next);
            }
            (kind @ Kind::Enum(symbols), other @ Kind::Enum(old_symbols)) => {
                self.names(kind, other, here);
                self.symbols(kind, symbols, old_symbols, here);
            }
            (kind @ Kind::Fixed(_), other @ Kind::Fixed(_)) => self.names(kind, other, here),
            _ => {}
        }
    }

    fn fields(
        &mut self,
        (id, new): (TypeId, &'s Record),
        (old_id, old): (TypeId, &'s Record),
        here: PlaceId,
        next: &mut Next,
    ) {
        for (at, field) in new.fields.iter().enumerate() {
            if self.given.is_full() {
                return;
            }
            match rules::source(field, old, at) {
                Source::At(found) => {
                    let old_field = &old.fields[found];
                    self.default(field, old_field, new, here, at);
                    let (is_read, is_renamed) = (self.is_read(field, old_id, found), field.name != old_field.name);
                    if is_renamed && is_read {
                        self.give(Code::NeedsAlias, here, at, self.facts(field, new, &field.name, &old_field.name));
                    }
                    if is_renamed {
                        self.name_unknown((new, at), (old, found), here);
                    }
                    // Old readers know no alias of the new schema.
                    let mut is_read_by_old = || {
                        let (one, other) = ((self.old, old_field.kind), (self.new, field.kind));
                        !is_renamed && !self.effort.is_spent() && fast_path::reads_type(one, other, &mut self.effort)
                    };
                    if is_read || is_read_by_old() {
                        let place = here.then(Step::Field { record: id, at: at as u32 });
                        next.push((field.kind, old_field.kind, place, Breaks::BOTH));
                    }
                }
                Source::Missing => self.default_fails(Direction::Backward, (self.new, new, field), here),
                Source::Ambiguous(_) => {}
            }
        }
        for (at, field) in old.fields.iter().enumerate() {
            if matches!(rules::source(field, new, at), Source::Missing) {
                self.default_fails(Direction::Forward, (self.old, old, field), here);
            }
        }
        let all = renamed((self.new, new), (self.old, old), &mut self.effort);
        let needed = if all.is_empty() { String::new() } else { self.alias_of_record(id, old_id) };
        for found in all.chunk_by(|one, next| one.at == next.at) {
            let Renamed { at, was, by_name, .. } = found[0];
            let is_readable = found.iter().all(|renamed| renamed.is_readable);
            let (field, before) = (&new.fields[at], &old.fields[was]);
            let refused = Breaks { backward: field.default.is_none(), forward: before.default.is_none() };
            let detail = Detail::Rename { by_name, is_readable, refused };
            let path = self.path_of_field(here, at);
            let former: Vec<&str> = found.iter().map(|renamed| &*old.fields[renamed.was].name).collect();
            let facts = Operands::new(
                element::of_field(self.new, field, new),
                Operand::prose(&needed),
                Operand::of_names(&former, usize::MAX),
            );
            self.given.push(Noted { code: Code::RenameWithoutAlias, path, facts, detail });
        }
    }

    /// What a record needs for the aliases of its fields to count: `record b.P the alias a.P`. Empty where they do.
    fn alias_of_record(&self, new: TypeId, old: TypeId) -> String {
        let (kind, was) = (self.new.kind(new), self.old.kind(old));
        match (kind.names(), was.names()) {
            (Some((name, aliases)), Some((was, _)))
                if name != was && !aliases.hold(was.full()) && !self.names.contains(was.full()) =>
            {
                format!("{} {name} the alias {was}", kind.word())
            }
            _ => String::new(),
        }
    }

    /// Whether a field reads the one at a place of an old record, and no other field takes that by an alias.
    fn is_read(&self, field: &Field, old: TypeId, at: usize) -> bool {
        match self.old_as_read.kind(old) {
            Kind::Record(record) => record.fields[at].name == field.name,
            _ => false,
        }
    }

    fn name_unknown(&mut self, (new, at): (&Record, usize), (old, was): (&Record, usize), here: PlaceId) {
        let (field, old_field) = (&new.fields[at], &old.fields[was]);
        let is_found = !matches!(rules::source(old_field, new, was), Source::Missing);
        if let (Some(default), false) = (old_field.default.as_deref(), is_found) {
            let facts = self.facts(field, new, default, &old_field.name);
            let path = self.path_of_field(here, at);
            self.given.push(Noted { code: Code::RenameWithoutAlias, path, facts, detail: Detail::NameUnknown });
        }
    }

    /// The registry takes some defaults that no reader can use.
    fn default_fails(&mut self, to: Direction, (schema, record, field): (&Schema, &Record, &Field), here: PlaceId) {
        let fit = schema.default_fit(field, &mut self.steps_left);
        if let Some(DefaultFit::NoSymbol | DefaultFit::Misfit | DefaultFit::Quoted) = fit {
            let (subject, default) = (element::of_field(schema, field, record), field.default.as_deref());
            let facts = Operands::new(subject, Operand::None, default.unwrap_or_default().to_owned());
            let path = describe::path(&self.places.steps(here), None);
            let detail = Detail::DefaultFails(to);
            self.given.push(Noted { code: Code::AcceptedThoughUnreadable, path, facts, detail });
        }
    }

    /// A5.
    fn default(&mut self, field: &Field, old: &Field, record: &Record, here: PlaceId, at: usize) {
        match (field.default.as_deref(), old.default.as_deref()) {
            (Some(new), Some(old)) if !equal_value(new, old) => {
                self.give(Code::DefaultChanged, here, at, self.facts(field, record, new, old));
            }
            (None, Some(old)) => self.give(Code::DefaultRemoved, here, at, self.facts(field, record, "", old)),
            _ => {}
        }
    }

    /// A2 and A3.
    fn names(&mut self, new: &Kind, old: &Kind, here: PlaceId) {
        let (Some((new_name, aliases)), Some((old_name, _))) = (new.names(), old.names()) else { return };
        if new_name.full() == old_name.full() {
            return;
        }
        let facts = Operands::new(element::of_type(self.new, new), new_name.to_string(), old_name.to_string());
        if new_name.short() != old_name.short() && rules::names_match(new, old) {
            self.give_at(Code::NeedsAlias, here, facts.clone());
        }
        // Otherwise one type took the place of another.
        let was_there = self.old_names.contains(new_name.full()) && !aliases.hold(old_name.full());
        if !was_there && !self.names.contains(old_name.full()) {
            self.give_at(Code::FullNameChanged, here, facts);
        }
    }

    /// A4.
    fn symbols(&mut self, kind: &Kind, new: &Enum, old: &Enum, here: PlaceId) {
        let grown = describe::listed_symbols(rules::missing_symbols(old, new));
        if !grown.is_none() {
            let default = old.default.as_deref().unwrap_or_default().to_owned();
            self.give_at(Code::EnumGrew, here, Operands::new(element::of_type(self.new, kind), grown, default));
        }
        let lost = describe::listed_symbols(rules::missing_symbols(new, old));
        if let Some(default) = new.default.as_deref().filter(|_| !lost.is_none()) {
            let facts = Operands::new(element::of_type(self.new, kind), default.to_owned(), lost);
            self.give_at(Code::EnumDefaultHides, here, facts);
        }
    }

    /// A6.
    fn logical_type(&mut self, new: TypeId, old: TypeId, here: PlaceId) {
        if let Some(relabelled) = relabelled((self.new, new), (self.old, old)) {
            let (reader, writer) = (logical_words(self.new, new), logical_words(self.old, old));
            let facts = Operands::new(element::at(self.new, &self.places.steps(here)), reader, writer);
            let path = describe::path(&self.places.steps(here), None);
            let detail = Detail::LogicalType(relabelled);
            self.given.push(Noted { code: Code::LogicalTypeChanged, path, facts, detail });
        }
    }

    /// A8, and A11: bytes that are no UTF-8 are no text.
    fn promotion(&mut self, new: Primitive, old: Primitive, readers: Breaks, here: PlaceId) {
        let (code, direction) = match (lost(new, old), lost(old, new)) {
            (Some(code), _) if readers.backward => (code, Direction::Backward),
            (_, Some(code)) if readers.forward => (code, Direction::Forward),
            _ => return,
        };
        let subject = element::at(self.new, &self.places.steps(here));
        let facts = Operands::new(subject, new.to_string(), old.to_string());
        let path = describe::path(&self.places.steps(here), None);
        self.given.push(Noted { code, path, facts, detail: Detail::Loss(direction) });
    }

    /// Compares the branches that are meant for each other, and A7.
    fn union(&mut self, new: TypeId, old: TypeId, here: PlaceId, next: &mut Next) {
        let (new_branches, old_branches) = (branches(self.new, &new), branches(self.old, &old));
        self.branch_pairs += new_branches.len() * old_branches.len();
        if self.branch_pairs > MAX_BRANCH_PAIRS {
            return;
        }
        let known: HashSet<&str> = old_branches.iter().map(|&old| self.old.kind(old).branch_name()).collect();
        let names: HashSet<&str> = new_branches.iter().map(|&new| self.new.kind(new).branch_name()).collect();
        // Who has a branch for the very type reads it as nothing else.
        let (new_schema, old_schema) = (self.new, self.old);
        let readers = |new: TypeId, old: TypeId| Breaks {
            backward: !names.contains(old_schema.kind(old).branch_name()),
            forward: !known.contains(new_schema.kind(new).branch_name()),
        };
        // How many old branches each new one is meant by, and how many it is without its aliases.
        let mut meant: HashMap<TypeId, (usize, usize)> = HashMap::new();
        for (index, &old) in (0..).zip(old_branches) {
            if self.given.is_full() {
                return;
            }
            let kind = self.old.kind(old);
            let found = self.meant(new_branches, &known, kind);
            for &new in &found {
                let (all, by_name) = meant.entry(new).or_default();
                *all += 1;
                *by_name += usize::from(self.is_now(new, old));
            }
            if found.len() > 1 {
                let subject = element::at(self.new, &self.places.steps(here));
                let writer = describe::words(self.old, old);
                self.give_at(Code::AmbiguousUnion, here, Operands::new(subject, Operand::None, writer));
            }
            let promoted = |&&new: &&TypeId| promoted(self.new.kind(new), kind);
            // A namesake that was there before is no new name of this one.
            let is_another = |new: &Kind| {
                let is_namesake = new.names().is_some_and(|(name, _)| is_called(kind, name));
                is_namesake && !new.is_same_branch(kind) && known.contains(new.branch_name())
            };
            let own = found.iter().find(|&&new| !is_another(self.new.kind(new)));
            let first = own.or_else(|| new_branches.iter().find(promoted)).copied();
            if let Some(new) = first.or_else(|| self.renamed_branch(new_branches, old_branches, old)) {
                next.push((new, old, here.then(Step::Branch(index)), readers(new, old)));
            }
        }
        for &new in new_branches {
            if self.given.is_full() {
                return;
            }
            let (kind, (all, by_name)) = (self.new.kind(new), meant.get(&new).copied().unwrap_or_default());
            if all == 0 {
                // Old readers have another branch for it.
                let promoting = (0..).zip(old_branches).find(|(_, old)| promoted(self.old.kind(**old), kind));
                next.extend(
                    promoting.map(|(index, old)| (new, *old, here.then(Step::Branch(index)), readers(new, *old))),
                );
                self.taken_for_another(new, old_branches, here);
            }
            // Java reads nothing at all where they are one by an alias, and that is told elsewhere.
            if by_name > 1 {
                let subject = element::at(self.new, &self.places.steps(here));
                let reader = describe::words(self.new, new);
                self.give_at(Code::AmbiguousUnion, here, Operands::new(subject, reader, Operand::None));
            }
        }
    }

    /// Whether an old branch is a new one by its name. A namesake whose data nobody reads any more is gone instead.
    fn is_now(&mut self, new: TypeId, old: TypeId) -> bool {
        let (kind, was) = (self.new.kind(new), self.old.kind(old));
        kind.is_same_branch(was)
            || kind.names().is_none_or(|(name, _)| is_called(was, name)) && self.reads((self.new, new), (self.old, old))
    }

    fn reads(&mut self, reader: (&Schema, TypeId), writer: (&Schema, TypeId)) -> bool {
        !self.effort.is_spent() && fast_path::reads_type(reader, writer, &mut self.effort)
    }

    /// Old readers take a new record for one of the same short name, where that can read it.
    fn taken_for_another(&mut self, new: TypeId, old_branches: &[TypeId], here: PlaceId) {
        let Kind::Record(record) = self.new.kind(new) else { return };
        let (new_schema, old_schema) = (self.new, self.old);
        let mut namesakes = old_branches.iter().filter(|old| is_called(old_schema.kind(**old), &record.name));
        if let Some(&old) = namesakes.find(|old| self.reads((old_schema, **old), (new_schema, new))) {
            let subject = element::at(self.new, &self.places.steps(here));
            let full = |kind: &Kind| format!("{} {}", kind.word(), kind.branch_name());
            let (reader, writer) = (full(self.new.kind(new)), full(self.old.kind(old)));
            self.give_at(Code::AmbiguousUnion, here, Operands::new(subject, reader, writer));
        }
    }

    /// The new branches that an old one may have become: that of its full name, or else those of its short name or with
    /// an alias for it, best such as are new.
    fn meant(&self, new: &[TypeId], known: &HashSet<&str>, old: &Kind) -> Vec<TypeId> {
        let kind = |id: &TypeId| self.new.kind(*id);
        if let Some(same) = new.iter().find(|new| kind(new).is_same_branch(old)) {
            return vec![*same];
        }
        let alike: Vec<TypeId> = new.iter().copied().filter(|new| alike(kind(new), old)).collect();
        let fresh: Vec<TypeId> = alike.iter().copied().filter(|new| !known.contains(kind(new).branch_name())).collect();
        if fresh.is_empty() { alike } else { fresh }
    }

    /// The one branch that a type seems to be under another name: made of the same, and new.
    fn renamed_branch(&mut self, new: &[TypeId], old: &[TypeId], was: TypeId) -> Option<TypeId> {
        let was = self.old.kind(was);
        self.effort.spend(new.iter().map(|&new| parts(self.new.kind(new)) + parts(was)).sum());
        if was.names().is_none() || new.len().max(old.len()) > MAX_RENAMED || self.effort.is_spent() {
            return None;
        }
        let is_new = |kind: &Kind| !old.iter().any(|&old| alike(kind, self.old.kind(old)));
        let mut found = new.iter().copied().filter(|&new| {
            let kind = self.new.kind(new);
            made_of_the_same(kind, was) && is_new(kind)
        });
        found.next().filter(|_| found.next().is_none())
    }

    fn facts(&self, field: &Field, record: &Record, reader: &str, writer: &str) -> Operands {
        let subject = element::of_field(self.new, field, record);
        Operands::new(subject, reader.to_owned(), writer.to_owned())
    }

    fn give(&mut self, code: Code, here: PlaceId, at: usize, facts: Operands) {
        let path = self.path_of_field(here, at);
        self.given.push(Noted { code, path, facts, detail: Detail::Plain });
    }

    fn path_of_field(&self, here: PlaceId, at: usize) -> String {
        describe::path(&self.places.steps(here), Some(format!("fields/{at}")))
    }

    fn give_at(&mut self, code: Code, here: PlaceId, facts: Operands) {
        let path = describe::path(&self.places.steps(here), None);
        self.given.push(Noted { code, path, facts, detail: Detail::Plain });
    }
}

/// The branches of a union, or the one type.
fn branches<'s>(schema: &'s Schema, id: &'s TypeId) -> &'s [TypeId] {
    match schema.kind(*id) {
        Kind::Union(branches) => branches,
        _ => std::slice::from_ref(id),
    }
}

/// Whether two branches are meant for each other.
fn alike(new: &Kind, old: &Kind) -> bool {
    match (new, old) {
        (Kind::Primitive(new), Kind::Primitive(old)) => new == old,
        _ => new.word() == old.word() && rules::names_match(new, old),
    }
}

/// Whether a type has this name, whatever its namespace.
fn is_called(kind: &Kind, name: &Name) -> bool {
    kind.names().is_some_and(|(other, _)| other.short() == name.short())
}

/// How many fields or symbols a type has.
fn parts(kind: &Kind) -> usize {
    match kind {
        Kind::Record(record) => record.fields.len(),
        Kind::Enum(symbols) => symbols.symbols.len(),
        _ => 1,
    }
}

/// Whether all that one of two types consists of is in the other one.
fn made_of_the_same(new: &Kind, old: &Kind) -> bool {
    match (new, old) {
        (Kind::Record(new), Kind::Record(old)) => {
            let (few, many) = if new.fields.len() < old.fields.len() { (new, old) } else { (old, new) };
            !few.fields.is_empty() && few.fields.iter().all(|field| many.field(&field.name).is_some())
        }
        (Kind::Enum(new), Kind::Enum(old)) => {
            rules::missing_symbols(new, old).next().is_none() || rules::missing_symbols(old, new).next().is_none()
        }
        (Kind::Fixed(new), Kind::Fixed(old)) => new.size == old.size,
        _ => false,
    }
}

/// What may be lost of a writer's primitive.
fn lost(reader: Primitive, writer: Primitive) -> Option<Code> {
    use Primitive::{Bytes, Double, Float, Int, Long, String};
    match (writer, reader) {
        (Int | Long, Float) | (Long, Double) => Some(Code::PrecisionLost),
        (Bytes, String) => Some(Code::ValuesMayNotFit),
        _ => None,
    }
}

/// Whether a branch reads a primitive that is not its own.
fn promoted(new: &Kind, old: &Kind) -> bool {
    matches!((new, old), (Kind::Primitive(new), Kind::Primitive(old)) if rules::reads_primitive(*new, *old))
}
