//! Models read-time schema resolution in Java's Avro library (`Resolver`), including union branch selection.
//!
//! Unlike the library's compatibility checker, it compares full names, applies aliases by renaming the writer schema
//! ([`Schema::seen_by`]), and does not cache assumed results.

use std::collections::{HashMap, HashSet};

use crate::compat::check::avro::findings::{Breach, Findings, Outcome, Place, PlaceId, RawFinding, Step};
use crate::compat::check::avro::rules::{self, Source};
use crate::schema::MAX_DEPTH;
use crate::schema::avro::{Clash, Kind, Name, Primitive, Record, Schema, TypeId};

/// Work limit, in branches examined. Allows a few hundred thousand type pairs.
const MAX_STEPS: usize = 4_000_000;
/// Cost of storing a type pair.
const STEPS_OF_PAIR: usize = 20;
/// Cost of storing a problem, even for a branch that is not selected.
const STEPS_OF_TROUBLE: usize = 8;

/// All read problems, in writer schema order.
pub(crate) struct Resolved {
    pub(crate) troubles: Vec<Found>,
    pub(crate) places: Findings,
}

/// A read problem, with its path and type pair.
pub(crate) struct Found {
    pub(crate) place: PlaceId,
    pub(crate) reader: TypeId,
    pub(crate) writer: TypeId,
    pub(crate) trouble: Trouble,
}

/// The reason that data is unreadable or misread.
#[derive(Clone, Debug)]
pub(crate) enum Trouble {
    /// A violation of a rule that the compatibility checker also has.
    Breach(Breach),
    /// Writer field `was` should go to the reader field at `at`, but field `by` captures it through an alias.
    FieldTaken { at: usize, was: Box<str>, by: Box<str> },
    /// The alias of the field at `at` is ignored, because its record has no alias for the writer's record name.
    AliasUnseen { at: usize, was: Box<str> },
    /// Type `by` captures the writer's type through an alias, although the reader has a type of the original name.
    TypeTaken { by: Name },
}

/// Finds data that `reader` misreads or cannot read.
///
/// Returns `None` if a limit is exceeded, and an error if an alias conflict prevents all reads. `any_branch` is passed
/// to [`Schema::seen_by`].
pub(crate) fn resolve(reader: &Schema, writer: &Schema, any_branch: bool) -> Result<Option<Resolved>, Clash> {
    let seen = writer.seen_by(reader, any_branch)?;
    let seen = seen.as_ref().unwrap_or(writer);
    let (equal, known, actions) = (HashSet::new(), HashMap::new(), Vec::new());
    let mut resolver = Resolver { reader, writer, seen, equal, known, actions, depth: 0, steps: 0 };
    let root = resolver.resolve(reader.root(), writer.root());
    Ok(root.ok().map(|root| resolver.troubles(root)))
}

/// The work or depth limit was exceeded.
struct TooMuch;

type ActionId = usize;

/// The result of resolving one type pair.
struct Action {
    reader: TypeId,
    writer: TypeId,
    /// Whether every read of this pair fails. For a record, this is set after its fields are resolved.
    fails: bool,
    /// Problems of the pair itself, excluding its children.
    troubles: Vec<Trouble>,
    /// Nested pairs and the path step to each.
    parts: Vec<(Step, ActionId)>,
}

struct Resolver<'s> {
    reader: &'s Schema,
    writer: &'s Schema,
    /// The writer schema with the reader's aliases applied.
    seen: &'s Schema,
    /// Pairs for which [`Resolver::is_equivalent`] returned true.
    equal: HashSet<(TypeId, TypeId)>,
    /// Memoized record pairs, including those in progress.
    known: HashMap<(TypeId, TypeId), ActionId>,
    actions: Vec<Action>,
    depth: usize,
    steps: usize,
}

impl<'s> Resolver<'s> {
    fn resolve(&mut self, reader: TypeId, writer: TypeId) -> Result<ActionId, TooMuch> {
        self.spend(STEPS_OF_PAIR)?;
        if self.depth == MAX_DEPTH {
            return Err(TooMuch);
        }
        self.depth += 1;
        let action = self.look((reader, writer));
        self.depth -= 1;
        action
    }

