//! `--command-config`: the registry's URL and credentials in a Kafka client's properties file.
//!
//! The file has secrets, so no message quotes a value from it, except for a file's path.

use std::collections::{BTreeSet, HashMap};
use std::ffi::OsStr;
use std::fmt;
use std::path::{Path, PathBuf};

use clap::builder::TypedValueParser;
use percent_encoding::percent_decode_str;
use url::Url;

use super::pem::{PemPart, read_pem};
use super::secret_path::existing;
use crate::registry::credentials::RESERVED_HEADERS;
use crate::repository::error::CommandError;
use crate::repository::formats::source::read_bytes;

/// Confluent's clients accept each registry setting with this prefix.
const PREFIX: &str = "schema.registry.";
const HEADER_PREFIX: &str = "request.header.";
/// The limit on the file's size, in bytes.
const MAX_SIZE: u64 = 1 << 20;

#[derive(Clone, Default)]
pub struct ClientProperties {
    file: PathBuf,
    values: HashMap<String, String>,
}

pub enum Login {
    Basic { user: String, password: String },
    Token(String),
    OAuth2 { token_url: String, client_id: String, secret: String, scopes: Vec<String> },
}

impl fmt::Debug for ClientProperties {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.file.fmt(f)
    }
}

/// Reads `--command-config`. A plain function would make clap quote the value in every error.
#[derive(Clone)]
pub struct PropertiesFile;

impl TypedValueParser for PropertiesFile {
    type Value = ClientProperties;

    fn parse_ref(
        &self,
        command: &clap::Command,
        argument: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<ClientProperties, clap::Error> {
        existing("--command-config", Path::new(value))
            .map_err(|error| clap::Error::raw(clap::error::ErrorKind::ValueValidation, format!("{error}\n")))?;
        ClientProperties::read.parse_ref(command, argument, value)
    }
}

impl ClientProperties {
    pub fn read(file: &str) -> Result<ClientProperties, String> {
        let bytes = read_bytes(Path::new(file), MAX_SIZE + 1).map_err(|error| format!("cannot read it: {error}"))?;
        if bytes.len() as u64 > MAX_SIZE {
            return Err("it is larger than the limit of 1 MiB".to_owned());
        }
        let mut values = HashMap::new();
        // Latin-1, as in Java, so that a password means the same to both. A byte order mark selects another encoding.
        let mut reader = java_properties::PropertiesIter::new(&bytes[..]);
        if let Err(error) = reader.read_into(|key, value| _ = values.insert(key, value)) {
            return Err(format!(
                "line {} is not a valid property; check its backslashes",
                error.line_number().unwrap_or(1)
            ));
        }
        let is_for_a_registry =
            |key: &String| [PREFIX, "basic.auth.", "bearer.auth."].iter().any(|start| key.starts_with(start));
        if !values.keys().any(is_for_a_registry) {
            return Err("it has no setting for a registry; add schema.registry.url".to_owned());
        }
        if values.iter().any(|(key, value)| key.contains(HEADER_PREFIX) && uses_config_provider(value)) {
            return Err(
                "a request.header uses a config provider, which is not supported; write the value itself".to_owned()
            );
        }
        Ok(ClientProperties { file: file.into(), values })
    }

    fn exact(&self, key: &str) -> Option<&str> {
        self.values.get(key).map(|value| value.trim()).filter(|value| !value.is_empty())
    }

    /// A setting with the prefix. Without it, a TLS setting is meant for the brokers.
    fn prefixed(&self, key: &str) -> Option<&str> {
        self.exact(&format!("{PREFIX}{key}"))
    }

    fn get(&self, key: &str) -> Option<&str> {
        self.prefixed(key).or(self.exact(key))
    }

    fn require(&self, key: &str) -> Result<String, CommandError> {
        let value = self.get(key).ok_or_else(|| self.error(&format!("{key} is missing; add it")))?;
        if uses_config_provider(value) {
            return Err(
                self.error(&format!("{key} uses a config provider, which is not supported; write the value itself"))
            );
        }
        Ok(value.to_owned())
    }

    fn error(&self, why: &str) -> CommandError {
        CommandError::for_file(&self.file, why)
    }

    /// The registry's URLs, without credentials. A text that is no URL is left for the connection to report.
    pub fn urls(&self) -> Vec<String> {
        let without_login = |text: &str| {
            let mut url = Url::parse(text).ok()?;
            url.set_username("").and(url.set_password(None)).ok()?;
            Some(url.to_string())
        };
        self.listed_urls().map(|text| without_login(text).unwrap_or_else(|| text.to_owned())).collect()
    }

    fn listed_urls(&self) -> impl Iterator<Item = &str> {
        self.prefixed("url").unwrap_or_default().split(',').map(str::trim).filter(|url| !url.is_empty())
    }

