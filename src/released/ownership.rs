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

    fn one_registry(_: &ObjectKey) -> Option<String> {
        Some("http://registry:8081/".into())
    }

    #[test]
    fn oldest_resource_owns_the_subject_until_it_is_removed() {
        let mut all = Ownership::default();
        assert_eq!(all.set(claimant("shop", "young", 20)), []);
        assert_eq!(all.set(claimant("shop", "old", 10)), [key("shop", "young")]);
        assert_eq!(all.claim(&key("shop", "old"), one_registry), Claim::Owner);
        assert_eq!(all.claim(&key("shop", "young"), one_registry), Claim::Conflict { owner: "old".into() });
        assert_eq!(all.remove(&key("shop", "old")), [key("shop", "young")]);
        assert_eq!(all.claim(&key("shop", "young"), one_registry), Claim::Owner);
    }

    #[test]
    fn smaller_uid_wins_when_creation_times_are_equal() {
        let mut all = Ownership::default();
        all.set(claimant("shop", "b", 10));
        all.set(claimant("shop", "a", 10));
        assert_eq!(all.claim(&key("shop", "a"), one_registry), Claim::Owner);
    }

    #[test]
    fn conflict_hides_the_name_of_an_owner_in_another_namespace() {
        let mut all = Ownership::default();
        all.set(claimant("a", "mine", 10));
        all.set(claimant("b", "mine", 20));
        let owner = "a resource in another namespace".to_owned();
        assert_eq!(all.claim(&key("b", "mine"), one_registry), Claim::Conflict { owner });
    }

    #[test]
    fn same_subject_in_two_registries_is_not_a_conflict() {
        let mut all = Ownership::default();
        all.set(claimant("a", "mine", 10));
        all.set(claimant("b", "mine", 20));
        let apart = |registry: &ObjectKey| Some(registry.namespace.clone());
        assert_eq!(all.claim(&key("b", "mine"), apart), Claim::Owner);
    }

    #[test]
    fn a_claim_through_a_missing_registry_resource_does_not_count() {
        let mut all = Ownership::default();
        all.set(claimant("a", "mine", 10));
        all.set(claimant("b", "mine", 20));
        let only_b = |registry: &ObjectKey| (registry.namespace == "b").then(|| "r".to_owned());
        assert_eq!(all.claim(&key("b", "mine"), only_b), Claim::Owner);
    }
}
