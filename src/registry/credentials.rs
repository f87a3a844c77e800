//! Builds credentials from a `SchemaRegistry` and the data of its Secrets. Pure.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use http::header::{AUTHORIZATION, HeaderName, HeaderValue};
use url::Url;

use super::auth::Credentials;
use super::oauth::{ClientCredentials, ClientLogin};
use super::tls::{self, PemError};
use super::token::RenewedToken;
use crate::api::{BasicAuth, BearerAuth, CREDENTIALS_LABEL, DataKind, Header, OAuth2, SchemaRegistrySpec, Tls};
use crate::schema::encoding::decode;

/// Headers that frame the request.
pub const RESERVED_HEADERS: [&str; 6] =
    ["connection", "content-length", "content-type", "host", "transfer-encoding", "upgrade"];

/// Parameters of a token request that come from other settings.
const RESERVED_PARAMETERS: [&str; 5] = ["audience", "client_id", "client_secret", "grant_type", "scope"];

/// The content of a Secret or ConfigMap. Not `Debug`: it holds secrets.
#[derive(Clone, PartialEq, Eq)]
pub struct CredentialData {
    /// Whether it has the credentials label.
    pub is_labelled: bool,
    pub data: BTreeMap<String, Vec<u8>>,
}

/// The objects that exist, by kind and name.
pub type Objects = BTreeMap<(DataKind, String), CredentialData>;

/// Everything that a spec's credentials are built from.
#[derive(Clone, Default)]
pub struct Secrets {
    pub objects: Objects,
    /// The token that `serviceAccountToken` names.
    pub token: Option<RenewedToken>,
}

/// Why credentials cannot be built. Never contains a value from a Secret.
#[derive(Debug, thiserror::Error)]
pub enum CredentialsError {
    /// One message for both cases, so that it does not reveal which Secrets exist.
    #[error(
        "Secret {0:?} does not exist in this namespace or lacks the label {CREDENTIALS_LABEL}=true; create or label it"
    )]
    SecretNotFound(String),
    #[error("{0} does not exist in this namespace; create it, or correct spec.tls.caRef")]
    CaNotFound(Location),
    #[error("{0} is missing or empty; add it, or correct the key name")]
    MissingKey(Location),
    #[error(
        "{0} is missing or empty; add it, or set certificateKey and privateKeyKey in spec.tls.clientCertificateRef"
    )]
    MissingTlsKey(Location),
    #[error("{0} is not UTF-8 text; save it as UTF-8, and certificates as PEM")]
    NotText(Location),
    #[error("{0} contains a newline or another control character; remove it")]
    ControlCharacter(Location),
    #[error("{0} contains a colon, which basic authentication does not allow in a user name")]
    ColonInUsername(Location),
    #[error("{0} {1}")]
    Pem(Location, PemError),
    #[error("{0:?} in spec.headers is not a valid header name; use letters, digits and hyphens")]
    HeaderName(String),
    #[error("the value of header {0:?} contains a newline or another control character; remove it")]
    HeaderValue(String),
    #[error("the value of header {0:?} has a character that is not ASCII, such as an accented letter; replace it")]
    HeaderNotAscii(String),
    #[error("header {0:?} is listed twice or is set by the operator; remove it from spec.headers")]
    HeaderConflict(String),
    #[error("serviceAccountToken {0:?} is available only to the operator")]
    NoToken(String),
    #[error("spec.auth.{0} is missing; set it, or serviceAccountToken")]
    NoSource(&'static str),
    #[error("spec.auth.oauth2.tokenUrl is not a valid URL")]
    TokenUrl,
    #[error(
        "the OAuth2 parameter {0:?} is derived from the other OAuth2 settings; remove it from the extra parameters"
    )]
    ReservedParameter(String),
    #[error("spec.tls.serverName is not a host name; write it without a scheme or port")]
    ServerName,
}

/// One key of a Secret or ConfigMap.
#[derive(Clone, Debug)]
pub struct Location {
    kind: DataKind,
    name: String,
    key: String,
}

impl Location {
    fn secret(name: &str, key: &str) -> Location {
        Location { kind: DataKind::Secret, name: name.to_owned(), key: key.to_owned() }
    }

    /// The command line names its objects after their flags.
    fn is_flag(&self) -> bool {
        self.name.starts_with("--")
    }
}

