//! The flags of `check`, `plan` and `apply`, and the output of `check`.

use std::path::PathBuf;
use std::time::Duration;

use crate::api::Level;
use crate::cli::connect::{ClusterFlags, RegistryFlags};
use crate::cli::output::render::{Format, render_report};
use crate::cli::{output, values};
use crate::compat::model::profile::{DEFAULT_PROFILE, Profile};
use crate::gate::default_base;
use crate::gate::facts::fail_on::Selector;
use crate::gate::facts::unit::Command;
use crate::gate::input::options::Options;
use crate::repository::error::CommandError;

#[derive(clap::Args, Debug)]
pub struct CheckArguments {
    /// Files, directories, or - for standard input.
    ///
    /// Other kinds of resource are ignored.
    #[arg(value_name = "PATH", default_value = ".")]
    pub paths: Vec<PathBuf>,
    /// A directory or file with the previous manifests.
    #[arg(long, hide_short_help = true, value_name = "DIR")]
    pub against: Option<PathBuf>,
    /// The git revision that the change will be merged into.
    ///
    /// The files that the merge would give are judged. Default: a pull request's target, or else the commit at which
    /// this branch left the default one.
    #[arg(long, value_name = "REV", conflicts_with = "against")]
    pub against_git: Option<String>,
    /// Accepts a base that is empty, or that lacks a rendered file. Their Schemas count as new.
    #[arg(long, hide_short_help = true)]
    pub allow_empty_base: bool,
    /// Renders each overlay and chart as Flux or Argo CD would.
    ///
    /// It runs your kustomize, kubectl or helm, and judges each environment separately.
    #[arg(long)]
    pub render: bool,
    /// With --render: only this environment.
    ///
    /// --registry and --cluster need it if there are several.
    #[arg(long, value_name = "NAME", requires = "render")]
    pub environment: Option<String>,
    /// With --render: the time limit of each rendering.
    #[arg(long, hide_short_help = true, value_name = "SECONDS", default_value_t = 60, value_parser = clap::value_parser!(u32).range(1..))]
    pub render_timeout: u32,
    /// Without --registry: the level of subjects that declare none. Default: registrar.yaml's, or BACKWARD.
    #[arg(long, hide_short_help = true, value_parser = values::parse_level, conflicts_with_all = ["registry", "command_config"])]
    pub level: Option<Level>,
    /// Without --registry: the registry rules to apply.
    #[arg(long, hide_short_help = true, default_value = DEFAULT_PROFILE.name, value_parser = values::parse_profile, conflicts_with_all = ["registry", "command_config"])]
    pub profile: &'static Profile,
    /// Only the resources whose registryRef has this name.
    #[arg(long, hide_short_help = true, value_name = "NAME")]
    pub registry_name: Option<String>,
    /// The project file. Default: the nearest registrar.yaml of each file.
    #[arg(long, hide_short_help = true, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    pub output: Format,
    /// The findings that cause exit code 1.
    ///
    /// Either error, advice for most warnings too, or the codes of some warnings. For check, they add to failOn of
    /// registrar.yaml, and to the warnings that fail it by default.
    #[arg(long, value_name = "WHAT", value_delimiter = ',', value_parser = values::parse_fail_on)]
    pub fail_on: Vec<Selector>,
    /// Also prints every file, warning and difference.
    #[arg(long, short)]
    pub verbose: bool,
    #[command(flatten)]
    pub connection: RegistryFlags,
    #[command(flatten)]
    pub cluster: ClusterFlags,
}

impl CheckArguments {
    pub fn options(&self, command: Command) -> Options {
        Options {
            command,
            paths: self.paths.clone(),
            config: self.config.clone(),
            against: self.against.clone(),
            against_git: self.against_git.clone(),
            allow_empty_base: self.allow_empty_base,
            render: self.render,
            render_timeout: self.render_timeout,
            environment: self.environment.clone(),
            registry_name: self.registry_name.clone(),
            level: self.level,
            profile: self.profile,
            fail_on: self.fail_on.clone(),
            uses_fail_on_of_projects: command == Command::Check,
            verbose: self.verbose,
            has_registry: self.connection.is_given(),
            cluster: self.cluster.cluster.then(|| self.cluster.reader()),
        }
    }
}

pub fn run(arguments: &CheckArguments) -> Result<u8, CommandError> {
    let report =
        default_base::run(&arguments.options(Command::Check), &arguments.connection.for_dry_runs(Duration::ZERO))?;
    output::print(&render_report(&report, arguments.output)?)?;
    Ok(report.exit_code())
}
