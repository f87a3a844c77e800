//! Proves `unevaluatedProperties`, which applies to properties that no subschema declares.

use super::assumptions::Assumptions;
use super::{Constraint, Prover, SideSchema};
use crate::compat::decoding::json::access::{list, members};
use crate::schema::json::Object;

/// Properties in the data that the reader may leave unevaluated.
#[derive(Clone, Copy)]
pub(crate) enum Left<'v> {
    /// The property with this name.
    Property(&'v str),
    /// Properties that match this pattern.
    Matching(&'v str),
    /// Properties that the writer does not declare.
    Others,
}

impl<'v> Prover<'_, 'v> {
    /// The first possible property that the reader neither evaluates nor accepts.
    pub(crate) fn left_unevaluated(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> Option<Left<'v>> {
        let named = |keyword| {
            let all = known.objects().filter_map(move |object| members(object, keyword));
            all.flat_map(|named| named.iter().map(|(name, _)| name))
        };
        let mut candidates: Vec<Left<'v>> = named("properties").map(Left::Property).collect();
        candidates.extend(named("patternProperties").map(Left::Matching));
        candidates.push(Left::Others);
        candidates.into_iter().find(|left| {
            let of_left = match left {
                Left::Property(name) => self.property(known, name),
                Left::Matching(pattern) => {
                    let matching = self.children(known, |object| members(object, "patternProperties")?.get(pattern));
                    self.known(matching)
                }
                Left::Others => self.rest(known),
            };
            let reader = (constraint.side, constraint.part);
            of_left.is_some_and(|of_left| {
                !self.evaluates(known, reader, *left, true) && !self.fits_value(&of_left, constraint, constraint.value)
            })
        })
    }

    /// Whether a subschema, or a branch that the data matches, certainly evaluates a property.
    fn evaluates(
        &mut self,
        known: &Assumptions<'v>,
        (side, part): SideSchema<'v>,
        left: Left<'v>,
        is_around: bool,
    ) -> bool {
        let part = self.schemas.followed(side, part);
        let Some(object) = part.value.as_object() else { return false };
        if self.is_over() || self.schemas.spent(1) {
            return true;
        }
        let has_rest = object.has("additionalProperties") || !is_around && object.has("unevaluatedProperties");
        if has_rest || self.lists(object, left) {
            return true;
        }
        self.proof.depth += 1;
        let mut within: Vec<SideSchema<'v>> = self.schemas.beside(side, part).into_iter().collect();
        for keyword in ["allOf", "anyOf", "oneOf"] {
            for branch in self.schemas.parts(side, part, list(object, keyword)) {
                if keyword == "allOf" || self.fits(known, (side, branch)) {
                    within.push((side, branch));
                }
            }
        }
        let speaks = within.into_iter().any(|part| self.evaluates(known, part, left, false));
        self.proof.depth -= 1;
        speaks
    }

    fn lists(&mut self, object: &'v Object<'v>, left: Left<'v>) -> bool {
        let mut patterns = members(object, "patternProperties").into_iter().flat_map(Object::iter);
        match left {
            Left::Property(name) => {
                members(object, "properties").is_some_and(|listed| listed.has(name))
                    || patterns.any(|(pattern, _)| self.schemas.is_found(pattern, name) == Some(true))
            }
            Left::Matching(pattern) => patterns.any(|(known, _)| known == pattern),
            Left::Others => false,
        }
    }
}
