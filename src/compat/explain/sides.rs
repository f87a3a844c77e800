//! Phrases a change from the old schema to the new one. Findings are about a reader and a writer instead.

use std::fmt::Display;

use crate::compat::model::direction::Direction;

/// The names of the two schemas in messages, and which of them is the new one.
#[derive(Clone, Copy)]
pub struct Sides<'a> {
    pub reader: &'a str,
    pub writer: &'a str,
    pub direction: Direction,
}

/// The name of the new schema in messages.
const NEW: &str = "this schema";

impl<'a> Sides<'a> {
    /// `old` names the old schema, such as `version 3`.
    pub fn new(direction: Direction, old: &'a str) -> Sides<'a> {
        let (reader, writer) = if direction == Direction::Backward { (NEW, old) } else { (old, NEW) };
        Sides { reader, writer, direction }
    }

    /// Returns the argument for this comparison's direction.
    pub fn pick<T>(self, backward: T, forward: T) -> T {
        if self.direction == Direction::Backward { backward } else { forward }
    }

    /// Formats a change as `from OLD to NEW`.
    pub fn change(self, reader: impl Display, writer: impl Display) -> String {
        let (old, new) = self.pick::<(&dyn Display, &dyn Display)>((&writer, &reader), (&reader, &writer));
        format!("from {old} to {new}")
    }

    /// Returns "added" or "removed", for an element that only the reader has.
    pub fn reader_only(self) -> &'static str {
        self.pick("added", "removed")
    }

    /// Returns "added" or "removed", for an element that only the writer has.
    pub fn writer_only(self) -> &'static str {
        self.pick("removed", "added")
    }

    /// The consequence of a breaking change.
    pub fn unreadable(self) -> String {
        match self.direction {
            Direction::Backward => format!("so data written with {} cannot be read", self.writer),
            Direction::Forward => format!("so readers with {} cannot read new data", self.reader),
        }
    }
}
