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
        let (a, b) = (old_side.maybe(self.unevaluated_items(old)), new_side.maybe(self.unevaluated_items(new)));
        self.unevaluated(Rest::UnevaluatedItems, a, b)?;
        let (before, after) = (self.newer_keywords(old), self.newer_keywords(new));
        let has_more = |array: &ArrayNode| array.unevaluated.is_some() || array.contains.is_some();
        self.took_shortcut |= before.is_none() && has_more(old) || after.is_none() && has_more(new);
        self.bound(Bound::MaxItems, old.max_items, new.max_items);
        self.bound(Bound::MinItems, old.min_items, new.min_items);
        match (old.unique_items, new.unique_items) {
            (false, true) => self.add_at("uniqueItems", Rule::UniqueItemsAdded),
            (true, false) => self.add_at("uniqueItems", Rule::UniqueItemsRemoved),
            _ => {}
        }
        let [most_before, most] = [before, after].map(|array| array?.max_contains.as_ref());
        self.limit(Bound::MaxContains, most_before, most);
        let [least_before, least] = [before, after].map(|array| array?.min_contains.as_ref());
        self.limit(Bound::MinContains, least_before, least);
        Ok(())
    }

    /// The array, if the registry sees its `unevaluatedItems`, `minContains` and `maxContains`.
    fn newer_keywords<'a>(&self, array: &'a ArrayNode) -> Option<&'a ArrayNode> {
        self.sees_newer_keywords(array.hides_newer_keywords).then_some(array)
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
        let rule = match self.cover(new_side, new) {
            _ if self.is_open(new_side, new) => Rule::Listed(Part::Item, Listing::RemovedFromOpen),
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
        let rule = match self.cover(old_side, old) {
            _ if self.is_open(old_side, old) && matches!(self.node(after).kind, Kind::Empty | Kind::True) => {
                Rule::Listed(Part::Item, Listing::AnythingAddedToOpen)
            }
            _ if self.is_open(old_side, old) => {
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

    fn is_open(&self, side: Side, array: &ArrayNode) -> bool {
        let is_free = |id| matches!(self.node(side.at(id)).kind, Kind::Empty | Kind::True);
        array.permits_additional && array.additional.is_none() && self.unevaluated_items(array).is_none_or(is_free)
    }

    /// The schema for items beyond the tuple, unless the array is closed.
    fn cover(&self, side: Side, array: &ArrayNode) -> Option<NodeId> {
        let covers = |id: &NodeId| array.permits_additional && !matches!(self.node(side.at(*id)).kind, Kind::False);
        array.additional.or_else(|| self.unevaluated_items(array).filter(covers))
    }

    fn unevaluated_items(&self, array: &ArrayNode) -> Option<NodeId> {
        self.newer_keywords(array)?.unevaluated
    }
}
