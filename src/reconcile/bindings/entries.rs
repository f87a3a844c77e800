//! Which entry of `spec.levels` applies to a subject, and how it combines with a Schema's own level.

use super::levels::{DeclaredLevels, Declarer};
use crate::api::{Level, SchemaRegistry};
use crate::matching::{matches_subject, relative_to};
use crate::reconcile::{ObjectKey, context_of, key_of};

/// The entry of a registry resource's `spec.levels` that matches a subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatchedEntry {
    pub registry: ObjectKey,
    pub index: usize,
    pub level: Level,
    pub may_loosen: bool,
}

/// Whether a subject is in a resource's context. As with `spec.global`, its right to set levels ends there.
pub fn is_in_context(registry: &SchemaRegistry, subject: &str) -> bool {
    relative_to(context_of(&registry.spec), subject).is_some()
}

impl MatchedEntry {
    /// The first entry that matches a subject, which is given without the default context.
    pub fn find(registry: &SchemaRegistry, subject: &str) -> Option<MatchedEntry> {
        if !is_in_context(registry, subject) {
            return None;
        }
        let matches = |pattern: &String| matches_subject(pattern, context_of(&registry.spec), subject);
        let mut entries = registry.spec.levels.iter().enumerate();
        let (index, entry) = entries.find(|(_, entry)| entry.subjects.iter().any(matches))?;
        let may_loosen = entry.loosen == Some(true);
        Some(MatchedEntry { registry: key_of(registry), index, level: entry.compatibility, may_loosen })
    }

    /// The entry for a subject whose Schema declares a level. It never loosens below that.
    pub fn beside_schema(self, schema_level: Option<Level>) -> MatchedEntry {
        let may_loosen = self.may_loosen && schema_level.is_none_or(|level| self.level.implies(level));
        MatchedEntry { may_loosen, ..self }
    }

    pub fn may_replace(&self, in_force: Level) -> bool {
        self.may_loosen || self.level.implies(in_force)
    }

    pub fn declarer(&self) -> Declarer {
        Declarer::Entry { registry: self.registry.clone(), index: self.index }
    }

    /// Whether a Schema may write its own level: only one that is at least as strict, and that the entry would not undo.
    pub fn yields_to(&self, schema_level: Level) -> bool {
        !self.may_loosen && schema_level.implies(self.level)
    }

    /// Adds the entry to the levels of a subject whose level no SubjectConfig sets.
    pub fn add_to(&self, levels: &mut DeclaredLevels) {
        let displaced = levels.written.take_if(|(level, by)| *by == Declarer::Schema && !self.yields_to(*level));
        levels.required.extend(displaced);
        // A change must pass the level even before the registry has it.
        levels.required.push((self.level, self.declarer()));
        // Without `loosen`, the level in force decides whether the entry is written.
        if self.may_loosen {
            levels.written = Some((self.level, self.declarer()));
        }
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::json;

    use super::*;
    use crate::api::Level::{Backward, Forward, Full};
    use crate::reconcile::bindings::levels::declared_levels;

    fn registry(context: Option<&str>) -> SchemaRegistry {
        let levels = json!([
            {"subjects": ["cdc.*-key"], "compatibility": "FULL"},
            {"subjects": ["cdc.*", ":.us:*"], "compatibility": "BACKWARD"},
        ]);
        let spec = json!({"urls": ["http://a"], "context": context, "levels": levels});
        SchemaRegistry::new("main", serde_json::from_value(spec).unwrap())
    }

    #[rstest]
    #[case::first_match_wins(None, "cdc.a-key", Some(0))]
    #[case::later_entry(None, "cdc.a-value", Some(1))]
    #[case::no_match(None, "orders", None)]
    #[case::own_context(Some("eu"), ":.eu:cdc.a-key", Some(0))]
    #[case::default_context(Some("eu"), "cdc.a-key", None)]
    #[case::another_context_even_if_named(Some("eu"), ":.us:cdc.a-key", None)]
    fn entry_of_a_subject(#[case] context: Option<&str>, #[case] subject: &str, #[case] index: Option<usize>) {
        assert_eq!(MatchedEntry::find(&registry(context), subject).map(|entry| entry.index), index);
    }

    #[rstest]
    #[case::only_adds_a_level(None, false, None, &[Backward])]
    #[case::loosen_replaces_the_level(None, true, Some(Backward), &[Backward])]
    #[case::stricter_schema_is_written(Some(Full), false, Some(Full), &[Backward])]
    #[case::schema_cannot_replace_it(Some(Forward), false, None, &[Forward, Backward])]
    #[case::loosen_yields_to_a_stricter_schema(Some(Full), true, Some(Full), &[Backward])]
    #[case::loosen_outranks_a_weaker_schema(Some(Level::None), true, Some(Backward), &[Level::None, Backward])]
    fn levels_beside_an_entry_with_backward(
        #[case] own: Option<Level>,
        #[case] may_loosen: bool,
        #[case] written: Option<Level>,
        #[case] required: &[Level],
    ) {
        let entry = MatchedEntry { may_loosen, ..MatchedEntry::find(&registry(None), "cdc.a").unwrap() };
        let mut levels = declared_levels(&entry.registry, own, &[]);

        entry.beside_schema(own).add_to(&mut levels);

        assert_eq!(levels.written.map(|(level, _)| level), written);
        assert_eq!(levels.required.iter().map(|(level, _)| *level).collect::<Vec<_>>(), required);
    }
}
