//! Keeps a file as a source while its generated resource exists, even if git ignores it or it looks like other data.
//! Otherwise `generate` would remove the resource.
//!
//! `generate` writes a manifest for each into `output`.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::FileState;
use super::classify::{FileContent, Hint};
use super::reader::ClassifiedFile;
use super::scan::{FoundFile, InventoryBuilder};
use crate::api::SchemaType;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::plain::PlainFile;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::project::{MAX_GENERATED_FILE_MIB, Project, is_generated, resource_name};
use crate::repository::tree::disk::is_hidden;
use crate::repository::tree::{Omission, TreeEntry, TreeListing};

impl InventoryBuilder<'_> {
    /// Looks among the skipped files for the source of each generated file in `output` that has none, and adds it.
    pub fn retain_sources(
        &mut self,
        project: &Project,
        output: &Path,
        listing: &TreeListing,
    ) -> Result<(), CommandError> {
        let mut orphans = self.generated_files_without_source(project, output)?;
        if orphans.is_empty() {
            return Ok(());
        }

        for (path, entry) in self.ignored_and_data_files(project, listing) {
            if entry.omission.is_some() || !is_candidate(&path) {
                continue;
            }
            let read = self.read_as_schema(&path, &entry);
            let Some(root) = project.include_directory_of(&path) else { continue };
            let Some(generated) = generated_path(project, output, &path, &read.content) else { continue };
            if orphans.remove(&generated) {
                self.found.insert(path.clone(), FoundFile { entry, root: root.to_owned(), read });
                self.set_state(&path, FileState::Used);
            }
        }
        Ok(())
    }

    fn generated_files_without_source(
        &self,
        project: &Project,
        output: &Path,
    ) -> Result<HashSet<PathBuf>, CommandError> {
        let with_source: HashSet<_> = self
            .found
            .iter()
            .filter_map(|(path, found)| generated_path(project, output, path, &found.read.content))
            .collect();
        let mut orphans = HashSet::new();
        for path in self.tree.list(output)?.into_keys().filter(|path| !with_source.contains(path)) {
            // A file that cannot be read is not known to be generated.
            let Some(Ok(text)) = self.tree.text(&path, MAX_GENERATED_FILE_MIB) else { continue };
            if is_generated(&text) {
                orphans.insert(path);
            }
        }
        Ok(orphans)
    }

    /// Lists the files below the project's `include` that git ignores, or that were classified as other data.
    fn ignored_and_data_files(&self, project: &Project, listing: &TreeListing) -> TreeListing {
        let mut files = TreeListing::new();
        for (path, entry) in listing.iter().filter(|(path, _)| project.include_directory_of(path).is_some()) {
            if entry.omission == Some(Omission::Ignored) {
                // An ignored directory that cannot be listed contributes no sources.
                let Ok(ignored) = self.tree.list(path) else { continue };
                files.extend(ignored);
            } else if self.found.get(path).is_some_and(|found| matches!(found.read.content, FileContent::Other(_))) {
                files.insert(path.clone(), entry.clone());
            }
        }
        files
    }

    /// Classifies a file, and takes a `.json` file that looks like other data for a JSON Schema.
    fn read_as_schema(&mut self, path: &Path, entry: &TreeEntry) -> Rc<ClassifiedFile> {
        let read = self.reader.read_and_classify(self.tree, path, entry, Hint::default(), /* is_included */ true);
        if matches!(read.content, FileContent::Other(_)) && extension(path) == "json" {
            let hint = Hint { is_named: false, schema_type: Some(SchemaType::Json) };
            return self.reader.read_and_classify(self.tree, path, entry, hint, /* is_included */ true);
        }
        read
    }
}

/// Returns the file in `output` that `generate` writes for the first subject of the schema at `path`.
fn generated_path(project: &Project, output: &Path, path: &Path, content: &FileContent) -> Option<PathBuf> {
    let FileContent::Schema(body) = content else { return None };
    let root = project.include_directory_of(path)?;
    let below_root = path.strip_prefix(root).ok()?;
    if project.excludes(path, root) || is_hidden(path, root) {
        return None;
    }

    let name = paths::with_slashes(below_root);
    let plain = PlainFile { path: path.to_owned(), name, part: None, body: Rc::clone(body) };
    let subject = project.placements(&plain).into_iter().next()?.subject?;
    Some(output.join(resource_name(&subject) + ".yaml"))
}
