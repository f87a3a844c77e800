//! What the base, the revision that a change is compared with, knows about one Schema.

use super::lineage::Version;
use super::revision::PlacedSchema;

/// The earlier versions of a subject. It has no default, because "new" needs proof.
#[derive(Clone)]
pub enum EarlierSubject {
    /// At least one version, oldest first.
    Versions(Vec<Version>),
    /// The base was read completely, and has no valid version.
    Absent,
    /// The subject may have versions that cannot be read, for this reason.
    Unknown(String),
}

#[derive(Clone)]
pub struct SchemaPast {
    pub past: EarlierSubject,
    /// Further candidates for the latest version, if the base declares the subject several times.
    pub other_latest_versions: Vec<Version>,
    /// The Schemas in the base that this one continues. They may be invalid, or have another subject.
    pub predecessors: Vec<PlacedSchema>,
    /// The same subject in other files, which still declare it.
    pub others: Vec<Version>,
}

impl SchemaPast {
    pub fn without_relatives(past: EarlierSubject) -> SchemaPast {
        SchemaPast { past, other_latest_versions: Vec::new(), predecessors: Vec::new(), others: Vec::new() }
    }

    /// The known versions, oldest first.
    pub fn versions(&self) -> &[Version] {
        match &self.past {
            EarlierSubject::Versions(versions) => versions,
            EarlierSubject::Absent | EarlierSubject::Unknown(_) => &[],
        }
    }
}
