//! The results for the resources and files of one unit. No IO.

use super::change::{Action, Change};
use super::corrections::rejected_commit;
use super::file_entry::FileEntry;
use super::file_outcomes::attach_findings;
use super::preflight::CheckedResources;
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::release_table::ReleaseTable;
use crate::repository::past::revision::Revision;
use crate::repository::project::Place;

#[derive(Default)]
pub struct UnitResult {
    /// The name with which the report labels these results.
    pub environment: Option<String>,
    pub checked: CheckedResources,
    /// The resources that only the base has.
    pub removed: CheckedResources,
    pub files: Vec<FileEntry>,
    pub notes: Vec<String>,
    /// None unless a pipeline's plan has looked the releases up.
    pub releases: Option<ReleaseTable>,
}

impl UnitResult {
    /// The entries of the checked resources, and then those of the removed ones.
    pub fn all_entries(&self) -> impl Iterator<Item = &Change> {
        self.checked.iter().chain(&self.removed).map(|(_, entry)| entry)
    }

    pub fn count_with_action(&self, action: Action) -> usize {
        self.all_entries().filter(|entry| entry.action == action).count()
    }

    /// Whether a change is rejected or has no verdict, a file has an error, or `fail_on` selects a warning.
    pub fn fails(&self, fail_on: &[String]) -> bool {
        let of_resources = self.all_entries().flat_map(|entry| &entry.findings);
        let of_files = self.files.iter().flat_map(|file| &file.findings);
        self.all_entries().any(|entry| matches!(entry.action, Action::Rejected | Action::Unknown))
            || of_resources.chain(of_files).any(|finding| finding.fails(fail_on))
    }

    /// Adds the table of the releases, with its warnings and notes.
    pub fn add_releases(&mut self, table: ReleaseTable, head: &Revision, fail_on: &[String]) {
        let stops_run = fail_on.iter().any(|value| value == codes::RELEASE_SKIPPED);
        for skipped in table.skipped() {
            let text = skipped.text;
            let mut projects = head.inventory.projects.all().iter();
            let Some(project) = projects.find(|project| project.file == text.project) else { continue };
            // The warning for a removed file stands on another Schema of its project.
            let schemas = self.checked.iter_mut().filter(|(resource, _)| {
                resource.schema().is_some() && head.inventory.project_of(resource).file == project.file
            });
            let shown_on = schemas.min_by_key(|(_, entry)| entry.subject.as_deref() != text.subject.as_deref());
            let shown_subject = shown_on.as_ref().and_then(|(_, entry)| entry.subject.as_deref());
            let mut subjects = text.subject.as_deref().into_iter().chain(shown_subject);
            if subjects
                .any(|subject| project.acknowledgements_of(subject).any(|known| known.code == codes::RELEASE_SKIPPED))
            {
                continue;
            }

            let which = match (&text.subject, shown_subject) {
                (Some(subject), None) => format!("the {subject:?} text"),
                (Some(subject), Some(shown)) if subject == shown => "the text".to_owned(),
                _ => "another schema".to_owned(),
            };
            let warning = |location| Diagnostic {
                is_tentative: true,
                never_fails: text.is_undone,
                ..Diagnostic::warning(codes::RELEASE_SKIPPED, skipped.message(&which, stops_run), location)
            };
            match shown_on {
                Some((resource, entry)) => entry.findings.push(warning(resource.document.locate_field("/spec"))),
                None => {
                    let location = project.places().of(Place::Releases);
                    attach_findings(&mut self.files, vec![warning(location)]);
                }
            }
        }
        self.notes.extend(table.notes());
        self.releases = Some(table);
    }
}

/// Applies `acknowledge` from registrar.yaml to the warnings that only the command line reports.
pub fn without_acknowledged(revision: &Revision, mut checked: CheckedResources) -> CheckedResources {
    for (resource, entry) in &mut checked {
        let project = revision.inventory.project_of(resource);
        let subject = entry.subject.as_ref().unwrap_or(&entry.name);
        // An entry that names a rejected commit is no reason to hide that a change keeps its break.
        let is_acknowledged = |code: &str| {
            project.acknowledgements_of(subject).any(|known| known.code == code && rejected_commit(&known).is_none())
        };
        entry
            .findings
            .retain(|finding| !codes::is_command_line_warning(&finding.code) || !is_acknowledged(&finding.code));
    }
    checked
}
