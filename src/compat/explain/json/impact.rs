//! Determines whether a rejected difference affects any data. Some are false positives.

use super::subsumption::{Subsumption, accepts_limits, accepts_multiples};
use crate::compat::check::json::findings::RawFinding;
use crate::compat::check::json::node::{At, Side};
use crate::compat::model::impact::Impact;
use crate::compat::model::rule::json::{Bound, Listing, Opening, Part, Rest, Rule};
use crate::schema::json::{ArrayNode, Kind, NodeId, Number, NumberNode, Property, Schema};

pub fn impact(found: &RawFinding, reader: &Schema, writer: &Schema, subsumption: &mut Subsumption<'_>) -> Impact {
    let kind = |at: At| match at.side {
        Side::Reader => &reader.node(at.id).kind,
        Side::Writer => &writer.node(at.id).kind,
    };
    let (new, old) = (found.new.map(kind), found.old.map(kind));
    let is_harmless = match found.rule {
        Rule::Bound(bound, _) => new.zip(old).is_some_and(|(new, old)| !limits(bound, new, old)),
        Rule::MultipleOfChanged => new.zip(old).is_some_and(|(new, old)| !limits(Bound::MultipleOf, new, old)),
        Rule::Listed(Part::Property, Listing::RemovedFromClosed) => new.is_some_and(is_closed_by_patterns),
        Rule::Rest(of, opening) => match new.zip(old) {
            Some((new, old)) if is_closed(old, writer) => return impact_of_closing(new, old),
            Some((new, old)) if opening == Opening::Narrowed => {
                let at = |side: Side, id: Option<NodeId>| id.map(|id| side.at(id));
                let (new, old) = (at(Side::Reader, rest(of, new)), at(Side::Writer, rest_or_all(of, old)));
                return harm_of_whole(new, old, subsumption, reader, writer);
            }
            _ => false,
        },
        Rule::SchemaAdded => match (found.new, old) {
            (Some(all), Some(Kind::Array(listed))) => return impact_on_tuple(all, listed, subsumption),
            (all, _) => return harm_of_whole(all, None, subsumption, reader, writer),
        },
        Rule::InvalidReference => return Impact::Possible,
        // The registry rejects `{}` only if the property becomes required.
        Rule::RequiredAddedToOpen if matches!(new, Some(Kind::Empty | Kind::True)) => return Impact::Certain,
        Rule::RequiredWithDefaultAddedToOpen if matches!(new, Some(Kind::Empty)) => return Impact::Possible,
        Rule::SchemaRemoved
        | Rule::TypeExtended
        | Rule::TypeNarrowed
        | Rule::TypeChanged
        | Rule::Listed(_, Listing::AnythingAddedToOpen | Listing::AddedToOpen)
        | Rule::Listed(_, Listing::AddedNotCovered | Listing::RemovedNotCovered)
        | Rule::OptionalAddedToOpen
        | Rule::RequiredAddedToOpen
        | Rule::RequiredWithDefaultAddedToOpen
        | Rule::EnumExtended
        | Rule::EnumNarrowed
        | Rule::EnumChanged
        | Rule::CombinationExtended
        | Rule::CombinationChanged
        | Rule::BranchesChanged
        | Rule::ProductExtended
        | Rule::ProductNarrowed
        | Rule::SumExtended
        | Rule::SumNarrowed
        | Rule::NotExtended
        | Rule::NotNarrowed => return harm_of_whole(found.new, found.old, subsumption, reader, writer),
        Rule::IdChanged
        | Rule::TitleChanged
        | Rule::DescriptionChanged
        | Rule::DefaultChanged
        | Rule::PatternAdded
        | Rule::PatternRemoved
        | Rule::PatternChanged
        | Rule::RequiredAdded
        | Rule::RequiredWithDefaultAdded
        | Rule::RequiredRemoved
        | Rule::NeededAdded
        | Rule::NeededRemoved
        | Rule::NeededExtended
        | Rule::NeededNarrowed
        | Rule::NeededChanged
        | Rule::DependencyAdded
        | Rule::DependencyRemoved
        | Rule::Listed(..)
        | Rule::RequiredAddedToUnopen
        | Rule::RequiredWithDefaultAddedToUnopen
        | Rule::UniqueItemsAdded
        | Rule::UniqueItemsRemoved => false,
    };
    match () {
        () if is_harmless => Impact::None,
        () if old.is_some_and(|old| may_say_as_much(found.rule, old)) => Impact::Possible,
        () => Impact::Certain,
    }
}

