//! Reads the schemas to look up from files and manifests.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::compat::diff::listed;
use crate::gate::matching::local::{LocalSchema, local_schema, with_inlined_types};
use crate::reconcile::interface::in_context;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_schema_name;
use crate::repository::inventory::classify::NOT_A_SCHEMA;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::repository::resources::resource::{Role, Usage};
use crate::repository::scope::InputScope;
use crate::repository::tree::Omission;
use crate::repository::tree::disk::Disk;
use crate::schema::Subject;

pub struct Input {
    pub schemas: Vec<LocalSchema>,
    /// One line for each file that may hold a schema, but is not looked up.
    pub warnings: Vec<String>,
}

/// Reads the schemas at or below `named`, or else those of the nearest project. `subject` replaces the subject of the
/// only one, and `context` is that of all subjects.
pub fn read(named: &[PathBuf], subject: Option<&Subject>, context: Option<&str>) -> Result<Input, CommandError> {
    let scope = if named.is_empty() { scope_of_project()? } else { InputScope::new(named, None)? }.with_written_forms();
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
    let has_key = placed.resource.source.project.as_ref().is_some_and(|project| project.avro_types.is_some());
    if placed.resource.source.plain.is_some() && !has_key && local.external_references.is_empty() {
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
