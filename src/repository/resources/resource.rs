//! One resource, and where it comes from. No IO.

use std::borrow::Cow;
use std::cell::OnceCell;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::atomic::{AtomicUsize, Ordering};

use k8s_openapi::api::core::v1::ConfigMap;
use serde::Deserialize;
use serde_json::json;

use super::flux;
use super::kind::Kind;
use crate::api::SchemaType;
use crate::api::{Level, ManagedKind, RegistryRef, Schema, SchemaConsumer, SchemaRegistry, SubjectConfig};
use crate::reconcile::bindings::registries::RegistryResource;
use crate::reconcile::common::object::ObjectKey;
use crate::reconcile::connection::registry_id::Address;
use crate::reconcile::guarded::decodable_part;
use crate::repository::formats::document::Document;
use crate::repository::formats::plain::PlainFile;
use crate::repository::formats::validate::{API_VERSION, remove_null_fields};
use crate::repository::formats::variables;
use crate::repository::project::AvroTypes;
use crate::repository::project::Project;
use crate::schema::CanonicalForm;

/// Identifies one resource of one revision. Names do not: a repository may declare one name several times.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct ResourceId(usize);

impl ResourceId {
    fn next() -> ResourceId {
        static COUNT: AtomicUsize = AtomicUsize::new(0);
        ResourceId(COUNT.fetch_add(1, Ordering::Relaxed))
    }
}

pub struct Resource {
    pub id: ResourceId,
    /// The canonical form of `spec.schema`, once it has been needed.
    pub inline_form: OnceCell<Option<Rc<CanonicalForm>>>,
    /// The manifest as untyped JSON, with its location.
    pub document: Document,
    pub key: ObjectKey,
    pub kind: Kind,
    /// The manifest, decoded.
    pub object: TypedResource,
    /// For a registry resource, even an invalid one: its fields that decode, and its address.
    connection: Option<Box<(SchemaRegistry, Address)>>,
    pub source: ResourceSource,
}

/// Where a resource comes from.
#[derive(Clone)]
pub struct ResourceSource {
    pub path: PathBuf,
    pub role: Role,
    /// The other files whose change may change the resource.
    pub inputs: Vec<PathBuf>,
    /// The directory of the kustomization or chart that has it, unless it has been rendered.
    pub overlay: Option<PathBuf>,
    /// The project that derives or generated it.
    pub project: Option<Rc<Project>>,
    /// The plain file that it is derived from.
    pub plain: Option<Rc<PlainFile>>,
    /// Why no reliable resource can be derived from the plain file.
    pub problem: Option<String>,
    /// Whether that problem is the size of its text, for which the API server would refuse it.
    pub is_too_large: bool,
    /// How to provide the Protobuf imports that it lacks, if they seem to mean files of the repository.
    pub import_remedy: Option<String>,
    /// Whether its compatibility level is a variable without a known value, such as Flux's `${LEVEL}`.
    pub has_unknown_level: bool,
    /// The JSON pointers of the fields that have such a variable.
    pub unfilled_fields: Vec<String>,
    /// A part of its text that does not survive Flux's substitution.
    pub damaged_by_flux: Option<String>,
    /// Whether it is a plain file whose subject is only its path, because no rule or template gives it one.
    pub has_default_subject: bool,
    pub usage: Usage,
    /// Whether it was found outside the checked paths, and may belong to another cluster. It can then only make the
    /// check stricter.
    pub may_not_apply: bool,
    /// Whether it may be written for a newer release, so that an unknown field is no error.
    pub may_be_newer: bool,
    /// The registry resource that it names in the cluster, if `--cluster` has found it there.
    pub deployed_registry: Option<ObjectKey>,
}

/// How a resource entered the check. The order matters: earlier roles join the main deployment set first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// A hand-written or rendered manifest.
    Manifest,
    /// A plain file below a project's `include`.
    Included,
    /// Like `Included`, but a nearer project owns it. It is used only for references and by `generate`.
    Shadowed,
    /// A resource that `--cluster` has read. It is context for the others, and is not reported.
    Cluster,
    /// Like `Cluster`, from a part of the repository that is not being checked.
    Context,
    /// A generated file that differs from what its sources generate.
    Generated,
    /// A plain file that no project includes.
    Loose,
    /// Like `Loose`, but next to resources. It may not be meant for a registry, so only a breaking change is an error.
    Incidental,
}

