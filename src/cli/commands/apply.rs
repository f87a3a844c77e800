//! The flags and the output of `apply`, and of its dry run.

use std::path::Path;
use std::time::Duration;

use super::check::CheckArguments;
use crate::cli::output;
use crate::cli::output::render::{Format, render_report};
use crate::gate::apply::Mode;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::unit::Command;
use crate::gate::history::applied_ref::{AppliedRef, WriteRight};
use crate::gate::history::trigger::Trigger;
use crate::gate::history::{pull_request, tags};
use crate::gate::input::options::Options;
use crate::gate::plan::permissions::Permissions;
use crate::gate::report::Report;
use crate::gate::{apply, check};
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::tree::git;

#[derive(clap::Args, Debug)]
#[command(
    // A variable that was set for `plan` may name production.
    mut_arg("registry", |flag| flag.env(None).required(true).help("The base URL of the registry to write to. No variable sets it")),
    mut_arg("against", |flag| flag.help("A directory or file with the manifests that were last applied. It stands in for git history")),
    mut_arg("against_git", |flag| flag.help("The git revision that was last applied").long_help("The git revision that was last applied. Subjects that were added since count as new. Default, also if it is empty or all zeros: the parent of HEAD, or HEAD if a schema has uncommitted changes")),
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

#[derive(clap::Args, Debug)]
struct PipelineFlags {
    /// For a pipeline: the ref on origin that records the last applied commit.
    ///
    /// An example is refs/applied/production. The registry must have that commit's schemas. After a success the ref
    /// moves to HEAD, except for a late job, or a hotfix that is behind the recorded commit or has an earlier date.
    /// Until the ref exists, --against-git stands in for it.
    #[arg(long, value_name = "REF", conflicts_with = "against")]
    pub applied_ref: Option<String>,
    /// A further branch that may write; * is any text. Repeatable.
    ///
    /// With --applied-ref on GitHub and GitLab, a run only checks unless it is for a tag, the default branch, a protected branch, or the
    /// branch that has applied the recorded commit, while that is not merged. A pull request only checks there, and on
    /// Azure Pipelines, Bitbucket, Buildkite, CircleCI, Jenkins and Travis. On Buildkite and CircleCI, the default
    /// branch and these branches write even while they have one. With releases, a tag that is not merged must be a release.
    #[arg(long, hide_short_help = true, value_name = "NAME")]
    pub branch: Vec<String>,
    /// Confirms that no message carries an id that this registry has lost.
    ///
    /// A new subject needs it if the registry or its context is empty, if a subject of the last applied commit is
    /// missing, or if there is no history to read. It also skips the check of the schemas of --applied-ref.
    #[arg(long)]
    pub new_registry: bool,
    /// Continues from the newest commit whose subjects the registry has, for a job that cannot record what it applied.
    /// It takes a registry that has lost its newer subjects for one that is behind, and only warns.
    #[arg(long, hide_short_help = true)]
    pub catch_up: bool,
    /// Adds to a subject whose latest version is not in git history.
    ///
    /// Use it only on the newest commit.
    #[arg(long)]
    pub adopt: bool,
    /// For a laptop or a test.
    ///
    /// Implies --new-registry and --adopt. A file whose text is any live version is in sync, and a loss only warns.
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

    fn wait(&self) -> Duration {
        Duration::from_secs(self.wait.into())
    }
}

/// The exit code of a `plan` that passes, and would write.
const HAS_CHANGES: u8 = 3;

/// With `--applied-ref`, it is the dry run of `apply`. Otherwise it is the operator's.
pub fn plan(PlanArguments { pipeline, input }: &PlanArguments) -> Result<u8, CommandError> {
    let (report, code) = match &pipeline.applied_ref {
        Some(name) => {
            let applied_ref = AppliedRef::fetch(name, &input.paths.first().cloned().unwrap_or_default())?;
            let connect = input.connection.for_dry_runs(pipeline.wait());
            let options = input.options(Command::Apply);
            let report = apply::run(options, pipeline.permissions(), Some(&applied_ref), &connect, Mode::DryRun)?;
            let code = exit_code(&report);
            (report, code)
        }
        None => {
            let report = check::run(&input.options(Command::Plan), &input.connection.for_dry_runs(Duration::ZERO))?;
            let code = report.exit_code();
            (report, code)
        }
    };
    print(&report, input.output)?;
    let code = if code == 0 && report.has_changes() { HAS_CHANGES } else { code };
    report.error.map_or(Ok(code), Err)
}

