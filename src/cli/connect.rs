//! The flags that describe a connection to a registry or a cluster.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};

use super::client_properties::{ClientProperties, Login, PropertiesFile};
use super::pem::{PemPart, read_pem};
use super::secret_path::existing;
use super::{token_file, values};
use crate::api::{DataKind, ImplementationChoice, Management, Reason, SchemaRegistry, SchemaRegistrySpec};
use crate::cli::output::print_diagnostic;
use crate::findings::render;
use crate::gate::remote::{Connect, RegistryConnection};
use crate::reconcile::common::messages::CHECK_ACCESS;
use crate::reconcile::connection::CLOUD_RATE;
use crate::reconcile::connection::session::Session;
use crate::reconcile::dry_run::loaded;
use crate::reconcile::dry_run::manifests::{MemoryStore, store};
use crate::reconcile::{Connection, Env, RunSettings, Writer};
use crate::registry::answers::Answers;
use crate::registry::credentials::{self, CredentialData, Secrets};
use crate::registry::{BaseUrl, Implementation, Priority};
use crate::repository::cluster::ClusterReader;
use crate::repository::error::CommandError;
use crate::repository::formats::source::read_text;

const REGISTRY_VARIABLE: &str = "SCHEMA_REGISTRAR_REGISTRY";
const CONNECT_PAUSE: Duration = Duration::from_millis(500);

// A file's flag allows a leading hyphen, or clap would quote a PEM text as an unknown argument.
#[derive(Args, Debug)]
#[command(next_help_heading = "Registry")]
#[command(group(clap::ArgGroup::new("oauth2_client").args(["username", "oauth2_assertion_file"]).multiple(true)))]
pub struct RegistryFlags {
    /// The base URL of the registry.
    #[arg(long, value_name = "URL", env = REGISTRY_VARIABLE, hide_env_values = true)]
    registry: Option<String>,
    /// A Kafka client's properties file, for the registry's URL and credentials. Flags and variables take precedence.
    #[arg(long, hide_short_help = true, value_name = "FILE", allow_hyphen_values = true, value_parser = PropertiesFile)]
    command_config: Option<ClientProperties>,
    /// The registry's product, if a gateway hides it. Default: it is detected.
    #[arg(long, hide_short_help = true, value_name = "PRODUCT", env = "SCHEMA_REGISTRAR_IMPLEMENTATION", value_parser = parse_implementation)]
    implementation: Option<ImplementationChoice>,
    /// The user name, API key or OAuth2 client id.
    #[arg(long, hide_short_help = true, env = "SCHEMA_REGISTRAR_USERNAME", hide_env_values = true)]
    username: Option<String>,
    /// A file with the password or client secret. Default: $SCHEMA_REGISTRAR_PASSWORD.
    #[arg(long, hide_short_help = true, value_name = "FILE", allow_hyphen_values = true, requires = "username")]
    password_file: Option<PathBuf>,
    /// A file with a bearer token, which may be renewed meanwhile. Default: $SCHEMA_REGISTRAR_TOKEN.
    #[arg(long, hide_short_help = true, value_name = "FILE", allow_hyphen_values = true, conflicts_with = "username")]
    token_file: Option<PathBuf>,
    /// Exchanges the user name and password, or the assertion, for a token at this endpoint.
    #[arg(
        long,
        hide_short_help = true,
        value_name = "URL",
        env = "SCHEMA_REGISTRAR_OAUTH2_TOKEN_URL",
        requires = "oauth2_client"
    )]
    oauth2_token_url: Option<String>,
    /// A file with a token to send as the client assertion, in place of a client secret. It may be renewed meanwhile.
    #[arg(
        long,
        hide_short_help = true,
        value_name = "FILE",
        allow_hyphen_values = true,
        requires = "oauth2_token_url",
        conflicts_with_all = ["password_file", "token_file"]
    )]
    oauth2_assertion_file: Option<PathBuf>,
    /// An OAuth2 scope to request.
    #[arg(long, hide_short_help = true, value_name = "SCOPE", requires = "oauth2_token_url")]
    oauth2_scope: Vec<String>,
    /// The API that the OAuth2 token is for. Auth0 requires it. Default: $SCHEMA_REGISTRAR_OAUTH2_AUDIENCE.
    #[arg(long, hide_short_help = true, value_name = "AUDIENCE", requires = "oauth2_token_url")]
    oauth2_audience: Option<String>,
    /// An extra parameter of the token request.
    #[arg(long, hide_short_help = true, value_name = "NAME=VALUE", requires = "oauth2_token_url")]
    oauth2_parameter: Vec<String>,
    /// Where the token request carries the client id and secret. Default: $SCHEMA_REGISTRAR_OAUTH2_CLIENT_AUTHENTICATION,
    /// or Header.
    #[arg(
        long, hide_short_help = true,
        value_name = "WHERE",
        value_parser = ["Header", "Body"],
        requires = "oauth2_token_url"
    )]
    oauth2_client_authentication: Option<String>,
    /// An extra request header.
    #[arg(long, hide_short_help = true, value_name = "NAME=VALUE")]
    header: Vec<String>,
    /// PEM certificates to trust instead of the system's.
    #[arg(
        long,
        hide_short_help = true,
        value_name = "FILE",
        allow_hyphen_values = true,
        env = "SCHEMA_REGISTRAR_CA_FILE",
        hide_env_values = true
    )]
    ca_file: Option<PathBuf>,
    /// A PEM client certificate.
    #[arg(
        long,
        hide_short_help = true,
        value_name = "FILE",
        allow_hyphen_values = true,
        env = "SCHEMA_REGISTRAR_CERT_FILE",
        hide_env_values = true,
        requires = "key_file"
    )]
    cert_file: Option<PathBuf>,
    /// The client certificate's PEM key.
    #[arg(
        long,
        hide_short_help = true,
        value_name = "FILE",
        allow_hyphen_values = true,
        env = "SCHEMA_REGISTRAR_KEY_FILE",
        hide_env_values = true,
        requires = "cert_file"
    )]
    key_file: Option<PathBuf>,
    /// Accepts any certificate. For testing only.
    #[arg(long, hide_short_help = true)]
    insecure_skip_verify: bool,
    /// The timeout of one request.
    #[arg(long, hide_short_help = true, value_name = "SECONDS", default_value_t = 10, value_parser = clap::value_parser!(u8).range(1..=120))]
    timeout: u8,
    /// The maximum request rate. Default: no limit, until the registry answers HTTP 429. Confluent Cloud gets 20, unless you set a value other than 100 or 1000.
    #[arg(long, hide_short_help = true, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    requests_per_second: Option<u16>,
}

