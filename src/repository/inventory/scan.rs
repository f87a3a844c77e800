//! Lists the candidate files of a revision, and decides which of them hold schemas or resources.

use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::classify::{FileContent, Hint};
use super::overlays::Overlays;
use super::reader::{ClassifiedFile, FileClassifier};
use super::{File, FileState, Inventory};
use crate::api::SchemaType;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::{is_candidate, is_schema_name};
use crate::repository::formats::source;
use crate::repository::paths;
use crate::repository::project::{FILE_NAME, Project};
use crate::repository::references::json_refs;
use crate::repository::scope::Scope;
use crate::repository::tree::disk::is_hidden;
use crate::repository::tree::{Entry, Listing, Omission, Tree};

/// A file that was read, and the named path or include directory that it was found in.
pub struct FoundFile {
    pub entry: Entry,
    pub root: PathBuf,
    pub read: Rc<ClassifiedFile>,
}

pub struct InventoryBuilder<'a> {
    pub tree: &'a dyn Tree,
    pub reader: &'a mut FileClassifier,
    pub scope: &'a Scope,
    /// For `generate`: this project owns every plain file, and manifests are not read.
    pub only: Option<Rc<Project>>,
    pub overlays: Overlays,
    pub found: BTreeMap<PathBuf, FoundFile>,
    pub result: Inventory,
}

pub fn is_listed(path: &Path, listing: &Listing) -> bool {
    let mut below = listing.range(path.to_owned()..).take_while(|(file, _)| file.starts_with(path));
    below.any(|(file, entry)| entry.omission.is_none() && (file == path || is_candidate(file)))
}

