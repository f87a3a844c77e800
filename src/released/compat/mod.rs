//! Re-exports that keep the released public paths under `compat` working.

pub mod avro;
pub mod engine;
pub mod history;
pub mod json;
pub mod levels;
pub mod locate;
pub mod protobuf;

pub use super::findings::Difference;
pub use super::findings::facts::Facts;
pub use crate::compat::model::impact::{Coverage as Taken, Impact as Harm};
pub use crate::compat::model::profile::{AmbiguousField, AvroRules, JsonRules, Oneof, ProtobufRules};

/// Structural diff.
pub mod content {
    pub use crate::compat::diff::Changes;
    pub use crate::compat::diff::Content;
    pub use crate::compat::diff::listed;
}

/// The work budget.
pub mod effort {
    pub use crate::compat::model::budget::Budget as Effort;
}

#[cfg(test)]
mod tests;
