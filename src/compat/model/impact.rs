//! The effect of a difference on data, which may be none even if the registry rejects it.

use super::direction::{Direction, UpgradeOrder};

/// The effect of a rejected difference on data, worst first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Impact {
    /// Some data cannot be read.
    #[default]
    Certain,
    /// Some data may be unreadable.
    Possible,
    /// All data can be read.
    None,
}

/// Whether the reader accepts all of the writer's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Coverage {
    /// All data is accepted.
    All,
    /// Some data may be rejected.
    NotAll,
    /// Whether the data is accepted was not computed.
    Unknown,
}

impl Coverage {
    /// Derives the result for a direction from the upgrade order.
    pub fn by(order: Option<UpgradeOrder>, direction: Direction) -> Coverage {
        match order.map(|order| order.reads(direction)) {
            Some(true) => Coverage::All,
            Some(false) => Coverage::NotAll,
            None => Coverage::Unknown,
        }
    }
}
