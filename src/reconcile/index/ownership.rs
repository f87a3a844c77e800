//! Lists the resources of one kind by the subject that they claim, without the default context. Pure.
//!
//! [`claims`](super::claims) chooses the owner among them.

use std::collections::HashMap;

use kube::ResourceExt;

use crate::api::RegistryRef;
use crate::reconcile::{ObjectKey, key_of};
use crate::schema::Subject;

/// A resource's claim on a subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claimant {
    pub object: ObjectKey,
    /// The registry resource that it names.
    pub registry: ObjectKey,
    /// The subject, without the default context.
    pub subject: String,
    /// When the resource was created, in seconds since 1970.
    pub created: i64,
    /// The resource's uid; breaks ties.
    pub uid: String,
}

/// Whether a resource owns its subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Claim {
    Owner,
    Conflict {
        /// The owner's name, which is hidden if it is in another namespace.
        owner: String,
    },
}

/// All claims of one kind.
#[derive(Debug, Default)]
pub struct Ownership {
    by_object: HashMap<ObjectKey, Claimant>,
    by_subject: HashMap<String, Vec<ObjectKey>>,
}

impl Ownership {
    /// Adds or updates a claim. Returns the other claimants to reconcile.
    pub fn set(&mut self, claimant: Claimant) -> Vec<ObjectKey> {
        if self.by_object.get(&claimant.object) == Some(&claimant) {
            return Vec::new();
        }
        let mut other_claimants = self.remove(&claimant.object);
        other_claimants.extend(self.other_claimants(&claimant));
        self.insert(claimant);
        other_claimants.sort();
        other_claimants.dedup();
        other_claimants
    }

    /// Removes a claim. Returns the other claimants to reconcile.
    pub fn remove(&mut self, object: &ObjectKey) -> Vec<ObjectKey> {
        self.take(object).map(|claimant| self.other_claimants(&claimant)).unwrap_or_default()
    }

    /// Adds the claim of a resource that has none.
    pub(super) fn insert(&mut self, claimant: Claimant) {
        let objects = self.by_subject.entry(claimant.subject.clone()).or_insert_with(|| Vec::with_capacity(1));
        let position = objects.partition_point(|other| *other < claimant.object);
        objects.insert(position, claimant.object.clone());
        self.by_object.insert(claimant.object.clone(), claimant);
    }

    /// Removes the claim of a resource, and returns it.
    pub(super) fn take(&mut self, object: &ObjectKey) -> Option<Claimant> {
        let claimant = self.by_object.remove(object)?;
        if let Some(objects) = self.by_subject.get_mut(&claimant.subject) {
            objects.retain(|other| other != object);
            if objects.is_empty() {
                self.by_subject.remove(&claimant.subject);
            }
        }
        Some(claimant)
    }

    /// Removes the claims that `keep` rejects. Returns the other claimants to reconcile.
    pub fn retain(&mut self, keep: impl Fn(&ObjectKey) -> bool) -> Vec<ObjectKey> {
        let gone: Vec<_> = self.by_object.keys().filter(|object| !keep(object)).cloned().collect();
        gone.iter().flat_map(|object| self.remove(object)).collect()
    }

    /// The claim of one resource, where it is known.
    pub fn claimant(&self, object: &ObjectKey) -> Option<&Claimant> {
        self.by_object.get(object)
    }

    /// The resources that name a subject, in any registry.
    pub(crate) fn of_subject(&self, subject: &str) -> Vec<ObjectKey> {
        self.by_subject.get(subject).into_iter().flatten().cloned().collect()
    }

    pub(crate) fn claims_on(&self, subject: &str) -> Vec<Claimant> {
        self.of_subject(subject).iter().filter_map(|object| self.claimant(object).cloned()).collect()
    }

    /// Every claim on a registry resource.
    pub fn of_registry<'a>(&'a self, registry: &'a ObjectKey) -> impl Iterator<Item = &'a Claimant> {
        self.by_object.values().filter(move |claimant| claimant.registry == *registry)
    }