pub fn run(ApplyArguments { pipeline: arguments, input }: &ApplyArguments) -> Result<u8, CommandError> {
    let PipelineFlags { catch_up, disposable, .. } = *arguments;
    let connect = input.connection.for_dry_runs(arguments.wait());
    let mut options = input.options(Command::Apply);
    let first_path = options.paths.first().cloned().unwrap_or_default();
    let applied_ref = arguments.applied_ref.as_ref().map(|name| AppliedRef::fetch(name, &first_path)).transpose()?;

    let trigger = Trigger::from_variables(|name| std::env::var(name).ok());
    let right = match &applied_ref {
        Some(applied_ref) => {
            applied_ref.right_to_write(&trigger, &arguments.branch, || tags::patterns_for(&options))?
        }
        None if catch_up && !disposable => WriteRight::without_ref(&trigger, &arguments.branch),
        None if disposable => WriteRight::Granted,
        None => require_merge(&trigger, &arguments.branch, &first_path)?,
    };
    if let WriteRight::Denied(warning) = &right {
        if let Some(applied_ref) = applied_ref {
            options.against_git = applied_ref.default_revision();
        }
        let mut report = check::run(&Options { command: Command::Check, ..options }, &connect)?;
        report.warnings.insert(0, warning.clone());
        output::print(&render_report(&report, input.output)?)?;
        return Ok(report.exit_code());
    }

    let mut report = apply::run(options, arguments.permissions(), applied_ref.as_ref(), &connect, Mode::Write)?;
    if let WriteRight::Doubtful(warning) = right {
        report.warnings.push(warning);
    }
    let code = exit_code(&report);
    let advanced = match &applied_ref {
        Some(applied_ref) if code == 0 => applied_ref.advance(&trigger),
        _ => Ok(None),
    };
    report.notes.extend(advanced.iter().flatten().cloned());
    print(&report, input.output)?;
    report.error.map_or(advanced.map(|_| code), Err)
}

fn print(report: &Report, format: Format) -> Result<(), CommandError> {
    // A refusal has only the table of the releases, without which the other formats would look clean.
    if report.error.is_none() || !report.entries.is_empty() || matches!(format, Format::Human | Format::Json) {
        output::print(&render_report(report, format)?)?;
    }
    Ok(())
}

/// Fails in a pull request's job, unless it runs after the merge.
fn require_merge(trigger: &Trigger, branches: &[String], path: &Path) -> Result<WriteRight, CommandError> {
    // On CircleCI and Buildkite it names the branch that may write. Elsewhere it would be ignored.
    if !branches.is_empty() && ["CIRCLE_BRANCH", "BUILDKITE_BRANCH"].iter().all(|name| std::env::var_os(name).is_none())
    {
        return Err(CommandError::Usage("--branch has no effect here; add --applied-ref, or remove it".to_owned()));
    }
    let is_merged = || git::repository_root(&paths::absolute(path)).is_ok_and(|top| pull_request::is_merged(&top));
    if !matches!(WriteRight::without_ref(trigger, branches), WriteRight::Denied(_)) || is_merged() {
        return Ok(WriteRight::Granted);
    }
    let for_branch = match trigger {
        Trigger::PullRequestFrom(branch) => format!("; if the registry follows this branch, add --branch {branch:?}"),
        _ => String::new(),
    };
    Err(CommandError::Usage(format!(
        "this job is for a pull request that is not merged, so nothing was written; run check or plan here, and apply \
         after the merge; if the registry is only for tests, add --disposable{for_branch}"
    )))
}

/// A resource that was left unwritten is an error only if no rejection explains that.
fn exit_code(report: &Report) -> u8 {
    let has_error = report.entries.iter().any(|entry| entry.action == Action::Unknown && entry.has_error());
    if !has_error && report.count_with_action(Action::Rejected) > 0 { 1 } else { report.exit_code() }
}
