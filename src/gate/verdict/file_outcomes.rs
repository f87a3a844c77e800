//! Gives every candidate file an outcome, so that none is skipped silently. No IO.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::Path;

use super::preflight::CheckedResources;
use crate::api::Reason;
use crate::gate::manual;
use crate::gate::report::{Action, Diagnostic, FileEntry, Severity, Status};
use crate::repository::codes;
use crate::repository::formats::pinpoint::Location;
use crate::repository::inventory::{File, FileState, Inventory};
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::project::{Project, ShadowedRule};
use crate::repository::resources::resource::Role;

/// The remedy for a template or a patch that is not checked.
const RENDER_ADVICE: &str = "check its environment with --render";

/// The outcome of each file. `before` has the files without the change. `skipped` has the files whose resources got no
/// verdict, with the reason.
pub fn file_entries(
    head: &Revision,
    before: Option<&Inventory>,
    checked: &CheckedResources,
    removed: &CheckedResources,
    skipped: &HashMap<std::path::PathBuf, String>,
) -> Vec<FileEntry> {
    let mut actions: HashMap<&Path, Vec<Action>> = HashMap::new();
    for (resource, entry) in checked.iter().chain(removed) {
        resource
            .source
            .inputs
            .iter()
            .chain([&resource.source.path])
            .for_each(|input| actions.entry(input).or_default().push(entry.action));
    }
    let were_plain: HashSet<_> =
        before.iter().flat_map(|inventory| inventory.plain_files()).map(|plain| &*plain.path).collect();
    let mut all = BTreeMap::new();
    for (path, file) in &head.inventory.files {
        let old = before.and_then(|inventory| inventory.files.get(path));
        let is_changed = before.is_some() && old.is_none_or(|old| old.digest != file.digest);
        let mut entry = FileEntry::new(&file.name, Status::Skipped);
        let state = skipped
            .get(&**path)
            .filter(|_| !actions.contains_key(&**path))
            .map_or(file.state.clone(), |why| FileState::Skipped(why.clone()));
        match &state {
            FileState::Used => {
                entry.status =
                    file_status(actions.get(&**path).map_or(&[], |actions| actions), before.map(|_| old), is_changed)
            }
            FileState::Covered(other) => {
                entry.status =
                    file_status(actions.get(&**other).map_or(&[], |actions| actions), before.map(|_| old), is_changed);
                entry.reason = Some(format!("as {}", paths::display(other)));
            }
            FileState::Unrelated(why) => (entry.reason, entry.is_unrelated) = (Some(why.clone()), true),
            FileState::Excluded(file) => entry.reason = Some(format!("excluded in {file}")),
            FileState::Incomplete(why) => entry.reason = Some(format!("{why}; {RENDER_ADVICE}")),
            FileState::Rendered => entry.reason = Some("it is checked in its environments".to_owned()),
            FileState::AlreadyFailed(why) => entry.reason = Some(why.clone()),
            FileState::Skipped(why) => entry.reason = Some(why.clone()),
            FileState::Invalid { error, .. } => entry.reason = Some(error.to_string()),
            FileState::Omitted(why) => (entry.reason, entry.is_unrelated) = (Some(why.to_string()), true),
            FileState::Failed(_) => entry.reason = Some("cannot be read".to_owned()),
        }
        let was_used = old.is_some_and(|old| old.state == FileState::Used);
        let skipping = |severity, code, lead: &str| {
            let message = format!("{lead}: {}", entry.reason.as_deref().unwrap_or_default());
            Some(Diagnostic { severity, ..Diagnostic::warning(code, message, Location::start_of(&file.name)) })
        };
        let finding = match state {
            FileState::Unrelated(_) | FileState::Omitted(_) if were_plain.contains(&**path) => {
                skipping(Severity::Error, codes::NOT_CHECKED, "this file was a schema in the base, but is now skipped")
            }
            FileState::Invalid { error, is_declared }
                if were_plain.contains(&**path) || (is_declared && (is_changed || before.is_none())) =>
            {
                (entry.status, entry.reason) = (Status::Checked, None);
                Some(Diagnostic {
                    severity: Severity::Error,
                    ..Diagnostic::warning(Reason::InvalidSchema, error.why, error.location)
                })
            }
            FileState::Skipped(_) | FileState::Incomplete(_) | FileState::Invalid { .. } if is_changed => {
                skipping(Severity::Warning, codes::FILE_SKIPPED, "this file changed, but is not checked")
            }
            FileState::AlreadyFailed(_) => {
                skipping(Severity::Warning, codes::ALREADY_INVALID, "this file cannot be read in the base either")
            }
            FileState::Excluded(_) if is_changed && was_used => {
                skipping(Severity::Warning, codes::FILE_SKIPPED, "this file changed, but is no longer checked")
            }
            _ => None,
        };
        entry.findings.extend(finding);
        all.insert(path.clone(), entry);
    }
    let earlier = before
        .iter()
        .flat_map(|inventory| &inventory.resources)
        .filter(|resource| resource.is_reported())
        .map(|resource| (&resource.source.path, resource.document.file_name()));
    for (path, name) in earlier {
        all.entry(path.clone()).or_insert_with(|| FileEntry::new(name, Status::Removed));
    }
    all.into_values().collect()
}

