//! Finds the resources that only the base has.

use std::collections::HashSet;
use std::rc::Rc;

use crate::repository::inventory::FileState;
use crate::repository::past::matcher::ResourceMatcher;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::resource::{Resource, Role, Usage};

pub struct Removal {
    pub resource: Rc<Resource>,
    pub subject: Option<String>,
    /// Whether it is a Schema whose subject another one continues.
    pub is_renamed: bool,
}

/// `pasts` has an entry for each Schema of `head`.
pub fn removals(base: &Revision, head: &Revision, pasts: &[SchemaPast]) -> Vec<Removal> {
    let with_same_subject = head.schemas.iter().zip(pasts).filter(|(placed, past)| keeps_subject(placed, past));
    let continued: HashSet<_> =
        with_same_subject.flat_map(|(_, past)| &past.predecessors).map(|old| old.resource.id).collect();
    let in_head = ResourceMatcher::new(&head.inventory.resources);
    let mut all = Vec::new();
    for set in &base.sets {
        for old in &set.own {
            // A file that has become unreadable may still declare the resource.
            let state = head.inventory.state_of_file(&old.source.path);
            let is_unreadable = matches!(state, Some(FileState::Invalid { .. } | FileState::Incomplete(_)));
            let had_no_subject = old.source.usage == Usage::Part;
            if !old.is_reported() || had_no_subject || is_unreadable || in_head.counterpart_of(old).is_some() {
                continue;
            }
            let subject = set.catalog.subject_of(old).and_then(Result::ok);
            let is_continued = |subject: &str| continued.contains(&old.id) || is_replaced_file(old, subject, head);
            let is_renamed = old.schema().is_some() && subject.as_deref().is_some_and(is_continued);
            all.push(Removal { resource: old.clone(), subject, is_renamed });
        }
    }
    all
}

pub fn keeps_subject(placed: &PlacedSchema, past: &SchemaPast) -> bool {
    !past.has_returned && past.latest().is_none_or(|latest| placed.has_subject_of(&latest.snapshot))
}

/// Whether `old` is a generated file or a plain file outside any project, and `head` still declares its subject.
fn is_replaced_file(old: &Resource, subject: &str, head: &Revision) -> bool {
    matches!(old.source.role, Role::Generated | Role::Loose | Role::Incidental)
        && head.schemas_of_subject(subject).next().is_some()
}
