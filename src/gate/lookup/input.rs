//! Reads the schemas to look up from files and manifests.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::api::{DriftPolicy, Schema, SchemaReference, SchemaType};
use crate::compat::diff::listed;
use crate::compat::formats::Unreadable;
use crate::compat::model::profile::CONFLUENT_8_3;
use crate::gate::verdict::details::location_in_text;
use crate::gate::verdict::invalid::{SchemaErrorCause, find_first_error};
use crate::reconcile::InputError;
use crate::reconcile::common::naming::in_context;
use crate::reconcile::history::references::NamedReference;
use crate::reconcile::schema::contract;
use crate::reconcile::schema::references::pinned_version;
use crate::registry::Stored;
use crate::registry::contract::Contract;
use crate::registry::network::is_in_pod;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_schema_name;
use crate::repository::inventory::classify::NOT_A_SCHEMA;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::repository::references::inline::inline_texts;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{ResourceSource, Role, TypedResource, Usage};
use crate::repository::scope::InputScope;
use crate::repository::tree::Omission;
use crate::repository::tree::disk::Disk;
use crate::schema::{Reading, Subject};

/// How a schema probably reaches the registry, which decides what its user can do if it is missing.
#[derive(Clone, Copy)]
pub(super) enum Delivery {
    /// Nothing shows that there is a cluster.
    Unknown,
    Manifest,
    GeneratedManifest,
}

impl Delivery {
    fn of(source: &ResourceSource) -> Delivery {
        let is_generated = source.project.as_ref().is_some_and(|project| project.output.is_some());
        match (is_generated || is_in_pod(), &source.plain) {
            (false, _) => Delivery::Unknown,
            (true, None) => Delivery::Manifest,
            (true, Some(_)) => Delivery::GeneratedManifest,
        }
    }
}

/// A schema to look up.
#[derive(Clone)]
pub struct LocalSchema {
    /// The file's name in messages.
    pub file: String,
    pub subject: Subject,
    /// Whether the subject is only the file's path, because nothing gives it one.
    pub has_default_subject: bool,
    /// Whether a project includes the file, so that its Schema follows each new version of a shared type.
    pub(super) is_in_project: bool,
    pub(super) delivery: Delivery,
    /// The text and its format. The version number and the id are placeholders.
    pub(super) own: Stored,
    /// The direct and indirect references whose text is among the files.
    pub(super) shared_types: Vec<NamedReference>,
    /// The references whose text only the registry has.
    pub(super) external_references: Vec<SchemaReference>,
    /// The text with its shared types written out, if no project says whether they are inlined or referenced.
    pub(super) inlined: Option<Stored>,
    /// Whether a version matches that differs only in properties such as `avro.java.string`.
    pub(super) ignores_java_properties: bool,
    pub(super) contract: Contract,
    /// Whether a version may have metadata and rules beside the declared ones.
    pub(super) allows_extra_entries: bool,
    /// Why the text is invalid. Some registries store such a text, so this only explains a failed search.
    pub defect: Option<String>,
}

pub struct Input {
    pub schemas: Vec<LocalSchema>,
    /// One line for each file that may hold a schema, but is not looked up.
    pub warnings: Vec<String>,
}

/// Reads the schemas at or below `named`, or else those of the nearest project. `subject` replaces the subject of the
/// only one, and `context` is that of all subjects.
pub fn read(named: &[PathBuf], subject: Option<&Subject>, context: Option<&str>) -> Result<Input, CommandError> {
    let scope = if named.is_empty() { scope_of_project()? } else { InputScope::new(named, None)? };
    let inventory = Inventory::load(Disk::WHOLE, &mut FileClassifier::default(), &scope)?.require_complete()?;
    let mut warnings = skipped_files(&inventory, &scope)?;
    let revision = Revision::new(inventory, None);

    let mut selected = select(&revision, &scope);
    warnings.extend(leave_out_copies(&mut selected));
    if subject.is_some() {
        // A project may give one file several subjects.
        selected.dedup_by(|one, other| is_same_plain_schema(one, other));
        if selected.len() > 1 {
            let subjects: Vec<_> = selected.iter().map(|placed| format!("{:?}", placed.subject)).collect();
            return Err(CommandError::Usage(format!(
                "--subject needs a single schema, but there are {}: {}; name one file and its shared types",
                selected.len(),
                listed(&subjects)
            )));
        }
    }
    if selected.is_empty() {
        let shown: Vec<_> = scope.paths.iter().map(|path| paths::display(path)).collect();
        let mut errors: Vec<_> = warnings.into_iter().map(CommandError::Usage).collect();
        errors.push(CommandError::for_file(
            listed(&shown),
            "found no schema; expected Schema manifests, or files that end in .avsc, .avdl, .proto or .json",
        ));
        return Err(CommandError::Several(errors));
    }

    let mut schemas = Vec::new();
    for placed in selected {
        schemas.push(for_producer(local_schema(placed, subject, &revision.inventory)?, placed, context)?);
    }
    Ok(Input { schemas, warnings })
}

