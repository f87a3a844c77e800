//! The hash of a canonical form, and the number of the algorithm behind it.

use std::collections::BTreeSet;

use sha2::{Digest, Sha256};

use crate::api::SchemaType;

/// The version of the canonical form. Any change to the form needs a new number.
pub(super) const ALGORITHM: u32 = 3;

/// The prefix of a fingerprint that is equal in every registry. It needs a new name if the algorithm changes.
const BY_CONTENT: &str = "content3:";

/// Name, qualified subject and version of each reference. Their order does not matter.
pub(super) type References = BTreeSet<(String, String, i64)>;

/// The hash of a canonical form, as in status: `3:sha256:…`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fingerprint(String);

impl Fingerprint {
    pub(super) fn of(
        algorithm: u32,
        schema_type: SchemaType,
        text: &str,
        references: &References,
        contract: Option<&str>,
    ) -> Fingerprint {
        let mut hash = Sha256::new();
        hash.update(schema_type.spelling());
        hash.update(b"\n");
        hash.update(text);
        for (name, subject, version) in references {
            hash.update(format!("\0{}:{name}{}:{subject}{version}", name.len(), subject.len()));
        }
        if let Some(contract) = contract {
            hash.update(format!("\0contract{contract}"));
        }
        Fingerprint(format!("{algorithm}:sha256:{}", hex::encode(hash.finalize())))
    }

    /// Returns the same hash with the prefix of a content fingerprint, which identifies references by their texts
    /// instead of their version numbers.
    pub(super) fn by_content(self) -> Fingerprint {
        Fingerprint(format!("{BY_CONTENT}{}", self.0.split_once(':').unwrap_or_default().1))
    }

    /// Whether a fingerprint from `spec.override` identifies references by their texts instead of their version
    /// numbers.
    pub(crate) fn is_by_content(written: &str) -> bool {
        written.starts_with(BY_CONTENT)
    }

    /// Wraps a fingerprint from a status.
    pub fn from_status(written: &str) -> Fingerprint {
        Fingerprint(written.to_owned())
    }

    /// Whether the current algorithm produced it. Others cannot be compared.
    pub fn is_of_present_algorithm(&self) -> bool {
        self.algorithm() == Some(ALGORITHM)
    }

    pub(crate) fn algorithm(&self) -> Option<u32> {
        self.0.split_once(':')?.0.parse().ok()
    }

    /// Whether both fingerprints have the same hash, ignoring the algorithm number. Algorithms 2 and 3 agree on texts
    /// that are already in normalized notation.
    pub(crate) fn has_same_hash(&self, other: &str) -> bool {
        self.0.split_once(':').zip(other.split_once(':')).is_some_and(|(own, other)| own.1 == other.1)
    }

    /// The text for status.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}
