//! The levels and settings that apply to a Schema according to manifests alone. No IO.

use crate::api::{ConfigDeletionPolicy, Level, SubjectConfigSpec};
use crate::cli::repository::past::revision::PlacedSchema;
use crate::reconcile::schema::evaluate::needs_own_comparison;
use crate::reconcile::settings;
use crate::registry::settings::Settings;

/// The SubjectConfigs for a Schema's subject and registry. An unknown registry counts if the subject has one Schema.
pub fn subject_configs_for(placed: &PlacedSchema) -> Vec<&SubjectConfigSpec> {
    let PlacedSchema { catalog, resource, subject, .. } = placed;
    let is_only_schema = catalog.of_subject("Schema", subject).count() == 1;
    catalog
        .of_subject("SubjectConfig", subject)
        .filter(|config| catalog.share_registry(resource, config).unwrap_or(is_only_schema))
        .filter_map(|config| Some(&config.config()?.spec))
        .collect()
}

/// The subject's settings. Those of the base stay in the registry unless their SubjectConfig resets them.
pub fn subject_settings(placed: &PlacedSchema, predecessor: Option<&PlacedSchema>) -> Settings {
    let current = subject_configs_for(placed);
    let mut earlier = predecessor.map(subject_configs_for).unwrap_or_default();
    earlier.retain(|config| !current.is_empty() || config.deletion_policy != Some(ConfigDeletionPolicy::Reset));
    earlier.into_iter().chain(current.into_iter().rev()).flat_map(settings::declared).collect()
}

/// The level that stays in the registry after its declaration is removed.
fn retained_level(old: &PlacedSchema) -> Option<Level> {
    let own = old.resource.schema()?.spec.compatibility;
    match subject_configs_for(old).first() {
        Some(config) if config.compatibility.is_none() => own,
        Some(config) => config.compatibility.filter(|_| config.deletion_policy != Some(ConfigDeletionPolicy::Reset)),
        None => own,
    }
}

/// The levels that a change must pass, in the operator's order: the registry's comes last. `flag` is `--level`.
pub fn levels_to_pass(placed: &PlacedSchema, predecessor: Option<&PlacedSchema>, flag: Option<Level>) -> Vec<Level> {
    let own = placed.resource.schema().and_then(|schema| schema.spec.compatibility);
    let mut declared = subject_configs_for(placed).into_iter().filter_map(|config| config.compatibility).chain(own);
    let enforced = declared.next().unwrap_or_else(|| default_level(placed, predecessor, flag));
    declared.filter(|level| needs_own_comparison(*level, enforced)).chain([enforced]).collect()
}

fn default_level(placed: &PlacedSchema, predecessor: Option<&PlacedSchema>, flag: Option<Level>) -> Level {
    let global = || placed.catalog.registry_of(&placed.resource)?.spec.global.as_ref()?.compatibility;
    let reported = || placed.resource.schema()?.status.as_ref()?.compatibility.as_ref()?.level;
    let level =
        predecessor.and_then(retained_level).or_else(global).or(flag).or(placed.project_level).or_else(reported);
    level.unwrap_or(Level::Backward)
}

/// The weakest level that implies all of these.
fn weakest_implying_all(levels: &[Level]) -> Level {
    let implies_all = |candidate: &Level| levels.iter().all(|level| candidate.implies(*level));
    Level::ALL.into_iter().find(implies_all).unwrap_or(Level::FullTransitive)
}

/// The old and the new level, if the new one accepts a change that the old one rejects.
pub fn loosened_level(
    placed: &PlacedSchema,
    predecessor: Option<&PlacedSchema>,
    flag: Option<Level>,
) -> Option<(Level, Level)> {
    let old = weakest_implying_all(&levels_to_pass(predecessor?, None, flag));
    let new = weakest_implying_all(&levels_to_pass(placed, predecessor, flag));
    (!new.implies(old)).then_some((old, new))
}
