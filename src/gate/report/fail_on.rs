//! Selects the warnings that fail a check. No IO.

use std::path::Path;

use super::Report;
use crate::codes;
use crate::gate::input::options::Options;
use crate::repository::error::CommandError;
use crate::repository::formats::validate::did_you_mean;
use crate::repository::paths;
use crate::repository::project::Place;
use crate::repository::scope::Projects;

/// The values of `--fail-on` and `failOn` that are no codes.
pub const GROUPS: [&str; 2] = ["error", "advice"];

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
    /// Marks the findings that the `failOn` of their file's project selects.
    pub fn apply_fail_on_of_projects(&mut self, options: &Options, projects: &Projects) {
        let of_resources =
            self.entries.iter_mut().chain(&mut self.removed).map(|entry| (&entry.file, &mut entry.findings));
        let of_files = self.files.iter_mut().map(|entry| (&entry.file, &mut entry.findings));
        for (file, findings) in of_resources.chain(of_files).filter(|(_, findings)| !findings.is_empty()) {
            let fail_on = options.fail_on_for(&paths::absolute(Path::new(file)), projects);
            findings.iter_mut().for_each(|finding| finding.fails_project = finding.fails(&fail_on));
        }
    }
}
