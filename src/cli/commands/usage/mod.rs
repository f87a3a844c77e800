//! `usage`: which consumer reads which field of a subject.

mod registered;
mod table;

use std::path::PathBuf;
use std::rc::Rc;

use self::table::{Column, Table};
use crate::api::{SchemaConsumer, condition, find_condition};
use crate::cli::connect::ClusterFlags;
use crate::cli::connect::RegistryFlags;
use crate::cli::output::{self, Format, files};
use crate::reconcile::consumer::source::ConsumerSchema;
use crate::repository::error::CommandError;
use crate::repository::formats::document::KINDS;
use crate::repository::formats::validate::Validator;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::revision::{Revision, require_registry, select_registry};
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::consumers::NoReader;
use crate::repository::resources::deployed;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role};
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;
use crate::schema::Subject;

#[derive(clap::Args, Debug)]
pub struct UsageArguments {
    /// The subject. Its fields are those of its latest version in --registry, or else of its Schema.
    subject: String,
    /// Files or directories with consumers and the Schema, or - for standard input. Default: ., or none with --cluster.
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Only the resources whose registryRef has this name.
    #[arg(long, value_name = "NAME")]
    registry_name: Option<String>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: Format,
    /// Also writes a self-contained page.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    #[command(flatten)]
    connection: RegistryFlags,
    #[command(flatten)]
    cluster: ClusterFlags,
}

pub async fn run(arguments: &UsageArguments) -> Result<u8, CommandError> {
    let subject = Subject::parse(&arguments.subject).map_err(|error| CommandError::Usage(error.to_string()))?;
    let name = subject.without_default_context();
    let (revision, mut notes) = arguments.read_input(name).await?;
    let catalog = &*revision.sets[0].catalog;
    let producer = producer_schema(&revision, name)?;
    let snapshot = producer.map(|(catalog, schema)| producer_snapshot(catalog, schema));
    let remote = match arguments.connection.urls().first() {
        Some(_) => Some(arguments.connection.connect().await?),
        None => None,
    };
    let (writer, origin) = match (&remote, producer, &snapshot) {
        (Some(remote), ..) => registered::fetch_latest_version(&subject, &remote.session).await?,
        (None, Some((_, schema)), Some(Ok(snapshot))) => {
            notes.extend(deployed::why_text_may_be_outdated(schema).map(|_| {
                format!(
                    "{} is not in sync, so these may not be the fields of the latest version; add --registry",
                    schema.document.file_name()
                )
            }));
            (
                ConsumerSchema::stored(&snapshot.stored, snapshot.references.clone()),
                schema.document.file_name().to_owned(),
            )
        }
        (None, Some((_, schema)), Some(Err(why))) => {
            return Err(CommandError::for_file(schema.document.file_name(), why));
        }
        _ => {
            return Err(CommandError::Usage(format!(
                "found no Schema for subject {name:?}; check the name, which includes its context, or add {}",
                if arguments.cluster.cluster { "--registry" } else { "its path, --cluster or --registry" }
            )));
        }
    };
    let mut columns = Vec::new();
    for resource in consumers_of_subject(catalog, producer.map(|found| found.1), name) {
        let Some(consumer) = catalog.with_effective_enforcement(resource, producer.map(|found| &**found.1), name)
        else {
            continue;
        };
        let known = catalog.reader_schema(
            resource,
            Some(catalog),
            snapshot.as_ref().and_then(|result| result.as_ref().ok()).filter(|_| remote.is_none()),
        );
        let has_references = resource.consumer().is_some_and(|consumer| !consumer.spec.references.is_empty());
        let is_known_elsewhere = matches!(known, Err(NoReader::Elsewhere(_))) && remote.is_none();
        let reader = match (known, &remote) {
            // The input may have a newer text of a reference than the registry.
            (Ok(_), Some(remote)) if has_references => {
                registered::fetch_reader_schema(catalog, resource, &subject, &remote.session).await?
            }

            (Ok(reader), _) => Ok(reader),
            (Err(NoReader::Invalid(fault)), _) => Err(fault.to_string()),
            (Err(NoReader::Elsewhere(_)), Some(remote)) => {
                registered::fetch_reader_schema(catalog, resource, &subject, &remote.session).await?
            }
            (Err(NoReader::Elsewhere(why)), None) => Err(why),
        };
        let awaited_rollout = resource.consumer().and_then(awaited_rollout);
        columns.push(Column { consumer, reader, is_known_elsewhere, awaited_rollout });
    }
    columns.sort_by(|one, other| one.consumer.key.cmp(&other.consumer.key));
    if !arguments.cluster.cluster {
        notes.push(
            "only the consumers in the input are counted; add --cluster for those that other teams declare".to_owned(),
        );
    }
    let table = Table::new(name, (&writer, origin), &columns, notes)
        .map_err(|why| CommandError::Usage(format!("cannot read the schema of subject {name:?}: {why}")))?;
    if let Some(file) = &arguments.html {
        files::write_page(file, include_str!("page.html"), &table)?;
    }
    output::print(&match arguments.output {
        Format::Human => table.render_text(),
        Format::Json => output::escape_controls_in_json(&format!("{:#}\n", serde_json::json!(table))),
    })?;
    Ok(u8::from(!table.complete))
}

