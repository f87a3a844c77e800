//! The checks that need neither a registry nor history: CRD validation, subjects, duplicates and access rules.

use std::rc::Rc;

use super::change::{Action, Change};
use crate::api::{Level, Reason};
use crate::codes;
use crate::compat::diff::listed;
use crate::reconcile::ObjectKey;
use crate::reconcile::bindings::access::{Denied, denial};
use crate::reconcile::bindings::floors::SettingsWrite;
use crate::reconcile::bindings::registries::{Access, may_override};
use crate::reconcile::bindings::subject_pattern::find_ambiguous;
use crate::repository::formats::validate::Validator;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role, TypedResource};
use crate::schema::{CanonicalForm, Subject};

/// Each of our resources with its result so far.
pub type CheckedResources = Vec<(Rc<Resource>, Change)>;

/// A reason to reject a resource.
struct Problem {
    reason: Reason,
    message: String,
    /// The JSON pointer of the field to show.
    field: &'static str,
}

pub fn check_resources(validator: &mut Validator, catalog: &Catalog, resources: &[Rc<Resource>]) -> CheckedResources {
    let ours = resources.iter().filter(|resource| resource.document.is_ours());
    ours.map(|resource| (resource.clone(), check_resource(validator, catalog, resource))).collect()
}

fn check_resource(validator: &mut Validator, catalog: &Catalog, resource: &Resource) -> Change {
    let document = &resource.document;
    let mut entry = empty_entry(catalog, resource);
    // "/spec/subject" becomes "spec.subject".
    let field = |pointer: &str| pointer[1..].replace('/', ".");
    if let Some(pointers) = newer_fields(validator, resource) {
        for pointer in pointers {
            let message = format!(
                "{}: unknown field, which this check ignores; if a newer release has it, upgrade schema-registrar",
                field(&pointer)
            );
            entry.warn(codes::ALREADY_INVALID, message, document.locate_field(&pointer));
        }
    } else {
        for (pointer, why) in validator.validate(&document.value) {
            let message = format!("{}: {why}", field(&pointer));
            entry.reject(Reason::InvalidResource, message, document.locate_field(&pointer));
        }
    }
    if entry.action == Action::Valid
        && let Some(problem) = first_problem(catalog, resource)
    {
        entry.reject(problem.reason, problem.message, document.locate_field(problem.field));
    }
    if let Some(why) = why_registry_is_missing(catalog, resource) {
        entry.warn(Reason::RegistryNotFound.as_str(), why, document.locate_field("/spec/registryRef"));
    }
    if let Some(why) = why_there_is_no_verdict(catalog, resource) {
        entry.reject(codes::NOT_CHECKED, why, document.locate_field("/spec/schema"));
        entry.action = Action::Unknown;
    }
    entry
}

/// The unknown fields of a resource that may be written for a newer release. None if it has another problem.
pub fn newer_fields(validator: &mut Validator, resource: &Resource) -> Option<Vec<String>> {
    if resource.source.may_be_newer { validator.only_unknown_fields(&resource.document.value) } else { None }
}

/// Finds a new `registryRef` that leads nowhere in a cluster with shared registries. It is only a warning, because
/// another repository may be about to create the registry resource.
fn why_registry_is_missing(catalog: &Catalog, resource: &Resource) -> Option<String> {
    let key = resource.registry_key().filter(|key| resource.source.deployed_registry.as_ref() != Some(key))?;
    if resource.is_outside_project() || catalog.registries_of(resource).next().is_some() {
        return None;
    }
    let shared = catalog.of_kind(Kind::ClusterSchemaRegistry).filter(|registry| registry.source.role == Role::Cluster);
    let values: Vec<_> =
        shared.map(|registry| format!("{{kind: ClusterSchemaRegistry, name: {}}}", registry.key.name)).collect();
    let missing = if key.is_cluster_scoped() {
        format!("ClusterSchemaRegistry {:?}", key.name)
    } else {
        format!("SchemaRegistry {:?} in namespace {:?}", key.name, key.namespace)
    };
    (!values.is_empty())
        .then(|| format!("the cluster has no {missing}; create it, or use registryRef: {}", listed(&values)))
}

