//! Names the commit to apply first, if a rejected change would pass step by step.
//!
//! For example, one commit adds a field with a default, and a later one drops the default.

use std::collections::HashMap;

use super::ownership::Ownership;
use crate::compat::model::profile::Profile;
use crate::gate::history::applied::EarlierRuns;
use crate::gate::verdict::offline::{Assumptions, passes_after};
use crate::gate::verdict::preflight::CheckedResources;
use crate::repository::error::CommandError;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, has_same_declaration};

/// The search compares every pair of texts.
const MAX_STEPS: usize = 50;

pub fn name_first_commits(
    mut schemas: Vec<&PlacedSchema>,
    earlier: &EarlierRuns<'_>,
    profile: &'static Profile,
    can_make_latest: bool,
    ownership: &Ownership,
    checked: &mut CheckedResources,
) -> Result<(), CommandError> {
    let rejected = checked.iter_mut().filter(|(_, entry)| entry.is_incompatible);
    let mut rejected: HashMap<_, _> = rejected.map(|(resource, entry)| (resource.id, entry)).collect();
    schemas.retain(|placed| {
        rejected.contains_key(&placed.resource.id) && ownership.records.contains_key(&placed.resource.key)
    });
    if schemas.is_empty() {
        return Ok(());
    }
    let Some(main_line) = earlier.main_line()? else { return Ok(()) };
    let age_of_registered = |placed: &PlacedSchema, versions: &[Version]| {
        let registered = &ownership.records[&placed.resource.key].registered;
        versions.iter().take(MAX_STEPS).position(|version| has_same_declaration(&version.snapshot, registered))
    };
    // Where a revert cannot become the latest version, the older texts show which steps are reverts.
    let is_enough = |index: usize, versions: &[Version]| match age_of_registered(schemas[index], versions) {
        Some(age) => can_make_latest || age == 0,
        None => versions.len() >= MAX_STEPS,
    };
    for (placed, line) in schemas.iter().zip(earlier.versions(&main_line, &schemas, is_enough)?) {
        let Some(entry) = rejected.get_mut(&placed.resource.id) else { continue };
        let age = age_of_registered(placed, &line);
        let assumptions = Assumptions { level: entry.broken_level, profile, may_be_registered: false };
        let Some(age) = age else { continue };
        let mut skipped = line[..age].to_vec();
        // Applying a revert would change nothing in such a registry.
        skipped.retain(|own| {
            can_make_latest || !line[age..].iter().any(|old| has_same_declaration(&old.snapshot, &own.snapshot))
        });
        if let Some(advice) = advice(placed, &skipped, &line[age], assumptions) {
            entry.set_first_step(advice);
        }
    }
    Ok(())
}

/// `skipped` has the versions after the `registered` one, newest first.
fn advice(
    head: &PlacedSchema,
    mut skipped: &[Version],
    registered: &Version,
    assumptions: Assumptions,
) -> Option<String> {
    let text = head.snapshot()?;
    let mut accepted = vec![registered.clone()];
    let mut first = None;
    while !passes_after(head, &text, &accepted, assumptions) {
        // The longest step registers the fewest versions.
        let (age, commit) = skipped.iter().enumerate().find_map(|(age, version)| {
            let passes =
                |(_, placed): &(&str, &PlacedSchema)| passes_after(placed, &version.snapshot, &accepted, assumptions);
            Some((age, version.commits().rfind(passes)?.0))
        })?;
        let version = &skipped[age];
        first.get_or_insert((commit, version.own_override(accepted.last()?).is_some()));
        if has_same_declaration(&version.snapshot, &text) {
            break;
        }
        accepted.push(version.clone());
        skipped = &skipped[..age];
    }
    let (commit, has_override) = first?;
    let which = if has_override { ", which has an override," } else { "" };
    Some(format!("the commits pass one after the other, so apply commit {commit:.8}{which} first"))
}
