//! `apply`: plans the input against a registry, and carries the plan out unless any part of it is rejected.
//!
//! `apply` takes exactly one rendered environment, or the files outside all environments.

mod outcome;
mod rejected;
mod writes;

use self::rejected::Tightenings;
use self::writes::Writes;
use crate::gate::history::applied::EarlierRuns;
use crate::gate::history::applied_ref::AppliedRef;
use crate::gate::input::options::{Command, Options};
use crate::gate::input::registered_forms::read_for_registry;
use crate::gate::input::revisions::Checkout;
use crate::gate::plan::errors::{refusal, refuse};
use crate::gate::plan::permissions::Permissions;
use crate::gate::plan::ref_proof::RefCheck;
use crate::gate::plan::refusals::{Facts, Refusal, refusals};
use crate::gate::plan::releases::texts::TextReader;
use crate::gate::plan::request::Request;
use crate::gate::plan::selection::{Selection, only_unit};
use crate::gate::plan::{Plan, unrendered};
use crate::gate::remote::{Connect, block_on};
use crate::gate::report::Report;
use crate::gate::verdict::change::Action;
use crate::gate::verdict::result::UnitResult;
use crate::gate::verdict::review::Review;
use crate::repository::error::CommandError;
use crate::repository::scope::InputScope;

const UNFINISHED: &str = "not everything was applied; correct the cause, and the same command continues";

#[derive(Clone, Copy, PartialEq)]
pub enum Mode {
    Write,
    /// For `plan --applied-ref`.
    DryRun,
}

/// Runs `apply`. An ambiguous or incomplete input is refused before the registry is contacted.
pub fn run(
    mut options: Options,
    permissions: Permissions,
    applied_ref: Option<&AppliedRef>,
    connect: &dyn Connect,
    mode: Mode,
) -> Result<Report, CommandError> {
    // For `apply`, `--against-git` names the last applied commit. Take it out of the options, because the reader
    // would merge the working tree with it, as for a pull request.
    let mut applied_revision = options.against_git.take();
    // CI services pass an empty value or zeros if there is no previous commit.
    applied_revision.take_if(|name| name.chars().all(|character| character == '0'));
    let applied_revision = applied_ref.and_then(|applied_ref| applied_ref.commit.clone()).or(applied_revision);
    // The ref records a whole commit.
    let checkout = Checkout::unmerged(&options, /* has_whole_commit */ applied_ref.is_some())?;
    let input = read_for_registry(&options, &checkout, connect)?;
    let unit = only_unit(&input.units)?;
    let argument_paths = InputScope::new(&options.paths, None)?.paths;
    let named_paths = unit.environment.is_none().then_some(&argument_paths[..]);
    let selection = Selection::of(&unit.head, named_paths);
    let earlier = EarlierRuns::new(unit, &options, applied_revision);
    let tags = earlier.fetch_tags();
    let review = Review { options: &options, connect, disk: &checkout.files, input: &input };

    let is_waived = permissions.new_registry;
    let ref_check = applied_ref.map(|applied_ref| RefCheck {
        applied_ref,
        is_waived,
        head: &unit.head,
        named_paths,
        selection: &selection,
        earlier: &earlier,
    });
    let request = Request {
        permissions,
        ref_check,
        review: &review,
        unit,
        selection: &selection,
        named_paths,
        earlier: &earlier,
        tags: tags.as_ref(),
    };
    if let Some(ref_check) = &request.ref_check
        && let Some(commit) = block_on(ref_check.later_applied_commit(async || review.connect_for(&unit.head).await))?
    {
        return block_on(report_of_late_job(commit, &request));
    }

    let unrendered_files = match unit.environment {
        Some(_) => &Vec::new(),
        None => &unrendered::find(&unit.head.inventory, &selection, &argument_paths, &checkout.files),
    };
    let of_files = refusals(&Facts { unrendered_files, ..Facts::of_files(&unit.head, &selection) });
    refuse(of_files.iter().filter_map(Refusal::line))?;

    earlier.require_named_revision()?;
    named_paths.map_or(Ok(()), |named| earlier.require_whole_input(named))?;
    request.require_read()?;
    request.ref_check.iter().try_for_each(RefCheck::require_committed)?;
    block_on(async { finish(request.plan().await?, &request, mode).await })
}

/// Writes nothing, but says whether the later `commit` has passed over this checkout's release.
async fn report_of_late_job(commit: &str, request: &Request<'_>) -> Result<Report, CommandError> {
    let mut result = UnitResult::default();
    if let Some((tags, ancestry)) = request.tags.zip(request.earlier.git_history()) {
        let (working_tree, named_paths) = (&request.unit.head, request.named_paths);
        let connection = &request.review.connect_for(working_tree).await?.session.connection;
        let reader = TextReader { ancestry, working_tree, named_paths, connection };
        let (ledger, _) = reader.ledger(tags, request.permissions.is_disposable).await?;
        request.add_releases(Some(&ledger), &mut result);
    }
    request.require_read()?;
    let note = format!("a later commit, {commit:.8}, is applied already, so nothing was written");
    Ok(Report { closing_notes: vec![note], ..report_of(result, request) })
}

