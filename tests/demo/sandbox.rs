//! The tutorial's environment: a temporary directory, and a shell whose tools use the demo's servers.

use std::ffi::OsString;
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::Command;
use std::{env, fs};

use tempfile::TempDir;
use test_support::harness::{Output, operator, programs, tools};

use super::screen::Screen;
use super::servers::{ACCOUNT, Servers};
use super::shell::Failure;

/// Replaces the user's git settings, so that a commit needs no identity or signing key.
const GIT_CONFIG: &str = "[user]\nname = Sandbox\nemail = sandbox@example.com\n";

/// Raises the default timeout of `kubectl wait` from 30 seconds, which a loaded machine could exceed.
const KUBECTL_PREFERENCES: &str = "\
apiVersion: kubectl.config.k8s.io/v1beta1
kind: Preference
defaults: [{command: wait, options: [{name: timeout, default: 150s}]}]
";

/// The tools, settings and working directory of the shell. They are deleted on drop.
#[derive(Debug)]
pub struct Sandbox {
    /// Outside the checkout, so that the tutorial's git commands cannot change this repository.
    root: TempDir,
    variables: Vec<(&'static str, OsString)>,
    logs: PathBuf,
}

impl Sandbox {
    pub fn create(servers: &Servers) -> Result<Self, Failure> {
        let root = tempfile::Builder::new().prefix("schema-registrar-sandbox.").tempdir()?;
        let path = |name: &str| root.path().join(name);
        fs::create_dir(path("bin"))?;
        symlink(programs::kubernetes().kubectl, path("bin/kubectl"))?;
        symlink(programs::helm(), path("bin/helm"))?;
        symlink(operator::binary(), path("bin/schema-registrar"))?;
        fs::create_dir(path("work"))?;
        fs::write(path("ca.crt"), &servers.ca)?;
        fs::write(path("gitconfig"), GIT_CONFIG)?;
        fs::write(path("kuberc"), KUBECTL_PREFERENCES)?;
        // A copy, because the tutorial and the demo each change the current namespace.
        fs::copy(servers.kubernetes.admin(), path("kubeconfig"))?;

        let mut search_path = path("bin").into_os_string();
        search_path.push(":");
        search_path.push(env::var_os("PATH").unwrap_or_default());
        let variables = vec![
            ("PATH", search_path),
            ("KUBECONFIG", path("kubeconfig").into()),
            ("KUBECACHEDIR", path("kubectl-cache").into()),
            ("GIT_CONFIG_GLOBAL", path("gitconfig").into()),
            ("HISTFILE", path("history").into()),
            ("PS1", "sandbox$ ".into()),
            ("REGISTRY_URL", servers.registry.url().into()),
            ("REGISTRY_CA", path("ca.crt").into()),
            ("REGISTRY_USERNAME", ACCOUNT.name.into()),
            ("REGISTRY_PASSWORD", ACCOUNT.password.into()),
        ];
        Ok(Self { root, variables, logs: servers.folder().to_owned() })
    }

    /// Opens an interactive shell, and returns when the user leaves it.
    pub async fn open_shell(&self, screen: &Screen) -> Result<(), Failure> {
        screen.title("The sandbox is ready");
        screen.line("This shell has kubectl, helm and schema-registrar. Follow docs/tutorial/README.md in it.");
        screen.line("Type `exit` to stop the servers and delete the shell's directory.");
        screen.note(&format!("logs: {}", self.logs.display()));
        screen.blank_line();
        tokio::process::Command::from(self.bash()).kill_on_drop(true).status().await?;
        Ok(())
    }

    /// Runs a script until its first failing command. Errors are part of stdout, in the order that a terminal shows.
    pub async fn run(&self, script: &str) -> Output {
        let mut bash = self.bash();
        bash.env("KUBERC", self.root.path().join("kuberc"));
        bash.args(["-e", "-c", &format!("exec 2>&1\n{script}")]);
        tools::run("bash", bash, "").await
    }

    fn bash(&self) -> Command {
        let mut bash = tools::outside_ci("bash");
        // The user's startup files and variables could point the tools at a real cluster, registry or repository.
        bash.arg("--norc").current_dir(self.root.path().join("work"));
        for (name, _) in env::vars_os() {
            let prefixes = ["SCHEMA_REGISTRAR_", "HELM_", "GIT_", "BASH_ENV", "PROMPT_COMMAND"];
            if prefixes.iter().any(|prefix| name.to_string_lossy().starts_with(prefix)) {
                bash.env_remove(name);
            }
        }
        bash.envs(self.variables.iter().cloned());
        bash
    }
}
