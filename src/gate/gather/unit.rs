//! Gathers the facts about one unit of the input.

use std::cell::LazyCell;
use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::offline::Examiner;
use super::sources::Sources;
use super::{deployment, live, resets};
use crate::gate::compare::engine::Occasion;
use crate::gate::compare::text::TextComparison;
use crate::gate::facts::removals::{Removal, removals};
use crate::gate::facts::settings::Reset;
use crate::gate::facts::unit::{BaseRevision, Command, Facts, UnitEnvironment};
use crate::gate::history::applied::Claim;
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::input::units::ReviewUnit;
use crate::gate::remote::block_on;
use crate::policy::PolicyScope;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::past::base::Base;
use crate::repository::past::removed_settings::{RemovedSetting, removed_settings};
use crate::repository::past::revision::Revision;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, ResourceId};

/// The facts of `check` or `plan`.
pub fn facts<'a>(sources: &Sources<'a>, unit: &'a ReviewUnit) -> Result<Facts<'a>, CommandError> {
    let mut facts = examine(sources, unit, &HashSet::new())?;
    // Only history shows whether a loss is a revert or a correction. Losses are rare, so it is read only then.
    let losing: HashSet<_> = incompatible(&facts)
        .filter(|(_, comparison)| comparison.loses_data())
        .map(|(resource, _)| resource.id)
        .collect();
    if !losing.is_empty() && !facts.is_live && unit.base.as_ref().is_some_and(|base| base.history().is_some()) {
        facts = examine(sources, unit, &losing)?;
    }

    if let Some(base) = &unit.base {
        facts.removals = removals(&base.tip, &unit.head, &facts.pasts);
        facts.removals.retain(|old| {
            unit.environment.is_some()
                || old.is_renamed
                || !sources.input.is_in_environment(&old.resource, old.subject.as_deref())
        });
        let first_rejected =
            incompatible(&facts).map(|(resource, _)| resource).min_by_key(|resource| &resource.source.path);
        let is_revert = !facts.is_live && first_rejected.is_some_and(|resource| is_reverted(base, &facts, resource));
        facts.surroundings.is_rejected_revert = is_revert;
    }
    deployment::add_facts(sources, unit, &mut facts)?;
    Ok(facts)
}

/// The Schemas of a deleted environment that are neither `continued` nor deployed in another way.
pub fn of_removed_environment<'a>(
    sources: &Sources<'a>,
    former: &'a Revision,
    continued: &HashSet<ResourceId>,
) -> Facts<'a> {
    let outside_environments = || sources.input.units.iter().filter(|unit| unit.environment.is_none());
    let is_standalone = |file: &Path| {
        !deployment::needs_to_be_listed(sources, file)
            && outside_environments().flat_map(|unit| &unit.head.schemas).any(|placed| placed.path() == file)
    };
    let mut facts = sources.facts_about(former);
    facts.removals = removals(former, &Revision::new(Inventory::default(), None), &[]);
    facts.removals.retain(|Removal { resource, .. }| {
        resource.kind == Kind::Schema && !continued.contains(&resource.id) && !is_standalone(&resource.source.path)
    });
    facts
}

/// The `losing` Schemas have a loss against the base, which their history may excuse.
fn examine<'a>(
    sources: &Sources<'a>,
    unit: &'a ReviewUnit,
    losing: &HashSet<ResourceId>,
) -> Result<Facts<'a>, CommandError> {
    let mut facts = sources.facts_about(&unit.head);
    facts.environment = unit
        .environment
        .as_deref()
        .map(|name| UnitEnvironment { name, is_guessed_from_copies: unit.is_guessed_from_copies });
    facts.base = unit.base.as_ref().map(|base| BaseRevision {
        tip: &base.tip,
        label: &base.label,
        files: base.inventory_before_change(),
    });
    // A cluster may be several changes behind.
    if unit.base.as_ref().is_some_and(Base::is_cluster) {
        facts.assumptions.occasion = Occasion::Deployment;
    }
    facts.notes = unit.notes.clone();
    let (pasts, scopes) = sources.pasts_and_policies(unit, losing, &mut facts.notes)?;
    facts.pasts = pasts;
    facts.surroundings.has_blocking_policy = scopes.iter().any(PolicyScope::may_block);

    let mut examiner = Examiner::new(&facts, &scopes);
    let (resets, (resources, notes)) = if facts.is_live {
        block_on(async {
            let mut remote = sources.connect_for(&unit.head).await?;
            let resets =
                resets::plan(settings_given_up(sources, unit)?, &unit.head, &mut remote, facts.command).await?;
            Ok((resets, live::resources(&mut examiner, unit.base.as_ref(), &remote).await?))
        })?
    } else {
        let resets = settings_given_up(sources, unit)?.into_iter().map(Reset::predicted).collect();
        (resets, (unit.head.sets.iter().flat_map(|set| examiner.compare(set)).collect(), Vec::new()))
    };
    drop(examiner);
    (facts.resets, facts.resources) = (resets, resources);
    facts.notes.extend(notes);
    Ok(facts)
}

/// With `--cluster`, the statuses show what was removed, and the operator's own plan deals with it.
fn settings_given_up(sources: &Sources<'_>, unit: &ReviewUnit) -> Result<Vec<RemovedSetting>, CommandError> {
    let Sources { options, input, .. } = sources;
    let others = LazyCell::new(|| input.other_rules.repository_levels(&unit.head));
    if options.cluster.is_some() {
        return Ok(Vec::new());
    }
    if options.command != Command::Check {
        return EarlierRuns::open(unit, options, &Claim::of_base(options))?.removed_settings(&others);
    }
    let base = Vec::from_iter(unit.base.as_ref().map(|base| &base.tip));
    let removed = removed_settings(&base, &[], &unit.head, &|subject| others.may_declare_level_of(subject));
    Ok(removed.into_iter().filter_map(RemovedSetting::for_operator).collect())
}

/// The Schemas that the base rejects, apart from those that are judged in their users.
fn incompatible<'f>(facts: &'f Facts<'_>) -> impl Iterator<Item = (&'f Rc<Resource>, &'f TextComparison)> {
    let compared = facts.resources.iter().filter_map(|own| Some((&own.resource, own.comparison.as_ref()?)));
    compared
        .filter(|(resource, comparison)| comparison.is_incompatible() && !facts.is_judged_in_its_users(resource, true))
}

/// Whether the change undoes the base's last edit of a file that a Schema's text comes from.
fn is_reverted(base: &Base, facts: &Facts<'_>, resource: &Resource) -> bool {
    let Some(placed) = facts.placed(resource) else { return false };
    let source = &placed.catalog.text_holder(resource).0.source;
    let digest_in = |revision: &Revision, file: &PathBuf| revision.inventory.files.get(file).map(|file| file.digest);
    let is_project_file = |file: &PathBuf| source.project.as_ref().is_some_and(|project| project.file == *file);
    let types = source.inputs.iter().filter(|file| !is_project_file(file));
    let edited_types = types.filter(|file| digest_in(&base.tip, file) != digest_in(facts.head, file));
    [&source.path].into_iter().chain(edited_types).any(|file| base.is_reverted(file))
}
