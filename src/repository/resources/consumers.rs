//! Relates the consumers of a catalog to its Schemas, as the operator would. No IO.
//!
//! Manifests may lack information, such as the labels of a namespace. In doubt a consumer counts and may block, so that
//! a check does not pass on a guess.

use std::rc::Rc;

use super::catalog::{Catalog, Snapshot};
use super::deployed::{blocks_in_cluster, is_active, is_from_cluster, reports_reason};
use super::kind::Kind;
use super::resource::{Resource, Role};
use crate::api::{Enforcement, Follow, Reason, SchemaConsumerSpec};
use crate::reconcile::common::messages::registry_not_found;
use crate::reconcile::consumer::fault::Fault;
use crate::reconcile::consumer::impact::Consumer;
use crate::reconcile::consumer::source::ConsumerSchema as ReaderSchema;
use crate::reconcile::{InputError, RegistryFailure};
use crate::schema::{CanonicalForm, Reading};

/// Why a consumer's schema cannot be determined from manifests.
pub enum NoReader {
    /// The consumer is invalid, and the operator would report that too.
    Invalid(Fault),
    /// The schema exists outside the manifests. The message says what is missing, and where to get it.
    Elsewhere(String),
}

impl Catalog {
    /// The consumers of a Schema's subject.
    pub fn consumers_of<'a>(
        &'a self,
        producer: &'a Resource,
        subject: &'a str,
    ) -> impl Iterator<Item = &'a Rc<Resource>> {
        self.of_subject(Kind::SchemaConsumer, subject)
            .filter(move |consumer| self.is_consumer_of(consumer, producer, subject))
    }

    /// Whether a consumer reads the subject in this Schema's registry.
    pub fn is_consumer_of(&self, consumer: &Resource, producer: &Resource, subject: &str) -> bool {
        if !is_active(consumer) || (is_from_cluster(consumer) && self.is_consumers_schema_file(producer)) {
            return false;
        }
        // A plain file outside a project names no registry.
        if producer.is_outside_project() {
            return true;
        }
        if let Some(is_same) = self.reach_same_registry(consumer, producer) {
            return is_same;
        }

        // The registries cannot be compared, so the consumer counts unless it is known to read another Schema.
        let reads_another_schema = self.of_subject(Kind::Schema, subject).any(|schema| {
            self.reach_same_registry(consumer, schema) == Some(true)
                && self.reach_same_registry(producer, schema) != Some(true)
        });
        !reads_another_schema
    }

    /// Whether a stray plain file beside manifests has the same text as a checked consumer of its subject. It is then
    /// that consumer's reader, and not a new version of the subject.
    pub fn is_consumers_schema_file(&self, file: &Resource) -> bool {
        if file.source.role != Role::Incidental {
            return false;
        }
        let Some(Ok(file_form)) = self.reader_form(file) else { return false };
        self.of_subject(Kind::SchemaConsumer, file.document.text("/spec/subject"))
            .filter(|consumer| consumer.is_reported())
            .any(|consumer| matches!(self.reader_form(consumer), Some(Ok(form)) if form == file_form))
    }

    /// The consumer with its effective enforcement towards the Schema `producer`.
    pub fn with_effective_enforcement(
        &self,
        resource: &Resource,
        producer: Option<&Resource>,
        subject: &str,
    ) -> Option<Consumer> {
        let spec = &resource.consumer()?.spec;
        let may_block = match producer.filter(|producer| !producer.is_outside_project()) {
            Some(producer) => self.may_block(resource, producer, subject),
            None => !is_from_cluster(resource) || blocks_in_cluster(resource),
        };
        let enforcement = if may_block { spec.enforcement() } else { Enforcement::Warn };
        Some(Consumer::new(resource.key.clone(), Some(spec), enforcement))
    }

    /// Whether a consumer may block the Schema. One in another namespace needs the registry resource's permission.
    fn may_block(&self, consumer: &Resource, producer: &Resource, subject: &str) -> bool {
        let namespace = producer.document.text("/metadata/namespace");
        if namespace.is_empty() || namespace == consumer.key.namespace {
            return true;
        }
        self.bindings_of(producer).is_none_or(|bindings| bindings.lets_block(&self.namespace_of(consumer), subject))
    }

    /// The schema that a consumer reads with. `earlier` is the catalog before the change, and `latest` the subject's
    /// latest version.
    pub fn reader_schema(
        &self,
        resource: &Rc<Resource>,
        earlier: Option<&Catalog>,
        latest: Option<&Snapshot>,
    ) -> Result<ReaderSchema, NoReader> {
        let invalid = || NoReader::Invalid(Fault::InvalidText("it does not match its CRD".to_owned()));
        let spec = &resource.consumer().ok_or_else(invalid)?.spec;
        if reports_reason(resource, Reason::RegistryNotFound) {
            let missing =
                RegistryFailure::permanent(Reason::RegistryNotFound, registry_not_found(&spec.registry_ref.name));
            return Err(NoReader::Invalid(missing.into()));
        }
        reject_future_versions(spec, latest)?;
        if let Some(version) = spec.version {
            if let Some(latest) = latest
                && registered_version(latest) == Some(version.into())
            {
                return Ok(ReaderSchema::stored(&latest.stored, latest.references.clone()));
            }
            return Err(NoReader::Elsewhere(format!("only the registry has its version {version}; add --registry")));
        }

        // With `follow: OnOwnChange`, a reference stays at its version until the consumer's own text changes. So an
        // unchanged consumer whose references are all of that kind (or that has none) is resolved in `earlier`.
        let old = earlier.and_then(|earlier| {
            Some((earlier, earlier.resources_named(Kind::SchemaConsumer, resource.key.clone()).next()?))
        });
        let old_with_same_text = old.filter(|(earlier, old)| self.reader_form(resource) == earlier.reader_form(old));
        let references_stay = spec.references.iter().all(|reference| reference.follow == Follow::OnOwnChange);
        let unchanged_old = old_with_same_text
            .filter(|(earlier, old)| references_stay && self.has_same_reader(resource, (earlier, old)));
        let (catalog, resource) = unchanged_old.unwrap_or((self, resource));
        let body = resource.text_and_references().ok_or_else(invalid)?;
        let snapshot = catalog.snapshot(resource, body).map_err(|error| classify_input_error(error, resource))?;

        let outdated = || old_with_same_text.and_then(|(earlier, old)| earlier.outdated_reference_name(old));
        if let Some(name) = catalog.external_reference(&snapshot).or_else(outdated) {
            let why = format!("only the registry has the text of its reference {name:?}; add --registry");
            return Err(NoReader::Elsewhere(why));
        }
        let own = ReaderSchema { reading: Reading::New, ..ReaderSchema::stored(&snapshot.stored, snapshot.references) };
        let own = own.with_imports(&spec.imports);

        // An unchanged text keeps its earlier references. A new text inherits those of the latest version.
        let inherited = match old_with_same_text {
            // Already resolved in the earlier catalog.
            Some(_) if unchanged_old.is_some() => None,
            Some((earlier, old)) => {
                let before = old.text_and_references().and_then(|body| earlier.snapshot(old, body).ok());
                before.and_then(|before| with_references_of(&before, &own, spec))
            }
            None if earlier.is_some() => latest.and_then(|latest| with_references_of(latest, &own, spec)),
            None => None,
        };
        Ok(inherited.unwrap_or(own))
    }

    /// Whether two revisions of a consumer declare the same text and references.
    pub fn has_same_reader(&self, new: &Resource, (earlier, old): (&Catalog, &Resource)) -> bool {
        let references = |resource: &Resource| Some(resource.text_and_references()?.spec.references.clone());
        let imports = |resource: &Resource| Some(resource.consumer()?.spec.imports.clone());
        self.reader_form(new) == earlier.reader_form(old)
            && references(new) == references(old)
            && imports(new) == imports(old)
    }

    /// The canonical form of a consumer's text, or the text itself if that is invalid.
    fn reader_form(&self, consumer: &Resource) -> Option<Result<CanonicalForm, String>> {
        let body = consumer.text_and_references()?;
        let text = self.schema_text(consumer, body).ok()?;
        Some(CanonicalForm::read(body.spec.schema_type, &text).map_err(|_| text.to_string()))
    }

    /// A reference that status pins to an older version than the one in this catalog.
    fn outdated_reference_name(&self, consumer: &Resource) -> Option<String> {
        let applied = |schema: &Rc<Resource>| Some(schema.schema()?.status.as_ref()?.last_applied.as_ref()?.version);
        let mut used = consumer.consumer()?.status.as_ref()?.references.iter();
        used.find(|used| {
            self.of_subject(Kind::Schema, &used.subject).filter_map(applied).any(|version| version != used.version)
        })
        .map(|used| used.name.clone())
    }
}

