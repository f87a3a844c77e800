//! Compares the `additional…` and `unevaluated…` keywords.

use super::checker::Checker;
use super::node::{At, Stop};
use crate::compat::model::rule::json::{Opening, Rest, Rule};

impl Checker<'_> {
    /// Compares whether undeclared members are allowed, and their schema (the ADDITIONAL_* rules).
    pub fn rest(&mut self, rest: Rest, old: (bool, Option<At>), new: (bool, Option<At>)) -> Result<(), Stop> {
        let opening = match (old, new) {
            ((false, _), (true, _)) => Opening::Added,
            ((true, _), (false, _)) => Opening::Removed,
            ((_, None), (_, Some(_))) => Opening::Narrowed,
            ((_, Some(_)), (_, None)) => Opening::Extended,
            ((_, Some(old)), (_, Some(new))) => {
                return self.within(rest.keyword(), |checker| checker.compare(old, new));
            }
            _ => return Ok(()),
        };
        self.add_at(rest.keyword(), Rule::Rest(rest, opening));
        Ok(())
    }

    /// Compares unevaluatedProperties or unevaluatedItems.
    pub fn unevaluated(&mut self, rest: Rest, old: Option<At>, new: Option<At>) -> Result<(), Stop> {
        let permits = |checker: &Self, at: Option<At>| {
            !at.is_some_and(|at| matches!(checker.node(at).kind, crate::schema::json::Kind::False))
        };
        let (old_permits, new_permits) = (permits(self, old), permits(self, new));
        let keep = |permits: bool, at: Option<At>| if permits { at } else { None };
        self.rest(rest, (old_permits, keep(old_permits, old)), (new_permits, keep(new_permits, new)))
    }
}
