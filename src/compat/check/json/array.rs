//! Compares arrays: items, tuples, additional items and counts.

use super::checker::Checker;
use super::findings::Segment;
use super::node::{At, Side, Stop};
use crate::compat::model::rule::json::{Bound, Listing, Part, Rest, Rule};
use crate::schema::json::{ArrayNode, Kind, NodeId};

impl Checker<'_> {
    /// Reproduces Confluent's ArraySchemaDiff.
    pub fn arrays(&mut self, old_side: Side, old: &ArrayNode, new_side: Side, new: &ArrayNode) -> Result<(), Stop> {
        self.within("items", |checker| checker.all_items(old_side, old, new_side, new))?;
        self.tuples(old_side, old, new_side, new)?;
        let (a, b) = (old_side.maybe(old.additional), new_side.maybe(new.additional));
        self.rest(Rest::AdditionalItems, (old.permits_additional, a), (new.permits_additional, b))?;
        if self.rules.compares_unevaluated {
            let (a, b) = (old_side.maybe(old.unevaluated), new_side.maybe(new.unevaluated));
            self.unevaluated(Rest::UnevaluatedItems, a, b)?;
        }
        let has_more = |array: &ArrayNode| array.unevaluated.is_some() || array.contains.is_some();
        self.took_shortcut |= !self.rules.compares_unevaluated && (has_more(old) || has_more(new));
        self.bound(Bound::MaxItems, old.max_items, new.max_items);
        self.bound(Bound::MinItems, old.min_items, new.min_items);
        match (old.unique_items, new.unique_items) {
            (false, true) => self.add_at("uniqueItems", Rule::UniqueItemsAdded),
            (true, false) => self.add_at("uniqueItems", Rule::UniqueItemsRemoved),
            _ => {}
        }
        if self.rules.compares_unevaluated {
            self.limit(Bound::MaxContains, old.max_contains.as_ref(), new.max_contains.as_ref());
            self.limit(Bound::MinContains, old.min_contains.as_ref(), new.min_contains.as_ref());
        }
        Ok(())
    }

    /// Compares `items`. If one side is a tuple, the finding refers to its whole array instead.
    fn all_items(&mut self, old_side: Side, old: &ArrayNode, new_side: Side, new: &ArrayNode) -> Result<(), Stop> {
        let outer = self.subjects;
        let (before, after) = (old_side.maybe(old.all_items), new_side.maybe(new.all_items));
        let rule = match (before, after) {
            (None, None) => return Ok(()),
            (Some(before), Some(after)) => return self.compare(before, after),
            (None, Some(_)) => Rule::SchemaAdded,
            (Some(_), None) => Rule::SchemaRemoved,
        };
        let listed = |array: &ArrayNode, whole: Option<At>| whole.filter(|_| array.items.is_some());
        self.subjects = (before.or(listed(old, outer.0)), after.or(listed(new, outer.1)));
        self.add(rule);
        self.subjects = outer;
        Ok(())
    }

    /// Compares tuple items by position, and surplus items with the other side's content model.
    fn tuples(&mut self, old_side: Side, old: &ArrayNode, new_side: Side, new: &ArrayNode) -> Result<(), Stop> {
        let items = |array: &ArrayNode, at: usize| array.items.as_ref().and_then(|items| items.get(at).copied());
        let length = |array: &ArrayNode| array.items.as_ref().map_or(0, Vec::len);
        self.budget.work(length(old) + length(new));
        for at in 0..length(old).max(length(new)) {
            let (before, after) = (old_side.maybe(items(old, at)), new_side.maybe(items(new, at)));
            self.within(Segment::Of("items", at), |checker| match (before, after) {
                (Some(before), Some(after)) => checker.compare(before, after),
                (Some(before), None) => checker.item_removed(before, new_side, new),
                (None, Some(after)) => checker.item_added(old_side, old, after),
                (None, None) => Ok(()),
            })?;
        }
        Ok(())
    }

    fn item_removed(&mut self, before: At, new_side: Side, new: &ArrayNode) -> Result<(), Stop> {
        let outer = std::mem::replace(&mut self.subjects, (Some(before), None));
        let rule = match self.cover(new) {
            _ if self.is_open(new) => Rule::Listed(Part::Item, Listing::RemovedFromOpen),
            Some(cover) => {
                let start = self.findings.mark();
                self.compare(before, new_side.at(cover))?;
                self.subjects.1 = Some(new_side.at(cover));
                match self.is_compatible_since(start) {
                    true => Rule::Listed(Part::Item, Listing::RemovedIsCovered),
                    false => Rule::Listed(Part::Item, Listing::RemovedNotCovered),
                }
            }
            None if matches!(self.node(before).kind, Kind::False) => {
                Rule::Listed(Part::Item, Listing::NothingRemovedFromClosed)
            }
            None => Rule::Listed(Part::Item, Listing::RemovedFromClosed),
        };
        self.add(rule);
        self.subjects = outer;
        Ok(())
    }

    fn item_added(&mut self, old_side: Side, old: &ArrayNode, after: At) -> Result<(), Stop> {
        let outer = std::mem::replace(&mut self.subjects, (None, Some(after)));
        let rule = match self.cover(old) {
            _ if self.is_open(old) && matches!(self.node(after).kind, Kind::Empty | Kind::True) => {
                Rule::Listed(Part::Item, Listing::AnythingAddedToOpen)
            }
            _ if self.is_open(old) => {
                self.subjects.0 = old_side.maybe(old.all_items);
                Rule::Listed(Part::Item, Listing::AddedToOpen)
            }
            Some(cover) => {
                let start = self.findings.mark();
                self.compare(old_side.at(cover), after)?;
                self.subjects.0 = Some(old_side.at(cover));
                match self.is_compatible_since(start) {
                    true => Rule::Listed(Part::Item, Listing::AddedIsCovered),
                    false => Rule::Listed(Part::Item, Listing::AddedNotCovered),
                }
            }
            None => Rule::Listed(Part::Item, Listing::AddedToClosed),
        };
        self.add(rule);
        self.subjects = outer;
        Ok(())
    }

    fn is_open(&self, array: &ArrayNode) -> bool {
        array.permits_additional && self.cover(array).is_none()
    }

    /// The schema for items beyond the tuple.
    fn cover(&self, array: &ArrayNode) -> Option<NodeId> {
        array.additional.or(array.unevaluated.filter(|_| self.rules.compares_unevaluated))
    }
}