/// Fails if a consumer names a version above the latest one in the Schema's status.
fn reject_future_versions(spec: &SchemaConsumerSpec, latest: Option<&Snapshot>) -> Result<(), NoReader> {
    let newest = latest.and_then(|snapshot| snapshot.resource.schema()?.status.as_ref()?.latest_version);
    let Some(newest) = newest else { return Ok(()) };
    for (field, version) in [("version", spec.version), ("oldestVersion", spec.oldest_version)] {
        if let Some(version) = version
            && i64::from(version) > newest
        {
            let live = format!("versions up to {newest}");
            return Err(NoReader::Invalid(Fault::VersionMissing { field, version, live }));
        }
    }
    Ok(())
}

/// Decides whether an error makes a consumer invalid. A resource that the files lack may still exist in the cluster.
fn classify_input_error(error: InputError, consumer: &Resource) -> NoReader {
    match error {
        InputError::ConfigMapNotFound(name) | InputError::SchemaNotFound { schema: name, .. }
            if consumer.source.role != Role::Cluster =>
        {
            NoReader::Elsewhere(format!("it needs {name:?}, which is not in the input; add that, or --cluster"))
        }
        error => NoReader::Invalid(error.into()),
    }
}

/// Returns `own` with its referenced texts replaced by those that `origin` uses. References with `follow: Always` keep
/// their current text. None if the result does not parse.
fn with_references_of(origin: &Snapshot, own: &ReaderSchema, spec: &SchemaConsumerSpec) -> Option<ReaderSchema> {
    let mut inherited = own.clone();
    for named in &mut inherited.references {
        let follows =
            spec.references.iter().any(|declared| declared.name == named.name && declared.follow == Follow::Always);
        let used = origin.references.iter().find(|used| used.stored.subject == named.stored.subject);
        if !follows && let Some(used) = used {
            named.stored = used.stored.clone();
        }
    }
    inherited.parse().is_ok().then_some(inherited)
}

/// The version that a Schema's status records for this text.
fn registered_version(snapshot: &Snapshot) -> Option<i64> {
    let status = snapshot.resource.schema()?.status.as_ref()?;
    let applied = status.last_applied.as_ref()?;
    let form = CanonicalForm::read(snapshot.stored.schema_type, &snapshot.stored.text).ok()?;
    // `status.candidate` is set while the text in the spec is not registered.
    let is_applied = is_from_cluster(&snapshot.resource) && status.candidate.is_none();
    (is_applied || form.has_fingerprint(&applied.fingerprint)).then_some(applied.version)
}