/// What a plain file is for. Every other resource is a `Subject`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Usage {
    /// A producer may write it.
    Subject,
    /// Nothing names its subject, but it needs one, because another file references it.
    Reference,
    /// Nothing names its subject, and it is only inlined in other files. It gets no new subject and no Schema.
    Part,
    /// A `Part` that has a generated manifest already, which is kept current.
    PartWithManifest,
}

pub enum TypedResource {
    Schema(Box<Schema>),
    Config(Box<SubjectConfig>),
    /// A consumer, with its text and references copied into a Schema so that they are resolved in the same way.
    Consumer(Box<SchemaConsumer>, Box<Schema>),
    Registry(Box<SchemaRegistry>),
    ConfigMap(Box<ConfigMap>),
    Namespace,
    /// A Flux Kustomization that enables force or patches our kinds. Other Kustomizations are not kept.
    FluxKustomization,
    Invalid(String),
}

impl ResourceSource {
    pub fn is_only_inlined(&self) -> bool {
        matches!(self.usage, Usage::Part | Usage::PartWithManifest)
    }

    /// Whether nobody has chosen or accepted its subject, so that `apply` would not create it.
    pub fn is_unnamed(&self) -> bool {
        self.has_default_subject && !self.project.as_ref().is_some_and(|project| project.accepts_default_subjects)
    }

    pub fn new(path: &Path, role: Role) -> ResourceSource {
        ResourceSource {
            path: path.to_owned(),
            role,
            inputs: Vec::new(),
            overlay: None,
            project: None,
            plain: None,
            problem: None,
            is_too_large: false,
            import_remedy: None,
            has_unknown_level: false,
            unfilled_fields: Vec::new(),
            damaged_by_flux: None,
            has_default_subject: false,
            usage: Usage::Subject,
            may_not_apply: false,
            may_be_newer: false,
            deployed_registry: None,
        }
    }
}

/// Deserializes a manifest of one of the kinds that [`Resource::of_manifest`] keeps.
fn decode(kind: &Kind, document: &Document) -> Result<TypedResource, serde_json::Error> {
    let value = &document.value;
    if !document.is_ours() {
        return match kind {
            Kind::ConfigMap => Deserialize::deserialize(value).map(TypedResource::ConfigMap),
            Kind::Other(name) if name == "Kustomization" => Ok(TypedResource::FluxKustomization),
            _ => Ok(TypedResource::Namespace),
        };
    }
    if document.text("/apiVersion") != API_VERSION {
        return Ok(TypedResource::Invalid(format!("apiVersion must be {API_VERSION}")));
    }

    match kind {
        Kind::Schema => Deserialize::deserialize(value).map(TypedResource::Schema),
        Kind::SchemaConsumer => {
            let consumer = Deserialize::deserialize(value)?;
            let reader = Deserialize::deserialize(json!({"metadata": {}, "spec": value["spec"]}))?;
            Ok(TypedResource::Consumer(consumer, reader))
        }
        Kind::SubjectConfig => Deserialize::deserialize(value).map(TypedResource::Config),
        _ => Deserialize::deserialize(value).map(TypedResource::Registry),
    }
}

impl Resource {
    /// The resource for a manifest. None for a kind that does not affect schemas.
    pub fn of_manifest(mut document: Document, path: &Path) -> Option<Rc<Resource>> {
        let is_context = matches!(document.text("/kind"), "ConfigMap" | "Namespace");
        if !(document.is_ours() || is_context || flux::forces_all(&document) || flux::patches_our_resources(&document))
        {
            return None;
        }
        let unfilled_fields =
            if document.is_ours() || is_context { variables::remove_unfilled(&mut document.value) } else { Vec::new() };
        let has_unknown_level = unfilled_fields.iter().any(|pointer| variables::is_level(pointer));
        Some(Resource::new(
            document,
            ResourceSource { has_unknown_level, unfilled_fields, ..ResourceSource::new(path, Role::Manifest) },
        ))
    }