    fn look(&mut self, pair: Pair) -> Result<ActionId, TooMuch> {
        match (self.reader.kind(pair.0), self.seen.kind(pair.1)) {
            (kind, Kind::Union(branches)) => {
                let same = match kind {
                    Kind::Union(same) if self.is_equivalent(pair)? => Some(same),
                    _ => None,
                };
                let mut parts = Vec::new();
                for (at, &branch) in branches.iter().enumerate() {
                    let part = self.resolve(same.map_or(pair.0, |same| same[at]), branch)?;
                    parts.push((Step::Branch(at as u32), part));
                }
                Ok(self.add(pair, parts))
            }
            (Kind::Union(branches), _) => self.choose(pair, branches),
            (Kind::Record(_), Kind::Record(_)) => self.record(pair),
            (Kind::Array(one), Kind::Array(other)) => self.part(pair, Step::Items, (*one, *other)),
            (Kind::Map(one), Kind::Map(other)) => self.part(pair, Step::Values, (*one, *other)),
            (Kind::Primitive(one), Kind::Primitive(other)) if rules::reads_primitive(*one, *other) => {
                Ok(self.add(pair, Vec::new()))
            }
            (Kind::Enum(one), Kind::Enum(other)) if one.name.short() == other.name.short() => {
                let lacks = (!rules::reads_symbols(one, other)).then_some(Trouble::Breach(Breach::Symbols));
                Ok(self.add_with(pair, lacks, false))
            }
            (Kind::Fixed(one), Kind::Fixed(other)) if one.name.short() == other.name.short() => {
                let fails = !rules::sizes_match(one, other);
                Ok(self.add_with(pair, fails.then_some(Trouble::Breach(Breach::Size)), fails))
            }
            (Kind::Enum(_), Kind::Enum(_)) | (Kind::Fixed(_), Kind::Fixed(_)) => {
                let is_meant = rules::names_match(self.reader.kind(pair.0), self.writer.kind(pair.1));
                let trouble = if is_meant { self.type_taken(pair) } else { Some(Trouble::Breach(Breach::Name)) };
                Ok(self.add_with(pair, trouble, true))
            }
            _ => Ok(self.add_with(pair, Some(Trouble::Breach(Breach::Type)), true)),
        }
    }

    fn part(&mut self, whole: Pair, step: Step, (reader, writer): Pair) -> Result<ActionId, TooMuch> {
        let parts = vec![(step, self.resolve(reader, writer)?)];
        Ok(self.add(whole, parts))
    }

    /// Resolves two records field by field, ignoring the record names.
    fn record(&mut self, pair: Pair) -> Result<ActionId, TooMuch> {
        if let Some(&known) = self.known.get(&pair) {
            return Ok(known);
        }
        let action = self.add(pair, Vec::new());
        self.known.insert(pair, action);
        let (Kind::Record(record), Kind::Record(seen)) = (self.reader.kind(pair.0), self.seen.kind(pair.1)) else {
            return Ok(action);
        };
        self.spend(record.fields.len() + seen.fields.len())?;
        for field in &seen.fields {
            if let Some(at) = record.position(&field.name) {
                let part = self.resolve(record.fields[at].kind, field.kind)?;
                self.actions[action].parts.push((Step::Field { record: pair.0, at: at as u32 }, part));
            }
        }
        for (at, field) in record.fields.iter().enumerate() {
            let found = seen.position(&field.name);
            let is_missing = found.is_none() && !rules::can_be_missing(field);
            let missing = is_missing.then_some(Trouble::Breach(Breach::Default { at: at as u32 }));
            self.actions[action].fails |= is_missing;
            if let Some(trouble) = self.lost(pair, (record, at), found).or(missing) {
                self.spend(STEPS_OF_TROUBLE)?;
                self.actions[action].troubles.push(trouble);
            }
        }
        Ok(action)
    }

