//! The errors of a store, with its own reasons.

use crate::backup::file::FileError;

/// Stops listing a prefix that holds something else, or a store that never ends the list.
pub(super) const MAX_OBJECTS: usize = 100_000;

#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    #[error("cannot {action} {location}: {}", with_advice(.source, *.advice))]
    Request { action: &'static str, location: String, source: Box<object_store::Error>, advice: Option<&'static str> },
    #[error("{location} {source}")]
    File { location: String, source: FileError },
    #[error("{0} does not have the bytes that were written; check the store")]
    NotHeld(String),
    #[error("{0} has more than {MAX_OBJECTS} objects; use a prefix that only has backups")]
    Crowded(String),
    #[error(
        "{one} and {other} contradict each other, because the registry was used on after a loss, or two registries \
         write to this prefix; name the backup that your messages need"
    )]
    Ambiguous { one: String, other: String },
    #[error("{0}; it may hold ids that no other backup has, so make it readable, or name one file")]
    Incomplete(String),
    #[error(
        "{0}; it may hold ids that no newer backup has, so retrieve it from the archive, or add --missing skip if the \
         registry has lost nothing between it and the newest backup"
    )]
    Archived(String),
    #[error("{0} has no readable backup; check the prefix, or name one file")]
    NoBackup(String),
}

impl StoreError {
    fn library_error(&self) -> Option<&object_store::Error> {
        match self {
            StoreError::Request { source, .. } => Some(source),
            _ => None,
        }
    }

    pub fn is_not_found(&self) -> bool {
        matches!(self.library_error(), Some(object_store::Error::NotFound { .. }))
    }

    /// Whether a read failed for a reason that concerns this object, and that a retry would not change.
    pub fn is_of_one_object(&self) -> bool {
        use object_store::Error::{AlreadyExists, NotFound, PermissionDenied};
        // An archived object is HTTP 403 on S3, and 409 on Azure.
        matches!(self, StoreError::File { .. })
            || matches!(self.library_error(), Some(NotFound { .. } | PermissionDenied { .. } | AlreadyExists { .. }))
    }

    /// Whether the object is in an archive tier of S3 or Azure.
    pub fn is_archived(&self) -> bool {
        let is_archived = |cause: String| cause.contains("InvalidObjectState") || cause.contains("BlobArchived");
        self.library_error().map(cause).is_some_and(is_archived)
    }
}

/// Whether the store answered with HTTP 400. The library has no type for that.
pub(super) fn is_bad_request(error: &object_store::Error) -> bool {
    cause(error).starts_with("400 ")
}

pub(super) fn is_about_checksums(error: &object_store::Error) -> bool {
    let cause = cause(error).to_lowercase();
    cause.contains("checksum") || cause.contains("md5")
}

fn with_advice(error: &object_store::Error, advice_about_keys: Option<&str>) -> String {
    let cause = cause(error);
    let advice = match error {
        _ if cause.contains("UnknownIssuer") => {
            Some("add the store's CA to the Secret as ca.crt, or name its file in AWS_CA_BUNDLE (S3) or SSL_CERT_FILE")
        }
        object_store::Error::NotFound { .. } => None,
        _ => advice_about_keys,
    };
    advice.map(|advice| format!("{cause}; {advice}")).unwrap_or(cause)
}

/// The innermost error. The outer ones repeat the request, and count retries and milliseconds.
fn cause(error: &object_store::Error) -> String {
    let innermost = std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source()).last();
    let text = innermost.map(ToString::to_string).unwrap_or_default();
    text.trim_start_matches("Server returned non-2xx status code: ").trim_end_matches([':', ' ']).to_owned()
}
