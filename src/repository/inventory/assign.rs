//! Decides which projects a plain schema file belongs to, and in which [`Role`].
//!
//! A project owns the files below its `include`; a file that no project includes is *loose*.
//!
//! If nested projects both include a file, the inner one checks it, and for the outer one it is *shadowed*: usable only
//! as a reference.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::FileState;
use super::classify::FileContent;
use super::derive::{self, ProjectMember};
use super::inlining::inline_shared_types;
use super::known_forms::KnownForms;
use super::reader::SchemaBodies;
use super::scan::InventoryBuilder;
use crate::repository::formats::pinpoint::{Located, Location};
use crate::repository::formats::plain::PlainFile;
use crate::repository::formats::source;
use crate::repository::paths;
use crate::repository::project::{AvroTypes, Project, names_a_subject};
use crate::repository::references::buf::Modules;
use crate::repository::resources::resource::{Resource, Role};
use crate::repository::scope::is_selected_by;

/// A project that derives resources from a plain file.
pub struct OwningProject {
    project: Rc<Project>,
    /// The directory that the file's name in the project is relative to.
    root: PathBuf,
    role: Role,
}

impl OwningProject {
    /// `root` may be the file itself, if that was named. Its directory is then used.
    fn new(project: &Rc<Project>, file: &Path, root: &Path, role: Role) -> OwningProject {
        let root = if root == file { paths::parent(file) } else { root };
        OwningProject { project: project.clone(), root: root.to_owned(), role }
    }
}

/// A plain file, with the projects that derive resources from it.
struct AssignedFile {
    path: PathBuf,
    owners: Vec<OwningProject>,
}

impl AssignedFile {
    fn is_included(&self) -> bool {
        self.owners.iter().any(|owner| owner.role == Role::Included)
    }
}

/// Identifies the files that may reference each other: those that a project includes, or its other ones.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct GroupKey {
    is_loose: bool,
    project_file: PathBuf,
}

