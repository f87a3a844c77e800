//! Excuses a text that is already registered, as for a revert or a retry topic. Its author cannot change it.

use super::scope::{Binding, PolicyScope};
use super::version::{Precedent, PriorVersions, Version};
use super::violation::Rule;

impl Precedent {
    /// Whether a candidate in `scope` need not pass one rule of one policy.
    pub(super) fn excuses(
        &self,
        rule: Rule,
        binding: Binding<'_>,
        scope: &PolicyScope,
        candidate: &Version,
        past: &PriorVersions,
    ) -> bool {
        // A tag protects data, so a revert may not remove one. A copy has to keep those of its original.
        let drops_tags = rule == Rule::Tags && (self.elsewhere.is_none() || !self.are_tags_kept_by(candidate));
        if !rule.is_on_text() || drops_tags {
            return false;
        }
        let Some(other) = &self.elsewhere else { return true };
        let is_first_version = past.previous.is_none() && past.gap.is_none();
        let is_same_namespace = other.namespace.name == scope.namespace.name;
        // Otherwise a text could enter through a subject that the rule does not bind.
        let binds_other = other.bindings().any(|theirs| {
            let is_certain = !theirs.is_assumed || is_same_namespace;
            theirs.policy == binding.policy && is_certain && !theirs.is_excepted(rule)
        });
        is_first_version && binds_other
    }

    fn are_tags_kept_by(&self, candidate: &Version) -> bool {
        self.tags.iter().all(|(field, tags)| {
            let kept = candidate.tags.get(field).map_or(&[][..], Vec::as_slice);
            tags.iter().all(|tag| kept.contains(tag))
        })
    }
}
