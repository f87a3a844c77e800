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
pub use crate::compat::model::direction::Direction;
pub use crate::compat::model::finding::Failure;
pub use crate::compat::model::impact::{Coverage as Taken, Impact as Harm};
pub use crate::compat::model::profile::{
    ALL as PROFILES, APICURIO_3, AmbiguousField, AvroRules, CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_NEXT, JsonRules,
    KARAPACE_6, Oneof, Policy, Profile, ProtobufRules, REDPANDA_25,
};
pub use crate::compat::model::rule::Rule;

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