impl std::fmt::Display for Location {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.is_flag() {
            return write!(f, "the value of {}", self.name);
        }
        write!(f, "key {:?} of {} {:?}", self.key, self.kind, self.name)
    }
}

/// The Secrets and ConfigMaps that a spec names.
pub fn required_objects(spec: &SchemaRegistrySpec) -> BTreeSet<(DataKind, String)> {
    let mut secrets: Vec<&String> =
        spec.headers.iter().flat_map(|source| &source.secret_key_ref).map(|source| &source.name).collect();
    if let Some(auth) = &spec.auth {
        secrets.extend(auth.basic.iter().map(|basic| &basic.secret_ref.name));
        secrets.extend(auth.bearer.iter().flat_map(|bearer| &bearer.secret_ref).map(|secret| &secret.name));
        let keys = auth.oauth2.iter().flat_map(|oauth| [&oauth.client_id_ref, &oauth.client_secret_ref]);
        secrets.extend(keys.flatten().map(|key| &key.name));
    }
    secrets.extend(spec.tls.iter().flat_map(|tls| &tls.client_certificate_ref).map(|secret| &secret.name));
    let ca = spec.tls.iter().flat_map(|tls| &tls.ca_ref).map(|ca| (ca.kind, ca.name.clone()));
    secrets.into_iter().map(|name| (DataKind::Secret, name.clone())).chain(ca).collect()
}

/// Validates and combines everything that the spec names.
pub fn build(spec: &SchemaRegistrySpec, secrets: &Secrets) -> Result<Credentials, CredentialsError> {
    let mut builder = Builder { secrets, credentials: Credentials::default() };
    if let Some(auth) = &spec.auth {
        if let Some(basic) = &auth.basic {
            builder.basic(basic)?;
        } else if let Some(bearer) = &auth.bearer {
            builder.bearer(bearer)?;
        } else if let Some(oauth2) = &auth.oauth2 {
            builder.oauth2(oauth2)?;
        }
        if let Some(cluster) = auth.logical_cluster() {
            builder.header("target-sr-cluster", cluster)?;
        }
        if let Some(pool) = auth.identity_pool_id() {
            builder.header("Confluent-Identity-Pool-Id", pool)?;
        }
    }
    for Header { name, value, secret_key_ref } in &spec.headers {
        let value = match secret_key_ref {
            Some(secret) => builder.secret_line(&secret.name, &secret.key)?,
            None => value.clone().unwrap_or_default(),
        };
        builder.header(name, &value)?;
    }
    if let Some(tls) = &spec.tls {
        builder.tls(tls)?;
    }
    Ok(builder.credentials)
}

struct Builder<'a> {
    secrets: &'a Secrets,
    credentials: Credentials,
}

impl<'a> Builder<'a> {
    fn basic(&mut self, basic: &BasicAuth) -> Result<(), CredentialsError> {
        let name = &basic.secret_ref.name;
        let username = self.secret_line(name, &basic.username_key)?;
        if username.contains(':') {
            return Err(CredentialsError::ColonInUsername(Location::secret(name, &basic.username_key)));
        }
        let encoded = BASE64_STANDARD.encode(format!("{username}:{}", self.secret_line(name, &basic.password_key)?));
        self.credentials.secrets.push(encoded.clone());
        self.header(AUTHORIZATION.as_str(), &format!("Basic {encoded}"))
    }

    fn bearer(&mut self, spec: &BearerAuth) -> Result<(), CredentialsError> {
        if let Some(name) = &spec.service_account_token {
            self.credentials.bearer = Some(self.token(name)?);
            return Ok(());
        }
        let secret = spec.secret_ref.as_ref().ok_or(CredentialsError::NoSource("bearer.secretRef"))?;
        let token = self.secret_line(&secret.name, &spec.token_key)?;
        self.header(AUTHORIZATION.as_str(), &format!("Bearer {token}"))
    }

    fn token(&self, name: &str) -> Result<RenewedToken, CredentialsError> {
        self.secrets.token.clone().ok_or_else(|| CredentialsError::NoToken(name.to_owned()))
    }

