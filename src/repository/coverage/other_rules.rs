//! Gathers the levels that a command has not applied: those outside its paths, and those in unreadable files.
//!
//! The paths select what is judged and written, but another file may have rules for the same subject. It may also be a
//! fixture, or belong to another cluster. So it rejects nothing: it gets a warning, and a loosening waits.

use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::levels::{UnreadCause, UnreadLevel};
use crate::api::Level;
use crate::reconcile::bindings::entries::MatchedEntry;
use crate::reconcile::levels::sweep::Declaration;
use crate::reconcile::other_levels::{RepositoryLevels, UnreadableFile};
use crate::repository::formats::document;
use crate::repository::formats::file_names::is_yaml;
use crate::repository::formats::source::InputError;
use crate::repository::formats::validate::Validator;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::levels;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::{chart, kustomization};
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::context::{Group, related_resources};
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, ResourceSource, TypedResource};
use crate::repository::scope::InputScope;
use crate::repository::tree::Tree;
use crate::repository::tree::disk::is_hidden;
use crate::schema::Subject;

/// The largest file that is searched for a subject's name, in MiB.
const MAX_SIZE: u64 = 64;

#[derive(Default)]
pub struct OtherRules {
    /// The files and resources in and around the checked paths that cannot be read.
    pub unreadable: Vec<UnreadableFile>,
    /// The resources of the checked paths, of their projects and of the environments.
    loaded: Vec<Rc<Resource>>,
    /// The other manifests of the repository that have our kinds.
    manifests: Vec<Manifest>,
    /// They are parsed only if a verdict or a write depends on them.
    parsed: OnceCell<ParsedManifests>,
}

struct Manifest {
    path: PathBuf,
    text: Rc<str>,
    /// The nearest directory with a kustomization or a chart.
    overlay: Option<PathBuf>,
}

struct ParsedManifests {
    resources: Vec<Rc<Resource>>,
    group: Group,
    unreadable: Vec<UnreadableFile>,
}

impl OtherRules {
    /// `plain` has the checked files and the rest of their projects. `listing` has the repository's files, or is empty
    /// if they have not been listed yet. Without it, nothing else is read.
    pub fn gather(
        plain: [&Inventory; 2],
        rendered: &[&Inventory],
        scope: &InputScope,
        listing: Option<&[PathBuf]>,
        files: &CachedTree<'_>,
    ) -> OtherRules {
        let loaded = || plain.iter().chain(rendered);
        let top = scope.paths.first().filter(|path| path.is_absolute()).and_then(|path| files.tree.top_of(path));
        let mut manifests = Vec::new();
        if let (Some(top), Some(listing)) = (top, listing) {
            let listing =
                if listing.is_empty() { Cow::Owned(files.tree.walk_files(top)) } else { Cow::Borrowed(listing) };
            // Files that git ignores are a build's output, which is complete.
            let is_tracked = listing.iter().any(|path| scope.paths.iter().any(|named| path.starts_with(named)));
            let is_new = |path: &&PathBuf| {
                !scope.rendered.contains(*path) && loaded().all(|inventory| !inventory.files.contains_key(*path))
            };
            for path in listing.iter().filter(|path| is_tracked && is_yaml(path)).filter(is_new) {
                let project = plain[0].projects.nearest_project(path);
                let is_excluded = is_hidden(path, top) || project.excludes(path, project.directory());
                if !is_excluded && files.mentions_our_group(path) {
                    let overlay = overlay_of(path, top, files);
                    manifests.push(Manifest { path: path.clone(), text: files.text(path), overlay });
                }
            }
        }
        // They are read only for their levels, so a repository in which none has one needs no parsing.
        if !manifests
            .iter()
            .any(|manifest| manifest.text.contains("SubjectConfig") || manifest.text.contains("compatibility"))
        {
            manifests.clear();
        }
        OtherRules {
            unreadable: plain.iter().flat_map(|inventory| unreadable_files(inventory, files.tree)).collect(),
            loaded: loaded().flat_map(|inventory| &inventory.resources).cloned().collect(),
            manifests,
            parsed: OnceCell::new(),
        }
    }

    fn parsed(&self) -> &ParsedManifests {
        self.parsed.get_or_init(|| {
            let mut resources = Vec::new();
            let mut unreadable = Vec::new();
            for Manifest { path, text, overlay } in &self.manifests {
                match document::parse(&paths::display(path), text) {
                    Ok(documents) => {
                        let ours = documents.into_iter().filter_map(|document| Resource::of_manifest(document, path));
                        resources.extend(ours.map(|resource| {
                            Resource::new(
                                resource.document.clone(),
                                ResourceSource { overlay: overlay.clone(), ..resource.source.clone() },
                            )
                        }));
                    }
                    // A template is no YAML until it is rendered.
                    Err(_) if text.contains("{{") => {}
                    Err(error) => {
                        unreadable.push(UnreadableFile { error: error.to_string(), text: Some(text.to_string()) })
                    }
                }
            }
            ParsedManifests { group: Group::new(&resources, None), resources, unreadable }
        })
    }

