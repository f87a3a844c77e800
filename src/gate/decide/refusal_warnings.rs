//! Warns in `check` and `plan` of each refusal that they can know.

use std::cell::LazyCell;
use std::collections::HashMap;

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::refusals::{ChangeProblem, Refusal};
use super::{refusals, unnamed};
use crate::codes::Code;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::unit::Facts;
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::{ResourceId, Role};

/// What a later `apply` would make of a unit.
#[derive(Default)]
pub struct ApplyOutlook {
    /// Whether this is not `apply`, and nothing shows that the operator deploys these files.
    pub may_be_used: bool,
    pub warnings: HashMap<ResourceId, Vec<Diagnostic>>,
    /// The note on new subjects that are named after their files.
    pub note: Option<String>,
}

impl ApplyOutlook {
    pub fn of(unit: &Facts<'_>, cases: &[Case<'_>]) -> ApplyOutlook {
        if let Some(pipeline) = &unit.pipeline {
            return ApplyOutlook { note: unnamed::note(pipeline.selection, cases), ..ApplyOutlook::default() };
        }
        let may_be_used =
            unit.environment.is_none() && !unit.surroundings.has_cluster && !unit.head.has_generated_files();
        if !cases.iter().any(Case::writes_a_version) {
            return ApplyOutlook { may_be_used, ..ApplyOutlook::default() };
        }

        let base = unit.base.map(|base| base.tip);
        let selection = may_be_used.then(|| Selection::of(unit.head, None));
        let found = refusals::of_cases(unit, selection.as_ref(), cases);
        let of_input = selection.iter().flat_map(|selection| of_input(&found, base, selection, cases));
        let mut warnings = HashMap::<_, Vec<_>>::new();
        for (resource, warning) in of_changes(&found, base).into_iter().chain(of_input) {
            warnings.entry(resource).or_default().push(warning);
        }
        ApplyOutlook { may_be_used, warnings, note: selection.and_then(|selection| unnamed::note(&selection, cases)) }
    }
}

fn of_changes(found: &[Refusal], base: Option<&Revision>) -> Vec<(ResourceId, Diagnostic)> {
    // If `apply` would refuse the base too, the repository does not use it.
    let has_refused_base = LazyCell::new(|| base.is_some_and(unnamed::has_refused_file));
    let warning = |refusal: &Refusal| {
        let Refusal::Change(resource, problem) = refusal else { return None };
        let is_old = match problem {
            // In a project, a file without a subject has a warning already.
            ChangeProblem::UnnamedSubject(_) if resource.source.role != Role::Loose => return None,
            ChangeProblem::UnnamedSubject(_) => *has_refused_base,
            // Like the other warnings about a Schema's settings, this one needs a base.
            ChangeProblem::ReadOnly { .. } if base.is_none() => return None,
            _ => false,
        };
        let (message, location) = problem.warning(resource);
        Some((resource.id, Diagnostic::warning(Code::ApplyWouldRefuse, message, location).old_if(is_old)))
    };
    found.iter().filter_map(warning).collect()
}

/// The problems of the whole input that the base does not have, on the first Schema that is written.
fn of_input(
    found: &[Refusal],
    base: Option<&Revision>,
    selection: &Selection,
    cases: &[Case<'_>],
) -> Vec<(ResourceId, Diagnostic)> {
    let mut written = cases.iter().filter(|case| case.writes_a_version());
    // Nothing shows that manifests are meant for `apply`.
    let has_plain_file = written.clone().any(|case| case.resource().source.plain.is_some());
    let Some(first) = written.find(|case| has_plain_file && selection.writes(case.resource())) else {
        return Vec::new();
    };
    let of_base =
        LazyCell::new(|| base.map(|base| refusals::of_files(&Selection::of(base, None), &[])).unwrap_or_default());
    let mut warnings = Vec::new();
    for refusal in found {
        if let Refusal::Input(problem) = refusal
            && !of_base.iter().any(|old| matches!(old, Refusal::Input(old) if old == problem))
        {
            let message = format!("apply would refuse this change: {problem}");
            warnings
                .push((first.resource().id, Diagnostic::warning(Code::ApplyWouldRefuse, message, first.at("/spec"))));
        }
    }
    warnings
}