impl InventoryBuilder<'_> {
    pub fn list_files(&mut self, roots: &[PathBuf], listing: &mut Listing) -> Result<(), CommandError> {
        let (mut roots, mut walked) =
            (Vec::from_iter(roots), Vec::from_iter(if listing.is_empty() { &[] } else { &self.scope.paths[..] }));
        roots.sort();
        for root in roots {
            if walked.iter().any(|earlier| root.starts_with(earlier)) && is_listed(root, listing) {
                continue;
            }
            let found = self.tree.list(root)?;
            if found.is_empty() && self.scope.later.is_none() && !root.exists() {
                self.result.errors.push(CommandError::Missing(root.clone()));
            }
            listing.remove(root);
            listing.extend(found);
            walked.push(root);
        }
        Ok(())
    }

    pub fn set_state(&mut self, path: &Path, state: FileState) {
        let digest = self.found.get(path).map_or(0, |found| found.read.digest);
        self.result.files.insert(path.to_owned(), File { name: self.tree.name(path), digest, state });
    }

    /// Records the final state of a file, which no later step uses.
    pub fn set_final_state(&mut self, path: &Path, state: FileState) {
        self.set_state(path, state);
        self.found.remove(path);
    }

    pub fn record_error(&mut self, path: &Path, why: &str) {
        self.set_final_state(path, FileState::Failed(why.to_owned()));
    }

    pub fn project_of(&self, path: &Path) -> &Rc<Project> {
        self.only.as_ref().unwrap_or_else(|| self.result.projects.nearest_project(path))
    }

    /// Reads and classifies the listed files. Below `outputs` and outside `roots`, only generated files are kept.
    pub fn read_listed_files(&mut self, listing: &Listing, roots: &[PathBuf], outputs: &[PathBuf]) {
        let deepest = |all: &[PathBuf], path: &Path| {
            all.iter().filter(|root| path.starts_with(root)).max_by_key(|root| root.as_os_str().len()).cloned()
        };
        self.overlays = Overlays::read(self.tree, listing, roots);
        self.reader.read_ahead(self.tree, listing);
        for (path, entry) in listing.iter().filter(|(path, _)| paths::file_name(path) != FILE_NAME) {
            let Some(root) = deepest(roots, path).or_else(|| deepest(outputs, path)) else { continue };
            let project = self.project_of(path).clone();
            let names_root = project.include_directory_of(path).unwrap_or(&root);
            let hint = Hint { is_named: *path == root, schema_type: project.schema_type(path, names_root) };
            let is_wanted = hint != Hint::default() || is_candidate(path);
            if let Some(why) = entry.omission {
                if is_wanted || path.extension().is_none() || matches!(why, Omission::Outside | Omission::Submodule) {
                    self.set_state(path, FileState::Omitted(why));
                }
                continue;
            } else if !is_wanted {
                continue;
            }
            let read = self.reader.read_and_classify(self.tree, path, entry, hint);
            if deepest(roots, path).is_none()
                && !matches!(read.content, FileContent::Resources { is_generated: true, .. })
            {
                continue;
            }
            let is_plain = !matches!(read.content, FileContent::Resources { .. } | FileContent::Invalid(_));
            let is_excluded = (!hint.is_named || is_plain) && project.excludes(path, names_root);
            let is_hidden =
                is_hidden(path, &root) && deepest(outputs, path).is_none_or(|output| is_hidden(path, &output));
            self.found.insert(path.clone(), FoundFile { entry: entry.clone(), root, read: read.clone() });
            let incomplete = self.overlays.why_incomplete(self.tree, path, &read.content);
            let is_rendered = self.is_rendered(path, &read.content, incomplete.is_some());
            match &read.content {
                _ if is_excluded => self.set_final_state(path, FileState::Excluded(FILE_NAME)),
                _ if is_rendered => self.set_final_state(path, FileState::Rendered),
                FileContent::Other(why) if is_hidden => self.set_final_state(path, FileState::Unrelated(why.clone())),
                FileContent::Resources { all, .. }
                    if is_hidden && !all.iter().any(|resource| resource.document.is_ours()) =>
                {
                    self.set_final_state(path, FileState::Unrelated("hidden".into()))
                }
                _ if is_hidden => {
                    self.set_final_state(path, FileState::Skipped("its path is hidden; name it to check it".into()))
                }
                _ if incomplete.is_some() && self.only.is_some() => {
                    self.set_final_state(path, FileState::Unrelated("not a plain schema".into()))
                }
                _ if incomplete.is_some() => {
                    self.set_final_state(path, FileState::Incomplete(incomplete.unwrap_or_default()))
                }
                FileContent::Unsupported(why) => self.set_final_state(path, FileState::Skipped((*why).to_owned())),
                FileContent::Invalid(_)
                    if self.only.is_some()
                        && !hint.is_named
                        && !is_schema_name(path)
                        && source::extension(path) != "json" =>
                {
                    self.set_final_state(path, FileState::Unrelated("not a plain schema".into()))
                }
                FileContent::Invalid(why) => self.record_error(path, why),
                _ => self.set_state(path, FileState::Used),
            }
        }
    }

    /// Whether an environment checks this file instead. A project still checks its own sources and their output.
    fn is_rendered(&self, path: &Path, content: &FileContent, is_incomplete: bool) -> bool {
        self.scope.rendered.contains(path)
            && match content {
                _ if is_incomplete => true,
                FileContent::Resources { is_generated, .. } => !is_generated || self.result.projects.active.is_empty(),
                FileContent::Schema(_) => self.project_of(path).include_directory_of(path).is_none(),
                _ => false,
            }
    }

    /// Skips data files, except those that a `$ref` shows to be schemas.
    pub fn skip_data(&mut self) {
        self.read_referenced_data();
        let unrelated = self.found.iter().filter_map(|(path, found)| {
            if let FileContent::Other(why) = &found.read.content { Some((path.clone(), why.clone())) } else { None }
        });
        unrelated
            .collect::<Vec<_>>()
            .into_iter()
            .for_each(|(path, why)| self.set_final_state(&path, FileState::Unrelated(why)));
    }

    /// A file that a `$ref` points into is a schema, even if it is only a map of definitions.
    fn read_referenced_data(&mut self) {
        let mut pending: Vec<_> = self.found.keys().cloned().collect();
        while let Some(path) = pending.pop() {
            let read = self.found[&path].read.clone();
            let FileContent::Schema(body) = &read.content else { continue };
            for target in body.links.all.iter().filter_map(|link| json_refs::as_path(&link.document)) {
                let target = paths::normalize(&path.with_file_name(target));
                if let Some(found) =
                    self.found.get_mut(&target).filter(|found| matches!(found.read.content, FileContent::Other(_)))
                {
                    let hint = Hint { is_named: false, schema_type: Some(SchemaType::Json) };
                    found.read = self.reader.read_and_classify(self.tree, &target, &found.entry, hint);
                    pending.extend(matches!(found.read.content, FileContent::Schema(_)).then(|| target.clone()));
                    self.set_state(&target, FileState::Used);
                }
            }
        }
    }

    /// Keeps one of the paths that lead to the same file. A link to a plain file stays, because it names another subject.
    pub fn skip_links(&mut self) {
        let mut by_real: HashMap<&Path, Vec<&PathBuf>> = HashMap::new();
        for (path, found) in &self.found {
            let is_manifest = matches!(found.read.content, FileContent::Resources { .. });
            if is_manifest || (!found.entry.is_link && !self.owning_projects(path, &found.root).is_empty()) {
                by_real.entry(&found.entry.real).or_default().push(path);
            }
        }
        let mut links = Vec::new();
        for (real, all) in by_real.into_iter().filter(|(_, all)| all.len() > 1) {
            let directness = |candidate: &&PathBuf| {
                candidate.iter().rev().zip(real.iter().rev()).take_while(|(a, b)| a == b).count()
            };
            let kept = paths::highest_scoring(all.clone(), directness)[0];
            links.extend(all.into_iter().filter(|path| *path != kept).map(|path| (path.clone(), kept.clone())));
        }
        links.into_iter().for_each(|(path, kept)| self.set_final_state(&path, FileState::Covered(kept)));
    }
}
