//! Turns the resources into the input of the operator's dry run. No IO.

use std::collections::BTreeMap;
use std::rc::Rc;

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;

use crate::api::{
    ImplementationChoice, Management, Schema, SchemaConsumer, SchemaRegistry, SchemaRegistrySpec, SubjectConfig,
};
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::Manifests;
use crate::reconcile::{ObjectKey, key_of};
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role, TypedResource};

/// The valid resources, with the registry resources that bind them.
pub fn valid_manifests(catalog: &Catalog, resources: &[ResourceFacts<'_>], remote: &RegistryConnection) -> Manifests {
    let valid = resources.iter().filter(|facts| facts.is_valid()).map(|facts| &facts.resource);
    let of_other_kinds = catalog.resources.iter().filter(|resource| !resource.document.is_ours());
    let mut all = Manifests { repository_levels: remote.levels.clone(), ..Manifests::default() };
    let mut used_registries = BTreeMap::new();
    for resource in valid.filter(|resource| !is_plain_copy(catalog, resource)).chain(of_other_kinds) {
        // Drop the annotations, so that a paused resource is checked as if it were resumed.
        let metadata = object_metadata(&resource.key);
        match &resource.object {
            TypedResource::Schema(schema) => all.schemas.push(Schema { metadata, ..*schema.clone() }),
            TypedResource::Config(config) => all.configs.push(SubjectConfig { metadata, ..*config.clone() }),
            TypedResource::Consumer(..) => all.consumers.extend(effective_consumer(catalog, resource)),
            TypedResource::ConfigMap(config_map) => all.config_maps.push(ConfigMap { metadata, ..*config_map.clone() }),
            _ => {}
        }
        if let Some(key) = resource.registry_key() {
            used_registries.insert(key, resource);
        }
    }

    // The registry spec that was built from `--registry` and the related flags.
    let flags = &remote.session.connection.resource.spec;
    let mut other_binding_registries = BTreeMap::new();
    for (key, user) in &used_registries {
        let spec = catalog.registry_of(user).map_or(flags, |registry| &registry.spec);
        all.registries.push(connected_by_flags(key, spec, flags));

        let others = catalog.registries_of(user).flat_map(|registry| catalog.registries_binding(registry));
        for other in
            others.filter(|other| !other.may_not_be_deployed_with(user) && !used_registries.contains_key(&other.key))
        {
            let Some(registry) = other.registry() else { continue };
            let mut spec = registry.spec.clone();
            // Plan with its global settings only if it will certainly write them. Otherwise the registry's current ones
            // count.
            if !other.certainly_binds(user) || spec.management != Management::Full {
                spec.global = None;
                spec.levels.clear();
            }
            other_binding_registries.insert(&other.key, connected_by_flags(&other.key, &spec, flags));
        }
    }
    all.registries.extend(other_binding_registries.into_values());
    all
}

/// Adds a registry resource even if nothing uses it.
pub fn add_registry(
    all: &mut Vec<SchemaRegistry>,
    key: &ObjectKey,
    spec: &SchemaRegistrySpec,
    remote: &RegistryConnection,
) {
    if all.iter().all(|registry| key_of(registry) != *key) {
        all.push(connected_by_flags(key, spec, &remote.session.connection.resource.spec));
    }
}

/// Whether a plain file lies beside a Schema of the same subject, with which it would only conflict.
fn is_plain_copy(catalog: &Catalog, resource: &Resource) -> bool {
    resource.source.role == Role::Incidental
        && catalog.of_subject(Kind::Schema, resource.document.text("/spec/subject")).count() > 1
}

/// A consumer with the enforcement that the access rules allow it. None if it has nothing to do with the input.
fn effective_consumer(catalog: &Catalog, resource: &Rc<Resource>) -> Option<SchemaConsumer> {
    let subject_schema = producer_schema(catalog, resource).map(|schema| &**schema);
    if subject_schema.is_none() && !resource.is_reported() {
        return None;
    }
    // The dry run reports an invalid subject.
    let subject = catalog.subject_of(resource)?.unwrap_or_default();
    let mut consumer = SchemaConsumer { metadata: object_metadata(&resource.key), ..resource.consumer()?.clone() };
    let effective = catalog.with_effective_enforcement(resource, subject_schema, &subject)?.enforcement;
    if effective != consumer.spec.enforcement() {
        consumer.spec.enforcement = Some(effective);
    }
    Some(consumer)
}

/// A registry resource that behaves as declared, but has the URL and the credentials of the command's flags.
fn connected_by_flags(key: &ObjectKey, declared: &SchemaRegistrySpec, flags: &SchemaRegistrySpec) -> SchemaRegistry {
    let SchemaRegistrySpec { global, levels, context, role, verdict, management, .. } = declared.clone();
    let mut implementation = declared.implementation;
    let mut headers = declared.headers.clone();
    // Keep the headers with a literal value, unless a flag sets the same one.
    headers.retain(|header| {
        header.value.is_some() && !flags.headers.iter().any(|own| own.name.eq_ignore_ascii_case(&header.name))
    });
    headers.extend(flags.headers.clone());
    if flags.implementation != ImplementationChoice::Auto {
        implementation = flags.implementation;
    }
    let spec = SchemaRegistrySpec {
        global,
        levels,
        context,
        role,
        verdict,
        implementation,
        headers,
        management,
        disposable: declared.disposable,
        reset_removed_settings: declared.reset_removed_settings,
        ..flags.clone()
    };
    SchemaRegistry { metadata: object_metadata(key), spec, status: None }
}

/// The Schema of a consumer's subject.
pub fn producer_schema<'a>(catalog: &'a Catalog, consumer: &Rc<Resource>) -> Option<&'a Rc<Resource>> {
    let subject = catalog.subject_of(consumer)?.ok()?;
    catalog.of_subject(Kind::Schema, &subject).find(|schema| catalog.is_consumer_of(consumer, schema, &subject))
}

fn object_metadata(key: &ObjectKey) -> ObjectMeta {
    ObjectMeta { namespace: Some(key.namespace.clone()), name: Some(key.name.clone()), ..ObjectMeta::default() }
}
