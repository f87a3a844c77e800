//! Compares objects: required, declared and additional properties, dependencies and counts.

use std::cell::LazyCell;
use std::collections::HashSet;

use super::checker::Checker;
use super::node::{At, Side, Stop};
use super::order::{self, Key};
use crate::compat::model::finding::Failure;
use crate::compat::model::rule::json::{Bound, Listing, Part, Rest, Rule};
use crate::schema::java_hash_order;
use crate::schema::json::{Kind, NodeId, ObjectNode, Property, Text};

/// An object's rule for one undeclared property.
enum Model {
    Open,
    /// The property is not allowed.
    Closed,
    Covered(NodeId),
}

/// The cost of looking up and ordering one property, in units of the work budget.
const WORK_OF_PROPERTY: usize = 4;

impl<'s> Checker<'s> {
    /// Reproduces Confluent's ObjectSchemaDiff.
    pub fn objects(
        &mut self,
        old_side: Side,
        old: &'s ObjectNode,
        new_side: Side,
        new: &'s ObjectNode,
    ) -> Result<(), Stop> {
        let size = |object: &ObjectNode| object.properties.len().max(object.required.len());
        self.budget.work((size(old) + size(new)) * WORK_OF_PROPERTY);
        self.within("required", |checker| checker.required(new_side, old, new));
        self.within("properties", |checker| checker.properties(old_side, old, new_side, new))?;
        self.within("dependencies", |checker| checker.dependencies(old_side, old, new_side, new))?;
        let (a, b) = (old_side.maybe(old.additional), new_side.maybe(new.additional));
        self.rest(Rest::AdditionalProperties, (old.permits_additional, a), (new.permits_additional, b))?;
        let (a, b) = (self.unevaluated_properties(old), self.unevaluated_properties(new));
        self.unevaluated(Rest::UnevaluatedProperties, old_side.maybe(a), new_side.maybe(b))?;
        self.took_shortcut |= (a, b) != (old.unevaluated, new.unevaluated);
        self.bound(Bound::MaxProperties, old.max_properties, new.max_properties);
        self.bound(Bound::MinProperties, old.min_properties, new.min_properties);
        Ok(())
    }

    /// The schema of `unevaluatedProperties`, if the registry sees it.
    fn unevaluated_properties(&self, object: &ObjectNode) -> Option<NodeId> {
        if self.sees_newer_keywords(object.hides_newer_keywords) { object.unevaluated } else { None }
    }

    /// Compares `required`, except for the properties that only the new side declares.
    fn required(&mut self, new_side: Side, old: &'s ObjectNode, new: &'s ObjectNode) {
        for before in &old.properties {
            let Some(after) = new.property(&before.name, before.hash) else { continue };
            let rule = match (before.required, after.required) {
                (true, false) => Rule::RequiredRemoved,
                (false, true) if self.has_default(new_side, after) => Rule::RequiredWithDefaultAdded,
                (false, true) => Rule::RequiredAdded,
                _ => continue,
            };
            self.add_at(&before.name, rule);
        }
        if self.rules.compares_all_required && old.required != new.required {
            self.required_undeclared(old, new);
        }
    }

    /// Compares `required` for the names that the new side does not declare.
    fn required_undeclared(&mut self, old: &'s ObjectNode, new: &'s ObjectNode) {
        for (one, other, rule) in [(old, new, Rule::RequiredRemoved), (new, old, Rule::RequiredAdded)] {
            let mut known: HashSet<&Text> = other.required.iter().collect();
            for name in &one.required {
                if known.insert(name) && new.property(name, java_hash_order::hash(name)).is_none() {
                    self.add_at(name, rule);
                }
            }
        }
    }

    fn has_default(&self, side: Side, property: &Property) -> bool {
        self.schema(side).node(property.schema).has_default()
    }

    fn properties(
        &mut self,
        old_side: Side,
        old: &'s ObjectNode,
        new_side: Side,
        new: &'s ObjectNode,
    ) -> Result<(), Stop> {
        let required_before: LazyCell<HashSet<&Text>, _> = LazyCell::new(|| old.required.iter().collect());
        for key in order::properties(old, new) {
            match key {
                Key::Old(before) => self.within(&*before.name, |checker| {
                    checker.property_removed(old_side.at(before.schema), before, new_side, new)
                })?,
                Key::New(after) => self.within(&*after.name, |checker| {
                    let becomes_required = after.required && !required_before.contains(&after.name);
                    checker.property_added(old_side, old, new_side.at(after.schema), after, becomes_required)
                })?,
                Key::Both(before, after) => self.within(&*before.name, |checker| {
                    checker.compare(old_side.at(before.schema), new_side.at(after.schema))
                })?,
            }
        }
        Ok(())
    }

    /// Classifies a removed property by the new content model.
    fn property_removed(
        &mut self,
        old: At,
        before: &'s Property,
        new_side: Side,
        new: &'s ObjectNode,
    ) -> Result<(), Stop> {
        let outer = std::mem::replace(&mut self.subjects, (Some(old), None));
        let rule = match self.model(new_side, new, &before.name)? {
            Model::Open => Rule::Listed(Part::Property, Listing::RemovedFromOpen),
            Model::Covered(cover) => {
                self.subjects.1 = Some(new_side.at(cover));
                let start = self.findings.mark();
                self.compare(old, new_side.at(cover))?;
                match self.is_compatible_since(start) {
                    true => Rule::Listed(Part::Property, Listing::RemovedIsCovered),
                    false => Rule::Listed(Part::Property, Listing::RemovedNotCovered),
                }
            }
            Model::Closed if matches!(self.node(old).kind, Kind::False) => {
                Rule::Listed(Part::Property, Listing::NothingRemovedFromClosed)
            }
            Model::Closed => {
                // The new schema lacks the property, so attach the finding to its enclosing object.
                self.subjects.1 = outer.1;
                Rule::Listed(Part::Property, Listing::RemovedFromClosed)
            }
        };
        self.add(rule);
        self.subjects = outer;
        Ok(())
    }

