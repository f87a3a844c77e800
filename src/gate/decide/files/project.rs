//! Warns of the entries of a project file that match nothing, which usually means a typo.

use std::cell::LazyCell;
use std::collections::HashSet;
use std::rc::Rc;

use crate::codes::Code;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::repository::inventory::FileState;
use crate::repository::past::revision::Revision;
use crate::repository::project::{Place, Places, Project, ShadowedRule};
use crate::repository::resources::resource::Resource;

/// An entry of a project file that has no effect.
#[derive(PartialEq, Eq, Hash)]
enum UnusedEntry {
    Rule { files: String },
    SettingOfRule { files: String, setting: &'static str },
    Subject(String),
    AcknowledgedCode(String),
}

/// A warning is old if `before` has it too. `rendered_subjects` are those of the environments.
pub(super) fn warnings(head: &Revision, before: Option<&Revision>, rendered_subjects: &[String]) -> Vec<Diagnostic> {
    let projects = &head.inventory.projects.active;
    let old = LazyCell::new(|| {
        let mut old = HashSet::new();
        let Some(before) = before else { return old };
        // A base without a project file is read with that of the working tree, whose entries are then all new.
        let is_own = |project: &&Rc<Project>| !projects.iter().any(|new| Rc::ptr_eq(project, new));
        for project in before.inventory.projects.active.iter().filter(is_own) {
            let entries = find_unused(project, before, rendered_subjects);
            old.extend(entries.into_iter().map(|entry| (project.file.clone(), entry)));
        }
        old
    });
    let mut all = Vec::new();
    for project in projects {
        let places = LazyCell::new(|| project.places());
        for entry in find_unused(project, head, rendered_subjects) {
            let warning = entry.warning(&places);
            all.push(warning.old_if(old.contains(&(project.file.clone(), entry))));
        }
    }
    all
}

pub fn unused_entries(project: &Project, head: &Revision) -> Vec<Diagnostic> {
    let places = LazyCell::new(|| project.places());
    find_unused(project, head, &[]).iter().map(|entry| entry.warning(&places)).collect()
}

fn find_unused(project: &Project, head: &Revision, other_subjects: &[String]) -> Vec<UnusedEntry> {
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

    let mut all = Vec::new();
    // A file that is excluded for a while needs its rule again afterwards.
    let is_for_excluded_file = |glob: &&str| {
        let mut files = head.inventory.files.iter();
        files.any(|(path, file)| matches!(file.state, FileState::Excluded(_)) && project.rule_matches(glob, path))
    };
    for glob in project.unused_rules(&files).into_iter().filter(|glob| !is_for_excluded_file(glob)) {
        all.push(UnusedEntry::Rule { files: glob.to_owned() });
    }
    for ShadowedRule { files, setting } in project.shadowed_rules(&files) {
        all.push(UnusedEntry::SettingOfRule { files: files.to_owned(), setting });
    }
    for subject in project.unused_subjects(&subjects) {
        all.push(UnusedEntry::Subject(subject.to_owned()));
    }
    for code in project.acknowledged_codes().filter(|code| code.parse::<Code>().is_err()) {
        all.push(UnusedEntry::AcknowledgedCode(code.to_owned()));
    }
    all
}

impl UnusedEntry {
    fn warning(&self, places: &Places) -> Diagnostic {
        const REMOVE: &str = "correct or remove the entry";
        let (place, message) = match self {
            UnusedEntry::Rule { files } => (
                Place::Rule(files.clone()),
                format!("the rule for {files:?} matches no file, so its settings are not applied; {REMOVE}"),
            ),
            UnusedEntry::SettingOfRule { files, setting } => (
                Place::Rule(files.clone()),
                format!(
                    "the {setting} in the rule for {files:?} is not applied, because an earlier rule sets it; change \
                     that rule instead, or put this one first"
                ),
            ),
            UnusedEntry::Subject(subject) => {
                (Place::Subject(subject.clone()), format!("no Schema has the subject {subject:?}; {REMOVE}"))
            }
            UnusedEntry::AcknowledgedCode(code) => {
                (Place::AcknowledgedCode(code.clone()), format!("{code:?} is not an advice code; {REMOVE}"))
            }
        };
        Diagnostic::warning(Code::UnusedRule, message, places.of(place))
    }
}
