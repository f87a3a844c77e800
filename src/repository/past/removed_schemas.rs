//! Finds a Schema's predecessor among the Schemas that a change removes from other environments. No IO.
//!
//! If `envs/prod` is renamed to `envs/production`, its Schemas look new, but their subjects still have versions.

use std::cmp::Reverse;

use super::revision::PlacedSchema;
use crate::repository::paths;
use crate::repository::renderers::definition::Environment;
use crate::repository::resources::place::Place;

#[derive(Default)]
pub struct RemovedSchemas {
    pub schemas: Vec<RemovedSchema>,
    /// Why the Schemas of a removed environment are not among them.
    pub failure: Option<String>,
}

/// A Schema that the change removes from an environment.
pub struct RemovedSchema {
    pub schema: PlacedSchema,
    /// Where that environment was deployed.
    pub place: Place,
    /// The name of the one new environment that renders the same files with the same values.
    pub successor: Option<String>,
}

impl RemovedSchemas {
    /// Returns the removed Schemas that best match `placed`. If there are several, it has to be compatible with each.
    pub fn predecessors_of(&self, placed: &PlacedSchema, environment: Option<&Environment>) -> Vec<PlacedSchema> {
        let place = match environment {
            Some(environment) => Place::of_paths(environment.places()),
            None => Place::of_paths([placed.path()]),
        };
        let mut same_subject: Vec<_> = self.schemas.iter().filter(|old| old.schema.subject == placed.subject).collect();
        // A Schema of another registry that lives on in its own successor is no predecessor here.
        let went_elsewhere = |old: &RemovedSchema| {
            old.successor.as_ref().zip(environment).is_some_and(|(name, here)| *name != here.name)
        };
        same_subject.retain(|old| old.schema.has_same_registry(placed) || !went_elsewhere(old));
        let best = paths::highest_scoring(same_subject, |old| {
            let same_registry = old.schema.has_same_registry(placed);
            let moved_here = environment.is_some_and(|environment| old.successor.as_ref() == Some(&environment.name));
            let is_unclaimed = old.successor.is_none();
            let similar_words = old.place.similar_words(&place);
            // Most important first.
            (same_registry, moved_here, is_unclaimed, similar_words, path_similarity(&old.schema, placed))
        });
        let mut predecessors: Vec<_> = best.into_iter().map(|old| old.schema.clone()).collect();

        // The caller compares with the first predecessor to see if the Schema changed. A text promoted from staging
        // equals staging's, but is a change for production. So equal texts go last.
        if let Some(current) = placed.snapshot() {
            predecessors.sort_by_cached_key(|old| old.snapshot().is_some_and(|old| old.has_same_text(&current)));
        }
        predecessors
    }
}

/// Compares the ends of two paths, and then their spelling.
fn path_similarity(old: &PlacedSchema, new: &PlacedSchema) -> (usize, Reverse<usize>) {
    let common_end = old.path().iter().rev().zip(new.path().iter().rev()).take_while(|(old, new)| old == new).count();
    (common_end, Reverse(strsim::levenshtein(&old.path().to_string_lossy(), &new.path().to_string_lossy())))
}
