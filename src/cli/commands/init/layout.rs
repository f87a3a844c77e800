//! Infers a project's include directories and subjects from its files and its build configuration.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::adoption::{Adoption, RegistrySource};
use super::clients::CLIENTS;
use super::openapi;
use super::plugins::Declarations;
use super::recipe::{Builds, Recipe, import_paths, is_built_in_copy};
use super::rules::{Member, SubjectRule, format_rules, idl_rules, subject_rules};
use super::shared_types::Usages;
use super::survey::{ExistingResources, File, relative_path_text, schema_files, schemas_in};
use super::unrelated;
use crate::api::{Level, SchemaType};
use crate::repository::environments::suggestion::{self, Suggestion};
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::source::extension;
use crate::repository::inventory::misnamed::{MISNAMED, is_misnamed_schema};
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::references::buf::Modules;
use crate::repository::renderers::definition::Environment;
use crate::repository::resources::resource::Usage;
use crate::repository::tree::disk::{Disk, is_hidden};
use crate::repository::tree::{MAX_MIB, Tree, TreeListing};

/// Directories whose schemas are usually not meant for a registry.
const NON_SOURCE_FOLDERS: [&str; 7] = ["test", "tests", "testdata", "fixtures", "example", "examples", "samples"];

/// Directories with copies of other owners' code.
const VENDORED_FOLDERS: [&str; 7] =
    ["vendor", "vendored", "third_party", "third-party", "thirdparty", "3rdparty", "site-packages"];

const BUILD_FILES: [&str; 3] = ["pom.xml", "build.gradle", "build.gradle.kts"];

/// Directories that are meant to hold all schemas, including those in later subfolders.
const SCHEMA_FOLDERS: [&str; 9] =
    ["schemas", "schema", "avro", "proto", "protos", "protobuf", "contracts", "jsonschema", "json-schemas"];

const ROOT_OF_IMPORTS: &str = " (root of the imports)";

/// Paths are relative to the project's directory.
#[derive(Default)]
pub struct Layout {
    pub roots: Vec<Root>,
    pub exclude: BTreeSet<String>,
    /// Directories and files that are not included, with the reason.
    pub left_out: BTreeMap<String, &'static str>,
    pub subjects: Vec<SubjectRule>,
    /// The number of files that need a subject, but are too many to get a rule each.
    pub files_without_rule: usize,
    pub recipe: Recipe,
    /// The globs of files without an extension, with their format.
    pub formats: BTreeMap<String, SchemaType>,
    /// The level of the subjects that have none of their own.
    pub level: Option<Level>,
    /// What the registry says about the files, if one was named.
    pub adoption: Option<Adoption>,
    /// The levels in build files whose subjects have no file here.
    pub unplaced_levels: BTreeMap<String, Level>,
    /// The subjects that a build file declares for a file that was not found, each with that path.
    pub unresolved_subjects: BTreeMap<String, String>,
    pub output: String,
    /// Whether no resource was generated from the files before.
    pub is_new: bool,
    pub environments: Vec<Environment>,
    /// Whether there is any environment, also one that a deployer applies.
    pub needs_rendering: bool,
}

pub struct Root {
    pub path: String,
    pub description: String,
}

/// What decides whether a file becomes a source.
struct SourceCriteria<'a> {
    top: &'a Path,
    files: &'a [File],
    modules: &'a Modules,
    existing: &'a ExistingResources,
    declarations: &'a Declarations,
    /// The files that a registry has.
    registered: &'a HashSet<&'a Path>,
    /// The directories that have a registrar.yaml.
    projects: Vec<&'a Path>,
    charts: Vec<&'a Path>,
    api_fragments: HashSet<PathBuf>,
    /// The files that have nothing to do with Kafka, as far as the repository shows, each with the reason.
    unrelated: HashMap<PathBuf, &'static str>,
}

/// The file or directory through which a file is left out.
struct Omission {
    part: PathBuf,
    why: &'static str,
    /// Whether only its name speaks against it. It is then included if the project has nothing else.
    is_guess: bool,
}

