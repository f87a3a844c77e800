//! The values of `--fail-on` and `failOn`.

use std::path::Path;

use crate::codes;
use crate::repository::error::CommandError;
use crate::repository::formats::validate::did_you_mean;
use crate::repository::project::Place;
use crate::repository::scope::Projects;

/// The values of `--fail-on` and `failOn` that are no codes.
pub const GROUPS: [&str; 2] = ["error", "advice"];

#[derive(Clone, Copy, Default)]
pub struct FailOn<'a> {
    pub flags: &'a [String],
    /// Set for `check`, which also fails on the known faults, and on what `failOn` of these projects selects.
    pub projects: Option<&'a Projects>,
}

impl FailOn<'_> {
    /// What fails the command in a file. One outside every project, such as a manifest, gets the lists of all projects.
    pub fn values_for(&self, file: &Path) -> Vec<String> {
        let projects = self.projects.map_or(&[][..], Projects::all);
        let own = projects.iter().find(|project| file.starts_with(project.directory()));
        let of_projects = own.map_or(projects, std::slice::from_ref).iter().flat_map(|project| &project.fail_on);
        self.flags.iter().chain(of_projects).cloned().collect()
    }
}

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
