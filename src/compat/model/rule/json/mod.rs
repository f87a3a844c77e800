//! Confluent's JSON Schema difference types. Match on them exhaustively, so that a new rule cannot be missed.

mod bound;
pub mod content_model;

use crate::compat::model::profile::Policy;
use Verdict::{Breaks, BreaksUnlessLenient, Harmless};

pub use bound::{Bound, Change};
pub use content_model::{Listing, Opening, Part, Rest};

/// A difference type of Confluent's JSON Schema checker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    IdChanged,
    TitleChanged,
    DescriptionChanged,
    DefaultChanged,
    /// Only the reader has a schema for all items.
    SchemaAdded,
    SchemaRemoved,
    /// An integer became a number.
    TypeExtended,
    TypeNarrowed,
    /// The type changed, or a plain schema and an allOf, anyOf or oneOf are incompatible.
    TypeChanged,
    Bound(Bound, Change),
    /// Neither `multipleOf` is a multiple of the other.
    MultipleOfChanged,
    PatternAdded,
    PatternRemoved,
    PatternChanged,
    /// A property became required that both sides declare, or that the reader does not.
    RequiredAdded,
    RequiredWithDefaultAdded,
    RequiredRemoved,
    /// A property now requires other properties (`dependentRequired`).
    NeededAdded,
    NeededRemoved,
    NeededExtended,
    NeededNarrowed,
    NeededChanged,
    /// A property now has a dependent schema (`dependentSchemas`).
    DependencyAdded,
    DependencyRemoved,
    /// Only one side declares a property or a tuple item.
    Listed(Part, Listing),
    /// An optional property was added to an open content model. Only newer releases distinguish optional from required.
    OptionalAddedToOpen,
    RequiredAddedToOpen,
    RequiredWithDefaultAddedToOpen,
    RequiredAddedToUnopen,
    RequiredWithDefaultAddedToUnopen,
    Rest(Rest, Opening),
    UniqueItemsAdded,
    UniqueItemsRemoved,
    /// An `enum` or `const` allows more values.
    EnumExtended,
    EnumNarrowed,
    EnumChanged,
    /// The combinator became a more permissive one, such as oneOf to anyOf.
    CombinationExtended,
    CombinationChanged,
    /// The old and new branches cannot be matched.
    BranchesChanged,
    /// An allOf gained branches.
    ProductExtended,
    ProductNarrowed,
    /// An anyOf or oneOf gained branches.
    SumExtended,
    SumNarrowed,
    /// The subschema of `not` forbids more values.
    NotExtended,
    NotNarrowed,
    /// A `$ref` leads only to `$ref`s, in a cycle.
    InvalidReference,
}

/// The registry's verdict on a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Breaks,
    BreaksUnlessLenient,
    Harmless,
}