impl SourceCriteria<'_> {
    fn reason_to_omit(&self, file: &Path) -> Option<Omission> {
        let is_declared = self.declarations.subjects.contains_key(file)
            || self.registered.contains(file)
            || self.existing.subjects.contains_key(file);
        let outside_module = self.modules.left_out(file).filter(|_| extension(file) == "proto");
        let omission = |part: &Path| {
            let name = paths::file_name(part);
            let is_output = || BUILD_FILES.iter().any(|build_file| part.with_file_name(build_file).exists());
            // `example` may be part of a package name.
            let is_sample = || !is_declared && source_root(part).is_none() && !is_package(file, self.files);
            let is_vendored = || {
                let own_root = self.files.iter().find(|own| own.path == file).and_then(package_root);
                let is_in_package = own_root.is_some_and(|root| part != root && part.starts_with(root));
                !is_declared && source_root(part).is_none() && !is_in_package
            };
            let (why, is_guess) = match name {
                _ if self.projects.contains(&part) => ("it has its own registrar.yaml", false),
                _ if self.charts.contains(&part) && !is_declared => ("its chart is checked as an environment", false),
                "build" | "target" if is_output() => ("it is build output", true),
                _ if self.existing.declared.contains(part) => ("a Schema resource already declares it", false),
                _ if self.api_fragments.contains(part) && !is_declared => {
                    ("it is part of an OpenAPI description", false)
                }
                _ if self.unrelated.contains_key(part) && !is_declared => (self.unrelated[part], false),
                _ if is_built_in_copy(part) && !is_declared => ("registries and serializers have it built in", false),
                _ if outside_module == Some(part) => ("buf excludes it", false),
                _ if VENDORED_FOLDERS.contains(&name) && is_vendored() => ("it is another owner's code", false),
                _ if NON_SOURCE_FOLDERS.contains(&name) && is_sample() => ("it looks like tests or examples", true),
                _ => return None,
            };
            Some(Omission { part: part.to_owned(), why, is_guess })
        };
        file.ancestors().take_while(|part| *part != self.top).filter_map(omission).last()
    }

    fn files_to_omit(&self) -> HashMap<PathBuf, Omission> {
        let mut all: HashMap<_, _> =
            self.files.iter().filter_map(|file| Some((file.path.clone(), self.reason_to_omit(&file.path)?))).collect();
        if all.len() == self.files.len() {
            all.retain(|file, omission| !omission.is_guess || self.existing.declared.contains(file));
        }
        all
    }
}

