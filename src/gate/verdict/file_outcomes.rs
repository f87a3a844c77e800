//! Gives every file that may hold a schema an outcome, so that none is skipped silently. No IO.
//!
//! Also warns of entries in registrar.yaml that match nothing.

use std::cell::LazyCell;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::change::Action;
use super::file_entry::{FileEntry, Status};
use super::preflight::CheckedResources;
use crate::api::Reason;
use crate::codes;
use crate::gate::diagnostic::{Diagnostic, Severity};
use crate::repository::formats::pinpoint::Location;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::project::Place;
use crate::repository::project::{Project, ShadowedRule};
use crate::repository::resources::resource::Resource;

/// The remedy for a template or a patch that is not checked.
const RENDER_ADVICE: &str = "check its environment with --render";

/// How a file differs from the base.
#[derive(Clone, Copy, PartialEq)]
enum FileChange {
    NoBase,
    Unchanged,
    /// Added or edited.
    Changed,
}

/// What the base says about a file.
struct FileHistory {
    change: FileChange,
    /// Whether the check read resources or a schema from it.
    was_used: bool,
    was_plain_schema: bool,
}

/// The actions of the resources that each file contributes to.
type ActionsByFile<'a> = HashMap<&'a Path, Vec<Action>>;

/// Builds the report entry of each file.
///
/// `before` has the files without the change. `skipped` has the files whose resources got no verdict, with the reason.
pub fn file_entries(
    head: &Revision,
    before: Option<&Inventory>,
    checked: &CheckedResources,
    removed: &CheckedResources,
    skipped: &HashMap<PathBuf, String>,
) -> Vec<FileEntry> {
    let actions = actions_by_file(checked, removed);
    let plain_in_base: HashSet<_> =
        before.iter().flat_map(|inventory| inventory.plain_files()).map(|plain| &*plain.path).collect();

    let mut entries = BTreeMap::new();
    for (path, file) in &head.inventory.files {
        let old = before.and_then(|inventory| inventory.files.get(path));
        let change = match (before, old) {
            (None, _) => FileChange::NoBase,
            (_, Some(old)) if old.digest == file.digest => FileChange::Unchanged,
            _ => FileChange::Changed,
        };
        let history = FileHistory {
            change,
            was_used: old.is_some_and(|old| old.state == FileState::Used),
            was_plain_schema: plain_in_base.contains(path.as_path()),
        };
        let state = match skipped.get(path) {
            Some(why) if !actions.contains_key(path.as_path()) => FileState::Skipped(why.clone()),
            _ => file.state.clone(),
        };

        let status = match &state {
            FileState::Used => status_of_used_file(path, &actions, change),
            FileState::Covered(other) => status_of_used_file(other, &actions, change),
            _ => Status::Skipped,
        };
        let mut entry = FileEntry::new(&file.name, status);
        entry.reason = reason_for(&state);
        entry.is_unrelated = matches!(state, FileState::Unrelated(_) | FileState::Omitted(_));
        add_finding_if_unchecked(&mut entry, state, &history);
        entries.insert(path.clone(), entry);
    }

    if let Some(before) = before {
        for old in before.resources.iter().filter(|resource| resource.is_reported()) {
            let name = old.document.file_name();
            entries.entry(old.source.path.clone()).or_insert_with(|| FileEntry::new(name, Status::Removed));
        }
    }
    entries.into_values().collect()
}

fn actions_by_file<'a>(checked: &'a CheckedResources, removed: &'a CheckedResources) -> ActionsByFile<'a> {
    let mut actions = ActionsByFile::new();
    for (resource, entry) in checked.iter().chain(removed) {
        for file in resource.source.inputs.iter().chain([&resource.source.path]) {
            actions.entry(file).or_default().push(entry.action);
        }
    }
    actions
}

fn status_of_used_file(path: &Path, actions: &ActionsByFile<'_>, change: FileChange) -> Status {
    let actions = actions.get(path).map(Vec::as_slice).unwrap_or_default();
    let all_are = |wanted| !actions.is_empty() && actions.iter().all(|action| *action == wanted);
    if all_are(Action::Create) {
        return Status::New;
    }
    let is_unchanged = match change {
        FileChange::NoBase => all_are(Action::Unchanged),
        // Also true for a file without any action, such as one that only has a ConfigMap.
        FileChange::Unchanged => actions.iter().all(|action| matches!(action, Action::Unchanged | Action::Valid)),
        FileChange::Changed => false,
    };
    if is_unchanged { Status::Unchanged } else { Status::Checked }
}

/// Says why a file is skipped, or which other file is checked in its place.
fn reason_for(state: &FileState) -> Option<String> {
    let reason = match state {
        FileState::Used => return None,
        FileState::Covered(other) => format!("as {}", paths::display(other)),
        FileState::Unrelated(why) | FileState::AlreadyFailed(why) | FileState::Skipped(why) => why.clone(),
        FileState::Excluded(file) => format!("excluded in {file}"),
        FileState::Incomplete(why) => format!("{why}; {RENDER_ADVICE}"),
        FileState::Rendered => "it is checked in its environments".to_owned(),
        FileState::Invalid { error, .. } => error.to_string(),
        FileState::Omitted(why) => why.to_string(),
        FileState::Failed(_) => "cannot be read".to_owned(),
    };
    Some(reason)
}