/// Why a resource cannot be judged: its rules are unknown, or it cannot be derived reliably from its plain file.
fn why_there_is_no_verdict(catalog: &Catalog, resource: &Resource) -> Option<String> {
    // The bindings are the registry resources whose rules apply to this Schema.
    if resource.schema().is_some()
        && !resource.is_outside_project()
        && let Some(bindings) = catalog.bindings_of(resource)
        && let Err(unknown) = bindings.require_known()
    {
        return Some(unknown.to_string());
    }
    let problem = resource.source.problem.as_ref()?;
    let body = &resource.source.plain.as_ref()?.body;
    // A syntax error explains more, and is reported later.
    CanonicalForm::read(body.schema_type, &body.text).is_ok().then(|| problem.clone())
}

/// An entry without a result.
pub fn empty_entry(catalog: &Catalog, resource: &Resource) -> Change {
    let ObjectKey { namespace, name } = resource.key.clone();
    Change {
        kind: resource.kind.clone(),
        namespace,
        name,
        file: resource.document.file_name().to_owned(),
        subject: catalog.subject_of(resource).and_then(Result::ok),
        is_plain: resource.source.plain.is_some(),
        ..Change::default()
    }
}

/// Whether two resources certainly reach the same cluster. That is unknown for two unrendered overlays, for a schema
/// file that nothing declares (`Incidental`), and for a resource outside the checked paths (`Context`).
fn are_deployed_together(one: &Resource, other: &Resource) -> bool {
    let roles = [one, other].map(|resource| resource.source.role);
    let are_apart = roles == [Role::Manifest; 2] && one.source.overlay != other.source.overlay;
    !are_apart && !roles.contains(&Role::Incidental) && !roles.contains(&Role::Context)
}

fn first_problem(catalog: &Catalog, resource: &Resource) -> Option<Problem> {
    if let TypedResource::Invalid(why) = &resource.object {
        return Some(Problem { reason: Reason::InvalidResource, message: why.clone(), field: "/metadata" });
    }
    if let Some(duplicate) = duplicate_name(catalog, resource) {
        return Some(duplicate);
    }
    // The CRD cannot check this: a rule for every pattern would exceed the API server's limit on CEL's cost.
    if let Some(ambiguous) = resource.registry().and_then(|registry| find_ambiguous(registry.spec.access.as_ref()?)) {
        return Some(Problem {
            reason: Reason::InvalidResource,
            message: ambiguous.to_string(),
            field: "/spec/access",
        });
    }
    if let Some(shared) = catalog.bindings(resource).and_then(|bindings| bindings.shared_with_production())
        && catalog
            .of_kind(resource.kind.clone())
            .any(|other| other.key == shared.0 && are_deployed_together(resource, other))
    {
        let message = format!("this resource {shared}");
        return Some(Problem { reason: Reason::InvalidResource, message, field: "/spec/urls" });
    }
    let subject = match catalog.subject_of(resource)? {
        Ok(name) => Subject::parse(&name).map_err(|error| error.to_string()),
        Err(error) => Err(error.to_string()),
    };
    match subject {
        Ok(subject) => {
            subject_conflict(catalog, resource, &subject).or_else(|| access_denial(catalog, resource, &subject))
        }
        Err(message) => Some(Problem { reason: Reason::InvalidSubject, message, field: "/spec/subject" }),
    }
}

const TWO_CONFIGS: &str = "compatibilityPolicy in registrar.yaml gives this subject a second SubjectConfig; set it in \
    your own SubjectConfig instead, and move the key into a rule for the other files";

