//! Gives `plan` its verdicts: the operator's, and beside them what a pipeline would do.
//!
//! Both views are dry runs on the same answers of the registry. The verdicts and the exit code are the operator's, except
//! for a Schema that has releases to register. Whatever only `apply` refuses becomes a warning.

use std::cell::LazyCell;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::permissions::Permissions;
use super::refusals::{Facts, Refusal, RunProblem, refusals};
use super::request::Request;
use super::selection::{Selection, only_unit};
use super::{Plan, warnings};
use crate::gate::history::applied::EarlierRuns;
use crate::gate::history::tags::{self, Tags};
use crate::gate::input::options::Options;
use crate::gate::input::units::ReviewUnit;
use crate::gate::remote::block_on;
use crate::gate::verdict::change::{Action, Change};
use crate::gate::verdict::judge::GivenVerdicts;
use crate::gate::verdict::preflight::CheckedResources;
use crate::gate::verdict::review::{JudgedUnit, Review};
use crate::gate::verdict::warnings::warn_of_loosenings;
use crate::repository::error::CommandError;
use crate::repository::past::levels::declared_in;
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::resource::{Resource, ResourceId, Usage};
use crate::repository::scope::InputScope;
use crate::repository::tree::{git, unread};

/// Prepares git for a plan with `releases`: completes a shallow clone before the base is read. Returns other options for
/// reading the input if HEAD is a release that lacks the base, because `apply` would not merge the two.
pub fn options_of_promotion(options: &Options) -> Option<Options> {
    let base = options.against_git.as_ref()?;
    let top = git::repository_root(&paths::absolute(options.paths.first()?)).ok()?;
    let patterns = LazyCell::new(|| tags::patterns_for(options));
    let has_diverged = || !git::affirms(&top, &["merge-base", "--is-ancestor", "--end-of-options", base, "HEAD"]);
    // The base may only arrive with the tags.
    if !(git::is_shallow(&top) || unread::may_fail(has_diverged)) || patterns.is_empty() {
        return None;
    }
    let tags = Tags::fetch(&top, &patterns);
    let head = git::resolve_revision(&top, "HEAD").ok()??;
    let fork = git::ask(&top, &["merge-base", "--end-of-options", base, "HEAD"]).ok()??;
    (has_diverged() && tags.has_release_at(&head, &patterns))
        .then(|| Options { against_git: Some(fork), ..options.clone() })
}

pub fn judge<'a>(review: &Review<'_>, unit: &'a ReviewUnit) -> Result<JudgedUnit<'a>, CommandError> {
    let mut judged = review.judge(unit)?;
    let earlier = &EarlierRuns::new(unit, review.options, review.options.against_git.clone());
    // `apply` takes one unit, and never an environment that may not be deployed.
    let is_applicable =
        review.asks_a_registry() && only_unit(&review.input.units).is_ok_and(|only| std::ptr::eq(only, unit));
    let tags = if is_applicable { earlier.fetch_tags() } else { None };
    let has_releases = tags.is_some();
    let is_for_operator = is_for_operator(review, unit);
    let is_wanted = has_releases || (is_applicable && !is_for_operator && may_write(&judged));
    let has_no_verdict = judged.checked.iter().any(|(_, entry)| entry.action == Action::Unknown);
    let planned =
        if is_wanted && !has_no_verdict { plan_pipeline(review, unit, earlier, tags.as_ref()) } else { Ok(None) };

    let mut plan = match planned {
        Ok(Some(plan)) => plan,
        Err(error) if has_releases => return Err(error),
        without_plan => {
            warnings::of_verdicts(review, &mut judged);
            if let Err(error) = without_plan {
                warnings::of_failed_dry_run(&error, &mut judged.checked);
            }
            return Ok(judged);
        }
    };
    if is_for_operator {
        warnings::of_verdicts(review, &mut judged);
        for (resource, entry) in &mut judged.checked {
            plan.steps.releases.report.warn_for_operator(resource, entry);
        }
        return Ok(judged);
    }

    let of_releases = if has_releases {
        let is_behind = !is_before_merge(unit) && earlier.later_commit()?.is_some();
        verdicts_after_releases(&plan, &judged.checked, is_behind)
    } else {
        GivenVerdicts::new()
    };
    if !of_releases.is_empty() {
        judged = review.judge_with(unit, &of_releases)?;
    }
    let warned = warnings::of_verdicts(review, &mut judged);
    let checked = &mut judged.checked;
    // History has shown whose subject has the name of a part.
    let planned: HashSet<_> = plan.checked.iter().map(|(resource, _)| resource.id).collect();
    checked.retain(|(resource, _)| resource.source.usage != Usage::Part || planned.contains(&resource.id));
    add_advice(&plan, &of_releases, checked);
    add_global_level(&plan, unit, earlier, checked);
    // The pipeline's own checkout may have the history that this one lacks.
    if earlier.is_complete() || has_releases {
        warned.add_dry_run(&plan.refusals, checked);
    }
    if let Some(mut ledger) = plan.steps.releases.ledger.take() {
        if let Some(commit) = earlier.later_recorded_commit()? {
            ledger.record_as_late();
            warnings::of_late_job(&commit, checked);
        }
        // The pipeline may have the flag that lifts the others.
        if plan.refusals.iter().any(|refusal| !matches!(refusal, Refusal::Run(RunProblem::DataLoss(_)))) {
            ledger.record_writes(|_| None);
        }
        let projects = unit.head.inventory.projects.all();
        let of_tags = tags.zip(earlier.git_history()).map(|(tags, ancestry)| tags.warnings(projects, &ancestry.head));
        judged.releases = Some((ledger.table(), of_tags.unwrap_or_default()));
    }
    Ok(judged)
}

