//! What a Schema's past is if the registry has rejected the commits that were incompatible themselves.

use crate::api::Acknowledgement;
use crate::codes::Code;
use crate::repository::past::lineage::Version;
use crate::repository::past::schema_past::{EarlierSubject, SchemaPast};

/// The length of git's shortest usual abbreviation.
const MIN_HASH_LENGTH: usize = 7;

/// The hash of the commit that an entry declares to be rejected.
pub fn rejected_commit(entry: &Acknowledgement) -> Option<&str> {
    let is_hash = |path: &&str| path.len() >= MIN_HASH_LENGTH && path.bytes().all(|digit| digit.is_ascii_hexdigit());
    entry.path.as_deref().filter(is_hash).filter(|_| entry.code() == Some(Code::DraftInHistory))
}

/// The past that a Schema has if the registry rejected its suspects.
pub fn without_suspects(past: &SchemaPast) -> SchemaPast {
    let is_rejected = |version: &Version| {
        past.suspects.iter().flat_map(|suspect| &suspect.texts).any(|text| text.commit == version.commit)
    };
    let versions = match &past.suspects[..] {
        [suspect] if !suspect.is_undone => suspect.before.clone(),
        _ => past.versions().iter().filter(|version| !is_rejected(version)).cloned().collect(),
    };
    SchemaPast { past: EarlierSubject::Versions(versions), suspects: Vec::new(), ..past.clone() }
}