fn scope_of_project() -> Result<InputScope, CommandError> {
    let mut project = InputScope::default().single_project(Disk::WHOLE)?;
    if project.include.is_empty() {
        let why = "name the schema files, or run lookup in a directory whose registrar.yaml has include";
        return Err(CommandError::Usage(why.to_owned()));
    }
    // An image needs only the files that its application writes.
    Rc::make_mut(&mut project).consumers.clear();
    Ok(InputScope { paths: project.include.clone(), config: Some(project), ..InputScope::default() })
}

/// A producer can use any version that describes the same data. `apply` needs the very text, as proof of a write.
fn for_producer(
    mut local: LocalSchema,
    placed: &PlacedSchema,
    context: Option<&str>,
) -> Result<LocalSchema, CommandError> {
    local.ignores_java_properties = true;
    if placed.resource.is_outside_project() && local.external_references.is_empty() {
        local.inlined = with_inlined_types(&local.own, &local.shared_types);
    }
    let invalid = |why: String| CommandError::for_file(&local.file, why);
    let subject = local.subject.as_str();
    let qualified = in_context(subject.to_owned(), context).map_err(|_| {
        invalid(format!("subject {subject:?} names another context than --context; remove one of the two"))
    })?;
    local.subject = Subject::parse(&qualified).map_err(|error| invalid(error.to_string()))?;
    Ok(local)
}

/// An Avro text without references, with the `shared` types written into it.
pub(super) fn with_inlined_types(stored: &Stored, shared: &[NamedReference]) -> Option<Stored> {
    if stored.schema_type != SchemaType::Avro {
        return None;
    }
    let text = inline_texts(&stored.text, shared.iter().map(|named| &*named.stored.text))?;
    Some(Stored { text: text.as_ref().into(), references: Vec::new(), ..stored.clone() })
}

fn is_named(path: &Path, scope: &InputScope) -> bool {
    scope.paths.iter().any(|named| path.starts_with(named))
}

fn is_named_after_a_subject(path: &Path) -> bool {
    names_a_subject(&path.file_stem().unwrap_or_default().to_string_lossy())
}

/// The kubelet keeps a volume's files in directories such as `..data`, and links each of them into the volume's root.
fn is_kubelet_copy(path: &Path) -> bool {
    path.iter().any(|part| part.as_encoded_bytes().starts_with(b".."))
}

/// Returns a warning for each named file that is left out. Fails if one cannot be read.
fn skipped_files(inventory: &Inventory, scope: &InputScope) -> Result<Vec<String>, CommandError> {
    let mut warnings = Vec::new();
    for (path, file) in inventory.files.iter().filter(|(path, _)| is_named(path, scope) && !is_kubelet_copy(path)) {
        let why = match &file.state {
            FileState::Invalid { error, is_declared: true } => return Err(CommandError::Usage(error.to_string())),
            FileState::Omitted(why @ Omission::BrokenLink) if is_schema_name(path) => {
                return Err(CommandError::for_file(&file.name, why));
            }
            FileState::Invalid { error, .. } => error.why.clone(),
            FileState::Omitted(why) if is_schema_name(path) => why.to_string(),
            FileState::Skipped(why) => why.clone(),
            FileState::Unrelated(why) if why == NOT_A_SCHEMA && is_named_after_a_subject(path) => {
                format!("it is {why}; if it is a JSON Schema, add $schema")
            }
            FileState::Incomplete(_) => "it is a template or a patch; use the rendered manifest".to_owned(),
            _ => continue,
        };
        warnings.push(format!("{}: skipped: {why}", file.name));
    }
    Ok(warnings)
}

