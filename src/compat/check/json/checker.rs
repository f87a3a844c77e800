//! Traverses two schemas as the registry does, and records each difference.

use super::branch_dedup::{Interner, unwritable};
use super::budget::{self, Limits};
use super::findings::{Findings, Mark, PathId, RawFinding, Segment};
use super::fixpoint::Memo;
use super::node::{At, Side, Stop, class};
use crate::compat::model::budget::Budget;
use crate::compat::model::finding::Failure;
use crate::compat::model::profile::{JsonRules, Policy};
use crate::compat::model::rule::json::Rule;
use crate::schema::json::{Annotations, Criterion, Kind, Node, NodeId, Patterns, Schema};
use crate::schema::stack::on_large_stack;

/// The state of one comparison.
pub struct Checker<'s> {
    pub writer: &'s Schema,
    pub reader: &'s Schema,
    pub rules: &'s JsonRules,
    pub policy: Policy,
    pub findings: Findings<'s>,
    /// The current path.
    pub place: PathId,
    /// The nodes that are being compared.
    pub subjects: (Option<At>, Option<At>),
    /// Marks the old nodes whose comparison is in progress, to detect recursion. Indexed by [`Checker::number`].
    entered: Vec<bool>,
    pub memo: Memo,
    /// Pairs in progress that were reached only through branches. A repeat means that the registry would recurse
    /// forever.
    tried: Vec<(At, At)>,
    /// The findings depend on how branches were matched.
    pub is_nondeterministic: bool,
    /// A recursive pair, a `$ref` chain or a keyword was skipped.
    pub took_shortcut: bool,
    /// Detects branches that the registry treats as duplicates.
    pub alike: Interner,
    pub patterns: Patterns<'s>,
    pub budget: Limits,
    /// The work spent before the comparison restarted in frugal mode.
    spent_before: usize,
    /// The memory held by unfinished branch matchings, in bytes.
    pub aside: usize,
    depth: usize,
    max_depth: usize,
    /// Whether results are memoized, so that each pair is compared once per round.
    pub is_in_rounds: bool,
    /// Frugal mode, the fallback for expensive schemas: it rejects branches on shallow differences, and stops matching
    /// early.
    pub is_frugal: bool,
    /// Whether this is a shallow pre-check, which assumes that all children except enums and constants are compatible.
    is_on_surface: bool,
}

/// The depth limit on an ordinary stack.
pub const MAX_DEPTH: usize = 100;

/// The depth limit on a large stack.
const MAX_DEPTH_ON_OWN_STACK: usize = 6_000;

pub struct Outcome {
    pub found: Vec<RawFinding>,
    /// The findings depend on how branches were matched.
    pub is_nondeterministic: bool,
    /// The registry's own check would be very slow.
    pub is_slow: bool,
    /// The checker skipped or approximated something.
    pub took_shortcut: bool,
}

impl Outcome {
    /// The registry reports a cycle of `$ref`s instead of all other differences, and without a path.
    fn of_cycle(at: At) -> Outcome {
        let (old, new) = if at.side == Side::Writer { (Some(at), None) } else { (None, Some(at)) };
        let found = vec![RawFinding { rule: Rule::InvalidReference, path: String::new(), old, new }];
        Outcome { found, is_nondeterministic: false, is_slow: false, took_shortcut: false }
    }
}

/// Compares two schemas.
pub fn compare_roots(
    reader: &Schema,
    writer: &Schema,
    rules: &JsonRules,
    policy: Policy,
    budget: &mut Budget,
) -> Result<Outcome, Failure> {
    let mut compare = |max_depth: usize| {
        let mut checker = Checker::new(reader, writer, rules, policy, max_depth);
        let result = checker.compare_roots();
        budget.spend(checker.spent());
        result
    };
    let result = match compare(MAX_DEPTH) {
        Err(Stop::TooDeep) => on_large_stack(|| compare(MAX_DEPTH_ON_OWN_STACK)).unwrap_or(Err(Stop::TooDeep)),
        compared => compared,
    };
    if matches!(result, Err(Stop::TooLong | Stop::TooDeep)) {
        // Exhaust the budget, so that other versions are not compared after this one hit a limit.
        budget.exhaust();
    }
    result.map_err(Failure::from)
}

