//! Says what to do about a resource whose `registryRef` does not resolve.

use super::messages::{missing_registry, registry_not_found};
use crate::api::{RegistryKind, RegistryRef};
use crate::compat::diff::listed;
use crate::reconcile::bindings::registries::Access;
use crate::reconcile::{Env, key_of};

/// What a namespace can do without the registry resource that it names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Alternatives {
    /// The values of `registryRef` that it may use.
    usable: Vec<String>,
    /// Whether the installation forbids the kind that it names, so that creating the resource would not help.
    is_kind_denied: bool,
}

impl Alternatives {
    pub fn is_empty(&self) -> bool {
        self.usable.is_empty()
    }
}

/// Empty if `wanted` resolves.
pub fn alternatives(namespace: &str, wanted: &RegistryRef, env: &Env) -> Alternatives {
    if env.registry(namespace, wanted).is_some() {
        return Alternatives::default();
    }
    let mut usable = Vec::new();
    for cached in env.resources.registries() {
        let Ok(registry) = &cached.0 else { continue };
        let key = key_of(registry);
        let is_in_reach = key.is_cluster_scoped() || key.namespace == namespace;
        // A tenant must not learn the names of registries that do not admit it.
        let is_usable = is_in_reach
            && env.installation.allows(&key).is_ok()
            && env.access(registry, namespace, &Default::default()) == Access::Granted;
        if is_usable {
            let kind = if key.is_cluster_scoped() { "kind: ClusterSchemaRegistry, " } else { "" };
            usable.push(format!("{{{kind}name: {}}}", key.name));
        }
    }
    usable.sort();
    let is_kind_denied = wanted.kind == RegistryKind::SchemaRegistry && env.installation.denies_namespaced_registries;
    Alternatives { usable, is_kind_denied }
}

/// The message of Ready. A resource that has used its registry has the right name, and can no longer change it.
pub fn message(name: &str, alternatives: &Alternatives, has_used_registry: bool) -> String {
    let Alternatives { usable, is_kind_denied } = alternatives;
    if *is_kind_denied && (has_used_registry || usable.is_empty()) {
        return missing_registry(name, &way_to_a_cluster_registry(usable, has_used_registry));
    }
    if has_used_registry {
        return missing_registry(name, "create it, or ask its owner for access");
    }
    if usable.is_empty() {
        return registry_not_found(name);
    }
    let step =
        format!("this namespace may use registryRef: {}; set that in the spec, and apply it again", listed(usable));
    missing_registry(name, &step)
}

fn way_to_a_cluster_registry(usable: &[String], has_used_registry: bool) -> String {
    let target = match usable {
        [] => "the registryRef of one whose owner has admitted this namespace".to_owned(),
        _ => format!("registryRef: {}", listed(usable)),
    };
    let step = match has_used_registry {
        true => "set any deletionPolicy to Retain, delete this resource, and apply it again with",
        false => "apply this resource with",
    };
    format!("this installation allows only ClusterSchemaRegistries, so {step} {target}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::used(&["{name: a}"], false, true, "create it, or ask its owner")]
    #[case::used_and_denied(&["{name: a}"], true, true, "Retain, delete this resource, and apply it again with registryRef: {name: a}")]
    #[case::new_and_denied(&["{name: a}"], true, false, "may use registryRef: {name: a}; set that in the spec")]
    #[case::denied_without_access(&[], true, false, "apply this resource with the registryRef of one whose owner")]
    fn nobody_is_told_to_create_a_kind_that_is_denied(
        #[case] usable: &[&str],
        #[case] is_kind_denied: bool,
        #[case] has_used_registry: bool,
        #[case] step: &str,
    ) {
        let usable = usable.iter().map(ToString::to_string).collect();

        let message = message("default", &Alternatives { usable, is_kind_denied }, has_used_registry);

        assert!(message.contains(step) && message.contains("create") != is_kind_denied, "{message}");
    }
}