    /// Stands for a registry resource that the files do not have. The command's flags replace its URL.
    pub fn placeholder_registry(key: &ObjectKey, project: &Project) -> Rc<Resource> {
        let mut spec = json!({"urls": ["http://registry"]});
        let kind = Kind::of_registry(key);
        if key.is_cluster_scoped() {
            spec["access"] = json!([{"namespaceSelector": {}}]);
        }
        let metadata = json!({"name": key.name, "namespace": Some(&key.namespace).filter(|name| !name.is_empty())});
        let value = json!({"apiVersion": API_VERSION, "kind": kind.as_str(), "metadata": metadata, "spec": spec});
        let name = crate::repository::paths::display(&project.file);
        Resource::new(Document::without_file(value, name), ResourceSource::new(&project.file, Role::Manifest))
    }

    pub fn new(mut document: Document, source: ResourceSource) -> Rc<Resource> {
        let kind = Kind::named(document.text("/kind"));
        let namespace = match (&kind, document.text("/metadata/namespace")) {
            (Kind::ClusterSchemaRegistry | Kind::Namespace, _) => "",
            (_, "") => "default",
            (_, namespace) => namespace,
        };
        let key = ObjectKey { namespace: namespace.to_owned(), name: document.text("/metadata/name").to_owned() };
        remove_null_fields(&mut document.value);

        let object = decode(&kind, &document);
        let registry = match &object {
            Ok(TypedResource::Registry(registry)) => Some((**registry).clone()),
            Err(_) if kind.is_registry() => decodable_part(&document.value),
            _ => None,
        };
        let connection = registry.map(|registry| {
            let address = Address::recorded(&registry);
            Box::new((registry, address))
        });
        Rc::new(Resource {
            connection,
            id: ResourceId::next(),
            inline_form: OnceCell::new(),
            object: object.unwrap_or_else(|error| TypedResource::Invalid(error.to_string())),
            document,
            key,
            kind,
            source,
        })
    }

    /// Whether it may be missing from the cluster of `other`: it is marked `may_not_apply`, or no kustomization or
    /// chart lists it while one lists `other`.
    pub fn may_not_be_deployed_with(&self, other: &Resource) -> bool {
        let is_unlisted = self.source.role == Role::Manifest && self.source.overlay.is_none();
        self.source.may_not_apply || (is_unlisted && other.source.overlay.is_some())
    }

    /// Whether it is a valid registry resource that is certainly deployed together with `user`.
    pub fn certainly_binds(&self, user: &Resource) -> bool {
        let is_in_other_overlay = self.source.overlay.is_some() && self.source.overlay != user.source.overlay;
        self.registry().is_some() && !self.may_not_be_deployed_with(user) && !is_in_other_overlay
    }

    /// Whether it is a plain file that no project includes.
    pub fn is_outside_project(&self) -> bool {
        matches!(self.source.role, Role::Loose | Role::Incidental)
    }

    /// Whether it is an Avro file with references although its project inlines types, as the events of a union are.
    pub fn keeps_references_despite_inlining(&self) -> bool {
        let inlines = self.source.project.as_ref().is_some_and(|project| project.avro_types == Some(AvroTypes::Inline));
        let has_references =
            |schema: &Schema| schema.spec.schema_type == SchemaType::Avro && !schema.spec.references.is_empty();
        inlines && self.source.plain.is_some() && self.schema().is_some_and(has_references)
    }

    /// Returns a key that is equal for resources that are deployed together, whose names and subjects must differ. The
    /// path is their project file, output directory or overlay, and empty if they have none.
    pub fn deployment_group(&self) -> (Role, &Path) {
        let project = self.source.project.as_ref().map_or(Path::new(""), |project| &project.file);
        match self.source.role {
            Role::Included | Role::Shadowed => (Role::Included, project),
            Role::Generated => (Role::Generated, crate::repository::paths::parent(&self.source.path)),
            Role::Loose | Role::Incidental => (Role::Loose, project),
            Role::Manifest | Role::Cluster | Role::Context => {
                (Role::Manifest, self.source.overlay.as_deref().unwrap_or(Path::new("")))
            }
        }
    }

    /// The name of the file that `generate` writes for it. No object's name has an underscore, so two never collide.
    pub fn generated_file_name(&self) -> String {
        match (self.consumer(), self.document.text("/metadata/namespace")) {
            (None, _) if self.kind == Kind::SubjectConfig => format!("config_{}.yaml", self.key.name),
            (None, _) => format!("{}.yaml", self.key.name),
            (Some(_), "") => format!("consumer_{}.yaml", self.key.name),
            (Some(_), namespace) => format!("consumer_{namespace}_{}.yaml", self.key.name),
        }
    }

