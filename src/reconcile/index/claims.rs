//! Finds the owner of a subject among the resources that name it and have access to it. One that has applied something
//! there comes first, and then the oldest.

use super::ownership::{Claimant, FOREIGN_OWNER, claimant, name_for};
use crate::api::recorded::is_owned_elsewhere;
use crate::api::{ManagedKind, Reason, RegistryRef, Schema, SchemaConsumer, SubjectConfig};
use crate::reconcile::bindings::request::Request;
use crate::reconcile::common::naming::{NamingError, config_subject, consumer_subject, schema_subject};
use crate::reconcile::connection::registry_id::RegistryId;
use crate::reconcile::{CachedSchema, Claim, Env, ObjectKey, context_of, has_reason, key_of};

impl Env {
    /// The context of the registry that a resource uses.
    pub fn context(&self, object: &ObjectKey, reference: &RegistryRef) -> Option<String> {
        let registry = self.resources.registry(&object.registry(reference))?;
        context_of(&registry.known_part()?.spec).map(str::to_owned)
    }

    /// A Schema's claim. Once registered, it keeps its subject. A subject derived from a ConfigMap is unknown until the
    /// first reconcile.
    pub fn schema_claimant(&self, cached: &CachedSchema) -> Claimant {
        let schema: &Schema = cached;
        let key = key_of(schema);
        let reference = &schema.spec.registry_ref;
        let in_status = schema.status.as_ref().and_then(|status| status.subject.clone());
        let is_registered = schema.status.as_ref().is_some_and(|status| status.version_in_use().is_some());
        if let Some(subject) = &in_status
            && is_registered
        {
            return claimant(schema, reference, subject);
        }

        // The cached text is compressed, and only a naming strategy needs it.
        let text = if schema.spec.subject_naming.is_some() { cached.text() } else { String::new() };
        let subject = match schema_subject(schema, &text, self.context(&key, reference).as_deref()) {
            Ok(declared) => declared,
            Err(_) => in_status.unwrap_or_else(|| unnamed(&key)),
        };
        claimant(schema, reference, &subject)
    }

    pub fn config_claimant(&self, config: &SubjectConfig) -> Claimant {
        let key = key_of(config);
        let reference = &config.spec.registry_ref;
        let subject = config_subject(config, self.context(&key, reference).as_deref());
        claimant(config, reference, &subject.unwrap_or_else(|_| unnamed(&key)))
    }

    /// A consumer's claim. If its status shows that its subject is an alias, it claims the alias's target.
    pub fn consumer_claimant(&self, consumer: &SchemaConsumer) -> Claimant {
        let subject = self.consumer_subject(consumer).unwrap_or_else(|_| unnamed(&key_of(consumer)));
        let status = consumer.status.as_ref().filter(|status| status.subject.as_ref() == Some(&subject));
        let alias_of = status.and_then(|status| status.alias_of.as_ref());
        claimant(consumer, &consumer.spec.registry_ref, alias_of.unwrap_or(&subject))
    }

    /// A consumer's qualified subject. While its registry resource is missing, it keeps the context in its status.
    pub fn consumer_subject(&self, consumer: &SchemaConsumer) -> Result<String, NamingError> {
        let key = key_of(consumer);
        let reference = &consumer.spec.registry_ref;
        let subject = consumer_subject(consumer, self.context(&key, reference).as_deref())?;
        let is_registry_missing = self.with_registry(&key.registry(reference), |_| ()).is_none();
        let in_status = consumer.status.as_ref().and_then(|status| status.subject.clone());
        match in_status {
            // For example, the status has `:.shop:orders` for the subject `orders`.
            Some(qualified) if is_registry_missing && qualified.ends_with(&format!(":{subject}")) => Ok(qualified),
            _ => Ok(subject),
        }
    }

