//! Asks the registry whether the subjects of plain Avro files reference their shared types. Reads only.

use std::collections::HashMap;
use std::rc::Rc;

use futures::{StreamExt, TryStreamExt, stream};

use super::options::Options;
use super::read::{CheckInput, read_input};
use super::revisions::Checkout;
use crate::api::SchemaType;
use crate::gate::remote::{Connect, block_on};
use crate::reconcile::interface::references;
use crate::reconcile::{Connection, RegistryFailure};
use crate::registry::Stored;
use crate::repository::avro_forms::{AvroForms, RegisteredForms, content_of};
use crate::repository::error::CommandError;
use crate::repository::formats::outline::OriginalText;
use crate::repository::formats::source::is_standard_input;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::references::inline::inline_texts;
use crate::schema::Subject;

/// How many subjects are read at once.
const CONCURRENCY: usize = 16;

/// Reads the input of a command that has a registry. If the forms in that registry matter, it is read again with them.
pub fn read_for_registry(
    options: &Options,
    checkout: &Checkout,
    connect: &dyn Connect,
) -> Result<CheckInput, CommandError> {
    let read = |forms| read_input(options, Rc::new(forms), checkout);
    let input = read(AvroForms::default())?;
    let subjects: HashMap<_, _> = input.units.iter().flat_map(|unit| subjects_with_shared_types(&unit.head)).collect();
    if subjects.is_empty() || options.paths.iter().any(|path| is_standard_input(path)) {
        return Ok(input);
    }

    let registered = block_on(async { Ok(forms_of_all(subjects, &connect.open().await?.session.connection).await?) })?;
    let has_references = registered.values().any(|forms| forms.is_latest_referenced || !forms.by_content.is_empty());
    // The commits from before that key would count as referenced.
    let has_key = input.projects.all().iter().any(|project| project.avro_types.is_some());
    if registered.is_empty() || !(has_references || has_key) {
        return Ok(input);
    }
    drop(input);
    read(AvroForms { registered, assumes_references: false })
}

/// The subjects of the plain Avro files that use other files and have no generated manifest, without and with their context.
fn subjects_with_shared_types(head: &Revision) -> impl Iterator<Item = (String, Subject)> {
    let uses_other_files = |placed: &&PlacedSchema| {
        let Some(schema) = placed.resource.schema() else { return false };
        let source = &placed.resource.source;
        let has_inlined_types =
            || source.plain.as_ref().is_some_and(|plain| matches!(plain.body.original, Some(OriginalText::Inlined(_))));
        source.plain.is_some()
            && schema.spec.schema_type == SchemaType::Avro
            && (!schema.spec.references.is_empty() || has_inlined_types())
            && head.generated_file(&placed.resource).is_none()
    };
    head.schemas.iter().filter(uses_other_files).filter_map(|placed| {
        Some((placed.resource.document.text("/spec/subject").to_owned(), Subject::parse(&placed.subject).ok()?))
    })
}

async fn forms_of_all(
    subjects: HashMap<String, Subject>,
    connection: &Connection,
) -> Result<HashMap<String, RegisteredForms>, RegistryFailure> {
    let read = async |(name, subject): (String, Subject)| match forms_of(&subject, connection).await {
        // The plan reports that for the subject, if it needs it.
        Err(failure) if failure.is_denial() => Ok(None),
        result => result.map(|forms| Some((name, forms?))),
    };
    let all: Vec<_> = stream::iter(subjects).map(read).buffer_unordered(CONCURRENCY).try_collect().await?;
    Ok(all.into_iter().flatten().collect())
}

/// None for a subject without versions. Only one whose first and latest versions differ in form is read in full.
async fn forms_of(subject: &Subject, connection: &Connection) -> Result<Option<RegisteredForms>, RegistryFailure> {
    let Some(latest) = connection.latest(subject).await? else { return Ok(None) };
    let mut forms = RegisteredForms { is_latest_referenced: !latest.references.is_empty(), ..Default::default() };
    if latest.version.number() == 1 {
        return Ok(Some(forms));
    }
    for version in connection.versions(subject).await? {
        let Some(stored) = connection.version(subject, version).await? else { continue };
        let is_referenced = !stored.references.is_empty();
        if forms.by_content.is_empty() && is_referenced == forms.is_latest_referenced {
            break;
        }
        let inlined = inlined_text(&stored, connection).await?;
        forms.by_content.extend(inlined.as_deref().and_then(content_of).map(|content| (content, is_referenced)));
    }
    Ok(Some(forms))
}

async fn inlined_text(stored: &Stored, connection: &Connection) -> Result<Option<String>, RegistryFailure> {
    let Ok(shared) = references::resolve(&stored.subject, &stored.references, connection, None).await? else {
        return Ok(None);
    };
    let inlined = inline_texts(&stored.text, shared.iter().map(|named| &*named.stored.text));
    Ok(Some(inlined.map_or_else(|| stored.text.to_string(), |text| text.to_string())))
}