/// The warnings about generated files and project files. `rendered_subjects` are those of the environments.
pub fn project_warnings(head: &Revision, rendered_subjects: &[String]) -> Vec<Diagnostic> {
    let projects = head.inventory.projects.active.iter();
    let unused = projects.flat_map(|project| unused_entries(project, head, rendered_subjects));
    stale_output(&head.inventory).into_iter().chain(unused).collect()
}

/// Adds findings to the files that they are about. A `FileSkipped` or an error replaces an earlier `FileSkipped` about the
/// whole file or the same place.
pub fn attach_findings(files: &mut Vec<FileEntry>, findings: Vec<Diagnostic>) {
    let mut positions: HashMap<_, _> = files.iter().enumerate().map(|(at, entry)| (entry.file.clone(), at)).collect();
    for finding in findings {
        let is_skipped = finding.code == codes::FILE_SKIPPED;
        let at = *positions.entry(finding.location.file.clone()).or_insert_with(|| {
            files.push(FileEntry::new(
                &finding.location.file,
                if is_skipped { Status::Skipped } else { Status::Checked },
            ));
            files.len() - 1
        });
        files[at].is_unrelated = false;
        let is_less_exact = |known: &Diagnostic| {
            [Location::start_of(&known.location.file).position, finding.location.position]
                .contains(&known.location.position)
        };
        files[at].findings.retain(|known| {
            known.code != codes::FILE_SKIPPED
                || !is_less_exact(known)
                || !(is_skipped || finding.severity == Severity::Error)
        });
        files[at].findings.push(finding);
    }
}

/// A file's status. `old` is None without a base, and Some(None) if the base lacks the file.
fn file_status(actions: &[Action], old: Option<Option<&File>>, is_changed: bool) -> Status {
    let all_are = |action| !actions.is_empty() && actions.iter().all(|own| *own == action);
    match old {
        _ if all_are(Action::Create) => Status::New,
        _ if all_are(Action::Unchanged) && !is_changed => Status::Unchanged,
        Some(Some(_))
            if !is_changed && actions.iter().all(|action| matches!(action, Action::Unchanged | Action::Valid)) =>
        {
            Status::Unchanged
        }
        _ => Status::Checked,
    }
}