    fn oauth2(&mut self, spec: &OAuth2) -> Result<(), CredentialsError> {
        if let Some(name) = spec.parameters.keys().find(|name| RESERVED_PARAMETERS.contains(&name.as_str())) {
            return Err(CredentialsError::ReservedParameter(name.clone()));
        }
        let audience = spec.audience.clone().map(|audience| ("audience".to_owned(), audience));
        self.credentials.oauth = Some(ClientCredentials {
            token_url: Url::parse(&spec.token_url).map_err(|_| CredentialsError::TokenUrl)?,
            login: self.client_login(spec)?,
            scopes: spec.scopes.clone(),
            parameters: audience.into_iter().chain(spec.parameters.clone()).collect(),
        });
        Ok(())
    }

    fn client_login(&mut self, spec: &OAuth2) -> Result<ClientLogin, CredentialsError> {
        let id = match &spec.client_id_ref {
            Some(source) => Some(self.secret_line(&source.name, &source.key)?),
            None => spec.client_id.clone(),
        };
        if let Some(name) = &spec.service_account_token {
            return Ok(ClientLogin::Assertion { id, token: self.token(name)? });
        }
        let source = spec.client_secret_ref.as_ref().ok_or(CredentialsError::NoSource("oauth2.clientSecretRef"))?;
        Ok(ClientLogin::Secret {
            id: id.unwrap_or_default(),
            secret: self.secret_line(&source.name, &source.key)?,
            authentication: spec.client_authentication.unwrap_or_default(),
        })
    }

    fn header(&mut self, name: &str, value: &str) -> Result<(), CredentialsError> {
        let parsed = HeaderName::try_from(name).map_err(|_| CredentialsError::HeaderName(name.to_owned()))?;
        let invalid = if value.is_ascii() { CredentialsError::HeaderValue } else { CredentialsError::HeaderNotAscii };
        let mut value = HeaderValue::try_from(value).map_err(|_| invalid(name.to_owned()))?;
        value.set_sensitive(true);
        let sends_token = self.credentials.oauth.is_some() || self.credentials.bearer.is_some();
        let is_reserved = RESERVED_HEADERS.contains(&parsed.as_str()) || (parsed == AUTHORIZATION && sends_token);
        if is_reserved || self.credentials.headers.insert(parsed, value).is_some() {
            return Err(CredentialsError::HeaderConflict(name.to_owned()));
        }
        Ok(())
    }

    fn tls(&mut self, spec: &Tls) -> Result<(), CredentialsError> {
        let invalid = |at| |error| CredentialsError::Pem(at, error);
        if let Some(ca) = &spec.ca_ref {
            // A CA bundle is never sent anywhere, so it needs no label.
            let at = Location { kind: ca.kind, name: ca.name.clone(), key: ca.key.clone() };
            let object = self.object(&at).filter(|object| object.data.contains_key(&ca.key));
            let object = object.ok_or_else(|| CredentialsError::CaNotFound(at.clone()))?;
            self.credentials.tls.ca = tls::certificates(&text(object, &at)?).map_err(invalid(at))?;
        }
        if let Some(secret) = &spec.client_certificate_ref {
            let chain = Location::secret(&secret.name, secret.certificate_key.as_deref().unwrap_or("tls.crt"));
            let key = Location::secret(&secret.name, secret.private_key_key.as_deref().unwrap_or("tls.key"));
            let read = |at: &Location| match self.secret(at) {
                Err(CredentialsError::MissingKey(at)) if !at.is_flag() => Err(CredentialsError::MissingTlsKey(at)),
                result => result,
            };
            let chain = tls::certificates(&read(&chain)?).map_err(invalid(chain))?;
            self.credentials.tls.identity = Some(tls::identity(chain, &read(&key)?).map_err(invalid(key))?);
        }
        let server_name = spec.server_name.clone().map(TryInto::try_into).transpose();
        self.credentials.tls.server_name = server_name.map_err(|_| CredentialsError::ServerName)?;
        self.credentials.tls.skip_verify = spec.insecure_skip_verify;
        Ok(())
    }

    /// A single-line value, which is also registered for redaction.
    fn secret_line(&mut self, name: &str, key: &str) -> Result<String, CredentialsError> {
        let at = Location::secret(name, key);
        let value = self.secret(&at)?;
        if value.contains(char::is_control) {
            return Err(CredentialsError::ControlCharacter(at));
        }
        self.credentials.secrets.push(value.clone());
        if !at.is_flag() {
            self.credentials.secret_names.insert(at.name);
        }
        Ok(value)
    }

