//! The levels and settings that apply to a Schema according to manifests alone. No IO.
//!
//! The operator reads the level in force from the registry. Here it is predicted: the declared level, else the one that
//! an earlier revision has left in the registry, else the global one.

use std::rc::Rc;

use super::revision::{PlacedSchema, Revision};
use crate::api::{ConfigDeletionPolicy, Level, Mode, SubjectConfigSpec};
use crate::reconcile::bindings::entries::{MatchedEntry, is_in_context};
use crate::reconcile::bindings::levels::{
    ConfigLevel, ConfigRole, DeclaredLevels, LevelContext, RegistryLevel, declared_levels,
};
use crate::reconcile::bindings::none_access::NoneAccess;
use crate::reconcile::schema::evaluate::needs_own_comparison;
use crate::reconcile::settings;
use crate::registry::Comparison;
use crate::registry::admin::POLICY;
use crate::registry::settings::Settings;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;
use crate::schema::Subject;

/// The SubjectConfigs for a Schema's subject and registry. If the files do not show whether both use the same registry,
/// they are assumed to, unless several Schemas have that subject.
pub fn config_resources(placed: &PlacedSchema) -> impl Iterator<Item = &Rc<Resource>> {
    let PlacedSchema { catalog, resource, subject, .. } = placed;
    let is_only_schema = catalog.of_subject(Kind::Schema, subject).count() == 1;
    let all = catalog.of_subject(Kind::SubjectConfig, subject);
    all.filter(move |config| catalog.share_settings(resource, config).unwrap_or(is_only_schema))
}

/// Whether a SubjectConfig certainly sets the level (`Owner`), or only may (`Unknown`). One that access rules deny
/// writes nothing now, but may have written its level before.
fn standing_of(config: &Resource, placed: &PlacedSchema) -> ConfigRole {
    let access = Subject::parse(&placed.subject).ok().and_then(|subject| placed.catalog.access_of(config, &subject));
    let is_denied = access.is_some_and(|access| access.is_denied());
    if is_denied || config.may_not_be_deployed_with(&placed.resource) { ConfigRole::Unknown } else { ConfigRole::Owner }
}

/// The SubjectConfigs that are known to apply to a Schema.
pub fn subject_configs_for(placed: &PlacedSchema) -> Vec<&SubjectConfigSpec> {
    let certain = config_resources(placed).filter(|config| standing_of(config, placed) == ConfigRole::Owner);
    certain.filter_map(|config| Some(&config.config()?.spec)).collect()
}

/// The entries of `spec.levels` that may apply to a Schema. One that is in doubt can only make the check stricter.
fn entries_for(placed: &PlacedSchema) -> Vec<MatchedEntry> {
    let PlacedSchema { catalog, resource, subject, .. } = placed;
    let mut entries = Vec::new();
    let mut source_count = 0;
    for registry in catalog.registries_of(resource) {
        let Some(bindings) = catalog.bindings(registry) else { continue };
        let sources = bindings.level_sources(|other| other.writes());
        let in_context: Vec<_> = sources.into_iter().filter(|source| is_in_context(source.object, subject)).collect();
        // A registry resource without any source is one more possibility.
        source_count += in_context.len().max(1);
        for source in in_context {
            let Some(mut entry) = MatchedEntry::find(source.object, subject) else { continue };
            let is_own = registry.is_origin_of(source) && !registry.source.may_not_apply;
            entry.may_loosen &=
                is_own || catalog.origin_of(source).is_some_and(|other| other.certainly_binds(resource));
            // Another namespace's `spec.global` may be older, and then has the right to the settings.
            entry.may_loosen &=
                bindings.global_sources().iter().all(|other| other.key.namespace == source.key.namespace);
            entries.push(entry.beside_schema(resource.level()));
        }
    }
    if entries.is_empty() || subject_configs_for(placed).iter().any(|config| config.compatibility.is_some()) {
        return Vec::new();
    }
    // The manifests do not show which of several sources is the oldest.
    for entry in &mut entries {
        entry.may_loosen &= source_count == 1;
    }
    entries
}

