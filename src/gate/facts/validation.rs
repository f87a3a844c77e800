//! The checks that need neither a registry nor history: the CRD's rules, subjects, duplicates and access rules.

use std::rc::Rc;

use super::immutable;
use super::immutable::Edit;
use crate::api::{Level, Reason};
use crate::compat::diff::listed;
use crate::findings::{Phrase, Sentence, sentence};
use crate::reconcile::interface::{Access, Denied, SettingsWrite, denial, find_ambiguous};
use crate::repository::formats::validate::Validator;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role, TypedResource, Usage};
use crate::schema::{CanonicalForm, Subject};

pub enum Problem {
    /// The JSON pointer of an unknown field that a newer release may have.
    NewerField(String),
    /// The API server would refuse the field at this pointer.
    Field { pointer: String, why: String },
    /// The API server or the operator would refuse the resource. `field` is a JSON pointer.
    Invalid { reason: Reason, message: Sentence, field: &'static str },
    /// A new `registryRef` leads nowhere.
    MissingRegistry(String),
    /// Its rules are unknown, or it cannot be derived reliably from its plain file.
    Unverifiable(String),
    /// Only the resource's status could show whether the API server accepts the edit of its `registryRef`.
    UncertainEdit(String),
    /// The edit of an immutable field.
    RefusedEdit(String),
    /// Its `schemaRef` names a Schema that `generate` does not write, because it is only inlined.
    ReferenceToPart(Rc<Resource>),
}

impl Problem {
    pub fn is_harmless(&self) -> bool {
        matches!(self, Problem::NewerField(_) | Problem::MissingRegistry(_) | Problem::UncertainEdit(_))
    }
}

pub(super) fn problems_of(
    validator: &mut Validator,
    catalog: &Catalog,
    resource: &Resource,
    is_for_operator: bool,
) -> Vec<Problem> {
    let mut problems: Vec<_> = match newer_fields(validator, resource) {
        Some(pointers) => pointers.into_iter().map(Problem::NewerField).collect(),
        None => {
            let refused = validator.validate(&resource.document.value);
            refused.into_iter().map(|(pointer, why)| Problem::Field { pointer, why }).collect()
        }
    };
    if problems.iter().all(Problem::is_harmless) {
        problems.extend(first_problem(catalog, resource));
    }
    problems.extend(why_registry_is_missing(catalog, resource).map(Problem::MissingRegistry));
    problems.extend(why_there_is_no_verdict(catalog, resource).map(Problem::Unverifiable));
    if is_for_operator && resource.source.role == Role::Manifest {
        problems.extend(references_to_parts(catalog, resource));
    }
    problems
}

fn references_to_parts(catalog: &Catalog, resource: &Resource) -> Vec<Problem> {
    let references = resource.text_and_references().into_iter().flat_map(|body| &body.spec.references);
    let parts = references.filter_map(|reference| {
        let key = resource.key.sibling(&reference.schema_ref.as_ref()?.name);
        catalog.resources_named(Kind::Schema, key).find(|schema| schema.source.usage == Usage::Part)
    });
    parts.cloned().map(Problem::ReferenceToPart).collect()
}

/// The problem with an edit of the subject or the `registryRef`. Each side is a resource with its catalog.
pub fn problem_of_edit(
    new: (&Catalog, &Resource),
    old: (&Catalog, &Resource),
    past: Option<&SchemaPast>,
) -> Option<Problem> {
    // Git history may show that the Schema had this subject before the base's edit, which the API server refused.
    let restores_subject = || {
        let latest = past.filter(|past| past.predecessors.is_empty()).and_then(SchemaPast::latest);
        latest.is_some_and(|latest| {
            let PlacedSchema { catalog, resource, .. } = &latest.placed;
            resource.key == new.1.key && matches!(immutable::judge(new, (catalog, resource)), Edit::Accepted)
        })
    };
    match immutable::judge(new, old) {
        Edit::Accepted => None,
        _ if restores_subject() => None,
        Edit::Rejected(why) => Some(Problem::RefusedEdit(why)),
        Edit::Uncertain(why) => Some(Problem::UncertainEdit(why)),
    }
}

/// Why the access rules deny a level or a group that the change adds or edits. `old` is the same resource before the
/// change, and `level_in_force` the level that it replaces.
pub fn denied_setting(
    catalog: &Catalog,
    resource: &Resource,
    old: Option<&Resource>,
    level_in_force: Option<Level>,
) -> Option<String> {
    let group =
        |resource: &Resource| resource.config()?.spec.compatibility_group.clone().filter(|name| !name.is_empty());
    let write = SettingsWrite {
        from: level_in_force,
        to: resource.level(),
        adds_group: group(resource).is_some() && group(resource) != old.and_then(group),
    };
    let has_setting = resource.level().is_some() || resource.config().is_some();
    if !has_setting || (write.to == write.from && !write.adds_group) || resource.is_outside_project() {
        return None;
    }
    let floors = catalog.floors_of(resource, &Subject::parse(&catalog.subject_of(resource)?.ok()?).ok()?)?;
    floors.denial(write, floors.global.or(Some(Level::Backward)))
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
    let problem = resource.source.problem.as_ref().filter(|_| !resource.source.is_too_large)?;
    let body = &resource.source.plain.as_ref()?.body;
    // A syntax error explains more, and is reported later.
    CanonicalForm::read(body.schema_type, &body.text).is_ok().then(|| problem.clone())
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
        return Some(Problem::Invalid {
            reason: Reason::InvalidResource,
            message: why.to_sentence(),
            field: "/metadata",
        });
    }
    if let Some(why) = resource.source.problem.as_ref().filter(|_| resource.source.is_too_large) {
        let message = why.to_sentence();
        return Some(Problem::Invalid { reason: Reason::InvalidResource, message, field: "/spec/schema" });
    }
    if let Some(duplicate) = duplicate_name(catalog, resource) {
        return Some(duplicate);
    }
    // The CRD cannot check this: a rule for every pattern would exceed the API server's limit on CEL's cost.
    if let Some(ambiguous) = resource.registry().and_then(|registry| find_ambiguous(registry.spec.access.as_ref()?)) {
        return Some(Problem::Invalid {
            reason: Reason::InvalidResource,
            message: ambiguous.to_sentence(),
            field: "/spec/access",
        });
    }
    if let Some(shared) = catalog.bindings(resource).and_then(|bindings| bindings.shared_with_production())
        && catalog
            .of_kind(resource.kind.clone())
            .any(|other| other.key == shared.0 && are_deployed_together(resource, other))
    {
        let message = sentence!("this resource {shared}");
        return Some(Problem::Invalid { reason: Reason::InvalidResource, message, field: "/spec/urls" });
    }
    let subject = match catalog.subject_of(resource)? {
        Ok(name) => Subject::parse(&name).map_err(|error| error.to_sentence()),
        Err(error) => Err(error.message()),
    };
    match subject {
        Ok(subject) => {
            subject_conflict(catalog, resource, &subject).or_else(|| access_denial(catalog, resource, &subject))
        }
        Err(message) => Some(Problem::Invalid { reason: Reason::InvalidSubject, message, field: "/spec/subject" }),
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
    let message = sentence!("{} defines it too; {remedy}", other.document.locate_field("/metadata/name"));
    Some(Problem::Invalid { reason: Reason::InvalidResource, message, field: "/metadata/name" })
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
    let message = format!("{location} claims subject {:?} too; {remedy}", subject.as_str()).into();
    Some(Problem::Invalid { reason: Reason::SubjectConflict, message, field: "/spec/subject" })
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
    Some(Problem::Invalid {
        reason: Reason::AccessDenied,
        message: denial(&by, resource.managed_kind()?, why),
        field: "/spec",
    })
}
