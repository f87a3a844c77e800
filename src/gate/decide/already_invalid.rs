//! Finds the errors that a change did not cause, so that one bad file does not fail every pull request.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::assess;
use super::assessment::Assessment;
use super::case::Case;
use crate::api::Reason;
use crate::gate::decide::diagnostic::FindingCode;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::unit::{BaseRevision, Facts};
use crate::repository::formats::validate::Validator;
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::{Resource, ResourceId};

/// The resources that fail validation in the base in the same way, with the same inputs.
pub fn find(cases: &[Case<'_>]) -> HashSet<ResourceId> {
    let invalid: Vec<_> =
        cases.iter().filter(|case| case.resource().is_reported() && case.assessed.is_invalid()).collect();
    let Some(unit) = invalid.first().map(|case| case.unit) else { return HashSet::new() };
    let Some(BaseRevision { tip: base, files: Some(_), .. }) = unit.base else { return HashSet::new() };

    let mut before = Facts::new(base, unit.assumptions);
    let mut validator = Validator::new();
    let is_for_operator = base.has_generated_files();
    let catalogs: HashMap<_, _> =
        base.sets.iter().flat_map(|set| set.own.iter().map(|old| (old.id, &set.catalog))).collect();
    let mut unchanged = Vec::new();
    for case in invalid {
        let Some((old, catalog)) = case.facts.in_base.as_ref().and_then(|old| Some((old, *catalogs.get(&old.id)?)))
        else {
            continue;
        };
        let new = case.resource();
        // Access rules concern a deployed resource, so an unchanged schema file can be denied for the first time.
        let is_denied = error_codes(case.assessed).contains(&FindingCode::from(Reason::AccessDenied));
        if !(is_denied && is_first_deployed((new, unit.head), (old, base)))
            && have_same_documents(&case.facts.catalog.dependency_closure(new), &catalog.dependency_closure(old))
        {
            for facts in ResourceFacts::of_all(&mut validator, catalog, std::slice::from_ref(old), is_for_operator) {
                before.resources.push(ResourceFacts { comparison: before.comparison_of(&facts), ..facts });
                unchanged.push(case);
            }
        }
    }
    // Whether a consumer can read its subject is no matter of validation.
    let fails_alike =
        |(case, old): &(&Case<'_>, Assessment)| !old.is_unready && error_codes(old) == error_codes(case.assessed);
    unchanged.into_iter().zip(assess::all(&before)).filter(fails_alike).map(|(case, _)| case.resource().id).collect()
}

fn error_codes(assessed: &Assessment) -> HashSet<&FindingCode> {
    assessed.all_findings().filter(|finding| finding.is_error()).map(|error| &error.code).collect()
}

/// Whether the change adds the manifest or the registrar.yaml that deploys a resource.
fn is_first_deployed((new, head): (&Resource, &Revision), (old, base): (&Resource, &Revision)) -> bool {
    // A base without registrar.yaml is read with today's.
    let is_new_project = new.source.project.iter().zip(&old.source.project).any(|(new, old)| Rc::ptr_eq(new, old));
    is_new_project
        || old.source.role != new.source.role
        || (head.generated_file(new).is_some() && base.generated_file(old).is_none())
}

pub fn have_same_documents(new: &[Rc<Resource>], old: &[Rc<Resource>]) -> bool {
    new.iter().map(|resource| &resource.document.value).eq(old.iter().map(|resource| &resource.document.value))
}