#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Cluster")]
pub struct ClusterFlags {
    /// Also reads the resources in the current kubeconfig context.
    ///
    /// Those are Schemas, settings, access rules and consumers. It never writes.
    #[arg(long)]
    pub cluster: bool,
    /// The namespace of resources that name none. Default: the one that they have in the cluster, or else the context's.
    #[arg(long, hide_short_help = true, short, value_name = "NAME", requires = "cluster", value_parser = values::parse_object_name)]
    namespace: Option<String>,
}

impl ClusterFlags {
    pub fn reader(&self) -> ClusterReader {
        ClusterReader { namespace: self.namespace.clone() }
    }
}

impl RegistryFlags {
    /// Whether the command was given a registry.
    pub fn is_given(&self) -> bool {
        self.registry.is_some() || self.command_config.is_some()
    }

    /// The registry's URLs, in failover order.
    pub fn urls(&self) -> Vec<String> {
        match &self.registry {
            Some(url) => vec![url.clone()],
            None => self.command_config.iter().flat_map(ClientProperties::urls).collect(),
        }
    }

    pub async fn connect(&self) -> Result<RegistryConnection, CommandError> {
        Ok(self.connect_as(Management::Observe).await?.0)
    }

    /// Opens connections that share the registry's answers. Each tries again for up to `wait` while it is unavailable.
    pub fn for_dry_runs(&self, wait: Duration) -> impl Connect {
        let answers = Arc::default();
        async move || self.connect_within(wait, &answers).await
    }

    async fn connect_within(&self, wait: Duration, answers: &Arc<Answers>) -> Result<RegistryConnection, CommandError> {
        let deadline = Instant::now() + wait;
        loop {
            let error = match self.open(Management::Observe, Some(answers.clone())).await {
                Ok((connection, _)) => return Ok(connection),
                Err(error) => error,
            };
            let may_pass = match &error {
                CommandError::Registry(failure) => {
                    failure.is_transient() && failure.reason != Reason::RegistryUnauthorized
                }
                error => matches!(error, CommandError::Timeout(_)),
            };
            if !may_pass || Instant::now() >= deadline {
                return Err(error);
            }
            // A server that is starting may answer for routes that it does not have yet.
            answers.clear();
            tokio::time::sleep(CONNECT_PAUSE).await;
        }
    }

