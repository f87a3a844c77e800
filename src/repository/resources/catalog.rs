//! A set of resources with their subjects, texts and references resolved among themselves. No IO.
//!
//! The CLI looks up here what the operator would get from the API server.

use std::cell::{LazyCell, OnceCell};
use std::collections::{BTreeSet, HashMap, HashSet};
use std::rc::Rc;
use std::sync::Arc;

use super::kind::Kind;
use super::parsed;
use super::resource::{Resource, Role, TypedResource};
use crate::api::{Schema, SchemaReference, SchemaRegistry, SchemaType};
use crate::compat::formats::{self, Parsed, Unreadable};
use crate::compat::model::profile::{Profile, TOLERANT_PROFILE};
use crate::reconcile::common::input_error::InputError;
use crate::reconcile::common::naming::{config_subject, consumer_subject, context_of, schema_subject};
use crate::reconcile::common::object::ObjectKey;
use crate::reconcile::history::references::{MAX_REFERENCES, NamedReference, borrowed};
use crate::reconcile::resources::schema_text;
use crate::reconcile::schema::references::pinned_version;
use crate::registry::Stored;
use crate::schema::encoding::without_mark;
use crate::schema::spelling::merged_spelling_of_dotted_options;
use crate::schema::{CanonicalForm, Reading, SchemaId, Subject, Version};

/// A Schema's text with everything that it references.
#[derive(Clone)]
pub struct Snapshot {
    pub resource: Rc<Resource>,
    /// The text in the form of a registry version. Its version number and id are placeholders.
    pub stored: Stored,
    /// The direct and indirect references, dependencies first.
    pub references: Vec<NamedReference>,
    /// Saves looking the texts up again for each comparison.
    linked_form: OnceCell<Option<Rc<CanonicalForm>>>,
}

/// An earlier version keeps only a part of its catalog, so a lookup of a further resource must also be added to `needed_by`.
#[derive(Default)]
pub struct Catalog {
    pub resources: Vec<Rc<Resource>>,
    /// The registry resources whose rules or global settings may also apply to the users of other ones.
    pub binding_registries: Vec<Rc<Resource>>,
    /// Indexes into `resources`, by kind and key. The fields below hold such indexes too.
    by_name: HashMap<(Kind, ObjectKey), Vec<usize>>,
    by_kind: HashMap<Kind, Vec<usize>>,
    by_subject: HashMap<String, Vec<usize>>,
    /// The SubjectConfigs whose subject is unknown, as when they are invalid.
    configs_without_subject: Vec<usize>,
}

impl Catalog {
    pub fn new(resources: Vec<Rc<Resource>>) -> Catalog {
        let binding_registries = resources.iter().filter(|resource| resource.may_bind_others()).cloned().collect();
        let mut catalog = Catalog { resources, binding_registries, ..Catalog::default() };
        for (at, resource) in catalog.resources.iter().enumerate() {
            catalog.by_name.entry((resource.kind.clone(), resource.key.clone())).or_default().push(at);
            catalog.by_kind.entry(resource.kind.clone()).or_default().push(at);
        }
        // A second pass, because `subject_of` looks up registries and ConfigMaps by name.
        for at in 0..catalog.resources.len() {
            if let Some(Ok(subject)) = catalog.subject_of(&catalog.resources[at]) {
                catalog.by_subject.entry(subject).or_default().push(at);
            } else if catalog.resources[at].kind == Kind::SubjectConfig {
                catalog.configs_without_subject.push(at);
            }
        }
        catalog
    }

    /// The resources that decide a Schema's text, settings, access and consumers, in their order here.
    pub fn part_for(&self, schema: &Rc<Resource>) -> Catalog {
        let mut pending = vec![schema.clone()];
        pending.extend(self.binding_registries.iter().cloned());
        pending.extend(self.configs_without_subject.iter().map(|at| self.resources[*at].clone()));
        let mut kept = BTreeSet::new();
        while let Some(next) = pending.pop() {
            // Resources with one name stay together, because their number and order decide what the name means.
            for &at in self.by_name.get(&(next.kind.clone(), next.key.clone())).into_iter().flatten() {
                if kept.insert(at) {
                    pending.extend(self.needed_by(&self.resources[at]).cloned());
                }
            }
        }
        Catalog::new(kept.into_iter().map(|at| self.resources[at].clone()).collect())
    }

