//! The command line.

mod compare;
mod operator;
mod output;

use std::net::SocketAddr;
use std::process::ExitCode;

use clap::{Parser, Subcommand};

use crate::api::{crds, to_yaml};
use crate::telemetry::{DEFAULT_FILTER, LogFormat};

/// Manages a Kafka schema registry from Kubernetes resources.
#[derive(Debug, Parser)]
#[command(name = "schema-registrar", version)]
pub struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Runs the operator.
    Run(RunArguments),
    /// Checks two schemas for compatibility, without a registry.
    Compare(compare::CompareArguments),
    /// Prints the CustomResourceDefinitions as YAML.
    Crd,
}

/// The arguments of `run`.
#[derive(Debug, clap::Args)]
pub struct RunArguments {
    /// The address for /metrics, /healthz and /readyz.
    #[arg(long, default_value = "0.0.0.0:8080", env = "SCHEMA_REGISTRAR_LISTEN")]
    listen: SocketAddr,
    /// The log format.
    #[arg(long, value_enum, default_value_t, env = "SCHEMA_REGISTRAR_LOG_FORMAT")]
    log_format: LogFormat,
    /// The log filter: a level, or levels by module, such as debug,kube=info.
    #[arg(long, default_value = DEFAULT_FILTER, env = "SCHEMA_REGISTRAR_LOG")]
    log: String,
    /// Allow registry and token URLs with link-local addresses (169.254.0.0/16, fe80::/10).
    #[arg(long, env = "SCHEMA_REGISTRAR_ALLOW_LINK_LOCAL")]
    allow_link_local: bool,
}

/// Runs the selected command.
pub fn main(arguments: Arguments) -> ExitCode {
    match arguments.command {
        Command::Run(arguments) => operator::run(&arguments),
        Command::Compare(arguments) => compare::run(&arguments),
        Command::Crd => print_crds(),
    }
}

fn print_crds() -> ExitCode {
    let failed = |why: String| {
        eprintln!("schema-registrar: {why}");
        ExitCode::from(2)
    };
    let yaml: Result<Vec<String>, _> = crds().iter().map(to_yaml).collect();
    let text = match yaml {
        Ok(all) => all.iter().map(|yaml| format!("---\n{}\n", yaml.trim_end())).collect::<String>(),
        Err(error) => return failed(format!("cannot serialize the CRDs: {error}")),
    };
    match output::print(&text) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => failed(format!("cannot write the CRDs: {error}")),
    }
}
