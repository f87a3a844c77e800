//! Everything that a consumer's status is built from: plain data, collected by `drive`.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

use super::fault::Fault;
use super::owner::OwningSchema;
use super::readability::Readability;
use super::rollout::Assessment;
use crate::api::{Enforcement, Level, ReferenceStatus};
use crate::compat::consumer::FieldKeys;
use crate::findings::Warning;
use crate::reconcile::Timings;
use crate::reconcile::common::missing_registry::Alternatives;
use crate::reconcile::schema::references::DeclaredReference;
use crate::schema::{Fingerprint, SchemaId, Version};

#[derive(Clone, Debug)]
pub struct Observed {
    pub generation: i64,
    pub uid: Option<String>,
    pub now: Time,
    pub timings: Timings,
    pub registry_name: String,
    pub subject: Option<String>,
    /// Whether `spec.transientSubjects` matches the subject, and no Schema manages it.
    pub is_subject_transient: bool,
    /// The subject that is read instead, as far as it is known.
    pub alias_of: Option<String>,
    pub rollout: ObservedRollout,
    /// None without a valid text.
    pub fingerprint: Option<Fingerprint>,
    /// The declared `spec.enforcement`.
    pub enforcement: Option<Enforcement>,
    /// The advice that follows from the spec alone.
    pub spec_advice: Vec<Warning>,
    pub owner: Option<OwningSchema>,
    /// The time since the spec or its text was edited. None if that edit was reported before this process saw it.
    pub age: Option<Duration>,
    pub result: ConsumerCheck,
}

#[derive(Clone, Debug)]
pub enum ObservedRollout {
    NotFollowed,
    /// The consumer names pods, but has no valid text.
    Unassessed,
    Assessed(Box<Assessment>),
}

/// The result of checking a consumer.
#[derive(Clone, Debug)]
pub enum ConsumerCheck {
    /// Reconciling is paused. The string names the paused object.
    Paused(String),
    /// The verdict in status is still valid, because none of its inputs changed.
    AsBefore,
    RegistryNotFound {
        missed_for: Duration,
        /// The values of `registryRef` that its namespace may use instead.
        alternatives: Alternatives,
    },
    /// The fault, and how long it has lasted.
    Failed(Fault, Duration),
    Read(Box<SubjectReading>),
}

#[derive(Clone, Debug)]
pub struct SubjectReading {
    pub latest: (Version, SchemaId),
    /// The registry's accept-identity annotation, or empty.
    pub epoch: String,
    pub level: Option<Level>,
    pub versions: Vec<Version>,
    pub references: Vec<(DeclaredReference, ReferenceStatus)>,
    pub readability: Readability,
    /// The fields that the consumer declares. None if they are unknown, or its pods do not count.
    pub fields: Option<FieldKeys>,
}