impl InventoryBuilder<'_> {
    /// Returns the projects that derive a resource from a file. Empty if the checked project leaves it out. `found_in`
    /// is the named path or include directory in which the file was found.
    pub fn owning_projects(&self, path: &Path, found_in: &Path) -> Vec<OwningProject> {
        let nearest = self.project_of(path);
        let named_root =
            self.scope.paths.iter().find(|named| path.starts_with(named)).map_or(found_in, PathBuf::as_path);
        // `generate` works with a single project, which owns every file.
        if self.only_project.is_some() {
            let root = nearest.include_directory_of(path).unwrap_or(named_root);
            return vec![OwningProject::new(nearest, path, root, Role::Included)];
        }

        let mut owners = self.including_projects(path, nearest);
        // If a change adds the file to `include`, load it in the earlier revision too, so that it can be compared.
        if owners.is_empty()
            && let Some(root) = self.include_directory_in_working_tree(path, nearest)
        {
            owners.push(OwningProject::new(nearest, path, root, Role::Loose));
        }

        // A file without an owner is still checked, unless the command selects a project that leaves it out.
        let is_inside_nearest = path.starts_with(nearest.directory());
        let is_left_out = is_inside_nearest && is_selected_by(nearest, found_in);
        let has_checking_owner = owners.iter().any(|owner| owner.role != Role::Shadowed);
        if !has_checking_owner && !is_left_out {
            // Without any registrar.yaml, `nearest` is a default project with an empty path.
            let has_project_file = !nearest.file.as_os_str().is_empty();
            let is_nested = has_project_file && is_inside_nearest && nearest.directory().starts_with(named_root);
            let root = if is_nested { nearest.directory() } else { named_root };
            owners.push(OwningProject::new(nearest, path, root, Role::Loose));
        }
        owners
    }

    /// Returns the projects whose `include` has a file. The `nearest` project may shadow those around it.
    fn including_projects(&self, path: &Path, nearest: &Project) -> Vec<OwningProject> {
        let nearest_includes_file =
            path.starts_with(nearest.directory()) && nearest.include_directory_of(path).is_some();
        let nearest_owns_file = nearest_includes_file || nearest.include.is_empty();

        let mut owners = Vec::new();
        for project in &self.result.projects.active {
            let Some(root) = project.include_directory_of(path) else { continue };
            if project.excludes(path, root) {
                continue;
            }
            let is_outer =
                nearest.directory() != project.directory() && nearest.directory().starts_with(project.directory());
            let role = if is_outer && nearest_owns_file { Role::Shadowed } else { Role::Included };
            owners.push(OwningProject::new(project, path, root, role));
        }
        owners
    }

    fn include_directory_in_working_tree<'p>(&'p self, path: &'p Path, project: &Project) -> Option<&'p Path> {
        let working_tree_projects = &self.scope.working_tree_projects.as_ref()?.active;
        working_tree_projects
            .iter()
            .filter(|later| later.file == project.file)
            .find_map(|later| later.include_directory_of(path))
    }

    /// Builds the resources for plain schema files. `attached` files already provide the text of a consumer or of a
    /// `configMapGenerator`, so they become Schemas only if a project includes them. `generated` is `generate`'s
    /// output.
    pub fn add_plain_files(&mut self, attached: &HashSet<PathBuf>, generated: &[Rc<Resource>]) {
        let mut files = Vec::new();
        for (path, found) in &self.found {
            if !matches!(found.read.content, FileContent::Resources { .. }) {
                files.push(AssignedFile { path: path.clone(), owners: self.owning_projects(path, &found.root) });
            }
        }
        files.retain(|file| !attached.contains(&file.path) || file.is_included());
        for path in attached {
            self.set_state(path, FileState::Used);
        }

        self.skip_fragments(&mut files);
        let protobuf_files =
            files.iter().map(|file| file.path.as_path()).filter(|path| source::extension(path) == "proto");
        let modules = Modules::read_above(self.tree, protobuf_files);
        self.skip_outside_modules(&mut files, &modules);
        self.skip_links_to_owned(&mut files);
        self.mark_incidental(&mut files, generated);

        let generated_names: HashSet<_> = generated.iter().map(|resource| resource.key.name.as_str()).collect();
        for (project, mut members) in self.group_by_project(files).into_values() {
            if project.avro_types != Some(AvroTypes::References) {
                let forms = KnownForms { project: &project, scope: self.scope, tree: self.tree, generated };
                let is_referenced = |file: &PlainFile, inlined: Option<&str>| forms.is_referenced(file, inlined);
                members =
                    inline_shared_types(&project, &members, &modules.roots, &mut self.reader.inlined, is_referenced);
            }
            let has_manifest = |name: &str| match &project.output {
                Some(output) => self.tree.has_file(&output.join(format!("{name}.yaml"))),
                None => generated_names.contains(name),
            };
            self.result.resources.extend(derive::derive_resources(
                &project,
                &members,
                &modules.roots,
                has_manifest,
                self.tree,
            ));
        }
    }

    /// Marks a loose file as [`Role::Incidental`] if its root also has resources or included files, unless it is named.
    /// Such a file may be test data, so it is checked more leniently.
    fn mark_incidental(&self, files: &mut [AssignedFile], generated: &[Rc<Resource>]) {
        let with_resources = self.directories_with_resources(files, generated);
        for file in files {
            for owner in &mut file.owners {
                if owner.role == Role::Loose
                    && with_resources.contains(&owner.root)
                    && !self.scope.paths.contains(&file.path)
                {
                    owner.role = Role::Incidental;
                }
            }
        }
    }

    fn directories_with_resources(&self, files: &[AssignedFile], generated: &[Rc<Resource>]) -> HashSet<PathBuf> {
        let ours = self.result.resources.iter().chain(generated).filter(|resource| resource.document.is_ours());
        let manifests = ours.map(|resource| &resource.source.path);
        let included = files.iter().filter(|file| file.is_included()).map(|file| &file.path);
        let directories: HashSet<&Path> = manifests.chain(included).flat_map(|path| path.ancestors()).collect();
        directories.into_iter().map(Path::to_owned).collect()
    }

    /// Gives the schemas of each file to its projects, and skips the files that have no project.
    fn group_by_project(&mut self, files: Vec<AssignedFile>) -> BTreeMap<GroupKey, (Rc<Project>, Vec<ProjectMember>)> {
        let mut groups = BTreeMap::new();
        for AssignedFile { path, owners } in files {
            if owners.is_empty() {
                let project_file = paths::display(&self.project_of(&path).file);
                let why = format!("it is outside include in {project_file}; add its directory there, or to exclude");
                self.set_final_state(&path, FileState::Skipped(why));
            }
            for owner in owners {
                let is_loose = matches!(owner.role, Role::Loose | Role::Incidental);
                let key = GroupKey { is_loose, project_file: owner.project.file.clone() };
                let (_, members) = groups.entry(key).or_insert_with(|| (owner.project.clone(), Vec::new()));
                members.extend(self.project_members(&path, &owner));
            }
        }
        groups
    }

    /// Skips the Protobuf files that buf leaves out, unless they are named or a project includes them.
    fn skip_outside_modules(&mut self, files: &mut Vec<AssignedFile>, modules: &Modules) {
        let left_out: Vec<_> = files.extract_if(.., |file| self.is_left_out_by_buf(&file.path, modules)).collect();
        for file in left_out {
            self.set_final_state(&file.path, FileState::Excluded("buf.yaml"));
        }
    }

    fn is_left_out_by_buf(&self, path: &Path, modules: &Modules) -> bool {
        let is_named = |part: &Path| self.scope.paths.iter().any(|named| named.starts_with(part));
        source::extension(path) == "proto"
            && self.project_of(path).include_directory_of(path).is_none()
            && modules.left_out(path).is_some_and(|part| !is_named(part))
    }

    /// Marks a file outside `include` as covered if it is only a link to a file inside.
    fn skip_links_to_owned(&mut self, files: &mut Vec<AssignedFile>) {
        let mut owned_by_real_path = HashMap::new();
        for file in files.iter().filter(|file| !file.owners.is_empty()) {
            owned_by_real_path.insert(self.found[&file.path].entry.real.clone(), file.path.clone());
        }

        for file in std::mem::take(files) {
            if file.owners.is_empty()
                && let Some(target) = owned_by_real_path.get(&self.found[&file.path].entry.real)
            {
                self.set_final_state(&file.path, FileState::Covered(target.clone()));
            } else {
                files.push(file);
            }
        }
    }

    /// Skips YAML files that may be fragments of an API description, which look like JSON Schema. If there are other
    /// schemas, a file needs `$schema`, a subject as its name, or an explicit path.
    fn skip_fragments(&mut self, files: &mut Vec<AssignedFile>) {
        let has_resources = self.result.resources.iter().any(|resource| resource.document.is_ours());
        if !has_resources && files.iter().all(|file| self.may_be_fragment(&file.path)) {
            return;
        }
        let fragments: Vec<_> = files.extract_if(.., |file| self.may_be_fragment(&file.path)).collect();
        for file in fragments {
            let why = "it may be part of an API description; if it is a JSON Schema, add $schema";
            self.set_final_state(&file.path, FileState::Skipped(why.into()));
        }
    }

    fn may_be_fragment(&self, path: &Path) -> bool {
        let FileContent::Schema(body) = &self.found[path].read.content else { return false };
        // `original` is the text before its conversion to JSON.
        let is_yaml = body.original.is_some();
        let stem = path.file_stem().unwrap_or_default().to_string_lossy();
        let is_declared = body.links.draft.is_some() || names_a_subject(&stem);
        is_yaml
            && !is_declared
            && !self.scope.paths.iter().any(|named| named == path)
            && self.project_of(path).include_directory_of(path).is_none()
    }

    /// Returns the schemas in a file; an IDL file may have several. If there is none, the file's state says why.
    fn project_members(&mut self, path: &Path, owner: &OwningProject) -> Vec<ProjectMember> {
        let Some(found) = self.found.get(path) else { return Vec::new() };
        let read = found.read.clone();
        let real_path = found.entry.real.clone();
        let (bodies, mut inputs) = match self.schemas_in(path, &read.content, owner) {
            Ok(schemas) => schemas,
            Err(state) => {
                self.set_final_state(path, state);
                return Vec::new();
            }
        };
        inputs.push(real_path);

        let name = paths::with_slashes(path.strip_prefix(&owner.root).unwrap_or(path));
        let mut members = Vec::new();
        for (part, body) in bodies {
            members.push(ProjectMember {
                plain: Rc::new(PlainFile { path: path.to_owned(), name: name.clone(), part, body }),
                display_name: self.tree.name(path),
                role: owner.role,
                inputs: inputs.clone(),
                problem: None,
            });
        }
        members
    }

    /// Returns a file's schemas and the IDL files that were read for them, or else the file's final state.
    fn schemas_in(
        &mut self,
        path: &Path,
        content: &FileContent,
        owner: &OwningProject,
    ) -> Result<(SchemaBodies, Vec<PathBuf>), FileState> {
        // Whether the file is known to be meant for a registry.
        let is_declared = owner.role != Role::Incidental;
        let schemas = match content {
            FileContent::Schema(body) => Ok((vec![(None, body.clone())], Vec::new())),
            FileContent::InvalidSchema(why) if is_declared => return Err(FileState::Failed(why.clone())),
            FileContent::InvalidSchema(why) => {
                Err(Located { location: Location::start_of(&self.tree.name(path)), why: why.clone() })
            }
            _ => {
                // Only Avro IDL is left.
                let import_roots = [std::slice::from_ref(&owner.root), &owner.project.include].concat();
                self.reader.compile_idl_file(self.tree, path, &import_roots)
            }
        };

        match schemas {
            Ok((bodies, _)) if bodies.is_empty() => {
                Err(FileState::Unrelated("it declares no record, so it is checked where it is imported".into()))
            }
            Ok(schemas) => Ok(schemas),
            Err(error) if self.only_project.is_some() => Err(FileState::Failed(error.to_string())),
            Err(error) => Err(FileState::Invalid { error, is_declared }),
        }
    }
}
