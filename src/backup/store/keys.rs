//! The credentials and options of a store. A Secret and the environment name them alike, so that the Secret of a backup
//! also serves the Job that restores it.

use std::collections::BTreeMap;

use rustls::pki_types::CertificateDer;

use crate::registry::tls::{self, PemError};

/// Further certificates to trust, as PEM text.
const CA_KEY: &str = "ca.crt";
/// The variable with which AWS's own tools name a file of such certificates.
const CA_FILE_VARIABLE: &str = "AWS_CA_BUNDLE";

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
        Some(value.trim_start_matches('\u{feff}').trim().to_owned()).filter(|value| !value.is_empty())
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

    /// The certificates to trust besides the system's.
    pub(super) fn certificates(&self, scheme: &str) -> Result<Vec<CertificateDer<'static>>, KeyError> {
        let mut all = self.get(CA_KEY).as_deref().map(tls::certificates).transpose()?.unwrap_or_default();
        if let Some(path) = self.get(CA_FILE_VARIABLE).filter(|_| self.is_own() && scheme == "s3") {
            let text = std::fs::read_to_string(&path).map_err(|error| format!("cannot be read: {error}"));
            let parse = |text: String| {
                tls::certificates(text.trim_start_matches('\u{feff}')).map_err(|error| error.to_string())
            };
            all.extend(text.and_then(parse).map_err(|why| KeyError::CaFile { path, why })?);
        }
        Ok(all)
    }
}
