//! `apply`: plans the input against a registry, and carries the plan out unless any part of it is rejected.
//!
//! `apply` takes exactly one rendered environment, or the files outside all environments.

pub mod drafts;
mod rejected;
mod writes;

use self::drafts::Draft;
use self::rejected::Tightenings;
use self::writes::Journal;
use crate::gate::decide::refusals;
use crate::gate::decide::unit::{Decision, decide};
use crate::gate::facts::pipeline::Stage;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::unit::Facts;
use crate::gate::gather::resets;
use crate::gate::gather::sources::Sources;
use crate::gate::history::applied::{Applied, Claim};
use crate::gate::history::applied_ref::AppliedRef;
use crate::gate::history::deployed::DeployedRefs;
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::history::job::Job;
use crate::gate::history::tags::{self, Tags};
use crate::gate::input::options::Options;
use crate::gate::input::registered_forms::read_for_registry;
use crate::gate::input::revisions::Checkout;
use crate::gate::input::units::only_unit;
use crate::gate::plan::errors::{refusal, refuse};
use crate::gate::plan::permissions::Permissions;
use crate::gate::plan::ref_proof::RefCheck;
use crate::gate::plan::releases::ledger::Ledger;
use crate::gate::plan::releases::texts::TextReader;
use crate::gate::plan::request::Request;
use crate::gate::plan::{Plan, unrendered};
use crate::gate::remote::{Connect, block_on};
use crate::gate::report::Report;
use crate::gate::report::words;
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::resources::kind::Kind;
use crate::repository::scope::InputScope;
use crate::repository::tree::git;

const UNFINISHED: &str = "not everything was applied; correct the cause, and the same command continues";

#[derive(Clone, Copy, PartialEq)]
pub enum Mode {
    Write,
    /// For `plan --applied-ref`.
    DryRun,
}

const MAY_MISS_A_ROLLBACK: &str = "without --applied-ref, apply cannot notice that the registry was rolled back, and could give a lost id to another schema";

/// The flags of a pipeline.
pub struct Settings<'a> {
    pub permissions: Permissions,
    pub applied_ref: Option<&'a AppliedRef>,
    /// The patterns of `--branch`.
    pub branches: &'a [String],
    /// The flags that say which registry gets which subjects, for a command that a message offers.
    pub lasting_flags: Vec<String>,
    pub mode: Mode,
}

pub enum Outcome {
    Finished {
        report: Box<Report>,
        /// Whether the registry has the commit, apart from the subjects that fail alone.
        is_applied: bool,
    },
    /// The input is not a deployed commit.
    Draft(Draft),
    /// The input is in git, and no flag says what was applied before.
    UnknownStart,
}