impl Rule {
    /// The rule's name as the registry writes it.
    pub fn name(self) -> &'static str {
        self.row().0
    }

    /// Whether the registry rejects it under a policy.
    pub fn breaks(self, policy: Policy) -> bool {
        match self.row().1 {
            Breaks => true,
            BreaksUnlessLenient => policy == Policy::Strict,
            Harmless => false,
        }
    }

    #[rustfmt::skip]
    fn row(self) -> (&'static str, Verdict) {
        match self {
            Rule::IdChanged => ("ID_CHANGED", Harmless),
            Rule::TitleChanged => ("TITLE_CHANGED", Harmless),
            Rule::DescriptionChanged => ("DESCRIPTION_CHANGED", Harmless),
            Rule::DefaultChanged => ("DEFAULT_CHANGED", Harmless),
            Rule::SchemaAdded => ("SCHEMA_ADDED", Breaks),
            Rule::SchemaRemoved => ("SCHEMA_REMOVED", Harmless),
            Rule::TypeExtended => ("TYPE_EXTENDED", Harmless),
            Rule::TypeNarrowed => ("TYPE_NARROWED", Breaks),
            Rule::TypeChanged => ("TYPE_CHANGED", Breaks),
            Rule::Bound(bound, change) => (bound.name(change), change.verdict()),
            Rule::MultipleOfChanged => ("MULTIPLE_OF_CHANGED", Breaks),
            Rule::PatternAdded => ("PATTERN_ADDED", Breaks),
            Rule::PatternRemoved => ("PATTERN_REMOVED", Harmless),
            Rule::PatternChanged => ("PATTERN_CHANGED", Breaks),
            Rule::InvalidReference => ("INVALID_REFERENCE", Breaks),
            Rule::RequiredAdded => ("REQUIRED_ATTRIBUTE_ADDED", Breaks),
            Rule::RequiredWithDefaultAdded => ("REQUIRED_ATTRIBUTE_WITH_DEFAULT_ADDED", Harmless),
            Rule::RequiredRemoved => ("REQUIRED_ATTRIBUTE_REMOVED", Harmless),
            Rule::NeededAdded => ("DEPENDENCY_ARRAY_ADDED", Breaks),
            Rule::NeededRemoved => ("DEPENDENCY_ARRAY_REMOVED", Harmless),
            Rule::NeededExtended => ("DEPENDENCY_ARRAY_EXTENDED", Breaks),
            Rule::NeededNarrowed => ("DEPENDENCY_ARRAY_NARROWED", Harmless),
            Rule::NeededChanged => ("DEPENDENCY_ARRAY_CHANGED", Breaks),
            Rule::DependencyAdded => ("DEPENDENCY_SCHEMA_ADDED", Breaks),
            Rule::DependencyRemoved => ("DEPENDENCY_SCHEMA_REMOVED", Harmless),
            Rule::Listed(Part::Property, listing) => listing.of_property(),
            Rule::Listed(Part::Item, listing) => listing.of_item(),
            Rule::OptionalAddedToOpen => ("OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", BreaksUnlessLenient),
            Rule::RequiredAddedToOpen => ("REQUIRED_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL", Breaks),
            Rule::RequiredWithDefaultAddedToOpen => {
                ("REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL", BreaksUnlessLenient)
            }
            Rule::RequiredAddedToUnopen => ("REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL", Breaks),
            Rule::RequiredWithDefaultAddedToUnopen => {
                ("REQUIRED_PROPERTY_WITH_DEFAULT_ADDED_TO_UNOPEN_CONTENT_MODEL", Harmless)
            }
            Rule::Rest(rest, opening) => (rest.name(opening), opening.verdict(rest.part())),
            Rule::UniqueItemsAdded => ("UNIQUE_ITEMS_ADDED", Breaks),
            Rule::UniqueItemsRemoved => ("UNIQUE_ITEMS_REMOVED", Harmless),
            Rule::EnumExtended => ("ENUM_ARRAY_EXTENDED", Harmless),
            Rule::EnumNarrowed => ("ENUM_ARRAY_NARROWED", Breaks),
            Rule::EnumChanged => ("ENUM_ARRAY_CHANGED", Breaks),
            Rule::CombinationExtended => ("COMBINED_TYPE_EXTENDED", Harmless),
            Rule::CombinationChanged => ("COMBINED_TYPE_CHANGED", Breaks),
            Rule::BranchesChanged => ("COMBINED_TYPE_SUBSCHEMAS_CHANGED", Breaks),
            Rule::ProductExtended => ("PRODUCT_TYPE_EXTENDED", Breaks),
            Rule::ProductNarrowed => ("PRODUCT_TYPE_NARROWED", Harmless),
            Rule::SumExtended => ("SUM_TYPE_EXTENDED", Harmless),
            Rule::SumNarrowed => ("SUM_TYPE_NARROWED", Breaks),
            Rule::NotExtended => ("NOT_TYPE_EXTENDED", Breaks),
            Rule::NotNarrowed => ("NOT_TYPE_NARROWED", Harmless),
        }
    }

    /// Whether it concerns only an annotation.
    pub fn is_note(self) -> bool {
        matches!(self, Rule::IdChanged | Rule::TitleChanged | Rule::DescriptionChanged | Rule::DefaultChanged)
    }

    /// Whether a typed property was added to an open model.
    pub fn is_property_added_to_open(self) -> bool {
        matches!(
            self,
            Rule::Listed(Part::Property, Listing::AddedToOpen)
                | Rule::OptionalAddedToOpen
                | Rule::RequiredAddedToOpen
                | Rule::RequiredWithDefaultAddedToOpen
        )
    }

    /// Whether the rule is about a property that only one schema declares.
    pub fn is_about_property(self) -> bool {
        matches!(
            self,
            Rule::Listed(Part::Property, _) | Rule::RequiredAddedToUnopen | Rule::RequiredWithDefaultAddedToUnopen
        ) || self.is_property_added_to_open()
    }

    /// Whether both sides have the limit, with different values.
    pub fn has_two_limits(self) -> bool {
        matches!(self, Rule::Bound(_, Change::Tightened) | Rule::MultipleOfChanged)
    }

    /// Whether the rule's message only states a limit, and so is accurate even if no data is affected.
    pub fn names_limits(self) -> bool {
        match self {
            Rule::Bound(bound, change) => change == Change::Added && bound != Bound::MinContains,
            Rule::PatternAdded => true,
            _ => false,
        }
    }

    /// Whether other keywords of the writer may already exclude the data that this change rejects.
    pub fn hangs_on_neighbours(self) -> bool {
        match self {
            Rule::NeededAdded | Rule::NeededExtended | Rule::NeededChanged | Rule::DependencyAdded => true,
            Rule::Bound(Bound::MaxProperties | Bound::MaxItems, _) => true,
            Rule::RequiredAddedToUnopen | Rule::ProductExtended | Rule::Listed(Part::Item, _) => true,
            Rule::Rest(rest, _) => rest != Rest::AdditionalProperties,
            _ => false,
        }
    }

    /// Whether the registry accepts a required property because of its default.
    pub fn counts_on_default(self) -> bool {
        matches!(
            self,
            Rule::RequiredWithDefaultAdded
                | Rule::RequiredWithDefaultAddedToOpen
                | Rule::RequiredWithDefaultAddedToUnopen
        )
    }
}
