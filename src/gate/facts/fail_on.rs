//! The values of `--fail-on` and `failOn`.

use std::path::Path;

use crate::codes;
use crate::codes::Code;
use crate::repository::error::CommandError;
use crate::repository::formats::validate::did_you_mean;
use crate::repository::project::Place;
use crate::repository::scope::Projects;

/// The values of `--fail-on` and `failOn` that are no codes.
const GROUPS: [(&str, Selector); 2] = [("error", Selector::Errors), ("advice", Selector::Advice)];

/// What one value selects.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Selector {
    /// No warning.
    Errors,
    /// Every warning that is not tentative.
    Advice,
    Code(Code),
}

impl Selector {
    pub fn parse(word: &str) -> Option<Selector> {
        let group = GROUPS.into_iter().find(|(name, _)| *name == word).map(|(_, selector)| selector);
        group.or_else(|| word.parse().ok().map(Selector::Code))
    }

    pub fn code(&self) -> Option<Code> {
        if let Selector::Code(code) = self { Some(*code) } else { None }
    }
}

#[derive(Clone, Copy, Default)]
pub struct FailOn<'a> {
    pub flags: &'a [Selector],
    /// Set for `check`, which also fails on the known faults, and on what `failOn` of these projects selects.
    pub projects: Option<&'a Projects>,
}

impl FailOn<'_> {
    /// What fails the command in a file. One outside every project, such as a manifest, gets the lists of all projects.
    pub fn values_for(&self, file: &Path) -> Vec<Selector> {
        let projects = self.projects.map_or(&[][..], Projects::all);
        let own = projects.iter().find(|project| file.starts_with(project.directory()));
        let of_projects = own.map_or(projects, std::slice::from_ref).iter().flat_map(|project| &project.fail_on);
        self.flags.iter().copied().chain(of_projects.filter_map(|word| Selector::parse(word))).collect()
    }
}

/// Says what a value should have been.
pub fn expectation(word: &str) -> String {
    let suggestion = did_you_mean(word, codes::all().map(|row| row.name).chain(GROUPS.map(|(name, _)| name)));
    format!("expected error, advice, or the code of a warning{suggestion}")
}

/// Fails on an unknown value in `failOn`. Only `check` reads the key, so a newer release's code stops no other command.
pub fn require_known_values(projects: &Projects) -> Result<(), CommandError> {
    let is_unknown = |word: &&String| Selector::parse(word).is_none();
    for project in projects.all() {
        if let Some(word) = project.fail_on.iter().find(is_unknown) {
            let place = project.places().of(Place::FailOn(word.clone())).to_string();
            return Err(CommandError::for_file(place, format!("failOn has {word:?}; {}", expectation(word))));
        }
    }
    Ok(())
}
