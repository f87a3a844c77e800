//! The settings of an installation that affect its resources. Pure.

use super::{ObjectKey, RegistryFailure, Result};
use crate::api::Reason;
use crate::codes::Code;
use crate::findings::Warning;

#[derive(Clone, Copy, Debug, Default)]
pub struct Installation {
    /// Whether the operator has only Roles, and so ignores cluster-scoped kinds.
    pub is_namespaced: bool,
    /// Whether only ClusterSchemaRegistries may be used.
    pub denies_namespaced_registries: bool,
}

impl Installation {
    /// Fails for a registry resource of a kind that may not be used.
    pub fn allows(self, registry: &ObjectKey) -> Result<()> {
        if registry.is_cluster_scoped() || !self.denies_namespaced_registries {
            return Ok(());
        }
        let message = format!(
            "SchemaRegistry {:?} cannot be used, because this installation allows only ClusterSchemaRegistries; to move \
             a resource to one, delete it with deletionPolicy: Retain, and apply it again with that registryRef",
            registry.name
        );
        Err(RegistryFailure::permanent(Reason::AccessDenied, message))
    }

    /// The warning for a resource with a deletion policy.
    pub fn finalizer_advice(self) -> Option<Warning> {
        let message = "deleting this namespace also deletes the operator's Role, so the finalizer of deletionPolicy \
                       would keep it Terminating; delete this resource first, or set deletionPolicy: Retain";
        let advice = Warning::new(Code::FinalizerNeedsRole, message);
        self.is_namespaced.then_some(advice)
    }
}
