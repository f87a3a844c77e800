//! The resources of one revision, and how a Schema finds its predecessor in an earlier one.

use std::cell::LazyCell;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::Path;
use std::rc::Rc;

use crate::api::{Follow, Level};
use crate::repository::error::CommandError;
use crate::repository::formats::document;
use crate::repository::formats::plain::PlainFile;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::resource::{Resource, ResourceId, Role};
use crate::repository::resources::sets::{self, DeploymentSet};
use crate::repository::tree::{MAX_MIB, Tree};

/// Words of the schema languages, which say nothing about whether two files are related.
const SCHEMA_KEYWORDS: &str = "type name namespace record fields default null doc string int long boolean double float bytes enum symbols array \
    items map values logicalType syntax proto3 package message repeated optional import option int32 int64 bool object properties required \
    schema json org http https draft description title integer number additionalProperties true false id";

pub struct Revision {
    pub inventory: Inventory,
    pub sets: Vec<DeploymentSet>,
    /// The Schemas that are reported.
    pub schemas: Vec<PlacedSchema>,
    by_subject: HashMap<String, Vec<usize>>,
}

/// A Schema with its catalog and resolved subject.
#[derive(Clone)]
pub struct PlacedSchema {
    pub resource: Rc<Resource>,
    pub subject: String,
    pub catalog: Rc<Catalog>,
    /// The level of its project.
    pub project_level: Option<Level>,
}

/// The Schemas of an earlier revision that a Schema relates to.
#[derive(Default)]
pub struct Relatives {
    /// The Schemas that it continues, most similar path first. There are several if the match is ambiguous.
    pub predecessors: Vec<PlacedSchema>,
    /// Other Schemas for the same subject that still exist.
    pub others: Vec<PlacedSchema>,
}

impl PlacedSchema {
    pub fn path(&self) -> &Path {
        &self.resource.source.path
    }

    pub fn snapshot(&self) -> Option<Snapshot> {
        self.catalog.snapshot(&self.resource, self.resource.schema()?).ok()
    }

    /// Whether an earlier version belongs to this subject. The subject of a file outside a project depends on the named
    /// path.
    pub fn has_subject_of(&self, old: &Snapshot) -> bool {
        let is_same_file =
            || old.resource.source.path == self.path() || old.resource.source.path.ends_with(&self.subject);
        old.stored.subject == self.subject
            || (self.resource.is_outside_project()
                && old.resource.is_outside_project()
                && old.stored.subject.ends_with(&self.subject)
                && is_same_file())
    }

    fn plain_file(&self) -> Option<&PlainFile> {
        self.resource.source.plain.as_deref()
    }

    pub fn has_same_registry(&self, other: &PlacedSchema) -> bool {
        self.resource.registry_key() == other.resource.registry_key()
    }
}

/// Whether the operator would register `new` after `old`.
pub fn is_new_version(old: &Snapshot, new: &Snapshot) -> bool {
    let [before, after] = [old, new].map(|snapshot| {
        snapshot.resource.schema().map(|schema| (&schema.spec.references, &schema.spec.metadata, &schema.spec.rule_set))
    });
    let follows =
        after.is_some_and(|(references, _, _)| references.iter().any(|reference| reference.follow == Follow::Always));
    before != after || !old.has_same_text(new) || follows && !old.has_same_references(new)
}

