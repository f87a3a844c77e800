//! The flags and the output of `apply`, and of its dry run.

use std::time::Duration;

use super::check::CheckArguments;
use crate::cli::output::render::{Format, render_report};
use crate::cli::{command_line, output};
use crate::gate::apply::{self, Mode, Outcome, Settings};
use crate::gate::decide::verdict::Action;
use crate::gate::default_base;
use crate::gate::facts::unit::Command;
use crate::gate::history::applied_ref::AppliedRef;
use crate::gate::history::job::Job;
use crate::gate::plan::permissions::Permissions;
use crate::gate::report::Report;
use crate::registry::BaseUrl;
use crate::repository::error::CommandError;

#[derive(clap::Args, Debug)]
#[command(
    // A variable that was set for `plan` may name production.
    mut_arg("registry", |flag| flag.env(None).required(true).help("The base URL of the registry to write to. No variable sets it")),
    mut_arg("against", |flag| flag.help("A directory or file with the manifests that were last applied. It stands in for git history, and cannot notice a rollback of the registry")),
    mut_arg("against_git", |flag| flag.help("The git revision that was last applied").long_help("The git revision that was last applied. Subjects that were added since count as new. Unlike --applied-ref, it cannot notice a rollback of the registry. A value that is empty or all zeros counts as none")),
    mut_arg("allow_empty_base", |flag| flag.help("Accepts an --against that is empty")),
    mut_arg("cluster", |flag| flag.hide_short_help(true)),
    mut_arg("level", |flag| flag.hide(true)),
    mut_arg("profile", |flag| flag.hide(true)),
)]
pub struct ApplyArguments {
    #[command(flatten)]
    pipeline: PipelineFlags,
    #[command(flatten)]
    input: CheckArguments,
}

#[derive(clap::Args, Debug)]
#[command(
    mut_arg("applied_ref", |flag| flag.help("Shows what apply would do with this ref, which is not moved").long_help("Shows what apply would do with this ref and with the same further flags, in any job. The ref is not moved.")),
    mut_args(|flag| if FLAGS_OF_APPLY.contains(&flag.get_id().as_str()) { flag.requires("applied_ref").hide(true) } else { flag }),
)]
pub struct PlanArguments {
    #[command(flatten)]
    pipeline: PipelineFlags,
    #[command(flatten)]
    input: CheckArguments,
}

const FLAGS_OF_APPLY: [&str; 7] = ["branch", "new_registry", "catch_up", "adopt", "disposable", "global", "wait"];

/// A command that a message offers has its own values for these.
const FLAGS_OF_ONE_RUN: [&str; 8] =
    ["applied_ref", "against", "against_git", "catch_up", "new_registry", "adopt", "global", "output"];

#[derive(clap::Args, Debug)]
struct PipelineFlags {
    /// For a pipeline: the ref on origin that records the last applied commit.
    ///
    /// An example is refs/applied/production. The registry must have that commit's schemas. After a success the ref
    /// moves to HEAD, except for a late job, or a hotfix that is behind the recorded commit or has an earlier date.
    /// A first run that registers something also needs --against-git or --new-registry.
    #[arg(long, value_name = "REF", conflicts_with = "against")]
    pub applied_ref: Option<String>,
    /// A further branch or tag that this registry follows; * is any text. Repeatable.
    ///
    /// Only a commit that the remote has on its default branch, on one of these, or as a tag of releases is written.
    #[arg(long, value_name = "NAME")]
    pub branch: Vec<String>,
    /// Confirms that no message carries an id that this registry has lost.
    ///
    /// A new subject needs it if the registry or its context is empty, if a subject of the last applied commit is
    /// missing, or if there is no history to read. It also skips the check of the schemas of --applied-ref.
    #[arg(long)]
    pub new_registry: bool,
    /// Continues from the newest commit whose subjects the registry has, for a job that cannot record what it applied.
    /// It cannot notice a rollback: it takes a registry that has lost data for one that is behind.
    #[arg(long, hide_short_help = true)]
    pub catch_up: bool,
    /// Adds to a subject whose latest version is not in git history.
    ///
    /// It also registers an unchanged text again that was soft-deleted. Use it only on the newest commit.
    #[arg(long)]
    pub adopt: bool,
    /// For a laptop or a test.
    ///
    /// Implies --new-registry and --adopt, and writes uncommitted files too. A file whose text is any live version is in sync, and a loss only warns.
    #[arg(long)]
    pub disposable: bool,
    /// Also writes a registry resource's spec.global and spec.levels, or registrar.yaml's globalCompatibility.
    #[arg(long, hide_short_help = true)]
    pub global: bool,
    /// How long to wait for a registry that is starting.
    #[arg(long, value_name = "SECONDS", default_value_t = 0, value_parser = clap::value_parser!(u32).range(..=86_400))]
    pub wait: u32,
}

impl PipelineFlags {
    fn permissions(&self) -> Permissions {
        let PipelineFlags { new_registry, catch_up, adopt, disposable, global, .. } = *self;
        Permissions {
            new_registry: new_registry || disposable,
            catch_up,
            adopt: adopt || disposable,
            is_disposable: disposable,
            global,
        }
    }

