//! Why a consumer cannot be evaluated.

use crate::api::{Reason, SchemaType};
use crate::findings::Field;
use crate::findings::Sentence;
use crate::findings::render;
use crate::findings::sentence;
use crate::reconcile::common::messages::undefined_name;
use crate::reconcile::{InputError, RegistryFailure};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    InvalidSubject(String),
    InvalidText(String),
    /// The text uses a name that it does not define.
    Undefined(String),
    Input(InputError),
    SubjectMissing(String),
    VersionMissing {
        field: &'static str,
        version: i32,
        live: String,
    },
    OtherType {
        reader: SchemaType,
        writer: SchemaType,
    },
    Registry(RegistryFailure),
}

/// What a producer learns of a [`Fault`]. The details belong to another team.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap {
    /// The consumer's reason. None if it is the change that cannot be analysed.
    pub reason: Option<Reason>,
    /// Whether a user has to act.
    pub is_stalled: bool,
}

impl Gap {
    pub const OF_CHANGE: Gap = Gap { reason: None, is_stalled: true };
}

impl From<RegistryFailure> for Fault {
    fn from(failure: RegistryFailure) -> Fault {
        Fault::Registry(failure)
    }
}

impl From<InputError> for Fault {
    fn from(error: InputError) -> Fault {
        Fault::Input(error)
    }
}

impl Fault {
    pub fn message(&self) -> Sentence {
        match self {
            Fault::InvalidSubject(why) | Fault::InvalidText(why) => sentence!("{why}"),
            Fault::Undefined(why) => undefined_name(why),
            Fault::Input(error) => error.message(),
            Fault::SubjectMissing(subject) => sentence!(
                "the registry has no subject {subject:?}; wait for its producer to register it, or correct spec.subject"
            ),
            Fault::VersionMissing { field, version, live } => sentence!(
                "spec.{field} is {version}, but the subject has only {live}; name one that exists, or declare a version \
                 that is not registered yet by its text in {}",
                Field::Schema
            ),
            Fault::OtherType { reader, writer } => sentence!(
                "this consumer's schema is {reader}, but the subject's latest version is {writer}; correct {} and the \
                 schema, or spec.subject",
                Field::SchemaType
            ),
            Fault::Registry(failure) => failure.message.clone(),
        }
    }

    pub fn reason(&self) -> Reason {
        match self {
            Fault::InvalidSubject(_) => Reason::InvalidSubject,
            Fault::InvalidText(_) | Fault::Undefined(_) => Reason::InvalidSchema,
            Fault::Input(error) => error.reason(),
            Fault::SubjectMissing(_) => Reason::SubjectMissing,
            Fault::VersionMissing { .. } => Reason::VersionMissing,
            Fault::OtherType { .. } => Reason::SchemaTypeMismatch,
            Fault::Registry(failure) => failure.reason,
        }
    }

    /// `timed_out` is true if something that is missing has had its time to appear.
    pub fn gap(&self, timed_out: bool) -> Gap {
        Gap { reason: Some(self.reason()), is_stalled: self.is_stalled(timed_out) }
    }

    /// Whether the consumer may be valid, and only cannot be read at the moment.
    pub fn is_transient(&self) -> bool {
        match self {
            Fault::Registry(failure) => failure.is_transient(),
            other => matches!(other, Fault::Input(InputError::ConfigMapUnreadable { .. })),
        }
    }

    /// Whether a user has to act. Something that is missing may be part of the same apply, so it gets time to appear.
    pub fn is_stalled(&self, timed_out: bool) -> bool {
        match self {
            Fault::Input(error) => error.is_stalled(timed_out),
            Fault::SubjectMissing(_) | Fault::VersionMissing { .. } => timed_out,
            Fault::Registry(failure) => !failure.is_transient(),
            Fault::InvalidSubject(_) | Fault::InvalidText(_) | Fault::Undefined(_) | Fault::OtherType { .. } => true,
        }
    }
}

/// For an error that ends a command. A finding takes [`Fault::message`].
impl std::fmt::Display for Fault {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&render::for_resource(&self.message()))
    }
}