/// Whether another keyword may already imply a new limit.
fn may_say_as_much(rule: Rule, old: &Kind) -> bool {
    match (rule, old) {
        (Rule::Bound(Bound::MinLength | Bound::MaxLength, _), Kind::String(old)) => {
            old.pattern.is_some() || old.format.is_some()
        }
        (Rule::PatternAdded, Kind::String(old)) => old.max_length.is_some() || old.format.is_some(),
        (Rule::Bound(Bound::MinItems, _), Kind::Array(old)) => old.contains.is_some(),
        (Rule::Bound(Bound::MaxItems, _), Kind::Array(old)) => old.unique_items,
        (Rule::UniqueItemsAdded, Kind::Array(old)) => old.max_items.is_some_and(|most| most < 2),
        (Rule::Bound(Bound::MinProperties, _), Kind::Object(old)) => !old.property_dependencies.is_empty(),
        (Rule::Bound(Bound::MaxProperties, _), Kind::Object(old)) => old.property_names.is_some(),
        _ => false,
    }
}

/// Whether an object allows undeclared properties, and the registry considers it closed only because it has
/// `patternProperties`.
fn is_closed_by_patterns(kind: &Kind) -> bool {
    let Kind::Object(object) = kind else { return false };
    object.permits_additional && object.additional.is_none() && object.unevaluated.is_none()
}

/// Whether the old schema forbids all undeclared properties or items, by any keyword.
fn is_closed(old: &Kind, writer: &Schema) -> bool {
    let refuses = |rest: Option<NodeId>| rest.is_some_and(|rest| matches!(writer.node(rest).kind, Kind::False));
    match old {
        Kind::Object(old) => !old.permits_additional || refuses(old.unevaluated),
        Kind::Array(old) => most_listed(old).is_some() || refuses(old.unevaluated),
        _ => false,
    }
}

/// The maximum length of a closed tuple.
fn most_listed(array: &ArrayNode) -> Option<usize> {
    array.items.as_ref().filter(|_| !array.permits_additional).map(Vec::len)
}

/// Returns the impact of forbidding undeclared members that were already forbidden. It is harmless if all declarations
/// remain.
fn impact_of_closing(new: &Kind, old: &Kind) -> Impact {
    let is_harmless = match (new, old) {
        (Kind::Object(new), Kind::Object(old)) => {
            let is_listed = |one: &Property| new.property(&one.name, one.hash).is_some();
            !old.permits_additional && old.patterns.is_empty() && old.properties.iter().all(is_listed)
        }
        (Kind::Array(new), Kind::Array(old)) => {
            most_listed(old).is_some_and(|most| most <= new.items.as_ref().map_or(0, Vec::len))
        }
        _ => false,
    };
    if is_harmless { Impact::None } else { Impact::Possible }
}

/// The impact of replacing a tuple with one schema for all items.
fn impact_on_tuple(all: At, old: &ArrayNode, subsumption: &mut Subsumption<'_>) -> Impact {
    let (listed, rest) = (old.items.as_deref().unwrap_or_default(), old.additional.or(old.unevaluated));
    let has_room = old.max_items.is_none_or(|most| usize::try_from(most).is_ok_and(|most| most > listed.len()));
    if subsumption.accepts_anything(all) {
        return Impact::None;
    }
    if old.permits_additional && rest.is_none() && has_room {
        return Impact::Certain;
    }
    let mut items = listed.iter().chain(&rest).map(|id| Side::Writer.at(*id));
    match items.find(|item| !subsumption.accepts(all, *item)) {
        None => Impact::None,
        Some(item) if subsumption.loses(all, item) => Impact::Certain,
        Some(_) => Impact::Possible,
    }
}