/// Adds an error or a warning if skipping a file could hide a change to a schema.
fn add_finding_if_unchecked(entry: &mut FileEntry, state: FileState, history: &FileHistory) {
    let is_changed = history.change == FileChange::Changed;
    let may_be_changed = history.change != FileChange::Unchanged;
    let finding = match state {
        FileState::Unrelated(_) | FileState::Omitted(_) if history.was_plain_schema => {
            let message = "this file was a schema in the base, but is now skipped";
            Diagnostic { severity: Severity::Error, ..warning_with_reason(entry, codes::NOT_CHECKED, message) }
        }
        FileState::Invalid { error, is_declared } if history.was_plain_schema || (is_declared && may_be_changed) => {
            entry.status = Status::Checked;
            entry.reason = None;
            Diagnostic::error(Reason::InvalidSchema, error.why, error.location)
        }
        FileState::Skipped(_) | FileState::Incomplete(_) | FileState::Invalid { .. } if is_changed => {
            warning_with_reason(entry, codes::FILE_SKIPPED, "this file changed, but is not checked")
        }
        FileState::AlreadyFailed(_) => {
            warning_with_reason(entry, codes::ALREADY_INVALID, "this file cannot be read in the base either")
        }
        FileState::Excluded(_) if is_changed && history.was_used => {
            warning_with_reason(entry, codes::FILE_SKIPPED, "this file changed, but is no longer checked")
        }
        _ => return,
    };
    entry.findings.push(finding);
}

fn warning_with_reason(entry: &FileEntry, code: &str, message: &str) -> Diagnostic {
    let reason = entry.reason.as_deref().unwrap_or_default();
    Diagnostic::warning(code, format!("{message}: {reason}"), Location::start_of(&entry.file))
}

/// Warns of the entries in the project files that match nothing. `rendered_subjects` are those of the environments.
pub fn project_warnings(head: &Revision, rendered_subjects: &[String]) -> Vec<Diagnostic> {
    head.inventory.projects.active.iter().flat_map(|project| unused_entries(project, head, rendered_subjects)).collect()
}

/// Marks the warnings that `base` has too.
pub fn mark_old_warnings(warnings: &mut [Diagnostic], head: &Revision, base: &Revision, rendered_subjects: &[String]) {
    if warnings.is_empty() {
        return;
    }
    // A base without a project file is read with that of the working tree, whose entries are then all new.
    let is_from_base =
        |project: &&Rc<Project>| !head.inventory.projects.active.iter().any(|new| Rc::ptr_eq(project, new));
    let projects = base.inventory.projects.active.iter().filter(is_from_base);
    let old: Vec<_> = projects.flat_map(|project| unused_entries(project, base, rendered_subjects)).collect();
    mark_as_old(warnings, &old);
}

pub fn mark_as_old(warnings: &mut [Diagnostic], old: &[Diagnostic]) {
    let old: HashSet<_> = old.iter().map(|known| (&known.message, &known.location.file)).collect();
    for warning in warnings {
        warning.is_old = old.contains(&(&warning.message, &warning.location.file));
    }
}

/// Warns of each schema file that differs from `base`, and that `apply` leaves out because nothing declares it.
pub fn changed_but_not_applied(head: &Revision, base: &Revision) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for (path, why) in undeclared_files(head) {
        let Some(file) = head.inventory.files.get(path) else { continue };
        if base.inventory.files.get(path).is_none_or(|old| old.digest != file.digest) {
            let message = format!("this file changed, but is not applied: {why}");
            warnings.push(Diagnostic::warning(codes::FILE_SKIPPED, message, Location::start_of(&file.name)));
        }
    }
    warnings
}

/// The files that hold a schema but get no subject, each with the reason.
pub fn undeclared_files(head: &Revision) -> impl Iterator<Item = (&PathBuf, &String)> {
    head.inventory.files.iter().filter_map(|(path, file)| match &file.state {
        FileState::Skipped(why) => Some((path, why)),
        _ => None,
    })
}

/// Adds findings to the files that they are about. A `FileSkipped` or an error replaces an earlier `FileSkipped` about the
/// whole file or the same place.
pub fn attach_findings(files: &mut Vec<FileEntry>, findings: Vec<Diagnostic>) {
    let mut positions: HashMap<_, _> =
        files.iter().enumerate().map(|(index, entry)| (entry.file.clone(), index)).collect();
    for finding in findings {
        let index = *positions.entry(finding.location.file.clone()).or_insert(files.len());
        if index == files.len() {
            let status = if finding.code == codes::FILE_SKIPPED { Status::Skipped } else { Status::Checked };
            files.push(FileEntry::new(&finding.location.file, status));
        }

        let entry = &mut files[index];
        entry.is_unrelated = false;
        if finding.code == codes::FILE_SKIPPED || finding.severity == Severity::Error {
            entry.findings.retain(|known| !replaces(&finding, known));
        }
        entry.findings.push(finding);
    }
}

/// Whether `new` makes the `known` finding of the same file redundant.
fn replaces(new: &Diagnostic, known: &Diagnostic) -> bool {
    if known.code != codes::FILE_SKIPPED {
        return false;
    }
    let is_about_whole_file = known.location.position == Location::start_of(&known.location.file).position;
    is_about_whole_file || known.location.position == new.location.position
}

/// Warns of the entries of a project file that match nothing, which usually means a typo.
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