    /// The resources whose subject name is claimed more than once, in any registry.
    pub fn contested(&self) -> Vec<ObjectKey> {
        self.by_subject.values().filter(|objects| objects.len() > 1).flatten().cloned().collect()
    }

    fn other_claimants(&self, claimant: &Claimant) -> Vec<ObjectKey> {
        let objects = self.by_subject.get(&claimant.subject).into_iter().flatten();
        objects.filter(|object| **object != claimant.object).cloned().collect()
    }
}

/// Replaces the owner's name in messages if the owner is in another namespace.
pub const FOREIGN_OWNER: &str = "a resource in another namespace";

impl Claim {
    /// The value of `status.ownedElsewhere`.
    pub(crate) fn is_owned_elsewhere(&self) -> Option<bool> {
        match self {
            Claim::Owner => None,
            Claim::Conflict { owner } => Some(owner == FOREIGN_OWNER),
        }
    }
}

/// The owner's name as `viewer` may see it. A name in another namespace is hidden.
pub fn name_for(owner: &ObjectKey, viewer: &ObjectKey) -> String {
    if owner.namespace == viewer.namespace { owner.name.clone() } else { FOREIGN_OWNER.to_owned() }
}

/// Builds the claim of a resource.
pub fn claimant<K: ResourceExt + kube::Resource>(object: &K, reference: &RegistryRef, subject_name: &str) -> Claimant {
    let key = key_of(object);

    // An invalid subject is claimed as written; the planner rejects it.
    let subject = match Subject::parse(subject_name) {
        Ok(subject) => subject.without_default_context().to_owned(),
        Err(_) => subject_name.to_owned(),
    };
    Claimant {
        registry: key.registry(reference),
        subject,
        // A resource that has not been created yet counts as the newest.
        created: object.creation_timestamp().map_or(i64::MAX, |created| created.0.as_second()),
        uid: object.uid().unwrap_or_default(),
        object: key,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(namespace: &str, name: &str) -> ObjectKey {
        ObjectKey { namespace: namespace.into(), name: name.into() }
    }

    fn claimant(namespace: &str, name: &str, created: i64) -> Claimant {
        Claimant {
            object: key(namespace, name),
            registry: key(namespace, "default"),
            subject: "orders-value".into(),
            created,
            uid: format!("{namespace}/{name}"),
        }
    }

    #[test]
    fn new_or_removed_claim_requeues_the_other_claimants() {
        let mut all = Ownership::default();
        assert_eq!(all.set(claimant("shop", "young", 20)), []);
        assert_eq!(all.set(claimant("shop", "old", 10)), [key("shop", "young")]);
        assert_eq!(all.remove(&key("shop", "old")), [key("shop", "young")]);
    }

    #[test]
    fn retain_drops_the_claims_of_unlisted_objects() {
        let mut all = Ownership::default();
        all.set(claimant("shop", "old", 10));
        all.set(claimant("shop", "young", 20));
        assert_eq!(all.retain(|object| object.name != "old"), [key("shop", "young")]);
        assert_eq!(all.of_subject("orders-value"), [key("shop", "young")]);
    }

    #[test]
    fn contested_lists_resources_that_claim_the_same_subject_name() {
        let mut claims = Ownership::default();
        claims.set(claimant("a", "orders", 1));
        claims.set(Claimant { subject: "payments-value".into(), ..claimant("a", "payments", 1) });
        assert_eq!(claims.contested(), [], "nobody else names these");
        claims.set(claimant("b", "orders", 2));
        assert_eq!(claims.contested(), [key("a", "orders"), key("b", "orders")]);
    }

    #[test]
    fn unchanged_claim_requeues_no_other_resource() {
        let mut all = Ownership::default();
        all.set(claimant("shop", "old", 10));
        all.set(claimant("shop", "young", 20));
        assert_eq!(all.set(claimant("shop", "young", 20)), Vec::<ObjectKey>::new());
    }
}