/// The Schemas that need a version of their own. A project is read in full, even if only one of its files is named.
fn select<'a>(revision: &'a Revision, scope: &InputScope) -> Vec<&'a PlacedSchema> {
    let mut sources_of_named_files = HashSet::new();
    for (path, file) in &revision.inventory.files {
        if let FileState::Covered(source) = &file.state
            && is_named(path, scope)
        {
            sources_of_named_files.insert(source.as_path());
        }
    }
    let is_requested = |placed: &&PlacedSchema| {
        let source = &placed.resource.source;
        let is_project_named = source.project.as_ref().is_some_and(|project| is_named(&project.file, scope));
        is_named(&source.path, scope)
            || sources_of_named_files.contains(placed.path())
            || (source.role == Role::Included && is_project_named)
    };
    let mut selected: Vec<_> = revision.schemas.iter().filter(is_requested).collect();

    let shared = SharedTypes::of(&selected);
    // A file may stand beside the manifest or the JSON that was made from it.
    let is_duplicate = |placed: &PlacedSchema| {
        let mut same_subject = revision.schemas_of_subject(&placed.subject);
        placed.resource.source.role == Role::Incidental
            && same_subject.any(|other| other.resource.source.role != Role::Incidental)
    };
    selected.retain(|placed| !shared.has(placed) && !is_duplicate(placed));
    selected
}

/// The files that the selected schemas use. A shared type is looked up itself only if none of its users is.
#[derive(Default)]
struct SharedTypes<'a> {
    referenced: HashSet<PathBuf>,
    /// The sources of the texts. An IDL file is its own source, because its records are inlined in each other.
    sources: HashSet<&'a PathBuf>,
}

