//! A Schema of the files, in the form in which it is compared with registered versions.

use crate::api::{DriftPolicy, Schema, SchemaReference, SchemaType};
use crate::compat::formats::Unreadable;
use crate::compat::model::profile::TOLERANT_PROFILE;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::compare::invalid::{SchemaErrorCause, find_first_error};
use crate::gate::compare::locations::location_in_text;
use crate::reconcile::InputError;
use crate::reconcile::interface::{NamedReference, contract, pinned_version};
use crate::registry::Stored;
use crate::registry::contract::Contract;
use crate::registry::dns::is_in_pod;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::paths;
use crate::repository::references::inline::inline_texts;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{ResourceSource, Role, TypedResource};
use crate::schema::{Reading, Subject};

/// How a schema probably reaches the registry, which decides what its user can do if it is missing.
#[derive(Clone, Copy)]
pub enum Delivery {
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
    pub is_in_project: bool,
    pub delivery: Delivery,
    /// The text and its format. The version number and the id are placeholders.
    pub own: Stored,
    /// The direct and indirect references whose text is among the files.
    pub shared_types: Vec<NamedReference>,
    /// The references whose text only the registry has.
    pub external_references: Vec<SchemaReference>,
    /// The text with its shared types written out, if no project says whether they are inlined or referenced.
    pub inlined: Option<Stored>,
    /// Whether a version matches that differs only in properties such as `avro.java.string`.
    pub ignores_java_properties: bool,
    pub contract: Contract,
    /// Whether a version may have metadata and rules beside the declared ones.
    pub allows_extra_entries: bool,
    /// Why the text is invalid. Some registries store such a text, so this only explains a failed search.
    pub defect: Option<Sentence>,
}

/// An Avro text without references, with the `shared` types written into it.
pub fn with_inlined_types(stored: &Stored, shared: &[NamedReference]) -> Option<Stored> {
    if stored.schema_type != SchemaType::Avro {
        return None;
    }
    let text = inline_texts(&stored.text, shared.iter().map(|named| &*named.stored.text))?;
    Some(Stored { text: text.as_ref().into(), references: Vec::new(), ..stored.clone() })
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
) -> Result<Option<Sentence>, CommandError> {
    let Some(error) = find_first_error(snapshot, TOLERANT_PROFILE, has_all_references) else { return Ok(None) };
    if error.cause != SchemaErrorCause::Other {
        return Ok(None);
    }
    let location = location_in_text(&placed.catalog, &placed.resource, error.offset);
    let message = sentence!("{location}: {}", error.message);
    let is_only_invalid = matches!(snapshot.parse(Reading::New, TOLERANT_PROFILE), Err(Unreadable::Invalid(_)));
    let is_readable = match snapshot.stored.schema_type {
        // The canonical form of Protobuf takes any sequence of tokens.
        SchemaType::Protobuf => snapshot.parse(Reading::Stored, TOLERANT_PROFILE).is_ok(),
        _ => snapshot.canonical_form().is_some(),
    };
    if is_only_invalid && is_readable { Ok(Some(message)) } else { Err(CommandError::Stopped(message)) }
}
