//! Finds the new subjects whose name is only the path of a file.
//!
//! Without a rule in registrar.yaml, `order.avsc` gets the subject "order.avsc". Serializers look for TOPIC-value by
//! default, so they would not find it.

use std::collections::HashMap;

use super::case::Case;
use super::verdict::Action;
use crate::compat::diff::listed;
use crate::gate::facts::selection::Selection;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::project::names_a_subject;
use crate::repository::resources::resource::{Resource, Role};

/// The names under which each Schema is referenced, by the name of its resource.
pub type ReferenceNames<'a> = HashMap<&'a String, Vec<&'a str>>;

pub fn reference_names(selection: &Selection) -> ReferenceNames<'_> {
    let mut names = HashMap::<_, Vec<_>>::new();
    let schemas = selection.written().filter_map(|resource| resource.schema());
    for reference in schemas.flat_map(|schema| &schema.spec.references) {
        if let Some(target) = &reference.schema_ref {
            names.entry(&target.name).or_default().push(&*reference.name);
        }
    }
    names
}

#[derive(Debug, thiserror::Error)]
pub enum SubjectProblem {
    #[error(
        "nothing names its subject, and serializers would not look for {0:?}; rename the file to TOPIC-value, or give \
         it a subject in registrar.yaml"
    )]
    NotNamed(String),
    #[error(
        "its subject {0:?} would depend on the path that you name; name the directory of the schemas, or run \
         schema-registrar init"
    )]
    DependsOnPath(String),
}

/// None unless the change creates a subject that no rule or template names.
pub(super) fn problem_of_change(
    selection: &Selection,
    referenced: &ReferenceNames<'_>,
    case: &Case<'_>,
) -> Option<SubjectProblem> {
    let subject = case.subject().filter(|_| creates_subject(selection, case))?;
    problem_with_subject(referenced, case.resource(), subject)
}

/// The files whose subjects `apply` would not create.
pub fn problems_in(revision: &Revision) -> Vec<(&Resource, SubjectProblem)> {
    let selection = Selection::of(revision, None);
    let referenced = reference_names(&selection);
    let with_subject = revision.schemas.iter().filter(|placed| !placed.resource.source.is_only_inlined());
    let problem_of = |placed: &PlacedSchema| problem_with_subject(&referenced, &placed.resource, &placed.subject);
    with_subject.filter_map(|placed| Some((&*placed.resource, problem_of(placed)?))).collect()
}

/// Whether a revision has such a file outside any project.
pub fn has_refused_file(revision: &Revision) -> bool {
    problems_in(revision).iter().any(|(resource, _)| resource.source.role == Role::Loose)
}

fn problem_with_subject(referenced: &ReferenceNames<'_>, resource: &Resource, subject: &str) -> Option<SubjectProblem> {
    if !resource.source.is_unnamed() {
        return None;
    }
    let Some(names) = referenced.get(&resource.key.name) else {
        return Some(SubjectProblem::NotNamed(subject.to_owned()));
    };

    // Clients find a referenced schema through its referrer, so its subject only has to stay the same.
    if resource.is_outside_project() && subject.contains('/') && !names.contains(&subject) {
        return Some(SubjectProblem::DependsOnPath(subject.to_owned()));
    }
    None
}

/// Returns a note on the new subjects that a rule names after their file. That may be meant, or left over from `init`.
pub(super) fn note(selection: &Selection, cases: &[Case<'_>]) -> Option<String> {
    let referenced = reference_names(selection);
    let mut subjects = Vec::new();
    for case in cases {
        let resource = case.resource();
        let Some(plain) = &resource.source.plain else { continue };
        // A file with several schemas, such as Avro IDL, has a `part` for each.
        let path = plain.part.as_ref().unwrap_or(&plain.name);
        let is_path = case.subject() == Some(path) && !names_a_subject(path) && !resource.source.is_unnamed();
        if is_path && creates_subject(selection, case) && !referenced.contains_key(&resource.key.name) {
            subjects.push(format!("{path:?}"));
        }
    }
    if subjects.is_empty() {
        return None;
    }
    Some(format!(
        "serializers do not look for the subject {} by default; if producers write such a schema, give it the \
         subject TOPIC-value in registrar.yaml",
        listed(&subjects)
    ))
}

fn creates_subject(selection: &Selection, case: &Case<'_>) -> bool {
    case.action() == Action::Create && selection.writes(case.resource()) && !case.resource().source.is_only_inlined()
}
