//! The keywords that set a limit, and what the registry calls their changes.

use super::Verdict::{self, Breaks, Harmless};

/// A keyword that sets a limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Bound {
    MaxLength,
    MinLength,
    Maximum,
    Minimum,
    ExclusiveMaximum,
    ExclusiveMinimum,
    MultipleOf,
    MaxProperties,
    MinProperties,
    MaxItems,
    MinItems,
    MaxContains,
    MinContains,
}

/// How a limit changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    Added,
    Removed,
    Tightened,
    Loosened,
}

impl Bound {
    /// The keyword as it is written in a schema.
    pub fn keyword(self) -> &'static str {
        self.row().0
    }

    /// Whether the limit has an inclusive and an exclusive keyword, like `minimum` and `exclusiveMinimum`.
    pub fn has_counterpart(self) -> bool {
        matches!(self, Bound::Maximum | Bound::Minimum | Bound::ExclusiveMaximum | Bound::ExclusiveMinimum)
    }

    /// Whether it is a lower bound.
    fn is_least(self) -> bool {
        match self {
            Bound::MinLength
            | Bound::Minimum
            | Bound::ExclusiveMinimum
            | Bound::MinProperties
            | Bound::MinItems
            | Bound::MinContains => true,
            Bound::MaxLength
            | Bound::Maximum
            | Bound::ExclusiveMaximum
            | Bound::MultipleOf
            | Bound::MaxProperties
            | Bound::MaxItems
            | Bound::MaxContains => false,
        }
    }

    /// Returns whether raising (`grew`) or lowering the value tightens or loosens the limit.
    pub fn moved(self, grew: bool) -> Change {
        if grew == self.is_least() { Change::Tightened } else { Change::Loosened }
    }

    pub(super) fn name(self, change: Change) -> &'static str {
        let (_, [added, removed, tightened, loosened]) = self.row();
        match change {
            Change::Added => added,
            Change::Removed => removed,
            Change::Tightened => tightened,
            Change::Loosened => loosened,
        }
    }

    /// The keyword, and what the registry calls its changes: added, removed, tightened, loosened.
    #[rustfmt::skip]
    fn row(self) -> (&'static str, [&'static str; 4]) {
        match self {
            Bound::MaxLength => ("maxLength",
                ["MAX_LENGTH_ADDED", "MAX_LENGTH_REMOVED", "MAX_LENGTH_DECREASED", "MAX_LENGTH_INCREASED"]),
            Bound::MinLength => ("minLength",
                ["MIN_LENGTH_ADDED", "MIN_LENGTH_REMOVED", "MIN_LENGTH_INCREASED", "MIN_LENGTH_DECREASED"]),
            Bound::Maximum => ("maximum",
                ["MAXIMUM_ADDED", "MAXIMUM_REMOVED", "MAXIMUM_DECREASED", "MAXIMUM_INCREASED"]),
            Bound::Minimum => ("minimum",
                ["MINIMUM_ADDED", "MINIMUM_REMOVED", "MINIMUM_INCREASED", "MINIMUM_DECREASED"]),
            Bound::ExclusiveMaximum => ("exclusiveMaximum",
                ["EXCLUSIVE_MAXIMUM_ADDED", "EXCLUSIVE_MAXIMUM_REMOVED", "EXCLUSIVE_MAXIMUM_DECREASED", "EXCLUSIVE_MAXIMUM_INCREASED"]),
            Bound::ExclusiveMinimum => ("exclusiveMinimum",
                ["EXCLUSIVE_MINIMUM_ADDED", "EXCLUSIVE_MINIMUM_REMOVED", "EXCLUSIVE_MINIMUM_INCREASED", "EXCLUSIVE_MINIMUM_DECREASED"]),
            Bound::MultipleOf => ("multipleOf",
                ["MULTIPLE_OF_ADDED", "MULTIPLE_OF_REMOVED", "MULTIPLE_OF_EXPANDED", "MULTIPLE_OF_REDUCED"]),
            Bound::MaxProperties => ("maxProperties",
                ["MAX_PROPERTIES_ADDED", "MAX_PROPERTIES_REMOVED", "MAX_PROPERTIES_DECREASED", "MAX_PROPERTIES_INCREASED"]),
            Bound::MinProperties => ("minProperties",
                ["MIN_PROPERTIES_ADDED", "MIN_PROPERTIES_REMOVED", "MIN_PROPERTIES_INCREASED", "MIN_PROPERTIES_DECREASED"]),
            Bound::MaxItems => ("maxItems",
                ["MAX_ITEMS_ADDED", "MAX_ITEMS_REMOVED", "MAX_ITEMS_DECREASED", "MAX_ITEMS_INCREASED"]),
            Bound::MinItems => ("minItems",
                ["MIN_ITEMS_ADDED", "MIN_ITEMS_REMOVED", "MIN_ITEMS_INCREASED", "MIN_ITEMS_DECREASED"]),
            Bound::MaxContains => ("maxContains",
                ["MAX_CONTAINS_ADDED", "MAX_CONTAINS_REMOVED", "MAX_CONTAINS_DECREASED", "MAX_CONTAINS_INCREASED"]),
            Bound::MinContains => ("minContains",
                ["MIN_CONTAINS_ADDED", "MIN_CONTAINS_REMOVED", "MIN_CONTAINS_INCREASED", "MIN_CONTAINS_DECREASED"]),
        }
    }
}

impl Change {
    pub(super) fn verdict(self) -> Verdict {
        match self {
            Change::Added | Change::Tightened => Breaks,
            Change::Removed | Change::Loosened => Harmless,
        }
    }
}