    /// What a resource names directly, and the other resources of its subject.
    fn needed_by<'a>(&'a self, resource: &'a Resource) -> impl Iterator<Item = &'a Rc<Resource>> {
        let of_subject = self.subject_of(resource).and_then(|subject| self.by_subject.get(&subject.ok()?));
        let name = resource.document.text("/metadata/namespace").to_owned();
        let namespace = self.resources_named(Kind::Namespace, ObjectKey { namespace: String::new(), name });
        of_subject.into_iter().flatten().map(|at| &self.resources[*at]).chain(namespace).chain(self.inputs_of(resource))
    }

    pub fn resources_named(&self, kind: Kind, key: ObjectKey) -> impl Iterator<Item = &Rc<Resource>> {
        self.by_name.get(&(kind, key)).into_iter().flatten().map(|at| &self.resources[*at])
    }

    pub fn of_kind(&self, kind: Kind) -> impl Iterator<Item = &Rc<Resource>> + use<'_> {
        self.by_kind.get(&kind).into_iter().flatten().map(|at| &self.resources[*at])
    }

    /// The resources of a kind for a subject, in any registry.
    pub fn of_subject(&self, kind: Kind, subject: &str) -> impl Iterator<Item = &Rc<Resource>> + use<'_> {
        self.by_subject
            .get(subject)
            .into_iter()
            .flatten()
            .map(|at| &self.resources[*at])
            .filter(move |resource| resource.kind == kind)
    }

    /// The registry resources with the name that a resource refers to. Several environments may each have one.
    pub fn registries_of(&self, user: &Resource) -> impl Iterator<Item = &Rc<Resource>> + use<'_> {
        user.registry_key().into_iter().flat_map(|key| self.resources_named(Kind::of_registry(&key), key))
    }

    pub fn registry_of(&self, user: &Resource) -> Option<&SchemaRegistry> {
        self.registries_of(user).next()?.registry()
    }

    /// The subject of a Schema, SubjectConfig or SchemaConsumer.
    pub fn subject_of(&self, resource: &Resource) -> Option<Result<String, InputError>> {
        let context = self.registry_of(resource).and_then(|registry| context_of(&registry.spec));
        let alias_of = Some(resource.document.text("/status/aliasOf")).filter(|target| !target.is_empty());
        let status_subject = alias_of.unwrap_or(resource.document.text("/status/subject"));
        let name = match resource.schema() {
            // Prefer the subject in status, because it may be derived from a ConfigMap that was not read.
            _ if resource.source.role == Role::Cluster && !status_subject.is_empty() => Ok(status_subject.to_owned()),
            Some(schema) if schema.spec.subject_naming.is_some() => {
                schema_subject(schema, &self.schema_text(resource, schema).unwrap_or_default(), context)
            }
            // Only `subjectNaming` needs the text, for the record name.
            Some(schema) => schema_subject(schema, "", context),
            None => match resource.consumer() {
                Some(consumer) => consumer_subject(consumer, context),
                None => config_subject(resource.config()?, context),
            },
        };
        Some(name.map(|name| Subject::strip_default_context(&name).to_owned()).map_err(InputError::Naming))
    }

    /// The resource and the JSON pointer that hold a Schema's text.
    pub fn text_holder<'a>(&'a self, resource: &'a Resource) -> (&'a Resource, String) {
        let schema_from = resource.text_and_references().and_then(|body| body.spec.schema_from.as_ref());
        let Some(schema_from) = schema_from else { return (resource, "/spec/schema".into()) };
        let source = &schema_from.config_map_key_ref;
        match self.resources_named(Kind::ConfigMap, resource.key.sibling(&source.name)).next() {
            Some(config_map) => (config_map, format!("/data/{}", source.key)),
            None => (resource, "/spec/schemaFrom".into()),
        }
    }

    pub fn schema_text(&self, resource: &Resource, schema: &Schema) -> Result<Arc<str>, InputError> {
        let Some(source) = &schema.spec.schema_from else {
            return Ok(without_mark(&schema.spec.schema).into());
        };
        let (text_holder, _pointer) = self.text_holder(resource);
        let config_map = if let TypedResource::ConfigMap(config_map) = &text_holder.object {
            Some((**config_map).clone())
        } else {
            None
        };
        let (text, ..) = schema_text(config_map, &source.config_map_key_ref)?;
        Ok(text.into())
    }

    /// The text of a Schema or a consumer as a version without references. Its number and id are placeholders.
    pub fn as_stored_version(&self, resource: &Resource, schema: &Schema) -> Result<Stored, InputError> {
        let text = self.schema_text(resource, schema)?;
        let subject = self.subject_of(resource).and_then(Result::ok).unwrap_or_default();
        let properties =
            schema.spec.metadata.as_ref().and_then(|metadata| metadata.properties.clone()).unwrap_or_default();
        Ok(Stored {
            subject,
            version: Version::FIRST,
            id: SchemaId(0),
            schema_type: schema.spec.schema_type,
            text,
            references: Vec::new(),
            properties,
        })
    }

    /// A Schema with its references. A `subject` reference uses that subject's Schema in this set, or is left out.
    pub fn snapshot(&self, resource: &Rc<Resource>, schema: &Schema) -> Result<Snapshot, InputError> {
        let mut references = Vec::new();
        self.collect_references(resource, schema, &mut Vec::new(), &mut HashSet::new(), &mut references)?;
        Ok(Snapshot::new(resource.clone(), self.as_stored_version(resource, schema)?, references))
    }

    /// A Schema's own text, without what it references.
    pub fn snapshot_without_references(&self, resource: &Rc<Resource>) -> Option<Snapshot> {
        let stored = self.as_stored_version(resource, resource.schema()?).ok()?;
        Some(Snapshot::new(resource.clone(), stored, Vec::new()))
    }

    /// Adds the references of `from` to `all`, dependencies first. `path` has the Schemas that lead here.
    fn collect_references(
        &self,
        from: &Resource,
        schema: &Schema,
        path: &mut Vec<String>,
        seen: &mut HashSet<String>,
        all: &mut Vec<NamedReference>,
    ) -> Result<(), InputError> {
        // Leave a consumer's name out of the cycle check, because it may equal that of a Schema that it references.
        path.push(if from.consumer().is_some() { String::new() } else { from.key.name.clone() });
        for reference in &schema.spec.references {
            let Some(target) = self.referenced_schema(from, reference)? else { continue };
            let Some(target_schema) = target.schema() else { continue };
            if reference.schema_ref.is_some() && path.contains(&target.key.name) {
                return Err(InputError::Cycle([&path[..], std::slice::from_ref(&target.key.name)].concat()));
            }

            let name = reference.name.clone();
            let found = target_schema.spec.schema_type;
            let expected = schema.spec.schema_type;
            if found != expected {
                return Err(InputError::OtherType { reference: name, found, expected });
            }
            if seen.len() < MAX_REFERENCES && seen.insert(name.clone()) {
                self.collect_references(target, target_schema, path, seen, all)?;
                all.push(NamedReference { name, stored: self.as_stored_version(target, target_schema)? });
            }
        }
        path.pop();
        Ok(())
    }

    /// A Schema and all the Schemas, ConfigMaps and registries that its snapshot depends on.
    pub fn dependency_closure(&self, resource: &Rc<Resource>) -> Vec<Rc<Resource>> {
        let mut all = vec![resource.clone()];
        let mut seen = HashSet::from([resource.id]);
        let mut at = 0;
        while let Some(next) = all.get(at).cloned() {
            at += 1;
            if next.text_and_references().is_some() {
                all.extend(self.inputs_of(&next).filter(|input| seen.insert(input.id)).cloned());
            }
        }
        all
    }

    /// The Schemas, the ConfigMap and the registries that a resource names.
    fn inputs_of<'a>(&'a self, resource: &'a Resource) -> impl Iterator<Item = &'a Rc<Resource>> {
        let spec = resource.text_and_references().map(|body| &body.spec);
        let references = spec.into_iter().flat_map(|spec| &spec.references);
        // A reference that does not resolve is skipped here. `snapshot` returns its error.
        let targets = references.filter_map(|reference| self.referenced_schema(resource, reference).ok()?);
        let config_maps = spec.into_iter().flat_map(|spec| &spec.schema_from).flat_map(|from| {
            self.resources_named(Kind::ConfigMap, resource.key.sibling(&from.config_map_key_ref.name))
        });
        targets.chain(config_maps).chain(self.registries_of(resource))
    }

    /// The name of the first of the [`external_references`](Self::external_references) that a comparison needs. It needs
    /// no Protobuf import from which no type is used, such as one with options.
    pub fn external_reference(&self, snapshot: &Snapshot) -> Option<String> {
        let resolves_without = LazyCell::new(|| {
            snapshot.stored.schema_type == SchemaType::Protobuf
                && snapshot.parse(Reading::New, TOLERANT_PROFILE).is_ok()
        });
        let is_unused = |reference: &SchemaReference| {
            snapshot.references.iter().all(|known| known.name != reference.name) && *resolves_without
        };
        self.external_references(snapshot)
            .find(|reference| !is_unused(reference))
            .map(|reference| reference.name.clone())
    }

    /// The direct and indirect references whose text only the registry knows: they are pinned, or not in this set.
    pub fn external_references<'a>(&'a self, snapshot: &'a Snapshot) -> impl Iterator<Item = &'a SchemaReference> {
        let users = snapshot
            .references
            .iter()
            .flat_map(|named| self.of_subject(Kind::Schema, &named.stored.subject))
            .chain([&snapshot.resource]);
        let all = users.filter_map(|user| user.text_and_references()).flat_map(|body| &body.spec.references);
        all.filter(|reference| {
            pinned_version(reference).is_some() || snapshot.references.iter().all(|known| known.name != reference.name)
        })
    }

    /// Qualifies a reference's subject with the context of `from`. None if `from` has no valid subject.
    fn referenced_subject(&self, from: &Resource, reference: &SchemaReference) -> Option<String> {
        let own_name = self.subject_of(from)?.ok()?;
        let own_subject = Subject::parse(&own_name).ok()?;
        Some(own_subject.qualify(reference.subject.as_ref()?))
    }

    /// Finds the Schema that a reference names. A missing `schemaRef` is an error. A missing `subject` gives None,
    /// because it may exist in the registry alone.
    fn referenced_schema(
        &self,
        from: &Resource,
        reference: &SchemaReference,
    ) -> Result<Option<&Rc<Resource>>, InputError> {
        let may_share_registry = |target: &&Rc<Resource>| self.share_settings(from, target) != Some(false);
        let Some(target) = &reference.schema_ref else {
            let Some(subject) = self.referenced_subject(from, reference) else { return Ok(None) };
            return Ok(self.of_subject(Kind::Schema, &subject).find(may_share_registry));
        };

        let reference = reference.name.clone();
        let schema = target.name.clone();
        match self.resources_named(Kind::Schema, from.key.sibling(&schema)).next() {
            Some(found) if may_share_registry(&found) => Ok(Some(found)),
            Some(_) => Err(InputError::OtherRegistry { reference, schema }),
            None => Err(InputError::SchemaNotFound { reference, schema }),
        }
    }
}

