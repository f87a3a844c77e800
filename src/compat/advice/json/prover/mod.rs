//! Proves that all data of one schema is valid under the other, independently of the registry.
//!
//! The named rules cover known gaps in the registry's check. For the rest, each constraint of the reader must follow
//! from the writer's, or it is reported as `Code::AcceptedThoughUnreadable`. Unsupported keywords count as unproven. A
//! complete proof suppresses the named rules.

mod assumptions;
mod constraints;
mod range;
mod report;
mod unevaluated;
mod values;

use std::collections::HashSet;

use super::adviser::{Adviser, MAX_STEPS, Side};
use super::drafts;
use super::equivalence::is_anything;
use super::vocabulary::demands;
use crate::compat::model::direction::Direction;
use crate::schema::json::{Object, Part, Value};
use assumptions::Known;

/// A subschema and the side that it belongs to.
type Of<'v> = (Side, Part<'v>);

/// The depth limit. Deeper constraints are assumed to hold.
const MAX_DEPTH: usize = 100;

/// One keyword of a reader's subschema.
#[derive(Clone, Copy)]
struct Demand<'v> {
    side: Side,
    part: Part<'v>,
    object: &'v Object<'v>,
    keyword: &'v str,
    value: &'v Value<'v>,
}

/// Checks the reader's constraints against the assumptions.
struct Prover<'p, 'a, 'v> {
    adviser: &'p mut Adviser<'a, 'v>,
    direction: Direction,
    /// A limit was reached, so the proof is incomplete.
    is_cut: bool,
    /// Goals that are proven, or assumed while their proof is in progress.
    assumed: HashSet<Question>,
    /// Goals in the order of assumption, so that those depending on a failed one can be retracted.
    trail: Vec<Question>,
    refuted: HashSet<Question>,
    told: HashSet<Question>,
    depth: usize,
}

type Question = (Box<[usize]>, usize);

impl<'a, 'v> Adviser<'a, 'v> {
    /// Whether readers accept all data in a direction. None if a limit is reached.
    pub(super) fn is_shown(&mut self, direction: Direction) -> Option<bool> {
        let (mut prover, reader, writer) = self.prover(direction);
        let is_shown = prover.known(vec![writer]).is_none_or(|known| prover.fits(&known, reader));
        (!is_shown || !prover.is_over() && !prover.is_cut).then_some(is_shown)
    }

    /// Reports the unproven constraints of a direction.
    pub(super) fn not_shown(&mut self, direction: Direction) {
        let (mut prover, reader, writer) = self.prover(direction);
        if let Some(known) = prover.known(vec![writer]) {
            prover.tell(&known, reader, 0);
        }
    }

    /// True unless the counterpart provably accepts all of this subschema's data.
    pub(super) fn may_take_more(&mut self, one: Of<'v>, counterpart: Of<'v>) -> bool {
        let mut prover = Prover::new(self, Direction::Backward);
        prover.known(vec![one]).is_some_and(|known| !prover.fits(&known, counterpart))
    }

    fn prover(&mut self, direction: Direction) -> (Prover<'_, 'a, 'v>, Of<'v>, Of<'v>) {
        self.steps_left = MAX_STEPS;
        let (new, old) = ((Side::New, self.new.root()), (Side::Old, self.old.root()));
        let (reader, writer) = match direction {
            Direction::Backward => (new, old),
            Direction::Forward => (old, new),
        };
        (Prover::new(self, direction), reader, writer)
    }
}

impl<'p, 'a, 'v> Prover<'p, 'a, 'v> {
    fn new(adviser: &'p mut Adviser<'a, 'v>, direction: Direction) -> Prover<'p, 'a, 'v> {
        Prover {
            adviser,
            direction,
            is_cut: false,
            assumed: HashSet::new(),
            trail: Vec::new(),
            refuted: HashSet::new(),
            told: HashSet::new(),
            depth: 0,
        }
    }

    /// Whether the assumptions imply a subschema.
    fn fits(&mut self, known: &Known<'v>, (side, reader): Of<'v>) -> bool {
        let part = self.adviser.followed(side, reader);
        if self.is_over() || is_anything(part.value) || self.adviser.spent(1) {
            return true;
        }
        let Some(object) = part.value.as_object() else { return false };
        let question = question(known, part);
        if self.assumed.contains(&question) {
            return true;
        }
        if self.refuted.contains(&question) {
            return false;
        }
        let mark = self.trail.len();
        self.assumed.insert(question.clone());
        self.trail.push(question.clone());
        self.depth += 1;
        let same = known.parts.iter().any(|(of, known)| self.adviser.same_in((*of, *known), (side, part)));
        let fits = same || self.meets_all(known, side, part, object);
        self.depth -= 1;
        if !fits {
            for assumed in self.trail.drain(mark..) {
                self.assumed.remove(&assumed);
            }
            self.refuted.insert(question);
        }
        fits
    }

    fn meets_all(&mut self, known: &Known<'v>, side: Side, part: Part<'v>, object: &'v Object<'v>) -> bool {
        demands_of(side, part, object).all(|demand| self.is_met(known, demand))
            && self.adviser.beside(side, part).is_none_or(|target| self.fits(known, target))
    }

    /// Proves a constraint directly, or in each case of a split.
    fn is_met(&mut self, known: &Known<'v>, demand: Demand<'v>) -> bool {
        if self.meets(known, demand) {
            return true;
        }
        if self.is_over() || self.adviser.spent(1) {
            return true;
        }
        match self.cases(known) {
            Some(cases) => cases.iter().all(|case| self.is_met(case, demand)),
            None => false,
        }
    }

    fn is_over(&mut self) -> bool {
        let is_over = self.depth > MAX_DEPTH || self.adviser.steps_left == 0;
        self.is_cut |= is_over;
        is_over
    }
}

fn demands_of<'v>(side: Side, part: Part<'v>, object: &'v Object<'v>) -> impl Iterator<Item = Demand<'v>> {
    let all = object.iter().filter(move |(keyword, _)| demands(keyword) && drafts::has(part.dialect(), keyword));
    all.map(move |(keyword, value)| Demand { side, part, object, keyword, value })
}

fn question(known: &Known<'_>, reader: Part<'_>) -> Question {
    (known.id(), std::ptr::from_ref(reader.value) as usize)
}