fn levels_declared_for(placed: &PlacedSchema) -> DeclaredLevels {
    let mut of_configs = Vec::new();
    for config in config_resources(placed) {
        if let Some(level) = config.config().and_then(|config| config.spec.compatibility) {
            of_configs.push(ConfigLevel { key: config.key.clone(), level, standing: standing_of(config, placed) });
        }
    }
    let own = placed.resource.schema().and_then(|schema| schema.spec.compatibility);
    let mut levels = declared_levels(&placed.resource.key, own, &of_configs);
    for entry in entries_for(placed) {
        entry.add_to(&mut levels);
    }
    levels
}

/// The level that a Schema, its SubjectConfig or an entry with `loosen` writes to the registry.
pub fn declared_level(placed: &PlacedSchema) -> Option<Level> {
    levels_declared_for(placed).written.map(|(level, _)| level)
}

/// The level that a revision writes for a subject, which may have no Schema, or for the global scope.
pub fn declared_in(revision: &Revision, subject: Option<&str>) -> Option<Level> {
    let inventory = &revision.inventory;
    let mut registries = inventory.resources.iter().filter_map(|resource| resource.registry());
    let Some(subject) = subject else {
        let of_projects = || inventory.projects.all().iter().find_map(|project| project.global_compatibility);
        return registries.find_map(|registry| registry.spec.global.as_ref()?.compatibility).or_else(of_projects);
    };
    let mut configs = revision.sets.iter().flat_map(|set| set.catalog.of_subject(Kind::SubjectConfig, subject));
    let with_schema = revision.schemas_of_subject(subject).find_map(declared_level);
    let of_entries = || registries.find_map(|registry| MatchedEntry::find(registry, subject)).map(|entry| entry.level);
    with_schema.or_else(|| configs.find_map(|config| config.level())).or_else(of_entries)
}

/// The global level that a revision declares, or else the usual default.
pub fn assumed_global(revision: &Revision) -> Level {
    declared_in(revision, None).unwrap_or(Level::Backward)
}

/// The resource that makes a Schema's subject read-only, and its mode.
pub fn read_only_mode(placed: &PlacedSchema) -> Option<(&Rc<Resource>, Mode)> {
    let mut configs = config_resources(placed).filter(|config| standing_of(config, placed) == ConfigRole::Owner);
    let of_config = configs.find_map(|config| Some((config, config.config()?.spec.mode?)));
    let mut registries = placed.catalog.registries_of(&placed.resource).filter(|registry| {
        registry.certainly_binds(&placed.resource) && registry.as_registry_resource().is_some_and(|own| own.writes())
    });
    let of_registry =
        || registries.find_map(|registry| Some((registry, registry.registry()?.spec.global.as_ref()?.mode?)));
    of_config.or_else(of_registry).filter(|(_, mode)| !mode.takes_writes())
}

/// The level that the change no longer declares, and that the registry keeps.
pub fn undeclared_level(placed: &PlacedSchema, predecessor: &PlacedSchema, level_flag: Option<Level>) -> Option<Level> {
    let is_declared = declared_level(placed).is_some()
        || resource_with_unknown_level(placed).is_some()
        || has_config_become_invalid(placed, predecessor);
    if is_declared || placed.subject != predecessor.subject {
        return None;
    }
    let of_earlier_entry = || tightening_entries(predecessor).first().map(|entry| entry.level);
    let retained = level_after_reset(placed, predecessor, level_flag).or_else(of_earlier_entry)?;
    let is_replaced = entries_for(placed).iter().any(|entry| entry.may_replace(retained));
    if is_replaced { None } else { Some(retained) }
}

/// What to do about a level that outlives its declaration.
pub const RETAINED_REMEDY: &str = "declare the level that the subject should have";

fn tightening_entries(placed: &PlacedSchema) -> Vec<MatchedEntry> {
    let mut entries = entries_for(placed);
    entries.retain(|entry| !entry.may_loosen);
    entries
}