async fn finish(mut plan: Plan, request: &Request<'_>, mode: Mode) -> Result<Report, CommandError> {
    if !plan.refusals.is_empty() {
        plan.steps.releases.ledger.iter_mut().for_each(|ledger| ledger.record_writes(|_| None));
    }
    // A dependency or a release that is left out may be the cause of a rejection, so such lines replace the report.
    let lines: Vec<_> = plan.refusals.iter().filter_map(Refusal::line).collect();
    if !lines.is_empty() {
        let weaker = rejected::warning_of(&rejected::weaker_levels(request, &plan.steps.planned));
        let error = refusal([lines, Vec::from_iter(weaker)].concat());
        let Some(ledger) = plan.steps.releases.ledger else { return Err(error) };
        let result = UnitResult { releases: Some(ledger.table()), ..UnitResult::default() };
        return Ok(Report { error: Some(error), ..report_of(result, request) });
    }
    match mode {
        Mode::DryRun => Ok(report_of_dry_run(plan, request)),
        Mode::Write if plan.refusals.is_empty() => carry_out(plan, request).await,
        Mode::Write => end_rejected_run(plan, request).await,
    }
}

fn report_of_dry_run(plan: Plan, request: &Request<'_>) -> Report {
    let Plan { warnings, mut checked, notes, steps, .. } = plan;
    for (resource, entry) in checked.iter_mut().filter(|(_, entry)| entry.writes_a_version()) {
        steps.releases.report.list_steps(resource, entry);
    }
    let mut result = request.result(&checked, &steps.resets, &notes, /* is_written */ false);
    request.add_releases(steps.releases.ledger.as_ref(), &mut result);
    let mut report = report_of(result, request);
    report.warnings.extend(warnings);
    report
}

async fn end_rejected_run(plan: Plan, request: &Request<'_>) -> Result<Report, CommandError> {
    let Plan { checked, notes, mut steps, .. } = plan;
    let mut weaker = rejected::weaker_levels(request, &steps.planned);
    let has_tightenings = steps.resets.scopes().next().is_some() || !weaker.is_empty();
    // A later commit may declare the looser setting again.
    let may_tighten = has_tightenings && request.earlier.later_commit()?.is_none();
    let note = steps.resets.withhold(/* keeps_tightenings */ may_tighten);
    let mut written = Tightenings::default();
    let mut error = None;
    if may_tighten {
        error = written.write(steps.resets, &mut weaker, &steps.remote, request).await.err();
    } else {
        written.resets = steps.resets;
    }

    let mut result = request.result(&checked, &written.resets, &notes, /* is_written */ true);
    request.add_releases(steps.releases.ledger.as_ref(), &mut result);
    let mut report = Report { error, ..report_of(result, request) };
    report.closing_notes.push(written.closing_note());
    report.notes.extend(note);
    report.warnings = Vec::from_iter(rejected::warning_of(&weaker));
    Ok(report)
}

async fn carry_out(plan: Plan, request: &Request<'_>) -> Result<Report, CommandError> {
    let Plan { warnings, result, mut checked, notes, mut steps, .. } = plan;
    let mut ledger = steps.releases.ledger.take();
    let before = outcome::seen_by_plan(&steps.planned.schemas);
    let mut writes = Writes::default();
    let error = writes.carry_out(steps, &result, request).await.err();

    ledger.iter_mut().for_each(|ledger| ledger.record_writes(|write| writes.version_of(write)));
    outcome::report_settings(&mut checked, &writes);
    outcome::report_outcome(&request.selection.catalog, &mut checked, &before, writes.resources);
    outcome::report_releases(&mut checked, &writes.releases);
    let is_unfinished = checked.iter().any(|(resource, entry)| {
        resource.consumer().is_none() && matches!(entry.action, Action::Rejected | Action::Unknown)
    });
    let closing_notes = Vec::from_iter((is_unfinished || error.is_some()).then(|| UNFINISHED.to_owned()));
    let mut result = request.result(&checked, &writes.resets, &notes, /* is_written */ true);
    request.add_releases(ledger.as_ref(), &mut result);
    let mut report = Report { closing_notes, error, ..report_of(result, request) };
    report.warnings.extend(warnings);
    Ok(report)
}

fn report_of(result: UnitResult, request: &Request<'_>) -> Report {
    let mut report = Report::of_units(vec![result], request.review.options);
    report.finish(Command::Apply);
    report
}
