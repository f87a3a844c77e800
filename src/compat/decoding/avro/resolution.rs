//! Models read-time schema resolution in Java's Avro library (`Resolver`), including union branch selection.
//!
//! Unlike the library's compatibility checker, it compares full names, applies aliases by renaming the writer schema
//! ([`Schema::seen_by`]), and does not cache assumed results.

use std::collections::{HashMap, HashSet};

use crate::compat::check::avro::findings::{Breach, Findings, Outcome, Path, PathId, RawFinding, Step};
use crate::compat::check::avro::rules::{self, Source};
use crate::compat::model::work;
use crate::schema::MAX_DEPTH;
use crate::schema::avro::{Clash, Kind, Name, Primitive, Record, Schema, TypeId};

/// Work limit, in branches examined. Allows a few hundred thousand type pairs.
const MAX_STEPS: usize = 4_000_000;
/// Cost of storing a type pair.
const STEPS_PER_PAIR: usize = 20;
/// Cost of storing a problem, even for a branch that is not selected.
const STEPS_PER_PROBLEM: usize = 8;

/// All read problems, in writer schema order.
pub(crate) struct Resolution {
    pub(crate) problems: Vec<ReadProblem>,
    pub(crate) paths: Findings,
}

/// A read problem, with its path and type pair.
pub(crate) struct ReadProblem {
    pub(crate) place: PathId,
    pub(crate) reader: TypeId,
    pub(crate) writer: TypeId,
    pub(crate) problem: ReadProblemKind,
}

/// The reason that data is unreadable or misread.
#[derive(Clone, Debug)]
pub(crate) enum ReadProblemKind {
    /// A violation of a rule that the compatibility checker also has.
    Violation(Breach),
    /// Writer field `was` should go to the reader field at `at`, but field `by` captures it through an alias.
    FieldCaptured { at: usize, was: Box<str>, by: Box<str> },
    /// The alias of the field at `at` is ignored, because its record has no alias for the writer's record name.
    AliasIgnored { at: usize, was: Box<str> },
    /// Type `by` captures the writer's type through an alias, although the reader has a type of the original name.
    TypeCaptured { by: Name },
}

/// Finds data that `reader` misreads or cannot read.
///
/// Returns `None` if a limit is exceeded, and an error if an alias conflict prevents all reads. `any_branch` is passed
/// to [`Schema::seen_by`].
pub(crate) fn resolve(reader: &Schema, writer: &Schema, any_branch: bool) -> Result<Option<Resolution>, Clash> {
    let aliased_writer = writer.seen_by(reader, any_branch)?;
    let mut resolver = Resolver::new(reader, writer, aliased_writer.as_ref().unwrap_or(writer));
    let root = resolver.resolve(reader.root(), writer.root());
    Ok(root.ok().map(|root| resolver.problems(root)))
}

/// Returns all resolved type pairs and the index of the root pair, or `None` if a limit is exceeded.
pub(crate) fn actions(reader: &Schema, writer: &Schema, aliased_writer: &Schema) -> Option<(Vec<Action>, ActionId)> {
    let mut resolver = Resolver::new(reader, writer, aliased_writer);
    let root = resolver.resolve(reader.root(), writer.root()).ok()?;
    Some((resolver.actions, root))
}

/// The work or depth limit was exceeded.
struct LimitExceeded;

pub(crate) type ActionId = usize;

/// The result of resolving one type pair.
pub(crate) struct Action {
    pub(crate) reader: TypeId,
    pub(crate) writer: TypeId,
    /// Whether every read of this pair fails. For a record, this is set after its fields are resolved.
    fails: bool,
    /// Problems of the pair itself, excluding its children.
    pub(crate) problems: Vec<ReadProblemKind>,
    /// Nested pairs and the path step to each.
    pub(crate) children: Vec<(Step, ActionId)>,
}

struct Resolver<'s> {
    reader: &'s Schema,
    writer: &'s Schema,
    /// The writer schema with the reader's aliases applied.
    aliased_writer: &'s Schema,
    /// Pairs for which [`Resolver::is_equivalent`] returned true.
    equal: HashSet<(TypeId, TypeId)>,
    /// Memoized record pairs, including those in progress.
    record_memo: HashMap<(TypeId, TypeId), ActionId>,
    actions: Vec<Action>,
    depth: usize,
    steps: usize,
}

