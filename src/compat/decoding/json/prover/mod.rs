//! Proves that all data of one schema is valid under the other, independently of the registry.
//!
//! Each constraint of the reader must follow from the writer's. Unsupported keywords count as unproven.

pub(crate) mod assumptions;
pub(crate) mod closed;
mod constraints;
mod range;
pub(crate) mod unevaluated;
mod values;

use std::collections::HashSet;

use super::drafts;
use super::schemas::{Schemas, Side};
use super::vocabulary::constrains;
use super::vocabulary::is_anything;
use crate::schema::json::{Object, Subschema, Value};
use assumptions::Assumptions;

/// A subschema, and whether it belongs to the old or the new schema.
pub(crate) type SideSchema<'v> = (Side, Subschema<'v>);

/// The depth limit. Deeper constraints are assumed to hold.
const MAX_DEPTH: usize = 100;

/// One keyword of a reader's subschema.
#[derive(Clone, Copy)]
pub(crate) struct Constraint<'v> {
    pub side: Side,
    pub part: Subschema<'v>,
    pub object: &'v Object<'v>,
    pub keyword: &'v str,
    pub value: &'v Value<'v>,
}

/// Checks the reader's constraints against the assumptions.
pub(crate) struct Prover<'p, 'v> {
    schemas: &'p mut Schemas<'v>,
    proof: &'p mut Proof,
}

/// The state of one proof. It is separate from [`Prover`], so that a caller can use the schemas between two steps.
#[derive(Default)]
pub(crate) struct Proof {
    /// A limit was reached, so the proof is incomplete.
    pub is_cut: bool,
    /// The current nesting depth.
    pub depth: usize,
    /// Whether the old schema writes only the properties that it declares. See [`closed`].
    is_writer_closed: bool,
    /// Whether old data lacks the properties that only the new schema declares. It may still have other undeclared ones.
    lacks_new_properties: bool,
    /// Goals that are proven, or assumed while their proof is in progress.
    assumed: HashSet<Goal>,
    /// Goals in the order of assumption, so that those depending on a failed one can be retracted.
    trail: Vec<Goal>,
    refuted: HashSet<Goal>,
}

impl Proof {
    /// A proof under the premise of the policy LENIENT: no old data has a property that the new schema adds.
    pub(crate) fn without_new_properties() -> Proof {
        Proof { lacks_new_properties: true, ..Proof::default() }
    }
}

/// The claim that some assumptions imply a subschema, identified by their addresses.
pub(crate) type Goal = (Box<[usize]>, usize);

impl<'p, 'v> Prover<'p, 'v> {
    pub(crate) fn new(schemas: &'p mut Schemas<'v>, proof: &'p mut Proof) -> Prover<'p, 'v> {
        Prover { schemas, proof }
    }

    /// Whether the reader provably accepts all of the writer's data. Also true if a limit is reached.
    pub(crate) fn accepts_all(&mut self, reader: SideSchema<'v>, writer: SideSchema<'v>) -> bool {
        self.known(vec![writer]).is_none_or(|known| self.fits(&known, reader))
    }

    /// Whether the assumptions imply a subschema.
    pub(crate) fn fits(&mut self, known: &Assumptions<'v>, (side, reader): SideSchema<'v>) -> bool {
        let part = self.schemas.followed(side, reader);
        if self.is_over() || is_anything(part.value) || self.schemas.spent(1) {
            return true;
        }
        let Some(object) = part.value.as_object() else { return false };
        let question = question(known, part);
        if self.proof.assumed.contains(&question) {
            return true;
        }
        if self.proof.refuted.contains(&question) {
            return false;
        }
        let mark = self.proof.trail.len();
        self.proof.assumed.insert(question.clone());
        self.proof.trail.push(question.clone());
        self.proof.depth += 1;
        let same = known.parts.iter().any(|(of, known)| self.schemas.same_in((*of, *known), (side, part)));
        let fits = same || self.meets_all(known, side, part, object);
        self.proof.depth -= 1;
        if !fits {
            for assumed in self.proof.trail.drain(mark..) {
                self.proof.assumed.remove(&assumed);
            }
            self.proof.refuted.insert(question);
        }
        fits
    }

    fn meets_all(&mut self, known: &Assumptions<'v>, side: Side, part: Subschema<'v>, object: &'v Object<'v>) -> bool {
        demands_of(side, part, object).all(|constraint| self.is_met(known, constraint))
            && self.schemas.beside(side, part).is_none_or(|target| self.fits(known, target))
    }

    /// Whether the assumptions imply a constraint, either directly or for each possible branch and type in turn.
    pub(crate) fn is_met(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        if self.meets(known, constraint) {
            return true;
        }
        if self.is_over() || self.schemas.spent(1) {
            return true;
        }
        match self.cases(known) {
            Some(cases) => cases.iter().all(|case| self.is_met(case, constraint)),
            None => false,
        }
    }

    pub(crate) fn is_over(&mut self) -> bool {
        let is_over = self.proof.depth > MAX_DEPTH || self.schemas.steps_left == 0;
        self.proof.is_cut |= is_over;
        is_over
    }
}

pub(crate) fn demands_of<'v>(
    side: Side,
    part: Subschema<'v>,
    object: &'v Object<'v>,
) -> impl Iterator<Item = Constraint<'v>> {
    let all = object.iter().filter(move |(keyword, _)| constrains(keyword) && drafts::has(part.dialect(), keyword));
    all.map(move |(keyword, value)| Constraint { side, part, object, keyword, value })
}

pub(crate) fn question(known: &Assumptions<'_>, reader: Subschema<'_>) -> Goal {
    (known.id(), std::ptr::from_ref(reader.value) as usize)
}
