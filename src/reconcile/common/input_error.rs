//! Why the text or the references of a `Schema` are not available.

use super::naming::NamingError;
use crate::api::{Reason, SchemaType};

/// A ConfigMap or reference that cannot be used.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InputError {
    #[error(
        "ConfigMap {0:?} does not exist in this namespace; create it, or correct spec.schemaFrom (with kustomize, check the hash suffix)"
    )]
    ConfigMapNotFound(String),
    #[error("cannot read ConfigMap {name:?}: {why}")]
    ConfigMapUnreadable { name: String, why: String },
    #[error("ConfigMap {name:?} has no key {key:?}; add it, or correct spec.schemaFrom")]
    KeyNotFound { name: String, key: String },
    #[error("key {key:?} of ConfigMap {name:?} is not UTF-8 text; save the file as UTF-8")]
    NotText { name: String, key: String },
    #[error(
        "reference {reference:?}: Schema {schema:?} does not exist in this namespace; create it, or correct schemaRef"
    )]
    SchemaNotFound { reference: String, schema: String },
    #[error(
        "reference {reference:?}: Schema {schema:?} belongs to another registry; reference its subject and version instead, or move it to this one"
    )]
    OtherRegistry { reference: String, schema: String },
    #[error("reference {reference:?}: the registry has no {} of subject {subject:?}; register it, or correct the reference",
        .version.map_or("versions".to_owned(), |version| format!("version {version}")))]
    VersionNotFound { reference: String, subject: String, version: Option<i64> },
    #[error("reference {reference:?} is a {found} schema, but spec.schemaType is {expected}; they must be the same")]
    OtherType { reference: String, found: SchemaType, expected: SchemaType },
    #[error("reference {reference:?}: waiting for Schema {schema:?} to become Ready{}",
        .reason.as_ref().map_or(String::new(), |reason| format!(" (it is {reason})")))]
    NotReady { reference: String, schema: String, reason: Option<String> },
    #[error("the references form a cycle: {}; remove one of them", .0.join(" -> "))]
    Cycle(Vec<String>),
    #[error(
        "subject {subject:?} is referenced at version {newer}, and at version {older} by {user:?}; only one can be used, so set follow: Always on the references that lead to version {older}, or pin both to one version"
    )]
    MixedVersions { subject: String, newer: i64, older: i64, user: String },
    #[error(
        "a // comment hides every definition, because line breaks were lost; write `schema: |` instead of `schema: >`"
    )]
    FoldedComment,
    #[error(transparent)]
    Naming(NamingError),
}

impl InputError {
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
