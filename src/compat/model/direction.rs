//! Which schema reads and which writes, and the upgrade order that follows.

/// The direction of a compatibility check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Direction {
    /// The new schema reads data of the old one.
    Backward,
    /// The old schema reads data of the new one.
    Forward,
}

/// The order in which clients must be upgraded for a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpgradeOrder {
    /// Upgrade consumers first: new readers read old data.
    ConsumersFirst,
    /// Upgrade producers first, and consumers once old data is gone.
    ProducersFirst,
    /// Any order is safe.
    AnyOrder,
    /// No order is safe: upgrade all at once, or use a new subject.
    Coordinated,
}

impl UpgradeOrder {
    /// The name in status.
    pub fn as_str(self) -> &'static str {
        match self {
            UpgradeOrder::ConsumersFirst => "ConsumersFirst",
            UpgradeOrder::ProducersFirst => "ProducersFirst",
            UpgradeOrder::AnyOrder => "AnyOrder",
            UpgradeOrder::Coordinated => "Coordinated",
        }
    }

    /// Whether all data is readable in a direction.
    pub fn reads(self, direction: Direction) -> bool {
        match direction {
            Direction::Backward => matches!(self, UpgradeOrder::ConsumersFirst | UpgradeOrder::AnyOrder),
            Direction::Forward => matches!(self, UpgradeOrder::ProducersFirst | UpgradeOrder::AnyOrder),
        }
    }

    /// Removes the directions that fail against earlier versions.
    pub fn unless(self, fails: impl Fn(Direction) -> bool) -> UpgradeOrder {
        let reads = |direction| self.reads(direction) && !fails(direction);
        upgrade_order(reads(Direction::Backward), reads(Direction::Forward))
    }
}

/// Derives the upgrade order from the compatibility of each direction.
pub fn upgrade_order(backward: bool, forward: bool) -> UpgradeOrder {
    match (backward, forward) {
        (true, true) => UpgradeOrder::AnyOrder,
        (true, false) => UpgradeOrder::ConsumersFirst,
        (false, true) => UpgradeOrder::ProducersFirst,
        (false, false) => UpgradeOrder::Coordinated,
    }
}
