//! The command line.

mod client_properties;
mod command_line;
mod commands;
mod connect;
mod help;
mod output;
mod pem;
mod secret_path;
mod token_file;
mod values;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

pub use self::commands::operator::RunArguments;
use self::commands::{
    apply, audit, backup, check, compare, explain, export, generate, history, init, lookup, operator, usage,
};
use self::output::print_diagnostic;
use crate::api::{crds, to_yaml};
use crate::gate::counterexample;
use crate::gate::remote::block_on;
use crate::telemetry::{self, LogFormat};

/// Manages a Kafka schema registry from Kubernetes resources or schema files.
#[derive(Debug, Parser)]
#[command(name = "schema-registrar", version, help_template = help::overview())]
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
    /// Writes a registrar.yaml for the schema files of a repository.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar init
  schema-registrar init services/orders
  schema-registrar init --registry https://registry.example.com")]
    Init(init::InitArguments),
    /// Checks resources and schema files against git, a directory or a registry.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar check
  schema-registrar check schemas --against-git origin/develop --fail-on NumberChanged,RenameWithoutAlias
  schema-registrar check manifests --registry https://registry.example.com
  schema-registrar check schemas --against-git origin/main --cluster
  schema-registrar check --render --against-git origin/main
  schema-registrar check --render --environment production --registry https://registry.example.com

Exit codes: 0 clean, 1 findings, 2 error or no verdict.")]
    Check(check::CheckArguments),
    /// Shows what the operator or apply would do in a registry. Never writes.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar plan manifests --registry https://registry.example.com
  schema-registrar plan --registry https://registry.example.com --against-git origin/main -o markdown
  schema-registrar plan --registry https://registry.example.com --applied-ref refs/applied/production

Exit codes: 0 no changes, 1 rejected, 2 error, 3 changes.")]
    Plan(apply::PlanArguments),
    /// Registers schemas and sets their levels, without a cluster. Never deletes.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar apply --registry http://localhost:8081 --disposable --wait 60
  schema-registrar apply --registry https://registry.example.com --applied-ref refs/applied/production
  schema-registrar apply schemas --registry https://registry.example.com --catch-up --branch develop
  schema-registrar apply --render --environment eu --registry https://registry.example.com --applied-ref refs/applied/eu

Exit codes: 0 all in sync, 1 rejected, 2 error.")]
    Apply(apply::ApplyArguments),
    /// Turns Avro, Protobuf and JSON Schema files into Schema resources.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar generate
  schema-registrar generate schemas --dir manifests
  schema-registrar generate --check

Exit codes: 0 done, 1 out of date (with --check), 2 error.")]
    Generate(generate::GenerateArguments),
    /// Writes a registry's subjects as resources.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar export --registry https://registry.example.com --dir manifests --subject 'orders-*'

Exit codes: 0 done, 1 some subjects were skipped, 2 error.")]
    Export(export::ExportArguments),
    /// Backs up a registry's versions, ids and settings.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar backup --registry https://registry.example.com --to registry.jsonl.gz
  schema-registrar backup --registry https://registry.example.com --to s3://backups/registry-prod

Exit codes: 0 done, 2 error.")]
    Backup(backup::take::BackupArguments),
    /// Checks a backup, and compares its ids with a registry. Never writes.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar verify registry.jsonl.gz
  schema-registrar verify s3://backups/registry-prod --registry https://registry.example.com

Exit codes: 0 the same, 1 missing or different, 2 error.")]
    Verify(backup::verify::VerifyArguments),
    /// Brings versions back into a registry with their ids. Writes only with --apply.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar restore s3://backups/registry-prod --registry https://registry.example.com
  schema-registrar restore registry.jsonl.gz --registry https://registry.example.com --id 42 --apply
  schema-registrar restore --cluster --registry https://registry.example.com --apply

Exit codes: 0 done or nothing to do, 1 conflict, loss or rejection, 2 error, 3 work to do.")]
    Restore(backup::restore::RestoreArguments),
    /// Prints the version and id of each schema file, or waits for them. Never writes.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar lookup schemas --registry https://registry.example.com
  schema-registrar lookup order.avsc --subject orders-value --registry https://registry.example.com
  schema-registrar lookup /schemas --registry http://registry.kafka:8081 --wait 600 --ids-to /ids

