//! Warns of the entries of a project file that match nothing, which usually means a typo.

use std::cell::LazyCell;
use std::collections::HashSet;
use std::rc::Rc;

use crate::codes;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::repository::inventory::FileState;
use crate::repository::past::revision::Revision;
use crate::repository::project::{Place, Project, ShadowedRule};
use crate::repository::resources::resource::Resource;

/// A warning is old if `before` has it too. `rendered_subjects` are those of the environments.
pub(super) fn warnings(head: &Revision, before: Option<&Revision>, rendered_subjects: &[String]) -> Vec<Diagnostic> {
    let projects = &head.inventory.projects.active;
    let warnings: Vec<_> =
        projects.iter().flat_map(|project| unused_entries(project, head, rendered_subjects)).collect();
    let mut old = HashSet::new();
    for before in before.iter().filter(|_| !warnings.is_empty()) {
        // A base without a project file is read with that of the working tree, whose entries are then all new.
        let own =
            before.inventory.projects.active.iter().filter(|old| !projects.iter().any(|new| Rc::ptr_eq(old, new)));
        old.extend(
            own.flat_map(|project| unused_entries(project, before, rendered_subjects))
                .map(|warning| (warning.message, warning.location.file)),
        );
    }
    let with_age = |warning: Diagnostic| Diagnostic {
        is_old: old.contains(&(warning.message.clone(), warning.location.file.clone())),
        ..warning
    };
    warnings.into_iter().map(with_age).collect()
}

pub fn unused_entries(project: &Project, head: &Revision, other_subjects: &[String]) -> Vec<Diagnostic> {
    let is_in_project =
        |resource: &Resource| resource.source.project.as_ref().is_some_and(|owner| owner.file == project.file);
    let resources: Vec<_> = head.inventory.resources.iter().filter(|resource| is_in_project(resource)).collect();
    let files: Vec<_> = resources.iter().filter_map(|resource| resource.source.plain.as_deref()).collect();
    let subjects: Vec<_> = resources
        .iter()
        .map(|resource| resource.document.text("/spec/subject").to_owned())
        .chain(head.schemas.iter().map(|placed| placed.subject.clone()))
        .chain(other_subjects.iter().cloned())
        .collect();

    let places = LazyCell::new(|| project.places());
    let warning = |place: Place, message: String| Diagnostic::warning(codes::UNUSED_RULE, message, places.of(place));
    let unused = |place: Place, why: String| warning(place, format!("{why}; correct or remove the entry"));
    let mut all = Vec::new();
    // A file that is excluded for a while needs its rule again afterwards.
    let is_for_excluded_file = |glob: &&str| {
        let mut files = head.inventory.files.iter();
        files.any(|(path, file)| matches!(file.state, FileState::Excluded(_)) && project.rule_matches(glob, path))
    };
    for glob in project.unused_rules(&files).into_iter().filter(|glob| !is_for_excluded_file(glob)) {
        all.push(unused(
            Place::Rule(glob.to_owned()),
            format!("the rule for {glob:?} matches no file, so its settings are not applied"),
        ));
    }
    for ShadowedRule { files, setting } in project.shadowed_rules(&files) {
        let why = format!("the {setting} in the rule for {files:?} is not applied, because an earlier rule sets it");
        all.push(warning(
            Place::Rule(files.to_owned()),
            format!("{why}; change that rule instead, or put this one first"),
        ));
    }
    for subject in project.unused_subjects(&subjects) {
        all.push(unused(Place::Subject(subject.to_owned()), format!("no Schema has the subject {subject:?}")));
    }
    for code in project.acknowledged_codes().filter(|code| codes::find(code).is_none()) {
        all.push(unused(Place::AcknowledgedCode(code.to_owned()), format!("{code:?} is not an advice code")));
    }
    all
}
