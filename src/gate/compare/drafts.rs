//! Finds the texts in git history that cannot both have been registered.
//!
//! Under FULL_TRANSITIVE, one commit adds an int, and the next makes it a string. If both are rebased onto main, the
//! registry gets only the second. The first is a *draft*, and must not reject every later edit.

use std::rc::Rc;

use crate::api::Level;
use crate::repository::past::levels;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, is_same_version};
use crate::repository::resources::resource::Role;

/// Whether `level` was declared, without an override, from the commit of `versions[first]` to that of the last version.
/// `current` is the Schema in the working tree.
pub fn was_enforced_since(versions: &[Version], first: usize, level: Level, current: &PlacedSchema) -> bool {
    let declares = |old: &PlacedSchema| {
        !has_todays_settings(old, current)
            && levels::declared_level(old).is_some_and(|declared| declared.implies(level))
    };
    // `versions` is oldest first. Check each with all the settings that it has had.
    let mut revisions = versions[first..].iter().flat_map(Version::revisions);
    if !revisions.all(|old| declares(old) && old.declared_override().is_none()) {
        return false;
    }
    // Only commits that touch the Schema's own files are read, so it is unknown when a SubjectConfig was added. Its
    // level was certainly in force only if the version before had it too.
    let has_config = levels::config_resources(&versions[first].as_first_committed).next().is_some();
    !has_config || versions[..first].last().is_some_and(|before| declares(&before.placed))
}

/// Whether a later commit has returned to a text from before `versions[position]`, and one after that has an override.
pub fn was_reverted_and_overridden(versions: &[Version], position: usize) -> bool {
    let is_return =
        |later: &Version| versions[..position].iter().any(|old| is_same_version(&old.snapshot, &later.snapshot));
    let mut since_revert = versions[position + 1..].windows(2).skip_while(|pair| !is_return(&pair[0]));
    since_revert.any(|pair| pair[1].own_override(&pair[0]).is_some())
}

/// Whether an earlier revision was read with settings that it did not have, such as a later registrar.yaml.
fn has_todays_settings(old: &PlacedSchema, current: &PlacedSchema) -> bool {
    has_todays_project(old, current)
        || levels::config_resources(old).any(|config| matches!(config.source.role, Role::Context | Role::Cluster))
}

/// Whether an earlier revision had no registrar.yaml, and was read with that of the working tree.
pub fn has_todays_project(old: &PlacedSchema, current: &PlacedSchema) -> bool {
    match (&old.resource.source.project, &current.resource.source.project) {
        (Some(used), Some(todays)) => Rc::ptr_eq(used, todays),
        _ => false,
    }
}
