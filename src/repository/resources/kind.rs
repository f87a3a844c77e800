//! The kinds of resources that the commands tell apart.

use std::fmt;

use crate::reconcile::ObjectKey;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Kind {
    #[default]
    Schema,
    SubjectConfig,
    SchemaConsumer,
    SchemaRegistry,
    ClusterSchemaRegistry,
    ConfigMap,
    Namespace,
    /// Such as Flux's Kustomization, or a misspelt kind of ours.
    Other(String),
}

impl Kind {
    pub fn named(name: &str) -> Kind {
        match name {
            "Schema" => Kind::Schema,
            "SubjectConfig" => Kind::SubjectConfig,
            "SchemaConsumer" => Kind::SchemaConsumer,
            "SchemaRegistry" => Kind::SchemaRegistry,
            "ClusterSchemaRegistry" => Kind::ClusterSchemaRegistry,
            "ConfigMap" => Kind::ConfigMap,
            "Namespace" => Kind::Namespace,
            _ => Kind::Other(name.to_owned()),
        }
    }

    /// The kind of the registry resource with this key.
    pub fn of_registry(key: &ObjectKey) -> Kind {
        if key.is_cluster_scoped() { Kind::ClusterSchemaRegistry } else { Kind::SchemaRegistry }
    }

    pub fn is_registry(&self) -> bool {
        matches!(self, Kind::SchemaRegistry | Kind::ClusterSchemaRegistry)
    }

    pub fn as_str(&self) -> &str {
        match self {
            Kind::Schema => "Schema",
            Kind::SubjectConfig => "SubjectConfig",
            Kind::SchemaConsumer => "SchemaConsumer",
            Kind::SchemaRegistry => "SchemaRegistry",
            Kind::ClusterSchemaRegistry => "ClusterSchemaRegistry",
            Kind::ConfigMap => "ConfigMap",
            Kind::Namespace => "Namespace",
            Kind::Other(name) => name,
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}