    /// The writer refuses every write, except those of a restore under `Management::Full`.
    pub async fn connect_as(&self, management: Management) -> Result<(RegistryConnection, Writer), CommandError> {
        self.open(management, None).await
    }

    async fn open(
        &self,
        management: Management,
        answers: Option<Arc<Answers>>,
    ) -> Result<(RegistryConnection, Writer), CommandError> {
        let (resource, secrets) = self.resource_and_secrets(management)?;
        let objects = Arc::new(MemoryStore::default());
        store(&objects.registries, resource.clone());
        let run = RunSettings { restores_backups: true, ..RunSettings::DRY_RUN };
        let env = Arc::new(Env { run, ..loaded::environment(objects, secrets.clone(), answers.clone()) });
        let open = Session::open(&env, env.connect(&resource)?, Priority::Change);
        let opened = tokio::time::timeout(Duration::from_secs(self.timeout.into()), open).await;
        let uses_oauth2 = resource.spec.auth.as_ref().is_some_and(|auth| auth.oauth2.is_some());
        let late = |_| {
            let (server, flags) = match uses_oauth2 {
                true => ("the token endpoint or the registry", "--oauth2-token-url and --registry"),
                false => ("the registry", "--registry"),
            };
            CommandError::Timeout(format!(
                "{server} did not respond within {} s; check {flags}, or raise --timeout",
                self.timeout
            ))
        };
        match opened.map_err(late)? {
            Ok((session, writer)) => {
                Ok((RegistryConnection { session, secrets, levels: Default::default(), answers }, writer))
            }
            Err(failure) if uses_oauth2 && failure.reason == Reason::RegistryUnauthorized => {
                Err(CommandError::OAuth2(failure))
            }
            Err(failure) => Err(failure.into()),
        }
    }

    /// A connection that has made no request, for an account that a probe may be denied to.
    pub fn connect_without_probe(&self) -> Result<Connection, CommandError> {
        let (resource, secrets) = self.resource_and_secrets(Management::Observe)?;
        let allow_link_local = false;
        let connection = Connection::new(&resource, allow_link_local)?;
        connection.pace_for_a_command();
        let credentials = credentials::build(&resource.spec, &secrets);
        connection.set_credentials(Ok(credentials.map_err(|error| CommandError::Usage(error.to_string()))?));
        Ok(connection)
    }

    fn resource_and_secrets(&self, management: Management) -> Result<(SchemaRegistry, Secrets), CommandError> {
        let (spec, secrets) = self.registry_spec_and_secrets()?;
        let spec = SchemaRegistrySpec { management, implementation: self.implementation.unwrap_or_default(), ..spec };
        let mut resource = SchemaRegistry::new(render::REGISTRY_OF_FLAGS, spec);
        resource.metadata.namespace = Some("default".into());
        Ok((resource, secrets))
    }

    /// A forgotten variable must not send the file's credentials to another registry.
    fn refuse_variable_for_another_registry(&self, properties: &ClientProperties) -> Result<(), CommandError> {
        let Ok(exported) = std::env::var(REGISTRY_VARIABLE) else { return Ok(()) };
        let origin = |url: &String| url::Url::parse(url).map(|url| url.origin());
        let in_file: Vec<_> = properties.urls().iter().map(origin).collect();
        if self.registry.as_ref() != Some(&exported) || in_file.is_empty() || in_file.contains(&origin(&exported)) {
            return Ok(());
        }
        Err(CommandError::Usage(format!(
            "{REGISTRY_VARIABLE} and --command-config name different registries; unset the variable"
        )))
    }

