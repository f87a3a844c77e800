//! The credentials and options of a store. A Secret and the environment name them alike, so that the Secret of a backup
//! also serves the Job that restores it.

use std::collections::BTreeMap;

use rustls::pki_types::CertificateDer;

use crate::registry::tls::{self, PemError};
use crate::schema::encoding::{decode_lossy, without_mark};

/// Further certificates to trust, as PEM text.
const CA_KEY: &str = "ca.crt";
/// The variable with which AWS's own tools name a file of such certificates.
const CA_FILE_VARIABLE: &str = "AWS_CA_BUNDLE";
/// The variables that name a file with Google's credentials.
const KEY_FILE_VARIABLES: [&str; 4] =
    ["GOOGLE_APPLICATION_CREDENTIALS", "GOOGLE_SERVICE_ACCOUNT", "GOOGLE_SERVICE_ACCOUNT_PATH", "SERVICE_ACCOUNT"];

#[derive(Debug, thiserror::Error)]
pub enum KeyError {
    #[error("the Secret lacks the key {0}, or it is empty; add it")]
    Missing(&'static str),
    #[error("{0} contains a space or another invalid character")]
    Invalid(&'static str),
    #[error("the key {CA_KEY} of the Secret {0}")]
    Ca(#[from] PemError),
    #[error("the file {path:?} of {CA_FILE_VARIABLE} {why}")]
    CaFile { path: String, why: String },
    #[error("{0} must be a path, but its value names no file; correct the path, or write the content to a file")]
    NotAPath(&'static str),
}

/// Whose credentials are used. Not `Debug`: it holds secrets.
pub enum Identity {
    /// Only the keys of a Secret.
    Keys(BTreeMap<String, String>),
    /// The environment of this process, and then the cloud's metadata service.
    Own,
}

/// The keys of one kind of store. A Secret's other keys are ignored, because some would name a file or a server.
pub(super) struct CredentialKeys {
    pub required: &'static [&'static str],
    pub optional: &'static [&'static str],
    /// What to do if a request fails, and the environment lacks the required keys.
    pub advice: &'static str,
}

pub(super) const S3: CredentialKeys = CredentialKeys {
    required: &["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"],
    optional: &[
        "AWS_SESSION_TOKEN",
        "AWS_SERVER_SIDE_ENCRYPTION",
        "AWS_SSE_KMS_KEY_ID",
        "AWS_SSE_BUCKET_KEY_ENABLED",
        "AWS_VIRTUAL_HOSTED_STYLE_REQUEST",
    ],
    advice: "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are not set, so the cloud's own identity was tried; to use a \
        profile or SSO, run: eval \"$(aws configure export-credentials --format env)\"",
};

pub(super) const GOOGLE: CredentialKeys = CredentialKeys {
    required: &["GOOGLE_SERVICE_ACCOUNT_KEY"],
    optional: &[],
    advice: "GOOGLE_SERVICE_ACCOUNT_KEY is not set, so the default credentials or the cloud's own identity were tried; to \
        use your account, run: gcloud auth application-default login",
};

pub(super) const AZURE: CredentialKeys = CredentialKeys {
    required: &["AZURE_STORAGE_ACCOUNT_NAME", "AZURE_STORAGE_ACCOUNT_KEY"],
    optional: &[],
    advice: "AZURE_STORAGE_ACCOUNT_KEY is not set, so another identity was tried; to use az login, set \
        AZURE_USE_AZURE_CLI=true",
};

/// These are neither sent nor part of a host name, so they may contain anything.
const SIGNING_KEYS: [&str; 3] = ["AWS_SECRET_ACCESS_KEY", "GOOGLE_SERVICE_ACCOUNT_KEY", "AZURE_STORAGE_ACCOUNT_KEY"];

impl Identity {
    pub(super) fn is_own(&self) -> bool {
        matches!(self, Identity::Own)
    }

    /// A value without the line end or byte order mark that an editor adds. None if it is empty.
    pub(super) fn get(&self, name: &str) -> Option<String> {
        let value = match self {
            Identity::Keys(keys) => keys.get(name)?.clone(),
            Identity::Own => std::env::var(name).ok()?,
        };
        Some(without_mark(&value).trim().to_owned()).filter(|value| !value.is_empty())
    }

    /// The keys that are set, by the names of the library's options.
    pub(super) fn options(&self, names: &CredentialKeys) -> Result<Vec<(String, String)>, KeyError> {
        let mut options = Vec::new();
        for name in names.required.iter().chain(names.optional) {
            match self.get(name) {
                Some(value) if SIGNING_KEYS.contains(name) || value.bytes().all(|byte| byte.is_ascii_graphic()) => {
                    options.push((name.to_ascii_lowercase(), value));
                }
                Some(_) => return Err(KeyError::Invalid(name)),
                None if !self.is_own() && names.required.contains(name) => return Err(KeyError::Missing(name)),
                None => {}
            }
        }
        Ok(options)
    }

    pub(super) fn advice(&self, names: &CredentialKeys) -> Option<&'static str> {
        names.required.iter().any(|name| self.get(name).is_none()).then_some(names.advice)
    }

    /// Replaces an error of the library that quotes a key, which was given in place of its file's path.
    pub(super) fn misplaced_key(&self, error: &str) -> Option<KeyError> {
        let is_quoted = |name: &&str| self.get(name).is_some_and(|value| error.contains(&value) && is_no_file(&value));
        KEY_FILE_VARIABLES.into_iter().find(is_quoted).map(KeyError::NotAPath)
    }

    /// The certificates to trust besides the system's.
    pub(super) fn certificates(&self, scheme: &str) -> Result<Vec<CertificateDer<'static>>, KeyError> {
        let mut all = self.get(CA_KEY).as_deref().map(tls::certificates).transpose()?.unwrap_or_default();
        if let Some(path) = self.get(CA_FILE_VARIABLE).filter(|_| self.is_own() && scheme == "s3") {
            if is_no_file(&path) {
                return Err(KeyError::NotAPath(CA_FILE_VARIABLE));
            }
            let bytes = std::fs::read(&path).map_err(|error| format!("cannot be read: {error}"));
            let parse = |bytes: Vec<u8>| tls::certificates(&decode_lossy(&bytes)).map_err(|error| error.to_string());
            all.extend(bytes.and_then(parse).map_err(|why| KeyError::CaFile { path, why })?);
        }
        Ok(all)
    }
}

fn is_no_file(path: &str) -> bool {
    std::fs::metadata(path).is_err_and(|error| error.kind() != std::io::ErrorKind::PermissionDenied)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = r#"{"private_key": "canary"}"#;

    #[rstest::rstest]
    #[case::key_is_quoted(KEY, KEY, true)]
    #[case::file_exists("Cargo.toml", "Cargo.toml", false)]
    #[case::other_error(KEY, "no bucket", false)]
    fn key_in_place_of_its_path_is_not_quoted(#[case] value: &str, #[case] quoted: &str, #[case] is_replaced: bool) {
        let identity = Identity::Keys([("GOOGLE_APPLICATION_CREDENTIALS".to_owned(), value.to_owned())].into());

        let error = identity.misplaced_key(&format!("Unable to open service account file from {quoted}: not found"));

        assert_eq!(matches!(error, Some(KeyError::NotAPath("GOOGLE_APPLICATION_CREDENTIALS"))), is_replaced);
    }
}
