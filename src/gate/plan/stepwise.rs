//! Finds the commit to apply first, if a rejected change would pass step by step.
//!
//! For example, one commit adds a field with a default, and a later one drops the default.

use std::collections::HashMap;

use super::ownership::Ownership;
use crate::compat::model::profile::Profile;
use crate::gate::compare::engine::{Assumptions, Occasion, passes_after};
use crate::gate::facts::pipeline::FirstStep;
use crate::gate::facts::resource::{ResourceFacts, estimated_violations};
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::reconcile::interface::Prediction;
use crate::repository::error::CommandError;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, has_same_declaration};

/// The search compares every pair of texts.
const MAX_STEPS: usize = 50;

pub fn find_first_steps(
    mut schemas: Vec<&PlacedSchema>,
    earlier: &EarlierRuns<'_>,
    profile: &'static Profile,
    can_make_latest: bool,
    ownership: &Ownership,
    resources: &mut [ResourceFacts<'_>],
) -> Result<(), CommandError> {
    let has_violations =
        |prediction: &Prediction| !prediction.violations.is_empty() || !estimated_violations(prediction).is_empty();
    let rejected = resources.iter_mut().filter(|facts| facts.prediction.as_deref().is_some_and(has_violations));
    let mut rejected: HashMap<_, _> = rejected.map(|facts| (facts.resource.id, facts)).collect();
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
        let Some(facts) = rejected.get_mut(&placed.resource.id) else { continue };
        let age = age_of_registered(placed, &line);
        let level = facts.prediction.as_ref().and_then(|prediction| prediction.broken_level);
        let assumptions = Assumptions { level, profile, may_be_registered: false, occasion: Occasion::Deployment };
        let Some(age) = age else { continue };
        let mut skipped = line[..age].to_vec();
        // Applying a revert would change nothing in such a registry.
        skipped.retain(|own| {
            can_make_latest || !line[age..].iter().any(|old| has_same_declaration(&old.snapshot, &own.snapshot))
        });
        facts.history.first_step = first_step(placed, &skipped, &line[age], assumptions);
    }
    Ok(())
}

/// `skipped` has the versions after the `registered` one, newest first.
fn first_step(
    head: &PlacedSchema,
    mut skipped: &[Version],
    registered: &Version,
    assumptions: Assumptions,
) -> Option<FirstStep> {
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
    first.map(|(commit, has_override)| FirstStep { commit: commit.to_owned(), has_override })
}
