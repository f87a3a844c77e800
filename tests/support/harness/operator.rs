//! The operator itself, as a child process.

use std::path::Path;
use std::process::{Command, ExitStatus};
use std::time::Duration;

use super::{Process, free_port, until};

/// The program under test. `REGISTRAR_BINARY` selects another build, such as one without a fix.
pub fn binary() -> String {
    std::env::var("REGISTRAR_BINARY").unwrap_or_else(|_| super::target::binary().display().to_string())
}

/// The text of `/metrics` of the operator with this base URL.
pub async fn metrics(url: &str) -> String {
    let answer = super::http().get(format!("{url}/metrics")).send().await;
    answer.expect("the operator answers").text().await.expect("metrics are text")
}

/// A running operator. Killed when dropped.
#[derive(Debug)]
pub struct Operator {
    process: Process,
    port: u16,
}

impl Operator {
    /// Starts `schema-registrar run` with `kubeconfig`, appending its output to `log`.
    pub fn start(kubeconfig: &Path, arguments: &[&str], log: &Path) -> Self {
        Self::start_with_env(kubeconfig, arguments, &[], log)
    }

    /// Like [`start`](Self::start), with extra environment variables.
    pub fn start_with_env(kubeconfig: &Path, arguments: &[&str], env: &[(&str, &str)], log: &Path) -> Self {
        let port = free_port();
        let mut command = Command::new(binary());
        command.env("KUBECONFIG", kubeconfig).arg("run").arg(format!("--listen=127.0.0.1:{port}")).args(arguments);
        command.envs(env.iter().copied());
        Self { process: Process::start("schema-registrar", command, log), port }
    }

    /// Waits until `/readyz` succeeds.
    pub async fn ready(&mut self, limit: Duration) {
        let url = self.url() + "/readyz";
        let client = super::http();
        until("the operator to be ready", limit, async || {
            self.process.assert_running();
            client.get(&url).send().await.and_then(reqwest::Response::error_for_status)
        })
        .await;
    }

    /// The base URL of the health and metrics endpoints.
    pub fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    /// The text of `/metrics`.
    pub async fn metrics(&self) -> String {
        metrics(&self.url()).await
    }

    pub fn pid(&self) -> u32 {
        self.process.pid()
    }

    /// The sum of the series whose name and labels contain `part`.
    pub async fn metric(&self, part: &str) -> f64 {
        let text = self.metrics().await;
        text.lines().filter(|it| it.contains(part)).filter_map(|it| it.rsplit(' ').next()?.parse::<f64>().ok()).sum()
    }

    /// Resident memory in bytes.
    pub fn memory(&self) -> u64 {
        self.process.memory("VmRSS:")
    }

    pub fn signal(&mut self, name: &str) {
        self.process.signal(name);
    }

    /// Kills it with SIGKILL.
    pub fn sigkill(&mut self) {
        self.process.kill();
    }

    /// Sends SIGTERM and waits for exit.
    pub async fn sigterm(&mut self, limit: Duration) -> ExitStatus {
        self.process.terminate(limit).await
    }

    /// The exit status, once it has ended.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        self.process.ended()
    }

    /// The last lines of its log.
    pub fn log_tail(&self) -> String {
        self.process.log_tail()
    }

    /// Peak resident memory in bytes.
    pub fn peak_memory(&self) -> u64 {
        self.process.peak_memory()
    }

    /// CPU time used so far.
    pub fn cpu(&self) -> Duration {
        self.process.cpu()
    }
}
