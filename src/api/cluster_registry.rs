//! `ClusterSchemaRegistry`: a `SchemaRegistry` without a namespace. The rest of the operator treats it as one.

use std::borrow::Cow;

use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::{
    CustomResourceDefinition, JSONSchemaProps, JSONSchemaPropsOrArray,
};
use kube::core::{ClusterResourceScope, ObjectMeta};
use kube::{CustomResourceExt, Resource};
use serde::Deserialize;

use super::schema_registry::{NO_OPERATOR_TOKEN, SchemaRegistry};

const KIND: &str = "ClusterSchemaRegistry";
const PLURAL: &str = "clusterschemaregistries";

#[derive(Clone, Debug, Deserialize)]
#[serde(transparent)]
pub(crate) struct ClusterSchemaRegistry(pub SchemaRegistry);

impl Resource for ClusterSchemaRegistry {
    type DynamicType = ();
    type Scope = ClusterResourceScope;

    fn kind(_: &()) -> Cow<'_, str> {
        KIND.into()
    }

    fn group(_: &()) -> Cow<'_, str> {
        SchemaRegistry::group(&())
    }

    fn version(_: &()) -> Cow<'_, str> {
        SchemaRegistry::version(&())
    }

    fn plural(_: &()) -> Cow<'_, str> {
        PLURAL.into()
    }

    fn meta(&self) -> &ObjectMeta {
        &self.0.metadata
    }

    fn meta_mut(&mut self) -> &mut ObjectMeta {
        &mut self.0.metadata
    }
}

pub(super) fn crd() -> CustomResourceDefinition {
    let mut crd = SchemaRegistry::crd();
    crd.metadata.name = Some(format!("{PLURAL}.{}", crd.spec.group));
    crd.spec.scope = "Cluster".into();
    let names = &mut crd.spec.names;
    (names.kind, names.plural, names.singular) = (KIND.into(), PLURAL.into(), Some(KIND.to_lowercase()));
    names.short_names = Some(vec!["rcregistry".into()]);
    for root in crd.spec.versions.iter_mut().filter_map(|version| version.schema.as_mut()?.open_api_v3_schema.as_mut())
    {
        let description = "A connection to one Kafka schema registry, shared by the namespaces in spec.access. \
                           Its Secrets are in the operator's namespace.";
        (root.title, root.description) = (Some(KIND.into()), Some(description.into()));
        let Some(spec) = root.properties.as_mut().and_then(|properties| properties.get_mut("spec")) else { continue };
        spec.description = Some(description.into());
        describe_references(spec);
        if let Some(rules) = &mut spec.x_kubernetes_validations {
            rules.retain(|rule| rule.rule != NO_OPERATOR_TOKEN);
        }
    }
    crd
}

/// Says where the referenced Secrets and ConfigMaps are, because this kind has no namespace.
fn describe_references(field: &mut JSONSchemaProps) {
    if let Some(description) = &mut field.description {
        *description = description.replace("the namespace of this resource", "the operator's namespace");
    }
    if let Some(properties) = &mut field.properties {
        properties.values_mut().for_each(describe_references);
    }
    if let Some(JSONSchemaPropsOrArray::Schema(item)) = &mut field.items {
        describe_references(item);
    }
}
