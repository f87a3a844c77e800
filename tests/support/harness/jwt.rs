//! Bearer tokens without an identity provider.

use std::process::Command;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine};
use rcgen::{KeyPair, PKCS_RSA_SHA256, PublicKeyData, SigningKey};
use serde_json::{Value, json};

use super::{Role, go};

/// Signs RS256 JWTs with a key of its own.
#[derive(Debug)]
pub struct TokenIssuer(KeyPair);

impl TokenIssuer {
    /// Generates a signing key.
    pub fn new() -> Self {
        let output = Command::new(go::rsakey()).output().expect("rsakey starts");
        let key = KeyPair::from_pkcs8_pem_and_sign_algo(&String::from_utf8_lossy(&output.stdout), &PKCS_RSA_SHA256);
        Self(key.expect("rsakey prints an RSA key"))
    }

    /// A token that is valid for a day.
    pub fn token(&self, user: &str, role: Role) -> String {
        self.token_until(user, role, SystemTime::now() + Duration::from_secs(24 * 60 * 60))
    }

    /// A token that expires at `expiry`, which may be in the past.
    pub fn token_until(&self, user: &str, role: Role, expiry: SystemTime) -> String {
        let seconds = |time: SystemTime| time.duration_since(UNIX_EPOCH).expect("the time is after 1970").as_secs();
        let encode = |part: Value| BASE64_URL_SAFE_NO_PAD.encode(part.to_string());
        let issued = expiry.min(SystemTime::now());
        let claims = json!({"sub": user, "groups": [role.name()], "iat": seconds(issued), "exp": seconds(expiry)});
        let message = format!("{}.{}", encode(json!({"alg": "RS256", "typ": "JWT"})), encode(claims));
        let signature = self.0.sign(message.as_bytes()).expect("the key can sign");
        format!("{message}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature))
    }

    pub(super) fn public_key(&self) -> String {
        BASE64_STANDARD.encode(self.0.subject_public_key_info())
    }
}

impl Default for TokenIssuer {
    fn default() -> Self {
        Self::new()
    }
}