impl Snapshot {
    pub fn new(resource: Rc<Resource>, stored: Stored, references: Vec<NamedReference>) -> Snapshot {
        Snapshot { resource, stored, references, linked_form: OnceCell::new() }
    }

    pub fn parse(&self, reading: Reading, profile: &Profile) -> Result<Parsed, Unreadable> {
        formats::read(self.stored.schema_type, &self.stored.text, &borrowed(&self.references), reading, profile)
    }

    /// The canonical form of the text. None if that does not parse.
    pub fn canonical_form(&self) -> Option<Rc<CanonicalForm>> {
        let read = || parsed::canonical_form(self.stored.schema_type, &self.stored.text);
        // Only an inline text is cached on the resource: a ConfigMap's text depends on the catalog.
        let is_inline = self.resource.text_and_references().is_some_and(|body| body.spec.schema_from.is_none());
        if is_inline { self.resource.inline_form.get_or_init(read).clone() } else { read() }
    }

    /// Whether the texts differ only in formatting.
    pub fn has_same_text(&self, other: &Snapshot) -> bool {
        if self.stored.text == other.stored.text {
            return self.stored.schema_type == other.stored.schema_type;
        }
        let (Some(own), Some(others)) = (self.canonical_form(), other.canonical_form()) else { return false };
        if self.stored.schema_type != SchemaType::Protobuf {
            return own == others;
        }
        // The two spellings have one canonical form, but are two schemas to Confluent.
        let has_dotted_options = |text: &Snapshot| merged_spelling_of_dotted_options(&text.stored.text).is_some();
        let is_equal =
            if self.references.is_empty() { own == others } else { self.linked_form() == other.linked_form() };
        is_equal && has_dotted_options(self) == has_dotted_options(other)
    }

    /// Protobuf can spell an imported type in several ways, so this has its names resolved.
    fn linked_form(&self) -> &Option<Rc<CanonicalForm>> {
        self.linked_form.get_or_init(|| parsed::linked_form(&self.stored, &self.references))
    }

    pub fn has_same_references(&self, other: &Snapshot) -> bool {
        self.references.len() == other.references.len()
            && self
                .references
                .iter()
                .zip(&other.references)
                .all(|(a, b)| a.name == b.name && is_same_stored_schema(&a.stored, &b.stored))
    }
}

pub fn is_same_stored_schema(one: &Stored, other: &Stored) -> bool {
    let form = |stored: &Stored| parsed::canonical_form(stored.schema_type, &stored.text);
    one.schema_type == other.schema_type
        && (one.text == other.text || form(one).is_some_and(|own| Some(own) == form(other)))
}