    /// The flags as a spec and its Secrets, so that the operator's code validates and uses them.
    fn registry_spec_and_secrets(&self) -> Result<(SchemaRegistrySpec, Secrets), CommandError> {
        let properties = self.command_config.clone().unwrap_or_default();
        self.refuse_variable_for_another_registry(&properties)?;
        let urls = self.urls();
        let missing = || CommandError::Usage(format!("this command needs --registry URL, or {REGISTRY_VARIABLE}"));
        let url = urls.first().ok_or_else(missing)?;
        let source = if self.registry.is_some() { "--registry" } else { "schema.registry.url" };
        let base = BaseUrl::parse(url).map_err(|error| CommandError::Usage(format!("{source}: {error}")))?;
        let mut headers = split_name_value_pairs("--header", &self.header)?;
        for (name, value) in properties.headers() {
            if !headers.iter().any(|(given, _)| given.eq_ignore_ascii_case(name)) {
                headers.push((name, value));
            }
        }
        let rate = self.requests_per_second.unwrap_or(default_rate(&base));
        let mut spec = json!({
            "urls": urls,
            "headers": headers.iter().map(|(name, value)| json!({"name": name, "value": value})).collect::<Vec<_>>(),
            "tls": {"insecureSkipVerify": self.insecure_skip_verify},
            "limits": {"timeoutSeconds": self.timeout, "requestsPerSecond": rate},
        });

        let mut secrets = Secrets::default();
        if let Some((auth, file)) = self.auth_with_token_file()? {
            spec["auth"] = auth;
            secrets.token = Some(token_file::open(file)?);
        } else if let Some(login) = self.login(&properties)? {
            spec["auth"] = self.auth_spec(login, &mut secrets)?;
        }
        let pem = |flag: &Option<PathBuf>, part: PemPart| match flag {
            Some(file) => read_pem(existing(part.flag(), file)?, part).map(Some),
            None => properties.pem(part),
        };
        if let Some(ca) = pem(&self.ca_file, PemPart::Trusted)? {
            spec["tls"]["caRef"] = add_secret(&mut secrets, "--ca-file", &[("ca.crt", &ca)]);
        }
        if let (Some(chain), Some(key)) = (pem(&self.cert_file, PemPart::Chain)?, pem(&self.key_file, PemPart::Key)?) {
            spec["tls"]["clientCertificateRef"] =
                add_secret(&mut secrets, "--cert-file or --key-file", &[("tls.crt", &chain), ("tls.key", &key)]);
        }
        Ok((serde_json::from_value(spec).map_err(|error| CommandError::Usage(error.to_string()))?, secrets))
    }

    /// The value of `spec.auth` for a token from a file, and that file. It stands for the operator's ServiceAccount token.
    fn auth_with_token_file(&self) -> Result<Option<(Value, &Path)>, CommandError> {
        if let (Some(file), Some(token_url)) = (&self.oauth2_assertion_file, &self.oauth2_token_url) {
            let client_id = self.username.as_ref().filter(|name| !name.is_empty());
            let login = json!({"clientId": client_id, "serviceAccountToken": "--oauth2-assertion-file"});
            let file = existing("--oauth2-assertion-file", file)?;
            return Ok(Some((self.oauth2_spec(token_url, &self.oauth2_scope, login)?, file)));
        }
        let file = self.token_file.as_deref().map(|file| existing("--token-file", file)).transpose()?;
        Ok(file.map(|file| (json!({"bearer": {"serviceAccountToken": "--token-file"}}), file)))
    }

    /// The other credentials from flags and variables, or else from `--command-config`.
    fn login(&self, properties: &ClientProperties) -> Result<Option<Login>, CommandError> {
        let Some(user) = self.username.clone().filter(|name| !name.is_empty()) else {
            return match variable("SCHEMA_REGISTRAR_TOKEN") {
                Some(token) => Ok(Some(Login::Token(token))),
                None => properties.login(),
            };
        };
        let file = self.password_file.as_deref().map(|file| existing("--password-file", file)).transpose()?;
        let in_file = file.map(|path| read_text(path, 8)).transpose()?;
        let Some(password) = in_file.or(variable("SCHEMA_REGISTRAR_PASSWORD")) else {
            return Err(CommandError::Usage("--username needs --password-file or SCHEMA_REGISTRAR_PASSWORD".into()));
        };
        Ok(Some(match self.oauth2_token_url.clone() {
            Some(token_url) => {
                Login::OAuth2 { token_url, client_id: user, secret: password, scopes: self.oauth2_scope.clone() }
            }
            None => Login::Basic { user, password },
        }))
    }

