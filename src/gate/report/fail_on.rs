//! Selects the warnings that fail a check. No IO.

use std::path::Path;

use super::Report;
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::input::options::Options;
use crate::repository::error::CommandError;
use crate::repository::formats::validate::did_you_mean;
use crate::repository::paths;
use crate::repository::project::Place;
use crate::repository::scope::Projects;

/// The values of `--fail-on` and `failOn` that are no codes.
pub const GROUPS: [&str; 2] = ["error", "advice"];

/// The warnings that fail `check` without being named, because the release would not be the one that was reviewed.
const KNOWN_FAULTS: [&str; 4] =
    [codes::STALE_OUTPUT, codes::NOT_DEPLOYED, codes::BREAKS_REVERTED_VERSION, codes::SUBJECT_CHANGED];

/// Says what a value should have been.
pub fn expectation(word: &str) -> String {
    let suggestion = did_you_mean(word, codes::all().map(|row| row.code).chain(GROUPS));
    format!("expected error, advice, or the code of a warning{suggestion}")
}

/// Fails on an unknown value in `failOn`. Only `check` reads the key, so a newer release's code stops no other command.
pub fn require_known_values(projects: &Projects) -> Result<(), CommandError> {
    let is_unknown = |word: &&String| !GROUPS.contains(&word.as_str()) && codes::find(word).is_none();
    for project in projects.all() {
        if let Some(word) = project.fail_on.iter().find(is_unknown) {
            let place = project.places().of(Place::FailOn(word.clone())).to_string();
            return Err(CommandError::for_file(place, format!("failOn has {word:?}; {}", expectation(word))));
        }
    }
    Ok(())
}

impl Report {
    /// Marks the findings that fail `check`: the known faults, and those that the `failOn` of their file's project selects.
    pub fn mark_failing_warnings(&mut self, options: &Options, projects: &Projects) {
        let entries = self.entries.iter_mut().chain(&mut self.removed);
        let of_resources = entries.map(|entry| (&entry.file, entry.subject.as_deref(), &mut entry.findings));
        let of_files = self.files.iter_mut().map(|entry| (&entry.file, None, &mut entry.findings));
        for (file, subject, findings) in of_resources.chain(of_files).filter(|(_, _, findings)| !findings.is_empty()) {
            let file = paths::absolute(Path::new(file));
            let fail_on = options.fail_on_for(&file, projects);
            for finding in findings {
                let is_fault = is_known_fault(finding, projects);
                if is_fault {
                    finding.acknowledgement = acknowledgement(finding, subject);
                }
                finding.fails_project = is_fault || finding.fails(&fail_on);
            }
        }
    }
}

/// A warning that the change did not cause stops nobody else's work.
fn is_known_fault(finding: &Diagnostic, projects: &Projects) -> bool {
    let Some(path) = &finding.found_break else {
        return KNOWN_FAULTS.contains(&finding.code.as_str()) && !finding.is_old && !finding.is_tentative;
    };
    let mut entries = projects.all().iter().flat_map(|project| project.acknowledgements_of("*"));
    !entries.any(|entry| entry.code == finding.code && entry.path.as_ref() == Some(path))
}

/// None for the warnings about a generated file, which `generate` or a kustomization ends.
fn acknowledgement(finding: &Diagnostic, subject: Option<&str>) -> Option<String> {
    let fields = match &finding.found_break {
        Some(path) => format!("subject: \"*\", code: {}, path: {path:?}", finding.code),
        None => format!("subject: {:?}, code: {}", subject?, finding.code),
    };
    Some(format!(
        "if this is intended, add {{{fields}, reason: intended}} to the list \"acknowledge\" in registrar.yaml"
    ))
}