impl Layout {
    /// `render` returns the text of a layout's registrar.yaml.
    pub fn inspect(
        top: &Path,
        registry: Option<&RegistrySource<'_>>,
        render: impl Fn(&Layout) -> String,
    ) -> Result<Layout, CommandError> {
        let disk = Disk::default();
        let mut listing = disk.list(top)?;
        listing.retain(|path, entry| entry.omission.is_none() && !is_hidden(path, top));
        let mut files = schema_files(&disk, &listing, top);
        let misnamed = misnamed_files(&disk, &listing, &files);
        let protobuf = files.iter().map(|file| &*file.path).filter(|path| extension(path) == "proto");
        let modules = Modules::read_above(&disk, protobuf);
        let existing = ExistingResources::find(&disk, top, &files);
        let mut schemas = schemas_in(&disk, top, &files)?;
        let adoption = registry.map(|registry| Adoption::find(registry, schemas.clone())).transpose()?;
        // A build file says what should be registered, and the registry says what is.
        let declarations = match adoption {
            Some(_) => Declarations::default(),
            None => Declarations::read_build_files(&disk, &listing),
        };
        let (registered, unregistered) = adoption.as_ref().map(Adoption::kept_and_left_out).unwrap_or_default();
        let Suggestion { environments, charts, needs_rendering } = suggestion::suggest_environments(&disk, top);
        let project_files = listing.keys().filter(|file| paths::file_name(file) == FILE_NAME);
        let criteria = SourceCriteria {
            top,
            files: &files,
            modules: &modules,
            existing: &existing,
            declarations: &declarations,
            registered: &registered,
            projects: project_files.map(|file| paths::parent(file)).collect(),
            charts: charts.iter().map(PathBuf::as_path).collect(),
            api_fragments: openapi::openapi_fragment_files(&disk, &listing, &files, top).unwrap_or_default(),
            unrelated: unrelated::unrelated_files(&files, &existing),
        };
        let omitted = criteria.files_to_omit();
        let unrelated = criteria.unrelated;
        files.retain(|file| !omitted.contains_key(&file.path) && !unregistered.contains(&file.path));
        let roots = include_directories(top, &files, &modules, &disk);
        let root_of = |path: &Path| roots.iter().map(|(root, _)| root).find(|root| path.starts_with(root));

        let default_output = if top.join("manifests").exists() { "manifests/schemas" } else { "manifests" };
        let output =
            existing.output.as_ref().map_or(default_output.to_owned(), |output| relative_path_text(output, top));
        let mut layout =
            Layout { output, environments, needs_rendering, level: declarations.global_level, ..Layout::default() };
        let excluded = unregistered.iter().filter(|path| !omitted.contains_key(**path) && root_of(path).is_some());
        layout.exclude.extend(excluded.map(|path| relative_path_text(path, top)));
        for Omission { part, why, .. } in omitted.into_values() {
            let glob = relative_path_text(&part, top) + if part.is_dir() { "/*" } else { "" };
            let is_read = root_of(&part).is_some() || unrelated.get(&part) == Some(&why);
            layout.exclude.extend(is_read.then_some(glob));
            layout.left_out.insert(relative_path_text(&part, top), why);
        }
        layout.left_out.extend(misnamed.into_iter().map(|path| (relative_path_text(path, top), MISNAMED)));
        for (root, origin) in &roots {
            let count = files.iter().filter(|file| root_of(&file.path) == Some(root)).count();
            let description = format!("{count} schema file{}{origin}", if count == 1 { "" } else { "s" });
            layout.roots.push(Root { path: relative_path_text(root, top), description });
        }

        // Resources that were generated before keep their subjects and their settings.
        let is_new_project = existing.output.is_none();
        let imports = if is_new_project {
            import_paths(&files, |path| root_of(path).map_or(top, |root| root))
        } else {
            HashMap::new()
        };
        let has_references = declarations.has_references || !adoption.as_ref().is_none_or(Adoption::inlines_avro_types);
        let inlines = is_new_project && !has_references;
        let sources: HashSet<_> = files.iter().map(|file| &file.path).collect();
        schemas.retain(|schema| sources.contains(&schema.path));
        let member = |File { path, body }: &File| {
            let generated = existing.subjects.get(path).map(|subject| vec![subject.clone()]);
            let subjects = generated.or_else(|| declarations.subjects.get(path).cloned()).unwrap_or_default();
            Member {
                path: relative_path_text(path, top),
                name: relative_path_text(path, root_of(path).map_or(top, |root| root)),
                import_path: imports.get(path).cloned(),
                // At first, only a file with a known subject gets a rule.
                usage: if subjects.is_empty() { Usage::Part } else { Usage::Subject },
                schema_type: body.as_ref().map(|body| body.schema_type),
                subjects,
            }
        };
        let mut members: Vec<_> = files.iter().map(member).collect();
        let others = listing.keys().filter(|path| !sources.contains(path)).map(|path| relative_path_text(path, top));
        layout.formats = format_rules(&members, &others.collect::<Vec<_>>());
        layout.subjects = match &adoption {
            Some(adoption) => adoption.rules(|path| sources.contains(&path.to_owned())),
            None => subject_rules(&members, &declarations.levels),
        };
        let usages = Usages::find(&render(&layout), inlines, top)?;
        if adoption.is_none() {
            members.iter_mut().for_each(|member| member.usage = usages.of(&member.path));
            layout.subjects = subject_rules(&members, &declarations.levels);
            layout.subjects.extend(idl_rules(&schemas, &usages));
        }
        let normalizes = |format| match &adoption {
            Some(adoption) => adoption.normalizes(format),
            None => is_new_project && (declarations.normalizes || format == SchemaType::Protobuf),
        };
        let builds = builds_in(&disk, &listing, &modules);
        let may_be_confluent = adoption.as_ref().is_none_or(Adoption::is_on_confluent);
        layout.recipe =
            Recipe::new(&schemas, &layout.subjects, &usages, normalizes, has_references, &builds, may_be_confluent);
        if adoption.is_none() {
            let has_rule = |member: &&Member| layout.subjects.iter().any(|rule| rule.path == member.path);
            layout.files_without_rule =
                members.iter().filter(|member| member.lacks_subject() && !has_rule(member)).count();
        }
        layout.unresolved_subjects = declarations.unresolved;
        layout.unplaced_levels = declarations.levels;
        layout.unplaced_levels.retain(|subject, _| layout.subjects.iter().all(|rule| rule.subject != *subject));
        Ok(Layout { adoption, is_new: is_new_project, ..layout })
    }
}

fn builds_in<'a>(disk: &Disk, listing: &'a TreeListing, modules: &Modules) -> Builds<'a> {
    let mentions_kafka = |path: &&PathBuf| {
        let text = || disk.text(path, MAX_MIB).and_then(Result::ok).unwrap_or_default().to_lowercase();
        CLIENTS.iter().any(|client| client.build_files.contains(&paths::file_name(path)))
            && ["kafka", "confluent"].iter().any(|word| text().contains(word))
    };
    Builds {
        file_names: listing.keys().map(|path| paths::file_name(path)).collect(),
        with_kafka: listing.keys().filter(mentions_kafka).map(|path| paths::file_name(path)).collect(),
        uses_buf: !modules.roots.is_empty()
            || listing.keys().any(|path| paths::file_name(path).starts_with("buf.gen.")),
    }
}

/// The files that look like schemas, but are not among the `recognised` ones.
fn misnamed_files<'a>(disk: &Disk, listing: &'a TreeListing, recognised: &[File]) -> Vec<&'a PathBuf> {
    let misnamed = listing.iter().filter(|(path, entry)| !is_candidate(path) && is_misnamed_schema(disk, path, entry));
    misnamed.map(|(path, _)| path).filter(|path| recognised.iter().all(|file| file.path != **path)).collect()
}