    /// The resources that claim a subject of a registry and have access to it, starting with the owner.
    pub fn claimants(&self, kind: ManagedKind, subject: &str, id: &RegistryId) -> Vec<ObjectKey> {
        let mut all = self.index().claims(kind).claims_on(subject);
        // Only the subject is checked, so that a forbidden value in an edit does not move ownership.
        let request = Request { kind, subjects: vec![subject.to_owned()], ..Request::default() };
        all.retain(|claim| {
            let cached = self.resources.registry(&claim.registry);
            let Some(registry) = cached.as_ref().and_then(|cached| cached.known_part()) else { return false };
            self.installation.allows(&claim.registry).is_ok()
                && self.registry_id(registry).is_same(id)
                && !self.access(registry, &claim.object.namespace, &request).is_denied()
        });
        all.sort_by_cached_key(|claim| (!self.has_applied(kind, &claim.object), claim.created, claim.uid.clone()));
        all.into_iter().map(|claim| claim.object).collect()
    }

    /// Whether a resource's status shows that it has managed its subject.
    fn has_applied(&self, kind: ManagedKind, key: &ObjectKey) -> bool {
        let from_status = || match kind {
            ManagedKind::Schema => {
                Some(self.resources.schema(key)?.known_part()?.status.as_ref()?.version_in_use().is_some())
            }
            ManagedKind::SubjectConfig => {
                Some(self.resources.config(key)?.known_part()?.status.as_ref()?.has_used_registry())
            }
            ManagedKind::SchemaConsumer => None,
        };
        from_status() == Some(true)
    }

    /// The resources with the same subject name as `key` whose status is wrong about who owns it. A first version
    /// moves the ownership without changing any claim.
    pub fn misinformed_claimants(&self, kind: ManagedKind, key: &ObjectKey) -> Vec<ObjectKey> {
        let subject = self.index().claims(kind).claimant(key).map(|claim| claim.subject.clone());
        let mut all = subject.map(|subject| self.index().claims(kind).of_subject(&subject)).unwrap_or_default();
        if all.len() < 2 {
            return Vec::new();
        }
        all.retain(|other| {
            let is_in_conflict = self.claim(kind, other) != Claim::Owner;
            self.reports_conflict(kind, other).is_some_and(|reported| reported != is_in_conflict)
        });
        all
    }

    fn reports_conflict(&self, kind: ManagedKind, key: &ObjectKey) -> Option<bool> {
        let conditions = match kind {
            ManagedKind::Schema => self.with_schema(key, |schema| Some(schema.status.as_ref()?.conditions.clone())),
            ManagedKind::SubjectConfig => {
                self.with_config(key, |config| Some(config.status.as_ref()?.conditions.clone()))
            }
            ManagedKind::SchemaConsumer => None,
        };
        Some(has_reason(&conditions.flatten()?, Reason::SubjectConflict))
    }

    /// The resources of kind `wanted` that name the same subject and registry as the resource `key`.
    fn claimants_of_same_subject(
        &self,
        kind: ManagedKind,
        key: &ObjectKey,
        wanted: ManagedKind,
    ) -> Option<Vec<ObjectKey>> {
        let claim = self.index().claims(kind).claimant(key).cloned()?;
        Some(self.claimants(wanted, &claim.subject, &self.registry_id_at(&claim.registry)?))
    }

    /// Whether a resource owns its subject. One without access is never in conflict; it gets AccessDenied later.
    pub fn claim(&self, kind: ManagedKind, key: &ObjectKey) -> Claim {
        match self.claimants_of_same_subject(kind, key, kind).as_deref() {
            Some([owner, others @ ..]) if others.contains(key) => Claim::Conflict { owner: name_for(owner, key) },
            // A watched namespace cannot be listed, and the owner may be there. Keep the conflict that the status
            // shows.
            _ if self.resources.is_incomplete() && self.status_has_foreign_owner(kind, key) => {
                Claim::Conflict { owner: FOREIGN_OWNER.to_owned() }
            }
            _ => Claim::Owner,
        }
    }

    fn status_has_foreign_owner(&self, kind: ManagedKind, key: &ObjectKey) -> bool {
        let in_status = match kind {
            ManagedKind::Schema => self.with_schema(key, |schema| {
                schema.status.iter().any(|status| is_owned_elsewhere(status.owned_elsewhere, &status.conditions))
            }),
            ManagedKind::SubjectConfig => self.with_config(key, |config| {
                config.status.iter().any(|status| is_owned_elsewhere(status.owned_elsewhere, &status.conditions))
            }),
            ManagedKind::SchemaConsumer => None,
        };
        in_status == Some(true)
    }