/// Runs `apply`. An ambiguous or incomplete input is refused before the registry is contacted.
pub fn run(mut options: Options, settings: Settings<'_>, connect: &dyn Connect) -> Result<Outcome, CommandError> {
    let claim = claim(&options, &settings);
    let Settings { permissions, applied_ref, branches, lasting_flags, mode } = settings;
    // The reader would merge the working tree with that revision, as for a pull request.
    options.against_git = None;
    // The ref records a whole commit.
    let checkout = Checkout::unmerged(&options, /* has_whole_commit */ applied_ref.is_some())?;
    let input = read_for_registry(&options, &checkout, connect)?;
    let unit = only_unit(&input.units)?;
    let argument_paths = InputScope::new(&options.paths, None)?.paths;
    let named_paths = unit.environment.is_none().then_some(&argument_paths[..]);
    let selection = Selection::of(&unit.head, named_paths);
    let unrendered_files = match unit.environment {
        Some(_) => &Vec::new(),
        None => &unrendered::find(&unit.head.inventory, &selection, &argument_paths, &checkout.files),
    };

    let mut repositories = Vec::new();
    if !permissions.is_disposable {
        for top in drafts::repositories(&options, &selection)? {
            repositories.push(DeployedRefs::open(&top, branches)?);
        }
    }
    if mode == Mode::Write && !permissions.is_disposable {
        let read = drafts::Input { options: &options, unit, selection: &selection, named_paths, disk: &checkout.files };
        if let Some(draft) = drafts::find(&read, &repositories, &Job::current())? {
            return Ok(Outcome::Draft(draft));
        }
    }
    let is_told = claim != Claim::Nothing || applied_ref.is_some() || permissions.new_registry;
    if !is_told && argument_paths.iter().any(|path| path.is_absolute() && git::has_history(&paths::real(path))) {
        return Ok(Outcome::UnknownStart);
    }

    // That completes a shallow clone, so it comes before anything reads history.
    let patterns = tags::patterns_of(unit.head.inventory.projects.all());
    let tags = if patterns.is_empty() {
        None
    } else {
        Some(Tags::fetch(&options.first_file(), &patterns, &unit.loader.unread))
    };
    let earlier = EarlierRuns::open(unit, &options, &claim)?;
    let sources = Sources { options: &options, connect, disk: &checkout.files, input: &input };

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
        sources: &sources,
        unit,
        selection: &selection,
        named_paths,
        earlier: &earlier,
        deployed: repositories.first(),
        lasting_flags: &lasting_flags,
        tags: tags.as_ref(),
    };
    if let Some(ref_check) = &request.ref_check
        && let Some(commit) = block_on(ref_check.later_applied_commit(async || sources.connect_for(&unit.head).await))?
    {
        let report = block_on(report_of_late_job(commit, &request))?;
        return Ok(Outcome::Finished { is_applied: report.exit_code() == 0, report: Box::new(report) });
    }

    let of_files = refusals::of_files(&selection, unrendered_files);
    refuse(of_files.iter().filter_map(words::refusal))?;

    named_paths.map_or(Ok(()), |named| earlier.require_whole_input(named))?;
    request.require_read()?;
    let stage = if mode == Mode::DryRun { Stage::DryRun } else { Stage::Planned };
    block_on(async {
        let plan = request.plan(stage).await?;
        let has_passed = plan.refusals.is_empty();
        let report = finish(plan, &request, mode).await?;
        Ok(Outcome::Finished { is_applied: has_passed && report.fails_only_alone(), report: Box::new(report) })
    })
}

fn claim(options: &Options, Settings { permissions, applied_ref, .. }: &Settings<'_>) -> Claim {
    if let Some(commit) = applied_ref.and_then(|applied_ref| applied_ref.commit.clone()) {
        return Claim::Revision(commit);
    }
    match Claim::of_base(options) {
        Claim::Nothing if permissions.catch_up => Claim::CatchUp,
        claim => claim,
    }
}

/// Writes nothing, but says whether the later `commit` has passed over this checkout's release.
async fn report_of_late_job(commit: &str, request: &Request<'_>) -> Result<Report, CommandError> {
    let mut decision = Decision::default();
    if let Some((tags, ancestry)) = request.tags.zip(request.earlier.git_history()) {
        let (working_tree, named_paths) = (&request.unit.head, request.named_paths);
        let connection = &request.sources.connect_for(working_tree).await?.session.connection;
        let reader = TextReader { ancestry, working_tree, named_paths, connection };
        let (ledger, _) = reader.ledger(tags, request.permissions.is_disposable).await?;
        decision = Decision::of_releases(&request.facts(request.pipeline(Stage::Stopped, Some(&ledger))));
    }
    request.require_read()?;
    let note = format!("a later commit, {commit:.8}, is applied already, so nothing was written");
    Ok(Report { closing_notes: vec![note], ..report_of(decision, request) })
}