impl Revision {
    /// Builds a revision. If `registry` is set, keeps only the resources whose registryRef has that name.
    pub fn new(mut inventory: Inventory, registry: Option<&str>) -> Revision {
        if let Some(name) = registry {
            select_registry(&mut inventory.resources, name);
        }
        let (sets, mut schemas) = (sets::split_into_sets(&inventory.resources), Vec::new());
        let mut by_subject: HashMap<_, Vec<_>> = HashMap::new();
        for DeploymentSet { catalog, own } in &sets {
            for resource in own.iter().filter(|resource| resource.kind == "Schema" && resource.is_reported()) {
                let declared = Some(resource.document.text("/spec/subject")).filter(|subject| !subject.is_empty());
                let subject = catalog
                    .subject_of(resource)
                    .and_then(Result::ok)
                    .unwrap_or_else(|| declared.unwrap_or(&resource.key.name).to_owned());
                by_subject.entry(subject.clone()).or_default().push(schemas.len());
                let project = resource
                    .source
                    .project
                    .as_ref()
                    .unwrap_or_else(|| inventory.projects.nearest_project(&resource.source.path));
                // A plain file beside its resource is judged at that resource's level.
                let twin = sets[0]
                    .catalog
                    .of_subject("Schema", &subject)
                    .filter(|_| resource.is_outside_project())
                    .find_map(|twin| twin.schema()?.spec.compatibility);
                schemas.push(PlacedSchema {
                    resource: resource.clone(),
                    subject,
                    catalog: catalog.clone(),
                    project_level: twin.or(project.compatibility).or(project.global_compatibility),
                });
            }
        }
        Revision { inventory, sets, schemas, by_subject }
    }

    pub fn schemas_of_subject(&self, subject: &str) -> impl Iterator<Item = &PlacedSchema> + use<'_> {
        self.by_subject.get(subject).into_iter().flatten().map(|at| &self.schemas[*at])
    }

    /// The catalog in which each resource is checked.
    pub fn catalogs_by_resource(&self) -> HashMap<ResourceId, &Catalog> {
        self.sets.iter().flat_map(|set| set.own.iter().map(|resource| (resource.id, &*set.catalog))).collect()
    }

    /// The Schema with the same subject and registry in the same file.
    pub fn counterpart_in_same_file(&self, wanted: &PlacedSchema) -> Option<&PlacedSchema> {
        self.schemas_of_subject(&wanted.subject)
            .find(|placed| placed.path() == wanted.path() && placed.has_same_registry(wanted))
    }
}

/// Fails if `--registry-name` selects no resource.
pub fn require_registry(resources: &[Rc<Resource>], name: Option<&str>) -> Result<(), CommandError> {
    match name
        .filter(|name| !resources.iter().any(|resource| resource.registry_key().is_some_and(|key| key.name == *name)))
    {
        Some(name) => {
            Err(CommandError::Usage(format!("no resource has the registryRef {name:?}; correct --registry-name")))
        }
        None => Ok(()),
    }
}

/// Keeps the resources whose registryRef has this name, and the consumers that reach their registries under another one.
pub fn select_registry(resources: &mut Vec<Rc<Resource>>, name: &str) {
    let is_named = |resource: &Resource| resource.registry_key().is_none_or(|key| key.name == name);
    let catalog = Catalog::new(resources.clone());
    let is_reader = |resource: &Resource| {
        let subject = resource.consumer().and_then(|_| catalog.subject_of(resource)?.ok()).unwrap_or_default();
        catalog
            .of_subject("Schema", &subject)
            .any(|schema| is_named(schema) && catalog.reach_same_registry(resource, schema) == Some(true))
    };
    resources.retain(|resource| is_named(resource) || is_reader(resource));
}

/// Two consecutive revisions.
pub struct RevisionPair<'a> {
    pub earlier: &'a Revision,
    pub later: &'a Revision,
    /// The later revision's files. Set if `earlier` covers more files than `later`, so that the rest can be looked up.
    pub later_tree: Option<&'a dyn Tree>,
}

impl<'a> RevisionPair<'a> {
    /// The relatives of each of `wanted`, which are Schemas of the later revision. `follows_moves` also finds a plain
    /// file under its former subject.
    pub fn relatives(&self, wanted: &[&PlacedSchema], follows_moves: impl Fn(&PlacedSchema) -> bool) -> Vec<Relatives> {
        let removed_files = LazyCell::new(|| self.removed_files());
        let find = |wanted: &&PlacedSchema| {
            let mut found = self.relatives_by_subject(wanted);
            if found.predecessors.is_empty() && wanted.plain_file().is_some() && follows_moves(wanted) {
                found.predecessors = predecessors_of_moved_file(wanted, &removed_files);
            }
            found
        };
        wanted.iter().map(find).collect()
    }