    /// The value of `spec.auth`.
    fn auth_spec(&self, login: Login, secrets: &mut Secrets) -> Result<Value, CommandError> {
        let flags = "--username or --password-file";
        Ok(match login {
            Login::Token(token) => {
                json!({"bearer": {"secretRef": add_secret(secrets, "--token-file", &[("token", &token)])}})
            }
            Login::Basic { user, password } => {
                let secret = add_secret(secrets, flags, &[("username", &user), ("password", &password)]);
                json!({"basic": {"secretRef": secret}})
            }
            Login::OAuth2 { token_url, client_id, secret, scopes } => {
                add_secret(secrets, flags, &[("username", &client_id), ("password", &secret)]);
                let authentication = self.oauth2_client_authentication.clone();
                let login = json!({
                    "clientIdRef": {"name": flags, "key": "username"},
                    "clientSecretRef": {"name": flags, "key": "password"},
                    "clientAuthentication": authentication.or(variable("SCHEMA_REGISTRAR_OAUTH2_CLIENT_AUTHENTICATION")),
                });
                self.oauth2_spec(&token_url, &scopes, login)?
            }
        })
    }

    /// The value of `spec.auth` for OAuth2. `oauth2` has the fields that identify the client.
    fn oauth2_spec(&self, token_url: &str, scopes: &[String], mut oauth2: Value) -> Result<Value, CommandError> {
        let audience = self.oauth2_audience.clone().filter(|audience| !audience.is_empty());
        let parameters = split_name_value_pairs("--oauth2-parameter", &self.oauth2_parameter)?;
        oauth2["tokenUrl"] = json!(token_url);
        oauth2["scopes"] = json!(scopes);
        oauth2["audience"] = json!(audience.or(variable("SCHEMA_REGISTRAR_OAUTH2_AUDIENCE")));
        oauth2["parameters"] = json!(BTreeMap::from_iter(parameters));
        Ok(json!({"oauth2": oauth2}))
    }
}

/// Stores a Secret under the name of its flags, which error messages then show. Returns a reference to it.
fn add_secret(secrets: &mut Secrets, flags: &str, data: &[(&str, &str)]) -> Value {
    let data = data.iter().map(|(key, value)| ((*key).to_owned(), value.as_bytes().to_vec())).collect();
    secrets.objects.insert((DataKind::Secret, flags.to_owned()), CredentialData { is_labelled: true, data });
    json!({"name": flags})
}

/// For a command that has found subjects to be absent.
pub fn warn_if_subjects_may_be_hidden(connection: &Connection) {
    if connection.may_hide_subjects() {
        print_diagnostic(&format!("warning: {CHECK_ACCESS}"));
    }
}

/// CI services turn a secret that is not set into an empty variable.
fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// The requests in flight are always bounded, so only a published quota needs a rate.
fn default_rate(registry: &BaseUrl) -> u16 {
    if registry.is_confluent_cloud() { CLOUD_RATE } else { u16::MAX }
}

/// Splits the values of a repeated NAME=VALUE flag.
fn split_name_value_pairs<'a>(flag: &str, values: &'a [String]) -> Result<Vec<(&'a str, &'a str)>, CommandError> {
    // In curl's form, the padding of a secret would pass for the separator, and a later error would print it.
    let is_name = |name: &str| !name.contains(' ') && (flag != "--header" || !name.contains(':'));
    let all: Option<_> = values.iter().map(|value| value.split_once('=').filter(|(name, _)| is_name(name))).collect();
    all.ok_or_else(|| CommandError::Usage(format!("write {flag} as NAME=VALUE")))
}

/// Accepts the values of `spec.implementation` in any case. CI services turn a variable that is not set into an empty one.
fn parse_implementation(word: &str) -> Result<ImplementationChoice, String> {
    let names = Implementation::names();
    match names.iter().find(|name| name.eq_ignore_ascii_case(word)) {
        Some(name) => serde_json::from_value(json!(name)).map_err(|error| error.to_string()),
        None if word.is_empty() || word.eq_ignore_ascii_case("Auto") => Ok(ImplementationChoice::Auto),
        None => Err(format!("use one of {}", names.join(", "))),
    }
}

#[cfg(test)]
mod tests {
    use clap::FromArgMatches;
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::own_server("--registry=http://localhost:8081", 65535)]
    #[case::cloud("--registry=https://psrc-1.eu.aws.confluent.cloud", 20)]
    #[case::chosen("--registry=https://psrc-1.eu.aws.confluent.cloud --requests-per-second=70", 70)]
    fn request_rate(#[case] line: &str, #[case] expected: i32) {
        let command = RegistryFlags::augment_args(clap::Command::new("test").no_binary_name(true));
        let flags = RegistryFlags::from_arg_matches(&command.get_matches_from(line.split(' '))).unwrap();
        assert_eq!(flags.registry_spec_and_secrets().unwrap().0.limits.requests_per_second, expected);
    }
}
