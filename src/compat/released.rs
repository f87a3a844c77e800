//! Public paths of release 0.1.0. Code in this crate imports from the defining module instead.

pub use super::model::direction::Direction;
pub use super::model::finding::{Difference, Facts, Failure};
pub use super::model::impact::{Harm, Taken};
pub use super::model::profile::{
    ALL as PROFILES, APICURIO_3, AmbiguousField, AvroRules, CONFLUENT_7_9, CONFLUENT_8_3, CONFLUENT_NEXT, JsonRules,
    KARAPACE_6, Oneof, Policy, Profile, ProtobufRules, REDPANDA_25,
};
pub use super::model::rule::Rule;

/// Avro.
pub mod avro {
    pub use crate::compat::explain::avro::differences;
    pub use crate::compat::explain::avro::lacks_field;
    pub use crate::compat::explain::avro::sentence;
    pub use crate::compat::hint::avro::fix::mended;
    pub use crate::compat::hint::avro::revert::restored;
}

/// JSON Schema.
pub mod json {
    pub use crate::compat::explain::json::Compared;
    pub use crate::compat::explain::json::compare;
    pub use crate::compat::explain::json::sentence;
    pub use crate::compat::explain::json::without_shortcuts;
    pub use crate::compat::hint::json::fix::mended;
    pub use crate::compat::hint::json::fix::other_way;
    pub use crate::compat::hint::json::revert::restored;
}

/// Protobuf.
pub mod protobuf {
    pub use crate::compat::explain::protobuf::differences;
    pub use crate::compat::hint::protobuf::fix::mended;
    pub use crate::compat::hint::protobuf::revert::restored;
    /// Messages.
    pub mod words {
        pub use crate::compat::explain::protobuf::sentence;
    }
}

/// Structural diff.
pub mod content {
    pub use crate::compat::diff::Changes;
    pub use crate::compat::diff::Content;
    pub use crate::compat::diff::listed;
}

/// The work budget.
pub mod effort {
    pub use crate::compat::model::budget::Effort;
}

/// Any format.
pub mod engine {
    pub use crate::compat::formats::Parsed;
    pub use crate::compat::formats::Unreadable;
    pub use crate::compat::formats::differences;
    pub use crate::compat::formats::differences_within;
    pub use crate::compat::formats::read;
    pub use crate::compat::formats::read_stored;
    pub use crate::compat::formats::sentence;
    pub use crate::compat::formats::sentence_about;
}

/// Verdicts over a history.
pub mod history {
    pub use crate::compat::verdicts::Answer;
    pub use crate::compat::verdicts::Judgement;
    pub use crate::compat::verdicts::Past;
    pub use crate::compat::verdicts::judge_candidate;
    pub use crate::compat::verdicts::judge_history;
    pub use crate::compat::verdicts::judge_one_by_one;
}

/// Levels.
pub mod levels {
    pub use crate::compat::model::direction::Direction;
    pub use crate::compat::model::direction::UpgradeOrder;
    pub use crate::compat::model::direction::upgrade_order;
    pub use crate::compat::model::levels::Verdict;
    pub use crate::compat::model::levels::Violation;
    pub use crate::compat::model::levels::compared;
    pub use crate::compat::model::levels::directions;
    pub use crate::compat::model::levels::judge;
}

/// Source locations.
pub mod locate {
    pub use crate::compat::explain::locate::Located;
    pub use crate::compat::explain::locate::Side;
    pub use crate::compat::explain::locate::locate_all;
}
