//! Runs commands and echoes them with their output.

use std::fmt::Debug;
use std::path::PathBuf;
use std::process::Command;

use serde_json::Value;

use super::checkout::Checkout;
use super::harness::{Output, operator, programs, tools};
use super::screen::Screen;
use super::stage::Stage;

/// The demo's namespace.
pub const NAMESPACE: &str = "shop";

/// An error that stops the demo.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// A check failed.
    #[error("{0}")]
    NotSo(String),
    #[error("I/O error: {0}")]
    System(#[from] std::io::Error),
    #[error("registry request failed: {0}")]
    Registry(#[from] reqwest::Error),
    #[error("the response is not valid JSON: {0}")]
    Json(#[from] serde_json::Error),
}

impl Failure {
    /// A check failed.
    pub fn new(what: impl Into<String>) -> Self {
        Self::NotSo(what.into())
    }
}

/// A terminal with kubectl, schema-registrar and curl.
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
    pub async fn open(screen: Screen, stage: &Stage) -> Result<Self, Failure> {
        let folder = stage.folder().join(NAMESPACE);
        let registry = stage.registry.url();
        let checkout = Checkout::make(folder, &registry)?;
        let shell = Self {
            screen,
            checkout,
            kubeconfig: stage.server.admin().to_owned(),
            registry,
            http: stage.registry.http(),
        };
        shell.quietly(&format!("kubectl create namespace {NAMESPACE}")).await?;
        shell.quietly(&format!("kubectl config set-context --current --namespace={NAMESPACE}")).await?;
        Ok(shell)
    }

    /// Runs a command and echoes it with its output.
    pub async fn run(&self, line: &str) -> Result<String, Failure> {
        self.screen.command(line);
        let printed = self.quietly(line).await?;
        self.screen.output(&printed);
        Ok(printed)
    }

    /// Runs a command. Its words are split at spaces.
    pub async fn quietly(&self, line: &str) -> Result<String, Failure> {
        let Output { stdout, stderr, code, .. } = self.start(line).await;
        if code == 0 {
            Ok(stdout)
        } else {
            Err(Failure::new(format!("`{line}` exited with {code}: {}", stderr.trim())))
        }
    }

    /// An object as JSON.
    pub async fn object(&self, kind: &str, name: &str) -> Result<Value, Failure> {
        let text = self.quietly(&format!("kubectl get {kind} {name} --output=json")).await?;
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
        let answer = self.http.post(url).header("content-type", "application/json").body(body).send().await?;
        let text = answer.error_for_status()?.text().await?;
        self.screen.output(&text);
        Ok(serde_json::from_str(&text)?)
    }

    /// The subject's registered versions.
    pub async fn versions(&self, subject: &str) -> Result<Value, Failure> {
        Ok(serde_json::from_str(&self.get(&format!("/subjects/{subject}/versions")).await?)?)
    }

    /// Edits a file and shows what changed.
    pub fn edit(&self, file: &str, old: &str, new: &str) -> Result<(), Failure> {
        let edit = self.checkout.edit(file, old, new)?;
        let lines = |lines: &[String]| lines.iter().map(String::as_str).collect::<Vec<_>>().join("\n");
        let (removed, added) = (lines(&edit.removed), lines(&edit.added));
        self.screen.change(file, &removed.lines().collect::<Vec<_>>(), &added.lines().collect::<Vec<_>>());
        Ok(())
    }

    /// Checks a claim and prints it.
    pub fn check<T: PartialEq + Debug>(&self, claim: &str, found: T, wanted: T) -> Result<(), Failure> {
        if found == wanted {
            self.screen.checked(claim);
            return Ok(());
        }
        Err(Failure::new(format!("check failed: {claim} (found {found:?}, expected {wanted:?})")))
    }

    async fn start(&self, line: &str) -> Output {
        let mut words = line.split_whitespace();
        let program = words.next().unwrap_or_default();
        let mut command = if program == "schema-registrar" {
            Command::new(operator::binary())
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
        let answer = self.http.get(format!("{}{path}", self.registry)).send().await?;
        Ok(answer.error_for_status()?.text().await?)
    }
}
