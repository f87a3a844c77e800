//! The levels and settings that apply to a Schema according to manifests alone. No IO.

use std::rc::Rc;

use crate::api::{ConfigDeletionPolicy, Level, SubjectConfigSpec};
use crate::reconcile::schema::evaluate::needs_own_comparison;
use crate::reconcile::settings;
use crate::registry::settings::Settings;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::resource::{Resource, Role};

/// The SubjectConfigs for a Schema's subject and registry. An unknown registry counts if the subject has one Schema.
pub fn config_resources(placed: &PlacedSchema) -> impl Iterator<Item = &Rc<Resource>> {
    let PlacedSchema { catalog, resource, subject, .. } = placed;
    let is_only_schema = catalog.of_subject("Schema", subject).count() == 1;
    let all = catalog.of_subject("SubjectConfig", subject);
    all.filter(move |config| catalog.share_registry(resource, config).unwrap_or(is_only_schema))
}

/// Whether a SubjectConfig is borrowed on a guess, or is in no kustomization while the Schema is in one.
fn may_not_apply(config: &Resource, placed: &PlacedSchema) -> bool {
    let is_unlisted = config.source.role == Role::Manifest && config.source.overlay.is_none();
    config.source.is_doubtful || (is_unlisted && placed.resource.source.overlay.is_some())
}

/// The SubjectConfigs that are known to apply to a Schema.
pub fn subject_configs_for(placed: &PlacedSchema) -> Vec<&SubjectConfigSpec> {
    let certain = config_resources(placed).filter(|config| !may_not_apply(config, placed));
    certain.filter_map(|config| Some(&config.config()?.spec)).collect()
}

/// The level that a Schema or its SubjectConfig declares.
fn declared_level(placed: &PlacedSchema) -> Option<Level> {
    let mut of_configs = subject_configs_for(placed).into_iter().filter_map(|config| config.compatibility);
    of_configs.next().or(placed.resource.schema()?.spec.compatibility)
}

/// The level that the change no longer declares, and that the registry keeps.
pub fn undeclared_level(placed: &PlacedSchema, predecessor: &PlacedSchema) -> Option<Level> {
    let is_declared = declared_level(placed).is_some() || resource_with_unknown_level(placed).is_some();
    retained_level(predecessor).filter(|_| !is_declared && placed.subject == predecessor.subject)
}

/// The resource that gives a Schema a level which is a variable without a known value.
pub fn resource_with_unknown_level(placed: &PlacedSchema) -> Option<&Rc<Resource>> {
    let registries = placed.catalog.registries_of(&placed.resource).filter(|_| declared_level(placed).is_none());
    let mut all = [&placed.resource].into_iter().chain(config_resources(placed)).chain(registries);
    all.find(|resource| resource.source.has_unknown_level)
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
    let of_configs = subject_configs_for(placed).into_iter().filter_map(|config| config.compatibility);
    let mut levels: Vec<_> = of_configs.chain(own).collect();
    if levels.is_empty() {
        levels = default_levels(placed, predecessor, flag);
    }
    let doubtful = config_resources(placed).filter(|config| may_not_apply(config, placed));
    let mut levels = levels.into_iter().chain(doubtful.filter_map(|config| config.config()?.spec.compatibility));
    let enforced = levels.next().unwrap_or(Level::Backward);
    levels.filter(|level| needs_own_comparison(*level, enforced)).chain([enforced]).collect()
}

/// The levels that a subject without a declared one may have. There are several if its registry is in doubt.
fn default_levels(placed: &PlacedSchema, predecessor: Option<&PlacedSchema>, flag: Option<Level>) -> Vec<Level> {
    if let Some(retained) = predecessor.and_then(retained_level) {
        return vec![retained];
    }
    let reported = || placed.resource.schema()?.status.as_ref()?.compatibility.as_ref()?.level;
    let assumed = flag.or(placed.project_level).or_else(reported).unwrap_or(Level::Backward);
    let registries: Vec<_> = placed.catalog.registries_of(&placed.resource).collect();
    let global = |registry: &&Rc<Resource>| registry.registry()?.spec.global.as_ref()?.compatibility;
    let is_in_doubt = registries.iter().all(|registry| registry.source.is_doubtful);
    let of_registries = registries.iter().map(|registry| global(registry).unwrap_or(assumed));
    is_in_doubt.then_some(assumed).into_iter().chain(of_registries).collect()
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