    pub fn login(&self) -> Result<Option<Login>, CommandError> {
        match self.get("bearer.auth.credentials.source") {
            None => self.basic_login(),
            Some("STATIC_TOKEN") => Ok(Some(Login::Token(self.require("bearer.auth.token")?))),
            Some("OAUTHBEARER") => Ok(Some(Login::OAuth2 {
                token_url: self.require("bearer.auth.issuer.endpoint.url")?,
                client_id: self.require("bearer.auth.client.id")?,
                secret: self.require("bearer.auth.client.secret")?,
                scopes: self
                    .get("bearer.auth.scope")
                    .unwrap_or_default()
                    .split_whitespace()
                    .map(str::to_owned)
                    .collect(),
            })),
            Some(_) => {
                Err(self.error("this bearer.auth.credentials.source is not supported; use STATIC_TOKEN or OAUTHBEARER"))
            }
        }
    }

    fn basic_login(&self) -> Result<Option<Login>, CommandError> {
        let default = if self.get("basic.auth.user.info").is_some() { "USER_INFO" } else { "URL" };
        let (user, password) = match self.get("basic.auth.credentials.source").unwrap_or(default) {
            "URL" => return Ok(self.login_in_url()),
            "USER_INFO" => {
                let both = self.require("basic.auth.user.info")?;
                let (user, password) =
                    both.split_once(':').ok_or_else(|| self.error("write basic.auth.user.info as USER:PASSWORD"))?;
                (user.to_owned(), password.to_owned())
            }
            "SASL_INHERIT" => (self.jaas_option("username")?, self.jaas_option("password")?),
            _ => {
                return Err(self
                    .error("this basic.auth.credentials.source is not supported; use USER_INFO, URL or SASL_INHERIT"));
            }
        };
        Ok(Some(Login::Basic { user, password }))
    }

    fn login_in_url(&self) -> Option<Login> {
        let url = Url::parse(self.listed_urls().next()?).ok()?;
        let decoded = |text| percent_decode_str(text).decode_utf8_lossy().into_owned();
        Some(Login::Basic { user: decoded(url.username()), password: decoded(url.password()?) })
    }

    fn jaas_option(&self, name: &str) -> Result<String, CommandError> {
        let value = quoted_option(&self.require("sasl.jaas.config")?, name);
        value.ok_or_else(|| self.error(&format!("sasl.jaas.config has no quoted {name}; use basic.auth.user.info")))
    }

    /// The headers with which Confluent Cloud selects the registry and the identity pool, and those of `request.header.*`.
    pub fn headers(&self) -> impl Iterator<Item = (&str, &str)> {
        let keys = [
            ("target-sr-cluster", "bearer.auth.logical.cluster"),
            ("Confluent-Identity-Pool-Id", "bearer.auth.identity.pool.id"),
        ];
        let names = self.values.keys().map(|key| key.strip_prefix(PREFIX).unwrap_or(key));
        let custom: BTreeSet<_> = names.filter_map(|key| Some((key.strip_prefix(HEADER_PREFIX)?, key))).collect();
        let custom = custom.into_iter().filter(|(name, _)| !RESERVED_HEADERS.contains(&&*name.to_lowercase()));
        keys.into_iter().chain(custom).filter_map(|(header, key)| Some((header, self.get(key)?)))
    }

    /// A part of the TLS settings, from the file itself or from the store that it names.
    pub fn pem(&self, part: PemPart) -> Result<Option<String>, CommandError> {
        let (inline, location) = match part {
            PemPart::Trusted => ("ssl.truststore.certificates", "ssl.truststore.location"),
            PemPart::Chain => ("ssl.keystore.certificate.chain", "ssl.keystore.location"),
            PemPart::Key => ("ssl.keystore.key", "ssl.keystore.location"),
        };
        if let Some(text) = self.prefixed(inline) {
            return Ok(Some(with_line_breaks(text)));
        }
        self.prefixed(location).map(|file| read_pem(existing(location, Path::new(file))?, part)).transpose()
    }
}

/// Whether a value has `${PROVIDER:…}`. Users choose the names of their providers.
fn uses_config_provider(value: &str) -> bool {
    let is_name =
        |name: &str| !name.is_empty() && name.chars().all(|next| next.is_ascii_alphanumeric() || "-_.".contains(next));
    let mut placeholders = value.split("${").skip(1).filter_map(|rest| rest.split_once('}')?.0.split_once(':'));
    placeholders.any(|(provider, _)| is_name(provider))
}

/// The value in `name="value"` or `name='value'`.
fn quoted_option(options: &str, name: &str) -> Option<String> {
    let value = options.split(name).skip(1).find_map(|rest| rest.trim_start().strip_prefix('='))?.trim_start();
    let quote = value.chars().next().filter(|first| matches!(first, '"' | '\''))?;
    let mut characters = value[1..].chars();
    let mut unescaped = String::new();
    loop {
        match characters.next()? {
            '\\' => unescaped.push(characters.next()?),
            end if end == quote => return Some(unescaped),
            other => unescaped.push(other),
        }
    }
}

/// Puts PEM's markers on lines of their own. A property that is continued with backslashes has lost its line breaks.
fn with_line_breaks(pem: &str) -> String {
    let line = |part: &str| {
        let is_marker = part.starts_with("BEGIN ") || part.starts_with("END ");
        if is_marker { format!("-----{part}-----\n") } else { part.split_whitespace().collect::<String>() + "\n" }
    };
    pem.split("-----").map(line).collect()
}
