//! Adds the plan of a pipeline to the report of `plan`.
//!
//! The verdicts and the exit code of `plan` are the operator's, unless there are releases. Whatever only `apply` refuses becomes a warning.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::Plan;
use super::permissions::Permissions;
use super::refusals::{Facts, refusals};
use super::request::Request;
use super::selection::{Selection, only_unit};
use super::warnings::{self, Warned};
use crate::api::Reason;
use crate::codes::is_command_line_warning;
use crate::gate::diagnostic::Severity;
use crate::gate::history::applied::EarlierRuns;
use crate::gate::input::units::ReviewUnit;
use crate::gate::remote::block_on;
use crate::gate::verdict::entry::{Action, ReportEntry};
use crate::gate::verdict::preflight::CheckedResources;
use crate::gate::verdict::review::Review;
use crate::gate::verdict::warnings::warn_of_loosenings;
use crate::repository::error::CommandError;
use crate::repository::past::levels::declared_in;
use crate::repository::past::revision::Revision;
use crate::repository::project::Project;
use crate::repository::resources::resource::{Resource, Usage};
use crate::repository::scope::InputScope;

/// Plans `unit` as `apply --global` would, and adds the differences to `checked`.
pub fn add(
    review: &Review<'_>,
    unit: &ReviewUnit,
    checked: &mut CheckedResources,
    warned: Warned,
) -> Result<(), CommandError> {
    // `apply` takes one unit, and never an environment that may not be deployed.
    let is_applicable = only_unit(&review.input.units).is_ok_and(|only| std::ptr::eq(only, unit));
    if !is_applicable || !review.options.asks_a_registry(review.is_plan) {
        return Ok(());
    }
    let earlier = &EarlierRuns::new(unit, review.options, review.options.against_git.clone());
    let tags = earlier.fetch_tags();
    let tags = tags.as_ref();
    let projects = unit.head.inventory.projects.all();
    let may_differ = tags.is_some()
        || projects.iter().any(|project| project.global_compatibility.is_some())
        || checked.iter().any(|(_, entry)| !matches!(entry.action, Action::Unchanged | Action::Valid));
    let has_no_verdict = checked.iter().any(|(_, entry)| entry.action == Action::Unknown);
    let is_for_operator = is_for_operator(review, unit);
    if !may_differ || has_no_verdict || (is_for_operator && tags.is_none()) {
        return Ok(());
    }
    let paths = InputScope::new(&review.options.paths, None)?.paths;
    let selection = &Selection::of(&unit.head, unit.environment.is_none().then_some(&paths[..]));
    // `apply` would stop before its dry run.
    if !refusals(&Facts::of_files(&unit.head, selection)).is_empty() {
        return Ok(());
    }

    let is_before_merge = unit.base.as_ref().is_some_and(|base| base.fork.is_some());
    let permissions = Permissions { global: true, ..Permissions::default() };
    let request = Request { permissions, ref_check: None, is_before_merge, review, unit, selection, earlier, tags };
    let plan = match block_on(request.plan()) {
        Ok(plan) => plan,
        Err(error) if tags.is_some() => return Err(error),
        Err(error) => {
            warnings::of_failed_dry_run(&error, checked);
            return Ok(());
        }
    };
    if is_for_operator {
        checked.iter_mut().for_each(|(resource, entry)| plan.steps.releases.report.warn_for_operator(resource, entry));
        return Ok(());
    }
    // History has shown whose subject has the name of a part.
    let planned: HashSet<_> = plan.checked.iter().map(|(resource, _)| resource.id).collect();
    checked.retain(|(resource, _)| resource.source.usage != Usage::Part || planned.contains(&resource.id));
    add_steps(&plan, tags.is_some(), checked);
    add_global_level(&plan, unit, earlier, checked);
    // The pipeline's own checkout may have the history that this one lacks.
    if earlier.is_complete() || tags.is_some() {
        warned.add_dry_run(&plan.refusals, checked);
    }
    Ok(())
}

/// Whether the flags or the files show that the operator deploys them.
fn is_for_operator(review: &Review<'_>, unit: &ReviewUnit) -> bool {
    let has_deployer = unit.loader.reading.environment().is_some_and(|environment| environment.deployer.is_some());
    review.options.cluster.is_some() || has_deployer || unit.head.has_generated_files()
}

/// Takes over the verdicts that follow from the releases, and the commit to apply first.
fn add_steps(plan: &Plan, has_releases: bool, checked: &mut CheckedResources) {
    let releases = &plan.steps.releases.report;
    let of_pipeline: HashMap<_, _> = plan.checked.iter().map(|(resource, entry)| (resource.id, entry)).collect();
    for (resource, entry) in checked.iter_mut().filter(|(resource, _)| resource.schema().is_some()) {
        let Some(&planned) = of_pipeline.get(&resource.id) else { continue };
        let is_written = matches!(planned.action, Action::Create | Action::Update);
        // The base's policies and immutable fields bind a pull request, and `apply` does not see them.
        let of_base = [Reason::PolicyViolation.as_str(), Reason::InvalidSubject.as_str()];
        if entry.findings.iter().any(|own| own.severity == Severity::Error && of_base.contains(&own.code.as_str())) {
            continue;
        }
        if entry.action == Action::Rejected && resource.source.plain.is_none() {
            releases.warn_for_operator(resource, entry);
        }
        if releases.has_steps(resource) || (has_releases && is_written && planned.action != entry.action) {
            let mut warnings = std::mem::replace(entry, planned.clone()).findings;
            warnings.retain(|own| {
                own.severity == Severity::Warning
                    && is_command_line_warning(&own.code)
                    && planned.findings.iter().all(|new| new.code != own.code)
            });
            entry.findings.extend(warnings);
            if is_written {
                releases.list_steps(resource, entry);
            }
        } else if let Some(advice) = &planned.first_step {
            entry.set_first_step(advice.clone());
        } else if planned.action != Action::Rejected {
            releases.warn_of_omissions(resource, entry);
        }
    }
}

/// Lists the write of `globalCompatibility`, for which the input has no resource.
fn add_global_level(plan: &Plan, unit: &ReviewUnit, earlier: &EarlierRuns<'_>, checked: &mut CheckedResources) {
    let is_in_input = |resource: &Resource| unit.head.inventory.resources.iter().any(|own| own.id == resource.id);
    for (resource, entry) in &plan.checked {
        if resource.registry().is_some() && entry.action == Action::Update && !is_in_input(resource) {
            let summary = "apply --global would set the global level".to_owned();
            let mut entry = ReportEntry { summary, ..entry.clone() };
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