    fn resources(&self) -> impl Iterator<Item = &Rc<Resource>> {
        self.loaded.iter().chain(&self.parsed().resources)
    }

    /// The SubjectConfigs in the other manifests that may be for a Schema, and not for another copy of it.
    fn configs_for(&self, placed: &PlacedSchema) -> Vec<Rc<Resource>> {
        if self.manifests.is_empty() {
            return Vec::new();
        }
        let schema = Group::new(&placed.catalog.dependency_closure(&placed.resource), None);
        let mut related = related_resources(&schema, &[&self.parsed().group]);
        let registry_name = |resource: &Resource| resource.registry_key().map(|key| key.name);
        related.retain(|other| {
            other.config().is_some()
                && registry_name(other) == registry_name(&placed.resource)
                && placed
                    .catalog
                    .subject_of(other)
                    .is_some_and(|subject| subject.is_ok_and(|name| name == placed.subject))
        });
        related
    }

    /// The levels that may apply to a Schema, and that its verdict has not considered.
    pub fn levels_for(&self, placed: &PlacedSchema) -> Vec<UnreadLevel> {
        let has_config = levels::subject_configs_for(placed).iter().any(|config| config.compatibility.is_some());
        if has_config || placed.resource.is_outside_project() {
            return Vec::new();
        }
        let mut found = Vec::new();
        for config in self.configs_for(placed) {
            let location = config.document.locate_field("/spec/compatibility");
            found.extend(config.level().map(|level| UnreadLevel {
                level,
                location,
                cause: UnreadCause::OutsideThePaths,
            }));
        }
        found.extend(self.registry_levels_for(placed).into_iter().map(|(level, _)| level));
        found
    }

    /// The levels of the registry resources that may be a Schema's, if its catalog has none. Each has its resource.
    fn registry_levels_for(&self, placed: &PlacedSchema) -> Vec<(UnreadLevel, &Rc<Resource>)> {
        let mut found = Vec::new();
        let Some(key) = placed.resource.registry_key() else { return found };
        if placed.catalog.registries_of(&placed.resource).next().is_some() {
            return found;
        }

        let has_namespace = |resource: &Resource| !resource.document.text("/metadata/namespace").is_empty();
        for resource in self.resources().filter(|other| other.key.name == key.name) {
            let Some(registry) = resource.registry() else { continue };
            let may_share_namespace = !(has_namespace(resource) && has_namespace(&placed.resource));
            let cause = match resource.key.is_cluster_scoped() == key.is_cluster_scoped() {
                true if resource.key == key => UnreadCause::OutsideThePaths,
                true if may_share_namespace => UnreadCause::UnknownNamespace,
                _ => continue,
            };
            let entry = MatchedEntry::find(registry, &placed.subject);
            let inherits =
                levels::declared_level(placed).is_none() && !entry.as_ref().is_some_and(|entry| entry.may_loosen);
            let global =
                if inherits { registry.spec.global.as_ref().and_then(|global| global.compatibility) } else { None };
            let of_entry = entry.map(|entry| (entry.level, format!("/spec/levels/{}", entry.index)));
            for (level, field) in of_entry.into_iter().chain(global.map(|level| (level, "/spec/global".to_owned()))) {
                found.push((UnreadLevel { level, location: resource.document.locate_field(&field), cause }, resource));
            }
        }
        found
    }

    /// What may keep a run on `head` from loosening a level.
    pub fn repository_levels(&self, head: &Revision) -> RepositoryLevels {
        let mut found = RepositoryLevels { unreadable: self.unreadable.clone(), ..RepositoryLevels::default() };
        found.unreadable.extend(self.parsed().unreadable.iter().cloned());
        let input = &head.inventory.resources;
        let checked: HashSet<_> = input
            .iter()
            .filter(|resource| resource.is_reported())
            .map(|resource| (&resource.source.path, &resource.kind, &resource.key))
            .collect();
        let mut others: Vec<_> = self.resources().cloned().collect();
        others.retain(|other| !checked.contains(&(&other.source.path, &other.kind, &other.key)));
        if others.is_empty() {
            return found;
        }

        found.unreadable.extend(invalid_manifests(&others));
        for (subject, level, file) in
            levels_of_other_subjects(head, &others).into_iter().chain(self.further_levels(head))
        {
            found.outside.entry(subject).or_default().push((level, file));
        }
        found
    }

    /// The levels that other manifests give to the Schemas of `head` which have no SubjectConfig there. Unlike
    /// [`levels_for`](Self::levels_for), which only warns, it takes those that certainly apply.
    fn further_levels(&self, head: &Revision) -> Vec<DeclaredLevel> {
        let mut all = Vec::new();
        for placed in head.schemas.iter().filter(|placed| levels::config_resources(placed).next().is_none()) {
            let mut declared = Vec::new();
            for config in self.configs_for(placed).into_iter().filter(|config| !config.source.may_not_apply) {
                declared.extend(config.level().map(|level| (level, config)));
            }
            // Only a Schema that declares a level would write over an entry's.
            if placed.resource.level().is_some() {
                let entries = self.registry_levels_for(placed).into_iter();
                declared.extend(entries.map(|(entry, registry)| (entry.level, registry.clone())));
            }
            for (level, resource) in declared.into_iter().filter(|(_, resource)| self.is_in_plain_manifest(resource)) {
                all.push((placed.subject.clone(), level, resource.document.file_name().to_owned()));
            }
        }
        all
    }

