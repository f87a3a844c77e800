//! What a repository has before `init`: schema files and resources.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::matching::SchemaFile;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::plain::SchemaBody;
use crate::repository::formats::source::extension;
use crate::repository::inventory::FileState;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::classify::{FileContent, Hint};
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::paths;
use crate::repository::project::is_generated;
use crate::repository::resources::resource::Role;
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::{Tree, TreeListing};

/// A schema file.
pub struct File {
    pub path: PathBuf,
    /// None for Avro IDL, and for a file that cannot be decoded.
    pub body: Option<Rc<SchemaBody>>,
}

/// The Schema resources that exist already.
#[derive(Default)]
pub struct ExistingResources {
    /// Whether any Schema is written by hand, also as a template.
    pub has_written_schemas: bool,
    /// The files whose subject or text a hand-written Schema has.
    pub declared: HashSet<PathBuf>,
    /// The directory that `generate` has written to before, and the subjects that it gave the files.
    pub output: Option<PathBuf>,
    pub subjects: HashMap<PathBuf, String>,
}

impl ExistingResources {
    pub fn find(disk: &Disk, top: &Path, files: &[File]) -> ExistingResources {
        let scope = InputScope { paths: vec![top.to_owned()], ..InputScope::default() }.with_written_forms();
        let (inventory, mut existing) = (
            Inventory::load(disk, &mut FileClassifier::default(), &scope).unwrap_or_default(),
            ExistingResources::default(),
        );
        let (mut by_text, mut by_stem) = (HashMap::<_, Vec<_>>::new(), HashMap::<_, Vec<_>>::new());
        for File { path, body } in files {
            body.iter().for_each(|body| by_text.entry(body.text.trim()).or_default().push(path.clone()));
            by_stem.entry(path.file_stem().unwrap_or_default().to_string_lossy()).or_default().push(path.clone());
        }
        existing.has_written_schemas =
            inventory.files.values().any(|file| matches!(file.state, FileState::Incomplete(_)));
        for resource in inventory.resources.iter().filter(|resource| resource.source.role == Role::Manifest) {
            let (Some(schema), path) = (resource.schema(), &resource.source.path) else { continue };
            let subject = schema.spec.subject.as_ref().unwrap_or(&resource.key.name);
            let same_text = by_text.get(schema.spec.schema.trim()).cloned().unwrap_or_default();
            if disk.text(path, 8).is_some_and(|read| read.is_ok_and(|text| is_generated(&text))) {
                existing.output = Some(paths::parent(path).to_owned());
                existing.subjects.extend(
                    paths::highest_scoring(same_text, |path| path.ends_with(subject))
                        .into_iter()
                        .take(1)
                        .map(|path| (path, subject.clone())),
                );
            } else {
                existing.has_written_schemas = true;
                existing
                    .declared
                    .extend(same_text.into_iter().chain(by_stem.get(&**subject).cloned().unwrap_or_default()));
            }
        }
        existing
    }
}

pub fn relative_path_text(path: &Path, directory: &Path) -> String {
    let rest = path.strip_prefix(directory).unwrap_or(path);
    if rest.as_os_str().is_empty() { ".".to_owned() } else { paths::with_slashes(rest) }
}

pub fn schema_files(disk: &Disk, listing: &TreeListing, top: &Path) -> Vec<File> {
    let (mut reader, real_top) = (FileClassifier::default(), dunce::canonicalize(top).unwrap_or_default());
    let mut all = Vec::new();
    for (path, entry) in listing {
        let is_linked_directory =
            !entry.is_link && entry.real.strip_prefix(&real_top).is_ok_and(|rest| top.join(rest) != *path);
        let is_json = || {
            path.extension().is_none()
                && disk.read(entry, 100).is_ok_and(|start| start.trim_ascii_start().starts_with(b"{"))
        };
        if is_linked_directory || !(is_candidate(path) || is_json()) {
            continue;
        }
        match &reader.read_and_classify(disk, path, entry, Hint::default(), /* is_included */ false).content {
            FileContent::Schema(body) => all.push(File { path: path.clone(), body: Some(body.clone()) }),
            FileContent::Idl | FileContent::InvalidSchema(_) => all.push(File { path: path.clone(), body: None }),
            _ => {}
        }
    }
    all
}

/// The readable files, with an Avro IDL file replaced by the schemas that it compiles to.
pub fn schemas_in(disk: &Disk, top: &Path, files: &[File]) -> Result<Vec<SchemaFile>, CommandError> {
    let readable = files.iter().filter_map(|File { path, body }| {
        Some(SchemaFile { path: path.clone(), name: relative_path_text(path, top), body: body.clone()? })
    });
    let mut all: Vec<_> = readable.collect();
    if files.iter().any(|file| extension(&file.path) == "avdl") {
        let scope = InputScope { paths: vec![top.to_owned()], ..InputScope::default() }.with_written_forms();
        let inventory = Inventory::load(disk, &mut FileClassifier::default(), &scope)?;
        all.extend(inventory.plain_files().filter(|plain| extension(&plain.path) == "avdl").map(|plain| {
            let part = plain.part.as_ref().map(|part| format!("#{part}")).unwrap_or_default();
            SchemaFile {
                path: plain.path.clone(),
                name: relative_path_text(&plain.path, top) + &part,
                body: plain.body.clone(),
            }
        }));
    }
    Ok(all)
}
