//! Addresses a node in either schema.

use crate::compat::model::finding::Failure;
use crate::schema::json::{Kind, NodeId};

/// A node of one of the two schemas.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct At {
    pub side: Side,
    pub id: NodeId,
}

/// The schema that a node belongs to. Inside `not`, the roles are swapped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Side {
    Writer,
    Reader,
}

impl Side {
    /// A node of this side.
    pub fn at(self, id: NodeId) -> At {
        At { side: self, id }
    }

    pub fn maybe(self, id: Option<NodeId>) -> Option<At> {
        id.map(|id| self.at(id))
    }
}

/// Why a comparison ends early.
#[derive(Debug)]
pub(crate) enum Stop {
    Failure(Failure),
    TooDeep,
    TooLong,
    /// A `$ref` leads only to `$ref`s.
    Cycle(At),
}

impl From<Failure> for Stop {
    fn from(failure: Failure) -> Stop {
        Stop::Failure(failure)
    }
}

/// Returns a number for the Java class that the registry uses for a node. Integers and numbers share a class.
pub fn class(kind: &Kind) -> u8 {
    match kind {
        Kind::Empty => 0,
        Kind::True => 1,
        Kind::False => 2,
        Kind::Null => 3,
        Kind::Boolean => 4,
        Kind::String(_) => 5,
        Kind::Number(_) => 6,
        Kind::Object(_) => 7,
        Kind::Array(_) => 8,
        Kind::Combined(_) => 9,
        Kind::Not(_) => 10,
        Kind::Enum(_) => 11,
        Kind::Const(_) => 12,
        Kind::Conditional(_) => 13,
        Kind::Reference(_) => 14,
    }
}