fn duplicate_name(catalog: &Catalog, resource: &Resource) -> Option<Problem> {
    let mut namesakes = catalog.resources_named(resource.kind.clone(), resource.key.clone());
    let other = namesakes.find(|other| other.id != resource.id && are_deployed_together(resource, other))?;
    let remedy = match resource.source.plain {
        _ if resource.is_derived_config() || other.is_derived_config() => TWO_CONFIGS,
        Some(_) => "exclude one of them in registrar.yaml, or add a rule with another subject",
        None => "remove one of them, or check each environment separately",
    };
    let message = format!("{} defines it too; {remedy}", other.document.locate_field("/metadata/name"));
    Some(Problem { reason: Reason::InvalidResource, message, field: "/metadata/name" })
}

fn subject_conflict(catalog: &Catalog, resource: &Resource, subject: &Subject) -> Option<Problem> {
    if resource.consumer().is_some() {
        return None;
    }
    let rival = catalog.of_subject(resource.kind.clone(), subject.as_str()).find(|other| {
        other.id != resource.id
            && are_deployed_together(resource, other)
            && catalog.reach_same_registry(resource, other) == Some(true)
    })?;
    let location = rival.document.locate_field("/metadata/name");
    let remedy =
        if resource.is_derived_config() || rival.is_derived_config() { TWO_CONFIGS } else { "remove one of them" };
    let message = format!("{location} claims subject {:?} too; {remedy}", subject.as_str());
    Some(Problem { reason: Reason::SubjectConflict, message, field: "/spec/subject" })
}

/// Whether the access rules would deny a resource the name `subject`.
pub fn is_subject_denied(catalog: &Catalog, resource: &Resource, subject: &str) -> bool {
    let access = Subject::parse(subject).ok().and_then(|subject| catalog.access_of(resource, &subject));
    !resource.is_outside_project() && matches!(access, Some(Access::Denied { why: Denied::Subject(..), .. }))
}

fn access_denial(catalog: &Catalog, resource: &Resource, subject: &Subject) -> Option<Problem> {
    // A plain file outside a project names no registry.
    if resource.is_outside_project() {
        return None;
    }
    let Access::Denied { by, why } = catalog.access_of(resource, subject)? else { return None };
    Some(Problem { reason: Reason::AccessDenied, message: denial(&by, resource.managed_kind()?, why), field: "/spec" })
}

/// Rejects a level or a group that the change adds or edits, if the access rules deny its write. `old` is the same
/// resource in the base. `is_live` says whether `entry` has the registry's level.
pub fn reject_denied_loosening(
    catalog: &Catalog,
    resource: &Resource,
    old: Option<&Resource>,
    is_live: bool,
    entry: &mut Change,
) {
    let in_registry = || entry.loosenings.first().map(|(_, change)| change.from).or(resource.level());
    let group =
        |resource: &Resource| resource.config()?.spec.compatibility_group.clone().filter(|name| !name.is_empty());
    let write = SettingsWrite {
        from: if is_live { in_registry() } else { old.and_then(Resource::level) },
        to: resource.level(),
        adds_group: group(resource).is_some() && group(resource) != old.and_then(group),
    };
    if (write.to == write.from && !write.adds_group)
        || entry.action == Action::Rejected
        || resource.is_outside_project()
    {
        return;
    }
    let Some(Ok(subject)) = entry.subject.as_deref().map(Subject::parse) else { return };
    let floors = catalog.floors_of(resource, &subject);
    if let Some(why) = floors.and_then(|floors| floors.denial(write, floors.global.or(Some(Level::Backward)))) {
        entry.reject(Reason::AccessDenied, why, resource.document.locate_field("/spec"));
    }
}

/// Whether the subject has a SubjectConfig that the Schema's override may not bypass.
pub fn overrides_foreign_level(catalog: &Catalog, schema: &Resource, subject: &str) -> bool {
    let Some(registry) = schema.registry_key() else { return false };
    let id = catalog.registry_id(schema);
    catalog
        .of_subject(Kind::SubjectConfig, subject)
        .filter(|config| catalog.reach_same_registry(schema, config) == Some(true))
        .any(|config| !may_override(&schema.key, &config.key, &registry, id.as_ref()))
}