/// The predecessor's level, unless its removal makes the subject inherit again.
fn level_after_reset(placed: &PlacedSchema, old: &PlacedSchema, level_flag: Option<Level>) -> Option<Level> {
    let retained = retained_level(old)?;
    let old_configs = subject_configs_for(old);
    let is_deletion = old_configs.len() > subject_configs_for(placed).len();
    if is_deletion && old_configs.iter().any(|config| config.deletion_policy.is_some()) {
        return Some(retained);
    }
    // Only the operator has the record that lets an edit loosen the level.
    let has_field = placed.catalog.registry_of(&placed.resource).is_some_and(|own| own.spec.resets_removed_settings());
    let may_loosen = has_field && !is_deletion && entries_for(old).iter().all(|entry| !entry.may_loosen);
    let is_reset = may_loosen || inherited_levels(placed, level_flag).iter().all(|level| level.implies(retained));
    if is_reset { None } else { Some(retained) }
}

/// An invalid SubjectConfig has no subject, so it is found by the name that it had.
fn has_config_become_invalid(placed: &PlacedSchema, predecessor: &PlacedSchema) -> bool {
    config_resources(predecessor)
        .flat_map(|old| placed.catalog.resources_named(old.kind.clone(), old.key.clone()))
        .any(|new| new.config().is_none())
}

/// The resource that gives a Schema a level which is a variable without a known value.
pub fn resource_with_unknown_level(placed: &PlacedSchema) -> Option<&Rc<Resource>> {
    let mut sources = vec![&placed.resource];
    sources.extend(config_resources(placed));
    if declared_level(placed).is_none() {
        for registry in placed.catalog.registries_of(&placed.resource) {
            sources.push(registry);
            sources.extend(placed.catalog.registries_binding(registry));
        }
    }
    sources.into_iter().find(|resource| resource.source.has_unknown_level)
}

/// The subject's settings. Those of the base stay in the registry, apart from a lenient policy and those that their SubjectConfig
/// resets.
pub fn subject_settings(placed: &PlacedSchema, predecessor: Option<&PlacedSchema>) -> Settings {
    let current = subject_configs_for(placed);
    let mut earlier = predecessor.map(subject_configs_for).unwrap_or_default();
    earlier.retain(|config| !current.is_empty() || config.deletion_policy != Some(ConfigDeletionPolicy::Reset));
    let is_retained = current.is_empty() && earlier.iter().any(|config| config.deletion_policy.is_some());
    let mut all: Settings = earlier.into_iter().flat_map(settings::declared).collect();
    if !is_retained && Comparison::of(&all).is_lenient {
        all.remove(POLICY);
    }
    // The last value of a setting wins, so the first current SubjectConfig beats the rest.
    all.extend(current.into_iter().rev().flat_map(settings::declared));
    all
}

/// The level that stays in the registry after its declaration is removed.
fn retained_level(old: &PlacedSchema) -> Option<Level> {
    if !entries_for(old).is_empty() {
        return declared_level(old);
    }
    let own = old.resource.schema()?.spec.compatibility;
    match subject_configs_for(old).first() {
        Some(config) if config.compatibility.is_none() => own,
        Some(config) if config.deletion_policy == Some(ConfigDeletionPolicy::Reset) => None,
        Some(config) => config.compatibility,
        None => own,
    }
}