    fn relatives_by_subject(&self, wanted: &PlacedSchema) -> Relatives {
        // If the earlier generated file was stale, it is still what was deployed, so it is the predecessor.
        let is_replaced = |old: &&PlacedSchema| {
            old.resource.source.role == Role::Generated
                && matches!(self.later.inventory.state_of_file(old.path()), Some(FileState::Covered(source)) if source == wanted.path())
        };
        if let Some(same) = self
            .earlier
            .schemas_of_subject(&wanted.subject)
            .find(is_replaced)
            .or_else(|| self.earlier.counterpart_in_same_file(wanted))
        {
            return Relatives { predecessors: vec![same.clone()], others: Vec::new() };
        }
        let is_output = |old: &PlacedSchema| {
            let roles = [old, wanted].map(|side| side.resource.source.role);
            roles.contains(&Role::Generated) && roles.contains(&Role::Included) && old.has_same_registry(wanted)
        };
        let (mut gone, others): (Vec<_>, Vec<_>) = self
            .earlier
            .schemas_of_subject(&wanted.subject)
            .cloned()
            .partition(|old| is_output(old) || !self.is_continued_by_another(old, wanted));
        gone = paths::highest_scoring(gone, |old| {
            let (one, other) = (&old.resource, &wanted.resource);
            let common = old.path().iter().filter(|part| wanted.path().iter().any(|other| other == *part)).count();
            (
                old.has_same_registry(wanted),
                one.is_outside_project() == other.is_outside_project(),
                one.key == other.key,
                common,
            )
        });
        gone.sort_by_key(|old| strsim::levenshtein(&old.path().to_string_lossy(), &wanted.path().to_string_lossy()));
        Relatives { predecessors: gone, others }
    }

    /// Whether the earlier Schema `old` is continued by a Schema other than `wanted`.
    fn is_continued_by_another(&self, old: &PlacedSchema, wanted: &PlacedSchema) -> bool {
        let is_heir = |heir: &PlacedSchema| {
            heir.resource.id != wanted.resource.id
                && heir.has_same_registry(old)
                && (heir.path() == old.path() || !wanted.has_same_registry(old))
        };
        self.later.schemas_of_subject(&old.subject).any(is_heir) || self.exists_outside_scope(old)
    }

    fn exists_outside_scope(&self, old: &PlacedSchema) -> bool {
        let tree = self.later_tree.filter(|_| !self.later.inventory.files.contains_key(old.path()));
        let Some(Ok(text)) = tree.and_then(|tree| tree.text(old.path(), MAX_MIB)) else { return false };
        let is_same = |document: &document::Document| {
            document.is_ours() && document.text("/metadata/name") == old.resource.key.name
        };
        old.plain_file().is_some() || document::parse("", &text).is_ok_and(|all| all.iter().any(is_same))
    }

    /// The plain files whose subject has disappeared.
    fn removed_files(&self) -> Vec<RemovedFile<'a>> {
        let later: Vec<_> = self
            .later
            .schemas
            .iter()
            .filter(|placed| self.earlier.counterpart_in_same_file(placed).is_none())
            .filter_map(PlacedSchema::plain_file)
            .collect();
        let records: HashSet<_> = later.iter().filter_map(|plain| plain.body.record.as_deref()).collect();
        let names: HashSet<_> = later.iter().map(|plain| paths::file_name(&plain.path)).collect();
        let removed_files = |placed: &'a PlacedSchema| {
            let plain = placed.plain_file()?;
            let is_gone =
                self.later.schemas_of_subject(&placed.subject).all(|heir| heir.resource.source.role == Role::Generated)
                    && !self.exists_outside_scope(placed);
            let record_returns = plain.body.record.as_deref().is_some_and(|record| records.contains(record));
            let is_taken = record_returns || (plain.part.is_none() && names.contains(paths::file_name(&plain.path)));
            let has_one_record =
                |revision: &Revision| revision.schemas.iter().filter(|other| other.path() == plain.path).count() == 1;
            is_gone.then(|| RemovedFile {
                placed,
                plain,
                record_returns,
                is_only_record: plain.part.is_some() && has_one_record(self.earlier) && has_one_record(self.later),
                words: if is_taken { BTreeSet::new() } else { identifiers_in_text(plain) },
            })
        };
        self.earlier.schemas.iter().filter_map(removed_files).collect()
    }
}