    /// The SubjectConfig that owns the subject of a Schema.
    pub fn config_of(&self, schema: &ObjectKey) -> Option<ObjectKey> {
        self.claimants_of_same_subject(ManagedKind::Schema, schema, ManagedKind::SubjectConfig)?.into_iter().next()
    }

    /// The Schema that owns the subject of a SubjectConfig.
    pub fn schema_of(&self, config: &ObjectKey) -> Option<ObjectKey> {
        self.claimants_of_same_subject(ManagedKind::SubjectConfig, config, ManagedKind::Schema)?.into_iter().next()
    }
}

/// A placeholder for an unknown subject name. It is unique and invalid, so it conflicts with no other claim.
fn unnamed(key: &ObjectKey) -> String {
    format!("\0{}/{}", key.namespace, key.name)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use rstest::rstest;
    use serde_json::{Value, json};

    use super::*;
    use crate::api::SchemaRegistry;
    use crate::reconcile::dry_run::loaded::environment;
    use crate::reconcile::dry_run::manifests::{MemoryStore, store};

    /// A Schema for `shop.orders` that was created in this year, and uses the registry resource of its namespace.
    fn schema(namespace: &str, name: &str, year: u32) -> Value {
        let created = format!("{year}-01-01T00:00:00Z");
        json!({
            "metadata": {"namespace": namespace, "name": name, "uid": name, "creationTimestamp": created},
            "spec": {"subject": "shop.orders", "schema": "\"int\""},
        })
    }

    fn registered(mut schema: Value) -> Value {
        let applied = json!({"fingerprint": "3:sha256:0", "version": 1, "id": 1});
        schema["status"] = json!({"subject": "shop.orders", "lastApplied": applied});
        schema
    }

    /// The namespaces `shop` and `bank` reach one registry, `eu` another, and `lost` has no registry resource.
    fn claim_of_second(schemas: [Value; 2]) -> Claim {
        let objects = Arc::new(MemoryStore::default());
        for (namespace, url) in [("shop", "http://a"), ("bank", "http://a"), ("eu", "http://b")] {
            let registry = json!({"metadata": {"namespace": namespace, "name": "default"}, "spec": {"urls": [url]}});
            store(&objects.registries, serde_json::from_value::<SchemaRegistry>(registry).unwrap());
        }
        let env = environment(objects.clone(), Default::default(), None);
        let [_, second] = schemas.map(|schema| {
            let schema: CachedSchema = serde_json::from_value::<Schema>(schema).unwrap().into();
            let claimant = env.schema_claimant(&schema);
            store(&objects.schemas, schema);
            env.index().claims(ManagedKind::Schema).set(claimant.clone());
            claimant.object
        });
        env.claim(ManagedKind::Schema, &second)
    }

    #[rstest]
    #[case::older_wins([schema("shop", "b", 2020), schema("shop", "a", 2021)], Some("b"))]
    #[case::younger_loses([schema("shop", "a", 2021), schema("shop", "b", 2020)], None)]
    #[case::smaller_uid_breaks_a_tie([schema("shop", "a", 2020), schema("shop", "b", 2020)], Some("a"))]
    #[case::registered_beats_older([registered(schema("shop", "a", 2021)), schema("shop", "b", 2020)], Some("a"))]
    #[case::older_of_two_registered([registered(schema("shop", "a", 2021)), registered(schema("shop", "b", 2020))], None)]
    #[case::other_namespace_is_not_named([schema("bank", "a", 2020), schema("shop", "b", 2021)], Some(FOREIGN_OWNER))]
    #[case::other_registry([schema("eu", "a", 2020), schema("shop", "b", 2021)], None)]
    #[case::missing_registry_resource([schema("lost", "a", 2020), schema("shop", "b", 2021)], None)]
    fn second_schema_owns_the_subject_unless_the_first_ranks_higher(
        #[case] schemas: [Value; 2],
        #[case] owner: Option<&str>,
    ) {
        let expected = owner.map_or(Claim::Owner, |owner| Claim::Conflict { owner: owner.to_owned() });
        assert_eq!(claim_of_second(schemas), expected);
    }
}