impl<'s> Resolver<'s> {
    fn new(reader: &'s Schema, writer: &'s Schema, aliased_writer: &'s Schema) -> Resolver<'s> {
        let (equal, record_memo, actions) = (HashSet::new(), HashMap::new(), Vec::new());
        Resolver { reader, writer, aliased_writer, equal, record_memo, actions, depth: 0, steps: 0 }
    }

    fn resolve(&mut self, reader: TypeId, writer: TypeId) -> Result<ActionId, LimitExceeded> {
        self.spend(STEPS_PER_PAIR)?;
        if self.depth == MAX_DEPTH {
            return Err(LimitExceeded);
        }
        self.depth += 1;
        let action = self.resolve_kinds((reader, writer));
        self.depth -= 1;
        action
    }

    fn resolve_kinds(&mut self, pair: TypePair) -> Result<ActionId, LimitExceeded> {
        match (self.reader.kind(pair.0), self.aliased_writer.kind(pair.1)) {
            (kind, Kind::Union(branches)) => {
                let same = match kind {
                    Kind::Union(same) if self.is_equivalent(pair)? => Some(same),
                    _ => None,
                };
                let mut children = Vec::new();
                for (at, &branch) in branches.iter().enumerate() {
                    let part = self.resolve(same.map_or(pair.0, |same| same[at]), branch)?;
                    children.push((Step::Branch(at as u32), part));
                }
                Ok(self.add(pair, children))
            }
            (Kind::Union(branches), _) => self.resolve_in_union(pair, branches),
            (Kind::Record(_), Kind::Record(_)) => self.resolve_record(pair),
            (Kind::Array(one), Kind::Array(other)) => self.resolve_child(pair, Step::Items, (*one, *other)),
            (Kind::Map(one), Kind::Map(other)) => self.resolve_child(pair, Step::Values, (*one, *other)),
            (Kind::Primitive(one), Kind::Primitive(other)) if rules::reads_primitive(*one, *other) => {
                Ok(self.add(pair, Vec::new()))
            }
            (Kind::Enum(one), Kind::Enum(other)) if one.name.short() == other.name.short() => {
                let lacks = (!rules::reads_symbols(one, other)).then_some(ReadProblemKind::Violation(Breach::Symbols));
                Ok(self.add_with(pair, lacks, false))
            }
            (Kind::Fixed(one), Kind::Fixed(other)) if one.name.short() == other.name.short() => {
                let fails = !rules::sizes_match(one, other);
                Ok(self.add_with(pair, fails.then_some(ReadProblemKind::Violation(Breach::Size)), fails))
            }
            (Kind::Enum(_), Kind::Enum(_)) | (Kind::Fixed(_), Kind::Fixed(_)) => {
                let name_matches = rules::names_match(self.reader.kind(pair.0), self.writer.kind(pair.1));
                let problem = if name_matches {
                    self.type_captured(pair)
                } else {
                    Some(ReadProblemKind::Violation(Breach::Name))
                };
                Ok(self.add_with(pair, problem, true))
            }
            _ => Ok(self.add_with(pair, Some(ReadProblemKind::Violation(Breach::Type)), true)),
        }
    }

    fn resolve_child(
        &mut self,
        whole: TypePair,
        step: Step,
        (reader, writer): TypePair,
    ) -> Result<ActionId, LimitExceeded> {
        let children = vec![(step, self.resolve(reader, writer)?)];
        Ok(self.add(whole, children))
    }

    /// Resolves two records field by field, ignoring the record names.
    fn resolve_record(&mut self, pair: TypePair) -> Result<ActionId, LimitExceeded> {
        if let Some(&known) = self.record_memo.get(&pair) {
            return Ok(known);
        }
        let action = self.add(pair, Vec::new());
        self.record_memo.insert(pair, action);
        let (Kind::Record(record), Kind::Record(aliased_writer)) =
            (self.reader.kind(pair.0), self.aliased_writer.kind(pair.1))
        else {
            return Ok(action);
        };
        self.spend(record.fields.len() + aliased_writer.fields.len())?;
        for field in &aliased_writer.fields {
            if let Some(at) = record.position(&field.name) {
                let part = self.resolve(record.fields[at].kind, field.kind)?;
                self.actions[action].children.push((Step::Field { record: pair.0, at: at as u32 }, part));
            }
        }
        for (at, field) in record.fields.iter().enumerate() {
            let found = aliased_writer.position(&field.name);
            let is_missing = found.is_none() && !rules::can_be_missing(field);
            let missing = is_missing.then_some(ReadProblemKind::Violation(Breach::Default { at: at as u32 }));
            self.actions[action].fails |= is_missing;
            if let Some(problem) = self.misrouted_field(pair, (record, at), found).or(missing) {
                self.spend(STEPS_PER_PROBLEM)?;
                self.actions[action].problems.push(problem);
            }
        }
        Ok(action)
    }

    /// Detects a reader field that does not receive the writer field that the checker matched it with.
    fn misrouted_field(
        &self,
        pair: TypePair,
        (record, at): (&Record, usize),
        found: Option<usize>,
    ) -> Option<ReadProblemKind> {
        let (Kind::Record(written), Kind::Record(aliased_writer)) =
            (self.writer.kind(pair.1), self.aliased_writer.kind(pair.1))
        else {
            return None;
        };
        let field = &record.fields[at];
        let Source::At(was) = rules::source(field, written, at) else { return None };
        // A field of type null loses nothing by falling back to its default.
        let is_null = matches!(self.reader.kind(field.kind), Kind::Primitive(Primitive::Null));
        if found == Some(was) || is_null && rules::can_be_missing(field) {
            return None;
        }
        let (was, by) = (written.fields[was].name.clone(), aliased_writer.fields[was].name.clone());
        match () {
            () if record.name == written.name && aliased_writer.name != written.name => self.type_captured(pair),
            () if was == by => Some(ReadProblemKind::AliasIgnored { at, was }),
            () => Some(ReadProblemKind::FieldCaptured { at, was, by }),
        }
    }

    /// Resolves a non-union writer type against a reader union.
    fn resolve_in_union(&mut self, pair: TypePair, branches: &'s [TypeId]) -> Result<ActionId, LimitExceeded> {
        self.spend(branches.len())?;
        let chosen = self.select_branch(pair.1, branches)?;
        let written = self.writer.kind(pair.1);
        let own = branches.iter().copied().find(|&branch| self.reader.kind(branch).is_same_branch(written));
        match chosen {
            _ if own.is_some_and(|own| chosen != Some(own)) => Ok(self.add_with(pair, self.type_captured(pair), false)),
            Some(branch) => self.resolve_child(pair, Step::Start, (branch, pair.1)),
            None => {
                let breach = Breach::Branch { branch: pair.1, reason: Outcome::COMPATIBLE };
                Ok(self.add_with(pair, Some(ReadProblemKind::Violation(breach)), true))
            }
        }
    }

    /// Selects a reader branch. Prefers the same full name or kind, then a structurally matching record (ideally with
    /// the same short name) or a promotion of a primitive.
    fn select_branch(&mut self, writer: TypeId, branches: &[TypeId]) -> Result<Option<TypeId>, LimitExceeded> {
        let aliased_writer = self.aliased_writer.kind(writer);
        if let Some(&same) = branches.iter().find(|&&branch| self.reader.kind(branch).is_same_branch(aliased_writer)) {
            return Ok(Some(same));
        }
        let mut found = None;
        for &branch in branches {
            match (self.reader.kind(branch), aliased_writer) {
                (Kind::Record(one), Kind::Record(other)) => {
                    let action = self.resolve_record((branch, writer))?;
                    let fits = self.first_failure(action).is_none();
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
    fn first_failure(&self, record: ActionId) -> Option<(Step, &Action)> {
        let itself = (Step::Start, record);
        let mut all = [itself].into_iter().chain(self.actions[record].children.iter().copied());
        all.find(|(_, action)| self.actions[*action].fails).map(|(step, action)| (step, &self.actions[action]))
    }

    /// Whether two types are structurally equal, ignoring namespaces, defaults, aliases and other attributes. Branches
    /// of equivalent unions are matched by position.
    fn is_equivalent(&mut self, pair: TypePair) -> Result<bool, LimitExceeded> {
        let (mut next, mut visited) = (vec![pair], HashSet::new());
        while let Some((reader, writer)) = next.pop() {
            if self.equal.contains(&(reader, writer)) || !visited.insert((reader, writer)) {
                continue;
            }
            self.spend(STEPS_PER_PAIR)?;
            let (one, other) = (self.reader.kind(reader), self.aliased_writer.kind(writer));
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
        self.equal.extend(visited);
        Ok(true)
    }

    fn type_captured(&self, pair: TypePair) -> Option<ReadProblemKind> {
        let (by, _) = self.aliased_writer.kind(pair.1).names()?;
        Some(ReadProblemKind::TypeCaptured { by: by.clone() })
    }

    fn add(&mut self, (reader, writer): TypePair, children: Vec<(Step, ActionId)>) -> ActionId {
        self.actions.push(Action { reader, writer, fails: false, problems: Vec::new(), children });
        self.actions.len() - 1
    }

    fn add_with(&mut self, (reader, writer): TypePair, problem: Option<ReadProblemKind>, fails: bool) -> ActionId {
        let problems = problem.into_iter().collect();
        self.actions.push(Action { reader, writer, fails, problems, children: Vec::new() });
        self.actions.len() - 1
    }

    fn spend(&mut self, steps: usize) -> Result<(), LimitExceeded> {
        work::count(steps);
        self.steps += steps;
        if self.steps > MAX_STEPS { Err(LimitExceeded) } else { Ok(()) }
    }

    /// Collects the problems reachable from `root`, which excludes branches that were not selected.
    fn problems(&self, root: ActionId) -> Resolution {
        let mut found = Resolution { problems: Vec::new(), paths: Findings::default() };
        let (mut next, mut visited) = (vec![(Path::START, root)], HashSet::new());
        while let Some((place, action)) = next.pop() {
            if visited.insert(action) {
                let place = found.paths.keep(place);
                let Action { reader, writer, problems, children, .. } = &self.actions[action];
                for problem in problems {
                    let problem = match problem {
                        ReadProblemKind::Violation(Breach::Branch { branch, .. }) => {
                            let reason = self.branch_failure_cause((*reader, *writer), &mut found.paths);
                            ReadProblemKind::Violation(Breach::Branch { branch: *branch, reason })
                        }
                        problem => problem.clone(),
                    };
                    found.problems.push(ReadProblem { place, reader: *reader, writer: *writer, problem });
                }
                next.extend(children.iter().rev().map(|(step, part)| (place.then(*step), *part)));
            }
        }
        found
    }

    /// Explains why the branch with a matching name cannot read the writer's type.
    fn branch_failure_cause(&self, (union, writer): TypePair, paths: &mut Findings) -> Outcome {
        let (Kind::Union(branches), written) = (self.reader.kind(union), self.writer.kind(writer)) else {
            return Outcome::COMPATIBLE;
        };
        let name_matches = |branch: &TypeId| {
            let kind = self.reader.kind(*branch);
            kind.names().is_some() && kind.word() == written.word() && rules::names_match(kind, written)
        };
        let Some(reader) = branches.iter().copied().find(name_matches) else { return Outcome::COMPATIBLE };
        let start = paths.keep(Path::START);
        let Kind::Record(_) = written else {
            return paths.one(RawFinding { breach: Breach::Name, place: start, reader, writer });
        };
        let failing = self.record_memo.get(&(reader, writer)).and_then(|&record| self.first_failure(record));
        match failing.map(|(step, action)| (step, action, action.problems.first())) {
            Some((step, Action { reader, writer, .. }, Some(ReadProblemKind::Violation(breach)))) => {
                let place = paths.keep(start.then(step));
                paths.one(RawFinding { breach: *breach, place, reader: *reader, writer: *writer })
            }
            _ => Outcome::COMPATIBLE,
        }
    }
}

/// `(reader type, writer type)`.
type TypePair = (TypeId, TypeId);
