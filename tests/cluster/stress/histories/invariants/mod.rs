//! The oracle: it judges writes, statuses and plans from the declarations and the registry's answers alone.

/// Fails with a message unless the condition holds.
macro_rules! require {
    ($condition:expr, $($message:tt)+) => {
        if !$condition {
            return Err(format!($($message)+));
        }
    };
}

pub mod consumers;
pub mod levels;
pub mod plan;
pub mod rounds;
pub mod settings;
pub mod status;
pub mod versions;

use std::sync::Arc;

use super::model::Model;
use super::registry::State;
use super::subjects::{Resource, Role, Subject};
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Invariant {
    /// A new version passes the level in force and the declared ones.
    VersionsPassTheLevel,
    /// An override admits only the change that it was offered for, and the level returns afterwards.
    OverridesAreExact,
    StaleYamlRegistersNothing,
    /// A new version has a declared text, and differs from the one before it.
    VersionsAreDeclaredOnce,
    /// Only a deletion policy removes versions, and only as far as it says.
    VersionsAreKept,
    /// A new version breaks the last valid text of no blocking consumer, unless an override names it.
    BlockingConsumersAreNotBroken,
    /// No subject is deleted while it has a blocking consumer.
    ConsumedSubjectsAreKept,
    OnlyDeclaredSettingsChange,
    OnlyDeclaredTagsChange,
    /// The version in a Ready status is the spec.
    ReadyNamesTheSpec,
    /// Every status eventually agrees with the registry: Ready with the latest version and the effective level, or a
    /// reason that the registry's content explains.
    StatusBecomesTrue,
    PlanPredictsWrites,
    DeletionPoliciesTakeEffect,
    RecreationWritesNothing,
    ConvergedFleetWritesNothing,
}

impl Invariant {
    pub const ALL: [Invariant; 15] = [
        Invariant::VersionsPassTheLevel,
        Invariant::OverridesAreExact,
        Invariant::StaleYamlRegistersNothing,
        Invariant::VersionsAreDeclaredOnce,
        Invariant::VersionsAreKept,
        Invariant::BlockingConsumersAreNotBroken,
        Invariant::ConsumedSubjectsAreKept,
        Invariant::OnlyDeclaredSettingsChange,
        Invariant::OnlyDeclaredTagsChange,
        Invariant::ReadyNamesTheSpec,
        Invariant::StatusBecomesTrue,
        Invariant::PlanPredictsWrites,
        Invariant::DeletionPoliciesTakeEffect,
        Invariant::RecreationWritesNothing,
        Invariant::ConvergedFleetWritesNothing,
    ];
}

/// The resources, their declarations and the registry at one moment.
#[derive(Clone, Copy)]
pub struct Fleet<'a> {
    pub stage: &'a Stage<'a>,
    pub model: &'a Model,
    pub state: &'a State,
}

impl Fleet<'_> {
    pub fn object(self, resource: Resource) -> Option<Arc<Snapshot>> {
        self.stage.record.newest(resource.kind(), &resource.name())
    }

    /// The object, if its status describes the last apply.
    pub fn status(self, resource: Resource) -> Result<Arc<Snapshot>, String> {
        self.stage.settled(resource.kind(), &resource.name(), |_| true).map_err(|_| "its status is not current".into())
    }

    pub fn is_ready(self, resource: Resource) -> bool {
        self.model.current(resource).is_some() && self.status(resource).is_ok_and(|it| it.is("Ready"))
    }

    /// Whether a resource is Ready, and a Schema also is the latest version.
    pub fn is_in_sync(self, resource: Resource) -> bool {
        self.is_ready(resource)
            && self.object(resource).is_some_and(|object| object.version_in_use() == object.latest())
    }

    /// The version of the shared type that a new version of this subject would reference.
    pub fn version_to_reference(self, subject: Subject) -> Option<i64> {
        let referent = subject.referent()?;
        let schema = Resource::Schema(referent);
        match self.object(schema).filter(|_| self.is_ready(schema)) {
            Some(ready) if ready.reason() == "EarlierVersion" => ready.version_in_use(),
            Some(ready) if ready.reason() == "Drifted" && subject.role != Role::Hard => ready.version_in_use(),
            _ => self.state.of(referent).latest().map(|latest| latest.number),
        }
    }

    pub fn is_terminating(self, resource: Resource) -> bool {
        self.model.current(resource).is_none() && self.object(resource).is_some()
    }
}
