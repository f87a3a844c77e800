//! The effect of a difference on data, which may be none even if the registry rejects it.

use super::direction::{Direction, UpgradeOrder};

/// What something that the registry refuses does to data: its checkers refuse some changes that all data survives.
///
/// The worst first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Harm {
    /// The reader cannot read some of what the writer may write.
    #[default]
    Certain,
    /// That may be so.
    Possible,
    /// It certainly is not.
    None,
}

/// Whether the reader takes all data of the writer's, as far as that is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Taken {
    /// It does.
    All,
    /// Some may be refused.
    NotAll,
    /// Nobody looked into that: for many pairs it takes too long.
    Unknown,
}

impl Taken {
    /// By who can be upgraded first; none where that is not known.
    pub fn by(order: Option<UpgradeOrder>, direction: Direction) -> Taken {
        match order.map(|order| order.reads(direction)) {
            Some(true) => Taken::All,
            Some(false) => Taken::NotAll,
            None => Taken::Unknown,
        }
    }
}
