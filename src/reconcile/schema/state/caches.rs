//! What a Schema has read or computed before. Dropping it changes only how much is read and computed again.

use std::collections::HashMap;

use crate::api::Level;
use crate::compat::model::profile::Policy;
use crate::findings::Sentence;
use crate::reconcile::consumer::impact::Consumer;
use crate::reconcile::history::Texts;
use crate::reconcile::producer::running_builds::ComparedVersion;
use crate::reconcile::schema::Evaluation;
use crate::reconcile::schema::observed::ConsumerVerdicts;
use crate::schema::{Fingerprint, SchemaId, Subject, Version};

#[derive(Debug, Default)]
pub struct Caches {
    /// Cached verdicts on the Schemas that reference this one.
    pub(crate) dependents: DependentVerdicts,
    /// The verdicts on the consumers that the latest version affects.
    pub(crate) consumers: Option<Box<(ConsumersKey, ConsumerVerdicts)>>,
    /// Cached to check whether producers still find these versions. Only for a Schema with `metadata` or a `ruleSet`.
    pub(crate) recent_versions: Option<Box<RecentVersions>>,
    /// The last search of the history for the spec.
    pub(crate) search: Option<OlderVersionSearch>,
    /// Whether the subject's last versions only repeat earlier ones, for a generation and a latest version.
    pub(crate) alternates: Option<((i64, Version, SchemaId), bool)>,
    /// The cached versions, while a change is pending.
    pub texts: Texts,
    /// The engine's last inputs and result.
    pub judged: Option<(EvaluationKey, Evaluation)>,
}

/// The newest versions of a subject as they were last read.
#[derive(Debug)]
pub(crate) struct RecentVersions {
    pub latest_id: SchemaId,
    pub numbers: Vec<Version>,
    pub versions: Vec<ComparedVersion>,
}

/// The level of one comparison.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct LevelToCheck {
    pub level: Level,
    /// Whether only the operator enforces it, and the registry does not.
    pub is_operator_only: bool,
}

/// The cache key of an engine result.
#[derive(Debug, PartialEq)]
pub struct EvaluationKey {
    pub(crate) candidate: Option<Fingerprint>,
    pub(crate) history: Vec<(Version, Option<SchemaId>)>,
    pub(crate) to_check: LevelToCheck,
    pub(crate) policy: Policy,
    pub(crate) profile: &'static str,
}

/// The cache key of the consumer verdicts: the latest version, and each consumer with the hash of its inputs.
pub(crate) type ConsumersKey = (Option<(Version, SchemaId)>, Vec<(Consumer, u64)>);

/// A search of the history: its inputs and its result.
pub type OlderVersionSearch = (SearchKey, MatchingVersions);

/// Everything that a search of the history depends on.
#[derive(Debug, PartialEq)]
pub struct SearchKey {
    pub spec: Fingerprint,
    pub latest_id: SchemaId,
    pub versions: Vec<Version>,
    pub compares_content: bool,
}

/// The newest older versions that match the spec.
#[derive(Clone, Copy, Debug, Default)]
pub struct MatchingVersions {
    /// The newest version with the spec's schema and contract.
    pub spec: Option<Version>,
    /// The newest version with the spec's schema, ignoring its contract.
    pub schema: Option<Version>,
    /// The newest version that differs from the spec only in the numbers of the versions that it references.
    pub content: Option<Version>,
}

/// The first violation of each dependent, if it has one.
pub type DependentVerdicts = HashMap<DependentKey, Option<Sentence>>;

/// Everything that the verdict on one dependent depends on.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct DependentKey {
    pub(crate) candidate: Fingerprint,
    pub(crate) subject: Subject,
    pub(crate) version: Version,
    pub(crate) level: Level,
}
