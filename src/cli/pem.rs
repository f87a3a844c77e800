//! Reads certificates and keys, and says how to convert a Java key store.

use std::path::Path;

use crate::repository::error::CommandError;
use crate::repository::formats::source::{InputError, read_bytes, read_text};

/// The first bytes of a JKS and of a JCEKS file.
const JAVA_FORMATS: [[u8; 4]; 2] = [[0xfe, 0xed, 0xfe, 0xed], [0xce; 4]];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PemPart {
    /// The certificates to trust.
    Trusted,
    /// The client's certificates.
    Chain,
    Key,
}

pub fn read_pem(file: &Path, part: PemPart) -> Result<String, CommandError> {
    match read_text(file, 8) {
        Err(InputError::NotUtf8 { .. }) => {
            let why = format!("this is not PEM; if it is a key store, convert it with: {}", conversion(file, part));
            Err(CommandError::for_file(file, why))
        }
        result => Ok(result?),
    }
}

fn conversion(file: &Path, part: PemPart) -> String {
    let name = format!("'{}'", file.display().to_string().replace('\'', r"'\''"));
    let is_java_format = read_bytes(file, 4).is_ok_and(|start| JAVA_FORMATS.iter().any(|magic| start == magic));
    let client_flags = "then add --cert-file client.pem --key-file client.pem";
    match (part, is_java_format) {
        (PemPart::Trusted, true) => format!("keytool -list -rfc -keystore {name} > ca.pem; then add --ca-file ca.pem"),
        (PemPart::Trusted, false) => {
            format!("openssl pkcs12 -in {name} -nokeys -out ca.pem; then add --ca-file ca.pem")
        }
        (_, true) => format!(
            "keytool -importkeystore -srckeystore {name} -destkeystore converted.p12 -deststoretype PKCS12 && \
             openssl pkcs12 -in converted.p12 -nodes -out client.pem; {client_flags}"
        ),
        (_, false) => format!("openssl pkcs12 -in {name} -nodes -out client.pem; {client_flags}"),
    }
}
