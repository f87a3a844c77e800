//! Selects and parses the files below some paths.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::catalog::Resource;
use super::document;
use super::imports::{Index, Plain, absolute, normalize, shortest};
use super::project::{GENERATED, Project};
use super::source::{extension, is_standard_input, read_text, shown};
use crate::api::SchemaType;
use crate::cli::error::CliError;

/// The size limit of one file or of standard input, in MiB.
pub const MAX_MIB: u64 = 64;

pub enum Content {
    Resources(Vec<Rc<Resource>>),
    Plain(Plain),
}

pub type Tree = BTreeMap<PathBuf, Content>;

/// The files that a command reads.
#[derive(Clone)]
pub struct Selection {
    /// Normalized: the current directory is the empty path.
    pub paths: Vec<PathBuf>,
    /// Plain schema files are read only below these.
    pub roots: Vec<PathBuf>,
    pub project: Project,
    pub reads_manifests: bool,
}

/// A normalized path in the form that the file system accepts.
pub fn on_disk(path: &Path) -> &Path {
    if path.as_os_str().is_empty() { Path::new(".") } else { path }
}

fn is_skipped(name: &std::ffi::OsStr) -> bool {
    name.to_str()
        .is_some_and(|it| it.starts_with('.') || ["node_modules", "package.json", "package-lock.json"].contains(&it))
}

impl Selection {
    /// Only plain files, with imports relative to each path.
    pub fn plain(paths: &[PathBuf], project: Project) -> Selection {
        let paths: Vec<_> = paths.iter().map(|it| shortest(it)).collect();
        let root = |path: &PathBuf| path.parent().filter(|_| path.is_file()).unwrap_or(path).to_owned();
        Selection {
            roots: project.include.iter().cloned().chain(paths.iter().map(root)).collect(),
            paths,
            project,
            reads_manifests: false,
        }
    }

    /// Reads the manifests, and the project's plain files if a path overlaps them. If that finds nothing, reads any plain files.
    pub fn discover(named: &[PathBuf], project: Project) -> Result<(Selection, Tree), CliError> {
        let mut paths: Vec<_> = named.iter().map(|it| shortest(it)).collect();
        let is_below =
            |path: &Path, root: &Path| !is_standard_input(path) && absolute(path).starts_with(absolute(root));
        let overlaps = |path: &PathBuf| {
            !is_standard_input(path) && project.include.iter().any(|root| is_below(root, path) || is_below(path, root))
        };
        let roots = if paths.iter().any(overlaps) { project.include.clone() } else { Vec::new() };
        paths.retain(|path| !(on_disk(path).exists() && roots.iter().any(|root| is_below(path, root))));
        paths.extend(roots.clone());
        let selection = Selection { paths, roots, project: project.clone(), reads_manifests: true };
        for selection in [selection, Selection::plain(named, project)] {
            let tree = selection.read()?;
            let has_ours = |content: &Content| !matches!(content, Content::Resources(all) if !all.iter().any(|it| it.document.is_ours()));
            if tree.values().any(has_ours) {
                let is_ignored = |path: &&PathBuf| {
                    !tree.iter().any(|(file, it)| file.starts_with(path) && has_ours(it))
                        && selection.first_plain(std::slice::from_ref(path)).is_some()
                };
                return match selection.paths.iter().find(is_ignored) {
                    Some(file) => Err(CliError::file(
                        file,
                        "is not included; add its directory to include in registrar.yaml, or check it separately",
                    )),
                    None => Ok((selection, tree)),
                };
            }
        }
        let names: Vec<_> = named.iter().map(|it| shown(it)).collect();
        Err(CliError::file(
            names.join(", "),
            "found no schemaregistrar.dev resource and no .avsc, .proto or .json schema",
        ))
    }

    /// The same selection in another directory: a copy of the current one, or of the selected one.
    pub fn within(&self, base: &Path) -> Selection {
        let moved = |paths: &[PathBuf]| {
            let found: Vec<_> = paths
                .iter()
                .filter(|it| it.is_relative() && !it.starts_with(".."))
                .map(|it| base.join(it))
                .filter(|it| it.exists())
                .collect();
            Some(found).filter(|it| !it.is_empty() || paths.is_empty())
        };
        let whole = Selection::plain(&[base.to_owned()], Project::default());
        let clean = |all: Vec<PathBuf>| all.iter().map(|it| normalize(it)).collect();
        Selection {
            paths: moved(&self.paths).map_or(whole.paths, clean),
            roots: moved(&self.roots).map_or(whole.roots, clean),
            ..self.clone()
        }
    }

    fn is_named(&self, path: &Path) -> bool {
        self.paths.iter().any(|it| it == path)
    }

