//! Subject ownership as released in 0.1.0, which did not consider access rules.

use crate::reconcile::common::object::ObjectKey;
use crate::reconcile::index::ownership::{Claim, Claimant, Ownership, name_for};

#[doc(hidden)]
impl Ownership {
    /// The owner of a subject. `identity` maps a registry resource to its ownership key, if it exists.
    pub fn owner(
        &self,
        subject: &str,
        registry: &str,
        identity: impl Fn(&ObjectKey) -> Option<String>,
    ) -> Option<&Claimant> {
        let claimants = self.of_subject(subject).into_iter().filter_map(|object| self.claimant(&object));
        let of_registry = claimants.filter(|claimant| identity(&claimant.registry).as_deref() == Some(registry));
        of_registry.min_by(|a, b| (a.created, &a.uid).cmp(&(b.created, &b.uid)))
    }

    /// Whether a resource owns its subject.
    pub fn claim(&self, object: &ObjectKey, identity: impl Fn(&ObjectKey) -> Option<String>) -> Claim {
        let Some(claimant) = self.claimant(object) else { return Claim::Owner };
        let Some(registry) = identity(&claimant.registry) else { return Claim::Owner };
        match self.owner(&claimant.subject, &registry, identity) {
            Some(owner) if owner.object != *object => Claim::Conflict { owner: name_for(&owner.object, object) },
            _ => Claim::Owner,
        }
    }
}
