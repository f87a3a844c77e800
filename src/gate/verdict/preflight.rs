//! The checks that need neither a registry nor history: CRD validation, subjects, duplicates and access rules.

use std::rc::Rc;

use crate::api::Reason;
use crate::gate::report::{Action, Entry};
use crate::reconcile::bindings::access::{self, Denied};
use crate::reconcile::common::naming::context_of;
use crate::reconcile::common::object::ObjectKey;
use crate::reconcile::index::authorize::{Managed as _, denial};
use crate::reconcile::schema::overrides::may_bypass;
use crate::repository::codes;
use crate::repository::formats::plain::PlainFile;
use crate::repository::formats::validate::Validator;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::{Object, Resource, Role};
use crate::schema::{CanonicalForm, Subject};

/// Each of our resources with its result so far.
pub type CheckedResources = Vec<(Rc<Resource>, Entry)>;

pub fn check_resources(validator: &mut Validator, catalog: &Catalog, resources: &[Rc<Resource>]) -> CheckedResources {
    let one = |resource: &Rc<Resource>| {
        let (document, mut entry) = (&resource.document, empty_entry(catalog, resource));
        for (pointer, why) in validator.validate(&document.value) {
            entry.reject(
                Reason::InvalidResource,
                format!("{}: {why}", pointer[1..].replace('/', ".")),
                document.locate_field(&pointer),
            );
        }
        if entry.action == Action::Valid
            && let Some((reason, why, pointer)) = first_problem(catalog, resource)
        {
            entry.reject(reason, why, document.locate_field(pointer));
        }
        // A syntax error explains more, and is reported later.
        let parses = |plain: &&Rc<PlainFile>| CanonicalForm::read(plain.body.schema_type, &plain.body.text).is_ok();
        if let Some(why) =
            resource.source.problem.as_ref().filter(|_| resource.source.plain.iter().any(|plain| parses(&plain)))
        {
            entry.reject(codes::NOT_CHECKED, why, document.locate_field("/spec/schema"));
            entry.action = Action::Unknown;
        }
        (resource.clone(), entry)
    };
    resources.iter().filter(|resource| resource.document.is_ours()).map(one).collect()
}

/// An entry without a result.
pub fn empty_entry(catalog: &Catalog, resource: &Resource) -> Entry {
    let (ObjectKey { namespace, name }, subject) =
        (resource.key.clone(), catalog.subject_of(resource).and_then(Result::ok));
    let (kind, file, is_plain) =
        (resource.kind.clone(), resource.document.file_name().to_owned(), resource.source.plain.is_some());
    Entry { kind, namespace, name, file, subject, is_plain, ..Entry::default() }
}

/// Only rendering shows whether the manifests of two overlays meet.
fn are_deployed_together(one: &Resource, other: &Resource) -> bool {
    let roles = [one, other].map(|resource| resource.source.role);
    let are_apart = roles == [Role::Manifest; 2] && one.source.overlay != other.source.overlay;
    !are_apart && !roles.contains(&Role::Incidental) && !roles.contains(&Role::Context)
}

fn first_problem(catalog: &Catalog, resource: &Rc<Resource>) -> Option<(Reason, String, &'static str)> {
    if let Object::Invalid(why) = &resource.object {
        return Some((Reason::InvalidResource, why.clone(), "/metadata"));
    }
    let is_other = |other: &&Rc<Resource>| other.id != resource.id && are_deployed_together(resource, other);
    if let Some(other) = catalog.resources_named(&resource.kind, resource.key.clone()).find(is_other) {
        let remedy = match resource.source.plain {
            Some(_) => "exclude one of them in registrar.yaml, or add a rule with another subject",
            None => "remove one of them, or check each environment separately",
        };
        let why = format!("{} defines it too; {remedy}", other.document.locate_field("/metadata/name"));
        return Some((Reason::InvalidResource, why, "/metadata/name"));
    }
    let subject = match catalog
        .subject_of(resource)?
        .map_err(|error| error.to_string())
        .and_then(|name| Subject::parse(&name).map_err(|error| error.to_string()))
    {
        Ok(subject) => subject,
        Err(why) => return Some((Reason::InvalidSubject, why, "/spec/subject")),
    };
    if let Some(other) = catalog
        .of_subject(&resource.kind, subject.as_str())
        .filter(|other| is_other(other) && resource.consumer().is_none())
        .find(|other| catalog.share_registry(resource, other) == Some(true))
    {
        let why = format!(
            "{} claims subject {:?} too; remove one of them",
            other.document.locate_field("/metadata/name"),
            subject.as_str()
        );
        return Some((Reason::SubjectConflict, why, "/spec/subject"));
    }
    Some((Reason::AccessDenied, access_denial(catalog, resource, &subject)?, "/spec"))
}

/// The operator denies an override of another namespace's SubjectConfig, unless a ClusterSchemaRegistry governs the registry.
pub fn overrides_foreign_level(catalog: &Catalog, resource: &Resource, subject: &str) -> bool {
    let Some(registry) = resource.registry_key() else { return false };
    let is_governed = catalog.of_kind("ClusterSchemaRegistry").next().is_some();
    let mut configs = catalog
        .of_subject("SubjectConfig", subject)
        .filter(|config| catalog.share_registry(resource, config) == Some(true))
        .peekable();
    configs.peek().is_some() && !configs.any(|config| may_bypass(&resource.key, &config.key, &registry, is_governed))
}

/// The error if access rules deny a resource. Needs the registry resource and, if that has rules, the Namespace.
fn access_denial(catalog: &Catalog, resource: &Resource, subject: &Subject) -> Option<String> {
    let (spec, name, registry) =
        (&catalog.registry_of(resource)?.spec, &resource.key.namespace, resource.registry_key()?);
    if registry.is_cluster_scoped() && spec.access.as_ref().is_none_or(Vec::is_empty) {
        return Some(denial(&registry, Default::default(), Denied::Namespace));
    }
    let labels = catalog.namespace_labels(name)?;
    let request =
        resource.schema().map(|schema| schema.request(subject)).or_else(|| Some(resource.config()?.request(subject)));
    // A consumer only needs its namespace to be admitted.
    let mut request = request.unwrap_or_default();
    request.subjects.extend(resource.consumer().is_none().then(|| subject.to_string()));
    let denied = access::check(spec.access.as_ref()?, context_of(spec), &labels, &request).err()?;
    Some(denial(&registry, request.kind, denied))
}

/// The error for an edit that the API server or the operator rejects because it would move the resource.
pub fn immutable_change(
    (catalog, resource): (&Catalog, &Resource),
    (base, old): (&Catalog, &Resource),
) -> Option<String> {
    if resource.consumer().is_some() {
        return None;
    }
    let (from, to) = (base.subject_of(old)?.ok()?, catalog.subject_of(resource)?.ok()?);
    let naming = |side: &Resource| side.document.value["spec"]["subjectNaming"].is_object();
    let is_moved = from != to || old.registry_key() != resource.registry_key() || naming(old) != naming(resource);
    is_moved.then(|| {
        format!(
            "the subject ({from:?}) and registryRef are immutable; restore them, or create a resource with another name"
        )
    })
}
