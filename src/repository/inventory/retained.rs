//! Keeps a file as a source while its generated resource exists, even if git ignores it or it looks like other data.
//! Otherwise `generate` would remove the resource.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::FileState;
use super::classify::{FileContent, Hint};
use super::scan::{FoundFile, InventoryBuilder};
use crate::api::SchemaType;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::plain::PlainFile;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::project::{Project, is_generated, resource_name};
use crate::repository::tree::disk::is_hidden;
use crate::repository::tree::{Listing, Omission};

impl InventoryBuilder<'_> {
    pub fn retain_sources(&mut self, project: &Project, output: &Path, listing: &Listing) -> Result<(), CommandError> {
        let resource = |path: &Path, content: &FileContent| {
            let (FileContent::Schema(body), root) = (content, project.include_directory_of(path)?) else { return None };
            let below_root = path.strip_prefix(root).ok();
            let name =
                paths::with_slashes(below_root.filter(|_| !project.excludes(path, root) && !is_hidden(path, root))?);
            let plain = PlainFile { path: path.to_owned(), name, part: None, body: Rc::clone(body) };
            let subject = project.placements(&plain).into_iter().next()?.subject?;
            Some(output.join(resource_name(&subject) + ".yaml"))
        };
        let claimed: HashSet<_> =
            self.found.iter().filter_map(|(path, found)| resource(path, &found.read.content)).collect();
        let is_orphan = |path: &PathBuf| {
            !claimed.contains(path)
                && self.tree.text(path, 8).is_some_and(|read| read.is_ok_and(|text| is_generated(&text)))
        };
        let mut orphans: HashSet<_> = self.tree.list(output)?.into_keys().filter(is_orphan).collect();
        if orphans.is_empty() {
            return Ok(());
        }
        let mut candidates = Listing::new();
        for (path, entry) in listing.iter().filter(|(path, _)| project.include_directory_of(path).is_some()) {
            if entry.omission == Some(Omission::Ignored) {
                candidates.extend(self.tree.list(path).unwrap_or_default());
            } else if self.found.get(path).is_some_and(|found| matches!(found.read.content, FileContent::Other(_))) {
                candidates.insert(path.clone(), entry.clone());
            }
        }
        for (path, entry) in
            candidates.into_iter().filter(|(path, entry)| entry.omission.is_none() && is_candidate(path))
        {
            let mut read = self.reader.read_and_classify(self.tree, &path, &entry, Hint::default());
            if matches!(read.content, FileContent::Other(_)) && extension(&path) == "json" {
                read = self.reader.read_and_classify(
                    self.tree,
                    &path,
                    &entry,
                    Hint { is_named: false, schema_type: Some(SchemaType::Json) },
                );
            }
            if let Some(root) = project
                .include_directory_of(&path)
                .filter(|_| resource(&path, &read.content).is_some_and(|output| orphans.remove(&output)))
            {
                self.found.insert(path.clone(), FoundFile { entry, root: root.to_owned(), read });
                self.set_state(&path, FileState::Used);
            }
        }
        Ok(())
    }
}
