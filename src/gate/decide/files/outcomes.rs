//! Says of each file of a unit whether it was checked, and reports one whose skipping could hide a change.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::entry::{FileEntry, Status};
use crate::api::Reason;
use crate::codes::Code;
use crate::findings::{Phrase, Sentence, sentence};
use crate::gate::decide::case::Case;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::unit::Facts;
use crate::repository::formats::pinpoint::Location;
use crate::repository::inventory::FileState;
use crate::repository::past::revision::Revision;
use crate::repository::paths;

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

/// `skipped` has the files whose resources got no verdict, with the reason.
pub(super) fn entries(unit: &Facts<'_>, cases: &[Case<'_>], skipped: &HashMap<PathBuf, Sentence>) -> Vec<FileEntry> {
    let (head, before) = (unit.head, unit.files_before());
    let actions = actions_by_file(unit, cases);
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
        if let Some(why) = skipped.get(path).filter(|_| !actions.contains_key(path.as_path())) {
            let findings = Vec::from_iter((change == FileChange::Changed).then(|| not_checked(&file.name, why)));
            let entry =
                FileEntry { reason: Some(why.clone()), findings, ..FileEntry::new(&file.name, Status::Skipped) };
            entries.insert(path.clone(), entry);
            continue;
        }

        let state = &file.state;
        let finding = finding_if_unchecked(&file.name, state, &history);
        // Such a file is rejected, and not skipped.
        let is_invalid = finding.as_ref().is_some_and(|finding| finding.code == Reason::InvalidSchema);
        let status = match state {
            _ if is_invalid => Status::Checked,
            FileState::Used => status_of_used_file(path, &actions, change),
            FileState::Covered(other) => status_of_used_file(other, &actions, change),
            _ => Status::Skipped,
        };
        let entry = FileEntry {
            reason: reason_for(state).filter(|_| !is_invalid).map(Sentence::from),
            is_unrelated: matches!(state, FileState::Unrelated(_) | FileState::Omitted(_)),
            findings: Vec::from_iter(finding),
            ..FileEntry::new(&file.name, status)
        };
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

fn actions_by_file<'a>(unit: &'a Facts<'_>, cases: &[Case<'a>]) -> ActionsByFile<'a> {
    let removed = unit.removals.iter().filter(|old| !old.is_renamed).map(|old| (&old.resource, Action::Remove));
    let mut actions = ActionsByFile::new();
    for (resource, action) in cases.iter().map(|case| (case.resource(), case.action())).chain(removed) {
        for file in resource.source.inputs.iter().chain([&resource.source.path]) {
            actions.entry(file).or_default().push(action);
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

/// An error or a warning, if skipping a file could hide a change to a schema.
fn finding_if_unchecked(name: &str, state: &FileState, history: &FileHistory) -> Option<Diagnostic> {
    let is_changed = history.change == FileChange::Changed;
    let may_be_changed = history.change != FileChange::Unchanged;
    let with_reason = |problem: &str| format!("{problem}: {}", reason_for(state).unwrap_or_default());
    let warning = |code, problem| Diagnostic::warning(code, with_reason(problem), Location::start_of(name));
    Some(match state {
        FileState::Unrelated(_) | FileState::Omitted(_) if history.was_plain_schema => {
            let message = with_reason("this file was a schema in the base, but is now skipped");
            Diagnostic::error(Code::NotChecked, message, Location::start_of(name))
        }
        FileState::Invalid { error, is_declared } if history.was_plain_schema || (*is_declared && may_be_changed) => {
            Diagnostic::error(Reason::InvalidSchema, &error.why, error.location.clone())
        }
        FileState::Skipped(_) | FileState::Incomplete(_) | FileState::Invalid { .. } if is_changed => {
            not_checked(name, reason_for(state).unwrap_or_default())
        }
        FileState::AlreadyFailed(_) => warning(Code::AlreadyInvalid, "this file cannot be read in the base either"),
        FileState::Excluded(_) if is_changed && history.was_used => {
            warning(Code::FileSkipped, "this file changed, but is no longer checked")
        }
        _ => return None,
    })
}

fn not_checked(name: &str, why: impl Phrase) -> Diagnostic {
    let message = sentence!("this file changed, but is not checked: {why}", why);
    Diagnostic::warning(Code::FileSkipped, message, Location::start_of(name))
}

/// Warns of each schema file that differs from `base`, and that `apply` leaves out because nothing declares it.
pub fn changed_but_not_applied(head: &Revision, base: &Revision) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for (path, file) in &head.inventory.files {
        if let FileState::Skipped(why) = &file.state
            && base.inventory.files.get(path).is_none_or(|old| old.digest != file.digest)
        {
            let message = format!("this file changed, but is not applied: {why}");
            warnings.push(Diagnostic::warning(Code::FileSkipped, message, Location::start_of(&file.name)));
        }
    }
    warnings
}