    fn secret(&self, at: &Location) -> Result<String, CredentialsError> {
        let object = self.object(at).filter(|object| object.is_labelled);
        text(object.ok_or_else(|| CredentialsError::SecretNotFound(at.name.clone()))?, at)
    }

    fn object(&self, at: &Location) -> Option<&'a CredentialData> {
        self.secrets.objects.get(&(at.kind, at.name.clone()))
    }
}

/// A value without the byte order mark and final newline that `--from-file` and `echo | base64` leave in it.
fn text(object: &CredentialData, at: &Location) -> Result<String, CredentialsError> {
    let bytes = object.data.get(&at.key).map(Vec::as_slice).unwrap_or_default();
    let text = decode(bytes).ok_or_else(|| CredentialsError::NotText(at.clone()))?;
    match text.trim_end_matches('\n') {
        "" => Err(CredentialsError::MissingKey(at.clone())),
        text => Ok(text.to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{Value, json};

    use super::*;

    /// Every named object has `value` under each key that the specs below use.
    fn built(mut spec: Value, value: &[u8]) -> Result<Credentials, CredentialsError> {
        spec["urls"] = json!([]);
        let spec = serde_json::from_value(spec).unwrap();
        let data = BTreeMap::from(["username", "password", "ca.crt", "tls.crt"].map(|key| (key.into(), value.into())));
        let object = |name: &str| CredentialData { is_labelled: name != "unlabelled", data: data.clone() };
        let objects = required_objects(&spec).into_iter().map(|key| (key.clone(), object(&key.1))).collect();
        build(&spec, &Secrets { objects, token: None })
    }

    fn basic(name: &str) -> Value {
        json!({"auth": {"basic": {"secretRef": {"name": name}}}})
    }

    fn oauth2(parameters: Value) -> Value {
        let key = json!({"name": "sr", "key": "password"});
        json!({"auth": {"oauth2": {"tokenUrl": "http://idp", "clientIdRef": key, "clientSecretRef": key, "parameters": parameters}}})
    }

    #[rstest]
    fn line_ends_and_a_byte_order_mark_are_ignored(#[values("ab", "ab\n", "\u{feff}ab\r\n")] value: &str) {
        assert_eq!(built(basic("sr"), value.as_bytes()).unwrap().headers[AUTHORIZATION], "Basic YWI6YWI=");
    }

    #[rstest]
    #[case(basic("unlabelled"), b"canary", "lacks the label")]
    #[case(json!({"tls": {"clientCertificateRef": {"name": "unlabelled"}}}), b"canary", "lacks the label")]
    #[case(json!({"headers": [{"name": "a", "secretKeyRef": {"name": "unlabelled", "key": "password"}}]}), b"canary", "lacks the label")]
    #[case(basic("sr"), b"\n", "key \"username\" of Secret \"sr\" is missing or empty")]
    #[case(basic("sr"), b"canary\nb", "contains a newline")]
    #[case(basic("sr"), b"canary:b", "contains a colon")]
    #[case(basic("sr"), b"\xffcanary", "not UTF-8")]
    #[case(json!({"tls": {"caRef": {"name": "unlabelled"}}}), b"-----BEGIN canary", "not a valid PEM")]
    #[case(json!({"tls": {"clientCertificateRef": {"name": "sr", "certificateKey": "a"}}}), b"canary", "set certificateKey and")]
    #[case(json!({"tls": {"serverName": "sr:8081"}}), b"", "not a host name")]
    #[case(json!({"headers": [{"name": "a b", "value": ""}]}), b"", "not a valid header name")]
    #[case(json!({"headers": [{"name": "a", "value": "canary\n"}]}), b"", "contains a newline")]
    #[case(json!({"headers": [{"name": "Host", "value": ""}]}), b"", "set by the operator")]
    #[case(json!({"headers": [{"name": "a", "value": ""}, {"name": "A", "value": ""}]}), b"", "listed twice")]
    #[case(oauth2(json!({"client_secret": "canary"})), b"canary", "parameter \"client_secret\" is derived")]
    fn credential_errors_name_the_cause_but_not_the_value(
        #[case] spec: Value,
        #[case] value: &[u8],
        #[case] expected: &str,
    ) {
        let message = built(spec, value).err().unwrap().to_string();
        assert!(message.contains(expected) && !message.contains("canary"), "{message}");
    }
}
