//! Proves that all data of one schema is valid under the other, independently of the registry.
//!
//! The other advice rules cover known gaps in the registry's check. The prover covers the rest: each constraint of the
//! reader must follow from the writer's, or it is reported as `Code::AcceptedThoughUnreadable`. Unsupported keywords
//! count as unproven. A complete proof suppresses the other rules.

mod assumptions;
pub(crate) mod closed;
mod constraints;
mod range;
mod report;
mod unevaluated;
mod values;

use std::collections::HashSet;

use super::adviser::{Adviser, MAX_STEPS, Side};
use super::drafts;
use super::equivalence::is_anything;
use super::vocabulary::constrains;
use crate::compat::model::direction::Direction;
use crate::schema::json::{Object, Subschema, Value};
use assumptions::Assumptions;

/// A subschema, and whether it belongs to the old or the new schema.
type SideSchema<'v> = (Side, Subschema<'v>);

/// The depth limit. Deeper constraints are assumed to hold.
const MAX_DEPTH: usize = 100;

/// One keyword of a reader's subschema.
#[derive(Clone, Copy)]
struct Constraint<'v> {
    side: Side,
    part: Subschema<'v>,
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
    /// Whether the old schema writes only the properties that it declares. See [`closed`].
    is_writer_closed: bool,
    /// Goals that are proven, or assumed while their proof is in progress.
    assumed: HashSet<Goal>,
    /// Goals in the order of assumption, so that those depending on a failed one can be retracted.
    trail: Vec<Goal>,
    refuted: HashSet<Goal>,
    reported: HashSet<Goal>,
    depth: usize,
}

type Goal = (Box<[usize]>, usize);

impl<'a, 'v> Adviser<'a, 'v> {
    /// Whether readers accept all data in a direction. None if a limit is reached.
    pub(super) fn is_proven(&mut self, direction: Direction) -> Option<bool> {
        let (mut prover, reader, writer) = self.prover(direction);
        let is_proven = prover.known(vec![writer]).is_none_or(|known| prover.fits(&known, reader));
        (!is_proven || !prover.is_over() && !prover.is_cut).then_some(is_proven)
    }

    /// Reports the unproven constraints of a direction.
    pub(super) fn report_unproven(&mut self, direction: Direction) {
        let (mut prover, reader, writer) = self.prover(direction);
        if let Some(known) = prover.known(vec![writer]) {
            prover.report(&known, reader, 0);
        }
    }

    /// True unless the counterpart provably accepts all of this subschema's data.
    pub(super) fn may_accept_more(&mut self, one: SideSchema<'v>, counterpart: SideSchema<'v>) -> bool {
        let mut prover = Prover::new(self, Direction::Backward);
        prover.known(vec![one]).is_some_and(|known| !prover.fits(&known, counterpart))
    }

    fn prover(&mut self, direction: Direction) -> (Prover<'_, 'a, 'v>, SideSchema<'v>, SideSchema<'v>) {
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
            is_writer_closed: false,
            assumed: HashSet::new(),
            trail: Vec::new(),
            refuted: HashSet::new(),
            reported: HashSet::new(),
            depth: 0,
        }
    }

    /// Whether the assumptions imply a subschema.
    fn fits(&mut self, known: &Assumptions<'v>, (side, reader): SideSchema<'v>) -> bool {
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

    fn meets_all(&mut self, known: &Assumptions<'v>, side: Side, part: Subschema<'v>, object: &'v Object<'v>) -> bool {
        demands_of(side, part, object).all(|constraint| self.is_met(known, constraint))
            && self.adviser.beside(side, part).is_none_or(|target| self.fits(known, target))
    }

    /// Whether the assumptions imply a constraint, either directly or for each possible branch and type in turn.
    fn is_met(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        if self.meets(known, constraint) {
            return true;
        }
        if self.is_over() || self.adviser.spent(1) {
            return true;
        }
        match self.cases(known) {
            Some(cases) => cases.iter().all(|case| self.is_met(case, constraint)),
            None => false,
        }
    }

    fn is_over(&mut self) -> bool {
        let is_over = self.depth > MAX_DEPTH || self.adviser.steps_left == 0;
        self.is_cut |= is_over;
        is_over
    }
}

fn demands_of<'v>(side: Side, part: Subschema<'v>, object: &'v Object<'v>) -> impl Iterator<Item = Constraint<'v>> {
    let all = object.iter().filter(move |(keyword, _)| constrains(keyword) && drafts::has(part.dialect(), keyword));
    all.map(move |(keyword, value)| Constraint { side, part, object, keyword, value })
}

fn question(known: &Assumptions<'_>, reader: Subschema<'_>) -> Goal {
    (known.id(), std::ptr::from_ref(reader.value) as usize)
}
