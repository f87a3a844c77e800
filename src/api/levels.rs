//! `spec.levels` of a registry resource, and the status of levels and modes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::vocabulary::{Level, Mode};

/// One level for a group of subjects.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LevelEntry {
    /// Subject patterns, with an asterisk for any text and ? for one character. They match only within the registry's
    /// context.
    #[schemars(length(min = 1, max = 64), inner(length(min = 1, max = 1024)))]
    pub subjects: Vec<String>,
    /// The level of those subjects.
    pub compatibility: Level,
    /// Whether the level may replace one that rejects a change which it accepts. Default false: such subjects keep
    /// their level.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loosen: Option<bool>,
}

/// The result of one entry of spec.levels.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LevelEntryStatus {
    /// The entry's patterns.
    #[schemars(length(max = 64), inner(length(max = 1024)))]
    pub subjects: Vec<String>,
    /// The number of subjects for which this is the first matching entry.
    pub matched: i64,
    /// How many of them have the entry's level.
    pub in_sync: i64,
    /// The others, by cause.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub left_alone: Vec<LeftAlone>,
}

/// The subjects that did not get an entry's level, for one cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LeftAlone {
    /// SubjectConfig, Stricter, WouldLoosen, Unreadable, Override, Waiting, Planned or Failed.
    #[schemars(length(max = 64))]
    pub cause: String,
    /// The number of subjects.
    pub count: i64,
    /// The first three of them.
    #[schemars(length(max = 3), inner(length(max = 256)))]
    pub examples: Vec<String>,
}

/// A subject to which a Schema has given a weaker level.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct LoosenedSubject {
    /// The subject.
    #[schemars(length(max = 1024))]
    pub subject: String,
    /// The record in the Schema's status.
    pub applied_settings: AppliedSettings,
}

/// The level and mode that a resource has applied. The operator needs them once their declaration is removed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct AppliedSettings {
    /// The declared level that the registry was last seen to have.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,
    /// A declared level that is about to be written, or whose write may still arrive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pending_level: Option<Level>,
    /// The level in force before the first write. Absent if the registry had the declared level already.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_level: Option<Level>,
    /// Whether earlierLevel was inherited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub was_inherited: Option<bool>,
    /// The declared mode, if it is read-only.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<Mode>,
    /// Whether the resource has set a compatibilityPolicy that includes LENIENT. False if it declares one that was in force already.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lenient: Option<bool>,
}

impl AppliedSettings {
    /// The levels that the registry may have from this resource.
    pub(crate) fn levels(self) -> impl Iterator<Item = Level> {
        self.level.into_iter().chain(self.pending_level)
    }

    /// The earlier level, unless it was inherited.
    pub(crate) fn earlier_own_level(self) -> Option<Level> {
        if self.was_inherited == Some(true) { None } else { self.earlier_level }
    }

    /// The earlier level, if neither that nor the applied one includes the other.
    pub(crate) fn level_of_other_direction(self) -> Option<Level> {
        let (level, earlier) = (self.level?, self.earlier_level?);
        (!level.implies(earlier) && !earlier.implies(level)).then_some(earlier)
    }

    /// The value for a status, which leaves out an empty record.
    pub(crate) fn for_status(self) -> Option<AppliedSettings> {
        if self == AppliedSettings::default() { None } else { Some(self) }
    }
}
