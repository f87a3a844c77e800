//! Public paths of release 0.1.0. Code in this crate imports from the defining module instead.

pub mod avro;
pub mod engine;
pub mod history;
pub mod json;
pub mod levels;
pub mod locate;
pub mod protobuf;

pub use super::model::direction::Direction;
pub use super::model::finding::Failure;
pub use super::model::impact::{Coverage as Taken, Impact as Harm};
pub use super::model::profile::{
    ALL as PROFILES, APICURIO_3, AmbiguousField, AvroRules, CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_NEXT, JsonRules,
    KARAPACE_6, Oneof, Policy, Profile, ProtobufRules, REDPANDA_25,
};
pub use super::model::released::Difference;
pub use super::model::released::facts::Facts;
pub use super::model::rule::Rule;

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
