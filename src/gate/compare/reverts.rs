//! Finds reverts in the git history of a Schema.
//!
//! A reverted version stays in the registry, and may stay its latest one.

use crate::api::Enforcement;
use crate::reconcile::interface::ConsumerSchema;
use crate::repository::past::levels::read_only_mode;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_same_version};
use crate::repository::resources::catalog::Snapshot;

/// The number of texts from git history that are compared with each other.
pub const MAX_VERSIONS: usize = 50;

/// The texts in git history that the operator has accepted, oldest first. A text that was reverted to appears again.
pub struct AcceptedTexts {
    texts: Vec<Version>,
    /// Whether the change was rejected before the replay started again.
    was_rejected: bool,
}

impl AcceptedTexts {
    /// `passed_rules` says whether a text passed the rules of its own commit, after the texts that were accepted before.
    ///
    /// The oldest texts may predate the first deployment. So the replay starts again at the first rejected text, until
    /// it accepts the base or `change` is a revert.
    pub fn of(
        history: &[Version],
        change: &Snapshot,
        passed_rules: impl Fn(&Version, &[Version]) -> bool,
    ) -> AcceptedTexts {
        let mut start = history.len().saturating_sub(MAX_VERSIONS);
        let mut was_rejected = false;
        loop {
            let mut accepted = AcceptedTexts { texts: Vec::new(), was_rejected };
            let mut rejected = Vec::new();
            for (position, version) in history.iter().enumerate().skip(start) {
                let is_revert = || accepted.readable_revert(&version.snapshot).is_some();
                if position == start || is_revert() || passed_rules(version, &accepted.texts) {
                    accepted.texts.push(version.clone());
                } else {
                    rejected.push(position);
                }
            }
            let is_base_rejected = rejected.last().is_some_and(|last| last + 1 == history.len());
            if !is_base_rejected || accepted.readable_revert(change).is_some() {
                return accepted;
            }
            was_rejected |= rejected.iter().any(|position| is_same_version(&history[*position].snapshot, change));
            start = rejected[0];
        }
    }

    /// The accepted version that has this text, if the newest accepted one can read its data.
    pub fn readable_revert(&self, text: &Snapshot) -> Option<&Version> {
        let earlier = self.texts.iter().find(|version| is_same_version(&version.snapshot, text))?;
        let newest = &self.texts.last()?.snapshot;
        let source = |snapshot: &Snapshot| ConsumerSchema::stored(&snapshot.stored, snapshot.references.clone());
        (self.ends_with(text) || source(newest).reads_data_of(&source(text))).then_some(earlier)
    }

    /// What may have kept `earlier`, the text that the change returns to, out of the registry.
    /// Rules other than the level matter only if the change `needs_it` to pass.
    pub fn doubt_about(&self, earlier: &Version, needs_it: bool) -> Option<&'static str> {
        if self.was_rejected {
            Some("its level")
        } else if needs_it && earlier.revisions().all(|placed| read_only_mode(placed).is_some()) {
            Some("a read-only mode")
        } else if needs_it && earlier.revisions().all(has_blocking_policy) {
            Some("a policy")
        } else {
            None
        }
    }

    pub fn has(&self, text: &Snapshot) -> bool {
        self.texts.iter().any(|version| is_same_version(&version.snapshot, text))
    }

    /// Whether this is the newest accepted text, so that every commit since was rejected.
    pub fn ends_with(&self, text: &Snapshot) -> bool {
        self.texts.last().is_some_and(|newest| is_same_version(&newest.snapshot, text))
    }

    /// The registry's latest version if it could not promote a revert, provided that the base is such a revert.
    pub fn reverted(&self) -> Option<&Version> {
        reverted(&self.texts)
    }
}

fn has_blocking_policy(placed: &PlacedSchema) -> bool {
    let of_registry = placed.catalog.registry_of(&placed.resource).map_or(&[][..], |registry| &registry.spec.policies);
    placed.project_policies.iter().chain(of_registry).any(|policy| policy.enforcement == Enforcement::Block)
}

/// The newest text that was new when it was committed, if a later commit has returned to an earlier one.
fn reverted(history: &[Version]) -> Option<&Version> {
    let is_new = |position: &usize| {
        !history[..*position].iter().any(|earlier| is_same_version(&earlier.snapshot, &history[*position].snapshot))
    };
    let newest = &history[(0..history.len()).rfind(is_new)?];
    (!is_same_version(&newest.snapshot, &history.last()?.snapshot)).then_some(newest)
}

/// Whether the last version has returned to an earlier text, and so has undone another.
pub fn ends_with_a_revert(history: &[Version]) -> bool {
    let [earlier @ .., _, last] = history else { return false };
    earlier.iter().any(|version| is_same_version(&version.snapshot, &last.snapshot))
}