    /// The names that its generated file may have. A consumer's file lacks the namespace if `generate` ran without one.
    pub fn generated_file_names(&self) -> impl Iterator<Item = String> {
        let without_namespace = self.consumer().map(|_| format!("consumer_{}.yaml", self.key.name));
        [self.generated_file_name()].into_iter().chain(without_namespace)
    }

    /// Whether it is the SubjectConfig that `compatibilityPolicy` in registrar.yaml stands for.
    pub fn is_derived_config(&self) -> bool {
        self.kind == Kind::SubjectConfig && self.source.project.is_some()
    }

    /// Whether it is checked and listed in the command's output, as opposed to being loaded only for other resources.
    pub fn is_reported(&self) -> bool {
        self.document.is_ours() && !matches!(self.source.role, Role::Shadowed | Role::Cluster | Role::Context)
    }

    /// Its kind, if it is one that names a subject.
    pub fn managed_kind(&self) -> Option<ManagedKind> {
        match self.object {
            TypedResource::Schema(_) => Some(ManagedKind::Schema),
            TypedResource::Config(_) => Some(ManagedKind::SubjectConfig),
            TypedResource::Consumer(..) => Some(ManagedKind::SchemaConsumer),
            _ => None,
        }
    }

    pub fn schema(&self) -> Option<&Schema> {
        if let TypedResource::Schema(schema) = &self.object { Some(schema) } else { None }
    }

    pub fn config(&self) -> Option<&SubjectConfig> {
        if let TypedResource::Config(config) = &self.object { Some(config) } else { None }
    }

    /// The `spec.compatibility` of a Schema or a SubjectConfig.
    pub fn level(&self) -> Option<Level> {
        match &self.object {
            TypedResource::Schema(schema) => schema.spec.compatibility,
            TypedResource::Config(config) => config.spec.compatibility,
            _ => None,
        }
    }

    pub fn registry(&self) -> Option<&SchemaRegistry> {
        if let TypedResource::Registry(registry) = &self.object { Some(registry) } else { None }
    }

    /// Returns a registry resource in the form that the operator's access rules take. Unlike [`Self::registry`], it
    /// includes an invalid one.
    pub fn as_registry_resource(&self) -> Option<RegistryResource<'_>> {
        let (object, address) = self.connection.as_deref()?;
        let is_complete = self.registry().is_some();
        Some(RegistryResource { key: self.key.clone(), object, address: Cow::Borrowed(address), is_complete })
    }

    /// Whether [`Self::as_registry_resource`] of this resource returned `registry`. Names are not unique in a repository.
    pub fn is_origin_of(&self, registry: &RegistryResource<'_>) -> bool {
        self.connection.as_deref().is_some_and(|(object, _)| std::ptr::eq(object, registry.object))
    }

    /// Whether it is a registry resource whose rules or global settings may also apply to the users of other ones.
    pub fn may_bind_others(&self) -> bool {
        let Some((registry, _)) = self.connection.as_deref() else { return false };
        let has_settings = registry.spec.global.is_some() || !registry.spec.levels.is_empty();
        self.key.is_cluster_scoped() || has_settings || self.source.has_unknown_level
    }

    pub fn consumer(&self) -> Option<&SchemaConsumer> {
        if let TypedResource::Consumer(consumer, _) = &self.object { Some(consumer) } else { None }
    }

    /// The text and the references of a Schema or a SchemaConsumer.
    pub fn text_and_references(&self) -> Option<&Schema> {
        if let TypedResource::Schema(body) | TypedResource::Consumer(_, body) = &self.object {
            Some(body)
        } else {
            None
        }
    }

    /// The key of the registry resource of a Schema, SubjectConfig or SchemaConsumer.
    pub fn registry_key(&self) -> Option<ObjectKey> {
        let reference: &RegistryRef = self
            .text_and_references()
            .map(|body| &body.spec.registry_ref)
            .or(self.config().map(|config| &config.spec.registry_ref))?;
        Some(self.key.registry(reference))
    }
}
