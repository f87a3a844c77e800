//! Reads certificates and keys, and says how to convert a Java key store.

use std::path::Path;

use crate::repository::error::CommandError;
use crate::repository::formats::source::{InputError, read_bytes, read_text};

/// The first bytes of a JKS and of a JCEKS file.
const JAVA_FORMATS: [[u8; 4]; 2] = [[0xfe, 0xed, 0xfe, 0xed], [0xce; 4]];
const CA_FLAG: &str = "then add --ca-file ca.pem";
const OLD_CIPHER: &str = "for an old store, openssl needs -legacy";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PemPart {
    /// The certificates to trust.
    Trusted,
    /// The client's certificates.
    Chain,
    Key,
}

impl PemPart {
    pub fn flag(self) -> &'static str {
        match self {
            PemPart::Trusted => "--ca-file or SCHEMA_REGISTRAR_CA_FILE",
            PemPart::Chain => "--cert-file or SCHEMA_REGISTRAR_CERT_FILE",
            PemPart::Key => "--key-file or SCHEMA_REGISTRAR_KEY_FILE",
        }
    }
}

pub fn read_pem(file: &Path, part: PemPart) -> Result<String, CommandError> {
    match read_text(file, 8) {
        Err(InputError::NotUtf8 { .. }) => {
            let why = format!("this is not PEM; convert it with: {}", conversion(file, part));
            Err(CommandError::for_file(file, why))
        }
        result => Ok(result?),
    }
}

fn conversion(file: &Path, part: PemPart) -> String {
    let name = format!("'{}'", file.display().to_string().replace('\'', r"'\''"));
    let is_java_format = read_bytes(file, 4).is_ok_and(|start| JAVA_FORMATS.iter().any(|magic| start == magic));
    let is_certificate =
        file.extension().is_some_and(|extension| ["cer", "crt", "der"].iter().any(|known| extension == *known));
    match part {
        PemPart::Trusted if is_java_format => format!("keytool -list -rfc -keystore {name} > ca.pem; {CA_FLAG}"),
        PemPart::Trusted if is_certificate => format!("openssl x509 -inform der -in {name} -out ca.pem; {CA_FLAG}"),
        PemPart::Trusted => format!("openssl pkcs12 -in {name} -nokeys -out ca.pem; {CA_FLAG}; {OLD_CIPHER}"),
        PemPart::Chain | PemPart::Key if is_java_format => format!(
            "keytool -importkeystore -srckeystore {name} -destkeystore converted.p12 -deststoretype PKCS12 && {}",
            client_conversion("converted.p12")
        ),
        PemPart::Chain | PemPart::Key => format!("{}; {OLD_CIPHER}", client_conversion(&name)),
    }
}

/// Two commands, because TLS needs the key's own certificate first, and a store may start with its CA.
fn client_conversion(store: &str) -> String {
    format!(
        "openssl pkcs12 -in {store} -nodes -clcerts -out client.pem && \
         openssl pkcs12 -in {store} -nokeys -cacerts >> client.pem; \
         then add --cert-file client.pem --key-file client.pem"
    )
}