    /// An overlay's resource is for that environment alone.
    fn is_in_plain_manifest(&self, resource: &Resource) -> bool {
        self.manifests.iter().any(|manifest| manifest.path == resource.source.path && manifest.overlay.is_none())
    }
}

/// A subject, a level for it, and the file that declares that.
type DeclaredLevel = (String, crate::api::Level, String);

/// A misspelt key drops a level, although the rest of its resource decodes.
fn invalid_manifests(resources: &[Rc<Resource>]) -> Vec<UnreadableFile> {
    let mut validator = Validator::new();
    let manifests = resources.iter().filter(|other| other.document.is_ours() && other.source.plain.is_none());
    let invalid = manifests.filter_map(|other| {
        let error = validator.require_valid(&other.document).err()?;
        Some(UnreadableFile { error: error.to_string(), text: Some(other.document.value.to_string()) })
    });
    invalid.collect()
}

/// The levels that the `others` declare in the registry of `head`, for subjects that `head` does not have.
fn levels_of_other_subjects(head: &Revision, others: &[Rc<Resource>]) -> Vec<DeclaredLevel> {
    let input = &head.inventory.resources;
    let catalog = Catalog::new([&input[..], others].concat());
    let registries: Vec<_> = input.iter().filter(|resource| resource.registry().is_some()).collect();
    let mut all = Vec::new();
    for other in others {
        let (Some(level), Some(Ok(subject))) = (other.level(), catalog.subject_of(other)) else { continue };
        let is_in_input = head.schemas_of_subject(&subject).next().is_some()
            || catalog
                .of_subject(Kind::SubjectConfig, &subject)
                .any(|config| input.iter().any(|own| own.id == config.id && own.is_reported()));
        let is_for_other_registry = !registries.is_empty()
            && registries.iter().all(|registry| catalog.is_reached_by(other, registry) == Some(false));
        if !is_in_input && !is_for_other_registry {
            all.push((subject, level, other.document.file_name().to_owned()));
        }
    }
    all
}

/// What the Schemas and SubjectConfigs of a catalog declare for the subjects that the entries of `registry` may match.
pub fn declarations_for(registry: &Resource, catalog: &Catalog) -> HashMap<String, Declaration> {
    let mut declared = HashMap::new();
    for resource in catalog.of_kind(Kind::Schema).chain(catalog.of_kind(Kind::SubjectConfig)) {
        let Some(Ok(name)) = catalog.subject_of(resource) else { continue };
        let Ok(subject) = Subject::parse(&name) else { continue };
        let level = if resource.source.has_unknown_level { Some(Level::FullTransitive) } else { resource.level() };
        let Some(level) = level else { continue };
        if catalog.access_of(resource, &subject).is_some_and(|access| access.is_denied()) {
            continue;
        }
        let subject = subject.without_default_context().to_owned();
        match catalog.is_reached_by(resource, registry) {
            Some(true) if resource.config().is_some() => {
                declared.insert(subject, Declaration::SubjectConfig);
            }
            Some(true) | None => {
                declared.entry(subject).or_insert(Declaration::Minimum(level));
            }
            Some(false) => {}
        }
    }
    declared
}

fn overlay_of(path: &Path, top: &Path, files: &CachedTree<'_>) -> Option<PathBuf> {
    let mut directories = path.ancestors().skip(1).take_while(|directory| directory.starts_with(top));
    let is_overlay = |directory: &&Path| {
        kustomization::FILE_NAMES.iter().chain([&chart::FILE_NAME]).any(|name| files.has_file(&directory.join(name)))
    };
    directories.find(is_overlay).map(Path::to_owned)
}

/// The unreadable manifests and project files of an inventory, and its invalid resources other than Schemas.
fn unreadable_files(inventory: &Inventory, tree: &dyn Tree) -> Vec<UnreadableFile> {
    let failed = inventory.files.iter().filter_map(|(path, file)| match &file.state {
        FileState::Failed(error) | FileState::AlreadyFailed(error) => Some((path, error)),
        _ => None,
    });
    let mut all = Vec::new();
    for (path, error) in failed.chain(&inventory.projects.unreadable) {
        let text = match tree.text(path, MAX_SIZE) {
            Some(Ok(text)) => Some(text),
            Some(Err(InputError::Unreadable { .. })) => None,
            // No deployer can apply a file that is not even text.
            _ => continue,
        };
        all.push(UnreadableFile { error: error.clone(), text });
    }
    for resource in
        inventory.resources.iter().filter(|resource| resource.document.is_ours() && resource.kind != Kind::Schema)
    {
        if let TypedResource::Invalid(why) = &resource.object {
            let error = format!("{}: {why}", resource.document.file_name());
            all.push(UnreadableFile { error, text: Some(resource.document.value.to_string()) });
        }
    }
    all
}