Exit codes: 0 all found, 1 one is not registered, 2 error or no schema.")]
    Lookup(lookup::LookupArguments),
    /// Shows which versions of a subject or file can read each other.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar history schemas/orders-value.avsc --html history.html
  schema-registrar history orders-value --registry https://registry.example.com")]
    History(history::HistoryArguments),
    /// Shows which declared consumer reads which field of a subject.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar usage orders-value --cluster
  schema-registrar usage orders-value manifests --html usage.html
  schema-registrar usage orders-value --cluster --registry https://registry.example.com -o json

Exit codes: 0 done, 1 some consumers could not be checked, 2 error.")]
    Usage(usage::UsageArguments),
    /// Counts the violations of policies in existing schemas. Never writes.
    #[command(after_help = help::MORE, after_long_help = "Examples:
  schema-registrar audit
  schema-registrar audit platform/registry.yaml --registry https://registry.example.com --html audit.html
  schema-registrar audit --subject 'public.*' --verbose

Exit codes: 0 done, 1 something could not be checked, 2 error.")]
    Audit(audit::AuditArguments),
    /// Explains a rule, an advice code or a reason.
    Explain {
        /// The code, "levels" for how to choose a level, or "policies" for their rules. Default: lists them.
        code: Option<String>,
    },
    /// Prints a shell completion script.
    Completions { shell: clap_complete::Shell },
    #[command(hide = true)]
    Counterexample,
    /// Prints the CustomResourceDefinitions as YAML.
    Crd,
}

/// Runs the selected command.
pub fn main(arguments: Arguments) -> ExitCode {
    let print = |text: String| Ok(output::print(&text).map(|()| 0)?);
    // The operator starts its own log. The other commands have one only on request.
    if !matches!(arguments.command, Command::Run(_))
        && let Ok(filter) = std::env::var("SCHEMA_REGISTRAR_LOG")
    {
        telemetry::start_logs(LogFormat::Text, &filter);
    }
    let result = match arguments.command {
        Command::Run(arguments) => return operator::run(&arguments),
        Command::Compare(arguments) => return compare::run(&arguments),
        Command::Crd => return print_crds(),
        Command::Init(arguments) => init::run(&arguments),
        Command::Check(arguments) => check::run(&arguments),
        Command::Plan(arguments) => apply::plan(&arguments),
        Command::Apply(arguments) => apply::run(&arguments),
        Command::Generate(arguments) => generate::run(&arguments),
        Command::Export(arguments) => block_on(export::run(&arguments)),
        Command::Backup(arguments) => block_on(backup::take::run(&arguments)),
        Command::Verify(arguments) => block_on(backup::verify::run(&arguments)),
        Command::Restore(arguments) => block_on(backup::restore::run(&arguments)),
        Command::Lookup(arguments) => lookup::run(&arguments),
        Command::History(arguments) => block_on(history::run(&arguments)),
        Command::Usage(arguments) => block_on(usage::run(&arguments)),
        Command::Audit(arguments) => block_on(audit::run(&arguments)),
        Command::Explain { code: None } => print(explain::list_codes()),
        Command::Explain { code: Some(code) } => explain::explain_code(&code).and_then(print),
        Command::Completions { shell } => print(completion_script(shell)),
        Command::Counterexample => print(counterexample::run()),
    };
    ExitCode::from(result.unwrap_or_else(|error| {
        error
            .message_lines()
            .iter()
            .for_each(|line| print_diagnostic(&format!("schema-registrar: {}", output::message_line(line))));
        2
    }))
}

fn completion_script(shell: clap_complete::Shell) -> String {
    let mut script = Vec::new();
    clap_complete::generate(
        shell,
        &mut <Arguments as clap::CommandFactory>::command(),
        "schema-registrar",
        &mut script,
    );
    String::from_utf8_lossy(&script).into_owned()
}

fn print_crds() -> ExitCode {
    let failed = |why: String| {
        print_diagnostic(&format!("schema-registrar: {why}"));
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