async fn finish(mut plan: Plan<'_>, request: &Request<'_>, mode: Mode) -> Result<Report, CommandError> {
    if plan.refusals.is_empty() {
        let warnings = std::mem::take(&mut plan.warnings);
        let mut report =
            if mode == Mode::Write { carry_out(plan, request).await } else { report_of(plan.decision, request) };
        report.warnings.extend(warnings);
        return Ok(report);
    }

    plan.steps.releases.ledger.iter_mut().for_each(|ledger| ledger.record_writes(|_| None));
    // A dependency or a release that is left out may be the cause of a rejection, so such lines replace the report.
    let lines: Vec<_> = plan.refusals.iter().filter_map(words::refusal).collect();
    if !lines.is_empty() {
        let weaker = rejected::warning_of(&rejected::weaker_levels(request, &plan.steps.planned));
        let error = refusal([lines, Vec::from_iter(weaker)].concat());
        let Some(ledger) = plan.steps.releases.ledger else { return Err(error) };
        return Ok(Report {
            error: Some(error),
            releases: Some(ledger.table()),
            ..report_of(Decision::default(), request)
        });
    }
    if mode == Mode::Write {
        return end_rejected_run(plan, request).await;
    }
    let mut report = report_after(Stage::DryRun, plan.facts, plan.steps.releases.ledger.as_ref(), request);
    report.warnings.extend(plan.warnings);
    Ok(report)
}

async fn end_rejected_run(plan: Plan<'_>, request: &Request<'_>) -> Result<Report, CommandError> {
    let Plan { mut facts, steps, mut warnings, .. } = plan;
    let mut planned_resets = std::mem::take(&mut facts.resets);
    let mut weaker = rejected::weaker_levels(request, &steps.planned);
    let has_tightenings = planned_resets.iter().any(|reset| !reset.effect.writes.is_empty()) || !weaker.is_empty();
    // A later commit may declare the looser setting again.
    let may_tighten = has_tightenings && request.earlier.later_commit()?.is_none();
    let note = resets::withhold(&mut planned_resets, /* keeps_tightenings */ may_tighten);
    let mut written = Tightenings::default();
    let mut error = None;
    if may_tighten {
        error = written.write(planned_resets, &mut weaker, &steps.remote, request).await.err();
    } else {
        written.resets = planned_resets;
    }

    let closing_notes = vec![written.closing_note()];
    facts.resets = written.resets;
    let mut report = report_after(Stage::Stopped, facts, steps.releases.ledger.as_ref(), request);
    report.notes.extend(note);
    warnings.extend(rejected::warning_of(&weaker));
    Ok(Report { error, closing_notes, warnings, ..report })
}

async fn carry_out(plan: Plan<'_>, request: &Request<'_>) -> Report {
    let Plan { mut facts, decision, mut steps, .. } = plan;
    let mut ledger = steps.releases.ledger.take();
    let mut journal = Journal::new(&steps.planned);
    let error = journal.carry_out(steps, std::mem::take(&mut facts.resets), &decision, request).await.err();
    ledger.iter_mut().for_each(|ledger| ledger.record_writes(|write| journal.version_of(write)));

    facts.resets = journal.resets;
    let mut report = report_after(Stage::Written(Box::new(journal.writes)), facts, ledger.as_ref(), request);
    let mut stopped = report.entries.iter().filter(|entry| entry.action.stops());
    let is_unfinished = stopped.any(|entry| entry.kind != Kind::SchemaConsumer && !entry.fails_alone);
    let closing_notes = Vec::from_iter((is_unfinished || error.is_some()).then(|| UNFINISHED.to_owned()));
    let has_registered = report.entries.iter().any(|entry| entry.writes_a_version());
    let is_unproven = request.ref_check.is_none() && request.earlier.applied != Applied::Unknown;
    if has_registered && is_unproven && !request.permissions.new_registry {
        report.notes.push(MAY_MISS_A_ROLLBACK.to_owned());
    }
    Report { closing_notes, error, ..report }
}

/// Decides again, now that the facts include how the run has ended.
fn report_after(stage: Stage, mut facts: Facts<'_>, ledger: Option<&Ledger>, request: &Request<'_>) -> Report {
    if let Some(pipeline) = &mut facts.pipeline {
        (pipeline.stage, pipeline.releases) = (stage, request.release_facts(ledger));
    }
    report_of(decide(&facts), request)
}

fn report_of(decision: Decision, request: &Request<'_>) -> Report {
    let Sources { options, input, .. } = request.sources;
    Report::of(vec![decision], Vec::new(), options.fail_on(&input.projects), options.verbose)
}
