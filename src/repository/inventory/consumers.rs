//! Turns the `consumers` of a project (a registrar.yaml) into SchemaConsumer resources.
//!
//! Each gets the files that it uses as `spec.imports`, so that it describes what the application compiles.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::{Value, json};

use super::classify::{FileContent, Hint};
use super::scan::InventoryBuilder;
use super::{File, FileState};
use crate::repository::error::CommandError;
use crate::repository::formats::document::Document;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::outline::SchemaFile;
use crate::repository::formats::plain::{PlainFile, SchemaBody};
use crate::repository::formats::source::extension;
use crate::repository::formats::validate::API_VERSION;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::project::consumers::ProjectConsumer;
use crate::repository::references::imports::ImportIndex;
use crate::repository::resources::resource::{Resource, ResourceSource, Role};

/// The schema files below each directory that has been searched.
type FilesByDirectory = HashMap<PathBuf, Vec<PlainFile>>;

impl InventoryBuilder<'_> {
    /// Adds the consumers of a project. Returns their schema files, so that the caller does not also turn them into
    /// Schemas.
    pub fn add_consumers(&mut self, project: &Rc<Project>) -> HashSet<PathBuf> {
        let mut searched = FilesByDirectory::new();
        let mut files = HashSet::new();
        for entry in &project.consumers {
            match self.consumer(project, entry, &mut searched) {
                Ok(resource) => {
                    files.extend(resource.source.inputs.iter().filter(|input| **input != project.file).cloned());
                    self.result.resources.push(resource);
                }
                Err(error) => self.result.errors.push(error),
            }
        }
        files
    }

    /// Builds the resource for one entry of `consumers`.
    fn consumer(
        &mut self,
        project: &Rc<Project>,
        entry: &ProjectConsumer,
        searched: &mut FilesByDirectory,
    ) -> Result<Rc<Resource>, CommandError> {
        let directories = import_directories(project, entry);
        let (body, mut inputs) = self.consumer_text(entry, &directories)?;
        for directory in &directories {
            if !searched.contains_key(directory) {
                searched.insert(directory.clone(), self.schema_files_below(directory)?);
            }
        }

        let own = plain_file(&entry.file, body);
        let others = directories.iter().flat_map(|directory| &searched[directory]).filter(|file| file.path != own.path);
        let files: Vec<_> = others.chain([&own]).collect();
        let closure = ImportIndex::new(&files, &entry.import_paths).dependency_closure(&own, &mut BTreeSet::new());
        let imports = closure.map_err(|why| {
            CommandError::for_file(self.tree.name(&entry.file), format!("{why}, or set importPaths of its consumer"))
        })?;
        inputs.extend(imports.iter().map(|(_, file)| file.path.clone()));
        inputs.push(project.file.clone());

        let imports: Vec<_> =
            imports.iter().map(|(name, file)| json!({"name": name, "schema": *file.body.text})).collect();
        let manifest = consumer_manifest(project, entry, &own.body, imports);
        let file = SchemaFile {
            name: self.tree.name(&entry.file),
            text: own.body.text.clone(),
            original: own.body.original.clone(),
        };
        let document = Document::for_plain_file(manifest, file);
        let source = ResourceSource {
            inputs,
            project: Some(project.clone()),
            ..ResourceSource::new(&entry.file, Role::Included)
        };
        Ok(Resource::new(document, source))
    }

    /// The schema in a consumer's file, and the files that were read for it.
    fn consumer_text(
        &mut self,
        entry: &ProjectConsumer,
        directories: &[PathBuf],
    ) -> Result<(Rc<SchemaBody>, Vec<PathBuf>), CommandError> {
        let path = &entry.file;
        let name = self.tree.name(path);
        let error = |why: String| CommandError::for_file(&name, why);
        let found =
            self.tree.file(path).ok_or_else(|| error("no such file; correct its entry under consumers".into()))?;
        let hint = Hint { is_named: true, schema_type: entry.schema_type };
        let read = self.reader.read_and_classify(self.tree, path, &found, hint, /* is_included */ true);
        if !self.found.contains_key(path) {
            let file = File { name: name.clone(), digest: read.digest, state: FileState::Used };
            self.result.files.insert(path.clone(), file);
        }
        match &read.content {
            FileContent::Schema(body) => Ok((body.clone(), vec![path.clone()])),
            FileContent::Invalid(why) | FileContent::InvalidSchema(why) => Err(CommandError::Usage(why.clone())),
            _ if extension(path) == "avdl" => {
                let compiled = self.reader.compile_idl_file(self.tree, path, directories);
                let (records, inputs) = compiled.map_err(|located| CommandError::Usage(located.to_string()))?;
                let records: Vec<_> = records.into_iter().map(|(_, body)| body).collect();
                Ok((select_record(&records, entry.record.as_ref()).map_err(error)?, inputs))
            }
            _ => Err(error("is not an Avro, Protobuf or JSON Schema file; set schemaType under consumers".into())),
        }
    }

    /// Reads the schema files below a directory.
    /// A file that cannot be read is left out. If a consumer needs it, the parser reports the undefined name.
    fn schema_files_below(&mut self, directory: &Path) -> Result<Vec<PlainFile>, CommandError> {
        let mut files = Vec::new();
        for (path, entry) in self.tree.list(directory)? {
            if entry.omission.is_none() && is_candidate(&path) {
                let read = self.reader.read_and_classify(
                    self.tree,
                    &path,
                    &entry,
                    Hint::default(),
                    /* is_included */ true,
                );
                if let FileContent::Schema(body) = &read.content {
                    files.push(plain_file(&path, body.clone()));
                }
            }
        }
        Ok(files)
    }
}