/// The levels that a change must pass, in the operator's order: the registry's comes last.
pub fn levels_to_pass(
    placed: &PlacedSchema,
    predecessor: Option<&PlacedSchema>,
    level_flag: Option<Level>,
) -> Vec<Level> {
    // The registry enforces the `written` level. The operator itself checks the `required` ones.
    let declared = levels_declared_for(placed);
    let retained = predecessor.and_then(|old| level_after_reset(placed, old, level_flag));
    let in_registry = match declared.written {
        Some((level, _)) => vec![level],
        None => {
            // The entries of the base were written first, and a subject that stops matching keeps its level.
            let mut entries = predecessor.map(tightening_entries).unwrap_or_default();
            entries.extend(entries_for(placed));
            let inherited = inherited_levels(placed, level_flag);
            // No reset loosens the global level.
            let is_stricter =
                |global: &Level| level_flag.is_none() && !inherited.iter().all(|level| level.implies(*global));
            let of_removed_global =
                || predecessor.and_then(declared_global).filter(|_| declared_global(placed).is_none());
            let retained = retained.or_else(|| of_removed_global().filter(is_stricter));
            let mut defaults = retained.map_or(inherited.clone(), |level| vec![level]);
            // A level of another direction stays, and the change must pass the earlier one too.
            let is_turned = |level: &Level| retained.is_some_and(|own| !own.implies(*level) && !level.implies(own));
            defaults.extend(inherited.into_iter().filter(is_turned));
            defaults.into_iter().map(|level| entries.iter().fold(level, level_after)).collect()
        }
    };
    let further = further_levels(placed, &declared, retained, level_flag);
    let required = declared.required.into_iter().map(|(level, _)| level);
    let mut levels = in_registry.into_iter().chain(required).chain(further);
    let enforced = levels.next().unwrap_or(Level::Backward);
    let mut levels: Vec<_> = levels.filter(|level| needs_own_comparison(*level, enforced)).chain([enforced]).collect();
    levels.dedup();
    levels
}

/// The levels that the operator requires beyond the `declared` ones. `retained` is the level that the subject keeps.
fn further_levels(
    placed: &PlacedSchema,
    declared: &DeclaredLevels,
    retained: Option<Level>,
    level_flag: Option<Level>,
) -> Vec<Level> {
    let is_none = matches!(declared.written, Some((Level::None, _)));
    let floors = &if is_none { none_access(placed).floors } else { Vec::new() };
    let is_disposable =
        placed.catalog.registry_of(&placed.resource).is_some_and(|own| own.spec.disposable == Some(true));
    let mut levels = Vec::new();
    for global in declared_globals(placed, level_flag) {
        let in_registry =
            retained.map_or(RegistryLevel::Inherited(inherited_level(placed, global)), RegistryLevel::Own);
        let context = LevelContext { in_registry, global, floors, is_disposable };
        levels.extend(declared.further_levels(&context).into_iter().map(|(level, _)| level));
    }
    levels
}

/// What the access rules say about NONE for the resource that sets a Schema's level, or else for the Schema.
pub fn none_access(placed: &PlacedSchema) -> NoneAccess {
    let Ok(subject) = Subject::parse(&placed.subject) else { return NoneAccess::default() };
    let sets_level =
        |config: &&Rc<Resource>| config.level().is_some() && standing_of(config, placed) == ConfigRole::Owner;
    placed.catalog.none_access(config_resources(placed).find(sets_level).unwrap_or(&placed.resource), &subject)
}

/// Whether a change is checked at BACKWARD only because nothing names a level.
pub fn is_level_assumed(placed: &PlacedSchema, predecessor: Option<&PlacedSchema>, level_flag: Option<Level>) -> bool {
    let depends_on_default =
        || levels_to_pass(placed, predecessor, Some(Level::None)) != levels_to_pass(placed, predecessor, None);
    level_flag.or(placed.project_level).or_else(|| level_in_status(placed)).is_none() && depends_on_default()
}

fn level_in_status(placed: &PlacedSchema) -> Option<Level> {
    placed.resource.schema()?.status.as_ref()?.compatibility.as_ref()?.level
}

/// The global level in a Schema's own registry resource.
fn declared_global(placed: &PlacedSchema) -> Option<Level> {
    placed.catalog.registry_of(&placed.resource)?.spec.global.as_ref()?.compatibility
}

fn level_after(in_force: Level, entry: &MatchedEntry) -> Level {
    if entry.may_replace(in_force) { entry.level } else { in_force }
}