    /// Detects a reader field that does not receive the writer field that the checker matched it with.
    fn lost(&self, pair: Pair, (record, at): (&Record, usize), found: Option<usize>) -> Option<Trouble> {
        let (Kind::Record(written), Kind::Record(seen)) = (self.writer.kind(pair.1), self.seen.kind(pair.1)) else {
            return None;
        };
        let field = &record.fields[at];
        let Source::At(was) = rules::source(field, written, at) else { return None };
        // A field of type null loses nothing by falling back to its default.
        let is_null = matches!(self.reader.kind(field.kind), Kind::Primitive(Primitive::Null));
        if found == Some(was) || is_null && rules::can_be_missing(field) {
            return None;
        }
        let (was, by) = (written.fields[was].name.clone(), seen.fields[was].name.clone());
        match () {
            () if record.name == written.name && seen.name != written.name => self.type_taken(pair),
            () if was == by => Some(Trouble::AliasUnseen { at, was }),
            () => Some(Trouble::FieldTaken { at, was, by }),
        }
    }

    /// Resolves a non-union writer type against a reader union.
    fn choose(&mut self, pair: Pair, branches: &'s [TypeId]) -> Result<ActionId, TooMuch> {
        self.spend(branches.len())?;
        let chosen = self.branch(pair.1, branches)?;
        let written = self.writer.kind(pair.1);
        let own = branches.iter().copied().find(|&branch| self.reader.kind(branch).is_same_branch(written));
        match chosen {
            _ if own.is_some_and(|own| chosen != Some(own)) => Ok(self.add_with(pair, self.type_taken(pair), false)),
            Some(branch) => self.part(pair, Step::Start, (branch, pair.1)),
            None => {
                let breach = Breach::Branch { branch: pair.1, reason: Outcome::COMPATIBLE };
                Ok(self.add_with(pair, Some(Trouble::Breach(breach)), true))
            }
        }
    }

    /// Selects a reader branch. Prefers the same full name or kind, then a structurally matching record (ideally with
    /// the same short name) or a promotion of a primitive.
    fn branch(&mut self, writer: TypeId, branches: &[TypeId]) -> Result<Option<TypeId>, TooMuch> {
        let seen = self.seen.kind(writer);
        if let Some(&same) = branches.iter().find(|&&branch| self.reader.kind(branch).is_same_branch(seen)) {
            return Ok(Some(same));
        }
        let mut found = None;
        for &branch in branches {
            match (self.reader.kind(branch), seen) {
                (Kind::Record(one), Kind::Record(other)) => {
                    let action = self.record((branch, writer))?;
                    let fits = self.failing(action).is_none();
                    if fits && (found.is_none() || one.name.short() == other.name.short()) {
                        found = Some(branch);
                    }
                }
                (Kind::Primitive(one), Kind::Primitive(other)) if rules::reads_primitive(*one, *other) => {
                    found = found.or(Some(branch));
                }
                _ => {}
            }
        }
        Ok(found)
    }

    /// Finds the failure that disqualifies a record as a branch. Checks only the record and its direct fields.
    fn failing(&self, record: ActionId) -> Option<(Step, &Action)> {
        let itself = (Step::Start, record);
        let mut all = [itself].into_iter().chain(self.actions[record].parts.iter().copied());
        all.find(|(_, action)| self.actions[*action].fails).map(|(step, action)| (step, &self.actions[action]))
    }

    /// Whether two types are structurally equal, ignoring namespaces, defaults, aliases and other attributes. Branches
    /// of equivalent unions are matched by position.
    fn is_equivalent(&mut self, pair: Pair) -> Result<bool, TooMuch> {
        let (mut next, mut met) = (vec![pair], HashSet::new());
        while let Some((reader, writer)) = next.pop() {
            if self.equal.contains(&(reader, writer)) || !met.insert((reader, writer)) {
                continue;
            }
            self.spend(STEPS_OF_PAIR)?;
            let (one, other) = (self.reader.kind(reader), self.seen.kind(writer));
            let names = one.names().zip(other.names());
            let is_same = match (one, other) {
                _ if names.is_some_and(|((one, _), (other, _))| one.short() != other.short()) => false,
                (Kind::Primitive(one), Kind::Primitive(other)) => one == other,
                (Kind::Fixed(one), Kind::Fixed(other)) => one.size == other.size,
                (Kind::Enum(one), Kind::Enum(other)) => one.symbols == other.symbols,
                (Kind::Array(one), Kind::Array(other)) | (Kind::Map(one), Kind::Map(other)) => {
                    next.push((*one, *other));
                    true
                }
                (Kind::Union(one), Kind::Union(other)) => {
                    next.extend(one.iter().copied().zip(other.iter().copied()));
                    one.len() == other.len()
                }
                (Kind::Record(one), Kind::Record(other)) => {
                    let fields = || one.fields.iter().zip(&other.fields);
                    next.extend(fields().map(|(one, other)| (one.kind, other.kind)));
                    one.fields.len() == other.fields.len() && fields().all(|(one, other)| one.name == other.name)
                }
                _ => false,
            };
            if !is_same {
                return Ok(false);
            }
        }
        self.equal.extend(met);
        Ok(true)
    }

