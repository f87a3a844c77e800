//! What a change takes out of environments. A Schema that looks new elsewhere may only have moved. No IO.

use std::cmp::Reverse;

use super::revision::PlacedSchema;
use crate::repository::paths;
use crate::repository::renderers::definition::Environment;
use crate::repository::resources::place::Place;

#[derive(Default)]
pub struct Departures {
    pub schemas: Vec<Departure>,
    /// Why the Schemas of a removed environment are not among them.
    pub failure: Option<String>,
}

pub struct Departure {
    pub schema: PlacedSchema,
    /// That of the environment which had it.
    pub place: Place,
    /// The name of the one new environment that renders the same files with the same values.
    pub successor: Option<String>,
}

impl Departures {
    /// The Schemas that one of `environment` may continue. If there are several, it has to be compatible with each.
    pub fn predecessors_of(&self, placed: &PlacedSchema, environment: Option<&Environment>) -> Vec<PlacedSchema> {
        let place = environment.map_or_else(|| Place::of_paths([placed.path()]), |own| Place::of_paths(own.places()));
        let likeness = |old: &&Departure| {
            let is_own = old.successor.as_ref().zip(environment).is_some_and(|(name, own)| *name == own.name);
            let schema = &old.schema;
            (
                schema.has_same_registry(placed),
                is_own,
                old.successor.is_none(),
                old.place.similar_words(&place),
                path_likeness(schema, placed),
            )
        };
        let same_subject = self.schemas.iter().filter(|old| old.schema.subject == placed.subject).collect();
        let mut all: Vec<_> =
            paths::highest_scoring(same_subject, likeness).into_iter().map(|old| old.schema.clone()).collect();
        // The first one decides whether the Schema counts as changed, and a promotion gives it the text of another.
        let own = placed.snapshot();
        all.sort_by_cached_key(|old| old.snapshot().zip(own.as_ref()).is_some_and(|(old, own)| old.has_same_text(own)));
        all
    }
}

/// Compares the ends of two paths, and then their spelling.
fn path_likeness(old: &PlacedSchema, new: &PlacedSchema) -> (usize, Reverse<usize>) {
    let common_end = old.path().iter().rev().zip(new.path().iter().rev()).take_while(|(old, new)| old == new).count();
    (common_end, Reverse(strsim::levenshtein(&old.path().to_string_lossy(), &new.path().to_string_lossy())))
}