    fn fetch_ref(&self, input: &CheckArguments) -> Result<Option<AppliedRef>, CommandError> {
        let first_path = input.paths.first().cloned().unwrap_or_default();
        self.applied_ref.as_ref().map(|name| AppliedRef::fetch(name, &first_path)).transpose()
    }

    fn settings<'a>(&'a self, applied_ref: Option<&'a AppliedRef>, mode: Mode) -> Settings<'a> {
        let command = <ApplyArguments as clap::Args>::augment_args(clap::Command::new("apply"));
        let lasting_flags = command_line::flags_except(&command, &FLAGS_OF_ONE_RUN);
        Settings { permissions: self.permissions(), applied_ref, branches: &self.branch, lasting_flags, mode }
    }

    fn wait(&self) -> Duration {
        Duration::from_secs(self.wait.into())
    }
}

/// The exit code of a `plan` that passes, and would write.
const HAS_CHANGES: u8 = 3;

const ONLY_CHECKS: &str = "this run is for a pull request, so it only checks; if this registry follows its branch, name \
                           that with --branch";
const IF_FOR_TESTS: &str = "; if this registry is only for tests, add --disposable";

/// With `--applied-ref`, it is the dry run of `apply`. Otherwise it is the operator's.
pub fn plan(PlanArguments { pipeline, input }: &PlanArguments) -> Result<u8, CommandError> {
    let connect = input.connection.for_dry_runs(pipeline.wait());
    let (report, code) = match pipeline.fetch_ref(input)? {
        Some(applied_ref) => {
            let settings = pipeline.settings(Some(&applied_ref), Mode::DryRun);
            let (report, _) = finished(apply::run(input.options(Command::Apply), settings, &connect)?, input)?;
            let code = exit_code(&report);
            (report, code)
        }
        None => {
            let report = default_base::run(&input.options(Command::Plan), &connect)?;
            let code = report.exit_code();
            (report, code)
        }
    };
    print(&report, input.output)?;
    let code = if code == 0 && report.has_changes() { HAS_CHANGES } else { code };
    report.error.map_or(Ok(code), Err)
}

pub fn run(ApplyArguments { pipeline, input }: &ApplyArguments) -> Result<u8, CommandError> {
    let connect = input.connection.for_dry_runs(pipeline.wait());
    let applied_ref = pipeline.fetch_ref(input)?;
    let settings = pipeline.settings(applied_ref.as_ref(), Mode::Write);
    let outcome = apply::run(input.options(Command::Apply), settings, &connect)?;

    let is_pipeline = applied_ref.is_some() || pipeline.catch_up;
    if matches!(outcome, Outcome::Draft(_)) && is_pipeline && Job::current().is_pull_request() {
        let mut options = input.options(Command::Check);
        // With a ref, that flag only stands in for the first run.
        options.against_git.take_if(|_| applied_ref.is_some());
        let mut report = default_base::run(&options, &connect)?;
        report.warnings.insert(0, ONLY_CHECKS.to_owned());
        output::print(&render_report(&report, input.output)?)?;
        return Ok(report.exit_code());
    }

    let (mut report, is_applied) = finished(outcome, input)?;
    let code = exit_code(&report);
    let advanced = match &applied_ref {
        Some(applied_ref) if is_applied => applied_ref.advance(),
        _ => Ok(None),
    };
    report.notes.extend(advanced.iter().flatten().cloned());
    print(&report, input.output)?;
    report.error.map_or(advanced.map(|_| code), Err)
}

/// The report, and whether the ref may move. Any other outcome is an error.
fn finished(outcome: Outcome, input: &CheckArguments) -> Result<(Report, bool), CommandError> {
    let is_local = |url: &String| BaseUrl::parse(url).is_ok_and(|url| url.is_loopback());
    let for_tests = if input.connection.urls().iter().all(is_local) { IF_FOR_TESTS } else { "" };
    Err(CommandError::Usage(match outcome {
        Outcome::Finished { report, is_applied } => return Ok((*report, is_applied)),
        Outcome::Draft(draft) => format!("nothing was written: {draft}{for_tests}"),
        Outcome::UnknownStart => format!(
            "nothing was written, because apply has to know what was applied before to notice a rollback of the \
             registry{for_tests}; to record that on origin, in a ref that no other registry's job uses, run: {}",
            command_line::with_flags("--applied-ref refs/applied/production")
        ),
    }))
}

fn print(report: &Report, format: Format) -> Result<(), CommandError> {
    // A refusal has only the table of the releases, without which the other formats would look clean.
    if report.error.is_none() || !report.entries.is_empty() || matches!(format, Format::Human | Format::Json) {
        output::print(&render_report(report, format)?)?;
    }
    Ok(())
}

/// A resource that was left unwritten is an error only if no rejection explains that.
fn exit_code(report: &Report) -> u8 {
    let has_error = report.entries.iter().any(|entry| entry.action == Action::Unknown && entry.has_error());
    if !has_error && report.count_with_action(Action::Rejected) > 0 { 1 } else { report.exit_code() }
}
