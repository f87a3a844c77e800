//! Finds out what the parts of the repository that were not rendered say about a unit.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::sources::Sources;
use crate::gate::compare::engine::{Break, Compatibility, SchemaReview};
use crate::gate::facts::resource::{Deployment, ResourceFacts};
use crate::gate::facts::stale_output::stale_resources;
use crate::gate::facts::unit::Facts;
use crate::gate::input::units::ReviewUnit;
use crate::reconcile::interface::ExpectedAction;
use crate::repository::coverage::levels::UnreadLevel;
use crate::repository::coverage::overlays::OverlayLevel;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::past::base::Base;
use crate::repository::past::levels;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::paths;
use crate::repository::renderers::kustomization::Kustomization;
use crate::repository::resources::resource::{ResourceSource, Role, TypedResource};
use crate::repository::tree::disk::Disk;

pub fn add_facts<'a>(sources: &Sources<'a>, unit: &'a ReviewUnit, facts: &mut Facts<'a>) -> Result<(), CommandError> {
    let base = unit.base.as_ref();
    let in_base = base.iter().flat_map(|base| &base.tip.inventory.resources);
    facts.surroundings.flux_kustomizations_in_base =
        in_base.filter(|old| matches!(old.object, TypedResource::FluxKustomization)).cloned().collect();
    if unit.environment.is_none() {
        facts.surroundings.rendered_subjects = sources.input.rendered_subjects();
        if base.is_some_and(Base::is_ahead) && !stale_resources(&unit.head.inventory).is_empty() {
            let branch = Inventory::load(Disk::WHOLE, &mut FileClassifier::default(), &unit.loader.scope)?;
            let files = stale_resources(&branch).into_iter().map(|resource| resource.document.file_name().to_owned());
            facts.surroundings.stale_in_branch = Some(files.collect());
        }
    }

    let gaps = sources.input.gaps.as_ref().filter(|_| unit.environment.is_none());
    let deployed_folders = gaps.iter().flat_map(|gaps| &gaps.deployed_files).map(|file| paths::parent(file)).collect();
    let of_schema = |own: &ResourceFacts<'_>| {
        let placed = facts.placed(&own.resource)?;
        // A registry knows the real level.
        let updated =
            facts.past_of(&own.resource).filter(|_| !facts.is_live && own.expected() == Some(ExpectedAction::Update));
        Some(Deployment {
            unlisted_manifest: unlisted_manifest(sources, facts, own, &deployed_folders),
            unread_levels: updated.map(|_| unread_levels(sources, placed)).unwrap_or_default(),
            overlay_breaks: updated.map(|past| overlay_breaks(sources, unit, placed, past)).unwrap_or_default(),
        })
    };
    let found: Vec<_> = facts.resources.iter().map(of_schema).collect();
    for (own, deployment) in facts.resources.iter_mut().zip(found) {
        own.deployment = deployment.unwrap_or_default();
    }
    Ok(())
}

/// Whether a manifest needs a kustomization or a deployer that names it, to reach a cluster.
pub fn needs_to_be_listed(Sources { disk, input, .. }: &Sources<'_>, file: &Path) -> bool {
    let repository_root = disk.top_of(file).unwrap_or(paths::current_directory());
    let mut folders = file.ancestors().skip(1).take_while(|folder| folder.starts_with(repository_root));
    input.has_only_known_deployers || folders.any(|folder| Kustomization::file_in(*disk, folder).is_some())
}

/// The disk is read only for a manifest that is new, or that `generate` rewrites.
fn unlisted_manifest(
    sources: &Sources<'_>,
    unit: &Facts<'_>,
    own: &ResourceFacts<'_>,
    deployed_folders: &HashSet<&Path>,
) -> Option<PathBuf> {
    let deployed_files = &sources.input.gaps.as_ref().filter(|_| unit.environment.is_none())?.deployed_files;
    let ResourceSource { role, overlay, path, .. } = &own.resource.source;
    let (manifest, are_others_listed) = match role {
        Role::Manifest if overlay.is_none() && own.expected() == Some(ExpectedAction::Create) => (path.clone(), false),
        Role::Included => {
            let manifest = unit.head.generated_file(&own.resource)?;
            let is_new = unit.files_before().is_some_and(|before| before.state_of_file(&manifest).is_none());
            let are_others_listed = deployed_folders.contains(paths::parent(&manifest));
            (is_new || own.expected() == Some(ExpectedAction::Update)).then_some((manifest, are_others_listed))?
        }
        _ => return None,
    };
    (!deployed_files.contains(&manifest) && (are_others_listed || needs_to_be_listed(sources, &manifest)))
        .then_some(manifest)
}

fn unread_levels(sources: &Sources<'_>, placed: &PlacedSchema) -> Vec<UnreadLevel> {
    let gaps = sources.input.gaps.iter().filter(|_| placed.resource.source.role == Role::Manifest);
    sources
        .input
        .other_rules
        .levels_for(placed)
        .into_iter()
        .chain(gaps.flat_map(|gaps| gaps.unread_levels.clone()))
        .collect()
}

fn overlay_breaks<'a>(
    sources: &Sources<'a>,
    unit: &ReviewUnit,
    placed: &PlacedSchema,
    past: &SchemaPast,
) -> Vec<(&'a OverlayLevel, Break)> {
    let manifest = unit.head.generated_file(&placed.resource).unwrap_or_else(|| placed.path().to_owned());
    let break_at = |overlay: &'a OverlayLevel| {
        let mut declarers = levels::config_resources(placed).chain([&placed.resource]);
        declarers.find(|resource| overlay.targets(resource.kind.as_str(), &resource.key.name))?;
        let review = SchemaReview::new(placed, past, sources.assumptions())?;
        let Compatibility::Incompatible(first) = review.compatibility_with(past.versions(), Some(overlay.level)) else {
            return None;
        };
        // An earlier version passes any level.
        (!unit.base.as_ref()?.is_reverted(placed.path())).then_some((overlay, first))
    };
    let overlays = sources.input.gaps.iter().flat_map(|gaps| &gaps.overlay_levels);
    overlays.filter(|overlay| overlay.reads(&manifest)).filter_map(break_at).collect()
}
