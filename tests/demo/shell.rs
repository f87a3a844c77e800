//! Runs commands and echoes them with their output.

use std::fmt::Debug;
use std::path::PathBuf;
use std::process::Command;

use serde_json::Value;
use test_support::harness::{Output, operator, programs, tools};

use super::checkout::Checkout;
use super::screen::Screen;
use super::servers::Servers;

/// The demo's namespace.
pub const NAMESPACE: &str = "shop";

/// An error that stops the demo.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// A check failed.
    #[error("{0}")]
    Check(String),
    #[error("I/O error: {0}")]
    Io(#[from] std::io::Error),
    #[error("registry request failed: {0}")]
    Registry(#[from] reqwest::Error),
    #[error("the response is not valid JSON: {0}")]
    Json(#[from] serde_json::Error),
}

impl Failure {
    /// A failed check with this message.
    pub fn new(message: impl Into<String>) -> Self {
        Self::Check(message.into())
    }
}

/// Runs kubectl and schema-registrar, and sends the requests that the demo shows as curl commands.
#[derive(Debug)]
pub struct Shell {
    pub screen: Screen,
    pub checkout: Checkout,
    kubeconfig: PathBuf,
    registry: String,
    http: reqwest::Client,
}

impl Shell {
    /// Opens a shell in a new namespace as the cluster admin.
    pub async fn open(screen: Screen, servers: &Servers) -> Result<Self, Failure> {
        let folder = servers.folder().join(NAMESPACE);
        let registry = servers.registry.url();
        let checkout = Checkout::create(folder, &registry)?;
        let shell = Self {
            screen,
            checkout,
            kubeconfig: servers.kubernetes.admin().to_owned(),
            registry,
            http: servers.registry.http(),
        };
        shell.run_silently(&format!("kubectl create namespace {NAMESPACE}")).await?;
        shell.run_silently(&format!("kubectl config set-context --current --namespace={NAMESPACE}")).await?;
        Ok(shell)
    }

    /// Runs a command and echoes it with its output.
    pub async fn run(&self, line: &str) -> Result<String, Failure> {
        self.screen.command(line);
        let printed = self.run_silently(line).await?;
        self.screen.output(&printed);
        Ok(printed)
    }

    /// Runs a command without echoing it. Arguments are split at spaces, and cannot be quoted.
    pub async fn run_silently(&self, line: &str) -> Result<String, Failure> {
        let Output { stdout, stderr, code, .. } = self.execute(line).await;
        if code == 0 {
            Ok(stdout)
        } else {
            Err(Failure::new(format!("`{line}` exited with {code}: {}", stderr.trim())))
        }
    }

    /// Reads a Kubernetes object as JSON.
    pub async fn object(&self, kind: &str, name: &str) -> Result<Value, Failure> {
        let text = self.run_silently(&format!("kubectl get {kind} {name} --output=json")).await?;
        Ok(serde_json::from_str(&text)?)
    }

    /// Queries the registry and prints the equivalent curl command.
    pub async fn curl(&self, path: &str) -> Result<Value, Failure> {
        self.screen.command(&format!("curl -K curlrc $REGISTRY{path}"));
        let text = self.get(path).await?;
        self.screen.output(&text);
        Ok(serde_json::from_str(&text)?)
    }

    /// Registers a schema file directly, bypassing the operator.
    pub async fn curl_register(&self, subject: &str, file: &str) -> Result<Value, Failure> {
        self.screen.command(&format!("curl -K curlrc --json @{file} $REGISTRY/subjects/{subject}/versions"));
        let body = self.checkout.read(file)?;
        let url = format!("{}/subjects/{subject}/versions", self.registry);
        let response = self.http.post(url).header("content-type", "application/json").body(body).send().await?;
        let text = response.error_for_status()?.text().await?;
        self.screen.output(&text);
        Ok(serde_json::from_str(&text)?)
    }

    /// The subject's registered versions.
    pub async fn versions(&self, subject: &str) -> Result<Value, Failure> {
        self.get_json(&format!("/subjects/{subject}/versions")).await
    }

    /// Queries the registry without printing anything.
    pub async fn get_json(&self, path: &str) -> Result<Value, Failure> {
        Ok(serde_json::from_str(&self.get(path).await?)?)
    }

    /// Edits a file and shows what changed.
    pub fn edit(&self, file: &str, old: &str, new: &str) -> Result<(), Failure> {
        let edit = self.checkout.edit(file, old, new)?;
        self.screen.diff(file, &edit.removed, &edit.added);
        Ok(())
    }

    /// Checks a claim and prints it.
    pub fn check<T: PartialEq + Debug>(&self, claim: &str, found: T, expected: T) -> Result<(), Failure> {
        if found == expected {
            self.screen.checked(claim);
            return Ok(());
        }
        Err(Failure::new(format!("check failed: {claim} (found {found:?}, expected {expected:?})")))
    }

    async fn execute(&self, line: &str) -> Output {
        let line = line.replace("$REGISTRY", &self.registry);
        let mut words = line.split_whitespace();
        let program = words.next().unwrap_or_default();
        let mut command = if program == "schema-registrar" {
            tools::outside_ci(operator::binary())
        } else {
            assert_eq!(program, "kubectl", "this shell runs no other program");
            Command::new(programs::kubernetes().kubectl)
        };
        let home = self.kubeconfig.parent().unwrap_or(self.checkout.folder());
        command.env("KUBECONFIG", &self.kubeconfig).env("HOME", home).env_remove("KUBECACHEDIR");
        command.current_dir(self.checkout.folder()).args(words);
        tools::run(program, command, "").await
    }

    async fn get(&self, path: &str) -> Result<String, Failure> {
        let response = self.http.get(format!("{}{path}", self.registry)).send().await?;
        Ok(response.error_for_status()?.text().await?)
    }
}