/// The directory above a folder of schemas in which later ones will probably lie: the outermost one with a name for
/// that, or else the outermost one that has nothing but this folder.
fn folder_for_later_schemas(folder: &Path, top: &Path) -> PathBuf {
    let above = || folder.ancestors().take_while(|directory| *directory != top);
    let named = above().filter(|directory| SCHEMA_FOLDERS.contains(&paths::file_name(directory))).last();
    let has_one_entry =
        |directory: &&Path| *directory == folder || directory.read_dir().is_ok_and(|entries| entries.count() == 1);
    named.or_else(|| above().take_while(has_one_entry).last()).unwrap_or(folder).to_owned()
}

/// The source directory of Maven's and Gradle's convention that holds a path.
fn source_root(path: &Path) -> Option<&Path> {
    let main = Path::new("src").join("main");
    let is_root = |folder: &&Path| {
        paths::parent(folder).ends_with(&main) || paths::parent(folder).ends_with(main.join("resources"))
    };
    path.ancestors().skip(1).find(is_root)
}

/// Whether a file's directory is named after its package or namespace.
fn is_package(path: &Path, files: &[File]) -> bool {
    files.iter().find(|file| file.path == path).and_then(package_root).is_some()
}

/// The directory below which a file's path repeats its package or namespace.
fn package_root(file: &File) -> Option<&Path> {
    let body = file.body.as_ref().filter(|body| body.schema_type != SchemaType::Json)?;
    let package: PathBuf = body.record.as_ref()?.rsplit_once('.')?.0.split('.').collect();
    let directory = paths::parent(&file.path);
    directory.ends_with(&package).then(|| directory.ancestors().nth(package.iter().count()))?
}

/// The include directories, inner ones first, each with where it comes from.
fn include_directories(top: &Path, files: &[File], modules: &Modules, disk: &Disk) -> Vec<(PathBuf, &'static str)> {
    let mut roots: BTreeMap<PathBuf, &'static str> = BTreeMap::new();
    let mut guessed_from_packages = BTreeSet::new();
    let mut folders: BTreeMap<_, PathBuf> = BTreeMap::new();
    for file in files {
        let is_protobuf = extension(&file.path) == "proto";
        let module = modules
            .roots
            .iter()
            .filter(|root| is_protobuf && file.path.starts_with(root))
            .max_by_key(|root| root.as_os_str().len());
        let imports = file.body.iter().filter(|_| is_protobuf).flat_map(|body| &body.uses);
        let imported = imports.into_iter().find_map(|import| {
            file.path.ancestors().skip(1).find(|directory| disk.file(&directory.join(import)).is_some())
        });
        let found = (module.map(|root| (&**root, " (buf module)")))
            .or(source_root(&file.path).map(|root| (root, " (Maven or Gradle sources)")))
            .or(imported.map(|root| (root, ROOT_OF_IMPORTS)));
        let is_inside = |root: &&Path| root.starts_with(top);
        match (found.filter(|(root, _)| is_inside(root)), package_root(file).filter(|_| is_protobuf).filter(is_inside))
        {
            (Some((root, origin)), _) => drop(roots.entry(root.to_owned()).or_insert(origin)),
            (None, Some(root)) => drop(guessed_from_packages.insert(root)),
            (None, None) => {
                let directory = paths::parent(&file.path);
                let common = folders
                    .entry(directory.strip_prefix(top).ok().and_then(|rest| rest.iter().next()))
                    .or_insert_with(|| directory.to_owned());
                *common = common.components().take(paths::common_prefix_length(common, directory)).collect();
            }
        }
    }
    // A package's name only suggests a root, so one that is known replaces those below it.
    guessed_from_packages.retain(|guess| !roots.keys().any(|root| guess.starts_with(root)));
    roots.extend(guessed_from_packages.into_iter().map(|root| (root.to_owned(), ROOT_OF_IMPORTS)));
    let is_uncovered = |folder: &PathBuf| !roots.keys().any(|root| folder.starts_with(root));
    let folders: Vec<_> =
        folders.into_values().filter(is_uncovered).map(|folder| folder_for_later_schemas(&folder, top)).collect();
    let is_outermost = |folder: &&PathBuf| !folders.iter().any(|other| other != *folder && folder.starts_with(other));
    roots.extend(folders.iter().filter(is_outermost).map(|folder| (folder.clone(), "")));
    let mut roots = Vec::from_iter(roots);
    roots.sort_by_key(|(root, _)| std::cmp::Reverse(root.components().count()));
    roots
}