/// Returns the directories in which a consumer's imports are looked up.
fn import_directories(project: &Project, entry: &ProjectConsumer) -> Vec<PathBuf> {
    match &entry.import_paths[..] {
        [] if entry.file.starts_with(project.directory()) => vec![project.directory().to_owned()],
        [] => vec![paths::parent(&entry.file).to_owned()],
        named => named.to_vec(),
    }
}

fn consumer_manifest(project: &Project, entry: &ProjectConsumer, body: &SchemaBody, imports: Vec<Value>) -> Value {
    json!({
        "apiVersion": API_VERSION,
        "kind": "SchemaConsumer",
        "metadata": {"name": entry.name(), "namespace": entry.namespace.as_ref().or(project.namespace.as_ref())},
        "spec": {
            "subject": entry.subject,
            "schemaType": body.schema_type,
            "schema": *body.text,
            "imports": Some(imports).filter(|imports| !imports.is_empty()),
            "registryRef": project.registry_ref,
            "enforcement": entry.enforcement,
            "whenUnsure": entry.when_unsure,
            "contact": entry.contact,
            "oldestVersion": entry.oldest_version,
            "pods": entry.pods,
        },
    })
}

/// Wraps a schema file for import resolution. Its name is its absolute path, which equals no import. So `import
/// "common.proto"` resolves to the nearest such file, and not to the one at the top of the project.
fn plain_file(path: &Path, body: Rc<SchemaBody>) -> PlainFile {
    PlainFile { path: path.to_owned(), name: paths::with_slashes(path), part: None, body }
}

/// Selects the `wanted` record of an IDL file, or its only one.
fn select_record(records: &[Rc<SchemaBody>], wanted: Option<&String>) -> Result<Rc<SchemaBody>, String> {
    let found = match (records, wanted) {
        ([only], None) => Some(only),
        (_, None) => None,
        (_, Some(wanted)) => records.iter().find(|body| body.record.as_ref() == Some(wanted)),
    };
    found.cloned().ok_or_else(|| {
        let names: Vec<_> = records.iter().filter_map(|body| body.record.as_deref()).collect();
        format!("set record under consumers to one of its records: {}", names.join(", "))
    })
}