fn harm_of_whole(
    new: Option<At>,
    old: Option<At>,
    subsumption: &mut Subsumption<'_>,
    reader: &Schema,
    writer: &Schema,
) -> Impact {
    let Some(new) = new else { return Impact::Certain };
    // The old schema allowed any value here.
    let Some(old) = old else {
        return if subsumption.accepts_anything(new) { Impact::None } else { Impact::Certain };
    };
    // If the loader split a branch, the model differs from the real schema and cannot prove harmlessness.
    let is_whole = !reader.has_split_branches() && !writer.has_split_branches();
    match () {
        () if is_whole && subsumption.accepts(new, old) => Impact::None,
        () if subsumption.loses(new, old) => Impact::Certain,
        () => Impact::Possible,
    }
}

/// Whether a limit rejects any value that the old subschema allows.
fn limits(bound: Bound, new: &Kind, old: &Kind) -> bool {
    match (bound, new, old) {
        (Bound::MinLength, Kind::String(new), _) => new.min_length > Some(0),
        (Bound::MinItems, Kind::Array(new), _) => new.min_items > Some(0),
        (Bound::MinProperties, Kind::Object(new), Kind::Object(old)) => {
            new.min_properties > i32::try_from(old.required.len()).ok()
        }
        (Bound::MaxProperties, Kind::Object(new), Kind::Object(old)) => {
            let is_open = old.permits_additional || !old.patterns.is_empty();
            is_open || new.max_properties < i32::try_from(old.properties.len()).ok()
        }
        (Bound::MaxItems, Kind::Array(new), Kind::Array(old)) => {
            most_listed(old).is_none_or(|most| new.max_items < i32::try_from(most).ok())
        }
        (Bound::MultipleOf, Kind::Number(new), Kind::Number(old)) => !accepts_multiples(new, old),
        (
            Bound::Minimum | Bound::Maximum | Bound::ExclusiveMinimum | Bound::ExclusiveMaximum,
            Kind::Number(new),
            Kind::Number(old),
        ) => {
            let only = |of: Bound, limit: &Option<Number>| limit.clone().filter(|_| bound == of);
            let limited = NumberNode {
                minimum: only(Bound::Minimum, &new.minimum),
                maximum: only(Bound::Maximum, &new.maximum),
                exclusive_minimum: only(Bound::ExclusiveMinimum, &new.exclusive_minimum),
                exclusive_maximum: only(Bound::ExclusiveMaximum, &new.exclusive_maximum),
                ..NumberNode::default()
            };
            !accepts_limits(&limited, old)
        }
        _ => true,
    }
}

/// The schema for undeclared properties or items.
pub fn rest(rest: Rest, of: &Kind) -> Option<NodeId> {
    match (rest, of) {
        (Rest::AdditionalProperties, Kind::Object(object)) => object.additional,
        (Rest::UnevaluatedProperties, Kind::Object(object)) => object.unevaluated,
        (Rest::AdditionalItems, Kind::Array(array)) => array.additional,
        (Rest::UnevaluatedItems, Kind::Array(array)) => array.unevaluated,
        (_, _) => None,
    }
}

/// Like [`rest`], but for an array that is not a tuple, returns its `items` schema.
pub fn rest_or_all(of: Rest, kind: &Kind) -> Option<NodeId> {
    let all = match (of, kind) {
        (Rest::AdditionalItems, Kind::Array(array)) => array.all_items,
        _ => None,
    };
    rest(of, kind).or(all)
}