    /// Classifies an added property by the old content model.
    fn property_added(
        &mut self,
        old_side: Side,
        old: &'s ObjectNode,
        new: At,
        after: &'s Property,
        becomes_required: bool,
    ) -> Result<(), Stop> {
        let outer = std::mem::replace(&mut self.subjects, (None, Some(new)));
        let has_default = self.node(new).has_default();
        let is_anything = matches!(self.node(new).kind, Kind::Empty | Kind::True);
        match self.model(old_side, old, &after.name)? {
            Model::Open if is_anything && !(becomes_required && self.rules.compares_all_required) => {
                self.add(Rule::Listed(Part::Property, Listing::AnythingAddedToOpen));
            }
            Model::Open if !self.rules.splits_added_properties => {
                self.add(Rule::Listed(Part::Property, Listing::AddedToOpen))
            }
            Model::Open => self.add(match (after.required, has_default) {
                (true, true) => Rule::RequiredWithDefaultAddedToOpen,
                (true, false) => Rule::RequiredAddedToOpen,
                (false, _) => Rule::OptionalAddedToOpen,
            }),
            model => {
                if let Model::Covered(cover) = model {
                    let start = self.findings.mark();
                    self.compare(old_side.at(cover), new)?;
                    self.subjects.0 = Some(old_side.at(cover));
                    self.add(match self.is_compatible_since(start) {
                        true => Rule::Listed(Part::Property, Listing::AddedIsCovered),
                        false => Rule::Listed(Part::Property, Listing::AddedNotCovered),
                    });
                    self.subjects.0 = None;
                }
                self.add(match (after.required, has_default) {
                    (true, true) => Rule::RequiredWithDefaultAddedToUnopen,
                    (true, false) => Rule::RequiredAddedToUnopen,
                    (false, _) => Rule::Listed(Part::Property, Listing::AddedToClosed),
                });
            }
        }
        self.subjects = outer;
        Ok(())
    }

    /// Detects DEPENDENCY_ARRAY_* and DEPENDENCY_SCHEMA_*.
    fn dependencies(
        &mut self,
        old_side: Side,
        old: &'s ObjectNode,
        new_side: Side,
        new: &'s ObjectNode,
    ) -> Result<(), Stop> {
        let names = |object: &ObjectNode| -> usize {
            object.property_dependencies.iter().map(|(_, names)| names.len() + 1).sum::<usize>()
                + object.schema_dependencies.len()
        };
        self.budget.work((names(old) + names(new)) * WORK_OF_PROPERTY);
        for key in order::named(&old.property_dependencies, &new.property_dependencies) {
            let (name, rule) = match key {
                Key::Old((name, _)) => (name, Rule::NeededRemoved),
                Key::New((name, _)) => (name, Rule::NeededAdded),
                Key::Both((_, before), (_, after)) if before == after => continue,
                Key::Both((name, before), (_, after)) if holds(after, before) => (name, Rule::NeededExtended),
                Key::Both((name, before), (_, after)) if holds(before, after) => (name, Rule::NeededNarrowed),
                Key::Both((name, _), _) => (name, Rule::NeededChanged),
            };
            self.add_at(name, rule);
        }
        for key in order::named(&old.schema_dependencies, &new.schema_dependencies) {
            match key {
                Key::Old((name, _)) => self.add_at(name, Rule::DependencyRemoved),
                Key::New((name, _)) => self.add_at(name, Rule::DependencyAdded),
                Key::Both((name, before), (_, after)) => {
                    self.within(&**name, |checker| checker.compare(old_side.at(*before), new_side.at(*after)))?;
                }
            }
        }
        Ok(())
    }

    /// Returns how an object treats an undeclared property. The registry considers it open only if it has no
    /// `patternProperties` at all.
    fn model(&mut self, side: Side, object: &'s ObjectNode, name: &str) -> Result<Model, Failure> {
        let is_open = object.patterns.is_empty() && object.additional.is_none() && object.permits_additional;
        let unevaluated = self.unevaluated_properties(object);
        let unevaluated = unevaluated.map(|id| (id, &self.schema(side).node(id).kind));
        if is_open && matches!(unevaluated, None | Some((_, Kind::Empty | Kind::True))) {
            return Ok(Model::Open);
        }
        for (pattern, schema) in &object.patterns {
            let (found, work) = self.patterns.search(pattern, name);
            self.budget.work(work);
            match found {
                Some(true) => return Ok(Model::Covered(*schema)),
                Some(false) => {}
                None => {
                    return Err(Failure::Unsupported(format!(
                        "the pattern {pattern} is not supported by the operator"
                    )));
                }
            }
            if self.budget.work == 0 {
                return Err(Failure::Unsupported("matching these patterns takes too long".to_owned()));
            }
        }
        Ok(match (object.additional, unevaluated) {
            (Some(cover), _) => Model::Covered(cover),
            (None, Some((cover, kind)))
                if object.permits_additional && !matches!(kind, Kind::False | Kind::Empty | Kind::True) =>
            {
                Model::Covered(cover)
            }
            _ => Model::Closed,
        })
    }
}

/// Whether one sorted list contains another.
fn holds(set: &[Text], part: &[Text]) -> bool {
    part.iter().all(|name| set.binary_search(name).is_ok())
}
