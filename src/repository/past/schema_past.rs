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
    /// One suspect whose break the base still has, or else those that were undone and that the change breaks.
    pub suspects: Vec<SuspectCommit>,
    /// Whether the base gives the file another subject, and `past` is from before that.
    pub has_returned: bool,
}

/// A commit whose text broke its level, so that the registry has probably rejected it.
#[derive(Clone)]
pub struct SuspectCommit {
    pub hash: String,
    /// Its text, and the following ones that kept its break.
    pub texts: Vec<Version>,
    /// The versions that the registry had before it, oldest first.
    pub before: Vec<Version>,
    /// Whether a later commit has ended the break.
    pub is_undone: bool,
    /// Whether it is suspect for other changed subjects too.
    pub is_shared: bool,
    /// Whether registrar.yaml was added after it, so that its text may be the first that was ever applied.
    pub predates_project: bool,
}

impl EarlierSubject {
    pub fn why_unknown(&self) -> Option<&str> {
        if let EarlierSubject::Unknown(why) = self { Some(why) } else { None }
    }
}

impl SchemaPast {
    pub fn without_relatives(past: EarlierSubject) -> SchemaPast {
        let (other_latest_versions, predecessors, others, suspects) = Default::default();
        SchemaPast { past, other_latest_versions, predecessors, others, suspects, has_returned: false }
    }

    pub fn latest(&self) -> Option<&Version> {
        self.versions().last()
    }

    /// The known versions, oldest first.
    pub fn versions(&self) -> &[Version] {
        match &self.past {
            EarlierSubject::Versions(versions) => versions,
            EarlierSubject::Absent | EarlierSubject::Unknown(_) => &[],
        }
    }
}
