//! Everything that a command reads from one revision: each candidate file is used, or skipped with a reason.
//!
//! `load` runs the steps: `scan` lists and classifies the files, `assign` gives each plain file its project, and
//! `derive` turns those into resources. `usage` says which of them need a subject.

mod assign;
pub mod classify;
mod consumers;
mod derive;
mod idl;
mod idl_repeats;
mod inlining;
mod known_forms;
mod kustomize;
mod load;
pub mod misnamed;
mod missing_imports;
mod overlays;
pub mod reader;
mod retained;
mod scan;
mod usage;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::formats::pinpoint::Located;
use super::formats::plain::PlainFile;
use super::paths;
use super::project::Project;
use super::resources::resource::{Resource, TypedResource};
use super::scope::Projects;
use super::tree::Omission;
use crate::repository::error::CommandError;

#[derive(Default)]
pub struct Inventory {
    pub files: BTreeMap<PathBuf, File>,
    pub resources: Vec<Rc<Resource>>,
    pub projects: Rc<Projects>,
    /// Errors that are not about the content of one file. They fail a command, but in git history only leave a gap.
    pub errors: Vec<CommandError>,
    /// The parts of an earlier revision that had to be left out. They may have further Schemas.
    pub gaps: Vec<String>,
}

pub struct File {
    /// Its name in messages.
    pub name: String,
    /// A hash of the content, to see whether it differs between revisions. 0 if the file was not read.
    pub digest: u64,
    pub state: FileState,
}

#[derive(Clone, PartialEq, Eq)]
pub enum FileState {
    /// Its schemas or resources were loaded.
    Used,
    /// It needs no check of its own: it has the same content as the given file, or is generated from it.
    Covered(PathBuf),
    /// It holds no schema and none of our resources.
    Unrelated(String),
    /// The configuration file with this name, such as registrar.yaml, leaves it out.
    Excluded(&'static str),
    /// A template or a patch, which only `--render` can check.
    Incomplete(&'static str),
    /// It is checked as a part of an environment.
    Rendered,
    /// It holds a schema that is not checked, for this reason.
    Skipped(String),
    /// A schema file that cannot be read. That is an error if it is new or changed, and meant for a registry.
    Invalid {
        error: Located,
        /// Whether it is known to be meant for a registry.
        is_declared: bool,
    },
    /// The directory walk left it out, for example because git ignores it.
    Omitted(Omission),
    /// A required file that cannot be read, with the error.
    Failed(String),
    /// Like `Failed`, but not an error, because the revision that is compared with has the same content.
    AlreadyFailed(String),
}

impl Inventory {
    /// Fails with every file that could not be read.
    pub fn require_complete(mut self) -> Result<Inventory, CommandError> {
        let errors = self.take_errors();
        if errors.is_empty() { Ok(self) } else { Err(CommandError::Several(errors)) }
    }

    pub fn take_errors(&mut self) -> Vec<CommandError> {
        let of_files = self.files.values().filter_map(|file| match &file.state {
            FileState::Failed(why) => Some(CommandError::Usage(why.clone())),
            _ => None,
        });
        self.errors.drain(..).chain(of_files).collect()
    }

    pub fn has_failed(&self, path: &Path) -> bool {
        matches!(self.state_of_file(path), Some(FileState::Failed(_) | FileState::AlreadyFailed(_)))
    }

    pub fn lacks_a_submodule(&self) -> bool {
        self.files.values().any(|file| file.state == FileState::Omitted(Omission::Submodule))
    }

    /// Stops counting the unreadable files that `is_excused` selects as errors.
    pub fn excuse_failures(&mut self, is_excused: impl Fn(&Path, &File) -> bool) {
        for (path, file) in &mut self.files {
            if let FileState::Failed(why) = &file.state
                && is_excused(path, file)
            {
                file.state = FileState::AlreadyFailed(why.clone());
            }
        }
    }

    /// The number of files and resources that could not be read.
    pub fn count_unreadable(&self) -> usize {
        let files = self.files.keys().filter(|path| self.has_failed(path)).count();
        let resources =
            self.resources.iter().filter(|resource| matches!(resource.object, TypedResource::Invalid(_))).count();
        files + resources + self.gaps.len() + self.projects.unreadable.len()
    }

    /// The project that derives a resource, or else the nearest one.
    pub fn project_of<'a>(&'a self, resource: &'a Resource) -> &'a Rc<Project> {
        resource.source.project.as_ref().unwrap_or_else(|| self.projects.nearest_project(&resource.source.path))
    }

    pub fn plain_files(&self) -> impl Iterator<Item = &PlainFile> {
        self.resources.iter().filter_map(|resource| resource.source.plain.as_deref())
    }

    pub fn record_omission(&mut self, path: &Path, why: Omission) {
        self.files
            .insert(path.to_owned(), File { name: paths::display(path), digest: 0, state: FileState::Omitted(why) });
    }

    pub fn state_of_file(&self, path: &Path) -> Option<&FileState> {
        self.files.get(path).map(|file| &file.state)
    }
}