/// The generated files that `generate` would change. A project that commits none of its output has none.
fn stale_output(head: &Inventory) -> Vec<Diagnostic> {
    let remedy = |project: &Project, file: &Path| {
        let output = paths::parent(file);
        let flag = match project.output {
            None => format!(" --dir {}", output.strip_prefix(project.directory()).unwrap_or(output).display()),
            Some(_) => String::new(),
        };
        match project.directory() == paths::current_directory() {
            true => format!("run schema-registrar generate{flag}"),
            false => format!("run schema-registrar generate{flag} in {}", paths::display(project.directory())),
        }
    };
    // An outer project also generates the files that a nested one owns.
    let shadowed = head.resources.iter().filter(|resource| resource.source.role == Role::Shadowed);
    let shadowed: HashMap<_, _> =
        shadowed.map(|resource| ((resource.deployment_group().1, &resource.key), &resource.document.value)).collect();
    let generated: HashSet<_> = head
        .resources
        .iter()
        .filter(|resource| resource.source.role == Role::Generated)
        .map(|resource| &resource.source.path)
        .collect();
    let mut all = Vec::new();
    for resource in &head.resources {
        let (source, file) = (&resource.source, resource.document.file_name());
        let Some(project) = &source.project else { continue };
        let is_generated =
            |path: &Path| matches!(head.state_of_file(path), Some(FileState::Used | FileState::Covered(_)));
        let has_output = |directory: &&std::path::PathBuf| {
            head.files
                .range((*directory).clone()..)
                .take_while(|(file, _)| file.starts_with(directory))
                .any(|(path, file)| generated.contains(path) || matches!(file.state, FileState::Covered(_)))
        };
        let message = match source.role {
            Role::Generated if shadowed.get(&(&*project.file, &resource.key)) == Some(&&resource.document.value) => {
                continue;
            }
            Role::Generated => {
                "this generated file differs from what its sources generate, and it is what gets deployed"
            }
            Role::Included
                if project
                    .output
                    .as_ref()
                    .filter(|output| !resource.generated_file_names().any(|name| is_generated(&output.join(name))))
                    .is_some_and(|output| has_output(&output)) =>
            {
                "no resource has been generated for this file"
            }
            _ => continue,
        };
        let message = format!("{message}; {}", remedy(project, &source.path));
        all.push(Diagnostic::warning(codes::STALE_OUTPUT, message, Location::start_of(file)));
    }
    all
}

/// The entries of a project file that match nothing, which usually means a typo.
pub fn unused_entries(project: &Project, head: &Revision, other_subjects: &[String]) -> Vec<Diagnostic> {
    let own = || {
        head.inventory
            .resources
            .iter()
            .filter(|resource| resource.source.project.as_ref().is_some_and(|owner| owner.file == project.file))
    };
    let files: Vec<_> = own().filter_map(|resource| resource.source.plain.as_deref()).collect();
    let subjects: Vec<_> = own()
        .map(|resource| resource.document.text("/spec/subject").to_owned())
        .chain(head.schemas.iter().map(|placed| placed.subject.clone()))
        .chain(other_subjects.iter().cloned())
        .collect();
    let warning =
        |value: &str, message: String| Diagnostic::warning(codes::UNUSED_RULE, message, project.locate_value(value));
    let unused = |value: &str, why: String| warning(value, format!("{why}; correct or remove the entry"));
    let mut all = Vec::new();
    for glob in project.unused_rules(&files) {
        all.push(unused(glob, format!("the rule for {glob:?} matches no file, so its settings are not applied")));
    }
    for ShadowedRule { files, setting } in project.shadowed_rules(&files) {
        let why = format!("the {setting} in the rule for {files:?} is not applied, because an earlier rule sets it");
        all.push(warning(files, format!("{why}; change that rule instead, or put this one first")));
    }
    for subject in project.unused_subjects(&subjects) {
        all.push(unused(subject, format!("no Schema has the subject {subject:?}")));
    }
    for code in project.acknowledged_codes().filter(|code| manual::canonical_warning_code(code).ok() != Some(code)) {
        all.push(unused(code, format!("{code:?} is not an advice code")));
    }
    all
}