    pub fn includes(&self, path: &Path) -> bool {
        let is_visible =
            self.paths.iter().any(|it| path.strip_prefix(it).is_ok_and(|rest| !rest.iter().any(is_skipped)));
        let is_wanted = match &*extension(path) {
            "yaml" | "yml" => self.reads_manifests,
            "avsc" | "proto" | "jsonschema" => !self.roots.is_empty(),
            other => other == "json",
        };
        self.is_named(path) || is_visible && is_wanted && !self.project.excludes(&path.to_string_lossy())
    }

    /// A note if there are schema files beside the manifests, which a user may expect to be checked.
    pub fn unread(&self) -> Option<String> {
        let first = self.roots.is_empty().then(|| self.first_plain(&self.paths))??;
        Some(format!(
            "plain schema files such as {first:?} were not read; list their directory under include in registrar.yaml"
        ))
    }

    fn first_plain(&self, paths: &[PathBuf]) -> Option<PathBuf> {
        Selection::plain(paths, self.project.clone())
            .files()
            .ok()?
            .into_iter()
            .find(|it| matches!(&*extension(it), "avsc" | "proto"))
    }

    /// The same selection under an earlier project file.
    pub fn under(&self, project: Project) -> Selection {
        Selection {
            paths: [&self.paths[..], &project.include].concat(),
            roots: project.include.clone(),
            project,
            ..self.clone()
        }
    }

    pub fn files(&self) -> Result<std::collections::BTreeSet<PathBuf>, CliError> {
        let mut files = std::collections::BTreeSet::new();
        for path in &self.paths {
            if !on_disk(path).is_dir() {
                files.insert(path.clone());
                continue;
            }
            for entry in walkdir::WalkDir::new(on_disk(path))
                .into_iter()
                .filter_entry(|it| it.depth() == 0 || !is_skipped(it.file_name()))
            {
                let file = normalize(entry.map_err(|error| CliError::file(on_disk(path), error))?.path());
                files.extend(Some(file).filter(|it| self.includes(it) && it.is_file()));
            }
        }
        Ok(files)
    }

    pub fn read(&self) -> Result<Tree, CliError> {
        let mut tree = Tree::new();
        for file in self.files()? {
            tree.extend(self.parse(&file, &read_text(&file, MAX_MIB)?)?.map(|it| (file, it)));
        }
        Ok(tree)
    }

    /// None for a file that is of no interest.
    pub fn parse(&self, path: &Path, text: &str) -> Result<Option<Content>, CliError> {
        if let Some(schema_type) = plain_type(path, text) {
            let name =
                self.roots.iter().find_map(|root| path.strip_prefix(root).ok()).map(|it| it.display().to_string());
            return Ok(name
                .filter(|it| !self.project.excludes(it))
                .map(|name| Content::Plain(Plain::new(path.to_owned(), name, schema_type, text))));
        }
        if !self.reads_manifests || !self.roots.is_empty() && text.starts_with(GENERATED) {
            return Ok(None);
        }
        match document::parse(&shown(path), text) {
            Ok(all) => Ok(Some(Content::Resources(all.into_iter().filter_map(Resource::new).collect()))),
            // Such as another application's Helm template, or YAML with custom tags.
            Err(_)
                if (text.contains("{{") || text.contains(" !"))
                    && !text.contains("schemaregistrar.dev")
                    && !self.is_named(path) =>
            {
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    /// The resources in a tree, and those derived from its plain files.
    pub fn resources(&self, tree: &Tree) -> Vec<Result<Rc<Resource>, CliError>> {
        let index = Index::new(&plain_files(tree));
        let of_file = |content: &Content| -> Vec<_> {
            match content {
                Content::Resources(all) => all.iter().cloned().map(Ok).collect(),
                Content::Plain(file) => {
                    self.project.resource(file, &index).map(Resource::new).transpose().into_iter().collect()
                }
            }
        };
        tree.values().flat_map(of_file).collect()
    }
}

pub fn plain_files(tree: &Tree) -> Vec<&Plain> {
    tree.values().filter_map(|it| if let Content::Plain(file) = it { Some(file) } else { None }).collect()
}

fn plain_type(path: &Path, text: &str) -> Option<SchemaType> {
    match &*extension(path) {
        "avsc" => Some(SchemaType::Avro),
        "proto" => Some(SchemaType::Protobuf),
        "json" if crate::schema::avro::looks_like(text).is_some() => Some(SchemaType::Avro),
        // A syntax error must be reported, not hide the file.
        "json" | "jsonschema" => serde_json::from_str(text)
            .map_or(!text.contains("schemaregistrar.dev"), |it| crate::cli::input::unwrap::is_schema(&it))
            .then_some(SchemaType::Json),
        _ => None,
    }
}
