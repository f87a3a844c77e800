//! What the registry has said about a Schema's subject and its candidate.

use std::time::Duration;

use super::Applied;
use crate::api::{EarlierSchema, EarlierVersion, Management, Mode, SchemaType};
use crate::compat::diff::Changes;
use crate::reconcile::RegistryFailure;
use crate::registry::{LevelInForce, Rejection};
use crate::schema::{Fingerprint, SchemaId, Version};

/// A live version that has the spec's text, shared types and contract, and is not the latest.
#[derive(Clone, Copy, Debug)]
pub struct EarlierMatch {
    pub version: EarlierVersion,
    /// Whether the latest version is known to read its data.
    pub is_readable_by_latest: bool,
}

/// The result of reading the registry.
#[derive(Clone, Debug)]
pub enum RegistryView {
    /// Not read, because an earlier rule decides.
    NotLooked,
    /// The registry resource does not exist or may not be used.
    NotFound {
        missed_for: Duration,
    },
    /// The registry is unavailable or returned an error.
    Away(RegistryFailure),
    Read(Box<SubjectSnapshot>),
}

/// A snapshot of the subject in the registry.
#[derive(Clone, Debug)]
pub struct SubjectSnapshot {
    /// Whether the registry may be written to.
    pub management: Management,
    /// The latest live version; none where the subject is unknown.
    pub latest: Option<Latest>,
    /// The version that equals the spec, if that is not the latest.
    pub spec_at: Option<Version>,
    /// Set if the spec is pending, although its producers would find their schema.
    pub earlier_match: Option<EarlierMatch>,
    /// The record of that version for status.
    pub earlier_schema: Option<Box<EarlierSchema>>,
    /// The accepted earlier version, if the spec still is that one and it is gone.
    pub missing_earlier: Option<Version>,
    /// Whether a lagging node has answered: the lookup found the spec at a version that another read does not show.
    pub lags: bool,
    /// Whether the last applied version still exists with the same content.
    pub applied_is_there: bool,
    pub level: LevelInForce,
    /// False if the account may not read the level. `level` is then a placeholder, and the registry decides alone.
    pub level_is_known: bool,
    /// Whether the registry's compatibility endpoint works for this candidate. Apicurio's fails on any reference.
    pub can_check: bool,
    pub mode: Mode,
    /// Whether an older version can become the latest. That gives it a new id, so a key's never does.
    pub can_make_latest: bool,
    /// Whether a subject keeps the format of its first version, whatever the level.
    pub one_type_a_subject: bool,
    /// Whether the engine may reject a change, rather than only explain.
    pub engine_binds: bool,
    /// The differences from the latest version, if a user has to review them.
    pub from_latest: Option<Changes>,
    /// The changes of a newer external version that the spec would undo, if they are known.
    pub lost: Option<Changes>,
}

/// The latest version of the subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Latest {
    pub version: Version,
    pub id: SchemaId,
    pub schema_type: SchemaType,
    /// Whether it equals the spec.
    pub sameness: Sameness,
    /// Whether it refers to versions of other subjects.
    pub refers: bool,
    /// Whether its text is that of the spec, whatever the references.
    pub has_same_text: bool,
    /// Whether it is the spec in another order or spelling, which a serializer's lookup may miss.
    pub(crate) is_respelled: bool,
    /// Whether it has the property of classes that were generated with `stringType=String`.
    pub(crate) has_java_strings: bool,
    /// Whether it differs from the spec only by `avro.java.*` properties.
    pub(crate) is_java_variant: bool,
    /// Its fingerprint, if it parses.
    pub stored: Option<Fingerprint>,
}

/// Whether a version equals the spec.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sameness {
    /// The canonical forms are equal.
    Same,
    /// The canonical forms differ, but the registry treats them as one schema.
    SameToRegistry,
    Other,
}

/// The registry's answer for the candidate.
#[derive(Clone, Debug)]
pub enum Answer {
    /// The compatibility endpoint accepts it.
    WouldTake,
    /// It violates the effective level.
    Incompatible {
        refusal: Rejection,
        compared: Vec<Version>,
    },
    /// It does not parse.
    Invalid {
        message: String,
    },
    ReadOnly {
        message: String,
    },
    /// It is rejected at any level, for example for its size or name.
    Refused {
        message: String,
    },
    Away(RegistryFailure),
}

impl Answer {
    /// Whether the registry rejected the candidate itself, as opposed to being read-only or unavailable.
    pub(crate) fn is_rejection(&self) -> bool {
        matches!(self, Answer::Incompatible { .. } | Answer::Invalid { .. } | Answer::Refused { .. })
    }
}

impl SubjectSnapshot {
    /// Whether the last applied version or the accepted earlier one is gone.
    pub(crate) fn lacks_own_version(&self) -> bool {
        !self.applied_is_there || self.missing_earlier.is_some()
    }
}

impl Latest {
    /// Whether the registry considers this version equal to the spec.
    pub(crate) fn is_spec(&self) -> bool {
        self.sameness != Sameness::Other
    }

    /// The `lastApplied` record for this version.
    pub fn applied(&self, fingerprint: Fingerprint) -> Applied {
        Applied { fingerprint, version: self.version, id: self.id, stored: self.stored.clone() }
    }
}
