//! Finds the versions in the base that already have a Schema's text, which excuse it from a policy's rules on the text.
//!
//! The base and its git history are assumed to be registered.

use std::collections::HashMap;

use super::policies::{as_version, past_of};
use crate::policy;
use crate::policy::{PolicyScope, Precedent};
use crate::reconcile::interface::borrowed;
use crate::repository::past::revision::{PlacedSchema, is_same_version};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::Snapshot;
use crate::schema::{CanonicalForm, Fingerprint};

/// A value that is equal for Schemas with the same text and references. None if no policy applies.
pub fn content_of(placed: &PlacedSchema, scope: &PolicyScope) -> Option<Fingerprint> {
    let _first_policy = scope.policies().next()?;
    let Snapshot { stored, references, .. } = placed.snapshot()?;
    CanonicalForm::content_fingerprint(stored.schema_type, &stored.text, &borrowed(&references))
}

/// Whether a change has a violation that a precedent would excuse.
pub fn is_needed(placed: &PlacedSchema, past: &SchemaPast, scope: &PolicyScope) -> bool {
    if !scope.has_policies() {
        return false;
    }
    let Some(snapshot) = placed.snapshot() else { return false };
    let past = past_of(placed, past.versions(), &[]);
    policy::breaks_rule_on_text(scope, &as_version(placed, &snapshot, past.previous.as_ref()), &past)
}

/// The Schemas under a policy that the change leaves as they are, by their content.
///
/// An edited one is left out, because the operator may reconcile its copy before or after it.
pub struct UnchangedSchemas<'a>(HashMap<String, Vec<(&'a PlacedSchema, &'a PolicyScope)>>);

impl<'a> UnchangedSchemas<'a> {
    /// `pasts` and `scopes` have an entry for each Schema.
    pub fn new(schemas: &'a [PlacedSchema], pasts: &[SchemaPast], scopes: &'a [PolicyScope]) -> Self {
        let mut by_content = HashMap::<_, Vec<_>>::new();
        for ((placed, past), scope) in schemas.iter().zip(pasts).zip(scopes) {
            let Some(old) = past.latest() else { continue };
            let Some(new) = placed.snapshot() else { continue };
            // With `--cluster`, a status may show that a policy has rejected the base's text.
            let is_registered = placed.has_subject_of(&old.snapshot) && scope.rejections.is_empty();
            if is_registered
                && is_same_version(&old.snapshot, &new)
                && let Some(content) = content_of(placed, scope)
            {
                by_content.entry(content.as_str().to_owned()).or_default().push((placed, scope));
            }
        }
        UnchangedSchemas(by_content)
    }

    /// Those in the same registry that have the text of a new Schema. Each comes with its own policies, which decide
    /// what it can excuse.
    pub fn precedents_of(&self, new: &PlacedSchema, scope: &PolicyScope) -> Vec<Precedent> {
        let twins = content_of(new, scope).and_then(|content| self.0.get(content.as_str()));
        let mut found = Vec::new();
        for &(twin, twin_scope) in twins.into_iter().flatten() {
            if twin.has_same_registry(new)
                && let Some(snapshot) = twin.snapshot()
            {
                found.push(Precedent {
                    tags: as_version(twin, &snapshot, None).tags,
                    elsewhere: Some(twin_scope.clone()),
                });
            }
        }
        found
    }
}