impl<'a> SharedTypes<'a> {
    fn of(users: &[&'a PlacedSchema]) -> SharedTypes<'a> {
        let mut shared = SharedTypes::default();
        for user in users {
            let inputs = user.catalog.dependency_closure(&user.resource);
            let other_files = inputs.iter().map(|input| &input.source.path).filter(|path| *path != user.path());
            shared.referenced.extend(other_files.cloned());
            let source = &user.resource.source;
            if !source.is_only_inlined() {
                shared.sources.extend(source.inputs.iter().chain([&source.path]));
            }
        }
        shared
    }

    fn has(&self, placed: &PlacedSchema) -> bool {
        let source = &placed.resource.source;
        match source.usage {
            Usage::Part | Usage::PartWithManifest => self.sources.contains(&source.path),
            Usage::Reference | Usage::Subject => source.has_default_subject && self.referenced.contains(&source.path),
        }
    }
}

/// Leaves out each file without a subject whose type another file defines too, and returns a warning for it.
fn leave_out_copies(selected: &mut Vec<&PlacedSchema>) -> Vec<String> {
    let mut nested = HashMap::new();
    for plain in selected.iter().filter_map(|placed| placed.resource.source.plain.as_deref()) {
        let names = plain.body.defines.iter().filter(|name| plain.body.record.as_ref() != Some(name));
        nested.extend(names.map(|name| (name.clone(), paths::display(&plain.path))));
    }
    let mut warnings = Vec::new();
    selected.retain(|placed| {
        let source = &placed.resource.source;
        let record = source.plain.as_ref().and_then(|plain| plain.body.record.as_ref());
        let Some(other) = record.and_then(|record| nested.get(record)).filter(|_| source.is_unnamed()) else {
            return true;
        };
        let file = paths::display(placed.path());
        warnings.push(format!("{file}: skipped: nothing names its subject, and {other} defines its type too"));
        false
    });
    warnings
}

fn is_same_plain_schema(one: &PlacedSchema, other: &PlacedSchema) -> bool {
    match (&one.resource.source.plain, &other.resource.source.plain) {
        (Some(one), Some(other)) => one.key() == other.key(),
        _ => false,
    }
}

/// `subject` replaces the Schema's own.
pub fn local_schema(
    placed: &PlacedSchema,
    subject: Option<&Subject>,
    inventory: &Inventory,
) -> Result<LocalSchema, CommandError> {
    let PlacedSchema { resource, catalog, .. } = placed;
    let file =
        inventory.files.get(placed.path()).map_or_else(|| paths::display(placed.path()), |file| file.name.clone());
    let invalid = |why: String| CommandError::for_file(&file, why);
    let schema = match &resource.object {
        TypedResource::Schema(schema) => schema,
        TypedResource::Invalid(why) => return Err(invalid(format!("invalid Schema: {why}"))),
        _ => return Err(invalid("this is not a Schema".to_owned())),
    };
    if let Some(problem) = &resource.source.problem {
        return Err(invalid(problem.clone()));
    }

    // A pinned reference names a version, whatever text the files have for its subject.
    let (pinned, unpinned): (Vec<_>, Vec<_>) =
        schema.spec.references.iter().cloned().partition(|reference| pinned_version(reference).is_some());
    let mut without_pinned = Schema::clone(schema);
    without_pinned.spec.references = unpinned;
    let snapshot = catalog.snapshot(resource, &without_pinned).map_err(|error| invalid(describe_input_error(error)))?;
    let mut external_references = pinned;
    external_references.extend(catalog.external_references(&snapshot).cloned());
    let defect = defect_of(placed, &snapshot, external_references.is_empty())?;

    let own_subject = || {
        let name = catalog.subject_of(resource).transpose().map_err(|error| invalid(error.to_string()))?;
        Subject::parse(&name.unwrap_or_default()).map_err(|error| invalid(error.to_string()))
    };
    let mut shared_types = snapshot.references;
    shared_types.retain(|shared| external_references.iter().all(|external| external.name != shared.name));
    Ok(LocalSchema {
        subject: subject.cloned().map_or_else(own_subject, Ok)?,
        has_default_subject: subject.is_none() && resource.source.is_unnamed(),
        is_in_project: resource.source.role == Role::Included,
        delivery: Delivery::of(&resource.source),
        own: snapshot.stored,
        shared_types,
        external_references,
        inlined: None,
        ignores_java_properties: false,
        contract: contract::declared(&schema.spec),
        allows_extra_entries: schema.spec.drift_policy == DriftPolicy::Ignore,
        defect,
        file,
    })
}

/// The operator's messages would send the reader to the cluster.
fn describe_input_error(error: InputError) -> String {
    match error {
        InputError::SchemaNotFound { reference, schema } => {
            format!("reference {reference:?}: Schema {schema:?} is not among the files; add its manifest")
        }
        InputError::ConfigMapNotFound(name) => format!("ConfigMap {name:?} is not among the files; add its manifest"),
        error => error.to_string(),
    }
}

/// Says why a text is invalid. Fails if it cannot be compared: it has a syntax error, or a shared type is missing.
fn defect_of(
    placed: &PlacedSchema,
    snapshot: &Snapshot,
    has_all_references: bool,
) -> Result<Option<String>, CommandError> {
    let Some(error) = find_first_error(snapshot, &CONFLUENT_8_3, has_all_references) else { return Ok(None) };
    if error.cause != SchemaErrorCause::Other {
        return Ok(None);
    }
    let location = location_in_text(&placed.catalog, &placed.resource, error.offset);
    let message = format!("{location}: {}", error.message);
    let is_only_invalid = matches!(snapshot.parse(Reading::New, &CONFLUENT_8_3), Err(Unreadable::Invalid(_)));
    let is_readable = match snapshot.stored.schema_type {
        // The canonical form of Protobuf takes any sequence of tokens.
        SchemaType::Protobuf => snapshot.parse(Reading::Stored, &CONFLUENT_8_3).is_ok(),
        _ => snapshot.canonical_form().is_some(),
    };
    if is_only_invalid && is_readable { Ok(Some(message)) } else { Err(CommandError::Usage(message)) }
}