struct RemovedFile<'a> {
    placed: &'a PlacedSchema,
    plain: &'a PlainFile,
    /// Whether a new file has the same record name.
    record_returns: bool,
    /// Whether it is the one record of an IDL file that still has one.
    is_only_record: bool,
    /// The identifiers in its text, for similarity matching. Empty if a new file has its record name or file name.
    words: BTreeSet<&'a str>,
}

/// The name of an IDL file's record, without its namespace.
fn short_name(file: &PlainFile) -> Option<&str> {
    file.part.as_ref()?.rsplit('.').next()
}

fn identifiers_in_text(file: &PlainFile) -> BTreeSet<&str> {
    let all = file.body.text.split(|c: char| !c.is_alphanumeric() && c != '_');
    let all: BTreeSet<_> = all.filter(|word| word.starts_with(char::is_alphabetic)).collect();
    all.into_iter().filter(|word| !SCHEMA_KEYWORDS.split_whitespace().any(|common| common == *word)).collect()
}

/// Finds a moved plain file's predecessor: by path, record name, file name or similar text.
fn predecessors_of_moved_file(wanted: &PlacedSchema, removed_files: &[RemovedFile<'_>]) -> Vec<PlacedSchema> {
    let Some(new) = wanted.plain_file() else { return Vec::new() };
    let new_words = LazyCell::new(|| identifiers_in_text(new));
    let score = |old: &RemovedFile<'_>| {
        let is_file = old.plain.part.is_none() && new.part.is_none();
        let has_record = new.body.record.is_some() && old.plain.body.record == new.body.record;
        let has_name = old.plain.path.file_name() == new.path.file_name() && short_name(old.plain) == short_name(new);
        let percent = || {
            let shared = old.words.intersection(&new_words).count();
            if old.plain.body.text == new.body.text {
                100
            } else if shared < 3 {
                0
            } else {
                100 * shared / old.words.union(&new_words).count()
            }
        };
        let similarity = if old.words.is_empty() { 0 } else { percent() };
        // Different events often share most of their fields, so another record name needs a higher similarity.
        let is_renamed =
            old.plain.body.record.as_ref().zip(new.body.record.as_ref()).is_some_and(|names| names.0 != names.1);
        let needed = match (
            is_renamed,
            [old.plain, new]
                .iter()
                .all(|file| names_a_subject(&file.path.file_stem().unwrap_or_default().to_string_lossy())),
        ) {
            (true, true) => 100,
            (true, false) => 60,
            (false, _) => 50,
        };
        let is_related = ((is_file || old.is_only_record) && old.plain.path == new.path)
            || has_record
            || (has_name && !old.record_returns)
            || similarity >= needed;
        (is_related && old.plain.body.schema_type == new.body.schema_type).then(|| {
            (
                old.plain.path == new.path,
                has_record,
                has_name,
                old.plain.body.text == new.body.text,
                similarity,
                paths::common_prefix_length(&old.plain.path, &new.path),
            )
        })
    };
    let scored: Vec<_> = removed_files.iter().filter_map(|old| Some((score(old)?, old.placed))).collect();
    paths::highest_scoring(scored, |scored| scored.0).into_iter().map(|(_, placed)| placed.clone()).collect()
}
