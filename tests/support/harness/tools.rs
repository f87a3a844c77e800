//! Wrappers for kubectl, Helm and kstatus.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use futures::future::join;
use tokio::io::AsyncWriteExt;

use super::transcript::Transcript;
use super::{Scratch, TIMEOUT, go, programs};

/// Longer than the waits that tests pass to a tool, so that the tool's own message comes first.
const LONGEST_RUN: Duration = TIMEOUT.saturating_mul(4);

/// A tool's output and exit code.
#[derive(Debug, Clone)]
pub struct Output {
    /// The command line, for messages.
    pub command: String,
    pub stdout: String,
    pub stderr: String,
    /// Exit code; -1 when a signal ended it.
    pub code: i32,
}

impl Output {
    /// Returns stdout, or panics if the command failed.
    pub fn ok(self) -> String {
        let Self { command, stdout, stderr, code } = self;
        assert!(code == 0, "`{command}` ended with {code}\n{stderr}{stdout}");
        stdout
    }

    /// Returns stderr, or panics if the command succeeded.
    pub fn rejected(self) -> String {
        let Self { command, stdout, stderr, code } = self;
        assert!(code != 0, "`{command}` should have failed\n{stderr}{stdout}");
        stderr
    }
}

/// Runs kubectl with `kubeconfig`; `stdin` feeds `-f -`.
pub async fn kubectl(kubeconfig: &Path, arguments: &[&str], stdin: &str) -> Output {
    let mut command = Command::new(programs::kubernetes().kubectl);
    command.env("KUBECONFIG", kubeconfig).env("HOME", home(kubeconfig)).env_remove("KUBECACHEDIR");
    // Without this flag, kubectl gives discovery 32 seconds.
    command.arg(format!("--request-timeout={}s", TIMEOUT.as_secs())).args(arguments);
    run("kubectl", command, stdin).await
}

/// Runs Helm with `kubeconfig`.
pub async fn helm(kubeconfig: &Path, arguments: &[&str]) -> Output {
    let mut command = Command::new(programs::helm());
    command.env("KUBECONFIG", kubeconfig).env("HOME", home(kubeconfig)).args(arguments);
    run("helm", without_users_settings(command), "").await
}

/// Runs a Helm command that needs no cluster, such as `lint` or `template`.
pub async fn helm_offline(arguments: &[&str]) -> Output {
    let scratch = Scratch::new("helm");
    let mut command = Command::new(programs::helm());
    command.env("KUBECONFIG", "/dev/null").env("HOME", scratch.path()).args(arguments);
    run("helm", without_users_settings(command), "").await
}

/// Each object's kstatus result: `Current`, `InProgress`, `Failed`, `Terminating`, …
pub async fn kstatus(objects: &[serde_json::Value]) -> Vec<String> {
    let lines: Vec<String> = objects.iter().map(ToString::to_string).collect();
    let answers = run("kstatus", Command::new(go::kstatus()), &lines.join("\n")).await.ok();
    let answers: Vec<serde_json::Value> =
        answers.lines().map(|line| serde_json::from_str(line).expect("kstatus answers in JSON")).collect();
    assert_eq!(answers.len(), objects.len(), "kstatus answers once an object");
    answers.iter().map(|answer| answer["status"].as_str().expect("kstatus answers with a status").to_owned()).collect()
}

/// Runs a command to its end without blocking the caller's runtime. A command that hangs is killed, and fails the test.
pub async fn run(name: &str, command: Command, stdin: &str) -> Output {
    let arguments: Vec<_> = command.get_args().map(|argument| argument.to_string_lossy().into_owned()).collect();
    let line = format!("{name} {}", arguments.join(" "));
    let mut command = tokio::process::Command::from(command);
    // Scripts and the product pass these on to the kubectl and Helm that they start.
    command.envs(go::SHORT_RUN);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
    let mut child = command.spawn().unwrap_or_else(|error| panic!("cannot run {line}: {error}"));
    let mut pipe = child.stdin.take().expect("standard input is a pipe");
    // The tool may exit without reading all input.
    let write = async move { drop(pipe.write_all(stdin.as_bytes()).await) };
    let ended = tokio::time::timeout(LONGEST_RUN, join(write, child.wait_with_output())).await;
    let ((), output) = ended.unwrap_or_else(|_| panic!("`{line}` did not end within {LONGEST_RUN:?}"));
    let output = output.unwrap_or_else(|error| panic!("cannot read the output of {line}: {error}"));
    let output = Output {
        command: line,
        stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
        code: output.status.code().unwrap_or(-1),
    };
    if let Some(transcript) = Transcript::of_this_test().filter(|_| ["schema-registrar", "bash"].contains(&name)) {
        let Output { command, stdout, stderr, code } = &output;
        transcript.add(&format!("$ {command}\n{stdout}{stderr}exit code {code}"));
    }
    output
}

/// The folder of the kubeconfig serves as home, so that discovery caches of another server on the same port are never used.
fn home(kubeconfig: &Path) -> &Path {
    kubeconfig.parent().expect("a kubeconfig is in a folder")
}

fn without_users_settings(mut command: Command) -> Command {
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("HELM_") {
            command.env_remove(name);
        }
    }
    command
}

/// Hides the CI job that runs these tests, which the product would take for a job of the test's repository.
pub fn outside_ci(program: impl AsRef<std::ffi::OsStr>) -> Command {
    let mut command = Command::new(program);
    let is_of_ci = |name: &str| name == "CI" || name.starts_with("CI_") || name.starts_with("GITHUB_");
    for (name, _) in std::env::vars_os().filter(|(name, _)| is_of_ci(&name.to_string_lossy())) {
        command.env_remove(name);
    }
    command
}
