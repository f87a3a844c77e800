//! Makes a SchemaRegistry check changes at least as strictly as any ClusterSchemaRegistry for the same registry.
//!
//! Otherwise a team could avoid those checks with its own SchemaRegistry for the same URL. Two things decide how strict
//! the checks are: `spec.verdict`, and the product, whose compatibility rules the operator applies.

use std::sync::Arc;

use crate::api::{Reason, SchemaRegistry, VerdictChoice};
use crate::reconcile::{Env, RegistryFailure, Result, key_of, registry_name};
use crate::registry::{Implementation, ServerInfo};

/// The server info and `spec.verdict` that apply to changes through `registry`. `server` is what its own probe found.
pub fn terms(
    env: &Env,
    registry: &SchemaRegistry,
    mut server: Arc<ServerInfo>,
) -> Result<(Arc<ServerInfo>, VerdictChoice)> {
    let mut verdict = registry.spec.verdict;
    let cluster_registries = env.resources.cluster_registries();
    let rules = env.bindings(registry, &cluster_registries);
    for cluster_registry in rules.governing().map(|governing| governing.object) {
        verdict = stricter(verdict, cluster_registry.spec.verdict);
        let Some((product, release)) = product(env, cluster_registry) else { continue };
        if Implementation::declared(registry.spec.implementation).is_some_and(|own| own != product) {
            let message = format!(
                "this registry is {product} according to {}; remove spec.implementation from {}",
                registry_name(&key_of(cluster_registry)),
                registry_name(&key_of(registry))
            );
            return Err(RegistryFailure::permanent(Reason::AccessDenied, message));
        }
        // Another URL or account may hide the product or its release.
        let is_hidden = server.implementation == Implementation::Unknown
            || (server.implementation == product && server.version.is_none());
        if is_hidden {
            server = Arc::new(ServerInfo { implementation: product, version: release, ..(*server).clone() });
        }
    }
    Ok((server, verdict))
}

/// Returns the stricter choice. From strictest to weakest, they are `Both`, `Auto` and `Registry`.
fn stricter(one: VerdictChoice, other: VerdictChoice) -> VerdictChoice {
    match (one, other) {
        (VerdictChoice::Both, _) | (_, VerdictChoice::Registry) => one,
        _ => other,
    }
}

/// The product and release behind a registry resource, as probed or as in its status.
fn product(env: &Env, registry: &SchemaRegistry) -> Option<(Implementation, Option<String>)> {
    let probed = env.connections.existing(registry).and_then(|connection| connection.cached_server());
    let recorded = || {
        let status = registry.status.as_ref()?.implementation.as_ref()?;
        Some((status.name.parse().ok()?, status.version.clone()))
    };
    let known = probed.map(|server| (server.implementation, server.version.clone())).or_else(recorded);
    known.filter(|(product, _)| *product != Implementation::Unknown)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stricter_verdict_setting_applies() {
        let ascending = [VerdictChoice::Registry, VerdictChoice::Auto, VerdictChoice::Both];
        for (one, other) in (0..3).flat_map(|one| (0..3).map(move |other| (one, other))) {
            assert_eq!(stricter(ascending[one], ascending[other]), ascending[one.max(other)]);
        }
    }
}