impl UsageArguments {
    async fn read_input(&self, subject: &str) -> Result<(Revision, Vec<String>), CommandError> {
        let (here, mut notes) = ([PathBuf::from(".")], Vec::new());
        let paths = if self.paths.is_empty() && !self.cluster.cluster { &here[..] } else { &self.paths };
        let mut inventory = match paths.is_empty() {
            true => Inventory::default(),
            false => Inventory::load(&Disk::default(), &mut FileClassifier::default(), &InputScope::new(paths, None)?)?
                .require_complete()?,
        };
        validate_consumers(&inventory.resources)?;
        if let Some(file) = inventory.files.values().find(|file| matches!(file.state, FileState::Incomplete(_))) {
            notes.push(format!(
                "templates and patches such as {} are not counted; render them, and pass - as the path",
                file.name
            ));
        }
        if self.cluster.cluster {
            let cluster = self.cluster.reader().read(&inventory.resources, Some(subject)).await?;
            inventory.resources = cluster.apply_cluster_state(&inventory.resources);
            cluster.add_cluster_resources(&mut inventory.resources, &[]);
            notes.extend(cluster.notes);
        }
        require_registry(&inventory.resources, self.registry_name.as_deref())?;
        self.registry_name.iter().for_each(|name| select_registry(&mut inventory.resources, name));
        Ok((Revision::new(inventory, None), notes))
    }
}

/// Rejects invalid consumers, because a typo, even in the kind, would make their fields look unread.
fn validate_consumers(resources: &[Rc<Resource>]) -> Result<(), CommandError> {
    let mut validator = Validator::new();
    let may_be_consumer =
        |resource: &&Rc<Resource>| resource.kind == Kind::SchemaConsumer || !KINDS.contains(&resource.kind.as_str());
    let mut consumers = resources.iter().filter(|resource| resource.is_reported()).filter(may_be_consumer);
    consumers.try_for_each(|resource| validator.require_valid(&resource.document))
}

/// The Schema of the subject. One in the input takes precedence over one in the cluster.
fn producer_schema<'a>(
    revision: &'a Revision,
    subject: &str,
) -> Result<Option<(&'a Catalog, &'a Rc<Resource>)>, CommandError> {
    let main = &*revision.sets[0].catalog;
    let mut all: Vec<_> =
        revision.schemas_of_subject(subject).map(|placed| (&*placed.catalog, &placed.resource)).collect();
    all.extend(
        main.of_subject(Kind::Schema, subject)
            .filter(|schema| schema.source.role == Role::Cluster)
            .map(|schema| (main, schema)),
    );
    all.sort_by_key(|(_, schema)| (schema.is_outside_project(), schema.source.role == Role::Cluster));
    let Some(&(catalog, first)) = all.first() else { return Ok(None) };
    let is_rival = |schema: &Resource| {
        (schema.source.role == Role::Cluster) == (first.source.role == Role::Cluster) && !schema.is_outside_project()
    };
    match all.iter().find(|(_, schema)| is_rival(schema) && catalog.reach_same_registry(first, schema) != Some(true)) {
        Some((_, other)) => Err(CommandError::Usage(format!(
            "subject {subject:?} is in several registries ({} and {}); select one with --registry-name, or name the path of its Schema",
            first.document.file_name(),
            other.document.file_name()
        ))),
        None => Ok(Some((catalog, first))),
    }
}

fn producer_snapshot(catalog: &Catalog, resource: &Rc<Resource>) -> Result<Snapshot, String> {
    let schema = resource.schema().ok_or("the Schema is invalid; schema-registrar check says why")?;
    let snapshot = catalog.snapshot(resource, schema).map_err(|error| error.to_string())?;
    match catalog.external_reference(&snapshot) {
        Some(name) => Err(format!("only the registry has the text of reference {name:?}; add --registry")),
        None => Ok(snapshot),
    }
}

fn consumers_of_subject<'a>(
    catalog: &'a Catalog,
    producer: Option<&'a Rc<Resource>>,
    subject: &'a str,
) -> Vec<&'a Rc<Resource>> {
    match producer {
        Some(producer) => catalog.consumers_of(producer, subject).collect(),
        None => catalog.of_subject(Kind::SchemaConsumer, subject).collect(),
    }
}

/// Why a consumer's pods may read with another text. A file has no status, and stands for its declared text.
fn awaited_rollout(consumer: &SchemaConsumer) -> Option<String> {
    consumer.spec.pods.as_ref()?;
    let generation = consumer.metadata.generation?;
    let condition =
        consumer.status.as_ref().and_then(|status| find_condition(&status.conditions, condition::ROLLED_OUT));
    match condition.filter(|condition| condition.observed_generation == Some(generation)) {
        Some(condition) => (condition.status != "True").then(|| condition.message.clone()),
        None => Some("the operator has not checked its pods".to_owned()),
    }
}
