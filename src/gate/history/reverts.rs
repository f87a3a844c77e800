//! Finds reverts in the git history of a Schema with `readyWhen: Registered`. No IO.
//!
//! A reverted version stays in the registry, and may stay its latest one.

use crate::reconcile::consumer::source::ConsumerSchema;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::is_same_version;
use crate::repository::resources::catalog::Snapshot;

/// The number of texts from git history that are compared with each other.
const MAX_VERSIONS: usize = 50;

/// The texts in git history that the operator has accepted, oldest first. A text that was reverted to appears again.
pub struct AcceptedTexts(Vec<Version>);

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
        loop {
            let mut accepted = AcceptedTexts(Vec::new());
            let mut rejected = Vec::new();
            for (position, version) in history.iter().enumerate().skip(start) {
                let is_revert = || accepted.readable_revert(&version.snapshot).is_some();
                if position == start || is_revert() || passed_rules(version, &accepted.0) {
                    accepted.0.push(version.clone());
                } else {
                    rejected.push(position);
                }
            }
            let is_base_rejected = rejected.last().is_some_and(|last| last + 1 == history.len());
            if !is_base_rejected || accepted.readable_revert(change).is_some() {
                return accepted;
            }
            start = rejected[0];
        }
    }

    /// The accepted version that has this text, if the newest accepted one can read its data.
    pub fn readable_revert(&self, text: &Snapshot) -> Option<&Version> {
        let earlier = self.0.iter().find(|version| is_same_version(&version.snapshot, text))?;
        let newest = &self.0.last()?.snapshot;
        let source = |snapshot: &Snapshot| ConsumerSchema::stored(&snapshot.stored, snapshot.references.clone());
        (self.ends_with(text) || source(newest).reads_data_of(&source(text))).then_some(earlier)
    }

    /// Whether this is the newest accepted text, so that every commit since was rejected.
    pub fn ends_with(&self, text: &Snapshot) -> bool {
        self.0.last().is_some_and(|newest| is_same_version(&newest.snapshot, text))
    }

    /// The registry's latest version if it could not promote a revert, provided that the base is such a revert.
    pub fn reverted(&self) -> Option<&Version> {
        reverted(&self.0)
    }
}

/// The newest text that was new when it was committed, if a later commit has returned to an earlier one.
pub fn reverted(history: &[Version]) -> Option<&Version> {
    let is_new = |position: &usize| {
        !history[..*position].iter().any(|earlier| is_same_version(&earlier.snapshot, &history[*position].snapshot))
    };
    let newest = &history[(0..history.len()).rfind(is_new)?];
    (!is_same_version(&newest.snapshot, &history.last()?.snapshot)).then_some(newest)
}
