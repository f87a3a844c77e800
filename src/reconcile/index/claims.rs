//! Builds the claims of resources, and finds the owner of a subject among those that have access to it.

use super::ownership::{Claimant, FOREIGN_OWNER, claimant, name_for};
use crate::api::{ManagedKind, Reason, RegistryRef, Schema, SchemaConsumer, SubjectConfig, condition, find_condition};
use crate::reconcile::bindings::access::Request;
use crate::reconcile::common::naming::{NamingError, config_subject, consumer_subject, schema_subject};
use crate::reconcile::connection::registry_id::RegistryId;
use crate::reconcile::{CachedSchema, Claim, Env, ObjectKey, context_of, key_of};

impl Env {
    /// The context of the registry that a resource uses.
    pub fn context(&self, object: &ObjectKey, reference: &RegistryRef) -> Option<String> {
        context_of(&self.resources.registry(&object.registry(reference))?.0.as_ref().ok()?.spec).map(str::to_owned)
    }

    /// A Schema's claim. Once registered, it keeps its subject. A subject derived from a ConfigMap is unknown until the
    /// first reconcile.
    pub fn schema_claimant(&self, cached: &CachedSchema) -> Claimant {
        let schema: &Schema = cached;
        let (key, reference) = (key_of(schema), &schema.spec.registry_ref);
        let reported = schema.status.as_ref().and_then(|it| it.subject.clone());
        let registered =
            reported.clone().filter(|_| schema.status.as_ref().is_some_and(|it| it.last_applied.is_some()));
        let text = || schema.spec.subject_naming.as_ref().map(|_| cached.text()).unwrap_or_default();
        let declared = || schema_subject(schema, &text(), self.context(&key, reference).as_deref()).ok();
        claimant(schema, reference, &registered.or_else(declared).or(reported).unwrap_or_else(|| unnamed(&key)))
    }

    pub fn config_claimant(&self, config: &SubjectConfig) -> Claimant {
        let (key, reference) = (key_of(config), &config.spec.registry_ref);
        let subject = config_subject(config, self.context(&key, reference).as_deref());
        claimant(config, reference, &subject.unwrap_or_else(|_| unnamed(&key)))
    }

    pub fn consumer_claimant(&self, consumer: &SchemaConsumer) -> Claimant {
        let subject = self.consumer_subject(consumer).unwrap_or_else(|_| unnamed(&key_of(consumer)));
        let status = consumer.status.as_ref().filter(|status| status.subject.as_ref() == Some(&subject));
        let alias_of = status.and_then(|status| status.alias_of.as_ref());
        claimant(consumer, &consumer.spec.registry_ref, alias_of.unwrap_or(&subject))
    }

    /// A consumer's qualified subject. While its registry resource is missing, it keeps the context in its status.
    pub fn consumer_subject(&self, consumer: &SchemaConsumer) -> Result<String, NamingError> {
        let (key, reference) = (key_of(consumer), &consumer.spec.registry_ref);
        let subject = consumer_subject(consumer, self.context(&key, reference).as_deref())?;
        let is_missing = self.with_registry(&key.registry(reference), |_| ()).is_none();
        let reported = consumer.status.as_ref().and_then(|status| status.subject.clone());
        Ok(reported.filter(|reported| is_missing && reported.ends_with(&format!(":{subject}"))).unwrap_or(subject))
    }

    /// The resources that claim a subject of a registry and have access to it, oldest first.
    pub fn claimants(&self, kind: ManagedKind, subject: &str, id: &RegistryId) -> Vec<ObjectKey> {
        let mut all = self.index().claims(kind).claims_on(subject);
        // Only the subject is checked, so that a forbidden value in an edit does not move ownership.
        let request = Request { kind, subjects: vec![subject.to_owned()], ..Request::default() };
        all.retain(|claim| {
            let has_access = |it: &_| {
                self.registry_id(it).is_same(id) && self.check_access(it, &claim.object.namespace, &request).is_ok()
            };
            self.installation.allows(&claim.registry).is_ok()
                && self.with_registry(&claim.registry, has_access) == Some(true)
        });
        all.sort_by(|a, b| (a.created, &a.uid).cmp(&(b.created, &b.uid)));
        all.into_iter().map(|it| it.object).collect()
    }

    /// The resources of kind `wanted` that name the same subject and registry as the resource `key`.
    fn rivals(&self, kind: ManagedKind, key: &ObjectKey, wanted: ManagedKind) -> Option<Vec<ObjectKey>> {
        let claim = self.index().claims(kind).claimant(key).cloned()?;
        Some(self.claimants(wanted, &claim.subject, &self.registry_id_at(&claim.registry)?))
    }

    /// Whether a resource owns its subject. One without access is never in conflict; it gets AccessDenied later.
    pub fn claim(&self, kind: ManagedKind, key: &ObjectKey) -> Claim {
        match self.rivals(kind, key, kind).as_deref() {
            Some([owner, others @ ..]) if others.contains(key) => Claim::Conflict { owner: name_for(owner, key) },
            // The owner may be in the namespace that cannot be listed.
            _ if self.resources.is_incomplete() && self.reports_foreign_owner(kind, key) => {
                Claim::Conflict { owner: FOREIGN_OWNER.to_owned() }
            }
            _ => Claim::Owner,
        }
    }

    fn reports_foreign_owner(&self, kind: ManagedKind, key: &ObjectKey) -> bool {
        let conditions = match kind {
            ManagedKind::Schema => self.with_schema(key, |it| Some(it.status.as_ref()?.conditions.clone())),
            ManagedKind::SubjectConfig => self.with_config(key, |it| Some(it.status.as_ref()?.conditions.clone())),
            ManagedKind::SchemaConsumer => None,
        };
        find_condition(&conditions.flatten().unwrap_or_default(), condition::READY).is_some_and(|ready| {
            ready.reason == Reason::SubjectConflict.as_str() && ready.message.contains(FOREIGN_OWNER)
        })
    }

    /// The SubjectConfig that owns the subject of a Schema.
    pub fn config_of(&self, schema: &ObjectKey) -> Option<ObjectKey> {
        self.rivals(ManagedKind::Schema, schema, ManagedKind::SubjectConfig)?.into_iter().next()
    }

    /// The Schema that owns the subject of a SubjectConfig.
    pub fn schema_of(&self, config: &ObjectKey) -> Option<ObjectKey> {
        self.rivals(ManagedKind::SubjectConfig, config, ManagedKind::Schema)?.into_iter().next()
    }
}

/// A placeholder for an unknown subject name. It is unique and invalid, so it conflicts with no other claim.
fn unnamed(key: &ObjectKey) -> String {
    format!("\0{}/{}", key.namespace, key.name)
}