/// Whether `apply --global` may write or reject anything.
fn may_write(judged: &JudgedUnit<'_>) -> bool {
    judged.unit.head.inventory.projects.all().iter().any(|project| project.global_compatibility.is_some())
        || judged.checked.iter().any(|(_, entry)| !matches!(entry.action, Action::Unchanged | Action::Valid))
}

/// Plans `unit` as `apply --global` would. None if that would stop before its dry run.
fn plan_pipeline(
    review: &Review<'_>,
    unit: &ReviewUnit,
    earlier: &EarlierRuns<'_>,
    tags: Option<&Tags>,
) -> Result<Option<Plan>, CommandError> {
    let paths = InputScope::new(&review.options.paths, None)?.paths;
    let named_paths = unit.environment.is_none().then_some(&paths[..]);
    let selection = &Selection::of(&unit.head, named_paths);
    if !refusals(&Facts::of_files(&unit.head, selection)).is_empty() {
        return Ok(None);
    }
    let is_before_merge = is_before_merge(unit);
    let permissions = Permissions { global: true, ..Permissions::default() };
    let request =
        Request { permissions, ref_check: None, is_before_merge, review, unit, selection, named_paths, earlier, tags };
    // The plan requires its own reads, and must leave those of the verdicts on record.
    unread::may_fail(|| block_on(request.plan())).map(Some)
}

fn is_before_merge(unit: &ReviewUnit) -> bool {
    unit.base.as_ref().is_some_and(|base| base.is_ahead())
}

/// Whether the flags or the files show that the operator deploys them.
fn is_for_operator(review: &Review<'_>, unit: &ReviewUnit) -> bool {
    let has_deployer = unit.loader.reading.environment().is_some_and(|environment| environment.deployer.is_some());
    review.options.cluster.is_some() || has_deployer || unit.head.has_generated_files()
}

/// The pipeline's verdicts on the Schemas for which releases make a difference. If the checkout `is_behind` the last
/// applied commit, the operator would blame another client for that commit's versions.
fn verdicts_after_releases(plan: &Plan, of_operator: &CheckedResources, is_behind: bool) -> GivenVerdicts {
    let releases = &plan.steps.releases.report;
    let of_pipeline = schemas_by_id(plan);
    let mut verdicts = GivenVerdicts::new();
    for (resource, entry) in of_operator.iter().filter(|(_, entry)| !entry.is_bound_by_base) {
        let Some(&planned) = of_pipeline.get(&resource.id) else { continue };
        let is_other_write = planned.writes_a_version() && planned.action != entry.action;
        let is_late = is_behind && planned.action == Action::Rejected && entry.action == Action::Rejected;
        if !(releases.has_steps(resource) || is_other_write || is_late) {
            continue;
        }
        let mut verdict = planned.clone();
        // `apply` may refuse to loosen a level that the operator would loosen.
        if verdict.loosenings.is_empty() {
            verdict.loosenings.clone_from(&entry.loosenings);
        }
        if verdict.writes_a_version() {
            releases.list_steps(resource, &mut verdict);
        }
        // The files do not show whether a manifest goes to `apply` or to a cluster.
        if entry.action == Action::Rejected && resource.source.plain.is_none() {
            releases.warn_for_operator(resource, &mut verdict);
        }
        verdicts.insert(resource.id, verdict);
    }
    verdicts
}

/// Adds the commit to apply first to the operator's verdicts.
fn add_advice(plan: &Plan, of_releases: &GivenVerdicts, checked: &mut CheckedResources) {
    let of_pipeline = schemas_by_id(plan);
    for (resource, entry) in checked {
        let Some(planned) = of_pipeline.get(&resource.id) else { continue };
        if entry.is_bound_by_base || of_releases.contains_key(&resource.id) {
            continue;
        }
        if let Some(advice) = &planned.first_step {
            entry.set_first_step(advice.clone());
        }
    }
}

fn schemas_by_id(plan: &Plan) -> HashMap<ResourceId, &Change> {
    let schemas = plan.checked.iter().filter(|(resource, _)| resource.schema().is_some());
    schemas.map(|(resource, entry)| (resource.id, entry)).collect()
}

/// Lists the write of `globalCompatibility`, for which the input has no resource.
fn add_global_level(plan: &Plan, unit: &ReviewUnit, earlier: &EarlierRuns<'_>, checked: &mut CheckedResources) {
    let is_in_input = |resource: &Resource| unit.head.inventory.resources.iter().any(|own| own.id == resource.id);
    for (resource, entry) in &plan.checked {
        if resource.registry().is_some() && entry.action == Action::Update && !is_in_input(resource) {
            let summary = "apply --global would set the global level".to_owned();
            let mut entry = Change { summary, ..entry.clone() };
            // A pipeline without `--global` never ends an old difference, so that must not change the exit code.
            let applied = earlier.applied_revision().ok().flatten();
            if applied.is_some_and(|applied| has_other_global_level(applied, &unit.head)) {
                warn_of_loosenings(resource, &mut entry);
            } else {
                entry.action = Action::Valid;
                entry.writes.clone_from(&entry.changes);
            }
            let is_own = |own: &Resource| own.kind == resource.kind && own.key == resource.key;
            checked.retain(|(own, known)| !is_own(own) || known.action != Action::Valid || !known.findings.is_empty());
            checked.push((resource.clone(), entry));
        }
    }
}

fn has_other_global_level(applied: &Revision, head: &Revision) -> bool {
    // A commit without registrar.yaml is read with today's.
    let is_new = |project: &Rc<Project>| applied.inventory.projects.all().iter().any(|old| Rc::ptr_eq(old, project));
    declared_in(applied, None) != declared_in(head, None) || head.inventory.projects.all().iter().any(is_new)
}
