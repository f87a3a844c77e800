//! The states that a Schema can stay in, the events from outside, and the reasons that follow.

use schema_registrar::api::Reason;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum State {
    InSync,
    EarlierVersion,
    /// Created at an earlier version, so that it has registered nothing.
    CreatedAtEarlierVersion,
    Superseded,
    Drifted,
    Rejected,
    Held,
    Invalid,
    WithoutConfigMap,
    WithoutReference,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Event {
    Nothing,
    VersionDeleted { permanently: bool },
    SubjectDeleted { permanently: bool },
    ForeignVersion,
    LostStatus,
}

pub const STATES: [(State, Reason); 10] = [
    (State::InSync, Reason::InSync),
    (State::EarlierVersion, Reason::EarlierVersion),
    (State::CreatedAtEarlierVersion, Reason::EarlierVersion),
    (State::Superseded, Reason::Superseded),
    (State::Drifted, Reason::Drifted),
    (State::Rejected, Reason::Incompatible),
    (State::Held, Reason::BreaksConsumers),
    (State::Invalid, Reason::InvalidSchema),
    (State::WithoutConfigMap, Reason::ConfigMapNotFound),
    (State::WithoutReference, Reason::ReferenceNotFound),
];

pub const EVENTS: [Event; 7] = [
    Event::Nothing,
    Event::VersionDeleted { permanently: false },
    Event::VersionDeleted { permanently: true },
    Event::SubjectDeleted { permanently: false },
    Event::SubjectDeleted { permanently: true },
    Event::ForeignVersion,
    Event::LostStatus,
];

impl State {
    pub fn is_ready(self) -> bool {
        matches!(self, State::InSync | State::Superseded | State::Drifted) || self.version_in_use() == 1
    }

    pub fn version_in_use(self) -> i64 {
        if matches!(self, State::EarlierVersion | State::CreatedAtEarlierVersion) { 1 } else { 2 }
    }
}

/// The reasons of which one follows an event. `before` is the reason of the state.
pub fn reasons_after(state: State, event: Event, before: Reason) -> Vec<Reason> {
    match (state, event) {
        (State::Invalid | State::WithoutConfigMap | State::WithoutReference, _) | (_, Event::Nothing) => vec![before],
        (State::Rejected | State::Held, Event::ForeignVersion) => vec![Reason::OverwritesForeign],
        (State::Rejected | State::Held, Event::LostStatus) => vec![Reason::NotAdopted],
        // An edit goes on while the registry serves the deleted id, which Karapace does even after a permanent delete.
        (State::Rejected, Event::SubjectDeleted { .. }) => vec![Reason::InSync, Reason::VersionMissing],
        (State::Rejected | State::Held, _) => vec![before, Reason::VersionMissing],
        (_, Event::VersionDeleted { .. } | Event::SubjectDeleted { .. }) => vec![Reason::VersionMissing],
        (State::InSync, Event::ForeignVersion) => vec![Reason::Drifted],
        (State::Drifted, Event::LostStatus) => vec![Reason::EarlierVersion],
        (_, Event::ForeignVersion | Event::LostStatus) => vec![before],
    }
}

/// The reason whose cells stand for this one. A new reason does not compile until it has a row here, and in
/// [`STATES`] if a Schema can stay in it.
pub fn row_of(reason: Reason) -> Option<Reason> {
    use Reason::*;
    match reason {
        InSync | EarlierVersion | Superseded | Drifted | Incompatible | BreaksConsumers | InvalidSchema
        | ConfigMapNotFound | ReferenceNotFound | VersionMissing | OverwritesForeign => Some(reason),
        RefusedByEngine | LosesData | PolicyViolation | NotLatest => Some(Incompatible),
        WaitingForConsumers => Some(BreaksConsumers),
        DependencyNotReady | ReferenceCycle => Some(ReferenceNotFound),
        // The Schema may not write.
        NotAdopted
        | SubjectConflict
        | AccessDenied
        | Paused
        | Planned
        | AwaitingReplication
        | RegistryReadOnly
        | RegistryIdentityChanged
        | WaitingForBackups
        | InvalidSubject
        | InvalidResource
        | DeletionBlocked => None,
        // The registry does not answer as it should.
        RegistryNotFound | RegistryUnavailable | RegistryUnauthorized | RegistryError | InvalidUrl
        | InvalidCredentials | NotHeld => None,
        // These pass.
        Progressing | AwaitingReadback | WaitingForConfig | SubjectMissing => None,
        // These are reasons of other kinds.
        Connected | InsecureSkipVerify | Readable | Unreadable | SchemaTypeMismatch | BackedUp | BackupFailed
        | IdsIntact | IdsMissing | IdsExempt | RolledOut | RolloutPending | NoPods | PodsUnknown => None,
    }
}
