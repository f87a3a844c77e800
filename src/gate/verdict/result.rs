//! The results for the resources and files of one unit. No IO.

use super::change::{Action, Change};
use super::corrections::rejected_commit;
use super::file_entry::FileEntry;
use super::preflight::CheckedResources;
use crate::codes;
use crate::repository::past::revision::Revision;

#[derive(Default)]
pub struct UnitResult {
    /// The name with which the report labels these results.
    pub environment: Option<String>,
    pub checked: CheckedResources,
    /// The resources that only the base has.
    pub removed: CheckedResources,
    pub files: Vec<FileEntry>,
    pub notes: Vec<String>,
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
