//! The rules of the content model: properties and items that only one side declares, and the keywords for undeclared
//! ones.

use super::Verdict::{self, Breaks, BreaksUnlessLenient, Harmless};

/// A declared member of an object or tuple.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    Property,
    Item,
}

/// A property or item that only one side declares, classified by how the other side treats undeclared ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Listing {
    /// A property or item with the schema `{}` was added where undeclared ones were allowed.
    AnythingAddedToOpen,
    AddedToOpen,
    AddedToClosed,
    AddedIsCovered,
    AddedNotCovered,
    /// A property or item with the schema `false` was removed where undeclared ones are forbidden.
    NothingRemovedFromClosed,
    RemovedFromClosed,
    RemovedFromOpen,
    RemovedIsCovered,
    RemovedNotCovered,
}

/// A keyword for undeclared properties or items, such as `additionalProperties`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rest {
    AdditionalProperties,
    UnevaluatedProperties,
    AdditionalItems,
    UnevaluatedItems,
}

/// How a keyword such as `additionalProperties` changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Opening {
    /// Undeclared members became allowed.
    Added,
    Removed,
    /// Undeclared members no longer have a schema.
    Extended,
    Narrowed,
}

impl Listing {
    #[rustfmt::skip]
    pub(super) fn of_property(self) -> (&'static str, Verdict) {
        match self {
            Listing::AnythingAddedToOpen => ("PROPERTY_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL", Harmless),
            Listing::AddedToOpen => ("PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", Breaks),
            Listing::AddedToClosed => ("OPTIONAL_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL", Harmless),
            Listing::AddedIsCovered => ("PROPERTY_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", Harmless),
            Listing::AddedNotCovered => {
                ("PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", BreaksUnlessLenient)
            }
            Listing::NothingRemovedFromClosed => ("PROPERTY_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL", Harmless),
            Listing::RemovedFromClosed => ("PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL", BreaksUnlessLenient),
            Listing::RemovedFromOpen => ("PROPERTY_REMOVED_FROM_OPEN_CONTENT_MODEL", Harmless),
            Listing::RemovedIsCovered => ("PROPERTY_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", Harmless),
            Listing::RemovedNotCovered => {
                ("PROPERTY_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", BreaksUnlessLenient)
            }
        }
    }

    pub(super) fn of_item(self) -> (&'static str, Verdict) {
        match self {
            Listing::AnythingAddedToOpen => ("ITEM_WITH_EMPTY_SCHEMA_ADDED_TO_OPEN_CONTENT_MODEL", Harmless),
            Listing::AddedToOpen => ("ITEM_ADDED_TO_OPEN_CONTENT_MODEL", Breaks),
            Listing::AddedToClosed => ("ITEM_ADDED_TO_CLOSED_CONTENT_MODEL", Harmless),
            Listing::AddedIsCovered => ("ITEM_ADDED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", Harmless),
            Listing::AddedNotCovered => ("ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", Breaks),
            Listing::NothingRemovedFromClosed => ("ITEM_WITH_FALSE_REMOVED_FROM_CLOSED_CONTENT_MODEL", Harmless),
            Listing::RemovedFromClosed => ("ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL", Breaks),
            Listing::RemovedFromOpen => ("ITEM_REMOVED_FROM_OPEN_CONTENT_MODEL", Harmless),
            Listing::RemovedIsCovered => ("ITEM_REMOVED_IS_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", Harmless),
            Listing::RemovedNotCovered => ("ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL", Breaks),
        }
    }
}

impl Rest {
    /// The keyword as it is written in a schema.
    pub fn keyword(self) -> &'static str {
        self.row().0
    }

    /// The kind of member that it applies to.
    pub fn part(self) -> Part {
        match self {
            Rest::AdditionalProperties | Rest::UnevaluatedProperties => Part::Property,
            Rest::AdditionalItems | Rest::UnevaluatedItems => Part::Item,
        }
    }

    pub(super) fn name(self, opening: Opening) -> &'static str {
        let (_, [added, removed, extended, narrowed]) = self.row();
        match opening {
            Opening::Added => added,
            Opening::Removed => removed,
            Opening::Extended => extended,
            Opening::Narrowed => narrowed,
        }
    }

    /// The keyword, and what the registry calls its changes: added, removed, extended, narrowed.
    #[rustfmt::skip]
    fn row(self) -> (&'static str, [&'static str; 4]) {
        match self {
            Rest::AdditionalProperties => ("additionalProperties",
                ["ADDITIONAL_PROPERTIES_ADDED", "ADDITIONAL_PROPERTIES_REMOVED", "ADDITIONAL_PROPERTIES_EXTENDED", "ADDITIONAL_PROPERTIES_NARROWED"]),
            Rest::UnevaluatedProperties => ("unevaluatedProperties",
                ["UNEVALUATED_PROPERTIES_ADDED", "UNEVALUATED_PROPERTIES_REMOVED", "UNEVALUATED_PROPERTIES_EXTENDED", "UNEVALUATED_PROPERTIES_NARROWED"]),
            Rest::AdditionalItems => ("additionalItems",
                ["ADDITIONAL_ITEMS_ADDED", "ADDITIONAL_ITEMS_REMOVED", "ADDITIONAL_ITEMS_EXTENDED", "ADDITIONAL_ITEMS_NARROWED"]),
            Rest::UnevaluatedItems => ("unevaluatedItems",
                ["UNEVALUATED_ITEMS_ADDED", "UNEVALUATED_ITEMS_REMOVED", "UNEVALUATED_ITEMS_EXTENDED", "UNEVALUATED_ITEMS_NARROWED"]),
        }
    }
}

impl Opening {
    pub(super) fn verdict(self, part: Part) -> Verdict {
        match (self, part) {
            (Opening::Added | Opening::Extended, _) => Harmless,
            (Opening::Removed | Opening::Narrowed, Part::Property) => BreaksUnlessLenient,
            (Opening::Removed | Opening::Narrowed, Part::Item) => Breaks,
        }
    }
}