/// The levels that a subject may inherit. There are several if its registry is in doubt.
fn inherited_levels(placed: &PlacedSchema, level_flag: Option<Level>) -> Vec<Level> {
    declared_globals(placed, level_flag).into_iter().map(|global| inherited_level(placed, global)).collect()
}

fn inherited_level(placed: &PlacedSchema, declared_global: Option<Level>) -> Level {
    declared_global.or_else(|| level_in_status(placed)).unwrap_or(Level::Backward)
}

/// The declared global level of each registry that a Schema may use. None stands for one that declares none.
fn declared_globals(placed: &PlacedSchema, level_flag: Option<Level>) -> Vec<Option<Level>> {
    let assumed = level_flag.or(placed.project_level);
    let registries: Vec<_> = placed.catalog.registries_of(&placed.resource).collect();
    let mut levels = Vec::new();
    // No registry resource is certain to be deployed with the Schema. That includes having none at all.
    if registries.iter().all(|registry| registry.source.may_not_apply) {
        levels.push(assumed);
    }
    for registry in registries {
        levels.extend(global_levels(registry, placed, assumed));
    }
    levels
}

/// The global levels that the users of a registry resource may get. They include `assumed` unless one is certain.
fn global_levels(registry: &Resource, placed: &PlacedSchema, assumed: Option<Level>) -> Vec<Option<Level>> {
    let Some(bindings) = placed.catalog.bindings(registry) else { return vec![assumed] };
    let mut levels = Vec::new();
    let mut is_certain = false;
    for source in bindings.global_sources() {
        let Some(level) = source.object.spec.global.as_ref().and_then(|global| global.compatibility) else { continue };
        levels.push(Some(level));
        // It is the Schema's own registry resource, or one that is known to be deployed with it.
        is_certain |= registry.is_origin_of(source)
            || placed.catalog.origin_of(source).is_some_and(|other| other.certainly_binds(&placed.resource));
    }
    if !is_certain {
        levels.insert(0, assumed);
        // The shared registry that would overrule the own resource may not be deployed.
        levels.extend(registry.registry().and_then(|own| own.spec.global.as_ref()?.compatibility).map(Some));
    }
    levels
}

/// The weakest level that implies all of these.
fn weakest_implying_all(levels: &[Level]) -> Level {
    let implies_all = |candidate: &Level| levels.iter().all(|level| candidate.implies(*level));
    // `ALL` lists each level before those that are stricter.
    Level::ALL.into_iter().find(implies_all).unwrap_or(Level::FullTransitive)
}

/// The old and the new level, if the new one accepts a change that the old one rejects.
pub fn loosened_level(
    placed: &PlacedSchema,
    predecessor: Option<&PlacedSchema>,
    level_flag: Option<Level>,
) -> Option<(Level, Level)> {
    let old = weakest_implying_all(&levels_to_pass(predecessor?, None, level_flag));
    let new = weakest_implying_all(&levels_to_pass(placed, predecessor, level_flag));
    (!new.implies(old)).then_some((old, new))
}

/// The levels that a Schema has to pass only because their resources may be deployed with it.
pub fn assumed_levels(placed: &PlacedSchema) -> Vec<(Level, &Rc<Resource>)> {
    let declared = declared_level(placed);
    let mut assumed = Vec::new();
    for config in config_resources(placed) {
        assumed.extend(config.config().and_then(|config| config.spec.compatibility).map(|level| (level, config)));
    }
    for resource in placed.catalog.registries_of(&placed.resource) {
        let Some(registry) = resource.registry() else { continue };
        if declared.is_none()
            && let Some(global) = &registry.spec.global
        {
            assumed.extend(global.compatibility.map(|level| (level, resource)));
        }
        assumed.extend(MatchedEntry::find(registry, &placed.subject).map(|entry| (entry.level, resource)));
    }
    assumed
        .retain(|(level, resource)| resource.source.may_not_apply && !declared.is_some_and(|own| own.implies(*level)));
    assumed
}