    fn type_taken(&self, pair: Pair) -> Option<Trouble> {
        let (by, _) = self.seen.kind(pair.1).names()?;
        Some(Trouble::TypeTaken { by: by.clone() })
    }

    fn add(&mut self, (reader, writer): Pair, parts: Vec<(Step, ActionId)>) -> ActionId {
        self.actions.push(Action { reader, writer, fails: false, troubles: Vec::new(), parts });
        self.actions.len() - 1
    }

    fn add_with(&mut self, (reader, writer): Pair, trouble: Option<Trouble>, fails: bool) -> ActionId {
        let troubles = trouble.into_iter().collect();
        self.actions.push(Action { reader, writer, fails, troubles, parts: Vec::new() });
        self.actions.len() - 1
    }

    fn spend(&mut self, steps: usize) -> Result<(), TooMuch> {
        self.steps += steps;
        if self.steps > MAX_STEPS { Err(TooMuch) } else { Ok(()) }
    }

    /// Collects the problems reachable from `root`, which excludes branches that were not selected.
    fn troubles(&self, root: ActionId) -> Resolved {
        let mut found = Resolved { troubles: Vec::new(), places: Findings::default() };
        let (mut next, mut met) = (vec![(Place::START, root)], HashSet::new());
        while let Some((place, action)) = next.pop() {
            if met.insert(action) {
                let place = found.places.keep(place);
                let Action { reader, writer, troubles, parts, .. } = &self.actions[action];
                for trouble in troubles {
                    let trouble = match trouble {
                        Trouble::Breach(Breach::Branch { branch, .. }) => {
                            let reason = self.reason((*reader, *writer), &mut found.places);
                            Trouble::Breach(Breach::Branch { branch: *branch, reason })
                        }
                        trouble => trouble.clone(),
                    };
                    found.troubles.push(Found { place, reader: *reader, writer: *writer, trouble });
                }
                next.extend(parts.iter().rev().map(|(step, part)| (place.then(*step), *part)));
            }
        }
        found
    }

    /// Explains why the branch with a matching name cannot read the writer's type.
    fn reason(&self, (union, writer): Pair, places: &mut Findings) -> Outcome {
        let (Kind::Union(branches), written) = (self.reader.kind(union), self.writer.kind(writer)) else {
            return Outcome::COMPATIBLE;
        };
        let is_meant = |branch: &TypeId| {
            let kind = self.reader.kind(*branch);
            kind.names().is_some() && kind.word() == written.word() && rules::names_match(kind, written)
        };
        let Some(reader) = branches.iter().copied().find(is_meant) else { return Outcome::COMPATIBLE };
        let start = places.keep(Place::START);
        let Kind::Record(_) = written else {
            return places.one(RawFinding { breach: Breach::Name, place: start, reader, writer });
        };
        let failing = self.known.get(&(reader, writer)).and_then(|&record| self.failing(record));
        match failing.map(|(step, action)| (step, action, action.troubles.first())) {
            Some((step, Action { reader, writer, .. }, Some(Trouble::Breach(breach)))) => {
                let place = places.keep(start.then(step));
                places.one(RawFinding { breach: *breach, place, reader: *reader, writer: *writer })
            }
            _ => Outcome::COMPATIBLE,
        }
    }
}

/// `(reader type, writer type)`.
type Pair = (TypeId, TypeId);