impl From<Stop> for Failure {
    fn from(stop: Stop) -> Failure {
        match stop {
            Stop::Failure(failure) => failure,
            Stop::TooDeep => Failure::Unsupported("these schemas nest too deeply to be compared".to_owned()),
            Stop::Cycle(_) => Failure::Unsupported("a $ref leads only to other $refs, in a cycle".to_owned()),
            Stop::TooLong => Failure::Unsupported("comparing these schemas takes too long".to_owned()),
        }
    }
}

impl<'s> Checker<'s> {
    pub fn new(
        reader: &'s Schema,
        writer: &'s Schema,
        rules: &'s JsonRules,
        policy: Policy,
        max_depth: usize,
    ) -> Checker<'s> {
        Checker {
            writer,
            reader,
            rules,
            policy,
            findings: Findings::new(policy),
            place: PathId::ROOT,
            subjects: (None, None),
            entered: vec![false; reader.size() + writer.size()],
            memo: Memo::default(),
            tried: Vec::new(),
            is_nondeterministic: false,
            took_shortcut: reader.has_split_branches() || writer.has_split_branches(),
            alike: Interner::new([writer, reader]),
            patterns: Patterns::default(),
            budget: Limits::PLAIN,
            spent_before: 0,
            aside: 0,
            depth: 0,
            max_depth,
            is_in_rounds: rules.memoizes_recursion,
            is_frugal: false,
            is_on_surface: false,
        }
    }

    /// Compares the roots in the registry's order, and restarts in the cheaper frugal mode if that takes too long. The
    /// verdict is the same, except that the registry's own errors are not reproduced.
    fn compare_roots(&mut self) -> Result<Outcome, Stop> {
        let (old, new) = (Side::Writer.at(self.writer.root()), Side::Reader.at(self.reader.root()));
        let mut result = match self.is_in_rounds {
            true => self.compare_in_rounds(old, new),
            false => self.compare(old, new),
        };
        // Wide unions take the registry seconds; recursive ones may never finish.
        let is_slow =
            matches!(result, Err(Stop::TooLong)) && [self.reader, self.writer].into_iter().any(has_references);
        let is_given_up = match result {
            Err(Stop::TooLong) => true,
            Err(Stop::TooDeep) => self.max_depth == MAX_DEPTH_ON_OWN_STACK,
            _ => false,
        };
        if is_given_up && ![self.reader, self.writer].into_iter().any(|schema| can_fail(schema, self.rules)) {
            let (reader, writer, rules, policy) = (self.reader, self.writer, self.rules, self.policy);
            let spent_before = self.spent();
            *self = Checker { spent_before, ..Checker::new(reader, writer, rules, policy, self.max_depth) };
            (self.is_in_rounds, self.is_frugal, self.budget) = (true, true, Limits::FRUGAL);
            result = self.compare_in_rounds(old, new);
        }
        if let Err(Stop::Cycle(at)) = result {
            return Ok(Outcome::of_cycle(at));
        }
        result?;
        let findings = std::mem::replace(&mut self.findings, Findings::new(self.policy));
        let found = findings
            .finish()
            .ok_or_else(|| Failure::Unsupported("the incompatibility is nested too deeply to report".to_owned()))?;
        Ok(Outcome { found, is_nondeterministic: self.is_nondeterministic, is_slow, took_shortcut: self.took_shortcut })
    }

    fn spent(&self) -> usize {
        let whole = if self.is_frugal { Limits::FRUGAL } else { Limits::PLAIN };
        self.spent_before + self.budget.spent_of(whole)
    }

    /// Whether the node is an enum or const, which usually discriminates union branches.
    fn is_value(&self, at: At) -> bool {
        let schema = self.schema(at.side);
        matches!(schema.node(schema.followed(at.id)).kind, Kind::Const(_) | Kind::Enum(_))
    }

    /// Whether the node has no subschemas to compare.
    fn is_leaf(&self, at: At) -> bool {
        !matches!(self.node(at).kind, Kind::Object(_) | Kind::Array(_) | Kind::Combined(_) | Kind::Not(_))
    }

    pub fn schema(&self, side: Side) -> &'s Schema {
        match side {
            Side::Writer => self.writer,
            Side::Reader => self.reader,
        }
    }

    pub fn node(&self, at: At) -> &'s Node {
        self.schema(at.side).node(at.id)
    }

    /// Follows a `$ref` as far as the registry does.
    fn followed(&mut self, at: At) -> Result<At, Stop> {
        let schema = self.schema(at.side);
        let mut id = schema.followed(at.id);
        let mut steps = 0;
        while self.rules.follows_reference_chains && matches!(schema.node(id).kind, Kind::Reference(_)) {
            if steps == schema.size() {
                return Err(Stop::Cycle(At { id, ..at }));
            }
            (id, steps) = (schema.followed(id), steps + 1);
        }
        self.budget.work(steps);
        Ok(At { id, ..at })
    }

    /// Whether the registry compares the keywords of a node that came with draft 2019-09.
    pub fn sees_newer_keywords(&self, are_hidden: bool) -> bool {
        self.rules.compares_unevaluated && !are_hidden
    }

    /// Records a difference at the current path.
    pub fn add(&mut self, rule: Rule) {
        let (old, new) = self.subjects;
        self.findings.add(self.place, rule, old, new);
    }

    /// Records a difference at a keyword.
    pub fn add_at(&mut self, keyword: &'s str, rule: Rule) {
        self.within(keyword, |checker| checker.add(rule));
    }

    /// Runs `go` with one more segment on the current path.
    pub fn within<T>(&mut self, segment: impl Into<Segment<'s>>, go: impl FnOnce(&mut Self) -> T) -> T {
        let outer = self.place;
        let (place, entered) = self.findings.enter(outer, segment.into());
        self.place = place;
        let result = go(self);
        self.findings.leave(entered);
        self.place = outer;
        result
    }

    /// Whether no breaking difference was recorded since a mark.
    pub fn is_compatible_since(&self, before: Mark) -> bool {
        !self.findings.breaks_since(before)
    }

    /// Compares two nodes, and keeps the findings only if they are compatible.
    pub fn tries(&mut self, old: At, new: At) -> Result<bool, Stop> {
        let (before, was_unsettled) = (self.findings.mark(), self.is_nondeterministic);
        if self.is_frugal && self.breaks_on_surface(old, new)? {
            return Ok(false);
        }
        self.compare(old, new)?;
        let is_compatible = self.is_compatible_since(before);
        if !is_compatible {
            self.findings.discard_since(before);
            self.is_nondeterministic = was_unsettled;
        }
        Ok(is_compatible)
    }

    fn breaks_on_surface(&mut self, old: At, new: At) -> Result<bool, Stop> {
        self.step()?;
        let (old, new) = (self.followed(old)?, self.followed(new)?);
        let is_combined = |at: At| matches!(self.node(at).kind, Kind::Combined(_));
        if is_combined(old) || is_combined(new) {
            return Ok(false);
        }
        let before = self.findings.mark();
        let was_on_surface = std::mem::replace(&mut self.is_on_surface, true);
        self.compare_followed(old, new)?;
        self.is_on_surface = was_on_surface;
        let breaks = !self.is_compatible_since(before);
        self.findings.discard_since(before);
        Ok(breaks)
    }

    /// Charges a step, and fails if work or memory is exhausted.
    fn step(&mut self) -> Result<(), Stop> {
        let is_left = self.findings.size() + self.memo.size() + self.aside <= budget::MEMORY;
        if is_left && self.budget.step() { Ok(()) } else { Err(Stop::TooLong) }
    }

    /// Compares two nodes.
    pub fn compare(&mut self, old: At, new: At) -> Result<(), Stop> {
        if self.is_on_surface && !(self.is_value(old) && self.is_value(new)) {
            return Ok(());
        }
        if self.depth == self.max_depth {
            return Err(Stop::TooDeep);
        }
        self.step()?;
        self.depth += 1;
        let (old, new) = (self.followed(old)?, self.followed(new)?);
        let before = std::mem::replace(&mut self.subjects, (Some(old), Some(new)));
        let result = if self.is_in_rounds && !(self.is_leaf(old) && self.is_leaf(new)) {
            self.compare_once(old, new)
        } else {
            self.compare_followed(old, new)
        };
        self.subjects = before;
        self.depth -= 1;
        result
    }

    pub fn compare_followed(&mut self, old: At, new: At) -> Result<(), Stop> {
        if self.is_settled_by_a_branch(old, new)? {
            return Ok(());
        }
        let (old_node, new_node) = (self.node(old), self.node(new));
        let are_values = self.rules.constant_is_enum && self.is_value(old) && self.is_value(new);
        if class(&old_node.kind) != class(&new_node.kind) && !are_values {
            let is_any = matches!(old_node.kind, Kind::False) || matches!(new_node.kind, Kind::Empty | Kind::True);
            let are_bytes = old_node.is_connect_bytes && new_node.is_connect_bytes;
            if !is_any && !are_bytes {
                self.add(Rule::TypeChanged);
            }
            return Ok(());
        }
        if self.is_in_rounds {
            return self.compare_same_class(old, new);
        }
        let entered = self.number(old);
        if std::mem::replace(&mut self.entered[entered], true) {
            self.took_shortcut = true;
            return Ok(());
        }
        let result = self.compare_same_class(old, new);
        self.entered[entered] = false;
        result
    }

    /// Whether one node is an allOf, anyOf or oneOf with a branch that is compatible with the other node. The registry
    /// has no cycle check here.
    fn is_settled_by_a_branch(&mut self, old: At, new: At) -> Result<bool, Stop> {
        let (old_kind, new_kind) = (&self.node(old).kind, &self.node(new).kind);
        if matches!(old_kind, Kind::Combined(_)) == matches!(new_kind, Kind::Combined(_)) {
            return Ok(false);
        }
        if self.tried.contains(&(old, new)) {
            let why = "its checker loops forever if a combination is one of its own branches";
            return Err(Failure::RegistryError(why.to_owned()).into());
        }
        self.tried.push((old, new));
        let is_settled = match (old_kind, new_kind) {
            (_, Kind::Combined(of)) => self.new_is_combined(old, new, of.criterion, &of.branches),
            (Kind::Combined(of), _) => self.old_is_combined(old, new, of.criterion, &of.branches),
            _ => Ok(false),
        };
        self.tried.pop();
        is_settled
    }

    /// A node number that is unique across both schemas.
    pub fn number(&self, at: At) -> usize {
        at.id.index() + if at.side == Side::Reader { self.writer.size() } else { 0 }
    }

    /// Compares a new allOf, anyOf or oneOf with an old plain schema. One compatible branch suffices, except in an
    /// allOf with several.
    fn new_is_combined(&mut self, old: At, new: At, criterion: Criterion, branches: &[NodeId]) -> Result<bool, Stop> {
        let branch = |id: NodeId| At { id, ..new };
        if let [only] = branches
            && self.tries(old, branch(*only))?
        {
            return Ok(true);
        }
        if criterion == Criterion::All {
            return Ok(false);
        }
        for id in branches {
            if self.tries(old, branch(*id))? {
                self.add(Rule::SumExtended);
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Compares an old allOf, anyOf or oneOf with a new plain schema. One compatible branch suffices if it is the only
    /// one, or part of an allOf.
    fn old_is_combined(&mut self, old: At, new: At, criterion: Criterion, branches: &[NodeId]) -> Result<bool, Stop> {
        let branch = |id: NodeId| At { id, ..old };
        if let [only] = branches
            && self.tries(branch(*only), new)?
        {
            return Ok(true);
        }
        if criterion != Criterion::All {
            return Ok(false);
        }
        for id in branches {
            if self.tries(branch(*id), new)? {
                self.add(Rule::ProductNarrowed);
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn compare_same_class(&mut self, old: At, new: At) -> Result<(), Stop> {
        let (old_node, new_node) = (self.node(old), self.node(new));
        let tried = std::mem::take(&mut self.tried);
        self.notes(old_node.annotations.as_deref(), new_node.annotations.as_deref());
        match (&old_node.kind, &new_node.kind) {
            (Kind::String(a), Kind::String(b)) => self.strings(a, b),
            (Kind::Number(a), Kind::Number(b)) => self.numbers(a, b)?,
            (Kind::Enum(a), Kind::Enum(b)) => self.enums(a, b),
            (Kind::Const(a), Kind::Const(b)) => self.constants(a, b)?,
            (Kind::Const(a), Kind::Enum(b)) => self.enums(&a.as_enum(), b),
            (Kind::Enum(a), Kind::Const(b)) => self.enums(a, &b.as_enum()),
            (Kind::Not(a), Kind::Not(b)) => self.negations(At { id: *a, ..old }, At { id: *b, ..new })?,
            (Kind::Object(a), Kind::Object(b)) => self.objects(old.side, a, new.side, b)?,
            (Kind::Array(a), Kind::Array(b)) => self.arrays(old.side, a, new.side, b)?,
            (Kind::Combined(a), Kind::Combined(b)) => self.combinations(old.side, a, new.side, b)?,
            (Kind::Reference(_), Kind::Reference(_)) => self.took_shortcut = true,
            _ => {}
        }
        self.tried = tried;
        Ok(())
    }

    /// Compares annotations. Object and array defaults are never equal in the registry.
    fn notes(&mut self, old: Option<&Annotations>, new: Option<&Annotations>) {
        if old.is_none() && new.is_none() {
            return;
        }
        let length = |notes: Option<&Annotations>| notes.map_or(0, length);
        self.budget.work((length(old) + length(new)) / BYTES_AT_ONCE);
        let nothing = Annotations::default();
        let (old, new) = (old.unwrap_or(&nothing), new.unwrap_or(&nothing));
        if old.id != new.id {
            self.add(Rule::IdChanged);
        }
        if old.title != new.title {
            self.add(Rule::TitleChanged);
        }
        if old.description != new.description {
            self.add(Rule::DescriptionChanged);
        }
        let same = match (&old.default, &new.default) {
            (None, None) => true,
            // In the registry's JSON library, a null default equals an absent one, but not the reverse.
            (Some(old), None) => old.is_null(),
            (Some(old), Some(new)) => old.key.is_some() && old.key == new.key,
            _ => false,
        };
        if !same {
            self.add(Rule::DefaultChanged);
        }
    }
}

/// Comparing this many bytes of text costs one unit of the work budget.
pub const BYTES_AT_ONCE: usize = 256;

/// Returns the total length of the annotations, in bytes.
fn length(notes: &Annotations) -> usize {
    let default = notes.default.as_ref().and_then(|default| default.key.as_ref());
    [&notes.id, &notes.title, &notes.description].into_iter().flatten().chain(default).map(|text| text.len()).sum()
}

fn has_references(schema: &Schema) -> bool {
    schema.nodes().any(|node| matches!(node.kind, Kind::Reference(_)))
}

/// Whether the schema has a construct on which the registry's checker can throw.
fn can_fail(schema: &Schema, rules: &JsonRules) -> bool {
    schema.nodes().any(|node| match &node.kind {
        Kind::Const(value) => rules.fails_on_null_constant && value.key.is_none(),
        Kind::Number(number) => {
            rules.confuses_maximums && number.exclusive_maximum.is_some()
                || rules.multiple_of_as_integers && number.multiple_of.is_some()
        }
        Kind::Reference(reference) if rules.follows_reference_chains => {
            matches!(schema.node(schema.end_of_chain(reference.target)).kind, Kind::Reference(_))
        }
        Kind::Object(_) => unwritable(schema, node).is_some(),
        _ => false,
    })
}
