//! Which schema reads and which writes, and the upgrade order that follows.

/// Who reads whose data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Direction {
    /// The new schema reads data of the old one.
    Backward,
    /// The old schema reads data of the new one.
    Forward,
}

/// Who has to be upgraded first for a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpgradeOrder {
    /// New readers read old and new data: they go first.
    ConsumersFirst,
    /// Old readers read new data: producers go first, and old data must be gone before consumers drop what it needs.
    ProducersFirst,
    /// Either.
    AnyOrder,
    /// Neither: all at once, or a new subject.
    Coordinated,
}

impl UpgradeOrder {
    /// The word, as in status.
    pub fn as_str(self) -> &'static str {
        match self {
            UpgradeOrder::ConsumersFirst => "ConsumersFirst",
            UpgradeOrder::ProducersFirst => "ProducersFirst",
            UpgradeOrder::AnyOrder => "AnyOrder",
            UpgradeOrder::Coordinated => "Coordinated",
        }
    }

    /// Whether readers take all data in a direction.
    pub fn reads(self, direction: Direction) -> bool {
        match direction {
            Direction::Backward => matches!(self, UpgradeOrder::ConsumersFirst | UpgradeOrder::AnyOrder),
            Direction::Forward => matches!(self, UpgradeOrder::ProducersFirst | UpgradeOrder::AnyOrder),
        }
    }

    /// The same change where some do not take the data of versions before.
    pub fn unless(self, fails: impl Fn(Direction) -> bool) -> UpgradeOrder {
        let reads = |direction| self.reads(direction) && !fails(direction);
        upgrade_order(reads(Direction::Backward), reads(Direction::Forward))
    }
}

/// Who has to be upgraded first, from whether each direction holds.
pub fn upgrade_order(backward: bool, forward: bool) -> UpgradeOrder {
    match (backward, forward) {
        (true, true) => UpgradeOrder::AnyOrder,
        (true, false) => UpgradeOrder::ConsumersFirst,
        (false, true) => UpgradeOrder::ProducersFirst,
        (false, false) => UpgradeOrder::Coordinated,
    }
}
