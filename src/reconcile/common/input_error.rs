//! Why the text or the references of a `Schema` are not available.

use super::naming::NamingError;
use crate::api::{Reason, SchemaType};
use crate::findings::Field;
use crate::findings::Sentence;
use crate::findings::Term;
use crate::findings::render;
use crate::findings::sentence;

/// A ConfigMap or reference that cannot be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InputError {
    ConfigMapNotFound(String),
    ConfigMapUnreadable { name: String, why: String },
    KeyNotFound { name: String, key: String },
    NotText { name: String, key: String },
    SchemaNotFound { reference: String, schema: String },
    OtherRegistry { reference: String, schema: String },
    VersionNotFound { reference: String, subject: String, version: Option<i64> },
    OtherType { reference: String, found: SchemaType, expected: SchemaType },
    NotReady { reference: String, schema: String, reason: Option<String> },
    Cycle(Vec<String>),
    MixedVersions { subject: String, newer: i64, older: i64, user: String },
    FoldedComment,
    Naming(NamingError),
}

impl InputError {
    pub(crate) fn message(&self) -> Sentence {
        match self {
            Self::ConfigMapNotFound(name) => sentence!(
                "ConfigMap {name:?} does not exist in this namespace; create it, or correct spec.schemaFrom (with \
                 kustomize, check the hash suffix)"
            ),
            Self::ConfigMapUnreadable { name, why } => sentence!("cannot read ConfigMap {name:?}: {why}"),
            Self::KeyNotFound { name, key } => {
                sentence!("ConfigMap {name:?} has no key {key:?}; add it, or correct spec.schemaFrom")
            }
            Self::NotText { name, key } => {
                sentence!("key {key:?} of ConfigMap {name:?} is not UTF-8 text; save the file as UTF-8")
            }
            Self::SchemaNotFound { reference, schema } => sentence!(
                "reference {reference:?}: Schema {schema:?} does not exist in this namespace; create it, or correct \
                 schemaRef"
            ),
            Self::OtherRegistry { reference, schema } => sentence!(
                "reference {reference:?}: Schema {schema:?} belongs to another registry; reference its subject and \
                 version instead, or move it to this one"
            ),
            Self::VersionNotFound { reference, subject, version } => sentence!(
                "reference {reference:?}: the registry has no {} of subject {subject:?}; register it, or correct the \
                 reference",
                version.map_or("versions".to_owned(), |version| format!("version {version}"))
            ),
            Self::OtherType { reference, found, expected } => sentence!(
                "reference {reference:?} is a {found} schema, but {} is {expected}; they must be the same",
                Field::SchemaType
            ),
            Self::NotReady { reference, schema, reason } => {
                let state = reason.as_ref().map(|reason| format!(" (it is {reason})")).unwrap_or_default();
                sentence!("reference {reference:?}: waiting for Schema {schema:?} to {}{state}", Term::BecomeReady)
            }
            Self::Cycle(names) => sentence!("the references form a cycle: {}; remove one of them", names.join(" -> ")),
            Self::MixedVersions { subject, newer, older, user } => sentence!(
                "subject {subject:?} is referenced at version {newer}, and at version {older} by {user:?}; only one can \
                 be used, so set follow: Always on the references that lead to version {older}, or pin both to one version"
            ),
            Self::FoldedComment => sentence!(
                "a // comment hides every definition, because line breaks were lost; write `schema: |` instead of \
                 `schema: >`"
            ),
            Self::Naming(error) => sentence!("{error}"),
        }
    }

    pub(crate) fn reason(&self) -> Reason {
        match self {
            Self::ConfigMapNotFound(_) | Self::ConfigMapUnreadable { .. } | Self::KeyNotFound { .. } => {
                Reason::ConfigMapNotFound
            }
            Self::FoldedComment | Self::NotText { .. } | Self::OtherType { .. } => Reason::InvalidSchema,
            Self::SchemaNotFound { .. } | Self::OtherRegistry { .. } | Self::VersionNotFound { .. } => {
                Reason::ReferenceNotFound
            }
            Self::NotReady { .. } | Self::MixedVersions { .. } => Reason::DependencyNotReady,
            Self::Cycle(_) => Reason::ReferenceCycle,
            Self::Naming(_) => Reason::InvalidSubject,
        }
    }

    /// Whether a user has to act. A missing object may be part of the same apply, so it gets time to appear.
    pub(crate) fn is_stalled(&self, timed_out: bool) -> bool {
        match self {
            Self::NotReady { .. } | Self::ConfigMapUnreadable { .. } => false,
            Self::Naming(_) | Self::FoldedComment | Self::Cycle(_) | Self::NotText { .. } | Self::OtherType { .. } => {
                true
            }
            _ => timed_out,
        }
    }
}

/// For an error that ends a command. A finding takes [`InputError::message`].
impl std::fmt::Display for InputError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&render::for_resource(&self.message()))
    }
}
